//! What someone sees who only watches. Frames are counted, so the machine's speed does not matter.

use super::audience::Audience;
use super::*;
use raft_narration::i18n::{Language, set_language};
use raft_narration::story::entry::label;
use raft_sim::{Index, MessageKind, PacketKind};

/// A caption, and what was in sight while it stood.
struct Shown {
    says: String,
    words: usize,
    stage: Stage,
    first_frame: usize,
    frames: usize,
    invited_frames: usize,
    /// The kinds of messages in flight, in each frame.
    messages: Vec<Vec<PacketKind>>,
    crowns: usize,
    /// Each node's cells, in the last frame.
    logs: Vec<Vec<String>>,
}

/// Returns the captions up to the ending.
fn watch(lab: &mut Lab) -> Vec<Shown> {
    let mut shown: Vec<Shown> = Vec::new();
    let mut last_text = String::new();
    for number in 0..3_000 {
        if std::mem::replace(&mut last_text, text(lab)) != last_text {
            println!(
                "{:3} {:3} s {:5} ms  {last_text}",
                shown.len() + 1,
                number / 10,
                lab.now().0 / 1_000
            );
            shown.push(Shown {
                says: lab.caption().says,
                words: last_text.split(' ').count(),
                stage: lab.opening_progress().stage,
                first_frame: number,
                frames: 0,
                invited_frames: 0,
                messages: Vec::new(),
                crowns: NODES
                    .iter()
                    .filter(|node| lab.cluster().role(**node) == Some(Role::Leader))
                    .count(),
                logs: Vec::new(),
            });
        }
        let last = shown.last_mut().unwrap();
        last.frames += 1;
        last.invited_frames += usize::from(lab.is_invited());
        last.messages
            .push(lab.cluster().messages().map(|message| message.kind).collect());
        last.logs = NODES.map(|node| log(lab, node)).to_vec();
        if has_ended(lab) {
            return shown;
        }
        let before = lab.now();
        frame(lab);
        assert!(lab.now() > before, "the picture is frozen");
    }
    panic!("no ending: {last_text}");
}

fn log(lab: &Lab, node: NodeId) -> Vec<String> {
    let entries = (1..).map_while(|index| lab.cluster().entry(node, Index(index)));
    entries
        .map(|entry| format!("{} term {}", label(lab.cluster(), &entry), entry.id.term))
        .collect()
}

#[test]
fn two_crowns_come_within_90_seconds_and_the_ending_within_100() {
    let shown = watch(&mut first_visit(Speed::AUTO));
    let crowns = shown.iter().position(|one| one.crowns == 2).unwrap();
    assert!(crowns < 16 && shown[crowns].first_frame <= 900);
    assert!(shown.len() <= 21 && shown.last().unwrap().first_frame <= 1_000);
}

#[test]
fn every_entry_is_a_write_that_a_caption_names() {
    let shown = watch(&mut first_visit(Speed::AUTO));
    let small = ["x=5 term 1", "y=2 term 2", "x=3 term 2"];
    let large = ["x=5 term 1", "y=2 term 2", "x=8 term 3"];
    let two_leaders = shown
        .iter()
        .find(|one| one.says.starts_with("There are two leaders"));
    let mut logs = two_leaders.unwrap().logs.clone();
    logs.sort();
    assert_eq!(logs, [small, small, large, large, large]);
    assert_eq!(shown.last().unwrap().logs, [large; 5]);
}

#[test]
fn run_has_figure_2_only_and_no_setting_changes() {
    let mut lab = first_visit(Speed::AUTO);
    watch(&mut lab);
    let cluster = lab.cluster();
    assert!(cluster.is_figure_2_only() && !cluster.settings().pre_vote && !cluster.settings().check_quorum);
    assert!(!(lab.run().actions().iter()).any(|done| matches!(done.action, Action::Configure { .. })));
    let second = cluster
        .submissions()
        .find(|write| Some(write.id) == cluster.second_client());
    assert_eq!(second.unwrap().attempts, 1);
}

