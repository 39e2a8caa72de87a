//! Raises the limit of open files, for tests that run many nodes or clients. `tools/torture` includes this file.

/// macOS allows only 256 unless a process asks for more.
pub(crate) fn raise_limit() {
    #[cfg(unix)]
    {
        use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
        const OPEN_FILES: u64 = 8_192;
        let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
        let wanted = maximum.unwrap_or(OPEN_FILES).min(OPEN_FILES);
        let current = current.map(|current| current.max(wanted));
        // If this fails, a test that needs more files says so.
        let _ = setrlimit(Resource::Nofile, Rlimit { current, maximum });
    }
}
