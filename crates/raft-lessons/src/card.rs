//! A card of Break Raft: a chapter that narrates what happens when one rule is switched off.

pub(crate) mod script;

use crate::board::Note;
use crate::chapter::{Caption, Chapter};
use crate::faults::{Fault, Faults};
use raft_sim::mutants::Mutant;
use raft_sim::story::Language;
use raft_sim::{Invariant, Recording, Settings};
use script::Script;

/// A narrated run without one rule, whose last stop repeats the run with the rule on.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Card {
    /// The name in links.
    pub name: String,
    /// The rule that is switched off.
    pub off: DisabledRule,
    /// The invariant that the card is about. Its run may violate others too, even earlier.
    pub breaks: Option<Invariant>,
    /// The texts and the settings, without a run. [`Card::chapters`] adds the runs.
    pub chapter: Chapter,
    /// The index of the stop with the last bet, which ends in the damage. The next stop explains it.
    pub bet: usize,
    /// The damage, and the entries that show it.
    pub loss: Note,
    /// Why the rule exists.
    pub why: Caption,
    /// The questions that `why` answers.
    pub faq: Vec<Caption>,
    /// The heading of the group that begins with this card.
    pub topic: Option<Caption>,
    /// The name of a public project that has had this bug, and the address of its report.
    pub report: Option<(String, String)>,
    pub(crate) script: Script,
}

impl Card {
    /// Reads a file of cards. Each begins with a `card:` line.
    ///
    /// # Errors
    /// All faults of the file, each with its line.
    pub fn parse_all(text: &str) -> Result<Vec<Self>, Faults> {
        crate::parse::cards(text)
    }

    /// Returns the index of the stop with this name.
    #[must_use]
    pub fn step(&self, name: &str) -> Option<usize> {
        self.chapter.stop(name)
    }

    /// Plays the card, and returns it as two chapters: without the rule, and with it.
    ///
    /// # Errors
    /// The cluster refuses an action, or a `wait` does not end.
    pub fn chapters(&self) -> Result<[Chapter; 2], Fault> {
        script::chapters(self)
    }

    /// Returns the run without the rule, or `None` if the card cannot be played.
    #[must_use]
    pub fn recording(&self) -> Option<Recording> {
        self.chapters().ok().and_then(|[broken, _]| broken.recording)
    }
}

/// The rule or feature that a card disables.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum DisabledRule {
    /// A rule of the core or of its host.
    Rule(&'static Mutant),
    /// Pre-vote is a feature, not a rule: no invariant is violated without it.
    PreVote,
    /// A rule for operators, which no setting enforces: a node returns with its disk.
    KeepDisk,
}

impl DisabledRule {
    /// Returns the rule as a clause, without a capital or a full stop.
    #[must_use]
    pub fn says(self, language: Language) -> &'static str {
        match (self, language) {
            (Self::Rule(rule), _) => rule.says_in(language),
            (Self::PreVote, Language::English) => {
                "before an election, a node asks the others whether they would vote for it"
            }
            (Self::PreVote, Language::German) => {
                "vor einer Wahl fragt ein Knoten die anderen, ob sie für ihn stimmen würden"
            }
            (Self::KeepDisk, Language::English) => {
                "a node returns with its disk, or it joins as a new member under a new id"
            }
            (Self::KeepDisk, Language::German) => {
                "ein Knoten kehrt mit seiner Platte zurück, oder er tritt unter neuer ID als neues Mitglied bei"
            }
        }
    }

    /// Returns the section of the paper that defines the rule.
    #[must_use]
    pub const fn section(self) -> &'static str {
        match self {
            Self::Rule(rule) => rule.section,
            Self::PreVote => "dissertation \u{a7}9.6",
            Self::KeepDisk => "dissertation \u{a7}3.8",
        }
    }

    /// Returns the settings with the rule on or off.
    fn switched(self, mut settings: Settings, on: bool) -> Settings {
        match self {
            Self::Rule(rule) if on => rule.switch_on(&mut settings),
            Self::Rule(rule) => rule.switch_off(&mut settings),
            Self::PreVote => settings.pre_vote = on,
            Self::KeepDisk => {}
        }
        settings
    }
}
