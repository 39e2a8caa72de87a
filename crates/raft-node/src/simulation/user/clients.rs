//! The clients of a user's state machine, which work through a list of commands.

use crate::simulation::cluster::{Cluster, Disk};
use crate::simulation::random::Random;
use crate::simulation::user::failure::with_description;
use crate::simulation::user::observed::{Checks, ObservedMachine, Records};
use crate::simulation::user::{Reopen, Setup};
use crate::simulation::workload::Workload;
use crate::simulation::{far_behind, finding, operator};
use crate::testing::words;
use crate::{Answer, Index, Node, NodeId, RequestError, StateMachine};
use raft::sessions::Request;
use raft::{ClientId, Serial};
use std::cell::Cell;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;
use tokio::task::spawn_local;
use tokio::time::{sleep, timeout};

const CLIENTS: u32 = 3;
const ATTEMPT_TIMEOUT: Duration = Duration::from_secs(1);

pub(super) struct Script<M> {
    new: Rc<dyn Fn() -> M>,
    reopen: Reopen<M>,
    checks: Arc<Checks<M>>,
    version: u32,
    random: Random,
    commands: Vec<Vec<u8>>,
    pub(super) records: Records,
    active_clients: Cell<u32>,
    /// Set after the last fault. The clients then hurry.
    faults_ended: Cell<bool>,
}

impl<M> Script<M> {
    pub(super) fn new(setup: &Setup<M>, seed: u64, commands: &[Vec<u8>]) -> Self {
        Self {
            new: setup.new.clone(),
            reopen: setup.reopen.clone(),
            checks: setup.checks.clone(),
            version: setup.version,
            random: Random::new(seed).fork().fork(),
            commands: commands.to_vec(),
            records: Records::default(),
            active_clients: Cell::new(CLIENTS),
            faults_ended: Cell::new(false),
        }
    }

    fn next_command(&self, end: usize) -> Option<&[u8]> {
        let mut records = self.records.lock();
        let command = self.commands[..end].get(records.sent)?;
        records.sent += 1;
        Some(command)
    }
}

impl<M: StateMachine> Workload for Script<M> {
    type Machine = ObservedMachine<M>;
    type Server = ();

    fn version(&self) -> u32 {
        self.version
    }

    fn machine(&self, node: NodeId, disk: &Disk) -> ObservedMachine<M> {
        let observed = ObservedMachine {
            machine: (self.new)(),
            node,
            checks: self.checks.clone(),
            records: self.records.clone(),
            database: disk.database.clone(),
            random: self.random.fork(),
            last: Index::ZERO,
        };
        observed.open(self.reopen.as_deref())
    }

    fn serve(_: &Node<ObservedMachine<M>>) {}

    fn start_clients(cluster: &Rc<Cluster<Self>>) {
        for _ in 0..CLIENTS {
            let (cluster, random) = (cluster.clone(), cluster.random.fork());
            spawn_local(async move {
                let client = Client {
                    cluster: &cluster,
                    random,
                    avoided: None,
                };
                // The last commands wait until a follower is cut off.
                client.run(cluster.workload.commands.len() * 7 / 8).await;
                cluster.workload.active_clients.update(|count| count - 1);
            });
        }
    }

    async fn probe(cluster: &Cluster<Self>, node: NodeId) -> Option<Index> {
        let node = cluster.node(node)?;
        node.barrier().await.ok()?;
        Some(node.members().applied())
    }

    /// Restores the final state from a snapshot, so that a wrong snapshot shows even without faults.
    async fn finish(cluster: &Cluster<Self>) {
        cluster.workload.faults_ended.set(true);
        let is_done = async || (cluster.workload.active_clients.get() == 0).then_some(());
        operator::eventually("the clients get their answers", is_done).await;
        catch_up_by_snapshot(cluster).await;
        let id = cluster.ids()[0];
        let snapshot = async || {
            let node = cluster.node(id)?;
            node.barrier().await.and(node.take_snapshot().await).ok()
        };
        operator::eventually("a snapshot", snapshot).await;
        cluster.crash(id);
        operator::start(cluster, id);
    }
}

