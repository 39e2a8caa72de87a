//! Holds the caption of a step against its four parts. A sentence without a pattern fails, so a new one needs a row.

use crate::narration::tests::step::text;
use raft_narration::story::step::Step;

/// A pattern, in which `*` stands for any text, and what the parts must then show.
type Claim = (&'static str, fn(&Case<'_>) -> bool);

/// What the subject does. The first pattern that fits decides.
#[rustfmt::skip]
const SENTENCES: &[Claim] = &[
    ("starts a pre-vote for term *", |c| c.has("note: The paper has no pre-vote*") && !c.changes("currentTerm")),
    ("starts an election for term *", |c| c.has("changes: currentTerm * → {0}") || c.deviates),
    ("becomes leader of term *", |c| c.has("changes: role * → leader")),
    ("steps down", |c| c.has("changes: role leader → *")),
    ("becomes a follower again", |c| c.has("changes: role candidate → *")),
    ("gives up its *", |c| c.has("changes: role *candidate → *")),
    ("* to the client is lost", |c| c.has("then: lost on the way to the client: *")),
    ("* to * lost", |c| c.has(&format!("then: lost on the way to *{}*: *", &c.words[1][..1]))),
    ("network duplicates * to *", |c| c.has("then: the network duplicates the message to *{1}*")),
    ("enters term *", |c| c.has("changes: currentTerm * → {0}")),
    ("follows * in term *", |c| c.has("* gets: * from {0} | term {1}*")),
    ("votes for * in term *", |c| c.replies(0, "voteGranted true") && !c.has("changes: votedFor * → none")),
    ("would vote for *", |c| c.replies(0, "voteGranted true") && (!c.changes("votedFor") || c.deviates)),
    ("would not vote for *", |c| !c.has("then: *voteGranted true*")),
    ("refuses *'s vote request", |c| c.replies(0, "voteGranted false")),
    ("counts a yes from *", |c| c.has("* gets: {0}'s reply*voteGranted true") || c.deviates),
    ("counts a no from *", |c| (c.has("* gets: {0}'s reply*voteGranted false") || c.deviates) && !c.changes("votes")),
    ("counts its own vote", |c| c.changes("votes")),
    ("forgets its vote and follows in term *", |c| c.has("checks: *ew term*")),
    ("lowers its commit index from * to *", |c| c.has("changes: commitIndex {0} → {1}")),
    ("removes *", |c| c.has("changes: log[*] deleted")),
    ("refuses * as leader", |c| c.replies(0, "") && !c.has("then: *success true*") && !c.changes("")),
    ("refuses *'s heartbeat", |c| c.replies(0, "success false") && c.has("* gets: AppendEntries (heartbeat) from {0} |*entries [] *")),
    ("lowers nextIndex to * for *", |c| c.has("changes: nextIndex[{1}] * → {0}") && !c.sends("", 1)),
    ("gives up the change of members", |c| !c.changes("log[") || c.changes("role") || c.changes("commitIndex")),
    ("keeps nextIndex at * for *", |c| c.has("* gets: {1}'s reply*success false*") && !c.changes("")),
    ("refuses an append from *", |c| c.replies(0, "success false") && !c.changes("log[")),
    ("refuses the client's request", |c| c.has("then: refuses the client's request") && !c.changes("log[")),
    ("refers the client to *", |c| c.has("then: refers the client to {0}") && !c.changes("")),
    ("adds * to its log", |c| c.stores(0)),
    ("stores *", |c| c.stores(0)),
    ("replaces its log with *'s snapshot up to entry *", |c| c.has("changes: log[*{1}] in a snapshot")),
    ("replaces its state with *", |c| c.has("then: replaces its state with {0}")),
    ("replaces * with *", |c| c.has("changes: log[*] deleted")),
    ("commits *", |c| c.changes("commitIndex") && c.last_number(0).is_none_or(|last| c.has(&format!("changes: commitIndex * → {last}")))),
    ("cannot commit entry * yet", |c| !c.has("changes: commitIndex * → {0}")),
    ("applies *", |c| (c.has("then: applies {0}") || c.has("event: * applies *")) && c.changes("lastApplied")),
    ("learns that * stores *", |c| c.has("changes: matchIndex[*{0}*") && !c.changes("commitIndex")),
    ("tries * again, from entry * on", |c| c.has("changes: nextIndex[{0}] *") && c.appends_from(0, 1)),
    ("will send * one append at a time, *", |c| !c.sends("", 0)),
    ("will send entries to * without waiting *", |c| !c.sends("", 0)),
    ("sends * one append at a time, from entry * on", |c| c.appends_from(0, 1)),
    ("sends entries to * without waiting for replies, *", |c| c.sends("AppendEntries", 0)),
    ("sends a round of heartbeats", |c| c.sends_heartbeats()),
    ("sends * a snapshot up to entry *", |c| c.sends("InstallSnapshot", 0)),
    ("sends part of a snapshot to *", |c| c.sends("InstallSnapshot", 0)),
    ("sends an entry to *", |c| c.sends("AppendEntries with 1 entry", 0)),
    ("sends * entries to *", |c| c.sends(&format!("AppendEntries with {} entries", c.words[0]), 1)),
    ("sends an append to *", |c| c.sends("AppendEntries", 0)),
    ("sends an append reply to *", |c| c.replies(0, "")),
    ("sends a read request to *", |c| c.sends("ReadIndex", 0)),
    ("sends * to *", |c| c.sends(c.words[0], 1)),
    ("asks * for a session", |c| c.sends("a request", 0)),
    ("forwards the command to *", |c| c.sends("Propose", 0)),
    ("accepts the read", |c| !c.changes("log[")),
    ("answers a read*", |c| c.has("then: answers the client: *") && !c.has("* reply to Propose*") || c.has("then: replies to *")),
    ("answers the client: *", |c| c.has("then: answers the client: {0}")),
    ("tells the client that *", |c| c.has("then: tells the client that {0}")),
    ("takes a snapshot up to entry *", |c| !c.changes("commitIndex")),
    ("has changed the members", |c| c.changes("lastApplied")),
    ("gives up sending its snapshot to *", |c| !c.sends("InstallSnapshot", 0)),
    ("gives up the leadership transfer to *", |c| !c.sends("TimeoutNow", 0)),
    ("ignores *", |c| !c.changes("") && !c.has("then: sends *") || c.deviates),
    ("receives *", |c| c.has("* gets: *") && !c.changes("log[") && !c.changes("commitIndex")),
    ("gets the answer to *", |c| c.has("Client gets: *'s reply to {0}")),
    ("gets no result from *", |c| c.has("Client gets: {0}'s reply*") && !c.has("then: the client gets an answer*")),
    ("gets a session", |c| c.has("Client gets: *")),
    ("reads: *", |c| c.has("then: the client reads: {0}")),
    ("cannot find out what happened to its command", |c| c.has("Client gets: *")),
    ("learns that * will never be applied", |c| c.has("then: the client learns that * will never be applied")),
    ("learns that its session has expired", |c| c.has("then: the client learns that its session has expired")),
    ("gets no confirmation for its write", |c| c.has("Client gets: *")),
];

