//! Stores this node's vote and last log position in the lake to detect a disk that was rolled back.
//! Such a node does not vote until it has caught up, since its vote could lose acknowledged
//! entries. The record also detects duplicate processes, of which the newer one stops, and
//! publishes the node's address.

use std::path::Path;
use std::time::Duration;

use lakewright_proto::{Error, ErrorCode, NodeId, boxed};
use lakewright_raft::{HardState, HardStateReader, RaftRuntime};
use lakewright_storage::object::{ClusterMarker, Store, StoreConfig};
use lakewright_storage::paths;
use serde::{Deserialize, Serialize};
use tokio::time::Instant;

use crate::config::Config;
use crate::options::store_config;
use crate::platform::log_throttle::LogThrottle;

/// Interval between checks for new state.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// Minimum interval between reads and between writes, since object stores charge per request.
const EVERY: Duration = Duration::from_secs(10);
/// Minimum interval between writes to a remote store while the vote is unchanged.
const LOG_POSITION_EVERY: Duration = Duration::from_secs(60);
/// A running process replaces a newer one's record within this time, even if one check fails.
const DEFENDED_WITHIN: Duration = Duration::from_secs(25);
const RETRY_INTERVAL: Duration = Duration::from_secs(1);
/// Interval between warnings that the lake is unreadable.
const LOG_INTERVAL: Duration = Duration::from_secs(60);

/// A node's record in the lake.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct WitnessRecord {
    /// The data directory's ID.
    instance: String,
    /// The number of starts.
    start: u64,
    /// The process's unique ID.
    process: String,
    /// The durable vote and log position.
    promised: HardState,
    /// The process's cluster address, once it has the node ID. Releases up to 1.0 omit it.
    #[serde(default)]
    address: Option<String>,
}

/// A process that runs as a node.
pub struct Claim<'a> {
    /// The data directory's ID.
    pub instance: &'a str,
    /// The process's unique ID.
    pub process: &'a str,
    /// Its cluster address.
    pub address: &'a str,
}

async fn write(store: &Store, node: NodeId, record: &WitnessRecord) -> Result<(), Error> {
    let text =
        serde_json::to_vec(record).map_err(|e| Error::new(ErrorCode::Internal, e.to_string()))?;
    store.put(&paths::node_witness(node), text.into()).await.map_err(Error::from)
}

async fn read(store: &Store, node: NodeId) -> Result<Option<WitnessRecord>, Error> {
    match store.get(&paths::node_witness(node)).await {
        // Ignore a corrupt record. The next write replaces it.
        Ok(bytes) => Ok(serde_json::from_slice(&bytes).ok()),
        Err(e) if e.is_lost() => Ok(None),
        Err(e) => Err(e.into()),
    }
}

/// Reads this node's record. Requires the cluster marker, since the lake may not be mounted yet.
async fn find_record(settings: &StoreConfig, node: NodeId) -> Result<Option<WitnessRecord>, Error> {
    if ClusterMarker::find(settings).await.map_err(Error::from)?.is_none() {
        return Err(Error::new(
            ErrorCode::Unavailable,
            format!("there is no lake at {}", settings.url),
        ));
    }
    read(&Store::open_source(settings).map_err(Error::from)?, node).await
}

/// Returns the address that a node has published.
pub(super) async fn address(settings: &StoreConfig, node: NodeId) -> Result<Option<String>, Error> {
    Ok(find_record(settings, node).await?.and_then(|record| record.address))
}

/// Publishes an address without a leader's consent. Returns false if the node still runs elsewhere.
/// The record keeps its Raft state, so a disk that was rolled back still cannot vote.
pub(super) async fn claim(
    settings: &StoreConfig,
    node: NodeId,
    claim: &Claim<'_>,
) -> Result<bool, Error> {
    let stored = find_record(settings, node).await?.filter(|r| r.instance == claim.instance);
    let stored = stored.ok_or_else(|| {
        let message = "the lake has no record of this disk; check storage.url, or map the \
                       members' old addresses to their new ones in cluster.routes";
        Error::new(ErrorCode::Unavailable, message)
    })?;
    let start = stored.start + 1;
    let process = claim.process.to_owned();
    let mut record = WitnessRecord { start, process, address: None, ..stored };
    let store = Store::open(settings).await?;
    write(&store, node, &record).await?;
    let seconds = DEFENDED_WITHIN.as_secs();
    tracing::info!(seconds, "this node has moved; checking that it no longer runs elsewhere");
    tokio::time::sleep(DEFENDED_WITHIN).await;
    if read(&store, node).await?.is_some_and(|stored| stored.process != record.process) {
        return Ok(false);
    }
    record.address = Some(claim.address.to_owned());
    write(&store, node, &record).await.map(|()| true)
}

