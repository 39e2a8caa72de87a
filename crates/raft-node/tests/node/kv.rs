//! Tests the key-value store: Redis-compatible answers, expiry based on timestamps in the log, transactions
//! and snapshots.

use raft::Index;
use raft_node::kv::{COMMANDS, Heard, KeyValue, Reply, Request, VERSION, Watched};
use raft_node::{Command, StateMachine};

struct Log {
    store: KeyValue,
    index: u64,
    time_ms: u64,
    version: u32,
}

impl Default for Log {
    fn default() -> Self {
        Self {
            store: KeyValue::default(),
            index: 0,
            time_ms: 0,
            version: VERSION,
        }
    }
}

impl Log {
    fn run(&mut self, line: &str) -> Reply {
        self.submit(&Request::Run(words(line)))
    }

    fn once(&mut self, id: &str, line: &str) -> Reply {
        let request = Box::new(Request::Run(words(line)));
        self.submit(&Request::Once {
            id: id.as_bytes(),
            request,
        })
    }

    fn exec(&mut self, watched: &[(&str, u64)], lines: &[&str]) -> Reply {
        let watched = watched.iter().map(|&(key, version)| Watched {
            key: key.as_bytes(),
            version,
        });
        self.submit(&Request::Transaction {
            watched: watched.collect(),
            commands: lines.iter().map(|line| words(line)).collect(),
        })
    }

    fn is_unchanged(&mut self, key: &str, version: u64) -> bool {
        self.exec(&[(key, version)], &[]) != Reply::Nothing
    }

    /// Replaces the store with one that has read its snapshot. Returns the snapshot.
    fn restart(&mut self) -> Vec<u8> {
        let (mut snapshot, bytes) = (Vec::new(), self.store.bytes());
        self.store.freeze()(&mut snapshot).unwrap();
        self.store = KeyValue::default();
        self.store.restore(&mut &snapshot[..]).unwrap();
        assert_eq!(self.store.bytes(), bytes);
        snapshot
    }

    fn submit(&mut self, request: &Request<'_>) -> Reply {
        self.index += 1;
        let bytes = request.encode();
        Reply::decode(&self.store.apply(Command {
            index: Index(self.index),
            time_ms: self.time_ms,
            version: self.version,
            bytes: &bytes,
        }))
    }
}

fn words(line: &str) -> Vec<&[u8]> {
    line.split(' ').map(str::as_bytes).collect()
}

#[track_caller]
fn assert_error(reply: &Reply, start: &str) {
    assert!(
        matches!(reply, Reply::Error(text) if text.starts_with(start)),
        "{:.200}",
        format!("{reply:?}")
    );
}

fn bytes(text: &str) -> Reply {
    Reply::Bytes(text.as_bytes().to_vec())
}

fn list(texts: &[&str]) -> Reply {
    Reply::List(texts.iter().map(|text| bytes(text)).collect())
}

#[test]
fn key_value_replies_match_those_of_redis() {
    let mut log = Log::default();
    for (line, reply) in [
        ("set x 5", Reply::OK),
        ("SET x 6 NX", Reply::Nothing),
        ("SET x 6 XX GET", bytes("5")),
        ("GET x", bytes("6")),
        ("INCR x", Reply::Number(7)),
        ("DECRBY x 10", Reply::Number(-3)),
        (
            "INCRBY x 9223372036854775807",
            Reply::Number(9_223_372_036_854_775_804),
        ),
        (
            "INCRBY x 4",
            Reply::Error("ERR increment or decrement would overflow".into()),
        ),
        ("APPEND y ab", Reply::Number(2)),
        ("APPEND y c", Reply::Number(3)),
        (
            "INCR y",
            Reply::Error("ERR value is not an integer or out of range".into()),
        ),
        ("STRLEN y", Reply::Number(3)),
        ("MSET a 1 b 2", Reply::OK),
        (
            "MSET a 1 b",
            Reply::Error("ERR wrong number of arguments for 'mset' command".into()),
        ),
        ("MSETNX b 3 c 3", Reply::Number(0)),
        (
            "MSETNX b 3 c",
            Reply::Error("ERR wrong number of arguments for 'msetnx' command".into()),
        ),
        (
            "MGET a b c",
            Reply::List(vec![bytes("1"), bytes("2"), Reply::Nothing]),
        ),
        ("KEYS [ab]", list(&["a", "b"])),
        ("DEL a b c", Reply::Number(2)),
        ("EXISTS x x a", Reply::Number(2)),
        ("GETSET x 1", bytes("9223372036854775804")),
        ("GETDEL x", bytes("1")),
        ("GET x", Reply::Nothing),
        ("TYPE y", Reply::Word("string")),
        ("TYPE x", Reply::Word("none")),
        ("DBSIZE", Reply::Number(1)),
        (
            "GET",
            Reply::Error("ERR wrong number of arguments for 'get' command".into()),
        ),
        ("SET x 1 EX", Reply::Error("ERR syntax error".into())),
        (
            "SET x 1 EX 0",
            Reply::Error("ERR invalid expire time in 'set' command".into()),
        ),
        ("SET x 1 NX XX", Reply::Error("ERR syntax error".into())),
    ] {
        assert_eq!(log.run(line), reply, "{line}");
    }
    assert!(matches!(log.run("HSET"), Reply::Error(text) if text.contains("unknown command 'HSET'")));
}

