//! Tests for the descriptions of events: every event has one, it is translated, and its reason is true.

mod inside;
mod outside;
mod truth;

use super::{
    Description, Importance, Language, acted, clients, describe, describe_from, describe_in, goal_says,
    invariant_name, invariant_says,
};
use crate::action::Action;
use crate::cluster::journal::{Causes, EventKind, Record};
use crate::explore::generate;
use crate::explore::goal::Goal;
use crate::explore::mutants::{Mutant, RuleOwner};
use crate::id::EventId;
use crate::invariants::Invariant;
use proptest::prelude::*;
use raft::{
    CommitReason, Configuration, Event, Index, Instant, LogId, MessageKind, Micros, NodeId, Role, RoleReason,
    Term, VoteRefusal,
};

const A: NodeId = NodeId(1);
const B: NodeId = NodeId(2);

const KINDS: [MessageKind; 14] = [
    MessageKind::PreVote,
    MessageKind::PreVoteReply,
    MessageKind::RequestVote,
    MessageKind::RequestVoteReply,
    MessageKind::AppendEntries,
    MessageKind::AppendEntriesReply,
    MessageKind::InstallSnapshot,
    MessageKind::TimeoutNow,
    MessageKind::ReadIndex,
    MessageKind::ReadIndexReply,
    MessageKind::Heartbeat,
    MessageKind::HeartbeatReply,
    MessageKind::Propose,
    MessageKind::ProposeReply,
];

const fn entry(index: u64, term: u64) -> LogId {
    LogId {
        term: Term(term),
        index: Index(index),
    }
}

const LANGUAGES: [Language; 2] = [Language::English, Language::German];

fn record(what: EventKind) -> Record {
    Record {
        id: EventId(1),
        at: Instant(1),
        node: Some(B),
        what,
        causes: Causes::NONE,
    }
}

fn describe_kind(what: EventKind) -> Description {
    describe(&record(what))
}

fn description_of(event: Event) -> Description {
    describe_kind(EventKind::Node(event))
}

/// At least one example of every event.
fn example_records() -> impl Iterator<Item = Record> {
    let inside = inside::all().into_iter().map(EventKind::Node);
    inside.chain(outside::all()).map(record)
}

/// Words to avoid. docs/translating.md lists a better word for each.
const AVOIDED_WORDS: [&[&str]; 2] = [
    &[
        "campaign",
        "nobody",
        "somebody",
        "anybody",
        "any more",
        "no more",
        "told to",
        "hands over",
        "handed over",
        "stands",
        "the rule is off",
        "forgets its log",
        "cut off a",
        "parted",
        "becomes of",
    ],
    &[
        "kandidier",
        "Kandidatur",
        "niemand",
        "jemand",
        "Die Regel ist aus",
        "steht still",
        "Lesebefehl",
        "hält für",
        "ehe ",
    ],
];

/// Number of words in a text, without names of nodes, numbers and symbols.
fn words(text: &str) -> usize {
    let is_word = |word: &&str| word.chars().filter(|c| c.is_lowercase()).count() > 1;
    text.split_whitespace().filter(is_word).count()
}

/// Returns a problem with a description, or `None` if it is fine.
fn fault(language: Language, description: &Description) -> Option<String> {
    let title = description.title();
    let sentences = [(Some(&title), 12), (description.why.as_ref(), 20)];
    for (text, words_max) in sentences {
        let Some(text) = text else { continue };
        if words(text) > words_max {
            return Some(format!("{} words: {text:?}", words(text)));
        }
        if let Some(word) = AVOIDED_WORDS[language as usize]
            .iter()
            .find(|word| text.contains(**word))
        {
            return Some(format!("{word:?} in {text:?}"));
        }
        // These characters and words appear in `Debug` output, but never in a description.
        let debug = ["{", "}", "::", "(", "\"", "Some", "None", "NodeId", "_"];
        let language_specific: &[&str] = match language {
            Language::English => &["Term", "Index"],
            Language::German => &[],
        };
        // Ignore the names of invariants, because they may contain these words, as in "Index Order".
        let plain = Invariant::ALL.into_iter().fold(text.clone(), |text, invariant| {
            text.replace(invariant_name(invariant, language), "")
        });
        if let Some(mark) = debug
            .iter()
            .chain(language_specific)
            .find(|mark| plain.contains(**mark))
        {
            return Some(format!("{mark:?} in {text:?}"));
        }
        if text.ends_with(['.', '!', ' ', ':', ',']) || text.starts_with(' ') || text.contains("  ") {
            return Some(format!("the ends of {text:?}"));
        }
        let most = match language {
            Language::English => 110,
            Language::German => 125,
        };
        if text.chars().count() >= most {
            return Some(format!("{} characters: {text:?}", text.chars().count()));
        }
        let nothing = [
            "the rules say so",
            "cannot describe",
            "so wollen es die Regeln",
            "nicht beschreiben",
        ];
        if nothing.iter().any(|nothing| text.contains(nothing)) {
            return Some(format!("nothing is said by {text:?}"));
        }
    }
    if description.subject.is_empty() || description.says.is_empty() {
        return Some(format!("nobody, or nothing: {description:?}"));
    }
    description
        .section
        .filter(|section| !section.contains(['§', 'f']))
        .map(str::to_owned)
}

