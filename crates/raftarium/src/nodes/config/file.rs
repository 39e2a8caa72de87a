//! Reads a config file as people and their editors write it.

use crate::error::Error;
use crate::nodes::config::ini_keys;
use crate::nodes::config::legacy::{self, ParseMode};
use crate::nodes::config::{Config, Protocol, host_of, is_loopback, node_directory, number};
use crate::nodes::data_directory::is_used;
use raft_node::Member;
use std::net::IpAddr;
use std::path::{Path, PathBuf};

impl Config {
    /// Reads `cluster.toml`, or a legacy `raft.ini`.
    pub(crate) fn read(path: &Path) -> Result<Self, Error> {
        let bytes = std::fs::read(path).map_err(Error::read(path))?;
        parse(&bytes, path, std::env::home_dir().as_deref()).map_err(|problem| Error::Results {
            path: path.to_path_buf(),
            problem,
        })
    }
}

fn parse(bytes: &[u8], path: &Path, home: Option<&Path>) -> Result<Config, String> {
    let text = &*raft_sim::text_file::decode(bytes);
    if text.contains('\0') {
        // The parser would quote it, and it may be a backup with the store's values.
        return Err("it is not a text file in UTF-8: if it is the config file, save it as UTF-8".to_owned());
    }
    let config_directory = path.parent().unwrap_or(Path::new("."));
    let extension = path.extension().unwrap_or_default();
    let (mut config, former_data) = if extension.eq_ignore_ascii_case("ini") {
        parse_ini(text, config_directory).map_err(|problem| without_password(&problem))?
    } else {
        let config: Config = toml::from_str(text)
            .map_err(|error| pasted_character(text).unwrap_or_else(|| describe(&error, text)))?;
        let data = config.data.clone();
        (config, Some(data))
    };
    if str::from_utf8(bytes).is_err() {
        check_encoding(&config, text)?;
    }
    for warning in &mut config.warnings {
        *warning = without_password(warning);
    }
    check_numbers(&config)?;
    check_no_password_in_addresses(&config)?;
    check_transport(&config)?;
    // An empty password counts as none, and nodes without a password refuse clients that send one.
    config.password.take_if(|password| password.is_empty());
    config.name.take_if(|name| name.is_empty());
    clean_addresses(&mut config);
    warn_of_local_sentinel_addresses(&mut config);
    resolve_directories(&mut config, config_directory, home);
    if let Some(former) = former_data {
        keep_former_data(&mut config, &join(config_directory, &former));
    }
    for warning in &mut config.warnings {
        *warning = format!("{}: {warning}", path.display());
    }
    Ok(config)
}

/// Gives the position of an error. The parser would quote its line, which may have the password.
fn describe(error: &toml::de::Error, text: &str) -> String {
    let Some(before) = error.span().and_then(|span| text.get(..span.start)) else {
        return error.message().to_owned();
    };
    let line = before.matches('\n').count() + 1;
    let line_start = before.rsplit('\n').next().unwrap_or_default();
    let column = line_start.chars().count() + 1;
    // A message about a value of the wrong type quotes that value.
    let problem = if line_start
        .trim_start()
        .trim_start_matches(['"', '\''])
        .starts_with("password")
    {
        "write the password between single quotes, as in password = '...'"
    } else {
        error.message()
    };
    let advice = if problem.starts_with("unknown field") && problem.contains("`joins`") {
        ". Settings of the whole cluster go at the top of the file, above the first section"
    } else {
        ""
    };
    without_password(&format!("line {line}, column {column}: {problem}{advice}"))
}

/// Shortens a message that quotes the file. What stands before an `@` may be the password in a URL.
fn without_password(message: &str) -> String {
    let Some((before, after)) = message.rsplit_once('@') else {
        return message.to_owned();
    };
    let quote_start = before.find(['"', '`', '[']).map_or(0, |quote| quote + 1);
    format!("{}...@{after}", &before[..quote_start])
}

