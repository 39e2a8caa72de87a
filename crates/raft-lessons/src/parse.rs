//! Parses the file of a chapter. A line is `key: value`, an indented line continues the one above, and `#`
//! starts a comment. The lines before the first `stop:` describe the whole chapter. The parser reports all
//! faults at once, each with its line.

mod action;
mod board;
mod card;
mod challenge;
mod condition;
mod faq;
mod header;
mod lines;
mod logs;
mod look;
mod loops;
mod node_state;
mod scene;
mod suggest;
mod words;

pub(crate) use card::cards;
pub(crate) use challenge::challenge;
pub(crate) use lines::file_kind;

use crate::chapter::{Caption, Chapter, Exercise, Prediction, Stop};
use crate::condition::Condition;
use crate::decision::StepChoice;
use crate::faults::{Fault, Faults};
use crate::glossary;
use crate::node_ref::NodeRef;
use crate::sign::Sign;
use lines::{Line, lines};
use raft_sim::story::Language;
use raft_sim::{Action, Stamped};
use words::Words;

const CHAPTER_BYTES_MAX: usize = 64 * 1024;

const STOP_KEYS: [&str; 24] = [
    "say", "call", "do", "wait", "done", "look", "zoom", "loop", "speed", "ask", "answer", "try", "until",
    "hint", "show", "note", "draw", "hide", "reveal", "prepare", "always", "finally", "faq", "step",
];

impl Chapter {
    /// Reads a chapter.
    ///
    /// # Errors
    /// All faults of the file, each with its line and a correction. Some faults appear only when the chapter
    /// is played, such as a tour stop that is never reached: [`autoplay::check`](crate::autoplay::check)
    /// finds them.
    pub fn parse(text: &str) -> Result<Self, Faults> {
        if text.len() > CHAPTER_BYTES_MAX {
            return Err(Faults(vec![Fault {
                line: 1,
                what: format!(
                    "the file has {} bytes, but a chapter can have at most {CHAPTER_BYTES_MAX}",
                    text.len()
                ),
            }]));
        }
        let mut reader = Reader::default();
        let lines = lines(text, &mut reader.faults);
        let chapter = reader.chapter(&header::CHAPTER, &lines);
        if reader.faults.is_empty() {
            Ok(chapter)
        } else {
            Err(Faults::in_order(reader.faults))
        }
    }
}

/// The state of the parser.
#[derive(Default)]
struct Reader {
    faults: Vec<Fault>,
    /// The names that `call` lines have given to nodes so far.
    called: Vec<String>,
    /// The number of nodes added so far, by `add node` lines and in the recording of the chapter.
    added: u32,
    /// The signs that `hide` lines have hidden, and no `reveal` line has shown again.
    hidden: Vec<Sign>,
    /// A sign that each stop hides, unless that stop reveals it.
    hidden_by_default: Option<Sign>,
    /// True for a card, whose script decides where a stop ends.
    has_script: bool,
}

impl Reader {
    fn fault(&mut self, line: usize, what: impl Into<String>) {
        self.faults.push(Fault {
            line,
            what: what.into(),
        });
    }

