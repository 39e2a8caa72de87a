//! Compatibility tests for web links to runs. Published links must open forever. `tests/links` contains links
//! of every version of the core, with the fingerprints of their runs.
//!
//! Never change these files. If the core behaves differently, it gets a new version number, and links of
//! older versions open with a notice. After that, or after adding a kind of action, add new links: `cargo
//! test -p raftarium-tests --test compatibility links -- --ignored`.

use raft_sim::faults::FaultRun;
use raft_sim::given::{FIGURE_7, FIGURE_8_C, Occurs, Table, occurs, prove_loss};
use raft_sim::link::Link;
use raft_sim::raft::{Change, Step, Transition};
use raft_sim::{
    Action, Cluster, DifferenceCause, EventId, EventKind, Index, Instant, Micros, NodeId, Observed,
    Recording, Run, Settings, SnapshotSettings, generate, mutants,
};
use raftarium_tests::{A, B, C, D, E};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

fn directory() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("links")
}

/// Returns the contents of a directory's files by name. Each file is a list of `key: value` lines.
fn files(directory: &Path) -> BTreeMap<String, BTreeMap<String, String>> {
    let mut found = BTreeMap::new();
    for entry in std::fs::read_dir(directory).expect("a directory of links") {
        let path = entry.expect("an entry").path();
        if path.extension().is_none_or(|extension| extension != "txt") {
            continue;
        }
        let text = std::fs::read_to_string(&path).expect("readable");
        let lines = text.lines().filter_map(|line| line.split_once(": "));
        let lines = lines.map(|(key, value)| (key.to_owned(), value.to_owned()));
        let name = path
            .file_stem()
            .unwrap_or_default()
            .to_string_lossy()
            .into_owned();
        found.insert(name, lines.collect());
    }
    found
}

/// Returns the stored links by name, each with the lines of its file.
fn stored() -> BTreeMap<String, (Link, BTreeMap<String, String>)> {
    let read = |(name, lines): (String, BTreeMap<String, String>)| {
        let link = Link::from_address(&lines["link"]).unwrap_or_else(|error| panic!("{name}: {error}"));
        (name, (link, lines))
    };
    files(&directory()).into_iter().map(read).collect()
}

/// Returns the run's fingerprint just after the event that the link points to.
fn fingerprint_at_event(link: &Link) -> String {
    let mut run = Run::open(&link.recording).expect("a valid recording");
    assert!(run.seek_event(link.event.expect("each link names an event")));
    run.cluster().fingerprint().to_string()
}

/// Checks that a recording of another core version can be replayed. The replay may differ from the recorded
/// run, but must not report that the recording was edited. A recording of the replay must itself replay
/// exactly.
fn assert_plays_as_of_another_core(name: &str, recording: &Recording) {
    let played = recording.play().unwrap_or_else(|error| panic!("{name}: {error}"));
    let cause = played.difference.map(|difference| difference.cause);
    assert_ne!(cause, Some(DifferenceCause::Edited), "{name}");
    let replayed = played.recording.replay();
    let replayed = replayed.unwrap_or_else(|error| panic!("{name}: {error}"));
    assert_eq!(replayed.fingerprint(), played.cluster.fingerprint(), "{name}");
    let mut run = Run::open(recording).expect("a valid recording");
    run.advance_to(recording.end.at);
    assert_ne!(run.agrees(), Some(false), "{name}");
}

/// Links whose runs differ in this version, because it fixes a bug that occurs in them.
const LINKS_CHANGED_BY_FIXES: [&str; 2] = ["core-1-large", "core-2-large"];

#[test]
fn replayed_web_links_have_their_stored_fingerprints() {
    let links = stored();
    assert!(links.len() >= 8);
    let mut corrected = Vec::new();
    for (name, (link, lines)) in links {
        let Link { recording, event } = &link;
        assert_eq!(
            Link::from_fragment(&link.to_fragment().unwrap()).unwrap(),
            link,
            "{name}"
        );
        if recording.is_of_another_core() {
            assert_plays_as_of_another_core(&name, recording);
            if recording.play().expect("it has just played").difference.is_some() {
                corrected.push(name);
                continue;
            }
        }
        let cluster = recording
            .replay()
            .unwrap_or_else(|error| panic!("{name}: {error}"));
        assert_eq!(
            cluster.fingerprint().to_string(),
            lines["end"],
            "{name}, at its end"
        );
        assert_eq!(
            fingerprint_at_event(&link),
            lines["there"],
            "{name}, after {event:?}"
        );
    }
    assert_eq!(corrected, LINKS_CHANGED_BY_FIXES);
}

