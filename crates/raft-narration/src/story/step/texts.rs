//! Texts of a step. Names of messages and variables are the paper's in every language.

use super::majority::Count;
use crate::i18n::Text;
use raft_sim::{LogId, say};

pub const NO_NEXT_STEP: Text = Text::new(
    "Nothing more happens in this run for now.",
    "In diesem Lauf geschieht vorerst nichts mehr.",
);

// ---- the input ----

pub(super) const CLIENT: Text = Text::same("Client");
pub(super) const EVENT: Text = Text::new("event", "Ereignis");
pub(super) const REQUEST: Text = Text::new("a request", "eine Anfrage");
pub(super) const ELECTION_TIMEOUT: Text = Text::new("Its election timeout", "Sein Wahl-Timeout");
pub(super) const HEARTBEAT_TIMEOUT: Text = Text::new("Its heartbeat timeout", "Sein Heartbeat-Timeout");
pub(super) const OTHER_TIMEOUT: Text = Text::new("A timeout", "Ein Timeout");
pub(super) const WRITE_DONE: Text =
    Text::new("Its disk has finished a write", "Seine Platte hat geschrieben");
pub(super) const MATCHES_UP_TO: Text = Text::new("matches up to", "passt bis");
pub(super) const APPEND_AS_HEARTBEAT: Text =
    Text::new("AppendEntries (heartbeat)", "AppendEntries (Heartbeat)");
pub(super) const FOR_PREVIOUS: Text = Text::new("for prevLogIndex", "zu prevLogIndex");
pub(super) const HINT_INDEX: Text = Text::new("hint: its entry", "Hinweis: sein Eintrag");
pub(super) const HINT_TERM: Text = Text::new("has term", "hat Term");

pub(super) fn gets(who: &str) -> String {
    say!("{who} gets", "{who} erhält")
}

pub(super) fn from_client(request: &str) -> String {
    say!("{request} from the client", "{request} vom Client")
}

pub(super) fn from_node(message: &str, node: &str) -> String {
    say!("{message} from {node}", "{message} von {node}")
}

pub(super) fn reply_of(node: &str, request: &str) -> String {
    say!("{node}'s reply to {request}", "Antwort von {node} auf {request}")
}

pub(super) fn client_sends(request: &str, node: &str) -> String {
    say!(
        "The client has {request} for {node}",
        "Der Client hat {request} für {node}"
    )
}

// ---- rules and notes ----

pub(super) const MAY_DECIDE_OTHERWISE: Text = Text::new(
    "These are the paper's rules, so the node may decide otherwise.",
    "Dies sind die Regeln des Papers, der Knoten kann also anders entscheiden.",
);
pub(super) const PRE_VOTE: Text = Text::new(
    "The paper has no pre-vote. It only asks who would vote, and Settings can switch it off.",
    "Das Paper kennt keine Vorabstimmung. Sie fragt nur, wer zustimmen würde, und lässt sich in den Einstellungen abschalten.",
);
pub(super) const HEARTBEAT: Text = Text::new(
    "Our heartbeat has no prevLogIndex, so its leaderCommit is at most what this node has confirmed.",
    "Unser Heartbeat hat keinen prevLogIndex, also ist sein leaderCommit höchstens, was dieser Knoten bestätigt hat.",
);
pub(super) const GIVES_UP: Text = Text::new(
    "In the paper, it would stay a candidate until its timeout.",
    "Im Paper bliebe er bis zu seinem Timeout Kandidat.",
);
pub(super) const CHECK_QUORUM: Text = Text::new(
    "This is check-quorum, which the paper does not have.",
    "Das ist Check-Quorum, das das Paper nicht kennt.",
);
/// On a phone, it must fit beside the button that rewrites the rule.
pub(super) const NEW_TERM: Text =
    Text::new("New term: follow, clear the vote", "Neuer Term: Follower werden");
