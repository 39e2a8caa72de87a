//! A sweep over first visits with one click before the first invitation: on any node, any link, or the client.
//!
//! With `--no-capture`, `RAFTARIUM_VISIT=SEED` prints the captions of one.

use super::audience::Audience;
use super::visit::number_in;
use super::*;
use crate::narration::tests::story::judge::tally::Tally;
use raft_sim::raft::random::mix;

/// Words of the first sentences, in their order.
const SENTENCES: [&str; 8] = [
    "First, the nodes elect",
    "asks the others for their votes",
    "It needs three of the five votes",
    "heartbeats",
    "Each node keeps a log",
    "Every write goes through the leader",
    "It stays dashed until",
    "It now survives",
];
const CLIENT_SENTENCE: usize = 6;
/// A cut link of the first leader, and a write that overtakes its election.
const RARE_VISITS: [u64; 3] = [103, 118, 111];
/// Three minutes.
const FRAMES_MAX: u32 = 1_800;

fn frames_of_sentences() -> [u64; SENTENCES.len()] {
    let mut lab = first_visit(Speed::AUTO);
    let mut frames = [0; SENTENCES.len()];
    let mut bound = sweep::Bound::new(3_000, "the first invitation");
    while !lab.is_invited() {
        bound.count();
        frames[SENTENCES
            .iter()
            .position(|words| text(&lab).contains(words))
            .unwrap()] += 1;
        frame(&mut lab);
    }
    frames
}

/// Returns the findings of a visit. The seed counts through the targets, whether the visitor then accepts the
/// invitations, and the sentences. The first seeds click before the first frame, as during the download.
fn visit(seed: u64, frames: &[u64], prints: bool) -> Vec<String> {
    let (target, accepts, round) = (
        seed % TARGETS,
        (seed / TARGETS).is_multiple_of(2),
        seed / TARGETS / 2,
    );
    let sentence = usize::try_from(round.saturating_sub(1)).unwrap() % SENTENCES.len() + 1;
    let mut lab = first_visit(Speed::AUTO);
    play_until(&mut lab, |lab| text(lab).contains(SENTENCES[sentence - 1]));
    for _ in 0..round.min(1) * (mix(seed, 0) % frames[sentence - 1]) {
        frame(&mut lab);
    }
    let (mut audience, mut said) = (Audience::new(prints), String::new());
    let mut stopped_leader = (lab.cluster().leader()).filter(|leader| u64::from(leader.0) == target + 1);
    audience.note_action(&lab);
    click(&mut lab, target);
    match target {
        CLIENT => audience.note_action(&lab),
        _ => audience.note_gesture(&lab),
    }
    let is_click_told = ["You ", "client sends"]
        .iter()
        .any(|words| lab.caption().says.contains(words));
    let mut has_election = sentence >= 4;
    let mut has_commit = sentence == 8;
    let mut has_failover = false;
    for number in 0..FRAMES_MAX {
        let (caption, leader) = (lab.caption(), lab.cluster().leader());
        let announces = ["is the leader", "is leader of term", "takes over"]
            .iter()
            .any(|words| caption.says.contains(words));
        has_election |= announces;
        has_commit |= caption.says == "x=5 is committed.";
        has_failover |= announces && stopped_leader.is_some();
        said = said + &caption.says + &caption.why;
        if has_failover && has_commit && said.contains(SENTENCES[7]) {
            break;
        }
        if accepts && number % 20 == 0 && lab.is_invited() {
            lab.accept_invitation();
            audience.note_gesture(&lab);
        } else {
            audience.frame(&mut lab);
        }
        let is_stopped = |node: &NodeId| lab.cluster().running(*node) == Some(raft_sim::Running::Stopped);
        stopped_leader = stopped_leader.or(leader.filter(is_stopped));
    }
    let told = [
        (is_click_told, "the click"),
        (has_election, "an election"),
        (has_commit, "a commit"),
        (has_failover, "a failover"),
    ];
    // The client is out of sight until its sentence. A write before that overtakes the sentences.
    let can_show = target != CLIENT || sentence >= CLIENT_SENTENCE;
    // Not all vote for a candidate that has a rival. The story then says who did.
    let said = said.replace("was also a candidate", SENTENCES[2]);
    let sentences = SENTENCES[sentence..]
        .iter()
        .map(|words| (!can_show || said.contains(words), *words));
    let untold = told.into_iter().chain(sentences).filter(|(is_told, _)| !is_told);
    let mut findings = audience.findings;
    findings.extend(untold.map(|(_, what)| format!("untold: {what}")));
    findings
}

#[test]
fn opening_goes_on_after_any_early_click() {
    let only = number_in("RAFTARIUM_VISIT");
    let seeds: Vec<_> = match only {
        Some(seed) => vec![seed],
        None => (0..TARGETS)
            .chain(RARE_VISITS)
            .chain(sweep::sample(TARGETS..TARGETS * 2 * 9))
            .collect(),
    };
    let frames = frames_of_sentences();
    let mut tally = Tally::default();
    for seed in seeds {
        tally.add(&seed.to_string(), visit(seed, &frames, only.is_some()));
    }
    tally.assert_empty();
}

#[test]
fn page_waits_for_a_visitor_who_has_stopped_most_nodes() {
    let mut lab = first_visit(Speed::AUTO);
    lab.act_all(NODES[..3].iter().map(|&node| Action::Stop { node }));
    (0..1_000).for_each(|_| frame(&mut lab));
    assert_eq!(lab.caption().says, "Too few nodes are running.");
    assert_eq!(invitation(&lab).unwrap().label(), "Restart all");
    lab.accept_invitation();
    assert_ne!(lab.caption().says, "Too few nodes are running.");
    play_until(&mut lab, |lab| lab.caption().why.contains(SENTENCES[7]));
    play_until(&mut lab, |lab| {
        matches!(invitation(lab), Some(Invitation::StopLeader(_)))
    });
}
