//! Fault profile: the frequency of each fault and client request, and the cluster settings. All parameters
//! are numbers with names, so a profile can be written as text.
//!
//! The code that uses the parameters is in `random_faults/`, `administration.rs`, `triggers.rs`,
//! `workload.rs`, `cluster_settings.rs` and `repair.rs`.

use crate::settings::{Settings, SettingsError, check_count};
use serde::de::{Error, MapAccess, Visitor};
use serde::ser::SerializeMap;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

macro_rules! fault_profile {
    ($($(#[$doc:meta])* $name:ident $(as $stored:literal)? = $value:literal),+ $(,)?) => {
        /// Parameters of a fault run. Each is a number from 0 to 1000, except `nodes`.
        ///
        /// Serialized as a map of the parameters that differ from [`FaultProfile::default`].
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub struct FaultProfile {
            $($(#[$doc])* pub $name: u16,)+
        }

        impl Default for FaultProfile {
            /// Every fault occurs at a moderate rate, except those for extreme profiles, which are off.
            fn default() -> Self {
                Self { $($name: $value,)+ }
            }
        }

        impl FaultProfile {
            /// Names of all parameters, in the order of the fields, as files and `--set` spell them.
            pub const NAMES: &[&str] = &[$([$($stored,)? stringify!($name)][0],)+];

            const fn all(&self) -> [u16; Self::NAMES.len()] {
                [$(self.$name,)+]
            }

            pub(super) fn all_mut(&mut self) -> [&mut u16; Self::NAMES.len()] {
                [$(&mut self.$name,)+]
            }
        }
    };
}

fault_profile! {
    // Faults: number of steps per 1000 in which each one occurs. If the sum exceeds 1000, the values are
    // relative weights.
    /// A node crashes and loses some of its pending writes.
    crash = 42,
    /// A node crashes while it waits for a write to complete.
    crash_in_write = 42,
    /// A node crashes during a write, and only a part of the write reaches its disk.
    torn_write = 20,
    /// A node is paused.
    pause = 42,
    /// A node's disk fails.
    fail_disk = 14,
    /// A disk becomes slow.
    slow_disk = 42,
    /// A disk stalls.
    stall_disk = 42,
    /// All links become rough: they lose, duplicate, reorder or delay messages. The next four parameters
    /// control how strong these faults are.
    rough_links = 42,
    /// Maximum loss on rough links, in messages per thousand.
    loss = 300,
    /// Maximum duplication on rough links, in messages per thousand.
    duplication = 150,
    /// Probability that rough links have the maximum jitter and so reorder many messages, in thousandths.
    reorder = 200,
    /// Maximum latency of rough links, in units of 0.1 ms.
    latency = 600,
    /// A link is cut in one direction.
    cut = 42,
    /// Some nodes are cut off from the others.
    part = 42,
    /// The network is split into two halves. Only one node can reach both.
    bridge = 20,
    /// A node is cut off until the others have compacted entries that it lacks.
    laggard = 20,
    /// A link is cut and restored several times.
    flap_link = 15,
    /// A node stops and restarts several times.
    flap_node = 10,
    /// A clock runs too fast or too slowly.
    clock_rate = 42,
    /// A clock jumps ahead.
    clock_jump = 15,
    /// A node starts an election although its election timeout has not passed.
    campaign = 42,
    /// A message in flight is lost, duplicated or delivered immediately.
    meddle = 83,
    /// A message in flight is delayed by 0.3 to 4 s.
    delay = 30,
    /// A node, the links or the disks are repaired.
    recover = 417,

    /// A scenario starts: a fixed series of faults (`scenarios.rs`).
    piece = 15,

    // Administration: number of steps per 1000 in which each action occurs.
    /// The leader starts a membership change.
    members = 133,
    /// A new node starts. It becomes a member of the cluster only through a membership change.
    add_node = 17,
    /// The leader transfers leadership.
    transfer = 67,
    /// A node takes a snapshot.
    snapshot = 33,
    /// A node compacts its log.
    compact = 33,
    /// A node's Raft core is suspended: it ignores messages and starts no election.
    suspend = 33,
    /// A node shuts down cleanly.
    shut_down = 33,
    /// A node forgets its leader, so it may vote for another node.
    forget_leader = 33,
    /// A node's timeouts change.
    change_timeouts as "patience" = 33,

    // Reactions to events: probability of the reaction after each matching event, in thousandths.
    /// A new leader is cut off from all others within 60 ms.
    leader_cut = 60,
    /// A new leader crashes within 60 ms.
    leader_crash = 60,
    /// A leader is cut off when it cannot commit an entry from an old term yet, or has just committed one.
    old_commit_cut = 200,
    /// A voter crashes right after its vote, and restarts.
    voter_crash = 50,
    /// When a node grants its vote, another node becomes a second candidate in the same term.
    rival = 50,
    /// A node crashes after it has removed entries from its log.
    truncate_crash = 100,
    /// A leader is cut off when it appends a membership change.
    change_cut = 60,
    /// The sender or the receiver of a snapshot crashes.
    snapshot_crash = 100,
    /// The link that carries a snapshot is cut.
    snapshot_cut = 100,
    /// A new leader takes a snapshot.
    snapshot_on_election = 50,
    /// The reply to an append is delayed, often until after the next election.
    reply_delay = 2,
    /// The reply that grants a vote is delayed, often until after the next election.
    vote_delay = 50,
    /// All nodes restart when an entry is committed.
    restart_all = 10,
    /// Clients send reads right after an election.
    read_on_election = 200,

    // Client requests.
    /// Number of steps per 1000 in which clients send a request.
    load = 750,
    /// Probability that clients send several requests at once in such a step, in thousandths.
    burst = 100,
    /// Probability that clients send only reads during a whole round of faults, in thousandths.
    idle = 100,
    /// Relative weight of `add` commands.
    add = 400,
    /// Relative weight of `set` commands.
    set = 100,
    /// Relative weight of `cas` (compare-and-set) commands.
    cas = 100,
    /// Relative weight of `delete` commands.
    delete = 200,
    /// Relative weight of reads.
    get = 300,

    // Cluster settings: number of runs per 1000 with each setting.
    /// Number of nodes. 0 means a random number. At most [`FaultProfile::NODES_MAX`].
    nodes = 0,
    /// An append carries one entry, and each follower has at most one append in flight.
    one_by_one = 50,
    /// Nodes start an election without a pre-vote.
    no_pre_vote = 330,
    /// A leader that has lost contact with the majority does not step down.
    no_check_quorum = 170,
    /// Nodes take snapshots very often, compact almost the whole log, and send snapshots in small chunks.
    many_snapshots = 200,
    /// Leaders answer reads under a lease.
    lease = 330,
    /// Followers forward commands to the leader.
    forward = 330,
    /// Clients have no sessions.
    no_sessions = 250,
    /// Election timeouts last 1 to 2 s, so many elections are started by faults such as `campaign`, not by
    /// timeouts.
    by_hand = 0,
    /// The last repair includes only a majority of the nodes. The others stay broken.
    for_good = 500,
    /// After the last repair, or after a round in which clients sent only reads, the cluster need only answer
    /// a read. It need not complete a write.
    read_only = 300,

    // Parameters for extreme profiles (`extreme_profiles.rs`). They come last and default to 0, so that runs
    // with other profiles stay the same. Each one is a probability in thousandths, per step or per matching
    // event.
    /// The request to take over leadership arrives late, perhaps after the leader has given up the
    /// transfer.
    late_order = 0,
    /// The target of a leadership transfer has a slow or stalled disk.
    slow_target = 0,
    /// A leader is cut off just before a vote request reaches it, so it does not learn of the election.
    unaware_leader = 0,
    /// Clients continue to read from a leader that does not know of its successor.
    deposed_read = 0,
    /// Followers forget their leader, restart, or get shorter timeouts, and then one of them starts an
    /// election.
    broken_promise = 0,
    /// A single link loses messages or is slow, in one direction or both.
    one_link = 0,
    /// The timeouts of a node change although leases depend on them. Also, an operator changes any setting or,
    /// unless `members` is 0, retires a node (`operator.rs`).
    operator_activity as "lease_patience" = 0,
    /// Clients send requests to a node just before it is removed, shuts down, or loses its disk.
    last_request = 0,
}

impl FaultProfile {
    /// Maximum number of nodes at the start of a run.
    pub const NODES_MAX: u16 = 7;
    /// Maximum value of a parameter.
    pub const MAX: u16 = 1000;

    /// Returns the value of the parameter with this name, or `None` if there is no such parameter.
    #[must_use]
    pub fn get(&self, name: &str) -> Option<u16> {
        self.iter()
            .find(|(known, _)| *known == name)
            .map(|(_, value)| value)
    }

    /// Sets the parameter with this name. Returns `false` if there is no such parameter.
    #[must_use]
    pub fn set(&mut self, name: &str, value: u16) -> bool {
        let index = Self::NAMES.iter().position(|known| *known == name);
        let parameter = index.and_then(|index| self.all_mut().into_iter().nth(index));
        let known = parameter.is_some();
        if let Some(parameter) = parameter {
            *parameter = value;
        }
        known
    }

    /// Names and values of all parameters, in the order of [`FaultProfile::NAMES`].
    pub fn iter(&self) -> impl Iterator<Item = (&'static str, u16)> {
        Self::NAMES.iter().copied().zip(self.all())
    }

    /// Checks that every parameter is in its range.
    ///
    /// # Errors
    /// Returns the first parameter that is out of range.
    pub fn validate(&self) -> Result<(), SettingsError> {
        for (name, value) in self.iter() {
            let most = if name == "nodes" {
                Self::NODES_MAX
            } else {
                Self::MAX
            };
            check_count(name, value.into(), 0, most.into())?;
        }
        Ok(())
    }

    /// A profile with all parameters at 0: no faults, no administration and no requests. Custom profiles can
    /// start from it.
    #[must_use]
    pub fn calm() -> Self {
        let mut profile = Self::default();
        profile.all_mut().into_iter().for_each(|parameter| *parameter = 0);
        profile
    }
}

impl Serialize for FaultProfile {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let usual = Self::default().all();
        let non_default = || {
            self.iter()
                .zip(usual)
                .filter(|((_, value), usual)| value != usual)
        };
        let mut map = serializer.serialize_map(Some(non_default().count()))?;
        for ((name, value), _) in non_default() {
            map.serialize_entry(name, &value)?;
        }
        map.end()
    }
}

impl<'de> Deserialize<'de> for FaultProfile {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Read;
        impl<'de> Visitor<'de> for Read {
            type Value = FaultProfile;

            fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str("an object with the parameters of a fault profile")
            }

            fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<FaultProfile, A::Error> {
                let mut profile = FaultProfile::default();
                while let Some((name, value)) = map.next_entry::<String, u16>()? {
                    if !profile.set(&name, value) {
                        return Err(A::Error::custom(format!(
                            "a fault profile has no parameter {name:?}"
                        )));
                    }
                }
                profile.validate().map_err(A::Error::custom)?;
                Ok(profile)
            }
        }
        deserializer.deserialize_map(Read)
    }
}

/// Maximum number of nodes in a fault run, including nodes that are added later.
pub(super) const TOTAL_NODES_MAX: u32 = if Settings::NODES_MAX < 8 {
    Settings::NODES_MAX
} else {
    8
};

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fault_profile_json_omits_default_values_and_can_be_read_back() {
        assert_eq!(serde_json::to_string(&FaultProfile::default()).unwrap(), "{}");
        for number in 0..100 {
            let profile = FaultProfile::swarm(number);
            assert_eq!(profile.validate(), Ok(()));
            let text = serde_json::to_string(&profile).unwrap();
            assert_eq!(serde_json::from_str::<FaultProfile>(&text).unwrap(), profile);
        }
    }

    #[test]
    fn unknown_or_out_of_range_parameter_is_refused() {
        let wrong = |text| {
            serde_json::from_str::<FaultProfile>(text)
                .unwrap_err()
                .to_string()
        };
        assert!(wrong(r#"{"earthquake":1}"#).contains("earthquake"));
        assert!(wrong(r#"{"crash":1001}"#).contains("crash must be between 0 and 1000, but is 1001"));
        assert!(wrong(r#"{"nodes":8}"#).contains("nodes must be between 0 and 7, but is 8"));
    }
}
