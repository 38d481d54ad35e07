//! The definitions of views and their dependencies.

use std::collections::HashMap;

use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Users;
use lakewright_storage::error::Result;

use super::dependency;
use crate::planning::client::relations::{Relation, schema_oid};
use crate::planning::client::table::{Generator, Metadata, SparseRow};
use crate::relations::system::cells::{Cell, maybe, number, text};

pub(crate) static TABLES: &[Generator] = &[
    Generator { name: "pg_views", rows: |metadata| rows(metadata, false) },
    Generator { name: "pg_matviews", rows: |metadata| rows(metadata, true) },
    Generator { name: "pg_rewrite", rows: rules },
    Generator { name: "view_table_usage", rows: usage },
];

/// Returns each view with each relation that it reads directly.
fn reads<'a>(metadata: &'a Metadata<'_>) -> Vec<(&'a Relation, &'a Relation)> {
    let name = |r: &Relation| match &r.stored {
        Some((layer, name)) => format!("{layer}.{name}"),
        None => format!("{}.{}", r.schema, r.name),
    };
    let by_name: HashMap<String, &Relation> =
        metadata.relations.iter().map(|r| (name(r), r)).collect();
    let mut out = Vec::new();
    for r in &metadata.relations {
        let names = r.query().into_iter().flat_map(|view| &view.reads);
        out.extend(names.filter_map(|name| Some((r, *by_name.get(name)?))));
    }
    out
}

/// Lists the rule that defines each view. It has the view's OID.
fn rules(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let row = |r: &Relation| {
        vec![
            ("oid", number(r.oid)),
            ("rulename", text("_RETURN")),
            ("ev_class", number(r.oid)),
            ("ev_type", text("1")),
            ("ev_enabled", text("O")),
            ("is_instead", Cell::Flag(true)),
        ]
    };
    Ok(metadata.relations.iter().filter(|r| r.query().is_some()).map(row).collect())
}

/// Links relations to their schemas, and rules to their views and to what those read.
pub(super) fn dependencies(metadata: &Metadata<'_>) -> Vec<SparseRow> {
    let mut out = Vec::new();
    for r in metadata.relations.iter().filter(|r| r.stored.is_some()) {
        let dependent = ("pg_class", r.oid);
        out.push(dependency(dependent, ("pg_namespace", schema_oid(&r.schema)), "n"));
        out.extend(r.query().map(|_| dependency(("pg_rewrite", r.oid), dependent, "i")));
    }
    for (view, read) in reads(metadata) {
        out.push(dependency(("pg_rewrite", view.oid), ("pg_class", read.oid), "n"));
    }
    out
}

fn usage(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let row = |(view, read): (&Relation, &Relation)| {
        vec![
            ("view_catalog", text(&metadata.scope.slug)),
            ("view_schema", text(&view.schema)),
            ("view_name", text(&view.name)),
            ("table_catalog", text(&metadata.scope.slug)),
            ("table_schema", text(&read.schema)),
            ("table_name", text(&read.name)),
        ]
    };
    Ok(reads(metadata).into_iter().filter(|(view, _)| view.kind() == "v").map(row).collect())
}

fn rows(metadata: &Metadata<'_>, materialized: bool) -> Result<Vec<SparseRow>> {
    let scope = metadata.scope;
    let mut out = Vec::new();
    let is_visible =
        |email: &String| *email == scope.session_settings.user || !scope.hidden.contains(&"users");
    for r in &metadata.relations {
        let Some(view) = r.query().filter(|v| v.materialized == materialized) else {
            continue;
        };
        let owner = scope.catalog.view().get::<Users>(&(scope.tenant, view.owner))?;
        let name = text(&r.name);
        let owner = maybe(owner.map(|user| user.email).filter(is_visible));
        let mut row = vec![("schemaname", text(&r.schema)), ("definition", text(&view.sql))];
        if materialized {
            let is_built = Cell::Flag(r.rows() >= 0);
            row.extend([("matviewname", name), ("matviewowner", owner), ("ispopulated", is_built)]);
        } else {
            row.extend([("viewname", name), ("viewowner", owner)]);
        }
        out.push(row);
    }
    Ok(out)
}
