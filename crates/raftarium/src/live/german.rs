//! German translations of the error messages that the page shows. Some of these messages come from the nodes
//! as English text, so each translation is found by the English text.

/// Error messages in English and German. `{}` stands for a part that can be anything, and that is translated
/// too if it is one of these messages.
const MESSAGES: &[(&str, &str)] = &[
    // Processes of nodes.
    ("node {} is already running", "Knoten {} läuft schon"),
    ("node {} is not running", "Knoten {} läuft nicht"),
    ("node {} is not paused", "Knoten {} ist nicht angehalten"),
    (
        "node {} cannot be paused on this system",
        "Knoten {} lässt sich auf diesem System nicht anhalten",
    ),
    (
        "node {} could not start: the terminal of `raftarium cluster up` shows why",
        "Knoten {} konnte nicht starten. Das Terminal von `raftarium cluster up` zeigt, warum",
    ),
    (
        "node {} was started, but does not answer",
        "Knoten {} wurde gestartet, antwortet aber nicht",
    ),
    (
        "this page only watches the cluster: start, stop and pause nodes where they run, or use the page of `raftarium cluster up`",
        "Diese Seite kann den Cluster nur beobachten. Starte, stoppe und pausiere Knoten dort, wo sie laufen, oder nimm die Seite von `raftarium cluster up`",
    ),
    (
        "this page shows an incident, not a running cluster",
        "Diese Seite zeigt einen Vorfall, keinen laufenden Cluster",
    ),
    (
        "the cluster has no node {}; its nodes are {}",
        "Der Cluster hat keinen Knoten {}, nur diese: {}",
    ),
    (
        "node {} was not started by `raftarium cluster up`",
        "Knoten {} wurde nicht von `raftarium cluster up` gestartet",
    ),
    // Connections to nodes.
    (
        "node {} runs, but does not send its tape: {}",
        "Knoten {} läuft, sendet aber seine Aufzeichnung nicht: {}",
    ),
    ("no answer in time at {}", "keine rechtzeitige Antwort von {}"),
    ("no answer in time", "keine rechtzeitige Antwort"),
    ("connection refused at {}", "{} nimmt keine Verbindung an"),
    ("connection refused", "Verbindung abgelehnt"),
    ("the connection was lost at {}", "Verbindung zu {} verloren"),
    ("the connection was lost", "Verbindung verloren"),
    ("the node answered {}", "der Knoten antwortete {}"),
    // Answers of nodes to commands.
    (
        "no leader is known: a majority of the nodes (in a new cluster, all) must run and reach each other",
        "Kein Leader ist bekannt: Eine Mehrheit der Knoten (in einem neuen Cluster: alle) muss laufen und einander erreichen",
    ),
    (
        "this node is not a member of the cluster: ask another node",
        "Dieser Knoten ist kein Mitglied des Clusters: Frag einen anderen",
    ),
    (
        "the command was not applied, because the leader changed: it can be sent again",
        "Der Befehl wurde nicht angewendet, weil der Leader gewechselt hat: Du kannst ihn erneut senden",
    ),
    (
        "the command may or may not be applied: its outcome is unknown",
        "Ob der Befehl angewendet wurde, ist nicht bekannt",
    ),
    (
        "{} requests wait for an answer, which is the limit: try again later",
        "{} Anfragen warten auf eine Antwort, mehr sind nicht erlaubt: Versuch es später noch einmal",
    ),
    (
        "the command has {} bytes, and {} is the limit",
        "Der Befehl hat {} Byte, erlaubt sind {}",
    ),
    ("the node is paused", "Der Knoten ist angehalten"),
    (
        "the node is stopping: ask another node",
        "Der Knoten hält gerade an: Frag einen anderen",
    ),
    ("the node has stopped", "Der Knoten hat angehalten"),
    (
        "type a command, such as `set x 5`",
        "Gib einen Befehl ein, etwa `set x 5`",
    ),
    (
        "unknown command '{}'. This server knows {}",
        "Den Befehl '{}' gibt es nicht. Dieser Server kennt {}",
    ),
    ("{}. Write: {}", "{}. Schreibweise: {}"),
    (
        "wrong number of arguments for '{}' command",
        "Falsche Anzahl von Argumenten für '{}'",
    ),
    ("syntax error", "Syntaxfehler"),
    (
        "value is not an integer or out of range",
        "Der Wert ist keine ganze Zahl oder zu groß",
    ),
    (
        "increment or decrement would overflow",
        "Das Ergebnis wäre zu groß oder zu klein",
    ),
    ("decrement would overflow", "Das Ergebnis wäre zu klein"),
    // Error codes for Redis clients. The translation omits them, because the text after the code has the same
    // meaning.
    ("TRYAGAIN {}", "{}"),
    ("UNKNOWN {}", "{}"),
    ("node {}: {}", "Knoten {}: {}"),
];

/// Translates an error message into German. Returns an unknown message unchanged, with a German remark.
pub(super) fn translated(message: &str) -> String {
    known(message).unwrap_or_else(|| format!("Fehlermeldung auf Englisch: {message}"))
}

fn known(message: &str) -> Option<String> {
    MESSAGES.iter().find_map(|(english, german)| {
        let mut parts = parts(message, english)?.into_iter();
        let (first, rest) = german.split_once("{}").unwrap_or((german, ""));
        let mut text = first.to_owned();
        for after in rest.split("{}") {
            if let Some(part) = parts.next() {
                text += &known(part).unwrap_or_else(|| part.to_owned());
            }
            text += after;
        }
        Some(text)
    })
}

/// Returns the parts of `message` that match each `{}` in `pattern`. `None` if the message does not match the
/// pattern.
fn parts<'a>(message: &'a str, pattern: &str) -> Option<Vec<&'a str>> {
    let mut words = pattern.split("{}");
    let mut rest = message.strip_prefix(words.next()?)?;
    let mut words = words.peekable();
    let mut parts = Vec::new();
    while let Some(word) = words.next() {
        let end = match words.peek() {
            Some(_) => rest.find(word)?,
            None => rest.strip_suffix(word)?.len(),
        };
        parts.push(&rest[..end]);
        rest = &rest[end + word.len()..];
    }
    rest.is_empty().then_some(parts)
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_node::RequestError;

    #[test]
    fn node_errors_are_translated_into_german() {
        for error in [
            RequestError::NoLeader,
            RequestError::NotAMember,
            RequestError::NotApplied,
            RequestError::Unknown,
            RequestError::Busy { waiting: 9 },
            RequestError::TooLong { bytes: 9, most: 8 },
            RequestError::Paused,
            RequestError::Stopped,
        ] {
            assert!(known(&error.to_string()).is_some(), "{error}");
        }
    }

    #[test]
    fn nested_error_messages_are_translated_into_german() {
        for (english, german) in [
            (
                "node 2: connection refused at 127.0.0.1:7002",
                "Knoten 2: 127.0.0.1:7002 nimmt keine Verbindung an",
            ),
            (
                "syntax error. Write: set KEY VALUE",
                "Syntaxfehler. Schreibweise: set KEY VALUE",
            ),
            ("all is lost", "Fehlermeldung auf Englisch: all is lost"),
        ] {
            assert_eq!(translated(english), german);
        }
    }
}
