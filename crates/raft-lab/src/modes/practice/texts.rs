//! The questions of practice, and the reasons for their answers.

use super::mistakes::Mistake;
use super::plan::Kind;
use super::question::Question;
use super::situation::Delivery;
use crate::modes::given::texts::{verdict, votes};
use raft_narration::i18n::{Text, language};
use raft_narration::story::safe::texts::why_safe;
use raft_sim::edits::{Decision, Expression, Name, RuleName, Value};
use raft_sim::story::quote_clause;
use raft_sim::{Index, NodeId, Observed, node_name, say};
use std::cmp::Ordering;

pub(crate) const PRACTICE: Text = Text::new("Practice", "Üben");
pub(crate) const SUMMARY: Text = Text::new(
    "Ten questions in which you apply the rules: vote, accept, commit.",
    "Zehn Fragen, in denen du die Regeln anwendest: abstimmen, annehmen, committen.",
);
pub(super) const WATCH_ONLY: Text = Text::new(
    "The cluster belongs to the question, so it cannot be changed here.",
    "Der Cluster gehört zur Frage und lässt sich hier nicht ändern.",
);

/// Why an answer is right or wrong.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Feedback {
    pub is_right: bool,
    pub says: String,
    /// The clause of figure 2 that decides, with its values, or an election's votes.
    pub detail: String,
}

pub const fn kind(kind: Kind) -> Text {
    match kind {
        Kind::Vote => Text::new("voting", "Abstimmen"),
        Kind::Accept => Text::new("accepting entries", "Einträge annehmen"),
        Kind::Delete => Text::new("deleting entries", "Einträge löschen"),
        Kind::Commit => Text::new("committing", "Committen"),
        Kind::Winners => Text::new("who can win", "wer gewinnen kann"),
        Kind::Safe => Text::new("safe entries", "sichere Einträge"),
    }
}

/// Returns the question, and what else its answer depends on besides the logs.
pub(super) fn question(question: &Question) -> (String, String) {
    let you = node_name(question.node);
    let Some(delivery) = &question.delivery else {
        return match question.kind {
            Kind::Winners => (
                say!(
                    "Who can win the next election?",
                    "Wer kann die nächste Wahl gewinnen?"
                ),
                say!(
                    "Choose all who could, if they asked first.",
                    "Wähle alle, die es könnten, wenn sie zuerst fragen."
                ),
            ),
            _ => (
                say!(
                    "Up to which index is {you}’s log safe?",
                    "Bis zu welchem Index ist das Log von {you} sicher?"
                ),
                say!(
                    "An entry is safe if every future leader has it.",
                    "Ein Eintrag ist sicher, wenn jeder künftige Leader ihn hat."
                ),
            ),
        };
    };
    let (from, term) = (node_name(delivery.from), delivery.message.term);
    let (previous, previous_term) = (
        delivery.number(Name::PrevLogIndex),
        delivery.number(Name::PrevLogTerm),
    );
    // The rule has got the term and the vote that the message itself has brought about.
    let (ours, vote) = (question.run.cluster().node(question.node))
        .map_or((term, None), |own| (own.status.term, own.status.vote));
    match question.kind {
        Kind::Vote => {
            let vote = match vote {
                // A table of logs does not say who has voted in its terms.
                None if ours < term => String::new(),
                None => say!(", and have not voted in it", " und hast darin nicht gestimmt"),
                Some(vote) if vote == question.node => say!(
                    ", and have voted for yourself",
                    " und hast für dich selbst gestimmt"
                ),
                Some(vote) => {
                    let vote = node_name(vote);
                    say!(", and have voted for {vote}", " und hast für {vote} gestimmt")
                }
            };
            (
                say!(
                    "You are {you}. Do you vote for {from}?",
                    "Du bist {you}. Stimmst du für {from}?"
                ),
                say!(
                    "{from} asks for term {term}. You are in term {ours}{vote}.",
                    "{from} kandidiert in Term {term}. Du bist in Term {ours}{vote}."
                ),
            )
        }
        Kind::Accept => (
            say!(
                "You are {you}. Do you accept {from}’s append?",
                "Du bist {you}. Nimmst du das Append von {from} an?"
            ),
            say!(
                "{from} sends it in term {term}, to follow index {previous} of term {previous_term}. You are in term {ours}.",
                "{from} sendet es in Term {term}, anschließend an Index {previous} aus Term {previous_term}. Du bist in Term {ours}."
            ),
        ),
        Kind::Delete => {
            let terms: Vec<_> = delivery.terms().iter().map(u64::to_string).collect();
            let (first, last, terms) = (
                previous + 1,
                previous + delivery.message.entries,
                terms.join(", "),
            );
            let facts = if first == last {
                say!(
                    "{from}’s append carries index {first}, of term {terms}.",
                    "Das Append von {from} enthält Index {first}, aus Term {terms}."
                )
            } else {
                say!(
                    "{from}’s append carries indexes {first} to {last}, of terms {terms}.",
                    "Das Append von {from} enthält die Indizes {first} bis {last}, aus den Terms {terms}."
                )
            };
            (
                say!(
                    "You are {you}. Which of your entries go?",
                    "Du bist {you}. Welche deiner Einträge löschst du?"
                ),
                facts + &say!(" Choose the indexes that you delete.", " Wähle ihre Indizes."),
            )
        }
        _ => {
            let value = |(node, matched): &(NodeId, u64)| format!("{}\u{a0}{matched}", node_name(*node));
            let values = question
                .match_indexes
                .iter()
                .map(value)
                .collect::<Vec<_>>()
                .join(", ");
            let commit = delivery.number(Name::CommitIndex);
            (
                say!(
                    "You are {you}. Up to where do you commit?",
                    "Du bist {you}. Bis wohin committest du?"
                ),
                say!(
                    "You lead term {ours}, with commitIndex\u{a0}{commit}. matchIndex is now: {values}.",
                    "Du führst in Term {ours}, mit commitIndex\u{a0}{commit}. matchIndex ist jetzt: {values}."
                ),
            )
        }
    }
}

