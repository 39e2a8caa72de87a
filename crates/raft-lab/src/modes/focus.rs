//! Focus of the stage: the nodes, links and messages that the current step of the tour is about. The stage
//! dims everything else and moves the camera.

use crate::modes::chapter::Source;
use raft_lessons::{Detail, Family, Guide, Look, NodeRef, Progress, Sign};
use raft_narration::i18n::language;
use raft_sim::story::Language;
use raft_sim::{Cluster, Endpoint, MessageId, NodeId, Observed, PacketKind};

/// What lessons call the entries that are tiles without words otherwise.
const BOOKKEEPING_NAMES: [&str; 5] = ["\u{201c}start", "\"start", "no-op", "empty entry", "session"];

/// Focus of the stage. If it is empty, nothing is dimmed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[allow(clippy::struct_excessive_bools, reason = "independent switches")]
pub struct Focus {
    nodes: Vec<NodeId>,
    links: Vec<(NodeId, NodeId)>,
    messages: Vec<Option<Family>>,
    timers: bool,
    client: bool,
    logs: bool,
    /// Elements that the camera zooms in on. If the list is empty, the camera shows the whole stage.
    pub near: Vec<Endpoint>,
    pub loops: Vec<Loop>,
    pub notes: Vec<Note>,
    /// Draw the disks, however fast they are.
    pub disks: bool,
    /// Label each follower with its vote.
    pub votes: bool,
    /// Show the serial number that each command has in its session.
    pub sessions: bool,
    /// Show the consistency check of every append, not only of those that repair a log.
    pub shows_every_check: bool,
    /// Show the leader's `nextIndex` and `matchIndex` for each follower.
    pub progress: bool,
    /// Show only `nextIndex`.
    pub next_index: bool,
    /// Show only these values of `matchIndex`, which a reply is about to set.
    pub match_indexes: Vec<(NodeId, u64)>,
    /// Show each node's latest value in its disc.
    pub values: bool,
    /// The signs that the lesson has not named yet.
    pub hidden: Vec<Sign>,
    /// True if the lesson speaks of no-ops or sessions, or chooses its signs. These entries then show their names.
    pub names_bookkeeping: bool,
}

/// A few words on the log board, about entries that it frames.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Note {
    pub text: String,
    pub nodes: Vec<NodeId>,
    /// The framed entry of each node. `None` frames the whole log.
    pub index: Option<u64>,
    /// True for the damage that a card of Break Raft ends in.
    pub is_loss: bool,
}

impl Note {
    /// Returns `None` if one of the note's nodes does not exist.
    pub(crate) fn of(note: &raft_lessons::Note, find: impl Fn(&NodeRef) -> Option<NodeId>) -> Option<Self> {
        Some(Self {
            text: note.text.plain(language()),
            nodes: note.nodes.iter().map(find).collect::<Option<_>>()?,
            index: note.index,
            is_loss: false,
        })
    }
}

/// An outline around a group of nodes, such as a majority.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Loop {
    pub text: String,
    pub members: Vec<NodeId>,
    /// The outline has the color of this term. The first outline gets the leader's term, the others get the
    /// following terms, so that their colors differ.
    pub term: u64,
}

impl Focus {
    fn take(&mut self, look: &Look, find: impl Fn(&NodeRef) -> Option<NodeId>) {
        match look {
            Look::Node(who) => self.nodes.extend(find(who)),
            Look::Link(a, b) => self.links.extend(find(a).zip(find(b))),
            Look::Messages(family) => self.messages.push(*family),
            Look::Timers => self.timers = true,
            Look::Client => self.client = true,
            Look::Logs => self.logs = true,
        }
    }

    /// Returns `true` if the step of the tour names no elements to focus on. The whole stage is then in
    /// focus.
    pub(crate) const fn is_unrestricted(&self) -> bool {
        let none = self.nodes.is_empty() && self.links.is_empty() && self.messages.is_empty();
        none && !(self.timers || self.client || self.logs)
    }

    pub fn hides(&self, sign: Sign) -> bool {
        self.hidden.contains(&sign)
    }

    fn names(&self, node: NodeId) -> bool {
        self.nodes.contains(&node)
    }

    /// Returns `true` if the node is inside an outline.
    pub fn is_outlined(&self, node: NodeId) -> bool {
        self.loops.iter().any(|group| group.members.contains(&node))
    }

