//! The HubSpot CRM API client.

mod labels;

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use chrono::{DateTime, NaiveDate};
use lakewright_connector::SourceError;
use lakewright_connector::http::{RequestError, Response, SchemaCache, Skew, client, send};
use lakewright_proto::{Error, SourceKind};
use lakewright_storage::network::NetworkPolicy;
use reqwest::{Client, StatusCode};
use serde::Deserialize;
use serde_json::value::RawValue;
use serde_json::{Value, json};
use tokio::sync::Mutex;
use tokio::time::Instant;

use super::{merges, search};
use crate::common::rotation::Credentials;
use crate::common::settings;
use crate::crm::connector::Vendor;
use crate::crm::{Crm, Cursor, IsNew, Labelling, Page, Record};
use labels::Labels;

/// HubSpot supports each version for 18 months.
const VERSION: &str = "2026-09";
const LEGACY: &str = "v3";
/// HubSpot's maximum batch size.
pub(super) const BATCH_SIZE: usize = 100;
/// Searches are allowed four times a second, other requests about ten times.
const SEARCHES: Duration = Duration::from_millis(260);
pub(super) const REQUESTS: Duration = Duration::from_millis(110);
/// Maximum delay before a change appears in search results.
const LAG: Duration = Duration::from_secs(300);
/// A page is fetched again if its last change is less than this many microseconds old.
const UNSETTLED: i64 = 2_000_000;
/// Backoff after the per-second rate limit. The next constant is for the daily limit.
const THROTTLE_BACKOFF: Duration = Duration::from_secs(10);
const QUOTA_BACKOFF: Duration = Duration::from_secs(900);
/// HubSpot locks records for two seconds during large writes.
const LOCK_BACKOFF: Duration = Duration::from_secs(2);
/// The status while an account moves to another data centre, which can take a day.
const MIGRATING: u16 = 477;

/// The settings.
#[derive(Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Config {
    /// The base URL of the API.
    #[serde(default = "url")]
    url: String,
    #[serde(default)]
    access_token: String,
    /// A month such as `2026-09`, or `v3`.
    api_version: Option<String>,
}

impl Config {
    /// Returns the API version. A gateway at another URL may forward only the paths of `v3`.
    fn version(&self) -> &str {
        self.api_version.as_deref().unwrap_or(if self.url == url() { VERSION } else { LEGACY })
    }

    /// Returns the path of the account's details.
    pub(super) fn account(&self) -> String {
        format!("account-info/{}/details", self.version())
    }

    /// Returns the path of one of the CRM's APIs.
    pub(super) fn crm(&self, api: &str) -> String {
        match (self.version(), api) {
            // The associations of `v3` have no labels.
            (LEGACY, "associations") => "crm/associations/2026-03".to_owned(),
            (LEGACY, _) => format!("crm/{LEGACY}/{api}"),
            (month, _) => format!("crm/{api}/{month}"),
        }
    }
}

fn url() -> String {
    "https://api.hubapi.com".to_owned()
}

/// A client for one account.
pub struct HubSpot {
    pub(super) config: Config,
    client: Client,
    skew: Skew,
    next: Mutex<Instant>,
    properties: SchemaCache<Vec<String>>,
    pub(super) labels: SchemaCache<Labels>,
}

#[derive(Deserialize)]
struct Property {
    name: String,
}

#[derive(Deserialize)]
pub(super) struct Results<T> {
    pub results: Vec<T>,
    /// Records missing from a batch response.
    #[serde(default = "Vec::new")]
    errors: Vec<Missing>,
    paging: Option<Paging>,
}

#[derive(Deserialize)]
struct Missing {
    #[serde(default)]
    category: String,
}

#[derive(Deserialize)]
struct Paging {
    next: Option<After>,
}

#[derive(Deserialize)]
struct After {
    after: String,
}

impl<T> Results<T> {
    pub fn next(&self) -> Option<String> {
        Some(self.paging.as_ref()?.next.as_ref()?.after.clone())
    }
}

/// A record in a list or search response.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Listed {
    id: String,
    #[serde(default)]
    properties: HashMap<String, Option<String>>,
    updated_at: Option<String>,
    archived_at: Option<String>,
}

#[derive(Deserialize)]
struct Associated {
    from: Other,
    #[serde(default)]
    to: Vec<Value>,
}

#[derive(Deserialize)]
struct Other {
    id: String,
}

