//! Quotes the arguments of commands that users paste into a shell.

use std::path::Path;

pub(crate) fn word(word: &str) -> String {
    let is_plain = |character: char| character.is_alphanumeric() || "-_./=:,+@%".contains(character);
    if !word.is_empty() && word.chars().all(is_plain) {
        return word.to_owned();
    }
    format!("'{}'", word.replace('\'', r"'\''"))
}

pub(crate) fn path(path: &Path) -> String {
    let text = path.to_string_lossy();
    // A leading dash would look like a flag.
    let directory = if text.starts_with('-') { "./" } else { "" };
    word(&format!("{directory}{text}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn printed_path_can_be_pasted_into_a_shell() {
        assert_eq!(path(Path::new("/tmp/a-b.json")), "/tmp/a-b.json");
        assert_eq!(path(Path::new("my runs/it's.json")), r"'my runs/it'\''s.json'");
        assert_eq!(path(Path::new("-x.json")), "./-x.json");
    }

    #[test]
    fn flags_and_empty_words_keep_their_meaning() {
        assert_eq!(["-v", "", "$HOME"].map(word), ["-v", "''", "'$HOME'"]);
    }
}
