//! Chooses a queue for a client that needs a turn. The clients of a queue share their turn, so those with other keys
//! get another queue: else they would wait for keys that they do not use.

use crate::server::redis::scripts::queue::Client;
use crate::server::turns::Keys;
use std::sync::{Arc, Weak};
use tokio::sync::mpsc::UnboundedSender;

pub(super) const CONTENDED_QUEUE_COUNT: usize = 8;

/// The queues, of which the last has been idle most recently. Each has the keys of its clients.
pub(super) struct Contended(Vec<(UnboundedSender<Client>, Vec<Weak<Keys>>)>);

impl Contended {
    pub(super) fn new(queues: impl Iterator<Item = UnboundedSender<Client>>) -> Self {
        Self(queues.map(|queue| (queue, Vec::new())).collect())
    }

    pub(super) fn send(&mut self, mut client: Client) {
        for (_, clients) in &mut self.0 {
            clients.retain(|keys| keys.strong_count() > 0);
        }
        let keys = client.share_keys();
        let overlaps = |other: &Weak<Keys>| other.upgrade().is_some_and(|other| other.overlaps(&keys));
        let same = self
            .0
            .iter()
            .position(|(_, clients)| clients.iter().any(overlaps));
        if same.is_none()
            && let Some(idle) = self.0.iter().position(|(_, clients)| clients.is_empty())
        {
            self.0[idle..].rotate_left(1);
        }
        // If none is idle, the last one is the least likely to be held up.
        let (queue, clients) = &mut self.0[same.unwrap_or(CONTENDED_QUEUE_COUNT - 1)];
        clients.push(Arc::downgrade(&keys));
        let _ = queue.send(client);
    }
}
