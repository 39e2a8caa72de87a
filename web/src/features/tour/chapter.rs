//! What a chapter has below the stage: a sentence, an exercise or a question, buttons, and the progress.

use crate::features::tour::caption::{first_sentence_and_rest, rich_text};
use crate::features::tour::texts as words;
use crate::features::tour::view::{Press, bars, button, lesson_classes};
use crate::i18n::HOW_COULD_THEY_ARISE;
use crate::i18n::{Text, language};
use crate::ui::frame::Bands;
use crate::ui::icons::Icon;
use crate::ui::swipe::Swipe;
use crate::ui::translation::translatable;
use raft_lab::LessonPosition;
use raft_lab::command::Command;
use raft_lab::modes::chapter::{solution, tour};
use raft_lessons::Decision;
use raft_lessons::{Card, Exercise, Guide, Prediction, Progress};
use raft_narration::conditions::rule::Rule;
use raft_narration::story::caption::Remedy;
use raft_sim::raft::Step;
use raft_sim::{Action, Cluster, NodeId, node_name};
use yew::prelude::*;

/// Answers with more letters than this, all together, also get the room of the progress.
const SHORT_ANSWERS_LETTERS_MAX: usize = 56;

/// Buttons that the page adds to a chapter.
pub(crate) struct Buttons {
    /// Buttons for commands that an exercise needs but that have no button on the stage.
    pub(crate) tools: Html,
    /// The button that leaves the chapter.
    pub(crate) leave: Html,
    /// The button that follows the sentence of the frame, if it is about a decision.
    pub(crate) step: Html,
    /// What ends a card.
    pub(crate) lesson: Option<Html>,
    pub(crate) has_next_card: bool,
    pub(crate) is_framed: bool,
    /// `None` if the step does not move.
    pub(crate) is_playing: Option<bool>,
}

/// *Open in lab*, where the sentence is about a decision.
pub(crate) fn step_button(decision: Decision, onclick: Callback<MouseEvent>) -> Html {
    translatable(html! {
        <button type="button" class="button course-step" data-command={Command::OpenInLab.name()} title={words::SHOW_STEP_HELP.now()} {onclick}>
            <span>{ words::SHOW_STEP.now() }</span>{ " " }<b>{ words::decision(decision) }</b>
        </button>
    })
}

/// The button that pauses a step while it moves, and replays it afterwards.
fn motion_button(is_playing: Option<bool>, onpress: &Callback<Press>) -> Html {
    let (name, label, icon, press) = match is_playing {
        Some(true) => ("course-pause", words::PAUSE, Icon::Pause, Press::Pause),
        Some(false) => ("course-pause", words::PLAY, Icon::Play, Press::Pause),
        None => ("course-replay", words::REPLAY, Icon::Retry, Press::TryAgain),
    };
    html! {
        <button type="button" class="button round play" data-command={name} aria-label={label.now()}
                title={label.now()} onclick={onpress.reform(move |_: MouseEvent| press)}>{ icon.html() }</button>
    }
}

/// Says why the rule of a card exists, and which project has had the bug. With `onpress`, it offers to compare the runs.
pub(crate) fn lesson_view(card: &Card, onpress: Option<&Callback<Press>>) -> Html {
    html! {
        <p class="course-why">
            <b>{ words::RULE_PURPOSE.now() }</b>{ format!(" {} ", card.why.plain(language())) }
            if let Some((project, href)) = &card.report {
                <a data-command="card-report" href={href.clone()} target="_blank" rel="noopener noreferrer">{ words::had_this_bug(project) }</a>{ " " }
            }
            { for onpress.map(|onpress| button("card-compare", words::COMPARE_WITH_RAFT, "course-compare", Press::Compare, onpress)) }
        </p>
    }
}

/// Returns the button of an exercise that switches a rule, until the rule is switched.
pub(crate) fn switch(guide: &Guide, cluster: &Cluster) -> Option<Remedy> {
    let (rule, on) = solution(guide, cluster).iter().find_map(Rule::switched_by)?;
    Remedy::switch(rule, on, cluster)
}

