//! Decides the masks of the values that closings have stored.
//!
//! `system.closed_rows` has each locked row as one JSON value, its *content*, so lineage cannot
//! determine a value's source column. A mart that selects the content is a *reader*. Only the
//! locked mart itself puts a stored value back beside its live counterpart, whose masks then apply.
//! Any other column that is computed from the content has an unknown origin.

use std::collections::BTreeSet;

use lakewright_proto::{Layer, quote};
use lakewright_storage::pack::Mart;

use crate::relations::access::Derivation;
use crate::relations::access::derivation::Source;
use crate::relations::marts::{LoadedPack, closed_rows};

/// The column of the content. In an origin, a space and the name of its reader can follow.
const CONTENT: &str = "content";

type Origin = (Source, String);

fn is_closed(source: &Source) -> bool {
    matches!(source, Source::Other(layer, table) if closed_rows::is(*layer, table))
}

/// Returns whether a column has stored values whose masks are unknown.
pub(super) fn has_content(origins: &BTreeSet<Origin>) -> bool {
    origins.iter().any(|(source, column)| is_closed(source) && column.starts_with(CONTENT))
}

/// Notes that a mart is a reader, and removes the content that it has locked itself.
pub(super) fn resolve(derivation: &mut Derivation, pack: &LoadedPack, mart: &Mart) {
    // A reader selects the rows of a locked mart by that mart's name.
    let name = quote::literal(&mart.name);
    let is_own_content = |(source, column): &Origin| {
        let reader = column.split_once(' ').filter(|_| is_closed(source));
        let reader = reader.and_then(|(_, reader)| pack.mart(Layer::Gold, reader));
        reader.is_some_and(|reader| reader.sql.contains(&name))
    };
    // A SQL table is an origin of its own columns.
    let is_live = |(source, _): &Origin| !is_closed(source) && !matches!(source, Source::Table(_));
    for origins in derivation.columns.values_mut() {
        let direct = origins.iter().find(|(source, column)| is_closed(source) && column == CONTENT);
        if let Some(direct) = direct.cloned() {
            origins.remove(&direct);
            origins.insert((direct.0, format!("{CONTENT} {}", mart.name)));
        }
        if mart.lock.is_some() && origins.iter().any(is_live) {
            origins.retain(|origin| !is_own_content(origin));
        }
    }
}
