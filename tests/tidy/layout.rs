//! The rules of the source tree: folders import each other in one direction.

use std::collections::{BTreeMap, BTreeSet};

use super::{assert_none, tracked};

/// Crates whose modules are mutually recursive: a segment caches the vectors that are read from it.
const RECURSIVE: [&str; 1] = ["storage/search"];

/// Returns the crate, path and code of each module, without comments and tests.
pub(super) fn modules() -> Vec<(String, Vec<String>, String)> {
    let is_test = |path: &str| {
        path.ends_with("/tests.rs") || path.ends_with("_tests.rs") || path.contains("/tests/")
    };
    let mut out = Vec::new();
    for (path, text) in tracked(&[".rs"]) {
        let Some((krate, inner)) = path.split_once("/src/") else { continue };
        if is_test(&path) || inner == "main.rs" {
            continue;
        }
        let module: Vec<String> = inner
            .trim_end_matches(".rs")
            .split('/')
            .filter(|p| !["mod", "lib"].contains(p))
            .map(Into::into)
            .collect();
        let code = text.split("#[cfg(test)]\nmod tests {").next().unwrap_or_default();
        let code: Vec<&str> = code.lines().filter(|l| !l.trim_start().starts_with("//")).collect();
        out.push((krate.to_owned(), module, code.join("\n")));
    }
    out
}

/// Returns the top-level modules of its own crate that a module refers to.
fn imported_modules(module: &[String], code: &str) -> BTreeSet<String> {
    let from_top = ["crate::".to_owned(), "super::".repeat(module.len())];
    let mut out = BTreeSet::new();
    for prefix in &from_top {
        for (at, _) in code.match_indices(prefix.as_str()) {
            let before = &code[..at];
            if before.ends_with("super::")
                || before.ends_with(|c: char| c.is_alphanumeric() || c == '_')
            {
                continue;
            }
            let rest = &code[at + prefix.len()..];
            let group = rest.strip_prefix('{').and_then(|r| r.split('}').next());
            for path in
                group.unwrap_or(rest).split(", ").take(if group.is_some() { usize::MAX } else { 1 })
            {
                out.insert(path.chars().take_while(|c| c.is_alphanumeric() || *c == '_').collect());
            }
        }
    }
    out
}

#[test]
fn folders_import_in_one_direction() {
    let mut modules = modules();
    modules.retain(|(krate, ..)| !RECURSIVE.contains(&krate.as_str()));
    let mut imports: BTreeMap<(&str, &str), BTreeSet<String>> = BTreeMap::new();
    let tops: BTreeSet<(&str, &str)> = modules
        .iter()
        .filter_map(|(krate, m, _)| Some((krate.as_str(), m.first()?.as_str())))
        .collect();
    for (krate, module, code) in &modules {
        let Some(top) = module.first() else { continue };
        let others = imported_modules(module, code)
            .into_iter()
            .filter(|n| n != top && tops.contains(&(krate.as_str(), n.as_str())));
        imports.entry((krate, top)).or_default().extend(others);
    }
    // Remove modules without remaining imports until only cycles are left.
    loop {
        let bottom: Vec<(&str, &str)> =
            imports.iter().filter(|(_, to)| to.is_empty()).map(|(at, _)| *at).collect();
        if bottom.is_empty() {
            break;
        }
        for (krate, top) in bottom {
            imports.remove(&(krate, top));
            for (_, others) in imports.iter_mut().filter(|((k, _), _)| *k == krate) {
                others.remove(top);
            }
        }
    }
    assert_none(
        "folders of a crate import each other in a cycle",
        imports.iter().map(|((k, top), to)| format!("{k}: {top} imports {to:?}")).collect(),
    );
}

#[test]
fn sources_do_not_import_each_other() {
    let mut modules = modules();
    modules.retain(|(krate, module, _)| krate == "actors/sources" && !module.is_empty());
    let sources: BTreeSet<&String> =
        modules.iter().map(|(_, module, _)| &module[0]).filter(|top| *top != "common").collect();
    assert!(sources.len() > 5, "found only {sources:?}");
    let mut faults = Vec::new();
    for (_, module, code) in modules.iter().filter(|(_, module, _)| module[0] != "registry") {
        for other in imported_modules(module, code) {
            if other != module[0] && sources.contains(&other) {
                faults.push(format!("{} imports {other}", module.join("::")));
            }
        }
    }
    assert_none("code that several sources use belongs in `common`", faults);
}

/// Returns the absolute paths of everything in its own crate that a module refers to.
pub(super) fn referenced_paths(module: &[String], code: &str) -> Vec<Vec<String>> {
    let is_path = |c: char| c.is_alphanumeric() || matches!(c, '_' | ':');
    let mut paths = Vec::new();
    for (at, _) in code.match_indices("crate::").chain(code.match_indices("super::")) {
        if code[..at].ends_with(is_path) {
            continue;
        }
        let rest = code[at..].trim_start_matches(is_path);
        let start = &code[at..code.len() - rest.len()];
        let group = rest.strip_prefix('{').and_then(|rest| rest.split("};").next());
        for end in group.unwrap_or_default().split(',') {
            let mut path = module.to_vec();
            for part in format!("{start}{}", end.trim()).split("::") {
                match part {
                    "crate" => path.clear(),
                    "super" => path.truncate(path.len().saturating_sub(1)),
                    name => path.push(name.to_owned()),
                }
            }
            paths.push(path);
        }
    }
    paths
}

#[test]
fn no_stage_of_a_delivery_imports_a_later_one() {
    let connector = ["config", "find", "decode", "decide", "commit"];
    let load = ["find", "decode", "decide", "commit", "session"];
    let modules = modules();
    let mut faults = Vec::new();
    for (krate, root, stages) in
        [("actors/sources", vec!["files".to_owned()], connector), ("node/load", Vec::new(), load)]
    {
        let stage = |path: &[String]| {
            let name = path.strip_prefix(root.as_slice())?.first()?;
            // The root's other modules and its re-exports would be a way around the rule.
            stages
                .iter()
                .position(|stage| stage == name)
                .or((!root.is_empty()).then_some(stages.len()))
        };
        let mut importing = BTreeSet::new();
        for (_, module, code) in modules.iter().filter(|(module_crate, ..)| module_crate == krate) {
            let Some(module_stage) = stage(module) else { continue };
            for path in referenced_paths(module, code) {
                match stage(&path) {
                    Some(other) if other > module_stage => faults.push(format!(
                        "{krate}: {} imports {}",
                        module.join("::"),
                        path.join("::")
                    )),
                    Some(other) if other < module_stage => importing.extend([module_stage]),
                    _ => {}
                }
            }
        }
        assert!((1..stages.len()).all(|at| importing.contains(&at)), "{krate} lacks a stage");
    }
    assert_none("a stage may import only earlier stages", faults);
}

/// A module that cannot name the service can neither add methods to it nor wrap it.
#[test]
fn only_its_own_module_names_the_admin_service() {
    let mut modules = modules();
    modules.retain(|(krate, _, code)| krate == "node/admin" && code.contains("AdminService"));
    assert!(modules.iter().any(|(.., code)| code.contains("pub struct AdminService")));
    let is_reexport = |line: &str| line == "pub use service::AdminService;";
    let mut outside = Vec::new();
    for (_, module, code) in &modules {
        if module.first().is_none_or(|top| top != "service") {
            let lines = code.lines().filter(|l| l.contains("AdminService") && !is_reexport(l));
            outside.extend(lines.map(|line| format!("{}: {line}", module.join("::"))));
        }
    }
    assert_none("an area has its own handler, which receives what it needs", outside);
}
