//! Reads along during a visit, and notes what the captions get wrong or leave out.

use super::{frame, text};
use crate::Lab;
use crate::command::Command;
use crate::narration::tests::story::judge::facts::Facts;
use crate::narration::tests::story::judge::{self, Clause, Kind};
use crate::playback::clock::Speed;
use raft_narration::conditions::{past_actions, sets_conditions};
use raft_narration::nouns::Marked;
use raft_narration::story::caption::Caption;
use raft_sim::{Action, EventId, NodeId};
use regex_lite::Regex;
use std::sync::LazyLock;

/// The frames that a glance at a caption takes.
const GLANCE_FRAMES: u32 = 17;
/// Eight seconds.
const ANSWER_FRAMES: u32 = 80;

/// Notices a caption that is replaced or edited before it can be read.
#[derive(Default)]
pub(super) struct Reader {
    /// The caption, and the frames for which it has stood. `None` if it was there before the reader.
    shown: Option<(String, Option<u32>)>,
}

impl Reader {
    /// Plays a frame, and returns a finding if there is one.
    pub(super) fn frame(&mut self, lab: &mut Lab) -> Option<String> {
        let (before, frames) = self.shown.take().unwrap_or_else(|| (text(lab), None));
        frame(lab);
        let (after, frames) = (text(lab), frames.map(|frames| frames + 1));
        let has_changed = after != before;
        self.shown = Some((after.clone(), if has_changed { Some(0) } else { frames }));
        let is_early = frames.is_some_and(|frames| frames < GLANCE_FRAMES) && lab.speed() == Speed::AUTO;
        (has_changed && is_early).then(|| format!("changed while read: {before} [{after}]"))
    }
}

/// Returns a finding for each word outside the marks that looks like a node or a command.
pub(super) fn unmarked_nouns(caption: &Caption) -> Vec<String> {
    static NOUN: LazyLock<Regex> =
        LazyLock::new(|| Regex::new(r"(^| )[A-K]($|[ ,.;:'])|\w[=+]\d|[\x01-\x03]").unwrap());
    static ARTICLE: LazyLock<Regex> = LazyLock::new(|| {
        Regex::new(r"(^|\. )A (second|client|majority|node|new|pre-vote|leader|message|heartbeat) ").unwrap()
    });
    let plain = (caption.marked.iter().flat_map(Marked::pieces)).filter(|(_, noun)| noun.is_none());
    let plain = plain.filter(|(text, _)| NOUN.is_match(&ARTICLE.replace_all(text, "")));
    plain.map(|(text, _)| format!("unmarked noun: {text}")).collect()
}

#[derive(Default)]
pub(super) struct Audience {
    pub(super) findings: Vec<String>,
    /// The number of actions so far.
    pub(super) actions: usize,
    /// Every caption so far.
    pub(super) said: Vec<String>,
    pub(super) said_at: Vec<raft_sim::Instant>,
    prints: bool,
    frames: u32,
    reader: Reader,
    judged: Option<(Option<EventId>, String)>,
    /// The story line of that caption.
    line: Option<EventId>,
    /// The clauses of the two latest captions since the last gesture.
    earlier: [Vec<String>; 2],
    /// The latest leader with its term, and the frame of its election until a caption has announced it.
    leader: Option<(NodeId, u64)>,
    unannounced_since: Option<u32>,
    /// The frame and the caption of a gesture whose consequence has not been told.
    unanswered: Option<(u32, String)>,
    /// True from the end of all faults until a caption has named one as a cause.
    owes_cause: bool,
}

impl Audience {
    pub(super) fn new(prints: bool) -> Self {
        Self {
            prints,
            ..Self::default()
        }
    }

    pub(super) fn frame(&mut self, lab: &mut Lab) {
        self.findings.extend(self.reader.frame(lab));
        self.frames += 1;
        self.look(lab);
        let is_overdue = |since: u32| self.frames - since > ANSWER_FRAMES;
        if let Some((_, caption)) = self.unanswered.take_if(|(since, _)| is_overdue(*since)) {
            self.findings.push(format!("unanswered gesture: {caption}"));
        }
        if self
            .unannounced_since
            .take_if(|since| is_overdue(*since))
            .is_some()
        {
            self.findings
                .push(format!("untold leader: {}", lab.caption().says));
        }
    }

    /// Must be called after the visitor has acted, which may replace any caption at once.
    pub(super) fn note_action(&mut self, lab: &Lab) {
        (self.reader, self.earlier, self.unannounced_since) = Default::default();
        self.look(lab);
    }

    pub(super) fn print_story(&self, lab: &Lab) {
        for row in lab.narration().story().iter().rev().filter(|_| self.prints) {
            println!(
                "{:7} {:5} ms  {}. {}",
                "row",
                row.at.0 / 1_000,
                row.title(),
                row.content.why
            );
        }
    }

