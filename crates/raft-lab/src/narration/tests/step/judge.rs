//! Holds what a step shows against the cores. It reads the texts, as a student would, and not the journal.

mod caption;
mod omissions;

use raft_narration::story::deviates;
use raft_narration::story::rules::ClauseRow;
use raft_narration::story::rules::switches::card_of;
use raft_narration::story::step::{Check, Step};
use raft_sim::edits::{Name, RuleName, Value};
use raft_sim::mutants::off_in;
use raft_sim::{Cluster, MessageKind, NodeId, Observed, PacketKind, Role, Running, node_name};
use std::collections::{BTreeMap, BTreeSet};

/// The variables of figure 2 by their names, such as `B.nextIndex[C]` and `B.log[3]`.
type Variables = BTreeMap<String, String>;

#[derive(Default)]
pub(crate) struct Judge {
    /// As they were after the previous step.
    known: Variables,
    pub(super) steps: u64,
    pub(super) checks: u64,
    pub(super) results: BTreeSet<(RuleName, bool)>,
    pub(super) texts: BTreeSet<String>,
    /// The steps that name a switch that is off.
    pub(super) switch_notes: u64,
}

fn variables(cluster: &Cluster) -> Variables {
    let mut all = Variables::new();
    for view in cluster.node_ids().filter_map(|node| cluster.node(node)) {
        let (name, status) = (node_name(view.id), &view.status);
        let mut add = |variable: String, value: String| all.insert(format!("{name}.{variable}"), value);
        let leads = view.running != Running::Stopped && status.role == Role::Leader;
        add("leads".into(), leads.to_string());
        add("currentTerm".into(), status.term.to_string());
        add(
            "votedFor".into(),
            status
                .vote
                .map_or("none".into(), |vote| node_name(vote).to_string()),
        );
        add("commitIndex".into(), status.commit.to_string());
        add("lastApplied".into(), status.applied.to_string());
        for peer in &status.progress {
            add(
                format!("nextIndex[{}]", node_name(peer.peer)),
                peer.next.to_string(),
            );
            add(
                format!("matchIndex[{}]", node_name(peer.peer)),
                peer.matched.to_string(),
            );
        }
        let log = cluster.core(view.id).map(raft_sim::raft::Node::log);
        for index in (status.base.index.0 + 1..=status.last.index.0).rev().take(100) {
            let term = log.and_then(|log| log.term_at(raft_sim::Index(index)));
            let term = term.or_else(|| Some(cluster.entry(view.id, raft_sim::Index(index))?.id.term));
            term.map(|term| add(format!("log[{index}]"), term.to_string()));
        }
        add("lastLogIndex".into(), status.last.index.to_string());
    }
    all
}

/// Returns the names that a change stands for, such as two for `nextIndex[B, C]`.
fn names_in(name: &str, node: Option<NodeId>) -> Vec<String> {
    let name = match name.contains('.') {
        true => name.to_owned(),
        false => format!("{}.{name}", node_name(node.expect("a change has a node"))),
    };
    let Some((variable, items)) = name.trim_end_matches(']').split_once('[') else {
        return vec![name];
    };
    let items = match items.split_once('\u{2013}') {
        Some((first, last)) => Vec::from_iter((number(first)..=number(last)).map(|index| index.to_string())),
        None => Vec::from_iter(items.split(", ").map(String::from)),
    };
    items.iter().map(|item| format!("{variable}[{item}]")).collect()
}

fn number(text: &str) -> u64 {
    text.parse().unwrap()
}

/// Returns the switches with which a node may act against this rule.
pub(super) fn switches_of(rule: RuleName) -> &'static [&'static str] {
    match rule {
        RuleName::NewTerm => &[
            "leader_yields_to_later_term",
            "later_term_in_replies_is_taken_over",
        ],
        RuleName::Vote => &[
            "one_vote_per_term",
            "vote_checks_log",
            "log_compared_by_term",
            "log_compared_by_index",
        ],
        RuleName::Win => &["election_needs_majority", "votes_counted_once"],
        RuleName::Accept => &["stale_appends_refused", "append_checks_previous_term"],
        // With the third, a follower refuses to delete entries that it has verified with an earlier leader.
        RuleName::Delete => &[
            "truncates_conflicts",
            "truncates_only_on_conflict",
            "verified_anew_for_each_leader",
        ],
        RuleName::Commit => &[
            "commit_only_own_term",
            "commit_needs_majority",
            "commit_never_falls",
            "learners_do_not_count",
            "removed_leader_does_not_count",
        ],
        _ => &["commit_capped_at_match"],
    }
}

impl Judge {
    pub(crate) fn begin(&mut self, cluster: &Cluster) {
        self.known = variables(cluster);
    }

