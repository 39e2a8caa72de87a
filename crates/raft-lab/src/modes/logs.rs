//! The place *Logs*: a table that the visitor types, the questions about it, and the runs that prove the answers.

#[cfg(test)]
mod tests;

use crate::history::History;
use crate::modes::drawing::Drawing;
use crate::modes::focus::Focus;
use crate::modes::given::{Given, texts};
use crate::modes::place::{LogsPlace, Place, Question, Watched};
use crate::modes::presentation::{Panel, Presentation, Section};
use crate::modes::proof::{Answers, Proof};
use crate::modes::{Button, Mode, play_paced};
use crate::parts::Parts;
use crate::playback::Frame;
use crate::playback::pace::NoScript;
use raft_lessons::Sign;
use raft_narration::story::caption::Caption;
use raft_narration::strip::Strip;
use raft_sim::given::{self, Candidate, Reading, Table, TableError};
use raft_sim::{Action, Cluster, EventId, Instant, Run};
use std::rc::Rc;

/// A longer text is no table, and does not survive a reload.
const STORED_TEXT_BYTES_MAX: usize = 16 << 10;

#[derive(Debug)]
pub struct Logs {
    /// The table on the board: the last one that the text has had.
    table: Table,
    text: String,
    /// How the text was read, if the visitor has typed it.
    reading: Option<Result<Reading, TableError>>,
    questions: Vec<Question>,
    answers: Answers,
    /// The run in sight, and its end.
    watched: Option<(Watched, Instant)>,
    pub(super) given: Given,
}

impl Logs {
    /// If the place names no valid table, the board shows `last`.
    pub(crate) fn begin(parts: &mut Parts, place: &LogsPlace, last: Table) -> Self {
        let named = (!place.rows.is_empty()).then(|| place.table());
        let mut logs = Self::of(parts, named.clone().and_then(Result::ok).unwrap_or(last));
        parts.playback.set_speed(parts.playback.before_lesson().0);
        if let Some(Err(error)) = named {
            (logs.text, logs.reading) = (place.rows.replace('/', "\n"), Some(Err(error)));
            return logs;
        }
        place.questions.iter().for_each(|question| logs.ask(*question));
        if let Some(watched) = place.watched {
            logs.watch(parts, watched);
        }
        logs
    }

    fn of(parts: &mut Parts, table: Table) -> Self {
        let mut logs = Self {
            text: table.to_string(),
            table,
            reading: None,
            questions: Vec::new(),
            answers: Answers::default(),
            watched: None,
            given: Given::default(),
        };
        logs.show_table(parts);
        logs
    }

    pub const fn table(&self) -> &Table {
        &self.table
    }

    pub fn text(&self) -> &str {
        &self.text
    }

    pub const fn reading(&self) -> Option<&Result<Reading, TableError>> {
        self.reading.as_ref()
    }

    pub(crate) const fn is_watching(&self) -> bool {
        self.watched.is_some()
    }

    /// Returns the elections of the table, while they are the latest answer.
    pub fn candidates(&self) -> &[Candidate] {
        let is_latest = self.questions.last() == Some(&Question::Winners);
        self.answers
            .candidates
            .as_deref()
            .filter(|_| is_latest)
            .unwrap_or_default()
    }

    /// Takes the text of the editor. If it is no table, the board stays as it is, without answers.
    pub fn set_text(&mut self, parts: &mut Parts, text: String) {
        let reading = Table::read(&text);
        match &reading {
            Ok(reading) if reading.table != self.table => *self = Self::of(parts, reading.table.clone()),
            Ok(_) => {}
            Err(_) => (self.questions, self.answers) = Default::default(),
        }
        (self.text, self.reading) = (text, Some(reading));
    }

    pub fn ask(&mut self, question: Question) {
        match question {
            Question::Winners => self.answers.candidates = Some(given::candidates(&self.table)),
            Question::Safe => self.answers.safe = Some(given::safe_terms(&self.table).to_vec()),
        }
        self.questions.retain(|earlier| *earlier != question);
        self.questions.push(question);
    }

    /// Answers how the table could arise.
    pub fn history(&mut self) -> Rc<Strip> {
        self.given.history_of(&self.table)
    }

    fn show_table(&mut self, parts: &mut Parts) {
        self.watched = None;
        parts.start_lesson(self.table.start(), texts::LOGS.now());
        parts.playback.play(false);
    }

    /// Plays a run from its start. Does nothing if there is no such run, as for a stopped node or a safe entry.
    pub fn watch(&mut self, parts: &mut Parts, watched: Watched) {
        let (run, name) = match watched {
            Watched::Proof(proof) => (proof.play(&self.table, parts), texts::branch_name(proof)),
            Watched::History => (run_of(&self.history()), texts::WAY_TO_THE_TABLE.into()),
        };
        if let Some(run) = run {
            self.watched = Some((watched, run.end()));
            parts.start_lesson(run, &name);
            parts.playback.play(true);
        }
    }

