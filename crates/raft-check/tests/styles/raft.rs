//! The Raft of Figures 2 and 13, with a key-value store whose reads go through the log.

use crate::bug::Bug;
use crate::message::{Append, AppendReply, Call, Entry, Message, Snapshot, VoteRequest};
use crate::style::{AfterRestart, AppendInsideSnapshot, HeartbeatReply, Hint, Style};
use fastrand::Rng;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;
use std::time::Duration;

const TICK: Duration = Duration::from_millis(10);
/// A previous index that no log matches.
const NO_INDEX: i64 = -1;
const WAIT_AFTER_WIN: Duration = Duration::from_millis(50);

#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct PersistentState {
    term: i64,
    voted_for: Option<usize>,
    /// The latest term that this node has led.
    led: Option<i64>,
    snapshot: Snapshot,
    /// The entries after the snapshot.
    log: Vec<Entry>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Role {
    #[default]
    Follower,
    PreCandidate,
    Candidate,
    Leader,
}

pub(crate) enum Effect {
    Request {
        to: usize,
        id: u64,
        message: Message,
    },
    /// `client` is the request, as it was passed to [`Raft::submit`].
    Answer {
        client: Value,
        body: Value,
    },
    Applied(Entry),
    Restored(i64),
}

#[derive(Default)]
pub(crate) struct Raft {
    pub(crate) now: Duration,
    pub(crate) effects: Vec<Effect>,
    pub(crate) disk: PersistentState,
    pub(crate) leader: Option<usize>,
    pub(crate) has_crashed: bool,
    style: Style,
    rng: Rng,
    me: usize,
    size: usize,
    state: PersistentState,
    role: Role,
    commit: i64,
    applied: i64,
    store: Map<String, Value>,
    /// The next election, or the leader's next heartbeat.
    timer: Duration,
    apply_at: Option<Duration>,
    /// Committed entries that the service had not got when a snapshot replaced them.
    overtaken: Vec<Entry>,
    leader_heard_at: Duration,
    votes: Vec<usize>,
    /// Everybody who has ever voted for this node.
    old_votes: Vec<usize>,
    wins: u32,
    won_at: Duration,
    /// When the leader has last heard from each peer.
    heard_at: Vec<Duration>,
    next: Vec<i64>,
    matched: Vec<i64>,
    last_id: u64,
    /// The previous and the last index of each request that was sent as the leader of this term.
    sent: BTreeMap<u64, (i64, i64)>,
    /// The term in which each request was sent.
    sent_in: BTreeMap<u64, i64>,
    /// The requests that it repeats, by peer.
    unanswered: BTreeMap<(usize, Call), Message>,
    repeat_at: Option<Duration>,
    /// Clients by the index and term of their entries.
    waiting: BTreeMap<(i64, i64), Value>,
}

impl Raft {
    pub(crate) fn new(
        style: Style,
        (me, size): (usize, usize),
        disk: Option<PersistentState>,
        now: Duration,
        seed: u64,
    ) -> Self {
        let has_restarted = disk.is_some();
        let disk = disk.filter(|_| style.bug != Some(Bug::DiscardsStateOnLoading));
        let disk = disk.unwrap_or_else(|| PersistentState {
            term: style.initial_term,
            ..PersistentState::default()
        });
        let mut raft = Self {
            now,
            style,
            rng: Rng::with_seed(seed),
            me,
            size,
            commit: disk.snapshot.last_included_index,
            state: disk.clone(),
            disk,
            ..Self::default()
        };
        raft.reset_timer();
        raft.restore();
        match style.after_restart {
            AfterRestart::Campaigns if has_restarted => raft.campaign(Role::Candidate),
            AfterRestart::Resumes if raft.state.led == Some(raft.state.term) => raft.lead(),
            _ if style.campaigns_at_start && !has_restarted => raft.timer = now,
            _ => {}
        }
        raft
    }

    pub(crate) fn deadline(&self) -> Duration {
        [self.apply_at, self.repeat_at]
            .into_iter()
            .flatten()
            .fold(self.timer, Duration::min)
    }

