//! Child processes that end when this process ends, even if this process is killed.

use crate::Error;
use std::fs::{self, File};
use std::path::Path;
use std::process::{Child, Command, Stdio};

/// A running process. It is killed when this value is dropped.
pub(crate) struct ChildProcess(Child);

impl ChildProcess {
    /// Starts a program whose output goes to the file `log`.
    pub(crate) fn start(program: &Path, arguments: &[String], log: &Path) -> Result<Self, Error> {
        let output = File::options().create(true).append(true).open(log)?;
        let child = Command::new(std::env::current_exe()?)
            .arg("child")
            .arg(program)
            .args(arguments)
            .stdin(Stdio::null())
            .stdout(output.try_clone()?)
            .stderr(output)
            .spawn()?;
        Ok(Self(child))
    }

    /// Returns a value of `/proc/ID/status`, such as the memory in KiB. 0 if the system does not report it.
    pub(crate) fn status(&self, name: &str) -> u64 {
        self.value(Path::new("status"), name)
    }

    /// Returns how many times the threads of the process have waited so far, such as for the disk or the
    /// network.
    pub(crate) fn waits(&self) -> u64 {
        let threads = fs::read_dir(format!("/proc/{}/task", self.0.id()));
        let threads = threads.into_iter().flatten().flatten();
        let waits = threads.map(|thread| {
            let status = Path::new("task").join(thread.file_name()).join("status");
            self.value(&status, "voluntary_ctxt_switches")
        });
        waits.sum()
    }

    /// Returns the processor time so far, in units of 10 ms.
    pub(crate) fn cpu_time(&self) -> u64 {
        let text = fs::read_to_string(format!("/proc/{}/stat", self.0.id())).unwrap_or_default();
        // The name of the program is in parentheses and may contain spaces, so only the text after it is
        // split.
        let fields = text
            .rsplit_once(')')
            .map_or("", |(_, fields)| fields)
            .split_whitespace();
        fields
            .skip(11)
            .take(2)
            .filter_map(|field| field.parse::<u64>().ok())
            .sum()
    }

    fn value(&self, file: &Path, name: &str) -> u64 {
        let path = Path::new("/proc").join(self.0.id().to_string()).join(file);
        let text = fs::read_to_string(path).unwrap_or_default();
        let value = text
            .lines()
            .find_map(|line| line.strip_prefix(name)?.strip_prefix(':'));
        let number = value.and_then(|value| value.split_whitespace().next()?.parse().ok());
        number.unwrap_or(0)
    }
}

impl Drop for ChildProcess {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// Replaces this process with a program. On Linux, the system ends the program when the parent process ends.
#[cfg(unix)]
pub(crate) fn exec_program(program: &str, arguments: &[&str]) -> Result<(), Error> {
    #[cfg(target_os = "linux")]
    rustix::process::set_parent_process_death_signal(Some(rustix::process::Signal::KILL))?;
    let error = std::os::unix::process::CommandExt::exec(Command::new(program).args(arguments));
    Err(format!("cannot start {program}: {error}").into())
}

#[cfg(not(unix))]
pub(crate) fn exec_program(program: &str, arguments: &[&str]) -> Result<(), Error> {
    Command::new(program).args(arguments).status()?;
    Ok(())
}
