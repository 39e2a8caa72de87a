//! Replaces the checker's letters with the names that the program has for its nodes.

use raft_check::Finding;
use serde_json::Value;

const LETTERS: [&str; 5] = ["A", "B", "C", "D", "E"];
/// The width of the sender and the receiver in a line of [`Finding::messages`].
const ROUTE_WIDTH: usize = 13;
/// After these words, "A" at the start of a sentence is a node, and not the article.
const WORDS_AFTER_NODE: [&str; 15] = [
    " and ",
    " voted ",
    " announced ",
    " applied ",
    "'s ",
    " asks ",
    " sends ",
    " grants ",
    " accepts ",
    " refuses ",
    " answers ",
    " hands ",
    " loads ",
    " restarts ",
    " takes ",
];
/// The rest of a line after these is what the program has written.
const PROGRAM_OUTPUT_PREFIXES: [&str; 2] = ["with an error: ", "The last one was: "];

pub(super) struct Names {
    /// Such as `n1`, or `0` in the lab.
    pub(super) ids: Vec<String>,
    is_lab: bool,
}

impl Names {
    pub(super) fn of_lab() -> Self {
        Self {
            ids: (0..LETTERS.len()).map(|number| number.to_string()).collect(),
            is_lab: true,
        }
    }

    pub(super) const fn of_program(ids: Vec<String>) -> Self {
        Self { ids, is_lab: false }
    }

    /// Returns the finding with these names in its texts and in its trace.
    pub(super) fn in_finding(&self, finding: &Finding) -> Finding {
        // Exams call the first node "you".
        let has_node_a = finding.rule.name.starts_with("cluster-");
        let in_text = |text: &mut String| *text = self.in_text(text, has_node_a);
        let mut finding = finding.clone();
        finding
            .hint
            .iter_mut()
            .chain([&mut finding.reason])
            .for_each(in_text);
        let split = |line: &str| {
            let (route, text) = line.split_at_checked(ROUTE_WIDTH).unwrap_or((line, ""));
            (self.in_route(route), text.to_owned())
        };
        let routes = finding.messages.iter().map(|(line, _)| split(line).0.len());
        let width = routes.max().unwrap_or(0) + 1;
        for (line, answer) in &mut finding.messages {
            let (route, text) = split(line);
            *line = format!("{route:<width$}{text}");
            if let Some((from, text)) = answer.split_once(':') {
                *answer = format!("{}:{text}", self.in_route(from));
            }
        }
        if let Some(trace) = &mut finding.trace {
            trace.node_ids.clone_from(&self.ids);
            for panel in &mut trace.panels {
                panel.says = self.in_text(&panel.says, !trace.is_exam);
            }
            trace.hint.iter_mut().chain([&mut trace.reason]).for_each(in_text);
            for step in &mut trace.steps {
                step.route = self.in_route(&step.route);
                // A lab never sees the names in the adapter's `src` and `dest`.
                if let (true, Ok(message)) = (self.is_lab, serde_json::from_str::<Value>(&step.json)) {
                    step.json = message["body"].to_string();
                }
            }
        }
        finding
    }

    pub(super) fn in_route(&self, route: &str) -> String {
        let name = |word| {
            self.of_letter(if word == "you" { "A" } else { word })
                .unwrap_or(word.to_owned())
        };
        route.split_whitespace().map(name).collect::<Vec<_>>().join(" ")
    }

    fn of_letter(&self, word: &str) -> Option<String> {
        let id = self.ids.get(LETTERS.iter().position(|letter| *letter == word)?)?;
        Some(if self.is_lab {
            format!("server {id}")
        } else {
            id.clone()
        })
    }

    /// Leaves alone what the program has written: lines of standard error, which are indented, and quotations.
    fn in_text(&self, text: &str, has_node_a: bool) -> String {
        let line = |line: &str| {
            let output = PROGRAM_OUTPUT_PREFIXES
                .iter()
                .filter_map(|words| line.find(words))
                .min();
            let output = if line.starts_with(' ') { Some(0) } else { output };
            let (own, output) = line.split_at(output.unwrap_or(line.len()));
            self.in_line(own, has_node_a) + output
        };
        text.split('\n').map(line).collect::<Vec<_>>().join("\n")
    }

    fn in_line(&self, line: &str, has_node_a: bool) -> String {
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
            match self
                .of_letter(&character.to_string())
                .filter(|_| quote.is_none() && is_word && is_node)
            {
                Some(name) if begins_sentence => text += &name.replacen('s', "S", 1),
                Some(name) => text += &name,
                None => text.push(character),
            }
        }
        text
    }
}

#[cfg(test)]
mod tests {
    use super::Names;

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
            assert_eq!(Names::of_lab().in_text(letters, has_node_a), numbers);
        }
    }

    #[test]
    fn output_of_the_program_stays_as_it_is() {
        for text in [
            "Its last lines on standard error:\n    B is down\n    A and C lead",
            "Your node answered with an error: no B here",
            "It wrote \"plan B failed\", and has a field `C`. Try 3B, or Ctrl-C.",
        ] {
            assert_eq!(Names::of_lab().in_text(text, true), text);
        }
    }
}
