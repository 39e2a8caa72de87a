//! The current run with its branches.

pub mod branches;
pub mod compare;
pub mod loading;
pub mod moments;
pub(crate) mod set_aside;
pub mod walk;

use crate::history::branches::{Branch, Branches};
use crate::history::compare::Compare;
use raft_narration::conditions::variant::{Variant, without_choice};
use raft_narration::conditions::{self, default_run};
use raft_narration::topology::links::{Cut, links};
use raft_sim::{Cluster, EventId, Instant, NodeId, Observed, Recording, Run};

/// A line through two points, each in fractions of the stage's width and height.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct WallLine(pub [(f64, f64); 2]);

/// A wall that the user drew to split the network.
#[derive(Clone, Debug, PartialEq)]
pub struct Wall {
    pub line: WallLine,
    /// Links that the wall cuts.
    pub pairs: Vec<(NodeId, NodeId)>,
}

/// A text for people who open a link to the run. It may be empty.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Note {
    pub(crate) text: String,
    /// `false` for the note of a link or a file that was opened, which goes when the run changes.
    pub(crate) is_own: bool,
}

#[derive(Debug)]
pub struct History {
    /// The run of the current branch.
    run: Run,
    branches: Branches,
    compare: Option<Compare>,
    wall: Option<Wall>,
    pub(crate) note: Note,
    /// The user's own run and branches, while a lesson has set them aside.
    own: Option<set_aside::OwnRuns>,
    /// `true` from the replacement of the run until the views have followed it.
    is_new_run: bool,
    /// `true` once the user has chosen pre-vote or check-quorum, which a cut then leaves alone.
    pub(crate) keeps_rules: bool,
    /// Figure 2 once the lab has had such a run, until the user chooses the extensions. `None` before either.
    pub(crate) preferred_variant: Option<Variant>,
}

impl History {
    pub(crate) fn new(run: Run) -> Self {
        Self {
            run,
            branches: Branches::default(),
            compare: None,
            wall: None,
            note: Note::default(),
            own: None,
            is_new_run: false,
            keeps_rules: false,
            preferred_variant: None,
        }
    }

    pub const fn run(&self) -> &Run {
        &self.run
    }

    pub(crate) const fn run_mut(&mut self) -> &mut Run {
        &mut self.run
    }

    pub const fn cluster(&self) -> &Cluster {
        self.run.cluster()
    }

    pub const fn branches(&self) -> &Branches {
        &self.branches
    }

    /// Returns the note for links, which may be empty.
    pub fn note(&self) -> &str {
        &self.note.text
    }

    /// Sets the user's own note; an empty one removes it.
    pub fn set_note(&mut self, text: String) {
        let is_own = !text.is_empty();
        self.note = Note { text, is_own };
    }

    pub(crate) fn show_opened_note(&mut self, text: String) {
        self.note = Note { text, is_own: false };
    }

    /// Returns `true` if the user has written a note, kept a moment or named a branch.
    pub(crate) fn is_annotated(&self) -> bool {
        self.note.is_own || self.branches.all().iter().any(Branch::has_words)
    }

    pub fn now(&self) -> Instant {
        self.cluster().now()
    }

    /// Returns the latest instant that the run has reached. For a running cluster, this is the latest instant
    /// that the page can show, even if it has not played that far yet.
    pub fn end(&self) -> Instant {
        let end = self.run.end().max(self.now());
        match self.cluster().playable() {
            Instant(u64::MAX) => end,
            playable => end.max(playable),
        }
    }

    /// Returns the latest event so far.
    pub fn event(&self) -> Option<EventId> {
        self.cluster().journal().end().0.checked_sub(1).map(EventId)
    }

    /// Jumps to an instant, but not beyond the end of the run.
    pub(crate) fn seek(&mut self, to: Instant) {
        self.run.seek(to.min(self.end()));
    }

    /// Replaces the run of the current branch, and returns the old one.
    pub(crate) fn replace(&mut self, run: Run) -> Run {
        self.mark_new_run();
        std::mem::replace(&mut self.run, run)
    }

    /// Must be called after another run was put in place through [`Self::run_mut`].
    pub(crate) fn mark_new_run(&mut self) {
        (self.wall, self.is_new_run) = (None, true);
    }

    /// Returns `true` if the run was replaced since the last call.
    pub(crate) fn take_is_new_run(&mut self) -> bool {
        std::mem::take(&mut self.is_new_run)
    }

