//! Property tests for recordings in all their formats, and for invalid input.

use proptest::prelude::*;
use raft_sim::link::Link;
use raft_sim::{EventId, Recording, Saved};

fn cases(cases: u32) -> ProptestConfig {
    ProptestConfig {
        cases: sweep::cases(cases),
        failure_persistence: None,
        ..ProptestConfig::default()
    }
}

proptest! {
    #![proptest_config(cases(64))]

    #[test]
    fn recording_is_the_same_after_encoding_as_text_bytes_or_link(number in 1_000..u64::MAX, event in proptest::option::of(any::<u64>())) {
        let recording = raft_sim::generate::recording(number);
        let bytes = recording.to_bytes();
        let text = recording.to_json();
        let link = Link { recording: recording.clone(), event: event.map(EventId) };
        prop_assert_eq!(Recording::from_bytes(&bytes).unwrap(), recording.clone());
        prop_assert_eq!(Saved::read(&bytes).unwrap().recording, recording.clone());
        prop_assert_eq!(Saved::read(text.as_bytes()).unwrap().recording, recording);
        prop_assert_eq!(Recording::from_bytes(&bytes).unwrap().to_json(), text);
        prop_assert_eq!(Link::from_fragment(&link.to_fragment().unwrap()).unwrap(), link);
    }

    /// The checksum detects any change, so damaged data never yields another run.
    #[test]
    fn damaged_recording_is_rejected(number in 1_000..u64::MAX, position in any::<prop::sample::Index>(), to in any::<u8>(), cut in any::<bool>()) {
        let mut bytes = raft_sim::generate::recording(number).to_bytes();
        let position = position.index(bytes.len());
        if cut {
            bytes.truncate(position);
        } else {
            prop_assume!(bytes[position] != to);
            bytes[position] = to;
        }
        prop_assert!(Recording::from_bytes(&bytes).is_err());
    }

    /// A link also fails to load if it contains an invalid character.
    #[test]
    fn damaged_link_to_a_run_is_rejected(number in 1_000..u64::MAX, position in any::<prop::sample::Index>(), to in any::<char>()) {
        let link = Link { recording: raft_sim::generate::recording(number), event: None };
        let mut chars: Vec<char> = link.to_fragment().unwrap().chars().collect();
        let position = position.index(chars.len());
        prop_assume!(chars[position] != to);
        chars[position] = to;
        let read = Link::from_fragment(&chars.into_iter().collect::<String>());
        prop_assert!(read.is_err());
    }
}

proptest! {
    #![proptest_config(cases(2_000))]

    #[test]
    fn reading_a_recording_from_arbitrary_bytes_does_not_panic(bytes in prop::collection::vec(any::<u8>(), 0..400)) {
        let _ = Recording::from_bytes(&bytes);
        let _ = Saved::read(&bytes);
        let _ = Link::from_fragment(&String::from_utf8_lossy(&bytes));
    }

    #[test]
    fn reading_a_recording_from_arbitrary_text_does_not_panic(text in "(#|run=|&|event=|[A-Za-z0-9_=-]|\\PC){0,80}") {
        let _ = Link::from_fragment(&text);
        let _ = Link::from_address(&text);
        let _ = Recording::from_json(&text);
    }
}
