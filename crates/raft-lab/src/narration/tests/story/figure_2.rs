//! Tests of the captions that tell what the no-op hides.

use super::*;
use crate::Lab;
use crate::playback::clock::Speed;
use raft_narration::conditions::variant::Variant;
use raft_narration::topology::islands::is_replicating;
use raft_sim::given::{FIGURE_7, Table};

impl Visit {
    fn of_run(run: Run) -> Self {
        Self {
            run,
            feed: Feed::default(),
            captions: Vec::new(),
        }
    }

    fn with_figure_2() -> Self {
        let mut visit = Self::of_run(Variant::Figure2Only.start(Settings::plain(), 0x2a, None).unwrap());
        visit.look();
        assert_eq!(visit.rows(), [""; 0]);
        visit.play(600);
        assert_eq!(visit.run.cluster().leader(), Some(A));
        visit
    }

    fn use_remedy(&mut self, millis: u64) {
        assert_eq!(judge::findings(&self.caption(), self.run.cluster()), [""; 0]);
        for action in self.caption().remedy.unwrap().actions {
            self.act(action, 0);
        }
        self.play(millis);
    }
}

/// Lets the first node of the table win an election.
pub(crate) fn with_first_node_elected(table: &str) -> Run {
    let table = Table::parse(table).unwrap();
    let settings = table.adapt(Settings::plain());
    let mut run = (Variant::Figure2Only.start(settings, 1, Some(table.action()))).unwrap();
    if run.cluster().core(A).is_none() {
        run.act(Action::Restart { node: A }).unwrap();
    }
    run.act(Action::TimeOut { node: A }).unwrap();
    run
}

#[test]
fn figure_7_has_one_row_for_its_refusals_and_tells_what_waits_for_a_write() {
    let mut visit = Visit::of_run(with_first_node_elected(FIGURE_7));
    visit.play(1_500);
    visit.assert_told(&[
        "A lowers nextIndex one entry at a time.",
        "has repaired",
        "D and E keep longer logs than leader A.",
        "Entries 1 to 10 stay dashed until someone writes.",
    ]);
    assert_eq!(visit.rows().concat().matches("nextIndex").count(), 1);
    assert!(!is_replicating(visit.run.cluster()));
    visit.use_remedy(500);
    assert_eq!(visit.count("y=11 is committed"), 1, "{:#?}", visit.captions);
    assert_eq!(visit.count("dashed") + visit.count("empty"), 0);
}

#[test]
fn empty_states_after_a_restart_of_all_nodes_are_told_once() {
    let mut visit = Visit::with_figure_2();
    visit.submit("set x 1", 300);
    for node in (1..=5).map(NodeId) {
        visit.act(Action::Stop { node }, 0);
    }
    for node in (1..=5).map(NodeId) {
        visit.act(Action::Restart { node }, 0);
    }
    visit.play(2_000);
    visit.assert_told(&["is leader of term", "The states stay empty until someone writes."]);

    let mut other = Visit::of_run(visit.run.clone());
    let node = NodeId(visit.run.cluster().leader().unwrap().0 % 5 + 1);
    other.act(Action::Stop { node }, 500);
    other.assert_told_only(&["You stopped"]);

    visit.use_remedy(300);
    visit.assert_told(&["y=2 is committed."]);
}

#[test]
fn commit_that_only_a_cut_off_leader_knows_is_told_to_wait_for_the_next_write() {
    let mut visit = Visit::with_figure_2();
    visit.submit("set x 1", 0);
    let mut bound = sweep::Bound::new(1_000, "the commit");
    while visit.run.cluster().node(A).unwrap().status.commit.0 == 0 {
        bound.count();
        visit.run.step_event();
    }
    let groups = vec![vec![A]];
    visit.act(Action::Partition { groups }, 2_000);
    let value_at_b = |visit: &Visit| visit.run.cluster().machine(B).unwrap().get("x");
    assert_eq!(value_at_b(&visit), None);
    visit.assert_told(&[
        "There are two leaders",
        "does not know that entry 1 was committed. The next write commits it here too",
    ]);
    visit.use_remedy(500);
    assert_eq!(value_at_b(&visit), Some(1));
}

#[test]
fn ends_of_a_cut_link_depose_each_other_until_check_quorum_is_on() {
    let mut visit = Visit::with_figure_2();
    visit.act(Action::CutBoth { a: A, b: B }, 3_000);
    visit.assert_told(&["The leader keeps changing. A node that cannot hear it raises the term"]);
    visit.use_remedy(3_000);
    visit.assert_told(&["The leader keeps changing. Without writes no log falls behind"]);
    visit.use_remedy(3_000);
    assert_eq!(visit.count("keeps changing"), 0, "{:#?}", visit.captions);
}

#[test]
fn no_op_of_a_read_is_told() {
    let mut visit = Visit::with_figure_2();
    visit.submit("get x", 300);
    visit.assert_told(&["A adds an empty entry. Reads and", "The client reads"]);
    visit.submit("get x", 300);
    assert_eq!(visit.count("empty entry"), 0);
}

#[test]
fn defeat_of_a_candidate_is_told_while_it_waits_for_its_timer() {
    let mut visit = Visit::of_run(with_first_node_elected("1\n1 1\n1 1"));
    visit.play(100);
    assert_eq!(visit.run.cluster().role(A), Some(Role::Candidate));
    visit.assert_told(&["A does not get enough votes"]);
}

#[test]
fn pace_hurries_through_the_refusals_of_a_follower_that_is_far_behind() {
    let table = format!("{0}\n{0}\n1", "1 ".repeat(20));
    let mut lab = Lab::with(with_first_node_elected(&table), Speed::AUTO);
    lab.play(true);
    let mut bound = sweep::Bound::new(2_000, "the follower to catch up");
    let mut frames = 0;
    while lab.cluster().node(NodeId(3)).unwrap().status.last.index.0 < 20 {
        bound.count();
        frames += u32::from(lab.caption().says.contains("nextIndex"));
        lab.frame(100_000);
    }
    assert!((20..80).contains(&frames), "{frames} tenths of a second");
}
