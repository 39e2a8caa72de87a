//! A server without sockets or threads of its own, for the simulation.

pub(crate) use crate::server::redis::PartialRecord;

use crate::Node;
use crate::kv::KeyValue;
use crate::server::redis::{Connection, Shared};
use crate::server::requests::Requests;
use crate::server::{SHUTDOWN_TIMEOUT, Settings};
use std::sync::Arc;
use tokio::io::DuplexStream;
use tokio::task::JoinSet;
use tokio::time::{Instant, timeout_at};

/// Dropping it closes all connections, as the end of a process does.
pub(crate) struct InMemoryServer {
    requests: Requests,
    settings: Arc<Settings>,
    shared: Arc<Shared>,
    tasks: JoinSet<()>,
}

impl InMemoryServer {
    pub(crate) fn start(node: Node<KeyValue>, settings: Settings) -> Self {
        let requests = Requests::new(node, settings.limit, Arc::default());
        let settings = Arc::new(settings);
        let mut tasks = JoinSet::new();
        tasks.spawn(requests.clone().maintain(settings.clone()));
        Self {
            shared: Shared::new(&settings, &requests, true),
            requests,
            settings,
            tasks,
        }
    }

    /// Like [`crate::server::Server::shut_down`]. The result does not borrow the server.
    pub(crate) fn shut_down(&self, began: Instant) -> impl Future<Output = ()> + use<> {
        let stops = self.requests.stops().clone();
        async move {
            stops.send_replace(true);
            let _ = timeout_at(began + SHUTDOWN_TIMEOUT, stops.closed()).await;
        }
    }

    /// Opens a connection to the Redis port.
    pub(crate) fn connect(&mut self) -> DuplexStream {
        self.connect_with(4_096, PartialRecord::default())
    }

    pub(crate) fn connect_with(
        &mut self,
        buffer_bytes: usize,
        partial_record: PartialRecord,
    ) -> DuplexStream {
        while self.tasks.try_join_next().is_some() {}
        let (client, server) = tokio::io::duplex(buffer_bytes);
        let connection = Connection::run(
            server,
            partial_record,
            self.requests.clone(),
            self.settings.clone(),
            self.shared.clone(),
        );
        self.tasks.spawn(async { drop(connection.await) });
        client
    }
}
