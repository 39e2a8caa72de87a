//! Holds the pictures and the English words of a strip against a replay of its run.

use super::claims::{CLAUSES, Claim, SENTENCES};
use raft_narration::format::with_capital;
use raft_narration::i18n::{self, Language};
use raft_narration::story::entry::short_content;
use raft_narration::strip::{Panel, Strip};
use raft_sim::edits::Decision;
use raft_sim::{
    Action, Cluster, EntryView, Event, EventKind, Index, NodeId, Observed, Record, Recording, Replay, Role,
    Running, story,
};
use regex_lite::Regex;
use std::sync::LazyLock;

/// One step of the replay.
pub(super) struct Step {
    pub(super) records: Vec<Record>,
    /// The logs afterwards. Empty for a summary, whose runs are long.
    pub(super) logs: Vec<Vec<EntryView>>,
}

/// What a sentence is held against.
pub(super) struct Case<'a> {
    /// All steps up to the panel, and the position of the first one since the panel before.
    pub(super) steps: &'a [Step],
    pub(super) first: usize,
    pub(super) cluster: &'a Cluster,
    pub(super) before: Option<&'a Cluster>,
    /// The decisions of the panel, with their nodes.
    pub(super) decisions: Vec<(NodeId, Decision)>,
    pub(super) recording: &'a Recording,
    /// The subject, then the gaps of the pattern.
    pub(super) words: Vec<String>,
    /// The entry that "it" means.
    named: String,
}

impl Case<'_> {
    pub(super) fn records(&self) -> impl Iterator<Item = &Record> {
        self.steps[self.first..].iter().flat_map(|step| &step.records)
    }

    pub(super) fn actions(&self) -> impl Iterator<Item = &Action> {
        self.records().filter_map(|record| match &record.what {
            EventKind::Acted(action) => Some(action),
            _ => None,
        })
    }
}

/// `harmed` is the run of which this one is the replay with the paper's rules.
pub(super) fn false_claims(strip: &Strip, recording: &Recording, harmed: Option<&Recording>) -> Vec<String> {
    let mut replay = Replay::of(recording, |_| {}).unwrap();
    let (mut steps, mut wrong, mut before) = (Vec::new(), Vec::new(), None);
    for panel in &strip.panels {
        let first = steps.len();
        while replay.cluster().journal().end() <= panel.event {
            let since = replay.cluster().journal().end();
            assert!(replay.step(), "the run has no event {:?}", panel.event);
            let cluster = replay.cluster();
            let last = |node| cluster.node(node).unwrap().status.last.index.0;
            let log = |node| {
                (1..=last(node))
                    .filter_map(|index| cluster.entry(node, Index(index)))
                    .collect()
            };
            steps.push(Step {
                records: cluster.journal().since(since).cloned().collect(),
                logs: cluster
                    .node_ids()
                    .filter(|_| strip.recording().is_some())
                    .map(log)
                    .collect(),
            });
        }
        let cluster = replay.cluster().clone();
        let mut case = Case {
            steps: &steps,
            first,
            cluster: &cluster,
            before: before.as_ref(),
            decisions: Vec::new(),
            recording,
            words: Vec::new(),
            named: String::new(),
        };
        case.decisions = case.records().filter_map(decision).collect();
        case.decisions.extend(
            harmed
                .filter(|_| panel.frame.is_some())
                .and_then(first_decision_by_paper),
        );
        wrong.extend((!is_picture_of(panel, &case)).then(|| format!("the picture of “{}”", panel.says)));
        for sentence in format!("{} {}", panel.says, panel.why)
            .trim()
            .split_inclusive(". ")
        {
            let sentence = sentence.trim_end().trim_end_matches('.');
            wrong.extend((!is_true(sentence, &mut case)).then(|| sentence.to_owned()));
        }
        before = Some(cluster);
    }
    wrong
}

fn decision(record: &Record) -> Option<(NodeId, Decision)> {
    match &record.what {
        EventKind::Node(Event::RuleDecided(decision)) => Some((record.node?, Decision::clone(decision))),
        _ => None,
    }
}

fn first_decision_by_paper(harmed: &Recording) -> Option<(NodeId, Decision)> {
    let (node, mut decision) = harmed.replay().unwrap().journal().iter().find_map(decision)?;
    decision.result = decision.by_paper;
    Some((node, decision))
}

