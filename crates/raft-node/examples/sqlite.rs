//! SQLite as the state machine: a replicated table of notes.
//!
//! Start `cargo run -p raft-node --example sqlite -- 1`, and the same with 2 and 3. Type `add some text`,
//! `delete 1` or `list` into any of them. A restart does not replay the log, and the node copies the database only
//! for a follower that is too far behind.

use raft_node::storage::Segments;
use raft_node::transport::Tcp;
use raft_node::{Command, Frozen, Index, Node, NodeId, Options, Session, StateMachine};
use rusqlite::Connection;
use std::error::Error;
use std::io::{self, BufRead, Read};
use std::path::{Path, PathBuf};
use std::time::Duration;

const TIMEOUT: Duration = Duration::from_secs(10);

/// The log is on the disk already, so a transaction need not be synced. WAL mode keeps it atomic. Without
/// `fullfsync`, a sync on macOS does not reach the disk.
const SCHEMA: &str = "
    PRAGMA journal_mode = WAL;
    PRAGMA synchronous = NORMAL;
    PRAGMA fullfsync = ON;
    CREATE TABLE IF NOT EXISTS notes (id INTEGER PRIMARY KEY, text TEXT NOT NULL);
    CREATE TABLE IF NOT EXISTS raft (applied INTEGER NOT NULL, syncs INTEGER NOT NULL);
    INSERT INTO raft SELECT 0, 0 WHERE NOT EXISTS (SELECT * FROM raft);";

struct Notes {
    connection: Connection,
    path: PathBuf,
    applied: Index,
}

type Result<T> = std::result::Result<T, Box<dyn Error + Send + Sync>>;

impl Notes {
    fn open(path: &Path) -> Result<Self> {
        let connection = Connection::open(path)?;
        connection.execute_batch(SCHEMA)?;
        Ok(Self {
            applied: applied(&connection)?,
            connection,
            path: path.to_owned(),
        })
    }

    /// Runs `change` in a transaction that also stores the log index.
    fn transaction<T>(&mut self, index: Index, change: impl FnOnce(&Connection) -> Result<T>) -> Result<T> {
        let transaction = self.connection.transaction()?;
        let result = change(&transaction)?;
        transaction.execute("UPDATE raft SET applied = ?", [i64::try_from(index.0)?])?;
        transaction.commit()?;
        self.applied = index;
        Ok(result)
    }
}

fn applied(connection: &Connection) -> Result<Index> {
    let index: i64 = connection.query_row("SELECT applied FROM raft", [], |row| row.get(0))?;
    Ok(Index(index.try_into()?))
}

/// A wrong command gets an answer, the same on every node. An error is a failure of this node, and stops it.
fn run(connection: &Connection, command: &[u8]) -> Result<Vec<u8>> {
    let answer = match String::from_utf8_lossy(command).split_once(' ') {
        Some(("add", text)) if !text.contains('\n') => {
            connection
                .prepare_cached("INSERT INTO notes (text) VALUES (?)")?
                .execute([text])?;
            format!("added note {}", connection.last_insert_rowid())
        }
        Some(("delete", id)) => {
            let count = connection
                .prepare_cached("DELETE FROM notes WHERE id = ?")?
                .execute([id])?;
            format!("deleted {count} notes")
        }
        _ => "commands: add TEXT, delete NUMBER, list".to_owned(),
    };
    Ok(answer.into_bytes())
}

/// Writes a line for each note.
fn dump(connection: &Connection, output: &mut dyn io::Write) -> Result<()> {
    let mut query = connection.prepare("SELECT id, text FROM notes ORDER BY id")?;
    let mut rows = query.query([])?;
    while let Some(row) = rows.next()? {
        writeln!(output, "{} {}", row.get::<_, i64>(0)?, row.get::<_, String>(1)?)?;
    }
    Ok(())
}

impl StateMachine for Notes {
    fn apply(&mut self, _command: Command<'_>) -> Vec<u8> {
        unreachable!("the node calls `apply_all`")
    }

