//! A run that starts from a table of logs, or that leads from empty logs to one.

pub mod texts;

use crate::history::History;
use crate::history::branches::switch::Acted;
use crate::modes::panels::{is_at, play_to_next};
use crate::modes::{Mode, play_paced};
use crate::parts::Parts;
use crate::playback::Frame;
use crate::playback::pace::NoScript;
use raft_narration::conditions::past_actions;
use raft_narration::i18n::language;
use raft_narration::story::caption::{Caption, Remedy};
use raft_narration::strip::{Panel, Strip};
use raft_sim::given::{self, FIGURE_7, Table};
use raft_sim::{Action, Instant, NodeId};
use std::rc::Rc;

#[derive(Debug, Default)]
pub struct Given {
    /// The latest answer to how a table could arise.
    strip: Option<Rc<Strip>>,
}

/// Returns `true` if the cluster in sight is the untouched table. Its rules may differ from the paper's.
pub(crate) fn is_at_table(history: &History) -> bool {
    let mut actions = past_actions(history.run()).iter().map(|done| &done.action);
    history.now() == Instant::ZERO
        && matches!(actions.next(), Some(Action::StartFromLogs { .. }))
        && actions.all(|action| matches!(action, Action::Figure2Only | Action::EditRule { .. }))
}

/// Returns the election that the paper's figure 7 is about, while figure 2 is at that table. Its leader L is stopped there.
fn election_of_figure_7(history: &History) -> Option<Remedy> {
    let cluster = history.cluster();
    let is_offered = cluster.is_figure_2_only()
        && is_at_table(history)
        && cluster.given() == Table::parse(FIGURE_7).ok().as_ref();
    let node = NodeId(1);
    is_offered.then(|| Remedy {
        label: texts::ELECT_L.into(),
        actions: vec![Action::Restart { node }, Action::TimeOut { node }],
    })
}

impl Given {
    pub(super) fn history_of(&mut self, table: &Table) -> Rc<Strip> {
        self.strip.take_if(|strip| {
            strip.language != language() || strip.answer().is_none_or(|answer| answer.table != *table)
        });
        Rc::clone(self.strip.get_or_insert_with(|| Rc::new(Strip::of_table(table))))
    }

    /// Makes the strip for a run towards a table, which may have come from a link or a reload.
    pub(super) fn follow(&mut self, history: &History) {
        let cluster = history.cluster();
        if let Some(table) = cluster.given().filter(|_| cluster.first_logs().is_none()) {
            self.history_of(table);
        }
    }

    /// Returns the panels of the run in sight, unless the user has acted in it.
    pub(crate) fn panels(&self, history: &History) -> Option<&[Panel]> {
        let strip = self.strip.as_ref()?;
        (strip.recording().is_some() && strip.is_of(history.run())).then_some(&strip.panels)
    }

    /// Returns the caption at the table, and at the end of each term on the way to it.
    pub(super) fn result(&self, history: &History) -> Option<Caption> {
        if is_at_table(history) {
            return Some(Caption {
                says: texts::STARTS_HERE.into(),
                why: texts::STARTS_HERE_WHY.into(),
                remedy: election_of_figure_7(history),
                ..Caption::default()
            });
        }
        let panels = self.panels(history)?;
        let position = panels.iter().position(|panel| is_at(panel, history.cluster()))?;
        let (term, waits) = (panels[position].term, position + 1 < panels.len());
        Some(Caption {
            says: texts::end_of_term(term, waits),
            why: panels[position].says.clone(),
            waits,
            ..Caption::default()
        })
    }
}

impl Mode for Given {
    /// The action has dropped the rest of a proof.
    fn after_action(&mut self, parts: &mut Parts, _: &Acted) {
        given::abandon_proof(parts.history.run_mut());
    }

    fn play(&mut self, parts: &mut Parts, frame: Frame) {
        match self.panels(&parts.history) {
            Some(panels) => play_to_next(panels, parts, frame),
            None => play_paced(parts, &mut NoScript, frame, None),
        }
    }

    fn caption(&self, history: &History, story: Caption) -> Caption {
        self.result(history).unwrap_or(story)
    }

    fn announcement(&self, history: &History) -> Option<String> {
        self.result(history)
            .map(|caption| caption.says + " " + &caption.why)
    }
}
