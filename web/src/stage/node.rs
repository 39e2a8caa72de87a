//! Draws a node: a disc with its name, role, election timer and votes, and a label with its term.

use crate::i18n;
use crate::stage::badge::badge;
use crate::stage::board::signs::dots;
use crate::stage::layout::{LabelDetail, Layout, Position, count_as_f64, crown_scale};
use crate::stage::scene::{Fact, Membership, NodeMark, ReplicaCount, Votes, hue};
use crate::stage::svg::{
    LastDrawn, add, add_rect, add_text, append, clear, make, move_to, push_number, set, set_flag, set_number,
    visible_label,
};
use crate::stage::texts;
use crate::ui::geometry::{Point, Rect, decimal, push_decimal};
use raft_lab::modes::focus::Focus;
use raft_lessons::Sign;
use raft_narration::topology::disks::DiskFault;
use raft_sim::{Cluster, Letter, Observed, Role, Running, letter, node_name};
use web_sys::Element;

pub(crate) const CROWN_PATH: &str = "M-11 0l-3.5 -11.5l8 5l6.5 -8.5l6.5 8.5l8 -5l-3.5 11.5z";

/// A cylinder with two platters.
const DISK_PATH: &str =
    "M-8 -6a8 3.2 0 0 1 16 0v12a8 3.2 0 0 1 -16 0zM-8 -6a8 3.2 0 0 0 16 0M-8 0a8 3.2 0 0 0 16 0";

pub(crate) struct NodeSvg {
    group: Element,
    timer: Element,
    name: Element,
    votes: Element,
    /// Elements whose radius depends on the radius of the disc, each with the difference in pixels.
    round: [(Element, f64); 7],
    crown: Element,
    bars: Element,
    breaks: Element,
    faulty_disk: Element,
    shown_name: LastDrawn<Option<Letter>>,
    fact_text: Element,
    /// The level of detail of the label.
    label_detail: LabelDetail,
    /// Whether a lesson hides the roles, the votes and the terms.
    hides: [bool; 3],
    /// The latest value, such as `x=5`, which a lesson can show below the name.
    value: Element,
    shown_value: LastDrawn<Option<String>>,
    /// The position of the label, and its font size.
    label: Option<(Position, f64)>,
    /// The badge with the name of the node that has this one's vote.
    ballot: Element,
    label_group: Element,
    moment: Element,
    /// The badge of the node whose part the user takes.
    you: Option<Element>,
    size: LastDrawn<(u64, u64)>,
    status: LastDrawn<(Role, Running, Membership)>,
    aria_label: LastDrawn<(Role, Running, Membership, u64, Option<i64>, bool)>,
    arc: LastDrawn<u32>,
    ticks: LastDrawn<bool>,
    /// The copies that it counts as a leader. They have the dots of a candidate's votes.
    pub(crate) copies: Option<ReplicaCount>,
    drawn_votes: LastDrawn<(Option<Votes>, Option<ReplicaCount>)>,
    hue: LastDrawn<u64>,
    fact: LastDrawn<(Fact, u64, Option<DiskFault>)>,
    /// The state at the last paint: true if the node was leader, and its commit index.
    before: Option<(bool, u64)>,
    selected: LastDrawn<bool>,
    broken: LastDrawn<bool>,
    radius: f64,
}

