//! Regression tests for the decoders. They replay small examples and every input that once made a decoder
//! fail. `cargo xtask fuzz` starts from the same files.

#[allow(unreachable_pub, reason = "the file belongs to a library")]
#[path = "../../tools/fuzz/src/decoders.rs"]
mod targets;

use raft::sessions::{Limits, Request, Sessions};
use raft::{ClientId, Configuration, Index, NodeId, Serial};
use raft_sim::edits::{Expression, RuleName};
use raft_sim::kv::{ClientRequest, Command, Replica};
use raft_sim::link::Link;
use raft_sim::{Action, EventId, Recording, Saved, Settings, faults, generate};
use std::path::{Path, PathBuf};
use targets::TARGETS;

fn regressions_directory(target: &str) -> PathBuf {
    Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../tools/fuzz/regressions")).join(target)
}

fn inputs(target: &str) -> Vec<(PathBuf, Vec<u8>)> {
    let directory = regressions_directory(target);
    let entries =
        std::fs::read_dir(&directory).unwrap_or_else(|error| panic!("{}: {error}", directory.display()));
    let mut files: Vec<_> = entries.map(|entry| entry.unwrap().path()).collect();
    files.sort();
    files
        .into_iter()
        .map(|file| (file.clone(), std::fs::read(&file).unwrap()))
        .collect()
}

#[test]
fn decoders_never_panic_on_stored_inputs_and_their_variants() {
    for (target, feed) in TARGETS {
        let inputs = inputs(target);
        assert!(inputs.len() >= 3, "{target}: too few inputs");
        for (file, input) in inputs {
            println!("{}", file.display());
            feed(&input);
            // Truncated inputs, and inputs with one wrong byte.
            for offset in sweep::sample((0..input.len()).step_by(1 + input.len() / 64)) {
                feed(&input[..offset]);
                let mut wrong = input.clone();
                wrong[offset] = wrong[offset].wrapping_add(1);
                feed(&wrong);
            }
        }
    }
}

/// Without a valid input, only the first checks of a decoder would be tested.
#[test]
fn each_decoder_accepts_at_least_one_stored_input() {
    let text = |bytes: Vec<u8>| String::from_utf8(bytes).unwrap_or_default();
    let assert_accepts_one = |target: &str, is_valid: &dyn Fn(Vec<u8>) -> bool| {
        let count = inputs(target)
            .into_iter()
            .filter(|(_, input)| is_valid(input.clone()))
            .count();
        assert!(count > 0, "{target}");
    };
    assert_accepts_one("link", &|bytes| Link::from_fragment(&text(bytes)).is_ok());
    assert_accepts_one("outside", &|bytes| Saved::read(&bytes).is_ok());
    assert_accepts_one("recording_bytes", &|bytes| Recording::from_bytes(&bytes).is_ok());
    assert_accepts_one("recording_json", &|bytes| {
        Recording::from_json(&text(bytes)).is_ok()
    });
    assert_accepts_one("recording_unpacked", &|bytes| {
        targets::read_unpacked(&bytes).is_some()
    });
    assert_accepts_one("replay", &|bytes| targets::read_unpacked(&bytes).is_some());
    assert_accepts_one("settings_and_actions", &|bytes| {
        serde_json::from_slice::<Settings>(&bytes).is_ok()
    });
    assert_accepts_one("settings_and_actions", &|bytes| {
        serde_json::from_slice::<Action>(&bytes).is_ok()
    });
    assert_accepts_one("kv_command", &|bytes| Command::decode(&bytes).is_some());
    assert_accepts_one("kv_command", &|bytes| ClientRequest::parse(&text(bytes)).is_ok());
    assert_accepts_one("kv_snapshot", &|bytes| {
        Replica::new(Some(3)).from_bytes(&bytes).is_some()
    });
    assert_accepts_one("rule", &|bytes| {
        Expression::parse(RuleName::Vote, &text(bytes)).is_ok()
    });
    assert_accepts_one("sessions", &|bytes| Sessions::from_bytes(&bytes).is_ok());
    assert_accepts_one("sessions", &|bytes| Request::decode(&bytes).is_ok());
    assert_accepts_one("configuration", &|bytes| Configuration::decode(&bytes).is_ok());
}

/// Links in the first format are published, so they must still open if a new format is added.
#[test]
fn web_links_in_the_first_format_can_be_read() {
    for name in ["short", "drawn", "stormy"] {
        let link = std::fs::read_to_string(regressions_directory("link").join(name)).unwrap();
        let link = Link::from_fragment(&link).unwrap_or_else(|error| panic!("{name}: {error}"));
        assert_eq!(link.event, Some(EventId(7)));
        assert!(link.recording.actions.len() >= 4, "{name}");
    }
}

/// Returns the unpacked content of a recording. The packed content is stored after the version, the checksum
/// and the length.
fn inflated(recording: &Recording) -> Vec<u8> {
    let bytes = recording.to_bytes();
    let length = bytes[5..].iter().take_while(|byte| **byte >= 0x80).count() + 1;
    miniz_oxide::inflate::decompress_to_vec(&bytes[5 + length..]).expect("what was deflated")
}

