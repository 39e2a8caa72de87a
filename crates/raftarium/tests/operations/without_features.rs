//! Tests the binary that is built with `--no-default-features`.

use crate::{Cluster, CommandOutput, assert_refused};
use std::process::Command;

#[test]
fn missing_transport_is_named_before_any_data_is_written() {
    for feature in ["grpc", "zeromq"] {
        let settings = format!("transport = \"{feature}\"\n");
        let cluster = Cluster::configured(&format!("without-{feature}"), 3, &settings);
        let mut up = Command::new(env!("CARGO_BIN_EXE_raftarium"));
        up.args(["cluster", "up", "--data"]).arg(&cluster.directory);
        for ran in [
            cluster.run("node -n 1"),
            CommandOutput::from(up.output().unwrap()),
        ] {
            assert_refused(&ran, &[&format!("--features {feature}")]);
            assert_eq!(ran.err.lines().count(), 1, "{ran:?}");
        }
        assert!(!cluster.directory.join("node-1").exists());
    }
}

#[test]
fn cluster_outlives_a_node_and_names_the_feature_that_scripts_need() {
    let mut cluster = Cluster::start("without-scripts", 3);
    cluster.wait_for("a write", || cluster.ask(1, "set x 5").is_some());
    cluster.kill(1);
    cluster.wait_for("a read", || cluster.ask(2, "get x").as_deref() == Some("5"));
    for command in ["eval return 0", "evalsha abc 0", "script load return"] {
        assert_refused(&cluster.run(&format!("shell {command}")), &["--features scripts"]);
    }
    // The rest of a transaction must not run without its script.
    let ran = cluster.run_with("shell", "MULTI\nSET x 6\nEVAL return 0\nEXEC\n");
    assert!(format!("{ran:?}").contains("--features scripts"), "{ran:?}");
    cluster.wait_for("the old value", || {
        cluster.ask(2, "get x").as_deref() == Some("5")
    });
}
