//! Random runs for tests. A seed determines the settings, the actions and their times. The same seed gives
//! the same run, natively and in a browser.
//!
//! ```
//! let run = raft_sim::generate::run(7);
//! assert_eq!(run.cluster().violations().count(), 0);
//! assert_eq!(run.recording(), raft_sim::generate::recording(7));
//! ```

mod all_features;

pub use all_features::{varied, varied_recording};

use crate::{Action, DiskSettings, LinkSettings, Observed, Recording, Run, Settings};
use raft::random::{mix, within};
use raft::{Instant, Micros, NodeId};

/// A sequence of random numbers from one seed.
#[derive(Clone, Debug)]
pub(crate) struct Rng {
    seed: u64,
    count: u64,
}

impl Rng {
    pub(crate) const fn new(seed: u64) -> Self {
        Self { seed, count: 0 }
    }

    pub(crate) fn up_to(&mut self, max: u64) -> u64 {
        self.count += 1;
        within(mix(self.seed, self.count), 0, max)
    }

    pub(crate) fn one_in(&mut self, times: u64) -> bool {
        self.up_to(times - 1) == 0
    }

    pub(crate) fn up_to_u32(&mut self, max: u32) -> u32 {
        u32::try_from(self.up_to(u64::from(max))).unwrap_or(max)
    }

    fn node(&mut self, nodes: u32) -> NodeId {
        NodeId(self.up_to_u32(nodes - 1) + 1)
    }

    fn link_settings(&mut self) -> LinkSettings {
        let latency = self.up_to(40_000);
        LinkSettings {
            latency: Micros(latency),
            jitter: Micros(self.up_to(latency)),
            loss_per_million: self.up_to_u32(150_000),
            duplicate_per_million: self.up_to_u32(100_000),
        }
    }

    fn settings(&mut self) -> Settings {
        let flush = self.up_to(10_000);
        let mut settings = Settings {
            nodes: self.up_to_u32(6) + 1,
            pre_vote: !self.one_in(3),
            check_quorum: !self.one_in(3),
            link: self.link_settings(),
            disk: DiskSettings {
                flush: Micros(flush),
                jitter: Micros(self.up_to(flush)),
            },
            all_stopped_at_start: self.one_in(8),
            ..Settings::default()
        };
        settings.client.latency = Micros(self.up_to(30_000));
        settings.client.sessions = self.one_in(2);
        settings.client.retry_after = (!self.one_in(4)).then(|| Micros(100_000 + self.up_to(900_000)));
        settings
    }

    fn action(&mut self, run: &Run) -> Action {
        let nodes = run.cluster().settings().nodes;
        let (node, other) = (self.node(nodes), self.node(nodes));
        let leader = run.cluster().leader().filter(|_| self.one_in(2)).unwrap_or(node);
        match self.up_to(19) {
            0 => Action::Stop { node: leader },
            1..=3 => Action::Restart { node },
            4 => Action::Pause { node: leader },
            5 | 6 => Action::Resume { node },
            7 => Action::TimeOut { node },
            8 => Action::Cut {
                from: leader,
                to: other,
            },
            9 => Action::CutBoth { a: node, b: other },
            10 => Action::Partition {
                groups: vec![vec![leader, other]],
            },
            11 | 12 => Action::MendAll,
            13 => Action::SetAllLinks {
                settings: self.link_settings(),
            },
            14 => {
                let flush = self.up_to(30_000);
                let settings = DiskSettings {
                    flush: Micros(flush),
                    jitter: Micros(self.up_to(flush)),
                };
                Action::SetDisk { node, settings }
            }
            15 | 16 => {
                let messages = run.cluster().messages().count() as u64;
                let position = usize::try_from(self.up_to(messages)).ok();
                match position.and_then(|position| run.cluster().messages().nth(position)) {
                    Some(message) => match self.up_to(2) {
                        0 => Action::DropMessage { name: message.name },
                        1 => Action::DeliverMessage { name: message.name },
                        _ => Action::DuplicateMessage { name: message.name },
                    },
                    None => Action::MendAll,
                }
            }
            _ => Action::Submit {
                node,
                command: format!("add {}", self.up_to(9)),
            },
        }
    }
}