/// The reasons that say something about the parts. Each pattern that fits counts.
#[rustfmt::skip]
const REASONS: &[Claim] = &[
    ("That changes nothing.", |c| !c.changes("") && !c.has("then: *")),
    ("That only restarts its election timer.", |c| c.changes_only_timer() && !c.has("then: *")),
    ("It only replies.", |c| !c.changes("") && c.only_replies()),
    ("It only restarts its election timer and replies.", |c| c.changes_only_timer() && c.only_replies()),
    ("This is a no-op*", |c| c.has("changes: log[*] start")),
    ("A heartbeat has no entries*", |c| c.has("then: sends an empty AppendEntries to *")),
    ("Each follower that gets one *", |c| c.sends_heartbeats()),
    ("This refusal is for an earlier request, with prevLogIndex *. Only one for * lowers it.", |c| c.has("* | for prevLogIndex {0}") && c.words[0] != c.words[1]),
    ("Entry * is from term *, so no number of copies commits it in term *.", |c| c.has("changes: matchIndex[*] * → {0}") && c.has("* gets: * | term {2} |*") && !c.changes("commitIndex")),
    ("This refusal is for a request of an earlier term*", |c| !c.has("* | for prevLogIndex *")),
    ("It tries again, because * replies *", |c| c.has("* gets: {0}'s reply*") && c.sends("AppendEntries with", 0) && !c.changes("nextIndex")),
    ("Heartbeats must first show *", |c| c.has("then: sends Heartbeat to *") && !c.answers()),
    ("Its election timeout *", |c| c.has("* gets: Its election timeout")),
    ("It has voted for nobody else *", |c| c.has("checks: Grant a vote*") && !c.has("changes: votedFor * → * → *")),
    ("The new term * has cleared its vote, *", |c| c.has("changes: votedFor * → none → *") && c.has("changes: currentTerm * → {0}")),
    ("It already voted for *", |c| !c.changes("votedFor")),
    ("The message is from term *, and this node is in term *.", |c| c.has("checks: * | {0} >= {1}*") || c.deviates),
    ("The request is from an old term; this node is in term *.", |c| c.has("checks: * >= {0}*")),
    ("A message from * has term *, newer than its own term *.", |c| c.has("checks: *ew term* | {1} > {2}*") || c.deviates),
    ("A message from * has that term.", |c| c.has("checks: *ew term*")),
    ("With *'s vote, it has * of *: a majority.", |c| c.has("checks: Win an election | {1} > {2} / 2")),
    ("It has * of * votes, and needs *.", |c| c.has("checks: Win an election | {0} > {1} / 2")),
    ("It knows of * of * copies, *", |c| c.has("checks: Commit as leader* | {0} > {1} / 2*")),
    ("* That makes * confirmed copies of *: a majority.", |c| c.has("checks: Commit as leader* | {1} > {2} / 2*")),
    ("It knows of copies on * of * old voters and * of * new*", |c| c.has("checks: Commit as leader* | {0} > {1} / 2 | {2} > {3} / 2 | *")),
    ("It has votes from * of * old voters and * of * new*", |c| c.has("checks: Win an election | {0} > {1} / 2 | {2} > {3} / 2")),
    ("By its count, * is on * of * disks*", |c| c.has("checks: Commit as leader* / 2 | * == *") && !c.has("note: While the members*") || c.deviates),
    ("It counts enough disks, but the entry is from term *: an entry of term * must *", |c| c.has("checks: Commit as leader* | {0} == {1}*") || c.deviates),
    ("It lacks the previous entry, *.", |c| c.has("*prevLogIndex {0} |*") && c.has("checks: Accept entries* | none == *")),
    ("At the previous index, *, it has term *, but * has term *.", |c| c.has("checks: Accept entries* | {1} == {3}")),
    ("The previous entry, *, is the same as *", |c| c.has("*prevLogIndex *") && c.has("changes: log[*")),
    ("* has refused: *", |c| c.has("* gets: {0}'s reply*success false*")),
    ("Leader * has already committed that.", |c| c.has("* from {0} |*")),
];

