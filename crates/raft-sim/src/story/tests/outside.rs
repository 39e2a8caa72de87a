//! At least one example of every event outside the nodes, such as a user action or a lost message.

use super::{A, B, KINDS, entry};
use crate::action::Action;
use crate::cluster::journal::{AskReason, EventKind, LossReason, Packet, PacketKind};
use crate::id::{Endpoint, MessageId, SubmissionId};
use crate::invariants::{LogPosition, MissingProgress, MonotonicValue, Violation, WrongAnswer};
use crate::kv::Answer;
use crate::{ClockSettings, DiskSettings, LinkSettings, Settings};
use raft::{Change, ClientId, Index, Instant, Micros, Outcome, Serial, Step, Term, WriteId};

fn actions() -> Vec<Action> {
    let (node, from, to) = (A, A, B);
    let name = MessageId::new(A, B, 7);
    let all = |command: &str| Action::Submit {
        node,
        command: command.into(),
    };
    vec![
        Action::Stop { node },
        Action::Restart { node },
        Action::Pause { node },
        Action::Resume { node },
        Action::TimeOut { node },
        Action::Cut { from, to },
        Action::Mend { from, to },
        Action::CutBoth { a: A, b: B },
        Action::MendBoth { a: A, b: B },
        Action::Partition { groups: vec![] },
        Action::Partition {
            groups: vec![vec![A]],
        },
        Action::Partition {
            groups: vec![vec![A], vec![B]],
        },
        Action::MendAll,
        Action::SetLink {
            from,
            to,
            settings: LinkSettings::default(),
        },
        Action::SetAllLinks {
            settings: LinkSettings::default(),
        },
        Action::SetDisk {
            node,
            settings: DiskSettings::default(),
        },
        all("delete"),
        all("set 5"),
        all(&format!("set {} -9223372036854775808", "k".repeat(64))),
        Action::DropMessage { name },
        Action::DeliverMessage { name },
        Action::DuplicateMessage { name },
        Action::AddNode,
        Action::ChangeMembers {
            node,
            change: Change::LeaveJoint,
        },
        Action::ChangeMembers {
            node,
            change: Change::of([Step::AddVoter(A), Step::AddLearner(B), Step::Remove(A)]),
        },
        Action::Transfer { node, to },
        Action::TakeSnapshot { node },
        Action::Compact { node },
        Action::Suspend { node },
        Action::Unsuspend { node },
        Action::ForgetLeader { node },
        Action::SetTiming {
            node,
            timing: Settings::default().timing(),
        },
        Action::ShutDown { node },
        Action::SetClock {
            node,
            settings: ClockSettings { per_million: 970_000 },
        },
        Action::StallDisk { node },
        Action::UnstallDisk { node },
        Action::FailDisk { node },
        Action::AwaitLife {
            within: Micros(1_500_000),
        },
        Action::JumpClock {
            node,
            by: Micros(2_000),
        },
        Action::DelayMessage {
            name,
            by: Micros(2_000),
        },
        Action::TearWrite { node },
        Action::WipeDisk { node },
        Action::StartWriting { pause: Micros(2_000) },
        Action::KeepWriting { pause: Micros(2_000) },
        Action::MeasureWrites { pause: Micros(2_000) },
        Action::StopWriting,
        Action::FinishWriting,
        Action::SplitClients,
        Action::Figure2Only,
        Action::SubmitOnce {
            node,
            command: "set x 3".into(),
        },
        Action::SubmitTo {
            node,
            command: "set k 1".into(),
        },
        Action::Enqueue {
            command: "add x 2".into(),
        },
        Action::EditRule {
            rule: raft::edits::RuleName::Win,
            text: "votes > 1".into(),
        },
        Action::StartTowardsLogs { logs: "1/-".into() },
        Action::StartFromLogs {
            logs: "1,2/1/-".into(),
        },
        Action::Configure {
            node,
            setting: crate::NodeSetting::LeaseReads,
            value: 0,
        },
        Action::Configure {
            node,
            setting: crate::NodeSetting::PreVote,
            value: 1,
        },
        Action::Configure {
            node,
            setting: crate::NodeSetting::DiskStallMax,
            value: 1_500,
        },
        Action::Configure {
            node,
            setting: crate::NodeSetting::ForwardsMax,
            value: 3,
        },
        Action::ChangeMembersChecked {
            node,
            change: Change::one(Step::Remove(B)),
        },
    ]
}

