//! What a visit needs from the browser. The tests have a browser of their own.

use raft_sim::Recording;

pub trait Host {
    /// Reads from the storage that outlasts the visit. It may be unavailable, and its content may be damaged.
    fn read(&self, key: &str) -> Option<String>;
    /// Stores a value; `None` removes it. Returns `true` on success.
    fn write(&self, key: &str, value: Option<&str>) -> bool;
    /// Returns all keys of that storage, also those of other pages.
    fn keys(&self) -> Vec<String>;
    /// Reads from the storage that ends with this tab.
    fn read_of_tab(&self, key: &str) -> Option<String>;
    /// If the value cannot be stored, the key has none afterwards.
    fn write_of_tab(&self, key: &str, value: &str);
    /// Returns `true` if no earlier visit has stored anything.
    fn is_first_visit(&self) -> bool;

    /// Returns `true` if the page was loaded by a reload, or by Back or Forward.
    fn is_return(&self) -> bool;
    /// Returns `true` if the page is in a frame, whose history is also that of the page around it.
    fn is_in_frame(&self) -> bool {
        false
    }
    /// Returns the query of the address, with its question mark.
    fn query(&self) -> String;
    /// Leaves the query out of the address from now on.
    fn drop_query(&self);
    /// Returns the current entry of the browser's history: its fragment without the `#`, and its state.
    fn entry(&self) -> (String, Option<String>);
    /// Adds an entry, or replaces the current one. Returns `false` if the browser has refused.
    fn write_entry(&self, fragment: &str, state: &str, is_new: bool) -> bool;
    /// Goes back by one entry. The browser reports the arrival later.
    fn go_back(&self);

    fn unix_millis(&self) -> u64;
    fn new_seed(&self) -> Option<u64>;
    /// Has [`super::Visit::wake`] called after this time.
    fn set_timer(&self, millis: i32, timer: Timer);
    /// Has [`super::Visit::take_file`] called with the result.
    fn fetch(&self, file: File);
    /// Keeps the recording that the error page offers after a crash.
    fn keep_for_crash(&self, recording: Option<Recording>);
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Timer {
    Save,
    /// The restored run has not crashed the page.
    RestoreSucceeded,
    /// Replay the next part of the recording that is being loaded.
    LoadMore,
    /// Write the entry that had to wait.
    Entry,
}

/// What the page loads on demand.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum File {
    Chapters,
    Cards,
}
