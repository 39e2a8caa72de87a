//! `raftarium link`: prints a link that opens a recording in the page.

use crate::arguments::values::number;
use crate::error::Error;
use crate::interrupt::Stop;
use crate::output::terminal::{self, say};
use crate::page;
use crate::recording::load::{RECORDING_PLACEHOLDER, load};
use crate::recording::play::play;
use crate::{CommonOptions, Outcome};
use raft_sim::{EventId, Saved};

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Recording: a file, a link, or `-` for standard input.
    #[arg(value_name = RECORDING_PLACEHOLDER)]
    recording: String,
    /// Event that the page shows first [default: the first violation, or the last event].
    #[arg(long, value_name = "N", value_parser = number(0..=u64::MAX))]
    event: Option<u64>,
}

pub(crate) fn run(args: &Args, common: &CommonOptions, stop: &Stop) -> Result<Outcome, Error> {
    let loaded = load(&args.recording, stop)?;
    let link = link_to(&args.recording, loaded, args.event, stop)?.with_page(&common.page)?;
    if common.json {
        terminal::json(&serde_json::json!({ "command": "link", "link": link }));
    } else {
        say!("{link}");
        page::note_if_local(&common.page);
    }
    Ok(Outcome::Success)
}

/// Replays a recording, and chooses the event that the page shows first.
pub(super) fn link_to(source: &str, loaded: Saved, wanted: Option<u64>, stop: &Stop) -> Result<Saved, Error> {
    let replayed = play(source, &loaded.recording, stop)?;
    let (recording, end) = (replayed.recording, replayed.events);
    let event = match wanted.map(EventId) {
        Some(event) if event >= end => {
            return Err(Error::Usage(format!(
                "there is no event {}: the last event of this run is {}",
                event.0,
                end.0.saturating_sub(1)
            )));
        }
        Some(event) => Some(event),
        // The recording may name an event that its run does not reach, for example after an edit. Ignore
        // such an event.
        None => loaded
            .event
            .filter(|event| *event < end)
            .or(replayed.violation)
            .or_else(|| end.0.checked_sub(1).map(EventId)),
    };
    Ok(Saved {
        recording,
        event,
        ..loaded
    })
}
