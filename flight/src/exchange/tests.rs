//! Tests of transfer encoding and decoding.
#![expect(clippy::unwrap_used, reason = "tests")]

mod delivery;

use std::sync::Arc;

use arrow::ipc::CompressionType;
use arrow_array::cast::AsArray as _;
use arrow_array::{FixedSizeBinaryArray, Int64Array, RecordBatch, StringArray, StringViewArray};
use arrow_schema::{DataType, Field, Schema};
use futures::{FutureExt as _, StreamExt as _, stream};
use lakewright_proto::{CommitSeq, RecordOperation, ShardId, TableId, TenantId};
use lakewright_storage::parquet::Pages;
use lakewright_storage::silver::{MergeBatch, PackedPayload};
use lakewright_storage::table::schemas::PAYLOAD;
use tokio::sync::oneshot;
use tonic::{Code, Status};

use super::{TransferHeader, columns, receive, send};

pub(super) fn batch(rows: usize) -> MergeBatch {
    let schema = Schema::new(vec![
        Field::new("name", DataType::Utf8, true),
        Field::new("record", DataType::Utf8View, true),
    ]);
    let records =
        StringViewArray::from_iter_values((0..rows).map(|i| format!("the record of row {i}")));
    let names = StringArray::from_iter((0..rows).map(|i| (i % 3 != 0).then(|| format!("n{i}"))));
    let keys = (0..rows).map(|i| [i as u8; 16]);
    let keys = if rows == 0 {
        FixedSizeBinaryArray::new_null(16, 0)
    } else {
        FixedSizeBinaryArray::try_from_iter(keys).unwrap()
    };
    MergeBatch {
        rows: RecordBatch::try_new(Arc::new(schema), vec![Arc::new(names), Arc::new(records)])
            .unwrap(),
        keys,
        versions: Int64Array::from_iter_values((0..rows as i64).map(|i| i * 7 - 3)),
        operations: (0..rows).map(|i| RecordOperation::from_code((i % 3) as i8).unwrap()).collect(),
        content_hash: (0..rows as u128).map(|i| u128::MAX - i).collect(),
        missing: (rows > 2).then(|| (0..rows).map(|i| (i % 2 == 0).then_some("name")).collect()),
        payload: None,
    }
}

/// Encodes and decodes a batch.
fn there(sent: &MergeBatch, message: usize) -> MergeBatch {
    let (rows, pages) = columns::join(sent.clone(), message).unwrap();
    columns::decode(&rows, &mut pages.into_iter().map(|p| Pages::clone(&p))).unwrap()
}

#[test]
fn batch_round_trips() {
    for rows in [0, 1, 100] {
        let sent = batch(rows);
        let got = there(&sent, 1 << 20);
        let records = arrow::compute::cast(sent.rows.column(1), &DataType::Utf8).unwrap();
        assert_eq!((got.rows.column(0), got.rows.column(1)), (sent.rows.column(0), &records));
        assert_eq!((got.keys, got.versions), (sent.keys, sent.versions));
        assert_eq!(
            (got.operations, got.content_hash, got.missing),
            (sent.operations, sent.content_hash, sent.missing)
        );
    }
}

/// A batch whose records are compressed.
fn packed(rows: usize) -> MergeBatch {
    let mut batch = batch(rows);
    let records = batch.rows.column(1).as_string_view().clone().to_binary_view();
    let marked = Field::new("record", DataType::Utf8View, true)
        .with_metadata([(PAYLOAD.to_owned(), "true".to_owned())].into());
    let schema = Schema::new(vec![batch.rows.schema().field(0).clone(), marked]);
    batch.rows = RecordBatch::try_new(Arc::new(schema), batch.rows.columns().to_vec()).unwrap();
    let places = (0..rows as u32).collect();
    batch.payload = Some(PackedPayload {
        pages: Arc::new(Pages::of(&records).unwrap()),
        places,
        detached: false,
    });
    batch
}

