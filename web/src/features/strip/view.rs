//! The page of a strip: its panels, their key, and what can be done with them.

use crate::features::page::Page;
use crate::features::strip::key::key;
use crate::features::strip::state::{Msg, StripPage};
use crate::features::strip::texts;
use crate::i18n::{self, Text};
use crate::stage::board::panel::view::Panels;
use crate::ui::cards_page::CardsPage;
use raft_lab::command::Command;
use raft_narration::strip::Kind;
use raft_narration::strip::history::Verdict;
use yew::prelude::*;

impl StripPage {
    /// `remark` is what the verdict adds, such as the result of a bet.
    pub fn view(&self, page: &Page, remark: String, send: &Callback<Msg>) -> Html {
        let Some(strip) = self.shown() else {
            return Html::default();
        };
        let button = |name: &'static str, label: &str, msg: Msg| {
            let class = if matches!(msg, Msg::Watch | Msg::Later | Msg::Larger) {
                "button strong"
            } else {
                "button"
            };
            html! { <button type="button" {class} data-command={name} onclick={send.reform(move |_| msg)}>{ label.to_owned() }</button> }
        };
        let (mut buttons, has_panels) = (Vec::new(), !strip.panels.is_empty());
        let watch = || button("rule-watch", i18n::WATCH.now(), Msg::Watch);
        let share = || button("rule-share", Command::Share.label().now(), Msg::Share);
        let compare = |label: Text| {
            [
                watch(),
                button("strip-compare", label.now(), Msg::Compare),
                share(),
            ]
        };
        match &strip.kind {
            Kind::Harm { .. } if !page.lab.is_in_lesson() => buttons.extend(compare(texts::WITH_PAPER)),
            Kind::WithPaper(_) => buttons.extend(compare(texts::WITH_YOURS)),
            Kind::Table(answer) => {
                match &answer.verdict {
                    Verdict::Yes(_) => buttons.extend(has_panels.then(watch)),
                    Verdict::No { later, larger, .. } => {
                        let later = later.iter().map(|table| texts::by_term(table.highest_term()));
                        buttons.extend(later.map(|label| button("logs-later", &label, Msg::Later)));
                        let larger = larger.iter().map(|table| texts::with_nodes(table.rows().len()));
                        buttons.extend(larger.map(|label| button("logs-larger", &label, Msg::Larger)));
                    }
                    Verdict::Undecided => {}
                }
                buttons.push(share());
            }
            Kind::Harm { .. } | Kind::Summary => {}
        }
        let occurs = strip.answer().map(|answer| match answer.verdict {
            Verdict::Yes(_) => "yes",
            Verdict::No { .. } => "no",
            Verdict::Undecided => "undecided",
        });
        if has_panels {
            buttons.push(button("strip-save", texts::SAVE.now(), Msg::Save));
        }
        let says = match strip.harm() {
            Some(_) => remark,
            None => texts::subtitle(strip),
        };
        html! {
            <CardsPage key={occurs.unwrap_or_default()} name="strip" title={strip.title.clone()} {says} {occurs} onclose={page.onleave()}>
                <p class="strip-rules">{ strip.rules.join("\n") }</p>
                <Panels panels={strip.panels.clone()} ongo={send.reform(Msg::GoTo)} />
                <div class="strip-foot"><p>{ key(strip) }</p>{ for buttons }</div>
            </CardsPage>
        }
    }
}
