//! Exams: short scripts in which the checker plays the peers of one fresh node.

mod attempt;
mod cases;
mod commits;
mod controls;
mod copies;
mod crashes;
mod evidence;
mod exchange;
mod experiments;
mod lab_calls;
mod live_peer;
mod outcomes;
mod peer;
mod repeats;
mod roles;
mod script;
mod small_logs;
mod small_scripts;
mod stale_refusals;
mod steps;

pub(crate) use cases::CaseOutcomes;
pub(crate) use crashes::{error_line, name_each_crash_once};
pub(crate) use experiments::{learn_snapshot_handling, refuses_append_of_new_term, takes_one_entry};
pub(crate) use repeats::name_each_bug_once;

use crate::consequence::Risk;
use crate::exam::attempt::{Attempt, StopReason};
use crate::exam::cases::Case;
use crate::exam::copies::NodeCopies;
use crate::exam::repeats::Overlap;
use crate::exam::script::{Line, Step};
use crate::lateness;
use crate::message::Kind;
use crate::nodes::{Launch, Problem};
use crate::report::{Finding, Rule, Topic, Verdict};
use crate::spelling::{Ability, Spelling};
use crate::trace::{self, Ending};
use serde::Deserialize;

const ATTEMPTS_MAX: usize = 9;
/// How often a wrong message must be seen, and how often an overdue one must be missed.
const WRONG_ATTEMPTS_MIN: usize = 2;
const OVERDUE_ATTEMPTS_MIN: usize = 3;

/// Ends a reason. A check that already runs one exam at a time leaves it out.
pub(crate) const JOBS_ADVICE: &str = " If the machine is busy, use `--jobs 1`.";

const INSTALL_SNAPSHOT: &str = "install-snapshot";

const EXAM_FILES: [&str; 7] = [
    include_str!("../../exams/elections.toml"),
    include_str!("../../exams/replication.toml"),
    include_str!("../../exams/commit.toml"),
    include_str!("../../exams/reads.toml"),
    include_str!("../../exams/restarts.toml"),
    include_str!("../../exams/snapshots.toml"),
    include_str!("../../exams/table.toml"),
];

#[derive(Clone, Deserialize)]
pub(crate) struct Exam {
    #[serde(flatten)]
    pub(crate) rule: Rule,
    #[serde(default = "three")]
    nodes: usize,
    /// What it needs besides that which its script shows.
    #[serde(default)]
    needs: Vec<Ability>,
    /// A simpler exam. If that is broken too, it is the likelier cause.
    after: Option<String>,
    /// The exam is about the hints in replies, so copies of the program write them from the first attempt on.
    #[serde(default)]
    real_replies: bool,
    /// A wrong timer passes now and then, so one attempt is not enough.
    #[serde(default)]
    twice: bool,
    /// A node that misreads a message may do the right thing by accident, so no guess is harmless.
    #[serde(default)]
    no_guesses: bool,
    /// Further scripts: those that are written out, and those of the enumeration.
    #[serde(default, rename = "case")]
    cases: Vec<Case>,
    small_logs: Option<small_scripts::Group>,
    stale_refusals: Option<stale_refusals::Refused>,
    /// For a case that overlaps other exams, a sentence that names it.
    #[serde(skip)]
    situation: Option<String>,
    #[serde(skip)]
    case_card: Option<String>,
    /// What is at risk if the exam has no card. With a card, it is for a node that only fails to act.
    risk: Option<Risk>,
    #[serde(default, deserialize_with = "script::deserialize")]
    script: Vec<Line>,
    /// Why a failure is wrong.
    #[serde(default)]
    why: String,
    #[serde(default)]
    hint: String,
}

/// The result of an exam, before it is compared with that of a simpler one.
pub(crate) struct Outcome {
    pub(crate) finding: Finding,
    /// What the node has done wrong, without any explanation.
    failure: String,
    /// A simpler exam that may fail for the same reason, and what the node has done in this one.
    pub(crate) simpler_exam: Option<(String, String)>,
    /// The same as `simpler_exam`, but the likelier cause: the exam about the message that proves the failure.
    pub(crate) exam_of_proof: Option<(String, String)>,
    /// Other exams may explain the failure, if they are part of the check.
    overlap: Option<Overlap>,
}

impl From<Finding> for Outcome {
    fn from(finding: Finding) -> Self {
        Self {
            finding,
            failure: String::new(),
            simpler_exam: None,
            exam_of_proof: None,
            overlap: None,
        }
    }
}

const fn three() -> usize {
    3
}

fn sends(script: &[Line], kind: Kind) -> bool {
    (script.iter()).any(|line| matches!(line.step, Step::Send(_, send) if send.kind == kind))
}

impl Exam {
    pub(crate) fn all() -> Vec<Self> {
        #[derive(Deserialize)]
        struct File {
            exam: Vec<Exam>,
        }
        let read = |text| {
            toml::from_str::<File>(text)
                .expect("the exams are part of this crate")
                .exam
        };
        EXAM_FILES.into_iter().flat_map(read).collect()
    }

