//! Figure 2 as a table: a script for each role, message and term.

use serde::Deserialize;

/// A message, with how it relates to the receiver's log. Each has one exam.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Message {
    Vote,
    VoteFromBehind,
    Heartbeat,
    Append,
    AppendAfterGap,
    AppendAfterConflict,
    KnownSnapshot,
    NewSnapshot,
    GrantedVote,
    RefusedVote,
    AcceptedAppend,
    RefusedAppend,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Role {
    Follower,
    Candidate,
    Leader,
}

/// The term of a message, compared with that of its receiver.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Term {
    Higher,
    Equal,
    Lower,
}

const ROLES: [Role; 3] = [Role::Follower, Role::Candidate, Role::Leader];
/// A node that does not adopt a term also accepts old ones, so the cause comes first.
const TERMS: [Term; 3] = [Term::Higher, Term::Equal, Term::Lower];

pub(super) struct Cell {
    pub(super) nodes: usize,
    pub(super) script: String,
    /// A sentence that names the cell.
    pub(super) situation: String,
}

const WRONG_REPLY_TO_OLD_TERM: &str = "
    why: A request from an old term is refused, and changes nothing.
    hint: Compare the request's term with yours first, in every role.
    like: old-leader old-candidate old-append";
const WRONG_VOTE: &str = "
    why: You have one vote in each term, for a log that is at least as up to date as yours.
    hint: In every role, adopt a newer term first. Then look at your vote, and compare the logs.
    like: first-vote one-vote vote-again own-vote leader-vote shorter-log older-log newer-log append";
const WRONG_REPLY_TO_LEADER: &str = "
    why: An append of the current leader is accepted exactly if its previous entry matches.
    hint: In every role, become a follower first. Then check the previous entry.
    like: quiet-follower candidate-yields append gap previous-term conflict";
const TELLS_TERM: &str = "
    ! that reply has your term
    why: The sender must learn that its term is over.
    hint: Put your own term into every reply, also into a refusal.
    like: old-leader old-candidate old-append";
const ADOPTS_TERM: &str = "
    ! you time out after term 11
    why: A newer term makes you a follower of that term, with a running election timer.
    hint: Adopt the term, step down and start the election timer before anything else, also if you then refuse.
    like: new-term second-win late-vote old-leader old-candidate deposed-by-reply deposed-by-leader deposed-by-candidate";
const KEEPS_TIMER: &str = "
    why: That must neither change your term, nor make you the leader, nor hold off your next election.
    hint: Check the term and your role first. Reset the timer only for the current leader, or for a vote that you grant.
    like: new-term second-win late-vote minority-loses old-leader old-append old-leader-timer refused-vote-timer";
const RESETS_TIMER: &str = "
    why: C is the current leader, whether or not your log matches.
    hint: Become a follower and reset the election timer before you check the previous entry.
    like: quiet-follower candidate-yields";
const KEEPS_LEADING: &str = "
    ! you send heartbeats
    why: Only a newer term ends your leadership.
    hint: Step down only if a message's term is higher than yours.
    like: majority-wins second-win leader-vote old-leader old-append";
const WINS: &str = "
    ! you win with the held votes
    why: You and C are a majority of three.
    hint: Count your own vote, and do not wait for the last peer.
    like: majority-wins";
const STILL_WINS: &str = "
    ! you win with the held votes
    why: A message from an old term does not end your candidacy.
    hint: Compare the request's term with yours before you become a follower.
    like: majority-wins old-leader old-append";
const WRONG_LOG: &str = "
    why: Your log takes what you accept, and nothing else.
    hint: In every role, check the term before you touch the log, and store what you confirm.
    like: append conflict old-append";

impl Message {
    pub(super) fn cells(self) -> Vec<Cell> {
        let cases = TERMS.into_iter().flat_map(|term| ROLES.map(|role| (role, term)));
        cases.filter_map(|(role, term)| self.cell(role, term)).collect()
    }

