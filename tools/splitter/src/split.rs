//! Splits a WebAssembly program into several files, and writes them.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use wasm_encoder::reencode::Reencode;
use wasm_encoder::{
    CodeSection, ConstExpr, DataCountSection, ElementSection, Elements, EntityType, ExportKind,
    ExportSection, Function, FunctionSection, GlobalSection, ImportSection, Instruction, MemorySection,
    Module, StartSection, TableSection, TypeSection,
};
use wasmparser::{Export, ExternalKind, SectionLimited};

use crate::SplitError;
use crate::data::Data;
use crate::map::LinkMap;
use crate::program::{FUNCTION_TABLE_INDEX, Program, count};
use crate::relink::{Location, Relinker, call_slot};

/// Module names for imports, which boot.js also uses. For each later part, the first part imports a function
/// from `LOADERS_MODULE` that loads the later part. The name of this function is the number of the later part. Later
/// parts import from `FIRST_PART_MODULE` what the first part exports.
const LOADERS_MODULE: &str = "parts";
const FIRST_PART_MODULE: &str = "first";

struct Plan<'w, 'a> {
    program: &'w Program<'a>,
    /// The functions of each part, in their original order.
    parts: Vec<Vec<u32>>,
    /// The imported functions that each part needs.
    imports: Vec<Vec<u32>>,
    /// The functions of the first part that each part calls.
    shared: Vec<BTreeSet<u32>>,
    /// The slots that each later part fills, with their functions.
    slots: Vec<BTreeMap<u32, u32>>,
    /// The slot through which other parts call a function of a later part.
    slot_of: BTreeMap<u32, u32>,
    /// New slots at the end of the table, with their functions.
    added: BTreeMap<u32, u32>,
    /// The functions of later parts that have a slot. They are sorted by type, because their stubs compress best
    /// in this order.
    stubs: Vec<u32>,
    data: Data<'a>,
}

/// Splits a program into parts. `parts` contains the number of the part for each function that is not imported.
/// Exported functions always go to the first part.
///
/// # Errors
/// The program contains something that cannot be split, or `parts` belongs to another program.
pub fn split(program: &[u8], parts: &[u8], map: &LinkMap) -> Result<Vec<Vec<u8>>, SplitError> {
    let program = Program::read(program)?;
    if parts.len() < program.bodies.len() {
        return Err(SplitError::MarkCountMismatch {
            marks: parts.len(),
            functions: program.bodies.len(),
        });
    }
    let plan = Plan::new(&program, parts, map)?;
    let later = (1..plan.parts.len()).map(|part| plan.later(part));
    std::iter::once(plan.first()).chain(later).collect()
}

impl<'w, 'a> Plan<'w, 'a> {
    fn new(program: &'w Program<'a>, numbers: &[u8], map: &LinkMap) -> Result<Self, SplitError> {
        let entry_points: BTreeSet<u32> = program.entry_points().collect();
        // Returns `None` for an imported function.
        let part_of = |function: u32| {
            let number = numbers[program.position(function)?];
            Some(if entry_points.contains(&function) {
                0
            } else {
                usize::from(number)
            })
        };
        let last = program.own().filter_map(part_of).max().unwrap_or_default();
        let mut parts = vec![Vec::new(); last + 1];
        for function in program.own() {
            parts[part_of(function).unwrap_or_default()].push(function);
        }

        let in_table = program.slots()?;
        let mut end = table_size(program)?;
        let mut slots = vec![BTreeMap::new(); parts.len()];
        let mut slot_of = BTreeMap::new();
        for (slot, function) in &in_table {
            if let Some(part @ 1..) = part_of(*function) {
                slots[part].insert(*slot, *function);
                slot_of.entry(*function).or_insert(*slot);
            }
        }
        let reachable = in_table.values().copied().chain(entry_points.iter().copied());
        let mut imports = vec![BTreeSet::new(); parts.len()];
        imports[0] = reachable
            .filter(|function| part_of(*function).is_none())
            .collect();
        let mut shared = vec![BTreeSet::new(); parts.len()];
        let mut added = BTreeMap::new();
        for (part, functions) in parts.iter().enumerate() {
            for function in functions {
                for called in program.called_by(*function)? {
                    match part_of(called) {
                        None => {
                            imports[part].insert(called);
                        }
                        Some(owning_part) if owning_part == part => {}
                        Some(0) => {
                            shared[part].insert(called);
                        }
                        Some(owning_part) if !slot_of.contains_key(&called) => {
                            slot_of.insert(called, end);
                            slots[owning_part].insert(end, called);
                            added.insert(end, called);
                            end += 1;
                        }
                        Some(_) => {}
                    }
                }
            }
        }
        let mut stubs: Vec<u32> = slot_of.keys().copied().collect();
        stubs.sort_by_key(|function| (program.type_of(*function), slot_of[function]));
        Ok(Self {
            data: Data::divide(program, &parts, map)?,
            program,
            parts,
            imports: imports
                .into_iter()
                .map(|needed| needed.into_iter().collect())
                .collect(),
            shared,
            slots,
            slot_of,
            added,
            stubs,
        })
    }

