//! Tests of branches. No branch is lost unless the user deletes it, and replaying a branch gives the same
//! fingerprint as its recording.

use crate::Lab;
use crate::history::branches::*;
use crate::narration::notices::Offer;
use crate::playback::clock::Speed;
use proptest::prelude::*;
use raft_sim::{Instant, NodeId, Observed, Settings};
use std::collections::BTreeMap;

const A: NodeId = NodeId(1);

fn lab() -> Lab {
    let mut lab = Lab::new(Settings::plain(), 7, Speed::parse("1").unwrap()).unwrap();
    pass(&mut lab, 1_000);
    lab
}

fn pass(lab: &mut Lab, millis: u64) {
    lab.play(true);
    for _ in 0..millis / 100 {
        lab.frame(100_000);
    }
    lab.play(false);
}

fn names(lab: &Lab) -> Vec<String> {
    lab.branches().all().iter().map(Branch::name).collect()
}

#[test]
fn action_in_the_past_starts_a_branch_and_keeps_the_old_one() {
    let mut lab = lab();
    let end = lab.cluster().fingerprint();
    lab.seek(Instant(300_000));
    lab.act(Action::Stop { node: A });
    assert_eq!(names(&lab), ["run 1", "what if 1"]);
    let forked = lab.branches().get(lab.branches().current()).unwrap();
    let (parent, at) = forked.parent.unwrap();
    assert_eq!(
        (lab.branches().name(parent), at.at),
        ("run 1".to_owned(), Instant(300_000))
    );
    assert_eq!(lab.notice().unwrap().offers[0], Offer::PreviousBranch);
    lab.switch_back();
    assert_eq!(lab.now(), Instant(300_000), "the same moment");
    lab.seek(lab.end());
    assert_eq!(lab.cluster().fingerprint(), end);
    assert_eq!(names(&lab), ["run 1", "what if 1"], "going there grows nothing");
}

#[test]
fn action_at_the_end_of_a_run_starts_no_branch() {
    let mut lab = lab();
    lab.act(Action::Stop { node: A });
    lab.act(Action::Restart { node: A });
    assert_eq!(names(&lab), ["run 1"]);
}

#[test]
fn idle_runs_are_not_kept_as_branches() {
    let mut lab = lab();
    for nodes in [6, 7, 8, 9, 8, 7] {
        let settings = Settings {
            nodes,
            ..Settings::plain()
        };
        lab.begin(settings, 7);
        lab.play(true);
        lab.frame(10_000);
    }
    assert_eq!(lab.branches().all().len(), 2, "{:?}", names(&lab));
}

#[test]
fn refused_action_starts_no_branch() {
    let mut lab = lab();
    lab.seek(Instant(300_000));
    assert!(!lab.act(Action::Restart { node: NodeId(99) }));
    assert_eq!(names(&lab), ["run 1"]);
}

#[test]
fn branch_can_be_named_deleted_and_restored() {
    let mut lab = lab();
    lab.seek(Instant(300_000));
    lab.act(Action::Stop { node: A });
    let (old, new) = (BranchId(0), lab.branches().current());
    lab.change(|parts, _| parts.history.rename_branch(new, "  A \n falls "));
    lab.change(|parts, _| parts.history.rename_branch(old, &"x".repeat(100)));
    assert_eq!(names(&lab), ["x".repeat(NAME_CHARS_MAX), "A  falls".to_owned()]);
    lab.change(|parts, _| parts.history.rename_branch(old, " "));
    lab.delete_branch(new);
    assert_eq!(
        (names(&lab), lab.branches().current()),
        (vec!["run 1".to_owned()], old)
    );
    assert_eq!(lab.notice().unwrap().offers[0], Offer::UndoDelete);
    lab.delete_branch(old);
    assert_eq!(names(&lab), ["run 1"], "the last one stays");
    lab.undo_delete();
    assert_eq!(names(&lab), ["run 1", "A  falls"]);
    lab.switch(new);
    assert_eq!(lab.cluster().running(A), Some(raft_sim::Running::Stopped));
}

