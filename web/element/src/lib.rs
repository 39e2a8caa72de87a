//! The program behind the element `<raft-cluster>` and the npm package `raftarium`: a simulated Raft cluster
//! for JavaScript, which can also run without rendering.
//!
//! `raft-cluster.ts` defines the element. This program uses two parts of the page: `raft-lab` for the state, and
//! `stage` for the picture.

mod changes;
mod lesson;
mod names;
mod state;

use crate::changes::{Change, Changes};
use crate::names::{node, nodes};
use crate::state::{NodeState, State};
use raft_lab::actions::client;
use raft_lab::actions::scene::play_scene;
use raft_lab::modes::place::LogsPlace;
use raft_lab::playback::clock::Speed;
use raft_lab::visit::start::{parse_seed, standard_settings};
use raft_lab::{Lab, Selection};
use raft_narration::conditions::deviations::Deviations;
use raft_narration::conditions::variant::Variant;
use raft_narration::topology::recipient::Recipient;
use raft_sim::link::Link;
use raft_sim::{
    Action, EventId, Instant, NodeId, OPENING_SEED, Observed, Recording, Running, letter, text_file,
};
use raftarium_web::features::embed::lesson::is_hands_on;
use raftarium_web::i18n::{self, Language, set_language};
use raftarium_web::stage::Stage;
use raftarium_web::stage::layout::Insets;
use raftarium_web::stage::pointer::{Target, hit_test};
use raftarium_web::stage::scene::{Motion, Scene};
use raftarium_web::ui::geometry::{Point, Size};
use serde::Serialize;
use wasm_bindgen::prelude::*;
use web_sys::Element;

/// The longest simulated time that one call of [`Cluster::advance`] plays, in milliseconds: ten minutes.
const ADVANCE_MAX_MILLIS: f64 = 600_000.0;

/// A simulated cluster.
#[wasm_bindgen]
pub struct Cluster {
    lab: Lab,
    stage: Option<Stage>,
    changes: Changes,
    /// Time of the previous animation frame, in milliseconds. `None` before the first frame and after a
    /// pause.
    last_frame: Option<f64>,
}

/// Converts an error to a JavaScript `Error`, because programs expect one in `catch`.
#[allow(clippy::needless_pass_by_value, reason = "`map_err` passes the value")]
fn error(text: impl ToString) -> JsError {
    JsError::new(&text.to_string())
}

fn to_js(value: &impl Serialize) -> Result<JsValue, JsError> {
    value
        .serialize(&serde_wasm_bindgen::Serializer::json_compatible())
        .map_err(error)
}

/// Sets the language of all texts, for all clusters: `de` for German, otherwise English.
#[wasm_bindgen(js_name = speak)]
pub fn speak_language(language: &str) {
    set_language(if language.starts_with("de") {
        Language::German
    } else {
        Language::English
    });
}

/// Returns the text to which the browser has decoded a lesson file, unless the file is in another encoding.
#[wasm_bindgen(js_name = checkText)]
pub fn check_text(file: &[u8], decoded: &str) -> Result<String, JsError> {
    text_file::check(file, decoded).map_err(error)
}

#[wasm_bindgen]
impl Cluster {
    /// Creates a cluster of `nodes` nodes, at the start of a new run. `seed` is hexadecimal, as in the page's
    /// links. With `writing`, the client keeps writing. `raft` is `figure-2` or `extensions`, also for
    /// scenes and given logs. The run is paused.
    #[wasm_bindgen(constructor)]
    pub fn new(
        nodes: Option<u32>,
        seed: Option<String>,
        writing: Option<bool>,
        raft: Option<String>,
    ) -> Result<Self, JsError> {
        let mut settings = standard_settings();
        settings.nodes = nodes.unwrap_or(settings.nodes);
        let seed = match seed {
            Some(text) => parse_seed(&text)
                .ok_or_else(|| error(format!("a seed has up to 16 hexadecimal digits; got {text:?}")))?,
            None => OPENING_SEED,
        };
        let variant = match raft {
            Some(name) => Variant::parse(&name)
                .ok_or_else(|| error(format!("raft is figure-2 or extensions; got {name:?}")))?,
            None => Variant::default(),
        };
        let run = variant.start(settings, seed, None).map_err(error)?;
        let mut lab = Lab::with(run, Speed::default());
        client::set_writing(&mut lab, writing.unwrap_or(false));
        lab.play(false);
        Ok(Self::with(lab))
    }

    fn with(lab: Lab) -> Self {
        let changes = Changes::new(lab.cluster());
        Self {
            lab,
            stage: None,
            changes,
            last_frame: None,
        }
    }

