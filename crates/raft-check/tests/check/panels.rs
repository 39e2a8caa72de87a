//! The panels of a trace show what its node did, and frame the message that it mishandled.

use crate::virtual_time::{Core, State};
use crate::{report, without};
use raft_check::{Finding, Verdict, exams};
use raft_tape::trace::{Panel, Row};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Mutex;
use std::sync::atomic::Ordering::Relaxed;

pub(crate) fn watched(core: Core) -> Core {
    Core {
        history: Some(Mutex::default()),
        ..core
    }
}

/// Returns what a row claims that held neither before nor after its node's step.
fn false_claim(row: &Row, votes: &[usize], states: &[State; 2]) -> Option<String> {
    let holds = |claim: &dyn Fn(&State) -> bool| states.iter().any(claim);
    let wrong_cell = row.cells.iter().find(|cell| {
        let (index, term) = (u64::from(cell.index), cell.term.map(u64::from));
        let has_it = |state: &State| index <= state.snapshot || state.terms.get(&index) == term.as_ref();
        term.is_some() && !holds(&|state| has_it(state) != cell.is_lost)
    });
    let vote = votes.last().map(|node| u32::try_from(*node).unwrap() + 1);
    let claims = [
        (
            "term",
            holds(&|state| u64::from(row.term) <= state.term) || row.term == 0,
        ),
        ("leader", holds(&|state| state.leads) || !row.leads),
        ("commit", holds(&|state| u64::from(row.commit) <= state.commit)),
        ("vote", holds(&|state| state.vote == vote) || vote.is_none()),
    ];
    let wrong = claims.into_iter().find(|(_, holds)| !holds);
    (wrong.map(|(name, _)| name.to_owned())).or(wrong_cell.map(|cell| format!("{cell:?}")))
}

/// Compares the first row of each panel with the core that `watched` has made. `may_forget` allows a vote that is gone.
pub(crate) fn false_panels(core: &Core, findings: &[Finding], may_forget: bool) -> Vec<String> {
    let canonical = |line: &str| {
        serde_json::from_str::<Value>(line)
            .unwrap_or_default()
            .to_string()
    };
    let history = core.history.as_ref().unwrap().lock().unwrap();
    let mut states = BTreeMap::<_, Vec<_>>::new();
    for (line, around) in history.iter() {
        states.entry(canonical(line)).or_default().push(around);
    }
    let mut wrong = Vec::new();
    for finding in findings {
        let Some(trace) = &finding.trace else { continue };
        let is_known = |panel: &Panel| states.contains_key(&canonical(&trace.steps[panel.step].json));
        if !trace.steps.is_empty() && !trace.panels.iter().any(is_known) {
            wrong.push(format!("{}: no panel can be compared with the core", trace.exam));
        }
        for panel in &trace.panels {
            let step = &trace.steps[panel.step];
            let own = panel.votes.iter().filter(|(voter, _)| *voter == 0 && !may_forget);
            let votes: Vec<_> = own.map(|(_, candidate)| *candidate).collect();
            // Other attempts have sent the same line.
            let attempts = states.get(&canonical(&step.json)).into_iter().flatten();
            let claims: Option<Vec<_>> = attempts
                .map(|states| false_claim(&step.rows[0], &votes, states))
                .collect();
            if let Some(claim) = claims.iter().flatten().next() {
                wrong.push(format!(
                    "{}: {}: {claim} in {:?}",
                    trace.exam, panel.says, step.rows[0]
                ));
            }
        }
    }
    wrong
}

