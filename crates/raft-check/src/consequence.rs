//! Says why a broken rule matters: with a card of Break Raft, or else in a sentence.

use crate::report::Finding;
use serde::Deserialize;
use std::collections::BTreeMap;
use std::sync::LazyLock;

#[derive(Deserialize)]
struct Card {
    title: String,
}

static CARDS: LazyLock<BTreeMap<String, Card>> = LazyLock::new(|| {
    toml::from_str(include_str!("../exams/cards.toml")).expect("the file is part of this crate")
});

/// The worst that a mistake without a card can do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Risk {
    Stall,
    TwoLeaders,
    LostWrite,
    WrongState,
    MisledService,
    Crash,
}

impl Risk {
    const fn sentence(self) -> &'static str {
        match self {
            Self::Stall => {
                "What this exam shows costs time, not data: writes can be delayed, or stop altogether."
            }
            Self::TwoLeaders => {
                "Two nodes can lead the same term, and overwrite each other's committed writes."
            }
            Self::LostWrite => "A write can be lost after its client was told that it is safe.",
            Self::WrongState => "Nodes can apply different commands, so their copies of the data differ.",
            Self::MisledService => {
                "The log is not at risk, but the service can give its clients wrong answers."
            }
            Self::Crash => "The same message can stop every node. Without a majority, no write succeeds.",
        }
    }
}

/// Gives a finding its consequence: the card of its rule, or else `risk`.
pub(crate) fn add(finding: &mut Finding, risk: Option<Risk>) {
    let Some(card) = finding.rule.card.as_ref().and_then(|name| CARDS.get(name)) else {
        finding.consequence = risk.map(|risk| risk.sentence().to_owned());
        (finding.trace.iter_mut()).for_each(|trace| trace.risk.clone_from(&finding.consequence));
        return;
    };
    // Many mistakes fail the same exam, so the card need not show that of the program.
    finding.consequence = Some(format!(
        "The card \"{}\" shows what this rule prevents.",
        card.title
    ));
}

/// Returns the consequence, unless it names a card.
pub(crate) fn risk(finding: &Finding) -> Option<String> {
    let has_card = (finding.rule.card.as_ref()).is_some_and(|name| CARDS.get(name).is_some());
    finding.consequence.clone().filter(|_| !has_card)
}

/// A finding that cannot tell must blame no message, and name no harm.
pub(crate) fn withdraw(finding: &mut Finding) {
    finding.consequence = None;
    if let Some(trace) = &mut finding.trace {
        trace.risk = None;
        trace.card = None;
        (trace.panels.iter_mut()).for_each(|panel| panel.is_mishandled = false);
    }
}

/// A card gives the cause away, as a hint does.
pub(crate) fn hide_card(finding: &mut Finding) {
    finding.consequence = risk(finding);
    finding.trace.iter_mut().for_each(|trace| trace.card = None);
}
