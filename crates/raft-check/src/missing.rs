//! Judges the exams that cannot be given, because the calm run has not shown something that they need.
//!
//! "Not written yet" requires that the program had the occasion, and that nothing suggests that it took it.

use crate::consequence::{self, Risk};
use crate::lateness;
use crate::message::{Answer, Endpoint, Kind, Meaning};
use crate::report::{Finding, Rule, Verdict};
use crate::spelling::{Ability, Spelling, writes_in};
use crate::trace::{Evidence, Failure};
use crate::wire::Event;
use std::collections::BTreeSet;

/// A message grows by more than this if it holds a command, and by less if only its numbers have grown.
const COMMAND_BYTES_MIN: usize = 12;

/// Returns `None` if nothing is missing. `needs` has the most basic ability first.
pub(crate) fn judge(rule: &Rule, needs: &[Ability], spelling: &Spelling) -> Option<Finding> {
    let first = needs
        .iter()
        .find(|ability| !spelling.has(**ability) && ability.missing().is_some())?;
    let ability = match first {
        // The calm run tries these only once entries are replicated.
        Ability::Reads | Ability::Snapshots if !spelling.has(Ability::Replicates) => Ability::Replicates,
        _ => *first,
    };
    Some(without_ability(rule, ability, ability.missing()?, spelling))
}

pub(crate) fn needs_mapping(spelling: &Spelling) -> bool {
    let is_understood = spelling.has(Ability::Votes) && spelling.has(Ability::Replicates);
    !spelling.doubts.messages.is_empty() && !is_understood
}

/// Returns whether a message that was not understood may be the missing snapshot.
pub(crate) fn may_hide_snapshots(spelling: &Spelling) -> bool {
    let events = spelling.fault_free_run.events.iter();
    !spelling.has(Ability::Snapshots)
        && events
            .skip_while(|event| event.meaning != Meaning::TakeSnapshot)
            .any(Event::is_unknown)
}

/// Splits the calm run at its first write.
fn around_first_write(spelling: &Spelling) -> (&[Event], &[Event]) {
    let events = &spelling.fault_free_run.events;
    let first = events
        .iter()
        .position(|event| matches!(event.meaning, Meaning::Write(_)));
    events.split_at(first.unwrap_or(events.len()))
}

/// Returns whether the leader has passed writes on, although no entry was seen to hold one.
fn has_unread_commands(spelling: &Spelling) -> bool {
    let (before, after) = around_first_write(spelling);
    let is_between_nodes =
        |event: &&Event| matches!((event.from, event.to), (Endpoint::Node(_), Endpoint::Node(_)));
    let longest = |events: &[Event]| {
        let from_leader = events.iter().filter(|event| {
            event
                .request()
                .is_some_and(|request| request.kind.is_from_leader())
        });
        from_leader.map(|event| event.line.len()).max().unwrap_or(0)
    };
    // A no-op at the start of a term is no command.
    let has_command = |event: &Event| {
        event
            .request()
            .is_some_and(|request| request.entries.iter().any(|entry| entry.term == request.log_term))
            || !writes_in(&event.body()).is_empty()
    };
    spelling.writer.values().is_empty()
        && (after.iter().filter(is_between_nodes).any(has_command)
            || spelling.has(Ability::Answers) && longest(after) > longest(before) + COMMAND_BYTES_MIN)
}

/// Says what suggests that the program has the ability all the same, and what would settle it.
fn sign_of(ability: Ability, spelling: &Spelling) -> Option<(&'static str, &'static str)> {
    const FIGURE_2: &str =
        "Giving your messages the fields of Figure 2, with their meaning there, would settle it.";
    const ANSWERS: &str = "An answer goes to the request's `src`, with its `msg_id` as `in_reply_to`, and a value stays a number.";
    let events = || spelling.fault_free_run.events.iter();
    let sent = |kind: &str| events().any(|event| event.line.contains(kind) && event.body()["type"] == kind);
    let applying_nodes: BTreeSet<_> = events()
        .filter(|event| matches!(event.meaning, Meaning::Applied(_, Some(_))))
        .map(|event| event.from)
        .collect();
    let has_committed = || {
        events()
            .filter_map(Event::request)
            .any(|request| request.commit > Some(1))
    };
    // The adapter's state is the persister's: Raft's state, then the snapshot.
    let has_snapshot = |event: &Event| {
        matches!(event.meaning, Meaning::Answer(_, Answer::Done))
            && event.body()["state"][1]
                .as_str()
                .is_some_and(|snapshot| !snapshot.is_empty())
    };
    Some(match ability {
        _ if ability < Ability::Leads && spelling.has(Ability::Leads) => {
            ("a node became the leader", FIGURE_2)
        }
        Ability::Replicates if has_unread_commands(spelling) => (
            "your leader passed the writes on",
            "Put a list of entries into each append, and the written value into its entry: as a number or in decimal \
             digits, which may be in base64 or hex.",
        ),
        _ if ability <= Ability::Replicates && applying_nodes.len() > 1 => {
            ("a follower applied a write", FIGURE_2)
        }
        Ability::Follows | Ability::Replicates if spelling.has(Ability::Answers) && has_committed() => {
            ("your leader committed writes", FIGURE_2)
        }
        Ability::Answers if sent("write_ok") => ("a node sent `write_ok`", ANSWERS),
        Ability::Reads if sent("read_ok") => ("a node sent `read_ok`", ANSWERS),
        Ability::Snapshots if may_hide_snapshots(spelling) => {
            ("some messages were not understood", "A mapping would settle it.")
        }
        Ability::Snapshots
            if sent("take_snapshot_ok")
                && (spelling.has(Ability::OwnClients) || events().any(has_snapshot)) =>
        {
            (
                "your nodes took snapshots",
                "Discard all entries that a snapshot covers, and send it to a follower that needs one of them.",
            )
        }
        _ => return None,
    })
}

