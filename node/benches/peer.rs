//! A load generator for `tests/bench/cluster.py`. It acts as a peer and sends batches or catalog
//! commands to a node's `cluster.listen` port through [`FlightHandover`] and [`Peers`].
//!
//! ```text
//! peer exchange ADDRESS KEY_FILE TENANT TABLE BATCHES.arrow ROUNDS
//! peer commits ADDRESS KEY_FILE TENANT CONCURRENCY SECONDS
//! ```
#![expect(clippy::print_stdout, reason = "the benchmark prints its results")]

use std::collections::BTreeMap;
use std::error::Error;
use std::fs::File;
use std::sync::Arc;
use std::time::{Duration, Instant};

use arrow::compute::{cast, take_record_batch};
use arrow::ipc::reader::FileReader;
use arrow_array::cast::AsArray as _;
use arrow_array::types::{Int8Type, Int64Type};
use arrow_array::{Array as _, RecordBatch, UInt32Array};
use arrow_schema::DataType;
use lakewright_actors::handover::credit::Credit;
use lakewright_actors::handover::remote::{RemoteBatch, RemoteHandover as _};
use lakewright_actors::runtime::workers::Workers;
use lakewright_catalog::command::{Command, Envelope};
use lakewright_catalog::{decode_response, encode_command};
use lakewright_flight::exchange::{FlightHandover, PeerChannels};
use lakewright_proto::{CommitSeq, NodeId, RecordOperation, ShardId, TableId, TenantId};
use lakewright_raft::Proposed;
use lakewright_server::cluster::membership::incarnation::Incarnation;
use lakewright_server::cluster::peers::{PROOF, Peers, connect};
use lakewright_server::cluster::proposals::Forwarder;
use lakewright_server::secrets::ClusterKey;
use lakewright_storage::parquet::Pages;
use lakewright_storage::silver::{MergeBatch, PackedPayload};
use lakewright_storage::table::schemas::PAYLOAD;
use metrics_exporter_prometheus::PrometheusBuilder;
use tonic::metadata::MetadataMap;
use tonic::transport::Channel;
use tracing_subscriber::EnvFilter;

type Outcome<T> = Result<T, Box<dyn Error + Send + Sync>>;

/// Payload bytes per transfer, matching `ingest.batch_bytes`.
const PARCEL_BYTES: usize = 8 << 20;
/// Batches per transfer.
const PARCEL_BATCHES: usize = 2;
/// The sender's credit, matching the receiver's `ingest.tenant_credit_bytes`.
const CREDIT: u64 = 48 << 20;

/// The channel to the node under test.
struct SingleChannel {
    channel: Channel,
    proof: String,
}

impl PeerChannels for SingleChannel {
    fn to(&self, _: NodeId) -> Option<(Channel, bool)> {
        Some((self.channel.clone(), false))
    }

    fn stamp(&self, metadata: &mut MetadataMap) {
        if let Ok(proof) = self.proof.parse() {
            metadata.insert(PROOF, proof);
        }
    }
}

/// Converts a batch whose last four columns are merge metadata.
fn merge_batch(batch: &RecordBatch) -> Outcome<MergeBatch> {
    // Give each column its own buffer, as the pipeline does. IPC batches share one.
    let batch = take_record_batch(
        batch,
        &UInt32Array::from_iter_values(0..u32::try_from(batch.num_rows())?),
    )?;
    let rows = batch.num_columns().checked_sub(4).ok_or("the metadata columns are missing")?;
    let hashes = batch.column(rows + 3).as_fixed_size_binary();
    // Payloads are compressed once, for Bronze, before the transfer.
    let records = batch
        .schema()
        .fields()
        .iter()
        .position(|f| f.metadata().contains_key(PAYLOAD))
        .ok_or("the payload column is missing")?;
    let records = cast(batch.column(records), &DataType::BinaryView)?;
    let places = (0..u32::try_from(records.len())?).collect();
    let payload = PackedPayload {
        pages: Arc::new(Pages::of(records.as_binary_view())?),
        places,
        detached: false,
    };
    Ok(MergeBatch {
        rows: batch.project(&(0..rows).collect::<Vec<_>>())?,
        keys: batch.column(rows).as_fixed_size_binary().clone(),
        versions: batch.column(rows + 1).as_primitive::<Int64Type>().clone(),
        operations: batch
            .column(rows + 2)
            .as_primitive::<Int8Type>()
            .values()
            .iter()
            .filter_map(|code| RecordOperation::from_code(*code))
            .collect(),
        content_hash: hashes
            .iter()
            .flatten()
            .map(|h| h.try_into().map(u128::from_be_bytes))
            .collect::<Result<_, _>>()?,
        payload: Some(payload),
        missing: None,
    })
}

