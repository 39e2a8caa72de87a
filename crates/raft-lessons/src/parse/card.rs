//! Parses the lines that only cards have. `web/cards.txt` describes them.

use super::lines::{Line, lines};
use super::words::Words;
use super::{Reader, action, board, condition, header};
use crate::board::Note;
use crate::card::script::{Script, ScriptLine};
use crate::card::{Card, DisabledRule};
use crate::chapter::{Caption, Chapter};
use crate::decision::StepChoice;
use crate::faults::{Fault, Faults};
use crate::sign::Sign;
use raft_sim::Invariant;
use raft_sim::goal::Goal;
use raft_sim::mutants::Mutant;

const CARD_KEYS: [&str; 10] = [
    "off", "breaks", "why", "topic", "report", "loss", "from", "do", "and", "wait",
];

pub(crate) fn cards(text: &str) -> Result<Vec<Card>, Faults> {
    let (mut cards, mut faults) = (Vec::new(), Vec::new());
    for lines in lines(text, &mut faults).chunk_by(|_, next| next.key != "card") {
        let mut reader = Reader {
            has_script: true,
            hidden_by_default: Some(Sign::Counts),
            ..Reader::default()
        };
        match reader.card(lines) {
            Ok(card) => cards.push(card),
            // A line that could not be read has its own fault, and is not missing.
            Err(_) if !reader.faults.is_empty() => {}
            Err(missing) => reader.fault(lines[0].number, format!("a line is missing: {missing}")),
        }
        faults.append(&mut reader.faults);
    }
    if cards.is_empty() && faults.is_empty() {
        let what = "the file has no card: begin one with `card: NAME`".into();
        faults.push(Fault { line: 1, what });
    }
    if faults.is_empty() {
        Ok(cards)
    } else {
        Err(Faults::in_order(faults))
    }
}

impl Reader {
    /// The error names a line that is missing.
    fn card(&mut self, lines: &[Line<'_>]) -> Result<Card, &'static str> {
        let mut common = lines.to_vec();
        common.retain(|line| !CARD_KEYS.contains(&line.key));
        let mut chapter = self.chapter(&header::CARD, &common);
        let mut draft = Draft::default();
        for line in lines {
            if let Err(what) = draft.take(line, &chapter) {
                self.fault(line.number, what);
            }
        }
        for (stop, script) in chapter.stops.iter_mut().zip(&draft.steps) {
            if let (StepChoice::None, Some((_, ScriptLine::Wait(last)))) = (&stop.step, script.last()) {
                stop.step = StepChoice::Awaited(last.clone());
            }
        }
        let bet = chapter.stops.iter().rposition(|stop| stop.predict.is_some());
        Ok(Card {
            name: chapter.name.clone(),
            off: draft.off.ok_or("`off: RULE`")?,
            breaks: draft.breaks,
            bet: bet.ok_or("`ask: What happens?`")?,
            loss: draft.loss.ok_or("`loss: x=5 is lost`")?,
            why: draft.why.ok_or("`why: What the rule is for.`")?,
            faq: std::mem::take(&mut chapter.faq),
            topic: draft.topic,
            report: draft.report,
            script: Script {
                steps: draft.steps,
                replay_from: draft.replay_from.ok_or("`from: STOP`")?,
            },
            chapter,
        })
    }
}

#[derive(Default)]
struct Draft {
    off: Option<DisabledRule>,
    breaks: Option<Invariant>,
    loss: Option<Note>,
    why: Option<Caption>,
    topic: Option<Caption>,
    report: Option<(String, String)>,
    steps: Vec<Vec<(usize, ScriptLine)>>,
    replay_from: Option<usize>,
}

impl Draft {
    fn take(&mut self, line: &Line<'_>, chapter: &Chapter) -> Result<(), String> {
        let (text, nodes) = (line.value.as_str(), chapter.settings.nodes);
        match line.key {
            "off" => self.off = Some(rule(text)?),
            "breaks" => self.breaks = Some(invariant(text)?),
            "why" => header::text(self.why.get_or_insert_default(), line)?,
            "topic" => header::text(self.topic.get_or_insert_default(), line)?,
            "report" => {
                let parts = text
                    .split_once(" | ")
                    .filter(|(_, address)| address.starts_with("https://"));
                let (project, address) = parts.ok_or("write `report: PROJECT | https://…`")?;
                self.report = Some((project.to_owned(), address.to_owned()));
            }
            "loss" if text.contains('|') => self.loss = Some(board::note(text, &[], nodes)?),
            "loss" => {
                let loss = self.loss.get_or_insert(Note {
                    text: Caption::default(),
                    index: None,
                    nodes: Vec::new(),
                });
                header::text(&mut loss.text, line)?;
            }
            "from" => {
                let earlier = chapter.stop(text).filter(|stop| stop + 1 < self.steps.len());
                self.replay_from = Some(earlier.ok_or("`from` must name an earlier stop")?);
            }
            "stop" => self.steps.push(Vec::new()),
            "do" | "and" | "wait" => {
                let step = self.steps.last_mut().ok_or("this line must follow a `stop`")?;
                step.push((line.number, script_line(line, nodes)?));
            }
            _ => {}
        }
        Ok(())
    }
}

fn script_line(line: &Line<'_>, nodes: u32) -> Result<ScriptLine, String> {
    if line.key == "wait" {
        return condition::read(&line.value, &[], nodes).map(ScriptLine::Wait);
    }
    let wiped = line.value.strip_suffix(" with an empty disk");
    Ok(ScriptLine::Act {
        action: action::read(&mut Words::new(wiped.unwrap_or(&line.value), &[], nodes))?,
        at_once: line.key == "and",
        wipes: wiped.is_some(),
    })
}

fn rule(name: &str) -> Result<DisabledRule, String> {
    match name {
        "pre-vote" => Ok(DisabledRule::PreVote),
        "keep-disk" => Ok(DisabledRule::KeepDisk),
        _ => Mutant::named(name)
            .map(DisabledRule::Rule)
            .ok_or_else(|| header::unknown_rule(name)),
    }
}

fn invariant(name: &str) -> Result<Invariant, String> {
    let is_named = |invariant: &Invariant| Goal::Invariant(*invariant).to_string() == name;
    let found = Invariant::ALL.into_iter().find(is_named);
    found.ok_or_else(|| condition::unknown_invariant(name))
}
