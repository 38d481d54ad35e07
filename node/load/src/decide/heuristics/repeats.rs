//! Finds the files of a load whose content an earlier load has already brought.

use std::collections::{HashMap, HashSet};

use lakewright_api::admin::LoadOptions;
use lakewright_connector::delivery::heuristics::{follows, is_other_delivery};
use lakewright_connector::delivery::names::without_tag;

use crate::decide::ledger::{entries, last_versions, tag};
use crate::decide::Examined;
use crate::decode::input::Input;
use crate::destination::Destination;

/// Returns whether two uploaded files with equal content are one delivery.
pub(super) fn is_copy(name: &str, other: &str) -> bool {
    !is_other_delivery(without_tag(name), without_tag(other))
}

/// Returns whether each named input repeats loaded content, and must therefore be skipped.
/// `owners` has the tags of the rows that files can replace by position.
pub(super) fn find(
    to: &Destination,
    inputs: &[Input],
    found: &Examined,
    owners: &HashSet<String>,
    options: &LoadOptions,
) -> Vec<bool> {
    let (now, last) = (entries(inputs), last_versions(to));
    // Repeating the last load cannot undo a later one, and may admit rejected records.
    let is_retry = to.loads.last().is_some_and(|last| last.files == now);
    if options.append || is_retry {
        return vec![false; inputs.len()];
    }
    let is_keyed = found.identity.is_keyed();
    let listed = to.loads[to.outdated..].iter().flat_map(|load| &load.files);
    let listed: HashSet<_> = listed.map(|file| &file.name).filter(|_| !options.replace).collect();
    let files = || last.iter().copied().filter(|file| listed.contains(&file.name));
    let latest: HashMap<_, _> = files().map(|file| (&file.path, &file.digest)).collect();
    // Reading a file under its own name again only rewrites its rows.
    let names: HashSet<_> = files().map(|file| &file.name).collect();
    let is_own = |name: &String| !is_keyed && (names.contains(name) || owners.contains(tag(name)));
    let rewritten: HashSet<_> = now.iter().map(|f| &f.name).filter(|n| is_own(n)).collect();
    let kept = files().filter(|file| !rewritten.contains(&file.name));
    let all = kept.chain(now.iter().filter(|file| is_own(&file.name)));
    let mut contents = HashMap::<&String, Vec<&String>>::new();
    for file in all {
        contents.entry(&file.digest).or_default().push(&file.name);
    }
    let (mut repeats, mut has_changes) = (HashSet::new(), false);
    for file in &now {
        // After a changed file, the later files of a series must override it again.
        let is_needed = match latest.get(&file.path).filter(|_| is_keyed) {
            Some(last) => **last != file.digest || has_changes && found.is_ordered(),
            None if is_keyed => last
                .last()
                .is_some_and(|last| follows(without_tag(&file.name), without_tag(&last.name))),
            None => is_own(&file.name),
        };
        let equal = contents.entry(&file.digest).or_default();
        if !is_needed && equal.iter().any(|other| is_copy(&file.name, other)) {
            repeats.insert(&file.name);
            continue;
        }
        has_changes = true;
        // Within one keyed load, the order of the files decides.
        if !is_keyed {
            equal.push(&file.name);
        }
    }
    inputs.iter().map(|input| repeats.contains(&input.name)).collect()
}
