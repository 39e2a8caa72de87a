//! A browser tab without a screen: storage, history, timers and downloads. It refuses changes of the address as Safari does.

use crate::visit::Visit;
use crate::visit::host::{File, Host, Timer};
use crate::visit::start::Start;
use raft_sim::Recording;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

const CARDS: &str = include_str!("../../../../../web/cards.txt");
/// Safari allows this many changes of the address in this many milliseconds.
const CHANGES_MAX: (usize, u64) = (100, 30_000);

#[derive(Clone, Copy)]
enum Task {
    Timer(Timer),
    Download(File),
    GoBack,
}

/// What all tabs share.
#[derive(Default)]
struct Storage {
    values: BTreeMap<String, String>,
    /// The most bytes that all values may have together.
    quota: Option<usize>,
}

#[derive(Default)]
struct State {
    storage: Rc<RefCell<Storage>>,
    tab_storage: BTreeMap<String, String>,
    query: String,
    is_return: bool,
    entries: Vec<(String, Option<String>)>,
    at: usize,
    now: u64,
    /// With the time at which each is due.
    tasks: Vec<(u64, Task)>,
    change_times: Vec<u64>,
    refusals: usize,
}

struct Browser(RefCell<State>);

impl Browser {
    fn schedule(&self, millis: u64, task: Task) {
        let state = &mut *self.0.borrow_mut();
        state.tasks.push((state.now + millis, task));
    }
}

impl Host for Browser {
    fn read(&self, key: &str) -> Option<String> {
        self.0.borrow().storage.borrow().values.get(key).cloned()
    }

    fn write(&self, key: &str, value: Option<&str>) -> bool {
        let state = self.0.borrow();
        let Storage { values, quota } = &mut *state.storage.borrow_mut();
        let others = values.iter().filter(|(other, _)| *other != key);
        let used: usize = others.map(|(_, value)| value.len()).sum();
        if value.is_some_and(|value| quota.is_some_and(|quota| used + value.len() > quota)) {
            return false;
        }
        values.remove(key);
        values.extend(value.map(|value| (key.to_owned(), value.to_owned())));
        true
    }

    fn keys(&self) -> Vec<String> {
        self.0.borrow().storage.borrow().values.keys().cloned().collect()
    }

    fn read_of_tab(&self, key: &str) -> Option<String> {
        self.0.borrow().tab_storage.get(key).cloned()
    }

    fn write_of_tab(&self, key: &str, value: &str) {
        let storage = &mut self.0.borrow_mut().tab_storage;
        storage.insert(key.to_owned(), value.to_owned());
    }

    fn is_first_visit(&self) -> bool {
        self.0.borrow().storage.borrow().values.is_empty()
    }

    fn is_return(&self) -> bool {
        self.0.borrow().is_return
    }

    fn query(&self) -> String {
        self.0.borrow().query.clone()
    }

    fn drop_query(&self) {
        self.0.borrow_mut().query.clear();
    }

    fn entry(&self) -> (String, Option<String>) {
        let state = self.0.borrow();
        state.entries[state.at].clone()
    }

    fn write_entry(&self, fragment: &str, text: &str, is_new: bool) -> bool {
        let state = &mut *self.0.borrow_mut();
        state.change_times.retain(|time| time + CHANGES_MAX.1 > state.now);
        if state.change_times.len() >= CHANGES_MAX.0 {
            state.refusals += 1;
            return false;
        }
        state.change_times.push(state.now);
        if is_new {
            state.at += 1;
            state.entries.truncate(state.at);
            state.entries.push(Default::default());
        }
        state.entries[state.at] = (fragment.to_owned(), Some(text.to_owned()));
        true
    }

    fn go_back(&self) {
        self.schedule(20, Task::GoBack);
    }

    fn unix_millis(&self) -> u64 {
        self.0.borrow().now
    }

    fn new_seed(&self) -> Option<u64> {
        Some(self.unix_millis())
    }

    fn set_timer(&self, millis: i32, timer: Timer) {
        self.schedule(millis.try_into().unwrap(), Task::Timer(timer));
    }

    fn fetch(&self, file: File) {
        self.schedule(100, Task::Download(file));
    }

    fn keep_for_crash(&self, _: Option<Recording>) {}
}

pub(super) struct Tab {
    pub(super) visit: Visit,
    browser: Rc<Browser>,
}

impl Tab {
    /// Opens an address as a first-time visitor.
    pub(super) fn open(query: &str, fragment: &str) -> Self {
        let browser = Rc::new(Browser(RefCell::new(State {
            query: query.to_owned(),
            entries: vec![(fragment.to_owned(), None)],
            now: 1_000,
            ..State::default()
        })));
        let mut tab = Self {
            visit: load(&browser, false),
            browser,
        };
        tab.change(|_| {});
        tab
    }

