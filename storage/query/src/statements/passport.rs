//! Builds the passport of a query from the tables that its plan reads. This takes a few catalog
//! lookups per table, the cached shape of each mart, and no scans.

use std::collections::HashSet;

use lakewright_catalog::records::Table;
use lakewright_proto::{Error, ErrorCode, Layer, boxed};
use lakewright_storage::error::Result;

use crate::planning::catalog::tables_read;
use crate::planning::marts::shape;
use crate::planning::planned::Planned;
use crate::planning::planner::Planner;
use crate::relations::marts::{self, Input, last_build};
use crate::relations::passport::{Passport, TablePassport, sources};
use crate::relations::scope::Scope;
use crate::relations::views;
use crate::statements::access::report;

/// Builds a query's passport from the catalog without running it.
#[boxed]
pub(crate) async fn passport(
    planner: &Planner,
    planned: &Planned,
) -> std::result::Result<Passport, Error> {
    let tables = tables_read(planned.plan())?;
    if tables.is_empty() {
        return Ok(read_passport(&planner.scope, &tables)?);
    }
    let scope = planner.scope.clone();
    let read = move || read_passport(&scope, &tables).map_err(Error::from);
    let failed = |e| Error::new(ErrorCode::Internal, format!("reading the catalog: {e}"));
    let mut passport = tokio::task::spawn_blocking(read).await.map_err(failed)??;
    if planner.scope.access.rights.is_some() {
        Box::pin(report::add_limits(planner, planned, &mut passport)).await?;
    }
    passport.notices.extend_from_slice(&planned.metric_notices);
    for table in passport.tables.iter().filter(|table| table.layer == Layer::Silver) {
        let name = views::base(&table.table);
        if planner.scope.is_uncommitted_seed(name)? {
            let notice = format!("silver.{name} has seed rows that belong to no committed table");
            passport.notices.push(notice);
        }
        let rebuilding = planner.scope.catalog.view().rebuilding(planner.scope.tenant, name)?;
        passport.notices.extend(rebuilding.map(|table| {
            format!(
                "silver.{0} is being rebuilt, and may lack rows or values until then",
                table.name
            )
        }));
    }
    for table in passport.tables.iter_mut().filter(|table| table.layer == Layer::Gold) {
        if let Some(build) = table.build.as_mut().filter(|build| !build.stale) {
            build.stale = Box::pin(has_new_input(&planner.scope, &table.table)).await?;
        }
    }
    planner.scope.add_mart_notices(&mut passport)?;
    Ok(passport)
}

/// Returns whether an input of a Gold mart, or of an upstream mart, was first written after the
/// mart's last build. The build has no record of such an input.
async fn has_new_input(scope: &Scope, name: &str) -> std::result::Result<bool, Error> {
    let tenant = scope.tenant;
    let mut pending = vec![name.to_owned()];
    let mut seen = HashSet::new();
    while let Some(name) = pending.pop() {
        let name = marts::days::base(Layer::Gold, &name);
        let definition =
            scope.definition(Layer::Gold, name)?.filter(|_| seen.insert(name.to_owned()));
        let Some((pack, mart)) = definition else { continue };
        let table = scope.find(Layer::Gold, name)?;
        if table.is_none() && !scope.is_required(&pack, &mart)? {
            continue;
        }
        // The stored rows remain readable if the mart's query has become invalid.
        let Ok(shape) = shape::mart_shape(scope, &pack, &mart).await else { return Ok(true) };
        let view = scope.catalog.view();
        let mut inputs = shape.inputs(&view, tenant)?;
        for (_, upstream) in shape.reads.iter().filter(|(layer, _)| *layer == Layer::Gold) {
            inputs.extend(Input::of(&view, tenant, Layer::Gold, upstream)?);
            pending.push(upstream.clone());
        }
        let build = table.map(|table| last_build(&view, table.id)).transpose()?.flatten();
        let recorded = build.map(|build| build.inputs).unwrap_or_default();
        if inputs.iter().any(|input| !recorded.contains(&input.state)) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Builds the passport for a result from these tables.
fn read_passport(scope: &Scope, tables: &[(Layer, String)]) -> Result<Passport> {
    let view = scope.catalog.view();
    let clock = view.store().clock()?.0;
    let wall = std::time::SystemTime::now()
        .duration_since(std::time::UNIX_EPOCH)
        .map_or(0, |d| d.as_micros() as i64);
    let mut out = Passport {
        at: wall.max(clock),
        snapshot: scope.version,
        tables: Vec::with_capacity(tables.len()),
        ..Passport::default()
    };
    for (layer, name) in tables {
        let base = marts::days::base(*layer, name);
        let Some(table) = view.table_by_name(scope.tenant, *layer, base)? else { continue };
        let table = Table { name: name.clone(), ..table };
        out.tables.push(TablePassport::read(&view, &table, out.at)?);
    }
    if !out.tables.is_empty() {
        sources::add(&view, scope.tenant, &mut out)?;
    }
    Ok(out)
}
