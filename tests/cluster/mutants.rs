//! Tests for the most important rules: an invariant is violated only if the rule is switched off.
//!
//! | rule | test | invariant |
//! |---|---|---|
//! | a node stores its vote before it replies (§5.2) | `forgotten_vote_...` | Election Safety |
//! | a voter compares the logs (§5.4.1) | `vote_that_ignores_the_log_...` | Leader Completeness |
//! | a reply waits for the disk (figure 2) | `reply_sent_before_its_write_...` | Leader Completeness |
//!
//! The rule that a leader counts replicas only for entries of its own term (§5.4.2) is tested with figure 8
//! in `crates/raftarium-core/tests/core`.

use raft_sim::{Action, DiskSettings, Micros, NodeId, Rules};
use raftarium_tests::TestCluster;

/// Creates a cluster of five nodes with such long timeouts that only the test starts elections. `off`
/// switches off a rule.
fn cluster_without_timeouts(off: Option<fn(&mut Rules)>, seed: u64) -> TestCluster {
    TestCluster::with(seed, |settings| {
        settings.pre_vote = false;
        settings.check_quorum = false;
        settings.election_timeout_min = Micros::from_millis(60_000);
        settings.election_timeout_max = Micros::from_millis(90_000);
        settings.link.jitter = Micros::ZERO;
        if let Some(off) = off {
            off(&mut settings.rules);
        }
    })
}

const N: [NodeId; 5] = [NodeId(1), NodeId(2), NodeId(3), NodeId(4), NodeId(5)];

/// Cuts `node` and the nodes in `with` off from all others, and makes `node` their leader.
fn make_leader(sim: &mut TestCluster, node: NodeId, with: &[NodeId]) {
    let side: Vec<_> = [&[node], with].concat();
    sim.heal().partition(&[&side]);
    sim.time_out(node);
    let won = sim.until(400, |cluster| cluster.role(node) == Some(raft_sim::Role::Leader));
    assert!(won, "{node:?} was not elected by {with:?}");
}

/// Cuts `node` and the nodes in `with` off from all others.
fn isolate(sim: &mut TestCluster, node: NodeId, with: &[NodeId]) {
    let side: Vec<_> = [&[node], with].concat();
    sim.heal().partition(&[&side]);
}

/// §5.2: if votes are not stored, a voter that crashes between two vote requests of the same term forgets its
/// first vote (known mistake 2).
#[test]
fn forgotten_vote_elects_two_leaders_in_one_term() {
    let run_scenario = |off: Option<fn(&mut Rules)>| {
        let [s1, s2, s3, s4, s5] = N;
        let mut sim = cluster_without_timeouts(off, 1);
        // S1 is elected in term 1 by S2 and S3, and is then isolated.
        make_leader(&mut sim, s1, &[s2, s3]);
        isolate(&mut sim, s1, &[]);
        // S2 crashes and restarts. In the same term, S5 requests votes from S2 and S4.
        sim.stop(s2).restart(s2);
        sim.run_for(5);
        sim.heal().partition(&[&[s5, s4, s2], &[s1], &[s3]]);
        sim.time_out(s5).run_for(300);
        sim
    };
    run_scenario(None).assert_no_violation();
    let broken = run_scenario(Some(|rules| rules.vote_is_persisted = false)).broken();
    assert!(broken.contains(&"Election Safety"), "{broken:?}");
}

/// §5.4.1: if voters do not compare the logs, nodes with a committed entry elect a leader that does not have
/// the entry.
#[test]
fn vote_that_ignores_the_log_elects_a_leader_without_committed_entries() {
    let run_scenario = |off: Option<fn(&mut Rules)>| {
        let [s1, s2, s3, s4, s5] = N;
        let mut sim = cluster_without_timeouts(off, 1);
        make_leader(&mut sim, s1, &[s2, s3]);
        isolate(&mut sim, s1, &[s2, s3]);
        sim.submit(s1, "set 1");
        sim.run_for(400);
        assert!(sim.view(s1).status.commit.0 >= 2);
        // Stop the leader, so that S5, which does not have the committed entries, can start an election.
        sim.stop(s1);
        sim.heal().partition(&[&[s5, s4, s2, s3]]);
        // S5 is first a candidate in term 1, in which the others have already voted. Then it tries again in
        // term 2.
        sim.time_out(s5).run_for(200).time_out(s5).run_for(400);
        sim
    };
    run_scenario(None).assert_no_violation();
    let broken = run_scenario(Some(|rules| rules.vote_checks_log = false)).broken();
    assert!(broken.contains(&"Leader Completeness"), "{broken:?}");
}

/// Figure 2: if replies do not wait for the disk, followers can confirm an entry and then lose it in a crash
/// (known mistake 1).
#[test]
fn reply_sent_before_its_write_is_on_disk_loses_committed_entries() {
    let run_scenario = |off: Option<fn(&mut Rules)>, seed| {
        let [s1, s2, s3, ..] = N;
        let mut sim = cluster_without_timeouts(off, seed);
        make_leader(&mut sim, s1, &[s2, s3]);
        isolate(&mut sim, s1, &[s2, s3]);
        sim.run_for(200);
        // Only the followers' disks become slow.
        let set_disks = |sim: &mut TestCluster, settings| {
            for node in [s2, s3] {
                sim.act(Action::SetDisk { node, settings });
            }
        };
        set_disks(
            &mut sim,
            DiskSettings {
                flush: Micros::from_millis(10_000),
                jitter: Micros::ZERO,
            },
        );
        sim.submit(s1, "set 1");
        sim.run_for(300);
        // All three nodes crash. The followers' disks may lack the entries that they confirmed.
        for node in [s1, s2, s3] {
            sim.stop(node);
        }
        set_disks(&mut sim, DiskSettings::default());
        for node in [s2, s3] {
            sim.restart(node);
        }
        sim.heal().run_for(5);
        sim.time_out(s2).run_for(400);
        sim.time_out(s3).run_for(400);
        sim
    };
    let mut broken = Vec::new();
    for seed in 0..8 {
        // A crash loses a random part of the pending writes, so the committed entry is lost only with some
        // seeds.
        run_scenario(None, seed).assert_no_violation();
        broken.extend(run_scenario(Some(|rules| rules.replies_wait_for_disk = false), seed).broken());
    }
    assert!(broken.contains(&"Leader Completeness"), "{broken:?}");
}