    /// What the program must be able to do, the most basic first.
    pub(crate) fn needs(&self) -> Vec<Ability> {
        let mut needs = self.needs.clone();
        for script in self.cases.iter().map(|case| &case.script).chain([&self.script]) {
            let own: Vec<_> = script.iter().flat_map(|line| line.step.needs()).collect();
            if own.contains(&Ability::Replicates) && sends(script, Kind::Vote) {
                needs.push(Ability::NamesLastEntry);
            }
            needs.extend(own);
        }
        if self.small_logs.is_some() {
            needs.extend(script::NEEDED_FOR_ENTRIES);
        }
        needs.sort();
        needs.dedup();
        needs
    }

    /// Returns whether its cases spend nearly all their time waiting for one election timeout.
    pub(crate) fn only_waits(&self) -> bool {
        self.small_logs.is_some() && self.rule.topic != Topic::Commit
    }

    /// Runs one of [`Self::cases`].
    pub(crate) fn run_attempts(&self, launch: &dyn Launch, spelling: &Spelling) -> Result<Outcome, Problem> {
        let mut outcome = self.run_script(launch, spelling)?;
        match outcome.finding.verdict {
            Verdict::Broken => return Ok(self.earlier_failure(launch, spelling)?.unwrap_or(outcome)),
            Verdict::Passed if sends(&self.script, Kind::Snapshot) && !spelling.installs_snapshots => {
                let doubt =
                    "You did nothing wrong, but you were not seen to install any snapshot of the checker.";
                outcome.finding = Finding::new(&self.rule, Verdict::CannotTell, doubt);
                outcome.simpler_exam = (self.rule.name != INSTALL_SNAPSHOT)
                    .then(|| (INSTALL_SNAPSHOT.to_owned(), doubt.to_owned()));
            }
            _ => {}
        }
        Ok(outcome)
    }

    /// Runs the script until its result is clear. Timing may disturb an attempt, so a failure must repeat to count, and
    /// so must a pass that follows one.
    fn run_script(&self, launch: &dyn Launch, spelling: &Spelling) -> Result<Outcome, Problem> {
        let (mut passes, mut is_chancy, mut is_patient) = (0, self.twice, false);
        let (mut wrong, mut overdue_count, mut unclear) = (0, 0, 0);
        let (mut doubt, mut copies) = (String::new(), NodeCopies::default());
        let mut guessed_fields = Vec::new();
        let mut late_count = 0;
        let mut interruptions_by_line = vec![0; self.script.len()];
        for number in 1..=ATTEMPTS_MAX {
            let peers = (number > 1 || self.real_replies).then_some(&mut copies);
            let mut attempt = Attempt::new(launch, spelling, self.nodes, peers);
            attempt.is_patient |= is_patient;
            let stop = attempt.run(&self.script).err().unwrap_or(StopReason::Passed);
            let line = &self.script[attempt.line];
            is_patient = attempt.is_patient;
            // A node that does not campaign has said nothing about its log.
            let is_judged =
                line.is_judged && !(line.step.reveals_log_end() && matches!(stop, StopReason::Overdue(_)));
            let was_late = lateness::matters(attempt.wire.take_lateness(), spelling.measured_timeout);
            match stop {
                _ if was_late && self.depends_on_timing(&stop, line) => {
                    late_count += 1;
                    is_chancy = true;
                }
                StopReason::Passed => match self.doubt_about_pass(&attempt) {
                    Some(_) if attempt.has_inferred_hints => {}
                    Some(text) => {
                        guessed_fields = attempt.guessed_fields();
                        (doubt, unclear) = (text, unclear + 1);
                        if unclear == 2 {
                            break;
                        }
                        drop(attempt);
                        copies = NodeCopies::default();
                    }
                    None => {
                        passes += 1;
                        let luck =
                            usize::from(is_chancy || attempt.may_be_lucky).max(2 * overdue_count + unclear);
                        if wrong == 0 && passes > luck {
                            return Ok(Finding::new(&self.rule, Verdict::Passed, "").into());
                        }
                    }
                },
                StopReason::Problem(Problem::Flood(text)) | StopReason::Unclear(text) => {
                    (doubt, unclear) = (trace::sentence(&text), unclear + 1);
                    if unclear == 2 {
                        break;
                    }
                }
                StopReason::Problem(problem) if !matches!(problem, Problem::Exit(_)) => return Err(problem),
                // The checker may have caused that with a reply that the program would never send.
                _ if attempt.has_inferred_hints => is_chancy = true,
                StopReason::TimerInterfered(text) => {
                    interruptions_by_line[attempt.line] += 1;
                    let count = interruptions_by_line[attempt.line];
                    // The first attempt does not count if its hints were inferred.
                    let is_regular = number == ATTEMPTS_MAX && count >= ATTEMPTS_MAX - 1 && wrong == 0;
                    if is_regular && !self.follows_restart(attempt.line) {
                        return Ok(self.interrupted_outcome(&attempt, &text, count));
                    }
                    let advice = if self.follows_restart(attempt.line) {
                        is_chancy = true;
                        "After a restart, wait for a whole election timeout before you campaign."
                    } else {
                        "See what resets your election timer, and what ends your leadership."
                    };
                    doubt = format!(
                        "{text}. Too few of {ATTEMPTS_MAX} attempts got further. {advice}{JOBS_ADVICE}"
                    );
                }
                StopReason::Wrong(text) | StopReason::Overdue(text) if !is_judged => {
                    (doubt, unclear) = (format!("The exam did not get to its point. {text}"), unclear + 1);
                    if unclear == 2 {
                        return Ok(self.blocked_outcome(&attempt, &doubt));
                    }
                }
                StopReason::Overdue(text) => {
                    overdue_count += 1;
                    doubt = format!(
                        "{text} That happened in only {overdue_count} of {ATTEMPTS_MAX} attempts. Run this exam again."
                    );
                    if overdue_count == OVERDUE_ATTEMPTS_MIN {
                        return Ok(self.overdue_outcome(&attempt, text));
                    }
                }
                StopReason::Wrong(text) => {
                    wrong += 1;
                    if wrong == WRONG_ATTEMPTS_MIN {
                        return Ok(self.broken_outcome(&attempt, text, Ending::Proof));
                    }
                }
                StopReason::Problem(problem) => {
                    wrong += 1;
                    if wrong == WRONG_ATTEMPTS_MIN {
                        return Ok(self.crashed_outcome(&attempt, trace::sentence(&problem.to_string())));
                    }
                }
            }
        }
        if 2 * late_count > ATTEMPTS_MAX || late_count > 0 && doubt.is_empty() {
            doubt = format!("Too few attempts got a result. {}{JOBS_ADVICE}", lateness::EXCUSE);
        } else if wrong > 0 {
            doubt = format!(
                "It failed once in {ATTEMPTS_MAX} attempts, which may be a race. Run this exam again."
            );
        }
        let finding = Finding::new(&self.rule, Verdict::CannotTell, doubt);
        Ok(Finding {
            guessed_fields,
            ..finding
        }
        .into())
    }

