//! Random expressions as rules. web/tests/page/simulator.rs plays the same runs in WebAssembly.

use raft_sim::story::{Language, describe_from};
use raftarium_tests::random_rules;

fn play_and_describe(numbers: std::ops::Range<u64>) {
    let (count, mut edited) = (numbers.end - numbers.start, 0);
    for number in numbers {
        println!("{number}");
        let cluster = random_rules::play(number);
        for record in cluster.journal().iter().rev().take(200) {
            assert!(
                !describe_from(cluster.journal(), record, Language::German)
                    .says
                    .is_empty()
            );
        }
        edited += u64::from(cluster.is_edited());
    }
    assert!(edited > count * 9 / 10, "{edited}");
}

#[test]
fn random_rules_never_make_a_node_panic() {
    play_and_describe(0..sweep::cases(600));
}

#[test]
#[ignore = "needs a minute"]
fn many_random_rules_never_make_a_node_panic() {
    play_and_describe(600..12_000);
}

#[test]
fn random_rules_give_the_stored_digest() {
    assert_eq!(random_rules::digest(), random_rules::DIGEST);
}