    pub(crate) fn tick(&mut self) {
        if self.apply_at.take_if(|at| *at <= self.now).is_some() {
            self.apply();
        }
        if self.repeat_at.take_if(|at| *at <= self.now).is_some() {
            for ((peer, _), message) in self.unanswered.clone() {
                self.send(peer, message);
            }
        }
        if self.timer <= self.now {
            match self.role {
                Role::Leader if self.style.checks_quorum && !self.hears_majority() => {
                    self.role = Role::Follower;
                    self.reset_timer();
                    if self.has(Bug::LonelyLeaderClearsVote) {
                        self.state.voted_for = None;
                    }
                }
                Role::Leader => self.heartbeat(),
                _ if self.style.pre_vote => self.campaign(Role::PreCandidate),
                _ => self.campaign(Role::Candidate),
            }
            self.restore();
        }
    }

    /// Returns the reply.
    pub(crate) fn receive(
        &mut self,
        from: usize,
        in_reply_to: Option<u64>,
        message: Message,
    ) -> Option<Message> {
        if let Some((call, term)) = message.as_reply() {
            self.unanswered.remove(&(from, call));
            if self.role == Role::Leader && term > self.state.term && self.has(Bug::DeposedInOldTerm(call)) {
                (self.role, self.state.voted_for) = (Role::Follower, None);
                self.reset_timer();
            }
            let asked = in_reply_to.and_then(|id| self.sent_in.get(&id).copied());
            if let Some(asked) = asked.filter(|_| term > self.state.term && self.has(Bug::TakesRequestTerm)) {
                (self.role, self.state.term) = (Role::Follower, asked);
                self.reset_timer();
                return None;
            }
            if asked.is_some_and(|asked| term > asked) {
                self.compare_with_request(call, term);
            }
        }
        let (role, old_term) = (self.role, self.state.term);
        let only_steps_down = self.style.only_steps_down_as == Some(role);
        let has_leader = role == Role::Leader
            || (self.leader.is_some() && self.now < self.leader_heard_at + self.timers().0);
        if !(self.style.is_loyal && has_leader && matches!(message, Message::RequestVote(_))) {
            self.observe_term(&message);
        }
        let term = self.state.term;
        let sent = in_reply_to.and_then(|id| self.sent.get(&id).copied());
        match message {
            Message::PreVote(request) => {
                let vote_granted = request.term > term && !has_leader && self.is_up_to_date(request);
                return Some(Message::PreVoteReply { term, vote_granted });
            }
            Message::RequestVote(request) => {
                let vote_granted = self.vote(request);
                let term = if self.has(Bug::RefusalEchoesOldTerm) {
                    term.min(request.term)
                } else {
                    term
                };
                return (vote_granted || !self.style.refuses_votes_silently)
                    .then_some(Message::RequestVoteReply { term, vote_granted });
            }
            Message::AppendEntries(mut append) => {
                let is_heartbeat = append.entries.is_empty();
                let (timer, theirs) = (self.timer, append.term);
                if theirs > old_term && self.has(Bug::FirstAppendUnread) {
                    let match_index = append
                        .entries
                        .last()
                        .map_or(append.prev_log_index, |entry| entry.index);
                    return Some(Message::AppendEntriesReply(AppendReply {
                        term,
                        success: true,
                        match_index,
                        ..AppendReply::default()
                    }));
                }
                if theirs > old_term && self.style.adopts_term_before_append || only_steps_down {
                    append.prev_log_index = NO_INDEX;
                }
                let mut reply = self.append(append);
                match self.style.bug {
                    Some(Bug::RefusingLeaderStays) if role == Role::Leader && !reply.success => {
                        self.role = role;
                    }
                    Some(Bug::ConflictResetsNoTimer) if reply.conflict_term > 0 => self.timer = timer,
                    Some(Bug::OldLeaderEndsCandidacy) if role == Role::Candidate => {
                        self.role = Role::Follower;
                    }
                    Some(Bug::FollowerTakesNoTermFromAppends) => reply.term = term.max(theirs),
                    _ => {}
                }
                if reply.success && self.style.success_lacks_term {
                    reply.term = 0;
                }
                match self.style.heartbeat_reply {
                    HeartbeatReply::AlwaysFalse if is_heartbeat => {
                        reply = AppendReply {
                            term,
                            ..AppendReply::default()
                        }
                    }
                    HeartbeatReply::AlwaysTrue if is_heartbeat => {
                        reply = AppendReply {
                            term,
                            success: theirs == term,
                            ..AppendReply::default()
                        }
                    }
                    HeartbeatReply::None if is_heartbeat => return None,
                    _ => {}
                }
                return Some(Message::AppendEntriesReply(reply));
            }
            Message::InstallSnapshot {
                term: theirs,
                leader_id,
                snapshot,
            } => {
                let mut match_index = 0;
                if theirs >= term {
                    match_index = snapshot.last_included_index;
                    self.follow(leader_id);
                    if self.has(Bug::RefusesKnownSnapshot) && match_index <= self.base() {
                        // Without an index in the reply, only silence can refuse.
                        return self
                            .style
                            .match_index
                            .then_some(Message::InstallSnapshotReply { term, match_index: 0 });
                    }
                    let is_unread =
                        theirs > old_term && self.style.adopts_term_before_snapshot || only_steps_down;
                    if !is_unread && !self.has(Bug::IgnoresSnapshots) {
                        self.install(snapshot);
                    }
                }
                let term = if theirs >= term && self.style.success_lacks_term {
                    0
                } else {
                    term
                };
                return Some(Message::InstallSnapshotReply { term, match_index });
            }
            Message::PreVoteReply {
                vote_granted: true, ..
            } if self.role == Role::PreCandidate => self.count_vote(from),
            Message::RequestVoteReply {
                term: theirs,
                vote_granted: true,
            } if self.role == Role::Candidate && theirs == term => {
                self.count_vote(from);
            }
            Message::RequestVoteReply {
                vote_granted: true, ..
            } if self.role == Role::Follower && self.has(Bug::FollowerCountsVotes) => self.count_vote(from),
            Message::AppendEntriesReply(reply) => self.update_progress(from, sent, reply),
            Message::InstallSnapshotReply { .. } if self.style.hint == Hint::TermStart => {}
            Message::InstallSnapshotReply { term, match_index }
                if self.has(Bug::SnapshotReplyConfirmsLog) =>
            {
                let reply = AppendReply {
                    term,
                    success: true,
                    match_index: self.last(),
                    ..AppendReply::default()
                };
                self.update_progress(from, Some((match_index - 1, self.last())), reply);
            }
            Message::InstallSnapshotReply { term: theirs, .. }
                if self.style.adopts_term_before_snapshot && !self.has(Bug::CountsUnreadSnapshot) =>
            {
                self.continue_after_snapshot(from, theirs);
            }
            Message::InstallSnapshotReply { term, match_index } => {
                self.update_progress(
                    from,
                    sent,
                    AppendReply {
                        term,
                        success: true,
                        match_index,
                        ..AppendReply::default()
                    },
                );
            }
            _ => {}
        }
        None
    }

