//! Display texts of errors, ids and times. An error says what is wrong and, if possible, how to fix it.

use crate::support::*;
use raftarium_core::sessions::{RequestError, SnapshotError};
use raftarium_core::{
    ChangeError, ClientId, ClusterId, ConfigError, ConfigurationError, HaltReason, Index, InputError,
    Instant, LoadId, LogId, Micros, NodeId, ProposeError, ReadError, RecoverError, Serial, Term,
    TransferError, Violation, WriteId,
};
use std::error::Error;

const STOPPED: HaltReason = HaltReason::Stopped;
const MILLI: Micros = Micros::from_millis(1);

#[track_caller]
fn assert_text(error: &dyn Error, sentence: &str) {
    assert_eq!(error.to_string(), sentence);
}

#[test]
fn configuration_errors_have_helpful_text() {
    use ConfigurationError as E;
    let node = N2;
    assert_text(
        &E::NoVoters,
        "a cluster needs at least one voter, and none is named",
    );
    assert_text(&E::NodeZero, "node 0 stands for nobody: number nodes from 1");
    assert_text(&E::Twice { node }, "node 2 is named twice: name each voter once");
    let (members, most) = (300, 255);
    assert_text(
        &E::TooMany { members, most },
        "300 members of one kind are named; there can be at most 255",
    );
    assert_text(
        &E::LearnerVotes { node },
        "node 2 is named as a learner and as a voter: it can be one of them",
    );
    assert_text(
        &E::NotOutgoing { node },
        "node 2 is to be a learner later, but is not on its way out as a voter: name it as a learner now",
    );
    assert_text(
        &E::NotJoint,
        "the configuration is not joint, so there is nothing to leave",
    );
    assert_text(
        &E::Unreadable { bytes: 3 },
        "these 3 bytes are no encoding of a configuration",
    );
}

#[test]
fn setting_errors_have_helpful_text() {
    use ConfigError as E;
    assert_text(
        &E::NodeZero,
        "the node's id is 0, which stands for nobody: number nodes from 1",
    );
    let setting = "seed";
    assert_text(
        &E::Fixed { setting },
        "seed of a running node cannot change: leave it as it is",
    );
    assert_text(&E::Zero { setting }, "seed is 0: it must be at least 1");
    let (election, heartbeat) = (Micros(1_500), MILLI);
    assert_text(
        &E::ElectionTooShort { election, heartbeat },
        "the shortest election timeout is 1.5 ms with a heartbeat every 1 ms: it must be at least 2 ms",
    );
    let (min, max) = (MILLI, MILLI);
    assert_text(
        &E::ElectionRange { min, max },
        "election timeouts are to be drawn from 1 ms to 1 ms: the longest must be longer than the shortest",
    );
    assert_text(
        &E::LeaseWithoutCheckQuorum,
        "lease_reads is on with check_quorum off: followers must be loyal for a lease to hold",
    );
    let drift = Micros::from_millis(2);
    assert_text(
        &E::Drift { drift, election },
        "clock_drift_max is 2 ms: it must be shorter than the shortest election timeout, 1.5 ms",
    );
    let (bytes, most) = (9, 8);
    assert_text(
        &E::CommandLimit { bytes, most },
        "command_bytes_max is 9: it can be at most 8",
    );
}

#[test]
fn recovery_errors_have_helpful_text() {
    use RecoverError as E;
    assert_text(
        &E::Config(ConfigError::NodeZero),
        &ConfigError::NodeZero.to_string(),
    );
    assert!(E::Config(ConfigError::NodeZero).source().is_some() && E::LastTerm.source().is_none());
    let (expected, found) = (Index(2), log_id(1, 4));
    assert_text(
        &E::Gap { expected, found },
        "the saved log has entry 4 of term 1 where entry 2 should come",
    );
    let (entry, before, term) = (log_id(1, 4), Term(3), Term(0));
    assert_text(
        &E::TermFalls { entry, before },
        "the saved log has entry 4 of term 1 after an entry of term 3: terms never fall in a log",
    );
    assert_text(
        &E::EntryBeyondTerm { entry, term },
        "the saved log ends with entry 4 of term 1, but the saved term is 0: the term must be saved with or before \
         its entries",
    );
    let error = ConfigurationError::Unreadable { bytes: 3 };
    assert_text(
        &E::Configuration { entry, error },
        "entry 4 of term 1 of the saved log names the members of the cluster, but these 3 bytes are no encoding of a \
         configuration",
    );
    assert_text(
        &E::LastTerm,
        "the last term that there is was saved, which no node ever enters",
    );
    assert_text(
        &E::VoteForNobody,
        "a vote for node 0 is saved, which stands for nobody: save no vote instead",
    );
    assert_text(
        &E::VoteWithoutTerm { vote: N2 },
        "a vote for node 2 is saved with term 0: votes begin in term 1",
    );
    assert_text(
        &E::Unloaded { index: Index(7) },
        "entry 7 is named out of place among the entries that are not loaded: name each term and each configuration \
         once, ascending, within them",
    );
}