pub(super) const ACCEPT_MESSAGE: Text = Text::new("Accept a message", "Eine Nachricht annehmen");
pub(super) const OWN_DISK_IS_BEHIND: Text = Text::new(
    "Its own disk has not finished writing.",
    "Seine eigene Platte schreibt noch.",
);
pub(super) const SNAPSHOT: Text = Text::new(
    "The rules for snapshots are in the paper's figure 13.",
    "Die Regeln für Snapshots stehen in Abbildung 13 des Papers.",
);
pub(super) const EMPTY_ENTRY: Text = Text::new(
    "A new leader adds an empty entry, so that it can commit older ones (§8).",
    "Ein neuer Leader hängt einen leeren Eintrag an, um ältere committen zu können (§8).",
);
pub(super) const NO_REPLY: Text = Text::new(
    "Unlike in the paper, our follower does not reply if only leaderCommit is new.",
    "Anders als im Paper antwortet unser Follower nicht, wenn nur leaderCommit neu ist.",
);
pub(super) const PERSISTENT: Text = Text::new(
    "Its disk keeps currentTerm, votedFor and the log. The other variables begin anew.",
    "Seine Platte bewahrt currentTerm, votedFor und das Log. Die anderen Variablen beginnen neu.",
);
pub(super) const SKIPS_BACK: Text = Text::new(
    "The paper lowers nextIndex by one. With the hint, our leader skips all entries that cannot match (§5.3).",
    "Das Paper senkt nextIndex um eins. Mit dem Hinweis überspringt unser Leader alles, was nicht passen kann (§5.3).",
);
pub(super) const DOES_NOT_WAIT: Text = Text::new(
    "Unlike in the paper, our leader raises nextIndex when it sends, without waiting for the reply.",
    "Anders als im Paper erhöht unser Leader nextIndex schon beim Senden.",
);
pub(super) const ROUND_OF_READ: Text = Text::new(
    "Figure 2 has no reads. Before it answers one, the leader checks with this message that it still leads (§8).",
    "Abbildung 2 kennt kein Lesen. Vor einer Antwort prüft der Leader mit dieser Nachricht, ob er noch führt (§8).",
);
pub(super) const NO_OP_ON_DEMAND: Text = Text::new(
    "Reads and changes of members need a committed entry of the leader's term, so it adds an empty one (§8).",
    "Lesen und Mitgliederwechsel brauchen einen committeten Eintrag seines Terms, also hängt er einen leeren an (§8).",
);
pub(super) const TAIL_STAYS: Text = Text::new(
    "Its entries after prevLogIndex stay. Only a new entry that conflicts with them deletes them.",
    "Seine Einträge nach prevLogIndex bleiben. Nur ein neuer Eintrag, der ihnen widerspricht, löscht sie.",
);

pub(super) fn also_sends_again(node: &str) -> String {
    say!(
        "It sends the entries again, because {node} has not confirmed them for a heartbeat interval.",
        "Er sendet die Einträge erneut, weil {node} sie ein Heartbeat-Intervall lang nicht bestätigt hat."
    )
}

pub(super) fn for_value(rule: &str, name: &str, value: u64) -> String {
    say!("{rule}, for {name} = {value}", "{rule}, für {name} = {value}")
}

/// `holders` and `match_indexes` may be empty.
pub(super) fn known_copies(holders: &str, match_indexes: &str) -> String {
    let copies = match holders {
        "" => say!("It knows of no copy", "Er weiß von keiner Kopie"),
        _ => say!(
            "It counts the copies on {holders}",
            "Er zählt die Kopien auf {holders}"
        ),
    };
    match match_indexes {
        "" => format!("{copies}."),
        _ => format!("{copies}: {match_indexes}."),
    }
}

pub(super) fn joint(old: &str, new: &str) -> String {
    say!(
        "While the members change (§6), it needs a majority of the old voters ({old}) and a majority of the new ({new}).",
        "Während die Mitglieder wechseln (§6), braucht er eine Mehrheit der alten ({old}) und eine Mehrheit der neuen ({new})."
    )
}

pub(super) fn switched_off(rule: &str) -> String {
    say!("Switched off: {rule}.", "Ausgeschaltet: {rule}.")
}

pub(super) fn several_inputs(count: usize) -> String {
    say!(
        "The real node has handled {count} inputs together.",
        "Der echte Knoten hat {count} Eingaben zusammen verarbeitet."
    )
}

// ---- changes and outputs ----