    /// Takes a client's request. Returns false if this node does not lead.
    pub(crate) fn submit(&mut self, client: &Value) -> bool {
        if self.role != Role::Leader || self.style.waits_after_win && self.now < self.won_at + WAIT_AFTER_WIN
        {
            return false;
        }
        self.push(&client["body"]);
        self.waiting
            .insert((self.last(), self.state.term), client.clone());
        if !self.style.sends_with_heartbeat {
            self.peers().for_each(|peer| self.replicate(peer));
        }
        true
    }

    pub(crate) fn take_snapshot(&mut self) {
        if self.applied > self.base() {
            self.compact(Snapshot {
                last_included_index: self.applied,
                last_included_term: self.term_at(self.applied).unwrap(),
                data: self.store.clone(),
            });
            self.persist_with_snapshot();
        }
    }

    // Elections

    fn observe_term(&mut self, message: &Message) {
        let (term, is_heartbeat) = match message {
            Message::PreVote(_) => return,
            Message::AppendEntries(append) => (append.term, append.entries.is_empty()),
            Message::RequestVote(VoteRequest { term, .. })
            | Message::AppendEntriesReply(AppendReply { term, .. })
            | Message::PreVoteReply { term, .. }
            | Message::RequestVoteReply { term, .. }
            | Message::InstallSnapshot { term, .. }
            | Message::InstallSnapshotReply { term, .. } => (*term, false),
        };
        let is_overlooked = match (self.style.bug, message) {
            (Some(Bug::FollowerTakesNoTermFromAppends), Message::AppendEntries(_)) => {
                self.role == Role::Follower
            }
            (Some(Bug::RefusedCandidateBringsNoTerm), Message::RequestVote(request)) => {
                !self.is_up_to_date(*request)
            }
            (Some(Bug::RefusedVoteBringsNoTerm), Message::RequestVoteReply { .. })
            | (Some(Bug::SnapshotReplyBringsNoTerm), Message::InstallSnapshotReply { .. })
            | (Some(Bug::SnapshotBringsNoTerm), Message::InstallSnapshot { .. }) => true,
            (Some(Bug::DeposedInOldTerm(call)), _) => message.as_reply() == Some((call, term)),
            _ => false,
        };
        if term > self.state.term && !is_overlooked {
            if self.role == Role::Leader
                && matches!(message, Message::AppendEntriesReply(_))
                && (self.has(Bug::ReplyLeavesLeaderWithoutTimer)
                    || self.has(Bug::TimerEndsWhileLeading) && self.now > self.won_at + 2 * self.timers().0)
            {
                self.timer = Duration::MAX;
            } else if self.role == Role::Leader || self.style.new_term_resets_timer {
                self.reset_timer();
            }
            (self.state.term, self.state.voted_for) = (term, None);
            (self.role, self.leader) = (Role::Follower, None);
            if !(is_heartbeat && self.has(Bug::HeartbeatTermNotPersisted)) {
                self.persist();
            }
        }
    }