#[test]
fn input_errors_have_helpful_text() {
    use InputError as E;
    let (theirs, ours) = (ClusterId(2), ClusterId(1));
    assert_text(
        &E::ForeignCluster { theirs, ours },
        "the message is from cluster 2; this node belongs to cluster 1",
    );
    let (to, node) = (N2, N1);
    assert_text(
        &E::Misaddressed { to, node },
        "the message is for node 2; this is node 1",
    );
    assert_text(
        &E::BadSender { from: N1 },
        "the message is said to be from node 1: it must be from another node, 1 or higher",
    );
    let (upto, issued) = (WriteId(5), WriteId(4));
    assert_text(
        &E::UnknownWrite { upto, issued },
        "write 5 is said to be on disk; the last one asked for is 4",
    );
    let (upto, last) = (Index(5), Index(4));
    assert_text(
        &E::NotHandedOut {
            upto,
            handed_out: last,
        },
        "entry 5 is said to be applied; the last one handed out is 4",
    );
    assert_text(
        &E::NotApplied { upto, applied: last },
        "a snapshot is said to hold entry 5; the last one applied is 4",
    );
    assert_text(
        &E::NotInSnapshot { upto, snapshot: last },
        "the log is to be forgotten up to entry 5; the latest snapshot reaches entry 4",
    );
    assert_text(
        &E::Halted {
            why: HaltReason::DiskFailed,
        },
        "the node has halted, so it accepts no inputs: a write of its disk has failed",
    );
    assert_text(
        &E::Config(ConfigError::Zero { setting: "x" }),
        "x is 0: it must be at least 1",
    );
    assert_text(
        &E::AlreadyLeader,
        "the node leads already: only the others can campaign",
    );
    assert_text(
        &E::NotAVoter { node },
        "node 1 is not a voter: only voters can campaign",
    );
    let (id, from, upto) = (LoadId(3), Index(5), Index(9));
    assert_text(
        &E::UnknownLoad { id },
        "load 3 is said to be done; it is not under way",
    );
    assert_text(
        &E::LoadMisplaced { id, from, upto },
        "load 3 is to bring entry 5 and what follows it, up to entry 9 at most",
    );
}

#[test]
fn request_errors_have_helpful_text() {
    use ProposeError as P;
    let (to, hint) = (N3, Some(N2));
    assert_text(&P::NotLeader { hint }, "this node does not lead: ask node 2");
    let no_leader_text = "this node does not lead, and knows of no leader: try again, or ask another node";
    assert_text(&P::NotLeader { hint: None }, no_leader_text);
    let (uncommitted, most) = (9, 8);
    assert_text(
        &P::Throttled { uncommitted, most },
        "9 bytes are taken and not committed yet, of at most 8: try again later",
    );
    let transferring_text = "leadership is being handed to node 3: try again there";
    assert_text(&P::Transferring { to }, transferring_text);
    let why = STOPPED;
    let halted = "the node has halted, so it accepts no requests: it was stopped";
    assert_text(&P::Halted { why }, halted);
    let paused = "the node is paused: try again when it is resumed";
    assert_text(&P::Paused, paused);
    assert_text(&ReadError::Paused, paused);
    assert_text(&TransferError::Paused, paused);
    assert_text(&ChangeError::Paused, paused);
    assert_text(&InputError::Paused, paused);
    use ReadError as R;
    assert_text(&R::Halted { why }, halted);
    assert_text(
        &R::NoLeader,
        "this node knows of no leader: try again, or ask another node",
    );
    assert_text(
        &R::TooManyForwarded { most: 4 },
        "this node already has 4 unanswered reads: try again later, or ask the leader",
    );
    use TransferError as T;
    assert_text(&T::NotLeader { hint }, "this node does not lead: ask node 2");
    assert_text(
        &T::NotLeader { hint: None },
        "this node does not lead, and knows of no leader",
    );
    assert_text(&T::LeadsAlready { node: N1 }, "node 1 leads already");
    assert_text(
        &T::NotAVoter { node: N1 },
        "node 1 does not vote: only a voter can lead",
    );
    assert_text(
        &T::UnderWay { to },
        "leadership is being handed to node 3: wait for that to end",
    );
    assert_text(&T::Halted { why }, halted);
    use ChangeError as C;
    assert_text(&C::NotLeader { hint }, "this node does not lead: ask node 2");
    assert_text(&C::NotLeader { hint: None }, no_leader_text);
    assert_text(&C::Transferring { to }, transferring_text);
    assert_text(&C::Halted { why }, halted);
}

