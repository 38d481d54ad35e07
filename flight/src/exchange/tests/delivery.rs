//! Tests of credit limits and retries over real connections.
#![expect(clippy::unwrap_used, reason = "tests")]

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::Duration;

use lakewright_actors::handover::buffer::CommittedBatch;
use lakewright_actors::handover::credit::Credit;
use lakewright_actors::handover::remote::{RemoteBatch, RemoteHandover as _};
use lakewright_actors::runtime::workers::Workers;
use lakewright_actors::services::{SecretOpener, Services};
use lakewright_catalog::records::{BronzeCommit, BronzeSource, ClusterRecord, SealedSecret};
use lakewright_catalog::{Catalog, CatalogStore, LocalProposer};
use lakewright_connector::access::SourceReach;
use lakewright_proto::*;
use lakewright_storage::object::Store;
use lakewright_storage::silver::MergeBatch;
use lakewright_storage::table::StreamCounts;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::oneshot;
use tonic::Code;
use tonic::metadata::MetadataMap;
use tonic::transport::server::TcpIncoming;
use tonic::transport::{Channel, Server};
use uuid::Uuid;

use super::batch;
use crate::exchange::budget::Budget;
use crate::exchange::{
    ExchangeService, FlightHandover, PeerChannels, TransferHeader, receive, send,
};

const BUDGET: usize = 64 << 10;
const SHARE: usize = 40 << 10;
const TABLE: TableId = TableId(Uuid::from_u128(7));
const SHARD: ShardId = ShardId(3);

struct NoSecrets;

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

    fn open_webhook(&self, _: TenantId, _: &str, _: &SealedSecret) -> Result<String, Error> {
        Err(Error::new(ErrorCode::NotFound, "there are no secrets"))
    }
}

/// The only node of a cluster, which merges everything.
fn node(dir: &std::path::Path, budget: usize, share: usize) -> Arc<Services> {
    let store = Arc::new(CatalogStore::open(dir, 1 << 20).unwrap().0);
    let cluster = ClusterRecord {
        id: ClusterId::generate(),
        incarnation: 1,
        system_tenant: tenant(0),
        key_fingerprint: String::new(),
        ticket_keys: Vec::new(),
        created_at: 0,
        last_shard: 0,
        last_commit_seq: 0,
        last_epoch: 0,
        last_scan: 0,
        oldest_readable: 0,
        held_until: None,
        clock_jump: None,
        exported_key: None,
        expired_stamp: None,
        revised_from: None,
    };
    let catalog = Catalog::new(Arc::clone(&store), Arc::new(LocalProposer::new(store)));
    let lake = Store::over(Arc::new(object_store::memory::InMemory::new()), "memory");
    let remote_credit = Credit::new(budget as u64, share as u64);
    Arc::new(Services {
        remote_credit,
        ..Services::new(cluster, catalog, lake, Arc::new(NoSecrets), SourceReach::everything())
    })
}

fn tenant(n: u128) -> TenantId {
    TenantId(Uuid::from_u128(n))
}

fn header(tenant: TenantId, bytes: usize) -> TransferHeader {
    TransferHeader {
        tenant,
        table: TABLE,
        shard: SHARD,
        first_offset: 0,
        bytes: bytes as u64,
        seq: None,
    }
}

