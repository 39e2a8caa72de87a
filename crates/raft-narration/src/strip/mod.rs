//! The strip: a run as a few panels of logs, like figure 8 of the paper.
//!
//! It is a function of the run, made with hindsight. A run that ends in harm is told from that harm: `departure` finds
//! the decision that it needs, `scan` collects what happens to the entry or the votes, and `panels` groups that.

mod departure;
mod facts;
pub mod history;
pub mod logs;
mod panels;
mod scan;
mod summary;
pub mod texts;
pub mod trace;

use crate::conditions::deviations::Deviations;
use crate::i18n::{Language, language};
use departure::departures;
use facts::Focus;
use history::{Answer, Verdict};
use logs::Logs;
use raft_sim::edits::{Finding, Harm};
use raft_sim::{Action, EventId, Instant, Recording, Run};
use scan::scan;

/// A longer strip leaves out its earliest panels.
pub const PANELS_MAX: usize = 8;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Strip {
    pub title: String,
    /// The rules that differ from the paper's, one in each line.
    pub rules: Vec<String>,
    pub panels: Vec<Panel>,
    /// The number of earlier panels that are left out.
    pub omitted: usize,
    pub kind: Kind,
    pub language: Language,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Kind {
    /// The run in sight, leader by leader.
    Summary,
    /// A run in which rewritten rules do harm.
    Harm { recording: Recording, harm: Box<Harm> },
    /// The actions of such a run, replayed with the paper's rules.
    WithPaper(Recording),
    /// Whether and how a table of logs could arise.
    Table(Answer),
}

/// A real moment of the run, and what has led to it since the panel before.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Panel {
    /// The last event before the moment.
    pub event: EventId,
    pub at: Instant,
    pub term: u64,
    pub says: String,
    /// The values that explain it. May be empty.
    pub why: String,
    /// The label of the panel in which the rules make the difference.
    pub frame: Option<&'static str>,
    /// The event in which a rewritten rule makes that difference.
    pub decision: Option<EventId>,
    pub logs: Logs,
}

impl Strip {
    /// Returns the run that the panels are moments of, if it has one of its own.
    pub fn recording(&self) -> Option<&Recording> {
        match &self.kind {
            Kind::Harm { recording, .. } | Kind::WithPaper(recording) => Some(recording),
            Kind::Table(Answer {
                verdict: Verdict::Yes(recording),
                ..
            }) => Some(recording),
            Kind::Summary | Kind::Table(_) => None,
        }
    }

    pub fn harm(&self) -> Option<&Harm> {
        match &self.kind {
            Kind::Harm { harm, .. } => Some(harm),
            _ => None,
        }
    }

    pub const fn answer(&self) -> Option<&Answer> {
        match &self.kind {
            Kind::Table(answer) => Some(answer),
            _ => None,
        }
    }

    /// Explains the harm that rewritten rules do in a run. Returns `None` if they do none.
    pub fn of_harm(recording: &Recording) -> Option<Self> {
        let (deviations, departures, beginning) = departures(recording)?;
        // An edit is not blamed while a switch is off.
        (!deviations.edits.is_empty() && deviations.switches.is_empty()).then_some(())?;
        let Finding {
            harm, event: last, ..
        } = Finding::of(&beginning)?;
        let fixed = departure::with_paper(&beginning)?;
        // Something else is to blame, such as a wiped disk.
        Harm::of(&fixed).is_none().then_some(())?;
        let mut focus = Focus::on(&harm, last);
        let departures = &departures[..departures.partition_point(|departure| departure.event <= last)];
        focus.turn = departure::decisive(&beginning, departures, &harm);
        let mut facts = scan(recording, &focus)?;
        facts.ending = texts::harm_note(&harm);
        let (panels, omitted) = panels::of_facts(recording, facts, &focus)?;
        Some(Self {
            title: texts::harm_title(&harm),
            rules: texts::rules(&deviations),
            panels,
            omitted,
            kind: Kind::Harm {
                recording: recording.clone(),
                harm: Box::new(harm),
            },
            language: language(),
        })
    }

    /// Replays the same actions with the paper's rules. Returns `None` for a strip without a harm.
    pub fn with_paper(&self) -> Option<Self> {
        let (harmed, harm) = (self.recording()?, self.harm()?);
        let (deviations, departures, beginning) = departures(harmed)?;
        let mut recording = departure::with_paper(&beginning)?;
        if let Harm::Stuck { since } = harm {
            recording = departure::until_next_commit(&recording, *since)?;
        }
        let mut focus = Focus::on(harm, EventId(u64::MAX));
        focus.is_by_paper = true;
        let decisive = self.panels.iter().find_map(|panel| panel.decision);
        focus.turn = decisive.and_then(|decisive| departure::parting(&departures, decisive));
        let mut facts = scan(&recording, &focus)?;
        facts.ending = texts::paper_note(harm, facts.is_confirmed);
        let (panels, omitted) = panels::of_facts(&recording, facts, &focus)?;
        Some(Self {
            title: texts::paper_title(harm),
            rules: texts::papers_rules(&deviations),
            panels,
            omitted,
            kind: Kind::WithPaper(recording),
            language: language(),
        })
    }

    /// Returns `true` if the panels are moments of this run. A summary is always made of the run in sight.
    pub fn is_of(&self, run: &Run) -> bool {
        self.recording().is_none_or(|recording| {
            let cluster = run.cluster();
            !cluster.is_real()
                && (cluster.settings(), cluster.seed()) == (&recording.settings, recording.seed)
                && run.actions() == recording.actions
                && self.panels.last().is_some_and(|last| last.at <= run.end())
        })
    }

    /// The number of actions in the run, apart from the edits themselves.
    pub fn actions(&self) -> usize {
        let actions = self
            .recording()
            .into_iter()
            .flat_map(|recording| &recording.actions);
        actions
            .filter(|stamped| !matches!(stamped.action, Action::EditRule { .. }))
            .count()
    }

    /// Tells any run: by its harm if it has one, and otherwise by its latest leaders.
    pub fn of(run: &Run) -> Self {
        let deviations = Deviations::of(run.cluster());
        let may_harm = run.cluster().is_edited();
        let harmed = may_harm.then(|| Self::of_harm(&run.recording()));
        harmed.flatten().unwrap_or_else(|| {
            let (panels, omitted) = summary::panels(run);
            Self {
                title: texts::summary_title(run.timeline().broken.first().map(|(.., violation)| violation)),
                rules: texts::rules(&deviations),
                panels,
                omitted,
                kind: Kind::Summary,
                language: language(),
            }
        })
    }
}
