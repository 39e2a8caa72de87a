//! Where a visitor can be, and the address of each such place.

use crate::modes::LISTED;
use crate::modes::proof::Proof;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
use raft_lessons::LessonLink;
use raft_sim::given::{Table, TableError};
use raft_sim::{Index, NodeId};

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Place {
    Opening,
    Lab,
    /// The lab, with the run of this link.
    Link(String),
    /// The step of the tour that was visited last, or the first.
    Tour,
    Chapter(Step),
    Card(Step),
    Challenge(String),
    Logs(LogsPlace),
    /// The whole address of one of the lessons in [`LISTED`].
    Listed(String),
    /// A chapter or a challenge that a user has written.
    Lesson(LessonLink),
}

/// The names of a chapter or a card, and of one of its steps. Without the second, it is the first step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    pub lesson: String,
    pub stop: Option<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LogsPlace {
    /// The table on one line, which may be invalid. If it is empty, the visitor's last table is meant.
    pub rows: String,
    /// Each question once, the latest last.
    pub questions: Vec<Question>,
    pub watched: Option<Watched>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Question {
    Winners,
    Safe,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Watched {
    Proof(Proof),
    /// The run that leads from empty logs to the table.
    History,
}

const ESCAPED_IN_TABLE: &AsciiSet = &NON_ALPHANUMERIC
    .remove(b',')
    .remove(b'/')
    .remove(b':')
    .remove(b'-');

/// The end of an address that opens the answer to how its table could arise.
pub(crate) const HISTORY_SUFFIX: &str = "&history";

impl Place {
    /// Reads an address, without the `#`. Returns `None` if no place has an address of this form.
    pub fn parse(fragment: &str) -> Option<Self> {
        let mut parts = fragment.split('/').map(str::to_owned);
        let (first, lesson, stop) = (parts.next()?, parts.next(), parts.next());
        Some(match (&first[..], lesson) {
            ("", None) => Self::Lab,
            ("opening", None) => Self::Opening,
            ("tour", None) => Self::Tour,
            ("tour", Some(lesson)) => Self::Chapter(Step { lesson, stop }),
            ("gallery", Some(lesson)) => Self::Card(Step { lesson, stop }),
            ("challenge", Some(name)) if stop.is_none() => Self::Challenge(name),
            ("logs", _) => Self::Logs(LogsPlace::parse(fragment)?),
            _ if LISTED.iter().any(|listed| listed.address == first) => Self::Listed(fragment.to_owned()),
            _ if fragment.contains("run=") => Self::Link(fragment.to_owned()),
            _ => return None,
        })
    }

    /// Returns the address, without the `#`. A lesson that is too long for a link has the lab's.
    pub fn fragment(&self) -> String {
        let of_step = |directory, Step { lesson, stop }: &Step| match stop {
            Some(stop) => format!("{directory}/{lesson}/{stop}"),
            None => format!("{directory}/{lesson}"),
        };
        match self {
            Self::Opening => "opening".to_owned(),
            Self::Lab => String::new(),
            Self::Link(fragment) | Self::Listed(fragment) => fragment.clone(),
            Self::Tour => "tour".to_owned(),
            Self::Chapter(step) => of_step("tour", step),
            Self::Card(step) => of_step("gallery", step),
            Self::Challenge(name) => format!("challenge/{name}"),
            Self::Logs(logs) => logs.fragment(),
            Self::Lesson(link) => link.to_fragment().unwrap_or_default(),
        }
    }

    /// Returns `false` if the place brings its own run.
    pub(crate) const fn shows_lab(&self) -> bool {
        matches!(self, Self::Opening | Self::Lab | Self::Link(_))
    }

    pub fn of_table(table: &Table) -> Self {
        Self::Logs(LogsPlace {
            rows: table.address(),
            ..LogsPlace::default()
        })
    }
}

impl LogsPlace {
    /// Reads `logs` or `logs/TABLE`, with what follows the table. Returns `None` for any other address.
    pub fn parse(fragment: &str) -> Option<Self> {
        let fragment = fragment.strip_suffix(HISTORY_SUFFIX).unwrap_or(fragment);
        let mut rows = fragment
            .strip_prefix("logs/")
            .or((fragment == "logs").then_some(""))?;
        let mut place = Self::default();
        // A label may contain `&`, too.
        while let Some((before, last)) = rows.rsplit_once('&')
            && place.read_part(last).is_some()
        {
            rows = before;
        }
        place.rows = decoded(rows);
        Some(place)
    }

    fn read_part(&mut self, part: &str) -> Option<()> {
        let node = |number: &str| number.parse().ok().map(NodeId);
        match part.split_once('=').unwrap_or((part, "")) {
            ("winners", "") => self.questions.insert(0, Question::Winners),
            ("safe", "") => self.questions.insert(0, Question::Safe),
            ("watch", "") => self.watched = Some(Watched::History),
            ("election", number) => self.watched = Some(Watched::Proof(Proof::Election(node(number)?))),
            ("loss", entry) => {
                let (number, index) = entry.split_once(',')?;
                let proof = Proof::Loss(node(number)?, Index(index.parse().ok()?));
                self.watched = Some(Watched::Proof(proof));
            }
            _ => return None,
        }
        Some(())
    }

    pub fn table(&self) -> Result<Table, TableError> {
        Table::from_address(&self.rows)
    }

    fn fragment(&self) -> String {
        let mut fragment = if self.rows.is_empty() { "logs" } else { "logs/" }.to_owned();
        fragment.extend(utf8_percent_encode(&self.rows, ESCAPED_IN_TABLE));
        for question in &self.questions {
            fragment += match question {
                Question::Winners => "&winners",
                Question::Safe => "&safe",
            };
        }
        match self.watched {
            None => fragment,
            Some(Watched::History) => fragment + "&watch",
            Some(Watched::Proof(Proof::Election(node))) => format!("{fragment}&election={}", node.0),
            Some(Watched::Proof(Proof::Loss(node, index))) => {
                format!("{fragment}&loss={},{}", node.0, index.0)
            }
        }
    }
}

/// Undoes the percent-encoding of a part of an address.
pub(crate) fn decoded(text: &str) -> String {
    percent_decode_str(&text.replace('+', " "))
        .decode_utf8_lossy()
        .into_owned()
}
