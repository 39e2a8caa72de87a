//! Finds the decision, such as a vote or a commit, that the sentence of a stop is about.

#[cfg(test)]
mod tests;

use raft_lessons::{Caption, Guide, Piece, Progress, Sign, Stop};
use raft_sim::raft::{CommitReason, DropReason};
use raft_sim::story::Language;
use raft_sim::{
    Cluster, EntryText, Event, EventId, EventKind, MessageKind, NodeId, Observed, Record, Role, Run,
    node_name,
};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Decision {
    pub event: EventId,
    pub node: NodeId,
    pub kind: Kind,
    /// The node whose message has led to it.
    sender: Option<NodeId>,
    is_pre_vote: bool,
    /// Such decisions are taken all the time, so a sentence must speak of them.
    is_routine: bool,
}

/// If a step has several decisions, the first of this list stands for it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    /// A candidate has counted enough votes.
    Wins,
    Votes,
    RefusesVote,
    /// Because they do not match the log, or because their leader's term is over.
    RefusesEntries,
    /// A leader has counted the copies.
    Commits,
    Deletes,
    /// A leader has seen a higher term, or has lost its majority.
    StepsDown,
    /// A leader does not commit an entry of an older term, although a majority has it.
    HoldsBack,
    SendsSnapshot,
    /// A leader lowers `nextIndex` after a refusal.
    Retries,
    /// A follower learns of a higher term.
    AdoptsTerm,
    /// A follower takes the leader's commit index.
    FollowsCommit,
    /// A leader raises `matchIndex`.
    NotesMatch,
}

/// How well a decision fits the nodes of a sentence, best first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Fit {
    OfNamedNode,
    /// A win only follows from the votes, and a follower's commit from the leader's.
    ResultAtNamedNode,
    OfOtherNode,
    FollowsNamedLeader,
}

impl Decision {
    /// Returns the decision of the step that has written the records since `first`.
    pub(crate) fn since(first: EventId, run: &Run) -> Option<Self> {
        let records = || run.cluster().journal().since(first);
        let sender = records().find_map(|record| match record.what {
            EventKind::Delivered(packet) => packet.name.from.node(),
            _ => None,
        });
        let decisions = records().filter_map(|record| Self::of(record, sender, run.cluster()));
        decisions.min_by_key(|decision| decision.kind)
    }

    fn of(record: &Record, sender: Option<NodeId>, cluster: &Cluster) -> Option<Self> {
        let EventKind::Node(event) = &record.what else {
            return None;
        };
        let kind = match event {
            Event::RoleChanged { to: Role::Leader, .. } => Kind::Wins,
            Event::RoleChanged {
                from: Role::Leader, ..
            } => Kind::StepsDown,
            Event::VoteGranted { .. } => Kind::Votes,
            Event::VoteRefused { .. } => Kind::RefusesVote,
            Event::AppendRefused { .. }
            | Event::MessageDropped {
                kind: MessageKind::AppendEntries | MessageKind::Heartbeat | MessageKind::InstallSnapshot,
                why: DropReason::TermOver { .. },
                ..
            } => Kind::RefusesEntries,
            Event::TermRaised { by, .. } if Some(*by) != record.node => Kind::AdoptsTerm,
            Event::Matched { .. } => Kind::NotesMatch,
            Event::SnapshotSent { .. } => Kind::SendsSnapshot,
            Event::SteppedBack { .. } => Kind::Retries,
            Event::Truncated { .. } => Kind::Deletes,
            Event::Committed {
                why: CommitReason::Majority { .. },
                ..
            } => Kind::Commits,
            Event::Committed { .. } => Kind::FollowsCommit,
            Event::CommitHeldBack { .. } => Kind::HoldsBack,
            _ => return None,
        };
        let node = record.node?;
        let is_routine = match (kind, event) {
            (Kind::Commits, Event::Committed { upto, .. }) => {
                (cluster.entry(node, *upto)).is_some_and(|entry| entry.text == EntryText::Blank)
            }
            _ => matches!(kind, Kind::FollowsCommit | Kind::AdoptsTerm | Kind::NotesMatch),
        };
        Some(Self {
            event: record.id,
            node,
            is_routine,
            kind,
            sender,
            is_pre_vote: matches!(
                event,
                Event::VoteGranted { pre: true, .. } | Event::VoteRefused { pre: true, .. }
            ),
        })
    }

    fn fit(self, named: &[NodeId]) -> Option<Fit> {
        let is_from_named = self.sender.is_some_and(|sender| named.contains(&sender));
        match (named.contains(&self.node), self.kind) {
            (true, Kind::Wins | Kind::FollowsCommit) => Some(Fit::ResultAtNamedNode),
            (true, _) => Some(Fit::OfNamedNode),
            (false, Kind::FollowsCommit) => is_from_named.then_some(Fit::FollowsNamedLeader),
            (false, _) => Some(Fit::OfOtherNode),
        }
    }

    /// A lesson hides a sign until it has introduced the subject.
    fn is_hidden_in(self, stop: &Stop) -> bool {
        let sign = match self.kind {
            Kind::Wins | Kind::Votes | Kind::RefusesVote | Kind::StepsDown | Kind::AdoptsTerm => Sign::Roles,
            _ => Sign::Logs,
        };
        stop.hidden.contains(&sign)
    }
}

