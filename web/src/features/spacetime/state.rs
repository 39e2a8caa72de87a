//! Controls the space-time diagram.

use crate::browser::listen::Listener;
use crate::features::page::Page;
use crate::features::request::Request;
use crate::features::spacetime::content::{Chart, Direction, Spacetime};
use crate::features::spacetime::gestures;
use crate::features::spacetime::painter::Diagram;
use crate::features::spacetime::view::{PickedView, SpacetimePanel};
use crate::i18n;
use crate::ui::geometry::Size;
use raft_lab::Lab;
use raft_lab::selection::cause::DiagramViewport;
use raft_narration::story::feed::Line;
use raft_narration::story::why::Question;
use raft_sim::story::Importance;
use raft_sim::{EventId, Observed};
use std::rc::Rc;
use web_sys::Element;
use yew::prelude::*;

/// The keys that the diagram uses while it has the focus.
pub const KEYS: [&str; 10] = [
    "+",
    "=",
    "-",
    "PageUp",
    "PageDown",
    "End",
    "ArrowUp",
    "ArrowDown",
    "ArrowLeft",
    "ArrowRight",
];

#[derive(Clone, Copy, Debug)]
pub enum Msg {
    /// Pick an event in the diagram; `None` clears the picked event.
    Pick(Option<EventId>),
    /// Scroll the diagram by this many pixels, towards later times if positive.
    Pan(f64),
    /// Zoom the diagram by this factor around a vertical position in pixels, or around its middle if the
    /// position is `None`.
    Zoom(f64, Option<f64>),
    /// Let the diagram follow the current time.
    Follow,
    /// Switch between the wide and the narrow diagram.
    Wide,
    /// Highlight the effects of the picked event (`true`) or its causes (`false`).
    Effects(bool),
}

pub struct DiagramPanel {
    diagram: Diagram,
    view: Spacetime,
    host: NodeRef,
    size: Size,
    /// True if the diagram fills the whole side panel.
    pub wide: bool,
    send: Callback<Msg>,
    _listeners: (Listener<WheelEvent>, Vec<Listener<PointerEvent>>),
}

impl DiagramPanel {
    pub fn new(send: Callback<Msg>) -> Self {
        let diagram = Diagram::new();
        let listeners = (
            gestures::wheel(diagram.element(), &send),
            gestures::touches(diagram.element(), &send),
        );
        Self {
            diagram,
            view: Spacetime::default(),
            host: NodeRef::default(),
            size: Size::default(),
            wide: false,
            send,
            _listeners: listeners,
        }
    }

    pub fn update(&mut self, msg: Msg, lab: &mut Lab) {
        let now = lab.now();
        match msg {
            Msg::Pick(event) => lab.pick(event, false),
            Msg::Effects(effects) => {
                let event = lab.selected().cause().picked().map(|picked| picked.event);
                lab.pick(event, effects);
            }
            Msg::Pan(by) => {
                let viewport = self.chart(lab).moved(by, now);
                look(lab, viewport);
            }
            Msg::Zoom(factor, around) => {
                let around = around.unwrap_or(self.size.height / 2.0);
                let viewport = self.chart(lab).zoomed(factor, around, now);
                look(lab, viewport);
            }
            Msg::Follow => {
                let viewport = lab.selected().cause().look;
                look(
                    lab,
                    DiagramViewport {
                        until: None,
                        ..viewport
                    },
                );
            }
            Msg::Wide => self.wide = !self.wide,
        }
    }

    fn chart(&self, lab: &Lab) -> Chart {
        let lanes = lab.cluster().node_ids().count() + 1;
        Chart::of(self.size, lanes, lab.selected().cause().look, lab.now())
    }

    pub fn paint(&mut self, lab: &Lab) {
        if self.size.height < 40.0 {
            return;
        }
        let chart = self.chart(lab);
        self.view = Spacetime::of(lab.cluster(), chart.window());
        let cause = lab.selected().cause();
        self.diagram
            .paint(&self.view, &chart, cause.highlights(), cause.picked());
    }

    /// Adapts the diagram to the size of its panel.
    pub fn fit(&mut self, lab: &Lab) {
        let Some(host) = self.host.cast::<Element>() else {
            return;
        };
        let size = Size::new(f64::from(host.client_width()), f64::from(host.client_height()));
        if size != self.size {
            self.size = size;
            self.paint(lab);
        }
    }

