//! The choices in which correct Rafts differ.

use crate::bug::Bug;
use crate::message::Call;
use crate::raft::Role;
use fastrand::Rng;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Names {
    #[default]
    Snake,
    Camel,
    Go,
    Short,
    /// As in Martin Kleppmann's lecture notes.
    Kleppmann,
}

/// How a message names a node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum NodeIdFormat {
    #[default]
    Text,
    Position,
    NumberInName,
}

/// How a reply says yes or no.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Outcome {
    #[default]
    Bool,
    Number,
    Enum,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Entries {
    #[default]
    Object,
    ObjectWithIndex,
    List(&'static [&'static str]),
}

/// How an entry that is an object holds its command.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Commands {
    #[default]
    Object,
    Base64,
    Hex,
    /// The checker cannot read it, so no seed draws it.
    Scrambled,
}

/// What a refused append says about where to retry.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Hint {
    #[default]
    None,
    LogLength,
    Conflict,
    AfterCommit,
    /// Where the follower's term begins, at the earliest after its snapshot. The leader goes by nothing else.
    TermStart,
}

/// What a follower does with an append that begins inside its snapshot.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum AppendInsideSnapshot {
    #[default]
    Trim,
    Refuse,
    ConfirmCommitted,
}

/// The reply to an append without entries.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum HeartbeatReply {
    #[default]
    Normal,
    /// The leader reads only its term.
    AlwaysFalse,
    AlwaysTrue,
    None,
}

impl HeartbeatReply {
    pub(crate) const fn depends_on_log(self) -> bool {
        !matches!(self, Self::AlwaysFalse | Self::AlwaysTrue)
    }
}

/// What a node does right after a restart. All are safe, but only the first lets every exam get to its point.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum AfterRestart {
    #[default]
    Follows,
    Campaigns,
    /// A leader carries on in its term.
    Resumes,
}

/// The default is the Raft of Figure 2, as our guide spells it.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Style {
    pub(crate) names: Names,
    /// A field of Figure 2, and a name for it that the checker cannot know.
    pub(crate) unknown_field_name: Option<(&'static str, &'static str)>,
    pub(crate) wraps_fields: bool,
    pub(crate) omits_zeros: bool,
    pub(crate) counts_from_zero: bool,
    pub(crate) initial_term: i64,
    pub(crate) ids: NodeIdFormat,
    pub(crate) outcome: Outcome,
    pub(crate) entries: Entries,
    pub(crate) commands: Commands,
    /// Writes that arrive together share an entry.
    pub(crate) batches_writes: bool,
    /// An append also has the client's request for its last entry.
    pub(crate) carries_request: bool,
    /// The field with the sender's id has a name that does not say so.
    pub(crate) has_odd_sender_field: bool,
    /// A snapshot's data is sent as an object, not encoded in a string.
    pub(crate) data_as_object: bool,
    pub(crate) omits_in_reply_to: bool,
    /// The term stands next to the wrapper too. The receiver reads the one inside.
    pub(crate) repeats_term: bool,
    /// A snapshot travels in two chunks, with the `offset` and `done` of Figure 13.
    pub(crate) chunks_snapshots: bool,

    pub(crate) hint: Hint,
    /// A follower whose log is too short says so with term -1. Its leader crashes on other refusals without a conflict.
    pub(crate) marks_short_log: bool,
    pub(crate) match_index: bool,
    pub(crate) append_inside_snapshot: AppendInsideSnapshot,
    pub(crate) heartbeat_reply: HeartbeatReply,
    pub(crate) batch_max: Option<usize>,
    pub(crate) sends_with_heartbeat: bool,
    pub(crate) no_op: bool,
    /// It never applies entry 1, which is a no-op in any of its logs.
    pub(crate) skips_first_entry: bool,
    pub(crate) applies_at_tick: bool,
    /// The service takes one entry with each tick. No seed draws it.
    pub(crate) applies_slowly: bool,
    /// The service gets a snapshot only with the next append or timeout.
    pub(crate) restores_late: bool,
    pub(crate) new_term_resets_timer: bool,
    pub(crate) pre_vote: bool,
    /// The shortest election timeout and the heartbeat interval, if not those of our guide.
    pub(crate) timers_ms: Option<(u64, u64)>,
    pub(crate) forwards: bool,
    pub(crate) after_restart: AfterRestart,
    pub(crate) campaigns_at_start: bool,
    /// A candidate persists its term and its vote only when it wins. No seed draws it.
    pub(crate) persists_candidacy_late: bool,
    /// A follower stores only the first entry of an append.
    pub(crate) stores_one_entry: bool,
    /// A follower deletes a conflict and refuses. It accepts the next attempt.
    pub(crate) cuts_then_refuses: bool,
    /// A follower takes only the term from a snapshot of a newer term. Its leader counts no copy for a snapshot.
    pub(crate) adopts_term_before_snapshot: bool,
    /// It also refuses an append of a newer term, with that term.
    pub(crate) adopts_term_before_append: bool,
    /// In this role, it only steps down for a leader's request, and handles the next attempt. No seed draws it.
    pub(crate) only_steps_down_as: Option<Role>,
    /// A leader sends no commit index beyond what the receiver has confirmed, so its followers need no limit.
    pub(crate) limits_commit_to_match: bool,
    /// Each round of heartbeats has further ones with this previous index. Every follower refuses -1, and accepts 0.
    pub(crate) blank_heartbeats_after: Option<i64>,
    /// A success has -1 in a hint that nobody reads.
    pub(crate) marks_unused_hint: bool,
    /// It does not answer a vote request that it refuses.
    pub(crate) refuses_votes_silently: bool,
    /// While it has a live leader, it ignores candidates (§6).
    pub(crate) is_loyal: bool,
    /// A new leader refuses clients for a moment.
    pub(crate) waits_after_win: bool,
    /// A leader that hears no majority steps down in its own term.
    pub(crate) checks_quorum: bool,
    /// It repeats one unanswered append for each peer, unchanged, until a reply comes: in any role, and in later terms.
    pub(crate) repeats_appends: bool,
    /// The same for a vote request.
    pub(crate) repeats_votes: bool,
    /// It steps down if a reply's term is above the request's, but keeps its term and its vote. No seed draws it.
    pub(crate) yields_to_late_refusal: bool,
    pub(crate) ends_after_crash: bool,
    /// It does not flush its output, so it cannot be checked, and no seed draws it.
    pub(crate) buffers_output: bool,
    /// The same for its replies to other nodes alone.
    pub(crate) buffers_replies: bool,
    /// Its timers fire only when a message arrives. No seed draws it.
    pub(crate) blocks_on_input: bool,
    /// A follower leaves the term at 0 when it accepts an append or a snapshot. No seed draws it.
    pub(crate) success_lacks_term: bool,

    /// The number in the first node's name, if the program relies on it.
    pub(crate) first_node: Option<usize>,
    pub(crate) needs_envelope_id: bool,
    pub(crate) lacks_restarts: bool,
    pub(crate) lacks_snapshots: bool,
    pub(crate) lacks_applied: bool,

    pub(crate) bug: Option<Bug>,
}

