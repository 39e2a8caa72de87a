//! Refuses a key of `raft.ini` that is misspelt or misplaced, if a node could then be open or empty.
//!
//! It looks at single lines, so that it also works on a file that only the parser of earlier versions accepts.

/// The keys of `[Cluster]`. The last one is accepted and ignored.
const CLUSTER_KEYS: [&str; 7] = [
    "DataDirectory",
    "Password",
    "ElectionTimeout",
    "HeartbeatInterval",
    "NodeCount",
    "Debug",
    "StorageClass",
];
/// The keys of a node's section. The last one is accepted and ignored.
pub(super) const NODE_KEYS: [&str; 4] = ["Id", "Host", "Port", "Label"];

struct Key<'a> {
    line: usize,
    /// `None` above the first section.
    section: Option<&'a str>,
    /// The first word of the line. What follows may be a password.
    name: &'a str,
    /// No other word stands before the `=`.
    is_one_word: bool,
    value: Option<&'a str>,
}

fn keys(text: &str) -> Vec<Key<'_>> {
    let mut keys = Vec::new();
    let mut section = None;
    for (line, content) in (1..).zip(text.lines().flat_map(|line| line.split('\r'))) {
        let content = content.trim();
        if let Some(header) = content.strip_prefix('[') {
            section = header.split(']').next().map(str::trim);
        } else if !content.is_empty() && !content.starts_with([';', '#']) {
            let key = content.split(['=', ':']).next().unwrap_or_default().trim_end();
            let name = key.split(char::is_whitespace).next().unwrap_or_default();
            keys.push(Key {
                line,
                section,
                name,
                is_one_word: name == key,
                value: content.split_once(['=', ':']).map(|(_, value)| value.trim()),
            });
        }
    }
    keys
}

fn is_one_of(name: &str, names: &[&str]) -> bool {
    names.iter().any(|known| known.eq_ignore_ascii_case(name))
}

pub(super) fn has_password(text: &str) -> bool {
    keys(text).iter().any(|key| is_one_of(key.name, &["Password"]))
}

pub(super) fn check(text: &str) -> Result<(), String> {
    let mut follows_empty_password = false;
    for key in keys(text) {
        let is_empty_password = is_one_of(key.name, &["Password"]) && key.value == Some("");
        // Python reads an indented line as the value of the key above.
        let may_be_password = std::mem::replace(&mut follows_empty_password, is_empty_password)
            || !key
                .name
                .chars()
                .all(|character| character.is_alphabetic() || character == '_');
        if key.value.is_none() {
            continue;
        }
        let Key {
            line, section, name, ..
        } = key;
        let is_default = section.is_some_and(|section| is_one_of(section, &["DEFAULT"]));
        let is_for_cluster = is_default || section.is_some_and(|section| is_one_of(section, &["Cluster"]));
        let is_known = is_one_of(name, &CLUSTER_KEYS) || is_default && is_one_of(name, &NODE_KEYS);
        if is_for_cluster && !is_known {
            let key = if may_be_password {
                "an unknown key".to_owned()
            } else {
                format!("the unknown key {name}")
            };
            return Err(format!(
                "line {line} has {key}: correct it, or delete the line. The keys of [Cluster] are {}",
                CLUSTER_KEYS.join(", ")
            ));
        }
        if is_for_cluster && !key.is_one_word {
            return Err(format!(
                "line {line} has more than one word before its value: write {name} = VALUE"
            ));
        }
        if !is_for_cluster && is_one_of(name, &["DataDirectory", "Password"]) {
            return Err(format!(
                "line {line} has {name}, which works only in the section [Cluster]: move it there"
            ));
        }
        if section.is_none() {
            return Err(format!(
                "line {line} has a key above the first section: move it into its section"
            ));
        }
    }
    Ok(())
}
