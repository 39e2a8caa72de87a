//! The words that the search knows besides those of the lessons.

use crate::command::Command;
use raft_narration::i18n::Text;

/// Synonyms that people use to search for a command, and the words on the buttons of what it opens.
#[rustfmt::skip]
pub(super) const SYNONYMS: [(Command, Text); 23] = [
    (Command::SavePng, Text::new("picture image screenshot", "bild speichern")),
    (Command::Logs, Text::new(
        "figure 7 exam quiz type paste possible valid who can win which entries are safe how could these arise",
        "abbildung figure 7 klausur prüfung quiz eingeben möglich gültig wer kann gewinnen welche einträge sind sicher wie entstehen diese")),
    (Command::Rules, Text::new("rewrite longest log figure 2 counterexample", "umschreiben längste längstes log abbildung figure 2 gegenbeispiel")),
    (Command::Play, Text::new("pause hold freeze run", "pause anhalten laufen")),
    (Command::GoLive, Text::new("now present", "jetzt gegenwart")),
    (Command::Stop, Text::new("kill crash", "absturz abstürzen")),
    (Command::PauseNode, Text::new("gc garbage collection collector vm freeze frozen hang process", "gc pause garbage collection vm einfrieren eingefroren prozess")),
    (Command::SlowDisk, Text::new("fsync etcd io stalled", "langsam langsame festplatte fsync etcd io hängende")),
    (Command::SplitNetwork, Text::new("two 2 data centers centres datacenters datacentres regions zones", "zwei 2 rechenzentren rechenzentrum regionen zonen")),
    (Command::Partition, Text::new("cut wall split network", "wand mauer teilung netz")),
    (Command::HealAll, Text::new("mend repair", "reparieren heilen")),
    (Command::Write, Text::new("set client request submit", "setzen client anfrage senden")),
    (Command::Save, Text::new("export download file", "exportieren speichern datei")),
    (Command::SaveClip, Text::new("save", "sichern speichern")),
    (Command::Open, Text::new("load import file", "laden importieren datei")),
    (Command::Branches, Text::new("history", "verlauf")),
    (Command::Glossary, Text::new("words terms", "wörter begriffe")),
    (Command::Settings, Text::new("latency loss options timeout size", "latenz verlust optionen timeout größe")),
    (Command::Legend, Text::new("signs symbols", "zeichen symbole")),
    (Command::Keys, Text::new("help keys", "hilfe tasten")),
    (Command::Theme, Text::new("night colours colors mode theme", "nacht farben modus")),
    (Command::Language, Text::new("language german", "sprache englisch")),
    (Command::Metrics, Text::new("figures statistics numbers", "zahlen statistik messwerte")),
];

/// Synonyms for words of the glossary, by their names.
pub(in crate::command) const WORD_SYNONYMS: [(&str, Text); 2] = [
    ("majority", Text::same("quorum")),
    ("node", Text::new("replicas", "replikate")),
];

/// Words that say nothing about a topic.
pub(super) const SMALL_WORDS: Text = Text::new(
    "about actually after also an and any are as at be been being between by can cannot could did difference do does doesn don each even exactly for from get \
     gets good happen happens has have how if in into is isn it its just make may me mean might must my need needs not of on \
     only or possible prevent raft really same section shall should shouldn so some still such than that the their them then there they this \
     those to up us use used very was way we what when where whether which while who whose why will with work works would you your",
    "aber abschnitt als am an auch auf aus bedeutet bei beim bekommen braucht da damit dann darf das dass dem den denen denn der des die dies diese dieser doch \
     durch dürfen eigentlich ein eine einem einen einer eines er es funktioniert für geschieht gibt haben hat ich ihm ihn ihr ihre ihren im in ist \
     kann können man mit muss müssen möglich nach nachdem nicht noch nur ob oder passiert raft schon sein seine seinem seinen seiner sich sie \
     sind so soll sollte trotzdem um und verhindert vom von vor wann warum was welche welcher wenn wer werden weshalb wie wieso wir wird wo wofür wozu wurde zu zum zur zwischen",
);

/// What a question about Raft as a whole asks for.
pub(super) const ABOUT_RAFT: Text = Text::new("consensus purpose", "Konsens Zweck");

/// A number is a word only after one of these, or with a section sign or a point. Others count nodes or entries.
pub(super) const NUMBERED: &str = "figure section abbildung abschnitt";

/// They are cut off a word one after the other.
pub(super) const ENDINGS: Text = Text::new("ies s ied ed ing ly ion er y e", "s en ung er em e t");

