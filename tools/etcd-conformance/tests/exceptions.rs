//! Tests some of the intended differences from etcd, with scripts that contain etcd's output.

use etcd_conformance::Exception;

/// Replays a script. Returns the number of cases that passed, and the exceptions in order.
fn replayed(script: &str) -> (usize, Vec<Exception>) {
    let report = etcd_conformance::replay("script.txt".into(), script);
    assert!(report.is_ok(), "{:#?}", report.failed);
    let excepted = report.excepted.iter().flat_map(|case| case.reasons.clone());
    (report.passed, excepted.collect())
}

#[test]
fn delayed_vote_requests_and_dropped_replies_are_intended_differences() {
    let script = r#"
log-level none
add-nodes 3 voters=(1,2,3) index=5 async-storage-writes=true
campaign 1
stabilize
propose 1 x
process-ready 1
deliver-msgs 2
process-ready 2
----
ok

log-level debug
campaign 2
----
INFO 2 became candidate at term 2

process-ready 2
----
Ready MustSync=true:
Lead:0 State:StateCandidate
HardState Term:2 Vote:2 Commit:6
Messages:
2->1 MsgVote Term:2 Log:1/7
2->3 MsgVote Term:2 Log:1/7
2->AppendThread MsgStorageAppend Term:2 Log:0/0 Commit:6 Vote:2 Responses:[
  2->2 MsgVoteResp Term:2 Log:0/0
]

process-append-thread 2
----
Processing:
2->AppendThread MsgStorageAppend Term:0 Log:0/0 Entries:[1/7 EntryNormal "x"]
Responses:
2->1 MsgAppResp Term:1 Log:0/7
AppendThread->2 MsgStorageAppendResp Term:1 Log:1/7

process-append-thread 2
----
Processing:
2->AppendThread MsgStorageAppend Term:2 Log:0/0 Commit:6 Vote:2
Responses:
2->2 MsgVoteResp Term:2 Log:0/0
"#;
    let (waits, dropped) = (Exception::VoteRequestWaits, Exception::OutdatedAnswerDropped);
    assert_eq!(replayed(script), (1, vec![waits, dropped, waits]));
}

#[test]
fn reply_to_forwarded_proposal_is_an_intended_difference_from_etcd() {
    let script = r#"
log-level none
add-nodes 2 voters=(1,2) index=5
campaign 1
stabilize
----
ok

log-level debug
propose 2 x
----
ok

process-ready 2
----
Ready MustSync=false:
Messages:
2->1 MsgProp Term:0 Log:0/0 Entries:[0/0 EntryNormal "x"]

deliver-msgs 1
----
2->1 MsgProp Term:0 Log:0/0 Entries:[0/0 EntryNormal "x"]

process-ready 1
----
Ready MustSync=true:
Entries:
1/7 EntryNormal "x"
Messages:
1->2 MsgApp Term:1 Log:1/6 Commit:6 Entries:[1/7 EntryNormal "x"]
"#;
    assert_eq!(replayed(script), (2, vec![Exception::ForwardedIsAnswered]));
}

#[test]
fn change_that_only_our_core_refuses_is_an_intended_difference() {
    // The second change is proposed while the first one is pending. etcd accepts it, because this script
    // disables etcd's check, but our core refuses it.
    let script = r#"
log-level none
add-nodes 2 voters=(1,2) index=5 disable-conf-change-validation=true
campaign 1
stabilize
----
ok

log-level debug
----
ok

propose-conf-change 1 v1=true
l3
----
ok

propose-conf-change 1 v1=true
l4
----
ok

process-ready 1
----
Ready MustSync=true:
Entries:
1/7 EntryConfChange l3
1/8 EntryConfChange l4
Messages:
1->2 MsgApp Term:1 Log:1/6 Commit:6 Entries:[1/7 EntryConfChange l3]
1->2 MsgApp Term:1 Log:1/7 Commit:6 Entries:[1/8 EntryConfChange l4]
"#;
    let (_, excepted) = replayed(script);
    assert!(excepted.contains(&Exception::RefusedChange), "{excepted:?}");
}

/// Node 3 misses the election, and learns the term from a heartbeat.
const HEARTBEAT_OF_NEW_TERM: &str = r"
log-level none
add-nodes 3 voters=(1,2,3) index=5 async-storage-writes=true
campaign 1
stabilize 1 2
deliver-msgs drop=3
tick-heartbeat 1
process-ready 1
deliver-msgs 3
----
ok

log-level debug
process-ready 3
----
Ready MustSync=true:
Lead:1 State:StateFollower
HardState Term:1 Commit:5
Messages:
3->1 MsgHeartbeatResp Term:1 Log:0/0
3->AppendThread MsgStorageAppend Term:1 Log:0/0 Commit:5

deliver-msgs 1
----
3->1 MsgHeartbeatResp Term:1 Log:0/0

process-append-thread 3
----
Processing:
3->AppendThread MsgStorageAppend Term:1 Log:0/0 Commit:5
Responses:
";

#[test]
fn delayed_reply_to_heartbeat_of_new_term_is_an_intended_difference() {
    assert_eq!(
        replayed(HEARTBEAT_OF_NEW_TERM),
        (1, vec![Exception::VoteRequestWaits])
    );
}

#[test]
fn delayed_reply_to_heartbeat_is_still_compared() {
    let wrong = HEARTBEAT_OF_NEW_TERM.replace("MsgHeartbeatResp Term:1", "MsgHeartbeatResp Term:2");
    assert!(!etcd_conformance::replay("script.txt".into(), &wrong).is_ok());
}

#[test]
fn delivery_of_only_a_notice_from_etcds_append_thread_is_no_difference() {
    let script = |delivered: &str| {
        format!(
            "log-level none
add-nodes 1 voters=(1) index=5 async-storage-writes=true
campaign 1
stabilize
propose 1 x
process-ready 1
process-append-thread 1
----
ok

log-level debug
deliver-msgs 1
----
{delivered}
"
        )
    };
    let notice = "AppendThread->1 MsgStorageAppendResp Term:1 Log:1/7";
    assert_eq!(replayed(&script(notice)).1, []);
    let with_message = script(&format!("{notice}\n2->1 MsgAppResp Term:1 Log:0/7"));
    assert!(!etcd_conformance::replay("script.txt".into(), &with_message).is_ok());
}
