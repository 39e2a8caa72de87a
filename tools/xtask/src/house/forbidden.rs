//! Lints that forbid a pattern in some files, also in comments.

use std::sync::LazyLock;

use regex_lite::Regex;

use super::{Source, assert_clean};

/// Patterns, each with the advice for it.
fn patterns(table: &[(&str, &'static str)]) -> Vec<(Regex, &'static str)> {
    let compile = |(pattern, advice): &(&str, _)| (Regex::new(pattern).unwrap(), *advice);
    table.iter().map(compile).collect()
}

fn matches(source: &Source, patterns: &[(Regex, &str)]) -> Vec<String> {
    let mut findings = Vec::new();
    for (pattern, advice) in patterns {
        for found in pattern.find_iter(&source.text) {
            let line = source.text[..found.start()].matches('\n').count();
            findings.push(source.finding(line, &format!("`{}`: {advice}", found.as_str().trim())));
        }
    }
    findings
}

#[test]
fn crates_include_no_file_of_the_tools() {
    let included = patterns(&[(
        r#"#\[path = "[./]*tools/.*"#,
        "tools depend on crates, not the other way round; move the file into the crate",
    )]);
    assert_clean(|source| {
        let applies = source.name.starts_with("crates/");
        matches(source, if applies { &included } else { &[] })
    });
}

fn is_page_source(source: &Source) -> bool {
    source.name.starts_with("web/") || source.name == "index.html"
}

#[test]
fn page_has_no_inline_styles_and_no_raw_markup() {
    let blocked = patterns(&[
        (
            r#"style=|"style""#,
            "the policy blocks style attributes; use a class, an SVG attribute or the CSS object model",
        ),
        (
            r"from_html_unchecked|VRaw|inner_html|innerHTML|outerHTML|insert_adjacent_html|document\.write",
            "Trusted Types block raw markup; build elements or set text",
        ),
    ]);
    assert_clean(|source| {
        let applies = is_page_source(source) && !source.name.ends_with(".css");
        matches(source, if applies { &blocked } else { &[] })
    });
}

/// tokens.css has a light and a dark value for each colour, with sufficient contrast. In a stylesheet, only
/// declarations can contain colours. In other files only strings can, where ` #123` is the number of an issue.
fn colours(source: &Source) -> Vec<String> {
    static PATTERNS: LazyLock<Vec<(Regex, &str)>> = LazyLock::new(|| {
        let hex = r"#([[:xdigit:]]{3,4}|[[:xdigit:]]{6}|[[:xdigit:]]{8})([^\w.-]|$)";
        let function = r"(rgba?|hsla?|hwb|(ok)?l(ab|ch))\(";
        let (plain, quote) = (r#"[^"'\n]"#, r#"["']"#);
        let in_string = format!("^({plain}*{quote}{plain}*{quote})*{plain}*{quote}");
        let css = format!(r":(.*{hex}|(.*[^\w.\n-])?{function})");
        let other = format!(r#"(?m){in_string}(({plain}*[^"' \n])?{hex}|({plain}*[^"'\w.\n-])?{function})"#);
        let advice = "define the colour in web/styles/tokens.css";
        patterns(&[(&css, advice), (&other, advice)])
    });
    match &source.name {
        name if !is_page_source(source) || name == "web/styles/tokens.css" => Vec::new(),
        name if name.ends_with(".css") => matches(source, &PATTERNS[..1]),
        _ => matches(source, &PATTERNS[1..]),
    }
}

#[test]
fn colours_are_defined_only_in_tokens() {
    assert_clean(colours);
}

#[test]
fn colours_in_page_sources_are_distinguished_from_other_text() {
    let has_colour = |name, text| !colours(&Source::new(name, text)).is_empty();
    for colour in [
        "color: #fff;",
        "border: 1px solid #ccc",
        "color: rgb(0 0 0)",
        "fill: oklch(0.5 0.1 20)",
    ] {
        assert!(has_colour("web/a.css", colour), "{colour}");
    }
    for colour in ["\"#0072b2\"", "set(\"fill\", \"rgb(0, 0, 0)\")", "'#fff'"] {
        assert!(has_colour("web/a.rs", colour), "{colour}");
    }
    for not_a_colour in [
        "#app {",
        "#add .row {",
        "fill: url(#arrow)",
        "color: var(--ink)",
        "width: calc(2px)",
    ] {
        assert!(!has_colour("web/a.css", not_a_colour), "{not_a_colour}");
    }
    for not_a_colour in [
        "#[cfg(test)]",
        "// see #123",
        "\"see #123\"",
        "id=\"#crash-title\"",
        "let x = lab();",
        "grab(\"a\")",
    ] {
        assert!(!has_colour("web/a.rs", not_a_colour), "{not_a_colour}");
    }
}

/// The spell checker cannot do this: it skips German texts, and finds no parts of compound words.
fn avoided_german(source: &Source) -> Vec<String> {
    static AVOIDED_WORDS: LazyLock<Vec<(Regex, &str)>> = LazyLock::new(|| {
        patterns(&[
            ("Anführer", "say Leader"),
            ("Amtszeit", "say Term"),
            ("Gefolgs|Nachfolger", "say Follower"),
            ("Herzschl", "say Heartbeat"),
            ("Wahlfrist|Frist", "say Wahl-Timeout, or Lease"),
            // "Abbildung" means "figure".
            ("Abbild([^u]|$)|Schnappschuss", "say Snapshot"),
            ("estgeschrieben|estzuschreiben|estschreib", "say committen"),
            ("Wähler", "say Stimmberechtigte"),
            ("Pre-Vote", "say Vorabstimmung"),
            ("Eingriff", "say Aktion"),
            ("Zustandsautomat", "say Zustandsmaschine"),
            ("Protokolleintr", "say Eintrag"),
        ])
    });
    let others = [
        "index.html",
        "web/net.js",
        "crates/raft-sim/src/story",
        "tools/page-build/src/boot.js",
    ];
    let has_german = source.has_texts() || others.iter().any(|path| source.name.starts_with(path));
    matches(source, if has_german { &AVOIDED_WORDS } else { &[] })
}

#[test]
fn german_texts_use_the_words_of_the_guide_for_translators() {
    assert_clean(avoided_german);
}

#[test]
fn german_word_is_reported_if_the_glossary_names_a_better_one() {
    let count = |name, text| avoided_german(&Source::new(name, text)).len();
    assert_eq!(
        count("crates/raft-lab/src/command/table.rs", "Zum Anführer machen"),
        1
    );
    assert_eq!(count("crates/raft-lab/src/lab/mod.rs", "Zum Anführer machen"), 0);
    assert_eq!(
        count(
            "web/src/features/members/texts.rs",
            "im Abbild, wie in Abbildung 7"
        ),
        1
    );
}

/// The `.mjs` scripts next to the tests make pictures and measurements, and may wait for real time.
fn fixed_waits(source: &Source) -> Vec<String> {
    static WAITS: LazyLock<Vec<(Regex, &str)>> = LazyLock::new(|| {
        let advice = "use a retrying assertion, or `letFramesPass` to show that nothing happens";
        patterns(&[("waitForTimeout", advice)])
    });
    let applies = source.name.starts_with("tests/") && source.name.ends_with(".ts");
    matches(source, if applies { &WAITS } else { &[] })
}

#[test]
fn browser_tests_do_not_wait_for_a_fixed_time() {
    let count = |name| fixed_waits(&Source::new(name, "await page.waitForTimeout(400);")).len();
    assert_eq!(count("tests/e2e/lab.spec.ts"), 1);
    assert_eq!(count("tests/e2e/lab.ts"), 1);
    assert_eq!(count("tests/e2e/preview.mjs"), 0);
    assert_clean(fixed_waits);
}
