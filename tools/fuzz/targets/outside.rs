//! Fuzzes the reading of files that contain a recording or a link somewhere in their text.
#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| fuzz::outside(bytes));
