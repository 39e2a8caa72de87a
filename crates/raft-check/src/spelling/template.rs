//! Explains the fields that Figure 2 does not have, such as a conflict index, so that the checker can fill them in.
//!
//! A field is explained if one rule gives its value in all samples: a constant, a node's id, a field of the request,
//! or a fact plus a small number.

use crate::json::{self, is_within, name, number, parts};
use crate::spelling::reader::Dialect;
use serde_json::Value;
use std::collections::BTreeMap;

/// Programs count from -1, 0 or 1, and some send the next index instead of the last.
const INDEX_OFFSET_MAX: i64 = 2;
/// A constant from this size on is hardly a flag or a starting value.
const LARGE_CONSTANT_MIN: i64 = 3;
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
    "cand",
    "who",
];
const RECEIVER_WORDS: &[&str] = &["to", "dest", "dst", "target", "receiver"];

/// What the sender of a message knew.
#[derive(Clone, Debug)]
pub(super) struct SenderFacts {
    pub(super) from: usize,
    pub(super) to: usize,
    pub(super) dialect: Dialect,
    /// In the order of preference. The first is the sender's term.
    pub(super) numbers: Vec<i64>,
    /// For a reply, the body of the request.
    pub(super) request: Value,
}

/// How a field names a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Id {
    Position,
    Number,
    Name,
}

impl Id {
    pub(super) const ALL: [Self; 3] = [Self::Position, Self::Number, Self::Name];