    /// Closes the tab, and opens an address in a new one.
    pub(super) fn visit_again(&mut self, query: &str, fragment: &str) {
        self.load_again(|state| {
            (state.query, state.is_return) = (query.to_owned(), false);
            (state.entries, state.at) = (vec![(fragment.to_owned(), None)], 0);
            state.tab_storage.clear();
        });
    }

    /// Loads the page while this tab is still open, or after the browser has ended it without notice.
    pub(super) fn another(&self) -> Self {
        self.another_at("", "")
    }

    pub(super) fn another_at(&self, query: &str, fragment: &str) -> Self {
        let browser = Rc::new(Browser(RefCell::new(State {
            storage: Rc::clone(&self.browser.0.borrow().storage),
            query: query.to_owned(),
            entries: vec![(fragment.to_owned(), None)],
            now: self.browser.unix_millis(),
            ..State::default()
        })));
        let mut tab = Self {
            visit: load(&browser, false),
            browser,
        };
        tab.change(|_| {});
        tab
    }

    /// Reloads the page. Just before it loads, `other` has written to the storage that they share.
    pub(super) fn reload_after(&mut self, other: &Self) {
        self.load_again(|state| {
            other.visit.leave();
            state.is_return = true;
        });
    }

    pub(super) fn set_quota(&self, bytes: Option<usize>) {
        self.browser.0.borrow().storage.borrow_mut().quota = bytes;
    }

    pub(super) fn now(&self) -> u64 {
        self.browser.unix_millis()
    }

    /// Lets time pass in which the page does nothing.
    pub(super) fn hang(&self, millis: u64) {
        self.browser.0.borrow_mut().now += millis;
    }

    pub(super) fn reload(&mut self) {
        self.load_again(|state| state.is_return = true);
    }

    fn load_again(&mut self, navigate: impl FnOnce(&mut State)) {
        self.visit.leave();
        navigate(&mut self.browser.0.borrow_mut());
        self.browser.0.borrow_mut().tasks.clear();
        self.visit = load(&self.browser, self.visit.layout.compact);
        self.change(|_| {});
    }

    /// Makes a change, and then lets the page come to rest.
    pub(super) fn change(&mut self, change: impl FnOnce(&mut Visit)) {
        change(&mut self.visit);
        self.wait(700);
    }

    pub(super) fn wait(&mut self, millis: u64) {
        let end = self.browser.unix_millis() + millis;
        loop {
            self.visit.follow();
            let mut state = self.browser.0.borrow_mut();
            let next = (0..state.tasks.len()).min_by_key(|at| state.tasks[*at].0);
            let Some(next) = next.filter(|at| state.tasks[*at].0 <= end) else {
                state.now = end;
                return;
            };
            let (due, task) = state.tasks.remove(next);
            state.now = due;
            drop(state);
            match task {
                Task::Timer(timer) => self.visit.wake(timer),
                Task::Download(File::Cards) => self.visit.take_file(File::Cards, Some(CARDS)),
                Task::Download(File::Chapters) => {
                    crate::modes::chapter::tour::load_built_in();
                    self.visit.take_file(File::Chapters, None);
                }
                Task::GoBack => self.traverse(-1),
            }
        }
    }

    fn traverse(&mut self, by: isize) {
        let mut state = self.browser.0.borrow_mut();
        let to = state
            .at
            .checked_add_signed(by)
            .filter(|to| *to < state.entries.len());
        state.at = to.expect("the site is left, or there is no such entry");
        drop(state);
        self.visit.follow_address();
    }

    /// Presses Back with -1, and Forward with 1.
    pub(super) fn travel(&mut self, by: isize) {
        self.traverse(by);
        self.change(|_| {});
    }

    pub(super) fn type_address(&mut self, fragment: &str) {
        let mut state = self.browser.0.borrow_mut();
        let kept = state.at + 1;
        state.entries.truncate(kept);
        state.entries.push((fragment.to_owned(), None));
        drop(state);
        self.travel(1);
    }

    pub(super) fn address(&self) -> String {
        self.browser.entry().0
    }

    pub(super) fn state(&self) -> String {
        self.browser.entry().1.unwrap()
    }

    pub(super) fn set_state(&self, text: &str) {
        let state = &mut *self.browser.0.borrow_mut();
        state.entries[state.at].1 = Some(text.to_owned());
    }

    /// Returns the number of entries up to the current one.
    pub(super) fn entries(&self) -> usize {
        self.browser.0.borrow().at + 1
    }

    pub(super) fn refusals(&self) -> usize {
        self.browser.0.borrow().refusals
    }
}

fn load(browser: &Rc<Browser>, is_compact: bool) -> Visit {
    Visit::start(
        &Start::from_query(&browser.query()),
        None,
        is_compact,
        Rc::clone(browser) as Rc<dyn Host>,
    )
}