/// Sends the last commands while a follower is cut off, which then restores a snapshot over the state that it has.
async fn catch_up_by_snapshot<M: StateMachine>(cluster: &Cluster<Script<M>>) -> Option<Index> {
    let follower = match cluster.ids().len() {
        1 => None,
        _ => Some(far_behind::isolate_follower(cluster).await?),
    };
    let client = Client {
        cluster,
        random: cluster.random.fork(),
        avoided: follower,
    };
    let send = async || {
        client.run(cluster.workload.commands.len()).await;
        Some(())
    };
    operator::eventually("the clients get their answers", send).await?;
    far_behind::compact_others(cluster, follower?).await?;
    operator::heal(cluster);
    operator::probe_healthy_nodes(cluster).await
}

struct Client<'a, M: StateMachine> {
    cluster: &'a Cluster<Script<M>>,
    random: Random,
    avoided: Option<NodeId>,
}

impl<M: StateMachine> Client<'_, M> {
    /// Sends commands from the list, up to the position `end`.
    async fn run(&self, end: usize) {
        let (script, mut session) = (&self.cluster.workload, None);
        while let Some(command) = script.next_command(end) {
            if self.random.percent(50) {
                let answer = self
                    .with_retries(false, |node| node.submit(&with_description::<M>(command)))
                    .await;
                self.check(command, answer);
            } else {
                self.submit_in_session(&mut session, command).await;
            }
            // Without a pause, commands of several clients share a batch.
            if !script.faults_ended.get() && self.random.percent(50) {
                sleep(self.random.millis(1..=800)).await;
            }
        }
    }

    async fn submit_in_session(
        &self,
        session: &mut Option<(ClientId, Serial)>,
        command: &[u8],
    ) -> Option<()> {
        if session.is_none() {
            let id = self
                .with_retries(true, |node| node.session_request(&Request::Register))
                .await?;
            *session = Some((ClientId(u64::from_le_bytes(id.try_into().ok()?)), Serial::ZERO));
        }
        let (client, serial) = session.as_mut()?;
        *serial = serial.next();
        let request = Request::Command {
            client: *client,
            serial: *serial,
            acknowledged: *serial,
            command: &with_description::<M>(command),
        };
        // A real client may have lost the first answer.
        for _ in 0..self.random.between(1..=2) {
            let answer = self
                .with_retries(true, |node| node.session_request(&request))
                .await;
            self.check(command, answer);
        }
        Some(())
    }

    /// Asks any node, until there is an answer or another attempt could run the command twice.
    async fn with_retries(
        &self,
        is_idempotent: bool,
        send: impl Fn(&Node<ObservedMachine<M>>) -> Answer<Vec<u8>>,
    ) -> Option<Vec<u8>> {
        loop {
            let mut ids = self.cluster.ids();
            ids.retain(|id| Some(*id) != self.avoided);
            if let Some(node) = self.cluster.node(self.random.pick(&ids)) {
                match timeout(ATTEMPT_TIMEOUT, send(&node))
                    .await
                    .unwrap_or(Err(RequestError::Unknown))
                {
                    Ok(answer) => return Some(answer),
                    Err(RequestError::Unknown | RequestError::Stopped) if is_idempotent => {}
                    Err(error) if error.is_safe_to_repeat() => {}
                    Err(_) => return None,
                }
            }
            sleep(self.random.millis(10..=100)).await;
        }
    }

    fn check(&self, command: &[u8], answer: Option<Vec<u8>>) {
        let Some(answer) = answer else { return };
        let records = self.cluster.workload.records.lock();
        let mut known = records
            .commands
            .values()
            .rev()
            .filter(|known| known.bytes == command);
        if !known.any(|known| known.answer.as_ref().is_some_and(|(_, known)| *known == answer)) {
            let (command, answer) = (words::<M>(command), answer.escape_ascii());
            finding(
                "wrong answer",
                format!("a client got \"{answer}\" for {command}, which no node has computed"),
            );
        }
    }
}
