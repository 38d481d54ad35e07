//! Tests builds with limited memory, concurrent builds and changed column types.
#![expect(clippy::unwrap_used, reason = "tests")]

use arrow_array::cast::AsArray as _;
use arrow_schema::Schema;
use futures::FutureExt as _;
use lakewright_actors::services::Services;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, CommitGold, SubjectCommand};
use lakewright_catalog::keyspace::Alerts;
use lakewright_catalog::records::{ErasureStep, GoldBuild, Refresh, SubjectErasure};
use lakewright_proto::time::DAY_US;
use lakewright_proto::{Error, ErrorCode, Layer, TenantId};
use lakewright_query::{LoadedPack, QueryEngine, QueryOptions};
use lakewright_storage::clock::now_us;
use lakewright_storage::pack::{Mart, Pack};
use lakewright_storage::table::stored_schema::decode_schema;

use crate::build::{Built, commit, prepare};
use crate::last;
use crate::refresh::schema::spec;
use crate::refresh::stored::Stored;
use crate::task::{KnownInputs, Mode, Task};
use crate::testing::lake::Lake;

/// Each partition holds a set of 1.2 MB, which cannot spill.
const FOR_ONE: usize = 2_000_000;
const FOR_NONE: usize = 500_000;

const ENTITIES: &str = "pack: p\nentities: [{name: A, table: a, streams: [a], key: {path: $.k}, \
                        fields: [{name: k, type: string, from: $.k}]}]";

fn mart(sql: &str) -> Mart {
    Mart { grain: vec!["k".into()], ..Mart::new(Layer::Gold, "ranks", sql) }
}

fn task(engine: &QueryEngine, tenant: TenantId, mart: &Mart, now: i64) -> Task {
    let files = vec![("entities.yaml".to_owned(), ENTITIES.as_bytes().to_vec())];
    Task {
        tenant,
        pack: LoadedPack::new(Pack::parse(&files).unwrap(), files),
        mart: mart.clone(),
        now,
        snapshot: engine.version().unwrap(),
        inputs: Vec::new(),
        inputs_known: KnownInputs::default(),
        staged: Vec::new(),
        mode: Mode::Auto,
        is_repeatable: false,
        has_own_day: false,
        verifies: !mart.by.is_empty(),
    }
}

async fn build(
    services: &Services,
    engine: &QueryEngine,
    tenant: TenantId,
    mart: &Mart,
    now: i64,
) -> Result<Built, Error> {
    let prepared = prepare(services, engine, &task(engine, tenant, mart, now)).await?;
    if let Some(ended) = prepared.ended {
        commit(services, mart, ended).await?;
    }
    commit(services, mart, prepared.commit).await
}

#[tokio::test]
async fn build_from_before_an_erasure_is_not_renewed() {
    let lake = Lake::new().await;
    let tenant = lake.stream("acme").await.tenant;
    let engine = lake.engine();
    let services = &lake.services;
    let mart = mart("SELECT 1 AS k");
    let now = now_us();
    let is_renewed = async || {
        let inputs_known = KnownInputs { are_unchanged: true, ..KnownInputs::default() };
        let task = Task { is_repeatable: true, inputs_known, ..task(&engine, tenant, &mart, now) };
        prepare(services, &engine, &task).await.unwrap().commit.build.took_us == 0
    };
    build(services, &engine, tenant, &mart, now).await.unwrap();
    assert!(is_renewed().await);

    // Erased rows leave no change rows, so the inputs appear to be unchanged.
    let erasure = SubjectErasure {
        tenant,
        number: 1,
        terms: Vec::new(),
        reference: String::new(),
        requested_by: String::new(),
        requested_at: now,
        step: ErasureStep::Rebuild,
        waiting_for: None,
        cleared: 0,
        completed_at: None,
        is_lifted: false,
    };
    let command = Command::Subject(SubjectCommand::Reinstate(Box::new(erasure)));
    services.catalog.propose("node", command).await.unwrap();
    assert!(!is_renewed().await);

    build(services, &engine, tenant, &mart, now).await.unwrap();
    assert!(is_renewed().await);
}

