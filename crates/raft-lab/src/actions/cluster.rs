//! Actions on the cluster in sight that choose their nodes themselves.

use crate::Lab;
use crate::actions::client;
use crate::narration::notices::Offer;
use crate::playback::clock::Speed;
use crate::texts;
use raft_narration::conditions::{self, default_run, forced_election, rule, split};
use raft_narration::i18n;
use raft_narration::topology::disks::{SLOW, disk_repair};
use raft_narration::topology::running::repairs;
use raft_sim::raft::{Change, Step};
use raft_sim::{Action, Micros, NodeId, Observed};

/// With the default links and disks, a write takes no longer from the client to a majority.
const COMMIT_WAIT_MAX: Micros = Micros::from_millis(85);

pub(crate) fn stop_leader(lab: &mut Lab) {
    lab.act_all(lab.cluster().leader().map(|node| Action::Stop { node }));
}

/// With the opening's defaults, the election goes as in the paper. Settings that the visitor has chosen stay in force.
pub(crate) fn start_election(lab: &mut Lab, node: NodeId) {
    let cluster = lab.cluster();
    if (cluster.node(node)).is_some_and(|view| !view.status.configuration.is_voter(node)) {
        return lab.show_error(texts::ONLY_VOTERS_CAMPAIGN);
    }
    let (time_out, is_free) = (
        Action::TimeOut { node },
        !lab.is_in_lesson() && !cluster.is_real(),
    );
    if is_free && cluster.settings().reads.lease && cluster.clone().act(time_out.clone()).is_err() {
        return lab.offer(texts::LEASES_FORBID_ELECTION, &[Offer::WithoutLeases]);
    }
    let has_defaults = default_run::has_its_settings(cluster) && !lab.history().keeps_rules;
    lab.act_together(match is_free && has_defaults && cluster.given().is_none() {
        true => forced_election::without_pre_vote(cluster, node),
        false => vec![time_out],
    });
}

/// Leaves the leader without a majority.
pub(crate) fn split_network(lab: &mut Lab) {
    let is_paced = lab.playing() && lab.speed() == Speed::AUTO && !lab.is_in_lesson();
    // The split would start the client too, but strand its first write on the small side.
    if is_paced && lab.is_client_resting() && lab.run().is_at_end() {
        client::set_writing(lab, true);
    }
    let cluster = lab.cluster();
    let is_watched = is_paced && cluster.is_writing() || lab.is_in_opening();
    if !(is_watched && !cluster.is_real() && lab.run().is_at_end()) {
        return lab.partition(&split::first_side(cluster), None);
    }
    let limit = lab.now().plus(COMMIT_WAIT_MAX);
    lab.change(|parts, _| {
        let run = parts.history.run_mut();
        while run.cluster().leader().is_some()
            && split::has_write_in_flight(run.cluster())
            && run.next_at().is_some_and(|at| at <= limit)
        {
            run.step_event();
        }
    });
    lab.partition(&split::quickest_side(lab.run(), lab.history().keeps_rules), None);
}

/// Lets the page cause and heal faults, or ends that. Their cost shows only while the client writes.
pub(crate) fn toggle_failing(lab: &mut Lab) {
    lab.keep_looked_at_run();
    if lab.modes().failing.is_on() {
        return lab.change(|_, modes| modes.failing.switch(false));
    }
    lab.go_live();
    client::set_writing(lab, true);
    lab.change(|_, modes| modes.failing.start());
    lab.notify(i18n::FAILING_BEGINS);
}

/// The cost of a slow disk shows only while the client writes. So it starts, unless the visitor has switched it off.
pub(crate) fn slow_disk(lab: &mut Lab, node: NodeId) {
    if lab.is_in_opening() {
        lab.end_opening();
    }
    let mut past = conditions::past_actions(lab.run()).iter();
    if !past.any(|done| conditions::stops_writing(&done.action)) {
        client::set_writing(lab, true);
    }
    lab.act(Action::SetDisk { node, settings: SLOW });
}

pub(crate) fn repair_disk(lab: &mut Lab, node: NodeId) {
    lab.act_together(disk_repair(lab.cluster(), node));
}

pub(crate) fn repair_all(lab: &mut Lab) {
    lab.act_together(repairs(lab.cluster()));
}

/// Starts a node, and asks the leader to make it a voter. If the leader would refuse, no node starts.
pub(crate) fn add_voter(lab: &mut Lab) {
    let Some(leader) = lab.cluster().leader() else {
        return;
    };
    let added = NodeId(lab.cluster().nodes() + 1);
    let join = Action::ChangeMembers {
        node: leader,
        change: Change::one(Step::AddVoter(added)),
    };
    let mut trial = lab.cluster().clone();
    if let Err(error) = trial.act(Action::AddNode).and_then(|_| trial.act(join.clone())) {
        return lab.show_error(i18n::error_text(&error));
    }
    // With the default timeouts, the node would keep starting elections in a slow cluster.
    let mut actions = conditions::copy_actions(lab.cluster(), &trial);
    actions.extend(rule::for_next_node(lab.cluster()));
    actions.retain(|action| match action {
        _ if lab.refusal(action).is_some() => false,
        Action::Configure { .. } => true,
        Action::SetTiming { node, .. } | Action::SetDisk { node, .. } => *node == added,
        _ => matches!(action, Action::SetAllLinks { .. }),
    });
    actions.insert(0, Action::AddNode);
    actions.push(join);
    lab.act_together(actions);
}