    /// Returns the location of each function, as seen from a part. `numbered` are the functions that the part
    /// imports or contains, with their new numbers.
    fn locations(&self, numbered: impl Iterator<Item = (u32, u32)>) -> Vec<Location> {
        let mut locations = vec![Location::Unused; self.program.own().end as usize];
        for (function, slot) in &self.slot_of {
            locations[*function as usize] = Location::Slot {
                slot: *slot,
                kind: self.program.type_of(*function),
            };
        }
        for (index, function) in numbered {
            locations[function as usize] = Location::Local(index);
        }
        locations
    }

    /// Returns the first part. Its functions are numbered in this order: imports, the loaders of the later parts,
    /// functions from the program, stubs.
    fn first(&self) -> Result<Vec<u8>, SplitError> {
        let program = self.program;
        let (imports, own) = (&self.imports[0], &self.parts[0]);
        let loaders = count(imports.len());
        let start = loaders + count(self.parts.len()) - 1;
        let numbered = (0..).zip(imports).chain((start..).zip(own));
        let locations = self.locations(numbered.map(|(index, function)| (index, *function)));
        let stubs = self.stubs.iter().copied();
        let stubs = stubs.zip(start + count(own.len())..).collect();
        let mut relinker = Relinker {
            locations: &locations,
            stubs: &stubs,
        };
        let mut module = Module::new();

        let void_type = program
            .types
            .iter()
            .position(|kind| kind.params().is_empty() && kind.results().is_empty())
            .ok_or(SplitError::Unsupported(
                "no function without parameters and results",
            ))?;
        module.section(&self.types(&mut relinker)?);
        let mut section = ImportSection::new();
        for import in imports {
            relinker.parse_import(&mut section, program.imports[*import as usize])?;
        }
        for part in 1..self.parts.len() {
            section.import(
                LOADERS_MODULE,
                &part.to_string(),
                EntityType::Function(count(void_type)),
            );
        }
        module.section(&section);

        let (mut functions, mut code) = self.rewrite_functions(own, &mut relinker)?;
        for function in &self.stubs {
            functions.function(program.type_of(*function));
            code.function(&self.stub(*function, loaders));
        }
        module.section(&functions);

        let mut tables = TableSection::new();
        for (index, table) in (0..).zip(program.tables.clone().into_iter().flatten()) {
            let mut table = table?;
            if index == FUNCTION_TABLE_INDEX {
                let more = self.added.len() as u64;
                table.ty.initial += more;
                table.ty.maximum = table.ty.maximum.map(|maximum| maximum + more);
            }
            relinker.parse_table(&mut tables, table)?;
        }
        module.section(&tables);
        let mut memories = MemorySection::new();
        if let Some(section) = program.memories.clone() {
            relinker.parse_memory_section(&mut memories, section)?;
        }
        module.section(&memories);
        let mut globals = GlobalSection::new();
        if let Some(section) = program.globals.clone() {
            relinker.parse_global_section(&mut globals, section)?;
        }
        module.section(&globals);

        let mut exports = ExportSection::new();
        for Export { name, kind, index } in program.exports.iter().copied() {
            relinker.parse_export(&mut exports, Export { name, kind, index })?;
        }
        for (name, kind, index) in self.common() {
            exports.export(&name, kind.into(), index);
        }
        for (function, name) in self.shared_names() {
            exports.export(&name, ExportKind::Func, relinker.function_index(function)?);
        }
        module.section(&exports);
        if let Some(start) = program.start {
            module.section(&StartSection {
                function_index: relinker.function_index(start)?,
            });
        }

        let mut elements = ElementSection::new();
        for element in &program.elements {
            relinker.parse_element(&mut elements, element.clone())?;
        }
        fill(&mut elements, &self.added, |function| {
            relinker.function_index(function).map_err(SplitError::from)
        })?;
        module.section(&elements);
        let (segments, data) = self.data.section(0);
        if program.data_count.is_some() {
            module.section(&DataCountSection { count: segments });
        }
        module.section(&code);
        module.section(&data);
        Ok(module.finish())
    }

