//! The sentences of a strip.

use super::facts::Fact;
use crate::conditions::deviations::Deviations;
use crate::format::with_capital;
use crate::i18n::{self, Text, language};
use crate::story::entry::{command_text, is_no_op, short, short_content};
use raft_sim::edits::{Decision, Harm, Name, Rpc, RuleName, Value};
use raft_sim::story::{self, and};
use raft_sim::{
    Action, Cluster, EntryView, EventKind, Index, LogId, MessageKind, NodeId, Observed, Packet, PacketKind,
    Term, Violation, node_name, say,
};

pub(super) const YOURS_DIFFERS: Text = Text::new("your rule differs", "deine Regel weicht ab");
pub(super) const PAPER_DIFFERS: Text = Text::new("the runs part here", "hier trennen sich die Läufe");
pub(super) const STOPPED: Text = Text::new("stopped", "gestoppt");
pub(super) const PAUSED: Text = Text::new("paused", "pausiert");
pub(super) const LEARNER: Text = Text::new("learner", "lernt");
pub(super) const REMOVED: Text = Text::new("removed", "entfernt");
pub(super) const NO_MEMBER: Text = Text::new("not a member", "kein Mitglied");
pub(super) const CUT_OFF: Text = Text::new("cut off", "getrennt");

/// A clause. Those with the same subject and verb are joined: "A copies x=1 to B and C".
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Words {
    subject: String,
    says: String,
    object: Option<String>,
    /// The entry that it names.
    entry: Option<LogId>,
    /// The same clause with "it" for the entry, in case the clause before has named that.
    with_it: Option<Box<Self>>,
}

const fn words(subject: String, says: String) -> Words {
    Words {
        subject,
        says,
        object: None,
        entry: None,
        with_it: None,
    }
}

fn of(node: NodeId, says: String) -> Words {
    words(name(node), says)
}

/// `clause` gets the name of the entry.
fn about(entry: &EntryView, clause: impl Fn(String) -> Words) -> Words {
    Words {
        entry: Some(entry.id),
        with_it: Some(Box::new(clause(say!("it", "es")))),
        ..clause(entry_name(entry))
    }
}

impl Words {
    fn with(mut self, object: String) -> Self {
        self.object = Some(object);
        self
    }
}

fn name(node: NodeId) -> String {
    node_name(node).to_string()
}

fn names(nodes: &[NodeId]) -> Vec<String> {
    nodes.iter().copied().map(name).collect()
}

pub(super) fn sentences(facts: &[Fact]) -> String {
    let mut text = String::new();
    for same_subject in facts.chunk_by(|a, b| a.words.subject == b.words.subject) {
        let (mut clauses, mut named) = (Vec::new(), None);
        for same_verb in same_subject.chunk_by(|a, b| a.words.says == b.words.says) {
            let first = &same_verb[0].words;
            let others = same_verb[1..].iter().map(|fact| &fact.words);
            let entry = (first.entry).filter(|_| others.clone().all(|other| other.entry == first.entry));
            let with_it = first
                .with_it
                .as_deref()
                .filter(|_| entry == named && entry.is_some());
            let first = with_it.unwrap_or(first);
            let objects = [first]
                .into_iter()
                .chain(others)
                .filter_map(|words| words.object.clone());
            clauses.push(first.says.clone() + &and(language(), &Vec::from_iter(objects)));
            named = entry;
        }
        text += &sentence(&format!(
            "{} {}",
            same_subject[0].words.subject,
            and(language(), &clauses)
        ));
    }
    text.trim_end().to_owned()
}

fn sentence(text: &str) -> String {
    with_capital(text) + ". "
}

fn entry_name(entry: &EntryView) -> String {
    let (text, term) = (short_content(entry), entry.id.term);
    match is_no_op(entry) {
        true => say!("“{text}” of term {term}", "„{text}“ aus Term {term}"),
        false => text,
    }
}

pub(super) fn stands(node: NodeId, term: Term) -> Words {
    of(
        node,
        say!(
            "asks for votes in term {term}",
            "bittet in Term {term} um Stimmen"
        ),
    )
}

