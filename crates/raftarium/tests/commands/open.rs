//! Tests `raftarium open`. Every test chooses its port, so that none depends on what runs on port 8080.
#![cfg(unix)]

#[cfg(target_os = "linux")]
use super::CommandOutput;
use super::{broken, command, new_directory, raftarium, write_recording};
#[cfg(target_os = "linux")]
use crate::wait::within;
use raft_lessons::LessonLink;
use raft_sim::link::Link;
use raft_sim::{Action, NodeId, Recording, generate};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpListener;
use std::process::{Child, ChildStdout, Command, Stdio};

/// A running `raftarium open`. It is killed on drop, so that a failed test leaves no server behind.
struct PageServer {
    child: Child,
    out: BufReader<ChildStdout>,
}

impl PageServer {
    fn start(command: &mut Command) -> Self {
        let child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn();
        let mut child = child.expect("it starts");
        let out = BufReader::new(child.stdout.take().expect("a pipe"));
        Self { child, out }
    }

    fn without_browser(arguments: &str) -> Self {
        Self::start(command(arguments).arg("--no-browser"))
    }

    fn link(&mut self) -> String {
        let mut line = String::new();
        self.out.read_line(&mut line).expect("text");
        assert!(
            line.starts_with("http://127.0.0.1:"),
            "{line}{}",
            self.interrupt()
        );
        line.trim_end().to_owned()
    }

    fn json(&mut self) -> Value {
        let mut documents = serde_json::Deserializer::from_reader(&mut self.out).into_iter();
        documents.next().expect("a document").expect("JSON")
    }

    /// Presses Ctrl-C, checks the exit status, and returns standard error.
    fn interrupt(&mut self) -> String {
        kill_process(Pid::from_child(&self.child), Signal::INT).expect("a signal");
        let mut err = String::new();
        let pipe = self.child.stderr.as_mut().expect("a pipe");
        pipe.read_to_string(&mut err).expect("text");
        assert_eq!(self.child.wait().expect("it ends").code(), Some(0), "{err}");
        err
    }
}

