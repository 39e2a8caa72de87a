//! The part of the Redis protocol (RESP 2 and 3) that a server needs: a command is a list of byte strings, or
//! a line of text. A parser for the whole protocol would also accept nested lists, which a hostile client
//! could nest too deeply.

use crate::kv::Reply;
use crate::server::redis::Buffer;
use std::io::{Cursor, Write};

const WORDS_MAX: usize = 1 << 20;
const BYTES_MAX: usize = 32 << 20;
/// The limits for a line, and for a client that has not sent the password, are those of Redis.
const LINE_BYTES_MAX: usize = 64 << 10;
const UNAUTHENTICATED_WORDS_MAX: usize = 10;
const UNAUTHENTICATED_WORD_BYTES_MAX: usize = 16 << 10;
/// Room for the name and the key of most commands.
const INITIAL_CAPACITY: usize = 48;
const LENGTH_LINE_BYTES_MAX: usize = 24;

const INVALID_LENGTH: &str = "ERR Protocol error: invalid length";
/// The client may be a browser. The error closes the connection, so that the body of its request is not run
/// as commands.
const WRONG_PROTOCOL_ERROR: &str =
    "ERR this port speaks the Redis protocol: use redis-cli or a Redis client; HTTP has another port";

/// The words of a command.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Command {
    bytes: Vec<u8>,
    /// Where each word ends in `bytes`.
    ends: Vec<usize>,
}

impl Command {
    pub(super) fn of(words: &[&[u8]]) -> Self {
        let mut command = Self::default();
        for word in words {
            command.bytes.extend_from_slice(word);
            command.ends.push(command.bytes.len());
        }
        command
    }

    pub(super) fn iter(&self) -> impl ExactSizeIterator<Item = &[u8]> {
        let mut start = 0;
        (self.ends.iter()).map(move |end| &self.bytes[std::mem::replace(&mut start, *end)..*end])
    }

    pub(super) fn words(&self) -> Vec<&[u8]> {
        self.iter().collect()
    }

    pub(super) fn name(&self) -> &[u8] {
        self.iter().next().unwrap_or_default()
    }

    /// Returns about the size of the command in a log entry.
    pub(super) const fn len(&self) -> usize {
        self.bytes.len() + self.ends.len()
    }

    pub(super) const fn memory_bytes(&self) -> usize {
        self.bytes.len() + self.ends.len() * size_of::<usize>() + 2 * size_of::<Self>()
    }
}

/// Parses commands as their bytes arrive, and looks at each byte once.
#[derive(Debug, Default)]
pub(super) struct Parser {
    command: Command,
    line: Vec<u8>,
    /// The words of the command that have not begun.
    words_left: usize,
    /// The missing bytes of the current word, with the line break after it.
    bytes_left: usize,
}

impl Parser {
    pub(super) const fn memory_bytes(&self) -> usize {
        self.command.memory_bytes() + self.line.len()
    }

    pub(super) const fn is_inside_command(&self) -> bool {
        self.words_left > 0 || self.bytes_left > 0 || !self.line.is_empty()
    }

