//! Texts about why something happened.

use crate::i18n::Text;
use crate::story::why::Question;
use crate::topology::stale_leader::StaleLeader;
use crate::topology::stale_leader::texts::nobody_leads;
use raft_sim::raft::{AppendSource, VoteRefusal};
use raft_sim::{
    Event, EventId, EventKind, Index, Letter, MessageKind, Packet, PacketKind, Role, node_name, say,
};

pub(crate) const TOO_LONG_AGO: Text = Text::new(
    "This happened too long ago to explain it from here. Go back in time and ask again.",
    "Das ist zu lange her, um es von hier aus zu erklären. Geh in der Zeit zurück und frag dort noch einmal.",
);
pub const FROM_THE_START: Text = Text::new(
    "It has not changed since the start of the run.",
    "Das ist seit dem Anfang des Laufs unverändert.",
);
pub(crate) const NOBODY_CAMPAIGNS: Text = Text::new(
    "No election is running. The next node whose election timer runs out starts one.",
    "Es läuft keine Wahl. Der nächste Knoten, dessen Wahl-Timer abläuft, startet eine.",
);
pub const COMMIT_INDEX_IS_VOLATILE: Text = Text::new(
    "A node does not store its commit index on disk. After a restart it begins at its snapshot, or at 0, and learns from the leader what is committed.",
    "Ein Knoten speichert seinen Commit-Index nicht auf der Platte. Nach einem Neustart beginnt er bei seinem Snapshot oder bei 0 und erfährt vom Leader, was committet ist.",
);

pub(super) fn by_the_paper(rule: &str) -> String {
    say!(
        "By the paper’s rules: {rule}",
        "Nach den Regeln des Papers: {rule}"
    )
}

pub(crate) fn no_leader_commits(followed: Option<StaleLeader>) -> String {
    let nobody = nobody_leads(followed);
    say!(
        "{nobody} Only a leader can commit it.",
        "{nobody} Nur ein Leader kann ihn committen."
    )
}

pub fn held_by(leader: Letter, holders: &str, count: usize, needed: Option<usize>) -> String {
    let needed = needed.map_or_else(String::new, |needed| {
        say!(" Needed: {needed}.", " Nötig: {needed}.")
    });
    let holders = if holders.is_empty() {
        String::new()
    } else {
        format!(" ({holders})")
    };
    say!(
        "Disks that store it, as far as {leader} knows: {count}{holders}.{needed}",
        "Platten, die ihn speichern, soweit {leader} weiß: {count}{holders}.{needed}"
    )
}

/// Only an entry of the leader's own term is committed by counting replicas (§5.4.2).
pub(crate) fn of_older_term(term: u64, leads: u64) -> String {
    say!(
        "It is from term {term}, but the leader is in term {leads}. It will be committed together with the first entry of term {leads}.",
        "Er ist aus Term {term}, der Leader aber in Term {leads}. Er wird zusammen mit dem ersten Eintrag aus Term {leads} committet."
    )
}

pub(crate) fn votes_so_far(node: Letter, yes: usize, no: usize, needed: Option<usize>) -> String {
    let needed = needed.map_or_else(String::new, |needed| {
        say!(", {needed} needed", ", nötig sind {needed}")
    });
    say!(
        "{node} asks for votes: {yes} yes, {no} no{needed}.",
        "{node} bittet um Stimmen: {yes} Ja, {no} Nein{needed}."
    )
}

/// Describes a follower's request for the leader's commit index, or the reply. `None` for other messages.
pub(crate) fn read_exchange(packet: &Packet) -> Option<String> {
    let from = node_name(packet.name.from.node()?);
    let to = node_name(packet.name.to.node()?);
    Some(match packet.kind {
        PacketKind::Raft(MessageKind::ReadIndex) => say!(
            "{from} asks {to} for its commit index",
            "{from} fragt {to} nach dessen Commit-Index"
        ),
        PacketKind::Raft(MessageKind::ReadIndexReply) => say!(
            "{from} tells {to} its commit index",
            "{from} nennt {to} seinen Commit-Index"
        ),
        _ => return None,
    })
}