impl Drop for PageServer {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

fn get(address: &str) -> String {
    let agent = ureq::Agent::config_builder().proxy(None).build().new_agent();
    let response = agent.get(address).call();
    let mut response = response.unwrap_or_else(|error| panic!("{address}: {error}"));
    response.body_mut().read_to_string().expect("text")
}

/// Checks that the link leads to the page, and that the page's scripts can be loaded.
#[track_caller]
fn assert_serves_page(link: &str) {
    let address = link.split('#').next().expect("an address");
    let page = get(address);
    assert!(page.contains("<title>Raftarium"), "{page}");
    let sources = page
        .split(" src=")
        .skip(1)
        .map(|rest| rest.trim_start_matches('"'));
    let scripts: Vec<_> = sources
        .filter_map(|rest| rest.split(['"', ' ', '>']).next())
        .collect();
    assert!(!scripts.is_empty(), "{page}");
    for script in scripts {
        let script = script.trim_start_matches(['.', '/']);
        assert!(!get(&format!("{address}{script}")).is_empty(), "{script}");
    }
}

fn port(link: &str) -> &str {
    let after_host = link.strip_prefix("http://127.0.0.1:").expect("a local link");
    after_host.split('/').next().expect("a port")
}

/// Returns a directory for `PATH`, in which the only program that opens a browser is this script.
#[cfg(target_os = "linux")]
fn browser(test: &str, script: &str) -> std::path::PathBuf {
    let directory = new_directory(test);
    torture::write_script(&directory.join("xdg-open"), script);
    directory
}

fn too_long_for_a_link() -> Recording {
    let mut run = generate::recording(3);
    let mut submit = run.actions[0].clone();
    let mut number = 1_u64;
    let submits = (0..1_000).map(|_| {
        // Random digits, because links are compressed.
        number = number.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        submit.action = Action::Submit {
            node: NodeId(1),
            command: format!("set x {number}"),
        };
        submit.clone()
    });
    run.actions = submits.collect();
    run
}

#[test]
fn open_without_a_recording_serves_the_page_until_ctrl_c() {
    let mut server = PageServer::without_browser("open --port 0");
    let link = server.link();
    assert_eq!(link, format!("http://127.0.0.1:{}/", port(&link)));
    assert_serves_page(&link);
    assert!(server.interrupt().contains("Ctrl-C"));
}

#[test]
fn page_without_a_real_cluster_may_be_framed() {
    let trace = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/e2e/late-append.trace");
    for file in [None, Some(trace)] {
        let mut server = PageServer::start(command("open --port 0 --no-browser").args(file));
        let agent = ureq::Agent::config_builder().proxy(None).build().new_agent();
        let response = agent.get(server.link()).call().expect("the page");
        assert_eq!(response.headers().get("content-security-policy"), None);
    }
}

#[test]
fn open_serves_the_page_and_links_to_the_chosen_event_of_the_recording() {
    let run = broken();
    let path = write_recording("served", &run);
    let arguments = format!("open {} --port 0 --event 7 --json --no-browser", path.display());
    let mut server = PageServer::start(command(&arguments).env("RAFTARIUM_PAGE", "file:///overridden"));
    let json = server.json();
    assert_eq!(json["command"], "open");
    let text = |field: &str| json[field].as_str().expect("text");
    assert!(
        text("link").starts_with(&format!("{}#run=", text("address"))),
        "{json}"
    );
    let link = Link::from_address(text("link")).expect("a link");
    assert_eq!((link.recording, link.event.map(|event| event.0)), (run, Some(7)));
    assert_serves_page(text("link"));
    server.interrupt();
}

#[test]
fn open_takes_a_free_port_if_another_site_has_the_chosen_one() {
    let other = TcpListener::bind("127.0.0.1:0").expect("a port");
    let taken = other.local_addr().expect("an address").port().to_string();
    std::thread::spawn(move || {
        for mut connection in other.incoming().flatten() {
            let _ = connection.read(&mut [0; 1024]);
            let _ = connection.write_all(b"HTTP/1.1 200 OK\r\ncontent-length: 7\r\n\r\n<title>");
        }
    });
    let mut server = PageServer::without_browser(&format!("open --port {taken}"));
    let link = server.link();
    assert_ne!(port(&link), taken);
    assert_serves_page(&link);
    let err = server.interrupt();
    assert!(
        err.contains(&format!("port {taken}: address already in use")),
        "{err}"
    );
}

#[test]
fn second_open_uses_the_running_page_and_exits() {
    let mut first = PageServer::without_browser("open --port 0");
    let address = first.link();
    let path = write_recording("second", &generate::recording(3));
    let mut second =
        PageServer::without_browser(&format!("open {} --port {}", path.display(), port(&address)));
    assert!(second.link().starts_with(&format!("{address}#run=")));
    assert_eq!(second.child.wait().expect("it ends").code(), Some(0));
    first.interrupt();
}

#[test]
fn run_that_is_too_long_for_a_link_gets_the_page_and_advice() {
    let path = write_recording("long", &too_long_for_a_link());
    let mut server = PageServer::without_browser(&format!("open {} --port 0", path.display()));
    let link = server.link();
    assert!(!link.contains('#'), "{link}");
    assert_serves_page(&link);
    let err = server.interrupt();
    assert!(
        err.contains(&format!("drop the file {} on the page", path.display())),
        "{err}"
    );
}

#[test]
fn missing_or_damaged_recording_is_a_one_line_error() {
    let directory = new_directory("unreadable");
    std::fs::write(directory.join("damaged.json"), "{\"format\": 1, \"se").expect("written");
    for name in ["missing.json", "damaged.json"] {
        let ran = raftarium(&format!(
            "open {} --port 0 --no-browser",
            directory.join(name).display()
        ));
        assert_eq!((ran.status, &ran.out[..]), (Some(2), ""), "{}", ran.err);
        assert!(
            ran.err.contains(name) && ran.err.lines().count() == 1,
            "{}",
            ran.err
        );
    }
}

#[cfg(target_os = "linux")]
#[test]
fn open_keeps_serving_without_a_browser() {
    let mut server = PageServer::start(command("open --port 0").env("PATH", new_directory("headless")));
    assert_serves_page(&server.link());
    let err = server.interrupt();
    assert!(err.contains("note: no browser"), "{err}");
}

#[cfg(target_os = "linux")]
#[test]
fn browser_gets_the_printed_link_of_an_own_or_another_page() {
    let directory = browser("browser", "printf '%s\\n' \"$1\" > \"$0.seen\"");
    let seen = directory.join("xdg-open.seen");
    let take_seen = || {
        let text = || std::fs::read_to_string(&seen).unwrap_or_default();
        let is_written = within(std::time::Duration::from_secs(60), || text().ends_with('\n'));
        assert!(is_written, "the browser was not started");
        let link = text().strip_suffix('\n').expect("a line").to_owned();
        std::fs::remove_file(&seen).expect("removed");
        link
    };
    let open = format!(
        "open {}",
        write_recording("opened", &generate::recording(3)).display()
    );

    let mut server = PageServer::start(command(&format!("{open} --port 0")).env("PATH", &directory));
    let link = server.link();
    assert_eq!(take_seen(), link);

    let page = format!("127.0.0.1:{}/?lang=de", port(&link));
    let mut elsewhere = command(&open);
    elsewhere.env("RAFTARIUM_PAGE", &page).env("PATH", &directory);
    let ran: CommandOutput = elsewhere.output().expect("it starts").into();
    assert_eq!(ran.status, Some(0), "{}", ran.err);
    assert!(ran.out.starts_with(&format!("http://{page}#run=")), "{}", ran.out);
    assert_eq!(take_seen(), ran.out.trim());
    server.interrupt();
}

#[test]
fn open_fails_if_nothing_answers_at_the_chosen_page() {
    let path = write_recording("dead", &generate::recording(3));
    // No other test listens on this host, so the port stays closed.
    let listener = TcpListener::bind("127.77.7.7:0").expect("a port");
    let page = listener.local_addr().expect("an address");
    drop(listener);
    let ran = raftarium(&format!("open {} --page {page}", path.display()));
    assert_eq!(ran.status, Some(2), "{}", ran.out);
    assert!(ran.err.contains(&format!("http://{page}")), "{}", ran.err);
    assert!(ran.err.contains("`raftarium open` serves"), "{}", ran.err);
}

#[cfg(target_os = "linux")]
#[test]
fn open_of_another_page_without_a_browser_prints_the_link_and_an_error() {
    let page = TcpListener::bind("127.0.0.1:0").expect("a port");
    let directory = browser("no-browser", "exit 3");
    let path = write_recording("unopened", &generate::recording(3));
    let arguments = format!(
        "open {} --page {}",
        path.display(),
        page.local_addr().expect("an address")
    );
    for json in ["", " --json"] {
        let ran: CommandOutput = command(&format!("{arguments}{json}"))
            .env("PATH", &directory)
            .output()
            .expect("it starts")
            .into();
        assert_eq!(ran.status, Some(2), "{}", ran.err);
        assert!(ran.out.contains("#run="), "{}", ran.out);
        assert!(
            ran.err.contains("no browser") && !ran.err.contains("ExitStatus"),
            "{}",
            ran.err
        );
        if !json.is_empty() {
            assert!(ran.json()["error"].is_string(), "{}", ran.out);
        }
    }
}

#[test]
fn trace_is_served_to_the_page_and_a_damaged_one_is_refused() {
    let trace = include_str!("../../../../tests/e2e/late-append.trace");
    let path = new_directory("open-trace").join("late-append.trace");
    std::fs::write(&path, trace).expect("written");
    let mut server = PageServer::without_browser(&format!("open {} --port 0", path.display()));
    assert!(server.link().contains("?live="));
    server.interrupt();

    std::fs::write(&path, &trace[..500]).expect("written");
    let ran = raftarium(&format!("open {} --no-browser", path.display()));
    assert_eq!(ran.status, Some(2));
    assert!(ran.err.contains("the trace is damaged"), "{}", ran.err);
}

const CHAPTER: &str = "chapter: mine\ntitle: Größe\nsummary: Mine.\nnodes: 3\n\n\
    stop: first\nsay: Three nodes elect a leader.\nwait: is elected\n";
const CHALLENGE: &str = "challenge: mine\ntitle: Mine\ntask: Make C the leader.\n\
    after: one leader and all agree\nallowed: time-out\ngoal: C leads\npar: 1\nhint: Time out.\nsolve: time out C\n";

fn lesson_file(test: &str, content: impl AsRef<[u8]>) -> String {
    let path = new_directory(test).join("lesson.txt");
    std::fs::write(&path, content).expect("written");
    path.display().to_string()
}

#[test]
fn lesson_in_utf_8_or_utf_16_opens_as_a_link() {
    let windows = CHAPTER.replace('\n', "\r\n");
    let utf16 = format!("\u{feff}{windows}");
    let utf16: Vec<u8> = utf16.encode_utf16().flat_map(u16::to_le_bytes).collect();
    for (file, text) in [
        (CHAPTER.into(), CHAPTER),
        (CHALLENGE.into(), CHALLENGE),
        (utf16, CHAPTER),
    ] {
        let path = lesson_file("open-lesson", file);
        let mut server = PageServer::without_browser(&format!("open {path} --port 0"));
        let link = server.link();
        let (_, fragment) = link.split_once('#').expect("a fragment");
        assert_eq!(LessonLink::from_fragment(fragment).expect("a lesson").text, text);
        server.interrupt();
    }
}

#[test]
fn lesson_that_is_too_long_for_a_link_is_served_to_the_page() {
    // Random digits, because links are compressed.
    let numbers = std::iter::successors(Some(1_u64), |number| {
        Some(number.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1))
    });
    let comments: Vec<_> = numbers.take(1_000).map(|number| format!("# {number}")).collect();
    let lesson = CHAPTER.to_owned() + &comments.join("\n");
    let path = lesson_file("open-long-lesson", &lesson);
    let mut server = PageServer::without_browser(&format!("open {path} --port 0"));
    let link = server.link();
    let (address, token) = link.split_once("?live=").expect("a token");
    let agent = ureq::Agent::config_builder().proxy(None).build().new_agent();
    let request = agent
        .post(format!("{address}live/feed"))
        .header("x-raftarium-token", token);
    let body = serde_json::to_string(&raft_tape::FeedRequest::default()).expect("JSON");
    let mut response = request.send(body).expect("an answer");
    assert_eq!(response.body_mut().read_to_string().expect("text"), lesson);
    assert!(server.interrupt().contains("too long for a link"));
}