    /// Creates the stub for a function of a later part. The stub loads the part, and then calls the function
    /// through its slot. `loaders` is the number of the first loader.
    fn stub(&self, function: u32, loaders: u32) -> Function {
        let (kind, slot) = (self.program.type_of(function), self.slot_of[&function]);
        let part = self.slots.iter().position(|slots| slots.contains_key(&slot));
        let mut body = Function::new([]);
        body.instruction(&Instruction::Call(loaders + count(part.unwrap_or(1)) - 1));
        for argument in 0..count(self.program.types[kind as usize].params().len()) {
            body.instruction(&Instruction::LocalGet(argument));
        }
        call_slot(&mut body, slot, kind);
        body.instruction(&Instruction::End);
        body
    }

    /// Returns a later part. Its functions are numbered in this order: imports, functions of the first part,
    /// functions from the program.
    fn later(&self, part: usize) -> Result<Vec<u8>, SplitError> {
        let program = self.program;
        let (imports, shared) = (&self.imports[part], &self.shared[part]);
        let numbered = imports.iter().chain(shared).chain(&self.parts[part]);
        let locations = self.locations((0..).zip(numbered.copied()));
        let mut relinker = Relinker {
            locations: &locations,
            stubs: &BTreeMap::new(),
        };
        let mut module = Module::new();
        module.section(&self.types(&mut relinker)?);

        let mut section = ImportSection::new();
        for import in imports {
            relinker.parse_import(&mut section, program.imports[*import as usize])?;
        }
        for (function, name) in self.shared_names() {
            if shared.contains(&function) {
                let kind = program.type_of(function);
                section.import(FIRST_PART_MODULE, &name, EntityType::Function(kind));
            }
        }
        let [mut tables, mut memories, mut globals] = [Vec::new(), Vec::new(), Vec::new()];
        for (index, table) in (0..).zip(program.tables.clone().into_iter().flatten()) {
            let mut kind = wasm_encoder::reencode::utils::table_type(&mut relinker, table?.ty)?;
            if index == FUNCTION_TABLE_INDEX {
                let more = self.added.len() as u64;
                kind.minimum += more;
                kind.maximum = kind.maximum.map(|maximum| maximum + more);
            }
            tables.push(EntityType::Table(kind));
        }
        for memory in program.memories.clone().into_iter().flatten() {
            memories.push(EntityType::Memory(relinker.memory_type(memory?)?));
        }
        for global in program.globals.clone().into_iter().flatten() {
            globals.push(EntityType::Global(relinker.global_type(global?.ty)?));
        }
        let kinds = tables.into_iter().chain(memories).chain(globals);
        for ((name, ..), kind) in self.common().into_iter().zip(kinds) {
            section.import(FIRST_PART_MODULE, &name, kind);
        }
        module.section(&section);

        let (functions, code) = self.rewrite_functions(&self.parts[part], &mut relinker)?;
        module.section(&functions);
        let mut elements = ElementSection::new();
        fill(&mut elements, &self.slots[part], |function| {
            relinker.function_index(function).map_err(SplitError::from)
        })?;
        module.section(&elements);
        module.section(&code);
        module.section(&self.data.section(part).1);
        Ok(module.finish())
    }

