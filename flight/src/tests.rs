//! Tests of the service over TCP with the Rust Flight SQL client.
#![expect(clippy::unwrap_used, clippy::panic, reason = "tests")]

use std::sync::Arc;

use arrow_array::cast::AsArray;
use arrow_array::types::Int64Type;
use arrow_array::{Int64Array, RecordBatch, StringArray};
use arrow_flight::sql::client::FlightSqlServiceClient;
use arrow_flight::sql::{CommandGetDbSchemas, CommandGetPrimaryKeys, CommandGetTables, SqlInfo};
use arrow_flight::{
    Action, CancelFlightInfoRequest, FlightDescriptor, FlightEndpoint, FlightInfo,
    RenewFlightEndpointRequest,
};
use arrow_schema::{DataType, Field, Schema, SchemaRef};
use futures::TryStreamExt;
use lakewright_proto::{Error, ErrorCode, TenantId, UserId, async_impl};
use prost::Message;
use tonic::transport::Channel;
use tonic::transport::server::TcpIncoming;
use uuid::Uuid;

use crate::execution::ticket::{Claims, NEVER, TICKET_LIFE, Use, now, open, sign};
use crate::{Authenticate, FlightLimits, FlightParts, Key, KeyRing, ReadBarrier, SqlUser, serve};

#[path = "../../storage/query/src/tests/fixture.rs"]
#[expect(dead_code, reason = "shared with the query crate; a feature would build it twice")]
mod fixture;
mod tickets;

use fixture::{Lake, TenantLake};

struct Ring;

impl KeyRing for Ring {
    fn current(&self) -> (u32, Key) {
        (2, [2; 32])
    }
    fn get(&self, id: u32) -> Option<Key> {
        matches!(id, 1 | 2).then(|| [id as u8; 32])
    }
}

/// Users by token: `token-SLUG` is ann of that tenant.
struct Users(Vec<SqlUser>);

impl Authenticate for Users {
    fn login(&self, _: &str, user: Option<&str>, token: &str) -> Result<SqlUser, Error> {
        let by_token = self.0.iter().find(|s| format!("token-{}", s.slug) == token).cloned();
        let by_user = by_token.filter(|s| {
            user.is_none_or(|u| u == s.principal || u == format!("{}/{}", s.slug, s.principal))
        });
        by_user.ok_or_else(|| Error::new(ErrorCode::Unauthenticated, "the token is not known"))
    }
}

/// A node that is always up to date.
struct Alone;

#[async_impl]
impl ReadBarrier for Alone {
    async fn catch_up(&self) -> Result<(), Error> {
        Ok(())
    }

    async fn admit_read(&self) -> Result<bool, Error> {
        Ok(true)
    }
}

fn schema() -> SchemaRef {
    Arc::new(Schema::new(vec![
        Field::new("_version", DataType::Int64, false),
        Field::new("id", DataType::Int64, false),
        Field::new("title", DataType::Utf8, true),
    ]))
}

fn rows(n: i64) -> RecordBatch {
    let ids = Int64Array::from_iter_values(0..n);
    let titles = StringArray::from_iter_values((0..n).map(|i| format!("t{i}")));
    RecordBatch::try_new(
        schema(),
        vec![Arc::new(Int64Array::from(vec![1; n as usize])), Arc::new(ids), Arc::new(titles)],
    )
    .unwrap()
}

struct World {
    lake: Lake,
    acme: TenantLake,
    address: std::net::SocketAddr,
    stop: Option<tokio::sync::oneshot::Sender<()>>,
    server: Option<tokio::task::JoinHandle<Result<(), Error>>>,
}

type Client = FlightSqlServiceClient<Channel>;

impl World {
    async fn new(limits: FlightLimits) -> Self {
        let lake = Lake::new().await;
        let mut acme = lake.tenant("acme", schema()).await;
        lake.add(&mut acme, &rows(1_000), 100, (0, 0)).await;
        let mut globex = lake.tenant("globex", schema()).await;
        lake.add(&mut globex, &rows(7), 100, (0, 0)).await;
        let user = |t: &TenantLake| SqlUser {
            tenant_id: t.id,
            slug: t.slug.clone(),
            principal: format!("ann@{}.com", t.slug),
            user_id: UserId(Uuid::from_u128(t.id.0.as_u128() ^ 1)),
            ..session()
        };
        let auth = Arc::new(Users(vec![user(&acme), user(&globex)]));
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let (stop, stopped) = tokio::sync::oneshot::channel();
        let parts = FlightParts {
            node: Default::default(),
            nodes: None,
            in_progress: Default::default(),
            engine: lake.engine.clone(),
            current: Arc::new(Alone),
            proxies: Default::default(),
            writing: None,
            auth,
            keys: Arc::new(Ring),
            tables: None,
            limits,
        };
        let server = tokio::spawn(serve(TcpIncoming::from(listener), parts.into(), async move {
            drop(stopped.await)
        }));
        Self { lake, acme, address, stop: Some(stop), server: Some(server) }
    }

