//! Finds out whether a broken exam has failed for its own reason, by running a part of its script.

use crate::consequence::Risk;
use crate::exam::script::{ExpectedReply, Line, Step, parse};
use crate::exam::{Exam, Outcome, Overlap};
use crate::message::{Kind, length};
use crate::nodes::{Launch, Problem};
use crate::report::{Rule, Verdict};
use crate::spelling::{Ability, Spelling};

impl Exam {
    /// Returns the outcome of a shorter script that is broken too, if there is one.
    pub(super) fn earlier_failure(
        &self,
        launch: &dyn Launch,
        spelling: &Spelling,
    ) -> Result<Option<Outcome>, Problem> {
        let run = |control: Self| {
            let outcome = control.run_script(launch, spelling)?;
            Ok((outcome.finding.verdict == Verdict::Broken).then_some(outcome))
        };
        if let Some([continued, reported]) = self.setup_checks()
            && let Some(outcome) = run(continued)?
            // One sign alone may have another cause.
            && (!spelling.has(Ability::NamesLastEntry) || run(reported)?.is_some())
        {
            return Ok(Some(outcome));
        }
        if self.script.iter().all(|line| line.step != Step::Restart) {
            return Ok(None);
        }
        Ok(run(self.without_restarts())?.map(|outcome| Outcome {
            overlap: Some(Overlap::StateInMemory),
            ..outcome
        }))
    }

    /// If the exam begins by giving the node a log, returns two ways to see whether the node has it.
    fn setup_checks(&self) -> Option<[Self; 2]> {
        let [first, second, ..] = &self.script[..] else {
            return None;
        };
        let (
            Step::Is {
                term, log: Some(log), ..
            },
            Step::Send(_, send),
        ) = (&first.step, &second.step)
        else {
            return None;
        };
        if second.is_judged || (send.kind, send.expected) != (Kind::Append, ExpectedReply::Yes) {
            return None;
        }
        let end = send.upto.unwrap_or(length(log));
        let log: Vec<_> = log.iter().chain([term]).map(i64::to_string).collect();
        let setup = format!(
            "B has term {term} log {}\nB sends append upto {end} -> accepted",
            log.join(" ")
        );
        let checks = [
            format!("! B sends append after {end} -> accepted"),
            format!("! you campaign in term {} with entry {end}", term + 1),
        ];
        Some(checks.map(|check| {
            Self {
                after: Some("append".to_owned()),
                why: "The exam begins by giving you entries. You had confirmed them, and did not store them."
                    .to_owned(),
                hint: "Store what you accept, also if the append brings a newer term.".to_owned(),
                ..self.control(
                    "A follower must store the entries that it confirms",
                    parse(&format!("{setup}\n{check}")).expect("the script is part of this crate"),
                )
            }
        }))
    }

    /// If the node fails this too, its persistence is not to blame.
    fn without_restarts(&self) -> Self {
        let lines = self.script.iter().filter(|line| line.step != Step::Restart);
        let unexplained = |line: &Line| Line {
            why: None,
            hint: None,
            card: None,
            risk: None,
            ..line.clone()
        };
        Self {
            why: "That happens without a restart, too.".to_owned(),
            hint: "Your state is already wrong in memory. See how these messages change your term, vote and log."
                .to_owned(),
            ..self.control("The state must be right before a restart", lines.map(unexplained).collect())
        }
    }

    fn control(&self, title: &str, script: Vec<Line>) -> Self {
        Self {
            rule: Rule {
                title: title.to_owned(),
                card: None,
                ..self.rule.clone()
            },
            situation: None,
            case_card: None,
            risk: Some(Risk::LostWrite),
            script,
            ..self.clone()
        }
    }
}
