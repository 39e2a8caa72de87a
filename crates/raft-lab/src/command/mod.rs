//! Commands of the page as data. `table` defines the name, the keys, the needs and the effect of each. Buttons,
//! menus, keyboard shortcuts and the help are generated from it.

mod allowed;
mod disabled;
#[cfg(test)]
mod docs;
mod effect;
mod facts;
mod member;
mod presets;
mod real;
mod row;
pub mod search;
mod table;
mod texts;
pub mod topics;

pub use crate::command::facts::Facts;
pub use crate::command::member::MemberFacts;
pub use crate::command::real::RealFacts;
pub use crate::command::row::Entry;
pub use crate::command::table::TABLE;
pub use crate::modes::allowed::Allowed;
use crate::modes::presentation::Section;
use crate::narration::notices::Offer;
use crate::scenes::Scene;
use raft_narration::conditions::presets::Preset;
use raft_narration::conditions::rule::Rule;
use raft_narration::conditions::variant::Variant;
use raft_narration::i18n::{self, Text};
use raft_sim::{Direction, JumpTo};

/// A command that a person runs with one click or key. The command table describes what each does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Command {
    Play,
    Step,
    StepBack,
    Start,
    /// Go to the end of the run.
    Live,
    /// Go to the end of the run and keep playing.
    GoLive,
    /// Go to the next or previous event of this kind.
    Jump(JumpTo, Direction),
    /// During a presentation, go to the next or previous action, election, commit or violation of an
    /// invariant.
    GoToStop(Direction),
    /// Explain the selection, or the latest event if nothing is selected.
    Why,
    /// Go to the next or previous step of an explanation.
    WhyStep(Direction),
    ZoomIn,
    ZoomOut,
    /// Show the whole run on the timeline.
    WholeRun,
    Slower,
    Faster,
    Stop,
    Restart,
    PauseNode,
    ResumeNode,
    SlowDisk,
    RepairDisk,
    TimeOut,
    AddLearner,
    Promote,
    Demote,
    Remove,
    MakeLeader,
    TakeSnapshot,
    Compact,
    Suspend,
    Unsuspend,
    ForgetLeader,
    ShutDown,
    WipeDisk,
    StopLeader,
    SplitNetwork,
    /// Start a node and make it a voter.
    AddNode,
    /// Start a node that is no member yet.
    AddSpareNode,
    ChangeMembers,
    LeaveJoint,
    /// Select the message that arrives after the selected one. If none is selected, select the first to
    /// arrive.
    NextMessage,
    /// Select the message that arrives before the selected one. If none is selected, select the last to
    /// arrive.
    PreviousMessage,
    DeliverMessage,
    DropMessage,
    DelayMessage,
    DelayMessageMore,
    DuplicateMessage,
    /// Apply this preset to the network, the disks and the timeouts.
    Preset(&'static Preset),
    SpreadTimers,
    AlignTimers,
    DefaultTimers,
    Scene(Scene),
    /// Switch this rule of Raft on or off, and replay the run.
    WhatIf(Rule),
    /// Replay the run with figure 2 only, or with extensions.
    Variant(Variant),
    Partition,
    HealAll,
    RepairAll,
    /// Focus the field for client commands.
    Write,
    /// Switch the client's routine writes on or off.
    KeepWriting,
    /// Let the page cause and heal faults, or end that.
    KeepFailing,
    EditLogs,
    /// Show the rules of figure 2.
    Rules,
    BackToTable,
    /// Continue in the lab with a run that the user could only watch.
    OpenInLab,
    BackToLesson,
    NewSeed,
    /// Start again with the same seed and without the user's actions.
    Reset,
    /// Go back to the previously shown branch.
    PreviousBranch,
    Branches,
    /// Show the previous branch next to this one, or stop comparing.
    Compare,
    /// Go to the first event that differs between the compared runs.
    FirstDifference,
    UndoDelete,
    RecentRuns,
    /// Show the page as on the first visit. The current run is kept in the list of recent runs.
    StartFresh,
    Share,
    CopyLink,
    CopyEmbed,
    Save,
    /// Save the run as a Rust test.
    SaveTest,
    /// Add the current moment to a lesson that the user can share.
    KeepMoment,
    SaveSvg,
    SavePng,
    /// Record the stage as a video, or stop recording.
    SaveClip,
    Open,
    Invariants,
    Spacetime,
    AllEvents,
    /// Show the run as a strip.
    Summary,
    Metrics,
    SaveMetrics,
    Legend,
    /// Search for a run in which a chosen situation occurs.
    Find,
    Theme,
    /// Switch to the other language.
    Language,
    Settings,
    Keys,
    Menu,
    Palette,
    /// Switch between the table and the drawing of the cluster.
    TableView,
    /// Start or end a presentation, which shows only the stage and its caption.
    Slides,
    /// Reload the page to get its new version.
    UpdatePage,
    /// Return to the lab and its run.
    Lab,
    Tour,
    Glossary,
    Cards,
    Logs,
    Challenges,
    /// End the presentation, the explanation or the comparison of branches. If there is none of them, clear
    /// the selection.
    Escape,
}

