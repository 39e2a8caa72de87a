//! Decides which of two nodes has the wrong data, if any.

use crate::Members;
use crate::engine::own::Own;
use crate::handshake::hello::{DiskState, Hello};
use crate::members::Identity;
use raft::{Envelope, NodeId};

/// What a node says about itself.
#[derive(Clone, Copy)]
pub(crate) struct Caller {
    pub(crate) node: NodeId,
    pub(crate) disk: u128,
    pub(crate) run: u64,
    /// An entry that is certainly on its disk.
    pub(crate) has_entry: u64,
    pub(crate) version: u32,
    /// Its [`Identity::cluster`].
    pub(crate) cluster: u64,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Rejection {
    /// The peer is wrong.
    Refuse(String),
    /// This node is wrong.
    Halt(Halt),
}

/// The reason why this node must end.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Halt {
    WrongData(String),
    OldVersion(String),
}

/// Quotes a peer's refusal. Its advice is wrong if the peer is the one with old data.
pub(crate) fn refused_by(peer: NodeId, refusal: &str) -> String {
    format!(
        "node {peer} refuses this node (if this node has a leader, the problem is at node {peer}): {refusal}"
    )
}

/// Words a refusal for the log of the node that refuses. That node cannot tell an old disk from a delayed hello. The
/// refused node can, and halts if its disk is old.
pub(crate) fn refusal_to_log(node: NodeId, refusal: &str) -> String {
    if refusal != old_copy_message(node) {
        return refusal.to_owned();
    }
    format!(
        "a handshake of node {node} is out of date. That is harmless if it was only delayed. If \
         node {node} stops or stays out of contact, see its log"
    )
}

/// Returns whether a peer takes this node's disk for an old copy, although it has all that the peer's hello expects.
pub(crate) fn is_refused_for_delay(refusal: &str, hello: &Envelope, own: Own, members: &Members) -> bool {
    let expected = Hello::read(hello).and_then(|hello| hello.yours);
    refusal == old_copy_message(own.node)
        && expected.is_some_and(|expected| expected.id() == own.disk && !is_behind(expected, own, members))
}

fn is_behind(expected: DiskState, own: Own, members: &Members) -> bool {
    own.run < expected.run || members.on_disk().0 < expected.has_entry
}

/// Refuses a node that was removed from the cluster. TLS does not refuse it, because its certificate is still
/// valid.
pub(crate) fn check_member(node: NodeId, members: &Members) -> Result<(), String> {
    if members.is_removed(node) {
        return Err(format!(
            "node {node} was removed from the cluster: stop it, and add a new node under another number"
        ));
    }
    Ok(())
}

/// Checks a node that has opened a connection. The error is the reason for a refusal.
pub(crate) fn check_caller(caller: Caller, own: Own, members: &Members) -> Result<(), String> {
    check_cluster(caller.node, caller.cluster, own, members)?;
    check_against_log(caller, members)?;
    check_admission(caller, members)
}

/// Returns whether this node and a peer both know the id of their cluster, and the ids differ.
pub(super) fn is_stranger(theirs: u64, members: &Members) -> bool {
    let ours = members.identity().cluster;
    ours != 0 && theirs != 0 && ours != theirs
}

/// Words the refusal of a connection, with the hello that came with it. A stranger's advice is for its own cluster.
pub(crate) fn refused_with(hello: &Envelope, refusal: &str, own: Own, members: &Members) -> String {
    if Hello::read(hello).is_some_and(|hello| is_stranger(hello.cluster, members)) {
        return stranger_message(hello.from, own.node, members);
    }
    refused_by(hello.from, refusal)
}

/// Refuses a peer whose [`Identity::cluster`] shows that it is a stranger.
pub(crate) fn check_cluster(peer: NodeId, theirs: u64, own: Own, members: &Members) -> Result<(), String> {
    if is_stranger(theirs, members) {
        return Err(stranger_message(peer, own.node, members));
    }
    Ok(())
}

fn stranger_message(peer: NodeId, node: NodeId, members: &Members) -> String {
    if members.identity().backup != 0 {
        return format!(
            "node {peer} has its data from before the restore: stop it, and restore this cluster's backup on that node only"
        );
    }
    format!(
        "nodes {node} and {peer} belong to different clusters with the same first members: check their addresses and \
         their data directories. Stop the one whose data is left over from an earlier cluster"
    )
}

fn check_against_log(caller: Caller, members: &Members) -> Result<(), String> {
    let node = caller.node;
    check_member(node, members)?;
    let Some(known) = members.get(node).filter(|known| known.disk != 0) else {
        return Ok(());
    };
    if known.disk != caller.disk {
        return Err(wrong_disk_message(node));
    }
    if caller.run < known.run || caller.has_entry < known.applied.0 {
        return Err(old_copy_message(node));
    }
    Ok(())
}

fn check_admission(
    Caller {
        node, disk, version, ..
    }: Caller,
    members: &Members,
) -> Result<(), String> {
    if !members.has_same_disk(node, disk) {
        return Err(wrong_disk_message(node));
    }
    let needed = members.version();
    if version < needed {
        return Err(format!(
            "node {node} understands commands up to version {version}, and the cluster uses version {needed}: update node {node}"
        ));
    }
    Ok(())
}

