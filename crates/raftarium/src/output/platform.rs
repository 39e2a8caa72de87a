//! Functions that need different code on Unix and on other systems, such as checks of file permissions and
//! owners.

#[cfg(unix)]
mod system {
    use rustix::fs::{Access, access};
    use std::fs::Metadata;
    use std::os::fd::AsFd;
    use std::os::unix::fs::{DirBuilderExt, FileTypeExt, MetadataExt, OpenOptionsExt};
    use std::path::Path;

    /// Fails if this user cannot write to the file, or cannot create files in the directory.
    pub(crate) fn may_write(path: &Path) -> std::io::Result<()> {
        let wanted = if path.is_dir() {
            Access::WRITE_OK | Access::EXEC_OK
        } else {
            Access::WRITE_OK
        };
        Ok(access(path, wanted)?)
    }

    /// Returns whether the file has other hard links, which would keep the old content if the file were
    /// replaced.
    pub(crate) fn has_hard_links(file: &Metadata) -> bool {
        file.nlink() > 1
    }

    /// Returns whether both files have the same user and group.
    pub(crate) fn same_owner(one: &Metadata, other: &Metadata) -> bool {
        (one.uid(), one.gid()) == (other.uid(), other.gid())
    }

    /// Returns whether the file is the pipe or file that standard output writes to, such as `/dev/stdout` in
    /// a pipe. Returns false for terminals and other devices, because a command may write both its result and
    /// its report to them.
    pub(crate) fn is_stdout(file: &Metadata) -> bool {
        let copy = std::io::stdout().as_fd().try_clone_to_owned();
        let stdout = copy.and_then(|copy| std::fs::File::from(copy).metadata());
        let is_device = file.file_type().is_char_device();
        !is_device && stdout.is_ok_and(|stdout| (stdout.dev(), stdout.ino()) == (file.dev(), file.ino()))
    }

    pub(crate) fn user() -> String {
        rustix::process::geteuid().as_raw().to_string()
    }

    /// Creates a file that only this user can read. Fails if the file exists.
    pub(crate) fn create_private(path: &Path) -> std::io::Result<std::fs::File> {
        let mut options = std::fs::File::options();
        options.write(true).create_new(true).mode(0o600).open(path)
    }

    /// Creates a directory that only this user can read. Fails if it exists and belongs to another user.
    pub(crate) fn create_private_directory(path: &Path) -> std::io::Result<()> {
        let mut directory = std::fs::DirBuilder::new();
        directory.recursive(true).mode(0o700).create(path)?;
        if path.symlink_metadata()?.uid() == rustix::process::geteuid().as_raw() {
            return Ok(());
        }
        Err(std::io::Error::other("it belongs to another user"))
    }
}

#[cfg(not(unix))]
mod system {
    use std::fs::Metadata;
    use std::path::Path;

    pub(crate) fn may_write(path: &Path) -> std::io::Result<()> {
        if path.is_file() && path.metadata()?.permissions().readonly() {
            return Err(std::io::ErrorKind::PermissionDenied.into());
        }
        Ok(())
    }

    pub(crate) fn has_hard_links(_: &Metadata) -> bool {
        false
    }

    pub(crate) fn same_owner(_: &Metadata, _: &Metadata) -> bool {
        true
    }

    pub(crate) fn is_stdout(_: &Metadata) -> bool {
        false
    }

    /// Returns a constant, because outside Unix each user has their own temporary directory.
    pub(crate) fn user() -> String {
        "runs".to_owned()
    }

    pub(crate) fn create_private(path: &Path) -> std::io::Result<std::fs::File> {
        std::fs::File::create_new(path)
    }

    pub(crate) fn create_private_directory(path: &Path) -> std::io::Result<()> {
        std::fs::create_dir_all(path)
    }
}

pub(crate) use system::*;
