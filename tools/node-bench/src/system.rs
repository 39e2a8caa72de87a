//! Starts the measured systems with an empty directory each, and connects clients to them.

use crate::child::ChildProcess;
use crate::client::{Client, ask, load_script};
use crate::{Error, floor};
use std::fmt::Write;
use std::fs;
use std::net::{SocketAddr, TcpListener};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};
use tempfile::TempDir;
use tokio::time::{sleep, timeout};

const NODES: usize = 3;
/// Time limit for a system to accept writes after its start.
const STARTUP_TIMEOUT: Duration = Duration::from_secs(30);
/// etcd's clients share this number of connections, as in etcd's own benchmark.
const ETCD_CONNECTIONS: usize = 16;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    /// The minimal server in `floor.rs`.
    Floor,
    /// The three minimal servers in `floor.rs`.
    ReplicatedFloor,
    /// One Redis server that syncs every write.
    Redis,
    /// Three nodes of etcd.
    Etcd,
    /// Three of our nodes.
    Raftarium,
    RaftariumWithoutTape,
}

/// A running system. It ends when this value is dropped.
pub(crate) struct System {
    pub(crate) kind: Kind,
    /// The addresses to which clients connect.
    addresses: Vec<SocketAddr>,
    pub(crate) processes: Vec<ChildProcess>,
    pub(crate) directory: TempDir,
    raftarium: PathBuf,
}

impl System {
    /// Starts a system, and waits until it accepts writes.
    pub(crate) async fn start(kind: Kind, raftarium: &Path, parent: &Path) -> Result<Self, Error> {
        let directory = tempfile::tempdir_in(parent)?;
        let count = if matches!(kind, Kind::Etcd | Kind::Raftarium | Kind::RaftariumWithoutTape) {
            NODES
        } else {
            1
        };
        let mut system = Self {
            kind,
            addresses: free_addresses(count)?,
            processes: Vec::new(),
            directory,
            raftarium: raftarium.to_owned(),
        };
        match kind {
            Kind::Floor => system.addresses = vec![floor::start(system.directory.path())?],
            Kind::ReplicatedFloor => {
                system.addresses = vec![floor::start_replicated(system.directory.path())?];
            }
            Kind::Redis => system.start_redis()?,
            Kind::Etcd => system.start_etcd()?,
            Kind::Raftarium | Kind::RaftariumWithoutTape => {
                system.write_cluster_config()?;
                system.start_nodes()?;
            }
        }
        system.wait_until_ready().await?;
        Ok(system)
    }

    fn start_redis(&mut self) -> Result<(), Error> {
        let port = self.addresses[0].port();
        let data = self.directory.path().display();
        let arguments = format!(
            "--bind 127.0.0.1 --port {port} --dir {data} --appendonly yes --appendfsync always --save"
        );
        let mut arguments: Vec<_> = arguments.split(' ').map(str::to_owned).collect();
        // An empty value for `--save` turns off snapshots, which would disturb the measurement.
        arguments.push(String::new());
        self.run(Path::new("redis-server"), &arguments)
    }

    fn start_etcd(&mut self) -> Result<(), Error> {
        let peers = free_addresses(NODES)?;
        let members = peers.iter().enumerate();
        let members: Vec<_> = members
            .map(|(node, peer)| format!("n{node}=http://{peer}"))
            .collect();
        for (node, (peer, address)) in peers.iter().zip(self.addresses.clone()).enumerate() {
            let arguments = format!(
                "--name n{node} --data-dir {}/n{node} --initial-cluster {} --listen-peer-urls http://{peer} \
                 --initial-advertise-peer-urls http://{peer} --listen-client-urls http://{address} \
                 --advertise-client-urls http://{address} --log-level error --logger zap",
                self.directory.path().display(),
                members.join(","),
            );
            let arguments: Vec<_> = arguments.split_whitespace().map(str::to_owned).collect();
            self.run(Path::new("etcd"), &arguments)?;
        }
        Ok(())
    }

    fn write_cluster_config(&self) -> Result<(), Error> {
        let mut text = if self.kind == Kind::Raftarium {
            ""
        } else {
            "tape_mib = 0\n"
        }
        .to_owned();
        for (node, (raft, redis)) in free_addresses(NODES)?.iter().zip(&self.addresses).enumerate() {
            writeln!(
                text,
                "[nodes.{}]\nraft = \"{raft}\"\nredis = \"{redis}\"",
                node + 1
            )?;
        }
        Ok(fs::write(self.directory.path().join("cluster.toml"), text)?)
    }

