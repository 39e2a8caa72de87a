//! The log board: a row for each node and a column for each log index.
//!
//! The board is computed again only after an event, and then only the parts that differ are drawn.

mod answers;
pub(crate) mod cell;
pub(crate) mod columns;
mod events;
pub(crate) mod fold;
mod geometry;
pub(crate) mod grid;
mod headings;
mod lag;
mod large;
mod loss;
mod motion;
pub(crate) mod panel;
mod progress;
mod remarks;
mod row;
mod sight;
pub(crate) mod signs;
mod source;
pub(crate) mod table;
pub mod thumbnail;
mod tip;
pub(crate) mod worn;

use crate::browser;
use crate::stage::board::geometry::Geometry;
use crate::stage::board::grid::Grid;
use crate::stage::board::large::LargeCells;
use crate::stage::board::motion::Slide;
use crate::stage::board::row::{Change, RowSvg};
use crate::stage::board::table::{Table, Viewport};
use crate::stage::board::tip::Tip;
use crate::stage::board::worn::Worn;
use crate::stage::scene::Scene;
use crate::stage::svg::{LastDrawn, add, clear, set, set_flag, set_rect};
use crate::stage::texts;
use crate::stage::{browser_now, hues};
use crate::ui::geometry::Rect;
use raft_lab::Selection;
use raft_lab::modes::drawing::ToldEntry;
use raft_lab::modes::focus::{Focus, Note};
use raft_lessons::Sign;
use raft_narration::nouns::Marked;
use raft_narration::story::about::About;
use raft_sim::{Cluster, EventId, Fingerprint, LogId, MessageId, NodeId, Observed, SortedMap, given};
use web_sys::Element;

pub(crate) struct BoardSvg {
    group: Element,
    /// Lies behind the rows, so that a pointer between two of them is still on the board.
    backdrop: Element,
    headings: Element,
    row_layer: Element,
    elections: Element,
    remarks: Element,
    tip: Tip,
    rows: SortedMap<NodeId, RowSvg>,
    table: Table,
    notes: Vec<Note>,
    grid: Grid,
    large_cells: LargeCells,
    source: LastDrawn<TableCacheKey>,
    /// What the caption is about, and which signs it leaves out.
    subject: LastDrawn<Subject>,
    /// The given logs that are drawn. A fingerprint does not cover them.
    given: Option<given::Table>,
    /// The cell that the Tab key reaches.
    tab_stop: Option<Element>,
    /// When the columns last moved to the left, in milliseconds of wall time.
    last_slide: f64,
}

type Subject = (About, [Marked; 2], Option<ToldEntry>, [bool; 6]);

/// What the table depends on. The last number advances while recent events fade.
type TableCacheKey = (Fingerprint, EventId, Option<Selection>, Rect, usize, u64);

impl BoardSvg {
    pub(crate) fn new(svg: &Element) -> Self {
        let group = add(svg, "g", "board");
        set(&group, "role", "group");
        set(&group, "aria-label", &texts::LOGS);
        let backdrop = add(&group, "rect", "board-backdrop");
        let [headings, row_layer, elections, remarks] =
            ["headings", "", "", "remarks"].map(|class| add(&group, "g", class));
        set(&headings, "aria-hidden", "true");
        Self {
            tip: Tip::new(&group, &backdrop),
            group,
            backdrop,
            headings,
            row_layer,
            elections,
            remarks,
            rows: SortedMap::new(),
            table: Table::default(),
            notes: Vec::new(),
            grid: Grid::default(),
            large_cells: LargeCells::default(),
            source: LastDrawn::nothing(),
            subject: LastDrawn::nothing(),
            given: None,
            tab_stop: None,
            last_slide: 0.0,
        }
    }

    /// Must be called when the focus of a lesson has changed.
    pub(crate) fn forget(&mut self) {
        self.source.forget();
    }

    fn cells(&self) -> impl Iterator<Item = &Element> {
        self.rows
            .values()
            .flat_map(RowSvg::cells)
            .map(|(element, _)| element)
    }

