//! Digests for state space searches: two nodes with equal digests will behave identically.
//!
//! Digests omit statistics, settings and all times. So compare only nodes with equal settings, without
//! check-quorum and leases, and assume that every timer can expire at any time. Poll all outputs of a node
//! before you compute its digest.
//!
//! The caller can rename nodes, to find states that differ only in node ids. Every struct is destructured, so
//! a new field breaks the build until someone decides if the digest needs it.

mod message;

use crate::client::forwarding::{ForwardedProposals, ReceivedProposals, SeenNumbers};
use crate::client::proposals::{OpenProposal, Proposals};
use crate::client::reads::{LeaderReads, PendingRead, Reads, Requester};
use crate::log::cache::{Load, Loads};
use crate::log::persistence::{OutstandingWrite, PersistenceState, WithheldMessage};
use crate::membership::history::Membership;
use crate::role::progress::{Flow, InflightAppend, Progress, Window};
use crate::role::state::{Campaign, Follower, Leader, Peer, RoleState, Transfer};
use crate::snapshot::PendingInstall;
use crate::{
    Configuration, Entries, Envelope, HardState, Index, Log, LogId, Node, NodeId, Output, Payload, Snapshot,
    Write, WriteId,
};
use alloc::vec::Vec;
use core::hash::Hasher;

/// Collects the numbers of one item instead of hashing them, so that [`Digest::set`] can sort the items and
/// remove duplicates.
struct WordCollector(Vec<u64>);

impl Hasher for WordCollector {
    fn write(&mut self, bytes: &[u8]) {
        self.0.extend(bytes.iter().copied().map(u64::from));
    }

    fn write_u64(&mut self, word: u64) {
        self.0.push(word);
    }

    fn finish(&self) -> u64 {
        0
    }
}

struct Digest<'a> {
    rename_node: &'a dyn Fn(NodeId) -> NodeId,
    into: &'a mut dyn Hasher,
}

impl Node {
    /// Hashes all state that affects this node's future behaviour, except settings and times. All outputs
    /// must have been polled. `rename_node` renames nodes. Requires the feature `digest`.
    pub fn digest(&self, rename_node: &dyn Fn(NodeId) -> NodeId, into: &mut dyn Hasher) {
        Digest { rename_node, into }.whole_node(self);
    }
}

impl Envelope {
    /// Hashes the whole message. `rename_node` renames nodes. Requires the feature `digest`.
    pub fn digest(&self, rename_node: &dyn Fn(NodeId) -> NodeId, into: &mut dyn Hasher) {
        Digest { rename_node, into }.envelope(self);
    }
}

impl Write {
    /// Hashes the contents of the write, but not its id. `rename_node` renames nodes. Requires the feature `digest`.
    pub fn digest(&self, rename_node: &dyn Fn(NodeId) -> NodeId, into: &mut dyn Hasher) {
        let Self {
            id: _,
            hard_state,
            snapshot,
            truncate_from,
            entries,
        } = self;
        let mut digest = Digest { rename_node, into };
        digest.option(*hard_state, Digest::hard_state);
        digest.option(snapshot.as_deref(), Digest::snapshot);
        digest.option(*truncate_from, Digest::index);
        digest.entries(entries);
    }
}

impl Entries {
    /// Hashes the ids and the contents of these entries. `rename_node` renames nodes. Requires the feature `digest`.
    pub fn digest(&self, rename_node: &dyn Fn(NodeId) -> NodeId, into: &mut dyn Hasher) {
        Digest { rename_node, into }.entries(self);
    }
}

