//! Start parameters from the page's address, such as `?seed=7f3a&nodes=5&speed=1/50`. An invalid value
//! produces an error message and is replaced by the default.

use crate::modes::place::decoded;
use crate::playback::clock::{Speed, SpeedError};
use crate::visit::embedding::{Embed, parse_flag};
use crate::visit::texts;
use raft_narration::conditions::variant::Variant;
use raft_sim::Settings;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Start {
    pub settings: Settings,
    pub seed: Option<u64>,
    pub variant: Option<Variant>,
    /// `true` if the address contains `seed`, `nodes`, `raft` or `writing`, even if they equal the defaults.
    pub requests_run: bool,
    /// `true` if the client keeps writing from the start.
    pub writing: bool,
    pub speed: Option<Speed>,
    /// The embedding options, if the page is embedded in another one.
    pub embed: Option<Embed>,
    /// Set if the page watches a real cluster: the token that the program serving the page expects in
    /// requests.
    pub live: Option<String>,
    /// An error message for each invalid value.
    pub errors: Vec<String>,
}

/// Maximum number of characters of an invalid value that an error message quotes.
const QUOTED_CHARS_MAX: usize = 24;
/// Maximum length of the address's query, in bytes. A longer query is ignored, with an error message.
const QUERY_BYTES_MAX: usize = 8 * 1024;

impl Start {
    /// Returns `true` if the address contains parameters for the run or the embedding. Language and theme do
    /// not count. `web/first-picture.js` has the same rule.
    pub(crate) const fn has_params(&self) -> bool {
        let runs = self.requests_run || self.live.is_some();
        runs || self.speed.is_some() || self.embed.is_some() || !self.errors.is_empty()
    }

    /// Returns the speed if neither the address nor the visitor has chosen one. The page around a frame relies
    /// on a steady speed.
    pub(crate) fn default_speed(&self) -> Speed {
        if self.writing || self.embed.is_none() && self.live.is_none() {
            Speed::AUTO
        } else {
            Speed::default()
        }
    }

    /// Parses the query of an address, with or without the question mark.
    pub fn from_query(query: &str) -> Self {
        let mut start = Self {
            settings: standard_settings(),
            seed: None,
            variant: None,
            requests_run: false,
            writing: false,
            speed: None,
            embed: None,
            live: None,
            errors: Vec::new(),
        };
        let mut embed = Embed::default();
        let mut is_embedded = false;
        let mut embed_errors = Vec::new();
        if query.len() > QUERY_BYTES_MAX {
            start.errors.push(texts::address_too_long(QUERY_BYTES_MAX));
            return start;
        }
        for (name, value) in pairs(query) {
            match name.as_str() {
                "seed" => match parse_seed(&value) {
                    Some(seed) => (start.seed, start.requests_run) = (Some(seed), true),
                    None => start.errors.push(texts::bad_seed(&shown(&value))),
                },
                "nodes" => match value
                    .parse()
                    .ok()
                    .filter(|nodes| (1..=Settings::NODES_MAX).contains(nodes))
                {
                    Some(nodes) => (start.settings.nodes, start.requests_run) = (nodes, true),
                    None => start
                        .errors
                        .push(texts::bad_nodes(&shown(&value), Settings::NODES_MAX)),
                },
                "speed" => match Speed::parse(&value) {
                    Ok(speed) => start.speed = Some(speed),
                    Err(SpeedError::Unreadable) => start.errors.push(texts::bad_speed(&shown(&value))),
                    Err(SpeedError::OutOfRange) => start.errors.push(texts::speed_range(&shown(&value))),
                },
                "writing" => match parse_flag(&value) {
                    Some(on) => (start.writing, start.requests_run) = (on, true),
                    None => start.errors.push(texts::bad_choice(&name, &shown(&value))),
                },
                "raft" => match Variant::parse(&value) {
                    Some(variant) => (start.variant, start.requests_run) = (Some(variant), true),
                    None => start.errors.push(texts::bad_raft(&shown(&value))),
                },
                "embed" => is_embedded = value == "1",
                "live" => start.live = Some(value),
                // An embedding option, or a parameter that the page ignores, such as `utm_source`.
                _ => {
                    if let Err(error) = embed.take(&name, &value) {
                        embed_errors.push(error);
                    }
                }
            }
        }
        if is_embedded {
            start.errors.append(&mut embed_errors);
            start.embed = Some(embed);
            start.live = None;
        }
        start
    }
}

/// Returns the settings at an address with parameters, in a frame and in the element. A command that the client
/// retries is applied once.
pub fn standard_settings() -> Settings {
    Settings::plain().for_traffic()
}

