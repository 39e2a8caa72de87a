//! Tests of what becomes of the commands that a visitor types in the lab.

use super::*;
use crate::Lab;
use crate::actions::client::{set_writing, submit};
use crate::playback::clock::Speed;
use raft_narration::conditions::default_run;
use raft_narration::conditions::variant::Variant;
use raft_narration::topology::recipient::Recipient;
use raft_sim::{SubmissionState, SubmissionView};

struct Typist {
    lab: Lab,
    /// The first leader.
    leader: NodeId,
    captions: String,
}

impl Typist {
    /// One with the settings of the bare address, and one with the standard ones.
    fn both() -> impl Iterator<Item = Self> {
        let runs = [
            Variant::Figure2Only.start(default_run::settings(), 7, None),
            Variant::WithExtensions.start(settings(), 7, None),
        ];
        runs.into_iter().map(|run| {
            let mut lab = Lab::with(run.unwrap(), Speed::default());
            lab.advance_to(Instant(1_500_000));
            Self {
                leader: lab.cluster().leader().unwrap(),
                lab,
                captions: String::new(),
            }
        })
    }

    const fn follower(&self) -> NodeId {
        NodeId(self.leader.0 % 5 + 1)
    }

    /// Lets the judge read every caption.
    fn watch(&mut self, millis: u64) {
        for _ in 0..millis / 5 {
            self.lab.advance_to(self.lab.now().plus(Micros::from_millis(5)));
            let caption = self.lab.caption();
            assert_eq!(judge::findings(&caption, self.lab.cluster()), [""; 0]);
            let text = format!("{} {}\n", caption.says, caption.why);
            if !self.captions.ends_with(&text) {
                self.captions += &text;
            }
        }
    }

    fn send(&mut self, command: &str, to: Recipient, millis: u64) {
        assert!(submit(&mut self.lab, command, to));
        self.watch(millis);
    }

    fn act(&mut self, action: Action, millis: u64) {
        assert!(self.lab.act(action));
        self.watch(millis);
    }

    fn request(&self, command: &str) -> SubmissionView<'_> {
        let mut requests = self.lab.cluster().submissions();
        requests.find(|one| one.command.to_string() == command).unwrap()
    }

    fn values(&self, key: &str) -> Vec<Option<i64>> {
        let cluster = self.lab.cluster();
        (cluster
            .node_ids()
            .map(|node| cluster.machine(node).unwrap().get(key)))
        .collect()
    }

    fn rows(&self) -> String {
        let rows = self.lab.narration().story().iter();
        let rows: Vec<_> = rows
            .map(|row| format!("{}. {}.", row.title(), row.content.why))
            .collect();
        rows.join("\n")
    }

    #[track_caller]
    fn assert_told(&self, words: &str) {
        assert!(
            self.captions.contains(words),
            "no \"{words}\" in\n{}",
            self.captions
        );
    }
}

#[test]
fn write_for_a_leader_that_is_split_off_is_lost_in_sight() {
    for mut typist in Typist::both() {
        typist.lab.partition(&[typist.leader], None);
        typist.send("set k 1", Recipient::Node(typist.leader), 1_500);
        typist.send("set k 2", Recipient::Leader, 500);
        assert!(matches!(
            typist.request("set k 2").state,
            SubmissionState::Done { .. }
        ));
        typist.act(Action::MendAll, 1_500);
        assert_eq!(typist.values("k"), [Some(2); 5]);
        let lost = typist.request("set k 1");
        assert!(
            matches!(lost.state, SubmissionState::Superseded { .. }),
            "{lost:?}"
        );
        assert_eq!(lost.attempts, 1);
        typist.assert_told("never committed");
        assert!(typist.rows().contains("k=1 is lost"), "{}", typist.rows());
    }
}

