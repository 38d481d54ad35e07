//! A connector's pushed requests that await ingestion, stored as one object each.

mod arrivals;

use std::collections::HashSet;

use bytes::Bytes;
use futures::TryStreamExt as _;
use futures::future::try_join_all;
use lakewright_proto::{ConnectorId, TenantId, boxed};
use lakewright_storage::damage::exists;
use lakewright_storage::integrity::embedded::{Format, REQUEST_MARK as MARK};
use lakewright_storage::object::Store;
use lakewright_storage::{StorageError, paths};
use object_store::path::Path;
use object_store::{ObjectMeta, ObjectStoreExt as _};
use sha2::{Digest as _, Sha256};
use uuid::Uuid;

pub use arrivals::{Arrivals, Unsettled};

/// Maximum concurrent object store requests.
const CONCURRENCY: usize = 16;

/// The length of the mark and the time-ordered UUID that follows it. An object without the mark is
/// a plain body.
const PREFIX: usize = MARK.len() + 16;

/// The content of a key whose request's digest is not known, as version 1.1 stored every key.
const UNKNOWN_DIGEST: &[u8] = b"read";

/// The content of a request.
#[derive(Debug, PartialEq, Eq)]
pub struct Request {
    /// The headers to keep, as one line of JSON.
    pub metadata: Option<String>,
    /// The decompressed body.
    pub body: Bytes,
}

impl Request {
    /// Encodes the request together with its time of arrival and a checksum.
    pub fn encode(&self) -> Result<Bytes, StorageError> {
        let metadata = self.metadata.as_deref().unwrap_or_default().as_bytes();
        let plain = [MARK, Uuid::now_v7().as_bytes(), metadata, b"\n", &self.body].concat();
        let sealed = Format::Request.seal(plain);
        sealed.map(Bytes::from).map_err(|why| StorageError::corrupt("a new request", why))
    }

    fn decode(object: Bytes) -> Self {
        let rest = object.get(PREFIX..).filter(|_| object.starts_with(MARK)).unwrap_or_default();
        let Some(end) = memchr::memchr(b'\n', rest) else {
            return Self { metadata: None, body: object };
        };
        let metadata = (end > 0).then(|| String::from_utf8_lossy(&rest[..end]).into_owned());
        Self { metadata, body: object.slice(PREFIX + end + 1..) }
    }
}

/// Returns the digest of a stored request's body. Headers may differ between attempts.
fn digest(object: Bytes) -> Bytes {
    hex::encode(Sha256::digest(Request::decode(object).body)).into()
}

/// Reads an object, unless it is missing.
async fn find(store: &Store, name: &str) -> Result<Option<Bytes>, StorageError> {
    match store.get(name).await {
        Err(StorageError::ObjectStore(object_store::Error::NotFound { .. })) => Ok(None),
        read => read.map(Some),
    }
}

/// The outcome of adding a request.
#[derive(Debug, PartialEq, Eq)]
pub enum Added {
    /// It is stored under this name.
    New(String),
    /// A request with its key and body was stored before.
    Repeated,
    /// Its key belongs to a request with another body, so it is not stored.
    KeyReused,
}

/// A pending request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Waiting {
    /// `NAME@TIMESTAMP` of the object. The timestamp distinguishes reuses of an idempotency key.
    /// A name that is never reused lacks it, unless it was found by listing.
    pub id: String,
    /// The size in bytes.
    pub size: u64,
    /// The modification time in Unix milliseconds. S3 reports whole seconds.
    modified: i64,
}

/// Returns the object name in a request ID.
pub fn name(id: &str) -> &str {
    id.split('@').next().unwrap_or_default()
}

/// Returns whether two IDs, of which one may lack its timestamp, identify the same request.
pub fn is_same(first: &str, other: &str) -> bool {
    first == other || name(first) == other || first == name(other)
}

/// The inbox of a connector.
#[derive(Clone, Debug)]
pub struct Inbox {
    waiting: Store,
    /// Idempotency keys of ingested requests, with their digests. They expire after a day.
    keys: Store,
    /// The names of waiting requests, by which the scrub notices the loss of one.
    receipts: Store,
}