/// Groups of words with about the same meaning. The lessons prefer short words to those of the paper and the trade.
pub(super) const SAME_MEANING: Text = Text::new(
    "node server peer machine, majority quorum most, learner non-voting, entry entries, copy replica replicate, message rpc packet, \
     command request operation write, answer reply response respond, confirm acknowledge ack confirmation, \
     refuse reject deny ignore, disk persist persistent durable stable storage save volatile memory fsync flush, \
     crash die dead fail failure stopped offline, restart reboot recover, partition isolate isolated disconnected split cut, \
     back rejoin reconnect return, old older previous earlier prior stale outdated former, newer higher later larger greater, \
     late delay delayed reorder overtake, twice duplicate retry resend resent again repeat, apply execute applied, \
     remove removal leave, delete remove discard truncate drop, replace overwrite overwritten, conflict differ diverge inconsistent mismatch, \
     behind lag lagging miss missing lack, empty blank no-op dummy, member membership configuration config reconfiguration, \
     add join, snapshot compact compaction, clear reset null, rise raise increment increase, drift skew, \
     timer timeout, win elected elect, lose lost loss, several multiple two both, keep retain kept, choose chosen pick, \
     repair sync resync catch, vote votedFor RequestVote, append AppendEntries, snapshot InstallSnapshot",
    "knoten server rechner, mehrheit quorum meisten, eintrag einträge, kopie replikat replizieren replikation, nachricht rpc, \
     befehl anfrage request kommando schreibzugriff, antwort reply, bestätigen bestätigung quittieren, ablehnen lehnt abgelehnt verweigern ignorieren, \
     platte festplatte persistent persistieren dauerhaft speichern gespeichert flüchtig arbeitsspeicher, \
     absturz stürzt abstürzen abgestürzt ausfall ausgefallen fällt gestoppt tot, neustart startet neu, netz netzwerk, \
     trennung partition getrennt isoliert abgeschnitten, zurück rückkehr zurückkehren, alt älter früher veraltet vorherig vorig, \
     neuer höher später größer, spät verspätet verzögert, zweimal doppelt wiederholt erneut duplikat, \
     anwenden angewendet wendet ausführen ausgeführt, löschen gelöscht entfernen verwerfen kürzen, ersetzen überschreiben überschrieben, \
     konflikt abweichen widersprechen unterscheiden, fehlen zurückgefallen verpasst hinterher aufholen, leer no-op, \
     mitglied mitgliedschaft konfiguration, hinzufügen beitreten aufnehmen, snapshot kompaktieren kompaktierung compaction schnappschuss, \
     löschen zurücksetzen zurückgesetzt, patt stimmengleichheit unentschieden, wahl election gewählt wählen gewinnen, stimme vote abstimmen stimmt, term amtszeit wahlperiode, leader anführer, \
     timer timeout, uhr zeit drift, verlieren verloren verlust, lesen liest read lesezugriff, reparieren synchron abgleichen, stimme votedFor RequestVote, snapshot InstallSnapshot",
);

/// The paper's sections, headings and names, each beside the lesson or the word that teaches them.
#[rustfmt::skip]
pub(in crate::command) const IN_THE_PAPER: [(&str, Text); 19] = [
    ("tour/agree", Text::new("§2 replicated state machines fault tolerance", "§2 replizierte Zustandsmaschinen Fehlertoleranz")),
    ("tour/leader", Text::new("§5 §5.1 §5.2 basics leader election RequestVote candidateId voteGranted", "§5 §5.1 §5.2 Grundlagen Leader-Wahl RequestVote candidateId voteGranted")),
    ("tour/write", Text::new("§5.3 log replication AppendEntries leaderId leaderCommit", "§5.3 Log-Replikation AppendEntries leaderId leaderCommit")),
    ("tour/elections", Text::new("§5.1 §5.2 failover randomized timeouts", "§5.1 §5.2 Failover zufällige Timeouts")),
    ("tour/partition", Text::new("network partition minority", "Netzwerk-Partition Minderheit")),
    ("tour/repair", Text::new("§5.3 log inconsistencies backtracking success", "§5.3 Log-Konflikte Backtracking success")),
    ("tour/safety", Text::new("§5.4 §5.4.1 §5.4.3 election restriction safety argument", "§5.4 §5.4.1 §5.4.3 Election Restriction Wahlbeschränkung Sicherheit")),
    ("tour/figure-8", Text::new("§5.4.2 committing entries from previous terms", "§5.4.2 Einträge früherer Terms committen")),
    ("tour/disk", Text::new("§5.5 persistent state follower and candidate crashes", "§5.5 persistenter Zustand Abstürze")),
    ("tour/disturbance", Text::new("disruptive servers leadership transfer", "störende Server Übergabe der Führung")),
    ("tour/members", Text::new("§6 cluster membership changes joint consensus", "§6 Cluster-Mitgliedschaft ändern Übergang Joint Consensus")),
    ("tour/snapshots", Text::new("§7 log compaction lastIncludedIndex lastIncludedTerm", "§7 Log Compaction lastIncludedIndex lastIncludedTerm")),
    ("tour/reading", Text::new("§8 read-only operations linearizable", "§8 Lesezugriffe linearisierbar")),
    ("tour/clients", Text::new("§8 client interaction retry serial numbers idempotent", "§8 Client-Interaktion wiederholen Seriennummern idempotent")),
    ("tour/partial", Text::new("partial asymmetric partition", "teilweise asymmetrische Partition")),
    ("gallery/removed-node", Text::new("§6 disruptive removed servers", "§6 störende entfernte Server")),
    ("gallery/no-joint", Text::new("joint consensus figure 10", "Joint Consensus Abbildung 10")),
    ("gallery/no-start-entry", Text::same("no-op")),
    ("glossary/election timeout", Text::new("§5.6 timing and availability broadcastTime", "§5.6 Timing und Verfügbarkeit broadcastTime")),
];

