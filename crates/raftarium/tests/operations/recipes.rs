//! Tests the code in docs/locks.md with the real client libraries.

mod application;
mod outages;
mod pipelines;

use crate::Cluster;
use std::fs::{self, File};
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::sync::Mutex;
use std::thread;

const GUIDE: &str = include_str!("../../../../docs/locks.md");

/// Each test of a recipe keeps the CPUs busy, so they take turns. Side by side, they starve a client that is still loading
/// its library, and the recipes give up on a node after a second.
static MACHINE: Mutex<()> = Mutex::new(());
/// How many of a client's last lines a failed test shows.
const SHOWN_LINES: usize = 5;

/// Returns the one code block of the guide that contains `text`.
fn recipe(text: &str) -> &'static str {
    let blocks = GUIDE.split("```").skip(1).step_by(2);
    let found: Vec<_> = blocks.filter(|block| block.contains(text)).collect();
    assert_eq!(found.len(), 1, "code blocks with {text:?}");
    found[0].split_once('\n').unwrap().1
}

/// Returns how many outages a seeded test should cause.
fn outage_count(default: u64) -> u64 {
    std::env::var("RAFTARIUM_OUTAGES").map_or(default, |count| count.parse().unwrap())
}

#[derive(Clone, Copy, Debug)]
enum Library {
    RedisPy,
    Ioredis,
    NodeRedis,
}

impl Library {
    /// Returns the interpreter, and the recipe that connects to the cluster.
    fn recipe(self) -> (Command, &'static str) {
        let python = std::env::var("RAFTARIUM_PYTHON").unwrap_or_else(|_| "python3".to_owned());
        let node = ("node", ["--input-type=module", "--eval"]);
        let ((program, options), text) = match self {
            Self::RedisPy => ((&python[..], ["-u", "-c"]), "from redis import"),
            Self::Ioredis => (node, "from \"ioredis\""),
            Self::NodeRedis => (node, "from \"redis\""),
        };
        let mut command = Command::new(program);
        // Node.js looks for `node_modules` from here upwards.
        command.current_dir(env!("CARGO_MANIFEST_DIR")).args(options);
        (command, recipe(text))
    }
}

/// Replaces the guide's ports with the cluster's. It takes two passes, because a port such as 17002 contains 7002.
fn with_ports(program: &str, cluster: &Cluster) -> String {
    let mut program = program.replace("700", "<port>");
    for (node, [_, redis, _]) in (1..).zip(&cluster.ports) {
        program = program.replace(&format!("<port>{node}"), &redis.to_string());
    }
    program.replace("<port>", "700")
}

/// A client's process, killed on drop.
struct Client {
    process: Child,
    output: PathBuf,
    errors: PathBuf,
}

impl Client {
    /// Runs the library's recipe, and then `program`.
    fn start(cluster: &Cluster, name: &str, library: Library, program: &str) -> Self {
        let (mut command, recipe) = library.recipe();
        let output = cluster.directory.join(format!("{name}.txt"));
        let errors = cluster.directory.join(format!("{name}-errors.txt"));
        let process = command
            .arg(with_ports(recipe, cluster) + program)
            .stdin(Stdio::null())
            .stdout(File::create(&output).unwrap())
            .stderr(File::create(&errors).unwrap())
            .spawn()
            .unwrap();
        Self {
            process,
            output,
            errors,
        }
    }

    /// Returns the rest of each complete line that it has printed with this beginning.
    fn lines(&self, prefix: &str) -> Vec<String> {
        let text = fs::read_to_string(&self.output).unwrap();
        let lines = text
            .split_inclusive('\n')
            .filter_map(|line| line.strip_suffix('\n')?.strip_prefix(prefix));
        lines.map(str::to_owned).collect()
    }

    #[track_caller]
    fn wait_for_more_lines(&mut self, cluster: &Cluster, prefix: &str, count: usize, what: &str) {
        let count = self.lines(prefix).len() + count;
        cluster.wait_for(what, || {
            assert_eq!(self.process.try_wait().unwrap(), None, "the client has ended");
            self.lines(prefix).len() >= count
        });
    }
}

impl Drop for Client {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
        // The test harness shows this only if the test fails.
        for path in [&self.output, &self.errors] {
            let text = fs::read_to_string(path).unwrap_or_default();
            // Indented lines are stack traces.
            let lines: Vec<_> = text
                .lines()
                .filter(|line| !line.starts_with([' ', '}']))
                .collect();
            let last = &lines[lines.len().saturating_sub(SHOWN_LINES)..];
            eprintln!("{} ends with {last:?}", path.display());
        }
        if thread::panicking()
            && let Ok(load) = fs::read_to_string("/proc/loadavg")
        {
            eprint!("load average: {load}");
        }
    }
}

#[test]
#[ignore = "needs Python with redis-py"]
fn lock_recipe_gets_higher_tokens_after_the_leader_is_killed() {
    let _alone = MACHINE.lock();
    let mut cluster = Cluster::start("lock-recipe", 3);
    // The worst case: the client also loses the sentinel that it asks first.
    cluster.make_leader(1);
    let lock = recipe("register_script").replace('\n', "\n    ");
    let program = format!("\nwhile True:\n    time.sleep(0.01)\n    {lock}");
    let mut client = Client::start(&cluster, "client", Library::RedisPy, &program);
    client.wait_for_more_lines(&cluster, "", 20, "the client to start");
    cluster.kill(1);
    client.wait_for_more_lines(&cluster, "", 20, "the client to carry on");
    let tokens: Vec<u64> = client
        .lines("")
        .iter()
        .map(|line| line.parse().unwrap())
        .collect();
    assert!(tokens.is_sorted_by(|a, b| a < b), "{tokens:?}");
}
