//! Gives each input to a node and to the model, then compares what they did.

use super::Findings;
use super::model::{
    AppendEntries, AppendEntriesResults, Duty, Entry, Id, RequestVote, RequestVoteResults, Role, Server,
    State,
};
use crate::support::Disk;
use raftarium_core::{
    Config, Configuration, Envelope, Index, Input, Instant, Message, Node, NodeId, Outcome, Output, Payload,
    Ticket, Timer,
};

/// What the model sees of a message. A reply comes with the request that it answers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Rpc {
    AppendEntries(AppendEntries),
    RequestVote(RequestVote),
    AppendEntriesReturned(AppendEntries, AppendEntriesResults),
    RequestVoteReturned(RequestVote, RequestVoteResults),
}

/// The same message for the node and for the model.
#[derive(Clone, Debug)]
pub struct Packet {
    pub envelope: Envelope,
    rpc: Rpc,
}

#[derive(Debug)]
pub enum Stimulus {
    Start,
    Deadline,
    Command(u64),
    Packet(Packet),
}

#[derive(Default)]
struct Outputs {
    sent: Vec<Envelope>,
    applied: Vec<Entry>,
    /// The commands whose clients were told that they are applied.
    confirmed: Vec<u64>,
}

pub struct Pair {
    id: Id,
    members: Configuration,
    disk: Disk,
    /// `None` while it is crashed.
    pub node: Option<Node>,
    pub model: Server,
}

impl Pair {
    pub fn new(id: Id, size: u32) -> Self {
        Self {
            id,
            members: Configuration::of((1..=size).map(NodeId)).unwrap(),
            disk: Disk::default(),
            node: None,
            model: Server::new(id, (1..=size).filter(|&other| other != id).collect()),
        }
    }

    /// Returns the messages to send. `now` must be later than at the previous input, so that a reset timer shows.
    pub fn step(&mut self, now: Instant, stimulus: &Stimulus, findings: &mut Findings) -> Vec<Packet> {
        let timer_before = self.election_timer();
        let role_before = self.model.role;
        let before = self.model.state.clone();
        let reply = self.step_model(now, stimulus);
        let duties = std::mem::take(&mut self.model.duties);
        findings.observe(stimulus_rpc(stimulus), role_before, &before, &self.model);
        let outputs = self.step_node(now, stimulus);

        findings.input = format!("node {} as {role_before:?}, {stimulus:?}", self.id);
        self.compare_state(findings);
        self.compare_applied(&outputs, &duties, findings);
        // The figure does not say what becomes of the timer while a server leads.
        if let (Some(before), Some(after)) = (timer_before, self.election_timer()) {
            let is_due = duties.contains(&Duty::ResetElectionTimer);
            findings.compare("election timer is reset", &(after != before), &is_due);
        }

        let (replies, requests): (Vec<_>, Vec<_>) =
            (outputs.sent.into_iter()).partition(|envelope| envelope.message.kind().is_reply());
        let mut packets = compare_replies(replies, reply, findings);
        packets.extend(self.compare_requests(requests, findings));
        compare_moments(stimulus, &duties, &packets, findings);
        packets
    }

    fn election_timer(&self) -> Option<Timer> {
        self.node.as_ref()?.status().election_timer
    }

    /// Returns the model's reply, with its receiver.
    fn step_model(&mut self, now: Instant, stimulus: &Stimulus) -> Option<(Id, Rpc)> {
        match stimulus {
            Stimulus::Start => self.model.restart(),
            Stimulus::Deadline => {
                let status = self.node.as_ref().unwrap().status();
                let has_elapsed = |timer: Option<Timer>| timer.is_some_and(|timer| timer.deadline <= now);
                if has_elapsed(status.election_timer) {
                    self.model.election_timeout();
                } else if has_elapsed(status.heartbeat_timer) {
                    self.model.idle();
                }
            }
            Stimulus::Command(number) => {
                self.model.receive_command(command(*number));
            }
            Stimulus::Packet(packet) => {
                let from = packet.envelope.from.0;
                match &packet.rpc {
                    Rpc::AppendEntries(rpc) => {
                        let results = self.model.receive_append_entries(rpc);
                        return Some((from, Rpc::AppendEntriesReturned(rpc.clone(), results)));
                    }
                    Rpc::RequestVote(rpc) => {
                        let results = self.model.receive_request_vote(rpc);
                        return Some((from, Rpc::RequestVoteReturned(*rpc, results)));
                    }
                    Rpc::AppendEntriesReturned(rpc, results) => {
                        self.model.append_entries_returned(from, rpc, *results);
                    }
                    Rpc::RequestVoteReturned(rpc, results) => {
                        self.model.request_vote_returned(from, rpc, *results);
                    }
                }
            }
        }
        None
    }

