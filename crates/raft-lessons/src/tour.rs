//! The chapters of the guided tour, in order, embedded in this crate.

/// The text of each chapter file. [`Chapter::parse`](crate::Chapter::parse) reads it.
pub const TOUR: &[&str] = &[
    include_str!("../chapters/01-agree.txt"),
    include_str!("../chapters/02-leader.txt"),
    include_str!("../chapters/03-write.txt"),
    include_str!("../chapters/04-elections.txt"),
    include_str!("../chapters/05-partition.txt"),
    include_str!("../chapters/06-repair.txt"),
    include_str!("../chapters/07-safety.txt"),
    include_str!("../chapters/08-figure-8.txt"),
    include_str!("../chapters/09-disk.txt"),
    include_str!("../chapters/10-disturbance.txt"),
    include_str!("../chapters/11-members.txt"),
    include_str!("../chapters/12-snapshots.txt"),
    include_str!("../chapters/13-reading.txt"),
    include_str!("../chapters/14-clients.txt"),
    include_str!("../chapters/15-figure-7.txt"),
    include_str!("../chapters/16-partial.txt"),
];

/// How many chapters of [`TOUR`] are its core. The others are extras, which can be read in any order.
pub const CORE_CHAPTERS: usize = 8;

/// Each line has a tour stop of today, then the released ones that it stands for.
const STOP_REDIRECTS: &str = "\
agree/three same
elections/stop-leader elect leader/stop-leader
elections/first five
elections/again how-many leader/again
elections/colours entry-term
elections/back all-back leader/back
write/accept yours
partition/wall whole
partition/minority never elections/too-few
repair/differ index
safety/behind ready
figure-8/old-entry safety/old-entry
figure-8/returns rival-crashes
figure-8/majority safety/majority
figure-8/overwritten safety/overwritten
figure-8/own-term safety/own-term
figure-8/no-op elections/no-op
disk/withhold ready
disk/vote return
disk/kept all-crash
disturbance/cut-off ready
disturbance/check-quorum lonely-leader together
members/learner three machine
members/done five
snapshots/away ready
snapshots/install too-late go-on
reading/value set
reading/stale changed
clients/session ready
clients/again new-leader
clients/once yours end";

/// Returns the chapter and the tour stop that an address of an earlier release opens today. Any other address is
/// returned as it is.
#[must_use]
pub fn tour_successor<'a>(chapter: &'a str, stop: &'a str) -> (&'a str, &'a str) {
    let successor = STOP_REDIRECTS.lines().find_map(|line| {
        let mut addresses = line.split(' ');
        let today = addresses.next()?.split_once('/')?;
        let is_asked = |old: &str| old.split_once('/').unwrap_or((today.0, old)) == (chapter, stop);
        addresses.any(is_asked).then_some(today)
    });
    successor.unwrap_or((chapter, stop))
}
