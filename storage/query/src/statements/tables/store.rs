//! Turns a transaction's rows of a table into files and a build, which the caller commits.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Instant;

use arrow_array::{ArrayRef, Date32Array};
use arrow_schema::Schema;
use futures::{FutureExt as _, TryStreamExt as _};
use lakewright_catalog::command::{CommitGold, TableSpec};
use lakewright_catalog::keyspace::{Holds, TableIds};
use lakewright_catalog::records::{GoldBuild, GoldInput, HoldScope, Refresh, Table};
use lakewright_catalog::Read as _;
use lakewright_proto::{boxed, Error, ErrorCode, Layer, TableId};
use lakewright_storage::paths::gold_root;
use lakewright_storage::table::evolve::evolve;
use lakewright_storage::table::stored_schema::{decode_schema, encode_schema};
use lakewright_storage::table::DataFile;

use super::constraints::{self, UNIQUE};
use super::output::Output;
use super::{lineage, queries};
use crate::planning::planner::Planner;
use crate::relations::marts::Part;
use crate::relations::scope::Scope;
use crate::relations::tables::definition::Constraint;
use crate::relations::tables::files::{conform, with_build_columns, Layout};
use crate::relations::tables::rows::{today, Rows};
use crate::relations::tables::{conflict, numbering};
use crate::relations::views::{SavedView, Views, DAY_COLUMN};

/// The written rows of a table.
#[derive(Clone)]
pub struct StoredTable {
    /// The build, which does not name its pack yet.
    pub commit: CommitGold,
    /// The content of the pack that records its lineage.
    pub lineage: Views,
    /// The keys of the inputs that commit with it.
    uncommitted: Vec<String>,
}

impl StoredTable {
    /// Adds the tables of one commit to each other's inputs.
    pub fn link(all: &mut [Self]) {
        let ids: BTreeMap<_, _> =
            all.iter().map(|own| (own.commit.spec.name.clone(), own.commit.spec.id)).collect();
        for Self { commit: CommitGold { spec, build, .. }, uncommitted, .. } in all {
            for id in uncommitted.iter().filter_map(|key| ids.get(key)) {
                if *id != spec.id && build.inputs.iter().all(|input| input.table != *id) {
                    build.inputs.push(GoldInput::at_version(*id, build.snapshot));
                }
            }
        }
    }
}

/// Where the rows of a table go.
struct Destination {
    layout: Layout,
    /// The table and its last build, unless the commit creates it.
    existing: Option<(Table, GoldBuild)>,
    /// Whether the table keeps its files.
    is_incremental: bool,
}

impl Views {
    /// Returns the keys of the changed tables that keep committed rows, or those of the others.
    pub fn written(&self, keep_rows: bool) -> Vec<String> {
        let written = self
            .all
            .iter()
            .filter(|(key, view)| view.rows().is_some_and(|rows| rows.continues(key) == keep_rows));
        written.map(|(key, _)| key.clone()).collect()
    }
}

fn destination(
    scope: &Scope,
    before: &Views,
    key: &str,
    view: &SavedView,
    rows: &Rows,
) -> Result<Destination, Error> {
    let mut fields = rows.fields(view)?;
    for field in &mut fields {
        let comment = view.comments.get(field.name()).cloned();
        field.metadata_mut().extend(comment.map(|text| ("description".to_owned(), text)));
    }
    let wanted = with_build_columns(&fields);
    let layout =
        |table, date, schema| Layout { key: key.to_owned(), table, date, schema: Arc::new(schema) };
    if before.all.get(key).is_some_and(|old| old.is_table()) {
        let (table, build) = scope.committed(key)?;
        let stored = decode_schema(key, &table.schema_ipc)?;
        let new = evolve(&stored, table.last_field_id, &wanted, table.files == 0);
        let is_kept = !before.drops_table(&*scope.saved_views()?, key);
        let is_incremental = rows.continues(key) && new.refused.is_empty();
        if is_incremental || is_kept {
            let date = if is_incremental { build.date } else { build.date.max(today()) };
            let layout = layout(table.id, date, new.schema);
            return Ok(Destination { layout, existing: Some((table, build)), is_incremental });
        }
    }
    let id = Some(rows.layout.table).filter(|_| rows.is_new && rows.layout.key == key);
    let schema = evolve(&Schema::empty(), 0, &wanted, true).schema;
    let layout = layout(id.unwrap_or_else(TableId::generate), today(), schema);
    Ok(Destination { layout, existing: None, is_incremental: false })
}