    /// Must be called after each change.
    pub(crate) const fn remember_variant(&mut self) {
        if self.cluster().is_figure_2_only() && !self.has_runs_aside() && self.preferred_variant.is_none() {
            self.preferred_variant = Some(Variant::Figure2Only);
        }
    }

    /// Returns the variant of the run in sight, if it needs a label: figure 2, or the extensions for a user who
    /// expects figure 2.
    pub fn noteworthy_variant(&self) -> Option<Variant> {
        let expects_figure_2 = self.preferred_variant == Some(Variant::Figure2Only);
        (expects_figure_2 || self.cluster().is_figure_2_only()).then(|| Variant::of(self.cluster()))
    }

    pub(crate) fn has_stalled_disk(&self) -> bool {
        let mut nodes = self.cluster().node_ids();
        nodes.any(|node| self.cluster().is_stalled(node))
    }

    /// Returns `true` if any node's timeouts differ from the settings of the run.
    pub(crate) fn has_custom_timeouts(&self) -> bool {
        let usual = conditions::usual_timing(self.cluster());
        let mut nodes = self.cluster().node_ids();
        nodes.any(|node| self.cluster().timing_of(node) != usual)
    }

    /// Advances a new run to 90 % of the shortest election timeout, because nothing happens before the first
    /// election timer expires.
    pub(crate) fn skip_initial_wait(&mut self) {
        if self.run.end() == Instant::ZERO && !self.has_acted() {
            let shortest = self.cluster().settings().timing().election_timeout_min;
            self.run.advance_to(Instant(shortest.0 / 10 * 9));
        }
    }

    /// Returns `true` if the current run has the settings, the seed and the actions of this recording, and is
    /// at least as long.
    pub fn has_run_of(&self, recording: &Recording) -> bool {
        self.begins_with(recording) && self.run.actions().len() == recording.actions.len()
    }

    /// Like [`Self::has_run_of`], but further actions may follow.
    pub(crate) fn begins_with(&self, recording: &Recording) -> bool {
        let cluster = self.cluster();
        !cluster.is_real()
            && (cluster.settings(), cluster.seed()) == (&recording.settings, recording.seed)
            && self.run.actions().starts_with(&recording.actions)
            && self.run.end() >= recording.end.at
    }

    /// Returns `true` if the lab is not in its initial state: it has a different seed, different settings, an
    /// action or a second branch.
    pub(crate) fn is_worth_keeping(&self) -> bool {
        let cluster = self.cluster();
        let is = |seed, settings| cluster.seed() == seed && *cluster.settings() == settings;
        let usual = is(raft_sim::OPENING_SEED, raft_sim::Settings::plain().for_traffic())
            || is(default_run::SEED, default_run::settings());
        // The bare address runs figure 2 without anyone choosing it.
        let has_chosen = self.preferred_variant.is_some() && !default_run::is_of(cluster);
        !usual || self.has_acted() || self.branches.all().len() > 1 || has_chosen || self.is_annotated()
    }

    pub(crate) fn has_acted(&self) -> bool {
        without_choice(self.run.actions()).next().is_some()
    }

    /// Shows the wall `line` until a link between `group` and the other nodes is restored. Without a line, shows no
    /// wall.
    pub fn show_wall(&mut self, group: &[NodeId], line: Option<WallLine>) {
        let mut pairs = links(self.cluster().links());
        pairs.retain(|link| group.contains(&link.a) != group.contains(&link.b));
        let pairs = pairs.iter().map(|link| (link.a, link.b)).collect();
        self.wall = line.map(|line| Wall { line, pairs });
    }

    /// Returns the wall if all links that it cut are still cut.
    pub fn wall(&self) -> Option<&Wall> {
        let wall = self.wall.as_ref()?;
        let pairs = links(self.cluster().links());
        let cut = |pair: &(NodeId, NodeId)| {
            pairs
                .iter()
                .any(|link| (link.a, link.b) == *pair && link.cut == Cut::Both)
        };
        wall.pairs.iter().all(cut).then_some(wall)
    }

    /// Returns the recording of the run. `None` if the run began with a real cluster, because such a
    /// recording cannot be replayed without the tapes.
    pub fn replayable_recording(&self) -> Option<Recording> {
        (!self.cluster().is_real()).then(|| self.run.recording())
    }
}
