//! Practice: a round of questions in which the visitor applies the rules. The real core marks each answer.

mod mistakes;
mod plan;
mod question;
mod situation;
#[cfg(test)]
mod tests;
pub mod texts;

pub use plan::{Kind, Kinds, Plan};
use question::Question;

use crate::history::History;
use crate::modes::drawing::{Drawing, Messages};
use crate::modes::focus::{Focus, Note};
use crate::modes::place::Place;
use crate::modes::presentation::{Listing, Panel, Presentation, Section};
use crate::modes::proof::{Answers, Proof};
use crate::modes::{Button, Mode, OpenLesson, play_paced};
use crate::parts::Parts;
use crate::playback::Frame;
use crate::playback::clock::Speed;
use crate::playback::pace::NoScript;
use raft_lessons::Sign;
use raft_narration::story::caption::Caption;
use raft_sim::edits::Name;
use raft_sim::{Action, Cluster, Instant, Micros, Run, given};

/// The time after a decision in which its reply travels, and has its effect.
const AFTERMATH: Micros = Micros::from_millis(30);
/// A run is watched in about this wall time, if its slowness is within [`SLOWNESS`].
const WATCH_MICROS: u64 = 12_000_000;
const SLOWNESS: [u64; 2] = [20, 140];

pub(crate) const LISTING: Listing = Listing {
    address: "practice",
    title: texts::PRACTICE,
    summary: texts::SUMMARY,
    keywords: "practice exercise quiz exam übung klausur",
    open,
};

/// An open round.
#[derive(Debug)]
pub struct Round {
    plan: Plan,
    /// Whether each answer so far was right.
    marks: Vec<bool>,
    question: Question,
    /// One bit for each chosen member, if the answer is a set.
    chosen: u64,
    answer: Option<u64>,
    watched: Option<Watched>,
}

#[derive(Clone, Copy, Debug)]
struct Watched {
    proof: Option<Proof>,
    end: Instant,
}

/// What the page shows of a round.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RoundView {
    pub kind: Kind,
    /// From 0. At the end of the round, this is the number of its questions.
    pub number: usize,
    pub marks: Vec<bool>,
    pub asks: String,
    pub facts: String,
    pub options: Vec<Choice>,
    pub feedback: Option<texts::Feedback>,
    pub can_watch: bool,
    pub is_watching: bool,
    /// The kinds of question with a wrong answer.
    pub missed: Kinds,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Choice {
    /// What [`crate::Lab::guess`] takes.
    pub value: usize,
    pub label: String,
    pub is_chosen: bool,
    /// `None` until the question is answered.
    pub is_right: Option<bool>,
}

/// Opens `practice/SEED`, or for `practice` a new round.
fn open(parts: &mut Parts, address: &str, seed: u64) -> Option<OpenLesson> {
    let new = (address == LISTING.address).then(|| Plan::new(Kinds::ALL, seed));
    let plan = new.or_else(|| Plan::from_address(address))?;
    Some(OpenLesson::Practice(Box::new(Round::begin(parts, plan, ""))))
}

impl Round {
    fn begin(parts: &mut Parts, plan: Plan, progress: &str) -> Self {
        let (marks, answer) = progress.split_once('/').unwrap_or_default();
        let marks: Vec<_> = marks
            .bytes()
            .take(Plan::QUESTIONS)
            .map(|mark| mark == b'+')
            .collect();
        let answer = answer.parse().ok().filter(|_| !marks.is_empty());
        let number = marks.len() - usize::from(answer.is_some());
        let round = Self {
            plan,
            marks,
            question: plan.question(number.min(Plan::QUESTIONS - 1)),
            chosen: answer.unwrap_or(0),
            answer,
            watched: None,
        };
        round.show_question(parts);
        round
    }

    fn number(&self) -> usize {
        self.marks.len() - usize::from(self.answer.is_some())
    }

