//! The labels of a step. `raft_narration::story::step` has its content.

use crate::i18n::Text;

pub(super) const CHECKS: Text = Text::new("checks", "prüft");
pub(super) const CHANGES: Text = Text::new("changes", "ändert");
pub(super) const THEN: Text = Text::new("then", "dann");
/// Figure 2 has rules without a condition, such as that for a timeout, so this must not say that there is none.
pub(super) const NO_RULE: Text = Text::same("\u{2013}");
pub(super) const NOTHING: Text = Text::new("nothing", "nichts");
pub(super) const REWRITE: Text = Text::new("Rewrite this rule", "Regel umschreiben");
pub(super) const DETAILS: Text = Text::new("Details of this step", "Details dieses Schritts");
