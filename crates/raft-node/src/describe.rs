//! Readable descriptions of log entries.

use crate::announcement::Announcement;
use crate::entry::{Body, LoggedRequest};
use crate::kv;
use raft::sessions;

/// Describes the command of an entry. Commands of the key-value store are shown as a client would type them.
#[must_use]
pub fn describe(command: &[u8]) -> String {
    let Some(request) = LoggedRequest::decode(command) else {
        return format!("{} bytes that this version cannot read", command.len());
    };
    let what = match request.body {
        Body::Run(bytes) => describe_command(bytes),
        Body::Session(bytes) => match sessions::Request::decode(bytes) {
            Ok(sessions::Request::Register) => "opens a session".to_owned(),
            Ok(sessions::Request::Command {
                client,
                serial,
                command,
                ..
            }) => {
                format!(
                    "session {client}, command {serial}: {}",
                    describe_command(command)
                )
            }
            Ok(_) => "closes a session".to_owned(),
            Err(error) => error.to_string(),
        },
        Body::Announce(bytes) => match Announcement::decode(bytes) {
            Some(announcement) if announcement.identity().is_some() => {
                "the cluster gets its identity".to_owned()
            }
            Some(Announcement { node, member, .. }) => format!("node {node} is at {}", member.address),
            None => "a node is somewhere that this version cannot read".to_owned(),
        },
        Body::RaiseVersion(bytes) => match bytes.try_into() {
            Ok(version) => format!("all nodes understand version {}", u32::from_le_bytes(version)),
            Err(_) => "all nodes understand a version that this one cannot read".to_owned(),
        },
    };
    format!("{what} (by node {})", request.node)
}

fn describe_command(bytes: &[u8]) -> String {
    match kv::Request::decode(bytes) {
        Some(request) => request.to_string(),
        None => format!("{} bytes: {}", bytes.len(), bytes.escape_ascii()),
    }
}
