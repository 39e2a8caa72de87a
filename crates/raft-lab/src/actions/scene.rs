//! Plays a scene in a branch of its own, and returns from it.

use crate::Lab;
use crate::command::Command;
use crate::history::History;
use crate::history::branches::BranchId;
use crate::playback::clock::Speed;
use crate::scenes::{PreparedScene, Scene, SceneNodes};
use raft_narration::conditions::variant::Variant;
use raft_sim::Instant;

/// A scene starts at this speed or slower, so that the user can follow it.
pub(super) const SCENE_SPEED_MAX: Speed = Speed::new(1, 50);

/// A scene that is shown as a branch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ShownScene {
    pub scene: Scene,
    run: BranchId,
    /// Number of actions that belong to the scene. The run has more if the user has acted in it.
    actions: usize,
    /// The state to return to, or `None` if nothing had happened in the previous run.
    pub back: Option<ReturnPoint>,
}

/// The state to return to after a scene.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReturnPoint {
    run: BranchId,
    at: Instant,
    playing: bool,
    speed: Speed,
}

impl ShownScene {
    /// Returns `true` if the branch of the scene is the current one.
    pub fn is_current(&self, history: &History) -> bool {
        history.branches().current() == self.run
    }

    /// Returns `true` if the scene is shown and the user has neither acted nor written anything in it.
    fn is_untouched(&self, history: &History) -> bool {
        self.is_current(history) && history.run().actions().len() == self.actions && !history.has_words()
    }

    /// Deletes the branch of the scene. It cannot be restored, but the user can play the scene again.
    fn drop_branch(&self, history: &mut History) {
        let ids = history.branches().stored().map(|branch| branch.id);
        let others: Vec<_> = ids.filter(|id| *id != self.run).collect();
        history.branches_mut().keep_only(&others);
    }
}

/// Plays a scene and keeps the previous run, unless that is a scene in which the user did nothing. Returns the scene
/// and the roles of its nodes, or `None` if the scene cannot be played.
pub fn play_scene(
    lab: &mut Lab,
    scene: Scene,
    shown: Option<ShownScene>,
) -> Option<(ShownScene, SceneNodes)> {
    let PreparedScene { run, scene_nodes } = scene.stage_with(Variant::of(lab.cluster())).ok()?;
    // The way back leads to the user's own run.
    if lab.history().look().is_some() {
        lab.go_home();
    }
    let shown = shown.filter(|shown| shown.is_untouched(lab.history()));
    let here = ReturnPoint {
        run: lab.branches().current(),
        at: lab.now(),
        playing: lab.playing(),
        speed: lab.speed(),
    };
    let actions = run.actions().len();
    let way_back = lab.change(|parts, _| {
        let way_back = parts.start_run(run);
        if let Some(shown) = shown {
            shown.drop_branch(&mut parts.history);
        }
        parts.history.rename_current(Command::Scene(scene).label().now());
        way_back
    });
    if SCENE_SPEED_MAX.slower_than(lab.speed()) {
        lab.set_speed(SCENE_SPEED_MAX);
    }
    lab.play(true);
    lab.dismiss();
    let back = shown
        .map_or(Some(here), |shown| shown.back)
        .filter(|_| !way_back.is_empty());
    let run = lab.branches().current();
    Some((
        ShownScene {
            scene,
            run,
            actions,
            back,
        },
        scene_nodes,
    ))
}

/// Returns to the run before the scene, in its previous state. Returns `false` if that run was not kept or has been
/// deleted.
pub fn leave_scene(lab: &mut Lab, shown: &ShownScene) -> bool {
    let Some(back) = shown.back.filter(|back| lab.branches().get(back.run).is_some()) else {
        return false;
    };
    let is_untouched = shown.is_untouched(lab.history());
    lab.switch(back.run);
    if is_untouched {
        lab.change(|parts, _| shown.drop_branch(&mut parts.history));
    }
    lab.dismiss();
    lab.set_speed(back.speed);
    lab.seek(back.at);
    lab.play(back.playing);
    true
}
