//! The vocabulary of expressions: the rules, the names that each of them knows, and their values.

use crate::{Index, NodeId, Term};

/// One of the seven rules.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "kebab-case"))]
#[non_exhaustive]
pub enum RuleName {
    /// Whether a node takes the term of a message, forgets its vote, and becomes a follower.
    NewTerm,
    /// Whether a node grants its vote.
    Vote,
    /// Whether a candidate becomes leader.
    Win,
    /// Whether a follower accepts an append.
    Accept,
    /// For each sent entry whose index a follower has: whether it deletes its own entry and all later ones.
    Delete,
    /// For each `N` above `commitIndex`: whether a leader commits up to `N`.
    Commit,
    /// A follower's new `commitIndex`, if that is higher.
    Follow,
}

impl RuleName {
    /// All rules. Links store the position in this list.
    pub const ALL: [Self; 7] = [
        Self::NewTerm,
        Self::Vote,
        Self::Win,
        Self::Accept,
        Self::Delete,
        Self::Commit,
        Self::Follow,
    ];

    /// The name in recordings and on the command line.
    #[must_use]
    pub const fn name(self) -> &'static str {
        self.row().0
    }

    /// The sections of the paper that explain the rule.
    #[must_use]
    pub const fn section(self) -> &'static str {
        self.row().1
    }

    /// The rule as figure 2 has it.
    #[must_use]
    pub const fn paper_text(self) -> &'static str {
        self.row().2
    }

    /// Returns the rule with this [`name`](Self::name).
    #[must_use]
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|rule| rule.name() == name)
    }

    const fn row(self) -> (&'static str, &'static str, &'static str) {
        match self {
            Self::NewTerm => ("new-term", "§5.1", "term > currentTerm"),
            Self::Vote => (
                "vote",
                "§5.2, §5.4.1",
                "term >= currentTerm and (votedFor == none or votedFor == candidateId) and (lastLogTerm > \
                 myLastLogTerm or lastLogTerm == myLastLogTerm and lastLogIndex >= myLastLogIndex)",
            ),
            Self::Win => ("win", "§5.2", "votes > nodes / 2"),
            Self::Accept => (
                "accept",
                "§5.1, §5.3",
                "term >= currentTerm and log[prevLogIndex].term == prevLogTerm",
            ),
            Self::Delete => ("delete", "§5.3", "log[index].term != entry.term"),
            Self::Commit => (
                "commit",
                "§5.3, §5.4.2",
                "copies > nodes / 2 and log[N].term == currentTerm",
            ),
            Self::Follow => ("follow", "§5.3", "min(leaderCommit, lastNewIndex)"),
        }
    }

    /// The names that the rule may use: first its own, then the state of the node.
    pub fn names(self) -> impl Iterator<Item = Name> {
        use Name as N;
        const STATE: &[Name] = &[
            N::CurrentTerm,
            N::VotedFor,
            N::CommitIndex,
            N::MyLastLogIndex,
            N::MyLastLogTerm,
            N::Nodes,
        ];
        const APPEND: &[Name] = &[
            N::Term,
            N::LeaderId,
            N::PrevLogIndex,
            N::PrevLogTerm,
            N::Entries,
            N::LeaderCommit,
        ];
        let (own, message): (&[Name], &[Name]) = match self {
            Self::NewTerm => (&[], &[N::Term, N::Message]),
            Self::Vote => (&[], &[N::Term, N::CandidateId, N::LastLogIndex, N::LastLogTerm]),
            Self::Win => (&[N::Votes], &[]),
            Self::Accept => (&[], APPEND),
            Self::Delete => (&[N::Index, N::EntryTerm], APPEND),
            Self::Commit => (&[N::N, N::Copies], &[]),
            Self::Follow => (&[N::LastNewIndex], APPEND),
        };
        own.iter().chain(message).chain(STATE).copied()
    }

    /// The type of the rule's result.
    #[must_use]
    pub const fn result_type(self) -> Type {
        if matches!(self, Self::Follow) {
            Type::Number
        } else {
            Type::Bool
        }
    }
}

