//! Client requests as log entries: their content, and their encoding.
//!
//! Encoding: the kind (1 byte), then the fields `time_ms`, `node`, `run` and `number` as variable-length
//! integers, then the body.

use prost::encoding::decode_varint;
pub(crate) use prost::encoding::encode_varint as write_number;
use raft::NodeId;

/// The first byte of an encoded request is its kind. The number of a kind is never reused.
const KIND_RUN: u8 = 1;
const KIND_SESSION: u8 = 2;
const KIND_ANNOUNCE: u8 = 3;
const KIND_RAISE_VERSION: u8 = 4;

/// The content of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Body<'a> {
    /// Run this command.
    Run(&'a [u8]),
    /// Run a request of a session: see [`raft::sessions::Request`].
    Session(&'a [u8]),
    /// Store the details that a member announces, such as its address: see [`crate::Member`].
    Announce(&'a [u8]),
    /// After this entry, commands of this version (4 bytes, little-endian) can be used: see
    /// [`crate::Command::version`].
    RaiseVersion(&'a [u8]),
}

/// A request in the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct LoggedRequest<'a> {
    /// The time at which the leader took the request, in milliseconds since 1970: see [`crate::clock`]. Zero if
    /// the request has none.
    pub(crate) time_ms: u64,
    /// The node that received the request and will answer it.
    pub(crate) node: NodeId,
    /// The number of times that the node had started when it received the request.
    pub(crate) run: u64,
    /// The number of the request, counted from 1 since the last start of the node.
    pub(crate) number: u64,
    pub(crate) body: Body<'a>,
}

impl<'a> LoggedRequest<'a> {
    pub(crate) fn encode(&self) -> Vec<u8> {
        let (kind, body) = match self.body {
            Body::Run(body) => (KIND_RUN, body),
            Body::Session(body) => (KIND_SESSION, body),
            Body::Announce(body) => (KIND_ANNOUNCE, body),
            Body::RaiseVersion(body) => (KIND_RAISE_VERSION, body),
        };
        let mut bytes = Vec::with_capacity(24 + body.len());
        bytes.push(kind);
        for number in [self.time_ms, u64::from(self.node.0), self.run, self.number] {
            write_number(number, &mut bytes);
        }
        bytes.extend_from_slice(body);
        bytes
    }

    /// Decodes a request. `None` if it is invalid or from a later version.
    pub(crate) fn decode(mut bytes: &'a [u8]) -> Option<Self> {
        let kind = *bytes.split_off_first()?;
        let mut number = || read_number(&mut bytes);
        let (time_ms, node, run, number) = (number()?, number()?, number()?, number()?);
        let body = match kind {
            KIND_RUN => Body::Run(bytes),
            KIND_SESSION => Body::Session(bytes),
            KIND_ANNOUNCE => Body::Announce(bytes),
            KIND_RAISE_VERSION => Body::RaiseVersion(bytes),
            _ => return None,
        };
        Some(Self {
            time_ms,
            node: NodeId(u32::try_from(node).ok()?),
            run,
            number,
            body,
        })
    }
}

/// Returns an encoded request with the leader's time, if it has another.
pub(crate) fn with_time(bytes: &[u8], time_ms: u64) -> Option<Vec<u8>> {
    let request = LoggedRequest::decode(bytes)?;
    (request.time_ms != time_ms).then(|| LoggedRequest { time_ms, ..request }.encode())
}

#[inline]
pub(crate) fn read_number(bytes: &mut &[u8]) -> Option<u64> {
    if let [small @ ..0x80, rest @ ..] = *bytes {
        *bytes = rest;
        return Some(u64::from(*small));
    }
    decode_varint(bytes).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn client_request_is_the_same_after_encoding_and_decoding() {
        for (number, body) in [
            (0, Body::Run(b"set x 5")),
            (127, Body::Session(b"")),
            (128, Body::Announce(b"a")),
            (u64::MAX, Body::Run(&[0xff; 300])),
        ] {
            let request = LoggedRequest {
                time_ms: 1_797_000_000_000,
                node: NodeId(3),
                run: 7,
                number,
                body,
            };
            assert_eq!(LoggedRequest::decode(&request.encode()), Some(request));
        }
    }

    #[test]
    fn damaged_client_request_is_refused() {
        let request = LoggedRequest {
            time_ms: 1,
            node: NodeId(3),
            run: 7,
            number: 300,
            body: Body::Run(b""),
        };
        let bytes = request.encode();
        for end in 0..bytes.len() {
            assert_eq!(LoggedRequest::decode(&bytes[..end]), None, "{end} bytes");
        }
        assert_eq!(LoggedRequest::decode(&[9, 0, 0, 0, 0]), None, "unknown kind");
        assert_eq!(
            LoggedRequest::decode(&[
                1, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f, 0, 0, 0
            ]),
            None,
            "number too large"
        );
    }
}
