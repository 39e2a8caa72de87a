//! A run that shows the harm of rewritten rules. Its strip tells it: a panel's sentence stands while the run plays
//! to that panel, and waits there. The last panel is the harm.

#[cfg(test)]
mod tests;

use crate::history::History;
use crate::modes::Mode;
use crate::modes::focus::{Focus, Note};
use crate::modes::panels::{is_at, play_to_next};
use crate::parts::Parts;
use crate::playback::Frame;
use raft_narration::format::with_capital;
use raft_narration::i18n::language;
use raft_narration::story::caption::Caption;
use raft_narration::story::entry::{command_text, short};
use raft_narration::strip::{Panel, Strip};
use raft_sim::edits::Harm;
use raft_sim::{Action, Cluster, Event, EventKind, Instant, Micros, Observed, Recording, Run, say};
use std::rc::Rc;

/// How long before its first fault or panel a run begins to play. Its first election is nothing new.
const LEAD_IN: Micros = Micros::from_millis(30);
/// A longer sentence goes into the caption's small line, so that it does not cover the stage.
const LARGE_CHARS_MAX: usize = 52;

#[derive(Debug, Default)]
pub struct Rewritten {
    strip: Option<Rc<Strip>>,
}

impl Rewritten {
    /// Judges the run that has just come into sight, which may be from a link. It is told in this way if it begins with
    /// an edit. A run that the user changes on the way stays free play.
    pub(crate) fn judge(&mut self, run: &Run) {
        let begins_with_edit = (run.actions().first())
            .is_some_and(|first| first.stamp.at == Instant::ZERO && is_edit(&first.action));
        let is_worth_judging = begins_with_edit && !run.cluster().is_real();
        self.strip = is_worth_judging
            .then(|| Strip::of_harm(&run.recording()))
            .flatten()
            .map(Rc::new);
    }

    /// Writes the strip again after a change of language.
    pub(crate) fn follow_language(&mut self) {
        if let Some(strip) = self.strip.as_ref().filter(|strip| strip.language != language()) {
            self.strip = strip.recording().and_then(Strip::of_harm).map(Rc::new);
        }
    }

    /// Returns the strip of the run in sight, unless the user has acted in it.
    pub fn strip(&self, history: &History) -> Option<&Rc<Strip>> {
        self.strip.as_ref().filter(|strip| strip.is_of(history.run()))
    }

    /// Shows the run of a strip, paused before the first thing that matters.
    pub fn open(parts: &mut Parts, strip: &Strip) {
        let Some(recording) = strip.recording() else {
            return;
        };
        if !strip.is_of(parts.history.run()) {
            start(parts, recording, strip);
        }
        let faults = recording
            .actions
            .iter()
            .filter(|stamped| !is_edit(&stamped.action));
        let moments = faults
            .map(|fault| fault.stamp.at)
            .chain(strip.panels.first().map(|panel| panel.at));
        let first = moments.min().unwrap_or_default();
        parts.history.seek(Instant(first.0.saturating_sub(LEAD_IN.0)));
        parts.playback.play(false);
        parts.narration.dismiss();
    }

    fn panels(&self) -> &[Panel] {
        self.strip.as_ref().map_or(&[], |strip| &strip.panels)
    }

    /// Returns the strip if the run is at its last panel.
    fn at_harm(&self, cluster: &Cluster) -> Option<&Strip> {
        self.panels()
            .last()
            .filter(|last| is_at(last, cluster))
            .and(self.strip.as_deref())
    }
}

fn start(parts: &mut Parts, recording: &Recording, strip: &Strip) -> Option<()> {
    let mut run = Run::open(recording).ok()?;
    // The timeline then has the whole run.
    run.advance_to(strip.panels.last()?.at);
    parts.start_run(run);
    parts.history.rename_current(&match strip.harm() {
        Some(_) => say!("Your Raft", "Dein Raft"),
        None => say!("The paper’s Raft", "Das Raft des Papers"),
    });
    Some(())
}

const fn is_edit(action: &Action) -> bool {
    matches!(action, Action::EditRule { .. })
}

impl Mode for Rewritten {
    fn play(&mut self, parts: &mut Parts, frame: Frame) {
        play_to_next(self.panels(), parts, frame);
    }

    fn caption(&self, history: &History, story: Caption) -> Caption {
        let cluster = history.cluster();
        let is_ahead = |panel: &Panel| panel.event >= cluster.journal().end();
        let Some(panel) = (self.panels().iter()).find(|panel| is_at(panel, cluster) || is_ahead(panel))
        else {
            return story;
        };
        let decision = panel.decision.filter(|_| !is_ahead(panel));
        let decided = decision.and_then(|event| cluster.journal().get(event));
        let by_paper = match decided.map(|record| &record.what) {
            Some(EventKind::Node(Event::RuleDecided(decision))) => {
                with_capital(&raft_sim::story::paper_says(language(), decision)) + "."
            }
            _ => String::new(),
        };
        let (term, harm) = (panel.term, self.at_harm(cluster));
        let heading = match (harm, panel.frame) {
            (Some(strip), _) => Some(strip.title.clone()),
            _ if panel.says.chars().count() <= LARGE_CHARS_MAX => None,
            (None, Some(frame)) => Some(say!("Term {term}: {frame}.", "Term {term}: {frame}.")),
            (None, None) => Some(say!("In term {term}:", "In Term {term}:")),
        };
        let (says, why) = match heading {
            Some(heading) => (
                heading,
                format!("{} {by_paper}", panel.says).trim_end().to_owned(),
            ),
            None => (panel.says.clone(), by_paper),
        };
        let violation = harm.and(cluster.violations().last()).map(|(event, _)| event);
        Caption {
            says,
            why,
            event: decision.or(story.event),
            explained: violation.or(decision),
            waits: harm.is_none() && !is_ahead(panel),
            ..Caption::default()
        }
    }

    fn focus(&self, cluster: &Cluster) -> Focus {
        let (text, nodes, index) = match self.at_harm(cluster).and_then(|strip| strip.harm()) {
            Some(Harm::LostWrite {
                command,
                entry,
                leader,
            }) => {
                let write = command_text(command);
                let holders = cluster.node_ids().filter(|node| {
                    cluster
                        .entry(*node, entry.index)
                        .is_some_and(|kept| kept.id == *entry)
                });
                let has_entry = cluster.entry(*leader, entry.index).is_some();
                let nodes = if has_entry {
                    vec![*leader]
                } else {
                    holders.collect()
                };
                (
                    say!("{write} is lost", "{write} ist verloren"),
                    nodes,
                    entry.index,
                )
            }
            Some(Harm::DifferentEntries { index, applied }) => {
                let [first, second] = applied.each_ref().map(|(_, text)| short(text));
                (
                    say!("{first} or {second}?", "{first} oder {second}?"),
                    applied.iter().map(|(node, _)| *node).collect(),
                    *index,
                )
            }
            _ => return Focus::default(),
        };
        let mut focus = Focus::default();
        focus.notes.push(Note {
            text,
            nodes,
            index: Some(index.0),
            is_loss: true,
        });
        focus
    }
}
