//! Instruments a WebAssembly program, so that it records which of its functions are called.

use wasm_encoder::reencode::{Error, Reencode, utils};
use wasm_encoder::{
    CodeSection, ExportKind, ExportSection, Instruction, MemArg, MemorySection, MemoryType, Module,
};
use wasmparser::{ExportSectionReader, FunctionBody, MemorySectionReader, Parser};

use crate::SplitError;
use crate::program::Program;

/// The name of the exported memory that records the called functions. It has one byte for each function that
/// is not imported: 1 if the function was called.
pub const MARKS: &str = "marks";
/// The index of the memory [`MARKS`]. The program's own memory has index 0.
const MARKS_MEMORY_INDEX: u32 = 1;
const WASM_PAGE_BYTES: u64 = 64 * 1024;

struct Marker {
    functions: u64,
    next: i32,
}

impl Reencode for Marker {
    type Error = SplitError;

    fn parse_memory_section(
        &mut self,
        memories: &mut MemorySection,
        section: MemorySectionReader<'_>,
    ) -> Result<(), Error<SplitError>> {
        if section.count() != MARKS_MEMORY_INDEX {
            return Err(Error::UserError(SplitError::Unsupported("more than one memory")));
        }
        utils::parse_memory_section(self, memories, section)?;
        let pages = self.functions.div_ceil(WASM_PAGE_BYTES);
        memories.memory(MemoryType {
            minimum: pages,
            maximum: Some(pages),
            memory64: false,
            shared: false,
            page_size_log2: None,
        });
        Ok(())
    }

    fn parse_export_section(
        &mut self,
        exports: &mut ExportSection,
        section: ExportSectionReader<'_>,
    ) -> Result<(), Error<SplitError>> {
        utils::parse_export_section(self, exports, section)?;
        exports.export(MARKS, ExportKind::Memory, MARKS_MEMORY_INDEX);
        Ok(())
    }

    fn parse_function_body(
        &mut self,
        code: &mut CodeSection,
        body: FunctionBody<'_>,
    ) -> Result<(), Error<SplitError>> {
        let mut function = self.new_function_with_parsed_locals(&body)?;
        function.instruction(&Instruction::I32Const(self.next));
        function.instruction(&Instruction::I32Const(1));
        function.instruction(&Instruction::I32Store8(MemArg {
            offset: 0,
            align: 0,
            memory_index: MARKS_MEMORY_INDEX,
        }));
        self.next += 1;
        let mut reader = body.get_operators_reader()?;
        while !reader.eof() {
            function.instruction(&self.parse_instruction(&mut reader)?);
        }
        code.function(&function);
        Ok(())
    }
}

/// Returns a copy of the program that records which functions are called. The record is in the exported
/// memory [`MARKS`].
///
/// # Errors
/// The program contains something that cannot be rewritten.
pub fn mark(bytes: &[u8]) -> Result<Vec<u8>, SplitError> {
    let program = Program::read(bytes)?;
    let mut marker = Marker {
        functions: program.bodies.len() as u64,
        next: 0,
    };
    let mut module = Module::new();
    marker.parse_core_module(&mut module, Parser::new(0), bytes)?;
    Ok(module.finish())
}
