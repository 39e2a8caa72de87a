//! State of an embedded page: its controls, and messages to and from the host page.

use crate::browser::listen::{Listener, VisibilityObserver};
use crate::browser::{address, now, set_timeout};
use crate::features::command_button::CommandButton;
use crate::features::embed::host::Host;
use crate::features::embed::remote;
use crate::features::embed::talk::{
    HostRequest, HostRequestError, OutgoingMessage, SendTime, State, Throttle,
};
use crate::features::embed::texts;
use crate::features::page::Page;
use crate::features::request::{Reply, Request};
use crate::features::table::content::Row;
use crate::features::timeline::content::TimelineView;
use crate::features::timeline::state as timeline;
use crate::features::timeline::transport::play_button;
use crate::features::timeline::view::Playhead;
use crate::features::timeline::view::Timeline;
use crate::ui::icons::Icon;
use crate::ui::keys::target;
use crate::ui::widgets::filtered;
use raft_lab::Lab;
use raft_lab::actions::client;
use raft_lab::command::Command;
use raft_lab::visit::Visit;
use raft_lab::visit::embedding::Embed;
use raft_narration::conditions::texts::variant as variant_name;
use raft_narration::conditions::variant::Variant;
use std::rc::Rc;
use web_sys::{Element, KeyboardEvent};
use yew::prelude::*;

/// Yew messages of an embedded page.
#[derive(Debug)]
pub enum Msg {
    /// The frame was scrolled into or out of view.
    InView(bool),
    /// The user has clicked a stage that only shows a run.
    StageClicked,
    /// The host page sent a message, which may be invalid.
    Received(Result<HostRequest, HostRequestError>),
    /// The timer for sending the next state to the host page has ended.
    SendState,
}

pub struct Embedded {
    /// True if the caption, the timeline and the buttons are shown.
    pub controls: bool,
    full_page_link: NodeRef,
    /// Returns the fragment that opens the same run at the current event, or the same step of a lesson.
    fragment_in_sight: Callback<(), Option<String>>,
    /// True if the frame is in view. The run plays only then.
    pub in_view: bool,
    watch: Option<VisibilityObserver>,
    /// Connection to the host page; `None` if the address names no host.
    host: Option<Host>,
    _remote: Option<Listener<KeyboardEvent>>,
    throttle: Throttle,
    /// Last state sent to the host page; `None` if none was sent.
    last_sent: Option<State>,
    send: Callback<Msg>,
}

impl Embedded {
    /// Starts to listen to the host page if the address names its origin.
    pub fn new(embed: &Embed, send: Callback<Msg>, fragment_in_sight: Callback<(), Option<String>>) -> Self {
        let on_request = send.reform(Msg::Received);
        let host = embed
            .host
            .as_deref()
            .and_then(|host| Host::of(host, move |request| on_request.emit(request)));
        Self {
            controls: embed.controls,
            full_page_link: NodeRef::default(),
            fragment_in_sight,
            in_view: true,
            watch: None,
            host,
            _remote: embed
                .remote
                .then(|| remote::forward_keys(embed.host.as_deref()))
                .flatten(),
            throttle: Throttle::default(),
            last_sent: None,
            send,
        }
    }

    pub fn update(&mut self, msg: Msg, visit: &mut Visit) -> Reply {
        let (ready, lab) = (visit.is_ready(), &mut visit.lab);
        match msg {
            Msg::InView(in_view) => self.in_view = in_view,
            Msg::StageClicked => {
                lab.notify(texts::ONLY_SHOWS);
                return Reply::RENDER;
            }
            Msg::SendState => {
                self.throttle.timer_fired();
                self.notify_host(lab, ready);
            }
            Msg::Received(Err(error)) => self.post(&OutgoingMessage::Error(error)),
            Msg::Received(Ok(_)) if !ready => self.post(&OutgoingMessage::Error(HostRequestError::NotReady)),
            Msg::Received(Ok(request)) => match self.handle_request(request, lab) {
                Ok(render) => return Reply::render_if(render),
                Err(error) => self.post(&OutgoingMessage::Error(error)),
            },
        }
        Reply::NOTHING
    }

