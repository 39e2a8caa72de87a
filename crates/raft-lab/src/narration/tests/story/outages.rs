//! Holds the outages that are marked and told against those that follow from the client's requests.

use super::*;
use crate::Lab;
use crate::actions::client;
use crate::command::{Command, Facts};
use crate::playback::clock::Speed;
use raft_narration::conditions::default_run;
use raft_narration::conditions::variant::Variant;
use raft_narration::format::hundredths;
use raft_sim::raft::random::mix;
use raft_sim::{EventId, EventKind, Record, SubmissionId};
use std::collections::BTreeMap;

#[derive(Debug)]
struct Request {
    sent: Instant,
    confirmed: Option<Instant>,
}

/// What a client's own log would have.
#[derive(Default)]
struct Requests {
    all: BTreeMap<SubmissionId, Request>,
    next: EventId,
}

impl Requests {
    fn note(&mut self, record: &Record) {
        self.next = EventId(record.id.0 + 1);
        match record.what {
            EventKind::Asked { submission, .. } => {
                self.all.entry(submission).or_insert(Request {
                    sent: record.at,
                    confirmed: None,
                });
            }
            EventKind::Answered { submission, .. } => {
                self.all.get_mut(&submission).unwrap().confirmed = Some(record.at);
            }
            _ => {}
        }
    }

    /// From the first write that waits until the next that is confirmed, if that takes 200 ms.
    fn outages(&self) -> Vec<(Instant, Option<Instant>)> {
        let confirmations = self
            .all
            .iter()
            .filter_map(|(id, request)| Some((request.confirmed?, *id)));
        let mut confirmations = Vec::from_iter(confirmations);
        confirmations.sort();
        let mut outages = Vec::new();
        let mut previous = (Instant::ZERO, None);
        for (to, id) in confirmations {
            let (confirmed_at, newest) = previous;
            // A write that a later one has overtaken waits only if its client still asks for it.
            let waits = |(other, request): &(&SubmissionId, &Request)| {
                Some(**other) > newest || request.confirmed.is_some_and(|at| at > confirmed_at)
            };
            let from = self.all.iter().find(waits).unwrap().1.sent.max(confirmed_at);
            if to.since(from).0 >= 200_000 {
                outages.push((from, Some(to)));
            }
            previous = (to, newest.max(Some(id)));
        }
        outages
    }
}

/// Three to seven nodes of either variant, with a client that retries soon or late.
fn writing_lab(seed: u64) -> Lab {
    let mut settings = match seed % 3 {
        0 => default_run::settings(),
        1 => Settings::plain().for_traffic(),
        _ => Settings::plain().with_known_client(),
    };
    settings.nodes = 3 + u32::try_from(mix(seed, 0) % 5).unwrap();
    if seed % 4 > 1 {
        settings = settings.for_figure_2();
    }
    let variant = if seed % 4 == 3 {
        Variant::Figure2Only
    } else {
        Variant::WithExtensions
    };
    let mut lab = Lab::with(
        variant.start_with_exact(settings, seed, None).unwrap(),
        Speed::default(),
    );
    lab.advance_to(Instant(2_000_000));
    client::set_writing(&mut lab, true);
    lab
}

#[test]
fn marked_outages_are_those_of_the_requests() {
    use Command::{PauseNode, RepairAll, SlowDisk, SplitNetwork, Stop, TimeOut};
    /// A disk stalls between two writes, long after another was slowed.
    const RARE_SEED: u64 = 172;
    let mut total = 0;
    for seed in sweep::sample(0..200).chain([RARE_SEED]) {
        let mut lab = writing_lab(seed);
        let mut requests = Requests::default();
        let mut play = |lab: &mut Lab, millis| {
            for _ in 0..millis / 20 {
                lab.advance_to(lab.now().plus(Micros::from_millis(20)));
                let findings = judge::findings(&lab.caption(), lab.cluster());
                assert_eq!(findings, [""; 0], "seed {seed} at {}", lab.now());
            }
            let records = lab.cluster().journal().since(requests.next);
            records.for_each(|record| requests.note(record));
        };
        for step in 1..=6 {
            let draw = |salt: u64, limit: u64| mix(seed, 10 * step + salt) % limit;
            play(&mut lab, 20 + draw(0, 1_500));
            let any = NodeId(1 + u32::try_from(draw(1, lab.cluster().nodes().into())).unwrap());
            let node = lab.cluster().leader().filter(|_| draw(2, 3) > 0).unwrap_or(any);
            let commands = [
                Stop,
                PauseNode,
                SlowDisk,
                SplitNetwork,
                TimeOut,
                RepairAll,
                RepairAll,
            ];
            match commands.get(usize::try_from(draw(3, 9)).unwrap()) {
                Some(command) if command.available(&Facts::of(&lab, Some(node))) => {
                    command.run_on(node, &mut lab);
                }
                _ if node != any => lab.toggle_link(node.min(any), node.max(any)),
                _ => _ = lab.act(Action::StallDisk { node }),
            }
        }
        play(&mut lab, 1_000);
        RepairAll.run(&mut lab);
        play(&mut lab, 4_000);
        let marked = lab.run().writes().outages().iter();
        let marked = Vec::from_iter(marked.map(|outage| (outage.from, outage.to)));
        assert_eq!(marked, requests.outages(), "seed {seed}");
        total += marked.len();
    }
    println!("{total} outages");
    assert!(total > 0);
}

