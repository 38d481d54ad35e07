//! Turns a transaction's rows of a table into files and a build, which the caller commits.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Instant;

use arrow_array::{ArrayRef, Date32Array};
use arrow_schema::Schema;
use futures::{FutureExt as _, TryFutureExt as _, TryStreamExt as _};
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{CommitGold, TableRows, TableSpec};
use lakewright_catalog::keyspace::{Holds, TableIds};
use lakewright_catalog::records::{GoldBuild, GoldInput, HoldScope, Refresh, Table};
use lakewright_proto::{Error, ErrorCode, Layer, TableId, boxed};
use lakewright_storage::paths::gold_root;
use lakewright_storage::table::DataFile;
use lakewright_storage::table::evolve::evolve;
use lakewright_storage::table::stored_schema::{decode_schema, encode_schema};
use xxhash_rust::xxh3::xxh3_128;

use super::constraints::{self, UNIQUE};
use super::lineage;
use super::output::Output;
use crate::planning::planner::Planner;
use crate::relations::marts::Part;
use crate::relations::scope::Scope;
use crate::relations::tables::definition::Constraint;
use crate::relations::tables::files::{Layout, conform, with_build_columns};
use crate::relations::tables::rows::{Rows, today};
use crate::relations::tables::{SavedTable, conflict, numbering};
use crate::relations::views::{DAY_COLUMN, SavedRelation, Views, invalid};

/// The written rows of a table.
#[derive(Clone)]
pub(super) struct StoredTable {
    pub rows: TableRows,
    /// The relations from which its rows come, as `schema.name`.
    pub reads: BTreeSet<String>,
    /// The keys of the inputs that commit with it.
    uncommitted: BTreeSet<String>,
}

impl StoredTable {
    pub fn key(&self) -> &String {
        &self.rows.commit.spec.name
    }

