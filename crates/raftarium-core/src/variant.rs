//! The two Rafts that a node can run, and how followers and candidates differ between them. The leader of figure 2
//! is in `role/figure_2.rs`.

/// Which Raft a node runs. All nodes of a cluster must run the same.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Variant {
    /// A new leader appends a no-op, streams its entries, sends separate heartbeats, and gets hints in refusals.
    #[default]
    WithExtensions,
    /// Figure 2 of the paper without these, for simulators. Pre-vote and check-quorum remain settings. Requires the
    /// feature `mutants`.
    #[cfg(feature = "mutants")]
    Figure2Only,
}

impl Variant {
    pub(crate) const fn has_extensions(self) -> bool {
        matches!(self, Self::WithExtensions)
    }

    /// Otherwise, a read or a change of members asks for the no-op that it needs.
    pub(crate) const fn begins_term_with_no_op(self) -> bool {
        self.has_extensions()
    }

    /// Otherwise, empty appends take their place, and a heartbeat only confirms reads.
    pub(crate) const fn has_separate_heartbeats(self) -> bool {
        self.has_extensions()
    }

    /// Otherwise, `nextIndex` falls by one at each refusal, even a late one.
    pub(crate) const fn has_hints_in_refusals(self) -> bool {
        self.has_extensions()
    }

    /// A follower remembers how far earlier appends of its leader have matched.
    pub(crate) const fn remembers_matches(self) -> bool {
        self.has_extensions()
    }

    /// An append that only raises the commit index may stay unanswered.
    pub(crate) const fn has_commit_notices(self) -> bool {
        self.has_extensions()
    }

    /// A node that knows the leader of a term gives no new vote in it.
    pub(crate) const fn refuses_votes_once_leader_is_known(self) -> bool {
        self.has_extensions()
    }

    /// A candidate gives up once a majority has refused it. Otherwise, only votes count.
    pub(crate) const fn counts_refused_votes(self) -> bool {
        self.has_extensions()
    }

    /// A candidate restarts its timer when a later term makes it a follower.
    pub(crate) const fn restarts_timer_at_later_term(self) -> bool {
        self.has_extensions()
    }
}
