//! The cluster marker identifies a store's owner. It is created once with If-None-Match, and a node
//! stops if it finds another cluster's marker.

use bytes::Bytes;
use futures::TryStreamExt as _;
use lakewright_proto::{ClusterId, Error, ErrorCode, boxed};
use serde::{Deserialize, Serialize};

use super::{Store, StoreConfig, StoreUrl};
use crate::error::{Result, StorageError};
use crate::paths;

/// The layout of objects that this build reads and writes.
pub const STORE_FORMAT: u32 = 1;

/// The contents of `_lakewright/cluster.json`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ClusterMarker {
    /// The cluster that owns the store.
    pub cluster_id: ClusterId,
    /// Raised by each restore.
    pub incarnation: u64,
    /// [`STORE_FORMAT`] of the writer.
    pub format: u32,
}

impl ClusterMarker {
    /// A marker of this build's format.
    pub fn new(cluster_id: ClusterId, incarnation: u64) -> Self {
        Self { cluster_id, incarnation, format: STORE_FORMAT }
    }

    /// The bytes as stored.
    pub fn encode(&self) -> Result<Bytes> {
        let text = serde_json::to_vec_pretty(self)
            .map_err(|e| StorageError::corrupt(paths::CLUSTER_MARKER, e.to_string()))?;
        Ok(text.into())
    }

    /// Reads stored bytes.
    pub fn decode(bytes: &[u8]) -> Result<Self> {
        let m: Self = serde_json::from_slice(bytes)
            .map_err(|e| StorageError::corrupt(paths::CLUSTER_MARKER, e.to_string()))?;
        if m.format > STORE_FORMAT {
            return Err(Error::new(
                ErrorCode::InvalidArgument,
                format!(
                    "the store uses format {}, but this build supports only up to {STORE_FORMAT}; \
                     use a newer build",
                    m.format
                ),
            )
            .into());
        }
        Ok(m)
    }

    /// The store's marker, if it has one.
    #[boxed]
    pub async fn read(store: &Store) -> Result<Option<Self>> {
        match store.get(paths::CLUSTER_MARKER).await {
            Ok(bytes) => Self::decode(&bytes).map(Some),
            Err(e) if e.code() == ErrorCode::NotFound => Ok(None),
            Err(e) => Err(e),
        }
    }

    /// Reads the configured store's marker, if any. Creates nothing, because the path may be an
    /// empty mount point.
    #[boxed]
    pub async fn find(config: &StoreConfig) -> Result<Option<Self>> {
        match StoreUrl::parse(&config.url)? {
            StoreUrl::Local(dir) if !dir.is_dir() => Ok(None),
            _ => Self::read(&Store::open_source(config)?).await,
        }
    }

    /// Creates the marker if missing. Fails if it belongs to another cluster or incarnation.
    #[boxed]
    pub async fn claim(store: &Store, mine: &Self) -> Result<()> {
        store.put_if_absent(paths::CLUSTER_MARKER, mine.encode()?).await?;
        // Always read it back, because the response to the put may have been lost.
        Self::check(store, mine).await
    }

    /// Checks that this incarnation owns the store. Returns `Fenced` after a restore elsewhere.
    #[boxed]
    pub async fn check(store: &Store, mine: &Self) -> Result<()> {
        let stored = Self::read(store).await?.ok_or_else(|| {
            let message = format!(
                "{store} has no {} (the cluster marker); check that the directory is mounted \
                 and that no other program deletes the store's objects",
                paths::CLUSTER_MARKER
            );
            Error::new(ErrorCode::NotFound, message)
        })?;
        if stored.cluster_id != mine.cluster_id {
            return Err(Error::new(
                ErrorCode::PermissionDenied,
                format!(
                    "{store} belongs to cluster {}, but this is cluster {}; use a separate \
                     directory or prefix for each cluster",
                    stored.cluster_id, mine.cluster_id
                ),
            )
            .into());
        }
        if stored.incarnation != mine.incarnation {
            return Err(Error::new(
                ErrorCode::Fenced,
                format!(
                    "{store} is at incarnation {} of cluster {}, but this node is at {}: {}",
                    stored.incarnation,
                    stored.cluster_id,
                    mine.incarnation,
                    if stored.incarnation > mine.incarnation {
                        "the cluster was restored elsewhere; stop this node and replace its data directory"
                    } else {
                        "the restore did not update the cluster marker; complete it before \
                         starting the node"
                    }
                ),
            )
            .into());
        }
        Ok(())
    }

