//! The commands of the key-value store: a table with the name, the arguments, the [`properties`] and the function of
//! each command.

#[cfg_attr(
    not(feature = "server"),
    allow(dead_code, reason = "only the server reads some")
)]
pub(crate) mod properties;
mod strings;

use crate::kv::commands::properties::{Growth, Keys, Returns, Time, Work};
use crate::kv::limits::{REPLY_BYTES_MAX, SCAN_COUNT, VALUE_BYTES_MAX, is_one_of};
use crate::kv::pattern::matches_until;
use crate::kv::reply::Reply;
use crate::kv::store::{Key, Value};
use crate::kv::{KeyValue, Now, UNCOMMITTED_INDEX};

/// A command of the key-value store.
#[cfg_attr(
    not(feature = "server"),
    allow(dead_code, reason = "only the server reads some properties")
)]
pub struct Spec {
    /// The first command version that includes this command: see [`VERSION`](super::VERSION).
    pub since: u32,
    /// The name in capitals.
    pub name: &'static str,
    /// The number of words, including the name. A negative number is a minimum, as in Redis: -3 means three
    /// or more words.
    pub arity: i64,
    /// The arguments as text, such as `key value`.
    pub arguments: &'static str,
    pub(crate) keys: Keys,
    pub(crate) growth: Growth,
    pub(crate) work: Work,
    pub(crate) returns: Returns,
    pub(crate) time: Time,
    pub(super) run: Run,
}

/// The function that runs a command.
#[derive(Clone, Copy)]
pub(super) enum Run {
    /// The command only reads.
    Read(ReadHandler),
    /// The command can change data, so it goes through the log.
    Write(WriteHandler),
}

type CommandResult = Result<Reply, CommandError>;
/// The last argument is the time, in milliseconds since 1970.
type ReadHandler = fn(&KeyValue, &[&[u8]], u64) -> CommandResult;
type WriteHandler = fn(&mut KeyValue, &[&[u8]], Now) -> CommandResult;

impl std::fmt::Debug for Spec {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(self.name)
    }
}