pub(super) fn votes(voter: NodeId, candidate: NodeId, is_second: bool) -> Words {
    let says = match is_second {
        true => say!(
            "gives a second vote in this term to ",
            "gibt in diesem Term eine zweite Stimme an "
        ),
        false => say!("votes for ", "stimmt für "),
    };
    of(voter, says).with(name(candidate))
}

pub(super) fn refuses(voter: NodeId, candidate: NodeId) -> Words {
    of(voter, say!("does not vote for ", "stimmt nicht für ")).with(name(candidate))
}

pub(super) fn refuses_by_paper(voter: NodeId, candidate: NodeId) -> String {
    let (voter, candidate) = (name(voter), name(candidate));
    say!(
        "{voter} refuses under both rules, because {candidate}’s log is less up to date. ",
        "{voter} lehnt nach beiden Regeln ab, weil das Log von {candidate} weniger aktuell ist. "
    )
}

/// `voters` are the others whose votes it has counted, if they are known.
pub(super) fn wins(leader: NodeId, term: Term, voters: Option<&[NodeId]>) -> Words {
    let list = and(language(), &names(voters.unwrap_or_default()));
    let says = match voters {
        None => say!("wins term {term}", "gewinnt Term {term}"),
        Some([]) => say!("wins term {term} alone", "gewinnt Term {term} allein"),
        Some([_]) => say!(
            "wins term {term} with {list}’s vote",
            "gewinnt Term {term} mit der Stimme von {list}"
        ),
        Some(_) => say!(
            "wins term {term} with the votes of {list}",
            "gewinnt Term {term} mit den Stimmen von {list}"
        ),
    };
    of(leader, says)
}

pub(super) fn wins_with_count(leader: NodeId, term: Term, voters: &[NodeId], nodes: u32) -> Words {
    let (mut words, votes) = (wins(leader, term, Some(voters)), voters.len() + 1);
    words.says += &say!(" ({votes} of {nodes})", " ({votes} von {nodes})");
    words
}

pub(super) fn no_leader() -> Words {
    words(
        say!("no node", "kein Knoten"),
        say!("has won an election", "hat eine Wahl gewonnen"),
    )
}

pub(super) fn gets(leader: NodeId, entry: &EntryView) -> Words {
    about(entry, |entry| of(leader, say!("gets ", "erhält ")).with(entry))
}

pub(super) fn copies(leader: NodeId, entry: &EntryView, follower: NodeId) -> Words {
    about(entry, |entry| {
        of(leader, say!("copies {entry} to ", "kopiert {entry} zu ")).with(name(follower))
    })
}

/// The sender of an append need not have its entries any more.
pub(super) fn brings(sender: NodeId, entry: &EntryView, follower: NodeId) -> Words {
    let (sender, entry) = (name(sender), entry_name(entry));
    let append = say!(
        "an earlier append from {sender}",
        "eine frühere Append-Nachricht von {sender}"
    );
    words(append, say!("brings {entry} to ", "bringt {entry} zu ")).with(name(follower))
}

pub(super) fn overwrites(leader: NodeId, entry: &EntryView, node: NodeId) -> Words {
    let entry = entry_name(entry);
    of(
        leader,
        say!("overwrites {entry} on ", "überschreibt {entry} auf "),
    )
    .with(name(node))
}

pub(super) fn loses(node: NodeId, entry: &EntryView) -> Words {
    of(node, say!("loses ", "verliert ")).with(entry_name(entry))
}

pub(super) fn was_unsaved(node: NodeId) -> String {
    let node = name(node);
    say!(
        "{node} had not saved it yet. ",
        "{node} hatte es noch nicht gespeichert. "
    )
}

pub(super) fn counts_lost_copies(leader: NodeId, count: u32) -> String {
    let leader = name(leader);
    say!(
        "{leader} counts {count} copies, by replies that were sent before the loss. ",
        "{leader} zählt {count} Kopien, nach Antworten aus der Zeit vor dem Verlust. "
    )
}

pub(super) fn commits(leader: NodeId, entry: &EntryView) -> Words {
    about(entry, |entry| {
        of(leader, say!("commits ", "committet ")).with(entry)
    })
}

