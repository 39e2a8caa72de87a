//! Highlights everything on the page that is related to the element under the pointer.

use crate::browser;
use crate::stage::pointer;
use crate::ui::widgets::select_all;
use raft_lab::selection::cause::{Highlights, HoverTarget};
use raft_sim::{EventId, Index, letter};
use web_sys::Element;

/// Highlights elements outside the diagram; the diagram's painter highlights those inside. Attributes are
/// set without the virtual DOM, so that the page is not rendered again whenever the pointer moves.
pub(super) fn highlight(highlights: &Highlights) {
    let Some(page) = browser::element(":root") else {
        return;
    };
    let wanted = selectors(highlights);
    for element in select_all(&page, "[data-lit]:not(.spacetime-svg *)") {
        if wanted.is_empty() || !element.matches(&wanted).unwrap_or(false) {
            let _ = element.remove_attribute("data-lit");
        }
    }
    if !wanted.is_empty() {
        for element in select_all(&page, &wanted) {
            let _ = element.set_attribute("data-lit", "true");
        }
    }
}

/// Returns a CSS selector for the elements to highlight outside the diagram.
fn selectors(highlights: &Highlights) -> String {
    let mut found: Vec<String> = Vec::new();
    found.extend(highlights.nodes.iter().map(|node| {
        format!(
            ".stage :is([data-node=\"{0}\"], [data-log=\"{0}\"])",
            letter(*node)
        )
    }));
    found.extend(highlights.messages.iter().map(|name| {
        let end = |end: raft_sim::Endpoint| end.node().map_or(0, |node| node.0);
        format!(
            ".stage [data-message=\"{}-{}-{}\"]",
            end(name.from),
            end(name.to),
            name.count
        )
    }));
    let ends = highlights.messages.iter().flat_map(|name| [name.from, name.to]);
    let rows = ends.filter_map(raft_sim::Endpoint::node);
    found.extend(rows.map(|node| format!(".stage [data-log=\"{}\"]", letter(node))));
    found.extend(
        highlights
            .events
            .iter()
            .map(|event| format!("li[data-event=\"{}\"]", event.0)),
    );
    found.extend(highlights.entries.iter().map(|(node, Index(index))| {
        let node = letter(*node);
        format!("[data-log='{node}'] [data-index='{index}'], [data-chip='{node}'][data-column='{index}']")
    }));
    found.join(",")
}

/// Returns the node, message, event or entry that an element represents.
pub(super) fn hovered(element: &Element) -> Option<HoverTarget> {
    let named = |name: &str| {
        element
            .closest(&format!("[{name}]"))
            .ok()
            .flatten()?
            .get_attribute(name)
    };
    if let Some(name) = named("data-message") {
        return pointer::message(&name).map(HoverTarget::Message);
    }
    if let Some(event) = named("data-event") {
        return event.parse().ok().map(|event| HoverTarget::Event(EventId(event)));
    }
    let cell = named("data-log").zip(named("data-index"));
    if let Some((name, index)) = cell.or_else(|| named("data-chip").zip(named("data-column"))) {
        return Some(HoverTarget::Entry(
            pointer::node(&name)?,
            Index(index.parse().ok()?),
        ));
    }
    let node = ["data-node", "data-log", "data-node-lane"]
        .into_iter()
        .find_map(named)?;
    pointer::node(&node).map(HoverTarget::Node)
}
