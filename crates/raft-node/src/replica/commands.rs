//! Passes commands to the state machine: in batches if it is durable, and once for each session's serial number.

use crate::replica::{Applied, Observer, Replica};
use crate::{Command, RequestError, StateMachine};
use raft::sessions::{Limits, Outcome, Request as SessionRequest};
use raft::{ClientId, Serial};

/// The maximum number of commands in a call of [`StateMachine::apply_all`].
const BATCH_COMMANDS_MAX: usize = 1_024;

/// The number of a command's request if this node must answer it, and its session with its serial number.
type Sender = (Option<u64>, Option<(ClientId, Serial)>);

/// Commands that wait to be applied together.
pub(super) struct Batch<'a, 'b> {
    commands: Vec<Command<'a>>,
    senders: Vec<Sender>,
    on_answer: &'b mut dyn FnMut(Applied),
}

impl<'b> Batch<'_, 'b> {
    pub(super) fn new(on_answer: &'b mut dyn FnMut(Applied)) -> Self {
        Self {
            commands: Vec::new(),
            senders: Vec::new(),
            on_answer,
        }
    }

    pub(super) fn answer(&mut self, number: Option<u64>, answer: Result<Vec<u8>, RequestError>) {
        if let Some(number) = number {
            (self.on_answer)((number, answer));
        }
    }
}

impl<M: StateMachine> Replica<M> {
    pub(super) fn run<'a>(
        &mut self,
        command: Command<'a>,
        number: Option<u64>,
        batch: &mut Batch<'a, '_>,
    ) -> Result<(), String> {
        if self.has_applied(command.index) {
            batch.answer(number, Err(RequestError::AnswerLost));
            return Ok(());
        }
        self.add(command, (number, None), batch)
    }

    /// The bytes of `entry` are a request of a session.
    pub(super) fn run_in_session<'a>(
        &mut self,
        entry: Command<'a>,
        number: Option<u64>,
        batch: &mut Batch<'a, '_>,
    ) -> Result<(), String> {
        let Ok(request) = SessionRequest::decode(entry.bytes) else {
            batch.answer(number, Err(RequestError::SessionExpired));
            return Ok(());
        };
        let has_applied = self.has_applied(entry.index);
        let mut session = None;
        if let SessionRequest::Command {
            client,
            serial,
            acknowledged,
            command: bytes,
        } = request
        {
            session = Some((client, serial));
            let mut waiting = batch.senders.iter().filter_map(|(_, session)| *session);
            let may_wait = self.is_durable() && !has_applied && acknowledged == serial;
            if may_wait && waiting.all(|(other, _)| other != client) && self.is_new(client, serial) {
                return self.add(Command { bytes, ..entry }, (number, session), batch);
            }
        }
        self.flush(batch)?;
        let (machine, mut failure) = (&mut self.machine, None);
        let outcome = self.sessions.apply(entry.index, request, |bytes| {
            if has_applied {
                self.lost_answers.extend(session);
                return Vec::new();
            }
            let answers = apply_all(machine, &[Command { bytes, ..entry }], &mut self.observer);
            let mut answers = answers.map_err(|error| failure = Some(error)).unwrap_or_default();
            answers.pop().unwrap_or_default()
        });
        let mut answer = session_answer(outcome);
        if let Some(error) = failure {
            return Err(error);
        }
        if session.is_some_and(|(client, serial)| self.lost_answers.get(&client) == Some(&serial)) {
            answer = answer.and(Err(RequestError::AnswerLost));
        }
        if self.lost_answers.len() > 2 * Limits::default().sessions as usize {
            self.forget_lost_answers();
        }
        batch.answer(number, answer);
        Ok(())
    }

    /// Returns whether a session will run this command. Each command acknowledges all earlier ones, so a session
    /// stores only its latest answer.
    fn is_new(&self, client: ClientId, serial: Serial) -> bool {
        match self.sessions.replies(client).last() {
            Some((latest, _)) => latest < serial,
            None => self.sessions.clients().any(|known| known == client),
        }
    }

    /// Forgets the lost answers that no client can ask for any more.
    pub(super) fn forget_lost_answers(&mut self) {
        self.lost_answers
            .retain(|client, lost| self.sessions.replies(*client).any(|(serial, _)| serial == *lost));
    }

    fn add<'a>(
        &mut self,
        command: Command<'a>,
        sender: Sender,
        batch: &mut Batch<'a, '_>,
    ) -> Result<(), String> {
        batch.commands.push(command);
        batch.senders.push(sender);
        // A state machine in memory gains nothing from a batch, and its clients would wait longer.
        if self.is_durable() && batch.commands.len() < BATCH_COMMANDS_MAX {
            return Ok(());
        }
        self.flush(batch)
    }

    pub(super) fn flush(&mut self, batch: &mut Batch<'_, '_>) -> Result<(), String> {
        if batch.commands.is_empty() {
            return Ok(());
        }
        let answers = apply_all(&mut self.machine, &batch.commands, &mut self.observer)?;
        let commands = batch.commands.drain(..).zip(batch.senders.drain(..));
        for ((command, (number, session)), answer) in commands.zip(answers) {
            if let Some((client, serial)) = session {
                let request = SessionRequest::Command {
                    client,
                    serial,
                    acknowledged: serial,
                    command: command.bytes,
                };
                self.sessions.apply(command.index, request, |_| answer.clone());
            }
            if let Some(number) = number {
                (batch.on_answer)((number, Ok(answer)));
            }
        }
        Ok(())
    }
}

