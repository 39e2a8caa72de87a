//! Parses the test data, which has this format:
//!
//! ```text
//! # a comment
//! command argument key=value key=(value, value)
//! more lines of input
//! ----
//! expected output, up to a blank line
//! ```
//!
//! If the output contains blank lines, there are two lines `----` before it and two after it.

use crate::error::SyntaxError;

/// A command with its expected output.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Case {
    /// Line number of the command in its file, counted from 1.
    pub line: usize,
    pub command: Command,
    /// Lines between the command and `----`, with their line numbers.
    pub input: Vec<(usize, String)>,
    /// Lines of the expected output.
    pub printed: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct Command {
    pub verb: String,
    pub arguments: Vec<Argument>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Argument {
    /// The part before `=`, or the whole argument if there is no `=`.
    pub key: String,
    pub values: Vec<String>,
}

impl Command {
    /// Parses one line.
    ///
    /// # Errors
    /// The line is not a valid command.
    pub fn parse(line: &str) -> Result<Self, SyntaxError> {
        let mut words = split(line)?.into_iter();
        let verb = words.next().unwrap_or_default();
        let arguments = words
            .map(|word| Argument::parse(&word))
            .collect::<Result<_, _>>()?;
        Ok(Self { verb, arguments })
    }

    /// Returns the values of all arguments named `key`.
    pub fn values<'a>(&'a self, key: &'a str) -> impl Iterator<Item = &'a str> {
        self.arguments
            .iter()
            .filter(move |argument| argument.key == key)
            .flat_map(|argument| argument.values.iter().map(String::as_str))
    }

    #[must_use]
    pub fn has(&self, key: &str) -> bool {
        self.arguments.iter().any(|argument| argument.key == key)
    }

    /// Returns the arguments that have no value, such as `3` in `add-nodes 3`.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.arguments
            .iter()
            .filter(|argument| argument.values.is_empty())
            .map(|argument| argument.key.as_str())
    }
}

impl Argument {
    fn parse(word: &str) -> Result<Self, SyntaxError> {
        let bad = || SyntaxError::Argument {
            found: word.to_owned(),
        };
        let Some((key, value)) = word.split_once('=') else {
            if word.contains(['(', ')']) {
                return Err(bad());
            }
            return Ok(Self {
                key: word.to_owned(),
                values: Vec::new(),
            });
        };
        if key.is_empty() || key.contains(['(', ')']) {
            return Err(bad());
        }
        let values = match value.strip_prefix('(').and_then(|inner| inner.strip_suffix(')')) {
            Some("") => Vec::new(),
            Some(inner) => inner
                .split([',', ' '])
                .map(str::trim)
                .filter(|value| !value.is_empty())
                .map(str::to_owned)
                .collect(),
            None if value.contains(['(', ')']) => return Err(bad()),
            None => vec![value.to_owned()],
        };
        Ok(Self {
            key: key.to_owned(),
            values,
        })
    }
}

/// Splits a line into words. A list in parentheses is one word.
fn split(line: &str) -> Result<Vec<String>, SyntaxError> {
    let (mut words, mut word, mut in_parentheses) = (Vec::new(), String::new(), false);
    for character in line.chars() {
        match character {
            '(' => in_parentheses = true,
            ')' => in_parentheses = false,
            _ => {}
        }
        if character.is_whitespace() && !in_parentheses {
            if !word.is_empty() {
                words.push(std::mem::take(&mut word));
            }
        } else {
            word.push(character);
        }
    }
    if in_parentheses {
        return Err(SyntaxError::UnbalancedParenthesis);
    }
    if !word.is_empty() {
        words.push(word);
    }
    Ok(words)
}

