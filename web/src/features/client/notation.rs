//! Translates the notation of the log board, such as `x=5`, `x+2` or `x += 2`, into the client's commands.

use crate::features::client::texts;
use crate::i18n;

const COMMAND_WORDS: [&str; 5] = ["set", "add", "delete", "cas", "get"];

/// Returns other text as it is. Errors are given here, because the cluster's would speak of `set` and `add`.
pub(super) fn expand_command(text: &str) -> Result<String, String> {
    let typed = text.trim();
    // The cluster would treat it as `delete x`.
    if typed.eq_ignore_ascii_case("delete") {
        return Err(i18n::DELETE_NEEDS_KEY.into());
    }
    let Some((spaced_key, sign, value)) = split_at_operator(typed) else {
        return Ok(text.to_owned());
    };
    let key = spaced_key.trim_end();
    let value = value.trim_start();
    let is_word = |word: &str| !word.is_empty() && !word.contains(char::is_whitespace);
    let is_command = key != spaced_key && COMMAND_WORDS.iter().any(|word| word.eq_ignore_ascii_case(key));
    if sign == "=" && key.ends_with(['*', '/', '%', '^', '&', '|', '<', '>', '!']) {
        return Err(texts::UNKNOWN_OPERATOR.into());
    }
    if !is_word(key) || is_command && sign != "=" {
        return Ok(text.to_owned());
    }
    match (sign, value.parse::<i64>()) {
        ("=" | ":=", _) if is_word(value) => Ok(format!("set {key} {value}")),
        ("+" | "+=", Ok(amount)) => Ok(format!("add {key} {amount}")),
        ("-" | "-=", Ok(amount)) => Ok(format!("add {key} {}", -i128::from(amount))),
        // A word such as `my-key`.
        ("+" | "-", Err(_)) if !value.is_empty() => Ok(text.to_owned()),
        _ => Err(texts::number_after(key, sign)),
    }
}

/// Returns the text before the operator, the operator, and the text after it.
fn split_at_operator(typed: &str) -> Option<(&str, &str, &str)> {
    let last = typed.find('=').or_else(|| typed.rfind(['+', '-']))?;
    let is_compound = typed[last..].starts_with('=') && typed[..last].ends_with(['+', '-', ':']);
    let first = last - usize::from(is_compound);
    Some((&typed[..first], &typed[first..=last], &typed[last + 1..]))
}

#[cfg(test)]
mod tests {
    use super::expand_command;

    #[test]
    fn command_may_be_written_as_the_board_or_a_program_does() {
        for (notations, command) in [
            (&["x=5", " x = 5 ", "x:=5", "x := 5"][..], "set x 5"),
            (&["x=-5", "x = -5"], "set x -5"),
            (&["x+2", "x+=2", "x + 2", "x += 2", "x +2", "x -= -2"], "add x 2"),
            (&["x-2", "x-=2", "x - 2", "x += -2"], "add x -2"),
            (&["my-key-2", "my-key -= 2"], "add my-key -2"),
        ] {
            for typed in notations {
                assert_eq!(expand_command(typed).unwrap(), command, "{typed}");
            }
        }
        for unchanged in [
            "add x -2",
            "set -5",
            "Add +2",
            "get a=b",
            "=5",
            "my-key",
            "cas -1 -2",
        ] {
            assert_eq!(expand_command(unchanged).unwrap(), unchanged);
        }
    }

    #[test]
    fn error_in_the_notation_of_the_board_is_told_in_that_notation() {
        for (typed, example) in [
            ("y=", "y=5."),
            ("y = 1 2", "y=5."),
            ("y+", "y+5."),
            ("y-", "y-5."),
            ("y+=a", "y+=5."),
            ("y*=2", "x-2."),
            ("y /= 2", "x-2."),
        ] {
            assert!(expand_command(typed).unwrap_err().ends_with(example), "{typed}");
        }
    }
}
