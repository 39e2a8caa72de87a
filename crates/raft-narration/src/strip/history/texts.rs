//! The sentences about the history of a table. A pair is a sentence with the smaller text below it.

use super::Verdict;
use crate::i18n::Text;
use crate::nouns::plain_names as names;
use crate::strip::Panel;
use crate::strip::logs::{Logs, Row};
use raft_sim::given::{self, Election, Holder, Refutation, Table};
use raft_sim::{Index, LogId, NodeId, Term, node_name, say};

pub(super) const NO_WINNER: Text = Text::new("no possible winner", "kein Sieger möglich");

pub(super) fn verdict(verdict: &Verdict, table: &Table, panels: usize) -> (String, String) {
    let term = table.highest_term();
    match verdict {
        Verdict::Yes(_) => (
            // Empty logs at the end may stand for nodes that the visitor's own table has left out.
            match table.rows() {
                rows @ [.., last] if last.terms.is_empty() => {
                    let nodes = rows.len();
                    say!(
                        "Yes, in this cluster of {nodes} nodes.",
                        "Ja, in diesem Cluster aus {nodes} Knoten."
                    )
                }
                _ => say!("Yes, these logs can arise.", "Ja, diese Logs können entstehen."),
            },
            match panels {
                0 => say!("Every cluster starts like this.", "So beginnt jeder Cluster."),
                1 => say!(
                    "Here is one way, from empty logs.",
                    "Hier ist ein Weg, von leeren Logs aus."
                ),
                _ => say!(
                    "Here is one way, from empty logs to term {term}. Each leader crashes and restarts before the next election.",
                    "Hier ist ein Weg, von leeren Logs bis Term {term}. Jeder Leader stürzt vor der nächsten Wahl ab und startet neu."
                ),
            },
        ),
        Verdict::No {
            later,
            larger,
            is_final,
        } => {
            let (nodes, larger) = (
                table.rows().len(),
                larger.as_ref().map(|larger| larger.rows().len()),
            );
            let title = match (larger, is_final) {
                (Some(more), true) => say!(
                    "Not with these {nodes} nodes alone, but in a cluster of {more}.",
                    "Nicht mit diesen {nodes} Knoten allein, aber in einem Cluster aus {more}."
                ),
                (Some(more), false) => say!(
                    "Not by term {term} with these {nodes} nodes alone, but in a cluster of {more}.",
                    "Nicht bis Term {term} mit diesen {nodes} Knoten allein, aber in einem Cluster aus {more}."
                ),
                (None, true) => say!(
                    "No, not in a cluster of {nodes} nodes.",
                    "Nein, nicht in einem Cluster aus {nodes} Knoten."
                ),
                (None, false) => say!(
                    "No, not with {nodes} nodes, if term {term} is the latest term.",
                    "Nein, nicht mit {nodes} Knoten, wenn Term {term} der neueste ist."
                ),
            };
            let by_nodes = match larger {
                Some(_) if *is_final => say!(
                    "If the table shows the whole cluster, the answer is no. If it shows only some nodes, it can be yes. ",
                    "Zeigt die Tabelle den ganzen Cluster, ist die Antwort nein. Zeigt sie nur einige Knoten, kann sie ja sein. "
                ),
                Some(_) => say!(
                    "If the table shows the whole cluster and term {term} is the latest, the answer is no. If it shows only some nodes, it can be yes. ",
                    "Zeigt die Tabelle den ganzen Cluster und ist Term {term} der neueste, ist die Antwort nein. Zeigt sie nur einige Knoten, kann sie ja sein. "
                ),
                None => say!(
                    "This says nothing about a cluster with more nodes. ",
                    "Über einen Cluster mit mehr Knoten sagt das nichts. "
                ),
            };
            (
                title,
                by_nodes + &later_terms(term, later.as_ref().map(Table::highest_term), *is_final),
            )
        }
        Verdict::Undecided => (
            say!("Undecided.", "Nicht entschieden."),
            say!(
                "Raftarium has found no run that reaches these logs by term {term}, and no proof that there is none. It does not try all that a leader could have done in a term without entries.",
                "Raftarium hat keinen Lauf gefunden, der bis Term {term} zu diesen Logs führt, und keinen Beweis, dass es keinen gibt. Es probiert nicht alles, was ein Leader in einem Term ohne Einträge getan haben könnte."
            ),
        ),
    }
}