    fn start_node(&self, now: Instant) -> Node {
        let config = Config {
            pre_vote: false,
            check_quorum: false,
            inflight_messages_max: u32::MAX,
            inflight_bytes_max: u64::MAX,
            append_bytes_max: u64::MAX,
            variant: raftarium_core::Variant::Figure2Only,
            ..Config::new(NodeId(self.id), now.0)
        };
        Node::recover(config, self.disk.recovered(self.members.clone()), now).unwrap()
    }

    /// The disk and the state machine finish at once.
    fn step_node(&mut self, now: Instant, stimulus: &Stimulus) -> Outputs {
        let mut node = self.node.take().unwrap_or_else(|| self.start_node(now));
        match stimulus {
            Stimulus::Start => {}
            Stimulus::Deadline => node.handle(now, Input::Timeout).unwrap(),
            // The log shows whether it was refused.
            Stimulus::Command(number) => drop(node.propose(now, Ticket(*number), &command(*number))),
            Stimulus::Packet(packet) => node.handle(now, Input::Message(packet.envelope.clone())).unwrap(),
        }
        let mut outputs = Outputs::default();
        while let Some((output, _)) = node.poll_output() {
            match output {
                Output::Persist(write) => {
                    self.disk.apply(&write);
                    node.handle(now, Input::Persisted { upto: write.id }).unwrap();
                }
                Output::Apply(entries) => {
                    outputs.applied.extend(entries.iter().map(entry));
                    let upto = entries.last().unwrap().index;
                    node.handle(now, Input::Applied { upto }).unwrap();
                }
                Output::Send(envelope) => outputs.sent.push(envelope),
                Output::Reply(ticket, Outcome::Applied(_)) => outputs.confirmed.push(ticket.0),
                Output::Reply(..) | Output::Event(_) => {}
                other => panic!("Figure 2 has no {other:?}"),
            }
        }
        assert_eq!(node.halted(), None);
        self.node = Some(node);
        outputs
    }

    fn compare_state(&self, findings: &mut Findings) {
        let node = self.node.as_ref().unwrap();
        let status = node.status();
        let role = match status.role {
            raftarium_core::Role::Follower => Role::Follower,
            raftarium_core::Role::Candidate => Role::Candidate,
            raftarium_core::Role::Leader => Role::Leader,
            other => panic!("Figure 2 has no {other:?}"),
        };
        let log = (1..=status.last.index.0).map(|index| entry(node.log().get(Index(index)).unwrap()));
        let peers = || status.progress.iter();
        let state = State {
            current_term: status.term.0,
            voted_for: status.vote.map(NodeId::get),
            log: log.collect(),
            commit_index: status.commit.0,
            last_applied: status.applied.0,
            next_index: peers().map(|peer| (peer.peer.0, peer.next.0)).collect(),
            match_index: peers().map(|peer| (peer.peer.0, peer.matched.0)).collect(),
        };
        let model = &self.model.state;
        findings.compare("role", &role, &self.model.role);
        findings.compare("currentTerm", &state.current_term, &model.current_term);
        findings.compare("votedFor", &state.voted_for, &model.voted_for);
        findings.compare("log", &state.log, &model.log);
        findings.compare("commitIndex", &state.commit_index, &model.commit_index);
        findings.compare("lastApplied", &state.last_applied, &model.last_applied);
        findings.compare("nextIndex", &state.next_index, &model.next_index);
        findings.compare("matchIndex", &state.match_index, &model.match_index);
        findings.has_diverged |= role != self.model.role || state != *model;
    }

    fn compare_applied(&self, outputs: &Outputs, duties: &[Duty], findings: &mut Findings) {
        let applied = duties.iter().filter_map(|duty| match duty {
            Duty::Apply(entry) => Some(entry.clone()),
            _ => None,
        });
        let applied: Vec<Entry> = applied.collect();
        findings.compare("applied entries", &outputs.applied, &applied);

        for &number in &outputs.confirmed {
            let is_applied = applied.iter().any(|entry| entry.command == command(number));
            findings.compare("command is applied when its client is told", &true, &is_applied);
        }
        if self.model.role == Role::Leader {
            for entry in applied
                .iter()
                .filter(|entry| entry.term == self.model.state.current_term)
            {
                let is_told = outputs
                    .confirmed
                    .iter()
                    .any(|&number| command(number) == entry.command);
                findings.compare("client is told when its command is applied", &is_told, &true);
            }
        }
    }

