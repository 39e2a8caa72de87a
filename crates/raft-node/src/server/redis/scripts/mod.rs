//! Lua scripts: `EVAL`, `EVALSHA` and `SCRIPT`.
//!
//! A script runs only at the node that has received it, on a [`View`](crate::kv::View) of the store. Its changes are
//! submitted as a transaction, and it runs again if another client has changed what it has read.
//!
//! [`queue`] leads the waiting jobs from attempt to attempt. In an attempt, [`batch`] runs each [`job`] within its
//! [`budget`], on one of the [`threads`].

#![cfg_attr(not(feature = "scripts"), allow(dead_code, reason = "no script compiles"))]

mod batch;
mod budget;
mod cache;
mod contended;
mod job;
#[cfg(feature = "scripts")]
mod lua;
mod queue;
mod threads;
#[cfg(feature = "scripts")]
mod values;

#[cfg(not(feature = "scripts"))]
mod lua {
    use super::{budget::Failure, job::Call, job::Context};
    use crate::server::redis::Buffer;

    pub(super) fn compile(_: &[u8]) -> Result<Vec<u8>, String> {
        Err(String::new())
    }

    #[derive(Default)]
    pub(super) struct Runner {}

    impl Runner {
        pub(super) const fn run(
            &mut self,
            _: &Call,
            _: &std::rc::Rc<Context>,
            _: u8,
        ) -> Result<Buffer, Failure> {
            Err(Failure::Error(String::new()))
        }
    }
}

pub(super) use job::{Job, JobResult, Step};

use crate::RequestError;
use crate::kv::{Reply, is_one_of};
use crate::server::presence::Presence;
use crate::server::redis::scripts::cache::Cache;
use crate::server::redis::scripts::contended::{CONTENDED_QUEUE_COUNT, Contended};
use crate::server::redis::scripts::job::Call;
use crate::server::redis::scripts::queue::{Answer, Client, Failed, Kind, Queue};
use crate::server::redis::scripts::threads::Threads;
use crate::server::redis::wrong_arity;
use crate::server::requests::Requests;
use crate::server::resp::Command;
use std::sync::Arc;
use tokio::sync::mpsc::{UnboundedSender, unbounded_channel};
use tokio::task::JoinSet;

pub(super) struct Scripts {
    cache: Cache,
    requests: Requests,
    threads: Arc<Threads>,
    /// Each connection has at most one client in it.
    short: UnboundedSender<Client>,
    /// Dropping them ends the queues.
    _queues: JoinSet<()>,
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
    pub(super) fn start(requests: &Requests, is_simulated: bool) -> Self {
        let (threads, mut queues) = (Arc::new(Threads::new(is_simulated)), JoinSet::new());
        let mut start = |kind| {
            let (sender, receiver) = unbounded_channel();
            queues.spawn(Queue::new(kind, requests.clone(), threads.clone()).serve(receiver));
            sender
        };
        let contended = Contended::new((0..CONTENDED_QUEUE_COUNT).map(|_| start(Kind::Contended)));
        Self {
            cache: Cache::default(),
            requests: requests.clone(),
            short: start(Kind::Short(contended)),
            threads,
            _queues: queues,
        }
    }

    /// Answers `SCRIPT`.
    pub(super) fn script_command(&self, arguments: &[&[u8]]) -> Reply {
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

    /// Returns the step for `EVAL`, `EVALSHA` or `SCRIPT`.
    pub(super) fn step(&self, command: Command) -> Step {
        if command.name().eq_ignore_ascii_case(b"SCRIPT") {
            return Step::Answered(self.script_command(&command.words()[1..]));
        }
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

    /// Runs some of the first jobs, at least one, in order and each atomically. An error is for all jobs.
    pub(super) async fn run(&self, jobs: &[Arc<Job>], presence: &Arc<Presence>) -> Answer {
        let (client, answer) = Client::new(jobs.into(), presence.clone());
        let _ = self.short.send(client);
        let stopped = |submitted| Failed {
            error: RequestError::Stopped,
            submitted,
        };
        let done = answer.await.map_err(|_| stopped(jobs.len()))??;
        if !done.is_empty() {
            return Ok(done);
        }
        let (client, answer) = Client::new(jobs[..1].into(), presence.clone());
        let kind = Kind::Long { needs_turn: false };
        let mut queue = Queue::new(kind, self.requests.clone(), self.threads.clone());
        Box::pin(queue.serve_from(client)).await;
        answer.await.map_err(|_| stopped(1))?
    }
}
