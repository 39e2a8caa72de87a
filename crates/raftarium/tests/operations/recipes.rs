//! Tests the code in docs/locks.md with the real client libraries.

mod outages;

use crate::Cluster;
use std::fs::{self, File};
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};

const GUIDE: &str = include_str!("../../../../docs/locks.md");

/// Returns the one code block of the guide that contains `text`.
fn recipe(text: &str) -> &'static str {
    let blocks = GUIDE.split("```").skip(1).step_by(2);
    let found: Vec<_> = blocks.filter(|block| block.contains(text)).collect();
    assert_eq!(found.len(), 1, "code blocks with {text:?}");
    found[0].split_once('\n').unwrap().1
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

/// Returns a program that prints rising numbers: the tokens of the lock's recipe in Python, and else a counter.
fn print_rising_numbers(library: Library) -> String {
    if let Library::RedisPy = library {
        let lock = recipe("register_script").replace('\n', "\n        ");
        return format!(
            "
while True:
    time.sleep(0.01)
    try:
        {lock}
    except exceptions.ResponseError as error:
        if not str(error).startswith('UNKNOWN'):
            raise"
        );
    }
    "
for (;;) {
  await new Promise((resolve) => setTimeout(resolve, 10));
  await redis.incr('count').then((count) => console.log(`${count}`), (error) => {
    if (!/^(TRYAGAIN|UNKNOWN) /.test(error.message)) throw error;
  });
}"
    .to_owned()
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
}

impl Client {
    /// Runs the library's recipe, and then `program`.
    fn start(cluster: &Cluster, name: &str, library: Library, program: &str) -> Self {
        let ((mut command, recipe), output) =
            (library.recipe(), cluster.directory.join(format!("{name}.txt")));
        command
            .arg(with_ports(recipe, cluster) + program)
            .stdin(Stdio::null());
        let process = command.stdout(File::create(&output).unwrap()).spawn().unwrap();
        Self { process, output }
    }

    /// Returns the complete lines that it has printed.
    fn lines(&self) -> Vec<String> {
        let text = fs::read_to_string(&self.output).unwrap();
        let lines = text
            .split_inclusive('\n')
            .filter_map(|line| line.strip_suffix('\n'));
        lines.map(str::to_owned).collect()
    }

    #[track_caller]
    fn wait_for_more_lines(&mut self, cluster: &Cluster, count: usize, what: &str) {
        let count = self.lines().len() + count;
        cluster.wait_for(what, || {
            assert_eq!(self.process.try_wait().unwrap(), None, "the client has ended");
            self.lines().len() >= count
        });
    }
}

impl Drop for Client {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

fn assert_survives_killed_leader(library: Library) {
    let mut cluster = Cluster::start(&format!("{library:?}-killed"), 3);
    // The worst case: the client also loses the sentinel that it asks first.
    cluster.make_leader(1);
    let mut client = Client::start(&cluster, "client", library, &print_rising_numbers(library));
    client.wait_for_more_lines(&cluster, 20, "the client to start");
    cluster.kill(1);
    client.wait_for_more_lines(&cluster, 20, "the client to carry on");
    let numbers: Vec<u64> = client.lines().iter().map(|line| line.parse().unwrap()).collect();
    assert!(numbers.is_sorted_by(|a, b| a < b), "{numbers:?}");
}

#[test]
#[ignore = "needs Python with redis-py"]
fn redis_py_gets_higher_tokens_after_the_leader_is_killed() {
    assert_survives_killed_leader(Library::RedisPy);
}

#[test]
#[ignore = "needs Node.js and `npm ci`"]
fn ioredis_carries_on_after_the_leader_is_killed() {
    assert_survives_killed_leader(Library::Ioredis);
}

#[test]
#[ignore = "needs Node.js and `npm ci`"]
fn node_redis_carries_on_after_the_leader_is_killed() {
    assert_survives_killed_leader(Library::NodeRedis);
}
