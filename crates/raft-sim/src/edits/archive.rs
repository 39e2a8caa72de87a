//! Keeps the shortest known way to each situation, so that later runs can start from the rare ones.
//!
//! This is the archive of Go-Explore (Ecoffet and others, 2021).

use super::generate::pick;
use super::script::{Departed, Moment, Script, Step, Trigger};
use super::trial::Trial;
use crate::explore::generate::Rng;
use std::collections::BTreeMap;

/// Longer beginnings are not kept: their runs would be too long to show.
const BEGINNING_STEPS_MAX: usize = 40;
/// The runs that share the cost of playing a beginning.
pub(super) const RUNS_PER_BEGINNING: u64 = 4;
/// More draws prefer rare situations more strongly.
const DRAWS: u32 = 4;
/// An empty shelf is replaced by the one before it.
const SHELVES: [Departed; 4] = [Departed::Never, Departed::Earlier, Departed::Now, Departed::Now];

#[derive(Default)]
pub(super) struct Archive {
    /// Clusters of five have far more situations than clusters of three, and would crowd those out of a common shelf.
    shelves: BTreeMap<(u32, Departed), Shelf>,
}

#[derive(Default)]
struct Shelf {
    beginnings: Vec<Beginning>,
    positions: BTreeMap<(u64, bool, bool), usize>,
}

struct Beginning {
    script: Script,
    distance: u64,
    /// How often a run has come by, or has started here.
    visits: u64,
}

impl Archive {
    /// Takes the moments of a run.
    pub(super) fn add(&mut self, trial: &Trial) {
        let Script {
            nodes, sends_singly, ..
        } = trial.script;
        let is_short = |moment: &&Moment| moment.steps + moment.departures <= BEGINNING_STEPS_MAX;
        for moment in trial.moments.iter().filter(is_short) {
            let shelf = self.shelves.entry((nodes, moment.departed)).or_default();
            let beginning = |visits| Beginning {
                script: up_to(&trial.script, moment),
                distance: moment.distance,
                visits,
            };
            let new = shelf.beginnings.len();
            let position = *shelf
                .positions
                .entry((moment.situation, moment.has_late_message, sends_singly))
                .or_insert(new);
            match shelf.beginnings.get_mut(position) {
                Some(known) if moment.distance < known.distance => *known = beginning(known.visits + 1),
                Some(known) => known.visits += 1,
                None => shelf.beginnings.push(beginning(1)),
            }
        }
    }

    /// Draws a few beginnings, and returns the one that was visited least.
    pub(super) fn draw(&mut self, rng: &mut Rng, nodes: u32) -> Option<&Script> {
        let wanted = (nodes, pick(rng, &SHELVES)?);
        let (_, shelf) = self
            .shelves
            .range_mut((nodes, Departed::Never)..=wanted)
            .next_back()?;
        let last = (shelf.beginnings.len() as u64).checked_sub(1)?;
        let drawn = (0..DRAWS).filter_map(|_| usize::try_from(rng.up_to(last)).ok());
        let rarest = drawn.min_by_key(|position| shelf.beginnings[*position].visits)?;
        let beginning = &mut shelf.beginnings[rarest];
        beginning.visits += RUNS_PER_BEGINNING;
        Some(&beginning.script)
    }
}

fn up_to(script: &Script, moment: &Moment) -> Script {
    let departures = std::iter::repeat_n(Step::Await(Trigger::Departure), moment.departures);
    Script {
        steps: (script.steps.iter().take(moment.steps).cloned())
            .chain(departures)
            .collect(),
        ..*script
    }
}