    /// Consumes `input` up to the end of the next command, which has at least one word. Returns `None` if more
    /// bytes are needed. An error is sent to the client, and its connection is then closed.
    pub(super) fn next(
        &mut self,
        input: &mut Buffer,
        is_authenticated: bool,
    ) -> Result<Option<Command>, &'static str> {
        while !input.is_empty() {
            if self.bytes_left > 0 {
                self.read_word(input);
            } else if self.read_line(input)? {
                self.parse_line(is_authenticated)?;
                self.line.clear();
                self.line.shrink_to(LENGTH_LINE_BYTES_MAX);
            }
            if self.words_left == 0 && self.bytes_left == 0 && !self.command.ends.is_empty() {
                return Ok(Some(std::mem::take(&mut self.command)));
            }
        }
        Ok(None)
    }

    fn read_word(&mut self, input: &mut Buffer) {
        let count = input.front().len().min(self.bytes_left);
        let part = &input.front()[..count.min(self.bytes_left.saturating_sub(2))];
        self.command.bytes.extend_from_slice(part);
        self.bytes_left -= count;
        input.consume(count);
    }

    /// Returns whether the line is complete.
    fn read_line(&mut self, input: &mut Buffer) -> Result<bool, &'static str> {
        let end = input.front().iter().position(|byte| *byte == b'\n');
        let count = end.map_or(input.front().len(), |end| end + 1);
        self.line.extend_from_slice(&input.front()[..count]);
        input.consume(count);
        let (first, is_in_list) = (self.line[0], self.words_left > 0);
        if is_in_list && first != b'$' {
            Err("ERR Protocol error: expected '$'")
        } else if !first.is_ascii_graphic() && !first.is_ascii_whitespace() {
            Err(WRONG_PROTOCOL_ERROR)
        } else if (is_in_list || first == b'*') && self.line.len() > LENGTH_LINE_BYTES_MAX {
            Err(INVALID_LENGTH)
        } else if self.line.len() > LINE_BYTES_MAX {
            Err("ERR Protocol error: too big inline request")
        } else {
            Ok(end.is_some())
        }
    }

    fn parse_line(&mut self, is_authenticated: bool) -> Result<(), &'static str> {
        if self.words_left == 0 && self.line[0] != b'*' {
            self.command =
                parse_inline(&self.line).ok_or("ERR Protocol error: unbalanced quotes in request")?;
            return if is_http(&self.command.words()) {
                Err(WRONG_PROTOCOL_ERROR)
            } else {
                Ok(())
            };
        }
        let digits = str::from_utf8(self.line[1..].trim_ascii_end()).ok();
        let length: usize = digits
            .and_then(|digits| digits.parse().ok())
            .ok_or(INVALID_LENGTH)?;
        if self.words_left == 0 {
            if !is_authenticated && length > UNAUTHENTICATED_WORDS_MAX {
                return Err("ERR Protocol error: unauthenticated multibulk length");
            }
            if length > WORDS_MAX {
                return Err("ERR Protocol error: too many arguments");
            }
            self.words_left = length;
            self.command
                .bytes
                .reserve(if length > 0 { INITIAL_CAPACITY } else { 0 });
            return Ok(());
        }
        if !is_authenticated && length > UNAUTHENTICATED_WORD_BYTES_MAX {
            return Err("ERR Protocol error: unauthenticated bulk length");
        }
        if length > BYTES_MAX - self.command.bytes.len() {
            return Err("ERR Protocol error: the command is longer than 32 MiB");
        }
        self.command.ends.push(self.command.bytes.len() + length);
        (self.words_left, self.bytes_left) = (self.words_left - 1, length + 2);
        Ok(())
    }
}

fn is_http(words: &[&[u8]]) -> bool {
    match words {
        [_, _, version] if version.starts_with(b"HTTP/") => true,
        [name, ..] => name.eq_ignore_ascii_case(b"POST") || name.eq_ignore_ascii_case(b"Host:"),
        [] => false,
    }
}

/// Splits a line into words, with the quotes and escapes of Redis. An empty line has no words: `redis-cli
/// --pipe` sends one after its input.
fn parse_inline(mut line: &[u8]) -> Option<Command> {
    let mut command = Command::default();
    loop {
        line = line.trim_ascii_start();
        if line.is_empty() {
            return Some(command);
        }
        while let Some(&byte) = line.split_off_first().filter(|byte| !byte.is_ascii_whitespace()) {
            if byte == b'"' || byte == b'\'' {
                line = parse_quoted(line, byte, &mut command.bytes)?;
            } else {
                command.bytes.push(byte);
            }
        }
        command.ends.push(command.bytes.len());
    }
}

/// Adds the text up to the closing `quote` to `word`, and returns the rest of the line.
fn parse_quoted<'a>(mut line: &'a [u8], quote: u8, word: &mut Vec<u8>) -> Option<&'a [u8]> {
    loop {
        let (byte, rest) = match (quote, line) {
            (b'"', [b'\\', b'x', high, low, rest @ ..])
                if high.is_ascii_hexdigit() && low.is_ascii_hexdigit() =>
            {
                (
                    u8::from_str_radix(str::from_utf8(&[*high, *low]).ok()?, 16).ok()?,
                    rest,
                )
            }
            (b'"', [b'\\', escaped, rest @ ..]) => {
                let known = b"nrtba".iter().position(|name| name == escaped);
                (known.map_or(*escaped, |known| b"\n\r\t\x08\x07"[known]), rest)
            }
            (b'\'', [b'\\', b'\'', rest @ ..]) => (quote, rest),
            (_, [byte, rest @ ..]) if *byte == quote => {
                return rest.first().is_none_or(u8::is_ascii_whitespace).then_some(rest);
            }
            (_, [byte, rest @ ..]) => (*byte, rest),
            (_, []) => return None,
        };
        word.push(byte);
        line = rest;
    }
}

