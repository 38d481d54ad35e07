//! A stream that changes one row per run, as the commands that a node would propose for it.

use lakewright_catalog::command::*;
use lakewright_catalog::keyspace::Buckets;
use lakewright_catalog::records::*;
use lakewright_catalog::{Catalog, Read as _, levels};
use lakewright_proto::*;
use lakewright_storage::table::stored_schema::encode_schema;
use lakewright_storage::table::{
    DataFile, OutcomeCounts, RunMode, SilverDelta, StreamCounts, schemas,
};

use crate::{DAY_US, Fallible};

/// The directory of all tables, which is as long as a real table's.
pub const ROOT: &str = "silver/tenant_id=00000000-0000-0000-0000-000000000000/orders/bucket=0";

pub struct Stream {
    pub catalog: Catalog,
    pub tenant: TenantId,
    pub connector: ConnectorId,
    bronze: TableSpec,
    silver: TableId,
    row: Option<FileId>,
}

pub fn table(layer: Layer, name: &str, changes: Option<&str>) -> Fallible<TableSpec> {
    Ok(TableSpec {
        id: TableId::generate(),
        layer,
        name: name.into(),
        subject: name.into(),
        root: ROOT.into(),
        schema_ipc: encode_schema(&schemas::search_chunks())?,
        streams: vec!["orders".into()],
        changes: changes.map(str::to_owned),
        lookups: None,
        rebuild: None,
        key_types: None,
        parent: None,
    })
}

pub fn file(rows: u64, now: i64) -> DataFile {
    let id = FileId::generate();
    DataFile {
        id,
        path: format!("{ROOT}/{id}.parquet"),
        size: 2_000 + 100 * rows,
        rows,
        partition: (now / DAY_US).to_string(),
        time_range: (now, now),
        created_at: now,
        hidden: None,
        statistics: Vec::new(),
    }
}

/// Returns a file that the catalog stores in several pieces.
pub fn pack_content() -> Vec<u8> {
    (0..=250).cycle().take(200 << 10).collect()
}

pub fn pack_hash() -> String {
    "0123456789abcdef".repeat(4)
}

fn init(tenant_id: TenantId) -> Command {
    let user_id = UserId::generate();
    let status = Status::Active;
    let name = || "system".to_owned();
    Command::InitCluster {
        id: ClusterId::generate(),
        key_fingerprint: name(),
        system: Tenant::new(tenant_id, name(), name(), name(), 0),
        admin: User {
            id: user_id,
            tenant_id,
            email: "admin@example.com".into(),
            display_name: name(),
            roles: vec![Role::Admin],
            status,
            created_at: 0,
            former_emails: Vec::new(),
        },
        token: Token {
            id: TokenId::generate(),
            tenant_id,
            user_id,
            name: name(),
            created_at: 0,
            expires_at: None,
            revoked_at: None,
            scram: None,
        },
        token_hash: [0; 32],
        ticket_key: RingKey { id: 1, sealed: vec![0; 60], created_at: 0 },
    }
}

fn node() -> NodeRecord {
    NodeRecord {
        id: NodeId(1),
        instance: "disk".into(),
        name: "node".into(),
        cluster_address: String::new(),
        admin_address: String::new(),
        flight_address: String::new(),
        zone: String::new(),
        labels: Default::default(),
        version: String::new(),
        level: levels::level(),
        state: NodeState::Active,
        since: 0,
        joined_at: 0,
        was_draining: false,
    }
}

impl Stream {
    pub async fn create(catalog: Catalog) -> Fallible<Self> {
        let tenant = TenantId::generate();
        let id = ConnectorId::generate();
        let connector = Connector {
            id,
            tenant_id: tenant,
            name: "shop".into(),
            kind: "files".into(),
            config_json: "{}".into(),
            status: ConnectorStatus::Active,
            created_at: 0,
            version: 0,
        };
        let pack = Pack {
            hash: pack_hash(),
            name: "shop".into(),
            files: vec![PackFile { path: "data".into(), content: pack_content() }],
            created_at: 0,
            tenants: Default::default(),
            is_derived: false,
        };
        let tables = vec![
            table(Layer::Silver, "orders", Some("changes"))?,
            table(Layer::Silver, "changes", None)?,
        ];
        let bronze = table(Layer::Bronze, "files_orders", None)?;
        let stream =
            Self { catalog, tenant, connector: id, bronze, silver: tables[0].id, row: None };
        stream.propose(init(tenant)).await?;
        stream.propose(Command::PutNode(node())).await?;
        stream.propose(Command::CreateConnector { connector, secrets: Vec::new() }).await?;
        stream.propose(Command::PutPack(pack)).await?;
        stream.propose(Command::PinPack { tenant, hash: pack_hash(), tables }).await?;
        Ok(stream)
    }

    pub async fn propose(&self, command: Command) -> Fallible<Reply> {
        Ok(Box::pin(self.catalog.propose("node", command)).await?)
    }

    /// Proposes a run of one record, with one Bronze commit and one Silver commit.
    pub async fn run(&mut self, offset: u64, now: i64) -> Fallible<()> {
        let run = RunId::generate();
        let tenant = self.tenant;
        let table = self.silver;
        self.propose(Command::StartRun {
            node: None,
            run,
            tenant,
            connector: self.connector,
            stream: "orders".into(),
            mode: RunMode::Batch,
            trigger: "schedule".into(),
            replay_of: None,
            bronze: self.bronze.clone(),
            shards: vec![("all".into(), Vec::new())],
            scope: Default::default(),
        })
        .await?;
        self.propose(Command::CommitBronze(CommitBronze {
            shard: ShardId(1),
            epoch: ShardEpoch(0),
            run,
            first_offset: offset,
            count: 1,
            files: vec![file(1, now)],
            quality: Vec::new(),
            dead_letters: Vec::new(),
            position: SourcePosition(format!("orders.ndjson:{offset}")),
            counts: StreamCounts { read: 1, accepted: 1, bytes: 100, ..Default::default() },
            entities: vec![(table, EntityCounts { accepted: 1, ..Default::default() })],
            deliveries: Vec::new(),
            profiles: Vec::new(),
            pack: pack_hash(),
            ingested_at: now,
        }))
        .await?;
        let bucket = self.catalog.view().get::<Buckets>(&(table, 0))?.ok_or("no bucket")?;
        let from = bucket.watermark;
        let to = CommitSeq(offset + 1);
        let added = file(1, now);
        let removed = Vec::from_iter(self.row.replace(added.id));
        let updated = removed.len() as u64;
        let outcomes =
            vec![(to, OutcomeCounts { inserted: 1 - updated, updated, ..Default::default() })];
        let delta = SilverDelta { added: vec![added], removed, outcomes, ..Default::default() };
        let merge = CommitSilver { table, bucket: 0, epoch: bucket.epoch, from, to, delta };
        self.propose(Command::CommitSilver(merge)).await?;
        let status = RunStatus::Settling;
        self.propose(Command::FinishRun {
            tenant,
            run,
            status,
            error: None,
            breaks: false,
            read_by: None,
        })
        .await
        .map(drop)
    }
}