    /// Opens a run from a link, from the part of a link after the `#`, or from a saved recording. The run is
    /// paused at the event in the link, or at its start if there is no event. A link to a lesson or to a step of
    /// the tour begins that lesson, and `#logs/1,1,4/1,1/-` starts from these logs.
    pub fn open(&mut self, recording: &str) -> Result<(), JsError> {
        let fragment = recording
            .split_once('#')
            .map_or(recording, |(_, fragment)| fragment)
            .trim();
        let (recording, event) = if recording.trim_start().starts_with('{') {
            (Recording::from_json(recording).map_err(error)?, None)
        } else if let Some(table) = LogsPlace::parse(fragment).filter(|logs| !logs.rows.is_empty()) {
            let table = table
                .table()
                .map_err(|why| error(why.sentence(i18n::language())))?;
            let run = Deviations::default().start_at(&table, Variant::of(self.lab.cluster()));
            (run.recording(), None)
        } else if let Some(begun) = lesson::follow(fragment, &mut self.lab) {
            self.begin_again();
            return begun.map_err(error);
        } else {
            let link = Link::from_address(recording).map_err(error)?;
            (link.recording, link.event)
        };
        self.lab.open(&recording).map_err(error)?;
        match event {
            Some(event) => self.seek_event(event.0)?,
            None => self.lab.seek(Instant::ZERO),
        }
        self.begin_again();
        Ok(())
    }

    /// Opens a scene, and pauses it shortly before its first interesting event. `name` is `stop-leader`,
    /// `split-network`, `two-leaders`, `split-vote`, `uneven-logs` or `lose-messages`.
    pub fn scene(&mut self, name: &str) -> Result<(), JsError> {
        let scene = names::scene(name)?;
        let speed = self.lab.speed();
        if play_scene(&mut self.lab, scene, None).is_none() {
            return Err(error("this scene does not work in this version"));
        }
        self.lab.set_speed(speed);
        self.lab.play(false);
        self.lab.dismiss();
        self.begin_again();
        Ok(())
    }

    /// Begins a lesson, given as the text of a lesson file.
    pub fn lesson(&mut self, text: &str) -> Result<(), JsError> {
        lesson::begin(text, None, &mut self.lab).map_err(error)?;
        self.begin_again();
        Ok(())
    }

    fn begin_again(&mut self) {
        self.changes = Changes::new(self.lab.cluster());
        self.last_frame = None;
    }

    // ---- time ----

    /// Plays the run for this simulated time, in milliseconds.
    pub fn advance(&mut self, millis: f64) {
        let to = self
            .lab
            .now()
            .0
            .saturating_add(micros(millis.min(ADVANCE_MAX_MILLIS)));
        self.lab.advance_to(Instant(to));
    }

    /// Goes to this simulated time, in milliseconds, but not beyond the end of the run.
    pub fn seek(&mut self, millis: f64) {
        self.lab.seek(Instant(micros(millis)));
    }

    /// Goes to the instant just after an event, and pauses. `event` is the number of the event, as in links.
    #[wasm_bindgen(js_name = seekEvent)]
    pub fn seek_event(&mut self, event: u64) -> Result<(), JsError> {
        let found = self.lab.go_to_event(EventId(event));
        found
            .then_some(())
            .ok_or_else(|| error(format!("the run ends before event {event}")))
    }

    /// Plays the next event, and pauses.
    pub fn step(&mut self) {
        self.lab.step();
    }

    /// Goes back by one event, and pauses.
    #[wasm_bindgen(js_name = stepBack)]
    pub fn step_back(&mut self) {
        self.lab.step_back();
    }

    /// Plays or pauses the run. While it plays, each call of `frame` advances the simulated time.
    pub fn play(&mut self, playing: bool) {
        self.lab.play(playing);
        self.last_frame = None;
    }

    /// Sets the speed of simulated time, such as `1/50` or `2`.
    #[wasm_bindgen(js_name = setSpeed)]
    pub fn set_speed(&mut self, speed: &str) -> Result<(), JsError> {
        let parsed = Speed::parse(speed).map_err(|_| {
            error(format!(
                "a speed is a number or a fraction from 1/1000 to 10, such as 1/50; got {speed:?}"
            ))
        })?;
        self.lab.set_speed(parsed);
        Ok(())
    }

    // ---- actions ----

    /// Returns the node with this name, such as `B`.
    fn named(&self, name: &str) -> Result<NodeId, JsError> {
        let node = node(name)?;
        match self.lab.cluster().running(node) {
            Some(_) => Ok(node),
            None => Err(error(format!("there is no node {}", letter(node)))),
        }
    }

