//! The metadata tables: their columns, from `columns.txt`, and the generators of their rows.

use std::collections::HashMap;
use std::sync::{Arc, LazyLock};

use arrow::compute::cast;
use arrow_array::{RecordBatch, RecordBatchOptions};
use arrow_schema::{DataType, Field, IntervalUnit, Schema, SchemaRef};
use datafusion::logical_expr::Expr;
use lakewright_proto::sql_type::SqlType;
use lakewright_sql::declared::OID;
use lakewright_storage::error::{Result, StorageError};

use super::{Generator, Metadata, SparseRow};
use crate::planning::client::information;
use crate::planning::client::pg_catalog::{self, indexes, sequences, server, views};
use crate::relations::scope::Scope;
use crate::relations::system::cells::{Cell, Kind, batch, number, schema};

/// The metadata schemas.
pub(crate) const SCHEMAS: [&str; 2] = ["information_schema", "pg_catalog"];
/// The table that implements the function of the same name.
pub(crate) const KEYWORDS: &str = "pg_get_keywords";
/// PostgreSQL's system catalogs have lower OIDs than its system views.
pub(crate) const FIRST_VIEW: i64 = 10_000;

pub(crate) static TABLES: LazyLock<Vec<MetaTable>> = LazyLock::new(|| {
    let blocks = include_str!("columns.txt").split("\n\n").filter(|block| !block.starts_with('#'));
    blocks.filter_map(MetaTable::parse).collect()
});

/// Looks up a table by name, ignoring case.
pub(crate) fn table(schema: &str, name: &str) -> Option<&'static MetaTable> {
    static BY_NAME: LazyLock<HashMap<&str, &MetaTable>> =
        LazyLock::new(|| TABLES.iter().map(|table| (table.name, table)).collect());
    let named = BY_NAME.get(name.to_ascii_lowercase().as_str()).copied();
    named.filter(|table| table.schema.eq_ignore_ascii_case(schema))
}

/// The name and declared type of a column.
type Column = (&'static str, &'static str);

/// The definition of a metadata table.
pub(crate) struct MetaTable {
    pub(crate) schema: &'static str,
    pub(crate) name: &'static str,
    pub(crate) oid: i64,
    pub(crate) columns: Vec<Column>,
    /// The last of `columns`, which `*` omits.
    pub(crate) system_columns: &'static [Column],
    /// Tells the planner which columns PostgreSQL declares with narrower types.
    pub(super) narrow: HashMap<String, Expr>,
    flight: Layout,
    postgres: Layout,
    generator: Option<&'static Generator>,
}

/// The columns that the clients of one protocol see.
struct Layout {
    kinds: Vec<(&'static str, Kind)>,
    schema: SchemaRef,
    /// The columns that the catalog lists, with their declared types.
    listed: SchemaRef,
}

impl Layout {
    fn new(columns: &[Column], hidden: usize, count: Kind) -> Self {
        let kind = |declared: &str| match declared {
            "bool" => Kind::Flag,
            "int" | "int2" | "int4" | "oid" | "xid" => Kind::Number,
            "count" => count,
            "real" => Kind::Real,
            "time" => Kind::Time,
            "text[]" => Kind::Texts,
            "int[]" | "int2vector" | "oidvector" => Kind::Numbers,
            _ => Kind::Text,
        };
        let kinds: Vec<_> =
            columns.iter().map(|&(name, declared)| (name, kind(declared))).collect();
        let mut fields = Vec::new();
        let mut listed = Vec::new();
        for (field, &(name, declared)) in schema(&kinds).fields().iter().zip(columns) {
            let field = match declared {
                "interval" => {
                    Field::new(name, DataType::Interval(IntervalUnit::MonthDayNano), true)
                }
                _ => field.as_ref().clone(),
            };
            let narrow = match declared {
                "int2" => Some(SqlType::SmallInt.to_string()),
                "int4" | "count" => Some(SqlType::Integer.to_string()),
                "oid" => Some(OID.to_owned()),
                _ => None,
            };
            let metadata = narrow.map(|narrow| (SqlType::KEY.to_owned(), narrow));
            listed.push(field.clone().with_metadata(metadata.into_iter().collect()));
            fields.push(field);
        }
        listed.truncate(listed.len() - hidden);
        Self { kinds, schema: Arc::new(Schema::new(fields)), listed: Arc::new(Schema::new(listed)) }
    }
}

impl MetaTable {
    fn parse(block: &'static str) -> Option<Self> {
        let mut words = block.split_whitespace();
        let (schema, name) = words.next()?.split_once('.')?;
        let oid: i64 = words.next()?.parse().ok()?;
        let system_columns: &'static [Column] = match oid {
            // Drivers for PostgreSQL 11 and earlier read `relhasoids`.
            _ if name == "pg_class" => {
                &[("tableoid", "oid"), ("xmin", "xid"), ("relhasoids", "bool")]
            }
            1..FIRST_VIEW => &[("tableoid", "oid"), ("xmin", "xid")],
            _ => &[],
        };
        let hidden = system_columns.len();
        let shared = words.clone().take_while(|word| *word != "|").count() + hidden;
        let columns: Vec<_> = words
            .filter(|word| *word != "|")
            .map(|word| word.split_once(':').unwrap_or((word, "text")))
            .chain(system_columns.iter().copied())
            .collect();
        let generators = [
            information::TABLES,
            pg_catalog::TABLES,
            indexes::TABLES,
            sequences::TABLES,
            server::TABLES,
            views::TABLES,
        ];
        // An unsigned integer would reach PostgreSQL clients as `numeric`.
        let postgres = Layout::new(&columns, hidden, Kind::Number);
        Some(Self {
            schema,
            name,
            oid,
            system_columns,
            narrow: lakewright_sql::declared::defaults(&postgres.listed),
            flight: Layout::new(&columns[..shared], hidden, Kind::Count),
            postgres,
            columns,
            generator: generators.into_iter().flatten().find(|g| g.name == name),
        })
    }

