//! The constraints and indexes of all relations. Those of SQL tables are stored with them. Those of
//! Silver are declared by packs, and only its primary keys are enforced.

use std::collections::{HashMap, HashSet};
use std::slice::from_ref;

use lakewright_proto::quote;
use lakewright_sql::rewrite::names::star::is_hidden;
use lakewright_storage::error::Result;

use crate::planning::client::relations::{Oids, Relation};
use crate::planning::client::table::Metadata;
use crate::relations::tables::constraints::column_uses;
use crate::relations::tables::definition::{ConstraintOptions, Index, IndexPart};
use crate::relations::tables::listing::{ConstraintKind, ListedConstraint};

/// The first OID for the keys and indexes of Silver, below the range for tables.
const FIRST_KEY: i64 = 100_000;
const SILVER: &str = "silver";

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum KeyKind {
    Primary,
    /// In Silver, a business key beside a generated ID, or a column that a foreign key references.
    Unique,
    /// The condition, in SQL.
    Check(String),
    Foreign(Target),
    /// An index that is not a constraint.
    Index,
}

/// The OID and name of a table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct TableName {
    pub(crate) oid: i64,
    pub(crate) schema: String,
    pub(crate) name: String,
}

impl From<&Relation> for TableName {
    fn from(r: &Relation) -> Self {
        Self { oid: r.oid, schema: r.schema.clone(), name: r.name.clone() }
    }
}

/// What a foreign key references.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Target {
    pub(crate) table: TableName,
    pub(crate) columns: Vec<String>,
    /// The name of the unique constraint or index.
    key: String,
}

/// A constraint or an index.
pub(crate) struct Key {
    /// The constraint's OID. Its index has the next.
    pub(crate) oid: i64,
    pub(crate) name: String,
    pub(crate) kind: KeyKind,
    pub(crate) table: TableName,
    /// The columns that it uses.
    pub(crate) columns: Vec<String>,
    pub(crate) index: Option<Index>,
    pub(crate) options: ConstraintOptions,
    pub(crate) comment: Option<String>,
    pub(crate) is_enforced: bool,
}

impl Key {
    fn new(oid: i64, name: String, table: &Relation, kind: KeyKind, columns: Vec<String>) -> Self {
        let part = |name: &String| IndexPart { sql: quote::identifier(name), ..Default::default() };
        let index = matches!(kind, KeyKind::Primary | KeyKind::Unique).then(|| Index {
            is_unique: true,
            method: Index::DEFAULT_METHOD.to_owned(),
            parts: columns.iter().map(part).collect(),
            ..Index::default()
        });
        Self {
            oid,
            name,
            is_enforced: table.sql_table().is_some() || kind == KeyKind::Primary,
            kind,
            table: table.into(),
            columns,
            index,
            options: ConstraintOptions::default(),
            comment: None,
        }
    }

    pub(crate) fn is_constraint(&self) -> bool {
        self.kind != KeyKind::Index
    }

    pub(crate) fn index_oid(&self) -> Option<i64> {
        self.index.as_ref().map(|_| self.oid + 1)
    }

    /// Returns the catalog table and OID of the constraint, or else of the index.
    pub(crate) fn address(&self) -> (&'static str, i64) {
        match self.index_oid().filter(|_| !self.is_constraint()) {
            Some(index) => ("pg_class", index),
            None => ("pg_constraint", self.oid),
        }
    }

    pub(crate) fn reference(&self) -> Option<&Target> {
        let KeyKind::Foreign(target) = &self.kind else { return None };
        Some(target)
    }

    /// Returns the unique constraint or index that a foreign key references.
    pub(crate) fn target<'a>(&self, all: &'a [Key]) -> Option<&'a Key> {
        let target = self.reference()?;
        all.iter().find(|key| key.table.oid == target.table.oid && key.name == target.key)
    }
}

/// Returns the primary and business keys of Silver. On the PostgreSQL listener, they have only
/// listed columns.
pub(crate) fn own_keys(metadata: &Metadata<'_>) -> Result<Vec<Key>> {
    let scope = metadata.scope;
    let mut out = Vec::new();
    let is_postgres = scope.session_settings.is_postgres;
    let business =
        is_postgres.then(|| scope.keys.business(&scope.catalog, scope.tenant)).transpose()?;
    for r in metadata.relations.iter().filter(|r| r.schema == SILVER) {
        let primary = scope.keys.primary(&scope.catalog, scope.tenant, &r.name)?;
        let mut unique = vec![primary];
        if let Some(business) = &business {
            unique.extend(business.get(&r.name).cloned());
            unique.retain(|columns| !columns.iter().any(|name| is_hidden(name)));
        }
        unique.retain(|columns| !columns.is_empty());
        for (columns, kind) in unique.into_iter().zip([KeyKind::Primary, KeyKind::Unique]) {
            add(&mut out, r, kind, columns);
        }
    }
    Ok(out)
}

