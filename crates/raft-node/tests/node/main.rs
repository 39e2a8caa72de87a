//! Tests of nodes in one process. They form one program, which compiles faster than one for each file.

mod cluster;
mod disk;
mod kv;
mod overflow;
mod requests;
#[path = "../support/mod.rs"]
mod support;
mod tape;
