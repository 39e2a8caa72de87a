//! Plays a chapter automatically: waits for events, goes to the next tour stop, and solves the exercises. The
//! tests play every chapter with several seeds. When a person opens a chapter file, the page plays the
//! chapter once to check it.

use crate::chapter::Chapter;
use crate::decision::StepChoice;
use crate::faults::{Fault, Faults};
use crate::guide::{Guide, GuideError, Progress};
use crate::look::Look;
use crate::node_ref::NodeRef;
use raft_sim::{Instant, Observed, Run};

/// A chapter that was played to its end.
#[derive(Clone, Debug)]
pub struct Played {
    /// The run, at the end of the chapter.
    pub run: Run,
    /// The simulated time at which each tour stop ended.
    pub stops: Vec<Instant>,
    /// The index of the right answer for each tour stop, or `None` if the tour stop has no question.
    pub answers: Vec<Option<usize>>,
}

/// Plays a chapter to its end.
///
/// # Errors
/// A tour stop never ends or cannot start, or one of its claims is false. Claims are about the chapter's own seed,
/// and are not checked with another. The error contains the line number.
pub fn play(chapter: &Chapter, seed: u64) -> Result<Played, Fault> {
    let at = |guide: &Guide, stuck: GuideError| Fault {
        line: guide.stop().line,
        what: stuck.to_string(),
    };
    let (mut guide, mut run) = Guide::new(chapter.clone(), Some(seed)).map_err(|error| Fault {
        line: 1,
        what: error.to_string(),
    })?;
    let mut played = Played {
        run: run.clone(),
        stops: Vec::new(),
        answers: Vec::new(),
    };
    guide.begin(&mut run).map_err(|stuck| at(&guide, stuck))?;
    loop {
        finish(&mut guide, &mut run, seed == chapter.seed)?;
        played.stops.push(run.cluster().now());
        let answer = guide.answer(&run);
        if answer.is_none() && guide.stop().predict.is_some() {
            return Err(Fault {
                line: guide.stop().line,
                what: format!("stop \"{}\": no answer is right when it ends", guide.stop().name),
            });
        }
        played.answers.push(answer);
        let next = guide
            .chapter()
            .stops
            .get(guide.current() + 1)
            .map(|stop| stop.line);
        match guide.next(&mut run) {
            Ok(true) => {}
            Ok(false) => break,
            Err(stuck) => {
                return Err(Fault {
                    line: next.unwrap_or(1),
                    what: stuck.to_string(),
                });
            }
        }
    }
    played.run = run;
    Ok(played)
}

/// Plays a tour stop to its end. Fails if the stop waits for a condition that is already true when the stop
/// begins, or if the stop shows a node that exists neither when the stop begins nor when it ends.
fn finish(guide: &mut Guide, run: &mut Run, checks_claims: bool) -> Result<(), Fault> {
    let line = guide.stop().line;
    let fault = |what: String| Fault { line, what };
    let name = guide.stop().name.clone();
    guide.look(run);
    let missing_nodes = missing_nodes(guide, run);
    let has_condition = guide.stop().exercise.is_some() || guide.stop().wait.is_some();
    if has_condition && guide.progress() == Progress::Done {
        return Err(fault(format!(
            "stop \"{name}\" waits for something that is already true when it begins"
        )));
    }
    let mut false_claim = None;
    let mut check = |guide: &Guide, run: &Run| {
        if checks_claims && false_claim.is_none() {
            false_claim = guide.false_claim(run).map(|claim| Fault {
                line,
                what: format!(
                    "stop \"{name}\" claims \"{}\", but that is false at {}",
                    claim.condition,
                    run.cluster().now()
                ),
            });
        }
    };
    check(guide, run);
    if guide.stop().exercise.is_some() {
        guide.show(run).map_err(|error| fault(error.to_string()))?;
    }
    let ended = guide.skip_with(run, &mut check);
    false_claim.map_or(Ok(()), Err)?;
    ended.map_err(|error| fault(error.to_string()))?;
    let names_step = matches!(
        guide.stop().step,
        StepChoice::Named(_) | StepChoice::NamedWithCause(_)
    );
    if checks_claims && names_step && guide.decision(run).is_none() {
        return Err(fault(format!(
            "stop \"{name}\" names a `step` that no node has taken by its end"
        )));
    }
    let always_missing = self::missing_nodes(guide, run)
        .into_iter()
        .find(|node_ref| missing_nodes.contains(node_ref));
    match always_missing {
        Some(node_ref) => Err(fault(format!(
            "stop \"{name}\" shows {node_ref}, but there is no such node"
        ))),
        None => Ok(()),
    }
}

/// Returns the nodes that a tour stop highlights, zooms to, outlines or annotates, but that do not exist now.
fn missing_nodes(guide: &Guide, run: &Run) -> Vec<NodeRef> {
    let names = guide.names();
    let stop = guide.stop();
    let all = stop.look.iter().chain(&stop.zoom).flat_map(|look| match look {
        Look::Node(node_ref) => vec![node_ref],
        Look::Link(a, b) => vec![a, b],
        Look::Logs | Look::Messages(_) | Look::Client | Look::Timers => Vec::new(),
    });
    let all = all.chain(stop.loops.iter().flat_map(|one| &one.members));
    let all = all.chain(stop.notes.iter().flat_map(|note| &note.nodes));
    all.filter(|node_ref| names.find(node_ref, run.cluster()).is_err())
        .cloned()
        .collect()
}

/// Reads a chapter and plays it once with its own seed, to find tour stops that never end.
///
/// # Errors
/// All errors in the file. If there are none, the first tour stop that cannot start or never ends.
pub fn check(text: &str) -> Result<Chapter, Faults> {
    let chapter = Chapter::parse(text)?;
    play(&chapter, chapter.seed).map_err(|fault| Faults(vec![fault]))?;
    Ok(chapter)
}
