//! The parts of MIT's lab, as the course calls them.

use raft_check::Topic;
use std::io::Read;
use std::path::Path;

const TEST_FILES_MAX: usize = 100;
const FILE_BYTES_MAX: u64 = 1 << 20;

/// The number of the lab on Raft.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Course(u8);

impl Course {
    pub(super) const SINCE_2024: Self = Self(3);

    /// Reads the number from the names of the lab's tests, such as `TestInitialElection2A`.
    pub(super) fn of_lab(directory: &Path) -> Self {
        let packages = ["", "raft1", "raft", "src/raft1", "src/raft"].map(|package| directory.join(package));
        let package = packages.iter().find(|package| package.join("raft.go").is_file());
        let entries = package.and_then(|package| package.read_dir().ok());
        let paths = entries.into_iter().flatten().flatten().map(|entry| entry.path());
        let tests = paths.filter(|path| path.to_string_lossy().ends_with("_test.go") && path.is_file());
        let is_older = tests.take(TEST_FILES_MAX).any(|path| {
            let mut bytes = Vec::new();
            _ = std::fs::File::open(path).and_then(|file| file.take(FILE_BYTES_MAX).read_to_end(&mut bytes));
            let text = String::from_utf8_lossy(&bytes);
            (text.lines()).any(|line| line.starts_with("func Test") && line.contains("2A("))
        });
        if is_older { Self(2) } else { Self::SINCE_2024 }
    }

    /// Such as `3A`.
    pub(super) fn part(self, topic: Topic) -> Option<String> {
        topic.part().map(|letter| format!("{}{letter}", self.0))
    }

    /// The part with its title in the course.
    pub(super) fn heading(self, topic: Topic) -> Option<String> {
        let title = match topic.part()? {
            'A' => "elections",
            'B' => "log",
            'C' => "persistence",
            _ => "compaction",
        };
        Some(format!("{} {title}", self.part(topic)?))
    }
}