/// The page sends x=3 and x=8 by itself, if the visitor takes long enough.
#[test]
fn own_write_is_the_news_of_a_split_while_the_client_keeps_writing() {
    for millis in [0, 50, 1_000] {
        let mut typist = Typist::both().next().unwrap();
        set_writing(&mut typist.lab, true);
        typist.watch(300);
        typist.lab.partition(&[typist.leader], None);
        typist.watch(millis);
        typist.send("set k 1", Recipient::Node(typist.leader), 1_000);
        typist.send("set k 2", Recipient::Leader, 500);
        typist.captions.clear();
        typist.act(Action::MendAll, 1_500);
        assert_eq!(typist.values("k"), [Some(2); 5]);
        assert!(!typist.lab.cluster().is_writing());
        assert_eq!(typist.lab.cluster().second_client().is_some(), millis > 0);
        assert!(
            typist.captions.contains("k=1") && !typist.captions.contains("x=3"),
            "{}",
            typist.captions
        );
    }
}

#[test]
fn write_for_a_node_that_knows_no_leader_stays_on_its_side() {
    for mut typist in Typist::both() {
        let node = typist.follower();
        typist.lab.partition(&[node], None);
        typist.watch(1_500);
        typist.send("set k 1", Recipient::Node(node), 500);
        typist.act(Action::MendAll, 1_500);
        assert_eq!(typist.values("k"), [None; 5]);
        assert!(typist.request("set k 1").state.is_settled());
        typist.assert_told("rejects it and cannot say who leads.");
    }
}

#[test]
fn write_for_an_old_leader_ends_after_the_heal_although_another_node_is_down() {
    for mut typist in Typist::both() {
        let node = typist.follower();
        typist.act(Action::Stop { node }, 10);
        typist.lab.partition(&[typist.leader], None);
        typist.send("set k 1", Recipient::Node(typist.leader), 1_500);
        typist.act(Action::MendAll, 1_500);
        assert!(typist.request("set k 1").state.is_settled());
    }
}

#[test]
fn second_try_for_a_chosen_node_is_not_taken_for_the_earlier_retry() {
    for mut typist in Typist::both() {
        for is_chosen in [false, true] {
            let leader = typist.lab.cluster().leader().unwrap();
            typist.lab.partition(&[leader], None);
            let to = [Recipient::Leader, Recipient::Node(leader)][usize::from(is_chosen)];
            submit(&mut typist.lab, "set k 1", to);
            // The judge cannot tell two writes with the same text apart.
            let mut captions = String::new();
            for _ in 0..400 {
                (typist.lab).advance_to(typist.lab.now().plus(Micros::from_millis(5)));
                let caption = typist.lab.caption();
                captions = captions + &caption.says + &caption.why;
            }
            assert_eq!(captions.contains("across the split"), !is_chosen);
            typist.lab.act(Action::MendAll);
            (typist.lab).advance_to(typist.lab.now().plus(Micros::from_millis(1_000)));
        }
    }
}

#[test]
fn writes_for_a_stopped_node_hold_up_nothing_and_end_unknown_after_its_restart() {
    for mut typist in Typist::both() {
        let node = typist.follower();
        set_writing(&mut typist.lab, true);
        typist.act(Action::Stop { node }, 10);
        typist.send("set k 1", Recipient::Node(node), 50);
        typist.assert_told("is not running. The client asks no other node.");
        typist.send("set k 2", Recipient::Node(node), 50);
        typist.send("set y 1", Recipient::Leader, 200);
        assert!(typist.request("set y 1").state.is_settled());
        // This heal ends another fault.
        typist.lab.act(Action::MendAll);
        typist.lab.advance_to(Instant(10_000_000));
        assert!(typist.lab.cluster().machine(typist.leader).unwrap().get("n") > Some(60));
        assert!(!typist.request("set k 1").state.is_settled());
        typist.act(Action::Restart { node }, 950);
        typist.assert_told("The client gives up on k=2. No node has told it the outcome.");
        assert!(typist.rows().contains("gives up on k=1"), "{}", typist.rows());
        assert_eq!(typist.values("k"), [None; 5]);
    }
}

