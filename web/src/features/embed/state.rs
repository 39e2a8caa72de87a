//! State of an embedded page: its controls, and messages to and from the host page.

use crate::browser::listen::VisibilityObserver;
use crate::browser::{address, later, now};
use crate::features::command_button::CommandButton;
use crate::features::embed::host::Host;
use crate::features::embed::talk::{Ask, Fault, Outgoing, Pace, State, Turn};
use crate::features::embed::texts;
use crate::features::page::Page;
use crate::features::request::{Reply, Request};
use crate::features::runs::embedding::Embed;
use crate::features::table::content::Row;
use crate::features::timeline::content::TimelineView;
use crate::features::timeline::state as timeline;
use crate::features::timeline::transport::play_button;
use crate::features::timeline::view::Head;
use crate::features::timeline::view::Timeline;
use crate::lab::Lab;
use crate::lab::command::Command;
use crate::lab::story::caption::Caption;
use crate::ui::icons::Icon;
use raft_sim::link::Link;
use std::rc::Rc;
use web_sys::Element;
use yew::prelude::*;

/// Yew messages of an embedded page.
#[derive(Debug)]
pub enum Msg {
    /// The frame was scrolled into or out of view.
    Seen(bool),
    /// Update the link to the full page, because the user is about to open it.
    PointOut,
    /// The host page sent a message, which may be invalid.
    Heard(Result<Ask, Fault>),
    /// The timer for sending the next state to the host page has ended.
    SendState,
}

pub struct Embedded {
    /// True if the caption, the timeline and the buttons are shown.
    pub controls: bool,
    way_out: NodeRef,
    /// True if the frame is in view. The run plays only then.
    pub seen: bool,
    watch: Option<VisibilityObserver>,
    /// Connection to the host page; `None` if the address names no host.
    host: Option<Host>,
    pace: Pace,
    /// Last state sent to the host page; `None` if none was sent.
    last_sent: Option<State>,
    send: Callback<Msg>,
}

impl Embedded {
    /// Starts to listen to the host page if the address names its origin.
    pub fn new(embed: &Embed, send: Callback<Msg>) -> Self {
        let heard = send.reform(Msg::Heard);
        let host = embed
            .host
            .as_deref()
            .and_then(|host| Host::of(host, move |ask| heard.emit(ask)));
        Self {
            controls: embed.controls,
            way_out: NodeRef::default(),
            seen: true,
            watch: None,
            host,
            pace: Pace::default(),
            last_sent: None,
            send,
        }
    }

    /// `ready` is false while the run is still loading.
    #[inline(never)]
    pub fn update(&mut self, msg: Msg, lab: &mut Lab, ready: bool) -> Reply {
        match msg {
            Msg::Seen(seen) => self.seen = seen,
            Msg::PointOut => self.point_out(lab),
            Msg::SendState => {
                self.pace.woken();
                self.notify_host(lab, ready);
            }
            Msg::Heard(Err(fault)) => self.post(&Outgoing::Error(fault)),
            Msg::Heard(Ok(_)) if !ready => self.post(&Outgoing::Error(Fault::NotReady)),
            Msg::Heard(Ok(ask)) => match self.do_ask(ask, lab) {
                Ok(render) => return Reply::render_if(render),
                Err(fault) => self.post(&Outgoing::Error(fault)),
            },
        }
        Reply::NOTHING
    }

