//! Tests for memory limits on function results.

use super::growing::texts;
use super::*;
use crate::QueryOptions;

async fn small(memory: usize) -> (Lake, TenantLake) {
    let lake = Lake::with(QueryOptions {
        partitions: 2,
        memory_per_tenant: memory,
        ..QueryOptions::default()
    })
    .await;
    let tenant = lake.tenant("acme", schema()).await;
    (lake, tenant)
}

#[tokio::test]
async fn large_results_reserve_and_release_tenant_memory() {
    let (lake, t) = small(48 << 20).await;
    let many: Vec<String> =
        (0..10).map(|i| format!("repeat('a', {}) AS c{i}", 20_000_000 + i)).collect();
    let doubled = "SELECT length(x || x || x) FROM (SELECT repeat('a', 20000000) AS x)";
    let in_rows =
        "SELECT max(length(repeat(concat('a', value), 20000))) FROM generate_series(1, 8000)";
    // A substring shares and retains the original buffer.
    let parts = many
        .iter()
        .map(|c| c.replace("repeat", "left(repeat").replace(" AS", ", 19999999) AS"))
        .collect::<Vec<_>>();
    let lists = "SELECT cardinality(r || r || r || r) FROM (SELECT range(0, 2000000 + value) AS r FROM generate_series(1, 1))";
    let of_nulls =
        "SELECT length(array_to_string(array_repeat(NULL::text, 10000), '', repeat('x', 10000)))";
    let of_leaves = "SELECT length(array_to_string([range(0, 1000000)], repeat('x', 1000)))";
    let of_no_row = "SELECT range(0, 2000000000) FROM system.alerts";
    for refused in [
        &format!("SELECT {}", many.join(", ")),
        doubled,
        in_rows,
        &format!("SELECT {}", parts.join(", ")),
        lists,
        of_nulls,
        of_leaves,
        of_no_row,
    ] {
        let e = lake.engine.session(t.id, None).unwrap().collect(refused).await.unwrap_err();
        assert!(
            e.code == ErrorCode::ResourceExhausted && e.message.contains("bytes at once"),
            "{refused}: {e}"
        );
        for _ in 0..3 {
            assert_eq!(
                ints(&lake, &t, "SELECT length(repeat('a', 20000000))::bigint").await,
                [20_000_000]
            );
        }
    }
    let of_a_source = "SELECT * FROM generate_series(1, length(repeat('a', 2000000000)))";
    assert!(lake.engine.session(t.id, None).unwrap().collect(of_a_source).await.is_err());
    let slow = "SELECT levenshtein(repeat('a', 200000), repeat('b', 200000))";
    let e = lake.engine.session(t.id, None).unwrap().collect(slow).await.unwrap_err();
    assert!(e.message.contains("shorter strings"), "{e}");
}

#[tokio::test]
async fn calls_with_large_worst_case_estimates_are_split() {
    let (lake, t) = small(128 << 20).await;
    for changed in ["replace(x, '&', '&amp;')", "regexp_replace(x, '&', '[amp]')"] {
        let sql = format!(
            "SELECT sum(length({changed}))::bigint FROM (SELECT '&' || repeat('b', 2000) || value AS x FROM generate_series(1000, 8999))"
        );
        assert_eq!(ints(&lake, &t, &sql).await, [8_000 * 2_009], "{changed}");
    }
}

#[tokio::test]
async fn a_sort_of_function_results_spills() {
    let (lake, t) = small(96 << 20).await;
    let generated =
        "SELECT concat('catalog/', value, repeat('x', 100)) AS k FROM generate_series(1, 600000)";
    let sql = format!(
        "SELECT count(DISTINCT n) FROM (SELECT row_number() OVER (ORDER BY k || '/' || upper(k)) AS n FROM ({generated}))"
    );
    assert_eq!(ints(&lake, &t, &sql).await, [600_000]);
}