/// Names a character from a web page or a word processor that breaks the syntax. The parser would quote a line that
/// looks right.
fn pasted_character(text: &str) -> Option<String> {
    let lookalike = |character: char| match character {
        '\u{ad}' | '\u{200b}'..='\u{200f}' | '\u{2060}' | '\u{feff}' => {
            Some(("an invisible character", "delete it"))
        }
        '\u{2018}'..='\u{201f}' => Some(("a typographic quote", "replace it with \"")),
        '\u{80}'.. if character.is_whitespace() => {
            Some(("a special space", "replace it with an ordinary space"))
        }
        _ => None,
    };
    let error = text.parse::<toml::Table>().err()?;
    let row = text.get(..error.span()?.start)?.matches('\n').count();
    let (mut quote, mut characters) = (None, text.lines().nth(row)?.chars().zip(1..));
    // Strings and comments may contain any of these characters.
    while let Some((character, column)) = characters.next() {
        match (quote, character) {
            (None, '#') => break,
            (None, '"' | '\'') => quote = Some(character),
            (Some('"'), '\\') => _ = characters.next(),
            (Some(_), _) => quote = quote.filter(|quote| *quote != character),
            (None, _) => {
                if let Some((name, advice)) = lookalike(character) {
                    let (line, code) = (row + 1, u32::from(character));
                    return Some(format!(
                        "line {line}, column {column} has {name} (U+{code:04X}): {advice}"
                    ));
                }
            }
        }
    }
    None
}

/// Bytes of another encoding, such as Latin-1, do no harm in a comment. In a password or a path, a guess would.
fn check_encoding(config: &Config, text: &str) -> Result<(), String> {
    let values = toml::to_string(config).unwrap_or_default();
    // `raft.ini` has other keys than `config`.
    let pairs = text.lines().filter_map(|line| line.split_once(['=', ':']));
    let mut pairs = pairs.filter(|(key, _)| !key.trim().starts_with(['#', ';']));
    let is_damaged = |text: &str| text.contains(char::REPLACEMENT_CHARACTER);
    let key = pairs.find(|(_, value)| is_damaged(value.split(" #").next().unwrap_or(value)));
    match is_damaged(&values).then(|| key.map_or("a key", |(key, _)| key.trim())) {
        Some(key) => Err(format!(
            "the value of `{key}` is not UTF-8: save the file as UTF-8"
        )),
        None => Ok(()),
    }
}

/// Returns the config, and the data directory that earlier versions read from the same text.
fn parse_ini(text: &str, config_directory: &Path) -> Result<(Config, Option<PathBuf>), String> {
    ini_keys::check(text)?;
    let read = legacy::read(text, ParseMode::Current);
    let former = legacy::read(text, ParseMode::Former).ok().filter(|former| {
        let data = join(config_directory, &former.data);
        let mut nodes = former.nodes_by_number().into_iter();
        nodes.any(|(node, _)| is_used(&node_directory(&data, node)))
    });
    let Some(mut former) = former else {
        return Ok((read?, None));
    };
    let data = Some(former.data.clone());
    match read {
        Ok(mut config) => {
            // The data belongs to these numbers, and they identify the cluster.
            if !config.nodes.keys().eq(former.nodes.keys()) {
                let numbers: Vec<_> = former.nodes.keys().map(String::as_str).collect();
                config.warnings.push(format!(
                    "the nodes keep the numbers {}, with which an earlier version saved their data: correct each Id",
                    numbers.join(", ")
                ));
                config.nodes = former.nodes;
            }
            Ok((config, data))
        }
        // Earlier versions have missed some passwords, and a node must not run without its own.
        Err(problem) if former.password.is_none() && ini_keys::has_password(text) => Err(problem),
        Err(problem) => {
            former.warnings = vec![format!(
                "{problem}. Until that is corrected, the file is read as by the version that saved the data, \
                 which ignores keys in lower case"
            )];
            Ok((former, data))
        }
    }
}

