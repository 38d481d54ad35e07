//! Embeds the chunks of an index in time slices of a few seconds, most recently changed first.
//! Keyword search remains available in the meantime.
//!
//! Each build records the pack version whose model serves searches. A new model's vectors
//! accumulate alongside the old ones. The build that completes them switches the version and drops
//! the old vectors.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use lakewright_actors::services::Services;
use lakewright_catalog::View;
use lakewright_catalog::command::{Command, CommitGold};
use lakewright_catalog::records::{Alert, GoldBuild};
use lakewright_proto::{Error, ErrorCode, TenantId};
use lakewright_query::QueryEngine;
use lakewright_search::embed::RefusalKey;
use lakewright_search::index::{Chunk, Index};
use lakewright_search::segment::blocking;
use lakewright_search::{vectors, vectors_of, version_of};
use lakewright_storage::pack::{Model, SearchIndex};
use lakewright_storage::table::DataFile;
use lakewright_storage::table::schemas::search_vectors;

use super::build::Built;
use super::plan::State;
use super::search::{last, put, spec};

/// The embedding batch size, followed by the time slice between commits.
const BATCH_SIZE: usize = 32;
const SLICE: Duration = Duration::from_secs(3);
/// Maximum floats per segment, which is held in memory while it is written or opened.
const SEGMENT: usize = 4 << 20;

/// Returns a Platinum table's latest build and its segments in order.
fn stored(
    view: &View<'_>,
    tenant: TenantId,
    name: &str,
) -> Result<(Option<GoldBuild>, Vec<DataFile>), Error> {
    let Some((table, build)) = last(view, tenant, name)? else { return Ok((None, Vec::new())) };
    let files = view.table_snapshot(&table, None)?.files;
    let mut files: Vec<DataFile> = files.into_iter().map(|f| f.file).collect();
    files.sort_by_key(|file| file.id);
    Ok((Some(build), files))
}

fn model_of(index: &SearchIndex) -> Result<&Model, Error> {
    let none = || Error::new(ErrorCode::Internal, "an index without a model has no vectors");
    index.model.as_ref().ok_or_else(none)
}

/// Returns the scheduling state of an index's vectors.
pub async fn state(
    services: &Services,
    engine: &QueryEngine,
    tenant: TenantId,
    pack: &str,
    index: &SearchIndex,
) -> Result<State, Error> {
    let texts = last(&services.catalog.view(), tenant, &index.name)?;
    let Some((_, texts)) = texts.filter(|(_, texts)| texts.pack == pack) else {
        return Ok(State::default());
    };
    let (last, files) = stored(&services.catalog.view(), tenant, &vectors_of(&index.name))?;
    // The model's files may have been replaced. A missing model is reported by the build.
    let version = engine.segments().embedder().version(tenant, model_of(index)?).await.ok();
    let refusals = engine.segments().embedder().refusals();
    let is_current = version.is_none_or(|version| {
        files.iter().all(|file| version_of(file) == version)
            && !refusals.is_due(&(tenant, vectors_of(&index.name), version), Instant::now())
    });
    Ok(State {
        changed_at: texts.built_at,
        inputs: texts.inputs,
        pack: texts.pack,
        last: last.filter(|_| is_current),
        ..State::default()
    })
}

/// The vectors of one model after a build.
struct Version {
    files: Vec<DataFile>,
    /// The number of live vectors.
    count: usize,
    /// Whether every chunk has a vector or was refused by the service.
    is_whole: bool,
}

/// Text IDs and vectors for a new segment.
#[derive(Default)]
struct Embedded {
    texts: Vec<i64>,
    numbers: Vec<f32>,
    width: Option<usize>,
    /// The number of texts that the service refused.
    refused: usize,
}

struct Build<'a> {
    services: &'a Services,
    engine: &'a QueryEngine,
    tenant: TenantId,
    index: &'a SearchIndex,
    name: &'a str,
    chunks: Vec<DataFile>,
    /// The segments of all models.
    known: Vec<DataFile>,
}

