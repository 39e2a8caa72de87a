//! Reads the linker's map of the program: where each constant begins, and how long it is.

use std::ops::Range;

use crate::SplitError;

/// A constant, or many texts that the linker has joined.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Chunk {
    pub(crate) addresses: Range<u32>,
    /// The chunk consists of texts that end with a zero byte. If one of them equals the end of another, the
    /// linker stores only the longer one.
    pub(crate) is_strings: bool,
}

/// The constants of a program, sorted by address. Variables are missing, because they always stay in the first
/// part.
#[derive(Debug)]
pub struct LinkMap {
    chunks: Vec<Chunk>,
}

impl LinkMap {
    /// Reads the file that `wasm-ld --Map=FILE` writes. Each line contains three hexadecimal numbers (address,
    /// offset in the file, size) and a name, such as `program.o:(.rodata.NAME)`.
    ///
    /// # Errors
    /// The text contains no constants.
    pub fn read(text: &str) -> Result<Self, SplitError> {
        let mut chunks: Vec<Chunk> = text.lines().filter_map(chunk).collect();
        chunks.sort_by_key(|chunk| (chunk.addresses.start, chunk.addresses.end));
        if chunks.is_empty() {
            return Err(SplitError::Unsupported("a linker's map without constants"));
        }
        Ok(Self { chunks })
    }

    /// Returns the chunks that contain an address, or begin at most `max_offset` bytes after it.
    pub(crate) fn at(&self, address: u32, max_offset: u32) -> &[Chunk] {
        let first = self
            .chunks
            .partition_point(|chunk| chunk.addresses.end <= address);
        let after = &self.chunks[first..];
        let reach = address.saturating_add(max_offset);
        &after[..after.partition_point(|chunk| chunk.addresses.start <= reach)]
    }
}

fn chunk(line: &str) -> Option<Chunk> {
    let (numbers, section) = line.split_once(":(.rodata")?;
    let mut words = numbers.split_whitespace();
    let mut number = || u32::from_str_radix(words.next()?, 16).ok();
    let (start, _, size) = (number()?, number()?, number()?);
    (size > 0).then(|| Chunk {
        addresses: start..start.saturating_add(size),
        is_strings: numbers.ends_with("<internal>") && section == ")",
    })
}

#[cfg(test)]
mod tests {
    use super::{Chunk, LinkMap};

    const MAP: &str = "    Addr      Off     Size Out     In      Symbol
       -   2ebce2    50270 DATA
  100000   2ebce3    50068 .rodata
  100000   2ebced        3         /a folder/program.o:(.rodata..Lanon.5)
  100000   2ebced        3                 .Lanon.5
  100010   2ebd51     f0ef         <internal>:(.rodata)
  150080   33bd6e        8         /a folder/program.o:(.data.GLOBAL)
";

    #[test]
    fn link_map_contains_constants_but_no_variables() {
        let map = LinkMap::read(MAP).unwrap();
        let chunk = |start, end, is_strings| Chunk {
            addresses: start..end,
            is_strings,
        };
        assert_eq!(map.at(0x10_0002, 0), [chunk(0x10_0000, 0x10_0003, false)]);
        assert_eq!(map.at(0x10_0004, 8), []);
        assert_eq!(map.at(0x10_0004, 12), [chunk(0x10_0010, 0x10_f0ff, true)]);
        assert_eq!(map.at(0x15_0080, 0), []);
        assert!(LinkMap::read("").is_err());
    }
}
