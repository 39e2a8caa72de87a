//! The reader sets the pace of the opening, with *Back* and *Next*.

use super::*;

fn watch(lab: &mut Lab, frames: u32) {
    (0..frames).for_each(|_| frame(lab));
}

#[test]
fn sentence_waits_after_back_or_next_until_play_or_an_action() {
    let ends: [fn(&mut Lab); 2] = [|lab| lab.play(true), |lab| lab.toggle_link(NodeId(1), NodeId(2))];
    for speed in [Speed::AUTO, Speed::new(1, 10)] {
        for (press, end) in [Lab::next_sentence, Lab::previous_sentence].into_iter().zip(ends) {
            let mut lab = first_visit(speed);
            play_until(&mut lab, |lab| lab.caption().says == "A is the leader.");
            press(&mut lab);
            let (shown, start) = (text(&lab), lab.now());
            watch(&mut lab, 600);
            assert!(
                text(&lab) == shown && !lab.playing() && lab.now() > start,
                "{shown}"
            );
            end(&mut lab);
            watch(&mut lab, 300);
            assert!(lab.playing() && lab.opening_progress().begun.contains(&Stage::Write));
        }
    }
}

#[test]
fn next_alone_leads_through_all_invitations_and_back_shows_each_sentence_again() {
    let mut lab = first_visit(Speed::AUTO);
    let mut read = vec![text(&lab)];
    let mut bound = sweep::Bound::new(1_000, "the ending");
    while !has_ended(&lab) {
        bound.count();
        let before = text(&lab);
        lab.next_sentence();
        assert_ne!(text(&lab), before, "Next seems dead");
        watch(&mut lab, u32::try_from(read.len() % 3).unwrap() * 20);
        if !text(&lab).starts_with("Now ") {
            read.push(text(&lab));
        }
        assert!(read.len() < 100, "{read:#?}");
    }
    for words in ["You stopped A", "You healed", "You split", "nobody was promised"] {
        assert!(read.iter().any(|text| text.contains(words)), "{words}: {read:#?}");
    }
    assert!(
        read.last().unwrap().starts_with("You stopped a leader"),
        "{read:#?}"
    );
    for expected in read.iter().rev().skip(1) {
        lab.previous_sentence();
        assert_eq!(text(&lab), *expected, "{read:#?}");
    }
}
