//! Details of a log entry: which nodes store it, when it was committed, and which request created it. Times
//! are taken from the journal, so they are missing for very old events.

use crate::features::inspector::content::Row;
use crate::features::inspector::texts;
use crate::i18n;
use raft_narration::format::seconds;
use raft_narration::story::entry::{content, is_committed_elsewhere, state};
use raft_narration::story::why::Question;
use raft_sim::{
    Cluster, EntryView, Event, EventId, EventKind, Index, Instant, LogId, NodeId, Observed, Record,
    StoreEntry, SubmissionId, node_name,
};

#[derive(Clone, Debug, PartialEq)]
pub struct EntryCard {
    pub node: String,
    pub index: u64,
    /// Text with the entry's content and state.
    pub title: String,
    pub rows: Vec<Row>,
    pub copies: Vec<Copy>,
}

/// What one node's log contains at the index of the entry: this entry, another one or none.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Copy {
    pub name: String,
    /// Text that says whether the node's log contains this entry, another entry or none at that index.
    pub presence_text: String,
    /// True if the node stores this entry.
    pub same: bool,
    pub state: String,
}

pub(crate) fn entry_card(cluster: &Cluster, node: NodeId, index: Index) -> EntryCard {
    let name = node_name(node).to_string();
    let holder = Observed::node(cluster, node);
    let Some((entry, holder)) = cluster.entry(node, index).zip(holder) else {
        return EntryCard {
            node: name,
            index: index.0,
            title: texts::ENTRY_GONE.into(),
            rows: Vec::new(),
            copies: cluster
                .node_ids()
                .map(|node| copy(cluster, node, index, None))
                .collect(),
        };
    };
    let text = content(&entry);
    EntryCard {
        title: i18n::entry(index.0, entry.id.term.0, &text, &state(&entry, &holder)),
        rows: rows(cluster, &entry, text),
        copies: cluster
            .node_ids()
            .map(|node| copy(cluster, node, index, Some(entry.id)))
            .collect(),
        node: name,
        index: index.0,
    }
}

fn copy(cluster: &Cluster, node: NodeId, index: Index, id: Option<LogId>) -> Copy {
    let stored = cluster.entry(node, index);
    let same = stored.as_ref().is_some_and(|stored| Some(stored.id) == id);
    let is_compacted = || Observed::node(cluster, node).is_some_and(|node| index <= node.status.base.index);
    let presence_text = match &stored {
        Some(stored) if same && stored.durable => texts::HOLDS_ON_DISK.into(),
        Some(_) if same => texts::HOLDS_IN_MEMORY.into(),
        Some(stored) => texts::holds_another(stored.id.term.0),
        None if is_compacted() => texts::HOLDS_IN_SNAPSHOT.into(),
        None => texts::HOLDS_NOTHING.into(),
    };
    let state = match stored {
        Some(stored) if stored.applied => i18n::APPLIED.to_owned(),
        Some(stored) if stored.committed => i18n::COMMITTED.to_owned(),
        Some(stored) if is_committed_elsewhere(&stored) => i18n::COMMITTED_ELSEWHERE.to_owned(),
        _ => String::new(),
    };
    Copy {
        name: node_name(node).to_string(),
        presence_text,
        same,
        state,
    }
}

/// The journal's events about one entry.
#[derive(Default)]
struct EntryEvents {
    written: Option<(Instant, NodeId, EventId)>,
    committed: Option<(Instant, NodeId, EventId)>,
    applied: Option<(Instant, NodeId, EventId)>,
    asked: Option<SubmissionId>,
    answered: Option<Instant>,
    session: Option<u64>,
}

