//! A test node with the full actor tree, a source directory, an in-memory store and no Raft log.
#![expect(clippy::unwrap_used, clippy::panic, reason = "tests")]

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};
use std::time::Duration;

use arrow_array::RecordBatch;
use async_trait::async_trait;
use futures::TryStreamExt as _;
use lakewright_actors::handover::credit::Credit;
use lakewright_actors::packs::tables;
use lakewright_actors::reprocess::verify::{Progress, Report, verify_from_bronze};
use lakewright_actors::runs::{self, system_tables};
use lakewright_actors::runtime::restart::RestartPolicy;
use lakewright_actors::services::{IngestOptions, SecretOpener, Services};
use lakewright_actors::supervision::root::RootHandle;
use lakewright_catalog::codec::decode_value;
use lakewright_catalog::command::*;
use lakewright_catalog::keyspace::{Connectors, Runs};
use lakewright_catalog::records::*;
use lakewright_catalog::{Catalog, CatalogStore, LocalProposer, Outcome, Proposer, Read as _};
use lakewright_connector::access::SourceReach;
use lakewright_proto::*;
use lakewright_query::{QueryEngine, QueryOptions};
use lakewright_sources::registry;
use lakewright_storage::deletion_vector::StoredDeletes;
use lakewright_storage::object::Store;
use lakewright_storage::pack::Pack as Parsed;
use lakewright_storage::paths;
use object_store::memory::InMemory;
use serde_json::{Value, json};
use tokio::sync::watch;

/// The timeout for all waits.
const TIMEOUT: Duration = Duration::from_secs(60);

/// A pack with versions, deletes, decimals and lists.
pub const SHOP: &str = "\
pack: shop
entities:
  - name: Order
    table: purchase
    streams: [orders]
    key: {path: $.id}
    version: {path: $.v, type: int64}
    operation: {path: $.op, delete: [delete]}
    fields:
      - {name: id, type: uuid, from: $id}
      - {name: number, type: string, from: $.id}
      - {name: total, type: 'decimal(10,2)', from: $.total}
      - {name: tags, type: list<string>, from: '$.tags[*]'}
";

/// Applies commands but can drop their responses.
pub struct Lossy {
    inner: LocalProposer,
    /// The number of replay commit responses to drop.
    pub replays: AtomicU32,
}

#[async_trait]
impl Proposer for Lossy {
    async fn propose(&self, command: Vec<u8>) -> Outcome {
        let envelope: Envelope = decode_value("a command", &command).unwrap();
        let outcome = self.inner.propose(command).await;
        let is_replay = matches!(envelope.command, Command::CommitReplay(_));
        if is_replay && self.replays.try_update(Relaxed, Relaxed, |n| n.checked_sub(1)).is_ok() {
            return Outcome::Unknown(Error::new(ErrorCode::Unavailable, "the response was lost"));
        }
        outcome
    }
}

/// One tenant on one node, with a directory to read from.
pub struct World {
    pub services: Arc<Services>,
    pub tenant: TenantId,
    pub files: tempfile::TempDir,
    pub lossy: Arc<Lossy>,
    root: RootHandle,
    _catalog: tempfile::TempDir,
}

impl World {
    /// Creates a node with a pinned pack.
    pub async fn new(pack: &str) -> Self {
        Self::with_credit(pack, 64 << 20).await
    }