#[test]
fn each_stage_has_its_sentences_while_their_messages_move() {
    let expected = [
        (Stage::Elect, "First, the nodes elect a leader.", None),
        (
            Stage::Elect,
            "A asks the others for their votes.",
            Some(MessageKind::RequestVote),
        ),
        (
            Stage::Elect,
            "The others vote for A.",
            Some(MessageKind::RequestVoteReply),
        ),
        (Stage::Elect, "A is the leader.", Some(MessageKind::Heartbeat)),
        (Stage::Write, "Each node keeps a log.", None),
        (Stage::Write, "A client sends x=5 to A.", None),
        (
            Stage::Write,
            "A copies x=5 to the others.",
            Some(MessageKind::AppendEntries),
        ),
        (Stage::Write, "x=5 is committed.", None),
        (Stage::Fail, "This page has stopped A.", None),
        (Stage::Fail, "D asks for votes.", Some(MessageKind::RequestVote)),
        (Stage::Fail, "D takes over.", None),
        (Stage::Fail, "y=2 is committed.", None),
        (Stage::Fail, "This page has restarted A.", None),
        (Stage::Split, "This page has split the network.", None),
        (Stage::Split, "A second client sends x=3 to D.", None),
        (Stage::Split, "The large side elects C.", None),
        (
            Stage::Split,
            "There are two leaders, but only C can commit.",
            None,
        ),
        (Stage::Heal, "This page has healed the network.", None),
        (Stage::Heal, "The old leader D steps down.", None),
        (Stage::Heal, "x=3 is replaced by x=8.", None),
        (Stage::Heal, "This page stopped a leader, and cut one off.", None),
    ];
    let shown = watch(&mut first_visit(Speed::AUTO));
    assert_eq!(
        Vec::from_iter(shown.iter().map(|one| (one.stage, &one.says[..]))),
        expected.map(|(stage, says, _)| (stage, says))
    );
    for (one, (.., kind)) in shown.iter().zip(expected) {
        let Some(kind) = kind else { continue };
        let moving = one
            .messages
            .iter()
            .filter(|kinds| kinds.contains(&PacketKind::Raft(kind)));
        assert!(moving.count() * 2 >= one.frames, "{}", one.says);
    }
}

#[test]
fn every_caption_stands_until_it_is_read_at_four_words_a_second() {
    for language in [Language::English, Language::German] {
        set_language(language);
        let mut shown = watch(&mut first_visit(Speed::AUTO));
        shown.pop();
        for one in shown {
            // The first frame of a caption may be the last of the one before.
            assert!(
                (one.frames + 1) * 4 >= one.words * 10,
                "{}: {} frames",
                one.says,
                one.frames
            );
        }
    }
}

#[test]
fn each_of_three_invitations_stands_for_five_seconds() {
    let mut shown = watch(&mut first_visit(Speed::AUTO));
    shown.retain(|one| one.invited_frames > 0);
    assert_eq!(shown.len(), 3);
    let frames: Vec<_> = shown.iter().map(|one| one.invited_frames).collect();
    assert!(frames.iter().all(|frames| *frames >= 50), "{frames:?}");
}

#[test]
fn judge_finds_no_fault_and_the_ending_stays() {
    let mut lab = first_visit(Speed::AUTO);
    let mut audience = Audience::new(false);
    (0..1_200).for_each(|_| audience.frame(&mut lab));
    let ending = text(&lab);
    for _ in 0..600 {
        assert!(has_ended(&lab) && text(&lab) == ending);
        audience.frame(&mut lab);
    }
    assert_eq!(audience.findings, [""; 0]);
    assert!(!lab.cluster().is_writing());
    lab.end_opening();
    frame(&mut lab);
    assert!(!lab.cluster().is_writing());
}
