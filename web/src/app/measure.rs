//! Measures the stage, and determines how much of its top and bottom is covered by other elements.

use crate::app::App;
use crate::browser;
use crate::features::layout::{Panel, is_landscape_phone, is_low, zoom};
use crate::features::paper::state as paper;
use crate::features::tour::state as tour;
use crate::stage::layout::{Areas, Frame, Insets};
use crate::ui::geometry::{Size, decimal};
use raft_lab::command::Command;
use raft_lab::modes::presentation::Section;
use raft_sim::Observed;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};

/// The share of the height that the log board has above the side panel: usually, and above the space-time
/// diagram, the legend, the settings or a step.
const BOARD_HEIGHT_FRACTIONS: [f64; 2] = [0.51, 0.38];
/// The height of the line above a card, in pixels: on a wide screen, and on a phone.
const CARD_LINE_HEIGHTS: [f64; 2] = [30.0, 54.0];
/// The height of the toolbar in the lab of a phone, in pixels. app/phone-lab.css has the same number.
const PHONE_TOOLBAR_HEIGHT: f64 = 44.0;
/// The room above a chapter's nodes if no button is there, in pixels.
const BARE_TOP_INSET: f64 = 4.0;

/// The number of nodes, and what else decides how much of the stage is covered.
pub(super) type Framing = (u32, [bool; 15]);

/// Returns the room of the caption in the lab of a phone, in pixels: four lines, or five if they are short.
/// app/phone-lab.css has the same numbers.
fn phone_caption_height(stage_width: f64) -> f64 {
    if stage_width < 360.0 || is_landscape_phone() {
        80.0
    } else {
        66.0
    }
}

impl App {
    /// The stage is measured again when this changes.
    pub(super) fn framing(&self) -> Framing {
        let flags = [
            self.has_form_on_stage(),
            self.has_writing_switch(),
            self.visit.lab.presentation().section == Section::Cards,
            self.visit.lab.is_in_lesson(),
            self.visit.lab.is_in_chapter(),
            tour::has_low_panel(&self.visit.lab),
            self.visit.layout.slides,
            self.is_newcomer(),
            self.is_editing(),
            self.has_task(),
            self.has_corner_panel(),
            self.is_phone_lab(),
            self.has_tall_panel(),
            self.visit.layout.shows(Panel::Settings),
            self.visit.lab.history().note().is_empty(),
        ];
        (self.visit.lab.cluster().nodes(), flags)
    }

    /// A chapter keeps the room in all its steps, so that the nodes stay in place.
    fn has_form_on_stage(&self) -> bool {
        let writes = self.visit.lab.is_in_chapter() || Command::Write.refusal(&self.shown.facts).is_none();
        writes
            && tour::has_form(&self.visit.lab)
            && self.is_interactive()
            && !self.visit.layout.compact
            && !self.is_newcomer()
    }

    /// Returns `true` if the switch "keep writing" is next to the client. The opening has it once a cut link has started
    /// the writes.
    pub(super) fn has_writing_switch(&self) -> bool {
        let cluster = self.visit.lab.cluster();
        let has_begun =
            || cluster.is_writing() || cluster.submissions().any(|one| cluster.is_routine(one.id));
        self.is_interactive()
            && !self.visit.lab.is_in_lesson()
            && !self.is_live()
            && (!self.is_newcomer() || has_begun())
    }

    /// On a low phone, a chapter's logs need the row of the legend's button. The narrowest header has no room for it.
    pub(super) fn has_legend_in_header(&self) -> bool {
        self.visit.lab.is_in_chapter()
            && !self.visit.layout.slides
            && browser::matches("(350px <= width < 460px) and (height < 760px)")
    }

    fn has_tall_panel(&self) -> bool {
        [Panel::Spacetime, Panel::Legend, Panel::Settings]
            .into_iter()
            .any(|panel| self.visit.layout.shows(panel))
            || self.visit.layout.shows(Panel::Feed) && self.visit.lab.shown_step().is_some()
            || self.presents_step()
    }

    /// Returns `true` if a presentation shows the parts of a step.
    pub(super) fn presents_step(&self) -> bool {
        self.visit.layout.slides && self.visit.lab.shown_step().is_some() && !self.visit.lab.is_in_chapter()
    }

    /// Returns `true` if the side panel is in the lower right corner of the stage, below the log board.
    pub(super) fn has_corner_panel(&self) -> bool {
        let is_alone = self.embed.is_none() && !self.controls.comparison.is_open();
        let is_plain_slide = self.visit.layout.slides && !self.presents_step();
        let hides_panel = self.visit.layout.compact || is_plain_slide || self.is_newcomer();
        let hides_panel = hides_panel || self.is_editing();
        is_alone && !hides_panel && !self.visit.layout.is_printing && !self.visit.lab.is_in_chapter()
    }

