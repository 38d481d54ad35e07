//! Incrementally updates search indexes from their tables. Each build adds a segment of changed text
//! and merges small older segments into it, which keeps both the segment count and reindexing low.

mod gold;

use std::collections::HashSet;
use std::time::Instant;

use arrow::compute::{concat_batches, filter_record_batch, is_not_null};
use arrow_array::cast::AsArray as _;
use arrow_array::{BooleanArray, RecordBatch, StringArray};
use arrow_schema::{ArrowError, Schema};
use futures::TryStreamExt as _;
use lakewright_actors::services::Services;
use lakewright_catalog::command::{Command, CommitGold, TableSpec};
use lakewright_catalog::keyspace::GoldBuilds;
use lakewright_catalog::records::{GoldBuild, GoldInput, Table};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{CommitSeq, Error, ErrorCode, FileId, Layer, TenantId};
use lakewright_query::marts::Input;
use lakewright_query::{IndexedRows, QueryEngine, QuerySession, SessionRequest};
use lakewright_search::chunks::chunks;
use lakewright_search::index::Index;
use lakewright_search::segment::{Chunks, Format, blocking, row_id};
use lakewright_search::version_of;
use lakewright_storage::clock::now_us;
use lakewright_storage::crash;
use lakewright_storage::pack::SearchIndex;
use lakewright_storage::paths::{Key, platinum_root};
use lakewright_storage::table::DataFile;
use lakewright_storage::table::schemas::search_chunks;
use lakewright_storage::table::stored_schema::encode_schema;
use uuid::Uuid;

use super::build::Built;

/// The amount of text, in bytes, at which a segment is flushed.
const TEXT: usize = 32 << 20;
/// Maximum total size in bytes of the older segments in a merge.
const LARGE: u64 = 64 << 20;
/// The format of new segments.
const FORMAT: Format = Format::Terms;

fn chunk_error(e: ArrowError) -> Error {
    Error::new(ErrorCode::Internal, format!("cannot process search index chunks: {e}"))
        .caused_by(&e)
}

/// Returns an index's table and latest build.
pub fn last(
    view: &View<'_>,
    tenant: TenantId,
    index: &str,
) -> Result<Option<(Table, GoldBuild)>, Error> {
    let Some(table) = view.table_by_name(tenant, Layer::Platinum, index)? else { return Ok(None) };
    Ok(view.get::<GoldBuilds>(&(table.id, 0))?.map(|build| (table, build)))
}

/// What a build records in place of a Gold table that it has not read.
fn no_input() -> GoldInput {
    GoldInput::at_version(GoldInput::DEFINITIONS, 0)
}

/// Returns the state of an index's table. A Gold table that was dropped also has one, so that a
/// build removes its text.
pub fn input(
    view: &View<'_>,
    tenant: TenantId,
    index: &SearchIndex,
) -> Result<Option<Input>, Error> {
    let input = Input::of_index(view, tenant, index)?;
    if input.is_none() && index.layer == Layer::Gold && last(view, tenant, &index.name)?.is_some() {
        return Ok(Some(Input { state: no_input(), changed_at: None, layer: index.layer }));
    }
    Ok(input)
}

/// Returns an index's table and latest build, unless its segments must all be rebuilt because
/// one is damaged, or their format or definition is outdated.
pub fn reusable(
    view: &View<'_>,
    tenant: TenantId,
    index: &SearchIndex,
) -> Result<Option<(Table, GoldBuild)>, Error> {
    let Some((table, build)) = last(view, tenant, &index.name)? else { return Ok(None) };
    if build.snapshot < view.erasure_floor(&tenant)? {
        return Ok(None);
    }
    let version = FORMAT.version(&index.fingerprint());
    let files = view.table_snapshot(&table, None)?.files;
    for segment in &files {
        if view.is_damaged(&table, &segment.file.path)? {
            return Ok(None);
        }
    }
    Ok(files.iter().all(|f| version_of(&f.file) == version).then_some((table, build)))
}

/// What a build indexes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Extent {
    /// The rows that have changed.
    Changes,
    /// All rows of a Gold table, without keeping a segment.
    All,
    /// No row of a Gold table, which empties the index.
    Nothing,
}

