//! The clients of the ledger, which check every answer.

use crate::simulation::ledger::Cluster;
use crate::simulation::ledger::machine::Ledger;
use crate::simulation::random::Random;
use crate::simulation::{finding, report};
use crate::{Answer, Node};
use raft::random::mix;
use raft::sessions::Request;
use raft::{ClientId, Serial};
use std::rc::Rc;
use std::time::Duration;
use tokio::time::{sleep, timeout};

const ATTEMPT_TIMEOUT: Duration = Duration::from_millis(500);
/// The clients slow down after this many commands, because each check reads all rows.
const SLOW_DOWN_AFTER_COMMANDS: u64 = 400;

pub(super) async fn run(cluster: Rc<Cluster>, random: Random) {
    let mut session = None;
    loop {
        if let Some(node) = cluster.node(random.pick(&cluster.ids())) {
            match random.below(4) {
                0 => _ = timeout(ATTEMPT_TIMEOUT, read(&cluster, &node)).await,
                1 => _ = submit_in_session(&cluster, &node, &mut session).await,
                _ => _ = submit(&cluster, &node).await,
            }
        }
        let is_busy = cluster.workload.sent.get() < SLOW_DOWN_AFTER_COMMANDS;
        sleep(random.millis(1..=if is_busy { 4 << random.below(9) } else { 2_000 })).await;
    }
}

/// Checks that a linearizable read shows only committed rows, and all that were answered before.
pub(super) async fn read(cluster: &Cluster, node: &Node<Ledger>) -> Option<()> {
    let (id, answered) = (node.id(), cluster.workload.answered.get());
    let rows = node.read(|ledger| ledger.rows.clone()).await.ok()?;
    cluster.workload.committed.check(id, &rows);
    if rows.len() < answered {
        let text = format!(
            "node {id} shows {} rows, and {answered} were answered",
            rows.len()
        );
        finding("answered command is missing", text);
    }
    Some(())
}

pub(super) async fn submit(cluster: &Cluster, node: &Node<Ledger>) -> Option<()> {
    let number = cluster.workload.next_command();
    check(cluster, number, node.submit(number.to_string().as_bytes())).await
}

async fn submit_in_session(
    cluster: &Cluster,
    node: &Node<Ledger>,
    session: &mut Option<(ClientId, Serial)>,
) -> Option<()> {
    if session.is_none() {
        let id = timeout(ATTEMPT_TIMEOUT, node.session_request(&Request::Register)).await;
        let id = u64::from_le_bytes(id.ok()?.ok()?.try_into().ok()?);
        *session = Some((ClientId(id), Serial::ZERO));
    }
    let ((client, serial), number) = (session.as_mut()?, cluster.workload.next_command());
    *serial = serial.next();
    let command = number.to_string();
    let request = Request::Command {
        client: *client,
        serial: *serial,
        acknowledged: *serial,
        command: command.as_bytes(),
    };
    check(cluster, number, node.session_request(&request)).await;
    // A real client may have lost the first answer.
    let other = cluster.node(cluster.random.pick(&cluster.ids()))?;
    check(cluster, number, other.session_request(&request)).await
}

async fn check(cluster: &Cluster, number: u64, answer: Answer<Vec<u8>>) -> Option<()> {
    let answer = timeout(ATTEMPT_TIMEOUT, answer).await.ok()?.ok()?;
    let position = answer.try_into().map_or(usize::MAX, usize::from_le_bytes);
    let row = cluster
        .workload
        .committed
        .0
        .lock()
        .unwrap()
        .get(position)
        .copied();
    if row.is_none_or(|(_, known)| known != number) {
        finding("wrong answer", format!("command {number} is not row {position}"));
        return None;
    }
    cluster.workload.answered.update(|rows| rows.max(position + 1));
    let time = u64::try_from(cluster.elapsed().as_micros()).unwrap();
    report(|report| {
        report.answers += 1;
        report.fingerprint = mix(report.fingerprint, mix(number, time));
    });
    Some(())
}
