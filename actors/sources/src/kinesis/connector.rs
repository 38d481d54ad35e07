//! The connector kind `kinesis`.

use std::sync::Arc;
use std::time::{Duration, Instant};

use async_trait::async_trait;
use aws_sdk_kinesis::Client;
use lakewright_catalog::records::RunScope;
use lakewright_connector::access::SourceReach;
use lakewright_connector::gap::Recovery;
use lakewright_connector::kind::{Configured, Kind};
use lakewright_connector::{
    Connector, Fetch, OpenShard, RunPlan, ShardReader, SourceError, SourceHost, SourceNotice,
    SourceShard, StreamInfo, StreamPlan,
};
use lakewright_proto::{Error, SourceKind, SourcePosition, TenantId};
use serde_json::{Value, json};
use tokio::sync::Mutex;

use super::api::{self, Api};
use super::config::{Config, NEWEST};
use super::cursor::Cursor;
use super::fan_out::FanOutReader;
use super::layout::{Layout, parse_key};
use super::reader::KinesisReader;
use crate::common::{aws, positions};

/// Shards that open within this time share one description of the stream, which is rate-limited.
const LAYOUT_TTL: Duration = Duration::from_secs(1);

/// Builds `kinesis` connectors.
pub type KinesisKind = Kind<Config>;

#[async_trait]
impl Configured for Config {
    const NAME: &'static str = SourceKind::Kinesis.name();
    const SECRETS: &'static [&'static str] = aws::SECRETS;

    fn read(config: &Value) -> Result<Self, Vec<String>> {
        Self::parse(config)
    }

    fn access_violations(&self, tenant: TenantId, reach: &SourceReach) -> Vec<String> {
        self.check_access(tenant, reach)
    }

    /// Resolves `newest` to a timestamp, so that it is the same for all shards and after a reset.
    async fn complete(mut config: Value, _: &SourceReach) -> Result<Value, Error> {
        if config["start"] == NEWEST {
            config["start"] = json!(chrono::Utc::now());
        }
        Ok(config)
    }

    fn connect(self, host: Arc<dyn SourceHost>) -> Result<Box<dyn Connector>, Error> {
        Ok(Box::new(Kinesis { config: Arc::new(self), host, recent: Mutex::default() }))
    }
}

struct Kinesis {
    config: Arc<Config>,
    host: Arc<dyn SourceHost>,
    recent: Mutex<Option<(Instant, Arc<Layout>)>>,
}

/// Ends a shard that no longer exists, after returning the report of its gap.
struct MissingShard(Option<Fetch>);

#[async_trait]
impl ShardReader for MissingShard {
    async fn ready(&mut self) -> Result<Option<Fetch>, SourceError> {
        Ok(self.0.take())
    }

    async fn next(&mut self, _: usize) -> Result<Fetch, SourceError> {
        Ok(Fetch::End)
    }

    async fn acknowledge(&mut self, _: &SourcePosition) -> Result<(), SourceError> {
        Ok(())
    }
}

impl Kinesis {
    async fn api(&self) -> Api {
        let network = self.host.reach().network();
        let client = Client::new(&self.config.access.service_config(network).await);
        Api { client, config: Arc::clone(&self.config) }
    }

    async fn layout(&self, api: &Api) -> Result<Layout, SourceError> {
        Layout::read(api, &self.host.stored_shards(&self.config.stream)?).await
    }

    /// Returns a recent layout that has the shard, or else the current one.
    async fn layout_for(&self, api: &Api, key: &str) -> Result<Arc<Layout>, SourceError> {
        let mut recent = self.recent.lock().await;
        if let Some((at, layout)) = &*recent
            && at.elapsed() < LAYOUT_TTL
            && layout.find(key).is_some()
        {
            return Ok(Arc::clone(layout));
        }
        let layout = Arc::new(self.layout(api).await?);
        *recent = Some((Instant::now(), Arc::clone(&layout)));
        Ok(layout)
    }

