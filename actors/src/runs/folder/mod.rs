//! Reads a local folder only on the nodes that have its files.
//!
//! Every run begins with discovery, which compares the folder on all nodes and stores the result in
//! the connector's setting `nodes`. The other nodes refuse its shards, which the leader then moves.

mod readers;
mod survey;

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Connectors;
use lakewright_catalog::records::{Connector as Record, RunScope};
use lakewright_connector::{
    Connector, OpenShard, RunPlan, ShardReader, SourceError, SourceShard, StreamInfo,
};
use lakewright_proto::{Error, SourceKind, SourcePosition, boxed};
use lakewright_storage::object::StoreUrl;
use serde_json::Value;
use tokio_util::task::AbortOnDropHandle;

pub use survey::answer;
use survey::{Folder, names, stored_readers};

use super::source::local::build_here;
use crate::services::Services;

/// How often an open run compares a folder in which no node has files, and any other.
const COMPARE_EMPTY_EVERY: Duration = Duration::from_secs(10);
const COMPARE_EVERY: Duration = Duration::from_secs(300);

/// Returns the path that a connector reads, if it is local.
fn local_url(record: &Record) -> Option<String> {
    if record.kind != SourceKind::Files.name() || record.reads_uploads() {
        return None;
    }
    let config: Value = serde_json::from_str(&record.config_json).ok()?;
    let url = config["url"].as_str()?;
    matches!(StoreUrl::parse(url), Ok(StoreUrl::Local(_))).then(|| url.to_owned())
}

/// Returns the folder of a stored connector, if there are other nodes to compare it with.
fn find(
    services: &Services,
    record: &Record,
    here: &Arc<dyn Connector>,
) -> Result<Option<Folder>, Error> {
    let (Some(url), Some(peers)) = (local_url(record), &services.folder_peers) else {
        return Ok(None);
    };
    let view = services.catalog.view();
    let key = (record.tenant_id, record.id);
    let is_stored =
        view.get::<Connectors>(&key)?.and_then(|c| local_url(&c)).as_ref() == Some(&url);
    let applies = is_stored && view.members()?.len() > 1;
    Ok(applies.then(|| Folder {
        catalog: services.catalog.clone(),
        node: services.node,
        peers: Arc::clone(peers),
        here: Arc::clone(here),
        key,
        url,
    }))
}

/// Makes the source of a local folder consult the other nodes.
pub(super) fn across_nodes(
    services: &Services,
    record: &Record,
    here: Arc<dyn Connector>,
) -> Result<Arc<dyn Connector>, Error> {
    Ok(find(services, record, &here)?.map_or(here, |folder| Arc::new(folder)))
}

/// Tests a connector that is not saved on the other nodes, if it reads a local folder.
#[boxed]
pub async fn test_elsewhere(services: &Services, record: &Record) -> Option<String> {
    local_url(record)?;
    survey::test_on_peers(services, record).await
}

/// Returns why this node must leave a connector's shards to others.
pub(crate) fn elsewhere(services: &Services, record: &Record) -> Option<String> {
    let url = local_url(record)?;
    let readers = stored_readers(&services.catalog.view(), record).ok()?;
    (!readers.is_empty() && !readers.contains(&services.node))
        .then(|| format!("the files of {url} are on {}", names(&readers)))
}

/// Keeps comparing a local folder while its runs are open, because files can arrive on any node.
pub(crate) fn watch(services: &Arc<Services>, record: &Record) -> Option<AbortOnDropHandle<()>> {
    local_url(record)?;
    let task_services = Arc::clone(services);
    let record = record.clone();
    let compare = async move {
        let mut pause = COMPARE_EMPTY_EVERY;
        loop {
            tokio::time::sleep(pause).await;
            let folder = build_here(&task_services, &record)
                .and_then(|here| find(&task_services, &record, &here));
            let compared = match folder {
                Ok(Some(folder)) => folder.compare().await.map(|comparison| comparison.has_files),
                Ok(None) => Ok(true),
                Err(e) => Err(e),
            };
            if let Err(e) = &compared {
                tracing::warn!(connector = record.name, error = %e, "cannot compare the folder");
            }
            pause = if matches!(compared, Ok(false)) { COMPARE_EMPTY_EVERY } else { COMPARE_EVERY };
        }
    };
    // A stopping node waits for its background tasks.
    let stop = services.stop_fetching.clone();
    let watched = async move {
        tokio::select! {
            () = compare => {}
            () = stop.cancelled() => {}
        }
    };
    Some(AbortOnDropHandle::new(services.work.spawn(watched)))
}

fn retry(e: Error) -> SourceError {
    SourceError::retry(e.message, false)
}

impl Folder {
    /// Refuses the calls that read files, which cannot be sent to another node.
    fn require_here(&self) -> Result<(), SourceError> {
        let readers = self.stored().map_err(retry)?.1;
        if readers.is_empty() || readers.contains(&self.node) {
            return Ok(());
        }
        Err(SourceError::retry(
            format!("the files of {} are only on {}; connect there", self.url, names(&readers)),
            false,
        ))
    }
}

#[async_trait]
impl Connector for Folder {
    async fn test(&self) -> Result<String, SourceError> {
        let comparison = self.compare().await.map_err(retry)?;
        let mut summary = match comparison.remote {
            Some(node) => self.describe(node).await.map_err(retry)?.summary,
            None => self.here.test().await?,
        };
        if !comparison.readers.is_empty() {
            summary += &format!("; it is read on {}", names(&comparison.readers));
        }
        if let Some(warning) = comparison.warning {
            summary += &format!("; warning: {warning}");
        }
        Ok(summary)
    }

    async fn discover(&self) -> Result<Vec<StreamInfo>, SourceError> {
        let Some(node) = self.compare().await.map_err(retry)?.remote else {
            return self.here.discover().await;
        };
        let streams = self.describe(node).await.map_err(retry)?.streams;
        let info = |(name, description)| StreamInfo { name, description, estimate: None };
        Ok(streams.into_iter().map(info).collect())
    }

    async fn estimate(&self, stream: &str) -> Option<(u64, u64)> {
        self.here.estimate(stream).await
    }

    async fn shards(&self, stream: &str, scope: RunScope) -> Result<Vec<SourceShard>, SourceError> {
        self.here.shards(stream, scope).await
    }

    async fn open(&self, shard: OpenShard) -> Result<Box<dyn ShardReader>, SourceError> {
        self.require_here()?;
        self.here.open(shard).await
    }

    async fn plan(
        &self,
        streams: &[(String, Option<SourcePosition>)],
        scope: RunScope,
    ) -> Result<RunPlan, SourceError> {
        self.require_here()?;
        self.here.plan(streams, scope).await
    }
}
