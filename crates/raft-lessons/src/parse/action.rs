//! Parses the actions of a lesson.

use super::suggest;
use super::words::Words;
use crate::action::{LessonAction, MemberChange, NodeAction};
use crate::node_ref::NodeRef;
use raft_sim::raft::Transition;
use raft_sim::{LinkSettings, MessageKind, Micros, NodeSetting, Settings, traffic};

/// The first words of all actions that are not in [`NodeAction::WRITTEN`]. The error for an unknown action
/// uses them to suggest a correction.
const FIRST_WORDS: [&str; 20] = [
    "submit",
    "cut",
    "mend",
    "mend all",
    "partition",
    "add node",
    "leave joint",
    "members",
    "transfer to",
    "links",
    "link",
    "disk",
    "clock",
    "jump the clock of",
    "timeouts",
    "drop",
    "start writing",
    "stop writing",
    "pre-vote",
    "check-quorum",
];

pub(super) fn read(words: &mut Words<'_>) -> Result<LessonAction, String> {
    let action = read_action(words)?;
    words.end()?;
    Ok(action)
}

fn read_action(words: &mut Words<'_>) -> Result<LessonAction, String> {
    if words.take("start writing") {
        return Ok(LessonAction::StartWriting(pause(words)?));
    }
    // A lesson may have called a node `writing`.
    if !words.is_called("writing") && words.take("stop writing") {
        return Ok(LessonAction::StopWriting);
    }
    for (name, setting) in [
        ("pre-vote", NodeSetting::PreVote),
        ("check-quorum", NodeSetting::CheckQuorum),
    ] {
        if words.take(name) {
            let on = words.take("on");
            if !on && !words.take("off") {
                return Err(format!("\"{name}\" must be followed by `on` or `off`"));
            }
            return Ok(LessonAction::Switch(setting, on));
        }
    }
    for (written, simple) in NodeAction::WRITTEN {
        if words.take(written) {
            return Ok(LessonAction::Node(simple, words.node_ref()?));
        }
    }
    if words.take("submit") {
        let node_ref = words.node_ref()?;
        let command = words.rest();
        return match raft_sim::kv::ClientRequest::parse(&command) {
            Ok(_) => Ok(LessonAction::Submit(node_ref, command)),
            Err(error) => Err(error.to_string()),
        };
    }
    if words.take("cut") {
        let (from, one_way, to) = link_ends(words)?;
        return Ok(LessonAction::Cut(from, to, !one_way));
    }
    if words.take("mend all") {
        return Ok(LessonAction::MendAll);
    }
    if words.take("mend") {
        let (from, one_way, to) = link_ends(words)?;
        return Ok(LessonAction::Mend(from, to, !one_way));
    }
    if words.take("partition") {
        let mut side = vec![words.node_ref()?];
        while !words.is_done() {
            side.push(words.node_ref()?);
        }
        return Ok(LessonAction::Partition(side));
    }
    if words.take("add node") {
        return Ok(LessonAction::AddNode);
    }
    if words.take("leave joint") {
        return Ok(LessonAction::LeaveJoint);
    }
    if words.take("members") {
        return members(words);
    }
    if words.take("transfer to") {
        return Ok(LessonAction::Transfer(words.node_ref()?));
    }
    if words.take("links") {
        return Ok(LessonAction::Links(None, link_settings(words)?));
    }
    if words.take("link") {
        let (from, _, to) = link_ends(words)?;
        return Ok(LessonAction::Links(Some((from, to)), link_settings(words)?));
    }
    if words.take("disk") {
        return Ok(LessonAction::Disk(words.node_ref()?, words.duration()?));
    }
    if words.take("clock") {
        let node_ref = words.node_ref()?;
        let written = words.rest();
        let percent = written
            .strip_suffix('%')
            .and_then(|percent| percent.parse::<u32>().ok());
        return match percent {
            Some(percent @ 10..=1_000) => Ok(LessonAction::Clock(node_ref, percent * 10_000)),
            _ => Err(format!(
                "\"{written}\" is not the speed of a clock: write `110%`, from `10%` to `1000%`"
            )),
        };
    }
    if words.take("jump the clock of") {
        return Ok(LessonAction::Jump(words.node_ref()?, words.duration()?));
    }
    if words.take("timeouts") {
        return Ok(LessonAction::Timing(
            words.node_ref()?,
            words.duration()?,
            words.duration()?,
        ));
    }
    if words.take("drop") {
        let kinds = [
            ("vote to", MessageKind::RequestVote),
            ("answer to", MessageKind::AppendEntriesReply),
            ("append to", MessageKind::AppendEntries),
            ("heartbeat to", MessageKind::Heartbeat),
        ];
        let kind = kinds.into_iter().find(|(written, _)| words.take(written));
        let Some((_, kind)) = kind else {
            return Err(
                "`drop` needs a kind of message: `drop append to B` (or vote, answer, heartbeat)".into(),
            );
        };
        return Ok(LessonAction::Drop(kind, words.node_ref()?));
    }
    let rest = words.rest();
    let simple = NodeAction::WRITTEN.iter().map(|(written, _)| *written);
    let suggestion = suggest::corrected(&rest, simple.chain(FIRST_WORDS));
    let examples = "examples are `stop A`, `cut A B` and `submit A set x 5`";
    Err(format!(
        "unknown action \"{rest}\"{}",
        suggest::did_you_mean(suggestion, examples)
    ))
}

