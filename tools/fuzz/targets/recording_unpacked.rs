//! Runs `fuzz::recording_unpacked` with libFuzzer.
#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| fuzz::recording_unpacked(bytes));
