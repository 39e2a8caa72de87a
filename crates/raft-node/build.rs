//! Builds Luau for the feature `scripts`.
//!
//! `mlua` would build it with C++ exceptions. With `panic = "abort"`, the first script that exceeds a limit would then
//! abort the process, and no test would notice, because tests always unwind. `longjmp` works in both.

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    // Clippy links nothing, and compiling Luau takes over a minute.
    #[cfg(feature = "scripts")]
    if !cfg!(clippy) {
        let mut build = luau0_src::Build::new();
        // The other two settings are those that `mlua-sys` expects.
        let built = build
            .use_longjmp(true)
            .set_max_cstack_size(1_000_000)
            .set_vector_size(3)
            .build();
        println!("cargo::rustc-link-search=native={}", built.lib_dir().display());
        // Not bundled, so that the linker sees them after `mlua`, which needs them.
        for library in built.libs() {
            println!("cargo::rustc-link-lib=static:-bundle={library}");
        }
        let target = std::env::var("TARGET").unwrap_or_default();
        if target.contains("apple") || target.contains("bsd") {
            println!("cargo::rustc-link-lib=c++");
        } else if !target.contains("msvc") {
            println!("cargo::rustc-link-lib=stdc++");
        }
    }
}
