//! Holds the rows of the story against the cluster: each when it is written, and its verdicts also against the end.

use super::{clauses, compile, findings};
use raft_narration::story::caption::Caption;
use raft_narration::story::feed::Feed;
use raft_narration::story::lines::Line;
use raft_sim::{Instant, Observed, Run};
use regex_lite::Regex;
use std::collections::{BTreeMap, HashSet};
use std::sync::LazyLock;

/// Clauses that nothing may contradict later.
const VERDICTS: &str = "Split vote in term #|NS (does|do) not get enough votes in term #\
    |Nobody was promised CMD.*|N's CMD was never committed.*";

/// Plays the run again up to its present instant. `feed` knows which actions were the user's.
pub(crate) fn findings_in(run: &Run, feed: &Feed) -> Vec<String> {
    static VERDICT: LazyLock<Regex> = LazyLock::new(|| compile(VERDICTS));
    let (mut again, mut feed, end) = (run.clone(), feed.fork(), run.cluster().now());
    let (mut found, mut seen) = (BTreeMap::new(), HashSet::new());
    feed.clear();
    again.seek(Instant::ZERO);
    loop {
        let now = again.cluster().now();
        feed.follow(again.cluster());
        let is_new =
            |line: &&Line| seen.insert((line.id, line.event, line.title(), line.content.why.clone()));
        for line in feed.story().iter().map(AsRef::as_ref).filter(is_new) {
            let caption = caption_of(line);
            let wrong = findings(&caption, again.cluster()).into_iter();
            let later = clauses(&caption, run.cluster()).into_iter();
            let refuted = later.filter(|clause| !clause.is_true && VERDICT.is_match(&clause.text));
            let wrong = wrong.chain(refuted.map(|clause| format!("refuted claim: {}", clause.text)));
            // Nobody sees a text that is replaced within its instant.
            let wrong = wrong.map(|finding| format!("row with {finding} @{}", now.0 / 1_000));
            found.insert((line.id, now), Vec::from_iter(wrong));
        }
        // Nor a row that is dropped within its instant.
        found.retain(|(id, at), _| *at < now || feed.story().iter().any(|line| line.id == *id));
        if again.next_at().is_none_or(|next| next > end) || !again.step_event() {
            break;
        }
    }
    found.into_values().flatten().collect()
}

fn caption_of(line: &Line) -> Caption {
    Caption {
        says: line.title() + ".",
        why: line.content.why.clone(),
        ..Caption::default()
    }
}