    /// The cell to which an arrow key, Home or End leads from a cell. At an edge, it is the same cell.
    pub(crate) fn neighbour(&self, from: &Element, key: &str) -> Option<&Element> {
        let rows = (self.table.rows.iter()).filter_map(|row| self.rows.get(&row.head.node));
        let rows: Vec<Vec<_>> = rows
            .map(|row| row.cells().map(|(element, _)| element).collect())
            .filter(|cells: &Vec<_>| !cells.is_empty())
            .collect();
        let (row, column) = (rows.iter().enumerate())
            .find_map(|(row, cells)| Some((row, cells.iter().position(|cell| *cell == from)?)))?;
        let in_column = |row: usize| {
            let index = |cell: &Element| cell.get_attribute("data-index")?.parse::<u64>().ok();
            let distance = |cell: &&Element| Some(index(cell)?.abs_diff(index(from)?));
            rows.get(row)?.iter().copied().min_by_key(distance)
        };
        let next = match key {
            "ArrowLeft" => rows[row].get(column.saturating_sub(1)).copied(),
            "ArrowRight" => rows[row].get(column + 1).copied(),
            "ArrowUp" => in_column(row.saturating_sub(1)),
            "ArrowDown" => in_column(row + 1),
            "Home" => rows[row].first().copied(),
            "End" => rows[row].last().copied(),
            _ => return None,
        };
        next.or(Some(rows[row][column]))
    }

    pub(crate) fn worn(&self) -> &[Worn] {
        &self.table.worn
    }

    /// The append whose previous entry is framed, and that entry.
    pub(crate) fn compared(&self) -> Option<(MessageId, LogId)> {
        self.table.comparison.as_ref()?.append
    }

    /// Draws the board into `area`. With `wants_large_cells`, it has those of the opening while they suffice.
    pub(crate) fn paint(
        &mut self,
        (cluster, scene, focus): (&Cluster, &Scene, &Focus),
        (area, wants_large_cells): (Rect, bool),
        selection: Option<Selection>,
        is_animated: bool,
    ) {
        let tick = cluster.now().0 / (scene.fade.0 / 8).max(1);
        let end = cluster.journal().end();
        let source = (
            cluster.fingerprint(),
            end,
            selection,
            area,
            scene.islands.len(),
            tick,
        );
        let is_same_question = (&scene.answers, scene.followed) == (&self.table.answers, self.table.followed);
        let hidden = [
            scene.hides_count,
            scene.hides_log_checks,
            scene.repairs.is_empty(),
            scene.step.is_some(),
            scene.is_opening,
            wants_large_cells,
        ];
        let subject = (
            scene.about.clone(),
            scene.sentences.clone(),
            scene.told_entry.clone(),
            hidden,
        );
        let has_other_subject = self.subject.changes_to(subject);
        if cluster.given() != self.given.as_ref() || !is_same_question || has_other_subject {
            self.given = cluster.given().cloned();
            self.forget();
        }
        if !self.source.changes_to(source) {
            return;
        }
        let rows = scene.nodes.len() - scene.retired.len();
        let is_large = self.large_cells.suffice(cluster)
            && (scene.is_opening
                || wants_large_cells && !scene.is_lesson && Grid::has_room_for_large(area, rows));
        let mut grid = match (is_large, scene.is_opening) {
            (true, _) => Grid::large(area, rows),
            (false, true) => Grid::with_wide_tiles(area, rows),
            (false, false) if wants_large_cells && scene.is_lesson => Grid::with_high_rows(area, rows),
            (false, false) => Grid::new(area, rows),
        };
        // The tapes of real nodes do not contain their state machines.
        if cluster.is_real() {
            grid = grid.without_state(grid.slots);
        } else if focus.hides(Sign::State) {
            grid = grid.without_state(grid.slots.clamp(5, 6));
        }
        let selected = match selection {
            Some(Selection::Entry(node, index)) => Some((node, index.0)),
            _ => None,
        };
        let mut widths = grid.widths();
        if let Some(given) = cluster.given() {
            grid = grid.for_given(cluster, given, scene.answers.candidates.is_some());
            widths = grid.given_widths();
        }
        let is_pointed_at = widths == self.table.widths && self.is_pointed_at();
        let viewport = Viewport {
            widths,
            selected,
            node: match selection {
                Some(Selection::Node(node)) => Some(node),
                _ => None,
            },
            message: match selection {
                Some(Selection::Message(message)) => Some(message),
                _ => None,
            },
            held: (is_pointed_at || selected.is_some()).then(|| self.table.used_columns()),
            is_pointed_at,
            has_large_cells: grid.is_large,
        };
        let table = Table::of(cluster, scene, focus, viewport);
        if table != self.table || grid != self.grid || focus.notes != self.notes {
            self.draw((cluster, &table), grid, &focus.notes, is_animated);
            (self.table, self.grid, self.notes) = (table, grid, focus.notes.clone());
        }
        self.mark(selected);
    }

