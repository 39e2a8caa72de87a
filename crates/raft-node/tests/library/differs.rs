//! Tests what a node does after it has found that its data differs from that of the majority.

use crate::{FOUNDERS, LIMIT, eventually};
use raft_node::kv::{KeyValue, Request, VERSION};
use raft_node::server::{Feed, Server, Settings};
use raft_node::storage::Segments;
use raft_node::transport::Local;
use raft_node::{Node, NodeId, Options, StartError};
use std::sync::Arc;
use std::time::Duration;

#[test]
fn node_with_other_data_does_not_start_again_unless_it_has_become_equal() {
    for is_repaired in [false, true] {
        let (network, directory) = (Local::new(), tempfile::tempdir().unwrap());
        let start = |id: NodeId| -> Result<(Node<KeyValue>, Server), StartError> {
            let mut options = Options::new(id, FOUNDERS);
            options.version = VERSION;
            let disk = Segments::open(&directory.path().join(id.to_string()), id, options.config.cluster)?;
            let (feed, mut settings) = (Arc::new(Feed::default()), Settings::default());
            let mut store = feed.store();
            if id == FOUNDERS[2] {
                store.run(&[b"SET", b"only-here", b"1"], 0, 0);
            }
            settings.compare_every = Duration::from_millis(200);
            let node = Node::start(&options, disk, network.join(id), store)?;
            Ok((node.clone(), Server::start(node, feed, settings).unwrap()))
        };
        let nodes = FOUNDERS.map(|id| start(id).unwrap());
        let write_until_rejected_is = |words: [&[u8]; 2], wanted: bool| {
            eventually(|| {
                let _ = nodes[0]
                    .0
                    .submit(&Request::Run(words.to_vec()).encode())
                    .wait_for(LIMIT);
                (directory.path().join("3/rejected").exists() == wanted).then_some(())
            });
        };
        write_until_rejected_is([b"INCR", b"x"], true);
        if is_repaired {
            write_until_rejected_is([b"DEL", b"only-here"], false);
        }
        nodes[2].0.take_snapshot().wait_for(LIMIT).unwrap();
        nodes[2].0.kill();
        let error = start(FOUNDERS[2]).err().map(|error| error.to_string());
        assert_eq!(error.is_none(), is_repaired, "{error:?}");
        assert!(error.is_none_or(|error| error.contains("its data differs")));
    }
}
