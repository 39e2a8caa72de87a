//! `raftarium cluster up`: runs a cluster on this machine, with one process for each node, and serves its page.

use crate::Outcome;
use crate::arguments::cluster::ClusterFile;
use crate::arguments::values::number;
use crate::commands::certs;
use crate::error::Error;
use crate::interrupt::Stop;
use crate::live::processes::Processes;
use crate::live::{LiveCluster, Server};
use crate::nodes::config::Config;
use crate::nodes::data_directory::is_used;
use crate::nodes::removed::removed_nodes;
use crate::output::quote;
use crate::output::stderr_queue;
use crate::output::terminal::{BOLD, DIM, note, say};
use std::fs::{self, File, TryLockError};
use std::net::TcpListener;
use std::path::{Path, PathBuf};

const DEFAULT_BASE_PORT: u16 = 7_000;

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    #[command(subcommand)]
    command: Action,
}

#[derive(clap::Subcommand, Debug)]
enum Action {
    /// Start a cluster on this machine. Ctrl-C stops it, and the next start finds its data.
    Up(Up),
}

#[derive(clap::Args, Debug)]
struct Up {
    /// Number of nodes of a new cluster.
    #[arg(long, value_name = "N", default_value_t = 3_u32, value_parser = number(1..=9_u32))]
    nodes: u32,
    /// Directory for the cluster's data and its config file.
    #[arg(long, value_name = "DIR", default_value = "raftarium-cluster")]
    data: PathBuf,
    /// First port of a new cluster. The page uses PORT. Node N uses PORT+N for Redis, PORT+STEP+N for HTTP,
    /// and PORT+2*STEP+N for Raft.
    #[arg(long, value_name = "PORT", default_value_t = DEFAULT_BASE_PORT)]
    port: u16,
    /// Distance between the ports for Redis, HTTP and Raft. With 10, a new cluster needs only the 30 ports from
    /// PORT on.
    #[arg(long, value_name = "STEP", default_value_t = 1_000_u32, value_parser = number(10..=30_000_u32))]
    port_step: u32,
    /// Use TLS between the nodes of a new cluster, and create the certificates.
    #[arg(long)]
    tls: bool,
}

pub(crate) fn run(args: &Args, stop: &Stop) -> Result<Outcome, Error> {
    let Action::Up(up) = &args.command;
    let new: Vec<_> = up
        .data
        .ancestors()
        .take_while(|directory| !directory.exists())
        .collect();
    let _lock = lock(&up.data)?;
    // Only empty directories are removed.
    run_cluster(up, stop).inspect_err(|_| new.iter().for_each(|directory| drop(fs::remove_dir(directory))))
}

/// Keeps a second `cluster up` out, which finds the ports free as long as the nodes of this one have not started. Some
/// systems cannot lock a directory.
fn lock(directory: &Path) -> Result<Option<File>, Error> {
    let lock = fs::create_dir_all(directory)
        .and_then(|()| File::open(directory))
        .ok();
    match lock.as_ref().map(File::try_lock) {
        Some(Err(TryLockError::WouldBlock)) => Err(Error::Node(format!(
            "the cluster in {} is running already: stop the other `raftarium cluster up`, or choose other ports with \
             --port and another directory with --data",
            directory.display()
        ))),
        _ => Ok(lock),
    }
}

fn run_cluster(up: &Up, stop: &Stop) -> Result<Outcome, Error> {
    let path = up.data.join("cluster.toml");
    let has_config = path.exists();
    let mut is_new = false;
    if !has_config {
        let mut config = Config::local(up.nodes, up.port, up.port_step)?;
        is_new = !(1..=up.nodes).any(|node| is_used(&up.data.join(config.data_directory_of(node))));
        // Data whose config file was deleted cannot belong to a new name.
        if is_new {
            config.name = Some(random_name()?);
        }
        check_ports(&config, &[])?;
        if up.tls {
            certs::create_certificates(
                &config,
                &up.data.join(certs::DEFAULT_DIRECTORY),
                certs::VALIDITY_DAYS,
            )?;
            config.certificates = Some(certs::DEFAULT_DIRECTORY.into());
        }
        write(&config, &path)?;
        if !is_new {
            note(&format!(
                "{} was missing, but the nodes have data, so a file without a `name` was written. If the nodes \
                 refuse it, put the old file back, or see \"The config file is lost\" in docs/recovery.md",
                path.display()
            ));
        }
    }
    let config = Config::read(&path)?;
    config.transport.check_built_in()?;
    let removed = removed_nodes(&config);
    if has_config {
        check_ports(&config, &removed)?;
        if up.nodes != 3 && up.nodes as usize != config.nodes.len() {
            note(&format!(
                "{} describes {} nodes, so --nodes was not used",
                path.display(),
                config.nodes.len()
            ));
        }
        if up.port != DEFAULT_BASE_PORT && up.port != page_port(&config) {
            note(&format!(
                "{} names the ports, so --port was not used",
                path.display()
            ));
        }
        if up.tls && config.certificates.is_none() {
            note(&format!(
                "{} describes a cluster without certificates, so --tls was not used: `raftarium certs` makes them",
                path.display()
            ));
        }
    }
    let processes = Processes::new(path.clone(), &config, &removed);
    let live = || LiveCluster::new(path.clone(), config.clone(), Some(processes.clone()));
    // If another program uses the port of the page, the system chooses another one, so that the cluster can
    // start.
    let server = Server::start(page_port(&config), live()).or_else(|_| Server::start(0, live()))?;
    print_overview(&config, &path, is_new, &removed, &server);
    stderr_queue::start();
    processes.run(stop)?;
    stderr_queue::flush();
    Ok(Outcome::Success)
}

