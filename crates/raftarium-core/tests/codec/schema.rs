//! Checks that `proto/raft.proto` matches the code that reads and writes the format.

use std::collections::BTreeSet;

const SCHEMA: &str = include_str!("../../proto/raft.proto");
const CODE: &str = include_str!("../../src/codec/wire.rs");

/// Fields, each as a text such as "Envelope 1 uint32": the message, the field's number and its type.
type Fields = BTreeSet<String>;

const SCALARS: [&str; 6] = ["bool", "bytes", "fixed32", "fixed64", "uint32", "uint64"];

fn in_schema() -> Fields {
    let mut fields = Fields::new();
    let mut message = "";
    for line in SCHEMA.lines().map(str::trim) {
        if let Some(name) = line.strip_prefix("message ") {
            message = name.trim_end_matches([' ', '{', '}']);
        } else if let Some((field, number)) = line.trim_end_matches(';').split_once(" = ")
            && let Ok(number) = number.parse::<u32>()
        {
            let kind = field
                .split(' ')
                .find(|word| SCALARS.contains(word))
                .unwrap_or("message");
            fields.insert(format!("{message} {number} {kind}"));
        }
    }
    // These messages are not in `wire.rs`, because `entries.rs` encodes and decodes them.
    fields.retain(|field| !field.starts_with("Entries ") && !field.starts_with("Entry "));
    fields
}

fn in_code() -> Fields {
    let mut fields = Fields::new();
    let mut message = "";
    let mut oneofs: Vec<(&str, &str)> = Vec::new();
    for line in CODE.lines().map(str::trim) {
        let named = |start: &str| Some(line.strip_prefix(start)?.trim_end_matches([' ', '{', '}']));
        if let Some(name) = named("pub(super) struct ") {
            message = name;
        } else if let Some(name) = named("pub(super) enum ") {
            // The variants of a oneof count as fields of the message that contains it.
            message = oneofs
                .iter()
                .find(|(oneof, _)| *oneof == name)
                .map_or("", |(_, owner)| owner);
        } else if let Some(attribute) = line.strip_prefix("#[prost(") {
            let quoted: Vec<_> = attribute.split('"').collect();
            if attribute.starts_with("oneof") {
                oneofs.push((quoted[1], message));
            } else {
                let kind = attribute.split([',', ' ']).next().unwrap();
                fields.insert(format!("{message} {} {kind}", quoted[quoted.len() - 2]));
            }
        }
    }
    fields
}

#[test]
fn published_schema_has_the_same_fields_as_the_code() {
    let (schema, code) = (in_schema(), in_code());
    assert_eq!(schema, code);
    assert!(
        schema.contains("Envelope 6 message") && schema.len() > 50,
        "{schema:?}"
    );
}

#[test]
fn published_schema_contains_current_format_version() {
    assert!(SCHEMA.contains(&format!("// VERSION {}\n", raftarium_core::codec::VERSION)));
}
