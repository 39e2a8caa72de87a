//! The route: what is in sight as a value, with its address and its form in the browser's history.

use crate::command::Command;
use crate::modes::place::decoded;
use crate::modes::place::{HISTORY_SUFFIX, Place};
use crate::modes::presentation::Section;
use crate::visit::layout::{FullPage, Overlay, Panel, StripOf};
use crate::visit::start::shown;
use crate::visit::texts;
use raft_lessons::{GLOSSARY, LessonLink};
use raft_narration::i18n::Language;
use raft_sim::Recording;
use raft_sim::edits::RuleName;
use std::rc::Rc;

/// The end of a link that opens the strip of its run.
pub(super) const STRIP_SUFFIX: &str = "&strip";
/// Separates the fields of a stored route. Only the last one may contain it.
pub(super) const SEPARATOR: char = '\u{1f}';

/// Makes both directions from one list, so that a dialog that is missing from it is a compile error.
macro_rules! overlay_numbers {
    ($($number:literal => $name:ident $(($empty:expr))?,)*) => {
        const fn overlay_number(overlay: &Overlay) -> usize {
            match overlay {
                $(Overlay::$name { .. } => $number,)*
            }
        }

        const fn empty_overlay(number: usize) -> Option<Overlay> {
            match number {
                $($number => Some(Overlay::$name $(($empty))?),)*
                _ => None,
            }
        }
    };
}

// The number of each dialog in a stored route.
overlay_numbers! {
    0 => Keys, 1 => Menu, 2 => Palette, 3 => Partition, 4 => Scenes, 5 => Share, 6 => Find, 7 => Members,
    8 => Branches, 9 => Recent, 10 => Recap, 12 => Glossary(None), 13 => Link(String::new()),
    14 => Embed(String::new()), 15 => LessonErrors(Vec::new()),
}

/// A stored route has the position of a panel in this list, so new ones go to the end.
#[rustfmt::skip]
const PANELS: [Panel; 8] = [
    Panel::Feed, Panel::Inspector, Panel::Rules, Panel::Invariants, Panel::Spacetime, Panel::Metrics, Panel::Settings, Panel::Legend,
];

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Route {
    /// `None` leaves the visitor at their place.
    pub place: Option<Place>,
    /// The bet, answers or moves in a lesson, or which of the lab's runs is in sight. No address has it.
    pub(super) progress: String,
    pub(super) slides: bool,
    /// `None` leaves the tab as it is.
    pub(super) tab: Option<Panel>,
    pub(super) rule: Option<RuleName>,
    pub(super) sheet: Option<Panel>,
    pub full_page: Option<FullPage>,
    pub overlay: Option<Overlay>,
}

impl From<Place> for Route {
    fn from(place: Place) -> Self {
        Self {
            place: Some(place),
            ..Self::default()
        }
    }
}

impl From<FullPage> for Route {
    fn from(page: FullPage) -> Self {
        Self::default().under(page)
    }
}

impl From<Section> for Route {
    fn from(section: Section) -> Self {
        match section {
            Section::Lab => Place::Lab.into(),
            Section::Tour => Place::Tour.into(),
            Section::Challenge => FullPage::Challenges.into(),
            Section::Cards => FullPage::Cards.into(),
            Section::Logs => Place::Logs(crate::modes::place::LogsPlace::default()).into(),
        }
    }
}

impl Route {
    #[must_use]
    pub fn under(mut self, page: FullPage) -> Self {
        self.full_page = Some(page);
        self
    }

    /// Reads an address, without the `#`. The error is a sentence for the visitor.
    pub fn parse(fragment: &str) -> Result<Self, String> {
        if fragment.starts_with("lesson=") {
            let link = LessonLink::from_fragment(fragment).map_err(|error| error.to_string())?;
            return Ok(Place::Lesson(link).into());
        }
        Self::named(fragment).ok_or_else(|| texts::unknown_page(&shown(fragment)))
    }

    fn named(fragment: &str) -> Option<Self> {
        let mut route = Self::default();
        match fragment
            .split_once('/')
            .map_or((fragment, None), |(first, rest)| (first, Some(rest)))
        {
            ("gallery", None) => route = FullPage::Cards.into(),
            ("chapters", None) => route = FullPage::Chapters.into(),
            ("summary", None) => route = FullPage::Strip(StripOf::Run).into(),
            ("glossary", word) => {
                route.overlay = Some(glossary_at(&decoded(word.unwrap_or_default())));
            }
            ("rules", rule) => {
                route = Place::Lab.into();
                (route.tab, route.sheet) = (Some(Panel::Rules), Some(Panel::Rules));
                if let Some(rule) = rule {
                    route.rule = Some(RuleName::named(rule)?);
                }
            }
            _ => {
                route = match Place::parse(fragment) {
                    None => section_named(fragment)?.into(),
                    Some(place @ Place::Logs(_)) if fragment.ends_with(HISTORY_SUFFIX) => {
                        Self::from(place).under(FullPage::Strip(StripOf::Table))
                    }
                    Some(place @ Place::Link(_)) => match fragment.strip_suffix(STRIP_SUFFIX) {
                        Some(link) => {
                            Self::from(Place::Link(link.to_owned())).under(FullPage::Strip(StripOf::Run))
                        }
                        None => place.into(),
                    },
                    Some(place) => place.into(),
                };
            }
        }
        Some(route)
    }

