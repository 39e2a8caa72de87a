//! UI state for actions on the stage: the open menu or card, the command form, and the chosen sides of a partition.

use crate::browser::{self, later, window};
use crate::features::actions::card::Card;
use crate::features::actions::commands::on_node;
use crate::features::actions::form::{FormPosition, FormRoom};
use crate::features::actions::hint::Hints;
use crate::features::actions::menu_button::MenuButton;
use crate::features::actions::place::Surroundings;
use crate::features::actions::sides::{Seat, Sides};
use crate::features::actions::{menu, texts};
use crate::features::command_button::CommandButton;
use crate::features::inspector::view::MESSAGE_COMMANDS;
use crate::features::layout::{Layout, Overlay, Panel};
use crate::features::page::Page;
use crate::features::pointer::{details, is_narrated};
use crate::features::request::{Reply, Request};
use crate::lab::command::{Command, Group};
use crate::lab::{Lab, Selection};
use crate::stage::Stage;
use crate::stage::layout::Position;
use crate::stage::pointer;
use crate::ui::geometry::{Point, Rect};
use crate::ui::widgets::focus;
use raft_lessons::Kind;
use raft_sim::{Instant, MessageId, NodeId, Observed};
use web_sys::Document;
use yew::prelude::*;

/// Height and half the width of the crown above a leader, in stage coordinates.
const CROWN: (f64, f64) = (16.0, 14.0);
/// Minimum radius at which nodes are large enough to click, in stage coordinates.
const PRESSED_LEAST: f64 = 13.0;
/// Distance between a node and the ring that shows its side of a partition, in pixels.
const SIDE_RING: f64 = 5.0;
/// Minimum window height for choosing partition sides on the stage, in pixels. In a smaller window, the stage
/// scrolls, but the buttons over its nodes do not.
const WINDOW_LEAST: f64 = 560.0;

/// Yew messages of the actions on the stage.
#[derive(Clone, Debug, PartialEq)]
pub enum Msg {
    OpenMenu(NodeId),
    CloseMenu,
    /// Run a command of a node's menu.
    Run(NodeId, Command),
    /// Cut or heal the link between two nodes.
    ToggleLink(NodeId, NodeId),
    /// Close the card of the selected message.
    Close,
    /// Show the details of an element in the side panel.
    Details(Selection),
    /// Open the command form for a command to this node.
    Write(NodeId),
    /// Pause the run while a message's card is open (`true`), or resume it (`false`).
    Hold(bool),
    /// Apply this command to the selected message.
    Treat(Command),
    /// Draw the page again, because the nodes were moving when it was last drawn.
    Settled,
    /// Split the network with these nodes on one side, or cancel if `None`.
    Chosen(Option<Vec<NodeId>>),
}

#[derive(Debug)]
pub struct Popovers {
    /// The node whose menu is open. It is not selected, because a selection changes the panels.
    menu: Option<NodeId>,
    /// True if the run was playing before the user started to choose partition sides; `None` if the user is
    /// not choosing them.
    choosing: Option<bool>,
    /// The seed and the instant of the run that opening a message's card has paused.
    holds: Option<(u64, Instant)>,
    send: Callback<Msg>,
}

impl Popovers {
    pub const fn new(send: Callback<Msg>) -> Self {
        Self {
            menu: None,
            choosing: None,
            holds: None,
            send,
        }
    }

    /// Called when a message's card opens. `run` is the seed and the instant of the run if it is playing.
    const fn hold(&mut self, run: Option<(u64, Instant)>) {
        self.holds = run;
    }

    /// Called when the card closes. Returns true if the run must continue. Does not continue another run, or
    /// one that the user has moved in time while the card was open.
    fn release(&mut self, run: (u64, Instant)) -> bool {
        self.holds.take() == Some(run)
    }

    pub const fn open_menu(&mut self, node: NodeId) {
        self.menu = Some(node);
    }

