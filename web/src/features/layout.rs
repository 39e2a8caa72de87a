//! Which parts of the page are open, and what the size of the window means for them.

use crate::browser;
pub use raft_lab::visit::layout::{FullPage, Layout, Overlay, Panel, StripOf};

/// Windows narrower than this, in pixels, get the phone layout.
const COMPACT_BELOW_WIDTH: f64 = 760.0;
/// Windows with less than this width and this height, in pixels, also get the phone layout, because they are
/// probably phones in landscape orientation.
const COMPACT_LANDSCAPE_BELOW_SIZE: (f64, f64) = (960.0, 480.0);

/// Returns `true` if the window gets the phone layout.
pub fn is_compact() -> bool {
    let (width, height) = (browser::window_width(), browser::window_height());
    // Beside the board, the ring of an upright tablet would have half the size.
    let is_upright = height >= 1.3 * width;
    width < COMPACT_BELOW_WIDTH
        || (width < COMPACT_LANDSCAPE_BELOW_SIZE.0 && (is_upright || height < COMPACT_LANDSCAPE_BELOW_SIZE.1))
}

/// Returns `true` if the header has room for the links to the sections, as on an upright tablet.
pub fn has_wide_header() -> bool {
    browser::window_width() >= COMPACT_BELOW_WIDTH
        && (!is_compact() || browser::window_height() >= COMPACT_LANDSCAPE_BELOW_SIZE.1)
}

/// Returns `true` if the bar has room for all actions of the lab. app/bar.css has the same numbers.
pub fn has_wide_bar() -> bool {
    !is_compact() && browser::matches("(width >= 960px), (height >= 700px)")
}

/// Returns the scale of the controls, which are larger in a large window. app/large.css has the same numbers.
pub fn zoom() -> f64 {
    match (browser::window_width(), browser::window_height()) {
        (2_200.0.., 1_200.0..) => 1.6,
        (1_600.0.., 860.0..) => 1.25,
        _ => 1.0,
    }
}