#[test]
fn every_action_is_the_same_after_writing_and_reading_json() {
    for action in actions() {
        let json = serde_json::to_string(&action).unwrap();
        assert_eq!(serde_json::from_str::<Action>(&json).ok(), Some(action), "{json}");
    }
}

pub(super) fn all() -> Vec<EventKind> {
    let (submission, answered) = (SubmissionId(1), entry(5, 2));
    let mut all: Vec<_> = actions().into_iter().map(EventKind::Acted).collect();
    let kinds = KINDS.map(PacketKind::Raft).into_iter();
    let others = [
        PacketKind::Request(submission),
        PacketKind::Answer(submission),
        PacketKind::Chunk,
        PacketKind::ChunkReply,
    ];
    for kind in kinds.chain(others) {
        let (from, to) = match kind {
            PacketKind::Request(_) => (Endpoint::Client, Endpoint::Node(B)),
            PacketKind::Answer(_) => (Endpoint::Node(B), Endpoint::Client),
            PacketKind::Raft(_) | PacketKind::Chunk | PacketKind::ChunkReply => {
                (Endpoint::Node(A), Endpoint::Node(B))
            }
        };
        for entries in 0..3 {
            let packet = Packet {
                name: MessageId::new(from, to, 7),
                kind,
                refusal: false,
                entries,
                term: Term(3),
                bytes: 40,
            };
            let reasons = [
                LossReason::Chance,
                LossReason::Cut,
                LossReason::Stopped,
                LossReason::Dropped,
                LossReason::Overflow,
                LossReason::NotReceived,
                LossReason::NotRecorded,
            ];
            all.extend([
                EventKind::Sent(packet),
                EventKind::Delivered(packet),
                EventKind::Waits(packet),
            ]);
            all.extend(reasons.map(|why| EventKind::Lost(packet, why)));
            let copy = MessageId::new(from, to, 8);
            all.push(EventKind::Duplicated {
                original: packet,
                copy,
            });
        }
    }
    let asked = [
        AskReason::Told,
        AskReason::Hint,
        AskReason::NoLeader,
        AskReason::NoAnswer,
        AskReason::Session,
        AskReason::Routine,
        AskReason::SecondClient,
        AskReason::Queue,
    ];
    all.extend(asked.map(|why| EventKind::Asked {
        submission,
        attempt: 2,
        node: A,
        command: "delete".into(),
        why,
    }));
    let key = "k".repeat(64);
    let answers = [
        Answer::Value {
            key: key.clone(),
            value: i64::MIN,
        },
        Answer::Deleted {
            key: key.clone(),
            existed: true,
        },
        Answer::Deleted {
            key: key.clone(),
            existed: false,
        },
        Answer::Overflow {
            key: key.clone(),
            value: i64::MAX,
        },
        Answer::Ignored,
    ];
    all.extend(answers.map(|answer| EventKind::Answered {
        submission,
        entry: answered,
        answer,
    }));
    all.extend([0, 1].map(|writes_lost| EventKind::Stopped { writes_lost }));
    all.extend([0, 1, 2].map(|waiting| EventKind::Resumed { waiting }));
    all.extend([0, 1].map(|restarts| EventKind::Started {
        restarts,
        term: Term(3),
        last: answered,
    }));
    all.extend([None, Some(A)].map(|hint| EventKind::SentAway { submission, hint }));
    let why = raft::RecoverError::EntryBeyondTerm {
        entry: answered,
        term: Term(1),
    };
    let outcomes = [
        Outcome::Applied(answered),
        Outcome::Superseded {
            proposed: answered,
            by: Term(9),
        },
        Outcome::Unknown,
    ];
    all.extend(outcomes.map(|outcome| EventKind::ChangeDecided { outcome }));
    let refused = Outcome::NotTaken {
        why: raft::NotTaken::Off,
    };
    let outcomes = outcomes.into_iter().chain([refused]);
    all.extend(outcomes.map(|outcome| EventKind::CommandDecided { outcome }));
    let (upto, client) = (Index(4), ClientId(4));
    all.extend([
        EventKind::PassedOn { submission, to: B },
        EventKind::ReadBegun { submission },
        EventKind::Read { submission, upto },
        EventKind::ReadAnswered {
            submission,
            upto,
            answer: Answer::Missing { key },
        },
        EventKind::Registered { client },
        EventKind::SessionExpired { submission },
        EventKind::SnapshotSaved { upto },
        EventKind::Installed { upto },
        EventKind::SnapshotGivenUp { to: B },
        EventKind::DiskFailed,
        EventKind::TornWrite,
        EventKind::Requested { read: true },
        EventKind::Requested { read: false },
        EventKind::Unobserved,
        EventKind::WritesStalled { since: Instant::ZERO },
        EventKind::WritesResumed { since: Instant::ZERO },
        EventKind::Unreachable { peer: B },
        EventKind::Loaded {
            first: Index(3),
            entries: 2,
        },
    ]);
    all.extend([
        EventKind::TimerFired,
        EventKind::Flushed {
            upto: WriteId(3),
            last: answered,
        },
        EventKind::Applied {
            first: Index(1),
            upto: Index(1),
        },
        EventKind::Applied {
            first: Index(1),
            upto: Index(3),
        },
        EventKind::Paused,
        EventKind::Accepted {
            submission,
            entry: answered,
        },
        EventKind::Superseded {
            submission,
            entry: answered,
            by: Term(3),
        },
        EventKind::Unknown { submission },
        EventKind::CannotStart { why },
        EventKind::ChangeRefused {
            why: raft::ChangeError::NotLeader { hint: None },
        },
    ]);
    let (term, index) = (Term(3), Index(5));
    let broken = [
        Violation::TwoLeaders {
            term,
            first: A,
            second: B,
        },
        Violation::LeaderRewrote {
            leader: A,
            term,
            last: index,
        },
        Violation::LogsDiffer { node: A, index, term },
        Violation::LeaderLacks {
            leader: A,
            term,
            index,
            committed_in: Term(2),
        },
        Violation::AppliedDiffers { node: A, index },
        Violation::NeverCommitted { node: A, index },
        Violation::StaleRead {
            node: A,
            applied: index,
            committed: index,
        },
        Violation::CommittedAgain { node: A, index },
        Violation::CommittedLost {
            node: A,
            index,
            holders: 1,
            needed: 2,
        },
        Violation::WentBack {
            node: A,
            what: MonotonicValue::Term,
            from: 3,
            to: 2,
        },
        Violation::Unsaved {
            node: A,
            term,
            vote: Some(B),
            on_disk: Term(2),
        },
        Violation::OutOfOrder {
            node: A,
            lower: LogPosition::Applied,
            at: index,
            upper: LogPosition::Committed,
            upto: index,
        },
        Violation::MachinesDiffer { node: A, index },
        Violation::Misled {
            submission,
            index,
            why: WrongAnswer::Order,
        },
        Violation::DoneTwice {
            client,
            serial: Serial(1),
            index,
        },
        Violation::AnsweredTwice {
            index,
            first: submission,
            second: submission,
        },
        Violation::NeverAsked { index },
        Violation::NotAlive {
            since: Instant(7),
            lacks: MissingProgress::Leader,
        },
        Violation::NotAlive {
            since: Instant(7),
            lacks: MissingProgress::Commit { leader: A },
        },
        Violation::NotAlive {
            since: Instant(7),
            lacks: MissingProgress::Answer { submission },
        },
        Violation::NotDurable {
            node: A,
            index,
            holders: 2,
            needed: 3,
        },
    ];
    all.extend(broken.map(EventKind::Broken));
    all
}