    const fn proof(&self) -> Option<(Proof, Instant)> {
        match self.watched {
            Some((Watched::Proof(proof), end)) => Some((proof, end)),
            _ => None,
        }
    }

    /// Returns the latest answer, or what a proof has shown. The story tells most of what lies between them.
    fn result(&self, history: &History) -> Option<Caption> {
        let cluster = history.cluster();
        if let Some((proof, end)) = self.proof() {
            return proof.caption(&self.table, cluster, end);
        }
        let (says, why) = match self.questions.last().filter(|_| self.watched.is_none()) {
            None => return self.given.result(history),
            Some(Question::Winners) => texts::winners(self.candidates(), cluster.running_and_majority().1),
            Some(Question::Safe) => texts::safe(&self.table, self.answers.safe.as_ref()?),
        };
        Some(Caption {
            says,
            why,
            ..Caption::default()
        })
    }
}

/// The run has been played to its end once, so that the timeline has all of it.
fn run_of(strip: &Strip) -> Option<Run> {
    let mut run = Run::open(strip.recording()?).ok()?;
    run.advance_to(run.end());
    run.seek(Instant::ZERO);
    Some(run)
}

impl Mode for Logs {
    fn refusal(&self, _: &Run, _: &Action) -> Option<String> {
        Some(
            self.watched
                .map_or(texts::TABLE_ONLY, |_| texts::WATCH_ONLY)
                .into(),
        )
    }

    fn after_jump(&mut self, parts: &mut Parts) {
        if self.watched.is_none() {
            self.show_table(parts);
        }
    }

    fn play(&mut self, parts: &mut Parts, frame: Frame) {
        match self.watched {
            None => parts.playback.play(false),
            Some((Watched::History, _)) => self.given.play(parts, frame),
            Some((Watched::Proof(_), end)) => play_paced(parts, &mut NoScript, frame, Some(end)),
        }
    }

    fn caption(&self, history: &History, story: Caption) -> Caption {
        self.result(history).unwrap_or(story)
    }

    fn announcement(&self, history: &History) -> Option<String> {
        match self.watched {
            Some((Watched::History, _)) => self.given.announcement(history),
            _ => Some(self.result(history)?.says),
        }
    }

    fn focus(&self, _: &Cluster) -> Focus {
        let mut focus = Focus::default();
        focus.hidden.push(Sign::Client);
        focus
    }

    fn drawing(&self, _: &Parts) -> Drawing {
        Drawing {
            answers: self
                .watched
                .map_or_else(|| self.answers.clone(), |_| Answers::default()),
            followed: self.proof().and_then(|(proof, _)| proof.entry(&self.table)),
            ..Drawing::default()
        }
    }

    fn presentation(&self) -> Presentation {
        Presentation {
            section: Section::Logs,
            panel: self.watched.map_or(Panel::Editor, |_| Panel::Caption),
            hides_command_field: true,
        }
    }

    fn press(&mut self, parts: &mut Parts, button: Button) -> bool {
        if button == Button::TryAgain {
            self.show_table(parts);
        }
        false
    }

    fn prove(&mut self, parts: &mut Parts, proof: Proof) {
        self.watch(parts, Watched::Proof(proof));
    }

    fn place(&self) -> Option<Place> {
        Some(Place::Logs(LogsPlace {
            rows: self.table.address(),
            questions: self.questions.clone(),
            watched: self.watched.map(|(watched, _)| watched),
        }))
    }

    /// The event of the run in sight, its instant if it is paused, and the text as it was typed: `41 90000/A: 1 1`.
    fn progress(&self, parts: &Parts) -> String {
        let event = parts.history.event().filter(|_| self.watched.is_some());
        let moment = event.map(|event| match parts.playback.playing() {
            true => format!("{} plays", event.0),
            false => format!("{} {}", event.0, parts.history.now().0),
        });
        let is_stored = self.reading.is_some() && self.text.len() <= STORED_TEXT_BYTES_MAX;
        moment.unwrap_or_default()
            + &if is_stored {
                format!("/{}", self.text)
            } else {
                String::new()
            }
    }

    fn resume(&mut self, parts: &mut Parts, progress: &str) {
        let mut fields = progress.splitn(2, '/');
        let moment = fields.next().and_then(|moment| moment.split_once(' '));
        if let Some(text) = fields.next() {
            self.set_text(parts, text.to_owned());
        }
        if let Some((Ok(event), at)) = moment.map(|(event, at)| (event.parse(), at.parse().ok())) {
            parts.history.run_mut().seek_event(EventId(event));
            if let Some(at) = at.map(Instant).filter(|at| parts.history.now() < *at) {
                parts.history.seek(at);
            }
            parts.playback.play(at.is_none());
        }
    }
}
