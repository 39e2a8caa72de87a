//! The signs of the picture that a lesson can `hide` until it has named them.

/// A part of the picture. The cluster runs the same whether or not it is drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Sign {
    /// The client, and its messages.
    Client,
    /// The crown, the borders of leaders and candidates, and the names of the roles.
    Roles,
    /// The rings of the election timeouts.
    Timers,
    /// Vote requests, their replies, and the votes at the nodes.
    Votes,
    /// The numbers and colours of the terms at the nodes.
    Terms,
    /// Heartbeats, their replies, and appends without entries.
    Heartbeats,
    /// Appends and their replies.
    Appends,
    /// The whole log board.
    Logs,
    /// The columns of the board that hold only no-ops.
    NoOps,
    /// The indexes above the board.
    Indexes,
    /// The state machines beside the logs.
    State,
    /// The count of an entry's copies below the board, and in a joint configuration.
    Counts,
    /// The frames and the verdict of a consistency check or a vote.
    Comparisons,
}

impl Sign {
    /// All signs, with their names in a lesson file.
    pub(crate) const WRITTEN: [(&'static str, Self); 13] = [
        ("client", Self::Client),
        ("roles", Self::Roles),
        ("timers", Self::Timers),
        ("votes", Self::Votes),
        ("terms", Self::Terms),
        ("heartbeats", Self::Heartbeats),
        ("appends", Self::Appends),
        ("logs", Self::Logs),
        ("no-ops", Self::NoOps),
        ("indexes", Self::Indexes),
        ("state", Self::State),
        ("counts", Self::Counts),
        ("comparisons", Self::Comparisons),
    ];

    /// Returns its name in a lesson file.
    #[must_use]
    pub fn name(self) -> &'static str {
        let written = Self::WRITTEN.iter().find(|(_, sign)| *sign == self);
        written.map_or("", |(name, _)| name)
    }
}
