//! Holds the sentences about a table's history against its run.

use crate::Lab;
use crate::modes::given::is_at_table;
use crate::modes::place::{LogsPlace, Watched};
use crate::narration::tests::story::judge;
use crate::playback::clock::Speed;
use raft_narration::strip::Strip;
use raft_narration::strip::history::*;
use raft_sim::given::{self, Occurs, Table};
use raft_sim::raft::random::mix;
use raft_sim::raft::{AppendSource, VoteRefusal};
use raft_sim::{Action, Event, EventId, EventKind, Index, NodeId, Observed, Role, Run, Settings, node_name};

fn random_table(seed: u64) -> Option<Table> {
    let mut count = 0;
    let mut below = |end: usize| {
        count += 1;
        usize::try_from(mix(seed, count) % end as u64).unwrap()
    };
    let mut logs = vec![Vec::new(); 1 + below(6)];
    let (nodes, terms) = (logs.len(), 1 + below(6));
    for term in 1..=terms {
        let mut log = logs[below(nodes)].clone();
        log.extend(vec![term; below(3)]);
        for _ in 0..=below(nodes) {
            logs[below(nodes)] = log[..log.len().min(1 + below(6))].to_vec();
        }
    }
    let endings = [
        String::from("stopped"),
        format!("term {}", terms - 1),
        format!("term {}", terms + 1),
    ];
    let lines = ('A'..).zip(logs).map(|(name, log)| {
        format!(
            "{name}: {log:?} {}\n",
            endings.get(below(16)).map_or("", String::as_str)
        )
    });
    Table::parse(&lines.collect::<String>()).ok()
}

fn tables(seeds: u64) -> impl Iterator<Item = Table> {
    let rare = ["1/1,1/2,4", "1,2,4/1,2/1,2/1/1,3", "1/1/2,term3"]
        .map(|address| Table::from_address(address).unwrap());
    rare.into_iter().chain((0..seeds).filter_map(random_table))
}

fn lab_watching(table: &Table) -> Lab {
    let mut lab = Lab::new(Settings::plain(), 7, Speed::AUTO).unwrap();
    lab.begin_logs(&LogsPlace::default(), table.clone());
    lab.change_logs(|logs, parts| logs.watch(parts, Watched::History));
    lab.play(false);
    lab
}

/// The sentences come from the state of the nodes, so this reads the events instead.
#[test]
fn panels_tell_what_the_events_of_their_run_say() {
    let mut said = String::new();
    for table in tables(600) {
        let strip = Strip::of_table(&table);
        let Some(recording) = strip.recording() else {
            continue;
        };
        let (mut run, mut since) = (Run::open(recording).unwrap(), EventId(0));
        for panel in &strip.panels {
            assert!(run.seek_event(panel.event));
            let (cluster, text) = (run.cluster(), format!("{} {}", panel.says, panel.why));
            let sentences_with = |words: &str| {
                text.split(". ")
                    .filter(|one| one.contains(words))
                    .collect::<String>()
            };
            let (mut winners, mut votes, mut refusers, mut receivers) =
                (Vec::new(), 1, Vec::new(), Vec::new());
            for record in cluster.journal().since(since) {
                let (EventKind::Node(event), Some(node)) = (&record.what, record.node) else {
                    continue;
                };
                match event {
                    Event::RoleChanged {
                        to: Role::Leader,
                        term,
                        ..
                    } => winners.push((node, term.0)),
                    Event::VoteGranted { candidate, .. } if *candidate != node => votes += 1,
                    Event::VoteRefused {
                        why: VoteRefusal::LogBehind { .. },
                        ..
                    } => refusers.push(node),
                    Event::Appended {
                        source: AppendSource::Leader(_),
                        ..
                    } => receivers.push(node),
                    _ => {}
                }
            }
            since = cluster.journal().end();
            said += &text;
            let last = |node| cluster.node(node).unwrap().status.last;
            let [(leader, term)] = winners[..] else {
                assert!(
                    winners.is_empty() && receivers.is_empty() && text.contains("before it has won"),
                    "{table}\n{text}"
                );
                continue;
            };
            assert_eq!(term, panel.term);
            assert!(
                text.starts_with(&format!("{} wins", node_name(leader)))
                    && text.contains(&format!("Votes: {votes} of")),
                "{table}\n{text}"
            );
            let is_own = |index: &u64| cluster.entry(leader, Index(*index)).unwrap().id.term.0 == term;
            let written = match (1..=last(leader).index.0).filter(is_own).collect::<Vec<_>>()[..] {
                [] => "leaves no entry".to_owned(),
                [only] => format!("writes entry {only}."),
                [first, .., last] => format!("writes entries {first} to {last}."),
            };
            assert!(text.contains(&written), "{table}\n{text}");
            for node in cluster.node_ids().filter(|node| *node != leader) {
                let is_in = |sentence: String| {
                    sentence
                        .split([' ', ',', ':'])
                        .any(|word| word == "All" || word == node_name(node).to_string())
                };
                let part = if last(node) == last(leader) && last(node).term.0 == term {
                    "whole log".into()
                } else {
                    format!("up to entry {}", last(node).index)
                };
                assert_eq!(
                    is_in(sentences_with(&part)),
                    receivers.contains(&node),
                    "{table}\n{text}"
                );
                assert_eq!(
                    is_in(sentences_with("Refused")),
                    refusers.contains(&node),
                    "{table}\n{text}"
                );
            }
        }
    }
    for words in [
        "leaves no entry",
        "before it has won",
        "Refused",
        "up to entry",
        "had no leader",
    ] {
        assert!(said.contains(words), "{words}");
    }
}

