//! Changes and truncates objects of each format, and reads them in every way.
#![expect(clippy::unwrap_used, reason = "tests")]

use arrow_array::{ArrayRef, Int64Array, RecordBatch};
use bytes::Bytes;
use futures::StreamExt as _;
use object_store::ObjectStoreExt as _;
use object_store::memory::InMemory;
use object_store::path::Path;
use parquet::arrow::ArrowWriter;
use parquet::file::properties::WriterProperties;

use super::*;
use crate::integrity::blocks::{BLOCK, BlockSums};

const DATA: &str = "silver/tenant_id=1/entity=a/_iceberg/data/1.parquet";
const UPLOAD: &str = "uploads/tenant_id=1/upload=a";

struct Lake {
    raw: Arc<InMemory>,
    store: Store,
}

impl Lake {
    fn new() -> Self {
        let raw = Arc::new(InMemory::new());
        Self { store: Store::over(raw.clone(), "memory"), raw }
    }

    async fn overwrite(&self, key: &str, bytes: &[u8]) {
        self.raw.put(&Path::parse(key).unwrap(), bytes.to_vec().into()).await.unwrap();
    }

    async fn rows(&self, size: usize) -> Result<Vec<RecordBatch>> {
        FileReader::open(&self.store, DATA, size as u64).await?.stream(None)?.try_collect().await
    }
}

fn flipped(bytes: &[u8], at: usize) -> Vec<u8> {
    let mut copy = bytes.to_vec();
    copy[at] ^= 1 << (at % 8);
    copy
}

/// Returns a file without checksums.
fn plain_file(groups: usize, rows: i64) -> Vec<u8> {
    let values: ArrayRef = Arc::new(Int64Array::from_iter_values(0..rows));
    let batch = RecordBatch::try_from_iter([("n", values)]).unwrap();
    let properties = WriterProperties::builder().set_bloom_filter_ndv(10).build();
    let mut writer = ArrowWriter::try_new(Vec::new(), batch.schema(), Some(properties)).unwrap();
    for _ in 0..groups {
        writer.write(&batch).unwrap();
        writer.flush().unwrap();
    }
    writer.into_inner().unwrap()
}

#[tokio::test]
async fn every_changed_byte_and_every_cut_of_a_parquet_file_is_an_error() {
    let lake = Lake::new();
    let file = Format::Parquet.seal(plain_file(2, 20)).unwrap();
    for at in 0..file.len() {
        for damaged in [flipped(&file, at), file[..at].to_vec()] {
            lake.overwrite(DATA, &damaged).await;
            let error = lakewright_proto::Error::from(lake.rows(file.len()).await.unwrap_err());
            assert_eq!(error.arguments(DAMAGED), Some(&[DATA.to_owned()][..]), "byte {at}");
            let fault = check(&lake.store, DATA, None).await.unwrap();
            assert!(matches!(fault, Some(Fault::Damaged(_))), "byte {at}");
        }
    }
    lake.store.delete(DATA).await.unwrap();
    assert_eq!(check(&lake.store, DATA, None).await.unwrap(), Some(Fault::Missing));
}

#[tokio::test]
async fn files_with_and_without_checksums_have_the_same_rows() {
    // The last footer is longer than the first request.
    for (groups, rows) in [(0, 0), (3, 20_000), (1_200, 1)] {
        let lake = Lake::new();
        let plain = plain_file(groups, rows);
        let mut results = Vec::new();
        for file in [Format::Parquet.seal(plain.clone()).unwrap(), plain] {
            lake.overwrite(DATA, &file).await;
            assert_eq!(check(&lake.store, DATA, None).await.unwrap(), None);
            results.push(lake.rows(file.len()).await.unwrap());
        }
        assert_eq!(results[0], results[1]);
    }
}