impl NodeSvg {
    pub(crate) fn new(mark: &NodeMark, nodes: &Element, labels: &Element) -> Self {
        let group = add(nodes, "g", "node");
        let name = letter(mark.id).to_string();
        set(&group, "data-node", &name);
        set(&group, "role", "button");
        set(&group, "tabindex", "-1");
        let disc = make("circle", "disc");
        set(&disc, "data-disc", "");
        // Below the labels, so that it covers none.
        let moment = make("circle", "moment");
        let _ = labels.prepend_with_node_1(&moment);
        let halo = make("circle", "halo");
        let [hatch, track, border, second] =
            ["hatch", "track", "border", "second-rim"].map(|class| make("circle", class));
        // The arc inherits its style. Transitions of its own would be computed again whenever it shrinks.
        let timer_group = make("g", "timer");
        let timer = add(&timer_group, "circle", "");
        set(&timer, "pathLength", "1000");
        let crown = make("path", "crown");
        set(&crown, "d", CROWN_PATH);
        let bars = make("path", "bars");
        set(&bars, "d", "M-6 -7h4v14h-4zM2 -7h4v14h-4z");
        let breaks = make("path", "breaks");
        set(
            &breaks,
            "d",
            "M-8.5 0a8.5 8.5 0 1 0 17 0a8.5 8.5 0 1 0 -17 0zM-3.5 -3.5l7 7M3.5 -3.5l-7 7",
        );
        let faulty_disk = make("path", "faulty-disk");
        set(&faulty_disk, "d", DISK_PATH);
        let name_text = make("text", "name");
        let votes = make("g", "votes");
        for part in [
            &halo,
            &disc,
            &hatch,
            &track,
            &timer_group,
            &border,
            &second,
            &crown,
            &name_text,
            &votes,
            &bars,
            &breaks,
            &faulty_disk,
        ] {
            append(&group, part);
        }
        let value = add(&group, "text", "value");
        let ballot = add(&group, "g", "ballot");
        let label_group = add(labels, "g", "label");
        let fact_text = add(&label_group, "text", "fact");
        let round = [
            (halo, 8.0),
            (disc, 0.0),
            (hatch, 0.0),
            (track, 5.5),
            (timer.clone(), 5.5),
            (border, 0.0),
            (second, -5.0),
        ];
        Self {
            group,
            timer,
            votes,
            round,
            crown,
            bars,
            breaks,
            faulty_disk,
            name: name_text,
            shown_name: LastDrawn::default(),
            fact_text,
            label_detail: LabelDetail::All,
            hides: [false; 3],
            value,
            shown_value: LastDrawn::nothing(),
            label: None,
            ballot,
            label_group,
            moment,
            you: None,
            size: LastDrawn::nothing(),
            status: LastDrawn::nothing(),
            aria_label: LastDrawn::nothing(),
            arc: LastDrawn::nothing(),
            ticks: LastDrawn::nothing(),
            copies: None,
            drawn_votes: LastDrawn::nothing(),
            hue: LastDrawn::nothing(),
            fact: LastDrawn::nothing(),
            before: None,
            selected: LastDrawn::nothing(),
            broken: LastDrawn::nothing(),
            radius: 0.0,
        }
    }

    pub(crate) const fn element(&self) -> &Element {
        &self.group
    }

    /// Dims the node while the tour focuses on something else, and hides its label inside an outline.
    pub(crate) fn set_dimmed(&self, is_dimmed: bool, is_outlined: bool) {
        set_flag(&self.label_group, "data-outlined", is_outlined);
        for group in [&self.group, &self.label_group] {
            set_flag(group, "data-far", is_dimmed);
        }
    }

    pub(crate) fn set_retired(&self, is_retired: bool) {
        for group in [&self.group, &self.label_group] {
            set_flag(group, "data-retired", is_retired);
        }
    }

    pub(crate) fn remove(&self) {
        self.group.remove();
        self.label_group.remove();
        self.moment.remove();
    }

    /// Moves the node to `position`, and applies the sizes of the layout.
    pub(crate) fn place(&mut self, layout: &Layout, position: &Position) {
        let mut text = String::new();
        move_to(&self.group, position.centre, &mut text);
        self.radius = layout.radius;
        self.mark_as_you(false);
        if self
            .size
            .changes_to((layout.radius.to_bits(), layout.rim.to_bits()))
        {
            for (element, beyond) in &self.round {
                set_number(element, "r", layout.radius + beyond);
            }
            self.drawn_votes.forget();
            self.shown_value.forget();
            self.write_value(None);
            move_to(&self.crown, Point::new(0.0, -layout.rim - 1.0), &mut text);
            text.push_str(" scale(");
            push_decimal(&mut text, crown_scale(layout.radius), 2);
            text.push(')');
            set(&self.crown, "transform", &text);
            move_to(&self.bars, Point::new(0.0, layout.radius * 0.58), &mut text);
            let corner = -layout.radius * 0.75;
            move_to(&self.breaks, Point::new(corner, corner), &mut text);
            move_to(&self.faulty_disk, Point::new(-corner, -corner), &mut text);
        }
        set(&self.fact_text, "text-anchor", position.side.anchor());
        self.label = Some((*position, layout.font));
        set_number(&self.fact_text, "font-size", layout.font);
        self.label_detail = layout.label_detail;
        self.fact.forget();
    }

