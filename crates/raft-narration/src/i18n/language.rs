//! Current language and translated texts. Every text of the page is a [`Text`] or comes from `say!`.
//!
//! The language is a variable of the thread, because texts are needed everywhere. The page has one thread, and each test
//! has its own. Recordings do not depend on the language.

pub use raft_sim::story::{Language, language, set_language};
use std::fmt;
use std::ops::Deref;

/// A text in English and German.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Text {
    english: &'static str,
    german: &'static str,
}

impl Text {
    pub const fn new(english: &'static str, german: &'static str) -> Self {
        Self { english, german }
    }

    /// Creates a text that is not translated yet. It is shown in English.
    pub const fn english(text: &'static str) -> Self {
        Self::same(text)
    }

    /// Creates a text that is the same in every language.
    pub const fn same(text: &'static str) -> Self {
        Self::new(text, text)
    }

    /// Returns the text in the current language.
    pub fn to_owned(self) -> String {
        self.now().to_owned()
    }

    /// Returns the text in the current language.
    pub fn now(self) -> &'static str {
        self.of(language())
    }

    pub const fn of(self, language: Language) -> &'static str {
        match language {
            Language::English => self.english,
            Language::German => self.german,
        }
    }
}

impl Deref for Text {
    type Target = str;

    fn deref(&self) -> &str {
        self.now()
    }
}

impl AsRef<str> for Text {
    fn as_ref(&self) -> &str {
        self.now()
    }
}

impl fmt::Display for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.now())
    }
}

impl From<Text> for String {
    fn from(text: Text) -> Self {
        text.now().to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_sim::say;

    #[test]
    fn text_without_german_is_shown_in_english() {
        set_language(Language::German);
        let term = 3;
        assert_eq!(Text::english("Stop").now(), "Stop");
        assert_eq!(say!("term {term}"), "term 3");
    }
}