struct Case<'a> {
    /// The lines of the four parts.
    lines: Vec<&'a str>,
    /// What stands for each `*` of the pattern.
    words: Vec<&'a str>,
    deviates: bool,
}

impl Case<'_> {
    /// Returns `true` if a line fits this pattern, in which `{0}` is the first word of the claim.
    fn has(&self, pattern: &str) -> bool {
        let mut pattern = pattern.to_owned();
        for (position, word) in self.words.iter().enumerate() {
            pattern = pattern.replace(&format!("{{{position}}}"), word);
        }
        self.lines.iter().any(|line| fit(&pattern, line).is_some())
    }

    fn changes(&self, variable: &str) -> bool {
        self.has(&format!("changes: {variable}*"))
    }

    fn part(&self, label: &'static str) -> impl Iterator<Item = &str> {
        self.lines.iter().filter_map(move |line| line.strip_prefix(label))
    }

    fn changes_only_timer(&self) -> bool {
        self.part("changes: ").eq(["election timer restarts"])
    }

    fn only_replies(&self) -> bool {
        self.has("then: *")
            && (self.part("then: ")).all(|line| line.contains("replies to") || line.starts_with("lost on"))
    }

    fn sends_heartbeats(&self) -> bool {
        self.has("then: sends Heartbeat to *") || self.has("then: sends an empty AppendEntries to *")
    }

    fn answers(&self) -> bool {
        self.has("then: *the client*")
    }

    fn replies(&self, node: usize, result: &str) -> bool {
        self.has(&format!("then: *replies to {}*{result}", self.words[node]))
    }

    fn sent_to(&self, node: usize) -> impl Iterator<Item = &str> {
        self.part("then: ").filter(move |line| {
            let receivers = fit("*sends * to *", line).map_or("", |words| words[2]);
            receivers.split([' ', ',']).any(|word| word == self.words[node])
        })
    }

    fn sends(&self, message: &str, node: usize) -> bool {
        self.sent_to(node).any(|line| line.contains(message))
    }

    fn appends_from(&self, node: usize, index: usize) -> bool {
        let previous = format!("prevLogIndex {},", self.last_number(index).unwrap_or(1) - 1);
        let first = self.sent_to(node).next();
        first.is_some_and(|line| line.contains("AppendEntries") && line.contains(&previous))
    }

    fn stores(&self, entries: usize) -> bool {
        match self.last_number(entries) {
            Some(last) => self.has(&format!("changes: log[*{last}] *")),
            None => self.has(&format!("changes: log[*] {}", self.words[entries])),
        }
    }

    /// Returns the last index of "entries 3 to 5", "entry 5" or "5". A command has none.
    fn last_number(&self, word: usize) -> Option<u64> {
        let word = self.words[word];
        let last = word.rsplit(' ').next().filter(|_| word.starts_with("entr"));
        last.unwrap_or(word).parse().ok()
    }
}