    fn handle_request(&self, request: HostRequest, lab: &mut Lab) -> Result<bool, HostRequestError> {
        match request {
            HostRequest::Play => lab.play(true),
            HostRequest::Pause => lab.play(false),
            HostRequest::SeekTime(at) => lab.seek(at),
            HostRequest::SeekEvent(event) => {
                if !lab.go_to_event(event) {
                    return Err(HostRequestError::NoSuchEvent(event.0));
                }
            }
            HostRequest::Speed(speed) => lab.set_speed(speed),
            HostRequest::Writing(on) => {
                let is_done = client::set_writing(lab, on);
                // The notice is for the host page: the reader has done nothing.
                let why = lab.notice().map(|notice| notice.text.clone());
                lab.dismiss();
                if !is_done {
                    return Err(HostRequestError::Refused(why.unwrap_or_default()));
                }
            }
            HostRequest::State => {
                self.post(&OutgoingMessage::State(state(lab)));
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn post(&self, outgoing: &OutgoingMessage) {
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
        match self.throttle.poll(now()) {
            SendTime::Now => {
                let first = self.last_sent.replace(state.clone()).is_none();
                if first {
                    self.post(&OutgoingMessage::Ready);
                }
                self.post(&OutgoingMessage::State(state));
            }
            SendTime::In(millis) => {
                let send = self.send.clone();
                #[allow(clippy::cast_possible_truncation, reason = "a tenth of a second at most")]
                set_timeout(millis.ceil() as i32, move || {
                    send.emit(Msg::SendState);
                });
            }
            SendTime::AlreadyScheduled => {}
        }
    }

    /// Starts to observe whether the stage is in view, and reports each change.
    pub fn watch(&mut self, stage: &Element) {
        if self.watch.is_none() {
            let send = self.send.clone();
            self.watch = VisibilityObserver::new(stage, move |in_view| send.emit(Msg::InView(in_view)));
        }
    }

    pub fn bar(
        &self,
        page: &Page,
        view: &Rc<TimelineView>,
        head: &Playhead,
        time: &Callback<timeline::Msg>,
    ) -> Html {
        let oncommand = page.on(Request::Command);
        let button = |command, icon| {
            html! {
                <CommandButton {command} icon={Some(icon)} icon_only=true facts={page.facts} class="round"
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
                { head.clock_view() }
                if page.facts.variant == Variant::Figure2Only { <p class="variant">{ variant_name(Variant::Figure2Only).now() }</p> }
                <Timeline view={view.clone()} head={head.clone()} onseek={time.reform(timeline::Msg::Seek)}
                        onnudge={time.reform(timeline::Msg::Nudge)} onevent={page.on(Request::SeekEvent)}
                        onaction={time.reform(timeline::Msg::SeekAction)} onzoom={time.reform(timeline::Msg::Zoom)} />
                { self.full_page_link() }
            </div>
        }
    }

    /// Returns the handler for the element around an inert stage, which gets the clicks on that.
    pub fn on_inert_click(&self) -> Callback<MouseEvent> {
        filtered(&self.send, |event: MouseEvent| {
            (target(&event)?.id() == "stage").then_some(Msg::StageClicked)
        })
    }

    /// The link to the full page. It gets its run when the user is about to open it.
    pub fn full_page_link(&self) -> Html {
        let link = self.full_page_link.clone();
        let fragment = self.fragment_in_sight.clone();
        // A message would be too late: on a busy page, yew delivers it only after the browser has followed the link.
        let update = Callback::from(move |()| {
            if let (Some(link), Some(fragment)) = (link.cast::<Element>(), fragment.emit(())) {
                let _ = link.set_attribute("href", &(address::page() + "#" + &fragment));
            }
        });
        html! {
            <a class="way-out" href={address::page()} target="_blank" rel="noopener" ref={self.full_page_link.clone()}
               data-command="way-out" title={texts::OPEN_HELP.now()}
               onpointerdown={update.reform(|_: PointerEvent| ())} onclick={update.reform(|_: MouseEvent| ())}
               oncontextmenu={update.reform(|_: MouseEvent| ())}>
                <span>{ texts::OPEN.now() }</span>{ Icon::OpenExternal.html() }
            </a>
        }
    }
}

fn state(lab: &Lab) -> State {
    State::of(lab.cluster(), lab.end(), lab.playing(), lab.speed())
}

/// List of nodes for screen readers. They cannot read the drawing, because it is `inert` in an embedded
/// page.
pub fn node_list(table: &[Row]) -> Html {
    let items = table.iter().map(|row| {
        let [role, term, .., state, _] = &row.cells;
        html! { <li>{ texts::node(&row.name, role, term, state) }</li> }
    });
    html! { <ul class="unseen">{ for items }</ul> }
}
