//! The contents of the log board at an instant, as plain data: a row for each node, a column for each index.

use crate::stage::badge::label_beside;
use crate::stage::board::cell::{Cell, Content, Mark};
use crate::stage::board::columns::{self, Chooser, Column, Kind, Need, Widths};
use crate::stage::board::events::{self, Comparison, KnownCopies};
use crate::stage::board::lag;
use crate::stage::board::progress::ProgressSigns;
use crate::stage::board::sight::Sight;
use crate::stage::board::source::Source;
use crate::stage::board::worn::{self, Worn};
use crate::stage::hues::HUE_COUNT;
use crate::stage::scene::{Membership, Scene};
use raft_lab::modes::focus::Focus;
use raft_lab::modes::proof::Answers;
use raft_lessons::Sign;
use raft_narration::story::entry;
use raft_narration::story::state_column::{NodeState, StateColumn};
use raft_sim::raft::Message;
use raft_sim::{
    Cluster, Index, Letter, LogId, MessageId, Micros, NodeId, NodeView, Observed, Role, Running, node_name,
};

/// A disk that takes this long for a write is drawn.
const SLOW_DISK_THRESHOLD: Micros = Micros::from_millis(8);

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Table {
    pub(crate) columns: Vec<Column>,
    /// What the columns were chosen for.
    pub(crate) widths: Widths,
    /// The last index of the longest log.
    pub(crate) longest: u64,
    /// The first index after the last fold that has entries behind it. From here on, columns move when the logs grow.
    pub(crate) tail: u64,
    /// The indices that the caption names or the user has selected, each with its words if it is a tile.
    pub(crate) named: Vec<(u64, Option<String>)>,
    /// True if the columns are wide, as in a lesson with few entries or in given logs.
    pub(crate) is_roomy: bool,
    /// True if each index has its number where that fits.
    pub(crate) numbers_all: bool,
    /// The indices that a step changes or compares. They have their numbers.
    pub(crate) of_step: Vec<u64>,
    /// The rows, grouped by island.
    pub(crate) rows: Vec<Row>,
    pub(crate) comparison: Option<Comparison>,
    /// `None` if the dots in a leader say the same.
    pub(crate) count: Option<KnownCopies>,
    pub(crate) worn: Vec<Worn>,
    /// True if entries hover until they are on disk.
    pub(crate) disks: bool,
    /// The signs that a lesson has not named yet.
    pub(crate) hidden: Vec<Sign>,
    pub(crate) progress_signs: ProgressSigns,
    /// True for given logs, whose cells show only their term.
    pub(crate) has_only_terms: bool,
    pub(crate) answers: Answers,
    /// The entry whose loss is being played.
    pub(crate) followed: Option<LogId>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Row {
    pub(crate) head: RowHeader,
    pub(crate) cells: Vec<Cell>,
}

/// Everything in a row but its cells.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct RowHeader {
    pub(crate) node: NodeId,
    pub(crate) name: Letter,
    /// The user's name for the node in a table of logs.
    pub(crate) label: Option<String>,
    pub(crate) island: usize,
    pub(crate) term: u64,
    pub(crate) leads: bool,
    /// True if the user takes this node's part.
    pub(crate) is_you: bool,
    /// True if the caption is about this log.
    pub(crate) is_told: bool,
    /// The first and the last entry that the step has changed.
    pub(crate) changed: Option<(Index, Index)>,
    pub(crate) stopped: bool,
    /// The last index that the snapshot covers, and the last one that was removed from the log for it.
    pub(crate) snapshot: (u64, u64),
    /// The last index that is on the disk, and the last one that the disk has confirmed. They differ only if
    /// the disk lies.
    pub(crate) durable: u64,
    pub(crate) confirmed: u64,
    pub(crate) state: NodeState,
    /// The index at which this log violates an invariant.
    pub(crate) broken: Option<u64>,
    /// The leader's `matchIndex` and `nextIndex` for this node, if they are shown.
    pub(crate) progress: Option<(u64, u64)>,
    /// The number of entries by which the node has fallen behind.
    pub(crate) behind: Option<u64>,
    /// Entries that were just overwritten. Each lies below its replacement.
    pub(crate) replaced: Vec<Cell>,
}