pub(super) const ROLE: Text = Text::new("role", "Rolle");
pub(super) const PRE_VOTES: Text = Text::new("pre-votes", "Zusagen");
pub(super) const ELECTION_TIMER: Text = Text::new("election timer", "Wahl-Timer");
pub(super) const RESTARTS: Text = Text::new("restarts", "beginnt neu");
pub(super) const DELETED: Text = Text::new("deleted", "gelöscht");
pub(super) const IN_SNAPSHOT: Text = Text::new("in a snapshot", "im Snapshot");
pub(super) const ALL_OTHERS: Text = Text::new("all others", "alle anderen");
pub(super) const THE_CLIENT: Text = Text::new("the client", "den Client");
pub(super) const SESSION_IS_OPEN: Text = Text::new("its session is open", "seine Sitzung ist eröffnet");
pub(super) const REFUSES_CLIENT: Text =
    Text::new("refuses the client's request", "lehnt die Anfrage des Clients ab");

pub(super) fn answers_client(answer: &str) -> String {
    say!("answers the client: {answer}", "antwortet dem Client: {answer}")
}

pub(super) fn refers_client(leader: &str) -> String {
    say!("refers the client to {leader}", "verweist den Client an {leader}")
}

pub(super) fn session_rejects(command: &str) -> String {
    say!(
        "tells the client that its session rejects {command}",
        "meldet dem Client, dass seine Sitzung {command} ablehnt"
    )
}

pub(super) fn was_overwritten(command: &str) -> String {
    say!(
        "tells the client that {command} was overwritten",
        "meldet dem Client, dass {command} überschrieben wurde"
    )
}

pub(super) fn outcome_is_unknown(command: &str) -> String {
    say!(
        "tells the client that the outcome of {command} is unknown",
        "meldet dem Client, dass der Ausgang von {command} unbekannt ist"
    )
}

pub(super) fn sends(what: &str, to: &str) -> String {
    say!("sends {what} to {to}", "sendet {what} an {to}")
}

pub(super) fn replies(to: &str) -> String {
    say!("replies to {to}", "antwortet {to}")
}

pub(super) fn append_with(entries: u64) -> String {
    match entries {
        1 => Text::new("AppendEntries with 1 entry", "AppendEntries mit 1 Eintrag").into(),
        0 => Text::new("an empty AppendEntries", "ein leeres AppendEntries").into(),
        _ => say!(
            "AppendEntries with {entries} entries",
            "AppendEntries mit {entries} Einträgen"
        ),
    }
}

pub(super) fn after_disk(sends: &str) -> String {
    say!(
        "waits for its disk, and {sends}",
        "wartet auf seine Platte und {sends}"
    )
}

pub(super) fn lost_on_the_way(to: &str, why: &str) -> String {
    say!("lost on the way to {to}: {why}", "erreicht {to} nicht: {why}")
}

pub(super) fn duplicated(to: &str) -> String {
    say!(
        "the network duplicates the message to {to}",
        "das Netz dupliziert die Nachricht an {to}"
    )
}

pub(super) fn applies(entries: &str) -> String {
    say!("applies {entries}", "wendet {entries} an")
}

// ---- the caption ----

pub(super) const SENDS_HEARTBEATS: Text =
    Text::new("sends a round of heartbeats", "sendet eine Runde Heartbeats");
