//! Describes the decisions of edited rules, and their harm.

use super::{Description, Importance, Language, description, entry_text};
use crate::edits::{Clause, Decision, Expression, Harm, Name, RuleName, Value, rule_behind};
use crate::id::node_name;
use crate::{EntryText, Event, EventKind, Journal, Record};
use std::cell::RefCell;

/// The effects of a decision follow it within this many records.
const EFFECTS_MAX: u64 = 16;

/// The name of a rule for people: "Grant a vote".
#[must_use]
pub const fn rule_title(language: Language, rule: RuleName) -> &'static str {
    match rule {
        RuleName::NewTerm => language.choose("Move to a new term", "Den Term wechseln"),
        RuleName::Vote => language.choose("Grant a vote", "Eine Stimme geben"),
        RuleName::Win => language.choose("Win an election", "Eine Wahl gewinnen"),
        RuleName::Accept => language.choose("Accept entries", "Einträge annehmen"),
        RuleName::Delete => language.choose("Delete entries", "Einträge löschen"),
        RuleName::Commit => language.choose("Commit as leader", "Als Leader committen"),
        _ => language.choose("Commit as follower", "Als Follower committen"),
    }
}

/// A value as it is written in a rule.
#[must_use]
pub fn rule_value(value: Value) -> String {
    match value {
        Value::Number(number) => number.to_string(),
        Value::Bool(value) => value.to_string(),
        Value::Node(node) => node_name(node).to_string(),
        Value::Rpc(kind) => format!("{kind:?}"),
        _ => "none".to_owned(),
    }
}

/// The values that a decision is about, which [`decision_says`] names: a node, a term, an index, or two counts.
#[must_use]
pub fn decision_matter(decision: &Decision) -> [Option<Value>; 2] {
    let input = |name| Some(decision.inputs.get(name));
    match decision.rule {
        RuleName::Vote | RuleName::Accept => [decision.from.map(Value::Node), None],
        RuleName::NewTerm if decision.result.is_true() => [input(Name::Term), None],
        RuleName::NewTerm => [input(Name::CurrentTerm), None],
        RuleName::Win => [input(Name::Votes), input(Name::Nodes)],
        RuleName::Delete => [input(Name::Index), None],
        RuleName::Commit => [input(Name::N), None],
        _ => [Some(decision.result), input(Name::CommitIndex)],
    }
}

/// What a node does because of a decision: "votes for A".
#[must_use]
pub fn decision_says(language: Language, decision: &Decision) -> String {
    let [first, second] = decision_matter(decision).map(|value| value.map(rule_value).unwrap_or_default());
    match (decision.rule, decision.result.is_true()) {
        (RuleName::NewTerm, true) => say!(
            language,
            "forgets its vote and follows in term {first}",
            "vergisst seine Stimme und folgt in Term {first}"
        ),
        (RuleName::NewTerm, false) => say!(language, "stays in term {first}", "bleibt in Term {first}"),
        (RuleName::Vote, true) => say!(language, "votes for {first}", "stimmt für {first}"),
        (RuleName::Vote, false) => say!(language, "does not vote for {first}", "stimmt nicht für {first}"),
        (RuleName::Win, true) => say!(
            language,
            "wins with {first} of {second} votes",
            "gewinnt mit {first} von {second} Stimmen"
        ),
        (RuleName::Win, false) => say!(
            language,
            "has not won with {first} of {second} votes",
            "hat mit {first} von {second} Stimmen nicht gewonnen"
        ),
        (RuleName::Accept, true) => say!(
            language,
            "accepts an append from {first}",
            "nimmt eine Append-Nachricht von {first} an"
        ),
        (RuleName::Accept, false) => say!(
            language,
            "refuses an append from {first}",
            "lehnt eine Append-Nachricht von {first} ab"
        ),
        (RuleName::Delete, true) => say!(
            language,
            "deletes its log from entry {first} on",
            "löscht sein Log ab Eintrag {first}"
        ),
        (RuleName::Delete, false) => say!(
            language,
            "keeps its entry {first}",
            "behält seinen Eintrag {first}"
        ),
        (RuleName::Commit, true) => say!(
            language,
            "commits up to entry {first}",
            "committet bis Eintrag {first}"
        ),
        (RuleName::Commit, false) => say!(
            language,
            "does not commit entry {first}",
            "committet Eintrag {first} nicht"
        ),
        _ if decision.result == decision.inputs.get(Name::CommitIndex) => say!(
            language,
            "keeps its commit index at {first}",
            "lässt seinen Commit-Index bei {first}"
        ),
        _ => say!(
            language,
            "raises its commit index to {first}",
            "erhöht seinen Commit-Index auf {first}"
        ),
    }
}