#[tokio::test]
async fn a_column_gains_places_only_if_its_earlier_values_fit() {
    let lake = Lake::new().await;
    let engine = lake.engine();
    let now = now_us();
    let quotient = mart("SELECT 1 AS k, 0.40::decimal(28, 2) / 1000000 AS share");
    let rounded = |value: &str| mart(&format!("SELECT 1 AS k, {value}::decimal(32, 6) AS share"));

    let stream = lake.stream("acme").await;
    build(&lake.services, &engine, stream.tenant, &rounded("2"), now - DAY_US).await.unwrap();
    build(&lake.services, &engine, stream.tenant, &quotient, now).await.unwrap();
    let sql = "SELECT (sum(share) * 10000000)::bigint FROM gold.ranks__days";
    assert_eq!(lake.numbers(&stream, None, sql).await, [20_000_004]);

    let tenant = lake.stream("large").await.tenant;
    let large = rounded("'1000000000000000000'");
    build(&lake.services, &engine, tenant, &large, now - DAY_US).await.unwrap();
    let refusal = build(&lake.services, &engine, tenant, &quotient, now).await.unwrap_err();
    assert!(refusal.message.contains("too large for its new type"), "{refusal}");
}

#[tokio::test]
async fn build_falls_back_to_one_partition_when_out_of_memory() {
    let lake = Lake::new().await;
    let tenant = lake.stream("acme").await.tenant;
    let sql = "SELECT count(DISTINCT n % 100003) AS k, count(DISTINCT n % 2) AS signs \
               FROM generate_series(1, 1000000) AS series (n)";
    let mart = mart(sql);
    let engine = |memory_per_tenant| {
        lake.engine_with(QueryOptions {
            memory_per_tenant,
            partitions: 4,
            ..QueryOptions::default()
        })
    };
    let wide = engine(FOR_ONE).session(tenant, None).unwrap().collect(sql).await.unwrap_err();
    assert_eq!(wide.code, ErrorCode::ResourceExhausted, "{wide}");
    // This comes first, because a second build of the same inputs runs no query.
    let none = build(&lake.services, &engine(FOR_NONE), tenant, &mart, now_us()).await.unwrap_err();
    assert_eq!(none.code, ErrorCode::ResourceExhausted, "{none}");
    assert_eq!(
        build(&lake.services, &engine(FOR_ONE), tenant, &mart, now_us()).await.unwrap().rows,
        1
    );
}

#[tokio::test]
async fn build_locks_its_table_and_yields_to_a_newer_build() {
    let lake = Lake::new().await;
    let tenant = lake.stream("acme").await.tenant;
    let engine = lake.engine();
    let services = &lake.services;
    let mart = mart("SELECT 1 AS k");
    let built = || build(services, &engine, tenant, &mart, now_us()).boxed();
    built().await.unwrap();
    let older = last(&services.catalog.view(), tenant, &mart).unwrap().unwrap();
    let table = services.catalog.view().table_by_name(tenant, mart.layer, &mart.name).unwrap();
    let table = table.unwrap().id;

    let rebuild_lock = services.rebuilds.hold(table).await;
    let mut newer = built();
    assert!((&mut newer).now_or_never().is_none());
    drop(rebuild_lock);
    assert!(services.rebuilds.hold(table).now_or_never().is_none(), "the build is next");
    let newer = newer.await.unwrap();

    let late = |pack: &str| {
        let old = services.catalog.view().table(table).unwrap();
        let spec = spec(Some(&old), tenant, &mart, &Schema::empty()).unwrap();
        let build = GoldBuild { files: Vec::new(), rows: 0, pack: pack.into(), ..older.clone() };
        commit(
            services,
            &mart,
            CommitGold { tenant, spec, build, files: Vec::new(), vectors: Vec::new() },
        )
    };
    assert_eq!(late(&older.pack).await.unwrap(), newer);
    assert_eq!(late("another pack").await.unwrap_err().code, ErrorCode::Conflict);
}

