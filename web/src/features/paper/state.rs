//! The printed page: the stage with its caption, then the settings.
//!
//! It is rendered only while the browser prints. style.css hides the rest of the page.

use crate::features::paper::content as paper;
use crate::features::share::texts as share;
use crate::stage::Stage;
use crate::stage::layout::Insets;
use crate::ui::geometry::Size;
use raft_lab::Lab;
use raft_lab::command::Command;
use raft_narration::format::seconds;
use raft_sim::Observed;
use yew::prelude::*;

/// The size of the stage on a sheet of paper, in pixels.
const STAGE: Size = Size {
    width: 1_000.0,
    height: 440.0,
};

/// Fits the stage onto the paper. Returns true if the size of the stage has changed.
pub fn measure_paper(stage: &mut Stage) -> bool {
    let room = Insets {
        top: 8.0,
        bottom: 8.0,
    };
    stage.resize(STAGE, room)
}

/// The part of the printed page below the stage.
pub fn view(lab: &Lab, rules_off: Html) -> Html {
    let cluster = lab.cluster();
    let branches = lab.branches();
    let term = cluster
        .node_ids()
        .filter_map(|node| cluster.core(node))
        .map(|core| core.term().0)
        .max();
    html! {
        <section class="paper" translate="no" data-paper="">
            <p class="paper-moment">
                { share::moment(cluster.seed(), &seconds(lab.now()), term.unwrap_or(0)) }
                { " \u{b7} " }
                { branches.name(branches.current()) }
            </p>
            <h2>{ Command::Settings.label().now() }</h2>
            <dl>
                { for paper::settings(cluster, lab.event()).into_iter().map(|(name, value)| html! {
                    <div key={name.now()}><dt>{ name.now() }</dt><dd>{ value }</dd></div>
                }) }
            </dl>
            { rules_off }
        </section>
    }
}
