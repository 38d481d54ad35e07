//! Sinks export the vectors of a search index to external stores.
//!
//! A row's ID is a hash of its content, so rows are immutable and synchronization is a set
//! difference of IDs. There is no checkpoint: the store is listed again after a failure, a restore
//! or a move to another node. IDs have a prefix derived from the tenant and index, and rows without
//! it are never modified.
//!
//! [`follower`] computes the difference. [`pgvector`], [`opensearch`] and [`pinecone`] apply it.

mod follower;
mod http;
mod job;
mod opensearch;
mod pgvector;
mod pinecone;

use std::time::Duration;

use async_trait::async_trait;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::PackPins;
use lakewright_catalog::records::{Sink, SinkKind};
use lakewright_proto::{Error, ErrorCode, boxed, invalid};
use lakewright_query::{QueryEngine, QuerySession};
use lakewright_storage::pack::SearchIndex;
use serde::Serialize;

pub use follower::Follower;
pub use job::SinkJob;

use lakewright_actors::services::Services;
use lakewright_connector::access::SourceReach;
use lakewright_connector::aws::secrets;

/// The timeout for one store operation.
const TIMEOUT: Duration = Duration::from_secs(20);

/// A chunk with its vector.
#[derive(Serialize)]
struct Row {
    id: String,
    key_scope: String,
    source_key: String,
    text: String,
    embedding: Vec<f32>,
}

/// One page of a store's IDs.
#[derive(Default)]
struct Page {
    ids: Vec<String>,
    /// The cursor for the next page, or `None` on the last page.
    next: Option<String>,
}

/// A table, index or namespace in an external store. All operations are idempotent.
#[async_trait]
trait Store: Send + Sync {
    /// Lists the IDs with a prefix. A missing target is treated as empty.
    async fn list(&self, prefix: &str, after: Option<&str>) -> Result<Page, Error>;
    /// Creates the target for vectors of `width` dimensions if it does not exist.
    async fn prepare(&self, width: usize) -> Result<(), Error>;
    async fn insert(&self, rows: &[Row]) -> Result<(), Error>;
    async fn delete(&self, ids: &[String]) -> Result<(), Error>;
    /// Returns a warning if searches of the target must scan all of its vectors.
    async fn missing_index(&self, _width: usize) -> Result<Option<String>, Error> {
        Ok(None)
    }
}

fn unavailable(why: impl Into<String>) -> Error {
    Error::new(ErrorCode::Unavailable, why)
}

fn password_in_url() -> Error {
    invalid(
        "url: must not contain a password, because other users can see it; set the sink's secret \
         instead",
    )
}

async fn with_timeout<T>(
    step: impl std::future::Future<Output = Result<T, Error>>,
) -> Result<T, Error> {
    let late = |_| unavailable(format!("the vector store did not respond within {TIMEOUT:?}"));
    tokio::time::timeout(TIMEOUT, step).await.map_err(late)?
}

async fn open(sink: &Sink, secret: &str, reach: &SourceReach) -> Result<Box<dyn Store>, Error> {
    let is_plain = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit() || b"_-.".contains(&b);
    let target = &sink.target;
    if target.len() > 63
        || !target.starts_with(char::is_alphabetic)
        || !target.bytes().all(is_plain)
    {
        return Err(invalid(
            "target: use at most 63 lower-case letters, digits, '_', '-' and '.', starting with a letter",
        ));
    }
    Ok(match sink.kind {
        SinkKind::Pgvector => Box::new(pgvector::Table::open(sink, secret, reach).await?),
        SinkKind::OpenSearch => Box::new(opensearch::Index::open(sink, secret, reach)?),
        SinkKind::Pinecone => Box::new(pinecone::Namespace::open(sink, secret, reach).await?),
    })
}

/// Returns the sink's index. One that no active pack defines is no longer updated.
fn index_of(services: &Services, sink: &Sink) -> Result<SearchIndex, Error> {
    let pins = services.catalog.view().scan::<PackPins>(&sink.tenant_id)?;
    let mut indexes = Vec::new();
    for (_, hash) in pins {
        let pack = services.packs.pack(&services.catalog, &hash);
        let pack = pack.map_err(|e| unavailable(e.to_string()))?;
        indexes.extend(pack.search().iter().filter(|i| i.model.is_some()).cloned());
    }
    if let Some(index) = indexes.iter().find(|index| index.name == sink.index) {
        return Ok(index.clone());
    }
    let available: Vec<&str> = indexes.iter().map(|index| index.name.as_str()).collect();
    let available = if available.is_empty() { "none".to_owned() } else { available.join(", ") };
    let why = format!(
        "no pack in use has a search index {:?} with a model (available: {available})",
        sink.index
    );
    Err(Error::new(ErrorCode::NotFound, why))
}

/// Returns why a mask forbids the export of an index, if one does.
async fn refusal(session: &QuerySession, index: &SearchIndex) -> Result<Option<Error>, Error> {
    if index.allows_pii {
        return Ok(None);
    }
    Ok(session.exposure(index).await?.check(index).err())
}

/// Checks that a sink's index exists and may be exported, and that its store is allowed and reachable.
///
/// # Errors
/// Returns `NotFound` if the index is missing, or `InvalidArgument` for a mask, a setting or a store
/// error.
#[boxed]
pub async fn check(
    services: &Services,
    engine: &QueryEngine,
    sink: &Sink,
    secret: &str,
) -> Result<(), Error> {
    let index = index_of(services, sink)?;
    let session = engine.session(sink.tenant_id, None)?;
    // The index's table need not exist yet, and each synchronization checks again.
    if let Ok(Some(refusal)) = refusal(&session, &index).await {
        return Err(refusal);
    }
    check_store(services, sink, secret).await
}

/// Like [`check`], for a sink whose index need not exist yet.
#[boxed]
pub async fn check_store(services: &Services, sink: &Sink, secret: &str) -> Result<(), Error> {
    let reach = &services.reach_of(sink.tenant_id)?;
    let secret = &secrets::resolve(secret, sink.tenant_id, reach, Duration::ZERO).await?;
    let listed =
        async { open(sink, secret, reach).await?.list(&follower::prefix(sink), None).await };
    with_timeout(listed).await.map(drop).map_err(|e| invalid(e.message))
}
