//! `cargo xtask conformance DIR`: replays etcd's published raft tests with `tools/etcd-conformance`.

use crate::args::Args;
use crate::failure::Failure;
use crate::shell;

pub(crate) fn run(mut args: Args) -> Result<(), Failure> {
    let path = args.only_word("a folder with test data")?;
    args.finish()?;
    // The user's path is relative to the current directory, but cargo runs in the top directory of the checkout.
    let path = std::path::absolute(&path).map_err(Failure::file("finding", path.as_ref()))?;
    let mut cargo = shell::command("cargo");
    cargo
        .args(["run", "--quiet", "--package", "etcd-conformance", "--"])
        .arg(path);
    shell::run(cargo).map_err(|_| Failure::Checks {
        summary: String::from(
            "the core does not behave as these tests expect, or they could not be read: see above",
        ),
    })
}
