//! Queries on three engines that share one lake and call each other over gRPC.

use std::sync::Arc;
use std::time::Duration;

use arrow::util::display::array_value_to_string;
use datafusion::datasource::source::DataSourceExec;
use datafusion::physical_plan::ExecutionPlan;
use datafusion_distributed::DistributedLeafExec;
use datafusion_proto::physical_plan::PhysicalExtensionCodec as _;
use futures::{StreamExt as _, TryStreamExt as _};
use lakewright_catalog::ManifestCache;
use lakewright_proto::{Error, ErrorCode, NodeId};
use lakewright_storage::table::DataFile;
use tokio::runtime::{Builder, Runtime};
use tonic::transport::server::TcpIncoming;
use tonic::transport::{Channel, Endpoint, Server};

use super::fixture::{Lake, TenantLake};
use super::{acme, rows, schema};
use crate::execution::physical_plan;
use crate::execution::table::source::as_lake_scan;
use crate::planning::distributed::{Codec, reject_plain_scans, scanned_rows};
use crate::{QueryEngine, QueryOptions, QuerySession, SessionRequest, Workers};

/// Returns far more rows than the network buffers hold.
const ENDLESS: &str = "SELECT a.title, b.title FROM opportunity a, opportunity b";

/// `$t` stands for the table.
const QUERIES: &[&str] = &[
    "SELECT id, title FROM $t",
    "SELECT id FROM $t WHERE title = 't7' OR title = 't8'",
    "SELECT count(*) FROM $t WHERE id % 3 = 0",
    "SELECT id % 7, sum(id), avg(id), count(DISTINCT title) FROM $t GROUP BY 1",
    "SELECT id % 2, id % 3, count(*) FROM $t GROUP BY ROLLUP (id % 2, id % 3)",
    "SELECT id FROM $t ORDER BY title DESC LIMIT 5 OFFSET 3",
    "SELECT count(title) FROM (SELECT title FROM $t LIMIT 4000) s",
    "SELECT count(*) FROM $t a JOIN $t b ON a.id = b.id + 1",
    "SELECT count(a) FROM (SELECT a.title a FROM $t a JOIN $t b USING (id) LIMIT 10) s",
    "SELECT a.id, b.id FROM $t a LEFT JOIN $t b ON a.id + 1 = b.id WHERE a.id < 300",
    "SELECT a.id, b.id FROM $t a FULL JOIN $t b ON a.id = b.id * 2",
    "SELECT a.id, b.id FROM (VALUES (7), (8), (NULL)) a (id) LEFT JOIN $t b ON a.id = b.id",
    "SELECT a.id, b.id FROM $t a LEFT JOIN $t b ON a.id > b.id + 5 WHERE a.id < 12",
    "SELECT id FROM $t a WHERE id < 99 AND NOT EXISTS (SELECT 1 FROM $t b WHERE b.id = a.id + 1)",
    "SELECT id FROM $t WHERE id NOT IN (SELECT nullif(id + 1, 9) FROM $t)",
    "SELECT id, n FROM $t JOIN (SELECT id, count(*) n FROM $t GROUP BY 1) g USING (id) \
     WHERE title LIKE 't12%'",
    "SELECT a.id FROM $t a JOIN (SELECT id FROM $t ORDER BY title LIMIT 9) b USING (id)",
    "SELECT count(*) FROM $t WHERE id > (SELECT avg(id) FROM $t)",
    "SELECT id, rank() OVER (PARTITION BY id % 5 ORDER BY title) FROM $t",
    "SELECT id, count(*) FILTER (WHERE id % 2 = 0) OVER (PARTITION BY id % 5 ORDER BY id) FROM $t",
    "SELECT id % 3, string_agg(title, ',' ORDER BY id DESC) FROM $t WHERE id % 99 = 0 GROUP BY 1",
    "SELECT id FROM $t WHERE id < 20 UNION ALL SELECT -id FROM $t UNION ALL SELECT 1",
    "WITH r AS (SELECT id, random() x FROM $t) SELECT count(*) FROM r a JOIN r b USING (id, x)",
    "SELECT max(_partition_at::timestamp), max(date_trunc('day', _partition_at)) FROM $t",
];

struct Members(Vec<Channel>);

impl Workers for Members {
    fn nodes(&self) -> Vec<NodeId> {
        (1..=3).map(NodeId).collect()
    }

