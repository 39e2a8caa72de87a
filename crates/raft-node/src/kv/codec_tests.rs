//! Property tests of the store's requests, snapshots and backups.

use super::backup::{Backup, Stamp, Writer};
use super::{Checkpoint, KeyValue, Request, Watched};
use crate::StateMachine;
use std::io::{self, Read};
use sweep::Rng;

/// Returns its bytes in pieces of random sizes, as a pipe can.
struct Pieces<'a>(&'a [u8], Rng);

impl Read for Pieces<'_> {
    fn read(&mut self, bytes: &mut [u8]) -> io::Result<usize> {
        let length = bytes.len().min(self.1.usize(1..40));
        self.0.read(&mut bytes[..length])
    }
}

fn any_number(rng: &mut Rng) -> u64 {
    rng.u64(..) >> rng.u8(..64)
}

fn any_request<'a>(rng: &mut Rng, pool: &'a [Vec<u8>]) -> Request<'a> {
    let words = |rng: &mut Rng| Vec::from_iter(pool[rng.usize(..=pool.len())..].iter().map(Vec::as_slice));
    let request = match rng.u8(..4) {
        0 => Request::Run(words(rng)),
        1 => Request::Tick,
        2 => Request::Compare(Checkpoint {
            node: rng.u32(..),
            index: any_number(rng),
            hash: any_number(rng),
        }),
        _ => Request::Transaction {
            watched: Vec::from_iter(words(rng).into_iter().map(|key| Watched {
                key,
                version: any_number(rng),
            })),
            commands: Vec::from_iter((0..rng.u8(..4)).map(|_| words(rng))),
        },
    };
    match rng.bool() {
        true => Request::Once {
            id: &pool[0],
            request: Box::new(request),
        },
        false => request,
    }
}

#[test]
fn any_request_is_read_back_and_so_is_one_that_damage_has_made() {
    sweep::for_seeds(50_000, |rng| {
        let pool = [(); 4].map(|()| sweep::bytes(rng, 140));
        let request = any_request(rng, &pool);
        let bytes = request.encode();
        assert_eq!(Request::decode(&bytes), Some(request));
        let damaged = sweep::damaged(rng, &bytes);
        if let Some(request) = Request::decode(&damaged) {
            assert_eq!(Request::decode(&request.encode()).as_ref(), Some(&request));
        }
    });
}

fn any_store(rng: &mut Rng) -> KeyValue {
    let mut store = KeyValue::default();
    for index in 1..rng.u64(1..40) {
        let key = vec![rng.u8(..4); rng.usize(..20)];
        let value = sweep::bytes(rng, 150);
        let lifetime = rng.u32(1..100).to_string();
        let words: &[&[u8]] = match rng.u8(..4) {
            0 => &[b"DEL", &key],
            1 => &[b"SET", &key, &value, b"PX", lifetime.as_bytes()],
            _ => &[b"SET", &key, &value],
        };
        store.run(words, index, 1_000 + index);
    }
    store
}

fn snapshot(store: &KeyValue) -> Vec<u8> {
    let mut bytes = Vec::new();
    store.freeze()(&mut bytes).unwrap();
    bytes
}

#[test]
fn any_snapshot_and_backup_is_read_back_in_pieces_of_any_size() {
    sweep::for_seeds(4_000, |rng| {
        let store = any_store(rng);
        let mut restored = KeyValue::default();
        let bytes = snapshot(&store);
        restored.restore(&mut Pieces(&bytes, rng.fork())).unwrap();
        assert_eq!(
            (snapshot(&restored), restored.bytes()),
            (bytes.clone(), store.bytes())
        );

        let stamp = Stamp {
            term: any_number(rng),
            cluster: any_number(rng),
        };
        let mut file = Vec::new();
        let mut writer = Writer::new(&mut file, stamp).unwrap();
        store.freeze()(&mut writer).unwrap();
        writer.finish().unwrap();
        let backup = Backup::read(Pieces(&file, rng.fork())).unwrap();
        assert_eq!((backup.stamp, snapshot(&backup.store)), (stamp, bytes));
        let damaged = sweep::damaged(rng, &file);
        assert_eq!(Backup::read(&damaged[..]).is_ok(), damaged == file);
    });
}

/// A snapshot has no checksum of its own. A damaged length is far beyond any memory.
#[test]
fn damaged_snapshot_is_refused_or_gives_a_store_that_works() {
    sweep::for_seeds(20_000, |rng| {
        let valid = snapshot(&any_store(rng));
        let mut store = KeyValue::default();
        if store.restore(&mut &sweep::damaged(rng, &valid)[..]).is_ok() {
            let bytes = snapshot(&store);
            let mut again = KeyValue::default();
            again.restore(&mut &bytes[..]).unwrap();
            assert_eq!(snapshot(&again), bytes);
            store.run(&[b"FLUSHALL"], store.index().saturating_add(1), 2_000);
            assert_eq!((store.len(), store.keys(b"", b"", 9).len()), (0, 0));
        }
    });
}

#[test]
fn inputs_of_the_fuzzer_cause_no_panic() {
    let files = std::fs::read_dir(concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../tools/fuzz/regressions/store"
    ))
    .unwrap();
    let opened = files
        .map(|file| std::fs::read(file.unwrap().path()).unwrap())
        .filter(|bytes| {
            KeyValue::default().restore(&mut &bytes[..]).is_ok() || Backup::read(&bytes[..]).is_ok()
        });
    assert!(opened.count() >= 2);
}
