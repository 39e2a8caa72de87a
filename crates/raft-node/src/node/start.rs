//! Starts a node: reads its storage, and starts its workers.

use crate::announcement::Announcement;
use crate::clock::LogClock;
use crate::cluster_events::Subscriptions;
use crate::engine::backpressure::Backpressure;
use crate::engine::core::Core;
use crate::engine::core::membership::Membership;
use crate::engine::core::timeline::Leadership;
use crate::engine::disk::Disk;
use crate::engine::events::Events;
use crate::engine::inbox::Inbox;
use crate::engine::machine::Machine;
use crate::engine::own::Own;
use crate::engine::proposals::Proposals;
use crate::engine::requests::PendingRequests;
use crate::engine::snapshots::Snapshots;
use crate::engine::status_log::StatusLog;
use crate::engine::watchers::Watchers;
use crate::handshake::{Founding, Peers};
use crate::host::{Host, Job, Next, Step, Tasks, Worker};
use crate::metrics::Metrics;
use crate::node::announcements::Announcer;
use crate::node::{Shared, tape};
use crate::replica::{Replica, RestoreMode};
use crate::salvage::for_each_batch;
use crate::storage::Stored;
use crate::{Ended, Members, Node, Options, StartError, StateMachine, Storage, Transport};
use raft::{Config, Entries, Index, Instant, Recovered, Rules, Term};
use raft_tape::RecordedNode;
use std::collections::HashMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::channel;
use std::sync::{Arc, Mutex, Once, OnceLock};
use std::time::Duration;

impl<M: StateMachine> Node<M> {
    pub(crate) fn start_on(
        host: &Arc<dyn Host>,
        options: &Options,
        storage: Arc<dyn Storage>,
        transport: Arc<dyn Transport>,
        machine: M,
    ) -> Result<Self, StartError> {
        check_rules(&options.config, options.allow_broken_rules)?;
        options.check_addresses()?;
        let stored = storage.recover()?;
        if stored.run == 1 {
            log::info!("starts for the first time, with empty storage");
        }
        let config = config(options, &stored);
        let own = Own {
            node: config.id,
            cluster: config.cluster,
            disk: stored.disk,
            run: stored.run,
            version: options.version,
        };
        let (members, clock) = (
            Members::on(host.clone(), options.members()),
            LogClock::new(host.clone()),
        );
        let mut replica = Replica::new(machine, members.clone(), clock.clone(), (own.node, own.run));
        replica.supported_version = own.version;
        replica.founders = Some(options.configuration()?);
        let (applied, restored) = load(&mut replica, &*storage, &stored)?;
        (replica.observer).skipped_to(applied.max(replica.skips_upto));
        #[cfg(feature = "zeromq")]
        let observer = replica.observer.clone();
        let protocol = recover(options, config.clone(), stored)?;
        check_durable_machine(replica.skips_upto, protocol.log().last().index.max(restored))?;
        let is_durable = replica.is_durable();
        let unconfirmed = Some(replica.skips_upto).filter(|index| *index > applied.max(restored));
        check_not_salvaged(&*storage, unconfirmed, &protocol, &members)?;
        members.set_on_disk(protocol.log().last().index);
        members.set_configuration(protocol.configuration().members());
        let is_empty = protocol.log().last().index == Index::ZERO;
        let (started, tape) = (host.now(), tape::new(&**host, own, options.tape_bytes));

        let (sender, inbox) = channel();
        let (proposals, batches) = Proposals::channel();
        let events = Events::new(sender, proposals);
        let (watchers, new_watchers) = channel();
        let requests = Arc::new(PendingRequests::new(options.requests_max));
        let (backpressure, metrics) = (Backpressure::default(), Arc::new(Metrics::default()));
        let [should_stop, is_deleted]: [Arc<AtomicBool>; 2] = Default::default();
        let spawn = |job, name: &str, step| host.spawn(job, format!("{name} {}", own.node), step);

        let mut machine = Machine {
            replica,
            requests: requests.clone(),
            storage: storage.clone(),
            events: events.clone(),
            snapshot_bytes: options.snapshot_bytes,
            bytes: 0,
            replays_upto: protocol.log().last().index,
            should_stop: should_stop.clone(),
            upto: applied,
            unconfirmed,
            term: Term::ZERO,
            in_doubt: Vec::new(),
            metrics: metrics.clone(),
        };
        let (to_machine, tasks) = channel();
        let machine_worker = spawn(Job::Machine, "machine", Box::new(move || machine.step(&tasks)))
            .map_err(StartError::Thread)?;
        let machine_tasks = Tasks::new(to_machine, &machine_worker);
        let (disk, disk_tasks, disk_worker) = Disk::spawn(
            host,
            own.node,
            storage.clone(),
            events.clone(),
            metrics.clone(),
            is_deleted.clone(),
        )
        .map_err(StartError::Thread)?;
        let subscriptions = Subscriptions::default();
        let core = Core {
            node: RecordedNode::new(protocol, tape.as_ref(), Instant::ZERO),
            host: host.clone(),
            started,
            inbox,
            batches,
            events: events.clone(),
            backpressure: backpressure.clone(),
            disk_tasks,
            disk,
            has_disk_tasks: false,
            refused_wanted_at: None,
            proposed_wanted_at: (Term::ZERO, None),
            machine: machine_tasks,
            transport: transport.clone(),
            storage: storage.clone(),
            members: members.clone(),
            snapshots: Snapshots::new(
                host.clone(),
                storage.clone(),
                events.clone(),
                options.kept_entries,
                is_durable,
            ),
            watchers: Watchers::new(new_watchers),
            metrics: metrics.clone(),
            own,
            clock: clock.clone(),
            peers: Peers::new(
                own,
                members.clone(),
                clock.clone(),
                host.clone(),
                options.unreachable_after,
                is_empty.then(|| Founding::new(own.node, &options.nodes_to_meet)),
            ),
            status_log: StatusLog::default(),
            leadership: Leadership::default(),
            wants_election: false,
            unconfirmed_in_database: unconfirmed,
            data_differs: false,
            forwarded: HashMap::new(),
            membership: Membership::default(),
            subscriptions: subscriptions.clone(),
            own_ticket_count: 0,
            cut: Vec::new(),
            sleeps_until: started,
            failed: None,
            ended: None,
        };
        transport.start(Inbox {
            events: events.clone(),
            storage: storage.clone(),
            backpressure,
            members: members.clone(),
            own,
            election_timeout: Duration::from_micros(config.election_timeout_min.as_micros()),
            #[cfg(feature = "zeromq")]
            observer,
        })?;
        let (ended, transport) = (
            Arc::new(OnceLock::new()),
            Arc::new(StopOnce(transport, Once::new())),
        );
        let shutdown = Shutdown {
            workers: [disk_worker, machine_worker],
            should_stop,
            requests: requests.clone(),
            transport: transport.clone(),
            subscriptions: subscriptions.clone(),
            storage,
            ended: ended.clone(),
        };
        let protocol = protocol_worker(core, events.clone(), shutdown);
        let worker = spawn(Job::Protocol, "raft", protocol).map_err(StartError::Thread)?;
        events.set_waker(worker.waker.clone());
        let node = Self(Arc::new(Shared {
            own,
            host: host.clone(),
            events,
            requests,
            open_pipelines: Arc::default(),
            watchers,
            members,
            config: Arc::new(Mutex::new(config)),
            metrics,
            clock,
            allow_broken_rules: options.allow_broken_rules,
            transport,
            subscriptions,
            worker: Mutex::new(Some(worker)),
            ended,
            shutdown_began: Arc::default(),
            #[cfg(feature = "server")]
            is_deleted,
            tape,
            started,
        }));
        let mut announcer = Announcer::new(&node, options);
        spawn(Job::Announcements, "announce", Box::new(move || announcer.step()))
            .map_err(StartError::Thread)?;
        Ok(node)
    }
}

