//! Removes a person's rows from the days of marts that are not rebuilt.
//!
//! A day is [recomputed](super::recompute) if its query reproduced it before the erasure. Any other
//! day is searched for the person's values, in the columns that can have come from their tables.

use std::collections::{BTreeMap, BTreeSet};

use arrow::array::{BooleanArray, RecordBatch};
use arrow::compute::{filter_record_batch, not};
use futures::{FutureExt as _, TryStreamExt as _};
use lakewright_actors::pipeline::subject::Subject;
use lakewright_actors::services::Services;
use lakewright_catalog::command::{ReplaceDay, SubjectCommand};
use lakewright_catalog::keyspace::GoldBuilds;
use lakewright_catalog::records::Table;
use lakewright_proto::{CommitSeq, FileId, Layer, ShardEpoch, TableId, TenantId};
use lakewright_query::marts::stored_table;
use lakewright_query::QueryEngine;
use lakewright_storage::parquet::{FileWriter, Owner, Profile, Span};
use lakewright_storage::paths::Key;
use lakewright_storage::silver::conform;
use lakewright_storage::table::stored_schema::decode_schema;
use lakewright_storage::table::DataFile;
use lakewright_storage::Result;

use super::days::{days, Day, Lineages, Queries};
use super::recompute::{self, if_possible, ColumnName, Difference, Lineage, Origins};
use crate::commands::propose;
use crate::journal::{Baseline, Findings};
use crate::rewrite::{describe, Hits};

/// Maximum labels in all baselines, which the journal stores in about 20 MiB.
const MAX_UNEXPLAINED: usize = 1_000_000;

/// A person's values.
pub(crate) struct Values {
    /// Those in the request.
    pub identifiers: Subject,
    /// Those that only the person's rows had.
    pub traces: Subject,
}

impl Values {
    /// Marks the rows with an identifier, or with a trace in a column that `can_show` one.
    fn rows(&self, rows: &RecordBatch, can_show: impl Fn(&str) -> bool) -> Result<Vec<bool>> {
        let mut hits = self.identifiers.rows("", rows)?;
        let shown =
            (0..rows.num_columns()).filter(|at| can_show(rows.schema_ref().field(*at).name()));
        let shown = rows.project(&shown.collect::<Vec<_>>())?;
        self.traces.visit_rows("", &shown, &mut |row, _| hits[row] = true)?;
        Ok(hits)
    }
}

/// Returns the qualified name of a table, which its change table shares.
pub fn input_name(layer: Layer, name: &str) -> String {
    format!("{layer}.{}", stored_table(layer, name))
}

fn has_rows(findings: &Findings, (layer, name): &(Layer, String)) -> bool {
    findings.tables.as_ref().is_none_or(|tables| tables.contains(&input_name(*layer, name)))
}

/// Returns the Gold and Platinum tables, each after those that it has read, and whether it has
/// read a table that had the person's rows or that no longer exists.
fn tables(services: &Services, tenant: TenantId, of: &Findings) -> Result<Vec<(Table, bool)>> {
    let all = services.catalog.view().tables(tenant)?;
    let mut unaffected = BTreeSet::new();
    let mut pending: Vec<(Table, BTreeSet<TableId>)> = Vec::new();
    for table in all {
        if matches!(table.layer, Layer::Gold | Layer::Platinum) {
            let mut inputs = BTreeSet::new();
            services.catalog.each::<GoldBuilds>(&table.id, |_, build| {
                inputs.extend(build.inputs.iter().filter(|i| i.is_table()).map(|i| i.table));
            })?;
            pending.push((table, inputs));
        } else if !has_rows(of, &(table.layer, table.name)) {
            unaffected.insert(table.id);
        }
    }
    let mut ordered = Vec::new();
    while !pending.is_empty() {
        let is_pending = |id: &TableId| pending.iter().any(|(table, _)| table.id == *id);
        let ready = pending.iter().position(|(_, inputs)| !inputs.iter().any(is_pending));
        let (table, inputs) = pending.remove(ready.unwrap_or(0));
        // A build that a restore has adopted may have no record of its inputs.
        let is_affected = inputs.is_empty() || !inputs.is_subset(&unaffected);
        unaffected.extend((!is_affected).then_some(table.id));
        ordered.push((table, is_affected));
    }
    Ok(ordered)
}

/// Estimates the person's rows in marts from their values, without running a query.
pub(crate) async fn count(
    services: &Services,
    tenant: TenantId,
    values: &Values,
    findings: &Findings,
) -> Result<BTreeMap<(Layer, String), Hits>> {
    let mut found = BTreeMap::<_, Hits>::new();
    for (table, is_affected) in tables(services, tenant, findings)? {
        let select = |rows: &RecordBatch| values.rows(rows, |_| is_affected);
        for day in days(services, &table)? {
            if day.is_index() {
                continue;
            }
            for rows in day.count(&services.store, &select).await?.into_iter().filter(|n| *n > 0) {
                let sum = found.entry((table.layer, table.name.clone())).or_default();
                sum.rows += rows;
                sum.files += 1;
            }
        }
    }
    Ok(found)
}