    /// Returns true if the pointer or the keyboard's focus is on the board.
    fn is_pointed_at(&self) -> bool {
        let matches = |selector| self.group.matches(selector).unwrap_or(false);
        matches(":hover") && browser::can_hover() || matches(":focus-within:has(:focus-visible)")
    }

    /// The slide from the columns that are drawn to the new ones. Columns jump if none of them stays in sight, or
    /// if they move again before a slide could end.
    fn slide_to(&mut self, new: &Geometry) -> Option<Slide> {
        let first = new.table.tail;
        if first <= self.table.tail || new.grid != self.grid {
            return None;
        }
        let now = browser_now();
        let has_rested = now - std::mem::replace(&mut self.last_slide, now) >= motion::DURATION_MILLIS;
        let old = Geometry {
            grid: self.grid,
            table: &self.table,
        };
        let from = old.column(first).filter(|column| !column.is_folded())?;
        let distance = old.span(from).0 - new.span(new.column(first)?).0;
        (has_rested && distance > 0.0).then_some(Slide {
            distance,
            edge: new.grid.cells().right,
        })
    }

    fn draw(&mut self, (cluster, table): (&Cluster, &Table), grid: Grid, notes: &[Note], is_animated: bool) {
        let geometry = Geometry { grid, table };
        let slide = self.slide_to(&geometry).filter(|_| is_animated);
        let order = |table: &Table| -> Vec<_> {
            let geometry = Geometry { grid, table };
            table
                .rows
                .iter()
                .map(|row| (row.head.node, row.head.island, geometry.has_two_lines(row)))
                .collect()
        };
        let has_other_colours = hues::separate(&table.neighbouring_terms());
        let moved = (table.shows_progress(), table.disks) != (self.table.shows_progress(), self.table.disks)
            || (&table.hidden, table.progress_signs) != (&self.table.hidden, self.table.progress_signs)
            || (&table.answers, table.followed) != (&self.table.answers, self.table.followed)
            || grid != self.grid
            || (&table.columns, table.is_roomy, table.numbers_all)
                != (&self.table.columns, self.table.is_roomy, self.table.numbers_all)
            || order(table) != order(&self.table);
        let change = match (has_other_colours, moved) {
            _ if grid.is_large != self.grid.is_large => Change::Size,
            (true, _) => Change::Colours,
            (false, true) => Change::Positions,
            (false, false) => Change::Cells,
        };
        if moved || (&table.named, &table.of_step) != (&self.table.named, &self.table.of_step) {
            clear(&self.headings);
            let columns = headings::draw(&self.headings, &geometry);
            if let Some(slide) = slide {
                slide.shift(&columns);
            }
        }
        if moved {
            set_rect(&self.backdrop, grid.rows_area(), 0.0);
            clear(&self.elections);
            answers::elections(&self.elections, &geometry);
            answers::publish(&self.group, table);
        }
        let is_gone = |node: &NodeId| table.rows.iter().all(|row| row.head.node != *node);
        for shapes in self.rows.extract_if(|node, _| is_gone(node)) {
            shapes.group.remove();
        }
        for row in &table.rows {
            let node = row.head.node;
            let shapes = self
                .rows
                .get_or_insert_with(node, || RowSvg::new(&self.row_layer, node));
            shapes.paint((cluster, row), &geometry, change, is_animated);
            if let Some(slide) = slide {
                shapes.slide(slide);
            }
        }
        clear(&self.remarks);
        remarks::remarks(&self.remarks, &geometry, notes);
        self.tip.update(grid);
    }

    /// Marks the selected cell, and keeps one cell reachable with the Tab key.
    fn mark(&mut self, selected: Option<(NodeId, u64)>) {
        let element = selected.and_then(|(node, index)| {
            let mut cells = self.rows.get(&node)?.cells();
            cells
                .find(|(_, cell)| cell.index == index)
                .map(|(element, _)| element.clone())
        });
        let find = |selector| self.row_layer.query_selector(selector).ok().flatten();
        let marked = find("[data-selected]");
        if marked != element {
            for (cell, is_selected) in [(marked, false), (element, true)] {
                let Some(cell) = cell else { continue };
                set_flag(&cell, "data-selected", is_selected);
                set(&cell, "aria-pressed", if is_selected { "true" } else { "false" });
            }
        }
        if self
            .tab_stop
            .as_ref()
            .is_none_or(|stop| !stop.is_connected() || stop.get_attribute("tabindex").as_deref() != Some("0"))
        {
            self.tab_stop = find("[tabindex='0']").or_else(|| self.cells().next().cloned());
            self.tab_stop.as_ref().inspect(|stop| set(stop, "tabindex", "0"));
        }
    }
}