#[test]
fn command_is_refused_until_all_nodes_support_it() {
    let mut store = KeyValue::default();
    let bytes = Request::Run(vec![b"SET", b"x", b"5"]).encode();
    let mut apply = |version| {
        let reply = Reply::decode(&store.apply(Command {
            index: Index(2),
            time_ms: 0,
            version,
            bytes: &bytes,
        }));
        (reply, store.len())
    };
    // Version 1 introduced SET.
    let refusal = "ERR SET needs version 1 of the commands, and the cluster uses version 0: update all nodes";
    assert_eq!(apply(0), (Reply::Error(refusal.to_owned()), 0));
    assert_eq!(apply(1), (Reply::OK, 1));
    let newest = COMMANDS.iter().map(|command| command.since).max();
    assert!(newest <= Some(VERSION), "the version of the store is too low");
}

#[test]
fn commands_are_sorted_so_that_each_is_found() {
    assert!(COMMANDS.is_sorted_by_key(|command| command.name));
}

/// The replies are those of Redis 7.0.
#[test]
fn commands_of_version_3_answer_as_in_redis() {
    let mut log = Log {
        time_ms: 1_000_000,
        ..Log::default()
    };
    for (line, expected) in [
        ("SETEX a 10 hello", "OK"),
        ("SETEX a 0 x", "ERR invalid expire time in 'setex' command"),
        ("EXPIRETIME a", "1010"),
        ("GETRANGE a 1 -2", "ell"),
        ("GETRANGE a -100 100", "hello"),
        ("GETRANGE a -20 -30", ""),
        ("SUBSTR a 4 2", ""),
        ("SETRANGE a 6 you", "9"),
        ("SETRANGE a -1 x", "ERR offset is out of range"),
        ("SETRANGE none 99 ", "0"),
        ("RENAME a b", "OK"),
        ("RENAME a b", "ERR no such key"),
        ("GET b", "hello\0you"),
        ("PTTL b", "10000"),
        ("PSETEX n 5 0.1", "OK"),
        ("RENAMENX b n", "0"),
        ("RENAME n n", "OK"),
        ("INCRBYFLOAT n 0.2", "0.3"),
        ("INCRBYFLOAT n -0.3", "0"),
        ("INCRBYFLOAT n 5.0e3", "5000"),
        ("INCRBYFLOAT n inf", "ERR increment would produce NaN or Infinity"),
        ("INCRBYFLOAT b 1", "ERR value is not a valid float"),
        ("PEXPIRETIME n", "1000005"),
        ("EXPIREAT n 2000 LT", "0"),
        ("PEXPIREAT n 999999", "1"),
        ("TOUCH n b", "1"),
        ("FLUSHDB now", "ERR syntax error"),
        ("FLUSHALL async", "OK"),
        ("DBSIZE", "0"),
    ] {
        let reply = match log.run(line) {
            Reply::Word(word) => word.to_owned(),
            Reply::Number(number) => number.to_string(),
            Reply::Bytes(bytes) => String::from_utf8(bytes).unwrap(),
            Reply::Error(text) => text,
            other => format!("{other:?}"),
        };
        assert_eq!(reply, expected, "{line}");
    }
}

