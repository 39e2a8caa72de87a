//! One attempt at a script, or at a transaction that contains scripts.

use crate::kv::{Reply, View};
use crate::server::redis::scripts::budget::{Budget, Limit};
use crate::server::redis::scripts::lua;
use crate::server::redis::{Buffer, absolute_time, reply_without_store};
use crate::server::resp::{Command, write_reply};
use std::sync::Arc;
use std::time::Duration;

/// The size of a log entry, less room for its header.
const TRANSACTION_BYTES_MAX: usize = (16 << 20) - 1_024;

pub(in crate::server::redis) struct Job {
    pub(in crate::server::redis) steps: Vec<Step>,
    /// The keys of the client's `WATCH`, with their versions.
    pub(in crate::server::redis) watched: Vec<(Vec<u8>, u64)>,
    /// The version of the client's protocol.
    pub(in crate::server::redis) protocol: u8,
}

pub(in crate::server::redis) enum Step {
    Script(Call),
    Run(Command),
    Answered(Reply),
}

pub(in crate::server::redis) struct Call {
    pub(super) code: Arc<[u8]>,
    /// The number of keys.
    pub(super) keys: usize,
    pub(super) command: Command,
}

pub(super) enum Failure {
    /// The short budget is not enough.
    NeedsThread,
    /// The long budget is not enough. This ends the whole job.
    Exceeded(String),
    /// The script has raised an error. This undoes only its own changes.
    Error(String),
}

pub(super) enum Outcome {
    NeedsThread,
    /// The job has seen a key that has expired by this node's clock, but not yet by the log's.
    KeyIsOverdue,
    Refused(Reply),
    /// The replies count once the transaction has run, if there is one.
    Ran(Buffer, Option<Transaction>),
}

pub(super) struct Transaction {
    pub(super) bytes: Vec<u8>,
    pub(super) has_searched: bool,
}

/// What a script's commands run on.
pub(super) struct Store {
    view: View,
    /// How far the log's time is ahead of the clocks.
    ahead: Duration,
    argument_bytes: usize,
}

impl Call {
    /// Returns the keys and the other arguments.
    pub(super) fn arguments(&self) -> (Vec<&[u8]>, Vec<&[u8]>) {
        let mut keys = self.command.words().split_off(3);
        let others = keys.split_off(self.keys);
        (keys, others)
    }
}

impl Store {
    /// Runs a command of a script.
    pub(super) fn call(&mut self, words: &[&[u8]], budget: &Budget) -> Result<Reply, Failure> {
        self.argument_bytes += words.iter().map(|word| word.len()).sum::<usize>();
        budget.check(self.argument_bytes <= budget.memory_bytes, Limit::Memory)?;
        if let Some(reply) = reply_without_store(words, || self.view.time().saturating_sub(self.ahead)) {
            return Ok(reply);
        }
        let command = absolute_time::to_log_time(Command::of(words), || self.ahead);
        self.run(&command.words(), budget)
    }

    fn run(&mut self, words: &[&[u8]], budget: &Budget) -> Result<Reply, Failure> {
        budget.check(!(budget.is_short && View::is_search(words)), Limit::Time)?;
        let reply = self.view.run(words);
        budget.check(
            self.view.growth_bytes() <= budget.memory_bytes as u64,
            Limit::Memory,
        )?;
        budget.step().map(|()| reply)
    }
}

impl Job {
    /// Returns the keys that its scripts have declared.
    pub(super) fn keys(&self) -> Vec<&[u8]> {
        let keys = self.steps.iter().flat_map(|step| match step {
            Step::Script(call) => call.arguments().0,
            Step::Run(_) | Step::Answered(_) => Vec::new(),
        });
        keys.collect()
    }

    pub(super) fn run(&self, mut view: View, ahead: Duration, budget: &Budget) -> Outcome {
        if !self
            .watched
            .iter()
            .all(|(key, version)| view.watch(key, *version))
        {
            return Outcome::Refused(Reply::Nothing);
        }
        let mut store = Store {
            view,
            ahead,
            argument_bytes: 0,
        };
        let mut replies = Buffer::default();
        let ran =
            (self.steps.iter()).try_for_each(|step| self.run_step(step, &mut store, budget, &mut replies));
        match ran {
            Err(Failure::NeedsThread) => return Outcome::NeedsThread,
            Err(Failure::Exceeded(text) | Failure::Error(text)) => {
                return Outcome::Refused(Reply::Error(text));
            }
            Ok(()) if store.view.has_seen_overdue_key() => return Outcome::KeyIsOverdue,
            Ok(()) => {}
        }
        let has_searched = store.view.has_searched();
        match store.view.transaction(TRANSACTION_BYTES_MAX) {
            Ok(bytes) => Outcome::Ran(replies, bytes.map(|bytes| Transaction { bytes, has_searched })),
            Err(_) => Outcome::Refused(Reply::Error("ERR the script's changes exceed 16 MiB".to_owned())),
        }
    }

    fn run_step(
        &self,
        step: &Step,
        store: &mut Store,
        budget: &Budget,
        out: &mut Buffer,
    ) -> Result<(), Failure> {
        match step {
            Step::Answered(reply) => write_reply(reply, self.protocol, out),
            Step::Run(command) => write_reply(&store.run(&command.words(), budget)?, self.protocol, out),
            Step::Script(call) => {
                let savepoint = store.view.save();
                match lua::run(call, store, budget, self.protocol) {
                    Ok(reply) => out.append(reply),
                    Err(Failure::Error(text)) => {
                        store.view.roll_back(savepoint);
                        write_reply(&Reply::Error(text), self.protocol, out);
                    }
                    Err(other) => return Err(other),
                }
            }
        }
        budget.check(out.len() <= budget.reply_bytes, Limit::Reply)
    }
}