#[test]
fn long_concatenation_chains_are_planned_quickly() {
    // Use the node's stack size.
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .thread_stack_size(16 << 20)
        .enable_all()
        .build()
        .unwrap();
    let planned = runtime.spawn(async {
        let (lake, t) = small(48 << 20).await;
        let chain = vec!["x"; 900].join(" || ");
        assert_eq!(
            ints(&lake, &t, &format!("SELECT length({chain})::bigint FROM (VALUES ('ab')) t(x)"))
                .await,
            [1_800]
        );
    });
    runtime.block_on(planned).unwrap();
}

#[tokio::test]
async fn levenshtein_reserves_no_memory() {
    let (lake, t) = small(48 << 20).await;
    // The result is a number regardless of the input length.
    let far = "SELECT max(levenshtein(repeat('a', 600) || value, 'b'))::bigint FROM generate_series(1, 8000)";
    assert_eq!(ints(&lake, &t, far).await, [604]);
}

#[tokio::test]
async fn concatenation_propagates_nulls() {
    let (lake, t) = small(48 << 20).await;
    let rows = "(VALUES ('a', 'b'), ('c', NULL)) t(x, y)";
    assert_eq!(
        texts(&lake, &t, &format!("SELECT coalesce(x || '-' || y, 'none') FROM {rows} ORDER BY x"))
            .await,
        ["a-b", "none"]
    );
    assert_eq!(
        texts(&lake, &t, &format!("SELECT 1 || x || 2 FROM {rows} WHERE x || y = 'ab'")).await,
        ["1a2"]
    );
    let session = lake.engine.session(t.id, None).unwrap();
    let planned = session.plan(&format!("SELECT x || y, x || $1 FROM {rows}")).await.unwrap();
    assert_eq!(
        planned.parameters().unwrap(),
        [("$1".to_owned(), Some(arrow_schema::DataType::Utf8))]
    );
    assert_eq!(session.schema(&planned).await.unwrap().field(0).name(), "t.x || t.y");
}

#[tokio::test]
async fn idle_tenant_runtimes_are_dropped() {
    let (lake, idle) = small(48 << 20).await;
    let asking = lake.tenant("other", schema()).await;
    assert_eq!(ints(&lake, &idle, "SELECT 1").await, [1]);
    let session = lake.engine.session(asking.id, None).unwrap();
    let now = std::time::Instant::now();
    let hour = Duration::from_secs(3_600);
    assert_eq!(lake.engine.drop_idle(now), 2);
    assert_eq!(lake.engine.drop_idle(now + hour), 1, "a session holds its tenant's share");
    drop(session);
    assert_eq!(lake.engine.drop_idle(now + hour), 0);
    assert_eq!(ints(&lake, &idle, "SELECT 1").await, [1]);
}

#[tokio::test]
async fn sorts_finish_whatever_other_operators_hold() {
    use datafusion::execution::memory_pool::MemoryConsumer;

    const MEMORY: usize = 8 << 20;
    const ROWS: i64 = 400_000;
    let (lake, t) = small(MEMORY).await;
    let half = |odd: i64| {
        format!(
            "SELECT value * 7919 % {ROWS} AS n, repeat('x', 20 + value % 2) AS padding \
             FROM generate_series({odd}, {ROWS} - 1, 2)"
        )
    };
    let sql = format!("{} UNION ALL {} ORDER BY 1, 2", half(0), half(1));
    let session = lake.engine.session(t.id, None).unwrap();
    let pool = Arc::clone(&session.planner.state.runtime_env().memory_pool);
    let other = MemoryConsumer::new("other").register(&pool);
    for reserved in [0, MEMORY / 2, MEMORY] {
        other.resize(reserved);
        assert!(ints(&lake, &t, &sql).await.into_iter().eq(0..ROWS), "beside {reserved} bytes");
    }
}

#[tokio::test]
async fn concurrent_sorts_of_function_results_finish() {
    const ROWS: i64 = 50_000;
    let (lake, t) = small(16 << 20).await;
    let sql = format!(
        "SELECT value * 7919 % {ROWS} AS n, repeat('x', 400) || value AS padding \
         FROM generate_series(0, {ROWS} - 1) ORDER BY 1, 2"
    );
    for sorted in futures::future::join_all((0..6).map(|_| ints(&lake, &t, &sql))).await {
        assert!(sorted.into_iter().eq(0..ROWS));
    }
}
