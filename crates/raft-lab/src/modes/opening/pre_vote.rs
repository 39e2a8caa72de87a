//! Tells that a first cut has turned pre-vote on. The story has a row for that, but the opening shows only captions.

use crate::conditions::rule::{Rule, current_settings};
use crate::conditions::{is_cut, past_actions, starts_writing};
use crate::modes::opening::{texts, writes};
use crate::story::caption::Caption;
use raft_sim::{EventKind, Instant, Run};

/// The caption of the client's start has room for it. Without a leader a pre-vote comes first, so the cut's own says it.
pub(super) fn told_in(mut story: Caption, run: &Run) -> Caption {
    let cluster = run.cluster();
    let Some(record) = story.event.and_then(|event| cluster.journal().get(event)) else {
        return story;
    };
    let (EventKind::Acted(action), Some(cut_at)) = (&record.what, switched_on_at(run)) else {
        return story;
    };
    if starts_writing(action) {
        story.why = texts::PRE_VOTE_IS_ON.into();
    } else if is_cut(action) && record.at == cut_at && writes::working_leader(cluster).is_none() {
        story.why = format!("{} {}", story.marked[1].as_str(), texts::PRE_VOTE_IS_ON);
    }
    story
}

/// Returns the time of the cut that has turned pre-vote on, if it still is.
fn switched_on_at(run: &Run) -> Option<Instant> {
    let [_, cut] = past_actions(run).array_windows().find(|[switch, cut]| {
        Rule::switched_by(&switch.action) == Some((Rule::PreVote, true))
            && is_cut(&cut.action)
            && switch.stamp.at == cut.stamp.at
    })?;
    current_settings(run.cluster()).pre_vote.then_some(cut.stamp.at)
}
