//! Descriptions of commits and their reasons, such as the number of disks that store the entry (§5.3,
//! §5.4.2).

use super::{Description, Importance, Language, description, entries};
use crate::id::{Letter, node_name};
use raft::{CommitReason, Event, Index};

/// Describes a change of the commit index, or the reason why it cannot change yet.
pub(super) fn committed(language: Language, who: &str, event: &Event) -> Description {
    let say = |says: String, importance| description(who, says, importance);
    match event {
        Event::Committed { from, upto, .. } if upto < from => say(
            say!(
                language,
                "lowers its commit index from {from} to {upto}",
                "senkt seinen Commit-Index von {from} auf {upto}"
            ),
            Importance::Main,
        )
        .because(language.choose(
            "it counted again; in correct Raft a commit index never falls",
            "er hat neu gezählt; in korrektem Raft sinkt ein Commit-Index nie",
        )),
        Event::Committed { from, upto, why } => {
            let which = entries(language, from.next().0, upto.0);
            match why {
                CommitReason::LeaderSaid { leader, verified, .. } => say(
                    say!(
                        language,
                        "marks {which} as committed",
                        "markiert {which} als committet"
                    ),
                    Importance::Detail,
                )
                .because(follower_commit_reason(
                    language,
                    node_name(*leader),
                    *verified,
                    *upto,
                )),
                CommitReason::Majority { .. } => say(
                    say!(language, "commits {which}", "committet {which}"),
                    Importance::Main,
                )
                .because(leader_commit_reason(language, *from, *upto, *why)),
                _ => say(
                    say!(language, "commits {which}", "committet {which}"),
                    Importance::Main,
                ),
            }
        }
        Event::CommitHeldBack { entry, term } => {
            let (index, older) = (entry.index, entry.term);
            say(
                say!(
                    language,
                    "cannot commit entry {index} yet",
                    "kann Eintrag {index} noch nicht committen"
                ),
                Importance::Main,
            )
            .because(say!(
                language,
                "it counts enough disks, but the entry is from term {older}: an entry of term {term} must be committed first",
                "er zählt genug Platten, aber der Eintrag ist aus Term {older}: Erst muss ein Eintrag aus Term {term} committet sein"
            ))
        }
        _ => say(String::new(), Importance::Detail),
    }
}

/// Reason why a follower accepts its leader's commit index (§5.3).
fn follower_commit_reason(language: Language, leader: Letter, verified: Index, upto: Index) -> String {
    if verified < upto {
        return say!(
            language,
            "{leader} has reported this, but the logs may differ after entry {verified}: correct Raft would wait",
            "{leader} hat das gemeldet, aber nach Eintrag {verified} können die Logs abweichen: Korrektes Raft würde warten"
        );
    }
    say!(
        language,
        "{leader} has reported this, and as far as this node knows, both logs match up to there",
        "{leader} hat das gemeldet, und soweit dieser Knoten weiß, stimmen beide Logs bis dahin überein"
    )
}

/// Reason why a leader commits an entry: the number of disks that store it (§5.4.2).
fn leader_commit_reason(language: Language, from: Index, upto: Index, why: CommitReason) -> String {
    let CommitReason::Majority {
        holders,
        voters,
        term,
        entry,
    } = why
    else {
        return String::new();
    };
    if entry != term {
        return say!(
            language,
            "by its count, entry {upto} is on {holders} of {voters} disks, but it is from the older term {entry}: correct Raft would wait",
            "soweit er weiß, ist Eintrag {upto} auf {holders} von {voters} Platten, aber aus dem alten Term {entry}: Korrektes Raft würde warten"
        );
    }
    if holders * 2 <= voters {
        return say!(
            language,
            "by its count, entry {upto} is on {holders} of {voters} disks: correct Raft would wait for a majority",
            "soweit er weiß, ist Eintrag {upto} auf {holders} von {voters} Platten: Korrektes Raft würde auf eine Mehrheit warten"
        );
    }
    if from.next() < upto {
        return say!(
            language,
            "by its count, entry {upto} is on {holders} of {voters} disks; this also commits earlier entries",
            "soweit er weiß, ist Eintrag {upto} auf {holders} von {voters} Platten; damit sind auch frühere Einträge committet"
        );
    }
    say!(
        language,
        "by its count, the entry is on {holders} of {voters} disks",
        "soweit er weiß, ist der Eintrag auf {holders} von {voters} Platten"
    )
}
