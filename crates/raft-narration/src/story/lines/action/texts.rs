//! Texts for actions.

use crate::conditions::presets::Preset;
use crate::conditions::rule::Rule;
use crate::conditions::texts::rule_name;
use crate::format::{span, with_capital};
use crate::i18n::{Language, Text, language};
use crate::nouns::{node_name, with_nodes};
use crate::story::lines::LineContent;
use crate::story::texts::{YOU, names, was_leader};
use crate::topology::disks::is_slow;
use raft_sim::{Action, DiskSettings, MessageId, NodeId, Settings, Term, say, story};

/// Describes an action and its effect. `count` is the number of nodes, links or messages that were
/// changed, `sides` are the groups of a split network, and `leader_term` is the term in which the node was leader.
pub(super) fn action(
    action: &Action,
    count: usize,
    sides: &[Vec<NodeId>],
    leader_term: Option<Term>,
) -> (String, String) {
    let text = |says: Text, why: Text| (says.to_owned(), why.to_owned());
    match action {
        Action::Cut { .. } | Action::CutBoth { .. } | Action::Mend { .. } | Action::MendBoth { .. } => {
            let (says, why) = links(action, count);
            if sides.len() > 1 {
                (says, partition_sides(sides))
            } else {
                (says, why)
            }
        }
        Action::Partition { .. } => (
            Text::new("split the network", "hast das Netz getrennt").to_owned(),
            partition_sides(sides),
        ),
        Action::MendAll => text(
            Text::new("healed all links", "hast alle Verbindungen wiederhergestellt"),
            Text::new("No link is cut", "Keine Verbindung ist getrennt"),
        ),
        Action::AddNode => text(
            Text::new("added a node", "hast einen Knoten hinzugefügt"),
            Text::new(
                "It has no vote until the leader admits it",
                "Eine Stimme hat er erst, wenn der Leader ihn aufnimmt",
            ),
        ),
        Action::DropMessage { name } => (
            messages(count, Text::new("dropped", "verworfen")),
            in_flight_on(*name, count),
        ),
        Action::DeliverMessage { name } => (
            messages(1, Text::new("delivered", "zugestellt")),
            in_flight_on(*name, count),
        ),
        Action::DuplicateMessage { name } => (
            messages(1, Text::new("duplicated", "dupliziert")),
            in_flight_on(*name, count),
        ),
        Action::DelayMessage { name, .. } => (
            messages(1, Text::new("delayed", "verzögert")),
            in_flight_on(*name, count),
        ),
        _ => match to_node(action) {
            Some((node, says, why)) => {
                let node = node_name(node);
                let (english, german) = (says.of(Language::English), says.of(Language::German));
                let says = say!("{english} {node}", "hast {node} {german}");
                let why = match leader_term {
                    Some(term) => was_leader(term),
                    None => why.to_owned(),
                };
                (says, why)
            }
            None => generic_action(action, count),
        },
    }
}

/// Subject and predicate for an action that the user did not perform.
pub(super) fn scripted(action: &Action, count: usize) -> (String, String) {
    let links = || say!("{count} links", "{count} Verbindungen");
    match action {
        Action::Partition { .. } => (say!("The network", "Das Netz"), say!("is split", "wird getrennt")),
        Action::Cut { .. } | Action::CutBoth { .. } if count > 1 => {
            (links(), say!("are cut", "werden getrennt"))
        }
        Action::Mend { .. } | Action::MendBoth { .. } if count > 1 => {
            (links(), say!("are healed", "werden wiederhergestellt"))
        }
        Action::DropMessage { .. } if count > 1 => (
            say!("{count} messages", "{count} Nachrichten"),
            say!("are dropped", "werden verworfen"),
        ),
        _ if count > 1 => (
            say!("The conditions", "Die Bedingungen"),
            say!("change", "ändern sich"),
        ),
        _ => {
            let description = story::acted(action, language());
            let subject = with_nodes(&description.subject, Settings::NODES_MAX);
            (with_capital(&subject), description.says)
        }
    }
}

/// Returns `true` for an operator's request, whose sentence is about the node that gets it.
pub(super) const fn is_request(action: &Action) -> bool {
    matches!(
        action,
        Action::ChangeMembers { .. }
            | Action::ChangeMembersChecked { .. }
            | Action::Transfer { .. }
            | Action::TakeSnapshot { .. }
            | Action::Compact { .. }
            | Action::ForgetLeader { .. }
    )
}

