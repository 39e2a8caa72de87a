//! Replays the commands `committed` and `vote`, which compute the commit index and the result of a vote
//! (§5.3, §5.4.2, §6).
//!
//! [`raft::quorum`] computes both. For an empty set of voters, its results match etcd's, although the core
//! never has such a configuration.

use crate::datadriven::Case;
use raft::quorum::{self, VoteResult};
use raft::{Index, NodeId};
use std::collections::BTreeMap;

/// The arguments of a command. `given` has a vote or a log index for each voter, in the order in which the
/// voters first occur.
struct Arguments {
    voters: Vec<NodeId>,
    outgoing: Option<Vec<NodeId>>,
    given: Vec<Option<u64>>,
}

/// Runs a command and returns its output, or an error if the command is invalid.
pub(crate) fn run(case: &Case) -> Result<String, String> {
    let arguments = read(case)?;
    let mut given = BTreeMap::new();
    let mut values = arguments.given.iter();
    for voter in arguments.voters.iter().chain(arguments.outgoing.iter().flatten()) {
        if !given.contains_key(voter) {
            let value = values.next().ok_or_else(|| mismatch(&arguments))?;
            given.insert(*voter, *value);
        }
    }
    if values.next().is_some() {
        return Err(mismatch(&arguments));
    }
    let of = |voter: &NodeId| given.get(voter).copied().flatten();
    if case.command.verb == "vote" {
        let count = |voters: &[NodeId]| {
            quorum::vote_result(voters.iter().map(|voter| of(voter).map(|vote| vote == GRANTED)))
        };
        let result = match &arguments.outgoing {
            None => count(&arguments.voters),
            Some(outgoing) => quorum::joint(count(&arguments.voters), count(outgoing)),
        };
        let name = match result {
            VoteResult::Won => "VoteWon",
            VoteResult::Lost => "VoteLost",
            VoteResult::Pending => "VotePending",
        };
        return Ok(name.to_owned());
    }
    let count =
        |voters: &[NodeId]| quorum::committed(voters.iter().map(|voter| Index(of(voter).unwrap_or(0))));
    let Index(index) = match &arguments.outgoing {
        None => count(&arguments.voters),
        Some(outgoing) => count(&arguments.voters).min(count(outgoing)),
    };
    Ok(if index == u64::MAX {
        "∞".to_owned()
    } else {
        index.to_string()
    })
}

/// Returns the result from etcd's output: the last line, without the remark that etcd adds if the set of
/// voters is empty.
pub(crate) fn printed_result(case: &Case) -> String {
    let last = case.printed.last().map_or("", |line| line.trim());
    last.strip_prefix("<empty majority quorum>")
        .unwrap_or(last)
        .to_owned()
}

const GRANTED: u64 = 2;
const REFUSED: u64 = 1;

fn mismatch(arguments: &Arguments) -> String {
    format!(
        "error: mismatched input (explicit or _) for voters: {} values",
        arguments.given.len()
    )
}

fn read(case: &Case) -> Result<Arguments, String> {
    let command = &case.command;
    let numbers = |key: &str| {
        command
            .values(key)
            .filter(|value| *value != "zero")
            .map(|value| {
                value
                    .parse()
                    .map(NodeId)
                    .map_err(|_| format!("`{value}` is not a node: it must be a number"))
            })
            .collect::<Result<Vec<_>, _>>()
    };
    let key = if command.verb == "vote" { "votes" } else { "idx" };
    if let Some(other) = command
        .arguments
        .iter()
        .find(|argument| !["cfg", "cfgj", key].contains(&argument.key.as_str()))
    {
        return Err(format!(
            "`{}` is not an argument of `{}`",
            other.key, command.verb
        ));
    }
    let given = command
        .values(key)
        .map(|value| match (key, value) {
            (_, "_") => Ok(None),
            ("votes", "y") => Ok(Some(GRANTED)),
            ("votes", "n") => Ok(Some(REFUSED)),
            ("idx", value) => value
                .parse()
                .map(Some)
                .map_err(|_| format!("`{value}` is not an index: it must be a number or `_`")),
            _ => Err(format!("`{value}` is not a vote: it must be `y`, `n` or `_`")),
        })
        .collect::<Result<_, String>>()?;
    let unique = |mut nodes: Vec<NodeId>| {
        let mut seen = Vec::new();
        nodes.retain(|node| {
            let new = !seen.contains(node);
            seen.push(*node);
            new
        });
        nodes
    };
    Ok(Arguments {
        voters: unique(numbers("cfg")?),
        outgoing: if command.has("cfgj") {
            Some(unique(numbers("cfgj")?))
        } else {
            None
        },
        given,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::datadriven::parse;

    fn result(line: &str) -> Result<String, String> {
        run(&parse(&format!("{line}\n----\n")).unwrap()[0])
    }

    #[test]
    fn empty_voter_set_commits_every_index_and_wins_every_vote() {
        assert_eq!(result("committed"), Ok("∞".to_owned()));
        assert_eq!(result("vote"), Ok("VoteWon".to_owned()));
        assert_eq!(result("committed cfg=(1) cfgj=zero idx=(5)"), Ok("5".to_owned()));
    }

    #[test]
    fn quorum_command_has_one_value_for_a_voter_in_both_configurations() {
        assert_eq!(
            result("committed cfg=(1,2) cfgj=(2,3) idx=(9,7,8)"),
            Ok("7".to_owned())
        );
        assert_eq!(
            result("vote cfg=(1,2) cfgj=(2,3) votes=(y,y,n)"),
            Ok("VoteLost".to_owned())
        );
    }

    #[test]
    fn quorum_command_with_invalid_arguments_is_an_error() {
        assert!(
            result("committed cfg=(1,2) idx=(1)")
                .unwrap_err()
                .contains("mismatched")
        );
        assert!(
            result("vote cfg=(1) votes=(maybe)")
                .unwrap_err()
                .contains("maybe")
        );
        assert!(result("vote cfg=(x) votes=(y)").unwrap_err().contains("`x`"));
        assert!(
            result("vote cfg=(1) gid=(1) votes=(y)")
                .unwrap_err()
                .contains("gid")
        );
    }
}
