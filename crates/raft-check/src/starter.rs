//! Programs to begin with: the pipes and an empty node, without any Raft.

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Starter {
    Python,
    Go,
    Rust,
}

impl Starter {
    #[must_use]
    pub const fn source(self) -> &'static str {
        match self {
            Self::Python => include_str!("../starters/raft.py"),
            Self::Go => include_str!("../starters/main.go"),
            Self::Rust => include_str!("../examples/starter.rs"),
        }
    }
}
