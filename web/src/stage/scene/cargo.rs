//! What a message in flight carries, in a few words.

use crate::i18n;
use crate::stage::texts;
use raft_narration::format::shortened;
use raft_narration::story::entry;
use raft_sim::kv::ClientRequest;
use raft_sim::raft::Message;
use raft_sim::{
    Cluster, EntryText, EntryView, MessageContent, MessageId, MessageKind, MessageView, Observed, PacketKind,
    StoreEntry,
};

/// The longest text of one command, in characters.
const CHARS_MAX: usize = 11;
/// The number of entries that an append names. It counts the others.
const NAMED_ENTRIES_MAX: usize = 2;
/// The same for entries of given logs, which are named by their terms.
const NAMED_TERMS_MAX: usize = 4;
/// With this many nodes, the envelopes of an election would cover each other, so its requests are dots.
const CROWDED_NODE_COUNT: u32 = 7;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Payload {
    pub text: String,
    pub kind: PayloadKind,
    /// The term of the last entry, or else of the message.
    pub term: u64,
    /// True if the text names only a no-op.
    pub is_no_op: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PayloadKind {
    Uncommitted,
    Committed,
    Snapshot,
    /// A request of a client or a node, or the answer to a client.
    Request,
}

impl PayloadKind {
    /// The value of the `data-cargo` attribute.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Uncommitted => "uncommitted",
            Self::Committed => "committed",
            Self::Snapshot => "snapshot",
            Self::Request => "request",
        }
    }
}

impl Payload {
    /// The messages that wait for a paused node lie on top of each other. So only the first from a client and the first
    /// from a node get an envelope.
    pub(super) fn of_all(cluster: &Cluster) -> Vec<(MessageId, Self)> {
        let (mut all, mut piles) = (Vec::new(), Vec::new());
        for message in cluster.messages() {
            let pile = (message.name.to, message.name.from.node().is_some());
            let waits = message.arrives < cluster.now();
            if !(waits && piles.contains(&pile))
                && let Some(payload) = Self::of(cluster, &message)
            {
                all.push((message.name, payload));
                piles.extend(waits.then_some(pile));
            }
        }
        all
    }

    /// Returns `None` for heartbeats and replies, which have signs of their own.
    pub(crate) fn of(cluster: &Cluster, message: &MessageView) -> Option<Self> {
        Self::with_content(
            cluster,
            message,
            cluster.carried(message.name).map(|sent| sent.says),
        )
    }

    /// The same for a message that need not be in flight.
    pub(super) fn with_content(
        cluster: &Cluster,
        message: &MessageView,
        says: Option<MessageContent>,
    ) -> Option<Self> {
        let cargo = |kind, text| {
            let term = message.term.0;
            Some(Self {
                text,
                kind,
                term,
                is_no_op: false,
            })
        };
        let request = |text: String| cargo(PayloadKind::Request, text);
        let snapshot = |upto| {
            let text = format!("{} {}", texts::SNAPSHOT, texts::range(1, upto));
            cargo(PayloadKind::Snapshot, text)
        };
        if let PacketKind::Request(id) = message.kind {
            let asked = cluster.submissions().find(|submission| submission.id == id);
            return request(asked.map_or_else(
                || entry::short(&EntryText::Register),
                |asked| request_text(asked.command),
            ));
        }
        if let PacketKind::Raft(kind @ (MessageKind::RequestVote | MessageKind::PreVote)) = message.kind {
            let text = if kind == MessageKind::PreVote {
                texts::PRE_VOTE
            } else {
                texts::VOTE
            };
            return request(text.into()).filter(|_| cluster.nodes() < CROWDED_NODE_COUNT);
        }
        match says? {
            MessageContent::Chunk { upto, .. } => snapshot(upto.index.0),
            MessageContent::Read(_, answer) => request(shortened(&i18n::answered(answer), CHARS_MAX)),
            MessageContent::Raft(Message::InstallSnapshot(sent)) => snapshot(sent.last.index.0),
            MessageContent::Raft(Message::ReadIndex { .. }) => request(texts::READ.into()),
            MessageContent::Raft(Message::TimeoutNow) => request(texts::TAKE_OVER.into()),
            MessageContent::Raft(Message::AppendEntries {
                previous,
                entries,
                commit,
            }) => {
                let is_given = cluster.given().is_some();
                let named = cluster.views(entries, NAMED_TERMS_MAX);
                let has_only_terms = is_given
                    && named.iter().all(|entry| {
                        entry.store == Some(StoreEntry::Given) || entry.text == EntryText::Blank
                    });
                let fits = has_only_terms || named.len() <= NAMED_ENTRIES_MAX;
                let named = if fits { &named[..] } else { &named[..1] };
                let term = named.last()?.id.term.0;
                let word = |entry: &EntryView| {
                    if has_only_terms || entry.store == Some(StoreEntry::Given) {
                        return entry.id.term.0.to_string();
                    }
                    shortened(&entry::label(cluster, entry), CHARS_MAX)
                };
                let mut words: Vec<_> = named.iter().map(word).collect();
                if message.entries > named.len() as u64 {
                    words.push(format!("+{}", message.entries - named.len() as u64));
                }
                let is_committed = previous.index.0 + message.entries <= commit.0;
                Some(Self {
                    text: words.join(" "),
                    kind: if is_committed {
                        PayloadKind::Committed
                    } else {
                        PayloadKind::Uncommitted
                    },
                    term,
                    is_no_op: message.entries == 1 && !has_only_terms && entry::is_no_op(&named[0]),
                })
            }
            _ => None,
        }
    }
}

/// A client's request in short notation.
pub(crate) fn request_text(request: &ClientRequest) -> String {
    let text = match request {
        ClientRequest::Command(command) => entry::command_text(command),
        other => other.to_string(),
    };
    shortened(&text, CHARS_MAX)
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_sim::{Action, Instant, Settings};

    #[test]
    fn command_travels_as_a_request_and_then_as_an_uncommitted_entry() {
        let mut cluster = Cluster::new(Settings::plain(), 7).unwrap();
        cluster.run_until(Instant(1_000_000));
        let (node, command) = (cluster.leader().unwrap(), "add x 2".to_owned());
        cluster.act(Action::Submit { node, command }).unwrap();
        let mut seen = Vec::new();
        for _ in 0..40 {
            let cargo = cluster
                .messages()
                .filter_map(|message| Payload::of(&cluster, &message));
            seen.extend(cargo.map(|cargo| (cargo.text, cargo.kind)));
            assert!(cluster.step());
        }
        seen.dedup();
        let kinds = [PayloadKind::Request, PayloadKind::Uncommitted];
        assert_eq!(seen, kinds.map(|kind| ("x+2".to_owned(), kind)));
    }
}