    /// Creates a node with a custom credit budget in bytes.
    pub async fn with_credit(pack: &str, credit: u64) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let (state, _) = CatalogStore::open(dir.path(), 8 << 20).unwrap();
        let state = Arc::new(state);
        let lossy = Arc::new(Lossy {
            inner: LocalProposer::new(Arc::clone(&state)),
            replays: AtomicU32::new(0),
        });
        let catalog = Catalog::new(state, Arc::clone(&lossy) as Arc<dyn Proposer>);
        catalog.propose("test", init()).await.unwrap();
        let cluster = catalog.view().cluster().unwrap().unwrap();
        let options = IngestOptions {
            commit_interval: Duration::from_millis(5),
            silver_interval: Duration::ZERO,
            restart: RestartPolicy {
                backoff_min: Duration::from_millis(1),
                ..RestartPolicy::default()
            },
            ..IngestOptions::default()
        };
        let store = Store::over(Arc::new(InMemory::new()), "memory");
        let services = Arc::new(Services {
            kinds: registry::kinds(),
            credit: Credit::new(credit, credit),
            remote_credit: Credit::new(64 << 20, 64 << 20),
            options,
            ..Services::new(cluster, catalog, store, Arc::new(NoSecrets), SourceReach::everything())
        });
        let record = tenant_record("acme");
        let root = RootHandle::start(Arc::clone(&services)).await.unwrap();
        let world = Self {
            services,
            lossy,
            tenant: record.id,
            files: tempfile::tempdir().unwrap(),
            root,
            _catalog: dir,
        };
        world
            .propose(Command::CreateTenant {
                tenant: record,
                tables: system_tables(world.tenant).unwrap(),
            })
            .await;
        world.pin(pack).await;
        world
    }

    pub async fn propose(&self, command: Command) -> Reply {
        let what = command.to_string();
        self.services
            .catalog
            .propose("test", command)
            .await
            .unwrap_or_else(|e| panic!("{what}: {e}"))
    }

    /// Pins a pack.
    pub async fn pin(&self, text: &str) {
        self.pin_files(&[("entities.yaml", text)]).await;
    }

    /// Pins a pack of several files.
    pub async fn pin_files(&self, files: &[(&str, &str)]) {
        let pack = parsed(files);
        let files = files
            .iter()
            .map(|(path, text)| PackFile {
                path: (*path).into(),
                content: text.as_bytes().to_vec(),
            })
            .collect();
        let hash = pack.hash().to_owned();
        let (tables, _) =
            tables::plan(&self.services.catalog.view(), self.tenant, &pack, &Default::default())
                .unwrap();
        self.propose(Command::PutPack(Pack {
            hash: hash.clone(),
            name: pack.name().to_owned(),
            files,
            created_at: 0,
            tenants: Default::default(),
            is_derived: false,
        }))
        .await;
        self.propose(Command::PinPack { tenant: self.tenant, hash, tables }).await;
    }

    /// Creates a connector for the directory.
    pub async fn connect(&self, more: Value) -> ConnectorId {
        let mut config = json!({"url": format!("file://{}", self.files.path().display()), "settle_ms": 0, "poll_ms": 10});
        config.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        let connector = Connector {
            id: ConnectorId::generate(),
            tenant_id: self.tenant,
            name: config["stream"].as_str().unwrap_or("in").to_owned(),
            kind: "files".into(),
            config_json: config.to_string(),
            status: ConnectorStatus::Active,
            created_at: 0,
            version: 1,
        };
        let id = connector.id;
        self.propose(Command::CreateConnector { connector, secrets: vec![] }).await;
        id
    }

    /// Puts a file into the directory.
    pub fn write(&self, name: &str, content: impl AsRef<[u8]>) {
        // Write atomically, so that readers never see a partial file.
        let draft = self.files.path().join(format!(".{name}"));
        std::fs::write(&draft, content).unwrap();
        std::fs::rename(draft, Path::new(self.files.path()).join(name)).unwrap();
    }

    /// Runs an incremental batch and waits until it is merged.
    pub async fn run(&self, connector: ConnectorId, stream: &str) -> Run {
        let record = self
            .services
            .catalog
            .view()
            .get::<Connectors>(&(self.tenant, connector))
            .unwrap()
            .unwrap();
        let id = runs::start(
            &self.services,
            "test",
            &record,
            Some(stream),
            RunMode::Batch,
            RunScope::Incremental,
            "manual",
        )
        .await
        .unwrap();
        self.sealed(id).await
    }

    /// Starts a streaming run of a connector's only stream.
    pub async fn start(&self, connector: ConnectorId) -> RunId {
        let record = self
            .services
            .catalog
            .view()
            .get::<Connectors>(&(self.tenant, connector))
            .unwrap()
            .unwrap();
        runs::start(
            &self.services,
            "test",
            &record,
            None,
            RunMode::Streaming,
            RunScope::Incremental,
            "manual",
        )
        .await
        .unwrap()
    }

    /// Waits until an open run has read this many records.
    pub async fn read_up_to(&self, run: RunId, records: u64) {
        let mut changed = self.services.catalog.store().subscribe();
        let enough = async {
            loop {
                changed.borrow_and_update();
                let run =
                    self.services.catalog.view().get::<Runs>(&(self.tenant, run)).unwrap().unwrap();
                assert!(!run.is_over(), "{run:?}");
                if run.counts.read == records {
                    return;
                }
                changed.changed().await.unwrap();
            }
        };
        tokio::time::timeout(TIMEOUT, enough).await.unwrap();
    }

    /// Waits until a run is finalized.
    pub async fn sealed(&self, id: RunId) -> Run {
        let mut changed = self.services.catalog.store().subscribe();
        let sealed = async {
            loop {
                changed.borrow_and_update();
                let run =
                    self.services.catalog.view().get::<Runs>(&(self.tenant, id)).unwrap().unwrap();
                if run.ended_at.is_some() {
                    return run;
                }
                changed.changed().await.unwrap();
            }
        };
        let run = tokio::time::timeout(TIMEOUT, sealed).await.unwrap();
        assert_eq!(run.status, RunStatus::Succeeded, "{:?}", run.error);
        assert!(run.is_exact(), "{run:?}");
        run
    }

    pub fn table(&self, name: &str) -> Table {
        self.services
            .catalog
            .view()
            .table_by_name(self.tenant, Layer::Silver, name)
            .unwrap()
            .unwrap()
    }

    pub fn engine(&self) -> QueryEngine {
        let s = &self.services;
        let options = QueryOptions { partitions: 1, ..QueryOptions::default() };
        let deletes = Arc::new(StoredDeletes(s.store.clone()));
        QueryEngine::new(
            s.catalog.clone(),
            Arc::clone(s.store.inner()),
            options,
            deletes,
            Arc::clone(&s.manifests),
        )
    }

    /// Runs a query.
    pub async fn sql(&self, sql: &str) -> Vec<RecordBatch> {
        self.engine()
            .session(self.tenant, None)
            .unwrap()
            .collect(sql)
            .await
            .unwrap_or_else(|e| panic!("{sql}: {e}"))
    }

    /// Runs a query and returns one line per row.
    pub async fn lines(&self, sql: &str) -> Vec<String> {
        use arrow::util::display::{ArrayFormatter, FormatOptions};
        let options = FormatOptions::default().with_null("-");
        let batches = self.sql(sql).await;
        let mut out = Vec::new();
        for b in &batches {
            let columns: Vec<_> =
                b.columns().iter().map(|c| ArrayFormatter::try_new(c, &options).unwrap()).collect();
            out.extend((0..b.num_rows()).map(|r| {
                columns.iter().map(|c| c.value(r).to_string()).collect::<Vec<_>>().join("|")
            }));
        }
        out
    }

    /// Verifies `purchase` against Bronze and checks that no scratch files remain.
    pub async fn verified(&self) -> Report {
        let (sender, receiver) = watch::channel(Progress::default());
        let report = verify_from_bronze(&self.services, self.table("purchase").id, &sender)
            .await
            .unwrap_or_else(|e| panic!("{e}"));
        let last = *receiver.borrow();
        assert_eq!(
            (last.commit, last.compared),
            (last.watermark, last.to_compare),
            "progress reached the end"
        );
        let left = self.services.store.list(&paths::scratch_root(self.services.node));
        assert_eq!(
            left.try_collect::<Vec<_>>().await.unwrap(),
            Vec::new(),
            "nothing is left behind"
        );
        report
    }

    /// Stops the actors.
    pub async fn end(self) {
        assert!(self.root.drain(TIMEOUT).await);
    }
}

