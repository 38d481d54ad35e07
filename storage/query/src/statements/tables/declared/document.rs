//! A SQL table as the files of a configuration declare it: its definition, without rows or IDs.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_proto::quote;
use serde::{Deserialize, Serialize};

use super::sequence::{self, DeclaredSequence};
use crate::planning::client::{pg_type_name, pg_type_named};
use crate::relations::tables::SavedTable;
use crate::relations::tables::definition::{
    ConstraintOptions, Index, IndexPart, ReferentialAction, Timing,
};
use crate::relations::tables::listing::ConstraintKind;
use crate::relations::tables::sequences::{Identity, Placed, ids_in};
use crate::relations::views::Views;
use crate::relations::views::names::key;

/// The types of columns that own a sequence, with the types of their values.
const SERIALS: [(&str, &str); 3] =
    [("smallserial", "smallint"), ("serial", "integer"), ("bigserial", "bigint")];

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Generated {
    Always,
    ByDefault,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct DeclaredColumn {
    pub name: String,
    #[serde(rename = "type")]
    pub sql_type: String,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub not_null: bool,
    /// An expression in SQL.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub default: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub identity: Option<Generated>,
    /// The options of the sequence of a `serial` or identity column.
    #[serde(default, skip_serializing_if = "DeclaredSequence::is_default")]
    pub sequence: DeclaredSequence,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub comment: String,
}

impl DeclaredColumn {
    pub(super) fn is_serial(&self) -> bool {
        self.value_type() != self.sql_type
    }

    /// Returns the type of the values, which for `serial` is `integer`.
    pub(super) fn value_type(&self) -> &str {
        let serial = SERIALS.iter().find(|(name, _)| name.eq_ignore_ascii_case(&self.sql_type));
        serial.map_or(self.sql_type.as_str(), |(_, stored)| stored)
    }
}

/// The declaration of a SQL table.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DeclaredTable {
    /// The schema, unless it is `gold`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub schema: Option<String>,
    /// The unqualified name.
    #[serde(default)]
    pub name: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub(super) description: String,
    pub(super) columns: Vec<DeclaredColumn>,
    /// By name, as `ADD CONSTRAINT name` takes them.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) constraints: BTreeMap<String, String>,
    /// By name: an optional `UNIQUE`, and what follows the table in `CREATE INDEX`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) indexes: BTreeMap<String, String>,
}

impl DeclaredTable {
    /// Returns the key under which the table is stored.
    pub fn key(&self) -> String {
        key(self.schema.as_deref(), &self.name)
    }

    pub(super) fn schema_name(&self) -> &str {
        self.schema.as_deref().filter(|schema| *schema != "public").unwrap_or("gold")
    }

    pub(super) fn qualified(&self) -> String {
        qualified(self.schema_name(), &self.name)
    }

    pub(super) fn column(&self, name: &str) -> Option<&DeclaredColumn> {
        self.columns.iter().find(|column| column.name == name)
    }
}

/// Quotes a name, so that no word that SQL reserves can change a statement's meaning.
pub(super) fn qualified(schema: &str, name: &str) -> String {
    format!("{}.{}", quote::identifier(schema), quote::identifier(name))
}

fn listed(columns: &[String]) -> String {
    Vec::from_iter(columns.iter().map(|name| quote::identifier(name))).join(", ")
}

/// Returns one spelling of a column's type, or `None` if SQL has none.
fn type_of(table: &SavedTable, column: &str) -> Option<String> {
    let cast = table.cast_type(column)?.to_lowercase();
    let is_limited = |name: &&String| name.starts_with("varchar(") || name.starts_with("char(");
    if let Some(limited) = table.type_names.get(column).filter(is_limited) {
        return Some(format!("{limited}{}", if cast.ends_with("[]") { "[]" } else { "" }));
    } else if cast.contains('(') {
        return Some(cast.replace("decimal", "numeric").replace(", ", ",").replace(" (", "("));
    }
    // Without a length, `character` would mean `char(1)`.
    let pg_type = pg_type_named(&cast).filter(|_| !cast.starts_with("bpchar"));
    Some(pg_type.map_or(cast, pg_type_name))
}

fn with_options(mut sql: String, options: ConstraintOptions) -> String {
    sql.extend(options.is_full.then_some(" MATCH FULL"));
    for (event, action) in [(" ON UPDATE ", options.on_update), (" ON DELETE ", options.on_delete)]
    {
        if action != ReferentialAction::NoAction {
            sql.extend([event, action.keywords()]);
        }
    }
    sql + match options.timing {
        Timing::Immediate => "",
        Timing::Deferrable => " DEFERRABLE",
        Timing::Deferred => " DEFERRABLE INITIALLY DEFERRED",
    }
}

