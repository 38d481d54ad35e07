//! Queries that are run for several rows of parameters.

use std::sync::Arc;

use arrow_array::cast::AsArray;
use arrow_array::types::Int64Type;
use arrow_array::{ArrayRef, Int64Array, ListArray, RecordBatch, StringArray};
use futures::TryStreamExt;

use super::{Lake, TenantLake, acme};

fn ids(values: impl IntoIterator<Item = i64>) -> RecordBatch {
    RecordBatch::try_from_iter([("p", Arc::new(Int64Array::from_iter_values(values)) as ArrayRef)])
        .unwrap()
}

async fn run(
    lake: &Lake,
    t: &TenantLake,
    sql: &str,
    rows: &RecordBatch,
) -> Result<Vec<RecordBatch>, lakewright_proto::Error> {
    let s = lake.engine.session(t.id, None)?;
    let planned = s.plan(sql).await?.bind_rows(rows)?;
    let schema = s.schema(&planned).await?;
    let batches: Vec<RecordBatch> = s.run(planned).await?.try_collect().await?;
    assert!(batches.iter().all(|b| b.schema() == schema), "batches must match the planned schema");
    Ok(batches)
}

#[tokio::test]
async fn results_are_in_parameter_row_order() {
    let (lake, t, _) = acme().await;
    let wanted = [7, 1_050, -1, 7, 300];
    let got = run(&lake, &t, "SELECT id, title FROM opportunity WHERE id = ?", &ids(wanted))
        .await
        .unwrap();
    assert_eq!(got.len(), 1, "small results are coalesced");
    assert_eq!(got[0].column(0).as_primitive::<Int64Type>().values(), &[7, 1_050, 7, 300]);
    assert_eq!(got[0].column(1).as_string::<i32>().value(1), "t1050");
    // Each execution binds its own values, including those that determine the result type.
    let got =
        run(&lake, &t, "SELECT ? AS v, count(*) FROM opportunity WHERE id < $1", &ids([3, 0]))
            .await
            .unwrap();
    assert_eq!(got[0].column(1).as_primitive::<Int64Type>().values(), &[3, 0]);
    let nothing = run(&lake, &t, "SELECT ? + 1 AS v", &ids([])).await.unwrap();
    assert_eq!(nothing.iter().map(RecordBatch::num_rows).sum::<usize>(), 0);
}

#[tokio::test]
async fn invalid_parameters_are_rejected_before_execution() {
    let (lake, t, _) = acme().await;
    let refused = |e: Result<Vec<RecordBatch>, lakewright_proto::Error>| e.unwrap_err().message;
    let sql = "SELECT id FROM opportunity WHERE id = ?";
    let lists = ListArray::from_iter_primitive::<Int64Type, _, _>([Some([Some(1)])]);
    let lists = RecordBatch::try_from_iter([("p", Arc::new(lists) as ArrayRef)]).unwrap();
    let e = refused(run(&lake, &t, sql, &lists).await);
    assert!(e.starts_with("parameter $1 requires type Int64, but List"), "{e}");
    let e = refused(run(&lake, &t, "SELECT ? + ?", &ids([1])).await);
    assert_eq!(e, "the query has 2 parameters, but 1 values were given");
    let e = refused(run(&lake, &t, sql, &ids(0..10_001)).await);
    assert_eq!(e, "10001 rows of parameters were bound; the limit is 10000");
    // The third row is not a number, so the query fails after two executions.
    let words = RecordBatch::try_from_iter([(
        "p",
        Arc::new(StringArray::from(vec!["1", "2", "x"])) as ArrayRef,
    )])
    .unwrap();
    let e = refused(run(&lake, &t, "SELECT CAST(? AS BIGINT) AS v", &words).await);
    assert_eq!(e, r#"invalid input syntax for type bigint: "x""#);
}
