//! Fits texts of any length and script below a picture.

use super::*;

fn measure(text: &str, _: Face) -> f64 {
    text.chars()
        .map(|char| if char.is_ascii() { 0.5 } else { 1.0 })
        .sum()
}

#[test]
fn text_of_any_length_is_whole_and_inside_a_picture_of_one_size() {
    for width in [390.0, 877.0] {
        let drawn = Rect::new(0.0, 58.0, width, 442.0);
        let short = Caption::of(drawn, ["B leads.", "", "seed 2a"], "", measure);
        for text in ["word ".repeat(3), "word ".repeat(60), "服务器".repeat(30)] {
            let Caption { view, lines } = Caption::of(drawn, [text.as_str(); 3], "", measure);
            assert_eq!(view, short.view);
            let written = String::from_iter(lines.iter().map(|line| line.text.replace(' ', "")));
            assert_eq!(written, text.replace(' ', "").repeat(3));
            assert!(
                lines.is_sorted_by(|a, b| a.y + a.size * 0.2 < b.y - b.size),
                "{lines:?}"
            );
            for line in lines {
                assert!(
                    line.y - line.size >= drawn.bottom && line.y < view.bottom,
                    "{line:?}"
                );
                assert!(measure(&line.text, Face::Regular) * line.size <= width - 2.0 * MARGIN);
            }
        }
    }
}

#[test]
fn text_keeps_its_margin_in_a_wider_font() {
    // A saved picture lacks the page's font, and a common substitute is this much wider.
    let (drawn, wider) = (Rect::new(0.0, 58.0, 390.0, 442.0), 1.15);
    let text = "a ".repeat(40);
    for line in Caption::of(drawn, [text.as_str(); 3], &text, measure).lines {
        let width = measure(&line.text, Face::Regular) * line.size * wider;
        assert!(width <= drawn.width() - 2.0 * MARGIN, "{line:?}");
    }
}

#[test]
fn rules_get_room_of_their_own_and_keep_their_size() {
    let (drawn, rules) = (
        Rect::new(0.0, 58.0, 390.0, 442.0),
        "Switched off: a rule\n".repeat(5),
    );
    let Caption { view, lines } = Caption::of(drawn, [""; 3], &rules, measure);
    assert_eq!(lines.len(), 5);
    assert!(
        lines
            .iter()
            .all(|line| line.size >= REMARK_SIZE && line.y < view.bottom)
    );
}

#[test]
fn text_breaks_between_words_if_it_can() {
    let lines = break_lines("one two three unbreakable", 4.0, &|text| {
        measure(text, Face::Regular)
    });
    assert_eq!(lines, ["one two", "three", "unbreak", "able"]);
}
