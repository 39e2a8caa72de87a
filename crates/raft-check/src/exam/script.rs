//! The language of exams. Each line is a step; `exams/README.md` lists them.

use crate::consequence::Risk;
use crate::message::Kind;
use crate::spelling::Ability;
use serde::{Deserialize, Deserializer};
use std::collections::BTreeMap;
use std::sync::LazyLock;

pub(super) const NEEDED_FOR_ENTRIES: [Ability; 5] = [
    Ability::Campaigns,
    Ability::Votes,
    Ability::Leads,
    Ability::Follows,
    Ability::Replicates,
];

#[derive(Deserialize)]
struct Explanation {
    why: String,
    hint: String,
    card: Option<String>,
    risk: Option<Risk>,
}

static EXPLANATIONS: LazyLock<BTreeMap<String, Explanation>> = LazyLock::new(|| {
    toml::from_str(include_str!("../../exams/explanations.toml")).expect("the file is part of this crate")
});

#[derive(Clone)]
pub(super) struct Line {
    /// The step is the point of the exam. If any other fails, the exam cannot tell.
    pub(super) is_judged: bool,
    /// The step delivers the message that a node which fails later has mishandled.
    pub(super) is_cause: bool,
    pub(super) step: Step,
    /// What replaces the exam's `why` and `hint` if this step fails.
    pub(super) why: Option<String>,
    pub(super) hint: Option<String>,
    /// One of these replaces the exam's `card` and `risk`.
    pub(super) card: Option<String>,
    pub(super) risk: Option<Risk>,
}

