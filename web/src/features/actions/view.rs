//! Renders the actions on the stage: the open menu or card, hints and the sides of a partition.

use crate::browser;
use crate::features::actions::card::Card;
use crate::features::actions::geometry::{around, stage_surroundings, to_pixels};
use crate::features::actions::hint::Hints;
use crate::features::actions::menu_button::MenuButton;
use crate::features::actions::place::Surroundings;
use crate::features::actions::sides::{NodeCircle, Sides};
use crate::features::actions::state::{Msg, Popovers};
use crate::features::actions::{menu, texts};
use crate::features::command_button::CommandButton;
use crate::features::layout::Panel;
use crate::features::page::Page;
use crate::stage::Stage;
use crate::stage::pointer;
use crate::ui::geometry::{Point, Rect};
use raft_lab::Selection;
use raft_lab::command::Command;
use raft_lessons::Kind;
use raft_sim::{MessageId, NodeId, Observed};
use yew::prelude::*;

/// Distance between a node and the ring that shows its side of a partition, in pixels.
const SIDE_RING_OFFSET: f64 = 5.0;

impl Popovers {
    /// Renders the cards and hints on the stage.
    pub fn view(&self, page: &Page, stage: &Stage) -> Html {
        if self.resume_after_choosing.is_some() {
            return self.sides_view(page, stage);
        }
        let can_act = !page.lab.is_narrated();
        let cut = page.lab.cluster().links().filter(|link| link.cut);
        let can_cut = can_act && page.facts.allowed.refusal(&[Kind::Cut]).is_none();
        let resting = stage.layout().nodes.iter().filter(|_| !stage.moves());
        let nodes: Vec<_> = resting.map(|position| stage.outside(position.centre)).collect();
        html! {
            <>
                if can_act { { self.actions_view(page, stage) } }
                <Hints cut={cut.map(|link| (link.from, link.to)).collect::<Vec<_>>()} {can_cut} {nodes} />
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
        let discs = positions.map(|position| to_pixels(stage, Rect::around(position.centre, layout.rim)));
        let menu = self.menu.and_then(|node| Some((node, layout.position(node)?)));
        let redraw = self.send.reform(|()| Msg::Redraw);
        html! {
            <>
                <MenuButton discs={discs.collect::<Vec<_>>()} hidden={menu.is_some()} moves={stage.moves()}
                            onopen={self.send.reform(Msg::OpenMenu)} onstale={redraw.clone()} />
                if let Some((node, position)) = menu {
                    { menu::view(page, node, around(stage, position), stage.moves(), &self.send) }
                } else if let Some(name) = page.lab.message() {
                    { self.message_card(page, stage, name) }
                }
                if menu.is_some() && stage.moves() { <AfterRender onrendered={redraw} /> }
            </>
        }
    }

    fn message_card(&self, page: &Page, stage: &Stage, message: MessageId) -> Html {
        let name = pointer::name_of(message);
        let commands = Command::FOR_MESSAGE.into_iter();
        let commands = commands.filter(|command| *command != Command::DelayMessageMore);
        let around = Surroundings {
            target: Rect::default(),
            ..stage_surroundings(stage, |_| true)
        };
        html! {
            <Card key={format!("message {name}")} label={texts::MESSAGE_ACTIONS.now()} of={format!("[data-message=\"{name}\"]")}
                  {around} onclose={self.send.reform(|()| Msg::Close)}>
                { for commands.map(|command| card_button(page, command, self.send.reform(Msg::MessageCommand))) }
                if !page.layout.shows(Panel::Inspector) || page.newcomer {
                    { menu::details_button(Selection::Message(message), &self.send) }
                }
                if !page.lab.is_in_lesson() {
                    <HoldWhileMounted onhold={self.send.reform(Msg::Hold)} />
                }
            </Card>
        }
    }

    fn sides_view(&self, page: &Page, stage: &Stage) -> Html {
        let layout = stage.layout();
        let members = page.lab.cluster().configuration();
        let circles = (1..).map(NodeId).zip(&layout.nodes).map(|(node, position)| {
            let disc = to_pixels(stage, Rect::around(position.centre, layout.rim));
            NodeCircle {
                node,
                centre: Point::new(
                    f64::midpoint(disc.left, disc.right),
                    f64::midpoint(disc.top, disc.bottom),
                ),
                radius: disc.width() / 2.0 + SIDE_RING_OFFSET,
                votes: members.is_voter(node),
            }
        });
        html! {
            <Sides circles={circles.collect::<Vec<_>>()} leader={page.lab.cluster().leader()}
                   onsplit={self.send.reform(|side| Msg::SidesChosen(Some(side)))}
                   oncancel={self.send.reform(|()| Msg::SidesChosen(None))} />
        }
    }
}

fn card_button(page: &Page, command: Command, onclick: Callback<Command>) -> Html {
    html! {
        <CommandButton key={command.name()} {command} facts={page.facts} {onclick} />
    }
}

#[derive(Properties, PartialEq)]
struct HoldWhileMountedProps {
    /// Called with `true` when the component appears, and with `false` when it is removed.
    onhold: Callback<bool>,
}

/// Pauses the run while this component is mounted. Otherwise a message in flight would arrive before the user
/// can choose an action. Renders nothing.
#[component]
fn HoldWhileMounted(props: &HoldWhileMountedProps) -> Html {
    let hold = props.onhold.clone();
    use_effect_with((), move |()| {
        hold.emit(true);
        move || hold.emit(false)
    });
    html! {}
}

#[derive(Properties, PartialEq)]
struct AfterRenderProps {
    onrendered: Callback<()>,
}

/// Calls `onrendered` 60 ms after each render. Renders nothing itself.
#[component]
fn AfterRender(props: &AfterRenderProps) -> Html {
    let on_timeout = props.onrendered.clone();
    use_effect(move || browser::set_timeout(60, move || on_timeout.emit(())));
    html! {}
}