impl Build<'_> {
    /// Embeds a prefix of `missing`. Keeps partial results on failure, since services charge for
    /// them.
    async fn embed(
        &self,
        model: &Model,
        open: &Index,
        missing: &[Chunk],
        key: &RefusalKey,
    ) -> Result<Embedded, Error> {
        let begun = Instant::now();
        let mut new = Embedded::default();
        let embedder = self.engine.segments().embedder();
        // The chunks were read first, so none is newer than a mask that this misses.
        if !missing.is_empty()
            && !self.index.allows_pii
            && embedder.is_remote(self.tenant, model).await?
        {
            let session = self.engine.session(self.tenant, None)?;
            session.exposure(self.index).await?.check_text(self.index)?;
        }
        let mut unreported = Vec::new();
        for some in missing.chunks(BATCH_SIZE) {
            let passages = open.passages(some)?;
            let texts: Vec<&str> = passages.iter().map(|hit| hit.passage.as_str()).collect();
            let embeddings = match embedder.embed_passages(self.tenant, model, &texts).await {
                Err(_) if !new.texts.is_empty() || new.refused > 0 => break,
                outcome => outcome?,
            };
            for ((chunk, hit), outcome) in some.iter().zip(&passages).zip(embeddings) {
                let vector = match outcome {
                    Ok(vector) => vector,
                    Err(why) => {
                        new.refused += 1;
                        if embedder.refusals().add(key, chunk.text, Instant::now())? {
                            unreported.push((hit.row.1.clone(), why));
                        }
                        continue;
                    }
                };
                if *new.width.get_or_insert(vector.len()) == vector.len() {
                    new.texts.push(chunk.text);
                    new.numbers.extend(vector);
                }
            }
            if begun.elapsed() > SLICE || new.numbers.len() >= SEGMENT {
                break;
            }
        }
        self.report(&unreported).await;
        Ok(new)
    }

    /// Raises one alert for refused texts, given as row keys and reasons.
    async fn report(&self, refused: &[(String, String)]) {
        let Some((row, why)) = refused.first() else { return };
        let message = format!(
            "{} of the texts for platinum.{} could not be embedded and can be found only by \
             keywords; edit the text or the service's limits. The first is in row {row:?}: {why}",
            refused.len(),
            self.name
        );
        let alert = Alert::new(self.tenant, "embedding_refused", self.name, message);
        if let Err(e) = self.services.catalog.propose("node", Command::RaiseAlert(alert)).await {
            tracing::warn!(error = %Error::from(e), "an alert could not be raised");
        }
    }

    /// Embeds more chunks into a new segment, merging in small or mostly deleted segments.
    async fn extend(&self, model: &Model) -> Result<Version, Error> {
        let segments = self.engine.segments();
        let version = segments.embedder().version(self.tenant, model).await?;
        let mut files = self.known.clone();
        files.retain(|file| version_of(file) == version);
        let store = self.services.store.inner().as_ref();
        let open = segments.open(store, self.chunks.clone(), files.clone()).await?;
        let key = (self.tenant, self.name.to_owned(), version.clone());
        let mut missing = open.without_vector();
        segments.embedder().refusals().skip(&key, &mut missing, |chunk| chunk.text, Instant::now());
        let mut new = self.embed(model, &open, &missing, &key).await?;
        let mut count = new.texts.len();
        let wanted = open.vectors().count() + missing.len() - new.refused;
        let width = new.width.or(open.vectors().width()).unwrap_or(1);
        if open.vectors().width() != Some(width) {
            // The service now uses a different model under the same name.
            files.clear();
        }
        let mut kept = Vec::new();
        let mut taken = Vec::new();
        let mut total = count;
        for (at, (file, live)) in files.into_iter().zip(open.vectors().sizes()).enumerate().rev() {
            count += live;
            let is_sparse = (live as u64) * 2 < file.rows;
            if live == 0 || (is_sparse || live <= total * 2) && (total + live) * width <= SEGMENT {
                total += live;
                taken.push(at);
            } else {
                kept.push(file);
            }
        }
        if total > 0 {
            let rows = blocking(move || {
                for at in taken {
                    open.vectors().read(at, &mut new.texts, &mut new.numbers)?;
                }
                vectors::batch(new.texts, new.numbers, width)
            });
            let place = (self.name, version.as_str());
            let after = kept.first().map(|file| file.id);
            kept.push(
                put(self.services, self.engine, self.tenant, place, after, rows.await?).await?,
            );
        }
        Ok(Version { files: kept, count, is_whole: count == wanted })
    }

    /// Updates and returns the serving vectors if the index is switching to another model.
    async fn outgoing(&self, index: &SearchIndex, last: &GoldBuild) -> Option<Version> {
        let pack = self.services.packs.pack(&self.services.catalog, &last.pack).ok()?;
        let model = pack.search().iter().find(|i| i.name == index.name)?.model.as_ref()?;
        let fingerprint = model.fingerprint();
        let mut files = self.known.clone();
        files.retain(|file| version_of(file).starts_with(&fingerprint));
        if files.is_empty() || fingerprint == index.model.as_ref()?.fingerprint() {
            return None;
        }
        // The old model may no longer be available.
        let as_before = Version { files, count: last.rows as usize, is_whole: false };
        Some(self.extend(model).await.unwrap_or(as_before))
    }
}

