//! Says in one sentence why a text is no table.

use super::rules::Broken;
use super::{Row, Table};
use crate::Settings;
use crate::story::Language;
use raft::Term;
use std::fmt;

/// Why a text is no [`Table`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TableError {
    line: usize,
    problem: Problem,
    rows: Vec<Row>,
    cells: Vec<(usize, usize)>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Problem {
    Empty,
    TooLong,
    TooManyNodes,
    TooManyEntries,
    HighTerm,
    LongLabel,
    SameLabel,
    UnclearLabel,
    Indexes,
    IndexesOrLog,
    TitleOrLog,
    NumbersOrTerms,
    NumberOrLog,
    EmptyCells,
    OtherShape,
    OtherColumn,
    Columns,
    Digits(u64),
    UnknownState(String),
    Groups,
    NotATerm(String),
    EntryAfterTerm,
    Compacted,
    Gap(usize),
    TermFalls(usize),
    EntryFromLaterTerm(Term),
    LogMatching { same: usize, differs: usize },
    TwoBeginnings(Term),
    NoMajority(Term),
}

impl Problem {
    pub(super) const fn at(self, line: usize) -> TableError {
        TableError {
            line,
            problem: self,
            rows: Vec::new(),
            cells: Vec::new(),
        }
    }

    fn says(&self, language: Language) -> String {
        match self {
            Self::Empty => say!(
                language,
                "Write a line for each node, such as “A: 1 1 4”",
                "Schreibe für jeden Knoten eine Zeile, etwa „A: 1 1 4“"
            ),
            Self::TooLong => say!(
                language,
                "A table can have at most {} bytes",
                "Eine Tabelle darf höchstens {} Bytes haben",
                Table::BYTES_MAX
            ),
            Self::TooManyNodes => say!(
                language,
                "a table can have at most {} nodes",
                "Eine Tabelle darf höchstens {} Knoten haben",
                Settings::NODES_MAX
            ),
            Self::TooManyEntries => say!(
                language,
                "a log can have at most {} entries here",
                "Ein Log darf hier höchstens {} Einträge haben",
                Table::ENTRIES_MAX
            ),
            Self::HighTerm => say!(
                language,
                "terms go up to {}, with spaces between them",
                "Terms gehen bis {}, mit Leerzeichen dazwischen",
                Table::TERM_MAX
            ),
            Self::LongLabel => say!(
                language,
                "a label can have at most {} characters",
                "Ein Name darf höchstens {} Zeichen haben",
                Table::LABEL_CHARS_MAX
            ),
            Self::SameLabel => say!(
                language,
                "an earlier line has the same label, so keep only one table, or rename this node",
                "Eine frühere Zeile hat denselben Namen, also behalte nur eine Tabelle oder benenne diesen Knoten um"
            ),
            Self::UnclearLabel => say!(
                language,
                "delete this line, or if it is a log, put a colon between the label and the terms",
                "Lösche diese Zeile, oder setze, falls sie ein Log ist, einen Doppelpunkt zwischen Name und Terms"
            ),
            Self::Indexes => say!(
                language,
                "indexes must count up, and there is no index 0",
                "Die Indizes müssen aufwärts zählen, und es gibt keinen Index 0"
            ),
            Self::IndexesOrLog => say!(
                language,
                "these may be indexes or terms, so put “index:” or a label in front",
                "Das können Indizes oder Terms sein, also schreibe „Index:“ oder einen Namen davor"
            ),
            Self::TitleOrLog => say!(
                language,
                "this may be a title or a log, so delete it, or end it with “: -”",
                "Das kann ein Titel oder ein Log sein, also lösche es oder beende es mit „: -“"
            ),
            Self::NumbersOrTerms => say!(
                language,
                "the first column may number the lines, so begin each node’s line with a label and a colon",
                "Die erste Spalte zählt vielleicht die Zeilen, also beginne die Zeile jedes Knotens mit Name und Doppelpunkt"
            ),
            Self::NumberOrLog => say!(
                language,
                "this may be a page number or a log, so delete it, or put a label before each log",
                "Das kann eine Seitenzahl oder ein Log sein, also lösche es oder schreibe vor jedes Log einen Namen"
            ),
            Self::EmptyCells => say!(
                language,
                "this line has only empty cells, so write - for an empty log, or delete it",
                "Diese Zeile hat nur leere Zellen, also schreibe - für ein leeres Log oder lösche sie"
            ),
            Self::OtherShape => say!(
                language,
                "this line does not begin like the others, so delete it, or label it as they are",
                "Diese Zeile beginnt anders als die übrigen, also lösche sie oder benenne sie wie diese"
            ),
            Self::OtherColumn => say!(
                language,
                "only the log can have columns, so delete the other column with its numbers, or this line if there is none",
                "Nur das Log darf Spalten haben, also lösche die andere Spalte mit ihren Zahlen, oder diese Zeile, falls es keine gibt"
            ),
            Self::Columns => say!(
                language,
                "give each node a line, not a column",
                "Gib jedem Knoten eine Zeile, keine Spalte"
            ),
            Self::Digits(digits) => say!(
                language,
                "“{digits}” may be one term or several, so put spaces between them, or add “term {digits}”",
                "„{digits}“ kann ein Term oder mehrere sein, also setze Leerzeichen dazwischen oder ergänze „Term {digits}“"
            ),
            Self::UnknownState(word) => say!(
                language,
                "a table cannot say “{word}” of a node, only “stopped” or “term 5”",
                "Eine Tabelle kann von einem Knoten nicht „{word}“ sagen, nur „gestoppt“ oder „Term 5“"
            ),
            Self::Groups => say!(
                language,
                "write one log on each line, with the same separator between all its terms",
                "Schreibe ein Log je Zeile, mit demselben Trennzeichen zwischen allen Terms"
            ),
            Self::NotATerm(word) => say!(
                language,
                "“{word}” is no term, so write only the term of each entry, from 1 up, as in “A: 1 1 4”",
                "„{word}“ ist kein Term, also schreibe nur den Term jedes Eintrags, ab 1, etwa „A: 1 1 4“"
            ),
            Self::EntryAfterTerm => say!(
                language,
                "“term” and its number belong at the end of the line",
                "„Term“ und seine Zahl gehören ans Ende der Zeile"
            ),
            Self::Compacted => say!(
                language,
                "a snapshot has replaced the start of this log",
                "Ein Snapshot hat den Anfang dieses Logs ersetzt"
            ),
            Self::Gap(index) => say!(
                language,
                "entry {index} is missing, but a log has no gaps",
                "Eintrag {index} fehlt, aber ein Log hat keine Lücken"
            ),
            Self::TermFalls(index) => say!(
                language,
                "the term falls at entry {index}, which it never does in a log",
                "Bei Eintrag {index} sinkt der Term, was er in einem Log nie tut"
            ),
            Self::EntryFromLaterTerm(term) => say!(
                language,
                "a node with an entry of term {term} is at least in that term",
                "Wer einen Eintrag aus Term {term} hat, ist mindestens in diesem Term"
            ),
            Self::LogMatching { same, differs } => say!(
                language,
                "two logs agree at entry {same} but not at entry {differs}, which breaks Log Matching",
                "Zwei Logs stimmen bei Eintrag {same} überein, aber nicht bei Eintrag {differs}, was Log Matching verletzt"
            ),
            Self::TwoBeginnings(term) => say!(
                language,
                "term {term} begins at two different indexes, but it had only one leader",
                "Term {term} beginnt an zwei verschiedenen Indizes, hatte aber nur einen Leader"
            ),
            Self::NoMajority(term) => say!(
                language,
                "term {term} had a leader, so a majority must be at least in that term. If the cluster has more nodes, add a line with - for each",
                "Term {term} hatte einen Leader, also muss eine Mehrheit mindestens in diesem Term sein. Hat der Cluster mehr Knoten, ergänze für jeden eine Zeile mit -"
            ),
        }
    }
}

