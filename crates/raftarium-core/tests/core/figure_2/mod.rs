//! Compares `Variant::Figure2Only` with an independent model of Figure 2, input by input.

#![allow(clippy::cast_possible_truncation, reason = "logs and clusters are small")]

mod model;
mod pair;
mod run;
mod situations;

use model::{Role, Server, State};
use pair::Rpc;
use run::Run;
use std::collections::BTreeMap;
use std::fmt::Debug;

#[derive(Default)]
struct Findings {
    seed: u64,
    /// Describes the current input.
    input: String,
    /// The node and the model of the current run have different states.
    has_diverged: bool,
    /// How often each situation has occurred.
    situations: BTreeMap<&'static str, u64>,
    /// The first case of each kind of difference.
    differences: BTreeMap<&'static str, String>,
}

impl Findings {
    fn observe(&mut self, rpc: Option<&Rpc>, role: Role, before: &State, model: &Server) {
        for (situation, has_occurred) in situations::situations(rpc, role, before, model) {
            *self.situations.entry(situation).or_default() += u64::from(has_occurred);
        }
    }

    fn compare<T: PartialEq + Debug>(&mut self, what: &'static str, core: &T, model: &T) {
        if core != model {
            let (seed, input) = (self.seed, &self.input);
            let case = || format!("{what}: seed {seed}, {input}\n  core:  {core:?}\n  model: {model:?}\n");
            self.differences.entry(what).or_insert_with(case);
        }
    }
}

#[test]
fn core_without_extensions_behaves_like_model_of_figure_2() {
    let mut findings = Findings::default();
    for seed in sweep::sample(0..200) {
        Run::new(seed, &mut findings).play();
        if !findings.differences.is_empty() {
            break;
        }
    }

    let differences: String = findings.differences.into_values().collect();
    assert!(
        differences.is_empty(),
        "the core differs from the model:\n{differences}"
    );
    for (situation, count) in findings.situations {
        assert!(count > 0, "no run has reached this situation: {situation}");
    }
}