/// Returns the commands of a chapter's exercise that have no button in the menu of a node.
/// Each has the node that the solution names, because a click on a node does not select it.
pub(crate) fn tools(guide: &Guide, cluster: &Cluster) -> Vec<(Command, Option<NodeId>)> {
    (solution(guide, cluster).into_iter())
        .filter_map(|action| match action {
            Action::MendAll => Some((Command::HealAll, None)),
            Action::ChangeMembers { change, .. } => match change.steps() {
                [Step::Remove(node)] => Some((Command::Remove, Some(*node))),
                _ => None,
            },
            Action::TakeSnapshot { node } => Some((Command::TakeSnapshot, Some(node))),
            _ => None,
        })
        .collect()
}

/// Renders a chapter. `number` is its number in the tour, counted from 0, or `None` for a lesson that a user
/// wrote.
pub(crate) fn chapter_view(
    guide: &Guide,
    number: Option<usize>,
    at: &LessonPosition,
    buttons: Buttons,
    swipe: &Swipe,
    onpress: &Callback<Press>,
) -> Html {
    let turn = onpress.reform(|forward: bool| if forward { Press::Continue } else { Press::Back });
    let [onpointerdown, onpointerup, onpointercancel] = swipe.handlers(&turn);
    let chapter = ChapterView {
        guide,
        number,
        at,
        onpress,
    };
    html! {
        <div class={lesson_classes(buttons.is_framed)} {onpointerdown} {onpointerup} {onpointercancel}
             data-tour={guide.chapter().name.clone()} data-stop={guide.stop().name.clone()}
             data-progress={match at.progress { Progress::Waits => "waits", Progress::Tries => "tries", Progress::Done => "done" }}>
            { if buttons.is_framed { chapter.bands(buttons).html() } else { chapter.stacked(buttons) } }
        </div>
    }
}

struct ChapterView<'a> {
    guide: &'a Guide,
    number: Option<usize>,
    at: &'a LessonPosition,
    onpress: &'a Callback<Press>,
}

impl ChapterView<'_> {
    /// A task or a question is the bold line. Without one, the first sentence is.
    fn bands(&self, buttons: Buttons) -> Bands {
        let Self {
            guide,
            number,
            at,
            onpress,
        } = *self;
        let stop = guide.stop();
        let [first, rest] = first_sentence_and_rest(stop.says(at.progress == Progress::Done), onpress);
        let is_trying = at.progress != Progress::Done && !at.showing;
        Bands {
            pause: self.motion(buttons.is_playing),
            place: html! { <div class="lesson-place">{ progress_view(guide, number, at, onpress) }</div> },
            actions: html! { <>
                { buttons.leave }
                <div class="frame-offers">
                    { self.extras() }
                    if is_trying { { buttons.tools } }
                    { for stop.predict.as_ref().map(|predict| answers_view(predict, at, onpress)) }
                </div>
                { button("course-back", words::BACK, "quiet-button frame-back", Press::Back, onpress) }
                { main_button(guide, number, buttons.has_next_card, at, onpress) }
            </> },
            caption: html! {
                <div class="caption lesson-caption" data-asks={(stop.exercise.is_some() || stop.predict.is_some()).then_some("")}>
                    { self.title() }
                    { for stop.exercise.as_ref().map(|exercise| exercise_view(exercise, at, Html::default(), onpress)) }
                    if let Some(predict) = &stop.predict { <div class="course-ask">{ question_view(predict, at, onpress) }</div> }
                    <div class="lesson-says">
                        <p class="course-caption" data-caption=""><span class="lesson-first">{ first }</span><span class="lesson-rest">{ rest }</span></p>
                        { buttons.step }
                    </div>
                    { for buttons.lesson }
                    { self.loops() }
                </div>
            },
        }
    }

    /// Renders the chapter for another page, or for paper.
    fn stacked(&self, buttons: Buttons) -> Html {
        let Self {
            guide,
            number,
            at,
            onpress,
        } = *self;
        let stop = guide.stop();
        html! { <>
            <div class="course-says">
                { self.title() }
                <p class="course-caption" data-caption="">{ rich_text(stop.says(at.progress == Progress::Done), onpress) }</p>
                { for stop.exercise.as_ref().map(|exercise| exercise_view(exercise, at, buttons.tools, onpress)) }
                if let Some(predict) = &stop.predict {
                    <div class="course-ask">{ question_view(predict, at, onpress) }{ answers_view(predict, at, onpress) }</div>
                }
                { for buttons.lesson }
                { self.loops() }
            </div>
            <div class="course-buttons">
                { button("course-back", words::BACK, "quiet-button", Press::Back, onpress) }
                { main_button(guide, number, buttons.has_next_card, at, onpress) }
                { bars(guide.chapter().stops.len(), at.stop + 1) }
            </div>
        </> }
    }

    fn title(&self) -> Html {
        let stop = self.guide.stop();
        html! {
            if self.at.stop == 0 && stop.exercise.is_none() && stop.predict.is_none() {
                <p class="course-title">
                    <b>{ title(self.guide, self.number) }</b>
                    if self.number > Some(0) { { " " }<span>{ words::NEW_CLUSTER.now() }</span> }
                </p>
            }
        }
    }

    fn motion(&self, is_playing: Option<bool>) -> Html {
        let stop = self.guide.stop();
        html! { if stop.wait.is_some() || stop.exercise.is_some() { { motion_button(is_playing, self.onpress) } } }
    }

    /// The ways on from the last stop of some chapters.
    fn extras(&self) -> Html {
        let Self {
            guide,
            number,
            onpress,
            ..
        } = *self;
        html! { <>
            if number.is_some() && guide.is_last() && guide.chapter().name == "repair" {
                <button type="button" class="button course-extra" data-chapter="figure-7"
                        onclick={onpress.reform(|_: MouseEvent| Press::Chapter(tour::FIGURE_7, 0))}>{ words::TO_FIGURE_7.now() }</button>
            }
            if number == Some(tour::FIGURE_7) && guide.is_last() {
                { button("logs-history", HOW_COULD_THEY_ARISE, "course-extra", Press::LogsHistory, onpress) }
            }
        </> }
    }

    /// Names the members of each outline, for screen readers.
    fn loops(&self) -> Html {
        let lines = self.at.focus.loops.iter().map(|group| {
            let members = Vec::from_iter(group.members.iter().map(|node| node_name(*node).to_string()));
            html! { <p class="unseen">{ format!("{}: {}", group.text, members.join(", ")) }</p> }
        });
        lines.collect()
    }
}