impl EntryEvents {
    fn add_record(&mut self, record: &Record, id: LogId) {
        let index = id.index;
        let here = record.node.map(|node| (record.at, node, record.id));
        match &record.what {
            EventKind::Node(Event::Appended { first, last, .. })
                if (first.index..=last.index).contains(&index)
                    && (first.term..=last.term).contains(&id.term) =>
            {
                self.written = self.written.or(here);
            }
            EventKind::Node(Event::Committed { from, upto, .. }) if *from < index && index <= *upto => {
                self.committed = self.committed.or(here);
            }
            EventKind::Applied { first, upto } if (*first..=*upto).contains(&index) => {
                self.applied = self.applied.or(here);
            }
            EventKind::Accepted { submission, entry } if *entry == id => self.asked = Some(*submission),
            EventKind::Answered { entry, .. } if *entry == id => {
                self.answered = self.answered.or(Some(record.at));
            }
            EventKind::Registered { client } if self.asked.is_none() => self.session = Some(client.0),
            _ => {}
        }
    }
}

fn rows(cluster: &Cluster, entry: &EntryView, text: String) -> Vec<Row> {
    let mut events = EntryEvents::default();
    for record in cluster.journal().iter() {
        events.add_record(record, entry.id);
    }
    // A given entry was written before the run, which can only copy it.
    if entry.store == Some(StoreEntry::Given) {
        events.written = None;
    }
    let mut rows = vec![
        Row::new(i18n::TERM, entry.id.term.to_string()),
        Row::new(texts::COMMAND_ROW, text),
    ];
    for (name, when) in [
        (texts::WRITTEN_FIRST, events.written),
        (texts::COMMITTED_FIRST, events.committed),
        (texts::APPLIED_FIRST, events.applied),
    ] {
        if let Some((at, node, event)) = when {
            let row = Row::new(name, texts::at_node(&seconds(at), node_name(node)));
            rows.push(row.asked(Question::Event(event)));
        }
    }
    if let Some(request) = events.asked {
        rows.push(Row::new(texts::REQUESTED_BY, texts::request(request.0)));
        if let Some(session) = events.session.filter(|_| cluster.settings().client.sessions) {
            rows.push(Row::new(texts::IN_SESSION, session.to_string()));
        }
        if let Some(at) = events.answered {
            rows.push(Row::new(texts::ANSWERED, seconds(at)).asked(Question::Answer(request)));
        }
    }
    rows
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_sim::{Action, Settings};

    #[test]
    fn entry_card_shows_stored_copies_commit_time_and_request() {
        let mut cluster = Cluster::new(Settings::default(), 7).unwrap();
        cluster.run_until(Instant(1_000_000));
        let leader = cluster.leader().unwrap();
        let away = if leader == NodeId(5) { NodeId(4) } else { NodeId(5) };
        cluster.act(Action::Stop { node: away }).unwrap();
        let command = "set x 7".to_owned();
        cluster
            .act(Action::Submit {
                node: leader,
                command,
            })
            .unwrap();
        cluster.run_until(Instant(1_500_000));
        let last = Observed::node(&cluster, leader).unwrap().status.last.index;
        let card = entry_card(&cluster, leader, last);
        assert!(
            card.title.contains("set x 7") && card.title.contains("applied"),
            "{}",
            card.title
        );
        assert_eq!(card.copies.iter().filter(|copy| copy.same).count(), 4);
        let away = card
            .copies
            .iter()
            .find(|copy| copy.name == node_name(away).to_string());
        assert_eq!(away.map(|copy| copy.presence_text.as_str()), Some("missing"));
        let row = |name: &str| {
            card.rows
                .iter()
                .find(|row| row.name == name)
                .map(|row| row.value.clone())
        };
        assert!(
            row("Committed").is_some_and(|text| text.starts_with("1.1")),
            "{:?}",
            card.rows
        );
        assert!(row("Requested by").is_some() && row("Session").is_some());
    }

    #[test]
    fn entry_card_has_no_rows_for_a_missing_entry() {
        let cluster = Cluster::new(Settings::plain(), 7).unwrap();
        let card = entry_card(&cluster, NodeId(1), Index(9));
        assert!(card.rows.is_empty() && card.copies.iter().all(|copy| !copy.same));
    }
}