/// The pause lasts for more writes than the session has room for.
#[test]
fn write_for_a_follower_follows_its_redirect_and_is_applied_once() {
    for pause_ms in [0, 6_000] {
        for mut typist in Typist::both() {
            let node = typist.follower();
            set_writing(&mut typist.lab, true);
            // Its election timer would run out in the pause.
            typist
                .lab
                .act_all(Rule::PreVote.switch(true, typist.lab.cluster()));
            typist.lab.act(Action::Pause { node });
            submit(&mut typist.lab, "add k 1", Recipient::Node(node));
            (typist.lab).advance_to(typist.lab.now().plus(Micros::from_millis(pause_ms)));
            typist.lab.act(Action::Resume { node });
            typist
                .lab
                .advance_to(typist.lab.now().plus(Micros::from_millis(1_500)));
            assert_eq!(typist.values("k"), [Some(1); 5], "{pause_ms} ms");
            assert_eq!(typist.lab.cluster().violations().next(), None);
        }
    }
}

#[test]
fn write_that_arrives_after_its_number_has_left_the_session_does_not_end_that() {
    for mut typist in Typist::both() {
        submit(&mut typist.lab, "set k 1", Recipient::Node(typist.leader));
        let mut messages = typist.lab.cluster().messages();
        let request = messages.find(|message| matches!(message.kind, raft_sim::PacketKind::Request(_)));
        let name = request.unwrap().name;
        drop(messages);
        let by = Micros::from_millis(5_000);
        assert!(typist.lab.act(Action::DelayMessage { name, by }));
        set_writing(&mut typist.lab, true);
        typist.lab.advance_to(Instant(7_000_000));
        assert!(matches!(
            typist.request("set k 1").state,
            SubmissionState::Unknown { .. }
        ));
        let mut records = typist.lab.cluster().journal().iter();
        assert!(!records.any(|record| matches!(record.what, raft_sim::EventKind::SessionExpired { .. })));
        assert_eq!(typist.lab.cluster().violations().next(), None);
    }
}

#[test]
fn retry_of_an_ordinary_write_across_the_split_is_told() {
    for mut typist in Typist::both() {
        typist.lab.partition(&[typist.leader, typist.follower()], None);
        typist.send("set k 1", Recipient::Leader, 3_000);
        assert!(typist.request("set k 1").state.is_settled());
        typist.assert_told("The client sends k=1 again, to");
        let last = typist.lab.caption().why;
        assert!(!last.contains("stays dashed"), "{}", typist.captions);
    }
}

#[test]
fn write_to_the_key_of_the_routine_writes_ends_them() {
    for mut typist in Typist::both() {
        set_writing(&mut typist.lab, true);
        typist.watch(1_000);
        typist.send("get n", Recipient::Leader, 300);
        assert!(typist.lab.cluster().is_writing());
        typist.send("set n 1000", Recipient::Leader, 300);
        typist.send("add n 1", Recipient::Leader, 500);
        assert_eq!(typist.values("n"), [Some(1_001); 5]);
        assert!(
            typist.rows().contains("leaves the writing to you"),
            "{}",
            typist.rows()
        );
    }
}

#[test]
fn write_to_that_key_in_an_outage_is_not_overwritten_by_the_open_one() {
    for millis in (0..600).step_by(40) {
        for mut typist in Typist::both() {
            set_writing(&mut typist.lab, true);
            typist.lab.advance_to(Instant(2_000_000));
            let node = typist.leader;
            typist.act(Action::Stop { node }, millis);
            typist.send("set n 1000", Recipient::Leader, 0);
            typist.send("add n 1", Recipient::Leader, 50);
            typist.lab.advance_to(Instant(5_000_000));
            let machine = typist.lab.cluster().machine(typist.follower()).unwrap();
            assert_eq!(machine.get("n"), Some(1_001), "{millis} ms");
        }
    }
}
