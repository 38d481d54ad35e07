//! `pg_views` and `pg_matviews`.

use lakewright_storage::catalog::keyspace::Users;
use lakewright_storage::catalog::Read as _;
use lakewright_storage::error::Result;
use Kind::{Flag, Text};

use crate::client::table::{MetaTable, Metadata, SparseRow};
use crate::system::cells::{maybe, text, Cell, Kind};

pub(crate) static TABLES: [MetaTable; 2] = [
    MetaTable {
        name: "pg_views",
        columns: &[
            ("schemaname", Text),
            ("viewname", Text),
            ("viewowner", Text),
            ("definition", Text),
        ],
        rows: |known| rows(known, false),
    },
    MetaTable {
        name: "pg_matviews",
        columns: &[
            ("schemaname", Text),
            ("matviewname", Text),
            ("matviewowner", Text),
            ("ispopulated", Flag),
            ("definition", Text),
        ],
        rows: |known| rows(known, true),
    },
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
