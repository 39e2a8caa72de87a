//! An HTTP client that sends exactly what a test writes. Lines of requests end in `\n`.

use super::LIMIT;
use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::time::Duration;

/// Sends a request, with its body after an empty line. Adds the length, and a host if the request names none.
pub(crate) fn http(address: SocketAddr, request: &str) -> Response {
    let (head, body) = request.split_once("\n\n").unwrap_or((request, ""));
    let mut head = format!("{head}\nConnection: close\nContent-Length: {}\n", body.len());
    if !head.contains("Host:") {
        head += &format!("Host: {address}\n");
    }
    let (mut stream, mut bytes) = (Connection::open(address, &(head + "\n")).stream, Vec::new());
    stream.set_read_timeout(Some(LIMIT)).unwrap();
    stream.write_all(body.as_bytes()).unwrap();
    stream.read_to_end(&mut bytes).unwrap();
    let end = bytes.windows(4).position(|bytes| bytes == b"\r\n\r\n").unwrap();
    let body = bytes.split_off(end + 4);
    let head = String::from_utf8(bytes).unwrap();
    Response {
        status: head[9..12].parse().unwrap(),
        text: String::from_utf8_lossy(&body).into_owned(),
        head,
        body,
    }
}

pub(crate) struct Response {
    pub(crate) status: u16,
    head: String,
    pub(crate) body: Vec<u8>,
    /// The body as text.
    pub(crate) text: String,
}

impl Response {
    #[track_caller]
    pub(crate) fn assert_status(&self, status: u16) -> &Self {
        assert_eq!(self.status, status, "{}{}", self.head, self.text);
        self
    }

    #[track_caller]
    pub(crate) fn assert_contains(&self, part: &str) -> &Self {
        assert!(
            self.text.contains(part),
            "no {part:?} in {}{}",
            self.head,
            self.text
        );
        self
    }

    pub(crate) fn header(&self, name: &str) -> &str {
        let mut lines = self.head.lines();
        let value = lines.find_map(|line| line.strip_prefix(name)?.strip_prefix(": "));
        value.unwrap_or_else(|| panic!("no {name} in {}", self.head))
    }
}

/// A connection that stays open.
pub(crate) struct Connection {
    stream: TcpStream,
    /// What has arrived, but has not been returned yet.
    pub(crate) received: String,
}

impl Connection {
    /// Shorter than the default `http_timeout`, so that a test notices if a server ignores its setting.
    pub(crate) const LIMIT: Duration = Duration::from_secs(20);

    pub(crate) fn open(address: SocketAddr, text: &str) -> Self {
        let (mut stream, received) = (TcpStream::connect(address).unwrap(), String::new());
        stream.set_read_timeout(Some(Self::LIMIT)).unwrap();
        stream.write_all(text.replace('\n', "\r\n").as_bytes()).unwrap();
        Self { stream, received }
    }

    /// Returns what arrives before the next `end`.
    #[track_caller]
    pub(crate) fn until(&mut self, end: &str) -> String {
        loop {
            if let Some((before, after)) = self.received.clone().split_once(end) {
                after.clone_into(&mut self.received);
                return before.to_owned();
            }
            let mut bytes = [0; 4_096];
            let read = self.stream.read(&mut bytes).unwrap();
            assert!(read > 0, "{end:?} is missing in {:?}", self.received);
            self.received += &String::from_utf8_lossy(&bytes[..read]);
        }
    }

    /// Reads the first line of a response, and returns its status.
    #[track_caller]
    pub(crate) fn status(&mut self) -> u16 {
        self.until("\r\n")[9..12].parse().unwrap()
    }

    /// Waits until the server closes the connection.
    #[track_caller]
    pub(crate) fn rest(mut self) -> String {
        self.stream.read_to_string(&mut self.received).unwrap();
        self.received
    }
}
