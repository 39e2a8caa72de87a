//! Requests in a client's session, as log entries.

use super::bytes::Reader;
use crate::{ClientId, Serial};
use alloc::vec::Vec;
use core::error::Error;
use core::fmt;

const VERSION: u8 = 1;
const KIND_REGISTER: u8 = 1;
const KIND_CLOSE: u8 = 2;
const KIND_COMMAND: u8 = 3;

/// A request that opens, uses or closes a client's session.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Request<'a> {
    /// Opens a session. The session's id is the index of this entry. If the request is sent twice, it opens
    /// two sessions. The unused one expires when there are too many.
    Register,
    /// Closes a session.
    Close {
        /// The session's id.
        client: ClientId,
    },
    /// Executes a command, unless the session has already executed it.
    Command {
        /// The session's id.
        client: ClientId,
        /// The number of the command in its session. A repeated command has the same number.
        serial: Serial,
        /// The first command for which the client has no reply. The client does not repeat earlier ones. At
        /// most `serial`.
        acknowledged: Serial,
        /// The command, for the state machine.
        command: &'a [u8],
    },
}

impl<'a> Request<'a> {
    /// Encodes the request as an entry: version (1 byte), kind (1 byte), the numbers in the order of the
    /// fields (8 bytes each, little-endian), the command.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let mut bytes = Vec::with_capacity(self.encoded_len());
        bytes.push(VERSION);
        match self {
            Self::Register => bytes.push(KIND_REGISTER),
            Self::Close { client } => {
                bytes.push(KIND_CLOSE);
                bytes.extend(client.0.to_le_bytes());
            }
            Self::Command {
                client,
                serial,
                acknowledged,
                command,
            } => {
                bytes.push(KIND_COMMAND);
                for number in [client.0, serial.0, acknowledged.0] {
                    bytes.extend(number.to_le_bytes());
                }
                bytes.extend_from_slice(command);
            }
        }
        bytes
    }

    const fn encoded_len(&self) -> usize {
        match self {
            Self::Register => 2,
            Self::Close { .. } => 10,
            Self::Command { command, .. } => 26_usize.saturating_add(command.len()),
        }
    }

    /// Decodes a request.
    ///
    /// # Errors
    /// The bytes are not a request: other software may have written them. See [`RequestError`].
    pub fn decode(bytes: &'a [u8]) -> Result<Self, RequestError> {
        let mut reader = Reader::new(bytes);
        let cut_off = || RequestError::CutOff { bytes: bytes.len() };
        let version = reader.byte().ok_or_else(cut_off)?;
        if version != VERSION {
            return Err(RequestError::Version { version });
        }
        let kind = reader.byte().ok_or_else(cut_off)?;
        let mut number = || reader.u64().ok_or_else(cut_off);
        let request = match kind {
            KIND_REGISTER => Self::Register,
            KIND_CLOSE => Self::Close {
                client: ClientId(number()?),
            },
            KIND_COMMAND => {
                let (client, serial, acknowledged) =
                    (ClientId(number()?), Serial(number()?), Serial(number()?));
                if acknowledged > serial {
                    return Err(RequestError::Acknowledged { serial, acknowledged });
                }
                return Ok(Self::Command {
                    client,
                    serial,
                    acknowledged,
                    command: reader.rest(),
                });
            }
            _ => return Err(RequestError::Kind { kind }),
        };
        match reader.rest().len() {
            0 => Ok(request),
            bytes => Err(RequestError::TooLong { bytes }),
        }
    }
}

/// The reason why bytes cannot be decoded as a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum RequestError {
    /// The bytes end too early.
    CutOff {
        /// The length of the incomplete request, in bytes.
        bytes: usize,
    },
    /// The version is unknown.
    Version {
        /// The first byte of the request.
        version: u8,
    },
    /// The kind of request is unknown.
    Kind {
        /// The second byte of the request.
        kind: u8,
    },
    /// There are bytes after the request.
    TooLong {
        /// The number of extra bytes.
        bytes: usize,
    },
    /// The client has already acknowledged the reply to this command.
    Acknowledged {
        /// The number of the command.
        serial: Serial,
        /// The first command without a reply, according to the client.
        acknowledged: Serial,
    },
}

impl fmt::Display for RequestError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::CutOff { bytes } => write!(f, "a request ends early, after {bytes} bytes"),
            Self::Version { version } => write!(
                f,
                "a request of version {version} is not understood here: version {VERSION} is"
            ),
            Self::Kind { kind } => write!(
                f,
                "a request of kind {kind} is not understood here: {KIND_REGISTER} registers, {KIND_CLOSE} closes, {KIND_COMMAND} is a command"
            ),
            Self::TooLong { bytes } => write!(f, "{bytes} bytes follow a request: nothing may"),
            Self::Acknowledged { serial, acknowledged } => write!(
                f,
                "command {serial} is sent as if all before {acknowledged} were answered: the first open one is at most {serial}"
            ),
        }
    }
}

impl Error for RequestError {}

#[cfg(test)]
mod tests {
    use super::*;

    const COMMAND_7: Request<'static> = Request::Command {
        client: ClientId(5),
        serial: Serial(7),
        acknowledged: Serial(6),
        command: b"x",
    };

    #[test]
    fn only_complete_session_requests_can_be_decoded() {
        let close = Request::Close { client: ClientId(5) };
        for (request, length) in [(Request::Register, 2), (close, 10), (COMMAND_7, 27)] {
            let bytes = request.encode();
            assert_eq!((bytes.len(), Request::decode(&bytes)), (length, Ok(request)));
            for bytes in (0..length.min(26)).map(|length| &bytes[..length]) {
                let cut_off = RequestError::CutOff { bytes: bytes.len() };
                assert_eq!(Request::decode(bytes), Err(cut_off));
            }
        }
    }

    #[test]
    fn invalid_session_requests_are_refused_with_a_reason() {
        let refused = |bytes: &[u8]| Request::decode(bytes).unwrap_err();
        assert_eq!(refused(&[2, 1]), RequestError::Version { version: 2 });
        assert_eq!(refused(&[1, 9]), RequestError::Kind { kind: 9 });
        assert_eq!(refused(&[1, 1, 0]), RequestError::TooLong { bytes: 1 });
        let mut ahead = COMMAND_7.encode();
        ahead[18] = 8;
        let (serial, acknowledged) = (Serial(7), Serial(8));
        assert_eq!(
            refused(&ahead),
            RequestError::Acknowledged { serial, acknowledged }
        );
    }
}
