//! Logger of a node: writes lines to standard error, with the date, the time and the node, in a different
//! colour for each node.

use crate::output::date::Date;
use crate::output::terminal::stderr_line;
use anstyle::{AnsiColor, Style};
use log::{Level, LevelFilter, Log, Metadata, Record};
use std::time::SystemTime;

const COLORS: [AnsiColor; 6] = [
    AnsiColor::Blue,
    AnsiColor::Yellow,
    AnsiColor::Magenta,
    AnsiColor::Cyan,
    AnsiColor::Green,
    AnsiColor::Red,
];

struct Logger {
    node: u32,
    color: Style,
}

/// Starts logging for a node.
pub(crate) fn start(node: u32, debug: bool) {
    let color = COLORS[node.saturating_sub(1) as usize % COLORS.len()].on_default();
    if log::set_boxed_logger(Box::new(Logger { node, color })).is_ok() {
        log::set_max_level(if debug {
            LevelFilter::Debug
        } else {
            LevelFilter::Info
        });
    }
}

impl Log for Logger {
    fn enabled(&self, metadata: &Metadata<'_>) -> bool {
        // Skip the messages of libraries, because they do not help the users of a node.
        metadata.target().starts_with("raft")
    }

    fn log(&self, record: &Record<'_>) {
        if !self.enabled(record.metadata()) {
            return;
        }
        let time = Date::of(SystemTime::now()).with_millis();
        let Self { node, color } = self;
        let word = match record.level() {
            Level::Error => "error: ",
            Level::Warn => "warning: ",
            Level::Info | Level::Debug | Level::Trace => "",
        };
        let text = record.args();
        stderr_line(format_args!("{time} {color}node {node}{color:#} {word}{text}"));
    }

    fn flush(&self) {}
}
