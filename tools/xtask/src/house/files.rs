//! Lint on the first line of source files.

use super::{Finding, Source};

pub(super) fn begins_with_its_purpose(sources: &[Source]) -> Vec<Finding> {
    let silent = |source: &Source| {
        (source.is_rust() && !source.text.starts_with("//!"))
            .then(|| source.finding(Some(1), "must begin with `//!` and say what the file is for"))
    };
    sources.iter().filter_map(silent).collect()
}

#[cfg(test)]
mod tests {
    use super::begins_with_its_purpose;
    use crate::house::{Finding, Source};

    fn findings(lint: fn(&[Source]) -> Vec<Finding>, name: &str, text: &str) -> usize {
        let source = Source {
            name: name.to_owned(),
            text: text.to_owned(),
        };
        lint(&[source]).len()
    }

    #[test]
    fn rust_file_must_begin_with_a_comment_on_its_purpose() {
        assert_eq!(findings(begins_with_its_purpose, "a.rs", "fn f() {}"), 1);
        assert_eq!(findings(begins_with_its_purpose, "a.js", "f()"), 0);
    }
}
