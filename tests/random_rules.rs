//! Random rules in random runs, for native tests and for those in WebAssembly.

use raft::random::{mix, within};
use raft_sim::edits::{Expression, Name, RuleName, Type};
use raft_sim::{Action, Cluster, Replay, Rules, Stamp, Stamped, generate};

/// The result of [`digest`] on every target.
pub const DIGEST: u64 = 9_724_859_440_809_671_029;

/// Plays a run with every feature of the core, in which up to three rules are random expressions.
///
/// # Panics
/// If the parser refuses a generated text.
#[must_use]
pub fn play(number: u64) -> Cluster {
    let mut draws = Draws(number);
    let mut recording = generate::varied_recording(number);
    for _ in 0..=draws.below(3) {
        let rule = draws.pick(&RuleName::ALL);
        let text = draws.rule(rule);
        // Most rules allow no leader, so the run gets one first.
        let position = draws.below(recording.actions.len() / 2 + 1);
        let stamp = recording
            .actions
            .get(position)
            .map_or(Stamp::default(), |next| next.stamp);
        let action = Action::EditRule { rule, text };
        recording.actions.insert(position, Stamped { stamp, action });
    }
    let mut replay = Replay::of(&recording, |settings| settings.rules = Rules::ALL).expect("valid settings");
    replay.finish(30_000);
    replay.cluster().clone()
}

/// Hashes the fingerprints of some such runs.
#[must_use]
pub fn digest() -> u64 {
    let fingerprints = (0..150).map(|number| play(number).fingerprint().to_string());
    fingerprints.fold(0, |digest, text| text.bytes().map(u64::from).fold(digest, mix))
}

struct Draws(u64);

impl Draws {
    fn below(&mut self, limit: usize) -> usize {
        self.0 = mix(self.0, 1);
        usize::try_from(within(self.0, 0, limit as u64 - 1)).expect("below a usize")
    }

    fn pick<T: Copy>(&mut self, items: &[T]) -> T {
        items[self.below(items.len())]
    }

    fn rule(&mut self, rule: RuleName) -> String {
        loop {
            let text = match (rule.result_type(), self.below(3)) {
                (Type::Number, _) => self.number(rule, 3),
                (_, 0) => self.condition(rule, 2),
                _ => format!(
                    "({}) {} {}",
                    rule.paper_text(),
                    self.pick(&["and", "or"]),
                    self.condition(rule, 1)
                ),
            };
            if text.len() <= Expression::BYTES_MAX {
                Expression::parse(rule, &text).unwrap_or_else(|error| panic!("{text}: {error}"));
                return text;
            }
        }
    }

    fn condition(&mut self, rule: RuleName, depth: u32) -> String {
        match self.below(if depth == 0 { 4 } else { 7 }) {
            0 => self.pick(&["true", "false", "votedFor == none"]).to_owned(),
            1..4 => format!(
                "{} {} {}",
                self.number(rule, 1),
                self.pick(&["==", "!=", "<", "<=", ">", ">="]),
                self.number(rule, 1)
            ),
            4 => format!("not ({})", self.condition(rule, depth - 1)),
            _ => format!(
                "({} {} {})",
                self.condition(rule, depth - 1),
                self.pick(&["and", "or"]),
                self.condition(rule, depth - 1)
            ),
        }
    }

    fn number(&mut self, rule: RuleName, depth: u32) -> String {
        let is_number = |name: &Name| {
            !matches!(
                name,
                Name::VotedFor | Name::CandidateId | Name::LeaderId | Name::Message
            )
        };
        let names: Vec<_> = rule.names().filter(is_number).map(Name::text).collect();
        match self.below(if depth == 0 { 4 } else { 8 }) {
            0 => self
                .pick(&["0", "1", "2", "-1", "9223372036854775807"])
                .to_owned(),
            1..4 => self.pick(&names).to_owned(),
            4 => format!("log[{}].term", self.number(rule, depth - 1)),
            5 => format!(
                "{}({}, {})",
                self.pick(&["min", "max"]),
                self.number(rule, depth - 1),
                self.number(rule, depth - 1)
            ),
            _ => format!(
                "({} {} {})",
                self.number(rule, depth - 1),
                self.pick(&["+", "-", "*", "/"]),
                self.number(rule, depth - 1)
            ),
        }
    }
}
