//! What a screen reader says during a chapter or a card, in place of the story.

use crate::features::tour::chapter::title;
use crate::features::tour::texts as words;
use crate::i18n::language;
use raft_lab::modes::card::OpenCard;
use raft_lab::{Lab, LessonPosition};
use raft_lessons::Progress;

/// Returns only the latest news of the step, because every change of this text is read out whole.
pub fn announcement(lab: &Lab, at: &LessonPosition) -> Option<String> {
    let chapter = lab.modes().chapter()?;
    let (guide, number) = (chapter.guide(), chapter.number());
    let (stop, is_done) = (guide.stop(), at.progress == Progress::Done);
    let says = stop.says(is_done).plain(language());
    let exercise = stop.exercise.as_ref();
    let mut parts: Vec<String> = Vec::new();
    if let Some((predict, right)) = stop.predict.as_ref().zip(at.answer) {
        parts.extend(at.guessed.map(|guessed| {
            if guessed == right {
                words::RIGHT
            } else {
                words::WRONG
            }
            .into()
        }));
        parts.extend(
            predict
                .answers
                .get(right)
                .map(|(answer, _)| answer.plain(language())),
        );
    } else if exercise.is_some() && (is_done || at.showing) {
        parts.push(if is_done { words::DONE } else { words::SHOWING }.into());
    } else if at.lacks_majority {
        parts.push(words::NO_MAJORITY.into());
    } else if at.is_hint_shown {
        parts.extend(
            exercise
                .and_then(|exercise| exercise.hint.as_ref())
                .map(|hint| hint.plain(language())),
        );
    }
    if stop.says(is_done) != stop.says(false) {
        parts.push(says);
    } else if parts.is_empty() {
        if at.stop == 0 {
            parts.push(format!("{}:", title(guide, number)));
            parts.extend((number > Some(0)).then(|| format!("{}.", words::NEW_CLUSTER)));
        }
        parts.push(says);
        parts.extend(exercise.map(|exercise| exercise.task.plain(language())));
        parts.extend(
            stop.predict
                .as_ref()
                .map(|predict| predict.question.plain(language())),
        );
    }
    if let Some(card) = lab.modes().card().and_then(OpenCard::lesson) {
        parts.extend([words::RULE_PURPOSE.into(), card.why.plain(language())]);
    }
    Some(parts.join(" "))
}