    fn channel(&self, node: NodeId) -> Result<Channel, Error> {
        Ok(self.0[node.0 as usize - 1].clone())
    }

    fn stamp(&self, _: &mut tonic::metadata::MetadataMap) {}
}

struct Cluster {
    lake: Lake,
    tenant: TenantLake,
    file: DataFile,
    engines: Vec<QueryEngine>,
    servers: Vec<Runtime>,
}

impl Cluster {
    /// The table has the ids below 7,000, except the multiples of 7 below 6,000.
    async fn new() -> Self {
        let lake = Lake::new().await;
        let mut tenant = lake.tenant("acme", schema()).await;
        let file = lake.add(&mut tenant, &rows(0, 6_000), 500, (0, 5_999)).await;
        lake.add(&mut tenant, &rows(6_000, 1_000), 500, (6_000, 6_999)).await;
        lake.delete(&mut tenant, &file, (0..6_000).step_by(7), 1).await;
        let mut cluster = Self { lake, tenant, file, engines: Vec::new(), servers: Vec::new() };
        let members = Arc::new(Members((1..=3).map(|id| cluster.start(NodeId(id))).collect()));
        cluster.engines.iter().for_each(|engine| engine.set_workers(members.clone()));
        cluster
    }

    fn start(&mut self, node: NodeId) -> Channel {
        let engine = QueryEngine::new(
            self.lake.catalog.clone(),
            self.lake.store.clone(),
            QueryOptions { node, partitions: 2, ..QueryOptions::default() },
            self.lake.vectors.clone(),
            Arc::new(ManifestCache::new(1_000)),
        );
        let server = Builder::new_multi_thread()
            .worker_threads(1)
            .thread_stack_size(16 << 20)
            .enable_all()
            .build()
            .unwrap();
        let incoming = {
            let _runtime = server.enter();
            TcpIncoming::bind(([127, 0, 0, 1], 0).into()).unwrap().with_nodelay(Some(true))
        };
        let address = format!("http://{}", incoming.local_addr().unwrap());
        server.spawn(
            Server::builder().add_service(engine.worker_service()).serve_with_incoming(incoming),
        );
        self.engines.push(engine);
        self.servers.push(server);
        Endpoint::from_shared(address)
            .unwrap()
            .initial_connection_window_size(1_u32 << 30)
            .connect_lazy()
    }

    async fn stop_last(&mut self) {
        let server = self.servers.pop();
        tokio::task::spawn_blocking(move || drop(server)).await.unwrap();
    }

    fn session(&self, mode: &str) -> QuerySession {
        let mut request = SessionRequest::default();
        request.session_settings.zone = Some("Asia/Tokyo".into());
        request.session_settings.settings.insert("distributed_queries".into(), mode.into());
        self.engines[0].open(self.tenant.id, request).unwrap()
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        self.servers.drain(..).for_each(Runtime::shutdown_background);
    }
}

fn memory(engine: &QueryEngine) -> u64 {
    engine.budgets().iter().find(|budget| budget.name == "query_memory").unwrap().used
}

/// Returns the sorted rows of a query as text, or its error.
async fn answer(session: &QuerySession, sql: &str) -> Result<String, Error> {
    let mut lines = Vec::new();
    for batch in session.collect(sql).await? {
        for row in 0..batch.num_rows() {
            let cells = batch.columns().iter().map(|c| array_value_to_string(c, row).unwrap());
            lines.push(cells.collect::<Vec<_>>().join(" "));
        }
    }
    lines.sort_unstable();
    Ok(lines.join("\n"))
}