#[test]
fn picture_of_every_exam_agrees_with_a_node_that_crashes_in_it() {
    let calm = Core::default();
    report(&calm, &["first-election"]);
    // That exam starts one node, and those before it have taught the checker the fields.
    let starts = calm.starts.load(Relaxed) - 1;
    let names: Vec<_> = (exams().into_iter().map(|exam| exam.name))
        .filter(|name| !name.starts_with("cluster-"))
        .collect();
    let names: Vec<_> = names.iter().map(String::as_str).collect();
    let (mut drawn, mut wrong) = (BTreeSet::new(), Vec::new());
    // An exam that only points to another one has no trace, so the last round has just those without.
    for (lines, has_all) in [(2, true), (3, true), (5, true), (9, true), (5, false), (3, false)] {
        let names = Vec::from_iter(
            names
                .iter()
                .copied()
                .filter(|name| has_all || !drawn.contains(*name)),
        );
        let core = watched(Core {
            crash: Some((starts, lines)),
            ..Core::default()
        });
        let findings = report(&core, &names).exams;
        wrong.extend(false_panels(&core, &findings, false));
        drawn.extend(
            findings
                .into_iter()
                .filter_map(|finding| Some(finding.trace?.exam)),
        );
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    let missing = Vec::from_iter(names.into_iter().filter(|name| !drawn.contains(*name)));
    // Three send the node nothing. The others need the lab, or a leader that commits beyond its heartbeat.
    assert_eq!(
        missing.join(" "),
        "first-election new-term late-init get-state slow-service start-result short-heartbeat snapshot-while-applying \
         start-after-snapshot"
    );
}

fn finding(switch: &str, exam: &str) -> Finding {
    report(&without(switch), &[exam]).exams.remove(0)
}

#[test]
fn mishandled_message_is_the_cause_and_not_where_the_bug_shows() {
    for (switch, exam, says) in [
        (
            "votes_are_of_own_term",
            "late-vote",
            "B grants you a vote in term 1. That message arrives late.",
        ),
        (
            "one_vote_per_term",
            "own-vote",
            "C asks you for a vote in term 1. You grant it.",
        ),
        (
            "stale_append_replies_ignored",
            "late-confirmation",
            "B accepts entry 4, which you sent in term 1. That message arrives late.",
        ),
        (
            "snapshot_drops_conflicting_tail",
            "conflicting-snapshot",
            "C sends you a snapshot up to entry 1, as the leader of term 4. You accept that.",
        ),
        ("vote_is_persisted", "vote-survives", "You restart after a crash."),
        (
            "truncates_only_on_conflict",
            "late-append",
            "B sends you entry 1, as the leader of term 2. That message arrives late. You accept that.",
        ),
    ] {
        let panels = finding(switch, exam).trace.unwrap().panels;
        let framed: Vec<_> = panels.iter().map(|panel| panel.is_mishandled).collect();
        assert_eq!(
            (&panels[1].says[..], &framed[..]),
            (says, &[false, true, false][..])
        );
    }
}

#[test]
fn crash_at_the_point_of_an_exam_keeps_its_hint() {
    let calm = Core::default();
    report(&calm, &["first-election"]);
    let hint = |lines| {
        let crash = Some((calm.starts.load(Relaxed) - 1, lines));
        report(
            &Core {
                crash,
                ..Core::default()
            },
            &["log-survives"],
        )
        .exams
        .remove(0)
        .hint
    };
    assert_eq!(hint(2), None);
    assert_eq!(hint(4).unwrap(), "Persist the log before you reply to an append.");
}

#[test]
fn votes_are_drawn_only_where_they_matter() {
    let votes = |switch, exam| finding(switch, exam).trace.unwrap().panels.pop().unwrap().votes;
    assert_eq!(
        votes("one_vote_per_term", "one-vote"),
        [(0, 1), (0, 2), (1, 1), (2, 2)]
    );
    assert_eq!(votes("commit_only_own_term", "old-term-commit"), []);
}

#[test]
fn figure_8_has_the_node_that_could_replace_the_entry() {
    let finding = finding("commit_only_own_term", "old-term-commit");
    let rows = &finding.trace.as_ref().unwrap().steps.last().unwrap().rows;
    assert!(rows[4].cells[0].term > rows[0].cells[0].term && rows[4].term < rows[0].term);
}

#[test]
fn snapshot_that_a_candidate_overlooks_is_not_drawn_as_lost() {
    let overlooks = Core {
        translator: |body, is_outgoing| {
            if is_outgoing && body["last_log_index"] == 3 && body["last_log_term"] == 2 {
                (body["last_log_index"], body["last_log_term"]) = (0.into(), 0.into());
            }
            true
        },
        ..Core::default()
    };
    let finding = report(&overlooks, &["snapshot-vote"]).exams.remove(0);
    let own = &finding.trace.unwrap().steps.pop().unwrap().rows[0];
    let cells = own.cells.iter().map(|cell| (&cell.text[..], cell.is_lost));
    assert_eq!(cells.collect::<Vec<_>>(), [("snapshot", false); 3]);
}

#[test]
fn card_is_never_called_the_mistake_of_the_program() {
    let consequence = |switch, exam| finding(switch, exam).consequence.unwrap();
    assert_eq!(
        consequence("votes_are_of_own_term", "late-vote"),
        "The card \"A vote that arrives late\" shows what this rule prevents."
    );
    assert!(consequence("votes_counted_once", "repeated-vote").ends_with("shows what this rule prevents."));
    assert!(consequence("vote_cleared_in_new_term", "vote-again").contains("costs time, not data"));
}

#[test]
fn cards_have_the_titles_of_break_raft() {
    let page = include_str!("../../../../web/cards.txt");
    let cards: toml::Table = include_str!("../../exams/cards.toml").parse().unwrap();
    for (name, card) in &cards {
        let (_, text) = page.split_once(&format!("\ncard: {name}\n")).expect(name);
        let title = text.lines().find_map(|line| line.strip_prefix("title: "));
        assert_eq!(title, card["title"].as_str());
    }
    let files = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/exams")).unwrap();
    for text in files.map(|file| std::fs::read_to_string(file.unwrap().path()).unwrap()) {
        for name in text.lines().filter_map(|line| line.strip_prefix("card = ")) {
            assert!(cards.contains_key(name.trim_matches('"')), "{name}");
        }
    }
}

#[test]
#[ignore = "takes minutes"]
fn every_alarm_for_the_switch_of_a_card_leads_to_a_card_and_has_true_panels() {
    let page = include_str!("../../../../web/cards.txt");
    let is_of_core =
        |switch: &&str| raft::RuleSet::set(&mut raft::Rules::ALL.clone(), switch, false).is_some();
    let mut wrong = Vec::new();
    for switch in page
        .lines()
        .filter_map(|line| line.strip_prefix("off: "))
        .filter(is_of_core)
    {
        let core = watched(without(switch));
        let mut findings = report(&core, &[]).exams;
        findings.retain(|exam| exam.verdict == Verdict::Broken && !exam.rule.name.starts_with("cluster-"));
        let plain = findings.iter().filter(|exam| exam.rule.card.is_none());
        wrong.extend(plain.map(|exam| format!("{switch}: {} has no card", exam.rule.name)));
        wrong.extend(false_panels(&core, &findings, true));
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn read_of_a_leader_that_is_cut_off_follows_a_lost_message() {
    let panels = finding("reads_ask_a_majority", "stale-leader-read")
        .trace
        .unwrap()
        .panels;
    let labels = Vec::from_iter(panels.iter().map(|panel| &panel.label.as_ref().unwrap().1));
    assert_eq!(labels, ["sends heartbeat (lost)", "gets a read", "answers"]);
}