#[test]
fn oldest_unnamed_branch_is_deleted_if_there_are_too_many_branches() {
    let mut lab = lab();
    lab.change(|parts, _| parts.history.rename_branch(BranchId(0), "mine"));
    for _ in 0..BRANCHES_MAX {
        lab.seek(Instant(300_000));
        lab.act(Action::MendAll);
        pass(&mut lab, 400);
    }
    assert_eq!(lab.branches().all().len(), BRANCHES_MAX);
    let remaining = names(&lab);
    assert!(remaining.contains(&"mine".to_owned()) && !remaining.contains(&"what if 1".to_owned()));
    assert!(lab.notice().unwrap().text.contains("what if 1"));
    lab.undo_delete();
    assert!(names(&lab).contains(&"what if 1".to_owned()));
}

#[test]
fn default_name_of_a_deleted_branch_is_not_reused() {
    let mut lab = lab();
    for _ in 0..2 {
        lab.seek(Instant(300_000));
        lab.act(Action::MendAll);
        lab.delete_branch(lab.branches().current());
    }
    lab.undo_delete();
    lab.undo_delete();
    assert_eq!(names(&lab), ["run 1", "what if 1", "what if 2"]);
}

#[test]
fn compared_branches_stay_at_the_same_instant() {
    let mut lab = lab();
    lab.seek(Instant(300_000));
    lab.act(Action::Stop { node: A });
    pass(&mut lab, 200);
    lab.toggle_compare();
    assert_eq!(lab.history().other().unwrap().now(), lab.now());
    pass(&mut lab, 2_000);
    assert_eq!(
        (lab.now(), lab.history().other().unwrap().now()),
        (Instant(2_500_000), Instant(2_500_000))
    );
    lab.seek(Instant(400_000));
    assert_eq!(lab.history().other().unwrap().now(), lab.now());
    lab.step();
    assert_eq!(lab.history().other().unwrap().now(), lab.now());
    while lab.change(|parts, _| parts.history.advance_difference_search()) {}
    lab.seek_first_difference();
    assert_eq!(lab.now(), Instant(300_000));
    let found = lab.history().compared().unwrap().first.found().unwrap();
    assert!(found.sides[0].is_some() && found.follows_same_records);
    assert!(lab.stop_comparing() && lab.history().other().is_none());
}

#[test]
fn compared_runs_are_named_by_the_setting_in_which_they_differ() {
    let mut lab = lab();
    lab.advance_to(Instant(1_000_000));
    crate::actions::replay::what_if(&mut lab, raft_narration::conditions::rule::Rule::PreVote);
    lab.toggle_compare();
    assert_eq!(
        lab.history().compared_names().unwrap(),
        ["pre-vote off", "pre-vote on"]
    );
}

#[test]
fn comparison_continues_after_switching_to_the_other_branch() {
    let mut lab = lab();
    lab.seek(Instant(300_000));
    lab.act(Action::Stop { node: A });
    let (old, new) = (BranchId(0), lab.branches().current());
    lab.change(|parts, _| parts.compare_with(old));
    lab.switch(old);
    assert_eq!(
        (lab.branches().current(), lab.history().compared().unwrap().other),
        (old, new)
    );
    lab.delete_branch(new);
    assert!(lab.history().compared().is_none());
}

#[derive(Clone, Debug)]
enum UserAction {
    Act(u32),
    Seek(u64),
    Step,
    StepBack,
    Pass,
    Begin(u64),
    Switch(usize),
    Delete(usize),
    Undo,
    Compare(usize),
    Leave,
}

fn actions() -> impl Strategy<Value = Vec<UserAction>> {
    let action = prop_oneof![
        3 => (1..6_u32).prop_map(UserAction::Act),
        3 => (0..100_u64).prop_map(UserAction::Seek),
        1 => Just(UserAction::Step),
        1 => Just(UserAction::StepBack),
        2 => Just(UserAction::Pass),
        1 => (1..4_u64).prop_map(UserAction::Begin),
        3 => (0..8_usize).prop_map(UserAction::Switch),
        2 => (0..8_usize).prop_map(UserAction::Delete),
        2 => Just(UserAction::Undo),
        2 => (0..8_usize).prop_map(UserAction::Compare),
        1 => Just(UserAction::Leave),
    ];
    prop::collection::vec(action, 1..30)
}

