//! Quotes the arguments of commands that users paste into a shell.

use std::path::Path;

pub(crate) fn word(word: &str) -> String {
    if cfg!(windows) {
        for_windows(word)
    } else {
        for_unix(word)
    }
}

fn for_unix(word: &str) -> String {
    // No argument of a program has a NUL.
    shlex::try_quote(word).unwrap_or_default().into_owned()
}

/// cmd.exe knows only double quotes. The program that it starts takes backslashes literally, except before a quote.
fn for_windows(word: &str) -> String {
    let is_plain = |character: char| character.is_alphanumeric() || r"-_./:+\".contains(character);
    if !word.is_empty() && word.chars().all(is_plain) {
        return word.to_owned();
    }
    let parts = word.split('"').map(|part| {
        let last_backslashes = &part[part.trim_end_matches('\\').len()..];
        format!("{part}{last_backslashes}")
    });
    format!("\"{}\"", Vec::from_iter(parts).join("\"\""))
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
        assert_eq!(path(Path::new("my runs/it's.json")), r#""my runs/it's.json""#);
        assert_eq!(path(Path::new("-x.json")), "./-x.json");
    }

    #[test]
    fn windows_gets_double_quotes() {
        for (word, quoted) in [
            (r"C:\runs\a.json", r"C:\runs\a.json"),
            (r"my runs\it's.json", r#""my runs\it's.json""#),
            (r"my runs\", r#""my runs\\""#),
            (r#"say "a&b""#, r#""say ""a&b""""#),
            ("", r#""""#),
        ] {
            assert_eq!(for_windows(word), quoted);
        }
    }

    #[test]
    fn flags_and_empty_words_keep_their_meaning() {
        assert_eq!(["-v", "", "$HOME"].map(word), ["-v", "''", "'$HOME'"]);
    }
}