/// Adds a line of text after the byte that gives its kind.
pub(super) fn write_line(kind: u8, text: &str, out: &mut Buffer) {
    out.push(&[kind]);
    for (number, part) in text.split(['\r', '\n']).enumerate() {
        out.push(&b" "[..number.min(1)]);
        out.push(part.as_bytes());
    }
    out.push(b"\r\n");
}

fn write_number(kind: u8, number: impl std::fmt::Display, out: &mut Buffer) {
    let mut line = Cursor::new([kind; 24]);
    line.set_position(1);
    let _ = write!(line, "{number}\r\n");
    out.push(&line.get_ref()[..usize::try_from(line.position()).unwrap_or(0)]);
}

/// Adds a reply to `out`, in the format of this protocol version (2 or 3).
pub(super) fn write_reply(reply: &Reply, version: u8, out: &mut Buffer) {
    match reply {
        Reply::Word(word) => write_line(b'+', word, out),
        Reply::Number(number) => write_number(b':', number, out),
        Reply::Error(text) => write_line(b'-', text, out),
        Reply::Nothing => out.push(if version < 3 { &b"$-1\r\n"[..] } else { b"_\r\n" }),
        Reply::Bytes(bytes) => {
            write_number(b'$', bytes.len(), out);
            out.push(bytes);
            out.push(b"\r\n");
        }
        Reply::List(replies) => {
            write_number(b'*', replies.len(), out);
            replies.iter().for_each(|reply| write_reply(reply, version, out));
        }
    }
}

/// Adds a missing list, which version 2 of the protocol distinguishes from a missing value.
pub(super) fn write_null_array(version: u8, out: &mut Buffer) {
    out.push(if version < 3 { &b"*-1\r\n"[..] } else { b"_\r\n" });
}

