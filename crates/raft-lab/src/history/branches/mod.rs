//! Branches: all runs that are kept, with their names and the points where they split off. The run of the
//! current branch is stored in `History`, not here.

pub(crate) mod switch;
#[cfg(test)]
mod tests;

use crate::history::moments::Moment;
use crate::texts;
use raft_sim::{Action, Instant, Run, Stamp};

/// Identifies a branch while the page is open.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct BranchId(pub u32);

/// Origin of a branch, which determines its default name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// The nth run that was started or opened.
    Run(u32),
    /// The nth branch that split off from another one.
    WhatIf(u32),
}

#[derive(Clone, Debug)]
pub struct Branch {
    pub id: BranchId,
    pub kind: Kind,
    /// Name chosen by the user, or that of a scene or a lesson.
    pub custom_name: Option<String>,
    pub(crate) is_named_by_user: bool,
    /// Parent branch, and the point where this branch split off.
    pub parent: Option<(BranchId, Stamp)>,
    /// In order of time.
    pub(crate) moments: Vec<Moment>,
    /// The title of their lesson, which may be empty.
    pub(crate) title: String,
    /// Value of `Branches::changes` when this branch was last shown. The branch with the highest value was
    /// shown most recently.
    used: u64,
    /// `true` if this branch was playing when another run was opened. It then continues to play when the user
    /// returns to it.
    was_playing: bool,
    /// `None` for the current branch, because `History` stores its run.
    run: Option<Box<Run>>,
}

impl Branch {
    pub fn name(&self) -> String {
        self.custom_name.clone().unwrap_or_else(|| match self.kind {
            Kind::Run(number) => texts::run_number(number),
            Kind::WhatIf(number) => texts::what_if(number),
        })
    }

    /// Returns `true` if the user has named it, or kept a moment in it.
    pub(crate) const fn has_words(&self) -> bool {
        self.is_named_by_user || !self.moments.is_empty()
    }

    pub const fn used(&self) -> u64 {
        self.used
    }

    /// Returns `None` for the current branch, because `History` stores its run.
    pub fn run(&self) -> Option<&Run> {
        self.run.as_deref()
    }
}

#[derive(Debug)]
pub(crate) struct RestoredBranch {
    pub(crate) kind: Kind,
    pub(crate) custom_name: Option<String>,
    pub(crate) is_named_by_user: bool,
    pub(crate) parent: Option<(BranchId, Stamp)>,
    pub(crate) moments: Vec<Moment>,
    pub(crate) title: String,
    /// `None` for the current branch, because `History` stores its run.
    pub(crate) run: Option<Run>,
}

#[derive(Debug)]
pub struct Branches {
    /// The branches that are not set aside, in order of creation.
    all: Vec<Branch>,
    current: BranchId,
    previous: Option<BranchId>,
    /// Deleted branches that can be restored. The most recently deleted branch is last.
    deleted: Vec<Branch>,
    /// Branches that are set aside: they are hidden while a chapter, a challenge or a card is open.
    aside: Vec<Branch>,
    next_id: u32,
    changes: u64,
}

/// Maximum number of branches. If there are more, the one that was shown longest ago is deleted. Those with a name or
/// with moments go last.
pub(crate) const BRANCHES_MAX: usize = 32;
/// Number of deleted branches that can be restored.
const DELETED_BRANCHES_MAX: usize = 4;
/// Maximum length of a name, in characters.
pub const NAME_CHARS_MAX: usize = 40;
/// Number of checkpoints that a branch keeps while it is not shown.
pub(crate) const INACTIVE_BRANCH_CHECKPOINTS: usize = 8;

impl Default for Branches {
    /// Creates one branch, for the run that the lab starts with.
    fn default() -> Self {
        let mut branches = Self {
            all: Vec::new(),
            current: BranchId(0),
            previous: None,
            deleted: Vec::new(),
            aside: Vec::new(),
            next_id: 0,
            changes: 0,
        };
        branches.add(Kind::Run(1), None);
        branches
    }
}

impl Branches {
    pub fn all(&self) -> &[Branch] {
        &self.all
    }

    pub const fn current(&self) -> BranchId {
        self.current
    }

    pub fn get(&self, id: BranchId) -> Option<&Branch> {
        self.all.iter().find(|branch| branch.id == id)
    }

    /// Finds a branch, even if it is set aside.
    pub(crate) fn get_stored(&self, id: BranchId) -> Option<&Branch> {
        self.stored().find(|branch| branch.id == id)
    }

    fn get_mut(&mut self, id: BranchId) -> Option<&mut Branch> {
        self.all.iter_mut().find(|branch| branch.id == id)
    }

    /// Returns the name of a branch, or an empty text if the branch does not exist.
    pub fn name(&self, id: BranchId) -> String {
        self.get(id).map(Branch::name).unwrap_or_default()
    }

