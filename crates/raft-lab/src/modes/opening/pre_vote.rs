//! Tells that a first cut has turned pre-vote on. The story has a row for that, but the opening shows only captions.

use crate::modes::opening::step::elected_at;
use crate::modes::opening::{texts, writes};
use raft_narration::conditions::rule::{Rule, current_settings};
use raft_narration::conditions::{is_cut, past_actions, starts_writing};
use raft_narration::story::caption::Caption;
use raft_sim::{Action, Event, EventKind, Instant, Run};

/// The caption of the client's start has room for it. Without a leader a pre-vote comes first, so the cut's own says it.
pub(super) fn told_in(mut story: Caption, run: &Run) -> Caption {
    let cluster = run.cluster();
    let (Some(last), Some(cut_at)) = (past_actions(run).last(), switched_on_at(run)) else {
        return story;
    };
    let told = story.event.and_then(|event| cluster.journal().get(event));
    // Of all other news, only an election and a commit come first.
    let is_fresh = !writes::has_stood(cluster, last.stamp.at)
        && elected_at(run) < Some(last.stamp.at)
        && !told.is_some_and(|record| matches!(record.what, EventKind::Node(Event::Committed { .. })));
    let is_told = |is_action: fn(&Action) -> bool| {
        told.is_some_and(|record| matches!(&record.what, EventKind::Acted(action) if is_action(action)))
    };
    if is_told(starts_writing) || starts_writing(&last.action) && is_fresh {
        return Caption {
            says: texts::CLIENT_STARTS.into(),
            why: texts::PRE_VOTE_IS_ON.into(),
            ..Caption::default()
        };
    }
    if is_told(is_cut) && last.stamp.at == cut_at && writes::working_leader(cluster).is_none() {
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