    fn chapter(&mut self, format: &header::Format, lines: &[Line<'_>]) -> Chapter {
        let head = lines
            .iter()
            .position(|line| line.key == "stop")
            .unwrap_or(lines.len());
        let mut chapter = header::read(format, &lines[..head], &mut self.faults);
        if let Some(recording) = &chapter.recording {
            let is_add_node = |stamped: &&Stamped| matches!(stamped.action, Action::AddNode);
            self.added =
                u32::try_from(recording.actions.iter().filter(is_add_node).count()).unwrap_or(u32::MAX);
        }
        let mut rest = &lines[head..];
        while let Some((first, after)) = rest.split_first() {
            let end = after
                .iter()
                .position(|line| line.key == "stop")
                .unwrap_or(after.len());
            self.hidden
                .extend(self.hidden_by_default.filter(|sign| !self.hidden.contains(sign)));
            let stop = self.stop(first, &after[..end], chapter.settings.nodes);
            if chapter.stops.iter().any(|other| other.name == stop.name) {
                self.fault(
                    first.number,
                    format!(
                        "another stop is already named \"{}\": each stop needs its own name",
                        stop.name
                    ),
                );
            }
            chapter.stops.push(stop);
            rest = &after[end..];
        }
        self.check_stop_count(&chapter, lines.last().map_or(1, |line| line.number));
        chapter
    }

    fn stop(&mut self, first: &Line<'_>, lines: &[Line<'_>], nodes: u32) -> Stop {
        if !header::is_name(&first.value) {
            self.fault(
                first.number,
                "a stop needs a name of lowercase letters, digits and `-`, such as `stop: first-vote`",
            );
        }
        let mut stop = Stop {
            name: first.value.clone(),
            line: first.number,
            ..Stop::default()
        };
        let mut exercise = Draft::default();
        let mut step = None;
        let mut answers: Vec<(Caption, Option<Condition>)> = Vec::new();
        let mut question: Option<(Caption, usize)> = None;
        for line in lines {
            let nodes = (nodes + self.added).min(raft_sim::Settings::NODES_MAX);
            let number = line.number;
            let text = &line.value;
            match line.key {
                "say" => self.caption(&mut stop.caption, line),
                "call" => self.call(&mut stop, line, nodes),
                "do" | "show" => {
                    if let Some(action) = self.action(line, nodes) {
                        if line.key == "do" {
                            stop.actions.push(action);
                        } else {
                            exercise.shown.push(action);
                        }
                    }
                }
                "wait" if stop.wait.is_some() => {
                    self.fault(
                        number,
                        "a stop has one `wait`: join several conditions with `and`",
                    );
                }
                "wait" => stop.wait = self.condition(number, text, nodes),
                "step" if step.is_some() => self.fault(number, "a stop has one `step`"),
                "step" => match condition::step(text, &self.called, nodes) {
                    Ok(choice) => step = Some(choice),
                    Err(what) => self.fault(number, what),
                },
                "until" => exercise.until = self.condition(number, text, nodes).map(|until| (until, number)),
                "look" | "zoom" => {
                    let mut words = Words::new(text, &self.called, nodes);
                    let (read, targets) = if line.key == "look" {
                        (look::read(&mut words), &mut stop.look)
                    } else {
                        (look::camera(&mut words), &mut stop.zoom)
                    };
                    match read {
                        Ok(looks) => targets.extend(looks),
                        Err(what) => self.fault(number, what),
                    }
                }
                "loop" => {
                    if let Err(what) = loops::read(line, &mut stop.loops, &self.called, nodes) {
                        self.fault(number, what);
                    }
                }
                "note" | "draw" => {
                    if let Err(what) = board::read(line, &mut stop, &self.called, nodes) {
                        self.fault(number, what);
                    }
                }
                "hide" | "reveal" | "prepare" | "always" | "finally" => {
                    self.read_scene(line, &mut stop, nodes);
                }
                "faq" => {
                    if let Err(what) = faq::read(line, &mut stop.faq) {
                        self.fault(number, what);
                    }
                }
                "done" => self.caption(stop.done.get_or_insert_default(), line),
                "speed" => match header::slowness(text) {
                    Ok(slowness) => stop.slowness = Some(slowness),
                    Err(what) => self.fault(number, what),
                },
                "ask" => {
                    let (caption, _) = question.get_or_insert_with(|| (Caption::default(), number));
                    let mut asked = std::mem::take(caption);
                    self.caption(&mut asked, line);
                    if let Some((caption, _)) = &mut question {
                        *caption = asked;
                    }
                }
                "answer" => self.answer(line, &mut answers, nodes),
                "try" => {
                    exercise.line.get_or_insert(number);
                    self.caption(&mut exercise.task, line);
                }
                "hint" => self.caption(exercise.hint.get_or_insert_default(), line),
                "log" => self.fault(
                    number,
                    "`log` belongs before the first stop: `prepare: start over` returns to those logs",
                ),
                key => self.fault(
                    number,
                    format!(
                        "unknown line \"{key}\"{}",
                        suggest::did_you_mean(
                            suggest::closest(key, STOP_KEYS),
                            &format!("a stop has {}", STOP_KEYS.join(", "))
                        )
                    ),
                ),
            }
        }
        if !stop.caption.has(Language::English) {
            self.fault(
                first.number,
                format!("stop \"{}\" has no caption: add a line `say: ...`", stop.name),
            );
        }
        stop.hidden.clone_from(&self.hidden);
        stop.predict = self.prediction(question, answers);
        stop.exercise = self.exercise(exercise, first.number);
        let until = stop.exercise.as_ref().map(|exercise| &exercise.until);
        let awaited = until.or(stop.wait.as_ref()).cloned().map(StepChoice::Awaited);
        stop.step = step.or(awaited).unwrap_or_default();
        if stop.exercise.is_some() && stop.wait.is_some() {
            self.fault(
                first.number,
                "a stop with `try` ends with its `until`: delete its `wait`",
            );
        }
        if stop.exercise.is_some() && !stop.zoom.is_empty() {
            self.fault(
                first.number,
                "a stop with `try` must show all nodes: delete its `zoom`",
            );
        }
        if stop.done.is_some() && stop.wait.is_none() && stop.exercise.is_none() {
            self.fault(
                first.number,
                "`done` is shown when the `wait` is over: add a `wait`",
            );
        }
        if stop.predict.is_some() && stop.wait.is_none() && !self.has_script {
            self.fault(
                first.number,
                "a stop with `ask` needs a `wait` that decides the answer",
            );
        }
        stop
    }

