//! An empty Raft node. Save it as `src/main.rs` after `cargo new node` and `cargo add serde_json`, and check it with:
//!
//! ```sh
//! cargo build && raftarium check -- target/debug/node
//! ```
//!
//! Each line of standard input and output is a message. Print everything else with `eprintln!`.

use serde_json::{Value, json};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::time::{Duration, Instant};

struct Node {
    id: String,
    #[allow(dead_code, reason = "elections will need it")]
    peers: Vec<String>,
    last_msg_id: u64,
    // Your state goes here: see "State" in Figure 2 of the paper.
}

impl Node {
    /// Called every 10 ms. Start elections and send heartbeats here.
    fn on_tick(&mut self, _now: Instant) {}

    /// Called for each message from a peer or a client.
    fn on_message(&mut self, message: &Value, _now: Instant) {
        match message["body"]["type"].as_str() {
            Some("read" | "write" | "cas") => {
                self.reply(
                    message,
                    json!({ "type": "error", "code": 10, "text": "not written yet" }),
                );
            }
            _ => eprintln!("no handler for {message}"),
        }
    }

    /// Returns the message's id, which a reply has as `in_reply_to`.
    fn send(&mut self, dest: &str, mut body: Value) -> u64 {
        self.last_msg_id += 1;
        body["msg_id"] = self.last_msg_id.into();
        println!("{}", json!({ "src": self.id, "dest": dest, "body": body }));
        self.last_msg_id
    }

    fn reply(&mut self, request: &Value, mut body: Value) {
        body["in_reply_to"] = request["body"]["msg_id"].clone();
        self.send(request["src"].as_str().unwrap_or_default(), body);
    }
}

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let (sender, lines) = channel();
    std::thread::spawn(move || std::io::stdin().lines().try_for_each(|line| sender.send(line)));

    let init: Value = serde_json::from_str(&lines.recv()??)?;
    let id: String = serde_json::from_value(init["body"]["node_id"].clone())?;
    let mut peers: Vec<String> = serde_json::from_value(init["body"]["node_ids"].clone())?;
    peers.retain(|peer| *peer != id);
    let mut node = Node {
        id,
        peers,
        last_msg_id: 0,
    };
    node.reply(&init, json!({ "type": "init_ok" }));

    // Only this thread touches the node, so it needs no locks.
    let mut next_tick = Instant::now();
    loop {
        if Instant::now() >= next_tick {
            node.on_tick(Instant::now());
            next_tick = Instant::now() + Duration::from_millis(10);
        }
        match lines.recv_timeout(next_tick.saturating_duration_since(Instant::now())) {
            Ok(line) => node.on_message(&serde_json::from_str(&line?)?, Instant::now()),
            Err(RecvTimeoutError::Timeout) => {}
            Err(RecvTimeoutError::Disconnected) => return Ok(()),
        }
    }
}
