//! The panels of a strip side by side, or on a phone below each other.

use crate::browser::fonts;
use crate::i18n;
use crate::stage::board::panel::{self, Layout};
use crate::stage::scene::hue;
use crate::ui::geometry::decimal;
use raft_narration::strip::Panel;
use raft_narration::strip::logs::Logs;
use yew::prelude::*;

/// The widest logs that fit into a quarter, a third and a half of a laptop's window.
const QUARTER_WIDTH_MAX: f64 = 320.0;
const THIRD_WIDTH_MAX: f64 = 440.0;
const HALF_WIDTH_MAX: f64 = 680.0;

#[derive(Properties)]
pub(crate) struct PanelsProps {
    pub(crate) panels: Vec<Panel>,
    /// Gets the position of a panel that is pressed. Without it, panels are no buttons.
    #[prop_or_default]
    pub(crate) ongo: Option<Callback<usize>>,
}

impl PartialEq for PanelsProps {
    fn eq(&self, other: &Self) -> bool {
        self.panels == other.panels
    }
}

/// A component, so that the progress of a search does not draw the logs again.
#[component]
pub(crate) fn Panels(PanelsProps { panels, ongo }: &PanelsProps) -> Html {
    let layout = Layout::of(panels, fonts::width);
    let (width, height) = (layout.size.width, layout.size.height);
    let wide = match width {
        ..=QUARTER_WIDTH_MAX => None,
        ..=THIRD_WIDTH_MAX => Some("third"),
        ..=HALF_WIDTH_MAX => Some("half"),
        _ => Some("full"),
    };
    let item = |(position, panel): (usize, &Panel)| {
        let content = html! { <>
            <span class="strip-head"><b>{ i18n::term(panel.term) }</b>{ " " }{ panel.frame }</span>
            <svg width={decimal(width * Layout::SCALE_MAX, 0)} viewBox={format!("0 0 {} {}", decimal(width, 1), decimal(height, 1))} preserveAspectRatio="xMinYMin" aria-hidden="true">
                { Html::VRef(panel::draw(panel, &layout).into()) }
            </svg>
            <span class="strip-says">{ &panel.says }</span>
            <span class="strip-why">{ &panel.why }</span>
        </> };
        html! {
            <li data-strip-panel={panel.event.0.to_string()} data-framed={panel.frame.map(|_| "true")} data-hue={hue(panel.term).to_string()}>
                if let Some(ongo) = ongo {
                    <button type="button" class="strip-panel" data-command="strip-panel" title={i18n::GO_THERE.now()} onclick={ongo.reform(move |_| position)}>{ content }</button>
                } else {
                    <div class="strip-panel">{ content }</div>
                }
                <span class="unseen">{ in_words(&panel.logs) }</span>
            </li>
        }
    };
    html! {
        <ol class="strip" data-count={panels.len().to_string()} data-wide={wide}>
            { for panels.iter().enumerate().map(item) }
        </ol>
    }
}

/// The picture in words, for a screen reader.
fn in_words(logs: &Logs) -> String {
    let mut text = String::new();
    for row in &logs.rows {
        let mut parts = row.labels.clone();
        parts.extend(row.leads.then(|| "Leader".to_owned()));
        for cell in row.cells.iter().filter(|cell| !cell.is_lost) {
            let term = cell.entry.as_ref().map(|entry| i18n::term(entry.id.term.0));
            parts.push(format!("{} {}", cell.text, term.unwrap_or_default()));
        }
        text += &format!("{}: {}. ", row.name(), parts.join(", "));
    }
    text
}
