//! Parses the arguments of the `cargo xtask` commands.

use crate::failure::Failure;

/// Arguments that the command has not read yet. Each command reads the arguments that it knows, and then
/// calls [`Args::finish`], which rejects all others, such as misspelt flags.
pub(crate) struct Args {
    command: &'static str,
    takes: &'static str,
    words: Vec<String>,
}

impl Args {
    /// `takes` describes the valid arguments, such as `[--port N]`. Error messages contain this text.
    pub(crate) fn new(command: &'static str, takes: &'static str, words: Vec<String>) -> Self {
        Self {
            command,
            takes,
            words,
        }
    }

    /// Removes the flag `name`, and returns true if it was present.
    pub(crate) fn flag(&mut self, name: &str) -> bool {
        let before = self.words.len();
        self.words.retain(|word| word != name);
        self.words.len() != before
    }

    /// Removes all arguments `name VALUE` or `name=VALUE`, and returns the values in order.
    pub(crate) fn values(&mut self, name: &str) -> Result<Vec<String>, Failure> {
        let mut found = Vec::new();
        let mut rest = Vec::new();
        let mut words = std::mem::take(&mut self.words).into_iter();
        while let Some(word) = words.next() {
            if word == name {
                match words.next() {
                    Some(value) => found.push(value),
                    None => return Err(self.wrong(format!("`{name}` needs a value"))),
                }
            } else if let Some(value) = word.strip_prefix(name).and_then(|rest| rest.strip_prefix('=')) {
                found.push(value.to_owned());
            } else {
                rest.push(word);
            }
        }
        self.words = rest;
        Ok(found)
    }

    /// Removes the argument `name VALUE`, and returns the value, or `None` if the argument is missing.
    /// Returns an error if it was given more than once.
    pub(crate) fn value(&mut self, name: &str) -> Result<Option<String>, Failure> {
        let mut found = self.values(name)?;
        if found.len() > 1 {
            return Err(self.wrong(format!("`{name}` was given {} times", found.len())));
        }
        Ok(found.pop())
    }

    pub(crate) fn port(&mut self) -> Result<Option<u16>, Failure> {
        match self.value("--port")? {
            None => Ok(None),
            Some(text) => match text.parse() {
                Ok(port) => Ok(Some(port)),
                Err(_) => Err(self.wrong(format!(
                    "`{text}` is not a port: ports are numbers from 0 to 65535"
                ))),
            },
        }
    }

    /// Returns the only remaining argument, or an error if there is none or more than one. `what` describes
    /// the argument in the error message, such as `a directory`.
    pub(crate) fn only_word(&mut self, what: &str) -> Result<String, Failure> {
        match std::mem::take(&mut self.words).as_slice() {
            [word] => Ok(word.clone()),
            [] => Err(self.wrong(format!("`{}` needs {what}", self.command))),
            [_, more, ..] => Err(self.wrong(format!("`{}` has no argument `{more}`", self.command))),
        }
    }

    /// Returns the remaining arguments, or an error if one of them is a flag.
    pub(crate) fn names(mut self) -> Result<Vec<String>, Failure> {
        let names = std::mem::take(&mut self.words);
        match names.iter().find(|word| word.starts_with('-')) {
            None => Ok(names),
            Some(word) => Err(self.wrong(format!("`{}` has no argument `{word}`", self.command))),
        }
    }

    /// Returns an error if the command has not read all arguments.
    pub(crate) fn finish(self) -> Result<(), Failure> {
        match self.words.first() {
            None => Ok(()),
            Some(word) => Err(self.wrong(format!("`{}` has no argument `{word}`", self.command))),
        }
    }

    fn wrong(&self, said: String) -> Failure {
        Failure::usage(said, format!("cargo xtask {} {}", self.command, self.takes))
    }
}

#[cfg(test)]
mod tests {
    use super::Args;

    fn args(words: &[&str]) -> Args {
        Args::new(
            "run",
            "[--port N]",
            words.iter().map(ToString::to_string).collect(),
        )
    }

    #[test]
    fn option_value_may_follow_a_space_or_an_equals_sign() {
        assert_eq!(args(&["--port", "80"]).port().ok().flatten(), Some(80));
        assert_eq!(args(&["--port=81"]).port().ok().flatten(), Some(81));
    }

    #[test]
    fn command_that_takes_one_word_rejects_zero_or_two_words() {
        assert_eq!(
            args(&["here"]).only_word("a folder").ok().as_deref(),
            Some("here")
        );
        assert!(args(&[]).only_word("a folder").is_err());
        assert!(args(&["here", "there"]).only_word("a folder").is_err());
    }

    #[test]
    fn unknown_and_invalid_arguments_are_errors() {
        assert!(args(&["--prot", "80"]).finish().is_err());
        assert!(args(&["--port", "eighty"]).port().is_err());
        assert!(args(&["--port"]).port().is_err());
        assert!(args(&["--port", "1", "--port", "2"]).port().is_err());
    }
}