    /// Closes the menu. If the focus is in it, returns the focus to its node.
    pub fn close_menu(&mut self) {
        let Some(node) = self.menu.take() else { return };
        let find = |selector: &str| window().document()?.query_selector(selector).ok()?;
        if let Some(node) = find("[data-actions]:focus-within").and_then(|_| find(&menu::selector(node))) {
            focus(&node);
        }
    }

    /// Returns the message for a shortcut such as S. While a menu is open, it applies to the menu's node.
    pub fn menu_shortcut(&self, key: &str, single_keys: bool, lab: &Lab) -> Option<Msg> {
        let node = self.menu?;
        let command = Command::of_key(key, single_keys, &lab.facts_about(Some(node)))?;
        (command.entry().group == Group::Node).then_some(Msg::Run(node, command))
    }

    #[inline(never)]
    pub fn update(&mut self, msg: Msg, lab: &mut Lab, layout: &Layout) -> Reply {
        let run = (lab.cluster().seed(), lab.now());
        let inspects = layout.shows(Panel::Inspector);
        if let Msg::Details(_) = msg {
            follow_into_panel();
        }
        if !matches!(msg, Msg::Settled | Msg::Hold(_)) {
            self.close_menu();
        }
        match msg {
            Msg::OpenMenu(node) => self.open_menu(node),
            Msg::Run(node, command) => {
                if let Some(why) = command.refusal(&lab.facts()) {
                    lab.notify(why, None);
                    return Reply::RENDER;
                }
                on_node(command, node, lab);
                return Request::Acted.into();
            }
            Msg::ToggleLink(a, b) => {
                lab.toggle_link(a.min(b), a.max(b));
                return Request::Acted.into();
            }
            Msg::Close if inspects => return Request::Select(None).into(),
            Msg::Close => lab.select(None),
            Msg::Details(of) => return details(of),
            Msg::Write(node) => return Request::Write(Some(node)).into(),
            Msg::Hold(true) => {
                self.hold(lab.playing().then_some(run));
                lab.play(false);
            }
            Msg::Hold(false) => {
                if self.release(run) {
                    lab.play(true);
                }
            }
            Msg::Treat(command) if self.holds.is_some() || !inspects => {
                return Reply::from(Request::Command(command)).and(Request::Select(None));
            }
            Msg::Treat(command) => return Request::Command(command).into(),
            Msg::CloseMenu | Msg::Settled => {}
            Msg::Chosen(side) => {
                let resume = Request::Play(self.choosing.take().unwrap_or_default());
                return side
                    .map_or(Reply::RENDER, |side| Request::Partition(side).into())
                    .and(resume);
            }
        }
        Reply::RENDER
    }

    /// Lets the user choose the two sides of a partition: on the stage if its nodes are large enough,
    /// otherwise in a dialog. `stage` is `None` if its nodes cannot be clicked.
    pub fn choose_sides(&mut self, lab: &mut Lab, stage: Option<&Stage>) -> Reply {
        if stage.is_none_or(|stage| stage.layout().rim < PRESSED_LEAST)
            || browser::window_height() < WINDOW_LEAST
        {
            return Request::Open(Overlay::Partition).into();
        }
        self.choosing = Some(lab.playing());
        // Pause the run, unless the action applies to a real cluster, which cannot be paused.
        if !lab.controls_real_cluster() {
            lab.play(false);
        }
        Request::CloseOverlay.into()
    }

    /// Renders the cards, hints and forms on the stage.
    pub fn view(&self, page: &Page, stage: &Stage) -> Html {
        if self.choosing.is_some() {
            return html! { <>{ self.sides_view(page, stage) }<FormPosition room={form_room(page, stage)} /></> };
        }
        let acts = !is_narrated(page.lab);
        let cut = page.lab.cluster().links().filter(|link| link.cut);
        let cuts = acts && page.facts.allowed.refusal(&[Kind::Cut]).is_none();
        html! {
            <>
                if acts { { self.actions_view(page, stage) } }
                <Hints cut={cut.map(|link| (link.from, link.to)).collect::<Vec<_>>()} {cuts}
                       first={page.lab.followed().is_none() && !page.newcomer && !page.lab.controls_real_cluster()}
                       compact={page.layout.compact} />
                <FormPosition room={form_room(page, stage)} />
            </>
        }
    }

