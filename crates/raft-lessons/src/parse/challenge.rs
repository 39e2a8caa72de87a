//! Parses a challenge. Its file has the same format as a chapter, but no `stop:` lines.

use super::lines::{Line, lines};
use super::words::Words;
use super::{action, condition, header, suggest};
use crate::action::LessonAction;
use crate::challenge::{Challenge, Kind};
use crate::chapter::Caption;
use crate::condition::Condition;
use crate::faults::{Fault, Faults};

const HEADER_KEYS: [&str; 9] = [
    "challenge",
    "title",
    "task",
    "nodes",
    "seed",
    "speed",
    "cluster",
    "log",
    "faq",
];
const CHALLENGE_KEYS: [&str; 11] = [
    "task", "learned", "after", "do", "allowed", "goal", "never", "par", "hint", "then", "solve",
];

pub(crate) fn challenge(text: &str) -> Result<Challenge, Faults> {
    let mut faults = Vec::new();
    let lines = lines(text, &mut faults);
    let is_head = |line: &Line<'_>| HEADER_KEYS.contains(&line.key);
    let (head, own): (Vec<_>, Vec<_>) = lines.into_iter().partition(is_head);
    let chapter = header::read(&header::CHALLENGE, &head, &mut faults);
    let mut draft = Draft::default();
    for line in &own {
        if let Err(what) = draft.take(line, chapter.settings.nodes) {
            faults.push(Fault {
                line: line.number,
                what,
            });
        }
    }
    for (key, example) in [
        ("goal", "`goal: C leads`"),
        ("allowed", "`allowed: stop, cut`"),
        ("par", "`par: 1`, the fewest moves known"),
    ] {
        if !own.iter().any(|line| line.key == key) {
            faults.push(Fault {
                line: 1,
                what: format!("a line is missing: {example}"),
            });
        }
    }
    match draft.goal {
        Some(goal) if faults.is_empty() => Ok(Challenge {
            name: chapter.name,
            title: chapter.title,
            task: chapter.summary,
            learned: draft.learned,
            faq: chapter.faq,
            start: chapter.start,
            settings: chapter.settings,
            seed: chapter.seed,
            slowness: chapter.slowness,
            after: draft.after,
            actions: draft.actions,
            allowed: draft.allowed,
            goal,
            never: draft.never,
            par: draft.par.unwrap_or(0),
            hints: draft.hints,
            solution: draft.solution,
        }),
        _ => Err(Faults::in_order(faults)),
    }
}

#[derive(Default)]
struct Draft {
    after: Option<Condition>,
    actions: Vec<LessonAction>,
    allowed: Vec<Kind>,
    goal: Option<Condition>,
    never: Option<Condition>,
    par: Option<u32>,
    hints: Vec<Caption>,
    learned: Option<Caption>,
    /// The condition to wait for before the next action of the solution.
    then: Option<Condition>,
    solution: Vec<(Option<Condition>, LessonAction)>,
}

impl Draft {
    fn take(&mut self, line: &Line<'_>, nodes: u32) -> Result<(), String> {
        let text = line.value.as_str();
        // Nodes can be added during a challenge, so the goal and the solution can refer to nodes that do not
        // exist yet.
        let all = raft_sim::Settings::NODES_MAX;
        match line.key {
            "after" => self.after = Some(condition::read(text, &[], nodes)?),
            "do" => self
                .actions
                .push(action::read(&mut Words::new(text, &[], nodes))?),
            "goal" => self.goal = Some(condition::read(text, &[], all)?),
            "never" => self.never = Some(condition::read(text, &[], all)?),
            "par" => {
                let par = text
                    .parse()
                    .map_err(|_| format!("`par` needs a number of moves, not \"{text}\""));
                self.par = Some(par?);
            }
            "then" => self.then = Some(condition::read(text, &[], all)?),
            "solve" => {
                let action = action::read(&mut Words::new(text, &[], all))?;
                self.solution.push((self.then.take(), action));
            }
            "allowed" => {
                for word in text.split(',').map(str::trim) {
                    let kind = Kind::WRITTEN.into_iter().find(|(written, _)| *written == word);
                    let (_, kind) = kind.ok_or_else(|| {
                        let kinds = Kind::WRITTEN.map(|(written, _)| written);
                        let fallback_hint = format!("write {}", kinds.join(", "));
                        let suggestion = suggest::closest(word, kinds);
                        format!(
                            "unknown kind of move \"{word}\"{}",
                            suggest::did_you_mean(suggestion, &fallback_hint)
                        )
                    })?;
                    self.allowed.push(kind);
                }
                // Sorted, so that the page shows the kinds of moves in the same order for every challenge.
                self.allowed.sort_unstable();
            }
            "learned" => header::text(self.learned.get_or_insert_default(), line)?,
            "hint" => match line.language {
                None => self.hints.push(Caption::english(text)),
                Some("de") => match self.hints.last_mut() {
                    Some(hint) => hint.set_text(raft_sim::story::Language::German, text.to_owned()),
                    None => return Err("`hint de` must follow the `hint` that it translates".into()),
                },
                Some(other) => return Err(header::unknown_language(line.key, other)),
            },
            key => {
                let fallback_hint = format!(
                    "a challenge has title, nodes, seed, speed, cluster, log, faq, {}",
                    CHALLENGE_KEYS.join(", ")
                );
                let suggestion = suggest::closest(key, CHALLENGE_KEYS.into_iter().chain(HEADER_KEYS));
                return Err(format!(
                    "unknown line \"{key}\"{}",
                    suggest::did_you_mean(suggestion, &fallback_hint)
                ));
            }
        }
        Ok(())
    }
}
