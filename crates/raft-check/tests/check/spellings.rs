//! Tests that other spellings and half-written programs are understood.

use crate::virtual_time::{Core, Translator};
use crate::{assert_passed, failures, report, without};
use raft_check::{Mapping, Settings, Topic, Verdict, check};
use serde_json::{Value, json};

fn rename(body: &mut Value, is_outgoing: bool, names: &[(&str, &str)]) -> bool {
    for (ours, theirs) in names {
        let (from, to) = if is_outgoing {
            (ours, theirs)
        } else {
            (theirs, ours)
        };
        if let Some(value) = body.as_object_mut().unwrap().remove(*from) {
            body[*to] = value;
        }
    }
    true
}

fn shift(body: &mut Value, by: i64) -> bool {
    for (name, value) in body.as_object_mut().unwrap() {
        if name.ends_with("_index") || name == "leader_commit" || name == "refused" {
            *value = (value.as_i64().unwrap() + by).into();
        }
    }
    true
}

fn go_style_names(body: &mut Value, is_outgoing: bool) -> bool {
    let names = [
        ("term", "Term"),
        ("prev_log_index", "PreLogIdx"),
        ("leader_commit", "CommittedIndex"),
        ("vote_granted", "Voted"),
        ("entries", "Logs"),
    ];
    rename(body, is_outgoing, &names)
}

fn without_ids(body: &mut Value, is_outgoing: bool) -> bool {
    body.as_object_mut()
        .unwrap()
        .retain(|name, _| !is_outgoing || !["in_reply_to", "msg_id"].contains(&&**name));
    true
}

fn outcome_as_enum(body: &mut Value, is_outgoing: bool) -> bool {
    if is_outgoing && let Some(success) = body.as_object_mut().unwrap().remove("success") {
        body["err"] = if success == true { 1 } else { 2 }.into();
    } else if !body["err"].is_null() {
        body["success"] = (body["err"] == 1).into();
    }
    true
}

fn entries_as_columns(body: &mut Value, is_outgoing: bool) -> bool {
    if let (true, Some(entries)) = (is_outgoing, body["entries"].as_array()) {
        let column = |name: &str| entries.iter().map(|entry| entry[name].clone()).collect::<Value>();
        body["entries"] = json!({ "terms": column("term"), "ops": column("op") });
    } else if let Some(terms) = body["entries"]["terms"].as_array() {
        let entry = |(at, term)| json!({ "term": term, "op": body["entries"]["ops"][at] });
        body["entries"] = terms.iter().enumerate().map(entry).collect();
    }
    true
}

/// Leaves out the table, which takes as long as all other exams.
fn assert_understood(translator: Translator) {
    let exams = raft_check::exams();
    let names = exams.iter().map(|rule| rule.name.as_str());
    let names: Vec<_> = names.filter(|name| !name.starts_with("on-")).collect();
    assert_passed(
        &report(
            &Core {
                translator,
                ..Core::default()
            },
            &names,
        ),
        55,
    );
    for (rule, exam) in [
        ("truncates_only_on_conflict", "late-append"),
        ("commit_only_own_term", "old-term-commit"),
    ] {
        let report = report(
            &Core {
                translator,
                ..without(rule)
            },
            &[exam],
        );
        assert_eq!(
            report.exams[0].verdict,
            Verdict::Broken,
            "{:?}",
            failures(&report)
        );
    }
}

#[test]
fn other_names_are_understood() {
    assert_understood(go_style_names);
}

#[test]
fn term_inside_a_snapshot_is_not_taken_for_that_of_the_leader() {
    let translator: Translator = |body, is_outgoing| {
        if is_outgoing && body["type"] == "install_snapshot" {
            let mut take = |name: &str| body.as_object_mut().unwrap().remove(name);
            body["snapshot"] =
                json!({ "index": take("last_included_index"), "term": take("last_included_term") });
        } else if let Some(snapshot) = body.as_object_mut().unwrap().remove("snapshot") {
            body["last_included_index"] = snapshot["index"].clone();
            body["last_included_term"] = snapshot["term"].clone();
        }
        true
    };
    let core = Core {
        translator,
        ..Core::default()
    };
    assert_passed(&report(&core, &["conflicting-snapshot", "snapshot-log-end"]), 2);
}

#[test]
fn logs_that_count_from_0_or_2_are_understood() {
    assert_understood(|body, is_outgoing| shift(body, if is_outgoing { -1 } else { 1 }));
    assert_understood(|body, is_outgoing| shift(body, if is_outgoing { 1 } else { -1 }));
}

#[test]
fn replies_that_do_not_name_their_requests_are_understood() {
    assert_understood(without_ids);
}

#[test]
fn enum_for_success_and_entries_in_columns_are_understood() {
    assert_understood(|body, is_outgoing| {
        outcome_as_enum(body, is_outgoing) && entries_as_columns(body, is_outgoing)
    });
}

#[test]
fn unknown_names_get_a_draft_and_work_with_a_mapping() {
    let core = Core {
        translator: |body, is_outgoing| rename(body, is_outgoing, &[("term", "epoch")]),
        ..Core::default()
    };
    let report = report(&core, &[]);
    assert_eq!(report.count(Verdict::CannotTell), report.exams.len());
    let draft = report.draft_mapping.unwrap();
    assert!(draft.contains("\"epoch\":"), "{draft}");
    let mut settings = Settings::default();
    let mapping = draft.replace("\nterm = \"term\"", "\nterm = \"epoch\"");
    settings.mapping = Mapping::parse(&mapping.replace("= \"leader_commit\"", "= \"dnoe\"")).unwrap();
    let typo = check(&core, &settings, &|_, _| {}).unwrap_err().to_string();
    assert!(typo.contains("leader_commit = \"dnoe\""), "{typo}");
    settings.mapping = Mapping::parse(&mapping).unwrap();
    assert_passed(&check(&core, &settings, &|_, _| {}).unwrap(), 55);
}