/// Parses the optional `pause 100ms` after `start writing`.
fn pause(words: &mut Words<'_>) -> Result<Micros, String> {
    if !words.take("pause") {
        return Ok(traffic::PAUSE);
    }
    let pause = words.duration()?;
    if (traffic::PAUSE_MIN..=Settings::DELAY_MAX).contains(&pause) {
        Ok(pause)
    } else {
        Err(format!(
            "the client cannot pause for {pause}: write `1ms` to `60s`"
        ))
    }
}

/// Parses a link: `A B` means both directions, `A to B` only the direction from A to B. The returned `bool`
/// is `true` for `A to B`.
fn link_ends(words: &mut Words<'_>) -> Result<(NodeRef, bool, NodeRef), String> {
    let from = words.node_ref()?;
    let one_way = words.take("to");
    Ok((from, one_way, words.node_ref()?))
}

fn members(words: &mut Words<'_>) -> Result<LessonAction, String> {
    let transition = if words.take("joint until told") {
        Transition::Joint { auto_leave: false }
    } else if words.take("joint") {
        Transition::Joint { auto_leave: true }
    } else {
        Transition::Auto
    };
    let mut steps = Vec::new();
    while !words.is_done() {
        steps.push(if words.take("learner") {
            MemberChange::Learner(words.node_ref()?)
        } else if words.take("voter") {
            MemberChange::Voter(words.node_ref()?)
        } else if words.take("remove") {
            MemberChange::Removed(words.node_ref()?)
        } else {
            return Err(format!(
                "unknown change \"{}\": write `learner F`, `voter F` or `remove A`",
                words.rest()
            ));
        });
    }
    if steps.is_empty() {
        return Err("`members` needs a change: `members learner F`".into());
    }
    Ok(LessonAction::Members(steps, transition))
}

/// Parses link settings: a latency such as `20ms`, then optionally `loss 10%`, `jitter 4ms` and `twice 5%`
/// (duplicated messages).
fn link_settings(words: &mut Words<'_>) -> Result<LinkSettings, String> {
    let mut settings = LinkSettings {
        latency: words.duration()?,
        jitter: Micros::ZERO,
        loss_per_million: 0,
        duplicate_per_million: 0,
    };
    loop {
        if words.take("loss") {
            settings.loss_per_million = words.percentage()?;
        } else if words.take("twice") {
            settings.duplicate_per_million = words.percentage()?;
        } else if words.take("jitter") {
            settings.jitter = words.duration()?;
        } else {
            break;
        }
    }
    settings.validate().map_err(|error| error.to_string())?;
    Ok(settings)
}