/// Warns of a rule of Raft that is switched off, or refuses it. Cargo unifies features, so any program with a simulator
/// among its dependencies can switch one off.
pub(super) fn check_rules(config: &Config, allow_broken_rules: bool) -> Result<(), StartError> {
    if config.rules != Rules::ALL || config.variant != raft::Variant::WithExtensions {
        if !allow_broken_rules {
            return Err(StartError::RuleSwitchedOff);
        }
        log::warn!("runs with a rule of Raft switched off, and can lose data");
    }
    Ok(())
}

fn config(options: &Options, stored: &Stored) -> Config {
    let mut config = options.config.clone();
    tape::limit_cache(&mut config, options.tape_bytes);
    #[allow(clippy::cast_possible_truncation, reason = "the lower half is random enough")]
    let disk = stored.disk as u64;
    // The seed depends on the number of starts, so that a restarted node gets different random timeouts.
    config.seed = config.seed.wrapping_add(stored.run).wrapping_add(disk);
    config
}

/// Loads the snapshot into a new replica, and the members' announcements from the log. Returns the last entry
/// of the snapshot, and the last entry whose data any snapshot has brought.
fn load<M: StateMachine>(
    replica: &mut Replica<M>,
    storage: &dyn Storage,
    stored: &Stored,
) -> Result<(Index, Index), StartError> {
    let mut restored = Index::ZERO;
    let applied = stored
        .snapshot
        .as_ref()
        .map_or(Index::ZERO, |snapshot| snapshot.last.index);
    replica.members.set_on_disk(applied);
    if stored.snapshot.is_some()
        && let Some(mut snapshot) = storage.open_snapshot()?
    {
        restored =
            (replica.restore(&mut snapshot, RestoreMode::IfBehind(storage))).map_err(StartError::Snapshot)?;
        // An earlier snapshot may have taken the database further than this one.
        restored = restored.max(storage.highest_restored()?);
    }
    // The last entries of the log may not be committed, but their announcements count too. Without the latest
    // one, this node could accept a node that runs with an old copy of its disk.
    let announce = |entries: &Entries| {
        let member_announcements =
            Announcement::all_in(entries).filter(|announcement| announcement.identity().is_none());
        member_announcements.for_each(|announcement| replica.members.announce(announcement));
        Ok(())
    };
    for_each_batch(storage, applied.next(), stored.unloaded.upto, announce)?;
    announce(&stored.entries)?;
    Ok((applied, restored))
}