    /// Returns how far the line about a disabled rule and a link's note reach into a stage whose upper edge is
    /// at `top`. A card keeps the line's space in every step, so that the nodes stay in place when it changes.
    fn notes_height(&self, top: f64) -> f64 {
        let reserved = match self.visit.lab.presentation().section {
            Section::Cards => CARD_LINE_HEIGHTS[usize::from(self.visit.layout.compact)],
            _ => 0.0,
        };
        let bottom = |selector| {
            let element = browser::element(selector)?;
            Some(element.get_bounding_client_rect().bottom() - top + 2.0)
        };
        let note = bottom(".stage > .note").filter(|_| !self.visit.lab.history().note().is_empty());
        let bottoms = [bottom(".stage > .rule-off"), note];
        bottoms.into_iter().flatten().fold(reserved, f64::max)
    }

    pub(super) fn measure(&mut self) -> bool {
        let Some(host) = self.controls.pointer.host.cast::<Element>() else {
            return false;
        };
        self.framing = self.framing();
        if self.visit.layout.is_printing {
            return paper::measure_paper(&mut self.stage);
        }
        let bounds = host.get_bounding_client_rect();
        // The notice about a disabled rule needs extra space.
        let off = self.shown.invariants.has_warning();
        let insets = if self.embed.is_some() || self.is_newcomer() {
            Insets {
                top: 2.0,
                bottom: 2.0,
            }
        } else if self.controls.comparison.is_open() {
            Insets {
                top: if self.visit.layout.compact { 2.0 } else { 12.0 },
                bottom: if self.visit.layout.compact { 2.0 } else { 12.0 },
            }
        } else if self.is_phone_lab() {
            Insets {
                top: PHONE_TOOLBAR_HEIGHT,
                bottom: phone_caption_height(bounds.width()),
            }
        } else if is_landscape_phone() && !self.visit.layout.slides {
            Insets {
                top: 52.0,
                bottom: 4.0,
            }
        } else if self.visit.layout.slides && self.has_task() {
            tour::sentence_insets(self.visit.layout.compact)
        } else if self.is_editing() {
            Insets {
                top: 12.0,
                bottom: if self.visit.layout.compact {
                    88.0
                } else {
                    zoom() * 114.0
                },
            }
        } else if self.visit.lab.is_in_chapter() || self.has_task() {
            let insets = tour::lesson_insets(&self.visit.lab, self.visit.layout.compact);
            Insets {
                top: if self.has_legend_in_header() {
                    BARE_TOP_INSET
                } else {
                    insets.top * zoom()
                },
                ..insets
            }
        } else if self.visit.layout.slides {
            tour::sentence_insets(self.visit.layout.compact)
        } else if self.visit.layout.compact {
            Insets {
                top: if off { 92.0 } else { 54.0 },
                bottom: 88.0,
            }
        } else if is_low() {
            Insets {
                top: if self.is_live() { 56.0 } else { 44.0 },
                bottom: 76.0,
            }
        } else {
            Insets {
                top: zoom() * if off { 78.0 } else { 56.0 },
                bottom: zoom() * 114.0,
            }
        };
        let insets = Insets {
            top: insets.top.max(self.notes_height(bounds.top())),
            ..insets
        };
        // Limit the height. If the page's stylesheet is missing, the element is as high as the drawing inside
        // it, and the drawing would grow with each measurement.
        let height = bounds.height().min(browser::max_stage_height());
        self.controls.comparison.measure(insets);
        let mut frame = Frame {
            has_form: self.has_form_on_stage(),
            has_switch: self.has_writing_switch(),
            has_caption_below_board: self.is_phone_lab() && is_landscape_phone(),
            grows: self.is_newcomer(),
            ..Frame::default()
        };
        if self.has_corner_panel() {
            let (zoom, share) = (zoom(), BOARD_HEIGHT_FRACTIONS[usize::from(self.has_tall_panel())]);
            let board = zoom * Areas::board_height(self.framing.0 as usize, height / zoom, share);
            (frame.panel, frame.zoom) = (
                Size::new(bounds.width() / 2.0, (height - board).floor()),
                Some(zoom),
            );
            if let Ok(Some(main)) = host.closest(".main") {
                let style = main.unchecked_into::<HtmlElement>().style();
                // The buttons of the settings stay in place when the number of nodes changes, as long as the rows fit.
                let panel = match self.visit.layout.shows(Panel::Settings) {
                    true => frame.panel.height.min(height * (1.0 - share)),
                    false => frame.panel.height,
                };
                let _ = style.set_property("--panel-height", &(decimal(panel, 0) + "px"));
            }
        }
        self.stage
            .resize_with_frame(Size::new(bounds.width(), height), insets, frame)
    }
}
