//! Tests for the help text, usage errors, shell completions, and the options that every command accepts.

use super::{broken, command, new_directory, raftarium, write_recording};

const COMMANDS: [&str; 14] = [
    "simulate",
    "merge",
    "settings",
    "search",
    "shrink",
    "exhaust",
    "replay",
    "mutants",
    "measure",
    "link",
    "open",
    "site",
    "export",
    "completions",
];

#[test]
fn help_shows_commands_examples_and_exit_statuses() {
    let ran = raftarium("--help");
    assert_eq!(ran.status, Some(0));
    for word in [
        "simulate",
        "merge",
        "search",
        "shrink",
        "mutants",
        "measure",
        "replay",
        "link",
        "open",
        "export",
        "completions",
        "Examples:",
        "130 interrupted",
    ] {
        assert!(ran.out.contains(word), "{word}: {}", ran.out);
    }
    assert!(!ran.out.contains('\u{1b}'), "colours without a terminal");
}

#[test]
fn version_output_begins_with_the_program_and_its_version() {
    let ran = raftarium("--version");
    assert!(ran.out.starts_with("raftarium 0."), "{}", ran.out);
}

#[test]
fn invalid_arguments_are_a_usage_error() {
    for arguments in [
        "",
        "simmulate",
        "simulate --seeds 7",
        "simulate --seeds 7..7",
        "simulate --shard 4/4",
        "simulate --time 60",
        "check --time-limit 18446744073709551615s1000ms -- true",
        "simulate --nodes 0",
        "simulate --nodes 12",
        "simulate --corners --profile usual --count 1 --time 1s",
        "simulate --set crash",
        "simulate --set crash=1001",
        "simulate --set miracle=5",
        "search miracle",
        "export run.json",
        "export run.json --as song",
        "simulate --mutant no_such_rule",
        "replay run.json --until yesterday",
    ] {
        let ran = raftarium(arguments);
        assert_eq!(ran.status, Some(2), "{arguments}: {}", ran.err);
        assert!(!ran.err.is_empty(), "{arguments}");
    }
}

#[test]
fn output_has_colours_only_on_a_terminal_or_on_request() {
    let arguments = "simulate --seeds 0..1 --time 1s";
    assert!(!raftarium(arguments).out.contains('\u{1b}'));
    let coloured = raftarium(&format!("{arguments} --color always"));
    assert!(coloured.out.contains('\u{1b}'));
    let plain = command(arguments)
        .env("NO_COLOR", "1")
        .output()
        .expect("it starts");
    assert!(!plain.stdout.contains(&0x1b));
}

/// Parse errors from the Rust standard library would not help users.
#[test]
fn error_for_a_wrong_argument_names_the_valid_values() {
    for (arguments, expected_error) in [
        ("simulate --jobs 0", "at least 1"),
        ("simulate --jobs x", "at least 1"),
        ("simulate --from=-1", "whole number"),
        ("simulate --nodes x", "from 1 to 7"),
        ("simulate --shard 0/0", "at least 1"),
        ("search any-law --jobs 0", "at least 1"),
        ("measure --jobs 0", "at least 1"),
        ("measure --nodes 99999999999", "from 1 to 11"),
        ("measure --loss 1.5", "whole number"),
        ("mutants --catches 0", "whole number from 1"),
        ("exhaust --terms 0", "from 1 to 9"),
        ("exhaust --depth x", "whole number"),
        ("link run.json --event x", "whole number"),
    ] {
        let ran = raftarium(arguments);
        assert_eq!(ran.status, Some(2), "{arguments}: {}", ran.err);
        assert!(ran.err.contains(expected_error), "{arguments}: {}", ran.err);
        for rust_error in ["non-zero type", "invalid digit", "too large to fit", "is not in"] {
            assert!(!ran.err.contains(rust_error), "{arguments}: {}", ran.err);
        }
    }
}

#[test]
fn usage_errors_are_json_with_the_json_option() {
    for arguments in ["simulate --jobs 0", "no-such-command", "search miracle", ""] {
        let ran = raftarium(&format!("--json {arguments}"));
        assert_eq!(ran.status, Some(2), "{arguments}");
        let json = ran.json();
        let error = json["error"].as_str().expect("a sentence");
        assert!(
            !error.is_empty() && !error.contains("Usage"),
            "{arguments}: {error}"
        );
    }
    assert_eq!(
        raftarium("search miracle").out,
        "",
        "JSON is printed only with --json"
    );
}

