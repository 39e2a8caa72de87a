//! The switches that belong to a rule. Each turns off one line of the core, a disk, a state machine or the client.

use crate::features::page::Page;
use crate::features::rules::state::Msg;
use crate::features::rules::texts;
use crate::i18n;
use crate::ui::widgets::Switch;
use raft_lab::actions::rules::can_change_rules;
use raft_narration::format::with_capital;
use raft_narration::story::rules::switches::{card_of, rule_of};
use raft_sim::edits::RuleName;
use raft_sim::mutants::Mutant;
use yew::prelude::*;

/// With `None`, lists the switches that belong to none of the seven rules.
pub(super) fn switches(page: &Page, rule: Option<RuleName>, send: &Callback<Msg>) -> Html {
    let cluster = page.lab.cluster();
    // A switch replays the run, which would drop the edits.
    if !can_change_rules(page.lab) || cluster.edits().next().is_some() {
        return Html::default();
    }
    // A link may have any switch off.
    let is_offered = |switch: &Mutant| card_of(switch).is_some() || switch.is_off_in(cluster.settings());
    let listed = Mutant::ALL
        .iter()
        .filter(|switch| rule_of(switch) == rule && is_offered(switch));
    let rows: Vec<_> = listed
        .map(|switch| (switch, !switch.is_off_in(cluster.settings())))
        .collect();
    let off = rows.iter().filter(|(_, on)| !on).count();
    html! {
        <details class="rule-switches" data-switches={rule.map_or("other", RuleName::name)}>
            <summary>{ texts::switches(rule.is_some(), rows.len(), off) }</summary>
            <p class="quiet">{ texts::SWITCHES_HELP.now() }</p>
            { for rows.into_iter().map(|(switch, on)| html! {
                <div data-switch={switch.name}>
                    <Switch name="rule-switch" label={with_capital(i18n::rule_description(switch))} help={i18n::section(switch.section)} {on}
                            onchange={send.reform(move |on| Msg::Switch(switch, on))} />
                    if let Some(card) = card_of(switch) { <a data-command="switch-card" href={format!("#gallery/{card}")}>{ texts::WHAT_BREAKS.now() }</a> }
                </div>
            }) }
        </details>
    }
}