/// Picks a value by its weight.
fn pick<T: Copy>(rng: &mut Rng, choices: &[(u32, T)]) -> T {
    let mut left = rng.u32(..choices.iter().map(|(weight, _)| weight).sum::<u32>());
    for (weight, choice) in choices {
        match left.checked_sub(*weight) {
            Some(rest) => left = rest,
            None => return *choice,
        }
    }
    unreachable!()
}

impl Style {
    pub(crate) fn draw(seed: u64) -> Self {
        let rng = &mut Rng::with_seed(seed);
        let one_in = |rng: &mut Rng, count| rng.u32(..count) == 0;
        let unknown_field_names = [
            (3, ("prev_log_index", "prevLog")),
            (1, ("prev_log_term", "anchor")),
            (1, ("last_log_index", "tip")),
            (1, ("leader_commit", "decided")),
            (1, ("entries", "batch")),
            (1, ("term", "epoch")),
        ];
        let names = [
            (3, Names::Snake),
            (2, Names::Camel),
            (3, Names::Go),
            (1, Names::Short),
            (1, Names::Kleppmann),
        ];
        let entries = [
            (5, Entries::Object),
            (4, Entries::ObjectWithIndex),
            (1, Entries::List(&["term", "op", "key", "value"])),
            (1, Entries::List(&["index", "term", "op", "key", "value"])),
            (1, Entries::List(&["key", "value", "op", "term"])),
        ];
        let hints = [Hint::None, Hint::LogLength, Hint::Conflict, Hint::AfterCommit];
        let append_inside_snapshot = [
            AppendInsideSnapshot::Trim,
            AppendInsideSnapshot::Refuse,
            AppendInsideSnapshot::ConfirmCommitted,
        ];
        let heartbeat_replies = [
            (22, HeartbeatReply::Normal),
            (2, HeartbeatReply::AlwaysFalse),
            (1, HeartbeatReply::None),
        ];
        let timers_ms = [
            (4, None),
            (2, Some((300, 100))),
            (1, Some((1_000, 150))),
            (1, Some((2_000, 500))),
        ];
        let mut style = Self {
            names: pick(rng, &names),
            unknown_field_name: Some(pick(rng, &unknown_field_names)).filter(|_| one_in(rng, 15)),
            wraps_fields: one_in(rng, 6),
            omits_zeros: one_in(rng, 6),
            counts_from_zero: one_in(rng, 3),
            initial_term: one_in(rng, 5).into(),
            ids: pick(
                rng,
                &[
                    (5, NodeIdFormat::Text),
                    (2, NodeIdFormat::Position),
                    (1, NodeIdFormat::NumberInName),
                ],
            ),
            outcome: pick(
                rng,
                &[(8, Outcome::Bool), (1, Outcome::Number), (1, Outcome::Enum)],
            ),
            entries: pick(rng, &entries),
            omits_in_reply_to: one_in(rng, 4),
            hint: pick(rng, &hints.map(|hint| (1, hint))),
            match_index: one_in(rng, 3),
            append_inside_snapshot: pick(rng, &append_inside_snapshot.map(|choice| (1, choice))),
            heartbeat_reply: pick(rng, &heartbeat_replies),
            batch_max: pick(rng, &[(4, None), (1, Some(1)), (1, Some(3))]),
            sends_with_heartbeat: one_in(rng, 3),
            no_op: one_in(rng, 4),
            applies_at_tick: one_in(rng, 3),
            restores_late: one_in(rng, 5),
            new_term_resets_timer: one_in(rng, 2),
            pre_vote: one_in(rng, 6),
            timers_ms: pick(rng, &timers_ms),
            forwards: one_in(rng, 3),
            first_node: pick(rng, &[(14, None), (1, Some(0)), (1, Some(1))]),
            needs_envelope_id: one_in(rng, 16),
            lacks_restarts: one_in(rng, 3),
            lacks_snapshots: one_in(rng, 3),
            lacks_applied: one_in(rng, 3),
            data_as_object: one_in(rng, 2),
            commands: pick(
                rng,
                &[(7, Commands::Object), (2, Commands::Base64), (1, Commands::Hex)],
            ),
            batches_writes: one_in(rng, 6),
            carries_request: one_in(rng, 6),
            has_odd_sender_field: one_in(rng, 5),
            campaigns_at_start: one_in(rng, 6),
            stores_one_entry: one_in(rng, 8),
            cuts_then_refuses: one_in(rng, 6),
            marks_unused_hint: one_in(rng, 2),
            refuses_votes_silently: one_in(rng, 10),
            is_loyal: one_in(rng, 8),
            repeats_term: one_in(rng, 2),
            chunks_snapshots: one_in(rng, 4),
            waits_after_win: one_in(rng, 6),
            checks_quorum: one_in(rng, 8),
            ends_after_crash: one_in(rng, 4),
            ..Self::default()
        };
        if one_in(rng, 8) {
            style.hint = Hint::TermStart;
        }
        if one_in(rng, 12) {
            style.heartbeat_reply = HeartbeatReply::AlwaysTrue;
        }
        (style.repeats_appends, style.repeats_votes) = (one_in(rng, 5), one_in(rng, 8));
        (style.adopts_term_before_snapshot, style.adopts_term_before_append) =
            (one_in(rng, 6), one_in(rng, 10));
        style.limits_commit_to_match = one_in(rng, 6);
        style.blank_heartbeats_after = one_in(rng, 8).then_some(-1);
        style.resolve_conflicts()
    }

