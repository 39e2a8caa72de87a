//! The mistakes in the text of a rule, in German.

use super::errors::Localized;
use crate::edits::{Expression, ParseError, Problem, Type};

impl Localized for ParseError {
    fn german(&self) -> String {
        let found = &self.found;
        let place = if found.is_empty() {
            "am Ende".to_owned()
        } else {
            format!("vor „{found}“")
        };
        let words = |value_type| match value_type {
            Type::Number => "eine Zahl",
            Type::Bool => "wahr oder falsch",
            Type::Node => "ein Knoten",
            Type::Rpc => "eine Art von Nachricht",
            _ => "kein Wert",
        };
        match self.problem {
            Problem::TooLong => format!(
                "eine Regel darf höchstens {} Zeichen haben",
                Expression::BYTES_MAX
            ),
            Problem::TooDeep => format!(
                "eine Regel darf höchstens {}-fach verschachtelt sein",
                Expression::DEPTH_MAX
            ),
            Problem::NumberTooLarge => format!("die Zahl „{found}“ ist zu groß"),
            Problem::Unknown(Some(meant)) => {
                format!("diese Regel kennt „{found}“ nicht; meinst du „{meant}“?")
            }
            Problem::Unknown(None) => format!("diese Regel kennt „{found}“ nicht"),
            Problem::ValueExpected => format!("{place} fehlt ein Name oder eine Zahl"),
            Problem::Expected(text) => format!("{place} fehlt „{text}“"),
            Problem::WrongType { found: is, needed } => format!(
                "„{found}“ ist {}, hier passt aber nur: {}",
                words(is),
                words(needed)
            ),
            Problem::Ambiguous(choices) => format!("bedeutet „{found}“ {}?", one_of(choices)),
            Problem::SameSides([]) => {
                format!("„{found}“ vergleicht einen Wert mit sich selbst; ändere eine Seite")
            }
            Problem::SameSides(choices) => format!(
                "„{found}“ vergleicht einen Wert mit sich selbst; soll eine Seite {} sein?",
                one_of(choices)
            ),
            Problem::WhoseValue => format!(
                "ist „{found}“ der Wert der Nachricht oder der des Knotens? Gib es an wie bei den anderen Namen, etwa \
                 mit „args.“ oder „rf.“"
            ),
            Problem::LogStart => format!(
                "„{found}“ hängt davon ab, wo dein Log beginnt; schreib es mit den Namen dieser Regel, bei denen das \
                 Log von „log[1]“ bis „log[myLastLogIndex]“ reicht"
            ),
            Problem::OwnCount => format!(
                "zählt „{found}“ den Knoten selbst mit? Schreib es mit „nodes“, „votes“ oder „copies“, die ihn \
                 mitzählen; „/“ rundet ab"
            ),
            _ => format!("„{found}“ kann hier nicht stehen; verbinde Bedingungen mit „and“ oder „or“"),
        }
    }
}

fn one_of(choices: &[&str]) -> String {
    match choices {
        [others @ .., last] if !others.is_empty() => format!("„{}“ oder „{last}“", others.join("“, „")),
        _ => format!("„{}“", choices.concat()),
    }
}
