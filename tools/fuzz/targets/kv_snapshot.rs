//! Runs `fuzz::kv_snapshot` with libFuzzer.
#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| fuzz::kv_snapshot(bytes));