/// Shows that the corrected bug is the only reason why the run differs.
#[test]
fn corrected_link_has_its_stored_fingerprint_if_the_fix_is_switched_off() {
    let (link, lines) = &stored()["core-2-large"];
    let off = |settings: &mut Settings| settings.rules.new_timeouts_apply_at_once = false;
    let mut replay = raft_sim::Replay::of(&link.recording, off).expect("valid settings");
    assert!(replay.finish(Recording::EVENTS_MAX));
    assert_eq!(replay.cluster().fingerprint().to_string(), lines["end"]);
}

/// All kinds of actions in the published schema.
fn kinds() -> BTreeSet<String> {
    let schema = include_str!("../../crates/raft-sim/schemas/recording.schema.json");
    let schema: serde_json::Value = serde_json::from_str(schema).unwrap();
    let kinds = schema["$defs"]["action"]["properties"]["do"]["enum"]
        .as_array()
        .unwrap();
    kinds
        .iter()
        .map(|kind| kind.as_str().unwrap().to_owned())
        .collect()
}

fn kinds_in(recording: &Recording) -> BTreeSet<String> {
    let kind = |action: &Action| {
        serde_json::to_value(action).unwrap()["do"]
            .as_str()
            .unwrap()
            .to_owned()
    };
    recording
        .actions
        .iter()
        .map(|stamped| kind(&stamped.action))
        .collect()
}

/// Returns the special cases that the link covers. Each case in `SPECIAL_CASES` must be covered by a stored link
/// of this version.
fn special_cases(link: &Link) -> Vec<&'static str> {
    let length = link.to_fragment().map_or(0, |fragment| fragment.len());
    let recording = &link.recording;
    let cluster = recording.replay().expect("a run of this core");
    let happened = |is: fn(&EventKind) -> bool| cluster.journal().iter().any(|record| is(&record.what));
    let mut found = Vec::new();
    let mut mark = |name, is: bool| found.extend(is.then_some(name));
    mark("a short link", length < 256);
    mark("nearly as long as links may be", length > Link::BYTES_MAX * 3 / 4);
    mark("a rule is off", mutants::off_in(&recording.settings).count() > 0);
    mark("an invariant is violated", cluster.violations().count() > 0);
    mark(
        "a snapshot is installed",
        happened(|what| matches!(what, EventKind::Installed { .. })),
    );
    mark(
        "a read is answered",
        happened(|what| matches!(what, EventKind::ReadAnswered { .. })),
    );
    mark(
        "a command is answered",
        happened(|what| matches!(what, EventKind::Answered { .. })),
    );
    let views: Vec<_> = cluster.node_ids().filter_map(|node| cluster.node(node)).collect();
    let changed = views
        .iter()
        .any(|view| view.status.configuration_index > Index(0));
    mark("the members have changed", changed);
    mark("a fault run", kinds_in(recording).contains("await_life"));
    found
}

const SPECIAL_CASES: [&str; 9] = [
    "a short link",
    "nearly as long as links may be",
    "a rule is off",
    "an invariant is violated",
    "a snapshot is installed",
    "a read is answered",
    "a command is answered",
    "the members have changed",
    "a fault run",
];

#[test]
fn stored_web_links_cover_all_actions_and_special_cases() {
    let links = stored();
    let ours = || {
        links
            .values()
            .map(|(link, _)| link)
            .filter(|link| !link.recording.is_of_another_core())
    };
    assert!(
        ours().next().is_some(),
        "there is no link of core {}: the first lines of this file explain how to add some",
        Recording::CORE
    );
    let kinds_stored: BTreeSet<_> = ours().flat_map(|link| kinds_in(&link.recording)).collect();
    let missing: Vec<_> = kinds().difference(&kinds_stored).cloned().collect();
    assert!(
        missing.is_empty(),
        "no link has {missing:?}: the first lines of this file explain how to add one"
    );
    let stored_cases: BTreeSet<_> = ours().flat_map(special_cases).collect();
    let missing: Vec<_> = SPECIAL_CASES
        .iter()
        .filter(|special| !stored_cases.contains(*special))
        .collect();
    assert!(missing.is_empty(), "no link has {missing:?}");
}

