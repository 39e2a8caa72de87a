//! Runs `fuzz::lesson` with libFuzzer.
#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| fuzz::lesson(bytes));
