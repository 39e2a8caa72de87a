//! The plan of fault runs: everything that determines a run except its number.

use crate::arguments::by_name::{self, RULES};
use crate::arguments::values::{duration, number};
use crate::error::Error;
use crate::interrupt::Stop;
use crate::output::format::exact_duration;
use raft_sim::faults::{FaultProfile, FaultRun};
use raft_sim::goal::Goal;
use raft_sim::mutants::Mutant;
use raft_sim::search::Search;
use raft_sim::{Micros, Settings};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ops::Range;

/// Number of events between two checks for an interrupt.
pub(crate) const EVENTS_PER_SLICE: u64 = 20_000;

/// Everything that determines a run except its number. Part of the format of `simulate --out`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Plan {
    /// The minimum length of each run, in simulated time. A run is shorter only if it ends with a violation.
    pub time: Micros,
    #[serde(rename = "weather")]
    pub profile: Profile,
    /// Settings that override those of the profile.
    #[serde(rename = "dials")]
    pub settings: BTreeMap<String, u16>,
    /// The rules that are switched off.
    pub mutants: Vec<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, clap::ValueEnum)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Profile {
    /// Random for each run: some faults often, others never.
    Swarm,
    /// All faults, each of them rare.
    Usual,
    /// No faults, no changes and no clients, except those that you add with `--set`.
    Calm,
}

/// The options that determine the plan.
#[derive(clap::Args, Debug)]
#[command(next_help_heading = "Fault options")]
pub(crate) struct PlanArgs {
    /// Simulated length of each run.
    #[arg(long, value_name = "DURATION", value_parser = duration, default_value = "10s")]
    time: Micros,
    /// Which faults occur, and how often.
    #[arg(long, value_enum, default_value_t = Profile::Swarm)]
    profile: Profile,
    /// Change a setting in every run, for example crash=500. `raftarium settings` lists them.
    #[arg(long = "set", value_name = "NAME=N", value_parser = setting)]
    settings: Vec<(String, u16)>,
    /// Number of nodes at the start [default: random].
    #[arg(long, value_name = "N", value_parser = number(1..=FaultProfile::NODES_MAX))]
    nodes: Option<u16>,
    /// Switch off a rule in every run. `raftarium mutants --list` lists them.
    #[arg(long = "mutant", value_name = "RULE", value_parser = RULES, hide_possible_values = true)]
    mutants: Vec<&'static Mutant>,
}

/// Parses `NAME=N`, and checks that the setting exists and can have this value.
fn setting(text: &str) -> Result<(String, u16), String> {
    let parts = text
        .split_once('=')
        .and_then(|(name, value)| Some((name.trim(), value.trim().parse().ok()?)));
    let (given, value) = parts.ok_or("write the name of a setting and its value, as in crash=500")?;
    let mut settings = FaultProfile::default();
    let all: Vec<_> = settings.iter().map(|(name, _)| name).collect();
    let Some(name) = by_name::find(given, all.iter().copied()) else {
        let suggestion = by_name::suggestion(given, all.iter().copied());
        return Err(format!(
            "there is no setting {given:?}.{suggestion} `raftarium settings` lists all of them"
        ));
    };
    let _ = settings.set(name, value);
    settings.validate().map_err(|error| error.to_string())?;
    Ok((name.to_owned(), value))
}

impl PlanArgs {
    pub(crate) fn plan(&self) -> Plan {
        let nodes = self.nodes.map(|nodes| ("nodes".to_owned(), nodes));
        Plan {
            time: self.time,
            profile: self.profile,
            settings: self.settings.iter().cloned().chain(nodes).collect(),
            mutants: self.mutants.iter().map(|rule| rule.name.to_owned()).collect(),
        }
    }
}

impl Plan {
    pub(crate) fn begin(&self, number: u64) -> FaultRun {
        let run = FaultRun::begin(number, self.time, self.fault_settings(number), |settings| {
            self.switch_rules_off(settings);
        });
        // The settings and rules were checked when the plan was parsed.
        run.expect("a plan has valid settings")
    }

    /// Returns the number of the nth run in a search for violations. With the profile `Swarm`, every third
    /// run is a corner case.
    pub(crate) fn nth(&self, n: u64) -> u64 {
        let corners = n / 3;
        match self.profile {
            Profile::Swarm if n % 3 == 2 => FaultProfile::FIRST_EXTREME_RUN + corners,
            Profile::Swarm => n - corners,
            Profile::Usual | Profile::Calm => n,
        }
    }

    /// Simulates the run with this number. Returns `None` if the command was interrupted before the end of
    /// the run.
    pub(crate) fn run(&self, number: u64, stop: &Stop) -> Option<FaultRun> {
        let mut run = self.begin(number);
        while !run.advance(EVENTS_PER_SLICE) {
            if stop.is_set() {
                return None;
            }
        }
        Some(run)
    }

    /// Creates a search for `goal` in the runs with these numbers.
    pub(crate) fn search(&self, goal: Goal, numbers: Range<u64>) -> Search {
        let (faults, rules) = (self.clone(), self.clone());
        Search::new(goal, numbers, self.time)
            .with_profiles(move |number| faults.fault_settings(number))
            .with(move |settings| rules.switch_rules_off(settings))
    }

    fn fault_settings(&self, number: u64) -> FaultProfile {
        let mut settings = match self.profile {
            Profile::Swarm => FaultProfile::swarm(number),
            Profile::Usual => FaultProfile::default(),
            Profile::Calm => FaultProfile::calm(),
        };
        for (name, value) in &self.settings {
            let _ = settings.set(name, *value);
        }
        settings
    }

    fn switch_rules_off(&self, settings: &mut Settings) {
        for mutant in &self.mutants {
            let _ = switch_off(mutant, settings);
        }
    }

    /// Checks that the settings and rules of a plan exist, and that the settings have valid values. Needed
    /// for a plan from a file.
    pub(crate) fn check(&self) -> Result<(), Error> {
        for (name, value) in &self.settings {
            setting(&format!("{name}={value}")).map_err(Error::Usage)?;
        }
        let mut settings = Settings::default();
        self.mutants
            .iter()
            .try_for_each(|mutant| switch_off(mutant, &mut settings))
    }

    /// Returns the command-line options that select this plan.
    pub(crate) fn options(&self) -> String {
        let mut options = format!("--time {}", exact_duration(self.time).replace(' ', ""));
        match self.profile {
            Profile::Swarm => {}
            Profile::Usual => options.push_str(" --profile usual"),
            Profile::Calm => options.push_str(" --profile calm"),
        }
        for (name, value) in &self.settings {
            options.push_str(&format!(" --set {name}={value}"));
        }
        for mutant in &self.mutants {
            options.push_str(&format!(" --mutant {mutant}"));
        }
        options
    }
}

fn switch_off(rule: &str, settings: &mut Settings) -> Result<(), Error> {
    if let Some(mutant) = Mutant::named(rule) {
        mutant.switch_off(settings);
        return Ok(());
    }
    Err(Error::Usage(format!(
        "there is no rule {rule:?}: `raftarium mutants --list` lists all of them"
    )))
}
