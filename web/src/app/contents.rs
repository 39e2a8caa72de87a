//! Tells the stylesheets what the page contains, in the attribute `data-has` of `.app`.
//!
//! A rule such as `.app:has(.sheet) .caption` could find that out itself. But Chromium then recalculates the
//! styles of the whole page whenever the stage adds or removes an element.

use crate::app::App;
use crate::features::challenges::controls as challenge;
use crate::features::inspector::content::Inspector;
use crate::features::layout::Panel;
use crate::features::lessons::LessonPanel;
use crate::stage::CROWDED_NODE_COUNT;

impl App {
    /// Returns the names of the parts that are rendered, separated by spaces.
    pub(super) fn contents(&self) -> String {
        let (layout, shown) = (&self.visit.layout, &self.shown);
        let is_full_page = self.embed.is_none() && !layout.slides && !self.is_newcomer();
        let sheet = layout.sheet.filter(|_| is_full_page && layout.compact);
        let notice = shown.notice.as_ref().filter(|_| is_full_page);
        let has_hint = is_full_page && self.scene_hint().is_some();
        let has_only_answer = self.visit.lab.selected().cause().why.is_some()
            && layout.shows(Panel::Inspector)
            && *shown.inspector == Inspector::Nothing
            && !shown.facts.has_given_logs;
        let has_challenge = matches!(shown.lesson, Some(LessonPanel::Challenge(_)));
        let has_step_sheet = shown.step.is_some() && sheet == Some(Panel::Feed);
        let is_comparing = self.controls.comparison.is_open();
        let parts = [
            ("caption", is_full_page && shown.lesson.is_none()),
            ("challenge", has_challenge),
            ("comparison", is_comparing),
            (
                "link-challenge",
                has_challenge && challenge::prefers_links(&self.visit.lab),
            ),
            ("editor", self.is_editing()),
            (
                "many-nodes",
                self.visit.lab.cluster().nodes() as usize >= CROWDED_NODE_COUNT,
            ),
            ("notice", notice.is_some() || has_hint),
            ("only-answer", has_only_answer),
            ("sheet", sheet.is_some()),
            (
                "step-beside-logs",
                has_step_sheet && !layout.sheet_has_tabs && !is_comparing,
            ),
            ("step-sheet", has_step_sheet),
        ];
        let mut names = String::new();
        for (name, _) in parts.iter().filter(|(_, is_rendered)| *is_rendered) {
            names.push_str(name);
            names.push(' ');
        }
        names
    }
}
