//! The former name of [`raftarium_core`]. It has the same items and the same features.

#![no_std]

pub use raftarium_core::*;
