//! Takes over from web/first-picture.js, which has begun the opening while the program was loading.

use crate::browser::element;
use crate::features::request::{Reply, Request};
use raft_lab::Lab;
use raft_lab::command::Command;
use raft_sim::{Action, Instant, NodeId, letter};

const PICTURE: &str = "[data-starting]";

/// Must be called once the stage is drawn. The browser may show a frame before that.
pub fn remove() {
    element(PICTURE).inspect(web_sys::Element::remove);
}

/// If the picture has shown the run in the lab, continues at its time, and carries out the clicks on it.
pub fn take_over(lab: &mut Lab) -> Reply {
    let Some(picture) = element(PICTURE) else {
        return Reply::NOTHING;
    };
    let number = |name| picture.get_attribute(name)?.parse::<u64>().ok();
    let time = number("data-now").zip(number("data-elapsed"));
    let Some((now, elapsed_millis)) = time.filter(|_| lab.opening_progress().is_at_start) else {
        return Reply::NOTHING;
    };
    lab.continue_reading(Instant(now), elapsed_millis.saturating_mul(1_000));
    let is_pending = |name: String| {
        let found = picture.query_selector(&format!("[data-name='{name}'][data-pending]"));
        found.is_ok_and(|found| found.is_some())
    };
    let nodes = || (1..=lab.cluster().nodes()).map(NodeId);
    let stops = nodes()
        .filter(|node| is_pending(letter(*node).to_string()))
        .map(|node| Action::Stop { node });
    let links = nodes().flat_map(|a| nodes().map(move |b| (a, b)));
    let cuts = links.filter(|(a, b)| is_pending(format!("{}-{}", letter(*a), letter(*b))));
    let actions = Vec::from_iter(stops.chain(cuts.map(|(a, b)| Action::CutBoth { a, b })));
    match (actions.is_empty(), is_pending("next".to_owned())) {
        (false, _) => Request::Act(actions).into(),
        (true, true) => Request::Command(Command::Step).into(),
        (true, false) => Reply::NOTHING,
    }
}
