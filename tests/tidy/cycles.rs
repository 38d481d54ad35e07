//! The files of a crate import each other in one direction.
//!
//! A *group* is a largest set of files that all reach each other through their imports. Imports
//! between a module and its descendants do not count. A path counts for the module that it names,
//! so a re-export is not followed.

use std::collections::{BTreeMap, BTreeSet};

use super::assert_none;
use super::layout::{modules, referenced_paths};

/// A group whose mutual recursion is the design.
struct Recursive {
    krate: &'static str,
    /// One of its modules.
    member: &'static str,
    /// Keeps other files from joining it unnoticed.
    max_files: usize,
    reason: &'static str,
}

const RECURSIVE: [Recursive; 6] = [
    Recursive {
        krate: "actors",
        member: "pipeline::batch",
        max_files: 2,
        reason: "a pipeline reads the elements of a list with another pipeline",
    },
    Recursive {
        krate: "storage/catalog",
        member: "state::store",
        max_files: 6,
        reason: "a view borrows the store, whose archive and journal are read through views",
    },
    Recursive {
        krate: "storage/metrics",
        member: "merge::model",
        max_files: 2,
        reason: "a model's rules for missing rates are traced through the models that it reads",
    },
    Recursive {
        krate: "storage/query",
        member: "planning::planner",
        max_files: 54,
        reason: "planning a view, metric, policy or mart plans its SQL with the same planner",
    },
    Recursive {
        krate: "storage/query",
        member: "relations::scope",
        max_files: 21,
        reason: "a scope resolves views, marts and system tables, each of which reads the scope",
    },
    Recursive {
        krate: "storage/query",
        member: "statements::tables::execute",
        max_files: 20,
        reason: "a write runs the writes of its WITH clauses and referential actions",
    },
];

/// A crate and a module's path in it.
type File = (String, String);
type Imports = BTreeMap<File, BTreeSet<File>>;

fn imports() -> Imports {
    let modules = modules();
    let module_paths: BTreeSet<(&str, &[String])> =
        modules.iter().map(|(krate, module, _)| (krate.as_str(), module.as_slice())).collect();
    let mut imports = Imports::new();
    for (krate, module, code) in &modules {
        let imported = imports.entry((krate.clone(), module.join("::"))).or_default();
        for path in referenced_paths(module, code) {
            let mut prefixes = (0..=path.len()).rev().map(|length| &path[..length]);
            if let Some(other) =
                prefixes.find(|prefix| module_paths.contains(&(krate.as_str(), *prefix)))
                && !other.starts_with(module)
                && !module.starts_with(other)
            {
                imported.insert((krate.clone(), other.join("::")));
            }
        }
    }
    imports
}

fn reachable<'a>(imports: &'a Imports, from: &'a File) -> BTreeSet<&'a File> {
    let mut reached = BTreeSet::new();
    let mut pending = vec![from];
    while let Some(file) = pending.pop() {
        pending.extend(imports[file].iter().filter(|other| reached.insert(*other)));
    }
    reached
}

fn groups(imports: &Imports) -> BTreeSet<Vec<&File>> {
    let reach: BTreeMap<_, _> =
        imports.keys().map(|file| (file, reachable(imports, file))).collect();
    reach
        .iter()
        .map(|(file, reached)| {
            reached.iter().copied().filter(|other| reach[other].contains(file)).collect::<Vec<_>>()
        })
        .filter(|group| !group.is_empty())
        .collect()
}

impl Recursive {
    fn names(&self, group: &[&File]) -> bool {
        group.iter().any(|(krate, module)| krate == self.krate && module == self.member)
    }
}

#[test]
fn files_import_in_one_direction() {
    let imports = imports();
    let groups = groups(&imports);
    let mut cycles = Vec::new();
    for group in &groups {
        if !RECURSIVE.iter().any(|listed| listed.names(group) && group.len() <= listed.max_files) {
            let members: Vec<&str> = group.iter().map(|(_, module)| module.as_str()).collect();
            cycles.push(format!("{}, {} files: {}", group[0].0, group.len(), members.join(", ")));
        }
    }
    assert_none("files import each other in a cycle; move what they share to a lower file", cycles);

    let obsolete = RECURSIVE
        .iter()
        .filter(|listed| !groups.iter().any(|group| listed.names(group)))
        .map(|listed| format!("{}: {} ({})", listed.krate, listed.member, listed.reason));
    assert_none("RECURSIVE lists groups that no longer exist", obsolete.collect());
}
