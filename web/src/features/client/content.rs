//! Progress of the client's commands, from the request to the answer.

#[cfg(test)]
mod no_answer_tests;
mod reading;

use crate::features::client::texts;
use crate::i18n;
use raft_narration::format::seconds;
use raft_narration::story::silence::texts as lab_texts;
use raft_narration::story::silence::{self, silent};
use raft_sim::kv::Answer;
use raft_sim::{Cluster, Observed, SubmissionId, SubmissionState, SubmissionView, node_name};

/// Maximum number of commands listed.
const LISTED_COMMANDS_MAX: usize = 50;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Submission {
    pub id: SubmissionId,
    /// The command in its standard form, such as `set x 5`.
    pub command: String,
    /// Text for the progress or result.
    pub state: String,
    /// Short version of `state`, for the stage.
    pub brief: String,
    /// Determines the color in which the command is shown.
    pub mood: Mood,
    /// For an answered read, the reason why the node was allowed to answer it.
    pub how: Option<String>,
}

/// Success or failure of a command, which determines its color.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mood {
    /// Not finished.
    Open,
    /// Succeeded.
    Good,
    /// Failed, or its result is unknown.
    Bad,
}

impl Mood {
    /// Value of the element's `data-mood` attribute.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Open => "open",
            Self::Good => "good",
            Self::Bad => "bad",
        }
    }
}

/// The latest command that is no routine write, until it has its answer and a routine write has followed.
pub fn last_typed(cluster: &Cluster) -> Option<Submission> {
    let is_typed =
        |one: &SubmissionView<'_>| !cluster.is_routine(one.id) && Some(one.id) != cluster.second_client();
    let typed = cluster.submissions().filter(is_typed).last()?;
    let is_outdated = typed.state.is_settled()
        && (cluster.submissions()).any(|one| one.id > typed.id && cluster.is_routine(one.id));
    (!is_outdated).then(|| row(cluster, &typed))
}

/// The latest commands of the client, newest first. A routine write is listed only while it is the newest.
pub fn submissions(cluster: &Cluster) -> Vec<Submission> {
    let mut all: Vec<_> = cluster.submissions().collect();
    let newest = all.last().map(|submission| submission.id);
    all.retain(|submission| Some(submission.id) == newest || !cluster.is_routine(submission.id));
    let latest = all.iter().rev().take(LISTED_COMMANDS_MAX);
    latest.map(|submission| row(cluster, submission)).collect()
}

/// Like [`submissions`], but also explains why the node was allowed to answer each read.
pub fn describe_submissions(cluster: &Cluster) -> Vec<Submission> {
    let mut all = submissions(cluster);
    let read = |submission: &SubmissionView<'_>| matches!(submission.state, SubmissionState::Read { .. });
    let reads: Vec<SubmissionId> = cluster.submissions().filter(read).map(|read| read.id).collect();
    for (id, how) in reading::explain_reads(cluster, &reads) {
        for submission in all.iter_mut().filter(|submission| submission.id == id) {
            submission.how = Some(how.clone());
        }
    }
    all
}

fn row(cluster: &Cluster, submission: &SubmissionView<'_>) -> Submission {
    let (state, mood) = silent(cluster, submission)
        .map_or_else(|| progress(cluster, submission), |silent| (silent, Mood::Open));
    Submission {
        id: submission.id,
        command: submission.command.to_string(),
        brief: brief(cluster, submission).unwrap_or_else(|| state.clone()),
        state,
        mood,
        how: None,
    }
}

/// Returns a short text for the command's state, or `None` if the full text is already short.
fn brief(cluster: &Cluster, submission: &SubmissionView<'_>) -> Option<String> {
    if let Some(silence) = silence::of(cluster, submission) {
        let again = submission.asks_again.map(seconds);
        return Some(texts::no_answer(
            node_name(submission.node),
            silence,
            again.as_deref(),
        ));
    }
    Some(match submission.state {
        SubmissionState::Queued => format!("{} {}", submission.command, waits_for_earlier(cluster)),
        SubmissionState::Waiting { entry } => match silence::lag(cluster, submission.node, *entry) {
            Some(lag) => lab_texts::lag(node_name(submission.node), lag),
            None if cluster.is_edited() => texts::NOT_COMMITTED.to_owned(),
            None => texts::WAITS_FOR_MAJORITY.to_owned(),
        },
        SubmissionState::Done { answer, .. } if has_failed(answer) => answer_text(answer),
        SubmissionState::Done { answer, .. } => texts::committed(&answer_text(answer)),
        SubmissionState::Read { answer, .. } => answer_text(answer),
        _ => return None,
    })
}

