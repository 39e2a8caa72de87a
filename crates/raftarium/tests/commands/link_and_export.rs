//! Tests the links of `raftarium link` and the formats of `raftarium export`.

use super::{broken, raftarium, write_recording};
use raft_sim::link::Link;
use raft_sim::{EventId, Recording, generate};

#[test]
fn link_contains_the_run_and_its_first_violation() {
    let run = broken();
    let event = run
        .replay()
        .expect("it replays")
        .violations()
        .next()
        .map(|(event, _)| event);
    let path = write_recording("link", &run);
    let ran = raftarium(&format!(
        "link {} --page https://example.org/lab/",
        path.display()
    ));
    assert_eq!(ran.status, Some(0), "{}", ran.err);
    assert!(ran.out.starts_with("https://example.org/lab/#run="));
    let link = Link::from_address(&ran.out).expect("a link");
    assert_eq!((&link.recording, link.event), (&run, event));
    let other = raftarium(&format!("link {} --event 7 --json", path.display())).json();
    let other = Link::from_address(other["link"].as_str().expect("a link")).expect("a link");
    assert_eq!(other.event.map(|event| event.0), Some(7));
    let again = raftarium(&format!("replay {} --story none --json", ran.out.trim())).json();
    assert_eq!(again["fingerprint"], run.fingerprint.to_string());
}

#[test]
fn exported_run_replays_from_every_format() {
    let run = generate::recording(5);
    let path = write_recording("forms", &run);
    for form in ["json", "link", "bytes"] {
        let out = path.with_file_name(form);
        let ran = raftarium(&format!(
            "export {} --as {form} --out {}",
            path.display(),
            out.display()
        ));
        assert_eq!(ran.status, Some(0), "{}", ran.err);
        let again = raftarium(&format!("replay {} --story none --json", out.display())).json();
        assert_eq!(again["fingerprint"], run.fingerprint.to_string(), "{form}");
    }
    let printed = raftarium(&format!("export {} --as json", path.display()));
    assert_eq!(Recording::from_json(&printed.out).expect("a recording"), run);
}

/// If the export kept the old fingerprint, every replay of it would warn that the run was edited.
#[test]
fn edited_run_is_exported_with_its_new_fingerprint() {
    let mut run = generate::recording(5);
    run.seed ^= 1;
    let path = write_recording("edited", &run);
    let played = raftarium(&format!("replay {} --json", path.display()));
    assert_eq!(played.status, Some(0), "{}", played.err);
    let played = played.json();
    assert_eq!(played["agrees"], false);
    assert!(played["difference"].to_string().contains("edited"), "{played}");
    let out = path.with_file_name("exact");
    for form in ["json", "link", "bytes"] {
        let ran = raftarium(&format!(
            "export {} --as {form} --out {}",
            path.display(),
            out.display()
        ));
        assert!(ran.err.contains("edited"), "{form}: {}", ran.err);
        let again = raftarium(&format!("replay {} --json", out.display())).json();
        assert_eq!(again["agrees"], true, "{form}");
        assert_eq!(again["fingerprint"], played["fingerprint"], "{form}");
    }
    let test = raftarium(&format!("export {} --as test", path.display())).out;
    let fingerprint = played["fingerprint"].as_str().expect("text");
    assert!(test.contains(fingerprint), "{test}");
}

#[test]
fn link_to_event_after_end_of_run_is_refused() {
    let path = write_recording("event", &generate::recording(3))
        .display()
        .to_string();
    let ran = raftarium(&format!("link {path} --event 999999"));
    assert_eq!(ran.status, Some(2), "{}", ran.out);
    let last = ran.err.trim().rsplit(' ').next().expect("a number").to_owned();
    assert!(ran.err.contains("there is no event 999999"), "{}", ran.err);
    assert_eq!(raftarium(&format!("link {path} --event {last}")).status, Some(0));
    // Without a violation, the link opens the last event.
    let link = Link::from_address(&raftarium(&format!("link {path}")).out).expect("a link");
    assert_eq!(link.event, Some(EventId(last.parse().expect("a number"))));
}

#[test]
fn link_to_the_default_address_says_how_to_serve_the_page() {
    let path = write_recording("advice", &generate::recording(3))
        .display()
        .to_string();
    for arguments in [format!("link {path}"), format!("export {path} --as link")] {
        let local = raftarium(&arguments);
        assert!(local.err.contains("`raftarium open`"), "{}", local.err);
        assert_eq!(local.out.lines().count(), 1, "{}", local.out);
        assert_eq!(
            raftarium(&format!("{arguments} --page https://example.org/")).err,
            ""
        );
    }
}

#[test]
fn invalid_link_to_a_run_gives_a_one_line_error() {
    for link in [
        "http://127.0.0.1:8080/",
        "http://127.0.0.1:8080/#run=abc",
        "run=%%",
    ] {
        let ran = raftarium(&format!("replay {link}"));
        assert_eq!(ran.status, Some(2), "{link}");
        assert_eq!(ran.err.trim().lines().count(), 1, "{}", ran.err);
    }
}

#[test]
fn link_keeps_the_note_and_the_step_of_a_file_or_a_link() {
    let run = broken();
    let path = write_recording("noted", &run);
    let saved = raft_sim::Saved {
        note: "Look at C.".to_owned(),
        shows_step: true,
        ..raft_sim::Saved::new(run, None)
    };
    std::fs::write(&path, saved.to_json()).expect("written");
    let link = raftarium(&format!("link {}", path.display())).out;
    assert!(link.trim().ends_with("&note=TG9vayBhdCBDLg&step"), "{link}");
    assert_eq!(raftarium(&format!("link {}", link.trim())).out, link);
    std::fs::write(&path, &link).expect("written");
    assert_eq!(
        raftarium(&format!("export {} --as link", path.display())).out,
        link
    );
}
