//! A lint against import cycles between the files of the core.
//!
//! An import from a module that only re-exports the item counts as an import from the module that defines it.
//! The modules `node` and `role::state` are exempt: their types contain the data of many modules, and these
//! modules add methods to the types.

use std::collections::{BTreeMap, BTreeSet};

use super::{Finding, Source};

const SOURCES: &str = "crates/raftarium-core/src/";

/// Modules that any other module may import.
const SHARED: [&str; 2] = ["node", "role::state"];

/// The modules that each module imports from.
type Imports = BTreeMap<String, BTreeSet<String>>;

pub(super) fn no_cycles_in_core(sources: &[Source]) -> Vec<Finding> {
    let core = Core::read(sources);
    let imports: Imports = core
        .code
        .iter()
        .filter(|(module, _)| !module.is_empty())
        .map(|(module, code)| (module.clone(), core.imports(module, code)))
        .collect();
    cycle(&imports)
        .map(|cycle| Finding {
            file: format!("{SOURCES}{}", cycle.first().map_or("", String::as_str)),
            line: None,
            said: format!(
                "these files import each other: {}. Move what both need into a file below them.",
                cycle.join(" -> ")
            ),
        })
        .into_iter()
        .collect()
}

/// The modules of the core, by name: `log::cache` for `log/cache.rs`, and an empty name for `lib.rs`.
struct Core {
    /// The code of each module, without comments and unit tests.
    code: BTreeMap<String, String>,
    /// The names that each module re-exports, with their paths relative to the module.
    exported: BTreeMap<String, BTreeMap<String, String>>,
}

impl Core {
    fn read(sources: &[Source]) -> Self {
        let files = sources
            .iter()
            .filter_map(|source| Some((source.name.strip_prefix(SOURCES)?, &source.text)));
        let code: BTreeMap<_, _> = files
            .map(|(name, text)| (module_of(name), without_tests(text)))
            .collect();
        let exported = code
            .iter()
            .map(|(module, code)| (module.clone(), exported(code)))
            .collect();
        Self { code, exported }
    }

    /// Returns the modules that this code imports from.
    fn imports(&self, module: &str, code: &str) -> BTreeSet<String> {
        paths(code, "crate")
            .iter()
            .map(|path| self.module_of(path))
            .filter(|found| found != module && !found.is_empty() && !SHARED.contains(&found.as_str()))
            .collect()
    }

    /// Returns the module that defines the item at this path. The path starts at the crate's root.
    fn module_of(&self, path: &[String]) -> String {
        let mut module = String::new();
        let mut rest: Vec<String> = path.to_vec();
        while !rest.is_empty() {
            let child = below(&module, &rest[0]);
            if self.code.contains_key(&child) {
                module = child;
                rest.remove(0);
            } else if let Some(export) = self.exported.get(&module).and_then(|names| names.get(&rest[0])) {
                let renamed = export.split("::").map(str::to_owned);
                rest = renamed.chain(rest.into_iter().skip(1)).collect();
                if !self.code.contains_key(&below(&module, &rest[0])) {
                    break;
                }
            } else {
                break;
            }
        }
        module
    }
}

fn below(module: &str, child: &str) -> String {
    if module.is_empty() {
        child.to_owned()
    } else {
        format!("{module}::{child}")
    }
}

fn module_of(file: &str) -> String {
    let path = file.trim_end_matches(".rs").trim_end_matches("/mod");
    if path == "lib" {
        String::new()
    } else {
        path.replace('/', "::")
    }
}

/// Removes comments, and the unit tests at the end.
fn without_tests(text: &str) -> String {
    let code = text.split("#[cfg(test)]\nmod tests").next().unwrap_or(text);
    let lines = code.lines().map(|line| line.split("//").next().unwrap_or(line));
    lines.collect::<Vec<_>>().join("\n")
}

/// Returns the names that this code re-exports, and their paths.
fn exported(code: &str) -> BTreeMap<String, String> {
    let statements = code.split(';').filter_map(|statement| {
        let statement = statement.trim_start();
        let begins = statement
            .find("pub use ")
            .or_else(|| statement.find("pub(crate) use "))?;
        let (_, tree) = statement[begins..].split_once(" use ")?;
        Some(tree.to_owned())
    });
    let mut names = BTreeMap::new();
    for path in statements.flat_map(|tree| expanded(&tree)) {
        let (path, name) = match path.split_once(" as ") {
            Some((path, name)) => (path.to_owned(), name.to_owned()),
            None => (
                path.clone(),
                path.rsplit("::").next().unwrap_or_default().to_owned(),
            ),
        };
        names.insert(name, path);
    }
    names
}

