//! Tests `split` and `mark` with a small program. `tests/e2e/parts.spec.ts` checks that the page runs when it
//! is split.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use splitter::{LinkMap, MARKS, SplitError, mark, split};
use wasm_encoder::{
    CodeSection, ConstExpr, DataSection, ElementSection, Elements, EntityType, ExportKind, ExportSection,
    Function, FunctionSection, GlobalSection, GlobalType, ImportSection, Instruction, MemorySection,
    MemoryType, Module, RefType, TableSection, TableType, TypeSection, ValType,
};
use wasmparser::{Parser, Payload, Validator};

/// The functions of the test program: the type of each one, and the functions that it calls. Function 0 is
/// imported, so the first one here is function 1.
const FUNCTIONS: [(u32, &[u32]); 6] = [
    (0, &[2, 3]),
    (0, &[0]),
    (0, &[0, 2, 4]),
    (0, &[]),
    (1, &[]),
    (1, &[]),
];
/// The part of each of [`FUNCTIONS`].
const PARTS: [u8; 6] = [0, 0, 1, 2, 0, 2];

/// The program's constants, with their addresses. The item at 152 contains two texts that the linker has
/// joined, because the shorter text is the end of the longer one. Both end with the same zero byte.
const CONSTANTS: [(i32, &[u8]); 12] = [
    (16, b"function 2 reads this"),
    (40, b"function 3 reads this"),
    (64, b"function 4 reads this"),
    (88, &[112, 0, 0, 0]),
    (112, b"function 2 finds this"),
    (136, b"nobody has this"),
    (152, b"function 4 reads all, function 3 the end\0"),
    (300, &[0x41, 1, 0, 0]),
    (320, &[b'-', b'o', b'k', 0, 0x54, 1, 0, 0]),
    (340, b"function 4 finds this"),
    (400, b"loadable"),
    (408, b"function 4 reads this"),
];
/// The address of the shorter text in that item of [`CONSTANTS`]: "function 3 the end".
const SHORTER_TEXT_ADDRESS: i32 = 152 + 22;
const MAP: &str = "
  10       0       15         program.o:(.rodata.a)
  28       0       15         program.o:(.rodata.b)
  40       0       15         program.o:(.rodata.c)
  58       0        4         program.o:(.rodata.d)
  70       0       15         program.o:(.rodata.e)
  88       0        f         program.o:(.rodata.f)
  98       0       29         <internal>:(.rodata)
 12c       0        4         program.o:(.rodata.g)
 140       0        8         program.o:(.rodata.h)
 154       0       15         program.o:(.rodata.i)
 190       0        8         program.o:(.rodata.j)
 198       0       15         program.o:(.rodata.k)
";

/// Returns the addresses that a function refers to.
fn addresses(function: u32) -> &'static [i32] {
    match function {
        2 => &[16, 88, 300],
        3 => &[16, 40, SHORTER_TEXT_ADDRESS],
        4 => &[64, 112, 152, 320, 400, 408],
        _ => &[],
    }
}

fn program() -> Vec<u8> {
    let mut types = TypeSection::new();
    types.ty().function([], []);
    types.ty().function([ValType::I32], [ValType::I32]);
    let mut imports = ImportSection::new();
    imports.import("script", "log", EntityType::Function(0));
    let (mut functions, mut code) = (FunctionSection::new(), CodeSection::new());
    for (number, (kind, calls)) in (1..).zip(FUNCTIONS) {
        functions.function(kind);
        let mut body = Function::new([]);
        for called in calls {
            body.instruction(&Instruction::Call(*called));
        }
        for address in addresses(number) {
            body.instruction(&Instruction::I32Const(*address));
            body.instruction(&Instruction::Drop);
        }
        if number == 2 {
            let field = wasm_encoder::MemArg {
                offset: 0,
                align: 2,
                memory_index: 0,
            };
            body.instructions().i32_const(404).i32_load(field).drop();
        }
        if kind == 1 {
            body.instruction(&Instruction::LocalGet(0));
        }
        body.instruction(&Instruction::End);
        code.function(&body);
    }
    let mut tables = TableSection::new();
    tables.table(TableType {
        element_type: RefType::FUNCREF,
        minimum: 3,
        maximum: Some(3),
        table64: false,
        shared: false,
    });
    let mut memories = MemorySection::new();
    memories.memory(MemoryType {
        minimum: 1,
        maximum: None,
        memory64: false,
        shared: false,
        page_size_log2: None,
    });
    let mut globals = GlobalSection::new();
    let stack = GlobalType {
        val_type: ValType::I32,
        mutable: true,
        shared: false,
    };
    globals.global(stack, &ConstExpr::i32_const(1024));
    let mut exports = ExportSection::new();
    exports.export("memory", ExportKind::Memory, 0);
    exports.export("start", ExportKind::Func, 1);
    let mut elements = ElementSection::new();
    elements.active(
        None,
        &ConstExpr::i32_const(1),
        Elements::Functions(Cow::Borrowed(&[5, 6])),
    );
    let mut module = Module::new();
    module.section(&types).section(&imports).section(&functions);
    module.section(&tables).section(&memories).section(&globals);
    let mut data = DataSection::new();
    for (address, bytes) in CONSTANTS {
        data.active(0, &ConstExpr::i32_const(address), bytes.iter().copied());
    }
    module.section(&exports).section(&elements).section(&code);
    module.section(&data);
    module.finish()
}