/// The words in which people who run or build Raft speak of a topic, where its lesson has plainer ones.
#[rustfmt::skip]
pub(in crate::command) const IN_THE_TRADE: [(&str, Text); 42] = [
    ("tour/agree", Text::new("purpose redundancy high availability", "Zweck Redundanz Hochverfügbarkeit")),
    ("tour/leader", Text::new("startup bootstrap first roles states", "Start anfangs Rollen Zustände")),
    ("tour/write", Text::new("propose", "vorschlagen")),
    ("tour/elections", Text::new("failure detection", "Ausfallerkennung")),
    ("tour/repair", Text::new("divergence optimization", "Abweichung Optimierung")),
    ("tour/safety", Text::new("eligible guarantee", "wählbar Garantie")),
    ("tour/figure-8", Text::new("commit rule currentTerm", "Commit-Regel currentTerm")),
    ("tour/disk", Text::new("fsync WAL restart replay power", "fsync WAL Neustart Stromausfall")),
    ("tour/disturbance", Text::new("flaky unstable", "wackelig instabil")),
    ("tour/members", Text::new("add scale resize replace single-server", "hinzufügen füge hinzu vergrößern verkleinern austauschen")),
    ("tour/snapshots", Text::new("size trim WAL replay", "Größe kürzen WAL")),
    ("tour/reading", Text::new("query consistent stale local", "Abfrage konsistent veraltet lokal")),
    ("tour/clients", Text::new("deduplicate", "deduplizieren")),
    ("tour/partial", Text::new("one-way flapping livelock Cloudflare", "einseitig flattern Livelock Cloudflare")),
    ("gallery/half-is-enough", Text::new("odd even cluster size", "gerade ungerade Anzahl")),
    ("gallery/equal-timeouts", Text::new("randomized", "zufällig")),
    ("gallery/cut-too-much", Text::new("AppendEntries truncate", "AppendEntries kürzen")),
    ("gallery/late-confirmation", Text::same("AppendEntries matchIndex")),
    ("gallery/wiped-disk", Text::new("data loss destroyed corrupt drive rejoin identity id", "Datenverlust zerstört defekt Identität")),
    ("gallery/lease-and-drift", Text::new("synchronized time pause", "synchronisiert Zeit Pause")),
    ("gallery/double-vote", Text::same("votedFor voteGranted")),
    ("gallery/stale-candidate", Text::same("RequestVote up-to-date lastLogTerm")),
    ("gallery/longest-log", Text::same("lastLogIndex lastLogTerm up-to-date")),
    ("gallery/early-apply", Text::new("lastApplied execute before commit rollback", "lastApplied ausführen vor Commit Rollback")),
    ("gallery/kept-conflict", Text::new("truncate conflict", "kürzen Konflikt")),
    ("gallery/no-previous", Text::same("prevLogIndex prevLogTerm")),
    ("gallery/commit-unverified", Text::same("follower leaderCommit commitIndex min")),
    ("gallery/confirms-too-much", Text::same("matchIndex success")),
    ("gallery/figure-8", Text::new("commitIndex currentTerm previous term", "commitIndex currentTerm früherer Term")),
    ("gallery/late-vote", Text::same("RequestVote")),
    ("gallery/old-leader", Text::same("AppendEntries")),
    ("gallery/reply-too-early", Text::new("fsync asynchronous", "fsync asynchron")),
    ("gallery/single-server-bug", Text::new("single-server concurrent uncommitted configuration", "einzeln gleichzeitig Konfiguration")),
    ("glossary/failure model", Text::new("assumptions fail-stop unreliable network", "Annahmen unzuverlässiges Netz")),
    ("glossary/uses of raft", Text::new("purpose real-world production systems", "Zweck Praxis Systeme verwendet")),
    ("glossary/majority", Text::new("odd even number size many tolerate failures", "gerade ungerade Anzahl viele Ausfälle tolerieren laufen")),
    ("glossary/liveness", Text::new("unavailable stuck blocked quorum lost", "unverfügbar hängt blockiert Quorum verloren")),
    ("glossary/term", Text::new("logical clock epoch duration", "logische Uhr Epoche Dauer")),
    ("glossary/up-to-date", Text::new("grant vote compare recent", "Stimme vergleichen neuer")),
    ("glossary/split vote", Text::new("tie draw", "Gleichstand")),
    ("glossary/check-quorum", Text::new("resign leadership contact", "zurücktreten Kontakt")),
    ("glossary/heartbeat", Text::new("interval periodic alive", "Intervall periodisch")),
];