/// The links are in `tests/links/foreign`. In each file, the line `says` contains the beginning of the
/// expected error. A link without this line can be opened.
#[test]
fn unreadable_web_link_is_refused_with_a_one_sentence_error() {
    let foreign = files(&directory().join("foreign"));
    for name in [
        "damaged",
        "event-of-letters",
        "newer-format",
        "newer-part",
        "other-core",
        "other-letters",
        "truncated",
        "truncated-by-a-letter",
    ] {
        assert!(foreign.contains_key(name), "{name}");
    }
    for (name, lines) in foreign {
        let read = Link::from_address(&lines["link"]);
        let Some(expected_prefix) = lines.get("says") else {
            // This link belongs to another core version. It opens, but its run may differ.
            let link = read.unwrap_or_else(|error| panic!("{name}: {error}"));
            assert!(link.recording.is_of_another_core(), "{name}");
            assert_plays_as_of_another_core(&name, &link.recording);
            continue;
        };
        let error = read.expect_err(&name).to_string();
        assert!(error.starts_with(expected_prefix), "{name}: {error}");
        assert!(
            !error.contains(". ") && !error.contains('\n') && !error.ends_with('.'),
            "{name}: {error}"
        );
    }
    let long = format!("run={}", "A".repeat(Link::BYTES_MAX));
    let error = Link::from_address(&long).expect_err("too long").to_string();
    assert!(error.contains("8192") && error.contains("as a file"), "{error}");
}

// ---- creating links ---------------------------------------------------------------------------------------

/// A new link: name, description, recording, and the event that the link points to.
type NewLink = (&'static str, &'static str, Recording, Option<EventId>);

fn played(
    settings: Settings,
    seed: u64,
    play: impl FnOnce(&mut dyn FnMut(u64, Vec<Action>) -> Cluster),
) -> Recording {
    let mut run = Run::new(settings, seed).expect("valid settings");
    let mut then = |millis: u64, actions: Vec<Action>| {
        for action in actions {
            run.act(action).expect("the cluster accepts the action");
        }
        run.advance_to(Instant(run.position().at.0 + millis * 1_000));
        run.cluster().clone()
    };
    play(&mut then);
    run.recording()
}

fn submit_all(node: NodeId, commands: &[&str]) -> Vec<Action> {
    let submit = |command: &&str| Action::Submit {
        node,
        command: (*command).to_owned(),
    };
    commands.iter().map(submit).collect()
}

fn small_recording() -> Recording {
    played(Settings::plain(), 0x2a, |then| {
        let leader = then(1_000, vec![]).leader().expect("a leader");
        then(1_500, vec![Action::Stop { node: leader }]);
    })
}

fn wiped_disk_recording() -> Recording {
    played(Settings::plain(), 0x2a, |then| {
        let leader = then(1_000, vec![]).leader().expect("a leader");
        then(200, submit_all(leader, &["set x 5"]));
        then(1_500, vec![Action::WipeDisk { node: leader }]);
    })
}

fn traffic() -> Recording {
    played(Settings::default().for_traffic(), 0x2a, |then| {
        let pause = raft_sim::traffic::PAUSE;
        let leader = then(1_500, vec![Action::StartWriting { pause }])
            .leader()
            .expect("a leader");
        then(1_500, vec![Action::Stop { node: leader }]);
        then(
            3_000,
            vec![Action::Partition {
                groups: vec![vec![A, B], vec![C, D]],
            }],
        );
        then(1_500, vec![Action::MendAll]);
        then(500, vec![Action::StopWriting]);
    })
}

fn steady_traffic() -> Recording {
    played(Settings::default().for_traffic(), 0x2a, |then| {
        let pause = raft_sim::traffic::PAUSE;
        let leader = then(1_500, vec![Action::KeepWriting { pause }]).leader();
        let node = leader.expect("a leader");
        then(
            3_000,
            vec![Action::Partition {
                groups: vec![vec![node]],
            }],
        );
        let node = then(1_500, vec![Action::MendAll]).leader().expect("a leader");
        then(1_500, vec![Action::Stop { node }]);
    })
}

