//! Tests for session information, `pg_catalog`, `information_schema` and time zones.

use arrow::util::display::{ArrayFormatter, FormatOptions};
use datafusion::common::ScalarValue;

use super::*;
use crate::{SessionRequest, SessionSettings};

/// Runs a query and formats its rows as strings, with NULL as the empty string.
async fn texts_as(
    lake: &Lake,
    t: &TenantLake,
    request: SessionRequest<'_>,
    sql: &str,
) -> Vec<Vec<String>> {
    let session = lake.engine.open(t.id, request).unwrap();
    let batches = session.collect(sql).await.unwrap_or_else(|e| panic!("{sql}: {e}"));
    let options = FormatOptions::default();
    let row = |b: &RecordBatch, at: usize| {
        let cell = |c: &arrow_array::ArrayRef| {
            ArrayFormatter::try_new(c, &options).unwrap().value(at).to_string()
        };
        b.columns().iter().map(cell).collect()
    };
    batches.iter().flat_map(|b| (0..b.num_rows()).map(move |at| row(b, at))).collect()
}

fn ann() -> SessionSettings {
    SessionSettings { user: "ann@acme.com".into(), ..SessionSettings::default() }
}

async fn texts(lake: &Lake, t: &TenantLake, sql: &str) -> Vec<Vec<String>> {
    texts_as(
        lake,
        t,
        SessionRequest { session_settings: ann(), hidden: &[], ..SessionRequest::default() },
        sql,
    )
    .await
}

#[tokio::test]
async fn session_functions_return_the_user_catalog_and_schema() {
    let (lake, t, _) = acme().await;
    let sql = "SELECT current_database(), current_catalog, current_schema(), current_schema, current_user, session_user, current_role, user";
    let ann = "ann@acme.com";
    assert_eq!(texts(&lake, &t, sql).await, [["acme", "acme", "gold", "gold", ann, ann, ann, ann]]);
    assert_eq!(
        columns(&lake, &t, "SELECT current_database(), current_user, user, version()").await,
        ["current_database", "current_user", "user", "version"]
    );
    let first = SessionRequest {
        first: Some(lakewright_proto::Layer::Silver),
        ..SessionRequest::default()
    };
    let sql = "SELECT current_schema(), 'silver' = ANY(current_schemas(false)), (current_schemas(true))[1], current_setting('search_path')";
    assert_eq!(
        texts_as(&lake, &t, first, sql).await,
        [["silver", "true", "pg_catalog", "silver, gold, platinum, system, bronze"]]
    );
    assert_eq!(texts(&lake, &t, "SHOW TIME ZONE").await, [["UTC"]]);
    assert_eq!(
        columns(&lake, &t, "SHOW TRANSACTION ISOLATION LEVEL").await,
        ["transaction_isolation"]
    );
    let sql = r#"SELECT user, upper(user), "user", t.user, localtimestamp = now()::timestamp
        FROM (SELECT 'bo' AS user) t WHERE user = current_user"#;
    assert_eq!(texts(&lake, &t, sql).await, [[ann, "ANN@ACME.COM", "bo", "bo", "true"]]);
    let sql = "SELECT user, localtimestamp FROM (SELECT 1) t";
    assert_eq!(columns(&lake, &t, sql).await, ["user", "localtimestamp"]);
}

#[tokio::test]
async fn every_metadata_table_can_be_read() {
    let (lake, t, _) = acme().await;
    for schema in ["pg_catalog", "information_schema"] {
        let all = texts(
            &lake,
            &t,
            &format!("SELECT relname FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE nspname = '{schema}'"),
        )
        .await;
        assert!(all.len() > 7, "{all:?}");
        for name in all.iter().flatten() {
            texts(&lake, &t, &format!("SELECT * FROM {schema}.{name}")).await;
        }
    }
    for table in ["df_settings", "routines", "parameters"] {
        assert!(
            ints(&lake, &t, &format!("SELECT count(*) FROM information_schema.{table}")).await[0]
                > 10
        );
    }
    assert!(texts(&lake, &t, "SHOW ALL").await.len() > 10);
}

