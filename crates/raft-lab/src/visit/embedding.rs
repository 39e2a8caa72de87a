//! Settings of an embedded page, which are read from its URL.

use crate::visit::start::shown;
use crate::visit::texts;

/// Settings of an embedded page.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Embed {
    /// True if the caption, the timeline and the buttons are shown.
    pub controls: bool,
    /// True if the run starts playing after loading.
    pub autoplay: bool,
    /// True if Page Down and Page Up go to the host page.
    pub remote: bool,
    /// The only origin with which the frame exchanges messages, in the form that browsers use. `None`
    /// disables messages.
    pub host: Option<String>,
}

impl Default for Embed {
    fn default() -> Self {
        Self {
            controls: true,
            autoplay: false,
            remote: false,
            host: None,
        }
    }
}

impl Embed {
    /// Applies a setting from the URL. Ignores settings that do not concern embedding.
    ///
    /// # Errors
    /// Explains why the value is invalid.
    pub fn take(&mut self, name: &str, value: &str) -> Result<(), String> {
        let bad = || texts::bad_choice(name, &shown(value));
        match name {
            "controls" => self.controls = parse_flag(value).ok_or_else(bad)?,
            "autoplay" => self.autoplay = parse_flag(value).ok_or_else(bad)?,
            "remote" => self.remote = parse_flag(value).ok_or_else(bad)?,
            // Only check the value, because theme.js has already applied the theme.
            "theme" if !matches!(value, "light" | "dark") => {
                return Err(texts::bad_theme(&shown(value)));
            }
            "host" if is_origin(value) => self.host = Some(value.to_owned()),
            "host" => return Err(texts::bad_host(&shown(value))),
            _ => {}
        }
        Ok(())
    }
}

pub(super) fn parse_flag(value: &str) -> Option<bool> {
    match value {
        "0" => Some(false),
        "1" => Some(true),
        _ => None,
    }
}

/// Returns true if the text is an origin in exactly the form that browsers use. Any other form would match no
/// message, because the origins of messages are compared as text.
fn is_origin(text: &str) -> bool {
    let rest = text
        .strip_prefix("https://")
        .or_else(|| text.strip_prefix("http://"));
    let Some(rest) = rest else { return false };
    let (name, port) = match rest.rsplit_once(':') {
        Some((name, port)) if !port.contains(']') => (name, Some(port)),
        _ => (rest, None),
    };
    let inner = name
        .strip_prefix('[')
        .and_then(|name| name.strip_suffix(']'))
        .map_or(name, |ipv6| if ipv6.contains(':') { ipv6 } else { "" });
    let ipv6 = inner.len() != name.len();
    let is_allowed = |byte: u8| {
        byte.is_ascii_lowercase()
            || byte.is_ascii_digit()
            || matches!(byte, b'.' | b'-' | b'_')
            || (ipv6 && byte == b':')
    };
    let named = !inner.is_empty() && inner.bytes().all(is_allowed);
    let default_port = if text.starts_with("https") { 443 } else { 80 };
    let is_valid = |port: &str| {
        let number = port.parse::<u16>().ok();
        number.is_some_and(|number| number != default_port && number.to_string() == port)
    };
    text.len() <= 256 && named && port.is_none_or(is_valid)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn origin_is_accepted_only_in_the_form_that_browsers_use() {
        for origin in [
            "https://example.org",
            "http://host.test",
            "http://127.0.0.1:8080",
            "https://xn--bcher-kva.example:8443",
            "http://[::1]:3000",
            "http://localhost",
        ] {
            assert!(is_origin(origin), "{origin}");
        }
        for other in [
            "",
            "*",
            "null",
            "example.org",
            "https://",
            "https://example.org/",
            "https://Example.org",
            "https://example.org:443",
            "http://example.org:80",
            "https://example.org:0443",
            "https://example.org:",
            "https://a@b.example",
            "https://example.org#x",
            "https://*.example.org",
            "https://[example]",
            "https://[::1",
            "file://",
            "javascript:alert(1)",
        ] {
            assert!(!is_origin(other), "{other}");
        }
    }
}