pub(super) fn title(guide: &Guide, number: Option<usize>) -> String {
    let title = guide.chapter().title.plain(language());
    match number {
        Some(number) if number < raft_lessons::CORE_CHAPTERS => format!("{}. {title}", number + 1),
        _ => title,
    }
}

/// The button that shows the solution, skips ahead or continues. It is highlighted when the current step of
/// the chapter is complete.
fn main_button(
    guide: &Guide,
    number: Option<usize>,
    has_next_card: bool,
    at: &LessonPosition,
    onpress: &Callback<Press>,
) -> Html {
    let follows = number.is_some_and(tour::has_next);
    let (name, label, class, press): (_, Text, _, _) = match at.progress {
        Progress::Tries if !at.showing => ("course-show", words::SHOW_ME, "", Press::Show),
        Progress::Tries | Progress::Waits => ("course-continue", words::SKIP, "", Press::Continue),
        Progress::Done => {
            let label = match (guide.is_last(), follows) {
                (false, _) => words::CONTINUE,
                (true, true) => words::NEXT_CHAPTER,
                (true, false) if has_next_card => words::NEXT_CARD,
                (true, false) if number == Some(tour::FIGURE_7) => words::EDIT_LOGS,
                (true, false) => words::FINISH,
            };
            ("course-continue", label, "strong", Press::Continue)
        }
    };
    button(name, label, class, press, onpress)
}

fn exercise_view(exercise: &Exercise, at: &LessonPosition, tools: Html, onpress: &Callback<Press>) -> Html {
    let done = at.progress == Progress::Done;
    let hint = exercise
        .hint
        .as_ref()
        .filter(|_| !done && !at.showing && !at.lacks_majority);
    html! {
        <div class="course-task">
            <p>{ rich_text(&exercise.task, onpress) }
                { " " }
                if done { <b>{ format!(" {}", words::DONE) }</b> } else if at.showing { <b data-showing="">{ words::SHOWING.now() }</b> } else { { tools } }
                if hint.is_some() && !at.is_hint_shown { { " " }{ button("course-hint", words::HINT, "quiet-button", Press::Hint, onpress) } }
            </p>
            if at.lacks_majority { <p class="quiet" data-no-majority="">{ words::NO_MAJORITY.now() }</p> }
            { for hint.filter(|_| at.is_hint_shown).map(|hint| html! { <p class="quiet">{ rich_text(hint, onpress) }</p> }) }
        </div>
    }
}

