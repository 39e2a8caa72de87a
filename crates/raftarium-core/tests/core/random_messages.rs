//! Random messages: no message, however malformed, makes a node panic or lose committed entries.

use crate::support::*;
use proptest::prelude::*;
use proptest::test_runner::{RngAlgorithm, TestRng, TestRunner};
use raftarium_core::{
    AppendReply, ClusterId, Config, Configuration, Entries, EntriesBuilder, Envelope, Index, Input,
    InputError, Instant, LogId, Message, NodeId, NotTaken, Payload, Role, Round, Snapshot, Term, Variant,
    WriteId,
};
use std::cell::Cell;
use std::collections::BTreeMap;

/// Mostly small numbers, which can match the node's state, and sometimes the largest possible ones, which
/// could cause an overflow.
fn any_number() -> impl Strategy<Value = u64> + Clone {
    prop_oneof![30 => 0..8_u64, 1 => Just(u64::MAX), 1 => Just(u64::MAX - 1), 1 => any::<u64>()]
}

fn any_log_id() -> impl Strategy<Value = LogId> {
    (any_number(), any_number()).prop_map(|(term, index)| LogId::new(Term(term), Index(index)))
}

/// Entries at any index, with terms in any order.
fn any_entries() -> impl Strategy<Value = Entries> {
    (any_number(), proptest::collection::vec(any_number(), 0..5)).prop_map(|(first, terms)| {
        let mut builder = EntriesBuilder::starting_at(Index(first));
        for term in terms {
            builder.push(Term(term), Payload::Command(b"random"));
        }
        builder.finish()
    })
}

/// In half of the appends, the entries directly follow `previous`, and their terms never decrease.
fn any_append() -> impl Strategy<Value = Message> {
    let consistent = (
        any_log_id(),
        proptest::collection::vec(0..3_u64, 0..4),
        any_number(),
    )
        .prop_map(|(previous, rises, commit)| {
            let mut builder = EntriesBuilder::starting_at(previous.index.next());
            let mut term = previous.term.0;
            for rise in rises {
                term = term.saturating_add(rise);
                builder.push(Term(term), Payload::Command(b"consistent"));
            }
            (previous, builder.finish(), commit)
        });
    prop_oneof![consistent, (any_log_id(), any_entries(), any_number())].prop_map(
        |(previous, entries, commit)| Message::AppendEntries {
            previous,
            entries,
            commit: Index(commit),
        },
    )
}

fn any_message() -> impl Strategy<Value = Message> {
    prop_oneof![
        1 => any_log_id().prop_map(|last| Message::PreVote { last }),
        1 => (any_log_id(), any::<bool>()).prop_map(|(last, transfer)| Message::RequestVote { last, transfer }),
        1 => any::<bool>().prop_map(|granted| Message::PreVoteReply { granted }),
        1 => any::<bool>().prop_map(|granted| Message::RequestVoteReply { granted }),
        4 => any_append(),
        1 => any_number().prop_map(|matched| {
            let matched = Index(matched);
            Message::AppendEntriesReply(AppendReply::Accepted { matched })
        }),
        1 => (any_number(), any_log_id()).prop_map(|(previous, hint)| {
            let previous = Index(previous);
            Message::AppendEntriesReply(AppendReply::Refused { previous, hint })
        }),
        1 => (prop_oneof![9 => 0..2_u64, 1 => any_number()], any_number()).prop_map(|(commit, round)| Message::Heartbeat {
            commit: Index(commit),
            round: Round(round),
        }),
        1 => any_number().prop_map(heartbeat_reply),
        1 => (any_log_id(), proptest::collection::btree_set(1..5_u32, 1..4)).prop_map(|(last, voters)| {
            let configuration = Configuration::of(voters.into_iter().map(NodeId)).unwrap();
            Message::InstallSnapshot(Box::new(Snapshot { last, configuration }))
        }),
        1 => Just(Message::TimeoutNow),
        1 => any_number().prop_map(|name| Message::ReadIndex { name }),
        1 => (any_number(), any_number()).prop_map(|(name, index)| Message::ReadIndexReply {
            name,
            index: Index(index),
        }),
        1 => (any_number(), any_number()).prop_map(|(life, number)| Message::Propose {
            life,
            number,
            command: b"random"[..].into(),
        }),
        1 => (any_number(), any_number(), any_log_id(), any::<bool>()).prop_map(|(life, number, id, taken)| {
            Message::ProposeReply {
                life,
                number,
                answer: if taken { Ok(id) } else { Err(NotTaken::Throttled) },
            }
        }),
    ]
}

