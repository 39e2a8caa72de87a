//! The page of a trace: a strip of what the node did, the card that shows why it matters, and all messages.

use crate::features::trace::texts;
use crate::stage::board::panel::view::Panels;
use crate::ui::cards_page::CardsPage;
use raft_narration::strip::trace::panels;
use raft_tape::trace::{Step, Trace};
use yew::prelude::*;

pub fn page(trace: &Trace, card: Option<Html>, onclose: Callback<()>) -> Html {
    let (mut says, mut stderr) = (String::new(), String::new());
    for line in trace.reason.lines() {
        match line.strip_prefix(Trace::STDERR_INDENT) {
            Some(line) => stderr += &format!("{line}\n"),
            None => says += &format!("{} ", line.replace(Trace::STDERR_HEADING, "").trim()),
        }
    }
    let panels = panels(trace);
    let has_logs = (panels.iter().flat_map(|panel| &panel.logs.rows)).any(|row| !row.cells.is_empty());
    html! {
        <CardsPage name="trace" title={format!("{} ({})", trace.title, trace.section)} {says} {onclose}>
            <div lang="en"><Panels {panels} /></div>
            <div class="trace">
                <div>
                    if has_logs {
                        <p class="trace-key">{ texts::KEY.now() }</p>
                    }
                    { remark(texts::LIKELY_CAUSE.now(), trace.hint.as_ref()) }
                    { remark(texts::WHY_IT_MATTERS.now(), trace.risk.as_ref()) }
                    if !stderr.is_empty() {
                        { fold(texts::LAST_STDERR.now().into(), code(stderr)) }
                    }
                    { fold(texts::all_messages(trace.steps.len(), trace.node_ids.first().filter(|_| trace.is_exam)), trace.steps.iter().map(message).collect()) }
                </div>
                if let Some(card) = card {
                    <section><h3>{ texts::WHAT_RULE_PREVENTS.now() }</h3>{ card }</section>
                }
            </div>
        </CardsPage>
    }
}

fn remark(heading: &'static str, text: Option<&String>) -> Option<Html> {
    Some(html! { <p><b>{ heading }</b>{ " " }<span lang="en">{ text? }</span></p> })
}

fn fold(summary: String, content: Html) -> Html {
    html! { <details><summary>{ summary }</summary>{ content }</details> }
}

fn code(text: String) -> Html {
    html! { <pre>{ text }</pre> }
}

fn message(step: &Step) -> Html {
    let mut text = step.json.clone();
    if !step.stderr.is_empty() {
        text += &format!("\n\n{}\n{}", texts::STDERR.now(), step.stderr.join("\n"));
    }
    let route = step.route.replace("->", "\u{2192}");
    fold(format!("{} ms, {route}: {}", step.ms, step.text), code(text))
}
