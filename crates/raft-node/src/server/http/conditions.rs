//! The conditions of a request: `If-Match` and `If-None-Match` (RFC 9110, section 13).

use crate::server::http::{Failure, bad_request};
use axum::http::header::{IF_MATCH, IF_NONE_MATCH};
use axum::http::{HeaderMap, HeaderName};

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Tags {
    Any,
    /// The versions in a list of tags. Tags that this server cannot have issued are left out.
    Versions(Vec<u64>),
}

#[derive(Debug)]
pub(super) struct Conditions {
    pub(super) if_match: Option<Tags>,
    pub(super) if_none_match: Option<Tags>,
}

impl Conditions {
    pub(super) fn parse(headers: &HeaderMap) -> Result<Self, Failure> {
        Ok(Self {
            if_match: Tags::parse(headers, &IF_MATCH)?,
            if_none_match: Tags::parse(headers, &IF_NONE_MATCH)?,
        })
    }

    /// `version` is that of the key, or `None` if the key does not exist.
    pub(super) fn passes_if_match(&self, version: Option<u64>) -> bool {
        self.if_match.as_ref().is_none_or(|tags| tags.contain(version))
    }

    pub(super) fn passes_if_none_match(&self, version: Option<u64>) -> bool {
        self.if_none_match
            .as_ref()
            .is_none_or(|tags| !tags.contain(version))
    }
}

impl Tags {
    fn parse(headers: &HeaderMap, name: &HeaderName) -> Result<Option<Self>, Failure> {
        let lines = headers.get_all(name).iter();
        let lines: Vec<_> = lines
            .map(|line| String::from_utf8_lossy(line.as_bytes()))
            .collect();
        if lines.is_empty() {
            return Ok(None);
        }
        let text = lines.join(",");
        if text.trim() == "*" {
            return Ok(Some(Self::Any));
        }
        let malformed = || bad_request(format!("{name} needs * or the ETag of the key, such as \"42\""));
        let (mut versions, mut rest) = (Vec::new(), text.as_str());
        loop {
            let (tag, is_weak, after) = split_tag(rest).ok_or_else(malformed)?;
            // `If-Match` uses the strong comparison, in which a weak tag equals no other.
            if !(is_weak && name == IF_MATCH) {
                versions.extend(tag.parse::<u64>());
            }
            rest = after.trim_start_matches(SEPARATORS);
            if rest.is_empty() {
                return Ok(Some(Self::Versions(versions)));
            }
        }
    }

    fn contain(&self, version: Option<u64>) -> bool {
        version.is_some_and(|version| match self {
            Self::Any => true,
            Self::Versions(versions) => versions.contains(&version),
        })
    }
}

const SEPARATORS: [char; 3] = [',', ' ', '\t'];

/// Returns the first tag of a list, whether it is weak, and the rest of the list.
fn split_tag(list: &str) -> Option<(&str, bool, &str)> {
    let list = list.trim_start_matches(SEPARATORS);
    let (list, is_weak) = list.strip_prefix("W/").map_or((list, false), |rest| (rest, true));
    let (tag, rest) = match list.strip_prefix('"') {
        Some(quoted) => quoted.split_once('"')?,
        // A shell removes the quotes easily, so a bare number counts as a tag.
        None => Some(list.split_once(SEPARATORS).unwrap_or((list, "")))
            .filter(|(tag, _)| tag.parse::<u64>().is_ok())?,
    };
    Some((tag, is_weak, rest))
}