    async fn client(&self, token: &str) -> Client {
        let channel = Channel::from_shared(format!("http://{}", self.address))
            .unwrap()
            .connect()
            .await
            .unwrap();
        let mut client = FlightSqlServiceClient::new(channel);
        client.set_token(token.to_owned());
        client
    }

    async fn acme(&self) -> Client {
        self.client("token-acme").await
    }
}

async fn fetch(
    client: &mut Client,
    info: FlightInfo,
) -> arrow_flight::error::Result<Vec<RecordBatch>> {
    let ticket = info.endpoint[0].ticket.clone().unwrap();
    client.do_get(ticket).await?.try_collect().await
}

async fn query(client: &mut Client, sql: &str) -> arrow_flight::error::Result<Vec<RecordBatch>> {
    let info = client.execute(sql.to_owned(), None).await?;
    assert!(info.endpoint[0].location.is_empty());
    // The FlightInfo schema also has column metadata for drivers.
    let plain = |s: &Schema| {
        s.fields()
            .iter()
            .map(|f| f.as_ref().clone().with_metadata(Default::default()))
            .collect::<Vec<_>>()
    };
    let schema = info.clone().try_decode_schema().unwrap();
    let batches = fetch(client, info).await?;
    for b in &batches {
        assert_eq!(plain(&b.schema()), plain(&schema), "the result must match the plan's schema");
    }
    Ok(batches)
}

fn count(batches: &[RecordBatch]) -> i64 {
    batches[0].column(0).as_primitive::<Int64Type>().value(0)
}

fn total(batches: &[RecordBatch]) -> usize {
    batches.iter().map(RecordBatch::num_rows).sum()
}

#[tokio::test]
async fn statements_metadata_and_graceful_shutdown() {
    let mut w = World::new(FlightLimits::default()).await;
    let mut c = w.acme().await;
    let all = query(&mut c, "SELECT * FROM opportunity ORDER BY id").await.unwrap();
    assert_eq!((total(&all), all[0].num_columns()), (1_000, 2));
    assert_eq!(
        count(&query(&mut c, "SELECT count(*) FROM acme.silver.opportunity").await.unwrap()),
        1_000
    );

    let info = c.get_catalogs().await.unwrap();
    assert_eq!(fetch(&mut c, info).await.unwrap()[0].column(0).as_string::<i32>().value(0), "acme");
    let info = c
        .get_db_schemas(CommandGetDbSchemas { catalog: None, db_schema_filter_pattern: None })
        .await
        .unwrap();
    assert_eq!(total(&fetch(&mut c, info).await.unwrap()), 6);
    let tables = CommandGetTables {
        catalog: None,
        db_schema_filter_pattern: Some("silver".into()),
        table_name_filter_pattern: None,
        table_types: vec![],
        include_schema: true,
    };
    let info = c.get_tables(tables).await.unwrap();
    assert_eq!(total(&fetch(&mut c, info).await.unwrap()), 2);
    let info = c.get_table_types().await.unwrap();
    assert_eq!(total(&fetch(&mut c, info).await.unwrap()), 4);
    let info = c.get_sql_info(vec![SqlInfo::FlightSqlServerName]).await.unwrap();
    assert_eq!(total(&fetch(&mut c, info).await.unwrap()), 1);
    let info = c
        .get_primary_keys(CommandGetPrimaryKeys {
            catalog: None,
            db_schema: None,
            table: "opportunity".into(),
        })
        .await
        .unwrap();
    assert_eq!(total(&fetch(&mut c, info).await.unwrap()), 0);
    let info = c
        .get_xdbc_type_info(arrow_flight::sql::CommandGetXdbcTypeInfo { data_type: None })
        .await
        .unwrap();
    assert!(total(&fetch(&mut c, info).await.unwrap()) > 5);

    let command = arrow_flight::sql::CommandStatementQuery {
        query: "SELECT id FROM opportunity".into(),
        transaction_id: None,
    };
    let descriptor = FlightDescriptor::new_cmd(
        arrow_flight::sql::ProstMessageExt::as_any(&command).encode_to_vec(),
    );
    let mut request = tonic::Request::new(descriptor);
    request.metadata_mut().insert("authorization", "Bearer token-acme".parse().unwrap());
    let got: Schema =
        (&c.inner_mut().get_schema(request).await.unwrap().into_inner()).try_into().unwrap();
    assert_eq!(got.fields().len(), 1);

    drop(c);
    w.stop.take().unwrap().send(()).unwrap();
    w.server.take().unwrap().await.unwrap().unwrap();
}

