//! Runs the commands that concern the connection, not the store.

use crate::RequestError;
use crate::kv::{Reply, Request, find};
use crate::server::redis::absolute_time::reply_to_date;
use crate::server::redis::command_table::{command_table, is_connection_command, unknown};
use crate::server::redis::scripts::JobResult;
use crate::server::redis::sentinel::{self, Subscriptions};
use crate::server::redis::transaction::Transaction;
use crate::server::redis::{Buffer, Connection, REDIS_VERSION, info, time_reply, true_time, wrong_arity};
use crate::server::requests::read_only_error;
use crate::server::resp::{write_line, write_map, write_null_array, write_reply};
use crate::server::same_password;
use std::sync::Arc;
use tokio::time::Instant;

const NAME_BYTES_MAX: usize = 1_024;

impl Connection {
    pub(super) async fn handle_connection_command(&mut self, name: &str, words: &[&[u8]], out: &mut Buffer) {
        let arguments = &words[1..];
        let reply = match (name, arguments) {
            ("PING", [] | [_]) if self.version < 3 && !self.subscriptions.is_empty() => Reply::List(vec![
                Reply::Bytes(b"pong".into()),
                Reply::Bytes(arguments.concat()),
            ]),
            ("PING", []) => self.ping(Reply::Word("PONG"), out).await,
            ("PING", [text]) => self.ping(Reply::Bytes(text.to_vec()), out).await,
            ("ECHO", [text]) => Reply::Bytes(text.to_vec()),
            ("AUTH", [_]) if self.settings.needed_password().is_none() => {
                Reply::Error("ERR no password is set, so none is needed".into())
            }
            ("AUTH", [password]) => self.log_in(b"default", password),
            ("AUTH", [user, password]) => self.log_in(user, password),
            ("HELLO", _) => match self.negotiate(arguments) {
                Reply::Word(_) => return self.hello(out),
                error => error,
            },
            ("SELECT", [b"0"]) => Reply::OK,
            ("SELECT", [_]) => {
                Reply::Error("ERR DB index is out of range: there is one database, with the number 0".into())
            }
            ("QUIT", _) => {
                self.is_closing = true;
                Reply::OK
            }
            ("RESET", _) => {
                (self.transaction, self.name, self.version) = (Transaction::default(), Vec::new(), 2);
                self.subscriptions = Subscriptions::default();
                if self.settings.needed_password().is_some() {
                    self.unauthenticated_since.get_or_insert_with(Instant::now);
                }
                Reply::Word("RESET")
            }
            ("CLIENT", [what, rest @ ..]) => self.client(what, rest),
            ("COMMAND", []) => Reply::List(command_table().collect()),
            ("COMMAND", [what]) if what.eq_ignore_ascii_case(b"COUNT") => {
                Reply::Number(i64::try_from(command_table().count()).unwrap_or(i64::MAX))
            }
            // redis-cli asks for the descriptions of all commands (`COMMAND DOCS`). After an error, redis-cli
            // uses its built-in descriptions.
            ("COMMAND", _) => Reply::Error("ERR COMMAND knows only COUNT".into()),
            ("CONFIG", [what, names @ ..]) if what.eq_ignore_ascii_case(b"GET") => {
                return self.config(names, out);
            }
            ("INFO", _) => {
                let answer = info::reply(&self.requests, &self.shared, arguments).await;
                self.reply_to(answer, out)
            }
            ("TIME", []) => time_reply(true_time(&self.requests)),
            ("ROLE", []) => Reply::List(vec![
                Reply::Bytes(b"master".into()),
                Reply::Number(0),
                Reply::List(Vec::new()),
            ]),
            ("SCRIPT", [_, ..]) => self.shared.scripts.script_command(arguments),
            ("SENTINEL", [_, ..]) => {
                return sentinel::answer(arguments, &self.requests, &self.settings, self.version, out).await;
            }
            ("SUBSCRIBE" | "PSUBSCRIBE", [_, ..]) | ("UNSUBSCRIBE" | "PUNSUBSCRIBE", _) => {
                return self.subscriptions.change(name, arguments, self.version, out);
            }
            ("MULTI", []) if self.transaction.is_open() => {
                Reply::Error("ERR MULTI calls can not be nested".into())
            }
            ("MULTI", []) => {
                self.transaction.open();
                self.multi_reply = (!self.transaction.has_watch()).then(|| out.len());
                Reply::OK
            }
            ("DISCARD" | "EXEC", []) if !self.transaction.is_open() => {
                Reply::Error(format!("ERR {name} without MULTI"))
            }
            ("DISCARD" | "UNWATCH", []) => {
                self.transaction = Transaction::default();
                Reply::OK
            }
            ("WATCH", [_, ..]) if self.transaction.is_open() => {
                Reply::Error("ERR WATCH inside MULTI is not allowed".into())
            }
            ("WATCH", [_, ..]) => self.watch(arguments, out).await,
            ("EXEC", []) => return self.exec(out).await,
            ("ONCE", [_, inner, ..]) if find(inner).is_none() => {
                Reply::Error("ERR ONCE needs an id, and then a command of the store, such as INCR".into())
            }
            ("ONCE", [id, inner @ ..]) if !inner.is_empty() => {
                let request = Box::new(Request::Run(inner.to_vec()));
                let reply = self.submit(&Request::Once { id, request }, out).await;
                reply_to_date(inner[0], reply, || self.requests.node().clock().date_offset_ms())
            }
            (known, _) if is_connection_command(known) => wrong_arity(known),
            _ => unknown(name),
        };
        write_reply(&reply, self.version, out);
    }

