//! Clients for the AWS Marketplace catalog, agreement and entitlement services.

use std::time::Duration;

use aws_sdk_marketplaceagreement::primitives::DateTime;
use aws_sdk_marketplaceagreement::types as agreement;
use aws_sdk_marketplacecatalog::types as catalog;
use aws_sdk_sts::error::{ProvideErrorMetadata, SdkError};
use lakewright_connector::SourceError;
use lakewright_storage::network::NetworkPolicy;
use serde_json::{Value, json};
use tokio::sync::Mutex;
use tokio::time::Instant;

use super::config::Config;
use super::records::{Listed, PRINCIPAL, SERVICES, Stream, entity, parse_timestamp};
use super::{cbor, terms};
use crate::common::aws::{Capture, denial_reason, describe_error, is_persistent};
use crate::common::clock;

/// Some of these calls are limited to five per second.
const PACE: Duration = Duration::from_millis(210);
/// The only catalog name that AWS supports.
const CATALOG: &str = "AWSMarketplace";
/// The maximum page sizes of the services.
const PAGE: i32 = 50;
const ENTITLEMENTS: i32 = 25;
/// The number of records that must all fail before an error is attributed to the whole stream.
const PROBES: usize = 10;
/// Maximum pages of one agreement's terms or invoices.
const MAX_PAGES: usize = 100;

/// The reason that a call returned no result.
#[derive(Debug)]
pub enum RequestError {
    /// The resource no longer exists.
    Gone,
    /// The rate limit was exceeded.
    Throttled(String),
    /// The API does not support this record or request.
    Unsupported(String),
    /// The call failed.
    Failed(SourceError),
}

impl RequestError {
    /// Converts the error of a listing.
    pub fn source_error(self) -> SourceError {
        match self {
            Self::Gone => SourceError::fatal(
                "AWS Marketplace returned ResourceNotFoundException for a list request".to_owned(),
            ),
            Self::Throttled(message) => SourceError::Retry { message, after: None },
            Self::Unsupported(message) => SourceError::fatal(message),
            Self::Failed(e) => e,
        }
    }

    /// Returns the reason if a retry would fail too.
    pub fn refusal(&self) -> Option<&str> {
        match self {
            Self::Gone => Some("the resource does not exist"),
            Self::Unsupported(why) => Some(why),
            Self::Failed(SourceError::Fatal(why)) => Some(&why.text),
            _ => None,
        }
    }
}

/// A fetched record.
pub struct Described {
    /// The record.
    pub record: Value,
    /// AWS's ID for the request.
    pub request_id: Option<String>,
    /// Why an agreement has no terms.
    pub lacks_terms: Option<String>,
}

/// A page of a list.
pub struct Page {
    /// The entries.
    pub listed: Vec<Listed>,
    /// The token for the next page.
    pub token: Option<String>,
}

/// The service clients of one connector.
pub struct Api {
    catalog: aws_sdk_marketplacecatalog::Client,
    agreement: aws_sdk_marketplaceagreement::Client,
    entitlement: aws_sdk_marketplaceentitlement::Client,
    next: Mutex<Instant>,
}

fn unreadable(why: impl std::fmt::Display) -> RequestError {
    let message = format!("cannot parse the AWS Marketplace response: {why}");
    RequestError::Failed(SourceError::Retry { message, after: None })
}

fn classify_error<E>(call: &str, e: &SdkError<E>) -> RequestError
where
    E: ProvideErrorMetadata + std::error::Error + 'static,
{
    let code = e.as_service_error().and_then(|e| e.code()).unwrap_or_default().to_owned();
    let reason = denial_reason(e, |body| cbor::to_json(body).ok());
    let message = format!("{call}: {}{reason}", describe_error(e));
    match code.as_str() {
        _ if clock::is_skew_error(&message) => {
            let message = clock::explain(&message);
            RequestError::Failed(SourceError::Retry { message, after: Some(clock::RETRY_DELAY) })
        }
        "ThrottlingException" | "TooManyRequestsException" => RequestError::Throttled(message),
        "ResourceNotFoundException" => RequestError::Gone,
        "ResourceNotSupportedException" | "ValidationException" => {
            RequestError::Unsupported(message)
        }
        "AccessDeniedException" | "InvalidParameterException" | "UnrecognizedClientException" => {
            RequestError::Failed(SourceError::fatal(message))
        }
        _ => RequestError::Failed(SourceError::retry(message, is_persistent(e))),
    }
}

