//! Texts of the tab *Rules*.

use crate::i18n::{self, Text, language};
use raft_sim::edits::{Expression, RuleName};
use raft_sim::story::{and, rule_title};
use raft_sim::{Settings, say};

pub(super) const REWRITE: Text = Text::new("Rewrite a rule", "Eine Regel umschreiben");
pub(super) const REWRITE_HELP: Text = Text::new(
    "Why not just elect the longest log? Change any rule of figure 2, bet, and watch the run in which it fails.",
    "Warum nicht einfach das längste Log wählen? Ändere eine Regel aus Abbildung 2, wette und sieh den Lauf, in dem sie versagt.",
);
pub(super) const YOURS: Text = Text::new("yours", "deine");
pub(super) const TYPE: Text = Text::new("Type your own", "Selbst schreiben");
pub(super) const BACK_TO_PAPER: Text = Text::new("Back to the paper’s", "Zurück zum Paper");
pub(super) const SAME_AS_PAPER: Text =
    Text::new("That is the paper’s rule.", "Das ist die Regel des Papers.");
pub(super) const ALL_EDITS: Text = Text::new(
    " All your rules count together.",
    " Alle deine Regeln zählen zusammen.",
);
pub(super) const TRY: Text = Text::new("Try it", "Ausprobieren");
pub(super) const TEST: Text = Text::new("Search for a failure", "Nach einem Fehler suchen");
pub(super) const YOUR_BET: Text = Text::new("Your bet: this Raft …", "Deine Wette: Dieses Raft …");
pub(super) const LOSES_DATA: Text = Text::new("loses data", "verliert Daten");
pub(super) const GETS_STUCK: Text = Text::new("gets stuck", "bleibt stecken");
pub(super) const WORKS: Text = Text::new("works", "funktioniert");
pub(super) const BET_WON: Text = Text::new("You win your bet. ", "Du gewinnst deine Wette. ");
pub(super) const BET_COUNTS: Text = Text::new(
    "That is as unsafe as lost data, so your bet counts. ",
    "Das ist so unsicher wie verlorene Daten, deine Wette zählt also. ",
);
pub(super) const BET_LOST: Text = Text::new("You lose your bet. ", "Du verlierst deine Wette. ");
pub(super) const BET_HOLDS: Text = Text::new("Your bet holds so far. ", "Deine Wette hält bisher. ");
pub(super) const BET_OPEN: Text = Text::new("Your bet is still open. ", "Deine Wette ist noch offen. ");
pub(super) const SEARCHING_ON: Text = Text::new("The search goes on …", "Die Suche läuft weiter …");
pub(super) const SHOW_WHY: Text = Text::new("Show why", "Zeigen, warum");
pub(super) const READ_AS: Text = Text::new("Read as: ", "Gelesen als: ");
pub(super) const WHOLE_CONDITION: Text = Text::new(
    " Your text counts as the whole condition for “yes”.",
    " Dein Text gilt als die ganze Bedingung für „Ja“.",
);
pub(super) const IS_IT_A_REFUSAL: Text = Text::new(
    "This is true mostly where the paper’s rule says no. If your code says no there, the rule is: ",
    "Das ist vor allem dort wahr, wo die Regel des Papers Nein sagt. Sagt dein Code dort Nein, lautet die Regel: ",
);
pub(super) const SAYS_NO: Text = Text::new("My code says no there", "Mein Code sagt dort Nein");
pub(super) const SAYS_YES: Text = Text::new("It says yes there", "Er sagt dort Ja");
pub(super) const AFTER_NEW_TERM: Text = Text::new(
    " “Move to a new term” runs first, so currentTerm may already be the message’s term.",
    " „Den Term wechseln“ kommt zuerst, currentTerm kann also schon der Term der Nachricht sein.",
);
pub(super) const SEARCHING: Text = Text::new("Searching for a failure …", "Ein Fehler wird gesucht …");
pub(super) const NO_PROOF: Text = Text::new(
    "None had a lost write, two leaders in a term, different entries applied, or a majority that stopped committing. That is no proof.",
    "Keiner hatte einen verlorenen Schreibzugriff, zwei Leader in einem Term, verschiedene angewendete Einträge oder eine Mehrheit, die nichts mehr committet. Ein Beweis ist das nicht.",
);
pub(super) const WHAT_BREAKS: Text = Text::new("What breaks without it?", "Was geht ohne sie kaputt?");
pub(super) const SWITCHES_HELP: Text = Text::new(
    "A switch replays this run without one safeguard. The old run is kept as a branch.",
    "Ein Schalter spielt diesen Lauf ohne eine Sicherung noch einmal ab. Der alte Lauf bleibt als Zweig erhalten.",
);

