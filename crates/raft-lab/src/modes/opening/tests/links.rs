//! Cutting, splitting and healing at the bare address, at reading pace. `--no-capture` prints what the page says.

use super::audience::Reader;
use super::*;
use crate::actions::client::set_writing;
use crate::actions::replay::toggle;
use crate::command::Command;
use crate::modes::opening::writes;
use crate::narration::tests::story::judge::{self, facts::Facts};
use raft_narration::conditions::default_run;
use raft_narration::conditions::rule::{Rule, current_settings};
use raft_narration::story::caption::Caption;
use raft_narration::story::lines::Line;
use raft_sim::raft::random::mix;
use std::rc::Rc;

/// A visit to the full page.
struct Visit {
    lab: Lab,
    reader: Reader,
    /// Every caption since the last action.
    said: Vec<String>,
}

impl Visit {
    /// The client has been writing since the answer to x=5.
    fn at(moment: u64) -> Self {
        let mut lab = first_visit(Speed::AUTO);
        lab.end_opening();
        let mut bound = sweep::Bound::new(10_000, "the answer to the first write");
        while writes::confirmed_at(lab.cluster(), writes::FIRST).is_none() {
            bound.count();
            lab.step();
        }
        set_writing(&mut lab, true);
        lab.play(true);
        Self::play_to(moment, lab)
    }

    /// The client waits for the first fault.
    fn at_rest(moment: u64) -> Self {
        let mut lab = first_visit(Speed::AUTO);
        lab.end_opening();
        Self::play_to(moment, lab)
    }

    fn play_to(moment: u64, mut lab: Lab) -> Self {
        play_until(&mut lab, |lab| lab.now().0 > 600_000 + moment * 17_000);
        let (reader, said) = Default::default();
        Self { lab, reader, said }
    }

    fn act(&mut self, act: impl FnOnce(&mut Lab)) {
        act(&mut self.lab);
        (self.reader, self.said) = Default::default();
    }

    /// Returns the seconds on the screen. Every caption must be true, and stand until it is read.
    fn watch_until(&mut self, done: impl Fn(&Lab) -> bool) -> f64 {
        for frames in 0..6_000 {
            let caption = self.lab.caption();
            let text = format!("{} {}", caption.says, caption.why);
            if self.said.last() != Some(&text) {
                println!(
                    "{:5.1} s {:5} ms  {text}",
                    f64::from(frames) / 10.0,
                    self.lab.now().0 / 1_000
                );
                self.said.push(text);
            }
            let mut findings = judge::findings(&caption, self.lab.cluster());
            // The judge knows nothing about members.
            findings.retain(|finding| {
                !finding.starts_with("unknown")
                    || self.lab.cluster().configuration().voters().len() == NODES.len()
                        && !finding.contains("admin")
            });
            assert_eq!(findings, [""; 0]);
            if done(&self.lab) {
                return f64::from(frames) / 10.0;
            }
            assert_eq!(self.reader.frame(&mut self.lab), None);
        }
        panic!("waited in vain: {:?}", self.said);
    }

    /// Returns the number of writes that are confirmed meanwhile.
    fn watch(&mut self, millis: u64) -> usize {
        let (from, to) = (self.lab.now(), self.lab.now().plus(Micros::from_millis(millis)));
        self.watch_until(|lab| lab.now() >= to);
        self.lab.run().writes().confirmed(from, to, 1_000).len()
    }

    fn has_said(&self, words: &str) -> bool {
        self.said.iter().any(|text| text.contains(words))
    }

    fn leader(&self) -> Option<(NodeId, u64)> {
        let facts = Facts(self.lab.cluster());
        facts.working_leader().map(|leader| (leader, facts.term(leader)))
    }

    fn heal_and_keep_leader(&mut self) {
        let leader = self.leader().unwrap();
        self.act(|lab| lab.act_all([Action::MendAll]));
        self.watch(700);
        assert_eq!(self.leader(), Some(leader));
        assert!(self.lab.caption().is_routine && !self.has_said("Writes have stopped"));
    }
}

fn crowns(lab: &Lab) -> usize {
    let leads = |node: &&NodeId| lab.cluster().role(**node) == Some(Role::Leader);
    NODES.iter().filter(leads).count()
}

