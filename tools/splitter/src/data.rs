//! Divides the program's constants among its parts: each constant goes to the first part that refers to it.
//!
//! Until a part is loaded, memory contains zeros instead of its constants. No function reads the zeros,
//! because a part is loaded before any of its functions runs, and never before the earlier parts.
//!
//! A function refers to a constant by its address, or by the address of another constant that contains the
//! address. Every number in a function can be an address. Most are ordinary numbers: if one equals an address by
//! chance, a constant only goes to an earlier part than necessary. Computed addresses are not found, but the
//! constants that no number refers to stay in the first part. `cargo xtask dist` also checks that the page shows
//! all texts before the later parts are loaded.

use std::collections::BTreeSet;
use std::ops::Range;

use wasm_encoder::{ConstExpr, DataSection};
use wasmparser::Operator;

use crate::SplitError;
use crate::map::{Chunk, LinkMap};
use crate::program::{PROGRAM_MEMORY_INDEX, Program, count};

/// The size of an address in bytes, and its alignment.
const ADDRESS_BYTES: usize = 4;
/// If a number in a function is not the start address of a constant, it also refers to the constants that
/// begin at most this number of bytes after it. The reason is that compilers can subtract a fixed offset from
/// an address, and add it again when the program runs.
const ADDRESS_OFFSET_MAX: u32 = 16;
/// In the first part, a gap of up to this many bytes between constants is filled with zeros. When compressed,
/// the zeros are smaller than the header of another data segment.
const FILLED_GAP_BYTES_MAX: u32 = 64;

/// The memory at the start of the program.
struct Memory<'a> {
    segments: Vec<(u32, &'a [u8])>,
    start: u32,
    bytes: Vec<u8>,
}

impl<'a> Memory<'a> {
    fn of(program: &Program<'a>) -> Result<Self, SplitError> {
        let segments = program.segments()?;
        let ends = segments.iter().map(|(at, bytes)| at + count(bytes.len()));
        let start = segments.iter().map(|(at, _)| *at).min().unwrap_or_default();
        let mut memory = vec![0; (ends.max().unwrap_or_default() - start) as usize];
        for (at, bytes) in &segments {
            let at = (at - start) as usize;
            memory[at..at + bytes.len()].copy_from_slice(bytes);
        }
        Ok(Self {
            segments,
            start,
            bytes: memory,
        })
    }

    /// Returns the positions in `bytes` of these addresses.
    fn range(&self, addresses: &Range<u32>) -> Range<usize> {
        let position = |address: u32| (address.saturating_sub(self.start) as usize).min(self.bytes.len());
        position(addresses.start)..position(addresses.end)
    }

    /// Returns the aligned numbers at these addresses.
    fn numbers(&self, addresses: &Range<u32>) -> impl Iterator<Item = u32> {
        let start = addresses.start.next_multiple_of(count(ADDRESS_BYTES));
        let words = self.bytes[self.range(&(start..addresses.end.max(start)))].as_chunks::<ADDRESS_BYTES>();
        words.0.iter().map(|word| u32::from_le_bytes(*word))
    }
}

/// The initial memory, divided among the parts of the program. `parts` contains the number of the part for
/// each byte, or `None` if no function refers to the byte.
pub(crate) struct Data<'a> {
    memory: Memory<'a>,
    parts: Vec<Option<usize>>,
}

impl<'a> Data<'a> {
    /// Divides the constants among the parts. `functions` contains the functions of each part.
    pub(crate) fn divide(
        program: &Program<'a>,
        functions: &[Vec<u32>],
        map: &LinkMap,
    ) -> Result<Self, SplitError> {
        let memory = Memory::of(program)?;
        let mut data = Self {
            parts: vec![None; memory.bytes.len()],
            memory,
        };
        let last = functions.len() - 1;
        let mut seen = BTreeSet::new();
        for (part, functions) in functions.iter().enumerate() {
            let mut numbers = numbers(program, functions, map)?;
            while let Some(number) = numbers.pop() {
                for addresses in data.constants(map, number) {
                    if part < last && data.is_source_location(&addresses) {
                        continue;
                    }
                    if seen.insert((addresses.start, addresses.end)) {
                        data.take(&addresses, part);
                        for stored in Vec::from_iter(data.memory.numbers(&addresses)) {
                            match plain_bytes(map, stored) {
                                Some(bytes) => data.take(&bytes, part),
                                None => numbers.push(stored),
                            }
                        }
                    }
                }
            }
        }
        Ok(data)
    }

    /// Returns the constants that a number refers to, if it is an address.
    fn constants(&self, map: &LinkMap, number: u32) -> Vec<Range<u32>> {
        let exact = map.at(number, 0);
        let is_exact = exact
            .iter()
            .any(|chunk| chunk.is_strings || chunk.addresses.start == number);
        let chunks = if is_exact {
            exact
        } else {
            map.at(number, ADDRESS_OFFSET_MAX)
        };
        let range = |Chunk {
                         addresses,
                         is_strings,
                     }: &Chunk| {
            if !is_strings {
                return addresses.clone();
            }
            let start = number.max(addresses.start);
            let text = &self.memory.bytes[self.memory.range(&(start..addresses.end))];
            let length = text
                .iter()
                .position(|byte| *byte == 0)
                .map_or(text.len(), |end| end + 1);
            start..start + count(length)
        };
        chunks.iter().map(range).collect()
    }

