//! Settings of the `marketplace` connector and their validation.

use std::time::Duration;

use lakewright_connector::access::SourceReach;
use lakewright_proto::TenantId;
use serde::Deserialize;
use serde_json::{Map, Value};

use super::records::{PURCHASE, Stream};
use crate::common::aws::{self, Access};

/// A validated configuration.
#[derive(Clone, Debug)]
pub struct Config {
    /// The AWS connection settings.
    pub access: Access,
    /// Products whose entitlements are read.
    pub product_codes: Vec<String>,
    /// Whether invoices are read.
    pub invoices: bool,
    /// The polling interval of a streaming run.
    pub poll: Duration,
    /// The interval between full reads, or `None` to disable them.
    pub reconcile: Option<Duration>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Raw {
    #[serde(default)]
    product_codes: Vec<String>,
    #[serde(default)]
    invoices: bool,
    #[serde(default = "poll")]
    poll_seconds: f64,
    #[serde(default = "reconcile")]
    reconcile_hours: f64,
    #[expect(dead_code, reason = "the pipeline reads it")]
    key_scope: Option<String>,
}

fn poll() -> f64 {
    300.0
}
fn reconcile() -> f64 {
    168.0
}

impl Config {
    /// Parses a configuration, returning all errors if it is invalid.
    pub fn parse(config: &Value) -> Result<Self, Vec<String>> {
        let mut config = config.clone();
        let mut errors = Vec::new();
        let access = Access::take(config.as_object_mut().unwrap_or(&mut Map::new()), &mut errors);
        let raw: Raw = aws::rest(config)?;
        let checks = [
            (
                raw.product_codes.iter().any(String::is_empty),
                "product_codes: must not contain an empty string",
            ),
            (
                !(0.1..=86_400.0).contains(&raw.poll_seconds),
                "poll_seconds: must be between 0.1 and 86400",
            ),
            (
                !(0.0..=8_760.0).contains(&raw.reconcile_hours),
                "reconcile_hours: must be between 0 (never) and 8760",
            ),
        ];
        let wrong = checks.into_iter().filter(|(is_wrong, _)| *is_wrong);
        errors.extend(wrong.map(|(_, why)| why.to_owned()));
        if !errors.is_empty() {
            return Err(errors);
        }
        let hours = Some(raw.reconcile_hours).filter(|hours| *hours > 0.0);
        Ok(Self {
            access,
            product_codes: raw.product_codes,
            invoices: raw.invoices,
            poll: Duration::from_secs_f64(raw.poll_seconds),
            reconcile: hours.map(|hours| Duration::from_secs_f64(hours * 3_600.0)),
        })
    }

    /// Returns the configuration's access policy violations.
    pub fn check_access(&self, tenant: TenantId, reach: &SourceReach) -> Vec<String> {
        self.access.check_access(tenant, reach, false)
    }

    /// Returns the types or product codes that a stream lists separately.
    pub fn parts(&self, stream: Stream) -> Vec<String> {
        match stream {
            Stream::Entitlement => self.product_codes.clone(),
            Stream::Agreement | Stream::Invoice => vec![PURCHASE.to_owned()],
            _ => stream.entity_types().iter().map(|t| (*t).to_owned()).collect(),
        }
    }

    /// Returns the streams that this configuration enables.
    pub fn streams(&self) -> Vec<Stream> {
        let is_enabled = |stream: &Stream| match stream {
            Stream::Entitlement => !self.product_codes.is_empty(),
            Stream::Invoice => self.invoices,
            _ => true,
        };
        Stream::ALL.into_iter().filter(is_enabled).collect()
    }
}
