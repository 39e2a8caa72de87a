//! Parses conditions, such as the condition that completes a step of the tour.

use super::words::{Words, unknown_node};
use super::{node_state, suggest};
use crate::condition::cause::{Because, EventPattern};
use crate::condition::{Condition, ConditionPart, Membership};
use crate::decision::StepChoice;
use crate::event::{EVENTS, LessonEvent};
use crate::node_ref::NodeRef;
use raft_sim::goal::Goal;
use raft_sim::{Instant, Invariant, Role, Running};

const RUN_SECONDS_MAX: u64 = 1_000_000;

/// The first words of the conditions about the whole cluster. The error for an unknown condition uses them to
/// suggest a correction.
const CLUSTER_CONDITIONS: [&str; 16] = [
    "one leader",
    "no leader",
    "two leaders",
    "all agree",
    "joint",
    "term",
    "passed",
    "run time",
    "event",
    "client waits",
    "client is done",
    "links whole",
    "cut",
    "no law broken",
    "law",
    "found",
];

/// The first words after the node in conditions about one node, such as `leads` in `B leads`.
const NODE_CONDITIONS: [&str; 14] = [
    "leads",
    "has committed",
    "holds",
    "has all on disk",
    "is follower",
    "is pre-candidate",
    "is candidate",
    "is leader",
    "is running",
    "is paused",
    "is stopped",
    "is voter",
    "is learner",
    "is no member",
];

pub(super) fn read(text: &str, node_names: &[String], nodes: u32) -> Result<Condition, String> {
    let condition = read_claim(text, node_names, nodes)?;
    let is_event = |part: &ConditionPart| {
        matches!(
            part,
            ConditionPart::Happened { .. }
                | ConditionPart::Situation(_)
                | ConditionPart::Passed(_)
                | ConditionPart::RunTime(_)
                | ConditionPart::Event(_)
        )
    };
    // Nothing has happened when a tour stop begins, so it would end at once.
    let negates_event = |written: &&str| matches!(read_part(written, node_names, nodes), Ok(ConditionPart::Not(part)) if is_event(&part));
    match text.split(" and ").map(str::trim).find(negates_event) {
        Some(written) => Err(format!(
            "`not` cannot be used with \"{}\", only with a state such as `A leads`",
            written.trim_start_matches("not ")
        )),
        None => Ok(condition),
    }
}

/// Like [`read`], but `not` may also stand before an event.
pub(super) fn read_claim(text: &str, node_names: &[String], nodes: u32) -> Result<Condition, String> {
    if text.is_empty() {
        return Err("the condition is missing: for example `is elected`".into());
    }
    let read = |part: &str| {
        if let Some((effect, cause)) = part.split_once(" because ") {
            return Ok(ConditionPart::Because(Because {
                effect: single_event(effect, node_names, nodes)?,
                cause: single_event(cause, node_names, nodes)?,
            }));
        }
        match node_state::read(part, node_names, nodes)? {
            Some(state) => Ok(ConditionPart::NodeState(state)),
            None => read_part(part, node_names, nodes),
        }
    };
    Ok(Condition {
        parts: text
            .split(" and ")
            .map(str::trim)
            .map(read)
            .collect::<Result<_, _>>()?,
        written: text.to_owned(),
    })
}

/// Parses a `step` line.
pub(super) fn step(text: &str, node_names: &[String], nodes: u32) -> Result<StepChoice, String> {
    match &read_claim(text, node_names, nodes)?.parts[..] {
        [ConditionPart::Happened { who, what, times: 1 }] => Ok(StepChoice::Named(EventPattern {
            who: who.clone(),
            what: *what,
        })),
        [ConditionPart::Because(because)] => Ok(StepChoice::NamedWithCause(because.clone())),
        _ => Err(format!(
            "`step` names one event of a node, and \"{text}\" is not one: `step: B refuses a vote`"
        )),
    }
}

/// Parses one side of `because`.
fn single_event(text: &str, node_names: &[String], nodes: u32) -> Result<EventPattern, String> {
    if node_state::read(text, node_names, nodes)?.is_none()
        && let ConditionPart::Happened { who, what, times: 1 } = read_part(text, node_names, nodes)?
    {
        return Ok(EventPattern { who, what });
    }
    Err(format!(
        "`because` joins two single events, and \"{text}\" is not one: `B is elected because C votes`"
    ))
}

fn read_part(text: &str, node_names: &[String], nodes: u32) -> Result<ConditionPart, String> {
    if let Some(rest) = text.strip_prefix("not ") {
        return Ok(ConditionPart::Not(Box::new(read_part(rest, node_names, nodes)?)));
    }
    let words = &mut Words::new(text, node_names, nodes);
    let part = state(words)?;
    let part = match part {
        Some(part) => part,
        None => node_condition(words, text, node_names)?,
    };
    words.end()?;
    Ok(part)
}

