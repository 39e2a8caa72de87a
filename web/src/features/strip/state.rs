//! Which strip is shown, and what its buttons do.

use crate::browser::files;
use crate::features::layout::{FullPage, StripOf};
use crate::features::request::{Reply, Request};
use crate::features::strip::{picture, texts};
use crate::i18n::language;
use raft_lab::Lab;
use raft_lab::command::Command;
use raft_lab::modes::place::Place;
use raft_lab::visit::route::Route;
use raft_lab::visit::runs::Runs;
use raft_narration::strip::Strip;
use raft_narration::strip::history::Verdict;
use raft_sim::Fingerprint;
use raft_sim::given::Table;
use std::rc::Rc;

#[derive(Clone, Copy, Debug)]
pub enum Msg {
    Watch,
    Share,
    /// Show the replay with the paper's rules, or leave it.
    Compare,
    Save,
    /// Ask about the same logs in the later term in which they occur.
    Later,
    /// Ask about the same logs in the larger cluster in which they occur.
    Larger,
    /// Go to the moment of the panel at this position.
    GoTo(usize),
}

#[derive(Default)]
pub struct StripPage {
    pub(super) strip: Option<Rc<Strip>>,
    /// The same actions with the paper's rules, while they are shown instead.
    pub(super) with_paper: Option<Rc<Strip>>,
    /// What the strip was made for. Back may lead from one run's strip to another's.
    made_for: Option<(StripOf, Fingerprint, Option<Table>)>,
}

impl StripPage {
    /// Makes the strip of the open page. Must be called after each message.
    pub fn follow(&mut self, lab: &mut Lab, page: Option<&FullPage>) {
        let Some(FullPage::Strip(of)) = page else {
            return *self = Self::default();
        };
        let made_for = Some((
            of.clone(),
            lab.cluster().fingerprint(),
            lab.cluster().given().cloned(),
        ));
        if self.made_for != made_for
            || self
                .strip
                .as_ref()
                .is_some_and(|strip| strip.language != language())
        {
            let strip = match of {
                StripOf::Run => Some(Rc::new(Strip::of(lab.run()))),
                StripOf::Table => lab.change_logs(|logs, _| logs.history()),
                StripOf::Harm(run) => Strip::of_harm(run).map(Rc::new),
            };
            (self.strip, self.with_paper, self.made_for) = (strip, None, made_for);
        }
    }

    pub fn strip(&self) -> Option<&Strip> {
        self.strip.as_deref()
    }

    pub(super) fn shown(&self) -> Option<&Rc<Strip>> {
        self.with_paper.as_ref().or(self.strip.as_ref())
    }

    pub fn update(&mut self, msg: Msg, lab: &mut Lab, runs: &mut Runs) -> Reply {
        match (msg, self.shown()) {
            (_, None) => Reply::NOTHING,
            (Msg::Watch, Some(strip)) => {
                runs.open_strip(strip, lab);
                Reply::from(Request::RevealStage).and(Request::Play(true))
            }
            (Msg::Share, _) => Request::Command(Command::CopyLink).into(),
            (Msg::Later | Msg::Larger, Some(strip)) => {
                let table = strip.answer().and_then(|answer| match &answer.verdict {
                    Verdict::No { later, .. } if matches!(msg, Msg::Later) => later.as_ref(),
                    Verdict::No { larger, .. } => larger.as_ref(),
                    Verdict::Yes(_) | Verdict::Undecided => None,
                });
                table.map_or(Reply::NOTHING, |table| {
                    Request::GoTo(Route::from(Place::of_table(table)).under(FullPage::Strip(StripOf::Table)))
                        .into()
                })
            }
            (Msg::GoTo(_), Some(strip)) if strip.answer().is_some() && strip.recording().is_none() => {
                Request::ClosePage.into()
            }
            (Msg::GoTo(position), Some(strip)) => {
                strip.panels.get(position).map_or(Reply::NOTHING, |panel| {
                    runs.open_strip(strip, lab);
                    Reply::from(Request::RevealStage).and(Request::SeekEvent(panel.event))
                })
            }
            (Msg::Save, Some(strip)) => {
                let file = picture::svg(strip).and_then(|svg| files::blob("image/svg+xml", &svg));
                Request::Download("raftarium-strip.svg".to_owned(), file).into()
            }
            (Msg::Compare, Some(strip)) => {
                let is_back = self.with_paper.is_some();
                self.with_paper = strip.with_paper().map(Rc::new);
                if !is_back && self.with_paper.is_none() {
                    lab.show_error(texts::NO_REPLAY);
                }
                Reply::RENDER
            }
        }
    }
}
