//! Removes a person's rows from SQL tables and from the days of marts that are not rebuilt.
//!
//! A row is removed if it has an identifier, or if lineage leads from it to an erased row. A day is
//! [recomputed](super::recompute) if its query reproduced it before the erasure. For any other day of
//! a mart, the lineage of its [columns](super::values) decides. A row that only refers to the person
//! loses the reference instead.

use std::collections::BTreeSet;

use arrow::array::{BooleanArray, RecordBatch};
use arrow::compute::{filter_record_batch, not};
use futures::{FutureExt as _, TryStreamExt as _};
use lakewright_actors::pipeline::subject::Role;
use lakewright_actors::services::Services;
use lakewright_catalog::command::{ReplaceDay, SubjectCommand};
use lakewright_catalog::reads::row_numbers;
use lakewright_catalog::records::Table;
use lakewright_proto::{CommitSeq, FileId, Layer, ShardEpoch, TenantId};
use lakewright_query::QueryEngine;
use lakewright_query::marts::stored_table;
use lakewright_storage::Result;
use lakewright_storage::parquet::{FileWriter, Owner, Profile, Span};
use lakewright_storage::paths::Key;
use lakewright_storage::silver::conform;
use lakewright_storage::table::DataFile;
use lakewright_storage::table::stored_schema::decode_schema;

use super::days::{Day, Lineages, Queries, days};
use super::edited::{self, Spared};
use super::recompute::{self, ColumnName, Difference, Lineage, Origins, if_possible};
use super::tables::{self, Derived, has_rows, input_name};
use super::values::{Scale, Values};
use crate::commands::propose;
use crate::journal::{Baseline, Findings};
use crate::rewrite::{Found, describe};

/// Maximum labels in all baselines, which the journal stores in about 20 MiB.
const MAX_UNEXPLAINED: usize = 1_000_000;

/// Finds the stored rows that have an identifier.
pub(crate) async fn find(
    services: &Services,
    engine: &QueryEngine,
    tenant: TenantId,
    values: &Values<'_>,
) -> Result<Found> {
    let mut gold_matches = Found::default();
    let select = |rows: &RecordBatch| values.identified(rows);
    let referring = |rows: &RecordBatch| values.referring(rows);
    let mut tables = services.catalog.view().tables(tenant)?;
    tables.retain(|table| matches!(table.layer, Layer::Gold | Layer::Platinum));
    for table in tables {
        for day in days(services, &table)? {
            if day.is_index() {
                continue;
            }
            let subject_rows = day.count(&services.store, &select).await?;
            let cleared = day.count(&services.store, &referring).await?;
            if day.build.is_frozen() && cleared.iter().any(|rows| *rows > 0) {
                check_references(services, engine, &day, values, &mut gold_matches).boxed().await?;
            }
            for (rows, cleared) in
                subject_rows.into_iter().zip(cleared).filter(|pair| *pair != (0, 0))
            {
                let sum = gold_matches.tables.entry((table.layer, table.name.clone())).or_default();
                sum.rows += rows;
                sum.cleared += cleared;
                sum.files += 1;
            }
        }
    }
    Ok(gold_matches)
}