pub(super) fn commits_up_to(leader: NodeId, index: Index) -> Words {
    of(
        leader,
        say!("commits up to entry {index}", "committet bis Eintrag {index}"),
    )
}

pub(super) fn applies(node: NodeId, entry: &EntryView) -> Words {
    let index = entry.id.index;
    about(entry, |entry| {
        let says = say!(
            "applies {entry} as entry {index}",
            "wendet {entry} als Eintrag {index} an"
        );
        of(node, says)
    })
}

pub(super) fn confirms(node: NodeId) -> Words {
    of(node, say!("confirms it to the client", "bestätigt es dem Client"))
}

pub(super) fn decides(node: NodeId, decision: &Decision) -> Words {
    of(node, story::decision_says(language(), decision))
}

fn message(packet: &Packet) -> Option<String> {
    let (from, to) = (name(packet.name.from.node()?), name(packet.name.to.node()?));
    let kind = match packet.kind {
        PacketKind::Raft(MessageKind::AppendEntries) => Text::new("append", "die Append-Nachricht"),
        PacketKind::Raft(MessageKind::RequestVote) => {
            Text::new("request for a vote", "die Bitte um eine Stimme")
        }
        PacketKind::Raft(MessageKind::RequestVoteReply | MessageKind::AppendEntriesReply) => {
            Text::new("reply", "die Antwort")
        }
        _ => Text::new("message", "die Nachricht"),
    };
    Some(say!("{from}’s {kind} to {to}", "{kind} von {from} an {to}"))
}

pub(super) fn arrives_late(packet: &Packet) -> Words {
    words(
        message(packet).unwrap_or_default(),
        say!("arrives late", "kommt verspätet an"),
    )
}

/// A message is named by its kind if the journal still has it.
pub(super) fn acted(cluster: &Cluster, action: &Action, newest: NodeId) -> Words {
    let usual = story::acted(action, language());
    let message = |name| {
        cluster
            .journal()
            .iter()
            .rev()
            .find_map(|record| match &record.what {
                EventKind::Sent(packet) if packet.name == name => message(packet),
                _ => None,
            })
    };
    match action {
        Action::Partition { groups } => match groups.first().map(Vec::as_slice) {
            Some([node]) if groups.len() == 1 => of(*node, say!("is cut off", "wird abgetrennt")),
            _ => words(usual.subject, usual.says),
        },
        Action::MendAll => words(say!("the network", "das Netz"), say!("heals", "heilt")),
        Action::AddNode => of(newest, say!("is added", "kommt hinzu")),
        Action::Stop { node } => of(*node, say!("stops", "stoppt")),
        Action::KeepWriting { .. } | Action::MeasureWrites { .. } | Action::StartWriting { .. } => words(
            say!("the client", "der Client"),
            say!("keeps writing", "schreibt laufend"),
        ),
        Action::DelayMessage { name, .. } => words(
            message(*name).unwrap_or(usual.subject),
            say!("is delayed", "wird aufgehalten"),
        ),
        Action::DropMessage { name } | Action::DuplicateMessage { name } => {
            words(message(*name).unwrap_or(usual.subject), usual.says)
        }
        _ => words(usual.subject, usual.says),
    }
}

pub(super) fn compare_logs(nodes: [NodeId; 2], ends: [LogId; 2]) -> String {
    let [a, b] = nodes.map(name);
    let [first, second] = ends.map(|LogId { term, index }| match index {
        Index::ZERO => say!("was empty", "war leer"),
        _ => say!(
            "ended with entry {index} of term {term}",
            "endete mit Eintrag {index} aus Term {term}"
        ),
    });
    say!(
        "At the vote, {a}’s log {first}, and {b}’s {second}. ",
        "Bei der Wahl galt: Das Log von {a} {first}, das von {b} {second}. "
    )
}