#[derive(Default)]
struct Contents {
    imports: BTreeSet<(String, String)>,
    exports: BTreeSet<String>,
    functions: usize,
    slots: BTreeMap<u32, u32>,
    memory: BTreeMap<u32, u8>,
}

fn contents(bytes: &[u8]) -> Contents {
    Validator::new().validate_all(bytes).expect("a valid program");
    let mut contents = Contents::default();
    for payload in Parser::new(0).parse_all(bytes) {
        match payload.expect("readable") {
            Payload::ImportSection(section) => {
                let named = section.into_imports().flatten();
                contents.imports = named
                    .map(|import| (import.module.to_owned(), import.name.to_owned()))
                    .collect();
            }
            Payload::ExportSection(section) => {
                contents.exports = section
                    .into_iter()
                    .flatten()
                    .map(|export| export.name.to_owned())
                    .collect();
            }
            Payload::CodeSectionEntry(_) => contents.functions += 1,
            Payload::ElementSection(section) => {
                for element in section.into_iter().flatten() {
                    let wasmparser::ElementItems::Functions(functions) = element.items else {
                        continue;
                    };
                    let wasmparser::ElementKind::Active { offset_expr, .. } = element.kind else {
                        continue;
                    };
                    let Ok(wasmparser::Operator::I32Const { value }) =
                        offset_expr.get_operators_reader().read()
                    else {
                        continue;
                    };
                    contents
                        .slots
                        .extend((value.cast_unsigned()..).zip(functions.into_iter().flatten()));
                }
            }
            Payload::DataSection(section) => {
                for segment in section.into_iter().flatten() {
                    let wasmparser::DataKind::Active { offset_expr, .. } = segment.kind else {
                        continue;
                    };
                    if let Ok(wasmparser::Operator::I32Const { value }) =
                        offset_expr.get_operators_reader().read()
                    {
                        let bytes = segment.data.iter().copied();
                        contents.memory.extend((value.cast_unsigned()..).zip(bytes));
                    }
                }
            }
            _ => {}
        }
    }
    contents
}

/// Returns the text at an address, up to the first zero byte or gap.
fn text(contents: &Contents, address: i32) -> String {
    let bytes = (address.cast_unsigned()..).map_while(|address| contents.memory.get(&address).copied());
    let bytes = bytes.take_while(|byte| *byte != 0);
    String::from_utf8(bytes.collect()).expect("UTF-8")
}

fn map() -> LinkMap {
    LinkMap::read(MAP).expect("a map")
}

fn split_program(parts: &[u8]) -> Vec<Contents> {
    let parts = split(&program(), parts, &map()).expect("several modules");
    parts.iter().map(|part| contents(part)).collect()
}

#[test]
fn functions_of_later_parts_have_stubs_in_the_first_part() {
    let [first, second, third] = &split_program(&PARTS)[..] else {
        panic!("three parts");
    };
    // The first part contains functions 1, 2 and 5, and three stubs: for function 3, which function 1 calls, for
    // function 4, which function 3 calls, and for function 6, which is in the table.
    assert_eq!(first.functions, 3 + 3);
    assert_eq!([second.functions, third.functions], [1, 2]);
    let slots = |part: &Contents| part.slots.keys().copied().collect::<Vec<_>>();
    assert_eq!(slots(first), [1, 2, 3, 4]);
    assert_eq!(slots(second), [3]);
    assert_eq!(slots(third), [2, 4]);
}

