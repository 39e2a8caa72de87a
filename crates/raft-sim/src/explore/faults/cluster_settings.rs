//! Cluster settings of a fault run, drawn at random.

use super::FaultProfile;
use crate::explore::generate::Rng;
use crate::settings::{DiskSettings, Limits, LinkSettings, ReadSettings, Settings, SnapshotSettings};
use raft::Micros;

/// Link settings without faults.
pub(super) fn healthy_links() -> LinkSettings {
    LinkSettings {
        latency: Micros::from_millis(8),
        jitter: Micros::from_millis(4),
        ..LinkSettings::default()
    }
}

pub(super) fn draw(profile: &FaultProfile, rng: &mut Rng) -> Settings {
    let mut chance = |per_mille: u16| rng.up_to(999) < u64::from(per_mille);
    let lease = chance(profile.lease);
    // Leases need check quorum, because only then do followers refuse to vote while they hear from the
    // leader.
    let check_quorum = lease || !chance(profile.no_check_quorum);
    let pre_vote = lease && profile.broken_promise == 0 || !chance(profile.no_pre_vote);
    let (one_by_one, by_hand) = (chance(profile.one_by_one), chance(profile.by_hand));
    let many_snapshots = chance(profile.many_snapshots);
    let (forward_proposals, sessions) = (chance(profile.forward), !chance(profile.no_sessions));
    let nodes = match profile.nodes {
        0 => [1, 2, 3, 3, 4, 5, 5, 5][usize::try_from(rng.up_to(7)).unwrap_or(0)],
        nodes => u32::from(nodes),
    };
    let mut settings = Settings {
        nodes,
        pre_vote,
        check_quorum,
        link: healthy_links(),
        disk: DiskSettings::default(),
        snapshots: SnapshotSettings {
            every: (!rng.one_in(4)).then(|| 5 + rng.up_to(60)),
            keep: rng.up_to(20),
            chunk_bytes: 64 << rng.up_to_u32(5),
        },
        reads: ReadSettings {
            lease,
            ..ReadSettings::default()
        },
        limits: Limits {
            uncommitted_bytes: 256 << rng.up_to_u32(8),
            inflight_messages: 1 + rng.up_to_u32(20),
            append_bytes: 32 << rng.up_to_u32(12),
            apply_bytes: 32 << rng.up_to_u32(12),
            promotion_lag: rng.up_to(20),
            disk_stall: Micros::from_millis(100 + rng.up_to(900)),
            entry_cache_bytes: [0, 200, 2_000][usize::try_from(rng.up_to(2)).unwrap_or(0)],
            sessions: 1 + rng.up_to_u32(3),
        },
        forward_proposals,
        ..Settings::default()
    };
    if many_snapshots {
        settings.snapshots = SnapshotSettings {
            every: Some(2 + rng.up_to(8)),
            keep: rng.up_to(2),
            chunk_bytes: 16 << rng.up_to_u32(1),
        };
    }
    if by_hand {
        settings.election_timeout_min = Micros::from_millis(1_000);
        settings.election_timeout_max = Micros::from_millis(2_000);
    }
    settings.client.sessions = sessions;
    settings.client.latency = Micros::from_millis(rng.up_to(10));
    settings.client.retry_after = Some(Micros::from_millis(150 + rng.up_to(150)));
    if one_by_one {
        (settings.limits.append_bytes, settings.limits.inflight_messages) = (1, 1);
        // Replication is slow with these limits. To keep the log from growing faster than it is replicated,
        // allow few uncommitted bytes, and let clients wait longer before they retry.
        settings.limits.uncommitted_bytes = 256 << rng.up_to_u32(2);
        settings.client.retry_after = Some(Micros::from_millis(400 + rng.up_to(200)));
    }
    settings
}