/// Errors of commands. Those that Redis has, too, have its texts, because clients rely on them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CommandError {
    Syntax,
    InvalidInteger,
    InvalidFloat,
    FloatOverflow,
    InvalidOffset,
    NoSuchKey,
    Overflow,
    /// `DECRBY` with the lowest number, which has no positive counterpart.
    DecrementOverflow,
    InvalidCursor,
    /// The expiry time of this command is invalid.
    InvalidExpiry(&'static str),
    /// These options of `EXPIRE` contradict each other.
    ExpireOptions(&'static str),
    WrongArity(&'static str),
    ValueTooLong,
    ReplyTooLong,
    NoVersionYet,
}

impl From<CommandError> for Reply {
    fn from(error: CommandError) -> Self {
        Self::Error(match error {
            CommandError::Syntax => "ERR syntax error".to_owned(),
            CommandError::InvalidInteger => "ERR value is not an integer or out of range".to_owned(),
            CommandError::InvalidFloat => "ERR value is not a valid float".to_owned(),
            CommandError::FloatOverflow => "ERR increment would produce NaN or Infinity".to_owned(),
            CommandError::InvalidOffset => "ERR offset is out of range".to_owned(),
            CommandError::NoSuchKey => "ERR no such key".to_owned(),
            CommandError::Overflow => "ERR increment or decrement would overflow".to_owned(),
            CommandError::DecrementOverflow => "ERR decrement would overflow".to_owned(),
            CommandError::InvalidCursor => "ERR invalid cursor".to_owned(),
            CommandError::InvalidExpiry(name) => format!("ERR invalid expire time in '{name}' command"),
            CommandError::ExpireOptions(names) => {
                format!("ERR {names} options at the same time are not compatible")
            }
            CommandError::ValueTooLong => format!(
                "ERR string exceeds maximum allowed size ({} MiB)",
                VALUE_BYTES_MAX >> 20
            ),
            CommandError::ReplyTooLong => format!(
                "ERR the command ran, but the reply would exceed {} MiB: read less at once",
                REPLY_BYTES_MAX >> 20
            ),
            CommandError::NoVersionYet => {
                "ERR the key has no version yet: ask again after the script or transaction".to_owned()
            }
            CommandError::WrongArity(name) => format!(
                "ERR wrong number of arguments for '{}' command",
                name.to_lowercase()
            ),
        })
    }
}

macro_rules! commands {
    ($(
        $since:literal $name:literal $arity:literal $arguments:literal
        [keys: $keys:ident, growth: $growth:ident, work: $work:ident, reply: $returns:ident, time: $($time:tt)+]
        $kind:ident $run:expr;
    )*) => {
        /// All commands of the key-value store, sorted by name.
        pub static COMMANDS: &[Spec] = &[$(Spec {
            since: $since,
            name: $name,
            arity: $arity,
            arguments: $arguments,
            keys: Keys::$keys,
            growth: Growth::$growth,
            work: Work::$work,
            returns: Returns::$returns,
            time: Time::$($time)+,
            run: Run::$kind($run),
        }),*];
        static PACKED_NAMES: &[u128] = &[$(pack($name.as_bytes()).expect("the name is too long")),*];
    };
}

commands! {
    1 "APPEND" 3 "key value"
        [keys: First, growth: Suffix, work: Rewrite, reply: Small, time: No]
        Write append;
    1 "DBSIZE" 1 ""
        [keys: Store, growth: No, work: No, reply: Small, time: No]
        Read |store, _, _| Ok(count(store.len()));
    1 "DECR" 2 "key"
        [keys: First, growth: Value, work: No, reply: Small, time: No]
        Write |store, args, now| add(store, args[0], -1, now);
    1 "DECRBY" 3 "key decrement"
        [keys: First, growth: Value, work: No, reply: Small, time: No]
        Write |store, args, now| {
            add(store, args[0], integer(args[1])?.checked_neg().ok_or(CommandError::DecrementOverflow)?, now)
        };
    1 "DEL" -2 "key [key ...]"
        [keys: Each, growth: Frees, work: No, reply: Small, time: No]
        Write delete;
    1 "EXISTS" -2 "key [key ...]"
        [keys: Each, growth: No, work: No, reply: Small, time: No]
        Read exists;
    1 "EXPIRE" -3 "key seconds [NX | XX | GT | LT]"
        [keys: First, growth: No, work: Rewrite, reply: Small, time: Span]
        Write |store, args, now| expire(store, args, ("expire", 1_000, now.time_ms), now);
    3 "EXPIREAT" -3 "key time [NX | XX | GT | LT]"
        [keys: First, growth: No, work: Rewrite, reply: Small, time: At(1_000)]
        Write |store, args, now| expire(store, args, ("expireat", 1_000, 0), now);
    3 "EXPIRETIME" 2 "key"
        [keys: First, growth: No, work: No, reply: Small, time: No]
        Read |store, args, _| Ok(seconds(time_left(store, args[0], 0)));
    3 "FLUSHALL" -1 "[ASYNC | SYNC]"
        [keys: Store, growth: Frees, work: No, reply: Small, time: No]
        Write flush;
    3 "FLUSHDB" -1 "[ASYNC | SYNC]"
        [keys: Store, growth: Frees, work: No, reply: Small, time: No]
        Write flush;
    1 "GET" 2 "key"
        [keys: First, growth: No, work: No, reply: Values, time: No]
        Read |store, args, _| store.value(args[0]);
    1 "GETDEL" 2 "key"
        [keys: First, growth: No, work: No, reply: Values, time: No]
        Write |store, args, now| {
            let value = store.value(args[0]);
            store.remove(args[0], now);
            value
        };
    1 "GETEX" -2 "key [EX seconds | PX milliseconds | EXAT time | PXAT time | PERSIST]"
        [keys: First, growth: No, work: Rewrite, reply: Values, time: Options(2)]
        Write getex;
    3 "GETRANGE" 4 "key start end"
        [keys: First, growth: No, work: No, reply: Values, time: No]
        Read strings::get_range;
    1 "GETSET" 3 "key value"
        [keys: First, growth: Value, work: No, reply: Values, time: No]
        Write |store, args, now| {
            let value = store.value(args[0]);
            store.set(args[0], args[1], 0, now);
            value
        };
    1 "INCR" 2 "key"
        [keys: First, growth: Value, work: No, reply: Small, time: No]
        Write |store, args, now| add(store, args[0], 1, now);
    1 "INCRBY" 3 "key increment"
        [keys: First, growth: Value, work: No, reply: Small, time: No]
        Write |store, args, now| add(store, args[0], integer(args[1])?, now);
    3 "INCRBYFLOAT" 3 "key increment"
        [keys: First, growth: Value, work: Rewrite, reply: Small, time: No]
        Write strings::add_float;
    1 "KEYS" 2 "pattern"
        [keys: Store, growth: No, work: AllKeys, reply: Names, time: No]
        Read |store, args, _| {
            let all = store.data.keys_from(&[]);
            keys(store, all.filter(|key| matches_until(args[0], key, &store.is_late)))
        };
    1 "MGET" -2 "key [key ...]"
        [keys: Each, growth: No, work: No, reply: Values, time: No]
        Read |store, args, _| args.iter().map(|key| store.value(key)).collect::<Result<_, _>>().map(Reply::List);
    1 "MSET" -3 "key value [key value ...]"
        [keys: Pairs, growth: Pairs, work: No, reply: Small, time: No]
        Write |store, args, now| set_all(store, args, now, "MSET").map(|()| Reply::OK);
    1 "MSETNX" -3 "key value [key value ...]"
        [keys: Pairs, growth: Pairs, work: No, reply: Small, time: No]
        Write |store, args, now| {
            if args.len().is_multiple_of(2) && args.chunks(2).any(|pair| store.get(pair[0]).is_some()) {
                return Ok(Reply::Number(0));
            }
            set_all(store, args, now, "MSETNX").map(|()| Reply::Number(1))
        };
    1 "PERSIST" 2 "key"
        [keys: First, growth: No, work: Rewrite, reply: Small, time: No]
        Write |store, args, now| {
            let known = store.get(args[0]).filter(|value| value.expires_ms() > 0).cloned();
            Ok(changed(known.map(|value| store.set(args[0], value.bytes(), 0, now)).is_some()))
        };
    1 "PEXPIRE" -3 "key milliseconds [NX | XX | GT | LT]"
        [keys: First, growth: No, work: Rewrite, reply: Small, time: Span]
        Write |store, args, now| expire(store, args, ("pexpire", 1, now.time_ms), now);
    3 "PEXPIREAT" -3 "key time [NX | XX | GT | LT]"
        [keys: First, growth: No, work: Rewrite, reply: Small, time: At(1)]
        Write |store, args, now| expire(store, args, ("pexpireat", 1, 0), now);
    3 "PEXPIRETIME" 2 "key"
        [keys: First, growth: No, work: No, reply: Small, time: No]
        Read |store, args, _| Ok(Reply::Number(time_left(store, args[0], 0)));
    3 "PSETEX" 4 "key milliseconds value"
        [keys: First, growth: Third, work: No, reply: Small, time: Span]
        Write |store, args, now| set_expiring(store, args, (b"PX", "psetex"), now);
    1 "PTTL" 2 "key"
        [keys: First, growth: No, work: No, reply: Small, time: Span]
        Read |store, args, time_ms| Ok(Reply::Number(time_left(store, args[0], time_ms)));
    3 "RENAME" 3 "key newkey"
        [keys: FirstTwo, growth: Moves, work: Rewrite, reply: Small, time: No]
        Write |store, args, now| rename(store, args, true, now).map(|_| Reply::OK);
    3 "RENAMENX" 3 "key newkey"
        [keys: FirstTwo, growth: Moves, work: Rewrite, reply: Small, time: No]
        Write |store, args, now| rename(store, args, false, now).map(changed);
    1 "SCAN" -2 "cursor [MATCH pattern] [COUNT count] [TYPE type]"
        [keys: Store, growth: No, work: Count, reply: Names, time: No]
        Read scan;
    1 "SET" -3 "key value [NX | XX] [GET] [EX seconds | PX milliseconds | EXAT time | PXAT time | KEEPTTL]"
        [keys: First, growth: Value, work: No, reply: IfGet, time: Options(3)]
        Write set;
    3 "SETEX" 4 "key seconds value"
        [keys: First, growth: Third, work: No, reply: Small, time: Span]
        Write |store, args, now| set_expiring(store, args, (b"EX", "setex"), now);
    1 "SETNX" 3 "key value"
        [keys: First, growth: Value, work: No, reply: Small, time: No]
        Write |store, args, now| {
            let is_new = store.get(args[0]).is_none();
            if is_new {
                store.set(args[0], args[1], 0, now);
            }
            Ok(changed(is_new))
        };
    3 "SETRANGE" 4 "key offset value"
        [keys: First, growth: Range, work: Rewrite, reply: Small, time: No]
        Write strings::set_range;
    1 "STRLEN" 2 "key"
        [keys: First, growth: No, work: No, reply: Small, time: No]
        Read |store, args, _| Ok(count(store.get(args[0]).map_or(0, |value| value.bytes().len())));
    3 "SUBSTR" 4 "key start end"
        [keys: First, growth: No, work: No, reply: Values, time: No]
        Read strings::get_range;
    3 "TOUCH" -2 "key [key ...]"
        [keys: Each, growth: No, work: No, reply: Small, time: No]
        Read exists;
    1 "TTL" 2 "key"
        [keys: First, growth: No, work: No, reply: Small, time: Span]
        Read |store, args, time_ms| Ok(seconds(time_left(store, args[0], time_ms)));
    1 "TYPE" 2 "key"
        [keys: First, growth: No, work: No, reply: Small, time: No]
        Read |store, args, _| Ok(Reply::Word(if store.get(args[0]).is_some() { "string" } else { "none" }));
    1 "UNLINK" -2 "key [key ...]"
        [keys: Each, growth: Frees, work: No, reply: Small, time: No]
        Write delete;
    1 "VERSION" 2 "key"
        [keys: First, growth: No, work: No, reply: Version, time: No]
        Read |store, args, _| {
            // This command does not exist in Redis. Its reply is the index of the entry that last changed the
            // key, or 0 if there is no such key.
            match store.get(args[0]).map_or(0, Value::version) {
                UNCOMMITTED_INDEX => Err(CommandError::NoVersionYet),
                version => Ok(Reply::Number(i64::try_from(version).unwrap_or(i64::MAX))),
            }
        };
}

/// Finds a command by name, ignoring case.
#[must_use]
pub fn find(name: &[u8]) -> Option<&'static Spec> {
    COMMANDS.get(PACKED_NAMES.binary_search(&pack(name)?).ok()?)
}

/// Packs a name in capitals and its length into a number that sorts as the name does. Each write needs several lookups.
const fn pack(name: &[u8]) -> Option<u128> {
    if name.len() >= size_of::<u128>() {
        return None;
    }
    // In registers: the CPU stalls when it loads a number that was just stored byte by byte.
    let (mut packed, mut position) = (0, name.len());
    while position > 0 {
        position -= 1;
        packed = packed >> 8 | (name[position].to_ascii_uppercase() as u128) << 120;
    }
    Some(packed | name.len() as u128)
}

impl Spec {
    /// Finds the command that the first word names.
    pub(crate) fn of(words: &[&[u8]]) -> Option<&'static Self> {
        find(words.first()?)
    }

    /// Returns whether the command can change data, and so goes through the log.
    #[must_use]
    pub const fn writes(&self) -> bool {
        matches!(self.run, Run::Write(_))
    }

    /// Returns whether the command only deletes keys, and so works in a store that is full.
    #[must_use]
    pub const fn only_deletes(&self) -> bool {
        matches!(self.growth, Growth::Frees)
    }

    /// Checks the number of arguments, not counting the name.
    pub(crate) fn check(&self, arguments: usize) -> Result<(), CommandError> {
        let given = i64::try_from(arguments).unwrap_or(i64::MAX).saturating_add(1);
        let arity_matches = if self.arity < 0 {
            given >= -self.arity
        } else {
            given == self.arity
        };
        if arity_matches {
            Ok(())
        } else {
            Err(CommandError::WrongArity(self.name))
        }
    }
}

