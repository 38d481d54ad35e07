//! The connector kind `sqs`.

use std::sync::Arc;

use async_trait::async_trait;
use aws_sdk_sqs::Client;
use aws_sdk_sqs::types::QueueAttributeName;
use lakewright_catalog::records::RunScope;
use lakewright_connector::access::SourceReach;
use lakewright_connector::kind::{Configured, Kind};
use lakewright_connector::{
    Connector, OpenShard, RunPlan, ShardReader, SourceError, SourceHost, SourceShard, StreamInfo,
    StreamPlan,
};
use lakewright_proto::{Error, SourceKind, SourcePosition, TenantId};
use serde_json::Value;

use super::api::Api;
use super::config::Config;
use super::reader::QueueReader;
use super::sample::{Sampler, Saved};
use crate::common::aws;

/// Builds `sqs` connectors.
pub type SqsKind = Kind<Config>;

#[async_trait]
impl Configured for Config {
    const NAME: &'static str = SourceKind::Sqs.name();
    const SECRETS: &'static [&'static str] = aws::SECRETS;

    fn read(config: &Value) -> Result<Self, Vec<String>> {
        Self::parse(config)
    }

    fn access_violations(&self, tenant: TenantId, reach: &SourceReach) -> Vec<String> {
        self.check_access(tenant, reach)
    }

    fn connect(self, host: Arc<dyn SourceHost>) -> Result<Box<dyn Connector>, Error> {
        Ok(Box::new(Queue { config: Arc::new(self), host }))
    }
}

struct Queue {
    config: Arc<Config>,
    host: Arc<dyn SourceHost>,
}

impl Queue {
    async fn api(&self) -> Api {
        let network = self.host.reach().network();
        let client = Client::new(&self.config.access.service_config(network).await);
        Api { client, config: Arc::clone(&self.config) }
    }

    /// Returns the approximate number of messages in the queue.
    async fn waiting(&self) -> Result<u64, SourceError> {
        let attributes = self.api().await.attributes().await?;
        let count = attributes.get(&QueueAttributeName::ApproximateNumberOfMessages);
        Ok(count.and_then(|n| n.parse().ok()).unwrap_or_default())
    }

    fn check_stream(&self, stream: &str) -> Result<(), SourceError> {
        match stream == self.config.stream {
            true => Ok(()),
            false => Err(SourceError::no_stream(stream, &[&self.config.stream])),
        }
    }
}

#[async_trait]
impl Connector for Queue {
    fn redelivers(&self) -> bool {
        true
    }

    async fn test(&self) -> Result<String, SourceError> {
        let waiting = self.waiting().await?;
        self.api().await.check_permissions().await?;
        Ok(format!("the queue has about {waiting} messages"))
    }

    async fn discover(&self) -> Result<Vec<StreamInfo>, SourceError> {
        let description = format!("messages of {}", self.config.queue_url);
        Ok(vec![StreamInfo { name: self.config.stream.clone(), description, estimate: None }])
    }

    async fn shards(&self, stream: &str, scope: RunScope) -> Result<Vec<SourceShard>, SourceError> {
        self.check_stream(stream)?;
        if scope == RunScope::Backfill {
            let message = "SQS does not support backfills, because messages are deleted once read";
            return Err(SourceError::fatal(message.to_owned()));
        }
        Ok(vec![SourceShard::only()])
    }

    async fn open(&self, open: OpenShard) -> Result<Box<dyn ShardReader>, SourceError> {
        self.check_stream(&open.stream)?;
        let api = self.api().await;
        let saved = Saved(self.host.inbox()?);
        let record_bytes = self.host.reach().record_bytes;
        if open.is_sample() {
            return Ok(Box::new(Sampler::new(api, saved, record_bytes).await?));
        }
        Ok(Box::new(QueueReader::new(api, saved, record_bytes, open.position.as_ref())?))
    }

    async fn release(&self) -> Result<(), SourceError> {
        Saved(self.host.inbox()?).release(&self.api().await).await
    }

    async fn plan(
        &self,
        streams: &[(String, Option<SourcePosition>)],
        _: RunScope,
    ) -> Result<RunPlan, SourceError> {
        let mut plans = Vec::with_capacity(streams.len());
        for (stream, _) in streams {
            self.check_stream(stream)?;
            plans.push(StreamPlan {
                stream: stream.clone(),
                records: Some(self.waiting().await?),
                detail: "pending messages, as estimated by SQS".to_owned(),
                ..StreamPlan::default()
            });
        }
        Ok(RunPlan { streams: plans, total: None })
    }
}
