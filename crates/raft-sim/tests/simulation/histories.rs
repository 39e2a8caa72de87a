//! Tests of the question whether a table of logs can occur.
//!
//! An enumeration that shares no code with `occurs` confirms its answers for all small tables.

mod enumeration;

use enumeration::{Logs, Model};
use raft_sim::faults::{FaultProfile, FaultRun};
use raft_sim::given::{self, Holder, Occurs, Table};
use raft_sim::raft::random::mix;
use raft_sim::{Action, Index, Micros, NodeId, Observed, Running};

const YES: usize = 0;
const NO: usize = 1;
const UNDECIDED: usize = 2;

fn table(address: &str) -> Table {
    Table::from_address(address).unwrap_or_else(|error| panic!("{address}: {error}"))
}

fn address(logs: &Logs, terms: &[u16]) -> String {
    let row = |(log, term): (&Vec<u16>, &u16)| {
        let entries: String = log.iter().map(|term| format!("{term},")).collect();
        format!("{}term{term}", if log.is_empty() { "-," } else { &entries })
    };
    logs.iter().zip(terms).map(row).collect::<Vec<_>>().join("/")
}

/// Returns the kind of the answer. The recording of a "yes" must replay from empty logs to exactly the table.
fn answer(table: &Table) -> usize {
    let mut run = match given::occurs(table) {
        Occurs::Yes(witness) => witness.run,
        Occurs::No(_) => return NO,
        _ => return UNDECIDED,
    };
    let end = run.recording().replay().unwrap();
    assert_eq!(end.violations().next(), None, "{table}");
    let highest = table
        .rows()
        .iter()
        .flat_map(|row| row.terms.iter().chain(&row.term))
        .max();
    run.go_to(run.start());
    for (node, row) in table.nodes() {
        assert_eq!(run.cluster().entry(node, Index(1)), None, "{table}");
        let log: Vec<_> = (1..)
            .map_while(|index| Some(end.entry(node, Index(index))?.id.term))
            .collect();
        let (view, term) = (
            end.node(node).unwrap(),
            row.term.or(highest.copied()).unwrap_or_default(),
        );
        assert_eq!(
            (
                &log,
                view.status.term,
                view.running == Running::Stopped,
                view.disk_stalled
            ),
            (&row.terms, term, row.is_stopped, false),
            "{table}"
        );
        assert_eq!(end.timing_of(node), end.settings().timing());
    }
    YES
}

/// Judges the answers for all tables in which the nodes have these terms, and counts each kind.
fn compare(terms: &[u16], entries: usize, is_wanted: impl Fn(&Logs) -> bool) -> [usize; 3] {
    let by_paper = enumeration::reachable(terms, entries + 1, Model::Paper);
    let with_crashes = enumeration::reachable(terms, entries + 1, Model::LostWrites);
    let all = enumeration::tables(terms, entries).into_iter().filter(is_wanted);
    let valid = all.filter_map(|logs| Some((Table::from_address(&address(&logs, terms)).ok()?, logs)));
    let mut counts = [0; 3];
    for (table, logs) in valid {
        let kind = answer(&table);
        assert!(kind != YES || by_paper.contains(&logs), "wrong yes:\n{table}");
        assert!(kind != NO || !with_crashes.contains(&logs), "wrong no:\n{table}");
        counts[kind] += 1;
    }
    println!("terms {terms:?}: yes, no, undecided: {counts:?}");
    counts
}

#[test]
fn tables_of_three_nodes_get_the_answers_of_an_enumeration() {
    for term in 0..=4 {
        let is_highest = |logs: &Logs| logs.iter().flatten().max().unwrap_or(&0) == &term;
        let counts = compare(&[term; 3], 3, is_highest);
        assert_eq!(counts[UNDECIDED], 0);
        assert!(counts[YES] > 0 && (counts[NO] > 0 || term < 3));
    }
}