/// Returns what stands for each `*`.
fn fit<'a>(pattern: &str, text: &'a str) -> Option<Vec<&'a str>> {
    let Some((start, pattern)) = pattern.split_once('*') else {
        return (pattern == text).then(Vec::new);
    };
    let mut rest = text.strip_prefix(start)?;
    let mut pieces = Vec::from_iter(pattern.split('*'));
    rest = rest.strip_suffix(pieces.pop()?)?;
    let mut words = Vec::new();
    for piece in pieces {
        let (word, after) = rest.split_once(piece)?;
        words.push(word);
        rest = after;
    }
    words.push(rest);
    Some(words)
}

pub(super) fn agrees_with_parts(step: &Step, deviates: bool) -> Result<(), String> {
    let all = text(step);
    let holds = |(pattern, claim): &Claim, sentence| {
        let case = Case {
            words: fit(pattern, sentence)?,
            lines: all.lines().skip(1).collect(),
            deviates,
        };
        Some(
            claim(&case)
                .then_some(())
                .ok_or(format!("the parts contradict \"{pattern}\"")),
        )
    };
    for claim in REASONS {
        holds(claim, &step.caption.why).transpose()?;
    }
    let sentence = step.caption.says.trim_end_matches('.');
    // An action or a loss is its own input.
    if sentence == step.input && !sentence.contains(" sends ") {
        return Ok(());
    }
    let subject = ["The client ", " "]
        .into_iter()
        .find_map(|end| sentence.split_once(end));
    let does = subject.map_or(sentence, |(_, does)| does);
    let besides = (does.strip_prefix("steps down and ")).or(does.strip_suffix(", and then steps down"));
    for does in besides.map_or(vec![does], |besides| vec!["steps down", besides]) {
        let verdict = SENTENCES.iter().find_map(|claim| holds(claim, does));
        verdict.ok_or(format!("no pattern fits \"{does}\""))??;
    }
    Ok(())
}
