//! Contrast test for the colors in tokens.css: at least 4.5 to 1 for text and 3 to 1 for symbols (WCAG 2.2,
//! 1.4.3 and 1.4.11), and successive terms that differ without full color vision.

use std::collections::BTreeMap;

const TOKENS: &str = include_str!("../../../../web/styles/tokens.css");

/// Text colors, each with its possible backgrounds.
const TEXT_COLOURS: &[(&str, &[&str])] = &[
    (
        "ink",
        &[
            "paper",
            "raised",
            "sunk",
            "band-1",
            "band-2",
            "band-3",
            "band-4",
            "band-5",
            "band-6",
            "band-7",
            "band-8",
            "danger-soft",
        ],
    ),
    ("muted", &["paper", "raised", "sunk", "danger-soft"]),
    ("faint", &["paper", "raised"]),
    ("danger", &["paper", "raised", "danger-soft"]),
    ("holds", &["paper", "raised"]),
    ("accent", &["paper"]),
    (
        "node-ink",
        &[
            "term-0", "term-1", "term-2", "term-3", "term-4", "term-5", "term-6", "term-7", "term-8",
        ],
    ),
    ("term-1", &["paper", "band-1"]),
    ("term-2", &["paper", "band-2"]),
    ("term-3", &["paper", "band-3"]),
    ("term-4", &["paper", "band-4"]),
    ("term-5", &["paper", "band-5"]),
    ("term-6", &["paper", "band-6"]),
    ("term-7", &["paper", "band-7"]),
    ("term-8", &["paper", "band-8"]),
    ("stopped-ink", &["stopped"]),
    ("paper", &["ink", "muted"]),
    ("acts-ink", &["acts"]),
];

/// Symbol colors, each with its possible backgrounds.
const SYMBOL_COLOURS: &[(&str, &[&str])] = &[
    ("node", &["paper", "band-1", "band-2", "band-3", "band-4"]),
    ("vote", &["paper"]),
    ("snapshot", &["paper"]),
    ("danger", &["paper"]),
    ("link", &["paper"]),
    ("edge", &["paper", "raised"]),
    ("stopped-edge", &["paper"]),
    ("accent", &["paper", "raised"]),
    ("acts", &["paper"]),
];

/// Color vision deficiencies in linear RGB (Machado, Oliveira and Fernandes, 2009, severity 1).
const VISION_DEFICIENCIES: [(&str, Matrix); 3] = [
    (
        "protanopia",
        [
            [0.1523, 1.0526, -0.2049],
            [0.1145, 0.7863, 0.0992],
            [-0.0039, -0.0481, 1.0520],
        ],
    ),
    (
        "deuteranopia",
        [
            [0.3673, 0.8606, -0.2280],
            [0.2801, 0.6725, 0.0474],
            [-0.0118, 0.0429, 0.9689],
        ],
    ),
    (
        "tritanopia",
        [
            [1.2555, -0.0767, -0.1788],
            [-0.0784, 0.9308, 0.1476],
            [0.0047, 0.6914, 0.3039],
        ],
    ),
];

const THEMES: [(&str, &str); 2] = [("light", ":root {"), ("dark", "[data-theme=\"dark\"] {")];

type Matrix = [[f64; 3]; 3];
type Theme = BTreeMap<String, [f64; 3]>;

/// Returns the colors in tokens.css between the text `from` and the next closing brace.
fn theme(from: &str) -> Theme {
    let start = TOKENS.find(from).expect("the theme is in tokens.css");
    let block = &TOKENS[start..start + TOKENS[start..].find('}').expect("it ends")];
    let mut theme = Theme::new();
    for line in block.lines() {
        let Some((name, value)) = line
            .trim()
            .strip_prefix("--")
            .and_then(|line| line.split_once(": "))
        else {
            continue;
        };
        let Some(digits) = value.trim_end_matches(';').strip_prefix('#') else {
            continue;
        };
        let part = |at: usize| f64::from(u8::from_str_radix(&digits[at..at + 2], 16).expect("hex")) / 255.0;
        theme.insert(name.to_owned(), [part(0), part(2), part(4)]);
    }
    theme
}

fn linear(colour: [f64; 3]) -> [f64; 3] {
    colour.map(|part| {
        if part <= 0.04045 {
            part / 12.92
        } else {
            ((part + 0.055) / 1.055).powf(2.4)
        }
    })
}

fn luminance(colour: [f64; 3]) -> f64 {
    let [red, green, blue] = linear(colour);
    0.2126 * red + 0.7152 * green + 0.0722 * blue
}

fn times(matrix: &Matrix, colour: [f64; 3]) -> [f64; 3] {
    matrix.map(|row| row.iter().zip(colour).map(|(factor, part)| factor * part).sum())
}

/// The distance of two colors in Oklab, times 100, as seen with `vision`. About 2 is just noticeable.
fn distance(a: [f64; 3], b: [f64; 3], vision: &Matrix) -> f64 {
    const CONES: Matrix = [
        [0.4122, 0.5363, 0.0514],
        [0.2119, 0.6807, 0.1074],
        [0.0883, 0.2817, 0.6300],
    ];
    const LAB: Matrix = [
        [0.2105, 0.7936, -0.0041],
        [1.9780, -2.4286, 0.4506],
        [0.0259, 0.7828, -0.8087],
    ];
    let [a, b] = [a, b].map(|colour| {
        let seen = times(vision, linear(colour)).map(|part| part.clamp(0.0, 1.0));
        times(&LAB, times(&CONES, seen).map(f64::cbrt))
    });
    100.0 * (a[0] - b[0]).hypot(a[1] - b[1]).hypot(a[2] - b[2])
}

fn contrast(a: [f64; 3], b: [f64; 3]) -> f64 {
    let (a, b) = (luminance(a), luminance(b));
    (a.max(b) + 0.05) / (a.min(b) + 0.05)
}

fn check(name: &str, theme: &Theme, pairs: &[(&str, &[&str])], min_ratio: f64) {
    for (foreground, backgrounds) in pairs {
        for back in *backgrounds {
            let ratio = contrast(theme[*foreground], theme[*back]);
            assert!(
                ratio >= min_ratio,
                "{name}: {foreground} on {back} has {ratio:.2}, needs {min_ratio}"
            );
        }
    }
}

#[test]
fn both_themes_have_enough_contrast() {
    for (name, from) in THEMES {
        let theme = theme(from);
        check(name, &theme, TEXT_COLOURS, 4.5);
        check(name, &theme, SYMBOL_COLOURS, 3.0);
    }
}

#[test]
fn successive_terms_differ_without_full_color_vision() {
    for (name, from) in THEMES {
        let theme = theme(from);
        for (vision, matrix) in &VISION_DEFICIENCIES {
            for term in 1..=8 {
                let [a, b] = [term, term % 8 + 1].map(|hue| theme[&format!("term-{hue}")]);
                let apart = distance(a, b, matrix);
                assert!(
                    apart >= 8.0,
                    "{name}, {vision}: term {term} is {apart:.1} from the next"
                );
            }
        }
    }
}

#[test]
fn dark_theme_is_the_same_when_set_by_the_system() {
    assert_eq!(
        theme("[data-theme=\"dark\"] {"),
        theme(":root:not([data-theme=\"light\"]) {")
    );
}