#[test]
fn other_sizes_and_lagging_nodes_get_the_answers_of_an_enumeration() {
    let cases: [&[u16]; 8] = [
        &[4],
        &[4, 4],
        &[3, 4],
        &[2, 4, 4],
        &[0, 3, 3],
        &[2, 3, 4],
        &[2, 4, 4, 4],
        &[3; 5],
    ];
    for terms in cases {
        let counts = compare(terms, 2, |_| true);
        assert!(counts[YES] > 0 && counts[UNDECIDED] * 30 <= counts[YES] + counts[NO]);
    }
}

#[test]
#[ignore = "enumerates for a minute"]
fn tables_of_five_nodes_get_the_answers_of_an_enumeration() {
    for terms in [[5; 5], [2, 3, 5, 5, 5]] {
        let counts = compare(&terms, 2, |_| true);
        assert!(counts[UNDECIDED] * 30 <= counts[YES] + counts[NO]);
    }
}

#[test]
fn no_says_exactly_when_one_more_election_would_do() {
    let later = enumeration::reachable(&[5; 3], 4, Model::Paper);
    let much_later = enumeration::reachable(&[6; 3], 3, Model::LostWrites);
    let mut counts = [0; 2];
    for logs in enumeration::tables(&[4; 3], 3) {
        if let Ok(table) = Table::from_address(&address(&logs, &[4; 3]))
            && let Occurs::No(reason) = given::occurs(&table)
        {
            let found = given::occurs_later(&table).map(|table| table.address());
            assert_eq!(found, later.contains(&logs).then(|| address(&logs, &[5; 3])));
            assert_eq!(reason.is_final, !much_later.contains(&logs), "{table}");
            counts[usize::from(found.is_some())] += 1;
        }
    }
    assert!(counts[0] > 0 && counts[1] > 0, "{counts:?}");
}

#[test]
fn tables_of_fault_runs_occur() {
    let (mut counts, mut conflicts) = ([0; 3], 0);
    let mut bound = sweep::Bound::new(10_000, "enough tables");
    for seed in 0.. {
        bound.count();
        let profile = FaultProfile {
            snapshot: 0,
            snapshot_on_election: 0,
            members: 0,
            add_node: 0,
            load: 150,
            leader_cut: 500,
            leader_crash: 300,
            ..FaultProfile::swarm(seed)
        };
        let length = Micros::from_millis(6_000);
        let mut run =
            FaultRun::begin(seed, length, profile, |settings| settings.snapshots.every = None).unwrap();
        let mut tables = Vec::new();
        while !run.advance(10)
            && let Ok(table) = Table::of(run.cluster())
        {
            tables.push(table);
        }
        let changes_members = |action: &Action| {
            matches!(
                action,
                Action::ChangeMembers { .. } | Action::ChangeMembersChecked { .. }
            )
        };
        if run
            .recording()
            .actions
            .iter()
            .any(|stamped| changes_members(&stamped.action))
        {
            continue;
        }
        // Logs that agree are easy.
        let conflicts_in = |table: &Table| {
            let pairs = table
                .rows()
                .iter()
                .flat_map(|a| table.rows().iter().map(move |b| (a, b)));
            pairs
                .filter(|(a, b)| a.terms.iter().zip(&b.terms).any(|(a, b)| a != b))
                .count()
        };
        tables.dedup();
        tables.sort_by_key(conflicts_in);
        for table in tables.iter().rev().take(4) {
            counts[answer(table)] += 1;
            conflicts += usize::from(conflicts_in(table) > 0);
            assert_eq!(counts[NO], 0, "seed {seed}:\n{table}");
        }
        if counts.iter().sum::<usize>() >= sweep::cases(1_000) {
            break;
        }
    }
    println!("yes, no, undecided: {counts:?}; {conflicts} tables have a conflict");
    assert!(counts[UNDECIDED] * 99 <= counts[YES] && conflicts * 10 > counts[YES]);
}

#[test]
fn figures_7_and_8_occur() {
    for text in [given::FIGURE_7, given::FIGURE_8_C, given::FIGURE_8_E] {
        assert_eq!(answer(&Table::parse(text).unwrap()), YES, "{text}");
    }
    for address in [
        "1,2/1,2/1/1/1",
        "1,2,stopped/1,2/1/1/1,3",
        "1,3,stopped/1,3/1,3/1,3/1,3,term5",
    ] {
        assert_eq!(answer(&table(address)), YES, "{address}");
    }
}