#[tokio::test]
async fn three_nodes_return_the_rows_of_one() {
    let cluster = Cluster::new().await;
    let single_node = cluster.session("never");
    let three = cluster.session("always");
    let mut wrong = Vec::new();
    for sql in QUERIES.iter().map(|sql| sql.replace("$t", "opportunity")) {
        // This never retries, so it shows that the stages themselves succeed.
        let plan = answer(&three, &format!("EXPLAIN ANALYZE {sql}")).await;
        let plan = plan.unwrap_or_else(|e| e.to_string());
        if !plan.contains("runs on 3 nodes")
            || answer(&three, &sql).await != answer(&single_node, &sql).await
        {
            wrong.push(format!("{sql}\n{plan}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
}

#[tokio::test]
async fn nodes_divide_one_row_group() {
    let mut cluster = Cluster::new().await;
    let ids = 7_000..47_000_i64;
    let batch = rows(7_000, 40_000);
    let file = cluster.lake.add(&mut cluster.tenant, &batch, 40_000, (7_000, 46_999)).await;
    let whole = cluster.session("always");
    cluster.lake.delete(&mut cluster.tenant, &file, (0..40_000).step_by(7), 1).await;
    let live: i64 = ids.clone().filter(|id| id % 7 != 0).sum();
    for (session, sum) in [(whole, ids.sum::<i64>()), (cluster.session("always"), live)] {
        let sql = "SELECT sum(id) FROM opportunity WHERE id >= 7000";
        let plan = answer(&session, &format!("EXPLAIN ANALYZE {sql}")).await.unwrap();
        assert!(plan.contains("runs on 3 nodes"), "{plan}");
        assert_eq!(answer(&session, sql).await.unwrap(), sum.to_string());
    }
}

#[tokio::test]
async fn a_scan_that_one_node_can_skip_does_not_count() {
    let cluster = Cluster::new().await;
    let session = cluster.session("auto");
    for (sql, counts) in [
        ("SELECT id, title FROM opportunity ORDER BY id DESC LIMIT 5", false),
        ("SELECT id, title FROM opportunity ORDER BY id DESC", true),
        ("SELECT title, sum(id) FROM opportunity GROUP BY 1 ORDER BY 1 LIMIT 5", true),
        ("SELECT title FROM (VALUES (8)) v (id) JOIN opportunity USING (id)", false),
        ("SELECT a.title FROM opportunity a JOIN opportunity b USING (id)", true),
    ] {
        let planned = session.plan(sql).await.unwrap();
        let plan = physical_plan(
            planned.optimized(&session.planner.state).unwrap(),
            &session.planner.state,
        )
        .await;
        assert_eq!(scanned_rows(&plan.unwrap()) > 0, counts, "{sql}");
    }
}

#[tokio::test]
async fn a_retry_reads_the_same_snapshot() {
    let mut cluster = Cluster::new().await;
    let before = cluster.session("always");
    let gone = (0..6_000).filter(|id| id % 7 == 0 || id % 2 == 0);
    cluster.lake.delete(&mut cluster.tenant, &cluster.file, gone, 2).await;
    let after = cluster.session("always");
    let sum = |step: i64| {
        let live = (0..7_000_i64).filter(|id| *id >= 6_000 || (id % 7 != 0 && id % step != 0));
        live.sum::<i64>().to_string()
    };
    for _ in 0..3 {
        let sql = "SELECT sum(id) FROM (SELECT DISTINCT id FROM opportunity) s";
        assert_eq!(answer(&before, sql).await.unwrap(), sum(7));
        assert_eq!(answer(&after, sql).await.unwrap(), sum(2));
        cluster.stop_last().await;
    }
}

#[tokio::test]
async fn losing_a_node_after_the_first_row_is_an_error() {
    let mut cluster = Cluster::new().await;
    let session = cluster.session("always");
    let mut rows = session.run(session.plan(ENDLESS).await.unwrap()).await.unwrap();
    rows.next().await.unwrap().unwrap();
    cluster.stop_last().await;
    let error = rows.try_for_each(|_| async { Ok(()) }).await.unwrap_err();
    assert_eq!(error.code, ErrorCode::Unavailable, "{error}");
}

#[tokio::test]
async fn cancelling_a_query_frees_its_memory_on_every_node() {
    let cluster = Cluster::new().await;
    let session = cluster.session("always");
    let rows = session.run(session.plan(ENDLESS).await.unwrap()).await.unwrap();
    let engines = &cluster.engines;
    let all_nodes = |is_busy: bool| {
        tokio::time::timeout(Duration::from_secs(60), async move {
            while engines.iter().any(|engine| (memory(engine) > 0) != is_busy) {
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
        })
    };
    all_nodes(true).await.unwrap();
    drop(rows);
    all_nodes(false).await.unwrap();
}

#[tokio::test]
async fn a_users_error_keeps_its_code_and_message() {
    let cluster = Cluster::new().await;
    let sql = "SELECT sum(1 / (id - 6999)) FROM opportunity GROUP BY id % 2";
    let error = answer(&cluster.session("always"), sql).await.unwrap_err();
    assert_eq!(error.code, ErrorCode::InvalidArgument, "{error}");
    assert_eq!(Err(error), answer(&cluster.session("never"), sql).await);
}

#[tokio::test]
async fn explain_shows_where_a_query_runs() {
    let cluster = Cluster::new().await;
    let sql = "EXPLAIN SELECT title, sum(id) FROM opportunity GROUP BY 1";
    for mode in ["auto", "never", "always"] {
        let plan = answer(&cluster.session(mode), sql).await.unwrap();
        assert_eq!(plan.contains("NetworkShuffleExec"), mode == "always", "{plan}");
    }
    let sql = "EXPLAIN WITH RECURSIVE r (n) AS \
        (SELECT 1 UNION ALL SELECT id FROM r JOIN opportunity ON id = n + 1) SELECT * FROM r";
    let plan = answer(&cluster.session("always"), sql).await.unwrap();
    assert!(plan.contains("runs on one node: a recursive query"), "{plan}");
}

#[tokio::test]
async fn a_worker_rejects_another_tenants_file() {
    let (lake, owner, _) = acme().await;
    let other = lake.tenant("globex", schema()).await;
    let [owner, other] = [owner.id, other.id].map(|id| lake.engine.session(id, None).unwrap());
    let planned = owner.plan("SELECT id FROM opportunity").await.unwrap();
    let scan =
        physical_plan(planned.optimized(&owner.planner.state).unwrap(), &owner.planner.state)
            .await
            .unwrap();
    let codec = |session: &QuerySession| Codec::new(&session.planner, Default::default());
    let leaf = codec(&owner).split_scan(&scan, 2).unwrap().unwrap();
    let part = leaf.downcast_ref::<DistributedLeafExec>().unwrap().variants()[0].clone();
    let mut encoded = Vec::new();
    codec(&owner).try_encode(part, &mut encoded).unwrap();
    let decode = |s: &QuerySession| codec(s).try_decode(&encoded, &[], &s.planner.state.task_ctx());
    reject_plain_scans(&decode(&owner).unwrap()).unwrap();
    assert!(decode(&other).unwrap_err().to_string().contains("outside its tenant"));

    let (config, parquet) = as_lake_scan(&scan).unwrap();
    let mut plain = config.clone();
    plain.file_source = Arc::new(parquet.clone());
    let plain: Arc<dyn ExecutionPlan> = DataSourceExec::from_data_source(plain);
    assert!(codec(&owner).seal(&plain, Vec::new()).is_err());
    assert!(reject_plain_scans(&plain).is_err());
}

#[tokio::test]
async fn join_keys_filter_a_scan_on_one_core() {
    let lake = Lake::with(QueryOptions { partitions: 1, ..QueryOptions::default() }).await;
    let mut tenant = lake.tenant("acme", schema()).await;
    lake.add(&mut tenant, &rows(0, 6_000), 500, (0, 5_999)).await;
    let session = lake.engine.session(tenant.id, None).unwrap();
    let sql = "SELECT title FROM (VALUES (8), (9)) v (id) JOIN opportunity USING (id)";
    let plan = answer(&session, &format!("EXPLAIN {sql}")).await.unwrap();
    assert!(plan.contains("KeyFilterExec"), "{plan}");
    assert_eq!(answer(&session, sql).await.unwrap(), "t8\nt9");
}

#[tokio::test]
async fn a_deletion_vector_takes_memory_only_while_its_file_is_open() {
    let lake =
        Lake::with(QueryOptions { partitions: 1, batch_rows: 10, ..QueryOptions::default() }).await;
    let mut tenant = lake.tenant("acme", schema()).await;
    let file = lake.add(&mut tenant, &rows(0, 1_000), 100, (0, 999)).await;
    lake.delete(&mut tenant, &file, (0..1_000).step_by(2), 1).await;
    let session = lake.engine.session(tenant.id, None).unwrap();
    let planned = session.plan("SELECT id FROM opportunity").await.unwrap();
    let mut rows = session.run(planned).await.unwrap();
    assert_eq!(memory(&lake.engine), 0);
    rows.next().await.unwrap().unwrap();
    assert!(memory(&lake.engine) >= 16_000);
    drop(rows);
    assert_eq!(memory(&lake.engine), 0);
}
