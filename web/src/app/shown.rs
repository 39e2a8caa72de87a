//! The data that each panel showed when it was last drawn. The page is drawn again only if the data has
//! changed.

use crate::app::App;
use crate::browser::{crash, now};
use crate::features::branches::lanes::{LanesView, lanes_of};
use crate::features::challenges::state::TaskState;
use crate::features::client::content::{Submission, last_typed};
use crate::features::inspector::content::Inspector;
use crate::features::invariants::content::InvariantsView;
use crate::features::layout::Panel;
use crate::features::lessons::LessonPanel;
use crate::features::live::view::LiveView;
use crate::features::metrics::content::{MetricsView, metrics_of};
use crate::features::opening::Progress;
use crate::features::spacetime::view::PickedView;
use crate::features::story::narration::announce_step;
use crate::features::table::content::{Row, table};
use crate::features::timeline::content::{TimelineView, timeline_of};
use raft_lab::command::Facts;
use raft_lab::narration::notices::Notice;
use raft_lab::playback::clock::Speed;
use raft_narration::story::caption::Caption;
use raft_narration::story::feed::FeedView;
use raft_narration::story::step::Step;
use std::iter::zip;
use std::mem::discriminant;
use std::rc::Rc;

/// Minimum time between two updates of the table view while the run plays.
const TABLE_UPDATE_INTERVAL_MILLIS: f64 = 500.0;

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct ViewState {
    pub(crate) caption: Caption,
    pub(crate) step: Option<Rc<Step>>,
    pub(crate) feed: Rc<FeedView>,
    pub(crate) inspector: Rc<Inspector>,
    pub(crate) invariants: Rc<InvariantsView>,
    pub(crate) timeline: Rc<TimelineView>,
    pub(crate) metrics: Rc<MetricsView>,
    pub(crate) picked: Rc<PickedView>,
    pub(crate) table: Rc<Vec<Row>>,
    pub(crate) lanes: Rc<LanesView>,
    pub(crate) facts: Facts,
    pub(crate) notice: Option<Notice>,
    pub(crate) opening: Progress,
    /// Length of the clip that is being recorded, in seconds.
    pub(crate) clip: Option<u64>,
    pub(crate) last: Option<Submission>,
    pub(crate) lesson: Option<LessonPanel>,
    task: Option<TaskState>,
    actions: usize,
    pub(crate) live: Option<LiveView>,
    pub(crate) speed: Speed,
    pub(crate) seed: u64,
    /// Latest sentence of the narration for screen readers.
    pub(crate) narration: String,
    pub(crate) times: UpdateTimes,
}

/// The time at which the table last changed, in milliseconds. Any two values compare as equal,
/// so that a new time alone never causes a redraw.
#[derive(Clone, Debug, Default)]
pub(crate) struct UpdateTimes {
    table: f64,
}

impl PartialEq for UpdateTimes {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

/// Returns the old pointer if its value equals `new`, which makes later comparisons cheap.
fn reuse<T: PartialEq>(old: &Rc<T>, new: T) -> Rc<T> {
    if **old == new {
        Rc::clone(old)
    } else {
        Rc::new(new)
    }
}

impl App {
    fn follow_task(&mut self) -> Option<TaskState> {
        let task = TaskState::of(&self.visit.lab);
        if task.zip(self.shown.task).is_some_and(|(task, old)| task != old) {
            self.visit.layout.close_panel();
        }
        let has_details =
            self.visit.lab.selection().is_some() || self.visit.lab.selected().cause().why.is_some();
        if task.is_some() && self.visit.layout.shows(Panel::Inspector) && !has_details {
            self.visit.layout.close_panel();
        }
        task
    }

    /// Opens a closed panel when a step comes into sight, or an invariant breaks.
    fn open_panel_for_news(&mut self, shown: &ViewState) {
        let has_news = |shown: &ViewState| [shown.step.is_some(), shown.invariants.broken() > 0];
        let is_new = zip(has_news(shown), has_news(&self.shown)).any(|(is, was)| is && !was);
        let has_panel = self.is_framed() && !self.visit.layout.compact;
        let is_wanted = has_panel && !self.visit.lab.is_in_chapter() && !self.visit.layout.slides;
        if is_new && is_wanted && !self.visit.layout.is_panel_open {
            self.visit.layout.show(self.visit.layout.home_tab);
        }
    }

