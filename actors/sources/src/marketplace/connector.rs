//! The connector kind `marketplace`.

use std::sync::Arc;

use async_trait::async_trait;
use lakewright_catalog::records::RunScope;
use lakewright_connector::access::SourceReach;
use lakewright_connector::kind::{Configured, Kind};
use lakewright_connector::{
    Connector, OpenShard, RunPlan, ShardReader, SourceError, SourceHost, SourceShard, StreamInfo,
    StreamPlan,
};
use lakewright_proto::{Error, SourceKind, SourcePosition, TenantId};
use serde_json::Value;

use super::api::{Api, RequestError};
use super::config::Config;
use super::invoices::InvoiceReader;
use super::reader::MarketplaceReader;
use super::records::Stream;
use crate::common::{aws, positions};

/// Builds `marketplace` connectors.
pub type MarketplaceKind = Kind<Config>;

#[async_trait]
impl Configured for Config {
    const NAME: &'static str = SourceKind::Marketplace.name();
    const SECRETS: &'static [&'static str] = aws::SECRETS;
    const PREFIXES_STREAMS: bool = true;

    fn read(config: &Value) -> Result<Self, Vec<String>> {
        Self::parse(config)
    }

    fn access_violations(&self, tenant: TenantId, reach: &SourceReach) -> Vec<String> {
        self.check_access(tenant, reach)
    }

    fn connect(self, host: Arc<dyn SourceHost>) -> Result<Box<dyn Connector>, Error> {
        Ok(Box::new(Marketplace { config: Arc::new(self), host }))
    }
}

struct Marketplace {
    config: Arc<Config>,
    host: Arc<dyn SourceHost>,
}

impl Marketplace {
    async fn api(&self) -> Api {
        Api::new(&self.config, self.host.reach().network()).await
    }

    fn stream(&self, name: &str) -> Result<Stream, SourceError> {
        let streams = self.config.streams();
        Stream::named(name).filter(|s| streams.contains(s)).ok_or_else(|| {
            let available: Vec<_> = streams.iter().map(|s| s.name()).collect();
            SourceError::no_stream(name, &available)
        })
    }
}

#[async_trait]
impl Connector for Marketplace {
    async fn test(&self) -> Result<String, SourceError> {
        let api = self.api().await;
        let mut warning = String::new();
        let page = api.list(Stream::Product, "SaaSProduct", None).await;
        let page = page.map_err(RequestError::source_error)?;
        for stream in self.config.streams() {
            let described = api.probe(stream, &self.config.parts(stream)).await;
            let described = described.map_err(RequestError::source_error)?;
            if let Some(why) = described.and_then(|described| described.lacks_terms) {
                warning = format!("; agreements will have no terms: {why}");
            }
        }
        let some = if page.token.is_some() { "at least " } else { "" };
        Ok(format!("the catalog can be read: {some}{} SaaS products{warning}", page.listed.len()))
    }

    async fn discover(&self) -> Result<Vec<StreamInfo>, SourceError> {
        Ok(self.config.streams().into_iter().map(Stream::info).collect())
    }

    async fn shards(&self, stream: &str, scope: RunScope) -> Result<Vec<SourceShard>, SourceError> {
        self.stream(stream)?;
        if scope == RunScope::Backfill {
            return Err(SourceError::no_backfill("AWS Marketplace"));
        }
        Ok(vec![SourceShard::only()])
    }

    async fn open(&self, open: OpenShard) -> Result<Box<dyn ShardReader>, SourceError> {
        let stream = self.stream(&open.stream)?;
        let config = Arc::clone(&self.config);
        if stream == Stream::Invoice {
            let position = positions::decode(open.position.as_ref())?;
            return Ok(Box::new(InvoiceReader::new(self.api().await, config, position)));
        }
        let position = positions::decode(open.position.as_ref())?;
        Ok(Box::new(MarketplaceReader::new(self.api().await, config, stream, position)))
    }

    async fn plan(
        &self,
        streams: &[(String, Option<SourcePosition>)],
        _: RunScope,
    ) -> Result<RunPlan, SourceError> {
        let plan = |(stream, _): &(String, _)| {
            let is_invoice = self.stream(stream)? == Stream::Invoice;
            let unit = if is_invoice { "agreement" } else { "changed record" };
            let detail = format!("one call per {unit}, at up to five calls per second");
            Ok(StreamPlan { stream: stream.clone(), detail, ..StreamPlan::default() })
        };
        let streams = streams.iter().map(plan).collect::<Result<_, SourceError>>()?;
        Ok(RunPlan { streams, total: None })
    }

    fn streams_share_fate(&self) -> bool {
        false
    }
}
