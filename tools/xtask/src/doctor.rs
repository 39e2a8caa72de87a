//! `cargo xtask doctor`: lists the tools that the commands need, and how to install missing ones. It installs
//! nothing itself.

use crate::args::Args;
use crate::failure::Failure;
use crate::tools::{self, BARE_ARM, CARGO_DENY, CARGO_TOOLS, Need, TYPOS, WASM, WASM_OPT_VERSION, WASM_PACK};

struct Row {
    tool: String,
    found: Option<String>,
    wanted: String,
    used_by: &'static str,
    remedy: String,
    is_usable: bool,
}

pub(crate) fn run(args: Args) -> Result<(), Failure> {
    args.finish()?;
    let rows = rows();
    println!(
        "{:<24} {:<18} {:<14} {:<16} to install it",
        "tool", "installed", "needed", "used by"
    );
    for row in &rows {
        let found = row.found.as_deref().unwrap_or("-");
        let remedy = if row.is_usable { "" } else { &row.remedy };
        println!(
            "{:<24} {found:<18} {:<14} {:<16} {remedy}",
            row.tool, row.wanted, row.used_by
        );
    }
    println!();
    conclude(&rows)
}

/// Returns an error if a tool is missing or has the wrong version, so that scripts can check the exit code.
fn conclude(rows: &[Row]) -> Result<(), Failure> {
    match rows.iter().filter(|row| !row.is_usable).count() {
        0 => {
            println!("All tools are installed.");
            Ok(())
        }
        missing => Err(Failure::Checks {
            summary: format!(
                "{missing} of {} tools are missing, or have the wrong version",
                rows.len()
            ),
        }),
    }
}

fn rows() -> Vec<Row> {
    let mut rows = vec![row(
        "rustc",
        tools::version_of("rustc"),
        "1.95 or later",
        "all",
        "rustup update stable",
        |found| {
            let mut numbers = found.split('.').map(|part| part.parse::<u32>().unwrap_or(0));
            (numbers.next(), numbers.next()) >= (Some(1), Some(95))
        },
    )];
    // Windows has no `cc`: rustup's installer offers Microsoft's compiler instead.
    if cfg!(unix) {
        rows.push(row(
            "cc",
            tools::version_of("cc"),
            "any",
            "run, dist, test",
            &tools::remedy(Need::Compiler),
            |_| true,
        ));
    }
    for (target, used_by) in [(WASM, "run, dist, test"), (BARE_ARM, "test")] {
        rows.push(row(
            target,
            tools::has_target(target).then(|| String::from("yes")),
            "yes",
            used_by,
            &format!("rustup target add {target}"),
            |_| true,
        ));
    }
    for tool in CARGO_TOOLS
        .iter()
        .copied()
        .chain([&WASM_PACK, &TYPOS, &CARGO_DENY])
    {
        let (used_by, remedy) = match tool.program {
            "typos" | "cargo-deny" => ("test", "cargo xtask test --only spelling"),
            "wasm-pack" => ("test", "cargo xtask test --only tools"),
            _ => ("run, dist, test", "cargo xtask run"),
        };
        rows.push(row(
            tool.program,
            tools::version_of(tool.program),
            tool.version,
            used_by,
            remedy,
            |found| found == tool.version,
        ));
    }
    rows.push(row(
        "node",
        tools::version_of("node"),
        "20 or later",
        "dist, test",
        &tools::remedy(Need::Node),
        tools::is_node_usable,
    ));
    rows.push(row(
        "wasm-opt",
        tools::version_of("wasm-opt"),
        WASM_OPT_VERSION,
        "dist, test",
        "cargo xtask dist",
        |found| found == WASM_OPT_VERSION,
    ));
    rows.push(row(
        "chromium",
        tools::find_browser()
            .map(|browser| tools::version_of_file(&browser).unwrap_or_else(|| String::from("yes"))),
        "any",
        "dist, test",
        &tools::remedy(Need::Chromium),
        |_| true,
    ));
    rows.push(row(
        "chromedriver",
        tools::version_of("chromedriver"),
        "any",
        "test",
        &tools::remedy(Need::Driver),
        |_| true,
    ));
    rows
}

fn row(
    tool: &str,
    found: Option<String>,
    wanted: &str,
    used_by: &'static str,
    remedy: &str,
    is_usable: impl Fn(&str) -> bool,
) -> Row {
    Row {
        tool: tool.to_owned(),
        is_usable: found.as_deref().is_some_and(is_usable),
        found,
        wanted: wanted.to_owned(),
        used_by,
        remedy: remedy.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::{conclude, row, rows};

    #[test]
    fn missing_or_old_tool_is_an_error() {
        let tool = |found: Option<&str>| {
            row(
                "node",
                found.map(str::to_owned),
                "20 or later",
                "test",
                "install it",
                |found| found == "20.0.0",
            )
        };
        assert!(conclude(&[tool(Some("20.0.0"))]).is_ok());
        assert!(conclude(&[tool(Some("20.0.0")), tool(Some("18.0.0"))]).is_err());
        assert!(conclude(&[tool(None)]).is_err());
    }

    /// `dist` opens the page in Chromium to record which functions it calls first.
    #[test]
    fn dist_command_needs_a_browser_but_no_webdriver() {
        let used_by = |tool: &str| {
            let rows = rows();
            rows.iter().find(|row| row.tool == tool).map(|row| row.used_by)
        };
        assert_eq!(used_by("chromium"), Some("dist, test"));
        assert_eq!(used_by("chromedriver"), Some("test"));
    }
}