fn integer(bytes: &[u8]) -> Result<i64, CommandError> {
    let text = std::str::from_utf8(bytes).map_err(|_| CommandError::InvalidInteger)?;
    // Rust accepts "+5", "05" and "-0", but Redis does not.
    let is_plain = text == "0" || !text.trim_start_matches('-').starts_with(['+', '0']);
    text.parse()
        .ok()
        .filter(|_| is_plain)
        .ok_or(CommandError::InvalidInteger)
}

fn count(count: usize) -> Reply {
    Reply::Number(i64::try_from(count).unwrap_or(i64::MAX))
}

fn changed(changed: bool) -> Reply {
    Reply::Number(changed.into())
}

fn keys<'a>(store: &KeyValue, keys: impl Iterator<Item = &'a Key>) -> CommandResult {
    let live = keys.filter(|key| store.is_live(key));
    live.map(|key| store.reply_with(key))
        .collect::<Result<_, _>>()
        .map(Reply::List)
}

fn append(store: &mut KeyValue, args: &[&[u8]], now: Now) -> Result<Reply, CommandError> {
    let known = store.get(args[0]);
    let (before, expires_ms) = known.map_or((&[][..], 0), |value| (value.bytes(), value.expires_ms()));
    if now.version >= 2 && before.len() + args[1].len() > VALUE_BYTES_MAX {
        return Err(CommandError::ValueTooLong);
    }
    let bytes = [before, args[1]].concat();
    store.set(args[0], &bytes, expires_ms, now);
    Ok(count(bytes.len()))
}

