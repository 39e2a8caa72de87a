//! Routine writes: those that the client sends by itself, so that every fault has a visible cost.
//!
//! Each write goes to the node that answered last. Its timeout is `client.retry_after`, or 200 ms without one, and at
//! least two round trips. In a slow cluster it grows to twice the time of the previous write, by a factor of ten at most.
//!
//! A leader that still works on a write does not append a retry of it, and followers forward no retries. A new leader
//! may append a second copy.
//!
//! ```
//! use raft_sim::{Action, Instant, Run, Settings, traffic};
//!
//! let mut run = Run::new(Settings::default().for_traffic(), 7)?;
//! run.advance_to(Instant(1_000_000));
//! run.act(Action::StartWriting { pause: traffic::PAUSE })?;
//! run.advance_to(Instant(2_000_000));
//! let node = run.cluster().leader().expect("a leader");
//! run.act(Action::Stop { node })?;
//! run.advance_to(Instant(4_000_000));
//! assert_eq!(run.writes().outages().len(), 1);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

pub use crate::run::writes::{Outage, Writes};
use raft::Micros;

/// The key that routine writes set.
pub const KEY: &str = "n";
/// The key that the two clients of a split network set.
pub(crate) const SPLIT_KEY: &str = "x";
/// The usual time from an answer to the next write.
pub const PAUSE: Micros = Micros::from_millis(40);
/// The shortest pause. Without one, a cluster without delays would write forever at one instant.
pub const PAUSE_MIN: Micros = Micros::from_millis(1);
/// The shortest wait for a confirmation that is an [`Outage`].
pub const OUTAGE_MIN: Micros = Micros::from_millis(200);