#[tokio::test]
async fn metadata_lists_system_columns_last() {
    let (lake, t, _) = acme().await;
    let expected = ["id", "title", "_version", "_partition_at", "_extra"];
    let names = |rows: Vec<Vec<String>>| rows.into_iter().flatten().collect::<Vec<_>>();
    let sql = "SELECT COLUMN_NAME FROM INFORMATION_SCHEMA.COLUMNS WHERE TABLE_NAME = 'opportunity' ORDER BY ORDINAL_POSITION";
    assert_eq!(names(texts(&lake, &t, sql).await), expected);
    let sql = "SELECT attname FROM pg_attribute WHERE attrelid = 'silver.opportunity'::regclass AND attnum > 0 AND NOT attisdropped ORDER BY attnum";
    assert_eq!(names(texts(&lake, &t, sql).await), expected);
    let sql = "SELECT data_type, udt_name, ordinal_position FROM \"INFORMATION_SCHEMA\".\"COLUMNS\" WHERE table_name = 'opportunity' AND column_name = 'id'";
    assert_eq!(texts(&lake, &t, sql).await, [["Int64", "int8", "1"]]);
    // `SELECT *` keeps the stored column order.
    assert_eq!(
        columns(&lake, &t, "SELECT _version, * FROM opportunity").await,
        ["_version", "_extra", "id", "title"]
    );
}

