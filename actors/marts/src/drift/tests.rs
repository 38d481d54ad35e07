//! End-to-end tests of drift detection.
#![expect(clippy::unwrap_used, reason = "tests")]

use serde_json::json;

use super::*;
use crate::testing::node::{SHOP, World};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn drift_uses_recent_records_and_table_history() {
    let w = World::new(SHOP).await;
    let connector = w.connect(json!({"stream": "orders"})).await;
    let orders = |from: usize, more: &str| -> String {
        (from..from + 20).map(|k| format!("{{\"id\":\"k{k}\",\"v\":1,{more}}}\n")).collect()
    };
    for (name, lines) in [
        ("0", orders(0, "\"total\":\"1\",\"tags\":[\"a\"]")),
        ("1", orders(20, "\"tags\":[\"a\"],\"sum\":{\"net\":5}")),
    ] {
        w.write(&format!("{name}.ndjson"), lines);
        w.run(connector, "orders").await;
    }
    let look = |limit| {
        let services = w.services.clone();
        let engine = w.engine();
        let tenant = w.tenant;
        async move { drift(&services, &engine, tenant, None, limit).await.unwrap().pop().unwrap() }
    };
    let all = look(1_000).await;
    assert_eq!((all.entity.as_str(), all.records, all.of), ("Order", 40, 40));
    assert_eq!(
        all.unnamed
            .iter()
            .map(|f| (f.path.as_str(), f.records, f.example.as_str()))
            .collect::<Vec<_>>(),
        [("$.sum.net", 20, "5")]
    );
    let [total] = all.missing.as_slice() else { unreachable!("{all:?}") };
    assert_eq!(
        (total.column.as_str(), total.path.as_str(), total.records_since),
        ("total", "$.total", 20)
    );
    // The field is absent from the window, so its last occurrence comes from the table.
    let newest = look(10).await;
    assert_eq!((newest.records, newest.of, newest.unnamed[0].records), (10, 40, 10));
    assert_eq!((newest.missing.len(), newest.missing[0].last_seen), (1, total.last_seen));
    assert!(total.last_seen.unwrap() < all.unnamed[0].first_seen);
    let none = drift(&w.services, &w.engine(), w.tenant, Some("nobody"), 10).await.unwrap();
    assert!(none.is_empty());
    w.end().await;
}