impl Digest<'_> {
    fn word(&mut self, word: u64) {
        self.into.write_u64(word);
    }

    fn length(&mut self, length: usize) {
        self.word(length as u64);
    }

    fn flag(&mut self, flag: bool) {
        self.word(u64::from(flag));
    }

    fn bytes(&mut self, bytes: &[u8]) {
        self.length(bytes.len());
        self.into.write(bytes);
    }

    fn option<T>(&mut self, option: Option<T>, some: impl FnOnce(&mut Self, T)) {
        self.flag(option.is_some());
        if let Some(value) = option {
            some(self, value);
        }
    }

    fn each<T>(&mut self, items: impl ExactSizeIterator<Item = T>, mut each: impl FnMut(&mut Self, T)) {
        self.length(items.len());
        for item in items {
            each(self, item);
        }
    }

    fn node(&mut self, node: NodeId) {
        let name = (self.rename_node)(node);
        self.word(u64::from(name.0));
    }

    /// Hashes items as a set: their order and duplicates do not matter.
    fn set<T>(&mut self, items: impl Iterator<Item = T>, mut each: impl FnMut(&mut Digest<'_>, T)) {
        let mut all: Vec<Vec<u64>> = items
            .map(|item| {
                let mut words = WordCollector(Vec::new());
                let mut digest = Digest {
                    rename_node: self.rename_node,
                    into: &mut words,
                };
                each(&mut digest, item);
                words.0
            })
            .collect();
        all.sort_unstable();
        all.dedup();
        self.each(all.into_iter(), |digest, words| {
            digest.each(words.into_iter(), Self::word);
        });
    }

    fn nodes(&mut self, nodes: &[NodeId]) {
        self.set(nodes.iter(), |digest, node| digest.node(*node));
    }

    fn index(&mut self, index: Index) {
        self.word(index.0);
    }

    fn id(&mut self, id: LogId) {
        self.word(id.term.0);
        self.word(id.index.0);
    }

    fn hard_state(&mut self, HardState { term, vote }: HardState) {
        self.word(term.0);
        self.option(vote, Self::node);
    }

    fn configuration(&mut self, configuration: &Configuration) {
        let Configuration {
            voters,
            outgoing,
            learners,
            learners_next,
            auto_leave,
        } = configuration;
        for nodes in [voters, outgoing, learners, learners_next] {
            self.nodes(nodes);
        }
        self.flag(*auto_leave);
    }

    fn snapshot(&mut self, Snapshot { last, configuration }: &Snapshot) {
        self.id(*last);
        self.configuration(configuration);
    }

    fn payload(&mut self, payload: Payload<'_>) {
        match payload {
            Payload::Blank => self.word(0),
            Payload::Command(bytes) => {
                self.word(1);
                self.bytes(bytes);
            }
            Payload::Configuration(bytes) => {
                self.word(2);
                match Configuration::decode(bytes) {
                    Ok(configuration) => self.configuration(&configuration),
                    Err(_) => self.bytes(bytes),
                }
            }
        }
    }

    fn entries(&mut self, entries: &Entries) {
        self.word(entries.len());
        for entry in entries.iter() {
            self.id(entry.id);
            self.payload(entry.payload);
        }
    }

    /// Hashes the entries, but not how they are divided into chunks.
    fn log(&mut self, log: &Log) {
        self.id(log.base());
        self.index(log.dropped());
        self.id(log.last());
        let mut index = log.base().index;
        while index < log.last().index {
            index = index.next();
            self.word(log.term_at(index).unwrap_or_default().0);
            self.option(log.get(index), |digest, entry| digest.payload(entry.payload));
        }
    }

    fn whole_node(&mut self, node: &Node) {
        let Node {
            config,
            configuration,
            membership,
            now: _,
            inputs: _,
            causes: _,
            term,
            vote,
            log,
            snapshot,
            installing,
            durable,
            commit,
            commit_causes: _,
            handed_out,
            applied,
            state,
            election_timeout: _,
            election_started: _,
            timeouts_drawn: _,
            proposals,
            loads,
            reads,
            forwarded,
            started: _,
            leader_seen: _,
            promises: _,
            counted_as_voter,
            paused,
            halted,
            transitions: _,
            outbox,
            flush_causes: _,
            needs_flush,
            // Like the settings, these are the same in nodes that are compared.
            #[cfg(feature = "mutants")]
                edits: _,
        } = node;
        debug_assert!(outbox.is_empty() && !needs_flush, "poll the outputs first");
        self.node(config.id);
        self.configuration(configuration);
        self.membership(membership);
        self.word(term.0);
        self.option(*vote, Self::node);
        self.log(log);
        self.option(snapshot.as_ref(), Self::snapshot);
        self.option(installing.as_ref(), |digest, installing| {
            let PendingInstall {
                snapshot,
                until,
                causes: _,
            } = installing;
            digest.snapshot(snapshot);
            digest.writes_until(*until, durable);
        });
        self.durable(durable);
        for index in [*commit, *handed_out, *applied] {
            self.index(index);
        }
        self.state(state, durable);
        if !node.config.variant.has_separate_heartbeats() {
            self.overdue_appends(node);
        }
        self.proposals(proposals);
        self.loads(loads);
        self.reads(reads);
        let ForwardedProposals { waiting, last_number } = forwarded;
        self.word(*last_number);
        self.each(waiting.iter(), |digest, asked| {
            digest.word(asked.number);
            digest.word(asked.ticket.0);
        });
        self.flag(*paused);
        self.flag(*counted_as_voter);
        // A halted node does nothing, so the reason does not matter.
        self.flag(halted.is_some());
    }

    /// The leader of figure 2 has no rounds. Only the time tells it which entries to send again.
    fn overdue_appends(&mut self, node: &Node) {
        let RoleState::Leader(leader) = &node.state else {
            return;
        };
        let overdue = leader.peers.iter().filter(|Peer { progress, .. }| {
            progress.inflight() > 0 && node.now.since(progress.sent_at) >= node.config.heartbeat_interval
        });
        self.set(overdue, |digest, peer| digest.node(peer.id));
    }

    fn membership(&mut self, Membership { history, committed }: &Membership) {
        self.each(history.iter(), |digest, (index, configuration)| {
            digest.index(*index);
            digest.configuration(configuration);
        });
        self.length(*committed);
    }

    /// Hashes how many writes must complete until this one is on disk. The id of the write has no other
    /// effect.
    fn writes_until(&mut self, write: WriteId, durable: &PersistenceState) {
        self.word(write.0.saturating_sub(durable.persisted.0));
    }

    fn durable(&mut self, durable: &PersistenceState) {
        let PersistenceState {
            saved,
            saved_last,
            issued,
            persisted: _,
            outstanding,
            written,
            written_last,
            truncate_from,
            snapshot,
            withheld,
        } = durable;
        self.hard_state(*saved);
        self.index(*saved_last);
        self.writes_until(*issued, durable);
        self.each(outstanding.iter(), |digest, outstanding| {
            let OutstandingWrite {
                id,
                hard_state,
                since: _,
                last,
            } = outstanding;
            digest.writes_until(*id, durable);
            digest.hard_state(*hard_state);
            digest.index(*last);
        });
        self.hard_state(*written);
        self.index(*written_last);
        self.option(*truncate_from, Self::index);
        self.option(snapshot.as_deref(), Self::snapshot);
        // The network may reorder and duplicate these messages, so hash them as a set.
        self.set(
            withheld.iter(),
            |digest,
             WithheldMessage {
                 until,
                 send,
                 causes: _,
             }| {
                digest.writes_until(*until, durable);
                if let Output::Send(envelope) = send {
                    digest.envelope(envelope);
                }
            },
        );
    }

    fn state(&mut self, state: &RoleState, durable: &PersistenceState) {
        self.word(state.role() as u64);
        match state {
            RoleState::Follower(Follower { leader, verified }) => {
                self.option(*leader, |digest, (leader, _)| digest.node(leader));
                self.index(*verified);
            }
            RoleState::PreCandidate(campaign) | RoleState::Candidate(campaign) => {
                let Campaign { answers, own_vote } = campaign;
                self.set(answers.iter(), |digest, (node, granted)| {
                    digest.node(*node);
                    digest.flag(*granted);
                });
                self.option(*own_vote, |digest, write| digest.writes_until(write, durable));
            }
            RoleState::Leader(leader) => self.leader(leader),
        }
    }

    fn leader(&mut self, leader: &Leader) {
        let Leader {
            peers,
            round,
            heartbeat_started: _,
            heartbeat_deadline: _,
            quorum_deadline: _,
            // This index only prevents duplicate events.
            held_back: _,
            saved,
            saved_by: _,
            rounds_sent: _,
            reads,
            transfer,
            handed_over: _,
            received,
        } = leader;
        self.set(peers.iter(), |digest, peer| {
            let Peer {
                id,
                progress,
                matched_by: _,
                answered,
                promised: _,
            } = peer;
            digest.node(*id);
            digest.progress(progress);
            digest.word(answered.0);
        });
        self.word(round.0);
        self.index(*saved);
        let LeaderReads {
            waiting,
            round_wanted,
            forwarded: _,
        } = reads;
        self.each(
            waiting.iter(),
            |digest,
             PendingRead {
                 requester,
                 confirmation,
                 causes: _,
             }| {
                match requester {
                    Requester::Client(ticket) => digest.word(ticket.0),
                    Requester::Follower { node, name } => {
                        digest.node(*node);
                        digest.word(*name);
                    }
                }
                digest.flag(matches!(requester, Requester::Client(_)));
                digest.option(*confirmation, |digest, (index, round)| {
                    digest.index(index);
                    digest.word(round.0);
                });
            },
        );
        self.flag(*round_wanted);
        self.option(*transfer, |digest, transfer| {
            let Transfer {
                to,
                deadline: _,
                sent,
            } = transfer;
            digest.node(to);
            digest.flag(sent);
        });
        let ReceivedProposals { seen } = received;
        self.set(
            seen.iter(),
            |digest, ((node, incarnation), SeenNumbers { highest, below })| {
                digest.node(*node);
                digest.word(*incarnation);
                digest.word(*highest);
                digest.into.write_u128(*below);
            },
        );
    }

    fn progress(&mut self, progress: &Progress) {
        let Progress {
            matched,
            next,
            pace,
            heard: _,
            sent_commit,
            sent_at: _,
        } = progress;
        for index in [*matched, *next, *sent_commit] {
            self.index(index);
        }
        match pace {
            Flow::Probe { sent } => {
                self.word(0);
                self.option(*sent, |digest, round| digest.word(round.0));
            }
            Flow::Stream(Window { flights, bytes }) => {
                self.word(1);
                self.word(*bytes);
                self.each(
                    flights.iter(),
                    |digest,
                     InflightAppend {
                         last,
                         bytes,
                         round,
                         sent_at: _,
                     }| {
                        digest.index(*last);
                        digest.word(*bytes);
                        digest.word(round.0);
                    },
                );
            }
            Flow::Snapshot { upto } => {
                self.word(2);
                self.index(*upto);
            }
        }
    }

    fn proposals(&mut self, proposals: &Proposals) {
        let Proposals {
            open,
            oldest_term,
            latest_term,
        } = proposals;
        self.each(open.iter(), |digest, OpenProposal { proposed, ticket }| {
            digest.id(*proposed);
            digest.word(ticket.0);
        });
        if !open.is_empty() {
            self.word(oldest_term.0);
            self.word(latest_term.0);
        }
    }

    fn loads(&mut self, loads: &Loads) {
        let Loads {
            issued,
            under_way,
            loaded,
        } = loads;
        self.word(issued.0);
        self.each(under_way.iter(), |digest, load| {
            let Load { id, from, upto, void } = load;
            digest.word(id.0);
            digest.index(*from);
            digest.index(*upto);
            digest.flag(*void);
        });
        self.each(loaded.iter(), Self::entries);
    }

    fn reads(&mut self, reads: &Reads) {
        let Reads {
            forwarded,
            ids_drawn,
            confirmed,
            oldest_sent: _,
            highest: _,
        } = reads;
        self.each(forwarded.iter(), |digest, asked| {
            digest.word(asked.name);
            digest.word(asked.ticket.0);
        });
        self.word(*ids_drawn);
        self.each(confirmed.iter(), |digest, (index, ticket, _)| {
            digest.index(*index);
            digest.word(ticket.0);
        });
    }
}
