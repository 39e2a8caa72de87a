//! The fuzz target for the Redis protocol. `raft-node` keeps its parser private, so this includes its files.
#![allow(dead_code, reason = "the target only parses")]

#[path = "../../../crates/raft-node/src/server/redis/buffer.rs"]
mod buffer;
#[path = "../../../crates/raft-node/src/server/resp.rs"]
mod resp;

mod redis {
    pub(super) use super::buffer::Buffer;
}

use {redis::Buffer, resp::Parser};

/// The first byte says in which pieces the others arrive, and whether the client has sent its password.
pub fn resp(bytes: &[u8]) {
    let Some((first, bytes)) = bytes.split_first() else {
        return;
    };
    let parse = |piece: usize| {
        let mut parser = Parser::default();
        let mut input = Buffer::default();
        let mut commands = Vec::new();
        for piece in bytes.chunks(piece) {
            input.push(piece);
            while let Some(command) = parser.next(&mut input, first % 2 == 0).ok()? {
                commands.push(command);
            }
        }
        Some(commands)
    };
    assert_eq!(parse(1 + usize::from(first / 2)), parse(usize::MAX));
}
