//! Parses the lines of a tour stop that set its scene or state its claims: `hide`, `reveal`, `prepare`, `always`
//! and `finally`.

use super::lines::Line;
use super::words::Words;
use super::{Reader, condition, suggest};
use crate::chapter::{Claim, Preparation, Stop};
use crate::sign::Sign;

impl Reader {
    pub(super) fn read_scene(&mut self, line: &Line<'_>, stop: &mut Stop, nodes: u32) {
        let read = match line.key {
            "hide" | "reveal" => signs(&line.value).map(|signs| {
                self.hidden.retain(|sign| !signs.contains(sign));
                if line.key == "hide" {
                    self.hidden.extend(signs);
                }
            }),
            "prepare" if line.value.split_whitespace().eq(["start", "over"]) => {
                stop.starts_over = true;
                if stop.preparations.is_empty() {
                    Ok(())
                } else {
                    Err("`start over` must be the first `prepare` of its stop".into())
                }
            }
            "prepare" => {
                let preparation = self.preparation(line, nodes);
                return stop.preparations.extend(preparation);
            }
            _ => condition::read_claim(&line.value, &self.called, nodes).map(|condition| {
                stop.claims.push(Claim {
                    condition,
                    is_always: line.key == "always",
                });
            }),
        };
        if let Err(what) = read {
            self.fault(line.number, what);
        }
    }

    fn preparation(&mut self, line: &Line<'_>, nodes: u32) -> Option<Preparation> {
        let mut words = Words::new(&line.value, &self.called, nodes);
        if words.take("wait") {
            let text = words.rest();
            return self.condition(line.number, &text, nodes).map(Preparation::Wait);
        }
        self.action(line, nodes).map(Preparation::Act)
    }
}

fn signs(text: &str) -> Result<Vec<Sign>, String> {
    let names = Sign::WRITTEN.map(|(written, _)| written);
    let mut signs = Vec::new();
    for word in text.split_whitespace() {
        let named = Sign::WRITTEN
            .iter()
            .filter(|(written, _)| [*written, "all"].contains(&word));
        let before = signs.len();
        signs.extend(named.map(|(_, sign)| *sign));
        if signs.len() == before {
            let fallback_hint = format!("write all, {}", names.join(", "));
            let suggestion = suggest::closest(word, names);
            return Err(format!(
                "unknown sign \"{word}\"{}",
                suggest::did_you_mean(suggestion, &fallback_hint)
            ));
        }
    }
    if signs.is_empty() {
        return Err("a sign is missing, such as `logs` or `all`".into());
    }
    Ok(signs)
}