/// The values on which a rule has decided, and what the paper's rule makes of them. `cluster` is right after it.
pub(super) fn reason(cluster: &Cluster, node: NodeId, decision: &Decision) -> String {
    let clause = story::disputed_clause(decision);
    let number = |name| decision.inputs.get(name).number().unwrap_or_default();
    let id = |term, index| LogId::new(Term(number(term)), Index(number(index)));
    let term_at = |index| cluster.entry(node, Index(index)).map(|entry| entry.id.term.0);
    let (sender, term, own) = (
        decision.from.unwrap_or(node),
        number(Name::Term),
        number(Name::CurrentTerm),
    );
    let (from, me) = (name(sender), name(node));
    let logs = [
        id(Name::LastLogTerm, Name::LastLogIndex),
        id(Name::MyLastLogTerm, Name::MyLastLogIndex),
    ];
    let (previous, n) = (number(Name::PrevLogIndex), number(Name::N));
    let mut values = match (decision.rule, term_at(previous), term_at(n)) {
        (rule @ (RuleName::NewTerm | RuleName::Vote | RuleName::Accept), ..)
            if rule == RuleName::NewTerm || clause == Some(0) =>
        {
            let kind = match (rule, decision.inputs.get(Name::Message)) {
                (RuleName::Accept, _) | (_, Value::Rpc(Rpc::AppendEntries)) => {
                    Text::new("an append", "eine Append-Nachricht")
                }
                (_, Value::Rpc(Rpc::Reply)) => Text::new("a reply", "eine Antwort"),
                _ => Text::new("a request for a vote", "eine Bitte um eine Stimme"),
            };
            say!(
                "{me} was in term {own}, and got {kind} of term {term} from {from}. ",
                "{me} war in Term {own} und erhielt von {from} {kind} aus Term {term}. "
            )
        }
        (RuleName::Vote, ..) if clause == Some(2) && logs[0] != logs[1] => compare_logs([sender, node], logs),
        (RuleName::Accept, Some(ours), _) if ours != number(Name::PrevLogTerm) => {
            let theirs = number(Name::PrevLogTerm);
            say!(
                "The append follows entry {previous} of term {theirs}, but {me}’s entry {previous} is of term {ours}. ",
                "Die Nachricht folgt auf Eintrag {previous} aus Term {theirs}, aber Eintrag {previous} von {me} ist aus Term {ours}. "
            )
        }
        (RuleName::Delete, ..)
            if decision.result.is_true()
                && previous + number(Name::Entries) < number(Name::MyLastLogIndex) =>
        {
            let (last, ours) = (previous + number(Name::Entries), number(Name::MyLastLogIndex));
            say!(
                "It then stores the append, which ends with entry {last}, but {me}’s log had ended with entry {ours}. ",
                "Danach speichert er die Nachricht, die mit Eintrag {last} endet; das Log von {me} hatte mit Eintrag {ours} geendet. "
            )
        }
        (RuleName::Delete, ..) => {
            let (index, theirs) = (number(Name::Index), number(Name::EntryTerm));
            say!(
                "{from}’s append has an entry {index} of term {theirs}. ",
                "Die Nachricht von {from} enthält einen Eintrag {index} aus Term {theirs}. "
            )
        }
        (RuleName::Commit, _, Some(term)) => {
            let (copies, nodes) = (number(Name::Copies), number(Name::Nodes));
            say!(
                "{me} counts {copies} of {nodes} copies of entry {n}, which is of term {term}. ",
                "{me} zählt {copies} von {nodes} Kopien von Eintrag {n}, der aus Term {term} ist. "
            )
        }
        (RuleName::Follow, ..) => {
            let (commit, checked) = (number(Name::LeaderCommit), number(Name::LastNewIndex));
            say!(
                "{from} sends the commit index {commit}. {me} has checked its log against {from}’s up to entry {checked}. ",
                "{from} sendet den Commit-Index {commit}. {me} hat sein Log bis Eintrag {checked} mit dem von {from} abgeglichen. "
            )
        }
        _ => String::new(),
    };
    // The words above are about the paper's clauses. Where the visitor's rule says no, the reason is in one of theirs.
    let needs_quote = values.is_empty() && decision.rule != RuleName::Win || decision.by_paper.is_true();
    if let Some(quote) = story::own_clause(language(), decision)
        .filter(|_| needs_quote && decision.result != decision.by_paper)
    {
        values += &say!("In your rule, {quote}. ", "In deiner Regel gilt: {quote}. ");
    }
    if matches!(decision.rule, RuleName::Vote | RuleName::Accept) && clause == Some(0) && term == own {
        values += &say!(
            "A node first takes a later term, so here the message’s is never later than its own. ",
            "Ein Knoten übernimmt zuerst einen späteren Term, hier ist der der Nachricht also nie später als sein eigener. "
        );
    }
    values + &sentence(&story::paper_says(language(), decision))
}

