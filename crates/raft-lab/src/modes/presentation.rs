//! What a mode asks of the page around the stage.

use crate::modes::OpenLesson;
use crate::parts::Parts;
use raft_narration::i18n::Text;

/// The main parts of the page.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Section {
    #[default]
    Lab,
    Tour,
    Challenge,
    Cards,
    Logs,
}

impl Section {
    /// In the order of the header.
    pub const ALL: [Self; 5] = [Self::Tour, Self::Lab, Self::Cards, Self::Logs, Self::Challenge];
}

/// The default is the lab with all its controls.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Presentation {
    pub section: Section,
    pub panel: Panel,
    pub hides_command_field: bool,
}

/// What is below the stage.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Panel {
    #[default]
    Caption,
    /// The caption. A banner above the stage says that the cluster is real and running.
    LiveCaption,
    /// One step at a time. The page hides most of its other parts.
    Steps,
    /// A task, which also has a tab. Time waits for the user's moves.
    Task,
    /// The caption. The editor of logs takes the place of the network, and there is no timeline.
    Editor,
}

/// A lesson without a file, as the search and the lists of the page offer it.
#[derive(Clone, Copy, Debug)]
pub struct Listing {
    /// Without the `#`.
    pub address: &'static str,
    pub title: Text,
    pub summary: Text,
    pub keywords: &'static str,
    /// Opens an address that begins with `address`, with a random seed in case it names none.
    pub(crate) open: fn(&mut Parts, &str, u64) -> Option<OpenLesson>,
}
