//! Opens the round that an address names.

use crate::browser::{self, address};
use crate::features::request::{Reply, Request};
use crate::features::runs::Runs;
use crate::i18n;
use raft_lab::Lab;
use raft_lab::modes::practice::{self, Kinds, LISTING, Plan};

fn new_plan(kinds: Kinds) -> Option<Plan> {
    // Four digits are easy to write on a board.
    let seed = browser::new_seed()? & 0xffff;
    Some(Plan { seed, kinds })
}

/// Opens `practice/SEED`, or for `practice` a new round. Returns `None` for any other address.
pub fn route(fragment: &str, lab: &mut Lab, runs: &mut Runs) -> Option<Reply> {
    let (plan, progress) = if fragment == LISTING.address {
        (new_plan(Kinds::ALL), None)
    } else {
        (Some(Plan::from_address(fragment)?), address::state())
    };
    let Some(plan) = plan else {
        lab.show_error(i18n::NO_ENTROPY);
        return Some(Reply::RENDER);
    };
    runs.before_new_run(lab);
    lab.change(|parts, modes| practice::open(parts, modes, plan, &progress.unwrap_or_default()));
    runs.after_new_run(lab);
    runs.starting = false;
    runs.save_progress(lab);
    Some(Request::RevealStage.into())
}

/// Goes to the address of a new round with these kinds of question.
pub(super) fn go_to_new_round(kinds: Kinds, is_embedded: bool) -> Request {
    let fragment = new_plan(kinds).map_or_else(|| LISTING.address.to_owned(), Plan::address);
    let go = || address::set_fragment(Some(&fragment));
    // A frame shares its history with the host page.
    if is_embedded {
        address::without_history_entry(go);
    } else {
        go();
    }
    Request::FollowAddress
}