/// What the user is looking at.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Viewport<'a> {
    pub(crate) widths: Widths,
    /// The selected entry.
    pub(crate) selected: Option<(NodeId, u64)>,
    /// The selected node.
    pub(crate) node: Option<NodeId>,
    /// The selected message.
    pub(crate) message: Option<MessageId>,
    /// The columns so far, if the user is reading the board. They then stay.
    pub(crate) held: Option<&'a [Column]>,
    /// True if the pointer or the focus is on the board. Not even news moves the columns then.
    pub(crate) is_pointed_at: bool,
    /// True if each entry gets a large cell with its words. So few cells need no sign to be compared.
    pub(crate) has_large_cells: bool,
}

impl Table {
    pub(crate) fn of(cluster: &Cluster, scene: &Scene, focus: &Focus, viewport: Viewport) -> Self {
        let nodes: Vec<NodeView> = (cluster.node_ids().filter(|id| !scene.retired.contains(id)))
            .filter_map(|id| cluster.node(id))
            .collect();
        let recent = events::recent(cluster, scene);
        let is_plain = viewport.has_large_cells;
        let comparison = (focus.notes.is_empty() && !scene.hides_log_checks && !is_plain).then(|| {
            events::comparison(
                cluster,
                &nodes,
                &recent,
                focus.shows_every_check || scene.step.is_some(),
                viewport.message,
                scene,
            )
        });
        let comparison = comparison.flatten();
        let best = nodes.iter().max_by_key(|node| node.status.last);
        let matters = |node| has_slow_disk(cluster, node) || durable(cluster, node) < confirmed(node);
        let disks = focus.disks || nodes.iter().any(matters);
        let mut source = Source::new((cluster, scene, focus), &nodes, &recent, disks);
        let sight = Sight::of((cluster, scene, focus), &nodes, &recent, comparison.as_ref());
        let longest = nodes
            .iter()
            .map(|node| node.status.last.index.0)
            .chain(source.struck_writes())
            .max()
            .unwrap_or(0);
        let has_only_terms = cluster.given().is_some();
        let widths = viewport.widths;
        source.spells_term = scene.is_lesson && !has_only_terms || viewport.has_large_cells;
        source.names_all = viewport.has_large_cells;
        let spelled = source
            .spells_term
            .then(|| Chooser::new(widths, longest, &|index| source.need(index, widths)).whole());
        let spelled = spelled.flatten();
        let spells_term = spelled.is_some();
        source.spells_term = spells_term;
        let empty = match (has_only_terms, spells_term) {
            (true, _) => Need::new(Kind::Term, widths.tile),
            (false, true) => Need::new(Kind::Words, widths.spelled),
            (false, false) => Need::new(Kind::Tile, widths.tile),
        };
        let need = |index| {
            if has_only_terms {
                empty
            } else {
                source.need(index, widths)
            }
        };
        let mut columns = spelled.unwrap_or_else(|| {
            choose_columns(Chooser::new(widths, longest, &need), &sight, viewport, longest)
        });
        let folds = columns.iter().filter(|column| column.is_folded());
        let tail = folds
            .map(|fold| fold.indices.end() + 1)
            .filter(|next| *next <= longest)
            .max();
        columns::add_empty(&mut columns, longest, widths.room, empty);
        let leads = |node: &&NodeView| node.status.role == Role::Leader && node.running != Running::Stopped;
        // A selected leader shows its own view, even if it has been replaced.
        let leader = nodes.iter().filter(leads);
        let leader = leader.max_by_key(|node| (Some(node.id) == viewport.node, node.status.term));
        let is_free = *focus == Focus::default() && cluster.given().is_none();
        let progress = |node: &NodeView| {
            let leader = leader.filter(|_| !is_plain)?;
            let is_in_repair =
                || can_be_repaired(cluster, node) && lag::first_conflict(cluster, node, leader).is_some();
            let is_catching_up = scene.about.is_catching_up && scene.about.followers.contains(&node.id);
            let peer = leader.status.progress.iter().find(|peer| peer.peer == node.id)?;
            let walks_back = || {
                cluster.is_figure_2_only()
                    && !scene.hides_log_checks
                    && *focus == Focus::default()
                    && takes_part(scene, node.id)
                    && can_be_repaired(cluster, node)
                    && (is_in_repair() || lag::is_searched(node, leader, peer))
            };
            let is_asked = focus.progress
                || focus.next_index
                || [Some(node.id), Some(leader.id)].contains(&viewport.node)
                || is_free && (is_catching_up || !scene.hides_log_checks && is_in_repair())
                || walks_back();
            is_asked.then_some((peer.matched.0, peer.next.0))
        };
        let states = StateColumn::new(cluster, &scene.sentences);
        let mut rows: Vec<Row> = Vec::new();
        for node in &nodes {
            let mut head = head(cluster, scene, node, states.of(node.id));
            let given = focus.match_indexes.iter().find(|(peer, _)| *peer == node.id);
            head.progress = given
                .map(|(_, matched)| (*matched, matched + 1))
                .or_else(|| progress(node));
            if !is_plain && shows_lag(cluster, scene, focus, node.id) {
                head.behind = best.and_then(|best| lag::entries_behind(cluster, node, best));
            }
            let mut cells = Vec::with_capacity(columns.len());
            for column in &columns {
                let new = source.cell(node, column, rows.last());
                let old = source.lost_cell(node.id, column);
                let shares_column = new.is_some() && old.is_some();
                let [new, mut old] = [new, old].map(|cell| {
                    cell.map(|cell| Cell {
                        spells_term,
                        shares_column,
                        ..cell
                    })
                });
                cells.extend(new.or_else(|| old.take()));
                head.replaced.extend(old);
            }
            rows.push(Row { head, cells });
        }
        let selected = viewport.selected.map(|(node, index)| {
            let entry = cluster.entry(node, Index(index));
            (index, entry.map(|entry| entry::short_content(&entry)))
        });
        // A step speaks of indices, and has the commands in its parts.
        let named = selected.into_iter().chain(sight.named);
        let named = named
            .map(|(index, words)| {
                (
                    index,
                    words.filter(|words| scene.step.is_none() && !is_written(&rows, index, words)),
                )
            })
            .collect();
        rows.sort_by_cached_key(|row| row.head.island as u64);
        // In a joint configuration, the network shows a count for each set of voters. A lesson's notes
        // replace the count, which may be about another entry.
        let counts = scene.joint.is_none() && focus.notes.is_empty() && !focus.hides(Sign::Counts);
        let count = counts.then(|| {
            // Beside a step, a count must not compete with its comparison, or with its own number of copies.
            events::count(cluster, &nodes, &recent).filter(|count| {
                scene.step.is_none()
                    || comparison.is_none() && !events::is_about_earlier_entry(&recent, count)
            })
        });
        // A frame around a fold would not show what is compared.
        let is_folded = |(_, index): &(NodeId, u64)| {
            (columns.iter()).any(|column| column.is_folded() && column.indices.contains(index))
        };
        let comparison = comparison.filter(|compared| !is_free || !compared.cells.iter().any(is_folded));
        let table = Self {
            columns,
            widths,
            longest,
            tail: tail.unwrap_or(1),
            named,
            is_roomy: has_only_terms || spells_term,
            numbers_all: has_only_terms || scene.is_lesson,
            of_step: sight.of_step,
            rows,
            comparison,
            count: (count.flatten()).filter(|_| scene.followed.is_none() && !scene.hides_count),
            worn: Vec::new(),
            disks,
            hidden: focus.hidden.clone(),
            progress_signs: match is_free && viewport.node.is_none() {
                true => ProgressSigns::NextIndex,
                false => ProgressSigns::of(focus),
            },
            has_only_terms,
            answers: scene.answers.clone(),
            followed: scene.followed,
        };
        // A value has the place of the dots.
        table.with_worn(
            cluster,
            source.is_correct && !focus.hides(Sign::Counts) && !focus.values,
        )
    }

