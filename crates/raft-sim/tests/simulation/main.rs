//! Tests of the simulator. They form one program, because linking a program for each file would take longer than
//! most of the tests.
#![cfg(not(target_arch = "wasm32"))]

mod causes;
mod client;
mod edits;
mod elections;
mod extreme_values;
mod fault_runs;
mod figure_2;
mod figure_2_faults;
mod given;
mod histories;
mod invariants;
mod linearizability;
mod links;
mod mutants;
mod operator;
mod pauses;
mod recovery;
mod runs;
mod shrinking;
mod single_faults;
mod traffic;
