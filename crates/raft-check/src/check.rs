//! Runs the parts of a check, several exams at a time.

use crate::cluster_run::{self, Faults};
use crate::consequence;
use crate::exam::{
    CaseOutcomes, Exam, JOBS_ADVICE, Outcome, append_sentence, name_each_bug_once, name_each_crash_once,
};
use crate::listen;
use crate::missing::{self, needs_mapping};
use crate::nodes::{Launch, Problem};
use crate::report::{Finding, Report, Rule, Topic, Verdict};
use crate::spelling::{Ability, Mapping, Spelling};
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Settings {
    /// Names of exams or topics. Empty for all.
    pub only: Vec<String>,
    pub mapping: Mapping,
    /// The number of exams that run at the same time.
    pub jobs: usize,
    /// Exams that only wait for a long election timeout may run more than `jobs` at a time.
    pub adapts_jobs: bool,
    /// Chooses the faults of the cluster run.
    pub seed: u64,
    /// Findings name a likely cause, and a card of Break Raft.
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
                .saturating_mul(4)
                .min(16),
            adapts_jobs: false,
            seed: 0,
            hints: true,
            has_adapter: false,
        }
    }
}

impl Settings {
    fn workers(&self, timeout: Duration) -> usize {
        const QUICK_TIMEOUT_MS: u128 = 250;
        const WORKERS_MAX: usize = 32;
        let jobs = self.jobs.max(1);
        let scaled = usize::try_from(jobs as u128 * timeout.as_millis() / QUICK_TIMEOUT_MS);
        match scaled {
            Ok(scaled) if self.adapts_jobs => scaled.min(WORKERS_MAX).max(jobs),
            _ => jobs,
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

    fn cases(&self, spelling: &Spelling) -> Vec<Self> {
        match self {
            Self::Exam(exam) => (exam.cases(spelling).into_iter())
                .map(|case| Self::Exam(Box::new(case)))
                .collect(),
            Self::ClusterRun(faults) => vec![Self::ClusterRun(*faults)],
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
    let (mut jobs, mut others): (Vec<_>, Vec<_>) = (Job::all().into_iter())
        .filter(|job| applies(job, spelling))
        .partition(|job| is_chosen(&job.rule()));
    // The cluster runs take longest, so they start first.
    jobs.sort_by_key(|job| matches!(job, Job::Exam(_)));
    // A program that polls its input needs a CPU even while it waits, and many copies would disturb each other's exams.
    let only_waits = |job: &Job| settings.has_adapter || matches!(job, Job::Exam(exam) if exam.only_waits());
    let (count, done) = (jobs.len(), AtomicUsize::new(0));
    let (waiting, busy): (Vec<_>, Vec<_>) = jobs.into_iter().partition(only_waits);
    let finished = || progress(done.fetch_add(1, Ordering::Relaxed) + 1, count);
    let run_case = |case: &Job| run(case, launch, spelling, settings);
    let mut outcomes = run_all(&busy, spelling, settings.jobs, &run_case, &finished)?;
    let workers = settings.workers(spelling.timeout);
    outcomes.extend(run_all(&waiting, spelling, workers, &run_case, &finished)?);
    name_each_bug_once(&mut outcomes);
    outcomes.sort_by_key(|outcome| all.iter().position(|rule| rule.name == outcome.finding.rule.name));
    name_each_crash_once(&mut outcomes);
    let is_referred_to = |job: &Job| {
        let mut simpler = outcomes
            .iter()
            .flat_map(|outcome| outcome.simpler_exam.iter().chain(&outcome.exam_of_proof));
        simpler.any(|(name, _)| *name == job.rule().name)
    };
    others.retain(is_referred_to);
    let verdicts: BTreeMap<_, _> = (run_all(&others, spelling, settings.jobs, &run_case, &|| {})?.iter())
        .chain(&outcomes)
        .map(|outcome| (outcome.finding.rule.name.clone(), outcome.finding.verdict))
        .collect();
    let mut findings: Vec<_> = outcomes
        .into_iter()
        .map(|outcome| refer_to_simpler_exam(outcome, &verdicts))
        .collect();
    (findings
        .iter_mut()
        .filter(|finding| finding.verdict != Verdict::Broken))
    .for_each(consequence::withdraw);
    if !settings.hints {
        for finding in &mut findings {
            finding.hint = None;
            finding.trace.iter_mut().for_each(|trace| trace.hint = None);
            consequence::hide_card(finding);
        }
    }
    Ok(Report {
        node_ids: (0..5).map(|node| spelling.reader.dialect.name(node)).collect(),
        understood: spelling.writer.types(),
        first_index: spelling
            .has(Ability::Replicates)
            .then_some(spelling.reader.previous.offset + 1),
        election_timeout_ms: spelling.measured_timeout.as_millis(),
        draft_mapping: (needs_mapping(spelling)
            || missing::may_hide_snapshots(spelling)
            || spelling.doubts.fields(true).is_some())
        .then(|| spelling.doubts.draft(&settings.mapping)),
        exams: findings,
    })
}

/// Runs the cases of all jobs in order, several at a time. Returns an outcome for each job.
fn run_all(
    jobs: &[Job],
    spelling: &Spelling,
    workers: usize,
    run_case: &(dyn Fn(&Job) -> Result<Outcome, Problem> + Sync),
    finished: &(dyn Fn() + Sync),
) -> Result<Vec<Outcome>, Problem> {
    let outcomes: Vec<Mutex<CaseOutcomes>> = jobs.iter().map(|_| Mutex::default()).collect();
    let outcomes_of = |job: usize| outcomes[job].lock().unwrap_or_else(PoisonError::into_inner);
    let mut cases = Vec::new();
    for (number, job) in jobs.iter().enumerate() {
        cases.extend(job.cases(spelling).into_iter().map(|case| (number, case)));
    }
    let next = AtomicUsize::new(0);
    let work = || loop {
        let position = next.fetch_add(1, Ordering::Relaxed);
        let Some((job, case)) = cases.get(position) else {
            return Ok(());
        };
        if !outcomes_of(*job).are_final() {
            let outcome = run_case(case)?;
            outcomes_of(*job).insert(position, outcome);
        }
        if cases
            .get(position + 1)
            .is_none_or(|(following, _)| following != job)
        {
            finished();
        }
    };
    let stop_others = |_: &Problem| next.store(cases.len(), Ordering::Relaxed);
    std::thread::scope(|scope| {
        let workers: Vec<_> = (0..workers.max(1))
            .map(|_| scope.spawn(|| work().inspect_err(stop_others)))
            .collect();
        workers.into_iter().try_for_each(|worker| {
            worker
                .join()
                .unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        })
    })?;
    let worst = |job| std::mem::take(&mut *outcomes_of(job)).into_worst();
    Ok((0..jobs.len()).filter_map(worst).collect())
}

/// One bug fails many exams. Only the simplest of them explains it well, so the others point there.
fn refer_to_simpler_exam(
    Outcome {
        mut finding,
        simpler_exam,
        exam_of_proof,
        ..
    }: Outcome,
    verdicts: &BTreeMap<String, Verdict>,
) -> Finding {
    let exam_of_proof = exam_of_proof.filter(|(name, _)| verdicts.get(name) == Some(&Verdict::Broken));
    let Some((name, what)) = exam_of_proof.or(simpler_exam) else {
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

fn applies(job: &Job, spelling: &Spelling) -> bool {
    job.needs().into_iter().all(|ability| match ability {
        Ability::Persists => spelling.supports("restart"),
        Ability::Snapshots => spelling.supports("snapshot"),
        _ => ability.missing().is_some() || spelling.has(ability),
    }) && (job.rule().topic != Topic::Reads || spelling.has(Ability::OwnClients))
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
    if let Some(finding) = missing::judge(&rule, &needs, spelling) {
        return Ok(finding.into());
    }
    if let (Some(obstacle), Some(ability)) = (&spelling.obstacle, spelling.obstructed)
        && needs.contains(&ability)
    {
        return cannot_tell(obstacle);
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
    if settings.workers(spelling.timeout) == 1 {
        finding.reason = finding.reason.replace(JOBS_ADVICE, "");
    }
    if let (Some(obstacle), true) = (&spelling.obstacle, finding.verdict != Verdict::Passed) {
        return cannot_tell(obstacle);
    }
    if finding.verdict == Verdict::Broken && (uncertainty.is_some() || needs_mapping(spelling)) {
        let doubt = "But some of your messages were not understood. A mapping would settle it.";
        (finding.verdict, finding.reason) = (Verdict::CannotTell, append_sentence(&finding.reason, doubt));
    }
    Ok(outcome)
}
