//! A lint that keeps the layers of `web` and of `raft-lab` apart. The DESIGN.md of each describes them.

use std::collections::BTreeSet;

use super::{Source, assert_clean, sources};

/// The modules of a crate, from the top down. Each may import only its own row and those below it.
const CRATES: [(&str, &[&[&str]]); 2] = [
    (
        "web/src/",
        &[&["app"], &["features"], &["stage"], &["ui", "i18n", "browser"]],
    ),
    (
        LAB,
        &[
            &["visit"],
            &["lab", "Lab", "LessonPosition", "command", "actions"],
            &["modes"],
            &["parts", "saved"],
            LAB_PARTS,
            &["scenes", "texts"],
        ],
    ),
];
const LAB: &str = "crates/raft-lab/src/";
/// These do not import each other either. `Selection` is a short path into `selection`.
const LAB_PARTS: &[&str] = &["history", "playback", "selection", "Selection", "narration"];

#[test]
fn layers_import_only_downwards() {
    assert_clean(upward_imports);
}

#[test]
fn every_module_of_the_lab_has_a_layer() {
    let [_, (_, rows)] = CRATES;
    for source in sources(LAB.trim_end_matches('/')) {
        let module = words(&source.name[LAB.len()..]).next().unwrap();
        assert!(module == "lib" || rows.concat().contains(&module), "{module}");
    }
}

#[test]
fn shell_and_stage_name_no_particular_mode() {
    let files = sources(&format!("{LAB}modes"));
    let modes = files
        .iter()
        .filter(|source| source.text.contains("\nimpl Mode for "));
    let modes = Vec::from_iter(modes.filter_map(|source| words(source.name.split_once("/modes/")?.1).next()));
    for (file, text, is_reported) in [
        ("app/view.rs", "use raft_lab::modes::practice::Round;", true),
        ("stage/scene.rs", "use raft_lab::modes::{focus, given};", true),
        ("app/keys.rs", "self.lab.modes().challenge()", true),
        ("app/mod.rs", "lab.change(|_, modes| modes.real.end_live())", true),
        ("stage/scene.rs", "use raft_lab::modes::focus::Focus;", false),
        ("features/lessons.rs", "lab.modes().practice()", false),
    ] {
        let findings = named_modes(&Source::new(&format!("web/src/{file}"), text), &modes);
        assert_eq!(!findings.is_empty(), is_reported, "{file}: {text}");
    }
    assert_clean(|source| named_modes(source, &modes));
}

/// Reports the lines of `app` and `stage` that import one of these modes, or reach into `Modes`.
fn named_modes(source: &Source, modes: &[&str]) -> Vec<String> {
    let is_checked = ["web/src/app/", "web/src/stage/"]
        .iter()
        .any(|layer| source.name.starts_with(layer));
    let names_mode = |line: &str| {
        let imported = line.split_once("modes::").map_or("", |(_, path)| path);
        line.contains("modes()")
            || line.contains("modes.")
            || words(imported).any(|word| modes.contains(&word))
    };
    let code = source.text.split("#[cfg(test)]\nmod tests {").next();
    let code = code.filter(|_| is_checked && source.is_rust() && !source.is_test());
    let lines = code.unwrap_or_default().lines().enumerate();
    let found = lines.filter(|(_, line)| !line.trim_start().starts_with("//") && names_mode(line));
    let advice = "ask `Lab` for what any mode wants, or move this into the mode's feature";
    found.map(|(at, _)| source.finding(at, advice)).collect()
}

#[test]
fn one_file_writes_the_address_and_the_history() {
    let calls = [
        "_state_with_url(",
        "push_state(",
        "replace_state(",
        "history.back(",
        "set_hash(",
        "location().assign(",
    ];
    let all = sources("web/src");
    let writers = all
        .iter()
        .filter(|source| calls.iter().any(|call| source.text.contains(call)));
    assert_eq!(
        Vec::from_iter(writers.map(|source| &source.name[..])),
        ["web/src/browser/host.rs"]
    );
}