    /// Returns `None` if no correct cluster sends the message to such a node.
    fn cell(self, role: Role, term: Term) -> Option<Cell> {
        let (nodes, script) = match self {
            Self::GrantedVote | Self::RefusedVote => vote_reply(self == Self::GrantedVote, role, term),
            Self::AcceptedAppend | Self::RefusedAppend => {
                append_reply(self == Self::AcceptedAppend, role, term)
            }
            _ => self.request(role, term),
        }?;
        let message = match self {
            Self::Vote => "a vote request",
            Self::VoteFromBehind => "a vote request for a shorter log",
            Self::Heartbeat => "a heartbeat",
            Self::Append => "an append that continues your log",
            Self::AppendAfterGap => "an append that would leave a gap",
            Self::AppendAfterConflict => "an append whose previous entry differs",
            Self::KnownSnapshot => "a snapshot of entries that you had",
            Self::NewSnapshot => "a snapshot beyond your log",
            Self::GrantedVote => "a vote",
            Self::RefusedVote => "the refusal of a vote",
            Self::AcceptedAppend => "the confirmation of an append",
            Self::RefusedAppend => "the refusal of an append",
        };
        let term = match term {
            Term::Higher => "a newer",
            Term::Equal => "your own",
            Term::Lower => "an older",
        };
        let role = format!("{role:?}").to_lowercase();
        Some(Cell {
            nodes,
            script,
            situation: format!("As a {role}, you got {message}, with {term} term."),
        })
    }

    const fn is_vote(self) -> bool {
        matches!(self, Self::Vote | Self::VoteFromBehind)
    }

    /// C sends the request. The node has two entries of term 2, except in the exam that needs only elections.
    fn request(self, role: Role, term: Term) -> Option<(usize, String)> {
        if (role, term) == (Role::Leader, Term::Equal) && !self.is_vote() {
            return None;
        }
        // With three nodes, the entry in conflict would be on a majority.
        let (nodes, voters) = if self == Self::AppendAfterConflict {
            (5, "B D")
        } else {
            (3, "B")
        };
        let (own, theirs) = (role.term(), term.number(role));
        let (log, request) = match self {
            Self::Vote if term == Term::Higher => ("2 2 10", "vote"),
            Self::Vote => ("2 2", "vote"),
            Self::VoteFromBehind => ("2", "vote"),
            Self::Append => ("2 2 T", "append after 2"),
            Self::AppendAfterGap => ("2 2 T T T T", "append after 5"),
            Self::AppendAfterConflict => ("2 T T", "append after 2"),
            Self::KnownSnapshot => ("2 2", "snapshot"),
            // Later leaders have all that an old one has committed, so only a follower or a loser can lack it.
            Self::NewSnapshot if (role, term) == (Role::Leader, Term::Lower) => return None,
            Self::NewSnapshot if term == Term::Lower => ("2 2 2", "snapshot"),
            Self::NewSnapshot => ("2 2 T", "snapshot"),
            _ => ("", "heartbeat"),
        };
        let sender = format!(
            "C has term {theirs} log {}",
            log.replace('T', &theirs.to_string())
        );
        let is_own_leader = (role, term) == (Role::Follower, Term::Equal) && !self.is_vote();
        let leader = if is_own_leader { 'C' } else { 'B' };
        let mut lines = vec![match self {
            Self::Heartbeat => format!("{leader} has term 6\n{leader} sends heartbeat -> accepted"),
            Self::AppendAfterConflict if is_own_leader => {
                format!(
                    "B has term 2 log 2 2\nB sends append -> accepted\n{sender}\nC sends {request} -> any"
                )
            }
            Self::AppendAfterConflict => {
                "B has term 6 log 2 2\nD has term 6 log 2 2\nB sends append -> accepted".to_owned()
            }
            Self::KnownSnapshot => {
                format!("{leader} has term 6 log 2 2\n{leader} sends append commit 2 -> accepted")
            }
            _ => format!("{leader} has term 6 log 2 2\n{leader} sends append -> accepted"),
        }];
        lines.extend([
            role.setup(voters, term),
            sender,
            format!("! C sends {request} -> {}", self.reply(role, term)),
        ]);
        match (role, term) {
            (Role::Follower, _) => lines.push("you are still in term 6".to_owned()),
            (Role::Candidate, Term::Higher) => {
                lines.extend(voters.split(' ').map(|voter| format!("{voter} releases")));
            }
            _ => {}
        }
        lines.extend((term == Term::Lower).then(|| TELLS_TERM.to_owned()));
        let times_out = format!("! you time out after term {own}");
        lines.push(match (self, role, term) {
            (_, _, Term::Higher) => ADOPTS_TERM.to_owned(),
            (_, Role::Leader, _) => KEEPS_LEADING.to_owned(),
            (_, _, Term::Lower) | (Self::VoteFromBehind, ..) => format!("{times_out} despite C{KEEPS_TIMER}"),
            // Only a vote in a new term must be granted, and Figure 13 has no timer.
            (Self::Vote | Self::KnownSnapshot | Self::NewSnapshot, ..) => format!("{times_out}{KEEPS_TIMER}"),
            _ => format!("! you follow C{RESETS_TIMER}\n{times_out}{KEEPS_TIMER}"),
        });
        match (self, role, term) {
            (_, Role::Leader, Term::Lower) => {}
            (Self::Append | Self::NewSnapshot, _, Term::Lower) => {
                lines.push(format!("! your log ends at 2{WRONG_LOG}"));
            }
            (Self::Append, ..) => lines.push(format!("! your log ends at 3{WRONG_LOG}")),
            _ => {}
        }
        if (role, term) == (Role::Candidate, Term::Lower) && self != Self::NewSnapshot {
            lines.push(format!(
                "{voters} holds votes\nyou campaign in term 9\nC sends {request} -> any{STILL_WINS}"
            ));
        }
        Some((nodes, lines.join("\n")))
    }