    /// Returns the rows of the tables of one commit, which are added to each other's inputs.
    pub fn link(all: Vec<Self>) -> Vec<TableRows> {
        let ids: BTreeMap<_, _> =
            all.iter().map(|table| (table.key().clone(), table.rows.commit.spec.id)).collect();
        let link = |Self { mut rows, uncommitted, .. }| {
            let CommitGold { spec, build, .. } = &mut rows.commit;
            for id in uncommitted.iter().filter_map(|key| ids.get(key)) {
                if *id != spec.id && build.inputs.iter().all(|input| input.table != *id) {
                    build.inputs.push(GoldInput::at_version(*id, build.snapshot));
                }
            }
            rows
        };
        all.into_iter().map(link).collect()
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
    pub(super) fn written(&self, keep_rows: bool) -> Vec<String> {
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
    view: &SavedTable,
    rows: &Rows,
) -> Result<Destination, Error> {
    let mut fields = rows.fields(view)?;
    for field in &mut fields {
        let comment = view.comments.get(field.name()).cloned();
        field.metadata_mut().extend(comment.map(|text| ("description".to_owned(), text)));
    }
    let layout =
        |table, date, schema| Layout { key: key.to_owned(), table, date, schema: Arc::new(schema) };
    if before.all.get(key).is_some_and(|old| old.is_table()) {
        let (table, build) = scope.committed(key)?;
        let stored = decode_schema(key, &table.schema_ipc)?;
        let wanted = with_build_columns(&fields, &stored);
        let new = evolve(&stored, table.last_field_id, &wanted, table.files == 0);
        let is_kept = !before.drops_table(&*scope.saved_views()?, key);
        let is_incremental = rows.continues(key) && new.refused.is_empty();
        if is_incremental || is_kept {
            let layout = layout(table.id, build.date, new.schema);
            return Ok(Destination { layout, existing: Some((table, build)), is_incremental });
        }
    }
    let wanted = with_build_columns(&fields, &Schema::empty());
    let schema = evolve(&Schema::empty(), 0, &wanted, true).schema;
    let layout = match rows.is_new && rows.layout.key == key {
        true => layout(rows.layout.table, rows.layout.date, schema),
        false => layout(TableId::generate(), today(), schema),
    };
    Ok(Destination { layout, existing: None, is_incremental: false })
}

/// Writes what a table of the session's draft still lacks. `before` has the committed views. The
/// session must be that of a commit.
#[boxed]
pub(super) async fn store_table(
    planner: &Planner,
    before: &Views,
    key: &str,
) -> Result<StoredTable, Error> {
    let begun = Instant::now();
    let views = planner.scope.saved_views()?;
    let view = views.table(key).ok_or_else(|| conflict(key))?;
    let rows = view.rows().ok_or_else(|| conflict(key))?;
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
    let staged = |part: &Part| {
        rows.files
            .iter()
            .map(|entry| &entry.0)
            .find(|staged_file| staged_file.file.id == part.file.id)
    };
    let (fitting, mut copied): (Vec<Part>, Vec<Part>) =
        parts.into_iter().partition(|part| match staged(part) {
            Some(staged_file) => {
                layout.admits(&staged_file.layout)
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
    let mut files: Vec<DataFile> =
        kept.iter().filter_map(staged).map(|staged_file| staged_file.keep()).collect();
    // Readers find a build by its files, so it needs one even without rows. The same holds for the
    // highest `ctid`, above which the next file starts.
    let last = numbering::end(kept.iter().map(|part| &part.file));
    let loses_last = last < numbering::end(committed.iter().map(|part| &part.file));
    let needs_file = kept.is_empty() || loses_last || copied.len() + rows.buffer.len() > 0;
    let file = async {
        match needs_file {
            true => copy(planner, view, rows, copied, &layout, last).boxed().await.map(Some),
            false => Ok(None),
        }
    };
    let vectors =
        Part::write_vectors(rows.host.store(), (planner.scope.tenant, key), &committed, &kept);
    let (file, vectors) = futures::try_join!(file.boxed(), vectors.err_into::<Error>().boxed())?;
    for vector in &vectors {
        if let Some(part) = kept.iter().find(|part| part.file.id == vector.data_file) {
            rows.cache.keep_vector(vector, &part.deleted);
        }
    }
    kept.extend(file.iter().map(Part::whole));
    files.extend(file);

    let mut lineage = lineage::of(planner, view).await?;
    // The catalog refuses a snapshot from before an erasure or before the replaced rows.
    let earliest = existing.as_ref().map_or(0, |(_, last)| last.snapshot);
    let earliest = earliest.max(rows.require_no_erasure(&planner.scope)?);
    if lineage.snapshot == 0 {
        lineage.snapshot = planner.scope.version;
        lineage.now = planner.scope.overlay.now_us;
    }
    let record = lineage::record(lineage.clone(), &planner.scope, key, view)?;
    let content = serde_json::to_string(&record).map_err(|e| invalid(e.to_string()))?;
    let lineage_key = (layout.table, format!("{:032x}", xxh3_128(content.as_bytes())));
    let continued = existing.filter(|_| is_incremental);
    let is_stored =
        continued.as_ref().is_some_and(|(_, last)| last.lineage() == Some(&lineage_key));
    let refresh = Refresh {
        latest: true,
        frozen: true,
        now: lineage.now,
        base: continued.map(|(table, _)| table.version),
        lineage: Some(lineage_key),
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
    let spec = spec(&planner.scope, &layout)?;
    let commit = CommitGold { tenant: planner.scope.tenant, spec, build, files, vectors };
    Ok(StoredTable {
        rows: TableRows { commit, lineage: (!is_stored).then_some(content) },
        reads: record.query(key).map(|query| query.reads.clone()).unwrap_or_default(),
        uncommitted: lineage.uncommitted,
    })
}

/// Fails if another transaction has committed a unique key of the new rows.
async fn check_keys(
    planner: &Planner,
    key: &str,
    view: &SavedTable,
    rows: &Rows,
) -> Result<(), Error> {
    let Some(base) = &rows.base else { return Ok(()) };
    let keys: Vec<_> = view.unique_keys().into_iter().map(Constraint::Unique).collect();
    if keys.is_empty() || planner.scope.committed(&base.key)?.0.version <= base.first_version {
        return Ok(());
    }
    let table = SavedRelation::from(view.clone());
    let checked =
        constraints::verify(planner, (key, &table), &keys, Some(rows.added())).boxed().await;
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
    view: &SavedTable,
    rows: &Arc<Rows>,
    parts: Vec<Part>,
    layout: &Layout,
    last_kept: Option<u64>,
) -> Result<DataFile, Error> {
    let id =
        numbering::new_file(&planner.scope, &layout.key, last_kept, numbering::Writer::Commit)?;
    let mut output = Output::new(planner, view, rows, layout, id)?;
    // A table of a release before 2.0 stores the day of its build.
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
fn lasting_inputs(
    scope: &Scope,
    all: &[GoldInput],
    target: TableId,
) -> Result<Vec<GoldInput>, Error> {
    let view = scope.catalog.view();
    let mut kept = Vec::new();
    let mut dropped = None;
    for input in all.iter().filter(|input| input.table != target).cloned() {
        match input.is_table() && view.get::<TableIds>(&input.table)?.is_none() {
            true => dropped = Some(input),
            false => kept.push(input),
        }
    }
    kept.extend(dropped);
    Ok(kept)
}

fn spec(scope: &Scope, layout: &Layout) -> Result<TableSpec, Error> {
    let root = gold_root(scope.tenant, &layout.key);
    let spec = TableSpec::new(Layer::Gold, &layout.key, root, encode_schema(&layout.schema)?);
    Ok(TableSpec { id: layout.table, ..spec })
}
