//! Texts about branches.

use raft_narration::i18n::Text;
use raft_sim::say;

pub(crate) fn what_if(number: u32) -> String {
    say!("what if {number}", "Was-wäre-wenn {number}")
}

pub(crate) fn run_number(number: u32) -> String {
    say!("run {number}", "Lauf {number}")
}

pub(crate) fn branch_forked(old: &str, new: &str) -> String {
    say!(
        "You acted at an earlier moment, so the run continues on a new branch, \u{201c}{new}\u{201d}. \u{201c}{old}\u{201d} is unchanged.",
        "Du hast früher im Lauf eingegriffen. Er geht auf einem neuen Zweig weiter: \u{201e}{new}\u{201c}. \u{201e}{old}\u{201c} bleibt unverändert."
    )
}

/// Message after a new run has started. `old` is the name of the previous run, if it is still available.
/// `conditions_kept` is true if the new run keeps the changed settings, and `None` if no settings were changed.
pub(crate) fn run_begun(old: Option<&str>, same_seed: bool, conditions_kept: Option<bool>) -> String {
    let begins = match (same_seed, conditions_kept) {
        (true, None) => Text::new(
            "The run starts again with the same seed.",
            "Der Lauf beginnt neu, mit demselben Seed.",
        ),
        (true, Some(true)) => Text::new(
            "The run starts again with the same seed. Your settings for links, disks, clocks and timeouts are kept.",
            "Der Lauf beginnt neu, mit demselben Seed. Deine Einstellungen für Verbindungen, Platten, Uhren und Timeouts bleiben.",
        ),
        (true, Some(false)) => Text::new(
            "The run starts again with the same seed. Your settings for links, disks, clocks and timeouts are reset.",
            "Der Lauf beginnt neu, mit demselben Seed. Deine Einstellungen für Verbindungen, Platten, Uhren und Timeouts sind zurückgesetzt.",
        ),
        (false, Some(true)) => Text::new(
            "A new run starts with another seed. Your settings for links, disks, clocks and timeouts are kept.",
            "Ein neuer Lauf beginnt, mit einem anderen Seed. Deine Einstellungen für Verbindungen, Platten, Uhren und Timeouts bleiben.",
        ),
        (false, _) => Text::new(
            "A new run starts with another seed.",
            "Ein neuer Lauf beginnt, mit einem anderen Seed.",
        ),
    };
    let Some(old) = old else {
        return begins.to_string();
    };
    say!(
        "{begins} You can find \u{201c}{old}\u{201d} under Branches.",
        "{begins} \u{201e}{old}\u{201c} findest du unter \u{201e}Zweige\u{201c}."
    )
}

pub(crate) fn moments_stay_in(name: &str) -> String {
    say!(
        "Your moments stay in \u{201c}{name}\u{201d}.",
        "Deine Momente bleiben in \u{201e}{name}\u{201c}."
    )
}

pub fn switched(name: &str) -> String {
    say!(
        "You are viewing \u{201c}{name}\u{201d}.",
        "Du siehst \u{201e}{name}\u{201c}."
    )
}

pub(crate) fn branch_deleted(name: &str) -> String {
    say!(
        "\u{201c}{name}\u{201d} was deleted.",
        "\u{201e}{name}\u{201c} wurde gelöscht."
    )
}

pub(crate) fn branch_restored(name: &str) -> String {
    say!(
        "\u{201c}{name}\u{201d} was restored.",
        "\u{201e}{name}\u{201c} ist wieder da."
    )
}

pub(crate) fn branch_evicted(name: &str) -> String {
    say!(
        "\u{201c}{name}\u{201d} was deleted to make room. Branches that you have not named are deleted first.",
        "\u{201e}{name}\u{201c} wurde gelöscht, um Platz zu schaffen. Zweige, die du nicht selbst benannt hast, werden zuerst gelöscht."
    )
}

pub const NO_DIFFERENCE: Text = Text::new(
    "There is no difference so far.",
    "Bisher gibt es keinen Unterschied.",
);
