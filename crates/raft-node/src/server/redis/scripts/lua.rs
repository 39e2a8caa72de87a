//! Runs a script in a fresh interpreter, and converts between its values and replies as Redis does.

use crate::kv::Reply;
use crate::server::redis::Buffer;
use crate::server::redis::scripts::budget::{Budget, Limit};
use crate::server::redis::scripts::cache::sha1;
use crate::server::redis::scripts::job::{Call, Failure, Store};
use crate::server::resp::{write_line, write_reply};
use mlua::chunk::{ChunkMode, Compiler};
use mlua::{BString, Lua, LuaOptions, StdLib, Table, Value, Variadic, VmState};
use std::sync::LazyLock;

const DEPTH_MAX: usize = 64;
const ERROR_BYTES_MAX: usize = 1_024;
/// The error that a script gets when an allocation fails.
const NO_MEMORY: &str = "not enough memory";

static PRELUDE: LazyLock<Vec<u8>> =
    LazyLock::new(|| compile(include_bytes!("prelude.lua")).expect("the prelude is valid"));

/// Clients send only source code, so the interpreter never gets bytecode that it has not made.
pub(super) fn compile(source: &[u8]) -> Result<Vec<u8>, String> {
    Compiler::new().compile(source).map_err(|error| match error {
        mlua::Error::SyntaxError { message, .. } => format!("user_script:{message}"),
        other => other.to_string(),
    })
}

/// Returns the encoded reply.
pub(super) fn run(call: &Call, store: &mut Store, budget: &Budget, protocol: u8) -> Result<Buffer, Failure> {
    let libraries = StdLib::MATH | StdLib::STRING | StdLib::TABLE;
    let lua = Lua::new_with(libraries, LuaOptions::new()).map_err(|error| failure(&error.to_string()))?;
    let result = evaluate(&lua, call, store, budget).and_then(|(is_ok, value)| match value {
        value if is_ok => Ok(Ok(value)),
        Value::Table(table) => Ok(Err(
            field(&table, "err").unwrap_or_else(|| "the script raised a table".to_owned())
        )),
        Value::String(text) => Ok(Err(shortened(&text.as_bytes()))),
        Value::Error(error) => Err(*error),
        other => other.to_string().map(Err),
    });
    let result = result.unwrap_or_else(|error| Err(first_line(&error)));
    budget.check(
        !result.as_ref().is_err_and(|text| text.ends_with(NO_MEMORY)),
        Limit::Memory,
    )?;
    let value = result.map_err(|text| failure(&text))?;
    // Reading the result needs a little memory, too.
    let _ = lua.set_memory_limit(0);
    let mut reply = Reader {
        budget,
        protocol,
        out: Buffer::default(),
    };
    reply.add(&value, 0).map(|()| reply.out)
}

fn evaluate(lua: &Lua, call: &Call, store: &mut Store, budget: &Budget) -> mlua::Result<(bool, Value)> {
    // The budget keeps the reason.
    let stop = |_| mlua::Error::runtime("a limit is exceeded");
    let load = |code: &[u8]| {
        lua.load(code)
            .set_name("=user_script")
            .set_mode(ChunkMode::Binary)
            .into_function()
    };
    let (prelude, script) = (load(&PRELUDE)?, load(&call.code)?);
    lua.set_memory_limit(lua.used_memory() + budget.memory_bytes)?;
    let steps = budget.clone();
    lua.set_interrupt(move |_| steps.step().map(|()| VmState::Continue).map_err(stop));
    let list = |words: Vec<&[u8]>| {
        let table = lua.create_table()?;
        words
            .iter()
            .try_for_each(|word| table.raw_push(lua.create_string(word)?))?;
        mlua::Result::Ok(table)
    };
    let (keys, others) = call.arguments();
    lua.scope(|scope| {
        let send = scope.create_function_mut(|lua, values: Variadic<Value>| {
            let texts: Option<Vec<_>> = values
                .iter()
                .map(|value| argument(lua, value))
                .collect::<Result<_, _>>()?;
            let reply = match texts {
                None => {
                    Reply::Error("ERR Lua redis lib command arguments must be strings or integers".into())
                }
                Some(texts) if texts.is_empty() => {
                    Reply::Error("ERR Please specify at least one argument for this redis lib call".into())
                }
                Some(texts) => {
                    let bytes: Vec<_> = texts.iter().map(mlua::LuaString::as_bytes).collect();
                    let words: Vec<&[u8]> = bytes.iter().map(|bytes| &**bytes).collect();
                    store.call(&words, budget).map_err(stop)?
                }
            };
            to_lua(lua, reply)
        })?;
        let sha1hex = scope.create_function(|_, text: BString| Ok(sha1(&text)))?;
        // With the short budget, a script could catch the lack of memory that the long one would not have.
        let before_pcall =
            scope.create_function(|_, ()| budget.check(!budget.is_short, Limit::Memory).map_err(stop))?;
        prelude.call((script, list(keys)?, list(others)?, send, sha1hex, before_pcall))
    })
}

fn argument(lua: &Lua, value: &Value) -> mlua::Result<Option<mlua::LuaString>> {
    match value {
        Value::String(text) => Ok(Some(text.clone())),
        Value::Integer(number) => lua.create_string(number.to_string()).map(Some),
        Value::Number(number) => lua.create_string(number.to_string()).map(Some),
        _ => Ok(None),
    }
}

fn to_lua(lua: &Lua, reply: Reply) -> mlua::Result<Value> {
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
fn failure(text: &str) -> Failure {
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
            Value::Nil | Value::Boolean(false) => Reply::Nothing,
            Value::Boolean(true) => Reply::Number(1),
            #[allow(clippy::useless_conversion, reason = "it has 32 bits on some targets")]
            Value::Integer(number) => Reply::Number(i64::from(*number)),
            #[allow(clippy::cast_possible_truncation, reason = "Redis drops the fraction, too")]
            Value::Number(number) if number.is_finite() => Reply::Number(*number as i64),
            Value::Number(number) => return Err(failure(&format!("the script returned {number}"))),
            Value::String(text) => Reply::Bytes(text.as_bytes().to_vec()),
            Value::Table(table) => return self.add_table(table, depth),
            other => return Err(failure(&format!("the script returned a {}", other.type_name()))),
        };
        write_reply(&reply, self.protocol, &mut self.out);
        self.budget
            .check(self.out.len() <= self.budget.reply_bytes, Limit::Reply)?;
        self.budget.step()
    }

    fn add_table(&mut self, table: &Table, depth: usize) -> Result<(), Failure> {
        self.budget
            .check(self.out.len() <= self.budget.reply_bytes, Limit::Reply)?;
        self.budget.step()?;
        for (name, kind) in [("err", b'-'), ("ok", b'+')] {
            if let Some(text) = field(table, name) {
                write_line(kind, &text, &mut self.out);
                return Ok(());
            }
        }
        let has = |name: &&str| table.raw_get::<Value>(*name).is_ok_and(|value| !value.is_nil());
        if let Some(name) = ["double", "map", "set"].into_iter().find(has) {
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
