//! Compatibility test: every public name of the first release still compiles.
#![expect(deprecated, reason = "some of them have new names")]

use raft_sim::{
    ActError, Action, AskReason, Carried, Causes, ClientDials, ClockDial, Cluster, Direction, DiskDials,
    Endpoint, EntryText, EntryView, Event, EventId, Fingerprint, HostRules, Index, Instant, Journal, JumpTo,
    Lack, Lacking, Law, Letter, Limits, LinkDials, LinkView, LogId, LossReason, Mark, Measure, MessageKind,
    MessageName, MessageView, Micros, Milestone, NodeId, NodeView, OPENING_SEED, Observed, Parcel,
    ParcelKind, Place, Player, ReadDials, Record, Recording, Refusal, Reign, ReplayError, Role, RuleSet,
    Rules, Run, Running, Saved, Says, Settings, SettingsError, SnapshotDials, SnapshotView, Stamp, Stamped,
    Status, Stride, SubmissionId, SubmissionState, SubmissionView, Term, Timeline, Timer, Timing, Untruth,
    Violation, What, exhaustive, export, generate, goal, kv, lenient, letter, linearizability, link, measure,
    mutants, raft, search, shrink, storm, story,
};

/// Fails to compile if a type does not exist.
macro_rules! types {
    ($($type:ty),+ $(,)?) => { $(const _: usize = size_of::<$type>();)+ };
}

types! {
    ActError, Action, AskReason, Carried<'_>, Causes, ClientDials, ClockDial, Cluster, Direction, DiskDials,
    Endpoint, EntryText, EntryView, Event, EventId, Fingerprint, HostRules, Index, Instant, Journal, JumpTo,
    Lack, Lacking, Law, Letter, Limits, LinkDials, LinkView, LogId, LossReason, Mark, Measure, MessageKind,
    MessageName, MessageView, Micros, Milestone, NodeId, NodeView, Parcel, ParcelKind, Place, Player<'_>,
    ReadDials, Record, Recording, Refusal, Reign, ReplayError, Role, Rules, Run, Running, Saved, Says<'_>,
    Settings, SettingsError, SnapshotDials, SnapshotView, Stamp, Stamped, Status, Stride, SubmissionId,
    SubmissionState, SubmissionView<'_>, Term, Timeline, Timer, Timing, Untruth, Violation, What,
    exhaustive::Broken, exhaustive::Explorer, exhaustive::Move, exhaustive::Moved, exhaustive::Report,
    exhaustive::Scope, exhaustive::Trace, goal::Goal, goal::GoalError, kv::Answer, kv::Ask, kv::Command,
    kv::CommandError, kv::Machine, kv::Reading, kv::Replica, kv::Said, lenient::Player,
    linearizability::History, linearizability::Verdict, link::Link, link::LinkError, measure::Distribution,
    measure::Figures, measure::Kind, measure::Sample, measure::Samples, measure::Trial, measure::Watch,
    mutants::Mutant, mutants::Part, raft::Node, search::Found, search::Search, search::Step, shrink::Shrink,
    shrink::Sizes, shrink::Step, storm::Lapse, storm::Mark, storm::Marks, storm::Storm, storm::StormDials,
    storm::Tally, storm::Verdict, story::Importance, story::Language, story::Telling,
}

/// Variants of renamed enums can still be imported by the enum's former name.
#[allow(unused_imports, reason = "the imports only have to compile")]
mod variants {
    use raft_sim::What::Sent;
    use raft_sim::kv::Ask::*;
    use raft_sim::linearizability::Verdict::*;
    use raft_sim::storm::Verdict::*;
}

#[test]
fn deprecated_methods_return_the_same_as_their_replacements() {
    let mut storm =
        storm::Storm::begin(7, storm::Storm::LENGTH, storm::StormDials::swarm(7), |_| {}).unwrap();
    storm.advance(2_000);
    assert_eq!(storm.lapses(), storm.failures());
    assert_eq!(storm.verdict(), storm.outcome());
    assert_eq!(storm.dials(), storm.profile());
    assert_eq!(storm::Storm::PATIENCE, storm::Storm::RECOVERY_TIMEOUTS);
    assert_eq!(
        storm::StormDials::CORNER_STORMS,
        storm::StormDials::FIRST_EXTREME_RUN
    );
    assert!(goal::Goal::Law(Law::Liveness).is_a_law());
    let _ = (Violation::law, exhaustive::Broken::law, JumpTo::is_told_by);
    let cluster = storm.cluster();
    assert_eq!(cluster.disk_dials(NodeId(1)), cluster.disk_settings(NodeId(1)));
    for message in cluster.messages() {
        let within = Micros(1_000);
        assert_eq!(
            cluster.foresee(message.name, within),
            cluster.preview(message.name, within)
        );
    }
}

#[test]
fn public_functions_and_constants_keep_their_paths() {
    fn is_rule_set<T: RuleSet>() {}
    fn is_told<T: story::Told>() {}
    is_rule_set::<HostRules>();
    is_told::<ReplayError>();
    let _ = (
        OPENING_SEED,
        generate::KEPT,
        kv::COMMAND_BYTES_MAX,
        kv::KEY_BYTES_MAX,
    );
    let _ = (kv::DEFAULT_KEY, linearizability::BUDGET, letter(NodeId(1)));
    let _ = (
        linearizability::check,
        mutants::off_in,
        generate::run,
        generate::recording,
        generate::kept,
    );
    let _ = (
        generate::varied,
        generate::varied_recording,
        export::text,
        export::story,
        export::rust_test,
    );
    let _ = (
        export::rules_off,
        story::acted,
        story::broken,
        story::broken_in,
        story::answer,
        story::entry_text,
    );
    let _ = (
        story::goal_says,
        story::law_name,
        story::law_says,
        story::section,
        story::tell,
        story::tell_in,
    );
}