/// Returns the object types whose associations are fetched with `object`.
fn associations(object: &str) -> &'static [&'static str] {
    match object {
        "contacts" => &["companies"],
        "deals" | "tickets" => &["companies", "contacts"],
        _ => &[],
    }
}

fn parse_timestamp(text: Option<&str>) -> Option<i64> {
    DateTime::parse_from_rfc3339(text?).ok().map(|at| at.timestamp_micros())
}

pub(super) fn check_status(response: Response) -> Result<Response, RequestError> {
    if response.status.is_success() {
        return Ok(response);
    }
    let parsed: Value = response.json().unwrap_or_default();
    let text = parsed["message"].as_str().map_or_else(|| response.text(), str::to_owned);
    let why = format!("HubSpot returned {}: {text}", response.status)
        .replace(" <unknown status code>", "");
    let after = response.retry_after().map(|after| after.clamp(LOCK_BACKOFF, QUOTA_BACKOFF));
    match response.status {
        status if status.as_u16() == MIGRATING => {
            Err(RequestError::Wait(after.unwrap_or(THROTTLE_BACKOFF), why))
        }
        StatusCode::LOCKED => {
            let after = after.or(Some(LOCK_BACKOFF));
            Err(RequestError::Failed(SourceError::Retry { message: why, after }))
        }
        StatusCode::TOO_MANY_REQUESTS if parsed["policyName"] == "DAILY" => {
            Err(RequestError::Wait(QUOTA_BACKOFF, why))
        }
        StatusCode::TOO_MANY_REQUESTS => {
            Err(RequestError::Wait(after.unwrap_or(THROTTLE_BACKOFF), why))
        }
        _ if response.is_transient() => Err(RequestError::retry(why)),
        _ => Err(RequestError::fatal(why)),
    }
}

impl HubSpot {
    pub(super) async fn call(
        &self,
        path: &str,
        body: Option<Value>,
        pace: Duration,
    ) -> Result<Response, RequestError> {
        check_status(self.request(path, body, pace).await?)
    }

    pub(super) async fn request(
        &self,
        path: &str,
        body: Option<Value>,
        pace: Duration,
    ) -> Result<Response, RequestError> {
        {
            let mut next = self.next.lock().await;
            tokio::time::sleep_until(*next).await;
            *next = Instant::now() + pace;
        }
        let url = format!("{}/{path}", self.config.url);
        let request = match body {
            None => self.client.get(url),
            Some(body) => {
                let request = self.client.post(url).header("content-type", "application/json");
                request.body(body.to_string())
            }
        };
        let response = send(request.bearer_auth(&self.config.access_token)).await?;
        self.skew.note(&response);
        Ok(response)
    }

    pub(super) async fn properties(&self, object: &str) -> Result<Arc<Vec<String>>, RequestError> {
        let fetch = async {
            let path = format!("{}/{object}", self.config.crm("properties"));
            let properties: Results<Property> = self.call(&path, None, REQUESTS).await?.json()?;
            let names = properties.results.into_iter().map(|property| property.name);
            let names = names.filter(|name| name != merges::MERGED_IDS);
            Ok(names.chain([merges::MERGED_IDS.to_owned()]).collect())
        };
        self.properties.get(object, fetch).await
    }

    /// Fetches records in the order of `ids`, skipping those deleted in the meantime.
    async fn read(&self, object: &str, ids: &[(String, i64)]) -> Result<Vec<Record>, RequestError> {
        let properties = self.properties(object).await?;
        let mut records = Vec::with_capacity(ids.len());
        for some in ids.chunks(BATCH_SIZE) {
            let inputs: Vec<Value> = some.iter().map(|(id, _)| json!({"id": id})).collect();
            let batch_request = json!({"properties": *properties, "inputs": inputs});
            let path = format!("{}/{object}/batch/read", self.config.crm("objects"));
            let response = self.call(&path, Some(batch_request), REQUESTS).await?;
            let batch: Results<Box<RawValue>> = response.json()?;
            if let Some(odd) = batch.errors.iter().find(|e| e.category != "OBJECT_NOT_FOUND") {
                return Err(RequestError::retry(format!(
                    "HubSpot failed to return some records: {}",
                    odd.category
                )));
            }
            let mut bodies = HashMap::new();
            for body in batch.results {
                let other: Other = serde_json::from_str(body.get()).map_err(|e| {
                    RequestError::retry(format!("cannot parse a HubSpot record: {e}"))
                })?;
                bodies.insert(other.id, body);
            }
            let mut associated: HashMap<String, Vec<(&str, Vec<String>)>> = HashMap::new();
            for to in associations(object) {
                let path = format!("{}/{object}/{to}/batch/read", self.config.crm("associations"));
                let response = self.call(&path, Some(json!({"inputs": inputs})), REQUESTS).await?;
                for association in response.json::<Results<Associated>>()?.results {
                    let ids = associated_ids(&association.to);
                    associated.entry(association.from.id).or_default().push((*to, ids));
                }
            }
            for (id, changed) in some {
                let Some(body) = bodies.remove(id) else { continue };
                let others: HashMap<&str, Vec<String>> =
                    associated.remove(id).unwrap_or_default().into_iter().collect();
                let json = with_member(body.get(), "associations", &json!(others));
                records.push(Record { id: id.clone(), changed: *changed, json });
            }
        }
        Ok(records)
    }