/// Returns whether the store's record of a node precedes the log position `index`.
pub(crate) async fn is_behind(store: &Store, node: NodeId, index: u64) -> Result<bool, Error> {
    Ok(read(store, node).await?.is_none_or(|record| record.promised.last_index < index))
}

/// Enables voting once the disk is known to be current. Resolves only if the disk was rolled back
/// and no other voter has the missing entries.
pub async fn verify_disk(config: &Config, instance: &str, raft: &RaftRuntime) -> Error {
    let settings = store_config(config);
    let node = NodeId(config.node.id);
    let hard_state = raft.initial_hard_state();
    if !raft.vote_guard().holds() {
        return std::future::pending().await;
    }
    let seldom = LogThrottle::new(LOG_INTERVAL);
    let record = loop {
        match find_record(&settings, node).await {
            Ok(record) => break record,
            Err(e) => {
                if seldom.is_due(&e.message) {
                    tracing::warn!(error = %e, "this node cannot vote until it has read its Raft state from the lake");
                }
                tokio::time::sleep(RETRY_INTERVAL).await;
            }
        }
    };
    let Some(record) = record.filter(|w| w.instance == instance && w.promised.exceeds(&hard_state))
    else {
        raft.vote_guard().end();
        return std::future::pending().await;
    };
    let had = record.promised.last_index;
    let has = hard_state.last_index;
    if raft.members().voters().iter().eq([&node.0]) && had > has {
        return stale_disk_error(&config.node.data_dir, had, has);
    }
    raft.vote_guard().follow_from(record.promised.term);
    tracing::warn!(
        had,
        has,
        "this node's disk lacks acknowledged state and may have been restored from a \
         snapshot; it will not vote until it has caught up"
    );
    std::future::pending().await
}

/// Returns the error for a sole voter whose disk was rolled back.
fn stale_disk_error(data: &Path, had: u64, has: u64) -> Error {
    let message = format!(
        "{} is out of date and may have been restored from a disk snapshot: its catalog has \
         {has} of {had} acknowledged entries, and no other voter is known. Mount the newer \
         disk. If it is lost and other nodes exist, join with an empty data directory and a \
         new node.id. Otherwise, run `lakewright backup restore` to recover the newest backup \
         and later records",
        data.display()
    );
    Error::new(ErrorCode::Conflict, message)
}

/// Maintains this process's record in the lake.
pub struct Witness {
    store: Store,
    node: NodeId,
    promises: HardStateReader,
    record: WitnessRecord,
    written: Instant,
    /// Whether an older process has overwritten the record.
    older: bool,
}

/// The writer of the stored record, relative to this process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum RecordWriter {
    /// This process, or there is no record.
    Own,
    /// A newer process, which will detect this one.
    Younger,
    /// An older process.
    Older,
}

impl WitnessRecord {
    fn classify_writer(&self, other: Option<&Self>) -> RecordWriter {
        match other {
            Some(other) if other.process == self.process => RecordWriter::Own,
            Some(other) if (other.start, &other.process) > (self.start, &self.process) => {
                RecordWriter::Younger
            }
            Some(_) => RecordWriter::Older,
            None => RecordWriter::Own,
        }
    }
}

impl Witness {
    /// Writes the initial record.
    ///
    /// # Errors
    /// Fails on a lake or disk error.
    #[boxed]
    pub async fn begin(
        store: Store,
        node: NodeId,
        claim: Claim<'_>,
        promises: HardStateReader,
    ) -> Result<Self, Error> {
        let before = read(&store, node).await?.map_or(0, |w| w.start);
        let promised = promises
            .now()
            .await
            .map_err(|e| crate::platform::startup_error("syncing Raft's log", e))?;
        let record = WitnessRecord {
            instance: claim.instance.to_owned(),
            start: before + 1,
            process: claim.process.to_owned(),
            address: Some(claim.address.to_owned()),
            promised,
        };
        let mut me = Self { store, node, promises, record, written: Instant::now(), older: false };
        me.write().await?;
        Ok(me)
    }