/// The starting state of a build.
struct Start {
    /// The catalog version to read.
    snapshot: u64,
    input: GoldInput,
    /// The existing segments.
    files: Vec<DataFile>,
    /// The last indexed commit of a Silver table, or `None` for a full rebuild.
    since: Option<CommitSeq>,
}

fn start(
    services: &Services,
    tenant: TenantId,
    index: &SearchIndex,
    extent: Extent,
) -> Result<Option<Start>, Error> {
    let view = services.catalog.view();
    let snapshot = view.version()?;
    let segments = |table: &Table| -> Result<Vec<DataFile>, Error> {
        Ok(view.table_snapshot(table, None)?.files.into_iter().map(|f| f.file).collect())
    };
    if index.layer == Layer::Gold {
        let input = input(&view, tenant, index)?.filter(|_| extent != Extent::Nothing);
        let input = input.map_or_else(no_input, |input| input.state);
        let kept = reusable(&view, tenant, index)?;
        let kept = kept.filter(|_| extent == Extent::Changes && input != no_input());
        let files = kept.map(|(table, _)| segments(&table)).transpose()?.unwrap_or_default();
        return Ok(Some(Start { snapshot, input, files, since: None }));
    }
    let Some(silver) = view.table_by_name(tenant, Layer::Silver, &index.table)? else {
        return Ok(None);
    };
    let input = view.gold_input(&silver)?;
    let full_build = Start { snapshot, input, files: Vec::new(), since: None };
    let Some((table, last)) = reusable(&view, tenant, index)? else {
        return Ok(Some(full_build));
    };
    // Deletions are read from the change table.
    if view
        .damage_for(tenant)?
        .iter()
        .any(|of| Some(of.table) == silver.changes && of.loss.is_some())
    {
        return Ok(Some(full_build));
    }
    let before = services.packs.pack(&services.catalog, &last.pack).ok();
    let is_same = |other: &SearchIndex| {
        other.name == index.name && other.fingerprint() == index.fingerprint()
    };
    let is_same = before.is_some_and(|pack| pack.search().iter().any(is_same));
    // Lookup refreshes and table rebuilds change rows without a new commit, so they force a
    // rebuild.
    let read = last.inputs.first().filter(|read| {
        GoldInput { watermark: read.watermark, ..full_build.input.clone() } == **read && is_same
    });
    let Some(read) = read else { return Ok(Some(full_build)) };
    Ok(Some(Start { files: segments(&table)?, since: Some(read.watermark), ..full_build }))
}

/// An index build in progress.
struct Build<'a> {
    services: &'a Services,
    engine: &'a QueryEngine,
    tenant: TenantId,
    index: &'a SearchIndex,
    chunks: Chunks,
    /// The rows updated or deleted by this build.
    rows: HashSet<u64>,
    new_segments: Vec<DataFile>,
    /// The id of the newest segment.
    newest: Option<FileId>,
}

/// Returns the query of the scope, key, text and hash of the rows that meet a condition.
fn texts_query(rows: &IndexedRows, condition: Option<&str>) -> String {
    let texts = rows.select(&[format!("{} AS _text", rows.text)], condition);
    format!("SELECT _key_scope, _source_key, _text, md5(_text) AS hash FROM ({texts}) AS t")
}

