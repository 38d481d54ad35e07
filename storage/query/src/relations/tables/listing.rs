//! Lists a table's constraints and indexes by kind, whichever release has stored them.

use std::collections::{BTreeMap, BTreeSet};

use super::SavedTable;
use super::constraints::{Located, column_named};
use super::definition::{Constraint, ConstraintOptions, Index, IndexPart};
use crate::relations::views::Views;

/// The constraints and indexes of a table.
#[derive(Clone, Debug, Default)]
pub(crate) struct TableConstraints {
    /// The columns that cannot be null.
    pub not_null: BTreeSet<String>,
    /// The others, in the order of their names. The length of a `varchar(n)` belongs to its type.
    pub named: Vec<ListedConstraint>,
}

#[derive(Clone, Debug)]
pub(crate) struct ListedConstraint {
    pub name: String,
    pub kind: ConstraintKind,
    pub options: ConstraintOptions,
    pub comment: Option<String>,
}

/// Columns are given by their names, without quotes.
#[derive(Clone, Debug)]
pub(crate) enum ConstraintKind {
    Primary(Vec<String>),
    Unique(Vec<String>),
    /// The condition, in SQL.
    Check(String),
    Foreign(ForeignKey),
    /// An index that no constraint implies.
    Index(Index),
}

#[derive(Clone, Debug)]
pub(crate) struct ForeignKey {
    pub columns: Vec<String>,
    /// The key of the referenced table.
    pub parent: String,
    /// The referenced columns, in the same order.
    pub referenced: Vec<String>,
    /// The name of the referenced constraint or index.
    pub target: String,
}

fn columns_named(key: &[String]) -> Option<Vec<String>> {
    key.iter().map(|sql| column_named(sql)).collect()
}

fn unique_index(key: &[String]) -> ConstraintKind {
    let part = |sql: &String| IndexPart { sql: sql.clone(), ..IndexPart::default() };
    ConstraintKind::Index(Index {
        is_unique: true,
        method: Index::DEFAULT_METHOD.to_owned(),
        parts: key.iter().map(part).collect(),
        ..Index::default()
    })
}

impl Views {
    /// Returns the constraints and indexes of the relation with this key. A view has none.
    pub(crate) fn constraints_of(&self, key: &str) -> TableConstraints {
        self.table(key).map(|table| self.listed(key, table)).unwrap_or_default()
    }

    fn listed(&self, key: &str, view: &SavedTable) -> TableConstraints {
        let table = &view.definition;
        let mut kinds = BTreeMap::new();
        let mut not_null = BTreeSet::new();
        for (name, named) in &table.named {
            let kind = match &named.constraint {
                Constraint::Unique(key) if named.is_primary => Some(
                    columns_named(key).map_or_else(|| unique_index(key), ConstraintKind::Primary),
                ),
                // Earlier releases store a unique index like a constraint.
                Constraint::Unique(key) if name.ends_with("_idx") => Some(unique_index(key)),
                other => self.kind(other),
            };
            kinds.extend(kind.map(|kind| (name.clone(), kind)));
        }
        for (name, index) in &table.indexes {
            kinds.insert(name.clone(), ConstraintKind::Index(index.clone()));
        }
        for constraint in table.unnamed() {
            if let Some(column) = constraint.required_column() {
                not_null.insert(column);
                continue;
            }
            let is_length = view.type_names.keys().any(|column| constraint.is_length_of(column));
            let Some(kind) = self.kind(constraint).filter(|_| !is_length) else { continue };
            let stem = match &kind {
                ConstraintKind::Unique(columns) => format!("{}_key", columns.join("_")),
                ConstraintKind::Index(_) => "expr_idx".to_owned(),
                _ => "check".to_owned(),
            };
            let stem = format!("{}_{stem}", view.address(key).1);
            let name = free_name(&stem, |name| kinds.contains_key(name));
            kinds.insert(name, kind);
        }
        let listed = |(name, kind): (String, ConstraintKind)| ListedConstraint {
            options: table.named.get(&name).map(|named| named.options).unwrap_or_default(),
            comment: table.remarks.get(&name).cloned(),
            name,
            kind,
        };
        TableConstraints { not_null, named: kinds.into_iter().map(listed).collect() }
    }

    /// Returns `None` for a foreign key that has ended.
    fn kind(&self, constraint: &Constraint) -> Option<ConstraintKind> {
        Some(match constraint {
            Constraint::Check(sql) => ConstraintKind::Check(sql.clone()),
            Constraint::Unique(key) => {
                columns_named(key).map_or_else(|| unique_index(key), ConstraintKind::Unique)
            }
            Constraint::Foreign { columns, target } => {
                let Located { table, name, constraint } = self.constraint(target)?;
                let Constraint::Unique(referenced) = constraint else { return None };
                ConstraintKind::Foreign(ForeignKey {
                    columns: columns_named(columns)?,
                    parent: table.to_owned(),
                    referenced: columns_named(referenced)?,
                    target: name.to_owned(),
                })
            }
        })
    }
}

/// Appends a number to a name while it is taken, as PostgreSQL does.
pub(crate) fn free_name(stem: &str, is_taken: impl Fn(&str) -> bool) -> String {
    let mut name = stem.to_owned();
    let mut number = 0;
    while is_taken(&name) {
        number += 1;
        name = format!("{stem}{number}");
    }
    name
}