#[test]
fn membership_errors_have_helpful_text() {
    use ChangeError as E;
    assert_text(
        &E::Pending { index: Index(4) },
        "the change at entry 4 is not committed yet: members change one change after the other",
    );
    assert_text(
        &E::TermNotCommitted { term: Term(4) },
        "no entry of term 4 is committed yet, so earlier changes may still be undone: try again",
    );
    let (node, matched, wanted) = (N3, Index(4), Index(9));
    assert_text(
        &E::NotCaughtUp {
            node,
            matched,
            wanted,
        },
        "learner 3 holds the log up to entry 4: it can vote once it holds entry 9",
    );
    assert_text(
        &E::Joint,
        "the configuration is joint: it must be left before anything else changes",
    );
    assert_text(
        &E::NotJoint,
        "the configuration is not joint, so there is nothing to leave",
    );
    assert_text(
        &E::SeveralVoters { voters: 2 },
        "2 voters would change at once: one at a time, or through a joint configuration",
    );
    assert_text(
        &E::NoVoters,
        "nobody would vote any more: a cluster needs at least one voter",
    );
    assert_text(&E::NodeZero, "node 0 stands for nobody: number nodes from 1");
    let (members, most) = (256, 255);
    assert_text(
        &E::TooMany { members, most },
        "there would be 256 members of one kind; there can be at most 255",
    );
    assert_text(
        &E::NothingChanges,
        "these are the members already: nothing would change",
    );
}

#[test]
fn session_errors_have_helpful_text() {
    use RequestError as R;
    use SnapshotError as S;
    assert_text(&R::CutOff { bytes: 3 }, "a request ends early, after 3 bytes");
    assert_text(
        &R::Version { version: 3 },
        "a request of version 3 is not understood here: version 1 is",
    );
    assert_text(
        &R::Kind { kind: 9 },
        "a request of kind 9 is not understood here: 1 registers, 2 closes, 3 is a command",
    );
    assert_text(&R::TooLong { bytes: 3 }, "3 bytes follow a request: nothing may");
    let (serial, acknowledged) = (Serial(3), Serial(4));
    assert_text(
        &R::Acknowledged { serial, acknowledged },
        "command 3 is sent as if all before 4 were answered: the first open one is at most 3",
    );
    assert_text(&S::CutOff { bytes: 3 }, "saved sessions end early, after 3 bytes");
    assert_text(
        &S::Version { version: 3 },
        "this version of the program cannot read these sessions: their format is 3, not 1",
    );
    let zero = S::Limits(ConfigError::Zero { setting: "replies" });
    assert_text(
        &zero,
        "the limits of saved sessions: replies is 0: it must be at least 1",
    );
    assert!(zero.source().is_some() && S::CutOff { bytes: 3 }.source().is_none());
    let (sessions, most) = (3, 2);
    assert_text(
        &S::TooManySessions { sessions, most },
        "3 sessions are saved; there can be at most 2",
    );
    let client = ClientId(7);
    assert_text(
        &S::Session { client },
        "the saved session of client 7 has numbers out of order: names, last uses and serials must ascend, within \
         what was applied",
    );
    assert_text(
        &S::TooLong { bytes: 3 },
        "3 bytes follow saved sessions: nothing may",
    );
}

#[test]
fn ids_times_and_invariant_violations_have_readable_text() {
    assert_eq!(format!("{:?} {}", NodeId(3), Term::from(4)), "NodeId(3) 4");
    assert_eq!(
        (Term(4).get(), Instant(7).as_micros(), MILLI.as_micros()),
        (4, 7, 1_000)
    );
    assert_eq!(
        format!("{:?} {} {:?}", Instant(1_250), Instant(2_000), MILLI),
        "@1.25 ms 2 ms 1 ms"
    );
    assert_eq!(
        format!("{:?} {}", log_id(3, 9), LogId::ZERO),
        "3.9 entry 0 of term 0"
    );
    let violation = Violation {
        node: N2,
        invariant: "committed <= last entry",
    };
    assert_text(
        &violation,
        "inside node 2 this does not hold: committed <= last entry",
    );
}