    /// Returns the previously shown branch. If it was deleted, returns the other branch that was shown most
    /// recently.
    pub fn previous(&self) -> Option<BranchId> {
        let before = self.previous.filter(|id| *id != self.current);
        before.filter(|id| self.get(*id).is_some()).or_else(|| {
            self.others()
                .max_by_key(|branch| branch.used)
                .map(|branch| branch.id)
        })
    }

    pub fn others(&self) -> impl Iterator<Item = &Branch> {
        self.all.iter().filter(|branch| branch.id != self.current)
    }

    /// Returns `true` if a deleted branch can be restored.
    pub fn can_undo(&self) -> bool {
        !self.deleted.is_empty()
    }

    fn add(&mut self, kind: Kind, parent: Option<(BranchId, Stamp)>) -> BranchId {
        let id = BranchId(self.next_id);
        self.next_id += 1;
        self.all.push(Branch {
            id,
            kind,
            custom_name: None,
            is_named_by_user: false,
            parent,
            moments: Vec::new(),
            title: (parent.and_then(|(parent, _)| self.get(parent)))
                .map_or_else(String::new, |parent| parent.title.clone()),
            used: 0,
            was_playing: false,
            run: None,
        });
        self.set_current(id);
        id
    }

    fn set_current(&mut self, id: BranchId) {
        self.changes += 1;
        let changes = self.changes;
        if self.current != id {
            self.previous = Some(self.current);
        }
        self.current = id;
        if let Some(branch) = self.get_mut(id) {
            branch.used = changes;
        }
    }

    /// Returns the next free number for the default name of a branch.
    fn number(&self, of: fn(Kind) -> Option<u32>) -> u32 {
        let all = self.all.iter().chain(&self.deleted).chain(&self.aside);
        all.filter_map(|branch| of(branch.kind)).max().unwrap_or(0) + 1
    }

    /// Stores `old` as the run of the current branch, and starts a new branch that splits off at `at`.
    /// Returns the name of a branch that was deleted to make room, if any.
    pub(crate) fn fork(&mut self, old: Run, at: Stamp) -> Option<String> {
        let number = self.number(|kind| match kind {
            Kind::WhatIf(number) => Some(number),
            Kind::Run(_) => None,
        });
        let parent = self.current;
        if let Some(branch) = self.get_mut(parent) {
            branch.run = Some(Box::new(old));
        }
        self.add(Kind::WhatIf(number), Some((parent, at)));
        self.evict_excess()
    }

    /// Starts a branch without a parent. `old` is the previous run, or `None` if it was idle; the new run
    /// then takes over the branch of the idle run. Returns the name of a branch that was deleted to make
    /// room, if any.
    pub(crate) fn start_root_branch(&mut self, old: Option<Run>, was_playing: bool) -> Option<String> {
        let number = self.number(|kind| match kind {
            Kind::Run(number) => Some(number),
            Kind::WhatIf(_) => None,
        });
        if let Some(old) = old {
            self.leave(&old, was_playing);
            self.add(Kind::Run(number), None);
        } else {
            // The old run was idle, so the new one reuses its branch.
            let (current, kind) = (self.current, Kind::Run(number));
            if let Some(branch) = self.get_mut(current) {
                branch.parent = None;
                if let Kind::WhatIf(_) = branch.kind {
                    branch.kind = kind;
                }
            }
        }
        self.evict_excess()
    }

    /// Sets all branches aside, and starts one with this name for a chapter or a challenge. `old` is the
    /// previous run, or `None` if it need not be kept.
    pub(crate) fn set_aside(&mut self, old: Option<Run>, name: &str) {
        let number = self.number(|kind| match kind {
            Kind::Run(number) => Some(number),
            Kind::WhatIf(_) => None,
        });
        let current = self.current;
        match old {
            Some(old) => self.leave(&old, false),
            None => self.all.retain(|branch| branch.id != current),
        }
        self.aside.append(&mut self.all);
        let id = self.add(Kind::Run(number), None);
        self.previous = None;
        self.rename(id, name, false);
    }

    /// Restores the branches that were set aside.
    pub(crate) fn restore_set_aside(&mut self) {
        self.all.append(&mut self.aside);
        self.all.sort_by_cached_key(|branch| u64::from(branch.id.0));
        self.evict_excess();
    }

    /// Drops all branches, shown or set aside, except the current one and those in `ids`.
    pub(crate) fn keep_only(&mut self, ids: &[BranchId]) {
        let current = self.current;
        for branches in [&mut self.all, &mut self.aside] {
            branches.retain(|branch| branch.id == current || ids.contains(&branch.id));
        }
    }

