//! Draws one row of the log board: the node's letter, its snapshot, its entries and its state.

use crate::stage::badge::badge;
use crate::stage::board::Geometry;
use crate::stage::board::cell::{Cell, Content, Status};
use crate::stage::board::columns::Kind;
use crate::stage::board::grid::Grid;
use crate::stage::board::motion::{self, Slide};
use crate::stage::board::progress;
use crate::stage::board::signs::{self, CellSvg};
use crate::stage::board::table::{Row, RowHeader};
use crate::stage::layout::count_as_f64;
use crate::stage::scene::hue;
use crate::stage::svg::{
    LastDrawn, add, add_rect, add_text, clear, set, set_flag, set_line, set_number, visible_label,
};
use crate::stage::texts;
use crate::ui::geometry::{Point, Rect};
use crate::ui::widgets::focus;
use raft_sim::{Cluster, NodeId, SortedMap, letter};
use web_sys::Element;

/// From this height, a row has room for two keys of its state.
const TWO_KEYS_MIN_HEIGHT: f64 = 31.0;

pub(super) struct RowSvg {
    pub(super) group: Element,
    backdrop: Element,
    /// The layers of what stays in place during a slide, and of what moves.
    fixed: Element,
    moving: Element,
    lag: Option<Element>,
    head: LastDrawn<(RowHeader, bool)>,
    /// The cells, by the first index of their column.
    cells: SortedMap<u64, DrawnCell>,
}

struct DrawnCell {
    shapes: CellSvg,
    cell: Cell,
    rect: Rect,
}

/// What has changed since the board was last drawn.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Change {
    Cells,
    Positions,
    Colours,
    /// Large cells have become small, or the other way round.
    Size,
}

impl RowSvg {
    pub(super) fn new(parent: &Element, node: NodeId) -> Self {
        let group = add(parent, "g", "log-row");
        set(&group, "data-log", &letter(node).to_string());
        set(&group, "role", "group");
        Self {
            backdrop: add(&group, "g", ""),
            fixed: add(&group, "g", ""),
            moving: add(&group, "g", ""),
            lag: None,
            group,
            head: LastDrawn::nothing(),
            cells: SortedMap::new(),
        }
    }

    pub(super) fn cells(&self) -> impl Iterator<Item = (&Element, &Cell)> {
        self.cells
            .values()
            .map(|drawn| (&drawn.shapes.group, &drawn.cell))
    }

    /// Draws what has changed.
    pub(super) fn paint(
        &mut self,
        (cluster, row): (&Cluster, &Row),
        geometry: &Geometry,
        change: Change,
        is_animated: bool,
    ) {
        let was_behind = self.head.last().and_then(|(head, _)| head.behind);
        let is_catching_up = is_animated && row.head.behind < was_behind;
        let has_other_head = self.head.changes_to((row.head.clone(), geometry.table.disks));
        if has_other_head || change >= Change::Positions {
            clear(&self.backdrop);
            set(&self.group, "aria-label", &texts::log_of(row.head.name));
            draw_head(&self.group, &self.backdrop, &row.head, geometry);
        }
        let mut old = std::mem::take(&mut self.cells);
        let mut arrivals = 0;
        for cell in &row.cells {
            let Some(column) = geometry.column(cell.index) else {
                continue;
            };
            let key = *column.indices.start();
            let mut drawn = old.remove(&key);
            if change >= Change::Positions || drawn.as_ref().is_none_or(|drawn| drawn.cell != *cell) {
                let rect = geometry.area_in(column, row.head.node, cell);
                let is_new = drawn.is_none();
                let drawn = drawn.get_or_insert_with(|| DrawnCell::new(&self.moving, cell, rect));
                if is_new && is_catching_up {
                    motion::fade_in(&drawn.shapes.group, arrivals);
                    arrivals += 1;
                }
                self.place(&drawn.shapes.group, geometry.table.slides(column));
                if is_animated && change == Change::Size {
                    motion::glide(&drawn.shapes.group, drawn.rect.centre(), rect.centre());
                }
                let is_redrawn = drawn.update(cell, rect, change >= Change::Colours);
                if is_new || is_redrawn || drawn.cell != *cell {
                    drawn.describe(cell, &cell.describe(cluster, row.head.node));
                }
            }
            if let Some(drawn) = drawn {
                self.cells.insert(key, drawn);
            }
        }
        old.values().for_each(|gone| gone.shapes.group.remove());
        self.draw_lag(row, geometry);
    }

