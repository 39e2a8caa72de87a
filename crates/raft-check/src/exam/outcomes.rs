//! Writes the finding for an attempt that has ended before its script.

use crate::consequence::{self, Risk};
use crate::exam::attempt::{Attempt, TESTED_NODE};
use crate::exam::repeats::Overlap;
use crate::exam::script::{ExpectedReply, Line, Step};
use crate::exam::{ATTEMPTS_MAX, Exam, Outcome, append_sentence, describe_guesses};
use crate::message::{Endpoint, Kind, Meaning};
use crate::report::{Finding, Rule, Verdict};
use crate::trace::{self, Ending, Evidence, Failure};

const FOLLOWER_APPLIES: &str = "follower-applies";

impl Exam {
    /// A step before the point of the exam has failed.
    pub(super) fn blocked_outcome(&self, attempt: &Attempt<'_>, what: &str) -> Outcome {
        let is_lead = |line: &Line| matches!(line.step, Step::Lead(_));
        let (before, line) = (&self.script[..attempt.line], &self.script[attempt.line]);
        let simpler_exam = match before.last().map(|line| &line.step) {
            _ if is_lead(line) && before.iter().any(is_lead) => Some("second-win"),
            Some(Step::Send(_, send)) if send.kind == Kind::Snapshot && send.is_late => Some("late-snapshot"),
            _ => line.step.basic_exam(),
        };
        let mut finding = self.with_evidence(
            attempt,
            Finding::new(&self.rule, Verdict::CannotTell, what),
            Ending::Proof,
        );
        finding.trace = None;
        Outcome {
            simpler_exam: simpler_exam
                .filter(|name| *name != self.rule.name)
                .map(|name| (name.to_owned(), what.to_owned())),
            ..finding.into()
        }
    }

    /// Nearly all attempts have ended at the same step, so their messages say more than advice on timing would.
    pub(super) fn interrupted_outcome(&self, attempt: &Attempt<'_>, what: &str, count: usize) -> Outcome {
        let mut reason = format!("{what}. {count} of {ATTEMPTS_MAX} attempts ended at that step.");
        if let Some(situation) = &self.situation {
            reason = format!("{reason} The exam is about this case: {situation}");
        }
        let mut finding = self.with_evidence(
            attempt,
            Finding::new(&self.rule, Verdict::CannotTell, reason),
            Ending::Proof,
        );
        finding.trace = None;
        finding.into()
    }

    pub(super) fn overdue_outcome(&self, attempt: &Attempt<'_>, what: String) -> Outcome {
        let ending = match attempt.proof_event {
            Some(_) => Ending::WrongTime,
            None => Ending::Omission(what.clone()),
        };
        let Some(kind) = &attempt.unanswered else {
            return self.broken_outcome(attempt, what, ending);
        };
        let reason = format!(
            "{what} But you sent `{kind}`, which is not in Figure 2, so the checker's peers gave no answer."
        );
        self.with_evidence(
            attempt,
            Finding::new(&self.rule, Verdict::CannotTell, reason),
            ending,
        )
        .into()
    }

    pub(super) fn crashed_outcome(&self, attempt: &Attempt<'_>, what: String) -> Outcome {
        if self.script[0].step == Step::LateInit {
            return self.broken_outcome(attempt, what, Ending::Crash);
        }
        let rule = Rule {
            title: "A node must not crash".to_owned(),
            card: None,
            ..self.rule.clone()
        };
        let mut finding = Finding::new(
            &rule,
            Verdict::Broken,
            format!("A correct cluster can send these messages. {what}"),
        );
        // The exam's hint is not about a crash during its setup.
        let (done, next) = self.script.split_at(attempt.line + 1);
        let point = done.iter().rfind(|line| line.is_judged || line.is_cause);
        let is_tested =
            matches!(done[attempt.line].step, Step::Send(_, send) if send.expected == ExpectedReply::Any);
        let point = point.or(next.first().filter(|line| line.is_judged && is_tested));
        let hint = point.map(|line| line.hint.as_ref().unwrap_or(&self.hint));
        finding.hint = hint.filter(|hint| !hint.is_empty()).cloned();
        consequence::add(&mut finding, Some(Risk::Crash));
        Outcome {
            finding: self.downgrade_if_guessed(attempt, finding, &what, Ending::Crash),
            simpler_exam: None,
            exam_of_proof: None,
            overlap: None,
            failure: what,
        }
    }

