//! The glossary: Raft words and their definitions. In a caption, `[leader]` is a link to the word `leader`.
//! `[leaders|leader]` is a link to the same word, but shows `leaders`.

use raft_sim::Invariant;
use raft_sim::story::{Language, invariant_name};

/// A word of the glossary, with its definition in English and German.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Word {
    /// The name of the word, in lowercase English. Links in captions use it in every language.
    pub name: &'static str,
    /// The word as English readers see it, such as `ReadIndex` for the name `readindex`.
    english_spelling: &'static str,
    called: &'static str,
    /// The section of the Raft paper or the dissertation that explains it.
    pub section: &'static str,
    english: &'static str,
    german: &'static str,
    /// English and German.
    details: Option<(&'static str, &'static str)>,
}

const fn word(
    name: &'static str,
    called: &'static str,
    section: &'static str,
    english: &'static str,
    german: &'static str,
) -> Word {
    Word {
        name,
        english_spelling: name,
        called,
        section,
        english,
        german,
        details: None,
    }
}

/// A word that is not translated yet. It is shown in English.
#[allow(dead_code, reason = "A release has no such word")]
const fn english_word(name: &'static str, section: &'static str, definition: &'static str) -> Word {
    word(name, name, section, definition, definition)
}

/// A name from the paper's pseudocode, which is spelled the same in every language.
const fn identifier(
    name: &'static str,
    english_spelling: &'static str,
    section: &'static str,
    english: &'static str,
    german: &'static str,
) -> Word {
    Word {
        english_spelling,
        ..word(name, english_spelling, section, english, german)
    }
}

/// A safety property of the paper, spelled as in the report of its violation.
const fn property(
    name: &'static str,
    invariant: Invariant,
    english: &'static str,
    german: &'static str,
) -> Word {
    let called = invariant_name(invariant, Language::German);
    Word {
        english_spelling: invariant_name(invariant, Language::English),
        ..word(name, called, "figure 3", english, german)
    }
}

