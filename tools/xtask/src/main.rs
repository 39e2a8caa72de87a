//! The commands of `cargo xtask`.

mod bench;
mod bench_nodes;
#[cfg(all(test, unix))]
mod cluster_scripts;
mod dist;
mod flags;
mod fuzz;
#[cfg(test)]
mod house;
mod mistakes;
mod package;
mod page;
mod page_archive;
mod page_sources;
mod prebuild;
mod preview;
mod run;
mod serve;
mod shell;
mod simulate_nodes;
mod test;
mod tools;
mod torture;
mod visit;

use std::process::ExitCode;

use anyhow::Result;

use flags::XtaskCmd;
use shell::cmd;

fn main() -> ExitCode {
    match flags::parse(std::env::args().skip(1)).and_then(|command| command.map_or(Ok(()), dispatch)) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("\nerror: {error:#}");
            ExitCode::FAILURE
        }
    }
}

fn dispatch(command: XtaskCmd) -> Result<()> {
    match command {
        XtaskCmd::Run(flags) => run::run(&flags),
        XtaskCmd::Check(_) => test::check(),
        XtaskCmd::Test(flags) => test::run(&flags),
        XtaskCmd::TestPage(flags) => visit::test_page(&flags),
        XtaskCmd::Prebuild(_) => prebuild::run(),
        XtaskCmd::Dist(flags) => dist::run(flags.address.as_deref()),
        XtaskCmd::Package(_) => package::build(),
        XtaskCmd::PageArchive(flags) => page_archive::run(flags.check),
        XtaskCmd::Serve(flags) => serve::run(flags),
        XtaskCmd::Preview(_) => preview::run(),
        XtaskCmd::MeasurePage(_) => visit::measure(),
        XtaskCmd::Bench(flags) => bench::run(&flags),
        XtaskCmd::Sheets(_) => visit::sheets(),
        XtaskCmd::BenchNodes(flags) => bench_nodes::run(&flags),
        XtaskCmd::Conformance(flags) => {
            // The user's path is relative to the current directory, but cargo runs in the root of the checkout.
            let directory = std::path::absolute(flags.dir)?;
            Ok(cmd!("cargo run --quiet --package etcd-conformance -- {directory}").run()?)
        }
        XtaskCmd::Mistakes(flags) => mistakes::check(&flags.only),
        XtaskCmd::SimulateNodes(flags) => simulate_nodes::run(flags.seeds.as_deref()),
        XtaskCmd::Torture(flags) => torture::run(flags),
        XtaskCmd::Fuzz(flags) => fuzz::run(flags),
    }
}