/// Groups of commands, as shown in the help.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Group {
    Time,
    Node,
    Message,
    Cluster,
    Run,
    Page,
}

impl Group {
    /// All groups in the order of the help.
    pub const ALL: [Self; 6] = [
        Self::Time,
        Self::Node,
        Self::Message,
        Self::Cluster,
        Self::Run,
        Self::Page,
    ];

    pub const fn title(self) -> Text {
        texts::group(self)
    }

    pub fn entries(self) -> impl Iterator<Item = &'static Entry> {
        TABLE.iter().filter(move |entry| entry.group == self)
    }
}

impl Command {
    /// Commands in the menu of a node.
    pub const FOR_NODE: [Self; 9] = [
        Self::Stop,
        Self::Restart,
        Self::PauseNode,
        Self::ResumeNode,
        Self::SlowDisk,
        Self::RepairDisk,
        Self::TimeOut,
        Self::MakeLeader,
        Self::Remove,
    ];

    /// Commands for a message in flight.
    pub const FOR_MESSAGE: [Self; 5] = [
        Self::DeliverMessage,
        Self::DropMessage,
        Self::DelayMessage,
        Self::DelayMessageMore,
        Self::DuplicateMessage,
    ];

    /// Returns the command that opens a section. Its label is the section's name.
    pub const fn for_section(section: Section) -> Self {
        match section {
            Section::Lab => Self::Lab,
            Section::Tour => Self::Tour,
            Section::Challenge => Self::Challenges,
            Section::Cards => Self::Cards,
            Section::Logs => Self::Logs,
        }
    }

    /// Returns `true` if the command only plays or pauses the run, changes its speed, or jumps to another time.
    pub const fn is_playback(self) -> bool {
        matches!(
            self,
            Self::Play
                | Self::Step
                | Self::StepBack
                | Self::Start
                | Self::Live
                | Self::GoLive
                | Self::Jump(..)
                | Self::Slower
                | Self::Faster
        )
    }

    pub fn entry(self) -> &'static Entry {
        // Every command is in the table, so the fallback is never used.
        TABLE
            .iter()
            .find(|entry| entry.command == self)
            .unwrap_or(&TABLE[0])
    }

    /// Returns the value of `data-command` on the command's buttons.
    pub fn name(self) -> &'static str {
        self.entry().name
    }

    /// Returns `true` if the command starts or opens another run. Its help says so.
    pub(crate) fn replaces_run(self) -> bool {
        self.entry().replaces_run
    }

    pub fn label(self) -> Text {
        self.entry().label()
    }

    /// Returns `true` if the command makes sense in the current state. A challenge may still forbid it.
    pub fn possible(self, facts: &Facts) -> bool {
        (self.entry().possible)(facts)
    }

    /// Returns `true` if the command makes sense in the current state, and neither a challenge nor a real
    /// cluster forbids it.
    pub fn available(self, facts: &Facts) -> bool {
        self.possible(facts) && self.refusal(facts).is_none()
    }

    /// Returns the command that a key runs. It may be one that the challenge forbids, so that the page can
    /// show the reason. `single_keys` enables single-character shortcuts; people who use speech input switch
    /// them off.
    pub fn of_key(key: &str, single_keys: bool, facts: &Facts) -> Option<Self> {
        let single = key.chars().count() == 1 && key != " ";
        if single && !single_keys {
            return None;
        }
        let lower = key.to_ascii_lowercase();
        TABLE
            .iter()
            .filter(|entry| entry.keys.contains(&lower.as_str()) || entry.keys.contains(&key))
            .map(|entry| entry.command)
            .find(|command| command.possible(facts))
    }
}

impl From<Offer> for Command {
    fn from(offer: Offer) -> Self {
        match offer {
            Offer::PreviousBranch => Self::PreviousBranch,
            Offer::Compare => Self::Compare,
            Offer::UndoDelete => Self::UndoDelete,
            Offer::GoLive => Self::GoLive,
            Offer::RecentRuns => Self::RecentRuns,
            Offer::Save => Self::Save,
            Offer::StartFresh => Self::StartFresh,
            Offer::UpdatePage => Self::UpdatePage,
            Offer::BackToLesson => Self::BackToLesson,
            Offer::OpenInLab => Self::OpenInLab,
            Offer::WithoutLeases => Self::WhatIf(Rule::LeaseReads),
        }
    }
}