    /// `cluster` is at the end of the step, which follows the one that the judge has seen last.
    pub(crate) fn see(&mut self, step: &Step, cluster: &Cluster) -> Result<(), String> {
        let before = std::mem::replace(&mut self.known, variables(cluster));
        self.steps += 1;
        if step.caption.says.len() < 5 || step.input.is_empty() {
            return Err("the step is not told".into());
        }
        self.judge_changes(step, &before)?;
        caption::agrees_with_parts(step, deviates(cluster))?;
        self.switch_notes += u64::from(step.notes.iter().any(|note| note.starts_with("Switched off")));
        let Some(node) = step.marks.node.map(node_name) else {
            return Ok(());
        };
        let value = |variables: &Variables, name| {
            variables
                .get(&format!("{node}.{name}"))
                .cloned()
                .unwrap_or_default()
        };
        if let Ok(term) = value(&before, "currentTerm").parse()
            && !deviates(cluster)
            && let Some(what) = omissions::find(step, term, &value(&before, "votedFor"), cluster)
        {
            return Err(format!("the step leaves out {what}"));
        }
        let is_changed = |name| value(&before, name) != value(&self.known, name);
        let outputs = step.outputs.join("; ");
        let is_deleted = step.changes.iter().any(|change| change.to == "deleted");
        let (won, commits) = (
            is_changed("leads") && value(&self.known, "leads") == "true",
            is_changed("commitIndex"),
        );
        for check in &step.checks {
            let shown = shown_result(check)?;
            let Some(decision) = &check.decision else {
                let is_right = match check.rule {
                    RuleName::NewTerm => is_changed("currentTerm"),
                    RuleName::Win => shown == won.to_string(),
                    RuleName::Commit => shown == commits.to_string(),
                    _ => step.changes.is_empty() && !outputs.contains("true"),
                };
                let is_struck = check.clauses.iter().any(|clause| clause.is_off);
                let lacks_joint_rule = !cluster.settings().rules.joint_needs_both_majorities;
                if !is_right && (!deviates(cluster) || lacks_joint_rule && !is_struck) {
                    return Err(format!(
                        "{} gives {shown}, but the node did otherwise",
                        check.title
                    ));
                }
                continue;
            };
            let input = |name| decision.inputs.get(name);
            let is_right = match check.rule {
                RuleName::NewTerm if shown == "true" => {
                    input(Name::Term).number() == Some(number(&value(&self.known, "currentTerm")))
                }
                RuleName::NewTerm => !is_changed("currentTerm"),
                RuleName::Vote => outputs.contains(&format!("voteGranted {shown}")),
                RuleName::Win => shown == won.to_string(),
                RuleName::Accept => (shown == "false") == outputs.contains("success false"),
                RuleName::Delete => shown == is_deleted.to_string(),
                RuleName::Commit if shown == "true" => {
                    input(Name::N).number() == Some(number(&value(&self.known, "commitIndex")))
                }
                RuleName::Commit => !commits,
                _ => {
                    let raised = number(&shown).min(number(&value(&self.known, "lastLogIndex")));
                    raised.max(number(&value(&before, "commitIndex")))
                        == number(&value(&self.known, "commitIndex"))
                }
            };
            let has_true_values = [
                ("currentTerm", Name::CurrentTerm),
                ("commitIndex", Name::CommitIndex),
            ]
            .into_iter()
            .all(|(text, name)| {
                [&before, &self.known]
                    .iter()
                    .any(|state| input(name).number() == Some(number(&value(state, text))))
            });
            // A switch that the page offers must strike a clause, and each clause that says no to what the node has done.
            let says_no = |clause: &ClauseRow| matches!(clause.evaluated, Some((_, Value::Bool(false))));
            let is_struck = check.clauses.iter().any(|clause| clause.is_off)
                && check
                    .clauses
                    .iter()
                    .all(|clause| clause.is_off || !says_no(clause));
            let is_overruled = off_in(cluster.settings()).any(|switch| {
                switches_of(check.rule).contains(&switch.name) && (is_struck || card_of(switch).is_none())
            });
            if !(has_true_values && (is_right || is_overruled)) {
                return Err(format!(
                    "{} gives {shown}, but the node did otherwise",
                    check.title
                ));
            }
            self.checks += 1;
            self.results.insert((check.rule, shown != "false"));
            self.texts.insert(decision.text.clone());
        }
        let has = |rule| step.checks.iter().any(|check| check.rule == rule);
        let arrived = step.marks.arrived.map(|packet| packet.kind);
        let is_running = cluster.running(step.marks.node.unwrap()) == Some(Running::Running);
        let lacks_rule = won && !has(RuleName::Win)
            || outputs.contains("voteGranted") && !has(RuleName::Vote) && arrived.is_some()
            || commits
                && is_running
                && step
                    .fields
                    .iter()
                    .any(|(name, _)| ["leaderCommit", "success"].contains(name))
                && !has(RuleName::Commit)
                && !has(RuleName::Follow)
            || (arrived == Some(PacketKind::Raft(MessageKind::AppendEntries))
                || step.input.starts_with("AppendEntries"))
                && outputs.contains("success")
                && !has(RuleName::Accept);
        match lacks_rule && step.notes.is_empty() && !deviates(cluster) {
            true => Err("a decision has neither a rule nor a note".into()),
            false => Ok(()),
        }
    }