/// The position of the paper's clause that a decision is about: the first that is false, or else the one that has most
/// names in common with the edit's false clause.
#[must_use]
pub fn disputed_clause(decision: &Decision) -> Option<usize> {
    let is_false = |clause: &Clause<'_>| !clause.evaluate(&decision.inputs).is_true();
    let paper = Expression::of_paper(decision.rule);
    let clauses = paper.clauses();
    clauses.iter().position(is_false).or_else(|| {
        let edit = Expression::parse(decision.rule, &decision.text).ok()?;
        let names = |clause: &Clause<'_>| {
            let names = RefCell::new(Vec::new());
            let _ = clause.with_values(&decision.inputs, &|name, _| {
                names.borrow_mut().push(name.to_owned());
                String::new()
            });
            names.take()
        };
        let own = names(edit.clauses().iter().find(|clause| is_false(clause))?);
        let shared = |clause| names(clause).iter().filter(|name| own.contains(name)).count();
        let best = clauses
            .iter()
            .map(shared)
            .enumerate()
            .max_by_key(|(_, count)| *count);
        best.filter(|(_, count)| *count > 0).map(|(position, _)| position)
    })
}

/// What the paper's rule decides instead, and why: "the paper's rule would refuse: A's log is shorter".
#[must_use]
pub fn paper_says(language: Language, decision: &Decision) -> String {
    let number = |name| decision.inputs.get(name).number().unwrap_or_default();
    let from = decision
        .from
        .map(|node| node_name(node).to_string())
        .unwrap_or_default();
    let (term, ours) = (number(Name::Term), number(Name::CurrentTerm));
    let word = |english, german| language.choose(english, german).to_owned();
    let clause = disputed_clause(decision);
    let failed = clause.filter(|_| !decision.by_paper.is_true());
    let why = match (decision.rule, failed) {
        (RuleName::Vote | RuleName::Accept, None) if clause == Some(0) => say!(
            language,
            "{from}’s term {term} is not older than term {ours}",
            "Term {term} von {from} ist nicht älter als Term {ours}"
        ),
        (RuleName::Vote, None) if clause == Some(1) => say!(
            language,
            "it has voted for no other node in term {ours}",
            "er hat in Term {ours} für keinen anderen Knoten gestimmt"
        ),
        (RuleName::Vote | RuleName::Accept, None)
            if clause.is_none() && decision.result != decision.by_paper =>
        {
            word("all its conditions hold", "alle ihre Bedingungen gelten")
        }
        (RuleName::Follow, _) => {
            let commit = rule_value(decision.by_paper);
            return say!(
                language,
                "the paper’s rule gives {commit}",
                "die Regel des Papers ergibt {commit}"
            );
        }
        (RuleName::NewTerm, None) => say!(
            language,
            "the message has the later term {term}",
            "die Nachricht hat den späteren Term {term}"
        ),
        (RuleName::NewTerm, _) => say!(
            language,
            "term {term} is not later than its own",
            "Term {term} ist nicht später als sein eigener"
        ),
        (RuleName::Vote | RuleName::Accept, Some(0)) => say!(
            language,
            "{from}’s term {term} is older than term {ours}",
            "Term {term} von {from} ist älter als Term {ours}"
        ),
        (RuleName::Vote, Some(1)) => {
            let vote = rule_value(decision.inputs.get(Name::VotedFor));
            say!(
                language,
                "its vote in term {ours} went to {vote}",
                "seine Stimme in Term {ours} ging an {vote}"
            )
        }
        (RuleName::Vote, Some(_)) if number(Name::LastLogTerm) < number(Name::MyLastLogTerm) => say!(
            language,
            "{from}’s log ends in an older term",
            "das Log von {from} endet in einem älteren Term"
        ),
        (RuleName::Vote, Some(_)) => say!(
            language,
            "{from}’s log is shorter",
            "das Log von {from} ist kürzer"
        ),
        (RuleName::Vote, None) => say!(
            language,
            "{from}’s log is at least as up to date",
            "das Log von {from} ist mindestens so aktuell"
        ),
        (RuleName::Win, None) => word("that is a majority", "das ist eine Mehrheit"),
        (RuleName::Win, _) => word("that is no majority", "das ist keine Mehrheit"),
        (RuleName::Accept, None) => word(
            "the logs match before the sent entries",
            "die Logs stimmen vor den gesendeten Einträgen überein",
        ),
        (RuleName::Accept, _) => {
            let index = number(Name::PrevLogIndex);
            say!(
                language,
                "it lacks {from}’s entry {index}",
                "ihm fehlt Eintrag {index} von {from}"
            )
        }
        (RuleName::Delete, None) => say!(
            language,
            "{from} has another entry there",
            "{from} hat dort einen anderen Eintrag"
        ),
        (RuleName::Delete, _) => say!(
            language,
            "{from} has the same entry there",
            "{from} hat dort denselben Eintrag"
        ),
        (_, None) => word(
            "a majority stores it, and it is of this term",
            "eine Mehrheit speichert ihn, und er ist aus diesem Term",
        ),
        (_, Some(0)) => word(
            "no majority is known to store it",
            "soweit bekannt, speichert ihn keine Mehrheit",
        ),
        (_, Some(_)) => word(
            "the entry is of an older term",
            "der Eintrag ist aus einem älteren Term",
        ),
    };
    let does = match (decision.rule, decision.by_paper.is_true()) {
        (RuleName::NewTerm, true) => language.choose("take the term", "den Term übernehmen"),
        (RuleName::NewTerm, false) => language.choose("change nothing", "nichts ändern"),
        (RuleName::Vote, true) => language.choose("grant the vote", "die Stimme geben"),
        (RuleName::Accept, true) => language.choose("accept it", "sie annehmen"),
        (RuleName::Vote | RuleName::Accept, false) => language.choose("refuse", "ablehnen"),
        (RuleName::Win, true) => language.choose("make it leader", "ihn zum Leader machen"),
        (RuleName::Delete, true) => language.choose("delete the entry", "den Eintrag löschen"),
        (RuleName::Delete, false) => language.choose("keep the entry", "den Eintrag behalten"),
        (_, true) => language.choose("commit it", "ihn committen"),
        (_, false) => language.choose("wait", "warten"),
    };
    say!(
        language,
        "the paper’s rule would {does}: {why}",
        "die Regel des Papers würde {does}: {why}"
    )
}