#[test]
fn watching_waits_at_each_panel_and_has_true_captions_in_between() {
    let mut findings = Vec::new();
    for table in tables(sweep::cases(40)).filter(|table| table.rows().len() > 1) {
        let (strip, mut lab) = (Strip::of_table(&table), lab_watching(&table));
        for panel in strip.panels.iter().filter(|_| strip.recording().is_some()) {
            lab.play(true);
            lab.frame(200_000);
            let mut bound = sweep::Bound::new(10_000, format!("the next panel of {}", table.address()));
            while lab.playing() {
                bound.count();
                assert!(lab.now() <= panel.at && !is_at_table(lab.history()), "{table}");
                let wrong = judge::findings(&lab.caption(), lab.cluster()).into_iter();
                findings.extend(wrong.map(|finding| format!("{}: {finding}", table.address())));
                lab.frame(200_000);
            }
            let caption = lab.caption();
            assert!((caption.says + &caption.why).contains(&panel.says), "{table}");
        }
        let logs = |table: &Table| Vec::from_iter(table.rows().iter().map(|row| row.terms.clone()));
        assert_eq!(logs(&Table::of(lab.cluster()).unwrap()), logs(&table));
    }
    findings.dedup();
    assert!(findings.is_empty(), "{}", findings.join("\n"));
}

#[test]
fn history_that_is_opened_in_the_lab_leaves_an_ordinary_cluster() {
    let table = Table::parse(given::FIGURE_8_C).unwrap();
    let end = lab_watching(&table).run().end().0;
    for step in sweep::sample(1..24) {
        let mut lab = lab_watching(&table);
        lab.seek(raft_sim::Instant(end * step / 24));
        lab.open_in_lab();
        assert!(lab.act(Action::MendAll) && lab.act(Action::Stop { node: NodeId(4) }));
        lab.advance_to(raft_sim::Instant(end + 3_000_000));
        assert!(lab.cluster().leader().is_some(), "step {step}");
        assert_eq!(lab.cluster().given(), Some(&table));
    }
}

#[test]
fn new_seed_in_a_linked_history_has_ordinary_timers() {
    let run = lab_watching(&Table::parse(given::FIGURE_8_C).unwrap())
        .run()
        .clone();
    let mut lab = Lab::new(Settings::plain(), 7, Speed::AUTO).unwrap();
    lab.change(|parts, _| parts.start_run(run));
    lab.begin(lab.cluster().settings().clone(), 9);
    lab.advance_to(raft_sim::Instant(3_000_000));
    assert!(lab.cluster().leader().is_some());
}

#[test]
fn reset_in_a_history_has_the_client_and_the_limits_of_its_table() {
    let table = Table::parse(given::FIGURE_8_C).unwrap();
    let mut lab = lab_watching(&table);
    lab.reset();
    assert_eq!(lab.cluster().settings(), table.start().cluster().settings());
}

#[test]
fn no_gives_the_reason_of_the_published_answer() {
    // UIUC ECE 428, spring 2023, homework 3, question 3 (b).
    let strip = Strip::of_table(&Table::from_address("1,1,1/1,1,2,2,2/1,1,3").unwrap());
    let text = format!("{} {} {}", strip.title, strip.panels[0].says, strip.panels[0].why);
    for words in [
        "Not with these 3 nodes alone, but in a cluster of 5.",
        "Nobody could have won term 3. Its leader needed 2 of 3 votes, but could get at most 1.",
        "begins at index 3, so its leader was elected with a log that ended in an entry of term 1 at index 2.",
        "A already had an entry of term 1 at index 3.\nB already had an entry of term 2 at index 5.",
    ] {
        assert!(text.contains(words), "{text}");
    }
}

#[test]
fn part_of_a_cluster_gets_the_history_of_a_larger_one() {
    // Ongaro's Raft quiz, question 3 (c). His cluster has six nodes.
    let strip = Strip::of_table(&Table::from_address("leader:1,1,3,3,3,5,term7/c:1,1,6,6,6,6,6").unwrap());
    assert_eq!(
        strip.title,
        "Not with these 2 nodes alone, but in a cluster of 3."
    );
    assert!(strip.panels[0].why.ends_with(
        "\nA has an entry of term 5 at index 6. It was written before this election, so its holder at that time refused."
    ));
}

#[test]
fn larger_cluster_is_the_smallest_one_and_has_a_run_to_the_same_logs() {
    let mut found = 0;
    for table in tables(600) {
        let strip = Strip::of_table(&table);
        let Some(Verdict::No { larger, .. }) = strip.answer().map(|answer| &answer.verdict) else {
            continue;
        };
        // Five empty logs outvote six others.
        let (larger, nodes) = (
            larger.as_ref().unwrap_or_else(|| panic!("{table}")),
            table.rows().len(),
        );
        assert_eq!(
            (&larger.rows()[..nodes], larger.highest_term()),
            (table.rows(), table.highest_term())
        );
        let run = Strip::of_table(larger).recording().unwrap().replay().unwrap();
        let logs = |table: &Table| Vec::from_iter(table.rows().iter().map(|row| row.terms.clone()));
        assert_eq!(logs(&Table::of(&run).unwrap()), logs(larger));
        let smaller = Table::from_address(larger.address().strip_suffix("/-").unwrap()).unwrap();
        assert!(!matches!(given::occurs(&smaller), Occurs::Yes(_)), "{table}");
        found += 1;
    }
    assert!(found >= 10, "{found}");
}

#[test]
fn no_names_its_term_if_a_later_one_would_do() {
    let strip = Strip::of_table(&Table::from_address("1/1/2").unwrap());
    assert!(
        strip.title.starts_with("Not by term 2 with these 3 nodes"),
        "{}",
        strip.title
    );
}
