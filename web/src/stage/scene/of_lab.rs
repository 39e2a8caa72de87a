//! Builds the scenes for the runs of a lab.

use crate::stage::scene::step::{is_of_second_client, view_of};
use crate::stage::scene::{
    ClientMark, ClientState, DisplayOptions, Fact, MessageMark, Motion, Payload, Scene, fraction,
};
use raft_lab::Lab;
use raft_lab::modes::drawing::{AbsenceReason, Messages};
use raft_lab::modes::focus::Focus;
use raft_lab::narration::violation::last_broken;
use raft_lab::playback::clock::Speed;
use raft_narration::story::caption::{Caption, has_other_quorum};
use raft_narration::topology::disks::DiskFault;
use raft_narration::topology::islands::islands;
use raft_narration::topology::membership::retired;
use raft_sim::{Cluster, EventKind, Micros, Observed, Record, Run, SubmissionState, Violation};

/// Wall time in which a lost message or an overwritten entry fades out.
const FADE_MICROS: u64 = 900_000;
/// Wall time in which a message that was too fast to see crosses its link.
const REPLAY_MICROS: u64 = 250_000;
/// The number of the latest records that are searched, which limits the work in a busy run.
const RECORDS_MAX: usize = 400;
/// At this speed or above, messages are too fast to click: they take at most a tenth of a second between two
/// nodes.
const UNCLICKABLE_SPEED_MIN: Speed = Speed::new(1, 5);
/// Below this speed, the user has time to read what the messages contain.
const READABLE_SPEED: Speed = Speed::new(1, 14);

/// Speed of simulated time on the stage.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Pace {
    /// Time is paused: every message can be clicked.
    #[default]
    Paused,
    /// Slow enough to click a message in flight.
    Slow,
    /// Too fast to click a message.
    Fast,
}

impl Scene {
    /// The scene of the current branch.
    pub fn of(lab: &Lab, motion: Motion) -> Self {
        let mut scene = Self::of_run(lab, lab.run(), motion);
        let drawing = lab.drawing();
        (scene.answers, scene.followed, scene.you) = (drawing.answers, drawing.followed, drawing.you);
        scene.told_entry = drawing.told_entry;
        scene.is_lesson = lab.is_in_chapter();
        scene.is_opening = lab.is_in_opening();
        // The opening shows only what a client still waits for, and the lab begins with the same picture.
        let is_visitors_turn = lab.is_visitors_turn();
        let hides_answers = scene.is_opening || is_visitors_turn;
        for client in std::iter::once(&mut scene.client).chain(&mut scene.second_client) {
            client
                .node
                .take_if(|_| hides_answers && client.state != ClientState::Waiting);
        }
        if let Messages::Only(shown) = drawing.messages {
            scene.fade = Micros::ZERO;
            scene.messages.retain(|message| Some(message.name) == shown);
            scene.messages.iter_mut().for_each(|message| message.along = 0.5);
        }
        if !lab.is_in_lesson() && lab.cluster().given().is_none() {
            scene.repairs = lab.narration().repairs();
        }
        if is_visitors_turn {
            scene.calm_down();
        }
        if drawing.shows_bug {
            scene.spare_bystanders(&lab.focus());
            if lab.shown_step().is_none() {
                scene.show_late_message(lab.cluster());
            }
        }
        for mark in &mut scene.nodes {
            if let Some((_, why, since)) = drawing.absent.iter().find(|(node, ..)| *node == mark.id) {
                mark.fact = match why {
                    AbsenceReason::Silent => Fact::Silent(since.0 / 1_000_000),
                    AbsenceReason::NoTape => Fact::NoTape,
                };
                mark.timer = None;
            }
        }
        scene
    }

    /// Lets recede what the story's caption is not about. A lesson and a table of logs direct the eye themselves.
    pub fn emphasise(&mut self, caption: &Caption, lab: &Lab) {
        let cluster = lab.cluster();
        if let Some(step) = lab.shown_step() {
            self.sentences.clone_from(&step.caption.marked);
            return self.show_step(step, cluster);
        }
        // Equal logs of two compared runs must look equal. A chapter's sentence is not the caption.
        if lab.history().compared().is_some() || lab.is_in_chapter() {
            return;
        }
        self.sentences.clone_from(&caption.marked);
        if lab.is_in_lesson() || cluster.given().is_some() {
            return;
        }
        self.about.clone_from(&caption.about);
        // The write on the small side of a split stays in front, beside its rival.
        let second = cluster.submissions().find_map(|write| match write.state {
            SubmissionState::Waiting { entry } if Some(write.id) == cluster.second_client() => {
                Some(entry.index)
            }
            _ => None,
        });
        self.about.first_entry = self.about.first_entry.into_iter().chain(second).min();
        let is_write_routine = self.client.is_routine && self.client.wait.is_none() && second.is_none();
        self.hides_count = is_write_routine && !caption.is_routine;
        self.hides_log_checks = lab.is_in_opening() && !self.about.is_election;
    }