/// Adds pairs of keys and values, as a map if the protocol version has maps.
pub(super) fn write_map(pairs: &[(&str, Reply)], version: u8, out: &mut Buffer) {
    let (kind, count) = if version < 3 {
        ('*', pairs.len() * 2)
    } else {
        ('%', pairs.len())
    };
    out.push(format!("{kind}{count}\r\n").as_bytes());
    for (key, value) in pairs {
        write_reply(&Reply::Bytes(key.as_bytes().to_vec()), version, out);
        write_reply(value, version, out);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Parses bytes that arrive in parts of this size, and joins the words of each command with `|`.
    fn parse(bytes: &[u8], part: usize, is_authenticated: bool) -> Result<Vec<Vec<u8>>, &'static str> {
        let (mut parser, mut input, mut commands) = (Parser::default(), Buffer::default(), Vec::new());
        for part in bytes.chunks(part) {
            input.push(part);
            while let Some(command) = parser.next(&mut input, is_authenticated)? {
                commands.push(command.words().join(&b'|'));
            }
            assert!(input.is_empty(), "no byte is parsed twice");
        }
        Ok(commands)
    }

    #[test]
    fn redis_command_is_parsed_when_all_its_bytes_have_arrived() {
        let bytes = b"\r\n*0\r\n*3\r\n$3\r\nSET\r\n$0\r\n\r\n$3\r\n\r\n5\r\n";
        for end in 1..bytes.len() {
            assert_eq!(parse(&bytes[..end], end, true), Ok(Vec::new()), "{end} bytes");
            assert_eq!(
                parse(bytes, end, true).unwrap(),
                [b"SET||\r\n5"],
                "parts of {end} bytes"
            );
        }
    }

    fn any_commands(rng: &mut sweep::Rng) -> (Vec<u8>, Vec<Vec<u8>>) {
        let mut out = Buffer::default();
        let mut commands = Vec::new();
        for _ in 0..rng.u8(1..4) {
            let words = Vec::from_iter((0..rng.u8(1..5)).map(|_| sweep::bytes(rng, 12)));
            commands.push(words.join(&b'|'));
            if rng.bool() {
                write_reply(
                    &Reply::List(words.into_iter().map(Reply::Bytes).collect()),
                    2,
                    &mut out,
                );
            } else {
                for word in words {
                    let escapes = word.iter().map(|byte| format!("\\x{byte:02x}"));
                    out.push(format!("\"{}\" ", String::from_iter(escapes)).as_bytes());
                }
                out.push(b"\r\n");
            }
        }
        (out.front().to_vec(), commands)
    }

    #[test]
    fn any_commands_are_read_back_in_pieces_of_any_size() {
        sweep::for_seeds(20_000, |rng| {
            let (bytes, commands) = any_commands(rng);
            assert_eq!(
                parse(&bytes, rng.usize(1..=bytes.len()), rng.bool()),
                Ok(commands)
            );
        });
    }

    #[test]
    fn any_bytes_give_the_same_commands_in_pieces_and_reserve_no_more_than_has_arrived() {
        sweep::for_seeds(50_000, |rng| {
            let (valid, _) = any_commands(rng);
            let bytes = sweep::damaged(rng, &valid);
            let whole = parse(&bytes, bytes.len().max(1), true);
            assert_eq!(parse(&bytes, rng.usize(1..9), true).ok(), whole.ok());

            let mut parser = Parser::default();
            let mut input = Buffer::default();
            input.push(&bytes);
            while let Ok(Some(_)) = parser.next(&mut input, true) {}
            let Command { bytes: held, ends } = &parser.command;
            assert!(held.capacity().max(ends.capacity()) <= 2 * (bytes.len() + INITIAL_CAPACITY));
        });
    }

    #[test]
    fn inline_commands_are_split_as_in_redis() {
        let lines = b"PING\r\n  set  \"a b\\x41\\n\\\"\" 'c\\'\\n' \"\"\n";
        assert_eq!(
            parse(lines, 3, true).unwrap(),
            [&b"PING"[..], b"set|a bA\n\"|c'\\n|"]
        );
    }

    #[test]
    fn malformed_redis_command_is_refused() {
        for bytes in [
            &b"GET / HTTP/1.1\r\n"[..],
            b"POST /\r\n",
            b"host: x\r\n",
            b"\x16\x03\x01",
            b"GET \"a\n",
            b"GET 'a'b\n",
            &[b'a'; LINE_BYTES_MAX + 1],
            b"*1\r\n*1\r\n",
            b"*-1\r\n",
            b"*99999999999999999999999999",
            b"*1\r\n$99999999999\r\n",
            b"*1\r\n$18446744073709551615\r\nx",
            b"*1\r\n:5\r\n",
        ] {
            assert!(
                parse(bytes, 7, true).is_err(),
                "{}",
                String::from_utf8_lossy(bytes)
            );
        }
    }

    #[test]
    fn long_command_is_refused_at_its_length_until_the_client_has_authenticated() {
        for bytes in [&b"*11\r\n"[..], b"*2\r\n$16385\r\n"] {
            assert!(parse(bytes, 99, true).is_ok() && parse(bytes, 99, false).is_err());
        }
        assert!(parse(b"*10\r\n$16384\r\n", 99, false).is_ok());
    }

    #[test]
    fn redis_reply_format_depends_on_protocol_version() {
        let write = |version| {
            let mut out = Buffer::default();
            let reply = Reply::List(vec![
                Reply::OK,
                Reply::Number(-1),
                Reply::Nothing,
                Reply::Error("ERR a\nb".into()),
            ]);
            write_reply(&reply, version, &mut out);
            write_map(&[("a", Reply::Bytes(b"b".to_vec()))], version, &mut out);
            String::from_utf8(out.front().to_vec()).unwrap()
        };
        assert_eq!(
            write(2),
            "*4\r\n+OK\r\n:-1\r\n$-1\r\n-ERR a b\r\n*2\r\n$1\r\na\r\n$1\r\nb\r\n"
        );
        assert_eq!(
            write(3),
            "*4\r\n+OK\r\n:-1\r\n_\r\n-ERR a b\r\n%1\r\n$1\r\na\r\n$1\r\nb\r\n"
        );
    }
}
