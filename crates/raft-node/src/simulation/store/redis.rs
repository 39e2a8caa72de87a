//! A Redis client for the simulation.

use crate::kv::Reply;
use crate::simulation::{finding, report};
use raft::random::mix;
use std::io;
use std::time::Duration;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader, DuplexStream};
use tokio::time::{Instant, timeout};

/// After five silent seconds, redis-py repeats a whole pipeline and tells nobody. The reply needs time to reach it.
const LIMIT: Duration = Duration::from_millis(4_700);

pub(super) struct Connection(BufReader<DuplexStream>);

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Failure {
    /// The command has had no effect, and never will.
    Refused,
    /// The command may take effect at any time, or never.
    Unknown,
}

impl Connection {
    pub(super) fn new(stream: DuplexStream) -> Self {
        Self(BufReader::new(stream))
    }

    /// Sends a command whose words are separated by spaces, and waits for its reply.
    pub(super) async fn ask(&mut self, command: &str) -> Result<Reply, Failure> {
        self.pipeline(&[command]).await.remove(0)
    }

    pub(super) async fn pipeline(&mut self, commands: &[impl AsRef<str>]) -> Vec<Result<Reply, Failure>> {
        let mut text = String::new();
        for command in commands {
            let words = command.as_ref().split(' ');
            text += &format!("*{}\r\n", words.clone().count());
            text.extend(words.map(|word| format!("${}\r\n{word}\r\n", word.len())));
        }
        let mut is_open = self.0.write_all(text.as_bytes()).await.is_ok();
        let mut replies = Vec::new();
        for command in commands {
            let reply = if is_open {
                self.next(command.as_ref()).await
            } else {
                None
            };
            is_open = reply.is_some();
            replies.push(match reply {
                Some(Reply::Error(text)) if text.starts_with("TRYAGAIN") => Err(Failure::Refused),
                Some(Reply::Error(text)) if text.starts_with("UNKNOWN") => Err(Failure::Unknown),
                reply => reply.ok_or(Failure::Unknown),
            });
        }
        replies
    }

    async fn next(&mut self, command: &str) -> Option<Reply> {
        let started = Instant::now();
        let Ok(reply) = timeout(LIMIT, self.read()).await else {
            finding("request without answer", command);
            return None;
        };
        let reply = reply.ok()?;
        let (hash, time) = (crc32c::crc32c(&reply.encode()), started.elapsed().subsec_micros());
        report(|report| {
            report.answers += 1;
            report.fingerprint = mix(report.fingerprint, u64::from(hash) << 32 | u64::from(time));
        });
        Some(reply)
    }

    async fn read(&mut self) -> io::Result<Reply> {
        let mut line = String::new();
        self.0.read_line(&mut line).await?;
        let line = line.strip_suffix("\r\n").ok_or(io::ErrorKind::UnexpectedEof)?;
        Ok(match line.split_at(1) {
            ("+", _) => Reply::OK,
            ("-", text) => Reply::Error(text.to_owned()),
            (":", number) => Reply::Number(number.parse().unwrap()),
            ("$" | "*", "-1") => Reply::Nothing,
            ("$", length) => {
                let mut bytes = vec![0; length.parse::<usize>().unwrap() + 2];
                self.0.read_exact(&mut bytes).await?;
                bytes.truncate(bytes.len() - 2);
                Reply::Bytes(bytes)
            }
            ("*", count) => {
                let mut replies = Vec::new();
                for _ in 0..count.parse().unwrap() {
                    replies.push(Box::pin(self.read()).await?);
                }
                Reply::List(replies)
            }
            _ => panic!("not a reply: {line}"),
        })
    }
}