/// All words, sorted by name.
#[rustfmt::skip]
pub const GLOSSARY: &[Word] = &[
    identifier("appendentries", "AppendEntries", "\u{a7}5.3", "The leader's request that a follower store entries. In the paper, one without entries is the heartbeat, and must pass the consistency check too.", "Die Anfrage des Leaders an einen Follower, Einträge zu speichern. Im Paper ist sie ohne Einträge der Heartbeat und muss auch dann die Konsistenzprüfung bestehen."),
    word("apply", "anwenden", "\u{a7}5.3", "To carry out a committed command on the state machine.", "Einen committeten Befehl auf der Zustandsmaschine ausführen."),
    word("candidate", "Kandidat", "\u{a7}5.2", "A node that asks for votes to become leader.", "Ein Knoten, der um Stimmen bittet, um Leader zu werden.")
        .with_details("In Figure 2 it waits for its timeout. With extensions, it becomes a follower once too many have refused.", "In Abbildung 2 wartet er auf seinen Timeout. Mit Erweiterungen wird er Follower, sobald zu viele abgelehnt haben."),
    word("check-quorum", "Check-Quorum", "dissertation \u{a7}6.2", "A leader steps down if it does not hear from a majority for an election timeout.", "Ein Leader tritt zurück, wenn er ein Wahl-Timeout lang nichts von einer Mehrheit hört."),
    word("client", "Client", "\u{a7}8", "A program that sends commands to the cluster.", "Ein Programm, das dem Cluster Befehle schickt."),
    word("cluster", "Cluster", "\u{a7}5.1", "Several nodes that keep the same log and work as one.", "Mehrere Knoten, die dasselbe Log führen und wie einer arbeiten."),
    word("command", "Befehl", "\u{a7}2", "What a client asks the cluster to do, such as: set x to 5.", "Was der Cluster für einen Client tun soll, zum Beispiel: x auf 5 setzen."),
    word("commit", "committen", "\u{a7}5.4.2", "A leader commits an entry of its own term, and all entries before it, once it knows that any majority has the entry on disk. Committed entries are never lost.", "Ein Leader committet einen Eintrag aus seinem Term und alle davor, sobald er weiß, dass irgendeine Mehrheit den Eintrag auf der Platte hat. Committete Einträge gehen nie verloren.")
        .with_details("In the rule, N is the index that the leader considers, and copies is the number of voters that have it, as far as the leader knows.", "In der Regel ist N der Index, den der Leader prüft, und copies die Zahl der Stimmberechtigten, die ihn nach seinem Wissen haben."),
    identifier("commitindex", "commitIndex", "\u{a7}5.3", "The index of the last entry that a node knows to be committed. Followers learn it from the leader.", "Der Index des letzten Eintrags, von dem ein Knoten weiß, dass er committet ist. Follower erfahren ihn vom Leader.")
        .with_details("It need not be saved: currentTerm, votedFor and the log are persistent, and that is enough. After a restart it begins at 0, or at the snapshot, and the node learns it again: from the leader, or as leader by committing an entry of its term.", "Er muss nicht gespeichert werden: currentTerm, votedFor und das Log sind persistent, und das genügt. Nach einem Neustart beginnt er bei 0 oder beim Snapshot, und der Knoten erfährt ihn neu: vom Leader, oder als Leader durch den Commit eines Eintrags aus seinem Term."),
    word("configuration", "Konfiguration", "\u{a7}6", "The members of the cluster, and which of them vote. A node uses a new configuration from the moment it is in its log, even before it is committed. If the entry is replaced, the earlier configuration counts again.", "Die Mitglieder des Clusters, und welche davon abstimmen. Für einen Knoten gilt eine neue Konfiguration, sobald sie in seinem Log steht, auch wenn sie noch nicht committet ist. Wird der Eintrag ersetzt, gilt wieder die frühere."),
    word("consensus", "Konsens", "\u{a7}2", "Several nodes agree on the same commands in the same order.", "Mehrere Knoten einigen sich auf dieselben Befehle in derselben Reihenfolge."),
    word("consistency check", "Konsistenzprüfung", "\u{a7}5.3", "In each AppendEntries, the leader names the entry before the new ones, and a follower that does not have that entry refuses. The leader then steps back by one entry.", "In jedem AppendEntries nennt der Leader den Eintrag vor den neuen, und ein Follower, der ihn nicht hat, lehnt ab. Der Leader geht dann einen Eintrag zurück."),
    identifier("currentterm", "currentTerm", "\u{a7}5.1", "The latest term that a node has seen. It only rises, and is stored on disk.", "Der neueste Term, den ein Knoten gesehen hat. Er steigt nur und steht auf der Platte."),
    property("election safety", Invariant::ElectionSafety, "No term of a cluster has two leaders. Each would need a majority, and the node that both majorities share votes only once.", "Kein Term eines Clusters hat zwei Leader. Jeder bräuchte eine Mehrheit, und der Knoten, der zu beiden gehört, stimmt nur einmal. Im Paper: Election Safety."),
    word("election timeout", "Wahl-Timeout", "\u{a7}5.2", "The random time that a follower or candidate waits before it starts an election. The leader's messages restart the timer, and so does granting a vote; refusing a vote does not.", "Die zufällige Zeit, die ein Follower oder Kandidat wartet, bevor er eine Wahl startet. Der Timer beginnt neu, wenn er vom Leader hört oder seine Stimme gibt, aber nicht, wenn er eine Stimmanfrage ablehnt.")
        .with_details("If it is too short for a message to go there and back, elections keep interrupting each other and nothing new is committed, but no committed entry is lost (\u{a7}5.6).", "Ist er zu kurz für den Hin- und Rückweg einer Nachricht, unterbrechen sich die Wahlen ständig und nichts Neues wird committet, aber kein committeter Eintrag geht verloren (\u{a7}5.6)."),
    word("entry", "Eintrag", "\u{a7}5.3", "One item in the log: a command, and the term in which a leader added it. Some entries have no command.", "Ein Element im Log: ein Befehl und der Term, in dem ein Leader ihn hinzugefügt hat. Manche Einträge haben keinen Befehl."),
    word("failure model", "Fehlermodell", "\u{a7}2", "The faults that Raft tolerates. Nodes may crash and restart, but they do not lie. Messages may be lost, late, repeated or out of order.", "Die Fehler, die Raft verträgt. Knoten dürfen abstürzen und neu starten, aber sie lügen nicht. Nachrichten dürfen verloren gehen oder verspätet, doppelt oder in falscher Reihenfolge ankommen.")
        .with_details("So Raft does not protect against Byzantine faults: one malicious node, or a disk that forgets what it has confirmed, can break its guarantees.", "Vor byzantinischen Fehlern schützt Raft also nicht: Ein bösartiger Knoten oder eine Platte, die Bestätigtes vergisst, kann seine Garantien brechen."),
    word("follower", "Follower", "\u{a7}5.1", "A node that stores what the leader sends.", "Ein Knoten, der speichert, was der Leader schickt."),
    word("heartbeat", "Heartbeat", "\u{a7}5.2", "A message that a leader sends regularly to show that it is still the leader.", "Eine Nachricht, mit der ein Leader regelmäßig zeigt, dass er noch Leader ist.")
        .with_details("In Figure 2 it is an empty AppendEntries, and must pass the consistency check, or a follower could commit a wrong entry. With extensions it has no check, and is safe because its commit index never exceeds the follower's matchIndex, and its reply confirms no entry.", "In Abbildung 2 ist sie ein leeres AppendEntries und muss die Konsistenzprüfung bestehen, sonst könnte ein Follower einen falschen Eintrag committen. Mit Erweiterungen ist sie ohne Prüfung sicher: Ihr Commit-Index übersteigt nie den matchIndex des Followers, und die Antwort bestätigt keinen Eintrag."),
    word("index", "Index", "\u{a7}5.3", "The position of an entry in the log. The first entry has index 1.", "Die Position eines Eintrags im Log. Der erste Eintrag hat den Index 1."),
    identifier("installsnapshot", "InstallSnapshot", "\u{a7}7", "The leader's request that a follower take its snapshot, sent when the follower needs entries that the snapshot has replaced.", "Die Anfrage, mit der der Leader seinen Snapshot schickt, wenn ein Follower Einträge braucht, die der Snapshot ersetzt hat."),
    word("joint consensus", "gemeinsame Konfiguration", "\u{a7}6", "While the members change, the cluster has a joint configuration: every decision needs a majority of the old voters and a majority of the new voters.", "Während die Mitglieder wechseln, braucht jede Entscheidung eine Mehrheit der alten und eine der neuen Stimmberechtigten."),
    identifier("lastapplied", "lastApplied", "\u{a7}5.3", "The index of the last entry that a node has applied. It follows commitIndex, and never passes it.", "Der Index des letzten Eintrags, den ein Knoten angewendet hat. Er folgt dem commitIndex und überholt ihn nie.")
        .with_details("It is volatile only if the state machine is: one that survives a restart must keep lastApplied with it, or it applies entries twice.", "Er ist nur flüchtig, wenn die Zustandsmaschine es ist: Übersteht sie einen Neustart, muss sie lastApplied mitspeichern, sonst wendet sie Einträge doppelt an."),
    identifier("lastlogindex", "lastLogIndex", "\u{a7}5.4.1", "In RequestVote, the index of the candidate's last entry: voters use it to judge whose log is more up-to-date. prevLogIndex is in AppendEntries instead, and says where new entries attach. That is nextIndex minus 1, so it can differ for each follower, and lie anywhere in the leader's log.", "In RequestVote der Index des letzten Eintrags des Kandidaten: Damit prüfen die anderen, wessen Log aktueller ist. prevLogIndex steht dagegen in AppendEntries und sagt, wo neue Einträge anschließen. Das ist nextIndex minus 1, kann also für jeden Follower woanders im Log des Leaders liegen.")
        .with_details("The voter's own is myLastLogIndex.", "Der des gefragten Knotens heißt myLastLogIndex."),
    identifier("lastlogterm", "lastLogTerm", "\u{a7}5.4.1", "In RequestVote, the term of the candidate's last entry. Voters compare it first; lastLogIndex only breaks a tie.", "In RequestVote der Term des letzten Eintrags des Kandidaten. Er wird zuerst verglichen; lastLogIndex entscheidet nur bei Gleichstand.")
        .with_details("The voter's own is myLastLogTerm.", "Der des gefragten Knotens heißt myLastLogTerm."),
    identifier("lastnewindex", "lastNewIndex", "\u{a7}5.3", "The index up to which a follower knows that its log equals the leader's, because an AppendEntries has matched. It commits nothing beyond it.", "Der Index, bis zu dem ein Follower weiß, dass sein Log dem des Leaders gleicht, weil ein AppendEntries gepasst hat. Dahinter committet er nichts."),
    word("leader", "Leader", "\u{a7}5.1", "The node that accepts commands and sends them to the others. A term has at most one leader.", "Der Knoten, der Befehle annimmt und an die anderen schickt. Ein Term hat höchstens einen Leader."),
    property("leader append-only", Invariant::LeaderAppendOnly, "While a node is leader, its log only grows. Only followers have entries replaced.", "Solange ein Knoten Leader ist, wächst sein Log nur. Einträge werden nur bei Followern ersetzt. Im Paper: Leader Append-Only."),
    property("leader completeness", Invariant::LeaderCompleteness, "Once an entry is committed, every leader of a later term has it. A majority stores it, and none of them votes for a less up-to-date log.", "Ist ein Eintrag committet, hat ihn jeder Leader eines späteren Terms. Eine Mehrheit speichert ihn, und keiner davon stimmt für ein weniger aktuelles Log. Im Paper: Leader Completeness."),
    identifier("leadercommit", "leaderCommit", "\u{a7}5.3", "In AppendEntries, the leader's commitIndex. The follower raises its own to it, but not beyond lastNewIndex.", "In AppendEntries der commitIndex des Leaders. Der Follower hebt seinen eigenen darauf an, aber nicht über lastNewIndex hinaus."),
    word("learner", "Lernender", "dissertation \u{a7}4.2.1", "A member that gets the log but does not vote.", "Ein Mitglied, das das Log bekommt, aber nicht abstimmt."),
    word("lease", "Lease", "dissertation \u{a7}6.4.1", "A short time in which no other leader can be elected, so the leader can answer reads without asking the others. All clocks must run at nearly the same speed.", "Eine kurze Zeit, in der kein anderer Leader gewählt werden kann, sodass der Leader Leseanfragen ohne Rückfrage beantworten kann. Alle Uhren müssen fast gleich schnell gehen."),
    word("liveness", "Lebendigkeit", "\u{a7}5.6", "The cluster makes progress. Raft needs a majority that can talk in time for that; without one it waits, and stays safe.", "Der Cluster kommt voran. Dafür braucht Raft eine Mehrheit, die rechtzeitig miteinander sprechen kann; ohne sie wartet es und bleibt sicher. Englisch: liveness."),
    word("log", "Log", "\u{a7}5.3", "The ordered list of entries that each node stores.", "Die geordnete Liste der Einträge, die jeder Knoten speichert."),
    property("log matching", Invariant::LogMatching, "Two logs that have the same term at an index are equal up to there. A leader fills each index only once, and the consistency check covers the entries before it.", "Zwei Logs, die an einem Index denselben Term haben, sind bis dorthin gleich. Ein Leader belegt jeden Index nur einmal, und die Konsistenzprüfung sichert die Einträge davor. Im Paper: Log Matching."),
    word("majority", "Mehrheit", "\u{a7}2", "More than half of the voters. Two majorities always share a node.", "Mehr als die Hälfte der Stimmberechtigten. Zwei Mehrheiten haben immer einen Knoten gemeinsam.")
        .with_details("A stopped node still counts as a voter, because nobody can tell it from one that is cut off: five nodes need three, even while two are down. Only a change of members alters that number.", "Ein gestoppter Knoten zählt weiter mit, denn niemand kann ihn von einem abgeschnittenen unterscheiden: Fünf Knoten brauchen drei, auch wenn zwei ausfallen. Nur eine Änderung der Mitglieder ändert diese Zahl."),
    identifier("matchindex", "matchIndex", "\u{a7}5.3", "The index up to which a follower has confirmed that its log matches the leader's. It starts at 0, and the leader counts copies by it, never by nextIndex.", "Der Index, bis zu dem ein Follower bestätigt hat, dass sein Log dem des Leaders gleicht. Er beginnt bei 0, und der Leader zählt Kopien mit ihm, nie mit dem nextIndex."),
    identifier("nextindex", "nextIndex", "\u{a7}5.3", "The index of the next entry that the leader will send to a follower. It is a guess: at the election it starts just after the leader's last entry, and it goes back when the follower refuses.", "Der Index des nächsten Eintrags, den der Leader einem Follower schickt. Er ist eine Vermutung: Er beginnt bei der Wahl hinter dem letzten Eintrag des Leaders und sinkt, wenn der Follower ablehnt.")
        .with_details("Figure 2 decrements it by one for each refusal. There is a faster way: with extensions, a refusal lets the leader skip all conflicting entries of a term.", "Abbildung 2 verringert ihn bei jeder Ablehnung um eins. Es geht schneller: Mit Erweiterungen überspringt der Leader alle abweichenden Einträge eines Terms."),
    word("no-op", "No-op", "\u{a7}8", "An empty entry, here called \u{201c}start\u{201d}. Committing it also commits all entries before it. With extensions, a new leader adds one at once; with Figure 2 only, just for a read or a change of members.", "Ein leerer Eintrag, hier \u{201e}Start\u{201c} genannt. Mit ihm werden auch alle Einträge davor committet. Mit Erweiterungen fügt ein neuer Leader sofort einen hinzu; nur nach Abbildung 2 erst zum Lesen oder für einen Mitgliederwechsel."),
    word("node", "Knoten", "\u{a7}2", "One computer of the cluster. The paper calls it a server.", "Ein Computer des Clusters. Im Paper heißt er Server."),
    word("partition", "Trennung", "\u{a7}2", "The network is split: the nodes on one side cannot reach those on the other.", "Das Netz ist getrennt: Die Knoten der einen Seite erreichen die der anderen nicht."),
    word("pre-vote", "Vorabstimmung", "dissertation \u{a7}9.6", "Before an election, a node asks the others whether they would vote for it. It starts a new term only if a majority says yes. A node that still hears from a leader ignores the question.", "Vor einer Wahl fragt ein Knoten die anderen, ob sie für ihn stimmen würden. Nur wenn eine Mehrheit ja sagt, beginnt er einen neuen Term. Wer noch von einem Leader hört, ignoriert die Frage."),
    identifier("prevlogindex", "prevLogIndex", "\u{a7}5.3", "In AppendEntries, the index of the entry just before the new ones. A follower refuses if it has no entry there.", "In AppendEntries der Index des Eintrags direkt vor den neuen. Ein Follower lehnt ab, wenn er dort keinen Eintrag hat.")
        .with_details("Unlike lastLogIndex, it need not be the end of a log.", "Anders als lastLogIndex muss er nicht das Ende eines Logs sein."),
    identifier("prevlogterm", "prevLogTerm", "\u{a7}5.3", "In AppendEntries, the term of the entry just before the new ones. A follower refuses if its entry at prevLogIndex has another term.", "In AppendEntries der Term des Eintrags direkt vor den neuen. Ein Follower lehnt ab, wenn sein Eintrag bei prevLogIndex einen anderen Term hat."),
    identifier("readindex", "ReadIndex", "dissertation \u{a7}6.4", "Once its no-op is committed, a leader can serve a read: it notes its commit index, and a majority confirms that it is still the leader. The node that was asked answers once it has applied the log up to that index.", "Sobald sein No-op committet ist, kann ein Leader Leseanfragen bedienen: Er merkt sich seinen Commit-Index, und eine Mehrheit bestätigt, dass er noch Leader ist. Der gefragte Knoten antwortet, sobald er das Log bis zu diesem Index angewendet hat."),
    identifier("requestvote", "RequestVote", "\u{a7}5.2", "A candidate's request for a vote. It names the candidate's last entry, by lastLogIndex and lastLogTerm.", "Die Stimmanfrage eines Kandidaten. Sie nennt seinen letzten Eintrag, mit lastLogIndex und lastLogTerm."),
    word("safe", "sicher", "\u{a7}5.4", "An entry is safe if every future leader has it, because no node without it can win. A committed entry is safe.", "Ein Eintrag ist sicher, wenn jeder künftige Leader ihn hat, weil kein Knoten ohne ihn gewinnen kann. Ein committeter Eintrag ist sicher.")
        .with_details("A table of logs shows which entries are safe. It does not show which node knows of a commit.", "Eine Tabelle von Logs zeigt, welche Einträge sicher sind. Sie zeigt nicht, welcher Knoten von einem Commit weiß."),
    word("safety", "Sicherheit", "figure 3", "Nothing wrong ever happens, however slow or broken the network is: no term has two leaders, and no committed entry is lost.", "Nie geschieht etwas Falsches, wie langsam oder kaputt das Netz auch ist: Kein Term hat zwei Leader, und kein committeter Eintrag geht verloren. Englisch: safety."),
    word("session", "Sitzung", "\u{a7}8", "The cluster remembers which commands of a client it has applied, so a command that is sent twice is applied once.", "Der Cluster merkt sich, welche Befehle eines Clients er angewendet hat. So wird ein zweimal gesendeter Befehl nur einmal angewendet."),
    word("snapshot", "Snapshot", "\u{a7}7", "A saved copy of the state machine. It replaces all log entries that were applied before it, and records the index and term of the last one.", "Eine gespeicherte Kopie der Zustandsmaschine. Sie ersetzt alle Einträge, die vorher angewendet wurden, und enthält Index und Term des letzten.")
        .with_details("Besides the state, it holds lastIncludedIndex and lastIncludedTerm for the next consistency check, the members, and the clients' sessions.", "Außer dem Zustand enthält er lastIncludedIndex und lastIncludedTerm für die nächste Konsistenzprüfung, die Mitglieder und die Sitzungen der Clients."),
    word("split brain", "Split Brain", "\u{a7}5.2", "Two parts of a cluster confirm conflicting writes. Raft prevents it: a partition can leave two leaders, of different terms, but only one side can have the majority that a commit needs.", "Zwei Teile eines Clusters bestätigen widersprüchliche Werte. Raft verhindert das: Nach einer Trennung kann es zwei Leader verschiedener Terms geben, aber nur eine Seite kann die Mehrheit für einen Commit haben."),
    word("split vote", "Patt", "\u{a7}5.2", "Several candidates share the votes, and none of them gets a majority.", "Mehrere Kandidaten teilen sich die Stimmen, und keiner bekommt eine Mehrheit."),
    word("state machine", "Zustandsmaschine", "\u{a7}2", "The data that commands change: here names with values, such as x=5.", "Die Daten, die durch Befehle geändert werden: hier Namen mit Werten, zum Beispiel x=5."),
    property("state machine safety", Invariant::StateMachineSafety, "No two nodes apply different entries at the same index. They apply only committed entries, and every later leader keeps those.", "Nie wenden zwei Knoten am selben Index verschiedene Einträge an. Sie wenden nur committete an, und die behält jeder spätere Leader. Im Paper: State Machine Safety."),
    word("term", "Term", "\u{a7}5.1", "A period that begins with an election. Terms are numbered.", "Ein Abschnitt, der mit einer Wahl beginnt. Terms sind nummeriert.")
        .with_details("A candidate adds one to its term. A node that sees a higher term in a message adopts it, and becomes a follower. So a node that has missed elections skips their terms, for example from 1 to 4.", "Ein Kandidat erhöht seinen Term um eins. Wer in einer Nachricht einen höheren Term sieht, übernimmt ihn und wird Follower. Wer Wahlen verpasst hat, überspringt also ihre Terms, etwa von 1 auf 4."),
    word("up-to-date", "aktuell", "\u{a7}5.4.1", "Of two logs, the one whose last entry has the later term is more up-to-date. With equal terms, the longer log is.", "Von zwei Logs ist das aktueller, dessen letzter Eintrag den neueren Term hat. Bei gleichem Term ist es das längere."),
    word("uses of raft", "Einsatz von Raft", "\u{a7}2", "Raft keeps data that must stay consistent when machines fail, such as settings, locks, and the records of a database.", "Raft hält Daten konsistent, auch wenn Rechner ausfallen, zum Beispiel Einstellungen, Sperren und die Datensätze einer Datenbank.")
        .spelled("uses of Raft")
        .with_details("etcd, which stores the state of Kubernetes, is built on it, and so are Consul, CockroachDB and TiKV. Every write passes through one leader, so large databases split their data among many Raft clusters.", "etcd, das den Zustand von Kubernetes speichert, baut darauf auf, ebenso Consul, CockroachDB und TiKV. Jeder Schreibzugriff geht über einen Leader, deshalb verteilen große Datenbanken ihre Daten auf viele Raft-Cluster."),
    word("vote", "Stimme", "\u{a7}5.2", "A node can vote for one candidate per term. Its vote is cleared when its term rises, and not by a restart.", "Ein Knoten kann pro Term für einen Kandidaten stimmen. Seine Stimme wird gelöscht, wenn sein Term steigt, aber nicht bei einem Neustart."),
    identifier("votedfor", "votedFor", "\u{a7}5.2", "The candidate that got a node's vote in the current term, if any. It is stored on disk, and cleared only when the term rises.", "Der Kandidat, für den ein Knoten im aktuellen Term gestimmt hat. Er steht auf der Platte und wird nur gelöscht, wenn der Term steigt."),
];

