//! The commands of `cargo xtask`. This crate has no dependencies, so that it compiles in seconds.

mod args;
mod bench;
mod bench_nodes;
#[cfg(all(test, unix))]
mod cluster_scripts;
mod conformance;
mod coverage;
mod dist;
mod doctor;
mod failure;
mod fuzz;
mod house;
mod measure_page;
mod mistakes;
mod package;
mod page;
mod page_archive;
mod preview;
mod root;
mod run;
mod serve;
mod shell;
mod simulate_nodes;
mod soak;
mod test;
mod tools;
mod torture;
mod visit;

use std::process::ExitCode;

use args::Args;
use failure::Failure;

struct Command {
    name: &'static str,
    takes: &'static str,
    help: &'static str,
    call: fn(Args) -> Result<(), Failure>,
}

const COMMANDS: &[Command] = &[
    Command {
        name: "run",
        takes: "[--release] [--port N]",
        help: "install what `trunk serve` needs, and run it",
        call: run::run,
    },
    Command {
        name: "check",
        takes: "",
        help: "run the checks that are quick enough for every edit",
        call: test::check,
    },
    Command {
        name: "test",
        takes: "[--all] [--only STAGE]... [--from STAGE] [--list]",
        help: "run the checks and tests, fast ones first; --all adds the long ones",
        call: test::run,
    },
    Command {
        name: "dist",
        takes: "[--address URL]",
        help: "build the page as static files in dist/, for any path of any web server",
        call: dist::run,
    },
    Command {
        name: "package",
        takes: "",
        help: "build the npm package with the element <raft-cluster> in package/",
        call: package::run,
    },
    Command {
        name: "page-archive",
        takes: "[--check]",
        help: "refresh the page inside `raftarium` (page.bin) if it is stale; --check fails instead",
        call: page_archive::run,
    },
    Command {
        name: "doctor",
        takes: "",
        help: "list the tools that the commands need, and how to install missing ones",
        call: doctor::run,
    },
    Command {
        name: "bench",
        takes: "[--rounds N] [--only WORKLOAD]... [--instructions] [--update]",
        help: "compare the core's speed with other Raft libraries, and its instruction count with the saved one",
        call: bench::run,
    },
    Command {
        name: "bench-nodes",
        takes: "[--rounds N] [--log] [--memory] [--fill N] [--sync-ms N]",
        help: "compare real nodes with etcd and Redis; --log only the log on disk, --memory a million keys, --fill N write N times, \
               --sync-ms N as if each node had a disk of its own",
        call: bench_nodes::run,
    },
    Command {
        name: "house",
        takes: "",
        help: "run this project's own lints",
        call: house::run,
    },
    Command {
        name: "conformance",
        takes: "DIR",
        help: "replay etcd's published raft tests; DIR has the layout of its repository",
        call: conformance::run,
    },
    Command {
        name: "coverage",
        takes: "[--lines]",
        help: "measure how much of the core its tests cover (needs llvm-tools)",
        call: coverage::run,
    },
    Command {
        name: "mistakes",
        takes: "[--only NAME]...",
        help: "check that the core's tests catch each known mistake (part of `test --all`)",
        call: mistakes::run,
    },
    Command {
        name: "soak",
        takes: "[--storms N] [--seconds N] [--from N] [--shard I/N] [--out FILE]",
        help: "run many random storms in the simulator (takes minutes)",
        call: soak::run,
    },
    Command {
        name: "simulate-nodes",
        takes: "[--seeds FIRST..END]",
        help: "run whole nodes through faults in simulation",
        call: simulate_nodes::run,
    },
    Command {
        name: "torture",
        takes: "[--seconds N] [--seed N] [--only FAULT]... [--transport NAME]",
        help: "hurt real nodes under load, and check what their clients saw",
        call: torture::run,
    },
    Command {
        name: "fuzz",
        takes: "[TARGET]... [--seconds N]",
        help: "fuzz all decoders, a minute each",
        call: fuzz::run,
    },
    Command {
        name: "measure-page",
        takes: "",
        help: "measure the speed of the built page in Chromium and with Lighthouse",
        call: measure_page::run,
    },
    Command {
        name: "preview",
        takes: "",
        help: "film the page in dist/ for the README, and take the preview picture for links",
        call: preview::run,
    },
    Command {
        name: "serve",
        takes: "[--dir FOLDER] [--base /PATH/] [--port N]",
        help: "serve the page that `dist` has built",
        call: serve::run,
    },
];

fn main() -> ExitCode {
    let words: Vec<String> = std::env::args().skip(1).collect();
    match dispatch(&words) {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            eprintln!("\nerror: {failure}");
            ExitCode::FAILURE
        }
    }
}

fn dispatch(words: &[String]) -> Result<(), Failure> {
    let is_help = |word: &str| matches!(word, "--help" | "-h");
    let Some((name, arguments)) = words
        .split_first()
        .filter(|(name, _)| *name != "help" && !is_help(name))
    else {
        print!("cargo xtask COMMAND\n\n{}", usage(COMMANDS));
        return Ok(());
    };
    // `peers` is an alias, for compatibility with existing scripts.
    let name = if name == "peers" { "conformance" } else { name };
    let Some(at) = COMMANDS.iter().position(|command| command.name == name) else {
        return Err(Failure::usage(
            format!("there is no command `{name}`"),
            format!("The commands are:\n\n{}", usage(COMMANDS)),
        ));
    };
    let command = &COMMANDS[at];
    if arguments.iter().any(|word| is_help(word)) {
        print!("{}", usage(&COMMANDS[at..=at]));
        return Ok(());
    }
    (command.call)(Args::new(command.name, command.takes, arguments.to_vec()))
}

fn usage(commands: &[Command]) -> String {
    let mut text = String::new();
    for command in commands {
        let call = format!("{} {}", command.name, command.takes);
        let call = call.trim_end();
        // After long arguments, the help text begins on the next line.
        let gap = if call.len() > 30 {
            format!("\n{:33}", "")
        } else {
            " ".repeat(31 - call.len())
        };
        text.push_str(&format!("  {call}{gap}{}\n", command.help));
    }
    text
}