/// Returns the reply to `INCRBYFLOAT`, which must be the same alone, in a transaction and with an id.
fn add_float(version: u32, before: &str, step: &str) -> Reply {
    let mut log = Log {
        version,
        ..Log::default()
    };
    log.run(&format!("MSET a {before} b {before} c {before}"));
    let reply = log.run(&format!("INCRBYFLOAT a {step}"));
    let replies = log.exec(&[], &[&format!("INCRBYFLOAT b {step}")]);
    assert_eq!(replies, Reply::List(vec![reply.clone()]));
    assert_eq!(log.once("id", &format!("INCRBYFLOAT c {step}")), reply);
    let stored = match &reply {
        Reply::Error(_) => bytes(before),
        sum => sum.clone(),
    };
    assert_eq!(log.run("MGET a b c"), Reply::List(vec![stored; 3]));
    reply
}

#[test]
fn incrbyfloat_is_exact_to_17_decimals_and_keeps_its_sums_in_entries_of_version_3() {
    for (before, step, exact, released) in [
        ("9007199254740993", "0", "9007199254740993", "9007199254740992"),
        (
            "18446744073709551614",
            "1",
            "18446744073709551615",
            "18446744073709552000",
        ),
        (
            "-9223372036854775807",
            "-1",
            "-9223372036854775808",
            "-9223372036854776000",
        ),
        ("1", "1e-17", "1.00000000000000001", "1"),
        (
            "1234567890123456.7",
            "0.01",
            "1234567890123456.71",
            "1234567890123456.8",
        ),
        (
            "1e30",
            "1",
            "1000000000000000000000000000001",
            "1000000000000000000000000000000",
        ),
    ] {
        assert_eq!(add_float(VERSION, before, step), bytes(exact));
        assert_eq!(add_float(3, before, step), bytes(released));
    }
}

#[test]
fn incrbyfloat_takes_the_same_numbers_in_every_version() {
    let too_long = format!("1.{}", "0".repeat(6_000));
    for version in 3..=VERSION {
        for (before, step, sum) in [
            (".5", "5.", "5.5"),
            ("-.5", "+.25", "-0.25"),
            ("010.50", "+1E+2", "110.5"),
            ("99.5", "0.5", "100"),
            ("-0", "-0.0", "0"),
            ("0", "-4e-18", "0"),
            ("0", "-6e-18", "-0.00000000000000001"),
            ("1e308", "-1e308", "0"),
            ("1", "1e-99999999999999999999", "1"),
            ("1", "0e999999999", "1"),
        ] {
            assert_eq!(add_float(version, before, step), bytes(sum), "{before} + {step}");
        }
        for step in ["", ".", "nan", "1_000", "1,5", "1e", "--1", &too_long] {
            assert_error(&add_float(version, "1", step), "ERR value is not a valid float");
        }
        for (before, step) in [("1e308", "1e308"), ("1", "1e999999999"), ("inf", "-inf")] {
            assert_error(&add_float(version, before, step), "ERR increment would produce");
        }
    }
}

#[test]
fn flush_aborts_transactions_and_notifies_listeners() {
    let (mut log, (sender, received_changes)) = (Log::default(), std::sync::mpsc::channel());
    log.run("SET other 1");
    let missing = log.store.version(b"x");
    log.run("SET x 1");
    let existing = log.store.version(b"x");
    log.store
        .listen(Box::new(move |event| sender.send(format!("{event:?}")).is_ok()));
    log.run("FLUSHDB");
    assert_eq!(
        received_changes.try_iter().collect::<Vec<_>>(),
        [format!("Replaced({})", log.index)]
    );
    log.restart();
    assert_eq!(log.store.bytes(), 0);
    assert!(!log.is_unchanged("x", missing) && !log.is_unchanged("x", existing));
}

