//! Draws a split network: a background and a title for each island (a group of connected nodes), and the
//! walls between the islands.

use crate::i18n;
use crate::stage::layout::{Island, Layout, count_as_f64};
use crate::stage::scene::IslandMark;
use crate::stage::svg::{LastDrawn, add, clear, set, set_flag, set_line, set_number};
use web_sys::Element;

/// The average width of a character in a title, relative to the font size.
const CHAR_WIDTH: f64 = 0.55;
const FONT_SIZE_MIN: f64 = 8.5;
const BASELINE_BELOW_CENTRE: f64 = 2.0;

pub(crate) struct IslandSvg {
    backgrounds: Element,
    titles: Element,
    drawn: LastDrawn<(Vec<IslandMark>, Vec<Island>)>,
}

impl IslandSvg {
    /// Adds the backgrounds to `layer`, which is below everything else, and the titles to `labels`, which is
    /// above the links.
    pub(crate) fn new(layer: &Element, labels: &Element) -> Self {
        Self {
            backgrounds: add(layer, "g", "islands"),
            titles: add(labels, "g", "island-titles"),
            drawn: LastDrawn::nothing(),
        }
    }

    pub(crate) fn paint(&mut self, marks: &[IslandMark], layout: &Layout) {
        let is_shown = self.drawn.last().is_some_and(|(drawn, _)| !drawn.is_empty());
        if is_shown || !marks.is_empty() {
            self.draw(marks, layout);
        }
    }

    fn draw(&mut self, marks: &[IslandMark], layout: &Layout) {
        let same =
            |(drawn, islands): &(Vec<IslandMark>, Vec<Island>)| drawn == marks && *islands == layout.islands;
        if self.drawn.last().is_some_and(same) {
            return;
        }
        self.drawn.changes_to((marks.to_vec(), layout.islands.clone()));
        for layer in [&self.backgrounds, &self.titles] {
            clear(layer);
        }
        let compact = layout.compact;
        for island in &layout.islands {
            let first = island.nodes.first().copied();
            let here = |mark: &&IslandMark| {
                let ids = mark.nodes.iter().filter_map(|node| usize::try_from(node.0).ok());
                ids.map(|id| id.saturating_sub(1)).min() == first
            };
            let Some(mark) = marks.iter().find(here) else {
                continue;
            };
            let background = add(&self.backgrounds, "rect", "island");
            let recedes = !mark.has_majority() && !mark.has_other_quorum;
            set_flag(&background, "data-recedes", recedes);
            for (name, value) in [
                ("x", island.bounds.left),
                ("y", island.bounds.top),
                ("width", island.bounds.width()),
                ("height", island.bounds.height()),
                ("rx", if compact { 14.0 } else { 22.0 }),
            ] {
                set_number(&background, name, value);
            }
            let title = add(&self.titles, "text", "island-title");
            set_flag(&title, "data-recedes", recedes);
            set(&title, "text-anchor", "middle");
            let centre = island.title.centre();
            set_number(&title, "x", centre.x);
            set_number(&title, "y", centre.y + BASELINE_BELOW_CENTRE);
            let (size, text) = fitted_title(mark, if compact { 11.0 } else { 14.0 }, island.bounds.width());
            set_number(&title, "font-size", size);
            title.set_text_content(Some(&text));
        }
        for (from, to) in layout.walls() {
            set_line(&add(&self.backgrounds, "line", "wall-line"), from, to);
        }
    }
}

/// Returns the font size and the title for an island of this width. A narrow island shows only the counts.
fn fitted_title(mark: &IslandMark, font: f64, width: f64) -> (f64, String) {
    let title = match (mark.outgoing, mark.has_majority()) {
        (Some(old), _) => i18n::joint_island(old, (mark.voters, mark.of)),
        (None, false) if mark.has_other_quorum => i18n::minority(mark.voters, mark.of),
        (None, has_majority) => i18n::island(mark.voters, mark.of, has_majority),
    };
    let size = (width - 4.0) / (count_as_f64(title.chars().count()) * CHAR_WIDTH);
    match size < FONT_SIZE_MIN {
        true => (font, i18n::island_counts(mark.outgoing, mark.voters, mark.of)),
        false => (size.min(font), title),
    }
}

#[cfg(test)]
mod tests {
    use super::{IslandMark, fitted_title};

    #[test]
    fn title_of_a_narrow_island_gets_smaller_and_then_shorter() {
        let mut mark = IslandMark {
            nodes: Vec::new(),
            voters: 2,
            of: 5,
            outgoing: None,
            has_other_quorum: false,
        };
        let title = "2 of 5: cannot commit";
        assert_eq!(fitted_title(&mark, 11.0, 150.0), (11.0, title.to_owned()));
        assert!(matches!(fitted_title(&mark, 11.0, 110.0), (..10.0, text) if text == title));
        assert_eq!(fitted_title(&mark, 11.0, 70.0), (11.0, "2 of 5".to_owned()));
        mark.outgoing = Some((1, 3));
        assert_eq!(fitted_title(&mark, 11.0, 70.0).1, "1/3, 2/5");
    }
}
