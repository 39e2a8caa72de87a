//! Challenges: a goal, the allowed moves, and the code that checks the player's moves. A player's solution is
//! a recording, so anyone can check it by replaying it.

mod referee;

use crate::action::LessonAction;
use crate::chapter::Caption;
use crate::condition::Condition;
use crate::faults::Faults;
use crate::parse;
use crate::start::Start;
use raft_sim::{Action, Settings};
pub use referee::{Foul, JudgeError, Referee, Verdict};

/// A puzzle: reach a goal with the allowed moves.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Challenge {
    /// The name in links: lowercase letters, digits and `-`.
    pub name: String,
    /// The title, as the page shows it.
    pub title: Caption,
    /// Tells the player what to achieve.
    pub task: Caption,
    /// What the challenge teaches, to be shown once it is solved.
    pub learned: Option<Caption>,
    /// The questions that `learned` answers, or else the task.
    pub faq: Vec<Caption>,
    /// The settings of the simulated cluster.
    pub settings: Settings,
    /// The seed for the random numbers of the run.
    pub seed: u64,
    /// The logs and the Raft with which the run begins.
    pub start: Start,
    /// The slowdown of the cluster compared to real time: 50 for a speed of 1/50.
    pub slowness: u32,
    /// The player can act once this condition is true. Until then, the referee runs the cluster. With `None`,
    /// the player can act immediately.
    pub after: Option<Condition>,
    /// Actions that the referee takes once `after` is true, before the player can act.
    pub actions: Vec<LessonAction>,
    /// The allowed kinds of moves.
    pub allowed: Vec<Kind>,
    /// The condition that the player must reach.
    pub goal: Condition,
    /// A condition that must never become true.
    pub never: Option<Condition>,
    /// The lowest known number of moves that solves the challenge.
    pub par: u32,
    /// Hints, shown one by one.
    pub hints: Vec<Caption>,
    /// The actions of a known solution, if the author gives one, in order. An action with a condition is taken once the condition is
    /// true.
    pub solution: Vec<(Option<Condition>, LessonAction)>,
}

/// A kind of move.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    /// Cut and restore links.
    Cut,
    /// Stop and restart nodes.
    Stop,
    /// Pause and resume nodes.
    Pause,
    /// Make election timeouts expire immediately, or make nodes forget their leader.
    TimeOut,
    /// Send requests as the client.
    Submit,
    /// Add nodes, change the members, hand over leadership.
    Members,
    /// Take snapshots and compact logs.
    Snapshot,
    /// Drop, delay, duplicate or deliver a message.
    Message,
    /// Change the settings of links, disks, clocks and timeouts.
    Settings,
}

impl Kind {
    /// All kinds, with their names in a lesson file.
    pub const WRITTEN: [(&'static str, Self); 9] = [
        ("cut", Self::Cut),
        ("stop", Self::Stop),
        ("pause", Self::Pause),
        ("time-out", Self::TimeOut),
        ("submit", Self::Submit),
        ("members", Self::Members),
        ("snapshot", Self::Snapshot),
        ("message", Self::Message),
        ("dials", Self::Settings),
    ];

    /// Returns the kind of an action, or `None` for an action that players cannot take.
    #[must_use]
    pub const fn of(action: &Action) -> Option<Self> {
        Some(match action {
            Action::Cut { .. }
            | Action::Mend { .. }
            | Action::CutBoth { .. }
            | Action::MendBoth { .. }
            | Action::Partition { .. }
            | Action::MendAll => Self::Cut,
            Action::Stop { .. }
            | Action::Restart { .. }
            | Action::ShutDown { .. }
            | Action::TearWrite { .. } => Self::Stop,
            Action::Pause { .. }
            | Action::Resume { .. }
            | Action::Suspend { .. }
            | Action::Unsuspend { .. } => Self::Pause,
            Action::TimeOut { .. } | Action::ForgetLeader { .. } => Self::TimeOut,
            Action::Submit { .. } | Action::SubmitTo { .. } | Action::Enqueue { .. } => Self::Submit,
            Action::AddNode
            | Action::ChangeMembers { .. }
            | Action::ChangeMembersChecked { .. }
            | Action::Transfer { .. } => Self::Members,
            Action::TakeSnapshot { .. } | Action::Compact { .. } => Self::Snapshot,
            Action::DropMessage { .. }
            | Action::DeliverMessage { .. }
            | Action::DuplicateMessage { .. }
            | Action::DelayMessage { .. } => Self::Message,
            Action::SetLink { .. }
            | Action::SetAllLinks { .. }
            | Action::SetDisk { .. }
            | Action::SetTiming { .. }
            | Action::Configure { .. }
            | Action::SetClock { .. }
            | Action::JumpClock { .. }
            | Action::StallDisk { .. }
            | Action::UnstallDisk { .. }
            | Action::FailDisk { .. } => Self::Settings,
            // `AwaitLife` has no kind. A test checks that every other action has one.
            _ => return None,
        })
    }
}

impl Challenge {
    /// Parses a challenge file.
    ///
    /// # Errors
    /// All errors in the file, each with its line and a suggested correction.
    pub fn parse(text: &str) -> Result<Self, Faults> {
        parse::challenge(text)
    }

    /// Returns the cost of an action in moves. Splitting the network costs one move for each pair of nodes
    /// that it separates. Restoring links costs nothing. Any other action costs one move.
    #[must_use]
    pub fn cost(&self, action: &Action) -> u32 {
        let Action::Partition { groups } = action else {
            let is_free = matches!(
                action,
                Action::Mend { .. } | Action::MendBoth { .. } | Action::MendAll
            );
            return u32::from(!is_free);
        };
        let nodes = usize::try_from(self.settings.nodes).unwrap_or(usize::MAX);
        let named: usize = groups.iter().map(Vec::len).sum();
        let mut sizes: Vec<usize> = groups.iter().map(Vec::len).collect();
        sizes.push(nodes.saturating_sub(named));
        let mut pairs = 0;
        for (position, size) in sizes.iter().enumerate() {
            let others: usize = sizes.iter().skip(position + 1).sum();
            pairs += size * others;
        }
        u32::try_from(pairs).unwrap_or(u32::MAX)
    }
}
