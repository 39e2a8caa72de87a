//! Runs a job on a view: a script, or a transaction that contains scripts.

use crate::kv::{Reply, View};
use crate::server::redis::scripts::budget::{Budget, Failure, Limit};
use crate::server::redis::scripts::lua;
use crate::server::redis::{Buffer, absolute_time, reply_without_store};
use crate::server::resp::{Command, write_reply};
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::sync::Arc;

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

/// The result of a job.
pub(in crate::server::redis) enum JobResult {
    /// The replies of its steps.
    Ran(Buffer),
    /// It has had no effect. [`Reply::Nothing`] means that a watched key has changed.
    Refused(Reply),
}

/// What a job's commands run on.
pub(super) struct Context {
    view: Rc<RefCell<View>>,
    pub(super) budget: Budget,
    date_offset_ms: i64,
    /// The size of the store before the job.
    store_bytes: u64,
    argument_bytes: Cell<usize>,
}

impl Call {
    /// Returns the keys and the other arguments.
    pub(super) fn arguments(&self) -> (impl Iterator<Item = &[u8]>, impl Iterator<Item = &[u8]>) {
        let words = || self.command.iter().skip(3);
        (words().take(self.keys), words().skip(self.keys))
    }
}

impl Context {
    pub(super) fn new(view: &Rc<RefCell<View>>, budget: Budget, date_offset_ms: i64) -> Rc<Self> {
        Rc::new(Self {
            view: view.clone(),
            budget,
            date_offset_ms,
            store_bytes: view.borrow().store_bytes(),
            argument_bytes: Cell::default(),
        })
    }

    /// Runs a script in a shared interpreter. If it turns out to need its own, undoes it and returns `None`.
    pub(super) fn try_shared<T>(&self, run: impl FnOnce() -> T) -> Option<T> {
        let (argument_bytes, result) = (self.argument_bytes.get(), run());
        if !self.budget.needs_own_interpreter.take() {
            return Some(result);
        }
        self.argument_bytes.set(argument_bytes);
        self.view.borrow_mut().undo_step();
        None
    }

    /// Runs a command of a script.
    pub(super) fn call(&self, words: &[&[u8]]) -> Result<Reply, Failure> {
        let bytes = self.argument_bytes.get() + words.iter().map(|word| word.len()).sum::<usize>();
        self.argument_bytes.set(bytes);
        (self.budget).check(bytes <= self.budget.limits.memory_bytes, Limit::Memory)?;
        let time = || absolute_time::date(self.view.borrow_mut().use_time_ms(), self.date_offset_ms);
        if let Some(reply) = reply_without_store(words, time) {
            return Ok(reply);
        }
        if View::is_flush(words) {
            return Ok(Reply::Error(
                "ERR This Redis command is not allowed from script".to_owned(),
            ));
        }
        if self.date_offset_ms == 0 {
            return self.run(words);
        }
        self.run(&absolute_time::to_log_time(Command::of(words), self.date_offset_ms).words())
    }

    fn run(&self, words: &[&[u8]]) -> Result<Reply, Failure> {
        if View::needs_own_view(words) {
            self.budget.need_long()?;
        }
        let mut view = self.view.borrow_mut();
        let name = words.first().copied().unwrap_or_default();
        let reply = absolute_time::reply_to_date(name, view.run(words), || self.date_offset_ms);
        let growth = view.store_bytes().saturating_sub(self.store_bytes);
        (self.budget).check(growth <= self.budget.limits.memory_bytes as u64, Limit::Memory)?;
        self.budget.step().map(|()| reply)
    }
}

impl Job {
    /// Returns the keys that its scripts have declared.
    pub(super) fn keys(&self) -> impl Iterator<Item = &[u8]> {
        let calls = self.steps.iter().filter_map(|step| match step {
            Step::Script(call) => Some(call),
            Step::Run(_) | Step::Answered(_) => None,
        });
        calls.flat_map(|call| call.arguments().0)
    }

    /// The caller then keeps or drops the job in the view.
    pub(super) fn run(&self, context: &Rc<Context>) -> Result<JobResult, Failure> {
        let is_unchanged = |(key, version): &(Vec<u8>, u64)| context.view.borrow().watch(key, *version);
        if !self.watched.iter().all(is_unchanged) {
            return Ok(JobResult::Refused(Reply::Nothing));
        }
        let (mut out, mut runner) = (Buffer::default(), lua::Runner::default());
        for step in &self.steps {
            match step {
                Step::Answered(reply) => write_reply(reply, self.protocol, &mut out),
                Step::Run(command) => write_reply(&context.run(&command.words())?, self.protocol, &mut out),
                Step::Script(call) => match runner.run(call, context, self.protocol) {
                    Ok(reply) => out.append(reply),
                    Err(Failure::Error(text)) => {
                        context.view.borrow_mut().undo_step();
                        write_reply(&Reply::Error(text), self.protocol, &mut out);
                    }
                    Err(other) => return Err(other),
                },
            }
            context.view.borrow_mut().keep_step();
            let budget = &context.budget;
            budget.check(out.len() <= budget.limits.reply_bytes, Limit::Reply)?;
        }
        Ok(JobResult::Ran(out))
    }
}
