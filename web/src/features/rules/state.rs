//! The state of the tab: which rule is open, the text that is being typed, and the trial of the edits.

use crate::browser;
use crate::features::layout::{Layout, Panel};
use crate::features::request::{Reply, Request};
use crate::features::rules::texts;
use crate::features::rules::trial::{Bet, Outcome, Trial, WorkerNews};
use crate::features::runs::Runs;
use crate::ui::widgets::{focus, show_nearest};
use raft_lab::Lab;
use raft_lab::actions::rules::{current, edits_to_test, rewrite, set_switch};
use raft_lab::command::Command;
use raft_lab::conditions::deviations::Deviations;
use raft_lab::history::branches::BranchId;
use raft_lab::story::rules::{self, Reading};
use raft_sim::edits::{Expression, Finding, ParseError, RuleName};
use raft_sim::mutants::Mutant;
use raft_sim::{Event, EventKind};
use raft_sim::{EventId, Instant, Record};
use yew::Callback;

#[derive(Debug)]
pub enum Msg {
    /// Open this rule, or close it.
    Toggle(RuleName),
    /// The mouse has entered the tab (`true`) or left it.
    Hover(bool),
    /// Begin to type the rule.
    Edit(RuleName),
    Type(String),
    CancelTyping,
    /// Give the cluster this text, and test it.
    Try(RuleName, String),
    /// Test the edits that the cluster has.
    Test,
    Bet(Bet),
    CancelSearch,
    Worker(WorkerNews),
    Watch,
    Share,
    Switch(&'static Mutant, bool),
}

/// Who decides which rule is open.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Choice {
    Caption,
    /// The user has clicked this event. It counts while the run stays at this instant.
    Sentence(EventId, Instant),
    User,
}

pub(super) struct Draft {
    pub(super) rule: RuleName,
    pub(super) text: String,
    /// The mistake in the text, once the user has tried it.
    pub(super) error: Option<ParseError>,
}

pub struct RulesPanel {
    pub(super) open: Option<RuleName>,
    choice: Choice,
    /// The event at which the run of a verdict has paused.
    stop: Option<EventId>,
    /// A rule that opens by itself would move the buttons under the mouse.
    is_hovered: bool,
    pub(super) reading: Option<Reading>,
    /// Tells the event of `reading` from one with the same number in another run.
    read_in: Option<(Record, BranchId)>,
    pub(super) draft: Option<Draft>,
    pub(super) trial: Option<Trial>,
    trials: u32,
    /// The control that gets the focus after the next rendering, because the focused one is gone.
    next_focus: Option<&'static str>,
    /// The rule that was last scrolled into view.
    revealed: Option<RuleName>,
    pub(super) send: Callback<Msg>,
}

impl RulesPanel {
    pub const fn new(send: Callback<Msg>) -> Self {
        Self {
            open: None,
            choice: Choice::Caption,
            stop: None,
            is_hovered: false,
            reading: None,
            read_in: None,
            draft: None,
            trial: None,
            trials: 0,
            next_focus: None,
            revealed: None,
            send,
        }
    }

