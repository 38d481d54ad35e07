//! Reads the passport of one table. For a mart, this follows its inputs.

use std::collections::HashSet;

use crate::relations::marts::inputs::traced_build;
use crate::relations::marts::{days, input_of, pseudo_input};
use crate::relations::passport::{BuildPassport, TablePassport};
use lakewright_catalog::keyspace::{
    BronzeCommits, PackPins, Runs, TableFreshness, TableIds, TableQuality,
};
use lakewright_catalog::records::{GoldBuild, Table, valid_counts};
use lakewright_catalog::{Read, View};
use lakewright_proto::time::DAY_US;
use lakewright_proto::{CommitSeq, Layer, TableId, TenantId};
use lakewright_storage::error::Result;

impl TablePassport {
    /// Reads a table's passport from the catalog. `now` is in microseconds since 1970.
    pub fn read(view: &View<'_>, table: &Table, now: i64) -> Result<Self> {
        match table.layer {
            Layer::Silver => {
                of_silver(view, table.tenant_id, &view.committed_table(table.clone())?)
            }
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
    if let Some(loading) = view.loading(&merged)? {
        let was_written = loading.updated_at > merged.created_at;
        out.fresh_as_of = out.fresh_as_of.min(was_written.then_some(loading.updated_at));
    }
    if let Some(standing) = view.get::<TableQuality>(&(tenant, base))? {
        let run = view.get::<Runs>(&(tenant, standing.run))?;
        let ledger = run.as_ref().and_then(|r| r.ledger.get(&merged.subject));
        out.quality = ledger.map(|l| valid_counts(&l.checked, &standing.replayed));
        out.quality_run = Some(standing.run.to_string());
        out.open_dead_letters = Some(standing.unresolved());
    }
    Ok(out)
}

/// Builds a mart's passport from the oldest and the lowest-quality input of its latest build.
fn of_mart(view: &View<'_>, tenant: TenantId, table: &Table, at: i64) -> Result<TablePassport> {
    let mut out = of_table(table);
    let Some(build) = traced_build(view, table)? else { return Ok(out) };
    if table.layer == Layer::Gold && !table.name.ends_with(days::SUFFIX) {
        out.rows = build.rows;
    }
    let mut inputs = Inputs {
        tenant,
        at,
        snapshot: build.snapshot,
        pins: view.scan::<PackPins>(&tenant)?.into_iter().map(|(_, hash)| hash).collect(),
        seen: HashSet::from([table.id]),
        passport: BuildPassport {
            built_at: build.built_at,
            stale: false,
            made_of: Vec::new(),
            through: Vec::new(),
        },
    };
    inputs.add(view, table.layer, &build)?;
    let made_of = &inputs.passport.made_of;
    out.fresh_as_of = match made_of.iter().map(|i| i.fresh_as_of).min() {
        Some(oldest) => oldest,
        None => inputs.passport.through.first().map(|_| build.built_at),
    };
    let worst = made_of.iter().filter(|i| i.quality_score().is_some());
    if let Some(worst) = worst.min_by(|a, b| {
        a.quality_score().unwrap_or(1.0).total_cmp(&b.quality_score().unwrap_or(1.0))
    }) {
        out.quality = worst.quality;
        out.quality_run.clone_from(&worst.quality_run);
    }
    out.open_dead_letters = made_of.iter().filter_map(|i| i.open_dead_letters).reduce(|a, b| a + b);
    out.build = Some(inputs.passport);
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
    passport: BuildPassport,
}

impl Inputs {
    fn add(&mut self, view: &View<'_>, layer: Layer, build: &GoldBuild) -> Result<()> {
        let is_of_today =
            layer == Layer::Platinum || i64::from(build.date) >= self.at.div_euclid(DAY_US);
        let is_pinned = self.pins.contains(&build.pack);
        self.passport.stale |= !(build.is_frozen() || is_of_today && is_pinned);
        for input in &build.inputs {
            let is_new = self.seen.insert(input.table);
            if !input.is_table() {
                self.passport.stale |= pseudo_input(view, self.tenant, input.table)? != *input;
                self.passport.through.extend(input.counts_name().filter(|_| is_new));
                continue;
            }
            if view.get::<TableIds>(&input.table)?.is_none() {
                self.passport.stale = true;
                continue;
            }
            let table = view.table(input.table)?;
            self.passport.stale |=
                input_of(view, &table)? != *input || view.awaits_rebuild(&table)?;
            if is_new && table.layer == Layer::Silver {
                // An upstream mart may have been rebuilt from newer rows since it was read.
                let watermark = match build.snapshot > self.snapshot {
                    true => view.merged_at_version(&table, self.snapshot)?,
                    false => input.watermark,
                };
                self.passport.made_of.push(up_to(view, &table, watermark)?);
            } else if is_new {
                self.passport.through.push(format!("{}.{}", table.layer, table.name));
                if let Some(upstream) = traced_build(view, &table)? {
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