fn apply_all(
    machine: &mut impl StateMachine,
    commands: &[Command<'_>],
    observer: &mut Observer,
) -> Result<Vec<Vec<u8>>, String> {
    let answers = machine.apply_all(commands).map_err(|error| error.to_string())?;
    if answers.len() != commands.len() {
        let (answers, commands) = (answers.len(), commands.len());
        return Err(format!(
            "`apply_all` returned {answers} answers for {commands} commands"
        ));
    }
    commands.iter().for_each(|command| observer.applied(command));
    Ok(answers)
}

fn session_answer(outcome: Outcome<'_>) -> Result<Vec<u8>, RequestError> {
    match outcome {
        Outcome::Registered { client, .. } => Ok(client.0.to_le_bytes().to_vec()),
        Outcome::Closed { .. } => Ok(Vec::new()),
        Outcome::Applied(answer) | Outcome::Repeated(answer) => Ok(answer.to_vec()),
        Outcome::Full { .. } => Err(RequestError::SessionFull),
        _ => Err(RequestError::SessionExpired),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::entry::{Body, LoggedRequest};
    use crate::replica::RestoreMode;
    use crate::storage::SnapshotReader;
    use crate::{Configuration, Frozen, Index, NodeId};
    use raft::{Entry, LogId, Payload, Snapshot, Term};
    use std::io::{self, Cursor, Read};

    /// Has already applied the log up to entry 2.
    struct DurableMachine;

    impl StateMachine for DurableMachine {
        fn apply(&mut self, _: Command<'_>) -> Vec<u8> {
            b"row 7".to_vec()
        }

        fn applied(&self) -> Option<Index> {
            Some(Index(2))
        }

        fn freeze(&self) -> Frozen {
            Box::new(|_| Ok(()))
        }

        fn restore(&mut self, _: &mut dyn Read) -> io::Result<()> {
            Ok(())
        }
    }

    fn apply(
        replica: &mut Replica<DurableMachine>,
        index: u64,
        request: SessionRequest<'_>,
    ) -> Result<Vec<u8>, RequestError> {
        let request = LoggedRequest {
            time_ms: 0,
            node: NodeId(0),
            run: 0,
            number: index,
            body: Body::Session(&request.encode()),
        };
        let entry = Entry {
            id: LogId::new(Term(1), Index(index)),
            payload: Payload::Command(&request.encode()),
        };
        let mut answers = Vec::new();
        replica
            .apply([entry].into_iter(), &mut |(_, answer)| answers.push(answer))
            .unwrap();
        answers.remove(0)
    }

    #[test]
    fn retry_of_a_skipped_command_gets_no_wrong_answer_even_after_a_snapshot() {
        let command = |serial| SessionRequest::Command {
            client: ClientId(1),
            serial: Serial(serial),
            acknowledged: Serial(serial),
            command: b"insert",
        };
        let mut replica = Replica::offline(DurableMachine);
        apply(&mut replica, 1, SessionRequest::Register).unwrap();
        for index in [2, 3] {
            assert_eq!(
                apply(&mut replica, index, command(1)),
                Err(RequestError::AnswerLost)
            );
        }
        let (mut data, mut other) = (Vec::new(), Replica::offline(DurableMachine));
        replica.freeze()(&mut data).unwrap();
        let mut reader = SnapshotReader {
            snapshot: Snapshot {
                last: LogId::new(Term(1), Index(3)),
                configuration: Configuration::of([NodeId(1)]).unwrap(),
            },
            length: data.len() as u64,
            data: Box::new(Cursor::new(data)),
        };
        other.restore(&mut reader, RestoreMode::Offline).unwrap();
        assert_eq!(apply(&mut other, 4, command(1)), Err(RequestError::AnswerLost));
        for index in [5, 6] {
            assert_eq!(apply(&mut other, index, command(2)), Ok(b"row 7".to_vec()));
        }
    }
}
