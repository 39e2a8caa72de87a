//! The four parts of a step.

use crate::browser;
use crate::features::page::Page;
use crate::features::request::Request;
use crate::features::step::names::{self, linked, linked_formula};
use crate::features::step::texts;
use crate::i18n::Text;
use crate::ui::clauses::clauses;
use crate::ui::translation::{self, translatable};
use crate::ui::widgets::focus;
use raft_lab::actions::rules::can_change_rules;
use raft_lab::command::Command;
use raft_narration::conditions::variant::Variant;
use raft_narration::story::step::{Check, Step};
use yew::prelude::*;

const FIGURE_2: Command = Command::Variant(Variant::Figure2Only);

/// With a longer list of entries, the fields of `AppendEntries` do not fit into one line of a laptop's panel.
const SHORT_VALUE_BYTES_MAX: usize = 9;

/// Begins the class of an element with the names of nodes, fields or variables, which browsers must not translate.
const VERBATIM: &str = "verbatim";

/// Each `html!` adds to the size of the page, so the parts share this one.
fn element(tag: &'static str, class: &'static str, children: Vec<Html>) -> Html {
    let translate = translation::attribute(!class.starts_with(VERBATIM));
    html! { <@{tag} {class} {translate}>{ for children }</@> }
}

fn text(tag: &'static str, class: &'static str, text: &str) -> Html {
    element(tag, class, vec![text.into()])
}

fn variable(name: &str, from: &[String], value: &str) -> Html {
    let mut before = format!("{name} ");
    for earlier in from {
        before = format!("{before}{earlier} \u{2192} ");
    }
    element(
        "span",
        VERBATIM,
        vec![linked(&before), text("b", "", value), " ".into()],
    )
}

fn check_view(check: &Check, page: &Page) -> Html {
    let rule = check.rule;
    html! {
        <div class="step-check" data-check={rule.name()}>
            <b>{ &check.title }</b>
            if check.decision.is_some() && can_change_rules(page.lab) && !page.layout.slides {
                <button type="button" data-command="rewrite-rule" onclick={page.on(move |_| Request::EditRule(rule))}>{ texts::REWRITE.now() }</button>
            }
            { element("div", VERBATIM, vec![clauses(&check.clauses, linked_formula)]) }
        </div>
    }
}

fn figure_2_offer(page: &Page) -> Html {
    let onclick = page.on(|_| {
        // This button is about to vanish.
        browser::element("[data-command=step]").inspect(focus);
        Request::Command(FIGURE_2)
    });
    html! {
        <button type="button" class="step-offer" data-command={FIGURE_2.name()} {onclick}>{ FIGURE_2.label().now() }</button>
    }
}

fn part(label: Html, mut lines: Vec<Html>, if_empty: Text) -> Html {
    if lines.is_empty() {
        lines.push(text("p", "step-note", if_empty.now()));
    }
    element("div", "", vec![label, element("dd", "", lines)])
}

pub fn parts(step: &Step, page: &Page) -> Html {
    let (mut fields, mut checks, mut changes, mut outputs) = (vec![], vec![], vec![], vec![]);
    for (name, value) in &step.fields {
        fields.push(variable(name, &[], value));
    }
    for check in &step.checks {
        checks.push(check_view(check, page));
    }
    if !step.notes.is_empty() {
        let mut note = vec![step.notes.join(" ").into()];
        if step.has_extension && FIGURE_2.available(&page.facts) && !page.layout.slides {
            note.extend([" ".into(), figure_2_offer(page)]);
        }
        checks.push(element("p", "step-note", note));
    }
    for change in &step.changes {
        changes.push(variable(&change.name(), &change.from, &change.to));
    }
    if !step.outputs.is_empty() {
        outputs.push(element("p", "", vec![names::sentence(&step.outputs.join("; "))]));
    }
    // Long fields begin beside the title, so that two lines are still enough.
    let is_long = step
        .fields
        .iter()
        .any(|(_, value)| value.len() > SHORT_VALUE_BYTES_MAX);
    let fields = element(
        "p",
        if is_long {
            "step-fields step-long"
        } else {
            "step-fields"
        },
        fields,
    );
    let title = element("b", "verbatim step-input", vec![linked(&step.input)]);
    let input = vec![title, " ".into(), fields];
    let label = |label: Text| text("dt", "", label.now());
    let parts = vec![
        part(
            element("dt", "", vec![names::sentence(&step.receiver)]),
            input,
            texts::NOTHING,
        ),
        part(label(texts::CHECKS), checks, texts::NO_RULE),
        part(label(texts::CHANGES), changes, texts::NOTHING),
        part(label(texts::THEN), outputs, texts::NOTHING),
    ];
    translatable(html! { <dl class="step-parts" onclick={names::onclick(page)}>{ for parts }</dl> })
}

/// The button that covers the caption of a phone, and opens or closes the parts.
pub fn opener(is_open: bool, onclick: Callback<MouseEvent>) -> Html {
    html! {
        <button type="button" class="step-opener" data-command="step-details" aria-label={texts::DETAILS.now()}
                aria-expanded={if is_open { "true" } else { "false" }} {onclick} />
    }
}
