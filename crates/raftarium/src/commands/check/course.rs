//! The words of MIT's course: the parts of its lab, and the numbers of its servers.

use raft_check::{Finding, Topic};
use std::io::Read;
use std::path::Path;

const TEST_FILES_MAX: usize = 100;
const FILE_BYTES_MAX: u64 = 1 << 20;
/// The width of the sender and the receiver in a line of [`Finding::messages`].
const ROUTE_WIDTH: usize = 13;
/// After these words, "A" at the start of a sentence is a node, and not the article.
const WORDS_AFTER_NODE: [&str; 5] = [" and ", " voted ", " announced ", " applied ", "'s "];
/// The rest of a line after these is what the program has written.
const PROGRAM_OUTPUT_PREFIXES: [&str; 2] = ["with an error: ", "The last one was: "];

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

/// Returns the finding with "server 0" for A, "server 1" for B, and so on.
pub(super) fn with_server_numbers(finding: &Finding) -> Finding {
    // Exams call the first node "you".
    let has_node_a = finding.rule.name.starts_with("cluster-");
    let mut finding = finding.clone();
    finding.reason = number_nodes_in_text(&finding.reason, has_node_a);
    finding.hint = finding.hint.map(|hint| number_nodes_in_text(&hint, has_node_a));
    let names = |text: &str| {
        let name = |word| if word == "you" { server("A") } else { server(word) }.unwrap_or(word.to_owned());
        text.split_whitespace().map(name).collect::<Vec<_>>().join(" ")
    };
    let split = |line: &str| {
        let (route, text) = line.split_at_checked(ROUTE_WIDTH).unwrap_or((line, ""));
        (names(route), text.to_owned())
    };
    let routes = finding.messages.iter().map(|(line, _)| split(line).0.len());
    let width = routes.max().unwrap_or(0) + 1;
    for (line, answer) in &mut finding.messages {
        let (route, text) = split(line);
        *line = format!("{route:<width$}{text}");
        if let Some((from, text)) = answer.split_once(':') {
            *answer = format!("{}:{text}", names(from));
        }
    }
    finding
}

fn server(word: &str) -> Option<String> {
    let number = ["A", "B", "C", "D", "E"]
        .iter()
        .position(|letter| *letter == word);
    number.map(|number| format!("server {number}"))
}

/// Leaves alone what the program has written: lines of standard error, which are indented, and quotations.
fn number_nodes_in_text(text: &str, has_node_a: bool) -> String {
    let line = |line: &str| {
        let output = PROGRAM_OUTPUT_PREFIXES
            .iter()
            .filter_map(|words| line.find(words))
            .min();
        let output = if line.starts_with(' ') { Some(0) } else { output };
        let (own, output) = line.split_at(output.unwrap_or(line.len()));
        number_nodes_in_line(own, has_node_a) + output
    };
    text.split('\n').map(line).collect::<Vec<_>>().join("\n")
}

fn number_nodes_in_line(line: &str, has_node_a: bool) -> String {
    let (mut text, mut quote) = (String::new(), None);
    for (at, character) in line.char_indices() {
        let (before, after) = (&line[..at], &line[at + character.len_utf8()..]);
        if matches!(character, '"' | '`') && quote.is_none_or(|open| open == character) {
            quote = quote.xor(Some(character));
        }
        let is_word = (before.is_empty() || before.ends_with([' ', '(']))
            && (after.is_empty() || after.starts_with([' ', '.', ',', ':', ';', '?', ')', '\'']));
        let begins_sentence = before.is_empty() || [". ", "? "].iter().any(|end| before.ends_with(end));
        let is_node = character != 'A'
            || has_node_a
                && (!begins_sentence || WORDS_AFTER_NODE.iter().any(|words| after.starts_with(words)));
        match server(&character.to_string()).filter(|_| quote.is_none() && is_word && is_node) {
            Some(name) if begins_sentence => text += &name.replacen('s', "S", 1),
            Some(name) => text += &name,
            None => text.push(character),
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use super::number_nodes_in_text;

    #[test]
    fn letters_of_nodes_become_numbers() {
        for (has_node_a, letters, numbers) in [
            (
                false,
                "You refused B's append. C and E voted for D. A leader would not.",
                "You refused server 1's append. Server 2 and server 4 voted for server 3. A leader would not.",
            ),
            (
                true,
                "A and B both led. A client saw it. A voted twice. The later leader A has it.",
                "Server 0 and server 1 both led. A client saw it. Server 0 voted twice. The later leader server 0 has it.",
            ),
        ] {
            assert_eq!(number_nodes_in_text(letters, has_node_a), numbers);
        }
    }

    #[test]
    fn output_of_the_program_stays_as_it_is() {
        for text in [
            "Its last lines on standard error:\n    B is down\n    A and C lead",
            "Your node answered with an error: no B here",
            "It wrote \"plan B failed\", and has a field `C`. Try 3B, or Ctrl-C.",
        ] {
            assert_eq!(number_nodes_in_text(text, true), text);
        }
    }
}