#[test]
fn misspelt_rule_goal_or_setting_gets_a_suggestion() {
    let list = |name: &str| raftarium(&format!("mutants --list {name}"));
    assert_eq!(list("vote-checks-log").out, list("vote_checks_log").out);
    for (arguments, suggested) in [
        ("mutants --list vote_check_log", "vote_checks_log"),
        ("simulate --mutant votes-check-log", "vote_checks_log"),
        ("exhaust --mutant vote_check_log", "vote_checks_log"),
        ("search spilt-vote", "split-vote"),
        ("simulate --set crahs=5", "`crash`"),
    ] {
        let ran = raftarium(arguments);
        assert_eq!(ran.status, Some(2), "{arguments}: {}", ran.err);
        assert!(
            ran.err.contains("id you mean") && ran.err.contains(suggested),
            "{arguments}: {}",
            ran.err
        );
    }
    let unknown = raftarium("exhaust --mutant miracle");
    assert!(unknown.err.contains("mutants --list"), "{}", unknown.err);
}

/// Examples must stay on one line, so that they can be copied.
#[test]
fn help_fits_80_columns_without_wrapping_examples() {
    for name in COMMANDS {
        let help = |columns: &str| {
            let ran = command(name).arg("--help").env("COLUMNS", columns).output();
            String::from_utf8(ran.expect("it starts").stdout).expect("text")
        };
        let examples = |help: &str| {
            let lines = help.lines().filter(|line| line.starts_with("    raftarium "));
            lines.map(str::to_owned).collect::<Vec<_>>()
        };
        let narrow = help("80");
        let longest = narrow.lines().map(|line| line.chars().count()).max();
        assert!(longest <= Some(80), "{name}: {narrow}");
        assert_eq!(examples(&narrow), examples(&help("110")), "{name}");
    }
}

#[test]
fn shell_completions_include_commands_goals_and_rules() {
    // For the last two shells, clap generates completions without the values of arguments.
    for (shell, values) in [
        ("bash", true),
        ("zsh", true),
        ("fish", true),
        ("elvish", false),
        ("powershell", false),
    ] {
        let ran = raftarium(&format!("completions {shell}"));
        assert_eq!(ran.status, Some(0), "{shell}: {}", ran.err);
        assert!(ran.out.contains("simulate"), "{shell}");
        for word in ["split-vote", "vote_checks_log"].into_iter().filter(|_| values) {
            assert!(ran.out.contains(word), "{shell}: {word}");
        }
    }
}

#[test]
fn page_option_overrides_the_environment_variable() {
    let link = format!("link {}", write_recording("page", &broken()).display());
    let with = |page: &str, arguments: &str| {
        let ran = command(arguments).env("RAFTARIUM_PAGE", page).output();
        String::from_utf8(ran.expect("it starts").stdout).expect("text")
    };
    let page = "https://example.org/lab/";
    assert!(with(page, &link).starts_with("https://example.org/lab/#run="));
    assert!(with(page, &format!("{link} --page example.net:81")).starts_with("http://example.net:81#run="));
    assert!(with("", &link).starts_with("http://127.0.0.1:8080/#run="));
}

/// Without an error, the user would not notice that the result is lost.
#[cfg(unix)]
#[test]
fn full_disk_is_reported_if_standard_output_is_a_file() {
    let out = new_directory("full").join("settings.txt");
    let ran = super::with_full_disk("settings")
        .stdout(std::fs::File::create(out).expect("made"))
        .output()
        .expect("it starts");
    assert_eq!(ran.status.code(), Some(2));
    assert!(String::from_utf8_lossy(&ran.stderr).contains("cannot write to standard output"));
}

/// Stored results have these keys.
#[test]
fn plan_in_the_json_keeps_its_keys() {
    let ran = raftarium("simulate --seeds 0..1 --time 1s --json --profile calm --set crash=500").json();
    assert_eq!(ran["plan"]["weather"], "calm");
    assert_eq!(ran["plan"]["dials"]["crash"], 500);
}