    pub fn update(&mut self, msg: Msg, lab: &mut Lab, runs: &mut Runs) -> Reply {
        match msg {
            Msg::Toggle(rule) if self.open == Some(rule) => self.choose(None),
            Msg::Toggle(rule) => self.choose(Some(rule)),
            Msg::Hover(is_hovered) => {
                self.is_hovered = is_hovered;
                return Reply::NOTHING;
            }
            Msg::Edit(rule) => {
                let text = current(lab, rule).text().to_owned();
                self.draft = Some(Draft {
                    rule,
                    text,
                    error: None,
                });
                self.keep_open(rule, "textarea");
            }
            Msg::Type(text) => {
                if let Some(draft) = &mut self.draft {
                    draft.error = draft
                        .error
                        .as_ref()
                        .and_then(|_| Expression::parse(draft.rule, &text).err());
                    draft.text = text;
                }
            }
            Msg::CancelTyping => (self.draft, self.next_focus) = (None, Some("[data-command=rule-edit]")),
            Msg::Try(rule, text) => return self.try_text(rule, text, lab),
            Msg::Test => {
                let before = lab.branches().current();
                self.start_trial(lab);
                if lab.branches().current() != before {
                    return Request::RunChanged.into();
                }
            }
            Msg::Bet(bet) => {
                self.trial.iter_mut().for_each(|trial| trial.bet = Some(bet));
                self.next_focus = Some(".rule-verdict");
            }
            Msg::CancelSearch => (self.trial, self.next_focus) = (None, Some("[data-command=rule-test]")),
            Msg::Worker(news) => {
                if let Some(trial) = &mut self.trial {
                    trial.take(news);
                }
            }
            // The button keeps the focus while the run waits.
            Msg::Watch if lab.caption().waits => return Request::Play(true).into(),
            Msg::Watch => {
                return self
                    .show_finding(lab, runs)
                    .and(Request::RevealStage)
                    .and(Request::Play(true));
            }
            Msg::Share => {
                return self
                    .show_finding(lab, runs)
                    .and(Request::Command(Command::CopyLink));
            }
            Msg::Switch(switch, on) => {
                self.choice = Choice::User;
                set_switch(lab, switch, on);
                return Request::RunChanged.into();
            }
        }
        Reply::RENDER
    }

    /// Opens a rule until the user picks another one, or a sentence. With `None`, the caption decides again.
    pub const fn choose(&mut self, rule: Option<RuleName>) {
        self.open = rule;
        self.choice = if rule.is_some() {
            Choice::User
        } else {
            Choice::Caption
        };
    }

    const fn keep_open(&mut self, rule: RuleName, next_focus: &'static str) {
        self.choose(Some(rule));
        self.next_focus = Some(next_focus);
    }

    /// Must be called when the user has clicked the sentence of an event.
    pub fn note_sentence(&mut self, event: EventId, lab: &Lab) {
        self.choice = Choice::Sentence(event, lab.now());
    }

    /// Shows the rule of a run that was opened, if it has an edit.
    pub fn note_opened_run(&mut self, lab: &Lab, layout: &mut Layout) {
        if let Some(edit) = lab.cluster().edits().next() {
            self.choose(Some(edit.rule()));
            layout.tab = Panel::Rules;
        }
    }

    fn try_text(&mut self, rule: RuleName, text: String, lab: &mut Lab) -> Reply {
        match Expression::parse(rule, text.trim_end()) {
            Ok(edit) => {
                let is_unchanged = self.draft.is_some() && edit.is_same_as(&Expression::of_paper(rule));
                rewrite(lab, &edit);
                if is_unchanged {
                    lab.notify(texts::SAME_AS_PAPER);
                }
                self.draft = None;
                self.keep_open(rule, "[data-command=rule-edit]");
                self.start_trial(lab);
                Request::RunChanged.into()
            }
            Err(error) => {
                self.draft = Some(Draft {
                    rule,
                    text,
                    error: Some(error),
                });
                self.keep_open(rule, "textarea");
                Reply::RENDER
            }
        }
    }

    fn start_trial(&mut self, lab: &mut Lab) {
        let edits = edits_to_test(lab);
        self.trials += 1;
        self.trial =
            (!edits.is_empty()).then(|| Trial::start(self.trials, edits, self.send.reform(Msg::Worker)));
        if self.trial.is_some() {
            (self.choice, self.next_focus) = (Choice::User, Some(".rule-verdict"));
        }
    }

    /// Returns the trial, unless the cluster has other rules by now.
    pub(super) fn current_trial(&self, lab: &Lab) -> Option<&Trial> {
        self.trial.as_ref().filter(|trial| {
            let Deviations { switches, edits } = Deviations::of(lab.cluster());
            switches.is_empty() && edits == trial.edits
        })
    }