    /// Handles a reply whose term is above that of its request.
    fn compare_with_request(&mut self, call: Call, term: i64) {
        if self.has(Bug::ComparesReplyWithRequest(
            call,
            self.role,
            term.cmp(&self.state.term),
        )) {
            (self.state.term, self.state.voted_for) = (term, None);
        } else if !self.style.yields_to_late_refusal {
            return;
        }
        self.role = Role::Follower;
        self.reset_timer();
    }

    fn campaign(&mut self, role: Role) {
        let request = VoteRequest {
            term: self.state.term + 1,
            candidate_id: self.me,
            last_log_index: self.last(),
            last_log_term: self.last_term(),
        };
        (self.role, self.leader, self.votes) = (role, None, vec![self.me]);
        self.reset_timer();
        if role == Role::PreCandidate {
            return self
                .peers()
                .for_each(|peer| self.send(peer, Message::PreVote(request)));
        }
        (self.state.term, self.state.voted_for) = (request.term, Some(self.me));
        if !self.style.persists_candidacy_late {
            self.persist();
        }
        self.peers()
            .for_each(|peer| self.send(peer, Message::RequestVote(request)));
    }

    fn is_up_to_date(&self, request: VoteRequest) -> bool {
        match self.style.bug {
            Some(Bug::VoteIgnoresLog) => true,
            Some(Bug::VoteIgnoresLastTerm) => request.last_log_index >= self.last(),
            _ => (request.last_log_term, request.last_log_index) >= (self.last_term(), self.last()),
        }
    }

    fn vote(&mut self, request: VoteRequest) -> bool {
        let is_free = self
            .state
            .voted_for
            .is_none_or(|node| node == request.candidate_id)
            || self.has(Bug::VotesTwice);
        let is_granted = request.term == self.state.term && is_free && self.is_up_to_date(request);
        if is_granted {
            self.state.voted_for = Some(request.candidate_id);
            self.persist();
        }
        let resets_timer = if is_granted {
            !self.has(Bug::GrantedVoteResetsNoTimer)
        } else {
            self.has(Bug::RefusedVoteResetsTimer)
        };
        if self.role != Role::Leader && resets_timer {
            self.reset_timer();
        }
        is_granted
    }

    fn count_vote(&mut self, from: usize) {
        if !self.votes.contains(&from) || self.has(Bug::CountsVotesTwice) {
            self.votes.push(from);
        }
        if self.has(Bug::KeepsOldVotes) && self.role == Role::Candidate {
            self.old_votes.extend(&self.votes);
            self.old_votes.sort_unstable();
            self.old_votes.dedup();
            self.votes.clone_from(&self.old_votes);
        }
        match self.role {
            _ if self.votes.len() <= self.size / 2 => {}
            Role::PreCandidate => self.campaign(Role::Candidate),
            _ => self.lead(),
        }
    }

