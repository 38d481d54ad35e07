//! State shared by a node's actors: the catalog, store, budgets, sources and shutdown signals.

pub mod erased;
pub mod in_progress;
pub mod jobs;
pub mod metrics;
pub mod outages;
pub mod pack_updates;
pub mod policy_inputs;
mod priority;
pub mod rebuilds;
pub mod tenant_cache;

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use lakewright_catalog::command::{Command, OperationCommand, OperationStep};
use lakewright_catalog::keyspace::Tenants;
use lakewright_catalog::records::{ClusterRecord, SealedSecret};
use lakewright_catalog::{Catalog, ManifestCache, ProposeError, Read as _, View};
use lakewright_connector::ConnectorKind;
use lakewright_connector::access::SourceReach;
use lakewright_proto::{
    ConnectorId, Error, ErrorCode, FileId, NodeId, RunId, ShardEpoch, TableId, TenantId,
};
use lakewright_storage::keyindex::BlockCache;
use lakewright_storage::object::Store;
use lakewright_storage::parquet::{Footer, Owner, Span};
use tokio::sync::Semaphore;
use tokio_util::sync::CancellationToken;

use crate::error::WorkError;
use crate::handover::buffer::HandoverBuffer;
use crate::handover::credit::Credit;
use crate::handover::remote::{NoRemoteHandover, RemoteHandover};
use crate::handover::task_state::{KeyBucketBudget, Tasks};
use crate::pipeline::pack_cache::PackCache;
use crate::placement::load_meter::Loads;
use crate::placement::refusals::Refusals;
use crate::placement::{home, home_candidates};
use crate::runtime::restart::RestartPolicy;
use crate::runtime::workers::Workers;
use crate::services::rebuilds::Rebuilds;
use outages::Outages;

/// Carries questions about local folders to other nodes.
#[async_trait::async_trait]
pub trait FolderPeers: Send + Sync + 'static {
    /// Returns a node's answer.
    async fn ask(&self, node: NodeId, question: Vec<u8>) -> Result<Vec<u8>, Error>;
}

/// Encrypts and decrypts secrets with the cluster key.
pub trait SecretOpener: Send + Sync + 'static {
    /// Decrypts a connector's secret field.
    fn open(
        &self,
        tenant: TenantId,
        connector: ConnectorId,
        field: &str,
        sealed: &SealedSecret,
    ) -> Result<String, Error>;

    /// Encrypts a connector's secret field.
    fn seal(
        &self,
        _tenant: TenantId,
        _connector: ConnectorId,
        field: &str,
        _version: u32,
        _secret: &str,
    ) -> Result<SealedSecret, Error> {
        let message = format!("cannot encrypt {field} without the cluster key");
        Err(Error::new(lakewright_proto::ErrorCode::Internal, message))
    }

    /// Decrypts a webhook's signing secret.
    fn open_webhook(
        &self,
        tenant: TenantId,
        name: &str,
        sealed: &SealedSecret,
    ) -> Result<String, Error>;
}

/// Ingestion limits and intervals.
#[derive(Clone, Debug)]
pub struct IngestOptions {
    /// Payload bytes requested per fetch.
    pub fetch_bytes: usize,
    /// The payload bytes that trigger a Bronze commit.
    pub commit_bytes: usize,
    /// The record count that triggers a Bronze commit.
    pub commit_rows: u64,
    /// The maximum time that records are buffered before a commit.
    pub commit_interval: Duration,
    /// The minimum interval between a table's Silver commits.
    pub silver_interval: Duration,
    /// The payload bytes that trigger a Silver commit regardless of the interval.
    pub silver_bytes: u64,
    /// The idle time after which a merge stops. It restarts on demand.
    pub merge_idle: Duration,
    /// The rows per key bucket above which a table's key buckets double.
    pub key_bucket_rows: u64,
    /// The key buckets that this node merges at a time.
    pub key_buckets_per_node: usize,
    /// The splits of one input that each node works on at a time.
    pub splits_per_node: usize,
    /// The directory in which large listings are sorted.
    pub spill_dir: PathBuf,
    /// The restart policy.
    pub restart: RestartPolicy,
}