/// A durable state machine that is ahead of the log would skip commands that it has never seen.
fn check_durable_machine(applied: Index, last: Index) -> Result<(), StartError> {
    if applied <= last {
        return Ok(());
    }
    Err(StartError::StateMachine(format!(
        "it has applied entry {applied}, and the log ends at entry {last}: use the database and the storage of the same node, \
         or start a new cluster with `begin_with`"
    )))
}

/// Refuses a database whose last entry, `unconfirmed`, comes from `salvage` and may never be committed.
fn check_not_salvaged(
    storage: &dyn Storage,
    unconfirmed: Option<Index>,
    protocol: &raft::Node,
    members: &Members,
) -> Result<(), StartError> {
    let Some(salvaged) = storage.salvaged()? else {
        return Ok(());
    };
    // The only member commits all that it has.
    let is_alone = protocol.configuration().members().into_iter().eq([protocol.id()]);
    let committed = members.all().iter().map(|(_, member)| member.applied).max();
    match unconfirmed.filter(|last| salvaged.contains(last) && Some(*last) > committed && !is_alone) {
        Some(last) => Err(StartError::StateMachine(format!(
            "`salvage` has written entries up to {last} into its database, which may never have been committed. Put back \
             the database from before, or remove this node from the cluster, and add an empty one under another number. If \
             `salvage` had only an older copy of the database, delete the file `salvaged` in the data directory"
        ))),
        None => Ok(storage.set_salvaged(None)?),
    }
}

fn recover(options: &Options, config: Config, stored: Stored) -> Result<raft::Node, StartError> {
    let node = config.id;
    let recovered = Recovered {
        configuration: options.configuration()?,
        snapshot: stored.snapshot,
        hard_state: stored.hard_state,
        entries: stored.entries,
    };
    raft::Node::recover_partly(config, recovered, stored.unloaded, Instant::ZERO)
        .map_err(|error| StartError::Recover { node, error })
}

/// Runs the protocol, and shuts the other parts down when it has ended.
fn protocol_worker<M: StateMachine>(core: Core, events: Events, shutdown: Shutdown<M>) -> Step {
    let (mut core, mut shutdown) = (Some(core), Some(shutdown));
    Box::new(move || {
        if let Some(core) = core.take() {
            events.install(core);
        }
        let next = events.step();
        if let Some(shutdown) = shutdown.take_if(|_| next == Next::Done) {
            // This closes the queues of the other workers, so they end.
            let (ended, saving) = events.finish();
            shutdown.run(ended, saving);
        }
        next
    })
}

/// The parts of a node that end after its protocol.
struct Shutdown<M> {
    workers: [Worker; 2],
    should_stop: Arc<AtomicBool>,
    requests: Arc<PendingRequests<M>>,
    transport: Arc<StopOnce>,
    subscriptions: Subscriptions,
    storage: Arc<dyn Storage>,
    ended: Arc<OnceLock<Ended>>,
}

impl<M> Shutdown<M> {
    fn run(self, ended: Ended, saving: Option<Worker>) {
        // After a restart, the state machine may still have to apply many entries. Nobody needs the result,
        // unless a client waits for it.
        if ended != Ended::Stopped || !self.requests.has_clients() {
            self.should_stop.store(true, Ordering::Relaxed);
        }
        self.transport.stop();
        self.workers.into_iter().for_each(Worker::join);
        self.requests.stop();
        // The program may start another node with this storage, so finish a snapshot that is still being
        // written. Clients do not have to wait for it.
        if let Some(saving) = saving {
            saving.join();
        }
        self.storage.close();
        let has_failed = ended != Ended::Stopped;
        let _ = self.ended.set(ended);
        self.subscriptions.end(has_failed);
    }
}

/// Stops a transport when the node ends or its last handle is dropped, whichever is first. By the second time, a
/// new node may use the same address.
pub(super) struct StopOnce(Arc<dyn Transport>, Once);

impl StopOnce {
    pub(super) fn stop(&self) {
        self.1.call_once_force(|_| self.0.stop());
    }
}
