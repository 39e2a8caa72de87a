//! Recognises the fields of a message by their names. Case and punctuation do not matter.

use crate::json::{Part, name, number, printable};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Field {
    Term,
    LastLogIndex,
    LastLogTerm,
    VoteGranted,
    PreVote,
    PrevLogIndex,
    PrevLogTerm,
    Entries,
    EntryTerm,
    LeaderCommit,
    Success,
    LastIncludedIndex,
    LastIncludedTerm,
}

const FIGURE_2: [Field; 10] = [
    Field::Term,
    Field::LastLogIndex,
    Field::LastLogTerm,
    Field::VoteGranted,
    Field::PrevLogIndex,
    Field::PrevLogTerm,
    Field::Entries,
    Field::EntryTerm,
    Field::LeaderCommit,
    Field::Success,
];

impl std::fmt::Display for Field {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(serde_json::json!(self).as_str().unwrap_or_default())
    }
}

/// The user's names for fields that are not recognised.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Mapping {
    /// Fields whose value does not matter to the receiver.
    #[serde(default)]
    ignore: Vec<String>,
    #[serde(default)]
    fields: BTreeMap<Field, String>,
}

const TERMS: &[&str] = &[
    "term",
    "currentterm",
    "curterm",
    "currterm",
    "myterm",
    "leaderterm",
    "leadersterm",
    "candidateterm",
    "candidatesterm",
    "followerterm",
    "replyterm",
    "voterterm",
    "peerterm",
    "serverterm",
    "newterm",
    "termid",
    "termnumber",
    "termnum",
];
const GRANTED: &[&str] = &["grant", "voted", "votegiven", "votefor", "agree"];
const SUCCESS: &[&str] = &["succ", "sucess", "accept"];
/// Flags that are true for a refusal.
const NEGATIVE: &[&str] = &["reject", "refuse", "denied", "deny", "fail", "conflict"];
/// Names of fields that can hold one of several outcomes.
const OUTCOMES: &[&str] = &[
    "err", "error", "status", "state", "result", "code", "ok", "vote", "outcome",
];

impl Mapping {
    /// # Errors
    /// The text is not a mapping. The error says where.
    pub fn parse(text: &str) -> Result<Self, String> {
        toml::from_str(text.trim_start_matches('\u{feff}'))
            .map_err(|error| error.to_string().trim_end().to_owned())
    }

    /// Returns this mapping with lines to fill in, and the messages that were not understood.
    pub(crate) fn draft(&self, unknown: &[Value]) -> String {
        let mut draft = "# These messages were not understood:\n".to_owned();
        for body in unknown {
            draft += &format!("#   {}\n", printable(&body.to_string(), 200));
        }
        if !self.ignore.is_empty() {
            draft += &format!("ignore = {:?}\n", self.ignore);
        }
        draft += "# Give your name for each field of Figure 2 that you spell differently, and delete the others.\n\
                  # entry_term is the term inside an entry.\n[fields]\n";
        let usual = |field: Field| match field {
            Field::EntryTerm => self.name(field).map_or("term".to_owned(), String::clone),
            _ => field.to_string(),
        };
        let mut fields: BTreeMap<_, _> = FIGURE_2.map(|field| (field, usual(field))).into();
        fields.extend(self.fields.clone());
        (fields.iter()).fold(draft, |draft, (field, name)| {
            format!("{draft}{field} = {name:?}\n")
        })
    }

    /// Returns a sentence about a mapped field of Figure 2 that is in none of these messages.
    pub(crate) fn find_typo(&self, messages: &[String]) -> Option<String> {
        let words = messages.iter().flat_map(|message| message.split('"'));
        let mut known: BTreeSet<_> = words.map(|word| name(word, 1)).collect();
        // These are left over from a draft.
        known.extend(FIGURE_2.map(|field| name(&field.to_string(), 1)));
        let is_typo = |(field, mapped): &(&Field, &String)| {
            FIGURE_2.contains(field) && !known.contains(&name(mapped, 1))
        };
        let (field, mapped) = self.fields.iter().find(is_typo)?;
        Some(format!(
            "the mapping has {field} = {mapped:?}, but no message has such a field. Correct that line, or delete it"
        ))
    }

    fn name(&self, field: Field) -> Option<&String> {
        let term = self
            .fields
            .get(&Field::Term)
            .filter(|_| field == Field::EntryTerm);
        self.fields.get(&field).or(term)
    }

