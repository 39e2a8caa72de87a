//! Story lines about actions: "You split the network", or "The network is split" if a script did it. Quick
//! repetitions of an action share a line.

mod texts;

use super::consequence::Consequence;
use super::network::Network;
use super::{Effect, Fact, LineContent};
use crate::conditions::presets::Preset;
use crate::conditions::rule::Rule;
use crate::conditions::usual::UsualConditions;
use crate::conditions::{sets_conditions, starts_writing};
use crate::nouns::plain;
use crate::story::about::About;
use crate::story::texts::{TIMERS, YOU};
use raft_sim::{Action, DiskSettings, EventKind, Instant, Micros, NodeId, Record, Settings, Term};
use std::collections::BTreeSet;

/// Repetitions of an action share its line if they follow within this time after the first one.
const MERGE_WINDOW: Micros = Micros(2_000_000);

/// An action of the user or of a script.
#[derive(Clone, Debug)]
pub(super) struct UserAction {
    at: Instant,
    /// The time of the latest action in this line.
    last_at: Instant,
    action: Action,
    /// The other actions of the same gesture. Of a preset, only one for each kind of condition.
    other_kinds: Vec<Action>,
    /// The number of nodes, links or messages that were changed.
    count: usize,
    /// The nodes and links that got new settings.
    targets: Vec<Target>,
    /// The disks that the same gesture has repaired before those in `targets`.
    repaired_disks: Vec<Target>,
    /// The nodes on each side of the network, if the action split it.
    sides: Vec<Vec<NodeId>>,
    /// The term in which the stopped node was leader, if it was leader.
    leader_term: Option<Term>,
    /// What follows from the latest action in this line.
    consequence: Option<Consequence>,
    is_by_user: bool,
    preset: Option<&'static Preset>,
    /// The usual conditions, as long as the actions of this line only return to them.
    returns_to: Option<UsualConditions>,
    /// The disk with which the run has begun.
    usual_disk: DiskSettings,
    explains_timers: bool,
    pub(super) skips_pre_vote: bool,
    /// True if its usual explanation is a promise that a switch can break.
    omits_reason: bool,
    over: bool,
}

/// A link from one node to another. A single node is represented as a link to itself.
type Target = (NodeId, NodeId);

/// Returns the node or link whose settings the action changes.
const fn target(action: &Action) -> Option<Target> {
    match action {
        Action::SetLink { from, to, .. } => Some((*from, *to)),
        Action::SetDisk { node, .. }
        | Action::SetTiming { node, .. }
        | Action::StallDisk { node }
        | Action::UnstallDisk { node } => Some((*node, *node)),
        _ => None,
    }
}

const fn is_about_disk(action: &Action) -> bool {
    matches!(
        action,
        Action::SetDisk { .. } | Action::StallDisk { .. } | Action::UnstallDisk { .. }
    )
}

impl UserAction {
    pub(super) fn of(at: Instant, action: &Action, is_by_user: bool, network: &Network) -> Option<Self> {
        let leader_term = match action {
            // The first only tells the simulator to check liveness. `Traffic` tells the others.
            Action::AwaitLife { .. } | Action::StopWriting | Action::FinishWriting | Action::SplitClients => {
                return None;
            }
            _ if starts_writing(action) => return None,
            // A request's line begins when it is sent. The last is a setting of the run.
            Action::SubmitOnce { .. } | Action::Enqueue { .. } | Action::Figure2Only => return None,
            Action::Stop { node }
            | Action::ShutDown { node }
            | Action::Pause { node }
            | Action::TearWrite { node } => network.leads(*node),
            _ => None,
        };
        let sides = match action {
            Action::Partition { .. } => network.parts(),
            _ => Vec::new(),
        };
        Some(Self {
            at,
            last_at: at,
            action: action.clone(),
            other_kinds: Vec::new(),
            count: 1,
            targets: target(action).into_iter().collect(),
            repaired_disks: Vec::new(),
            sides,
            leader_term,
            consequence: Consequence::of(action, network),
            is_by_user,
            preset: None,
            returns_to: None,
            usual_disk: DiskSettings::default(),
            explains_timers: false,
            skips_pre_vote: false,
            omits_reason: network.deviates
                && leader_term.is_none()
                && matches!(action, Action::Configure { .. } | Action::ShutDown { .. }),
            over: false,
        })
    }

