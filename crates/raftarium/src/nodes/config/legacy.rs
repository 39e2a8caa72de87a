//! Reads a legacy `raft.ini` config file.

use crate::nodes::config::ini_keys::NODE_KEYS;
use crate::nodes::config::{Config, NodeConfig};
use ini::Ini;
use std::collections::BTreeMap;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ParseMode {
    /// Ignores case and comments after values, and applies `[DEFAULT]`.
    Current,
    /// As earlier versions read the file, to find the data that they saved.
    Former,
}

/// Converts the text of the file. It contains one port for each node, which the other nodes use. The node's
/// port for Redis is this number plus 1000, and its port for HTTP is this number plus 2000.
pub(super) fn read(text: &str, mode: ParseMode) -> Result<Config, String> {
    let text = match mode {
        ParseMode::Current => without_comments(text)?,
        ParseMode::Former => text.to_owned(),
    };
    // Do not treat backslashes as escapes, because they are part of Windows paths.
    let ini = Ini::load_from_str_noescape(&text).map_err(|error| error.to_string())?;
    let file = File { ini, mode };
    let nodes = file.nodes()?;
    let count = file.number("Cluster", "NodeCount")?;
    if let Some(count) = count.filter(|count| *count != nodes.len() as u64) {
        return Err(format!("NodeCount is {count}, but [Nodes] names {}", nodes.len()));
    }
    let debug = file.get("Cluster", "Debug")?.unwrap_or_default().to_lowercase();
    Ok(Config {
        data: file.get("Cluster", "DataDirectory")?.unwrap_or(".").into(),
        password: file.get("Cluster", "Password")?.map(str::to_owned),
        election_timeout_ms: file.number("Cluster", "ElectionTimeout")?,
        heartbeat_interval_ms: file.number("Cluster", "HeartbeatInterval")?,
        debug: ["1", "true", "yes", "on"].contains(&&*debug),
        nodes,
        warnings: file.warnings(),
        ..Config::default()
    })
}

/// Removes comments, except after a password, which may contain any character.
fn without_comments(text: &str) -> Result<String, String> {
    let mut stripped = String::new();
    for (number, line) in (1..).zip(text.replace("\r\n", "\n").split(['\n', '\r'])) {
        let line = line.trim();
        match line.split_once(['=', ':']) {
            _ if line.is_empty() || line.starts_with([';', '#']) => {}
            _ if line.starts_with('[') => stripped += line.split_inclusive(']').next().unwrap_or(line),
            Some((key, _)) if key.trim().eq_ignore_ascii_case("Password") => stripped += line,
            Some((key, value)) => stripped.extend([key, "=", before_comment(value)]),
            None => return Err(format!("line {number} is neither `[Section]` nor `Key = value`")),
        }
        // Without the space, the parser would join a path that ends in a backslash with the next line.
        stripped += " \n";
    }
    Ok(stripped)
}

/// Returns a value up to the first `;` or `#` that follows a space and is not in quotes.
fn before_comment(value: &str) -> &str {
    let value = value.trim();
    let quote = value.chars().next().filter(|first| ['"', '\''].contains(first));
    let quoted = quote.and_then(|quote| value.match_indices(quote).nth(1));
    let from = quoted.map_or(0, |(end, _)| end);
    let mut marks = value.match_indices([';', '#']).map(|(at, _)| at);
    let comment = marks.find(|at| *at >= from && value[..*at].ends_with([' ', '\t']));
    value[..comment.unwrap_or(value.len())].trim_end()
}

struct File {
    ini: Ini,
    mode: ParseMode,
}

impl File {
    fn is_same(&self, one: &str, other: &str) -> bool {
        one == other || self.mode == ParseMode::Current && one.eq_ignore_ascii_case(other)
    }

    /// Returns the keys and values of a section.
    fn section(&self, name: &str) -> Result<Vec<(&str, &str)>, String> {
        let all = self.ini.iter();
        let mut parts: Vec<_> = all
            .filter(|(section, _)| section.is_some_and(|section| self.is_same(section, name)))
            .collect();
        if parts.is_empty() {
            return Err(format!("the section [{name}] is missing"));
        }
        if self.mode == ParseMode::Former {
            parts.truncate(1);
        }
        Ok(parts.into_iter().flat_map(|(_, part)| part.iter()).collect())
    }

