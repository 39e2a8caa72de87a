//! The quota of a store whose operator has set none.

use crate::kv::DEFAULT_QUOTA_BYTES;
use sysinfo::{Process, ProcessRefreshKind, ProcessesToUpdate, System};

/// Returns a quarter of the memory that this process may use. The rest is for its log, its tape and its clients, and for a
/// second copy of the store while it installs a snapshot. The `nodes` of one machine share three quarters of it.
pub(super) fn default_quota_bytes(nodes: u64) -> u64 {
    let share = |bytes: u64| bytes.saturating_mul(3) / nodes.max(3);
    let mut limits = Vec::new();
    if let Ok(mut system) = System::new()
        && let Ok(pid) = sysinfo::get_current_pid()
    {
        system.refresh_memory();
        limits.push(share(system.total_memory()));
        let own = ProcessesToUpdate::Some(&[pid]);
        system.refresh_processes_specifics(own, false, ProcessRefreshKind::nothing().without_tasks());
        let cgroup = system.process(pid).and_then(Process::cgroup_limits);
        limits.extend(cgroup.map(|cgroup| share(cgroup.total_memory)));
    }
    // Each process has these to itself.
    #[cfg(unix)]
    {
        use rustix::process::{Resource, getrlimit};
        limits.extend(getrlimit(Resource::Data).current);
        limits.extend(getrlimit(Resource::As).current);
    }
    // A limit that cannot be read is zero.
    let quarters = limits
        .into_iter()
        .map(|bytes| bytes / 4)
        .filter(|bytes| *bytes > 0);
    quarters.fold(DEFAULT_QUOTA_BYTES, u64::min)
}