impl TableError {
    pub(super) fn impossible(Broken { problem, cells }: Broken, lines: &[usize], rows: Vec<Row>) -> Self {
        let line = cells.last().map_or(0, |(row, _)| lines[*row]);
        Self {
            line,
            problem,
            rows,
            cells,
        }
    }

    /// The line, from 1. It is 0 if the error concerns the whole text.
    #[must_use]
    pub const fn line(&self) -> usize {
        self.line
    }

    /// If no cluster can have these logs, the section of the paper with the rule that they break.
    #[must_use]
    pub const fn section(&self) -> Option<&'static str> {
        match self.problem {
            Problem::EntryFromLaterTerm(_) => Some("§5.1"),
            Problem::TwoBeginnings(_) | Problem::NoMajority(_) => Some("§5.2"),
            Problem::Gap(_) | Problem::TermFalls(_) | Problem::LogMatching { .. } => Some("§5.3"),
            _ => None,
        }
    }

    /// The whole table, if [`cells`](Self::cells) of it break a rule.
    #[must_use]
    pub fn rows(&self) -> &[Row] {
        &self.rows
    }

    /// The cells that break a rule, as row and column from 0.
    #[must_use]
    pub fn cells(&self) -> &[(usize, usize)] {
        &self.cells
    }

    /// Returns the cause, without its line or a full stop.
    #[must_use]
    pub fn cause(&self, language: Language) -> String {
        let section = self.section().map(|section| format!(" ({section})"));
        self.problem.says(language) + &section.unwrap_or_default()
    }

    /// Returns the line and the cause as a sentence.
    #[must_use]
    pub fn sentence(&self, language: Language) -> String {
        match (self.line, self.cause(language)) {
            (0, cause) => cause + ".",
            (line, cause) => say!(language, "Line {line}: {cause}.", "Zeile {line}: {cause}."),
        }
    }
}

impl fmt::Display for TableError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.sentence(Language::English))
    }
}

impl std::error::Error for TableError {}
