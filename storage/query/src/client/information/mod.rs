//! `information_schema`: the tenant's schemas, tables and columns.

pub(crate) mod keys;

use std::sync::Arc;

use arrow_schema::DataType;
use datafusion::catalog::information_schema::InformationSchemaProvider;
use datafusion::catalog::{MemoryCatalogProviderList, SchemaProvider as _, TableProvider};
use datafusion::error::Result as DfResult;
use lakewright_proto::Layer;
use lakewright_storage::error::Result;
use Kind::{Count, Text};

use super::relations::{schemas, Relation};
use super::table::{MetaTable, Metadata, SparseRow};
use super::types;
use crate::system::cells::{maybe, maybe_number, text, Cell, Kind};

/// The schema name.
pub(super) const NAME: &str = "information_schema";
/// The tables that DataFusion provides, which describe functions and engine settings.
pub(super) const ENGINE_TABLES: [&str; 3] = ["df_settings", "routines", "parameters"];

/// Looks up a table that DataFusion provides.
pub(super) async fn of_engine(name: &str) -> DfResult<Option<Arc<dyn TableProvider>>> {
    if !ENGINE_TABLES.iter().any(|known| known.eq_ignore_ascii_case(name)) {
        return Ok(None);
    }
    InformationSchemaProvider::new(Arc::new(MemoryCatalogProviderList::new())).table(name).await
}

pub(super) static TABLES: [MetaTable; 8] = [
    MetaTable {
        name: "tables",
        columns: &[
            ("table_catalog", Text),
            ("table_schema", Text),
            ("table_name", Text),
            ("table_type", Text),
        ],
        rows: tables,
    },
    MetaTable {
        name: "views",
        columns: &[
            ("table_catalog", Text),
            ("table_schema", Text),
            ("table_name", Text),
            ("definition", Text),
            ("view_definition", Text),
        ],
        rows: |known| {
            let row = |r: &Relation| {
                let sql = &r.view.as_ref()?.sql;
                Some(vec![
                    ("table_catalog", text(&known.scope.slug)),
                    ("table_schema", text(r.schema)),
                    ("table_name", text(&r.name)),
                    ("definition", text(sql)),
                    ("view_definition", text(sql)),
                ])
            };
            Ok(known.relations.iter().filter_map(row).collect())
        },
    },
    MetaTable { name: "columns", columns: COLUMNS, rows: columns },
    MetaTable { name: "schemata", columns: SCHEMATA, rows: schemata },
    MetaTable { name: "table_constraints", columns: keys::CONSTRAINTS, rows: keys::constraints },
    MetaTable { name: "key_column_usage", columns: keys::KEY_COLUMNS, rows: keys::key_columns },
    MetaTable {
        name: "referential_constraints",
        columns: keys::REFERENCES,
        rows: keys::references,
    },
    MetaTable {
        name: "constraint_column_usage",
        columns: keys::USED_COLUMNS,
        rows: keys::used_columns,
    },
];

/// Omits `pg_catalog`, which would clutter table listings.
fn tables(known: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let catalog = &known.scope.slug;
    let row = |schema: &str, name: &str, is_view: bool| {
        let kind = if is_view {
            "VIEW"
        } else if schema == Layer::System.as_str() || schema == NAME {
            "SYSTEM TABLE"
        } else {
            "BASE TABLE"
        };
        vec![
            ("table_catalog", text(catalog)),
            ("table_schema", text(schema)),
            ("table_name", text(name)),
            ("table_type", text(kind)),
        ]
    };
    let own = known
        .relations
        .iter()
        .filter(|r| r.schema != "pg_catalog")
        .map(|r| row(r.schema, &r.name, r.view.is_some()));
    Ok(own.chain(ENGINE_TABLES.iter().map(|name| row(NAME, name, false))).collect())
}