pub(super) fn option(question: &Question, value: u64) -> String {
    match question.kind {
        Kind::Vote | Kind::Accept if value == 1 => say!("Yes", "Ja"),
        Kind::Vote | Kind::Accept => say!("No", "Nein"),
        Kind::Winners => node_name(NodeId(value.trailing_zeros())).to_string(),
        Kind::Delete => value.trailing_zeros().to_string(),
        Kind::Commit if value == question.options[0] => say!("No further", "Nicht weiter"),
        Kind::Safe if value == 0 => say!("None", "Nichts"),
        Kind::Commit | Kind::Safe => value.to_string(),
    }
}

pub(super) fn feedback(question: &Question, answer: u64) -> Feedback {
    let (mut says, detail) = match (&question.delivery, question.kind) {
        (None, _) => of_examiner(question, answer).unwrap_or_default(),
        (Some(delivery), Kind::Vote) => of_vote(delivery),
        (Some(delivery), Kind::Accept) => of_accept(question, delivery),
        (Some(delivery), Kind::Delete) => of_delete(delivery),
        (Some(delivery), _) => of_commit(question, delivery, answer),
    };
    let is_right = answer == question.right;
    let mut mistakes = Mistake::of(question.kind).iter();
    if let Some(mistake) = mistakes.find(|mistake| !is_right && mistake.answer(question) == answer) {
        says = format!("{says} {}", fails(*mistake));
    }
    Feedback {
        is_right,
        says,
        detail,
    }
}

/// Quotes a part of the paper's rule with the values of a decision.
fn quote(decision: &Decision, part: &str) -> String {
    let Ok(expression) = Expression::parse(decision.rule, part) else {
        return String::new();
    };
    let clauses = expression.clauses();
    clauses
        .iter()
        .map(|clause| quote_clause(language(), clause, decision))
        .collect::<Vec<_>>()
        .join("; ")
}

fn of_old_term(delivery: &Delivery) -> Option<(String, String)> {
    let (from, term, ours) = (
        node_name(delivery.from),
        delivery.number(Name::Term),
        delivery.number(Name::CurrentTerm),
    );
    (term < ours).then(|| {
        (
            say!(
                "{from}’s term {term} is over for you.",
                "Term {term} von {from} ist für dich vorbei."
            ),
            quote(&delivery.decisions[0], "term >= currentTerm"),
        )
    })
}

