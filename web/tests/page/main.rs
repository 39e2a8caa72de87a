//! The tests of `wasm-pack test --headless --chrome web`: the page, mounted in a browser.
#![cfg(target_arch = "wasm32")]

mod simulator;
mod tour;

use js_sys::Promise;
use raftarium_web::app::App;
use raftarium_web::browser::frames::Frames;
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use wasm_bindgen_test::{wasm_bindgen_test, wasm_bindgen_test_configure};
use web_sys::{Element, HtmlElement, HtmlInputElement};

wasm_bindgen_test_configure!(run_in_browser);

/// A page that is opened for one test and removed at its end.
struct Page {
    root: Element,
    app: Option<yew::AppHandle<App>>,
}

/// Number of attempts, 50 ms apart, before a test gives up.
const POLL_ATTEMPTS_MAX: u32 = 1_200;

impl Page {
    async fn open() -> Self {
        Self::open_with("?").await
    }

    /// Opens the page as a returning visitor without a saved run.
    async fn open_with(query: &str) -> Self {
        let window = web_sys::window().expect("a window");
        let storage = window.local_storage().ok().flatten().expect("a storage");
        storage.clear().expect("cleared");
        storage.set_item("raftarium.newcomer", "no").expect("stored");
        let history = window.history().expect("a history");
        history
            .replace_state_with_url(&JsValue::NULL, "", Some(query))
            .expect("an address");
        let document = window.document().expect("a page");
        let root = document.create_element("div").expect("an element");
        document
            .body()
            .expect("a body")
            .append_child(&root)
            .expect("appended");
        let app = yew::Renderer::<App>::with_root(root.clone()).render();
        let page = Self { root, app: Some(app) };
        // Wait for the first drawing, which can take long on a busy machine.
        page.wait_for("[data-node]").await;
        page
    }

    /// Waits until an element matches the selector. Fails when the attempts run out.
    async fn wait_for(&self, selector: &str) {
        until(selector, || self.all(selector) > 0).await;
    }

    /// Waits for a running leader, and returns its name.
    async fn leader(&self) -> String {
        let leader = "[data-node][data-role=leader][data-state=running]";
        self.wait_for(leader).await;
        self.value(leader, "data-node")
    }

    /// Sends a command to the leader.
    async fn submit(&self, command: &str) {
        let field = self.one("[data-field=command]");
        field.unchecked_ref::<HtmlInputElement>().set_value(command);
        self.click("[data-command=submit]").await;
    }

    /// Returns whether the board shows a committed entry with this text in the node's row.
    fn has_committed(&self, node: &str, text: &str) -> bool {
        let selector = format!("[data-log={node}] [data-index][data-status=known]");
        let entries = self.root.query_selector_all(&selector).expect("a selector");
        let mut texts = (0..entries.length()).filter_map(|at| entries.get(at)?.text_content());
        texts.any(|entry| entry.contains(text))
    }

    fn all(&self, selector: &str) -> u32 {
        self.root
            .query_selector_all(selector)
            .expect("a selector")
            .length()
    }

    fn one(&self, selector: &str) -> Element {
        self.root
            .query_selector(selector)
            .expect("a selector")
            .unwrap_or_else(|| panic!("no {selector}"))
    }

    async fn click(&self, selector: &str) {
        let event = web_sys::MouseEvent::new_with_mouse_event_init_dict("click", &{
            let init = web_sys::MouseEventInit::new();
            init.set_bubbles(true);
            init
        });
        // The element may be the result of an earlier click and not be drawn yet.
        self.wait_for(selector).await;
        self.one(selector)
            .dispatch_event(&event.expect("an event"))
            .expect("dispatched");
        sleep(50).await;
    }

    fn value(&self, selector: &str, attribute: &str) -> String {
        self.one(selector).get_attribute(attribute).unwrap_or_default()
    }

    /// Waits until an attribute has the expected value, because the browser draws some time after a click.
    /// Fails when the attempts run out.
    async fn wait_for_attribute(&self, selector: &str, attribute: &str, expected: &str) {
        let what = format!("{attribute}={expected} at {selector}");
        until(&what, || self.value(selector, attribute) == expected).await;
    }

    fn text(&self, selector: &str) -> String {
        self.one(selector).text_content().unwrap_or_default()
    }
}

impl Drop for Page {
    fn drop(&mut self) {
        if let Some(app) = self.app.take() {
            app.destroy();
        }
        self.root.remove();
    }
}

async fn until(what: &str, condition: impl Fn() -> bool) {
    for _ in 0..POLL_ATTEMPTS_MAX {
        if condition() {
            return;
        }
        sleep(50).await;
    }
    panic!("waited in vain for {what}");
}

