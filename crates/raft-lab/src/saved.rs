//! The user's lab as text, which the browser stores until the next visit.
//!
//! The text contains the branches as recordings. Invalid text is ignored.

mod words;

use crate::history::branches::{Branch, BranchId, Branches, Kind, RestoredBranch};
use crate::history::moments::{Moment, on_one_line};
use crate::parts::Parts;
use crate::playback::clock::Speed;
use raft_narration::conditions::variant::Variant;
use raft_sim::{EventId, Instant, Observed, Recording, Run, Stamp};
use std::cmp::Reverse;

/// Name and version of the format.
pub(crate) const FORMAT_TAG: &str = "raftarium-2";
/// It does not say who has named a branch, so each name counts as the user's.
pub(crate) const FORMAT_1_TAG: &str = "raftarium-1";
/// The last line, if the user has chosen pre-vote or check-quorum.
const KEEPS_RULES: &str = "\nkeeps-rules";
/// Begins the line before it, which names the preferred variant.
const PREFERS: &str = "\nprefers ";
/// A line after that, if the page keeps failing.
pub(crate) const KEEPS_FAILING: &str = "\nkeeps-failing";
/// Begins the line of a moment, which follows that of its branch.
const MOMENT: &str = "m ";
/// The same for the title of its moments.
const TITLE: &str = "t ";
/// The line after a branch whose name is that of a scene or a lesson.
const NAMED_BY_PAGE: &str = "p ";
/// Begins the line of the user's note, which follows the branches.
const NOTE: &str = "n ";
/// Maximum total length of all saved recordings, in characters.
pub(crate) const SAVED_CHARS_MAX: usize = 1 << 20;

#[derive(Clone, Debug, PartialEq)]
pub struct SavedRun {
    /// When the run was started or opened, in milliseconds since 1970. This identifies the run in the list of
    /// recent runs.
    pub started_at: u64,
    /// The query of the page's address.
    pub address: String,
    /// The current instant of the lab's run when the lab was saved.
    pub at: Instant,
    /// The last event up to that instant.
    pub event: Option<EventId>,
    pub playing: bool,
    pub speed: Speed,
    /// The index of the current branch in `branches`.
    pub current: usize,
    /// All branches that fit into the size limit.
    pub branches: Vec<SavedBranch>,
    note: String,
    keeps_rules: bool,
    preferred_variant: Option<Variant>,
    pub(crate) keeps_failing: bool,
}

#[derive(Clone, Debug, PartialEq)]
pub struct SavedBranch {
    pub kind: Kind,
    pub custom_name: Option<String>,
    is_named_by_user: bool,
    /// Index of the parent branch, and the point where this branch split off.
    pub parent: Option<(usize, Stamp)>,
    pub recording: Recording,
    moments: Vec<Moment>,
    title: String,
}

/// Writes the lab as text: the current branch, and those with the user's words, and as many of the most recently shown others
/// as fit. Returns `None` if one of the first two kinds is too long, or if the current branch comes from a real cluster.
pub(crate) fn write(
    Parts {
        history, playback, ..
    }: &Parts,
    started_at: u64,
    address: &str,
) -> Option<String> {
    let (current, speed) = (history.branches().current(), playback.speed());
    let playing = playback.playing() || playback.waits_for_reader();
    let mut branches = Vec::from_iter(history.branches().all());
    branches
        .sort_by_key(|branch| Reverse((branch.id == current, branch.has_words(), branch.used(), branch.id)));
    let mut left = SAVED_CHARS_MAX;
    let mut chosen: Vec<(&Branch, String)> = Vec::new();
    for branch in branches {
        let run = Some(branch.run().unwrap_or(history.run())).filter(|run| !run.cluster().is_real());
        let encoded = run.map(|run| run.recording().to_letters());
        match encoded {
            Some(encoded) if encoded.len() <= left => {
                left -= encoded.len();
                chosen.push((branch, encoded));
            }
            Some(_) if branch.has_words() => return None,
            _ => {}
        }
    }
    chosen.sort_by_cached_key(|(branch, _)| u64::from(branch.id.0));
    let position_of = |id: BranchId| chosen.iter().position(|(branch, _)| branch.id == id);
    let (here, cluster) = (position_of(current)?, history.cluster());
    let event = cluster.journal().end().0.checked_sub(1);
    let event = event.map_or_else(|| "-".to_owned(), |event| event.to_string());
    let (at, playing) = (cluster.now().0, u8::from(playing));
    let mut text = format!("{FORMAT_TAG} {started_at} {at} {event} {playing} {speed} {here} {address}");
    for (branch, encoded) in &chosen {
        let (kind, number) = match branch.kind {
            Kind::Run(number) => ('r', number),
            Kind::WhatIf(number) => ('w', number),
        };
        let parent = branch
            .parent
            .and_then(|(parent, at)| Some((position_of(parent)?, at)));
        let parent = parent.map_or_else(
            || "-".to_owned(),
            |(parent, at)| format!("{parent}:{}:{}", at.at.0, at.after),
        );
        let name = branch.custom_name.as_deref().unwrap_or_default();
        text.push_str(&format!("\n{kind}{number} {parent} {encoded} {name}"));
        if branch.custom_name.is_some() && !branch.is_named_by_user {
            text.extend(["\n", NAMED_BY_PAGE]);
        }
        if !branch.title.is_empty() {
            text.extend(["\n", TITLE, &branch.title]);
        }
        for Moment { event, at, says } in &branch.moments {
            text.push_str(&format!("\n{MOMENT}{} {} {says}", event.0, at.0));
        }
    }
    if history.note.is_own {
        text.extend(["\n", NOTE, &on_one_line(history.note())]);
    }
    if let Some(variant) = history.preferred_variant {
        text.extend([PREFERS, variant.name()]);
    }
    if history.keeps_rules {
        text += KEEPS_RULES;
    }
    Some(text)
}

