//! Settings of the `kinesis` connector and their validation.

use std::time::Duration;

use chrono::{DateTime, Utc};
use lakewright_connector::access::SourceReach;
use lakewright_connector::names::is_upload_name;
use lakewright_proto::TenantId;
use serde::Deserialize;
use serde_json::{Map, Value};

use crate::common::aws::{self, Access};

/// The `start` value that means the connector's creation time.
pub const NEWEST: &str = "newest";

/// A validated configuration.
#[derive(Clone, Debug)]
pub struct Config {
    /// The AWS connection settings.
    pub access: Access,
    /// The stream's name, or its ARN.
    pub of: String,
    /// The stream's name in Lakewright.
    pub stream: String,
    /// Records before this time are skipped.
    pub start: Option<DateTime<Utc>>,
    /// The polling interval for an idle shard.
    pub poll: Duration,
    /// The enhanced fan-out consumer, or `None` to poll.
    pub consumer_arn: Option<String>,
    /// Whether aggregated records outside their shard's hash key range are kept.
    pub keep_misrouted: bool,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Raw {
    #[serde(default)]
    kinesis_stream: String,
    stream: Option<String>,
    #[serde(default = "oldest")]
    start: String,
    #[serde(default = "poll")]
    poll_seconds: f64,
    consumer_arn: Option<String>,
    #[serde(default)]
    keep_misrouted: bool,
    #[expect(dead_code, reason = "the pipeline reads it")]
    key_scope: Option<String>,
}

fn oldest() -> String {
    "oldest".into()
}
fn poll() -> f64 {
    1.0
}

impl Config {
    /// Parses a configuration, returning all errors if it is invalid.
    pub fn parse(config: &Value) -> Result<Self, Vec<String>> {
        let mut config = config.clone();
        let mut errors = Vec::new();
        let mut access =
            Access::take(config.as_object_mut().unwrap_or(&mut Map::new()), &mut errors);
        let raw: Raw = aws::rest(config)?;
        let of = raw.kinesis_stream;
        let stream = raw
            .stream
            .unwrap_or_else(|| of.rsplit('/').next().unwrap_or_default().to_ascii_lowercase());
        // The format is arn:aws:kinesis:REGION:ACCOUNT:stream/NAME.
        if let Some(region) = of.strip_prefix("arn:").and_then(|arn| arn.split(':').nth(2)) {
            access.region = region.to_owned();
        }
        let start = match raw.start.as_str() {
            "oldest" => Ok(None),
            NEWEST => Ok(Some(Utc::now())),
            at => at.parse().map(Some),
        };
        // A subscription names only the consumer, so check that it belongs to this stream.
        let of_stream = format!(":stream/{}/consumer/", of.rsplit('/').next().unwrap_or_default());
        let checks = [
            (
                start.is_err(),
                "start: must be oldest, newest or a timestamp such as 2026-03-05T17:00:00Z",
            ),
            (of.is_empty(), "kinesis_stream: must be the name or ARN of a Kinesis stream"),
            (
                !is_upload_name(&stream),
                "stream: must contain only lower-case letters, digits, '_', '.' and '-'",
            ),
            (!(0.2..=60.0).contains(&raw.poll_seconds), "poll_seconds: must be between 0.2 and 60"),
            (
                raw.consumer_arn.as_ref().is_some_and(|arn| !arn.contains(&of_stream)),
                "consumer_arn: must be the ConsumerARN that `aws kinesis \
                 register-stream-consumer` returns for this stream",
            ),
        ];
        let wrong = checks.into_iter().filter(|(is_wrong, _)| *is_wrong);
        errors.extend(wrong.map(|(_, why)| why.to_owned()));
        if !errors.is_empty() {
            return Err(errors);
        }
        let start = start.ok().flatten();
        let poll = Duration::from_secs_f64(raw.poll_seconds);
        let consumer_arn = raw.consumer_arn;
        let keep_misrouted = raw.keep_misrouted;
        Ok(Self { access, of, stream, start, poll, consumer_arn, keep_misrouted })
    }

    /// Returns the configuration's access policy violations.
    pub fn check_access(&self, tenant: TenantId, reach: &SourceReach) -> Vec<String> {
        self.access.check_access(tenant, reach, false)
    }

    /// Returns the stream name and ARN request parameters. Exactly one is set.
    pub fn named(&self) -> (Option<String>, Option<String>) {
        match self.of.starts_with("arn:") {
            true => (None, Some(self.of.clone())),
            false => (Some(self.of.clone()), None),
        }
    }
}
