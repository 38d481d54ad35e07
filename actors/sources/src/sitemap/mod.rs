//! The `sitemap` connector ingests each page in a sitemap as a document. [`map`] parses sitemaps,
//! [`site`] fetches them and their pages, and [`reader`] delivers the pages as a snapshot.

mod map;
mod reader;
mod site;

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use lakewright_catalog::records::RunScope;
use lakewright_connector::access::SourceReach;
use lakewright_connector::kind::{Configured, Kind};
use lakewright_connector::names::sanitize;
use lakewright_connector::{
    Connector, OpenShard, RunPlan, ShardReader, SourceError, SourceHost, SourceShard, StreamInfo,
    StreamPlan,
};
use lakewright_proto::{Error, SourceKind, SourcePosition, TenantId};
use reqwest::Url;
use serde::Deserialize;
use serde_json::Value;

use self::reader::PageReader;
use self::site::Site;
use crate::common::settings;

/// Builds `sitemap` connectors.
pub type SitemapKind = Kind<Config>;

/// The settings of a `sitemap` connector.
#[derive(Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// The URL of the sitemap.
    url: String,
    /// Only pages under this path prefix are read.
    path_prefix: String,
    stream: String,
    requests_per_second: u32,
    /// How long a streaming run waits before it reads the site again.
    poll_seconds: u32,
    /// Read by the pipeline.
    key_scope: Option<String>,
}

impl Default for Config {
    fn default() -> Self {
        let path_prefix = "/".to_owned();
        let stream = "documents".to_owned();
        Self {
            url: String::new(),
            path_prefix,
            stream,
            requests_per_second: 2,
            poll_seconds: 86_400,
            key_scope: None,
        }
    }
}

impl Config {
    /// The time between two requests.
    fn pace(&self) -> Duration {
        Duration::from_secs(1) / self.requests_per_second
    }
}

impl Configured for Config {
    const NAME: &'static str = SourceKind::Sitemap.name();
    const SECRETS: &'static [&'static str] = &[];

    fn read(config: &Value) -> Result<Self, Vec<String>> {
        let config: Self = settings::rest(config.clone(), &[])?;
        let is_web =
            |url: Url| matches!(url.scheme(), "http" | "https") && url.password().is_none();
        let is_name = !config.stream.is_empty() && sanitize(&config.stream) == config.stream;
        let rules = [
            (
                Url::parse(&config.url).is_ok_and(is_web),
                "url: must have the form https://host/sitemap.xml, without a password",
            ),
            (config.path_prefix.starts_with('/'), "path_prefix: must start with /"),
            (is_name, "stream: must contain only lower-case letters, digits, '_', '.' and '-'"),
            (
                (1..=100).contains(&config.requests_per_second),
                "requests_per_second: must be between 1 and 100",
            ),
            (config.poll_seconds > 0, "poll_seconds: must be at least 1"),
        ];
        let errors: Vec<_> = rules.iter().filter(|rule| !rule.0).map(|r| r.1.to_owned()).collect();
        errors.is_empty().then_some(config).ok_or(errors)
    }

    fn access_violations(&self, _: TenantId, reach: &SourceReach) -> Vec<String> {
        reach.check_endpoint("url", &self.url).into_iter().collect()
    }

    fn connect(self, host: Arc<dyn SourceHost>) -> Result<Box<dyn Connector>, Error> {
        Ok(Box::new(Site::new(self, host.reach())?))
    }
}

#[async_trait]
impl Connector for Site {
    async fn test(&self) -> Result<String, SourceError> {
        Ok(format!("the sitemap lists {} pages", self.list().await?.pages.len()))
    }

    async fn discover(&self) -> Result<Vec<StreamInfo>, SourceError> {
        let description = format!("pages of {}", self.config.url);
        Ok(vec![StreamInfo { name: self.config.stream.clone(), description, estimate: None }])
    }

    async fn shards(&self, stream: &str, scope: RunScope) -> Result<Vec<SourceShard>, SourceError> {
        match scope {
            _ if stream != self.config.stream => {
                Err(SourceError::no_stream(stream, &[&self.config.stream]))
            }
            RunScope::Backfill => Err(SourceError::no_backfill("a sitemap source")),
            _ => Ok(vec![SourceShard::only()]),
        }
    }

    async fn open(&self, open: OpenShard) -> Result<Box<dyn ShardReader>, SourceError> {
        Ok(Box::new(PageReader::new(self.clone(), open.position.as_ref())?))
    }

    async fn plan(
        &self,
        streams: &[(String, Option<SourcePosition>)],
        _: RunScope,
    ) -> Result<RunPlan, SourceError> {
        let pages = self.list().await?.pages.len() as u32;
        let plan = |(stream, _): &(String, _)| StreamPlan {
            stream: stream.clone(),
            records: Some(pages.into()),
            requests: Some(pages.into()),
            takes: Some(self.config.pace() * pages),
            detail: "each run reads every page".to_owned(),
            ..StreamPlan::default()
        };
        Ok(RunPlan { streams: streams.iter().map(plan).collect(), total: None })
    }
}