fn two_clients() -> Recording {
    played(Settings::default().for_traffic(), 0x2a, |then| {
        let pause = raft_sim::traffic::PAUSE;
        let leader = then(1_500, vec![Action::KeepWriting { pause }]).leader();
        let groups = vec![Vec::from_iter(leader)];
        then(1_500, vec![Action::Partition { groups }, Action::SplitClients]);
        then(1_500, vec![Action::MendAll]);
    })
}

fn submitted_once() -> Recording {
    played(Settings::default().for_traffic(), 0x2a, |then| {
        let node = then(1_500, vec![]).leader().expect("a leader");
        let groups = vec![vec![node]];
        let command = "set x 3".to_owned();
        then(0, vec![Action::Partition { groups }]);
        then(1_500, vec![Action::SubmitOnce { node, command }]);
        then(1_500, vec![Action::MendAll]);
    })
}

fn pinned() -> Recording {
    played(Settings::default().for_traffic(), 0x2a, |then| {
        let node = then(1_500, vec![]).leader().expect("a leader");
        let submit_to = |command: &str| Action::SubmitTo {
            node,
            command: command.to_owned(),
        };
        let groups = vec![vec![node]];
        then(300, submit_all(node, &["set k 0"]));
        then(1_500, vec![Action::Partition { groups }, submit_to("set k 1")]);
        then(1_000, vec![Action::MendAll]);
        then(100, vec![Action::Stop { node }, submit_to("set k 2")]);
        then(1_000, vec![Action::Restart { node }]);
    })
}

fn enqueued() -> Recording {
    played(Settings::default().for_traffic(), 0x2a, |then| {
        let node = then(1_500, vec![]).leader().expect("a leader");
        let commands = ["set y 1", "add y 5", "get y"].map(str::to_owned);
        then(30, commands.map(|command| Action::Enqueue { command }).into());
        then(2_500, vec![Action::Stop { node }]);
    })
}

fn finished_writes() -> Recording {
    played(Settings::default().for_traffic(), 0x2a, |then| {
        let pause = raft_sim::traffic::PAUSE;
        let cluster = then(1_500, vec![Action::MeasureWrites { pause }]);
        let node = cluster.leader().expect("a leader");
        then(200, vec![Action::Stop { node }]);
        let command = "set n 1000".to_owned();
        then(1_500, vec![Action::FinishWriting, Action::Enqueue { command }]);
    })
}

fn measured_writes() -> Recording {
    played(Settings::default().for_traffic(), 0x2a, |then| {
        let pause = raft_sim::traffic::PAUSE;
        let node = then(1_500, vec![Action::MeasureWrites { pause }])
            .leader()
            .expect("a leader");
        then(1_500, vec![Action::Stop { node }]);
    })
}

fn rewritten_rule() -> Recording {
    played(Settings::plain(), 0x2a, |then| {
        let (rule, text) = (raft_sim::edits::RuleName::Commit, "copies == nodes".to_owned());
        let node = then(1_000, vec![Action::EditRule { rule, text }])
            .leader()
            .expect("a leader");
        let command = "set x 5".to_owned();
        then(500, vec![Action::Submit { node, command }]);
    })
}

fn members() -> Recording {
    let settings = Settings {
        nodes: 3,
        ..Settings::plain()
    };
    played(settings, 11, |then| {
        let leader = then(1_000, vec![]).leader().expect("a leader");
        let other = [A, B, C]
            .into_iter()
            .find(|node| *node != leader)
            .expect("another one");
        let steps = vec![Step::AddVoter(D), Step::AddLearner(E), Step::Remove(other)];
        let change = Change::Steps {
            steps,
            transition: Transition::Joint { auto_leave: false },
        };
        then(300, vec![Action::AddNode, Action::AddNode]);
        then(600, vec![Action::ChangeMembers { node: leader, change }]);
        then(
            400,
            vec![Action::ChangeMembers {
                node: leader,
                change: Change::LeaveJoint,
            }],
        );
        then(800, vec![Action::Transfer { node: leader, to: D }]);
    })
}

fn snapshots() -> Recording {
    let settings = Settings {
        snapshots: SnapshotSettings {
            every: Some(3),
            keep: 0,
            chunk_bytes: 64,
        },
        ..Settings::plain()
    };
    played(settings, 5, |then| {
        let leader = then(1_000, vec![]).leader().expect("a leader");
        let behind = [A, B]
            .into_iter()
            .find(|node| *node != leader)
            .expect("another one");
        then(50, vec![Action::Stop { node: behind }]);
        then(
            800,
            submit_all(
                leader,
                &["set a 1", "set b 2", "set c 3", "add a 4", "add b 5", "add c 6"],
            ),
        );
        then(1_200, vec![Action::Restart { node: behind }]);
    })
}

