//! Tests `raftarium simulate`, also with shards whose results are merged.

use super::{new_directory, raftarium};

#[test]
fn violation_can_be_reproduced_with_printed_command_and_link() {
    let keep = new_directory("findings");
    let arguments = format!(
        "simulate --seeds 0..9 --mutant vote_checks_log --keep {}",
        keep.display()
    );
    let arguments = arguments.as_str();
    let ran = raftarium(arguments);
    assert_eq!(ran.status, Some(1), "{}", ran.err);
    for word in [
        "Leader Completeness",
        "where    event ",
        ", node ",
        "commit",
        "situation",
    ] {
        assert!(ran.out.contains(word), "{word}: {}", ran.out);
    }
    let printed = |label: &str| {
        let line = ran
            .out
            .lines()
            .find_map(|line| line.strip_prefix(&format!("  {label:9}")));
        line.expect("a line with this label").trim().to_owned()
    };
    let again = printed("rerun").replace("raftarium ", "");
    let (first, again) = (
        raftarium(&format!("{arguments} --json")).json(),
        raftarium(&format!("{again} --json")).json(),
    );
    assert_eq!(again["findings"][0], first["findings"][0]);
    assert_eq!(again["findings"].as_array().map(Vec::len), Some(1));

    // The printed replay command shows the same violation.
    let finding = &first["findings"][0];
    let replayed = raftarium(&format!("{} --json", printed("replay").replace("raftarium ", "")));
    assert_eq!(replayed.status, Some(1));
    let broken = &replayed.json()["broken"][0];
    for what in ["law", "event", "at", "node", "says"] {
        assert_eq!(broken[what], finding[what], "{what}");
    }

    assert_eq!(printed("watch"), printed("replay").replacen("replay", "open", 1));

    // The link opens the event of the violation.
    let link = printed("link");
    assert!(link.starts_with("http://127.0.0.1:8080/#run="), "{link}");
    assert!(link.ends_with(&format!("&event={}", finding["event"])), "{link}");
    let linked = raftarium(&format!("replay {link} --json --story none")).json();
    assert_eq!(&linked["broken"][0], broken);
}

#[test]
fn result_of_few_runs_is_inconclusive() {
    let ran = raftarium("simulate --seeds 0..2 --time 2s");
    assert_eq!(ran.status, Some(3), "{}", ran.out);
    assert!(ran.out.contains("inconclusive"));
    assert!(ran.out.contains("too rare"));
    let json = raftarium("simulate --seeds 0..2 --time 2s --json").json();
    assert_eq!(json["verdict"], "void");
    assert_eq!(json["storms"]["storms"], 2);
}

#[test]
fn merged_shard_results_equal_result_of_unsharded_simulation() {
    let directory = new_directory("shards");
    let options = "--time 3s --mutant vote_checks_log";
    let path = |name: &str| directory.join(name).display().to_string();
    for shard in 0..3 {
        let out = path(&format!("{shard}.json"));
        raftarium(&format!(
            "simulate --seeds 5..18 --shard {shard}/3 {options} --out {out}"
        ));
    }
    raftarium(&format!(
        "simulate --seeds 5..18 --jobs 1 {options} --out {}",
        path("whole.json")
    ));
    let merged = raftarium(&format!(
        "merge {} {} {} --out {}",
        path("2.json"),
        path("0.json"),
        path("1.json"),
        path("sum.json")
    ));
    assert!(matches!(merged.status, Some(1 | 3)), "{}", merged.err);
    let read = |name: &str| std::fs::read_to_string(directory.join(name)).expect("written");
    assert_eq!(read("sum.json"), read("whole.json"));
    assert!(read("sum.json").contains("\"seeds\""));

    let twice = raftarium(&format!("merge {} {}", path("0.json"), path("0.json")));
    assert_eq!(twice.status, Some(2));
    assert!(twice.err.contains("an earlier file"), "{}", twice.err);
    let foreign = raftarium(&format!("merge {}", path("nothing.json")));
    assert_eq!(foreign.status, Some(2));
    assert_eq!(foreign.err.lines().count(), 1, "{}", foreign.err);
}

#[test]
fn event_budget_limits_the_number_of_runs() {
    let json = raftarium("simulate --seeds 0..100000 --time 2s --jobs 1 --budget-events 20k --json").json();
    let events = json["storms"]["events"].as_u64().expect("a number");
    assert!((20_000..200_000).contains(&events), "{events}");
}

#[test]
fn greatest_run_number_does_not_overflow() {
    let beyond = raftarium("simulate --from 18446744073709551615 --count 1 --jobs 2");
    assert_eq!(beyond.status, Some(2), "{}", beyond.out);
    assert!(beyond.err.contains("smaller --from"), "{}", beyond.err);
    let last = "18446744073709551614..18446744073709551615 --jobs 2 --time 1s --json";
    let json = raftarium(&format!("simulate --seeds {last}")).json();
    assert_eq!(json["storms"]["storms"], 1);
    let json = raftarium(&format!("search election-safety --seeds {last}")).json();
    assert_eq!((&json["tried"], &json["found"]), (&1.into(), &false.into()));
}