#[test]
fn follower_behind_a_cut_link_is_refused_and_catches_up() {
    let rounds = usize::from(sweep::cases(4_u8));
    let cases = (0..).zip(links().repeat(rounds));
    let visits = |(moment, link)| [(Visit::at(moment), link), (Visit::at_rest(moment), link)];
    for (mut visit, (a, b)) in cases.flat_map(visits) {
        let leader = visit.leader().unwrap();
        visit.act(|lab| lab.toggle_link(a, b));
        assert!(visit.watch(1_200) >= 8);
        assert_eq!(visit.leader(), Some(leader));
        for words in ["falls behind", "starts a pre-vote", "is refused"] {
            assert_eq!(visit.has_said(words), a == leader.0, "{words}");
        }
        visit.heal_and_keep_leader();
        assert_eq!(visit.has_said("has caught up"), a == leader.0);
    }
}

#[test]
fn follower_that_was_alone_returns_without_an_election() {
    for moment in sweep::sample(0..40) {
        let mut visit = Visit::at(moment);
        visit.act(|lab| lab.partition(&[NodeId(2 + u32::try_from(moment % 4).unwrap())], None));
        assert!(visit.watch(1_200) >= 8);
        visit.heal_and_keep_leader();
    }
}

#[test]
fn split_shows_two_leaders_and_then_the_struck_write() {
    let (mut crowned, mut struck) = (Vec::new(), Vec::new());
    for mut visit in sweep::sample(0..40).flat_map(|moment| [Visit::at(moment), Visit::at_rest(moment)]) {
        visit.act(|lab| assert!(Command::SplitNetwork.run(lab)));
        crowned.push(visit.watch_until(|lab| crowns(lab) == 2));
        visit.watch(900);
        assert!(visit.has_said("stays dashed") && crowns(&visit.lab) == 2);
        let leader = visit.leader();
        visit.act(|lab| lab.act_all([Action::MendAll]));
        struck.push(visit.watch_until(|lab| !lab.narration().repairs().is_empty()));
        assert!(visit.has_said("x=3 was never committed, so nobody was promised it"));
        visit.watch(700);
        let rows = visit.lab.narration().feed().view(false, usize::MAX).story;
        let tells_loss =
            |row: &&Rc<Line>| row.content.why.contains("x=3") && row.content.why.contains("never");
        assert_eq!(rows.iter().filter(tells_loss).count(), 1);
        assert_eq!(visit.leader(), leader);
        assert!(visit.lab.caption().is_routine);
    }
    crowned.sort_by(f64::total_cmp);
    struck.sort_by(f64::total_cmp);
    println!("second crown: {crowned:?}\nstruck write: {struck:?}");
    assert!(crowned[crowned.len() - 1] <= 15.0 && struck[struck.len() - 1] <= 10.0);
}

#[test]
fn write_that_a_short_split_delays_is_not_called_stopped_once_it_is_committed() {
    let (mut late_commits, mut stalls) = (0, 0);
    for millis in (0..200).step_by(10) {
        let mut visit = Visit::at(millis / 10);
        // Without a second client, so that the routine writes go on.
        let groups = vec![raft_narration::conditions::split::first_side(visit.lab.cluster())];
        visit.act(|lab| _ = lab.act(Action::Partition { groups }));
        visit.watch(millis);
        let leader_status = |lab: &Lab| Some(lab.cluster().node(lab.cluster().leader()?)?.status.clone());
        let delayed = leader_status(&visit.lab).filter(|status| status.commit < status.last.index);
        visit.act(|lab| lab.act_all([Action::MendAll]));
        let end = visit.lab.now().plus(Micros::from_millis(400));
        let is_told = |lab: &Lab| {
            let Caption { says, why, .. } = lab.caption();
            (says + &why).contains("so the client keeps trying")
        };
        visit.watch_until(|lab| is_told(lab) || lab.now() >= end);
        let status = leader_status(&visit.lab);
        let is_committed = (status.as_ref()).is_some_and(|status| status.commit == status.last.index);
        assert!(!(is_told(&visit.lab) && is_committed), "{millis}");
        let has_survived = delayed
            .zip(status)
            .is_some_and(|(then, now)| then.term == now.term && then.last.index <= now.commit);
        late_commits += u32::from(has_survived);
        stalls += u32::from(is_told(&visit.lab));
    }
    assert!(
        late_commits > 0 && stalls > 0,
        "{late_commits} late commits, {stalls} stalls"
    );
}

#[test]
fn with_no_ops_follower_behind_a_cut_link_takes_over_once_if_nobody_writes() {
    let mut visit = Visit::at(0);
    visit.act(|lab| *lab = Lab::new(default_run::settings(), default_run::SEED, Speed::AUTO).unwrap());
    visit.watch(800);
    visit.act(|lab| lab.toggle_link(NodeId(1), NodeId(3)));
    visit.watch(3_000);
    assert_eq!(visit.leader(), Some((NodeId(3), 2)));
    assert!(visit.has_said("Its log is up to date") && visit.has_said("A is refused"));
}

