//! Exams: short scripts in which the checker plays the peers of one fresh node.

mod attempt;
mod commits;
mod peer;
mod script;
mod steps;

use crate::exam::attempt::{Attempt, Stop};
use crate::exam::script::{Line, Step};
use crate::nodes::{Launch, Problem};
use crate::report::{Finding, Rule, Verdict};
use crate::spelling::{Ability, Spelling};
use crate::trace::{self, Evidence};
use serde::Deserialize;

const ATTEMPTS_MAX: usize = 6;
/// How often a wrong message must be seen, and how often an overdue one must be missed.
const WRONG_MIN: usize = 2;
const OVERDUE_MIN: usize = 3;

const FILES: [&str; 6] = [
    include_str!("../../exams/elections.toml"),
    include_str!("../../exams/replication.toml"),
    include_str!("../../exams/commit.toml"),
    include_str!("../../exams/reads.toml"),
    include_str!("../../exams/restarts.toml"),
    include_str!("../../exams/snapshots.toml"),
];

#[derive(Deserialize)]
pub(crate) struct Exam {
    #[serde(flatten)]
    pub(crate) rule: Rule,
    #[serde(default = "three")]
    nodes: usize,
    /// What it needs besides that which its script shows.
    #[serde(default)]
    needs: Vec<Ability>,
    #[serde(deserialize_with = "script::parse")]
    script: Vec<Line>,
    /// Why a failure is wrong.
    why: String,
    hint: String,
}

const fn three() -> usize {
    3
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
        FILES.into_iter().flat_map(read).collect()
    }

    /// What the program must be able to do, the most basic first.
    pub(crate) fn needs(&self) -> Vec<Ability> {
        let mut needs: Vec<_> = (self.script.iter())
            .flat_map(|line| line.step.needs())
            .chain(self.needs.clone())
            .collect();
        needs.sort();
        needs
    }

    /// Gives the exam until its result is clear. Timing may disturb an attempt, and a failure must repeat to count.
    pub(crate) fn give(&self, launch: &dyn Launch, spelling: &Spelling) -> Result<Finding, Problem> {
        let (mut wrong, mut overdue, mut unclear) = (0, 0, 0);
        let mut doubt = String::new();
        for number in 1..=ATTEMPTS_MAX {
            let mut attempt = Attempt::new(launch, spelling, self.nodes);
            let (what, is_crash) = match attempt.run(&self.script) {
                Ok(()) | Err(Stop::Passed) if wrong == 0 => {
                    return Ok(Finding::new(&self.rule, Verdict::Passed, ""));
                }
                Ok(()) | Err(Stop::Passed) => continue,
                Err(Stop::Disturbed) => {
                    doubt = "Your node's own timer disturbed the exam each time. Try it on an idle machine."
                        .to_owned();
                    continue;
                }
                Err(Stop::Unclear(text) | Stop::Problem(Problem::Flood(text))) => {
                    (doubt, unclear) = (trace::sentence(&text), unclear + 1);
                    if unclear == 2 {
                        break;
                    }
                    continue;
                }
                Err(Stop::Problem(Problem::Exit(text))) => (trace::sentence(&text), true),
                Err(Stop::Problem(problem)) => return Err(problem),
                Err(Stop::Wrong(text)) => (text, false),
                Err(Stop::Overdue(text)) => {
                    overdue += 1;
                    doubt = format!(
                        "{text} That happened {overdue} times in {number} attempts. Try it on an idle machine."
                    );
                    if overdue < OVERDUE_MIN {
                        continue;
                    }
                    return Ok(self.broken(&attempt, &text, false));
                }
            };
            wrong += 1;
            if wrong == WRONG_MIN {
                return Ok(self.broken(&attempt, &what, is_crash));
            }
        }
        if wrong > 0 {
            doubt = format!(
                "It failed once in {ATTEMPTS_MAX} attempts, which may be a race. Run this exam again."
            );
        }
        Ok(Finding::new(&self.rule, Verdict::CannotTell, doubt))
    }

    fn broken(&self, attempt: &Attempt<'_>, what: &str, is_crash: bool) -> Finding {
        let is_late_init = self
            .script
            .first()
            .is_some_and(|line| line.step == Step::LateInit);
        let mut finding = if is_crash && !is_late_init {
            let rule = Rule {
                title: "A node must not crash".to_owned(),
                card: None,
                ..self.rule.clone()
            };
            Finding::new(
                &rule,
                Verdict::Broken,
                format!("A correct cluster can send these messages. {what}"),
            )
        } else {
            Finding {
                hint: Some(self.hint.clone()),
                ..Finding::new(&self.rule, Verdict::Broken, format!("{what} {}", self.why))
            }
        };
        let guessed = Vec::from_iter(attempt.guessed.iter().cloned()).join(", ");
        if !guessed.is_empty() {
            finding.verdict = Verdict::CannotTell;
            finding.reason = format!(
                "{what} But the checker had to guess {guessed} in its own messages. If a field does not matter to the \
                 receiver, list it under `ignore` in a mapping."
            );
        }
        let evidence = Evidence {
            transcript: &attempt.wire.transcript,
            nodes: self.nodes,
            shown: trace::essence(&attempt.wire.transcript, attempt.proof),
            is_exam: true,
            index: None,
        };
        evidence.attach(finding)
    }
}