/// Texts of invariants, goals and rules.
fn rule_texts(language: Language) -> Vec<&'static str> {
    let invariants = Invariant::ALL.map(|invariant| invariant_says(invariant, language));
    let goals = Goal::SITUATIONS.map(|goal| goal_says(goal, language));
    // The English texts of the core's rules are in the crate `raft`, so they are not checked here.
    let rules = Mutant::ALL
        .iter()
        .filter(|rule| language == Language::German || rule.part != RuleOwner::Core);
    let rules = rules.map(|rule| rule.says_in(language));
    [invariants.to_vec(), goals.to_vec(), rules.collect()].concat()
}

#[test]
fn texts_of_invariants_goals_and_rules_are_short_and_plain() {
    for language in LANGUAGES {
        let avoided = AVOIDED_WORDS[language as usize];
        let is_wrong = |text: &&str| words(text) > 22 || avoided.iter().any(|word| text.contains(word));
        let wrong: Vec<_> = rule_texts(language).into_iter().filter(is_wrong).collect();
        assert_eq!(wrong, Vec::<&str>::new());
    }
}

/// Returns the German description if a part of it is still English.
fn untranslated(record: &Record) -> Option<String> {
    const ENGLISH_WORDS: [&str; 10] = [
        " the ", " is ", " it ", " its ", " of ", " to ", " a ", " entry", "node ", "client ",
    ];
    let [english, german] = LANGUAGES.map(|language| describe_in(record, language));
    let is_same = english.says == german.says || (english.why.is_some() && english.why == german.why);
    let text = format!("{}: {}", german.title(), german.why.unwrap_or_default());
    (is_same || ENGLISH_WORDS.iter().any(|word| text.contains(word))).then_some(text)
}

/// Returns a problem with the German translation of a description, or `None` if it is fine.
fn mistranslated(record: &Record) -> Option<String> {
    let [english, german] = LANGUAGES.map(|language| describe_in(record, language));
    if (english.section, english.importance) != (german.section, german.importance) {
        return Some(format!("of another weight: {german:?}"));
    }
    // German numbers have a decimal comma, so English ones must not appear in the German text.
    let words = |description: &Description| {
        format!(
            "{} {}",
            description.title(),
            description.why.as_deref().unwrap_or_default()
        )
    };
    let (english, german) = (words(&english), words(&german));
    let decimals = english.split(' ').filter(|word| {
        let (whole, rest) = word.split_once('.').unwrap_or_default();
        whole.parse::<u64>().is_ok() && rest.parse::<u64>().is_ok()
    });
    decimals
        .filter(|number| german.contains(number))
        .map(|number| format!("{number} in {german:?}"))
        .next()
}

#[test]
fn every_event_is_described_in_every_language() {
    for language in LANGUAGES {
        let faults: Vec<_> = example_records()
            .filter_map(|record| fault(language, &describe_in(&record, language)))
            .collect();
        assert_eq!(faults, Vec::<String>::new());
    }
}

#[test]
fn german_descriptions_keep_their_weight_and_have_german_numbers() {
    let faults: Vec<_> = example_records()
        .filter_map(|record| mistranslated(&record))
        .collect();
    assert_eq!(faults, Vec::<String>::new());
}

#[test]
#[ignore = "only a release needs all German texts: the stage `translations` runs it"]
fn german_descriptions_are_translated() {
    let mut texts = Vec::from_iter(example_records().filter_map(|record| untranslated(&record)));
    for number in 0..32 {
        let run = generate::run(number);
        texts.extend(run.cluster().journal().iter().filter_map(untranslated));
    }
    texts.sort();
    texts.dedup();
    assert_eq!(texts, Vec::<String>::new());
}