impl Inbox {
    /// Opens a connector's inbox.
    ///
    /// # Errors
    /// Does not fail as long as IDs are valid in object keys.
    pub fn new(
        lake: &Store,
        tenant: TenantId,
        connector: ConnectorId,
    ) -> Result<Self, StorageError> {
        let keys = paths::uploads(tenant, &format!("{connector}-keys"));
        let waiting = lake.below(&paths::inbox(tenant, connector))?;
        let receipts = lake.below(&format!("{}/{connector}", paths::receipts(tenant)))?;
        Ok(Self { waiting, receipts, keys: lake.below(&keys)? })
    }

    /// Stores a non-empty request, unless its key was used within the last day.
    ///
    /// # Errors
    /// Returns object store errors. The request may have been stored, and can be retried.
    #[boxed]
    pub async fn add(&self, key: Option<&str>, object: Bytes) -> Result<Added, StorageError> {
        let Some(key) = key else {
            let name = Uuid::now_v7().to_string();
            self.waiting.put(&name, object).await?;
            return Ok(Added::New(name));
        };
        let name = hex::encode(Sha256::digest(key));
        let earlier = match find(&self.keys, &name).await? {
            Some(earlier) => earlier,
            None if self.waiting.put_if_absent(&name, object.clone()).await? => {
                return Ok(Added::New(name));
            }
            None => match self.waiting_digest(&name).await? {
                Some(earlier) => earlier,
                // A reader has taken the request since, and stored its key first.
                None => self.keys.get(&name).await?,
            },
        };
        let has_same_body = earlier == UNKNOWN_DIGEST || earlier == digest(object);
        Ok(if has_same_body { Added::Repeated } else { Added::KeyReused })
    }

    /// Returns the digest of a request that is still waiting. That of a damaged one matches no
    /// body, so that no retry is acknowledged as stored.
    async fn waiting_digest(&self, name: &str) -> Result<Option<Bytes>, StorageError> {
        match find(&self.waiting, name).await {
            Err(StorageError::Corrupt { .. }) => Ok(Some(Bytes::from_static(b"damaged"))),
            contents => Ok(contents?.map(digest)),
        }
    }

    /// Stores the receipt of a request that has been added.
    ///
    /// # Errors
    /// Returns object store errors.
    #[boxed]
    pub async fn add_receipt(&self, name: &str) -> Result<(), StorageError> {
        self.receipts.put(name, Bytes::from_static(b"waiting")).await?;
        // A reader deletes the request first, so either it or this call deletes a late receipt.
        if !exists(&self.waiting, name).await? {
            self.forget_receipt(name).await?;
        }
        Ok(())
    }

    /// Follows the deletion of a request, which has checked who owns the lake.
    async fn forget_receipt(&self, name: &str) -> Result<(), StorageError> {
        match self.receipts.inner().delete(&Path::from(name)).await {
            Ok(()) | Err(object_store::Error::NotFound { .. }) => Ok(()),
            Err(e) => Err(e.into()),
        }
    }

    /// Deletes the receipts that a crash in [`Self::forget`] has left.
    ///
    /// # Errors
    /// Returns object store errors.
    #[boxed]
    pub async fn forget_receipts(&self, ids: &[String]) -> Result<(), StorageError> {
        let mut receipts = self.receipts.list("");
        while let Some(receipt) = receipts.try_next().await? {
            let receipt_name = receipt.location.to_string();
            if ids.iter().any(|id| name(id) == receipt_name) {
                self.receipts.delete(&receipt_name).await?;
            }
        }
        Ok(())
    }

    /// Lists pending requests by modification time and name.
    ///
    /// # Errors
    /// Returns object store errors.
    #[boxed]
    pub async fn waiting(&self) -> Result<Vec<Waiting>, StorageError> {
        let mut objects: Vec<_> = self.waiting.list("").try_collect().await?;
        objects.sort_by(|a, b| (a.last_modified, &a.location).cmp(&(b.last_modified, &b.location)));
        let waiting = |o: ObjectMeta| Waiting {
            id: format!("{}@{}", o.location, o.last_modified.timestamp_millis()),
            size: o.size,
            modified: o.last_modified.timestamp_millis(),
        };
        Ok(objects.into_iter().map(waiting).collect())
    }

