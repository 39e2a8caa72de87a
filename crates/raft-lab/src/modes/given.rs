//! A run that starts from a table of logs, with the questions about that table.

mod history;
#[cfg(test)]
mod tests;
pub mod texts;

use crate::conditions::deviations::Deviations;
use crate::conditions::past_actions;
use crate::format::decoded;
use crate::history::History;
use crate::history::branches::BranchId;
use crate::history::branches::switch::Acted;
use crate::modes::drawing::Drawing;
use crate::modes::panels::play_to_next;
use crate::modes::proof::{Answers, Proof};
use crate::modes::{Mode, play_paced};
use crate::narration::notices::Offer;
use crate::parts::Parts;
use crate::playback::Frame;
use crate::playback::pace::NoScript;
use crate::story::caption::Caption;
use crate::strip::Strip;
use raft_sim::given::{self, Candidate, Table, TableError};
use raft_sim::{Action, Instant, LogId, Observed, Run, Stamp, Stamped};
use std::rc::Rc;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Question {
    Winners,
    Safe,
}

#[derive(Debug, Default)]
pub struct Given {
    asked: Option<Asked>,
    proof: Option<ProofBranch>,
    /// The latest answer to how a table could arise.
    strip: Option<Rc<Strip>>,
    is_editable: bool,
}

#[derive(Debug)]
struct Asked {
    table: Table,
    answers: Answers,
    /// Each question once, the latest last.
    questions: Vec<Question>,
}

#[derive(Clone, Copy, Debug)]
struct ProofBranch {
    /// `None` for the run that leads to the table.
    proof: Option<Proof>,
    id: BranchId,
    /// The run has more actions once the user has acted in it.
    actions: usize,
    end: Instant,
}

/// Returns the table from or towards which the run has started, unless a lesson directs that run.
pub fn origin(history: &History) -> Option<&Table> {
    history.cluster().given().filter(|_| !history.is_in_lesson())
}

/// Returns `true` if these actions only give a table, and rewrite rules before anything happens.
fn only_set_up(actions: &[Stamped]) -> bool {
    let is_early_edit =
        |done: &Stamped| done.stamp.at == Instant::ZERO && matches!(done.action, Action::EditRule { .. });
    actions.split_first().is_some_and(|(first, rest)| {
        matches!(first.action, Action::StartFromLogs { .. }) && rest.iter().all(is_early_edit)
    })
}

/// Returns `true` if the cluster in sight is the untouched table. Its rules may differ from the paper's.
pub fn is_at_table(history: &History) -> bool {
    origin(history).is_some() && history.now() == Instant::ZERO && only_set_up(past_actions(history.run()))
}

/// Returns the deviations with which a run of a table starts. `None` if more has been done in it.
fn deviations_of_plain_run(run: &Run) -> Option<Deviations> {
    let mut run = only_set_up(run.actions()).then(|| run.clone())?;
    run.seek(Instant::ZERO);
    Some(Deviations::of(run.cluster()))
}

/// Returns how the user's Raft differs from the paper's. That of a lesson or a real cluster is not the user's.
fn users_deviations(history: &History) -> Deviations {
    if history.is_in_lesson() || history.cluster().is_real() {
        return Deviations::default();
    }
    let (own, branches) = (Deviations::of(history.cluster()), history.branches());
    // A proof runs the paper's Raft. It is a branch from the very start of the table that has the user's, and an action
    // in it starts another branch.
    let of_table = || {
        origin(history).filter(|_| own.is_empty())?;
        let fork_of = |id| branches.get(id)?.parent;
        let mut forks = std::iter::successors(fork_of(branches.current()), |(parent, _)| fork_of(*parent));
        let (table, _) = forks.find(|(_, at)| *at == Stamp::default())?;
        deviations_of_plain_run(branches.get(table)?.run()?)
    };
    of_table().unwrap_or(own)
}

/// Returns `true` if the run is only a table, so that the next table can take its place.
pub fn is_draft(history: &History) -> bool {
    is_at_table(history) && history.run().is_at_end()
}