impl Word {
    const fn spelled(mut self, english: &'static str) -> Self {
        self.english_spelling = english;
        self
    }

    const fn with_details(mut self, english: &'static str, german: &'static str) -> Self {
        self.details = Some((english, german));
        self
    }

    /// Returns what the glossary says after the definition, which would be too much for a tooltip.
    #[must_use]
    pub fn details(&self, language: Language) -> Option<&'static str> {
        self.details.map(|(english, german)| match language {
            Language::English => english,
            Language::German => german,
        })
    }

    /// Returns the word in this language.
    #[must_use]
    pub const fn called(&self, language: Language) -> &'static str {
        match language {
            Language::English => self.english_spelling,
            Language::German => self.called,
        }
    }

    /// Returns the definition, in a few sentences.
    #[must_use]
    pub const fn means(&self, language: Language) -> &'static str {
        match language {
            Language::English => self.english,
            Language::German => self.german,
        }
    }
}

pub(crate) fn find(name: &str) -> Option<&'static Word> {
    GLOSSARY.iter().find(|word| word.name == name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn glossary_is_sorted_and_has_no_duplicates() {
        assert!(GLOSSARY.windows(2).all(|pair| pair[0].name < pair[1].name));
    }

    #[test]
    fn names_of_figure_2_are_spelled_as_in_the_paper_in_every_language() {
        let names = "currentTerm votedFor commitIndex lastApplied nextIndex matchIndex AppendEntries \
                     RequestVote prevLogIndex prevLogTerm lastLogIndex lastLogTerm InstallSnapshot";
        for name in names.split(' ') {
            let word = find(&name.to_lowercase()).expect(name);
            assert_eq!(word.called(Language::English), name);
            assert_eq!(word.called(Language::German), name);
        }
    }
}
