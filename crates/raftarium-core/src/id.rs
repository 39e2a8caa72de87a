//! Number types for ids, terms and indexes, so that a term cannot be passed as an index.

use core::fmt;

macro_rules! number {
    ($(#[$doc:meta])* $name:ident($inner:ty)) => {
        $(#[$doc])*
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
        #[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize), serde(transparent))]
        pub struct $name(pub $inner);

        impl $name {
            /// Zero, which usually means "none".
            pub const ZERO: Self = Self(0);

            /// Returns the number.
            #[must_use]
            pub const fn get(self) -> $inner {
                self.0
            }

            /// Returns the next number. For the largest number, returns the same number.
            #[must_use]
            pub const fn next(self) -> Self {
                Self(self.0.saturating_add(1))
            }

            /// Returns the previous number. For zero, returns zero.
            #[must_use]
            pub const fn previous(self) -> Self {
                Self(self.0.saturating_sub(1))
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                fmt::Display::fmt(&self.0, f)
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(f, concat!(stringify!($name), "({})"), self.0)
            }
        }

        impl From<$inner> for $name {
            fn from(number: $inner) -> Self {
                Self(number)
            }
        }
    };
}

number! {
    /// Identifies a node in its cluster. Zero is not a valid id.
    NodeId(u32)
}
number! {
    /// Identifies a cluster, so that nodes can refuse messages from other clusters.
    ClusterId(u32)
}
number! {
    /// A term (§5.1). Each term has at most one leader. The first term is 1.
    Term(u64)
}
number! {
    /// A position in the log. The first entry has index 1.
    Index(u64)
}
number! {
    /// A number that the host chooses for a proposal, a membership change or a read. The answer contains the
    /// same number. Use each number only once between two starts.
    Ticket(u64)
}
number! {
    /// The number of a write, counted from 1 at each start. Writes must reach the disk in this order.
    WriteId(u64)
}
number! {
    /// The number of a request to load entries from the disk, counted from 1.
    LoadId(u64)
}
number! {
    /// The number of an input or request that a node has handled, counted from 1.
    InputId(u64)
}
number! {
    /// Identifies a client's session ([`crate::sessions`]): the index of the entry that opened it.
    ClientId(u64)
}
number! {
    /// A number that a client chooses for a command in its session. A client that sends a command again uses
    /// the same number.
    Serial(u64)
}
number! {
    /// The number of a round of heartbeats. Replies contain the same number.
    Round(u64)
}

impl Index {
    /// The highest valid index. Messages with higher indexes are refused, so that no index can overflow. At a
    /// billion entries per second, a log reaches this index in three centuries.
    pub(crate) const LAST: Self = Self(u64::MAX / 2);

    /// Adds `count` to this index.
    #[must_use]
    pub const fn plus(self, count: u64) -> Self {
        Self(self.0.saturating_add(count))
    }

    /// Returns how far this index is after `earlier`, or 0 if it is before `earlier`.
    #[must_use]
    pub const fn since(self, earlier: Self) -> u64 {
        self.0.saturating_sub(earlier.0)
    }
}

/// Identifies an entry by its term and index. If two logs have an entry with the same id, the logs are equal
/// up to that entry (Log Matching, §5.3).
///
/// Ids are ordered by term, then by index. So of two logs, the one whose last entry has the greater id is
/// more up-to-date (§5.4.1).
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct LogId {
    /// The term of the leader that created the entry.
    pub term: Term,
    /// The position in the log.
    pub index: Index,
}

impl LogId {
    /// The position before the first entry.
    pub const ZERO: Self = Self {
        term: Term::ZERO,
        index: Index::ZERO,
    };

    /// Creates the id of an entry.
    #[must_use]
    pub const fn new(term: Term, index: Index) -> Self {
        Self { term, index }
    }
}

impl fmt::Display for LogId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "entry {} of term {}", self.index, self.term)
    }
}

impl fmt::Debug for LogId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.term, self.index)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Section 5.4.1 of the paper.
    #[test]
    fn log_with_later_last_term_is_more_up_to_date_than_longer_log() {
        let short = LogId::new(Term(3), Index(2));
        let long = LogId::new(Term(2), Index(9));
        assert!(short > long);
        assert!(LogId::new(Term(3), Index(3)) > short);
    }

    #[test]
    fn log_indexes_do_not_overflow() {
        assert_eq!(Index(u64::MAX).next(), Index(u64::MAX));
        assert_eq!(Index::ZERO.previous(), Index::ZERO);
        assert_eq!(Index(3).since(Index(5)), 0);
    }
}
