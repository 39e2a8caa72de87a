//! Texts about a leader that lowers `nextIndex` by one for each refusal.

use crate::i18n::Text;

pub(super) const LOWERS_NEXT_INDEX: Text = Text::new(
    "lowers nextIndex one entry at a time",
    "senkt nextIndex Eintrag für Eintrag",
);
pub(super) const ONE_REFUSAL_EACH: Text = Text::new(
    "Followers refuse once for each entry that is missing or different",
    "Follower lehnen für jeden fehlenden oder abweichenden Eintrag einmal ab",
);