const SCHEMATA: &[(&str, Kind)] = &[
    ("catalog_name", Text),
    ("schema_name", Text),
    ("schema_owner", Text),
    ("default_character_set_catalog", Text),
    ("default_character_set_schema", Text),
    ("default_character_set_name", Text),
    ("sql_path", Text),
];

fn schemata(known: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let mut names: Vec<&str> = schemas()
        .map(|(name, _)| name)
        .filter(|name| ![NAME, "pg_catalog"].contains(name))
        .collect();
    names.sort_unstable();
    let row = |name: &str| {
        let mut row: SparseRow = SCHEMATA.iter().map(|(column, _)| (*column, Cell::Null)).collect();
        row.extend([("catalog_name", text(&known.scope.slug)), ("schema_name", text(name))]);
        row
    };
    Ok(names.into_iter().map(row).collect())
}

const COLUMNS: &[(&str, Kind)] = &[
    ("table_catalog", Text),
    ("table_schema", Text),
    ("table_name", Text),
    ("column_name", Text),
    ("ordinal_position", Count),
    ("column_default", Text),
    ("is_nullable", Text),
    ("data_type", Text),
    ("character_maximum_length", Count),
    ("character_octet_length", Count),
    ("numeric_precision", Count),
    ("numeric_precision_radix", Count),
    ("numeric_scale", Count),
    ("datetime_precision", Count),
    ("interval_type", Text),
    ("udt_catalog", Text),
    ("udt_schema", Text),
    ("udt_name", Text),
    ("is_identity", Text),
    ("is_generated", Text),
    ("is_updatable", Text),
];

fn columns(known: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let mut out = Vec::new();
    for r in known.relations.iter().filter(|r| ![NAME, "pg_catalog"].contains(&r.schema)) {
        for (field, at) in r.types()?.fields().iter().zip(1i64..) {
            let (precision, radix, scale) = digits(field.data_type());
            out.push(vec![
                ("table_catalog", text(&known.scope.slug)),
                ("table_schema", text(r.schema)),
                ("table_name", text(&r.name)),
                ("column_name", text(field.name())),
                ("ordinal_position", Cell::Number(at)),
                ("column_default", Cell::Null),
                ("is_nullable", text(if field.is_nullable() { "YES" } else { "NO" })),
                // DataFusion client dialects expect the Arrow type name here. The PostgreSQL name
                // is in `udt_name`.
                ("data_type", text(field.data_type())),
                ("numeric_precision", maybe_number(precision)),
                ("numeric_precision_radix", maybe_number(radix)),
                ("numeric_scale", maybe_number(scale)),
                ("interval_type", Cell::Null),
                ("udt_catalog", text(&known.scope.slug)),
                ("udt_schema", text("pg_catalog")),
                ("udt_name", maybe(types::name(types::of(field.data_type()).0))),
                ("is_identity", text("NO")),
                ("is_generated", text("NEVER")),
                ("is_updatable", text("NO")),
            ]);
        }
    }
    Ok(out)
}

/// Returns the precision, radix and scale of a numeric type.
fn digits(data_type: &DataType) -> (Option<i64>, Option<i64>, Option<i64>) {
    match data_type {
        DataType::Int8 | DataType::UInt8 => (Some(8), Some(2), Some(0)),
        DataType::Int16 | DataType::UInt16 => (Some(16), Some(2), Some(0)),
        DataType::Int32 | DataType::UInt32 => (Some(32), Some(2), Some(0)),
        DataType::Int64 | DataType::UInt64 => (Some(64), Some(2), Some(0)),
        DataType::Float32 => (Some(24), Some(2), None),
        DataType::Float64 => (Some(53), Some(2), None),
        DataType::Decimal32(p, s)
        | DataType::Decimal64(p, s)
        | DataType::Decimal128(p, s)
        | DataType::Decimal256(p, s) => (Some(i64::from(*p)), Some(10), Some(i64::from(*s))),
        _ => (None, None, None),
    }
}