    /// Applies what the current step of a lesson hides and adds.
    pub(crate) fn follow(&mut self, focus: &Focus, cluster: &Cluster, mark: &NodeMark) {
        let hides = [Sign::Roles, Sign::Votes, Sign::Terms].map(|sign| focus.hides(sign));
        if std::mem::replace(&mut self.hides, hides) != hides {
            self.fact.forget();
        }
        // The dots of a candidate's votes are in the same place.
        let has_value = focus.values && mark.running == Running::Running && mark.votes.is_none();
        let value = has_value.then(|| cluster.node(mark.id)?.value).flatten();
        let text = value.and_then(|(key, value)| Some(format!("{key}={}", value?)));
        if self.shown_value.changes_to(text.clone()) {
            self.write_value(text.as_deref());
            self.aria_label.forget();
        }
    }

    pub(crate) fn mark_as_you(&mut self, is_you: bool) {
        if is_you == self.you.is_some() {
            return;
        }
        self.aria_label.forget();
        if let Some(badge) = self.you.take() {
            return badge.remove();
        }
        let (badge, y) = (add(&self.group, "g", "you"), self.radius * 0.9);
        add_rect(&badge, "", Rect::new(-17.0, y - 9.0, 17.0, y + 9.0), 9.0);
        add_text(&badge, "", Point::new(0.0, y + 3.5), 13.0, &texts::YOU);
        self.you = Some(badge);
    }

    /// A value moves the name up.
    fn write_value(&self, value: Option<&str>) {
        let (share, y) = if value.is_some() {
            (0.66, -0.14)
        } else {
            (0.82, 0.36)
        };
        let size = (self.radius * share).max(10.0);
        set_number(&self.name, "font-size", size);
        set_number(&self.name, "y", size * y);
        self.value.set_text_content(value);
        let chars = count_as_f64(value.map_or(0, |value| value.chars().take(64).count()).max(5));
        set_number(&self.value, "font-size", self.radius * 2.3 / chars);
        set_number(&self.value, "y", self.radius * 0.52);
    }

    /// The label of a lesson that has not named the terms or the roles yet.
    fn short_label(&self, mark: &NodeMark) -> Option<String> {
        let [roles, votes, terms] = self.hides;
        Some(match mark.fact {
            Fact::Voted(_) if votes && !terms => i18n::term(mark.term),
            _ if !roles && !terms => return None,
            Fact::Stopped => i18n::STOPPED.to_owned(),
            _ if !terms => i18n::term(mark.term),
            _ if !roles => i18n::role(mark.role).to_owned(),
            _ => String::new(),
        })
    }

    /// Draws the state of the node. `can_pulse` is true if simulated time passes slowly enough to see an
    /// election or a commit. Returns true if it showed an election or a commit.
    pub(crate) fn paint(&mut self, mark: &NodeMark, selected: bool, can_pulse: bool) -> bool {
        if self.shown_name.changes_to(Some(node_name(mark.id))) {
            let (text, share) = badge(node_name(mark.id));
            self.name.set_text_content(Some(&text));
            set(&self.name, "transform", &format!("scale({})", decimal(share, 1)));
            self.fact.forget();
        }
        let leads = mark.role == Role::Leader && mark.running == Running::Running;
        let before = self.before.replace((leads, mark.commit));
        let is_key_event =
            before.is_some_and(|(was_leader, commit)| leads && (!was_leader || commit < mark.commit));
        if is_key_event && can_pulse {
            self.show_pulse(mark.term);
        }
        if self.status.changes_to((mark.role, mark.running, mark.membership)) {
            set(&self.group, "data-member", mark.membership.name());
            set(&self.label_group, "data-member", mark.membership.name());
            set(&self.group, "data-role", role_name(mark.role));
            set(&self.group, "data-state", mark.running.word());
            set(&self.label_group, "data-state", mark.running.word());
            set(&self.label_group, "data-role", role_name(mark.role));
        }
        if self.selected.changes_to(selected) {
            set_flag(&self.group, "data-selected", selected);
            set(
                &self.group,
                "aria-pressed",
                if selected { "true" } else { "false" },
            );
        }
        if self.broken.changes_to(mark.breaks) {
            set_flag(&self.group, "data-breaks", mark.breaks);
        }
        if self.drawn_votes.changes_to((mark.votes, self.copies)) {
            self.paint_votes(mark.votes);
        }
        let hue = hue(mark.term);
        if self.hue.changes_to(hue) {
            let hue = hue.to_string();
            set(&self.group, "data-hue", &hue);
            set(&self.label_group, "data-hue", &hue);
        }
        if self.fact.changes_to((mark.fact, mark.term, mark.disk)) {
            set_flag(&self.group, "data-faulty-disk", mark.disk.is_some());
            let label_text = match self.label_detail {
                LabelDetail::All
                    if let (Fact::Nothing | Fact::Leads, Some(fault)) = (mark.fact, mark.disk) =>
                {
                    texts::disk_fault(fault)
                }
                LabelDetail::All => {
                    (self.short_label(mark)).unwrap_or_else(|| fact_text(mark.fact, mark.term))
                }
                LabelDetail::Term if mark.term > 0 && !self.hides[2] => texts::short_term(mark.term),
                LabelDetail::Term | LabelDetail::Nothing => String::new(),
            };
            self.write_label(&label_text);
            self.paint_ballot(mark.fact);
            self.aria_label.forget();
        }
        self.describe(mark);
        is_key_event && can_pulse
    }

