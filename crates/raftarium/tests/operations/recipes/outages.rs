//! Tests that no outage of a node undoes a write, and that an application does not notice maintenance.

use super::application::{Application, Counts};
use super::{Client, Library, MACHINE, outage_count};
use crate::{Cluster, STABLE_TIMEOUT, agent, redis};
use raft_node::raft::random::mix;
use rustix::process::{Pid, Signal, kill_process};
use std::collections::BTreeMap;
use std::process::{Child, Command};
use std::sync::Mutex;
use std::thread;
use std::time::Duration;
use torture::PacketLoss;

/// A node retries a write for four seconds.
const RETRIES_END: Duration = Duration::from_millis(4_700);
const OUTAGES_AT_ONCE: u64 = 3;
/// A stop or a transfer meets a command only now and then.
const MAINTENANCE_ROUNDS: usize = 3;
const LIBRARIES: [Library; 3] = [Library::RedisPy, Library::Ioredis, Library::NodeRedis];

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Fault {
    Kill,
    /// Leaves the node's connections open, as a power failure does.
    Freeze,
    /// Between the node and the other nodes.
    Cut,
    /// Of all packets to and from the node.
    Loss,
    /// The same, but the node still receives for a moment. So it has writes that it can neither commit nor answer.
    LossOutboundFirst,
    /// With SIGTERM.
    Stop,
    Transfer,
}

impl Fault {
    const ALL: [Self; 7] = [
        Self::Kill,
        Self::Freeze,
        Self::Cut,
        Self::Loss,
        Self::LossOutboundFirst,
        Self::Stop,
        Self::Transfer,
    ];

    const fn is_maintenance(self) -> bool {
        matches!(self, Self::Stop | Self::Transfer)
    }

    const fn is_loss(self) -> bool {
        matches!(self, Self::Loss | Self::LossOutboundFirst)
    }
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Outage {
    pub(super) library: Library,
    pub(super) fault: Fault,
    /// Node 1 is the worst case: the clients also lose the sentinel that they ask first.
    pub(super) node: usize,
    pub(super) is_leader: bool,
    /// Without a length, it ends when the clients have carried on at another node.
    pub(super) length: Option<Duration>,
    pub(super) sync_ms: usize,
}

fn signal(process: &Child, signal: Signal) {
    kill_process(Pid::from_child(process), signal).unwrap();
}

/// Returns whether the kernel still resends for a connection to this port that its client has closed.
fn is_resending(port: u16) -> bool {
    let filter = format!("state fin-wait-1 state closing dport = :{port}");
    let listed = Command::new("ss").arg("-Htn").args(filter.split(' ')).output();
    let listed = listed.unwrap();
    assert!(listed.status.success(), "{listed:?}");
    !listed.stdout.is_empty()
}

impl Outage {
    /// Returns the other nodes. The first one leads if this node does not.
    const fn others(self) -> [usize; 2] {
        [self.node % 3 + 1, (self.node + 1) % 3 + 1]
    }

    pub(super) const fn leader(self) -> usize {
        if self.is_leader {
            self.node
        } else {
            self.others()[0]
        }
    }

    pub(super) fn configure(self, name: &str) -> Cluster {
        let mut cluster = Cluster::configured(name, 3, "");
        // With the disks of a cloud, a client nearly always waits for a write.
        #[cfg(target_os = "linux")]
        cluster.delay_syncs(self.sync_ms);
        #[cfg(not(target_os = "linux"))]
        let _ = (&mut cluster, self.sync_ms);
        if !self.fault.is_maintenance() {
            // The clients must have left a leader that is cut off before it stops retrying their writes.
            cluster.edit_config(|text| text.replace(STABLE_TIMEOUT, "election_timeout_ms = 500"));
        }
        // A node whose file lacks the leader's address names itself, so clients that ask it stay at this follower.
        let leader_address = format!("redis = \"127.0.0.1:{}\"\n", cluster.ports[self.leader() - 1][1]);
        cluster.copy_config("follower.toml", |text| text.replace(&leader_address, ""));
        cluster
    }

    pub(super) fn start_node(self, cluster: &mut Cluster, node: usize) {
        let is_follower = node == self.node && !self.is_leader;
        let file = if is_follower {
            "follower.toml"
        } else {
            "cluster.toml"
        };
        cluster.start_node_with_options(node, file, "--faults");
    }

    fn begin(self, cluster: &mut Cluster, loss: Option<&PacketLoss>, clients: &[Client]) {
        // A write that a follower has forwarded, but not yet sent, may land late.
        let may_land_late = self.fault == Fault::Freeze && !self.is_leader;
        let is_stuck = matches!(self.fault, Fault::Freeze | Fault::Cut);
        if !(may_land_late || is_stuck && self.length.is_none()) {
            return self.set(cluster, loss, true);
        }
        // Begin between two writes, so that the next one waits in the node.
        (clients.iter()).for_each(|client| signal(&client.process, Signal::STOP));
        for _ in 0..5 {
            let port = cluster.ports[self.node - 1][1];
            redis(port, "EVAL return(redis.call('INCR','other')) 0");
        }
        self.set(cluster, loss, true);
        (clients.iter()).for_each(|client| signal(&client.process, Signal::CONT));
    }

