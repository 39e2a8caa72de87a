//! Plays a run from one panel of its strip to the next.

use crate::modes::play_paced;
use crate::parts::Parts;
use crate::playback::Frame;
use crate::playback::pace::NoScript;
use raft_narration::strip::Panel;
use raft_sim::{Cluster, Observed};

pub(super) fn is_at(panel: &Panel, cluster: &Cluster) -> bool {
    cluster.now() == panel.at
        && cluster
            .journal()
            .last()
            .is_some_and(|last| last.id == panel.event)
}

pub(super) fn play_to_next(panels: &[Panel], parts: &mut Parts, frame: Frame) {
    let played = parts.history.cluster().journal().end();
    let next = panels.iter().find(|panel| panel.event >= played);
    if next.is_none_or(|panel| panel.at > parts.history.now()) {
        play_paced(parts, &mut NoScript, frame, next.map(|panel| panel.at));
    }
    // A fault often follows in the same instant, and belongs to the next panel.
    if let Some(panel) = next.filter(|panel| panel.at <= parts.history.now()) {
        parts.history.run_mut().seek_event(panel.event);
        parts.playback.play(false);
    }
}
