//! Splits a WebAssembly program into parts that the page loads in order. The first part contains the memory,
//! the tables, and the functions that the page needs first. The later parts contain the remaining functions.
//! Each constant, such as a text, is in the first part that refers to it.
//!
//! [`mark()`] changes a program so that it records which functions are called, and [`split()`] splits the
//! program, given the number of the part for each function. If the page calls a function whose part is not
//! loaded yet, the call waits until the part is loaded.
//!
//! The modules are linked in the same way as with binaryen's wasm-split: a part calls functions of later parts
//! through slots of the function table. At first, each of these slots contains a stub, which loads the part
//! synchronously and then calls the function through the same slot. When a part is loaded, it writes its
//! functions into the slots. It imports the functions of the first part that it calls.

mod data;
mod error;
mod map;
mod mark;
mod program;
mod relink;
mod split;

pub use error::SplitError;
pub use map::LinkMap;
pub use mark::{MARKS, mark};
pub use split::split;