/// Describes an action for which [`action`] has no text of its own. The details use the same words as the list
/// of all events, or tell how many nodes or links got new settings.
fn generic_action(action: &Action, count: usize) -> (String, String) {
    let why = match action {
        Action::StallDisk { .. } if count > 1 => say!("{count} disks stall", "{count} Platten hängen"),
        Action::UnstallDisk { .. } if count > 1 => {
            say!("{count} disks work again", "{count} Platten arbeiten wieder")
        }
        Action::SetDisk { settings, .. } if count > 1 => {
            let flush = span(settings.flush);
            say!(
                "{count} disks take {flush} for each write",
                "{count} Platten brauchen {flush} je Schreibvorgang"
            )
        }
        Action::SetLink { .. } if count > 1 => say!(
            "{count} links get new settings",
            "{count} Verbindungen bekommen neue Einstellungen"
        ),
        Action::SetTiming { .. } if count > 1 => say!(
            "{count} nodes get new timeouts",
            "{count} Knoten bekommen neue Timeouts"
        ),
        _ => with_capital(&story::acted(action, language()).title()),
    };
    let says = match action {
        Action::TimeOut { node } => {
            let node = node_name(*node);
            let says = say!(
                "made {node}'s election timer run out",
                "hast den Wahl-Timer von {node} ablaufen lassen"
            );
            return (says, String::new());
        }
        Action::EditRule { .. } => say!("changed a rule", "hast eine Regel geändert"),
        _ => Text::new("changed the conditions", "hast die Bedingungen geändert").to_owned(),
    };
    (says, why)
}

/// Describes what the user has done to `count` disks. `usual` is the disk with which the run has begun.
pub(super) fn disks(action: &Action, count: usize, usual: DiskSettings) -> Option<(String, String)> {
    let which = |node: &NodeId| match (count, node_name(*node)) {
        (1, node) => say!("{node}'s disk", "die Platte von {node}"),
        _ => say!("{count} disks", "{count} Platten"),
    };
    Some(match action {
        Action::SetDisk { node, settings } => {
            let which = which(node);
            let flush = span(settings.flush);
            let says = match is_slow(*settings, usual) {
                true => say!("slowed {which}", "hast {which} gebremst"),
                false if *settings == usual => say!("repaired {which}", "hast {which} repariert"),
                false => say!("changed {which}", "hast {which} verstellt"),
            };
            (says, say!("Saving takes {flush}", "Speichern dauert {flush}"))
        }
        Action::StallDisk { node } => {
            let which = which(node);
            (
                say!("stalled {which}", "hast {which} hängen lassen"),
                say!("Nothing more is saved there", "Dort wird nichts mehr gespeichert"),
            )
        }
        Action::UnstallDisk { node } => {
            let which = which(node);
            (
                say!(
                    "got {which} working again",
                    "hast {which} wieder in Gang gebracht"
                ),
                say!(
                    "What was waiting is saved now",
                    "Was gewartet hat, wird jetzt gespeichert"
                ),
            )
        }
        _ => return None,
    })
}

/// Describes actions that switch pre-vote or check-quorum on several nodes.
pub(super) fn rules<'a>(actions: impl Iterator<Item = &'a Action>) -> LineContent {
    let mut switched: Vec<(Rule, bool)> = Vec::new();
    for (rule, on) in actions.filter_map(Rule::switched_by) {
        switched.retain(|(other, _)| *other != rule);
        switched.push((rule, on));
    }
    let mut content = LineContent::default();
    for (rule, on) in switched {
        let (name, state) = (
            rule_name(rule),
            if on { say!("on", "an") } else { say!("off", "aus") },
        );
        let effect = match (rule, on) {
            (Rule::PreVote, true) => say!(
                "Nodes ask before they start an election",
                "Knoten fragen, bevor sie eine Wahl starten"
            ),
            (Rule::PreVote, false) => say!(
                "Nodes start an election without asking",
                "Knoten starten eine Wahl, ohne zu fragen"
            ),
            (_, true) => say!(
                "A leader without a majority steps down",
                "Ein Leader ohne Mehrheit tritt zurück"
            ),
            (_, false) if content.subject.is_empty() => say!(
                "Nodes vote even while they hear a leader. A leader without a majority stays",
                "Knoten stimmen ab, auch wenn sie einen Leader hören. Ein Leader ohne Mehrheit bleibt"
            ),
            (_, false) => say!(
                "A leader without a majority stays",
                "Ein Leader ohne Mehrheit bleibt"
            ),
        };
        if content.subject.is_empty() {
            content.subject = with_capital(&name);
            (content.says, content.why) = (say!("is now {state}", "ist jetzt {state}"), effect);
        } else {
            content.says += &say!(", and {name} {state}", " und {name} {state}");
            content.why += &format!(". {effect}");
        }
    }
    content
}

