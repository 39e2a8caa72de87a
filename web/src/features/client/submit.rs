//! Form for sending a command to the cluster, with the progress of the latest command.

use crate::features::client::content::Submission;
use crate::features::client::texts;
use crate::i18n;
use crate::ui::translation::translatable;
use raft_narration::topology::recipient::Recipient;
use raft_sim::{NodeId, node_name};
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub struct SubmitFormProps {
    /// Number of nodes in the cluster.
    pub nodes: u32,
    pub last: Option<Submission>,
    /// What the button sends if the field is empty.
    pub suggestion: AttrValue,
    /// Why the last command was invalid. It stands at the field until the user types or leaves.
    pub error: Option<String>,
    pub onclear: Callback<()>,
    pub oninput: Callback<()>,
    /// Reference to the command field, so that a keyboard shortcut can focus it.
    pub field: NodeRef,
    /// Called with the command and its receiver: a certain node, the leader or a follower.
    pub onsubmit: Callback<(String, Recipient)>,
}

#[component]
pub fn SubmitForm(props: &SubmitFormProps) -> Html {
    let node = use_node_ref();
    let onsubmit = {
        let (field, node, submit) = (props.field.clone(), node.clone(), props.onsubmit.clone());
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            let Some(field) = field.cast::<HtmlInputElement>() else {
                return;
            };
            let chosen = node
                .cast::<HtmlSelectElement>()
                .map(|select| select.value())
                .unwrap_or_default();
            let recipient = match chosen.as_str() {
                "follower" => Recipient::Follower,
                name => crate::stage::pointer::node(name).map_or(Recipient::Leader, Recipient::Node),
            };
            submit.emit((field.value(), recipient));
        })
    };
    let fill_if_empty = {
        let field = props.field.clone();
        let suggestion = props.suggestion.clone();
        move |event: MouseEvent| {
            let empty = field
                .cast::<HtmlInputElement>()
                .filter(|field| field.value().trim().is_empty());
            // Enter in the field also clicks the button, and may be a second one, as may a click.
            let is_meant = |field: &HtmlInputElement| match event.detail() {
                0 => field.matches(":focus") == Ok(false),
                clicks => clicks == 1,
            };
            empty
                .filter(is_meant)
                .inspect(|field| field.set_value(&suggestion));
        }
    };
    translatable(html! {
        <form class="submit" data-form="submit" aria-label={i18n::CLIENT_TITLE.now()} {onsubmit}>
            <input ref={props.field.clone()} class="field command-field" translate="no" type="text" data-field="command"
                   aria-label={i18n::COMMAND_FIELD.now()} placeholder={props.suggestion.clone()} autocomplete="off"
                   autocapitalize="off" autocorrect="off" spellcheck="false" enterkeyhint="send"
                   aria-invalid={props.error.as_ref().map(|_| "true")} oninput={props.oninput.reform(|_| ())} onblur={props.onclear.reform(|_| ())} />
            <button class="button strong" data-command="submit" onclick={fill_if_empty}>{ texts::SEND.now() }</button>
            <div class="submit-choices" translate="no">
                <select ref={node} class="field" data-field="node" aria-label={i18n::NODE_FIELD.now()}>
                    <option value="leader" selected=true>{ texts::TO_LEADER.now() }</option>
                    <option value="follower">{ texts::TO_FOLLOWER.now() }</option>
                    { for (1..=props.nodes).map(|node| {
                        let name = node_name(NodeId(node));
                        html! { <option value={raft_sim::letter(NodeId(node)).to_string()}>{ texts::to_node(name) }</option> }
                    }) }
                </select>
            </div>
            if let Some(error) = &props.error {
                <p class="notice mistake" translate="no" role="alert" data-command-error="" onclick={props.onclear.reform(|_| ())}>{ error }</p>
            }
            if let Some(last) = &props.last {
                <p class="submission" translate="no" data-submission={last.id.0.to_string()} data-mood={last.mood.name()}>
                    <span class="unseen">{ &last.command }{ ": " }{ &last.state }</span>
                    <span class="submission-state" aria-hidden="true">{ &last.brief }</span>
                </p>
            }
        </form>
    })
}
