//! Starting a scene, and returning from it to the previous run.

use crate::browser::address;
use crate::features::pointer::wall_around;
use crate::features::request::{Reply, Request};
use crate::features::runs::Runs;
use crate::features::scenes::texts;
use crate::lab::Lab;
use crate::lab::control::Showing;
use crate::lab::scenes::{Cast, Scene};
use crate::stage::Stage;

#[derive(Default)]
pub struct ScenePlayer {
    /// The most recently started scene.
    showing: Option<Showing>,
    /// What to watch for in that scene, until the user closes it.
    hint: Option<String>,
}

impl ScenePlayer {
    pub fn play(&mut self, scene: Scene, lab: &mut Lab, runs: &mut Runs, stage: &Stage) -> Reply {
        if lab.visits() {
            runs.go_home(lab);
            address::set_fragment(None);
        }
        runs.unlink(lab);
        runs.before_new_run(lab);
        let reply = Reply::from(Request::Uncover).and(Request::ShowAll);
        let nodes_before = lab.cluster().nodes();
        let Some((showing, cast)) = lab.play_scene(scene, self.showing) else {
            lab.complain(texts::FAILED);
            return reply;
        };
        self.showing = Some(showing);
        let (nodes, watch) = (lab.cluster().nodes(), texts::watch(&cast));
        self.hint = Some(match nodes == nodes_before {
            true => watch,
            false => format!("{} {watch}", texts::other_size(nodes)),
        });
        runs.after_new_run(lab);
        if let Cast::SplitNetwork { few, .. } | Cast::TwoLeaders { few, .. } = &cast {
            lab.stand_wall(few, wall_around(stage, few));
        }
        // Close the card of the selected node, because it would hide a part of the scene.
        if lab.selection().is_some() {
            reply.and(Request::Select(None))
        } else {
            reply
        }
    }

    /// Returns the current scene, and true if there is an earlier run to return to.
    pub fn current(&self, lab: &Lab) -> Option<(Scene, bool)> {
        let showing = self.showing.filter(|showing| lab.shows(showing))?;
        Some((showing.scene, showing.back.is_some()))
    }

    /// Returns the hint of the current scene.
    pub fn hint(&self, lab: &Lab) -> Option<&str> {
        self.current(lab).and(self.hint.as_deref())
    }

    pub fn close_hint(&mut self) {
        self.hint = None;
    }

    /// Returns from a scene to the previous run, which continues where the user left it.
    pub fn go_back(&mut self, lab: &mut Lab) {
        let back = self.showing.take().filter(|showing| lab.shows(showing));
        if !back.is_some_and(|showing| lab.leave_scene(&showing)) {
            lab.switch_back();
        }
    }
}
