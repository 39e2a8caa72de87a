//! Finds the files of a Go package that `Make` needs. The others are those of the lab's tester.

use std::collections::BTreeSet;

/// Returns for each source whether `Make` or an `init` refers to it, directly or not.
pub(super) fn needed(sources: &[&str]) -> Vec<bool> {
    let files: Vec<_> = sources.iter().map(|source| Names::of(source)).collect();
    let (mut used, mut needed) = (BTreeSet::from(["Make", "init"]), vec![false; files.len()]);
    while let Some(next) =
        (0..files.len()).find(|file| !needed[*file] && !files[*file].declared.is_disjoint(&used))
    {
        needed[next] = true;
        used.extend(&files[next].used);
    }
    needed
}

#[derive(Default)]
struct Names<'a> {
    /// The top-level names. A method counts as the name of its receiver's type.
    declared: BTreeSet<&'a str>,
    used: BTreeSet<&'a str>,
}

impl<'a> Names<'a> {
    fn of(source: &'a str) -> Self {
        let (mut names, tokens) = (Self::default(), tokens(source));
        // The keyword of the present declaration, and the number of open brackets in it.
        let (mut keyword, mut depth, mut is_receiver) = ("", 0_usize, false);
        for window in tokens.windows(3) {
            let (before, token, after) = (window[0], window[1], window[2]);
            match token {
                // A `func` in the first column also ends a declaration that lacks a bracket.
                "func" if before == "\n" || (depth == 0 && before == " ") => {
                    (keyword, depth, is_receiver) = (token, 0, after == "(");
                }
                "type" | "var" | "const" | "import" if depth == 0 => keyword = token,
                "(" | "[" | "{" => depth += 1,
                ")" | "]" | "}" => (depth, is_receiver) = (depth.saturating_sub(1), false),
                _ if before == "." || token == "_" || !token.starts_with(is_word_char) => {}
                _ => {
                    let is_listed = matches!(before, "\n" | " " | "(" | "," | ";");
                    let is_declared = match keyword {
                        "func" if is_receiver => matches!(after, ")" | "["),
                        "func" => before == "func" && depth == 0,
                        "type" | "var" | "const" => before == keyword || (depth <= 1 && is_listed),
                        _ => false,
                    };
                    names.declared.extend(is_declared.then_some(token));
                    names.used.insert(token);
                }
            }
            // The fields of a struct are no top-level names, so a brace counts twice.
            match token {
                "{" => depth += 1,
                "}" => depth = depth.saturating_sub(1),
                _ => {}
            }
        }
        names
    }
}

fn is_word_char(character: char) -> bool {
    character.is_alphanumeric() || character == '_'
}

/// Splits a source into words, literals and signs. A line begins with `"\n"`, or with `" "` if it is indented.
pub(super) fn tokens(mut rest: &str) -> Vec<&str> {
    let mut tokens = vec!["\n"];
    while let Some(first) = rest.chars().next() {
        let mut is_escaped = false;
        let closes = |character| {
            let closes = character == '\n' || (character == first && !is_escaped);
            is_escaped = character == '\\' && !is_escaped;
            closes
        };
        let length = match first {
            '/' if rest.starts_with("//") => rest.find('\n'),
            '/' if rest.starts_with("/*") => rest[2..].find("*/").map(|end| end + 4),
            '.' if rest.starts_with("...") => Some(3),
            '`' => rest[1..].find('`').map(|end| end + 2),
            '"' | '\'' => rest[1..].find(closes).map(|end| end + 2),
            _ if is_word_char(first) => rest.find(|character| !is_word_char(character)),
            _ => Some(first.len_utf8()),
        };
        let token;
        (token, rest) = rest.split_at(length.unwrap_or(rest.len()));
        if token == "\n" {
            tokens.push(if rest.starts_with([' ', '\t']) { " " } else { "\n" });
        } else if !(first.is_whitespace() || token.starts_with("//") || token.starts_with("/*")) {
            tokens.push(token);
        }
    }
    tokens.push("\n");
    tokens
}

#[cfg(test)]
mod tests {
    use super::needed;

    #[test]
    fn file_is_needed_only_if_make_reaches_it() {
        let make = "func Make() *Raft { // Test\n log(\"\\\" Test\", rf.Test, []Role{leader}, me...) }";
        for (source, is_needed) in [
            ("func log(me int) {}", true),
            ("func (rf *Raft) tick() {}", true),
            ("const (\n\tfollower = iota\n\tleader\n)", true),
            ("var other, leader int", true),
            ("type (\n  Role struct{}\n)", true),
            ("func init() {}", true),
            ("func broken() {\nfunc log() {}", true),
            ("type Test struct {\n\tme int\n\t*Raft\n}", false),
            ("func (me *Test) log(rf *Raft) {\n\tvar leader int\n}", false),
            ("import (\n\tlog \"x\"\n)\n/*\nfunc log() {}\n*/", false),
        ] {
            assert_eq!(needed(&[make, source]), [true, is_needed], "{source}");
        }
    }
}
