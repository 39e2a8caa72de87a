//! The state of the tab: which rule is open, the text that is being typed, and the trial of the edits.

use crate::browser::{self, storage};
use crate::features::layout::{FullPage, Layout, Panel, StripOf};
use crate::features::request::{Reply, Request};
use crate::features::rules::texts;
use crate::features::rules::trial::{Bet, Outcome, Trial, WorkerNews};
use crate::ui::widgets::{focus, show_nearest};
use raft_lab::Lab;
use raft_lab::actions::rules::{current, edits_to_test, rewrite, set_switch};
use raft_lab::command::Command;
use raft_lab::history::branches::BranchId;
use raft_lab::visit::runs::Runs;
use raft_narration::conditions::deviations::Deviations;
use raft_narration::format::shortened;
use raft_narration::story::rules::{self, Reading};
use raft_narration::strip::Strip;
use raft_sim::edits::{Expression, ParseError, RuleName};
use raft_sim::mutants::Mutant;
use raft_sim::{Event, EventKind};
use raft_sim::{EventId, Instant, Record, Recording};
use std::rc::Rc;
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
    ShowStrip,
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
    /// If the tried text reads like the condition for a refusal, the rule that would refuse there.
    pub(super) refusing: Option<String>,
}

impl Draft {
    fn restored() -> Option<Self> {
        let saved = storage::rule_draft().filter(|_| browser::is_return())?;
        let (rule, text) = saved.split_once(' ')?;
        Some(Self {
            rule: RuleName::named(rule)?,
            text: text.to_owned(),
            error: None,
            refusing: None,
        })
    }

    fn to_saved(&self) -> String {
        format!(
            "{} {}",
            self.rule.name(),
            shortened(&self.text, 2 * Expression::BYTES_MAX)
        )
    }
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
    /// The latest edit whose names were typed in another spelling, and that text.
    pub(super) typed: Option<(Expression, String)>,
    pub(super) trial: Option<Trial>,
    /// What the browser has stored of the latest trial.
    saved_trial: Option<String>,
    /// `true` while the user can see the verdict, in the tab or as a strip.
    is_in_sight: bool,
    trials: u32,
    /// The control that gets the focus after the next rendering, because the focused one is gone.
    next_focus: Option<&'static str>,
    /// The rule that was last scrolled into view.
    revealed: Option<RuleName>,
    pub(super) send: Callback<Msg>,
}

impl RulesPanel {
    pub fn new(send: Callback<Msg>) -> Self {
        let draft = Draft::restored();
        Self {
            open: draft.as_ref().map(|draft| draft.rule),
            choice: draft.as_ref().map_or(Choice::Caption, |_| Choice::User),
            stop: None,
            is_hovered: false,
            reading: None,
            read_in: None,
            draft,
            typed: None,
            trial: None,
            saved_trial: storage::trial(),
            is_in_sight: false,
            trials: 0,
            next_focus: None,
            revealed: None,
            send,
        }
    }

    pub fn update(&mut self, msg: Msg, lab: &mut Lab, runs: &mut Runs) -> Reply {
        let changes_draft = matches!(msg, Msg::Type(_) | Msg::CancelTyping | Msg::Try(..));
        let changes_trial = matches!(
            msg,
            Msg::Try(..) | Msg::Test | Msg::Bet(_) | Msg::CancelSearch | Msg::Worker(_)
        );
        let reply = self.handle(msg, lab, runs);
        if let Some(saved) = changes_trial.then(|| self.trial.as_ref().map(Trial::to_saved))
            && saved != self.saved_trial
        {
            storage::save_trial(saved.as_deref());
            self.saved_trial = saved;
        }
        if changes_draft {
            storage::save_rule_draft(self.draft.as_ref().map(Draft::to_saved).as_deref());
        }
        reply
    }