#[tokio::test]
async fn build_is_rejected_if_another_replaced_the_file_that_it_would_keep() {
    let lake = Lake::new().await;
    let stream = lake.stream("acme").await;
    let engine = lake.engine();
    let services = &lake.services;
    let tenant = stream.tenant;
    let now = now_us();
    let constant_mart = mart("SELECT 1::bigint AS k");
    build(services, &engine, tenant, &constant_mart, now).await.unwrap();
    let late =
        prepare(services, &engine, &task(&engine, tenant, &constant_mart, now)).await.unwrap();
    assert!(late.is_unchanged);
    build(services, &engine, tenant, &mart("SELECT 2::bigint AS k"), now).await.unwrap();

    assert!(services.catalog.propose("node", Command::CommitGold(late.commit)).await.is_err());
    assert_eq!(lake.numbers(&stream, None, "SELECT k FROM gold.ranks").await, [2]);
}

#[tokio::test]
async fn days_built_with_different_types_are_read_together() {
    let lake = Lake::new().await;
    let tenant = lake.stream("acme").await.tenant;
    let now = now_us();
    let sql = |time: &str, money: &str| {
        format!(
            "SELECT 1 AS k, TIMESTAMP '2026-05-05 01:02:03' ::{time} AS at, 2.5::{money} AS money"
        )
    };
    for (day, time, money) in
        [(now - 86_400_000_000, "TIMESTAMP(9)", "DOUBLE"), (now, "TIMESTAMP(6)", "DECIMAL(20,2)")]
    {
        build(&lake.services, &lake.engine(), tenant, &mart(&sql(time, money)), day).await.unwrap();
    }
    let session = lake.engine().session(tenant, None).unwrap();
    let summary =
        "arrow_typeof(at) || ' ' || at::text || ' ' || arrow_typeof(money) || ' ' || money::text";
    let rows = session
        .collect(&format!("SELECT {summary} AS summary FROM gold.ranks__days"))
        .await
        .unwrap();
    let summary: Vec<&str> =
        rows.iter().flat_map(|b| b.column(0).as_string::<i32>().iter().flatten()).collect();
    assert_eq!(summary, ["Timestamp(µs) 2026-05-05 01:02:03 Float64 2.5"; 2]);
}

#[tokio::test]
async fn decimal_columns_keep_their_type_and_reject_lossy_values() {
    let lake = Lake::new().await;
    let tenant = lake.stream("acme").await.tenant;
    let built = async |money: &str| {
        build(
            &lake.services,
            &lake.engine(),
            tenant,
            &mart(&format!("SELECT 1 AS k, {money} AS money")),
            now_us(),
        )
        .await
    };
    for money in [
        "2.5::decimal(5, 2)",
        "round(5.0::double / 2, 2)",
        "2.5::decimal(4, 1)",
        "'Infinity'::double",
    ] {
        built(money).await.unwrap();
    }
    for lost in ["123456.0::double", "0.0034::double"] {
        let refused = built(lost).await.unwrap_err();
        assert!(
            refused.message.contains("column money") && refused.message.contains("another name"),
            "{refused}"
        );
    }
    let session = lake.engine().session(tenant, None).unwrap();
    let rows = session
        .collect("SELECT coalesce(money::text, arrow_typeof(money)) AS summary FROM gold.ranks")
        .await
        .unwrap();
    let summary: Vec<&str> =
        rows.iter().flat_map(|b| b.column(0).as_string::<i32>().iter().flatten()).collect();
    assert_eq!(summary, ["Decimal128(5, 2)"]);
}

#[tokio::test]
async fn stored_quotients_keep_their_types() {
    let lake = Lake::new().await;
    let tenant = lake.stream("acme").await.tenant;
    for decade in ["2020", "CAST(extract(year FROM date '2026-05-05') AS BIGINT) / 10 * 10"] {
        let sql = format!("SELECT 1 AS k, {decade} AS decade, sum(1) / 2 AS share");
        build(&lake.services, &lake.engine(), tenant, &mart(&sql), now_us()).await.unwrap();
    }
    let session = lake.engine().session(tenant, None).unwrap();
    let rows = session.collect("SELECT decade || ' ' || share FROM gold.ranks").await.unwrap();
    assert_eq!(rows[0].column(0).as_string::<i32>().value(0), "2020 0.5");
}