    /// Returns `true` if the step focuses on the link between two nodes, in either direction.
    fn names_link(&self, a: NodeId, b: NodeId) -> bool {
        self.links.contains(&(a, b)) || self.links.contains(&(b, a))
    }

    pub fn includes_node(&self, node: NodeId) -> bool {
        let linked = self.links.iter().any(|(a, b)| [*a, *b].contains(&node));
        self.is_unrestricted() || self.timers || self.names(node) || self.is_outlined(node) || linked
    }

    pub fn includes_link(&self, a: NodeId, b: NodeId) -> bool {
        self.is_unrestricted()
            || self.names_link(a, b)
            || !self.messages.is_empty()
            || self.names(a)
            || self.names(b)
    }

    pub fn includes_message(&self, name: MessageId, kind: PacketKind) -> bool {
        let ends = [name.from, name.to];
        let of_family = |family: &Option<Family>| family.is_none_or(|family| family.holds(kind));
        let on_link = match ends {
            [Endpoint::Node(a), Endpoint::Node(b)] => self.names_link(a, b),
            _ => false,
        };
        self.is_unrestricted()
            || on_link
            || self.messages.iter().any(of_family)
            || ends.iter().any(|end| match end {
                Endpoint::Client => self.client,
                Endpoint::Node(node) => self.names(*node),
            })
    }

    pub const fn includes_client(&self) -> bool {
        self.client || self.is_unrestricted()
    }
}

impl Focus {
    /// Returns the focus of the current step.
    pub(super) fn of(guide: &Guide, cluster: &Cluster, source: Source) -> Self {
        let mut focus = Self::default();
        let names = guide.names();
        let find = |node: &NodeRef| names.find(node, cluster).ok();
        let stop = guide.stop();
        for look in &stop.look {
            focus.take(look, find);
        }
        let mut camera = Self::default();
        for look in &stop.zoom {
            camera.take(look, find);
        }
        let linked = camera.links.iter().flat_map(|(a, b)| [*a, *b]);
        let nodes = camera.nodes.iter().copied().chain(linked).map(Endpoint::Node);
        focus.near = nodes.chain(camera.client.then_some(Endpoint::Client)).collect();
        if !stop.loops.is_empty() {
            focus.loops = Self::loops(cluster, &stop.loops, find);
        }
        // A note describes the end of the step. Earlier, it would be wrong or give an answer away.
        if guide.progress() == Progress::Done {
            focus.notes = stop
                .notes
                .iter()
                .filter_map(|note| Note::of(note, find))
                .collect();
        }
        let draws = |detail| stop.details.contains(&detail);
        focus.disks = draws(Detail::Disks);
        focus.votes = draws(Detail::Votes);
        focus.sessions = draws(Detail::Sessions);
        focus.shows_every_check = draws(Detail::Checks);
        focus.progress = draws(Detail::Progress);
        focus.next_index = draws(Detail::NextIndex);
        focus.values = draws(Detail::Values);
        focus.hidden = stop.hidden.clone();
        let mut caption_text = guide
            .chapter()
            .stops
            .iter()
            .flat_map(|stop| [stop.says(false), stop.says(true)]);
        focus.names_bookkeeping = !focus.hidden.is_empty() && source != Source::Card
            || caption_text.any(|caption| {
                let text = caption.written(Language::English);
                BOOKKEEPING_NAMES.iter().any(|name| text.contains(name))
            });
        focus
    }