#[test]
fn features_of_web_have_no_import_cycle() {
    let all = sources("web/src/features");
    let pairs: BTreeSet<_> = all.iter().flat_map(feature_imports).collect();
    assert!(!pairs.is_empty());
    let cyclic = imports_in_cycles(&pairs);
    assert!(
        cyclic.is_empty(),
        "features import each other in a cycle: {cyclic:?}: move the shared item, or pass it as an argument"
    );
}

#[test]
fn features_of_web_do_not_stand_on_each_other() {
    const CHAIN_MAX: usize = 6;
    /// These are no features: they serve all of them.
    const SHARED: [&str; 5] = ["request", "page", "layout", "command_button", "side_panel"];
    let all = sources("web/src/features");
    let pairs = all.iter().flat_map(feature_imports);
    let pairs = pairs.filter(|(feature, imported)| feature != imported && !SHARED.contains(imported));
    let chain = longest_chain(&pairs.collect(), &[]);
    assert!(
        (2..=CHAIN_MAX).contains(&chain.len()),
        "these features import each other in a row: {chain:?}: send the shell a `Request`, ask `Lab`, or share a widget from `ui`"
    );
}

/// Returns the longest chain of imports that begins with `start`, and has no feature twice.
fn longest_chain<'a>(pairs: &BTreeSet<(&'a str, &'a str)>, start: &[&'a str]) -> Vec<&'a str> {
    let next = pairs.iter().filter_map(|(feature, imported)| match start.last() {
        None => Some(*feature),
        Some(last) => Some(*imported).filter(|_| last == feature && !start.contains(imported)),
    });
    let longer = next.map(|next| longest_chain(pairs, &[start, &[next]].concat()));
    longer.max_by_key(Vec::len).unwrap_or_else(|| start.to_vec())
}

#[test]
fn longest_chain_of_imports_is_found() {
    let pairs = [("a", "d"), ("b", "a"), ("b", "c"), ("c", "a"), ("d", "c")];
    assert_eq!(
        longest_chain(&pairs[..4].iter().copied().collect(), &[]),
        ["b", "c", "a", "d"]
    );
    assert_eq!(longest_chain(&pairs.into(), &[]).len(), 4);
}

/// Returns the imports from which a chain of imports leads back to the importing feature.
fn imports_in_cycles<'a>(pairs: &BTreeSet<(&'a str, &'a str)>) -> Vec<(&'a str, &'a str)> {
    let is_cyclic = |&(feature, imported): &(&'a str, &'a str)| {
        let (mut reached, mut pending) = (BTreeSet::new(), vec![imported]);
        while let Some(next) = pending.pop() {
            if reached.insert(next) {
                pending.extend(pairs.iter().filter(|(from, _)| *from == next).map(|(_, to)| *to));
            }
        }
        feature != imported && reached.contains(feature)
    };
    pairs.iter().copied().filter(is_cyclic).collect()
}

#[test]
fn import_cycles_of_any_length_are_reported() {
    let chain = [("a", "a"), ("a", "b"), ("b", "c"), ("c", "d"), ("d", "e")];
    assert!(imports_in_cycles(&chain.into()).is_empty());
    for (last, length) in [("b", 2), ("c", 3), ("e", 5)] {
        let pairs = chain.into_iter().chain([(last, "a")]).collect();
        assert_eq!(imports_in_cycles(&pairs).len(), length);
    }
}

/// Returns a pair (this file's feature, imported feature) for each path `features::NAME` outside tests.
fn feature_imports(source: &Source) -> Vec<(&str, &str)> {
    let path = source.name.strip_prefix("web/src/features/");
    let path = path.filter(|_| source.is_rust() && !source.is_test());
    let feature = path.and_then(|path| words(path).next());
    let code = source.text.split("#[cfg(test)]\nmod tests {").next();
    let lines = code.unwrap_or_default().lines();
    let lines = lines.filter(|line| !line.trim_start().starts_with("//"));
    let paths = lines.flat_map(|line| line.split("features::").skip(1));
    paths.filter_map(|path| feature.zip(words(path).next())).collect()
}