impl Default for IngestOptions {
    fn default() -> Self {
        let cores = std::thread::available_parallelism().map_or(1, usize::from);
        Self {
            fetch_bytes: 4 << 20,
            commit_bytes: 32 << 20,
            commit_rows: 65_536,
            commit_interval: Duration::from_millis(500),
            silver_interval: Duration::from_secs(2),
            silver_bytes: 512 << 20,
            merge_idle: Duration::from_secs(20),
            key_bucket_rows: 1_000_000,
            key_buckets_per_node: cores,
            splits_per_node: cores,
            spill_dir: std::env::temp_dir(),
            restart: RestartPolicy::default(),
        }
    }
}

/// The default size of each budget, in bytes.
const SMALL: u64 = 1 << 20;

/// Shared by every actor of a node.
pub struct Services {
    /// This node.
    pub node: NodeId,
    /// The cluster, for footers.
    pub cluster: ClusterRecord,
    /// The catalog.
    pub catalog: Catalog,
    /// The object store.
    pub store: Store,
    /// Its [caching](Store::caching) handle.
    pub caching_store: Store,
    /// Kinds of sources.
    pub kinds: Vec<Arc<dyn ConnectorKind>>,
    /// Decrypts secrets.
    pub secrets: Arc<dyn SecretOpener>,
    /// The byte budget for local shards.
    pub credit: Credit,
    /// The byte budget for rows from other nodes, separate because busy shards exhaust theirs.
    pub remote_credit: Credit,
    /// Handover to local merges.
    pub exchange: HandoverBuffer,
    /// Handover to merges on other nodes.
    pub remote_handover: Arc<dyn RemoteHandover>,
    /// The other nodes, with which local folders are compared.
    pub folder_peers: Option<Arc<dyn FolderPeers>>,
    /// The budget for the sessions of key buckets.
    pub key_buckets: KeyBucketBudget,
    /// The rows that this node holds for key buckets, and the nodes that have failed a task.
    pub tasks: Tasks,
    /// Limits the background merges of key indexes.
    pub index_merges: Semaphore,
    /// Shard and bucket load meters.
    pub loads: Loads,
    /// The work that draining and shutdown wait for.
    pub in_progress: in_progress::InProgress,
    /// Lake availability.
    pub outages: Outages,
    /// Connectors that this node cannot run.
    pub refusals: Refusals,
    /// Compiled packs.
    pub packs: PackCache,
    /// The pack versions that readers need pinned.
    pub pack_updates: pack_updates::PackUpdates,
    /// The columns that row policies depend on.
    pub policies: policy_inputs::Policies,
    /// Blocks of the key index, shared by all merges.
    pub blocks: Arc<BlockCache>,
    /// Lists of older files, shared by queries, recovery and sweeps.
    pub manifests: Arc<ManifestCache>,
    /// Rebuild locks and progress.
    pub rebuilds: Rebuilds,
    /// The node's source access policy. See [`Services::reach_of`] for a tenant's.
    pub reach: SourceReach,
    /// Ingestion limits and intervals.
    pub options: IngestOptions,
    /// Signals shards to commit buffered records and stop.
    pub stop_fetching: CancellationToken,
    /// Signals merges to commit and stop.
    pub stop_merging: CancellationToken,
    /// Background task pools.
    pub work: Workers,
}

impl Services {
    /// Creates services with small budgets and no source kinds. Callers override fields as needed.
    pub fn new(
        cluster: ClusterRecord,
        catalog: Catalog,
        store: Store,
        secrets: Arc<dyn SecretOpener>,
        reach: SourceReach,
    ) -> Self {
        catalog.store().attach_lake(store.clone());
        Self {
            node: NodeId(1),
            cluster,
            catalog,
            caching_store: store.caching(),
            store,
            kinds: Vec::new(),
            secrets,
            credit: Credit::new(SMALL, SMALL),
            remote_credit: Credit::new(SMALL, SMALL),
            exchange: HandoverBuffer::default(),
            remote_handover: Arc::new(NoRemoteHandover),
            folder_peers: None,
            key_buckets: KeyBucketBudget::default(),
            tasks: Tasks::default(),
            index_merges: Semaphore::new(2),
            loads: Loads::default(),
            in_progress: Default::default(),
            outages: Outages::default(),
            refusals: Refusals::default(),
            packs: PackCache::default(),
            pack_updates: Default::default(),
            policies: Default::default(),
            blocks: Arc::new(BlockCache::new(SMALL as usize)),
            manifests: Arc::new(ManifestCache::new(1_000)),
            rebuilds: Rebuilds::default(),
            reach,
            options: IngestOptions::default(),
            stop_fetching: CancellationToken::new(),
            stop_merging: CancellationToken::new(),
            work: Workers::default(),
        }
    }

