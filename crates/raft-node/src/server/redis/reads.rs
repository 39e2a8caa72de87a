//! The reads of a pipeline. One confirmation by the leader serves all that follow each other.

use crate::RequestError;
use crate::clock::LogClock;
use crate::kv::{KeyValue, Reply, ReplySize, Request, Spec, is_one_of};
use crate::server::redis::absolute_time::reply_to_date;
use crate::server::redis::large_replies::SMALL_REPLY_BYTES;
use crate::server::redis::{Buffer, Connection};
use crate::server::resp::{Command, write_reply};
use std::sync::Arc;

/// Between two writes, this many reads go through the log with them. Otherwise each write would wait for the disk alone.
const LOGGED_READS_MAX: usize = 8;

/// Returns the encoded replies of the first commands, and their number. It is 0 if the first reply is large.
fn read_small(store: &KeyValue, commands: &[Command], clock: &LogClock, protocol: u8) -> (Buffer, usize) {
    let (mut replies, mut words, time_ms) = (Buffer::default(), Vec::new(), clock.now_ms());
    for (count, command) in commands.iter().enumerate() {
        words.clear();
        words.extend(command.iter());
        let Some(reply) = store.query_small(&words, time_ms, SMALL_REPLY_BYTES) else {
            return (replies, count);
        };
        let reply = reply_to_date(command.name(), reply, || clock.date_offset_ms());
        write_reply(&reply, protocol, &mut replies);
        // Writes wait while the store is read.
        if replies.len() > SMALL_REPLY_BYTES || Spec::of(&words).is_some_and(Spec::is_search) {
            return (replies, count + 1);
        }
    }
    (replies, commands.len())
}

impl Connection {
    /// Answers the waiting writes and reads. Some reads stay if replies are due, or if the client is far behind.
    pub(super) async fn answer_reads(&mut self, out: &mut Buffer) {
        self.answer_writes(out).await;
        let commands: Arc<[Command]> = std::mem::take(&mut self.reads).into();
        let mut first = 0;
        while first < commands.len() && out.len() < self.buffer_limits().0 && !self.pipeline.are_replies_due()
        {
            match self.read(&commands, first).await {
                Ok((replies, count)) => {
                    out.append(replies);
                    first += count;
                }
                Err(error) => {
                    let reply = self.reply_to(Err(error), out);
                    (first..commands.len()).for_each(|_| write_reply(&reply, self.version, out));
                    return;
                }
            }
        }
        self.reads = commands[first..].to_vec();
    }

    async fn read(
        &mut self,
        commands: &Arc<[Command]>,
        first: usize,
    ) -> Result<(Buffer, usize), RequestError> {
        let (requests, shared, protocol) = (&self.requests, &self.shared, self.version);
        let inputs = || (commands.clone(), requests.node().clock().clone());
        let read = async {
            let (commands, clock) = inputs();
            let small = move |store: &KeyValue| read_small(store, &commands[first..], &clock, protocol);
            if let done @ (_, 1..) = requests.read(small).await? {
                return Ok(done);
            }
            let _turn = shared.large_replies.turn().await?;
            let (commands, clock) = inputs();
            let large = move |store: &KeyValue| store.query(&commands[first].words(), clock.now_ms());
            let mut reply = Buffer::default();
            write_reply(
                &requests.read(large).await?.unwrap_or(Reply::Nothing),
                protocol,
                &mut reply,
            );
            Ok((reply, 1))
        };
        self.pipeline.read(read).await
    }

    /// Adds a few waiting `GET`s to the waiting writes, if their replies are certainly small.
    pub(super) fn log_reads(&mut self) {
        if self.writes.is_empty()
            || self.reads.len() > LOGGED_READS_MAX
            || self.requests.check_writable().is_err()
        {
            return;
        }
        while let Some(command) = self.reads.first() {
            let words = command.words();
            let (is_get, request) = (is_one_of(&words, &["GET"]), Request::Run(words));
            let size = ReplySize::of(&request).filter(|_| is_get);
            let Some(bytes) =
                size.and_then(|size| self.shared.large_replies.small_bound(&size, self.writes.bytes))
            else {
                return;
            };
            self.writes.push(&request, bytes);
            self.reads.remove(0);
        }
    }
}