impl Line {
    /// Gives the line an explanation from `explanations.toml`.
    pub(super) fn explain(&mut self, name: &str) -> Result<(), String> {
        let shared = EXPLANATIONS.get(name).ok_or(format!("no explanation: {name}"))?;
        self.why = Some(shared.why.clone());
        self.hint = Some(shared.hint.clone());
        self.card.clone_from(&shared.card);
        self.risk = shared.risk;
        Ok(())
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ExpectedReply {
    Yes,
    No,
    Any,
    /// A refusal passes the exam, and so does a success that the program's leader does not count.
    YesOrPassOnRefusal,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Send {
    /// [`Kind::Heartbeat`] stands for whatever the program uses as one.
    pub(super) kind: Kind,
    pub(super) after: Option<i64>,
    pub(super) upto: Option<i64>,
    pub(super) commit: i64,
    pub(super) is_late: bool,
    pub(super) expected: ExpectedReply,
    /// The exam is also passed if the node neither votes nor adopts the term.
    pub(super) may_ignore: bool,
}

impl Send {
    pub(super) const HEARTBEAT: Self = Self {
        kind: Kind::Heartbeat,
        after: None,
        upto: None,
        commit: 0,
        is_late: false,
        expected: ExpectedReply::Any,
        may_ignore: false,
    };
}

/// How a peer treats the node's requests from now on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Behaviour {
    Silent,
    Votes,
    VotesTwice,
    RefusesVotes,
    HoldsVotes,
    Follows,
    HoldsConfirmations,
    HoldsReplies,
    /// It follows until it is sent a snapshot. From then on it is in a later term, and gets nothing but snapshots.
    RefusesSnapshots,
    DropsEntriesAfter(i64),
}

/// Which replies of a peer that runs the program are lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Loss {
    Nothing,
    FirstToSnapshot,
    All,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Step {
    Is {
        peer: usize,
        term: i64,
        log: Option<Vec<i64>>,
    },
    /// From now on, the new entries of this term have the commands of the earlier entries at their indexes.
    RepeatCommands(i64),
    Send(usize, Send),
    SetBehaviour(Vec<usize>, Behaviour),
    /// Delivers the replies that a peer holds; if true, only those to requests of earlier terms.
    Release(usize, bool),
    /// Delivers refusals with the peer's term instead, as if the requests had been delayed.
    ReleaseRefusals(usize),
    /// The same for its replies to snapshots alone.
    RefuseSnapshot(usize),
    WaitUntilSettled(usize),
    WaitForSnapshot(usize),
    /// Waits until a peer is in a later term than the node, and gives that term this number.
    WaitForTerm(usize, i64),
    StillInTerm(i64),
    TimeOut {
        term: i64,
        /// The peer that repeats the latest request meanwhile.
        despite: Option<usize>,
    },
    /// Delivers the votes that are held, and waits until the node leads.
    Win,
    KeepVoting(usize),
    KeepRefusing(usize),
    ReplyHasTerm,
    /// Checks the index of the last entry in the latest vote request.
    LastIndex(i64),
    /// The same with the index and term of each entry that may be the last.
    LastEntry(Vec<(i64, i64)>),
    PauseService,
    /// Waits until a peer holds this many replies to appends, or has seen nothing more for a while.
    WaitUntilHeld(usize, usize),
    Campaign {
        term: i64,
        /// The index of the last entry, and perhaps its term.
        last: Option<(i64, Option<i64>)>,
    },
    /// Checks the term of the last entry in the latest vote request.
    LastTerm(i64),
    /// While the peer repeats a request of this kind.
    CampaignDespite(usize, Kind),
    StayFollower(usize),
    Lead(i64),
    /// Without a term, that of the node's latest election.
    NotLead(Option<i64>),
    SendHeartbeats,
    SendHeartbeatsInTime(usize),
    StopLeading,
    Write,
    WriteAtFollower,
    /// Some leaders find out only with a new entry that a peer needs a snapshot.
    WriteUnlessSnapshotHeld(usize),
    Confirm,
    CatchUp(usize),
    StartLivePeer(usize),
    SetLoss(Loss),
    /// The live peer takes a snapshot, once it has had time to apply the latest write.
    SnapshotAtLivePeer(usize),
    CatchUpDespiteLoss(usize),
    /// The node confirms the latest write, for which it needs the live peer.
    ConfirmWithLivePeer(usize),
    CommitNothingElse,
    ConfirmNothingElse,
    Read,
    /// The index of the only entry whose value a read may return. `None` if it must not be answered.
    Answer(Option<i64>),
    AnswerWithValue,
    Apply(i64),
    /// What `GetState` must say about being the leader.
    GetState(bool),
    /// Whether `Start` must have accepted the latest write.
    Start(bool),
    CampaignWithWrite,
    Wait,
    WaitBriefly,
    WaitForTimeouts(u32),
    LateInit,
    Restart,
    TakeSnapshot,
    SnapshotEvery(i64),
}

impl Step {
    /// Returns whether the step waits for an election only to see where the log ends.
    pub(super) const fn reveals_log_end(&self) -> bool {
        matches!(
            self,
            Self::Campaign { last: Some(_), .. }
                | Self::LastTerm(_)
                | Self::LastEntry(_)
                | Self::CampaignWithWrite
        )
    }

    /// Returns whether the step is passed by not doing something, as a node does that cannot read the checker's messages.
    pub(super) fn is_negative(&self) -> bool {
        match self {
            Self::Send(_, send) => send.expected == ExpectedReply::No,
            _ => matches!(
                self,
                Self::NotLead(_)
                    | Self::KeepRefusing(_)
                    | Self::CommitNothingElse
                    | Self::ConfirmNothingElse
                    | Self::Answer(_)
            ),
        }
    }

    /// Returns whether the step is about when a timer fires, so that a pause of the checker can hide a mistake.
    pub(super) const fn watches_timer(&self) -> bool {
        matches!(
            self,
            Self::StayFollower(_)
                | Self::KeepVoting(_)
                | Self::CampaignDespite(..)
                | Self::TimeOut { despite: Some(_), .. }
                | Self::SendHeartbeatsInTime(_)
        )
    }

    /// Returns whether passing the step shows that the node can read the checker's messages.
    pub(super) fn is_positive(&self) -> bool {
        match self {
            Self::Send(_, send) => send.expected == ExpectedReply::Yes,
            _ => matches!(
                self,
                Self::Lead(_) | Self::Win | Self::Confirm | Self::CatchUp(_) | Self::Apply(_)
            ),
        }
    }

    /// The simplest exam that has a step of this kind as its point.
    pub(super) const fn basic_exam(&self) -> Option<&'static str> {
        Some(match self {
            Self::Send(_, send) => match (send.kind, send.expected) {
                (Kind::Vote, ExpectedReply::Yes) => "first-vote",
                (Kind::Vote, _) => "shorter-log",
                (Kind::Heartbeat, _) => "quiet-follower",
                (_, ExpectedReply::No) => "previous-term",
                _ => "append",
            },
            Self::Campaign { last: None, .. } => "new-term",
            Self::Campaign { .. } | Self::LastTerm(_) | Self::LastEntry(_) | Self::CampaignWithWrite => {
                "append"
            }
            Self::Lead(_) => "majority-wins",
            Self::CatchUp(_) => "lagging-follower",
            Self::Confirm => "majority-commits",
            Self::Apply(_) => "follower-applies",
            _ => return None,
        })
    }

    pub(super) fn needs(&self) -> Vec<Ability> {
        use Ability::{
            Adapter, Answers, Campaigns, Follows, Leads, NamesLastEntry, OwnClients, Persists, Replicates,
            ReportsState, Snapshots, Votes,
        };
        match self {
            Self::Is { log: Some(log), .. } if !log.is_empty() => NEEDED_FOR_ENTRIES.into(),
            Self::Send(_, send) if send.kind == Kind::Vote => vec![Campaigns, Votes],
            Self::Send(_, send) if send.kind == Kind::Snapshot => vec![Snapshots],
            Self::Send(..) | Self::SetBehaviour(_, Behaviour::Follows) => {
                vec![Campaigns, Votes, Leads, Follows]
            }
            Self::Lead(_) | Self::NotLead(_) => vec![Campaigns, Votes, Leads],
            Self::Campaign { last: None, .. } => vec![Campaigns],
            Self::Campaign { .. } | Self::CampaignWithWrite | Self::LastIndex(_) => {
                vec![Campaigns, NamesLastEntry]
            }
            Self::GetState(_) => vec![Adapter, ReportsState],
            Self::Start(_) => vec![Adapter],
            Self::SnapshotEvery(_) => vec![Adapter, Snapshots],
            Self::Write | Self::WriteAtFollower | Self::WriteUnlessSnapshotHeld(_) => vec![Replicates],
            Self::Apply(_)
            | Self::Confirm
            | Self::CommitNothingElse
            | Self::ConfirmNothingElse
            | Self::Read => vec![Answers],
            Self::LateInit => vec![OwnClients],
            Self::Restart => vec![Persists],
            Self::TakeSnapshot | Self::SnapshotAtLivePeer(_) => vec![Snapshots],
            _ => Vec::new(),
        }
    }
}

pub(super) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<Line>, D::Error> {
    parse(&String::deserialize(deserializer)?).map_err(serde::de::Error::custom)
}

pub(super) fn parse(text: &str) -> Result<Vec<Line>, String> {
    let mut script = Vec::<Line>::new();
    for line in text
        .lines()
        .map(|line| line.split('#').next().unwrap_or_default().trim())
    {
        match (line.split_once(": "), script.last_mut()) {
            (Some(("why", text)), Some(last)) => last.why = Some(text.to_owned()),
            (Some(("hint", text)), Some(last)) => last.hint = Some(text.to_owned()),
            (Some(("see", name)), Some(last)) => last.explain(name)?,
            _ if line.is_empty() => {}
            _ => {
                let words: Vec<_> = line.trim_start_matches(['!', '>']).split_whitespace().collect();
                let step = step(&words).ok_or_else(|| format!("not a step: {line}"))?;
                let is_late = matches!(step, Step::Send(_, send) if send.is_late);
                script.push(Line {
                    is_judged: line.starts_with('!'),
                    is_cause: line.starts_with('>') || is_late || step == Step::Restart,
                    step,
                    why: None,
                    hint: None,
                    card: None,
                    risk: None,
                });
            }
        }
    }
    Ok(script)
}

fn peer(word: &str) -> Option<usize> {
    ["B", "C", "D", "E"]
        .iter()
        .position(|name| *name == word)
        .map(|position| position + 1)
}

fn step(words: &[&str]) -> Option<Step> {
    let number = |word: &str| word.parse::<i64>().ok();
    Some(match *words {
        ["you", "campaign", "in", "term", term, ref rest @ ..] => Step::Campaign {
            term: number(term)?,
            last: match *rest {
                [] => None,
                ["with", "entry", index] => Some((number(index)?, None)),
                ["with", "entry", index, "of", "term", of] => Some((number(index)?, Some(number(of)?))),
                _ => return None,
            },
        },
        ["that", "entry", "is", "of", "term", term] => Step::LastTerm(number(term)?),
        ["you", "campaign", "despite", from] => Step::CampaignDespite(peer(from)?, Kind::Heartbeat),
        ["you", "campaign", "while", from, "asks"] => Step::CampaignDespite(peer(from)?, Kind::Vote),
        ["that", "reply", "has", "your", "term"] => Step::ReplyHasTerm,
        ["your", "log", "ends", "at", index] => Step::LastIndex(number(index)?),
        ["your", "log", "ends", "at", ref ends @ ..] => {
            let end = |words: &[&str]| match *words {
                [index, "of", "term", term] => Some((number(index)?, number(term)?)),
                _ => None,
            };
            Step::LastEntry(ends.split(|word| *word == "or").map(end).collect::<Option<_>>()?)
        }
        ["wait", "until", from, "is", "in", "term", term] => Step::WaitForTerm(peer(from)?, number(term)?),
        ["you", "keep", "refusing", from] => Step::KeepRefusing(peer(from)?),
        [from, "refuses", "the", "snapshot"] => Step::RefuseSnapshot(peer(from)?),
        ["wait", "until", from, "holds", "a", "snapshot"] => Step::WaitForSnapshot(peer(from)?),
        ["term", term, "repeats", "the", "commands"] => Step::RepeatCommands(number(term)?),
        ["your", "service", "pauses"] => Step::PauseService,
        ["you", "are", "still", "in", "term", term] => Step::StillInTerm(number(term)?),
        ["you", "time", "out", "after", "term", term, ref rest @ ..] => Step::TimeOut {
            term: number(term)?,
            despite: match *rest {
                [] => None,
                ["despite", from] => Some(peer(from)?),
                _ => return None,
            },
        },
        ["you", "win", "with", "the", "held", "votes"] => Step::Win,
        ["you", "keep", "voting", "for", from] => Step::KeepVoting(peer(from)?),
        ["GetState", "returns", is_leader] => Step::GetState(is_leader.parse().ok()?),
        ["Start", "returned", is_leader] => Step::Start(is_leader.parse().ok()?),
        ["you", "answer", "with", "a", "value"] => Step::AnswerWithValue,
        ["you", "take", "a", "snapshot", "every", count] => Step::SnapshotEvery(number(count)?),
        ["you", "campaign", "with", "the", "write"] => Step::CampaignWithWrite,
        ["you", "follow", from] => Step::StayFollower(peer(from)?),
        ["you", "lead", "in", "term", term] => Step::Lead(number(term)?),
        ["you", "do", "not", "lead"] => Step::NotLead(None),
        ["you", "do", "not", "lead", "in", "term", term] => Step::NotLead(Some(number(term)?)),
        ["you", "send", "heartbeats"] => Step::SendHeartbeats,
        ["you", "stop", "leading"] => Step::StopLeading,
        ["you", "confirm", "the", "write"] => Step::Confirm,
        ["you", "commit", "nothing", "else"] => Step::CommitNothingElse,
        ["you", "confirm", "nothing", "else"] => Step::ConfirmNothingElse,
        ["you", "answer", "only", "with", "entry", index] => Step::Answer(Some(number(index)?)),
        ["you", "do", "not", "answer"] => Step::Answer(None),
        ["you", "apply", index] => Step::Apply(number(index)?),
        ["you", "restart"] => Step::Restart,
        ["you", "take", "a", "snapshot"] => Step::TakeSnapshot,
        ["write"] => Step::Write,
        ["write", "at", "a", "follower"] => Step::WriteAtFollower,
        ["write", "unless", from, "holds", "a", "snapshot"] => Step::WriteUnlessSnapshotHeld(peer(from)?),
        ["read"] => Step::Read,
        ["wait"] => Step::Wait,
        ["wait", "briefly"] => Step::WaitBriefly,
        ["wait", "until", "a", "lease", "ends"] => Step::WaitForTimeouts(2),
        ["wait", "for", count, "timeouts"] => Step::WaitForTimeouts(count.parse().ok()?),
        ["wait", "before", "init"] => Step::LateInit,
        ["wait", "until", from, "holds", "a", "reply"] => Step::WaitUntilHeld(peer(from)?, 0),
        ["wait", "until", from, "holds", count] => Step::WaitUntilHeld(peer(from)?, count.parse().ok()?),
        ["wait", "until", from, "gets", "nothing", "new"] => Step::WaitUntilSettled(peer(from)?),
        [from, "releases", "refusals"] => Step::ReleaseRefusals(peer(from)?),
        [from, "catches", "up"] => Step::CatchUp(peer(from)?),
        [from, "runs", "your", "program"] => Step::StartLivePeer(peer(from)?),
        ["its", "replies", "arrive"] => Step::SetLoss(Loss::Nothing),
        ["its", "replies", "are", "lost"] => Step::SetLoss(Loss::All),
        ["its", "first", "reply", "to", "a", "snapshot", "is", "lost"] => {
            Step::SetLoss(Loss::FirstToSnapshot)
        }
        [from, "takes", "a", "snapshot"] => Step::SnapshotAtLivePeer(peer(from)?),
        ["you", "confirm", "the", "write", "with", from] => Step::ConfirmWithLivePeer(peer(from)?),
        [from, "catches", "up", "despite", "a", "lost", "reply"] => Step::CatchUpDespiteLoss(peer(from)?),
        [to, "gets", "heartbeats", "in", "time"] => Step::SendHeartbeatsInTime(peer(to)?),
        [from, "releases"] => Step::Release(peer(from)?, false),
        [from, "releases", "old", "replies"] => Step::Release(peer(from)?, true),
        [from, "has", "term", term] => Step::Is {
            peer: peer(from)?,
            term: number(term)?,
            log: None,
        },
        [from, "has", "term", term, "log", ref log @ ..] => Step::Is {
            peer: peer(from)?,
            term: number(term)?,
            log: Some(log.iter().map(|term| number(term)).collect::<Option<_>>()?),
        },
        [from, "sends", ref rest @ ..] => Step::Send(peer(from)?, send(rest)?),
        _ => {
            let peers: Vec<_> = words.iter().map_while(|word| peer(word)).collect();
            let behaviour = behaviour(&words[peers.len()..])?;
            Step::SetBehaviour(peers, behaviour)
        }
    })
}

fn behaviour(words: &[&str]) -> Option<Behaviour> {
    Some(match *words {
        ["silent"] => Behaviour::Silent,
        ["votes"] => Behaviour::Votes,
        ["votes", "twice"] => Behaviour::VotesTwice,
        ["refuses", "votes"] => Behaviour::RefusesVotes,
        ["holds", "votes"] => Behaviour::HoldsVotes,
        ["follows"] => Behaviour::Follows,
        ["holds", "confirmations"] => Behaviour::HoldsConfirmations,
        ["refuses", "snapshots"] => Behaviour::RefusesSnapshots,
        ["holds", "replies"] => Behaviour::HoldsReplies,
        ["loses", "entries", "after", index] => Behaviour::DropsEntriesAfter(index.parse().ok()?),
        _ => return None,
    })
}

fn send(words: &[&str]) -> Option<Send> {
    let arrow = words.iter().position(|word| *word == "->")?;
    let (words, answer) = words.split_at(arrow);
    let value = |name: &str| {
        words
            .iter()
            .skip_while(|word| **word != name)
            .nth(1)?
            .parse()
            .ok()
    };
    Some(Send {
        kind: words.iter().find_map(|word| match *word {
            "vote" => Some(Kind::Vote),
            "append" => Some(Kind::Append),
            "heartbeat" => Some(Kind::Heartbeat),
            "snapshot" => Some(Kind::Snapshot),
            _ => None,
        })?,
        after: value("after"),
        upto: value("upto"),
        commit: value("commit").unwrap_or(0),
        is_late: words.contains(&"late"),
        may_ignore: answer.ends_with(&["or", "ignored"]),
        expected: match answer[1..] {
            ["granted" | "accepted"] | ["granted", "or", "ignored"] => ExpectedReply::Yes,
            ["refused"] | ["refused", "or", "ignored"] => ExpectedReply::No,
            ["any"] => ExpectedReply::Any,
            ["granted" | "accepted", "or", "pass"] => ExpectedReply::YesOrPassOnRefusal,
            _ => return None,
        },
    })
}

#[cfg(test)]
mod tests {
    use super::parse;

    #[test]
    fn damaged_script_is_refused_or_has_a_step_for_each_line() {
        let exams = concat!(
            include_str!("../../exams/commit.toml"),
            include_str!("../../exams/elections.toml"),
            include_str!("../../exams/replication.toml"),
            include_str!("../../exams/snapshots.toml"),
        );
        let scripts = Vec::from_iter(
            exams
                .split("script = \"\"\"")
                .skip(1)
                .filter_map(|rest| rest.split("\"\"\"").next()),
        );
        let is_step = |line: &&str| {
            let line = line.split('#').next().unwrap().trim();
            !line.is_empty()
                && !["why: ", "hint: ", "see: "]
                    .iter()
                    .any(|key| line.starts_with(key))
        };
        let lines = |script: &str| script.lines().filter(is_step).count();
        sweep::for_seeds(40_000, |rng| {
            let script = scripts[rng.usize(..scripts.len())];
            assert_eq!(parse(script).map(|steps| steps.len()), Ok(lines(script)));
            let damaged = sweep::damaged_text(rng, script);
            assert!(
                parse(&damaged)
                    .ok()
                    .is_none_or(|steps| steps.len() == lines(&damaged)),
                "{damaged}"
            );
        });
    }
}
