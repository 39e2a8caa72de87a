//! Prints the events of a run, one line for each.

use crate::output::format::seconds;
use crate::output::terminal::{BAD, BOLD, DIM, say};
use raft_sim::story::{Importance, describe};
use raft_sim::{EventKind, Record};
use serde::Serialize;

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub(crate) enum Detail {
    /// Every event.
    All,
    /// Important events, such as elections and faults.
    Brief,
    /// No events.
    None,
}

impl Detail {
    pub(crate) fn includes(self, record: &Record) -> bool {
        match self {
            Self::All => true,
            Self::Brief => describe(record).importance == Importance::Main,
            Self::None => false,
        }
    }
}

/// An event in the JSON output.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Line {
    event: u64,
    at: u64,
    node: Option<u32>,
    says: String,
    why: Option<String>,
    section: Option<&'static str>,
    causes: Vec<u64>,
}

pub(crate) fn line(record: &Record) -> Line {
    let description = describe(record);
    Line {
        event: record.id.0,
        at: record.at.0,
        node: record.node.map(|node| node.0),
        says: description.title(),
        why: description.why,
        section: description.section,
        causes: record.causes.as_slice().iter().map(|cause| cause.0).collect(),
    }
}

pub(crate) fn print(record: &Record) {
    let description = describe(record);
    let style = if matches!(record.what, EventKind::Broken(_)) {
        BAD
    } else if matches!(record.what, EventKind::Acted(_)) {
        BOLD
    } else {
        match description.importance {
            Importance::Noise => DIM,
            Importance::Detail | Importance::Main => anstyle::Style::new(),
        }
    };
    let mut words = description.title();
    if let Some(why) = &description.why {
        words.push_str(&format!(": {why}"));
    }
    let section = description
        .section
        .map_or_else(String::new, |section| format!("  {DIM}{section}{DIM:#}"));
    say!(
        "{DIM}{:>16} {:>7}{DIM:#}  {style}{words}{style:#}{section}",
        seconds(record.at),
        record.id.0
    );
}
