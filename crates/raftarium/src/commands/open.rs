//! `raftarium open`: shows the page in the browser, with a new cluster, a recording or a lesson.

use crate::arguments::values::number;
use crate::commands::link;
use crate::error::Error;
use crate::interrupt::Stop;
use crate::live::Server;
use crate::output::terminal::{self, DIM, note, say, stderr_line};
use crate::recording::load::{self, Content, RECORDING_PLACEHOLDER};
use crate::{CommonOptions, Outcome, page};
use raft_lessons::{Fault, Lesson, LessonLink};
use raft_sim::Saved;
use raft_sim::link::LinkError;
use raft_tape::Trace;
use serde_json::{Value, json};
use std::fs::File;
use std::io::Read;
use std::path::Path;

const EXAMPLES: &str = "\
Examples:
  Start the page with a new simulated cluster:
    raftarium open
  Show a recording at its first violation:
    raftarium open run.json
  Show it in a page that is published elsewhere:
    raftarium open run.json --page https://example.org/raftarium/
  Show a lesson, or list its errors with their lines:
    raftarium open lesson.txt

The page is built into this binary. It is served on 127.0.0.1 until Ctrl-C. If the port already has a Raftarium page, or --page names another address, the command uses that page and exits at once.";

#[derive(clap::Args, Debug)]
#[command(after_help = EXAMPLES)]
pub(crate) struct Args {
    /// Recording: a file, a link, or `-` for standard input. Or a lesson file, or a trace from `raftarium check`.
    #[arg(value_name = RECORDING_PLACEHOLDER)]
    recording: Option<String>,
    /// Event that the page shows first [default: the first violation, or the last event].
    #[arg(long, value_name = "N", value_parser = number(0..=u64::MAX), requires = "recording")]
    event: Option<u64>,
    /// Port on which to serve the page. If it is 0 or in use, a free port is chosen. Overrides --page
    /// [default: 8080].
    #[arg(long, value_name = "PORT", value_parser = number(0..=u16::MAX))]
    port: Option<u16>,
    /// Print the address, but do not start a browser.
    #[arg(long)]
    no_browser: bool,
}

/// What the link to the page contains.
enum Target {
    Nothing,
    Run(Box<Saved>),
    /// The part of a lesson's link after the `#`.
    Lesson(String),
}

pub(crate) fn run(args: &Args, common: &CommonOptions, stop: &Stop) -> Result<Outcome, Error> {
    if let Some(trace) = args
        .recording
        .as_deref()
        .map(Path::new)
        .filter(|path| is_trace(path))
    {
        return args.serve_trace(trace, common, stop);
    }
    // Load the file first, so that a bad one starts neither a server nor a browser.
    let target = match args.recording.as_deref() {
        None => Target::Nothing,
        Some(source) => match load::recording_or_lesson(source, stop)? {
            Content::Recording(loaded) => {
                Target::Run(Box::new(link::link_to(source, *loaded, args.event, stop)?))
            }
            Content::Lesson(_) if args.event.is_some() => {
                return Err(Error::Usage(format!(
                    "{source} is a lesson, which starts at its first step: leave out --event"
                )));
            }
            Content::Lesson(text) => {
                check_lesson(source, text.clone(), stop)?;
                let lesson = LessonLink { text, stop: None };
                let Ok(fragment) = lesson.to_fragment() else {
                    note("the lesson is too long for a link: to share it, send the file");
                    return args.serve_file(lesson.text.into_bytes(), common, stop);
                };
                Target::Lesson(fragment)
            }
        },
    };

    if args.port.is_none() && common.page != page::LOCAL_URL {
        let link = target.with_page(&common.page)?;
        page::check_served(&common.page, stop)?;
        return Ok(args.show_and_exit(&link, common));
    }

    let port = args.port.unwrap_or(page::DEFAULT_PORT);
    let server = match Server::of_lab(port) {
        Ok(server) => server,
        Err(_) if port != 0 && page::is_served_on(port, stop)? => {
            let address = page::url_on_port(port);
            note(&format!("the page is already served at {address}"));
            return Ok(args.show_and_exit(&args.link(&target, &address)?, common));
        }
        Err(error) => {
            let server = Server::of_lab(0)?;
            note(&format!("{error}; serving it at {} instead", server.address()));
            server
        }
    };
    Ok(args.serve(&server, &args.link(&target, server.address())?, common, stop))
}

