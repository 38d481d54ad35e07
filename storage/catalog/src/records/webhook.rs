//! Webhooks and their delivery progress.

use lakewright_proto::TenantId;
use serde::{Deserialize, Serialize};

use super::Alert;
use super::cluster::SealedSecret;

/// Alert kind: a test message for the webhook in its subject.
pub const WEBHOOK_TEST: &str = "webhook_test";
/// Alert kind: a user has closed the earlier alerts of the kind and connector in its subject.
pub const ALERTS_DISMISSED: &str = "alerts_dismissed";

/// What a webhook receives.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum WebhookFormat {
    /// Signed alerts.
    #[default]
    Alerts,
    /// OpenLineage run events.
    OpenLineage,
    /// Alerts as Slack messages. The webhook's secret is its full URL.
    Slack,
    /// Alerts as cards for a Teams workflow. The webhook's secret is its full URL.
    Teams,
}

impl WebhookFormat {
    /// Returns whether the webhook receives alerts.
    pub fn is_alerts(&self) -> bool {
        *self != Self::OpenLineage
    }

    /// Returns whether the URL is the secret, so that the record has only its host.
    pub fn has_secret_url(&self) -> bool {
        matches!(self, Self::Slack | Self::Teams)
    }

    fn is_default(&self) -> bool {
        *self == Self::Alerts
    }
}

/// An endpoint that receives a tenant's alerts or lineage events in order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Webhook {
    /// The tenant.
    pub tenant_id: TenantId,
    /// Its name within the tenant.
    pub name: String,
    /// `https://...`
    pub url: String,
    /// Kinds of alerts that are sent; empty: all.
    pub kinds: Vec<String>,
    /// The signing secret, or the API key of an OpenLineage server, which may be empty.
    pub secret: SealedSecret,
    /// Microseconds since 1970.
    pub created_at: i64,
    /// The delivery cursor. Alerts with this key or a later one are pending.
    pub next: u64,
    /// Failed attempts for the current alert.
    pub attempts: u32,
    /// Earliest retry time in microseconds since 1970, or 0 for no delay.
    pub retry_at: i64,
    /// The last error, cleared by a successful delivery.
    pub last_error: Option<String>,
    /// Alerts delivered.
    pub delivered: u64,
    /// Alerts whose delivery failed permanently.
    pub given_up: u64,
    /// What it receives. Absent before catalog level 11.
    #[serde(default, skip_serializing_if = "WebhookFormat::is_default")]
    pub format: WebhookFormat,
}

impl Webhook {
    /// Returns a webhook for all alerts that has no address, secret or deliveries yet.
    pub fn named(tenant_id: TenantId, name: &str) -> Self {
        Self {
            tenant_id,
            name: name.to_owned(),
            url: String::new(),
            kinds: Vec::new(),
            secret: SealedSecret { sealed: Vec::new(), version: 1 },
            created_at: 0,
            next: 0,
            attempts: 0,
            retry_at: 0,
            last_error: None,
            delivered: 0,
            given_up: 0,
            format: WebhookFormat::Alerts,
        }
    }

    /// Returns whether an alert is sent to it.
    pub fn receives(&self, alert: &Alert) -> bool {
        match alert.kind.as_str() {
            WEBHOOK_TEST => alert.subject == self.name,
            _ => self.kinds.is_empty() || self.kinds.contains(&alert.kind),
        }
    }
}

/// A change to a webhook. An absent field keeps its value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WebhookUpdate {
    /// The tenant.
    pub tenant: TenantId,
    /// The webhook's name.
    pub name: String,
    /// When it was created, in case the name has been reused.
    pub created_at: i64,
    /// The version of the secret with which the change was validated.
    pub secret_version: u32,
    /// The URL.
    pub url: Option<String>,
    /// The kinds of alerts.
    pub kinds: Option<Vec<String>>,
    /// The format, with its secret.
    pub secret: Option<(WebhookFormat, SealedSecret)>,
}

/// The result of a delivery attempt.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum WebhookOutcome {
    /// Accepted by the endpoint.
    Delivered,
    /// Skipped by the kind filter.
    Passed,
    /// Failed permanently.
    GivenUp {
        /// Why it failed.
        error: String,
    },
    /// Failed and will be retried.
    Failed {
        /// Why it failed.
        error: String,
        /// Retry time in microseconds since 1970.
        retry_at: i64,
    },
}