impl SavedRun {
    /// Replaces all runs, those of a lesson too. `run` is the run of the current branch, opened at the saved event.
    pub(crate) fn restore(self, mut run: Run, parts: &mut Parts) {
        if run.position().at < self.at && run.cluster().next_event_at().is_none_or(|next| next > self.at) {
            run.advance_to(self.at.min(run.end()));
        }
        let (mut positions, mut restored): (Vec<Option<u32>>, Vec<_>) = (Vec::new(), Vec::new());
        for (at, branch) in self.branches.into_iter().enumerate() {
            // The current branch has `run`. Branches with an invalid recording are skipped.
            let run = (at != self.current)
                .then(|| Run::open(&branch.recording).ok())
                .flatten();
            let is_valid = at == self.current || run.is_some();
            positions.push(u32::try_from(restored.len()).ok().filter(|_| is_valid));
            if !is_valid {
                continue;
            }
            let parent = branch.parent.and_then(|(parent, at)| {
                let position = *positions.get(parent)?;
                Some((BranchId(position?), at))
            });
            restored.push(RestoredBranch {
                kind: branch.kind,
                custom_name: branch.custom_name,
                is_named_by_user: branch.is_named_by_user,
                parent,
                moments: branch.moments,
                title: branch.title,
                run,
            });
        }
        parts.history.replace_all(run, Branches::restore(restored));
        parts.history.set_note(self.note);
        parts.history.keeps_rules = self.keeps_rules;
        parts.history.preferred_variant = self.preferred_variant;
        parts.playback.play(self.playing);
        parts.playback.set_speed(self.speed);
    }

    pub fn read(text: &str) -> Option<Self> {
        let keeps_failing = text.ends_with(KEEPS_FAILING);
        let text = text.strip_suffix(KEEPS_FAILING).unwrap_or(text);
        let without_mark = text.strip_suffix(KEEPS_RULES);
        let text = without_mark.unwrap_or(text);
        let (text, preferred_variant) = match text.split_once(PREFERS) {
            Some((text, name)) => (text, Some(Variant::parse(name)?)),
            None => (text, None),
        };
        let mut lines = text.lines();
        let mut head = lines.next()?.splitn(8, ' ');
        if text.len() > 2 * SAVED_CHARS_MAX || ![FORMAT_TAG, FORMAT_1_TAG].contains(&head.next()?) {
            return None;
        }
        let started_at = head.next()?.parse().ok()?;
        let at = Instant(head.next()?.parse().ok()?);
        let event = match head.next()? {
            "-" => None,
            number => Some(EventId(number.parse().ok()?)),
        };
        let playing = head.next()? == "1";
        let speed = Speed::parse(head.next()?).ok()?;
        let current = head.next()?.parse().ok()?;
        let address = head.next().unwrap_or_default().to_owned();
        let mut branches: Vec<SavedBranch> = Vec::new();
        let mut note = String::new();
        for line in lines {
            match line.split_at_checked(NOTE.len())? {
                (NOTE, text) => note = on_one_line(text),
                (MOMENT, rest) => branches.last_mut()?.moments.push(moment(rest)?),
                (NAMED_BY_PAGE, "") => branches.last_mut()?.is_named_by_user = false,
                (TITLE, title) => title.clone_into(&mut branches.last_mut()?.title),
                _ if branches.len() == 2 * crate::history::branches::BRANCHES_MAX => break,
                _ => branches.push(branch(line)?),
            }
        }
        branches.get(current)?;
        Some(Self {
            started_at,
            address,
            at,
            event,
            playing,
            speed,
            current,
            branches,
            note,
            keeps_rules: without_mark.is_some(),
            preferred_variant,
            keeps_failing,
        })
    }

    /// Returns the recording of the current branch.
    pub fn recording(&self) -> Option<&Recording> {
        self.branches.get(self.current).map(|branch| &branch.recording)
    }
}