pub(super) fn decide_alike(others: &[NodeId], is_one_of_several: bool) -> String {
    let others_named = and(language(), &names(others));
    let mut text = String::new();
    if !others.is_empty() {
        text = say!(
            "Your rule also differs in this way on {others_named}. ",
            "Auch auf {others_named} weicht deine Regel so ab. "
        );
    }
    if is_one_of_several {
        text += &say!(
            "Even with the paper’s rule at this moment, yours would do harm at a later one. ",
            "Selbst mit der Regel des Papers in diesem Moment würde deine in einem späteren schaden. "
        );
    }
    text
}

pub(super) fn repeats(count: usize) -> String {
    match count {
        0 | 1 => String::new(),
        _ => say!(
            "This repeats: {count} times so far. ",
            "Das wiederholt sich: bisher {count}-mal. "
        ),
    }
}

pub(super) fn harm_title(harm: &Harm) -> String {
    let verdict = story::verdict(language(), harm);
    match harm {
        Harm::LostWrite { command, .. } => format!("{verdict}: {}.", command_text(command)),
        _ => format!("{verdict}."),
    }
}

pub(super) fn harm_note(harm: &Harm) -> String {
    match harm {
        Harm::LostWrite { command, leader, .. } => {
            let (write, leader) = (command_text(command), name(*leader));
            say!(
                "The client was told that {write} is done, but {leader} has committed a log without it.",
                "Dem Client wurde {write} bestätigt, aber {leader} hat ein Log ohne diesen Eintrag committet."
            )
        }
        Harm::DifferentEntries {
            index,
            applied: [(a, first), (b, second)],
        } => {
            let (a, first, b, second) = (name(*a), short(first), name(*b), short(second));
            say!(
                "As entry {index}, {a} has applied “{first}”, and {b} has applied “{second}”.",
                "Als Eintrag {index} hat {a} „{first}“ angewendet, {b} aber „{second}“."
            )
        }
        Harm::Stuck { .. } => say!(
            "Nothing is committed even after 200 election timeouts, although a majority is connected.",
            "Auch nach 200 Wahl-Timeouts ist nichts committet, obwohl eine Mehrheit verbunden ist."
        ),
        _ => sentence(&story::harm_says(language(), harm)),
    }
}

pub(super) fn paper_title(harm: &Harm) -> String {
    let result = match harm {
        Harm::LostWrite { .. } => Text::new(
            "no confirmed write is lost",
            "geht kein bestätigter Schreibzugriff verloren",
        ),
        Harm::TwoLeaders { .. } => Text::new("no term has two leaders", "hat kein Term zwei Leader"),
        Harm::Stuck { .. } => Text::new("a leader commits", "committet ein Leader"),
        _ => Text::new(
            "no two nodes apply different entries",
            "wenden keine zwei Knoten Verschiedenes an",
        ),
    };
    say!(
        "With the paper’s rule, {result}.",
        "Mit der Regel des Papers {result}."
    )
}

pub(super) fn paper_note(harm: &Harm, is_confirmed: bool) -> String {
    match harm {
        Harm::LostWrite { command, .. } if !is_confirmed => {
            let write = command_text(command);
            say!(
                "The client was not told that {write} is done.",
                "Dem Client wurde {write} nicht bestätigt."
            )
        }
        _ => String::new(),
    }
}