    fn do_ask(&self, ask: Ask, lab: &mut Lab) -> Result<bool, Fault> {
        match ask {
            Ask::Play => lab.play(true),
            Ask::Pause => lab.play(false),
            Ask::SeekTime(at) => lab.seek(at),
            Ask::SeekEvent(event) => {
                if !lab.go_to_event(event) {
                    return Err(Fault::NoSuchEvent(event.0));
                }
            }
            Ask::Speed(speed) => lab.set_speed(speed),
            Ask::State => {
                self.post(&Outgoing::State(state(lab)));
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn post(&self, outgoing: &Outgoing) {
        if let Some(host) = &self.host {
            host.post(outgoing);
        }
    }

    /// Sends the state to the host page if it has changed, at most ten times a second.
    pub fn notify_host(&mut self, lab: &Lab, ready: bool) {
        if !ready || self.host.is_none() {
            return;
        }
        let state = state(lab);
        if self.last_sent.as_ref() == Some(&state) {
            return;
        }
        match self.pace.turn(now()) {
            Turn::Now => {
                let first = self.last_sent.replace(state.clone()).is_none();
                if first {
                    self.post(&Outgoing::Ready);
                }
                self.post(&Outgoing::State(state));
            }
            Turn::In(millis) => {
                let send = self.send.clone();
                #[allow(clippy::cast_possible_truncation, reason = "a tenth of a second at most")]
                later(millis.ceil() as i32, move || {
                    send.emit(Msg::SendState);
                });
            }
            Turn::Waits => {}
        }
    }

    /// Updates the link to the full page, so that it opens the same run at the current event, or the same
    /// step of a lesson.
    fn point_out(&self, lab: &Lab) {
        let Some(link) = self.way_out.cast::<Element>() else {
            return;
        };
        if lab.followed().is_some() {
            let _ = link.set_attribute("href", &(address::page() + "#" + &address::fragment()));
            return;
        }
        let run = Link {
            recording: lab.recording(),
            event: lab.event(),
        };
        // This cannot fail: the run came from a link, so it is short enough for a link.
        if let Ok(fragment) = run.to_fragment_with(lab.note()) {
            let _ = link.set_attribute("href", &(address::page() + "#" + &fragment));
        }
    }

    /// Starts to observe whether the stage is in view, and reports each change.
    pub fn watch(&mut self, stage: &Element) {
        if self.watch.is_none() {
            let send = self.send.clone();
            self.watch = VisibilityObserver::new(stage, move |seen| send.emit(Msg::Seen(seen)));
        }
    }

    pub fn bar(
        &self,
        page: &Page,
        view: &Rc<TimelineView>,
        head: &Head,
        time: &Callback<timeline::Msg>,
    ) -> Html {
        let oncommand = page.on(Request::Command);
        let button = |command, icon| {
            html! {
                <CommandButton {command} icon={Some(icon)} bare=true facts={page.facts} class="round"
                               onclick={oncommand.clone()} />
            }
        };
        html! {
            <div class="embed-bar">
                <div class="transport-buttons">
                    { button(Command::StepBack, Icon::StepBack) }
                    { play_button(page.facts, &oncommand) }
                    { button(Command::Step, Icon::Step) }
                </div>
                <output class="clock" ref={head.clock.clone()} data-clock="" aria-live="off">{ "0.000 s" }</output>
                <Timeline view={view.clone()} head={head.clone()} onseek={time.reform(timeline::Msg::Seek)}
                        onnudge={time.reform(timeline::Msg::Nudge)} onevent={page.on(Request::SeekEvent)}
                        onaction={time.reform(timeline::Msg::SeekAction)} onzoom={time.reform(timeline::Msg::Zoom)} />
                { self.way_out() }
            </div>
        }
    }

    /// The link to the full page.
    pub fn way_out(&self) -> Html {
        html! {
            <a class="way-out" href={address::page()} target="_blank" rel="noopener" ref={self.way_out.clone()}
               data-command="way-out" title={texts::OPEN_HELP}
               onpointerdown={self.send.reform(|_: PointerEvent| Msg::PointOut)}
               onclick={self.send.reform(|_: MouseEvent| Msg::PointOut)}
               oncontextmenu={self.send.reform(|_: MouseEvent| Msg::PointOut)}>
                <span>{ texts::OPEN }</span>{ Icon::Out.html() }
            </a>
        }
    }
}

fn state(lab: &Lab) -> State {
    State::of(lab.cluster(), lab.end(), lab.playing(), lab.speed())
}

/// List of nodes for screen readers. They cannot read the drawing, because it is `inert` in an embedded
/// page.
#[inline(never)]
pub fn node_list(table: &[Row]) -> Html {
    let items = table.iter().map(|row| {
        let [role, term, .., state, _] = &row.cells;
        html! { <li>{ texts::node(&row.name, role, term, state) }</li> }
    });
    html! { <ul class="unseen">{ for items }</ul> }
}

/// The caption without its buttons.
#[inline(never)]
pub fn plain_caption(caption: &Caption) -> Html {
    html! {
        <div class="caption" data-caption="">
            <p class="caption-says">{ &caption.says }</p>
            <p class="caption-why">{ &caption.why }</p>
        </div>
    }
}