#[tokio::test]
async fn bytes_in_flight_stay_within_the_budget() {
    let dir = tempfile::tempdir().unwrap();
    let services = node(dir.path(), BUDGET, SHARE);
    let service = ExchangeService::default();
    assert!(
        service.reserve_credit(&header(tenant(1), 1)).await.is_none(),
        "the node has not started"
    );
    service.open(Arc::clone(&services));
    // By tenant.
    let flying: Arc<[AtomicUsize; 3]> = Arc::default();
    let parcels: Vec<_> = (0..200usize)
        .map(|n| {
            let service = service.clone();
            let flying = Arc::clone(&flying);
            let of = n % 3;
            let bytes = (1 + n * 7_919 % 40) << 10;
            tokio::spawn(async move {
                let permit = service.reserve_credit(&header(tenant(of as u128), bytes)).await;
                let per_tenant = flying[of].fetch_add(bytes, Relaxed) + bytes;
                let all: usize = flying.iter().map(|f| f.load(Relaxed)).sum();
                for _ in 0..n % 5 {
                    tokio::task::yield_now().await;
                }
                flying[of].fetch_sub(bytes, Relaxed);
                drop(permit.unwrap());
                (per_tenant, all)
            })
        })
        .collect();
    let mut per_tenant = 0;
    let mut all = 0;
    for parcel in parcels {
        let seen = parcel.await.unwrap();
        per_tenant = per_tenant.max(seen.0);
        all = all.max(seen.1);
    }
    assert!(
        per_tenant <= SHARE && all <= BUDGET,
        "peak bytes: {per_tenant} per tenant, {all} in total"
    );
    assert!(all > SHARE, "tenants must transfer concurrently");
    assert_eq!(services.remote_credit.in_use(), 0);
}

/// Transfers rows with a declared size and returns the credit held afterwards.
async fn arrives(arrivals: &Credit, declared: usize) -> Result<u64, Code> {
    let header = header(tenant(1), declared);
    let mut budget =
        Budget::new(arrivals, &header, arrivals.acquire(header.tenant, declared).await);
    let (come, receiver_ready) = oneshot::channel();
    let (seq_sender, number) = oneshot::channel();
    let messages = send::pack(header, vec![batch(500), batch(500)], None, receiver_ready, number)
        .await
        .unwrap();
    come.send(()).unwrap();
    seq_sender.send(CommitSeq(1)).unwrap();
    let arrived =
        receive::unpack(futures::StreamExt::map(messages, Ok), declared as u64, |bytes| {
            budget.charge(bytes)
        })
        .await;
    arrived.map(|_| arrivals.in_use()).map_err(|status| status.code())
}

#[tokio::test]
async fn undeclared_bytes_are_charged_or_rejected() {
    let honest = 2 * batch(500).memory();
    let arrivals = Credit::new(1 << 20, 1 << 20);
    assert_eq!(
        arrives(&arrivals, honest).await.unwrap(),
        honest.next_multiple_of(1 << 10) as u64,
        "the declared size must suffice"
    );
    let rows = arrives(&arrivals, 1).await.unwrap();
    assert!(rows > 1_000 * 50, "{rows} bytes are held for 1,000 rows");
    assert_eq!(arrives(&Credit::new(rows / 2, rows / 2), 1).await, Err(Code::ResourceExhausted));
    assert_eq!(arrivals.in_use(), 0);
}

/// A channel through the test proxy.
struct ProxyChannel(Channel);

impl PeerChannels for ProxyChannel {
    fn to(&self, _: NodeId) -> Option<(Channel, bool)> {
        Some((self.0.clone(), false))
    }

    fn stamp(&self, _: &mut MetadataMap) {}
}

/// When to break the first connection. Later connections are unaffected.
#[derive(Clone, Copy, PartialEq)]
enum Disconnect {
    /// After this many bytes from the sender.
    After(usize),
    /// After the rows arrive but before the acknowledgement.
    Unanswered(usize),
}

/// Starts a proxy and returns its address and connection counter.
async fn start_proxy(
    node: SocketAddr,
    services: Arc<Services>,
    breaks: Disconnect,
) -> (SocketAddr, Arc<AtomicUsize>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let accepted = Arc::new(AtomicUsize::new(0));
    let count = Arc::clone(&accepted);
    tokio::spawn(async move {
        while let Ok((sender, _)) = listener.accept().await {
            let receiver = TcpStream::connect(node).await.unwrap();
            let first = count.fetch_add(1, Relaxed) == 0;
            tokio::spawn(forward(sender, receiver, first.then_some(breaks), Arc::clone(&services)));
        }
    });
    (address, accepted)
}