/// Returns the paths in this code that begin with `root`, without `root` itself.
fn paths(code: &str, root: &str) -> Vec<Vec<String>> {
    let begins = format!("{root}::");
    let mut found = Vec::new();
    for (place, _) in code.match_indices(&begins) {
        let is_word = |character: char| character.is_alphanumeric() || "_$".contains(character);
        if code[..place].chars().next_back().is_some_and(is_word) {
            continue;
        }
        let rest = &code[place + begins.len()..];
        let mut depth = 0_usize;
        let end = rest.find(|character: char| {
            match character {
                '{' => depth += 1,
                '}' if depth > 0 => depth -= 1,
                _ if depth > 0 || is_word(character) || character == ':' => {}
                _ => return true,
            }
            false
        });
        for path in expanded(&rest[..end.unwrap_or(rest.len())]) {
            let path = path.split(" as ").next().unwrap_or_default();
            found.push(path.split("::").map(str::to_owned).collect());
        }
    }
    found
}

/// Expands `a::{b, c::{d, e}}` to `a::b`, `a::c::d` and `a::c::e`.
fn expanded(tree: &str) -> Vec<String> {
    let tree = tree.trim();
    let Some((before, inside)) = tree.split_once('{') else {
        return vec![tree.trim_end_matches("::self").to_owned()];
    };
    let inside = inside.rsplit_once('}').map_or(inside, |(inside, _)| inside);
    let mut depth = 0_usize;
    let branches = inside.split(|character: char| {
        match character {
            '{' => depth += 1,
            '}' => depth = depth.saturating_sub(1),
            _ => {}
        }
        character == ',' && depth == 0
    });
    branches
        .map(str::trim)
        .filter(|branch| !branch.is_empty())
        .flat_map(|branch| expanded(&format!("{}{branch}", before.trim())))
        .collect()
}

/// Returns a cycle, if there is one. Its first module is repeated at the end.
fn cycle(imports: &Imports) -> Option<Vec<String>> {
    fn walk(imports: &Imports, module: &str, path: &mut Vec<String>, done: &mut BTreeSet<String>) -> bool {
        if let Some(place) = path.iter().position(|seen| seen == module) {
            path.drain(..place);
            path.push(module.to_owned());
            return true;
        }
        if !imports.contains_key(module) || done.contains(module) {
            return false;
        }
        path.push(module.to_owned());
        if imports[module]
            .iter()
            .any(|imported| walk(imports, imported, path, done))
        {
            return true;
        }
        path.pop();
        done.insert(module.to_owned());
        false
    }
    let mut done = BTreeSet::new();
    imports.keys().find_map(|module| {
        let mut path = Vec::new();
        walk(imports, module, &mut path, &mut done).then_some(path)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn findings(files: &[(&str, &str)]) -> Vec<String> {
        let sources: Vec<_> = files
            .iter()
            .map(|(name, text)| Source {
                name: format!("{SOURCES}{name}"),
                text: (*text).to_owned(),
            })
            .collect();
        let findings = no_cycles_in_core(&sources);
        findings.into_iter().map(|finding| finding.said).collect()
    }

    const LIB: (&str, &str) = (
        "lib.rs",
        "mod a;\npub use a::{Alpha, Parts as AlphaParts};\npub use b::Beta;\n",
    );
    const A: (&str, &str) = ("a/mod.rs", "mod deep;\npub use deep::Alpha;\npub struct Parts;\n");
    const DEEP: (&str, &str) = ("a/deep.rs", "use crate::{\n    Beta, d::x,\n};\nstruct Alpha;\n");
    const B: (&str, &str) = ("b.rs", "use crate::c::{self, Gamma};\nstruct Beta;\n");

    #[test]
    fn import_cycle_through_re_exports_is_reported() {
        for closes in [
            "use crate::Alpha;",
            "use crate::{e, a::Alpha};",
            "fn f() -> crate::a::deep::T {}",
        ] {
            let found = findings(&[LIB, A, DEEP, B, ("c/mod.rs", closes)]);
            assert_eq!(found.len(), 1, "{closes}");
            assert!(found[0].contains("a::deep -> b -> c -> a::deep"), "{}", found[0]);
        }
    }

    #[test]
    fn import_cycle_check_ignores_comments_tests_and_shared_files() {
        for leaves_open in [
            "// use crate::Alpha;",
            "#[cfg(test)]\nmod tests { use crate::Alpha; }",
            "use crate::AlphaParts;",
            "use crate::role::state::RoleState;",
        ] {
            let state = ("role/state.rs", "use crate::c::Gamma;\nenum RoleState {}\n");
            let found = findings(&[LIB, A, DEEP, B, state, ("c/mod.rs", leaves_open)]);
            assert_eq!(found, Vec::<String>::new(), "{leaves_open}");
        }
    }
}