/// A part of the stored builds.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Days {
    /// The Gold days that no build will replace.
    Past,
    /// All others.
    Current,
}

/// A tenant's marts during an erasure.
pub(crate) struct Marts<'a> {
    pub services: &'a Services,
    pub engine: &'a QueryEngine,
    pub tenant: TenantId,
    pub findings: &'a Findings,
    pub values: Values,
    /// In days since 1970.
    pub today: u32,
}

impl Marts<'_> {
    fn part(&self, day: &Day) -> Days {
        match day.build.is_frozen() || day.table.layer == Layer::Gold && day.build.date < self.today
        {
            true => Days::Past,
            false => Days::Current,
        }
    }

    async fn shows_person(&self, column: &ColumnName) -> Result<bool> {
        let mut all = recompute::column(self.engine, self.tenant, column).boxed().await?;
        while let Some(rows) = all.try_next().await? {
            if self.values.rows(&rows, |_| true)?.contains(&true) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Returns the [`Baseline::derived`] columns of a table.
    async fn derived(
        &self,
        table: &Table,
        lineage: &Lineage,
        origins: &Origins,
    ) -> Result<BTreeSet<String>> {
        let mut derived = BTreeSet::new();
        for name in lineage.shows.keys() {
            let own = ((table.layer, table.name.clone()), name.clone());
            for from in origins.get(&own).cloned().unwrap_or_default() {
                if has_rows(self.findings, &from.0)
                    && if_possible(self.shows_person(&from).await)? == Some(true)
                {
                    derived.insert(name.clone());
                }
            }
        }
        Ok(derived)
    }

    /// Adds the days that may show the person and that their queries reproduce. Call this before
    /// any row is erased.
    pub async fn with_reproducible(&self) -> Result<Findings> {
        let mut found =
            Findings { days: BTreeSet::new(), edited: Vec::new(), ..self.findings.clone() };
        let (mut origins, mut room) = (Origins::new(), MAX_UNEXPLAINED);
        let named = |rows: &RecordBatch| self.values.rows(rows, |_| false);
        let (mut lineages, mut pending) = (Lineages::new(self.engine), Vec::new());
        for (table, is_affected) in tables(self.services, self.tenant, self.findings)? {
            let is_defined =
                self.engine.session(self.tenant, None)?.mart(table.layer, &table.name)?.is_some();
            for day in days(self.services, &table)? {
                let is_rebuilt = is_defined && self.part(&day) == Days::Current;
                if is_rebuilt || day.is_index() || day.files.is_empty() {
                    continue;
                }
                if !is_affected
                    && day.count(&self.services.store, &named).await?.iter().all(|n| *n == 0)
                {
                    continue;
                }
                let Some(lineage) = lineages.of(&day).await? else { continue };
                lineage.extend(&table, &mut origins);
                // The history of a shared row gets a gap, in which other people's rows lose a join.
                let shared = &self.findings.shared;
                if lineage.reads.iter().any(|(l, name)| shared.contains(stored_table(*l, name))) {
                    continue;
                }
                let mut baseline = Baseline::default();
                if lineage.is_edited {
                    baseline.derived = self.derived(&table, &lineage, &origins).boxed().await?;
                }
                pending.push((day, lineage, baseline));
            }
        }
        drop(lineages);
        pending.sort_by_key(|(day, ..)| day.built_on());
        let mut queries = Queries::new(self.engine, &self.services.store);
        for (day, lineage, baseline) in pending {
            let difference = queries.compare(&lineage, &baseline, &day).boxed().await;
            let Some(unexplained) = if_possible(difference.map(Difference::into_labels))? else {
                continue;
            };
            if lineage.is_edited && unexplained.len() <= room {
                room -= unexplained.len();
                found.edited.push((day.id(), Baseline { unexplained, ..baseline }));
            } else if unexplained.is_empty() {
                found.days.insert(day.id());
            }
        }
        Ok(found)
    }

    /// Rewrites the days that were built before the erasure, except the newest of a `rebuilt` table.
    /// Returns the marts that have read the person's tables but could not be recomputed.
    pub async fn erase(
        &self,
        request: u32,
        part: Days,
        rebuilt: &[(Layer, String)],
    ) -> Result<BTreeSet<String>> {
        let floor = self.services.catalog.view().erasure_floor(&self.tenant)?;
        let (mut lineages, mut pending) = (Lineages::new(self.engine), Vec::new());
        for (table, is_affected) in tables(self.services, self.tenant, self.findings)? {
            let mut days = days(self.services, &table)?;
            if rebuilt.contains(&(table.layer, table.name.clone())) {
                days.pop();
            }
            for day in days {
                if self.part(&day) != part || day.build.snapshot >= floor || day.files.is_empty() {
                    continue;
                }
                if day.is_index() {
                    // It was not rebuilt, so no pack defines it.
                    let counts = day.files.iter().map(|stored| stored.file.rows).collect();
                    self.commit(request, &day, None, counts).await?;
                    continue;
                }
                let mut lineage = None;
                if is_affected || self.findings.baseline(day.id()).is_some() {
                    lineage = lineages.of(&day).await?;
                }
                pending.push((day, lineage, is_affected));
            }
        }
        drop(lineages);
        pending.sort_by_key(|(day, ..)| day.built_on());
        let mut queries = Queries::new(self.engine, &self.services.store);
        let mut untraced = BTreeSet::new();
        for (day, lineage, is_affected) in pending {
            let erased =
                self.erase_day(request, &mut queries, &day, lineage.as_deref(), is_affected);
            if !erased.boxed().await? {
                untraced.insert(input_name(day.table.layer, &day.table.name));
            }
        }
        Ok(untraced)
    }

    /// Returns false if values that were computed from the person's may remain.
    async fn erase_day(
        &self,
        request: u32,
        queries: &mut Queries<'_>,
        day: &Day,
        lineage: Option<&Lineage>,
        is_affected: bool,
    ) -> Result<bool> {
        let (services, store, table) = (self.services, &self.services.store, &*day.table);
        let mut difference = None;
        if let Some((lineage, baseline)) = lineage.zip(self.findings.baseline(day.id())) {
            difference = if_possible(queries.compare(lineage, baseline, day).boxed().await)?;
        }
        let is_edited = lineage.is_some_and(|of| of.is_edited);
        let can_show = |column: &str| {
            lineage.filter(|_| !is_edited).map_or(is_affected, |of| {
                of.shows
                    .get(column)
                    .into_iter()
                    .flatten()
                    .any(|(from, _)| has_rows(self.findings, from))
            })
        };
        let select = |rows: &RecordBatch| match &difference {
            Some(difference) if is_edited => {
                let both =
                    difference.rows(rows)?.into_iter().zip(self.values.rows(rows, can_show)?);
                Ok(both.map(|(differs, shows)| differs || shows).collect())
            }
            Some(difference) => difference.rows(rows),
            None => self.values.rows(rows, can_show),
        };
        let counts = day.count(store, &select).await?;
        let has_hits = counts.iter().any(|count| *count > 0);
        let is_traced = difference.is_some() && !is_edited || !is_affected && !has_hits;
        // No query gives the deleted rows of an incremental build.
        let has_deleted = is_affected && day.files.iter().any(|stored| stored.vector.is_some());
        if !has_hits && !has_deleted {
            return Ok(is_traced);
        }

        // The day becomes a full build, which a restore can adopt.
        let id = FileId::generate();
        let schema = decode_schema(&table.name, &table.schema_ipc)?;
        let key = day.files[0].file.path.parse::<Key>()?.with_file(id);
        let mut writer = FileWriter::start(store, key, &schema, &Profile::Gold)?;
        let mut stored = day.live_rows(store);
        while let Some(batch) = stored.try_next().await? {
            let others = not(&BooleanArray::from(select(&batch)?))?;
            if others.true_count() > 0 {
                writer.write(conform(&filter_record_batch(&batch, &others)?, &schema)?).await?;
            }
        }
        if let Some(difference) = difference.as_ref().filter(|of| of.has_replacements()) {
            let mut computed = queries.rows(day).await?;
            while let Some(batch) = computed.try_next().await? {
                let rows = difference.select(&batch)?;
                if rows.num_rows() > 0 {
                    writer.write(conform(&rows, &schema)?).await?;
                }
            }
        }
        let span = Span::Watermark { from: CommitSeq(0), to: CommitSeq(day.build.snapshot) };
        let mut footer =
            services.footer(table.tenant_id, table.id, id, Owner::Bucket(0), ShardEpoch(0), span);
        footer.pack = Some(day.build.pack.clone());
        let file = writer.finish(&footer).await?;
        self.commit(request, day, Some(file), counts).await?;
        lakewright_storage::crash::point("erasure.day.replaced");
        Ok(is_traced)
    }

    async fn commit(
        &self,
        request: u32,
        day: &Day,
        file: Option<DataFile>,
        counts: Vec<u64>,
    ) -> Result<()> {
        let (services, table) = (self.services, &*day.table);
        let mut evidence = Vec::new();
        for (old, rows) in day.files.iter().zip(counts) {
            evidence
                .push(describe(&services.store, table, (&old.file, file.as_ref()), rows).await?);
        }
        let evidence = Some((request, evidence));
        let command = ReplaceDay { table: table.id, build: day.build.clone(), file, evidence };
        Ok(propose(services, SubjectCommand::ReplaceDay(self.tenant, Box::new(command))).await?)
    }
}

/// Returns the marts that may have rows that were computed from the person's.
pub(crate) fn affected(services: &Services, tenant: TenantId, of: &Findings) -> Result<Vec<Table>> {
    let tables = tables(services, tenant, of)?.into_iter();
    Ok(tables.filter_map(|(table, is_affected)| is_affected.then_some(table)).collect())
}