    async fn write(&mut self) -> Result<(), Error> {
        write(&self.store, self.node, &self.record).await?;
        self.written = Instant::now();
        Ok(())
    }

    /// Keeps the record current. Resolves if an older process is running with this node ID.
    #[boxed]
    pub async fn maintain(&mut self) -> Error {
        let mut looked = Instant::now();
        loop {
            tokio::time::sleep(CHECK_INTERVAL).await;
            let done = async {
                if looked.elapsed() >= EVERY {
                    looked = Instant::now();
                    if let Some(twin) = self.find_duplicate().await? {
                        return Ok(Some(twin));
                    }
                }
                if self.written.elapsed() >= EVERY {
                    let is_early =
                        self.store.is_remote() && self.written.elapsed() < LOG_POSITION_EVERY;
                    self.update(is_early).await?;
                }
                Ok::<_, Error>(None)
            };
            match done.await {
                Ok(Some(twin)) => return twin,
                Ok(None) => {}
                // The lake monitor reports outages.
                Err(e) => {
                    tracing::debug!(error = %e, "failed to write this node's Raft state to the lake")
                }
            }
        }
    }

    /// Writes the record if the Raft state has changed.
    ///
    /// # Errors
    /// Fails on a lake or disk error.
    #[boxed]
    pub async fn catch_up(&mut self) -> Result<(), Error> {
        self.update(false).await
    }

    async fn update(&mut self, only_for_vote: bool) -> Result<(), Error> {
        let promised = self
            .promises
            .now()
            .await
            .map_err(|e| crate::platform::startup_error("syncing Raft's log", e))?;
        let stored = &self.record.promised;
        let is_same_vote = (promised.term, promised.voted_for) == (stored.term, stored.voted_for);
        if promised == *stored || only_for_vote && is_same_vote {
            return Ok(());
        }
        self.record.promised = promised;
        self.write().await
    }

    async fn find_duplicate(&mut self) -> Result<Option<Error>, Error> {
        let stored = read(&self.store, self.node).await?;
        match self.record.classify_writer(stored.as_ref()) {
            RecordWriter::Own => self.older = false,
            RecordWriter::Younger => self.write().await?,
            // This may be a stopped process's delayed write. A live process will write again.
            RecordWriter::Older if !std::mem::replace(&mut self.older, true) => {
                self.write().await?
            }
            RecordWriter::Older => {
                return Ok(Some(super::join::duplicate_node_error("another address")));
            }
        }
        Ok(None)
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    fn record(start: u64, process: &str) -> WitnessRecord {
        WitnessRecord {
            instance: "disk".into(),
            start,
            process: process.into(),
            promised: HardState::default(),
            address: None,
        }
    }

    #[test]
    fn processes_agree_on_which_is_newer() {
        let old = record(4, "b");
        let new = record(5, "a");
        assert_eq!(old.classify_writer(Some(&new)), RecordWriter::Younger);
        assert_eq!(new.classify_writer(Some(&old)), RecordWriter::Older);
        assert_eq!(
            (new.classify_writer(Some(&new)), new.classify_writer(None)),
            (RecordWriter::Own, RecordWriter::Own)
        );
        // Both started from the same record.
        let twin = record(5, "c");
        assert_eq!(
            (new.classify_writer(Some(&twin)), twin.classify_writer(Some(&new))),
            (RecordWriter::Younger, RecordWriter::Older)
        );
    }

    #[tokio::test]
    async fn missing_lake_is_distinguished_from_a_missing_record() {
        let dir = tempfile::tempdir().unwrap();
        let settings = StoreConfig::local(dir.path());
        assert_eq!(
            find_record(&settings, NodeId(1)).await.unwrap_err().code,
            ErrorCode::Unavailable
        );
        let store = Store::local(dir.path()).unwrap();
        let marker = ClusterMarker::new(lakewright_proto::ClusterId::generate(), 1);
        ClusterMarker::claim(&store, &marker).await.unwrap();
        assert_eq!(find_record(&settings, NodeId(1)).await.unwrap(), None);
        store
            .put(
                &paths::node_witness(NodeId(1)),
                serde_json::to_vec(&record(1, "a")).unwrap().into(),
            )
            .await
            .unwrap();
        assert_eq!(find_record(&settings, NodeId(1)).await.unwrap(), Some(record(1, "a")));
    }
}
