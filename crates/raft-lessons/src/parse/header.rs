//! Parses the lines before the first `stop:` line: the chapter's name, texts and cluster settings.

use super::lines::Line;
use super::words::Words;
use super::{faq, suggest};
use crate::chapter::{Caption, Chapter};
use crate::faults::Fault;
use crate::start::Start;
use raft_sim::link::Link;
use raft_sim::mutants::{Mutant, off_in};
use raft_sim::story::Language;
use raft_sim::{Micros, Run, Settings};

const KEYS: [&str; 10] = [
    "chapter", "title", "summary", "nodes", "seed", "speed", "cluster", "run", "log", "faq",
];
/// The setting that leaves the extensions out.
const FIGURE_2: &str = "figure 2 only";
/// The first words of all settings in a `cluster` line. The error for an unknown setting uses them to suggest
/// a correction.
const SETTING_KEYWORDS: [&str; 19] = [
    FIGURE_2,
    "pre-vote",
    "check-quorum",
    "leases",
    "sessions",
    "known client",
    "latency",
    "jitter",
    "flush",
    "timeouts",
    "heartbeat",
    "snapshot every",
    "keep",
    "retry",
    "retry never",
    "drift",
    "cache",
    "single appends",
    "without",
];

/// The default slowdown of a chapter: the run is 50 times slower than real time.
const DEFAULT_SLOWNESS: u32 = 50;

