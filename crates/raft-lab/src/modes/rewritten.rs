//! A run that shows the harm of rewritten rules. It waits where they decide differently, and ends at the harm.

#[cfg(test)]
mod tests;

use crate::conditions::deviations::Deviations;
use crate::format::with_capital;
use crate::history::History;
use crate::i18n::language;
use crate::modes::focus::{Focus, Note};
use crate::modes::{Mode, play_paced};
use crate::parts::Parts;
use crate::playback::Frame;
use crate::playback::pace::NoScript;
use crate::say;
use crate::story::caption::Caption;
use crate::story::entry::{command_text, short};
use raft_sim::edits::{Finding, Harm};
use raft_sim::{Action, Cluster, Event, EventId, EventKind, Instant, Micros, Observed, Run, story};

/// A later decision gets a stop of its own only after this time, so that two voters do not make two stops.
const STOPS_APART_MIN: Micros = Micros::from_millis(10);
/// How long before its first fault or stop a run begins to play. Its first election is nothing new.
const LEAD_IN: Micros = Micros::from_millis(30);

#[derive(Debug, Default)]
pub struct Rewritten {
    finding: Option<Finding>,
}

impl Rewritten {
    /// Judges the run that has just come into sight, which may be from a link. Only a run that begins with an edit
    /// is told in this way; one that the user edits on the way stays free play. So does one with a switch off, which
    /// may be the cause of the harm.
    pub(crate) fn judge(&mut self, run: &Run) {
        let begins_with_edit = (run.actions().first()).is_some_and(|first| {
            first.stamp.at == Instant::ZERO && matches!(first.action, Action::EditRule { .. })
        });
        let has_only_edits = Deviations::of(run.cluster()).switches.is_empty();
        let recording =
            (begins_with_edit && has_only_edits && !run.cluster().is_real()).then(|| run.recording());
        self.finding = recording.and_then(|recording| Finding::of(&recording));
    }

    /// Returns the harm of the run in sight, unless the user has acted in it.
    pub fn finding(&self, history: &History) -> Option<&Finding> {
        self.finding
            .as_ref()
            .filter(|finding| history.has_run_of(&finding.recording))
    }

    /// Shows the run of a finding, paused before the first thing that matters.
    pub fn open(&self, parts: &mut Parts, finding: &Finding) {
        if self.finding(&parts.history) != Some(finding) {
            let Ok(mut run) = Run::open(&finding.recording) else {
                return;
            };
            // The timeline then has the whole run.
            run.advance_to(finding.at);
            parts.start_run(run);
            parts.history.rename_current(&say!("Your Raft", "Dein Raft"));
        }
        let mut faults = finding
            .recording
            .actions
            .iter()
            .filter(|stamped| !matches!(stamped.action, Action::EditRule { .. }));
        let first = faults
            .next()
            .map_or(finding.at, |fault| fault.stamp.at)
            .min(finding.departures[0].1);
        parts.history.seek(Instant(first.0.saturating_sub(LEAD_IN.0)));
        parts.playback.play(false);
        parts.narration.dismiss();
    }

    fn stops(&self) -> impl Iterator<Item = (EventId, Instant)> {
        self.finding.iter().flat_map(|finding| {
            let [first, last] = finding.departures;
            let is_news = finding.harm.is_unsafe() && last.1.since(first.1) >= STOPS_APART_MIN;
            [first]
                .into_iter()
                .chain(is_news.then_some(last))
                .filter(|(_, at)| *at < finding.at)
        })
    }
}

impl Mode for Rewritten {
    fn play(&mut self, parts: &mut Parts, frame: Frame) {
        let ends = self
            .stops()
            .map(|(_, at)| at)
            .chain(self.finding.as_ref().map(|finding| finding.at));
        let next = ends.filter(|at| *at > parts.history.now()).min();
        play_paced(parts, &mut NoScript, frame, next);
    }

    fn caption(&self, history: &History, story: Caption) -> Caption {
        let (cluster, now) = (history.cluster(), history.now());
        if let Some(finding) = self
            .finding
            .as_ref()
            .filter(|finding| is_at_harm(finding, cluster))
        {
            let last = cluster.violations().last().map(|(event, _)| event);
            // A decision that does its harm at once has had no stop of its own.
            let decision = cluster
                .journal()
                .get(finding.departures[1].0)
                .filter(|_| self.stops().next().is_none());
            let decision = decision.map(|record| crate::i18n::describe(record).title() + ". ");
            return Caption {
                says: story::verdict(language(), &finding.harm).to_owned() + ".",
                why: decision.unwrap_or_default() + &story::harm_says(language(), &finding.harm) + ".",
                event: Some(finding.departures[1].0),
                explained: last.filter(|_| finding.harm.is_unsafe()),
                ..Caption::default()
            };
        }
        let stop = self.stops().find(|(_, at)| *at == now);
        let Some(record) = stop.and_then(|(event, _)| cluster.journal().get(event)) else {
            return story;
        };
        let EventKind::Node(Event::RuleDecided(decision)) = &record.what else {
            return story;
        };
        Caption {
            says: crate::i18n::describe(record).title() + ".",
            why: with_capital(&story::paper_says(language(), decision)) + ".",
            event: Some(record.id),
            explained: Some(record.id),
            waits: true,
            ..Caption::default()
        }
    }

    fn focus(&self, cluster: &Cluster) -> Focus {
        let harm = self
            .finding
            .as_ref()
            .filter(|finding| is_at_harm(finding, cluster));
        let (text, nodes, index) = match harm.map(|finding| &finding.harm) {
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

fn is_at_harm(finding: &Finding, cluster: &Cluster) -> bool {
    cluster.now() == finding.at && cluster.journal().end() > finding.event
}
