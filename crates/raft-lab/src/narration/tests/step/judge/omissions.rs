//! Finds what a step leaves out: the two rules about terms (§5.1), and the values that a student must compute.

use crate::narration::tests::step::text;
use raft_narration::story::step::Step;
use raft_sim::edits::RuleName;
use raft_sim::raft::Message;
use raft_sim::{Cluster, Observed};

/// `term` and `vote` are those of the step's node before the step. The cluster must follow the paper's rules.
pub(super) fn find(step: &Step, term: u64, vote: &str, cluster: &Cluster) -> Option<&'static str> {
    let all = text(step);
    let status = cluster.node(step.marks.node?)?.status;
    let sent_in = step.fields.iter().find(|(name, _)| *name == "term");
    let sent_in = sent_in.map(|(_, term)| super::number(term));
    let is_candidate = all.contains("starts an election");
    let is_unheard = ["suspended", "not a member"]
        .iter()
        .any(|why| step.caption.why.contains(why));
    let outputs = |start: &'static str| step.outputs.iter().filter(move |line| line.contains(start));
    let reply_term = format!(": term {}", status.term);
    let omissions = [
        (
            "the rule that takes a higher term",
            sent_in.is_some() && status.term.0 > term && !is_candidate && !all.contains("clear the vote"),
        ),
        (
            "that a new term clears the vote",
            status.term.0 > term
                && vote != "none"
                && !all.contains(&format!("votedFor {vote} \u{2192} none")),
        ),
        (
            "the rule that refuses a lower term",
            sent_in.is_some_and(|theirs| {
                theirs < term && !is_unheard && !all.contains(&format!("| {theirs} >= {term}"))
            }),
        ),
        (
            "the term of a refusal",
            sent_in.is_some_and(|theirs| theirs < term)
                && !step.input.contains("InstallSnapshot")
                && outputs("replies to").any(|reply| !reply.contains(&reply_term)),
        ),
        (
            "prevLogIndex and prevLogTerm",
            outputs("AppendEntries")
                .any(|append| !append.contains("prevLogIndex") || !append.contains("prevLogTerm")),
        ),
        (
            "that a heartbeat of figure 2 is an AppendEntries",
            matches!(
                step.marks.content,
                Some(Message::AppendEntries { .. } | Message::AppendEntriesReply(_))
            ) && (!step.input.contains("AppendEntries")
                || outputs("replies to").any(|reply| !reply.contains("success"))),
        ),
        (
            "the copies that it counts",
            step.checks.iter().any(|check| check.rule == RuleName::Commit)
                && !all.contains("note: It counts the copies on")
                && !all.contains("note: It knows of no copy"),
        ),
    ];
    omissions
        .into_iter()
        .find_map(|(what, is_left_out)| is_left_out.then_some(what))
}