/// A clause with a value after each name: "lastLogTerm 2 > myLastLogTerm 3 is false".
#[must_use]
pub fn quote_clause(language: Language, clause: &Clause<'_>, decision: &Decision) -> String {
    let text = clause.with_values(&decision.inputs, &|name, value| {
        format!("{name} {}", rule_value(value))
    });
    let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
    let value = rule_value(clause.evaluate(&decision.inputs));
    say!(language, "{text} is {value}", "{text} ist {value}")
}

/// Quotes the clause of an edited rule that decides, unless it is a constant or the edit has only dropped one.
#[must_use]
pub fn own_clause(language: Language, decision: &Decision) -> Option<String> {
    let (ours, paper) = (
        Expression::parse(decision.rule, &decision.text).ok()?,
        Expression::of_paper(decision.rule),
    );
    let (clauses, old) = (ours.clauses(), paper.clauses());
    let decides = |clause: &&Clause<'_>| {
        let is_new = !old.iter().any(|old| old.is_same_as(clause));
        let is_constant = clause.with_values(&decision.inputs, &|_, _| String::new()) == clause.text;
        is_new && !is_constant && (clauses.len() == 1 || clause.evaluate(&decision.inputs) == decision.result)
    };
    Some(quote_clause(language, clauses.iter().find(decides)?, decision))
}