#[derive(Clone, Debug)]
enum Step {
    Message(Envelope),
    Flush,
    Persisted(u64),
    Applied(u64),
    Timeout { after_ms: u64 },
    Campaign,
    Propose,
    Forward,
    Read,
}

fn steps() -> impl Strategy<Value = Vec<Step>> {
    // Some messages come from node 1 itself or from the invalid node 0, and some are for another node or
    // another cluster.
    let envelope = (0..6_u32, 0..12_u32, 0..40_u32, any_number(), any_message()).prop_map(
        |(from, to, cluster, term, message)| {
            Step::Message(Envelope {
                from: NodeId(from),
                to: NodeId(if to == 0 { 2 } else { 1 }),
                cluster: ClusterId(u32::from(cluster > 0)),
                term: Term(term),
                message,
            })
        },
    );
    let step = prop_oneof![
        20 => envelope,
        3 => Just(Step::Flush),
        1 => any_number().prop_map(Step::Persisted),
        1 => any_number().prop_map(Step::Applied),
        2 => (0..400_u64).prop_map(|after_ms| Step::Timeout { after_ms }),
        1 => Just(Step::Campaign),
        2 => Just(Step::Propose),
        1 => Just(Step::Forward),
        1 => Just(Step::Read),
    ];
    proptest::collection::vec(step, 1..80)
}

/// N1's term, vote and committed entries after a step. Later steps must not undo them.
struct Progress {
    term: Term,
    vote: Option<NodeId>,
    commit: Index,
    committed: BTreeMap<LogId, Command>,
}

impl Progress {
    fn of_n1(cluster: &Cluster) -> Self {
        let node = &cluster.nodes[&N1];
        let commit = node.commit_index();
        let in_log = node.log().base().index.next().0..=commit.0;
        let entries = in_log.map(|index| node.log().get(Index(index)).unwrap());
        Self {
            term: node.term(),
            vote: node.vote(),
            commit,
            committed: entries.map(|entry| (entry.id, command(entry))).collect(),
        }
    }

    fn check_growth_since(&self, earlier: &Self) {
        assert!(self.term >= earlier.term, "the term should not decrease");
        assert!(
            self.term > earlier.term || self.vote == earlier.vote || earlier.vote.is_none(),
            "the node should vote only once in {:?}",
            self.term
        );
        assert!(
            self.commit >= earlier.commit,
            "the commit index should not decrease"
        );
        for (id, command) in &self.committed {
            let known = earlier
                .committed
                .iter()
                .find(|(known, _)| known.index == id.index);
            assert!(
                known.is_none_or(|known| known == (id, command)),
                "committed entry {known:?} should not become {id:?}"
            );
        }
    }
}

