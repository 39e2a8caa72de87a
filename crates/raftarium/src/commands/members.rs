//! `raftarium members`: lists the members of a running cluster, adds nodes and removes them.

mod history;
mod watch;

use crate::arguments::cluster::ClusterFile;
use crate::arguments::values::number;
use crate::error::Error;
use crate::interrupt::Stop;
use crate::nodes::client::{Client, check, has_same_leader, json, refusal};
use crate::nodes::config::Config;
use crate::output::quote;
use crate::output::terminal::{self, BOLD, note, say};
use crate::{CommonOptions, Outcome, interruptible};
use clap::ValueHint;
use raft_node::Member;
use serde_json::{Value, json as object};
use std::collections::BTreeMap;
use std::ffi::OsString;
use std::io::ErrorKind;
use std::net::{TcpStream, ToSocketAddrs};
use std::path::Path;
use std::time::{Duration, Instant};

/// The time limit for a new member to receive the log.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(600);
/// The time limit for a new leader to hear from the other voters.
const NEW_LEADER_TIMEOUT: Duration = Duration::from_secs(2);
/// The time limit for a node that was just started to listen.
const NODE_START_TIMEOUT: Duration = Duration::from_secs(3);
/// Time for the members to hear from a leader that has just been elected.
const FIRST_HEARTBEAT_WAIT: Duration = Duration::from_millis(500);
/// Interval between two reports about a member that cannot vote yet.
const REPORT_INTERVAL: Duration = Duration::from_secs(5);

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    #[command(flatten)]
    cluster: ClusterFile,
    #[command(subcommand)]
    change: Option<Change>,
}

#[derive(clap::Subcommand, Debug)]
enum Change {
    /// Add a running node. It becomes a voter once it has received the log.
    Add {
        /// Number of the node.
        #[arg(value_name = "N", value_parser = number(1..=u32::MAX))]
        node: u32,
        /// Address at which the other nodes reach the new one [default: from the config file].
        #[arg(long, value_name = "HOST:PORT")]
        address: Option<String>,
        /// Keep the node as a learner, without a vote.
        #[arg(long)]
        learner: bool,
    },
    /// Remove a node.
    Remove {
        /// Number of the node.
        #[arg(value_name = "N", value_parser = number(1..=u32::MAX))]
        node: u32,
    },
    /// List the latest changes of leaders and members.
    History,
    /// Print each new leader and each change of the members, and run a program for it.
    Watch {
        /// Program to run, with its arguments. It gets the environment variables RAFTARIUM_LEADER and
        /// RAFTARIUM_MEMBERS, and the output of `members --json` on its standard input. Put options before
        /// it.
        #[arg(value_name = "PROGRAM", trailing_var_arg = true, value_hint = ValueHint::CommandWithArguments)]
        program: Vec<OsString>,
    },
}

pub(crate) fn run(args: Args, common: &CommonOptions, stop: &Stop) -> Result<Outcome, Error> {
    // An interrupt is the usual end of `members watch`, not an error.
    if matches!(args.change, Some(Change::Watch { .. })) {
        return list_or_change(&args, common, stop);
    }
    let (common, stopped) = (common.clone(), stop.clone());
    interruptible(stop, move || list_or_change(&args, &common, &stopped))
}

fn list_or_change(args: &Args, common: &CommonOptions, stop: &Stop) -> Result<Outcome, Error> {
    let config = args.cluster.read()?;
    let client = Client::new(&config);
    match &args.change {
        None => {
            let mut cluster = state(&client)?;
            let mut members = cluster["members"].as_array().into_iter().flatten();
            if members.any(|member| is_cut_off(member, &cluster)) {
                std::thread::sleep(FIRST_HEARTBEAT_WAIT);
                cluster = state(&client)?;
            }
            list(&cluster, common);
        }
        Some(Change::History) => history::print(&client, common)?,
        Some(Change::Watch { program }) => return watch::run(&config, program, common, stop),
        Some(Change::Remove { node }) => {
            if member(&client, *node)?.is_none() {
                return Err(Error::Usage(format!(
                    "node {node} is not a member: `raftarium members` lists them"
                )));
            }
            remove(&client, *node)?;
            say!("Node {node} is no longer a member: stop it and keep its number unused.");
            if config.node(*node).is_ok_and(|removed| !removed.joins) {
                say!("Keep its section in the config file: the first members identify the cluster.");
            }
        }
        Some(Change::Add {
            node,
            address,
            learner,
        }) => {
            let known = config.node(*node).ok().map(|known| known.raft.clone());
            let address = address.clone().or(known).ok_or_else(|| {
                Error::Usage(format!(
                    "node {node} is not in the config file: say where it is with --address"
                ))
            })?;
            Member::check_address(&address).map_err(|error| Error::Usage(format!("--address: {error}")))?;
            match member(&client, *node)? {
                Some(member) if member["votes"] == true || *learner => {
                    return Err(Error::Usage(format!("node {node} is a member already")));
                }
                // An earlier `members add` was interrupted before the node became a voter. Only that step is
                // left.
                Some(_) => {}
                None => {
                    let states = client.states()?;
                    check_address_is_free(&states, *node, &address)?;
                    check_is_running(*node, &address, &args.cluster.path)?;
                    if let Some(own) = new_state(&config, *node) {
                        check_has_memory(*node, &own["store"], &Client::latest(&states)["store"])?;
                    }
                    client.post(None, "/v1/members", &object!({ "add": node, "address": address }))?;
                }
            }
            say!("Node {node} is a learner.");
            if !learner {
                promote(&client, *node, stop)?;
                wait_until_ready(&client, *node, stop)?;
                say!("Node {node} votes.");
            }
        }
    }
    Ok(Outcome::Success)
}