    fn lead(&mut self) {
        (self.role, self.wins) = (Role::Leader, self.wins + 1);
        (self.next, self.matched) = (vec![self.last() + 1; self.size], vec![0; self.size]);
        (self.won_at, self.heard_at) = (self.now, vec![self.now; self.size]);
        self.sent.clear();
        if self.style.persists_candidacy_late {
            self.persist();
        }
        self.state.led = Some(self.state.term);
        if self.has(Bug::WinningClearsVote) {
            self.state.voted_for = None;
        }
        if self.style.no_op {
            self.push(&json!({ "type": "noop" }));
        }
        self.heartbeat();
    }

    // The follower

    fn follow(&mut self, leader: usize) {
        if self.role == Role::Candidate && self.has(Bug::SteppingDownClearsVote) {
            self.state.voted_for = None;
        }
        (self.role, self.leader, self.leader_heard_at) = (Role::Follower, Some(leader), self.now);
        self.reset_timer();
    }

    fn append(&mut self, mut append: Append) -> AppendReply {
        let refusal = AppendReply {
            term: self.state.term,
            log_length: self.last(),
            ..AppendReply::default()
        };
        if append.term < self.state.term && !self.has(Bug::AcceptsOldLeader) {
            return refusal;
        }
        self.follow(append.leader_id);
        self.restore();
        if append.prev_log_index == NO_INDEX {
            return refusal;
        }
        let success = |match_index| AppendReply {
            success: true,
            match_index,
            log_length: 0,
            ..refusal
        };
        let next_index = self.commit + 1;
        let retry = |conflict_index, conflict_term| AppendReply {
            conflict_index,
            conflict_term,
            next_index,
            ..refusal
        };
        let (previous, base) = (append.prev_log_index, self.base());
        if self.style.stores_one_entry {
            append.entries.truncate(1);
        }
        let is_conflict = |entry: &&Entry| self.entry(entry.index).is_some_and(|own| own.term != entry.term);
        if let Some(conflict) = append
            .entries
            .iter()
            .find(is_conflict)
            .filter(|_| self.style.cuts_then_refuses)
        {
            self.state.log.retain(|entry| entry.index < conflict.index);
            self.persist();
            return retry(previous + 1, 0);
        }
        let end = append.entries.last().map_or(previous, |entry| entry.index);
        if append.entries.is_empty() && self.has(Bug::HeartbeatUnchecked) {
            self.commit_to(append.leader_commit.min(self.last()));
            return success(end);
        }
        match self.term_at(previous) {
            None if previous > base && self.style.hint == Hint::TermStart => {
                return retry(self.first_of(self.last_term()), 0);
            }
            None if previous > base && self.style.marks_short_log => {
                return AppendReply {
                    term: -1,
                    ..retry(self.last() + 1, 0)
                };
            }
            None if previous > base => return retry(self.last() + 1, 0),
            None if self.has(Bug::DropsAppendAcrossSnapshot) => return success(end),
            None if self.has(Bug::MisplacesAppendFromStart) && previous == 0 => {
                append.entries.iter_mut().for_each(|entry| entry.index += base);
            }
            None => match self.style.append_inside_snapshot {
                AppendInsideSnapshot::Trim => append.entries.retain(|entry| entry.index > base),
                AppendInsideSnapshot::Refuse if self.has(Bug::HintInsideSnapshot) => return retry(base, 0),
                AppendInsideSnapshot::Refuse => return retry(base + 1, 0),
                AppendInsideSnapshot::ConfirmCommitted => return success(self.commit),
            },
            Some(term) if term != append.prev_log_term && !self.has(Bug::IgnoresPreviousTerm) => {
                self.has_crashed =
                    self.has(Bug::HintSearchEntersSnapshot) && base > 0 && self.term_at(base) == Some(term);
                self.has_crashed |= self.has(Bug::CrashesOnConflict);
                return retry(self.first_of(term), term);
            }
            Some(_) => {}
        }
        let conflict = (append.entries.iter())
            .position(|entry| self.entry(entry.index).is_some_and(|own| own.term != entry.term));
        if let Some(shift) = conflict.filter(|_| self.has(Bug::AppendsAllAfterConflict)) {
            let shift = i64::try_from(shift).unwrap();
            append.entries.iter_mut().for_each(|entry| entry.index += shift);
        }
        for entry in append.entries {
            let has_same_command = self
                .entry(entry.index)
                .is_some_and(|own| own.value == entry.value);
            if has_same_command && self.has(Bug::KeepsEqualCommand) {
                continue;
            }
            let term = if self.has(Bug::ComparesWithRequestTerm) {
                append.term
            } else {
                entry.term
            };
            if self.term_at(entry.index) != Some(term) || self.has(Bug::TruncatesWithoutConflict) {
                self.state.log.retain(|stored| stored.index < entry.index);
                self.state.log.push(entry);
                if !self.has(Bug::PersistsOnlyNewLength) || self.state.log.len() != self.disk.log.len() {
                    self.persist();
                }
            }
        }
        let has_no_limit = self.style.limits_commit_to_match || self.has(Bug::CommitsBeyondAppend);
        self.commit_to(
            append
                .leader_commit
                .min(if has_no_limit { self.last() } else { end }),
        );
        AppendReply {
            conflict_index: -i64::from(self.style.marks_unused_hint),
            ..success(if self.has(Bug::ConfirmsOwnTail) {
                self.last()
            } else {
                end
            })
        }
    }

