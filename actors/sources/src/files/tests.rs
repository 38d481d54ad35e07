//! Tests of the records, positions and notices that the connector produces.
#![expect(clippy::unwrap_used, clippy::panic, reason = "tests")]

mod appends;
mod bad;
mod bookmarks;
mod formats;
mod layouts;
mod links;
mod remote;
mod skips;
mod snapshots;
mod units;
mod unread;
mod uploads;

use std::path::Path;
use std::sync::Arc;

use arrow_array::Array;
use async_trait::async_trait;
use lakewright_catalog::records::{QuotaGrant, QuotaRequest, RunScope};
use lakewright_connector::access::SourceReach;
use lakewright_connector::*;
use lakewright_proto::{SourcePosition, TenantId};
use lakewright_storage::object::Store;
use serde_json::{Value, json};

use super::FilesKind;

/// The accumulated output of a reader.
#[derive(Debug, Default)]
struct Output {
    payloads: Vec<Vec<u8>>,
    locations: Vec<String>,
    oversize: Vec<OversizeRecord>,
    notices: Vec<SourceNotice>,
    position: Option<SourcePosition>,
    headers: Vec<Option<Vec<String>>>,
    positions: Vec<SourcePosition>,
    unread: Vec<String>,
}

impl Output {
    fn texts(&self) -> Vec<String> {
        self.payloads.iter().map(|p| String::from_utf8_lossy(p).into_owned()).collect()
    }

    fn kinds(&self) -> Vec<&'static str> {
        self.notices.iter().map(|n| n.kind).collect()
    }

    fn add(&mut self, fetch: Fetch) -> bool {
        match fetch {
            Fetch::Batch(b) => {
                let locations = b.location.unwrap();
                assert_eq!(locations.len(), b.payload.len());
                self.payloads.extend(b.payload.iter().map(|p| p.unwrap().to_vec()));
                self.locations.extend(locations.iter().map(|l| l.unwrap().to_owned()));
                self.oversize.extend(b.oversize);
                self.notices.extend(b.notices);
                self.headers.push(b.csv_header);
                self.positions.push(b.position.clone());
                self.position = Some(b.position);
                true
            }
            Fetch::Progress(p, notices) => {
                self.notices.extend(notices);
                self.positions.push(p.clone());
                self.position = Some(p);
                true
            }
            Fetch::Files(delivery::FileEvent::Unread(keys)) => {
                self.unread = keys;
                true
            }
            Fetch::Files(_) => true,
            Fetch::Idle(_) => false,
            Fetch::Wait(_, why) => panic!("{why}"),
            Fetch::Again | Fetch::End => panic!("unexpected Again or End from a file reader"),
        }
    }
}

fn config(dir: &Path, more: Value) -> Value {
    let mut c = json!({"url": format!("file://{}", dir.display()), "settle_ms": 0, "poll_ms": 10});
    c.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    c
}

/// A host that provides only the access policy.
struct NoHost(Arc<SourceReach>);

#[async_trait]
impl SourceHost for NoHost {
    fn tenant(&self) -> TenantId {
        TenantId::generate()
    }

    fn connector(&self) -> lakewright_proto::ConnectorId {
        lakewright_proto::ConnectorId::generate()
    }

    fn reach(&self) -> &Arc<SourceReach> {
        &self.0
    }

    async fn take(&self, ask: QuotaRequest) -> Result<QuotaGrant, SourceError> {
        Err(SourceError::fatal(ask.name))
    }

    fn quota_used(&self, name: &str) -> Result<(u64, u64), SourceError> {
        Err(SourceError::fatal(name.to_owned()))
    }

    fn uploads(&self, name: &str) -> Result<Store, SourceError> {
        Err(SourceError::fatal(name.to_owned()))
    }

    async fn known(&self, rows: Rows<'_>) -> Result<Known, SourceError> {
        Err(SourceError::fatal(rows.stream.to_owned()))
    }
}

fn no_host() -> Arc<dyn SourceHost> {
    within(SourceReach::everything())
}

fn within(reach: SourceReach) -> Arc<dyn SourceHost> {
    Arc::new(NoHost(Arc::new(reach)))
}

fn at(stream: &str, shard: SourceShard, position: Option<&SourcePosition>) -> OpenShard {
    OpenShard {
        stream: stream.to_owned(),
        shard,
        position: position.cloned(),
        scope: RunScope::Incremental,
        scan: 1,
        offset: 0,
        shows_currencies: false,
    }
}

async fn open(config: &Value, position: Option<&SourcePosition>) -> Box<dyn ShardReader> {
    assert_eq!(FilesKind.check(config), Vec::<String>::new());
    let connector = FilesKind.build(config, no_host()).unwrap();
    let shard = connector.shards("records", RunScope::Incremental).await.unwrap().remove(0);
    connector.open(at("records", shard, position)).await.unwrap()
}

/// Fetches the next result as the shard actor does for a stream without a table.
async fn fetch(reader: &mut Box<dyn ShardReader>, max_bytes: usize) -> Result<Fetch, SourceError> {
    loop {
        let fetched = match reader.ready().await? {
            Some(fetched) => fetched,
            None => reader.next(max_bytes).await?,
        };
        match fetched {
            Fetch::Again | Fetch::Files(delivery::FileEvent::Found(_)) => {}
            fetch => return Ok(fetch),
        }
    }
}

async fn drain(reader: &mut Box<dyn ShardReader>, max_bytes: usize) -> Output {
    let mut got = Output::default();
    while got.add(fetch(reader, max_bytes).await.unwrap()) {}
    got
}

/// Reads to the end, from a position.
async fn read(config: &Value, position: Option<&SourcePosition>) -> Output {
    drain(&mut open(config, position).await, 1 << 20).await
}
