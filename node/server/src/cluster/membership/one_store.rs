//! Proves that nodes share one store. A copy of a lake has the same marker and witness records, and
//! one store can have several addresses, so a node writes a new object and the others look for it.

use std::future::Future;
use std::os::unix::fs::MetadataExt as _;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, UNIX_EPOCH};

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use lakewright_api::cluster::{FindProbeAnswer, FindProbeRequest};
use lakewright_catalog::records::Place;
use lakewright_proto::{Error, ErrorCode, invalid};
use lakewright_storage::object::{ClusterMarker, OwnBucket, Store, StoreConfig, StoreUrl};
use lakewright_storage::paths;
use tokio::time::timeout;
use uuid::Uuid;

use crate::cluster::peers::Peers;
use crate::platform::startup_error;

/// The time after which a node or a store counts as unreachable.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(5);

/// The store that this node is configured to use.
#[derive(Default)]
pub struct OwnStore {
    /// Its settings.
    pub settings: StoreConfig,
    is_proven: AtomicBool,
}

/// What the other nodes said about this node's store.
#[derive(Default)]
pub struct Poll {
    /// The addresses of the nodes that share it, or whose release has no such check.
    pub agreeing: Vec<String>,
    /// How they reach it.
    pub places: Vec<Place>,
    /// Whether one of them has proved that it is the cluster's.
    pub is_confirmed: bool,
    /// Whether a node uses another store.
    pub is_disputed: bool,
}

impl OwnStore {
    /// Does not contact the store.
    pub fn new(settings: StoreConfig) -> Self {
        Self { settings, is_proven: AtomicBool::new(false) }
    }

    /// Records that this is the cluster's store, so that nodes with another are refused.
    pub fn set_proven(&self) {
        self.is_proven.store(true, Ordering::Release);
    }

    /// Returns how this node reaches the store.
    pub fn place(&self) -> Result<Place, Error> {
        let url = StoreUrl::parse(&self.settings.url)?;
        let StoreUrl::Local(dir) = &url else {
            let server = OwnBucket::custom_endpoint(&self.settings).unwrap_or_default();
            return Ok(Place { url: url.to_string(), server, ..Place::default() });
        };
        let failed = |e: std::io::Error| startup_error(&format!("reading {url}"), e);
        // The lake may be the root of a file system, whose inode is the same on every disk.
        let metadata =
            dir.join(paths::CLUSTER_MARKER).with_file_name("").metadata().map_err(failed)?;
        let created = metadata.created().ok().and_then(|at| at.duration_since(UNIX_EPOCH).ok());
        let host = std::fs::read_to_string("/proc/sys/kernel/hostname").unwrap_or_default();
        Ok(Place {
            url: StoreUrl::Local(dir.canonicalize().map_err(failed)?).to_string(),
            server: host.trim().to_owned(),
            inode: Some(metadata.ino()),
            created_at: created.map(|at| at.as_micros() as u64),
        })
    }

    /// Looks for another node's probe.
    pub async fn answer(&self, request: FindProbeRequest) -> Result<FindProbeAnswer, Error> {
        let has_probe = find(&self.settings, &request).await?;
        let Place { url, server, inode, created_at } = self.place()?;
        let proven = self.is_proven.load(Ordering::Acquire);
        Ok(FindProbeAnswer { found: has_probe, proven, url, server, inode, created_at })
    }

    /// Runs `look` while the store has a new probe.
    async fn with_probe<T, F: Future<Output = T>>(
        &self,
        look: impl FnOnce(FindProbeRequest) -> F,
    ) -> Result<T, Error> {
        let cluster_id = cluster_of(&self.settings).await?;
        let id = Uuid::new_v4();
        let store = Store::open_source(&self.settings)?;
        let key = paths::probe(id);
        store.put(&key, b"probe".as_slice().into()).await?;
        let seen = look(FindProbeRequest { probe: id.to_string(), cluster_id }).await;
        store.delete(&key).await?;
        Ok(seen)
    }

    /// Returns whether `place` leads to this store, or `None` if this node finds no lake there.
    pub async fn is_also_at(&self, place: &Place) -> Result<Option<bool>, Error> {
        let other = match StoreUrl::parse(&place.url)? {
            StoreUrl::Local(dir) => StoreConfig::local(dir),
            // Another bucket or prefix holds other objects.
            url if url != StoreUrl::parse(&self.settings.url)? => return Ok(Some(false)),
            _ if place.server.is_empty() => return Ok(None),
            _ => StoreConfig { endpoint: Some(place.server.clone()), ..self.settings.clone() },
        };
        // A restore may find no marker.
        if ClusterMarker::read_intact(&Store::open_source(&self.settings)?).await?.is_none() {
            return Ok(None);
        }
        self.with_probe(|request| async move {
            timeout(RESPONSE_TIMEOUT, find(&other, &request)).await.ok()?.ok()
        })
        .await
    }

