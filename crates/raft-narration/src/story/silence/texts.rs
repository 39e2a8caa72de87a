//! Texts about why the client gets no answer.

use crate::i18n;
use crate::story::silence::{Lag, NoAnswerReason};
use raft_sim::{Letter, say};

pub fn silent(node: Letter, silence: NoAnswerReason, again: Option<&str>) -> String {
    let why = match silence {
        NoAnswerReason::Stopped => say!("{node} is stopped", "{node} ist gestoppt"),
        NoAnswerReason::Paused => say!("{node} is paused", "{node} ist angehalten"),
        NoAnswerReason::RequestLost(why) => {
            let why = i18n::loss(why);
            say!(
                "the request to {node} was lost: {why}",
                "die Anfrage an {node} ging verloren: {why}"
            )
        }
        NoAnswerReason::AnswerLost(why) => {
            let why = i18n::loss(why);
            say!(
                "the answer from {node} was lost: {why}",
                "die Antwort von {node} ging verloren: {why}"
            )
        }
    };
    match again {
        Some(at) => say!(
            "{why}; the client retries at {at}",
            "{why}; der Client versucht es bei {at} noch einmal"
        ),
        None => say!(
            "{why}; the client gets no answer",
            "{why}; der Client bekommt keine Antwort"
        ),
    }
}

pub fn lag(node: Letter, lag: Lag) -> String {
    match lag {
        Lag::Disk => say!(
            "committed; {node} waits for its own disk",
            "committet; {node} wartet auf seine eigene Platte"
        ),
        Lag::NoAnswer => say!(
            "committed; no answer from {node}",
            "committet; keine Antwort von {node}"
        ),
        Lag::CommittedElsewhere => say!(
            "committed; {node} does not know it yet",
            "committet; {node} weiß es noch nicht"
        ),
        Lag::LostElsewhere => say!(
            "lost; {node} does not know it yet",
            "verloren; {node} weiß es noch nicht"
        ),
    }
}

pub fn entry_lags(index: u64, node: Letter, why: Lag) -> String {
    let why = lag(node, why);
    say!("entry {index} is {why}", "Eintrag {index} ist {why}")
}
