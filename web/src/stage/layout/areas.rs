//! Divides the stage between the network and the log board.

use crate::stage::board::grid::Grid;
use crate::stage::layout::Insets;
use crate::ui::geometry::{Rect, Size};

/// The board is next to the network if the free area is at least this wide, and this much wider than high.
const SIDE_BY_SIDE_MIN: (f64, f64) = (460.0, 1.3);
/// On a lower stage the board does not fit below the network, so this width is enough: a small phone, held sideways.
const LOW_STAGE: Size = Size::new(440.0, 340.0);
/// The height that five nodes need on a phone for a round ring. The board gives way to them, as long as its five rows
/// are easy to tap.
const ROUND_RING_HEIGHT: f64 = 250.0;
const TAPPABLE_BOARD_HEIGHT: f64 = 185.0;
/// The height that they need for their full labels. For that, it is enough if the rows can be read.
const LABELLED_RING_HEIGHT: f64 = 185.0;
const LOW_BOARD_HEIGHT: f64 = 145.0;
/// Free space between the board and its neighbours.
const MARGIN: f64 = 10.0;
/// The part of the width that the network has beside the board. app/frame.css has the same number.
const NETWORK_SHARE: f64 = 0.48;

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Areas {
    pub network: Rect,
    pub board: Rect,
    /// True if the network leaves room for the switch "keep writing".
    pub has_switch: bool,
    pub has_second_client: bool,
}

/// What the page puts on the stage, besides its [`Insets`].
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Frame {
    /// The height of what covers the foot of the board's column: the panel, or only its tabs.
    pub below_board: f64,
    /// True if the panel is open. The board is then above it, and the insets apply only to the network.
    pub has_panel: bool,
    /// True if the board has large cells for as long as they suffice.
    pub has_large_cells: bool,
    /// True if the switch "keep writing" is next to the client.
    pub has_switch: bool,
    /// True if the stage grows when the board appears, so that moving nodes must go on to their new places.
    pub grows: bool,
}

impl Areas {
    /// The height of a board above the side panel, if both together have `height`. It is `share` of that, as far
    /// as its `count` rows can use it and can be read.
    pub fn board_height(count: usize, height: f64, share: f64) -> f64 {
        let min_height = Grid::height_for(count).min(height * 0.6);
        (height * share)
            .min(Grid::height_max(count) + MARGIN)
            .max(min_height)
    }

    /// Moves the network to the middle, for a lesson that hides the board.
    pub fn without_board(self, size: Size, frame: Frame) -> Self {
        let Self { network, board, .. } = self;
        let foot = board.bottom + frame.below_board;
        let margin = (size.width - network.width()) / 2.0;
        // In all the height of a phone, the ring would become an oval.
        let spare = (foot - network.top - size.width * 1.05).max(0.0) / 2.0;
        let (top, bottom) = if margin > 0.0 {
            (network.top, network.bottom)
        } else {
            (network.top + spare, foot - spare)
        };
        Self {
            network: Rect::new(margin, top, size.width - margin, bottom),
            ..self
        }
    }

    pub fn new(count: usize, size: Size, insets: Insets, frame: Frame) -> Self {
        let has_switch = frame.has_switch;
        let free = Rect::new(
            0.0,
            insets.top,
            size.width,
            (size.height - insets.bottom).max(insets.top),
        );
        let split = size.width * NETWORK_SHARE;
        if frame.has_panel {
            let bottom = size.height - frame.below_board - MARGIN / 2.0;
            return Self {
                network: Rect { right: split, ..free },
                board: Rect::new(split + 1.8 * MARGIN, 0.0, size.width - MARGIN, bottom),
                has_switch,
                has_second_client: false,
            };
        }
        let board_bottom = (free.bottom - frame.below_board).max(free.top);
        let is_low = size.width >= LOW_STAGE.width && size.height < LOW_STAGE.height;
        if (is_low || size.width >= SIDE_BY_SIDE_MIN.0) && size.width >= free.height() * SIDE_BY_SIDE_MIN.1 {
            let edge = (size.width * 0.025).max(MARGIN);
            return Self {
                network: Rect { right: split, ..free },
                board: Rect::new(split + MARGIN, free.top, size.width - edge, board_bottom),
                has_switch,
                has_second_client: false,
            };
        }
        // A ring of three needs less height.
        let share = if count <= 3 { 0.45 } else { 0.38 };
        let wanted = Grid::height_for(count).max(free.height() * share);
        let mut board = wanted.min(free.height() * 0.5);
        if count <= 5 {
            board = board.min((free.height() - ROUND_RING_HEIGHT).max(TAPPABLE_BOARD_HEIGHT));
        }
        let spare = free.height() - LABELLED_RING_HEIGHT;
        if count <= 5 && spare >= LOW_BOARD_HEIGHT {
            board = board.min(spare);
        }
        let split = free.bottom - board;
        Self {
            network: Rect {
                bottom: split,
                ..free
            },
            board: Rect::new(MARGIN, split, size.width - MARGIN, board_bottom.max(split)),
            has_switch,
            has_second_client: false,
        }
    }
}