#[tokio::test]
async fn prepared_statements_with_and_without_parameters() {
    let w = World::new(FlightLimits::default()).await;
    let mut c = w.acme().await;
    let mut plain = c.prepare("SELECT count(*) FROM opportunity".into(), None).await.unwrap();
    assert_eq!(plain.dataset_schema().unwrap().fields().len(), 1);
    let info = plain.execute().await.unwrap();
    assert_eq!(count(&fetch(&mut c, info).await.unwrap()), 1_000);
    plain.close().await.unwrap();
    let mut bound = c
        .prepare("SELECT id FROM opportunity WHERE id = ? AND title = ?".into(), None)
        .await
        .unwrap();
    assert_eq!(bound.parameter_schema().unwrap().fields().len(), 2);
    let fields =
        vec![Field::new("a", DataType::Int64, true), Field::new("b", DataType::Utf8, true)];
    let columns: Vec<arrow_array::ArrayRef> =
        vec![Arc::new(Int64Array::from(vec![41])), Arc::new(StringArray::from(vec!["t41"]))];
    bound
        .set_parameters(RecordBatch::try_new(Arc::new(Schema::new(fields)), columns).unwrap())
        .unwrap();
    let info = bound.execute().await.unwrap();
    assert_eq!(count(&fetch(&mut c, info).await.unwrap()), 41);
    let e =
        c.execute_update("DELETE FROM opportunity".into(), None).await.err().unwrap().to_string();
    assert!(e.contains("read-only"), "{e}");
}

#[tokio::test]
async fn callers_are_authenticated_and_tenants_are_isolated() {
    let w = World::new(FlightLimits::default()).await;
    let mut c = w.client("token-nobody").await;
    let e = c.execute("SELECT 1".into(), None).await.err().unwrap().to_string();
    assert!(e.contains("the token is not known"), "{e}");
    assert!(c.get_catalogs().await.is_err());
    c.clear_token();
    assert!(c.execute("SELECT 1".into(), None).await.is_err());
    assert!(c.handshake("ann@acme.com", "wrong").await.is_err());
    c.handshake("acme/ann@acme.com", "token-acme").await.unwrap();
    assert_eq!(count(&query(&mut c, "SELECT count(*) FROM opportunity").await.unwrap()), 1_000);
    let e =
        query(&mut c, "SELECT * FROM globex.silver.opportunity").await.err().unwrap().to_string();
    assert!(e.contains("not found"), "{e}");

    let info = c.execute("SELECT count(*) FROM opportunity".into(), None).await.unwrap();
    let mut other = w.client("token-globex").await;
    let e = fetch(&mut other, info).await.err().unwrap().to_string();
    assert!(e.contains("another user"), "{e}");
    assert_eq!(count(&query(&mut other, "SELECT count(*) FROM opportunity").await.unwrap()), 7);
}

#[tokio::test]
async fn a_ticket_reads_the_version_it_was_planned_at() {
    let mut w = World::new(FlightLimits::default()).await;
    let mut c = w.acme().await;
    let info = c.execute("SELECT count(*) FROM opportunity".into(), None).await.unwrap();
    w.lake.add(&mut w.acme, &rows(10), 100, (0, 0)).await;
    assert_eq!(count(&fetch(&mut c, info.clone()).await.unwrap()), 1_000);
    assert_eq!(count(&query(&mut c, "SELECT count(*) FROM opportunity").await.unwrap()), 1_010);
    assert_eq!(count(&fetch(&mut c, info).await.unwrap()), 1_000, "a ticket can be read again");
}

#[tokio::test]
async fn eight_sessions_at_once() {
    let w = World::new(FlightLimits::default()).await;
    let sessions = (0..8).map(|i| {
        let slug = if i % 2 == 0 { "acme" } else { "globex" };
        let w = &w;
        async move {
            let mut c = w.client(&format!("token-{slug}")).await;
            for _ in 0..5 {
                let n = total(&query(&mut c, "SELECT * FROM opportunity").await.unwrap());
                assert_eq!(n, if slug == "acme" { 1_000 } else { 7 });
            }
        }
    });
    futures::future::join_all(sessions).await;
}

