//! Decides which entries the log board must keep in sight.

use crate::stage::board::events::{self, Comparison};
use crate::stage::board::lag;
use crate::stage::copies;
use crate::stage::scene::Scene;
use raft_lab::modes::drawing::ToldEntry;
use raft_lab::modes::focus::Focus;
use raft_narration::nouns::{Marked, Noun};
use raft_narration::story::entry::short_content;
use raft_sim::raft::Event;
use raft_sim::{Cluster, NodeId, NodeView};

pub(super) struct Sight {
    /// The indices that the caption names, each with its command.
    pub(super) named: Vec<(u64, Option<String>)>,
    /// Those indices, and the ones at which logs disagree.
    pub(super) news: Vec<u64>,
    /// Those that a step changes or compares.
    pub(super) of_step: Vec<u64>,
    /// All that must not be folded, the most important first.
    pub(super) pinned: Vec<u64>,
}

impl Sight {
    pub(super) fn of(
        (cluster, scene, focus): (&Cluster, &Scene, &Focus),
        nodes: &[NodeView],
        recent: &[(NodeId, &Event)],
        comparison: Option<&Comparison>,
    ) -> Self {
        let lost = nodes
            .iter()
            .filter_map(|node| events::overwritten(scene, recent, node.id));
        let lost = Vec::from_iter(lost.map(|lost| lost.start().index.0));
        let compared = Vec::from_iter(
            comparison
                .iter()
                .flat_map(|compared| compared.cells)
                .map(|(_, index)| index),
        );
        let mut of_step = Vec::new();
        if let Some(step) = &scene.step {
            of_step.extend(&lost);
            of_step.extend(
                step.marks
                    .entries
                    .iter()
                    .flat_map(|(first, last)| [last.0, first.0]),
            );
            of_step.extend(&compared);
        }
        let named = named(cluster, scene);
        let mut news = Vec::from_iter(named.iter().map(|(index, _)| *index));
        let mut told = [&of_step[..], &news].concat();
        told.extend(scene.followed.map(|entry| entry.index.0));
        told.extend(focus.notes.iter().filter_map(|note| note.index));
        told.extend(scene.broken_entry);
        told.extend(scene.answers.safe.as_ref().map(|safe| safe.len() as u64));
        let best = nodes.iter().max_by_key(|node| node.status.last);
        let conflicts = nodes
            .iter()
            .filter_map(|node| lag::first_conflict(cluster, node, best?));
        let conflicts = Vec::from_iter(conflicts.chain(lost));
        // Logs differ where one ends, and where two first disagree. Last entries also decide elections (§5.4.1).
        let mut pinned = told;
        news.extend(&conflicts);
        pinned.extend(nodes.iter().map(|node| node.status.last.index.0).max());
        pinned.extend(nodes.iter().map(|node| node.status.last.index.0));
        pinned.extend(&conflicts);
        pinned.extend(scene.about.first_entry.map(|index| index.0));
        // While the client keeps writing, the columns would jump for each check.
        pinned.extend(compared.iter().filter(|_| !cluster.is_writing()));
        pinned.extend(
            conflicts
                .iter()
                .chain(&of_step)
                .map(|index| index.saturating_sub(1)),
        );
        Self {
            named,
            news,
            of_step,
            pinned,
        }
    }
}

fn named(cluster: &Cluster, scene: &Scene) -> Vec<(u64, Option<String>)> {
    let mut named = Vec::new();
    let pieces = scene.sentences.iter().flat_map(Marked::pieces);
    let commands = pieces.filter(|(_, noun)| *noun == Some(Noun::Command) && !scene.about.is_before_entry);
    let mut commands = Vec::from_iter(commands.map(|(text, _)| text));
    match &scene.told_entry {
        Some(ToldEntry::Command(text)) => commands.push(text),
        Some(ToldEntry::Index(index)) => named.push((*index, None)),
        None => {}
    }
    for text in commands {
        let copies = copies::of_command(cluster, text, &scene.about);
        let entry = copies.iter().map(|(_, entry)| entry).max_by_key(|entry| entry.id);
        named.extend(entry.map(|entry| (entry.id.index.0, Some(short_content(entry)))));
    }
    named.extend(scene.repairs.first().map(|repair| (repair.named.0, None)));
    // Two bands on one column would be darker.
    let mut seen = Vec::new();
    named.retain(|(index, _)| {
        let is_first = !seen.contains(index);
        seen.push(*index);
        is_first
    });
    named
}