proptest! {
    #![proptest_config(ProptestConfig { cases: sweep::cases(32), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn every_event_of_a_random_run_is_described(number in any::<u64>()) {
        for record in generate::run(number).cluster().journal().iter() {
            for language in LANGUAGES {
                prop_assert_eq!(fault(language, &describe_in(record, language)), None, "{:?}", record);
            }
            prop_assert_eq!(mistranslated(record), None, "{:?}", record);
        }
    }
}

#[test]
fn event_titles_are_correct_sentences() {
    let title = |event| description_of(event).title();
    let range = |from, upto| Event::Committed {
        from: Index(from),
        upto: Index(upto),
        why: CommitReason::LeaderSaid {
            leader: A,
            commit: Index(upto),
            verified: Index(upto),
        },
    };
    assert_eq!(title(range(1, 2)), "B marks entry 2 as committed");
    assert_eq!(title(range(1, 3)), "B marks entries 2 and 3 as committed");
    assert_eq!(
        title(Event::MembershipAppended {
            index: Index(4),
            configuration: Configuration::of([A, B, NodeId(3)]).unwrap().into(),
        }),
        "B stores entry 4: the members A, B and C"
    );
    let acted = |action| describe_kind(EventKind::Acted(action)).title();
    assert_eq!(
        acted(Action::Partition {
            groups: vec![vec![A, B]]
        }),
        "A and B are cut off from the other nodes"
    );
    let command = "delete".into();
    assert_eq!(
        acted(Action::Submit { node: A, command }),
        "delete x is submitted to A"
    );
}

#[test]
fn event_titles_are_correct_german_sentences() {
    let title = |what| describe_in(&record(what), Language::German).title();
    let range = |from, upto| {
        EventKind::Node(Event::Committed {
            from: Index(from),
            upto: Index(upto),
            why: CommitReason::LeaderSaid {
                leader: A,
                commit: Index(upto),
                verified: Index(upto),
            },
        })
    };
    assert_eq!(title(range(1, 2)), "B markiert Eintrag 2 als committet");
    assert_eq!(
        title(range(1, 3)),
        "B markiert die Einträge 2 und 3 als committet"
    );
    let configuration = Configuration::of([A, B, NodeId(3)]).unwrap().into();
    let index = Index(4);
    let appended = Event::MembershipAppended { index, configuration };
    assert_eq!(
        title(EventKind::Node(appended)),
        "B speichert Eintrag 4: die Mitglieder A, B und C"
    );
    let groups = vec![vec![A, B]];
    assert_eq!(
        title(EventKind::Acted(Action::Partition { groups })),
        "A und B werden von den anderen Knoten getrennt"
    );
    let command = "delete".into();
    assert_eq!(
        title(EventKind::Acted(Action::Submit { node: A, command })),
        "delete x wird an A gesendet"
    );
}

/// The text is also correct if one log or both are empty.
#[test]
fn reason_for_a_vote_compares_both_logs() {
    let why = |theirs, ours| {
        description_of(Event::VoteGranted {
            candidate: A,
            term: Term(3),
            pre: false,
            theirs,
            ours,
        })
        .why
        .unwrap()
    };
    assert_eq!(why(LogId::ZERO, LogId::ZERO), "both logs are empty");
    assert_eq!(
        why(entry(5, 2), entry(5, 2)),
        "both logs end with entry 5 of term 2"
    );
    assert_eq!(
        why(entry(5, 2), LogId::ZERO),
        "A's log is ahead: it ends with entry 5 of term 2, B's is empty"
    );
}

/// §5.4.1: a node must not vote for a candidate whose log is behind its own.
#[test]
fn vote_for_a_candidate_whose_log_is_behind_is_described_as_wrong() {
    let why = |theirs, ours| {
        let vote = Event::VoteGranted {
            candidate: A,
            term: Term(3),
            pre: false,
            theirs,
            ours,
        };
        description_of(vote).why.unwrap()
    };
    assert_eq!(
        why(LogId::ZERO, entry(1, 1)),
        "A's log is empty, B's ends with entry 1 of term 1: correct Raft would refuse"
    );
    // A log with a later last term is ahead of a longer log.
    assert_eq!(
        why(entry(5, 2), entry(4, 3)),
        "A's log ends with entry 5 of term 2, B's with entry 4 of term 3: correct Raft would refuse"
    );
    assert_eq!(
        why(entry(4, 3), entry(5, 2)),
        "A's log is ahead: it ends with entry 4 of term 3, B's with entry 5 of term 2"
    );
}

