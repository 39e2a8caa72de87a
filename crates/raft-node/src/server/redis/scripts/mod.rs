//! Lua scripts: `EVAL`, `EVALSHA` and `SCRIPT`.
//!
//! A script runs only at the node that has received it, on a [`View`] of the store. Its changes are submitted as a
//! transaction, and it runs again if another client has changed what it has read.

#![cfg_attr(not(feature = "scripts"), allow(dead_code, reason = "no script compiles"))]

mod budget;
mod cache;
mod job;
#[cfg(feature = "scripts")]
mod lua;
mod queues;

#[cfg(not(feature = "scripts"))]
mod lua {
    use super::{Buffer, budget::Budget, job::Call, job::Failure, job::Store};

    pub(super) fn compile(_: &[u8]) -> Result<Vec<u8>, String> {
        Err(String::new())
    }

    pub(super) const fn run(_: &Call, _: &mut Store, _: &Budget, _: u8) -> Result<Buffer, Failure> {
        Err(Failure::Error(String::new()))
    }
}

pub(super) use job::{Job, Step};

use crate::RequestError;
use crate::kv::{Reply, Request, View, is_one_of};
use crate::server::redis::scripts::budget::{Budget, Timer};
use crate::server::redis::scripts::cache::Cache;
use crate::server::redis::scripts::job::{Call, Outcome};
use crate::server::redis::scripts::queues::Queues;
use crate::server::redis::{Buffer, wrong_arity};
use crate::server::requests::Requests;
use crate::server::resp::Command;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Semaphore;
use tokio::task::spawn_blocking;
use tokio::time::{Instant, sleep, timeout};

/// The number of long scripts that run at the same time.
const THREADS: usize = 2;
/// The longest pause after a conflict with another node's client.
const PAUSE_MAX_US: u64 = 8_000;

pub(super) struct Scripts {
    cache: Cache,
    queues: Queues,
    threads: Arc<Semaphore>,
    limit: Duration,
}

/// The result of a job.
pub(super) enum Done {
    /// The replies of its steps.
    Ran(Buffer),
    /// It has had no effect. [`Reply::Nothing`] means that a watched key has changed.
    Refused(Reply),
}

/// Returns the error for every command of scripts, if they are not built in.
pub(super) fn check_built_in() -> Result<(), Reply> {
    if cfg!(feature = "scripts") {
        return Ok(());
    }
    Err(Reply::Error(
        "ERR this node was built without the feature `scripts`: build it with `--features scripts`".into(),
    ))
}

impl Scripts {
    pub(super) fn new(limit: Duration) -> Self {
        Self {
            cache: Cache::default(),
            queues: Queues::default(),
            threads: Arc::new(Semaphore::new(THREADS)),
            limit,
        }
    }

    /// Answers `SCRIPT`.
    pub(super) fn manage(&self, arguments: &[&[u8]]) -> Reply {
        if let Err(error) = check_built_in() {
            return error;
        }
        let is = |name| is_one_of(arguments, &[name]);
        match arguments {
            [_, source] if is("LOAD") => match self.cache.load(source) {
                Ok((sha, _)) => Reply::Bytes(sha.into_bytes()),
                Err(error) => error,
            },
            [_, shas @ ..] if is("EXISTS") && !shas.is_empty() => {
                let exists = |sha: &&[u8]| Reply::Number(self.cache.get(sha).is_some().into());
                Reply::List(shas.iter().map(exists).collect())
            }
            [_] | [_, _] if is("FLUSH") => {
                self.cache.clear();
                Reply::OK
            }
            [_] if is("KILL") => Reply::Error("NOTBUSY No scripts in execution right now.".into()),
            _ => Reply::Error("ERR SCRIPT knows LOAD, EXISTS, FLUSH and KILL".into()),
        }
    }

    /// Returns the step for `EVAL` or `EVALSHA`.
    pub(super) fn step(&self, command: Command) -> Step {
        self.call(command).map_or_else(Step::Answered, Step::Script)
    }

