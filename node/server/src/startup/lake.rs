//! Verifies the lake at startup. A new cluster writes a marker, and every later start checks it
//! before writing. A missing marker indicates an unmounted directory or the wrong bucket.

use std::path::{Path, PathBuf};

use lakewright_catalog::records::ClusterRecord;
use lakewright_proto::{Error, ErrorCode};
use lakewright_raft::RaftRuntime;
use lakewright_storage::object::{ClusterMarker, Store, StoreUrl};

use crate::cluster::startup_retry::wait_for;
use crate::config::Config;
use crate::options::store_config;
use crate::platform::private;
use crate::secrets::write_private;

/// Returns the path of the file that exists until a new cluster has marked its store.
fn founding(data: &Path) -> PathBuf {
    data.join("founding")
}

/// Records that this node is creating a cluster.
///
/// # Errors
/// Fails if the data directory is not writable.
pub fn begin_founding(data: &Path) -> Result<(), Error> {
    match write_private(&founding(data), b"") {
        // An earlier start was interrupted.
        Err(e) if e.kind() == std::io::ErrorKind::AlreadyExists => Ok(()),
        written => written.map_err(|e| {
            Error::new(ErrorCode::Unavailable, format!("writing to {}: {e}", data.display()))
        }),
    }
}

/// Prevents creating a cluster on an existing lake, as a member with an unmounted disk would.
///
/// # Errors
/// Returns `Conflict` if the store already belongs to a cluster.
pub async fn refuse_taken(config: &Config) -> Result<(), Error> {
    let Some(marker) = ClusterMarker::find(&store_config(config)).await.map_err(Error::from)?
    else {
        return Ok(());
    };
    let id = config.node.id;
    let data = config.node.data_dir.display();
    let lake = config.storage_url();
    let message = format!(
        "{lake} belongs to cluster {}, but {data} is empty. If node {id} was a member, its \
         disk may be missing; mount it at {data} and restart. If that disk is lost, join with \
         a new node.id (`lakewright cluster token`, then `lakewright cluster join`). If all \
         disks are lost, run `lakewright backup restore`. To create a new cluster, use a \
         different storage.url",
        marker.cluster_id
    );
    Err(Error::new(ErrorCode::Conflict, message))
}

/// Opens this cluster's lake. On `first_start`, an unreachable store is treated as a configuration
/// error instead of an outage.
///
/// # Errors
/// Fails if the lake belongs to another cluster, Raft has stopped, or it is unreachable on the
/// first start.
pub async fn open(
    config: &Config,
    raft: &RaftRuntime,
    cluster: &ClusterRecord,
    first_start: bool,
) -> Result<Store, Error> {
    let settings = store_config(config);
    let data = &config.node.data_dir;
    let marker = ClusterMarker::new(cluster.id, u64::from(cluster.incarnation));
    let founds = founding(data).exists();
    let open = || async {
        if !founds && ClusterMarker::find(&settings).await.map_err(Error::from)?.is_none() {
            return Err(missing(&settings.url));
        }
        let store = Store::open(&settings).await.map_err(Error::from)?;
        let marked = if founds {
            ClusterMarker::claim(&store, &marker).await
        } else {
            ClusterMarker::check(&store, &marker).await
        };
        marked.map(|()| store).map_err(Error::from)
    };
    let is_reached = !first_start
        || (!founds && ClusterMarker::find(&settings).await.map_err(Error::from)?.is_none());
    let store = if is_reached { wait_for(raft, "its store", open).await? } else { open().await? };
    if let StoreUrl::Local(lake) = StoreUrl::parse(&settings.url)? {
        private::restrict(&lake);
    }
    if founds {
        std::fs::remove_file(founding(data)).map_err(|e| {
            Error::new(ErrorCode::Unavailable, format!("writing to {}: {e}", data.display()))
        })?;
    }
    Ok(store)
}

fn missing(url: &str) -> Error {
    let message = format!(
        "the cluster's lake was not found at {url}; mount the shared directory or set \
         storage.url to match the other nodes. Until then, this node writes nothing"
    );
    Error::new(ErrorCode::Unavailable, message)
}
