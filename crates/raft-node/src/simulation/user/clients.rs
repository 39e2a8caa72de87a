//! The clients of a user's state machine, which work through a list of commands.

use crate::simulation::cluster::{Cluster, Disk};
use crate::simulation::random::Random;
use crate::simulation::user::Setup;
use crate::simulation::user::failure::{with_words, words};
use crate::simulation::user::observed::{Checks, Observed, Records};
use crate::simulation::workload::Workload;
use crate::simulation::{finding, operator};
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
const ATTEMPT: Duration = Duration::from_secs(1);

pub(super) struct Script<M> {
    new: Rc<dyn Fn() -> M>,
    checks: Arc<Checks<M>>,
    version: u32,
    random: Random,
    commands: Vec<Vec<u8>>,
    pub(super) records: Records,
    active_clients: Cell<u32>,
    /// Set after the last fault. The clients then hurry.
    is_calm: Cell<bool>,
}

impl<M> Script<M> {
    pub(super) fn new(setup: &Setup<M>, seed: u64, commands: &[Vec<u8>]) -> Self {
        Self {
            new: setup.new.clone(),
            checks: setup.checks.clone(),
            version: setup.version,
            random: Random::new(seed).fork().fork(),
            commands: commands.to_vec(),
            records: Records::default(),
            active_clients: Cell::new(CLIENTS),
            is_calm: Cell::new(false),
        }
    }

    fn next_command(&self) -> Option<&[u8]> {
        let mut records = self.records.lock();
        let command = self.commands.get(records.sent)?;
        records.sent += 1;
        Some(command)
    }
}

impl<M: StateMachine> Workload for Script<M> {
    type Machine = Observed<M>;
    type Server = ();

    fn version(&self) -> u32 {
        self.version
    }

    fn machine(&self, node: NodeId, disk: &Disk) -> Observed<M> {
        let observed = Observed {
            machine: (self.new)(),
            node,
            checks: self.checks.clone(),
            records: self.records.clone(),
            database: disk.database.clone(),
            random: self.random.fork(),
            last: Index::ZERO,
        };
        observed.open()
    }

    fn serve(_: &Node<Observed<M>>) {}

    fn start_clients(cluster: &Rc<Cluster<Self>>) {
        for _ in 0..CLIENTS {
            let (cluster, random) = (cluster.clone(), cluster.random.fork());
            spawn_local(Client { cluster, random }.run());
        }
    }

    async fn probe(cluster: &Cluster<Self>, node: NodeId) -> Option<Index> {
        let node = cluster.node(node)?;
        node.barrier().await.ok()?;
        Some(node.members().applied())
    }

    /// Restores the final state from a snapshot, so that a wrong snapshot shows even without faults.
    async fn finish(cluster: &Cluster<Self>) {
        cluster.workload.is_calm.set(true);
        let is_done = async || (cluster.workload.active_clients.get() == 0).then_some(());
        operator::eventually("the clients get their answers", is_done).await;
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

struct Client<M: StateMachine> {
    cluster: Rc<Cluster<Script<M>>>,
    random: Random,
}

impl<M: StateMachine> Client<M> {
    async fn run(self) {
        let (script, mut session) = (&self.cluster.workload, None);
        while let Some(command) = script.next_command() {
            if self.random.percent(50) {
                let answer = self
                    .repeat(false, |node| node.submit(&with_words::<M>(command)))
                    .await;
                self.check(command, answer);
            } else {
                self.submit_in_session(&mut session, command).await;
            }
            // Without a pause, commands of several clients share a batch.
            if !script.is_calm.get() && self.random.percent(50) {
                sleep(self.random.millis(1..=800)).await;
            }
        }
        script.active_clients.update(|count| count - 1);
    }

    async fn submit_in_session(
        &self,
        session: &mut Option<(ClientId, Serial)>,
        command: &[u8],
    ) -> Option<()> {
        if session.is_none() {
            let id = self
                .repeat(true, |node| node.session_request(&Request::Register))
                .await?;
            *session = Some((ClientId(u64::from_le_bytes(id.try_into().ok()?)), Serial::ZERO));
        }
        let (client, serial) = session.as_mut()?;
        *serial = serial.next();
        let request = Request::Command {
            client: *client,
            serial: *serial,
            acknowledged: *serial,
            command: &with_words::<M>(command),
        };
        // A real client may have lost the first answer.
        for _ in 0..self.random.between(1..=2) {
            let answer = self.repeat(true, |node| node.session_request(&request)).await;
            self.check(command, answer);
        }
        Some(())
    }

    /// Asks any node, until there is an answer or another attempt could run the command twice.
    async fn repeat(
        &self,
        is_harmless: bool,
        ask: impl Fn(&Node<Observed<M>>) -> Answer<Vec<u8>>,
    ) -> Option<Vec<u8>> {
        loop {
            if let Some(node) = self.cluster.node(self.random.pick(&self.cluster.ids())) {
                match timeout(ATTEMPT, ask(&node))
                    .await
                    .unwrap_or(Err(RequestError::Unknown))
                {
                    Ok(answer) => return Some(answer),
                    Err(RequestError::Unknown | RequestError::Stopped) if is_harmless => {}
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
            .answers
            .values()
            .rev()
            .filter(|(known, _)| known == command);
        if !known.any(|(_, known)| known.as_ref().is_some_and(|(_, known)| *known == answer)) {
            let (command, answer) = (words::<M>(command), answer.escape_ascii());
            finding(
                "wrong answer",
                format!("a client got \"{answer}\" for {command}, which no node has computed"),
            );
        }
    }
}