/// Parses a seed: up to 16 hexadecimal digits, with or without `0x`.
pub fn parse_seed(text: &str) -> Option<u64> {
    let digits = text.trim();
    let digits = digits.strip_prefix("0x").unwrap_or(digits);
    let is_valid =
        !digits.is_empty() && digits.len() <= 16 && digits.bytes().all(|byte| byte.is_ascii_hexdigit());
    is_valid.then(|| u64::from_str_radix(digits, 16).ok()).flatten()
}

/// Removes control characters from a value and shortens it for an error message.
pub fn shown(value: &str) -> String {
    value
        .chars()
        .filter(|ch| !ch.is_control())
        .take(QUOTED_CHARS_MAX)
        .collect()
}

/// Returns the decoded names and values of a query's parameters. For example, `+` becomes a space and `%2F`
/// becomes a slash.
fn pairs(query: &str) -> impl Iterator<Item = (String, String)> {
    query
        .trim_start_matches('?')
        .split('&')
        .filter(|pair| !pair.is_empty())
        .map(|pair| {
            let (name, value) = pair.split_once('=').unwrap_or((pair, ""));
            (decoded(name), decoded(value))
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn page_address_sets_seed_and_speed_and_number_of_nodes() {
        let start = Start::from_query("?seed=7F3a&nodes=7&speed=1%2F100&utm_source=mail");
        assert_eq!(start.seed, Some(0x7f3a));
        assert_eq!(start.settings.nodes, 7);
        assert_eq!(start.speed, Speed::parse("1/100").ok());
        assert!(start.errors.is_empty());
    }

    #[test]
    fn page_address_with_seed_or_node_count_requests_a_run() {
        for (query, requests_run) in [
            ("?nodes=5", true),
            ("?seed=7", true),
            ("?nodes=99", false),
            ("?speed=1&lang=de", false),
        ] {
            assert_eq!(Start::from_query(query).requests_run, requests_run, "{query}");
        }
    }

    #[test]
    fn invalid_parameter_is_reported_and_replaced_by_default() {
        let start = Start::from_query("?seed=xyz&nodes=12&speed=fast");
        assert_eq!(start.errors.len(), 3, "{:?}", start.errors);
        assert_eq!(start.settings, standard_settings());
        assert_eq!((start.seed, start.speed), (None, None));
    }

    #[test]
    fn embedding_options_apply_only_if_embed_parameter_is_1() {
        let start =
            Start::from_query("?controls=0&seed=7&host=https://a.example&embed=1&autoplay=1&theme=dark");
        let embed = Embed {
            controls: false,
            autoplay: true,
            remote: false,
            host: Some("https://a.example".to_owned()),
        };
        assert_eq!(
            (start.embed, start.seed, start.errors),
            (Some(embed), Some(7), Vec::new())
        );
        for query in ["?seed=7", "?embed=0", "?embed", "?controls=maybe&theme=blue"] {
            let start = Start::from_query(query);
            assert_eq!((start.embed, start.errors), (None, Vec::new()), "{query}");
        }
    }

    #[test]
    fn page_with_token_in_address_watches_cluster_unless_embedded() {
        let start = Start::from_query("?live=7f3a");
        assert_eq!((start.live.as_deref(), start.has_params()), (Some("7f3a"), true));
        assert_eq!(Start::from_query("?live=7f3a&embed=1").live, None);
    }

    #[test]
    fn invalid_embedding_option_is_reported_and_replaced_by_default() {
        let start = Start::from_query("?embed=1&controls=no&autoplay=&theme=blue&host=a.example");
        assert_eq!(start.errors.len(), 4, "{:?}", start.errors);
        assert_eq!(start.embed, Some(Embed::default()));
    }

    #[test]
    fn malformed_page_addresses_do_not_panic() {
        for query in [
            "?",
            "?&&&",
            "?=",
            "?seed",
            "?seed=%",
            "?seed=%zz&nodes=%F0%28",
            "?nodes=-1&nodes=99999999999",
        ] {
            let _ = Start::from_query(query);
        }
        let long = format!("?seed={}", "f".repeat(100_000));
        assert_eq!(Start::from_query(&long).errors.len(), 1);
    }

    #[test]
    fn seed_in_page_address_has_up_to_16_hexadecimal_digits() {
        assert_eq!(parse_seed("0xff"), Some(255));
        assert_eq!(parse_seed("ffffffffffffffff"), Some(u64::MAX));
        assert_eq!(parse_seed("10000000000000000"), None);
        assert_eq!(parse_seed("+1"), None);
        assert_eq!(parse_seed(""), None);
    }

    #[test]
    fn only_writing_1_starts_the_client() {
        let start = Start::from_query("?writing=1");
        assert!(start.writing && start.has_params());
        for (query, errors) in [("?seed=7", 0), ("?writing=0", 0), ("?writing=yes", 1)] {
            let start = Start::from_query(query);
            assert_eq!((start.writing, start.errors.len()), (false, errors), "{query}");
        }
    }
}