/// Writes what a table of the session's draft still lacks. `before` has the committed views.
#[boxed]
pub(crate) async fn store_table(
    planner: &Planner,
    before: &Views,
    key: &str,
) -> Result<StoredTable, Error> {
    let (begun, views) = (Instant::now(), planner.scope.saved_views()?);
    let found = views.all.get(key).and_then(|view| Some((view, view.rows()?)));
    let (view, rows) = found.ok_or_else(|| conflict(key))?;
    let Destination { layout, existing, is_incremental } =
        destination(&planner.scope, before, key, view, rows)?;
    let mut committed = Vec::new();
    if let Some(base) = &rows.base {
        let (table, _) = planner.scope.committed(&base.key)?;
        if !base.deleted.is_empty() {
            require_no_hold(&planner.scope, &table)?;
        }
        committed = planner.scope.files_at(&table, table.version.max(planner.scope.version))?;
        check_keys(planner, key, view, rows).boxed().await?;
    }
    rows.require_no_erasure(&planner.scope)?;
    let parts = rows.parts_over(&committed).boxed().await?;
    let is_alone = parts.len() == 1 && rows.buffer.is_empty();
    // Another table may have had the name since a statement wrote its file.
    let lowest = match &existing {
        Some(_) => 0,
        None => numbering::first_unused(&planner.scope, key)?,
    };
    let staged =
        |part: &Part| rows.files.iter().map(|own| &own.0).find(|own| own.file.id == part.file.id);
    let (fitting, mut copied): (Vec<Part>, Vec<Part>) =
        parts.into_iter().partition(|part| match staged(part) {
            Some(own) => {
                layout.admits(&own.layout)
                    && part.deleted.is_empty()
                    && (is_incremental || is_alone)
                    && numbering::of_file(&part.file).start >= lowest
                    && !committed.iter().any(|other| numbering::overlap(&other.file, &part.file))
            }
            None => is_incremental && part.rows() > 0,
        });
    let (mut kept, merged) = Part::compaction(fitting);
    copied.extend(merged);
    copied.retain(|part| part.rows() > 0);
    copied.sort_by_key(|part| (staged(part).is_some(), numbering::of_file(&part.file).start));
    let vectors =
        Part::write_vectors(rows.host.store(), (planner.scope.tenant, key), &committed, &kept)
            .await?;
    let mut files: Vec<DataFile> = kept.iter().filter_map(staged).map(|own| own.keep()).collect();
    // Readers find the latest day by its files, so that day needs one even without rows. The same
    // holds for the highest `ctid`, above which the next file starts.
    let last = numbering::end(kept.iter().map(|part| &part.file));
    let loses_last = last < numbering::end(committed.iter().map(|own| &own.file));
    if kept.is_empty() || loses_last || copied.len() + rows.buffer.len() > 0 {
        let file = copy(planner, view, rows, copied, &layout, last).boxed().await?;
        kept.push(Part::whole(&file));
        files.push(file);
    }

    let mut lineage = lineage::of(planner, view).await?;
    // The catalog refuses a snapshot from before an erasure or before the replaced rows.
    let earliest = existing.as_ref().map_or(0, |(_, last)| last.snapshot);
    let earliest = earliest.max(rows.require_no_erasure(&planner.scope)?);
    if lineage.snapshot == 0 {
        (lineage.snapshot, lineage.now) = (planner.scope.version, planner.scope.overlay.now_us);
    }
    let refresh = Refresh {
        latest: true,
        frozen: true,
        now: lineage.now,
        base: existing.filter(|_| is_incremental).map(|(table, _)| table.version),
        reason: if is_incremental { "" } else { "the definition changed" }.to_owned(),
        ..Refresh::default()
    };
    let build = GoldBuild {
        date: layout.date,
        snapshot: lineage.snapshot.max(earliest),
        inputs: lasting_inputs(&planner.scope, &lineage.inputs, layout.table)?,
        files: kept.iter().map(|part| part.file.id).collect(),
        rows: kept.iter().map(Part::rows).sum(),
        pack: String::new(),
        took_us: i64::try_from(begun.elapsed().as_micros()).unwrap_or(i64::MAX),
        built_at: 0,
        refresh: Some(Box::new(refresh)),
    };
    Ok(StoredTable {
        commit: CommitGold {
            tenant: planner.scope.tenant,
            spec: spec(&planner.scope, &layout)?,
            build,
            files,
            vectors,
        },
        uncommitted: lineage.uncommitted.iter().cloned().collect(),
        lineage: lineage::pack(lineage, planner, key, view)?,
    })
}

