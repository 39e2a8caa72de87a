//! Tests with files that are stored in the repository: links, recordings and decoder inputs. Every later
//! version must be able to read them.

mod browser_recording;
mod counterexamples;
mod decoders;
mod figure_2;
mod links;
mod regressions;