fn reads() -> Recording {
    let mut settings = Settings {
        forward_proposals: true,
        ..Settings::default()
    };
    settings.reads.lease = true;
    played(settings, 3, |then| {
        let leader = then(1_000, vec![]).leader().expect("a leader");
        let other = [A, B]
            .into_iter()
            .find(|node| *node != leader)
            .expect("another one");
        then(400, submit_all(other, &["set x 5", "get x"]));
        then(400, submit_all(leader, &["get x"]));
    })
}

fn settings() -> Recording {
    played(Settings::default(), 5, |then| {
        let leader = then(1_000, vec![]).leader().expect("a leader");
        let other = if leader == A { B } else { A };
        let (setting, value) = (raft_sim::NodeSetting::ForwardProposals, 1);
        then(
            100,
            [leader, other]
                .map(|node| Action::Configure { node, setting, value })
                .to_vec(),
        );
        then(400, submit_all(other, &["set x 5"]));
        let change = Change::one(Step::Remove(other));
        then(400, vec![Action::ChangeMembersChecked { node: leader, change }]);
    })
}

/// Returns the longest run with random faults that fits into a link.
fn large_recording() -> Recording {
    let fits = |recording: &Recording| {
        Link {
            recording: recording.clone(),
            event: Some(EventId(99_999)),
        }
        .to_fragment()
        .is_ok()
    };
    let mut found = small_recording();
    for millis in (1_000..60_000).step_by(250) {
        let recording = FaultRun::run(4, Micros::from_millis(millis)).recording();
        if !fits(&recording) {
            break;
        }
        found = recording;
    }
    found
}

fn new_links() -> Vec<NewLink> {
    let counterexample = include_str!("../counterexamples/commit_only_own_term.json");
    let counterexample = Recording::from_json(counterexample).expect("a kept run");
    // Replay the run, because an older version of the core may have recorded it.
    let counterexample = counterexample.play().expect("a run");
    let broken = counterexample.cluster.violations().next().map(|(event, _)| event);
    let counterexample = counterexample.recording;
    vec![
        (
            "small",
            "five nodes elect a leader, it is stopped, and another one is elected",
            small_recording(),
            None,
        ),
        (
            "steady-traffic",
            "a client that keeps its timeout writes through two outages",
            steady_traffic(),
            None,
        ),
        (
            "two-clients",
            "a client writes on each side of a split, which then heals",
            two_clients(),
            None,
        ),
        (
            "submitted-once",
            "a second client's only write is replaced when a split heals",
            submitted_once(),
            None,
        ),
        (
            "pinned",
            "one write for a chosen node is replaced, and another gets no answer",
            pinned(),
            None,
        ),
        (
            "finished-writes",
            "a typed write waits for the last routine write",
            finished_writes(),
            None,
        ),
        (
            "enqueued",
            "three commands wait for each other through a failover",
            enqueued(),
            None,
        ),
        (
            "measured-writes",
            "a client's wait through a failover is an outage",
            measured_writes(),
            None,
        ),
        (
            "rewritten-rule",
            "a leader that waits for every copy commits a write",
            rewritten_rule(),
            None,
        ),
        (
            "members",
            "two machines come up, the members change by way of a joint configuration, and one of the new leads",
            members(),
            None,
        ),
        (
            "snapshots",
            "a node that was stopped is sent a snapshot",
            snapshots(),
            None,
        ),
        (
            "reads",
            "reads by lease, and commands that a follower passes on",
            reads(),
            None,
        ),
        (
            "settings",
            "two nodes get a new setting, and one of them is removed",
            settings(),
            None,
        ),
        (
            "figure-8",
            "a rule is off, and what is committed is lost, as in figure 8",
            counterexample,
            broken,
        ),
        (
            "storm",
            "two seconds with random faults",
            FaultRun::run(0, Micros::from_millis(2_000)).recording(),
            None,
        ),
        (
            "wiped",
            "the leader returns with an empty disk",
            wiped_disk_recording(),
            None,
        ),
        (
            "traffic",
            "a known client keeps writing while the leader fails and the network splits",
            traffic(),
            None,
        ),
        (
            "given",
            "a run starts from given logs, and loses an entry that a majority has",
            given_logs(),
            None,
        ),
        (
            "towards",
            "a run leads from empty logs to figure 8 (c)",
            towards_logs(),
            None,
        ),
        (
            "figure-2",
            "Figure 2 only repairs the logs of figure 7, changes its members, and answers a read",
            figure_2_only(),
            None,
        ),
        (
            "large",
            "the longest fault run that fits into a link",
            large_recording(),
            None,
        ),
    ]
}