#[test]
fn short_commands_that_make_large_values_count_towards_the_limits() {
    let mut log = Log::default();
    log.run("SET-QUOTA 20000000");
    assert_eq!(log.run("SETRANGE a 15999999 x"), Reply::Number(16_000_000));
    assert!(matches!(log.run("SETRANGE b 15999999 x"), Reply::Error(text) if text.starts_with("OOM")));
    let renames = ["RENAME a b", "RENAME b a"].repeat(40);
    assert!(matches!(log.exec(&[], &renames), Reply::Error(text) if text.starts_with("EXECABORT")));
}

#[test]
fn keys_expire_according_to_timestamps_in_the_log() {
    let mut log = Log {
        time_ms: 1_000_000,
        ..Log::default()
    };
    log.run("SET x 5 EX 10");
    log.run("SET y 5 PXAT 1005000");
    log.run("SET z 5 PX 100");
    assert_eq!(log.run("PTTL x"), Reply::Number(10_000));
    assert_eq!(log.run("EXPIRE x 5 GT"), Reply::Number(0));
    assert_eq!(log.run("EXPIRE x 20 GT"), Reply::Number(1));
    assert_eq!(log.run("SET z 6 KEEPTTL"), Reply::OK);
    log.time_ms += 100;
    assert_eq!(log.run("GET z"), Reply::Nothing);
    log.time_ms += 4_900;
    assert_eq!(log.submit(&Request::Tick), Reply::OK);
    assert_eq!(log.store.next_expiry(), Some(1_020_000));
    assert_eq!(log.run("KEYS *"), list(&["x"]));
    assert_eq!(log.run("PERSIST x"), Reply::Number(1));
    assert_eq!(
        (log.run("TTL x"), log.run("TTL y")),
        (Reply::Number(-1), Reply::Number(-2))
    );
    assert_eq!(log.run("EXPIRE x -1"), Reply::Number(1));
    assert_eq!(log.run("DBSIZE"), Reply::Number(0));
}

#[test]
fn transaction_runs_only_if_no_watched_key_has_changed() {
    let mut log = Log::default();
    log.run("SET x 5");
    let (_, version) = log.store.value_and_version(b"x").unwrap();
    let request = Request::Transaction {
        watched: vec![
            Watched { key: b"x", version },
            Watched {
                key: b"new",
                version: 0,
            },
        ],
        commands: vec![vec![b"INCR", b"x"], vec![b"GET", b"x"]],
    };
    assert_eq!(
        log.submit(&request),
        Reply::List(vec![Reply::Number(6), bytes("6")])
    );
    assert_eq!(log.submit(&request), Reply::Nothing, "x has changed");
}

#[test]
fn transaction_fails_if_a_watched_key_was_created_and_deleted() {
    let mut log = Log::default();
    log.run("SET other 1");
    let version = log.store.version(b"x");
    let request = Request::Transaction {
        watched: vec![Watched { key: b"x", version }],
        commands: vec![vec![b"SET", b"y", b"1"]],
    };
    assert_eq!(log.submit(&request), Reply::List(vec![Reply::OK]));
    log.run("SET x 5");
    log.run("DEL x");
    let mut snapshot = Vec::new();
    log.store.freeze()(&mut snapshot).unwrap();
    assert_eq!(log.submit(&request), Reply::Nothing);
    log.store = KeyValue::default();
    log.store.restore(&mut &snapshot[..]).unwrap();
    assert_eq!(log.submit(&request), Reply::Nothing, "after a snapshot");
}

#[test]
fn repeated_request_with_the_same_id_runs_once() {
    let mut log = Log::default();
    let once = Request::Once {
        id: b"order 42",
        request: Box::new(Request::Run(vec![b"INCR", b"x"])),
    };
    assert_eq!(
        (log.submit(&once), log.submit(&once)),
        (Reply::Number(1), Reply::Number(1))
    );
    log.time_ms += 24 * 3_600 * 1_000;
    assert_eq!(
        log.submit(&once),
        Reply::Number(2),
        "the first answer is forgotten after a day"
    );
}