    /// Chooses what a screen reader says next.
    fn narrate(&mut self, shown: &mut ViewState, now: f64) {
        let (lab, old, narrator) = (&self.visit.lab, &self.shown, &mut self.panels.narrator);
        if old.lesson.as_ref().map(discriminant) != shown.lesson.as_ref().map(discriminant) {
            shown.narration.clear();
        }
        let of_story = self.preferences.narration_on.then(|| {
            let caption = lab.narration().caption(lab.cluster());
            narrator.narrate(lab.narration().story(), &caption, now)
        });
        let of_panel = shown.lesson.as_ref().and_then(|panel| panel.announcement(lab));
        if shown.step.is_some() {
            narrator.skip();
            if shown.step != old.step {
                shown.narration = announce_step(&shown.caption, &old.narration);
                // The step may have completed an exercise or a challenge.
                if let Some(news) = of_panel.filter(|_| shown.lesson != old.lesson) {
                    shown.narration += &format!(" {news}");
                }
            }
            return;
        }
        if let Some(sentence) = of_panel.or_else(|| lab.announcement()).or(of_story.flatten()) {
            shown.narration = sentence;
        }
        if shown.opening.has_ended {
            shown.narration = format!("{} {}", shown.caption.says, shown.caption.why);
        }
    }

    /// Collects the data for all panels. Returns `true` if it differs from what was drawn last.
    pub(super) fn refresh(&mut self) -> bool {
        // A script may have acted, and a crash must not lose that.
        let actions = self.visit.lab.run().actions().len();
        if actions != self.shown.actions {
            crash::set_recording(self.visit.lab.history().replayable_recording());
        }
        let task = self.follow_task();
        let diagram = self
            .visit
            .layout
            .shows(Panel::Spacetime)
            .then_some(&mut self.panels.diagram);
        let picked = diagram.map_or_else(PickedView::default, |diagram| {
            diagram.paint(&self.visit.lab);
            diagram.picked_view(&self.visit.lab)
        });
        let now = now();
        let old = &self.shown;
        let span = self.visit.lab.playback().shown_span();
        let mut shown = ViewState {
            caption: self.visit.lab.caption(),
            step: self.visit.lab.shown_step().cloned(),
            feed: if self.visit.layout.shows(Panel::Feed) {
                reuse(&old.feed, self.visit.lab.feed())
            } else {
                Rc::clone(&old.feed)
            },
            inspector: reuse(
                &old.inspector,
                Inspector::of(self.visit.lab.history().viewed(), self.visit.lab.selection()),
            ),
            invariants: reuse(
                &old.invariants,
                InvariantsView::of(self.visit.lab.narration().invariants(), self.visit.lab.cluster()),
            ),
            timeline: reuse(&old.timeline, timeline_of(&self.visit.lab)),
            metrics: if self.visit.layout.shows(Panel::Metrics) {
                reuse(&old.metrics, metrics_of(&self.visit.lab))
            } else {
                Rc::clone(&old.metrics)
            },
            picked: reuse(&old.picked, picked),
            lanes: reuse(
                &old.lanes,
                lanes_of(&self.visit.lab, |at| span.position(at).clamp(0.0, 1.0)),
            ),
            table: Rc::clone(&old.table),
            facts: Facts {
                new_version: self.panels.menu.new_version,
                slides: self.visit.layout.slides,
                can_record_clips: self.sharing.export.can_record_clips,
                ..self.visit.lab.facts()
            },
            notice: self.visit.lab.notice().cloned(),
            opening: self.visit.lab.opening_progress(),
            clip: self
                .sharing
                .export
                .clip
                .as_ref()
                .map(crate::features::share::clip::Clip::seconds),
            last: last_typed(self.visit.lab.cluster()),
            lesson: LessonPanel::of(&self.visit.lab),
            task,
            actions,
            live: self.live.view_data(&self.visit.lab),
            speed: self.visit.lab.speed(),
            seed: self.visit.lab.cluster().seed(),
            narration: old.narration.clone(),
            times: old.times.clone(),
        };
        if (self.preferences.table || self.embed.is_some() || self.visit.layout.slides)
            && (!self.visit.lab.playing() || now - old.times.table >= TABLE_UPDATE_INTERVAL_MILLIS)
        {
            shown.table = reuse(&old.table, table(self.visit.lab.cluster()));
            shown.times.table = now;
        }
        self.open_panel_for_news(&shown);
        self.narrate(&mut shown, now);
        let has_new_rule = self.visit.layout.shows(Panel::Rules)
            && self.panels.rules.follow(&self.visit.lab, shown.caption.event);
        let changed = has_new_rule || shown != self.shown;
        self.shown = shown;
        if let Some(embedded) = &mut self.embed {
            embedded.notify_host(&self.visit.lab, self.visit.is_ready());
        }
        changed
    }
}
