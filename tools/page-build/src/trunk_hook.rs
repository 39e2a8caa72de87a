//! Trunk's `post_build` hook, which turns the staging directory into a working page.

use std::env;
use std::path::PathBuf;

use anyhow::{Context, Result, ensure};

use crate::assemble::{self, Options};
use crate::files::{read_text, write};
use crate::wasm_opt;

/// The address at which the page will be published. `cargo xtask dist --address` sets it.
const ADDRESS_VARIABLE: &str = "RAFTARIUM_PAGE_ADDRESS";
/// A placeholder in the reload script, which only `trunk serve` adds to index.html.
const RELOAD_SCRIPT_MARKER: &str = "__TRUNK_ADDRESS__";

pub(crate) fn run() -> Result<()> {
    let staging = env::var_os("TRUNK_STAGING_DIR").context("only Trunk runs `trunk-hook`: see Trunk.toml")?;
    let staging = PathBuf::from(staging);
    let is_release = env::var("TRUNK_PROFILE").is_ok_and(|profile| profile == "release");
    if is_release && let Err(error) = wasm_opt::optimise(&staging) {
        eprintln!(
            "warning: {error:#}. The page works, but is a third larger. `npm install -g binaryen` installs a \
             current wasm-opt."
        );
    }
    let index = staging.join("index.html");
    let html = read_text(&index)?;
    let is_served = html.contains(RELOAD_SCRIPT_MARKER);
    if is_served {
        write(&index, allow_reload_script(&html)?)?;
    }
    let address = env::var(ADDRESS_VARIABLE).ok();
    let is_for_publishing = is_release && !is_served;
    let options = Options {
        // A service worker would keep showing the page as it was before an edit.
        offline: is_for_publishing,
        licences: is_for_publishing,
        address: address.as_deref(),
    };
    assemble::assemble(&staging, &options)
}

/// Relaxes the content security policy for Trunk's reload script. It is inline, the server changes its text
/// with each request, and it shows build errors with `innerHTML`.
fn allow_reload_script(html: &str) -> Result<String> {
    let changes = [
        ("script-src 'self'", "script-src 'self' 'unsafe-inline'"),
        ("require-trusted-types-for 'script';", ""),
    ];
    changes
        .iter()
        .try_fold(html.to_owned(), |html, (strict, relaxed)| {
            ensure!(
                html.contains(strict),
                "the policy in index.html has no `{strict}`"
            );
            Ok(html.replacen(strict, relaxed, 1))
        })
}
