//! Settings of the `partner_central` connector: account, catalog, credentials and quota.

use std::time::Duration;

use lakewright_connector::access::SourceReach;
use lakewright_proto::TenantId;
use serde::Deserialize;
use serde_json::{Map, Value};

use super::streams::Stream;
use crate::common::aws::apply_queue_url;
use crate::common::aws::{self, Access};

/// The default catalog.
pub const DEFAULT_CATALOG: &str = "AWS";

/// A validated configuration.
#[derive(Clone, Debug)]
pub struct Config {
    /// `AWS` or `Sandbox`.
    pub catalog: String,
    /// The AWS connection settings.
    pub access: Access,
    /// The account whose quota is used.
    pub account_id: Option<String>,
    /// The streams that are offered.
    pub streams: Vec<Stream>,
    /// How far before the last known change a run starts, to catch entries that appear late.
    pub overlap: Duration,
    /// The polling interval of a streaming run.
    pub poll: Duration,
    /// The reconciliation interval of incremental runs, or `None` to disable it.
    pub reconcile: Option<Duration>,
    /// Maximum concurrent calls.
    pub max_in_flight: usize,
    /// The account's limit per second.
    pub reads_per_second: u32,
    /// The account's limit per 24 hours.
    pub reads_per_day: u32,
    /// Maximum keys held in memory for reconciliation.
    pub max_keys: usize,
    /// Maximum percentage of rows that reconciliation may delete.
    pub max_delete_percent: u32,
    /// The connection settings and URL of the SQS queue that receives EventBridge events.
    pub events: Option<(Access, String)>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Raw {
    #[serde(default = "aws")]
    catalog: String,
    account_id: Option<String>,
    key_scope: Option<String>,
    streams: Option<Vec<String>>,
    #[serde(default = "overlap")]
    overlap_seconds: u64,
    #[serde(default = "poll")]
    poll_seconds: f64,
    #[serde(default = "reconcile")]
    reconcile_hours: f64,
    #[serde(default = "in_flight")]
    max_in_flight: usize,
    #[serde(default = "per_second")]
    reads_per_second: u32,
    #[serde(default = "per_day")]
    reads_per_day: u32,
    #[serde(default = "keys")]
    max_keys: usize,
    #[serde(default = "percent")]
    max_delete_percent: u32,
    events_queue_url: Option<String>,
}

fn aws() -> String {
    DEFAULT_CATALOG.into()
}
fn overlap() -> u64 {
    120
}
fn poll() -> f64 {
    60.0
}
fn reconcile() -> f64 {
    24.0
}
fn in_flight() -> usize {
    8
}
fn per_second() -> u32 {
    10
}
fn per_day() -> u32 {
    100_000
}
fn keys() -> usize {
    1_000_000
}
fn percent() -> u32 {
    20
}

impl Config {
    /// Parses a configuration, returning all errors if it is invalid. Secrets may be absent if they
    /// are already encrypted.
    pub fn parse(config: &Value) -> Result<Self, Vec<String>> {
        let mut config = config.clone();
        let mut errors = Vec::new();
        let access = Access::take(config.as_object_mut().unwrap_or(&mut Map::new()), &mut errors);
        let raw: Raw = aws::rest(config)?;
        let mut fault = |wrong: bool, text: String| {
            if wrong {
                errors.push(text);
            }
        };
        let is_account = |t: &str| t.len() == 12 && t.bytes().all(|b| b.is_ascii_digit());
        fault(
            raw.catalog.is_empty() || !raw.catalog.bytes().all(|b| b.is_ascii_alphabetic()),
            format!("catalog: must be \"AWS\" or \"Sandbox\", not {:?}", raw.catalog),
        );
        fault(
            raw.account_id.as_deref().is_some_and(|a| !is_account(a)),
            "account_id: must be a 12-digit AWS account ID; omit it to look it up with STS".into(),
        );
        fault(
            raw.key_scope.as_deref() == Some(""),
            "key_scope: must not be empty; omit it to use the account ID".into(),
        );
        fault(
            !(0.01..=86_400.0).contains(&raw.poll_seconds),
            "poll_seconds: must be between 0.01 and 86400".into(),
        );
        fault(
            !(0.0..=8_760.0).contains(&raw.reconcile_hours),
            "reconcile_hours: must be between 0 (never) and 8760".into(),
        );
        fault(raw.overlap_seconds > 86_400, "overlap_seconds: must be at most 86400".into());
        fault(
            !(1..=64).contains(&raw.max_in_flight),
            "max_in_flight: must be between 1 and 64".into(),
        );
        fault(
            !(1..=10_000).contains(&raw.reads_per_second),
            "reads_per_second: must be between 1 and 10000".into(),
        );
        fault(raw.reads_per_day == 0, "reads_per_day: must be at least 1".into());
        fault(
            !(1..=10_000_000).contains(&raw.max_keys),
            "max_keys: must be between 1 and 10000000".into(),
        );
        fault(raw.max_delete_percent > 100, "max_delete_percent: must be at most 100".into());
        let mut streams = Vec::new();
        for name in raw.streams.iter().flatten() {
            match Stream::named(name) {
                Some(s) if !streams.contains(&s) => streams.push(s),
                Some(_) => {}
                None => {
                    let available: Vec<_> = Stream::ALL.iter().map(|s| s.name()).collect();
                    fault(
                        true,
                        format!(
                            "streams: unknown stream {name:?}; available streams: {}",
                            available.join(", ")
                        ),
                    );
                }
            }
        }
        fault(
            raw.streams.as_ref().is_some_and(Vec::is_empty),
            "streams: must not be empty; omit it to read all streams".into(),
        );
        let events = raw.events_queue_url.map(|queue| {
            let mut way = Access { endpoint_url: None, ..access.clone() };
            apply_queue_url(&mut way, &queue).map(|()| (way, queue))
        });
        let events = events.transpose().unwrap_or_else(|why| {
            errors.push(format!("events_queue_url: {why}"));
            None
        });
        if !errors.is_empty() {
            return Err(errors);
        }
        if streams.is_empty() {
            streams = Stream::ALL.to_vec();
        }
        Ok(Self {
            catalog: raw.catalog,
            access,
            account_id: raw.account_id,
            streams,
            overlap: Duration::from_secs(raw.overlap_seconds),
            poll: Duration::from_secs_f64(raw.poll_seconds),
            reconcile: (raw.reconcile_hours > 0.0)
                .then(|| Duration::from_secs_f64(raw.reconcile_hours * 3_600.0)),
            max_in_flight: raw.max_in_flight,
            reads_per_second: raw.reads_per_second,
            reads_per_day: raw.reads_per_day,
            max_keys: raw.max_keys,
            max_delete_percent: raw.max_delete_percent,
            events,
        })
    }