    /// Returns whether a late checker can be the reason why an attempt has ended in this way at this line.
    fn depends_on_timing(&self, stop: &StopReason, line: &Line) -> bool {
        match stop {
            StopReason::Passed => {
                (self.script.iter()).any(|line| line.is_judged && line.step.watches_timer())
            }
            StopReason::Wrong(_) => matches!(line.step, Step::TimeOut { .. } | Step::GetState(_)),
            StopReason::Overdue(_) | StopReason::TimerInterfered(_) | StopReason::Unclear(_) => true,
            StopReason::Problem(_) => false,
        }
    }

    /// A node that cannot read a message refuses it, and commits nothing.
    fn doubt_about_pass(&self, attempt: &Attempt<'_>) -> Option<String> {
        let last = self.script.iter().rfind(|line| line.is_judged)?;
        let may_help = |guess: &&String| {
            self.no_guesses || last.step.is_negative() && !attempt.harmless.contains(*guess)
        };
        let doubt = describe_guesses(attempt.guessed.iter().filter(may_help))?;
        Some(format!("You did nothing wrong. {doubt}"))
    }

    /// Returns whether the node has restarted right before a line.
    fn follows_restart(&self, line: usize) -> bool {
        let mut steps = self.script[..line].iter().map(|line| &line.step);
        steps.rfind(|step| !matches!(step, Step::Is { .. })) == Some(&Step::Restart)
    }
}

fn describe_guesses<'a>(guessed: impl Iterator<Item = &'a String>) -> Option<String> {
    let (fields, others): (Vec<_>, Vec<_>) = guessed.cloned().partition(|name| name.starts_with('`'));
    Some(match (fields.join(", "), others.join(", ")) {
        (fields, _) if !fields.is_empty() => format!(
            "But the checker had to guess {fields} in its own messages. If the receiver does not use such a field, list \
             it under `ignore` in a mapping."
        ),
        (_, others) if !others.is_empty() => format!(
            "But the checker had to guess {others}, because your nodes showed none that follows Figure 2. If an \
             exam on followers is broken (`--only replication`), fix that first. Otherwise, let followers answer \
             every append, even a heartbeat, as Figure 2 says."
        ),
        _ => return None,
    })
}

/// Adds a sentence to a text that may end with lines from standard error.
pub(crate) fn append_sentence(text: &str, sentence: &str) -> String {
    let gap = if text.contains('\n') { "\n  " } else { " " };
    format!("{text}{gap}{sentence}")
}