    fn apply_all(&mut self, commands: &[Command<'_>]) -> io::Result<Vec<Vec<u8>>> {
        let last = commands.last().map_or(self.applied, |command| command.index);
        let run_all = |connection: &Connection| {
            commands
                .iter()
                .map(|command| run(connection, command.bytes))
                .collect()
        };
        self.transaction(last, run_all).map_err(io::Error::other)
    }

    fn applied(&self) -> Option<Index> {
        Some(self.applied)
    }

    fn sync(&mut self) -> io::Result<()> {
        // A synced transaction also syncs all earlier ones.
        let sql = "PRAGMA synchronous = FULL; UPDATE raft SET syncs = syncs + 1; PRAGMA synchronous = NORMAL";
        self.connection.execute_batch(sql).map_err(io::Error::other)
    }

    fn freeze(&self) -> Frozen {
        // From its first read on, a transaction sees no later changes.
        let begin = || -> Result<_> {
            let reader = Connection::open(&self.path)?;
            reader.execute_batch("BEGIN")?;
            Ok((applied(&reader)?, reader))
        };
        let begun = begin();
        Box::new(move |file| {
            let (index, reader) = begun.map_err(io::Error::other)?;
            file.write_all(&index.0.to_le_bytes())?;
            dump(&reader, file).map_err(io::Error::other)
        })
    }

    fn restore(&mut self, data: &mut dyn Read) -> io::Result<()> {
        let mut index = [0; 8];
        data.read_exact(&mut index)?;
        let load = |connection: &Connection| {
            connection.execute("DELETE FROM notes", [])?;
            let mut insert = connection.prepare("INSERT INTO notes VALUES (?, ?)")?;
            for line in io::BufReader::new(data).split(b'\n') {
                insert.execute(
                    String::from_utf8(line?)?
                        .split_once(' ')
                        .ok_or("a line has no text")?,
                )?;
            }
            Ok(())
        };
        self.transaction(Index(u64::from_le_bytes(index)), load)
            .map_err(io::Error::other)
    }
}

fn run_line(node: &Node<Notes>, reader: &Connection, line: &str) -> Result<()> {
    if line == "list" {
        // After the barrier, our own connection is up to date. A long query on it delays no command.
        node.barrier().wait_for(TIMEOUT)?;
        return dump(reader, &mut io::stdout());
    }
    let answer = Session::open(node, TIMEOUT)?.submit(line.as_bytes(), TIMEOUT)?;
    println!("{}", String::from_utf8(answer)?);
    Ok(())
}

fn main() -> Result<()> {
    let id = NodeId(std::env::args().nth(1).ok_or("usage: sqlite 1|2|3")?.parse()?);
    let members = [1, 2, 3].map(NodeId);
    let address = |node: NodeId| format!("127.0.0.1:{}", 9300 + node.0);
    let mut options = Options::new(id, members);
    options.addresses = members.map(|node| (node, address(node))).into();

    let directory = PathBuf::from(format!("sqlite-data/{}", id.0));
    let disk = Segments::open(&directory.join("log"), id, options.config.cluster)?;
    let path = directory.join("notes.db");
    let node = Node::start(&options, disk, Tcp::listen(&address(id))?, Notes::open(&path)?)?;

    let reader = Connection::open(&path)?;
    for line in io::stdin().lines() {
        if let Err(error) = run_line(&node, &reader, line?.trim()) {
            println!("{error}");
        }
    }
    node.shut_down();
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_node::testing::{Simulation, check_durable_state_machine};

    /// Returns a function that opens an empty database each time.
    fn empty_databases() -> impl Fn() -> Notes {
        let (directory, count) = (tempfile::tempdir().unwrap(), std::cell::Cell::new(0));
        move || Notes::open(&directory.path().join(count.replace(count.get() + 1).to_string())).unwrap()
    }

    fn reopen(notes: Notes) -> Notes {
        drop(notes.connection);
        Notes::open(&notes.path).unwrap()
    }

    fn rows(notes: &Notes) -> String {
        let mut rows = Vec::new();
        dump(&notes.connection, &mut rows).unwrap();
        String::from_utf8(rows).unwrap()
    }

    #[test]
    fn notes_keep_the_rules_of_a_state_machine() {
        let commands = [
            "add a", "add b\r", "delete 2", "delete 2", "nonsense", "add c", "delete 1",
        ];
        check_durable_state_machine(empty_databases(), reopen, rows, &commands).unwrap();
    }

    #[test]
    fn notes_are_the_same_on_all_nodes_through_faults() {
        Simulation::with_state(empty_databases(), rows)
            .reopen(reopen)
            .commands(|random| format!("{} {}", random.pick(&["add", "delete"]), random.below(50)))
            .seeds(0..2)
            .run()
            .unwrap();
    }
}