impl Build<'_> {
    /// Indexes a row's text. Without any, a row that `may_be_indexed` gets a tombstone.
    async fn take(
        &mut self,
        row: (&str, &str),
        text: &str,
        hash: &str,
        may_be_indexed: bool,
    ) -> Result<(), Error> {
        self.rows.insert(row_id(row.0, row.1));
        let parts = chunks(text, &self.index.chunking);
        if parts.is_empty() && may_be_indexed {
            self.chunks.push(row, 0, None, "");
        }
        for (part, text) in parts.into_iter().enumerate() {
            self.chunks.push(row, part, Some(text), hash);
        }
        if self.chunks.bytes() > TEXT {
            let chunks = self.chunks.take()?;
            Box::pin(self.write(chunks)).await?;
        }
        Ok(())
    }

    /// Indexes the Silver rows written after `since`.
    async fn take_changed(
        &mut self,
        session: &QuerySession,
        since: Option<CommitSeq>,
    ) -> Result<(), Error> {
        let newer = since.map(|seq| format!("_commit_seq > {}", seq.0));
        let sql = texts_query(&session.indexed_rows(self.index)?, newer.as_deref());
        let mut batches = session.run(session.plan(&sql).await?).await?;
        while let Some(batch) = batches.try_next().await? {
            let [scopes, keys, texts, hashes] = texts_of(&batch)?;
            for i in 0..batch.num_rows() {
                let row = (scopes.value(i), keys.value(i));
                self.take(row, texts.value(i), hashes.value(i), since.is_some()).await?;
            }
        }
        Ok(())
    }

    /// Adds tombstones for the rows deleted after `since`.
    async fn take_deleted(
        &mut self,
        session: &QuerySession,
        since: CommitSeq,
    ) -> Result<(), Error> {
        let sql = format!(
            "SELECT DISTINCT \"_key_scope\" AS scope, \"_source_key\" AS key, '' AS text, '' AS hash FROM silver.\"{}__changes\" WHERE \"_change\" = 'delete' AND \"_change_commit\" > {}",
            self.index.table, since.0
        );
        let mut batches = session.run(session.plan(&sql).await?).await?;
        while let Some(batch) = batches.try_next().await? {
            let [scopes, keys, ..] = texts_of(&batch)?;
            for i in 0..batch.num_rows() {
                let row = (scopes.value(i), keys.value(i));
                if self.rows.insert(row_id(row.0, row.1)) {
                    self.chunks.push(row, 0, None, "");
                }
            }
        }
        Ok(())
    }

    /// Merges the remaining chunks with small older segments. Returns the older segments to keep.
    async fn finish(
        &mut self,
        before: &Index,
        files: Vec<DataFile>,
    ) -> Result<Vec<DataFile>, Error> {
        let last = self.chunks.take()?;
        let sizes = before.sizes();
        let mut stay = sizes.len();
        let mut total = last.num_rows();
        let mut bytes = 0;
        while stay > 0 && total > 0 && sizes[stay - 1] <= total * 2 {
            bytes += files[stay - 1].size;
            if bytes > LARGE {
                break;
            }
            stay -= 1;
            total += sizes[stay];
        }
        let mut parts = Vec::with_capacity(sizes.len() - stay + 1);
        for at in stay..sizes.len() {
            let older = before.chunks(at, stay > 0, &search_chunks()).await?;
            let [scopes, keys] = [0, 1].map(|i| older.column(i).as_string::<i32>());
            let stays: BooleanArray = scopes
                .iter()
                .zip(keys)
                .map(|(s, k)| {
                    Some(!self.rows.contains(&row_id(s.unwrap_or_default(), k.unwrap_or_default())))
                })
                .collect();
            parts.push(filter_record_batch(&older, &stays).map_err(chunk_error)?);
        }
        parts.push(last);
        let mut chunks = concat_batches(&search_chunks(), &parts).map_err(chunk_error)?;
        if stay == 0 && self.new_segments.is_empty() {
            // No older segments remain, so tombstones can be dropped.
            let has_text = is_not_null(chunks.column(3)).map_err(chunk_error)?;
            chunks = filter_record_batch(&chunks, &has_text).map_err(chunk_error)?;
        }
        if chunks.num_rows() > 0 {
            self.write(chunks).await?;
        }
        let older = files.into_iter().zip(sizes).take(stay);
        // Drop only leading empty segments, because later ones may hide rows in older segments.
        Ok(older.skip_while(|(_, live)| *live == 0).map(|(file, _)| file).collect())
    }

    async fn write(&mut self, chunks: RecordBatch) -> Result<(), Error> {
        let version = FORMAT.version(&self.index.fingerprint());
        let chunks = blocking(move || FORMAT.prepare(chunks)).await?;
        let place = (self.index.name.as_str(), version.as_str());
        let file = put(self.services, self.engine, self.tenant, place, self.newest, chunks).await?;
        self.newest = Some(file.id);
        self.new_segments.push(file);
        Ok(())
    }
}