/// Question 3 of the Raft quiz in Ongaro's dissertation: could a follower have this log beside the leader of term 7, in a
/// cluster of six?
#[test]
fn quiz_of_the_user_study_gets_the_published_answers() {
    let beside_leader = |follower| Table::from_address(&format!("1,1,3,3,3,5,term7/{follower}"));
    for (follower, reason) in [
        ("1,1,2,2,3", "Log Matching"),
        ("1,1,2,2,4,5", "Log Matching"),
        ("1,1,3,3,2,2", "the term falls"),
    ] {
        let error = beside_leader(follower).unwrap_err().to_string();
        assert!(error.contains(reason), "{error}");
    }
    for follower in ["1,1,6,6,6,6,6", "1,1,1,1,1,1"] {
        let larger = given::occurs_among_more(&beside_leader(follower).unwrap()).unwrap();
        assert_eq!((larger.rows().len(), answer(&larger)), (3, YES), "{follower}");
    }
}

#[test]
fn largest_tables_occur() {
    for seed in sweep::sample(0..8) {
        // Six nodes take turns, with a term for each entry. The other five vote for all, and catch up at the end.
        let log = |node: u16| {
            (0..40)
                .map(|index| 4 * (index * 6 + node) + 1)
                .collect::<Vec<_>>()
        };
        let mut logs: Logs = (0..6).map(log).collect();
        for node in 0..5 {
            let length = usize::try_from(mix(seed, node.into()) % 41).unwrap();
            logs.push(log(if seed % 2 == 0 { 5 } else { node })[..length].to_vec());
        }
        assert_eq!(answer(&table(&address(&logs, &[999; 11]))), YES, "seed {seed}");
    }
}

#[test]
fn reason_names_the_election_and_who_refuses() {
    let [a, b, c] = [1, 2, 3].map(NodeId);
    for (address, term, absent, refusals) in [
        (
            "1/1/2",
            2,
            vec![],
            vec![(Holder::Node(a), 1), (Holder::Node(b), 1)],
        ),
        (
            "1/2,4/3",
            3,
            vec![],
            vec![(Holder::Node(a), 1), (Holder::Leader(raft_sim::Term(4)), 1)],
        ),
        ("1/2/-,term1", 2, vec![c], vec![(Holder::Node(a), 1)]),
        (
            "1/2/3,term4",
            3,
            vec![],
            vec![(Holder::Unknown, 1), (Holder::Unknown, 1)],
        ),
    ] {
        let Occurs::No(reason) = given::occurs(&table(address)) else {
            panic!("{address}");
        };
        let found: Vec<_> = reason
            .refusals
            .iter()
            .map(|(holder, entry)| (*holder, entry.index.0))
            .collect();
        assert_eq!(
            (reason.election.term.0, reason.absent, found),
            (term, absent, refusals),
            "{address}"
        );
    }
}

#[test]
fn published_questions_get_their_published_answers() {
    for (address, published) in [
        // UIUC ECE 428, spring 2023: homework 3, question 3 (a) to (e).
        ("1,1,1/1,1,2,2,2/1,1", YES),
        ("1,1,1/1,1,2,2,2/1,1,3", NO),
        ("1,1,1/1,2,2,2/1,1,1,3", YES),
        ("1,1,1,3/1,2,2,2/1,1,1,3", YES),
        ("1,1,1,1/1,1,2,2/1,1,2,3", YES),
        // The same course: the review for the final exam, slide 26.
        ("1,1,1/1,2,2/1,2,3", YES),
        ("1,1,1/1,1,2/1,1,3", NO),
        ("1,1,3,3/1,2,2/1,1,3", YES),
        // MIT 6.824, 2016: the notes of both lectures on Raft.
        ("3/3,3/3,3", YES),
        ("3/3,3,4/3,3,5", YES),
        ("5,6,7/5,8/5,8", YES),
    ] {
        assert_eq!(answer(&table(address)), published, "{address}");
    }
}
