//! Rewrites functions for the module that they move to, because each module numbers its functions
//! differently.

use std::collections::BTreeMap;

use wasm_encoder::reencode::{Error, Reencode};
use wasm_encoder::{Function, Instruction};
use wasmparser::{FunctionBody, Operator};

use crate::SplitError;
use crate::program::FUNCTION_TABLE_INDEX;

/// The location of a function, as seen from a module.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Location {
    /// Defined or imported by this module, with this index.
    Local(u32),
    /// In another part, and called through the table slot `slot`. `kind` is the type of the function.
    Slot { slot: u32, kind: u32 },
    /// Not called by this module.
    Unused,
}

pub(crate) struct Relinker<'p> {
    /// The location of each function, indexed by its number in the program before the split.
    pub(crate) locations: &'p [Location],
    /// The stubs in the first part: maps a function of a later part to the index of its stub. Empty for the
    /// later parts.
    pub(crate) stubs: &'p BTreeMap<u32, u32>,
}

impl Reencode for Relinker<'_> {
    type Error = SplitError;

    fn function_index(&mut self, function: u32) -> Result<u32, Error<SplitError>> {
        let index = match self.locations.get(function as usize) {
            Some(Location::Local(index)) => Some(index),
            _ => self.stubs.get(&function),
        };
        index.copied().ok_or(Error::UserError(SplitError::Unsupported(
            "a reference to a function that the module does not call",
        )))
    }
}

impl Relinker<'_> {
    pub(crate) fn body(&mut self, body: &FunctionBody<'_>) -> Result<Function, SplitError> {
        let mut function = self.new_function_with_parsed_locals(body)?;
        for operator in body.get_operators_reader()? {
            match operator? {
                Operator::Call { function_index } => match self.locations.get(function_index as usize) {
                    Some(Location::Slot { slot, kind }) => call_slot(&mut function, *slot, *kind),
                    _ => {
                        function.instruction(&Instruction::Call(self.function_index(function_index)?));
                    }
                },
                Operator::RefFunc { .. } => return Err(SplitError::Unsupported("a function as a value")),
                Operator::ReturnCall { .. } => return Err(SplitError::Unsupported("a tail call")),
                operator => {
                    function.instruction(&self.instruction(operator)?);
                }
            }
        }
        Ok(function)
    }
}

pub(crate) fn call_slot(function: &mut Function, slot: u32, kind: u32) {
    function.instruction(&Instruction::I32Const(slot.cast_signed()));
    function.instruction(&Instruction::CallIndirect {
        type_index: kind,
        table_index: FUNCTION_TABLE_INDEX,
    });
}