/// Once the run has shown the correct answer, the question also says whether the user's answer was right.
fn question_view(predict: &Prediction, at: &LessonPosition, onpress: &Callback<Press>) -> Html {
    let is_correct = at
        .guessed
        .zip(at.answer)
        .map(|(guessed, answer)| guessed == answer);
    html! {
        <p>
            { rich_text(&predict.question, onpress) }
            { for is_correct.map(|right| html! { <b class="course-judged">{ format!(" {}", if right { words::RIGHT } else { words::WRONG }) }</b> }) }
        </p>
    }
}

fn answers_view(predict: &Prediction, at: &LessonPosition, onpress: &Callback<Press>) -> Html {
    let answer = |(position, (answer, _)): (usize, &(raft_lessons::Caption, _))| {
        let pressed = if at.guessed == Some(position) {
            "true"
        } else {
            "false"
        };
        html! {
            <button type="button" class="button" data-answer={position.to_string()} aria-pressed={pressed}
                    data-right={(at.answer == Some(position)).then_some("true")} disabled={at.progress == Progress::Done}
                    onclick={onpress.reform(move |_: MouseEvent| Press::Guess(position))}>{ answer.plain(language()) }</button>
        }
    };
    let letters = |(answer, _): &(raft_lessons::Caption, _)| answer.plain(language()).chars().count();
    let is_long = predict.answers.iter().map(letters).sum::<usize>() > SHORT_ANSWERS_LETTERS_MAX;
    html! {
        <span class="course-answers" role="group" aria-label={predict.question.plain(language())} data-long={is_long.then_some("")}>
            { for predict.answers.iter().enumerate().map(answer) }
        </span>
    }
}

/// The name of the chapter, a bar for each step, and the number of the current step.
fn progress_view(
    guide: &Guide,
    number: Option<usize>,
    at: &LessonPosition,
    onpress: &Callback<Press>,
) -> Html {
    let stops = guide.chapter().stops.len();
    let chapter = number.map(|number| words::chapter_of(number + 1));
    html! {
        <>
            <button type="button" class="button quiet-button" data-command="course-chapters"
                    onclick={onpress.reform(|_: MouseEvent| Press::Chapters)}>{ guide.chapter().title.plain(language()) }</button>
            { bars(stops, at.stop + 1) }
            <span>{ words::stop_of(at.stop + 1, stops) }{ for chapter.map(|chapter| format!(" \u{b7} {chapter}")) }</span>
        </>
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_lab::Lab;

    use raft_lab::playback::clock::Speed;
    use raft_lessons::Chapter;
    use raft_sim::Settings;

    #[test]
    fn exercise_offers_commands_that_have_no_button_on_the_stage() {
        let found = |chapter: Chapter, stop: &str| {
            let mut lab = Lab::new(Settings::plain(), 7, Speed::default()).unwrap();
            let stop = chapter.stop(stop).unwrap();
            lab.begin_chapter(chapter, None, stop);
            tools(lab.modes().chapter().unwrap().guide(), lab.cluster())
        };
        let built_in = |number| tour::chapter(number).unwrap();
        assert_eq!(found(built_in(3), "stop-leader"), []);
        let [c, d] = [3, 4].map(|number| Some(NodeId(number)));
        assert_eq!(found(built_in(10), "yours"), [(Command::Remove, d)]);
        assert_eq!(found(built_in(11), "yours"), [(Command::TakeSnapshot, c)]);
        let heal = "chapter: own\ntitle: Own\nsummary: Own.\nstop: heal\nsay: Cut.\ndo: cut A B\n\
                    try: Heal.\nuntil: links whole\nshow: mend all";
        let tools = found(Chapter::parse(heal).unwrap(), "heal");
        assert_eq!(tools, [(Command::HealAll, None)]);
    }
}
