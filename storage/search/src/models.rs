//! Loads embedding models from the lake on first use and caches a few in memory. The system
//! tenant's models are available to all tenants.

use std::collections::HashMap;
use std::fmt;
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use futures::TryStreamExt as _;
use lakewright_proto::{Error, ErrorCode, TenantId, boxed};
use lakewright_storage::error::StorageError;
use lakewright_storage::paths;
use object_store::path::Path;
use object_store::{ObjectStore, ObjectStoreExt as _};
use parking_lot::Mutex;
use sha2::{Digest as _, Sha256};
use tokio::sync::OnceCell;

use super::encoder::{CONFIG, Encoder, OPTIONAL, TOKENIZER, WEIGHTS};

/// Maximum number of cached models.
const MAX_CACHED: usize = 2;
/// Maximum number of cached model hashes.
const HASHES: usize = 4_096;
/// Maximum total size of a model's files in bytes.
pub const MAX_MODEL_BYTES: u64 = 1 << 30;
/// How long the error for an invalid model is cached.
const INVALID_TTL: Duration = Duration::from_secs(600);
/// How long a model's location or absence is cached.
const LOCATION_TTL: Duration = Duration::from_secs(20);

/// A model's folder and the ETag of its configuration file, which changes when the model is
/// replaced.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Location {
    folder: String,
    tag: String,
}

type Locations = HashMap<(TenantId, String), (Instant, Option<Location>)>;
type Opened = Arc<OnceCell<Arc<Encoder>>>;

/// An LRU cache of models, keyed by location.
pub struct Models {
    store: Arc<dyn ObjectStore>,
    /// The tenant whose models are shared.
    common: Option<TenantId>,
    known: Mutex<Vec<(Location, Opened)>>,
    /// The memory budget in bytes. A larger model is kept, but evicts all others.
    budget: u64,
    /// Model locations by tenant and name.
    places: Mutex<Locations>,
    /// The ETag and content hash of each folder.
    hashes: Mutex<HashMap<String, (String, String)>>,
    /// Invalid models, with the time and cause of the failure.
    invalid: Mutex<Vec<(Location, Instant, Error)>>,
    /// Serializes loading, because model files are large.
    opening: tokio::sync::Mutex<()>,
}

impl fmt::Debug for Models {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} models", self.known.lock().len())
    }
}

fn store_error(e: &object_store::Error) -> Error {
    if let Some(damage) = StorageError::find(e) {
        return damage.to_error();
    }
    Error::new(ErrorCode::Unavailable, format!("cannot read the model from the object store: {e}"))
        .caused_by(e)
}

fn bytes(model: &Opened) -> u64 {
    model.get().map_or(0, |open| open.bytes() as u64)
}

/// Evicts loaded entries, oldest first, until the rest fit the budget or only one remains.
fn make_room<T>(kept: &mut Vec<T>, budget: u64, bytes: impl Fn(&T) -> u64) {
    let mut used: u64 = kept.iter().map(&bytes).sum();
    kept.retain(|entry| {
        let size = bytes(entry);
        let goes = used > budget && size > 0 && size < used;
        used -= if goes { size } else { 0 };
        !goes
    });
}

/// Returns whether a model name is valid. It must not include a hub's `OWNER/` prefix.
pub fn is_valid_name(name: &str) -> bool {
    let is_part = |b: u8| b.is_ascii_alphanumeric() || matches!(b, b'-' | b'_' | b'.');
    (1..=100).contains(&name.len()) && name.bytes().all(is_part) && !name.starts_with('.')
}

impl Models {
    /// Creates a model cache of `budget` bytes.
    pub fn new(store: Arc<dyn ObjectStore>, common: Option<TenantId>, budget: u64) -> Self {
        Self {
            store,
            common,
            known: Mutex::default(),
            budget,
            places: Mutex::default(),
            hashes: Mutex::default(),
            invalid: Mutex::default(),
            opening: tokio::sync::Mutex::default(),
        }
    }

    /// Loads the named model for a tenant. Returns `None` if it does not exist.
    ///
    /// # Errors
    /// Returns `Unavailable` if the object store fails, or `InvalidArgument` if the model is
    /// invalid.
    #[boxed]
    pub async fn find(
        self: &Arc<Self>,
        tenant: TenantId,
        name: &str,
    ) -> Result<Option<Arc<Encoder>>, Error> {
        match self.place(tenant, name).await? {
            Some(place) => self.open(place).await.map(Some),
            None => Ok(None),
        }
    }

    /// Returns a prefix of the SHA-256 of a model's files, or `None` if it does not exist.
    #[boxed]
    pub async fn hash(&self, tenant: TenantId, name: &str) -> Result<Option<String>, Error> {
        let Some(Location { folder, tag }) = self.place(tenant, name).await? else {
            return Ok(None);
        };
        if let Some((_, hash)) = self.hashes.lock().get(&folder).filter(|cached| cached.0 == tag) {
            return Ok(Some(hash.clone()));
        }
        // Each file is verified in memory.
        let _one = self.opening.lock().await;
        let mut sha = Sha256::new();
        for file in [CONFIG, TOKENIZER, WEIGHTS].into_iter().chain(OPTIONAL) {
            let mut parts = match self.store.get(&Path::from(format!("{folder}/{file}"))).await {
                Err(object_store::Error::NotFound { .. }) if OPTIONAL.contains(&file) => continue,
                got => got.map_err(|e| store_error(&e))?.into_stream(),
            };
            sha.update(file);
            while let Some(part) = parts.try_next().await.map_err(|e| store_error(&e))? {
                sha.update(part);
            }
        }
        let hash = hex::encode(&sha.finalize()[..8]);
        let mut hashes = self.hashes.lock();
        if hashes.len() >= HASHES {
            hashes.clear();
        }
        hashes.insert(folder, (tag, hash.clone()));
        Ok(Some(hash))
    }

