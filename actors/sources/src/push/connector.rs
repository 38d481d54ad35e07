//! The connector kind `push`.

use std::sync::Arc;

use async_trait::async_trait;
use lakewright_catalog::records::RunScope;
use lakewright_connector::kind::{Configured, Kind};
use lakewright_connector::{
    Connector, OpenShard, RunPlan, ShardReader, SourceError, SourceHost, SourceShard, StreamInfo,
    StreamPlan,
};
use lakewright_proto::{Error, SourcePosition};
use serde_json::Value;

use super::config::{Config, KIND};
use super::reader::PushReader;

/// Builds `push` connectors.
pub type PushKind = Kind<Config>;

#[async_trait]
impl Configured for Config {
    const NAME: &'static str = KIND;
    const SECRETS: &'static [&'static str] = &["secret"];

    fn read(config: &Value) -> Result<Self, Vec<String>> {
        Self::parse(config)
    }

    fn connect(self, host: Arc<dyn SourceHost>) -> Result<Box<dyn Connector>, Error> {
        Ok(Box::new(Push { config: Arc::new(self), host }))
    }
}

struct Push {
    config: Arc<Config>,
    host: Arc<dyn SourceHost>,
}

impl Push {
    async fn waiting(&self) -> Result<u64, SourceError> {
        let waiting = self.host.inbox()?.waiting().await;
        let failed = |e| SourceError::Retry {
            message: format!("cannot list pending requests: {e}"),
            after: None,
        };
        Ok(waiting.map_err(failed)?.len() as u64)
    }

    fn check_stream(&self, stream: &str) -> Result<(), SourceError> {
        match stream == self.config.stream {
            true => Ok(()),
            false => Err(SourceError::no_stream(stream, &[&self.config.stream])),
        }
    }
}

#[async_trait]
impl Connector for Push {
    fn redelivers(&self) -> bool {
        true
    }

    async fn test(&self) -> Result<String, SourceError> {
        Ok(format!("{} requests are pending", self.waiting().await?))
    }

    async fn discover(&self) -> Result<Vec<StreamInfo>, SourceError> {
        let description = "records pushed over HTTP".to_owned();
        Ok(vec![StreamInfo { name: self.config.stream.clone(), description, estimate: None }])
    }

    async fn shards(&self, stream: &str, scope: RunScope) -> Result<Vec<SourceShard>, SourceError> {
        self.check_stream(stream)?;
        if scope == RunScope::Backfill {
            let message =
                "push connectors do not support backfills, because each request is read only once";
            return Err(SourceError::fatal(message.to_owned()));
        }
        Ok(vec![SourceShard::only()])
    }

    async fn open(&self, open: OpenShard) -> Result<Box<dyn ShardReader>, SourceError> {
        self.check_stream(&open.stream)?;
        let host = Arc::clone(&self.host);
        let config = Arc::clone(&self.config);
        let reader = PushReader::new(host, config, open.position.as_ref()).await?;
        Ok(Box::new(reader))
    }

    async fn plan(
        &self,
        streams: &[(String, Option<SourcePosition>)],
        _: RunScope,
    ) -> Result<RunPlan, SourceError> {
        let mut plans = Vec::with_capacity(streams.len());
        for (stream, _) in streams {
            self.check_stream(stream)?;
            let detail = format!("{} requests are pending", self.waiting().await?);
            plans.push(StreamPlan { stream: stream.clone(), detail, ..StreamPlan::default() });
        }
        Ok(RunPlan { streams: plans, total: None })
    }
}