fn of_vote(delivery: &Delivery) -> (String, String) {
    let (decision, from) = (&delivery.decisions[0], node_name(delivery.from));
    let (theirs, ours) = (
        delivery.number(Name::LastLogTerm),
        delivery.number(Name::MyLastLogTerm),
    );
    let (by_term, by_index) = ("lastLogTerm > myLastLogTerm", "lastLogIndex >= myLastLogIndex");
    let (says, part) = match (decision.inputs.get(Name::VotedFor), decision.result.is_true()) {
        (Value::Node(_), false) => (
            say!(
                "Your one vote in this term is gone.",
                "Deine eine Stimme in diesem Term ist vergeben."
            ),
            "votedFor == none",
        ),
        (_, true) if theirs != ours => (
            say!(
                "{from}’s log ends in a later term than yours. The term counts first.",
                "Das Log von {from} endet in einem späteren Term als deins. Der Term zählt zuerst."
            ),
            by_term,
        ),
        (_, false) if theirs != ours => (
            say!(
                "Your log ends in a later term than {from}’s. The term counts first.",
                "Dein Log endet in einem späteren Term als das von {from}. Der Term zählt zuerst."
            ),
            by_term,
        ),
        (_, true) => (
            say!(
                "Both logs end in term {ours}, and {from}’s is at least as long.",
                "Beide Logs enden in Term {ours}, und das von {from} ist mindestens so lang."
            ),
            by_index,
        ),
        (_, false) => (
            say!(
                "Both logs end in term {ours}, and yours is longer.",
                "Beide Logs enden in Term {ours}, und deins ist länger."
            ),
            by_index,
        ),
    };
    of_old_term(delivery).unwrap_or_else(|| (says, quote(decision, part)))
}

fn of_accept(question: &Question, delivery: &Delivery) -> (String, String) {
    let (index, term) = (
        delivery.number(Name::PrevLogIndex),
        delivery.number(Name::PrevLogTerm),
    );
    let says = match question
        .run
        .cluster()
        .entry(delivery.to, Index(index))
        .map(|own| own.id.term.0)
    {
        None => say!(
            "You have no entry at index {index}.",
            "Du hast bei Index {index} keinen Eintrag."
        ),
        Some(own) if own == term => say!(
            "You have term {term} at index {index} too, so the logs match up to there.",
            "Auch du hast Term {term} bei Index {index}, also stimmen die Logs bis dahin überein."
        ),
        Some(own) => say!(
            "At index {index}, you have term {own}, not {term}.",
            "Bei Index {index} hast du Term {own}, nicht {term}."
        ),
    };
    of_old_term(delivery).unwrap_or_else(|| {
        (
            says,
            quote(&delivery.decisions[0], "log[prevLogIndex].term == prevLogTerm"),
        )
    })
}

fn of_delete(delivery: &Delivery) -> (String, String) {
    let decision = &delivery.decisions[delivery.decisions.len() - 1];
    let index = decision.inputs.get(Name::Index).number().unwrap_or(0);
    let says = if decision.result.is_true() {
        say!(
            "Index {index} is the first with another term, so it goes, with all after it.",
            "Index {index} ist der erste mit einem anderen Term, also geht er, mit allem danach."
        )
    } else {
        say!(
            "No sent entry conflicts with one of yours, so none goes.",
            "Kein gesendeter Eintrag widerspricht deinen, also geht keiner."
        )
    };
    (says, quote(decision, RuleName::Delete.paper_text()))
}

fn of_commit(question: &Question, delivery: &Delivery, answer: u64) -> (String, String) {
    let (right, nodes) = (question.right, delivery.number(Name::Nodes));
    let index = match right == question.options[0] {
        _ if answer > right => answer,
        true => Mistake::AnyMajority.answer(question).max(question.options[1]),
        false => right,
    };
    let mut decisions = delivery.decisions.iter();
    let decision = decisions
        .find(|one| one.inputs.get(Name::N).number() == Some(index))
        .unwrap_or(&delivery.decisions[0]);
    let copies = decision.inputs.get(Name::Copies).number().unwrap_or(0);
    let (says, part) = if decision.result.is_true() {
        let says = say!(
            "With you, {copies} of {nodes} have entry {index}, which is of your term.",
            "Mit dir haben {copies} von {nodes} den Eintrag {index}, und er ist aus deinem Term."
        );
        (says, RuleName::Commit.paper_text())
    } else if copies > nodes / 2 {
        let says = say!(
            "Entry {index} is on a majority, but not of your term.",
            "Eintrag {index} hat eine Mehrheit, ist aber nicht aus deinem Term."
        );
        (says, "log[N].term == currentTerm")
    } else {
        let says = say!(
            "You know of entry {index} on only {copies} of {nodes} nodes, you included.",
            "Soweit du weißt, haben nur {copies} von {nodes} Knoten Eintrag {index}, dich eingeschlossen."
        );
        (says, "copies > nodes / 2")
    };
    (says, quote(decision, part))
}