pub(super) const SKIPS_PRE_VOTE: Text = Text::new(
    "This once, it skips the pre-vote, as in the paper",
    "Diesmal lässt er die Vorabstimmung aus, wie im Paper",
);

pub(super) fn restarts<'a>(actions: impl Iterator<Item = &'a Action>, is_by_user: bool) -> LineContent {
    let nodes: Vec<_> = actions.filter_map(to_node).map(|(node, ..)| node).collect();
    let who = names(&nodes);
    let (subject, says) = match is_by_user {
        true => (YOU.into(), say!("restarted {who}", "hast {who} neu gestartet")),
        false => (who, say!("restart", "starten neu")),
    };
    LineContent {
        subject,
        says,
        why: say!(
            "They start with what is on their disks",
            "Sie starten mit dem Stand auf ihren Platten"
        ),
        ..LineContent::default()
    }
}

/// Goes on with the sentence about a heal.
pub(super) fn with_restarts(nodes: &[NodeId], is_by_user: bool) -> String {
    let who = names(nodes);
    match nodes {
        [] => String::new(),
        _ if is_by_user => say!(" and restarted {who}", " und {who} neu gestartet"),
        [_] => say!(", and {who} is back", ", und {who} ist zurück"),
        _ => say!(", and {who} are back", ", und {who} sind zurück"),
    }
}

pub(super) fn preset(preset: &Preset, link: raft_sim::LinkSettings) -> (String, String) {
    let name = preset.name;
    let latency = span(link.latency);
    let why = match link.loss_per_million / 10_000 {
        0 => say!(
            "A message takes about {latency}",
            "Eine Nachricht braucht etwa {latency}"
        ),
        lost => say!(
            "A message takes about {latency}, and the links lose {lost} in 100",
            "Eine Nachricht braucht etwa {latency}, und die Verbindungen verlieren {lost} von 100"
        ),
    };
    (
        say!("set the network to {name}", "hast das Netz auf {name} gestellt"),
        why,
    )
}

/// Names the kinds of conditions that changed together.
pub(super) fn conditions<'a>(actions: impl Iterator<Item = &'a Action>) -> String {
    let mut kinds = Vec::new();
    for action in actions {
        let kind = match action {
            Action::SetDisk { .. } => say!("disks", "Platten"),
            Action::SetTiming { .. } => say!("timeouts", "Timeouts"),
            Action::SetClock { .. } => say!("clocks", "Uhren"),
            _ => say!("links", "Verbindungen"),
        };
        if !kinds.contains(&kind) {
            kinds.push(kind);
        }
    }
    let kinds = with_capital(&story::and(language(), &kinds));
    say!("{kinds} get new settings", "{kinds} bekommen neue Einstellungen")
}

const fn to_node(action: &Action) -> Option<(NodeId, Text, Text)> {
    let (node, says, why) = match action {
        Action::Stop { node } | Action::TearWrite { node } => (
            *node,
            Text::new("stopped", "gestoppt"),
            Text::new(
                "It keeps only what is on its disk",
                "Er behält nur, was auf seiner Platte ist",
            ),
        ),
        Action::WipeDisk { node } => (
            *node,
            Text::new("wiped the disk of", "mit leerer Platte neu gestartet"),
            Text::new(
                "It forgets its vote and the entries it confirmed, so committed entries can be lost",
                "Er vergisst seine Stimme und die Einträge, die er bestätigt hat: Committete Einträge können verloren gehen",
            ),
        ),
        Action::ShutDown { node } => (
            *node,
            Text::new("shut down", "heruntergefahren"),
            Text::new(
                "It first writes everything to its disk",
                "Er schreibt zuerst alles auf seine Platte",
            ),
        ),
        Action::Restart { node } => (
            *node,
            Text::new("restarted", "neu gestartet"),
            Text::new(
                "It starts with what is on its disk",
                "Er startet mit dem Stand auf seiner Platte",
            ),
        ),
        Action::Pause { node } => (
            *node,
            Text::new("paused", "angehalten"),
            Text::new(
                "It forgets nothing, and its messages wait",
                "Er vergisst nichts, und seine Nachrichten warten",
            ),
        ),
        Action::Resume { node } => (
            *node,
            Text::new("resumed", "weiterlaufen lassen"),
            Text::new(
                "It handles the messages that were waiting",
                "Er verarbeitet, was gewartet hat",
            ),
        ),
        Action::Suspend { node } => (
            *node,
            Text::new("suspended", "aussetzen lassen"),
            Text::new("It ignores all messages", "Er ignoriert alle Nachrichten"),
        ),
        Action::Unsuspend { node } => (
            *node,
            Text::new("reactivated", "wieder aktiviert"),
            Text::new("It takes part again", "Er nimmt wieder teil"),
        ),
        _ => return None,
    };
    Some((node, says, why))
}