/// The end of an address that opens the answer to how its table could arise.
pub const HISTORY_SUFFIX: &str = "&history";

/// Returns the fragment `logs/TABLE` of an address.
pub fn fragment(table: &Table) -> String {
    let mut fragment = "logs/".to_owned();
    for byte in table.address().bytes() {
        if byte.is_ascii_alphanumeric() || b",/:-".contains(&byte) {
            fragment.push(byte.into());
        } else {
            fragment += &format!("%{byte:02x}");
        }
    }
    fragment
}

/// Returns the fragment that opens the answer to how this table could arise.
pub fn history_fragment(table: &Table) -> String {
    fragment(table) + HISTORY_SUFFIX
}

/// Reads the fragment `logs/TABLE` of an address. Returns `None` for any other fragment.
pub fn from_fragment(fragment: &str) -> Option<Result<Table, TableError>> {
    let fragment = fragment.strip_suffix(HISTORY_SUFFIX).unwrap_or(fragment);
    Some(Table::from_address(&decoded(fragment.strip_prefix("logs/")?)))
}

/// Returns from given logs to the latest other run, where the user has left it.
pub fn leave(parts: &mut Parts) {
    let others = parts.history.branches().others().filter_map(|branch| {
        let cluster = branch.run()?.cluster();
        cluster
            .given()
            .is_none()
            .then(|| (branch.used(), branch.id, cluster.now()))
    });
    if let Some((_, id, at)) = others.max().filter(|_| origin(&parts.history).is_some()) {
        parts.switch(id);
        parts.history.seek(at);
    }
}

impl Given {
    fn asked(&self, history: &History) -> Option<&Asked> {
        self.asked
            .as_ref()
            .filter(|asked| Some(&asked.table) == origin(history))
    }

    /// Returns the answers while they are true of the cluster in sight.
    pub fn answers(&self, history: &History) -> Option<&Answers> {
        Some(&self.asked(history).filter(|_| is_at_table(history))?.answers)
    }

    /// Returns the elections of the table once they are asked for, also while one of them plays.
    pub fn candidates(&self, history: &History) -> &[Candidate] {
        let candidates = self
            .asked(history)
            .and_then(|asked| asked.answers.candidates.as_deref());
        let is_election = self
            .untouched_proof(history)
            .is_some_and(|shown| matches!(shown.proof, Some(Proof::Election(_))));
        candidates
            .filter(|_| is_election || is_at_table(history))
            .unwrap_or_default()
    }

    /// Returns the questions that were asked, with the latest at the end.
    pub fn questions(&self, history: &History) -> &[Question] {
        self.asked(history).map_or(&[], |asked| &asked.questions)
    }

    /// Replaces the answers with those to these questions. The run stays where it is.
    pub fn set_questions(&mut self, history: &History, questions: &[Question]) {
        self.asked = None;
        for question in questions {
            self.answer(history, *question);
        }
    }

    fn untouched_proof(&self, history: &History) -> Option<ProofBranch> {
        let here = (history.branches().current(), history.run().actions().len());
        self.proof
            .filter(|shown| origin(history).is_some() && (shown.id, shown.actions) == here)
    }

    /// Returns `true` if the run in sight is a proof in which the user has not acted.
    pub(crate) fn shows_proof(&self, history: &History) -> bool {
        self.untouched_proof(history).is_some()
    }

    /// Returns the entry whose loss the proof in sight shows.
    fn followed(&self, history: &History) -> Option<LogId> {
        let shown = self.untouched_proof(history).filter(|_| !is_at_table(history))?;
        shown.proof?.entry(origin(history)?)
    }

    /// Returns `true` if there are answers, and the user's Raft is not the paper's, for which they hold.
    pub fn answers_ignore_deviations(&self, history: &History) -> bool {
        let has_strip = (self.strip.as_ref())
            .and_then(|strip| strip.answer.as_ref())
            .is_some_and(|answer| Some(&answer.table) == origin(history));
        (has_strip || self.asked(history).is_some()) && !users_deviations(history).is_empty()
    }