/// The broken link of Cloudflare's outage in 2020, with a client that retries only after a second.
#[test]
fn caption_tells_the_sum_of_the_outages_that_one_cut_link_causes() {
    let mut longest_series = 0;
    for seed in 0..12 {
        let mut visit = Visit::new(settings());
        let settings = Settings {
            nodes: 3,
            ..Settings::plain().with_known_client().for_figure_2()
        };
        visit.run = Run::new(settings, seed).unwrap();
        visit.play(1_500);
        visit.act(raft_narration::conditions::START_WRITING, 500);
        let a = visit.run.cluster().leader().unwrap();
        let b = NodeId(a.0 % 3 + 1);
        visit.act(Action::CutBoth { a, b }, 0);
        visit.run.advance_to(Instant(12_000_000));
        visit.look();
        let outages = visit.run.writes().outages();
        let lengths = outages
            .iter()
            .map(|outage| outage.to.unwrap().since(outage.from).0);
        let total = hundredths(Micros(lengths.sum()));
        let says = visit.caption().says;
        assert!(
            says.starts_with("Writes resumed") && says.contains(&total),
            "seed {seed}: {says} {outages:?}"
        );
        longest_series = longest_series.max(outages.len());
    }
    assert!(longest_series >= 3);
}

/// The run has begun its writes with an action whose events tell only of a retry.
#[test]
fn old_link_has_the_outages_of_its_requests() {
    const LINK: &str =
        "run=Ac6Qr-IsASwA0_8DsYABAwAAAAAqG_PErWv48ngCh74BACqAgALAuALktNkCAAcGAQK8v6UFAA&event=8821";
    let recording = raft_sim::link::Link::from_fragment(LINK).unwrap().recording;
    let mut run = Run::open(&recording).unwrap();
    let mut requests = Requests::default();
    for tenths in 1..=recording.end.at.0.div_ceil(100_000) {
        run.advance_to(Instant(tenths * 100_000).min(recording.end.at));
        let records = run.cluster().journal().since(requests.next);
        records.for_each(|record| requests.note(record));
    }
    assert_eq!(run.cluster().fingerprint(), recording.fingerprint);
    let marked = Vec::from_iter(
        run.writes()
            .outages()
            .iter()
            .map(|outage| (outage.from, outage.to)),
    );
    let mut expected = requests.outages();
    expected.retain(|(from, _)| *from >= run.timeline().reigns[0].from);
    assert_eq!(marked, expected);
    assert_eq!(marked.len(), 3, "{marked:?}");
}

#[test]
fn action_in_the_past_forgets_the_later_outages() {
    let mut visit = Visit::writing(settings());
    let before = visit.run.cluster().now();
    visit.act(Action::Stop { node: A }, 1_500);
    let from = visit.run.writes().outages()[0].from;
    visit.run.seek(from.plus(Micros::from_millis(230)));
    visit.run.act(Action::MendAll).unwrap();
    assert_eq!(
        visit.run.writes().outages(),
        [raft_sim::traffic::Outage { from, to: None }]
    );
    visit.run.seek(before);
    visit.run.act(Action::MendAll).unwrap();
    assert_eq!(visit.run.writes().outages(), []);
}

#[test]
fn equal_waits_for_a_slow_disk_are_all_outages_so_a_cure_has_fewer() {
    let mut slow = Run::new(settings(), 0x2a).unwrap();
    slow.advance_to(Instant(2_000_000));
    let settings = raft_narration::topology::disks::SLOW;
    slow.act(raft_narration::conditions::START_WRITING).unwrap();
    slow.act(Action::SetDisk { node: A, settings }).unwrap();
    slow.advance_to(Instant(2_695_000));
    let mut cured = slow.clone();
    cured.act(Action::Transfer { node: A, to: B }).unwrap();
    for run in [&mut slow, &mut cured] {
        run.advance_to(Instant(7_000_000));
        let dots = run.writes().confirmed(Instant::ZERO, run.end(), usize::MAX);
        assert_eq!(run.cluster().confirmed_writes(), dots.len() as u64);
    }
    let ended = |run: &Run| {
        run.writes()
            .outages()
            .iter()
            .filter(|outage| outage.to.is_some())
            .count() as u64
    };
    assert_eq!(ended(&slow), slow.cluster().confirmed_writes());
    assert_eq!(ended(&cured), 3);
    assert!(cured.cluster().confirmed_writes() > slow.cluster().confirmed_writes() + 10);
}

#[test]
fn equal_waits_on_slow_links_are_no_outages() {
    let mut visit = Visit::idle(settings());
    visit.act(raft_narration::conditions::START_WRITING, 500);
    for action in preset_named("WAN").actions(visit.run.cluster()) {
        visit.act(action, 0);
    }
    visit.play(2_000);
    assert_eq!(visit.run.writes().outages(), []);
}
