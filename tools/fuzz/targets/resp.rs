//! Runs `fuzz::resp` with libFuzzer.
#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| fuzz::resp(bytes));