#[tokio::test]
async fn editor_introspection_queries_succeed() {
    let (lake, t, _) = acme().await;
    let mut wrong = Vec::new();
    for (sql, expected) in [
        // Schemas and their descriptions.
        (
            "SELECT n.oid, n.*, d.description FROM pg_catalog.pg_namespace n LEFT OUTER JOIN pg_catalog.pg_description d
               ON d.objoid = n.oid AND d.objsubid = 0 AND d.classoid = 'pg_namespace'::regclass WHERE nspname = 'silver'",
            None,
        ),
        // psql's table lookup by pattern.
        (
            "SELECT n.nspname, c.relname FROM pg_catalog.pg_class c LEFT JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
               WHERE c.relname OPERATOR(pg_catalog.~) '^(opportunity)$' COLLATE pg_catalog.default AND pg_catalog.pg_table_is_visible(c.oid)",
            Some(vec!["silver", "opportunity"]),
        ),
        // Its columns.
        (
            "SELECT a.attname, pg_catalog.format_type(a.atttypid, a.atttypmod), a.attnotnull, a.attidentity,
                    (SELECT pg_catalog.pg_get_expr(d.adbin, d.adrelid, true) FROM pg_catalog.pg_attrdef d
                      WHERE d.adrelid = a.attrelid AND d.adnum = a.attnum AND a.atthasdef)
               FROM pg_catalog.pg_attribute a WHERE a.attrelid = 'opportunity'::regclass AND a.attnum = 1",
            Some(vec!["id", "bigint", "false", "", ""]),
        ),
        // Tables with their kinds, owners and rows.
        (
            "SELECT CASE c.relkind WHEN 'r' THEN 'table' WHEN 'v' THEN 'view' END, pg_catalog.pg_get_userbyid(c.relowner), s.n_live_tup
               FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace LEFT JOIN pg_stat_user_tables s ON s.relid = c.oid
               WHERE c.relkind IN ('r', 'p', 'v', 'm', 'f') AND n.nspname !~ '^pg_' AND c.relname = 'opportunity'",
            Some(vec!["table", "ann@acme.com", "1100"]),
        ),
        // Privileges.
        (
            "SELECT has_table_privilege(current_user, '\"silver\".\"opportunity\"', 'SELECT'), has_table_privilege('silver.opportunity', 'delete'),
                    has_schema_privilege('silver', 'usage'), has_table_privilege('nothing', 'select')",
            Some(vec!["true", "false", "true", ""]),
        ),
        ("SELECT datname, pg_encoding_to_char(encoding) FROM pg_database WHERE datname = current_database()", Some(vec!["acme", "UTF8"])),
        ("SELECT rolname FROM pg_catalog.pg_roles", Some(vec!["ann@acme.com"])),
        ("SELECT 'opportunity'::regclass::text, ('opportunity'::regclass::oid)::regclass, 'bigint'::regtype::oid", Some(vec!["opportunity", "opportunity", "20"])),
        ("SELECT setting FROM pg_settings WHERE name = 'standard_conforming_strings'", Some(vec!["on"])),
        ("SELECT count(*) FROM pg_type t JOIN pg_type e ON t.typelem = e.oid WHERE t.typname = '_int8' AND e.typname = 'int8'", Some(vec!["1"])),
        ("SELECT quote_ident('My table'), quote_ident('plain')", Some(vec!["\"My table\"", "plain"])),
    ] {
        let session = lake.engine.open(t.id, SessionRequest { session_settings: ann(), ..SessionRequest::default() }).unwrap();
        if let Err(e) = session.collect(sql).await {
            wrong.push(format!("{sql}: {e}"));
            continue;
        }
        let rows = texts(&lake, &t, sql).await;
        if rows.len() != 1 || expected.as_ref().is_some_and(|expected| rows[0] != *expected) {
            wrong.push(format!("{sql} returned {rows:?}, expected {expected:?}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    let e = failure(&lake, &t, "SELECT 'nothing'::regclass").await;
    assert!(e.message.contains("nothing"), "{e}");
}

#[tokio::test]
async fn metadata_omits_hidden_tables_and_other_tenants() {
    let (lake, t, _) = acme().await;
    lake.tenant("globex", Arc::new(Schema::new(vec![Field::new("secret", DataType::Utf8, true)])))
        .await;
    let hidden = SessionRequest { hidden: &["users", "audit"], ..SessionRequest::default() };
    for sql in [
        "SELECT table_name FROM information_schema.tables WHERE table_name IN ('users', 'audit')",
        "SELECT column_name FROM information_schema.columns WHERE table_name = 'audit' OR column_name = 'secret'",
        "SELECT relname FROM pg_class WHERE relname IN ('users', 'audit')",
        "SELECT attname FROM pg_attribute WHERE attname = 'secret'",
        "SELECT 1 FROM pg_tables WHERE to_regclass('system.users') IS NOT NULL OR has_table_privilege('system.audit', 'select')",
    ] {
        assert!(texts_as(&lake, &t, hidden.clone(), sql).await.is_empty(), "{sql}");
    }
    assert_eq!(
        texts(&lake, &t, "SELECT count(*) FROM pg_class WHERE relname IN ('users', 'audit')").await,
        [["2"]]
    );
}

#[tokio::test]
async fn show_and_describe_statements_succeed() {
    let (lake, t, _) = acme().await;
    assert!(
        texts(&lake, &t, "SHOW TABLES")
            .await
            .iter()
            .any(|row| row[1..] == ["silver", "opportunity", "BASE TABLE"])
    );
    assert_eq!(texts(&lake, &t, "SHOW TABLES FROM silver LIKE 'opp%s'").await.len(), 1);
    assert_eq!(texts(&lake, &t, "SHOW COLUMNS FROM silver.opportunity").await.len(), 5);
    assert_eq!(texts(&lake, &t, "DESCRIBE opportunity").await.len(), 5);
    assert_eq!(texts(&lake, &t, "SHOW SCHEMAS").await.len(), 6);
    for sql in [
        "SELECT * FROM system.passport()",
        "SELECT current_user, * FROM pg_class",
        "SHOW search_path",
        "SELECT 'opportunity'::regclass",
    ] {
        assert!(!texts(&lake, &t, &format!("EXPLAIN {sql}")).await.is_empty(), "{sql}");
    }
    let e = failure(&lake, &t, "CREATE TEMPORARY TABLE x AS SELECT 1 AS col").await;
    assert!(
        e.code == ErrorCode::InvalidArgument
            && e.message.contains("WITH")
            && e.message.contains("read-only"),
        "{e}"
    );
}

#[tokio::test]
async fn date_calculations_use_the_session_time_zone() {
    let lake = Lake::new().await;
    let utc = DataType::Timestamp(TimeUnit::Microsecond, Some("UTC".into()));
    let schema: SchemaRef = Arc::new(Schema::new(vec![
        Field::new("id", DataType::Int64, true),
        Field::new("at", utc, true),
    ]));
    let mut t = lake.tenant("acme", schema.clone()).await;
    // 22:30 and 23:30 UTC on 31 January 2026. In Berlin, the second is in February.
    let at = [1_769_898_600_000_000, 1_769_902_200_000_000];
    let batch = RecordBatch::try_new(
        schema,
        vec![
            Arc::new(Int64Array::from(vec![1, 2])),
            Arc::new(TimestampMicrosecondArray::from(at.to_vec()).with_timezone("UTC")),
        ],
    );
    lake.add(&mut t, &batch.unwrap(), 10, (0, 1)).await;
    let request = |zone: Option<&str>| {
        let session_settings =
            SessionSettings { zone: zone.map(Into::into), ..SessionSettings::default() };
        SessionRequest { session_settings, now_us: Some(at[1]), ..SessionRequest::default() }
    };
    let mut wrong = Vec::new();
    // Each query with PostgreSQL's results in UTC and in Berlin.
    for (sql, in_utc, in_berlin) in [
        ("SELECT at::date FROM opportunity WHERE id = 2", "2026-01-31", "2026-02-01"),
        (
            "SELECT to_timestamp('2026-07-0' || id, 'YYYY-MM-DD') FROM opportunity WHERE id = 2",
            "2026-07-02T00:00:00Z",
            "2026-07-02T00:00:00+02:00",
        ),
        ("SELECT CURRENT_DATE", "2026-01-31", "2026-02-01"),
        ("SELECT now()::date", "2026-01-31", "2026-02-01"),
        (
            "SELECT at::timestamp FROM opportunity WHERE id = 2",
            "2026-01-31T23:30:00",
            "2026-02-01T00:30:00",
        ),
        (
            "SELECT at FROM opportunity WHERE id = 2",
            "2026-01-31T23:30:00Z",
            "2026-02-01T00:30:00+01:00",
        ),
        (
            "SELECT date_trunc('month', at) FROM opportunity WHERE id = 2",
            "2026-01-01T00:00:00Z",
            "2026-02-01T00:00:00+01:00",
        ),
        (
            "SELECT date_trunc('day', at)::date FROM opportunity WHERE id = 2",
            "2026-01-31",
            "2026-02-01",
        ),
        ("SELECT extract(month FROM at)::int FROM opportunity WHERE id = 2", "1", "2"),
        ("SELECT count(*) FROM opportunity WHERE at >= '2026-02-01'", "0", "1"),
        ("SELECT count(*) FROM opportunity WHERE at >= date '2026-02-01'", "0", "1"),
        ("SELECT count(*) FROM opportunity WHERE at >= timestamp '2026-02-01 00:00:00'", "0", "1"),
        ("SELECT count(*) FROM opportunity WHERE at >= '2026-02-01 00:00:00Z'", "0", "0"),
        ("SELECT count(*) FROM opportunity WHERE at::date = '2026-02-01'", "0", "1"),
        (
            "SELECT count(*) FROM opportunity WHERE at BETWEEN '2026-02-01' AND '2026-02-02'",
            "0",
            "1",
        ),
        ("SELECT count(*) FROM opportunity WHERE at::date IN (date '2026-02-01')", "0", "1"),
        ("SELECT count(DISTINCT at::date) FROM opportunity", "1", "2"),
        (
            "SELECT '2026-02-01 00:30:00'::timestamptz = at FROM opportunity WHERE id = 2",
            "false",
            "true",
        ),
        (
            "SELECT to_char(at, 'YYYY-MM-DD HH24:MI') FROM opportunity WHERE id = 2",
            "2026-01-31 23:30",
            "2026-02-01 00:30",
        ),
        (
            "SELECT to_char(at, 'HH24:MI TZ') FROM opportunity WHERE id = 2",
            "23:30 UTC",
            "00:30 CET",
        ),
        ("SELECT max(at)::date FROM opportunity", "2026-01-31", "2026-02-01"),
        (
            "SELECT coalesce(at, now())::date FROM opportunity WHERE id = 2",
            "2026-01-31",
            "2026-02-01",
        ),
        (
            "SELECT (CASE WHEN id = 2 THEN at ELSE now() END)::date FROM opportunity WHERE id = 2",
            "2026-01-31",
            "2026-02-01",
        ),
        (
            "SELECT max(d)::date FROM (SELECT at AS d FROM opportunity UNION ALL SELECT now()) t",
            "2026-01-31",
            "2026-02-01",
        ),
        (
            "SELECT a.at::date FROM opportunity a JOIN opportunity b USING (at) WHERE a.id = 2",
            "2026-01-31",
            "2026-02-01",
        ),
        (
            "SELECT (at + interval '1 day')::date FROM opportunity WHERE id = 2",
            "2026-02-01",
            "2026-02-02",
        ),
        ("SELECT count(*) FROM opportunity WHERE at IN (date '2026-02-01')", "0", "0"),
        ("SELECT count(*) FROM opportunity WHERE at > ANY(SELECT date '2026-02-01')", "0", "1"),
        (
            "SELECT greatest(at, date '2026-01-01')::date FROM opportunity WHERE id = 2",
            "2026-01-31",
            "2026-02-01",
        ),
        (
            "SELECT count(*) FROM opportunity a JOIN (SELECT date '2026-02-01' AS day) d ON a.at >= d.day",
            "0",
            "1",
        ),
        (
            "SELECT count(*) FROM system.runs WHERE started_at::date = CURRENT_DATE + 100000",
            "0",
            "0",
        ),
    ] {
        for (zone, expected) in [(None, in_utc), (Some("Europe/Berlin"), in_berlin)] {
            let got = lake.engine.open(t.id, request(zone)).unwrap().collect(sql).await;
            let got = if got.is_err() {
                format!("{got:?}")
            } else {
                texts_as(&lake, &t, request(zone), sql).await.concat().join(" ")
            };
            if got != expected {
                wrong.push(format!("{sql} in {zone:?} returned {got}, expected {expected}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    // The time zone does not affect file pruning.
    let (lake, t, _) = acme().await;
    let sql = "EXPLAIN SELECT id FROM opportunity WHERE _partition_at >= to_timestamp_micros(1050)";
    for zone in [None, Some("Europe/Berlin")] {
        let text = texts_as(&lake, &t, request(zone), sql).await.concat().join(" ");
        assert_eq!(text.matches(".parquet").count(), 1, "{text}");
    }
}

#[tokio::test]
async fn parameters_use_the_session_time_zone() {
    let (lake, t, _) = acme().await;
    let at = "timestamptz '2026-01-31 23:30:00Z'";
    let wall =
        |text: &str| text.parse::<chrono::NaiveDateTime>().unwrap().and_utc().timestamp_micros();
    for (value, in_berlin) in [
        (ScalarValue::Date32(Some(20_485)), 1),
        (ScalarValue::from("2026-02-01"), 1),
        (ScalarValue::TimestampMicrosecond(Some(wall("2026-02-01T00:00:00")), None), 1),
        (
            ScalarValue::TimestampMicrosecond(
                Some(wall("2026-02-01T00:00:00")),
                Some("UTC".into()),
            ),
            0,
        ),
    ] {
        for (zone, expected) in [(None, 0), (Some("Europe/Berlin".into()), in_berlin)] {
            let request = SessionRequest {
                session_settings: SessionSettings { zone, ..SessionSettings::default() },
                ..SessionRequest::default()
            };
            let session = lake.engine.open(t.id, request).unwrap();
            let sql = format!("SELECT count(*) FROM (SELECT {at} AS at) t WHERE at >= ?");
            let planned = session.plan(&sql).await.unwrap().bind(vec![value.clone()]).unwrap();
            let got: Vec<RecordBatch> =
                futures::TryStreamExt::try_collect(session.run(planned).await.unwrap())
                    .await
                    .unwrap();
            assert_eq!(
                got[0].column(0).as_primitive::<Int64Type>().value(0),
                expected,
                "{value:?}"
            );
        }
    }
}

#[tokio::test]
async fn a_zone_may_be_an_offset() {
    let (lake, t, _) = acme().await;
    let session_settings =
        SessionSettings { zone: Some("+05:30".into()), ..SessionSettings::default() };
    let request = SessionRequest { session_settings, ..SessionRequest::default() };
    let offset = texts_as(
        &lake,
        &t,
        request,
        "SELECT timestamptz '2026-01-31 18:30:00Z'::date, current_setting('timezone')",
    )
    .await;
    assert_eq!(offset, [["2026-02-01", "<+05:30>-05:30"]]);
}
