//! A test lake with an in-memory store and no Raft log. Commits are written as a shard would.
#![expect(clippy::unwrap_used, clippy::panic, reason = "tests")]

use std::sync::Arc;

use arrow_array::BinaryViewArray;
use arrow_array::cast::AsArray;
use arrow_array::types::Int64Type;
use lakewright_actors::packs::tables;
use lakewright_actors::runs::{bronze_table, system_tables};
use lakewright_actors::services::Services;
use lakewright_catalog::command::*;
use lakewright_catalog::keyspace::{Runs, Shards};
use lakewright_catalog::records::*;
use lakewright_catalog::{Catalog, CatalogStore, LocalProposer, Read as _};
use lakewright_connector::access::SourceReach;
use lakewright_connector::{PayloadFormat, RawBatch};
use lakewright_proto::*;
use lakewright_query::{QueryEngine, QueryOptions};
use lakewright_storage::clock::now_us;
use lakewright_storage::deletion_vector::StoredDeletes;
use lakewright_storage::object::bundle::Bundle;
use lakewright_storage::object::{ClusterMarker, Store};
use lakewright_storage::pack::Pack;
use lakewright_storage::parquet::{Footer, Owner, Profile, Span, write_file};
use lakewright_storage::paths::{Day, Key, Month};
use lakewright_storage::table::{DataFile, OutcomeCounts, SilverDelta, schemas};
use object_store::memory::InMemory;

use super::node::NoSecrets;
use crate::testing::node::init;

const NOTES: &str = "\
pack: notes
entities:
  - name: Note
    table: note
    streams: [notes]
    key: {path: $.id}
    fields:
      - {name: id, type: uuid, from: $id}
      - {name: number, type: string, from: $.id}
";

pub struct Lake {
    pub services: Arc<Services>,
    pack: Pack,
    _dir: tempfile::TempDir,
}

/// A tenant with one shard of one stream.
pub struct Stream {
    pub tenant: TenantId,
    pub shard: Shard,
    pub silver: TableId,
    pub run: RunId,
    bucket_epoch: ShardEpoch,
    pub next: u64,
    /// Whether the files of a commit share an object.
    pub is_bundled: bool,
}

impl Lake {
    pub async fn new() -> Self {
        Self::over(Store::over(Arc::new(InMemory::new()), "memory")).await
    }

