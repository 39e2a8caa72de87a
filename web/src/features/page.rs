//! What every view may read.

use crate::features::layout::Layout;
use crate::features::request::Request;
use raft_lab::Lab;
use raft_lab::command::Facts;
use raft_lab::visit::route::Route;
use yew::{AttrValue, Callback};

/// Returns the `href` of a link to a route.
pub type AddressOf = Callback<Route, AttrValue>;

pub struct Page<'a> {
    pub lab: &'a Lab,
    pub layout: &'a Layout,
    /// Decides which commands are available.
    pub facts: Facts,
    /// `true` while most controls are hidden from a first-time visitor.
    pub newcomer: bool,
    /// `true` if the caption and the bar are those of the frame.
    pub is_framed: bool,
    /// `true` if this page is embedded in another one.
    pub embedded: bool,
    /// `true` if a card is open, and another one follows it.
    pub has_next_card: bool,
    pub address_of: AddressOf,
    pub send: Callback<Request>,
}

impl Page<'_> {
    /// Returns a callback that sends a request to the shell.
    pub fn on<T>(&self, request: impl Fn(T) -> Request + 'static) -> Callback<T> {
        self.send.reform(request)
    }

    /// Returns the callback that closes a dialog.
    pub fn onclose(&self) -> Callback<()> {
        self.on(|()| Request::CloseOverlay)
    }

    /// Returns the callback that closes a page which fills the window.
    pub fn onleave(&self) -> Callback<()> {
        self.on(|()| Request::ClosePage)
    }
}