/// Notes the references in a SQL table that need a user's decision, or that cannot be null.
async fn check_references(
    services: &Services,
    engine: &QueryEngine,
    day: &Day,
    values: &Values<'_>,
    matches: &mut Found,
) -> Result<()> {
    let table = &day.table;
    let required = engine.session(table.tenant_id, None)?.views()?.required_columns(&table.name);
    let place = |column: &str| format!("{}.{}.{column}", table.layer, table.name);
    let mut stored = day.live_rows(&services.store);
    while let Some(batch) = stored.try_next().await? {
        let rows = filter_record_batch(&batch, &BooleanArray::from(values.referring(&batch)?))?;
        for reference in values.identifiers.references("", &rows)?.into_iter().flatten() {
            if reference.role == Role::Unknown {
                matches.undecided.insert(place(rows.schema_ref().field(reference.column).name()));
            }
        }
        let cleared = values.identifiers.clear("", &rows)?;
        let has_null = |name: &&String| {
            cleared.column_by_name(name).is_some_and(|column| column.null_count() > 0)
        };
        matches.required.extend(required.iter().filter(has_null).map(|name| place(name)));
    }
    Ok(())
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
    pub values: Values<'a>,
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

    /// Returns whether the erasure replaces a day by a new build.
    pub(super) fn is_rebuilt(&self, day: &Day) -> Result<bool> {
        if self.part(day) == Days::Past {
            return Ok(false);
        }
        let session = self.engine.session(self.tenant, None)?;
        Ok(session.mart(day.table.layer, &day.table.name)?.is_some())
    }

    async fn has_identifier(&self, column: &ColumnName) -> Result<bool> {
        let ((layer, table), _) = column;
        let scope = if *layer == Layer::Silver { table.as_str() } else { "" };
        let mut all = recompute::column(self.engine, self.tenant, column).boxed().await?;
        while let Some(rows) = all.try_next().await? {
            if self.values.identifiers.rows(scope, &rows)?.contains(&true) {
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
            let gold_column = ((table.layer, table.name.clone()), name.clone());
            for from in origins.get(&gold_column).cloned().unwrap_or_default() {
                let (layer, source) = &from.0;
                if has_rows(self.findings, *layer, source)
                    && if_possible(self.has_identifier(&from).await)? == Some(true)
                {
                    derived.insert(name.clone());
                }
            }
        }
        Ok(derived)
    }

    /// Compares a day with its queries before any row is erased. Returns `None` if they cannot
    /// show which of its rows depend on the person.
    pub(super) async fn baseline(
        &self,
        queries: &mut Queries<'_>,
        day: &Day,
        lineage: &Lineage,
        origins: &Origins,
    ) -> Result<Option<Baseline>> {
        // The history of a shared row gets a gap, in which other people's rows lose a join.
        let shared = &self.findings.shared;
        if lineage.reads.iter().any(|(l, name)| shared.contains(stored_table(*l, name))) {
            return Ok(None);
        }
        let mut baseline = Baseline::default();
        if !lineage.is_edited {
            // A new result would change other people's rows, of which a SQL table has the only copy.
            let is_replaceable = !lineage.coupling.is_entangled && !lineage.coupling.is_volatile;
            let difference = queries.compare(lineage, &baseline, day).boxed().await;
            match if_possible(difference.map(Difference::into_labels))? {
                Some(labels) if labels.is_empty() && is_replaceable => return Ok(Some(baseline)),
                Some(labels) if labels.is_empty() || day.has_statements() => {
                    baseline.is_irreplaceable = true
                }
                _ => return Ok(None),
            }
        }
        baseline.derived = self.derived(&day.table, lineage, origins).boxed().await?;
        let difference = queries.compare(lineage, &baseline, day).boxed().await;
        let Some(unexplained) = if_possible(difference.map(Difference::into_labels))? else {
            return Ok(None);
        };
        baseline.unexplained = unexplained;
        let stored = day.live_rows(&self.services.store);
        let completed =
            edited::complete(&mut baseline, lineage, queries, day, stored).boxed().await;
        Ok(if_possible(completed)?.map(|()| baseline))
    }

    /// Adds the days that may show the person and that their queries reproduce. Call this before
    /// any row is erased.
    pub async fn with_reproducible(&self) -> Result<Findings> {
        let mut updated_findings =
            Findings { days: BTreeSet::new(), edited: Vec::new(), ..self.findings.clone() };
        let mut origins = Origins::new();
        let mut room = MAX_UNEXPLAINED;
        let mut lineages = Lineages::new(self.engine);
        let mut pending = Vec::new();
        let mut affected = tables::all(self.services, self.tenant, self.findings)?;
        affected.retain(|derived| derived.is_affected);
        for Derived { table, .. } in &affected {
            for day in days(self.services, table)? {
                if day.is_index() || day.files.is_empty() || self.is_rebuilt(&day)? {
                    continue;
                }
                let Some(lineage) = lineages.of(&day).await? else { continue };
                lineage.extend(table, &mut origins);
                pending.push((day, lineage));
            }
        }
        drop(lineages);
        pending.sort_by_key(|(day, _)| day.built_on());
        let mut queries = Queries::new(self.engine, &self.services.store);
        for (day, lineage) in pending {
            let baseline = self.baseline(&mut queries, &day, &lineage, &origins).boxed().await?;
            let Some(baseline) = baseline else { continue };
            let size = baseline.unexplained.len() + baseline.entered.len();
            if !lineage.is_partial(&baseline) {
                updated_findings.days.insert(day.id());
            } else if size <= room {
                room -= size;
                updated_findings.edited.push((day.id(), baseline));
            }
        }
        Ok(updated_findings)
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
        let mut lineages = Lineages::new(self.engine);
        let mut pending = Vec::new();
        let all = tables::all(self.services, self.tenant, self.findings)?;
        let mut upstream = Origins::new();
        for &Derived { ref table, is_affected, .. } in &all {
            let mut days = days(self.services, table)?;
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
                if let Some(lineage) = lineage.as_ref().filter(|_| day.build.is_frozen()) {
                    lineage.extend(table, &mut upstream);
                }
                pending.push((day, lineage, is_affected));
            }
        }
        drop(lineages);
        pending.sort_by_key(|(day, ..)| day.built_on());
        let mut queries = Queries::new(self.engine, &self.services.store);
        let mut untraced = BTreeSet::new();
        for (day, lineage, is_affected) in pending {
            let values = &self.values;
            let lineage = lineage.as_deref();
            let scale = Scale { values, day: &day, lineage, tables: &all, upstream: &upstream };
            if !self.erase_day(request, &mut queries, &scale, is_affected).boxed().await? {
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
        scale: &Scale<'_>,
        is_affected: bool,
    ) -> Result<bool> {
        let day = scale.day;
        let lineage = scale.lineage;
        let services = self.services;
        let store = &self.services.store;
        let table = &*day.table;
        let compared = lineage.zip(self.findings.baseline(day.id()));
        let mut difference = None;
        if let Some((lineage, baseline)) = compared {
            difference = if_possible(queries.compare(lineage, baseline, day).boxed().await)?;
        }
        let is_partial = compared.is_some_and(|(lineage, baseline)| lineage.is_partial(baseline));
        let partial = compared.filter(|_| is_partial);
        let start_pass = || partial.map(|(lineage, baseline)| Spared::new(lineage, baseline));
        let select = |pass: &Option<Spared<'_>>, rows: &RecordBatch| -> Result<Vec<bool>> {
            let Some(difference) = &difference else { return scale.certain(rows) };
            let mut hits = difference.rows(rows)?;
            if let Some(pass) = pass {
                let spared = pass.rows(scale, rows)?;
                let digests = difference.rows_with_digest(rows)?;
                // The query returns such a row without the reference, under another label.
                let referring = self.values.referring(rows)?;
                for (row, hit) in hits.iter_mut().enumerate() {
                    *hit = digests[row] || *hit && !spared[row] && !referring[row];
                }
            }
            if day.build.is_frozen() {
                hits.iter_mut()
                    .zip(self.values.identified(rows)?)
                    .for_each(|(hit, has)| *hit |= has);
            }
            Ok(hits)
        };
        let pass = start_pass();
        let counts = day.count(store, &|rows: &RecordBatch| select(&pass, rows)).await?;
        let has_hits = counts.iter().any(|count| *count > 0);
        let is_traced = difference.is_some() && !is_partial || !is_affected && !has_hits;
        // No query gives the deleted rows of an incremental build.
        let mut has_deleted = day.files.iter().any(|stored| stored.vector.is_some());
        if has_deleted && !is_affected {
            // A user may have deleted the matches that the plan listed.
            let suspected = |rows: &RecordBatch| self.values.suspected(rows);
            let is_held = services.catalog.view().hold_on(table)?.is_some();
            has_deleted = day.build.is_frozen()
                && !is_held
                && day.count(store, &suspected).await?.iter().any(|rows| *rows > 0);
        }
        let referring = |rows: &RecordBatch| self.values.referring(rows);
        let has_references =
            is_affected && day.count(store, &referring).await?.iter().any(|rows| *rows > 0);
        if !has_hits && !has_deleted && !has_references {
            return Ok(is_traced);
        }

        // The day becomes a full build, which a restore can adopt.
        let id = self.new_file(day)?;
        let schema = decode_schema(&table.name, &table.schema_ipc)?;
        let key = day.files[0].file.path.parse::<Key>()?.with_file(id);
        let mut writer = FileWriter::start(store, key, &schema, &Profile::Gold)?;
        let mut stored = day.live_rows(store);
        let pass = start_pass();
        while let Some(batch) = stored.try_next().await? {
            let others = not(&BooleanArray::from(select(&pass, &batch)?))?;
            if others.true_count() > 0 {
                let kept = conform(&filter_record_batch(&batch, &others)?, &schema)?;
                writer.write(self.values.identifiers.clear("", &kept)?).await?;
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

    /// Returns the ID of a day's new file. The rows of a SQL table get a `ctid` that none has had.
    fn new_file(&self, day: &Day) -> Result<FileId> {
        if !day.build.is_frozen() {
            return Ok(FileId::generate());
        }
        let end = row_numbers::end(day.files.iter().map(|stored| &stored.file));
        let view = self.services.catalog.view();
        let unused = view.unused_row_number(self.tenant, &day.table.name, end)?;
        Ok(row_numbers::file_from(unused.or(end)))
    }

    async fn commit(
        &self,
        request: u32,
        day: &Day,
        file: Option<DataFile>,
        counts: Vec<u64>,
    ) -> Result<()> {
        let services = self.services;
        let table = &*day.table;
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
