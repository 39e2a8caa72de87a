//! The inspector's panel for a node, which begins with the variables of figure 2.

use crate::features::command_button::CommandButton;
use crate::features::inspector::content::{NodeCard, Peer};
use crate::features::inspector::texts;
use crate::features::inspector::view::{InspectorProps, NodeSettingsForm, rows};
use crate::stage::scene::Membership;
use crate::ui::why_button::ask;
use crate::ui::widgets::fold;
use raft_lab::command::{Command, Facts};
use raft_lessons::Kind;
use raft_narration::story::why::Question;
use raft_sim::{Action, node_name};
use yew::prelude::*;

/// The commands for members and snapshots that the node's menu lacks, including those that are disabled.
fn commands(facts: &Facts) -> impl Iterator<Item = Command> {
    let next_role = facts.member.selected.map(|membership| match membership {
        Membership::Outside => Command::AddLearner,
        Membership::Learner => Command::Promote,
        Membership::Voter => Command::Demote,
    });
    let always = [
        Command::ChangeMembers,
        Command::AddSpareNode,
        Command::TakeSnapshot,
        Command::Compact,
    ];
    next_role
        .into_iter()
        .chain(facts.member.joint.then_some(Command::LeaveJoint))
        .chain(always)
}

fn buttons(card: &NodeCard, props: &InspectorProps) -> Html {
    let (facts, node) = (&props.facts, card.id);
    let refusal = facts.allowed.refusal(&[Kind::Members]);
    let can_transfer = refusal.is_none() && !card.transfer_targets.is_empty();
    html! {
        <>
            <div class="actions">
                { for commands(facts).map(|command| html! {
                    <CommandButton key={command.name()} {command} facts={*facts} onclick={props.oncommand.clone()} />
                }) }
            </div>
            if let Some(reason) = refusal.or_else(|| facts.change_refusal()) { <p class="quiet reason" data-reason="">{ reason }</p> }
            if can_transfer {
                <div class="actions heirs" role="group" aria-label={texts::TRANSFER_LEADERSHIP_TO.now()}>
                    <span class="quiet">{ texts::TRANSFER_LEADERSHIP_TO.now() }</span>
                    { for card.transfer_targets.iter().map(|to| {
                        let (to, name) = (*to, node_name(*to).to_string());
                        let onclick = props.onact.reform(move |_: MouseEvent| vec![Action::Transfer { node, to }]);
                        html! {
                            <button type="button" key={to.0} class="button" data-command="hand-over" data-to={raft_sim::letter(to).to_string()}
                                    aria-label={texts::transfer_leadership_to(&name)} {onclick}>{ name }</button>
                        }
                    }) }
                </div>
            }
        </>
    }
}

/// A leader's variables, with a column for each other node.
fn indexes(peers: &[Peer]) -> Html {
    let row = |name: &'static str, index: fn(&Peer) -> u64| {
        html! { <tr><th scope="row">{ name }</th>{ for peers.iter().map(|peer| html! { <td>{ index(peer) }</td> }) }</tr> }
    };
    html! {
        <table class="peers" aria-label={texts::PEERS_TITLE.now()}>
            <thead>
                <tr>
                    <th scope="col">{ texts::COPY_NODE.now() }</th>
                    { for peers.iter().map(|peer| html! { <th scope="col">{ &peer.name }</th> }) }
                </tr>
            </thead>
            <tbody>{ row("nextIndex", |peer| peer.next) }{ row("matchIndex", |peer| peer.matched) }</tbody>
        </table>
    }
}

/// The groups of rows are in a separate `div`. Otherwise, open sections below them would close when the
/// number of groups changes.
pub(crate) fn node(card: &NodeCard, props: &InspectorProps) -> Html {
    html! {
        <>
            <p class="standing">{ ask(texts::ROLE.now(), card.status_text.clone(), Question::Role(card.id), &props.onask) }</p>
            <div class="variables" data-variables="">
                { rows(&card.variables, &props.onask) }
                if !card.peers.is_empty() { { indexes(&card.peers) } }
            </div>
            if !card.peers.is_empty() { <p class="quiet reason">{ texts::PEERS_LEGEND.now() }</p> }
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
                                <td>{ peer.mode }</td>
                                <td>{ peer.inflight }</td>
                                <td>{ &peer.heard }</td>
                            </tr>
                        }) }
                    </tbody>
                </table>
            }
            { fold("members", texts::MEMBERS_AND_SNAPSHOTS, false, buttons(card, props)) }
            if props.facts.allowed.refusal(&[Kind::Settings]).is_none() {
                <NodeSettingsForm key={card.id.0} settings={card.settings} onact={props.onact.clone()} />
            }
        </>
    }
}
