//! Errors while splitting or instrumenting a program.

/// The reason why a program cannot be split or instrumented.
#[derive(Debug, thiserror::Error)]
pub enum SplitError {
    #[error("the program cannot be read: {0}")]
    Unreadable(#[from] wasmparser::BinaryReaderError),
    #[error("the program cannot be rewritten: {0}")]
    Unwritable(String),
    /// Valid WebAssembly that the splitter does not support, because this project's programs have not needed
    /// it.
    #[error("the program has {0}, which tools/splitter cannot split yet")]
    Unsupported(&'static str),
    #[error(
        "the record of calls has {marks} functions, but the program has {functions}: it belongs to another program"
    )]
    MarkCountMismatch { marks: usize, functions: usize },
}

impl From<wasm_encoder::reencode::Error<SplitError>> for SplitError {
    fn from(error: wasm_encoder::reencode::Error<SplitError>) -> Self {
        match error {
            wasm_encoder::reencode::Error::UserError(fault) => fault,
            wasm_encoder::reencode::Error::ParseError(error) => Self::Unreadable(error),
            other => Self::Unwritable(other.to_string()),
        }
    }
}