    /// Changes the choices that would be wrong next to the others.
    fn resolve_conflicts(mut self) -> Self {
        if self.names == Names::Kleppmann {
            // His messages have lengths instead of indexes.
            (self.counts_from_zero, self.match_index) = (false, true);
        }
        // Maelstrom, which sends an `id`, begins with n0.
        self.needs_envelope_id &= self.first_node != Some(1);
        // Only the request tells the leader that a refusal is for a heartbeat.
        self.omits_in_reply_to &= self.heartbeat_reply.depends_on_log();
        self.blank_heartbeats_after.take_if(|_| self.omits_in_reply_to);
        self.data_as_object &= !self.chunks_snapshots;
        // Its leader would never hear from an idle follower.
        self.checks_quorum &= self.heartbeat_reply != HeartbeatReply::None;
        // Without the request, only the reply can say what it confirms.
        self.match_index |= self.omits_in_reply_to;
        if self.stores_one_entry && !self.match_index {
            self.batch_max = Some(1);
        }
        let can_make_progress = match self.append_inside_snapshot {
            AppendInsideSnapshot::Trim => true,
            AppendInsideSnapshot::Refuse => matches!(self.hint, Hint::Conflict | Hint::AfterCommit),
            AppendInsideSnapshot::ConfirmCommitted => self.match_index,
        };
        if !can_make_progress {
            self.append_inside_snapshot = AppendInsideSnapshot::Trim;
        }
        self
    }