fn check_numbers(config: &Config) -> Result<(), String> {
    if config.nodes.is_empty() {
        return Err("it names no nodes".to_owned());
    }
    if let Some(name) = config.nodes.keys().find(|name| number(name).is_none()) {
        return Err(format!(
            "a node has a number from 1 on, such as [nodes.1]; got {name:?}"
        ));
    }
    match config
        .nodes_by_number()
        .windows(2)
        .find(|pair| pair[0].0 == pair[1].0)
    {
        Some(pair) => Err(format!("two nodes have the number {}", pair[0].0)),
        None => Ok(()),
    }
}

fn check_no_password_in_addresses(config: &Config) -> Result<(), String> {
    for (number, node) in &config.nodes {
        for (key, address) in [
            ("raft", Some(&node.raft)),
            ("redis", node.redis.as_ref()),
            ("http", node.http.as_ref()),
            ("fan_out", node.fan_out.as_ref()),
            ("listen", node.listen.as_ref()),
        ] {
            if address.is_some_and(|address| Member::check_address(address).is_err()) {
                return Err(format!(
                    "`{key}` of node {number} seems to contain a user or a password: write only the address there. \
                     `password` is a setting of the whole cluster, at the top of the file"
                ));
            }
        }
    }
    Ok(())
}

fn check_transport(config: &Config) -> Result<(), String> {
    let problem = match config.transport {
        Protocol::ZeroMq if config.certificates.is_some() => {
            "ZeroMQ cannot use `certificates`: remove them, or choose the transport \"tcp\", \"udp\" or \"grpc\""
        }
        Protocol::ZeroMq => return Ok(()),
        _ if config.nodes.values().all(|node| node.fan_out.is_none()) => return Ok(()),
        _ => "`fan_out` needs transport = \"zeromq\"",
    };
    Err(problem.to_owned())
}

/// Turns URLs into `HOST:PORT`. Other forms get only a warning, because the other nodes may still work.
fn clean_addresses(config: &mut Config) {
    for (number, node) in &mut config.nodes {
        for (key, address) in [
            ("raft", Some(&mut node.raft)),
            ("redis", node.redis.as_mut()),
            ("http", node.http.as_mut()),
            ("fan_out", node.fan_out.as_mut()),
        ] {
            let Some(address) = address else { continue };
            let text = address.trim().trim_end_matches('/');
            let fits = |scheme: String| {
                [key, "tcp"].contains(&&*scheme) || config.client_tls && scheme.strip_suffix('s') == Some(key)
            };
            *address = match text.split_once("://") {
                Some((scheme, rest)) if fits(scheme.to_lowercase()) => rest.to_owned(),
                _ => text.to_owned(),
            };
            let is_valid = address.rsplit_once(':').is_some_and(|(host, port)| {
                !host.is_empty() && !host.contains(['/', ' ']) && port.parse::<u16>().is_ok()
            });
            if !is_valid {
                config.warnings.push(format!(
                    "`{key}` of node {number} must be HOST:PORT, such as 10.0.0.1:7001"
                ));
            }
        }
    }
}

/// Warns of a Redis port on all interfaces, if the file has no address of its node for other machines.
fn warn_of_local_sentinel_addresses(config: &mut Config) {
    let is_unspecified = |address: &str| {
        host_of(address)
            .parse()
            .is_ok_and(|ip: IpAddr| ip.is_unspecified())
    };
    for (number, node) in &config.nodes {
        if node.redis.as_deref().is_some_and(is_unspecified)
            && let Some(named) = node.announced_redis()
            && (is_unspecified(&named) || is_loopback(host_of(&named)))
        {
            config.warnings.push(format!(
                "Sentinel names {named} for node {number}, which clients on other machines cannot reach: put the \
                 machine's address into `redis`, and add `listen = \"0.0.0.0\"`"
            ));
        }
    }
}