/// Writes a text or vector segment to the lake. IDs order the segments, so the new ID is greater
/// than `after` regardless of clock skew between nodes.
pub async fn put(
    services: &Services,
    engine: &QueryEngine,
    tenant: TenantId,
    (index, version): (&str, &str),
    after: Option<FileId>,
    rows: RecordBatch,
) -> Result<DataFile, Error> {
    let count = rows.num_rows() as u64;
    let bytes = engine.segments().write(rows).await?;
    let next =
        |id: FileId| FileId(Uuid::from_u128(id.0.as_u128() + rand::random_range(1..1 << 48)));
    let id = FileId::generate();
    let now = now_us();
    let id = after.map(next).map_or(id, |next| next.max(id));
    let index = index.to_owned();
    let version = version.to_owned();
    let key = Key::Segment { tenant, index, version, file: id };
    let path = key.to_string();
    let size = bytes.len() as u64;
    services.store.put(&path, bytes).await?;
    Ok(DataFile {
        id,
        path,
        size,
        rows: count,
        partition: key.partition(),
        time_range: (now, now),
        created_at: now,
        hidden: None,
        statistics: Vec::new(),
    })
}

fn texts_of(batch: &RecordBatch) -> Result<[&StringArray; 4], Error> {
    let column = |i: usize| {
        let column = batch.column(i).as_string_opt::<i32>();
        column.ok_or_else(|| Error::new(ErrorCode::Internal, "an indexed column is not a string"))
    };
    Ok([column(0)?, column(1)?, column(2)?, column(3)?])
}

/// Updates an index to the latest snapshot.
pub async fn build(
    services: &Services,
    engine: &QueryEngine,
    tenant: TenantId,
    pack: &str,
    index: &SearchIndex,
    extent: Extent,
) -> Result<Built, Error> {
    let begun = Instant::now();
    services.outages.check().map_err(|why| Error::new(ErrorCode::Unavailable, why))?;
    let Some(Start { snapshot, input, files, since }) = start(services, tenant, index, extent)?
    else {
        let message = format!("the source table of index {} does not exist", index.name);
        return Err(Error::new(ErrorCode::NotFound, message));
    };
    let ask = SessionRequest { version: Some(snapshot), ..SessionRequest::default() };
    let session = engine.open(tenant, ask)?;
    let mut build = Build {
        services,
        engine,
        tenant,
        index,
        chunks: Chunks::default(),
        rows: HashSet::new(),
        new_segments: Vec::new(),
        newest: files.iter().map(|file| file.id).max(),
    };
    let store = services.store.inner().as_ref();
    let mut files = files;
    files.sort_by_key(|file| file.id);
    let before = engine.segments().open(store, files.clone(), Vec::new()).await?;
    if index.layer == Layer::Silver {
        build.take_changed(&session, since).await?;
        if let Some(since) = since {
            build.take_deleted(&session, since).await?;
        }
    } else if input != no_input() {
        // As in Silver, a mask that is set later stops only the copies outside the lake.
        let last = last(&services.catalog.view(), tenant, &index.name)?;
        if last.is_none_or(|(_, last)| last.pack != pack || last.inputs == [no_input()]) {
            session.exposure(index).await?.check(index)?;
        }
        Box::pin(build.take_difference(&session, &before)).await?;
    }
    let kept = build.finish(&before, files).await?;
    let new_segments = build.new_segments;
    crash::point("platinum.files.written");
    let took = begun.elapsed();
    let all = || kept.iter().chain(&new_segments);
    let rows = all().map(|file| file.rows).sum();
    let build = GoldBuild {
        date: 0,
        snapshot,
        inputs: vec![input],
        files: all().map(|file| file.id).collect(),
        rows,
        pack: pack.to_owned(),
        took_us: i64::try_from(took.as_micros()).unwrap_or(i64::MAX),
        built_at: 0,
        refresh: None,
    };
    let spec = spec(tenant, &index.name, &index.subject(), &search_chunks())?;
    let commit = CommitGold { tenant, spec, build, files: new_segments, vectors: Vec::new() };
    services.catalog.propose("node", Command::CommitGold(commit)).await?;
    Ok(Built { rows, snapshot, took })
}

/// Builds the spec of a Platinum table derived from another table.
pub fn spec(tenant: TenantId, name: &str, of: &str, columns: &Schema) -> Result<TableSpec, Error> {
    let root = platinum_root(tenant, name);
    let spec = TableSpec::new(Layer::Platinum, name, root, encode_schema(columns)?);
    Ok(TableSpec { subject: of.to_owned(), ..spec })
}