    /// Returns these functions, rewritten for the module that `relinker` belongs to.
    fn rewrite_functions(
        &self,
        numbers: &[u32],
        relinker: &mut Relinker,
    ) -> Result<(FunctionSection, CodeSection), SplitError> {
        let (mut functions, mut code) = (FunctionSection::new(), CodeSection::new());
        for function in numbers {
            functions.function(self.program.type_of(*function));
            let position = self.program.position(*function).unwrap_or_default();
            code.function(&relinker.body(&self.program.bodies[position])?);
        }
        Ok((functions, code))
    }

    fn types(&self, relinker: &mut Relinker) -> Result<TypeSection, SplitError> {
        let mut types = TypeSection::new();
        if let Some(section) = self.program.type_section.clone() {
            relinker.parse_type_section(&mut types, section)?;
        }
        Ok(types)
    }

    /// Returns the tables, memories and globals, with the names under which later parts import them. Their indexes
    /// are the same in all parts.
    fn common(&self) -> Vec<(String, ExternalKind, u32)> {
        let size = Option::unwrap_or_default;
        let program = self.program;
        let sizes = [
            (
                't',
                ExternalKind::Table,
                size(program.tables.as_ref().map(SectionLimited::count)),
            ),
            (
                'm',
                ExternalKind::Memory,
                size(program.memories.as_ref().map(SectionLimited::count)),
            ),
            (
                'g',
                ExternalKind::Global,
                size(program.globals.as_ref().map(SectionLimited::count)),
            ),
        ];
        let mut common = Vec::new();
        for (prefix, kind, size) in sizes {
            common.extend((0..size).map(|index| (format!("{prefix}.{index}"), kind, index)));
        }
        common
    }

    /// Returns the functions of the first part that later parts call, each with the name of its export. The
    /// names are short, and differ from all names that compilers generate.
    fn shared_names(&self) -> BTreeMap<u32, String> {
        const DIGITS: &[u8; 64] = b"0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ-:";
        let shared: BTreeSet<u32> = self.shared.iter().flatten().copied().collect();
        let name = |mut number: usize| {
            let mut name = String::new();
            loop {
                name.push(char::from(DIGITS[number & 63]));
                number >>= 6;
                if number == 0 {
                    return name;
                }
            }
        };
        shared.into_iter().zip((0..).map(name)).collect()
    }
}

fn table_size(program: &Program) -> Result<u32, SplitError> {
    let mut tables = program.tables.clone().into_iter().flatten();
    let table = tables
        .next()
        .ok_or(SplitError::Unsupported("no table of functions"))??;
    u32::try_from(table.ty.initial).map_err(|_| SplitError::Unsupported("a table that is too large"))
}

/// Fills the table's slots, with one element segment for each range of adjacent slots.
fn fill(
    elements: &mut ElementSection,
    slots: &BTreeMap<u32, u32>,
    mut index: impl FnMut(u32) -> Result<u32, SplitError>,
) -> Result<(), SplitError> {
    let mut run: Vec<u32> = Vec::new();
    let mut entries = slots.iter().peekable();
    while let Some((slot, function)) = entries.next() {
        run.push(index(*function)?);
        if entries.peek().is_none_or(|(next, _)| **next != slot + 1) {
            let start = slot + 1 - count(run.len());
            let functions = Elements::Functions(Cow::Owned(std::mem::take(&mut run)));
            elements.active(None, &ConstExpr::i32_const(start.cast_signed()), functions);
        }
    }
    Ok(())
}