/// Without a no-op, neither log gets ahead of the other.
#[test]
fn ends_of_a_cut_link_that_depose_each_other_are_told_as_such_if_nobody_writes() {
    let mut visit = Visit::at(0);
    visit.act(|lab| *lab = Lab::with_default_run(Speed::AUTO));
    visit.watch(800);
    visit.act(|lab| lab.toggle_link(NodeId(1), NodeId(3)));
    visit.watch(5_000);
    assert!(
        visit.leader().is_some_and(|(_, term)| term > 3),
        "{:?}",
        visit.leader()
    );
    assert!(visit.has_said("keeps changing"));
}

/// Whatever is cut, the page says that the cluster is in trouble only if it is, and its cure works.
#[test]
fn stuck_or_restless_cluster_is_told_and_cured() {
    let mut verdicts = std::collections::BTreeMap::<String, u32>::new();
    // The first two lead to the troubles that have a cure.
    for seed in [1, 8].into_iter().chain(sweep::sample(0..50)) {
        let mut visit = Visit::at(seed % 10);
        let is_cut = |(number, _): &(u64, _)| mix(seed, *number) % 100 < 55;
        let cuts = (0..)
            .zip(links())
            .filter(is_cut)
            .map(|(_, (a, b))| Action::CutBoth { a, b });
        visit.act(|lab| lab.act_all(cuts));
        if seed % 2 == 1 {
            visit.act(|lab| toggle(lab, Rule::PreVote));
            assert!(!current_settings(visit.lab.cluster()).pre_vote);
        }
        let mut told = Vec::new();
        visit.lab.set_speed(Speed::new(1, 4));
        let mut bound = sweep::Bound::new(20, format!("the last remedy with seed {seed}"));
        loop {
            bound.count();
            visit.watch(6_000);
            let (leader, Caption { says, remedy, .. }) = (visit.leader(), visit.lab.caption());
            let is_working = visit.watch(4_000) >= 24 && visit.leader() == leader;
            let is_trouble = [
                "keeps changing",
                "will not step down",
                "No node can win",
                "a majority is",
                "enough links left",
            ]
            .into_iter()
            .find(|words| says.contains(words));
            assert_eq!(is_trouble.is_none(), is_working, "seed {seed}: {says}");
            told.push(is_trouble.unwrap_or("works"));
            let Some(remedy) = remedy else { break };
            visit.act(|lab| lab.act_all(remedy.actions));
        }
        *verdicts.entry(told.join(", then ")).or_default() += 1;
        visit.act(|lab| lab.act_all([Action::MendAll]));
        // Figure 2 steps back one entry at a time, so a follower may take seconds to catch up.
        visit.watch(2_000);
        visit.watch_until(|lab| lab.caption().is_routine);
    }
    println!("verdicts: {verdicts:#?}");
    for words in ["keeps changing, then works", "will not step down, then works"] {
        assert!(verdicts.contains_key(words), "{words}");
    }
}

#[test]
fn added_node_gets_the_rules_of_the_others() {
    let mut visit = Visit::at(0);
    visit.act(|lab| lab.toggle_link(NodeId(2), NodeId(3)));
    visit.act(|lab| assert!(Command::AddNode.run(lab)));
    let settings = current_settings(visit.lab.cluster());
    assert_eq!(
        (
            visit.lab.cluster().nodes(),
            settings.pre_vote,
            settings.check_quorum
        ),
        (6, true, false)
    );
}

#[test]
fn removed_node_is_told_as_removed_and_can_leave_the_stage() {
    let (mut visit, node) = (Visit::at(0), NodeId(2));
    visit.act(|lab| Command::Remove.run_on(node, lab));
    visit.watch_until(|lab| lab.caption().says == "B is removed, but asks for votes.");
    let cluster = visit.lab.cluster();
    let entries = (1..9).filter_map(|index| cluster.entry(NodeId(1), raft_sim::Index(index)));
    let labels: Vec<_> = entries
        .map(|entry| raft_narration::story::entry::label(cluster, &entry))
        .collect();
    assert!(labels.contains(&"\u{2212}B".to_owned()), "{labels:?}");
    let remedy = visit.lab.caption().remedy.unwrap();
    visit.lab.act_all(remedy.actions);
    assert_eq!(
        raft_narration::topology::membership::retired(visit.lab.run()),
        [node]
    );
}