    fn log_in(&mut self, user: &[u8], password: &[u8]) -> Reply {
        let expected = self.settings.needed_password();
        if user != b"default" || expected.is_some_and(|expected| !same_password(password, expected)) {
            return Reply::Error("WRONGPASS invalid username-password pair or user is disabled.".into());
        }
        self.unauthenticated_since = None;
        Reply::OK
    }

    /// Applies the arguments of `HELLO`.
    fn negotiate(&mut self, arguments: &[&[u8]]) -> Reply {
        let (version, mut options) = match arguments {
            [] => (self.version, arguments),
            [b"2", options @ ..] => (2, options),
            [b"3", options @ ..] => (3, options),
            _ => return Reply::Error("NOPROTO unsupported protocol version".into()),
        };
        let (mut login, mut name) = (None, None);
        while let [option, rest @ ..] = options {
            match (&option.to_ascii_uppercase()[..], rest) {
                (b"AUTH", [user, password, rest @ ..]) => (login, options) = (Some((user, password)), rest),
                (b"SETNAME", [given, rest @ ..]) => (name, options) = (Some(given), rest),
                _ => return Reply::Error("ERR Syntax error in HELLO option".into()),
            }
        }
        if let Some(error @ Reply::Error(_)) = login.map(|(user, password)| self.log_in(user, password)) {
            return error;
        }
        if self.unauthenticated_since.is_some() {
            return Reply::Error("NOAUTH Authentication required.".into());
        }
        if let Some(error @ Reply::Error(_)) = name.map(|name| self.set_name(name)) {
            return error;
        }
        self.version = version;
        Reply::OK
    }

    fn set_name(&mut self, name: &[u8]) -> Reply {
        if name.len() > NAME_BYTES_MAX {
            return Reply::Error(format!(
                "ERR a client's name can have up to {NAME_BYTES_MAX} bytes"
            ));
        }
        self.name = name.to_vec();
        Reply::OK
    }

