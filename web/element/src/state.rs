//! The state of a run and its nodes, as JavaScript programs see it.

use crate::lesson::LessonState;
use raft_lab::Lab;

use raft_lessons::Progress;
use raft_sim::raft::Index;
use raft_sim::{Cluster, EntryText, NodeId, Observed, Role, Running, letter};
use raftarium_web::i18n::language;
use serde::Serialize;
use wasm_bindgen::prelude::wasm_bindgen;

/// The TypeScript types of the values that this program returns.
#[wasm_bindgen(typescript_custom_section)]
const TYPES: &str = r#"
/** The state of a run. */
export interface State {
  playing: boolean;
  /** Whether the client keeps writing. */
  writing: boolean;
  /** Such as "1/50". */
  speed: string;
  /** The simulated time, in milliseconds. */
  millis: number;
  /** The simulated time up to which the run has been played. */
  endMillis: number;
  /** The number of the latest event, as in links. */
  event: number | null;
  /** The running leader with the highest term, such as "B". */
  leader: string | null;
  /** The highest term of any node. */
  term: number;
  /** The highest commit index of any node. */
  commitIndex: number;
  /** The sentence that describes the latest event. In a lesson, the lesson's own text. */
  caption: string;
  /** The reason for that event. In a lesson, its open question or exercise, or the result of a challenge. */
  why: string;
  /** Only while a lesson is open. */
  lesson?: LessonState;
}

export interface NodeState {
  /** The letter of the node. */
  name: string;
  status: "running" | "paused" | "stopped";
  role: "follower" | "candidate" | "leader";
  term: number;
  /** The candidate that got the node's vote in this term. */
  vote: string | null;
  commitIndex: number;
  /** The entries that no snapshot has replaced. */
  log: Entry[];
}

export interface Entry {
  index: number;
  term: number;
  /** Such as "set x 5". Empty for an entry without a command, such as the first one of a term. */
  command: string;
  committed: boolean;
}

/** A change of the cluster. */
export type Change =
  /** There is another leader, or none. */
  | { type: "leader"; leader: string | null; term: number }
  /** The highest commit index has changed. */
  | { type: "commit"; index: number }
  | { type: "node"; node: string; status: NodeState["status"] };
"#;

#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct State {
    playing: bool,
    writing: bool,
    /// Such as `1/50`.
    speed: String,
    /// The simulated time, in milliseconds.
    millis: f64,
    /// The simulated time up to which the run has been played, in milliseconds.
    end_millis: f64,
    /// The number of the latest event, as in links.
    event: Option<u64>,
    /// The running leader with the highest term, if there is one.
    leader: Option<String>,
    /// The highest term of any node.
    term: u64,
    /// The highest commit index of any node.
    commit_index: u64,
    /// The sentence that describes the latest event. In a lesson, the lesson's own text.
    caption: String,
    /// The reason for that event. In a lesson, its open question or exercise, or the result of a challenge.
    why: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    lesson: Option<LessonState>,
}

impl State {
    pub(crate) fn of(lab: &Lab) -> Self {
        let cluster = lab.cluster();
        let cores = || cluster.node_ids().filter_map(|node| cluster.core(node));
        let lesson = LessonState::of(lab);
        let of_lesson = lesson.as_ref().and_then(|panel| lesson_texts(lab, panel));
        let (caption, why) = of_lesson.unwrap_or_else(|| {
            let caption = lab.caption();
            (caption.says, caption.why)
        });
        Self {
            playing: lab.playing(),
            writing: cluster.is_writing(),
            speed: lab.speed().to_string(),
            millis: millis(lab.now().0),
            end_millis: millis(lab.end().0),
            event: lab.event().map(|event| event.0),
            leader: cluster.leader().map(|node| letter(node).to_string()),
            term: cores().map(|core| core.term().0).max().unwrap_or(0),
            commit_index: cores().map(|core| core.commit_index().0).max().unwrap_or(0),
            caption,
            why,
            lesson,
        }
    }
}

/// Returns the caption of a lesson, and its open question or exercise, or the result of a challenge.
fn lesson_texts(lab: &Lab, panel: &LessonState) -> Option<(String, String)> {
    if let Some(game) = lab.modes().challenge() {
        let learned = game.challenge().learned.as_ref().filter(|_| game.is_solved());
        let says = learned.unwrap_or(&game.challenge().task);
        return Some((says.plain(language()), panel.result.clone()));
    }
    let guide = lab.modes().chapter()?.guide();
    let is_done = guide.progress() == Progress::Done;
    let open = if is_done { "" } else { &panel.task };
    Some((guide.stop().says(is_done).plain(language()), open.to_owned()))
}

#[allow(clippy::cast_precision_loss, reason = "below 2^53 for some hundred years")]
pub(crate) fn millis(micros: u64) -> f64 {
    micros as f64 / 1_000.0
}

