//! The layers of `storage/query`: each imports only those below it, and none adds methods to the
//! session or the planner.

use std::collections::BTreeSet;

use super::assert_none;
use super::layout::{modules, referenced_paths};

/// A layer may use only those listed before it.
const LAYERS: [&str; 5] = ["execution", "relations", "planning", "statements", "session"];

/// The types through which all SQL passes, and the only module that may implement each.
const CLOSED: [(&str, &[&str]); 3] = [
    ("QuerySession", &["session"]),
    ("QueryEngine", &["session"]),
    ("Planner", &["planning", "planner"]),
];

/// The types to which a higher layer still adds methods. A call of such a method needs no import,
/// so these tests cannot tell whether it points upward. Do not add to this list.
const EXTENDED: [(&str, &[&str]); 1] = [("statements", &["SavedTable", "Views"])];

/// Returns the path and code of each module below the crate's root.
fn query_modules() -> Vec<(Vec<String>, String)> {
    let query_modules = modules().into_iter().filter(|(krate, ..)| krate == "storage/query");
    query_modules
        .map(|(_, module, code)| (module, code))
        .filter(|(module, _)| !module.is_empty())
        .collect()
}

fn layer_of(path: &[String]) -> Option<usize> {
    LAYERS.iter().position(|layer| path.first().is_some_and(|first| first == layer))
}

fn leading_name(text: &str) -> &str {
    text.split(|c: char| !c.is_alphanumeric() && c != '_').next().unwrap_or_default()
}

/// Returns the type of each `impl` block, and whether the block implements a trait.
fn implemented_types(code: &str) -> Vec<(&str, bool)> {
    let mut types = Vec::new();
    for (at, _) in code.match_indices("impl") {
        let before = &code[..at];
        let rest = &code[at + "impl".len()..];
        let starts_line = before.rsplit('\n').next().unwrap_or_default().trim().is_empty();
        if !starts_line || !rest.starts_with([' ', '<']) {
            continue;
        }
        let header = rest.split('{').next().unwrap_or_default();
        let after_trait = header.split_once(" for ").map(|(_, target)| target);
        let after_generics = match header.starts_with('<') {
            true => header.split_once("> ").map_or(header, |(_, target)| target),
            false => header,
        };
        let path = after_trait.unwrap_or(after_generics).split('<').next().unwrap_or_default();
        let name = path.trim().trim_start_matches('&').rsplit("::").next().unwrap_or_default();
        types.push((leading_name(name), after_trait.is_some()));
    }
    types
}

#[test]
fn no_layer_imports_a_higher_one() {
    let mut faults = Vec::new();
    let mut importing = BTreeSet::new();
    for (module, code) in query_modules() {
        let name = module.join("::");
        let Some(layer) = layer_of(&module) else {
            faults.push(format!("{name} is in no layer"));
            continue;
        };
        for path in referenced_paths(&module, &code) {
            // The re-exports of the crate's root would be a way around the rule.
            match layer_of(&path).filter(|other| *other <= layer) {
                None => faults.push(format!("{name} imports {}", path.join("::"))),
                Some(other) if other < layer => importing.extend([layer]),
                Some(_) => {}
            }
        }
    }
    assert_none("a layer of storage/query may import only itself and lower layers", faults);
    assert_eq!(importing.len(), LAYERS.len() - 1, "storage/query lacks a layer");
}

#[test]
fn no_feature_extends_the_session_or_the_planner() {
    let mut faults = Vec::new();
    let mut implemented = BTreeSet::new();
    for (module, code) in query_modules() {
        for (name, _) in implemented_types(&code) {
            let Some((closed, home)) = CLOSED.iter().find(|(closed, _)| *closed == name) else {
                continue;
            };
            implemented.insert(closed);
            if !module.iter().take(home.len()).eq(home.iter()) {
                faults.push(format!("{} implements {name}", module.join("::")));
            }
        }
    }
    assert_none("write a function that receives a scope or a planner", faults);
    assert_eq!(implemented.len(), CLOSED.len(), "CLOSED names a type that does not exist");
}

#[test]
fn no_layer_adds_methods_to_the_types_of_another() {
    let modules = query_modules();
    let mut defined = BTreeSet::new();
    for (module, code) in &modules {
        let definitions = ["struct ", "enum "].iter().flat_map(|word| code.split(word).skip(1));
        defined.extend(definitions.map(|rest| (module[0].as_str(), leading_name(rest))));
    }
    let mut extended = BTreeSet::new();
    for (module, code) in &modules {
        let inherent = implemented_types(code).into_iter().filter(|(_, is_trait)| !is_trait);
        let types = inherent.map(|(name, _)| (module[0].as_str(), name));
        extended.extend(types.filter(|type_name| !defined.contains(type_name)));
    }
    let allowed: BTreeSet<(&str, &str)> = EXTENDED
        .iter()
        .flat_map(|(layer, names)| names.iter().map(|name| (*layer, *name)))
        .collect();
    let describe = |(layer, name): &(&str, &str)| format!("{layer} extends {name}");
    assert_none(
        "write a function, or move the method to the layer of its type",
        extended.difference(&allowed).map(describe).collect(),
    );
    assert_none(
        "remove these stale entries from EXTENDED",
        allowed.difference(&extended).map(describe).collect(),
    );
}
