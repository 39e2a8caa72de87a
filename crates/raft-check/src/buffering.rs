//! Recognises a program that does not flush its output. Its late messages would break rules that its code keeps.

use crate::message::{Endpoint, Kind};
use crate::wire::{Event, Transcript};
use std::collections::BTreeSet;
use std::time::Duration;

/// A full output buffer arrives within this time.
const BURST_TIME: Duration = Duration::from_millis(200);
/// Two lines that one flush has written arrive within this time.
const FLUSH_TIME: Duration = Duration::from_millis(20);

/// `transcript` is that of a calm run, and `timeout` the program's election timeout.
pub(crate) fn is_seen(transcript: &Transcript, timeout: Duration) -> bool {
    holds_back_requests(&transcript.events) || holds_back_replies(transcript, timeout)
}

/// Returns whether a node has ended a long silence with the vote requests of several elections at once.
fn holds_back_requests(events: &[Event]) -> bool {
    let has_leader = (events.iter().filter_map(Event::request)).any(|request| request.kind.is_from_leader());
    // A node whose timer never restarts campaigns a few times in a row too, until it wins.
    let terms_min = if has_leader { 8 } else { 3 };
    let senders: BTreeSet<_> = events.iter().map(|event| event.from).collect();
    let mut nodes = senders
        .into_iter()
        .filter(|sender| matches!(sender, Endpoint::Node(_)));
    nodes.any(|node| {
        let own: Vec<_> = events.iter().filter(|event| event.from == node).collect();
        let mut previous_end = Duration::ZERO;
        own.chunk_by(|a, b| b.at - a.at < BURST_TIME).any(|burst| {
            let (start, end) = (burst[0].at, burst[burst.len() - 1].at);
            let silence = start - std::mem::replace(&mut previous_end, end);
            let requests = burst.iter().filter_map(|event| event.request());
            let terms: BTreeSet<_> = requests.map(|request| request.term).collect();
            terms.len() >= terms_min && silence > 5 * BURST_TIME && end - start < BURST_TIME
        })
    })
}

/// Returns whether many replies to vote requests have waited for their sender's own next election.
fn holds_back_replies(transcript: &Transcript, timeout: Duration) -> bool {
    let (mut late, mut all) = (0, 0);
    for (number, event) in transcript.events.iter().enumerate() {
        let asked = event.reply().and_then(|reply| transcript.asked(reply));
        let Some((asked, _)) = asked.filter(|(_, request)| request.kind == Kind::Vote) else {
            continue;
        };
        let mut together =
            (transcript.events[number..].iter()).take_while(|next| next.at - event.at < FLUSH_TIME);
        let campaigns = |next: &Event| {
            next.from == event.from
                && next
                    .request()
                    .is_some_and(|request| !request.kind.is_from_leader())
        };
        late += usize::from(event.at - asked.at > timeout / 4 && together.any(campaigns));
        all += 1;
    }
    late >= 5 && 3 * late > all
}
