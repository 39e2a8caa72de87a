//! Makes the linker write a map file, which contains the address and size of each constant in the program.
//! `tools/splitter` needs this file to split the program into parts.

use std::path::Path;

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    let is_wasm = std::env::var("CARGO_CFG_TARGET_ARCH").is_ok_and(|arch| arch == "wasm32");
    // OUT_DIR is PROFILE/build/raftarium-web-DIGEST/out, and the built program is in PROFILE.
    let out = std::env::var("OUT_DIR").unwrap_or_default();
    if let Some(directory) = Path::new(&out).ancestors().nth(3)
        && is_wasm
    {
        let map = directory.join("raftarium-web.map");
        println!("cargo::rustc-link-arg-bin=raftarium-web=--Map={}", map.display());
    }
}
