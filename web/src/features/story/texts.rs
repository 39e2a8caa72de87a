//! Texts of the narration.

use crate::i18n::Text;

pub(super) const TOO_FAST: Text = Text::new(
    "Too fast to announce. Slow down, or pause and go step by step.",
    "Zu schnell zum Ansagen. Mach langsamer, oder halte an und geh schrittweise.",
);