    fn describe(&mut self, mark: &NodeMark) {
        let is_absent = matches!(mark.fact, Fact::Silent(_) | Fact::NoTape);
        if self.aria_label.changes_to((
            mark.role,
            mark.running,
            mark.membership,
            mark.term,
            mark.value,
            is_absent,
        )) {
            set_flag(&self.group, "data-absent", is_absent);
            set_flag(&self.label_group, "data-absent", is_absent);
            let mut status = match mark.running {
                Running::Stopped => i18n::STOPPED.to_owned(),
                Running::Paused => i18n::paused(i18n::role(mark.role)),
                Running::Running => i18n::role(mark.role).to_owned(),
            };
            let member = match mark.membership {
                Membership::Voter => None,
                Membership::Learner => Some(i18n::LEARNER),
                Membership::Outside => Some(i18n::OUTSIDE),
            };
            if let Some(member) = member {
                status.push_str(", ");
                status.push_str(&member);
            }
            if let Some(fault) = mark.disk {
                status.push_str(", ");
                status.push_str(&texts::disk_fault(fault));
            }
            if is_absent {
                status.push_str(", ");
                status.push_str(&i18n::live::DOES_NOT_ANSWER);
            }
            let mut aria_label = i18n::node_label(node_name(mark.id), &status, mark.term, mark.value);
            // The disc may also show a value or a ballot.
            let visible = visible_label(&self.group);
            if visible.contains(' ') {
                aria_label = format!("{visible}. {aria_label}");
            }
            set(&self.group, "aria-label", &aria_label);
        }
    }

    fn write_label(&self, text: &str) {
        let Some((position, font)) = self.label else {
            return;
        };
        let (first, second) = match text
            .find(", ")
            .map(|comma| comma + 1)
            .or_else(|| last_space(text))
        {
            Some(space) if position.label.height() > 2.0 * font => text.split_at(space + 1),
            _ => (text, ""),
        };
        let is_beside = (position.label.top..position.label.bottom).contains(&position.centre.y);
        let y = match is_beside && second.is_empty() {
            // In a flat ring, the label's area is raised above a link.
            true => (position.centre.y + font * 0.36).min(position.label.bottom - font * 0.2),
            false => position.label.top + font * 0.92,
        };
        set_number(&self.fact_text, "x", position.anchor());
        set_number(&self.fact_text, "y", y);
        self.fact_text.set_text_content(Some(first));
        if !second.is_empty() {
            let line = add(&self.fact_text, "tspan", "");
            set_number(&line, "x", position.anchor());
            set_number(&line, "y", y + font + 2.0);
            line.set_text_content(Some(second));
        }
    }

    pub(crate) const fn has_ballot(&self) -> bool {
        let [_, hides_votes, _] = self.hides;
        matches!(self.fact.last(), Some((Fact::Voted(_), ..))) && !hides_votes
    }

    fn paint_ballot(&self, fact: Fact) {
        clear(&self.ballot);
        if let Fact::Voted(candidate) = fact {
            let (at, half) = (self.radius * 0.72, (self.radius * 0.3).max(6.0));
            add_rect(&self.ballot, "", Rect::around(Point::new(at, -at), half), 3.0);
            let (name, share) = badge(node_name(candidate));
            add_text(
                &self.ballot,
                "",
                Point::new(at, half * 0.5 * share - at),
                half * 1.4 * share,
                &name,
            );
        }
    }

    /// Shows a ring that expands once, after the node was elected or committed an entry.
    fn show_pulse(&mut self, term: u64) {
        let ring = make("circle", "moment on");
        let centre = self
            .label
            .map_or_else(Point::default, |(position, _)| position.centre);
        for (name, value) in [("cx", centre.x), ("cy", centre.y), ("r", self.radius + 8.0)] {
            set_number(&ring, name, value);
        }
        set(&ring, "data-hue", &hue(term).to_string());
        let _ = self.moment.replace_with_with_node_1(&ring);
        self.moment = ring;
    }

