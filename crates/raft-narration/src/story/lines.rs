//! The story of a run. Related events share a line, which is updated as they happen. For example, one line
//! describes the progress of a command, from the client's request to the commit, and another describes an
//! election, from the first candidate to the winner.
//!
//! A line keeps its text while a newer one stands above it. When it has news, it moves to the top with a new time.
//!
//! The story follows the journal when the run advances, when the user goes
//! back in time, and when another branch is opened.

mod action;
mod around;
mod catch_up;
mod command;
mod consequence;
mod election;
mod late_effect;
mod latest_action;
mod logs;
mod network;
mod pre_vote_skip;
mod repeats;
mod retry;
#[cfg(test)]
mod tests;
mod traffic;
mod walk_back;

use crate::conditions::forced_election::set_pre_vote;
use crate::nouns::Marked;
use crate::story::about::About;
use action::UserAction;
use around::ClusterEvent;
use catch_up::CatchUp;
use command::Command;
use election::Election;
pub use election::Report;
use network::Network;
pub(super) use network::Unrest;
use pre_vote_skip::{Part, PreVoteSkip};
use raft_sim::story::departure_behind;
use raft_sim::{Action, Cluster, EventId, EventKind, Index, Instant, LogId, NodeId, Record, Term};
use repeats::Repeats;
use retry::Retries;
use std::rc::Rc;
use traffic::{Traffic, Writes};
use walk_back::WalkBack;

/// The maximum number of finished lines to keep.
const LINES_MAX: usize = 300;
/// The number of newest lines that are kept, whatever they are about.
const RECENT_LINES: usize = 20;
/// The maximum number of lines that may still change. The outcome of a real client's command can remain
/// unknown, and its line would then never be finished.
const OPEN_LINES_MAX: usize = 200;
/// The number of events between two saved states. Going back in time starts from a saved state.
const EVENTS_PER_CHECKPOINT: u64 = 2_000;
/// The maximum number of saved states. If the user goes back to a time before the oldest one, the journal is
/// read from its beginning.
const CHECKPOINTS_MAX: usize = 16;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    /// The first event of the line. It identifies the line while the line is updated.
    pub id: EventId,
    /// The event to show when the user clicks the line.
    pub event: EventId,
    pub at: Instant,
    pub content: LineContent,
    /// True if the line is about a request of a client.
    pub is_request: bool,
    /// False if nothing in the run caused the event, as for an action. "Why?" then has nothing to show.
    pub has_causes: bool,
    /// The routine writes that share this line.
    pub writes: Option<Writes>,
}

/// The texts and the state of a line.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LineContent {
    /// The subject of the sentence, in bold: "x=5", "B", "You".
    pub subject: String,
    /// The rest of the sentence: "is committed".
    pub says: String,
    /// The reason, or the progress so far.
    pub why: String,
    /// What the texts state, if they are about an election.
    pub election: Option<Report>,
    /// The term that determines the colour of the line.
    pub term: Option<Term>,
    /// The number of disks that store an entry, and the number needed.
    pub disks: Option<Disks>,
    pub state: State,
    /// What the line states, if other sentences depend on that.
    pub fact: Option<Fact>,
    pub about: About,
    /// The title and the reason with their nouns marked. In a [`Line`], the other texts are plain.
    pub marked: [Marked; 2],
}