    /// Adds the hint about election timers if the action stopped a leader. Returns whether it did.
    pub(super) const fn explain_timers(&mut self) -> bool {
        self.explains_timers = self.leader_term.is_some() && self.consequence.is_none();
        self.explains_timers
    }

    pub(super) const fn is_over(&self) -> bool {
        self.over
    }

    pub(super) fn take(
        &mut self,
        record: &Record,
        is_by_user: bool,
        network: &Network,
        taken: &mut bool,
    ) -> Effect {
        let EventKind::Acted(action) = &record.what else {
            return Effect::StaysInPlace;
        };
        let is_like = |other: &Action| std::mem::discriminant(action) == std::mem::discriminant(other);
        let is_same_kind = is_like(&self.action);
        let is_simultaneous = std::mem::replace(&mut self.last_at, record.at) == record.at;
        let is_same_gesture = is_simultaneous && is_by_user == self.is_by_user;
        if self.other_kinds.is_empty() && is_about_disk(&self.action) && is_about_disk(action) {
            if is_same_gesture && is_by_user && self.continue_disks(action, network) {
                *taken = true;
                return Effect::MovesToTop;
            }
            // The line names one duration for all its disks.
            if let (Action::SetDisk { settings: own, .. }, Action::SetDisk { settings, .. }) =
                (&self.action, action)
                && own != settings
            {
                self.over = true;
                return Effect::StaysInPlace;
            }
        }
        // A new node gets the conditions of the others, and the leader is asked to make it a member.
        let admits = matches!(
            action,
            Action::ChangeMembers { .. } | Action::ChangeMembersChecked { .. }
        );
        let rule = Rule::switched_by(action);
        let prepares = admits || sets_conditions(action) || rule.is_some();
        if is_same_gesture && self.action == Action::AddNode && prepares {
            *taken = true;
            return Effect::MovesToTop;
        }
        let switches_rules = rule.is_some() && Rule::switched_by(&self.action).is_some();
        let restarts = is_same_kind && matches!(action, Action::Restart { .. });
        if is_same_gesture && (switches_rules || restarts) {
            (*taken, self.count) = (true, self.count + 1);
            self.other_kinds.push(action.clone());
            self.consequence = Consequence::of(action, network);
            return Effect::MovesToTop;
        }
        if is_same_gesture && sets_conditions(action) {
            self.returns_to.take_if(|usual| !usual.are_set_by(action));
        }
        let is_one_change = is_same_gesture && sets_conditions(action) && sets_conditions(&self.action);
        if is_one_change && !(is_same_kind && self.other_kinds.is_empty()) {
            *taken = true;
            if !self.other_kinds.iter().any(is_like) {
                self.other_kinds.push(action.clone());
            }
            self.count += 1;
            return Effect::MovesToTop;
        }
        let many = matches!(
            action,
            Action::Cut { .. }
                | Action::Mend { .. }
                | Action::CutBoth { .. }
                | Action::MendBoth { .. }
                | Action::SetLink { .. }
                | Action::SetDisk { .. }
                | Action::SetTiming { .. }
                | Action::StallDisk { .. }
                | Action::UnstallDisk { .. }
                | Action::DropMessage { .. }
        );
        let soon = record.at.0 - self.at.0 <= MERGE_WINDOW.0;
        if !(is_same_kind && many && soon && is_by_user == self.is_by_user) {
            self.over = true;
            return Effect::StaysInPlace;
        }
        *taken = true;
        if let Some((from, to)) = target(action) {
            // If a node or link is changed repeatedly, the line shows only its latest settings.
            if target(&self.action) == Some((from, to)) {
                self.action = action.clone();
            }
            if self.targets.contains(&(from, to)) || self.targets.contains(&(to, from)) {
                return Effect::MovesToTop;
            }
            self.targets.push((from, to));
        }
        self.count += 1;
        self.consequence = Consequence::of(action, network);
        // Cuts within one side have not caused the split.
        if let Action::Cut { from: a, to: b } | Action::CutBoth { a, b } = *action
            && !network.are_together(a, b)
        {
            self.sides = network.parts();
        }
        Effect::MovesToTop
    }