macro_rules! names {
    ($($variant:ident: $text:literal, $type:ident, $doc:literal;)+) => {
        /// A variable of an expression.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        #[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
        #[non_exhaustive]
        pub enum Name {
            $(#[doc = $doc] $variant,)+
        }

        impl Name {
            pub(super) const ALL: &[Self] = &[$(Self::$variant,)+];

            /// The name as it is written in an expression.
            #[must_use]
            pub const fn text(self) -> &'static str {
                match self {
                    $(Self::$variant => $text,)+
                }
            }

            pub(super) const fn value_type(self) -> Type {
                match self {
                    $(Self::$variant => Type::$type,)+
                }
            }
        }
    };
}

names! {
    CurrentTerm: "currentTerm", Number, "The node's term.";
    VotedFor: "votedFor", Node, "The candidate that has the node's vote in this term, or `none`.";
    CommitIndex: "commitIndex", Number, "The last entry that the node knows to be committed.";
    MyLastLogIndex: "myLastLogIndex", Number, "The index of the node's last entry.";
    MyLastLogTerm: "myLastLogTerm", Number, "The term of the node's last entry.";
    Nodes: "nodes", Number, "The number of voters.";
    Term: "term", Number, "The term of the message.";
    Message: "message", Rpc, "The kind of the message.";
    CandidateId: "candidateId", Node, "The node that asks for the vote.";
    LastLogIndex: "lastLogIndex", Number, "The index of the candidate's last entry.";
    LastLogTerm: "lastLogTerm", Number, "The term of the candidate's last entry.";
    Votes: "votes", Number, "The votes granted so far, including the candidate's own.";
    LeaderId: "leaderId", Node, "The sender of the append.";
    PrevLogIndex: "prevLogIndex", Number, "The index of the entry before the sent ones.";
    PrevLogTerm: "prevLogTerm", Number, "The term of that entry in the leader's log.";
    Entries: "entries", Number, "The number of sent entries.";
    LeaderCommit: "leaderCommit", Number, "The commit index in the message.";
    Index: "index", Number, "The index of the sent entry.";
    EntryTerm: "entry.term", Number, "The term of the sent entry.";
    N: "N", Number, "The index that the leader considers.";
    Copies: "copies", Number, "The number of voters that store entry `N`, as far as the leader knows.";
    LastNewIndex: "lastNewIndex", Number, "The last entry that the node has accepted from this leader.";
}

/// The value of `message`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Rpc {
    /// A vote request.
    RequestVote,
    /// An append, a heartbeat or a snapshot.
    AppendEntries,
    /// The reply to one of the others.
    Reply,
}

/// The type of an expression.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Type {
    /// A whole number, or `none`.
    Number,
    /// `true` or `false`.
    Bool,
    /// A node, or `none`.
    Node,
    /// A kind of message.
    Rpc,
    /// The word `none` itself.
    None,
}

/// The value of an expression.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Value {
    /// A whole number. Arithmetic saturates.
    Number(i64),
    /// `true` or `false`.
    Bool(bool),
    /// A node.
    Node(NodeId),
    /// A kind of message.
    Rpc(Rpc),
    /// No vote, the term of a missing entry, a division by zero, or arithmetic with `none`. It is neither less
    /// nor greater than a number.
    None,
}

impl Value {
    pub(super) fn count(count: impl TryInto<i64>) -> Self {
        Self::Number(count.try_into().unwrap_or(i64::MAX))
    }

    /// Returns the value if it is a number that is not negative.
    #[must_use]
    pub fn number(self) -> Option<u64> {
        let Self::Number(number) = self else { return None };
        number.try_into().ok()
    }

    /// Returns `true` for the value `true`.
    #[must_use]
    pub fn is_true(self) -> bool {
        self == Self::Bool(true)
    }
}

impl From<Term> for Value {
    fn from(term: Term) -> Self {
        Self::count(term.0)
    }
}

impl From<Index> for Value {
    fn from(index: Index) -> Self {
        Self::count(index.0)
    }
}