    /// Returns the harm of the cluster's rules: from the search, or from a run that was opened.
    pub(super) fn finding<'a>(&'a self, lab: &'a Lab) -> Option<&'a Finding> {
        match self.current_trial(lab).map(|trial| &trial.outcome) {
            Some(Outcome::Harmful(finding)) => Some(finding),
            Some(_) => None,
            None => lab.modes().rewritten.finding(lab.history()),
        }
    }

    fn show_finding(&self, lab: &mut Lab, runs: &mut Runs) -> Reply {
        let Some(finding) = self.finding(lab).cloned() else {
            return Reply::RENDER;
        };
        if lab.modes().rewritten.finding(lab.history()) == Some(&finding) {
            lab.change(|parts, modes| modes.rewritten.open(parts, &finding));
            return Reply::RENDER;
        }
        runs.before_new_run(lab);
        lab.change(|parts, modes| modes.rewritten.open(parts, &finding));
        runs.after_new_run(lab);
        Request::RunChanged.into()
    }

    /// Opens the rule behind the caption, and reads its values. Returns `true` if the tab has changed.
    pub fn follow(&mut self, lab: &Lab, caption: Option<EventId>) -> bool {
        if matches!(self.choice, Choice::Sentence(_, at) if at != lab.now()) {
            self.choice = Choice::Caption;
        }
        let journal = lab.cluster().journal();
        // Of several edits, the one that has just decided opens.
        let stop =
            caption.filter(|_| !lab.playing() && lab.modes().rewritten.finding(lab.history()).is_some());
        if std::mem::replace(&mut self.stop, stop) != stop
            && let Some(EventKind::Node(Event::RuleDecided(decision))) = stop
                .and_then(|event| journal.get(event))
                .map(|record| &record.what)
        {
            self.choose(Some(decision.rule));
        }
        let event = match self.choice {
            Choice::Sentence(event, _) => Some(event),
            Choice::Caption | Choice::User => caption,
        };
        let told = event.and_then(|event| rules::told_by(journal, event));
        let is_free = self.choice != Choice::User && !self.is_hovered && self.draft.is_none();
        let open = told.filter(|_| is_free).map(|(rule, _)| rule).or(self.open);
        let decided = match told {
            Some((rule, decided)) if Some(rule) == open && (decided.is_some() || is_free) => decided,
            _ => open.and_then(|rule| rules::latest(journal, rule)),
        };
        let read_in = decided
            .and_then(|event| journal.get(event))
            .map(|record| (record.clone(), lab.branches().current()));
        let has_changed = (open, &read_in) != (self.open, &self.read_in);
        if has_changed {
            self.reading = decided.and_then(|event| Reading::of(lab.run(), event));
            (self.open, self.read_in) = (open, read_in);
        }
        has_changed
    }

    /// Has the texts written again, after a change of language.
    pub fn discard_texts(&mut self) {
        self.read_in = None;
    }

    /// Passes the focus on, and scrolls to a rule that has opened. Must be called after each rendering.
    pub fn after_rendering(&mut self, is_shown: bool) {
        let find = |selector: &str| {
            browser::window()
                .document()?
                .query_selector(&format!(".rules {selector}"))
                .ok()?
        };
        let (open, control) = (self.open.filter(|_| is_shown), self.next_focus.take());
        if (std::mem::replace(&mut self.revealed, open) != open || control.is_some())
            && let Some(rule) = find("[data-open]")
        {
            show_nearest(&rule);
        }
        if let Some(control) = control.and_then(find) {
            focus(&control);
        }
    }
}

/// Reads the fragments `rules` and `rules/NAME` of an address. Returns `None` for any other.
#[allow(clippy::option_option, reason = "the first names no rule")]
pub fn route(fragment: &str) -> Option<Option<RuleName>> {
    match fragment.strip_prefix("rules")? {
        "" => Some(None),
        rest => RuleName::named(rest.strip_prefix('/')?).map(Some),
    }
}