    /// Puts a cell behind the previous one, because a screen reader reads them in that order.
    fn place(&self, cell: &Element, slides: bool) {
        let layer = if slides { &self.moving } else { &self.fixed };
        let is_in_layer = |element: &&Element| element.parent_element().as_ref() == Some(layer);
        let previous = self
            .cells
            .values()
            .next_back()
            .map(|drawn| &drawn.shapes.group)
            .filter(is_in_layer);
        let is_new = !cell.has_attribute("data-index");
        if !is_new && is_in_layer(&cell) {
            return;
        }
        let has_focus = cell.matches(":focus") == Ok(true);
        let _ = match previous {
            Some(previous) => previous.after_with_node_1(cell),
            None => layer.prepend_with_node_1(cell),
        };
        if has_focus {
            focus(cell);
        }
    }

    fn draw_lag(&mut self, row: &Row, geometry: &Geometry) {
        if let Some(old) = self.lag.take() {
            old.remove();
        }
        let Some(behind) = row.head.behind else { return };
        let last = row.cells.last().map_or(row.head.snapshot.0, |cell| cell.index);
        let room = Rect {
            left: geometry.right_edge(last) + 5.0,
            ..geometry.row(row.head.node)
        };
        let slides = geometry
            .column(last)
            .is_some_and(|column| geometry.table.slides(column));
        let layer = if slides { &self.moving } else { &self.fixed };
        self.lag = signs::lag(layer, room, geometry.grid.font, behind)
            .inspect(|label| set(label, "data-behind", &behind.to_string()));
    }

    pub(super) fn slide(&self, slide: Slide) {
        slide.shift(&self.moving);
    }
}

impl DrawnCell {
    fn new(parent: &Element, cell: &Cell, rect: Rect) -> Self {
        let shapes = CellSvg::new(parent);
        set(&shapes.group, "role", "button");
        set(&shapes.group, "tabindex", "-1");
        shapes.draw(cell, rect);
        Self {
            shapes,
            cell: cell.clone(),
            rect,
        }
    }

    /// Moves the cell if that is enough, as for most cells when the logs grow. Returns true if it was drawn again.
    fn update(&mut self, cell: &Cell, rect: Rect, has_other_colour: bool) -> bool {
        let look = |cell: &Cell| {
            (
                cell.term,
                cell.kind,
                cell.serial,
                cell.spells_term,
                cell.status == Status::Lost,
                cell.mark,
            )
        };
        let is_fold = matches!(cell.content, Content::Fold(_));
        let is_plain_tile = cell.kind == Kind::Tile && cell.status != Status::Lost && cell.mark.is_none();
        let is_same_size = (rect.top, rect.bottom) == (self.rect.top, self.rect.bottom)
            && (rect.width() - self.rect.width()).abs() < 0.01;
        let is_redrawn = has_other_colour
            || !is_same_size
            || look(cell) != look(&self.cell)
            || cell.text != self.cell.text
            || is_fold && cell.content != self.cell.content
            || rect.left != self.rect.left && !is_plain_tile;
        if is_redrawn {
            self.shapes.draw(cell, rect);
        } else if rect.left != self.rect.left {
            self.shapes.move_tile(rect);
        }
        self.rect = rect;
        is_redrawn
    }

    fn describe(&mut self, cell: &Cell, description: &str) {
        let group = &self.shapes.group;
        self.shapes.set_status(cell);
        set(group, "data-index", &cell.index.to_string());
        set(group, "data-tip", description);
        let label = visible_label(group);
        let separator = if label.is_empty() { "" } else { ". " };
        set(group, "aria-label", &format!("{label}{separator}{description}"));
        self.cell = cell.clone();
    }
}

