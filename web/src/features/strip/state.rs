//! Which strip is shown, and what its buttons do.

use crate::browser::files;
use crate::features::layout::Overlay;
use crate::features::request::{Reply, Request};
use crate::features::runs::Runs;
use crate::features::runs::found::{share, show_run, watch};
use crate::features::strip::{picture, texts};
use raft_lab::Lab;
use raft_lab::command::Command;
use raft_lab::modes::given::history_fragment;
use raft_lab::strip::Strip;
use raft_lab::strip::history::Verdict;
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
    /// Go to the moment of the panel at this position.
    GoTo(usize),
    /// A search has opened its run. If a switch makes it fail, show why.
    Found,
}

#[derive(Default)]
pub struct StripPage {
    pub(super) strip: Option<Rc<Strip>>,
    /// The same actions with the paper's rules, while they are shown instead.
    pub(super) with_paper: Option<Rc<Strip>>,
    /// What the verdict adds, such as the result of a bet.
    pub(super) remark: String,
}

pub(super) fn later_table(strip: &Strip) -> Option<&Table> {
    match &strip.answer.as_ref()?.verdict {
        Verdict::No { later, .. } => later.as_ref(),
        Verdict::Yes | Verdict::Undecided => None,
    }
}

impl StripPage {
    pub fn open(&mut self, strip: Rc<Strip>, remark: String) -> Reply {
        *self = Self {
            strip: Some(strip),
            with_paper: None,
            remark,
        };
        Request::Open(Overlay::Strip).into()
    }

    pub fn summarise(&mut self, lab: &Lab) -> Reply {
        self.open(Rc::new(Strip::of(lab.run())), String::new())
    }

    pub(super) fn shown(&self) -> Option<&Rc<Strip>> {
        self.with_paper.as_ref().or(self.strip.as_ref())
    }

    pub fn update(&mut self, msg: Msg, lab: &mut Lab, runs: &mut Runs) -> Reply {
        match (msg, self.shown()) {
            (Msg::Found, _) if !runs.is_loading() && lab.cluster().violations().next().is_some() => {
                self.summarise(lab)
            }
            (Msg::Found, _) | (_, None) => Reply::NOTHING,
            (Msg::Watch, Some(strip)) => watch(strip, lab, runs),
            (Msg::Share, Some(strip)) if strip.answer.is_some() => Request::Command(Command::CopyLink).into(),
            (Msg::Later, Some(strip)) => later_table(strip).map_or(Reply::NOTHING, |table| {
                Request::GoTo(history_fragment(table)).into()
            }),
            (Msg::GoTo(_), Some(strip)) if strip.answer.is_some() && strip.recording.is_none() => {
                lab.back_to_table();
                Request::CloseOverlay.into()
            }
            (Msg::Share, Some(strip)) => share(strip, lab, runs),
            (Msg::GoTo(position), Some(strip)) => {
                strip.panels.get(position).map_or(Reply::NOTHING, |panel| {
                    show_run(strip, lab, runs)
                        .and(Request::RevealStage)
                        .and(Request::SeekEvent(panel.event))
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