fn of_examiner(question: &Question, answer: u64) -> Option<(String, String)> {
    if question.kind == Kind::Winners {
        let candidate = question.candidate(answer)?;
        return Some((verdict(&question.table, candidate), votes(candidate)));
    }
    let safe = question
        .entry(question.right)
        .map(|entry| why_safe(&question.table, entry));
    let lost = question.entry(question.right + 1).and_then(|entry| {
        let (index, winner) = (entry.index, node_name(question.winner_without(entry)?));
        Some(say!(
            "Entry {index} can be lost: {winner} can win without it.",
            "Eintrag {index} kann verloren gehen: {winner} kann ohne ihn gewinnen."
        ))
    });
    let says = match answer.cmp(&question.right) {
        Ordering::Less => safe?,
        Ordering::Equal => safe.into_iter().chain(lost).collect::<Vec<_>>().join(" "),
        Ordering::Greater => lost?,
    };
    Some((says, String::new()))
}

/// Says why a wrong rule fails.
const fn fails(mistake: Mistake) -> Text {
    match mistake {
        Mistake::LongestLog => Text::new(
            "Length is not enough: a long log of an old term can lack committed entries.",
            "Länge genügt nicht: Einem langen Log aus altem Term können committete Einträge fehlen.",
        ),
        Mistake::SecondVote => Text::new(
            "With two votes in a term, two candidates could win it.",
            "Mit zwei Stimmen pro Term könnten zwei Kandidaten ihn gewinnen.",
        ),
        Mistake::OnlyBetterLog => Text::new(
            "If equal logs were refused, nodes that agree could elect nobody.",
            "Lehnte man gleiche Logs ab, könnten Knoten mit gleichen Logs niemanden wählen.",
        ),
        Mistake::OnlyBestLog => Text::new(
            "A winner needs only a majority, not the best log of all.",
            "Ein Gewinner braucht nur eine Mehrheit, nicht das beste Log von allen.",
        ),
        Mistake::IndexSuffices => Text::new(
            "It is not enough to have an entry there: another leader wrote yours.",
            "Es genügt nicht, dort einen Eintrag zu haben: Deinen schrieb ein anderer Leader.",
        ),
        Mistake::OnlyAtEnd => Text::new(
            "Your log need not end there, or it could never be repaired.",
            "Dein Log muss dort nicht enden, sonst ließe es sich nie reparieren.",
        ),
        Mistake::AnyLeader => Text::new(
            "An old leader could overwrite what a newer one has committed.",
            "Ein alter Leader könnte überschreiben, was ein neuerer committet hat.",
        ),
        Mistake::DeletesAll => Text::new(
            "Deleting without a conflict could take back entries that you have confirmed.",
            "Wer ohne Konflikt löscht, könnte bestätigte Einträge zurücknehmen.",
        ),
        Mistake::KeepsRest => Text::new(
            "The later ones go too: they follow an entry that the leader does not have.",
            "Auch die späteren gehen: Sie folgen einem Eintrag, den der Leader nicht hat.",
        ),
        Mistake::AnyMajority => Text::new(
            "A majority is not enough for an old entry: if a node has a later last term, it can still win (figure 8).",
            "Für einen alten Eintrag genügt die Mehrheit nicht: Wer einen späteren letzten Term hat, kann noch gewinnen (Abb. 8).",
        ),
        Mistake::NeedsAll => Text::new(
            "Not every node needs to have it.",
            "Nicht jeder Knoten muss ihn haben.",
        ),
        Mistake::ForgetsOwnCopy => Text::new("Your own copy counts too.", "Auch deine eigene Kopie zählt."),
    }
}
