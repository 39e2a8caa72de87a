//! Finds the entries that a sentence means by a command, such as `x=5`.

use raft_narration::story::about::About;
use raft_narration::story::entry::short_content;
use raft_sim::{Cluster, EntryView, Index, NodeId, Observed};

/// A command is looked for among this many entries of each log, which limits the work of a frame.
const SEARCHED_ENTRIES_MAX: u64 = 40;

/// Returns the latest copy in each log that the sentence means: from its first entry on, or else at the end of the log.
pub(crate) fn of_command(cluster: &Cluster, text: &str, about: &About) -> Vec<(NodeId, EntryView)> {
    // A long key has lost its end.
    let is_named = |name: String| match text.split_once('\u{2026}') {
        Some((start, end)) => name.starts_with(start) && name.ends_with(end),
        None => name == text,
    };
    let copy = |node: NodeId| {
        let last = cluster.node(node)?.status.last.index.0;
        let first = (about.first_entry).map_or(last.saturating_sub(SEARCHED_ENTRIES_MAX) + 1, |from| from.0);
        let indices = (first..=last.min(first + SEARCHED_ENTRIES_MAX)).rev();
        let mut entries = indices.filter_map(|index| cluster.entry(node, Index(index)));
        let found = entries.find(|entry| about.means(entry.id) && is_named(short_content(entry)))?;
        Some((node, found))
    };
    cluster.node_ids().filter_map(copy).collect()
}