fn random_name() -> Result<String, Error> {
    let number =
        getrandom::u32().map_err(|error| Error::Node(format!("cannot name the cluster: {error}")))?;
    Ok(format!("local-{number:08x}"))
}

/// Returns the port for the page: one below the Redis port of node 1. If there is none, or a node needs that
/// port, returns 0, so that the system chooses one.
fn page_port(config: &Config) -> u16 {
    let port_of = |address: &String| address.rsplit_once(':')?.1.parse::<u16>().ok();
    let redis = config.node(1).ok().and_then(|node| port_of(node.redis.as_ref()?));
    let port = redis.map_or(0, |port| port.saturating_sub(1));
    let mut addresses = config
        .nodes_by_number()
        .into_iter()
        .flat_map(|(_, node)| node.addresses());
    if addresses.any(|address| port_of(address) == Some(port)) {
        return 0;
    }
    port
}

/// Checks the ports before any process starts, so that a port in use causes a single clear error.
fn check_ports(config: &Config, removed: &[u32]) -> Result<(), Error> {
    for (node, settings) in config.nodes_by_number() {
        for address in settings.addresses().filter(|_| !removed.contains(&node)) {
            if let Err(error) = TcpListener::bind(address) {
                let why = crate::error::reason(&error);
                return Err(Error::Node(format!(
                    "node {node} cannot listen on {address}: {why}. Is the cluster running already? If not, stop the \
                     program that uses it, or choose other ports with --port and another directory with --data"
                )));
            }
        }
    }
    Ok(())
}

fn write(config: &Config, path: &Path) -> Result<(), Error> {
    let text = toml::to_string(config).unwrap_or_default();
    let head = "# A cluster on this machine. `raftarium node -c THIS_FILE -n 1` starts one of its nodes.\n\
                # Keep this file with the data: the nodes start only under the name that they first had.\n";
    let directory = path.parent().unwrap_or(Path::new("."));
    let written = fs::create_dir_all(directory).and_then(|()| fs::write(path, format!("{head}{text}")));
    written.map_err(|error| Error::Write {
        to: path.display().to_string(),
        why: crate::error::reason(&error),
    })
}

fn print_overview(config: &Config, path: &Path, is_new: bool, removed: &[u32], server: &Server) {
    say!("Watch it: {BOLD}{}{BOLD:#}", server.address());
    let directory = path.parent().unwrap_or(Path::new(".")).display();
    let what = if is_new { "A new cluster" } else { "The cluster" };
    say!("{BOLD}{what} in {directory}{BOLD:#}");
    for (node, addresses) in config.nodes_by_number() {
        if removed.contains(&node) {
            say!("  node {node}   was removed, and is not started");
            continue;
        }
        let (redis, http) = (
            addresses.redis.as_deref().unwrap_or("-"),
            addresses.http.as_deref().unwrap_or("-"),
        );
        say!(
            "  node {node}   Redis {redis}   {}",
            config.url(http, "/v1/cluster")
        );
    }
    // `raftarium shell` needs `-c` only if the config file is not the default one.
    let file = if path == Path::new(ClusterFile::DEFAULT_PATH) {
        String::new()
    } else {
        format!(" -c {}", quote::path(path))
    };
    say!("{DIM}Try `raftarium shell{file} set x 5` in another terminal. Ctrl-C stops the cluster.{DIM:#}");
}