fn run(cluster: &mut Cluster, step: Step) {
    match step {
        Step::Message(envelope) => {
            let is_refused = envelope.to != N1
                || envelope.cluster != ClusterId(1)
                || envelope.from == N1
                || envelope.from == NodeId(0);
            let result = cluster.input(N1, Input::Message(envelope));
            assert_eq!(result.is_err(), is_refused);
        }
        Step::Flush => cluster.flush(N1),
        Step::Persisted(upto) => {
            // A faulty host may report a completed write again, or a write that the node never requested.
            // This step never reports a pending write, because that write is not on disk yet.
            let persisted = cluster.status(N1).write_persisted;
            if upto <= persisted.0 || upto > cluster.status(N1).write_issued.0 {
                let result = cluster.input(N1, Input::Persisted { upto: WriteId(upto) });
                assert_eq!(result.is_err(), upto > persisted.0);
            }
        }
        Step::Applied(upto) => {
            let applied = cluster.status(N1).applied;
            let result = cluster.input(N1, Input::Applied { upto: Index(upto) });
            assert_eq!(result.is_err(), Index(upto) > applied);
        }
        Step::Timeout { after_ms } => {
            cluster.advance_clock(after_ms);
            cluster.input(N1, Input::Timeout).unwrap();
        }
        Step::Campaign => {
            // Only voters may campaign, and a random snapshot may have removed the node from the voters.
            let is_refused = cluster.role(N1) == Role::Leader || !cluster.members(N1).is_voter(N1);
            match cluster.input(N1, Input::Campaign) {
                Err(InputError::LeasePromised) => assert!(!is_refused),
                result => assert_eq!(result.is_err(), is_refused),
            }
        }
        Step::Propose => {
            let is_leader = cluster.role(N1) == Role::Leader;
            assert_eq!(cluster.propose(N1, "a").is_ok(), is_leader);
        }
        Step::Forward => drop(cluster.propose_or_forward(N1, "a")),
        Step::Read => drop(cluster.read(N1)),
    }
}

const SETTINGS: [fn(&mut Config); 3] = [
    |_| {},
    |config| config.pre_vote = true,
    |config| {
        (config.pre_vote, config.check_quorum) = (true, true);
        config.inflight_messages_max = 1;
        (config.forward_proposals, config.lease_reads) = (true, true);
    },
];

#[test]
fn random_messages_never_cause_panic_or_change_committed_entries() {
    send_random_messages(15, Variant::WithExtensions, |_| {});
}

/// Random messages rarely elect a node, and most of what differs is the leader.
#[cfg(feature = "mutants")]
#[test]
fn random_messages_never_cause_panic_or_change_committed_entries_with_figure_2_only() {
    send_random_messages(25, Variant::Figure2Only, |_| {});
    send_random_messages(25, Variant::Figure2Only, |cluster| {
        // The terms of most messages are below 8.
        for node in [N1, N2, N3] {
            cluster.restart_with_disk(node, 6, None, &[1, 1, 3]);
        }
        // With leases, a node that has just started may not campaign.
        cluster.advance_clock(1_000);
        cluster.input(N1, Input::Campaign).unwrap();
        cluster.deliver_all();
        cluster.propose(N1, "a").unwrap();
    });
}

/// The node must also be able to restart from the state that it has written. The harness checks the node's
/// internal invariants after each input.
fn send_random_messages(commits_one_in: u32, variant: Variant, begin: fn(&mut Cluster)) {
    let cases = sweep::cases(1_500);
    let config = ProptestConfig {
        cases,
        failure_persistence: None,
        ..ProptestConfig::default()
    };
    let mut runner = TestRunner::new_with_rng(config, TestRng::deterministic_rng(RngAlgorithm::ChaCha));
    let strategy = (0..SETTINGS.len(), steps());
    let runs_with_commits = Cell::new(0);
    let result = runner.run(&strategy, |(settings, steps)| {
        let mut cluster = Cluster::with_variant(3, SETTINGS[settings], variant);
        begin(&mut cluster);
        cluster.disks_are_instant = false;
        let mut progress = Progress::of_n1(&cluster);
        for step in steps {
            run(&mut cluster, step);
            if cluster.status(N1).halted.is_some() {
                // The node halted because a random heartbeat had a commit index beyond the end of its log.
                break;
            }
            let later = Progress::of_n1(&cluster);
            later.check_growth_since(&progress);
            progress = later;
        }
        runs_with_commits.set(runs_with_commits.get() + u32::from(progress.commit > Index(0)));
        if cluster.status(N1).halted.is_none() {
            cluster.flush(N1);
        }
        cluster.now = Instant(cluster.now.0 + 1);
        cluster.restart(N1);
        Ok(())
    });
    result.unwrap();
    assert!(
        runs_with_commits.get() > cases / commits_one_in,
        "more runs should commit entries, or the test checks nothing: {runs_with_commits:?}"
    );
}