    /// Fetches one page of a listing.
    async fn list(
        &self,
        object: &str,
        is_archived: bool,
        after: Option<&str>,
    ) -> Result<Response, RequestError> {
        let after = after.map(|after| format!("&after={after}")).unwrap_or_default();
        let objects = self.config.crm("objects");
        let path = format!("{objects}/{object}?limit={BATCH_SIZE}&archived={is_archived}{after}");
        self.request(&path, None, REQUESTS).await
    }

    /// Fetches one page of deleted records, or `None` for types such as meetings that have no list.
    async fn archived(
        &self,
        object: &str,
        after: Option<&str>,
    ) -> Result<Option<Results<Listed>>, RequestError> {
        let response = self.list(object, true, after).await?;
        let has_list = after.is_some() || Self::OBJECTS.contains(&object);
        if response.status == StatusCode::BAD_REQUEST && !has_list {
            return Ok(None);
        }
        check_status(response)?.json().map(Some)
    }
}

/// Parses an ID, which may be a number or a string.
fn id(value: &Value) -> Option<String> {
    match value {
        Value::String(id) => Some(id.clone()),
        Value::Number(id) => Some(id.to_string()),
        _ => None,
    }
}

/// Returns the IDs of associated records, with the primary one first.
fn associated_ids(to: &[Value]) -> Vec<String> {
    let is_primary = |to: &Value| {
        let types = to["associationTypes"].as_array();
        types.is_some_and(|types| types.iter().any(|t| t["label"] == "Primary"))
    };
    let (first, others): (Vec<&Value>, Vec<&Value>) = to.iter().partition(|to| is_primary(to));
    first.into_iter().chain(others).filter_map(|to| id(&to["toObjectId"])).collect()
}

/// Appends a member to a raw record.
pub(super) fn with_member(record: &str, name: &str, value: &Value) -> String {
    match record.trim_end().strip_suffix('}') {
        Some(open) => format!("{open},\"{name}\":{value}}}"),
        None => record.to_owned(),
    }
}

#[async_trait]
impl Crm for HubSpot {
    async fn account(&self) -> Result<String, RequestError> {
        let response = self.call(&self.config.account(), None, REQUESTS).await?;
        let parsed: Value = response.json()?;
        id(&parsed["portalId"]).ok_or_else(|| RequestError::fatal("HubSpot returned no account ID"))
    }

    async fn changed(
        &self,
        object: &str,
        from: &Cursor,
        is_new: IsNew<'_>,
    ) -> Result<Page<Cursor>, RequestError> {
        let path = format!("{}/{object}/search", self.config.crm("objects"));
        let response = self.call(&path, Some(search::body(object, from)), SEARCHES).await?;
        // Use the server's clock to detect very recent changes, which can cause skipped records.
        let now = response.header("date").and_then(|at| DateTime::parse_from_rfc2822(at).ok());
        let settled = now.map_or(i64::MAX, |at| at.timestamp_micros() - UNSETTLED);
        let search_results = response.json::<Results<Listed>>()?.results;
        let stamp = search::stamp(object);
        let change = |listed: Listed| {
            let at = listed.properties.get(stamp).and_then(|at| parse_timestamp(at.as_deref()));
            let at = at.or_else(|| parse_timestamp(listed.updated_at.as_deref()));
            at.map(|at| (listed.id, at))
        };
        let changes: Option<Vec<(String, i64)>> = search_results.into_iter().map(change).collect();
        let changes = changes.ok_or_else(|| {
            RequestError::fatal(format!("HubSpot returned no modification time for {object}"))
        })?;
        let is_full = changes.len() >= search::PAGE;
        let (mut changes, next) = search::page(from, changes);
        if is_full && next.as_ref().is_some_and(|next| next.at > settled) {
            let why = "HubSpot records changed during listing".to_owned();
            return Err(RequestError::Wait(THROTTLE_BACKOFF, why));
        }
        changes.retain(|(id, changed)| is_new(id, *changed));
        let records = self.read(object, &changes).await?;
        Ok(Page { records: self.label_changes(object, records).await?, next })
    }