impl LineContent {
    fn without_marks(mut self) -> Self {
        let [title, why] = &mut self.marked;
        title.take_from(&mut format!("{} {}", self.subject, self.says));
        why.take_from(&mut self.why);
        for text in [&mut self.subject, &mut self.says] {
            Marked::default().take_from(text);
        }
        self
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fact {
    Committed,
    /// A command is lost, and its client was promised nothing.
    NeverCommitted,
    /// The second copy of a retried command is committed, and skipped.
    AppliedOnce,
    /// This node has won an election. That made this many leaders.
    Won(NodeId, usize),
    /// A leader has stepped down, because this node has won a later term.
    Succeeded(NodeId),
    /// A node was stopped or restarted, or links were cut or healed.
    Gesture,
    /// A second client writes on the small side of a split.
    SecondWrite,
    /// The client begins its routine writes.
    WritesBegin,
    /// The client has waited long for a write, only because of new conditions.
    Slowed,
    Repaired(Repair),
    /// Followers get, or have got, the entries that they missed.
    CaughtUp,
    /// A leader lowers `nextIndex` by one for each refusal.
    WalksBack,
    /// This node asks for votes, although it is no member any more.
    Removed(NodeId),
    /// This node was told to start an election, but check-quorum or pre-vote has kept the leader.
    ForcedInVain(NodeId),
    /// The timeouts, links or disks that a lesson or a scene has staged return to the usual ones.
    StagingEnds,
}

/// The entries that a follower has dropped for those of its leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Repair {
    pub follower: NodeId,
    pub first: LogId,
    pub last: LogId,
    /// The one that the line is about.
    pub named: Index,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Disks {
    /// The number of disks that store the entry, according to its leader.
    pub stored: u32,
    /// The number of disks needed for a majority.
    pub needed: u32,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum State {
    /// Nothing is in progress.
    #[default]
    Idle,
    /// A command, an election or another change is in progress.
    InProgress,
    /// A command makes no progress, for example because its leader cannot reach a majority.
    Stuck,
    /// An invariant is violated, or a command is lost.
    Bad,
}

impl Line {
    /// Returns `true` if the line only counts routine writes. It then is neither a caption nor narrated.
    pub const fn is_routine(&self) -> bool {
        self.writes.is_some()
    }

    /// The whole sentence, without its full stop: "x=5 is committed".
    pub fn title(&self) -> String {
        format!("{} {}", self.content.subject, self.content.says)
    }
}

/// The lines of the story, and the state needed to update them.
#[derive(Debug, Default)]
pub struct Lines {
    story: Story,
    /// Saved states at earlier events, oldest first.
    checkpoints: Vec<Story>,
    /// The lines to show, newest first.
    shown: Vec<Rc<Line>>,
}

impl Lines {
    /// Returns a copy without the saved states.
    pub(super) fn fork(&self) -> Self {
        Self {
            story: self.story.clone(),
            checkpoints: Vec::new(),
            shown: self.shown.clone(),
        }
    }

    /// Processes the new records of the journal. `by_user` are the actions that the user performed.
    pub fn follow(&mut self, cluster: &Cluster, by_user: &[Record]) {
        let (journal, settings) = (cluster.journal(), cluster.settings());
        let end = journal.end();
        if end == self.story.next {
            return;
        }
        if end < self.story.next {
            while self
                .checkpoints
                .last()
                .is_some_and(|checkpoint| checkpoint.next > end)
            {
                self.checkpoints.pop();
            }
            self.story = self.checkpoints.last().cloned().unwrap_or_default();
        }
        // The journal has dropped events that were not processed yet. They may have finished open lines, so
        // start again.
        if self.story.next < journal.start() {
            self.story = Story::default();
            self.checkpoints.clear();
        }
        self.story.network.tells_consequences = !cluster.is_real() && cluster.given().is_none();
        self.story.network.deviates = super::deviates(cluster);
        self.story.network.is_figure_2_only = cluster.is_figure_2_only();
        self.story.network.reads_skip_apply = !settings.rules.reads_wait_for_apply;
        for record in journal.since(self.story.next.max(journal.start())) {
            let last_checkpoint = self.checkpoints.last().map_or(0, |checkpoint| checkpoint.next.0);
            if record.id.0 >= last_checkpoint + EVENTS_PER_CHECKPOINT {
                self.story.next = record.id;
                self.checkpoints.push(self.story.clone());
                if self.checkpoints.len() > CHECKPOINTS_MAX {
                    self.checkpoints.remove(0);
                }
            }
            self.story.network.measure(record, journal);
            let is_by_user = matches!(record.what, EventKind::Acted(_)) && by_user.contains(record);
            self.story.take(record, is_by_user, cluster);
        }
        self.story.next = end;
        self.show();
    }

    pub(crate) fn newest_first(&self) -> &[Rc<Line>] {
        &self.shown
    }

    pub(super) const fn unrest(&self) -> Unrest {
        self.story.network.unrest
    }

    /// Returns `true` if a line is at the top, and the two captions before it have given its reason.
    pub(super) fn repeats_reason(&self, line: &Line) -> bool {
        let report = (line.content.election.as_ref()).filter(|_| line.id == self.story.newest);
        report.is_some_and(|report| self.story.repeats.has_told(report))
    }

    /// Updates `shown`. Unchanged lines keep their `Rc`, so that they are not rendered again.
    fn show(&mut self) {
        let open = self.story.open.iter().map(|open_line| {
            let line = open_line.line(&self.story.network, self.story.newest);
            let old = self.shown.iter().find(|old| old.id == line.id && ***old == line);
            old.map_or_else(|| Rc::new(line), Rc::clone)
        });
        let mut lines: Vec<_> = open.chain(self.story.finished.iter().cloned()).collect();
        lines.sort_by_key(|line| std::cmp::Reverse((line.event, line.is_routine(), line.id)));
        traffic::join_neighbours(&mut lines);
        self.shown = command::merge_losses(lines);
    }
}

/// The state of the story after processing the journal up to `next`.
#[derive(Clone, Debug, Default)]
struct Story {
    next: EventId,
    network: Network,
    repeats: Repeats,
    retries: Retries,
    traffic: Traffic,
    /// The line at the top of the story, apart from routine writes.
    newest: EventId,
    /// The time of that line, if it is about an election.
    election_at: Option<Instant>,
    pre_vote_skip: PreVoteSkip,
    /// True once a line has explained the election timers.
    has_explained_timers: bool,
    has_explained_pre_vote: bool,
    /// The lines that may still change, oldest first.
    open: Vec<OpenLine>,
    /// Finished lines, oldest first.
    finished: Vec<Rc<Line>>,
}

/// A line that may still change.
#[derive(Clone, Debug)]
struct OpenLine {
    id: EventId,
    event: EventId,
    at: Instant,
    has_causes: bool,
    topic: Topic,
    /// The text when the line was last at the top. Only for lines whose text depends on the present network.
    frozen_content: Option<LineContent>,
}

#[derive(Clone, Debug)]
enum Topic {
    Command(Command),
    Election(Election),
    Action(UserAction),
    CatchUp(CatchUp),
    WalkBack(WalkBack),
    ClusterEvent(ClusterEvent),
}

/// The effect of a record on a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Effect {
    /// The line keeps its position in the story, although its text may change.
    StaysInPlace,
    /// The line reports something new, so it moves to the top of the story.
    MovesToTop,
}

impl OpenLine {
    fn line(&self, network: &Network, newest: EventId) -> Line {
        let frozen_content = self.frozen_content.clone().filter(|_| self.id != newest);
        Line {
            id: self.id,
            event: self.event,
            at: self.at,
            is_request: matches!(self.topic, Topic::Command(_)),
            has_causes: self.has_causes,
            writes: None,
            content: frozen_content
                .unwrap_or_else(|| self.content(network))
                .without_marks(),
        }
    }

    fn content(&self, network: &Network) -> LineContent {
        match &self.topic {
            Topic::Command(command) => command.content(network),
            Topic::Election(election) => election.content(network),
            Topic::Action(action) => action.content(),
            Topic::CatchUp(catch_up) => catch_up.content(),
            Topic::WalkBack(walk_back) => walk_back.content(),
            Topic::ClusterEvent(cluster_event) => cluster_event.content(),
        }
    }

    fn write(&mut self, network: &Network) {
        if matches!(self.topic, Topic::Command(_) | Topic::Election(_)) {
            self.frozen_content = Some(self.content(network));
        }
    }

    fn election_at(&self) -> Option<Instant> {
        matches!(self.topic, Topic::Election(_)).then_some(self.at)
    }

    fn is_over(&self) -> bool {
        match &self.topic {
            Topic::Command(command) => command.is_over(),
            Topic::Election(election) => election.is_over(),
            Topic::Action(action) => action.is_over(),
            Topic::CatchUp(catch_up) => catch_up.is_over(),
            Topic::WalkBack(walk_back) => walk_back.is_over(),
            Topic::ClusterEvent(cluster_event) => cluster_event.is_over(),
        }
    }
}

impl Story {
    fn take(&mut self, record: &Record, is_by_user: bool, cluster: &Cluster) {
        // This record may put another line on top. Messages and timers, which are most records, hardly ever do.
        let is_minor = matches!(
            record.what,
            EventKind::Sent(_) | EventKind::Delivered(_) | EventKind::TimerFired
        ) && catch_up::returning(record, &self.network).is_none();
        if !is_minor {
            self.keep_top_line(record.at);
        }
        let mut skips_pre_vote = false;
        if let EventKind::Acted(action) = &record.what {
            match self.pre_vote_skip.take(record.at, action) {
                Part::SwitchesBack => return,
                Part::TimesOut(node) => {
                    skips_pre_vote = true;
                    self.retract(&set_pre_vote(node, false));
                }
                _ => {}
            }
        }
        self.network.take(record);
        if let EventKind::Accepted { submission, entry } = record.what
            && let Some(name) = (self.traffic.name_of(submission)).or(self.retries.name_of(submission))
        {
            let is_pinned = cluster.is_pinned(submission);
            self.network.logs.note_write(entry, submission, name, is_pinned);
        }
        if let (EventKind::Acted(action), Some(table)) = (&record.what, cluster.given()) {
            match action {
                Action::StartFromLogs { .. } | Action::StartTowardsLogs { .. } => {
                    self.network.add_stopped(table.nodes().map(|(node, _)| node));
                }
                // A proof uses these only to put events in order.
                Action::SetTiming { .. } | Action::Configure { .. } if !is_by_user => return,
                _ => {}
            }
        }
        if self.traffic.absorb(record, &self.network, cluster) {
            return;
        }
        let mut taken = false;
        for open_line in &mut self.open {
            let effect = match &mut open_line.topic {
                Topic::Command(command) => command.take(record, &self.network, &mut taken),
                Topic::Election(election) => election.take(record, &self.network, &mut taken),
                Topic::Action(action) => action.take(record, is_by_user, &self.network, &mut taken),
                Topic::CatchUp(catch_up) => catch_up.take(record, &self.network, &mut taken),
                Topic::WalkBack(walk_back) => walk_back.take(record, &self.network, &mut taken),
                Topic::ClusterEvent(cluster_event) => cluster_event.take(record, &self.network, &mut taken),
            };
            if effect == Effect::MovesToTop {
                open_line.event = record.id;
                open_line.at = record.at;
                open_line.has_causes = !record.causes.as_slice().is_empty();
                open_line.write(&self.network);
                self.newest = open_line.id;
                self.election_at = open_line.election_at();
            }
        }
        self.close();
        if !taken && let Some(mut topic) = self.topic_of(record, is_by_user, cluster) {
            if let Topic::Action(action) = &mut topic {
                action.skips_pre_vote = skips_pre_vote;
            }
            self.open_line(record, topic);
        }
        if let Some((_, follower)) = catch_up::returning(record, &self.network)
            && !self.network.logs.is_behind(follower)
        {
            self.network.logs.mark_back(follower);
        }
        for line in self.retries.take(record, &self.network, cluster) {
            self.add_news(line);
        }
        self.take_traffic(record, cluster);
        self.drop_oldest();
    }

    /// Takes the previous action out of its line, and drops a line that tells nothing else.
    fn retract(&mut self, previous: &Action) {
        if let Some(Topic::Action(line)) = self.open.last_mut().map(|open_line| &mut open_line.topic)
            && !line.retract(previous)
        {
            self.open.pop();
        }
    }

    /// Keeps the text of the top line, before a record can change it or put another line above it.
    fn keep_top_line(&mut self, now: Instant) {
        let top = match self.open.iter_mut().find(|open_line| open_line.id == self.newest) {
            Some(top) => {
                top.write(&self.network);
                top.frozen_content.as_ref()
            }
            None => (self.finished.last().filter(|line| line.id == self.newest)).map(|line| &line.content),
        };
        self.repeats.note(top.and_then(|top| top.election.as_ref()), now);
    }

    fn add_news(&mut self, line: Line) {
        (self.newest, self.election_at) = (line.id, None);
        self.finished.push(Rc::new(line));
    }

    fn take_traffic(&mut self, record: &Record, cluster: &Cluster) {
        if let Some(line) = self
            .traffic
            .news(record, self.newest, self.election_at, &self.network, cluster)
        {
            self.add_news(line);
        }
        let Some(line) = self.traffic.confirmation(record, &self.network) else {
            return;
        };
        if let Some(last) = self.finished.last_mut()
            && self.open.iter().all(|open_line| open_line.event <= last.event)
            && let Some(joined) = traffic::join(last, &line)
        {
            *last = Rc::new(joined);
        } else {
            self.finished.push(Rc::new(line));
        }
    }

    fn open_line(&mut self, record: &Record, mut topic: Topic) {
        for open_line in &mut self.open {
            if let Topic::Action(action) = &mut open_line.topic {
                action.close();
            }
        }
        if let Topic::Action(action) = &mut topic
            && !self.has_explained_timers
        {
            self.has_explained_timers = action.explain_timers();
        }
        if let Topic::Election(election) = &mut topic
            && !self.has_explained_pre_vote
        {
            self.has_explained_pre_vote = election.explain_pre_vote(&self.network);
        }
        if self.open.len() >= OPEN_LINES_MAX {
            self.open.remove(0);
        }
        let mut open_line = OpenLine {
            id: record.id,
            event: record.id,
            at: record.at,
            has_causes: !record.causes.as_slice().is_empty(),
            topic,
            frozen_content: None,
        };
        open_line.write(&self.network);
        self.newest = open_line.id;
        self.election_at = open_line.election_at();
        self.open.push(open_line);
    }

    /// If a record begins a new line, returns what that line is about. The record must not belong to an open
    /// line.
    fn topic_of(&self, record: &Record, is_by_user: bool, cluster: &Cluster) -> Option<Topic> {
        if self.retries.is_retry(record) {
            return None;
        }
        if let EventKind::Acted(action) = &record.what {
            return Some(match Command::submitted(action, record.id) {
                Some(command) => Topic::Command(command),
                None => Topic::Action(
                    UserAction::of(record.at, action, is_by_user, &self.network)?
                        .with_preset(cluster.settings()),
                ),
            });
        }
        // The line of the rule's decision tells this, and the usual reason would be false.
        if departure_behind(cluster.journal(), record).is_some() {
            return None;
        }
        let is_safe = cluster.violations().all(|(event, _)| event > record.id);
        None.or_else(|| Command::topic_of(record).map(Topic::Command))
            .or_else(|| Election::topic_of(record, &self.network).map(Topic::Election))
            .or_else(|| CatchUp::topic_of(record, &self.network).map(Topic::CatchUp))
            .or_else(|| WalkBack::topic_of(record, &self.network).map(Topic::WalkBack))
            .or_else(|| ClusterEvent::topic_of(record, &self.network, is_safe).map(Topic::ClusterEvent))
    }

    /// Moves finished lines from `open` to `finished`.
    fn close(&mut self) {
        if !self.open.iter().any(OpenLine::is_over) {
            return;
        }
        let (network, newest, finished) = (&self.network, self.newest, &mut self.finished);
        self.open.retain(|open_line| {
            let over = open_line.is_over();
            if over && !matches!(&open_line.topic, Topic::CatchUp(catch_up) if catch_up.is_empty()) {
                finished.push(Rc::new(open_line.line(network, newest)));
            }
            !over
        });
    }

    /// A cluster under load commits hundreds of commands between two elections, so old requests go first.
    fn drop_oldest(&mut self) {
        while self.finished.len() > LINES_MAX {
            let older = &self.finished[..LINES_MAX - RECENT_LINES];
            let request = older.iter().position(|line| line.is_request);
            self.finished.remove(request.unwrap_or(0));
        }
    }
}