#[test]
fn payloads_stay_compressed_unless_the_batch_is_split() {
    let mut sent = packed(100);
    let there =
        |sent: &MergeBatch, message| there(&sent.clone().strip_payloads().unwrap(), message);
    let packed = there(&sent, 1 << 20);
    assert!(packed.rows.column(1).as_string::<i32>().iter().all(|t| t == Some("")), "not twice");
    let payload = packed.payload.unwrap();
    assert!(payload.detached);
    assert_eq!(
        payload.pages.texts(&payload.places).unwrap(),
        *sent.rows.column(1).as_string_view()
    );
    let plain = there(&sent, 1 << 10);
    assert!(plain.payload.is_none());
    assert_eq!(
        plain.rows.column(1).as_string::<i32>().iter().collect::<Vec<_>>(),
        sent.rows.column(1).as_string_view().iter().collect::<Vec<_>>()
    );
    // Payloads are dropped if the table has no payload column.
    sent.rows = batch(100).rows;
    assert!(there(&sent, 1 << 20).payload.is_none());
}

/// Transfers two batches with the given commit number, if any.
async fn transfer_sample(
    compression: Option<CompressionType>,
    seq: Option<CommitSeq>,
) -> Result<(Vec<MergeBatch>, CommitSeq), Status> {
    transfer(vec![batch(100), batch(1)], compression, seq, 0).await
}

/// Transfers the batches with a payload size limit.
async fn transfer(
    batches: Vec<MergeBatch>,
    compression: Option<CompressionType>,
    seq: Option<CommitSeq>,
    max_bytes: u64,
) -> Result<(Vec<MergeBatch>, CommitSeq), Status> {
    let header = TransferHeader {
        tenant: TenantId::generate(),
        table: TableId::generate(),
        shard: ShardId(3),
        first_offset: 5,
        bytes: 7,
        seq: None,
    };
    let (come, receiver_ready) = oneshot::channel();
    let (seq_sender, number) = oneshot::channel();
    let messages = send::pack(header, batches, compression, receiver_ready, number).await.unwrap();
    let mut messages = Box::pin(messages);
    let first = messages.next().await.unwrap();
    assert_eq!(
        rmp_serde::from_slice::<TransferHeader>(&first.flight_descriptor.as_ref().unwrap().cmd)
            .unwrap(),
        header
    );
    assert!(messages.next().now_or_never().is_none(), "rows must wait for the receiver");
    come.send(()).unwrap();
    match seq {
        Some(seq) => seq_sender.send(seq).unwrap(),
        None => drop(seq_sender),
    }
    receive::unpack(stream::iter([first]).chain(messages).map(Ok), max_bytes, |_| Ok(())).await
}

#[tokio::test]
async fn transfer_delivers_all_rows_and_the_commit_number() {
    for compression in [None, Some(CompressionType::LZ4_FRAME)] {
        let (batches, seq) = transfer_sample(compression, Some(CommitSeq(42))).await.unwrap();
        assert_eq!(seq, CommitSeq(42));
        let plain = [100, 1].map(|rows| there(&batch(rows), 1 << 20).rows);
        assert_eq!(batches.iter().map(|b| b.rows.clone()).collect::<Vec<_>>(), plain);
        assert_eq!(batches[0].content_hash, batch(100).content_hash);
    }
}

#[tokio::test]
async fn each_batch_gets_its_own_payloads() {
    let batches = [packed(30), batch(2), packed(0), packed(7)];
    let travelling = || batches.iter().map(|b| b.clone().strip_payloads().unwrap()).collect();
    let (parcel, _) = transfer(travelling(), None, Some(CommitSeq(1)), 1 << 20).await.unwrap();
    // Empty batches are not sent.
    let with_rows: Vec<_> = batches.iter().filter(|b| b.rows.num_rows() > 0).collect();
    assert_eq!(parcel.len(), with_rows.len());
    for (there, here) in parcel.into_iter().zip(with_rows) {
        let records = arrow::compute::cast(here.rows.column(1), &DataType::Utf8).unwrap();
        let arrived = there.with_inline_payloads().unwrap();
        assert_eq!(
            &arrow::compute::cast(arrived.rows.column(1), &DataType::Utf8).unwrap(),
            &records
        );
    }
    assert_eq!(
        transfer(travelling(), None, Some(CommitSeq(1)), 100).await.unwrap_err().code(),
        Code::ResourceExhausted
    );
}

#[tokio::test]
async fn uncommitted_transfer_is_discarded() {
    assert_eq!(transfer_sample(None, None).await.unwrap_err().code(), Code::Aborted);
}

#[test]
fn batch_without_metadata_columns_is_rejected() {
    assert!(columns::decode(&batch(5).rows, &mut std::iter::empty()).is_err());
}