    /// Returns the configuration's access policy violations.
    pub fn check_access(&self, tenant: TenantId, reach: &SourceReach) -> Vec<String> {
        let mut out = self.access.check_access(tenant, reach, true);
        let queue = self.events.as_ref().map(|(_, queue)| queue);
        out.extend(queue.and_then(|queue| reach.check_endpoint("events_queue_url", queue)));
        out
    }

    /// Returns the key scope that the pipeline uses: the account or `key_scope`, then the catalog.
    pub fn scope(&self, configured: Option<&str>) -> String {
        format!("{}/{}", configured.unwrap_or_default(), self.catalog)
    }
}

#[cfg(test)]
mod tests {
    //! Tests configuration parsing.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use serde_json::json;

    use super::{Config, Stream};

    #[test]
    fn an_empty_configuration_reads_everything_with_the_default_chain() {
        let c = Config::parse(&json!({})).unwrap();
        assert_eq!(
            (c.catalog.as_str(), c.access.region.as_str(), c.reads_per_second, c.reads_per_day),
            ("AWS", "us-east-1", 10, 100_000)
        );
        assert_eq!(c.streams, Stream::ALL);
        assert!(c.access.keys.is_none() && c.access.role.is_none());
        assert_eq!(c.scope(Some("111111111111")), "111111111111/AWS");
    }

    #[test]
    fn each_error_names_its_setting() {
        let errors = Config::parse(&json!({
            "catalog": "", "endpoint_url": "localhost", "secret_access_key": "s", "role_arn": "role", "account_id": "12",
            "streams": ["opportunity", "lead"], "max_in_flight": 0, "poll_seconds": 0, "max_delete_percent": 101,
        }))
        .unwrap_err();
        for key in [
            "catalog:",
            "endpoint_url:",
            "access_key_id:",
            "role_arn:",
            "account_id:",
            "streams:",
            "max_in_flight:",
            "poll_seconds:",
            "max_delete_percent:",
        ] {
            assert!(errors.iter().any(|f| f.starts_with(key)), "{key} {errors:?}");
        }
        assert!(
            Config::parse(&json!({"external_id": "x"})).unwrap_err()[0].starts_with("external_id:")
        );
        assert!(
            Config::parse(&json!({"stream": "opportunity"})).unwrap_err()[0].contains("stream")
        );
    }
}