/// Extracts the array `member` from a response.
fn entries(response: &mut Value, member: &str) -> Result<Vec<Value>, RequestError> {
    match response.get_mut(member).map(Value::take) {
        Some(Value::Array(entries)) => Ok(entries),
        // A malformed response must not be mistaken for an empty list.
        _ => Err(unreadable(format!("{member} is missing"))),
    }
}

fn token(response: &Value, member: &str) -> Option<String> {
    response.get(member)?.as_str().filter(|t| !t.is_empty()).map(str::to_owned)
}

fn text(entry: &Value, member: &str) -> String {
    entry.get(member).and_then(Value::as_str).unwrap_or_default().to_owned()
}

impl Api {
    /// Creates the clients.
    pub async fn new(config: &Config, network: NetworkPolicy) -> Self {
        let sdk = config.access.service_config(network).await;
        Self {
            catalog: aws_sdk_marketplacecatalog::Client::new(&sdk),
            agreement: aws_sdk_marketplaceagreement::Client::new(&sdk),
            entitlement: aws_sdk_marketplaceentitlement::Client::new(&sdk),
            next: Mutex::new(Instant::now()),
        }
    }

    /// Waits until the rate limit allows another call.
    async fn pace(&self) {
        let mut next = self.next.lock().await;
        tokio::time::sleep_until(*next).await;
        *next = Instant::now() + PACE;
    }

    /// Lists one page, newest changes first. `part` is the type or product code.
    pub async fn list(
        &self,
        stream: Stream,
        part: &str,
        next: Option<String>,
    ) -> Result<Page, RequestError> {
        self.pace().await;
        match stream {
            Stream::Product | Stream::Offer => self.entities(part, next).await,
            Stream::Agreement | Stream::Invoice => self.agreements(part, next).await,
            Stream::Entitlement => self.entitlements(part, next).await,
        }
    }

    /// Lists all agreements of a type.
    pub async fn all_agreements(&self, kind: &str) -> Result<Vec<Listed>, RequestError> {
        let mut listed = Vec::new();
        let mut token = None;
        loop {
            let page = self.list(Stream::Agreement, kind, token).await?;
            listed.extend(page.listed);
            token = page.token;
            if token.is_none() {
                return Ok(listed);
            }
        }
    }

    /// Lists the principal agreements. The inner error must not stop the others from being read,
    /// because existing IAM policies and endpoints may allow only those.
    pub async fn principal_agreements(
        &self,
    ) -> Result<Result<Vec<Listed>, RequestError>, RequestError> {
        match self.all_agreements(PRINCIPAL).await {
            Err(e @ RequestError::Throttled(_)) => Err(e),
            listed => Ok(listed.inspect_err(|error| {
                tracing::warn!(?error, "cannot list principal agreements; the next pass retries");
            })),
        }
    }

    async fn entities(&self, kind: &str, next: Option<String>) -> Result<Page, RequestError> {
        let capture = Capture::default();
        let order = catalog::Sort::builder().sort_by("LastModifiedDate");
        let order = order.sort_order(catalog::SortOrder::Descending).build();
        let request = self.catalog.list_entities().catalog(CATALOG).entity_type(kind).sort(order);
        let request = request.max_results(PAGE).set_next_token(next);
        let response = request.customize().interceptor(capture.clone()).send().await;
        response.map_err(|e| classify_error("ListEntities", &e))?;
        let mut response: Value =
            serde_json::from_slice(&capture.take().body).map_err(unreadable)?;
        let entry = |entry: Value| Listed {
            id: text(&entry, "EntityId"),
            changed: entry.get("LastModifiedDate").and_then(parse_timestamp),
            entry,
        };
        let listed = entries(&mut response, "EntitySummaryList")?.into_iter().map(entry).collect();
        Ok(Page { listed, token: token(&response, "NextToken") })
    }

