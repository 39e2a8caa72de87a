//! A Redis client that returns answers as text.

use super::{LIMIT, eventually};
use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream};

pub(crate) struct Client(pub(crate) TcpStream);

impl Client {
    pub(crate) fn to(address: SocketAddr) -> Self {
        let stream = TcpStream::connect(address).unwrap();
        stream.set_read_timeout(Some(LIMIT)).unwrap();
        // By default, the system waits 40 ms before it sends the second part of a command.
        stream.set_nodelay(true).unwrap();
        Self(stream)
    }

    pub(crate) fn send(&mut self, line: &str) {
        self.send_all(&[line]);
    }

    /// Sends several commands without waiting for the answers.
    pub(crate) fn send_all(&mut self, lines: &[&str]) {
        self.send_words(lines.iter().map(|line| line.split(' ').collect()));
    }

    /// Repeats a command until its outcome is known. It must be safe to repeat.
    pub(crate) fn ask_until_known(&mut self, line: &str) -> String {
        let is_known = |answer: &String| !answer.starts_with("-TRYAGAIN") && !answer.starts_with("-UNKNOWN");
        eventually(|| Some(self.ask(line)).filter(is_known))
    }

    /// Sends a script with the number of its keys, these keys, and its arguments.
    pub(crate) fn eval(&mut self, script: &str, rest: &str) -> String {
        self.send_words([["EVAL", script].into_iter().chain(rest.split(' ')).collect()]);
        self.answer()
    }

    pub(crate) fn send_words<'a>(&mut self, commands: impl IntoIterator<Item = Vec<&'a str>>) {
        let mut bytes = Vec::new();
        for words in commands {
            bytes.extend(redis::Cmd::new().arg(words).get_packed_command());
        }
        self.0.write_all(&bytes).unwrap();
    }

    pub(crate) fn ask(&mut self, line: &str) -> String {
        self.send(line);
        self.answer()
    }

    /// Reads one answer, with `|` between the elements of a list.
    pub(crate) fn answer(&mut self) -> String {
        let line = self.line();
        let count = || line[1..].parse::<i64>().unwrap();
        match &line[..1] {
            "$" if count() >= 0 => {
                let mut bytes = vec![0; usize::try_from(count()).unwrap() + 2];
                self.0.read_exact(&mut bytes).unwrap();
                String::from_utf8_lossy(&bytes[..bytes.len() - 2]).into_owned()
            }
            "*" | ">" if count() >= 0 => (0..count()).map(|_| self.answer()).collect::<Vec<_>>().join("|"),
            "%" => (0..2 * count())
                .map(|_| self.answer())
                .collect::<Vec<_>>()
                .join("|"),
            _ => line,
        }
    }

    fn line(&mut self) -> String {
        let mut line = Vec::new();
        while !line.ends_with(b"\r\n") {
            let mut byte = [0];
            self.0.read_exact(&mut byte).unwrap();
            line.push(byte[0]);
        }
        String::from_utf8_lossy(&line[..line.len() - 2]).into_owned()
    }
}
