//! Starting a scene, and returning from it to the previous run.

use crate::features::request::{Reply, Request};
use crate::features::scenes::texts;
use crate::stage::Stage;
use raft_lab::Lab;
use raft_lab::actions::scene::{ShownScene, leave_scene, play_scene};
use raft_lab::scenes::{Scene, SceneNodes};
use raft_lab::visit::runs::Runs;

#[derive(Default)]
pub struct ScenePlayer {
    /// The most recently started scene.
    shown_scene: Option<ShownScene>,
    /// What to watch for in that scene, until the user closes it.
    hint: Option<String>,
}

impl ScenePlayer {
    pub fn play(&mut self, scene: Scene, lab: &mut Lab, runs: &mut Runs, stage: &Stage) -> Reply {
        let reply = Reply::from(Request::RevealStage).and(Request::ShowAll);
        let play = |lab: &mut Lab| (lab.cluster().nodes(), play_scene(lab, scene, self.shown_scene));
        let (nodes_before, Some((shown_scene, scene_nodes))) = runs.replace_in_lab(lab, play) else {
            lab.show_error(texts::FAILED);
            return reply;
        };
        self.shown_scene = Some(shown_scene);
        let (nodes, watch) = (lab.cluster().nodes(), texts::watch(&scene_nodes));
        self.hint = Some(match nodes == nodes_before {
            true => watch,
            false => format!("{} {watch}", texts::cluster_resized(nodes)),
        });
        if let SceneNodes::SplitNetwork { minority, .. } | SceneNodes::TwoLeaders { minority, .. } =
            &scene_nodes
        {
            lab.change(|parts, _| {
                parts
                    .history
                    .show_wall(minority, stage.layout().wall_line_around(minority));
            });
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
        let shown_scene = self
            .shown_scene
            .filter(|shown_scene| shown_scene.is_current(lab.history()))?;
        Some((shown_scene.scene, shown_scene.back.is_some()))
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
        let back = self
            .shown_scene
            .take()
            .filter(|shown_scene| shown_scene.is_current(lab.history()));
        if !back.is_some_and(|shown_scene| leave_scene(lab, &shown_scene)) {
            lab.switch_back();
        }
    }
}