/// Returns the cluster's information about a member, or `None` if the node is not a member.
fn member(client: &Client<'_>, node: u32) -> Result<Option<Value>, Error> {
    let cluster = Client::latest(&client.states()?);
    let mut members = cluster["members"].as_array().into_iter().flatten();
    Ok(members.find(|member| member["node"] == node).cloned())
}

/// Checks that no member runs at the address of a new one. A node may take over the address of a member that is down.
fn check_address_is_free(states: &BTreeMap<u64, Value>, node: u32, address: &str) -> Result<(), Error> {
    let resolve = |address: &str| address.to_socket_addrs().into_iter().flatten();
    let (sockets, cluster) = (Vec::from_iter(resolve(address)), Client::latest(states));
    for member in cluster["members"].as_array().into_iter().flatten() {
        let (other, taken) = (&member["node"], member["address"].as_str().unwrap_or_default());
        // A member without HTTP cannot be asked.
        let may_run = member["http"] == "" || states.values().any(|state| &state["node"] == other);
        if may_run && (taken == address || resolve(taken).any(|socket| sockets.contains(&socket))) {
            return Err(Error::Usage(format!(
                "{address} is the address of node {other}: give node {node} its own address, or remove node {other} first"
            )));
        }
    }
    Ok(())
}

/// Checks that a new member is running, or starts in a moment. Only a refused connection is an error, because
/// this machine may be unable to reach an address that the other nodes use.
fn check_is_running(node: u32, address: &str, config: &Path) -> Result<(), Error> {
    let Some(socket) = address.to_socket_addrs().ok().and_then(|mut all| all.next()) else {
        return Ok(());
    };
    let started = Instant::now();
    while TcpStream::connect_timeout(&socket, Duration::from_secs(1))
        .is_err_and(|error| error.kind() == ErrorKind::ConnectionRefused)
    {
        if started.elapsed() > NODE_START_TIMEOUT {
            return Err(Error::Node(format!(
                "node {node} does not run at {address}. Start it first: raftarium node -c {} -n {node}",
                quote::path(config)
            )));
        }
        std::thread::sleep(Duration::from_millis(100));
    }
    Ok(())
}

/// Asks a node that is no member yet. `None` if it has no address for HTTP, or cannot be reached from this machine.
fn new_state(config: &Config, node: u32) -> Option<Value> {
    let address = config.node(node).ok()?.http.as_ref()?;
    let client = Client::with_timeout(config, NODE_START_TIMEOUT);
    let started = Instant::now();
    loop {
        match client.get_from(address, "/v1/cluster") {
            Ok(response) => return json(response).ok().filter(|state| state["node"] == node),
            // A node opens this port after the one for its peers.
            Err(_) if started.elapsed() < NODE_START_TIMEOUT => {
                std::thread::sleep(Duration::from_millis(100));
            }
            Err(_) => return None,
        }
    }
}

/// Checks that the store fits a new member's default quota. A node that is about as large as the members passes anyway,
/// so that one of them can be replaced while the store is full.
fn check_has_memory(node: u32, own: &Value, cluster: &Value) -> Result<(), Error> {
    if let Some(room) = own["default_quota_bytes"].as_u64()
        && let Some(stored) = cluster["bytes"].as_u64()
        && let Some(quota) = cluster["quota_bytes"].as_u64()
        && room < stored
        && room.saturating_add(room / 8) < quota
    {
        return Err(Error::Node(format!(
            "node {node} has memory for a store of {} MiB, and the cluster's has {} MiB: give the node more memory, or \
             delete keys. To add it anyway, set `quota_mib` on all nodes, to at most half of their memory",
            room >> 20,
            stored.div_ceil(1 << 20)
        )));
    }
    Ok(())
}