async fn forward(
    mut sender: TcpStream,
    mut receiver: TcpStream,
    breaks: Option<Disconnect>,
    services: Arc<Services>,
) {
    let mut up = vec![0; 4 << 10];
    let mut down = vec![0; 4 << 10];
    let mut sent = 0;
    let limit = match breaks {
        Some(Disconnect::After(bytes) | Disconnect::Unanswered(bytes)) => bytes,
        None => usize::MAX,
    };
    loop {
        tokio::select! {
            n = sender.read(&mut up) => {
                let Ok(n @ 1..) = n else { return };
                sent += n;
                if sent > limit && matches!(breaks, Some(Disconnect::After(_))) || receiver.write_all(&up[..n]).await.is_err() {
                    return;
                }
            }
            n = receiver.read(&mut down) => {
                let Ok(n @ 1..) = n else { return };
                // The only response after the rows is the acknowledgement.
                if sent > limit && !services.exchange.lacks(TABLE, CommitSeq(1)) || sender.write_all(&down[..n]).await.is_err() {
                    return;
                }
            }
        }
    }
}

/// Sends about 100 KB through the proxy. Returns the received rows and the connection count.
async fn send_through_proxy(breaks: Disconnect) -> (Option<CommittedBatch>, usize) {
    let dir = tempfile::tempdir().unwrap();
    let services = node(dir.path(), 8 << 20, 8 << 20);
    let service = ExchangeService::default();
    service.open(Arc::clone(&services));
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    tokio::spawn(
        Server::builder()
            .add_service(service.server())
            .serve_with_incoming(TcpIncoming::from(listener)),
    );
    let (address, connections) = start_proxy(address, Arc::clone(&services), breaks).await;

    let channel = Channel::from_shared(format!("http://{address}")).unwrap().connect_lazy();
    let work = Workers::default();
    let credit = Credit::new(1 << 20, 1 << 20);
    let parcel = RemoteBatch {
        tenant: tenant(1),
        table: TABLE,
        shard: SHARD,
        first_offset: 0,
        bytes: 1,
        batches: vec![batch(1_000)],
        permits: vec![Arc::new(credit.acquire(tenant(1), 1).await)],
    };
    FlightHandover::new(Arc::new(ProxyChannel(channel)), work.clone())
        .post(NodeId(1), parcel)
        .committed(CommitSeq(1));
    work.close();
    tokio::time::timeout(Duration::from_secs(20), work.wait()).await.unwrap();
    assert_eq!(credit.in_use(), 0, "the sender's credit must be released");
    let taken = services.exchange.take(TABLE, &commit()).await;
    assert!(services.exchange.take(TABLE, &commit()).await.is_none(), "duplicate delivery");
    let permit_count = taken.as_ref().map_or(0, |t| t.permits.len());
    assert_eq!(services.remote_credit.in_use() > 0, permit_count > 0, "nothing else is held");
    (taken, connections.load(Relaxed))
}

fn commit() -> BronzeCommit {
    BronzeCommit {
        version: None,
        seq: CommitSeq(1),
        tenant_id: tenant(1),
        connector_id: ConnectorId::generate(),
        stream: "s".into(),
        shard: SHARD,
        run: RunId::generate(),
        pack: String::new(),
        source: BronzeSource::Read {
            first_offset: 0,
            count: 1,
            files: Vec::new(),
            previous: None,
            position: SourcePosition(String::new()),
        },
        ingested_at: 0,
        feeds: Vec::new(),
        counts: StreamCounts::default(),
        committed_at: 0,
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn interrupted_transfer_is_retried_and_delivered_once() {
    for (breaks, connections) in [
        (Disconnect::After(usize::MAX), 1),
        (Disconnect::After(20 << 10), 2),
        (Disconnect::Unanswered(20 << 10), 2),
    ] {
        let (taken, accepted) = send_through_proxy(breaks).await;
        let rows: usize =
            taken.unwrap().batches.iter().map(|b: &MergeBatch| b.rows.num_rows()).sum();
        assert_eq!((rows, accepted), (1_000, connections));
    }
}