pub(super) const IS_NO_OP: Text = Text::new(
    "this is a no-op, drawn as \u{201c}start\u{201d}: the leader needs a committed entry of its own term",
    "das ist ein No-op, hier \u{201e}Start\u{201c}: Der Leader braucht einen committeten Eintrag seines Terms",
);
pub(super) const ENTRIES_AFTER_REPLY: Text = Text::new(
    "a heartbeat has no entries: a follower that lacks some gets them again once it replies",
    "ein Heartbeat hat keine Einträge: Wem welche fehlen, der bekommt sie erneut, sobald er antwortet",
);
pub(super) const HEARTBEAT_WHY: Text = Text::new(
    "each follower that gets one restarts its election timer",
    "jeder Follower, der einen erhält, startet seinen Wahl-Timer neu",
);
pub(super) const FOLLOWS_AGAIN: Text = Text::new("becomes a follower again", "wird wieder Follower");
pub(super) const REFUSAL_OF_OLD_TERM: Text = Text::new(
    "this refusal is for a request of an earlier term, and says nothing about the log",
    "diese Ablehnung gilt einer Anfrage aus einem früheren Term und sagt nichts über das Log",
);
pub(super) const NEXT_WRITE: Text = Text::new("it keeps writing", "er schreibt fortlaufend");
pub(super) const NOTHING_CHANGES: Text = Text::new("that changes nothing", "das ändert nichts");
pub(super) const ONLY_TIMER_CHANGES: Text = Text::new(
    "that only restarts its election timer",
    "das startet nur seinen Wahl-Timer neu",
);
pub(super) const ONLY_REPLIES: Text = Text::new("it only replies", "er antwortet nur");
pub(super) const RESTARTS_TIMER_AND_REPLIES: Text = Text::new(
    "it only restarts its election timer and replies",
    "er startet nur seinen Wahl-Timer neu und antwortet",
);
pub(super) const READ_WAITS: Text = Text::new(
    "a read still waits for the leader's answer",
    "eine Leseanfrage wartet noch auf die Antwort des Leaders",
);
pub(super) const SENDER_IS_NOT_TOLD: Text =
    Text::new("its sender does not notice", "der Absender merkt davon nichts");
pub(super) const CUT_LOSES_MESSAGES: Text = Text::new(
    "messages on a cut link are lost",
    "Nachrichten auf einer getrennten Verbindung gehen verloren",
);
pub(super) const WAITS_FOR_ANSWER: Text =
    Text::new("it now waits for the answer", "er wartet nun auf die Antwort");
pub(super) const WAITS_FOR_EARLIER: Text = Text::new(
    "it is sent once the earlier commands have their answers",
    "er wird gesendet, sobald die früheren Befehle ihre Antwort haben",
);
pub(super) const APPLIES_AFTER_DISK: Text = Text::new(
    "that is committed, and now on its disk",
    "das ist committet und nun auf seiner Platte",
);
pub(super) const ANSWERS_READ: Text = Text::new("answers a read", "beantwortet eine Leseanfrage");
pub(super) const ASKS_IF_IT_LEADS: Text = Text::new(
    "heartbeats must first show that it still leads",
    "Heartbeats müssen erst zeigen, dass er noch führt",
);
pub(super) const STILL_LEADS: Text = Text::new(
    "a majority has answered its heartbeat, so it still leads",
    "eine Mehrheit hat auf seinen Heartbeat geantwortet, er führt also noch",
);
pub(super) const IN_PARTS: Text = Text::new("a snapshot travels in parts", "ein Snapshot reist in Teilen");
pub(super) const HAS_WON: Text = Text::new("it has already won", "er hat schon gewonnen");
pub(super) const IS_COMMITTED: Text = Text::new("that is already committed", "das ist schon committet");

pub(super) fn entries(first: u64, last: u64) -> String {
    match first == last {
        true => say!("entry {first}", "Eintrag {first}"),
        false => say!("entries {first} to {last}", "die Einträge {first} bis {last}"),
    }
}

pub(super) fn with_step_down(does: &str, is_first: bool) -> String {
    match is_first {
        true => say!("steps down and {does}", "tritt zurück und {does}"),
        false => say!("{does}, and then steps down", "{does} und tritt dann zurück"),
    }
}

pub(super) fn commits(entries: &str) -> String {
    say!("commits {entries}", "committet {entries}")
}

pub(super) fn stores(entries: &str) -> String {
    say!("stores {entries}", "speichert {entries}")
}

pub(super) fn adds(entries: &str) -> String {
    say!("adds {entries} to its log", "hängt {entries} an sein Log an")
}

pub(super) fn replaces(old: &str, leader: &str, new: &str) -> String {
    if old == new {
        return say!(
            "replaces {old} with {leader}'s",
            "ersetzt {old} durch das, was {leader} dort hat"
        );
    }
    say!(
        "replaces {old} with {leader}'s {new}",
        "ersetzt {old} durch {new} von {leader}"
    )
}

pub(super) fn refuses_leader(node: &str) -> String {
    say!("refuses {node} as leader", "lehnt {node} als Leader ab")
}