/// Removes a member. A leader that has just been elected refuses until the other voters have answered it.
fn remove(client: &Client<'_>, node: u32) -> Result<(), Error> {
    let started = Instant::now();
    loop {
        let response = client.send(None, "/v1/members", &object!({ "remove": node }))?;
        if response.status().as_u16() != 503 || started.elapsed() > NEW_LEADER_TIMEOUT {
            return check(response).map(drop);
        }
        std::thread::sleep(Duration::from_millis(100));
    }
}

/// Makes a learner a voter as soon as it has received the log. Fails if that takes longer than `CATCH_UP_TIMEOUT`.
fn promote(client: &Client<'_>, node: u32, stop: &Stop) -> Result<(), Error> {
    let explain = |problem: &str| {
        // The leader speaks only of the promotion, but this command has already changed the members.
        let problem = problem.trim_start_matches("the members were not changed: ");
        format!(
            "node {node} was added as a learner, and has no vote yet ({problem}). If it makes no progress, see its \
             log and the leader's. If its address is wrong, `raftarium members remove {node}` takes it out again"
        )
    };
    retry(stop, || {
        let problem = match client.send(None, "/v1/members", &object!({ "promote": node })) {
            Ok(response) if response.status().is_success() => return Ok(None),
            Ok(response) if response.status().as_u16() != 503 => {
                return match member(client, node)? {
                    // An earlier attempt has succeeded, and its answer was lost.
                    Some(member) if member["votes"] == true => Ok(None),
                    Some(_) => Err(Error::Node(explain(&refusal(response)))),
                    None => Err(Error::Node(refusal(response))),
                };
            }
            Ok(response) => refusal(response),
            Err(error) => error.to_string(),
        };
        Ok(Some(explain(&problem)))
    })
}

/// Waits until a node has loaded the data that it received. It can vote earlier, but an operator who is told so
/// goes on to stop another node.
fn wait_until_ready(client: &Client<'_>, node: u32, stop: &Stop) -> Result<(), Error> {
    retry(stop, || {
        let members = client.members()?;
        let address = members.iter().find(|(member, _)| *member == u64::from(node));
        let problem = match address.map(|(_, address)| client.get_from(address, "/readyz")) {
            Some(Ok(response)) if response.status().is_server_error() => refusal(response),
            // The node is ready, has no address for HTTP, or cannot be reached from this machine.
            _ => return Ok(None),
        };
        let problem = format!("node {node} is a voter, but is not ready yet: {problem}");
        Ok(Some(problem))
    })
}

/// Repeats an attempt for as long as it returns a problem, and reports that from time to time.
fn retry(stop: &Stop, attempt: impl Fn() -> Result<Option<String>, Error>) -> Result<(), Error> {
    let (started, mut reported) = (Instant::now(), Instant::now());
    while let Some(problem) = attempt()? {
        if stop.is_set() {
            return Err(Error::Interrupted);
        }
        if started.elapsed() > CATCH_UP_TIMEOUT {
            return Err(Error::Node(problem));
        }
        if reported.elapsed() > REPORT_INTERVAL {
            note(&problem);
            reported = Instant::now();
        }
        std::thread::sleep(Duration::from_millis(100));
    }
    Ok(())
}

/// Returns the latest known state of the cluster. Adds data from each member's own report, such as whether it
/// is paused.
fn state(client: &Client<'_>) -> Result<Value, Error> {
    let states = client.states()?;
    let latest = Client::latest(&states);
    let mut cluster = latest.clone();
    for member in cluster["members"].as_array_mut().into_iter().flatten() {
        let state = member["node"].as_u64().and_then(|node| states.get(&node));
        member["answers"] = state.is_some().into();
        member["knows_leader"] = state.is_some_and(|state| has_same_leader(state, &latest)).into();
        member["paused"] = state.is_some_and(|state| state["paused"] == true).into();
        member["differs"] = state.map(|state| state["differs"].clone()).unwrap_or_default();
        member["applied"] = state.map(|state| state["applied"].clone()).unwrap_or_default();
    }
    Ok(cluster)
}

/// Returns whether a member runs, but does not hear from the cluster's leader.
fn is_cut_off(member: &Value, cluster: &Value) -> bool {
    let runs = member["answers"] == true && member["paused"] != true;
    runs && member["knows_leader"] == false && !cluster["leader"].is_null()
}

