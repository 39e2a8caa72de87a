//! The test of a set of rewritten rules: the bet, the search in the worker, and its verdict.

use crate::browser::worker::Worker;
use crate::i18n;
use raft_sim::Recording;
use raft_sim::edits::{EditSearch, Expression, Finding};
use raftarium_finder::{EditRequest, Report, Stage};
use yew::Callback;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Bet {
    LosesData,
    GetsStuck,
    Works,
}

/// News from the worker of the trial with this number.
pub struct WorkerNews(u32, News);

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
    /// Dropping the worker ends its search.
    Searching {
        worker: Option<Worker>,
        runs: u32,
        percent: u64,
    },
    Harmful(Box<Finding>),
    NoFailure {
        runs: u32,
    },
    Failed(String),
}

pub(super) struct Trial {
    number: u32,
    pub(super) edits: Vec<Expression>,
    /// The search runs while the user thinks, but nothing of it is shown before the bet.
    pub(super) bet: Option<Bet>,
    pub(super) outcome: Outcome,
}

impl Trial {
    pub(super) fn start(number: u32, edits: Vec<Expression>, send: Callback<WorkerNews>) -> Self {
        let request = EditRequest(edits.clone()).to_strings();
        yew::platform::spawn_local(async move {
            let reports = send.clone();
            let started = Worker::start(request, move |report| {
                reports.emit(WorkerNews(number, News::Report(report)));
            })
            .await;
            send.emit(WorkerNews(
                number,
                started.map_or_else(|error| News::Report(Report::failed(error)), News::Started),
            ));
        });
        Self {
            number,
            edits,
            bet: None,
            outcome: Outcome::Searching {
                worker: None,
                runs: 0,
                percent: 0,
            },
        }
    }

    pub(super) fn take(&mut self, WorkerNews(number, news): WorkerNews) {
        let Outcome::Searching {
            worker,
            runs,
            percent,
        } = &mut self.outcome
        else {
            return;
        };
        match news {
            _ if number != self.number => {}
            News::Started(started) => *worker = Some(started),
            News::Report(report) => match report.stage {
                Stage::Searching | Stage::Shrinking => {
                    (*runs, *percent) = (
                        report.tried,
                        u64::from(report.kilo_events) * 100_000 / EditSearch::EVENTS,
                    );
                }
                Stage::NotFound => self.outcome = Outcome::NoFailure { runs: report.tried },
                Stage::Failed => self.outcome = Outcome::Failed(report.error),
                Stage::Done => {
                    let recording = report.recording.and_then(|json| Recording::from_json(&json).ok());
                    let finding = recording
                        .and_then(|recording| Finding::of(&recording))
                        .map(Box::new);
                    self.outcome = finding
                        .map_or_else(|| Outcome::Failed(i18n::WORKER_STOPPED.into()), Outcome::Harmful);
                }
            },
        }
    }

    /// Returns the bet that wins, once the search is over.
    pub(super) fn winning_bet(&self) -> Option<Bet> {
        match &self.outcome {
            Outcome::Harmful(finding) if finding.harm.is_unsafe() => Some(Bet::LosesData),
            Outcome::Harmful(_) => Some(Bet::GetsStuck),
            Outcome::NoFailure { .. } => Some(Bet::Works),
            Outcome::Searching { .. } | Outcome::Failed(_) => None,
        }
    }
}