fn index_text(index: &Index) -> String {
    let part = |part: &IndexPart| {
        let order = match (part.is_descending, part.nulls_first) {
            (false, false) => "",
            (false, true) => " NULLS FIRST",
            (true, false) => " DESC NULLS LAST",
            (true, true) => " DESC",
        };
        format!("{} {}", part.sql, part.class).trim_end().to_owned() + order
    };
    let mut words = Vec::from_iter(index.is_unique.then(|| "UNIQUE".to_owned()));
    words
        .extend((index.method != Index::DEFAULT_METHOD).then(|| format!("USING {}", index.method)));
    words.push(format!("({})", Vec::from_iter(index.parts.iter().map(part)).join(", ")));
    if !index.included.is_empty() {
        words.push(format!("INCLUDE ({})", index.included.join(", ")));
    }
    words.extend(index.condition.as_ref().map(|condition| format!("WHERE {condition}")));
    words.join(" ")
}

impl Views {
    /// Returns the declarations of the tables by key, except those with a type that SQL cannot name.
    pub fn declared_tables(&self) -> BTreeMap<String, DeclaredTable> {
        let declared = |key: &String| Some((key.clone(), self.declared_table(key)?));
        self.tables().filter_map(|(key, _)| declared(key)).collect()
    }

    /// Returns whether a transaction has created a table, or changed its rows or columns.
    pub fn has_changed_tables(&self) -> bool {
        self.tables().any(|(_, table)| table.rows().is_some())
    }

    /// Returns the declaration of the table with a key.
    pub fn declared_table(&self, key: &str) -> Option<DeclaredTable> {
        let table = self.table(key)?;
        let rules = self.constraints_of(key);
        let (schema, name) = table.address(key);
        let mut declared = DeclaredTable {
            schema: (!["gold", "public"].contains(&schema)).then(|| schema.to_owned()),
            name: name.to_owned(),
            description: table.description.clone(),
            columns: Vec::new(),
            constraints: BTreeMap::new(),
            indexes: BTreeMap::new(),
        };
        for (column, _) in &table.columns {
            let not_null = rules.not_null.contains(column);
            declared.columns.push(self.declared_column(key, table, column, not_null)?);
        }
        for rule in rules.named {
            let sql = match &rule.kind {
                ConstraintKind::Index(index) => {
                    declared.indexes.insert(rule.name, index_text(index));
                    continue;
                }
                ConstraintKind::Primary(columns) => format!("PRIMARY KEY ({})", listed(columns)),
                ConstraintKind::Unique(columns) => format!("UNIQUE ({})", listed(columns)),
                ConstraintKind::Check(condition) => format!("CHECK ({condition})"),
                ConstraintKind::Foreign(link) => {
                    let (schema, name) = self.table(&link.parent)?.address(&link.parent);
                    format!(
                        "FOREIGN KEY ({}) REFERENCES {} ({})",
                        listed(&link.columns),
                        qualified(schema, name),
                        listed(&link.referenced)
                    )
                }
            };
            declared.constraints.insert(rule.name, with_options(sql, rule.options));
        }
        Some(declared)
    }

    fn declared_column(
        &self,
        key: &str,
        table: &SavedTable,
        name: &str,
        not_null: bool,
    ) -> Option<DeclaredColumn> {
        let regclass = |placed: &Placed| qualified(&placed.schema, &placed.sequence.name);
        let mut column = DeclaredColumn {
            name: name.to_owned(),
            sql_type: type_of(table, name)?,
            not_null,
            default: self.shown_default(key, name, regclass),
            identity: None,
            sequence: DeclaredSequence::default(),
            comment: table.comments.get(name).cloned().unwrap_or_default(),
        };
        let mut owned = table.definition.owned.iter();
        let generator = owned.find(|sequence| {
            sequence.column.as_deref() == Some(name) && table.generator(name) == Some(&sequence.id)
        });
        let Some(generator) = generator else { return Some(column) };
        column.identity = generator.identity.map(|identity| match identity {
            Identity::Always => Generated::Always,
            Identity::ByDefault => Generated::ByDefault,
        });
        if column.identity.is_none() {
            let (serial, _) = SERIALS.iter().find(|(_, stored)| *stored == column.sql_type)?;
            (*serial).clone_into(&mut column.sql_type);
        }
        column.default = None;
        column.sequence = DeclaredSequence::of_column(generator);
        Some(column)
    }

    /// Returns what a relation needs: the relations that it reads or references, as `gold.KEY` or
    /// `schema.name`, and the sequences of their defaults.
    pub fn needs_of(&self, key: &str) -> (BTreeSet<String>, BTreeSet<String>) {
        let mut relations = BTreeSet::new();
        let mut sequences = BTreeSet::new();
        let mut pending = vec![key.to_owned()];
        while let Some(key) = pending.pop() {
            let Some(relation) = self.all.get(&key) else { continue };
            let mut reads = relation.reads().clone();
            for rule in self.constraints_of(&key).named {
                if let ConstraintKind::Foreign(link) = rule.kind {
                    reads.insert(format!("gold.{}", link.parent));
                }
            }
            let defaults =
                relation.table_definition().into_iter().flat_map(|t| t.defaults.values());
            let used =
                defaults.flat_map(|sql| ids_in(sql)).filter_map(|id| self.sequence_with_id(id));
            sequences.extend(used.map(|placed| sequence::title(&placed)));
            for read in reads {
                let next = read.strip_prefix("gold.").map(str::to_owned);
                if relations.insert(read) {
                    pending.extend(next);
                }
            }
        }
        (relations, sequences)
    }
}
