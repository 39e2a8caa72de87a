//! A minimal Redis client. Unlike most libraries, it never reconnects or repeats a command automatically, so
//! each command is sent at most once.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{Ipv4Addr, TcpStream};
use std::time::Duration;

/// A connection to a node.
#[derive(Debug)]
pub struct Redis(BufReader<TcpStream>);

/// The answer to a command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reply {
    Word(String),
    Text(String),
    Number(i64),
    Nothing,
    List(Vec<Reply>),
    Error(String),
}

impl Redis {
    /// Connects to a port of this machine. `timeout` is the maximum time to connect, and to wait for an answer.
    ///
    /// # Errors
    /// No program listens on the port.
    pub fn connect(port: u16, timeout: Duration) -> io::Result<Self> {
        let stream = TcpStream::connect_timeout(&(Ipv4Addr::LOCALHOST, port).into(), timeout)?;
        stream.set_nodelay(true)?;
        stream.set_read_timeout(Some(timeout))?;
        stream.set_write_timeout(Some(timeout))?;
        Ok(Self(BufReader::new(stream)))
    }

    /// Sends a command, and waits for its answer.
    ///
    /// # Errors
    /// No complete answer arrived, so the outcome of the command is unknown.
    pub fn ask(&mut self, words: &[&str]) -> io::Result<Reply> {
        let mut command = format!("*{}\r\n", words.len());
        for word in words {
            command += &format!("${}\r\n{word}\r\n", word.len());
        }
        self.0.get_mut().write_all(command.as_bytes())?;
        self.read()
    }

    fn read(&mut self) -> io::Result<Reply> {
        let mut line = String::new();
        self.0.read_line(&mut line)?;
        let Some(line) = line.strip_suffix("\r\n") else {
            return Err(io::ErrorKind::UnexpectedEof.into());
        };
        let (kind, rest) = line.split_at_checked(1).unwrap_or_default();
        let number = || rest.parse::<i64>().map_err(io::Error::other);
        Ok(match kind {
            "+" => Reply::Word(rest.to_owned()),
            "-" => Reply::Error(rest.to_owned()),
            ":" => Reply::Number(number()?),
            "$" | "*" => match (kind, usize::try_from(number()?)) {
                (_, Err(_)) => Reply::Nothing,
                ("*", Ok(count)) => Reply::List((0..count).map(|_| self.read()).collect::<Result<_, _>>()?),
                (_, Ok(length)) => {
                    let mut bytes = vec![0; length + 2];
                    self.0.read_exact(&mut bytes)?;
                    bytes.truncate(length);
                    Reply::Text(String::from_utf8(bytes).map_err(io::Error::other)?)
                }
            },
            _ => return Err(io::Error::other(format!("this is not an answer: {line}"))),
        })
    }
}