/// Parses a condition about the state of the whole cluster.
fn state(words: &mut Words<'_>) -> Result<Option<ConditionPart>, String> {
    let part = if words.take("one leader") {
        ConditionPart::Leaders(1)
    } else if words.take("no leader") {
        ConditionPart::Leaders(0)
    } else if words.take("two leaders") {
        ConditionPart::Leaders(2)
    } else if words.take("all agree") {
        ConditionPart::Agree
    } else if words.take("joint") {
        ConditionPart::Joint
    } else if words.take("term") {
        ConditionPart::TermAtLeast(words.number().ok_or("`term` needs a number: `term 3`")?)
    } else if words.take("passed") {
        ConditionPart::Passed(words.duration()?)
    } else if words.take("run time") {
        ConditionPart::RunTime(Instant::ZERO.plus(words.duration_up_to(RUN_SECONDS_MAX)?))
    } else if words.take("event") {
        ConditionPart::Event(words.number().ok_or("`event` needs a number: `event 120`")?)
    } else if words.take("client waits") {
        ConditionPart::ClientWaits
    } else if words.take("client is done") {
        ConditionPart::ClientIsDone
    } else if words.take("links whole") {
        ConditionPart::Whole
    } else if words.take("cut") {
        ConditionPart::Cut(words.node_ref()?, words.node_ref()?)
    } else if words.take("no law broken") {
        ConditionPart::NoneBroken
    } else if words.take("law") {
        let name = words.rest();
        let name = name
            .strip_suffix(" broken")
            .ok_or("write the whole condition: `law election-safety broken`")?;
        let invariant = Invariant::ALL
            .into_iter()
            .find(|invariant| Goal::Invariant(*invariant).to_string() == name);
        ConditionPart::Broken(invariant.ok_or_else(|| unknown_invariant(name))?)
    } else if words.take("found") {
        ConditionPart::Situation(Goal::parse(&words.rest()).map_err(|error| error.to_string())?)
    } else if let Some(count) = words.number() {
        if !(words.take("links cut") || words.take("link cut")) {
            return Err("only one condition begins with a number: `2 links cut`".into());
        }
        ConditionPart::CutLinks(usize::try_from(count).unwrap_or(usize::MAX))
    } else {
        return Ok(None);
    };
    Ok(Some(part))
}

/// Returns the error message for an unknown invariant.
pub(super) fn unknown_invariant(name: &str) -> String {
    let invariants = Invariant::ALL.map(|invariant| Goal::Invariant(invariant).to_string());
    let suggestion = suggest::closest(name, invariants.iter().map(String::as_str));
    let all = format!("the laws are {}", invariants.join(", "));
    format!(
        "unknown law \"{name}\"{}",
        suggest::did_you_mean(suggestion, &all)
    )
}

/// Parses a condition about the state of a node, such as `B leads`, or about an event, such as `is elected`.
fn node_condition(words: &mut Words<'_>, text: &str, node_names: &[String]) -> Result<ConditionPart, String> {
    let node_ref = words.optional_node_ref()?;
    if let Some(node_ref) = &node_ref {
        let node_ref = || node_ref.clone();
        if words.take("leads") {
            return Ok(ConditionPart::Plays(node_ref(), Role::Leader));
        }
        if words.take("has committed") {
            return Ok(ConditionPart::Commit(
                node_ref(),
                words
                    .number()
                    .ok_or("`has committed` needs a number: `A has committed 3`")?,
            ));
        }
        if !text.contains(" holds back") && words.take("holds") {
            return Ok(ConditionPart::Holds(
                node_ref(),
                words.number().ok_or("`holds` needs a number: `A holds 3`")?,
            ));
        }
        for (written, part) in [
            ("has all on disk", ConditionPart::OnDisk(node_ref())),
            ("is follower", ConditionPart::Plays(node_ref(), Role::Follower)),
            (
                "is pre-candidate",
                ConditionPart::Plays(node_ref(), Role::PreCandidate),
            ),
            ("is candidate", ConditionPart::Plays(node_ref(), Role::Candidate)),
            ("is leader", ConditionPart::Plays(node_ref(), Role::Leader)),
            ("is running", ConditionPart::Is(node_ref(), Running::Running)),
            ("is paused", ConditionPart::Is(node_ref(), Running::Paused)),
            ("is stopped", ConditionPart::Is(node_ref(), Running::Stopped)),
            ("is voter", ConditionPart::Member(node_ref(), Membership::Voter)),
            (
                "is learner",
                ConditionPart::Member(node_ref(), Membership::Learner),
            ),
            (
                "is no member",
                ConditionPart::Member(node_ref(), Membership::NotMember),
            ),
        ] {
            if words.take(written) {
                return Ok(part);
            }
        }
    }
    let rest = words.rest();
    let (what, times) = match rest.rsplit_once(" x") {
        Some((what, times)) if times.parse::<usize>().is_ok_and(|times| times > 0) => {
            (what, times.parse().unwrap_or(1))
        }
        _ => (rest.as_str(), 1),
    };
    match LessonEvent::find(what) {
        Some(what) => Ok(ConditionPart::Happened {
            who: node_ref,
            what,
            times,
        }),
        None => Err(unknown_condition(text, node_ref.as_ref(), &rest, node_names)),
    }
}

/// Returns the error message for an unknown condition.
fn unknown_condition(text: &str, node_ref: Option<&NodeRef>, rest: &str, node_names: &[String]) -> String {
    let events = || EVENTS.iter().map(|event| event.written);
    if let Some((first, rest)) = text.split_once(' ')
        && node_ref.is_none()
        && NODE_CONDITIONS
            .into_iter()
            .chain(events())
            .any(|known| known == rest)
    {
        return unknown_node(first, node_names);
    }
    if node_ref.is_none() && NODE_CONDITIONS.into_iter().any(|start| text.starts_with(start)) {
        return format!("\"{text}\" needs a node: `B {text}`");
    }
    let suggestion = match node_ref {
        Some(node_ref) => suggest::corrected(
            rest,
            events().chain(NODE_CONDITIONS).chain(node_state::FIRST_WORDS),
        )
        .map(|suggestion| format!("{node_ref} {suggestion}")),
        None => suggest::corrected(rest, events().chain(CLUSTER_CONDITIONS)),
    };
    let examples = "examples are `B is elected`, `client is answered` and `all agree`";
    format!(
        "unknown condition \"{text}\"{}",
        suggest::did_you_mean(suggestion, examples)
    )
}
