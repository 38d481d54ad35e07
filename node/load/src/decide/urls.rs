//! Places the objects of a URL among its table's files, if its run will apply all of them.
//! Otherwise the run decides about them as for a folder.
//!
//! Only dates count, because the numbers in the names of objects usually mark parts.

use std::collections::HashSet;

use lakewright_actors::packs::infer::keys::Identity;
use lakewright_actors::supervision::shard::intake::path_in;
use lakewright_catalog::records::{Rule, Slice};
use lakewright_connector::delivery::exports::{is_dated, series_of};
use lakewright_connector::delivery::{Incoming, Ledger, Outcome, Policy, decide};
use lakewright_proto::{Error, Step};

use super::{Examined, Job};
use crate::decode::input::Input;
use crate::destination::Destination;
use crate::invalid;

/// Fails if objects that would replace a table together have different dates.
fn require_one_export(url: &str, paths: &[String]) -> Result<(), Error> {
    let Some((first, rest)) = paths.split_first() else { return Ok(()) };
    let export = series_of(Slice::Table, first);
    let Some(other) = rest.iter().find(|path| series_of(Slice::Table, path) != export) else {
        return Ok(());
    };
    let why = format!("cannot load {url}, because {first} and {other} belong to different exports");
    Err(invalid(why)
        .advise("; keep only the latest there, or pass {} to load all as one", [Step::Replace]))
}

/// Returns a ledger without the files that are about to be read again.
fn without_paths(ledger: &Ledger, paths: &[String]) -> Ledger {
    let reread: HashSet<&String> = paths.iter().collect();
    let others = ledger.all().iter().filter(|old| !reread.contains(&old.path));
    Ledger::new(others.cloned().collect())
}

fn refusal(path: &str, why: &str) -> Error {
    invalid(format!("cannot load {path}, because {why}"))
        .advise("; pass {} to load it anyway", [Step::Reload])
}

impl Job<'_> {
    /// Sets the records that each late object of a URL must not overwrite. Fails if the order of an
    /// object is unknown, or if it would replace a later export.
    pub(super) fn place_objects(
        self,
        to: &Destination,
        input: &mut Input,
        examined: &Examined,
    ) -> Result<(), Error> {
        let root = input.shown().trim_start_matches("file://").trim_end_matches('/');
        let paths = Vec::from_iter(examined.objects.iter().map(|name| path_in(root, name)));
        let is_export = to.slice() == Some(Slice::Table) && !input.has_manifests;
        if is_export {
            require_one_export(input.shown(), &paths)?;
        }
        let overwrites = (examined.identity == Identity::Declared || to.records_rule)
            && examined.identity.is_keyed()
            && examined.table.version.is_none()
            && to.slice().is_none()
            && !self.options.replace;
        if self.options.reload || !is_export && !overwrites {
            return Ok(());
        }
        let ledger = without_paths(&to.ledger, &paths);
        let dated = examined.objects.iter().zip(paths).filter(|(_, path)| is_dated(path));
        let (names, files): (Vec<_>, Vec<_>) =
            dated.map(|(name, path)| (name, Incoming { path, ..Incoming::default() })).unzip();
        let policy =
            Policy { rule: Rule::Merge, is_keyed: true, is_confirmed: true, ..Policy::default() };
        for decided in decide(&policy, &ledger, &files, &|_| false).deliveries {
            let at = decided.files[0];
            let path = &files[at].path;
            match decided.outcome {
                Outcome::Held(asked) => return Err(refusal(path, &asked.reason)),
                Outcome::Merge(later) if later.is_empty() => {}
                Outcome::Merge(later) if overwrites => {
                    input.config["yields_to"][names[at]] = serde_json::json!(later);
                }
                _ => {
                    if let Some(later) = ledger.later(path).iter().find(|old| !old.is_withdrawn) {
                        return Err(refusal(path, &format!("{} is a later export", later.path)));
                    }
                }
            }
        }
        Ok(())
    }
}