/// Returns all constraints and indexes.
pub(crate) fn keys(metadata: &Metadata<'_>) -> Result<Vec<Key>> {
    let mut out = of_silver(metadata)?;
    out.extend(of_sql_tables(metadata)?);
    Ok(out)
}

fn of_silver(metadata: &Metadata<'_>) -> Result<Vec<Key>> {
    let scope = metadata.scope;
    let mut out = own_keys(metadata)?;
    let silver: Vec<&Relation> = metadata.relations.iter().filter(|r| r.schema == SILVER).collect();
    let named = |name: &str| silver.iter().copied().find(|r| r.name == name);
    let foreign = scope.keys.foreign(&scope.catalog, scope.tenant)?;
    let unique = |all: &[Key], table: &str, column: &String| {
        let is_it = |k: &&Key| k.table.name == table && k.columns == from_ref(column);
        all.iter().filter(|k| k.index.is_some()).find(is_it).map(|key| key.name.clone())
    };
    for key in &foreign {
        let is_known = unique(&out, &key.to_table, &key.to_column).is_some();
        if let Some(r) = named(&key.to_table).filter(|_| !is_known) {
            add(&mut out, r, KeyKind::Unique, vec![key.to_column.clone()]);
        }
    }
    for key in foreign {
        let Some(r) = named(&key.table) else { continue };
        let oid = named(&key.to_table).map_or(0, |to| to.oid);
        let target = Target {
            key: unique(&out, &key.to_table, &key.to_column).unwrap_or_default(),
            table: TableName { oid, schema: SILVER.to_owned(), name: key.to_table },
            columns: vec![key.to_column],
        };
        add(&mut out, r, KeyKind::Foreign(target), vec![key.column]);
    }
    Ok(out)
}

fn add(all: &mut Vec<Key>, table: &Relation, kind: KeyKind, columns: Vec<String>) {
    let name = match &kind {
        KeyKind::Primary => format!("{}_pkey", table.name),
        KeyKind::Foreign(_) => format!("{}_{}_fkey", table.name, columns.join("_")),
        _ => format!("{}_{}_key", table.name, columns.join("_")),
    };
    all.push(Key::new(FIRST_KEY + 2 * all.len() as i64, name, table, kind, columns));
}

/// A foreign key is omitted if the user cannot read the table that it references.
fn of_sql_tables(metadata: &Metadata<'_>) -> Result<Vec<Key>> {
    let views = metadata.scope.saved_views()?;
    let mut oids = Oids::default();
    let mut out = Vec::new();
    let tables = metadata.relations.iter().filter_map(|r| Some((r.sql_table()?, r)));
    let by_key: HashMap<&str, &Relation> = tables.clone().collect();
    for (key, r) in tables {
        for ListedConstraint { name, kind, options, comment } in views.constraints_of(key).named {
            let mut index = None;
            let (kind, columns) = match kind {
                ConstraintKind::Primary(columns) => (KeyKind::Primary, columns),
                ConstraintKind::Unique(columns) => (KeyKind::Unique, columns),
                ConstraintKind::Check(sql) => {
                    let columns = used_columns(r, &sql);
                    (KeyKind::Check(sql), columns)
                }
                ConstraintKind::Foreign(foreign) => {
                    let Some(parent) = by_key.get(foreign.parent.as_str()) else { continue };
                    let table = TableName::from(*parent);
                    let target = Target { table, columns: foreign.referenced, key: foreign.target };
                    (KeyKind::Foreign(target), foreign.columns)
                }
                ConstraintKind::Index(definition) => {
                    index = Some(definition);
                    (KeyKind::Index, Vec::new())
                }
            };
            let new = Key::new(oids.take(r, &name), name, r, kind, columns);
            out.push(Key { index: index.or(new.index), options, comment, ..new });
        }
    }
    Ok(out)
}

/// Returns the columns of a table that an expression names, each once.
fn used_columns(table: &Relation, sql: &str) -> Vec<String> {
    let mut unused: HashSet<&String> =
        table.view.iter().flat_map(|view| &view.columns).map(|(name, _)| name).collect();
    column_uses(sql).into_iter().map(|(name, _)| name).filter(|name| unused.remove(name)).collect()
}