    fn act(&mut self, action: Action) -> Result<(), JsError> {
        let done = self.lab.act(action);
        self.outcome(done)
    }

    /// Turns the notice about a refused action into an error.
    fn outcome(&mut self, done: bool) -> Result<(), JsError> {
        if done {
            return Ok(());
        }
        let why = self.lab.notice().map(|notice| notice.text.clone());
        self.lab.dismiss();
        Err(error(why.unwrap_or_default()))
    }

    /// Crashes a node, such as `B`, or the leader if no node is named. It keeps only what is on its disk.
    pub fn stop(&mut self, name: Option<String>) -> Result<(), JsError> {
        let node = if let Some(name) = name {
            self.named(&name)?
        } else {
            let leader = self.lab.cluster().leader();
            leader.ok_or_else(|| error("there is no leader to stop; let time pass until one is elected"))?
        };
        self.act(Action::Stop { node })
    }

    /// Starts a stopped node, or lets a paused one continue.
    pub fn start(&mut self, name: &str) -> Result<(), JsError> {
        let node = self.named(name)?;
        let paused = self.lab.cluster().running(node) == Some(Running::Paused);
        self.act(if paused {
            Action::Resume { node }
        } else {
            Action::Restart { node }
        })
    }

    /// Pauses a node. It keeps its memory, and messages to it are queued.
    pub fn pause(&mut self, name: &str) -> Result<(), JsError> {
        self.act(Action::Pause {
            node: self.named(name)?,
        })
    }

    /// Makes a node start an election.
    pub fn campaign(&mut self, name: &str) -> Result<(), JsError> {
        self.act(Action::TimeOut {
            node: self.named(name)?,
        })
    }

    /// Cuts the link between two nodes.
    pub fn cut(&mut self, a: &str, b: &str) -> Result<(), JsError> {
        self.act(Action::CutBoth {
            a: self.named(a)?,
            b: self.named(b)?,
        })
    }

    /// Restores the link between two nodes.
    pub fn restore(&mut self, a: &str, b: &str) -> Result<(), JsError> {
        self.act(Action::MendBoth {
            a: self.named(a)?,
            b: self.named(b)?,
        })
    }

    /// Restores all links.
    #[wasm_bindgen(js_name = restoreAll)]
    pub fn restore_all(&mut self) -> Result<(), JsError> {
        self.act(Action::MendAll)
    }

    /// Separates these nodes, such as `AB`, from all others.
    pub fn split(&mut self, group: &str) -> Result<(), JsError> {
        let group = nodes(group)?;
        self.act(Action::Partition { groups: vec![group] })
    }

    /// Sends a client's request, such as `set x 5` or `get x`, to a node, or to the leader.
    pub fn send(&mut self, command: &str, to: Option<String>) -> Result<(), JsError> {
        let node = match to {
            Some(name) => self.named(&name)?,
            None => Recipient::Leader.node(self.lab.cluster()),
        };
        self.act(Action::Submit {
            node,
            command: command.to_owned(),
        })
    }

    /// Lets the client send one write after another. `false` stops that.
    #[wasm_bindgen(js_name = keepWriting)]
    pub fn keep_writing(&mut self, on: Option<bool>) -> Result<(), JsError> {
        let done = client::set_writing(&mut self.lab, on.unwrap_or(true));
        self.outcome(done)
    }

    // ---- state ----

    /// Returns the state of the run.
    #[wasm_bindgen(unchecked_return_type = "State")]
    pub fn state(&self) -> Result<JsValue, JsError> {
        to_js(&State::of(&self.lab))
    }

    /// Returns the state of each node.
    #[wasm_bindgen(unchecked_return_type = "NodeState[]")]
    pub fn nodes(&self) -> Result<JsValue, JsError> {
        let cluster = self.lab.cluster();
        let nodes = cluster.node_ids().filter_map(|node| NodeState::of(cluster, node));
        to_js(&nodes.collect::<Vec<_>>())
    }

    /// Returns what has changed since the last call.
    #[wasm_bindgen(unchecked_return_type = "Change[]")]
    pub fn changes(&mut self) -> Result<JsValue, JsError> {
        let changes: Vec<Change> = self.changes.take(self.lab.cluster());
        to_js(&changes)
    }

    /// Returns the run as text, for the part of a link after the `#`.
    pub fn link(&self) -> Result<String, JsError> {
        let link = Link {
            recording: self.lab.recording(),
            event: self.lab.event(),
        };
        link.to_fragment().map_err(error)
    }

    // ---- picture ----

