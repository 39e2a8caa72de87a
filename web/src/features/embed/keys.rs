//! The keys that an embedded page keeps from its host.

/// Returns true if browsers scroll when this key is pressed. In a frame that cannot scroll, the host page
/// would scroll instead.
pub fn is_scroll_key(key: &str) -> bool {
    matches!(
        key,
        " " | "ArrowUp" | "ArrowDown" | "ArrowLeft" | "ArrowRight" | "PageUp" | "PageDown" | "Home" | "End"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_that_scroll_a_page_are_recognized() {
        for key in [" ", "PageDown", "End", "ArrowUp"] {
            assert!(is_scroll_key(key));
        }
        for key in ["Tab", "a", "Escape", "Enter"] {
            assert!(!is_scroll_key(key));
        }
    }
}
