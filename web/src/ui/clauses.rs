//! The clauses of a rule, each with its values and its result.

use crate::i18n;
use crate::ui::icons::Icon;
use raft_narration::story::rules::ClauseRow;
use raft_sim::edits::Value;
use raft_sim::story::rule_value;
use yew::prelude::*;

/// `formula` renders the text of a clause.
pub fn clauses(rows: &[ClauseRow], formula: fn(&str) -> Html) -> Html {
    html! { <ul class="clauses">{ for rows.iter().map(|row| clause(row, formula)) }</ul> }
}

fn clause(row: &ClauseRow, formula: fn(&str) -> Html) -> Html {
    let values = row.evaluated.as_ref().map(|(values, result)| {
        let mark = match result {
            _ if row.is_off => html! { <span class="clause-off">{ i18n::IS_OFF.now() }</span> },
            Value::Bool(true) => sign("sign sign-holds", Icon::Tick, i18n::IS_TRUE.now()),
            Value::Bool(false) => sign("sign sign-broken", Icon::Cross, i18n::IS_FALSE.now()),
            number if *values == rule_value(*number) => Html::default(),
            number => format!("\u{a0}= {}", rule_value(*number)).into(),
        };
        html! { <span class="clause-values" data-value={rule_value(*result)}>{ values }{ mark }</span> }
    });
    let tag = match row {
        ClauseRow { is_off: true, .. } => "s",
        ClauseRow { is_edited: true, .. } => "mark",
        _ => "span",
    };
    // A long clause is easiest to read if it breaks before its second alternative.
    let (first, rest) = row
        .text
        .split_at(row.text.find(" or ").map_or(row.text.len(), |at| at + 1));
    html! { <li><@{tag}>{ formula(first) }<span class="alternative">{ formula(rest) }</span></@>{ values }</li> }
}

fn sign(class: &'static str, icon: Icon, meaning: &'static str) -> Html {
    html! { <span {class}>{ icon.html() }<span class="unseen">{ meaning }</span></span> }
}
