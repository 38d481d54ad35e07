//! `information_schema`: the tenant's schemas, tables and columns.

mod keys;

use std::sync::Arc;

use arrow_schema::{DataType, SchemaRef};
use datafusion::catalog::information_schema::InformationSchemaProvider;
use datafusion::catalog::{MemoryCatalogProviderList, SchemaProvider as _, TableProvider};
use datafusion::common::ScalarValue;
use datafusion::datasource::{provider_as_source, ViewTable};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{lit, Expr, LogicalPlanBuilder};
use lakewright_proto::Layer;
use lakewright_storage::error::Result;
use lakewright_storage::table::stored_schema::query_schema;

use super::pg_catalog::keys::{is_required, own_keys};
use super::pg_catalog::policies;
use super::relations::{schemas, Relation};
use super::table::{Generator, Metadata, SparseRow};
use super::types;
use crate::relations::system::cells::{maybe, maybe_number, text, Cell};

/// The schema name.
pub(super) const NAME: &str = "information_schema";
/// The tables that DataFusion provides, which describe functions and engine settings.
pub(super) const ENGINE_TABLES: [&str; 3] = ["df_settings", "routines", "parameters"];

/// Looks up a table that DataFusion provides, and adds the `standard` columns that it lacks.
pub(super) async fn of_engine(
    name: &str,
    standard: Option<SchemaRef>,
) -> DfResult<Option<Arc<dyn TableProvider>>> {
    if !ENGINE_TABLES.iter().any(|known| known.eq_ignore_ascii_case(name)) {
        return Ok(None);
    }
    let engine = InformationSchemaProvider::new(Arc::new(MemoryCatalogProviderList::new()));
    let (table, standard) = match (engine.table(name).await?, standard) {
        (Some(table), Some(standard)) => (table, standard),
        (table, _) => return Ok(table),
    };
    let scan = LogicalPlanBuilder::scan(name, provider_as_source(table), None)?;
    let mut columns: Vec<Expr> = scan.schema().columns().into_iter().map(Expr::Column).collect();
    for field in standard.fields() {
        if !scan.schema().has_column_with_unqualified_name(field.name()) {
            columns.push(lit(ScalarValue::try_from(field.data_type())?).alias(field.name()));
        }
    }
    Ok(Some(Arc::new(ViewTable::new(scan.project(columns)?.build()?, None))))
}

pub(super) static TABLES: &[Generator] = &[
    Generator { name: "tables", rows: tables },
    Generator {
        name: "views",
        rows: |known| {
            let row = |r: &Relation| {
                let sql = &r.query()?.sql;
                Some(vec![
                    ("table_catalog", text(&known.scope.slug)),
                    ("table_schema", text(&r.schema)),
                    ("table_name", text(&r.name)),
                    ("definition", text(sql)),
                    ("view_definition", text(sql)),
                ])
            };
            Ok(listed(known).filter_map(row).collect())
        },
    },
    Generator { name: "columns", rows: columns },
    Generator { name: "schemata", rows: schemata },
    Generator { name: "table_constraints", rows: keys::constraints },
    Generator { name: "key_column_usage", rows: keys::key_columns },
    Generator { name: "referential_constraints", rows: keys::references },
    Generator { name: "constraint_column_usage", rows: keys::used_columns },
    Generator { name: "table_privileges", rows: privileges },
    Generator { name: "role_table_grants", rows: privileges },
    Generator { name: "column_privileges", rows: column_privileges },
    Generator { name: "role_column_grants", rows: column_privileges },
    Generator {
        name: "enabled_roles",
        rows: |known| Ok(vec![vec![("role_name", text(&known.scope.session_settings.user))]]),
    },
    Generator {
        name: "information_schema_catalog_name",
        rows: |known| Ok(vec![vec![("catalog_name", text(&known.scope.slug))]]),
    },
    Generator {
        name: "character_sets",
        rows: |_| {
            Ok(vec![vec![
                ("character_set_name", text("UTF8")),
                ("character_repertoire", text("UCS")),
                ("form_of_use", text("UTF8")),
            ]])
        },
    },
];

/// Omits `pg_catalog`, which would clutter table listings. PostgreSQL also omits materialized
/// views, so its clients add them from `pg_class` and would see them twice.
fn listed<'a>(known: &'a Metadata<'a>) -> impl Iterator<Item = &'a Relation> {
    let is_postgres = known.scope.session_settings.is_postgres;
    known
        .relations
        .iter()
        .filter(move |r| r.schema != "pg_catalog" && !(is_postgres && r.kind() == "m"))
}