    /// Removes what is left of the last fault, for a sentence that is about the whole run.
    pub fn calm_down(&mut self) {
        (self.about, self.sentences, self.second_client) = Default::default();
        self.repairs.clear();
    }

    /// The scene of any run, at the speed of the lab.
    pub fn of_run(lab: &Lab, run: &Run, motion: Motion) -> Self {
        let (cluster, speed) = (run.cluster(), lab.speed());
        let fade = Micros(lab.playback().span_of(FADE_MICROS).0.max(10_000));
        let mut scene = Self::with_islands(cluster, DisplayOptions { motion, fade }, &islands(run));
        (scene.client, scene.second_client) = (
            ClientMark::current(cluster, lab.drawing().shows_latest_request),
            ClientMark::second(cluster),
        );
        // Among more than two islands, a client's line would run through walls.
        for client in std::iter::once(&mut scene.client).chain(&mut scene.second_client) {
            client.node = client.node.filter(|_| scene.islands.len() <= 2);
        }
        scene.client_side = cluster.client_side().first().copied();
        for message in &mut scene.messages {
            message.is_of_second_client = is_of_second_client(message.kind, cluster);
        }
        for mark in &mut scene.nodes {
            // A chapter slows a disk only to put events in order.
            let is_shown = |fault: &DiskFault| *fault == DiskFault::Stalled || !lab.is_in_chapter();
            mark.disk = DiskFault::of(cluster, mark.id).filter(is_shown);
        }
        scene.retired = retired(run);
        for island in &mut scene.islands {
            island.has_other_quorum = has_other_quorum(cluster);
        }
        scene.pace = match lab.playing() {
            false => Pace::Paused,
            true if speed.slower_than(UNCLICKABLE_SPEED_MIN) => Pace::Slow,
            true => Pace::Fast,
        };
        if cluster.is_real() && scene.pace == Pace::Fast && motion == Motion::Smooth {
            scene
                .messages
                .extend(delivered(cluster, lab.playback().span_of(REPLAY_MICROS)));
        }
        if let Some(violation) = last_broken(run).filter(|_| !lab.drawing().hides_violations) {
            scene.mark_broken(violation);
        }
        if !lab.playing() || speed.slower_than(READABLE_SPEED) {
            scene.cargo = Payload::of_all(cluster);
        }
        // In the small rings of a comparison, a node's envelopes would cover each other. One speaks for those like it.
        if lab.history().compared().is_some() {
            let all = scene.cargo.clone();
            let first = |from, payload: &Payload| {
                (all.iter()).find_map(|(name, same)| (name.from == from && same == payload).then_some(*name))
            };
            (scene.cargo).retain(|(name, payload)| first(name.from, payload) == Some(*name));
        }
        scene
    }

    /// A violation is often found at a node that has kept every rule. A card says which nodes are harmed.
    fn spare_bystanders(&mut self, focus: &Focus) {
        for loss in (focus.notes.iter()).filter(|note| note.is_loss && !note.nodes.is_empty()) {
            for mark in &mut self.nodes {
                mark.breaks &= loss.nodes.contains(&mark.id);
            }
        }
    }

    /// Marks the nodes and the entry that violate an invariant.
    pub(crate) fn mark_broken(&mut self, violation: &Violation) {
        self.broken_entry = match violation {
            Violation::OutOfOrder { at, .. } => Some(at.0),
            _ => violation.entry().map(|index| index.0),
        };
        for mark in &mut self.nodes {
            mark.breaks = violation.nodes().any(|node| node == mark.id);
        }
    }
}

/// The records of the last `span` of simulated time, newest first.
pub(crate) fn recent_records(cluster: &Cluster, span: Micros) -> impl Iterator<Item = &Record> {
    let records = cluster.journal().iter().rev().take(RECORDS_MAX);
    records.take_while(move |record| cluster.now().since(record.at) < span)
}

/// The messages that have arrived in the last `span`, as if they had needed that long. A real message crosses a
/// healthy link between two frames, and would never be seen.
fn delivered(cluster: &Cluster, span: Micros) -> impl Iterator<Item = MessageMark> {
    let records = recent_records(cluster, span);
    records.filter_map(move |record| {
        let EventKind::Delivered(packet) = &record.what else {
            return None;
        };
        let along = fraction(cluster.now().since(record.at).0, span.0);
        Some(MessageMark::of(&view_of(packet, record.at), along, 1.0))
    })
}
