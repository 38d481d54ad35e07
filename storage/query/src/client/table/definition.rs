//! The metadata tables: their columns, from `columns.txt`, and the generators of their rows.

use std::sync::{Arc, LazyLock};

use arrow_array::RecordBatch;
use arrow_schema::SchemaRef;
use lakewright_storage::error::{Result, StorageError};

use super::{Generator, Metadata, SparseRow};
use crate::client::information;
use crate::client::pg_catalog::{self, catalog_oid, keys, views};
use crate::system::cells::{batch, schema, Cell, Kind};
use crate::table::resolve::Scope;

/// The metadata schemas.
pub(crate) const SCHEMAS: [&str; 2] = ["information_schema", "pg_catalog"];
/// The table that implements the function of the same name.
pub(crate) const KEYWORDS: &str = "pg_get_keywords";

pub(crate) static TABLES: LazyLock<Vec<MetaTable>> = LazyLock::new(|| {
    let blocks = include_str!("columns.txt").split("\n\n").filter(|block| !block.starts_with('#'));
    blocks.filter_map(MetaTable::parse).collect()
});

/// Looks up a table by name, ignoring case.
pub(crate) fn table(schema: &str, name: &str) -> Option<&'static MetaTable> {
    TABLES
        .iter()
        .find(|t| t.name.eq_ignore_ascii_case(name) && t.schema.eq_ignore_ascii_case(schema))
}

/// The definition of a metadata table.
pub(crate) struct MetaTable {
    pub(crate) schema: &'static str,
    pub(crate) name: &'static str,
    /// The name and declared type of each column.
    pub(crate) columns: Vec<(&'static str, &'static str)>,
    flight: Layout,
    postgres: Layout,
    generator: Option<&'static Generator>,
}

/// The columns that the clients of one protocol see.
struct Layout {
    kinds: Vec<(&'static str, Kind)>,
    schema: SchemaRef,
}

impl Layout {
    fn new(columns: &[(&'static str, &'static str)], count: Kind) -> Self {
        let kind = |declared: &str| match declared {
            "bool" => Kind::Flag,
            "int" => Kind::Number,
            "count" => count,
            "real" => Kind::Real,
            "time" => Kind::Time,
            "text[]" => Kind::Texts,
            "int[]" | "int2vector" | "oidvector" => Kind::Numbers,
            _ => Kind::Text,
        };
        let kinds: Vec<_> =
            columns.iter().map(|&(name, declared)| (name, kind(declared))).collect();
        Self { schema: schema(&kinds), kinds }
    }
}

impl MetaTable {
    fn parse(block: &'static str) -> Option<Self> {
        let mut words = block.split_whitespace();
        let (schema, name) = words.next()?.split_once('.')?;
        let shared = words.clone().take_while(|word| *word != "|").count();
        let columns: Vec<_> = words
            .filter(|word| *word != "|")
            .map(|word| word.split_once(':').unwrap_or((word, "text")))
            .collect();
        let generators = [information::TABLES, pg_catalog::TABLES, keys::TABLES, views::TABLES];
        Some(Self {
            schema,
            name,
            flight: Layout::new(&columns[..shared], Kind::Count),
            // An unsigned integer would reach PostgreSQL clients as `numeric`.
            postgres: Layout::new(&columns, Kind::Number),
            columns,
            generator: generators.into_iter().flatten().find(|g| g.name == name),
        })
    }

    fn layout(&self, scope: &Scope) -> &Layout {
        if scope.session_settings.is_postgres {
            &self.postgres
        } else {
            &self.flight
        }
    }

    pub(crate) fn arrow_schema(&self, scope: &Scope) -> SchemaRef {
        Arc::clone(&self.layout(scope).schema)
    }

    /// Returns whether the table describes objects that never exist, such as triggers.
    pub(super) fn is_empty(&self) -> bool {
        self.generator.is_none()
    }

    pub(super) fn read(&self, known: &Metadata<'_>) -> Result<RecordBatch> {
        let default = |column: &(&str, &str)| match *column {
            ("tableoid", _) => Cell::Number(catalog_oid(known, self.name)),
            (_, "bool") => Cell::Flag(false),
            (_, "int") => Cell::Number(0),
            (_, "char") => Cell::Text(String::new()),
            _ => Cell::Null,
        };
        let defaults: Vec<Cell> = self.columns.iter().map(default).collect();
        let given = self.generator.map_or_else(|| Ok(Vec::new()), |g| (g.rows)(known))?;
        let rows = given.into_iter().map(|given| self.fill(defaults.clone(), given));
        batch(&self.layout(known.scope).kinds, &rows.collect::<Result<Vec<_>>>()?)
    }

    fn fill(&self, mut row: Vec<Cell>, given: SparseRow) -> Result<Vec<Cell>> {
        for (name, cell) in given {
            let at = self.columns.iter().position(|(column, _)| *column == name);
            let at = at.ok_or_else(|| {
                StorageError::corrupt(
                    format!("table {}", self.name),
                    format!("column {name} does not exist"),
                )
            })?;
            row[at] = cell;
        }
        Ok(row)
    }
}