/// Nodes recognize this refusal by its text, also from earlier versions, so do not reword it.
fn old_copy_message(node: NodeId) -> String {
    format!(
        "node {node} runs with an old copy of its disk: remove it from the cluster, and add it under another number"
    )
}

fn wrong_disk_message(node: NodeId) -> String {
    format!(
        "node {node} has another disk than before. A node that lost its disk could vote twice: remove node {node} from the \
         cluster, and add the new one under another number"
    )
}

/// Checks both nodes against each other.
///
/// The order matters. A peer of another cluster, or one that this node's log shows to be wrong, has no say, so it
/// cannot stop a healthy node. But a single survivor stops a majority of wiped nodes, whose logs know nothing about it.
pub(super) fn check_hello(
    caller: Caller,
    hello: &Hello,
    own: Own,
    is_empty: bool,
    members: &Members,
) -> Result<(), Rejection> {
    let theirs = Identity {
        cluster: hello.cluster,
        backup: hello.backup,
    };
    check_cluster(caller.node, caller.cluster, own, members).map_err(Rejection::Refuse)?;
    check_against_log(caller, members).map_err(Rejection::Refuse)?;
    check_own_disk(caller.node, hello, own, is_empty, members)?;
    check_backup(caller.node, theirs, own, is_empty, members)?;
    if own.version < hello.cluster_version {
        return Err(Rejection::Halt(Halt::OldVersion(format!(
            "it understands commands up to version {}, and the cluster uses version {}: update this node",
            own.version, hello.cluster_version
        ))));
    }
    check_admission(caller, members).map_err(Rejection::Refuse)
}

/// Checks this node against what the peer's log says about it.
fn check_own_disk(
    peer: NodeId,
    hello: &Hello,
    own: Own,
    is_empty: bool,
    members: &Members,
) -> Result<(), Rejection> {
    let Some(expected) = hello.yours else {
        return Ok(());
    };
    let (node, identity) = (own.node, members.identity());
    if expected.id() == own.disk {
        if is_behind(expected, own, members) {
            return Err(Rejection::Halt(Halt::WrongData(format!(
                "it runs with an old copy of its disk, as the log of node {peer} shows: remove node {node} from the cluster, \
                 and add it under another number"
            ))));
        }
        return Ok(());
    }
    let disk_of = |node| members.get(node).map(|member| member.disk);
    if disk_of(peer) == Some(hello.own.id()) && disk_of(node) == Some(own.disk) {
        // The cluster has accepted both disks, and the peer has yet to catch up.
        return Ok(());
    }
    if identity.backup != 0 && identity.cluster == 0 {
        return Err(Rejection::Refuse(format!(
            "node {peer} has its data from before the restore of node {node}. If the other nodes still serve, keep them: \
             remove node {node}, and add an empty node under another number. Only to replace the whole cluster, restore \
             the same backup on all first members"
        )));
    }
    // A node learns the id of its cluster some time after its first entries, so the peer may be a stranger.
    if !is_empty && (identity.cluster == 0 || hello.cluster == 0) {
        return Err(Rejection::Refuse(stranger_message(peer, node, members)));
    }
    Err(Rejection::Halt(Halt::WrongData(format!(
        "node {peer} knows node {node} with another disk, so this one is not the cluster's and could vote twice. Check \
         the path of the data directory. If the data is lost and a majority has its disks, remove node {node} from the \
         cluster, and add it under another number. Without a majority, keep the data of node {peer}, and build a new \
         cluster with `salvage` or from a backup. But if this cluster is meant to be new, node {peer} is left over from an \
         earlier one: stop it, and delete the data directory of node {node}"
    ))))
}

fn check_backup(
    peer: NodeId,
    theirs: Identity,
    own: Own,
    is_empty: bool,
    members: &Members,
) -> Result<(), Rejection> {
    let ours = members.identity();
    // An empty node may join a restored cluster that has had a majority. Before that, the empty nodes could be one.
    let may_join = |restored: Identity, other: Identity| restored.cluster != 0 && other.cluster == 0;
    let (node, advice) = (
        own.node,
        "restore the same backup on all first members, each into an empty directory",
    );
    let refusal = match (ours.backup, theirs.backup) {
        (0, 1..) if !may_join(theirs, ours) && is_empty && members.is_member(node) => {
            return Err(Rejection::Halt(Halt::WrongData(format!(
                "node {peer} began with a backup, and this node did not: {advice}"
            ))));
        }
        (0, 1..) if !may_join(theirs, ours) => {
            format!("node {peer} began with a backup, and node {node} did not: {advice}")
        }
        (1.., 0) if !may_join(ours, theirs) => {
            format!("node {node} began with a backup, and node {peer} did not: {advice}")
        }
        (1.., 1..) if ours.backup != theirs.backup && may_join(theirs, ours) => {
            return Err(Rejection::Halt(Halt::WrongData(format!(
                "it began with another backup than a majority, which includes node {peer}: {advice}"
            ))));
        }
        (1.., 1..) if ours.backup != theirs.backup => {
            format!("nodes {node} and {peer} began with different backups: {advice}")
        }
        _ => return Ok(()),
    };
    Err(Rejection::Refuse(refusal))
}