pub fn rules(deviations: &Deviations) -> Vec<String> {
    let mut rules = Vec::new();
    for edit in &deviations.edits {
        let (title, paper) = (
            story::rule_title(language(), edit.rule()),
            edit.rule().paper_text(),
        );
        let yours = edit.text().split_whitespace().collect::<Vec<_>>().join(" ");
        rules.push(say!(
            "{title}, your rule: {yours}\nThe paper’s: {paper}",
            "{title}, deine Regel: {yours}\nDie des Papers: {paper}"
        ));
    }
    for switch in &deviations.switches {
        rules.push(switched_off(i18n::rule_description(switch)));
    }
    rules
}

pub fn switched_off(rule: &str) -> String {
    say!("Switched off: {rule}", "Ausgeschaltet: {rule}")
}

pub(super) fn papers_rules(deviations: &Deviations) -> Vec<String> {
    let mut rules = Vec::new();
    for edit in &deviations.edits {
        rules.push(format!(
            "{}: {}",
            story::rule_title(language(), edit.rule()),
            edit.rule().paper_text()
        ));
    }
    rules
}

pub(super) fn summary_title(violation: Option<&Violation>) -> String {
    match violation.map(|violation| i18n::invariant_name(violation.invariant())) {
        Some(invariant) => say!(
            "This run violates {invariant}.",
            "Dieser Lauf verletzt {invariant}."
        ),
        None => say!("This run, leader by leader", "Dieser Lauf, Leader für Leader"),
    }
}

pub(super) fn commands_sent(count: usize) -> String {
    match count {
        0 => String::new(),
        1 => say!(
            "The client sent 1 command in this time. ",
            "Der Client hat in dieser Zeit 1 Befehl gesendet. "
        ),
        _ => say!(
            "The client sent {count} commands in this time. ",
            "Der Client hat in dieser Zeit {count} Befehle gesendet. "
        ),
    }
}

pub(super) fn had_no_winner(first: u64, last: u64) -> String {
    match first == last {
        true => say!("Term {last} had no winner. ", "Term {last} hatte keinen Sieger. "),
        false => say!(
            "Terms {first} to {last} had no winner. ",
            "Die Terms {first} bis {last} hatten keinen Sieger. "
        ),
    }
}

pub(super) fn moved_on(nodes: &[NodeId], term: u64, has_no_leader: bool) -> String {
    let who = and(language(), &names(nodes));
    let text = match nodes {
        [_] => say!(
            "{who} has moved on to term {term}",
            "{who} ist in Term {term} gewechselt"
        ),
        _ => say!(
            "{who} have moved on to term {term}",
            "{who} sind in Term {term} gewechselt"
        ),
    };
    match has_no_leader {
        true => say!(
            "{text}, which has no leader yet. ",
            "{text}, der noch keinen Leader hat. "
        ),
        false => text + ". ",
    }
}

pub(super) fn left_out(count: usize) -> String {
    match count {
        0 => String::new(),
        _ => say!("Actions left out: {count}. ", "Ausgelassene Aktionen: {count}. "),
    }
}

pub(super) fn has_committed(leader: NodeId, index: Option<Index>) -> String {
    let leader = name(leader);
    index.map_or_else(String::new, |index| {
        say!(
            "{leader}’s log is committed up to entry {index}. ",
            "Das Log von {leader} ist bis Eintrag {index} committet. "
        )
    })
}

pub(super) fn has_lost(node: NodeId, index: u64) -> String {
    let node = name(node);
    say!(
        "{node} has lost its entries from {index} on. ",
        "{node} hat seine Einträge ab {index} verloren. "
    )
}

pub(super) fn violated(violation: &Violation) -> String {
    sentence(&i18n::describe_violation(violation))
}

pub(super) fn range(first: u64, last: u64) -> String {
    if first == last {
        first.to_string()
    } else {
        format!("{first}–{last}")
    }
}

pub(super) fn cut_from(nodes: &[NodeId]) -> String {
    let nodes = names(nodes).join(",");
    say!("cut from {nodes}", "ohne {nodes}")
}

pub(super) fn voted(candidates: &[NodeId]) -> String {
    let candidates = names(candidates).join(", ");
    say!("voted {candidates}", "wählte {candidates}")
}

pub(super) const MISHANDLED: Text = Text::new("mishandled", "falsch behandelt");
