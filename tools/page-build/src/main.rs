//! `page-build` turns Trunk's output into a working page. Trunk's hook and `cargo xtask dist` call it.

mod assemble;
mod digest;
mod files;
mod offline;
mod program;
mod publish;
mod sizes;
mod split;
mod styles;
mod texts;
mod trunk_hook;

use std::path::Path;
use std::process::ExitCode;

use anyhow::{Result, bail};
use assemble::Options;

const USAGE: &str = "usage:
  page-build trunk-hook
      assemble the page in Trunk's staging directory
  page-build assemble FROM TO [--offline] [--address=URL] [--parts=FILE --map=FILE]
      write the page into TO, from Trunk's output in FROM
      --offline       browsers keep the page for use without a network
      --address=URL   the page's address, for the preview picture
      --parts=FILE    split the program into parts: FILE has the part of each function
      --map=FILE      the linker's map of the program, which tells where its texts begin
  page-build mark FROM PROGRAM
      write the page's program with a record of the functions that are called
  page-build sizes DIR
      print the sizes of the page's files, and fail if it is too large
  page-build publish DIR
      add a page with the changes for users, and the checksums of all files";

fn main() -> ExitCode {
    let words: Vec<String> = std::env::args().skip(1).collect();
    match run(&words) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error:#}");
            ExitCode::FAILURE
        }
    }
}

fn run(words: &[String]) -> Result<()> {
    let (flags, names): (Vec<&str>, Vec<&str>) = words
        .iter()
        .map(String::as_str)
        .partition(|word| word.starts_with("--"));
    match names[..] {
        ["trunk-hook"] if flags.is_empty() => trunk_hook::run(),
        ["assemble", from, to] => {
            let mut options = Options::default();
            for flag in flags {
                match flag.split_once('=') {
                    None if flag == "--offline" => options.offline = true,
                    Some(("--address", address)) => options.address = Some(address),
                    Some(("--parts", file)) => options.parts = Some(Path::new(file)),
                    Some(("--map", file)) => options.map = Some(Path::new(file)),
                    _ => bail!("there is no option `{flag}`\n{USAGE}"),
                }
            }
            assemble::assemble(Path::new(from), Path::new(to), &options)
        }
        ["mark", from, program] if flags.is_empty() => split::mark(Path::new(from), Path::new(program)),
        ["publish", directory] if flags.is_empty() => publish::publish(Path::new(directory)),
        ["sizes", directory] if flags.is_empty() => sizes::check(Path::new(directory)),
        _ => bail!("these arguments are invalid\n{USAGE}"),
    }
}