/// Returns the number of actions in each branch.
fn action_counts(lab: &Lab) -> BTreeMap<BranchId, usize> {
    let all = lab.branches().all().iter();
    all.map(|branch| {
        (
            branch.id,
            lab.history().run_of(branch.id).unwrap().actions().len(),
        )
    })
    .collect()
}

proptest! {
    #![proptest_config(ProptestConfig { cases: sweep::cases(48), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn branch_is_lost_only_when_deleted_and_can_always_be_replayed(actions in actions()) {
        let mut lab = lab();
        for action in actions {
            let before = action_counts(&lab);
            let pick = |lab: &Lab, at: usize| {
                let all = lab.branches().all();
                all[at % all.len()].id
            };
            let mut deleted = None;
            match action {
                UserAction::Act(node) if lab.cluster().running(NodeId(node)) == Some(raft_sim::Running::Stopped) => {
                    lab.act(Action::Restart { node: NodeId(node) });
                }
                UserAction::Act(node) => {
                    lab.act(Action::Stop { node: NodeId(node) });
                }
                UserAction::Seek(part) => lab.seek(Instant(lab.end().0 / 100 * part)),
                UserAction::Step => lab.step(),
                UserAction::StepBack => lab.step_back(),
                UserAction::Pass => pass(&mut lab, 300),
                UserAction::Begin(seed) => lab.begin(Settings::plain(), seed),
                UserAction::Switch(at) => lab.switch(pick(&lab, at)),
                UserAction::Delete(at) => {
                    deleted = Some(pick(&lab, at)).filter(|_| lab.branches().all().len() > 1);
                    lab.delete_branch(pick(&lab, at));
                }
                UserAction::Undo => lab.undo_delete(),
                UserAction::Compare(at) => { let other = pick(&lab, at); lab.change(|parts, _| parts.compare_with(other)); },
                UserAction::Leave => {
                    lab.stop_comparing();
                }
            }
            let after = action_counts(&lab);
            for (id, actions) in &before {
                if deleted == Some(*id) {
                    prop_assert!(!after.contains_key(id));
                } else {
                    prop_assert!(after.get(id).is_some_and(|now| now >= actions), "{id:?} has lost something");
                }
            }
        }
        // Showing a branch and playing it to its end must not change its actions, so check each branch before
        // and after that.
        let ids: Vec<BranchId> = lab.branches().all().iter().map(|branch| branch.id).collect();
        for id in ids {
            let mut before = None;
            for _ in 0..2 {
                let recording = lab.history().run_of(id).unwrap().recording();
                let replayed = recording.replay().map(|cluster| cluster.fingerprint());
                prop_assert_eq!(replayed.ok(), Some(recording.fingerprint), "{:?}", id);
                prop_assert!(before.replace(recording.actions.clone()).is_none_or(|before| before == recording.actions));
                lab.switch(id);
                lab.seek(lab.end());
            }
        }
    }
}

#[test]
fn differing_action_has_its_own_time_if_the_branch_begins_earlier() {
    let mut lab = lab();
    lab.advance_to(Instant(3_650_000));
    let stall = Action::StallDisk { node: A };
    lab.act(stall.clone());
    let old = lab.run().clone();
    lab.seek(Instant(2_095_000));
    lab.act(Action::Stop { node: A });
    let of_old = divergence(&old, lab.run()).unwrap();
    assert_eq!(of_old.at.at, Instant(2_095_000));
    assert_eq!(
        (of_old.first, of_old.action_at),
        (Some(&stall), Instant(3_650_000))
    );
    assert_eq!(divergence(lab.run(), &old).unwrap().action_at, Instant(2_095_000));
}