    /// Drops the current branch and switches to the branch `id`. Returns the run of that branch.
    pub(crate) fn go_back_to(&mut self, id: BranchId) -> Option<Run> {
        let run = self.get_mut(id)?.run.take()?;
        let left = self.current;
        self.all.retain(|branch| branch.id != left);
        self.set_current(id);
        self.previous = None;
        Some(*run)
    }

    /// Removes the name and the parent of the current branch before another run replaces its run.
    pub(crate) fn reset_current(&mut self) {
        let others = self.others().map(|branch| branch.kind);
        let runs = others.filter_map(|kind| match kind {
            Kind::Run(number) => Some(number),
            Kind::WhatIf(_) => None,
        });
        let (current, number) = (self.current, runs.max().unwrap_or(0) + 1);
        if let Some(branch) = self.get_mut(current) {
            (branch.kind, branch.custom_name, branch.parent) = (Kind::Run(number), None, None);
            branch.is_named_by_user = false;
            branch.moments.clear();
            branch.title.clear();
        }
        self.previous = None;
    }

    /// Returns all branches, including those that are set aside.
    pub fn stored(&self) -> impl Iterator<Item = &Branch> {
        self.aside.iter().chain(&self.all)
    }

    /// Adds a branch to compare with, without switching to it.
    pub(crate) fn add_for_comparison(&mut self, run: Run, name: &str) -> BranchId {
        let (current, previous) = (self.current, self.previous);
        let number = self.number(|kind| match kind {
            Kind::Run(number) => Some(number),
            Kind::WhatIf(_) => None,
        });
        let id = self.add(Kind::Run(number), None);
        (self.current, self.previous) = (current, previous);
        if let Some(branch) = self.get_mut(id) {
            branch.custom_name = Some(sanitize_name(name));
            branch.run = Some(Box::new(run));
        }
        self.evict_excess();
        id
    }

    /// Switches to a branch. `present` must show the run of this branch, and return the run that was shown
    /// before. Returns `true` if this branch was playing when the user last left it.
    pub(crate) fn switch(&mut self, id: BranchId, present: impl FnOnce(Run) -> Run) -> bool {
        let Some(branch) = self.get_mut(id) else {
            return false;
        };
        let was_playing = std::mem::take(&mut branch.was_playing);
        let Some(run) = branch.run.take() else {
            return false;
        };
        let old = present(*run);
        self.leave(&old, false);
        self.set_current(id);
        was_playing
    }

    /// Stores the run of the current branch before another one is shown. Keeps only a few checkpoints, to
    /// save memory.
    fn leave(&mut self, old: &Run, was_playing: bool) {
        let current = self.current;
        if let Some(branch) = self.get_mut(current) {
            branch.was_playing = was_playing;
            branch.run = Some(Box::new(old.thinned(INACTIVE_BRANCH_CHECKPOINTS)));
        }
    }

    /// Returns `None` for the current branch, because `History` stores its run.
    pub(crate) fn run_mut(&mut self, id: BranchId) -> Option<&mut Run> {
        self.get_mut(id)?.run.as_deref_mut()
    }

    /// Drops most checkpoints of a branch that is not shown, to save memory.
    pub(crate) fn thin_checkpoints(&mut self, id: BranchId) {
        if let Some(run) = self.run_mut(id) {
            *run = run.thinned(INACTIVE_BRANCH_CHECKPOINTS);
        }
    }

    pub(crate) fn set_moments(&mut self, moments: Vec<Moment>) {
        if let Some(branch) = self.get_mut(self.current) {
            branch.moments = moments;
        }
    }