    pub(crate) fn ignores(&self, pointer: &str) -> bool {
        self.ignore
            .iter()
            .any(|ignored| name(ignored, 1) == name(pointer, 1))
    }

    /// Returns the outermost part that is this field.
    pub(crate) fn find<'a, 'b>(&self, parts: &'b [Part<'a>], field: Field) -> Option<&'b Part<'a>> {
        let mapped = self.name(field).map(|mapped| name(mapped, 1));
        let by_mapping = parts.iter().find(|(pointer, _)| Some(name(pointer, 1)) == mapped);
        by_mapping.or_else(|| {
            let is_field = |(pointer, value): &&Part<'_>| {
                !self.ignores(pointer)
                    && [1, 2, 3]
                        .iter()
                        .any(|keys| field.matches(&name(pointer, *keys), value))
            };
            // Of `Term` and `CurTerm`, or of `LastIncludedLogIndex` and `LastIncludedCommandIndex`, the first is meant.
            let is_plain = |pointer: &str| {
                name(pointer, 1) == "term" || (field.is_index() && name(pointer, 1).contains("log"))
            };
            (parts.iter().filter(is_field))
                .min_by_key(|(pointer, _)| (pointer.matches('/').count(), !is_plain(pointer)))
        })
    }

    /// Returns the field of a reply that tells success from failure.
    pub(crate) fn outcome<'a, 'b>(&self, parts: &'b [Part<'a>], is_vote: bool) -> Option<&'b Part<'a>> {
        let mut fields = [Field::Success, Field::VoteGranted];
        fields.rotate_left(usize::from(is_vote));
        let named = |names: &'static [&'static str]| {
            parts.iter().find(move |(pointer, value)| {
                let name = name(pointer, 1);
                !value.is_object()
                    && names.iter().any(|known| name.ends_with(known))
                    && !self.ignores(pointer)
            })
        };
        let is_flag =
            |(pointer, value): &&Part<'_>| value.is_boolean() && !name(pointer, 1).contains("prevote");
        let mut flags = parts.iter().filter(is_flag);
        let only_flag = flags.next().filter(|_| flags.next().is_none());
        (fields.iter().find_map(|field| self.find(parts, *field)))
            .or_else(|| named(OUTCOMES).filter(|(pointer, _)| !name(pointer, 1).contains("prevote")))
            .or(only_flag)
    }
}

/// Returns whether a flag with this name is true for a refusal.
pub(super) fn is_negative(pointer: &str) -> bool {
    let name = name(pointer, 1);
    NEGATIVE.iter().any(|word| name.contains(word))
}

impl Field {
    const fn is_index(self) -> bool {
        matches!(
            self,
            Self::LastLogIndex | Self::PrevLogIndex | Self::LastIncludedIndex
        )
    }

    fn matches(self, name: &str, value: &Value) -> bool {
        let has = |words: &[&str]| words.iter().any(|word| name.contains(word));
        let is_number = number(value).is_some();
        let is_index = is_number
            && ["index", "idx", "length", "len", "logid"]
                .iter()
                .any(|end| name.ends_with(end));
        let is_term = is_number && name.ends_with("term");
        let is_snapshot = has(&["includ", "snap"]);
        let is_last = (has(&["last", "latest"]) || name.starts_with("log"))
            && !is_snapshot
            && !has(&["appl", "commit"]);
        let is_previous = name.starts_with("pre") || has(&["prevlog"]);
        match self {
            Self::Term => is_number && TERMS.contains(&name),
            Self::EntryTerm => is_number && (name == "t" || has(&["term"])),
            Self::LastLogIndex => is_last && is_index,
            Self::LastLogTerm => is_last && is_term,
            Self::PrevLogIndex => is_previous && is_index,
            Self::PrevLogTerm => is_previous && is_term,
            Self::LastIncludedIndex => is_snapshot && is_index,
            Self::LastIncludedTerm => is_snapshot && is_term,
            Self::LeaderCommit => is_number && !is_term && has(&["commit"]),
            Self::Entries => {
                let is_list = value.is_array() || value.is_null() || super::entries::is_columns(value);
                is_list
                    && (has(&["entrie", "entrys"])
                        || ["entry", "log", "logs", "logentry", "suffix"].contains(&name))
            }
            Self::PreVote => value.is_boolean() && (has(&["prevote"]) || name == "pre"),
            Self::VoteGranted => value.is_boolean() && has(GRANTED),
            Self::Success => value.is_boolean() && has(SUCCESS),
        }
    }
}
