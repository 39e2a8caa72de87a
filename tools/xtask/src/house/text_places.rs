//! A lint that keeps the page's texts in `web/src/i18n` and in the modules named `texts`, so that all of them
//! are translated.
//!
//! It looks for strings that people read: texts in `html!`, values of attributes such as `title`, texts that
//! are written into an element, and sentences.

use std::ops::Range;

use super::{Finding, Source};

/// Attributes whose values users see or hear.
const READ_OUT: &[&str] = &[
    "aria-label",
    "aria-description",
    "aria-roledescription",
    "aria-valuetext",
    "title",
    "placeholder",
    "alt",
    "label",
];

/// In files that render the page, reports even a single visible word. In other files, reports only sentences.
pub(super) fn texts_are_translatable(sources: &[Source]) -> Vec<Finding> {
    let mut findings = Vec::new();
    for source in sources.iter().filter(|source| is_of_the_page(source)) {
        for at in words(&source.text, draws(source)) {
            let line = source.text[..at.start].lines().count().max(1);
            let said = &source.text[at];
            findings.push(source.finding(
                Some(line),
                format!("{said}: use a `Text` or `say!` in web/src/i18n or a `texts` module, so that it is translated"),
            ));
        }
    }
    findings
}

fn is_of_the_page(source: &Source) -> bool {
    let is_test = source.name.ends_with("tests.rs") || source.name.contains("/tests/");
    source.name.starts_with("web/src/") && source.is_rust() && !is_test && !has_texts(&source.name)
}

/// Returns true if this file may contain texts for users.
pub(super) fn has_texts(name: &str) -> bool {
    let in_texts = name.starts_with("web/src/") && (name.ends_with("/texts.rs") || name.contains("/texts/"));
    in_texts || name.starts_with("web/src/i18n/") || name == "web/src/lab/command/table.rs"
}

fn draws(source: &Source) -> bool {
    ["web/src/app", "web/src/features", "web/src/stage", "web/src/ui"]
        .iter()
        .any(|place| source.name.starts_with(place))
}

/// Returns the positions of the strings that users see, including their quotes. `draws` is true for files
/// that render the page.
fn words(text: &str, draws: bool) -> Vec<Range<usize>> {
    let text = text.split("#[cfg(test)]").next().unwrap_or_default();
    let (code, strings) = read(text);
    let read_out = if draws {
        spoken_ranges(text, &code, &strings)
    } else {
        Vec::new()
    };
    let is_for_people = |string: &Range<usize>| {
        let said = plain(&text[string.start + 1..string.end - 1]);
        let drawn = draws
            && has_word(&said)
            && (is_text(&code[..string.start]) || read_out.iter().any(|range| range.contains(&string.start)));
        drawn || (is_sentence(&said) && !is_for_programmers(&code[..string.start]))
    };
    strings
        .iter()
        .filter(|string| is_for_people(string))
        .cloned()
        .collect()
}

/// Finds the strings. Also returns the code with comments and the contents of strings blanked out.
fn read(text: &str) -> (String, Vec<Range<usize>>) {
    let bytes = text.as_bytes();
    let mut code = bytes.to_vec();
    let mut strings = Vec::new();
    let mut at = 0;
    while at < bytes.len() {
        match bytes[at] {
            b'/' if bytes.get(at + 1) == Some(&b'/') => {
                while at < bytes.len() && bytes[at] != b'\n' {
                    code[at] = b' ';
                    at += 1;
                }
            }
            // Skip `'"'`, which does not begin a string.
            b'\'' if bytes.get(at + 1) == Some(&b'"') => at += 3,
            b'"' => {
                let start = at;
                at += 1;
                while at < bytes.len() && bytes[at] != b'"' {
                    let step = if bytes[at] == b'\\' { 2 } else { 1 };
                    for blank in code.iter_mut().skip(at).take(step) {
                        *blank = b'.';
                    }
                    at += step;
                }
                at = (at + 1).min(bytes.len());
                strings.push(start..at);
            }
            _ => at += 1,
        }
    }
    (String::from_utf8_lossy(&code).into_owned(), strings)
}

/// Returns the parts of the code that set an attribute or a text that users see or hear.
fn spoken_ranges(text: &str, code: &str, strings: &[Range<usize>]) -> Vec<Range<usize>> {
    let mut ranges = Vec::new();
    for name in READ_OUT {
        for (at, _) in code.match_indices(&format!("{name}=")) {
            let own = code[..at].ends_with(|before: char| before.is_ascii_whitespace());
            let value = at + name.len() + 1;
            match code.as_bytes().get(value) {
                Some(b'{') if own => ranges.push(value..closing(code, value)),
                Some(b'"') if own => ranges.push(value..value + 1),
                _ => {}
            }
        }
    }
    let named = strings.iter().filter(|string| {
        code[string.end..].starts_with(',') && READ_OUT.contains(&&text[string.start + 1..string.end - 1])
    });
    let set = "set_text_content(";
    let written = code.match_indices(set).map(|(at, _)| at + set.len());
    let calls = named.map(|string| string.end).chain(written);
    let calls = calls.map(|open| open..closing(code, open));
    // Keep only the arguments of function calls, which end with `)`. An attribute name can also be in a list,
    // which ends with `]` and sets nothing.
    ranges.extend(calls.filter(|call| code[call.end..].starts_with(')')));
    ranges
}

