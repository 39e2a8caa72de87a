//! Counts tests in the output of test runners: `test result:` of cargo and wasm-bindgen, `Summary` of
//! nextest, and `N passed` of Playwright.

use std::collections::BTreeMap;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Count {
    pub(super) passed: u64,
    pub(super) failed: u64,
}

impl Count {
    pub(super) fn add(&mut self, other: Self) {
        self.passed += other.passed;
        self.failed += other.failed;
    }

    /// Returns the sum of the counts in all summary lines of `text`.
    pub(super) fn read(text: &str) -> Self {
        let mut sum = Self::default();
        // nextest repeats the output of each failed test, with a summary line of its own.
        let text = text.rfind("Summary [").map_or(text, |start| &text[start..]);
        for line in text.lines() {
            let line = line.trim();
            if line.starts_with("test result:") || line.starts_with("Summary [") || is_playwrights(line) {
                sum.passed += before(line, "passed");
                sum.failed += before(line, "failed") + before(line, "timed") + before(line, "flaky");
            }
        }
        sum
    }
}

/// The number of lines that tell why a test has failed, and their length.
const REASON_LINES: usize = 5;
const LINE_MAX: usize = 200;

/// Returns the names of the failed tests in `text`, each followed by the first lines of its error.
pub(super) fn failed_tests(text: &str) -> Vec<String> {
    let lines: Vec<_> = text
        .lines()
        .map(str::trim)
        .filter(|line| !line.is_empty())
        .collect();
    let mut tests = BTreeMap::<&str, String>::new();
    for (number, line) in lines.iter().enumerate() {
        let Some(name) = failed_test(line) else { continue };
        let output = lines[number + 1..]
            .iter()
            .take_while(|line| failed_test(line).is_none());
        let error = output.skip_while(|line| !line.contains("panicked at") && !is_playwrights_error(line));
        let reason = tests.entry(name).or_default();
        if reason.is_empty() {
            for line in error
                .take_while(|line| !line.starts_with("stack backtrace"))
                .take(REASON_LINES)
            {
                reason.extend("\n    ".chars().chain(line.chars().take(LINE_MAX)));
            }
        }
    }
    tests
        .into_iter()
        .map(|(name, reason)| name.to_owned() + &reason)
        .collect()
}

fn is_playwrights_error(line: &str) -> bool {
    line.starts_with("Error: ") || line.starts_with("Test timeout")
}

fn failed_test(line: &str) -> Option<&str> {
    let line = line.trim();
    let (first, rest) = line.split_once(' ')?;
    match first {
        // cargo and wasm-bindgen: `---- NAME stdout ----`
        "----" => rest
            .strip_suffix(" stdout ----")
            .or_else(|| rest.strip_suffix(" output ----")),
        // nextest: `FAIL [ 0.1s] (3/7) BINARY NAME`, or a signal instead of FAIL
        _ if first == "FAIL" || first == "TIMEOUT" || first.starts_with("SIG") => {
            let name = rest.strip_prefix('[')?.split_once("] ")?.1;
            Some(name.split_once(") ").map_or(name, |(_, name)| name))
        }
        // Playwright: `1) FILE › TITLE ─────`
        _ => {
            first.strip_suffix(')')?.parse::<u32>().ok()?;
            rest.contains(" › ").then(|| rest.trim_end_matches(['─', ' ']))
        }
    }
}

/// Returns true if the line is from Playwright's test summary, such as `12 passed (8.3s)` or `1 failed`.
fn is_playwrights(line: &str) -> bool {
    let mut words = line.split(' ');
    let number = words
        .next()
        .is_some_and(|word| !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_digit()));
    number
        && matches!(words.next(), Some("passed" | "failed" | "flaky"))
        && words.next().is_none_or(|word| word.starts_with('('))
}

/// Returns the number before `word`, or 0 if there is none.
fn before(line: &str, word: &str) -> u64 {
    let words: Vec<&str> = line
        .split([' ', ';', ',', '.'])
        .filter(|word| !word.is_empty())
        .collect();
    words
        .windows(2)
        .find(|pair| pair[1] == word)
        .and_then(|pair| pair[0].parse().ok())
        .unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::{Count, failed_tests};

    #[test]
    fn failed_tests_are_named_for_every_test_runner() {
        let text = "---- a::native stdout ----\n\
                    thread 'a' panicked at a.rs:1\n\
                    stack backtrace:\n\
                    ---- b::wasm output ----\n\
                    test c::good ... ok\n\
                    FAIL [   0.010s] ( 3/17) d::core fails\n\
                    FAIL [   0.010s] ( 3/17) d::core fails\n\
                    SIGABRT [   1.000s] e::core aborts\n\
                    PASS [   0.010s] f::core passes\n\
                    1) g.spec.ts:3:1 › a title ─────\n\
                    Error: too slow\n\
                    2) a list in some output\n";
        let expected = [
            "a::native\n    thread 'a' panicked at a.rs:1",
            "b::wasm",
            "d::core fails",
            "e::core aborts",
            "g.spec.ts:3:1 › a title\n    Error: too slow\n    2) a list in some output",
        ];
        assert_eq!(failed_tests(text), expected);
    }

    #[test]
    fn test_counts_are_read_from_the_output_of_every_test_runner() {
        let lines = [
            (
                "test result: ok. 3 passed; 0 failed; 1 ignored; 0 measured; 2 filtered out; finished in 0.00s",
                3,
                0,
            ),
            ("test result: FAILED. 3 passed; 2 failed; 0 ignored", 3, 2),
            (
                "     Summary [   0.010s] 7 tests run: 6 passed (1 slow), 1 failed, 0 skipped",
                6,
                1,
            ),
            (
                "     Summary [   0.010s] 2 tests run: 1 passed, 1 timed out, 0 skipped",
                1,
                1,
            ),
            (
                "test result: FAILED. 0 passed; 1 failed\n Summary [1s] 2 tests run: 1 passed, 1 failed",
                1,
                1,
            ),
            ("  12 passed (8.3s)", 12, 0),
            ("  1 failed", 0, 1),
            ("  1 flaky", 0, 1),
            ("3 passed things happened", 0, 0),
            ("   Compiling raft v0.1.0", 0, 0),
        ];
        for (line, passed, failed) in lines {
            assert_eq!(Count::read(line), Count { passed, failed }, "{line}");
        }
    }
}