    /// Shows the cluster in an element.
    #[wasm_bindgen(js_name = drawIn)]
    pub fn draw_in(&mut self, host: &Element) -> Result<(), JsError> {
        let stage = self.stage.get_or_insert_default();
        host.append_child(stage.element())
            .map_err(|_| error("the element accepts no children"))?;
        Ok(())
    }

    /// Sets the size of the picture in pixels.
    pub fn resize(&mut self, width: f64, height: f64) {
        let insets = Insets {
            top: 4.0,
            bottom: 4.0,
        };
        if let Some(stage) = &mut self.stage {
            stage.resize(Size::new(width, height), insets);
        }
    }

    /// Draws an animation frame. `millis` is the time of the frame, and `reduced_motion` turns smooth motion off.
    /// Returns whether more frames are needed.
    pub fn frame(&mut self, millis: f64, reduced_motion: bool) -> bool {
        let elapsed = self.last_frame.replace(millis).map_or(0.0, |last| millis - last);
        self.lab.frame(micros(elapsed));
        if let Some(stage) = &mut self.stage {
            let motion = if reduced_motion {
                Motion::Stepped
            } else {
                Motion::Smooth
            };
            stage.set_reduced_motion(reduced_motion);
            stage.look(self.lab.focus());
            stage.paint(
                self.lab.cluster(),
                &Scene::of(&self.lab, motion),
                None,
                self.lab.history().wall(),
            );
        }
        let runs = self.lab.playing() || self.stage.as_ref().is_some_and(Stage::moves);
        if !runs {
            self.last_frame = None;
        }
        runs
    }

    /// Forgets the time of the last frame, so that the next frame does not advance the simulated time.
    #[wasm_bindgen(js_name = forgetFrame)]
    pub fn forget_frame(&mut self) {
        self.last_frame = None;
    }

    /// Goes on to the next step of a lesson.
    #[wasm_bindgen(js_name = goOn)]
    pub fn go_on(&mut self) {
        self.lab.go_on();
    }

    /// Presses a button of a lesson. `state().lesson.buttons` says what each of them does now.
    #[wasm_bindgen(js_name = pressButton)]
    pub fn press_button(
        &mut self,
        #[wasm_bindgen(unchecked_param_type = "keyof LessonState[\"buttons\"]")] button: &str,
    ) {
        lesson::press(button, &mut self.lab);
    }

    /// Chooses an answer to the question of a lesson, counted from 0, and lets the run show the right one.
    pub fn answer(&mut self, index: usize) {
        self.lab.guess(index);
    }

    /// Moves the keyboard focus from a node, link, message or log entry of the picture in the direction of a
    /// key. Returns false if the key has no such meaning at `from`.
    pub fn rove(&self, from: &Element, key: &str) -> bool {
        self.stage.as_ref().is_some_and(|stage| stage.rove(from, key))
    }

    /// Reacts to a click on a node or a link of the picture: stops or starts the node, cuts or heals the
    /// link. `x` and `y` are the pointer's position in the window; a key has none. A chapter ignores clicks
    /// outside its exercises, because its sentences need the cluster as it is.
    pub fn click(&mut self, target: &Element, x: f64, y: f64) -> Result<(), JsError> {
        if self.lab.is_in_lesson() && !is_hands_on(&self.lab) {
            return Ok(());
        }
        match Target::of(&hit_test(target, Point::new(x, y))) {
            Target::Selection(Selection::Node(node)) => {
                let name = letter(node).to_string();
                match self.lab.cluster().running(node) {
                    Some(Running::Running) => self.stop(Some(name)),
                    _ => self.start(&name),
                }
            }
            Target::Link(a, b) => {
                self.lab.toggle_link(a, b);
                Ok(())
            }
            Target::Background | Target::Selection(_) | Target::Fold(_) | Target::Proof(_) => Ok(()),
        }
    }
}

/// Converts milliseconds to microseconds. Negative values and `NaN` become 0.
#[allow(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "the cast saturates"
)]
fn micros(millis: f64) -> u64 {
    (millis * 1_000.0) as u64
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn command_that_is_retried_through_a_failover_is_applied_once() {
        let mut element = Cluster::new(None, Some("2a".to_owned()), None, None).unwrap();
        element.advance(2_000.0);
        element.send("add x 2", None).unwrap();
        // The followers have the entry, and the client has no answer.
        element.advance(55.0);
        element.stop(None).unwrap();
        element.advance(6_000.0);

        let cluster = element.lab.cluster();
        let successor = cluster.leader().unwrap();
        assert_eq!(cluster.machine(successor).unwrap().get("x"), Some(2));
        let last = cluster.node(successor).unwrap().status.last.index;
        assert!(cluster.is_repeat(successor, last), "the client has not retried");
    }
}
