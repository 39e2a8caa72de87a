//! Translates the commands of the live page for the real nodes.

/// Translates a command of the page into a Redis command: `add x 1` becomes `INCRBY x 1`.
pub(super) fn redis_command(line: &str) -> String {
    let line = line.trim();
    let (name, rest) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
    match name.to_ascii_lowercase().as_str() {
        "add" => format!("INCRBY {rest}"),
        "delete" => format!("DEL {rest}"),
        _ => line.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_tape::LiveAction;

    #[test]
    fn live_actions_are_parsed_from_compact_json() {
        let read = |text| serde_json::from_str::<LiveAction>(text).unwrap();
        assert_eq!(read(r#"{"stop":2}"#), LiveAction::Stop(2));
        assert_eq!(read(r#"{"cut":[1,2]}"#), LiveAction::Cut(1, 2));
        let command = "set x 5".to_owned();
        assert_eq!(
            read(r#"{"submit":{"node":1,"command":"set x 5"}}"#),
            LiveAction::Submit { node: 1, command }
        );
    }

    #[test]
    fn page_commands_are_translated_to_redis_commands() {
        assert_eq!(redis_command(" add x 2 "), "INCRBY x 2");
        assert_eq!(redis_command("delete x"), "DEL x");
        assert_eq!(redis_command("SET add delete"), "SET add delete");
    }
}
