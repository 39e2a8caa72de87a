//! The stage `released`: what the user docs of the last release show must keep working.
//!
//! Today's docs are tested too, but a change that breaks them can edit them as well.

use std::collections::BTreeSet;

use anyhow::{Result, ensure};

use super::output::run_checked;
use super::stages::LAST_RELEASE;
use crate::shell::{cmd, root, sh, target};

/// A test keeps it equal to the program's help.
const COMMANDS: &str = "docs/commands.md";
const PROGRAMS: [&str; 2] = [":(glob)crates/*/README.md", ":(glob)crates/*/examples/**"];

pub(super) fn check() -> Result<()> {
    let released = cmd!("git show {LAST_RELEASE}:{COMMANDS}").read()?;
    let today = options(&sh().read_file(root().join(COMMANDS))?);
    let gone = Vec::from_iter(options(&released).difference(&today).cloned());
    ensure!(gone.is_empty(), "the last release has these: {}", gone.join(", "));
    run_programs()
}

/// Puts the released READMEs and examples into a copy of the staged sources.
fn run_programs() -> Result<()> {
    let copy = target().join("released/sources");
    sh().remove_path(&copy)?;
    cmd!("git checkout-index --all --prefix={copy}/").run()?;
    cmd!("git --work-tree={copy} restore --source={LAST_RELEASE} -- {PROGRAMS...}").run()?;
    for kind in [["check", "--examples"], ["test", "--doc"]] {
        let cargo = cmd!("cargo {kind...} --manifest-path {copy}/Cargo.toml --all-features");
        let cargo = cargo.args(
            [
                "raftarium-core",
                "raft-sim",
                "raft-node",
                "raft-lessons",
                "raft-check",
            ]
            .map(|name| format!("--package={name}")),
        );
        run_checked(cargo.env("CARGO_TARGET_DIR", target().join("released")))?;
    }
    Ok(())
}

/// Returns each command of the reference, alone and with each of its options.
fn options(reference: &str) -> BTreeSet<String> {
    let mut found = BTreeSet::new();
    let mut command = "raftarium";
    for line in reference.lines() {
        if let Some(heading) = line.trim_start_matches('#').strip_prefix(" raftarium ") {
            command = heading;
            found.insert(command.to_owned());
        } else if let Some((names, _)) = line.strip_prefix("- ").and_then(|item| item.split_once("`:")) {
            let names = names.split(['`', ' ']).filter(|word| word.starts_with('-'));
            found.extend(names.map(|name| format!("{command} {name}")));
        }
    }
    found
}

#[cfg(test)]
mod tests {
    #[test]
    fn options_belong_to_the_command_above_them() {
        let reference = "## raftarium node\n\n- `-c`, `--cluster <FILE>`: Not `--this`: a file.\n### raftarium cluster up\n- `<N>`: A number.";
        let found = Vec::from_iter(super::options(reference));
        assert_eq!(found, ["cluster up", "node", "node --cluster", "node -c"]);
    }
}
