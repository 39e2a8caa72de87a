//! The tests that run the store in simulation.

use crate::kv::VERSION;
use crate::simulation::batch::Batch;
use crate::simulation::plan::Plan;
use crate::simulation::store::{Cluster, Store, checks};
use crate::simulation::{finding, operator, run, run_script};
use raft::NodeId;
use std::rc::Rc;
use std::time::Duration;

#[test]
fn simulated_clusters_have_no_findings() {
    let batch = Batch {
        name: "store",
        plan: Plan::new,
        workload: |_| Store::new(),
    };
    batch.check(0..sweep::cases(60));
}

#[test]
fn same_seed_gives_the_same_run() {
    for plan in (0..4).map(Plan::new) {
        let report = run(&plan, Store::new(), false);
        assert!(report.answers > 0);
        assert_eq!(report, run(&plan, Store::new(), false));
    }
}

#[test]
fn new_command_version_is_used_as_soon_as_the_last_member_is_updated() {
    let script = async |cluster: Rc<Cluster>| {
        cluster.version.set(VERSION - 1);
        operator::heal(&cluster);
        cluster.version.set(VERSION);
        for node in cluster.ids() {
            tokio::time::sleep(Duration::from_millis(4_500)).await;
            if cluster.node(node).map(|node| node.cluster_version()) != Some(VERSION - 1) {
                finding("wrong version", format!("node {node}, before its update"));
            }
            cluster.stop(node);
            operator::start(&cluster, node);
        }
        let first = cluster.node(NodeId(1))?;
        while first.members().common_version() < VERSION {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
        checks::healthy_cluster(&cluster).await;
        Some(())
    };
    let plan = Plan {
        nodes: 3,
        ..Plan::new(0)
    };
    assert_eq!(run_script(&plan, Store::new(), false, script).finding, None);
}

#[cfg(feature = "scripts")]
#[test]
fn no_client_of_a_contended_key_starves() {
    for seed in 0..6 {
        let script = async |cluster: Rc<Cluster>| {
            operator::heal(&cluster);
            tokio::time::sleep(Duration::from_secs(10)).await;
            checks::nobody_starves(&cluster).await
        };
        let report = run_script(&Plan::new(seed), Store::new(), false, script);
        assert_eq!(report.finding, None, "seed {seed}");
    }
}

#[cfg(feature = "scripts")]
#[test]
fn script_does_not_wait_for_the_turn_of_another_key() {
    use crate::server::turns::{Keys, Turns};
    let script = async |cluster: Rc<Cluster>| {
        operator::heal(&cluster);
        tokio::time::sleep(Duration::from_secs(10)).await;
        // A node asks for turns and never ends them: three for `slow`, and one for `other`.
        let (turns, node) = (Turns::default(), cluster.node(NodeId(1))?);
        for key in ["slow", "slow", "slow", "other"] {
            let mut keys = Keys::default();
            keys.add(key.as_bytes());
            node.submit(&turns.new_id(99).request(&keys)).await.unwrap();
        }
        let count = async |key: &str| {
            let (mut connection, started) =
                (cluster.connect(NodeId(1)).unwrap(), tokio::time::Instant::now());
            let reply = connection
                .ask(&format!("EVAL return(redis.call('INCR','{key}')) 0"))
                .await;
            (reply.is_ok(), started.elapsed().as_secs_f64().round())
        };
        assert_eq!(
            tokio::join!(count("slow"), count("other")),
            ((true, 3.0), (true, 1.0))
        );
        Some(())
    };
    assert_eq!(
        run_script(&Plan::new(0), Store::new(), false, script).finding,
        None
    );
}
