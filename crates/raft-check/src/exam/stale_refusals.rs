//! Enumerates the cases of the table in which a refusal answers a request from an earlier term.
//!
//! The request is from term 3, and the node is in term 7. The refusal's term is above the request's, so a node that
//! compares only these two takes it for a new one. `table.toml` has the refusals with the request's own term.

use crate::exam::cases::Case;
use crate::exam::script::parse;
use serde::Deserialize;
use std::cmp::Ordering;

/// The kind of request that is refused.
#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Refused {
    Vote,
    Append,
    Snapshot,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Role {
    Follower,
    Candidate,
    Leader,
}

impl Refused {
    pub(super) fn cases(self) -> Vec<Case> {
        let mut cases = Vec::new();
        for order in [Ordering::Equal, Ordering::Less, Ordering::Greater] {
            for role in [Role::Follower, Role::Candidate, Role::Leader] {
                // A node that no longer leads gets every reply to a leader's request late, so `table.toml` has those.
                if order != Ordering::Greater || role == Role::Leader || self == Self::Vote {
                    cases.push(self.case(role, order));
                }
            }
        }
        cases
    }

    /// Returns the lines after which C holds its reply and the node follows B in term 6, and the log that it has then.
    const fn setup(self) -> (&'static str, &'static str) {
        match self {
            Self::Vote => (
                "C holds votes
                you campaign in term 3
                C silent
                B has term 6
                B sends heartbeat -> accepted",
                "",
            ),
            Self::Append => (
                "B has term 2 log 2 2
                B sends append -> accepted
                C has term 2 log 2 2
                C holds replies
                D votes
                you lead in term 3
                write
                wait until C holds 1
                C D silent
                B has term 6 log 2 2 6
                B sends append after 2 -> accepted",
                "2 2 6",
            ),
            Self::Snapshot => (
                "B has term 2 log 2 2 2
                B sends append commit 3 -> accepted
                you apply 3
                you take a snapshot
                C holds confirmations
                D votes
                you lead in term 3
                write
                wait until C holds a snapshot
                C D silent
                B has term 6 log 2 2 2 6
                B sends append after 3 commit 3 -> accepted",
                "2 2 2 6",
            ),
        }
    }

    /// `order` compares the refusal's term with the node's.
    fn case(self, role: Role, order: Ordering) -> Case {
        let (setup, log) = self.setup();
        let (request, release) = match self {
            Self::Vote => ("a vote request", "> C releases refusals"),
            Self::Append => ("an append", "> C releases refusals"),
            Self::Snapshot => ("a snapshot", "> C refuses the snapshot"),
        };
        let (name, vote) = match role {
            Role::Follower => ("follower", "D sends vote -> granted or ignored"),
            Role::Candidate => ("candidate", "you campaign in term 7"),
            // A follower's reply would give the node its term back.
            Role::Leader => ("leader", "D E votes\nyou lead in term 7\nD E silent"),
        };
        let d_term = if role == Role::Follower { 7 } else { 6 };
        let (term, relation) = match order {
            Ordering::Less => (5, "a term between that and your own"),
            Ordering::Equal => (7, "your own term"),
            Ordering::Greater => (11, "a newer term than yours"),
        };
        // Stepping down is safe, and so is ignoring a newer term here. Only the term and the vote must stay.
        let asks = format!("C has term 7 log {log}");
        let checks = match (role, order) {
            (Role::Leader, Ordering::Greater) => "! you do not lead in term 11\nsee: newer-term".to_owned(),
            (_, Ordering::Greater) => "! you time out after term 7\nsee: no-change".to_owned(),
            // With a no-op in its log, a leader refuses C even without its vote. B's heartbeat shows its term.
            (Role::Leader, Ordering::Less) => "wait briefly
                ! B sends heartbeat -> refused
                see: stale-refusal
                ! that reply has your term
                see: stale-refusal"
                .to_owned(),
            (Role::Leader, Ordering::Equal) => format!(
                "wait briefly
                {asks}
                ! C sends vote -> refused
                see: stale-refusal"
            ),
            _ => format!(
                "{asks}
                ! you keep refusing C
                see: stale-refusal
                ! you time out after term 7
                see: no-change"
            ),
        };
        let script = format!(
            "{setup}
            D has term {d_term} log {log}
            {vote}
            you are still in term 7
            C has term {term}
            {release}
            {checks}"
        );
        Case {
            card: None,
            situation: Some(format!(
                "As a {name}, you got the refusal of {request} that you had sent in an earlier term, with {relation}."
            )),
            nodes: 5,
            script: parse(&script).expect("the enumeration is part of this crate"),
        }
    }
}