    fn handle(&mut self, msg: Msg, lab: &mut Lab, runs: &mut Runs) -> Reply {
        match msg {
            Msg::Toggle(rule) if self.open == Some(rule) => self.choose(None),
            Msg::Toggle(rule) => self.choose(Some(rule)),
            Msg::Hover(is_hovered) => {
                self.is_hovered = is_hovered;
                return Reply::NOTHING;
            }
            Msg::Edit(rule) => {
                let edit = current(lab, rule);
                let text = edit.read_as().unwrap_or_else(|| edit.text().to_owned());
                self.draft = Some(Draft {
                    rule,
                    text,
                    error: None,
                    refusing: None,
                });
                self.keep_open(rule, "textarea");
            }
            Msg::Type(text) => {
                if let Some(draft) = &mut self.draft {
                    draft.error = draft
                        .error
                        .as_ref()
                        .and_then(|_| Expression::from_typed(draft.rule, text.trim_end()).err());
                    (draft.text, draft.refusing) = (text, None);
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
                return self.show_strip(lab);
            }
            Msg::CancelSearch => (self.trial, self.next_focus) = (None, Some("[data-command=rule-test]")),
            Msg::Worker(news) => {
                let is_harm =
                    (self.trial.as_mut()).is_some_and(|trial| trial.take(news) && trial.bet.is_some());
                if is_harm && self.is_in_sight && self.draft.is_none() {
                    return self.show_strip(lab);
                }
            }
            Msg::ShowStrip => return self.show_strip(lab),
            // The button keeps the focus while the run waits.
            Msg::Watch if lab.caption().waits => return Request::Play(true).into(),
            Msg::Watch => {
                self.strip(lab)
                    .cloned()
                    .inspect(|strip| runs.open_strip(strip, lab));
                return Reply::from(Request::RevealStage).and(Request::Play(true));
            }
            Msg::Share => return Request::Command(Command::CopyLink).into(),
            Msg::Switch(switch, on) => {
                self.choice = Choice::User;
                set_switch(lab, switch, on);
                return Request::RunChanged.into();
            }
        }
        Reply::RENDER
    }

    /// Opens a rule until the user picks another one, or a sentence. With `None`, the caption decides again.
    const fn choose(&mut self, rule: Option<RuleName>) {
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

    fn try_text(&mut self, rule: RuleName, text: String, lab: &mut Lab) -> Reply {
        match Expression::from_typed(rule, text.trim_end()) {
            Ok(edit) => {
                // The second time, the user has answered that it is meant as it stands.
                if let Some(draft) = self.draft.as_mut().filter(|draft| draft.refusing.is_none())
                    && let Some(refusing) = edit.as_refusal()
                {
                    (draft.error, draft.refusing) = (None, Some(refusing));
                    self.keep_open(rule, "[data-command=rule-refuses]");
                    return Reply::RENDER;
                }
                let is_unchanged = self.draft.is_some() && edit.is_same_as(&Expression::of_paper(rule));
                rewrite(lab, &edit);
                if is_unchanged {
                    lab.notify(texts::SAME_AS_PAPER);
                }
                self.typed = (edit.text() != text.trim_end()).then_some((edit, text));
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
                    refusing: None,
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
    pub(super) fn strip<'a>(&'a self, lab: &'a Lab) -> Option<&'a Rc<Strip>> {
        match self.current_trial(lab).map(|trial| &trial.outcome) {
            Some(Outcome::Harmful(strip)) => Some(strip),
            Some(_) => None,
            None => lab.modes().rewritten.strip(lab.history()),
        }
    }

    /// Returns what follows the verdict: the result of the bet, and the size of the run.
    pub(super) fn remark(&self, lab: &Lab, strip: &Strip) -> String {
        let bet = self.current_trial(lab).and_then(Trial::bet_result);
        let size = strip
            .recording()
            .map(|run| texts::size(&run.settings, strip.actions()));
        let together = if strip.rules.len() > 1 {
            texts::ALL_EDITS.now()
        } else {
            ""
        };
        // Code often has only a part of the rule.
        let is_pasted = self.typed.as_ref().is_some_and(|(typed, _)| {
            typed.rule() != RuleName::Follow && lab.cluster().edits().any(|edit| edit.is_same_as(typed))
        });
        let advice = if is_pasted {
            texts::WHOLE_CONDITION.now()
        } else {
            ""
        };
        bet.map(String::from).unwrap_or_default() + &size.unwrap_or_default() + together + advice
    }

    /// Returns the remark for the page of a strip, if that is the verdict about the cluster's rules.
    pub fn remark_for(&self, lab: &Lab, strip: &Strip) -> Option<String> {
        self.strip(lab)
            .filter(|own| own.recording() == strip.recording())
            .map(|strip| self.remark(lab, strip))
    }

    /// Returns the run of the harm that the tab shows.
    pub fn verdict<'a>(&'a self, lab: &'a Lab, layout: &Layout) -> Option<&'a Recording> {
        let is_shown = layout.shows(Panel::Rules)
            && lab.cluster().edits().any(|edit| Some(edit.rule()) == self.open)
            && self.current_trial(lab).is_none_or(|trial| trial.bet.is_some());
        self.strip(lab).filter(|_| is_shown)?.recording()
    }

    fn show_strip(&self, lab: &Lab) -> Reply {
        let run = self.strip(lab).and_then(|strip| strip.recording().cloned());
        run.map_or(Reply::RENDER, |run| {
            Request::ShowPage(FullPage::Strip(StripOf::Harm(Rc::new(run)))).into()
        })
    }

    /// Opens the rule that the route names, and lets the search go on only while its verdict can be seen. Must be called
    /// after each message.
    pub fn follow_sight(&mut self, lab: &Lab, layout: &mut Layout, is_page_visible: bool) {
        if let Some(rule) = layout.rule.take() {
            self.choose(Some(self.draft.as_ref().map_or(rule, |draft| draft.rule)));
        }
        if self.trial.is_none() && self.saved_trial.is_some() && lab.cluster().is_edited() {
            let (edits, send) = (Deviations::of(lab.cluster()).edits, self.send.reform(Msg::Worker));
            self.trial = self
                .saved_trial
                .as_deref()
                .and_then(|saved| Trial::restored(saved, edits, send));
        }
        let is_edit_open = |trial: &Trial| trial.edits.iter().any(|edit| Some(edit.rule()) == self.open);
        self.is_in_sight = is_page_visible
            && layout.shows(Panel::Rules)
            && layout.overlay.is_none()
            && matches!(layout.full_page, None | Some(FullPage::Strip(StripOf::Harm(_))))
            && self.current_trial(lab).is_some_and(is_edit_open);
        if let Some(trial) = &mut self.trial {
            trial.search_on(self.is_in_sight);
        }
    }

    /// Opens the rule behind the caption, and reads its values. Returns `true` if the tab has changed.
    pub fn follow(&mut self, lab: &Lab, caption: Option<EventId>) -> bool {
        if matches!(self.choice, Choice::Sentence(_, at) if at != lab.now()) {
            self.choice = Choice::Caption;
        }
        let journal = lab.cluster().journal();
        // Of several edits, the one that has just decided opens.
        let stop = caption.filter(|_| !lab.playing() && lab.modes().rewritten.strip(lab.history()).is_some());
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
        self.trial.iter_mut().for_each(Trial::discard_texts);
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
