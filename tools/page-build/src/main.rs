//! `page-build` turns Trunk's output into a working page. Trunk's hook and `cargo xtask dist` call it.

mod assemble;
mod digest;
mod files;
mod licences;
mod offline;
mod program;
mod publish;
mod sizes;
mod styles;
mod texts;
mod trunk_hook;
mod wasm_opt;

use std::path::Path;
use std::process::ExitCode;

use anyhow::{Result, bail};

use licences::Product;

const USAGE: &str = "usage:
  page-build trunk-hook
      assemble the page in Trunk's staging directory
  page-build optimise DIR
      run wasm-opt on the WebAssembly modules
  page-build sizes DIR
      print the sizes of the page's files, and fail if it is too large
  page-build publish DIR
      add a page with the changes for users, and the checksums of all files
  page-build licences element DIR
  page-build licences binary DIR [TARGET]
      add the licence notices of the element, or of `raftarium` for a target (by default this machine's)";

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
    match Vec::from_iter(words.iter().map(String::as_str))[..] {
        ["trunk-hook"] => trunk_hook::run(),
        ["optimise", directory] => wasm_opt::optimise(Path::new(directory)),
        ["publish", directory] => publish::publish(Path::new(directory)),
        ["sizes", directory] => sizes::check(Path::new(directory)),
        ["licences", "element", directory] => licences::write(Product::Element, Path::new(directory)),
        ["licences", "binary", directory, ref rest @ ..] if rest.len() < 2 => {
            let target = rest.first().copied();
            licences::write(Product::Binary { target }, Path::new(directory))
        }
        _ => bail!("these arguments are invalid\n{USAGE}"),
    }
}