    fn get(&self, section: &str, key: &str) -> Result<Option<&str>, String> {
        let has_key = |(name, _): &(&str, &str)| self.is_same(name, key);
        let own = self.section(section)?.into_iter().filter(has_key);
        let mut values = own.map(|(_, value)| value);
        let first = values.next();
        if self.mode == ParseMode::Former {
            return Ok(first);
        }
        if values.any(|other| Some(other) != first) {
            return Err(format!("[{section}] has two values for {key}"));
        }
        let default = self.section("DEFAULT").into_iter().flatten().find(has_key);
        Ok(first.or(default.map(|(_, value)| value)))
    }

    fn number(&self, section: &str, key: &str) -> Result<Option<u64>, String> {
        let value = self.get(section, key)?.map(str::trim);
        let number = value.map(str::parse).transpose();
        number.map_err(|_| format!("{key} needs a number; got {:?}", value.unwrap_or_default()))
    }

    fn nodes(&self) -> Result<BTreeMap<String, NodeConfig>, String> {
        let mut nodes = BTreeMap::new();
        for (key, label) in self.section("Nodes")? {
            let name = format!("Node.{label}");
            let in_key = match key.split_at_checked(4) {
                Some((word, number)) if self.is_same(word, "Node") => number,
                _ => key,
            };
            let id = self.number(&name, "Id")?.or_else(|| in_key.parse().ok());
            let id = id.ok_or_else(|| format!("[{name}] needs an Id"))?;
            let host = self.get(&name, "Host")?.unwrap_or("127.0.0.1");
            let port = self
                .number(&name, "Port")?
                .and_then(|port| u16::try_from(port).ok());
            let port = port.ok_or_else(|| format!("[{name}] needs a Port"))?;
            let address_at_offset =
                |offset: u16| port.checked_add(offset).map(|port| format!("{host}:{port}"));
            let node = NodeConfig {
                raft: format!("{host}:{port}"),
                redis: address_at_offset(1_000),
                http: address_at_offset(2_000),
                fan_out: None,
                listen: None,
                joins: false,
            };
            if nodes.insert(id.to_string(), node).is_some() && self.mode == ParseMode::Current {
                return Err(format!("[{name}] has the Id {id}, and so does another node"));
            }
        }
        Ok(nodes)
    }

