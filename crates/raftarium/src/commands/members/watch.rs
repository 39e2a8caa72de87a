//! `raftarium members watch`: prints the leader and the members whenever they change, and can run a program
//! each time.

use super::state;
use crate::error::{Error, reason};
use crate::interrupt::Stop;
use crate::nodes::client::Client;
use crate::nodes::config::Config;
use crate::output::terminal::{self, note, say};
use crate::{CommonOptions, Outcome};
use serde_json::{Value, json as object};
use std::ffi::OsString;
use std::io::Write;
use std::process::{Command, Stdio};
use std::time::Duration;

/// Interval at which `raftarium members watch` reads the state of the cluster.
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// Prints the leader and the members whenever they change, and runs `program` each time. Ends at Ctrl-C.
pub(super) fn run(
    config: &Config,
    program: &[OsString],
    common: &CommonOptions,
    stop: &Stop,
) -> Result<Outcome, Error> {
    let mut known = Value::Null;
    while !stop.is_set() {
        let config = config.clone();
        let cluster = stop.wait_for(move || state(&Client::new(&config)));
        // During an election, or while no node answers, there is nothing to report.
        if let Some(Ok(cluster)) = cluster
            && !cluster["leader"].is_null()
        {
            let members = cluster["members"].as_array().into_iter().flatten();
            let members: Vec<_> = members.map(|member| member["node"].to_string()).collect();
            let addresses = cluster["members"].as_array().into_iter().flatten();
            let addresses = addresses.map(|member| object!([member["address"], member["votes"]]));
            let now = object!([cluster["leader"], members, addresses.collect::<Value>()]);
            if now != known {
                known = now;
                let leader = cluster["leader"].to_string();
                if common.json {
                    terminal::json(&cluster);
                } else {
                    say!(
                        "Node {leader} is the leader. The members are {}.",
                        members.join(", ")
                    );
                }
                run_program(program, &cluster, &leader, &members.join(" "))?;
            }
        }
        std::thread::sleep(POLL_INTERVAL);
    }
    Ok(Outcome::Success)
}

fn run_program(program: &[OsString], cluster: &Value, leader: &str, members: &str) -> Result<(), Error> {
    let Some((name, arguments)) = program.split_first() else {
        return Ok(());
    };
    let display_name = name.display();
    let mut command = Command::new(name);
    command
        .args(arguments)
        .env("RAFTARIUM_LEADER", leader)
        .env("RAFTARIUM_MEMBERS", members);
    let failed = |error| Error::Node(format!("cannot run {display_name}: {}", reason(&error)));
    let mut child = command.stdin(Stdio::piped()).spawn().map_err(failed)?;
    if let Some(mut input) = child.stdin.take() {
        // Ignore the error, because the program may end without reading its input.
        let _ = input.write_all(cluster.to_string().as_bytes());
    }
    let status = child.wait().map_err(failed)?;
    if !status.success() {
        note(&format!(
            "{display_name} has failed ({status}). It runs again after the next change"
        ));
    }
    Ok(())
}
