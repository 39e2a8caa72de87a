//! HTML code that embeds a run in another page.

/// Height of the frame in pixels. The frame is as wide as the surrounding text.
const IFRAME_HEIGHT: u32 = 520;

/// Builds the `<iframe>` element. `page` is the address of this page without parameters and fragment,
/// `fragment` the fragment of a link to the run, and `title` the description for screen readers.
pub(super) fn code(page: &str, fragment: &str, title: &str) -> String {
    let mut code = String::from("<iframe src=\"");
    push_escaped(&mut code, page);
    code.push_str(if page.contains('?') { "&amp;" } else { "?" });
    code.push_str("embed=1#");
    push_escaped(&mut code, fragment);
    code.push_str("\" title=\"");
    push_escaped(&mut code, title);
    code.push_str(&format!(
        "\" width=\"100%\" height=\"{IFRAME_HEIGHT}\" loading=\"lazy\"></iframe>"
    ));
    code
}

/// Escapes the text so that it cannot end an attribute or an element.
fn push_escaped(code: &mut String, text: &str) {
    for character in text.chars() {
        match character {
            '&' => code.push_str("&amp;"),
            '<' => code.push_str("&lt;"),
            '>' => code.push_str("&gt;"),
            '"' => code.push_str("&quot;"),
            '\'' => code.push_str("&#39;"),
            other => code.push(other),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::code;

    #[test]
    fn embed_code_contains_run_event_and_title() {
        assert_eq!(
            code(
                "https://a.example/raftarium/",
                "run=AbC-_9&event=12",
                "A run of 5 nodes"
            ),
            "<iframe src=\"https://a.example/raftarium/?embed=1#run=AbC-_9&amp;event=12\" title=\"A run of 5 nodes\" \
             width=\"100%\" height=\"520\" loading=\"lazy\"></iframe>"
        );
    }

    #[test]
    fn embed_code_escapes_html_characters() {
        let hostile = "\"><script>'&";
        let code = code(hostile, hostile, hostile);
        let escaped = "&quot;&gt;&lt;script&gt;&#39;&amp;";
        assert_eq!(code.matches(escaped).count(), 3, "{code}");
        assert_eq!(code.matches('<').count(), 2, "{code}");
        assert_eq!(code.matches('"').count(), 10, "{code}");
    }
}