pub(super) fn refuses_heartbeat(node: &str) -> String {
    say!("refuses {node}'s heartbeat", "lehnt den Heartbeat von {node} ab")
}

pub(super) fn lowers_next_index(node: &str, next: u64) -> String {
    say!(
        "lowers nextIndex to {next} for {node}",
        "senkt nextIndex für {node} auf {next}"
    )
}

pub(super) fn keeps_next_index(node: &str, next: u64) -> String {
    say!(
        "keeps nextIndex at {next} for {node}",
        "lässt nextIndex für {node} bei {next}"
    )
}

pub(super) fn late_refusal_why(refused: u64, current: u64) -> String {
    say!(
        "this refusal is for an earlier request, with prevLogIndex {refused}. Only one for {current} lowers it",
        "diese Ablehnung gilt einer früheren Anfrage, mit prevLogIndex {refused}. Nur eine zu {current} senkt ihn"
    )
}

pub(super) fn sends_again_why(node: &str) -> String {
    say!(
        "it tries again, because {node} replies but has confirmed nothing new for a heartbeat interval",
        "er versucht es erneut, weil {node} antwortet, aber ein Heartbeat-Intervall lang nichts Neues bestätigt hat"
    )
}

pub(super) fn tries_from(node: &str, index: u64) -> String {
    say!(
        "tries {node} again, from entry {index} on",
        "versucht es bei {node} erneut, ab Eintrag {index}"
    )
}

pub(super) fn ignores_candidate(node: &str) -> String {
    say!(
        "ignores {node}'s vote request",
        "ignoriert die Stimmanfrage von {node}"
    )
}

pub(super) fn will_probe(node: &str, index: u64) -> String {
    say!(
        "will send {node} one append at a time, from entry {index} on",
        "wird {node} Append-Nachrichten einzeln senden, ab Eintrag {index}"
    )
}

pub(super) fn will_stream(node: &str, index: u64) -> String {
    say!(
        "will send entries to {node} without waiting for replies, from entry {index} on",
        "wird Einträge an {node} senden, ohne auf Antworten zu warten, ab Eintrag {index}"
    )
}

pub(super) fn learns_of_copy(node: &str, entries: &str) -> String {
    say!(
        "learns that {node} stores {entries}",
        "erfährt, dass {node} {entries} speichert"
    )
}

pub(super) fn learns_of_answer(command: &str) -> String {
    say!("gets the answer to {command}", "erhält die Antwort auf {command}")
}

pub(super) fn gets_no_result(node: &str) -> String {
    say!("gets no result from {node}", "erhält von {node} kein Ergebnis")
}

pub(super) fn has_answered(node: &str) -> String {
    say!("{node} has applied it", "{node} hat es angewendet")
}

pub(super) fn not_confirmed(node: &str) -> String {
    say!(
        "{node} has not confirmed all of the leader's log",
        "{node} hat nicht das ganze Log des Leaders bestätigt"
    )
}

pub(super) fn up_to_date(candidate: &str, has_later_term: bool) -> String {
    if has_later_term {
        return say!(
            "{candidate}'s log ends in a later term",
            "das Log von {candidate} endet in einem späteren Term"
        );
    }
    say!(
        "{candidate}'s log is not behind its own",
        "das Log von {candidate} liegt nicht zurück"
    )
}

pub(super) fn vote_why(log: &str, term: u64) -> String {
    say!(
        "it has voted for nobody else in term {term}, and {log}",
        "er hat in Term {term} für keinen anderen gestimmt, und {log}"
    )
}

pub(super) fn vote_in_new_term_why(log: &str, term: u64) -> String {
    say!(
        "the new term {term} has cleared its vote, and {log}",
        "der neue Term {term} hat seine Stimme gelöscht, und {log}"
    )
}

pub(super) fn joint_counts(old: Count, new: Count) -> String {
    let Count { yes, voters } = old;
    let old = say!("{yes} of {voters} old voters", "{yes} von {voters} alten");
    let Count { yes, voters } = new;
    say!(
        "{old} and {yes} of {voters} new voters",
        "{old} und {yes} von {voters} neuen Mitgliedern"
    )
}