/// Returns the position of the bracket that closes the first bracket after `from`. If a closing bracket comes
/// first, returns its position.
fn closing(code: &str, from: usize) -> usize {
    let mut depth = 0_i32;
    for (at, sign) in code[from..].char_indices() {
        match sign {
            '{' | '(' | '[' => depth += 1,
            '}' | ')' | ']' => {
                depth -= 1;
                if depth <= 0 {
                    return from + at;
                }
            }
            _ => {}
        }
    }
    code.len()
}

/// `before` is the code before a string. Returns true if the string is a text in `html!`, such as `<p>{ "so"`
/// or `{ name }{ "so"`.
fn is_text(before: &str) -> bool {
    let before = before.trim_end();
    let Some(before) = before.strip_suffix('{').map(str::trim_end) else {
        return false;
    };
    !before.ends_with("=>") && before.ends_with(['>', '}', '{'])
}

/// `before` is the code before a string. Returns true if the string is for programmers, such as a panic
/// message.
fn is_for_programmers(before: &str) -> bool {
    let before = before.trim_end();
    [
        "reason =",
        "expect(",
        "panic!(",
        "unreachable!(",
        "error(",
        "assert!(",
    ]
    .iter()
    .any(|word| before.ends_with(word))
}

/// Returns the text of a string, without placeholders and escapes.
fn plain(string: &str) -> String {
    let mut said = String::new();
    let mut depth = 0;
    for sign in string.replace("\\u", "").chars() {
        match sign {
            '{' => depth += 1,
            '}' => depth -= 1,
            _ if depth == 0 => said.push(sign),
            _ => {}
        }
    }
    said
}

fn has_word(said: &str) -> bool {
    said.split(|letter: char| !letter.is_alphabetic())
        .any(|word| word.chars().count() > 1)
}

/// Returns true if a text begins with a capital letter and contains at least two words.
fn is_sentence(said: &str) -> bool {
    let mut words = said.split(' ');
    let is_word = |word: &str| {
        let word = word.trim_end_matches([',', ':', '.']);
        !word.is_empty() && word.chars().all(char::is_alphabetic)
    };
    said.starts_with(char::is_uppercase)
        && words.next().is_some_and(is_word)
        && words.next().is_some_and(is_word)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(text: &str) -> Vec<&str> {
        words(text, true).into_iter().map(|at| &text[at]).collect()
    }

    #[test]
    fn hard_coded_ui_text_is_reported() {
        for (text, word) in [
            ("html! { <p>{ \"Nothing yet\" }</p> }", "\"Nothing yet\""),
            ("<b>{ name }{ \" leads\" }</b>", "\" leads\""),
            ("<button title=\"Close\">", "\"Close\""),
            ("<a aria-label={if on { \"cut\" } else { MEND }}>", "\"cut\""),
            ("<a aria-label={format!(\"link {name}\")}>", "\"link {name}\""),
            ("node.set_text_content(Some(\"lost\"))", "\"lost\""),
            ("set(&node, \"aria-label\", \"the stage\")", "\"the stage\""),
            ("let notice = \"No majority here\";", "\"No majority here\""),
        ] {
            assert_eq!(found(text), [word], "{text}");
        }
    }

    #[test]
    fn text_check_ignores_strings_that_users_never_see() {
        for text in [
            "// \"Nothing yet\" is said",
            "html! { <p class=\"quiet reason\">{ texts::NOTHING }{ \" (\" }{ section }{ \")\" }</p> }",
            "aria-pressed={if on { \"true\" } else { \"false\" }}",
            "<input type=\"text\" placeholder={if reads { \"x\" } else { EXAMPLE }}>",
            "set(&node, \"class\", \"wall sides\")",
            "#[allow(lint, reason = \"The clock clamps it\")]",
            "window().expect(\"The page has a window\")",
            "let quote = '\"'; let name = texts::NAME;",
            "data-subtitle=\"close me\"",
            "for name in [\"role\", \"aria-label\", \"aria-pressed\"] {}",
            "fn x() {} #[cfg(test)] mod tests { const A: &str = \"Nothing is said\"; }",
        ] {
            assert_eq!(found(text), Vec::<&str>::new(), "{text}");
        }
    }

    #[test]
    fn text_check_allows_single_words_in_files_that_render_nothing() {
        assert_eq!(words("let a = \"close\"; let b = \"It is so\";", false).len(), 1);
    }
}
