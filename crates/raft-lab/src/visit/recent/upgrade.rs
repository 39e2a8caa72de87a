//! Moves what earlier releases have stored into the recent runs. They kept one whole lab, and a list of recordings.

use crate::playback::clock::Speed;
use crate::saved::{FORMAT_1_TAG, FORMAT_TAG, SavedRun};
use crate::visit::host::Host;
use crate::visit::recent;

/// A line for each run, the latest first: start time, seed, nodes, actions and recording.
const LIST_KEY: &str = "raftarium.recent";
const LIST_LINES_MAX: usize = 10;

/// Adds a lab of the first format to the recent runs, and returns its text in today's. Any other text stays as it is.
/// Returns `None` if there is no room.
pub(in crate::visit) fn adopt(text: String, host: &dyn Host) -> Option<String> {
    let Some(lab) = text
        .starts_with(FORMAT_1_TAG)
        .then(|| SavedRun::read(&text))
        .flatten()
    else {
        return Some(text);
    };
    // Tabs could save different labs with one start time.
    let is_there = recent::get(lab.started_at, host).is_some_and(|other| other.digest() == lab.digest());
    let started_at = match is_there {
        true => lab.started_at,
        false => recent::unused(lab.started_at, host),
    };
    let rest = text.splitn(3, ' ').nth(2)?;
    let text = format!("{FORMAT_TAG} {started_at} {rest}");
    recent::put(started_at, host.unix_millis(), &text, host).then_some(text)
}

/// Turns each recording of the list into a lab, unless there is one with its start time.
pub(in crate::visit) fn adopt_list(host: &dyn Host) {
    let Some(list) = host.read(LIST_KEY) else {
        return;
    };
    let mut is_done = true;
    for (age, line) in (1..).zip(list.lines().take(LIST_LINES_MAX)) {
        let [started_at, _, _, _, recording] = Vec::from_iter(line.split(' '))[..] else {
            continue;
        };
        let text = format!(
            "{FORMAT_TAG} {started_at} 0 - 0 {} 0 \nr1 - {recording} ",
            Speed::AUTO
        );
        if let Some(lab) = SavedRun::read(&text).filter(|lab| recent::get(lab.started_at, host).is_none()) {
            is_done &= recent::put(
                lab.started_at,
                host.unix_millis().saturating_sub(age),
                &text,
                host,
            );
        }
    }
    if is_done {
        host.write(LIST_KEY, None);
    }
    recent::trim(host);
}
