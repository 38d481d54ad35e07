//! End-to-end tests of Parquet and CSV ingestion, verified against Bronze.

use std::sync::Arc;

use arrow_array::builder::{ListBuilder, StringBuilder};
use arrow_array::{ArrayRef, Decimal128Array, Int64Array, RecordBatch, StringArray};
use parquet::arrow::ArrowWriter;
use serde_json::json;

use crate::testing::node::{SHOP, World};

const ROWS: &str = "select number, _version, total, tags from silver.purchase order by number";

async fn assert_matches_bronze(w: &World) {
    let comparison = w.verified().await.comparison;
    assert_eq!((comparison.fault_count, comparison.faults), (0, Vec::new()));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn parquet_rows_reach_silver_with_every_digit() {
    let w = World::new(SHOP).await;
    let connector = w.connect(json!({"stream": "orders"})).await;
    let file = |versions: Vec<i64>, totals: Vec<i128>, ops: Vec<Option<&str>>| -> Vec<u8> {
        let mut tags = ListBuilder::new(StringBuilder::new());
        for (i, _) in versions.iter().enumerate() {
            tags.append_value([Some(format!("t\"{i}")), None]);
        }
        let ids: StringArray = (0..versions.len()).map(|i| Some(format!("p{i}"))).collect();
        let columns: Vec<(&str, ArrayRef)> = vec![
            ("id", Arc::new(ids)),
            ("v", Arc::new(Int64Array::from(versions))),
            (
                "total",
                Arc::new(Decimal128Array::from(totals).with_precision_and_scale(38, 2).unwrap()),
            ),
            ("tags", Arc::new(tags.finish())),
            ("op", Arc::new(StringArray::from(ops))),
        ];
        let batch = RecordBatch::try_from_iter_with_nullable(
            columns.into_iter().map(|(n, a)| (n, a, true)),
        )
        .unwrap();
        let mut writer = ArrowWriter::try_new(Vec::new(), batch.schema(), None).unwrap();
        writer.write(&batch).unwrap();
        writer.into_inner().unwrap()
    };
    w.write("a.parquet", file(vec![1, 1, 1], vec![123_456_789, -7, 100], vec![None; 3]));
    let first = w.run(connector, "orders").await;
    assert_eq!((first.counts.read, first.counts.accepted), (3, 3));
    w.write("b.parquet", file(vec![2, 1, 3], vec![5, 6, 7], vec![None, None, Some("delete")]));
    w.run(connector, "orders").await;
    assert_eq!(w.lines(ROWS).await, ["p0|2|0.05|[t\"0, -]", "p1|1|0.06|[t\"1, -]"]);
    let raw = w.lines("select _payload_format, cast(payload as varchar) from bronze.files_orders where _offset = 0").await;
    assert_eq!(
        raw,
        [
            "v2/parquet_json|{\"id\":\"p0\",\"v\":1,\"total\":1234567.89,\"tags\":[\"t\\\"0\",null],\"op\":null}"
        ]
    );
    assert_matches_bronze(&w).await;
    w.end().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn csv_reaches_silver_with_any_delimiter() {
    for (delimiter, format) in [
        (",", "csv:[\"id\""),
        (";", "csv;:[\"id\""),
        ("\t", "csv\t:[\"id\""),
        (":", "csv::[\"id\""),
        ("[", "csv[:[\"id\""),
    ] {
        let w = World::new(SHOP).await;
        let connector =
            w.connect(json!({"stream": "orders", "csv": {"delimiter": delimiter}})).await;
        let line = |cells: [&str; 5]| cells.join(delimiter) + "\r\n";
        let text = [
            line(["id", "v", "total", "op", "\"no,te\""]),
            line(["a", "1", "10.50", "", "plain"]),
            line([&format!("\"b{delimiter}1\""), "1", "7", "", "\"said \"\"hi\"\"\r\nand more\""]),
            line(["gone", "1", "1", "", ""]),
            line(["gone", "2", "", "delete", ""]),
            line(["long", "1", "1", "", ""]).replace("\r\n", &format!("{delimiter}x\r\n")),
        ]
        .concat();
        w.write("a.csv", text);
        let run = w.run(connector, "orders").await;
        assert_eq!(
            (run.counts.read, run.counts.accepted, run.counts.rejected),
            (5, 4, 1),
            "{delimiter:?}"
        );
        let mut want = vec!["a|1|10.50|-".to_owned(), format!("b{delimiter}1|1|7.00|-")];
        want.sort();
        assert_eq!(w.lines(ROWS).await, want, "{delimiter:?}");
        let formats = w.lines("select distinct _payload_format from bronze.files_orders").await;
        assert!(
            formats.len() == 1 && formats[0].starts_with(&format!("v2/{format}")),
            "{formats:?}"
        );
        let letters = w.lines("select reason, detail from system.dead_letters").await;
        assert!(
            letters.len() == 1 && letters[0].starts_with("parse|the row has 6 cells separated by "),
            "{letters:?}"
        );
        assert!(
            letters[0].ends_with(", but the header has 5: id, v, total, op, no,te"),
            "{letters:?}"
        );
        assert_matches_bronze(&w).await;
        w.end().await;
    }
}
