//! Sends plans to a second session and compares their results with the original's.
#![expect(clippy::unwrap_used, clippy::expect_used, reason = "tests")]

use std::sync::Arc;

use arrow::util::pretty::pretty_format_batches;
use arrow_schema::DataType;
use datafusion::common::tree_node::Transformed;
use datafusion::error::Result as DfResult;
use datafusion::execution::{FunctionRegistry as _, SessionState, SessionStateBuilder};
use datafusion::logical_expr::{ColumnarValue, Volatility, create_udf};
use datafusion::physical_plan::collect;
use datafusion::prelude::{SessionConfig, SessionContext};
use datafusion_proto::physical_plan::PhysicalExtensionCodec as _;

use super::functions::UNREGISTERED;
use super::{Plan, SqlCodec};
use crate::cancel::{CancelGuard, CancelToken};
use crate::walk::Rewrite as _;
use crate::{functions, rules};

const TABLE: &str = "CREATE TABLE t (id BIGINT, n BIGINT, d DECIMAL(9, 2), day DATE) AS VALUES \
    (1, 5, 0.5, '2026-01-31'), (2, NULL, 1.5, '2026-02-01'), (3, 5, 0, NULL), (4, 7, NULL, NULL)";

fn session() -> SessionState {
    let mut config = SessionConfig::new().with_target_partitions(3).with_batch_size(2);
    crate::configure(config.options_mut());
    config.options_mut().optimizer.hash_join_single_partition_threshold = 0;
    config.options_mut().optimizer.hash_join_single_partition_threshold_rows = 0;
    config.options_mut().execution.skip_physical_aggregate_schema_check = true;
    let mut state = SessionStateBuilder::new()
        .with_config(config)
        .with_default_features()
        .with_analyzer_rules(rules::analysis())
        .with_optimizer_rules(rules::logical())
        .with_physical_optimizer_rules(rules::physical())
        .build();
    state.register_udaf(Arc::new(functions::total::sum())).unwrap();
    functions::register(&mut state).unwrap();
    state
}

fn codec() -> SqlCodec {
    SqlCodec::new(&session(), CancelToken::default())
}

async fn plan(sql: &str) -> Plan {
    let context = SessionContext::new_with_state(session());
    Box::pin(context.sql(TABLE)).await.unwrap();
    let state = Box::new(context.state());
    let logical = Box::pin(state.create_logical_plan(sql)).await.unwrap();
    let typed = crate::typing::assign(&logical, &state, Default::default()).unwrap();
    let optimized = state.optimize(&crate::prepare(typed.plan).unwrap()).unwrap();
    let guarded = CancelToken::default().guard_joins(optimized).unwrap();
    state.query_planner().create_physical_plan(&guarded, &state).await.unwrap()
}

fn send(plan: Plan, receiver: &SqlCodec) -> DfResult<Plan> {
    let sender = codec();
    let context = session().task_ctx();
    let copy = plan.rewrite_up(|node| {
        let inputs: Vec<Plan> = node.children().into_iter().cloned().collect();
        let encoded = sender.encode_operator(&node, &context)?;
        receiver.try_decode(&encoded, &inputs, &context).map(Transformed::yes)
    });
    Ok(copy?.data)
}

async fn rows(plan: Plan) -> DfResult<Vec<String>> {
    let context = session().task_ctx();
    let text = pretty_format_batches(&collect(plan, context).await?)?.to_string();
    let mut rows: Vec<_> = text.lines().map(str::to_owned).collect();
    rows.sort();
    Ok(rows)
}

#[test]
fn every_scalar_function_decodes_to_itself() {
    let state = session();
    let sender = codec();
    let receiver = codec();
    for function in state.scalar_functions().values().chain(UNREGISTERED.iter()) {
        let mut encoded = Vec::new();
        sender.try_encode_udf(function, &mut encoded).unwrap();
        assert_eq!(&receiver.try_decode_udf(function.name(), &encoded).unwrap(), function);
    }
}

#[test]
fn an_unknown_function_with_a_known_name_is_rejected() {
    let body = Arc::new(|args: &[ColumnarValue]| Ok(args[0].clone()));
    let other =
        create_udf("abs", vec![DataType::Int64], DataType::Int64, Volatility::Immutable, body);
    assert!(codec().try_encode_udf(&other, &mut Vec::new()).is_err());
}

#[tokio::test]
async fn decoded_plans_return_the_same_rows() {
    let mut failures = Vec::new();
    for sql in [
        "SELECT avg(d), avg(n), median(d), sum(n), sum(id * 0.1), corr(id, n) FROM t",
        "SELECT n, array_agg(id ORDER BY id DESC), count(DISTINCT d) FROM t GROUP BY n",
        "SELECT n, d, count(*) FROM t GROUP BY ROLLUP (n, d)",
        "SELECT -id, id + n, CAST(d AS INT), day + id, CAST(day AS TIMESTAMP) AS at FROM t",
        "SELECT d / id, round(d / 7, 3), sqrt(id), ARRAY[id * 0.1], power(d, 2) FROM t",
        "SELECT map(['k'], [id]) FROM t",
        "SELECT id, min(n) OVER (ORDER BY id ROWS 1 PRECEDING), lag(n, id) OVER (ORDER BY id) FROM t",
        "SELECT id, avg(d) OVER (PARTITION BY n + 1 ORDER BY id) FROM t",
        "SELECT count(*) FROM t a JOIN t b ON a.n IS NOT DISTINCT FROM b.n",
        "SELECT count(*) FROM t a JOIN t b ON a.id < b.id",
        "SELECT count(*) FROM (SELECT a.id FROM t a JOIN t b ON a.n = b.n LIMIT 2)",
        "SELECT id, (SELECT b.n FROM t b WHERE b.id = a.id + 1) AS next FROM t a",
    ] {
        let expected = rows(Box::pin(plan(sql)).await).await.unwrap();
        match send(Box::pin(plan(sql)).await, &codec()) {
            Ok(copy) => assert_eq!(rows(copy).await.unwrap(), expected, "{sql}"),
            Err(e) => failures.push(format!("{sql}: {e}")),
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

#[tokio::test]
async fn plans_that_the_encoding_would_change_are_rejected() {
    for sql in [
        "SELECT sum(id) FILTER (WHERE n = 5) OVER (ORDER BY id) FROM t",
        "SELECT lag(n) IGNORE NULLS OVER (ORDER BY id) FROM t",
        "SELECT lag(n) OVER (ORDER BY id), lag(n) OVER (ORDER BY id DESC) FROM t",
        "SELECT id FROM t LIMIT 1 OFFSET 4294967296",
    ] {
        let error = send(Box::pin(plan(sql)).await, &codec()).expect_err(sql).to_string();
        assert!(error.contains("cannot run on another node"), "{sql}: {error}");
    }
}

#[tokio::test]
async fn a_decoded_join_observes_the_receivers_cancellation() {
    let guard = CancelGuard::default();
    let join = Box::pin(plan("SELECT a.id FROM t a JOIN t b ON a.id < b.id")).await;
    let copy = send(join, &SqlCodec::new(&session(), guard.watch())).unwrap();
    drop(guard);
    assert!(rows(copy).await.unwrap_err().to_string().contains("cancelled"));
}