    /// Asks the nodes at `addresses` whether they share this store.
    ///
    /// # Errors
    /// Returns `Conflict` if the cluster runs on another store.
    pub async fn poll(&self, peers: &Peers, addresses: &[String]) -> Result<Poll, Error> {
        if addresses.is_empty() {
            return Ok(Poll::default());
        }
        self.with_probe(|request| self.collect(peers, addresses, request)).await?
    }

    async fn collect(
        &self,
        peers: &Peers,
        addresses: &[String],
        request: FindProbeRequest,
    ) -> Result<Poll, Error> {
        let mut calls = FuturesUnordered::new();
        for address in addresses {
            // A restored member has no address until it starts.
            let Ok(mut client) = peers.to(address) else { continue };
            let request = request.clone();
            calls.push(async move {
                (address, timeout(RESPONSE_TIMEOUT, client.find_probe(request)).await)
            });
        }
        let mut poll = Poll::default();
        let mut refusal = None;
        while let Some((address, answer)) = calls.next().await {
            let FindProbeAnswer { found: has_probe, proven, url, server, inode, created_at } =
                match answer {
                    Ok(Ok(answer)) => answer.into_inner(),
                    Ok(Err(status)) if status.code() == tonic::Code::Unimplemented => {
                        poll.agreeing.push(address.clone());
                        continue;
                    }
                    _ => continue,
                };
            poll.is_disputed |= !has_probe;
            match (has_probe, proven) {
                (true, true) => return Ok(Poll { is_confirmed: true, ..poll }),
                (true, false) => {
                    poll.agreeing.push(address.clone());
                    poll.places.push(Place { url, server, inode, created_at });
                }
                (false, true) => refusal = Some(self.copy_error(address, &url)),
                (false, false) => {}
            }
        }
        refusal.map_or(Ok(poll), Err)
    }

    fn copy_error(&self, address: &str, url: &str) -> Error {
        let message = format!(
            "{} is a copy of the cluster's lake: the node at {address} uses {url}, and does not \
             see what this node writes. To join, use the same store. To move the lake, stop all \
             nodes first. To run the copy as a separate cluster, use `lakewright backup restore \
             --clone`",
            self.settings.url
        );
        Error::new(ErrorCode::Conflict, message)
    }

    /// Refuses a copy before this node asks the cluster for anything. An outage is not an error,
    /// because the node repeats the poll before it serves.
    pub async fn refuse_copy(&self, peers: &Peers, addresses: &[String]) -> Result<(), Error> {
        match timeout(2 * RESPONSE_TIMEOUT, self.poll(peers, addresses)).await {
            Ok(Err(e)) if e.code == ErrorCode::Conflict => Err(e),
            _ => Ok(()),
        }
    }

    /// Returns whether the store is readable and has not been restored since `incarnation`.
    pub async fn is_at(&self, incarnation: u32) -> bool {
        let stored_marker = ClusterMarker::find(&self.settings).await;
        matches!(stored_marker, Ok(Some(marker)) if marker.incarnation == u64::from(incarnation))
    }
}

async fn cluster_of(settings: &StoreConfig) -> Result<String, Error> {
    let missing =
        || Error::new(ErrorCode::Unavailable, format!("there is no lake at {}", settings.url));
    Ok(ClusterMarker::find(settings).await?.ok_or_else(missing)?.cluster_id.to_string())
}

/// Returns whether a store has the probe. Fails unless it holds the same cluster's lake or a copy.
async fn find(settings: &StoreConfig, request: &FindProbeRequest) -> Result<bool, Error> {
    if cluster_of(settings).await? != request.cluster_id {
        return Err(invalid("the stores belong to different clusters"));
    }
    let id = Uuid::parse_str(&request.probe).map_err(|_| invalid("the probe is not a UUID"))?;
    has(&Store::open_source(settings)?, &paths::probe(id)).await
}

/// Returns whether an object exists.
pub(crate) async fn has(store: &Store, key: &str) -> Result<bool, Error> {
    match store.head(key).await {
        Ok(_) => Ok(true),
        Err(e) if e.code() == ErrorCode::NotFound => Ok(false),
        Err(e) => Err(e.into()),
    }
}