/// Says why the program had no occasion to show the ability.
fn lack_of_occasion(ability: Ability, spelling: &Spelling) -> Option<&str> {
    let transcript = &spelling.fault_free_run;
    let is_answered = |meaning: Meaning| {
        let mut events = transcript.events.iter().enumerate();
        events.any(|(number, event)| event.meaning == meaning && transcript.answer(number).is_some())
    };
    let mut later_requests = around_first_write(spelling).1.iter().filter_map(Event::request);
    match ability {
        Ability::Persists => (!is_answered(Meaning::Restart)).then_some("no node answered `crash`."),
        _ if spelling.early_end.is_some() => spelling.early_end.as_deref(),
        // Go may leave out the fields for an empty log.
        Ability::NamesLastEntry
            if spelling.has(Ability::Replicates)
                && later_requests.all(|request| request.kind != Kind::Vote) =>
        {
            Some("no node with entries campaigned. Settle the exams on elections first.")
        }
        Ability::Snapshots
            if transcript
                .events
                .iter()
                .all(|event| event.meaning != Meaning::TakeSnapshot) =>
        {
            Some(
                "none was needed, because no second leader was elected. Settle the exams on elections first.",
            )
        }
        Ability::Snapshots if !is_answered(Meaning::TakeSnapshot) => {
            Some("no node finished taking one. Look for a deadlock.")
        }
        _ => None,
    }
}

/// Returns whether no node has sent anything to another until a client asked whether they hang.
fn waits_for_input(spelling: &Spelling) -> bool {
    let mut events = spelling.fault_free_run.events.iter();
    let first = events.find(|event| {
        event.meaning == Meaning::Read
            || matches!((event.from, event.to), (Endpoint::Node(_), Endpoint::Node(_)))
    });
    first.is_some_and(|event| event.meaning == Meaning::Read)
}

fn without_ability(rule: &Rule, ability: Ability, missing: &str, spelling: &Spelling) -> Finding {
    if let Some(obstacle) = &spelling.obstacle {
        return Finding::new(rule, Verdict::CannotTell, obstacle);
    }
    if spelling.was_late {
        let reason = format!("In a calm cluster, {missing}. {}", lateness::EXCUSE);
        return Finding::new(rule, Verdict::CannotTell, reason);
    }
    if needs_mapping(spelling) {
        let reason =
            format!("In a calm cluster, {missing} in a way that was understood. A mapping would settle it.");
        return Finding::new(rule, Verdict::CannotTell, reason);
    }
    if let Some((sign, advice)) = sign_of(ability, spelling) {
        let reason =
            format!("In a calm cluster, {sign}, but as far as the checker can see, {missing}. {advice}");
        return Finding::new(rule, Verdict::CannotTell, reason);
    }
    let hang = spelling.hang.as_deref().unwrap_or_default();
    // The lab's skeleton neither persists nor hangs, and persistence is written after elections and replication.
    let seems_implemented =
        spelling.has(Ability::Adapter) && (spelling.has(Ability::Persists) || !hang.is_empty());
    match ability.first_exam().filter(|_| seems_implemented) {
        None => {
            let mut requests = spelling.fault_free_run.events.iter().filter_map(Event::request);
            let has_sent_none =
                ability == Ability::Replicates && requests.all(|request| request.entries.is_empty());
            let seen = if hang.is_empty() && waits_for_input(spelling) {
                "If you have written an election timer, see whether it also fires while no message arrives: reading \
                 standard input blocks."
            } else if has_sent_none && hang.is_empty() {
                "Your leader's appends had no entries."
            } else {
                hang
            };
            let (verdict, more) = lack_of_occasion(ability, spelling).map_or_else(
                || (Verdict::NotWrittenYet, seen.to_owned()),
                |cause| (Verdict::CannotTell, format!("But {cause}")),
            );
            Finding::new(
                rule,
                verdict,
                format!("In a calm cluster, {missing}. {more}").trim_end(),
            )
        }
        Some(first) if first != rule.name => Finding::new(
            rule,
            Verdict::CannotTell,
            format!("In a calm cluster, {missing}. Fix `{first}` first."),
        ),
        Some(_) => {
            let (events, mut seen) = (&spelling.fault_free_run.events, BTreeSet::new());
            let is_new = |number: &usize| match &events[*number].meaning {
                Meaning::Request(request) => seen.insert((Some(request.kind), None)),
                Meaning::Reply(reply) => seen.insert((
                    spelling
                        .fault_free_run
                        .asked(reply)
                        .map(|(_, request)| request.kind),
                    Some(reply.is_success),
                )),
                Meaning::Write(_) => seen.insert((None, None)),
                Meaning::Answer(asked, _) if matches!(events[*asked].meaning, Meaning::Write(_)) => {
                    seen.insert((None, Some(None)))
                }
                _ => false,
            };
            let evidence = Evidence {
                transcript: &spelling.fault_free_run,
                nodes: 3,
                shown: (0..events.len()).filter(is_new).collect(),
                is_exam: false,
                index: None,
                failure: Failure::default(),
            };
            let reason = format!("Three of your servers ran without any fault, twice, and {missing}. {hang}");
            // The exam's card is about another mistake.
            let mut finding = Finding::new(rule, Verdict::Broken, reason.trim_end());
            finding.rule.card = None;
            consequence::add(&mut finding, Some(Risk::Stall));
            evidence.attach(finding)
        }
    }
}