    /// A mistake with terms can fail an exam about anything. The finding then explains that mistake.
    pub(super) fn broken_outcome(&self, attempt: &Attempt<'_>, what: String, ending: Ending) -> Outcome {
        let line = &self.script[attempt.line];
        let is_about_timer = matches!(line.step, Step::TimeOut { .. })
            && self.card_or_risk(line, &ending).1 == Some(Risk::Stall);
        if let Some((sent, lower)) = attempt.fallen_term() {
            let fall = format!("Your term fell: you sent term {sent}, and later campaigned in term {lower}.");
            self.about_terms(attempt.line, "A node's term never falls", "fallen-term")
                .explained_outcome(attempt, append_sentence(&what, &fall), ending)
        } else if is_about_timer && (ending == Ending::Proof || attempt.keeps_leading()) {
            self.about_terms(
                attempt.line,
                "A node becomes a follower of any newer term",
                "ignored-term",
            )
            .explained_outcome(attempt, what, ending)
        } else {
            self.explained_outcome(attempt, what, ending)
        }
    }

    /// Returns the exam with another title, and with one of `explanations.toml` for the line that has failed.
    fn about_terms(&self, line: usize, title: &str, explanation: &str) -> Self {
        let mut exam = self.clone();
        title.clone_into(&mut exam.rule.title);
        "§5.1".clone_into(&mut exam.rule.section);
        exam.case_card = None;
        exam.script[line]
            .explain(explanation)
            .expect("the file is part of this crate");
        exam
    }

    fn explained_outcome(&self, attempt: &Attempt<'_>, what: String, ending: Ending) -> Outcome {
        let line = &self.script[attempt.line];
        let has_fallen = attempt.fallen_term().is_some();
        let mut hint = line.hint.as_ref().unwrap_or(&self.hint).clone();
        if attempt.latest_restart().is_some() && !has_fallen {
            hint += " If you do, see whether your start loads all of the state, and overwrites none of it afterwards.";
        }
        let mut reason = append_sentence(&what, line.why.as_ref().unwrap_or(&self.why));
        if let Some(situation) = &self.situation {
            reason = format!("{situation} {reason}");
        }
        let mut finding = Finding {
            hint: Some(hint),
            ..Finding::new(&self.rule, Verdict::Broken, reason)
        };
        let (card, risk) = self.card_or_risk(line, &ending);
        let has_applied_wrongly = ending == Ending::Proof && attempt.commits.violation.is_some();
        let risk = match (risk, &line.step, &ending) {
            (Some(Risk::Stall), ..) if has_applied_wrongly => Some(Risk::WrongState),
            (_, Step::TimeOut { .. }, Ending::Omission(_)) if !has_fallen && !attempt.keeps_leading() => {
                Some(Risk::Stall)
            }
            _ => risk,
        };
        finding.rule.card = card.cloned();
        consequence::add(&mut finding, risk);
        let finding = self.downgrade_if_guessed(attempt, finding, &what, ending);
        let simpler_exam = self
            .after
            .as_deref()
            .or(line.step.basic_exam().filter(|_| line.step.reveals_log_end()));
        // Many exams read the commit index from what the node applies, so a bug in applying fails them all.
        let proof = attempt
            .proof_event
            .map(|number| &attempt.wire.event(number).meaning);
        let exam_of_proof = matches!(proof, Some(Meaning::Applied(..))).then_some(FOLLOWER_APPLIES);
        let refer = |exam: Option<&str>| {
            exam.filter(|name| *name != self.rule.name && finding.verdict == Verdict::Broken)
                .map(|name| (name.to_owned(), what.clone()))
        };
        Outcome {
            overlap: self.situation.as_ref().map(|_| Overlap::SameFailure),
            simpler_exam: refer(simpler_exam),
            exam_of_proof: refer(exam_of_proof),
            failure: what,
            finding,
        }
    }

