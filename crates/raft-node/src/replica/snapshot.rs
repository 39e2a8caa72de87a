//! The content of a snapshot: a header with the node's own replicated state, then the state machine's data.

use crate::announcement::Announcement;
use crate::clock::Timeline;
use crate::entry::{read_number, write_number};
use crate::replica::Replica;
use crate::storage::{SnapshotReader, Storage};
use crate::{Frozen, StateMachine};
use raft::sessions::Sessions;
use raft::{ClientId, Index, Serial};
use std::collections::BTreeMap;
use std::io::{self, Cursor, ErrorKind, Read, Write};

/// The first byte of the header is its format.
const FORMAT_WITH_DATA: u8 = 1;
/// Nothing follows the header, because the state machine has its data on its own disk.
const FORMAT_WITHOUT_DATA: u8 = 2;
/// Stands for the applied index of a state machine in memory, if lost answers follow it.
const NO_INDEX: Index = Index(u64::MAX);

/// What [`Replica::restore`] does with the database of a durable state machine.
#[derive(Clone, Copy)]
pub(crate) enum RestoreMode<'a> {
    /// Replaces it if it has less than the snapshot. The storage is that of the running node.
    IfBehind(&'a dyn Storage),
    /// Replaces it in any case, because it may have entries that were never committed.
    Replacing(&'a dyn Storage),
    /// Like `IfBehind`, without a node.
    Offline,
}

struct Header {
    has_data: bool,
    time_ms: u64,
    announcements: Vec<Announcement>,
    sessions: Sessions,
    version: u32,
    /// What [`StateMachine::applied`] returned. For a state machine in memory, only if it was ahead of the log.
    applied: Option<Index>,
    lost_answers: BTreeMap<ClientId, Serial>,
}

impl<M: StateMachine> Replica<M> {
    /// Captures the replicated state. The returned function writes it while the node applies further commands.
    pub(crate) fn freeze(&mut self) -> Frozen {
        let (header, data) = (self.header(FORMAT_WITH_DATA), self.machine.freeze());
        let data = self.interval.clone().measure(data);
        Box::new(move |file: &mut dyn Write| {
            file.write_all(&header)?;
            data(file)
        })
    }

    /// Like [`Replica::freeze`], but makes a durable state machine sync its data instead of copying it.
    pub(crate) fn freeze_without_data(&mut self) -> io::Result<Frozen> {
        self.machine.sync()?;
        let header = self.header(FORMAT_WITHOUT_DATA);
        Ok(Box::new(move |file: &mut dyn Write| file.write_all(&header)))
    }

    fn header(&mut self, format: u8) -> Vec<u8> {
        let mut header = vec![format];
        write_number(self.time_ms, &mut header);
        let members = self.announcements.iter().map(|known| {
            let timeline = known.identity().map(|_| self.timeline);
            Announcement {
                timeline,
                ..known.clone()
            }
            .encode()
        });
        let parts: Vec<_> = members.chain([self.sessions.to_bytes()]).collect();
        write_number(parts.len() as u64, &mut header);
        for part in parts {
            write_number(part.len() as u64, &mut header);
            header.extend(part);
        }
        write_number(u64::from(self.version), &mut header);
        // Earlier versions ignore what follows.
        self.forget_lost_answers();
        let ahead = Some(self.skips_upto).filter(|index| *index > self.position);
        let applied = self.machine.applied().or(ahead);
        if applied.is_some() || !self.lost_answers.is_empty() {
            write_number(applied.unwrap_or(NO_INDEX).0, &mut header);
            for (client, serial) in &self.lost_answers {
                write_number(client.0, &mut header);
                write_number(serial.0, &mut header);
            }
        }
        [&(header.len() as u64).to_le_bytes()[..], &header].concat()
    }

    /// Replaces the replicated state with a snapshot. Returns the entry up to which the snapshot's state machine
    /// had applied the log, which may be later than the snapshot's last entry.
    pub(crate) fn restore(
        &mut self,
        reader: &mut SnapshotReader,
        mode: RestoreMode<'_>,
    ) -> io::Result<Index> {
        let header = Header::read(&mut reader.data)?;
        self.interval.restored(reader.length);
        (self.sessions, self.lost_answers) = (header.sessions, header.lost_answers);
        (self.version, self.time_ms) = (header.version, header.time_ms);
        self.raise_version(self.version).map_err(io::Error::other)?;
        self.announcements.clear();
        self.timeline = Timeline {
            term: reader.snapshot.last.term,
            offsets: None,
        };
        for announcement in header.announcements {
            self.apply_announcement(announcement).map_err(io::Error::other)?;
        }
        self.set_clock();
        let configuration = &reader.snapshot.configuration;
        self.members.set_committed_configuration(configuration.members());

        self.position = reader.snapshot.last.index;
        let needed = header.applied.unwrap_or(self.position);
        let may_keep = !matches!(mode, RestoreMode::Replacing(_));
        let is_current = |applied: Index| may_keep && applied >= needed && applied > Index::ZERO;
        if header.has_data && !self.machine.applied().is_some_and(is_current) {
            if let RestoreMode::IfBehind(storage) | RestoreMode::Replacing(storage) = mode
                && self.is_durable()
                && needed > self.position
                && needed > storage.highest_restored().map_err(io::Error::other)?
            {
                storage.set_highest_restored(needed).map_err(io::Error::other)?;
            }
            self.machine.restore(&mut reader.data)?;
        }
        self.skips_upto = match self.machine.applied() {
            Some(applied) if applied >= header.applied.unwrap_or_default() => applied,
            None if header.has_data => header.applied.unwrap_or_default(),
            applied => {
                return Err(behind_error(
                    applied.unwrap_or_default(),
                    needed,
                    header.has_data,
                    mode,
                ));
            }
        };
        Ok(needed)
    }
}

fn behind_error(applied: Index, needed: Index, was_restored: bool, mode: RestoreMode<'_>) -> io::Error {
    let problem =
        format!("it has applied entries up to {applied}, and the log has deleted those up to {needed}");
    io::Error::other(if was_restored {
        format!(
            "`applied` returns {applied} after `restore`, and returned {needed} at `freeze`: put it into the snapshot"
        )
    } else if matches!(mode, RestoreMode::Offline) {
        format!("{problem}: use a state machine with a copy of this node's database")
    } else {
        format!(
            "{problem}, so its database is lost or an old copy: remove this node from the cluster, and add an empty one \
                 under another number"
        )
    })
}

/// Returns whether a snapshot holds the state machine's data. Leaves the reader where it was.
pub(crate) fn has_data(reader: &mut SnapshotReader) -> io::Result<bool> {
    let mut start = [0; 9];
    reader.data.read_exact(&mut start)?;
    let rest = std::mem::replace(&mut reader.data, Box::new(io::empty()));
    reader.data = Box::new(Cursor::new(start).chain(rest));
    Ok(start[8] != FORMAT_WITHOUT_DATA)
}

impl Header {
    fn read(data: &mut impl Read) -> io::Result<Self> {
        let mut length = [0; 8];
        data.read_exact(&mut length)?;
        let mut bytes = Vec::new();
        data.take(u64::from_le_bytes(length)).read_to_end(&mut bytes)?;
        let problem = match bytes.first() {
            Some(format) if *format > FORMAT_WITHOUT_DATA => format!(
                "the snapshot has format {format}, and this version reads formats up to {FORMAT_WITHOUT_DATA}: update this node"
            ),
            _ => "the snapshot's header is damaged".to_owned(),
        };
        Self::decode(&bytes).ok_or_else(|| io::Error::new(ErrorKind::InvalidData, problem))
    }

    fn decode(mut bytes: &[u8]) -> Option<Self> {
        let has_data = match *bytes.split_off_first()? {
            FORMAT_WITH_DATA => true,
            FORMAT_WITHOUT_DATA => false,
            _ => return None,
        };
        let (time_ms, parts) = (read_number(&mut bytes)?, read_number(&mut bytes)?);
        let mut part = || {
            let length = usize::try_from(read_number(&mut bytes)?).ok()?;
            bytes.split_off(..length)
        };
        let announcements = (1..parts).map(|_| Announcement::decode(part()?));
        let announcements = announcements.collect::<Option<_>>()?;
        let sessions = Sessions::from_bytes(part()?).ok()?;
        let version = u32::try_from(read_number(&mut bytes)?).ok()?;
        let mut number = || read_number(&mut bytes);
        Some(Self {
            has_data,
            time_ms,
            announcements,
            sessions,
            version,
            applied: number().map(Index).filter(|index| *index != NO_INDEX),
            lost_answers: std::iter::from_fn(|| Some((ClientId(number()?), Serial(number()?)))).collect(),
        })
    }
}