/// Embeds and commits one time slice of chunks.
pub async fn build(
    services: &Services,
    engine: &QueryEngine,
    tenant: TenantId,
    pack: &str,
    index: &SearchIndex,
) -> Result<Built, Error> {
    let begun = Instant::now();
    let name = vectors_of(&index.name);
    services.outages.check().map_err(|why| Error::new(ErrorCode::Unavailable, why))?;
    let (snapshot, (texts, chunks), (last, mut segment_files)) = {
        let view = services.catalog.view();
        (view.version()?, stored(&view, tenant, &index.name)?, stored(&view, tenant, &name)?)
    };
    let texts = texts
        .ok_or_else(|| Error::new(ErrorCode::NotFound, "the text index has not been built yet"))?;
    // The texts of a damaged segment are embedded again.
    let damaged = services.catalog.view().damage_for(tenant)?;
    segment_files.retain(|file| damaged.iter().all(|damage| damage.path != file.path));
    let build =
        Build { services, engine, tenant, index, name: &name, chunks, known: segment_files };
    let wanted = build.extend(model_of(index)?).await;
    let outgoing = match &last {
        Some(last) if !wanted.as_ref().is_ok_and(|wanted| wanted.is_whole) => {
            build.outgoing(index, last).await.map(|live| (live, last.pack.as_str()))
        }
        _ => None,
    };
    let outcome = wanted.as_ref().map(drop).map_err(Error::clone);
    let (live, pack) = match outgoing {
        Some((mut live, pack)) => {
            // A failing new model keeps its segments and does not block the old model.
            let fingerprint = model_of(index)?.fingerprint();
            let mut begun = build.known.clone();
            begun.retain(|file| version_of(file).starts_with(&fingerprint));
            live.files.extend(wanted.map_or(begun, |wanted| wanted.files));
            (live, pack)
        }
        None => (wanted?, pack),
    };
    // Record outdated inputs until all chunks are embedded, so that another build is scheduled.
    let earlier = last.as_ref().map(|last| last.inputs.clone()).filter(|i| *i != texts.inputs);
    let rows = live.count as u64;
    let mut files = live.files;
    let record = GoldBuild {
        date: 0,
        snapshot,
        inputs: if live.is_whole { texts.inputs } else { earlier.unwrap_or_default() },
        files: files.iter().map(|file| file.id).collect(),
        rows,
        pack: pack.to_owned(),
        took_us: 0,
        built_at: 0,
        refresh: None,
    };
    files.retain(|file| build.known.iter().all(|segment| segment.id != file.id));
    lakewright_storage::crash::point("platinum.files.written");
    let spec = spec(tenant, &name, &index.subject(), &search_vectors())?;
    let commit = CommitGold { tenant, spec, build: record, files, vectors: Vec::new() };
    services.catalog.propose("node", Command::CommitGold(commit)).await?;
    outcome.map(|()| Built { rows, snapshot, took: begun.elapsed() })
}

/// Rewrites the segments that still hold vectors of removed texts. This needs no model.
pub async fn compact(
    services: &Services,
    engine: &QueryEngine,
    tenant: TenantId,
    index: &SearchIndex,
) -> Result<(), Error> {
    let name = vectors_of(&index.name);
    let (snapshot, (_, chunks), (last, segment_files)) = {
        let view = services.catalog.view();
        (view.version()?, stored(&view, tenant, &index.name)?, stored(&view, tenant, &name)?)
    };
    let Some(last) = last else { return Ok(()) };
    let mut ids = Vec::new();
    let mut files = Vec::new();
    let mut rows = 0;
    let versions: BTreeSet<&str> = segment_files.iter().map(version_of).collect();
    for version in versions {
        let version_files: Vec<_> =
            segment_files.iter().filter(|f| version_of(f) == version).cloned().collect();
        let store = services.store.inner().as_ref();
        let open = engine.segments().open(store, chunks.clone(), version_files.clone()).await?;
        rows = open.vectors().count().max(rows);
        for (at, (file, live)) in version_files.iter().zip(open.vectors().sizes()).enumerate() {
            if live as u64 == file.rows {
                ids.push(file.id);
            } else if live > 0 {
                let open = Arc::clone(&open);
                let kept = blocking(move || {
                    let mut texts = Vec::new();
                    let mut numbers = Vec::new();
                    open.vectors().read(at, &mut texts, &mut numbers)?;
                    vectors::batch(texts, numbers, open.vectors().width().unwrap_or(1))
                });
                let new =
                    put(services, engine, tenant, (&name, version), None, kept.await?).await?;
                ids.push(new.id);
                files.push(new);
            }
        }
    }
    let build = GoldBuild { snapshot, files: ids, rows: rows as u64, ..last };
    let spec = spec(tenant, &name, &index.subject(), &search_vectors())?;
    let commit = CommitGold { tenant, spec, build, files, vectors: Vec::new() };
    services.catalog.propose("node", Command::CommitGold(commit)).await?;
    Ok(())
}
