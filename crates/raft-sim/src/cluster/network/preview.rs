//! Preview of a message in flight: its content, and the events that would follow if it arrived now.
//!
//! The preview runs on a clone of the cluster, so it follows the same rules as the cluster.

use super::{Content, RequestOutcome};
use crate::action::Action;
use crate::cluster::Cluster;
use crate::cluster::journal::{EventKind, Record};
use crate::cluster::view::{EntryText, EntryView, MessageContent, MessagePreview};
use crate::id::{EventId, MessageId};
use crate::sorted::SortedSet;
use raft::{Entries, LogId, Micros};

/// A preview ends after this many events, even if more would follow.
const PREVIEW_EVENTS_MAX: u32 = 300;

impl Cluster {
    /// Content of a message, or `None` if the message is not in flight.
    #[must_use]
    pub fn carried(&self, name: MessageId) -> Option<MessagePreview<'_>> {
        let flight = self.network.get(name)?;
        let says = match &flight.content {
            Content::Raft(envelope) => MessageContent::Raft(&envelope.message),
            Content::Request { .. } => MessageContent::Request,
            Content::Answer { outcome, .. } => match outcome {
                RequestOutcome::SentAway { hint } => MessageContent::SentAway(*hint),
                RequestOutcome::Applied { entry, output } => MessageContent::Applied(*entry, output),
                RequestOutcome::Read { upto, answer } => MessageContent::Read(*upto, answer),
                RequestOutcome::Superseded { entry, by } => MessageContent::Superseded(*entry, *by),
                RequestOutcome::Unknown => MessageContent::Unknown,
            },
            Content::Chunk(chunk) => {
                let (upto, from) = chunk.last_and_offset();
                MessageContent::Chunk {
                    upto: upto.unwrap_or(LogId::ZERO),
                    from,
                    bytes: chunk.len(),
                }
            }
            Content::ChunkReply { received, .. } => MessageContent::Received(*received),
        };
        Some(MessagePreview {
            event: flight.event,
            says,
        })
    }

    /// Decodes the first `entries_max` entries of an `AppendEntries` message for display.
    #[must_use]
    pub fn texts(&self, entries: &Entries, entries_max: usize) -> Vec<(LogId, EntryText)> {
        let views = self.views(entries, entries_max).into_iter();
        views.map(|view| (view.id, view.text)).collect()
    }

    /// Like [`Cluster::texts`], but also returns content that only real nodes write: see
    /// [`EntryView::store`]. The fields about the state of a node, such as `committed`, are always `false`.
    #[must_use]
    pub fn views(&self, entries: &Entries, entries_max: usize) -> Vec<EntryView> {
        let entries = entries.iter().take(entries_max);
        entries
            .map(|entry| self.view(entry, (false, false), false, false))
            .collect()
    }

    /// Events that a message would cause in the next `within` microseconds if it arrived now. `None` if the
    /// message is not in flight.
    ///
    /// The preview leaves out timers that expire in this time, and their effects, because they would also
    /// expire without the message.
    #[must_use]
    pub fn preview(&self, name: MessageId, within: Micros) -> Option<Vec<Record>> {
        let mut copy = self.checkpoint(0);
        let delivered = copy.act(Action::DeliverMessage { name }).ok()?;
        let until = self.now.plus(within);
        let (mut due, mut follows) = (SortedSet::from_iter([delivered]), Vec::new());
        let mut next = EventId(delivered.0 + 1);
        for _ in 0..PREVIEW_EVENTS_MAX {
            for record in copy.journal.since(next) {
                let caused = record.causes.as_slice().iter().any(|cause| due.contains(cause));
                if caused && record.what != EventKind::TimerFired {
                    due.insert(record.id);
                    follows.push(record.clone());
                }
            }
            next = copy.journal.end();
            if copy.next_event_at().is_none_or(|at| at > until) {
                break;
            }
            copy.step();
        }
        Some(follows)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::view::{MessageView, Observed};
    use crate::settings::Settings;
    use raft::{Event, Instant, Message, Role};

    /// Runs until a matching Raft message is in flight and returns it.
    fn first(cluster: &mut Cluster, fits: impl Fn(&Message) -> bool) -> MessageView {
        loop {
            let found = cluster
                .messages()
                .find(|view| matches!(cluster.carried(view.name), Some(MessagePreview { says: MessageContent::Raft(message), .. }) if fits(message)));
            if let Some(view) = found {
                return view;
            }
            assert!(cluster.step() && cluster.now() < Instant(10_000_000));
        }
    }

    #[test]
    fn message_preview_matches_what_happens_on_delivery() {
        let mut cluster = Cluster::new(Settings::plain(), 7).unwrap();
        let vote = first(&mut cluster, |message| {
            matches!(message, Message::RequestVoteReply { granted: true })
        });
        let before = (cluster.fingerprint(), cluster.events());
        let previewed = cluster.preview(vote.name, Micros::ZERO).unwrap();
        assert_eq!((cluster.fingerprint(), cluster.events()), before);
        let done = cluster.act(Action::DeliverMessage { name: vote.name }).unwrap();
        let happened: Vec<_> = cluster
            .journal()
            .since(EventId(done.0 + 1))
            .filter(|record| previewed.iter().any(|other| other.id == record.id))
            .cloned()
            .collect();
        assert!(!previewed.is_empty());
        assert_eq!(happened, previewed);
    }

    #[test]
    fn preview_of_the_deciding_vote_shows_the_new_leader() {
        let mut cluster = Cluster::new(Settings::plain(), 7).unwrap();
        let leads = |record: &Record| {
            matches!(
                &record.what,
                EventKind::Node(Event::RoleChanged { to: Role::Leader, .. })
            )
        };
        let granted = |message: &Message| matches!(message, Message::RequestVoteReply { granted: true });
        let vote = first(&mut cluster, granted);
        assert!(
            !cluster
                .preview(vote.name, Micros::ZERO)
                .unwrap()
                .iter()
                .any(leads)
        );
        cluster.act(Action::DeliverMessage { name: vote.name }).unwrap();
        let vote = first(&mut cluster, granted);
        assert!(
            cluster
                .preview(vote.name, Micros::ZERO)
                .unwrap()
                .iter()
                .any(leads)
        );
    }

    #[test]
    fn message_content_is_readable_while_in_flight() {
        let mut cluster = Cluster::new(Settings::plain(), 7).unwrap();
        first(&mut cluster, |message| {
            matches!(message, Message::Heartbeat { .. })
        });
        let leader = cluster.leader().unwrap();
        cluster
            .act(Action::Submit {
                node: leader,
                command: "set y 5".into(),
            })
            .unwrap();
        let append = first(
            &mut cluster,
            |message| matches!(message, Message::AppendEntries { entries, .. } if entries.first().is_some_and(|first| first.index.0 > 1)),
        );
        let Some(MessagePreview {
            says:
                MessageContent::Raft(Message::AppendEntries {
                    entries, previous, ..
                }),
            event,
        }) = cluster.carried(append.name)
        else {
            panic!("an append says what it appends");
        };
        assert_eq!(previous.index.0 + 1, entries.first().unwrap().index.0);
        assert_eq!(cluster.texts(entries, 5)[0].1.to_string(), "set y 5");
        assert!(
            matches!(&cluster.journal().get(event).unwrap().what, EventKind::Sent(packet) if packet.name == append.name)
        );
        cluster.act(Action::DropMessage { name: append.name }).unwrap();
        assert_eq!(cluster.carried(append.name), None);
        assert_eq!(cluster.preview(append.name, Micros::ZERO), None);
    }
}
