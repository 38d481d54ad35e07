//! Finds the tables that a plan reads and builds their passports. This takes a few catalog lookups
//! per table, the cached shape of each mart, and no scans.

use std::any::Any;
use std::collections::HashSet;

use datafusion::catalog::default_table_source::source_as_provider;
use datafusion::common::tree_node::TreeNodeRecursion;
use datafusion::logical_expr::LogicalPlan;
use lakewright_catalog::keyspace::{
    BronzeCommits, PackPins, Runs, TableFreshness, TableIds, TableQuality,
};
use lakewright_catalog::records::{valid_counts, GoldBuild, Table};
use lakewright_catalog::{Read, View};
use lakewright_proto::time::DAY_US;
use lakewright_proto::{boxed, CommitSeq, Error, ErrorCode, Layer, TableId, TenantId};
use lakewright_storage::error::Result;

use super::{BuildPassport, Passport, TablePassport};
use crate::failure::query_error;
use crate::marts::{days, input_of, last_build, pseudo_input, table_of, Computed, Input};
use crate::search::table::SearchTable;
use crate::table::resolve::Scope;
use crate::{Planned, QuerySession};

const TRUNCATION: &str = "an integer division of a count or a sum drops the fraction; cast one \
    operand to numeric to keep it, or use div(a, b) to truncate without this notice";

impl QuerySession {
    /// Returns the distinct tables that a query reads.
    pub fn tables_of(&self, planned: &Planned) -> std::result::Result<Vec<(Layer, String)>, Error> {
        tables_read(planned.plan())
    }

    /// Builds a query's passport from the catalog without running it.
    #[boxed]
    pub async fn passport(&self, planned: &Planned) -> std::result::Result<Passport, Error> {
        let tables = tables_read(planned.plan())?;
        // Running the query reports any error.
        let mut notices = Vec::new();
        if self.schema(planned).await.is_ok() {
            notices =
                lakewright_sql::notices::of_plan(planned.plan(), planned.optimized(&self.state)?);
            notices.extend(planned.truncates_aggregate().then_some(TRUNCATION));
        }
        let notices: Vec<String> = notices.into_iter().map(str::to_owned).collect();
        if tables.is_empty() {
            return Ok(Passport { notices, ..passport(&self.scope, &tables, &[])? });
        }
        let summed = match tables.iter().any(|(layer, _)| *layer == Layer::Gold) {
            true => days::summed_over_days(planned.plan()),
            false => Vec::new(),
        };
        let scope = self.scope.clone();
        let read = move || passport(&scope, &tables, &summed).map_err(Error::from);
        let failed = |e| Error::new(ErrorCode::Internal, format!("reading the catalog: {e}"));
        let mut passport = tokio::task::spawn_blocking(read).await.map_err(failed)??;
        passport.notices.extend(notices);
        if self.rights().is_some() {
            Box::pin(self.add_limits(planned, &mut passport)).await?;
        }
        passport.notices.extend_from_slice(&planned.metric_notices);
        for table in passport.tables.iter().filter(|table| table.layer == Layer::Silver) {
            let name = crate::views::base(&table.table);
            if self.scope.is_uncommitted_seed(name)? {
                let notice =
                    format!("silver.{name} has seed rows that belong to no committed table");
                passport.notices.push(notice);
            }
        }
        for table in passport.tables.iter_mut().filter(|table| table.layer == Layer::Gold) {
            if let Some(build) = table.build.as_mut().filter(|build| !build.stale) {
                build.stale = Box::pin(self.has_new_input(&table.table)).await?;
            }
        }
        if passport.tables.iter().any(|table| table.build.is_some()) {
            let view = self.scope.catalog.view();
            let past = crate::sample::in_past_days(
                &view,
                self.tenant(),
                planned.plan(),
                &passport.tables,
            )?;
            passport.notices.extend(past);
        }
        passport.notices.extend(self.scope.mart_notices(&passport.tables)?);
        Ok(passport)
    }

