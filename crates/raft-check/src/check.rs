//! Runs the parts of a check, several exams at a time.

use crate::cluster_run::{self, Faults};
use crate::exam::{Exam, Outcome, append_sentence};
use crate::listen;
use crate::message::Meaning;
use crate::nodes::{Launch, Problem};
use crate::report::{Finding, Report, Rule, Topic, Verdict};
use crate::spelling::{Ability, Mapping, Spelling};
use crate::trace::Evidence;
use std::collections::{BTreeMap, BTreeSet};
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

enum Job {
    Exam(Box<Exam>),
    ClusterRun(Faults),
}

impl Job {
    /// By topic.
    fn all() -> Vec<Self> {
        let exams = Exam::all().into_iter().map(|exam| Self::Exam(Box::new(exam)));
        let mut jobs: Vec<_> = exams.chain(Faults::ALL.map(Self::ClusterRun)).collect();
        jobs.sort_by_cached_key(|job| job.rule().topic);
        jobs
    }

    fn rule(&self) -> Rule {
        match self {
            Self::Exam(exam) => exam.rule.clone(),
            Self::ClusterRun(faults) => faults.rule(),
        }
    }

    fn needs(&self) -> Vec<Ability> {
        match self {
            Self::Exam(exam) => exam.needs(),
            Self::ClusterRun(faults) => faults.needs(),
        }
    }
}

/// Returns the rules of all exams, and those of the cluster runs.
#[must_use]
pub fn exams() -> Vec<Rule> {
    Job::all().iter().map(Job::rule).collect()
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
    let is_named = |rule: &Rule, name: &String| rule.is_named(name);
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
    let (mut jobs, others): (Vec<_>, Vec<_>) = (Job::all().into_iter())
        .filter(|job| applies(job, spelling))
        .partition(|job| is_chosen(&job.rule()));
    // The cluster runs take longest, so they start first.
    jobs.sort_by_key(|job| matches!(job, Job::Exam(_)));
    let (next, done) = (AtomicUsize::new(0), AtomicUsize::new(0));
    let work = || {
        let mut findings = Vec::new();
        while let Some(job) = jobs.get(next.fetch_add(1, Ordering::Relaxed)) {
            findings.push(run(job, launch, spelling, settings)?);
            progress(done.fetch_add(1, Ordering::Relaxed) + 1, jobs.len());
        }
        Ok(findings)
    };
    let stop_others = |_: &Problem| next.store(jobs.len(), Ordering::Relaxed);
    let outcomes = std::thread::scope(|scope| {
        let workers: Vec<_> = (0..settings.jobs.max(1))
            .map(|_| scope.spawn(|| work().inspect_err(stop_others)))
            .collect();
        let results = workers.into_iter().map(|worker| {
            worker
                .join()
                .unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        });
        results.collect::<Result<Vec<Vec<Outcome>>, Problem>>()
    })?;
    let outcomes: Vec<_> = outcomes.into_iter().flatten().collect();
    let mut verdicts: BTreeMap<_, _> = (outcomes.iter())
        .map(|outcome| (outcome.finding.rule.name.clone(), outcome.finding.verdict))
        .collect();
    for job in &others {
        let name = job.rule().name;
        if (outcomes
            .iter()
            .filter_map(|outcome| outcome.simpler_exam.as_ref()))
        .any(|(simpler_exam, _)| *simpler_exam == name)
        {
            verdicts.insert(name, run(job, launch, spelling, settings)?.finding.verdict);
        }
    }
    let mut findings: Vec<_> = outcomes
        .into_iter()
        .map(|outcome| refer_to_simpler_exam(outcome, &verdicts))
        .collect();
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
        draft_mapping: (needs_mapping(spelling) || spelling.doubts.fields(true).is_some())
            .then(|| spelling.doubts.draft(&settings.mapping)),
        exams: findings,
    })
}

/// One bug fails many exams. Only the simplest of them explains it well, so the others point there.
fn refer_to_simpler_exam(
    Outcome {
        mut finding,
        simpler_exam,
    }: Outcome,
    verdicts: &BTreeMap<String, Verdict>,
) -> Finding {
    let Some((name, what)) = simpler_exam else {
        return finding;
    };
    match (verdicts.get(&name), finding.verdict) {
        (Some(Verdict::Broken), _) => {
            let reason = append_sentence(
                &what,
                &format!("`{name}` is broken too, which can be the cause. Fix that first."),
            );
            return Finding::new(&finding.rule, Verdict::CannotTell, reason);
        }
        (_, Verdict::Broken) => {}
        (Some(Verdict::Passed), _) => {
            let advice =
                format!("That step worked in `{name}`, so look at the messages that came before it here.");
            finding.reason = append_sentence(&what, &advice);
        }
        _ => {
            finding.reason = append_sentence(
                &what,
                &format!("Settle `{name}` first, which is about that step."),
            );
        }
    }
    finding
}

fn needs_mapping(spelling: &Spelling) -> bool {
    let is_understood = spelling.has(Ability::Votes) && spelling.has(Ability::Replicates);
    !spelling.doubts.messages.is_empty() && !is_understood
}

