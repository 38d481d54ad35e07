//! Tests that scans of unbounded tables are complete and are pruned by filters.

use lakewright_catalog::fold_due;
use lakewright_catalog::reads::manifests;
use lakewright_proto::{FileId, RunId};

use super::*;
use crate::relations::system::pages::ROWS;

pub(super) async fn texts(lake: &Lake, t: &TenantLake, sql: &str) -> Vec<String> {
    let batches = lake
        .engine
        .session_without(t.id, None, &[])
        .unwrap()
        .collect(sql)
        .await
        .unwrap_or_else(|e| panic!("{sql}: {e}"));
    batches
        .iter()
        .flat_map(|b| {
            b.column(0).as_string::<i32>().iter().flatten().map(str::to_owned).collect::<Vec<_>>()
        })
        .collect()
}

async fn plan(lake: &Lake, t: &TenantLake, sql: &str) -> String {
    let plan = lake
        .engine
        .session_without(t.id, None, &[])
        .unwrap()
        .collect(&format!("EXPLAIN {sql}"))
        .await
        .unwrap();
    arrow::util::pretty::pretty_format_batches(&plan).unwrap().to_string()
}

#[tokio::test]
async fn every_run_is_shown_and_one_is_found_by_its_id() {
    let lake = Lake::new().await;
    let t = lake.tenant("acme", schema()).await;
    let mut started = texts(&lake, &t, "SELECT run_id FROM system.runs").await;
    for i in 0..2 * ROWS {
        started.push(lake.run(&t, &format!("stream{i}")).await.to_string());
    }
    started.reverse();
    assert!(
        texts(&lake, &t, "SELECT run_id FROM system.runs").await == started,
        "the newest first"
    );
    assert_eq!(ints(&lake, &t, "SELECT count(*) FROM system.runs").await, [2 * ROWS as i64 + 1]);
    let run_id = &started[ROWS];
    assert_eq!(
        texts(&lake, &t, &format!("SELECT run_id FROM system.runs WHERE run_id = '{run_id}'"))
            .await,
        std::slice::from_ref(run_id)
    );
    for absent in ["nothing", &RunId::generate().to_string()] {
        assert_eq!(
            ints(&lake, &t, &format!("SELECT count(*) FROM system.runs WHERE run_id = '{absent}'"))
                .await,
            [0]
        );
    }
    let last =
        texts(&lake, &t, "SELECT entity FROM system.runs WHERE entity = 'stream0' LIMIT 1").await;
    assert_eq!(last, ["stream0"], "the limit applies after the filter");
}

#[tokio::test]
async fn the_audit_log_is_complete_and_pruned_by_time() {
    let lake = Lake::new().await;
    let t = lake.tenant("acme", schema()).await;
    for i in 0..2 * ROWS {
        lake.run(&t, &format!("stream{i}")).await;
    }
    let kept = lake.catalog.view().audit(Some(t.id), u64::MAX, usize::MAX).unwrap();
    assert!(kept.len() > 2 * ROWS);
    let commands: Vec<String> = kept.iter().map(|a| a.command.to_string()).collect();
    assert!(
        texts(&lake, &t, "SELECT command_id FROM system.audit").await == commands,
        "the newest first"
    );
    for (filter, expected) in [
        (format!("< to_timestamp_micros({})", kept[ROWS].at), &commands[ROWS + 1..]),
        (format!("<= to_timestamp_micros({})", kept[ROWS].at), &commands[ROWS..]),
        (format!("> to_timestamp_micros({})", kept[ROWS].at), &commands[..ROWS]),
        (
            format!(
                "BETWEEN to_timestamp_micros({}) AND to_timestamp_micros({})",
                kept[9].at, kept[3].at
            ),
            &commands[3..=9],
        ),
        ("< to_timestamp_micros(0)".into(), &commands[..0]),
    ] {
        let sql = format!("SELECT command_id FROM system.audit WHERE at {filter} ORDER BY at DESC");
        assert!(texts(&lake, &t, &sql).await == expected, "{filter}");
    }
    let plan =
        plan(&lake, &t, "SELECT at, action FROM system.audit ORDER BY at DESC LIMIT 10").await;
    assert!(
        plan.contains("fetch=10") && !plan.contains("SortExec"),
        "the limit must be pushed down: {plan}"
    );
}

#[tokio::test]
async fn manifest_and_catalog_files_are_each_listed_once() {
    let lake = Lake::new().await;
    let mut t = lake.tenant("acme", schema()).await;
    for _ in 0..ROWS + 100 {
        lake.quality(&mut t, &[("opportunity", true)]).await;
    }
    let count = "SELECT count(DISTINCT file_id) FROM system.files";
    let all = ints(&lake, &t, count).await;
    assert_eq!(all, [2 * (ROWS as i64 + 100)], "each commit has a Bronze file and a quality file");
    let plans = fold_due(&lake.catalog.view(), &|_| true, 10).unwrap();
    assert_eq!(plans.len(), 2);
    for plan in plans {
        let id = FileId::generate();
        let manifest = manifests::write(
            lake.store.as_ref(),
            id,
            format!("system/tenant_id={}/{id}", t.id),
            &plan,
        )
        .await
        .unwrap();
        let files = plan.entries.iter().map(|e| e.file.id).collect();
        lake.propose(Command::FoldFiles {
            table: plan.table,
            bucket: plan.bucket,
            manifest,
            files,
        })
        .await;
    }
    assert_eq!(ints(&lake, &t, count).await, all);
    assert_eq!(ints(&lake, &t, "SELECT count(*) FROM system.files").await, all);
    let of_one = "SELECT count(*) FROM system.files WHERE schema = 'bronze' AND \"table\" = 'files_opportunity'";
    assert_eq!(ints(&lake, &t, of_one).await, [all[0] / 2]);
    assert_eq!(
        ints(&lake, &t, "SELECT count(*) FROM system.files WHERE schema = 'gold'").await,
        [0]
    );
}

#[tokio::test]
async fn a_commit_filter_prunes_files() {
    let field = Field::new("_change_commit", DataType::Int64, false);
    let lake = Lake::new().await;
    let schema = Arc::new(Schema::new(vec![field]));
    let mut t = lake.tenant("acme", Arc::clone(&schema)).await;
    let mut files = Vec::new();
    for commits in [0..10, 10..20, 20..30] {
        let commits = Arc::new(Int64Array::from_iter_values(commits));
        let rows = RecordBatch::try_new(Arc::clone(&schema), vec![commits]).unwrap();
        files.push(lake.add(&mut t, &rows, 4, (0, 0)).await);
    }
    for (filter, rows, read) in [
        ("> 17", 12, [false, true, true]),
        (">= 19", 11, [false, true, true]),
        ("BETWEEN 9 AND 10", 2, [true, true, false]),
        ("> 19", 10, [false, false, true]),
        ("> 29", 0, [false, false, false]),
        ("< 10", 10, [true, false, false]),
        ("< 3 OR _change_commit > 27", 5, [true, true, true]),
    ] {
        let sql = format!("SELECT count(*) FROM opportunity WHERE _change_commit {filter}");
        assert_eq!(ints(&lake, &t, &sql).await, [rows], "{filter}");
        let plan = plan(&lake, &t, &sql).await;
        let named: Vec<bool> = files.iter().map(|file| plan.contains(&file.path)).collect();
        assert_eq!(named, read, "{filter}: {plan}");
    }
}
