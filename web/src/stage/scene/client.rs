//! What the stage shows of the clients.

use crate::stage::scene::{recent_records, request_text};
use raft_narration::format::hundredths;
use raft_sim::kv::Answer;
use raft_sim::{Cluster, EventKind, Micros, NodeId, Observed, SubmissionState, SubmissionView};

/// With the default links, a write takes about two thirds of this.
const WAIT_SHOWN_FROM: Micros = Micros::from_millis(150);
/// A second client stays this long after its answer, which is about as long as the sentence about it.
const SECOND_CLIENT_STAYS: Micros = Micros::from_millis(400);

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClientMark {
    /// The last command of the client.
    pub command: String,
    /// The same as the log board writes it.
    pub short: String,
    /// The node that has that command, and its answer if it is a read.
    pub node: Option<NodeId>,
    pub answer: Option<String>,
    pub state: ClientState,
    /// The number of commands without a final outcome.
    pub open: usize,
    /// Those of them that wait for the answers to earlier ones.
    pub queued: usize,
    pub is_routine: bool,
    /// How long the client has waited, once that is longer than usual.
    pub wait: Option<String>,
}

/// The state of the client's last command.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ClientState {
    /// There is no command yet.
    #[default]
    Idle,
    /// The client waits for an answer.
    Waiting,
    /// The command was applied, or the read was answered.
    Done,
    /// The command will never be applied, the state machine has rejected it, or its outcome is unknown.
    Failed,
}

impl ClientMark {
    /// Shows what the client waits for: a typed command, or else its latest request.
    pub(super) fn current(cluster: &Cluster, shows_latest: bool) -> Self {
        let own = || (cluster.submissions()).filter(|one| Some(one.id) != cluster.second_client());
        let is_queued = |one: &SubmissionView<'_>| matches!(one.state, SubmissionState::Queued);
        let shown = own().filter(|one| !is_queued(one)).max_by_key(|one| {
            let is_open = !one.state.is_settled() && !shows_latest;
            (is_open && !cluster.is_routine(one.id), is_open)
        });
        let Some(shown) = shown else {
            return Self::default();
        };
        let (side, is_routine) = (cluster.client_side(), cluster.is_routine(shown.id));
        let is_beyond_wall =
            !side.is_empty() && !side.contains(&shown.node) && (is_routine || shown.state.is_settled());
        let mark = Self::with_wait(shown, cluster);
        Self {
            open: own().filter(|one| !one.state.is_settled()).count(),
            queued: own().filter(is_queued).count(),
            is_routine,
            node: mark.node.filter(|_| !is_beyond_wall),
            ..mark
        }
    }

    /// Shows the client on the small side of a split, until its story is over, or an action begins another.
    pub(super) fn second(cluster: &Cluster) -> Option<Self> {
        let id = cluster.second_client()?;
        let write = cluster.submissions().find(|one| one.id == id)?;
        let is_over = |ago: Micros| {
            ago > SECOND_CLIENT_STAYS
                || recent_records(cluster, ago).any(|record| matches!(record.what, EventKind::Acted(_)))
        };
        match write.state {
            SubmissionState::Done { at, .. }
            | SubmissionState::Superseded { at, .. }
            | SubmissionState::Unknown { at }
                if is_over(cluster.now().since(*at)) =>
            {
                None
            }
            _ => Some(Self::with_wait(write, cluster)),
        }
    }

    fn with_wait(shown: SubmissionView<'_>, cluster: &Cluster) -> Self {
        let waited = cluster.now().since(shown.since);
        let is_late = !shown.state.is_settled() && waited >= WAIT_SHOWN_FROM && !cluster.is_real();
        Self {
            wait: is_late.then(|| hundredths(waited)),
            ..Self::of(std::iter::once(shown))
        }
    }

    pub(super) fn of<'a>(submissions: impl Iterator<Item = SubmissionView<'a>>) -> Self {
        let (mut open, mut last) = (0, None);
        for submission in submissions {
            open += usize::from(!submission.state.is_settled());
            last = Some(submission);
        }
        let Some(last) = last else { return Self::default() };
        let state = match last.state {
            SubmissionState::Done {
                answer: Answer::Unequal { .. } | Answer::Missing { .. } | Answer::Overflow { .. },
                ..
            }
            | SubmissionState::Superseded { .. }
            | SubmissionState::Unknown { .. } => ClientState::Failed,
            SubmissionState::Done { .. } | SubmissionState::Read { .. } => ClientState::Done,
            _ => ClientState::Waiting,
        };
        Self {
            command: last.command.to_string(),
            short: request_text(last.command),
            node: Some(last.node),
            answer: match last.state {
                SubmissionState::Read { answer, .. } => Some(crate::i18n::answered(answer)),
                _ => None,
            },
            state,
            open,
            ..Self::default()
        }
    }
}
