//! The seven rules, one line each. The open one shows its clauses with their values.

use crate::features::page::Page;
use crate::features::rules::editing::read_as;
use crate::features::rules::state::{Msg, RulesPanel};
use crate::features::rules::switches::switches;
use crate::features::rules::texts;
use crate::i18n::{self, language};
use crate::ui::clauses::clauses;
use raft_lab::actions::rules::{can_change_rules, current};
use raft_narration::format::seconds;
use raft_narration::story::rules::clause_rows;
use raft_sim::Action;
use raft_sim::edits::{Expression, RuleName};
use raft_sim::story::rule_title;
use yew::prelude::*;

impl RulesPanel {
    pub fn view(&self, page: &Page) -> Html {
        let hover = |is_over| self.send.reform(move |_: PointerEvent| Msg::Hover(is_over));
        let run = page.lab.run();
        let mut later = run.actions().iter().skip(run.place().actions);
        let edit = later.find(|stamped| matches!(stamped.action, Action::EditRule { .. }));
        html! {
            <div class="rules" onpointerenter={hover(true)} onpointerleave={hover(false)}>
                if let Some(edit) = edit { <p class="quiet" data-later-edit="">{ texts::begins_later(&seconds(edit.stamp.at)) }</p> }
                <ol>{ for RuleName::ALL.map(|rule| self.rule_view(page, rule)) }</ol>
                { switches(page, None, &self.send) }
            </div>
        }
    }

    fn rule_view(&self, page: &Page, rule: RuleName) -> Html {
        let edit = page.lab.cluster().edits().find(|edit| edit.rule() == rule);
        let is_open = self.open == Some(rule);
        html! {
            <li class="rule" data-rule={rule.name()} data-open={is_open.then_some("true")} data-edited={edit.is_some().then_some("true")}>
                <button type="button" class="rule-head" data-command="rule" aria-expanded={is_open.to_string()}
                        onclick={self.send.reform(move |_| Msg::Toggle(rule))}>
                    <b>{ rule_title(language(), rule) }</b>
                    if edit.is_some() { <span class="rule-yours">{ texts::YOURS.now() }</span> }
                    if is_open { <span class="quiet">{ i18n::section(rule.section()) }</span> }
                    else { <code>{ edit.map_or(rule.paper_text(), Expression::text).to_owned() }</code> }
                </button>
                if is_open { { self.open_view(page, rule) } }
            </li>
        }
    }

    fn open_view(&self, page: &Page, rule: RuleName) -> Html {
        let can_edit = can_change_rules(page.lab);
        if let Some(draft) = self.draft.as_ref().filter(|draft| draft.rule == rule && can_edit) {
            return self.draft_view(draft);
        }
        let expression = current(page.lab, rule);
        // The values of an earlier decision must not stand under a text that was typed later.
        let is_current =
            |text: &str| Expression::parse(rule, text).is_ok_and(|then| then.is_same_as(&expression));
        let reading = (self.reading.as_ref()).filter(|reading| {
            reading
                .decision
                .as_ref()
                .is_none_or(|decision| is_current(&decision.text))
        });
        let rows = clause_rows(
            page.lab.cluster(),
            &expression,
            reading.and_then(|reading| reading.decision.as_ref()),
        );
        html! { <>
            <p class="rule-event">
                if let Some(reading) = reading {
                    <span data-rule-event={reading.event.0.to_string()}>{ format!("{}: {}. ", seconds(reading.at), reading.title) }</span>
                    <span data-rule-note="">{ &reading.note }</span>
                } else { { texts::decides(rule).now() } }
            </p>
            if let Some((_, typed)) = self.typed.as_ref().filter(|(read, _)| read.rule() == rule && read.is_same_as(&expression)) {
                <p class="rule-mistake" data-read-as="">{ texts::typed(typed) }</p>
            }
            { clauses(&rows, |text| text.into()) }
            // A link of an earlier version keeps the reading of that version.
            if let Some(text) = expression.read_as() { { read_as(&text) } }
            if can_edit { { self.editing_view(page, rule) } }
            { switches(page, Some(rule), &self.send) }
        </> }
    }
}

/// The link that leads here from Break Raft and from the end of the tour.
pub fn invitation() -> Html {
    html! {
        <a class="invitation-card" data-command="rewrite-invitation" href="#rules/vote"><b>{ texts::REWRITE.now() }</b><span class="quiet">{ texts::REWRITE_HELP.now() }</span></a>
    }
}
