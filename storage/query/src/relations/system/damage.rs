//! `system.damaged_objects`: the missing and damaged objects that have not been repaired.

use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::TableIds;
use lakewright_storage::damage::ObjectKind;
use lakewright_storage::error::Result;

use super::cells::Kind::{Number, Text, Time};
use super::cells::{Cell, Kind, maybe, number, text};
use crate::relations::scope::Scope;

pub(super) const COLUMNS: &[(&str, Kind)] = &[
    ("path", Text),
    ("kind", Text),
    ("layer", Text),
    ("table_name", Text),
    ("fault", Text),
    ("status", Text),
    ("loss", Text),
    ("failures", Number),
    ("found_at", Time),
];

pub(super) fn rows(scope: &Scope) -> Result<Vec<Vec<Cell>>> {
    let view = scope.catalog.view();
    let mut rows = Vec::new();
    for damage in view.damage_for(scope.tenant)? {
        let table = view.get::<TableIds>(&damage.table)?;
        rows.push(vec![
            text(&damage.path),
            maybe(ObjectKind::of(&damage.path).map(|kind| kind.name())),
            maybe(table.as_ref().map(|table| table.layer)),
            maybe(table.map(|table| table.name)),
            text(&damage.fault),
            text(match damage.loss {
                Some(_) if damage.is_accepted => "accepted",
                Some(_) => "lost",
                None => "repairing",
            }),
            maybe(damage.loss),
            number(damage.failures),
            number(damage.found_at),
        ]);
    }
    Ok(rows)
}