fn add(store: &mut KeyValue, key: &[u8], by: i64, now: Now) -> Result<Reply, CommandError> {
    let known = store.get(key);
    let (before, expires_ms) = known.map_or(Ok((0, 0)), |value| {
        Ok((integer(value.bytes())?, value.expires_ms()))
    })?;
    let sum = before.checked_add(by).ok_or(CommandError::Overflow)?;
    store.set(key, sum.to_string().as_bytes(), expires_ms, now);
    Ok(Reply::Number(sum))
}

fn exists(store: &KeyValue, args: &[&[u8]], _: u64) -> CommandResult {
    Ok(count(args.iter().filter(|key| store.get(key).is_some()).count()))
}

fn flush(store: &mut KeyValue, args: &[&[u8]], now: Now) -> CommandResult {
    if args.len() > 1 || !(args.is_empty() || is_one_of(args, &["ASYNC", "SYNC"])) {
        return Err(CommandError::Syntax);
    }
    store.clear(now);
    Ok(Reply::OK)
}

/// Returns false if the new name is taken and must not be replaced.
fn rename(store: &mut KeyValue, args: &[&[u8]], replaces: bool, now: Now) -> Result<bool, CommandError> {
    let value = store.get(args[0]).cloned().ok_or(CommandError::NoSuchKey)?;
    let is_free = replaces || store.get(args[1]).is_none();
    if is_free && args[0] != args[1] {
        store.remove(args[0], now);
        store.set(args[1], value.bytes(), value.expires_ms(), now);
    }
    Ok(is_free)
}

