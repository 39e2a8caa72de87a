//! The glossary: Raft words and their definitions. In a caption, `[leader]` is a link to the word `leader`.
//! `[leaders|leader]` is a link to the same word, but shows `leaders`.

use raft_sim::story::Language;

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
    }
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

/// All words, sorted by name.
#[rustfmt::skip]
pub const GLOSSARY: &[Word] = &[
    identifier("appendentries", "AppendEntries", "\u{a7}5.3", "The leader's request that a follower store entries. Without entries it is a heartbeat.", "Die Anfrage des Leaders an einen Follower, Einträge zu speichern. Ohne Einträge ist sie ein Heartbeat."),
    word("apply", "anwenden", "\u{a7}5.3", "To carry out a committed command on the state machine.", "Einen committeten Befehl auf der Zustandsmaschine ausführen."),
    word("candidate", "Kandidat", "\u{a7}5.2", "A node that asks for votes to become leader.", "Ein Knoten, der um Stimmen bittet, um Leader zu werden."),
    word("check-quorum", "Check-Quorum", "dissertation \u{a7}6.2", "A leader steps down if it does not hear from a majority for an election timeout.", "Ein Leader tritt zurück, wenn er ein Wahl-Timeout lang nichts von einer Mehrheit hört."),
    word("client", "Client", "\u{a7}8", "A program that sends commands to the cluster.", "Ein Programm, das dem Cluster Befehle schickt."),
    word("cluster", "Cluster", "\u{a7}5.1", "Several nodes that keep the same log and work as one.", "Mehrere Knoten, die dasselbe Log führen und wie einer arbeiten."),
    word("command", "Befehl", "\u{a7}2", "What a client asks the cluster to do, such as: set x to 5.", "Was der Cluster für einen Client tun soll, zum Beispiel: x auf 5 setzen."),
    word("commit", "committen", "\u{a7}5.4.2", "A leader commits an entry of its own term, and all entries before it, once it knows that any majority has the entry on disk. Committed entries are never lost.", "Ein Leader committet einen Eintrag aus seinem Term und alle davor, sobald er weiß, dass irgendeine Mehrheit den Eintrag auf der Platte hat. Committete Einträge gehen nie verloren."),
    identifier("commitindex", "commitIndex", "\u{a7}5.3", "The index of the last entry that a node knows to be committed. Followers learn it from the leader.", "Der Index des letzten Eintrags, von dem ein Knoten weiß, dass er committet ist. Follower erfahren ihn vom Leader."),
    word("configuration", "Konfiguration", "\u{a7}6", "The members of the cluster, and which of them vote. A node uses a new configuration from the moment it is in its log, even before it is committed. If the entry is replaced, the earlier configuration counts again.", "Die Mitglieder des Clusters, und welche davon abstimmen. Für einen Knoten gilt eine neue Konfiguration, sobald sie in seinem Log steht, auch wenn sie noch nicht committet ist. Wird der Eintrag ersetzt, gilt wieder die frühere."),
    word("consensus", "Konsens", "\u{a7}2", "Several nodes agree on the same commands in the same order.", "Mehrere Knoten einigen sich auf dieselben Befehle in derselben Reihenfolge."),
    word("consistency check", "Konsistenzprüfung", "\u{a7}5.3", "With new entries, the leader names the entry before them, and a follower that does not have that entry refuses. The paper's leader then steps back by one entry; ours skips a whole term.", "Zu neuen Einträgen nennt der Leader den Eintrag davor, und ein Follower, der ihn nicht hat, lehnt ab. Im Paper geht der Leader dann einen Eintrag zurück; unserer überspringt einen ganzen Term."),
    identifier("currentterm", "currentTerm", "\u{a7}5.1", "The latest term that a node has seen. It only rises, and is stored on disk.", "Der neueste Term, den ein Knoten gesehen hat. Er steigt nur und steht auf der Platte."),
    word("election timeout", "Wahl-Timeout", "\u{a7}5.2", "The random time that a follower or candidate waits before it starts an election. The leader's messages restart the timer, and so does granting a vote; refusing a vote does not.", "Die zufällige Zeit, die ein Follower oder Kandidat wartet, bevor er eine Wahl startet. Der Timer beginnt neu, wenn er vom Leader hört oder seine Stimme gibt, aber nicht, wenn er eine Stimmanfrage ablehnt."),
    word("entry", "Eintrag", "\u{a7}5.3", "One item in the log: a command, and the term in which a leader added it. Some entries have no command.", "Ein Element im Log: ein Befehl und der Term, in dem ein Leader ihn hinzugefügt hat. Manche Einträge haben keinen Befehl."),
    word("follower", "Follower", "\u{a7}5.1", "A node that stores what the leader sends.", "Ein Knoten, der speichert, was der Leader schickt."),
    word("heartbeat", "Heartbeat", "\u{a7}5.2", "A message that a leader sends regularly to show that it is still the leader.", "Eine Nachricht, mit der ein Leader regelmäßig zeigt, dass er noch Leader ist."),
    word("index", "Index", "\u{a7}5.3", "The position of an entry in the log. The first entry has index 1.", "Die Position eines Eintrags im Log. Der erste Eintrag hat den Index 1."),
    identifier("installsnapshot", "InstallSnapshot", "\u{a7}7", "The leader's request that a follower take its snapshot, sent when the follower needs entries that the snapshot has replaced.", "Die Anfrage, mit der der Leader seinen Snapshot schickt, wenn ein Follower Einträge braucht, die der Snapshot ersetzt hat."),
    word("joint consensus", "gemeinsame Konfiguration", "\u{a7}6", "While the members change, the cluster has a joint configuration: every decision needs a majority of the old voters and a majority of the new voters.", "Während die Mitglieder wechseln, braucht jede Entscheidung eine Mehrheit der alten und eine der neuen Stimmberechtigten."),
    identifier("lastapplied", "lastApplied", "\u{a7}5.3", "The index of the last entry that a node has applied. It follows commitIndex, and never passes it.", "Der Index des letzten Eintrags, den ein Knoten angewendet hat. Er folgt dem commitIndex und überholt ihn nie."),
    word("leader", "Leader", "\u{a7}5.1", "The node that accepts commands and sends them to the others. A term has at most one leader.", "Der Knoten, der Befehle annimmt und an die anderen schickt. Ein Term hat höchstens einen Leader."),
    word("learner", "Lernender", "dissertation \u{a7}4.2.1", "A member that gets the log but does not vote.", "Ein Mitglied, das das Log bekommt, aber nicht abstimmt."),
    word("lease", "Lease", "dissertation \u{a7}6.4.1", "A short time in which no other leader can be elected, so the leader can answer reads without asking the others. All clocks must run at nearly the same speed.", "Eine kurze Zeit, in der kein anderer Leader gewählt werden kann, sodass der Leader Leseanfragen ohne Rückfrage beantworten kann. Alle Uhren müssen fast gleich schnell gehen."),
    word("log", "Log", "\u{a7}5.3", "The ordered list of entries that each node stores.", "Die geordnete Liste der Einträge, die jeder Knoten speichert."),
    word("majority", "Mehrheit", "\u{a7}2", "More than half of the voters. Two majorities always share a node.", "Mehr als die Hälfte der Stimmberechtigten. Zwei Mehrheiten haben immer einen Knoten gemeinsam."),
    identifier("matchindex", "matchIndex", "\u{a7}5.3", "The index up to which a follower has confirmed that its log matches the leader's. It starts at 0, and the leader counts copies by it, never by nextIndex.", "Der Index, bis zu dem ein Follower bestätigt hat, dass sein Log dem des Leaders gleicht. Er beginnt bei 0, und der Leader zählt Kopien mit ihm, nie mit dem nextIndex."),
    identifier("nextindex", "nextIndex", "\u{a7}5.3", "The index of the next entry that the leader will send to a follower. It is a guess: at the election it starts just after the leader's last entry, and it goes back when the follower refuses.", "Der Index des nächsten Eintrags, den der Leader einem Follower schickt. Er ist eine Vermutung: Er beginnt bei der Wahl hinter dem letzten Eintrag des Leaders und sinkt, wenn der Follower ablehnt."),
    word("no-op", "No-op", "\u{a7}8", "An empty entry, drawn here as \u{201c}start\u{201d}. A new leader adds one at once, because committing it also commits all entries before it.", "Ein leerer Eintrag, hier als \u{201e}Start\u{201c} gezeichnet. Ein neuer Leader fügt sofort einen hinzu, denn mit ihm werden auch alle Einträge davor committet."),
    word("node", "Knoten", "\u{a7}2", "One computer of the cluster. The paper calls it a server.", "Ein Computer des Clusters. Im Paper heißt er Server."),
    word("partition", "Trennung", "\u{a7}2", "The network is split: the nodes on one side cannot reach those on the other.", "Das Netz ist getrennt: Die Knoten der einen Seite erreichen die der anderen nicht."),
    word("pre-vote", "Vorabstimmung", "dissertation \u{a7}9.6", "Before an election, a node asks the others whether they would vote for it. It starts a new term only if a majority says yes. A node that still hears from a leader says no.", "Vor einer Wahl fragt ein Knoten die anderen, ob sie für ihn stimmen würden. Nur wenn eine Mehrheit ja sagt, beginnt er einen neuen Term. Wer noch von einem Leader hört, sagt nein."),
    identifier("prevlogindex", "prevLogIndex", "\u{a7}5.3", "In AppendEntries, the index of the entry just before the new ones. A follower refuses if it has no entry there.", "In AppendEntries der Index des Eintrags direkt vor den neuen. Ein Follower lehnt ab, wenn er dort keinen Eintrag hat."),
    identifier("prevlogterm", "prevLogTerm", "\u{a7}5.3", "In AppendEntries, the term of the entry just before the new ones. A follower refuses if its entry at prevLogIndex has another term.", "In AppendEntries der Term des Eintrags direkt vor den neuen. Ein Follower lehnt ab, wenn sein Eintrag bei prevLogIndex einen anderen Term hat."),
    identifier("readindex", "ReadIndex", "dissertation \u{a7}6.4", "Once its no-op is committed, a leader can serve a read: it notes its commit index, and a majority confirms that it is still the leader. The node that was asked answers once it has applied the log up to that index.", "Sobald sein No-op committet ist, kann ein Leader Leseanfragen bedienen: Er merkt sich seinen Commit-Index, und eine Mehrheit bestätigt, dass er noch Leader ist. Der gefragte Knoten antwortet, sobald er das Log bis zu diesem Index angewendet hat."),
    identifier("requestvote", "RequestVote", "\u{a7}5.2", "A candidate's request for a vote. It names the index and the term of the candidate's last entry.", "Die Stimmanfrage eines Kandidaten. Sie nennt den Index und den Term seines letzten Eintrags."),
    word("session", "Sitzung", "\u{a7}8", "The cluster remembers which commands of a client it has applied, so a command that is sent twice is applied once.", "Der Cluster merkt sich, welche Befehle eines Clients er angewendet hat. So wird ein zweimal gesendeter Befehl nur einmal angewendet."),
    word("snapshot", "Snapshot", "\u{a7}7", "A saved copy of the state machine. It replaces all log entries that were applied before it, and records the index and term of the last one.", "Eine gespeicherte Kopie der Zustandsmaschine. Sie ersetzt alle Einträge, die vorher angewendet wurden, und enthält Index und Term des letzten."),
    word("split vote", "Patt", "\u{a7}5.2", "Several candidates share the votes, and none of them gets a majority.", "Mehrere Kandidaten teilen sich die Stimmen, und keiner bekommt eine Mehrheit."),
    word("state machine", "Zustandsmaschine", "\u{a7}2", "The data that commands change: here names with values, such as x=5.", "Die Daten, die durch Befehle geändert werden: hier Namen mit Werten, zum Beispiel x=5."),
    word("term", "Term", "\u{a7}5.1", "A period that begins with an election. Terms are numbered.", "Ein Abschnitt, der mit einer Wahl beginnt. Terms sind nummeriert."),
    word("up-to-date", "aktuell", "\u{a7}5.4.1", "Of two logs, the one whose last entry has the later term is more up-to-date. With equal terms, the longer log is.", "Von zwei Logs ist das aktueller, dessen letzter Eintrag den neueren Term hat. Bei gleichem Term ist es das längere."),
    word("vote", "Stimme", "\u{a7}5.2", "A node can vote for one candidate per term. Its vote is cleared when its term rises, and not by a restart.", "Ein Knoten kann pro Term für einen Kandidaten stimmen. Seine Stimme wird gelöscht, wenn sein Term steigt, aber nicht bei einem Neustart."),
    identifier("votedfor", "votedFor", "\u{a7}5.2", "The candidate that got a node's vote in the current term, if any. It is stored on disk, and cleared only when the term rises.", "Der Kandidat, für den ein Knoten im aktuellen Term gestimmt hat. Er steht auf der Platte und wird nur gelöscht, wenn der Term steigt."),
];

impl Word {
    /// Returns the word in this language.
    #[must_use]
    pub const fn called(&self, language: Language) -> &'static str {
        match language {
            Language::English => self.english_spelling,
            Language::German => self.called,
        }
    }

    /// Returns the definition, in one or two sentences.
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
                     RequestVote prevLogIndex prevLogTerm InstallSnapshot";
        for name in names.split(' ') {
            let word = find(&name.to_lowercase()).expect(name);
            assert_eq!(word.called(Language::English), name);
            assert_eq!(word.called(Language::German), name);
        }
    }
}
