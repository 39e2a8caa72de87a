//! The binary behind `cargo xtask torture`.

#[cfg(unix)]
mod cli;

use std::process::ExitCode;

#[cfg(unix)]
fn main() -> ExitCode {
    cli::main()
}

#[cfg(not(unix))]
fn main() -> ExitCode {
    eprintln!("error: torture needs Unix signals. On Windows, use WSL.");
    ExitCode::from(2)
}