    /// Returns true if the constant at these addresses is a source location for a panic message: the address
    /// and the length of a file name, a line number and a column number. Only the functions that report a
    /// panic read such constants. These functions are in the last part, because the page does not call them
    /// unless the program panics.
    fn is_source_location(&self, addresses: &Range<u32>) -> bool {
        let mut numbers = self.memory.numbers(addresses);
        let (Some(name), Some(length), Some(_), Some(_), None) = (
            numbers.next(),
            numbers.next(),
            numbers.next(),
            numbers.next(),
            numbers.next(),
        ) else {
            return false;
        };
        let name = self.memory.range(&(name..name.saturating_add(length)));
        self.memory.bytes[name].ends_with(b".rs")
    }

    fn take(&mut self, addresses: &Range<u32>, part: usize) {
        let range = self.memory.range(addresses);
        for owner in &mut self.parts[range] {
            owner.get_or_insert(part);
        }
    }

    /// Returns the addresses of a part's data.
    fn ranges(&self, part: usize) -> Vec<Range<u32>> {
        let mut ranges: Vec<Range<u32>> = Vec::new();
        for (start, bytes) in &self.memory.segments {
            let addresses = *start..start + count(bytes.len());
            let owners = &self.parts[self.memory.range(&addresses)];
            for (address, owner) in addresses.zip(owners) {
                if owner.unwrap_or_default() != part {
                    continue;
                }
                match ranges.last_mut() {
                    Some(last) if last.end == address => last.end += 1,
                    // The first part is loaded into an empty memory, so it may write zeros between its constants.
                    Some(last)
                        if part == 0 && last.end < address && address - last.end <= FILLED_GAP_BYTES_MAX =>
                    {
                        last.end = address + 1;
                    }
                    _ => ranges.push(address..address + 1),
                }
            }
        }
        ranges
    }

    /// Returns the number of data segments of a part, and its data section.
    pub(crate) fn section(&self, part: usize) -> (u32, DataSection) {
        let mut section = DataSection::new();
        for addresses in self.ranges(part) {
            let range = self.memory.range(&addresses);
            let owned = self.memory.bytes[range.clone()].iter().zip(&self.parts[range]);
            let bytes = owned.map(|(byte, owner)| {
                if owner.unwrap_or_default() == part {
                    *byte
                } else {
                    0
                }
            });
            let start = ConstExpr::i32_const(addresses.start.cast_signed());
            section.active(PROGRAM_MEMORY_INDEX, &start, bytes.collect::<Vec<u8>>());
        }
        (section.len(), section)
    }
}

/// Returns the rest of a constant, if a number in another constant is an unaligned address inside it. A value at such
/// an address contains no addresses. Mostly the number is none either, and following it would pull in whole tables.
fn plain_bytes(map: &LinkMap, stored: u32) -> Option<Range<u32>> {
    let chunk = map.at(stored, 0).first()?;
    let is_inside = !chunk.is_strings && chunk.addresses.start < stored;
    (is_inside && !stored.is_multiple_of(count(ADDRESS_BYTES))).then_some(stored..chunk.addresses.end)
}

/// Returns the numbers in these functions that can be addresses: constants, and the fixed offsets of memory
/// accesses.
fn numbers(program: &Program, functions: &[u32], map: &LinkMap) -> Result<Vec<u32>, SplitError> {
    let mut numbers = Vec::new();
    for position in functions
        .iter()
        .filter_map(|function| program.position(*function))
    {
        let mut follows_constant = false;
        for operator in program.bodies[position].get_operators_reader()? {
            let operator = operator?;
            match operator {
                Operator::I32Const { value } => numbers.push(value.cast_unsigned()),
                // Compilers can combine the address and the length of a text in one 64-bit number.
                Operator::I64Const { value } => {
                    let bytes = value.to_le_bytes();
                    let halves = bytes.as_chunks::<ADDRESS_BYTES>().0;
                    numbers.extend(halves.iter().map(|half| u32::from_le_bytes(*half)));
                }
                Operator::I32Load { memarg }
                | Operator::I64Load { memarg }
                | Operator::F32Load { memarg }
                | Operator::F64Load { memarg }
                | Operator::I32Load8S { memarg }
                | Operator::I32Load8U { memarg }
                | Operator::I32Load16S { memarg }
                | Operator::I32Load16U { memarg }
                | Operator::I64Load8S { memarg }
                | Operator::I64Load8U { memarg }
                | Operator::I64Load16S { memarg }
                | Operator::I64Load16U { memarg }
                | Operator::I64Load32S { memarg }
                | Operator::I64Load32U { memarg } => {
                    let mut address = u32::try_from(memarg.offset).unwrap_or(u32::MAX);
                    // This address is complete, so it refers to one constant, and not to those within
                    // [`ADDRESS_OFFSET_MAX`].
                    if let Some(base) = numbers.pop_if(|_| follows_constant) {
                        address = address.saturating_add(base);
                        let constant = map.at(address, 0).iter().find(|chunk| !chunk.is_strings);
                        address = constant.map_or(address, |chunk| chunk.addresses.start);
                    }
                    numbers.push(address);
                }
                _ => {}
            }
            follows_constant = matches!(operator, Operator::I32Const { .. });
        }
    }
    Ok(numbers)
}