    /// Lists pending requests in order of arrival, omitting none that precedes a listed one.
    ///
    /// # Errors
    /// Returns object store errors.
    #[boxed]
    pub async fn ordered(&self) -> Result<Vec<Waiting>, StorageError> {
        // A listing is not atomic and can miss a request yet include a later one. A second listing
        // has all predecessors of the first.
        let first: HashSet<String> = self.waiting().await?.into_iter().map(|w| w.id).collect();
        if first.is_empty() {
            return Ok(Vec::new());
        }
        let mut all = self.waiting().await?;
        let ties: Vec<_> = all.chunk_by_mut(|a, b| a.modified == b.modified).collect();
        for tied in ties {
            if tied.len() > 1 {
                self.sort_by_arrival(tied).await?;
            }
        }
        all.truncate(all.iter().rposition(|w| first.contains(&w.id)).map_or(0, |last| last + 1));
        Ok(all)
    }

    async fn sort_by_arrival(&self, requests: &mut [Waiting]) -> Result<(), StorageError> {
        let mut sorted = Vec::with_capacity(requests.len());
        for some in requests.chunks(CONCURRENCY) {
            let reads: Vec<_> = some.iter().map(|request| self.arrival(request)).collect();
            let arrivals = try_join_all(reads).await?;
            sorted.extend(arrivals.into_iter().zip(some.iter().cloned()));
        }
        sorted.sort_by_key(|(arrival, _)| *arrival);
        for (place, (_, request)) in requests.iter_mut().zip(sorted) {
            *place = request;
        }
        Ok(())
    }

    /// Returns a request's time-ordered UUID, which is its name unless it has an idempotency key.
    async fn arrival(&self, request: &Waiting) -> Result<Option<Uuid>, StorageError> {
        let name = name(&request.id);
        let length = request.size.min(PREFIX as u64);
        if let Ok(arrival) = name.parse::<Uuid>() {
            return Ok(Some(arrival));
        }
        if length == 0 {
            return Ok(None);
        }
        let prefix = self.waiting.get_range(name, 0..length).await?;
        let arrival = prefix.strip_prefix(MARK).and_then(|id| uuid::Builder::from_slice(id).ok());
        // The checksum changes the version, which must not affect the order.
        Ok(arrival.map(|id| id.with_version(uuid::Version::SortRand).into_uuid()))
    }

    /// Returns the content of a request. A damaged one becomes a line that is no record, so that
    /// it is kept as a dead letter and does not block the later ones.
    ///
    /// # Errors
    /// Returns object store errors.
    #[boxed]
    pub async fn get(&self, id: &str) -> Result<Request, StorageError> {
        let error = match self.waiting.get(name(id)).await {
            Err(e @ StorageError::Corrupt { .. }) => e,
            read => return read.map(Request::decode),
        };
        // A ranged read is not verified.
        let remains = match self.waiting.head(name(id)).await?.size {
            0 => Bytes::new(),
            size => self.waiting.get_range(name(id), 0..size).await?,
        };
        let text = String::from_utf8_lossy(&remains).replace(char::is_control, " ");
        Ok(Request { metadata: None, body: format!("{error}: {text}").into() })
    }

    /// Deletes requests that are committed to Bronze, keeping their idempotency keys.
    ///
    /// # Errors
    /// Returns object store errors.
    #[boxed]
    pub async fn forget(&self, ids: &[String]) -> Result<(), StorageError> {
        for some in ids.chunks(CONCURRENCY) {
            let mut acts = Vec::with_capacity(some.len());
            for id in some {
                acts.push(self.forget_one(name(id)));
            }
            try_join_all(acts).await?;
        }
        Ok(())
    }

    async fn forget_one(&self, name: &str) -> Result<(), StorageError> {
        if name.parse::<Uuid>().is_err() {
            // A missing request has been forgotten before, or is lost and may be sent again.
            if let Some(digest) = self.waiting_digest(name).await? {
                self.keys.put(name, digest).await?;
            }
        }
        self.waiting.delete(name).await?;
        self.forget_receipt(name).await
    }
}

#[cfg(test)]
mod tests {
    //! Tests the stored form of requests.

    use super::*;

    #[test]
    fn encoded_requests_and_plain_bodies_are_decoded() {
        let body = Bytes::from("{\"first_record\": 123456789}\n{}");
        for metadata in [None, Some("{}".to_owned())] {
            let request = Request { metadata, body: body.clone() };
            assert_eq!(request.encode().ok().map(Request::decode), Some(request));
        }
        assert_eq!(Request::decode(body.clone()), Request { metadata: None, body });
    }
}