fn figure_2_only() -> Recording {
    let table = Table::parse(FIGURE_7).unwrap();
    played(table.adapt(Settings::plain().for_figure_2()), 0x2a, |then| {
        let election = vec![
            table.action(),
            Action::Figure2Only,
            Action::Restart { node: A },
            Action::TimeOut { node: A },
        ];
        then(1_000, election);
        let change = Change::one(Step::Remove(B));
        then(300, vec![Action::ChangeMembersChecked { node: A, change }]);
        then(300, submit_all(A, &["set x 5"]));
        then(300, submit_all(C, &["get x"]));
    })
}

fn towards_logs() -> Recording {
    match occurs(&Table::parse(FIGURE_8_C).unwrap()) {
        Occurs::Yes(witness) => witness.run.recording(),
        other => panic!("{other:?}"),
    }
}

fn given_logs() -> Recording {
    let table = Table::from_address("S1:3,stopped,term3/(b):1,4/1,2,5").unwrap();
    prove_loss(&table, B, Index(1)).unwrap().recording()
}

/// Links and lessons name events by their numbers. The fingerprint misses a record that only tells something, such as an
/// outage. [`store`] has chosen the middle of the journal, so each link knows its length.
#[test]
fn journals_of_stored_links_keep_their_lengths() {
    for (name, ..) in new_links().into_iter().filter(|(.., event)| event.is_none()) {
        let (link, _) = &stored()[&format!("core-{}-{name}", Recording::CORE)];
        let length = link.recording.replay().expect("it replays").journal().end().0;
        assert_eq!(link.event, Some(EventId(length / 2)), "{name}");
    }
}

/// Stores a link of this version, unless the file exists.
fn store(name: &str, what: &str, recording: Recording, event: Option<EventId>) {
    let file = directory().join(format!("core-{}-{name}.txt", Recording::CORE));
    if file.exists() {
        return;
    }
    let end = recording.replay().expect("a run of this core");
    let event = event.unwrap_or(EventId(end.journal().end().0 / 2));
    let link = Link {
        recording,
        event: Some(event),
    };
    let fragment = link.to_fragment().expect("short enough");
    let (at_event, end) = (fingerprint_at_event(&link), end.fingerprint());
    let text = format!("what: {what}\nlink: {fragment}\nthere: {at_event}\nend: {end}\n");
    std::fs::write(file, text).expect("writable");
}

#[test]
#[ignore = "writes files"]
fn generate_missing_links_to_runs_for_current_core_version() {
    for (name, what, recording, event) in new_links() {
        store(name, what, recording, event);
    }
    // Add random runs until the links contain every kind of action. Each time, add the run with the most
    // missing kinds, so that few runs are enough.
    let ours = stored().into_values().map(|(link, _)| link.recording);
    let done = ours.filter(|recording| !recording.is_of_another_core());
    let done: BTreeSet<_> = done.flat_map(|recording| kinds_in(&recording)).collect();
    let mut missing: BTreeSet<_> = kinds().difference(&done).cloned().collect();
    let drawn: Vec<_> = (0..400)
        .map(|number| (number, generate::varied_recording(number)))
        .collect();
    while !missing.is_empty() {
        let count = |recording: &Recording| kinds_in(recording).intersection(&missing).count();
        let best = drawn
            .iter()
            .max_by_key(|(number, recording)| (count(recording), 400 - number));
        let (number, recording) = best.expect("some");
        assert!(count(recording) > 0, "no random run has {missing:?}");
        store(
            &format!("varied-{number}"),
            "what can be done, drawn by chance",
            recording.clone(),
            None,
        );
        missing = missing.difference(&kinds_in(recording)).cloned().collect();
    }
}
