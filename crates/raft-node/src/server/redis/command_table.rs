//! What the server says about its commands.

use crate::kv::{COMMANDS, Reply};
use crate::server::connection_commands::CONNECTION_COMMANDS;

pub(super) fn is_connection_command(name: &str) -> bool {
    CONNECTION_COMMANDS.iter().any(|command| command.name == name)
}

pub(super) fn unknown(name: &str) -> Reply {
    let store = COMMANDS.iter().map(|spec| spec.name);
    let known: Vec<_> = store
        .chain(CONNECTION_COMMANDS.iter().map(|command| command.name))
        .collect();
    Reply::Error(format!(
        "ERR unknown command '{name}'. This server knows {}",
        known.join(" ")
    ))
}

/// Returns the description of every command, in the format of Redis 7.
pub(super) fn command_table() -> impl Iterator<Item = Reply> {
    let store = COMMANDS.iter().map(|spec| {
        let flag = if spec.writes() { "write" } else { "readonly" };
        (spec.name, spec.arity, spec.arguments, flag)
    });
    let connection = CONNECTION_COMMANDS
        .iter()
        .map(|command| (command.name, command.arity, command.arguments, "fast"));
    store.chain(connection).map(|(name, arity, arguments, flag)| {
        // The positions of the first and the last key among the words of the command, and the distance
        // between two keys. A last key of -1 is the last word.
        let keys = match arguments {
            "key [key ...]" => [1, -1, 1],
            "key value [key value ...]" => [1, -1, 2],
            "key newkey" => [1, 2, 1],
            other if other.starts_with("key") => [1, 1, 1],
            _ => [0; 3],
        };
        let head = [
            Reply::Bytes(name.to_lowercase().into_bytes()),
            Reply::Number(arity),
            Reply::List(vec![Reply::Word(flag)]),
        ];
        // Empty lists of access categories, tips, key specifications and subcommands.
        let tail = vec![Reply::List(Vec::new()); 4];
        Reply::List(
            head.into_iter()
                .chain(keys.map(Reply::Number))
                .chain(tail)
                .collect(),
        )
    })
}