    /// Returns the branches that have this moment of the `current` run, and the same course up to there.
    fn sharing<'a>(
        &'a mut self,
        moment: &'a Moment,
        current: &'a Run,
    ) -> impl Iterator<Item = &'a mut Branch> {
        self.all.iter_mut().filter(move |branch| {
            let run = branch.run().unwrap_or(current);
            let has_parted = divergence(run, current).is_some_and(|parting| parting.at.at < moment.at);
            start_alike(run, current) && !has_parted && branch.moments.contains(moment)
        })
    }

    pub(crate) fn reword_moment(&mut self, moment: &Moment, says: &str, current: &Run) {
        let moments = self
            .sharing(moment, current)
            .flat_map(|branch| &mut branch.moments);
        for copy in moments.filter(|copy| *copy == moment) {
            says.clone_into(&mut copy.says);
        }
    }

    pub(crate) fn set_title(&mut self, title: &str, current: &Run) {
        let moments = self.get(self.current).map(|branch| branch.moments.clone());
        for moment in moments.unwrap_or_default() {
            for branch in self.sharing(&moment, current) {
                branch.title = sanitize_name(title);
            }
        }
    }

    /// Renames a branch. An empty name restores the default one.
    pub(crate) fn rename(&mut self, id: BranchId, name: &str, is_by_user: bool) {
        let name = sanitize_name(name);
        if let Some(branch) = self.get_mut(id) {
            branch.is_named_by_user = is_by_user && !name.is_empty();
            branch.custom_name = Some(name).filter(|name| !name.is_empty());
        }
    }

    /// Deletes a branch unless it is the current one. Returns its name.
    pub(crate) fn delete(&mut self, id: BranchId) -> Option<String> {
        let at = self
            .all
            .iter()
            .position(|branch| branch.id == id && branch.id != self.current)?;
        let branch = self.all.remove(at);
        let name = branch.name();
        self.deleted.push(branch);
        if self.deleted.len() > DELETED_BRANCHES_MAX {
            self.deleted.remove(0);
        }
        Some(name)
    }

    /// Restores the most recently deleted branch.
    pub(crate) fn undo_delete(&mut self) -> Option<BranchId> {
        let branch = self.deleted.pop()?;
        let id = branch.id;
        let at = self.all.partition_point(|other| other.id < id);
        self.all.insert(at, branch);
        Some(id)
    }

    /// Deletes branches beyond the limit. The user can restore them. Returns the name of the branch that was
    /// deleted last, or `None` if no branch was deleted.
    fn evict_excess(&mut self) -> Option<String> {
        let mut gone = None;
        while self.all.len() > BRANCHES_MAX {
            let oldest = self.others().min_by_key(|branch| {
                (
                    !branch.moments.is_empty(),
                    branch.is_named_by_user,
                    branch.custom_name.is_some(),
                    branch.used,
                )
            })?;
            gone = self.delete(oldest.id);
        }
        gone
    }

    /// Restores saved branches and keeps their order. The branch without a run becomes the current branch.
    pub(crate) fn restore(saved: Vec<RestoredBranch>) -> Self {
        let mut branches = Self {
            all: Vec::new(),
            ..Self::default()
        };
        branches.next_id = 0;
        let mut current = BranchId(0);
        for RestoredBranch {
            kind,
            custom_name,
            is_named_by_user,
            parent,
            moments,
            title,
            run,
        } in saved
        {
            let id = branches.add(kind, parent);
            if run.is_none() {
                current = id;
            }
            if let Some(branch) = branches.get_mut(id) {
                branch.custom_name = custom_name
                    .map(|name| sanitize_name(&name))
                    .filter(|name| !name.is_empty());
                branch.is_named_by_user = is_named_by_user && branch.custom_name.is_some();
                branch.title = sanitize_name(&title);
                (branch.moments, branch.run) = (moments, run.map(Box::new));
            }
        }
        branches.set_current(current);
        branches
    }
}

/// Removes control characters and surrounding spaces, and truncates the name to `NAME_CHARS_MAX` characters.
fn sanitize_name(name: &str) -> String {
    let printable: String = name
        .trim()
        .chars()
        .filter(|ch| !ch.is_control())
        .take(NAME_CHARS_MAX)
        .collect();
    printable.trim_end().to_owned()
}

/// The point where the actions of two runs of the same cluster diverge.
#[derive(Clone, Debug, PartialEq)]
pub struct Divergence<'a> {
    pub at: Stamp,
    /// Next action of the first run, if it has one.
    pub first: Option<&'a Action>,
    /// Next action of the second run, if it has one.
    pub second: Option<&'a Action>,
    /// The time of `first`, which can be later than `at`. Without that action, the time of `second`.
    pub action_at: Instant,
}

/// Like [`divergence`], but returns `None` if the actions are equal up to the end of the shorter run.
pub fn divergence_so_far<'a>(first: &'a Run, second: &'a Run) -> Option<Divergence<'a>> {
    let end = first.end().min(second.end());
    divergence(first, second).filter(|divergence| divergence.at.at <= end)
}

/// Returns `true` if two runs have the same settings, seed and variant.
pub fn start_alike(first: &Run, second: &Run) -> bool {
    let (first, second) = (first.cluster(), second.cluster());
    first.settings() == second.settings()
        && first.seed() == second.seed()
        && first.is_figure_2_only() == second.is_figure_2_only()
}

/// Finds the first action that differs between two runs. `None` if they do not [start alike](start_alike), or
/// if all their actions are equal.
pub fn divergence<'a>(first: &'a Run, second: &'a Run) -> Option<Divergence<'a>> {
    if !start_alike(first, second) {
        return None;
    }
    let (own, other) = (first.actions(), second.actions());
    let common_len = own.iter().zip(other).take_while(|(a, b)| a == b).count();
    let (own, other) = (own.get(common_len), other.get(common_len));
    let at = own.iter().chain(&other).map(|stamped| stamped.stamp).min()?;
    let action_of = |stamped: Option<&'a raft_sim::Stamped>| stamped.map(|stamped| &stamped.action);
    Some(Divergence {
        at,
        first: action_of(own),
        second: action_of(other),
        action_at: own.or(other)?.stamp.at,
    })
}