    /// Reports a shard that disappeared before it was read to its end.
    fn gap(&self, layout: &Layout, open: OpenShard) -> Result<Option<Fetch>, SourceError> {
        let (id, generation) = parse_key(&open.shard.key);
        let of = &self.config.of;
        let stored = self.host.stored_shards(&open.stream)?;
        let was_started =
            stored.iter().any(|s| s.position.is_some() && parse_key(&s.key).1 == generation);
        // A reset clears the positions and reopens shards that ended long ago.
        if open.position.is_none() && (open.offset > 0 || !was_started) {
            return Ok(None);
        }
        let missing = if generation == layout.generation {
            format!(
                "shard {id} of Kinesis stream {of} left the retention period before it was read \
                 to its end, so any unread records have expired"
            )
        } else {
            format!(
                "Kinesis stream {of} was recreated or replaced; the new stream is read from its \
                 start, but any unread records of the old stream are missing"
            )
        };
        let position = open.position.map_or_else(|| positions::encode(&Value::Null), Ok)?;
        Ok(Some(Fetch::Progress(position, vec![SourceNotice::gap(missing, Recovery::Impossible)])))
    }

    fn check_stream(&self, stream: &str) -> Result<(), SourceError> {
        match stream == self.config.stream {
            true => Ok(()),
            false => Err(SourceError::no_stream(stream, &[&self.config.stream])),
        }
    }
}

#[async_trait]
impl Connector for Kinesis {
    fn redelivers(&self) -> bool {
        true
    }

    async fn test(&self) -> Result<String, SourceError> {
        let api = self.api().await;
        let mut open = api.list().await?;
        open.retain(|shard| !api::is_closed(shard));
        // Reading needs further permissions, including the use of the encryption key.
        match (open.first(), &self.config.consumer_arn) {
            (Some(shard), Some(_)) => drop(api.subscribe(&shard.shard_id, api::OLDEST).await?),
            (Some(shard), None) => drop(api.peek(&shard.shard_id, api::OLDEST).await?),
            (None, _) => return Err(api.error("ListShards", "the stream has no open shard")),
        }
        Ok(format!("{} has {} open shards", self.config.of, open.len()))
    }

    async fn discover(&self) -> Result<Vec<StreamInfo>, SourceError> {
        let description = format!("records of {}", self.config.of);
        Ok(vec![StreamInfo { name: self.config.stream.clone(), description, estimate: None }])
    }

    async fn shards(&self, stream: &str, scope: RunScope) -> Result<Vec<SourceShard>, SourceError> {
        self.check_stream(stream)?;
        if scope == RunScope::Backfill {
            return Err(SourceError::no_backfill("Kinesis"));
        }
        Ok(self.layout(&self.api().await).await?.source_shards())
    }

    async fn open(&self, open: OpenShard) -> Result<Box<dyn ShardReader>, SourceError> {
        self.check_stream(&open.stream)?;
        let api = self.api().await;
        let layout = self.layout_for(&api, &open.shard.key).await?;
        let Some(shard) = layout.find(&open.shard.key) else {
            return Ok(Box::new(MissingShard(self.gap(&layout, open)?)));
        };
        let position = positions::decode(open.position.as_ref())?;
        let record_bytes = self.host.reach().record_bytes;
        let cursor = Cursor::open(api, (&*layout, shard), position, record_bytes).await;
        Ok(match self.config.consumer_arn {
            Some(_) => Box::new(FanOutReader::new(cursor)),
            None => Box::new(KinesisReader::new(cursor)),
        })
    }

    async fn plan(
        &self,
        streams: &[(String, Option<SourcePosition>)],
        _: RunScope,
    ) -> Result<RunPlan, SourceError> {
        let plan = |(stream, _): &(String, _)| {
            self.check_stream(stream)?;
            let detail = "Kinesis does not report the number of records in a stream".to_owned();
            Ok(StreamPlan { stream: stream.clone(), detail, ..StreamPlan::default() })
        };
        let streams = streams.iter().map(plan).collect::<Result<_, SourceError>>()?;
        Ok(RunPlan { streams, total: None })
    }
}
