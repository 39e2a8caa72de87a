//! Parses the outlines that a tour stop shows around groups of nodes: `loop: TEXT | NODE NODE`, and
//! `loop de: TEXT` for the German text.

use super::header::unknown_language;
use super::lines::Line;
use super::words::Words;
use crate::chapter::{Caption, Loop, Stop};
use raft_sim::story::Language;

/// Parses a `loop` line and adds the outline to `loops`. A `loop de` line translates the text of the last
/// outline.
pub(super) fn read(
    line: &Line<'_>,
    loops: &mut Vec<Loop>,
    node_names: &[String],
    nodes: u32,
) -> Result<(), String> {
    match line.language {
        None => {
            if loops.len() == Stop::LOOPS_MAX {
                return Err(format!("a stop has at most {} loops", Stop::LOOPS_MAX));
            }
            loops.push(one(&line.value, node_names, nodes)?);
        }
        Some("de") => match loops.last_mut() {
            Some(last) if line.value.is_empty() || last.text.has(Language::German) => {
                return Err("a loop has one German text: `loop de: eine Mehrheit`".into());
            }
            Some(last) => last.text.set_text(Language::German, line.value.clone()),
            None => return Err("`loop de` must follow the `loop` that it translates".into()),
        },
        Some(other) => return Err(unknown_language(line.key, other)),
    }
    Ok(())
}

fn one(value: &str, node_names: &[String], nodes: u32) -> Result<Loop, String> {
    let (text, members) = value.split_once('|').unwrap_or((value, ""));
    if text.trim().is_empty() || members.trim().is_empty() {
        return Err("a loop needs a text and its members: `loop: a majority | A B C`".into());
    }
    let mut words = Words::new(members, node_names, nodes);
    let mut members = Vec::new();
    while !words.is_done() {
        let node_ref = words.node_ref()?;
        if members.contains(&node_ref) {
            return Err(format!("{node_ref} is in this loop twice"));
        }
        members.push(node_ref);
    }
    Ok(Loop {
        text: Caption::english(text.trim()),
        members,
    })
}

#[cfg(test)]
mod tests {
    use crate::{Chapter, NodeRef, autoplay};
    use raft_sim::NodeId;
    use raft_sim::story::Language;

    /// Returns the text of a chapter with three nodes and one tour stop. `lines` are the last lines of the
    /// tour stop.
    fn chapter(lines: &str) -> String {
        format!(
            "chapter: loops\ntitle: Loops\nsummary: Loops.\nnodes: 3\n\nstop: one\nsay: One.\nwait: is elected\n{lines}\n"
        )
    }

    fn faults(lines: &str) -> String {
        Chapter::parse(&chapter(lines))
            .expect_err("the loop is wrong")
            .to_string()
    }

    #[test]
    fn outline_around_nodes_is_parsed_with_its_text_and_translation() {
        let lines =
            "loop: two that store x=5 | leader follower 1\nloop de: zwei mit x=5\nloop: a majority | B C";
        let chapter = Chapter::parse(&chapter(lines)).unwrap();
        let [first, second] = &chapter.stops[0].loops[..] else {
            panic!("{:?}", chapter.stops[0].loops)
        };
        assert_eq!(first.text.plain(Language::English), "two that store x=5");
        assert_eq!(first.text.plain(Language::German), "zwei mit x=5");
        assert_eq!(first.members, [NodeRef::Leader, NodeRef::Follower(1)]);
        assert_eq!(second.text.plain(Language::German), "a majority");
        assert_eq!(
            second.members,
            [NodeRef::Node(NodeId(2)), NodeRef::Node(NodeId(3))]
        );
    }

    #[test]
    fn invalid_outlines_around_nodes_are_reported_with_line_numbers() {
        let example = "a loop needs a text and its members: `loop: a majority | A B C`";
        for lines in ["loop: A B", "loop: | A B", "loop: a majority |", "loop:"] {
            assert_eq!(faults(lines), format!("line 9: {example}"), "{lines}");
        }
        assert_eq!(faults("loop: two | A B A"), "line 9: A is in this loop twice");
        assert!(
            faults("loop: two | A E").starts_with("line 9: "),
            "there are three nodes"
        );
        assert!(faults("loop: two | A sky").starts_with("line 9: unknown node \"sky\""));
        assert_eq!(
            faults("loop de: zwei"),
            "line 9: `loop de` must follow the `loop` that it translates"
        );
        assert_eq!(
            faults("loop: two | A B\nloop de: zwei\nloop de: zwei"),
            "line 11: a loop has one German text: `loop de: eine Mehrheit`"
        );
        assert!(faults("loop: two | A B\nloop fr: deux").starts_with("line 10: unknown language \"fr\""));
        assert_eq!(
            faults("loop: one | A\nloop: two | B\nloop: three | C\nloop: four | A B"),
            "line 12: a stop has at most 3 loops"
        );
    }

    #[test]
    fn outline_around_a_missing_node_is_reported() {
        let error = autoplay::check(&chapter("loop: three | leader follower 4")).unwrap_err();
        assert_eq!(
            error.to_string(),
            "line 6: stop \"one\" shows follower 4, but there is no such node"
        );
    }
}