#[tokio::test]
async fn a_ranged_read_fails_only_in_the_damaged_block() {
    let lake = Lake::new();
    let file = Format::Parquet.seal(plain_file(1, 30_000)).unwrap();
    lake.overwrite(DATA, &flipped(&file, 2 * BLOCK as usize + 9)).await;
    let size = file.len() as u64;
    let input = Input::open(Arc::clone(lake.store.inner()), DATA, size, false).await.unwrap();
    let ranges = [size - 900..size, 7..2 * BLOCK, 5..5, 3 * BLOCK..3 * BLOCK + 1, 9..12];
    for (range, part) in ranges.iter().zip(input.read(&ranges).await.unwrap()) {
        assert_eq!(part[..], file[range.start as usize..range.end as usize]);
    }
    assert!(input.read(&[0..1, 3 * BLOCK - 1..3 * BLOCK]).await.unwrap_err().is_lost());
}

#[test]
fn block_checksums_do_not_depend_on_the_sizes_of_writes() {
    let file = plain_file(1, 9_000);
    let mut sums = BlockSums::default();
    file.chunks(7_001).for_each(|part| sums.append(part));
    assert_eq!(sums, BlockSums::of(&file));
}

#[test]
fn each_format_protects_its_content_and_accepts_older_objects() {
    const CONTENT: &[u8] = b"1234567890";
    let around = |before: &[u8], after: &[u8]| [before, CONTENT, after].concat();
    let request = [b"\0lw1".as_slice(), uuid::Uuid::now_v7().as_bytes(), b"\n"].concat();
    for (format, plain) in [
        (Format::Json, around(b"[", b"]")),
        (Format::Puffin, around(b"PFA1", b"{}\x02\0\0\0\0\0\0\0PFA1")),
        (Format::Avro, around(b"Obj\x01\x02\x02k\x02v\0abcdefghijklmnop", b"abcdefghijklmnop")),
        (Format::Zip, [around(b"", b"PK\x05\x06"), vec![0; 18]].concat()),
        (Format::Zstd, zstd::bulk::compress(CONTENT, 1).unwrap()),
        (Format::Request, around(&request, b"")),
    ] {
        assert_eq!(format.verify(&plain), Ok(()), "{format:?}");
        let sealed = format.seal(plain).unwrap();
        assert_eq!(format.verify(&sealed), Ok(()), "{format:?}");
        let start = sealed.windows(CONTENT.len()).position(|part| part == CONTENT).unwrap();
        for at in (start..start + CONTENT.len()).chain([0]) {
            assert!(format.verify(&flipped(&sealed, at)).is_err(), "{format:?} at {at}");
            assert!(format.verify(&sealed[..at]).is_err(), "{format:?} cut at {at}");
        }
    }
}

#[test]
fn older_nodes_decode_sealed_objects() {
    let packed = Format::Zstd.seal(zstd::bulk::compress(b"abc", 1).unwrap()).unwrap();
    assert_eq!(zstd::decode_all(packed.as_slice()).unwrap(), b"abc");
    let json = Format::Json.seal(b"[1]".to_vec()).unwrap();
    assert_eq!(serde_json::from_slice::<Vec<u8>>(&json).unwrap(), [1]);
}

#[tokio::test]
async fn a_sidecar_protects_an_upload_and_is_deleted_with_it() {
    let lake = Lake::new();
    let key = format!("{UPLOAD}/in/a.csv");
    let upload = lake.store.below(UPLOAD).unwrap();
    let file = Bytes::from(plain_file(1, 9_000));
    upload.put("in/a.csv", file.clone()).await.unwrap();
    assert_eq!(upload.list("").count().await, 1);
    assert_eq!(upload.get("in/a.csv").await.unwrap(), file);
    lake.overwrite(&key, &flipped(&file, 3)).await;
    assert_eq!(upload.get_range("in/a.csv", 20_000..1 << 20).await.unwrap(), file.slice(20_000..));
    assert!(upload.get_range("in/a.csv", 9..10).await.unwrap_err().is_lost());
    lake.overwrite(&key, &file[..BLOCK as usize]).await;
    assert!(check(&lake.store, &key, None).await.unwrap().is_some());
    upload.delete("in/a.csv").await.unwrap();
    assert_eq!(lake.store.list("uploads").count().await, 0);
}