    fn actions_view(&self, page: &Page, stage: &Stage) -> Html {
        let layout = stage.layout();
        let positions = page
            .lab
            .cluster()
            .node_ids()
            .filter_map(|node| layout.position(node));
        let discs = positions.map(|position| seen(stage, Rect::around(position.centre, layout.rim)));
        let menu = self.menu.and_then(|node| Some((node, layout.position(node)?)));
        let message = page.lab.message().filter(|_| !page.layout.compact);
        let settled = self.send.reform(|()| Msg::Settled);
        html! {
            <>
                <MenuButton discs={discs.collect::<Vec<_>>()} hidden={menu.is_some()} moves={stage.moves()}
                            onopen={self.send.reform(Msg::OpenMenu)} onstale={settled.clone()} />
                if let Some((node, position)) = menu {
                    { menu::view(page, node, around(stage, position), stage.moves(), &self.send) }
                } else if let Some(name) = message {
                    { self.message_card(page, stage, name) }
                }
                if menu.is_some() && stage.moves() { <Later onlater={settled} /> }
            </>
        }
    }

    fn message_card(&self, page: &Page, stage: &Stage, message: MessageId) -> Html {
        let name = pointer::name_of(message);
        let commands = MESSAGE_COMMANDS.into_iter();
        let commands = commands.filter(|command| *command != Command::DelayMessageMore);
        let around = Surroundings {
            target: Rect::default(),
            ..around_all(stage, |_| true)
        };
        html! {
            <Card key={format!("message {name}")} label={texts::MESSAGE_ACTIONS} of={format!("[data-message=\"{name}\"]")}
                  {around} onclose={self.send.reform(|()| Msg::Close)}>
                { for commands.map(|command| card_button(page, command, self.send.reform(Msg::Treat))) }
                if !page.layout.shows(Panel::Inspector) || page.newcomer {
                    { menu::details_button(Selection::Message(message), &self.send) }
                }
                if page.lab.followed().is_none() {
                    <Held onhold={self.send.reform(Msg::Hold)} />
                }
            </Card>
        }
    }

    fn sides_view(&self, page: &Page, stage: &Stage) -> Html {
        let layout = stage.layout();
        let members = page.lab.members();
        let seats = (1..).map(NodeId).zip(&layout.nodes).map(|(node, position)| {
            let disc = seen(stage, Rect::around(position.centre, layout.rim));
            Seat {
                node,
                centre: Point::new(
                    f64::midpoint(disc.left, disc.right),
                    f64::midpoint(disc.top, disc.bottom),
                ),
                radius: disc.width() / 2.0 + SIDE_RING,
                votes: members.is_voter(node),
            }
        });
        html! {
            <Sides seats={seats.collect::<Vec<_>>()} leader={page.lab.cluster().leader()}
                   onsplit={self.send.reform(|side| Msg::Chosen(Some(side)))}
                   oncancel={self.send.reform(|()| Msg::Chosen(None))} />
        }
    }
}

/// Area for the command form; `None` if it is hidden or does not fit.
fn form_room(page: &Page, stage: &Stage) -> Option<FormRoom> {
    if is_narrated(page.lab) || Command::Write.refusal(&page.facts).is_some() {
        return None;
    }
    let layout = stage.layout();
    let field = layout.form?;
    let pixels = seen(stage, field);
    Some(FormRoom {
        field: pixels,
        words: seen(stage, layout.client.label),
        scale: pixels.width() / field.width(),
    })
}

fn card_button(page: &Page, command: Command, onclick: Callback<Command>) -> Html {
    html! {
        <CommandButton key={command.name()} {command} facts={page.facts} {onclick} />
    }
}