    pub(super) fn set(self, cluster: &mut Cluster, loss: Option<&PacketLoss>, is_on: bool) {
        let (node, [next, last]) = (self.node, self.others());
        let send = |cluster: &Cluster, what| signal(cluster.running[node - 1].as_ref().unwrap(), what);
        match (self.fault, is_on) {
            (Fault::Kill, true) => cluster.kill(node),
            (Fault::Stop, true) => {
                send(cluster, Signal::TERM);
                assert_eq!(cluster.exit_status(node), Some(0));
            }
            (Fault::Kill | Fault::Stop, false) => self.start_node(cluster, node),
            (Fault::Transfer, true) => cluster.make_leader(last),
            (Fault::Transfer, false) => {}
            (Fault::Freeze, _) => send(cluster, if is_on { Signal::STOP } else { Signal::CONT }),
            (Fault::Loss, _) => {
                loss.unwrap().set_loss_to_node(is_on).unwrap();
                loss.unwrap().set_loss_from_node(is_on).unwrap();
            }
            (Fault::LossOutboundFirst, _) => {
                loss.unwrap().set_loss_from_node(is_on).unwrap();
                thread::sleep(Duration::from_millis(30));
                loss.unwrap().set_loss_to_node(is_on).unwrap();
            }
            (Fault::Cut, _) => {
                for (from, to) in [(node, next), (next, node), (node, last), (last, node)] {
                    let url = format!("http://127.0.0.1:{}/v1/cut", cluster.ports[from - 1][2]);
                    let request = agent().post(url).content_type("application/json");
                    let answer = request.send(format!(r#"{{"to": {to}, "cut": {is_on}}}"#));
                    assert_eq!(answer.unwrap().status(), 204);
                }
            }
        }
    }

    /// The thread may end up in another network.
    fn run(self, name: &str) -> Counts {
        let mut cluster = self.configure(name);
        let ports = cluster.ports[self.node - 1];
        let loss = self.fault.is_loss().then(|| {
            PacketLoss::new(&ports).expect("packet loss needs Linux, and root or `unshare --map-root-user`")
        });
        if let Some(loss) = &loss {
            loss.enter().unwrap();
            (loss.within_node(|| self.start_node(&mut cluster, self.node))).unwrap();
        } else {
            self.start_node(&mut cluster, self.node);
        }
        for node in self.others() {
            self.start_node(&mut cluster, node);
        }
        cluster.wait_until_ready();
        cluster.make_leader(self.leader());
        let mut application = Application::start(&cluster, self.library, self.others()[1]);
        application.wait_for_all_tasks(&cluster, "the clients to start");
        if self.fault.is_maintenance() {
            for _ in 1..MAINTENANCE_ROUNDS {
                self.cause(&mut cluster, None, &mut application);
                cluster.make_leader(self.leader());
                application.wait_for_all_tasks(&cluster, "the clients to return");
            }
        }
        self.cause(&mut cluster, loss.as_ref(), &mut application);
        let counts = application.finish(&cluster);
        if !self.is_harmless(&counts) {
            eprintln!("{}", cluster.node_logs());
        }
        counts
    }

    /// Causes the outage, and waits until nothing from its time can arrive.
    fn cause(self, cluster: &mut Cluster, loss: Option<&PacketLoss>, application: &mut Application) {
        self.begin(cluster, loss, &application.clients);
        match self.length {
            Some(length) => thread::sleep(length),
            // The node must still be retrying the writer's value when the outage ends.
            None if self.fault == Fault::Cut || self.fault.is_loss() => {
                application.wait_for_writer(cluster, "the writer to carry on");
            }
            None => application.wait_for_all_tasks(cluster, "the clients to carry on"),
        }
        self.set(cluster, loss, false);
        if !self.fault.is_maintenance() && self.fault != Fault::Kill {
            thread::sleep(RETRIES_END);
        }
        if self.fault.is_loss() {
            let port = cluster.ports[self.node - 1][1];
            cluster.wait_for("the clients' kernel to stop resending", || !is_resending(port));
        }
        cluster.wait_until_ready();
        application.wait_for_all_tasks(cluster, "the clients to work after the outage");
    }

    fn is_harmless(self, counts: &Counts) -> bool {
        let is_documented = |error: &String| error.starts_with("TRYAGAIN ") || error.starts_with("UNKNOWN ");
        let is_unnoticed = counts.errors.is_empty() && counts.repeated_increments == 0;
        (counts.fallen_values, counts.shared_locks) == (0, 0)
            && counts.errors.keys().all(is_documented)
            && (is_unnoticed || !self.fault.is_maintenance())
    }
}

/// Runs the outages side by side, and prints the sums for each fault.
fn assert_harmless(name: &str, outages: &[Outage]) {
    let _alone = MACHINE.lock();
    let (waiting, sums) = (
        Mutex::new(outages.iter().enumerate()),
        Mutex::new(BTreeMap::new()),
    );
    let next = || waiting.lock().unwrap().next();
    let fails = |(number, outage): &(usize, &Outage)| {
        let counts = thread::scope(|scope| scope.spawn(|| outage.run(&format!("{name}-{number}"))).join());
        eprintln!("outage {number}: {outage:?}: {counts:?}");
        let Ok(counts) = counts else {
            return true;
        };
        let mut sums = sums.lock().unwrap();
        let (runs, sum): &mut (usize, Counts) = sums.entry(outage.fault).or_default();
        *runs += 1;
        sum.add(&counts);
        !outage.is_harmless(&counts)
    };
    let failed: Vec<_> = thread::scope(|scope| {
        let threads: Vec<_> = (0..OUTAGES_AT_ONCE)
            .map(|_| scope.spawn(|| std::iter::from_fn(next).filter(fails).collect::<Vec<_>>()))
            .collect();
        (threads.into_iter().flat_map(|thread| thread.join().unwrap())).collect()
    });
    for (fault, (runs, sum)) in sums.into_inner().unwrap() {
        eprintln!("{fault:?}, {runs} times: {sum:?}");
    }
    assert!(failed.is_empty(), "these outages have done harm: {failed:#?}");
}

fn assert_leader_outage_harmless(fault: Fault, length: Option<Duration>) {
    let outages = LIBRARIES.map(|library| Outage {
        library,
        fault,
        node: 1,
        is_leader: true,
        length,
        sync_ms: if fault.is_maintenance() { 20 } else { 0 },
    });
    assert_harmless(&format!("{fault:?}"), &outages);
}

#[test]
#[ignore = "needs Python with redis-py, Node.js and `npm ci`"]
fn clients_carry_on_after_the_leader_is_killed() {
    assert_leader_outage_harmless(Fault::Kill, None);
}

#[test]
#[ignore = "needs Python with redis-py, Node.js and `npm ci`"]
fn clients_leave_no_late_write_at_a_leader_that_is_cut_off() {
    assert_leader_outage_harmless(Fault::Cut, None);
}

#[test]
#[ignore = "needs Python with redis-py, Node.js and `npm ci`"]
fn clients_leave_no_late_write_at_a_frozen_leader() {
    assert_leader_outage_harmless(Fault::Freeze, None);
}

#[test]
#[ignore = "needs Python with redis-py, Node.js and `npm ci`"]
fn application_does_not_notice_that_the_leader_is_restarted() {
    assert_leader_outage_harmless(Fault::Stop, None);
}

#[test]
#[ignore = "needs Python with redis-py, Node.js and `npm ci`"]
fn application_does_not_notice_a_transfer() {
    assert_leader_outage_harmless(Fault::Transfer, None);
}

fn seeded(seed: u64) -> Outage {
    let draw = |salt, count: usize| usize::try_from(mix(seed, salt) % count as u64).unwrap();
    let fault = Fault::ALL[draw(1, Fault::ALL.len())];
    let longest_ms = if fault.is_maintenance() { 2_000 } else { 10_000 };
    Outage {
        library: LIBRARIES[usize::try_from(seed % 3).unwrap()],
        fault,
        node: [1, 1, 2, 3][draw(4, 4)],
        is_leader: draw(2, 3) > 0,
        length: Some(Duration::from_millis(draw(3, longest_ms + 1) as u64)),
        sync_ms: [0, 2, 20][draw(5, 3)],
    }
}

#[test]
#[ignore = "needs Python with redis-py, Node.js and `npm ci`"]
fn seeded_outages_put_no_old_value_back_and_take_no_lock_away() {
    let seeds = (0..).filter(|seed| !seeded(*seed).fault.is_loss());
    let outages = (0..outage_count(OUTAGES_AT_ONCE))
        .zip(seeds)
        .map(|(_, seed)| seeded(seed));
    assert_harmless("outage", &outages.collect::<Vec<_>>());
}

/// These fail without the right to create networks. xtask knows them by the name of this module.
mod packet_loss {
    use super::*;

    #[test]
    #[ignore = "needs Python with redis-py, Node.js, `npm ci`, and root on Linux"]
    fn write_that_a_kernel_resends_after_packet_loss_does_not_run() {
        // A kernel resends after about 3 and 7 s, so the node is healthy by then.
        assert_leader_outage_harmless(Fault::Loss, Some(Duration::from_secs(4)));
    }

    #[test]
    #[ignore = "needs Python with redis-py, Node.js, `npm ci`, and root on Linux"]
    fn write_that_was_in_the_leader_when_packet_loss_began_does_not_run_late() {
        assert_leader_outage_harmless(Fault::LossOutboundFirst, None);
    }

    #[test]
    #[ignore = "needs Python with redis-py, Node.js, `npm ci`, and root on Linux"]
    fn seeded_losses_put_no_old_value_back_and_take_no_lock_away() {
        let seeds = (0..).filter(|seed| seeded(*seed).fault.is_loss());
        let outages = (0..outage_count(1)).zip(seeds).map(|(_, seed)| seeded(seed));
        assert_harmless("loss", &outages.collect::<Vec<_>>());
    }
}