    fn show_question(&self, parts: &mut Parts) {
        parts.start_lesson(self.question.run.clone(), texts::PRACTICE.now());
        parts.playback.play(false);
        parts.narration.dismiss();
    }

    fn give(&mut self, answer: u64) {
        (self.chosen, self.answer) = (answer, Some(answer));
        self.marks.push(answer == self.question.right);
    }

    fn watch(&mut self, parts: &mut Parts, run: Run, proof: Option<Proof>, end: Instant) {
        let span = end.since(raft_sim::Observed::now(run.cluster())).0.max(1);
        let slowness = u32::try_from((WATCH_MICROS / span).clamp(SLOWNESS[0], SLOWNESS[1])).unwrap_or(1);
        parts.start_lesson(run, texts::PRACTICE.now());
        parts.playback.set_speed(Speed::new(1, slowness));
        parts.playback.play(true);
        self.watched = Some(Watched { proof, end });
    }

    /// Returns `true` while the stage shows the question, and not a run.
    const fn is_at_question(&self) -> bool {
        self.watched.is_none()
    }

    /// Returns what the board shows once an examiner's question is answered.
    fn answers(&self) -> Answers {
        let (question, is_shown) = (&self.question, self.answer.is_some() && self.is_at_question());
        Answers {
            candidates: (is_shown && question.kind == Kind::Winners).then(|| question.candidates.clone()),
            safe: (is_shown && question.kind == Kind::Safe)
                .then(|| given::safe_terms(&question.table).to_vec()),
        }
    }

    pub fn view(&self) -> RoundView {
        let question = &self.question;
        let has = |answer: u64, option: u64| {
            if question.kind.asks_for_set() {
                answer & option != 0
            } else {
                answer == option
            }
        };
        let choice = |&value: &u64| Choice {
            value: usize::try_from(value).unwrap_or(usize::MAX),
            label: texts::option(question, value),
            is_chosen: (question.kind.asks_for_set() || self.answer.is_some()) && has(self.chosen, value),
            is_right: self.answer.map(|_| has(question.right, value)),
        };
        let missed = self.marks.iter().enumerate().filter(|(_, is_right)| !**is_right);
        let (asks, facts) = texts::question(question);
        RoundView {
            kind: question.kind,
            number: self.number(),
            marks: self.marks.clone(),
            asks,
            facts,
            options: question.options.iter().map(choice).collect(),
            feedback: self.answer.map(|answer| texts::feedback(question, answer)),
            can_watch: (self.answer)
                .is_some_and(|answer| question.delivery.is_some() || question.proof(answer).is_some()),
            is_watching: !self.is_at_question(),
            missed: missed.fold(Kinds::NONE, |kinds, (number, _)| {
                kinds.with(self.plan.kind(number))
            }),
        }
    }
}

impl Mode for Round {
    fn refusal(&self, _: &Run, _: &Action) -> Option<String> {
        Some(texts::WATCH_ONLY.into())
    }

    fn after_jump(&mut self, parts: &mut Parts) {
        if self.is_at_question() {
            self.show_question(parts);
        }
    }

    fn play(&mut self, parts: &mut Parts, frame: Frame) {
        match self.watched.filter(|watched| parts.history.now() < watched.end) {
            Some(watched) => play_paced(parts, &mut NoScript, frame, Some(watched.end)),
            None => parts.playback.play(false),
        }
    }

    fn caption(&self, history: &History, story: Caption) -> Caption {
        let result = |Watched { proof, end }| proof?.caption(&self.question.table, history.cluster(), end);
        self.watched.and_then(result).unwrap_or(story)
    }

