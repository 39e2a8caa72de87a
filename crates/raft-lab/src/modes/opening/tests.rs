//! Tests of the opening, played frame by frame as the page does.

mod audience;
mod clicks;
mod early_click;
mod free_visits;
mod links;
mod one_fault;
mod pace;
mod place;
mod quiet_lab;
mod reader;
mod script;
pub(crate) mod visit;
mod watcher;
mod whole_visits;

use crate::Lab;
use crate::modes::opening::next_write;
use crate::modes::opening::progress::{Invitation, Stage};
use crate::playback::clock::Speed;
use crate::saved::SavedRun;
use raft_narration::topology::running::runs;
use raft_sim::{Action, Instant, Micros, NodeId, Observed, Role, Run};

const FRAME_MICROS: u64 = 100_000;
const NODES: [NodeId; 5] = [NodeId(1), NodeId(2), NodeId(3), NodeId(4), NodeId(5)];

fn first_visit(speed: Speed) -> Lab {
    let mut lab = Lab::with_default_run(speed);
    lab.change(|parts, modes| {
        modes.opening.begin(true);
        parts.history.skip_initial_wait();
    });
    lab
}

fn reloaded(lab: &Lab) -> Lab {
    let saved = SavedRun::read(&lab.to_saved(0, "").unwrap()).unwrap();
    let mut run = Run::open(saved.recording().unwrap()).unwrap();
    run.seek_event(saved.event.unwrap());
    let mut lab = Lab::with_default_run(Speed::AUTO);
    lab.restore(saved, run, false);
    lab
}

fn invitation(lab: &Lab) -> Option<Invitation> {
    lab.opening_progress().invitation
}

fn has_ended(lab: &Lab) -> bool {
    lab.opening_progress().has_ended
}

fn text(lab: &Lab) -> String {
    let caption = lab.caption();
    format!("{} {}", caption.says, caption.why)
}

fn frame(lab: &mut Lab) {
    lab.frame(FRAME_MICROS);
}

/// Returns the seconds that it takes on the screen.
fn play_until(lab: &mut Lab, done: impl Fn(&Lab) -> bool) -> f64 {
    for frames in 0..3_000 {
        if done(lab) {
            return f64::from(frames) / 10.0;
        }
        frame(lab);
    }
    panic!("waited in vain: {:?}", lab.caption());
}

fn press_right(lab: &mut Lab) {
    if lab.is_in_opening() {
        lab.next_sentence();
    } else {
        lab.step();
    }
}

fn links() -> Vec<(NodeId, NodeId)> {
    let pairs = NODES.into_iter().flat_map(|a| NODES.map(|b| (a, b)));
    pairs.filter(|(a, b)| a < b).collect()
}

/// Five nodes, ten links and the client.
const TARGETS: u64 = 16;
const CLIENT: u64 = 15;

fn click(lab: &mut Lab, target: u64) {
    let target = usize::try_from(target).unwrap();
    match (NODES.get(target), links().get(target.wrapping_sub(NODES.len()))) {
        (Some(&node), _) if runs(lab.cluster(), node) => assert!(lab.act(Action::Stop { node })),
        (Some(&node), _) => assert!(lab.act(Action::Restart { node })),
        (_, Some(&(a, b))) => lab.toggle_link(a, b),
        _ => assert!(lab.act(next_write(lab.run()))),
    }
}
