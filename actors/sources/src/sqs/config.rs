//! Settings of the `sqs` connector and their validation.

use std::time::Duration;

use lakewright_connector::access::SourceReach;
use lakewright_connector::names::is_upload_name;
use lakewright_proto::TenantId;
use serde::Deserialize;
use serde_json::{Map, Value};

use crate::common::aws::{self, Access, apply_queue_url};

/// A validated configuration.
#[derive(Clone, Debug)]
pub struct Config {
    /// The AWS connection settings.
    pub access: Access,
    /// The queue.
    pub queue_url: String,
    /// The stream's name.
    pub stream: String,
    /// How long messages are buffered for one commit.
    pub window: Duration,
    /// The visibility timeout.
    pub hidden: Duration,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Raw {
    #[serde(default)]
    queue_url: String,
    #[serde(default = "messages")]
    stream: String,
    #[serde(default = "window")]
    window_seconds: f64,
    #[serde(default = "hidden")]
    visibility_seconds: u32,
    #[expect(dead_code, reason = "the pipeline reads it")]
    key_scope: Option<String>,
}

fn messages() -> String {
    "messages".into()
}
fn window() -> f64 {
    10.0
}
fn hidden() -> u32 {
    300
}

impl Config {
    /// Parses a configuration, returning all errors if it is invalid.
    pub fn parse(config: &Value) -> Result<Self, Vec<String>> {
        let mut config = config.clone();
        let mut errors = Vec::new();
        let mut access =
            Access::take(config.as_object_mut().unwrap_or(&mut Map::new()), &mut errors);
        let raw: Raw = aws::rest(config)?;
        let checks = [
            (
                !raw.queue_url.starts_with("http://") && !raw.queue_url.starts_with("https://"),
                "queue_url: must be a queue URL, such as \
                 https://sqs.us-east-1.amazonaws.com/111111111111/events",
            ),
            (
                !is_upload_name(&raw.stream),
                "stream: must contain only lower-case letters, digits, '_', '.' and '-'",
            ),
            (
                !(0.0..=300.0).contains(&raw.window_seconds),
                "window_seconds: must be between 0 and 300",
            ),
            (
                !(30..=43_200).contains(&raw.visibility_seconds),
                "visibility_seconds: must be between 30 and 43200",
            ),
        ];
        let wrong = checks.into_iter().filter(|(is_wrong, _)| *is_wrong);
        errors.extend(wrong.map(|(_, why)| why.to_owned()));
        if !errors.is_empty() {
            return Err(errors);
        }
        apply_queue_url(&mut access, &raw.queue_url)
            .map_err(|e| vec![format!("queue_url: {e}")])?;
        Ok(Self {
            access,
            queue_url: raw.queue_url,
            stream: raw.stream,
            window: Duration::from_secs_f64(raw.window_seconds),
            hidden: Duration::from_secs(raw.visibility_seconds.into()),
        })
    }

    /// Returns whether the queue blocks a message group while any of its messages are in flight.
    pub fn is_fifo(&self) -> bool {
        self.queue_url.ends_with(".fifo")
    }

    /// Returns the configuration's access policy violations.
    pub fn check_access(&self, tenant: TenantId, reach: &SourceReach) -> Vec<String> {
        let mut out = self.access.check_access(tenant, reach, false);
        out.extend(reach.check_endpoint("queue_url", &self.queue_url));
        out
    }
}

#[cfg(test)]
mod tests {
    //! Tests configuration parsing.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use serde_json::json;

    use super::Config;

    #[test]
    fn queue_url_determines_region_or_endpoint() {
        let aws = "https://sqs.eu-central-1.amazonaws.com/111111111111/events";
        let config = Config::parse(&json!({ "queue_url": aws })).unwrap();
        assert_eq!(
            (config.access.region.as_str(), config.access.endpoint_url),
            ("eu-central-1", None)
        );
        let local =
            Config::parse(&json!({ "queue_url": "http://127.0.0.1:9324/1/events" })).unwrap();
        assert_eq!(local.access.endpoint_url.as_deref(), Some("http://127.0.0.1:9324"));
    }

    #[test]
    fn each_error_names_its_setting() {
        let errors = Config::parse(&json!({
            "stream": "No", "window_seconds": 301, "visibility_seconds": 1, "role_arn": "x",
        }))
        .unwrap_err();
        for key in ["queue_url:", "stream:", "window_seconds:", "visibility_seconds:", "role_arn:"]
        {
            assert!(errors.iter().any(|f| f.starts_with(key)), "{key} {errors:?}");
        }
    }
}
