//! Dialog with the list of branches, where they can be opened, renamed, compared and deleted.

use crate::features::branches::content::BranchRow;
use crate::features::branches::texts;
use crate::features::command_button::CommandButton;
use crate::i18n;
use crate::ui::dialogs::Dialog;
use crate::ui::widgets::TextField;
use raft_lab::command::{Command, Facts};
use raft_lab::history::branches::{BranchId, NAME_CHARS_MAX};
use yew::prelude::*;

/// An action on a branch in the list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BranchAction {
    /// Make it the current branch.
    Switch,
    Rename(String),
    /// Compare it with the current branch.
    Compare,
    Delete,
}

#[derive(Properties, PartialEq)]
pub struct BranchListProps {
    pub rows: Vec<BranchRow>,
    /// `false` in a lesson, whose branches are not stored.
    pub can_rename: bool,
    /// Determines which commands are available.
    pub facts: Facts,
    pub onaction: Callback<(BranchId, BranchAction)>,
    pub oncommand: Callback<Command>,
    pub onclose: Callback<()>,
}

#[component]
pub fn BranchList(props: &BranchListProps) -> Html {
    let is_only_branch = props.rows.len() < 2;
    html! {
        <Dialog name="branches" title={Command::Branches.label().now()} onclose={props.onclose.clone()}>
            <p class="quiet">{ texts::BRANCHES_HELP.now() }</p>
            <ul class="branch-list">
                { for props.rows.iter().map(|row| branch(row, is_only_branch, props)) }
            </ul>
            <CommandButton command={Command::UndoDelete} facts={props.facts} onclick={props.oncommand.clone()} />
        </Dialog>
    }
}

fn branch(row: &BranchRow, is_only_branch: bool, props: &BranchListProps) -> Html {
    let onaction = &props.onaction;
    let id = row.id;
    let button = |name: &'static str, verb: i18n::Text, action: BranchAction, disabled: bool| {
        let label = texts::branch_button(&verb, &row.name);
        let onclick = onaction.reform(move |_: MouseEvent| (id, action.clone()));
        html! {
            <button type="button" class="button" data-command={name} aria-label={label} {disabled} {onclick}>{ verb.now() }</button>
        }
    };
    let onchange = onaction.reform(move |name| (id, BranchAction::Rename(name)));
    html! {
        <li class="branch" key={id.0} data-branch={id.0.to_string()} data-here={if row.here { "true" } else { "false" }}>
            <div class="branch-head">
                if props.can_rename {
                    <TextField name="branch-name" value={row.name.clone()} max_length={NAME_CHARS_MAX}
                               label={AttrValue::from(texts::branch_name_field(&row.name))} {onchange} />
                } else {
                    <b>{ &row.name }</b>
                }
                if row.here { <b class="branch-here">{ texts::BRANCH_CURRENT.now() }</b> }
            </div>
            <p>{ &row.span }</p>
            if !row.differs.is_empty() { <p class="quiet" data-differs="">{ &row.differs }</p> }
            <div class="actions">
                if !row.here {
                    { button("branch-switch", texts::BRANCH_SWITCH, BranchAction::Switch, false) }
                    { button("branch-compare", Command::Compare.label(), BranchAction::Compare, false) }
                }
                { button("branch-delete", texts::BRANCH_DELETE, BranchAction::Delete, is_only_branch) }
            </div>
        </li>
    }
}
