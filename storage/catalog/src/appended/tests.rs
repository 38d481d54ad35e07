//! Repacking preserves row order and converts rows to the current schema.

use std::sync::Arc;

use arrow_array::cast::AsArray;
use arrow_array::types::{Decimal128Type, Int64Type};
use arrow_array::{ArrayRef, Int64Array, RecordBatch, StringArray, TimestampMicrosecondArray};
use arrow_schema::{DataType, Schema};
use futures::TryStreamExt;
use lakewright_proto::Layer;
use lakewright_proto::{ClusterId, FileId, ShardEpoch, TableId, TenantId};
use lakewright_storage::object::Store;
use lakewright_storage::parquet::{FileReader, Footer, Owner, Profile, Span, write_file};
use lakewright_storage::paths::{Key, Month, SilverPart, changes_root};
use lakewright_storage::table::schemas::{column, timestamp_type};
use lakewright_storage::table::stored_schema::encode_schema;
use object_store::memory::InMemory;

use super::read::added_rows;
use super::write::write;
use super::*;
use crate::records::FileRange;

fn columns(amount: DataType, more: bool) -> Schema {
    let mut fields = vec![
        column(17, "_changed_at", timestamp_type(), false),
        column(1_000, "amount", amount, true),
    ];
    fields.extend(more.then(|| column(1_001, "more", DataType::Utf8, true)));
    Schema::new(fields)
}

fn footer(tenant: TenantId, file: FileId) -> Footer {
    let owner = Owner::Bucket(0);
    let span = Span::Versions { first: 5, last: 9 };
    let cluster = ClusterId::generate();
    let table = TableId::generate();
    let epoch = ShardEpoch(1);
    Footer {
        cluster,
        incarnation: 1,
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

async fn file(
    store: &Store,
    tenant: TenantId,
    schema: Schema,
    rows: Vec<ArrayRef>,
    version: u64,
) -> FileEntry {
    let id = FileId::generate();
    let key = Key::Silver {
        tenant,
        entity: "thing".into(),
        part: SilverPart::Changes(Month { year: 2026, month: 11 }),
        file: id,
    };
    let profile =
        Profile::Silver { time_column: "_changed_at".into(), raw: Vec::new(), compacted: false };
    let batch = RecordBatch::try_new(Arc::new(schema.clone()), rows).unwrap();
    let file =
        write_file(store, key, &schema, [batch], &footer(tenant, id), &profile).await.unwrap();
    FileEntry {
        file,
        range: FileRange::Watermark(lakewright_proto::CommitSeq(version)),
        added: version,
        removed: None,
    }
}

fn times(n: i64) -> ArrayRef {
    Arc::new(TimestampMicrosecondArray::from_iter_values(0..n).with_timezone("UTC"))
}

#[tokio::test]
async fn repacking_converts_old_files_to_the_current_schema() {
    let store = Store::over(Arc::new(InMemory::new()), "memory");
    let tenant = TenantId::generate();
    let old = file(
        &store,
        tenant,
        columns(DataType::Int64, false),
        vec![times(2), Arc::new(Int64Array::from(vec![1, 2]))],
        5,
    )
    .await;
    let wide = DataType::Decimal128(38, 2);
    let amount = arrow::compute::cast(&Int64Array::from(vec![Some(3), None]), &wide).unwrap();
    let text: ArrayRef = Arc::new(StringArray::from(vec![Some("x"), None]));
    let new =
        file(&store, tenant, columns(wide.clone(), true), vec![times(2), amount, text], 9).await;
    let mut table = crate::records::Table {
        id: TableId::generate(),
        tenant_id: tenant,
        layer: Layer::Silver,
        name: "thing__changes".into(),
        subject: "Thing".into(),
        root: changes_root(tenant, "thing"),
        schema_ipc: encode_schema(&columns(wide, true)).unwrap(),
        last_field_id: 1_001,
        pack: None,
        streams: vec![],
        changes: None,
        buckets: 0,
        version: 9,
        created_at: 0,
        updated_at: 0,
        files: 2,
        rows: 4,
        bytes: 0,
        lookups: None,
        pending_rebuild: None,
        last_rebuild: None,
        disposition: None,
        slice: None,
        mixed_midnights: Vec::new(),
        key_types: None,
        parent: None,
        records_path: None,
        encoding: None,
    };
    assert!(table.is_appended());
    table.buckets = 1;
    assert!(!table.is_appended(), "Silver is not append-only");
    table.buckets = 0;
    let id = FileId::generate();
    let stretch = RepackGroup { table, files: vec![old, new] };
    let written = write(&store, &stretch, id, &footer(tenant, id)).await.unwrap();
    assert_eq!(
        (written.rows, written.partition.as_str(), written.time_range),
        (4, "year=2026/month=11", (0, 1))
    );
    let reader = FileReader::open(&store, &written.path, written.size).await.unwrap();
    assert_eq!(reader.footer().unwrap().span, Span::Versions { first: 5, last: 9 });
    let rows: Vec<RecordBatch> = reader.stream(None).unwrap().try_collect().await.unwrap();
    let rows = arrow::compute::concat_batches(&rows[0].schema(), &rows).unwrap();
    let amounts: Vec<_> =
        rows.column_by_name("amount").unwrap().as_primitive::<Decimal128Type>().iter().collect();
    assert_eq!(amounts, [Some(100), Some(200), Some(300), None]);
    let texts: Vec<_> = rows.column_by_name("more").unwrap().as_string::<i32>().iter().collect();
    assert_eq!(texts, [None, None, Some("x"), None]);
    let versions =
        rows.column_by_name(ADDED).unwrap().as_primitive::<Int64Type>().values().to_vec();
    assert_eq!(versions, [5, 5, 9, 9]);
    // Repacked rows keep their original versions.
    let entry = FileEntry {
        file: written,
        range: FileRange::Versions { first: 5, last: 9 },
        added: 12,
        removed: None,
    };
    for (versions, expected) in [(0..=20, 4), (6..=20, 2), (0..=8, 2), (6..=8, 0), (10..=20, 0)] {
        let got = added_rows(&store, &entry, 0..4, versions.clone(), &["amount"])
            .await
            .unwrap()
            .try_collect::<Vec<_>>()
            .await
            .unwrap();
        assert_eq!(got.iter().map(RecordBatch::num_rows).sum::<usize>(), expected, "{versions:?}");
    }
}

#[tokio::test]
async fn files_of_a_bulk_load_are_not_repacked() {
    let store = Store::over(Arc::new(InMemory::new()), "memory");
    let time = TimestampMicrosecondArray::from_value(1, 1).with_timezone("UTC");
    let row: Vec<ArrayRef> = vec![Arc::new(time), Arc::new(Int64Array::from_value(1, 1))];
    let schema = columns(DataType::Int64, false);
    let mut entry = file(&store, TenantId::generate(), schema, row, 5).await;
    for (rows, groups) in [(BULK_ROWS - 1, 1), (BULK_ROWS, 0)] {
        entry.file.rows = rows;
        assert_eq!(select_groups(std::iter::repeat_n(entry.clone(), 20)).len(), groups);
    }
}
