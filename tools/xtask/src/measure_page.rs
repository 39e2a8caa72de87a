//! `cargo xtask measure-page`: measures the speed of the page in `dist/` with Chromium and Lighthouse.

use crate::args::Args;
use crate::failure::Failure;
use crate::shell;
use crate::tools;
use crate::visit::Visit;

pub(crate) fn run(args: Args) -> Result<(), Failure> {
    args.finish()?;
    let visit = Visit::of_published()?;
    shell::run(visit.script(&[
        "node_modules/@playwright/test/cli.js",
        "test",
        "--grep",
        "@measure",
    ]))?;
    let lighthouse = tools::lighthouse()?;
    let mut load = visit.script(&["page-load.mjs"]);
    load.env("RAFTARIUM_LIGHTHOUSE", lighthouse);
    shell::run(load)
}