fn grant(known: &Metadata<'_>, r: &Relation, to: &str, last: (&'static str, Cell)) -> SparseRow {
    vec![
        ("grantor", text(&known.scope.session_settings.user)),
        ("grantee", text(to)),
        ("table_catalog", text(&known.scope.slug)),
        ("table_schema", text(&r.schema)),
        ("table_name", text(&r.name)),
        ("privilege_type", text("SELECT")),
        ("is_grantable", text("NO")),
        last,
    ]
}

fn privileges(known: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let (readers, mut out) = (policies::readers(known.scope)?, Vec::new());
    let user = &known.scope.session_settings.user;
    for r in listed(known) {
        let others = readers.get(&(r.schema.clone(), r.name.clone())).into_iter().flatten();
        for to in others.filter(|name| *name != user).chain([user]) {
            out.push(grant(known, r, to, ("with_hierarchy", text("YES"))));
        }
    }
    Ok(out)
}

fn column_privileges(known: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let mut out = Vec::new();
    for r in listed(known).filter(|r| r.schema != NAME) {
        for field in r.columns(known.scope)?.fields() {
            out.push(grant(
                known,
                r,
                &known.scope.session_settings.user,
                ("column_name", text(field.name())),
            ));
        }
    }
    Ok(out)
}

fn tables(known: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let (catalog, is_postgres) = (&known.scope.slug, known.scope.session_settings.is_postgres);
    let row = |schema: &str, name: &str, is_view: bool| {
        let kind = if is_view || (is_postgres && schema == NAME) {
            "VIEW"
        } else if !is_postgres && (schema == Layer::System.as_str() || schema == NAME) {
            "SYSTEM TABLE"
        } else {
            "BASE TABLE"
        };
        vec![
            ("table_catalog", text(catalog)),
            ("table_schema", text(schema)),
            ("table_name", text(name)),
            ("table_type", text(kind)),
            ("is_insertable_into", text("NO")),
            ("is_typed", text("NO")),
        ]
    };
    let own =
        listed(known).filter(|r| r.schema != NAME || !ENGINE_TABLES.contains(&r.name.as_str()));
    let own = own.map(|r| row(&r.schema, &r.name, r.query().is_some()));
    Ok(own.chain(ENGINE_TABLES.iter().map(|name| row(NAME, name, false))).collect())
}

fn schemata(known: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let mut names = schemas(known.scope)?;
    names.retain(|name| name != NAME && name != "pg_catalog");
    names.sort_unstable();
    let row =
        |name: String| vec![("catalog_name", text(&known.scope.slug)), ("schema_name", text(name))];
    Ok(names.into_iter().map(row).collect())
}

fn columns(known: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let (keys, mut out) = (own_keys(known)?, Vec::new());
    for r in listed(known).filter(|r| r.schema != NAME) {
        let stored = r.columns(known.scope)?;
        for ((field, stored), at) in
            query_schema(&stored).fields().iter().zip(stored.fields()).zip(1i64..)
        {
            let (oid, modifier) = r.type_of(known.scope, stored);
            let name = types::name(oid);
            let (precision, radix, scale) = match name.as_deref() {
                _ if (oid, modifier) == types::of(field.data_type()) => digits(field.data_type()),
                Some("int2") => digits(&DataType::Int16),
                Some("int4") => digits(&DataType::Int32),
                Some("float4") => digits(&DataType::Float32),
                other => (None, (other == Some("numeric")).then_some(10), None),
            };
            let length = (types::is_string(oid) && modifier > 0).then_some(modifier - 4);
            // DataFusion's client dialects expect the Arrow type name.
            let type_name = match known.scope.session_settings.is_postgres {
                true => text(types::by_oid(oid).map_or("ARRAY", |t| t.sql_name)),
                false => text(field.data_type()),
            };
            let second_digits = match field.data_type() {
                DataType::Date32 | DataType::Date64 => Some(0),
                other => other.is_temporal().then_some(6),
            };
            out.push(vec![
                ("table_catalog", text(&known.scope.slug)),
                ("table_schema", text(&r.schema)),
                ("table_name", text(&r.name)),
                ("column_name", text(field.name())),
                ("ordinal_position", Cell::Number(at)),
                ("is_nullable", text(if is_required(&keys, r.oid, field) { "NO" } else { "YES" })),
                ("data_type", type_name),
                ("datetime_precision", maybe_number(second_digits)),
                ("numeric_precision", maybe_number(precision)),
                ("numeric_precision_radix", maybe_number(radix)),
                ("numeric_scale", maybe_number(scale)),
                ("udt_catalog", text(&known.scope.slug)),
                ("udt_schema", text("pg_catalog")),
                ("udt_name", maybe(name)),
                ("character_maximum_length", maybe_number(length)),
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