    fn with_worn(mut self, cluster: &Cluster, counts: bool) -> Self {
        self.worn = worn::of(cluster, &self, counts);
        let mut in_leaders = self
            .worn
            .iter()
            .filter_map(|worn| Some((worn.copies?.entry, worn.cell.term)));
        (self.count).take_if(|count| in_leaders.any(|counted| counted == (count.counted.entry, count.term)));
        self
    }

    /// The columns without those for future entries.
    pub(crate) fn used_columns(&self) -> &[Column] {
        &self.columns[..self
            .columns
            .partition_point(|column| *column.indices.start() <= self.longest)]
    }

    /// Returns true if a column moves to the left when the logs grow.
    pub(crate) fn slides(&self, column: &Column) -> bool {
        *column.indices.start() >= self.tail
    }

    pub(crate) fn count_marked(&self, mark: Mark) -> usize {
        let in_row = |row: &Row| row.cells.iter().filter(|cell| cell.mark == Some(mark)).count();
        self.rows.iter().map(in_row).sum()
    }

    pub(crate) fn shows_progress(&self) -> bool {
        self.rows.iter().any(|row| row.head.progress.is_some())
    }

    /// The pairs of terms that are side by side or above each other, or will be when a node's term gets an entry.
    /// If cells show only their term, all terms count as neighbours as long as there are enough colours.
    pub(crate) fn neighbouring_terms(&self) -> Vec<(u64, u64)> {
        let mut pairs = Vec::new();
        let mut add = |a: u64, b: u64| {
            if a != b && !pairs.contains(&(a, b)) {
                pairs.push((a, b));
            }
        };
        for (at, Row { head, cells }) in self.rows.iter().enumerate() {
            let mut terms = Vec::new();
            for cell in cells {
                match &cell.content {
                    Content::Fold(fold) => terms.extend(fold.stripes.iter().map(|stripe| stripe.term)),
                    _ => terms.push(cell.term),
                }
            }
            terms.push(head.term);
            terms.windows(2).for_each(|pair| add(pair[0], pair[1]));
            add(head.term.saturating_sub(1), head.term);
            for others in self.rows[..at]
                .iter()
                .map(|row| &row.cells)
                .chain([&head.replaced])
            {
                for other in others {
                    if let Ok(own) = cells.binary_search_by_key(&other.index, |cell| cell.index) {
                        add(other.term, cells[own].term);
                    }
                }
            }
        }
        let mut terms = Vec::new();
        for cell in self.rows.iter().flat_map(|row| &row.cells) {
            if self.has_only_terms && !terms.contains(&cell.term) {
                terms.push(cell.term);
            }
        }
        if terms.len() as u64 <= HUE_COUNT {
            while let Some(term) = terms.pop() {
                terms.iter().for_each(|other| add(*other, term));
            }
        }
        pairs
    }
}

