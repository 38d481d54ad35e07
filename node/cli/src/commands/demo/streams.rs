//! The connectors and streams of the sample records.

use std::collections::BTreeMap;

use chrono::{DateTime, Utc};
use serde_json::Value;

pub(super) type Time = DateTime<Utc>;

/// A connector and one of its streams.
pub(super) type Stream = (&'static str, &'static str);

const PARTNER_CENTRAL: &str = "demo-partner-central";
const MARKETPLACE: &str = "demo-marketplace";
const CRM: &str = "demo-crm";
pub(super) const CONNECTORS: [&str; 3] = [PARTNER_CENTRAL, MARKETPLACE, CRM];

pub(super) const OPPORTUNITIES: Stream = (PARTNER_CENTRAL, "opportunity");
pub(super) const SOLUTIONS: Stream = (PARTNER_CENTRAL, "solution");
pub(super) const LISTINGS: Stream = (MARKETPLACE, "marketplace_product");
pub(super) const AGREEMENTS: Stream = (MARKETPLACE, "marketplace_agreement");
pub(super) const SPEND: Stream = (CRM, "marketing_spend");
pub(super) const ACCOUNTS: Stream = (CRM, "salesforce_account");
pub(super) const LEADS: Stream = (CRM, "salesforce_lead");
pub(super) const DEALS: Stream = (CRM, "salesforce_opportunity");
pub(super) const SUMMARIES: Stream = (PARTNER_CENTRAL, "aws_opportunity_summary");
pub(super) const USAGE: Stream = (MARKETPLACE, "marketplace_daily_usage");
pub(super) const METERING: Stream = (MARKETPLACE, "marketplace_usage");
pub(super) const BILLING: Stream = (MARKETPLACE, "billingeventfeed_v1");
pub(super) const FEED_ACCOUNTS: Stream = (MARKETPLACE, "accountfeed_v1");
pub(super) const FEED_AGREEMENTS: Stream = (MARKETPLACE, "agreementfeed_v1");
pub(super) const FEED_PRODUCTS: Stream = (MARKETPLACE, "productfeed_v1");
pub(super) const TAX_ITEMS: Stream = (MARKETPLACE, "taxitemfeed_v1");
pub(super) const FEED_ADDRESSES: Stream = (MARKETPLACE, "addressfeed_v1");
pub(super) const OFFERS: Stream = (MARKETPLACE, "marketplace_offer");

/// The newline-delimited JSON of each stream.
#[derive(Default)]
pub(super) struct Files(pub BTreeMap<Stream, String>);

impl Files {
    pub fn write(&mut self, stream: Stream, record: &Value) {
        let file = self.0.entry(stream).or_default();
        file.push_str(&record.to_string());
        file.push('\n');
    }
}
