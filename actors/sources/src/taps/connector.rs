//! The connector kinds `singer` and `airbyte`.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use async_trait::async_trait;
use lakewright_catalog::records::RunScope;
use lakewright_connector::access::SourceReach;
use lakewright_connector::{
    Connector, ConnectorKind, DeclaredColumn, KeyPath, OpenShard, RunPlan, ShardReader,
    SourceError, SourceHost, SourceShard, StreamInfo, StreamPlan, config_error,
};
use lakewright_proto::{ConnectorId, Error, ErrorCode, SourcePosition, TenantId};
use parking_lot::Mutex;
use serde_json::Value;
use xxhash_rust::xxh3::xxh3_64;

use super::config::Config;
use super::position::Position;
use super::process::sweep;
use super::reader::TapReader;
use super::tap::{DiscoveryCache, Protocol, SAME_START, Tap};
use crate::common::positions;
use crate::common::rotation::Credentials;

/// How long a connection test reads streams.
const PROBE_TIME: Duration = Duration::from_secs(15);

/// Discovery caches and their last use, by connector and configuration hash.
type DiscoveryCaches = HashMap<(ConnectorId, u64), (Instant, Arc<DiscoveryCache>)>;

/// The connector kind for one tap protocol.
pub struct TapKind {
    protocol: Protocol,
    discoveries: Mutex<DiscoveryCaches>,
}

impl TapKind {
    /// Creates the kind for Singer taps.
    pub fn singer() -> Self {
        sweep();
        Self { protocol: Protocol::Singer, discoveries: Mutex::default() }
    }

    /// Creates the kind for Airbyte sources.
    pub fn airbyte() -> Self {
        Self { protocol: Protocol::Airbyte, discoveries: Mutex::default() }
    }

    /// Returns a connector's discovery cache, which lives while in use and while a run is starting.
    fn discovery(&self, connector: ConnectorId, config: &Value) -> Arc<DiscoveryCache> {
        let key = (connector, xxh3_64(config.to_string().as_bytes()));
        let mut discoveries = self.discoveries.lock();
        let discovery =
            discoveries.remove(&key).map(|(_, discovery)| discovery).unwrap_or_default();
        discoveries.retain(|_, (at, discovery)| {
            at.elapsed() < SAME_START || Arc::strong_count(discovery) > 1
        });
        discoveries.insert(key, (Instant::now(), Arc::clone(&discovery)));
        discovery
    }
}

#[async_trait]
impl ConnectorKind for TapKind {
    fn name(&self) -> &'static str {
        self.protocol.name()
    }

    fn check(&self, config: &Value) -> Vec<String> {
        Config::parse(config).err().unwrap_or_default()
    }

    fn check_access(&self, config: &Value, _: TenantId, reach: &SourceReach) -> Vec<String> {
        Config::parse(config).map_or_else(|errors| errors, |c| c.check_access(reach))
    }

    fn secret_keys(&self) -> &'static [&'static str] {
        &["config"]
    }

    fn build(
        &self,
        config: &Value,
        host: Arc<dyn SourceHost>,
    ) -> Result<Box<dyn Connector>, Error> {
        let discovery = self.discovery(host.connector(), config);
        let config = Config::parse(config).map_err(|errors| config_error(self.name(), &errors))?;
        let program = host.reach().resolve_program("tap", &config.tap);
        let program = program.map_err(|why| Error::new(ErrorCode::PermissionDenied, why))?;
        let limit = host.reach().record_bytes;
        let credentials = Credentials::of(&*host);
        let tap = Tap::new(self.protocol, config, program, limit, discovery, credentials);
        Ok(Box::new(TapConnector(Arc::new(tap))))
    }
}

struct TapConnector(Arc<Tap>);

#[async_trait]
impl Connector for TapConnector {
    async fn test(&self) -> Result<String, SourceError> {
        self.0.check().await?;
        let streams = self.0.refresh_streams().await?;
        // Discovery often needs no credentials, so only a read shows whether they work.
        let deadline = tokio::time::Instant::now() + PROBE_TIME;
        let mut tried = 0;
        for stream in streams.iter() {
            let mut reader =
                TapReader::new(Arc::clone(&self.0), stream.clone(), Position::default(), false);
            let Ok(probed) = tokio::time::timeout_at(deadline, reader.probe()).await else { break };
            probed.map_err(|e| SourceError::fatal(format!("stream {}: {e}", stream.name)))?;
            tried += 1;
        }
        let tap = &self.0.config.tap;
        let streams = streams.len();
        Ok(format!("{tap} ran successfully and offers {streams} streams; {tried} sampled"))
    }

    async fn discover(&self) -> Result<Vec<StreamInfo>, SourceError> {
        let info = |stream: &super::catalog::TapStream| StreamInfo {
            name: stream.name.clone(),
            description: match stream.is_whole {
                true => "a full snapshot in each run; missing rows are deleted".to_owned(),
                false => "incremental changes since the last run".to_owned(),
            },
            estimate: None,
        };
        Ok(self.0.refresh_streams().await?.iter().map(info).collect())
    }

    async fn estimate(&self, _: &str) -> Option<(u64, u64)> {
        None
    }

    async fn columns(&self, stream: &str) -> Result<Vec<DeclaredColumn>, SourceError> {
        Ok(self.0.described(stream).await?.columns)
    }

    async fn key(&self, stream: &str) -> Result<Vec<KeyPath>, SourceError> {
        Ok(self.0.described(stream).await?.key)
    }

    async fn shards(&self, _: &str, scope: RunScope) -> Result<Vec<SourceShard>, SourceError> {
        if scope == RunScope::Backfill {
            return Err(SourceError::no_backfill("a tap"));
        }
        Ok(vec![SourceShard::only()])
    }

    async fn open(&self, open: OpenShard) -> Result<Box<dyn ShardReader>, SourceError> {
        let stream = self.0.stream(&open.stream).await?;
        let position = positions::decode(open.position.as_ref())?;
        Ok(Box::new(TapReader::new(Arc::clone(&self.0), stream, position, open.offset > 0)))
    }

    async fn plan(
        &self,
        streams: &[(String, Option<SourcePosition>)],
        _: RunScope,
    ) -> Result<RunPlan, SourceError> {
        let plan = |(stream, _): &(String, _)| {
            let detail = "taps do not provide size estimates".to_owned();
            StreamPlan { stream: stream.clone(), detail, ..StreamPlan::default() }
        };
        Ok(RunPlan { streams: streams.iter().map(plan).collect(), total: None })
    }

    fn streams_share_fate(&self) -> bool {
        false
    }

    fn classifies_errors(&self) -> bool {
        false
    }
}
