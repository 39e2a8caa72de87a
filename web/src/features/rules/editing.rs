//! The controls that rewrite the open rule: prepared edits, the text field, the bet and the verdict.

use crate::features::page::Page;
use crate::features::rules::state::{Draft, Msg, RulesPanel};
use crate::features::rules::texts;
use crate::features::rules::trial::{Bet, Outcome, Trial, is_unsafe};
use crate::i18n::{self, Text, language};
use crate::ui::icons::Icon;
use raft_lab::command::Command;
use raft_narration::format::with_capital;
use raft_narration::story::rules::names;
use raft_narration::story::rules::prepared::PREPARED_EDITS;
use raft_narration::strip::Strip;
use raft_sim::edits::{Expression, RuleName};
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
                if draft.text.len() <= Expression::BYTES_MAX {
                    <code aria-hidden="true">{ part(0..start) }<mark>{ part(start..end) }</mark>{ part(end..draft.text.len()) }</code>
                }
            </> }
        });
        let read = Expression::from_typed(rule, text.trim_end())
            .ok()
            .filter(|read| read.text() != text.trim_end());
        let runs_second = matches!(rule, RuleName::Vote | RuleName::Accept);
        html! { <>
            <p class="rule-event">{ texts::decides(rule).now() }</p>
            <textarea class="field" data-field="rule-text" value={text.clone()} {oninput} {onkeydown} spellcheck="false" autocapitalize="off" autocorrect="off"
                      enterkeyhint="go" aria-label={raft_sim::story::rule_title(language(), rule)} aria-invalid={mistake.is_some().then_some("true")} aria-describedby="rule-mistake rule-names" />
            <p id="rule-mistake" class="rule-mistake" role="status">
                { mistake }
                if let Some(refusing) = &draft.refusing { { texts::IS_IT_A_REFUSAL.now() }<code>{ refusing }</code> }
            </p>
            if let Some(read) = read.filter(|_| draft.refusing.is_none()) {
                { read_as(read.text()) }
                if rule != RuleName::Follow { <p class="quiet">{ texts::WHOLE_CONDITION.now() }</p> }
            }
            <div class="rule-buttons">
                if let Some(refusing) = draft.refusing.clone() {
                    { self.button("rule-refuses", "strong", texts::SAYS_NO, Box::new(move || Msg::Try(rule, refusing.clone()))) }
                    { self.button("rule-try", "", texts::SAYS_YES, Box::new(move || Msg::Try(rule, text.clone()))) }
                } else {
                    { self.button("rule-try", "strong", texts::TRY, Box::new(move || Msg::Try(rule, text.clone()))) }
                }
                { self.button("rule-cancel", "", i18n::CANCEL, Box::new(|| Msg::CancelTyping)) }
            </div>
            <p id="rule-names" class="quiet">{ texts::vocabulary(&names(rule)) }{ runs_second.then(|| texts::AFTER_NEW_TERM.now()) }</p>
        </> }
    }

    fn trial_view(&self, page: &Page) -> Html {
        let trial = self.current_trial(page.lab);
        let test = || self.button("rule-test", "strong", texts::TEST, Box::new(|| Msg::Test));
        let runs = trial.map(|trial| texts::runs_so_far(trial.runs()));
        let footnotes = html! { <>
            if page.facts.noteworthy_variant.is_some() { <p class="quiet">{ i18n::SEARCH_HAS_EXTENSIONS.now() }</p> }
            if trial.is_some_and(Trial::is_searching) {
                <p class="quiet" data-searching="" aria-hidden="true">{ texts::SEARCHING_ON.now() }</p>
            }
        </> };
        match (
            trial.map(|trial| (trial.bet, &trial.outcome)),
            self.strip(page.lab),
        ) {
            (Some((None, _)), _) => html! { <>
                <p><b>{ texts::YOUR_BET.now() }</b></p>
                { for BETS.map(|(bet, name, label)| self.button(name, "", label, Box::new(move || Msg::Bet(bet)))) }
            </> },
            (_, Some(strip)) => html! { <>{ self.harm_view(page, strip) }{ footnotes }</> },
            (Some((_, Outcome::Searching { percent })), _) => html! { <>
                <p data-verdict="searching">{ texts::SEARCHING.now() }{ " " }<span class="quiet" aria-hidden="true">{ runs }</span></p>
                <progress max="100" value={percent.to_string()} aria-hidden="true" />
                { self.button("rule-stop-search", "", i18n::CANCEL, Box::new(|| Msg::CancelSearch)) }
            </> },
            (Some((_, Outcome::NoFailure { runs })), _) => html! { <>
                <p data-verdict="none">
                    <b>{ texts::no_failure(*runs) }</b>{ " " }
                    <span class="quiet">{ trial.and_then(Trial::bet_result).map(Text::now) }{ texts::NO_PROOF.now() }</span>
                </p>
                { footnotes }
            </> },
            (Some((_, Outcome::Failed(error))), _) => {
                html! { <><p class="fault" data-verdict="failed">{ error }</p>{ test() }</> }
            }
            _ => test(),
        }
    }

    fn harm_view(&self, page: &Page, strip: &Strip) -> Html {
        let kind = if is_unsafe(strip) { "unsafe" } else { "stuck" };
        html! { <>
            <p data-verdict={kind} data-actions={strip.actions().to_string()}>
                <b class="fault"><span class="sign">{ Icon::Cross.html() }</span>{ strip.harm().map(|harm| verdict(language(), harm)) }{ "." }</b>{ " " }
                <span class="quiet">{ self.remark(page.lab, strip) }</span>
            </p>
            { self.button("rule-strip", "strong", texts::SHOW_WHY, Box::new(|| Msg::ShowStrip)) }
            // The page of the strip has the same buttons.
            if page.layout.full_page.is_none() {
                { self.button("rule-watch", "", i18n::WATCH, Box::new(|| Msg::Watch)) }
                { self.button("rule-share", "", Command::Share.label(), Box::new(|| Msg::Share)) }
            }
        </> }
    }
}

pub(super) fn read_as(text: &str) -> Html {
    html! { <p class="rule-mistake" data-read-as="">{ texts::READ_AS.now() }<code>{ text.to_owned() }</code></p> }
}

fn sentence(text: &str) -> String {
    with_capital(text) + if text.ends_with('?') { "" } else { "." }
}