    /// Takes a further action of one gesture on disks, if the line can tell it. A repair can take three actions for
    /// each disk, of which the first stalls it.
    fn continue_disks(&mut self, action: &Action, network: &Network) -> bool {
        if self.count > 1 || target(action) != target(&self.action) {
            if !self.repairs_disk() {
                return false;
            }
            self.repaired_disks.append(&mut self.targets);
            self.targets.extend(target(action));
            self.count = 1;
        }
        self.action = action.clone();
        self.consequence = Consequence::of(action, network);
        true
    }

    fn repairs_disk(&self) -> bool {
        match self.action {
            Action::SetDisk { settings, .. } => settings == self.usual_disk,
            Action::UnstallDisk { .. } => true,
            _ => false,
        }
    }

    fn disk_count(&self) -> usize {
        if !self.repairs_disk() {
            return self.count;
        }
        let disks: BTreeSet<_> = self.targets.iter().chain(&self.repaired_disks).collect();
        disks.len()
    }

    /// Forgets the latest action, if it is this one. Returns `false` if nothing is left to tell.
    pub(super) fn retract(&mut self, action: &Action) -> bool {
        let is_only = self.other_kinds.is_empty() && self.action == *action;
        self.other_kinds.pop_if(|latest| latest == action);
        !is_only
    }

    /// Closes the line because another event has happened. The next action begins a new line.
    pub(super) const fn close(&mut self) {
        self.over = true;
    }

    pub(super) fn content(&self) -> LineContent {
        let mut content = self.description();
        if self.omits_reason {
            content.why.clear();
        }
        let Some(consequence) = &self.consequence else {
            let stops_leader = matches!(self.action, Action::Stop { .. }) && self.leader_term.is_some();
            content.fact =
                ((stops_leader || sets_conditions(&self.action)) && self.is_by_user).then_some(Fact::Gesture);
            if self.returns_to.is_some() && !self.is_by_user {
                content.fact = Some(Fact::StagingEnds);
            }
            return content;
        };
        content.says += &texts::with_restarts(&consequence.restarted, self.is_by_user);
        // The usual line below a link's sentence only repeats it.
        let is_link = matches!(
            self.action,
            Action::CutBoth { .. } | Action::MendBoth { .. } | Action::MendAll
        );
        if is_link && self.sides.len() < 2 || content.why.is_empty() {
            content.why.clone_from(&consequence.text);
        } else {
            content.why += &format!(". {}", consequence.text);
        }
        LineContent {
            fact: Some(Fact::Gesture),
            about: About {
                links_of: consequence.missed_leader,
                ..About::default()
            },
            ..content
        }
    }

    /// Notes the preset whose links the action sets, or the return to the usual conditions, in a run with these settings.
    pub(super) fn with_preset(mut self, settings: &Settings) -> Self {
        self.returns_to = Some(UsualConditions::of(settings)).filter(|usual| usual.are_set_by(&self.action));
        self.usual_disk = settings.disk;
        if let Action::SetAllLinks { settings: link } = self.action {
            self.preset = Preset::with_links(link, settings);
        }
        self
    }

    fn description(&self) -> LineContent {
        let all = std::iter::once(&self.action).chain(&self.other_kinds);
        match self.action {
            Action::Configure { .. } if self.count > 1 => return texts::rules(all),
            Action::Restart { .. } if self.count > 1 => return texts::restarts(all, self.is_by_user),
            _ => {}
        }
        let (mut says, mut why) = texts::action(&self.action, self.count, &self.sides, self.leader_term);
        if !self.other_kinds.is_empty() {
            why = texts::conditions(all);
        } else if self.is_by_user
            && let Some(told) = texts::disks(&self.action, self.disk_count(), self.usual_disk)
        {
            (says, why) = told;
        }
        if let (Some(preset), Action::SetAllLinks { settings }, true) =
            (self.preset, &self.action, self.is_by_user)
        {
            (says, why) = texts::preset(preset, *settings);
        }
        if self.skips_pre_vote {
            why = texts::SKIPS_PRE_VOTE.into();
        }
        if self.explains_timers {
            why = format!("{why}. {TIMERS}");
        }
        let (subject, says) = if self.is_by_user && !texts::is_request(&self.action) {
            (YOU.into(), says)
        } else {
            texts::scripted(&self.action, self.count)
        };
        if plain(&why) == plain(&format!("{subject} {says}")) {
            why.clear();
        }
        LineContent {
            subject,
            says,
            why,
            ..LineContent::default()
        }
    }
}
