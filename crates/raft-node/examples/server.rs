//! A node of a key-value cluster that Redis clients can use. Start three, each in a terminal:
//!
//! ```sh
//! cargo run --release -p raft-node --features server --example server -- 1 3
//! cargo run --release -p raft-node --features server --example server -- 2 3
//! cargo run --release -p raft-node --features server --example server -- 3 3
//! ```
//!
//! Node 1 accepts Redis clients on port 7001, node 2 on 7002, and so on. The data is in the directory
//! `server-data`.

use raft_node::server::{Feed, Server, Settings};
use raft_node::storage::Segments;
use raft_node::transport::Tcp;
use raft_node::{Node, NodeId, Options};
use std::error::Error;
use std::path::PathBuf;
use std::sync::Arc;

fn main() -> Result<(), Box<dyn Error>> {
    let mut arguments = std::env::args().skip(1);
    let mut number = |what| {
        arguments
            .next()
            .and_then(|text| text.parse::<u32>().ok())
            .ok_or(what)
    };
    let (node, count) = (
        number("the number of this node is missing")?,
        number("the number of nodes is missing")?,
    );
    let mut options = Options::new(NodeId(node), (1..=count).map(NodeId));
    options.version = raft_node::kv::VERSION;
    options.addresses = (1..=count)
        .map(|id| (NodeId(id), format!("127.0.0.1:{}", 9_000 + id)))
        .collect();
    let directory = PathBuf::from(format!("server-data/{node}"));
    let disk = Segments::open(&directory, NodeId(node), options.config.cluster)?;
    let feed = Arc::new(Feed::default());
    let running = Node::start(
        &options,
        disk,
        Tcp::listen(&format!("127.0.0.1:{}", 9_000 + node))?,
        feed.store(),
    )?;
    let mut settings = Settings::default();
    settings.redis = Some(format!("127.0.0.1:{}", 7_000 + node));
    settings.http = Some(format!("127.0.0.1:{}", 8_000 + node));
    let _server = Server::start(running.clone(), feed, settings)?;
    println!("{}", running.wait());
    Ok(())
}