    fn compare_requests(&self, requests: Vec<Envelope>, findings: &mut Findings) -> Vec<Packet> {
        let mut packets = Vec::new();
        for envelope in requests {
            let to = envelope.to.0;
            let rpc = request(&envelope);
            let expected = match (&rpc, self.model.role) {
                (Rpc::RequestVote(_), Role::Candidate) => Some(Rpc::RequestVote(self.model.request_vote())),
                (Rpc::AppendEntries(arguments), Role::Leader) if arguments.entries.is_empty() => {
                    Some(Rpc::AppendEntries(self.model.heartbeat(to)))
                }
                (Rpc::AppendEntries(_), Role::Leader) => {
                    Some(Rpc::AppendEntries(self.model.append_entries(to)))
                }
                _ => None,
            };
            findings.compare("arguments", &Some(&rpc), &expected.as_ref());
            packets.push(Packet { envelope, rpc });
        }
        packets
    }
}

fn compare_replies(
    replies: Vec<Envelope>,
    expected: Option<(Id, Rpc)>,
    findings: &mut Findings,
) -> Vec<Packet> {
    findings.compare(
        "number of replies",
        &replies.len(),
        &usize::from(expected.is_some()),
    );
    let (Some(envelope), Some((to, expected))) = (replies.into_iter().next(), expected) else {
        return Vec::new();
    };
    let term = envelope.term.0;
    let is_accepted = !envelope.message.is_refusal();
    let rpc = match (&envelope.message, &expected) {
        (Message::AppendEntriesReply(_), Rpc::AppendEntriesReturned(rpc, _)) => Rpc::AppendEntriesReturned(
            rpc.clone(),
            AppendEntriesResults {
                term,
                success: is_accepted,
            },
        ),
        (Message::RequestVoteReply { .. }, Rpc::RequestVoteReturned(rpc, _)) => Rpc::RequestVoteReturned(
            *rpc,
            RequestVoteResults {
                term,
                vote_granted: is_accepted,
            },
        ),
        _ => panic!("{envelope:?} is no reply to {}", findings.input),
    };
    findings.compare("results", &(envelope.to.0, &rpc), &(to, &expected));
    vec![Packet { envelope, rpc }]
}

/// The node chooses when to send, but must send where a rule of the figure names the moment.
fn compare_moments(stimulus: &Stimulus, duties: &[Duty], packets: &[Packet], findings: &mut Findings) {
    let sent_to =
        |to: Id| (packets.iter().filter(move |packet| packet.envelope.to.0 == to)).map(|packet| &packet.rpc);
    for duty in duties {
        match *duty {
            Duty::SendRequestVote(to) => {
                let is_sent = sent_to(to).any(|rpc| matches!(rpc, Rpc::RequestVote(_)));
                findings.compare("RequestVote is sent", &is_sent, &true);
            }
            // An AppendEntries with entries also serves as a heartbeat.
            Duty::SendHeartbeat(to) => {
                let is_sent = sent_to(to).any(|rpc| matches!(rpc, Rpc::AppendEntries(_)));
                findings.compare("heartbeat is sent", &is_sent, &true);
            }
            Duty::SendEntries(to) => {
                let is_sent =
                    sent_to(to).any(|rpc| matches!(rpc, Rpc::AppendEntries(rpc) if !rpc.entries.is_empty()));
                match stimulus_rpc(stimulus) {
                    None => findings.compare("new command is sent", &is_sent, &true),
                    Some(Rpc::AppendEntriesReturned(_, results)) if !results.success => {
                        findings.compare("refused AppendEntries is retried", &is_sent, &true);
                    }
                    // After a success, the remaining entries may be on their way already.
                    Some(_) => {}
                }
            }
            Duty::ResetElectionTimer | Duty::Apply(_) => {}
        }
    }
}

fn stimulus_rpc(stimulus: &Stimulus) -> Option<&Rpc> {
    match stimulus {
        Stimulus::Packet(packet) => Some(&packet.rpc),
        Stimulus::Start | Stimulus::Deadline | Stimulus::Command(_) => None,
    }
}

fn request(envelope: &Envelope) -> Rpc {
    match &envelope.message {
        Message::AppendEntries {
            previous,
            entries,
            commit,
        } => Rpc::AppendEntries(AppendEntries {
            term: envelope.term.0,
            leader_id: envelope.from.0,
            prev_log_index: previous.index.0,
            prev_log_term: previous.term.0,
            entries: entries.iter().map(entry).collect(),
            leader_commit: commit.0,
        }),
        Message::RequestVote {
            last,
            transfer: false,
        } => Rpc::RequestVote(RequestVote {
            term: envelope.term.0,
            candidate_id: envelope.from.0,
            last_log_index: last.index.0,
            last_log_term: last.term.0,
        }),
        other => panic!("Figure 2 has no {other:?}"),
    }
}

fn entry(entry: raftarium_core::Entry<'_>) -> Entry {
    let Payload::Command(command) = entry.payload else {
        panic!("Figure 2 has no {entry:?}");
    };
    Entry {
        term: entry.id.term.0,
        command: command.to_vec(),
    }
}

fn command(number: u64) -> Vec<u8> {
    number.to_string().into_bytes()
}
