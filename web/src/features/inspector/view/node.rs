//! The inspector's panel for a node, with buttons to stop, restart, pause or promote it.

use crate::features::command_button::CommandButton;
use crate::features::inspector::content::NodeCard;
use crate::features::inspector::texts;
use crate::features::inspector::view::{InspectorProps, NodeSettingsForm, rows};
use crate::stage::scene::Membership;
use crate::ui::why_button::ask;
use raft_lab::command::{Command, Facts};
use raft_lab::story::why::Question;
use raft_lessons::Kind;
use raft_sim::{Action, node_name};
use yew::prelude::*;

/// Returns the commands that stop, restart, pause or resume the node, as far as its current state allows
/// them. The command that triggers its election timeout is always included.
pub fn node_commands(facts: &Facts) -> impl Iterator<Item = Command> {
    let facts = *facts;
    [
        Command::Stop,
        Command::Restart,
        Command::PauseNode,
        Command::ResumeNode,
        Command::TimeOut,
    ]
    .into_iter()
    .filter(move |command| command.possible(&facts) || *command == Command::TimeOut)
}

/// Membership commands that fit the node's role, including those that are currently disabled.
fn member_commands(facts: &Facts) -> Vec<Command> {
    let member = &facts.member;
    let mut commands = Vec::new();
    if member.voter() && !facts.leads {
        commands.push(Command::MakeLeader);
    }
    match member.selected {
        Some(Membership::Outside) => commands.push(Command::AddLearner),
        Some(Membership::Learner) => commands.extend([Command::Promote, Command::Remove]),
        Some(Membership::Voter) => commands.extend([Command::Demote, Command::Remove]),
        None => {}
    }
    if member.joint {
        commands.push(Command::LeaveJoint);
    }
    commands
}

/// Rarely used commands, hidden in the section "More actions".
fn more_commands(facts: &Facts) -> impl Iterator<Item = Command> {
    let suspend = if facts.member.suspended {
        Command::Unsuspend
    } else {
        Command::Suspend
    };
    [
        Command::ChangeMembers,
        Command::AddSpareNode,
        Command::TakeSnapshot,
        Command::Compact,
        suspend,
        Command::ForgetLeader,
        Command::ShutDown,
        Command::WipeDisk,
    ]
    .into_iter()
}

/// Reason why members cannot be changed. `None` if they can be changed, or if the current challenge forbids
/// it: `struck` then returns the reason.
fn reason(facts: &Facts) -> Option<String> {
    facts
        .change_refusal()
        .filter(|_| facts.allowed.refusal(&[Kind::Members]).is_none())
}

/// If the current challenge or a real cluster forbids some of the node's commands, returns the reason.
fn struck(facts: &Facts) -> Option<String> {
    let mut all = node_commands(facts).chain(member_commands(facts));
    all.find_map(|command| command.refusal(facts))
        .map(|why| texts::struck(&why))
}

/// The groups of rows are in a separate `div`. Otherwise, open sections above them would close when the
/// number of groups changes.
pub(crate) fn node(card: &NodeCard, props: &InspectorProps) -> Html {
    let facts = &props.facts;
    let button = |command: Command| {
        html! {
            <CommandButton key={command.name()} {command} facts={*facts} onclick={props.oncommand.clone()} />
        }
    };
    let id = card.id;
    html! {
        <>
            <p class="standing">{ ask(texts::ROLE.now(), card.status_text.clone(), Question::Role(card.id), &props.onask) }</p>
            <div class="actions">
                { for node_commands(facts).map(button) }
                { for member_commands(facts).into_iter().map(button) }
            </div>
            if let Some(struck) = struck(facts) { <p class="quiet reason" data-struck="">{ struck }</p> }
            if let Some(reason) = reason(facts) { <p class="quiet reason" data-reason="">{ reason }</p> }
            if !card.transfer_targets.is_empty() && facts.allowed.refusal(&[Kind::Members]).is_none() {
                <div class="actions heirs" role="group" aria-label={texts::TRANSFER_LEADERSHIP_TO.now()}>
                    <span class="quiet">{ texts::TRANSFER_LEADERSHIP_TO.now() }</span>
                    { for card.transfer_targets.iter().map(|to| {
                        let (to, name) = (*to, node_name(*to).to_string());
                        let onclick = props.onact.reform(move |_: MouseEvent| vec![Action::Transfer { node: id, to }]);
                        html! {
                            <button type="button" key={to.0} class="button" data-command="hand-over" data-to={raft_sim::letter(to).to_string()}
                                    aria-label={texts::transfer_leadership_to(&name)} {onclick}>{ name }</button>
                        }
                    }) }
                </div>
            }
            <details class="more" data-more="">
                <summary>{ texts::MORE_ACTIONS.now() }</summary>
                <div class="actions">{ for more_commands(facts).map(button) }</div>
            </details>
            if facts.allowed.refusal(&[Kind::Dials]).is_none() {
                <NodeSettingsForm key={id.0} settings={card.settings} onact={props.onact.clone()} />
            }
            <div class="groups">{ for card.groups.iter().map(|group| html! {
                <section class="group" key={group.name} data-group={group.name}>
                    <h3>{ group.title }</h3>
                    { rows(&group.rows, &props.onask) }
                </section>
            }) }</div>
            if !card.peers.is_empty() {
                <table class="peers">
                    <caption>{ texts::PEERS_TITLE.now() }</caption>
                    <thead>
                        <tr>
                            <th scope="col"><span class="unseen">{ texts::COPY_NODE.now() }</span></th>
                            { for texts::PEERS_COLUMNS.iter().map(|name| html! { <th scope="col">{ name.now() }</th> }) }
                        </tr>
                    </thead>
                    <tbody>
                        { for card.peers.iter().map(|peer| html! {
                            <tr key={peer.name.clone()}>
                                <th scope="row">{ &peer.name }</th>
                                <td>{ peer.matched }</td>
                                <td>{ peer.next }</td>
                                <td>{ peer.mode }</td>
                                <td>{ peer.inflight }</td>
                                <td>{ &peer.heard }</td>
                            </tr>
                        }) }
                    </tbody>
                </table>
                <p class="quiet">{ texts::PEERS_LEGEND.now() }</p>
            }
        </>
    }
}
