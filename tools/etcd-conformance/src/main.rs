//! `etcd-conformance PATH` replays the test data in `PATH`, prints a report, and fails if a case failed.

use std::io::Write;
use std::path::Path;
use std::process::ExitCode;

fn main() -> ExitCode {
    let arguments: Vec<_> = std::env::args_os().skip(1).collect();
    let [path] = arguments.as_slice() else {
        eprintln!("error: give one directory or file with test data");
        return ExitCode::FAILURE;
    };
    match etcd_conformance::run(Path::new(path)) {
        Ok(report) => {
            // Ignores a failure to print, because the exit code also shows the result.
            let _ = write!(std::io::stdout(), "{report}");
            if report.is_ok() {
                ExitCode::SUCCESS
            } else {
                ExitCode::FAILURE
            }
        }
        Err(error) => {
            eprintln!("error: {error}");
            ExitCode::FAILURE
        }
    }
}