#[test]
fn each_error_of_a_lesson_is_named_with_file_and_line() {
    let misspelt = CHAPTER
        .replace("nodes: 3", "nodes: 30")
        .replace("wait:", "wa\u{1b}it:");
    let endless = CHAPTER.replace("is elected", "two leaders");
    for (lesson, lines) in [(misspelt, &["4", "8"][..]), (endless, &["6"])] {
        let path = lesson_file("open-wrong-lesson", lesson);
        let ran = raftarium(&format!("open {path} --port 0 --no-browser --color always"));
        assert_eq!((ran.status, &ran.out[..]), (Some(2), ""), "{}", ran.err);
        let prefix = format!("{path}:");
        let errors = ran.err.lines().filter_map(|line| line.strip_prefix(&prefix));
        assert!(
            errors.clone().all(|error| !error.contains('\u{1b}')),
            "{:?}",
            ran.err
        );
        let named: Vec<_> = errors.filter_map(|error| error.split(": ").next()).collect();
        assert_eq!(named, lines, "{}", ran.err);
    }
}

#[test]
fn commands_that_need_a_recording_say_that_a_file_is_a_lesson() {
    let path = lesson_file("open-no-recording", CHAPTER);
    for (command, advice) in [
        ("replay", "`raftarium open`"),
        ("link", "`raftarium open`"),
        ("shrink", "`raftarium open`"),
        ("open --event 3", "leave out --event"),
    ] {
        let ran = raftarium(&format!("{command} {path}"));
        assert_eq!(ran.status, Some(2), "{command}: {}", ran.err);
        assert!(
            ran.err.contains("is a lesson") && ran.err.contains(advice),
            "{command}: {}",
            ran.err
        );
    }
}
