//! The key-value store as a workload, with its server and Redis clients.

mod backups;
mod batch;
mod checks;
mod clients;
mod clocks;
mod disasters;
mod given_up;
mod history;
mod lifetimes;
mod packet_loss;
mod pipelines;
mod redis;
#[cfg(feature = "scripts")]
mod scripts;
mod uneven_clocks;

use crate::kv::{self, Heard, KeyValue, Reply};
use crate::server::Settings;
use crate::server::in_memory::InMemoryServer;
use crate::simulation::cluster::Disk;
use crate::simulation::plan::Fault;
use crate::simulation::workload::Workload;
use crate::simulation::{finding, report};
use crate::{Index, Node, NodeId};
use history::History;
use lifetimes::Deadlines;
use raft::random::mix;
use redis::Connection;
use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::time::{Instant, sleep};

type Cluster = crate::simulation::Cluster<Store>;

/// Keyed by [`Disk::lineage`], log index, and whether the hash covers the whole store.
type Hashes = Arc<Mutex<BTreeMap<(u64, u64, bool), u64>>>;

struct Store {
    /// `None` after a majority has lost its disks, when no answer can be judged. A restore begins a new history.
    history: RefCell<Option<Rc<RefCell<History>>>>,
    /// Hashes of the changes at each index, and of the whole store, to compare the nodes.
    hashes: Hashes,
    /// The [`clients`] begin no further request.
    is_quiet: Cell<bool>,
    deadlines: Deadlines,
    /// Only the client of [`lifetimes`] runs, and the last checks are left out.
    has_only_lifetimes: bool,
    /// The right clocks differ by up to this, from each other and from the true time.
    clock_spread: Duration,
}

impl Store {
    fn new() -> Self {
        Self {
            history: RefCell::new(Some(Rc::default())),
            hashes: Hashes::default(),
            is_quiet: Cell::new(false),
            deadlines: Deadlines::default(),
            has_only_lifetimes: false,
            clock_spread: Duration::ZERO,
        }
    }
}

impl Workload for Store {
    type Machine = KeyValue;
    type Server = InMemoryServer;

    fn version(&self) -> u32 {
        kv::VERSION
    }

    /// Creates a store that compares its changes with those of all other nodes.
    fn machine(&self, _node: NodeId, disk: &Disk) -> KeyValue {
        let (mut store, hashes, lineage) = (KeyValue::default(), self.hashes.clone(), disk.lineage);
        let deadlines = self.deadlines.clone();
        store.listen(Box::new(move |event| {
            match event {
                Heard::Changes(changes) => {
                    deadlines.check_changes(changes);
                    let parts = changes
                        .iter()
                        .flat_map(|change| [Some(&change.key), change.value.as_ref()]);
                    let hash = parts
                        .flatten()
                        .fold(0, |hash, part| mix(hash, crc32c::crc32c(part).into()));
                    compare(&hashes, (lineage, changes[0].index, false), hash);
                }
                Heard::Differs(Some(difference)) => finding("nodes differ", format!("{difference:?}")),
                _ => {}
            }
            true
        }));
        store
    }

    fn serve(node: &Node<KeyValue>) -> InMemoryServer {
        let settings = Settings {
            // The default depends on the machine.
            quota_bytes: kv::DEFAULT_QUOTA_BYTES,
            ..Settings::default()
        };
        InMemoryServer::start(node.clone(), settings)
    }

    fn start_clients(cluster: &Rc<Cluster>) {
        uneven_clocks::spread_clocks(cluster);
        lifetimes::start_client(cluster);
        if !cluster.workload.has_only_lifetimes {
            clients::start(cluster);
        }
    }

    async fn probe(cluster: &Cluster, node: NodeId) -> Option<Index> {
        let reply = cluster.connect(node)?.ask("SET probe 1").await;
        reply.ok().filter(|reply| *reply == Reply::OK)?;
        cluster.node(node)?.read(KeyValue::index).await.ok().map(Index)
    }

    async fn check_recovered(cluster: &Cluster) {
        checks::equal_stores(cluster).await;
    }

    async fn finish(cluster: &Cluster) {
        if cluster.workload.has_only_lifetimes {
            return sleep(Duration::from_secs(5)).await;
        }
        checks::healthy_cluster(cluster).await;
        if cfg!(feature = "scripts") && cluster.random.percent(10) {
            checks::nobody_starves(cluster).await;
        }
        checks::handover(cluster).await;
        if cluster.random.percent(10) {
            report(|report| _ = report.faults.insert("all clocks wrong", 1));
            checks::corrected_clocks(cluster).await;
        } else if cluster.random.percent(25) {
            report(|report| _ = report.faults.insert("clocks that differ a little", 1));
            clocks::locks_last_their_lifetime(cluster).await;
        }
    }

    async fn disaster(cluster: &Cluster, fault: Fault) -> Option<()> {
        match fault {
            Fault::LostMajority { survivors_come_late } => {
                disasters::lose_majority(cluster, survivors_come_late).await
            }
            Fault::Restore { forgets_nodes } => disasters::lose_all(cluster, forgets_nodes).await,
            other => unreachable!("{other:?} is no disaster"),
        }
    }

    fn is_lost(&self) -> bool {
        self.history.borrow().is_none()
    }
}

impl Cluster {
    /// Stops a node as SIGTERM does. If it leads, it hands over to `successor`.
    async fn shut_down(&self, id: NodeId, successor: NodeId) -> Option<()> {
        let node = self.node(id)?;
        let began = Instant::now();
        if node.members().leader() == Some(id) {
            node.transfer_leadership(successor).await.ok()?;
            node.open_pipelines().note_handover();
            while node.members().leader().is_none_or(|leader| leader == id) {
                sleep(Duration::from_millis(1)).await;
            }
        }
        let handed_over = Instant::now();
        while !node.finish_commands(handed_over.elapsed()) {
            sleep(Duration::from_millis(1)).await;
        }
        node.kill();
        let last_replies = self.server(id).running.as_ref()?.server.shut_down(began);
        last_replies.await;
        self.stop(id);
        Some(())
    }

    fn connect(&self, node: NodeId) -> Option<Connection> {
        self.node(node)
            .filter(|_| !self.network.state().asleep.contains_key(&node))?;
        Some(Connection::new(
            self.server(node).running.as_mut()?.server.connect(),
        ))
    }
}

fn compare(hashes: &Hashes, key: (u64, u64, bool), hash: u64) {
    if *hashes.lock().unwrap().entry(key).or_insert(hash) != hash {
        finding("nodes differ", format!("after entry {}", key.1));
    }
}
