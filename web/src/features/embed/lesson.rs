//! What readers can do with a lesson in a frame, which has no lab and no dialogs to lead them to.

use crate::features::request::Reply;
use crate::features::tour::state as tour;
use crate::features::tour::view::Press;
use raft_lab::Lab;
use raft_lab::modes::chapter::OpenChapter;

use raft_lessons::{Kind, LessonAction, Progress};

/// Handles a button of the lesson's panel. Ignores those that leave the lesson.
pub fn press(press: Press, lab: &mut Lab) -> Reply {
    let stays_in_lesson = match press {
        Press::Continue => !has_ended(lab),
        Press::Back => tour::before_chapter(lab).is_none(),
        Press::TryAgain | Press::Undo | Press::Show | Press::Hint | Press::Guess(_) => true,
        _ => false,
    };
    if !stays_in_lesson {
        return Reply::NOTHING;
    }
    tour::press(press, lab)
}

/// Returns `true` if the last step of a chapter is complete.
pub fn has_ended(lab: &Lab) -> bool {
    let guide = lab.modes().chapter().map(OpenChapter::guide);
    guide.is_some_and(|guide| guide.is_last() && guide.progress() == Progress::Done)
}

/// Returns `true` if readers may change the cluster: in an exercise or a challenge.
pub fn is_hands_on(lab: &Lab) -> bool {
    lab.is_in_exercise() || lab.modes().challenge().is_some()
}

/// Returns `true` if the open exercise or challenge may need a command from the client.
pub fn needs_client(lab: &Lab) -> bool {
    if let Some(chapter) = lab.modes().chapter() {
        let mut solution = chapter
            .guide()
            .stop()
            .exercise
            .iter()
            .flat_map(|exercise| &exercise.shown);
        return lab.is_in_exercise() && solution.any(|action| matches!(action, LessonAction::Submit(..)));
    }
    lab.modes()
        .challenge()
        .is_some_and(|game| game.challenge().allowed.contains(&Kind::Submit))
}
