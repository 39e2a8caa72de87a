//! Reads the sections of a WebAssembly program that are needed to split it.

use std::collections::{BTreeMap, BTreeSet};

use wasmparser::{
    DataKind, DataSectionReader, Element, ElementItems, ElementKind, Export, ExternalKind, FuncType,
    FunctionBody, GlobalSectionReader, Import, MemorySectionReader, Operator, Parser, Payload,
    TableSectionReader, TypeRef, TypeSectionReader,
};

use crate::SplitError;

/// The index of the table that contains functions for indirect calls. Compilers create only one such table.
pub(crate) const FUNCTION_TABLE_INDEX: u32 = 0;
pub(crate) const PROGRAM_MEMORY_INDEX: u32 = 0;

/// Part of the error for a program that uses WebAssembly exceptions. rustc uses them to unwind after panics,
/// unless the Cargo profile sets `panic = "abort"`, as the profile `page` does.
const EXCEPTIONS_ERROR_TEXT: &str = "exceptions (is `panic = \"abort\"` missing from its profile?)";

/// The sections of a program. Functions are numbered as in WebAssembly, with the imported ones first.
#[derive(Default)]
pub(crate) struct Program<'a> {
    pub(crate) types: Vec<FuncType>,
    pub(crate) type_section: Option<TypeSectionReader<'a>>,
    pub(crate) imports: Vec<Import<'a>>,
    pub(crate) import_types: Vec<u32>,
    pub(crate) own_types: Vec<u32>,
    pub(crate) tables: Option<TableSectionReader<'a>>,
    pub(crate) memories: Option<MemorySectionReader<'a>>,
    pub(crate) globals: Option<GlobalSectionReader<'a>>,
    pub(crate) exports: Vec<Export<'a>>,
    pub(crate) start: Option<u32>,
    pub(crate) elements: Vec<Element<'a>>,
    pub(crate) bodies: Vec<FunctionBody<'a>>,
    pub(crate) data_count: Option<u32>,
    pub(crate) data: Option<DataSectionReader<'a>>,
}

impl<'a> Program<'a> {
    pub(crate) fn read(bytes: &'a [u8]) -> Result<Self, SplitError> {
        let mut program = Self::default();
        for payload in Parser::new(0).parse_all(bytes) {
            program.take(payload?)?;
        }
        Ok(program)
    }

    fn take(&mut self, payload: Payload<'a>) -> Result<(), SplitError> {
        match payload {
            Payload::TypeSection(section) => {
                self.types = section
                    .clone()
                    .into_iter_err_on_gc_types()
                    .collect::<Result<_, _>>()?;
                self.type_section = Some(section);
            }
            Payload::ImportSection(section) => {
                for import in section.into_imports() {
                    let import = import?;
                    let kind = match import.ty {
                        TypeRef::Func(kind) => kind,
                        TypeRef::Tag(_) => return Err(SplitError::Unsupported(EXCEPTIONS_ERROR_TEXT)),
                        _ => return Err(SplitError::Unsupported("an import that is not a function")),
                    };
                    self.import_types.push(kind);
                    self.imports.push(import);
                }
            }
            Payload::FunctionSection(section) => {
                self.own_types = section.into_iter().collect::<Result<_, _>>()?;
            }
            Payload::TableSection(section) => self.tables = Some(section),
            Payload::MemorySection(section) => self.memories = Some(section),
            Payload::TagSection(_) => return Err(SplitError::Unsupported(EXCEPTIONS_ERROR_TEXT)),
            Payload::GlobalSection(section) => self.globals = Some(section),
            Payload::ExportSection(section) => {
                self.exports = section.into_iter().collect::<Result<_, _>>()?;
            }
            Payload::StartSection { func, .. } => self.start = Some(func),
            Payload::ElementSection(section) => {
                self.elements = section.into_iter().collect::<Result<_, _>>()?;
            }
            Payload::DataCountSection { count, .. } => self.data_count = Some(count),
            Payload::DataSection(section) => self.data = Some(section),
            Payload::CodeSectionEntry(body) => self.bodies.push(body),
            _ => {}
        }
        Ok(())
    }

    /// Returns the number of imported functions.
    pub(crate) fn import_count(&self) -> u32 {
        count(self.imports.len())
    }

    /// Returns the indexes of the functions that are not imported.
    pub(crate) fn own(&self) -> std::ops::Range<u32> {
        self.import_count()..self.import_count() + count(self.bodies.len())
    }

    /// Returns the position of a function among those that are not imported, or `None` if it is imported.
    pub(crate) fn position(&self, function: u32) -> Option<usize> {
        Some(function.checked_sub(self.import_count())? as usize)
    }

    pub(crate) fn type_of(&self, function: u32) -> u32 {
        match self.position(function) {
            Some(position) => self.own_types[position],
            None => self.import_types[function as usize],
        }
    }

    /// Returns the exported functions and the start function.
    pub(crate) fn entry_points(&self) -> impl Iterator<Item = u32> + '_ {
        let exported = self
            .exports
            .iter()
            .filter(|export| export.kind == ExternalKind::Func);
        exported.map(|export| export.index).chain(self.start)
    }

    /// Returns the functions that a function calls directly.
    pub(crate) fn called_by(&self, function: u32) -> Result<BTreeSet<u32>, SplitError> {
        let mut called = BTreeSet::new();
        let Some(position) = self.position(function) else {
            return Ok(called);
        };
        for operator in self.bodies[position].get_operators_reader()? {
            if let Operator::Call { function_index } = operator? {
                called.insert(function_index);
            }
        }
        Ok(called)
    }

    /// Returns the address and the bytes of each data segment.
    pub(crate) fn segments(&self) -> Result<Vec<(u32, &'a [u8])>, SplitError> {
        let mut segments = Vec::new();
        for segment in self.data.clone().into_iter().flatten() {
            let segment = segment?;
            let DataKind::Active {
                memory_index: PROGRAM_MEMORY_INDEX,
                offset_expr,
            } = segment.kind
            else {
                return Err(SplitError::Unsupported("data that is copied at run time"));
            };
            let Operator::I32Const { value } = offset_expr.get_operators_reader().read()? else {
                return Err(SplitError::Unsupported("data at a computed address"));
            };
            segments.push((value.cast_unsigned(), segment.data));
        }
        Ok(segments)
    }

    /// Returns the functions in the table, indexed by slot.
    pub(crate) fn slots(&self) -> Result<BTreeMap<u32, u32>, SplitError> {
        let mut slots = BTreeMap::new();
        for element in &self.elements {
            let ElementItems::Functions(functions) = &element.items else {
                continue;
            };
            let ElementKind::Active {
                table_index,
                offset_expr,
            } = &element.kind
            else {
                return Err(SplitError::Unsupported("table slots that are filled at run time"));
            };
            if table_index.unwrap_or(FUNCTION_TABLE_INDEX) != FUNCTION_TABLE_INDEX {
                return Err(SplitError::Unsupported("a second table of functions"));
            }
            let Operator::I32Const { value } = offset_expr.get_operators_reader().read()? else {
                return Err(SplitError::Unsupported("table slots at a computed index"));
            };
            for (slot, function) in (value.cast_unsigned()..).zip(functions.clone()) {
                slots.insert(slot, function?);
            }
        }
        Ok(slots)
    }
}

/// Converts a length to `u32`, because WebAssembly stores lengths in 32 bits.
pub(crate) fn count(length: usize) -> u32 {
    u32::try_from(length).unwrap_or(u32::MAX)
}
