//! `pg_views` and `pg_matviews`.

use lakewright_catalog::keyspace::Users;
use lakewright_catalog::Read as _;
use lakewright_storage::error::Result;

use crate::client::table::{Generator, Metadata, SparseRow};
use crate::system::cells::{maybe, text, Cell};

pub(crate) static TABLES: &[Generator] = &[
    Generator { name: "pg_views", rows: |known| rows(known, false) },
    Generator { name: "pg_matviews", rows: |known| rows(known, true) },
];

fn rows(known: &Metadata<'_>, materialized: bool) -> Result<Vec<SparseRow>> {
    let (scope, mut out) = (known.scope, Vec::new());
    let is_visible =
        |email: &String| *email == scope.session_settings.user || !scope.hidden.contains(&"users");
    for r in &known.relations {
        let Some(view) = r.view.as_ref().filter(|v| v.materialized == materialized) else {
            continue;
        };
        let owner = scope.catalog.view().get::<Users>(&(scope.tenant, view.owner))?;
        let (name, owner) = (text(&r.name), maybe(owner.map(|user| user.email).filter(is_visible)));
        let mut row = vec![("schemaname", text(r.schema)), ("definition", text(&view.sql))];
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
