//! Generates docs/keyboard.md from the command table. A test checks that the file is up to date. If
//! `RAFTARIUM_WRITE` is set, the test updates the file.

use crate::command::{Group, TABLE, key_name};
use raft_narration::i18n::{Language, Text};
use std::fmt::Write;

const FILE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/keyboard.md");

fn page() -> String {
    let english = |text: Text| text.of(Language::English);
    let mut page = String::from(
        "# Commands and keys\n\n\
         Every command of the page. The search (Ctrl+K, or Command+K) lists them all while its field is empty, and\n\
         finds them by name, in the language of the page.\n\n\
         Digits select nodes: 1 is A, 2 is B. Tab goes to the links, the messages, the client and the nodes, and the\n\
         arrow keys go from one to the next. Enter stops or starts a node, and cuts or heals a link.\n\
         Shift+Enter opens the menu of a node, or the details of a link or a message. Shortcuts that are\n\
         a single character can be switched off in the settings.\n\n\
         This page is generated from `crates/raft-lab/src/command/table.rs`. To update it, run\n\
         `RAFTARIUM_WRITE=1 cargo test -p raft-lab docs`.\n",
    );
    for group in Group::ALL {
        let _ = write!(
            page,
            "\n## {}\n\n| command | key | does | `data-command` |\n|---|---|---|---|\n",
            english(group.title())
        );
        for entry in TABLE.iter().filter(|entry| entry.group == group) {
            let keys: Vec<String> = entry
                .keys
                .iter()
                .map(|key| format!("`{}`", key_name(key)))
                .collect();
            let _ = writeln!(
                page,
                "| {} | {} | {} | `{}` |",
                english(entry.label()),
                keys.join(" "),
                english(entry.help()),
                entry.name
            );
        }
    }
    page
}

#[test]
fn documented_commands_and_keys_match_the_command_table() {
    let page = page();
    if std::env::var_os("RAFTARIUM_WRITE").is_some() {
        std::fs::write(FILE, &page).unwrap();
    }
    assert!(
        std::fs::read_to_string(FILE).unwrap_or_default() == page,
        "docs/keyboard.md is not what the table says: RAFTARIUM_WRITE=1 cargo test -p raft-lab docs"
    );
}
