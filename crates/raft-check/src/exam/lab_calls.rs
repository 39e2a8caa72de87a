//! Checks what the lab's `GetState` and `Start` return.

use crate::exam::attempt::{Attempt, StopReason};
use crate::exam::steps::{GRACE_PERIOD, StepResult, wrong};
use crate::json::number;
use crate::message::Meaning;
use serde_json::json;

impl Attempt<'_> {
    pub(super) fn get_state(&mut self, must_lead: bool) -> StepResult {
        let known = self.own_term.max(self.sent_term);
        let state = self.control(&json!({ "type": "get_state" }), Meaning::GetState)?;
        let (term, is_leader) = (number(&state["term"]).unwrap_or(0), state["is_leader"] == true);
        if term > known {
            // The vote requests of a new election may still be on their way.
            self.wait(self.spelling.observation_time(), |attempt, _| {
                attempt.own_term >= term
            })?;
        }
        if !(known..=known.max(self.own_term)).contains(&term) {
            return wrong(format!(
                "GetState returned term {term}, but you are in term {known}."
            ));
        }
        match (is_leader, must_lead) {
            (true, false) => wrong("GetState says that you are the leader."),
            (false, true) => wrong("GetState says that you are not the leader."),
            _ => Ok(()),
        }
    }

    pub(super) fn check_start(&mut self, must_lead: bool) -> StepResult {
        self.let_time_pass(GRACE_PERIOD)?;
        let is_answered = self.wait_for_answer(self.spelling.observation_time())?.is_some();
        let (events, written) = (&self.wire.transcript.events, self.written);
        let started = events
            .iter()
            .enumerate()
            .find_map(|(number, event)| match event.meaning {
                Meaning::Started { value, index, term } if value == written => Some((number, index, term)),
                _ => None,
            });
        let applied = events
            .iter()
            .enumerate()
            .find_map(|(number, event)| match event.meaning {
                Meaning::Applied(index, value) if value == Some(written) => Some((number, index)),
                _ => None,
            });
        let mut entries = events
            .iter()
            .filter_map(|event| event.request())
            .flat_map(|request| &request.entries);
        let entry = entries.find(|entry| entry.value == Some(written));
        self.proof_event = started
            .map(|(number, ..)| number)
            .max(applied.map(|(number, _)| number));
        match (started, applied, entry) {
            (None, ..) if must_lead || !is_answered => Err(StopReason::Unclear(
                "Start did not return. Look for a deadlock.".to_owned(),
            )),
            (Some(_), ..) if !must_lead => wrong("Start returned true at a follower."),
            (Some((_, index, _)), Some((_, applied)), _) if index != applied => wrong(format!(
                "Start returned index {index}, but you applied the command at index {applied}."
            )),
            (Some((_, _, term)), _, Some(entry)) if term != entry.term => wrong(format!(
                "Start returned term {term}, but the entry has term {}.",
                entry.term
            )),
            _ => Ok(()),
        }
    }
}