    async fn agreements(&self, kind: &str, next: Option<String>) -> Result<Page, RequestError> {
        let capture = Capture::default();
        let filter =
            |name: &str, value: &str| agreement::Filter::builder().name(name).values(value).build();
        let order = agreement::Sort::builder().sort_by("LastUpdateTime");
        let request = self
            .agreement
            .search_agreements()
            .catalog(CATALOG)
            .filters(filter("PartyType", "Proposer"))
            .filters(filter("AgreementType", kind))
            .sort(order.sort_order(agreement::SortOrder::Descending).build())
            .max_results(PAGE)
            .set_next_token(next);
        let response = request.customize().interceptor(capture.clone()).send().await;
        response.map_err(|e| classify_error("SearchAgreements", &e))?;
        let mut response = cbor::to_json(&capture.take().body).map_err(unreadable)?;
        let entry = |entry: Value| Listed {
            id: text(&entry, "agreementId"),
            changed: entry.get("lastUpdateTime").and_then(parse_timestamp),
            entry,
        };
        let listed =
            entries(&mut response, "agreementViewSummaries")?.into_iter().map(entry).collect();
        Ok(Page { listed, token: token(&response, "nextToken") })
    }

    async fn entitlements(
        &self,
        product: &str,
        next: Option<String>,
    ) -> Result<Page, RequestError> {
        let capture = Capture::default();
        let request = self.entitlement.get_entitlements().product_code(product);
        let request = request.max_results(ENTITLEMENTS).set_next_token(next);
        let response = request.customize().interceptor(capture.clone()).send().await;
        response.map_err(|e| classify_error("GetEntitlements", &e))?;
        let mut response = cbor::to_json(&capture.take().body).map_err(unreadable)?;
        let entry = |mut entry: Value| {
            // Entitlements have no ID, so derive one.
            let parts = [
                "ProductCode",
                "Dimension",
                "CustomerAWSAccountId",
                "CustomerIdentifier",
                "LicenseArn",
            ];
            let id = parts.map(|part| text(&entry, part)).join("/");
            entry["EntitlementId"] = json!(id);
            Listed { id, changed: None, entry }
        };
        let listed = entries(&mut response, "Entitlements")?.into_iter().map(entry).collect();
        Ok(Page { listed, token: token(&response, "NextToken") })
    }

    async fn terms(&self, agreement: &str) -> Result<Vec<Value>, RequestError> {
        let mut terms = Vec::new();
        let mut next = None;
        for _ in 0..MAX_PAGES {
            self.pace().await;
            let capture = Capture::default();
            let request = self.agreement.get_agreement_terms().agreement_id(agreement);
            let request = request.max_results(PAGE).set_next_token(next);
            let response = request.customize().interceptor(capture.clone()).send().await;
            response.map_err(|e| classify_error("GetAgreementTerms", &e))?;
            let mut response = cbor::to_json(&capture.take().body).map_err(unreadable)?;
            // The member is optional.
            terms.extend(entries(&mut response, "acceptedTerms").unwrap_or_default());
            next = token(&response, "nextToken");
            if next.is_none() {
                return Ok(terms);
            }
        }
        Err(unreadable(format!("the terms have more than {MAX_PAGES} pages")))
    }

