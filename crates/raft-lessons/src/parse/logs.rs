//! Parses the logs that a lesson starts from: `log A: 1 1 4 4`, or with a label, `log A: S1: 1 1 4 4`.

use super::lines::Line;
use crate::chapter::Chapter;
use crate::faults::Fault;
use raft_sim::Settings;
use raft_sim::given::Table;
use raft_sim::story::Language;

/// Reads the `log` lines of a header, after all its other lines.
pub(super) fn read(header: &[Line<'_>], chapter: &mut Chapter) -> Result<(), Fault> {
    let mut rows: Vec<_> = header.iter().filter(|line| line.key == "log").collect();
    let Some(&first) = rows.first() else {
        return Ok(());
    };
    let count = u32::try_from(rows.len()).unwrap_or(u32::MAX);
    // Also for a bad table, so that the lines that name its nodes get no faults.
    let stated = std::mem::replace(&mut chapter.settings.nodes, count.min(Settings::NODES_MAX));
    let fault = |line: &Line<'_>, what: String| Fault {
        line: line.number,
        what,
    };
    for line in header {
        let what = match line.key {
            "run" | "card" => format!("`{}` and `log` cannot be used together", line.key),
            "nodes" if stated != count => {
                format!("the `log` lines make it {count}: delete `nodes`, or give each node a log")
            }
            _ => continue,
        };
        return Err(fault(line, what));
    }
    let last = ('A'..='Z').take(rows.len()).last().unwrap_or('A');
    let name_of = |row: &Line<'_>| row.language.unwrap_or_default().to_ascii_uppercase();
    rows.sort_by_cached_key(|row| name_of(row).chars().next().map_or(0, u64::from));
    let mut text = String::new();
    for (at, row) in rows.iter().enumerate() {
        let name = name_of(row);
        if !name
            .parse()
            .is_ok_and(|letter: char| ('A'..=last).contains(&letter))
        {
            let what = format!("name the nodes by letters from A, and leave none out: `log {last}: 1 1 4`");
            return Err(fault(row, what));
        }
        if rows[..at].iter().any(|earlier| name_of(earlier) == name) {
            return Err(fault(row, "an earlier line has the same label".to_owned()));
        }
        let has_label = row.value.contains(':');
        // A slash would begin another row.
        text.extend([
            if has_label { "" } else { ":" },
            &row.value.replace('/', "\u{2215}"),
            "/",
        ]);
    }
    let table = Table::from_address(&text).map_err(|error| {
        let row = rows.get(error.line().saturating_sub(1)).unwrap_or(&first);
        fault(row, error.cause(Language::English))
    })?;
    chapter.settings = table.adapt(chapter.settings.clone());
    chapter.start.logs = Some(table);
    Ok(())
}