    pub(super) fn note_command(&mut self, command: Command, lab: &Lab) {
        if self.prints {
            println!(
                "{:16}> {command:?} {:?}",
                "",
                lab.run().actions().last().map(|done| &done.action)
            );
        }
        if command.replaces_run() {
            return self.note_jump(lab);
        }
        self.unanswered = None;
        self.owes_cause = false;
        self.note_action(lab);
    }

    /// Must be called after the visitor has gone to another instant or another run. No news is owed there.
    pub(super) fn note_jump(&mut self, lab: &Lab) {
        let mut reigns = lab.run().timeline().reigns.iter();
        let latest = reigns.rfind(|reign| reign.from <= lab.now());
        self.leader = latest.map(|reign| (reign.leader, reign.term.0));
        self.unanswered = None;
        self.owes_cause = false;
        self.note_action(lab);
    }

    pub(super) fn note_gesture(&mut self, lab: &Lab) {
        let (facts, caption) = (Facts(lab.cluster()), text(lab));
        if self.prints {
            println!(
                "{:16}> {:?}",
                "",
                lab.run().actions()[self.actions..]
                    .iter()
                    .map(|done| &done.action)
                    .filter(|action| !matches!(action, Action::Configure { .. }))
                    .collect::<Vec<_>>()
            );
        }
        let has_faults = facts.has_cuts() || !facts.nodes(|node| !facts.runs(node)).is_empty();
        // The first election needs no fault, and a preset ends none.
        let is_preset = facts.actions().next().is_some_and(sets_conditions);
        self.owes_cause = !has_faults && self.leader.is_some() && !is_preset;
        self.unanswered = Some((self.frames, caption));
        // The answer to a repeated gesture reads as before.
        if lab.caption().line != self.line {
            self.judged = None;
        }
        self.note_action(lab);
    }

    fn look(&mut self, lab: &Lab) {
        let (cluster, text) = (lab.cluster(), text(lab));
        self.actions = past_actions(lab.run()).len();
        let before = self.judged.replace((lab.event(), text.clone()));
        if before == self.judged {
            return;
        }
        self.line = lab.caption().line;
        let leader = cluster
            .leader()
            .map(|leader| (leader, Facts(cluster).term(leader)));
        if leader.map(|(_, term)| term) > self.leader.map(|(_, term)| term) {
            if self.unannounced_since.replace(self.frames).is_some() {
                self.findings.push(format!("untold leader: {text}"));
            }
            self.leader = leader;
        }
        self.findings.extend(judge::findings(&lab.caption(), cluster));
        self.findings
            .extend(judge::copies::findings(&lab.caption(), cluster));
        self.findings.extend(unmarked_nouns(&lab.caption()));
        self.findings.extend(judge::state_column::findings(lab));
        let clauses = judge::clauses(&lab.caption(), cluster);
        // A caption about a restless cluster stands for all its leaders.
        let announces = |clause: &Clause| {
            clause.text == "The leader keeps changing"
                || clause.kind == Some(Kind::Leader)
                    && Some(clause.words.nodes[0][0]) == self.leader.map(|(node, _)| node)
        };
        if clauses.iter().any(announces) {
            self.unannounced_since = None;
        }
        if before.is_none_or(|(_, before)| before != text) {
            if self.prints {
                println!(
                    "{:5.1} s {:5} ms  {text}",
                    f64::from(self.frames) / 10.0,
                    lab.now().0 / 1_000
                );
            }
            self.read(&clauses, &text);
            self.said.push(text);
            self.said_at.push(lab.now());
        }
    }

    fn read(&mut self, clauses: &[Clause], text: &str) {
        let has = |kind| clauses.iter().any(|clause| clause.kind == Some(kind));
        if has(Kind::Effect) || has(Kind::Leader) || has(Kind::Trouble) {
            self.unanswered = None;
        }
        if has(Kind::Trouble) && self.owes_cause && !has(Kind::Cause) {
            self.findings
                .push(format!("late effect without its cause: {text}"));
        }
        self.owes_cause &= !has(Kind::Cause) && !has(Kind::Trouble);
        // After an early click the page goes on to cause faults, and names them.
        self.owes_cause &= !text.starts_with("This page has");
        // After *Back*, the visitor's gesture comes again by itself, and begins anew as it did.
        if text.starts_with("You ") {
            self.earlier = Default::default();
        }
        // A number such as "three are needed" says nothing by itself.
        let texts = clauses
            .iter()
            .map(|clause| clause.text.clone())
            .filter(|text| !text.contains("needed"));
        let texts: Vec<_> = texts.collect();
        for repeated in texts
            .iter()
            .filter(|text| self.earlier.iter().all(|earlier| earlier.contains(text)))
        {
            self.findings.push(format!("repeated clause: {repeated}"));
        }
        self.earlier = [std::mem::take(&mut self.earlier[1]), texts];
    }
}