fn progress(cluster: &Cluster, submission: &SubmissionView<'_>) -> (String, Mood) {
    let node = node_name(submission.node);
    match submission.state {
        SubmissionState::Travelling => (i18n::travelling(node, submission.attempts), Mood::Open),
        SubmissionState::Waiting { entry } => match silence::lag(cluster, submission.node, *entry) {
            Some(lag) => (lab_texts::entry_lags(entry.index.0, node, lag), Mood::Open),
            None if cluster.is_edited() => (texts::NOT_COMMITTED.to_owned(), Mood::Open),
            None => (i18n::waiting(node, entry.index.0), Mood::Open),
        },
        SubmissionState::Queued => (waits_for_earlier(cluster), Mood::Open),
        SubmissionState::Registering => (i18n::REGISTERING.to_owned(), Mood::Open),
        SubmissionState::PassedOn { to } => (i18n::forwarded(node, node_name(*to)), Mood::Open),
        SubmissionState::Reading => (i18n::reading(node), Mood::Open),
        SubmissionState::Read { upto, answer, .. } => (i18n::read(upto.0, &answer_text(answer)), Mood::Good),
        SubmissionState::Answering => (i18n::answering(node), Mood::Open),
        SubmissionState::Refused { hint } => (i18n::redirected(node, hint.map(node_name)), Mood::Open),
        SubmissionState::Done { entry, answer, .. } => {
            let mood = if has_failed(answer) { Mood::Bad } else { Mood::Good };
            (i18n::done(entry.index.0, &answer_text(answer)), mood)
        }
        SubmissionState::Superseded { by, .. } => (i18n::superseded(by.0), Mood::Bad),
        SubmissionState::Unknown { .. } => (i18n::OUTCOME_UNKNOWN.to_owned(), Mood::Bad),
    }
}

fn waits_for_earlier(cluster: &Cluster) -> String {
    let head = cluster.head_of_queue();
    let head = cluster.submissions().find(|one| Some(one.id) == head);
    texts::waits_for(&head.map(|head| head.command.to_string()).unwrap_or_default())
}

/// Returns `true` if the command is committed, but the state machine has rejected it.
const fn has_failed(answer: &Answer) -> bool {
    matches!(
        answer,
        Answer::Unequal { .. } | Answer::Missing { .. } | Answer::Overflow { .. }
    )
}

fn answer_text(answer: &Answer) -> String {
    match answer {
        Answer::Value { key, value } => format!("{key} = {value}"),
        Answer::Deleted { key, existed: true } => i18n::deleted(key),
        Answer::Missing { key } | Answer::Deleted { key, existed: false } => i18n::was_not_there(key),
        Answer::Overflow { key, value } => i18n::overflow(key, *value),
        Answer::Unequal { key, value } => i18n::value_mismatch(key, *value),
        Answer::Ignored => i18n::IGNORED.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_narration::conditions::START_WRITING;
    use raft_sim::{Action, Instant, NodeId, Settings};

    #[test]
    fn answer_to_a_typed_command_stays_in_the_list_but_leaves_the_stage() {
        for (command, mood) in [("set x 1", Mood::Good), ("cas x 5 7", Mood::Bad)] {
            let mut cluster = Cluster::new(Settings::plain().for_traffic(), 7).unwrap();
            cluster.act(START_WRITING).unwrap();
            cluster.run_until(Instant(1_000_000));
            assert_eq!(last_typed(&cluster), None);
            cluster
                .act(Action::Submit {
                    node: NodeId(1),
                    command: command.to_owned(),
                })
                .unwrap();
            // About 30 writes. The simulator remembers the last 64 commands.
            cluster.run_until(Instant(5_000_000));
            assert_eq!(last_typed(&cluster), None);
            let listed = submissions(&cluster);
            assert_eq!(
                Vec::from_iter(listed[1..].iter().map(|one| (one.command.as_str(), one.mood))),
                [(command, mood)]
            );
        }
    }

    #[test]
    fn answer_from_before_the_routine_writes_is_not_shown_with_them() {
        let mut cluster = Cluster::new(Settings::plain().for_traffic(), 7).unwrap();
        let (node, command) = (NodeId(1), "set x 5".to_owned());
        cluster.act(Action::Submit { node, command }).unwrap();
        cluster.run_until(Instant(1_000_000));
        assert_eq!(last_typed(&cluster).unwrap().brief, "committed: x = 5");
        cluster.act(START_WRITING).unwrap();
        assert_eq!(last_typed(&cluster), None);
    }
}
