//! Recognises the fields of a message by their names. Case and punctuation do not matter.

use crate::json::{Part, name, number, printable};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};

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

const FIGURE_2_FIELDS: [Field; 10] = [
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
    /// Every message asks about the same few pointers, and comparing names is slow.
    #[serde(skip)]
    known: Arc<Mutex<MatchCache>>,
}

type MatchCache = BTreeMap<String, Vec<(ValueType, Matches)>>;

/// The limit for `known`, because a program may use data as keys.
const CACHE_SIZE_MAX: usize = 2_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ValueType {
    Number,
    Flag,
    Text,
    List,
    Other,
}

impl ValueType {
    fn of(value: &Value) -> Self {
        match value {
            Value::Bool(_) => Self::Flag,
            Value::String(_) => Self::Text,
            _ if number(value).is_some() => Self::Number,
            _ if value.is_array() || value.is_null() || super::entries::is_columns(value) => Self::List,
            _ => Self::Other,
        }
    }
}

/// For each field that a part can be, its rank among other parts. The lowest is the field.
type Matches = BTreeMap<Field, (usize, bool)>;

const TERM_NAMES: &[&str] = &[
    "term",
    "currentterm",
    "cterm",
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
const GRANTED_NAMES: &[&str] = &["grant", "voted", "votegiven", "votefor", "agree"];
const SUCCESS_NAMES: &[&str] = &["succ", "sucess", "accept"];
/// Flags that are true for a refusal.
const REFUSAL_NAMES: &[&str] = &["reject", "refuse", "denied", "deny", "fail", "conflict"];
/// Names of fields that can hold one of several outcomes.
const OUTCOME_NAMES: &[&str] = &[
    "err", "error", "status", "state", "result", "code", "ok", "vote", "outcome",
];

impl Mapping {
    /// # Errors
    /// The text is not a mapping. The error says where.
    pub fn parse(text: &str) -> Result<Self, String> {
        toml::from_str(text).map_err(|error| error.to_string().trim_end().to_owned())
    }

    /// Returns this mapping with lines to fill in, and the messages that were not understood.
    pub(super) fn draft(&self, unknown: &[Value], guesses: &BTreeMap<Field, Option<String>>) -> String {
        let mut draft = "# These messages were not understood:\n".to_owned();
        for body in unknown {
            draft += &format!("#   {}\n", printable(&body.to_string(), 200));
        }
        if !self.ignore.is_empty() {
            draft += &format!("ignore = {:?}\n", self.ignore);
        }
        draft += "# Give your name for each field of Figure 2 that you spell differently, and delete the others.\n\
                  # entry_term is the term inside an entry. If an entry is a list, give its position, from \"0\".\n[fields]\n";
        let usual = |field: Field| match field {
            Field::EntryTerm => self.name(field).map_or("term".to_owned(), String::clone),
            _ => field.to_string(),
        };
        let mut fields: BTreeMap<_, _> = FIGURE_2_FIELDS.map(|field| (field, usual(field))).into();
        fields.extend(self.fields.clone());
        fields.extend((guesses.iter()).filter_map(|(field, name)| Some((*field, name.clone()?))));
        (fields.iter()).fold(draft, |draft, (field, name)| {
            let remark = match guesses.get(field) {
                Some(Some(_)) => "    # a guess: check it",
                Some(None) => "    # not found",
                None => "",
            };
            format!("{draft}{field} = {name:?}{remark}\n")
        })
    }

    /// Returns a sentence about a mapped field of Figure 2 that is in none of these messages.
    pub(crate) fn find_typo(&self, messages: &[String]) -> Option<String> {
        let words = messages.iter().flat_map(|message| message.split('"'));
        let mut known: BTreeSet<_> = words.map(|word| name(word, 1)).collect();
        // These are left over from a draft.
        known.extend(FIGURE_2_FIELDS.map(|field| name(&field.to_string(), 1)));
        let is_typo = |(field, mapped): &(&Field, &String)| {
            let is_position = **field == Field::EntryTerm && self.term_position().is_some();
            FIGURE_2_FIELDS.contains(field) && !is_position && !known.contains(&name(mapped, 1))
        };
        let (field, mapped) = self.fields.iter().find(is_typo)?;
        Some(format!(
            "the mapping has {field} = {mapped:?}, but no message has such a field. Correct that line, or delete it"
        ))
    }

    pub(super) fn term_position(&self) -> Option<isize> {
        self.fields.get(&Field::EntryTerm)?.parse().ok()
    }

    /// Returns whether this part has the field's name in Figure 2 or in the mapping, and not only a similar one.
    pub(super) fn is_named(&self, pointer: &str, field: Field) -> bool {
        let normalised = |key: &str| name(key, 1).replace("idx", "index");
        let usual = match field {
            Field::EntryTerm => Field::Term.to_string(),
            _ => field.to_string(),
        };
        ([&usual].into_iter().chain(self.name(field))).any(|known| normalised(known) == normalised(pointer))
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
        let mut known = self.known.lock().unwrap_or_else(PoisonError::into_inner);
        let ranked = parts.iter().filter_map(|part @ (pointer, value)| {
            let value_type = ValueType::of(value);
            let mut value_types = known.get(pointer).into_iter().flatten();
            if let Some((_, matches)) = value_types.find(|(known, _)| *known == value_type) {
                return Some((*matches.get(&field)?, part));
            }
            let matches = self.matches(pointer, value_type);
            let rank = matches.get(&field).copied();
            if known.len() < CACHE_SIZE_MAX {
                known
                    .entry(pointer.clone())
                    .or_default()
                    .push((value_type, matches));
            }
            Some((rank?, part))
        });
        ranked.min_by_key(|(rank, _)| *rank).map(|(_, part)| part)
    }

    fn matches(&self, pointer: &str, value_type: ValueType) -> Matches {
        let names = [1, 2, 3].map(|keys| name(pointer, keys));
        let rank = |field: Field| {
            if self.name(field).is_some_and(|mapped| name(mapped, 1) == names[0]) {
                return Some((0, false));
            }
            // Of `Term` and `CurTerm`, or of `LastIncludedLogIndex` and `LastIncludedCommandIndex`, the first is meant.
            let is_plain = names[0] == "term" || (field.is_index() && names[0].contains("log"));
            (!self.ignores(pointer) && names.iter().any(|name| field.matches(name, value_type)))
                .then(|| (pointer.matches('/').count(), !is_plain))
        };
        let others = [Field::PreVote, Field::LastIncludedIndex, Field::LastIncludedTerm];
        (FIGURE_2_FIELDS.into_iter().chain(others))
            .filter_map(|field| Some((field, rank(field)?)))
            .collect()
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
            .or_else(|| named(OUTCOME_NAMES).filter(|(pointer, _)| !name(pointer, 1).contains("prevote")))
            .or(only_flag)
    }
}

/// Returns whether a flag with this name is true for a refusal.
pub(super) fn is_negative(pointer: &str) -> bool {
    let name = name(pointer, 1);
    REFUSAL_NAMES.iter().any(|word| name.contains(word))
}

impl Field {
    const fn is_index(self) -> bool {
        matches!(
            self,
            Self::LastLogIndex | Self::PrevLogIndex | Self::LastIncludedIndex
        )
    }

    fn matches(self, name: &str, value_type: ValueType) -> bool {
        let has = |words: &[&str]| words.iter().any(|word| name.contains(word));
        let (is_number, is_flag) = (value_type == ValueType::Number, value_type == ValueType::Flag);
        let is_scalar = is_number || value_type == ValueType::Text;
        let is_index = is_number
            && ["index", "idx", "length", "len", "logid"]
                .iter()
                .any(|end| name.ends_with(end));
        let is_term = is_number && name.ends_with("term");
        let is_snapshot = has(&["includ", "snap"]);
        let is_last =
            (has(&["last", "latest", "candidatelog"]) || name.starts_with("log") || name.starts_with("clog"))
                && !is_snapshot
                && !has(&["appl", "commit"]);
        let is_previous = name.starts_with("pre") || has(&["prevlog", "pervlog"]);
        match self {
            Self::Term => is_number && TERM_NAMES.contains(&name),
            Self::EntryTerm => is_number && (name == "t" || has(&["term"])),
            Self::LastLogIndex => is_last && is_index,
            Self::LastLogTerm => is_last && is_term,
            Self::PrevLogIndex => is_previous && is_index,
            Self::PrevLogTerm => is_previous && is_term,
            Self::LastIncludedIndex => is_snapshot && is_index,
            Self::LastIncludedTerm => is_snapshot && is_term,
            Self::LeaderCommit => is_number && !is_term && has(&["commit"]),
            Self::Entries => {
                value_type == ValueType::List
                    && (has(&["entrie", "entrys"])
                        || ["entry", "log", "logs", "logentry", "suffix"].contains(&name))
            }
            Self::PreVote => is_flag && (has(&["prevote"]) || name == "pre"),
            Self::VoteGranted => is_flag && has(GRANTED_NAMES) || is_scalar && name.ends_with("granted"),
            Self::Success => {
                is_flag && has(SUCCESS_NAMES)
                    || is_scalar && ["success", "issuccess", "succeeded"].contains(&name)
            }
        }
    }
}
