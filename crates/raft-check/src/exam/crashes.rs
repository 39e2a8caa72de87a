//! Reports a crash once, however many exams run into it.

use crate::exam::Outcome;
use crate::report::Verdict;

/// Returns the part of a broken exam's reason that has the exit status and standard error.
fn crash(outcome: &Outcome) -> Option<&str> {
    let finding = &outcome.finding;
    let start = finding.reason.find("The program ended (")?;
    (finding.verdict == Verdict::Broken).then(|| &finding.reason[start..])
}

fn is_error(line: &str) -> bool {
    ["panic: ", "fatal error: ", "panicked at", "Error", "Exception"]
        .iter()
        .any(|word| line.contains(word))
}

/// Returns the line of standard error in a reason that names the error of a crash.
pub(crate) fn error_line(reason: &str) -> Option<&str> {
    reason
        .lines()
        .skip(1)
        .map(str::trim)
        .filter(|line| is_error(line))
        .last()
}

/// Returns the exit status, the error without its numbers, and its place in the source, as far as a crash shows them.
/// The callers and the program's own log differ between exams.
fn signature(crash: &str) -> [String; 3] {
    let status = crash.split(')').next().unwrap_or_default();
    let lines: Vec<_> = crash.lines().skip(1).map(str::trim).collect();
    let (before, after) = lines.split_at(
        lines
            .iter()
            .rposition(|line| is_error(line))
            .unwrap_or(lines.len()),
    );
    let error = after
        .first()
        .unwrap_or(&"")
        .replace(|character: char| !character.is_alphabetic(), "");
    // Python names the place before the error, and other languages with or after it.
    let is_place = |line: &&&str| line.starts_with("at ") || line.contains(".go:") || line.contains(".rs:");
    let place = after
        .iter()
        .find(is_place)
        .or_else(|| before.iter().rfind(|line| line.starts_with("File \"")));
    // Each exam may run in its own directory.
    let place = place.and_then(|line| line.rsplit(['/', '\\']).next());
    [status.to_owned(), error, place.unwrap_or_default().to_owned()]
}

/// Lets each exam with a crash point to the first one with the same crash. `outcomes` are in the order of the report.
pub(crate) fn name_each_crash_once(outcomes: &mut [Outcome]) {
    for number in 0..outcomes.len() {
        let Some(what) = crash(&outcomes[number]).map(str::to_owned) else {
            continue;
        };
        let own = Some(signature(&what));
        let first = outcomes
            .iter()
            .filter(|other| other.simpler_exam.is_none() && crash(other).map(signature) == own)
            .map(|other| other.finding.rule.name.clone())
            // A scripted exam is shorter than a cluster run, and can be repeated.
            .min_by_key(|name| name.starts_with("cluster-"));
        let name = outcomes[number].finding.rule.name.clone();
        let Some(first) = first.filter(|first| *first != name) else {
            continue;
        };
        for (simpler, _) in outcomes
            .iter_mut()
            .filter_map(|other| other.simpler_exam.as_mut())
        {
            if *simpler == name {
                simpler.clone_from(&first);
            }
        }
        outcomes[number].simpler_exam = Some((first, what));
    }
}

#[cfg(test)]
mod tests {
    use super::signature;

    #[test]
    fn crashes_differ_by_their_place_but_not_by_caller_directory_or_log() {
        for stderr in [
            "got WORD\nFile \"a.py\", line 3, in WORD\nFile \"/WORD/a.py\", line LINE, in f\nKeyError: NUMBER",
            "got WORD\npanic: index out of range [NUMBER]\nraft.f(0xNUMBER)\n/WORD/raft.go:LINE +0x1d\nWORD.go:3",
            "got WORD\nthread 'main' (NUMBER) panicked at src/main.rs:LINE:5:\nthe index is NUMBER",
            "got WORD\nTypeError: g is not a function\nat f (/WORD/a.js:LINE:5)\nat WORD (a.js:3:1)\nNode.js",
        ] {
            let of = |word: &str, number: &str, line: &str| {
                let stderr = stderr
                    .replace("WORD", word)
                    .replace("NUMBER", number)
                    .replace("LINE", line);
                signature(&format!("The program ended (exit status: 1).\n{stderr}"))
            };
            assert_eq!(of("vote", "-1", "70"), of("append", "2", "70"));
            assert_ne!(of("vote", "1", "70"), of("vote", "1", "80"));
        }
    }
}