    /// Locates a model. The tenant's own model takes precedence over a shared one.
    async fn place(&self, tenant: TenantId, name: &str) -> Result<Option<Location>, Error> {
        if !is_valid_name(name) {
            return Ok(None);
        }
        let key = (tenant, name.to_owned());
        if let Some((at, place)) = self.places.lock().get(&key)
            && at.elapsed() < LOCATION_TTL
        {
            return Ok(place.clone());
        }
        let mut location = None;
        for tenant in [Some(tenant), self.common].into_iter().flatten() {
            let folder = paths::model(tenant, name);
            // The configuration file is uploaded last.
            match self.store.head(&Path::from(format!("{folder}/{CONFIG}"))).await {
                Ok(config) => {
                    let tag = config.e_tag.unwrap_or_else(|| config.last_modified.to_rfc3339());
                    location = Some(Location { folder, tag });
                    break;
                }
                Err(object_store::Error::NotFound { .. }) => {}
                Err(e) => return Err(store_error(&e)),
            }
        }
        let mut places = self.places.lock();
        places.retain(|_, (at, _)| at.elapsed() < LOCATION_TTL);
        places.insert(key, (Instant::now(), location.clone()));
        Ok(location)
    }

    /// Returns the cached error for an invalid model.
    fn cached_error(&self, place: &Location) -> Option<Error> {
        let mut invalid = self.invalid.lock();
        invalid.retain(|(_, since, _)| since.elapsed() < INVALID_TTL);
        invalid.iter().find(|(at, ..)| at == place).map(|(.., why)| why.clone())
    }

    async fn open(self: &Arc<Self>, place: Location) -> Result<Arc<Encoder>, Error> {
        let cell = {
            let mut recent = self.known.lock();
            let at = recent.iter().position(|(at, _)| *at == place);
            let used =
                at.map_or_else(|| (place.clone(), Opened::default()), |at| recent.remove(at));
            let cell = Arc::clone(&used.1);
            recent.push(used);
            if recent.len() > MAX_CACHED {
                recent.remove(0);
            }
            cell
        };
        if let Some(open) = cell.get() {
            return Ok(Arc::clone(open));
        }
        // Load in a separate task, because the first caller may be paused while other tenants wait.
        let models = Arc::clone(self);
        let open = async move {
            let opened = cell.get_or_try_init(|| models.open_once(&place)).await.cloned();
            make_room(&mut models.known.lock(), models.budget, |(_, open)| bytes(open));
            opened
        };
        tokio::spawn(open).await.map_err(|e| Error::new(ErrorCode::Internal, e.to_string()))?
    }

    /// Returns the usage and limit in bytes.
    pub fn budget(&self) -> (u64, u64) {
        (self.known.lock().iter().map(|(_, open)| bytes(open)).sum(), self.budget)
    }

    /// Loads a model while holding the loading lock.
    async fn open_once(&self, place: &Location) -> Result<Arc<Encoder>, Error> {
        let _one = self.opening.lock().await;
        if let Some(why) = self.cached_error(place) {
            return Err(why);
        }
        let opened = self.fetch(&place.folder).await;
        // Cache only validation errors, because storage errors may be transient.
        if let Some(e) = opened.as_ref().err().filter(|e| e.code == ErrorCode::InvalidArgument) {
            self.invalid.lock().push((place.clone(), Instant::now(), e.clone()));
        }
        opened
    }

    async fn fetch(&self, place: &str) -> Result<Arc<Encoder>, Error> {
        let root = Path::from(place);
        let listed: Vec<_> =
            self.store.list(Some(&root)).try_collect().await.map_err(|e| store_error(&e))?;
        if listed.iter().map(|file| file.size).sum::<u64>() > MAX_MODEL_BYTES {
            let message =
                format!("the model exceeds the size limit of {} MiB", MAX_MODEL_BYTES >> 20);
            return Err(Error::new(ErrorCode::InvalidArgument, message));
        }
        let mut files: HashMap<String, Bytes> = HashMap::new();
        for file in listed {
            let name = file.location.as_ref().strip_prefix(place).unwrap_or_default();
            let got = self.store.get(&file.location).await.map_err(|e| store_error(&e))?;
            let content = got.bytes().await.map_err(|e| store_error(&e))?;
            files.insert(name.trim_start_matches('/').to_owned(), content);
        }
        let loaded = tokio::task::spawn_blocking(move || Encoder::new(files)).await;
        let loaded = loaded.map_err(|e| Error::new(ErrorCode::Internal, e.to_string()))??;
        tracing::info!(place, "loaded embedding model");
        Ok(Arc::new(loaded))
    }
}

#[cfg(test)]
mod tests {
    //! Tests for model eviction.

    use super::*;

    #[test]
    fn the_most_recent_model_is_kept_regardless_of_size() {
        for (budget, stay) in [(130, vec![90, 40, 0]), (129, vec![40, 0]), (10, vec![40, 0])] {
            // The last model is not loaded yet.
            let mut kept = vec![90, 40, 0];
            make_room(&mut kept, budget, |bytes| *bytes);
            assert_eq!(kept, stay);
        }
    }
}