/// Draws everything but the cells into `backdrop`, which is the first child of the row's `group`.
pub(super) fn draw_head(group: &Element, backdrop: &Element, head: &RowHeader, geometry: &Geometry) {
    let (grid, band) = (&geometry.grid, geometry.row(head.node));
    let middle = band.centre().y;
    set(backdrop, "data-hue", &hue(head.term).to_string());
    set_flag(group, "data-stopped", head.stopped);
    set_flag(group, "data-leads", head.leads);
    set_flag(group, "data-you", head.is_you);
    set_flag(group, "data-told", head.is_told);
    let whole = Rect::new(grid.area.left, band.top, grid.area.right, band.bottom);
    add_rect(backdrop, "row-light", whole.grown(2.0), 8.0);
    if head.stopped {
        add_rect(backdrop, "row-hatch", band.grown(1.5), 6.0);
    }
    let labels = grid.left - grid.label;
    let radius = (band.height() / 2.0)
        .min((labels - grid.area.left) / 2.0 - 4.0)
        .max(1.0);
    let x = f64::midpoint(grid.area.left, labels) - 2.0;
    let disc = add(backdrop, "circle", "row-disc");
    for (name, value) in [("cx", x), ("cy", middle), ("r", radius)] {
        set_number(&disc, name, value);
    }
    let (name, share) = badge(head.name);
    let size = (radius * 1.5).min(14.0) * share;
    add_text(
        backdrop,
        "row-name",
        Point::new(x, middle + size * 0.36),
        size,
        &name,
    );
    if let Some(label) = head.label.as_ref().filter(|_| grid.label > 0.0) {
        let size = (grid.font.min(band.height()), grid.label - 3.0);
        signs::add_fitted_text(
            backdrop,
            "row-label",
            Point::new(labels - 1.0, middle),
            size,
            label,
        );
    }
    if let Some((first, last)) = head.changed
        && let Some(column) = geometry.column(first.0)
    {
        let cells = Rect {
            left: geometry.span(column).0,
            right: geometry.right_edge(last.0),
            ..band
        };
        add_rect(backdrop, "changed", cells, 5.0);
    }
    draw_storage(backdrop, head, geometry, band);
    if grid.has_side() {
        draw_state(backdrop, head, grid, band);
    }
    progress::draw(backdrop, head, geometry);
    for cell in &head.replaced {
        if let Some(rect) = geometry.area(head.node, cell) {
            CellSvg::new(backdrop).draw(cell, rect);
        }
    }
}

/// Draws the keys that fit, and dots if there are more.
fn draw_state(backdrop: &Element, head: &RowHeader, grid: &Grid, band: Rect) {
    let room = 1 + usize::from(grid.is_large || band.height() >= TWO_KEYS_MIN_HEIGHT);
    let (mut lines, has_more) = head.state.lines(room);
    if grid.is_large && lines.len() > 1 {
        lines = vec![lines.join(" ")];
    }
    let shown = lines.len();
    let line_height = (grid.font * 1.25).min(band.height() / if shown == 2 { 2.0 } else { 1.0 });
    let first = band.centre().y - if shown == 2 { line_height / 2.0 } else { 0.0 };
    let font = line_height / 1.25;
    let left = grid.side().left + 6.0;
    for (line, text) in lines.iter().enumerate() {
        let (y, mut right) = (first + line_height * count_as_f64(line), grid.area.right);
        if line + 1 == shown && has_more {
            let size = font * 0.8;
            // The dots reach into the margin of the board.
            let end = Point::new(right + 5.0, y + size * 0.36);
            add_text(backdrop, "row-more", end, size, "\u{2026}");
            right = end.x - size * 0.6 - 3.0;
        }
        signs::add_fitted_text(
            backdrop,
            "row-state",
            Point::new(left, y),
            (font, right - left),
            text,
        );
    }
}

/// Draws the snapshot and the disk.
fn draw_storage(backdrop: &Element, head: &RowHeader, geometry: &Geometry, band: Rect) {
    let (snapshot, compacted) = head.snapshot;
    let upto = |index| Rect {
        right: geometry.right_edge(index),
        ..band
    };
    if snapshot > 0 {
        let block = match geometry.start_of_fold(snapshot) {
            Some(right) => Rect { right, ..band },
            // Entries that are still in the log lie on top of the block.
            None => upto(snapshot).grown(if snapshot > compacted { 2.0 } else { 0.0 }),
        };
        let label = (compacted > 0 && !geometry.is_folded_with_next(compacted)).then(|| upto(compacted));
        signs::snapshot(backdrop, block, label, snapshot);
    }
    if geometry.table.disks {
        let y = band.bottom + 3.0;
        let end = geometry.right_edge(head.durable).max(band.left + 4.0);
        let line = add(backdrop, "line", "disk-line");
        set_line(&line, Point::new(band.left, y), Point::new(end, y));
        if head.confirmed > head.durable {
            let claimed = Point::new(geometry.right_edge(head.confirmed), y);
            set_line(
                &add(backdrop, "line", "disk-claim"),
                Point::new(end + 5.0, y),
                claimed,
            );
        }
    }
}