    pub async fn over(store: Store) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let (state, _) = CatalogStore::open(dir.path(), 8 << 20).unwrap();
        let state = Arc::new(state);
        let catalog = Catalog::new(Arc::clone(&state), Arc::new(LocalProposer::new(state)));
        let pack = Pack::parse(&[("entities.yaml".to_owned(), NOTES.as_bytes().to_vec())]).unwrap();
        catalog.propose("test", init()).await.unwrap();
        let files =
            vec![PackFile { path: "entities.yaml".into(), content: NOTES.as_bytes().to_vec() }];
        let record = lakewright_catalog::records::Pack {
            hash: pack.hash().to_owned(),
            name: "notes".into(),
            files,
            created_at: 0,
            tenants: Default::default(),
            is_derived: false,
        };
        catalog.propose("test", Command::PutPack(record)).await.unwrap();
        let cluster = catalog.view().cluster().unwrap().unwrap();
        let store = store.owned_by(ClusterMarker::new(cluster.id, 1));
        let services =
            Services::new(cluster, catalog, store, Arc::new(NoSecrets), SourceReach::everything());
        ClusterMarker::claim(&services.store, &ClusterMarker::new(services.cluster.id, 1))
            .await
            .unwrap();
        Self { services: Arc::new(services), pack, _dir: dir }
    }

    pub async fn propose(&self, command: Command) -> Reply {
        let what = command.to_string();
        self.services
            .catalog
            .propose("test", command)
            .await
            .unwrap_or_else(|e| panic!("{what}: {e}"))
    }

    /// Creates a tenant with a streaming run of `notes`.
    pub async fn stream(&self, slug: &str) -> Stream {
        self.stream_of(slug, RunMode::Streaming).await
    }

    /// Creates a tenant with an open run of `notes`.
    pub async fn stream_of(&self, slug: &str, mode: RunMode) -> Stream {
        let record = tenant_record(slug);
        let tenant = record.id;
        self.propose(Command::CreateTenant {
            tenant: record,
            tables: system_tables(tenant).unwrap(),
        })
        .await;
        let connector = Connector {
            id: ConnectorId::generate(),
            tenant_id: tenant,
            name: "in".into(),
            kind: "files".into(),
            config_json: "{}".into(),
            status: ConnectorStatus::Active,
            created_at: 0,
            version: 1,
        };
        let connector_id = connector.id;
        self.propose(Command::CreateConnector { connector, secrets: vec![] }).await;
        let pin = Command::PinPack {
            tenant,
            hash: self.pack.hash().to_owned(),
            tables: tables::plan(
                &self.services.catalog.view(),
                tenant,
                &self.pack,
                &Default::default(),
            )
            .unwrap()
            .0,
        };
        let Reply::Tables(silver) = self.propose(pin).await else { panic!("tables") };
        let run = RunId::generate();
        let start = Command::StartRun {
            node: None,
            run,
            tenant,
            connector: connector_id,
            stream: "notes".into(),
            mode,
            trigger: "manual".into(),
            replay_of: None,
            bronze: bronze_table(&[], tenant, "files", "notes").unwrap(),
            shards: vec![("0".into(), vec![])],
            scope: RunScope::Incremental,
        };
        let Reply::Run { shards, .. } = self.propose(start).await else { panic!("run") };
        self.propose(Command::ClaimShard { shard: shards[0], node: NodeId(1) }).await;
        let claim = Command::ClaimBucket { table: silver[0], bucket: 0, node: NodeId(1) };
        let Reply::Epoch(bucket_epoch) = self.propose(claim).await else { panic!("epoch") };
        let shard = self.services.catalog.view().get::<Shards>(&shards[0]).unwrap().unwrap();
        Stream { tenant, shard, silver: silver[0], run, bucket_epoch, next: 0, is_bundled: false }
    }

    /// Commits `count` valid records.
    pub async fn commit(&self, s: &mut Stream, count: u64, ingested_at: i64) -> CommitSeq {
        let records: Vec<String> =
            (s.next..s.next + count).map(|i| format!("{{ \"id\": \"note-{i}\" }}")).collect();
        self.commit_batch(s, &raw(&records), ingested_at).await
    }

    /// Commits a batch of valid records.
    pub async fn commit_batch(
        &self,
        s: &mut Stream,
        batch: &lakewright_connector::RawBatch,
        ingested_at: i64,
    ) -> CommitSeq {
        let count = batch.records();
        let services = &self.services;
        let run = services.catalog.view().get::<Runs>(&(s.tenant, s.run)).unwrap().unwrap();
        let pipeline = services.packs.pipeline(&services.catalog, &s.shard, &run).unwrap();
        let output = pipeline.normalise(batch, s.shard.id, s.next, ingested_at).unwrap();
        let span = Span::Offsets { first: s.next, end: s.next + count };
        let position = |n: u64| SourcePosition(format!("line {n}"));
        let footer = |file| Footer {
            previous: (s.next > 0).then(|| position(s.next)),
            next: Some(position(s.next + count)),
            run: Some(s.run),
            pack: Some(pipeline.pack_hash().to_owned()),
            origin: Some(s.shard.origin(&run, pipeline.pack_hash())),
            ..services.footer(
                s.tenant,
                s.shard.bronze_table,
                file,
                Owner::Shard(s.shard.id),
                s.shard.epoch,
                span,
            )
        };
        let file = FileId::generate();
        let key = Key::Bronze {
            tenant: s.tenant,
            source: "files.notes".into(),
            day: Day::of_micros(ingested_at),
            file,
        };
        let bundle = Bundle::new(&services.store, s.tenant);
        let store = &if s.is_bundled { bundle.store() } else { services.store.clone() };
        let mut bronze = write_file(
            store,
            key,
            &output.bronze.schema(),
            [output.bronze],
            &footer(file),
            &Profile::Bronze,
        )
        .await
        .unwrap();
        let file = FileId::generate();
        let month = Month::of_micros(ingested_at);
        let key =
            Key::System { tenant: s.tenant, table: "data_quality_results".into(), month, file };
        let profile = Profile::System { time_column: "checked_at".into() };
        let mut quality = write_file(
            store,
            key,
            &schemas::quality_results(),
            [output.quality],
            &footer(file),
            &profile,
        )
        .await
        .unwrap();
        bundle.finish(vec![&mut bronze.path, &mut quality.path]).await.unwrap();
        let entity = EntityCounts { accepted: count, ..EntityCounts::default() };
        let command = CommitBronze {
            deliveries: Vec::new(),
            profiles: Vec::new(),
            shard: s.shard.id,
            epoch: s.shard.epoch,
            run: s.run,
            first_offset: s.next,
            count,
            files: vec![bronze],
            quality: vec![quality],
            dead_letters: vec![],
            position: position(s.next + count),
            counts: output.counts,
            entities: vec![(s.silver, entity)],
            pack: pipeline.pack_hash().to_owned(),
            ingested_at,
        };
        let Reply::Bronze(seq) = self.propose(Command::CommitBronze(command)).await else {
            panic!("bronze")
        };
        s.next += count;
        seq
    }

    /// Makes `n` commits of three records each.
    pub async fn commits(&self, s: &mut Stream, n: u64) {
        for _ in 0..n {
            self.commit(s, 3, now_us()).await;
        }
    }

    /// Consumes the whole queue into Silver, as if nothing had changed.
    pub async fn settle(&self, s: &Stream) {
        let (queue, from) = {
            let view = self.services.catalog.view();
            (
                view.queue(s.silver, 10_000).unwrap(),
                view.bucket_state(s.silver, 0).unwrap().watermark,
            )
        };
        let Some(to) = queue.last().map(|c| c.seq) else { return };
        let unchanged = |n| OutcomeCounts { unchanged: n, ..OutcomeCounts::default() };
        let outcomes = queue.iter().map(|c| (c.seq, unchanged(c.counts.accepted))).collect();
        let delta = SilverDelta { outcomes, ..SilverDelta::default() };
        let commit =
            CommitSilver { table: s.silver, bucket: 0, epoch: s.bucket_epoch, from, to, delta };
        self.propose(Command::CommitSilver(commit)).await;
    }

    pub fn engine(&self) -> QueryEngine {
        self.engine_with(QueryOptions::default())
    }

    /// Creates a query engine with two partitions.
    pub fn engine_with(&self, options: QueryOptions) -> QueryEngine {
        let s = &self.services;
        let deletes = Arc::new(StoredDeletes(s.store.clone()));
        let options = QueryOptions { partitions: 2, ..options };
        QueryEngine::new(
            s.catalog.clone(),
            Arc::clone(s.store.inner()),
            options,
            deletes,
            Arc::clone(&s.manifests),
        )
    }

    /// Runs a query at a catalog version and returns its first column.
    pub async fn numbers(&self, s: &Stream, version: Option<u64>, sql: &str) -> Vec<i64> {
        let batches = self
            .engine()
            .session(s.tenant, version)
            .unwrap()
            .collect(sql)
            .await
            .unwrap_or_else(|e| panic!("{sql}: {e}"));
        batches
            .iter()
            .flat_map(|b| b.column(0).as_primitive::<Int64Type>().values().to_vec())
            .collect()
    }

    pub fn version(&self) -> u64 {
        self.services.catalog.view().version().unwrap()
    }

    /// Puts an object of a few bytes.
    pub async fn put(&self, path: &str) {
        self.services.store.put(path, bytes::Bytes::from_static(b"bytes")).await.unwrap();
    }

    pub async fn exists(&self, path: &str) -> bool {
        self.services.store.head(path).await.is_ok()
    }

    /// Returns the current Bronze files that are not in a manifest.
    pub fn bronze_in_catalog(&self, s: &Stream) -> Vec<DataFile> {
        let view = self.services.catalog.view();
        let table = view.table(s.shard.bronze_table).unwrap();
        view.table_snapshot(&table, None).unwrap().files.into_iter().map(|f| f.file).collect()
    }
}

fn tenant_record(slug: &str) -> Tenant {
    let plan = "standard".to_owned();
    Tenant::new(TenantId::generate(), slug.into(), slug.into(), plan, 0)
}

fn raw(records: &[String]) -> RawBatch {
    let payload = BinaryViewArray::from_iter_values(records);
    RawBatch::new(PayloadFormat::Json, payload, SourcePosition("p".into()))
}