#[test]
fn field_that_cannot_be_explained_turns_an_alarm_into_cannot_tell() {
    let with_checksum = |body: &mut Value, is_outgoing: bool| {
        if is_outgoing && body["type"] == "append_entries" {
            body["checksum"] = body.to_string().bytes().map(u64::from).sum::<u64>().into();
        }
        true
    };
    let core = Core {
        translator: with_checksum,
        ..without("truncates_only_on_conflict")
    };
    let finding = &report(&core, &["late-append"]).exams[0];
    assert!(
        finding.verdict == Verdict::CannotTell && finding.reason.contains("`checksum`"),
        "{finding:?}"
    );
    assert_eq!(finding.guessed_fields, ["checksum"]);
    let mut settings = Settings::default();
    (settings.only, settings.mapping) = (
        vec!["late-append".to_owned()],
        Mapping::parse("ignore = ['checksum']").unwrap(),
    );
    assert_eq!(
        check(&core, &settings, &|_, _| {}).unwrap().exams[0].verdict,
        Verdict::Broken
    );
}

#[test]
fn half_written_raft_passes_what_it_has_and_gets_no_alarm() {
    let stages: [(Translator, usize); 4] = [
        (|_, _| false, 0),
        (|body, _| body["type"] == "request_vote", 2),
        (
            |body, _| body["type"].as_str().unwrap().starts_with("request_vote"),
            6,
        ),
        (|body, _| body["type"] != "append_entries", 33),
    ];
    for (translator, passed) in stages {
        let report = report(
            &Core {
                translator,
                ..Core::default()
            },
            &["elections", "replication", "commit"],
        );
        assert_eq!(
            report.count(Verdict::Passed),
            passed,
            "{}",
            failures(&report).join("\n")
        );
        assert_eq!(
            report.count(Verdict::NotWrittenYet),
            report.exams.len() - passed,
            "{}",
            failures(&report).join("\n")
        );
        assert!(
            report
                .exams
                .iter()
                .all(|exam| exam.rule.topic == Topic::Elections || exam.verdict != Verdict::Passed)
        );
    }
}

fn verdict(translator: Translator, exam: &str) -> Verdict {
    let report = report(
        &Core {
            translator,
            ..Core::default()
        },
        &[exam],
    );
    println!("{}", failures(&report).join("\n"));
    report.exams[0].verdict
}

#[test]
fn cluster_run_does_not_pass_without_entries() {
    assert_eq!(
        verdict(|body, _| body["type"] != "append_entries", "cluster-run"),
        Verdict::NotWrittenYet
    );
}

#[test]
fn cluster_run_does_not_pass_if_the_leader_never_changes() {
    let first_election_only: Translator =
        |body, _| body["type"] != "request_vote" || body["last_log_index"] == 0;
    assert_eq!(verdict(first_election_only, "cluster-run"), Verdict::CannotTell);
    assert_eq!(verdict(first_election_only, "send-snapshot"), Verdict::CannotTell);
}

#[test]
fn vote_that_names_the_candidate_is_understood_after_a_single_election() {
    for mapping in ["fields.vote_granted = 'voted_for'", ""] {
        let mut settings = Settings::default();
        settings.only = vec!["first-vote".to_owned(), "one-vote".to_owned()];
        settings.mapping = Mapping::parse(mapping).unwrap();
        for (core, one_vote) in [
            (Core::default(), Verdict::Passed),
            (without("one_vote_per_term"), Verdict::Broken),
        ] {
            let core = Core {
                names_its_choice: true,
                translator: |body, _| body["type"] != "request_vote" || body["last_log_index"] == 0,
                ..core
            };
            let report = check(&core, &settings, &|_, _| {}).unwrap();
            let verdicts: Vec<_> = report.exams.iter().map(|exam| exam.verdict).collect();
            let failed = failures(&report);
            assert_eq!(verdicts, [Verdict::Passed, one_vote], "{failed:?}");
        }
    }
}

#[test]
fn snapshot_that_is_not_understood_is_not_called_missing() {
    let translator: Translator = |body, is_outgoing| {
        body["type"] != "install_snapshot" || rename(body, is_outgoing, &[("term", "epoch")])
    };
    assert_eq!(verdict(translator, "send-snapshot"), Verdict::CannotTell);
}

#[test]
fn digits_in_a_uuid_are_no_write() {
    let with_uuid: Translator = |body, is_outgoing| {
        for entry in body
            .get_mut("entries")
            .and_then(Value::as_array_mut)
            .into_iter()
            .flatten()
        {
            let entry = entry.as_object_mut().unwrap();
            entry.remove("uuid");
            entry.extend(
                is_outgoing.then(|| ("uuid".to_owned(), json!("a71234bc-1f2e-4d3c-9b4a-5e6f7a8b9c0d"))),
            );
        }
        true
    };
    assert_eq!(verdict(with_uuid, "majority-commits"), Verdict::Passed);
}