/// Parses a pack from these files.
pub fn parsed(files: &[(&str, &str)]) -> Parsed {
    let files: Vec<(String, Vec<u8>)> =
        files.iter().map(|(path, text)| ((*path).to_owned(), text.as_bytes().to_vec())).collect();
    Parsed::parse(&files).unwrap_or_else(|e| panic!("{e}"))
}

fn tenant_record(slug: &str) -> Tenant {
    let plan = "standard".to_owned();
    Tenant::new(TenantId::generate(), slug.into(), slug.into(), plan, 0)
}

/// The first command of a cluster.
pub fn init() -> Command {
    let system = tenant_record("system");
    let user_id = UserId::generate();
    let token = Token {
        id: TokenId::generate(),
        tenant_id: system.id,
        user_id,
        name: "first".into(),
        created_at: 0,
        expires_at: None,
        revoked_at: None,
        scram: None,
    };
    let admin = User {
        id: user_id,
        tenant_id: system.id,
        email: "admin@example.com".into(),
        display_name: String::new(),
        roles: vec![Role::Admin],
        status: Status::Active,
        created_at: 0,
        former_emails: Vec::new(),
    };
    let ticket_key = RingKey { id: 1, sealed: vec![1], created_at: 0 };
    Command::InitCluster {
        id: ClusterId::generate(),
        key_fingerprint: "f".into(),
        system,
        admin,
        token,
        token_hash: [7; 32],
        ticket_key,
    }
}

/// Returns the record of an active node.
pub fn a_node(id: u64) -> NodeRecord {
    NodeRecord {
        id: NodeId(id),
        instance: id.to_string(),
        name: String::new(),
        cluster_address: String::new(),
        admin_address: String::new(),
        flight_address: String::new(),
        zone: String::new(),
        labels: Default::default(),
        version: String::new(),
        level: lakewright_catalog::levels::LEVEL,
        state: NodeState::Active,
        since: 0,
        joined_at: 0,
        was_draining: false,
    }
}

pub struct NoSecrets;

impl SecretOpener for NoSecrets {
    fn open(
        &self,
        _: TenantId,
        _: ConnectorId,
        _: &str,
        _: &SealedSecret,
    ) -> Result<String, Error> {
        Err(Error::new(ErrorCode::NotFound, "there are no secrets"))
    }

    fn open_webhook(&self, _: TenantId, _: &str, sealed: &SealedSecret) -> Result<String, Error> {
        String::from_utf8(sealed.sealed.clone())
            .map_err(|_| Error::new(ErrorCode::DataLoss, "invalid UTF-8"))
    }
}