fn links(action: &Action, count: usize) -> (String, String) {
    let cuts = matches!(action, Action::Cut { .. } | Action::CutBoth { .. });
    let done = if cuts {
        Text::new("cut", "getrennt")
    } else {
        Text::new("healed", "wiederhergestellt")
    };
    let (english, german) = (done.of(Language::English), done.of(Language::German));
    if count > 1 {
        return (
            say!("{english} {count} links", "hast {count} Verbindungen {german}"),
            if cuts {
                say!(
                    "Messages on them are lost",
                    "Nachrichten auf ihnen gehen verloren"
                )
            } else {
                say!("They carry messages again", "Sie übertragen wieder Nachrichten")
            },
        );
    }
    match action {
        Action::CutBoth { a, b } | Action::MendBoth { a, b } => {
            let (a, b) = (node_name(*a), node_name(*b));
            let why = if cuts {
                say!(
                    "{a} and {b} cannot reach each other",
                    "{a} und {b} erreichen einander nicht"
                )
            } else {
                say!("It carries messages again", "Sie überträgt wieder Nachrichten")
            };
            (
                say!(
                    "{english} the link between {a} and {b}",
                    "hast die Verbindung zwischen {a} und {b} {german}"
                ),
                why,
            )
        }
        Action::Cut { from, to } | Action::Mend { from, to } => {
            let (from, to) = (node_name(*from), node_name(*to));
            let why = if cuts {
                say!("{from} cannot reach {to}", "{from} erreicht {to} nicht")
            } else {
                say!("It carries messages again", "Sie überträgt wieder Nachrichten")
            };
            (
                say!(
                    "{english} the link from {from} to {to}",
                    "hast die Verbindung von {from} nach {to} {german}"
                ),
                why,
            )
        }
        _ => Default::default(),
    }
}

fn messages(count: usize, done: Text) -> String {
    let (english, german) = (done.of(Language::English), done.of(Language::German));
    if count == 1 {
        say!("{english} a message", "hast eine Nachricht {german}")
    } else {
        say!("{english} {count} messages", "hast {count} Nachrichten {german}")
    }
}

/// Names the link on which a message was in flight. Returns an empty text for several messages, because they
/// can be on different links.
fn in_flight_on(name: MessageId, count: usize) -> String {
    if count > 1 {
        return String::new();
    }
    match [name.from, name.to].map(|end| end.node().map(node_name)) {
        [Some(from), Some(to)] => say!(
            "It was in flight from {from} to {to}",
            "Sie war von {from} zu {to} unterwegs"
        ),
        [Some(from), None] => say!(
            "It was in flight from {from} to the client",
            "Sie war von {from} zum Client unterwegs"
        ),
        [None, Some(to)] => say!(
            "It was in flight from the client to {to}",
            "Sie war vom Client zu {to} unterwegs"
        ),
        [None, None] => String::new(),
    }
}

fn partition_sides(sides: &[Vec<NodeId>]) -> String {
    let sides: Vec<_> = sides.iter().map(|side| names(side)).collect();
    match &sides[..] {
        [one, other] => say!(
            "{one} on one side; {other} on the other",
            "{one} auf der einen Seite; {other} auf der anderen"
        ),
        sides => {
            let sides = sides.join(" | ");
            say!("The groups are {sides}", "Die Gruppen sind {sides}")
        }
    }
}