/// Areas to consider when placing a node's card.
fn around(stage: &Stage, of: &Position) -> Surroundings {
    let rim = stage.layout().rim;
    let mut around = around_all(stage, |position| position != of);
    around.target = seen(stage, Rect::around(of.centre, rim));
    let Point { x, y } = of.centre;
    let crown = Rect::new(x - CROWN.1, y - rim - CROWN.0, x + CROWN.1, y - rim);
    around.own = vec![seen(stage, crown), seen(stage, of.label)];
    around
}

/// Areas on the stage that a card should not cover. `these` selects the nodes to include.
fn around_all(stage: &Stage, these: impl Fn(&Position) -> bool) -> Surroundings {
    let (layout, insets) = (stage.layout(), stage.insets());
    let nodes = layout.nodes.iter().filter(|position| these(position));
    let (discs, labels): (Vec<_>, Vec<_>) = nodes
        .map(|position| {
            (
                seen(stage, Rect::around(position.centre, layout.rim)),
                position.label,
            )
        })
        .unzip();
    let client = Rect::around(layout.client.centre, layout.client_radius);
    let room = Rect::new(0.0, 0.0, layout.size.width, layout.size.height);
    let head = Rect {
        bottom: insets.top,
        ..room
    };
    let foot = Rect {
        top: room.bottom - insets.bottom,
        ..room
    };
    let things = labels
        .into_iter()
        .chain([client, layout.client.label, head, foot]);
    Surroundings {
        nodes: discs,
        others: things.map(|thing| seen(stage, thing)).collect(),
        room: seen(stage, room),
        ..Surroundings::default()
    }
}

/// Converts stage coordinates to pixels relative to the top left corner of the stage's element.
fn seen(stage: &Stage, part: Rect) -> Rect {
    let from = stage.outside(Point::new(part.left, part.top));
    let to = stage.outside(Point::new(part.right, part.bottom));
    Rect::new(from.x, from.y, to.x, to.y)
}

/// Moves the focus to the side panel if the button that opens it was pressed with the keyboard. After a mouse
/// click, that button does not have the focus.
fn follow_into_panel() {
    let document = window().document();
    let focused = document.as_ref().and_then(Document::active_element);
    if focused.is_none_or(|focused| focused.get_attribute("data-command").as_deref() != Some("details")) {
        return;
    }
    later(0, move || {
        let first = document.and_then(|document| document.query_selector("[data-inspector] button").ok()?);
        if let Some(first) = first {
            focus(&first);
        }
    });
}

#[derive(Properties, PartialEq)]
struct HeldProps {
    /// Called with `true` when the component appears, and with `false` when it is removed.
    onhold: Callback<bool>,
}

/// Pauses the run while this component is mounted. Otherwise a message in flight would arrive before the user
/// can choose an action. Renders nothing.
#[component]
fn Held(props: &HeldProps) -> Html {
    let hold = props.onhold.clone();
    use_effect_with((), move |()| {
        hold.emit(true);
        move || hold.emit(false)
    });
    html! {}
}

#[derive(Properties, PartialEq)]
struct LaterProps {
    onlater: Callback<()>,
}

/// Calls `onlater` 60 ms after each render. Renders nothing itself.
#[component]
fn Later(props: &LaterProps) -> Html {
    let later = props.onlater.clone();
    use_effect(move || browser::later(60, move || later.emit(())));
    html! {}
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn run_continues_after_message_card_only_from_the_same_instant() {
        let paused = (7, Instant(1_000));
        for (run, continues) in [
            (paused, true),
            ((7, Instant(1_001)), false),
            ((8, Instant(1_000)), false),
        ] {
            let mut popovers = Popovers::new(Callback::noop());
            popovers.hold(Some(paused));
            assert_eq!(popovers.release(run), continues, "{run:?}");
            assert!(!popovers.release(paused), "a card continues a run only once");
        }
        let mut popovers = Popovers::new(Callback::noop());
        popovers.hold(None);
        assert!(
            !popovers.release(paused),
            "the run was paused before the card opened"
        );
    }
}
