//! The test of a set of rewritten rules: the bet, the search in the workers, and its verdict.
//!
//! Round 0 gives the first verdict. Unless that is the worst one, further rounds follow while it is in sight.

use crate::browser::worker::Worker;
use crate::browser::{now, window};
use crate::features::rules::texts;
use crate::i18n::{self, Text};
use raft_narration::strip::Strip;
use raft_sim::Recording;
use raft_sim::edits::{EditSearch, Expression, Harm};
use raftarium_worker::{EditRequest, Report, Stage};
use std::rc::Rc;
use yew::Callback;

/// How long the rounds after the first verdict go on.
const LATER_ROUNDS_MILLIS: f64 = 60_000.0;
/// Each worker has its own copy of the program's memory.
const WORKERS_MAX: f64 = 8.0;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Bet {
    LosesData,
    GetsStuck,
    Works,
}

const BETS: [Bet; 3] = [Bet::LosesData, Bet::GetsStuck, Bet::Works];

/// News from a worker: the number of its trial, and its round.
pub struct WorkerNews(u32, u32, News);

enum News {
    Started(Worker),
    Report(Report),
}

impl std::fmt::Debug for WorkerNews {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("WorkerNews")
    }
}

pub(super) enum Outcome {
    Searching {
        percent: u64,
    },
    Harmful(Rc<Strip>),
    /// The runs are counted when the search comes to rest, so that a screen reader does not read each report.
    NoFailure {
        runs: u32,
    },
    Failed(String),
}

struct Round {
    number: u32,
    /// Dropping the worker ends its search.
    worker: Option<Worker>,
    runs: u32,
}

pub(super) struct Trial {
    number: u32,
    pub(super) edits: Vec<Expression>,
    /// The search runs while the user thinks, but nothing of it is shown before the bet.
    pub(super) bet: Option<Bet>,
    pub(super) outcome: Outcome,
    was_stuck: bool,
    running: Vec<Round>,
    next_round: u32,
    finished_runs: u32,
    later_millis: f64,
    /// When `later_millis` was last brought up to date.
    counted_at: f64,
    send: Callback<WorkerNews>,
}

impl Trial {
    pub(super) fn start(number: u32, edits: Vec<Expression>, send: Callback<WorkerNews>) -> Self {
        let mut trial = Self::new(number, edits, send);
        trial.start_round();
        trial
    }

    const fn new(number: u32, edits: Vec<Expression>, send: Callback<WorkerNews>) -> Self {
        Self {
            number,
            edits,
            bet: None,
            outcome: Outcome::Searching { percent: 0 },
            was_stuck: false,
            running: Vec::new(),
            next_round: 0,
            finished_runs: 0,
            later_millis: 0.0,
            counted_at: 0.0,
            send,
        }
    }

    /// Returns the bet, the verdict and the edits as text.
    pub(super) fn to_saved(&self) -> String {
        let verdict = match &self.outcome {
            Outcome::Harmful(strip) => strip.recording().map(Recording::to_letters).unwrap_or_default(),
            Outcome::NoFailure { runs } => runs.to_string(),
            Outcome::Searching { .. } | Outcome::Failed(_) => String::new(),
        };
        let bet = self.bet.map_or(BETS.len(), |bet| bet as usize);
        format!("{bet} {} {verdict}{}", self.was_stuck, text_of(&self.edits))
    }

    /// Returns the saved trial, if it is about these edits. A search that had no verdict yet begins again.
    pub(super) fn restored(saved: &str, edits: Vec<Expression>, send: Callback<WorkerNews>) -> Option<Self> {
        let (head, _) = saved.split_once('\n')?;
        (saved[head.len()..] == text_of(&edits)).then_some(())?;
        let [bet, was_stuck, verdict] = Vec::from_iter(head.split(' '))[..] else {
            return None;
        };
        let mut trial = Self::new(0, edits, send);
        (trial.bet, trial.was_stuck) = (BETS.get(bet.parse::<usize>().ok()?).copied(), was_stuck == "true");
        let harm = || {
            Strip::of_harm(&Recording::from_letters(verdict).ok()?)
                .map(|strip| Outcome::Harmful(Rc::new(strip)))
        };
        trial.finished_runs = verdict.parse().unwrap_or(0);
        match (trial.finished_runs > 0)
            .then_some(Outcome::NoFailure {
                runs: trial.finished_runs,
            })
            .or_else(harm)
        {
            Some(outcome) => (trial.outcome, trial.later_millis) = (outcome, LATER_ROUNDS_MILLIS),
            None => trial.start_round(),
        }
        Some(trial)
    }

    fn start_round(&mut self) {
        let (trial, round, send) = (self.number, self.next_round, self.send.clone());
        let edits = self.edits.clone();
        let request = EditRequest { edits, round }.to_strings();
        yew::platform::spawn_local(async move {
            let reports = send.clone();
            let on_report = move |report| reports.emit(WorkerNews(trial, round, News::Report(report)));
            let news = Worker::start(request, on_report).await;
            let news = news.map_or_else(|error| News::Report(Report::failed(error)), News::Started);
            send.emit(WorkerNews(trial, round, news));
        });
        self.next_round += 1;
        self.running.push(Round {
            number: round,
            worker: None,
            runs: 0,
        });
    }