/// Writes the examples for each decoder: `cargo test -p raftarium-tests --test compatibility decoders -- --ignored`. Inputs
/// that the fuzzer found are not changed.
#[test]
#[ignore = "writes files"]
fn write_example_inputs() {
    let write = |target: &str, name: &str, bytes: &[u8]| {
        std::fs::create_dir_all(regressions_directory(target)).unwrap();
        std::fs::write(regressions_directory(target).join(name), bytes).unwrap();
    };
    let mut short = generate::recording(6);
    short.actions.truncate(4);
    let with_faults = faults::FaultRun::run(0, raft_sim::Micros::from_millis(2_000)).recording();
    for (name, recording) in [
        ("short", short),
        ("drawn", generate::recording(2)),
        ("stormy", with_faults),
    ] {
        let link = Link {
            recording: recording.clone(),
            event: Some(EventId(7)),
        };
        write("link", name, link.to_fragment().unwrap().as_bytes());
        if name == "short" {
            let address = link.with_page("https://example.org/").unwrap();
            let (first, second) = address.split_at(72);
            let mail = format!("Look at\r\n<{first}\r\n{second}>.\r\n");
            write("outside", "mail", mail.as_bytes());
            let marked = format!("\u{feff}{address}\r\n");
            let utf_16: Vec<u8> = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();
            write("outside", "utf_16", &utf_16);
        }
        write("recording_bytes", name, &recording.to_bytes());
        // Leave out the version and the checksum, because the fuzz target adds valid ones.
        write(
            "recording_bytes",
            &format!("{name}_bare"),
            &recording.to_bytes()[5..],
        );
        write("recording_unpacked", name, &inflated(&recording));
        write("replay", name, &inflated(&recording));
        write("recording_json", name, recording.to_json().as_bytes());
        write(
            "settings_and_actions",
            name,
            serde_json::to_string(&recording.settings).unwrap().as_bytes(),
        );
        for (number, stamped) in recording.actions.iter().enumerate().step_by(7) {
            let action = serde_json::to_string(&stamped.action).unwrap();
            write(
                "settings_and_actions",
                &format!("{name}_{number}"),
                action.as_bytes(),
            );
        }
    }
    write(
        "outside",
        "windows_1252",
        b"chapter: eins\r\nsay: \x84Gr\xf6\xdfe\x93\r\n",
    );
    for (name, text) in [
        ("set", "set x 5"),
        ("add", "add -3"),
        ("delete", "delete key"),
        ("get", "get a"),
    ] {
        write("kv_command", name, text.as_bytes());
        if let Ok(ClientRequest::Command(command)) = ClientRequest::parse(text) {
            write("kv_command", &format!("{name}_logged"), &command.encode());
        }
    }
    let request = |serial, command: &[u8]| {
        Request::Command {
            client: ClientId(1),
            serial: Serial(serial),
            acknowledged: Serial(1),
            command,
        }
        .encode()
    };
    let entries = [
        Request::Register.encode(),
        request(1, &Command::parse("set a 7").unwrap().encode()),
        request(2, &Command::parse("add b 1").unwrap().encode()),
        Request::Close { client: ClientId(1) }.encode(),
    ];
    let mut replica = Replica::new(Some(3));
    let mut sessions = Sessions::new(Limits::default()).unwrap();
    for (index, entry) in (1..).zip(&entries) {
        write("sessions", &format!("request_{index}"), entry);
        replica.apply(Index(index), entry);
        sessions.apply_entry(Index(index), entry, <[u8]>::to_vec);
        write("kv_snapshot", &format!("after_{index}"), &replica.to_bytes());
        write("sessions", &format!("after_{index}"), &sessions.to_bytes());
    }
    let members = Configuration::of([1, 2, 3].map(NodeId)).unwrap();
    let joint = members
        .joint(
            &[raft::Step::AddVoter(NodeId(4)), raft::Step::AddLearner(NodeId(1))],
            true,
        )
        .unwrap();
    for (name, members) in [
        ("three", members),
        ("left", joint.left().unwrap()),
        ("joint", joint),
    ] {
        write("configuration", name, &members.encode());
    }
    // Three inputs for the fuzz target `node`: a leader that commits a proposal and changes the members, a
    // follower, and random bytes.
    write(
        "node",
        "leader",
        &[
            0, 5, 0, 12, 2, 0, 1, 3, 1, 0, 6, 0, 12, 2, 0, 1, 6, 1, 2, 2, 8, 4, 0, 0, 0,
        ],
    );
    write(
        "node",
        "follower",
        &[
            3, 12, 2, 0, 1, 4, 0, 0, 1, 2, 1, 4, 0, 1, 0, 1, 2, 1, 12, 3, 0, 2, 0, 2, 2,
        ],
    );
    write(
        "node",
        "noise",
        &(0..200)
            .map(|number: u32| (number * 73 % 251) as u8)
            .collect::<Vec<_>>(),
    );
}