    /// Kills all servers, and waits until they accept writes again. The system still writes its buffers to the disk.
    pub(crate) async fn restart(&mut self) -> Result<(), Error> {
        self.processes.clear();
        if self.kind == Kind::Redis {
            self.start_redis()?;
        } else {
            self.start_nodes()?;
        }
        self.wait_until_ready().await
    }

    /// Starts our nodes. If their data directories already exist, the nodes continue with this data.
    fn start_nodes(&mut self) -> Result<(), Error> {
        let cluster = self.directory.path().join("cluster.toml").display().to_string();
        for node in 1..=NODES {
            let arguments = ["node", "--cluster", &cluster, "--node", &node.to_string()].map(str::to_owned);
            self.run(&self.raftarium.clone(), &arguments)?;
        }
        Ok(())
    }

    fn run(&mut self, program: &Path, arguments: &[String]) -> Result<(), Error> {
        let log = self.directory.path().join("output");
        self.processes
            .push(ChildProcess::start(program, arguments, &log)?);
        Ok(())
    }

    /// Repeats a write until it succeeds. Fails after [`STARTUP_TIMEOUT`].
    pub(crate) async fn wait_until_ready(&self) -> Result<(), Error> {
        let started = Instant::now();
        loop {
            let write = async { self.clients(1).await?[0].put(&[0]).await };
            let error = match timeout(Duration::from_secs(2), write).await {
                Ok(Ok(())) => return Ok(()),
                Ok(Err(error)) => error.to_string(),
                Err(_) => "no answer".to_owned(),
            };
            if started.elapsed() > STARTUP_TIMEOUT {
                let output = fs::read_to_string(self.directory.path().join("output")).unwrap_or_default();
                return Err(format!("{:?} does not accept writes: {error}\n{output}", self.kind).into());
            }
            sleep(Duration::from_millis(20)).await;
        }
    }

    /// Connects clients to the leader, or to the only server of the system.
    pub(crate) async fn clients(&self, count: usize) -> Result<Vec<Client>, Error> {
        let mut clients = Vec::with_capacity(count);
        if self.kind == Kind::Etcd {
            let leader = self.etcd_leader().await?;
            let mut connections = Vec::new();
            for _ in 0..count.min(ETCD_CONNECTIONS) {
                connections.push(etcd_client::Client::connect([leader.to_string()], None).await?);
            }
            let connections = connections.iter().cycle().take(count);
            clients.extend(connections.map(|connection| Client::Etcd(Box::new(connection.kv_client()))));
        } else {
            let leader = if self.addresses.len() == NODES {
                self.leader().await?
            } else {
                self.addresses[0]
            };
            for _ in 0..count {
                clients.push(Client::redis(leader).await?);
            }
        }
        Ok(clients)
    }

    /// Connects clients to a follower, or to the only server of the system. etcd is not supported.
    pub(crate) async fn follower_clients(&self, count: usize) -> Result<Vec<Client>, Error> {
        let mut address = self.addresses[0];
        if self.addresses.len() == NODES && self.leader().await? == address {
            address = self.addresses[1];
        }
        let mut clients = Vec::with_capacity(count);
        for _ in 0..count {
            clients.push(Client::redis(address).await?);
        }
        Ok(clients)
    }

    pub(crate) async fn load_script(&self) -> Result<(), Error> {
        for address in &self.addresses {
            load_script(*address).await?;
        }
        Ok(())
    }

    async fn leader(&self) -> Result<SocketAddr, Error> {
        for address in &self.addresses {
            let answer = ask(*address, "INFO").await?;
            let leader = answer
                .lines()
                .find_map(|line| line.strip_prefix("leader:")?.parse::<usize>().ok());
            if let Some(leader) = leader {
                return Ok(self.addresses[leader - 1]);
            }
        }
        Err("there is no leader yet".into())
    }

    async fn etcd_leader(&self) -> Result<SocketAddr, Error> {
        for address in &self.addresses {
            let mut client = etcd_client::Client::connect([address.to_string()], None).await?;
            let status = client.status().await?;
            if status.leader() != 0
                && status
                    .header()
                    .is_some_and(|own| own.member_id() == status.leader())
            {
                return Ok(*address);
            }
        }
        Err("there is no leader yet".into())
    }
}

/// Returns addresses of this machine whose ports are free.
fn free_addresses(count: usize) -> Result<Vec<SocketAddr>, Error> {
    // All ports are taken before the first one is freed, so that they differ.
    let listeners: Result<Vec<_>, _> = (0..count).map(|_| TcpListener::bind("127.0.0.1:0")).collect();
    let addresses: Result<_, _> = listeners?.iter().map(TcpListener::local_addr).collect();
    Ok(addresses?)
}
