//! The console's uploads, which wait in the lake between their preview and their load.
//!
//! Each is a folder of [`Part`]s below [`paths::waiting_uploads`], so that a listing gives its
//! age and its share of the budgets.

use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

use futures::{StreamExt as _, TryStreamExt as _, stream};
use object_store::path::Path;

use crate::Result;
use crate::object::Store;
use crate::paths::{self, WAITING_FOLDER};

/// How long an upload is kept after its last preview or its load.
pub const UPLOAD_LIFETIME: Duration = Duration::from_secs(1_800);
const CONCURRENCY: usize = 8;
/// A node can add to a folder while it is deleted, until it sees that its state is gone.
const DELETE_ROUNDS: usize = 4;

/// An object of an upload.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Part {
    /// The space that the files can take, until they are loaded.
    Reservation {
        /// The node that receives them.
        node: String,
        /// Their size.
        bytes: u64,
    },
    /// The file at this position of the form. Its name is in the state.
    File(usize),
    /// A version of the state.
    State(u64),
}

impl Part {
    fn parse(name: &str) -> Option<Self> {
        Some(match name.split_once('-')? {
            ("file", at) => Self::File(at.parse().ok()?),
            ("state", version) => Self::State(version.parse().ok()?),
            ("reserved", rest) => {
                let (bytes, node) = rest.split_once('-')?;
                Self::Reservation { node: node.to_owned(), bytes: bytes.parse().ok()? }
            }
            _ => return None,
        })
    }

    /// Returns its key in the folder of an upload.
    pub fn key(&self, folder: &str) -> String {
        format!("{folder}/{self}")
    }
}

impl fmt::Display for Part {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Reservation { node, bytes } => write!(f, "reserved-{bytes}-{node}"),
            Self::File(at) => write!(f, "file-{at}"),
            Self::State(version) => write!(f, "state-{version}"),
        }
    }
}

/// An upload in a listing.
#[derive(Clone, Debug, Default)]
pub struct WaitingUpload {
    /// The prefix of its objects.
    pub folder: String,
    /// The objects with their sizes.
    pub parts: Vec<(Part, u64)>,
    /// When the last was written, in microseconds since 1970.
    changed_at: i64,
}

impl WaitingUpload {
    /// Returns the node and the size of its reservation, unless it has been loaded.
    pub fn reservation(&self) -> Option<(&str, u64)> {
        self.parts.iter().find_map(|(part, _)| match part {
            Part::Reservation { node, bytes } => Some((node.as_str(), *bytes)),
            _ => None,
        })
    }

    /// Returns the latest version of its state.
    pub fn version(&self) -> Option<u64> {
        let version = |(part, _): &(Part, u64)| match part {
            Part::State(version) => Some(*version),
            _ => None,
        };
        self.parts.iter().filter_map(version).max()
    }

    /// Returns whether nothing was written to it for [`UPLOAD_LIFETIME`].
    pub fn is_expired(&self, now_us: i64) -> bool {
        now_us - self.changed_at > UPLOAD_LIFETIME.as_micros() as i64
    }
}

/// Lists the uploads of a tenant, those of one user, or a single one.
pub async fn list(store: &Store, prefix: &str) -> Result<Vec<WaitingUpload>> {
    let mut all = BTreeMap::<String, WaitingUpload>::new();
    let mut objects = store.list(prefix);
    while let Some(object) = objects.try_next().await? {
        let Some((folder, name)) = object.location.as_ref().rsplit_once('/') else { continue };
        let Some(part) = Part::parse(name) else { continue };
        let upload = all.entry(folder.to_owned()).or_default();
        upload.parts.push((part, object.size));
        upload.changed_at = upload.changed_at.max(object.last_modified.timestamp_micros());
    }
    Ok(all.into_iter().map(|(folder, upload)| WaitingUpload { folder, ..upload }).collect())
}

/// Lists the uploads of all tenants.
pub async fn list_all(store: &Store) -> Result<Vec<WaitingUpload>> {
    let root = Path::from(paths::UPLOAD_ROOT);
    let tenants = store.inner().list_with_delimiter(Some(&root)).await?.common_prefixes;
    let lists = stream::iter(tenants)
        .map(|tenant| async move { list(store, &format!("{tenant}/{WAITING_FOLDER}")).await });
    lists.buffer_unordered(CONCURRENCY).try_concat().await
}

/// Deletes the selected objects of an upload.
pub async fn delete(store: &Store, folder: &str, is_selected: fn(&Part) -> bool) -> Result<()> {
    for _ in 0..DELETE_ROUNDS {
        let mut keys = Vec::new();
        for (part, _) in list(store, folder).await?.into_iter().flat_map(|upload| upload.parts) {
            keys.extend(is_selected(&part).then(|| part.key(folder)));
        }
        if keys.is_empty() {
            break;
        }
        let deletes = stream::iter(keys).map(|key| async move { store.delete(&key).await });
        deletes.buffer_unordered(CONCURRENCY).try_collect::<()>().await?;
    }
    Ok(())
}