/// Expands `~`, and makes relative paths start at the config file.
fn resolve_directories(config: &mut Config, config_directory: &Path, home: Option<&Path>) {
    let warnings = &mut config.warnings;
    let mut resolve = |path: &Path| {
        if let (Ok(rest), Some(home)) = (path.strip_prefix("~"), home) {
            return join(home, rest);
        }
        if path.to_string_lossy().starts_with(['~', '$', '%']) {
            warnings.push(format!("{} is not expanded: write the full path", path.display()));
        }
        join(config_directory, path)
    };
    config.data = resolve(&config.data);
    if let Some(certificates) = &mut config.certificates {
        let (former, resolved) = (join(config_directory, certificates), resolve(certificates));
        let keeps_former = former != resolved && is_used(&former);
        if keeps_former {
            warnings.push(old_directory_warning(&former, &resolved));
        }
        *certificates = if keeps_former { former } else { resolved };
    }
}

/// Lets each node that has data in `former`, where an earlier version put it, continue with that data.
fn keep_former_data(config: &mut Config, former: &Path) {
    let nodes: Vec<_> = config.nodes_by_number().iter().map(|(node, _)| *node).collect();
    for node in nodes {
        let (old, new) = (node_directory(former, node), config.data_directory_of(node));
        if old != new && is_used(&old) {
            config.warnings.push(old_directory_warning(&old, &new));
            config.former_data.insert(node, old);
        }
    }
}

fn old_directory_warning(old: &Path, new: &Path) -> String {
    format!(
        "using {}, because an earlier version did. This file means {}: stop the node, and move the directory \
         there",
        old.display(),
        new.display()
    )
}

