//! Texts for the timeline.

use crate::i18n::Text;
use raft_narration::format::shortened;
use raft_narration::story::entry::short;
use raft_sim::kv::ClientRequest;
use raft_sim::{Action, EntryText, say};

/// The maximum length of a command in a label, in characters. Longer commands are shortened.
const COMMAND_CHARS_MAX: usize = 9;

pub fn leads(name: &str) -> String {
    say!("{name} leads", "Leader {name}")
}

pub fn no_writes(duration: &str) -> String {
    say!("no writes for {duration}", "{duration} kein Schreibzugriff")
}

pub fn outages(count: usize, total: &str) -> String {
    say!(
        "{count} outages, {total} in all",
        "{count} Ausfälle, zusammen {total}"
    )
}

pub fn speed((simulated, real): (u32, u32)) -> String {
    let (slower, faster) = (real / simulated, simulated / real);
    if simulated == real {
        say!("real time", "Echtzeit")
    } else if real.is_multiple_of(simulated) {
        say!("{slower}\u{d7} slower", "{slower}\u{d7} langsamer")
    } else if simulated.is_multiple_of(real) {
        say!("{faster}\u{d7} faster", "{faster}\u{d7} schneller")
    } else {
        say!("speed {simulated}/{real}", "Tempo {simulated}/{real}")
    }
}

pub const AUTO_SPEED: Text = Text::new("reading pace", "Lesetempo");

/// The label below the mark of an action: a command or `split`. Other actions have no label.
pub fn mark(action: &Action) -> String {
    match action {
        Action::Submit { command, .. } | Action::SubmitTo { command, .. } | Action::Enqueue { command } => {
            match ClientRequest::parse(command) {
                Ok(ClientRequest::Command(command)) => {
                    shortened(&short(&EntryText::Command(command)), COMMAND_CHARS_MAX)
                }
                _ => shortened(command, COMMAND_CHARS_MAX),
            }
        }
        Action::Partition { .. } => SPLIT.to_owned(),
        _ => String::new(),
    }
}

const SPLIT: Text = Text::new("split", "getrennt");

pub const LEAVE_SLIDES: Text = Text::new("Close", "Beenden");
