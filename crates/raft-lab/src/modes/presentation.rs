//! What a mode asks of the page around the stage.

use crate::i18n::Text;

/// The main parts of the page.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Section {
    #[default]
    Lab,
    Tour,
    Challenge,
    Gallery,
}

/// The default is the lab with all its controls.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Presentation {
    pub section: Section,
    pub panel: Panel,
    pub hides_command_field: bool,
    /// *Share* gives the mode's address, because the run alone would not show what the user sees.
    pub shares_address: bool,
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
}

/// What the browser stores for a mode, besides its address.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Progress {
    /// The tour continues at the mode's address.
    TourStep,
    Solved {
        challenge: String,
        moves: u32,
    },
    /// A text that stays with this entry of the browser's history, so that it survives a reload.
    ForReload(String),
}

/// A lesson without a file, as the search and the lists of the page offer it.
#[derive(Clone, Copy, Debug)]
pub struct Listing {
    /// Without the `#`.
    pub address: &'static str,
    pub title: Text,
    pub summary: Text,
    pub keywords: &'static str,
}
