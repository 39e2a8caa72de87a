//! `raftarium export`: converts a recording to JSON, a link, packed bytes or a Rust test.

use crate::arguments::by_name::GOALS;
use crate::error::Error;
use crate::interrupt::Stop;
use crate::output::file::Destination;
use crate::output::terminal;
use crate::recording::load::{RECORDING_PLACEHOLDER, load};
use crate::recording::play::play;
use crate::{CommonOptions, Outcome, page};
use raft_sim::Saved;
use raft_sim::goal::Goal;
use std::io::IsTerminal;
use std::path::PathBuf;

const EXAMPLES: &str = "\
Examples:
  Keep a run as a Rust test:
    raftarium export run.json --as test --out tests/exported/my_run.rs
  Turn a link back into a file:
    raftarium export \"http://127.0.0.1:8080/#run=...\" --as json --out run.json";

#[derive(clap::Args, Debug)]
#[command(after_help = EXAMPLES)]
pub(crate) struct Args {
    /// Recording: a file, a link, or `-` for standard input.
    #[arg(value_name = RECORDING_PLACEHOLDER)]
    recording: String,
    /// Output format.
    #[arg(long = "as", value_enum, value_name = "FORMAT")]
    form: Form,
    /// Output file [default: standard output, also written as `-`].
    #[arg(long, short, value_name = "FILE")]
    out: Option<PathBuf>,
    /// With `--as test`: goal that the test expects the run to meet. `any-law` means that no invariant is
    /// violated.
    #[arg(long, value_name = "GOAL", value_parser = GOALS, default_value = "any-law")]
    goal: Goal,
    /// With `--as test`: name of the test [default: the name of the output file, or `a_kept_run`].
    #[arg(long, value_name = "NAME")]
    name: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
enum Form {
    /// Text that you can read and edit.
    Json,
    /// A link that opens the run in the page.
    Link,
    /// Packed bytes, a small fraction of the JSON text.
    Bytes,
    /// A Rust test for this repository. It fails as long as the run violates an invariant.
    Test,
}

pub(crate) fn run(args: &Args, common: &CommonOptions, stop: &Stop) -> Result<Outcome, Error> {
    if common.json && args.out.is_none() {
        return Err(Error::Usage(
            "--json uses standard output: choose a file for the recording with --out FILE".to_owned(),
        ));
    }
    let destination = Destination::of(args.out.as_ref(), common)?.unwrap_or(Destination::Stdout);
    if args.form == Form::Bytes && destination == Destination::Stdout && std::io::stdout().is_terminal() {
        return Err(Error::Usage(
            "a terminal cannot show packed bytes: choose a file with --out FILE".to_owned(),
        ));
    }
    let loaded = load(&args.recording, stop)?;
    let recording = play(&args.recording, &loaded.recording, stop)?.recording;
    let bytes = match args.form {
        Form::Json => raft_sim::export::text(&recording).into_bytes(),
        Form::Test => {
            let (goal, name) = (args.goal, args.test_name());
            // Creating the test replays the run, which can take a long time.
            let test = stop.wait_for(move || raft_sim::export::rust_test(&recording, &goal, &name));
            test.ok_or(Error::Interrupted)?.into_bytes()
        }
        Form::Link => (Saved { recording, ..loaded }.with_page(&common.page)? + "\n").into_bytes(),
        Form::Bytes => recording.to_bytes(),
    };
    let length = bytes.len();
    destination.write(bytes, stop)?;
    if common.json {
        terminal::json(&serde_json::json!({ "command": "export", "file": args.out, "bytes": length }));
    } else if args.form == Form::Link {
        page::note_if_local(&common.page);
    }
    Ok(Outcome::Success)
}

impl Args {
    fn test_name(&self) -> String {
        let from = |path: &PathBuf| path.file_stem().map(|stem| stem.to_string_lossy().into_owned());
        let given = self.name.clone().or_else(|| self.out.as_ref().and_then(from));
        given.unwrap_or_else(|| "a_kept_run".to_owned())
    }
}
