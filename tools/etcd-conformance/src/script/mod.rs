//! Replays etcd's interaction scripts.
//!
//! `etcd_output` and `scan` parse etcd's output. `commands`, `nodes` and `cluster` run the commands. `peer`
//! controls one node, with the help of `ticks`, `requests` and `ready`, and `ours` converts its behaviour to
//! etcd's format. `compare` finds differences from the state in `etcd_state`, and `judge` decides which ones
//! are intended, with the rules in `exception_causes`.

mod cluster;
mod commands;
mod compare;
mod difference;
mod etcd_output;
mod etcd_state;
mod exception_causes;
mod facts;
mod judge;
mod nodes;
mod ours;
mod peer;
mod ready;
mod requests;
mod scan;
mod ticks;

pub(crate) use compare::Script;