    /// Returns the address of what fills the window, without the `#`.
    pub fn fragment(&self) -> String {
        let place = self.place.as_ref().map(Place::fragment).unwrap_or_default();
        match (&self.full_page, &self.place) {
            (None | Some(FullPage::Trace), _) => place,
            (Some(FullPage::Chapters), _) => "chapters".to_owned(),
            (Some(FullPage::Cards), _) => "gallery".to_owned(),
            (Some(FullPage::Challenges), _) => "challenges".to_owned(),
            (Some(FullPage::Strip(StripOf::Run)), Some(Place::Link(_))) => place + STRIP_SUFFIX,
            (Some(FullPage::Strip(StripOf::Run)), _) => "summary".to_owned(),
            (Some(FullPage::Strip(StripOf::Table)), _) => place + HISTORY_SUFFIX,
            (Some(FullPage::Strip(StripOf::Harm(run))), _) => {
                format!("run={}{STRIP_SUFFIX}", run.to_letters())
            }
        }
    }

    /// Returns the whole route as text, for an entry of the browser's history.
    pub(super) fn to_stored(&self) -> String {
        let number =
            |position: Option<usize>| position.map(|position| position.to_string()).unwrap_or_default();
        let panel = |panel| number(PANELS.iter().position(|other| Some(*other) == panel));
        let overlay = number(self.overlay.as_ref().map(overlay_number));
        let content = match &self.overlay {
            Some(Overlay::Glossary(word)) => word.unwrap_or_default().to_owned(),
            Some(Overlay::Link(text) | Overlay::Embed(text)) => text.clone(),
            Some(Overlay::LessonErrors(errors)) => errors.join("\n"),
            _ => String::new(),
        };
        let page = match &self.full_page {
            None => String::new(),
            Some(FullPage::Chapters) => "-chapters".to_owned(),
            Some(FullPage::Cards) => "-cards".to_owned(),
            Some(FullPage::Challenges) => "-challenges".to_owned(),
            Some(FullPage::Trace) => "-trace".to_owned(),
            Some(FullPage::Strip(StripOf::Run)) => "-run".to_owned(),
            Some(FullPage::Strip(StripOf::Table)) => "-table".to_owned(),
            Some(FullPage::Strip(StripOf::Harm(run))) => run.to_letters(),
        };
        // A lesson may be too long for an address.
        let (place, lesson) = match &self.place {
            Some(Place::Lesson(LessonLink { text, stop })) => (stop.clone().unwrap_or_default(), &text[..]),
            place => (place.as_ref().map(Place::fragment).unwrap_or_default(), ""),
        };
        let slides = number(self.slides.then_some(1));
        let mut stored = String::new();
        for field in [
            place,
            self.progress.clone(),
            slides,
            panel(self.tab),
            panel(self.sheet),
            page,
            overlay,
            content,
        ] {
            stored.extend(field.chars().filter(|char| *char != SEPARATOR).chain([SEPARATOR]));
        }
        stored + lesson
    }

    pub(super) fn from_stored(stored: &str) -> Option<Self> {
        let fields = Vec::from_iter(stored.splitn(9, SEPARATOR));
        let [
            place,
            progress,
            slides,
            tab,
            sheet,
            page,
            overlay,
            content,
            lesson,
        ] = fields[..]
        else {
            return None;
        };
        let panel = |number: &str| PANELS.get(number.parse::<usize>().ok()?).copied();
        let overlay = overlay.parse().ok().and_then(empty_overlay);
        Some(Self {
            place: Some(match lesson {
                "" => Place::parse(place)?,
                text => Place::Lesson(LessonLink {
                    text: text.to_owned(),
                    stop: (!place.is_empty()).then(|| place.to_owned()),
                }),
            }),
            progress: progress.to_owned(),
            slides: !slides.is_empty(),
            tab: panel(tab),
            rule: None,
            sheet: panel(sheet),
            full_page: match page {
                "" => None,
                "-chapters" => Some(FullPage::Chapters),
                "-cards" => Some(FullPage::Cards),
                "-challenges" => Some(FullPage::Challenges),
                "-trace" => Some(FullPage::Trace),
                "-run" => Some(FullPage::Strip(StripOf::Run)),
                "-table" => Some(FullPage::Strip(StripOf::Table)),
                run => Some(FullPage::Strip(StripOf::Harm(Rc::new(
                    Recording::from_letters(run).ok()?,
                )))),
            },
            overlay: overlay.map(|overlay| match overlay {
                Overlay::Glossary(_) => glossary_at(content),
                Overlay::Link(_) => Overlay::Link(content.to_owned()),
                Overlay::Embed(_) => Overlay::Embed(content.to_owned()),
                Overlay::LessonErrors(_) => {
                    Overlay::LessonErrors(content.lines().map(str::to_owned).collect())
                }
                other => other,
            }),
        })
    }
}

fn glossary_at(word: &str) -> Overlay {
    Overlay::Glossary(GLOSSARY.iter().map(|known| known.name).find(|name| *name == word))
}

/// Finds the section that has this name in the header, in either language, such as `lab` or `Break%20Raft`.
fn section_named(fragment: &str) -> Option<Section> {
    let name = decoded(fragment).replace('-', " ");
    Section::ALL.into_iter().find(|section| {
        let label = Command::for_section(*section).label();
        [Language::English, Language::German]
            .into_iter()
            .any(|language| label.of(language).eq_ignore_ascii_case(&name))
    })
}
