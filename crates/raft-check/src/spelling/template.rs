//! Explains the fields that Figure 2 does not have, such as a conflict index, so that the checker can fill them in.
//!
//! A field is explained if one rule gives its value in all samples: a constant, a node's id, a field of the request,
//! or a fact plus a small number.

use crate::json::{self, name, number, parts};
use crate::wire::node_id;
use serde_json::Value;

/// Programs count from -1, 0 or 1, and some send the next index instead of the last.
const OFFSET_MAX: i64 = 2;
/// A constant from this size on is hardly a flag or a starting value.
const LARGE: i64 = 3;
const ID_WORDS: &[&str] = &[
    "id",
    "from",
    "src",
    "source",
    "sender",
    "server",
    "peer",
    "me",
    "node",
    "leader",
    "candidate",
    "who",
];
const RECEIVER_WORDS: &[&str] = &["to", "dest", "dst", "target", "receiver"];

/// What the sender of a message knew.
#[derive(Clone, Debug)]
pub(super) struct Facts {
    pub(super) from: usize,
    pub(super) to: usize,
    /// In the order of preference. The first is the sender's term.
    pub(super) numbers: Vec<i64>,
    /// For a reply, the body of the request.
    pub(super) request: Value,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Source {
    Sender { as_text: bool },
    Receiver { as_text: bool },
    Fact { which: usize, offset: i64 },
    Echo(String),
}

impl Source {
    fn value(&self, facts: &Facts) -> Value {
        let id = |node: usize, as_text| {
            if as_text {
                node_id(node).into()
            } else {
                node.into()
            }
        };
        match self {
            Self::Sender { as_text } => id(facts.from, *as_text),
            Self::Receiver { as_text } => id(facts.to, *as_text),
            Self::Fact { which, offset } => facts.numbers.get(*which).map(|fact| fact + offset).into(),
            Self::Echo(pointer) => facts.request.pointer(pointer).cloned().unwrap_or_default(),
        }
    }
}

#[derive(Clone, Debug)]
pub(super) struct Template {
    pub(super) sample: Value,
    fields: Vec<(String, Source)>,
    /// The fields that no rule explains. They keep the value of the sample.
    pub(super) unexplained: Vec<String>,
}

impl Template {
    /// `known` are the pointers that the caller fills in. `base` is what the program adds to its indexes.
    pub(super) fn fit(samples: &[(Value, Facts)], known: &[&String], base: i64) -> Option<Self> {
        let (sample, first) = samples.first()?;
        let mut template = Self {
            sample: sample.clone(),
            fields: Vec::new(),
            unexplained: Vec::new(),
        };
        let is_known = |pointer: &str| {
            ["/msg_id", "/in_reply_to", "/type"].contains(&pointer)
                || (known.iter()).any(|known| format!("{pointer}/").starts_with(&format!("{known}/")))
        };
        for (pointer, value) in parts(sample)
            .into_iter()
            .filter(|(pointer, value)| !value.is_object() && !is_known(pointer))
        {
            let found = |body: &Value| body.pointer(&pointer).cloned().unwrap_or_default();
            let fits = |source: &Source| {
                samples
                    .iter()
                    .all(|(body, facts)| source.value(facts) == found(body))
            };
            let is_constant = samples.iter().all(|(body, _)| found(body) == *value);
            match candidates(&pointer, value, first, is_constant.then_some(base))
                .into_iter()
                .find(fits)
            {
                Some(source) => template.fields.push((pointer, source)),
                None if is_constant
                    && (number(value).is_none_or(|value| value.abs() < LARGE)
                        || samples.iter().any(|(_, facts)| facts.numbers != first.numbers)) => {}
                None => template.unexplained.push(pointer),
            }
        }
        Some(template)
    }

    pub(super) fn fill(&self, facts: &Facts) -> Value {
        self.fill_into(self.sample.clone(), facts)
    }

    pub(super) fn fill_into(&self, mut body: Value, facts: &Facts) -> Value {
        for (pointer, source) in &self.fields {
            json::set(&mut body, pointer, source.value(facts));
        }
        body
    }
}

/// Returns the rules that give `value` for these facts, the most likely first. If the samples do not vary, a rule fits
/// by chance too easily, so the field's name or size must speak for it.
fn candidates(pointer: &str, value: &Value, facts: &Facts, base_if_constant: Option<i64>) -> Vec<Source> {
    let is_constant = base_if_constant.is_some();
    let (word, as_text) = (name(pointer, 1), value.is_string());
    let mut ids = [Source::Sender { as_text }, Source::Receiver { as_text }];
    let is_receiver = RECEIVER_WORDS
        .iter()
        .any(|known| word.trim_end_matches("id") == *known);
    ids.rotate_left(usize::from(is_receiver));
    let is_id = as_text
        || is_receiver
        || ID_WORDS
            .iter()
            .any(|known| word.ends_with(known) && word != "time");
    let mut sources: Vec<_> = ids.into_iter().filter(|_| is_id).collect();

    let is_large = number(value).is_some_and(|value| value >= LARGE);
    sources.extend(
        facts
            .request
            .pointer(pointer)
            .map(|_| Source::Echo(pointer.to_owned())),
    );
    if let Some(value) = number(value) {
        let fact = |(which, fact): (usize, &i64)| (which, value - fact);
        let is_likely = |(which, offset): &(usize, i64)| {
            let is_term = word.contains("term") && *which == 0 && *offset == 0;
            match base_if_constant {
                None => offset.abs() <= OFFSET_MAX,
                Some(base) => is_term || (is_large && [0, base].contains(offset)),
            }
        };
        let mut found: Vec<_> = facts
            .numbers
            .iter()
            .enumerate()
            .map(fact)
            .filter(is_likely)
            .collect();
        found.sort_by_key(|(_, offset)| offset.abs());
        sources.extend(
            found
                .into_iter()
                .map(|(which, offset)| Source::Fact { which, offset }),
        );
    }
    if !is_constant {
        sources.extend(
            parts(&facts.request)
                .into_iter()
                .map(|(pointer, _)| Source::Echo(pointer)),
        );
    }
    sources
}
