//! The commands and services of a simulated cluster.

use std::path::Path;
use std::sync::Arc;

use lakewright_actors::runs::{bronze_table, system_tables};
use lakewright_actors::services::{SecretOpener, Services};
use lakewright_catalog::command::{Command, CommitBronze};
use lakewright_catalog::keyspace::Shards;
use lakewright_catalog::levels::LEVEL;
use lakewright_catalog::records::*;
use lakewright_catalog::{Catalog, CatalogStore, LocalProposer, Read as _, View};
use lakewright_connector::access::SourceReach;
use lakewright_proto::*;
use lakewright_storage::object::Store;
use uuid::Uuid;

use crate::cluster::leader::plan::tests::node;

/// The catalog's time in microseconds at a simulated millisecond.
pub fn catalog_time(now: u64) -> i64 {
    1_800_000_000_000_000 + now as i64 * 1_000
}

fn tenant_record(id: TenantId, slug: String) -> Tenant {
    Tenant::new(id, slug.clone(), slug, "standard".into(), 0)
}

pub fn init_cluster() -> Command {
    let system = tenant_record(TenantId(Uuid::from_u128(1)), "system".into());
    let admin = User {
        id: UserId::generate(),
        tenant_id: system.id,
        email: "admin@example.com".into(),
        display_name: String::new(),
        roles: vec![Role::Admin],
        status: Status::Active,
        created_at: 0,
        former_emails: Vec::new(),
    };
    let token = Token {
        id: TokenId::generate(),
        tenant_id: system.id,
        user_id: admin.id,
        name: "first".into(),
        created_at: 0,
        expires_at: None,
        revoked_at: None,
        scram: None,
    };
    Command::InitCluster {
        id: ClusterId::generate(),
        key_fingerprint: "f".into(),
        system,
        admin,
        token,
        token_hash: [1; 32],
        ticket_key: RingKey { id: 1, sealed: vec![1], created_at: 0 },
    }
}

pub fn register(id: NodeId) -> Command {
    Command::PutNode(NodeRecord { level: LEVEL, ..node(id.0, "", NodeState::Active) })
}

/// A tenant's only run has the tenant's UUID.
fn run_of(tenant: TenantId) -> RunId {
    RunId(tenant.0)
}

/// Creates a tenant that reads a stream of two shards.
pub fn start_tenant(tenant: TenantId, slug: String) -> [Command; 3] {
    let connector = Connector {
        id: ConnectorId::generate(),
        tenant_id: tenant,
        name: "source".into(),
        kind: "files".into(),
        config_json: "{}".into(),
        status: ConnectorStatus::Active,
        created_at: 0,
        version: 0,
    };
    let start = Command::StartRun {
        node: None,
        run: run_of(tenant),
        tenant,
        connector: connector.id,
        stream: "orders".into(),
        mode: RunMode::Batch,
        trigger: "manual".into(),
        replay_of: None,
        bronze: bronze_table(&[], tenant, "files", "orders").unwrap(),
        shards: vec![("a".into(), vec![]), ("b".into(), vec![])],
        scope: Default::default(),
    };
    let tables = system_tables(tenant).unwrap();
    [
        Command::CreateTenant { tenant: tenant_record(tenant, slug), tables },
        Command::CreateConnector { connector, secrets: vec![] },
        start,
    ]
}

/// Moves a shard's position. Without records it has no offsets, so only the epoch guards it.
pub fn commit(tenant: TenantId, shard: ShardId, epoch: ShardEpoch, position: u64) -> Command {
    Command::CommitBronze(CommitBronze {
        shard,
        epoch,
        run: run_of(tenant),
        first_offset: 0,
        count: 0,
        files: vec![],
        quality: vec![],
        dead_letters: vec![],
        position: SourcePosition(position.to_string()),
        counts: Default::default(),
        entities: vec![],
        deliveries: vec![],
        profiles: vec![],
        pack: String::new(),
        ingested_at: 0,
    })
}

pub fn position(view: &View<'_>, shard: ShardId) -> u64 {
    let stored = view.get::<Shards>(&shard).unwrap().and_then(|shard| shard.position);
    stored.map_or(0, |position| position.0.parse().unwrap())
}

struct NoSecrets;

impl SecretOpener for NoSecrets {
    fn open(
        &self,
        _: TenantId,
        _: ConnectorId,
        field: &str,
        _: &SealedSecret,
    ) -> Result<String, Error> {
        Err(Error::new(ErrorCode::NotFound, format!("there is no secret {field}")))
    }

    fn open_webhook(&self, _: TenantId, name: &str, _: &SealedSecret) -> Result<String, Error> {
        Err(Error::new(ErrorCode::NotFound, format!("there is no webhook {name}")))
    }
}

/// Creates a node's services, whose catalog has applied the `founding` commands.
pub fn services(node: NodeId, directory: &Path, founding: &[Vec<u8>]) -> Services {
    let state = directory.join(format!("catalog-{node}"));
    let state = Arc::new(CatalogStore::open(&state, 1 << 20).unwrap().0);
    for reply in state.apply_entry(&[], None, catalog_time(0), founding).unwrap() {
        lakewright_catalog::decode_response(&reply).unwrap().unwrap();
    }
    // The simulation proposes through its own log, and never through this handle.
    let catalog = Catalog::new(Arc::clone(&state), Arc::new(LocalProposer::new(state)));
    let cluster = catalog.view().cluster().unwrap().unwrap();
    let lake = Store::local(directory).unwrap();
    let reach = SourceReach::everything();
    Services { node, ..Services::new(cluster, catalog, lake, Arc::new(NoSecrets), reach) }
}
