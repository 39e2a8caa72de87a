//! What programs call the values that a rule knows. Words are spelled as [`Path::joined`](super::path::Path::joined)
//! gives them.

use super::super::tokens::{folded, suggestion};
use super::super::{Name, Problem, RuleName};
use super::is_among;
use alloc::string::String;

/// Whose value a word is.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Owner {
    Node,
    Message,
    /// The word has no receiver.
    Nobody,
    /// It has a receiver that is neither, such as `entry`.
    Unknown,
}

const NODE_RECEIVERS: &str = "rf self this r s n node raft server cm rn state";
const MESSAGE_RECEIVERS: &str = "args arg msg m message req request reply resp response res rpc";
const NODE_PREFIXES: &str = "my our own local";
const MESSAGE_PREFIXES: &str = "candidate leader their msg request req reply";

const LAST_INDEX: &str = "lastlogindex lastindex loglastindex lastentryindex";
const LAST_TERM: &str = "lastlogterm lastterm loglastterm lastentryterm";

/// A name, its owner, the words that mean it even without a receiver, and those that need one.
#[rustfmt::skip]
const ALIASES: &[(Name, Owner, &str, &str)] = &[
    (Name::CurrentTerm, Owner::Node, "currentterm curterm currterm", "term"),
    (Name::VotedFor, Owner::Node, "votedfor votefor", "vote"),
    (Name::CommitIndex, Owner::Node, "commitindex", "commit"),
    (Name::MyLastLogIndex, Owner::Node, "", LAST_INDEX),
    (Name::MyLastLogTerm, Owner::Node, "", LAST_TERM),
    (Name::Nodes, Owner::Node,
        "nodes nodes# nodeids# servers# cluster# members# voters# clustersize numnodes numservers nodecount totalnodes", ""),
    (Name::Votes, Owner::Node,
        "votes votes# votecount votecnt numvotes votesreceived votesreceived# receivedvotes votesgranted votesgranted# \
         grantedvotes granted count cnt", ""),
    (Name::Copies, Owner::Node, "copies count cnt replicas replicated replicacount matchcount matchnum matches acks", ""),
    (Name::Term, Owner::Message, "term", "currentterm"),
    (Name::CandidateId, Owner::Message, "candidateid candidate", "from sender src"),
    (Name::LastLogIndex, Owner::Message, "lastlogindex", LAST_INDEX),
    (Name::LastLogTerm, Owner::Message, "lastlogterm", LAST_TERM),
    (Name::LeaderId, Owner::Message, "leaderid", "leader from sender src"),
    (Name::PrevLogIndex, Owner::Message, "prevlogindex previndex", ""),
    (Name::PrevLogTerm, Owner::Message, "prevlogterm prevterm", ""),
    (Name::Entries, Owner::Message, "entries#", ""),
    (Name::LeaderCommit, Owner::Message, "leadercommit leadercommitindex", "commitindex commit"),
    (Name::Index, Owner::Unknown, "index logindex entryindex eindex newentryindex", ""),
    (Name::EntryTerm, Owner::Unknown, "entryterm eterm newentryterm", ""),
    (Name::LastNewIndex, Owner::Unknown,
        "lastnewindex lastnewentry lastnewentryindex indexoflastnewentry", ""),
];

impl Owner {
    pub(super) fn of_receiver(receiver: &str) -> Self {
        if is_among(receiver, NODE_RECEIVERS) {
            Self::Node
        } else if is_among(receiver, MESSAGE_RECEIVERS) {
            Self::Message
        } else {
            Self::Unknown
        }
    }
}

/// Returns the name that the word stands for, if there is no doubt.
pub(super) fn name(rule: RuleName, owner: Owner, word: &str) -> Option<Name> {
    let found = ALIASES.iter().find(|(name, its_owner, alone, with_receiver)| {
        let fits = (owner == *its_owner || owner == Owner::Nobody) && is_among(word, alone)
            || owner == *its_owner && is_among(word, with_receiver);
        fits && rule.names().any(|known| known == *name)
    });
    let after = |prefixes: &str, owner| {
        let mut rests = prefixes.split(' ').filter_map(|prefix| word.strip_prefix(prefix));
        name(rule, owner, rests.next()?)
    };
    match (found, owner) {
        (Some((name, ..)), _) => Some(*name),
        (None, Owner::Nobody) => {
            after(NODE_PREFIXES, Owner::Node).or_else(|| after(MESSAGE_PREFIXES, Owner::Message))
        }
        (None, _) => None,
    }
}

/// For a value that both the message and the node have: the two names, in this order. Else nothing.
pub(super) fn pair(rule: RuleName, name: Name) -> &'static [&'static str] {
    const PAIRS: &[(Name, [&str; 2])] = &[
        (Name::Term, ["term", "currentTerm"]),
        (Name::LastLogIndex, ["lastLogIndex", "myLastLogIndex"]),
        (Name::LastLogTerm, ["lastLogTerm", "myLastLogTerm"]),
        (Name::LeaderCommit, ["leaderCommit", "commitIndex"]),
    ];
    let found = PAIRS
        .iter()
        .find(|(sent, pair)| pair.contains(&name.text()) && rule.names().any(|known| known == *sent));
    found.map_or(&[], |(_, pair)| pair)
}

/// Returns what to ask about a word that stands for no name. An unknown receiver is not part of `word`.
pub(super) fn question(rule: RuleName, owner: Owner, word: &str) -> Problem {
    let is_open = matches!(owner, Owner::Nobody | Owner::Unknown);
    let choices: &[&str] = match (rule, word) {
        (_, "log#" | "logs#" | "lastincludedindex") => return Problem::LogStart,
        (_, "peers#" | "peerids#" | "others#" | "peers" | "numpeers" | "peercount") => {
            return Problem::OwnCount;
        }
        (_, "majority" | "quorum" | "quorumsize") => &["nodes / 2 + 1", "nodes / 2"],
        (RuleName::Commit, "n") => &["copies", "N", "nodes"],
        (RuleName::Commit, "i" | "index") => &["N"],
        (RuleName::Win, "n") => &["votes", "nodes"],
        (RuleName::Commit, "term") if is_open => &["log[N].term", "currentTerm"],
        (RuleName::Delete, "term") if is_open => &["log[index].term", "entry.term"],
        (RuleName::Accept, "term") if is_open => &["term", "currentTerm", "log[prevLogIndex].term"],
        (RuleName::Vote, "term") if is_open => &["term", "currentTerm", "lastLogTerm", "myLastLogTerm"],
        (RuleName::Delete, "i" | "insertindex") => &["index"],
        (RuleName::Follow, _) if is_open && is_among(word, LAST_INDEX) => &["lastNewIndex", "myLastLogIndex"],
        (RuleName::Win, _) if word.contains("votes") || word.contains("count") => &["votes", "nodes"],
        (RuleName::Commit, _) if word.contains("count") => &["copies", "nodes"],
        _ => &[],
    };
    if !choices.is_empty() {
        return Problem::Ambiguous(choices);
    }
    if !is_open {
        // The closest spelling may be a value of the other owner.
        let close = suggestion(rule, word).map(|close| folded(close).collect::<String>());
        return Problem::Unknown(close.and_then(|close| name(rule, owner, &close)).map(Name::text));
    }
    match name(rule, Owner::Node, word).or_else(|| name(rule, Owner::Message, word)) {
        Some(name) if pair(rule, name).is_empty() => Problem::Unknown(Some(name.text())),
        Some(name) => Problem::Ambiguous(pair(rule, name)),
        None => Problem::Unknown(suggestion(rule, word).filter(|_| word != "len")),
    }
}