/// `command` is the option of `SET` with the same unit, and the name for errors.
fn set_expiring(
    store: &mut KeyValue,
    args: &[&[u8]],
    command: (&[u8], &'static str),
    now: Now,
) -> CommandResult {
    let expires_ms = parse_expiry(command.0, args.get(1), command.1, now)?;
    store.set(args[0], args[2], expires_ms.unwrap_or(0), now);
    Ok(Reply::OK)
}

/// Rounds milliseconds. A negative number is a code, and stays.
fn seconds(millis: i64) -> Reply {
    Reply::Number(if millis < 0 {
        millis
    } else {
        millis / 1_000 + i64::from(millis % 1_000 >= 500)
    })
}

fn delete(store: &mut KeyValue, args: &[&[u8]], now: Now) -> Result<Reply, CommandError> {
    Ok(count(args.iter().filter(|key| store.remove(key, now)).count()))
}

fn set_all(store: &mut KeyValue, args: &[&[u8]], now: Now, name: &'static str) -> Result<(), CommandError> {
    if !args.len().is_multiple_of(2) {
        return Err(CommandError::WrongArity(name));
    }
    args.chunks(2)
        .for_each(|pair| store.set(pair[0], pair[1], 0, now));
    Ok(())
}

/// Returns the expiry time that an option such as `EX 10` sets, in milliseconds since 1970. `None` if the
/// option does not set an expiry time.
fn parse_expiry(
    option: &[u8],
    value: Option<&&[u8]>,
    command: &'static str,
    now: Now,
) -> Result<Option<u64>, CommandError> {
    let (unit, from) = match &option.to_ascii_uppercase()[..] {
        b"EX" => (1_000, now.time_ms),
        b"PX" => (1, now.time_ms),
        b"EXAT" => (1_000, 0),
        b"PXAT" => (1, 0),
        _ => return Ok(None),
    };
    let value = integer(value.ok_or(CommandError::Syntax)?)?;
    let value = u64::try_from(value)
        .ok()
        .filter(|value| *value > 0)
        .ok_or(CommandError::InvalidExpiry(command))?;
    value
        .checked_mul(unit)
        .and_then(|span| span.checked_add(from))
        // A time above `i64::MAX` is invalid, because `PTTL` answers with an `i64`.
        .filter(|time_ms| i64::try_from(*time_ms).is_ok())
        .map(Some)
        .ok_or(CommandError::InvalidExpiry(command))
}

fn set(store: &mut KeyValue, args: &[&[u8]], now: Now) -> Result<Reply, CommandError> {
    let (mut must_exist, mut returns_old, mut expires_ms, mut keeps_ttl) = (None, false, None, false);
    let mut options = args[2..].iter();
    while let Some(option) = options.next() {
        match &option.to_ascii_uppercase()[..] {
            b"NX" if must_exist != Some(true) => must_exist = Some(false),
            b"XX" if must_exist != Some(false) => must_exist = Some(true),
            b"GET" => returns_old = true,
            b"KEEPTTL" if expires_ms.is_none() => keeps_ttl = true,
            _ if expires_ms.is_none() && !keeps_ttl => {
                expires_ms =
                    Some(parse_expiry(option, options.next(), "set", now)?.ok_or(CommandError::Syntax)?);
            }
            _ => return Err(CommandError::Syntax),
        }
    }
    // Without options, the old value does not matter. Finding it would take as long as setting the new one.
    let known = (args.len() > 2).then(|| store.get(args[0]).cloned()).flatten();
    let should_set = must_exist.is_none_or(|must| must == known.is_some());
    if should_set {
        let old_expires_ms = known.as_ref().filter(|_| keeps_ttl).map_or(0, Value::expires_ms);
        store.set(args[0], args[1], expires_ms.unwrap_or(old_expires_ms), now);
    }
    Ok(match (returns_old, should_set) {
        (true, _) => known.map_or(Ok(Reply::Nothing), |value| store.reply_with(value.bytes()))?,
        (false, true) => Reply::OK,
        (false, false) => Reply::Nothing,
    })
}

fn getex(store: &mut KeyValue, args: &[&[u8]], now: Now) -> Result<Reply, CommandError> {
    let expires_ms = match args {
        [_] => None,
        [_, option] if option.eq_ignore_ascii_case(b"PERSIST") => Some(0),
        [_, option, value] => {
            Some(parse_expiry(option, Some(value), "getex", now)?.ok_or(CommandError::Syntax)?)
        }
        _ => return Err(CommandError::Syntax),
    };
    let Some(value) = store.get(args[0]).cloned() else {
        return Ok(Reply::Nothing);
    };
    if let Some(expires_ms) = expires_ms {
        store.set(args[0], value.bytes(), expires_ms, now);
    }
    store.reply_with(value.bytes())
}

/// `command` is the name for errors, the unit in milliseconds, and the time from which the argument counts.
fn expire(
    store: &mut KeyValue,
    args: &[&[u8]],
    command: (&'static str, i64, u64),
    now: Now,
) -> CommandResult {
    let (name, unit, from_ms) = command;
    let span = integer(args[1])?;
    let (mut only_without_expiry, mut only_with_expiry, mut only_if_later, mut only_if_earlier) =
        (false, false, false, false);
    for option in &args[2..] {
        match &option.to_ascii_uppercase()[..] {
            b"NX" => only_without_expiry = true,
            b"XX" => only_with_expiry = true,
            b"GT" => only_if_later = true,
            b"LT" => only_if_earlier = true,
            _ => {
                let option = String::from_utf8_lossy(option);
                return Ok(Reply::Error(format!("ERR Unsupported option {option}")));
            }
        }
    }
    if only_without_expiry && (only_with_expiry || only_if_later || only_if_earlier) {
        return Err(CommandError::ExpireOptions("NX and XX, GT or LT"));
    }
    if only_if_later && only_if_earlier {
        return Err(CommandError::ExpireOptions("GT and LT"));
    }
    let time_ms = i64::try_from(from_ms).unwrap_or(i64::MAX);
    let expires_ms = span.checked_mul(unit).and_then(|span| span.checked_add(time_ms));
    let expires_ms = expires_ms.ok_or(CommandError::InvalidExpiry(name))?;
    let expires_ms = u64::try_from(expires_ms).unwrap_or(0).max(1);
    let Some(value) = store.get(args[0]).cloned() else {
        return Ok(Reply::Number(0));
    };
    let known = value.expires_ms();
    // A key that never expires counts as expiring later than any other.
    let should_set = (!only_without_expiry || known == 0)
        && (!only_with_expiry || known != 0)
        && (!only_if_later || known != 0 && expires_ms > known)
        && (!only_if_earlier || known == 0 || expires_ms < known);
    if should_set {
        store.set(args[0], value.bytes(), expires_ms, now);
    }
    Ok(changed(should_set))
}

/// Returns the milliseconds until a key expires: -1 if it never does, -2 if it does not exist.
fn time_left(store: &KeyValue, key: &[u8], time_ms: u64) -> i64 {
    match store.get(key) {
        None => -2,
        Some(value) if value.expires_ms() == 0 => -1,
        Some(value) => i64::try_from(value.expires_ms().saturating_sub(time_ms)).unwrap_or(i64::MAX),
    }
}

fn scan(store: &KeyValue, args: &[&[u8]], _: u64) -> Result<Reply, CommandError> {
    let cursor = std::str::from_utf8(args[0])
        .ok()
        .and_then(|text| text.parse().ok());
    let cursor = cursor.ok_or(CommandError::InvalidCursor)?;
    let (mut pattern, mut count_max, mut type_matches) = (&b"*"[..], SCAN_COUNT, true);
    for option in args[1..].chunks(2) {
        let [name, value] = option else {
            return Err(CommandError::Syntax);
        };
        match &name.to_ascii_uppercase()[..] {
            b"MATCH" => pattern = value,
            b"COUNT" => {
                count_max = usize::try_from(integer(value)?)
                    .ok()
                    .filter(|count_max| *count_max > 0)
                    .ok_or(CommandError::Syntax)?;
            }
            b"TYPE" => type_matches = value.eq_ignore_ascii_case(b"string"),
            _ => return Err(CommandError::Syntax),
        }
    }
    let (found, next) = store.data.scan(cursor, count_max);
    let found = found
        .iter()
        .filter(|key| type_matches && matches_until(pattern, key, &store.is_late));
    Ok(Reply::List(vec![
        Reply::Bytes(next.to_string().into_bytes()),
        keys(store, found)?,
    ]))
}