    /// Handles one of the [`KEYS`].
    pub fn key(&mut self, key: &str, lab: &mut Lab) {
        let msg = match key {
            "+" | "=" => Msg::Zoom(1.6, None),
            "-" => Msg::Zoom(1.0 / 1.6, None),
            "PageUp" => Msg::Pan(-0.8 * self.size.height),
            "PageDown" => Msg::Pan(0.8 * self.size.height),
            "End" => Msg::Follow,
            _ => return self.pick_next(key, lab),
        };
        self.update(msg, lab);
    }

    /// Picks the next event in the direction of an arrow key.
    fn pick_next(&mut self, key: &str, lab: &mut Lab) {
        let direction = match key {
            "ArrowUp" => Direction::Up,
            "ArrowDown" => Direction::Down,
            "ArrowLeft" => Direction::Left,
            "ArrowRight" => Direction::Right,
            _ => return,
        };
        let picked = lab.selected().cause().picked();
        let (from, effects) = (
            picked.map(|picked| picked.event),
            picked.is_some_and(|picked| picked.effects),
        );
        // The next event may be outside the visible part of the diagram, so scroll and search again.
        let event = self.view.go(from, direction).or_else(|| {
            let by = match direction {
                Direction::Up => -0.5,
                Direction::Down => 0.5,
                _ => return None,
            };
            let viewport = self.chart(lab).moved(by * self.size.height, lab.now());
            look(lab, viewport);
            self.view = Spacetime::of(lab.cluster(), self.chart(lab).window());
            self.view.go(from, direction)
        });
        if let Some(event) = event {
            lab.pick(Some(event), effects);
            self.scroll_to(event, lab);
        }
    }

    /// Scrolls the diagram if the event is out of view.
    pub fn scroll_to(&self, event: EventId, lab: &mut Lab) {
        let at = lab.cluster().journal().get(event).map(|record| record.at);
        if let Some(at) = at {
            let viewport = self
                .chart(lab)
                .showing(lab.selected().cause().look, at, lab.now());
            look(lab, viewport);
        }
    }

    /// Describes the picked event, and at most two other important events that the diagram shows as the same
    /// dot.
    pub fn picked_view(&self, lab: &Lab) -> PickedView {
        let cause = lab.selected().cause();
        let Some(picked) = cause.picked() else {
            return PickedView::default();
        };
        let journal = lab.cluster().journal();
        let line = |event: EventId| {
            let record = journal.get(event)?;
            Some(Rc::new(Line {
                id: event,
                at: record.at,
                description: i18n::describe(record),
            }))
        };
        let beside = self.view.dot_of(picked.event).map(|dot| dot.events.as_slice());
        let others = beside
            .unwrap_or_default()
            .iter()
            .filter(|event| **event != picked.event);
        let others = others.filter_map(|event| line(*event));
        let main = others
            .filter(|line| line.description.importance > Importance::Noise)
            .take(2);
        PickedView {
            lines: line(picked.event).into_iter().chain(main).collect(),
            picked: Some(picked.clone()),
        }
    }

    pub fn view(&self, page: &Page, picked: &Rc<PickedView>) -> Html {
        let emit = |msg: fn() -> Msg| self.send.reform(move |()| msg());
        html! {
            <SpacetimePanel
                svg={self.diagram.element().clone()} host={self.host.clone()}
                picked={picked.clone()} follows={page.lab.selected().cause().look.until.is_none()}
                heartbeats_hidden={self.view.heartbeats_hidden} wide={(!page.layout.compact).then_some(self.wide)}
                onzoom={self.send.reform(|factor| Msg::Zoom(factor, None))}
                onfollow={emit(|| Msg::Follow)} onwide={emit(|| Msg::Wide)}
                oneffects={self.send.reform(Msg::Effects)}
                onwhy={page.on(|event| Request::Ask(Question::Event(event)))}
                onclose={emit(|| Msg::Pick(None))} />
        }
    }
}

fn look(lab: &mut Lab, viewport: DiagramViewport) {
    lab.change(|parts, _| parts.selected.look(viewport));
}
