//! Former names of this module's public items, kept so that programs that use them still compile.

use super::{Description, Language};
use crate::{Invariant, Journal, Record};

/// Former name of `Description`.
#[deprecated(note = "renamed to `Description`")]
pub type Telling = Description;

/// Former name of `Localized`.
#[doc(hidden)]
pub use super::Localized as Told;

/// Former name of `describe`.
#[deprecated(note = "renamed to `describe`")]
#[must_use]
pub fn tell(record: &Record) -> Description {
    super::describe(record)
}

/// Former name of `describe_in`.
#[deprecated(note = "renamed to `describe_in`")]
#[must_use]
pub fn tell_in(record: &Record, language: Language) -> Description {
    super::describe_in(record, language)
}

/// Former name of `describe_from`.
#[deprecated(note = "renamed to `describe_from`")]
#[must_use]
pub fn tell_from(journal: &Journal, record: &Record, language: Language) -> Description {
    super::describe_from(journal, record, language)
}

/// Former name of `invariant_name`.
#[deprecated(note = "renamed to `invariant_name`")]
#[must_use]
pub const fn law_name(invariant: Invariant, language: Language) -> &'static str {
    super::invariant_name(invariant, language)
}

/// Former name of `invariant_says`.
#[deprecated(note = "renamed to `invariant_says`")]
#[must_use]
pub const fn law_says(invariant: Invariant, language: Language) -> &'static str {
    super::invariant_says(invariant, language)
}