pub(crate) const fn status(running: Running) -> &'static str {
    match running {
        Running::Running => "running",
        Running::Paused => "paused",
        Running::Stopped => "stopped",
    }
}

#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct NodeState {
    /// The letter of the node.
    name: String,
    /// `running`, `paused` or `stopped`.
    status: &'static str,
    /// `follower`, `candidate` or `leader`.
    role: &'static str,
    term: u64,
    /// The candidate that got the node's vote in this term.
    vote: Option<String>,
    commit_index: u64,
    /// The entries that no snapshot has replaced.
    log: Vec<Entry>,
}

#[derive(Clone, Debug, PartialEq, Serialize)]
pub(crate) struct Entry {
    index: u64,
    term: u64,
    /// Such as `set x 5`. Empty for an entry without a command, such as the first one of a term.
    command: String,
    committed: bool,
}

impl NodeState {
    pub(crate) fn of(cluster: &Cluster, node: NodeId) -> Option<Self> {
        let view = Observed::node(cluster, node)?;
        let seen = view.status;
        let entries = (seen.base.index.0 + 1..=seen.last.index.0).filter_map(|index| {
            let entry = cluster.entry(node, Index(index))?;
            let command = match entry.text {
                EntryText::Command(command) => command.to_string(),
                _ => String::new(),
            };
            Some(Entry {
                index: entry.id.index.0,
                term: entry.id.term.0,
                command,
                committed: entry.committed,
            })
        });
        Some(Self {
            name: letter(node).to_string(),
            status: status(view.running),
            role: match seen.role {
                Role::Leader => "leader",
                Role::Candidate | Role::PreCandidate => "candidate",
                Role::Follower => "follower",
            },
            term: seen.term.0,
            vote: seen.vote.map(|node| letter(node).to_string()),
            commit_index: seen.commit.0,
            log: entries.collect(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_lab::playback::clock::Speed;
    use raft_lessons::{Challenge, Chapter};
    use raft_sim::{Action, Settings};

    /// The lesson and the challenge in the documentation.
    fn documented() -> [&'static str; 2] {
        let mut blocks = include_str!("../../../docs/lessons.md")
            .split("```text\n")
            .skip(1);
        ["chapter: ", "challenge: "].map(|key| {
            let mut texts = blocks.by_ref().map(|block| block.split_once("```").unwrap().0);
            texts.find(|text| text.contains(key)).unwrap()
        })
    }

    fn lab() -> Lab {
        Lab::new(Settings::plain(), 7, Speed::default()).unwrap()
    }

    fn texts(lab: &Lab) -> [String; 2] {
        let State { caption, why, .. } = State::of(lab);
        [caption, why]
    }

    #[test]
    fn caption_of_a_lesson_is_its_own_text() {
        let mut lab = lab();
        let lesson = "chapter: mine\ntitle: Mine\nsummary: Mine.\nnodes: 3\nstop: first\n\
            say: Three nodes elect a [leader].\nwait: is elected\ndone: One of the three nodes is the [leader].\n";
        lab.begin_chapter(Chapter::parse(lesson).unwrap(), None, 0);
        assert_eq!(texts(&lab), ["Three nodes elect a leader.", ""]);
        lab.go_on();
        assert_eq!(texts(&lab), ["One of the three nodes is the leader.", ""]);
    }

    #[test]
    fn questions_and_exercises_of_a_lesson_are_shown_until_they_are_done() {
        let lesson = "chapter: mine\ntitle: Mine\nsummary: Mine.\nnodes: 3\n\
            stop: asks\nsay: Wait.\nask: Who wins?\nanswer: A | A leads\nanswer: Another | not A leads\nwait: is elected\n\
            stop: tries\nsay: Act.\ntry: Stop B.\nuntil: B is stopped\nshow: stop B\n";
        let mut lab = lab();
        lab.begin_chapter(Chapter::parse(lesson).unwrap(), None, 0);
        assert_eq!(texts(&lab), ["Wait.", "Who wins?"]);
        lab.go_on();
        assert_eq!(texts(&lab), ["Wait.", ""]);
        lab.go_on();
        assert_eq!(texts(&lab), ["Act.", "Stop B."]);
        lab.act(Action::Stop { node: NodeId(2) });
        assert_eq!(texts(&lab), ["Act.", ""]);
    }

    #[test]
    fn caption_of_a_challenge_is_its_task_and_then_what_it_teaches() {
        let mut lab = lab();
        lab.begin_challenge(Challenge::parse(documented()[1]).unwrap(), None);
        assert_eq!(texts(&lab), ["Make C the leader.", ""]);
        lab.show_solution();
        (0..100).for_each(|_| lab.frame(100_000));
        let [learned, result] = texts(&lab);
        assert_eq!(learned, "The node that times out first usually wins.");
        assert!(result.starts_with("Solved."), "{result}");
    }
}