/// Continues the run until a node is writing to its disk, and returns this node. Writes are short, so a
/// random time is rarely during a write. Returns `None` if no node writes within 200 events.
fn writing_node(run: &mut Run) -> Option<NodeId> {
    for _ in 0..200 {
        let writes = |node: &NodeId| {
            run.cluster()
                .node(*node)
                .is_some_and(|view| view.status.write_issued > view.status.write_persisted)
        };
        if let Some(node) = run.cluster().settings().node_ids().find(writes) {
            return Some(node);
        }
        if !run.step_event() {
            return None;
        }
    }
    None
}

fn crash_in_a_write(run: &mut Run) {
    if let Some(node) = writing_node(run) {
        let _ = run.act(Action::Stop { node });
    }
}

/// Pauses a node and its disk during a write, then resumes it. In half of the cases, the node then crashes
/// and restarts.
fn pause_in_a_write(run: &mut Run, rng: &mut Rng) {
    let Some(node) = writing_node(run) else {
        return;
    };
    let _ = run.act(Action::Pause { node });
    run.advance_to(Instant(run.position().at.0 + rng.up_to(60_000)));
    let _ = run.act(Action::Resume { node });
    if rng.one_in(2) {
        let _ = run.act(Action::Stop { node });
        let _ = run.act(Action::Restart { node });
    }
}

/// Cuts off the leader and sends it a command that no other node receives. Then restores all links.
fn isolate_the_leader(run: &mut Run) {
    let Some(leader) = run.cluster().leader() else {
        return;
    };
    let _ = run.act(Action::Partition {
        groups: vec![vec![leader]],
    });
    let _ = run.act(Action::Submit {
        node: leader,
        command: "add 100".into(),
    });
    run.advance_to(Instant(run.position().at.0 + 900_000));
    let _ = run.act(Action::MendAll);
    run.advance_to(Instant(run.position().at.0 + 300_000));
}

/// Returns the random run with this number. It lasts a few simulated seconds and has dozens of actions.
///
/// # Panics
/// Never, because the drawn settings are valid.
#[must_use]
pub fn run(number: u64) -> Run {
    let mut rng = Rng::new(number);
    let settings = rng.settings();
    let mut run = Run::new(settings, mix(number, 1)).expect("drawn settings are within their ranges");
    for _ in 0..10 + rng.up_to(40) {
        if rng.one_in(3) {
            // Advance by events, not by time, so that the next action may come between two events of the same
            // instant.
            for _ in 0..rng.up_to(30) {
                run.step_event();
            }
        } else {
            run.advance_to(Instant(run.position().at.0 + rng.up_to(200_000)));
        }
        match rng.up_to(7) {
            0 => crash_in_a_write(&mut run),
            1 => isolate_the_leader(&mut run),
            2 => pause_in_a_write(&mut run, &mut rng),
            _ => {}
        }
        let action = rng.action(&run);
        // The random action may be impossible at this moment. Then the run refuses it and stays unchanged.
        let _ = run.act(action);
    }
    run.advance_to(Instant(run.position().at.0 + 500_000));
    run
}

/// Returns the recording of the [`run`] with this number.
#[must_use]
pub fn recording(number: u64) -> Recording {
    run(number).recording()
}

/// Number of recordings whose fingerprints are stored in the tests. [`reference_recording`] returns them,
/// numbered from 0.
pub const KEPT: u64 = 1_000;

/// Returns a recording whose fingerprint is stored. The first hundred come from [`recording`], the others
/// from [`varied_recording`].
#[must_use]
pub fn reference_recording(number: u64) -> Recording {
    if number < 100 {
        recording(number)
    } else {
        varied_recording(number)
    }
}