fn of_each(has_both: bool) -> &'static str {
    match has_both {
        true => Text::new("a majority of each", "jeweils eine Mehrheit").now(),
        false => Text::new("not a majority of each", "nicht jeweils eine Mehrheit").now(),
    }
}

pub(super) fn joint_copies(counts: &str, has_both: bool) -> String {
    let verdict = of_each(has_both);
    say!(
        "it knows of copies on {counts}: {verdict}",
        "er weiß von Kopien auf {counts}: {verdict}"
    )
}

pub(super) fn joint_votes(counts: &str, has_both: bool) -> String {
    let verdict = of_each(has_both);
    say!(
        "it has votes from {counts}: {verdict}",
        "er hat Stimmen von {counts}: {verdict}"
    )
}

pub(super) fn win_why(voter: &str, votes: u64, voters: u64) -> String {
    say!(
        "with {voter}'s vote, it has {votes} of {voters}: a majority",
        "mit der Stimme von {voter} hat er {votes} von {voters}: eine Mehrheit"
    )
}

pub(super) fn votes_so_far(votes: u64, voters: u64, needed: u64) -> String {
    say!(
        "it has {votes} of {voters} votes, and needs {needed}",
        "er hat {votes} von {voters} Stimmen und braucht {needed}"
    )
}

pub(super) fn copies_so_far(copies: u64, voters: u64) -> String {
    let needed = voters / 2 + 1;
    say!(
        "it knows of {copies} of {voters} copies, and needs {needed} to commit",
        "er weiß von {copies} von {voters} Kopien und braucht {needed} zum Committen"
    )
}

pub(super) fn copies_do_not_count(entry: LogId, term: u64) -> String {
    let LogId { index, term: older } = entry;
    say!(
        "entry {index} is from term {older}, so no number of copies commits it in term {term}",
        "Eintrag {index} ist aus Term {older}, also committet ihn in Term {term} keine Zahl von Kopien"
    )
}

/// `entry` names the last of several entries.
pub(super) fn commit_why(follower: Option<&str>, entry: Option<&str>, copies: u64, voters: u64) -> String {
    let it = entry.unwrap_or(Text::new("it", "es").now());
    let who = follower.unwrap_or(Text::new("its disk", "seine Platte").now());
    say!(
        "{who} has confirmed {it}. That makes {copies} confirmed copies of {voters}: a majority",
        "{who} hat {it} bestätigt. Das sind {copies} bestätigte Kopien von {voters}: eine Mehrheit"
    )
}

pub(super) fn leader_has_committed(leader: &str) -> String {
    say!(
        "leader {leader} has already committed that",
        "Leader {leader} hat das schon committet"
    )
}

pub(super) fn append_why(leader: &str, previous: u64) -> String {
    match previous {
        0 => say!(
            "{leader}'s log begins with that",
            "damit beginnt das Log von {leader}"
        ),
        _ => say!(
            "the previous entry, {previous}, is the same as {leader}'s",
            "der vorige Eintrag, {previous}, ist derselbe wie bei {leader}"
        ),
    }
}

pub(super) fn refusal_why(leader: &str, previous: LogId, found: Option<u64>) -> String {
    let (index, theirs) = (previous.index.0, previous.term.0);
    match found {
        None => say!(
            "it lacks the previous entry, {index}",
            "ihm fehlt der vorige Eintrag, {index}"
        ),
        Some(own) => say!(
            "at the previous index, {index}, it has term {own}, but {leader} has term {theirs}",
            "am vorigen Index, {index}, hat er Term {own}, {leader} aber Term {theirs}"
        ),
    }
}

/// The leader's entries from `first` on are newer than any of the follower's up to `hint`.
pub(super) fn skip_why(node: &str, hint: LogId, first: u64) -> String {
    let (last, term) = (hint.index.0, hint.term.0);
    say!(
        "up to index {last}, {node} has no term above {term}, so nothing from index {first} on can match",
        "bis Index {last} hat {node} keinen Term über {term}, also kann ab Index {first} nichts passen"
    )
}

pub(super) fn step_back_why(node: &str) -> String {
    say!(
        "{node} has refused: it lacks the previous entry, or has another",
        "{node} hat abgelehnt: Ihm fehlt der Eintrag davor, oder er hat einen anderen"
    )
}
