//! The connector kinds `singer` and `airbyte`.

use std::sync::Arc;

use async_trait::async_trait;
use lakewright_proto::{Error, ErrorCode, SourcePosition, TenantId};
use lakewright_storage::catalog::records::RunScope;
use serde_json::Value;

use super::config::Config;
use super::reader::TapReader;
use super::tap::{Protocol, Tap};
use crate::sources::access::SourceReach;
use crate::sources::{
    faulty, positions, Connector, ConnectorKind, OpenShard, RunPlan, ShardReader, SourceError,
    SourceHost, SourceShard, StreamInfo, StreamPlan,
};

/// The kind of one protocol.
pub struct TapKind(Protocol);

impl TapKind {
    /// Singer taps.
    pub const SINGER: Self = Self(Protocol::Singer);
    /// Sources that speak Airbyte's protocol.
    pub const AIRBYTE: Self = Self(Protocol::Airbyte);
}

#[async_trait]
impl ConnectorKind for TapKind {
    fn name(&self) -> &'static str {
        self.0.name()
    }

    fn check(&self, config: &Value) -> Vec<String> {
        Config::parse(config).err().unwrap_or_default()
    }

    fn out_of_reach(&self, config: &Value, _: TenantId, reach: &SourceReach) -> Vec<String> {
        Config::parse(config).map_or_else(|faults| faults, |c| c.out_of_reach(reach))
    }

    fn secret_keys(&self) -> &'static [&'static str] {
        &["config"]
    }

    fn build(
        &self,
        config: &Value,
        host: Arc<dyn SourceHost>,
    ) -> Result<Box<dyn Connector>, Error> {
        let config = Config::parse(config).map_err(|faults| faulty(self.name(), &faults))?;
        let program = host.reach().of_program("tap", &config.tap);
        let program = program.map_err(|why| Error::new(ErrorCode::PermissionDenied, why))?;
        Ok(Box::new(TapConnector(Arc::new(Tap::new(
            self.0,
            config,
            program,
            host.reach().record_bytes,
        )))))
    }
}

struct TapConnector(Arc<Tap>);

#[async_trait]
impl Connector for TapConnector {
    async fn test(&self) -> Result<String, SourceError> {
        self.0.check().await?;
        let streams = self.0.streams().await?.len();
        Ok(format!("{} runs here and offers {streams} streams", self.0.config.tap))
    }

    async fn discover(&self) -> Result<Vec<StreamInfo>, SourceError> {
        let info = |stream: &super::catalog::TapStream| StreamInfo {
            name: stream.name.clone(),
            description: match stream.is_whole {
                true => "all of it in each run; what a run lacks is deleted".to_owned(),
                false => "what changed since the last run".to_owned(),
            },
            estimate: None,
        };
        Ok(self.0.streams().await?.iter().map(info).collect())
    }

    async fn numbers(&self, stream: &str) -> Result<Vec<String>, SourceError> {
        Ok(self.0.stream(stream).await?.numbers)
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
            let detail = "taps do not tell how much they will read".to_owned();
            StreamPlan { stream: stream.clone(), detail, ..StreamPlan::default() }
        };
        Ok(RunPlan { streams: streams.iter().map(plan).collect(), total: None })
    }

    fn streams_share_fate(&self) -> bool {
        false
    }
}
