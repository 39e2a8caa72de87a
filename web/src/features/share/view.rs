//! The sharing dialog: first a link to what is in sight, then the usual ways to share the run. The command search has the
//! others.

use crate::browser::address;
use crate::features::command_button::CommandButton;
use crate::features::page::Page;
use crate::features::request::Request;
use crate::features::share::texts;
use crate::ui::dialogs::Dialog;
use raft_lab::command::Command;
use raft_lab::command::search::Choice;
use raft_lab::visit::share::Subject;
use yew::prelude::*;

/// `annotations` contains the controls for notes and moments.
pub fn share(page: &Page, subject: Subject, annotations: Html) -> Html {
    let (facts, branches) = (page.facts, page.lab.branches());
    let refusal = facts.real.refusal(Command::Save);
    let (is_file, shows_stage) = (address::is_file(), page.layout.full_page.is_none());
    let commands: &[Command] = match refusal {
        Some(_) => &[Command::SavePng],
        None if !shows_stage => &[Command::CopyLink],
        None if is_file => &[
            Command::Save,
            Command::CopyLink,
            Command::CopyEmbed,
            Command::SavePng,
        ],
        None => &[Command::CopyLink, Command::CopyEmbed, Command::SavePng],
    };
    let item = |&command: &Command| {
        let is_link = command == Command::CopyLink;
        html! { <>
            <li>
                <CommandButton {command} {facts} onclick={page.on(|command| Request::Choose(Choice::Command(command)))} />
                <p class="quiet">{ if is_link { subject.opens() } else { command.entry().help() }.now() }</p>
            </li>
            if is_link && shows_stage && subject != Subject::Run {
                <li>
                    <button type="button" class="button" data-command="copy-run-link" onclick={page.on(|_: MouseEvent| Request::CopyRunLink)}>{ texts::COPY_RUN.now() }</button>
                    <p class="quiet">{ texts::COPY_RUN_HELP.now() }</p>
                </li>
            }
        </> }
    };
    html! {
        <Dialog name="share" title={Command::Share.label().now()} onclose={page.onclose()}>
            if let Some(why) = refusal { <p data-no-recording="">{ why.now() }</p> }
            else if facts.branched && subject == Subject::Run {
                <p class="quiet" data-one-branch="">{ texts::one_branch(&branches.name(branches.current())) }</p>
            }
            if is_file && refusal.is_none() { <p data-opened-as-file="">{ texts::OPENED_AS_FILE.now() }</p> }
            <ul class="share-list">{ for commands.iter().map(item) }</ul>
            if refusal.is_none() && subject == Subject::Run { { annotations } }
            if shows_stage { <p class="quiet share-more">{ texts::MORE_EXPORTS.now() }</p> }
        </Dialog>
    }
}