    fn caption(&mut self, caption: &mut Caption, line: &Line<'_>) {
        let language = match line.language {
            None => Language::English,
            Some("de") => Language::German,
            Some(other) => {
                return self.fault(line.number, header::unknown_language(line.key, other));
            }
        };
        if line.value.is_empty() {
            return self.fault(line.number, format!("`{}:` has no text", line.key));
        }
        if caption.has(language) {
            return self.fault(
                line.number,
                format!(
                    "this stop already has a `{}`: indent a line to continue the one above",
                    line.key
                ),
            );
        }
        caption.set_text(language, line.value.clone());
        let words = caption.words(language);
        if words > Caption::WORDS_MAX {
            self.fault(
                line.number,
                format!(
                    "this text has {words} words, but at most {} are allowed",
                    Caption::WORDS_MAX
                ),
            );
        }
        for piece in caption.pieces(language) {
            if let crate::chapter::Piece::Word { word, .. } = piece
                && glossary::find(word).is_none()
            {
                let suggestion = suggest::closest(word, glossary::GLOSSARY.iter().map(|word| word.name));
                let fallback_hint = "mark only its words, or delete the brackets";
                self.fault(
                    line.number,
                    format!(
                        "\"{word}\" is not in the glossary{}",
                        suggest::did_you_mean(suggestion, fallback_hint)
                    ),
                );
            }
        }
    }

    fn call(&mut self, stop: &mut Stop, line: &Line<'_>, nodes: u32) {
        let Some((name, node_ref)) = line.value.split_once('=') else {
            return self.fault(line.number, "`call` gives a node a name: `call: old = leader`");
        };
        let (name, node_ref) = (name.trim(), node_ref.trim());
        if !header::is_name(name) || ["leader", "follower", "client", "all"].contains(&name) {
            return self.fault(
                line.number,
                format!(
                    "\"{name}\" cannot name a node: use lowercase letters, digits and `-`, and not leader, follower, client or all"
                ),
            );
        }
        let words: Vec<&str> = node_ref.split_whitespace().collect();
        match NodeRef::read(&words, &self.called) {
            Some((node_ref, [])) => {
                if let NodeRef::Node(node) = &node_ref
                    && node.0 > nodes
                {
                    self.fault(line.number, format!("there is no node {node_ref} yet"));
                }
                stop.called.push((name.to_owned(), node_ref));
                if !self.called.iter().any(|known| known == name) {
                    self.called.push(name.to_owned());
                }
            }
            _ => self.fault(line.number, words::unknown_node(node_ref, &self.called)),
        }
    }