/// What differs between the headers of a chapter, a challenge and a card.
pub(super) struct Format {
    /// The key of the line with the name: `chapter` or `challenge`. Error messages also use this word for the
    /// whole file.
    name: &'static str,
    /// The key of the line that describes the chapter or challenge: `summary` or `task`.
    about: &'static str,
    /// Examples of the `name` line and the `about` line, for error messages.
    examples: [&'static str; 2],
    set_defaults: fn(&mut Chapter),
}

pub(super) const CHAPTER: Format = Format {
    name: "chapter",
    about: "summary",
    examples: ["chapter: my-chapter", "summary: What it shows."],
    set_defaults: |_| {},
};
pub(super) const CHALLENGE: Format = Format {
    name: "challenge",
    about: "task",
    examples: ["challenge: my-challenge", "task: Make C the leader."],
    set_defaults: |_| {},
};
pub(super) const CARD: Format = Format {
    name: "card",
    about: "summary",
    examples: ["card: my-card", "summary: What happens?"],
    set_defaults: |card| {
        card.slowness = 30;
        card.settings.nodes = 3;
        card.settings.client.retry_after = None;
        card.settings.link.jitter = Micros::ZERO;
        // So long that only the script starts elections.
        card.settings.election_timeout_min = Micros::from_millis(1_500);
        card.settings.election_timeout_max = Micros::from_millis(2_000);
    },
};

/// Parses the header. For a challenge, `summary` in the returned chapter contains the task.
pub(super) fn read(format: &Format, lines: &[Line<'_>], faults: &mut Vec<Fault>) -> Chapter {
    let mut chapter = Chapter {
        name: String::new(),
        title: Caption::default(),
        summary: Caption::default(),
        faq: Vec::new(),
        start: Start::default(),
        settings: Settings {
            pre_vote: false,
            check_quorum: false,
            ..Settings::plain()
        },
        seed: 1,
        recording: None,
        slowness: DEFAULT_SLOWNESS,
        stops: Vec::new(),
    };
    (format.set_defaults)(&mut chapter);
    for line in lines.iter().filter(|line| line.key != "log") {
        if let Err(what) = take(format, line, &mut chapter) {
            faults.push(Fault {
                line: line.number,
                what,
            });
        }
    }
    faults.extend(super::logs::read(lines, &mut chapter).err());
    faults.extend(check_figure_2(format, lines, &chapter).err());
    if let Err(error) = chapter.settings.validate() {
        let line = lines
            .iter()
            .rev()
            .find(|line| ["cluster", "nodes"].contains(&line.key));
        faults.push(Fault {
            line: line.map_or(1, |line| line.number),
            what: error.to_string(),
        });
    }
    let [name, about] = format.examples;
    for (missing, example) in [
        (chapter.name.is_empty(), name),
        (!chapter.title.has(Language::English), "title: What it is about"),
        (!chapter.summary.has(Language::English), about),
    ] {
        if missing
            && !lines
                .iter()
                .any(|line| Some(line.key) == example.split(':').next())
        {
            faults.push(Fault {
                line: lines.first().map_or(1, |line| line.number),
                what: format!("a line is missing: `{example}`"),
            });
        }
    }
    chapter
}

fn is_figure_2(setting: &str) -> bool {
    setting.trim().eq_ignore_ascii_case(FIGURE_2)
}

/// Finds what contradicts `figure 2 only`.
fn check_figure_2(format: &Format, lines: &[Line<'_>], chapter: &Chapter) -> Result<(), Fault> {
    let asks = |line: &&Line<'_>| line.key == "cluster" && line.value.split(',').any(is_figure_2);
    let Some(line) = lines.iter().find(asks) else {
        return Ok(());
    };
    let what = if format.name == CARD.name {
        format!("a card runs with extensions: delete `{FIGURE_2}`")
    } else if chapter.recording.is_some() {
        format!("the link in `run` decides which Raft runs: delete `{FIGURE_2}`")
    } else if chapter.settings.reads.lease {
        format!("leases need the extensions: delete `leases on` or `{FIGURE_2}`")
    } else if let Some(rule) = off_in(&chapter.settings).find(|rule| rule.needs_extensions()) {
        format!(
            "figure 2 has no rule `{}`: delete its `without` or `{FIGURE_2}`",
            rule.name
        )
    } else {
        return Ok(());
    };
    Err(Fault {
        line: line.number,
        what,
    })
}

fn take(format: &Format, line: &Line<'_>, chapter: &mut Chapter) -> Result<(), String> {
    let value = line.value.as_str();
    match line.key {
        name if name == format.name && is_name(value) => value.clone_into(&mut chapter.name),
        name if name == format.name => {
            return Err(format!(
                "\"{value}\" cannot name a {name}: use lowercase letters, digits and `-`"
            ));
        }
        "title" => text(&mut chapter.title, line)?,
        about if about == format.about => text(&mut chapter.summary, line)?,
        "faq" => faq::read(line, &mut chapter.faq)?,
        "nodes" => {
            chapter.settings.nodes = value
                .parse()
                .ok()
                .filter(|nodes| (1..=Settings::NODES_MAX).contains(nodes))
                .ok_or_else(|| {
                    format!(
                        "a cluster has 1 to {} nodes, not \"{value}\"",
                        Settings::NODES_MAX
                    )
                })?;
        }
        "seed" => {
            let seed = match value.strip_prefix("0x") {
                Some(digits) => u64::from_str_radix(digits, 16),
                None => value.parse(),
            };
            chapter.seed = seed.map_err(|_| {
                format!("\"{value}\" is not a seed: write a whole number, or `0x` and hexadecimal digits")
            })?;
        }
        "speed" => chapter.slowness = slowness(value)?,
        "run" => {
            let link = Link::from_address(value).map_err(|error| error.to_string())?;
            Run::open(&link.recording).map_err(|error| error.to_string())?;
            chapter.settings = link.recording.settings.clone();
            chapter.seed = link.recording.seed;
            chapter.recording = Some(link.recording);
        }
        "cluster" => {
            for part in value.split(',') {
                if is_figure_2(part) {
                    chapter.start.is_figure_2_only = true;
                } else {
                    cluster(part.trim(), &mut chapter.settings)?;
                }
            }
        }
        key => {
            let fallback_hint = format!("before the first stop, write {}", KEYS.join(", "));
            let suggestion = suggest::closest(key, KEYS);
            return Err(format!(
                "unknown line \"{key}\"{}",
                suggest::did_you_mean(suggestion, &fallback_hint)
            ));
        }
    }
    Ok(())
}

pub(super) fn text(caption: &mut Caption, line: &Line<'_>) -> Result<(), String> {
    let language = match line.language {
        None => Language::English,
        Some("de") => Language::German,
        Some(other) => {
            return Err(unknown_language(line.key, other));
        }
    };
    if line.value.is_empty() {
        return Err(format!("`{}:` has no text", line.key));
    }
    caption.set_text(language, line.value.clone());
    Ok(())
}

fn cluster(text: &str, settings: &mut Settings) -> Result<(), String> {
    let mut words = Words::new(text, &[], settings.nodes);
    let wrong = || {
        let suggestion = suggest::corrected(text, SETTING_KEYWORDS).filter(|suggestion| suggestion != text);
        let examples = "examples are `pre-vote on`, `latency 20ms` and `retry never`";
        format!(
            "unknown setting \"{text}\"{}",
            suggest::did_you_mean(suggestion, examples)
        )
    };
    let switch = |words: &mut Words<'_>| match (words.take("on"), words.take("off")) {
        (true, _) => Ok(true),
        (_, true) => Ok(false),
        _ => Err(format!("\"{text}\" must end with `on` or `off`")),
    };
    if words.take("pre-vote") {
        settings.pre_vote = switch(&mut words)?;
    } else if words.take("check-quorum") {
        settings.check_quorum = switch(&mut words)?;
    } else if words.take("leases") {
        settings.reads.lease = switch(&mut words)?;
        // Leases are safe only if a leader without a majority steps down (dissertation §6.4.1), so they need
        // `check_quorum`.
        settings.check_quorum |= settings.reads.lease;
    } else if words.take("sessions") {
        settings.client.sessions = switch(&mut words)?;
    } else if words.take("known client") {
        *settings = settings.clone().with_known_client();
    } else if words.take("latency") {
        settings.link.latency = words.duration()?;
        settings.link.jitter = settings.link.jitter.min(settings.link.latency);
    } else if words.take("jitter") {
        settings.link.jitter = words.duration()?;
    } else if words.take("flush") {
        settings.disk.flush = words.duration()?;
        settings.disk.jitter = Micros::ZERO;
    } else if words.take("timeouts") {
        settings.election_timeout_min = words.duration()?;
        settings.election_timeout_max = words.duration()?;
    } else if words.take("heartbeat") {
        settings.heartbeat_interval = words.duration()?;
    } else if words.take("snapshot every") {
        settings.snapshots.every = Some(words.number().ok_or_else(wrong)?);
    } else if words.take("keep") {
        settings.snapshots.keep = words.number().ok_or_else(wrong)?;
    } else if words.take("retry never") {
        settings.client.retry_after = None;
    } else if words.take("retry") {
        settings.client.retry_after = Some(words.duration()?);
    } else if words.take("drift") {
        settings.reads.clock_drift_max = words.duration()?;
    } else if words.take("cache") {
        settings.limits.entry_cache_bytes = words.number().ok_or_else(wrong)?;
    } else if words.take("single appends") {
        settings.limits.append_bytes = 1;
    } else if words.take("without") {
        let name = words.rest();
        let mutant = Mutant::named(&name).ok_or_else(|| unknown_rule(&name))?;
        mutant.switch_off(settings);
    } else {
        return Err(wrong());
    }
    words.end()
}

pub(super) fn unknown_rule(name: &str) -> String {
    let suggestion = suggest::closest(name, Mutant::ALL.iter().map(|rule| rule.name));
    let fallback_hint = "`raftarium mutants --list` lists the rules";
    format!(
        "unknown rule \"{name}\"{}",
        suggest::did_you_mean(suggestion, fallback_hint)
    )
}

/// Returns the error message for an unknown language, as in `say fr: ...`.
pub(super) fn unknown_language(key: &str, language: &str) -> String {
    format!("unknown language \"{language}\": write `{key}` for English and `{key} de` for German")
}

/// Returns whether a text is a valid name: up to 40 lowercase letters, digits and `-`, starting with a
/// letter.
pub(super) fn is_name(text: &str) -> bool {
    let fits = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-';
    text.len() <= 40
        && text.bytes().next().is_some_and(|byte| byte.is_ascii_lowercase())
        && text.bytes().all(fits)
}

/// Parses a speed. For `1/50`, returns 50: the run is fifty times slower than real time.
pub(super) fn slowness(text: &str) -> Result<u32, String> {
    text.strip_prefix("1/")
        .and_then(|slowness| slowness.parse().ok())
        .filter(|slowness| (1..=1_000).contains(slowness))
        .ok_or_else(|| format!("\"{text}\" is not a speed: write `1/50`, from `1/1` to `1/1000`"))
}
