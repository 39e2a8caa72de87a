//! The Redis commands that concern a client's connection, not the store.

/// A command that concerns the connection.
#[derive(Clone, Copy, Debug)]
pub struct ConnectionCommand {
    /// The name in capitals.
    pub name: &'static str,
    /// The number of words, including the name. A negative number is a minimum, as in Redis: -3 means three
    /// or more words.
    pub arity: i64,
    /// The arguments as text, such as `key [key ...]`.
    pub arguments: &'static str,
}

macro_rules! commands {
    ($($name:literal $arity:literal $arguments:literal;)*) => {
        /// All commands that concern the connection, sorted by name. The commands of the store are in
        /// [`kv::COMMANDS`](crate::kv::COMMANDS).
        pub static CONNECTION_COMMANDS: &[ConnectionCommand] =
            &[$(ConnectionCommand { name: $name, arity: $arity, arguments: $arguments }),*];
    };
}

commands! {
    "AUTH" -2 "[username] password";
    "CLIENT" -2 "ID | GETNAME | SETNAME name | SETINFO attribute value";
    "COMMAND" -1 "[COUNT]";
    "CONFIG" -3 "GET setting [setting ...]";
    "DISCARD" 1 "";
    "ECHO" 2 "message";
    "EVAL" -3 "script numkeys [key ...] [argument ...]";
    "EVALSHA" -3 "sha1 numkeys [key ...] [argument ...]";
    "EXEC" 1 "";
    "HELLO" -1 "[version] [AUTH username password] [SETNAME name]";
    "INFO" -1 "[section ...]";
    "MULTI" 1 "";
    "ONCE" -3 "id command [argument ...]";
    "PING" -1 "[message]";
    "PSUBSCRIBE" -2 "pattern [pattern ...]";
    "PUNSUBSCRIBE" -1 "[pattern ...]";
    "QUIT" -1 "";
    "RESET" 1 "";
    "ROLE" 1 "";
    "SCRIPT" -2 "LOAD script | EXISTS sha1 [sha1 ...] | FLUSH";
    "SELECT" 2 "0";
    "SENTINEL" -2 "MASTERS | MASTER name | GET-MASTER-ADDR-BY-NAME name | SENTINELS name | REPLICAS name";
    "SUBSCRIBE" -2 "channel [channel ...]";
    "TIME" 1 "";
    "UNSUBSCRIBE" -1 "[channel ...]";
    "UNWATCH" 1 "";
    "WATCH" -2 "key [key ...]";
}