    /// Starts or stops the later rounds. Must be called after each message.
    pub(super) fn search_on(&mut self, is_in_sight: bool) {
        let may_get_worse = match &self.outcome {
            Outcome::Searching { .. } => return self.counted_at = now(),
            Outcome::Harmful(strip) => !is_unsafe(strip),
            Outcome::NoFailure { .. } => true,
            Outcome::Failed(_) => false,
        };
        let elapsed = now() - std::mem::replace(&mut self.counted_at, now());
        self.later_millis += if self.running.is_empty() { 0.0 } else { elapsed };
        if may_get_worse && is_in_sight && self.later_millis < LATER_ROUNDS_MILLIS {
            #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "clamped")]
            let workers =
                (window().navigator().hardware_concurrency() - 1.0).clamp(1.0, WORKERS_MAX) as usize;
            while self.running.len() < workers {
                self.start_round();
            }
            return;
        }
        self.finished_runs = self.runs();
        self.running.clear();
        if let Outcome::NoFailure { runs } = &mut self.outcome {
            *runs = self.finished_runs;
        }
    }

    pub(super) const fn is_searching(&self) -> bool {
        !self.running.is_empty()
    }

    pub(super) fn runs(&self) -> u32 {
        self.running
            .iter()
            .fold(self.finished_runs, |sum, round| sum + round.runs)
    }

    /// Returns `true` if there is a new harm.
    pub(super) fn take(&mut self, WorkerNews(trial, round, news): WorkerNews) -> bool {
        let position = self.running.iter().position(|running| running.number == round);
        let Some(position) = position.filter(|_| trial == self.number) else {
            return false;
        };
        let report = match news {
            News::Started(worker) => {
                self.running[position].worker = Some(worker);
                return false;
            }
            News::Report(report) => report,
        };
        self.running[position].runs = report.tried;
        let outcome = match report.stage {
            Stage::Searching | Stage::Shrinking => {
                if let Outcome::Searching { percent } = &mut self.outcome {
                    *percent = u64::from(report.kilo_events) * 100_000 / EditSearch::EVENTS;
                }
                return false;
            }
            Stage::NotFound => Outcome::NoFailure { runs: report.tried },
            Stage::Failed => Outcome::Failed(report.error),
            Stage::Done => {
                let recording = report.recording.and_then(|json| Recording::from_json(&json).ok());
                match recording.as_ref().and_then(Strip::of_harm) {
                    Some(strip) => Outcome::Harmful(Rc::new(strip)),
                    None => Outcome::Failed(i18n::WORKER_STOPPED.into()),
                }
            }
        };
        self.finished_runs += self.running.swap_remove(position).runs;
        let is_harm = matches!(outcome, Outcome::Harmful(_));
        self.was_stuck |= matches!(&outcome, Outcome::Harmful(strip) if !is_unsafe(strip));
        match outcome {
            _ if round == 0 || is_harm => self.outcome = outcome,
            // The first verdict stands, and no further worker is tried.
            Outcome::Failed(_) => self.later_millis = LATER_ROUNDS_MILLIS,
            _ => {}
        }
        is_harm
    }

    /// Writes the strip again, after a change of language.
    pub(super) fn discard_texts(&mut self) {
        if let Outcome::Harmful(strip) = &mut self.outcome
            && let Some(new) = strip.recording().and_then(Strip::of_harm)
        {
            *strip = Rc::new(new);
        }
    }

    /// A search can refute only the bet that the rules work, or show a worse harm than the user has bet on.
    pub(super) fn bet_result(&self) -> Option<Text> {
        Some(match (self.bet?, &self.outcome) {
            (_, Outcome::Searching { .. } | Outcome::Failed(_)) => return None,
            (Bet::Works, Outcome::NoFailure { .. }) => texts::BET_HOLDS,
            (Bet::GetsStuck, _) if self.was_stuck => texts::BET_WON,
            (Bet::LosesData, Outcome::Harmful(strip)) if is_unsafe(strip) => match strip.harm() {
                Some(Harm::LostWrite { .. }) => texts::BET_WON,
                _ => texts::BET_COUNTS,
            },
            (Bet::LosesData, _) | (_, Outcome::NoFailure { .. }) => texts::BET_OPEN,
            (Bet::Works | Bet::GetsStuck, Outcome::Harmful(_)) => texts::BET_LOST,
        })
    }
}

fn text_of(edits: &[Expression]) -> String {
    edits
        .iter()
        .flat_map(|edit| ["\n", edit.rule().name(), " ", edit.text()])
        .collect()
}

pub(super) fn is_unsafe(strip: &Strip) -> bool {
    strip.harm().is_some_and(Harm::is_unsafe)
}
