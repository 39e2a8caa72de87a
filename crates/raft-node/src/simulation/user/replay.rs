//! Applies the log of a finished run again without a cluster, to check the rules that a node cannot show.

use crate::simulation::report::{Report, collect, finding};
use crate::simulation::user::Setup;
use crate::simulation::user::observed::Records;
use crate::testing::replay::{DEPENDS_ON_BATCH, Entry, NOT_DETERMINISTIC, Replay};
use crate::{Command, StateMachine};

impl<M: StateMachine> Setup<M> {
    /// Adds a finding to a report that has none, or names the batches as the reason why its nodes differ.
    pub(super) fn replay(&self, records: &Records, report: &mut Report) {
        if report.kind().is_some_and(|kind| kind != NOT_DETERMINISTIC) {
            return;
        }
        let records = records.lock();
        let commands = records.commands.iter().map(|(index, command)| {
            Entry::Command(Command {
                index: *index,
                time_ms: command.time_ms,
                version: command.version,
                bytes: &command.bytes,
            })
        });
        let members = (records.members.iter()).map(|(index, members)| Entry::Members(*index, members));
        let mut log: Vec<_> = members.chain(commands).collect();
        log.sort_by_key(Entry::index);
        let replayed = collect(|| {
            let is_durable = (self.new)().applied().is_some();
            let replay = Replay {
                new: &*self.new,
                reopen: self.reopen.as_deref(),
                state: &self.checks.state,
                log: &log,
                batches: if is_durable { &[2, 3, 7, 1_024] } else { &[] },
                snapshots: 3,
            };
            if let Err((kind, violation)) = replay.run() {
                let (rule, found) = (violation.rule, violation.found);
                finding(kind, format!("the rule \"{rule}\" is broken: {found}"));
            }
        });
        if report.finding.is_none() || replayed.kind() == Some(DEPENDS_ON_BATCH) {
            report.finding = replayed.finding;
        }
    }
}