    fn install(&mut self, snapshot: Snapshot) {
        let index = snapshot.last_included_index;
        if index < self.base() && self.has(Bug::OlderSnapshotWipesLog) {
            self.state.log.clear();
            return self.compact(snapshot);
        }
        if index
            <= if self.has(Bug::RestoresOldSnapshot) {
                self.base()
            } else {
                self.commit
            }
        {
            return;
        }
        if self.has(Bug::SnapshotOvertakesEntries) {
            let waiting = (self.applied + 1..=self.commit).filter_map(|index| self.entry(index));
            self.overtaken = waiting.cloned().collect();
        }
        if self.term_at(index) != Some(snapshot.last_included_term) || self.has(Bug::SnapshotWipesLog) {
            self.state.log.clear();
        }
        self.compact(snapshot);
        if !self.has(Bug::InstalledSnapshotNotPersisted) {
            self.persist_with_snapshot();
        }
        (self.commit, self.applied) = (index, 0);
        if !self.style.restores_late {
            self.restore();
        }
    }

    // The leader

    fn push(&mut self, body: &Value) {
        self.state.log.push(Entry {
            index: self.last() + 1,
            term: self.state.term,
            op: body["type"].as_str().unwrap().to_owned(),
            key: body["key"].clone(),
            value: body["value"].clone(),
        });
        self.persist();
    }

    fn heartbeat(&mut self) {
        self.timer = self.now + self.timers().1;
        if self.wins == 1 || !self.has(Bug::SilentAfterSecondWin) {
            self.peers().for_each(|peer| self.replicate(peer));
        }
        if let Some(previous) = self.style.blank_heartbeats_after {
            self.peers()
                .for_each(|peer| self.send_blank_heartbeat(peer, previous));
        }
    }

    /// It is not listed in `sent`, so its reply changes no progress.
    fn send_blank_heartbeat(&mut self, peer: usize, previous: i64) {
        let append = Append {
            term: self.state.term,
            leader_id: self.me,
            prev_log_index: previous,
            prev_log_term: 0,
            entries: Vec::new(),
            leader_commit: self.commit_for(peer),
        };
        self.send(peer, Message::AppendEntries(append));
    }

    fn commit_for(&self, peer: usize) -> i64 {
        if self.style.limits_commit_to_match {
            self.commit.min(self.matched[peer])
        } else {
            self.commit
        }
    }

    fn hears_majority(&self) -> bool {
        let is_recent = |peer: &usize| self.now < self.heard_at[*peer] + 2 * self.timers().0;
        self.peers().filter(is_recent).count() >= self.size / 2
    }

    fn replicate(&mut self, peer: usize) {
        if self.style.hint == Hint::TermStart {
            self.next[peer] = self.next[peer].max(self.base() + 1);
        }
        self.send_after(peer, self.next[peer] - 1);
    }