#[tokio::test]
async fn daily_verification_reports_and_replaces_wrong_rows() {
    let lake = Lake::new().await;
    let stream = lake.stream("acme").await;
    let engine = lake.engine();
    let services = &lake.services;
    let tenant = stream.tenant;
    let now = now_us();
    let keyed = |n: u32| Mart {
        by: vec!["k".into()],
        ..mart(&format!("SELECT 1 AS k, 10 AS n UNION ALL SELECT 2, {n}"))
    };
    let right = keyed(20);
    let wrong = keyed(21);
    let latest = || last(&services.catalog.view(), tenant, &right).unwrap().unwrap();
    build(services, &engine, tenant, &right, now - DAY_US).await.unwrap();
    let refresh = *latest().refresh.unwrap();
    build(services, &engine, tenant, &wrong, now - DAY_US).await.unwrap();

    // Record the wrong rows as the result of an incremental build of the right query.
    let table =
        services.catalog.view().table_by_name(tenant, Layer::Gold, "ranks").unwrap().unwrap();
    let schema = decode_schema(&table.name, &table.schema_ipc).unwrap();
    let refresh = Some(Box::new(Refresh { base: Some(table.version), ..refresh }));
    let faulty = CommitGold {
        tenant,
        spec: spec(Some(&table), tenant, &right, &schema).unwrap(),
        build: GoldBuild { refresh, ..latest() },
        files: Vec::new(),
        vectors: Vec::new(),
    };
    commit(services, &right, faulty).await.unwrap();

    build(services, &engine, tenant, &right, now).await.unwrap();
    let alerts = services.catalog.view().all::<Alerts>().unwrap();
    let [(_, alert)] = alerts.as_slice() else { unreachable!("{alerts:?}") };
    assert!(alert.kind == "mart_differs" && alert.message.contains("such as k = 2;"), "{alert:?}");
    assert_eq!(lake.numbers(&stream, None, "SELECT sum(n) FROM gold.ranks__days").await, [60]);
}

#[tokio::test]
async fn unkeyed_mart_that_stored_only_changes_keeps_them_when_its_day_ends() {
    let lake = Lake::new().await;
    let stream = lake.stream("acme").await;
    let services = &lake.services;
    let tenant = stream.tenant;
    let now = now_us();
    let engine = lake.engine();
    // The rows depend on the hour, so the first day must be repeated at its own time.
    let sql = "SELECT k, CASE WHEN k = 1 THEN extract(hour FROM now())::bigint ELSE 1 END AS n \
               FROM generate_series(1, 5000) AS series (k)";
    let mart = mart(sql);
    let build_at = async |hour: i64| {
        let at = now - now % DAY_US - 2 * DAY_US + hour * (DAY_US / 24);
        build(services, &engine, tenant, &mart, at).await.unwrap();
        Stored::last(&services.catalog.view(), tenant, &mart).unwrap().unwrap()
    };
    build_at(2).await;
    let changed = build_at(3).await;
    assert!(changed.build.is_incremental() && changed.files.len() == 2);

    let next = build_at(24 + 7).await;
    let files = services.catalog.view().table_snapshot(&next.table, None).unwrap().files;
    assert_eq!(files.len(), 3, "those of the first day, and one for the second");
    assert!(changed.files.iter().all(|old| files.iter().any(|of| of.file.id == old.file.id)));
    assert!(services.catalog.view().all::<Alerts>().unwrap().is_empty());

    assert!(build_at(24 + 9).await.build.is_incremental());
    assert_eq!(lake.numbers(&stream, None, "SELECT sum(n) FROM gold.ranks").await, [5_008]);
    let days = "SELECT sum(n) FROM gold.ranks__days GROUP BY as_of_date ORDER BY as_of_date";
    assert_eq!(lake.numbers(&stream, None, days).await, [5_002, 5_008]);
}
