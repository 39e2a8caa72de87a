//! Key-value servers on the nodes of a cluster.

use super::{Client, Cluster, LIMIT, Response, http, timeouts, wait_until};
use raft_node::kv::{KeyValue, VERSION};
use raft_node::server::{Feed, Server, Settings};
use raft_node::{Node, NodeId};
use std::net::SocketAddr;
use std::sync::Arc;

impl Cluster<KeyValue> {
    /// Starts a node with a server. `change` adjusts its settings, and `begin` its initial data.
    pub(crate) fn serve(
        &mut self,
        id: NodeId,
        change: impl FnOnce(&mut Settings),
        begin: fn(NodeId, &mut KeyValue),
    ) -> Server {
        let (feed, mut settings) = (Arc::new(Feed::default()), Settings::default());
        let mut store = feed.store();
        begin(id, &mut store);
        self.start_with(id, self.network.join(id), store);
        (settings.redis, settings.http) = (Some("127.0.0.1:0".into()), Some("127.0.0.1:0".into()));
        change(&mut settings);
        Server::start(self[id].clone(), feed, settings).unwrap()
    }
}

/// Three servers with a steady leader. Tests name them by their positions, 0 to 2.
pub(crate) struct Servers {
    cluster: Cluster<KeyValue>,
    pub(crate) nodes: [Node<KeyValue>; 3],
    pub(crate) servers: [Server; 3],
}

impl Servers {
    pub(crate) fn start(change: fn(&mut Settings)) -> Self {
        Self::start_with(change, |_, _| {})
    }

    pub(crate) fn start_with(change: fn(&mut Settings), begin: fn(NodeId, &mut KeyValue)) -> Self {
        let mut cluster = Cluster::new(3).with(|options| options.version = VERSION);
        let ids = [1, 2, 3].map(NodeId);
        let servers = ids.map(|id| cluster.serve(id, change, begin));
        cluster.steady_leader();
        wait_until(|| {
            let leaders = ids.map(|id| cluster.status(id).leader);
            leaders[0].is_some() && leaders == [leaders[0]; 3]
        });
        let nodes = ids.map(|id| cluster[id].clone());
        Self {
            cluster,
            nodes,
            servers,
        }
    }

    /// Returns the positions of all nodes, the leader first.
    pub(crate) fn leader_and_others(&self) -> [usize; 3] {
        let leader = self.nodes[0].wait_for_leader(LIMIT).unwrap().0 as usize - 1;
        [leader, (leader + 1) % 3, (leader + 2) % 3]
    }

    /// Cuts all connections of a node, and shortens the timeouts, so that an election can follow soon.
    pub(crate) fn cut_off(&self, node: usize) {
        self.cluster.reconfigure(timeouts::quick);
        self.cluster.cut_off(self.nodes[node].id(), true);
    }

    /// Cuts the connections to a node. It can still send.
    pub(crate) fn cut_incoming(&self, node: usize) {
        for other in &self.nodes {
            self.cluster.network.cut(other.id(), self.nodes[node].id(), true);
        }
    }

    pub(crate) fn reconnect(&self, node: usize) {
        self.cluster.cut_off(self.nodes[node].id(), false);
    }

    pub(crate) fn redis(&self, node: usize) -> Client {
        Client::to(self.servers[node].redis().unwrap())
    }

    pub(crate) fn http_address(&self, node: usize) -> SocketAddr {
        self.servers[node].http().unwrap()
    }

    pub(crate) fn http(&self, node: usize, request: &str) -> Response {
        http(self.http_address(node), request)
    }
}