#[test]
fn scan_finds_every_key_that_exists_during_the_whole_scan() {
    let mut log = Log::default();
    for number in 0..1_000 {
        log.run(&format!("SET key:{number} 1"));
    }
    let (mut cursor, mut found, mut turn) = ("0".to_owned(), std::collections::BTreeSet::new(), 0);
    loop {
        turn += 1;
        log.run(&format!("DEL other:{turn} key:{}", 500 + turn));
        log.run(&format!("SET other:{} 1", turn + 1));
        let Reply::List(parts) = log.run(&format!("SCAN {cursor} MATCH key:* COUNT 7")) else {
            panic!()
        };
        let [Reply::Bytes(next), Reply::List(keys)] = &parts[..] else {
            panic!("{parts:?}")
        };
        found.extend(keys.iter().map(|key| format!("{key:?}")));
        // JavaScript clients read the cursor as a floating-point number.
        let number: f64 = str::from_utf8(next).unwrap().parse().unwrap();
        cursor = number.to_string();
        if cursor == "0" {
            break;
        }
    }
    for number in 0..500 {
        let key = format!("key:{number}");
        assert!(found.contains(&format!("{:?}", bytes(&key))), "{key}");
    }
}

#[test]
fn snapshot_restores_the_complete_key_value_store() {
    let mut log = Log {
        time_ms: 1_000,
        ..Log::default()
    };
    log.run("SET x 5 EX 10");
    log.run("SET y 6");
    let once = Request::Once {
        id: b"a",
        request: Box::new(Request::Run(vec![b"INCR", b"y"])),
    };
    log.submit(&once);
    let frozen = log.store.freeze();
    log.run("SET y later");
    let mut data = Vec::new();
    frozen(&mut data).unwrap();
    let mut restored = Log {
        time_ms: 2_000,
        index: 9,
        ..Log::default()
    };
    restored.run("SET old 1");
    restored.store.restore(&mut &data[..]).unwrap();
    assert_eq!(restored.run("KEYS *"), list(&["x", "y"]));
    assert_eq!(restored.run("GET y"), bytes("7"));
    assert_eq!(restored.run("PTTL x"), Reply::Number(9_000));
    assert_eq!(restored.submit(&once), Reply::Number(7));
    for end in 0..data.len() {
        let cut = KeyValue::default().restore(&mut &data[..end]);
        // A snapshot ends with the answers to `Once` requests. If only complete answers are missing at the
        // end, the snapshot is still valid.
        assert!(cut.is_err() || end > data.len() / 2, "{end} bytes");
    }
}

#[test]
fn listener_receives_each_change_until_it_unsubscribes() {
    let mut log = Log::default();
    let (sender, receiver) = std::sync::mpsc::channel();
    log.store.listen(Box::new(move |received_changes| {
        let Heard::Changes([change]) = received_changes else {
            panic!("{received_changes:?}")
        };
        sender.send((change.index, change.value.clone())).is_ok() && change.index < 3
    }));
    for line in ["SET x 5", "GET x", "DEL x", "SET x 6"] {
        log.run(line);
    }
    assert_eq!(
        receiver.iter().collect::<Vec<_>>(),
        [(1, Some(b"5"[..].into())), (3, None)]
    );
}

#[test]
fn id_that_is_empty_or_was_used_for_another_request_is_rejected() {
    let mut log = Log::default();
    assert_eq!(log.once("a", "SET x 1"), Reply::OK);
    log.restart();
    for other in ["SET y 1", "SET x 2", "DEL x"] {
        assert_error(&log.once("a", other), "ERR the id was used");
    }
    assert_eq!(log.once("a", "set x 1"), Reply::OK);
    assert_error(&log.once("", "SET y 1"), "ERR the id is empty");
    assert_eq!(log.run("MGET x y"), Reply::List(vec![bytes("1"), Reply::Nothing]));
}

