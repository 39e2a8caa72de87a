//! Shows what the address names: at the start, after Back and Forward, and for addresses typed by hand.

use crate::app::App;
use crate::browser::address;
use crate::features::gallery::state::card_address;
use crate::features::given::state as given;
use crate::features::layout::{Overlay, Panel};
use crate::features::request::{Reply, Request};
use crate::features::rules::state as rules;
use crate::features::runs::start::shown;
use crate::features::tour::state::{self as tour, PendingAction};
use crate::features::tour::view::Press;
use crate::features::{lessons, opening};
use crate::i18n::{self, Language};
use raft_lab::command::Command;
use raft_lab::modes::presentation::Section;
use raft_lessons::LessonLink;

impl App {
    /// Opens the address at the start of a visit. If it names no run or lesson, restores the run of the last
    /// visit.
    pub(super) fn start_at_address(&mut self) {
        if self.live.is_watching() {
            let visibility = self.visibility();
            return self.live.start(&mut self.lab, visibility);
        }
        self.lab.play(false);
        self.runs.starting = true;
        let fragment = resolve_fragment();
        if tour::address_needs_chapters(&fragment) && self.lessons.tour.awaits_chapters(PendingAction::Begin)
        {
            return;
        }
        address::without_history_entry(|| {
            self.open_address(&fragment);
            if self.runs.starting && !self.runs.is_loading() {
                self.runs.restore_last(&mut self.lab);
                self.panels.rules.note_opened_run(&self.lab, &mut self.layout);
            }
            if self.runs.starting && !self.runs.is_loading() {
                self.runs.keep_current(&mut self.lab);
            }
        });
        if self.runs.is_ready() {
            opening::skip_initial_wait(&mut self.lab);
        }
    }

    pub(super) fn follow_address(&mut self) {
        // A page that watches a real cluster shows nothing else.
        if self.live.is_watching() {
            return;
        }
        let fragment = resolve_fragment();
        if tour::address_needs_chapters(&fragment) && self.lessons.tour.awaits_chapters(PendingAction::Follow)
        {
            return;
        }
        // Close the open dialog, because it belongs to the previous address.
        let had_dialog = self.layout.overlay.take().is_some();
        if fragment.is_empty() && !had_dialog {
            given::leave(&mut self.lab);
        }
        address::without_history_entry(|| match fragment.as_str() {
            "" => {
                opening::end(&mut self.lab);
                self.go_home();
            }
            link if link.contains("run=") => {
                self.go_home();
                if !self.runs.has_linked_run(link, &mut self.lab) {
                    self.open_address(link);
                }
            }
            card if card_address(&self.lab).as_deref() == Some(card) => {}
            other => self.open_address(other),
        });
    }

    fn go_home(&mut self) {
        self.runs.go_home(&mut self.lab);
        self.layout.reveal_stage();
    }

    fn open_address(&mut self, fragment: &str) {
        if fragment.is_empty() {
            return;
        }
        let reply = if fragment == opening::ADDRESS {
            self.runs.show_opening(&mut self.lab);
            Request::RevealStage.into()
        } else if fragment.starts_with("lesson=") {
            match LessonLink::from_fragment(fragment) {
                Ok(link) => Request::OpenLesson(link).into(),
                Err(error) => {
                    self.lab.show_error(error.to_string());
                    Reply::RENDER
                }
            }
        } else if address::names_logs(fragment) {
            self.panels
                .logs
                .open_address(fragment, &mut self.lab, &mut self.runs)
        } else if let Some(rule) = rules::route(fragment) {
            self.runs.settle(&mut self.lab);
            self.panels.rules.choose(rule);
            // A reload restores the run, as in the lab.
            address::set_fragment(None);
            Reply::from(Request::ShowAll).and(Request::Show(Panel::Rules))
        } else if fragment.contains("run=") {
            self.runs.open_link(fragment, &mut self.lab)
        } else if let Some(reply) = self
            .lessons
            .gallery
            .route(fragment, &mut self.lab, &mut self.runs)
        {
            reply
        } else if let Some(reply) = lessons::route(fragment, &mut self.lab, &mut self.runs) {
            reply
        } else if let Some(press) = tour::route(fragment) {
            let reply = self.press(press);
            // A dialog does not replace the run in the lab, so the page still has to start that run.
            self.runs.starting &= !matches!(press, Press::Chapter(..) | Press::Challenge(_));
            reply
        } else {
            address::set_fragment(None);
            self.lab.show_error(i18n::unknown_page(&shown(fragment)));
            Reply::RENDER
        };
        self.apply(reply);
    }

    /// Closes the dialog. Closing the list of cards returns to the lab; closing a single card returns to its
    /// run. If the address already names another page, it does not change.
    pub(super) fn cancel_overlay(&mut self) {
        let named = address::fragment();
        match self.layout.overlay.take() {
            Some(Overlay::Gallery(None)) if named == "gallery" => {
                if card_address(&self.lab).is_some() {
                    self.go_home();
                }
                self.runs.update_fragment(&self.lab);
            }
            Some(Overlay::Gallery(_)) if named.starts_with("gallery") => {
                address::set_fragment(card_address(&self.lab).as_deref());
            }
            Some(Overlay::Challenges) if named == "challenges" => self.runs.update_fragment(&self.lab),
            _ => {}
        }
    }
}

/// Returns the fragment of the address. If it is the name of a tab, first replaces it with that tab's fragment.
fn resolve_fragment() -> String {
    if let Some(section) = section_named(&address::fragment()) {
        address::without_history_entry(|| address::set_fragment(fragment_of(section)));
    }
    address::fragment()
}

/// Finds the section whose tab has this name in either language, such as `lab` or `Break%20Raft`.
fn section_named(fragment: &str) -> Option<Section> {
    let name = fragment.replace("%20", " ").replace('-', " ");
    [Section::Lab, Section::Tour, Section::Challenge, Section::Gallery]
        .into_iter()
        .find(|section| {
            [Language::English, Language::German].into_iter().any(|language| {
                Command::for_section(*section)
                    .label()
                    .of(language)
                    .eq_ignore_ascii_case(&name)
            })
        })
}

/// Returns the fragment of a section's address. The lab has none.
const fn fragment_of(section: Section) -> Option<&'static str> {
    match section {
        Section::Lab => None,
        Section::Tour => Some("tour"),
        Section::Challenge => Some("challenges"),
        Section::Gallery => Some("gallery"),
    }
}