    fn send_after(&mut self, peer: usize, previous: i64) {
        let (term, leader_id) = (self.state.term, self.me);
        let (message, end) = if let Some(prev_log_term) = self.term_at(previous) {
            let later = self.state.log.iter().filter(|entry| entry.index > previous);
            let entries: Vec<_> = later
                .take(self.style.batch_max.unwrap_or(usize::MAX))
                .cloned()
                .collect();
            let end = entries.last().map_or(previous, |entry| entry.index);
            let append = Append {
                term,
                leader_id,
                prev_log_index: previous,
                prev_log_term,
                entries,
                leader_commit: self.commit_for(peer),
            };
            (Message::AppendEntries(append), end)
        } else {
            let snapshot = self.state.snapshot.clone();
            (
                Message::InstallSnapshot {
                    term,
                    leader_id,
                    snapshot,
                },
                self.base(),
            )
        };
        self.send(peer, message);
        self.sent.insert(self.last_id, (previous, end));
    }

    /// Updates a follower's progress from its reply.
    fn update_progress(&mut self, peer: usize, sent: Option<(i64, i64)>, reply: AppendReply) {
        let is_current =
            [self.state.term, -1].contains(&reply.term) || self.style.success_lacks_term && reply.term == 0;
        if self.role != Role::Leader || !is_current {
            return;
        }
        self.heard_at[peer] = self.now;
        let (previous, end) = match sent {
            None if self.style.omits_in_reply_to => (self.next[peer] - 1, reply.match_index),
            None => return,
            Some((previous, end)) if previous == end && !self.style.heartbeat_reply.depends_on_log() => {
                return;
            }
            Some((previous, _)) if self.style.match_index => (previous, reply.match_index),
            Some(range) => range,
        };
        let before = self.next[peer];
        let next = match self.style.hint {
            _ if reply.success => {
                self.matched[peer] = self.matched[peer].max(end.min(self.last()));
                self.advance_commit();
                before
            }
            Hint::None => before.min(previous),
            Hint::LogLength => before.min(previous).min(reply.log_length + 1),
            Hint::Conflict if reply.conflict_index > 0 => {
                let last = self
                    .state
                    .log
                    .iter()
                    .rfind(|entry| entry.term == reply.conflict_term);
                self.has_crashed = self.has(Bug::LeaderSearchEntersSnapshot)
                    && self.base() > 0
                    && reply.conflict_term > 0
                    && last.is_none();
                last.map_or(reply.conflict_index, |entry| entry.index + 1)
            }
            Hint::AfterCommit if reply.next_index > 0 => reply.next_index,
            Hint::TermStart if (1..=self.base()).contains(&reply.conflict_index) => {
                return self.send_after(peer, self.base() - 1);
            }
            Hint::TermStart if reply.conflict_index > 0 => reply.conflict_index,
            // The refused request was from an earlier term.
            Hint::Conflict | Hint::AfterCommit | Hint::TermStart => before,
        };
        self.next[peer] = next.min(self.last() + 1).max(self.matched[peer] + 1);
        if !self.style.sends_with_heartbeat && self.next[peer] != before && self.next[peer] <= self.last() {
            self.replicate(peer);
        }
    }

    /// Counts no copy, so a refusal of the next append can lead back to the snapshot.
    fn continue_after_snapshot(&mut self, peer: usize, term: i64) {
        if self.role == Role::Leader && term == self.state.term {
            self.heard_at[peer] = self.now;
            self.next[peer] = self.next[peer].max(self.base() + 1);
        }
    }

    fn advance_commit(&mut self) {
        let mut matched = self.matched.clone();
        matched[self.me] = self.last();
        matched.sort_unstable();
        let index = match self.style.bug {
            Some(Bug::CommitNeedsAll) => matched[0],
            Some(Bug::CommitsOnMinority) => matched[self.size / 2 + 1],
            _ => matched[self.size / 2],
        };
        if self.term_at(index) == Some(self.state.term) || self.has(Bug::CommitsOldTerms) {
            self.commit_to(index);
        }
    }

    // The service

    fn commit_to(&mut self, index: i64) {
        self.commit = self.commit.max(index);
        if !self.style.applies_at_tick && !self.style.applies_slowly {
            self.apply();
        } else if self.commit > self.applied {
            self.apply_at.get_or_insert(self.now + TICK);
        }
    }

    fn restore(&mut self) {
        if self.applied < self.base() {
            (self.applied, self.store) = (self.base(), self.state.snapshot.data.clone());
            self.effects.push(Effect::Restored(self.applied));
            self.effects.extend(self.overtaken.drain(..).map(Effect::Applied));
        }
    }