/// Folds only what must be folded. Columns that the user is reading stay, unless they hide what is wanted.
fn choose_columns(mut chooser: Chooser, sight: &Sight, viewport: Viewport, longest: u64) -> Vec<Column> {
    if let Some(drawn) = viewport.held.filter(|_| viewport.is_pointed_at) {
        chooser.freeze(drawn);
    }
    if let Some(columns) = chooser.whole() {
        return columns;
    }
    let selected = viewport
        .selected
        .map(|(_, index)| index)
        .filter(|index| *index <= longest);
    if let Some(drawn) = viewport.held {
        let columns = chooser.held(drawn);
        let shows = |index: &u64| (columns.iter()).any(|at| !at.is_folded() && at.indices.contains(index));
        let mut wanted = selected
            .iter()
            .chain(sight.of_step.first())
            .chain(sight.news.iter().filter(|_| !viewport.is_pointed_at))
            .filter(|index| **index <= longest);
        let has_lost_its_end = drawn
            .iter()
            .any(|column| column.is_folded() && *column.indices.end() > longest);
        if wanted.all(shows) && !has_lost_its_end && columns.iter().any(|column| !column.is_folded()) {
            return columns;
        }
    }
    let pinned = [selected.as_slice(), &sight.pinned].concat();
    chooser.around(&pinned, selected.unwrap_or(longest))
}

