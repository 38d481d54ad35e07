//! `pg_attribute` and `pg_attrdef`: the columns of relations and indexes, and their defaults.

use std::cell::RefCell;
use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use arrow_schema::Field;
use lakewright_storage::error::Result;

use super::keys::{Key, KeyKind, keys, own_keys};
use super::{dependency, indexes};
use crate::planning::client::identifiers::{qualified, quoted};
use crate::planning::client::relations::{Oids, Relation, SearchPath};
use crate::planning::client::table::{Metadata, SparseRow};
use crate::planning::client::{expressions, types};
use crate::relations::system::cells::{Cell, number, text};
use crate::relations::tables::sequences::{Identity, Placed, Sequence};
use crate::relations::views::Views;

/// A column with the rules that its table has for it.
pub(crate) struct Column<'a> {
    pub(crate) field: Arc<Field>,
    /// Starts at 1.
    pub(crate) number: i64,
    /// The OID and modifier of its type.
    pub(crate) of: (i64, i64),
    pub(crate) is_required: bool,
    pub(crate) default: Option<String>,
    /// The schemas and names of the sequences that the default uses.
    uses: Vec<(String, String)>,
    /// The sequence of an identity column.
    pub(crate) identity: Option<&'a Sequence>,
}

/// Describes the columns of relations.
pub(crate) struct Columns<'a> {
    known: &'a Metadata<'a>,
    views: Arc<Views>,
    silver: Vec<Key>,
    path: SearchPath<'a>,
    /// Includes those of the relations that a query has excluded.
    sequences: Vec<Placed>,
}

impl<'a> Columns<'a> {
    pub(crate) fn new(metadata: &'a Metadata<'a>) -> Result<Self> {
        let views = metadata.scope.saved_views()?;
        let path = SearchPath::of(metadata.scope);
        Ok(Self {
            known: metadata,
            silver: own_keys(metadata)?,
            path,
            sequences: views.sequences(),
            views,
        })
    }

    /// Files declare even the primary key as nullable.
    fn required(&self, r: &Relation) -> BTreeSet<String> {
        if let Some(key) = r.sql_table() {
            return self.views.constraints_of(key).not_null;
        }
        let is_primary = |key: &&Key| key.table.oid == r.oid && key.kind == KeyKind::Primary;
        self.silver.iter().filter(is_primary).flat_map(|key| key.columns.clone()).collect()
    }

    /// Returns a sequence's name, with its schema unless the search path finds it.
    fn sequence_name(&self, placed: &Placed) -> String {
        let namesakes = self.sequences.iter().filter(|s| s.sequence.name == placed.sequence.name);
        let first = namesakes.filter_map(|other| self.path.rank(&other.schema)).min();
        match first.is_some() && first == self.path.rank(&placed.schema) {
            true => quoted(&placed.sequence.name),
            false => qualified(&placed.schema, &placed.sequence.name),
        }
    }

    pub(crate) fn of(&self, r: &Relation) -> Result<Vec<Column<'_>>> {
        let scope = self.known.scope;
        let table = r.sql_table();
        let required = self.required(r);
        let owned =
            self.sequences.iter().filter(|s| table.is_some() && s.table.as_deref() == table);
        let identities: Vec<_> = owned
            .map(|placed| &placed.sequence)
            .filter(|sequence| sequence.identity.is_some())
            .collect();
        let column = |(field, number): (&Arc<Field>, i64)| {
            let name = field.name();
            let of = r.type_of(scope, field);
            let uses = RefCell::new(Vec::new());
            let default = table.and_then(|key| {
                self.views.shown_default(key, name, |used: &Placed| {
                    uses.borrow_mut().push((used.schema.clone(), used.sequence.name.clone()));
                    self.sequence_name(used)
                })
            });
            let identity =
                identities.iter().copied().find(|sequence| sequence.column.as_ref() == Some(name));
            Column {
                field: Arc::clone(field),
                number,
                of,
                is_required: required.contains(name) || identity.is_some(),
                default: default.and_then(|sql| expressions::default(&sql, of.0)),
                uses: uses.into_inner(),
                identity,
            }
        };
        Ok(r.columns(scope)?.fields().iter().zip(1..).map(column).collect())
    }
}

pub(super) fn attributes(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let columns = Columns::new(metadata)?;
    let mut out = Vec::new();
    for r in &metadata.relations {
        for column in columns.of(r)? {
            let mut row = attribute(r.oid, column.field.name(), column.number, column.of);
            let identity = match column.identity.and_then(|sequence| sequence.identity) {
                Some(Identity::Always) => "a",
                Some(Identity::ByDefault) => "d",
                None => "",
            };
            row.extend([
                ("attnotnull", Cell::Flag(column.is_required)),
                ("atthasdef", Cell::Flag(column.default.is_some())),
                ("attidentity", text(identity)),
            ]);
            out.push(row);
        }
    }
    for key in keys(metadata)? {
        let Some((index, oid)) = key.index.as_ref().zip(key.index_oid()) else { continue };
        let Some(table) = metadata.by_oid(key.table.oid) else { continue };
        let all = indexes::columns(metadata, table, index)?.into_iter().zip(1..);
        out.extend(all.map(|(column, at)| attribute(oid, &column.name, at, column.of)));
    }
    Ok(out)
}

fn attribute(relation: i64, name: &str, position: i64, (oid, digits): (i64, i64)) -> SparseRow {
    let scalar = types::by_oid(oid);
    vec![
        ("attrelid", number(relation)),
        ("attname", text(name)),
        ("atttypid", number(oid)),
        ("attlen", number(scalar.map_or(-1, |t| t.length))),
        ("attnum", number(position)),
        ("attndims", number(scalar.is_none())),
        ("atttypmod", number(digits)),
        ("attstorage", text(types::storage(oid))),
        ("attstattarget", number(-1)),
        ("attislocal", Cell::Flag(true)),
    ]
}

/// Visits each column that has a default, with its table and the default's OID.
fn each_default(
    metadata: &Metadata<'_>,
    mut visit: impl FnMut(&Relation, &Column<'_>, i64),
) -> Result<()> {
    let columns = Columns::new(metadata)?;
    let mut oids = Oids::default();
    for r in metadata.relations.iter().filter(|r| r.sql_table().is_some()) {
        for column in columns.of(r)?.iter().filter(|column| column.default.is_some()) {
            visit(r, column, oids.take(r, column.field.name()));
        }
    }
    Ok(())
}

pub(super) fn defaults(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let mut out = Vec::new();
    each_default(metadata, |table, column, oid| {
        out.push(vec![
            ("oid", number(oid)),
            ("adrelid", number(table.oid)),
            ("adnum", number(column.number)),
            ("adbin", text(column.default.as_deref().unwrap_or_default())),
        ]);
    })?;
    Ok(out)
}

/// Links defaults to their columns and sequences, so that a dump creates these first.
pub(super) fn dependencies(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let sequences = metadata.relations.iter().filter(|r| r.sequence().is_some());
    let sequences: HashMap<_, _> =
        sequences.map(|r| ((r.schema.clone(), r.name.clone()), r.oid)).collect();
    let mut out = Vec::new();
    each_default(metadata, |table, column, oid| {
        let dependent = ("pg_attrdef", oid);
        let mut row = dependency(dependent, ("pg_class", table.oid), "a");
        row.push(("refobjsubid", number(column.number)));
        out.push(row);
        let used = column.uses.iter().filter_map(|name| sequences.get(name));
        out.extend(used.map(|oid| dependency(dependent, ("pg_class", *oid), "n")));
    })?;
    Ok(out)
}