fn is_picture_of(panel: &Panel, case: &Case) -> bool {
    let (cluster, columns) = (case.cluster, &panel.logs.columns);
    let is_gapless = columns[0].0 == 1 && columns.windows(2).all(|pair| pair[0].1 + 1 == pair[1].0);
    let is_right = |row: &raft_narration::strip::logs::Row| {
        let node = cluster.node(row.node).unwrap();
        let (last, is_stopped) = (node.status.last.index.0, node.running == Running::Stopped);
        let (lost, held): (Vec<_>, Vec<_>) = row.cells.iter().partition(|cell| cell.is_lost);
        let entry = |cluster: &Cluster, column: usize| {
            let entry = cluster.entry(row.node, Index(columns[column].0))?;
            (entry.id.index <= cluster.node(row.node)?.status.last.index).then_some(entry)
        };
        let is_alone = cluster
            .links()
            .filter(|link| link.from == row.node)
            .all(|link| link.cut);
        (row.term, row.is_stopped) == (node.status.term.0, is_stopped)
            && row.leads == (cluster.role(row.node) == Some(Role::Leader) && !is_stopped)
            && row.labels.iter().any(|label| label == "cut off") == (is_alone && cluster.nodes() > 1)
            && row.is_member == cluster.configuration().is_member(row.node)
            && columns.last().unwrap().1 >= last
            && held.len() == columns.iter().filter(|(first, _)| *first <= last).count()
            && held.iter().all(|cell| match &cell.entry {
                Some(shown) => cell.entry == entry(cluster, cell.column) && cell.text == short_content(shown),
                None => {
                    columns[cell.column].0 < columns[cell.column].1 || entry(cluster, cell.column).is_none()
                }
            })
            && lost.iter().all(|cell| {
                let id = |entry: Option<EntryView>| entry.map(|entry| entry.id);
                cell.entry == entry(case.before.unwrap(), cell.column)
                    && id(cell.entry.clone()) != id(entry(cluster, cell.column))
            })
    };
    cluster.journal().last().unwrap().id == panel.event
        && is_gapless
        && panel.logs.rows.iter().map(|row| row.node).eq(cluster.node_ids())
        && panel.logs.rows.iter().all(is_right)
}

type Pattern = (Regex, fn(&Case) -> bool);
type Patterns = LazyLock<Vec<Pattern>>;

fn compiled(claims: &[Claim], end: &str) -> Vec<Pattern> {
    const ENTRY: &str = r"(?:it|“start” of term \d+|del \w+|session|[^\s,]*[=+:-][^\s,]*\d)";
    let regex = |pattern: &str| {
        let pattern = pattern
            .replace("{nodes}", r"([A-Z](?:, [A-Z]\b)*(?: and [A-Z]\b)?)")
            .replace("{node}", "([A-Z])")
            .replace("{n}", r"(\d+)")
            .replace("{entries}", &format!("({ENTRY}(?:, {ENTRY})*(?: and {ENTRY})?)"))
            .replace("{entry}", &format!("({ENTRY})"));
        Regex::new(&format!("^{pattern}{end}")).unwrap()
    };
    claims
        .iter()
        .map(|(pattern, test)| (regex(pattern), *test))
        .collect()
}

/// Returns the rest of the text after a true claim at its start.
fn after_claim<'a>(patterns: &Patterns, subject: &str, text: &'a str, case: &mut Case) -> Option<&'a str> {
    patterns.iter().find_map(|(regex, test)| {
        let found = regex.captures(text)?;
        let gaps = found.iter().skip(1).map(|gap| gap.map_or("", |gap| gap.as_str()));
        case.words = [subject].into_iter().chain(gaps).map(str::to_owned).collect();
        let is_entry = |word: &String| word.contains(['=', '+', '“']);
        match case.words.get_mut(1) {
            Some(word) if word == "it" => word.clone_from(&case.named),
            Some(word) if is_entry(word) => case.named.clone_from(word),
            _ => {}
        }
        test(case).then(|| &text[found[0].len()..])
    })
}

fn is_true(sentence: &str, case: &mut Case) -> bool {
    static WHOLE: Patterns = LazyLock::new(|| compiled(SENTENCES, "$"));
    static PARTS: Patterns = LazyLock::new(|| compiled(CLAUSES, "(?:, | and |$)"));
    // The simulator's own descriptions have their tests. Here they must be about an event of this panel.
    let mut quotes: Vec<_> = (case
        .actions()
        .map(|action| story::acted(action, Language::English)))
    .map(|described| (with_capital(&described.subject), described.says))
    .collect();
    for (node, decision) in &case.decisions {
        quotes.push((
            raft_sim::letter(*node).to_string(),
            story::decision_says(Language::English, decision),
        ));
    }
    let papers = case
        .decisions
        .iter()
        .map(|(_, decision)| story::paper_says(Language::English, decision));
    let violations = case
        .cluster
        .violations()
        .map(|(_, violation)| i18n::describe_violation(violation));
    if papers
        .chain(violations)
        .any(|quote| with_capital(&quote).split(". ").any(|part| part == sentence))
        || after_claim(&WHOLE, "", sentence, case).is_some()
    {
        return true;
    }
    sentence.match_indices(' ').any(|(at, _)| {
        let (subject, mut rest) = (&sentence[..at], &sentence[at + 1..]);
        while !rest.is_empty() {
            let mut quoted = quotes.iter().filter(|(who, _)| who == subject);
            let after_quote = quoted.find_map(|(_, says)| {
                let rest = rest.strip_prefix(says.as_str())?;
                rest.strip_prefix(", ")
                    .or(rest.strip_prefix(" and "))
                    .or(rest.is_empty().then_some(rest))
            });
            match after_claim(&PARTS, subject, rest, case).or(after_quote) {
                Some(next) => rest = next,
                None => return false,
            }
        }
        true
    })
}