    /// Shows the table of an address, paused, with the paper's Raft. A run in which something has happened stays as a
    /// branch.
    pub fn open(&mut self, parts: &mut Parts, table: &Table) {
        self.open_with(parts, table, &Deviations::default());
    }

    /// Like [`Self::open`], for a table that the user has changed. The user's Raft stays.
    pub fn edit(&mut self, parts: &mut Parts, table: &Table) {
        self.open_with(parts, table, &users_deviations(&parts.history));
    }

    fn open_with(&mut self, parts: &mut Parts, table: &Table, deviations: &Deviations) {
        if origin(&parts.history) != Some(table) {
            if self.shows_proof(&parts.history) {
                self.back_to_table(parts);
            }
            (self.asked, self.proof) = (None, None);
            if is_draft(&parts.history) && users_deviations(&parts.history) == *deviations {
                parts.history.replace(deviations.added_to(table.start()));
            }
        }
        self.show_plain_run(parts, table, deviations);
    }

    /// Lets actions change the table. Without an editor, a reset must lead back to the author's table.
    pub const fn allow_edits(&mut self) {
        self.is_editable = true;
    }

    /// Returns to the table of this run. An untouched proof is dropped, because a click plays it again.
    pub fn back_to_table(&self, parts: &mut Parts) {
        if let Some(table) = origin(&parts.history).cloned() {
            self.show_plain_run(parts, &table, &users_deviations(&parts.history));
        }
    }

    /// Goes to the start of a run that has only this table and these deviations, in a new branch if there is none.
    fn show_plain_run(&self, parts: &mut Parts, table: &Table, deviations: &Deviations) {
        let history = &mut parts.history;
        history.stop_comparing();
        let is_plain = |run: &Run| {
            run.cluster().given() == Some(table) && deviations_of_plain_run(run).as_ref() == Some(deviations)
        };
        if history.is_in_lesson() || !is_plain(history.run()) {
            let plain = history
                .branches()
                .others()
                .filter(|branch| branch.run().is_some_and(is_plain));
            match plain.last().map(|branch| branch.id) {
                Some(id) if self.shows_proof(history) => history.go_back_to(id),
                Some(id) => parts.switch(id),
                None => _ = parts.start_run(deviations.added_to(table.start())),
            }
        }
        parts.history.seek(Instant::ZERO);
        parts.playback.play(false);
        parts.narration.dismiss();
    }

    fn show_branch(&mut self, parts: &mut Parts, run: Run, proof: Option<Proof>, name: &str) {
        self.back_to_table(parts);
        let (actions, end) = (run.actions().len(), run.end());
        let table = parts.history.replace(run);
        let evicted = parts.history.fork(table, Stamp::default());
        parts.narration.notify_evicted(evicted.as_deref());
        parts.history.rename_current(name);
        let id = parts.history.branches().current();
        self.proof = Some(ProofBranch {
            proof,
            id,
            actions,
            end,
        });
        if self.answers_ignore_deviations(&parts.history) {
            parts.narration.notify(texts::IGNORES_YOUR_RULES, &[]);
        }
    }

    /// Returns to the table, and answers a question about it.
    pub fn ask(&mut self, parts: &mut Parts, question: Question) {
        let past = past_actions(parts.history.run());
        let has_acted = !past.is_empty() && !only_set_up(past) && !self.shows_proof(&parts.history);
        self.back_to_table(parts);
        self.answer(&parts.history, question);
        if has_acted && origin(&parts.history).is_some() {
            parts
                .narration
                .notify(texts::ABOUT_THE_TABLE, &[Offer::PreviousBranch]);
        }
    }