    fn layout(&self, scope: &Scope) -> &Layout {
        if scope.session_settings.is_postgres { &self.postgres } else { &self.flight }
    }

    /// Returns whether the session's protocol has the table.
    pub(crate) fn exists(&self, scope: &Scope) -> bool {
        !self.layout(scope).kinds.is_empty()
    }

    pub(crate) fn arrow_schema(&self, scope: &Scope) -> SchemaRef {
        Arc::clone(&self.layout(scope).schema)
    }

    pub(crate) fn listed_columns(&self, scope: &Scope) -> SchemaRef {
        Arc::clone(&self.layout(scope).listed)
    }

    /// Returns whether the table describes objects that never exist, such as triggers.
    pub(super) fn is_empty(&self) -> bool {
        self.generator.is_none()
    }

    /// Returns whether its rows depend on the tenant's relations.
    pub(super) fn lists_relations(&self) -> bool {
        server::TABLES.iter().all(|generator| generator.name != self.name)
    }

    /// Generates the columns at these positions.
    pub(super) fn read(
        &self,
        metadata: &Metadata<'_>,
        projection: &[usize],
    ) -> Result<RecordBatch> {
        let default = |at: &usize| match self.columns[*at] {
            ("tableoid", _) => Cell::Number(self.oid),
            // Every row appears new, so a client that refreshes by age misses no change.
            ("xmin", _) => number(metadata.scope.version),
            (_, "bool") => Cell::Flag(false),
            (_, "int" | "int2" | "int4" | "oid" | "xid") => Cell::Number(0),
            (_, "char") => Cell::Text(String::new()),
            _ => Cell::Null,
        };
        let layout = self.layout(metadata.scope);
        let kinds: Vec<_> = projection.iter().map(|at| layout.kinds[*at]).collect();
        let generated = self.generator.map_or_else(|| Ok(Vec::new()), |g| (g.rows)(metadata))?;
        let is_unknown = |name: &str| self.columns.iter().all(|column| column.0 != name);
        if let Some((name, _)) = generated.iter().take(1).flatten().find(|cell| is_unknown(cell.0))
        {
            let what = format!("table {}", self.name);
            return Err(StorageError::corrupt(what, format!("column {name} does not exist")));
        }
        let defaults: Vec<Cell> = projection.iter().map(default).collect();
        let fill = |cells: SparseRow| {
            let mut row = defaults.clone();
            for (name, cell) in cells {
                if let Some(at) = kinds.iter().position(|(column, _)| *column == name) {
                    row[at] = cell;
                }
            }
            row
        };
        let rows = batch(&kinds, &generated.into_iter().map(fill).collect::<Vec<_>>())?;
        // Intervals are generated as text.
        let schema = layout.schema.project(projection)?;
        let mut columns = Vec::new();
        for (values, field) in rows.columns().iter().zip(schema.fields()) {
            columns.push(cast(values, field.data_type())?);
        }
        let options = RecordBatchOptions::new().with_row_count(Some(rows.num_rows()));
        Ok(RecordBatch::try_new_with_options(Arc::new(schema), columns, &options)?)
    }
}