    fn hello(&self, out: &mut Buffer) {
        let version = self.version;
        let text = |text: &str| Reply::Bytes(text.as_bytes().to_vec());
        let pairs = [
            ("server", text("raftarium")),
            ("version", text(REDIS_VERSION)),
            ("proto", Reply::Number(version.into())),
            ("id", Reply::Number(i64::try_from(self.id).unwrap_or(i64::MAX))),
            // Report a single master, because every node accepts every command and clients need not look for
            // the leader.
            ("mode", text("standalone")),
            ("role", text("master")),
            ("modules", Reply::List(Vec::new())),
        ];
        write_map(&pairs, version, out);
    }

    fn client(&mut self, what: &[u8], rest: &[&[u8]]) -> Reply {
        match (&what.to_ascii_uppercase()[..], rest) {
            (b"ID", []) => Reply::Number(i64::try_from(self.id).unwrap_or(i64::MAX)),
            (b"SETNAME", [name]) => self.set_name(name),
            (b"GETNAME", []) if self.name.is_empty() => Reply::Nothing,
            (b"GETNAME", []) => Reply::Bytes(self.name.clone()),
            (b"SETINFO", [_, _]) => Reply::OK,
            _ => Reply::Error("ERR CLIENT knows ID, SETNAME, GETNAME and SETINFO".into()),
        }
    }

    /// Answers `CONFIG GET` for the settings that benchmark tools query. The values say that every write is
    /// synced, which is true for this store.
    fn config(&self, names: &[&[u8]], out: &mut Buffer) {
        let known = [
            ("appendonly", "yes"),
            ("appendfsync", "always"),
            ("save", ""),
            ("databases", "1"),
        ];
        let asked = known.into_iter().filter(|(name, _)| {
            names
                .iter()
                .any(|asked| asked.eq_ignore_ascii_case(name.as_bytes()))
        });
        let pairs: Vec<_> = asked
            .map(|(name, value)| (name, Reply::Bytes(value.as_bytes().to_vec())))
            .collect();
        write_map(&pairs, self.version, out);
    }

    async fn watch(&mut self, keys: &[&[u8]], out: &Buffer) -> Reply {
        if let Err(error) = self.transaction.watch(keys) {
            return error;
        }
        let copies: Arc<[Vec<u8>]> = keys.iter().map(|key| key.to_vec()).collect();
        let read = self
            .requests
            .read(move |store| copies.iter().map(|key| store.version(key)).collect::<Vec<_>>());
        let answer = self.pipeline.read(read).await.map(|versions| {
            for (key, version) in keys.iter().zip(versions) {
                self.transaction.set_version(key, version);
            }
            Reply::OK
        });
        self.reply_to(answer, out)
    }

    async fn exec(&mut self, out: &mut Buffer) {
        let transaction = std::mem::take(&mut self.transaction);
        let reply = match transaction.request() {
            Ok(_) if transaction.has_script() => {
                let job = transaction.into_job(&self.shared.scripts, self.version);
                let count = job.steps.len().to_string();
                match self.run_jobs(&[Arc::new(job)], out).await.remove(0) {
                    JobResult::Ran(replies) => {
                        write_line(b'*', &count, out);
                        return out.append(replies);
                    }
                    JobResult::Refused(reply) => reply,
                }
            }
            Ok(request) => {
                let reply = self.submit(&request, out).await;
                transaction.finish(reply, self.requests.node().clock().date_offset_ms())
            }
            Err(error) => error,
        };
        match reply {
            Reply::Nothing => write_null_array(self.version, out),
            reply => write_reply(&reply, self.version, out),
        }
    }

    /// Health checks use `PING`, so it fails on a node that will reject all commands. It does not fail during an
    /// election, which commands wait for.
    async fn ping(&mut self, pong: Reply, out: &Buffer) -> Reply {
        let answer = match self.requests.node().status().await {
            Ok(status) if status.paused => Err(RequestError::Paused),
            Ok(_) => self.requests.check_data().map(|()| pong),
            Err(error) => Err(read_only_error(error)),
        };
        self.reply_to(answer, out)
    }
}