    async fn all(&self, object: &str, token: Option<&str>) -> Result<Page<String>, RequestError> {
        let page: Results<Listed> = check_status(self.list(object, false, token).await?)?.json()?;
        let next = page.next();
        let ids: Vec<(String, i64)> = page.results.into_iter().map(|r| (r.id, 0)).collect();
        let records = self.read(object, &ids).await?;
        Ok(Page { records: self.label(object, records).await?, next })
    }

    async fn deleted(&self, object: &str, after: i64) -> Result<Option<Vec<Record>>, RequestError> {
        let mut records = Vec::new();
        let mut token = None;
        loop {
            let Some(page) = self.archived(object, token.as_deref()).await? else {
                return Ok(None);
            };
            token = page.next();
            for listed in page.results {
                let Some(changed) = parse_timestamp(listed.archived_at.as_deref()) else {
                    continue;
                };
                if changed > after {
                    let parsed = json!({"id": listed.id, "archived": true, "archivedAt": listed.archived_at});
                    records.push(Record { id: listed.id, changed, json: parsed.to_string() });
                }
            }
            if token.is_none() {
                return Ok(Some(records));
            }
        }
    }

    fn merged(&self, records: &[Record]) -> Vec<Record> {
        merges::markers(records)
    }

    async fn labelling(&self, object: &str) -> Result<Labelling, RequestError> {
        Ok(self.labels(object).await?.labelling())
    }

    async fn probe(&self, object: &str) -> Result<(), RequestError> {
        self.all(object, None).await?;
        self.archived(object, None).await.map(drop)
    }

    fn lag(&self) -> Duration {
        LAG
    }

    fn clock_ahead(&self) -> i64 {
        self.skew.ahead()
    }
}

impl Vendor for HubSpot {
    const NAME: &'static str = SourceKind::HubSpot.name();
    const SECRETS: &'static [&'static str] = &["access_token"];
    const KEY: &'static str = "id";
    const OBJECTS: &'static [&'static str] = &["companies", "contacts", "deals"];
    type Config = Config;

    fn parse(config: Value, others: &[&str]) -> Result<Config, Vec<String>> {
        let mut config: Config = settings::rest(config, others)?;
        config.url = config.url.trim_end_matches('/').to_owned();
        let version = config.version();
        if version != LEGACY && format!("{version}-01").parse::<NaiveDate>().is_err() {
            Err(vec![format!("api_version: expected a month such as {VERSION}, or {LEGACY}")])
        } else if config.url.starts_with("https://") || config.url.starts_with("http://") {
            Ok(config)
        } else {
            Err(vec!["url: must start with http:// or https://".to_owned()])
        }
    }

    fn endpoint(config: &Config) -> (&'static str, &str) {
        ("url", &config.url)
    }

    fn new(config: Config, network: NetworkPolicy, _: Credentials) -> Result<Self, Error> {
        let next = Mutex::new(Instant::now());
        let properties = SchemaCache::default();
        let skew = Skew::default();
        let labels = SchemaCache::default();
        Ok(Self { config, client: client(network)?, skew, next, properties, labels })
    }
}

#[cfg(test)]
mod tests {
    //! The choice of the API version.

    use super::*;

    #[test]
    fn only_a_gateway_defaults_to_the_legacy_version() {
        let path = |config| HubSpot::parse(config, &[]).ok().map(|config| config.crm("objects"));
        assert_eq!(path(json!({})).as_deref(), Some("crm/objects/2026-09"));
        assert_eq!(path(json!({"url": "https://a.example"})).as_deref(), Some("crm/v3/objects"));
        assert_eq!(path(json!({"api_version": "latest"})), None);
    }
}