    fn reply(self, role: Role, term: Term) -> String {
        let answer = match (self, role, term) {
            // The reply to a snapshot has only a term. A node that has a leader, or that gives up its own election, may
            // vote in that term or not.
            (Self::KnownSnapshot | Self::NewSnapshot, ..)
            | (Self::Vote, Role::Follower | Role::Candidate, Term::Equal) => "any",
            (Self::Vote, _, Term::Higher) => "granted",
            (Self::Heartbeat | Self::Append, _, Term::Higher | Term::Equal) => "accepted",
            _ => "refused",
        };
        match term {
            Term::Lower => format!("{answer}{WRONG_REPLY_TO_OLD_TERM}"),
            // A node may stay loyal to a live leader (§6).
            Term::Higher if self.is_vote() && role != Role::Candidate => {
                format!("{answer} or ignored{WRONG_VOTE}")
            }
            _ if self.is_vote() => format!("{answer}{WRONG_VOTE}"),
            _ => format!("{answer}{WRONG_REPLY_TO_LEADER}"),
        }
    }
}

impl Role {
    const fn term(self) -> i64 {
        if matches!(self, Self::Follower) { 6 } else { 7 }
    }

    /// Gives this role to a follower of term 6. A leader that will be deposed commits nothing.
    fn setup(self, voters: &str, term: Term) -> String {
        match (self, term) {
            (Self::Follower, _) => String::new(),
            (Self::Candidate, Term::Higher) => {
                format!("{voters} holds votes\nyou campaign in term 7\n{voters} silent")
            }
            (Self::Candidate, _) => "you campaign in term 7".to_owned(),
            (Self::Leader, Term::Higher) => {
                format!("{voters} votes\nyou lead in term 7\n{voters} silent\nwait briefly")
            }
            (Self::Leader, _) => format!("{voters} follows\nyou lead in term 7"),
        }
    }

    /// Checks that a reply has changed nothing. If it is to an outdated request, the node may also adopt its term.
    fn carries_on(self, term: Term) -> String {
        match (self, term) {
            (Self::Leader, Term::Higher) => ADOPTS_TERM.replace("time out after", "do not lead in"),
            (Self::Leader, _) => KEEPS_LEADING.to_owned(),
            _ => format!("! you time out after term {}{KEEPS_TIMER}", self.term()),
        }
    }
}

impl Term {
    /// The terms are so far apart that a node's next two elections show which one it has.
    const fn number(self, role: Role) -> i64 {
        match self {
            Self::Higher => 11,
            Self::Equal => role.term(),
            Self::Lower => 3,
        }
    }
}

/// C's reply is delayed until the node has its role.
fn vote_reply(is_granted: bool, role: Role, term: Term) -> Option<(usize, String)> {
    let follows = "B has term 6\nB sends heartbeat -> accepted";
    let setup = match (role, term) {
        (_, Term::Higher) if is_granted => return None,
        (_, Term::Lower) => format!(
            "you campaign in term 3\nC silent\n{follows}\n{}",
            role.setup("B", term)
        ),
        (Role::Follower, _) => format!("you campaign in term 6\nC silent\n{follows}"),
        (Role::Candidate, _) => "you campaign in term 7\nC silent".to_owned(),
        (Role::Leader, _) => "B follows\nyou lead in term 7\nwait briefly\nC silent".to_owned(),
    };
    let reply = release(is_granted, role, term);
    let check = match (role, term) {
        (Role::Candidate, Term::Equal) if is_granted => WINS.to_owned(),
        (Role::Candidate, Term::Higher) => reply + ADOPTS_TERM,
        _ => reply + &role.carries_on(term),
    };
    // With three nodes, C's vote would leave B no majority.
    let nodes = if is_granted && (role, term) == (Role::Follower, Term::Equal) {
        5
    } else {
        3
    };
    Some((nodes, format!("C holds votes\n{setup}\n{check}")))
}

