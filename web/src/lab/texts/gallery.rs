//! Texts about the rules that a gallery card disables.

use crate::i18n::Text;

pub const PRE_VOTE_RULE: Text = Text::new(
    "before an election, a node asks the others whether they would vote for it",
    "vor einer Wahl fragt ein Knoten die anderen, ob sie für ihn stimmen würden",
);
pub const KEEP_DISK_RULE: Text = Text::new(
    "a node returns with its disk, or it joins as a new member under a new id",
    "ein Knoten kehrt mit seiner Platte zurück, oder er tritt unter neuer ID als neues Mitglied bei",
);
pub const CORRECT_RAFT: Text = Text::new("correct Raft", "korrektes Raft");
