//! Builds the passport of a query from the tables that its plan reads. This takes a few catalog
//! lookups per table, the cached shape of each mart, and no scans.

use std::collections::HashSet;

use datafusion::logical_expr::LogicalPlan;
use lakewright_catalog::keyspace::GoldBuilds;
use lakewright_catalog::records::Table;
use lakewright_catalog::{Read, View};
use lakewright_proto::{boxed, Error, ErrorCode, Layer, TenantId};
use lakewright_storage::error::Result;

use crate::planning::catalog::tables_read;
use crate::planning::marts::{day_reads, shape};
use crate::planning::planned::Planned;
use crate::planning::planner::Planner;
use crate::relations::marts::{self, last_build, Input};
use crate::relations::passport::{open_loads, sources, Passport, TablePassport};
use crate::relations::sample::{self, notice, REMOVED};
use crate::relations::scope::Scope;
use crate::relations::views;
use crate::statements::access::report;

const TRUNCATION: &str = "an integer division of a count or a sum drops the fraction; cast one \
    operand to numeric to keep it, or use div(a, b) to truncate without this notice";

/// Builds a query's passport from the catalog without running it.
#[boxed]
pub(crate) async fn passport(
    planner: &Planner,
    planned: &Planned,
) -> std::result::Result<Passport, Error> {
    let tables = tables_read(planned.plan())?;
    // Running the query reports any error.
    let mut notices = Vec::new();
    if planner.schema(planned).await.is_ok() {
        notices =
            lakewright_sql::notices::of_plan(planned.plan(), planned.optimized(&planner.state)?);
        notices.extend(planned.truncates_aggregate().then_some(TRUNCATION));
    }
    let notices: Vec<String> = notices.into_iter().map(str::to_owned).collect();
    if tables.is_empty() {
        return Ok(Passport { notices, ..read_passport(&planner.scope, &tables, &[])? });
    }
    let summed = match tables.iter().any(|(layer, _)| *layer == Layer::Gold) {
        true => day_reads::summed_over_days(planned.plan()),
        false => Vec::new(),
    };
    let scope = planner.scope.clone();
    let read = move || read_passport(&scope, &tables, &summed).map_err(Error::from);
    let failed = |e| Error::new(ErrorCode::Internal, format!("reading the catalog: {e}"));
    let mut passport = tokio::task::spawn_blocking(read).await.map_err(failed)??;
    passport.notices.extend(notices);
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
    }
    for table in passport.tables.iter_mut().filter(|table| table.layer == Layer::Gold) {
        if let Some(build) = table.build.as_mut().filter(|build| !build.stale) {
            build.stale = Box::pin(has_new_input(&planner.scope, &table.table)).await?;
        }
    }
    if passport.tables.iter().any(|table| table.build.is_some()) {
        let view = planner.scope.catalog.view();
        let past = in_past_days(&view, planner.scope.tenant, planned.plan(), &passport.tables)?;
        passport.notices.extend(past);
    }
    passport.notices.extend(planner.scope.mart_notices(&passport.tables)?);
    Ok(passport)
}

/// Returns whether an input of a Gold mart, or of an upstream mart, was first written after the
/// mart's last build. The build has no record of such an input.
async fn has_new_input(scope: &Scope, name: &str) -> std::result::Result<bool, Error> {
    let (tenant, mut pending, mut seen) = (scope.tenant, vec![name.to_owned()], HashSet::new());
    while let Some(name) = pending.pop() {
        let name = marts::days::base(Layer::Gold, &name);
        let found = scope.definition(Layer::Gold, name)?.filter(|_| seen.insert(name.to_owned()));
        let Some((pack, mart)) = found else { continue };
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
fn read_passport(scope: &Scope, tables: &[(Layer, String)], summed: &[String]) -> Result<Passport> {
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
        if summed.contains(name) && marts::days::reads_several(&view, &table)? {
            out.notices.push(marts::days::notice(name));
        }
        if scope.session_settings.has_implicit_snapshot && table.version > scope.version {
            out.notices.push(format!(
                "{layer}.{name} has changed since this transaction's snapshot; to read the latest \
                 data, end the transaction or turn on postgres_compatibility"
            ));
        }
        out.tables.push(TablePassport::read(&view, &table, out.at)?);
    }
    if !out.tables.is_empty() {
        open_loads::add(&view, scope.tenant, &mut out)?;
        sources::add(&view, scope.tenant, &mut out)?;
        let builds = out.tables.iter().flat_map(|table| &table.build);
        let stale_since =
            builds.clone().filter(|build| build.stale).map(|build| build.built_at).min();
        let inputs = builds.flat_map(|build| &build.made_of);
        let silver = out.tables.iter().chain(inputs).filter(|table| table.layer == Layer::Silver);
        let samples =
            sample::notice(&view, scope.tenant, silver.map(|t| t.table.as_str()), stale_since)?;
        out.has_samples = samples.is_some();
        out.notices.extend(samples.map(str::to_owned));
    }
    Ok(out)
}

/// Returns a warning for each mart of which a query reads days that were built from samples that
/// have since been removed.
pub(crate) fn in_past_days(
    view: &View<'_>,
    tenant: TenantId,
    plan: &LogicalPlan,
    tables: &[TablePassport],
) -> Result<Vec<String>> {
    let mut notices = Vec::new();
    for read in tables.iter().filter(|read| read.layer == Layer::Gold) {
        let (name, base) = (&read.table, marts::days::base(Layer::Gold, &read.table));
        let Some(table) = view.table_by_name(tenant, Layer::Gold, base)? else { continue };
        let reads_past =
            || day_reads::read_over_days(plan).contains(name) || day_reads::names_day(plan);
        if name == base && (view.is_latest_only(&table)? || !reads_past()) {
            continue;
        }
        let builds = view.between::<GoldBuilds>(&(table.id, 0), &(table.id, u32::MAX), 2)?;
        let [(_, first), _] = builds.as_slice() else { continue };
        let inputs = read.build.iter().flat_map(|build| &build.made_of);
        let inputs = inputs.map(|input| input.table.as_str());
        if notice(view, tenant, inputs, Some(first.built_at))? == Some(REMOVED) {
            notices.push(format!(
                "gold.{name} still includes the sample data on the days before its removal"
            ));
        }
    }
    Ok(notices)
}