    pub(super) fn of(self, node: usize, dialect: Dialect) -> Value {
        match self {
            Self::Position => node.into(),
            Self::Number => dialect.number(node).into(),
            Self::Name => dialect.name(node).into(),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Source {
    Sender(Id),
    Receiver(Id),
    Fact { fact_index: usize, offset: i64 },
    Echo(String),
}

impl Source {
    fn value(&self, facts: &SenderFacts) -> Value {
        match self {
            Self::Sender(form) => form.of(facts.from, facts.dialect),
            Self::Receiver(form) => form.of(facts.to, facts.dialect),
            Self::Fact { fact_index, offset } => {
                facts.numbers.get(*fact_index).map(|fact| fact + offset).into()
            }
            Self::Echo(pointer) => facts.request.pointer(pointer).cloned().unwrap_or_default(),
        }
    }
}

#[derive(Clone, Debug)]
pub(super) struct Template {
    pub(super) sample: Value,
    /// Each with the rules that explain it, the most likely first.
    fields: Vec<(String, Vec<Source>)>,
    /// The fields that no rule explains. They keep the value of the sample.
    pub(super) unexplained: Vec<String>,
}

impl Template {
    /// `known` are the pointers that the caller fills in. `base` is what the program adds to its indexes.
    pub(super) fn fit(samples: &[(Value, SenderFacts)], known: &[&String], base: i64) -> Option<Self> {
        let sample = &samples.first()?.0;
        let mut template = Self {
            sample: sample.clone(),
            fields: Vec::new(),
            unexplained: Vec::new(),
        };
        // An object that a reply sends back, such as a client's request, may have another shape each time.
        let is_sent_back = |(pointer, value): &json::Part<'_>| {
            value.is_object()
                && samples
                    .iter()
                    .all(|(body, facts)| body.pointer(pointer) == facts.request.pointer(pointer))
        };
        let mut sent_back = Vec::<String>::new();
        for (pointer, _) in parts(sample).into_iter().filter(is_sent_back) {
            if !sent_back.iter().any(|outer| is_within(&pointer, outer)) {
                template
                    .fields
                    .push((pointer.clone(), vec![Source::Echo(pointer.clone())]));
                sent_back.push(pointer);
            }
        }
        let is_known = |pointer: &str| {
            ["/msg_id", "/in_reply_to", "/type"].contains(&pointer)
                || known
                    .iter()
                    .copied()
                    .chain(&sent_back)
                    .any(|known| is_within(pointer, known))
        };
        // Go may leave out a field that is 0, so each field is explained from the first sample that has it.
        let mut fields = BTreeMap::new();
        for (body, facts) in samples {
            for (pointer, value) in parts(body) {
                if !value.is_object()
                    && !is_known(&pointer)
                    && (value.is_number() || std::ptr::eq(body, sample))
                {
                    fields.entry(pointer).or_insert((value, facts));
                }
            }
        }
        for (pointer, (value, first)) in fields {
            let missing = value.is_number().then_some(0);
            let found = |body: &Value| body.pointer(&pointer).cloned().unwrap_or_else(|| missing.into());
            let fits = |source: &Source| {
                samples
                    .iter()
                    .all(|(body, facts)| source.value(facts) == found(body))
            };
            let is_constant = samples.iter().all(|(body, _)| found(body) == *value);
            let mut sources = candidates(&pointer, value, first, is_constant.then_some(base));
            sources.retain(fits);
            match sources.first() {
                Some(Source::Fact { .. }) if !is_constant => template.fields.push((pointer, sources)),
                Some(source) => template.fields.push((pointer, vec![source.clone()])),
                None if is_constant
                    && (number(value).is_none_or(|value| value.abs() < LARGE_CONSTANT_MIN)
                        || samples.iter().any(|(_, facts)| facts.numbers != first.numbers)) => {}
                None => template.unexplained.push(pointer),
            }
        }
        Some(template)
    }

    pub(super) fn fill(&self, facts: &SenderFacts) -> Value {
        self.fill_into(self.sample.clone(), facts)
    }

    pub(super) fn fill_into(&self, mut body: Value, facts: &SenderFacts) -> Value {
        for (pointer, sources) in &self.fields {
            json::set(&mut body, pointer, sources[0].value(facts));
        }
        body
    }

    /// Returns the fields that no rule explains, and those whose rules disagree about these facts.
    pub(super) fn guessed(&self, facts: &SenderFacts) -> impl Iterator<Item = &String> {
        let is_ambiguous = |(_, sources): &&(String, Vec<Source>)| {
            (sources.iter()).any(|source| source.value(facts) != sources[0].value(facts))
        };
        let ambiguous = self
            .fields
            .iter()
            .filter(is_ambiguous)
            .map(|(pointer, _)| pointer);
        self.unexplained.iter().chain(ambiguous)
    }

    pub(super) fn has_ambiguous_id(&self) -> bool {
        let mut less_likely = self.fields.iter().flat_map(|(_, sources)| &sources[1..]);
        less_likely.any(|source| matches!(source, Source::Sender(_)))
    }

    /// Returns whether a field may depend on the sender's log.
    pub(super) fn has_hints(&self) -> bool {
        let is_hint = |source: &Source| matches!(source, Source::Fact { fact_index: 2.., .. });
        !self.unexplained.is_empty() || self.fields.iter().any(|(_, sources)| sources.iter().any(is_hint))
    }
}

/// Returns the rules that give `value` for these facts, the most likely first. If the samples do not vary, a rule fits
/// by chance too easily, so the field's name or size must speak for it.
fn candidates(
    pointer: &str,
    value: &Value,
    facts: &SenderFacts,
    base_if_constant: Option<i64>,
) -> Vec<Source> {
    let is_constant = base_if_constant.is_some();
    let (word, as_text) = (name(pointer, 1), value.is_string());
    let mut ids = [Source::Sender, Source::Receiver];
    let is_receiver = RECEIVER_WORDS
        .iter()
        .any(|known| word.trim_end_matches("id") == *known);
    ids.rotate_left(usize::from(is_receiver));
    let is_id = as_text
        || is_receiver
        || ID_WORDS
            .iter()
            .any(|known| word.ends_with(known) && word != "time");
    let ids = ids.map(|id| Id::ALL.map(id)).concat();
    let mut sources = if is_id { ids.clone() } else { Vec::new() };

    let is_large = number(value).is_some_and(|value| value >= LARGE_CONSTANT_MIN);
    sources.extend(
        facts
            .request
            .pointer(pointer)
            .map(|_| Source::Echo(pointer.to_owned())),
    );
    if let Some(value) = number(value) {
        let fact = |(fact_index, fact): (usize, &i64)| (fact_index, value - fact);
        let is_likely = |(fact_index, offset): &(usize, i64)| {
            let is_term = word.contains("term") && *fact_index == 0 && *offset == 0;
            match base_if_constant {
                None => offset.abs() <= INDEX_OFFSET_MAX,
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
                .map(|(fact_index, offset)| Source::Fact { fact_index, offset }),
        );
    }
    if !is_constant {
        sources.extend(ids);
        sources.extend(
            parts(&facts.request)
                .into_iter()
                .map(|(pointer, _)| Source::Echo(pointer)),
        );
    }
    sources
}
