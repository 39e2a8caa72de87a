//! Keeps the connections to other nodes open: two for each node, so that votes never wait for entries.

use crate::handshake::check_cluster;
use crate::transport::rpc::snapshot::{Chunks, split};
use crate::transport::rpc::{ANSWER_TIMEOUT, Identity, Queue, Runtime};
use crate::transport::{Inbox, SAME_CLUSTER_HINT, TransportError, is_bulk};
use raft::{Envelope, NodeId};
use std::collections::HashMap;
use std::io::{self, ErrorKind, Read};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::time::{Duration, Instant};
use tokio::time::{sleep, timeout};

/// The pause before the next attempt to connect. A restarted node must hear from the leader before it starts an
/// election.
const RETRY_DELAY: Duration = Duration::from_millis(40);
/// The pause after a refusal, which is unlikely to change soon.
const REFUSAL_RETRY_DELAY: Duration = Duration::from_secs(1);
/// After this time without any connection to a node, its address may be wrong.
const UNREACHED_WARNING_DELAY: Duration = Duration::from_secs(5);
/// A connection ends if sent data is not acknowledged for this long. TCP waits longer and longer before it sends lost
/// data again, so after a long interruption a new connection is faster.
const UNACKNOWLEDGED_TIMEOUT_MIN: Duration = Duration::from_secs(2);

/// A connection to another node.
pub(in crate::transport) trait Client: Send + Sized + 'static {
    type Settings: Clone + Send + Sync + 'static;
    /// The name of the protocol, for the log.
    const PROTOCOL: &str;

    fn connect(
        settings: &Self::Settings,
        to: NodeId,
        address: &str,
        unacknowledged_max: Option<Duration>,
    ) -> impl Future<Output = io::Result<Self>> + Send;

    fn identify(&mut self) -> impl Future<Output = io::Result<Identity>> + Send;

    /// Sends messages until the connection is lost, and returns the reason.
    fn send(self, queue: Arc<Queue>) -> impl Future<Output = io::Error> + Send;

    fn send_snapshot(self, chunks: Chunks) -> impl Future<Output = io::Result<()>> + Send;
}

pub(in crate::transport) struct Outgoing<C: Client> {
    pub(in crate::transport) runtime: Runtime,
    pub(in crate::transport) settings: C::Settings,
    inbox: OnceLock<Inbox>,
    queues: Mutex<HashMap<(NodeId, bool), Arc<Queue>>>,
}

impl<C: Client> Outgoing<C> {
    pub(in crate::transport) fn new(runtime: Runtime, settings: C::Settings) -> Self {
        Self {
            runtime,
            settings,
            inbox: OnceLock::new(),
            queues: Mutex::default(),
        }
    }

    pub(in crate::transport) fn start(&self, inbox: Inbox) -> Result<(), TransportError> {
        inbox.members().require_addresses();
        self.inbox.set(inbox).map_err(|_| TransportError::started_twice())
    }

    pub(in crate::transport) fn send(&self, envelope: Envelope) {
        let Some(inbox) = self.inbox.get() else { return };
        let to = envelope.to;
        let mut queues = self.queues.lock().unwrap_or_else(PoisonError::into_inner);
        let queue = queues.entry((to, is_bulk(&envelope))).or_insert_with(|| {
            let queue = Arc::<Queue>::default();
            let task = send_loop::<C>(self.settings.clone(), to, inbox.clone(), queue.clone());
            self.runtime.handle.spawn(task);
            queue
        });
        if !queue.push(envelope) {
            inbox.unreachable(to);
        }
    }

    pub(in crate::transport) fn send_snapshot(
        &self,
        envelope: &Envelope,
        length: u64,
        data: &mut dyn Read,
    ) -> io::Result<()> {
        let inbox = self.inbox.get().ok_or(ErrorKind::NotConnected)?.clone();
        let (settings, to) = (self.settings.clone(), envelope.to);
        let (sender, chunks) = tokio::sync::mpsc::channel(1);
        let saved = self.runtime.spawn(async move {
            let client = call::<C>(&settings, to, &inbox, ANSWER_TIMEOUT, None).await?;
            client.send_snapshot(chunks).await
        });
        split(envelope, length, data, sender)?;
        saved()
    }
}

async fn send_loop<C: Client>(settings: C::Settings, to: NodeId, inbox: Inbox, queue: Arc<Queue>) {
    let unacknowledged_max = inbox.election_timeout().saturating_mul(2);
    let unacknowledged_max = unacknowledged_max.clamp(UNACKNOWLEDGED_TIMEOUT_MIN, Duration::from_secs(3_600));
    let (mut never_connected_since, mut reported) = (Some(Instant::now()), String::new());
    let mut timeouts = 0;
    loop {
        queue.wait_for_message().await;
        // A short limit finds a node that returns, and a long one reaches a node that is far away.
        let limit = inbox.election_timeout().saturating_mul(1 << timeouts);
        let error = match call::<C>(&settings, to, &inbox, limit, Some(unacknowledged_max)).await {
            Ok(client) => {
                (never_connected_since, timeouts) = (None, 0);
                client.send(queue.clone()).await
            }
            Err(error) => {
                queue.clear();
                error
            }
        };
        inbox.unreachable(to);
        if error.kind() == ErrorKind::TimedOut {
            timeouts = (timeouts + 1) % 5;
        }
        let is_refused = error.kind() == ErrorKind::PermissionDenied;
        if is_refused && reported != error.to_string() {
            reported = error.to_string();
            log::warn!("cannot reach node {to}: {error}");
        } else if never_connected_since
            .take_if(|since| !is_refused && since.elapsed() >= UNREACHED_WARNING_DELAY)
            .is_some()
        {
            log::warn!("has not reached node {to} over {} yet: {error}", C::PROTOCOL);
        }
        sleep(if is_refused {
            REFUSAL_RETRY_DELAY
        } else {
            RETRY_DELAY
        })
        .await;
    }
}

/// Tries all known addresses of a node. At an old one, there may be another node.
async fn call<C: Client>(
    settings: &C::Settings,
    to: NodeId,
    inbox: &Inbox,
    limit: Duration,
    unacknowledged_max: Option<Duration>,
) -> io::Result<C> {
    let own = Identity::of(inbox);
    let mut failure = io::Error::new(ErrorKind::NotFound, "its address is unknown");
    for address in inbox.members().addresses(to) {
        let called = timeout(limit, async {
            let mut client = C::connect(settings, to, &address, unacknowledged_max).await?;
            let Identity {
                node,
                cluster,
                random_id,
            } = client.identify().await?;
            if (node, cluster) == (to.0, own.cluster) {
                // Only here can a stranger learn what it is: the answer to its hello goes to the real node's address.
                check_cluster(to, random_id, inbox.own(), inbox.members())
                    .map_err(|text| io::Error::new(ErrorKind::PermissionDenied, text))?;
                return Ok(client);
            }
            let text = format!(
                "{address} is node {node} of cluster {cluster:08x}, and this cluster is {:08x}: check the addresses, \
                 and {SAME_CLUSTER_HINT}",
                own.cluster
            );
            Err(io::Error::new(ErrorKind::PermissionDenied, text))
        });
        match called.await.unwrap_or_else(|elapsed| Err(elapsed.into())) {
            Ok(client) => return Ok(client),
            // A refusal has a reason that the user should see.
            Err(_) if failure.kind() == ErrorKind::PermissionDenied => {}
            Err(error) => failure = error,
        }
    }
    Err(failure)
}