    fn judge_changes(&self, step: &Step, before: &Variables) -> Result<(), String> {
        let mut shown = BTreeSet::new();
        for change in &step.changes {
            for name in names_in(&change.name(), step.marks.node) {
                let is_true =
                    before.get(&name) == change.from.first() && self.known.get(&name) == Some(&change.to);
                if !is_true && self.known.contains_key(&name) && !name.contains(".log[") {
                    return Err(format!("{name} does not change so"));
                }
                shown.insert(name);
            }
        }
        for (name, value) in &self.known {
            let (node, variable) = name.split_once('.').unwrap();
            let is_shown = match variable {
                "leads" => shown.contains(&format!("{node}.role")),
                "lastLogIndex" => shown.iter().any(|name| name.starts_with(&format!("{node}.log["))),
                _ => shown.contains(name),
            };
            // A node that joins has no earlier values, and only the end of a log is kept here.
            let old_end = before
                .get(&format!("{node}.lastLogIndex"))
                .map(|last| number(last));
            let index = variable
                .strip_prefix("log[")
                .map(|index| number(index.trim_end_matches(']')));
            let is_unknown =
                !before.contains_key(name) && (old_end.is_none() || index.is_some() && index <= old_end);
            if before.get(name) != Some(value) && !is_shown && !is_unknown {
                return Err(format!(
                    "{name} has changed from {:?} to {value}, which no step shows",
                    before.get(name)
                ));
            }
        }
        Ok(())
    }
}

/// Calculates a rule from the values that its clauses show, and compares each clause with its mark.
fn shown_result(check: &Check) -> Result<String, String> {
    let mut whole = String::new();
    for clause in &check.clauses {
        let (values, mark) = clause.evaluated.clone().unwrap();
        let mark = match mark {
            Value::Bool(mark) => mark.to_string(),
            other => other.number().unwrap_or(0).to_string(),
        };
        if calculate(&values) != mark {
            return Err(format!("{values} is marked as {mark}"));
        }
        let joiner = ["and ", "or "]
            .into_iter()
            .find(|joiner| clause.text.starts_with(joiner));
        whole += &format!(" {}({values})", joiner.unwrap_or_default());
    }
    Ok(calculate(&whole))
}

fn calculate(text: &str) -> String {
    const BY_PRECEDENCE: [&[&str]; 5] = [
        &[" or "],
        &[" and "],
        &[" == ", " != ", " >= ", " <= ", " > ", " < "],
        &[" + ", " - "],
        &[" * ", " / "],
    ];
    let text = text.trim();
    let last_outside_parentheses = |operator: &str| {
        let is_outside = |at: &usize| text[..*at].matches('(').count() == text[..*at].matches(')').count();
        text.match_indices(operator)
            .map(|(at, _)| at)
            .filter(is_outside)
            .last()
    };
    for operators in BY_PRECEDENCE {
        let found = operators
            .iter()
            .filter_map(|operator| Some((last_outside_parentheses(operator)?, *operator)));
        let Some((at, operator)) = found.max() else {
            continue;
        };
        let (left, right) = (calculate(&text[..at]), calculate(&text[at + operator.len()..]));
        let numbers = left.parse::<i64>().ok().zip(right.parse::<i64>().ok());
        let holds = |test: fn(&i64, &i64) -> bool| numbers.is_some_and(|(a, b)| test(&a, &b)).to_string();
        let gives =
            |result: fn(i64, i64) -> i64| numbers.map_or("none".into(), |(a, b)| result(a, b).to_string());
        return match operator.trim() {
            "or" => (left == "true" || right == "true").to_string(),
            "and" => (left == "true" && right == "true").to_string(),
            "==" => (left == right).to_string(),
            "!=" => (left != right).to_string(),
            ">=" => holds(i64::ge),
            "<=" => holds(i64::le),
            ">" => holds(i64::gt),
            "<" => holds(i64::lt),
            "+" => gives(|a, b| a + b),
            "-" => gives(|a, b| a - b),
            "*" => gives(|a, b| a * b),
            _ => gives(|a, b| a / b),
        };
    }
    let inside = |prefix| text.strip_prefix(prefix).and_then(|rest| rest.strip_suffix(')'));
    match (inside("min("), inside("(")) {
        (Some(both), _) => both
            .split(',')
            .map(|part| number(&calculate(part)))
            .min()
            .unwrap()
            .to_string(),
        (_, Some(inner)) => calculate(inner),
        _ => text.to_owned(),
    }
}
