//! Texts of the challenge page.

use crate::features::challenges::content::Difficulty;
use crate::i18n::Text;
use crate::say;

pub const TITLE: Text = Text::new("Challenges", "Aufgaben");
pub const DESCRIPTION: Text = Text::new(
    "Break the cluster, or repair it, in as few moves as you can.",
    "Mach den Cluster kaputt oder repariere ihn, mit so wenigen Zügen wie möglich.",
);
pub const START: Text = Text::new("Start", "Starten");

pub const fn difficulty(difficulty: Difficulty) -> Text {
    match difficulty {
        Difficulty::Easy => Text::new("Easy", "Leicht"),
        Difficulty::Medium => Text::new("Medium", "Mittel"),
        Difficulty::Hard => Text::new("Hard", "Schwer"),
    }
}

pub fn best(par: u32) -> String {
    if par == 1 {
        say!("1 move solves it", "1 Zug genügt")
    } else {
        say!("{par} moves solve it", "{par} Züge genügen")
    }
}

pub fn solved(moves: u32, par: u32) -> String {
    let count = if moves == 1 {
        say!("1 move", "1 Zug")
    } else {
        say!("{moves} moves", "{moves} Zügen")
    };
    if moves > par {
        say!(
            "Solved in {count}, best: {par}",
            "Gelöst in {count}, Bestwert: {par}"
        )
    } else {
        say!("Solved in {count}: best result", "Gelöst in {count}: Bestwert")
    }
}