    /// Lists an agreement's invoices that were issued after a time in Unix seconds.
    pub async fn invoices(&self, id: &str, after: Option<i64>) -> Result<Vec<Value>, RequestError> {
        let mut invoices = Vec::new();
        let mut next = None;
        for _ in 0..MAX_PAGES {
            self.pace().await;
            let capture = Capture::default();
            let request = self
                .agreement
                .list_agreement_invoice_line_items()
                .agreement_id(id)
                .group_by(agreement::LineItemGroupBy::InvoiceId)
                .set_after_issued_time(after.map(DateTime::from_secs))
                .max_results(PAGE)
                .set_next_token(next);
            let response = request.customize().interceptor(capture.clone()).send().await;
            response.map_err(|e| classify_error("ListAgreementInvoiceLineItems", &e))?;
            let mut response = cbor::to_json(&capture.take().body).map_err(unreadable)?;
            // Both the list and the agreement ID of its entries are optional.
            let page = entries(&mut response, "agreementInvoiceLineItemGroupSummaries");
            for mut invoice in page.unwrap_or_default() {
                invoice["agreementId"] = json!(id);
                invoices.push(invoice);
            }
            next = token(&response, "nextToken");
            if next.is_none() {
                return Ok(invoices);
            }
        }
        Err(RequestError::Unsupported(format!("the invoices have more than {MAX_PAGES} pages")))
    }

    /// Checks that a stream can be listed and described. Returns one of its records, if any.
    pub async fn probe(
        &self,
        stream: Stream,
        parts: &[String],
    ) -> Result<Option<Described>, RequestError> {
        let mut listed = Vec::new();
        for part in parts {
            match self.list(stream, part, None).await {
                Err(e) if part == SERVICES && e.refusal().is_some() => {}
                page => listed.extend(page?.listed),
            }
        }
        listed.truncate(PROBES);
        let mut outcome = Ok(None);
        for entry in &listed {
            match self.get(stream, entry).await {
                Ok(described) => return Ok(Some(described)),
                Err(RequestError::Gone | RequestError::Unsupported(_)) => {}
                Err(e) => outcome = Err(e),
            }
        }
        outcome
    }

    /// Fetches the full record for a list entry.
    pub async fn get(&self, stream: Stream, listed: &Listed) -> Result<Described, RequestError> {
        let capture = Capture::default();
        match stream {
            Stream::Product | Stream::Offer => {
                self.pace().await;
                let request = self.catalog.describe_entity().catalog(CATALOG).entity_id(&listed.id);
                let response = request.customize().interceptor(capture.clone()).send().await;
                response.map_err(|e| classify_error("DescribeEntity", &e))?;
                let response = capture.take();
                let record = entity(listed, &response.body).map_err(unreadable)?;
                Ok(Described { record, request_id: response.request_id, lacks_terms: None })
            }
            Stream::Agreement => {
                self.pace().await;
                let request = self.agreement.describe_agreement().agreement_id(&listed.id);
                let response = request.customize().interceptor(capture.clone()).send().await;
                response.map_err(|e| classify_error("DescribeAgreement", &e))?;
                let response = capture.take();
                let mut record = cbor::to_json(&response.body).map_err(unreadable)?;
                // Only the list entry has the update time and entitlements.
                for (member, of) in [
                    ("lastUpdateTime", "acceptanceTime"),
                    ("lastUpdateTime", "lastUpdateTime"),
                    ("entitlements", "entitlements"),
                ] {
                    if let Some(value) = listed.entry.get(of) {
                        record[member] = value.clone();
                    }
                }
                // Existing IAM policies may not allow the terms, which must not cost the agreement.
                let (accepted, lacks_terms) = match self.terms(&listed.id).await {
                    Ok(accepted) => (accepted, None),
                    Err(e) => (Vec::new(), Some(e.refusal().map(str::to_owned).ok_or(e)?)),
                };
                terms::attach(&mut record, accepted);
                Ok(Described { record, request_id: response.request_id, lacks_terms })
            }
            Stream::Invoice => {
                let record = self.invoices(&listed.id, None).await?.into();
                Ok(Described { record, request_id: None, lacks_terms: None })
            }
            Stream::Entitlement => {
                Ok(Described { record: listed.entry.clone(), request_id: None, lacks_terms: None })
            }
        }
    }
}
