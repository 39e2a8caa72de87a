//! Runs `fuzz::kv_command` with libFuzzer.
#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| fuzz::kv_command(bytes));