    /// Draws the remaining part of the election timeout as an arc. It begins as a full circle, and disappears
    /// clockwise, starting at 12 o'clock. `timer` is the elapsed part, from 0 to 1.
    pub(crate) fn paint_timer(&mut self, timer: Option<f64>, is_due: bool) {
        if !is_due && self.arc.last().is_some() {
            return;
        }
        #[allow(
            clippy::cast_possible_truncation,
            clippy::cast_sign_loss,
            reason = "from 0 to 1000"
        )]
        let left = timer.map_or(0, |elapsed| ((1.0 - elapsed) * 1_000.0).round() as u32);
        let visible = if timer.is_some() { left + 1 } else { 0 };
        if !self.arc.changes_to(visible) {
            return;
        }
        if self.ticks.changes_to(timer.is_some()) {
            set_flag(&self.group, "data-ticks", timer.is_some());
        }
        let mut text = String::new();
        push_number(&mut text, f64::from(left));
        text.push_str(" 2000");
        set(&self.timer, "stroke-dasharray", &text);
    }

    /// Draws a dot for each vote or copy that the node needs, filled if it has that.
    fn paint_votes(&self, votes: Option<Votes>) {
        clear(&self.votes);
        set_flag(&self.votes, "data-copies", self.copies.is_some());
        let votes = votes.map(|votes| (votes.yes as usize, votes.needed as usize));
        let Some((filled, needed)) = votes.or(self.copies.map(|copies| (copies.stored, copies.needed)))
        else {
            return;
        };
        let step = (self.radius * 0.3).min(self.radius * 1.2 / count_as_f64(needed.max(1)));
        dots(
            &self.votes,
            Point::new(0.0, self.radius * 0.56),
            (filled, needed),
            step,
        );
    }
}

/// The last space at which a label's first line can end, if the text needs a second one.
fn last_space(text: &str) -> Option<usize> {
    const LINE_CHARS_MAX: usize = 11;
    let spaces = text.match_indices(' ').map(|(at, _)| at);
    spaces
        .take_while(|at| *at <= LINE_CHARS_MAX && text.len() > LINE_CHARS_MAX)
        .last()
}

/// The value of the `data-role` attribute.
pub(crate) const fn role_name(role: Role) -> &'static str {
    match role {
        Role::Follower => "follower",
        Role::PreCandidate => "pre-candidate",
        Role::Candidate => "candidate",
        Role::Leader => "leader",
    }
}

/// The most important fact about a node, with its term if there is room for both.
fn fact_text(fact: Fact, term: u64) -> String {
    match fact {
        Fact::Stopped => i18n::STOPPED.to_owned(),
        Fact::Paused(_) => texts::with_term(&i18n::PAUSED, term),
        Fact::Leads => texts::with_term(&i18n::LEADER_ROLE, term),
        Fact::Votes(_) => texts::with_term(&i18n::CANDIDATE, term),
        Fact::PreVotes(_) => texts::with_term(&texts::PRE_VOTING, term),
        Fact::Voted(candidate) => texts::voted(term, badge(node_name(candidate)).0),
        Fact::HandsOver(to) => i18n::hands_over(badge(node_name(to)).0),
        Fact::ReceivingSnapshot(percent) => i18n::receiving_snapshot(percent),
        Fact::Learner => texts::with_term(&i18n::LEARNER, term),
        Fact::Outside => i18n::OUTSIDE.into(),
        Fact::Removed => texts::with_term(&texts::REMOVED, term),
        Fact::Suspended => i18n::SUSPENDED.into(),
        Fact::Halted => i18n::HALTED.into(),
        Fact::Silent(seconds) => i18n::live::silent(seconds),
        Fact::NoTape => i18n::live::NO_TAPE.into(),
        // There is no term before the first election.
        Fact::Nothing if term == 0 => String::new(),
        Fact::Nothing => i18n::term(term),
    }
}

/// Defines the hatch pattern for stopped nodes.
pub(crate) fn hatch(svg: &Element) {
    let definitions = add(svg, "defs", "");
    let pattern = add(&definitions, "pattern", "");
    for (name, value) in [
        ("id", "hatch"),
        ("width", "10"),
        ("height", "10"),
        ("patternUnits", "userSpaceOnUse"),
    ] {
        set(&pattern, name, value);
    }
    let line = add(&pattern, "path", "hatch-line");
    // Office programs cannot rotate a pattern.
    set(&line, "d", "M-1 1L1 -1M0 10L10 0M9 11L11 9");
}
