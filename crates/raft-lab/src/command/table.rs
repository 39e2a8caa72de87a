//! Command table: one row says what a command is called, what it needs and what it does. A new command needs
//! a row here and a variant in `command/mod.rs`; only one with the effect `Page` also needs an arm in
//! `app/commands.rs`. Buttons, menus, shortcuts and the help follow from the table.

use crate::actions::member::{change_member, change_members, hand_over};
use crate::actions::{client, cluster, control, replay, variant};
use crate::command::effect::Effect::{Change, MessageAction, NodeAction, OnNode, Page, View};
use crate::command::presets::{self, PRESET};
use crate::command::real::Requirement;
use crate::command::row::entry;
use crate::command::{Command, Entry, Facts, Group, disabled, member};
use crate::scenes::Scene;
use crate::{Lab, texts};
use raft_lessons::Kind;
use raft_narration::conditions::rule::Rule;
use raft_narration::conditions::variant::Variant;
use raft_narration::i18n::Text;
use raft_narration::topology::membership::Membership;
use raft_sim::{Action, Direction, Instant, JumpTo, Micros, Running};

/// A scene is available only if all these kinds are allowed.
const SCENE_KINDS: &[Kind] = &[
    Kind::Cut,
    Kind::Stop,
    Kind::Pause,
    Kind::TimeOut,
    Kind::Submit,
    Kind::Settings,
];

fn zoom_by(lab: &mut Lab, times: f64) {
    lab.change(|parts, _| {
        parts
            .playback
            .zoom_by(times, parts.history.now(), parts.history.end());
    });
}

/// All commands by group, in the order of the help.
pub const TABLE: &[Entry] = &presets::expand::<{ ROWS.len() + presets::MORE_ROWS }>(ROWS);

