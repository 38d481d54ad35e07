//! Marketplace streams and the construction of their records. Does no I/O.

use lakewright_connector::StreamInfo;
use lakewright_proto::Error;
use serde_json::{Map, Value, json};

/// A product type that `ListEntities` does not document and may therefore refuse.
pub const SERVICES: &str = "ProfessionalServicesProduct";

/// The type of an agreement for a product.
pub const PURCHASE: &str = "PurchaseAgreement";
/// The type of an agreement that sets discounts or a commitment for the buyer's other purchases.
pub const PRINCIPAL: &str = "PrincipalPurchaseAgreement";

/// A stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stream {
    /// Products of every kind.
    Product,
    /// Offers, public and private.
    Offer,
    /// Agreements in which the seller is the proposer.
    Agreement,
    /// Customer entitlements.
    Entitlement,
    /// Invoices and credit memos, by agreement.
    Invoice,
}

impl Stream {
    /// All streams.
    pub const ALL: [Self; 5] =
        [Self::Product, Self::Offer, Self::Agreement, Self::Entitlement, Self::Invoice];

    /// Looks up a stream by name.
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|s| s.name() == name)
    }

    /// Returns the stream's name.
    pub fn name(self) -> &'static str {
        match self {
            Self::Product => "marketplace_product",
            Self::Offer => "marketplace_offer",
            Self::Agreement => "marketplace_agreement",
            Self::Entitlement => "marketplace_entitlement",
            Self::Invoice => "marketplace_invoice",
        }
    }

    /// Returns the catalog entity types in the stream.
    pub fn entity_types(self) -> &'static [&'static str] {
        match self {
            Self::Product => &[
                "SaaSProduct",
                "AmiProduct",
                "ContainerProduct",
                "DataProduct",
                "MachineLearningProduct",
                SERVICES,
            ],
            Self::Offer => &["Offer"],
            Self::Agreement | Self::Entitlement | Self::Invoice => &[],
        }
    }

    /// Describes the stream for users.
    pub fn info(self) -> StreamInfo {
        let description = match self {
            Self::Product => "products of all types that changed since the last run",
            Self::Offer => "public and private offers that changed since the last run",
            Self::Agreement => "customer purchase agreements that changed since the last run",
            Self::Entitlement => "a snapshot of customer entitlements for each product code",
            Self::Invoice => "invoices and credit memos that were issued since the last run",
        };
        StreamInfo {
            name: self.name().to_owned(),
            description: description.to_owned(),
            estimate: None,
        }
    }
}

/// A record found by a listing.
#[derive(Clone, Debug, PartialEq)]
pub struct Listed {
    /// The record's key.
    pub id: String,
    /// The modification time in Unix microseconds.
    pub changed: Option<i64>,
    /// The list entry.
    pub entry: Value,
}

/// Parses an RFC 3339 timestamp into Unix microseconds.
pub fn parse_timestamp(value: &Value) -> Option<i64> {
    chrono::DateTime::parse_from_rfc3339(value.as_str()?).ok().map(|at| at.timestamp_micros())
}

/// Builds a record from a `DescribeEntity` response, adding the unversioned ID, the list entry and,
/// for offers, the pricing model and audience.
pub fn entity(listed: &Listed, description: &[u8]) -> Result<Value, Error> {
    let mut record: Map<String, Value> = serde_json::from_slice(description).map_err(|e| {
        Error::new(lakewright_proto::ErrorCode::Internal, format!("{}: {e}", listed.id))
    })?;
    // `Details` duplicates `DetailsDocument` as a string.
    record.remove("Details");
    record.insert("EntityId".into(), json!(listed.id));
    let audience = listed.entry.get("OfferSummary").map(audience);
    record.extend(audience.map(|audience| ("Audience".to_owned(), json!(audience))));
    let terms =
        record.get("DetailsDocument").and_then(|d| d.get("Terms")).and_then(Value::as_array);
    if let Some(terms) = terms {
        let terms: Vec<&str> = terms.iter().filter_map(|t| t["Type"].as_str()).collect();
        // A draft without pricing terms is unfinished rather than free.
        let model =
            Some(pricing_model(&terms)).filter(|m| (*m, audience) != ("free", Some("Draft")));
        record.insert("PricingModel".into(), json!(model));
    }
    record.insert("Summary".into(), listed.entry.clone());
    Ok(record.into())
}

/// Returns who can accept an offer. A draft has no targeting until its buyers are added.
fn audience(summary: &Value) -> &'static str {
    let mut targeting = summary["Targeting"].as_array().into_iter().flatten();
    if summary["State"] == "Draft" {
        "Draft"
    } else if targeting.all(|rule| rule == "None" || rule == "CountryCodes") {
        "Public"
    } else {
        "Private"
    }
}

/// Derives an offer's pricing model from its terms, because AWS has no field for it.
fn pricing_model(terms: &[&str]) -> &'static str {
    let has = |term: &str| terms.contains(&term);
    let is_contract = has("ConfigurableUpfrontPricingTerm");
    let is_fixed = has("FixedUpfrontPricingTerm");
    let is_usage = has("UsageBasedPricingTerm");
    let is_monthly = has("RecurringPaymentTerm");
    match () {
        () if (is_contract || is_fixed) && is_usage => "contract_with_consumption",
        () if is_fixed && has("PaymentScheduleTerm") => "contract_with_payment_schedule",
        () if is_contract || is_fixed => "contract",
        () if is_usage && is_monthly => "hourly_monthly",
        () if is_usage => "usage",
        () if is_monthly => "monthly",
        () if has("ByolPricingTerm") => "byol",
        () if has("FreeTrialPricingTerm") => "free_trial",
        () => "free",
    }
}

#[cfg(test)]
mod tests {
    //! Tests record construction.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use serde_json::json;

    use super::*;

    #[test]
    fn offer_includes_id_and_pricing_model() {
        let listed = Listed { id: "offer-1".into(), changed: None, entry: json!({"Name": "x"}) };
        let description = json!({
            "EntityIdentifier": "offer-1@3", "Details": "{}",
            "DetailsDocument": {"Terms": [{"Type": "LegalTerm"}, {"Type": "UsageBasedPricingTerm"}]},
        });
        let record = entity(&listed, description.to_string().as_bytes()).unwrap();
        assert_eq!(
            (&record["EntityId"], &record["PricingModel"]),
            (&json!("offer-1"), &json!("usage"))
        );
        assert_eq!((&record["Summary"]["Name"], record.get("Details")), (&json!("x"), None));
    }

    #[test]
    fn pricing_model_is_derived_from_terms() {
        for (terms, model) in [
            (
                &["ConfigurableUpfrontPricingTerm", "UsageBasedPricingTerm"][..],
                "contract_with_consumption",
            ),
            (
                &["FixedUpfrontPricingTerm", "PaymentScheduleTerm", "ValidityTerm"],
                "contract_with_payment_schedule",
            ),
            (&["FixedUpfrontPricingTerm"], "contract"),
            (&["UsageBasedPricingTerm", "RecurringPaymentTerm"], "hourly_monthly"),
            (&["RecurringPaymentTerm"], "monthly"),
            (&["ByolPricingTerm"], "byol"),
            (&["FreeTrialPricingTerm", "LegalTerm"], "free_trial"),
            (&["LegalTerm"], "free"),
        ] {
            assert_eq!(pricing_model(terms), model, "{terms:?}");
        }
    }
}
