//! Writes what Figures 2 and 13 require in each enumerated case, as a script.

use crate::exam::small_logs::{Comparisons, Relation, SmallCase, all_cases};
use crate::spelling::Ability;
use serde::Deserialize;
use std::collections::BTreeSet;

/// The cases that make up one exam.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Group {
    // The first seven divide all appends and heartbeats by what happens to the log.
    Continues,
    Gap,
    PreviousDiffers,
    Conflict,
    LateAppend,
    LateHeartbeat,
    Overlaps,
    /// Those seven again, for a follower that has taken a snapshot.
    AfterSnapshot,
    /// Accepted, with a commit index that the request reaches.
    Commits,
    // In these three, the commit index is that of an entry which the follower has in another term.
    RefusedCommit,
    ShortAppend,
    ShortHeartbeat,
    // In these three, the leader sends a snapshot up to the previous entry.
    SnapshotBeyond,
    SnapshotDiffers,
    LateSnapshot,
}

/// Tells whether the program was seen to do something.
pub(super) type Abilities<'a> = &'a dyn Fn(Ability) -> bool;

impl Group {
    /// Returns the smallest of all cases that look alike to a follower, each with its script, the smallest first.
    pub(super) fn scripts(self, has: Abilities<'_>) -> Vec<(SmallCase, String)> {
        let (mut seen, mut plain, mut compacted) = (BTreeSet::new(), Vec::new(), Vec::new());
        for case in all_cases() {
            let scripts = self.scripts_of(&case, has);
            if !scripts.is_empty() && seen.insert((0, self.comparisons(&case))) {
                plain.extend(scripts.into_iter().map(|script| (case.clone(), script)));
            }
            let later = case.after_snapshot();
            let script = match self {
                Self::AfterSnapshot => later.log_script(has),
                _ if case.after == 0 => None,
                _ => later.snapshot_script(self),
            };
            if let Some(script) = script
                && seen.insert((later.compacted, case.comparisons().coarse()))
            {
                compacted.push((later, script));
            }
        }
        [plain, compacted].concat()
    }

    fn comparisons(self, case: &SmallCase) -> Comparisons {
        match self {
            Self::Commits | Self::RefusedCommit | Self::ShortAppend | Self::ShortHeartbeat => {
                case.comparisons().coarse()
            }
            _ => case.comparisons(),
        }
    }

    fn scripts_of(self, case: &SmallCase, has: Abilities<'_>) -> Vec<String> {
        let group = match case.relation() {
            Relation::Gap => Self::Gap,
            Relation::PreviousDiffers => Self::PreviousDiffers,
            Relation::Conflict => Self::Conflict,
            Relation::Late if case.is_heartbeat() => Self::LateHeartbeat,
            Relation::Late => Self::LateAppend,
            Relation::Overlaps => Self::Overlaps,
            Relation::Continues => Self::Continues,
        };
        match self {
            Self::Commits if case.is_refused() || case.upto < 2 || case.relation() == Relation::Late => {
                Vec::new()
            }
            Self::Commits => [case.upto - 1, case.upto]
                .map(|commit| case.commit_script(commit, has))
                .into(),
            Self::RefusedCommit | Self::ShortAppend | Self::ShortHeartbeat => {
                Vec::from_iter(case.stale_commit_script(self, has))
            }
            _ if self == group => Vec::from_iter(case.log_script(has)),
            _ => Vec::from_iter(case.snapshot_script(self)),
        }
    }
}

fn words(log: &[i64]) -> String {
    log.iter().map(i64::to_string).collect::<Vec<_>>().join(" ")
}

/// The node's next election shows where its log ends.
fn log_is_one_of<'a>(logs: impl IntoIterator<Item = &'a [i64]>) -> String {
    let end = |log: &[i64]| format!("{} of term {}", log.len(), log.last().unwrap_or(&0));
    let ends: Vec<_> = logs.into_iter().map(end).collect();
    format!("you campaign in term 9\n! your log ends at {}", ends.join(" or "))
}

impl SmallCase {
    /// Returns the lines that give the follower its log, and the peer that has the log `leader`.
    fn setup(&self, leader: &[i64]) -> (String, char) {
        let (term, leader, commit) = (self.term, words(leader), self.compacted);
        let mut given = format!(
            "B sends append upto {} commit {commit} -> accepted",
            self.own.len()
        );
        if commit > 0 {
            given = format!("{given}\nyou apply {commit}\nyou take a snapshot");
        }
        match self.own.last() {
            None => (format!("B has term {term} log {leader}"), 'B'),
            Some(last) if *last == term => (format!("B has term {term} log {leader}\n{given}"), 'B'),
            Some(last) => {
                let first = format!("B has term {last} log {}", words(&self.own));
                (format!("{first}\n{given}\nC has term {term} log {leader}"), 'C')
            }
        }
    }

    fn request(&self, commit: usize) -> String {
        let kind = if self.is_heartbeat() {
            "heartbeat"
        } else {
            "append"
        };
        format!("{kind} after {} upto {} commit {commit}", self.after, self.upto)
    }

