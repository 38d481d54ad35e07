//! `pg_stats`, from the estimates that the planner uses. It contains no column values.

use std::any::Any;

use lakewright_storage::error::Result;

use crate::execution::table::scan::SnapshotTable;
use crate::planning::client::relations::Relation;
use crate::planning::client::table::{Metadata, SparseRow};
use crate::relations::scope::Scope;
use crate::relations::system::cells::{Cell, text};

/// Loads the estimates of the stored tables that have rows.
pub(in crate::planning::client) async fn load(
    scope: &Scope,
    relations: &mut [Relation],
) -> Result<()> {
    // The estimates include masked columns and hidden rows.
    if scope.access.rights.is_some() {
        return Ok(());
    }
    for r in relations {
        let Some((layer, name)) = r.stored.clone().filter(|_| r.rows() > 0) else { continue };
        let Some(provider) = scope.stored(layer, &name).await? else { continue };
        if let Some(table) = (provider.as_ref() as &dyn Any).downcast_ref::<SnapshotTable>() {
            let schema = provider.schema();
            let names = schema.fields().iter().map(|field| field.name().clone());
            r.statistics = names.zip(table.estimate().0.columns.iter().copied()).collect();
        }
    }
    Ok(())
}

pub(super) fn rows(metadata: &Metadata<'_>) -> Vec<SparseRow> {
    let mut out = Vec::new();
    for r in &metadata.relations {
        for (name, column) in &r.statistics {
            let Some(distinct) = column.distinct else { continue };
            let present = 1.0 - column.null_fraction;
            // PostgreSQL negates the fraction of rows if the count is likely to grow with the table.
            let (distinct, width) = match distinct / column.source_rows {
                _ if present <= 0.0 => (0.0, 0.0),
                fraction if fraction > 0.1 => (-fraction, column.width / present),
                _ => (distinct.round(), column.width / present),
            };
            out.push(vec![
                ("schemaname", text(&r.schema)),
                ("tablename", text(&r.name)),
                ("attname", text(name)),
                ("null_frac", Cell::Real(column.null_fraction)),
                ("avg_width", Cell::Number(width.round() as i64)),
                ("n_distinct", Cell::Real(distinct)),
            ]);
        }
    }
    out
}