/// The words with which a sentence speaks of some kinds of decisions. Commits come last, because they follow most others.
#[rustfmt::skip]
const SUBJECTS: [(&[&str], &[Kind]); 9] = [
    (&["refus", "reject", "cannot"], &[Kind::RefusesVote]),
    (&["refus", "reject"], &[Kind::RefusesEntries]),
    (&["delete", "replac", "overwrit", " lost everything"], &[Kind::Deletes]),
    (&["all apply"], &[Kind::Commits]),
    (&["vote", "win", "elect"], &[Kind::Votes, Kind::RefusesVote, Kind::Wins]),
    (&["steps down", "stepped down"], &[Kind::StepsDown]),
    (&["adopts"], &[Kind::AdoptsTerm]),
    (&["matchindex"], &[Kind::NotesMatch]),
    (&["commit", "appl", "counts copies"], &[Kind::Commits, Kind::HoldsBack, Kind::FollowsCommit]),
];
/// After these words, the commit of another entry would read as a contradiction.
const NO_COMMIT: [&str; 2] = ["never commit", "not commit"];

/// Returns the latest decision, up to the end of the current stop, of the kind that its sentence speaks of. One of a
/// node that it names comes first. If it speaks of none that was taken, it is the latest one of such a node in this stop.
///
/// Only what the reader has watched counts, and of earlier stops only what has followed their last action.
/// An open question or exercise has no decision, because that would give its answer away.
pub(super) fn of_stop(guide: &Guide, run: &Run) -> Option<Decision> {
    let stop = guide.stop();
    let is_open = guide.progress() != Progress::Done;
    if is_open && (stop.predict.is_some() || stop.exercise.is_some()) {
        return None;
    }
    let mut captions = vec![stop.says(true)];
    if let Some(predict) = &stop.predict {
        captions.push(&predict.question);
        captions.extend(guide.answer(run).map(|right| &predict.answers[right].0));
    }
    let named = named_nodes(&captions, run);
    let texts = captions.iter().map(|caption| caption.plain(Language::English));
    let text = texts.collect::<Vec<_>>().join(" ").to_lowercase();
    let has = |words: &[&str]| words.iter().any(|word| text.contains(word));
    let could_mislead = |decision: &Decision| {
        decision.is_hidden_in(stop)
            || decision.is_pre_vote && !has(&["pre-vote"])
            || matches!(decision.kind, Kind::Commits | Kind::FollowsCommit) && has(&NO_COMMIT)
    };
    let (mut earlier, mut own) = watched(guide, run)?;
    earlier.retain(|decision| !could_mislead(decision));
    own.retain(|decision| !could_mislead(decision));

    let mut subjects = SUBJECTS.iter().filter(|(words, _)| has(words));
    let of_subject = subjects.find_map(|(_, kinds)| {
        let latest_first = earlier.iter().chain(&own).rev();
        let of_kinds = latest_first.filter(|decision| kinds.contains(&decision.kind));
        let ranked = of_kinds.filter_map(|decision| Some((decision.fit(&named)?, *decision)));
        ranked.min_by_key(|(fit, _)| *fit).map(|(_, decision)| decision)
    });
    let is_news = |decision: &Decision| named.contains(&decision.node) && !decision.is_routine;
    of_subject.or_else(|| own.into_iter().rfind(is_news))
}

/// Returns the decisions before the current stop and those in it, oldest first. `None` if the stop never ends.
fn watched(guide: &Guide, run: &Run) -> Option<(Vec<Decision>, Vec<Decision>)> {
    let (since, start) = guide.watched_places()?;
    let mut ahead = run.clone();
    guide.clone().skip(&mut ahead).ok()?;

    let mut copy = ahead.copy_at(since);
    let (mut earlier, mut own) = (Vec::new(), Vec::new());
    while copy.place() < ahead.place() {
        let is_own = copy.place() >= start;
        let first = copy.cluster().journal().end();
        copy.step_event().then_some(())?;
        let mut records = copy.cluster().journal().since(first);
        if records.any(|record| matches!(record.what, EventKind::Acted(_))) {
            earlier.clear();
        }
        let decisions = if is_own { &mut own } else { &mut earlier };
        decisions.extend(Decision::since(first, &copy));
    }
    Some((earlier, own))
}

fn named_nodes(captions: &[&Caption], run: &Run) -> Vec<NodeId> {
    let words: Vec<_> = captions
        .iter()
        .flat_map(|caption| possible_names(caption))
        .collect();
    let nodes = run.cluster().node_ids();
    nodes
        .filter(|node| {
            let name = node_name(*node).to_string();
            // The names of figure 7 have brackets of their own.
            (words.iter()).any(|word| *word == name || word.trim_matches(['(', ')']) == name)
        })
        .collect()
}

/// A user's lesson need not mark its nodes. There, an "A" that begins a sentence may be the article.
fn possible_names(caption: &Caption) -> Vec<&str> {
    let mut words = Vec::new();
    for (piece, is_noun) in caption.pieces_and_nouns(Language::English) {
        let Piece::Plain(text) = piece else {
            continue;
        };
        if is_noun {
            words.push(text);
            continue;
        }
        for sentence in text.split(['.', '?', '!']) {
            let sentence = sentence.trim_start();
            let sentence = sentence.strip_prefix("A ").unwrap_or(sentence);
            words.extend(sentence.split(|char: char| !char.is_alphanumeric() && !"()".contains(char)));
        }
    }
    words
}
