//! The earlier texts of the editor. The browser's own undo breaks when the page replaces a text.

#[derive(Debug, Default)]
pub(super) struct Undo {
    texts: Vec<String>,
    at: usize,
}

impl Undo {
    pub(super) fn record(&mut self, text: &str) {
        if self.texts.get(self.at).map_or("", String::as_str) != text {
            self.texts.truncate(self.at + 1);
            self.at = self.texts.len();
            self.texts.push(text.to_owned());
        }
    }

    /// Returns the text that is `by` changes later, and the end of its changed part in UTF-16 units.
    pub(super) fn step(&mut self, by: isize) -> Option<(String, u32)> {
        let to = self.at.checked_add_signed(by)?;
        let (old, new) = (self.texts.get(self.at)?, self.texts.get(to)?);
        self.at = to;
        let mut old = old.chars();
        let changed = new.trim_end_matches(|char| old.next_back() == Some(char));
        Some((new.clone(), changed.encode_utf16().count().try_into().ok()?))
    }
}