    fn call(&self, command: Command) -> Result<Call, Reply> {
        check_built_in()?;
        let error = |text: &str| Reply::Error(text.to_owned());
        let words = command.words();
        let [name, script, count, rest @ ..] = &words[..] else {
            return Err(wrong_arity(&String::from_utf8_lossy(words[0])));
        };
        let count = str::from_utf8(count)
            .ok()
            .and_then(|count| count.parse::<i64>().ok());
        let count = count.ok_or_else(|| error("ERR value is not an integer or out of range"))?;
        let keys = usize::try_from(count).map_err(|_| error("ERR Number of keys can't be negative"))?;
        if keys > rest.len() {
            return Err(error("ERR Number of keys can't be greater than number of args"));
        }
        let code = if name.eq_ignore_ascii_case(b"EVAL") {
            self.cache.load(script)?.1
        } else {
            let code = self.cache.get(script);
            code.ok_or_else(|| error("NOSCRIPT No matching script. Please use EVAL."))?
        };
        Ok(Call { code, keys, command })
    }

    /// Runs a job atomically, and again after each conflict.
    pub(super) async fn run(&self, job: Job, requests: &Requests) -> Result<Done, RequestError> {
        let (job, started) = (Arc::new(job), Instant::now());
        let turn = timeout(self.limit, self.queues.wait(job.keys())).await;
        let _turn = turn.map_err(|_| RequestError::Busy { waiting: 1 })?;
        let (mut pause_us, mut needs_thread) = (500, false);
        while started.elapsed() < self.limit {
            let clock = requests.node().clock().clone();
            let view = requests.read(move |store| store.view(clock.now_ms())).await?;
            if started.elapsed() >= self.limit {
                break;
            }
            let ahead = requests.node().clock().log_ahead();
            let outcome = if needs_thread {
                self.run_on_thread(job.clone(), view, ahead).await?
            } else {
                job.run(view, ahead, &Budget::short())
            };
            let (replies, transaction) = match outcome {
                Outcome::NeedsThread => {
                    needs_thread = true;
                    continue;
                }
                Outcome::KeyIsOverdue => {
                    requests.tick(started).await?;
                    continue;
                }
                Outcome::Refused(reply) => return Ok(Done::Refused(reply)),
                Outcome::Ran(replies, None) => return Ok(Done::Ran(replies)),
                Outcome::Ran(replies, Some(transaction)) => (replies, transaction),
            };
            if transaction.has_searched && requests.node().cluster_version() < 3 {
                let text =
                    "ERR a script can write after KEYS, SCAN or DBSIZE only when all nodes are updated";
                return Ok(Done::Refused(Reply::Error(text.to_owned())));
            }
            let request = Request::decode(&transaction.bytes).expect("the view has encoded it");
            match requests.submit(&request).await? {
                Reply::Nothing => {}
                Reply::List(_) => return Ok(Done::Ran(replies)),
                error => return Ok(Done::Refused(error)),
            }
            // Nodes must not repeat their conflict in step.
            let seed = u64::from(requests.node().id().0) << 32 | u64::from(started.elapsed().subsec_nanos());
            sleep(Duration::from_micros(raft::draw::mix(seed, 0) % pause_us)).await;
            pause_us = PAUSE_MAX_US.min(2 * pause_us);
        }
        Err(RequestError::Busy { waiting: 1 })
    }

    async fn run_on_thread(
        &self,
        job: Arc<Job>,
        view: View,
        ahead: Duration,
    ) -> Result<Outcome, RequestError> {
        let thread = timeout(self.limit / 2, self.threads.clone().acquire_owned()).await;
        let thread = thread.ok().and_then(Result::ok);
        let thread = thread.ok_or(RequestError::Busy { waiting: THREADS })?;
        let timer = Timer::default();
        let is_late = timer.is_late.clone();
        let running = spawn_blocking(move || (job.run(view, ahead, &Budget::long(is_late)), drop(thread)).0);
        match timer.wait(running).await {
            Some(outcome) => outcome.map_err(|_| RequestError::Stopped),
            None => Ok(Outcome::Refused(Reply::Error(budget::too_slow()))),
        }
    }
}
