//! Parses the lines of a tour stop that concern the log board: `note: TEXT | INDEX | NODE NODE`, `note de: TEXT`
//! and `draw: DETAIL DETAIL`.

use super::header::unknown_language;
use super::lines::Line;
use super::suggest;
use super::words::Words;
use crate::board::{Detail, Note};
use crate::chapter::{Caption, Stop};
use raft_sim::story::Language;

/// Adds a `note` or `draw` line to a stop. A `note de` line translates the last note.
pub(super) fn read(
    line: &Line<'_>,
    stop: &mut Stop,
    node_names: &[String],
    nodes: u32,
) -> Result<(), String> {
    match (line.key, line.language) {
        ("draw", _) => {
            for word in line.value.split_whitespace() {
                stop.details.push(detail(word)?);
            }
        }
        (_, None) if stop.notes.len() == Stop::NOTES_MAX => {
            return Err(format!("a stop has at most {} notes", Stop::NOTES_MAX));
        }
        (_, None) => stop.notes.push(note(&line.value, node_names, nodes)?),
        (_, Some("de")) => match stop.notes.last_mut() {
            Some(last) if line.value.is_empty() || last.text.has(Language::German) => {
                return Err("a note has one German text: `note de: zwei Kopien`".into());
            }
            Some(last) => last.text.set_text(Language::German, line.value.clone()),
            None => return Err("`note de` must follow the `note` that it translates".into()),
        },
        (_, Some(other)) => return Err(unknown_language(line.key, other)),
    }
    Ok(())
}

fn detail(word: &str) -> Result<Detail, String> {
    let known = Detail::WRITTEN.iter().find(|(written, _)| *written == word);
    known.map(|(_, detail)| *detail).ok_or_else(|| {
        let names = Detail::WRITTEN.map(|(written, _)| written);
        let (suggestion, fallback_hint) = (
            suggest::closest(word, names),
            format!("write {}", names.join(", ")),
        );
        format!(
            "cannot draw \"{word}\"{}",
            suggest::did_you_mean(suggestion, &fallback_hint)
        )
    })
}

pub(super) fn note(value: &str, node_names: &[String], nodes: u32) -> Result<Note, String> {
    let parts: Vec<&str> = value.split('|').map(str::trim).collect();
    let (text, index, members) = match parts[..] {
        [text, members] if !parts.contains(&"") => (text, None, members),
        [text, index, members] if !parts.contains(&"") => (text, Some(entry_index(index)?), members),
        _ => return Err("a note needs a text and nodes: `note: two copies | 2 | A B`".into()),
    };
    let mut words = Words::new(members, node_names, nodes);
    let mut nodes = Vec::new();
    while !words.is_done() {
        nodes.push(words.node_ref()?);
    }
    let text = Caption::english(text);
    Ok(Note { text, index, nodes })
}

fn entry_index(word: &str) -> Result<u64, String> {
    let index = word.parse().ok().filter(|index| *index > 0);
    index.ok_or_else(|| format!("\"{word}\" is not an index: the first entry is 1"))
}

#[cfg(test)]
mod tests {
    use crate::{Detail, NodeRef, autoplay};
    use raft_sim::story::Language;

    fn check(lines: &str) -> Result<crate::Stop, String> {
        let head = "chapter: notes\ntitle: Notes\nsummary: Notes.\nnodes: 3\nstop: one\nwait: is elected";
        let chapter = autoplay::check(&format!("{head}\n{lines}\nsay: One.\n"));
        Ok(chapter.map_err(|faults| faults.to_string())?.stops.remove(0))
    }

    #[test]
    fn notes_and_details_are_parsed() {
        let stop =
            check("note: new | 2 | leader\nnote de: neu\nnote: all | A B\ndraw: disks checks").unwrap();
        let [entry, logs] = &stop.notes[..] else {
            panic!("{:?}", stop.notes)
        };
        assert_eq!(entry.text.plain(Language::German), "neu");
        assert_eq!((entry.index, &entry.nodes[..]), (Some(2), &[NodeRef::Leader][..]));
        assert_eq!((logs.index, logs.nodes.len()), (None, 2));
        assert_eq!(stop.details, [Detail::Disks, Detail::Checks]);
    }

    #[test]
    fn invalid_notes_and_details_are_reported_with_line_numbers() {
        for (lines, says) in [
            ("note: no nodes", "line 7: a note needs a text and nodes"),
            ("note: | 2 | A", "line 7: a note needs a text and nodes"),
            ("note: a | 1 | A | B", "line 7: a note needs a text and nodes"),
            ("note: a | 0 | A", "line 7: \"0\" is not an index"),
            ("note: a | 1 | E", "line 7: there is no node E"),
            ("note: a | follower 4", "line 5: stop \"one\" shows follower 4"),
            ("note de: neu", "line 7: `note de` must follow"),
            (
                "note: a | A\nnote de: b\nnote de: c",
                "line 9: a note has one German text",
            ),
            (
                "note: a | A\nnote: b | B\nnote: c | C",
                "line 9: a stop has at most 2 notes",
            ),
            ("draw: disk", "line 7: cannot draw \"disk\""),
        ] {
            let fault = check(lines).unwrap_err();
            assert!(fault.starts_with(says), "{lines}: {fault}");
        }
    }
}