pub fn asked(question: Question) -> String {
    let node = question
        .node()
        .map(node_name)
        .map_or_else(String::new, |node| node.to_string());
    match question {
        Question::Event(EventId(event)) => say!("Event {event}", "Ereignis {event}"),
        Question::Role(_) => say!("The role of {node}", "Die Rolle von {node}"),
        Question::Term(_) => say!("The term of {node}", "Der Term von {node}"),
        Question::Vote(_) => say!("The vote of {node}", "Die Stimme von {node}"),
        Question::Leader(_) => say!("The leader that {node} knows", "Der Leader, den {node} kennt"),
        Question::LastEntry(_) => say!("The last entry of {node}", "Der letzte Eintrag von {node}"),
        Question::Commit(_) => say!("The commit index of {node}", "Der Commit-Index von {node}"),
        Question::Applied(_) => say!("What {node} has applied", "Was {node} angewendet hat"),
        Question::Timer(_) => say!("The election timer of {node}", "Der Wahl-Timer von {node}"),
        Question::Heartbeat(_) => say!("The heartbeat timer of {node}", "Der Heartbeat-Timer von {node}"),
        Question::Disk(_) => say!("The disk of {node}", "Die Platte von {node}"),
        Question::Snapshot(_) => say!("The snapshot of {node}", "Der Snapshot von {node}"),
        Question::LogStart(_) => say!("The start of the log of {node}", "Der Anfang des Logs von {node}"),
        Question::Members(_) => say!(
            "The members, as {node} knows them",
            "Die Mitglieder, wie {node} sie kennt"
        ),
        Question::Answer(_) => say!("The client\u{2019}s command", "Der Befehl des Clients"),
        Question::Entry(_, Index(index)) => say!("Entry {index} of {node}", "Eintrag {index} von {node}"),
    }
}

pub(crate) const NO_OP_ON_DEMAND: Text = Text::new(
    "A read or a change of members needs a committed entry of the leader's term. A leader that has none appends an empty one.",
    "Eine Leseanfrage oder ein Mitgliederwechsel braucht einen committeten Eintrag aus dem Term des Leaders. Hat er keinen, hängt er einen leeren an.",
);