/// Says what further elections among the table's nodes could do.
fn later_terms(term: Term, later: Option<Term>, is_final: bool) -> String {
    match later {
        None if is_final => say!(
            "Elections after term {term} would not help these nodes.",
            "Wahlen nach Term {term} würden diesen Knoten nicht helfen."
        ),
        None => say!(
            "Whether elections after term {term} would help these nodes is open.",
            "Ob Wahlen nach Term {term} diesen Knoten helfen würden, ist offen."
        ),
        Some(later) if later == term.next() => say!(
            "One more election would do, also for these nodes alone: the leader of term {later} can copy old entries, and leave none of its own.",
            "Eine weitere Wahl würde auch diesen Knoten allein genügen: Der Leader von Term {later} kann alte Einträge kopieren, ohne eigene zu hinterlassen."
        ),
        Some(later) => say!(
            "These nodes alone can get these logs by term {later}: later leaders can copy old entries, and leave none of their own.",
            "Bis Term {later} geht es auch mit diesen Knoten allein: Spätere Leader können alte Einträge kopieren, ohne eigene zu hinterlassen."
        ),
    }
}

pub(super) fn election(election: &Election, before: &Panel, logs: &Logs) -> (String, String) {
    let (term, node) = (election.term, node_name(election.candidate));
    let skipped = match (before.term + 1, term.0 - 1) {
        (first, last) if first > last => String::new(),
        (first, last) if first == last => {
            say!(" Term {last} had no leader.", " Term {last} hatte keinen Leader.")
        }
        (first, last) => say!(
            " Terms {first} to {last} had no leader.",
            " Die Terms {first} bis {last} hatten keinen Leader."
        ),
    };
    let restart = match logs
        .rows
        .iter()
        .any(|row| row.node == election.candidate && row.is_stopped)
    {
        true => String::new(),
        false => say!(" {node} then restarts.", " Danach startet {node} neu."),
    };
    if !election.has_won {
        let says = say!(
            "{node} starts an election for term {term}, but stops before it has won.",
            "{node} beginnt eine Wahl für Term {term}, stoppt aber vor dem Sieg."
        );
        return (
            says,
            say!(
                "No log changes.{restart}{skipped}",
                "Kein Log ändert sich.{restart}{skipped}"
            ),
        );
    }
    let length = |logs: &Logs, node: NodeId| logs.rows[node.0 as usize - 1].cells.len();
    let those = |test: &dyn Fn(&Row) -> bool| {
        let rows = logs.rows.iter().filter(|row| test(row));
        rows.map(|row| row.node).collect::<Vec<_>>()
    };
    let (first, last) = (
        length(&before.logs, election.candidate) + 1,
        length(logs, election.candidate),
    );
    let mut says = match last + 1 - first {
        0 => say!(
            "{node} wins, but leaves no entry of its own.",
            "{node} gewinnt, hinterlässt aber keinen eigenen Eintrag."
        ),
        1 => say!(
            "{node} wins, and writes entry {last}.",
            "{node} gewinnt und schreibt Eintrag {last}."
        ),
        _ => say!(
            "{node} wins, and writes entries {first} to {last}.",
            "{node} gewinnt und schreibt die Einträge {first} bis {last}."
        ),
    };
    let has_grown =
        |row: &Row| row.node != election.candidate && row.cells.len() > length(&before.logs, row.node);
    for end in (1..=last).rev() {
        let nodes = those(&|row| has_grown(row) && row.cells.len() == end);
        let who = names(&nodes);
        let gets = match nodes.len() {
            0 => continue,
            1 => say!("{who} gets", "{who} erhält"),
            count if count + 1 == logs.rows.len() => say!("All others get", "Alle anderen erhalten"),
            _ => say!("{who} get", "{who} erhalten"),
        };
        says += &match end == last && first <= last {
            true => say!(" {gets} its whole log.", " {gets} sein ganzes Log."),
            false => say!(
                " {gets} its log up to entry {end}.",
                " {gets} sein Log bis Eintrag {end}."
            ),
        };
    }
    if those(&has_grown).is_empty() && logs.rows.len() > 1 {
        says += &say!(" No other log changes.", " Kein anderes Log ändert sich.");
    }
    let (votes, nodes) = (those(&|row| row.votes == Some(true)).len(), logs.rows.len());
    let mut why = say!("Votes: {votes} of {nodes}.", "Stimmen: {votes} von {nodes}.");
    let refusers = names(&those(&|row| row.votes == Some(false)));
    if !refusers.is_empty() {
        why += &say!(
            " Refused by {refusers}: more up to date.",
            " Abgelehnt von {refusers}: aktuelleres Log."
        );
    }
    if first > last {
        why += &say!(
            " {node} goes down before its no-op has reached any disk, even its own.{restart}",
            " {node} fällt aus, bevor sein No-op auf irgendeiner Platte steht, auch der eigenen.{restart}"
        );
    }
    (says, why + &skipped)
}

fn entry_name(LogId { term, index }: LogId) -> String {
    say!(
        "an entry of term {term} at index {index}",
        "Eintrag {index} aus Term {term}"
    )
}