#[test]
fn entries_of_version_1_keep_their_effects_and_their_snapshot_format() {
    let mut log = Log {
        version: 1,
        ..Log::default()
    };
    assert_eq!(log.once("", "SET x 1"), Reply::OK);
    assert_eq!(log.once("", "SET y 1"), Reply::OK);
    assert_error(&log.run("SET-QUOTA 1"), "ERR unknown command");
    log.run("SET other 1");
    log.run("DEL other");
    assert!(!log.is_unchanged("missing", 4));
    let expected = b"\x02\x00\x06\x05\x01\x01\x00\x01\x01x1\x00\x00\x00\x04+\x02OK";
    assert_eq!(log.restart(), expected);
    assert_eq!(log.once("old", "INCR x"), Reply::Number(2));
    log.version = 2;
    assert_eq!(log.once("old", "INCR x"), Reply::Number(2));
    assert!(!log.is_unchanged("other", 4));
    assert_eq!(log.restart()[0], 3);
}

#[test]
fn watch_of_a_missing_key_ignores_other_keys() {
    let mut log = Log::default();
    log.run("SET deleted 1");
    log.run("SET expires 1 PX 5");
    let version = log.store.version(b"x");
    log.run("DEL deleted");
    log.time_ms += 5;
    assert!(log.is_unchanged("x", version));
    log.restart();
    assert!(log.is_unchanged("x", version));
    assert!(!log.is_unchanged("expires", version));
}

#[test]
fn watch_notices_a_removal_that_the_store_has_forgotten() {
    let mut log = Log::default();
    log.run("SET x 1");
    log.run("DEL x");
    let keys: Vec<_> = (0..65_536).map(|key| key.to_string()).collect();
    log.run(&format!("MSET {} 1", keys.join(" 1 ")));
    log.run(&format!("DEL {}", keys.join(" ")));
    assert!(!log.is_unchanged("x", 1));
    assert!(log.is_unchanged("x", 2));
}

#[test]
fn keys_that_expire_together_vanish_at_once_and_are_deleted_in_steps() {
    let mut log = Log::default();
    for key in 0..20_000 {
        log.run(&format!("SET {key} 7 PX 5"));
    }
    log.run("SET z1 7 PX 6");
    log.run("SET z2 7 PX 6");
    let (watched, full) = (log.store.version(b"z2"), log.store.bytes());
    log.time_ms = 6;
    assert_eq!(log.run("DBSIZE"), Reply::Number(0));
    let deleted = |log: &Log| (full - log.store.bytes()) / 512;
    assert_eq!(deleted(&log), 10);
    log.submit(&Request::Tick);
    assert!((1_010..1_030).contains(&deleted(&log)));
    let missing = log.store.version(b"z2");
    log.restart();
    assert!(log.store.keys(b"", b"", 10).is_empty());
    for (line, reply) in [
        ("GET z1", Reply::Nothing),
        ("KEYS *", list(&[])),
        ("SCAN 0 COUNT 99999", Reply::List(vec![bytes("0"), list(&[])])),
        ("PERSIST z1", Reply::Number(0)),
        ("DEL 9999", Reply::Number(0)),
        ("INCR z1", Reply::Number(1)),
        ("TTL z1", Reply::Number(-1)),
    ] {
        assert_eq!(log.run(line), reply, "{line}");
    }
    assert!(!log.is_unchanged("z2", watched) && log.is_unchanged("z2", missing));
    assert!(log.store.next_expiry().is_some());
    log.time_ms = 0;
    assert_eq!(log.run("KEYS *"), list(&["z1"]), "after the time has gone back");
    assert!(!log.is_unchanged("z2", watched) && log.is_unchanged("z2", missing));
}

#[test]
fn replies_of_one_entry_are_limited_in_every_version_and_its_writes_are_made() {
    for version in [1, 2] {
        let mut log = Log {
            version,
            ..Log::default()
        };
        log.run(&format!("SET v {}", "x".repeat(1 << 20)));
        let mget = format!("MGET{}", " v".repeat(33));
        assert_error(&log.store.query(&words(&mget), 0).unwrap(), "ERR the command ran");
        let mut lines = vec!["GET v"; 200];
        lines.extend(["GETDEL v", "SET done 1"]);
        let Reply::List(replies) = log.exec(&[], &lines) else {
            panic!()
        };
        assert!(replies[..32].iter().all(|reply| matches!(reply, Reply::Bytes(_))));
        replies[32..201]
            .iter()
            .for_each(|reply| assert_error(reply, "ERR the command ran"));
        assert_eq!(log.run("KEYS *"), list(&["done"]));
    }
}

