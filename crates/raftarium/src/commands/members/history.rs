//! `raftarium members history`: prints the latest changes of leaders and members.

use crate::CommonOptions;
use crate::error::Error;
use crate::nodes::client::{Client, json};
use crate::output::date::Date;
use crate::output::terminal::{self, DIM, say};
use std::time::Duration;

/// Prints the latest changes of leaders and members that the nodes remember, oldest first.
pub(super) fn print(client: &Client<'_>, common: &CommonOptions) -> Result<(), Error> {
    let mut changes = Vec::new();
    for (node, address) in client.members()? {
        // Skip nodes that do not answer.
        let known = client
            .get_from(&address, "/v1/history")
            .ok()
            .map(json)
            .transpose()?;
        for mut change in known
            .and_then(|known| known.as_array().cloned())
            .unwrap_or_default()
        {
            change["node"] = node.into();
            changes.push(change);
        }
    }
    changes.sort_by_key(|change| change["at"].as_u64());
    if common.json {
        terminal::json(&changes);
        return Ok(());
    }
    for change in changes {
        let at = Date::from_unix_time(Duration::from_millis(change["at"].as_u64().unwrap_or_default()));
        let text = change["change"].as_str().unwrap_or_default();
        say!(
            "{DIM}{} term {:<4}{DIM:#} node {} {text}",
            at.with_millis(),
            change["term"],
            change["node"]
        );
    }
    Ok(())
}
