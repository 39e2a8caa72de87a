//! Command-line arguments: an option that several commands share, and parsers for values.

pub(crate) mod by_name;
pub(crate) mod cluster;
pub(crate) mod free_words;
pub(crate) mod values;