#[test]
fn first_part_exports_everything_that_later_parts_import() {
    let [first, later @ ..] = &split_program(&PARTS)[..] else {
        panic!("several parts");
    };
    for name in ["1", "2"] {
        assert!(first.imports.contains(&("parts".to_owned(), name.to_owned())));
    }
    // Both import the table, the memory and the global. The second part also imports function 2.
    for (part, count) in later.iter().zip([4, 3]) {
        let from_first: Vec<_> = part
            .imports
            .iter()
            .filter(|(module, _)| module == "first")
            .collect();
        assert_eq!(from_first.len(), count);
        assert!(from_first.iter().all(|(_, name)| first.exports.contains(name)));
    }
    assert!(
        later[0]
            .imports
            .contains(&("script".to_owned(), "log".to_owned()))
    );
    let own = ["start", "memory"].map(str::to_owned).into();
    assert!(first.exports.is_superset(&own));
}

#[test]
fn constant_is_in_the_earliest_part_that_refers_to_it() {
    let parts = split_program(&PARTS);
    let found = |address| parts.iter().position(|part| text(part, address).len() > 1);
    assert_eq!(found(16), Some(0), "functions 2 and 3 refer to it");
    assert_eq!(found(40), Some(1));
    assert_eq!(found(64), Some(2));
    assert_eq!(
        found(112),
        Some(0),
        "function 2 refers to a constant that contains its address"
    );
    assert_eq!(found(136), Some(0), "nobody refers to it");
}

#[test]
fn unaligned_address_in_a_constant_takes_bytes_but_not_what_they_refer_to() {
    let parts = split_program(&PARTS);
    assert_eq!(text(&parts[0], 321), "ok");
    assert_eq!(text(&parts[2], 340), "function 4 finds this");
}

#[test]
fn load_from_a_fixed_address_takes_its_constant_but_not_the_next() {
    let parts = split_program(&PARTS);
    assert_eq!(text(&parts[0], 400), "loadable");
    assert_eq!(text(&parts[2], 408), "function 4 reads this");
}

#[test]
fn string_is_split_if_an_earlier_part_refers_only_to_its_end() {
    let parts = split_program(&PARTS);
    assert_eq!(text(&parts[1], SHORTER_TEXT_ADDRESS), "function 3 the end");
    assert_eq!(text(&parts[2], 152), "function 4 reads all, ");
}

#[test]
fn all_parts_together_contain_the_whole_memory() {
    let mut memory = BTreeMap::new();
    for part in split_program(&PARTS) {
        // The first part may contain zeros in place of the constants of later parts.
        memory.extend(part.memory);
    }
    for (address, bytes) in CONSTANTS {
        let own = memory.range(address.cast_unsigned()..).take(bytes.len());
        assert!(own.map(|(_, byte)| byte).eq(bytes), "{address}");
    }
}

#[test]
fn exported_functions_stay_in_the_first_part_even_if_not_called() {
    let parts = split_program(&[1; 6]);
    assert!(parts[0].exports.contains("start"));
    assert_eq!(parts[1].functions, 5);
}

#[test]
fn instrumented_program_exports_its_record_of_called_functions() {
    let marked = contents(&mark(&program()).expect("a marked program"));
    assert!(marked.exports.contains(MARKS));
    assert_eq!(marked.functions, FUNCTIONS.len());
}

/// The test program imports a tag, because wasm-bindgen adds such an import to programs that use exceptions.
#[test]
fn error_for_program_with_exceptions_explains_the_fix() {
    let mut types = TypeSection::new();
    types.ty().function([], []);
    let mut imports = ImportSection::new();
    let tag = wasm_encoder::TagType {
        kind: wasm_encoder::TagKind::Exception,
        func_type_idx: 0,
    };
    imports.import("script", "tag", EntityType::Tag(tag));
    let mut module = Module::new();
    module.section(&types).section(&imports);
    let fault = mark(&module.finish()).err().map(|fault| fault.to_string());
    assert!(
        fault
            .as_deref()
            .is_some_and(|said| said.contains("panic = \"abort\"")),
        "{fault:?}"
    );
}

#[test]
fn invalid_program_and_mismatched_call_record_are_rejected() {
    assert!(matches!(mark(b"no program"), Err(SplitError::Unreadable(_))));
    assert!(matches!(
        split(&program(), &[1], &map()),
        Err(SplitError::MarkCountMismatch {
            marks: 1,
            functions: 6
        })
    ));
}