/// Fails if another transaction has committed a unique key of the new rows.
pub(super) async fn check_keys(
    planner: &Planner,
    key: &str,
    view: &SavedView,
    rows: &Rows,
) -> Result<(), Error> {
    let Some(base) = &rows.base else { return Ok(()) };
    let keys: Vec<_> = view.unique_keys().into_iter().map(Constraint::Unique).collect();
    if keys.is_empty() || planner.scope.committed(&base.key)?.0.version <= base.first_version {
        return Ok(());
    }
    let planner = queries::in_utc(&planner.scope)?;
    let checked =
        constraints::verify(&planner, (key, view), &keys, Some(rows.added())).boxed().await;
    checked.map_err(|e| if e.is(UNIQUE) { conflict(key) } else { e })
}

/// The table keeps no history, so a legal hold protects its current rows.
fn require_no_hold(scope: &Scope, table: &Table) -> Result<(), Error> {
    let view = scope.catalog.view();
    let mut all = view.scan::<Holds>(&table.tenant_id)?.into_iter().map(|(_, hold)| hold);
    let of_person = all.find(|hold| matches!(hold.scope, HoldScope::Subject(_)));
    let Some(hold) = view.hold_on(table)?.or(of_person) else { return Ok(()) };
    let message =
        format!("legal hold {} prevents updating or deleting rows of {}", hold.name, table.name);
    Err(Error::new(ErrorCode::Unmet, message))
}

/// Writes some parts and the buffered rows to one file. `last_kept` ends the numbers of any others.
async fn copy(
    planner: &Planner,
    view: &SavedView,
    rows: &Arc<Rows>,
    parts: Vec<Part>,
    layout: &Layout,
    last_kept: Option<u64>,
) -> Result<DataFile, Error> {
    let id =
        numbering::new_file(&planner.scope, &layout.key, last_kept, numbering::Writer::Commit)?;
    let mut output = Output::new(planner, rows.host.store(), layout, id)?;
    // The rows may come from another day.
    let mut fields = layout.schema.fields().to_vec();
    fields.retain(|field| field.name() != DAY_COLUMN || view.has_own_day());
    let mut batches = rows.read(parts, &Arc::new(Schema::new(fields)));
    while let Some(batch) = batches.try_next().await? {
        let day: ArrayRef = Arc::new(Date32Array::from_value(layout.date as i32, batch.num_rows()));
        let batch = conform(&batch, &layout.schema, |_| Some(Arc::clone(&day)))?;
        output = output.write(planner, batch).await?;
    }
    Ok(output.finish(planner, rows.host.as_ref(), last_kept.is_none()).await?.keep())
}

/// Omits the table itself, and all dropped inputs but one, which erasures need to see.
fn lasting_inputs(scope: &Scope, all: &[GoldInput], own: TableId) -> Result<Vec<GoldInput>, Error> {
    let (view, mut kept, mut dropped) = (scope.catalog.view(), Vec::new(), None);
    for input in all.iter().filter(|input| input.table != own).cloned() {
        match input.is_table() && view.get::<TableIds>(&input.table)?.is_none() {
            true => dropped = Some(input),
            false => kept.push(input),
        }
    }
    kept.extend(dropped);
    Ok(kept)
}

fn spec(scope: &Scope, layout: &Layout) -> Result<TableSpec, Error> {
    Ok(TableSpec {
        id: layout.table,
        layer: Layer::Gold,
        name: layout.key.clone(),
        subject: layout.key.clone(),
        root: gold_root(scope.tenant, &layout.key),
        schema_ipc: encode_schema(&layout.schema)?,
        streams: Vec::new(),
        changes: None,
        lookups: None,
        rebuild: None,
        key_types: None,
        parent: None,
    })
}
