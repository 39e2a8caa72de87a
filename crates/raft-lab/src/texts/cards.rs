//! Texts about a card's runs.

use raft_narration::i18n::Text;

pub(crate) const CORRECT_RAFT: Text = Text::new("correct Raft", "korrektes Raft");
