//! The recent runs: whole labs in the browser's storage.
//!
//! Each has a key of its own, so that tabs which save at the same time do not undo each other's writes. A lab is *spare*
//! if none of the user's words would go with it. Only spare labs are dropped, for their number or to make room.

pub(super) mod upgrade;

use crate::saved::SavedRun;
use crate::visit::host::Host;
use raft_narration::conditions::variant::without_choice;
use raft_narration::format::shortened;
use raft_sim::Action;

/// With the start time of a lab: the time at which it was saved, a space, and its text.
const KEY_PREFIX: &str = "raftarium.recent.";
const SPARE_LABS_MAX: usize = 10;
const HEADING_CHARS_MAX: usize = 60;

/// What the list shows of a lab. The numbers are those of its current branch.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Recent {
    /// When the run was started or opened, in milliseconds since 1970.
    pub started_at: u64,
    /// Some of the user's words, unless the lab is spare.
    pub heading: Option<String>,
    /// `true` if the lab opens on a branch without these words.
    pub is_heading_in_other_branch: bool,
    /// If several rows have the same heading: the number of this one, by start time, and how many there are.
    pub version: Option<(usize, usize)>,
    pub seed: u64,
    /// Initial number of nodes.
    pub nodes: u32,
    pub actions: usize,
    pub is_figure_2_only: bool,
}

impl Recent {
    pub(crate) fn of(lab: &SavedRun, is_spare: bool) -> Self {
        let recording = &lab.in_sight().recording;
        let heading = lab.heading().filter(|_| !is_spare);
        Self {
            started_at: lab.started_at,
            heading: heading.map(|heading| shortened(heading, HEADING_CHARS_MAX)),
            is_heading_in_other_branch: !is_spare && lab.is_heading_in_other_branch(),
            version: None,
            seed: recording.seed,
            nodes: recording.settings.nodes,
            actions: without_choice(&recording.actions).count(),
            is_figure_2_only: (recording.actions.iter()).any(|done| done.action == Action::Figure2Only),
        }
    }

    fn version_among(&self, list: &[Self]) -> Option<(usize, usize)> {
        let alike = list.iter().filter(|other| {
            other.heading == self.heading
                && other.is_heading_in_other_branch == self.is_heading_in_other_branch
        });
        let count = alike.clone().count();
        let number = alike.filter(|other| other.started_at <= self.started_at).count();
        (self.heading.is_some() && count > 1).then_some((number, count))
    }
}

fn key(started_at: u64) -> String {
    format!("{KEY_PREFIX}{started_at}")
}

/// Returns the lab, and the time at which it was saved.
fn read(started_at: u64, host: &dyn Host) -> Option<(SavedRun, u64)> {
    let value = host.read(&key(started_at))?;
    let (saved_at, text) = value.split_once(' ')?;
    let lab = SavedRun::read(text).filter(|lab| lab.started_at == started_at)?;
    Some((lab, saved_at.parse().ok()?))
}

pub(super) fn get(started_at: u64, host: &dyn Host) -> Option<SavedRun> {
    read(started_at, host).map(|(lab, _)| lab)
}

/// Returns all labs that can be read, the one that was saved last first.
fn all(host: &dyn Host) -> Vec<SavedRun> {
    let read_key = |key: &String| read(key.strip_prefix(KEY_PREFIX)?.parse().ok()?, host);
    let mut labs: Vec<_> = host.keys().iter().filter_map(read_key).collect();
    labs.sort_by_cached_key(|(lab, _)| u64::MAX - lab.started_at);
    labs.sort_by_cached_key(|(_, saved_at)| u64::MAX - saved_at);
    labs.into_iter().map(|(lab, _)| lab).collect()
}

/// Of labs that stand for each other, the latest is not spare.
fn is_spare(labs: &[SavedRun], position: usize) -> bool {
    let lab = &labs[position];
    let replaces =
        |(at, other): (usize, &SavedRun)| other.stands_for(lab) && (at < position || !lab.stands_for(other));
    !lab.has_words() || labs.iter().enumerate().any(replaces)
}

/// Returns the positions of the spare labs.
fn spare(labs: &[SavedRun]) -> Vec<usize> {
    (0..labs.len()).filter(|at| is_spare(labs, *at)).collect()
}

/// Returns the labs with a heading first, and otherwise the latest.
pub(super) fn list(host: &dyn Host) -> Vec<Recent> {
    // Tabs that save at the same time do not see each other's new labs, and leave too many.
    let labs = trim_to(SPARE_LABS_MAX, host);
    let mut list: Vec<_> = (labs.iter().enumerate())
        .map(|(at, lab)| Recent::of(lab, is_spare(&labs, at)))
        .collect();
    list.sort_by_cached_key(|run| u64::from(run.heading.is_none()));
    let with_version = |run: &Recent| Recent {
        version: run.version_among(&list),
        ..run.clone()
    };
    list.iter().map(with_version).collect()
}

/// Returns the first start time from this one on that no lab has.
pub(super) fn unused(mut started_at: u64, host: &dyn Host) -> u64 {
    while host.read(&key(started_at)).is_some() {
        started_at = started_at.wrapping_add(1);
    }
    started_at
}

/// Stores the text of a lab. Returns `false` if it does not fit, even in place of all spare labs, which then stay.
pub(super) fn put(started_at: u64, saved_at: u64, text: &str, host: &dyn Host) -> bool {
    let value = format!("{saved_at} {text}");
    let write = || host.write(&key(started_at), Some(&value));
    if write() {
        return true;
    }
    let mut labs = all(host);
    let mut dropped = Vec::new();
    while let Some(oldest) = spare(&labs)
        .into_iter()
        .rfind(|at| labs[*at].started_at != started_at)
    {
        let key = key(labs.remove(oldest).started_at);
        let value = host.read(&key);
        host.write(&key, None);
        if write() {
            return true;
        }
        dropped.push((key, value));
    }
    for (key, value) in dropped {
        host.write(&key, value.as_deref());
    }
    false
}

/// Drops the oldest spare labs beyond the limit.
pub(super) fn trim(host: &dyn Host) {
    trim_to(SPARE_LABS_MAX, host);
}

/// Returns the labs that are left.
fn trim_to(spare_labs: usize, host: &dyn Host) -> Vec<SavedRun> {
    let mut labs = all(host);
    while let Some(&oldest) = spare(&labs).iter().skip(spare_labs).next_back() {
        host.write(&key(labs.remove(oldest).started_at), None);
    }
    labs
}

/// Removes the lab with this start time, or all spare ones.
pub(super) fn remove(started_at: Option<u64>, host: &dyn Host) {
    match started_at {
        Some(started_at) => _ = host.write(&key(started_at), None),
        None => _ = trim_to(0, host),
    }
}