fn reason(language: Language, decision: &Decision) -> String {
    let paper = paper_says(language, decision);
    match own_clause(language, decision) {
        Some(quote) => say!(
            language,
            "in your rule, {quote}; {paper}",
            "in deiner Regel gilt: {quote}; {paper}"
        ),
        None => paper,
    }
}

pub(super) fn decided(language: Language, who: &str, decision: &Decision) -> Description {
    let says = decision_says(language, decision);
    let says = say!(language, "{says}, by your rule", "{says}, nach deiner Regel");
    description(who, says, Importance::Main).because(reason(language, decision))
}

/// Returns the decision of an edited rule that has led to an event, if the paper's rule would not have.
#[must_use]
pub fn departure_behind<'a>(journal: &'a Journal, record: &Record) -> Option<&'a Decision> {
    let rule = rule_behind(record)?;
    let earlier = (record.id.0.saturating_sub(EFFECTS_MAX)..record.id.0).rev();
    let mut earlier = earlier.filter_map(|id| journal.get(crate::EventId(id)));
    earlier.find_map(|other| match &other.what {
        EventKind::Node(Event::RuleDecided(decision))
            if decision.rule == rule && other.node == record.node =>
        {
            (other.causes.as_slice().last() == record.causes.as_slice().last()).then_some(&**decision)
        }
        _ => None,
    })
}

/// The usual reason of an event assumes the paper's rule.
pub(super) fn explain_by_edit(
    language: Language,
    journal: &Journal,
    record: &Record,
    description: &mut Description,
) {
    if let Some(decision) = departure_behind(journal, record) {
        description.why = Some(reason(language, decision));
    }
}

/// What edited rules do in the run that was found, as a sentence without its full stop.
#[must_use]
pub const fn verdict(language: Language, harm: &Harm) -> &'static str {
    match harm {
        Harm::LostWrite { .. } => language.choose(
            "Your Raft loses a confirmed write",
            "Dein Raft verliert einen bestätigten Schreibzugriff",
        ),
        Harm::TwoLeaders { .. } => language.choose(
            "Your Raft elects two leaders in one term",
            "Dein Raft wählt zwei Leader in einem Term",
        ),
        Harm::DifferentEntries { .. } => language.choose(
            "Your Raft applies different entries at one index",
            "Dein Raft wendet an einem Index verschiedene Einträge an",
        ),
        Harm::Stuck { .. } => language.choose("Your Raft gets stuck", "Dein Raft bleibt stecken"),
    }
}

/// The details of a harm, as a sentence without its full stop.
#[must_use]
pub fn harm_says(language: Language, harm: &Harm) -> String {
    match harm {
        Harm::LostWrite { command, leader, .. } => {
            let (write, leader) = (format!("“{command}”"), node_name(*leader));
            say!(language, "The client was told that {write} is done, but leader {leader} has committed a log without it", "Dem Client wurde {write} bestätigt, aber Leader {leader} hat ein Log ohne diesen Eintrag committet")
        }
        Harm::TwoLeaders { term, nodes } => {
            let [first, second] = nodes.map(node_name);
            say!(language, "{first} and {second} have both won term {term}", "{first} und {second} haben beide Term {term} gewonnen")
        }
        Harm::DifferentEntries { index, applied } => {
            let [(a, first), (b, second)] = applied.each_ref().map(|(node, text)| (node_name(*node), applied_text(language, text)));
            say!(language, "As entry {index}, {a} has applied {first}, and {b} has applied {second}", "Als Eintrag {index} hat {a} {first} angewendet, {b} aber {second}")
        }
        Harm::Stuck { .. } => language.choose(
            "A majority is connected, but commits nothing, even if you wait for 200 election timeouts. The paper’s rules would commit",
            "Eine Mehrheit ist verbunden, committet aber nichts, auch wenn du 200 Wahl-Timeouts wartest. Die Regeln des Papers würden committen",
        ).to_owned(),
    }
}

fn applied_text(language: Language, text: &EntryText) -> String {
    match text {
        EntryText::Blank => language.choose("a no-op", "ein No-op").to_owned(),
        other => format!("“{}”", entry_text(other, language)),
    }
}