/// Returns true if a cell at an index shows these words, or needs none.
fn is_written(rows: &[Row], index: u64, words: &str) -> bool {
    let cells = rows
        .iter()
        .flat_map(|row| row.cells.iter().chain(&row.head.replaced));
    cells
        .filter(|cell| cell.index == index)
        .any(|cell| match &cell.content {
            _ if cell.kind == Kind::Tile => false,
            Content::Entry { entry, .. } => cell.kind == Kind::Term || entry::short_content(entry) == words,
            Content::Lost(text) => text == words,
            Content::Fold(_) | Content::Unknown => false,
        })
}

/// The last index that a node believes to be on its disk.
fn confirmed(node: &NodeView) -> Index {
    if node.running == Running::Stopped {
        node.status.last.index
    } else {
        node.status.durable
    }
}

pub(super) fn durable(cluster: &Cluster, node: &NodeView) -> Index {
    let held = cluster.last_on_disk(node.id);
    held.map_or(confirmed(node), |held| held.min(confirmed(node)))
}

fn has_slow_disk(cluster: &Cluster, node: &NodeView) -> bool {
    let waited = node.status.writes_since.map(|since| cluster.now().since(since));
    let is_slow = cluster.settings().disk.flush >= SLOW_DISK_THRESHOLD
        || waited.is_some_and(|waited| waited >= SLOW_DISK_THRESHOLD);
    node.disk_stalled || is_slow && !cluster.is_real()
}

/// Returns false if a step is in sight that is about no AppendEntries of this node. The rows are then so close that the
/// signs of one seem to belong to the next.
fn takes_part(scene: &Scene, node: NodeId) -> bool {
    scene.step.as_ref().is_none_or(|step| {
        let sender = step.marks.arrived.and_then(|packet| packet.name.from.node());
        let is_of_append = matches!(
            step.marks.content,
            Some(Message::AppendEntries { .. } | Message::AppendEntriesReply(_))
        );
        is_of_append && [step.marks.node, sender].contains(&Some(node))
    })
}

fn can_be_repaired(cluster: &Cluster, node: &NodeView) -> bool {
    let ends = [Some(node.id), cluster.leader()];
    let mut cuts = cluster.links().filter(|link| link.cut);
    node.running == Running::Running
        && cluster.configuration().is_member(node.id)
        && !cuts.any(|link| ends.contains(&Some(link.from)) && ends.contains(&Some(link.to)))
        && cluster.leader().is_some()
}

/// A lesson that directs the eye shows lag only with traffic. Notes and violations need the label's place.
fn shows_lag(cluster: &Cluster, scene: &Scene, focus: &Focus, node: NodeId) -> bool {
    let is_outside =
        (scene.nodes.iter()).any(|mark| mark.id == node && mark.membership == Membership::Outside);
    let is_wanted = *focus == Focus::default() || cluster.is_writing() && focus.notes.is_empty();
    is_wanted && !is_outside && scene.broken_entry.is_none()
}

fn head(cluster: &Cluster, scene: &Scene, node: &NodeView, state: NodeState) -> RowHeader {
    let status = &node.status;
    let stopped = node.running == Running::Stopped;
    let island = scene
        .islands
        .iter()
        .position(|island| island.nodes.contains(&node.id));
    let named = |node| scene.nodes.iter().any(|mark| mark.id == node && mark.breaks);
    let has_violation = scene.nodes.iter().any(|mark| mark.breaks);
    let base = status.base.index.0;
    let step = scene
        .step
        .as_ref()
        .filter(|step| step.marks.node == Some(node.id));
    RowHeader {
        node: node.id,
        name: node_name(node.id),
        label: (cluster.given())
            .and_then(|table| label_beside(table, node.id))
            .map(str::to_owned),
        island: island.unwrap_or(0),
        term: status.term.0,
        leads: status.role == Role::Leader && !stopped,
        is_you: scene.you == Some(node.id),
        is_told: step.is_some() || scene.about.followers.contains(&node.id),
        changed: step.and_then(|step| step.marks.entries),
        stopped,
        snapshot: (status.snapshot.map_or(base, |last| last.index.0.max(base)), base),
        durable: durable(cluster, node).0,
        confirmed: confirmed(node).0,
        state,
        broken: (scene.broken_entry)
            .filter(|index| named(node.id) || !has_violation && *index <= status.last.index.0),
        progress: None,
        behind: None,
        replaced: Vec::new(),
    }
}

#[cfg(test)]
mod tests;