#[rustfmt::skip]
const ROWS: &[Entry] = &[
    // ---- time ----
    entry(Command::Play, Group::Time, "play", &[" "],
        || (Text::new("Play", "Abspielen"),
            Text::new("Play or pause.", "Spielt ab oder hält an.")),
        View(|lab| lab.play(!lab.playing()))),
    entry(Command::Step, Group::Time, "step", &["ArrowRight"],
        || (Text::new("Step", "Schritt"),
            Text::new("Show what the next node gets, checks, changes and sends.", "Zeigt, was der nächste Knoten erhält, prüft, ändert und sendet.")),
        View(|lab| lab.take_step(Direction::Forth))),
    entry(Command::StepBack, Group::Time, "step-back", &["ArrowLeft"],
        || (Text::new("Step back", "Schritt zurück"),
            Text::new("Go back one step.", "Geht einen Schritt zurück.")),
        View(|lab| lab.take_step(Direction::Back)))
        .when(|facts| !facts.at_start),
    entry(Command::Start, Group::Time, "start", &["Home"],
        || (Text::new("To the start", "Zum Anfang"),
            Text::new("Go to the start of the run.", "Geht zum Anfang des Laufs.")),
        View(|lab| lab.seek(Instant::ZERO)))
        .when(|facts| !facts.at_start),
    entry(Command::Live, Group::Time, "live", &["End"],
        || (Text::new("To the end", "Zum Ende"),
            Text::new("Go to the end of the run.", "Geht zum Ende des Laufs.")),
        View(|lab| if lab.modes().real.is_live() { lab.go_live(); } else { lab.seek(lab.end()); }))
        .when(|facts| !facts.at_end),
    entry(Command::GoLive, Group::Time, "go-live", &[],
        || (Text::same("Live"),
            Text::new("Go to the end and keep playing.", "Geht ans Ende und spielt dort weiter.")),
        View(Lab::go_live))
        .when(|facts| !(facts.at_end && facts.playing)),
    entry(Command::Jump(JumpTo::Message, Direction::Back), Group::Time, "message-back", &[","],
        || (Text::new("Previous message", "Vorige Nachricht"),
            Text::new("Go back to the previous message that arrived.", "Geht zur vorigen Nachricht zurück, die angekommen ist.")),
        View(|lab| lab.jump(JumpTo::Message, Direction::Back)))
        .when(|facts| !facts.at_start),
    entry(Command::Jump(JumpTo::Message, Direction::Forth), Group::Time, "message-forth", &["."],
        || (Text::new("Next message", "Nächste Nachricht"),
            Text::new("Go to the next message that arrives.", "Geht zur nächsten Nachricht, die ankommt.")),
        View(|lab| lab.jump(JumpTo::Message, Direction::Forth))),
    entry(Command::Jump(JumpTo::Election, Direction::Back), Group::Time, "election-back", &["["],
        || (Text::new("Previous election", "Vorige Wahl"),
            Text::new("Go back to the previous event that started or decided an election.", "Geht zum vorigen Ereignis zurück, das eine Wahl begonnen oder entschieden hat.")),
        View(|lab| lab.jump(JumpTo::Election, Direction::Back)))
        .when(|facts| !facts.at_start),
    entry(Command::Jump(JumpTo::Election, Direction::Forth), Group::Time, "election-forth", &["]"],
        || (Text::new("Next election", "Nächste Wahl"),
            Text::new("Go to the next event that starts or decides an election.", "Geht zum nächsten Ereignis, das eine Wahl beginnt oder entscheidet.")),
        View(|lab| lab.jump(JumpTo::Election, Direction::Forth))),
    entry(Command::Jump(JumpTo::Commit, Direction::Back), Group::Time, "commit-back", &["<"],
        || (Text::new("Previous commit", "Voriger Commit"),
            Text::new("Go back to the previous commit of a leader.", "Geht zum vorigen Commit eines Leaders zurück.")),
        View(|lab| lab.jump(JumpTo::Commit, Direction::Back)))
        .when(|facts| !facts.at_start),
    entry(Command::Jump(JumpTo::Commit, Direction::Forth), Group::Time, "commit-forth", &[">"],
        || (Text::new("Next commit", "Nächster Commit"),
            Text::new("Go to the next commit of a leader.", "Geht zum nächsten Commit eines Leaders.")),
        View(|lab| lab.jump(JumpTo::Commit, Direction::Forth))),
    entry(Command::Jump(JumpTo::Action, Direction::Back), Group::Time, "action-back", &["{"],
        || (Text::new("Previous action", "Vorige Aktion"),
            Text::new("Go back to your previous action.", "Geht zu deiner vorigen Aktion zurück.")),
        View(|lab| lab.jump(JumpTo::Action, Direction::Back)))
        .when(|facts| !facts.at_start),
    entry(Command::Jump(JumpTo::Action, Direction::Forth), Group::Time, "action-forth", &["}"],
        || (Text::new("Next action", "Nächste Aktion"),
            Text::new("Go to your next action.", "Geht zu deiner nächsten Aktion.")),
        View(|lab| lab.jump(JumpTo::Action, Direction::Forth))),
    entry(Command::Jump(JumpTo::Broken, Direction::Back), Group::Time, "broken-back", &[],
        || (Text::new("Previous broken invariant", "Vorige verletzte Invariante"),
            Text::new("Go back to the previous event that broke an invariant.", "Geht zum vorigen Ereignis zurück, das eine Invariante verletzt hat.")),
        View(|lab| lab.jump(JumpTo::Broken, Direction::Back)))
        .when(|facts| !facts.at_start),
    entry(Command::Jump(JumpTo::Broken, Direction::Forth), Group::Time, "broken-forth", &[],
        || (Text::new("Next broken invariant", "Nächste verletzte Invariante"),
            Text::new("Go to the next event that breaks an invariant.", "Geht zum nächsten Ereignis, das eine Invariante verletzt.")),
        View(|lab| lab.jump(JumpTo::Broken, Direction::Forth))),
    entry(Command::Why, Group::Time, "ask-why", &["!"],
        || (Text::new("Why?", "Warum?"),
            Text::new("Explain the selection, or the latest event if nothing is selected.", "Erklärt die Auswahl oder das letzte Ereignis, wenn nichts gewählt ist.")),
        Page).on_full_page(),
    entry(Command::WhyStep(Direction::Back), Group::Time, "step-before", &["ArrowUp"],
        || (Text::new("Previous step of an explanation", "Voriger Schritt der Erklärung"),
            Text::new("Go to the previous event of the explanation.", "Geht zum vorigen Ereignis der Erklärung.")),
        Page)
        .when(|facts| facts.step_before),
    entry(Command::WhyStep(Direction::Forth), Group::Time, "step-after", &["ArrowDown"],
        || (Text::new("Next step of an explanation", "Nächster Schritt der Erklärung"),
            Text::new("Go to the next event of the explanation.", "Geht zum nächsten Ereignis der Erklärung.")),
        Page)
        .when(|facts| facts.step_after),
    entry(Command::GoToStop(Direction::Forth), Group::Time, "next-stop", &["PageDown"],
        || (Text::new("Next stop", "Nächster Halt"),
            Text::new("Go to the next action, election, commit or broken invariant. In the opening, go to the next sentence.", "Geht zur nächsten Aktion oder Wahl, zum nächsten Commit oder zur nächsten verletzten Invariante, in der Einführung zum nächsten Satz.")),
        View(|lab| lab.go_to_stop(Direction::Forth)))
        .when(|facts| facts.slides || !facts.in_lesson),
    entry(Command::GoToStop(Direction::Back), Group::Time, "previous-stop", &["PageUp"],
        || (Text::new("Previous stop", "Voriger Halt"),
            Text::new("Go back to the previous stop.", "Geht zum vorigen Halt zurück.")),
        View(|lab| lab.go_to_stop(Direction::Back)))
        .when(|facts| facts.slides || !facts.in_lesson),
    entry(Command::ZoomIn, Group::Time, "zoom-in", &[")"],
        || (Text::new("Zoom in", "Vergrößern"),
            Text::new("Show a shorter part of the run on the timeline. The mouse wheel zooms at the pointer.", "Zeigt einen kürzeren Teil des Laufs auf der Zeitleiste. Das Mausrad zoomt dort, wo der Zeiger steht.")),
        View(|lab| zoom_by(lab, 0.5))),
    entry(Command::ZoomOut, Group::Time, "zoom-out", &["("],
        || (Text::new("Zoom out", "Verkleinern"),
            Text::new("Show a longer part of the run on the timeline.", "Zeigt einen längeren Teil des Laufs auf der Zeitleiste.")),
        View(|lab| zoom_by(lab, 2.0)))
        .when(|facts| facts.zoomed),
    entry(Command::WholeRun, Group::Time, "whole-run", &[],
        || (Text::new("Whole run", "Ganzer Lauf"),
            Text::new("Show the whole run on the timeline.", "Zeigt den ganzen Lauf auf der Zeitleiste.")),
        View(|lab| lab.change(|parts, _| parts.playback.zoom_out())))
        .when(|facts| facts.zoomed),
    entry(Command::Slower, Group::Time, "slower", &["-"],
        || (Text::new("Slower", "Langsamer"),
            Text::new("Slow time down.", "Verlangsamt die Zeit.")),
        Page)
        .when(|facts| !facts.slowest),
    entry(Command::Faster, Group::Time, "faster", &["+", "="],
        || (Text::new("Faster", "Schneller"),
            Text::new("Speed time up.", "Beschleunigt die Zeit.")),
        Page)
        .when(|facts| !facts.fastest),
    // ---- the selected node ----
    entry(Command::Stop, Group::Node, "stop", &["s"],
        || (Text::new("Stop", "Stoppen"),
            Text::new("Stop the selected node. It loses everything that is not on its disk.", "Stoppt den gewählten Knoten. Er verliert alles, was nicht auf seiner Platte ist.")),
        NodeAction(|node| Action::Stop { node })).acts(&[Kind::Stop])
        .when(|facts| matches!(facts.node, Some(Running::Running | Running::Paused)))
        .otherwise(disabled::not_running),
    entry(Command::Restart, Group::Node, "restart", &["s"],
        || (Text::new("Restart", "Neu starten"),
            Text::new("Restart the selected node with the data on its disk.", "Startet den gewählten Knoten neu, mit den Daten auf seiner Platte.")),
        NodeAction(|node| Action::Restart { node })).acts(&[Kind::Stop])
        .when(|facts| matches!(facts.node, Some(Running::Stopped)))
        .otherwise(disabled::not_stopped),
    entry(Command::PauseNode, Group::Node, "pause-node", &["p"],
        || (Text::new("Pause", "Anhalten"),
            Text::new("Pause the selected node. It forgets nothing.", "Hält den gewählten Knoten an. Er vergisst dabei nichts.")),
        NodeAction(|node| Action::Pause { node })).acts(&[Kind::Pause])
        .when(|facts| matches!(facts.node, Some(Running::Running)))
        .otherwise(disabled::not_running),
    entry(Command::ResumeNode, Group::Node, "resume-node", &["p"],
        || (Text::new("Resume", "Fortsetzen"),
            Text::new("Resume the selected node.", "Lässt den gewählten Knoten weiterlaufen.")),
        NodeAction(|node| Action::Resume { node })).acts(&[Kind::Pause])
        .when(|facts| matches!(facts.node, Some(Running::Paused)))
        .otherwise(|facts| disabled::not_running_or(facts, texts::RUNS_ALREADY)),
    entry(Command::SlowDisk, Group::Node, "slow-disk", &[],
        || (Text::new("Slow its disk", "Platte bremsen"),
            Text::new("Make the disk of the selected node take 200 ms for each write. Its details have other values.", "Lässt die Platte des gewählten Knotens 200 ms je Schreibvorgang brauchen. Andere Werte gibt es in seinen Details.")),
        OnNode(cluster::slow_disk)).acts(&[Kind::Settings]).not_in_challenges().needs(Requirement::Simulation)
        .when(|facts| matches!(facts.node, Some(Running::Running)) && !facts.has_faulty_disk && !facts.in_lesson)
        .otherwise(|facts| disabled::not_running_or(facts, super::texts::DISK_IS_FAULTY).filter(|_| !facts.in_lesson)),
    entry(Command::RepairDisk, Group::Node, "repair-disk", &[],
        || (Text::new("Repair its disk", "Platte reparieren"),
            Text::new("Let the slow or stalled disk of the selected node work as usual.", "Lässt die langsame oder hängende Platte des gewählten Knotens wieder normal arbeiten.")),
        OnNode(cluster::repair_disk)).acts(&[Kind::Settings]).not_in_challenges().needs(Requirement::Simulation)
        .when(|facts| facts.has_faulty_disk && !facts.in_lesson)
        .otherwise(|facts| (!facts.in_lesson).then(|| if facts.node.is_some() { super::texts::DISK_WORKS } else { texts::SELECT_A_NODE }.into())),
    entry(Command::TimeOut, Group::Node, "time-out", &["t"],
        || (Text::new("Start an election", "Wahl starten"),
            Text::new("Make the election timer of the selected node run out.", "Lässt den Wahl-Timer des gewählten Knotens ablaufen.")),
        OnNode(cluster::start_election)).acts(&[Kind::TimeOut])
        .when(|facts| matches!(facts.node, Some(Running::Running)) && !facts.leads)
        .otherwise(|facts| disabled::not_running_or(facts, texts::LEADS_ALREADY)),
    entry(Command::MakeLeader, Group::Node, "make-leader", &[],
        || (Text::new("Make leader", "Zum Leader machen"),
            Text::new("Ask the leader to transfer leadership to the selected node.", "Bittet den Leader, die Führung an den gewählten Knoten zu übergeben.")),
        OnNode(hand_over)).acts(&[Kind::Members])
        .when(member::can_take_over)
        .otherwise(disabled::transfer),
    entry(Command::AddLearner, Group::Node, "add-learner", &[],
        || (Text::new("Add as learner", "Als Lernenden aufnehmen"),
            Text::new("Replicate the log to the selected node without giving it a vote.", "Repliziert das Log auf den gewählten Knoten, ohne ihm eine Stimme zu geben.")),
        OnNode(|lab, node| change_member(lab, node, Membership::Learner))).acts(&[Kind::Members])
        .when(|facts| facts.member.outside() && facts.member.can_change())
        .otherwise(disabled::member_change),
    entry(Command::Promote, Group::Node, "promote", &[],
        || (Text::new("Promote", "Hochstufen"),
            Text::new("Give the selected learner a vote.", "Gibt dem gewählten Lernenden eine Stimme.")),
        OnNode(|lab, node| change_member(lab, node, Membership::Voter))).acts(&[Kind::Members])
        .when(|facts| facts.member.learner() && facts.member.can_change())
        .otherwise(disabled::member_change),
    entry(Command::Demote, Group::Node, "demote", &[],
        || (Text::new("Demote", "Herabstufen"),
            Text::new("Turn the selected voter into a learner.", "Macht den gewählten Stimmberechtigten zum Lernenden.")),
        OnNode(|lab, node| change_member(lab, node, Membership::Learner))).acts(&[Kind::Members])
        .when(|facts| facts.member.voter() && facts.member.can_change())
        .otherwise(disabled::member_change),
    entry(Command::Remove, Group::Node, "remove", &[],
        || (Text::new("Remove", "Entfernen"),
            Text::new("Remove the selected node from the cluster.", "Entfernt den gewählten Knoten aus dem Cluster.")),
        OnNode(|lab, node| change_member(lab, node, Membership::Outside))).acts(&[Kind::Members])
        .when(|facts| (facts.member.voter() || facts.member.learner()) && facts.member.can_change())
        .otherwise(disabled::member_change),
    entry(Command::TakeSnapshot, Group::Node, "take-snapshot", &[],
        || (Text::new("Take a snapshot", "Snapshot anlegen"),
            Text::new("Save the applied state of the selected node as a snapshot.", "Sichert als Snapshot, was der gewählte Knoten angewendet hat.")),
        NodeAction(|node| Action::TakeSnapshot { node })).acts(&[Kind::Snapshot])
        .when(|facts| matches!(facts.node, Some(Running::Running)) && facts.member.snapshot_is_old)
        .otherwise(|facts| disabled::not_running_or(facts, texts::SNAPSHOT_HAS_ALL)),
    entry(Command::Compact, Group::Node, "compact", &[],
        || (Text::new("Compact the log", "Log kürzen"),
            Text::new("Delete the log entries that the selected node's snapshot replaces.", "Löscht die Log-Einträge, die der Snapshot des gewählten Knotens ersetzt.")),
        NodeAction(|node| Action::Compact { node })).acts(&[Kind::Snapshot])
        .when(|facts| matches!(facts.node, Some(Running::Running)) && facts.member.log_is_long)
        .otherwise(|facts| disabled::not_running_or(facts, texts::NOTHING_TO_COMPACT)),
    entry(Command::Suspend, Group::Node, "suspend", &[],
        || (Text::new("Suspend", "Aussetzen"),
            Text::new("Make the selected node ignore messages and timers.", "Lässt den gewählten Knoten Nachrichten und Timer ignorieren.")),
        NodeAction(|node| Action::Suspend { node })).acts(&[Kind::Pause])
        .when(|facts| matches!(facts.node, Some(Running::Running)) && !facts.member.suspended)
        .otherwise(disabled::not_running),
    entry(Command::Unsuspend, Group::Node, "unsuspend", &[],
        || (Text::new("Take part again", "Wieder teilnehmen"),
            Text::new("Let the selected node handle messages and timers again.", "Lässt den gewählten Knoten wieder auf Nachrichten und Timer reagieren.")),
        NodeAction(|node| Action::Unsuspend { node })).acts(&[Kind::Pause])
        .when(|facts| matches!(facts.node, Some(Running::Running)) && facts.member.suspended)
        .otherwise(disabled::not_running),
    entry(Command::ForgetLeader, Group::Node, "forget-leader", &[],
        || (Text::new("Forget the leader", "Leader vergessen"),
            Text::new("Make the selected node forget its leader, so that it can vote for another node.", "Lässt den gewählten Knoten seinen Leader vergessen, damit er für einen anderen stimmen kann.")),
        NodeAction(|node| Action::ForgetLeader { node })).acts(&[Kind::TimeOut])
        .when(|facts| matches!(facts.node, Some(Running::Running)) && facts.member.follows)
        .otherwise(|facts| disabled::not_running_or(facts, texts::KNOWS_NO_LEADER)),
    entry(Command::ShutDown, Group::Node, "shut-down", &[],
        || (Text::new("Shut down", "Herunterfahren"),
            Text::new("Write everything to the disk of the selected node, then stop it.", "Schreibt alles auf die Platte des gewählten Knotens und stoppt ihn dann.")),
        NodeAction(|node| Action::ShutDown { node })).acts(&[Kind::Stop])
        .when(|facts| matches!(facts.node, Some(Running::Running)))
        .otherwise(disabled::not_running),
    // ---- the selected message ----
    entry(Command::NextMessage, Group::Message, "next-message", &["j"],
        || (Text::new("Select next message", "Nächste Nachricht wählen"),
            Text::new("Select the message that arrives next.", "Wählt die Nachricht, die als Nächstes ankommt.")),
        Page)
        .when(|facts| facts.in_flight),
    entry(Command::PreviousMessage, Group::Message, "previous-message", &["k"],
        || (Text::new("Select previous message", "Vorige Nachricht wählen"),
            Text::new("Select the message that arrives before the selected one.", "Wählt die Nachricht, die vor der gewählten ankommt.")),
        Page)
        .when(|facts| facts.in_flight),
    entry(Command::DeliverMessage, Group::Message, "deliver-message", &["g"],
        || (Text::new("Deliver now", "Jetzt zustellen"),
            Text::new("Deliver the selected message now.", "Stellt die gewählte Nachricht jetzt zu.")),
        MessageAction(|name| Action::DeliverMessage { name })).acts(&[Kind::Message])
        .when(|facts| facts.message)
        .otherwise(|_| Some(texts::SELECT_A_MESSAGE.into())),
    entry(Command::DropMessage, Group::Message, "drop-message", &["x"],
        || (Text::new("Drop", "Verwerfen"),
            Text::new("Drop the selected message: it never arrives.", "Verwirft die gewählte Nachricht: Sie kommt nie an.")),
        MessageAction(|name| Action::DropMessage { name })).acts(&[Kind::Message])
        .when(|facts| facts.message)
        .otherwise(|_| Some(texts::SELECT_A_MESSAGE.into())),
    entry(Command::DelayMessage, Group::Message, "delay-message", &["h"],
        || (Text::new("Delay 20 ms", "20 ms später"),
            Text::new("Delay the selected message by 20 ms.", "Verzögert die gewählte Nachricht um 20 ms.")),
        MessageAction(|name| Action::DelayMessage { name, by: Micros::from_millis(20) }))
        .acts(&[Kind::Message])
        .when(|facts| facts.message)
        .otherwise(|_| Some(texts::SELECT_A_MESSAGE.into())),
    entry(Command::DelayMessageMore, Group::Message, "delay-message-more", &[],
        || (Text::new("Delay 100 ms", "100 ms später"),
            Text::new("Delay the selected message by 100 ms.", "Verzögert die gewählte Nachricht um 100 ms.")),
        MessageAction(|name| Action::DelayMessage { name, by: Micros::from_millis(100) }))
        .acts(&[Kind::Message])
        .when(|facts| facts.message)
        .otherwise(|_| Some(texts::SELECT_A_MESSAGE.into())),
    entry(Command::DuplicateMessage, Group::Message, "duplicate-message", &["u"],
        || (Text::new("Duplicate", "Duplizieren"),
            Text::new("Deliver the selected message twice.", "Stellt die gewählte Nachricht zweimal zu.")),
        MessageAction(|name| Action::DuplicateMessage { name })).acts(&[Kind::Message])
        .when(|facts| facts.message)
        .otherwise(|_| Some(texts::SELECT_A_MESSAGE.into())),
    // ---- the cluster ----
    entry(Command::WipeDisk, Group::Node, "wipe-disk", &[],
        || (Text::new("Wipe disk", "Platte löschen"),
            Text::new("Restart the selected node with an empty disk. This can lose committed entries.", "Startet den gewählten Knoten mit leerer Platte neu. Dabei können committete Einträge verloren gehen.")),
        NodeAction(|node| Action::WipeDisk { node })).acts(&[Kind::Stop]).not_in_challenges()
        .when(|facts| facts.node.is_some())
        .otherwise(disabled::not_running),
    entry(Command::StopLeader, Group::Cluster, "stop-leader", &[],
        || (Text::new("Stop the leader", "Leader stoppen"),
            Text::new("Stop the node that leads this cluster.", "Stoppt den Leader dieses Clusters.")),
        Change(cluster::stop_leader)).acts(&[Kind::Stop])
        .when(|facts| facts.member.has_leader)
        .otherwise(Facts::change_refusal),
    entry(Command::SplitNetwork, Group::Cluster, "split-network", &[],
        || (Text::new("Split the network", "Netz trennen"),
            Text::new("Leave the leader without a majority. For other sides, drag a line across the links.", "Lässt den Leader ohne Mehrheit. Für andere Seiten zieh eine Linie quer über die Verbindungen.")),
        Change(cluster::split_network)).acts(&[Kind::Cut])
        .when(|facts| facts.nodes > 1 && !facts.split)
        .otherwise(|facts| Some(if facts.split { texts::ALREADY_SPLIT } else { texts::ONLY_ONE_NODE }.into())),
    entry(Command::AddNode, Group::Cluster, "add-node", &[],
        || (Text::new("Add a node", "Knoten hinzufügen"),
            Text::new("Start another node, and make it a voter of this cluster.", "Startet einen weiteren Knoten und gibt ihm eine Stimme in diesem Cluster.")),
        Change(cluster::add_voter)).acts(&[Kind::Members])
        .when(|facts| facts.nodes < raft_sim::Settings::NODES_MAX && facts.member.can_change())
        .otherwise(|facts| facts.member_change_refusal().or_else(|| Some(texts::NO_MORE_NODES.into()))),
    entry(Command::AddSpareNode, Group::Cluster, "add-spare-node", &[],
        || (Text::new("Add a spare node", "Reserveknoten hinzufügen"),
            Text::new("Start another node. To let it join the cluster, add it as a learner or change the members.", "Startet einen weiteren Knoten. Damit er zum Cluster gehört, nimm ihn als Lernenden auf oder ändere die Mitglieder.")),
        Page).acts(&[Kind::Members])
        .when(|facts| facts.nodes < raft_sim::Settings::NODES_MAX),
    entry(Command::ChangeMembers, Group::Cluster, "change-members", &[],
        || (Text::new("Change the members", "Mitglieder ändern"),
            Text::new("Choose the voters and learners of the cluster.", "Legt fest, wer im Cluster stimmberechtigt ist und wer lernt.")),
        Page).acts(&[Kind::Members])
        .when(|facts| facts.member.can_change())
        .otherwise(Facts::member_change_refusal),
    entry(Command::LeaveJoint, Group::Cluster, "leave-joint", &[],
        || (Text::new("End the joint configuration", "Gemeinsame Konfiguration beenden"),
            Text::new("Let the new voters decide alone.", "Lässt die neuen Stimmberechtigten allein entscheiden.")),
        Change(|lab| change_members(lab, raft_sim::raft::Change::LeaveJoint))).acts(&[Kind::Members])
        .when(|facts| facts.member.has_leader && facts.member.joint),
    entry(Command::Write, Group::Cluster, "write", &["c"],
        || (Text::new("Write a command", "Befehl schreiben"),
            Text::new("Go to the field for the client's commands.", "Geht zum Feld für die Befehle des Clients.")),
        Page).acts(&[Kind::Submit]).on_full_page(),
    entry(Command::KeepWriting, Group::Cluster, "keep-writing", &[],
        || (Text::new("Keep writing", "Weiter schreiben"),
            Text::new("Let the client send one write after another, or stop that.", "Lässt den Client einen Schreibbefehl nach dem anderen senden oder beendet das.")),
        Change(client::toggle_writing)).acts(&[Kind::Submit]).not_in_challenges().needs(Requirement::Simulation),
    entry(Command::KeepFailing, Group::Cluster, "keep-failing", &[],
        || (Text::new("Keep failing", "Ständig ausfallen"),
            Text::new("Let the page cause faults and heal them, one story at a time, or stop that.", "Lässt die Seite Fehler auslösen und beheben, einen nach dem anderen, oder beendet das.")),
        Change(cluster::toggle_failing)).acts(&[Kind::Stop, Kind::Cut]).not_in_challenges().needs(Requirement::Simulation).on_full_page()
        .when(|facts| facts.failing || facts.nodes > 2 && !facts.in_lesson)
        .otherwise(|_| Some(super::texts::FAILING_NEEDS.into())),
    entry(Command::Partition, Group::Cluster, "partition", &["w"],
        || (Text::new("Partition", "Trennen"),
            Text::new("Split the network in two. You can also drag a line across the links.", "Trennt das Netz in zwei Teile. Du kannst auch eine Linie quer über die Verbindungen ziehen.")),
        Page).acts(&[Kind::Cut])
        .when(|facts| facts.nodes > 1),
    entry(Command::HealAll, Group::Cluster, "mend-all", &["m"],
        || (Text::new("Heal all", "Alle verbinden"),
            Text::new("Heal every link.", "Stellt jede Verbindung wieder her.")),
        Change(|lab| lab.act_all([Action::MendAll]))).acts(&[Kind::Cut])
        .when(|facts| facts.cut)
        .otherwise(|_| Some(texts::NO_LINK_CUT.into())),
    entry(Command::RepairAll, Group::Cluster, "repair-all", &[],
        || (Text::new("Repair all", "Alles beheben"),
            Text::new("Bring back every stopped or paused node, repair every disk, and heal every link.", "Holt jeden gestoppten oder pausierten Knoten zurück, repariert jede Platte und stellt jede Verbindung wieder her.")),
        Change(cluster::repair_all)).acts(&[Kind::Stop, Kind::Cut]).not_in_challenges().needs(Requirement::Simulation)
        .when(|facts| (facts.has_faulty_node || facts.cut) && !facts.in_lesson)
        .otherwise(|facts| (!facts.in_lesson).then(|| texts::NOTHING_TO_REPAIR.into())),
    PRESET,
    entry(Command::SpreadTimers, Group::Cluster, "spread-timers", &[],
        || (Text::new("Spread timers", "Timer streuen"),
            Text::new("Give each node a different election timeout, so that one node starts an election alone.", "Gibt jedem Knoten ein anderes Wahl-Timeout, damit einer allein eine Wahl startet.")),
        Change(control::spread_timers)).acts(&[Kind::Settings])
        .when(|facts| facts.nodes > 1),
    entry(Command::AlignTimers, Group::Cluster, "align-timers", &[],
        || (Text::new("Align timers", "Timer angleichen"),
            Text::new("Give all nodes the same election timeout, so that several start an election at once.", "Gibt allen Knoten dasselbe Wahl-Timeout, damit mehrere zugleich eine Wahl starten.")),
        Change(control::align_timers)).acts(&[Kind::Settings])
        .when(|facts| facts.nodes > 1),
    entry(Command::DefaultTimers, Group::Cluster, "usual-timers", &[],
        || (Text::new("Random timers", "Zufällige Timer"),
            Text::new("Give all nodes random election timeouts again.", "Gibt allen Knoten wieder zufällige Wahl-Timeouts.")),
        Change(control::restore_default_timers)).acts(&[Kind::Settings])
        .when(|facts| facts.custom_timeouts),
    entry(Command::Scene(Scene::StopLeader), Group::Cluster, "leader-fails", &[],
        || (Text::new("A leader fails", "Ein Leader fällt aus"),
            Text::new("Start another run: the leader stops, and another node takes over.", "Beginnt einen anderen Lauf: Der Leader stoppt, und ein anderer Knoten übernimmt.")),
        Page).acts(SCENE_KINDS).needs(Requirement::OtherRuns).replacing_run(),
    entry(Command::Scene(Scene::SplitNetwork), Group::Cluster, "minority-leader", &[],
        || (Text::new("Leader in the minority", "Leader in der Minderheit"),
            Text::new("Start another run: a partition leaves the leader with one follower.", "Beginnt einen anderen Lauf: Eine Trennung lässt dem Leader nur einen Follower.")),
        Page).acts(SCENE_KINDS).needs(Requirement::OtherRuns).replacing_run(),
    entry(Command::Scene(Scene::TwoLeaders), Group::Cluster, "two-leaders", &[],
        || (Text::new("Two leaders", "Zwei Leader"),
            Text::new("Start another run without check-quorum: an old leader does not notice that it was replaced.", "Beginnt einen anderen Lauf ohne Check-Quorum: Ein alter Leader merkt nicht, dass er abgelöst wurde.")),
        Page).acts(SCENE_KINDS).needs(Requirement::OtherRuns).replacing_run(),
    entry(Command::Scene(Scene::SplitVote), Group::Cluster, "split-vote", &[],
        || (Text::new("Split vote", "Patt"),
            Text::new("Start another run: two candidates get two votes each, and neither wins.", "Beginnt einen anderen Lauf: Zwei Kandidaten bekommen je zwei Stimmen, und keiner gewinnt.")),
        Page).acts(SCENE_KINDS).needs(Requirement::OtherRuns).replacing_run(),
    entry(Command::Scene(Scene::UnevenLogs), Group::Cluster, "uneven-logs", &[],
        || (Text::new("Uneven logs", "Ungleiche Logs"),
            Text::new("Start another run: the logs differ, as in figure 7 of the Raft paper, until a new leader repairs them.", "Beginnt einen anderen Lauf: Die Logs unterscheiden sich wie in Abbildung 7 des Raft-Papers, bis ein neuer Leader sie angleicht.")),
        Page).acts(SCENE_KINDS).needs(Requirement::OtherRuns).replacing_run(),
    entry(Command::Scene(Scene::LoseMessages), Group::Cluster, "lose-messages", &[],
        || (Text::new("Lose messages", "Nachrichten verlieren"),
            Text::new("Start another run: the leader sends lost messages again.", "Beginnt einen anderen Lauf: Der Leader sendet verlorene Nachrichten noch einmal.")),
        Page).acts(SCENE_KINDS).needs(Requirement::OtherRuns).replacing_run(),
    // ---- the run ----
    entry(Command::Invariants, Group::Run, "laws", &["l"],
        || (Text::new("Invariants", "Invarianten"),
            Text::new("Show the invariants that always hold in Raft, and whether this run keeps them.", "Zeigt die Invarianten, die in Raft immer gelten, und ob dieser Lauf sie einhält.")),
        Page).on_full_page(),
    entry(Command::Spacetime, Group::Run, "spacetime", &[],
        || (Text::new("Space-time diagram", "Raum-Zeit-Diagramm"),
            Text::new("Show each node as a line through time, with the messages between them.", "Zeigt jeden Knoten als Linie durch die Zeit, mit den Nachrichten dazwischen.")),
        Page).on_full_page(),
    entry(Command::AllEvents, Group::Run, "every-event", &[],
        || (Text::new("All events", "Alle Ereignisse"),
            Text::new("List every event, not only the story.", "Listet jedes Ereignis auf, nicht nur den Verlauf.")),
        Page).on_full_page(),
    entry(Command::Metrics, Group::Run, "figures", &["q"],
        || (Text::new("Metrics", "Metriken"),
            Text::new("Show how long elections and commits took, and how many messages a commit needed.", "Zeigt, wie lange Wahlen und Commits dauerten und wie viele Nachrichten ein Commit brauchte.")),
        Page).on_full_page(),
    entry(Command::Summary, Group::Run, "summary", &[],
        || (Text::new("Summary", "Zusammenfassung"),
            Text::new("Show this run as a few pictures of its logs, one for each leader.", "Zeigt diesen Lauf als wenige Bilder seiner Logs, eines für jeden Leader.")),
        Page).needs(Requirement::Simulation).on_full_page(),
    entry(Command::Rules, Group::Run, "rules", &[],
        || (Text::new("Rules", "Regeln"),
            Text::new("Show the rules of figure 2 of the Raft paper with their values, rewrite one, or switch one off.", "Zeigt die Regeln aus Abbildung 2 des Raft-Papers mit ihren Werten. Du kannst sie umschreiben oder abschalten.")),
        Page).on_full_page(),
    entry(Command::EditLogs, Group::Run, "edit-logs", &[],
        || (Text::new("Edit the logs", "Logs bearbeiten"),
            Text::new("Open a copy of this cluster’s logs in Logs, to change them and ask about them.", "Öffnet eine Kopie der Logs dieses Clusters unter „Logs“, wo du sie ändern und befragen kannst.")),
        Page).needs(Requirement::OtherRuns),
    entry(Command::BackToTable, Group::Run, "back-to-table", &[],
        || (Text::new("Back to the table", "Zurück zur Tabelle"),
            Text::new("Go back to the table of logs from which this run started.", "Kehrt zu der Tabelle von Logs zurück, mit der dieser Lauf begann.")),
        Page).replacing_run()
        .when(|facts| facts.has_given_logs),
    entry(Command::OpenInLab, Group::Run, "open-in-lab", &[],
        || (Text::new("Open in lab", "Ins Labor"),
            Text::new("Take the cluster that you are watching to the lab, where you can change it.", "Nimmt den Cluster, dem du zusiehst, ins Labor mit, wo du ihn ändern kannst.")),
        Page).when(|facts| facts.in_lesson),
    entry(Command::BackToLesson, Group::Run, "back-to-lesson", &[],
        || (Text::new("Back to the lesson", "Zurück zur Lektion"),
            Text::new("Go back to the sentence whose step you have opened.", "Kehrt zu dem Satz zurück, dessen Schritt du geöffnet hast.")),
        Page).when(|facts| facts.has_left_lesson),
    entry(Command::Find, Group::Run, "find", &["/"],
        || (Text::new("Find a run", "Lauf suchen"),
            Text::new("Search for a run that breaks an invariant or shows a situation such as a split vote.", "Sucht einen Lauf, der eine Invariante verletzt oder eine Situation wie ein Patt zeigt.")),
        Page).needs(Requirement::OtherRuns),
    entry(Command::Share, Group::Run, "share", &["a"],
        || (Text::new("Share", "Teilen"),
            Text::new("Share what you see as a link, as embed code or as an image.", "Teilt, was du siehst, als Link, Einbettcode oder Bild.")),
        Page),
    entry(Command::CopyLink, Group::Run, "copy-link", &["y"],
        || (Text::new("Copy link", "Link kopieren"),
            Text::new("Copy a link that opens what you see.", "Kopiert einen Link, der öffnet, was du siehst.")),
        Page).needs(Requirement::Recording),
    entry(Command::CopyEmbed, Group::Run, "copy-embed", &[],
        || (Text::new("Copy embed code", "Einbettcode kopieren"),
            Text::new("Copy a line of HTML that shows this run or lesson in another page.", "Kopiert eine Zeile HTML, die diesen Lauf oder diese Lektion in einer anderen Seite zeigt.")),
        Page).needs(Requirement::Recording),
    entry(Command::Open, Group::Run, "open", &["f"],
        || (Text::new("Open", "Öffnen"),
            Text::new("Open a recording, a lesson or an incident from a file. You can also drop one anywhere on the page.", "Öffnet eine Aufzeichnung, eine Lektion oder einen Vorfall aus einer Datei. Du kannst die Datei auch auf die Seite ziehen.")),
        Page).needs(Requirement::OtherRuns).replacing_run(),
    entry(Command::Save, Group::Run, "save", &["e"],
        || (Text::new("Save the run", "Lauf sichern"),
            Text::new("Save the whole run as a file that you can open here again.", "Sichert den ganzen Lauf als Datei, die du hier wieder öffnen kannst.")),
        Page).needs(Requirement::Recording),
    entry(Command::SaveTest, Group::Run, "save-test", &[],
        || (Text::new("Save as a Rust test", "Als Rust-Test sichern"),
            Text::new("Save the run as a Rust test for the Raftarium repository. It fails if an invariant is broken.", "Sichert den Lauf als Rust-Test für das Raftarium-Repository. Er schlägt fehl, wenn eine Invariante verletzt wird.")),
        Page).needs(Requirement::Recording),
    entry(Command::KeepMoment, Group::Run, "keep-moment", &["*"],
        || (Text::new("Keep this moment", "Moment merken"),
            Text::new("Add this moment to a lesson that you can share.", "Nimmt diesen Moment in eine Lektion auf, die du teilen kannst.")),
        Page).needs(Requirement::Recording),
    entry(Command::SaveSvg, Group::Run, "save-svg", &[],
        || (Text::new("Save as SVG", "Als SVG sichern"),
            Text::new("Save the stage as an image that is sharp at every size.", "Sichert die Bühne als Bild, das in jeder Größe scharf ist.")),
        Page),
    entry(Command::SavePng, Group::Run, "save-png", &[],
        || (Text::new("Save as PNG", "Als PNG sichern"),
            Text::new("Save the stage as an image that any program can open.", "Sichert die Bühne als Bild, das jedes Programm öffnen kann.")),
        Page),
    entry(Command::SaveClip, Group::Run, "save-clip", &[],
        || (Text::new("Record a clip", "Clip aufnehmen"),
            Text::new("Record the stage as a video of up to a minute. Choose this command again to stop.", "Nimmt die Bühne bis zu einer Minute lang als Video auf. Noch einmal wählen beendet die Aufnahme.")),
        Page)
        .when(|facts| facts.can_record_clips),
    entry(Command::SaveMetrics, Group::Run, "save-figures", &[],
        || (Text::new("Save the metrics as CSV", "Metriken als CSV sichern"),
            Text::new("Save every measured value as a row of a CSV file.", "Sichert jeden Messwert als Zeile einer CSV-Datei.")),
        Page)
        .when(|facts| facts.has_metrics),
    entry(Command::Reset, Group::Run, "reset", &["r"],
        || (Text::new("Reset", "Von vorn"),
            Text::new("Start again with the same seed and without your actions.", "Beginnt neu, mit demselben Seed und ohne deine Aktionen.")),
        Page).needs(Requirement::Seed).replacing_run(),
    entry(Command::NewSeed, Group::Run, "new-seed", &["n"],
        || (Text::new("New seed", "Neuer Seed"),
            Text::new("Start again with another seed, and keep the conditions that you set.", "Beginnt neu mit einem anderen Seed und behält die Bedingungen, die du eingestellt hast.")),
        Page).needs(Requirement::Seed).replacing_run(),
    entry(Command::PreviousBranch, Group::Run, "previous-branch", &["b"],
        || (Text::new("Previous run", "Voriger Lauf"),
            Text::new("Go back to the run or branch that you viewed before.", "Geht zum Lauf oder Zweig zurück, den du davor angesehen hast.")),
        Page).replacing_run()
        .when(|facts| facts.branched),
    entry(Command::Branches, Group::Run, "branches", &[],
        || (Text::new("Branches", "Zweige"),
            Text::new("Open, name or delete branches.", "Öffnet, benennt oder löscht Zweige.")),
        Page).on_full_page(),
    entry(Command::Compare, Group::Run, "compare", &[],
        || (Text::new("Compare", "Vergleichen"),
            Text::new("Show the previous branch next to this one. Choose this command again to stop comparing.", "Zeigt den vorigen Zweig neben diesem. Noch einmal wählen beendet den Vergleich.")),
        View(Lab::toggle_compare)).on_full_page()
        .when(|facts| facts.branched),
    entry(Command::FirstDifference, Group::Time, "first-difference", &["i"],
        || (Text::new("First difference", "Erster Unterschied"),
            Text::new("Go to the first event that differs between the two runs.", "Geht zum ersten Ereignis, das in den beiden Läufen verschieden ist.")),
        View(Lab::seek_first_difference))
        .when(|facts| facts.is_comparing),
    entry(Command::UndoDelete, Group::Run, "undo-delete", &[],
        || (Text::new("Undo delete", "Löschen zurücknehmen"),
            Text::new("Restore the branch that you deleted last.", "Holt den Zweig zurück, den du zuletzt gelöscht hast.")),
        Change(Lab::undo_delete))
        .when(|facts| facts.can_undo_delete),
    entry(Command::RecentRuns, Group::Run, "recent-runs", &[],
        || (Text::new("Recent runs", "Letzte Läufe"),
            Text::new("Show the runs that you started or opened last in this browser.", "Zeigt die Läufe, die du in diesem Browser zuletzt begonnen oder geöffnet hast.")),
        Page).needs(Requirement::OtherRuns),
    entry(Command::StartFresh, Group::Run, "start-fresh", &[],
        || (Text::new("Start fresh", "Neu anfangen"),
            Text::new("Start again as on your first visit. You can find this run under Recent runs.", "Beginnt neu wie beim ersten Besuch. Diesen Lauf findest du unter „Letzte Läufe“.")),
        Page).needs(Requirement::OtherRuns).replacing_run(),
    entry(Command::Variant(Variant::Figure2Only), Group::Run, "figure-2-only", &[],
        || (Text::new("Run Figure 2 only", "Nur Abbildung 2 ausführen"),
            Text::new("Leave out all extensions, such as the no-op, and replay this run.", "Lässt alle Erweiterungen weg, etwa den No-op, und spielt diesen Lauf noch einmal.")),
        Change(|lab| variant::choose(lab, Variant::Figure2Only))).when(|facts| !facts.in_lesson && facts.variant != Variant::Figure2Only)
        .otherwise(disabled::variant).needs(Requirement::Simulation).on_full_page().replacing_run(),
    entry(Command::Variant(Variant::WithExtensions), Group::Run, "with-extensions", &[],
        || (Text::new("Run with extensions", "Mit Erweiterungen ausführen"),
            Text::new("Add what a production Raft has beyond Figure 2, and replay this run.", "Ergänzt, was ein Raft für den Betrieb über Abbildung 2 hinaus hat, und spielt diesen Lauf noch einmal.")),
        Change(|lab| variant::choose(lab, Variant::WithExtensions))).when(|facts| !facts.in_lesson && facts.variant != Variant::WithExtensions)
        .otherwise(disabled::variant).needs(Requirement::Simulation).on_full_page().replacing_run(),
    entry(Command::WhatIf(Rule::PreVote), Group::Run, "what-if-pre-vote", &[],
        || (Text::new("What if: pre-vote", "Was wäre, wenn: Vorabstimmung"),
            Text::new("Toggle pre-vote and replay this run.", "Schaltet die Vorabstimmung um und spielt diesen Lauf noch einmal.")),
        Change(|lab| replay::what_if(lab, Rule::PreVote))).needs(Requirement::Recording).replacing_run(),
    entry(Command::WhatIf(Rule::CheckQuorum), Group::Run, "what-if-check-quorum", &[],
        || (Text::new("What if: check-quorum", "Was wäre, wenn: Check-Quorum"),
            Text::new("Toggle check-quorum and replay this run.", "Schaltet Check-Quorum um und spielt diesen Lauf noch einmal.")),
        Change(|lab| replay::what_if(lab, Rule::CheckQuorum))).needs(Requirement::Recording).replacing_run(),
    entry(Command::WhatIf(Rule::LeaseReads), Group::Run, "what-if-lease-reads", &[],
        || (Text::new("What if: lease reads", "Was wäre, wenn: Lesen mit Lease"),
            Text::new("Toggle lease reads and replay this run.", "Schaltet Lesen mit Lease um und spielt diesen Lauf noch einmal.")),
        Change(|lab| replay::what_if(lab, Rule::LeaseReads))).needs(Requirement::Recording).replacing_run(),
    entry(Command::WhatIf(Rule::Forward), Group::Run, "what-if-forward", &[],
        || (Text::new("What if: followers forward commands", "Was wäre, wenn: Follower leiten Befehle weiter"),
            Text::new("Toggle forwarding and replay this run.", "Schaltet das Weiterleiten um und spielt diesen Lauf noch einmal.")),
        Change(|lab| replay::what_if(lab, Rule::Forward))).needs(Requirement::Recording).replacing_run(),
    // ---- the page ----
    entry(Command::Lab, Group::Page, "lab", &[],
        || (Text::new("Lab", "Labor"),
            Text::new("Go back to the lab and your own run.", "Geht zurück ins Labor und zu deinem eigenen Lauf.")),
        Page).needs(Requirement::OtherRuns).replacing_run(),
    entry(Command::Tour, Group::Page, "tour", &[],
        || (Text::same("Tour"),
            Text::new("Show the chapters of the tour.", "Zeigt die Kapitel der Tour.")),
        Page).needs(Requirement::OtherRuns),
    entry(Command::Legend, Group::Page, "legend", &[],
        || (Text::new("Legend", "Legende"),
            Text::new("Explain the symbols on the stage and the timeline.", "Erklärt die Symbole auf der Bühne und der Zeitleiste.")),
        Page).on_full_page(),
    entry(Command::Glossary, Group::Page, "glossary", &[],
        || (Text::new("Glossary", "Glossar"),
            Text::new("Explain the words that Raft uses.", "Erklärt die Begriffe von Raft.")),
        Page),
    entry(Command::Cards, Group::Page, "gallery", &[],
        || (Text::new("Break Raft", "Raft knacken"),
            Text::new("Show what breaks when a rule of Raft is switched off.", "Zeigt, was kaputtgeht, wenn eine Regel von Raft fehlt.")),
        Page).needs(Requirement::OtherRuns),
    entry(Command::Logs, Group::Page, "logs", &[],
        || (Text::same("Logs"),
            Text::new("Type logs, or take figure 7 or 8 of the paper. Ask who can win, which entries are safe, and how the logs could arise.", "Tippe Logs ein, oder nimm Abbildung 7 oder 8 des Papers. Frage, wer gewinnen kann, welche Einträge sicher sind und wie die Logs entstehen.")),
        Page).needs(Requirement::OtherRuns),
    entry(Command::Challenges, Group::Page, "challenges", &[],
        || (Text::new("Challenges", "Aufgaben"),
            Text::new("Reach a goal in as few moves as you can.", "Zeigt Ziele, die du mit möglichst wenigen Zügen erreichen sollst.")),
        Page).needs(Requirement::OtherRuns),
    entry(Command::TableView, Group::Page, "table-view", &["v"],
        || (Text::new("Table view", "Tabellenansicht"),
            Text::new("Switch between a table and the drawing of the cluster.", "Wechselt zwischen Tabelle und Zeichnung des Clusters.")),
        Page).on_full_page(),
    entry(Command::Slides, Group::Page, "slides", &["z"],
        || (Text::new("Present", "Vorführen"),
            Text::new("Show only the stage and its caption. Go from stop to stop with Page Down or a presentation remote; press Escape to leave.", "Zeigt nur die Bühne und den Satz darunter. Mit Bild ab oder einem Presenter gehst du von Halt zu Halt, Escape beendet das Vorführen.")),
        Page),
    entry(Command::UpdatePage, Group::Page, "take-version", &[],
        || (Text::new("Reload", "Neu laden"),
            Text::new("Load the new version of the page.", "Lädt die neue Version der Seite.")),
        Page)
        .when(|facts| facts.new_version),
    entry(Command::Palette, Group::Page, "palette", &["Ctrl+k"],
        || (Text::new("Search", "Suchen"),
            Text::new("Ask a question about Raft, or find a command, a node or a link.", "Beantwortet eine Frage zu Raft, oder findet einen Befehl, einen Knoten oder eine Verbindung.")),
        Page),
    entry(Command::Menu, Group::Page, "menu", &[],
        || (Text::new("Menu", "Menü"),
            Text::new("Show the most used commands.", "Zeigt die häufigsten Befehle.")),
        Page),
    entry(Command::Keys, Group::Page, "keys", &["?"],
        || (Text::new("Keyboard shortcuts", "Tastenkürzel"),
            Text::new("Show all keyboard shortcuts.", "Zeigt alle Tastenkürzel.")),
        Page),
    entry(Command::Settings, Group::Page, "settings", &["o"],
        || (Text::new("Settings", "Einstellungen"),
            Text::new("Change the number of nodes, the network, the timeouts and the rules of Raft.", "Ändert Knotenzahl, Netz, Timeouts und die Regeln von Raft.")),
        Page).on_full_page(),
    entry(Command::Theme, Group::Page, "theme", &["d"],
        || (Text::new("Light or dark", "Hell oder dunkel"),
            Text::new("Switch between light and dark.", "Wechselt zwischen hell und dunkel.")),
        Page),
    entry(Command::Language, Group::Page, "language", &[],
        || (Text::new("Deutsch", "English"),
            Text::new("Switch to German.", "Wechselt zu Englisch.")),
        Page),
    entry(Command::Escape, Group::Page, "escape", &["Escape"],
        || (Text::new("Close or deselect", "Schließen oder abwählen"),
            Text::new("Close what is open, or clear the selection if nothing is open.", "Schließt, was offen ist, oder hebt die Auswahl auf, wenn nichts offen ist.")),
        Page),
];
