//! Texts about members, snapshots and disabled commands that the stage shows.

use crate::i18n::Text;
use raft_sim::say;

pub const OLD: Text = Text::new("old", "alt");
pub const NEW: Text = Text::new("new", "neu");
pub const LEARNER: Text = Text::new("learner", "lernt");
pub const OUTSIDE: Text = Text::new("not a member", "kein Mitglied");
pub const SUSPENDED: Text = Text::new("suspended", "setzt aus");
pub const HALTED: Text = Text::new("halted", "außer Betrieb");

pub fn joint_entry(entry: Option<u64>, compact: bool) -> String {
    match entry {
        Some(entry) if compact => say!("entry {entry}", "Eintrag {entry}"),
        Some(entry) => say!("entry {entry} confirmed", "Eintrag {entry} bestätigt"),
        None if compact => say!("both decide", "beide"),
        None => say!("both must agree", "beide entscheiden"),
    }
}

pub fn quorum_has(name: &str, have: usize, of: usize, enough: bool, compact: bool) -> String {
    let sign = if enough { " \u{2713}" } else { "" };
    if compact {
        format!("{name} {have}/{of}{sign}")
    } else {
        say!("{name}: {have} of {of}{sign}", "{name}: {have} von {of}{sign}")
    }
}

pub fn quorum_of(name: &str, of: usize) -> String {
    say!("{name}: {of}", "{name}: {of}")
}

pub fn hands_over(to: impl std::fmt::Display) -> String {
    say!("transfer to {to}", "übergibt an {to}")
}

pub fn receiving_snapshot(percent: u8) -> String {
    say!("snapshot {percent}%", "Snapshot {percent} %")
}