#[tokio::test]
async fn a_query_is_cancelled_and_too_many_are_refused() {
    let strict = FlightLimits { queued_per_tenant: 0, idle_per_tenant: 0, ..Default::default() };
    let w = World::new(FlightLimits { queries_per_tenant: 1, ..strict }).await;
    let mut c = w.acme().await;
    let endless = "SELECT a.id FROM opportunity a, opportunity b, opportunity c";
    let info = c.execute(endless.into(), None).await.unwrap();
    let mut stream = c.do_get(info.endpoint[0].ticket.clone().unwrap()).await.unwrap();
    assert!(stream.try_next().await.unwrap().is_some());
    let e = query(&mut c, "SELECT 1").await.err().unwrap().to_string();
    assert!(e.contains("limit of 1 concurrent queries"), "{e}");
    let cancel = CancelFlightInfoRequest { info: Some(info.clone()) }.encode_to_vec();
    let mut answered =
        c.do_action(tonic::Request::new(Action::new("CancelFlightInfo", cancel))).await.unwrap();
    assert!(answered.message().await.unwrap().is_some());
    let ended = loop {
        match stream.try_next().await {
            Ok(Some(_)) => {}
            other => break other,
        }
    };
    assert!(ended.err().unwrap().to_string().contains("cancelled"));
    drop(stream);
    assert!(fetch(&mut c, info).await.is_err(), "a cancelled query does not begin again");
}

/// Builds a request authenticated as acme.
fn authed<T>(message: T) -> tonic::Request<T> {
    let mut request = tonic::Request::new(message);
    request.metadata_mut().insert("authorization", "Bearer token-acme".parse().unwrap());
    request
}

/// Returns whether a Unix time is one ticket lifetime from now, within a minute.
fn expires_on_time(at: Option<i64>) -> bool {
    at.is_some_and(|second| (second - (now() + TICKET_LIFE) / 1_000_000).abs() < 60)
}

#[tokio::test(flavor = "multi_thread")]
async fn tickets_and_polls_report_their_expiry() {
    let w = World::new(FlightLimits::default()).await;
    let mut c = w.acme().await;
    let mut info = c.execute("SELECT count(*) FROM opportunity".into(), None).await.unwrap();
    let endpoint = info.endpoint.remove(0);
    assert!(expires_on_time(endpoint.expiration_time.map(|t| t.seconds)), "{endpoint}");
    let renew =
        RenewFlightEndpointRequest::new(FlightEndpoint { expiration_time: None, ..endpoint })
            .encode_to_vec();
    let mut renewed =
        c.do_action(tonic::Request::new(Action::new("RenewFlightEndpoint", renew))).await.unwrap();
    let renewed = FlightEndpoint::decode(renewed.message().await.unwrap().unwrap().body).unwrap();
    assert!(expires_on_time(renewed.expiration_time.map(|t| t.seconds)), "{renewed}");

    let poll = |sql: &str| {
        let command =
            arrow_flight::sql::CommandStatementQuery { query: sql.into(), transaction_id: None };
        authed(FlightDescriptor::new_cmd(
            arrow_flight::sql::ProstMessageExt::as_any(&command).encode_to_vec(),
        ))
    };
    let done = c.inner_mut().poll_flight_info(poll("SELECT 1")).await.unwrap().into_inner();
    assert!(done.flight_descriptor.is_none() && done.expiration_time.is_none(), "{done}");
    let endless = "SELECT sum(a.id + b.id + c.id + d.id) FROM opportunity a, opportunity b, opportunity c, opportunity d";
    let first = c.inner_mut().poll_flight_info(poll(endless)).await.unwrap().into_inner();
    assert!(expires_on_time(first.expiration_time.map(|t| t.seconds)), "{first}");
    let again = authed(first.flight_descriptor.unwrap());
    let second = c.inner_mut().poll_flight_info(again).await.unwrap().into_inner();
    assert!(
        second.expiration_time.as_ref().map(|t| (t.seconds, t.nanos))
            > first.expiration_time.map(|t| (t.seconds, t.nanos))
    );
    let cancel = CancelFlightInfoRequest { info: second.info }.encode_to_vec();
    assert!(
        c.do_action(tonic::Request::new(Action::new("CancelFlightInfo", cancel)))
            .await
            .unwrap()
            .message()
            .await
            .unwrap()
            .is_some()
    );
}

fn session() -> SqlUser {
    SqlUser {
        tenant_id: TenantId(Uuid::from_u128(1)),
        slug: "acme".into(),
        principal: "ann@acme.com".into(),
        user_id: UserId(Uuid::from_u128(2)),
        hidden: Vec::new(),
        client: Default::default(),
        plan: Default::default(),
        rights: None,
        may_send: false,
        is_stale: false,
        may_write: false,
        previewer: None,
    }
}
