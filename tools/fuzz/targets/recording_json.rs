//! Runs `fuzz::recording_json` with libFuzzer.
#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| fuzz::recording_json(bytes));
