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

/// A setting without which a node would be open or empty.
struct VitalSetting {
    key: &'static str,
    description: &'static str,
    /// Marks a key of any length, such as `RedisPassword`.
    stem: &'static str,
    /// What people and other programs call it.
    names: &'static [&'static str],
}

const PASSWORD: VitalSetting = VitalSetting {
    key: "Password",
    description: "a password",
    stem: "passw",
    names: &[
        "password",
        "passwd",
        "passphrase",
        "pass",
        "pwd",
        "requirepass",
        "masterauth",
        "auth",
        "secret",
    ],
};
const DATA_DIRECTORY: VitalSetting = VitalSetting {
    key: "DataDirectory",
    description: "a data directory",
    stem: "datadir",
    names: &[
        "datadirectory",
        "datadir",
        "datafolder",
        "datapath",
        "data",
        "directory",
        "dir",
    ],
};

impl VitalSetting {
    /// Allows a typo in every four letters. A short name has too many neighbours for that, such as `date`.
    fn is_named(&self, key: &str) -> bool {
        let typos_max = |name: &str| if name.len() > 4 { name.len() / 4 } else { 0 };
        let key = letters(key);
        let mut names = self.names.iter();
        names.any(|name| strsim::osa_distance(&key, name) <= typos_max(name))
    }

    fn resembles(&self, key: &Key<'_>) -> bool {
        self.is_named(key.name) || self.is_named(key.words) || letters(key.words).contains(self.stem)
    }
}

fn letters(text: &str) -> String {
    let letters = text.chars().filter(|character| character.is_alphabetic());
    letters.flat_map(char::to_lowercase).collect()
}

struct Key<'a> {
    line: usize,
    /// `None` above the first section.
    section: Option<&'a str>,
    /// The first word of the line. What follows may be a password.
    name: &'a str,
    /// All that stands before the `=`, or the whole line if it has none.
    words: &'a str,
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
                words: key,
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
        let is_password_value = std::mem::replace(&mut follows_empty_password, is_empty_password);
        let may_be_password = is_password_value
            || !key
                .name
                .chars()
                .all(|character| character.is_alphabetic() || character == '_');
        if key.value.is_none() {
            if is_password_value {
                return Err(no_effect(&PASSWORD, key.line, None));
            }
            check_ignored(&key, may_be_password)?;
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
        if is_for_cluster && name != key.words {
            return Err(format!(
                "line {line} has more than one word before its value: write {name} = VALUE"
            ));
        }
        if !is_for_cluster && is_one_of(name, &["DataDirectory", "Password"]) {
            return Err(format!(
                "line {line} has {name}, which works only in the section [Cluster]: move it there"
            ));
        }
        if !is_for_cluster {
            check_ignored(&key, may_be_password)?;
        }
        if section.is_none() {
            return Err(format!(
                "line {line} has a key above the first section: move it into its section"
            ));
        }
    }
    Ok(())
}

/// Refuses a line without effect, if its author may have meant a vital setting.
fn check_ignored(key: &Key<'_>, may_be_password: bool) -> Result<(), String> {
    let mut settings = [PASSWORD, DATA_DIRECTORY].into_iter();
    let Some(setting) = settings.find(|setting| setting.resembles(key)) else {
        return Ok(());
    };
    // A longer word may be the key and the password without a space.
    let name = (!may_be_password && setting.is_named(key.name)).then_some(key.name);
    Err(no_effect(&setting, key.line, name))
}

fn no_effect(setting: &VitalSetting, line: usize, name: Option<&str>) -> String {
    let name = name.map(|name| format!(" ({name})")).unwrap_or_default();
    format!(
        "line {line}{name} looks like {}, but has no effect: write {} = VALUE in the section [Cluster], or delete \
         the line",
        setting.description, setting.key
    )
}