/// §5.4.2: a leader counts disks only for entries of its own term. When it commits such an entry, it also
/// commits all earlier entries.
#[test]
fn commit_reason_contains_number_of_disks_that_store_the_entry() {
    let why = |from, upto, term, entry, holders| {
        let why = CommitReason::Majority {
            holders,
            voters: 4,
            term: Term(term),
            entry: Term(entry),
        };
        let (from, upto) = (Index(from), Index(upto));
        description_of(Event::Committed { from, upto, why }).why.unwrap()
    };
    assert_eq!(
        why(1, 3, 2, 2, 3),
        "by its count, entry 3 is on 3 of 4 disks; this also commits earlier entries"
    );
    assert_eq!(why(2, 3, 2, 2, 3), "by its count, the entry is on 3 of 4 disks");
    assert_eq!(
        why(2, 3, 2, 2, 2),
        "by its count, entry 3 is on 2 of 4 disks: correct Raft would wait for a majority"
    );
    assert_eq!(
        why(2, 3, 2, 1, 3),
        "by its count, entry 3 is on 3 of 4 disks, but it is from the older term 1: correct Raft would wait"
    );
}

/// A leader refuses a vote if it has recently heard from a majority. Other nodes refuse if they have recently
/// heard from a leader.
#[test]
fn reason_for_vote_refusal_by_leader_mentions_majority() {
    let refused = |leader| {
        let why = VoteRefusal::HearsLeader {
            leader,
            heard: Micros(18_655),
            timeout: Micros(150_000),
        };
        let (candidate, term) = (A, Term(2));
        description_of(Event::VoteRefused {
            candidate,
            term,
            pre: true,
            why,
        })
    };
    assert_eq!(
        refused(B).why.unwrap(),
        "it is the leader and heard from a majority 19 ms ago by its own clock"
    );
    assert_eq!(
        refused(NodeId(3)).why.unwrap(),
        "it heard from leader C 19 ms ago by its own clock"
    );
    // The refusal is important, because it explains why no election follows the pre-vote.
    assert_eq!(refused(B).importance, Importance::Main);
}

/// §5.2: in the paper, a candidate gives up only when it hears from a leader or times out.
#[test]
fn description_of_a_lost_election_cites_no_section_of_the_paper() {
    let description = description_of(Event::RoleChanged {
        from: Role::Candidate,
        to: Role::Follower,
        term: Term(2),
        why: RoleReason::LostElection { no: 3, needed: 3 },
    });
    assert_eq!(description.section, None);
    assert_eq!(
        description.why.unwrap(),
        "it counted 3 refusals and can no longer win"
    );
}

/// The record alone contains neither the command nor the fact that a message is a duplicate.
#[test]
fn event_descriptions_use_earlier_events_of_the_journal() {
    let recordings = (0..400).map(generate::run);
    let (mut superseded, mut duplicates) = (0, 0);
    for run in recordings {
        let journal = run.cluster().journal();
        for record in journal.iter() {
            let description = describe_from(journal, record, Language::English);
            match &record.what {
                EventKind::Superseded { submission, .. } => {
                    let asked = journal.iter().find_map(|earlier| match &earlier.what {
                        EventKind::Asked {
                            submission: of,
                            command,
                            ..
                        } if of == submission => Some(clients::command(command)),
                        _ => None,
                    });
                    assert_eq!(
                        description.says,
                        format!("learns that {} will never be applied", asked.unwrap())
                    );
                    superseded += 1;
                }
                EventKind::Delivered(packet) if description.importance == Importance::Detail => {
                    let name = packet.name;
                    let copied = |earlier: &Record| matches!(earlier.what, EventKind::Duplicated { copy, .. } if copy == name);
                    assert!(journal.iter().any(copied), "{description:?}");
                    duplicates += 1;
                }
                _ => {}
            }
        }
        if superseded > 0 && duplicates > 0 {
            return;
        }
    }
    panic!("{superseded} commands, {duplicates} duplicates");
}

/// A run may come from a link, a file or Break Raft, so its viewer is not always the person who performed
/// its actions.
#[test]
fn action_descriptions_do_not_mention_the_user() {
    let node = A;
    let title_of = |action: &Action, language| acted(action, language).title();
    let stopped = Action::Stop { node };
    assert_eq!(title_of(&stopped, Language::English), "A is stopped");
    assert_eq!(title_of(&stopped, Language::German), "A wird gestoppt");
    let personal = ["you", "your", "du", "dein", "dir"];
    for seed in sweep::sample(0..200) {
        for done in generate::recording(seed).actions {
            for language in [Language::English, Language::German] {
                let text = title_of(&done.action, language);
                let word = |word: &str| personal.contains(&word.to_lowercase().as_str());
                assert!(!text.split_whitespace().any(word), "{text}");
            }
        }
    }
}
