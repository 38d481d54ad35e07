//! The catalog tables of sequences.

use lakewright_storage::error::{Result, StorageError};

use super::dependency;
use crate::planning::client::relations::{Relation, schema_oid};
use crate::planning::client::table::{Generator, Metadata, SparseRow};
use crate::planning::client::types;
use crate::relations::scope::Scope;
use crate::relations::system::cells::{Cell, maybe_number, number, text};
use crate::relations::tables::sequences::Sequence;

pub(crate) static TABLES: &[Generator] = &[
    Generator { name: "pg_sequence", rows: records },
    Generator { name: "pg_sequences", rows: summaries },
    Generator { name: "sequences", rows: standard },
];

fn all<'a>(metadata: &'a Metadata<'_>) -> impl Iterator<Item = (&'a Relation, &'a Sequence)> {
    metadata.relations.iter().filter_map(|r| Some((r, &r.sequence()?.sequence)))
}

/// Returns the last value that was taken. Viewers get none, because it counts hidden rows too.
pub(crate) fn last_value(scope: &Scope, sequence: &Sequence) -> Result<Option<i64>> {
    if scope.access.rights.is_some() {
        return Ok(None);
    }
    let position = sequence.position(scope).map_err(|e| StorageError::Query(Box::new(e)))?;
    Ok(position.is_called.then_some(position.value))
}

fn records(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let row = |(r, sequence): (&Relation, &Sequence)| {
        vec![
            ("seqrelid", number(r.oid)),
            ("seqtypid", maybe_number(types::by_name(sequence.kind.name()))),
            ("seqstart", number(sequence.start)),
            ("seqincrement", number(sequence.rule.increment)),
            ("seqmax", number(sequence.rule.max)),
            ("seqmin", number(sequence.rule.min)),
            ("seqcache", number(sequence.cache)),
            ("seqcycle", Cell::Flag(sequence.rule.cycles)),
        ]
    };
    Ok(all(metadata).map(row).collect())
}

fn summaries(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let row = |(r, sequence): (&Relation, &Sequence)| {
        Ok(vec![
            ("schemaname", text(&r.schema)),
            ("sequencename", text(&r.name)),
            ("sequenceowner", text(&metadata.scope.session_settings.user)),
            ("data_type", text(sequence.kind.name())),
            ("start_value", number(sequence.start)),
            ("min_value", number(sequence.rule.min)),
            ("max_value", number(sequence.rule.max)),
            ("increment_by", number(sequence.rule.increment)),
            ("cycle", Cell::Flag(sequence.rule.cycles)),
            ("cache_size", number(sequence.cache)),
            ("last_value", maybe_number(last_value(metadata.scope, sequence)?)),
        ])
    };
    all(metadata).map(row).collect()
}

/// The standard treats the sequence of an identity column as a part of that column.
fn standard(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let row = |(r, sequence): (&Relation, &Sequence)| {
        let of = types::by_name(sequence.kind.name()).and_then(types::by_oid);
        vec![
            ("sequence_catalog", text(&metadata.scope.slug)),
            ("sequence_schema", text(&r.schema)),
            ("sequence_name", text(&r.name)),
            ("data_type", text(sequence.kind.name())),
            ("numeric_precision", maybe_number(of.map(|of| of.length * 8))),
            ("numeric_precision_radix", number(2)),
            ("numeric_scale", number(0)),
            ("start_value", text(sequence.start)),
            ("minimum_value", text(sequence.rule.min)),
            ("maximum_value", text(sequence.rule.max)),
            ("increment", text(sequence.rule.increment)),
            ("cycle_option", text(if sequence.rule.cycles { "YES" } else { "NO" })),
        ]
    };
    Ok(all(metadata).filter(|(_, sequence)| sequence.identity.is_none()).map(row).collect())
}

/// Links sequences to their schemas, and to the columns that own them.
pub(super) fn dependencies(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let mut out = Vec::new();
    for (r, sequence) in all(metadata) {
        let dependent = ("pg_class", r.oid);
        out.push(dependency(dependent, ("pg_namespace", schema_oid(&r.schema)), "n"));
        let key = r.sequence().and_then(|placed| placed.table.as_deref());
        let Some((key, column)) = key.zip(sequence.column.as_ref()) else { continue };
        let Some(table) = metadata.relations.iter().find(|r| r.sql_table() == Some(key)) else {
            continue;
        };
        let kind = if sequence.identity.is_some() { "i" } else { "a" };
        let at = table.columns(metadata.scope)?.index_of(column).map_or(0, |at| at + 1);
        let mut row = dependency(dependent, ("pg_class", table.oid), kind);
        row.push(("refobjsubid", number(at)));
        out.push(row);
    }
    Ok(out)
}