    /// Lists what has no effect, or may not have the intended one.
    fn warnings(&self) -> Vec<String> {
        let mut warnings = Vec::new();
        let listed = self.section("Nodes").unwrap_or_default();
        let is_node = |name: &str| {
            listed
                .iter()
                .any(|(_, label)| self.is_same(name, &format!("Node.{label}")))
        };
        for (section, values) in self.ini.iter().filter(|(_, values)| !values.is_empty()) {
            let name = section.unwrap_or_default();
            if is_node(name) {
                let list = NODE_KEYS.join(", ");
                let keys = values.iter().map(|(key, _)| key);
                let unknown = keys.filter(|key| !NODE_KEYS.iter().any(|known| self.is_same(key, known)));
                warnings
                    .extend(unknown.map(|key| format!("{key} in [{name}] is ignored: the keys are {list}")));
            } else if !["Cluster", "DEFAULT", "Nodes"]
                .iter()
                .any(|known| self.is_same(name, known))
            {
                warnings.push(format!("[{name}] is ignored: it is no node that [Nodes] lists"));
            }
        }
        if let Ok(Some(password)) = self.get("Cluster", "Password")
            && before_comment(password) != password.trim()
        {
            warnings.push("what looks like a comment after Password is part of the password".to_owned());
        }
        warnings
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SAMPLE_INI: &str = "[Cluster]\nElectionTimeout = 500\nHeartbeatInterval = 100\nNodeCount = 2\nStorageClass = FileStorage\n\
                        DataDirectory = data\nDebug = True\n[Nodes]\nNode1 = A\nNode2 = B\n[Node.A]\nLabel = first\nId = 1\nHost = \
                        127.0.0.1\nPort = 5001\n[Node.B]\nId = 2\nHost = 127.0.0.1\nPort = 5002\n";

    fn read(text: &str) -> Result<Config, String> {
        super::read(text, ParseMode::Current)
    }

    #[test]
    fn case_comments_and_line_ends_change_nothing() {
        let plain = read(SAMPLE_INI).unwrap();
        assert!(plain.warnings.is_empty(), "{:?}", plain.warnings);
        let without_ids = SAMPLE_INI.replace("Id = 1\n", "").replace("Id = 2\n", "");
        for text in [
            SAMPLE_INI.to_lowercase(),
            without_ids.to_lowercase(),
            SAMPLE_INI.replace('\n', " ; why\n"),
            SAMPLE_INI.replace('\n', "\t# why\r\n  ; more\r\n  "),
            SAMPLE_INI.replace('\n', "\r"),
            SAMPLE_INI.replace("= data", ": \"data\" ; why"),
            SAMPLE_INI.replace("DataDirectory = data\n", "") + "[DEFAULT]\nDataDirectory = data\n",
        ] {
            assert_eq!(read(&text).unwrap(), plain, "{text}");
        }
    }

    #[test]
    fn comment_marks_in_quotes_in_words_and_in_passwords_are_kept() {
        for (value, data) in [
            ("\"a ; b\" ; c", "a ; b"),
            ("a#1", "a#1"),
            ("C:\\data\\", "C:\\data\\"),
        ] {
            let config = read(&SAMPLE_INI.replace("= data", &format!("= {value}"))).unwrap();
            assert_eq!(config.data.to_str(), Some(data));
        }
        let config = read(&SAMPLE_INI.replace("Debug = True", "password = a #b")).unwrap();
        assert_eq!(config.password.as_deref(), Some("a #b"));
        assert!(config.warnings[0].contains("part of the password"));
    }

    #[test]
    fn ignored_keys_and_sections_get_a_warning() {
        for (text, warning) in [
            (format!("{SAMPLE_INI}Room = x\n"), "Room in [Node.B] is ignored"),
            (format!("{SAMPLE_INI}[Node.C]\nPort = 1\n"), "[Node.C] is ignored"),
        ] {
            let warnings = read(&text).unwrap().warnings;
            assert!(
                warnings.len() == 1 && warnings[0].starts_with(warning),
                "{warnings:?}"
            );
        }
    }

    #[test]
    fn old_ini_file_is_converted_to_config() {
        let read = read(SAMPLE_INI).unwrap();
        assert_eq!(read.nodes.keys().collect::<Vec<_>>(), ["1", "2"]);
        assert_eq!(read.nodes["2"].raft, "127.0.0.1:5002");
        assert_eq!(
            (read.election_timeout_ms, read.heartbeat_interval_ms, read.debug),
            (Some(500), Some(100), true)
        );
    }

    #[test]
    fn old_ini_file_can_have_a_password() {
        assert_eq!(read(SAMPLE_INI).unwrap().password, None);
        let with_password = SAMPLE_INI.replace("[Cluster]\n", "[Cluster]\nPassword = x\n");
        assert_eq!(read(&with_password).unwrap().password.as_deref(), Some("x"));
    }

    #[test]
    fn error_for_an_old_ini_file_says_which_value_is_missing_or_invalid() {
        for (from, to, error) in [
            (
                "Id = 2",
                "Id = 1",
                "[Node.B] has the Id 1, and so does another node",
            ),
            ("Id = 2", "Id = 2\nid = 3", "[Node.B] has two values for Id"),
            (
                "Debug = True",
                "Debug",
                "line 7 is neither `[Section]` nor `Key = value`",
            ),
            ("Port = 5002", "", "[Node.B] needs a Port"),
            ("Node2 = B", "Node2 = C", "the section [Node.C] is missing"),
            (
                "NodeCount = 2",
                "NodeCount = 3",
                "NodeCount is 3, but [Nodes] names 2",
            ),
            (
                "ElectionTimeout = 500",
                "ElectionTimeout = soon",
                "ElectionTimeout needs a number; got \"soon\"",
            ),
        ] {
            assert_eq!(read(&SAMPLE_INI.replace(from, to)).unwrap_err(), error);
        }
    }
}