    fn apply(&mut self) {
        if self.role == Role::Follower && self.has(Bug::FollowerNeverApplies) {
            return;
        }
        let mut repeats = self.role == Role::Follower && self.has(Bug::FollowerAppliesAgain);
        while let Some(entry) = self
            .entry(self.applied + 1)
            .filter(|entry| entry.index <= self.commit)
            .cloned()
        {
            self.applied = entry.index - i64::from(std::mem::take(&mut repeats));
            if self.style.skips_first_entry && entry.index == 1 {
                continue;
            }
            let key = entry.key.to_string();
            let body = match self.store.get(&key) {
                _ if entry.op == "write" => {
                    self.store.insert(key, entry.value.clone());
                    json!({ "type": "write_ok" })
                }
                Some(value) => json!({ "type": "read_ok", "value": value }),
                None => json!({ "type": "error", "code": 20 }),
            };
            let client = self.waiting.remove(&(entry.index, entry.term));
            self.effects.push(Effect::Applied(entry));
            self.effects
                .extend(client.map(|client| Effect::Answer { client, body }));
            if self.style.applies_slowly {
                return self.commit_to(self.commit);
            }
        }
    }

    // The log and the disk

    const fn base(&self) -> i64 {
        self.state.snapshot.last_included_index
    }

    fn last(&self) -> i64 {
        self.state.log.last().map_or(self.base(), |entry| entry.index)
    }

    fn last_term(&self) -> i64 {
        self.term_at(self.last()).unwrap()
    }

    fn first_of(&self, term: i64) -> i64 {
        let first = self.state.log.iter().find(|entry| entry.term == term);
        first.map_or(self.base() + 1, |entry| entry.index)
    }

    fn entry(&self, index: i64) -> Option<&Entry> {
        self.state.log.get(usize::try_from(index - self.base() - 1).ok()?)
    }

    fn term_at(&self, index: i64) -> Option<i64> {
        let in_log = self.entry(index).map(|entry| entry.term);
        in_log.or((index == self.base()).then_some(self.state.snapshot.last_included_term))
    }

    fn compact(&mut self, snapshot: Snapshot) {
        self.state
            .log
            .retain(|entry| entry.index > snapshot.last_included_index);
        self.state.snapshot = snapshot;
    }

    fn persist_with_snapshot(&mut self) {
        self.disk = self.state.clone();
    }

    fn persist(&mut self) {
        self.persist_with_snapshot();
        match self.style.bug {
            Some(Bug::VoteNotPersisted) => self.disk.voted_for = None,
            Some(Bug::LogNotPersisted) => self.disk.log.clear(),
            Some(Bug::PersistsEmptySnapshot) => self.disk.snapshot.data.clear(),
            _ => {}
        }
    }

    // Helpers

    fn has(&self, bug: Bug) -> bool {
        self.style.bug == Some(bug)
    }

    fn peers(&self) -> impl Iterator<Item = usize> + use<> {
        let me = self.me;
        (0..self.size).filter(move |node| *node != me)
    }

    fn send(&mut self, to: usize, message: Message) {
        let repeated = match &message {
            Message::RequestVote(_) if self.style.repeats_votes => Some(Call::Vote),
            Message::AppendEntries(append) if self.style.repeats_appends && !append.entries.is_empty() => {
                Some(Call::Append)
            }
            _ => None,
        };
        if let Some(call) = repeated {
            self.unanswered
                .entry((to, call))
                .or_insert_with(|| message.clone());
            // Out of step with the heartbeats, so that either can come first.
            self.repeat_at.get_or_insert(self.now + self.timers().1 * 2 / 3);
        }
        self.last_id += 1;
        self.sent_in.insert(self.last_id, self.state.term);
        self.effects.push(Effect::Request {
            to,
            id: self.last_id,
            message,
        });
    }

    /// The shortest election timeout, and the heartbeat interval.
    fn timers(&self) -> (Duration, Duration) {
        let (election, heartbeat) = self.style.timers_ms.unwrap_or((150, 50));
        (Duration::from_millis(election), Duration::from_millis(heartbeat))
    }

    fn reset_timer(&mut self) {
        self.timer = self.now + self.timers().0 * self.rng.u32(1_000..2_000) / 1_000;
    }
}