    /// Adds a bug, and changes the choices that would make it harmless or hide it.
    pub(crate) fn with(mut self, bug: Bug) -> Self {
        match bug {
            Bug::CommitsOldTerms => (self.no_op, self.heartbeat_reply) = (false, HeartbeatReply::Normal),
            Bug::ConfirmsOwnTail => {
                (self.match_index, self.no_op, self.heartbeat_reply) = (true, false, HeartbeatReply::Normal);
            }
            // A no-op makes the leader's log newer than that of any candidate of its term, and takes the place of its
            // first heartbeat.
            Bug::WinningClearsVote | Bug::DeposedInOldTerm(Call::Append) => self.no_op = false,
            Bug::DeposedInOldTerm(_) => {
                (self.no_op, self.lacks_snapshots, self.heartbeat_reply) =
                    (false, false, HeartbeatReply::Normal);
            }
            Bug::HeartbeatUnchecked => (self.no_op, self.limits_commit_to_match) = (false, false),
            Bug::HintInsideSnapshot => {
                (self.lacks_snapshots, self.limits_commit_to_match) = (false, false);
                (self.hint, self.append_inside_snapshot) = (Hint::Conflict, AppendInsideSnapshot::Refuse);
            }
            Bug::CountsUnreadSnapshot => {
                (self.lacks_snapshots, self.adopts_term_before_snapshot) = (false, true);
                (self.hint, self.blank_heartbeats_after) = (Hint::Conflict, None);
            }
            Bug::CommitsBeyondAppend => (self.batch_max, self.limits_commit_to_match) = (Some(1), false),
            Bug::RefusedVoteResetsTimer => self.pre_vote = false,
            Bug::VoteNotPersisted
            | Bug::LogNotPersisted
            | Bug::HeartbeatTermNotPersisted
            | Bug::DiscardsStateOnLoading => {
                self.lacks_restarts = false;
            }
            Bug::DropsAppendAcrossSnapshot | Bug::MisplacesAppendFromStart => {
                (self.lacks_snapshots, self.stores_one_entry) = (false, false);
            }
            Bug::SnapshotBringsNoTerm | Bug::HintSearchEntersSnapshot => self.lacks_snapshots = false,
            Bug::LeaderSearchEntersSnapshot => {
                (self.lacks_snapshots, self.hint, self.cuts_then_refuses) = (false, Hint::Conflict, false);
            }
            // Cutting first changes the length, which makes this bug harmless.
            Bug::PersistsOnlyNewLength => (self.lacks_restarts, self.cuts_then_refuses) = (false, false),
            Bug::LonelyLeaderClearsVote => {
                (self.checks_quorum, self.no_op, self.heartbeat_reply) =
                    (true, false, HeartbeatReply::Normal);
            }
            Bug::AppendsAllAfterConflict => (self.cuts_then_refuses, self.stores_one_entry) = (false, false),
            Bug::SnapshotReplyConfirmsLog | Bug::RefusesKnownSnapshot => {
                (self.lacks_snapshots, self.hint) = (false, Hint::Conflict);
            }
            Bug::SnapshotReplyBringsNoTerm
            | Bug::SnapshotWipesLog
            | Bug::OlderSnapshotWipesLog
            | Bug::IgnoresSnapshots => {
                self.lacks_snapshots = false;
            }
            Bug::FollowerAppliesAgain | Bug::FollowerNeverApplies => self.lacks_applied = false,
            Bug::SnapshotOvertakesEntries => {
                (self.lacks_snapshots, self.lacks_applied) = (false, false);
                self.applies_slowly = true;
            }
            // It finds the conflict before it compares the commands.
            Bug::KeepsEqualCommand => self.cuts_then_refuses = false,
            Bug::ComparesReplyWithRequest(..) | Bug::TakesRequestTerm => self.omits_in_reply_to = false,
            Bug::RareHeartbeats => (self.timers_ms, self.checks_quorum) = (Some((300, 750)), false),
            Bug::GrantedVoteResetsNoTimer => self.new_term_resets_timer = false,
            Bug::RefusalEchoesOldTerm => self.refuses_votes_silently = false,
            Bug::FollowerTakesNoTermFromAppends => self.campaigns_at_start = true,
            Bug::RestoresOldSnapshot => (self.lacks_snapshots, self.lacks_applied) = (false, false),
            Bug::PersistsEmptySnapshot | Bug::InstalledSnapshotNotPersisted => {
                (self.lacks_snapshots, self.lacks_restarts) = (false, false);
            }
            _ => {}
        }
        self.bug = Some(bug);
        self
    }
}
