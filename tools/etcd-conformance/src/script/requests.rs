//! Proposes commands and membership changes.

use super::peer::{HeldRequest, Peer};
use raft::{Change, ChangeError, ProposeError, Step, Ticket, Transition};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RequestOutcome {
    /// The request was appended or forwarded. This includes refused membership changes: like etcd, this
    /// module appends an empty entry for them, so that the log indexes match.
    Logged,
    /// The request was refused.
    Dropped,
}

/// Passes a request to the node. Returns `None` if the request must be repeated later: our leaders change
/// members only after they have committed an entry of their own term, but etcd's do not wait.
pub(crate) fn make(peer: &mut Peer, request: HeldRequest) -> Option<RequestOutcome> {
    let now = peer.moment();
    match request {
        HeldRequest::Command(command) => Some(command_outcome(&peer.node.propose_or_forward(
            now,
            Ticket(0),
            &command,
        ))),
        HeldRequest::Change(change) => match peer.node.force_membership(now, Ticket(0), &change) {
            Ok(_) => Some(RequestOutcome::Logged),
            Err(ChangeError::TermNotCommitted { .. }) => None,
            Err(
                ChangeError::NotLeader { .. } | ChangeError::Transferring { .. } | ChangeError::Halted { .. },
            ) => Some(RequestOutcome::Dropped),
            Err(_) => {
                let result = peer.node.propose(now, Ticket(0), b"");
                peer.replaced
                    .extend(result.as_ref().ok().map(|id| id.index.get()));
                Some(command_outcome(&result))
            }
        },
    }
}

fn command_outcome<T>(result: &Result<T, ProposeError>) -> RequestOutcome {
    match result {
        Ok(_) => RequestOutcome::Logged,
        Err(_) => RequestOutcome::Dropped,
    }
}

/// Creates a membership change. `count` is the number of steps in the script, including those that
/// [`crate::members::steps`] ignores.
pub(crate) fn change(steps: Vec<Step>, transition: &str, count: usize) -> Result<Change, String> {
    let transition = match transition {
        // etcd uses a joint configuration for every change with more than one step.
        "auto" if count > 1 => Transition::Joint { auto_leave: true },
        "auto" => Transition::Auto,
        "implicit" => Transition::Joint { auto_leave: true },
        "explicit" => Transition::Joint { auto_leave: false },
        other => return Err(format!("unknown transition {other}")),
    };
    if count == 0 && transition == Transition::Auto {
        return Ok(Change::LeaveJoint);
    }
    Ok(Change::Steps { steps, transition })
}
