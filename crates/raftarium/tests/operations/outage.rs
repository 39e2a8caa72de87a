//! Tests a node that has lost its peers while clients keep sending requests.
//!
//! The outage lasts a little longer than the time limit of a request. For ten minutes, run:
//!
//! ```sh
//! RAFTARIUM_OUTAGE_SECONDS=600 cargo test -p raftarium --test operations outage -- --nocapture
//! ```

use crate::{Cluster, STEP_TIMEOUT, encode_resp};
use std::collections::BTreeMap;
use std::io::{self, BufRead, BufReader, Write};
use std::net::TcpStream;
use std::thread;
use std::time::{Duration, Instant};

/// A client that sends the same requests again and again. Unlike a library, it never reconnects.
struct Client {
    stream: BufReader<TcpStream>,
    requests: Vec<u8>,
    /// The number of requests in `requests`, which are sent before any answer is read.
    count: usize,
}

impl Client {
    fn connect(port: u16, requests: Vec<u8>, count: usize) -> Self {
        let stream = TcpStream::connect(("127.0.0.1", port)).unwrap();
        stream.set_read_timeout(Some(STEP_TIMEOUT)).unwrap();
        Self {
            stream: BufReader::new(stream),
            requests,
            count,
        }
    }

    fn redis(port: u16, commands: &[&str]) -> Self {
        let requests = commands.iter().copied().flat_map(encode_resp).collect();
        Self::connect(port, requests, commands.len())
    }

    fn http(port: u16, request: &str) -> Self {
        let request = format!("{request} HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n");
        Self::connect(port, request.into(), 1)
    }

    /// Sends the requests. Returns the first word of each Redis answer, or the HTTP status.
    fn ask(&mut self) -> io::Result<Vec<String>> {
        self.stream.get_mut().write_all(&self.requests)?;
        (0..self.count).map(|_| self.answer()).collect()
    }

    fn answer(&mut self) -> io::Result<String> {
        let first = self.line()?;
        let Some(status) = first.strip_prefix("HTTP/1.1 ") else {
            return Ok(first.split(' ').next().unwrap().to_owned());
        };
        let mut length = 0;
        loop {
            match self.line()?.split_once(": ") {
                Some(("content-length", value)) => length = value.parse().unwrap(),
                Some(_) => {}
                None => break,
            }
        }
        io::Read::read_exact(&mut self.stream, &mut vec![0; length])?;
        Ok(status[..3].to_owned())
    }

    fn line(&mut self) -> io::Result<String> {
        let mut line = String::new();
        match self.stream.read_line(&mut line)? {
            0 => Err(io::ErrorKind::UnexpectedEof.into()),
            _ => Ok(line.trim_end().to_owned()),
        }
    }
}

fn is_error(answer: &str) -> bool {
    ["-TRYAGAIN", "-UNKNOWN", "503", "504"].contains(&answer)
}

#[test]
fn node_answers_with_errors_during_an_outage_and_serves_when_its_peers_return() {
    let seconds = std::env::var("RAFTARIUM_OUTAGE_SECONDS").map_or(6, |text| text.parse().unwrap());
    let mut cluster = Cluster::start("outage", 3);
    let [_, redis, http] = cluster.ports[0];
    let mut clients = [
        Client::redis(redis, &["INCR single"]),
        Client::redis(redis, &["STRLEN x"]),
        Client::redis(redis, &["ONCE order-1 INCR once"]),
        // If each command waited for the whole time limit, these pipelines would take up to 83 minutes.
        Client::redis(redis, &["INCR pipelined"; 1_000]),
        Client::redis(redis, &["INCR mixed", "STRLEN x"].repeat(200)),
        Client::http(http, "PUT /v1/keys/x"),
        Client::http(http, "GET /v1/keys"),
    ];
    cluster.kill(2);
    cluster.kill(3);

    let started = Instant::now();
    let keep_asking = |client: &mut Client| {
        let mut answers = BTreeMap::<String, usize>::new();
        while answers.is_empty() || started.elapsed() < Duration::from_secs(seconds) {
            for answer in client.ask()? {
                *answers.entry(answer).or_default() += 1;
            }
        }
        Ok(answers)
    };
    let answers: io::Result<Vec<_>> = thread::scope(|scope| {
        let threads = clients
            .each_mut()
            .map(|client| scope.spawn(|| keep_asking(client)));
        threads.into_iter().map(|thread| thread.join().unwrap()).collect()
    });
    let answers = answers.unwrap_or_else(|error| panic!("no answer: {error}\n{}", cluster.node_logs()));
    println!("answers of each client in {:?}: {answers:?}", started.elapsed());
    let mut kinds = answers.iter().flat_map(BTreeMap::keys);
    assert!(kinds.all(|answer| is_error(answer)), "{answers:?}");

    cluster.start_node(2);
    cluster.start_node(3);
    cluster.wait_until_ready();
    // `TRYAGAIN` promises that the command had no effect.
    for (client, key) in [(0, "single"), (3, "pipelined"), (4, "mixed")] {
        let unknown = answers[client].get("-UNKNOWN").copied().unwrap_or(0);
        let mut reader = Client::redis(redis, &[&format!("INCRBY {key} 0")]);
        let mut applied = None;
        cluster.wait_for("a counter can be read", || {
            applied = reader.ask().unwrap()[0][1..].parse::<usize>().ok();
            applied.is_some()
        });
        assert!(applied <= Some(unknown), "{key}: {applied:?}, {answers:?}");
    }
    for client in &mut clients {
        cluster.wait_for("the same connection is served again", || {
            !client.ask().unwrap().iter().any(|answer| is_error(answer))
        });
    }
}
