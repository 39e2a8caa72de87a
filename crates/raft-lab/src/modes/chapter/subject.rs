//! Finds the entry that a stop of a lesson is about.

use crate::modes::drawing::ToldEntry;
use raft_lessons::{Caption, Guide, Piece, Progress, Stop};
use raft_sim::story::Language;

/// Words that mean the entry of an earlier stop.
const REFERENCES: [&str; 2] = ["the entry", "new entry"];

pub(super) fn told_entry(guide: &Guide) -> Option<ToldEntry> {
    let stop = guide.stop();
    let says = stop.says(guide.progress() == Progress::Done);
    named(stop, says).or_else(|| {
        let text = says.plain(Language::English).to_lowercase();
        REFERENCES.iter().find(|words| text.contains(*words))?;
        let stops = guide.chapter().stops.get(..=guide.current())?;
        let same_cluster = stops.iter().rposition(|stop| stop.starts_over).unwrap_or(0);
        let mut earlier = stops[same_cluster..].iter().rev();
        earlier.find_map(|stop| named(stop, &stop.caption))
    })
}

/// Prefers a command, then a note's index, and then words such as "entry 4".
fn named(stop: &Stop, says: &Caption) -> Option<ToldEntry> {
    let command = |piece| match piece {
        (Piece::Plain(noun), true) if noun.chars().count() > 1 => Some(ToldEntry::Command(noun.to_owned())),
        _ => None,
    };
    let in_words = || {
        let text = says.plain(Language::English).to_lowercase();
        text.split("entry ").skip(1).find_map(|rest| {
            let digits = rest.split(|next: char| !next.is_ascii_digit()).next()?;
            digits.parse().ok()
        })
    };
    let mut nouns = says.pieces_and_nouns(Language::English).into_iter();
    nouns.find_map(command).or_else(|| {
        let index = stop.notes.iter().find_map(|note| note.index);
        index.or_else(in_words).map(ToldEntry::Index)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Lab;
    use crate::playback::clock::Speed;
    use raft_lessons::Chapter;
    use raft_sim::Settings;

    #[test]
    fn stop_is_about_the_entry_that_it_names_or_refers_to() {
        let command = |text: &str| Some(ToldEntry::Command(text.to_owned()));
        let stops = [
            ("[@A] has the entry.", None),
            ("[@A] puts [@x=6] after [@x=5].", command("x=6")),
            ("[@A] sends the [entry].", command("x=6")),
            ("[@B] asks for votes.", None),
            (
                "Its last entry is newer. Entry 12, too.",
                Some(ToldEntry::Index(12)),
            ),
            ("The entry stays.", Some(ToldEntry::Index(12))),
        ];
        let mut text = "chapter: own\ntitle: Own\nsummary: Own.\n".to_owned();
        text.extend(
            (0..)
                .zip(&stops)
                .map(|(number, (says, _))| format!("stop: s{number}\nsay: {says}\n")),
        );
        for (number, (says, told)) in stops.into_iter().enumerate() {
            let mut lab = Lab::new(Settings::plain(), 7, Speed::default()).unwrap();
            lab.begin_chapter(Chapter::parse(&text).unwrap(), None, number);
            assert_eq!(lab.drawing().told_entry, told, "{says}");
        }
    }
}
