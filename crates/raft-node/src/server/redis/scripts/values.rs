//! Converts between Lua's values and replies, as Redis does.

use crate::kv::Reply;
use crate::server::redis::Buffer;
use crate::server::redis::scripts::budget::{Budget, Failure, Limit};
use crate::server::resp::{write_line, write_reply};
use mlua::{Lua, Table, Value};

const DEPTH_MAX: usize = 64;
const ERROR_BYTES_MAX: usize = 1_024;

/// Returns the encoded reply for a script's result.
pub(super) fn to_reply(value: &Value, budget: &Budget, protocol: u8) -> Result<Buffer, Failure> {
    let mut reader = Reader {
        budget,
        protocol,
        out: Buffer::default(),
    };
    reader.add(value, 0).map(|()| reader.out)
}

/// Returns the text of an error that a script has raised.
pub(super) fn error_text(error: Value) -> String {
    match error {
        Value::Table(table) => field(&table, "err").unwrap_or_else(|| "the script raised a table".to_owned()),
        Value::String(text) => shortened(&text.as_bytes()),
        Value::Error(error) => first_line(&error),
        other => other.to_string().unwrap_or_else(|error| first_line(&error)),
    }
}

/// Returns `None` if the value cannot be an argument of a command.
pub(super) fn argument(lua: &Lua, value: &Value) -> mlua::Result<Option<mlua::LuaString>> {
    match value {
        Value::String(text) => Ok(Some(text.clone())),
        Value::Integer(number) => lua.create_string(number.to_string()).map(Some),
        Value::Number(number) => lua.create_string(number.to_string()).map(Some),
        _ => Ok(None),
    }
}

pub(super) fn to_lua(lua: &Lua, reply: Reply) -> mlua::Result<Value> {
    let table = |name, text: &str| lua.create_table_from([(name, text)]).map(Value::Table);
    match reply {
        Reply::Word(word) => table("ok", word),
        Reply::Error(text) => table("err", &text),
        Reply::Number(number) => lua.pack(number),
        Reply::Bytes(bytes) => lua.create_string(bytes).map(Value::String),
        Reply::Nothing => Ok(Value::Boolean(false)),
        Reply::List(replies) => {
            let list = lua.create_table()?;
            replies
                .into_iter()
                .try_for_each(|reply| list.raw_push(to_lua(lua, reply)?))?;
            Ok(Value::Table(list))
        }
    }
}

fn field(table: &Table, name: &str) -> Option<String> {
    let value = table.raw_get::<Value>(name).ok()?;
    Some(shortened(&value.as_string()?.as_bytes()))
}

fn shortened(text: &[u8]) -> String {
    String::from_utf8_lossy(&text[..text.len().min(ERROR_BYTES_MAX)]).into_owned()
}

/// Leaves out the stack trace.
fn first_line(error: &mlua::Error) -> String {
    error.to_string().lines().next().unwrap_or_default().to_owned()
}

/// Clients take the first word of an error as its code.
pub(super) fn failure(text: &str) -> Failure {
    let code = text.split_once(' ').map(|(code, _)| code);
    let has_code =
        code.is_some_and(|code| code.len() > 1 && code.bytes().all(|byte| byte.is_ascii_uppercase()));
    Failure::Error(if has_code {
        text.to_owned()
    } else {
        format!("ERR {text}")
    })
}

/// Turns a script's result into a reply.
struct Reader<'a> {
    budget: &'a Budget,
    protocol: u8,
    out: Buffer,
}

impl Reader<'_> {
    fn add(&mut self, value: &Value, depth: usize) -> Result<(), Failure> {
        let reply = match value {
            Value::Boolean(true) => Reply::Number(1),
            #[allow(clippy::useless_conversion, reason = "it has 32 bits on some targets")]
            Value::Integer(number) => Reply::Number(i64::from(*number)),
            #[allow(clippy::cast_possible_truncation, reason = "Redis drops the fraction, too")]
            Value::Number(number) if number.abs() < 2_f64.powi(63) => Reply::Number(*number as i64),
            Value::Number(_) => Reply::Number(i64::MIN),
            Value::String(text) => Reply::Bytes(text.as_bytes().to_vec()),
            Value::Table(table) => return self.add_table(table, depth),
            _ => Reply::Nothing,
        };
        write_reply(&reply, self.protocol, &mut self.out);
        self.budget
            .check(self.out.len() <= self.budget.limits.reply_bytes, Limit::Reply)?;
        self.budget.step()
    }

    fn add_table(&mut self, table: &Table, depth: usize) -> Result<(), Failure> {
        self.budget
            .check(self.out.len() <= self.budget.limits.reply_bytes, Limit::Reply)?;
        self.budget.step()?;
        for (name, kind) in [("err", b'-'), ("ok", b'+')] {
            if let Some(text) = field(table, name) {
                write_line(kind, &text, &mut self.out);
                return Ok(());
            }
        }
        let has_field = |name: &&str| table.raw_get::<Value>(*name).is_ok_and(|value| !value.is_nil());
        let resp3_types = ["double", "map", "set", "big_number", "verbatim_string"];
        if let Some(name) = resp3_types.into_iter().find(has_field) {
            return Err(failure(&format!(
                "the script returned a `{name}` of RESP3: return a list or a string"
            )));
        }
        if depth == DEPTH_MAX {
            return Err(failure(
                "the script returned a table that contains itself, or is nested too deeply",
            ));
        }
        // A list ends at its first nil.
        let items = || table.sequence_values::<Value>().map_while(Result::ok);
        write_line(b'*', &items().count().to_string(), &mut self.out);
        items().try_for_each(|item| self.add(&item, depth + 1))
    }
}