/// Sends all batches `rounds` times. They use an already merged commit number, so the node receives
/// and then discards them.
async fn exchange(
    address: &str,
    key: &ClusterKey,
    tenant: TenantId,
    table: TableId,
    file: &str,
    rounds: usize,
) -> Outcome<()> {
    let recorder = PrometheusBuilder::new().build_recorder();
    let handle = recorder.handle();
    metrics::set_global_recorder(recorder)?;
    let batches: Vec<RecordBatch> =
        FileReader::try_new(File::open(file)?, None)?.collect::<Result<_, _>>()?;
    let batches: Vec<MergeBatch> = batches.iter().map(merge_batch).collect::<Outcome<_>>()?;
    let parcels = batches.len().div_ceil(PARCEL_BATCHES) * rounds;
    let credit = Credit::new(CREDIT, CREDIT);
    let work = Workers::default();
    let courier = FlightHandover::new(
        Arc::new(SingleChannel { channel: connect(address, None)?, proof: key.proof() }),
        work.clone(),
    );
    let started = Instant::now();
    for round in 0..rounds {
        for (n, batches) in batches.chunks(PARCEL_BATCHES).enumerate() {
            let permits = vec![Arc::new(credit.acquire(tenant, PARCEL_BYTES).await)];
            let first_offset = (round << 32 | n) as u64;
            let bytes = PARCEL_BYTES as u64;
            let parcel = RemoteBatch {
                tenant,
                table,
                shard: ShardId(u64::MAX),
                first_offset,
                bytes,
                batches: batches.to_vec(),
                permits,
            };
            courier.post(NodeId(0), parcel).committed(CommitSeq(1));
        }
    }
    work.close();
    work.wait().await;
    let seconds = started.elapsed().as_secs_f64();
    let all = format!("lakewright_exchange_parcels_total{{outcome=\"taken\"}} {parcels}");
    let handle = handle.render();
    if !handle.lines().any(|line| line == all) {
        return Err(format!("not all {parcels} transfers were accepted:\n{handle}").into());
    }
    println!("{}", serde_json::json!({ "seconds": seconds, "parcels": parcels }));
    Ok(())
}

/// Proposes small commands concurrently for a fixed time and measures their commit latency.
async fn commits(
    address: &str,
    key: &ClusterKey,
    tenant: TenantId,
    at_once: usize,
    within: Duration,
) -> Outcome<()> {
    // Use the unknown incarnation, as a joining node does.
    let incarnation = Incarnation::open(std::path::Path::new(""))?;
    let peers = Arc::new(Peers::new(&key.proof(), incarnation, BTreeMap::new(), None)?);
    let forwarder = Forwarder::new(peers);
    let started = Instant::now();
    let callers = (0..at_once).map(|caller| {
        let forwarder = Arc::clone(&forwarder);
        let address = address.to_owned();
        tokio::spawn(async move {
            let mut took = Vec::new();
            while started.elapsed() < within {
                let name = Some(format!("name {caller} {}", took.len()));
                let command = Command::UpdateTenant { tenant, name, plan: None, status: None };
                let command = encode_command(&Envelope::new("bench", command))?;
                let sent_at = Instant::now();
                let answer = forwarder.propose(&address, command).await;
                took.push(sent_at.elapsed().as_secs_f64() * 1e3);
                let Proposed::Done { reply, .. } = answer else {
                    return Err("the leader rejected a command".into());
                };
                decode_response(&reply)??;
            }
            Outcome::Ok(took)
        })
    });
    let mut took = Vec::new();
    for caller in callers.collect::<Vec<_>>() {
        took.extend(caller.await??);
    }
    println!("{}", serde_json::json!({ "seconds": started.elapsed().as_secs_f64(), "ms": took }));
    Ok(())
}

#[tokio::main]
async fn main() -> Outcome<()> {
    // Set RUST_LOG=lakewright_flight=debug to log failed transfers.
    tracing_subscriber::fmt()
        .with_env_filter(EnvFilter::from_default_env())
        .with_writer(std::io::stderr)
        .init();
    let args: Vec<String> = std::env::args().skip(1).collect();
    let args: Vec<&str> = args.iter().map(String::as_str).collect();
    let key = |file: &str| Outcome::Ok(ClusterKey::parse(&std::fs::read_to_string(file)?)?);
    match args[..] {
        ["exchange", address, file, tenant, table, batches, rounds] => {
            exchange(
                address,
                &key(file)?,
                tenant.parse()?,
                table.parse()?,
                batches,
                rounds.parse()?,
            )
            .await
        }
        ["commits", address, file, tenant, at_once, seconds] => {
            commits(
                address,
                &key(file)?,
                tenant.parse()?,
                at_once.parse()?,
                Duration::from_secs_f64(seconds.parse()?),
            )
            .await
        }
        _ => Err("invalid arguments; see the usage in node/benches/peer.rs".into()),
    }
}
