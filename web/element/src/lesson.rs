//! The panel of a lesson as plain data, from which `raft-cluster.ts` builds its texts and buttons.

use raft_lab::Lab;
use raft_lab::LessonPosition;
use raft_lab::modes::challenge::Game;
use raft_lab::modes::chapter::tour;
use raft_lessons::{Caption, Guide, Lesson, LessonLink, Progress, Verdict};
use raftarium_web::features::embed::lesson::{has_ended, needs_client};
use raftarium_web::features::tour::texts as words;
use raftarium_web::i18n::{Text, language};
use serde::Serialize;
use wasm_bindgen::prelude::wasm_bindgen;

#[wasm_bindgen(typescript_custom_section)]
const TYPES: &str = r#"
/** The current step of a chapter, or a challenge. All texts are plain text. */
export interface LessonState {
  /** Such as "2 of 8". Empty in a challenge. */
  position: string;
  /** The question or the exercise, or "". */
  task: string;
  /** Such as "You were right.", or "". */
  result: string;
  /** The hints that the reader has asked for, or "". */
  hints: string;
  answers: string[];
  /** The index of the reader's answer. */
  chosen: number | null;
  /** The index of the right answer, once the run has shown it. */
  right: number | null;
  /** Whether the reader may need to send a command now. */
  needsClient: boolean;
  /** The labels of the buttons; null if a button has nothing to do. */
  buttons: Record<"back" | "next" | "hint", string | null>;
}
"#;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct LessonState {
    position: String,
    pub(crate) task: String,
    pub(crate) result: String,
    hints: String,
    answers: Vec<String>,
    chosen: Option<usize>,
    right: Option<usize>,
    needs_client: bool,
    buttons: Buttons,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
struct Buttons {
    back: Option<&'static str>,
    next: Option<&'static str>,
    hint: Option<&'static str>,
}

impl LessonState {
    pub(crate) fn of(lab: &Lab) -> Option<Self> {
        let at = lab.lesson_position()?;
        let mut state = match lab.modes().challenge() {
            Some(game) => Self::of_challenge(game, &at),
            None => Self::of_chapter(lab.modes().chapter()?.guide(), &at),
        };
        state.buttons.next = state.buttons.next.filter(|_| !has_ended(lab));
        state.needs_client = needs_client(lab);
        Some(state)
    }

    fn of_chapter(guide: &Guide, at: &LessonPosition) -> Self {
        let (question, exercise) = (guide.stop().predict.as_ref(), guide.stop().exercise.as_ref());
        let task = question
            .map(|asked| &asked.question)
            .or(exercise.map(|exercise| &exercise.task));
        let is_exercising = at.progress == Progress::Tries && !at.showing;
        let hint = exercise
            .and_then(|exercise| exercise.hint.as_ref())
            .filter(|_| is_exercising);
        let is_done = at.progress == Progress::Done;
        let result = match at.guessed.zip(at.answer) {
            Some((guessed, answer)) if guessed == answer => Some(words::RIGHT),
            Some(_) => Some(words::WRONG),
            None if at.showing => Some(words::SHOWING),
            None => exercise.filter(|_| is_done).map(|_| words::DONE),
        };
        let next = match (is_done, is_exercising) {
            (true, _) => words::CONTINUE,
            (false, true) => words::SHOW_ME,
            (false, false) => words::SKIP,
        };
        let answers = question.iter().flat_map(|asked| &asked.answers);
        let plain = |caption: &Caption| caption.plain(language());
        Self {
            position: words::stop_of(at.stop + 1, guide.chapter().stops.len()),
            task: task.map(plain).unwrap_or_default(),
            result: result.map_or("", Text::now).to_owned(),
            hints: hint.filter(|_| at.is_hint_shown).map(plain).unwrap_or_default(),
            answers: answers.map(|(answer, _)| plain(answer)).collect(),
            chosen: at.guessed,
            right: at.answer,
            buttons: Buttons {
                back: Some(words::BACK.now()),
                next: Some(next.now()),
                hint: (hint.is_some() && !at.is_hint_shown).then(|| words::HINT.now()),
            },
            ..Self::default()
        }
    }

    fn of_challenge(game: &Game, at: &LessonPosition) -> Self {
        let hints = at.hints;
        let (challenge, verdict) = (game.challenge(), game.referee().verdict());
        let is_solved = matches!(verdict, Verdict::Solved { .. });
        let shown = challenge.hints.iter().take(hints).filter(|_| !is_solved);
        Self {
            result: match (verdict, game.loss()) {
                (Verdict::Solved { moves, .. }, _) => raft_lab::texts::solved(moves, challenge.par),
                (_, Some(loss)) => loss.to_string(),
                (_, None) => at.news.clone().unwrap_or_default(),
            },
            hints: shown
                .map(|hint| hint.plain(language()))
                .collect::<Vec<_>>()
                .join(" "),
            buttons: Buttons {
                back: Some(words::AGAIN.now()),
                next: (!is_solved && !at.showing).then(|| words::SHOW_ME.now()),
                hint: (!is_solved && hints < challenge.hints.len()).then(|| words::HINT.now()),
            },
            ..Self::default()
        }
    }
}

/// Presses the button `back`, `next` or `hint`.
pub(crate) fn press(button: &str, lab: &mut Lab) {
    let Some(at) = lab.lesson_position() else { return };
    let is_challenge = lab.modes().challenge().is_some();
    match button {
        "back" if is_challenge => lab.try_again(),
        "back" => lab.go_back(),
        "next" if at.progress == Progress::Tries && !at.showing => lab.show_solution(),
        "next" => _ = lab.go_on(),
        "hint" => lab.hint(),
        _ => {}
    }
}

/// Begins a lesson at the step with the name `stop`, or else at its first.
pub(crate) fn begin(text: &str, stop: Option<&str>, lab: &mut Lab) -> Result<(), String> {
    match Lesson::check(text).map_err(|faults| faults.to_string())? {
        Lesson::Chapter(chapter) => {
            let stop = stop.and_then(|stop| chapter.stop(stop));
            lab.begin_chapter(*chapter, None, stop.unwrap_or(0));
        }
        Lesson::Challenge(challenge) => lab.begin_challenge(*challenge, None),
    }
    Ok(())
}

/// Begins the lesson that a fragment names: `tour/CHAPTER/STEP` or `lesson=...`. Returns `None` for any other text.
pub(crate) fn follow(fragment: &str, lab: &mut Lab) -> Option<Result<(), String>> {
    if fragment.starts_with("lesson=") {
        let link = LessonLink::from_fragment(fragment).map_err(|error| error.to_string());
        return Some(link.and_then(|link| begin(&link.text, link.stop.as_deref(), lab)));
    }
    let mut parts = fragment.split('/');
    parts.next().filter(|first| *first == "tour")?;
    tour::load_built_in();
    let name = parts.next();
    let position = name.map_or(Some((0, 0)), |name| tour::find(name, parts.next()));
    let found = position.and_then(|(number, stop)| Some((tour::chapter(number)?, number, stop)));
    let begun = found.map(|(chapter, number, stop)| lab.begin_chapter(chapter, Some(number), stop));
    Some(begun.ok_or_else(|| format!("the tour has no chapter {:?}", name.unwrap_or_default())))
}