    fn focus(&self, _: &Cluster) -> Focus {
        let (question, mut focus) = (&self.question, Focus::default());
        focus.hidden = vec![Sign::Client, Sign::Timers, Sign::Heartbeats, Sign::State];
        if !self.is_at_question() {
            focus.shows_every_check = question.kind != Kind::Commit;
            focus.progress = question.kind == Kind::Commit;
            return focus;
        }
        focus.hidden.extend([Sign::Counts, Sign::Comparisons]);
        focus.match_indexes.clone_from(&question.match_indexes);
        if let Some(delivery) = question
            .delivery
            .as_ref()
            .filter(|_| matches!(question.kind, Kind::Accept | Kind::Delete))
        {
            focus.notes.push(Note {
                text: Name::PrevLogIndex.text().to_owned(),
                nodes: vec![delivery.from],
                index: Some(delivery.number(Name::PrevLogIndex)),
                is_loss: false,
            });
        }
        focus
    }

    fn drawing(&self, _: &Parts) -> Drawing {
        let asked_about = self
            .question
            .delivery
            .as_ref()
            .map(|delivery| delivery.message.name);
        Drawing {
            answers: self.answers(),
            followed: (self.watched).and_then(|watched| watched.proof?.entry(&self.question.table)),
            you: self.question.delivery.as_ref().map(|delivery| delivery.to),
            // Other messages and recent events would give the answer away.
            messages: if self.is_at_question() {
                Messages::Only(asked_about)
            } else {
                Messages::All
            },
            ..Drawing::default()
        }
    }

    fn presentation(&self) -> Presentation {
        Presentation {
            section: Section::Challenge,
            panel: Panel::Steps,
            hides_command_field: true,
        }
    }

    /// The question has the focus, so it is read out anyway.
    fn announcement(&self, _: &History) -> Option<String> {
        self.is_at_question().then(String::new)
    }

    /// If the answer is a set, a guess adds or removes a member, and going on gives the answer.
    fn press(&mut self, parts: &mut Parts, button: Button) -> bool {
        let is_set = self.question.kind.asks_for_set();
        match (button, self.answer) {
            _ if self.number() == Plan::QUESTIONS => {}
            (Button::Guess(option), None) if self.question.options.contains(&(option as u64)) => match is_set
            {
                true => self.chosen ^= option as u64,
                false => self.give(option as u64),
            },
            (Button::GoOn, None) if is_set => self.give(self.chosen),
            (Button::GoOn, Some(_)) => {
                (self.chosen, self.answer, self.watched) = (0, None, None);
                if self.number() < Plan::QUESTIONS {
                    self.question = self.plan.question(self.number());
                }
                self.show_question(parts);
            }
            (Button::ShowSolution, Some(answer)) => {
                match (self.question.delivery.as_ref(), self.question.proof(answer)) {
                    (Some(delivery), _) => {
                        let (mut run, message) = (self.question.run.clone(), delivery.message);
                        run.seek(message.sent);
                        self.watch(parts, run, None, message.arrives.plus(AFTERMATH));
                    }
                    (None, Some(proof)) => self.prove(parts, proof),
                    (None, None) => {}
                }
            }
            _ => {}
        }
        false
    }

    fn prove(&mut self, parts: &mut Parts, proof: Proof) {
        if let Some(run) = proof.play(&self.question.table, parts) {
            let end = run.end();
            self.watch(parts, run, Some(proof), end);
        }
    }

    fn place(&self) -> Option<Place> {
        Some(Place::Listed(self.plan.address()))
    }

    fn shared_place(&self) -> Option<Place> {
        Some(Place::Listed(self.plan.beginning_with(self.number()).address()))
    }

    /// The marks, and the answer in sight: `++-/3`.
    fn progress(&self, _: &Parts) -> String {
        let marks = String::from_iter(
            self.marks
                .iter()
                .map(|is_right| if *is_right { '+' } else { '-' }),
        );
        let answer = self.answer.map(|answer| answer.to_string()).unwrap_or_default();
        format!("{marks}/{answer}")
    }

    fn resume(&mut self, parts: &mut Parts, progress: &str) {
        *self = Self::begin(parts, self.plan, progress);
    }
}