#[test]
fn append_stops_at_16_mib_and_listeners_do_not_get_every_copy() {
    let mut log = Log::default();
    log.run(&format!("SET v {}", "x".repeat((16 << 20) - 7)));
    let (sender, receiver) = std::sync::mpsc::channel();
    log.store.listen(Box::new(move |received_changes| {
        let Heard::Changes(changes) = received_changes else {
            panic!()
        };
        let lengths = changes.iter().map(|change| change.value.as_ref().unwrap().len());
        sender.send(lengths.collect::<Vec<_>>()).is_ok()
    }));
    let Reply::List(replies) = log.exec(&[], &["APPEND v x"; 8]) else {
        panic!()
    };
    assert_eq!(replies[6], Reply::Number(16 << 20));
    assert_error(&replies[7], "ERR string exceeds maximum allowed size");
    assert_eq!(receiver.recv().unwrap(), [(16 << 20) - 1, 16 << 20]);
}

#[test]
fn transaction_that_could_do_too_much_work_is_rejected_whole() {
    let mut log = Log::default();
    let set = format!("SET v {}", "x".repeat(8 << 20));
    let rewrites = |first, count| [vec![first], vec!["PERSIST v"; count]].concat();
    assert_error(&log.exec(&[], &rewrites(&set[..], 129)), "EXECABORT");
    assert_eq!(log.run("DBSIZE"), Reply::Number(0));
    log.run(&set);
    assert_error(&log.exec(&[], &rewrites("INCR n", 129)), "EXECABORT");
    assert!(matches!(log.exec(&[], &rewrites("INCR n", 128)), Reply::List(_)));
    assert_eq!(log.run("GET n"), bytes("1"));

    let pairs: Vec<_> = (0..5_000).map(|key| format!("{key} x")).collect();
    log.run(&format!("MSET {}", pairs.join(" ")));
    assert_error(&log.exec(&[], &vec!["KEYS a"; 4_000]), "EXECABORT");
    assert_error(&log.exec(&[], &vec!["SCAN 0 count 9999"; 4_000]), "EXECABORT");
    assert!(matches!(log.exec(&[], &vec!["SCAN 0"; 4_000]), Reply::List(_)));
}

#[test]
fn transaction_of_version_1_has_no_limit_on_its_work() {
    let mut log = Log {
        version: 1,
        ..Log::default()
    };
    log.run(&format!("SET v {}", "x".repeat(8 << 20)));
    log.exec(&[], &[vec!["PERSIST v"; 129], vec!["DEL v"]].concat());
    assert_eq!(log.run("DBSIZE"), Reply::Number(0));
}

#[test]
fn store_at_its_quota_rejects_writes_and_accepts_deletes() {
    let mut log = Log {
        time_ms: 1_000,
        ..Log::default()
    };
    log.run("SET-QUOTA 2100");
    assert_eq!(log.once("first", "MSET a 1 b 2 c 3"), Reply::OK);
    log.restart();
    assert_eq!(log.store.bytes(), 3 * (512 + 2) + 512 + 5 + 4);
    for line in [
        "SET d 1",
        "INCR d",
        "APPEND a 1",
        "MSET d 1",
        "GETSET d 1",
        "SETNX d 1",
    ] {
        assert_error(&log.run(line), "OOM");
    }
    assert_error(&log.exec(&[], &["DEL a", "SET d 1"]), "OOM");
    assert_error(&log.once("second", "SET d 1"), "OOM");
    assert_eq!(log.once("first", "MSET a 1 b 2 c 3"), Reply::OK);
    assert_eq!(log.once("third", "DEL a"), Reply::Number(1));
    assert_eq!(log.run("EXPIRE b 0"), Reply::Number(1));
    assert_eq!(log.run("GETDEL c"), bytes("3"));
    assert_eq!(
        log.once("second", "SET d 1"),
        Reply::OK,
        "a rejection does not use up the id"
    );
    log.time_ms += 24 * 3_600 * 1_000;
    log.run("DEL d");
    assert_eq!(log.store.bytes(), 0);
}