async fn sleep(millis: i32) {
    let wait = Promise::new(&mut |done, _| {
        let window = web_sys::window().expect("a window");
        window
            .set_timeout_with_callback_and_timeout_and_arguments_0(&done, millis)
            .expect("a timer");
    });
    JsFuture::from(wait).await.expect("it rings");
}

#[wasm_bindgen_test]
async fn five_nodes_and_their_ten_links_are_drawn() {
    let page = Page::open().await;
    assert_eq!(page.all("[data-node]"), 5);
    assert_eq!(page.all("[data-link]"), 10);
    assert_eq!(page.all(".board [data-log]"), 5);
    page.wait_for_attribute("[data-node=A]", "data-state", "running")
        .await;
}

#[wasm_bindgen_test]
async fn elected_leader_replicates_a_command_to_every_node() {
    let page = Page::open_with("?seed=2a&speed=1").await;
    page.leader().await;
    page.submit("set x 57").await;
    for node in ["A", "B", "C", "D", "E"] {
        until(&format!("x=57 at {node}"), || page.has_committed(node, "57")).await;
    }
}

#[wasm_bindgen_test]
async fn another_node_is_elected_when_the_leader_is_stopped() {
    let page = Page::open_with("?seed=2a&speed=1").await;
    let first = page.leader().await;
    let node = format!("[data-node={first}]");
    page.click(&node).await;
    page.wait_for_attribute(&node, "data-state", "stopped").await;
    assert_ne!(page.leader().await, first);
}

#[wasm_bindgen_test]
async fn command_reaches_a_follower_only_after_its_cut_link_heals() {
    let page = Page::open_with("?seed=2a&speed=1").await;
    let leader = page.leader().await;
    let (follower, other) = if leader == "A" {
        ("B", "C")
    } else {
        ("A", &leader[..])
    };
    let link = format!("[data-link='A-{}']", follower.max(&leader));
    page.click(&link).await;
    page.wait_for_attribute(&link, "data-cut", "both").await;
    page.submit("set x 57").await;
    until("the commit", || page.has_committed(other, "57")).await;
    sleep(500).await;
    assert!(!page.has_committed(follower, "57"));
    page.click("[data-command=mend-all]").await;
    until("the follower to catch up", || page.has_committed(follower, "57")).await;
}

#[wasm_bindgen_test]
async fn click_cuts_a_link_and_second_click_restores_it() {
    let page = Page::open().await;
    let link = "[data-link='A-B']";
    page.wait_for_attribute(link, "data-cut", "none").await;
    page.click(link).await;
    page.wait_for_attribute(link, "data-cut", "both").await;
    page.click(link).await;
    page.wait_for_attribute(link, "data-cut", "none").await;
}

#[wasm_bindgen_test]
async fn click_stops_a_node_and_second_click_starts_it() {
    let page = Page::open().await;
    page.click("[data-node=C]").await;
    page.wait_for_attribute("[data-node=C]", "data-state", "stopped")
        .await;
    page.click("[data-node=C]").await;
    page.wait_for_attribute("[data-node=C]", "data-state", "running")
        .await;
}

#[wasm_bindgen_test]
async fn clock_stops_while_the_run_is_paused() {
    let page = Page::open().await;
    page.click("[data-command=play]").await;
    page.wait_for_attribute(".app", "data-playing", "false").await;
    let clock = page.text("[data-clock]");
    sleep(200).await;
    assert_eq!(page.text("[data-clock]"), clock);
    page.click("[data-command=play]").await;
    until("the clock to run", || page.text("[data-clock]") != clock).await;
}

#[wasm_bindgen_test]
async fn stopped_frame_loop_draws_nothing() {
    let drawn = Rc::new(Cell::new(0));
    let frames = {
        let drawn = Rc::clone(&drawn);
        Frames::new(move |_| drawn.set(drawn.get() + 1))
    };
    sleep(60).await;
    assert_eq!(drawn.get(), 0, "before it is started");
    frames.run(true);
    until("a frame", || drawn.get() > 0).await;
    frames.run(false);
    let before = drawn.get();
    sleep(200).await;
    assert_eq!(drawn.get(), before, "after it is stopped");
}

#[wasm_bindgen_test]
async fn focus_stays_on_a_node_while_the_run_plays() {
    let page = Page::open().await;
    let node = page.one("[data-node=B]");
    node.unchecked_ref::<HtmlElement>().focus().expect("focused");
    sleep(400).await;
    let focused = web_sys::window()
        .and_then(|window| window.document())
        .and_then(|document| document.active_element());
    assert_eq!(focused, Some(node));
}