    fn answer(&mut self, history: &History, question: Question) {
        let Some(table) = origin(history) else {
            return;
        };
        self.asked.take_if(|asked| asked.table != *table);
        let asked = self.asked.get_or_insert_with(|| Asked {
            table: table.clone(),
            answers: Answers::default(),
            questions: Vec::new(),
        });
        match question {
            Question::Winners => asked.answers.candidates = Some(given::candidates(table)),
            Question::Safe => asked.answers.safe = Some(given::safe_terms(table).to_vec()),
        }
        asked.questions.retain(|earlier| *earlier != question);
        asked.questions.push(question);
    }

    /// Returns the latest answer, or what a proof has shown. The story tells most of what lies between them.
    fn result(&self, history: &History) -> Option<Caption> {
        let (table, cluster) = (origin(history)?, history.cluster());
        if !is_at_table(history) {
            return self.panel_caption(history).or_else(|| {
                let shown = self.untouched_proof(history)?;
                shown.proof?.caption(table, cluster, shown.end)
            });
        }
        let (says, why) = match self.questions(history).last() {
            None => (texts::STARTS_HERE.into(), texts::STARTS_HERE_WHY.into()),
            Some(Question::Winners) => {
                texts::winners(self.candidates(history), cluster.running_and_majority().1)
            }
            Some(Question::Safe) => texts::safe(table, self.answers(history)?.safe.as_ref()?),
        };
        let (says, why) = match self.asked(history).is_some() && self.answers_ignore_deviations(history) {
            true => (texts::by_the_paper(&says), texts::IGNORES_YOUR_RULES.into()),
            false => (says, why),
        };
        Some(Caption {
            says,
            why,
            ..Caption::default()
        })
    }
}

impl Mode for Given {
    /// Writes the stop or start of a node into the table in sight.
    fn intercept(&mut self, parts: &mut Parts, action: &Action) -> Option<bool> {
        let old = origin(&parts.history).filter(|_| self.is_editable && is_at_table(&parts.history))?;
        let table = match *action {
            Action::Stop { node } => old.with_stopped(node, true),
            Action::Restart { node } => old.with_stopped(node, false),
            _ => return None,
        };
        if table == *old {
            return None;
        }
        let (settings, seed) = (
            parts.history.cluster().settings().clone(),
            parts.history.cluster().seed(),
        );
        let mut run = Run::new(settings.clone(), seed).ok()?;
        run.act(table.action()).ok()?;
        let run = users_deviations(&parts.history).added_to(run);
        self.edit(parts, &table);
        // The user's settings and seed stay.
        if (parts.history.cluster().settings(), parts.history.cluster().seed()) != (&settings, seed) {
            parts.history.replace(run);
        }
        Some(true)
    }

    /// The action has dropped the rest of a proof.
    fn after_action(&mut self, parts: &mut Parts, _: &Acted) {
        given::abandon_proof(parts.history.run_mut());
    }

    fn play(&mut self, parts: &mut Parts, frame: Frame) {
        if let Some(panels) = self.panels(&parts.history) {
            return play_to_next(panels, parts, frame);
        }
        let end = self.untouched_proof(&parts.history).map(|shown| shown.end);
        play_paced(parts, &mut NoScript, frame, end);
    }

    fn caption(&self, history: &History, story: Caption) -> Caption {
        self.result(history).unwrap_or(story)
    }

    fn announcement(&self, history: &History) -> Option<String> {
        let panel = self
            .panel_caption(history)
            .map(|caption| caption.says + " " + &caption.why);
        panel.or_else(|| Some(self.result(history)?.says))
    }

    /// Plays a proof as a branch of the table. Does nothing for a stopped node or a safe entry.
    fn prove(&mut self, parts: &mut Parts, proof: Proof) {
        let Some(run) = origin(&parts.history)
            .cloned()
            .and_then(|table| proof.play(&table, parts))
        else {
            return;
        };
        self.show_branch(parts, run, Some(proof), &texts::branch_name(proof));
        parts.playback.play(true);
    }

    fn drawing(&self, parts: &Parts) -> Drawing {
        Drawing {
            answers: self.answers(&parts.history).cloned().unwrap_or_default(),
            followed: self.followed(&parts.history),
            ..Drawing::default()
        }
    }
}