/// Returns the node that a digit selects: 1 to 9 for A to I, 0 for J.
pub fn node_of_digit(key: &str, nodes: u32) -> Option<raft_sim::NodeId> {
    let digit = key.parse::<u32>().ok().filter(|digit| *digit <= 9)?;
    let number = if digit == 0 { 10 } else { digit };
    (number <= nodes).then_some(raft_sim::NodeId(number))
}

/// Prefix of shortcuts with Control, or with Command on a Mac.
pub const CTRL_PREFIX: &str = "Ctrl+";

/// Returns the display name of a key.
pub fn key_name(key: &str) -> String {
    match key {
        " " => i18n::KEY_SPACE.to_owned(),
        "ArrowRight" => "\u{2192}".to_owned(),
        "ArrowLeft" => "\u{2190}".to_owned(),
        "ArrowUp" => "\u{2191}".to_owned(),
        "ArrowDown" => "\u{2193}".to_owned(),
        "Escape" => "Esc".to_owned(),
        "Home" => i18n::KEY_HOME.to_owned(),
        "End" => i18n::KEY_END.to_owned(),
        "PageUp" => i18n::KEY_PAGE_UP.to_owned(),
        "PageDown" => i18n::KEY_PAGE_DOWN.to_owned(),
        chord if chord.starts_with(CTRL_PREFIX) => {
            format!("{CTRL_PREFIX}{}", key_name(&chord[CTRL_PREFIX.len()..]))
        }
        other if other.chars().count() == 1 => other.to_ascii_uppercase(),
        other => other.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_sim::Running;

    #[test]
    fn playback_commands_concern_only_time() {
        for entry in TABLE.iter().filter(|entry| entry.group != Group::Time) {
            assert!(!entry.command.is_playback(), "{}", entry.name);
        }
        assert!(Command::Play.is_playback() && Command::Step.is_playback());
        assert!(
            !Command::ZoomIn.is_playback(),
            "in a frame, the wheel scrolls the host page"
        );
    }

    #[test]
    fn command_names_are_unique() {
        for (at, entry) in TABLE.iter().enumerate() {
            assert!(
                TABLE[at + 1..]
                    .iter()
                    .all(|other| other.name != entry.name && other.command != entry.command)
            );
            assert_eq!(entry.command.name(), entry.name);
            assert!(
                !entry.label().is_empty() && entry.help().ends_with('.'),
                "{}",
                entry.name
            );
        }
    }

    #[test]
    fn key_never_runs_two_commands() {
        let states = [
            None,
            Some(Running::Running),
            Some(Running::Paused),
            Some(Running::Stopped),
        ];
        for node in states {
            let facts = Facts {
                node,
                branched: true,
                can_undo_delete: true,
                is_comparing: true,
                step_before: true,
                step_after: true,
                cut: true,
                message: true,
                in_flight: true,
                nodes: 5,
                ..Facts::default()
            };
            for entry in TABLE {
                for key in entry.keys {
                    let given = TABLE.iter().filter(|other| other.keys.contains(key));
                    assert!(
                        given.filter(|other| other.command.possible(&facts)).count() <= 1,
                        "{key} at {node:?}"
                    );
                }
            }
        }
    }

    #[test]
    fn s_key_stops_or_restarts_the_selected_node() {
        let facts = |node| Facts {
            node: Some(node),
            nodes: 5,
            ..Facts::default()
        };
        assert_eq!(
            Command::of_key("s", true, &facts(Running::Running)),
            Some(Command::Stop)
        );
        assert_eq!(
            Command::of_key("S", true, &facts(Running::Stopped)),
            Some(Command::Restart)
        );
        assert_eq!(Command::of_key("s", true, &Facts::default()), None);
    }

    #[test]
    fn single_character_shortcuts_can_be_switched_off() {
        let facts = Facts {
            nodes: 5,
            ..Facts::default()
        };
        assert_eq!(Command::of_key("n", false, &facts), None);
        assert_eq!(Command::of_key("?", false, &facts), None);
        assert_eq!(Command::of_key(" ", false, &facts), Some(Command::Play));
        assert_eq!(Command::of_key("ArrowRight", false, &facts), Some(Command::Step));
    }

    #[test]
    fn digit_keys_select_nodes() {
        assert_eq!(node_of_digit("1", 5), Some(raft_sim::NodeId(1)));
        assert_eq!(node_of_digit("0", 11), Some(raft_sim::NodeId(10)));
        assert_eq!(node_of_digit("6", 5), None);
        assert_eq!(node_of_digit("a", 5), None);
    }
}