/// C answers the node as its leader. The reply is delayed if the node needs another role or term.
fn append_reply(is_accepted: bool, role: Role, term: Term) -> Option<(usize, String)> {
    let log = if is_accepted || term == Term::Higher {
        "2 2"
    } else {
        "2"
    };
    let logs = format!("B has term 2 log 2 2\nB sends append -> accepted\nC has term 2 log {log}");
    let leads = "B C follows\nyou lead in term 7";
    match (role, term) {
        (Role::Leader, Term::Equal) => {
            Some((3, format!("{logs}\n{leads}\nwrite\nC catches up{KEEPS_LEADING}")))
        }
        // A confirmation has the term of its request.
        (_, Term::Higher | Term::Equal) if is_accepted => None,
        (Role::Leader, Term::Higher) => Some((
            3,
            format!("{logs}\n{leads}\nwait briefly\nC has term 11\nwrite{ADOPTS_TERM}"),
        )),
        _ => {
            let deposed = "
                C holds replies
                D votes
                you lead in term 3
                write
                wait until C holds 1
                C D silent
                B has term 6 log 2 2 6
                D has term 6 log 2 2 6
                B sends append after 2 -> accepted";
            let (setup, reply) = (
                role.setup("B D", Term::Equal),
                release(term == Term::Lower, role, term),
            );
            Some((
                5,
                format!("{logs}{deposed}\n{setup}\n{reply}{}", role.carries_on(term)),
            ))
        }
    }
}

/// Delivers C's replies as they were, or as refusals with this term.
fn release(is_unchanged: bool, role: Role, term: Term) -> String {
    let reply = if is_unchanged {
        "C releases".to_owned()
    } else {
        format!("C has term {}\nC releases refusals", term.number(role))
    };
    format!("you are still in term {}\n{reply}\n", role.term())
}

#[cfg(test)]
mod tests {
    use super::{Message, ROLES, Role, TERMS, Term};
    use crate::exam::Exam;
    use crate::exam::script::{Step, parse};

    #[test]
    fn no_cell_is_empty_unless_no_correct_cluster_reaches_it() {
        use Message::*;
        let from_leader = [
            Heartbeat,
            Append,
            AppendAfterGap,
            AppendAfterConflict,
            KnownSnapshot,
            NewSnapshot,
        ];
        let replies = [GrantedVote, RefusedVote, AcceptedAppend, RefusedAppend];
        let (exams, mut count) = (Exam::all(), 0);
        for message in [&from_leader[..], &[Vote, VoteFromBehind], &replies].concat() {
            assert_eq!(
                exams.iter().filter(|exam| exam.table == Some(message)).count(),
                1,
                "{message:?}"
            );
            for (role, term) in ROLES.into_iter().flat_map(|role| TERMS.map(|term| (role, term))) {
                let is_impossible = match (message, role, term) {
                    (_, Role::Leader, Term::Equal) => from_leader.contains(&message),
                    (GrantedVote | AcceptedAppend, _, Term::Higher)
                    | (AcceptedAppend, _, Term::Equal)
                    | (NewSnapshot, Role::Leader, Term::Lower) => true,
                    _ => false,
                };
                let cell = message.cell(role, term);
                assert_eq!(cell.is_none(), is_impossible, "{message:?} {role:?} {term:?}");
                let Some(cell) = cell else { continue };
                let script = parse(&cell.script).unwrap();
                let judges =
                    |is: fn(&Step) -> bool| script.iter().any(|line| line.is_judged && is(&line.step));
                assert_eq!(
                    judges(|step| matches!(step, Step::Send(..))),
                    !replies.contains(&message)
                );
                let shows_state = |step: &Step| {
                    matches!(
                        step,
                        Step::TimeOut { .. } | Step::SendHeartbeats | Step::Win | Step::NotLead(_)
                    )
                };
                assert!(judges(shows_state), "{}", cell.situation);
                for name in script.iter().flat_map(|line| &line.like) {
                    assert!(exams.iter().any(|exam| exam.rule.name == *name), "{name}");
                }
                count += 1;
            }
        }
        assert_eq!(count, 93, "the guide has this number");
    }
}
