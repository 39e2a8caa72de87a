//! What a feature can ask of the shell around it.

use crate::features::layout::{FullPage, Overlay, Panel};
use crate::i18n::Language;
use raft_lab::Selection;
use raft_lab::command::Command;
use raft_lab::command::search::Choice;
use raft_lab::modes::presentation::Section;
use raft_lab::visit::route::Route;
use raft_narration::story::why::Question;
use raft_sim::edits::RuleName;
use raft_sim::{Action, EventId, NodeId, Recording};
use raft_tape::trace::Trace;
use std::rc::Rc;
use web_sys::Blob;

#[derive(Debug)]
pub enum Request {
    Command(Command),
    /// Run a command on this node, whatever is selected.
    CommandOn(Command, NodeId),
    /// Close the dialog, then run or select what the user chose in it.
    Choose(Choice),
    /// Perform these actions on the cluster.
    Act(Vec<Action>),
    /// Cut all links between these nodes and the others.
    Partition(Vec<NodeId>),
    /// The user has changed the run.
    RunChanged,
    /// Show the controls that are hidden from first-time visitors.
    ShowAll,
    /// Do what the opening invites to.
    AcceptInvitation,
    Play(bool),
    /// Go to the moment just after this event.
    SeekEvent(EventId),
    /// Go to this event, and show it as a step.
    ShowStep(EventId),
    /// Leave the chapter or the card for the step that its sentence is about.
    OpenStep,
    /// Open the text field of this rule in the tab *Rules*.
    EditRule(RuleName),
    Select(Option<Selection>),
    /// Select an element, and show its details in the inspector.
    Inspect(Selection),
    /// Open the menu of this node.
    NodeMenu(NodeId),
    /// Answer a "Why?" question.
    Ask(Question),
    /// Move the focus to the command form, for a command to this node. `None` means the leader.
    Write(Option<NodeId>),
    /// Show a panel: as a tab, or on a phone as a sheet.
    Show(Panel),
    Open(Overlay),
    CloseOverlay,
    /// Show a page on top of what is in sight.
    ShowPage(FullPage),
    ClosePage,
    /// Close all that hides the stage.
    RevealStage,
    /// Go to a place or a page.
    GoTo(Route),
    /// Open a section, as its button in the header does.
    OpenSection(Section),
    /// Go to what comes before the open card.
    LeaveCard,
    /// Go to the card after the open one, or else to the list.
    NextCard,
    /// Compare the run of the open card with correct Raft, in the lab.
    CompareCard,
    /// Replace the run with a recording, at this event.
    OpenRun(Box<Recording>, Option<EventId>),
    OpenSaved(Box<raft_sim::Saved>),
    /// Go to a hit of the search.
    LookUp(Route),
    /// The note or the moments have changed.
    Annotated,
    OpenIncident(Vec<u8>),
    OpenTrace(Rc<Trace>),
    /// Copy a link to the run on the stage, whatever else is in sight.
    CopyRunLink,
    /// Show a confirmation that disappears after a few seconds.
    Confirm(String),
    /// Save a file with this name; `None` if the browser could not create it.
    Download(String, Option<Blob>),
    Language(Language),
    /// Close the notice.
    Dismiss,
    /// Paint the stage now.
    Paint,
    /// Paint the space-time diagram now, if it is shown.
    PaintDiagram,
    /// Scroll the space-time diagram to this event.
    ScrollDiagram(EventId),
    /// Render the page if the data of a panel has changed.
    Refresh,
}

/// The result of a feature's `update`. The shell handles the requests in order.
#[derive(Debug)]
pub struct Reply {
    pub render: bool,
    pub requests: Vec<Request>,
}

impl Reply {
    pub const RENDER: Self = Self::render_if(true);
    pub const NOTHING: Self = Self::render_if(false);

    pub const fn render_if(render: bool) -> Self {
        Self {
            render,
            requests: Vec::new(),
        }
    }

    pub fn and(mut self, next: impl Into<Self>) -> Self {
        let next = next.into();
        self.render |= next.render;
        self.requests.extend(next.requests);
        self
    }
}

impl Request {
    pub fn go_to(route: impl Into<Route>) -> Self {
        Self::GoTo(route.into())
    }
}

impl From<Request> for Reply {
    fn from(request: Request) -> Self {
        Self {
            render: !matches!(request, Request::Paint | Request::PaintDiagram | Request::Refresh),
            requests: vec![request],
        }
    }
}
