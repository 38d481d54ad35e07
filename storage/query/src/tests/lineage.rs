//! Tests that `system.lineage` is complete, with and without pagination.

use super::*;

/// Enough commits to exceed one page.
const COMMITS: i64 = 300;

#[tokio::test]
async fn every_edge_is_shown_and_can_be_paged_through() {
    let lake = Lake::new().await;
    let mut t = lake.tenant("acme", schema()).await;
    let mut other = lake.tenant("other", schema()).await;
    for i in 0..COMMITS {
        lake.quality(&mut t, &[("opportunity", true)]).await;
        if i % 50 == 0 {
            lake.quality(&mut other, &[("opportunity", true)]).await;
        }
    }
    assert_eq!(ints(&lake, &t, "SELECT count(*) FROM system.lineage").await, [2 * COMMITS]);
    assert_eq!(ints(&lake, &other, "SELECT count(*) FROM system.lineage").await, [12]);
    let all = ints(&lake, &t, "SELECT commit_seq FROM system.lineage").await;
    assert!(all.is_sorted_by(|a, b| a >= b), "newest first");
    for (filter, expected) in [
        ("\"table\" = 'silver.opportunity'", COMMITS),
        ("\"table\" = 'silver.nowhere'", 0),
        ("to_kind = 'bronze'", COMMITS),
        (&format!("commit_seq = {}", all[400]), 2),
        (&format!("commit_seq = {} AND \"table\" = 'silver.opportunity'", all[400]), 1),
        (&format!("commit_seq > {} AND commit_seq <= {}", all[400], all[100]), 300),
        ("commit_seq < 0", 0),
        ("commit_seq IS NULL", 0),
    ] {
        let counts =
            ints(&lake, &t, &format!("SELECT count(*) FROM system.lineage WHERE {filter}")).await;
        assert_eq!(counts, [expected], "{filter}");
    }
    let mut before = i64::MAX;
    let mut paged = Vec::new();
    loop {
        let sql = format!(
            "SELECT commit_seq FROM system.lineage WHERE commit_seq < {before} ORDER BY commit_seq DESC LIMIT 100"
        );
        let page = ints(&lake, &t, &sql).await;
        let Some(last) = page.last() else { break };
        before = *last;
        paged.extend(page);
    }
    assert_eq!(paged, all);
    let sql =
        "EXPLAIN SELECT to_id, commit_seq FROM system.lineage ORDER BY commit_seq DESC LIMIT 10";
    let plan = lake.engine.session(t.id, None).unwrap().collect(sql).await.unwrap();
    let plan = arrow::util::pretty::pretty_format_batches(&plan).unwrap().to_string();
    assert!(
        plan.contains("fetch=10") && !plan.contains("SortExec"),
        "the limit must be pushed down: {plan}"
    );
}