/// Plays a lesson once. The error has a line `FILE:LINE: ...` for each mistake, which editors can jump to.
fn check_lesson(source: &str, text: String, stop: &Stop) -> Result<(), Error> {
    let checked = stop.wait_for(move || Lesson::check(&text).map(drop));
    checked.ok_or(Error::Interrupted)?.map_err(|faults| {
        // A message may quote the file, and a terminal would obey control characters in it.
        let line = |fault: &Fault| {
            let what = fault.what.replace(char::is_control, " ");
            format!("{source}:{}: {what}", fault.line)
        };
        let lines: Vec<_> = faults.iter().map(line).collect();
        Error::Usage(format!("the lesson cannot be opened:\n{}", lines.join("\n")))
    })
}

fn is_trace(path: &Path) -> bool {
    let mut start = Vec::new();
    // Reading a pipe would take its content from the loader of recordings.
    let read = path
        .is_file()
        .then(|| File::open(path)?.take(64).read_to_end(&mut start));
    read.is_some() && Trace::is_trace(&start)
}

fn document(link: &str) -> Value {
    json!({ "command": "open", "link": link })
}

impl Target {
    fn with_page(&self, page: &str) -> Result<String, LinkError> {
        match self {
            Self::Nothing => Ok(page.to_owned()),
            Self::Run(run) => run.with_page(page),
            Self::Lesson(fragment) => {
                let page = page.split('#').next().unwrap_or_default();
                Ok(format!("{page}#{fragment}"))
            }
        }
    }
}

impl Args {
    fn serve(&self, server: &Server, link: &str, common: &CommonOptions, stop: &Stop) -> Outcome {
        if common.json {
            let mut document = document(link);
            document["address"] = server.address().into();
            terminal::json(&document);
        } else {
            say!("{link}");
            stderr_line(format_args!("{DIM}Serving the page until Ctrl-C.{DIM:#}"));
        }
        if let Err(error) = self.browse(link) {
            note(&error.to_string());
        }
        stop.wait();
        Outcome::Success
    }

    fn serve_trace(&self, path: &Path, common: &CommonOptions, stop: &Stop) -> Result<Outcome, Error> {
        let bytes = load::read(path, Trace::BYTES_MAX as u64, stop)?;
        if !serde_json::from_slice::<Trace>(&bytes).is_ok_and(|trace| trace.is_valid()) {
            return Err(Error::Results {
                path: path.to_owned(),
                problem: "the trace is damaged, or from a later version: run the check again".to_owned(),
            });
        }
        self.serve_file(bytes, common, stop)
    }

    /// Serves a page that fetches its content from this process, because no link can hold it.
    fn serve_file(&self, bytes: Vec<u8>, common: &CommonOptions, stop: &Stop) -> Result<Outcome, Error> {
        let server = Server::of_file(self.port.unwrap_or(0), bytes)?;
        Ok(self.serve(&server, server.address(), common, stop))
    }

    /// Returns the link to the page at `address`. For a run that does not fit into a link, returns
    /// the address alone, because the page opens such a run as a file.
    fn link(&self, target: &Target, address: &str) -> Result<String, Error> {
        match target.with_page(address) {
            Err(LinkError::TooLong { .. }) => {
                note(&match self.recording.as_deref() {
                    Some("-") | None => {
                        "the run is too long for a link: save it to a file, and drop the file on the page"
                            .to_owned()
                    }
                    Some(file) => format!("the run is too long for a link: drop the file {file} on the page"),
                });
                Ok(address.to_owned())
            }
            link => Ok(link?),
        }
    }

    fn browse(&self, link: &str) -> Result<(), Error> {
        if self.no_browser {
            Ok(())
        } else {
            page::browse(link)
        }
    }

    /// Opens a page that another process serves. Starting the browser is then the command's only job, so it
    /// is an error if that fails.
    fn show_and_exit(&self, link: &str, common: &CommonOptions) -> Outcome {
        let error = self.browse(link).err().map(|error| error.to_string());
        if common.json {
            let mut document = document(link);
            if let Some(error) = &error {
                document["error"] = error.as_str().into();
            }
            terminal::json(&document);
        } else {
            say!("{link}");
        }
        terminal::outcome(Outcome::Success, error.as_ref())
    }
}