    /// Returns a predicate for the tenants whose background jobs run on this node. Two nodes may
    /// briefly overlap. The predicate captures the membership, so it is safe to call while holding
    /// a catalog view.
    pub fn homes(&self) -> impl Fn(TenantId) -> bool + Send + Sync + 'static + use<> {
        let me = self.node;
        let members = self.catalog.view().members();
        let avoided = self.outages.avoided();
        let candidates = members.map(|members| home_candidates(&members, &avoided));
        // If in doubt, run the job: a duplicate is safer than an omission.
        move |tenant| {
            let home = candidates.as_ref().ok().and_then(|nodes| home(tenant, nodes));
            home.is_none_or(|node| node == me)
        }
    }

    /// Returns whether this node is a tenant's home.
    pub fn is_home(&self, tenant: TenantId) -> bool {
        self.homes()(tenant)
    }

    /// Returns the access policy for a tenant's sources on this node.
    pub fn reach_of(&self, tenant: TenantId) -> Result<SourceReach, Error> {
        let record = self.catalog.view().get::<Tenants>(&tenant).map_err(Error::from)?;
        let record = record.or_else(|| self.catalog.planned_tenants().get(tenant));
        let unknown = || Error::new(ErrorCode::NotFound, format!("tenant {tenant} does not exist"));
        Ok(self.reach.of_tenant(&record.ok_or_else(unknown)?.slug))
    }

    /// Proposes a step of the transaction `id` on a Silver table.
    pub(crate) async fn propose_step(
        &self,
        principal: &str,
        (tenant, table, id): (TenantId, &str, RunId),
        step: OperationStep,
    ) -> Result<(), ProposeError> {
        let command = OperationCommand { tenant, table: table.to_owned(), id, step };
        Box::pin(self.catalog.propose(principal, Command::Operation(command))).await.map(drop)
    }

    /// Waits until the catalog satisfies `check`, and returns its result.
    pub(crate) async fn wait_for<T>(
        &self,
        mut check: impl FnMut(&View<'_>) -> Result<Option<T>, Error>,
    ) -> Result<T, Error> {
        let mut changed = self.catalog.store().subscribe();
        loop {
            let outcome = check(&self.catalog.view())?;
            if let Some(satisfied) = outcome {
                return Ok(satisfied);
            }
            tokio::select! {
                Ok(()) = changed.changed() => {}
                () = self.stop_fetching.cancelled() => {
                    return Err(Error::new(ErrorCode::Unavailable, "the node is shutting down"));
                }
            }
        }
    }

    /// Runs a large catalog read on a blocking thread.
    pub async fn read_catalog<T: Send + 'static>(
        &self,
        read: impl FnOnce(&Catalog) -> Result<T, WorkError> + Send + 'static,
    ) -> Result<T, WorkError> {
        let catalog = self.catalog.clone();
        let read = tokio::task::spawn_blocking(move || read(&catalog)).await;
        read.map_err(|e| WorkError::restart(format!("reading the catalog failed: {e}")))?
    }

    /// Checks that the store still belongs to this cluster incarnation, and stops the node if not.
    /// A restore replaces the marker before it lists the store, so it finds whatever was written
    /// before a successful check. Call this between a write and its acknowledgement.
    pub async fn check_store(&self) -> Result<(), Error> {
        let checked = self.store.check_owner().await.map_err(Error::from);
        if checked.as_ref().is_err_and(|e| e.code == ErrorCode::Fenced) {
            self.outages.check_now();
        }
        checked
    }

    /// Creates a file footer. The caller adds positions, run, pack and origin.
    pub fn footer(
        &self,
        tenant: TenantId,
        table: TableId,
        file: FileId,
        owner: Owner,
        epoch: ShardEpoch,
        span: Span,
    ) -> Footer {
        Footer {
            cluster: self.cluster.id,
            incarnation: u64::from(self.cluster.incarnation),
            tenant,
            table,
            file,
            owner,
            epoch,
            span,
            previous: None,
            next: None,
            run: None,
            pack: None,
            origin: None,
        }
    }
}