    fn action(&mut self, line: &Line<'_>, nodes: u32) -> Option<crate::LessonAction> {
        let mut words = Words::new(&line.value, &self.called, nodes);
        match action::read(&mut words) {
            Ok(action) => {
                if action == crate::LessonAction::AddNode {
                    self.added += 1;
                }
                Some(action)
            }
            Err(what) => {
                self.fault(line.number, what);
                None
            }
        }
    }

    fn condition(&mut self, line: usize, text: &str, nodes: u32) -> Option<Condition> {
        match condition::read(text, &self.called, nodes) {
            Ok(condition) => Some(condition),
            Err(what) => {
                self.fault(line, what);
                None
            }
        }
    }

    /// Parses an answer. `answer: The leader | leader is elected` has a text and a condition, and `answer de:
    /// ...` has only a translated text.
    fn answer(&mut self, line: &Line<'_>, answers: &mut Vec<(Caption, Option<Condition>)>, nodes: u32) {
        let fault = match (line.language, line.value.split_once('|')) {
            (None, Some((text, condition))) => {
                let mut caption = Caption::default();
                caption.set_text(Language::English, text.trim().to_owned());
                let condition = self.condition(line.number, condition.trim(), nodes);
                answers.push((caption, condition));
                return;
            }
            (None, None) => {
                "`answer` needs the condition that makes it right: `answer: B wins | B is elected`"
            }
            (Some("de"), _) => match answers.last_mut() {
                Some((caption, _)) if !caption.has(Language::German) => {
                    caption.set_text(Language::German, line.value.clone());
                    return;
                }
                _ => "`answer de` must follow the `answer` that it translates",
            },
            (Some(other), _) => return self.fault(line.number, header::unknown_language(line.key, other)),
        };
        self.fault(line.number, fault);
    }

    fn prediction(
        &mut self,
        question: Option<(Caption, usize)>,
        answers: Vec<(Caption, Option<Condition>)>,
    ) -> Option<Prediction> {
        let (question, line) = question?;
        if answers.len() < 2 {
            self.fault(line, "a question needs at least two `answer` lines");
        }
        let answers = answers
            .into_iter()
            .filter_map(|(caption, condition)| Some((caption, condition?)))
            .collect();
        Some(Prediction { question, answers })
    }

    fn exercise(&mut self, draft: Draft, line: usize) -> Option<Exercise> {
        let Some(line) = draft.line else {
            if draft.until.is_some() || !draft.shown.is_empty() || draft.hint.is_some() {
                self.fault(line, "`until`, `hint` and `show` need a `try`");
            }
            return None;
        };
        if draft.shown.is_empty() {
            self.fault(
                line,
                "`try` needs a `show` that does it, such as `show: stop leader`",
            );
        }
        let Some((until, _)) = draft.until else {
            self.fault(
                line,
                "`try` needs an `until` that says when it is done, such as `until: stops`",
            );
            return None;
        };
        Some(Exercise {
            task: draft.task,
            until,
            hint: draft.hint,
            shown: draft.shown,
        })
    }

    /// Reports a fault if the chapter has no tour stop or too many.
    fn check_stop_count(&mut self, chapter: &Chapter, last: usize) {
        if chapter.stops.is_empty() {
            self.fault(last, "a chapter needs at least one stop: `stop: NAME`");
        }
        if let Some(stop) = chapter.stops.get(Chapter::STOPS_MAX) {
            let (line, count) = (stop.line, chapter.stops.len());
            self.fault(
                line,
                format!(
                    "a chapter has at most {} stops, but this one has {count}",
                    Chapter::STOPS_MAX
                ),
            );
        }
    }
}

/// An exercise that is not completely parsed yet.
#[derive(Default)]
struct Draft {
    line: Option<usize>,
    task: Caption,
    until: Option<(Condition, usize)>,
    hint: Option<Caption>,
    shown: Vec<crate::LessonAction>,
}

/// Parses an action as in a `do` line. Names from `call` lines are not known here.
impl std::str::FromStr for crate::LessonAction {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        action::read(&mut Words::new(text, &[], raft_sim::Settings::NODES_MAX))
    }
}

/// Parses a condition as in a `wait` line. Names from `call` lines are not known here.
impl std::str::FromStr for Condition {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        condition::read(text, &[], raft_sim::Settings::NODES_MAX)
    }
}