/// Starts a node outside the cluster, with the timeouts of the lab. Returns `None` if that is refused.
pub fn add_spare_node(lab: &mut Lab) -> Option<NodeId> {
    let rules = rule::for_next_node(lab.cluster());
    lab.act(Action::AddNode).then_some(())?;
    lab.act_all(rules);
    let (node, timing) = (
        NodeId(lab.cluster().nodes()),
        conditions::usual_timing(lab.cluster()),
    );
    if timing != lab.cluster().timing_of(node) && !lab.is_in_lesson() {
        lab.act(Action::SetTiming { node, timing });
    }
    Some(node)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::actions::control::choose_preset;
    use crate::command::Command;
    use crate::narration::tests::preset_named;
    use crate::playback::clock::Speed;
    use raft_narration::conditions::presets::Preset;
    use raft_sim::{Instant, Settings};

    fn with_leader(nodes: u32) -> Lab {
        let settings = Settings {
            nodes,
            ..Settings::plain()
        };
        let mut lab = Lab::new(settings.for_traffic(), 7, Speed::default()).unwrap();
        lab.advance_to(Instant(1_000_000));
        lab
    }

    #[test]
    fn stop_and_split_depose_the_leader_in_sight_and_refuse_a_second_click() {
        for command in [Command::StopLeader, Command::SplitNetwork] {
            for nodes in (3..=7).filter(|nodes| command == Command::StopLeader || nodes % 2 == 1) {
                let mut lab = with_leader(nodes);
                let old = lab.cluster().leader().unwrap();
                assert!(command.run(&mut lab) && lab.notice().is_none());
                assert!(command.run(&mut lab) && lab.notice().is_some());
                assert_eq!(lab.run().actions().len(), 1);
                lab.advance_to(Instant(3_000_000));
                assert_ne!(lab.cluster().leader().unwrap(), old, "{command:?} of {nodes}");
            }
        }
    }

    #[test]
    fn split_after_a_cut_leaves_two_groups() {
        for (a, b) in (1..=5).flat_map(|a| (a + 1..=5).map(move |b| (NodeId(a), NodeId(b)))) {
            let mut lab = with_leader(5);
            lab.toggle_link(a, b);
            Command::SplitNetwork.run(&mut lab);
            let sides = raft_narration::topology::islands::islands(lab.run());
            assert_eq!(sides.len(), 2, "{sides:?}");
        }
    }

    #[test]
    fn even_cluster_is_split_in_half() {
        for nodes in [4, 6] {
            let mut lab = with_leader(nodes);
            Command::SplitNetwork.run(&mut lab);
            let sides = raft_narration::topology::islands::islands(lab.run());
            assert_eq!(sides[0].len(), sides[1].len());
            assert!(lab.caption().why.contains("odd"), "{:?}", lab.caption());
        }
    }

    #[test]
    fn repair_all_ends_a_slow_write_that_has_begun_and_a_stall() {
        let mut lab = with_leader(5);
        client::set_writing(&mut lab, true);
        let node = lab.cluster().leader().unwrap();
        let flush = Micros::from_millis(5_000);
        let settings = raft_sim::DiskSettings { flush, ..SLOW };
        let follower = NodeId(node.0 % 5 + 1);
        lab.act_all([
            Action::StallDisk { node: follower },
            Action::SetDisk { node, settings },
        ]);
        story_after(&mut lab, 400);
        assert!(lab.facts().has_faulty_node);
        Command::RepairAll.run(&mut lab);
        let story = story_after(&mut lab, 100);
        assert!(!lab.facts().has_faulty_node);
        assert!(lab.run().writes().outages()[0].to.is_some());
        assert_eq!(story.matches("You stalled").count(), 1, "{story}");
    }

    #[test]
    fn one_command_repairs_all_faults_and_heal_all_only_the_links() {
        let [a, b, c, d, e] = [1, 2, 3, 4, 5].map(NodeId);
        let mut lab = with_leader(5);
        assert!(!Command::RepairAll.available(&lab.facts()));
        lab.act_all([a, b, c].map(|node| Action::Stop { node }));
        lab.act_all([Action::Pause { node: d }, Action::Suspend { node: e }]);
        lab.toggle_link(d, e);
        Command::HealAll.run(&mut lab);
        assert!(lab.facts().has_faulty_node && !lab.facts().cut);
        lab.toggle_link(d, e);
        Command::RepairAll.run(&mut lab);
        assert!(!Command::RepairAll.available(&lab.facts()));
        lab.advance_to(Instant(3_000_000));
        let leader = lab.cluster().leader();
        let follows = |node| lab.cluster().node(node).unwrap().status.leader == leader;
        assert!(leader.is_some() && [a, b, c, d, e].into_iter().all(follows));
    }

    /// Forces an election at a follower, at a moment that the seed chooses. A cut has switched pre-vote on if `was_cut`.
    fn force_election(settings: Settings, seed: u64, was_cut: bool) -> (Lab, NodeId) {
        let mut lab = Lab::new(settings, seed, Speed::default()).unwrap();
        client::set_writing(&mut lab, true);
        for _ in (0..2).filter(|_| was_cut) {
            lab.toggle_link(NodeId(1), NodeId(2));
        }
        lab.advance_to(Instant(2_000_000 + seed * 7_000));
        let node = NodeId(lab.cluster().leader().unwrap().0 % 5 + 1);
        Command::TimeOut.run_on(node, &mut lab);
        (lab, node)
    }

    fn story_after(lab: &mut Lab, millis: u64) -> String {
        lab.advance_to(lab.now().plus(Micros::from_millis(millis)));
        let rows = lab.narration().story().iter().rev();
        (rows.map(|row| format!("{}. {}. ", row.title(), row.content.why))).collect()
    }

    /// Returns `true` if the node has won, and `false` if it was refused for its log.
    fn has_won(lab: &mut Lab, node: NodeId) -> bool {
        let story = story_after(lab, 100);
        let has_won = lab.cluster().leader() == Some(node);
        assert!(has_won || story.contains("whose log is behind"), "{story}");
        assert!(
            !story.contains("ote off") && !story.contains("conditions"),
            "{story}"
        );
        has_won
    }

    #[test]
    fn forced_election_is_won_unless_the_log_is_behind() {
        for was_cut in [false, true] {
            let wins = (0..20).filter(|seed| {
                let (mut lab, node) = force_election(default_run::settings(), *seed, was_cut);
                assert_eq!(rule::current_settings(lab.cluster()).pre_vote, was_cut);
                let has_won = has_won(&mut lab, node);
                assert!(!story_after(&mut lab, 0).contains("heck-quorum"));
                has_won
            });
            assert!(wins.count() >= 10);
        }
    }

    #[test]
    fn forced_election_with_other_settings_says_why_it_fails_and_offers_a_way() {
        let wins = (0..20).filter(|seed| {
            let (mut lab, node) = force_election(Settings::plain().for_traffic(), *seed, false);
            let story = story_after(&mut lab, 100);
            assert!(
                story.contains("With check-quorum") || story.contains("ended its pre-vote"),
                "{story}"
            );
            lab.act_all(lab.caption().remedy.unwrap().actions);
            assert!(story_after(&mut lab, 0).contains("Check-quorum is now off"));
            has_won(&mut lab, node)
        });
        assert!(wins.count() >= 10);
    }

    #[test]
    fn forced_election_with_leases_offers_a_run_without_them() {
        let mut settings = Settings::plain().for_traffic();
        rule::Rule::LeaseReads.flip(&mut settings);
        let (mut lab, _) = force_election(settings, 1, false);
        Command::from(lab.notice().unwrap().offers[0]).run(&mut lab);
        assert!(!lab.cluster().settings().reads.lease);
    }

    #[test]
    fn node_without_a_vote_starts_no_election() {
        let mut lab = with_leader(3);
        let spare = add_spare_node(&mut lab).unwrap();
        Command::TimeOut.run_on(spare, &mut lab);
        assert_eq!((lab.run().actions().len(), lab.notice().is_some()), (1, true));
    }

    #[test]
    fn added_node_votes_under_the_conditions_of_the_others() {
        for (nodes, preset) in [(1, preset_named("LAN")), (5, preset_named("WAN"))] {
            let mut lab = with_leader(nodes);
            choose_preset(&mut lab, preset);
            lab.advance_to(Instant(6_000_000));
            Command::AddNode.run(&mut lab);
            lab.advance_to(Instant(9_000_000));
            let added = NodeId(nodes + 1);
            let status = lab.cluster().node(added).unwrap().status;
            assert!(status.configuration.is_voter(added) && status.commit >= status.configuration_index);
            // One node has no link whose settings could be copied.
            assert!(nodes == 1 || Preset::of(lab.cluster()) == Some(preset));
        }
    }

    #[test]
    fn no_node_starts_if_a_new_leader_refuses_the_change() {
        let mut lab = Lab::new(Settings::plain(), 7, Speed::default()).unwrap();
        let mut bound = sweep::Bound::new(10_000, "a leader");
        while lab.cluster().leader().is_none() {
            bound.count();
            lab.step();
        }
        Command::AddNode.run(&mut lab);
        assert_eq!((lab.cluster().nodes(), lab.notice().is_some()), (5, true));
    }
}
