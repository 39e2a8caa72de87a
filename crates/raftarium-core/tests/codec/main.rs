//! Tests of the binary format in `proto/raft.proto`: later versions can decode the bytes of earlier ones, and
//! invalid bytes cause no panic.

#![allow(unreachable_pub, reason = "a test binary has no readers from outside")]

mod compatibility;
mod damage;
mod readme;
mod replay;
mod schema;
mod values;
mod versions;