pub(super) fn reason(reason: &Refutation, table: &Table) -> (String, String) {
    let nodes = table.rows().len();
    let LogId { term, index } = reason.election;
    let (needed, most) = (nodes / 2 + 1, nodes - reason.absent.len() - reason.refusals.len());
    let highest = table.highest_term();
    let mut says = match reason.is_final {
        true => String::new(),
        false => say!(
            "Suppose that no node is past term {highest}. ",
            "Angenommen, kein Knoten ist über Term {highest} hinaus. "
        ),
    };
    says += &say!(
        "Nobody could have won term {term}. Its leader needed {needed} of {nodes} votes, but could get at most {most}.",
        "Niemand kann Term {term} gewonnen haben. Sein Leader brauchte {needed} von {nodes} Stimmen, konnte aber höchstens {most} bekommen."
    );
    let last = entry_name(reason.last);
    let log = match reason.last.index.0 {
        0 => say!("an empty log", "einem leeren Log"),
        _ => say!("a log that ended in {last}", "einem Log, das mit {last} endete"),
    };
    let mut why = say!(
        "Term {term} begins at index {index}, so its leader was elected with {log}. A node with a more up-to-date log refuses its vote (§5.4.1).",
        "Term {term} beginnt bei Index {index}, sein Leader kandidierte also mit {log}. Wer ein aktuelleres Log hat, verweigert die Stimme (§5.4.1)."
    );
    let (mut named, mut others) = (String::new(), String::new());
    let has_names = (reason.refusals.iter()).any(|(holder, _)| matches!(holder, Holder::Node(_)));
    for (holder, id) in &reason.refusals {
        let entry = entry_name(*id);
        match holder {
            Holder::Node(node) => {
                let node = node_name(*node);
                named += &say!("\n{node} already had {entry}.", "\n{node} hatte schon {entry}.");
            }
            Holder::Leader(later) => {
                others += &say!(
                    "\nThe leader of term {later} already had {entry}: it was elected with it, and no leader in between had it.",
                    "\nDer Leader von Term {later} hatte schon {entry}: Er wurde damit gewählt, und kein Leader dazwischen hatte ihn."
                );
            }
            _ => {
                let has_it = |row: &given::Row| {
                    (1..)
                        .zip(&row.terms)
                        .any(|(index, term)| (Index(index), *term) == (id.index, id.term))
                };
                let owner = table.nodes().find(|(_, row)| has_it(row)).map(|(node, _)| node);
                let owner = names(owner.as_slice());
                others += &say!(
                    "\n{owner} has {entry}. It was written before this election, so its holder at that time refused.",
                    "\n{owner} hat {entry}. Der wurde vor dieser Wahl geschrieben, also lehnte ab, wer ihn damals hatte."
                );
            }
        }
    }
    if has_names {
        named += &not_sent_later(table, term);
    }
    why += &(named + &others);
    for node in reason.absent.iter().map(|node| node_name(*node)) {
        why += &say!(
            "\n{node} has not reached term {term}, so it has not voted in it.",
            "\n{node} hat Term {term} nicht erreicht, also darin nicht gewählt."
        );
    }
    (says, why)
}

/// Says why the nodes that are named cannot have got their entries after the election of `term`.
fn not_sent_later(table: &Table, term: Term) -> String {
    let highest = table.highest_term();
    let terms = || table.rows().iter().map(|row| row.term.unwrap_or(highest));
    let has_majority = |term: &Term| terms().filter(|own| own >= term).count() > table.rows().len() / 2;
    let last = terms().filter(has_majority).fold(term, Term::max);
    let mut text = if last == term {
        say!(
            "\nSuch an entry cannot have arrived after the election: the leader of term {term} did not have it.",
            "\nSo ein Eintrag kann nicht nach der Wahl angekommen sein: Der Leader von Term {term} hatte ihn nicht."
        )
    } else if terms().any(|own| (term..last).contains(&own)) {
        say!(
            "\nSuch an entry cannot have arrived after the election: each leader since then lacked it, or led a term that the node has not reached.",
            "\nSo ein Eintrag kann nicht nach der Wahl angekommen sein: Jedem Leader seither fehlte er, oder der Knoten hat dessen Term nicht erreicht."
        )
    } else {
        say!(
            "\nSuch an entry cannot have arrived after the election: no leader of terms {term} to {last} had it, as the logs with their entries show.",
            "\nSo ein Eintrag kann nicht nach der Wahl angekommen sein: Kein Leader der Terms {term} bis {last} hatte ihn, wie die Logs mit ihren Einträgen zeigen."
        )
    };
    if last < highest {
        text += &say!(
            " No term after {last} has had a leader, because no majority has reached one.",
            " Kein Term nach {last} hatte einen Leader, weil keine Mehrheit so weit gekommen ist."
        );
    }
    text
}