    /// Returns the outlines of the current step. An outline with a missing member is omitted, because it
    /// would show a majority that is too small.
    fn loops(
        cluster: &Cluster,
        drawn: &[raft_lessons::Loop],
        find: impl Fn(&NodeRef) -> Option<NodeId>,
    ) -> Vec<Loop> {
        let leader = cluster.leader().and_then(|leader| cluster.node(leader));
        let latest = leader.map_or(1, |leader| leader.status.term.0);
        let with_terms = drawn.iter().zip(latest..);
        let loops = with_terms.filter_map(|(group, term)| {
            Some(Loop {
                text: group.text.plain(language()),
                members: group.members.iter().map(&find).collect::<Option<_>>()?,
                term,
            })
        });
        loops.collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Lab;
    use crate::modes::chapter::OpenChapter;
    use crate::modes::chapter::tour::{self, TOUR};
    use crate::playback::clock::Speed;
    use raft_lessons::Chapter;
    use raft_sim::raft::MessageKind;
    use raft_sim::{Role, Running, Settings, letter};

    fn at(stop: &str) -> Lab {
        let text = format!(
            "chapter: eye\ntitle: Eye\nsummary: Where it is.\nnodes: 3\n\nstop: one\nsay: Look.\nwait: is elected\n{stop}"
        );
        let chapter = Chapter::parse(&text).unwrap_or_else(|faults| panic!("{faults}"));
        let mut lab = Lab::new(Settings::plain(), 7, Speed::default()).expect("the settings are valid");
        lab.begin_chapter(chapter, None, 0);
        lab
    }

    fn message(from: u32, to: u32) -> MessageId {
        MessageId::new(NodeId(from), NodeId(to), 1)
    }

    const HEARTBEAT: PacketKind = PacketKind::Raft(MessageKind::Heartbeat);
    const VOTE: PacketKind = PacketKind::Raft(MessageKind::RequestVote);

    #[test]
    fn lesson_step_without_a_focus_dims_nothing_on_the_stage() {
        let focus = at("").focus();
        assert!(focus.is_unrestricted() && focus.includes_client() && focus.near.is_empty());
        assert!(focus.includes_node(NodeId(3)) && focus.includes_link(NodeId(1), NodeId(2)));
        assert!(focus.includes_message(message(1, 2), VOTE));
    }

    #[test]
    fn leader_named_by_a_lesson_is_in_focus_once_it_is_elected() {
        let mut lab = at("look: leader\n");
        assert!(
            lab.focus().is_unrestricted(),
            "nobody leads yet, so nothing steps back"
        );
        lab.go_on();
        let leader = lab.cluster().leader().expect("somebody is elected");
        let focus = lab.focus();
        for node in lab.cluster().node_ids() {
            assert_eq!(focus.includes_node(node), node == leader);
            let leader_message = message(leader.0, node.0);
            assert!(
                node == leader
                    || focus.includes_message(leader_message, HEARTBEAT) && focus.includes_link(leader, node)
            );
        }
        assert!(!focus.includes_client());
    }

    #[test]
    fn only_messages_of_the_named_kind_are_in_focus() {
        let focus = at("look: votes logs\n").focus();
        assert!(
            focus.includes_message(message(1, 2), VOTE) && !focus.includes_message(message(1, 2), HEARTBEAT)
        );
        assert!(focus.includes_link(NodeId(1), NodeId(2)) && !focus.includes_node(NodeId(1)));
        assert!(
            at("look: messages\n")
                .focus()
                .includes_message(message(1, 2), HEARTBEAT)
        );
    }

    #[test]
    fn link_is_in_focus_with_its_nodes_and_messages() {
        let focus = at("look: link B A\n").focus();
        assert!(focus.includes_link(NodeId(1), NodeId(2)) && !focus.includes_link(NodeId(1), NodeId(3)));
        assert!(focus.includes_node(NodeId(2)) && !focus.includes_node(NodeId(3)));
        assert!(focus.includes_message(message(1, 2), VOTE) && !focus.includes_message(message(1, 3), VOTE));
    }

    #[test]
    fn outline_that_includes_the_leader_appears_after_the_election() {
        let mut lab = at("look: logs\nloop: two that decide | leader follower 1\nloop: others | B C\n");
        let [others] = &lab.focus().loops[..] else {
            panic!("there is no leader yet")
        };
        assert_eq!(others.members, [NodeId(2), NodeId(3)]);
        lab.go_on();
        let focus = lab.focus();
        let leader = lab.cluster().leader().expect("one is elected");
        assert_eq!(focus.loops[0].text, "two that decide");
        assert_eq!(focus.loops[0].members[0], leader);
        assert!(
            focus.loops[0]
                .members
                .iter()
                .all(|node| focus.includes_node(*node))
        );
    }

    #[test]
    fn details_are_drawn_at_once_and_notes_when_the_step_has_ended() {
        let mut lab = at("note: its first entry | 1 | B\ndraw: votes checks\n");
        let focus = lab.focus();
        assert!(
            focus.votes
                && focus.shows_every_check
                && !focus.disks
                && !focus.sessions
                && focus.notes.is_empty()
        );
        lab.go_on();
        let note = Note {
            text: "its first entry".to_owned(),
            nodes: vec![NodeId(2)],
            index: Some(1),
            is_loss: false,
        };
        assert_eq!(lab.focus().notes, [note]);
    }

    /// Returns the nodes and the client that a caption names although they are out of focus. Captions name
    /// nodes by letter or by role.
    fn named_out_of_focus(lab: &Lab, caption: &str) -> Vec<String> {
        let (focus, cluster) = (lab.focus(), lab.cluster());
        let caption = caption.replace("no leader", "nobody");
        let words: Vec<&str> = caption
            .split(|ch: char| !ch.is_alphanumeric())
            .filter(|word| !word.is_empty())
            .collect();
        let named = |name: &str| words.iter().any(|word| word.trim_end_matches('s') == name);
        let mut named_out_of_focus = Vec::new();
        let mut look = |name: String, nodes: Vec<NodeId>| {
            // Stopped nodes are always dimmed.
            let stopped = |node: &NodeId| cluster.running(*node) == Some(Running::Stopped);
            let seen = |node: &NodeId| nodes.contains(node) || stopped(node);
            if named(&name)
                && !nodes.is_empty()
                && !cluster
                    .node_ids()
                    .any(|node| seen(&node) && focus.includes_node(node))
            {
                named_out_of_focus.push(name);
            }
        };
        let runs = |node: &NodeId| cluster.running(*node) == Some(Running::Running);
        let role = |node: &NodeId| cluster.role(*node);
        let all = |fits: &dyn Fn(&NodeId) -> bool| -> Vec<NodeId> {
            cluster
                .node_ids()
                .filter(|node| runs(node) && fits(node))
                .collect()
        };
        look("leader".to_owned(), all(&|node| role(node) == Some(Role::Leader)));
        // A caption can call a node a follower even after its election timer has expired.
        look(
            "follower".to_owned(),
            all(&|node| role(node) != Some(Role::Leader)),
        );
        look(
            "candidate".to_owned(),
            all(&|node| role(node) == Some(Role::Candidate)),
        );
        // At the beginning of a sentence, "A" can be the article instead of the node.
        let within = |at: usize| caption[..at].ends_with(|before: char| before.is_alphanumeric());
        let names_node_a = caption.match_indices(" A ").any(|(at, _)| within(at));
        let candidates = cluster
            .node_ids()
            .filter(|node| names_node_a || *node != NodeId(1));
        for node in candidates.filter(runs) {
            look(letter(node).to_string(), vec![node]);
        }
        if named("client") && !focus.includes_client() {
            named_out_of_focus.push("client".to_owned());
        }
        named_out_of_focus
    }

    #[test]
    fn nodes_named_in_a_caption_are_in_focus() {
        let mut wrong = Vec::new();
        for number in 0..TOUR.len() {
            let mut lab = Lab::new(Settings::plain(), 7, Speed::default()).expect("the settings are valid");
            let chapter = tour::chapter(number).expect("it can be read");
            let presses_max = 3 * chapter.stops.len();
            lab.begin_chapter(chapter, Some(number), 0);
            let mut bound = sweep::Bound::new(presses_max, format!("the end of chapter {number}"));
            while let Some(guide) = lab.modes().chapter().map(OpenChapter::guide) {
                bound.count();
                let (stop, progress) = (guide.stop().clone(), guide.progress());
                let caption = stop.says(progress == Progress::Done).plain(Language::English);
                for name in named_out_of_focus(&lab, &caption) {
                    wrong.push(format!("{number} {} {progress:?}: {name}: {caption}", stop.name));
                }
                if progress == Progress::Tries {
                    lab.show_solution();
                    for _ in 0..10_000 {
                        lab.frame(100_000);
                    }
                }
                if lab.go_on() {
                    break;
                }
            }
        }
        assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    }

    #[test]
    fn lesson_step_can_zoom_to_a_client_that_is_not_in_focus() {
        let focus = at("look: timers\nzoom: B client\n").focus();
        assert_eq!(focus.near, [Endpoint::Node(NodeId(2)), Endpoint::Client]);
        assert!(focus.includes_node(NodeId(1)) && !focus.includes_client());
    }
}