fn list(cluster: &Value, common: &CommonOptions) {
    if common.json {
        return terminal::json(cluster);
    }
    let (leader, committed) = (&cluster["leader"], cluster["committed"].as_u64());
    // A node that has restarted knows of no commit until it hears from a leader.
    let committed = committed.filter(|index| *index > 0);
    say!(
        "{BOLD}Term {}{}{}{BOLD:#}",
        cluster["term"],
        committed.map_or_else(String::new, |index| format!(", committed up to entry {index}")),
        if leader.is_null() { ", no leader" } else { "" }
    );
    for member in cluster["members"].as_array().into_iter().flatten() {
        let role = match (&member["node"] == leader, member["votes"] == true) {
            (true, _) => "leader",
            (false, true) if leader.is_null() => "voter",
            (false, true) => "follower",
            (false, false) => "learner, has no vote",
        };
        let behind = committed
            .unwrap_or_default()
            .saturating_sub(member["applied"].as_u64().unwrap_or_default());
        let state = match (member["answers"] == true, member["paused"] == true, behind) {
            (false, ..) => ", does not answer".to_owned(),
            (_, true, _) => ", paused".to_owned(),
            _ if is_cut_off(member, cluster) => ", no contact with the leader".to_owned(),
            (.., 0) => String::new(),
            (.., 1) => ", 1 entry behind".to_owned(),
            (.., behind) => format!(", {behind} entries behind"),
        };
        let address = member["address"].as_str().unwrap_or_default();
        // Convert the number to text, because a JSON value ignores the width in a format string.
        let node = member["node"].to_string();
        say!("  node {node:<4} {address:<22} {role}{state}");
        if is_cut_off(member, cluster) {
            note(&format!(
                "node {node} runs, but does not hear from the leader. Its log says whether the others refuse it: \
                 `name`, `transport` and the authority of the `certificates` must be the same for all nodes, and a \
                 node that was added later needs `joins = true`"
            ));
        }
        if let Some(other) = member["differs"]["node"].as_u64() {
            note(&format!(
                "node {} has other data than node {other}. Compare both with the other nodes, then replace the one that is wrong: remove \
                 it, and add a new node under another number",
                member["node"]
            ));
        }
    }
    if leader.is_null() {
        note(&no_leader_reason(cluster));
    }
}

fn no_leader_reason(cluster: &Value) -> String {
    let members = cluster["members"].as_array().into_iter().flatten();
    let voters: Vec<_> = members.filter(|member| member["votes"] == true).collect();
    let is_running = |voter: &&&Value| voter["answers"] == true && voter["paused"] != true;
    let (running, needed) = (voters.iter().filter(is_running).count(), voters.len() / 2 + 1);
    if cluster["last"] == 0 {
        return "the nodes that answer have no data, and elect a leader only once they have met all nodes of the config \
                file: their logs say whom they wait for. If the cluster has run before, check their data directories; if \
                their disks are lost, see `raftarium salvage --help`"
            .to_owned();
    }
    if running >= needed {
        return "an election may be under way. If it lasts, read the nodes' logs: the nodes may not reach each other, or \
                their disks may be too slow for `election_timeout_ms`"
            .to_owned();
    }
    format!(
        "a leader needs {needed} of the {} voters, and {running} can be reached. Start the others; if their \
         disks are lost, see `raftarium salvage --help`",
        voters.len()
    )
}

#[cfg(test)]
mod tests {
    use super::{check_address_is_free, check_has_memory, check_is_running};
    use serde_json::json;
    use std::path::Path;
    use std::thread;
    use std::time::Duration;

    #[test]
    fn new_member_may_take_only_the_address_of_a_member_that_is_down() {
        let members = json!([
            { "node": 1, "address": "127.0.0.1:1", "http": "127.0.0.1:11" },
            { "node": 2, "address": "127.0.0.1:2", "http": "127.0.0.1:12" },
            { "node": 3, "address": "127.0.0.1:3", "http": "" },
        ]);
        // Node 4 answers in place of node 2.
        let first = json!({ "node": 1, "term": 1, "members": members });
        let states = [(1, first), (2, json!({ "node": 4 }))].into();
        let is_free = |port| check_address_is_free(&states, 4, &format!("127.0.0.1:{port}")).is_ok();
        assert_eq!([1, 2, 3, 4].map(is_free), [false, true, false, true]);
    }

    #[test]
    fn member_of_a_full_cluster_can_be_replaced_by_a_node_of_about_its_size() {
        let full = json!({ "bytes": 1_100, "quota_bytes": 1_000 });
        let is_added = |bytes| check_has_memory(4, &json!({ "default_quota_bytes": bytes }), &full).is_ok();
        // A node with `quota_mib` has no default.
        assert_eq!([Some(990), Some(800), None].map(is_added), [true, false, true]);
    }

    #[test]
    fn new_member_may_begin_to_listen_a_moment_after_the_command() {
        let port = torture::reserve_ports().unwrap();
        let address = format!("127.0.0.1:{port}");
        thread::scope(|scope| {
            let check = scope.spawn(|| check_is_running(4, &address, Path::new("cluster.toml")));
            thread::sleep(Duration::from_millis(200));
            let _node = torture::listen_on(port).unwrap();
            assert!(check.join().unwrap().is_ok());
        });
    }
}