/// What the result of a rule means.
pub(super) const fn decides(rule: RuleName) -> Text {
    match rule {
        RuleName::NewTerm => Text::new(
            "Before any other rule, a node takes a message’s term, forgets its vote, and follows, if:",
            "Vor jeder anderen Regel übernimmt ein Knoten den Term einer Nachricht, vergisst seine Stimme und folgt, wenn:",
        ),
        RuleName::Vote => Text::new(
            "A node votes for a candidate if:",
            "Ein Knoten stimmt für einen Kandidaten, wenn:",
        ),
        RuleName::Win => Text::new(
            "A candidate becomes leader if:",
            "Ein Kandidat wird Leader, wenn:",
        ),
        RuleName::Accept => Text::new(
            "A follower accepts an append if:",
            "Ein Follower nimmt eine Append-Nachricht an, wenn:",
        ),
        RuleName::Delete => Text::new(
            "For each sent entry whose index it has, a follower deletes its own and all later ones if:",
            "Hat ein Follower am Index eines gesendeten Eintrags schon einen, löscht er ihn und alle späteren, wenn:",
        ),
        RuleName::Commit => Text::new(
            "A leader commits up to the highest N above commitIndex for which:",
            "Ein Leader committet bis zum höchsten N über commitIndex, für das gilt:",
        ),
        _ => Text::new(
            "A follower raises its commitIndex to:",
            "Ein Follower erhöht seinen commitIndex auf:",
        ),
    }
}

pub(super) fn vocabulary(names: &str) -> String {
    say!(
        "This rule knows {names}. Use whole numbers, true, false, none, comparisons, and, or, not, + - * /, min and max. Division rounds down.",
        "Diese Regel kennt {names}. Dazu kommen ganze Zahlen, true, false, none, Vergleiche, and, or, not, + - * /, min und max. Division rundet ab."
    )
}

pub(super) fn begins_later(at: &str) -> String {
    say!(
        "Your rule begins at {at}. If you act before that, it stays behind in a branch.",
        "Deine Regel beginnt bei {at}. Wenn du vorher eingreifst, bleibt sie in einem Zweig zurück."
    )
}

pub(super) fn runs_so_far(runs: u32) -> String {
    let runs = language().grouped(runs.into());
    say!("runs: {runs}", "Läufe: {runs}")
}

pub(super) fn no_failure(runs: u32) -> String {
    let runs = language().grouped(runs.into());
    say!("No failure in {runs} runs.", "Kein Fehler in {runs} Läufen.")
}

pub(super) fn typed(text: &str) -> String {
    say!(
        "You typed “{text}”. It is read as:",
        "Du hast „{text}“ getippt. Gelesen wird es als:"
    )
}

pub(super) fn size(settings: &Settings, actions: usize) -> String {
    let nodes = i18n::nodes(settings.nodes);
    let actions = match actions {
        0 => say!("no fault", "keine Störung"),
        1 => say!("1 action", "1 Aktion"),
        _ => say!("{actions} actions", "{actions} Aktionen"),
    };
    match settings.limits.inflight_messages {
        1 => say!(
            "{nodes}, {actions}, one entry per append.",
            "{nodes}, {actions}, ein Eintrag je Append."
        ),
        _ => format!("{nodes}, {actions}."),
    }
}

pub(super) fn switches(has_rule: bool, count: usize, off: usize) -> String {
    let all = match has_rule {
        true if count == 1 => say!("1 switch", "1 Schalter"),
        true => say!("{count} switches", "{count} Schalter"),
        false => say!("{count} other switches", "{count} weitere Schalter"),
    };
    if off == 0 {
        all
    } else {
        say!("{all}, {off} off", "{all}, {off} aus")
    }
}

/// The warning above the stage.
pub fn rewritten(edits: &[Expression]) -> String {
    let titles: Vec<_> = edits
        .iter()
        .map(|edit| rule_title(language(), edit.rule()))
        .map(|title| say!("“{title}”", "„{title}“"))
        .collect();
    let titles = and(language(), &titles);
    say!(
        "Not the paper’s Raft: {titles} rewritten.",
        "Nicht das Raft des Papers: {titles} umgeschrieben."
    )
}