    /// Returns whether an input of a Gold mart, or of an upstream mart, was first written after the
    /// mart's last build. The build has no record of such an input.
    async fn has_new_input(&self, name: &str) -> std::result::Result<bool, Error> {
        let (tenant, mut pending, mut seen) =
            (self.scope.tenant, vec![name.to_owned()], HashSet::new());
        while let Some(name) = pending.pop() {
            let name = days::base(Layer::Gold, &name);
            let found = self.mart(Layer::Gold, name)?.filter(|_| seen.insert(name.to_owned()));
            let Some((pack, mart)) = found else { continue };
            let table = self.scope.find(Layer::Gold, name)?;
            if table.is_none() && !self.is_required(&pack, &mart)? {
                continue;
            }
            // The stored rows remain readable if the mart's query has become invalid.
            let Ok(shape) = self.mart_shape(&pack, &mart).await else { return Ok(true) };
            let view = self.scope.catalog.view();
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
}

/// Returns the distinct tables that a plan reads.
pub(crate) fn tables_read(plan: &LogicalPlan) -> std::result::Result<Vec<(Layer, String)>, Error> {
    let mut found = Vec::new();
    let walk = plan.apply_with_subqueries(|node| {
        if let LogicalPlan::TableScan(scan) = node {
            found.extend(table_of(scan));
            if let Ok(provider) = source_as_provider(&scan.source) {
                let provider = provider.as_ref() as &dyn Any;
                found.extend(provider.downcast_ref().into_iter().flat_map(Computed::reads));
                found.extend(provider.downcast_ref().into_iter().flat_map(SearchTable::reads));
            }
        }
        Ok(TreeNodeRecursion::Continue)
    });
    walk.map_err(|e| query_error(&e))?;
    found.sort_by(|a, b| (a.0.as_str(), &a.1).cmp(&(b.0.as_str(), &b.1)));
    found.dedup();
    Ok(found)
}

/// Builds the passport for a result from these tables.
fn passport(scope: &Scope, tables: &[(Layer, String)], summed: &[String]) -> Result<Passport> {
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
        let base = days::base(*layer, name);
        let Some(table) = view.table_by_name(scope.tenant, *layer, base)? else { continue };
        let table = Table { name: name.clone(), ..table };
        if summed.contains(name) && days::reads_several(&view, &table)? {
            out.notices.push(days::notice(name));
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
        super::open_loads::add(&view, scope.tenant, &mut out)?;
        super::sources::add(&view, scope.tenant, &mut out)?;
        let builds = out.tables.iter().flat_map(|table| &table.build);
        let stale_since =
            builds.clone().filter(|build| build.stale).map(|build| build.built_at).min();
        let inputs = builds.flat_map(|build| &build.made_of);
        let silver = out.tables.iter().chain(inputs).filter(|table| table.layer == Layer::Silver);
        let samples = crate::sample::notice(
            &view,
            scope.tenant,
            silver.map(|t| t.table.as_str()),
            stale_since,
        )?;
        out.has_samples = samples.is_some();
        out.notices.extend(samples.map(str::to_owned));
    }
    Ok(out)
}

impl TablePassport {
    /// Reads a table's passport from the catalog. `now` is in microseconds since 1970.
    pub fn read(view: &View<'_>, table: &Table, now: i64) -> Result<Self> {
        match table.layer {
            Layer::Silver => of_silver(view, table.tenant_id, table),
            Layer::Gold | Layer::Platinum => of_mart(view, table.tenant_id, table, now),
            _ => Ok(of_table(table)),
        }
    }
}

/// Builds the default passport, with the freshness of the last commit and no quality score.
fn of_table(table: &Table) -> TablePassport {
    TablePassport {
        layer: table.layer,
        table: table.name.clone(),
        version: table.version,
        rows: table.rows,
        fresh_as_of: (table.updated_at > table.created_at || table.rows > 0)
            .then_some(table.updated_at),
        last_read_at: None,
        quality: None,
        quality_run: None,
        open_dead_letters: None,
        build: None,
    }
}

fn of_silver(view: &View<'_>, tenant: TenantId, table: &Table) -> Result<TablePassport> {
    let mut out = of_table(table);
    // A change table inherits the freshness and quality of its base table.
    let base = table.name.strip_suffix("__changes").unwrap_or(&table.name).to_owned();
    let merged = if base == table.name {
        Some(table.clone())
    } else {
        view.table_by_name(tenant, Layer::Silver, &base)?
    };
    let Some(merged) = merged else { return Ok(out) };
    let arrived = view.get::<TableFreshness>(&(tenant, base.clone()))?.map(|a| a.at);
    // The table is complete only up to the oldest unmerged commit.
    let waiting = view.queue(merged.id, 1)?.first().map(|c| c.committed_at);
    out.fresh_as_of = match (arrived, waiting) {
        (Some(a), Some(w)) if merged.rows > 0 || merged.updated_at > merged.created_at => {
            Some(a.min(w))
        }
        (_, Some(_)) => None,
        (a, None) => a,
    };
    if let Some(standing) = view.get::<TableQuality>(&(tenant, base))? {
        let run = view.get::<Runs>(&(tenant, standing.run))?;
        let ledger = run.as_ref().and_then(|r| r.ledger.get(&merged.subject));
        out.quality = ledger.map(|l| valid_counts(&l.checked, &standing.mended));
        out.quality_run = Some(standing.run.to_string());
        out.open_dead_letters = Some(standing.unresolved());
    }
    Ok(out)
}

/// Builds a mart's passport from the oldest and the lowest-quality input of its latest build.
fn of_mart(view: &View<'_>, tenant: TenantId, table: &Table, at: i64) -> Result<TablePassport> {
    let mut out = of_table(table);
    let Some(build) = last_build(view, table.id)? else { return Ok(out) };
    if build.is_latest_only() && !table.name.ends_with(days::SUFFIX) {
        out.rows = build.rows;
    }
    let mut inputs = Inputs {
        tenant,
        at,
        snapshot: build.snapshot,
        pins: view.scan::<PackPins>(&tenant)?.into_iter().map(|(_, hash)| hash).collect(),
        seen: HashSet::from([table.id]),
        found: BuildPassport {
            built_at: build.built_at,
            stale: false,
            made_of: Vec::new(),
            through: Vec::new(),
        },
    };
    inputs.add(view, table.layer, &build)?;
    let made_of = &inputs.found.made_of;
    out.fresh_as_of = match made_of.iter().map(|i| i.fresh_as_of).min() {
        Some(oldest) => oldest,
        None => inputs.found.through.first().map(|_| build.built_at),
    };
    let worst = made_of.iter().filter(|i| i.quality_score().is_some());
    if let Some(worst) = worst.min_by(|a, b| {
        a.quality_score().unwrap_or(1.0).total_cmp(&b.quality_score().unwrap_or(1.0))
    }) {
        out.quality = worst.quality;
        out.quality_run.clone_from(&worst.quality_run);
    }
    out.open_dead_letters = made_of.iter().filter_map(|i| i.open_dead_letters).reduce(|a, b| a + b);
    out.build = Some(inputs.found);
    Ok(out)
}

/// Collects the inputs of a build, following marts to Silver.
struct Inputs {
    tenant: TenantId,
    at: i64,
    /// The catalog version that the build read.
    snapshot: u64,
    pins: Vec<String>,
    seen: HashSet<TableId>,
    found: BuildPassport,
}

impl Inputs {
    fn add(&mut self, view: &View<'_>, layer: Layer, build: &GoldBuild) -> Result<()> {
        let is_of_today =
            layer == Layer::Platinum || i64::from(build.date) >= self.at.div_euclid(DAY_US);
        let is_pinned = self.pins.contains(&build.pack);
        self.found.stale |= !(build.is_frozen() || is_of_today && is_pinned);
        for input in &build.inputs {
            let is_new = self.seen.insert(input.table);
            if !input.is_table() {
                self.found.stale |= pseudo_input(view, self.tenant, input.table)? != *input;
                self.found.through.extend(input.counts_name().filter(|_| is_new));
                continue;
            }
            if view.get::<TableIds>(&input.table)?.is_none() {
                self.found.stale = true;
                continue;
            }
            let table = view.table(input.table)?;
            self.found.stale |= input_of(view, &table)? != *input;
            if is_new && table.layer == Layer::Silver {
                // An upstream mart may have been rebuilt from newer rows since it was read.
                let watermark = match build.snapshot > self.snapshot {
                    true => view.merged_at_version(&table, self.snapshot)?,
                    false => input.watermark,
                };
                self.found.made_of.push(up_to(view, &table, watermark)?);
            } else if is_new {
                self.found.through.push(format!("{}.{}", table.layer, table.name));
                if let Some(upstream) = last_build(view, table.id)? {
                    self.add(view, table.layer, &upstream)?;
                }
            }
        }
        Ok(())
    }
}

/// Returns the passport of a Silver table with the freshness that it had at a watermark.
fn up_to(view: &View<'_>, table: &Table, watermark: CommitSeq) -> Result<TablePassport> {
    let fresh_as_of = match view.get::<TableFreshness>(&(table.tenant_id, table.name.clone()))? {
        Some(arrived) if arrived.seq <= watermark => Some(arrived.at),
        _ => view.get::<BronzeCommits>(&watermark)?.map(|c| c.committed_at),
    };
    Ok(TablePassport { fresh_as_of, ..of_silver(view, table.tenant_id, table)? })
}