/// Joins paths, without the `.` that would only make messages longer.
fn join(base: &Path, path: &Path) -> PathBuf {
    base.join(path).components().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const NODE: &str = "[nodes.1]\nraft = \"127.0.0.1:9001\"\n";
    const INI: &str = "[Cluster]\n[Nodes]\nNode1 = A\nNode2 = B\n[Node.A]\nPort = 1\n[Node.B]\nPort = 2\n";

    fn toml(bytes: impl AsRef<[u8]>) -> Result<Config, String> {
        parse(
            bytes.as_ref(),
            Path::new("/missing/cluster.toml"),
            Some(Path::new("/home/ada")),
        )
    }

    /// Reads a file in a directory in which `used` has data. Paths in the result are relative to that directory.
    fn with_data(name: &str, text: &str, used: &str) -> (Config, [PathBuf; 2]) {
        let root = std::env::temp_dir().join(format!("raftarium-config-{}-{name}", std::process::id()));
        std::fs::create_dir_all(root.join(used)).unwrap();
        std::fs::write(root.join(used).join("identity"), "").unwrap();
        let config = parse(text.as_bytes(), &root.join(name), Some(&root.join("home")));
        std::fs::remove_dir_all(&root).unwrap();
        let config = config.unwrap();
        let data = [1, 2].map(|node| {
            config
                .data_directory_of(node)
                .strip_prefix(&root)
                .unwrap()
                .to_owned()
        });
        (config, data)
    }

    #[test]
    fn binary_file_is_not_quoted() {
        let error = toml(b"raft\x03\0\0\0secret").unwrap_err();
        assert!(
            error.contains("not a text file") && !error.contains("secret"),
            "{error}"
        );
    }

    #[test]
    fn config_in_utf_16_is_the_same_as_in_utf_8() {
        let text = format!("password = \"Schlüssel\"\r\n{NODE}");
        for order in [u16::to_le_bytes, u16::to_be_bytes] {
            let bytes: Vec<_> = format!("\u{feff}{text}").encode_utf16().flat_map(order).collect();
            assert_eq!(toml(&bytes).unwrap(), toml(&text).unwrap());
            assert!(toml(&bytes[2..]).unwrap_err().contains("save it as UTF-8"));
        }
    }

    #[test]
    fn latin_1_is_accepted_in_comments_and_rejected_in_values() {
        assert!(toml([b"# f\xfcr Tests\n", NODE.as_bytes()].concat()).is_ok());
        assert_eq!(
            toml([b"password = \"f\xfcr\"\n", NODE.as_bytes()].concat()).unwrap_err(),
            "the value of `password` is not UTF-8: save the file as UTF-8"
        );
        let (head, rest) = INI.split_once("[Cluster]\n").unwrap();
        let ini = [
            head.as_bytes(),
            b"[Cluster]\nDataDirectory = d\xe4ta\n",
            rest.as_bytes(),
        ]
        .concat();
        let error = parse(&ini, Path::new("/missing/raft.ini"), None).unwrap_err();
        assert!(error.contains("`DataDirectory` is not UTF-8"), "{error}");
    }

    #[test]
    fn tilde_is_the_home_directory_and_variables_get_a_warning() {
        let config = toml(format!("data = \"~/data\"\ncertificates = \"~\"\n{NODE}")).unwrap();
        assert_eq!(config.data_directory_of(1), Path::new("/home/ada/data/node-1"));
        assert_eq!(config.certificates.unwrap(), Path::new("/home/ada"));
        assert!(config.warnings.is_empty());
        let config = toml(format!("data = \"$HOME/data\"\n{NODE}")).unwrap();
        assert!(config.warnings[0].contains("$HOME/data is not expanded"));
    }

    #[test]
    fn address_may_be_a_url() {
        let config = toml(format!("{NODE}http = \"http://a:1/\"\nredis = \"redis://a:2\"\n")).unwrap();
        assert_eq!(config.nodes["1"].http.as_deref(), Some("a:1"));
        assert_eq!(config.nodes["1"].redis.as_deref(), Some("a:2"));
        assert!(config.warnings.is_empty());
        let urls = "http = \"https://a:1\"\nredis = \"rediss://a:2\"\n";
        let config = toml(format!("client_tls = true\n{NODE}{urls}")).unwrap();
        assert_eq!(config.nodes["1"].http.as_deref(), Some("a:1"));
        assert_eq!(config.nodes["1"].redis.as_deref(), Some("a:2"));
        for address in [
            "a",
            ":1",
            "a:99999",
            "redis://a:1",
            "http://a:1/v1",
            "https://a:1",
        ] {
            let config = toml(format!("{NODE}http = \"{address}\"\n")).unwrap();
            assert!(config.warnings[0].contains("`http` of node 1 must be HOST:PORT"));
        }
    }

    #[test]
    fn sentinel_names_the_host_of_raft_in_place_of_all_interfaces_or_warns() {
        for (raft, redis, named, warns) in [
            ("a", "b", "b", false),
            ("127.0.0.1", "127.0.0.1", "127.0.0.1", false),
            ("10.0.0.1", "0.0.0.0", "10.0.0.1", false),
            ("a", "[::]", "a", false),
            ("[fd00::1]", "[::]", "[fd00::1]", false),
            ("[fd00::1]", "0.0.0.0", "0.0.0.0", true),
            ("0.0.0.0", "0.0.0.0", "0.0.0.0", true),
            ("127.0.0.1", "0.0.0.0", "127.0.0.1", true),
            ("localhost", "0.0.0.0", "localhost", true),
        ] {
            let text = format!("[nodes.1]\nraft = \"{raft}:1\"\nredis = \"{redis}:2\"\n");
            let config = toml(&text).unwrap();
            assert_eq!(config.redis_addresses()[0].1, format!("{named}:2"), "{text}");
            assert_eq!(config.warnings.len(), usize::from(warns), "{text}");
            let certified = crate::nodes::client_tls::names(&config, &config.nodes["1"]);
            assert!(certified.contains(named.trim_matches(['[', ']'])), "{text}");
        }
    }

    #[test]
    fn node_keeps_the_directory_in_which_an_earlier_version_saved_its_data() {
        let ini = |line: &str| INI.replace("[Cluster]\n", &format!("[Cluster]\n{line}\n"));
        let tilde = format!("data = \"~/data\"\n{NODE}");
        for (name, text, old, new) in [
            ("tilde.toml", tilde, "~/data/node-1", "home/data/node-2"),
            ("case.ini", ini("datadirectory = data"), "node-1", "data/node-2"),
            (
                "comment.ini",
                ini("DataDirectory = d ; disk"),
                "d ; disk/node-1",
                "d/node-2",
            ),
        ] {
            let (config, data) = with_data(name, &text, old);
            assert_eq!(data, [old, new].map(PathBuf::from));
            assert!(config.warnings[0].contains(old), "{:?}", config.warnings);
        }
    }

    #[test]
    fn nodes_keep_the_numbers_with_which_an_earlier_version_saved_their_data() {
        for (name, line, numbers) in [
            ("id.ini", "id = 7", &["1", "2"][..]),
            ("twice.ini", "Id = 1", &["1"]),
        ] {
            let (config, _) = with_data(name, &format!("{INI}{line}\n"), "node-1");
            assert_eq!(config.nodes.keys().collect::<Vec<_>>(), numbers);
            assert_eq!(config.warnings.len(), 1);
        }
    }

    #[test]
    fn pasted_character_that_breaks_the_syntax_is_named() {
        for (line, part) in [
            ("name =\u{a0}\"a\"", "column 7 has a special space (U+00A0)"),
            ("name\u{202f}= \"a\"", "column 5 has a special space (U+202F)"),
            ("\u{a0}\u{a0}name = \"a\"", "column 1 has a special space"),
            ("name = \"ä\u{a0}\"\u{a0}", "column 12 has a special space"),
            ("\u{a0}", "column 1 has a special space"),
            ("name = \u{200b}\"a\"", "column 8 has an invisible character"),
            ("name = “a”", "column 8 has a typographic quote"),
        ] {
            let error = toml(format!("#\u{a0}\r\n{line}\r\n{NODE}")).unwrap_err();
            assert!(error.contains(&format!("line 2, {part}")), "{line}: {error}");
        }
    }

    #[test]
    fn pasted_character_in_a_value_or_comment_is_kept_and_not_blamed() {
        let config = toml(format!("password = \"“a\u{a0}\"\n{NODE}")).unwrap();
        assert_eq!(config.password.unwrap(), "“a\u{a0}");
        for line in ["name = a #\u{a0}", "title = \"“\u{a0}\""] {
            let error = toml(format!("{line}\n{NODE}")).unwrap_err();
            assert!(!error.contains("U+"), "{error}");
        }
    }

    #[test]
    fn error_on_the_line_of_the_password_gives_its_position_and_nothing_of_it() {
        for line in [
            "password = 7531hunter",
            "password = \"7531hunter",
            "password = \"7531\\hunter\"",
            "password = 7531",
            "\"password\" = [\"7531\"]",
            "password: 7531hunter",
            "secret = \"7531hunter\"",
            "name = \"a\" password = \"7531hunter\"",
        ] {
            let error = toml(format!("# a\r\n{line}\r\n{NODE}")).unwrap_err();
            assert!(error.starts_with("line 2, column "), "{error}");
            assert!(!error.contains("7531") && !error.contains("hunter"), "{error}");
        }
    }

    #[test]
    fn password_in_an_address_is_refused_and_not_repeated() {
        let ini = |text: String| parse(text.as_bytes(), Path::new("/missing/raft.ini"), None);
        for url in ["redis://:hunter@host:7001", "hunter:a@b/hunter@host:7001"] {
            for read in [
                toml(format!("{NODE}redis = \"{url}\"")),
                toml(format!("{NODE}http = \"{url}\"")),
                toml(format!("{NODE}listen = \"{url}\"")),
                toml(format!("[nodes.1]\nraft = \"{url}\"")),
                toml(format!("transport = \"zeromq\"\n{NODE}fan_out = \"{url}\"")),
                toml(format!("{NODE}redis = \"host:7001?password=hunter\"")),
                toml(format!("{NODE}redis = {url}")),
                toml(format!("[nodes]\n1 = \"{url}\"")),
                toml(format!("transport = \"{url}\"\n{NODE}")),
                ini(format!("{INI}Host = {url}")),
                ini(INI.replace("Port = 2", &format!("Port = {url}"))),
                ini(INI.replace("= B", &format!("= {url}"))),
            ] {
                let error = read.unwrap_err();
                assert!(!error.contains("hunter"), "{error}");
            }
        }
        let error = toml(format!("{NODE}redis = \"redis://:a@host:7001\"")).unwrap_err();
        assert!(error.starts_with("`redis` of node 1 "), "{error}");
        let warnings = ini(format!("{INI}hunter@host:7001")).unwrap().warnings;
        assert!(!warnings[0].contains("hunter"), "{warnings:?}");
    }

    #[test]
    fn password_and_paths_may_contain_an_at_sign() {
        let config = toml(format!("password = \"a@b=\"\ndata = \"$a@b\"\n{NODE}")).unwrap();
        assert_eq!(config.password.unwrap(), "a@b=");
        assert!(config.warnings[0].contains("$a@b is not expanded"));
    }

    #[test]
    fn old_ini_file_with_other_unknown_lines_is_read() {
        for line in [
            "Room = password",
            "Author = Ada",
            "Passive = yes",
            "Date = today",
            "DataCenter = west",
            "Database = 0",
            "LogDirectory = logs",
            "; Password = x",
            "the data of node B\nRoom = 1",
        ] {
            let (config, _) = with_data("other.ini", &format!("{INI}{line}\n"), "node-1");
            assert_eq!(config.nodes.len(), 2, "{line}");
        }
    }

    #[test]
    fn ini_file_whose_password_or_directory_would_be_ignored_is_refused_with_and_without_data() {
        let in_cluster = |lines: &str| INI.replace("[Cluster]\n", &format!("[Cluster]\n{lines}\n"));
        let root = std::env::temp_dir().join(format!("raftarium-config-{}-keys", std::process::id()));
        std::fs::create_dir_all(root.join("node-1")).unwrap();
        std::fs::write(root.join("node-1/identity"), "").unwrap();
        for (text, part) in [
            (in_cluster("Secret = hunter"), "line 2 has the unknown key Secret"),
            (in_cluster("DataFolder = d"), "unknown key DataFolder"),
            (in_cluster("Secret = hunter\nDebug"), "unknown key Secret"),
            (
                in_cluster("password = hunter\nDebug\nNodeCount = 2"),
                "line 3 is neither",
            ),
            (in_cluster("Password hunter\nNodeCount = 2"), "line 2 (Password)"),
            (
                in_cluster("requirepass hunter\nNodeCount = 2"),
                "line 2 (requirepass) looks like a password",
            ),
            (
                in_cluster("DataDirectory d\nNodeCount = 2"),
                "line 2 (DataDirectory) looks like a data directory",
            ),
            (in_cluster("Password =\n  hunter\nNodeCount = 2"), "line 3 looks"),
            (in_cluster("Passwordhunter\nNodeCount = 2"), "line 2 looks"),
            (format!("{INI}Pazword = hunter"), "line 9 (Pazword)"),
            (format!("{INI}Redis Password = hunter"), "line 9 looks"),
            (format!("{INI}data_dir = d"), "line 9 (data_dir)"),
            (format!("{INI}Data Directorx = d"), "looks like a data directory"),
            (format!("{INI}[Security]\nsecret: hunter"), "line 10 (secret)"),
            (in_cluster("Password hunter=1"), "line 2 has"),
            (in_cluster("Password-hunter=1"), "line 2 has an unknown key"),
            (in_cluster("Password =\n  hunter:2"), "line 3 has an unknown key"),
            (format!("{INI}[DEFAULT]\nSecret = hunter"), "unknown key Secret"),
            (format!("{INI}Password = hunter"), "only in the section [Cluster]"),
            (
                format!("Password = hunter\n{INI}"),
                "only in the section [Cluster]",
            ),
            (
                INI.replace("[Nodes]\n", "[Nodes]\nPassword = hunter\n"),
                "only in the section",
            ),
        ] {
            for directory in [&root, Path::new("/missing")] {
                let error = parse(text.as_bytes(), &directory.join("raft.ini"), None).unwrap_err();
                assert!(
                    error.contains(part) && !error.contains("hunter"),
                    "{text}: {error}"
                );
            }
        }
        std::fs::remove_dir_all(&root).unwrap();
    }

    #[test]
    fn any_ini_file_is_read_as_it_was_meant_and_damage_causes_no_panic() {
        let read = |bytes: &[u8]| parse(bytes, Path::new("/missing/raft.ini"), None);
        sweep::for_seeds(10_000, |rng| {
            let symbols: Vec<_> = (0..rng.u8(..8))
                .map(|_| ["=", ":", ";", " #", "\\", "[", "\u{e4}"][rng.usize(..7)])
                .collect();
            let password = format!("a{}z", symbols.concat());
            let ports = Vec::from_iter((1..=rng.u16(1..6)).map(|node| (node, 100 * node + rng.u16(..100))));
            let mut lines = vec![
                "[Cluster]".to_owned(),
                format!("Password={password}"),
                "[Nodes]".to_owned(),
            ];
            lines.extend(ports.iter().map(|(node, _)| format!("Node{node}=N{node}")));
            lines.extend(
                ports
                    .iter()
                    .flat_map(|(node, port)| [format!("[Node.N{node}]"), format!("Port={port}")]),
            );
            let mut text = ["", "\u{feff}"][rng.usize(..2)].to_owned();
            let end = ["\n", "\r\n", "\r"][rng.usize(..3)];
            for line in lines {
                let remark = if line.starts_with("Password") {
                    ""
                } else {
                    ["", " ; a", "\t# b=1"][rng.usize(..3)]
                };
                let line = line.replacen('=', ["=", " = ", ": "][rng.usize(..3)], 1);
                text.extend([
                    ["", "  "][rng.usize(..2)],
                    &line,
                    remark,
                    end,
                    ["", end][rng.usize(..2)],
                ]);
            }
            let config = read(text.as_bytes()).unwrap();
            assert_eq!(config.password, Some(password), "{text}");
            let addresses = config.nodes.values().map(|node| node.raft.clone());
            assert!(
                addresses.eq(ports.iter().map(|(_, port)| format!("127.0.0.1:{port}"))),
                "{text}"
            );
            let _ = read(&sweep::damaged(rng, text.as_bytes()));
        });
    }

    #[test]
    fn empty_password_counts_as_none() {
        assert_eq!(toml(format!("password = \"\"\n{NODE}")).unwrap().password, None);
    }

    #[test]
    fn error_quotes_the_invalid_part() {
        for (text, part) in [
            (format!("electoin_timeout_ms = 5\n{NODE}"), "electoin_timeout_ms"),
            (format!("transport = \"zmq\"\n{NODE}"), "`zeromq`"),
            (format!("{NODE}password = \"a\""), "go at the top"),
            (format!("{NODE}fan_out = \"a:1\""), "needs transport"),
            (
                format!("transport = \"zeromq\"\ncertificates = \"c\"\n{NODE}"),
                "cannot use `certificates`",
            ),
            (NODE.replace("nodes.1", "nodes.one"), "got \"one\""),
            (
                NODE.replace("nodes.1", "nodes.01") + NODE,
                "two nodes have the number 1",
            ),
        ] {
            let error = toml(text).unwrap_err();
            assert!(error.contains(part), "{error}");
        }
    }
}