    /// A success for a heartbeat proves nothing by itself: its leader may not read it. The exams on commit decide.
    fn refusal(&self, sender: char, commit: usize) -> String {
        let answer = if self.is_heartbeat() { "any" } else { "refused" };
        format!("{sender} sends {} -> {answer}", self.request(commit))
    }

    fn log_script(&self, has: Abilities<'_>) -> Option<String> {
        let (own, commit) = (&self.own[..], self.compacted);
        let ((setup, sender), request) = (self.setup(&self.leader), self.request(commit));
        let (exchange, log) = match self.relation() {
            // The follower has most to lose if all entries before the previous one are the leader's.
            _ if self.is_refused() && self.common() < own.len().min(self.after - 1) => return None,
            Relation::Gap | Relation::PreviousDiffers => {
                // It may delete what it knows to be in conflict.
                let kept = log_is_one_of((self.common()..=own.len()).rev().map(|length| &own[..length]));
                let exchange = format!("{setup}\n! {}", self.refusal(sender, commit));
                (exchange, format!("{kept}\nsee: refusal-keeps-log"))
            }
            Relation::Late => {
                let longer = [own, &[self.term]].concat();
                let end = own.len();
                let next = format!(
                    "! B sends append after {end} commit {commit} -> accepted
                    why: You had confirmed entry {end}, and now you lack it. B may have committed it."
                );
                let exchange = format!("{}\nB sends late {request} -> any\n{next}", self.setup(&longer).0);
                (exchange, format!("{}\nsee: stored", log_is_one_of([&longer[..]])))
            }
            relation => {
                let exchange =
                    format!("{setup}\n! {sender} sends {request} -> accepted\nsee: previous-matches");
                // It may delete older entries after the append, if its leaders always send all that they have.
                let tail = (relation == Relation::Overlaps && self.upto < own.len()).then_some(own);
                (
                    exchange,
                    log_is_one_of(tail.into_iter().chain([&self.leader[..self.upto]])),
                )
            }
        };
        Some(if has(Ability::NamesLastEntry) {
            format!("{exchange}\n{log}")
        } else {
            exchange
        })
    }

    fn snapshot_script(&self, group: Group) -> Option<String> {
        if !self.is_heartbeat() || self.after == 0 {
            return None;
        }
        // The two terms in the request must differ, or a node could take one for the other.
        let is_newest = self.is_refused() && self.leader[self.after - 1] == self.term;
        let case = Self {
            term: self.term + i64::from(is_newest),
            ..self.clone()
        };
        let ((setup, sender), index) = (case.setup(&self.leader), self.after);
        let (late, log) = match (group, self.relation()) {
            (Group::SnapshotBeyond, Relation::Gap) | (Group::SnapshotDiffers, Relation::PreviousDiffers) => {
                ("", &self.leader[..index])
            }
            (Group::LateSnapshot, Relation::Late) => ("late", &self.own[..]),
            _ => return None,
        };
        // A node need not apply entry 1 if its leaders begin with a no-op.
        let applied = if self.is_refused() && index > 1 {
            format!("! you apply {index}\nsee: snapshot-applied")
        } else {
            String::new()
        };
        let request = format!("> {sender} sends {late} snapshot upto {index} -> any");
        Some(format!("{setup}\n{request}\n{applied}\n{}", log_is_one_of([log])))
    }

    fn commit_script(&self, commit: usize, has: Abilities<'_>) -> String {
        let (setup, sender) = self.setup(&self.leader);
        let evidence = match commit {
            // Only a leader shows its commit index.
            _ if !has(Ability::ReportsApplied) => "D E votes\nyou lead in term 9".to_owned(),
            2.. => format!("! you apply {commit}"),
            _ => String::new(),
        };
        let request = format!("> {sender} sends {} -> accepted", self.request(commit));
        format!("{setup}\n{request}\n{evidence}\n! you commit nothing else")
    }

    /// After the request, the leader repairs the log. The follower then leads, and a read shows what it had applied.
    fn stale_commit_script(&self, group: Group, has: Abilities<'_>) -> Option<String> {
        let (common, commit) = (self.common(), self.own.len());
        // A node need not apply entry 1 if its leaders begin with a no-op.
        if commit < 2 || common + 1 != commit || commit > self.leader.len() {
            return None;
        }
        let (setup, sender) = self.setup(&self.leader);
        let request = match (group, self.is_heartbeat()) {
            (Group::RefusedCommit, true) if !has(Ability::UnconfirmedHeartbeats) => return None,
            (Group::RefusedCommit, _) if self.is_refused() => self.refusal(sender, commit),
            (Group::ShortAppend, false) | (Group::ShortHeartbeat, true) if self.upto <= common => {
                let range = format!("after {} upto {}", self.after, self.upto);
                format!("{sender} sends append {range} commit {commit} -> accepted")
            }
            _ => return None,
        };
        Some(format!(
            "{setup}
            > {request}
            ! you commit nothing else
            D has term 7 log {}
            D sends append after {common} commit {commit} -> accepted
            C D follows
            you lead in term 9
            read
            ! you commit nothing else
            ! you answer only with entry {commit}",
            words(&self.leader[..commit])
        ))
    }
}