    /// Like [`Self::read`], for a restore, which replaces a damaged marker.
    #[boxed]
    pub async fn read_intact(store: &Store) -> Result<Option<Self>> {
        match Self::read(store).await {
            Err(e) if e.code() == ErrorCode::DataLoss => Ok(None),
            outcome => outcome,
        }
    }

    /// Gives the store to a restore, and returns an incarnation that no other restore has. It is at
    /// least that of `to`. Of simultaneous restores, the last to claim a number keeps the store.
    #[boxed]
    pub async fn raise(store: &Store, to: &Self) -> Result<u64> {
        if let Some(stored) = Self::read_intact(store).await?
            && (stored.cluster_id != to.cluster_id || stored.incarnation >= to.incarnation)
        {
            return Err(Error::new(
                    ErrorCode::Conflict,
                    format!(
                        "{store} is at incarnation {} of cluster {}; it cannot become incarnation {} of cluster {}",
                        stored.incarnation, stored.cluster_id, to.incarnation, to.cluster_id
                    ),
                )
                .into());
        }
        let mut incarnation = to.incarnation.max(last_claim(store).await? + 1);
        let claim = |number: u64| format!("{}/{number}", paths::RESTORES);
        while !store.put_if_absent(&claim(incarnation), Bytes::from_static(b"claimed")).await? {
            incarnation += 1;
        }
        // Not every store can replace an object conditionally, so a write that may have lowered
        // the marker is repeated with the later claim.
        let mut written = 0;
        let mut last = incarnation;
        while last > written {
            written = last;
            store.put(paths::CLUSTER_MARKER, Self::new(to.cluster_id, written).encode()?).await?;
            last = last_claim(store).await?;
        }
        if written > incarnation {
            let why = format!("another restore has taken {store} as incarnation {written}");
            return Err(Error::new(ErrorCode::Conflict, why).into());
        }
        Ok(incarnation)
    }
}

/// Returns the highest incarnation that a restore has claimed, or 0.
async fn last_claim(store: &Store) -> Result<u64> {
    let mut claims = store.list(paths::RESTORES);
    let mut last = 0;
    while let Some(claim) = claims.try_next().await? {
        let number = claim.location.filename().and_then(|name| name.parse::<u32>().ok());
        last = number.map_or(0, u64::from).max(last);
    }
    Ok(last)
}

#[cfg(test)]
mod tests {
    //! Tests of fencing.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    #[tokio::test]
    async fn simultaneous_restores_never_share_an_incarnation() {
        let dir = tempfile::tempdir().unwrap();
        let store = Store::local(dir.path()).unwrap();
        let to = ClusterMarker::new(ClusterId::generate(), 2);
        let raises = (0..8).map(|_| ClusterMarker::raise(&store, &to));
        let mut won = Vec::from_iter(futures::future::join_all(raises).await.into_iter().flatten());
        won.sort_unstable();
        assert!(won.windows(2).all(|pair| pair[0] < pair[1]), "{won:?}");
        let marker = ClusterMarker::read(&store).await.unwrap().unwrap();
        assert_eq!(won.last(), Some(&marker.incarnation));
        assert!(ClusterMarker::raise(&store, &marker).await.is_err());
    }

    #[tokio::test]
    async fn a_former_owner_deletes_nothing() {
        let dir = tempfile::tempdir().unwrap();
        let store = Store::local(dir.path()).unwrap();
        let first = ClusterMarker::new(ClusterId::generate(), 1);
        ClusterMarker::claim(&store, &first).await.unwrap();
        let folder = store.clone().owned_by(first.clone()).below("a").unwrap();
        folder.delete("b").await.unwrap();
        folder.put("b", Bytes::from_static(b"kept")).await.unwrap();
        ClusterMarker::raise(&store, &ClusterMarker::new(first.cluster_id, 2)).await.unwrap();
        assert_eq!(folder.delete("b").await.unwrap_err().code(), ErrorCode::Fenced);
        store.head("a/b").await.unwrap();
    }
}