fn branch(line: &str) -> Option<SavedBranch> {
    let mut parts = line.splitn(4, ' ');
    let kind = parts.next()?;
    let number = kind.get(1..)?.parse().ok()?;
    let kind = match kind.get(..1)? {
        "r" => Kind::Run(number),
        "w" => Kind::WhatIf(number),
        _ => return None,
    };
    let parent = match parts.next()? {
        "-" => None,
        parent => {
            let mut numbers = parent.splitn(3, ':').map(|number| number.parse::<u64>().ok());
            let mut number = || numbers.next().flatten();
            let position = usize::try_from(number()?).ok()?;
            let (at, after) = (Instant(number()?), number()?);
            Some((position, Stamp { at, after }))
        }
    };
    let recording = Recording::from_letters(parts.next()?).ok()?;
    let custom_name = parts.next().filter(|name| !name.is_empty()).map(str::to_owned);
    Some(SavedBranch {
        kind,
        is_named_by_user: custom_name.is_some(),
        custom_name,
        parent,
        recording,
        moments: Vec::new(),
        title: String::new(),
    })
}

fn moment(line: &str) -> Option<Moment> {
    let mut parts = line.splitn(3, ' ');
    Some(Moment {
        event: EventId(parts.next()?.parse().ok()?),
        at: Instant(parts.next()?.parse().ok()?),
        says: Some(on_one_line(parts.next()?)).filter(|says| !says.is_empty())?,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Lab;
    use crate::modes::chapter::tour;
    use raft_sim::{Action, NodeId, Settings};

    fn lab() -> Lab {
        let mut lab = Lab::new(Settings::plain(), 7, Speed::parse("2").unwrap()).unwrap();
        (0..10).for_each(|_| lab.frame(100_000));
        lab.seek(Instant(300_000));
        lab.act(Action::Stop { node: NodeId(2) });
        (0..3).for_each(|_| lab.frame(100_000));
        lab.change(|parts, _| parts.history.rename_current("B falls, then"));
        lab.play(false);
        lab
    }

    fn opened(saved: &SavedRun) -> Run {
        let mut run = Run::open(saved.recording().unwrap()).unwrap();
        if let Some(event) = saved.event {
            assert!(run.seek_event(event));
        }
        run
    }

    #[test]
    fn saved_lab_is_restored_unchanged() {
        let mut lab = lab();
        lab.seek(Instant(411_111));
        let text = lab.to_saved(12_345, "?seed=7 x").unwrap();
        let saved = SavedRun::read(&text).unwrap();
        assert_eq!((saved.started_at, saved.address.as_str()), (12_345, "?seed=7 x"));
        let mut back = Lab::new(Settings::plain(), 1, Speed::default()).unwrap();
        let run = opened(&saved);
        back.restore(saved, run, false);
        assert_eq!(back.cluster().fingerprint(), lab.cluster().fingerprint());
        assert_eq!(
            (back.now(), back.end(), back.speed()),
            (lab.now(), lab.end(), lab.speed())
        );
        assert!(!back.playing());
        let rows = |lab: &Lab| -> Vec<_> {
            let all = lab.branches().all().iter();
            all.map(|branch| {
                (
                    branch.id,
                    branch.name(),
                    branch.parent,
                    branch.run().map(Run::end),
                )
            })
            .collect()
        };
        assert_eq!(rows(&back), rows(&lab));
        assert_eq!(back.to_saved(12_345, "?seed=7 x"), Some(text));
        back.switch_back();
        lab.switch_back();
        assert_eq!(back.cluster().fingerprint(), lab.cluster().fingerprint());
    }

    #[test]
    fn restored_lab_closes_the_open_chapter() {
        let saved = SavedRun::read(&lab().to_saved(1, "").unwrap()).unwrap();
        let run = opened(&saved);
        let mut back = Lab::new(Settings::plain(), 1, Speed::default()).unwrap();
        back.begin_chapter(tour::chapter(0).unwrap(), Some(0), 0);
        back.restore(saved, run, false);
        assert!(!back.is_in_lesson());
        let (seed, fingerprint) = (back.cluster().seed(), back.cluster().fingerprint());
        back.go_home();
        assert_eq!(
            (back.cluster().seed(), back.cluster().fingerprint()),
            (seed, fingerprint)
        );
    }

    #[test]
    fn invalid_text_of_a_saved_lab_is_ignored() {
        let text = lab().to_saved(1, "").unwrap();
        for wrong in [
            "",
            "x",
            "raftarium-1",
            "raftarium-9 1 2 - 0 1 0 ",
            "raftarium-1 1 2 - 0 1 7 \nr1 - AAAA ",
        ] {
            assert_eq!(SavedRun::read(wrong), None, "{wrong}");
        }
        for length in 0..text.len() {
            let _ = text.get(..length).map(SavedRun::read);
        }
        let damaged = text.replace("r1 - A", "r1 - B");
        assert!(damaged != text && SavedRun::read(&damaged).is_none());
    }

    #[test]
    fn lab_without_actions_is_not_saved() {
        let settings = crate::visit::start::standard_settings;
        let fresh = || Lab::new(settings(), raft_sim::OPENING_SEED, Speed::default()).unwrap();
        assert!(!fresh().history().is_worth_keeping());
        let mut bare = Lab::with_default_run(Speed::AUTO);
        bare.frame(100_000);
        assert!(!bare.history().is_worth_keeping());
        let mut lab = fresh();
        lab.act(Action::MendAll);
        assert!(lab.history().is_worth_keeping());
    }
}
