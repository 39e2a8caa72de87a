//! The controls that rewrite the open rule: prepared edits, the text field, the bet and the verdict.

use crate::features::page::Page;
use crate::features::rules::state::{Draft, Msg, RulesPanel};
use crate::features::rules::texts;
use crate::features::rules::trial::{Bet, Outcome, Trial};
use crate::i18n::{self, Text, language};
use crate::ui::icons::Icon;
use raft_lab::command::Command;
use raft_lab::format::with_capital;
use raft_lab::story::rules::names;
use raft_lab::story::rules::prepared::PREPARED_EDITS;
use raft_sim::edits::{Finding, RuleName};
use raft_sim::story::verdict;
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

const BETS: [(Bet, &str, Text); 3] = [
    (Bet::LosesData, "bet-loses-data", texts::LOSES_DATA),
    (Bet::GetsStuck, "bet-gets-stuck", texts::GETS_STUCK),
    (Bet::Works, "bet-works", texts::WORKS),
];

impl RulesPanel {
    fn button(
        &self,
        name: &'static str,
        class: &'static str,
        label: Text,
        msg: Box<dyn Fn() -> Msg>,
    ) -> Html {
        let onclick = self.send.reform(move |_: MouseEvent| msg());
        html! { <button type="button" class={classes!("button", class)} data-command={name} {onclick}>{ label.now() }</button> }
    }

    pub(super) fn editing_view(&self, page: &Page, rule: RuleName) -> Html {
        let edit = page.lab.cluster().edits().find(|edit| edit.rule() == rule);
        let prepared = PREPARED_EDITS
            .iter()
            .filter(|prepared| prepared.rule == rule && edit.is_none());
        html! { <>
            if edit.is_some() { <div class="rule-verdict" role="status" tabindex="-1">{ self.trial_view(page) }</div> }
            <div class="rule-buttons">
                { for prepared.map(|edit| self.button("rule-prepared", "question", edit.question, Box::new(move || Msg::Try(rule, edit.text())))) }
                { self.button("rule-edit", "", texts::TYPE, Box::new(move || Msg::Edit(rule))) }
                if edit.is_some() { { self.button("rule-restore", "", texts::BACK_TO_PAPER, Box::new(move || Msg::Try(rule, rule.paper_text().to_owned()))) } }
            </div>
        </> }
    }

    pub(super) fn draft_view(&self, draft: &Draft) -> Html {
        let (rule, text, send) = (draft.rule, draft.text.clone(), self.send.clone());
        let typed = |event: &Event| event.target_unchecked_into::<HtmlTextAreaElement>().value();
        let oninput = self
            .send
            .reform(move |event: InputEvent| Msg::Type(typed(&event)));
        let onkeydown = Callback::from(move |event: KeyboardEvent| {
            let msg = match &*event.key() {
                "Enter" if !event.shift_key() && !event.is_composing() => Msg::Try(rule, typed(&event)),
                "Escape" => Msg::CancelTyping,
                _ => return,
            };
            event.prevent_default();
            event.stop_propagation();
            send.emit(msg);
        });
        let mistake = draft.error.as_ref().map(|error| {
            let part = |range: std::ops::Range<usize>| draft.text.get(range).unwrap_or_default().to_owned();
            let (start, end) = (error.span.start, error.span.end);
            html! { <>
                <span class="fault">{ sentence(&i18n::error_text(error)) }</span>
                if draft.text.len() <= raft_sim::edits::Expression::BYTES_MAX {
                    <code aria-hidden="true">{ part(0..start) }<mark>{ part(start..end) }</mark>{ part(end..draft.text.len()) }</code>
                }
            </> }
        });
        html! { <>
            <p class="rule-event">{ texts::decides(rule).now() }</p>
            <textarea class="field" data-field="rule-text" value={text.clone()} {oninput} {onkeydown} spellcheck="false" autocapitalize="off" autocorrect="off"
                      enterkeyhint="go" aria-label={raft_sim::story::rule_title(language(), rule)} aria-invalid={mistake.is_some().then_some("true")} aria-describedby="rule-mistake rule-names" />
            <p id="rule-mistake" class="rule-mistake" role="status">{ mistake }</p>
            <div class="rule-buttons">
                { self.button("rule-try", "strong", texts::TRY, Box::new(move || Msg::Try(rule, text.clone()))) }
                { self.button("rule-cancel", "", i18n::CANCEL, Box::new(|| Msg::CancelTyping)) }
            </div>
            <p id="rule-names" class="quiet">{ texts::vocabulary(&names(rule)) }</p>
        </> }
    }

    fn trial_view(&self, page: &Page) -> Html {
        let trial = self.current_trial(page.lab);
        let test = || self.button("rule-test", "strong", texts::TEST, Box::new(|| Msg::Test));
        let bet = trial.and_then(bet_result);
        match (
            trial.map(|trial| (trial.bet, &trial.outcome)),
            self.finding(page.lab),
        ) {
            (Some((None, _)), _) => html! { <>
                <p><b>{ texts::YOUR_BET.now() }</b></p>
                { for BETS.map(|(bet, name, label)| self.button(name, "", label, Box::new(move || Msg::Bet(bet)))) }
            </> },
            (_, Some(finding)) => self.finding_view(finding, bet, page.lab.cluster().edits().count()),
            (Some((_, Outcome::Searching { runs, percent, .. })), _) => html! { <>
                <p data-verdict="searching">{ texts::SEARCHING.now() }{ " " }<span class="quiet" aria-hidden="true">{ texts::runs_so_far(*runs) }</span></p>
                <progress max="100" value={percent.to_string()} aria-hidden="true" />
                { self.button("rule-stop-search", "", i18n::CANCEL, Box::new(|| Msg::CancelSearch)) }
            </> },
            (Some((_, Outcome::NoFailure { runs })), _) => html! {
                <p data-verdict="none"><b>{ texts::no_failure(*runs) }</b>{ " " }<span class="quiet">{ bet }{ texts::NO_PROOF.now() }</span></p>
            },
            (Some((_, Outcome::Failed(error))), _) => {
                html! { <><p class="fault" data-verdict="failed">{ error }</p>{ test() }</> }
            }
            _ => test(),
        }
    }

    fn finding_view(&self, finding: &Finding, bet: Option<&'static str>, edits: usize) -> Html {
        let kind = if finding.harm.is_unsafe() {
            "unsafe"
        } else {
            "stuck"
        };
        html! { <>
            <p data-verdict={kind} data-actions={finding.actions().to_string()}>
                <b class="fault"><span class="sign">{ Icon::Cross.html() }</span>{ verdict(language(), &finding.harm) }{ "." }</b>{ " " }
                <span class="quiet">{ bet }{ texts::size(finding) }{ for (edits > 1).then(|| texts::ALL_EDITS.now()) }</span>
            </p>
            { self.button("rule-watch", "strong", texts::WATCH, Box::new(|| Msg::Watch)) }
            { self.button("rule-share", "", Command::Share.label(), Box::new(|| Msg::Share)) }
        </> }
    }
}

fn bet_result(trial: &Trial) -> Option<&'static str> {
    Some(
        if trial.bet? == trial.winning_bet()? {
            texts::BET_WON
        } else {
            texts::BET_LOST
        }
        .now(),
    )
}

fn sentence(text: &str) -> String {
    with_capital(text) + if text.ends_with('?') { "" } else { "." }
}