/// The rules that make a node a follower are in `raft_sim::story::stepping_down`.
pub const fn rule(what: &EventKind) -> Option<Text> {
    Some(match what {
        EventKind::Node(event) => match event {
            Event::RoleChanged { to: Role::Leader, .. } => Text::new(
                "A candidate becomes leader when a majority votes for it in the same term.",
                "Ein Kandidat wird Leader, wenn eine Mehrheit im selben Term für ihn stimmt.",
            ),
            Event::RoleChanged {
                to: Role::Candidate, ..
            } => Text::new(
                "A candidate starts a new term, votes for itself, and asks all other voters for their votes.",
                "Ein Kandidat beginnt einen neuen Term, stimmt für sich selbst und bittet alle anderen Stimmberechtigten um ihre Stimme.",
            ),
            Event::RoleChanged {
                to: Role::PreCandidate,
                ..
            } => Text::new(
                "With pre-vote, a node starts an election only after a majority has said that it would vote for it.",
                "Mit Vorabstimmung startet ein Knoten erst dann eine Wahl, wenn eine Mehrheit geantwortet hat, dass sie für ihn stimmen würde.",
            ),
            Event::TermRaised { .. } => Text::new(
                "A node's term never decreases. It increases when the node starts an election or learns of a newer term.",
                "Der Term eines Knotens sinkt nie. Er steigt, wenn der Knoten eine Wahl startet oder von einem neueren Term erfährt.",
            ),
            Event::VoteRefused {
                why: VoteRefusal::HearsLeader { .. },
                ..
            } => Text::new(
                "A node that still hears from a leader votes for no other node, so that no election disturbs that leader.",
                "Ein Knoten, der noch von einem Leader hört, stimmt für keinen anderen, damit keine Wahl diesen Leader stört.",
            ),
            Event::VoteRefused {
                why: VoteRefusal::Promised { .. } | VoteRefusal::JustStarted { .. },
                ..
            } => Text::new(
                "With leases, a node promises its leader not to vote for another node for some time. A restart does not end that promise.",
                "Mit Leases verspricht ein Knoten seinem Leader, eine Zeit lang für keinen anderen zu stimmen. Das gilt auch nach einem Neustart.",
            ),
            Event::VoteGranted { pre: true, .. } | Event::VoteRefused { pre: true, .. } => Text::new(
                "In a pre-vote, a node only says whether it would vote for the candidate. It does not use up its vote.",
                "Bei einer Vorabstimmung sagt ein Knoten nur, ob er für den Kandidaten stimmen würde. Seine Stimme gibt er damit noch nicht ab.",
            ),
            Event::VoteGranted { .. } | Event::VoteRefused { .. } => Text::new(
                "A node votes for at most one candidate per term, and only if the candidate's log is at least as up-to-date as its own.",
                "Ein Knoten stimmt je Term für höchstens einen Kandidaten, und nur, wenn dessen Log mindestens so aktuell ist wie sein eigenes.",
            ),
            Event::Committed { .. } | Event::CommitHeldBack { .. } => Text::new(
                "A leader commits an entry of its own term once a majority stores it. That also commits all earlier entries.",
                "Ein Leader committet einen Eintrag seines eigenen Terms, sobald eine Mehrheit ihn speichert. Damit sind auch alle früheren Einträge committet.",
            ),
            Event::Appended {
                source: AppendSource::TermStart,
                ..
            } => Text::new(
                "A new leader first appends an empty entry of its own term, because committing it also commits all earlier entries.",
                "Ein neuer Leader hängt zuerst einen leeren Eintrag seines eigenen Terms an, weil dessen Commit auch alle früheren Einträge committet.",
            ),
            Event::Appended { source, .. } if !matches!(source, AppendSource::Leader(_)) => Text::new(
                "A leader only appends new entries to its log. It never overwrites existing ones.",
                "Ein Leader hängt nur neue Einträge an sein Log an. Vorhandene überschreibt er nie.",
            ),
            Event::Appended { .. } | Event::AppendRefused { .. } => Text::new(
                "A follower accepts entries only if the entry before them matches the leader's log.",
                "Ein Follower nimmt Einträge nur an, wenn der Eintrag davor mit dem Log des Leaders übereinstimmt.",
            ),
            Event::Truncated { .. } => Text::new(
                "If an entry conflicts with the leader's log, a follower deletes it and all entries after it.",
                "Widerspricht ein Eintrag dem Log des Leaders, löscht ihn der Follower, zusammen mit allen Einträgen danach.",
            ),
            Event::FollowsLeader { .. } => Text::new(
                "A term has at most one leader, and every node that hears from it follows it.",
                "Ein Term hat höchstens einen Leader, und jeder Knoten, der von ihm hört, folgt ihm.",
            ),
            Event::ElectionTimerReset { .. } => Text::new(
                "A node resets its election timer when it hears from the leader, grants a vote or starts an election.",
                "Ein Knoten setzt seinen Wahl-Timer zurück, wenn er vom Leader hört, seine Stimme abgibt oder eine Wahl startet.",
            ),
            Event::MembershipAppended { .. } | Event::MembershipReverted { .. } => Text::new(
                "A node uses the latest configuration in its log, even if it is not committed yet.",
                "Ein Knoten verwendet die neueste Konfiguration in seinem Log, auch wenn sie noch nicht committet ist.",
            ),
            Event::SnapshotTaken { .. } | Event::Compacted { .. } => Text::new(
                "A snapshot saves the applied state, so that the log entries up to it can be deleted.",
                "Ein Snapshot sichert den angewendeten Zustand, damit die Log-Einträge bis dahin gelöscht werden können.",
            ),
            Event::SnapshotReceived { .. } => Text::new(
                "If a follower needs entries that the leader has deleted, the leader sends its snapshot instead.",
                "Braucht ein Follower Einträge, die der Leader gelöscht hat, schickt der Leader stattdessen seinen Snapshot.",
            ),
            _ => return None,
        },
        EventKind::Applied { .. } => Text::new(
            "Every node applies the committed entries in the order of the log.",
            "Jeder Knoten wendet die committeten Einträge in der Reihenfolge des Logs an.",
        ),
        EventKind::TimerFired => Text::new(
            "When its timer runs out, a leader sends heartbeats, and a follower or a candidate starts an election.",
            "Läuft sein Timer ab, sendet ein Leader Heartbeats, und ein Follower oder Kandidat startet eine Wahl.",
        ),
        EventKind::CommandDecided { .. } => Text::new(
            "A node answers a client after it has applied the command. It applies only what is on its own disk.",
            "Ein Knoten antwortet einem Client, wenn er den Befehl angewendet hat. Er wendet nur an, was auf seiner eigenen Platte ist.",
        ),
        EventKind::Flushed { .. } => Text::new(
            "A node confirms an entry or a vote only once it is on disk, because a crash loses everything else.",
            "Ein Knoten bestätigt Einträge und Stimmen erst, wenn sie auf der Platte sind, weil bei einem Absturz alles andere verloren geht.",
        ),
        EventKind::Accepted { .. } | EventKind::SentAway { .. } | EventKind::PassedOn { .. } => Text::new(
            "Only the leader accepts commands. Another node names the leader, or forwards the command to it.",
            "Nur der Leader nimmt Befehle an. Ein anderer Knoten nennt den Leader oder leitet den Befehl an ihn weiter.",
        ),
        EventKind::Answered { .. } => Text::new(
            "The client gets an answer once its command is committed and applied.",
            "Der Client erhält seine Antwort, sobald sein Befehl committet und angewendet ist.",
        ),
        EventKind::ReadBegun { .. } | EventKind::Read { .. } | EventKind::ReadAnswered { .. } => Text::new(
            "A read must reflect everything that was committed when it arrived, so the leader first makes sure that it is still leader. A follower asks the leader for its commit index, and waits until it has applied that far.",
            "Eine Leseanfrage muss alles berücksichtigen, was committet war, als sie ankam. Deshalb stellt der Leader zuerst sicher, dass er noch Leader ist. Ein Follower fragt den Leader nach dessen Commit-Index und wartet, bis er das Log so weit angewendet hat.",
        ),
        EventKind::WritesStalled { .. } | EventKind::WritesResumed { .. } => Text::new(
            "A write needs a leader that reaches a majority. The client retries until it has an answer.",
            "Zum Schreiben braucht es einen Leader, der eine Mehrheit erreicht. Der Client versucht es, bis er eine Antwort hat.",
        ),
        EventKind::Superseded { .. } => Text::new(
            "Once another entry is committed at the same index, the replaced entry is never applied.",
            "Ist am selben Index ein anderer Eintrag committet, wird der ersetzte Eintrag nie angewendet.",
        ),
        EventKind::Unknown { .. } => Text::new(
            "A node that has lost track of a command cannot say whether it was applied. With a session, the client can safely send it again.",
            "Ein Knoten, der einen Befehl aus den Augen verloren hat, kann nicht sagen, ob er angewendet wurde. Mit einer Sitzung kann der Client ihn gefahrlos noch einmal senden.",
        ),
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_sim::{Micros, NodeId, Term};

    #[test]
    fn explanation_of_refused_vote_depends_on_vote_type_and_reason() {
        let refused = |pre, why| {
            let (candidate, term) = (NodeId(1), Term(2));
            let event = Event::VoteRefused {
                candidate,
                term,
                pre,
                why,
            };
            rule(&EventKind::Node(event))
                .unwrap()
                .of(raft_sim::story::Language::English)
        };
        let voted = VoteRefusal::AlreadyVoted { vote: NodeId(2) };
        let hears = VoteRefusal::HearsLeader {
            leader: NodeId(2),
            heard: Micros(1),
            timeout: Micros(2),
        };
        assert!(refused(false, voted).starts_with("A node votes for at most one candidate per term"));
        assert!(refused(true, voted).starts_with("In a pre-vote, a node only says whether"));
        for pre in [false, true] {
            assert!(refused(pre, hears).starts_with("A node that still hears from a leader"));
        }
    }
}
