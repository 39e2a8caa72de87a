//! Settings of an embedded page, which are read from its URL, and the commands that an embedded page allows.
//!
//! Outside a lesson's exercises, nothing in a frame changes the cluster. The frame therefore shows the run that
//! the host page chose, with the same event numbers.

use crate::features::embed::texts;
use crate::features::runs::start::shown;
use crate::lab::command::Command;

/// Settings of an embedded page.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Embed {
    /// True if the caption, the timeline and the buttons are shown.
    pub controls: bool,
    /// True if the run starts playing after loading.
    pub autoplay: bool,
    /// The only origin with which the frame exchanges messages, in the form that browsers use. `None`
    /// disables messages.
    pub host: Option<String>,
}

impl Default for Embed {
    fn default() -> Self {
        Self {
            controls: true,
            autoplay: false,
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
            "controls" => self.controls = switch(value).ok_or_else(bad)?,
            "autoplay" => self.autoplay = switch(value).ok_or_else(bad)?,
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

fn switch(value: &str) -> Option<bool> {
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
        .map_or(name, |six| if six.contains(':') { six } else { "" });
    let six = inner.len() != name.len();
    let is_allowed = |byte: u8| {
        byte.is_ascii_lowercase()
            || byte.is_ascii_digit()
            || matches!(byte, b'.' | b'-' | b'_')
            || (six && byte == b':')
    };
    let named = !inner.is_empty() && inner.bytes().all(is_allowed);
    let usual = if text.starts_with("https") { 443 } else { 80 };
    let fine = |port: &str| {
        let number = port.parse::<u16>().ok();
        number.is_some_and(|number| number != usual && number.to_string() == port)
    };
    text.len() <= 256 && named && port.is_none_or(fine)
}

/// Returns true for commands that work in a frame: those that play or pause the run, change its speed or jump
/// to another time.
pub const fn allows(command: Command) -> bool {
    matches!(
        command,
        Command::Play
            | Command::Step
            | Command::StepBack
            | Command::Start
            | Command::Live
            | Command::GoLive
            | Command::Jump(..)
            | Command::Slower
            | Command::Faster
    )
}

/// Returns true if browsers scroll when this key is pressed. In a frame that cannot scroll, the host page
/// would scroll instead.
pub fn scrolls(key: &str) -> bool {
    matches!(
        key,
        " " | "ArrowUp" | "ArrowDown" | "ArrowLeft" | "ArrowRight" | "PageUp" | "PageDown" | "Home" | "End"
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lab::command::{Group, TABLE};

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

    #[test]
    fn embedded_page_allows_only_playback_commands() {
        for entry in TABLE {
            if entry.group != Group::Time {
                assert!(!allows(entry.command), "{}", entry.name);
            }
        }
        assert!(allows(Command::Play) && allows(Command::Step));
        assert!(!allows(Command::ZoomIn), "the wheel is the page's around");
    }

    #[test]
    fn keys_that_scroll_a_page_are_recognized() {
        for key in [" ", "PageDown", "End", "ArrowUp"] {
            assert!(scrolls(key));
        }
        for key in ["Tab", "a", "Escape", "Enter"] {
            assert!(!scrolls(key));
        }
    }
}
