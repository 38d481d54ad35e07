//! `information_schema`: the tenant's schemas, tables and columns.

mod columns;
mod keys;

use std::sync::Arc;

use arrow_schema::SchemaRef;
use datafusion::catalog::information_schema::InformationSchemaProvider;
use datafusion::catalog::{MemoryCatalogProviderList, SchemaProvider as _, TableProvider};
use datafusion::common::ScalarValue;
use datafusion::datasource::{ViewTable, provider_as_source};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Expr, LogicalPlanBuilder, lit};
use lakewright_proto::Layer;
use lakewright_storage::error::Result;

use super::pg_catalog::policies;
use super::relations::{Relation, schemas};
use super::table::{Generator, Metadata, SparseRow};
use crate::relations::access::privileges::WRITE_PRIVILEGES;
use crate::relations::system::cells::{Cell, text};

/// The schema name.
pub(super) const NAME: &str = "information_schema";
/// The tables that DataFusion provides, which describe functions and engine settings.
pub(super) const ENGINE_TABLES: [&str; 3] = ["df_settings", "routines", "parameters"];

/// Looks up a table that DataFusion provides, and adds the `standard` columns that it lacks.
pub(super) async fn of_engine(
    name: &str,
    standard: Option<SchemaRef>,
) -> DfResult<Option<Arc<dyn TableProvider>>> {
    if !ENGINE_TABLES.iter().any(|table_name| table_name.eq_ignore_ascii_case(name)) {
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
        rows: |metadata| {
            let row = |r: &Relation| {
                let sql = &r.query()?.sql;
                Some(vec![
                    ("table_catalog", text(&metadata.scope.slug)),
                    ("table_schema", text(&r.schema)),
                    ("table_name", text(&r.name)),
                    ("definition", text(sql)),
                    ("view_definition", text(sql)),
                ])
            };
            Ok(listed(metadata).filter_map(row).collect())
        },
    },
    Generator { name: "columns", rows: columns::columns },
    Generator { name: "element_types", rows: columns::element_types },
    Generator { name: "schemata", rows: schemata },
    Generator { name: "table_constraints", rows: keys::constraints },
    Generator { name: "key_column_usage", rows: keys::key_columns },
    Generator { name: "referential_constraints", rows: keys::references },
    Generator { name: "constraint_column_usage", rows: keys::used_columns },
    Generator { name: "constraint_table_usage", rows: keys::used_tables },
    Generator { name: "check_constraints", rows: keys::checks },
    Generator { name: "table_privileges", rows: privileges },
    Generator { name: "role_table_grants", rows: privileges },
    Generator { name: "column_privileges", rows: column_privileges },
    Generator { name: "role_column_grants", rows: column_privileges },
    Generator {
        name: "enabled_roles",
        rows: |metadata| Ok(vec![vec![("role_name", text(&metadata.scope.session_settings.user))]]),
    },
    Generator {
        name: "information_schema_catalog_name",
        rows: |metadata| Ok(vec![vec![("catalog_name", text(&metadata.scope.slug))]]),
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

fn yes_or_no(value: bool) -> Cell {
    text(if value { "YES" } else { "NO" })
}

/// Omits sequences, and `pg_catalog`, which would clutter table listings. PostgreSQL also omits
/// materialized views, so its clients add them from `pg_class` and would see them twice.
fn listed<'a>(metadata: &'a Metadata<'a>) -> impl Iterator<Item = &'a Relation> {
    let is_postgres = metadata.scope.session_settings.is_postgres;
    metadata
        .relations
        .iter()
        .filter(|r| r.sequence().is_none())
        .filter(move |r| r.schema != "pg_catalog" && !(is_postgres && r.kind() == "m"))
}

fn grant(metadata: &Metadata<'_>, r: &Relation, to: &str, last: (&'static str, Cell)) -> SparseRow {
    vec![
        ("grantor", text(&metadata.scope.session_settings.user)),
        ("grantee", text(to)),
        ("table_catalog", text(&metadata.scope.slug)),
        ("table_schema", text(&r.schema)),
        ("table_name", text(&r.name)),
        ("privilege_type", text("SELECT")),
        ("is_grantable", text("NO")),
        last,
    ]
}

fn privileges(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let readers = policies::readers(metadata.scope)?;
    let mut out = Vec::new();
    let user = &metadata.scope.session_settings.user;
    let can_write = metadata.can_write()?;
    for r in listed(metadata) {
        let others = readers.get(&(r.schema.clone(), r.name.clone())).into_iter().flatten();
        for to in others.filter(|name| *name != user).chain([user]) {
            out.push(grant(metadata, r, to, ("with_hierarchy", text("YES"))));
        }
        for privilege in WRITE_PRIVILEGES.iter().filter(|_| can_write && r.sql_table().is_some()) {
            let mut row = grant(metadata, r, user, ("with_hierarchy", text("NO")));
            row.push(("privilege_type", text(privilege)));
            out.push(row);
        }
    }
    Ok(out)
}

fn column_privileges(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let mut out = Vec::new();
    for r in listed(metadata).filter(|r| r.schema != NAME) {
        for field in r.columns(metadata.scope)?.fields() {
            out.push(grant(
                metadata,
                r,
                &metadata.scope.session_settings.user,
                ("column_name", text(field.name())),
            ));
        }
    }
    Ok(out)
}

fn tables(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let catalog = &metadata.scope.slug;
    let is_postgres = metadata.scope.session_settings.is_postgres;
    let row = |schema: &str, name: &str, r: Option<&Relation>| {
        let kind = if r.is_some_and(|r| r.query().is_some()) || (is_postgres && schema == NAME) {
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
            ("is_insertable_into", yes_or_no(r.is_some_and(|r| r.sql_table().is_some()))),
            ("is_typed", text("NO")),
        ]
    };
    let relations =
        listed(metadata).filter(|r| r.schema != NAME || !ENGINE_TABLES.contains(&r.name.as_str()));
    let rows = relations.map(|r| row(&r.schema, &r.name, Some(r)));
    Ok(rows.chain(ENGINE_TABLES.iter().map(|name| row(NAME, name, None))).collect())
}

fn schemata(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let mut names = schemas(metadata.scope)?;
    names.retain(|name| name != NAME && name != "pg_catalog");
    names.sort_unstable();
    let row = |name: String| {
        vec![("catalog_name", text(&metadata.scope.slug)), ("schema_name", text(name))]
    };
    Ok(names.into_iter().map(row).collect())
}