/// Parses a whole file.
///
/// # Errors
/// Returns the number of the first invalid line, counted from 1, and the error in it.
pub(crate) fn parse(text: &str) -> Result<Vec<Case>, (usize, SyntaxError)> {
    let mut lines = text.lines().map(str::trim_end).enumerate().peekable();
    let mut cases = Vec::new();
    while let Some((at, first)) = lines.next() {
        let number = at + 1;
        if first.trim().is_empty() || first.starts_with('#') {
            continue;
        }
        let mut line = first.trim().to_owned();
        while let Some(continued) = line.strip_suffix('\\') {
            let (_, more) = lines.next().ok_or((number, SyntaxError::TrailingBackslash))?;
            line = format!("{} {}", continued.trim_end(), more.trim());
        }
        let command = Command::parse(&line).map_err(|why| (number, why))?;
        // `subtest` only divides the file into sections, so it is skipped.
        if command.verb == "subtest" {
            continue;
        }
        let mut input = Vec::new();
        loop {
            let (at, line) = lines.next().ok_or((number, SyntaxError::NoSeparator))?;
            if line == "----" {
                break;
            }
            input.push((at + 1, line.to_owned()));
        }
        let mut printed = Vec::new();
        if lines.next_if(|(_, line)| *line == "----").is_some() {
            loop {
                let (_, line) = lines.next().ok_or((number, SyntaxError::UnclosedOutput))?;
                if line == "----" && lines.next_if(|(_, line)| *line == "----").is_some() {
                    break;
                }
                printed.push(line.to_owned());
            }
        } else {
            while let Some((_, line)) = lines.next_if(|(_, line)| !line.is_empty()) {
                printed.push(line.to_owned());
            }
        }
        cases.push(Case {
            line: number,
            command,
            input,
            printed,
        });
    }
    Ok(cases)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn argument(key: &str, values: &[&str]) -> Argument {
        Argument {
            key: key.to_owned(),
            values: values.iter().map(|value| (*value).to_owned()).collect(),
        }
    }

    #[test]
    fn script_command_is_parsed_into_verb_and_arguments() {
        let command = Command::parse("add-nodes 3 voters=(1, 2,3) index=2 none=()").unwrap();
        assert_eq!(command.verb, "add-nodes");
        assert_eq!(
            command.arguments,
            [
                argument("3", &[]),
                argument("voters", &["1", "2", "3"]),
                argument("index", &["2"]),
                argument("none", &[]),
            ]
        );
        assert_eq!(command.values("voters").collect::<Vec<_>>(), ["1", "2", "3"]);
    }

    #[test]
    fn test_cases_are_parsed_with_their_input_and_expected_output() {
        let text =
            "# why\n\npropose 1 \\\n  foo\nmore\n----\none\ntwo\n\nnext\n----\n----\na\n\nb\n----\n----\n";
        let cases = parse(text).unwrap();
        assert_eq!((cases[0].line, cases[0].command.arguments.len()), (3, 2));
        assert_eq!(cases[0].input, [(5, "more".to_owned())]);
        assert_eq!(cases[0].printed, ["one", "two"]);
        assert_eq!((cases[1].line, cases[1].printed.len()), (10, 3));
    }

    #[test]
    fn invalid_lines_are_reported_with_their_line_numbers() {
        assert_eq!(parse("\ncommand\ninput\n"), Err((2, SyntaxError::NoSeparator)));
        assert_eq!(
            parse("a\n----\n----\nx\n----\n"),
            Err((1, SyntaxError::UnclosedOutput))
        );
        assert_eq!(
            parse("a\n----\n\nb x=(1\n----\n"),
            Err((4, SyntaxError::UnbalancedParenthesis))
        );
        let found = "x=1)".to_owned();
        assert_eq!(parse("b x=1)\n----\n"), Err((1, SyntaxError::Argument { found })));
        assert_eq!(parse("b \\"), Err((1, SyntaxError::TrailingBackslash)));
    }

    #[test]
    fn test_file_may_end_directly_after_the_separator_line() {
        assert_eq!(parse("a\n----").unwrap()[0].printed, Vec::<String>::new());
        assert_eq!(parse("").unwrap(), []);
        assert_eq!(parse("subtest one\n\nsubtest end\n").unwrap(), []);
    }
}