/// Reports imports of a higher layer, and `impl App` outside `app`. Unit tests may use any layer.
fn upward_imports(source: &Source) -> Vec<String> {
    let mut findings = Vec::new();
    let above = layers_above(source);
    let code = source.text.split("#[cfg(test)]\nmod tests {").next();
    for (at, line) in code.unwrap_or_default().lines().enumerate() {
        if line.trim_start().starts_with("//") {
            continue;
        }
        if let Some(layer) = above.iter().find(|layer| imports(line, layer)) {
            let problem = format!("`{layer}` is not in a lower layer: move the item down, or this code up");
            findings.push(source.finding(at, &problem));
        }
        if !above.is_empty() && extends_app(line) {
            let problem = "`impl App` outside app/: write a function that takes what it changes";
            findings.push(source.finding(at, problem));
        }
    }
    findings
}

/// Returns the modules that this file must not import.
fn layers_above(source: &Source) -> Vec<&'static str> {
    let above = |(root, rows): (&str, &[&[&'static str]])| {
        let module = words(source.name.strip_prefix(root)?).next()?;
        let row = rows.iter().position(|row| row.contains(&module))?;
        let mut above = rows[..row + usize::from(rows[row] == LAB_PARTS)].concat();
        above.retain(|other| *other != module);
        Some(above)
    };
    let above = CRATES.into_iter().find_map(above);
    above
        .filter(|_| source.is_rust() && !source.is_test())
        .unwrap_or_default()
}

fn imports(line: &str, layer: &str) -> bool {
    let mut paths = line.split("crate::").skip(1);
    paths.any(|path| match path.strip_prefix('{') {
        Some(list) => list.split(',').any(|path| words(path).next() == Some(layer)),
        None => words(path).next() == Some(layer),
    })
}

fn extends_app(line: &str) -> bool {
    let head = line.trim_end().trim_end_matches(['{', '}']);
    words(head).next() == Some("impl") && words(head).last() == Some("App")
}

fn words(code: &str) -> impl Iterator<Item = &str> {
    code.split(|char: char| !char.is_alphanumeric() && char != '_')
        .filter(|word| !word.is_empty())
}

fn is_reported(file: &str, text: &str) -> bool {
    let name = file
        .strip_prefix("lab:")
        .map_or(format!("web/src/{file}"), |file| format!("{LAB}{file}"));
    !upward_imports(&Source::new(&name, text)).is_empty()
}

#[test]
fn upward_imports_and_impl_app_outside_app_are_reported() {
    for (file, text) in [
        ("lab:modes/given.rs", "use crate::Lab;"),
        ("lab:history/mod.rs", "use crate::playback::clock::Speed;"),
        ("lab:scenes.rs", "use crate::Selection;"),
        (
            "lab:texts/menu.rs",
            "#[cfg(test)]\nmod docs;\nuse crate::command;",
        ),
        ("ui/keys.rs", "use crate::{i18n, stage};"),
        ("i18n/mod.rs", "    crate::features::share::texts::alone(1)"),
        ("features/page.rs", "use crate::app::App;"),
        ("features/page.rs", "impl App {"),
        ("stage/mod.rs", "impl Component for App {"),
    ] {
        assert!(is_reported(file, text), "{file}: {text}");
    }
}

#[test]
fn downward_imports_comments_and_tests_are_accepted() {
    for (file, text) in [
        ("app/mod.rs", "use crate::features::page;\nimpl App {"),
        ("ui/keys.rs", "use crate::i18n::stage::STAGE;"),
        (
            "lab:history/mod.rs",
            "use crate::history::branches;\nuse crate::texts;",
        ),
        ("lab:saved.rs", "/// See [`crate::Lab`]."),
        ("lab:saved.rs", "#[cfg(test)]\nmod tests {\n    use crate::Lab;"),
        ("lab:modes/card/tests.rs", "use crate::Lab;"),
    ] {
        assert!(!is_reported(file, text), "{file}: {text}");
    }
}