    fn card_or_risk<'a>(&'a self, failed: &'a Line, ending: &Ending) -> (Option<&'a String>, Option<Risk>) {
        match &self.case_card {
            Some(card) => (Some(card), None),
            None if failed.card.is_some() || failed.risk.is_some() => (failed.card.as_ref(), failed.risk),
            None if *ending != Ending::Proof && self.risk.is_some() => (None, self.risk),
            None => (self.rule.card.as_ref(), self.risk),
        }
    }

    /// Returns the event that the script is about: that of a step which is marked as the cause, or else judged.
    fn cause(&self, attempt: &Attempt<'_>, shown: &[usize]) -> Option<usize> {
        let done = &self.script[..=attempt.line];
        let is_judged_message = |line: &Line| line.is_judged && matches!(line.step, Step::Send(..));
        let line =
            (done.iter().rposition(|line| line.is_cause)).or(done.iter().rposition(is_judged_message))?;
        let start = *attempt.line_starts.get(line)?;
        let end = attempt.line_starts.get(line + 1).map_or(usize::MAX, |end| *end);
        let mut own = (shown.iter().copied()).filter(|number| (start..end).contains(number));
        let event = |number: usize| attempt.wire.event(number);
        // The mistake can also be in how the node begins a role.
        if matches!(done[line].step, Step::Campaign { .. } | Step::Lead(_)) {
            return own.rfind(|number| event(*number).from == Endpoint::Node(TESTED_NODE));
        }
        // The checker may have repeated its request.
        let last = own
            .clone()
            .rfind(|number| event(*number).to == Endpoint::Node(TESTED_NODE))?;
        own.find(|number| event(*number).meaning == event(last).meaning)
    }

    /// Returns the node's last append that nobody got while an earlier step waited for timeouts.
    fn lost_while_waiting(&self, attempt: &Attempt<'_>) -> Option<usize> {
        let waits = |line: &Line| matches!(line.step, Step::WaitForTimeouts(_));
        let line = self.script[..attempt.line].iter().rposition(waits)?;
        let starts = &attempt.line_starts;
        (*starts.get(line)?..*starts.get(line + 1)?).rfind(|number| {
            let event = attempt.wire.event(*number);
            !event.is_delivered
                && event
                    .request()
                    .is_some_and(|request| request.kind.is_from_leader())
        })
    }

    fn downgrade_if_guessed(
        &self,
        attempt: &Attempt<'_>,
        mut finding: Finding,
        what: &str,
        ending: Ending,
    ) -> Finding {
        if let Some(doubt) = describe_guesses(attempt.guessed.iter()) {
            (finding.verdict, finding.reason) = (Verdict::CannotTell, append_sentence(what, &doubt));
            finding.guessed_fields = attempt.guessed_fields();
        }
        self.with_evidence(attempt, finding, ending)
    }

    fn with_evidence(&self, attempt: &Attempt<'_>, finding: Finding, ending: Ending) -> Finding {
        let mut shown = trace::relevant_events(&attempt.wire.transcript, attempt.proof_event);
        let cause = self.cause(attempt, &shown).filter(|_| ending != Ending::Crash);
        let lost = self.lost_while_waiting(attempt);
        if let Some(lost) = lost
            && let Err(position) = shown.binary_search(&lost)
        {
            shown.insert(position, lost);
        }
        let step = &self.script[attempt.line].step;
        let evidence = Evidence {
            transcript: &attempt.wire.transcript,
            nodes: self.nodes,
            shown,
            is_exam: true,
            index: None,
            failure: Failure {
                cause,
                lost,
                ending,
                is_about_log_end: step.reveals_log_end() || matches!(step, Step::LastIndex(_)),
            },
        };
        evidence.attach(finding)
    }
}