/// Says what the calm run has shown that a correct Raft cannot do without this ability.
fn observed_effect(ability: Ability, spelling: &Spelling) -> Option<&'static str> {
    let applying_nodes: BTreeSet<_> = (spelling.fault_free_run.events.iter())
        .filter(|event| matches!(event.meaning, Meaning::Applied(_, Some(_))))
        .map(|event| event.from)
        .collect();
    if ability < Ability::Leads && spelling.has(Ability::Leads) {
        return Some("a node became the leader");
    }
    (ability <= Ability::Replicates && applying_nodes.len() > 1).then_some("a follower applied a write")
}

fn applies(job: &Job, spelling: &Spelling) -> bool {
    job.needs().into_iter().all(|ability| match ability {
        Ability::Persists => spelling.supports("restart"),
        Ability::Snapshots => spelling.supports("snapshot"),
        _ => ability.missing().is_some() || spelling.has(ability),
    }) && (job.rule().topic != Topic::Reads || spelling.has(Ability::OwnClients))
}

/// Judges an exam that cannot be given, because the calm run has not shown something that it needs.
fn without_ability(rule: &Rule, ability: Ability, missing: &str, spelling: &Spelling) -> Finding {
    if let Some(obstacle) = &spelling.obstacle {
        return Finding::new(rule, Verdict::CannotTell, obstacle);
    }
    if needs_mapping(spelling) {
        let reason =
            format!("In a calm cluster, {missing} in a way that was understood. A mapping would settle it.");
        return Finding::new(rule, Verdict::CannotTell, reason);
    }
    if let Some(observed_effect) =
        observed_effect(ability, spelling).filter(|_| spelling.has(Ability::Adapter))
    {
        let reason = format!(
            "In a calm cluster, {observed_effect}, but as far as the checker can see, {missing}. Giving your messages the \
             fields of Figure 2, with their meaning there, would settle it."
        );
        return Finding::new(rule, Verdict::CannotTell, reason);
    }
    let hang = spelling.hang.as_deref().unwrap_or_default();
    // The lab's skeleton neither persists nor hangs, and persistence is written after elections and replication.
    let seems_implemented =
        spelling.has(Ability::Adapter) && (spelling.has(Ability::Persists) || !hang.is_empty());
    match ability.first_exam().filter(|_| seems_implemented) {
        None => Finding::new(
            rule,
            Verdict::NotWrittenYet,
            format!("In a calm cluster, {missing}. {hang}").trim_end(),
        ),
        Some(first) if first != rule.name => Finding::new(
            rule,
            Verdict::CannotTell,
            format!("In a calm cluster, {missing}. Fix `{first}` first."),
        ),
        Some(_) => {
            let (events, mut seen) = (&spelling.fault_free_run.events, BTreeSet::new());
            let is_new = |number: &usize| match &events[*number].meaning {
                Meaning::Request(request) => seen.insert((Some(request.kind), None)),
                Meaning::Reply(reply) => seen.insert((
                    spelling
                        .fault_free_run
                        .asked(reply)
                        .map(|(_, request)| request.kind),
                    Some(reply.is_success),
                )),
                Meaning::Write(_) => seen.insert((None, None)),
                Meaning::Answer(asked, _) if matches!(events[*asked].meaning, Meaning::Write(_)) => {
                    seen.insert((None, Some(None)))
                }
                _ => false,
            };
            let evidence = Evidence {
                transcript: &spelling.fault_free_run,
                nodes: 3,
                shown: (0..events.len()).filter(is_new).collect(),
                is_exam: false,
                index: None,
            };
            let reason = format!("Three of your servers ran without any fault, twice, and {missing}. {hang}");
            evidence.attach(Finding::new(rule, Verdict::Broken, reason.trim_end()))
        }
    }
}

fn run(job: &Job, launch: &dyn Launch, spelling: &Spelling, settings: &Settings) -> Result<Outcome, Problem> {
    let (rule, needs) = (job.rule(), job.needs());
    let cannot_tell = |reason: &str| Ok(Finding::new(&rule, Verdict::CannotTell, reason).into());
    let uncertainty = spelling
        .doubts
        .fields(needs.contains(&Ability::Snapshots))
        .map(|fields| {
            format!("The checker is not sure where your messages have {fields}. A mapping would settle it.")
        });
    if let (Some(uncertainty), true) = (
        &uncertainty,
        needs.contains(&Ability::Replicates) || matches!(job, Job::ClusterRun(_)),
    ) {
        return cannot_tell(uncertainty);
    }
    let mut missing = needs.iter().filter(|ability| !spelling.has(**ability));
    if let Some((ability, text)) = missing.find_map(|ability| Some((*ability, ability.missing()?))) {
        return Ok(without_ability(&rule, ability, text, spelling).into());
    }
    let outcome = match job {
        Job::Exam(exam) => exam.run_attempts(launch, spelling),
        Job::ClusterRun(faults) => {
            cluster_run::run(launch, spelling, *faults, settings.seed).map(Outcome::from)
        }
    };
    let mut outcome = match outcome {
        Err(Problem::TimeLimit) => {
            return cannot_tell("The time limit has passed: raise it with --time-limit.");
        }
        other => other?,
    };
    let finding = &mut outcome.finding;
    if let (Some(obstacle), true) = (&spelling.obstacle, finding.verdict != Verdict::Passed) {
        return cannot_tell(obstacle);
    }
    if finding.verdict == Verdict::Broken && (uncertainty.is_some() || needs_mapping(spelling)) {
        let doubt = "But some of your messages were not understood. A mapping would settle it.";
        (finding.verdict, finding.reason) = (Verdict::CannotTell, append_sentence(&finding.reason, doubt));
    }
    Ok(outcome)
}
