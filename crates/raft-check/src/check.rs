//! Runs the parts of a check, several exams at a time.

use crate::exam::Exam;
use crate::nodes::{Launch, Problem};
use crate::report::{Finding, Report, Rule, Topic, Verdict};
use crate::spelling::{Ability, Mapping, Spelling};
use crate::{cluster_run, listen};
use std::sync::atomic::{AtomicUsize, Ordering};

#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Settings {
    /// Names of exams or topics. Empty for all.
    pub only: Vec<String>,
    pub mapping: Mapping,
    /// The number of exams that run at the same time.
    pub jobs: usize,
    /// Chooses the faults of the cluster run.
    pub seed: u64,
    /// Findings name a likely cause.
    pub hints: bool,
    /// Our adapter handles the clients, as in the Go lab, so exams about them do not apply.
    pub has_adapter: bool,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            only: Vec::new(),
            mapping: Mapping::default(),
            // Exams mostly wait.
            jobs: std::thread::available_parallelism()
                .map_or(2, usize::from)
                .saturating_mul(3)
                .min(12),
            seed: 0,
            hints: true,
            has_adapter: false,
        }
    }
}

/// Returns the rules of all exams, and that of the cluster run.
#[must_use]
pub fn exams() -> Vec<Rule> {
    let exams = Exam::all().into_iter().map(|exam| exam.rule);
    exams.chain([cluster_run::rule()]).collect()
}

/// Checks a program. `progress` is called with the number of finished exams and that of all, from any thread.
///
/// # Errors
/// The program cannot be checked at all.
pub fn check(
    launch: &dyn Launch,
    settings: &Settings,
    progress: &(dyn Fn(usize, usize) + Sync),
) -> Result<Report, Problem> {
    let is_named = |rule: &Rule, name: &String| rule.name == *name || rule.topic.to_string() == *name;
    let all = exams();
    if let Some(name) = settings
        .only
        .iter()
        .find(|name| !all.iter().any(|rule| is_named(rule, name)))
    {
        return Err(Problem::Usage(format!(
            "there is no exam or topic {name:?}: `raftarium check --list` lists them"
        )));
    }
    let is_chosen =
        |rule: &Rule| settings.only.is_empty() || settings.only.iter().any(|name| is_named(rule, name));
    let spelling = &listen::listen(launch, &settings.mapping, !settings.has_adapter)?;
    let exams = Exam::all()
        .into_iter()
        .filter(|exam| is_chosen(&exam.rule) && applies(exam, spelling));
    // The cluster run is `None`. It takes longest, so it starts first.
    let cluster_run = is_chosen(&cluster_run::rule()).then_some(None);
    let jobs: Vec<_> = cluster_run.into_iter().chain(exams.map(Some)).collect();
    let (next, done) = (AtomicUsize::new(0), AtomicUsize::new(0));
    let work = || {
        let mut findings = Vec::new();
        while let Some(job) = jobs.get(next.fetch_add(1, Ordering::Relaxed)) {
            findings.push(run(job.as_ref(), launch, spelling, settings)?);
            progress(done.fetch_add(1, Ordering::Relaxed) + 1, jobs.len());
        }
        Ok(findings)
    };
    let stop_others = |_: &Problem| next.store(jobs.len(), Ordering::Relaxed);
    let mut findings = std::thread::scope(|scope| {
        let workers: Vec<_> = (0..settings.jobs.max(1))
            .map(|_| scope.spawn(|| work().inspect_err(stop_others)))
            .collect();
        let results = workers.into_iter().map(|worker| {
            worker
                .join()
                .unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        });
        results.collect::<Result<Vec<Vec<Finding>>, Problem>>()
    })?
    .concat();
    findings.sort_by_key(|finding| all.iter().position(|rule| rule.name == finding.rule.name));
    if !settings.hints {
        for finding in &mut findings {
            finding.hint = None;
            finding.trace.iter_mut().for_each(|trace| trace.hint = None);
        }
    }
    Ok(Report {
        understood: spelling.writer.types(),
        first_index: spelling
            .has(Ability::Replicates)
            .then_some(spelling.reader.previous.offset + 1),
        election_timeout_ms: spelling.timeout.as_millis(),
        draft_mapping: needs_mapping(spelling).then(|| settings.mapping.draft(&spelling.unknown)),
        exams: findings,
    })
}

fn needs_mapping(spelling: &Spelling) -> bool {
    !spelling.unknown.is_empty() && !spelling.has(Ability::Replicates)
}

fn applies(exam: &Exam, spelling: &Spelling) -> bool {
    let supports = |feature: &str| spelling.supports.iter().any(|known| known == feature);
    exam.needs().into_iter().all(|ability| match ability {
        Ability::Persists => supports("restart"),
        Ability::Snapshots => supports("snapshot"),
        _ => ability.missing().is_some() || spelling.has(ability),
    }) && (exam.rule.topic != Topic::Reads || spelling.has(Ability::OwnClients))
}

fn run(
    exam: Option<&Exam>,
    launch: &dyn Launch,
    spelling: &Spelling,
    settings: &Settings,
) -> Result<Finding, Problem> {
    let rule = exam.map_or_else(cluster_run::rule, |exam| exam.rule.clone());
    let needs = exam.map_or(
        vec![Ability::Campaigns, Ability::Votes, Ability::Leads],
        Exam::needs,
    );
    if let Some(missing) = needs
        .into_iter()
        .filter(|ability| !spelling.has(*ability))
        .find_map(Ability::missing)
    {
        return Ok(if needs_mapping(spelling) {
            let reason = format!(
                "In a calm cluster, {missing} in a way that was understood. A mapping would settle it."
            );
            Finding::new(&rule, Verdict::CannotTell, reason)
        } else {
            let hang = spelling.hang.as_deref().unwrap_or_default();
            let reason = format!("In a calm cluster, {missing}. {hang}");
            Finding::new(&rule, Verdict::NotWrittenYet, reason.trim_end())
        });
    }
    let finding = match exam {
        Some(exam) => exam.give(launch, spelling),
        None => cluster_run::run(launch, spelling, settings.seed),
    };
    match finding {
        Ok(mut finding) if finding.verdict == Verdict::Broken && needs_mapping(spelling) => {
            finding.verdict = Verdict::CannotTell;
            finding.reason += " But some of your messages were not understood. A mapping would settle it.";
            Ok(finding)
        }
        Err(Problem::TimeLimit) => Ok(Finding::new(
            &rule,
            Verdict::CannotTell,
            "The time limit has passed: raise it with --time-limit.",
        )),
        other => other,
    }
}
