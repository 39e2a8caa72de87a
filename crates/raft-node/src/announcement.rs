//! Announcements in the log: a member's details, or the identity of the cluster.

use crate::Member;
use crate::clock::Timeline;
use crate::clock::wall::Offsets;
use crate::entry::{Body, LoggedRequest, read_number, write_number};
use crate::members::Identity;
use raft::{Entries, Index, NodeId, Payload, Term};

/// No node has this id. Its announcement holds the cluster's identity, so that earlier versions, which know no
/// identity, apply it and keep it in their snapshots.
const CLUSTER_IDENTITY_NODE: NodeId = NodeId(0);

/// The quota that a node's server wants for the store, in bytes. One that is set sorts before all defaults.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Quota {
    Set(u64),
    /// What the node's memory allows.
    Default(u64),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Announcement {
    pub(crate) node: NodeId,
    pub(crate) member: Member,
    /// The [`Identity::cluster`] that the node had applied. `None` if it has yet to run, and in old logs.
    pub(crate) cluster: Option<u64>,
    /// Only with the identity.
    pub(crate) timeline: Option<Timeline>,
    /// Only for a member with a server, and not in old logs.
    pub(crate) quota: Option<Quota>,
}

impl Announcement {
    /// The announcement of a node that has yet to run.
    pub(crate) fn address(node: NodeId, address: &str) -> Self {
        Self {
            node,
            member: Member::at(address),
            cluster: None,
            timeline: None,
            quota: None,
        }
    }

    pub(crate) fn of_identity(identity: Identity) -> Self {
        let member = Member {
            disk: identity.cluster.into(),
            run: identity.backup,
            ..Member::default()
        };
        Self {
            node: CLUSTER_IDENTITY_NODE,
            member,
            cluster: None,
            timeline: None,
            quota: None,
        }
    }

    pub(crate) fn identity(&self) -> Option<Identity> {
        let cluster = u64::try_from(self.member.disk).unwrap_or(u64::MAX);
        (self.node == CLUSTER_IDENTITY_NODE).then_some(Identity {
            cluster,
            backup: self.member.run,
        })
    }

    pub(crate) fn all_in(entries: &Entries) -> impl Iterator<Item = Self> {
        entries.iter().filter_map(|entry| {
            let Payload::Command(bytes) = entry.payload else {
                return None;
            };
            match LoggedRequest::decode(bytes)?.body {
                Body::Announce(bytes) => Self::decode(bytes),
                Body::Run(_) | Body::Session(_) | Body::RaiseVersion(_) => None,
            }
        })
    }

    pub(crate) fn encode(&self) -> Vec<u8> {
        let member = &self.member;
        let mut bytes = self.node.0.to_le_bytes().to_vec();
        bytes.extend(member.disk.to_le_bytes());
        write_number(member.run, &mut bytes);
        for text in [&member.address, &member.service] {
            write_number(text.len() as u64, &mut bytes);
            bytes.extend_from_slice(text.as_bytes());
        }
        write_number(u64::from(member.version), &mut bytes);
        write_number(member.applied.0, &mut bytes);
        // Earlier versions ignore what follows.
        let mut numbers = Vec::from_iter(self.cluster);
        if let Some(Timeline {
            term,
            offsets: Some(Offsets { max_ms, date_ms }),
        }) = self.timeline
        {
            numbers.resize(1, 0);
            numbers.extend([term.0, max_ms.cast_unsigned(), date_ms.cast_unsigned()]);
        } else if let Some(quota) = self.quota {
            // Earlier versions would take a fourth number for a timeline.
            numbers.resize(1, 0);
            numbers.extend(match quota {
                Quota::Default(bytes) => [bytes, 0],
                Quota::Set(bytes) => [bytes, 1],
            });
        }
        bytes.extend(numbers.into_iter().flat_map(u64::to_le_bytes));
        bytes
    }

    pub(crate) fn decode(bytes: &[u8]) -> Option<Self> {
        let (node, rest) = bytes.split_first_chunk()?;
        let (disk, mut rest) = rest.split_first_chunk()?;
        let run = read_number(&mut rest)?;
        let mut text = || {
            let length = usize::try_from(read_number(&mut rest)?).ok()?;
            String::from_utf8(rest.split_off(..length)?.to_vec()).ok()
        };
        let (address, service) = (text()?, text()?);
        let member = Member {
            address,
            service,
            disk: u128::from_le_bytes(*disk),
            run,
            version: u32::try_from(read_number(&mut rest)?).ok()?,
            applied: Index(read_number(&mut rest)?),
        };
        let (numbers, _) = rest.as_chunks();
        let timeline = numbers.first_chunk().map(|[_, term, max_ms, date_ms]| Timeline {
            term: Term(u64::from_le_bytes(*term)),
            offsets: Some(Offsets {
                max_ms: i64::from_le_bytes(*max_ms),
                date_ms: i64::from_le_bytes(*date_ms),
            }),
        });
        let quota = match *numbers {
            [_, bytes, is_set] if is_set == [0; 8] => Some(Quota::Default(u64::from_le_bytes(bytes))),
            [_, bytes, _] => Some(Quota::Set(u64::from_le_bytes(bytes))),
            _ => None,
        };
        Some(Self {
            node: NodeId(u32::from_le_bytes(*node)),
            member,
            cluster: numbers.first().copied().map(u64::from_le_bytes),
            timeline,
            quota,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn announcement_is_the_same_after_encoding_and_decoding() {
        let member = Member {
            address: "127.0.0.1:7001".to_owned(),
            service: "127.0.0.1:8001".to_owned(),
            disk: u128::MAX / 3,
            run: 300,
            version: 2,
            applied: Index(400),
        };
        let old = Announcement {
            node: NodeId(4),
            member,
            cluster: None,
            timeline: None,
            quota: None,
        };
        let new = Announcement {
            cluster: Some(7),
            timeline: Some(Timeline {
                term: Term(3),
                offsets: Some(Offsets {
                    max_ms: 10,
                    date_ms: -5_800,
                }),
            }),
            ..old.clone()
        };
        let bytes = old.encode();
        assert!(
            new.encode().starts_with(&bytes),
            "earlier versions cannot read it"
        );
        assert_eq!(Announcement::decode(&new.encode()), Some(new));
        for quota in [Quota::Default(5), Quota::Set(5)] {
            let new = Announcement {
                cluster: Some(7),
                quota: Some(quota),
                ..old.clone()
            };
            assert!(new.encode().starts_with(&bytes));
            assert_eq!(Announcement::decode(&new.encode()), Some(new));
        }
        assert_eq!(Announcement::decode(&bytes), Some(old));
        assert_eq!(Announcement::decode(&bytes[..bytes.len() - 1]), None);
    }
}
