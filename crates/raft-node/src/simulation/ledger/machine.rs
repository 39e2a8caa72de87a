//! A correct state machine that records everything that it applies, on its own disk or in memory.

use crate::simulation::cluster::Database;
use crate::simulation::random::Random;
use crate::simulation::report::{count, finding};
use crate::{Command, Configuration, Frozen, Index, NodeId, StateMachine};
use std::cell::Cell;
use std::io::{self, ErrorKind, Read};
use std::sync::{Arc, Mutex};

/// The index of an entry, and the number of its command or [`MEMBERSHIP_MARKER`].
pub(super) type Row = (u64, u64);
pub(super) const MEMBERSHIP_MARKER: u64 = 0;

/// The rows of the cluster, each from the first node that has applied it.
#[derive(Clone, Default)]
pub(super) struct CommittedRows(pub(super) Arc<Mutex<Vec<Row>>>);

impl CommittedRows {
    /// Checks the rows of a node, and adds its last one if that is new.
    pub(super) fn check(&self, node: NodeId, rows: &[Row]) {
        let mut committed = self.0.lock().unwrap();
        let same = committed.iter().zip(rows).take_while(|(one, other)| one == other);
        let same = same.count();
        let Some(&(index, number)) = rows.get(same) else {
            return;
        };
        let is_repeated =
            |(known, command): &Row| *known >= index || (number != MEMBERSHIP_MARKER && *command == number);
        let kind = if rows[..same].iter().any(is_repeated) {
            "command applied twice"
        } else if same == committed.len() && same + 1 == rows.len() {
            return committed.push((index, number));
        } else if committed.contains(&(index, number)) {
            "command skipped"
        } else {
            "uncommitted command"
        };
        let [own, others] =
            [rows, &committed].map(|rows| &rows[same.saturating_sub(2)..rows.len().min(same + 3)]);
        let text = format!("node {node} has (entry, command) {own:?}, and the cluster has {others:?}");
        finding(kind, text);
    }
}

pub(super) struct Ledger {
    pub(super) rows: Vec<Row>,
    pub(super) node: NodeId,
    /// `None` outside a running node, where uncommitted commands are expected.
    pub(super) committed: Option<CommittedRows>,
    /// `None` if the state is only in memory.
    pub(super) database: Option<Database>,
    /// The chance that a transaction reaches the disk without a sync.
    pub(super) stored_percent: u64,
    /// The chance that a copy of the database fails.
    pub(super) failed_copy_percent: u64,
    /// The pause doubles with each failed copy, so a long series would outlast the time for a recovery.
    pub(super) failed_copies_left: Cell<u32>,
    pub(super) random: Random,
}

impl Ledger {
    fn add(&mut self, index: Index, number: u64) {
        self.rows.push((index.0, number));
        if let Some(committed) = &self.committed {
            // A salvaged node skips the rows that it has. It can learn that they are committed before any other node
            // has applied them. If it is wrong, the others will differ from it.
            let known = committed.0.lock().unwrap().len();
            for end in self.rows.len().min(known + 1)..=self.rows.len() {
                committed.check(self.node, &self.rows[..end]);
            }
        }
    }

    fn commit(&self) {
        if self.random.percent(self.stored_percent) {
            self.store();
        }
    }

    /// Writes all transactions to the disk, which the operating system may do at any time.
    pub(super) fn store(&self) {
        if let Some(database) = &self.database {
            *database.lock().unwrap() = Some(encode(&self.rows));
        }
    }
}

fn encode(rows: &[Row]) -> Vec<u8> {
    let rows = rows
        .iter()
        .map(|(index, number)| [index.to_le_bytes(), number.to_le_bytes()]);
    rows.collect::<Vec<_>>().into_flattened().into_flattened()
}

pub(super) fn decode(bytes: &[u8]) -> Vec<Row> {
    let rows = bytes.as_chunks::<8>().0.as_chunks::<2>().0.iter();
    rows.map(|[index, number]| (u64::from_le_bytes(*index), u64::from_le_bytes(*number)))
        .collect()
}

impl StateMachine for Ledger {
    /// Answers with the position of the new row.
    fn apply(&mut self, command: Command<'_>) -> Vec<u8> {
        let position = self.rows.len().to_le_bytes().to_vec();
        let number = String::from_utf8_lossy(command.bytes).parse();
        self.add(command.index, number.unwrap());
        position
    }

    fn apply_all(&mut self, commands: &[Command<'_>]) -> io::Result<Vec<Vec<u8>>> {
        let answers = commands.iter().map(|command| self.apply(*command)).collect();
        self.commit();
        Ok(answers)
    }

    fn members_changed(&mut self, index: Index, _: &Configuration) -> io::Result<()> {
        self.add(index, MEMBERSHIP_MARKER);
        self.commit();
        Ok(())
    }

    fn applied(&self) -> Option<Index> {
        let last = self.rows.last().map_or(0, |(index, _)| *index);
        self.database.as_ref().map(|_| Index(last))
    }

    fn sync(&mut self) -> io::Result<()> {
        self.store();
        Ok(())
    }

    fn freeze(&self) -> Frozen {
        let data = encode(&self.rows);
        let fails = self.database.is_some()
            && self.random.percent(self.failed_copy_percent)
            && self.failed_copies_left.get() > 0;
        self.failed_copies_left.update(|left| left - u32::from(fails));
        Box::new(move |file| {
            if fails {
                count("failed copy of a database");
                file.write_all(&data[..data.len() / 2])?;
                return Err(ErrorKind::StorageFull.into());
            }
            file.write_all(&data)
        })
    }

    fn restore(&mut self, data: &mut dyn Read) -> io::Result<()> {
        let mut bytes = Vec::new();
        data.read_to_end(&mut bytes)?;
        if !self.rows.is_empty() {
            count("snapshot restored over old data");
        }
        self.rows = decode(&bytes);
        self.commit();
        Ok(())
    }
}
