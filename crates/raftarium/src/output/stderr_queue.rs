//! A queue in front of standard error, so that a node keeps running while nobody reads its log.

use std::io::Write;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};
use std::sync::mpsc::{self, Receiver, Sender};
use std::time::{Duration, Instant};

/// Further lines are dropped while this many wait.
const QUEUED_LINES_MAX: usize = 10_000;
/// How long a process that ends waits for its last lines to be written.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(3);

static QUEUE: OnceLock<Queue> = OnceLock::new();

struct Queue {
    lines: Sender<String>,
    /// Includes the line that is being written.
    waiting: AtomicUsize,
    dropped: AtomicUsize,
}

/// From now on, [`write()`] does not block. Call [`flush`] before the process ends.
pub(crate) fn start() {
    let (queue, lines) = Queue::new();
    let thread = std::thread::Builder::new().name("log".to_owned());
    let writer = thread.spawn(move || {
        for line in lines {
            QUEUE.wait().write(&line, &mut anstream::stderr());
        }
    });
    if writer.is_err() || QUEUE.set(queue).is_err() {
        return;
    }
    // A panic aborts the process. Its message follows the earlier lines, unless it would block, too.
    let print_panic = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |panic| {
        if flush() {
            print_panic(panic);
        }
    }));
}

/// Writes to standard error. Ignores a failure, for example on a full disk.
pub(super) fn write(line: String) {
    match QUEUE.get() {
        Some(queue) => queue.push(line),
        None => _ = anstream::stderr().write_all(line.as_bytes()),
    }
}

/// Waits until all lines are written. Returns `false` if that takes too long.
pub(crate) fn flush() -> bool {
    let started = Instant::now();
    while QUEUE.get().is_some_and(|queue| queue.waiting.load(SeqCst) > 0) {
        if started.elapsed() > FLUSH_TIMEOUT {
            return false;
        }
        std::thread::sleep(Duration::from_millis(1));
    }
    true
}

impl Queue {
    fn new() -> (Self, Receiver<String>) {
        let (lines, receiver) = mpsc::channel();
        let queue = Self {
            lines,
            waiting: AtomicUsize::new(0),
            dropped: AtomicUsize::new(0),
        };
        (queue, receiver)
    }

    fn push(&self, line: String) {
        if self.waiting.load(SeqCst) >= QUEUED_LINES_MAX {
            self.dropped.fetch_add(1, SeqCst);
        } else {
            self.waiting.fetch_add(1, SeqCst);
            let _ = self.lines.send(line);
        }
    }

    fn write(&self, line: &str, out: &mut impl Write) {
        let _ = out.write_all(line.as_bytes());
        if self.waiting.load(SeqCst) == 1
            && let dropped @ 1.. = self.dropped.swap(0, SeqCst)
        {
            let note =
                format!("note: {dropped} log lines were dropped, because standard error was blocked\n");
            let _ = out.write_all(note.as_bytes());
        }
        self.waiting.fetch_sub(1, SeqCst);
    }
}

#[cfg(test)]
mod tests {
    use super::{QUEUED_LINES_MAX, Queue};

    #[test]
    fn full_queue_drops_lines_and_reports_their_number() {
        let ((queue, lines), mut out) = (Queue::new(), Vec::new());
        for count in [QUEUED_LINES_MAX + 7, 1] {
            (0..count).for_each(|_| queue.push("line\n".to_owned()));
            lines.try_iter().for_each(|line| queue.write(&line, &mut out));
        }
        assert_eq!(
            str::from_utf8(&out)
                .unwrap()
                .strip_prefix(&"line\n".repeat(QUEUED_LINES_MAX)),
            Some("note: 7 log lines were dropped, because standard error was blocked\nline\n")
        );
    }
}
