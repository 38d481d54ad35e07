//! Requests to the REST API.

mod bulk;

use std::time::Duration;

use async_trait::async_trait;
use lakewright_connector::http::{RequestError, Response, SchemaCache, Skew, client, send};
use lakewright_connector::{DeclaredColumn, SourceError};
use lakewright_proto::{Error, SourceKind};
use lakewright_storage::network::NetworkPolicy;
use reqwest::{Client, RequestBuilder, StatusCode};
use serde::Deserialize;
use serde_json::Value;
use serde_json::value::RawValue;
use tokio::sync::Mutex;
use xxhash_rust::xxh3::xxh3_64;

use super::login::{Config, SECRETS, Session, log_in};
use super::records::Object;
use crate::common::rotation::Credentials;
use crate::crm::connector::Vendor;
use crate::crm::{Crm, Cursor, IsNew, Page, Record};

/// The API's maximum page size.
const PAGE: usize = 2_000;
/// Maximum length of a query that fits in a URL.
const MAX_QUERY_BYTES: usize = 12_000;
/// A transaction can commit up to ten minutes after the modification time of its records.
const LAG: Duration = Duration::from_secs(600);
/// Backoff after the organisation exhausts its API quota.
const QUOTA_BACKOFF: Duration = Duration::from_secs(60);
/// The prefix of the page tokens of a snapshot that uses the REST API, `rest:TIME:ID`.
const REST: &str = "rest:";

/// A client for one organisation.
pub struct Salesforce {
    config: Config,
    credentials: Credentials,
    client: Client,
    skew: Skew,
    session: Mutex<Option<Session>>,
    objects: SchemaCache<Object>,
}

#[derive(Deserialize)]
struct QueryResult<'a> {
    done: bool,
    #[serde(borrow)]
    records: Vec<&'a RawValue>,
}

/// One error in an error response.
#[derive(Deserialize)]
struct ApiError {
    #[serde(rename = "errorCode", default)]
    code: String,
    #[serde(default)]
    message: String,
}

/// Passes a successful response through and classifies any other.
fn check_status(response: Response) -> Result<Response, RequestError> {
    if response.status.is_success() {
        return Ok(response);
    }
    let errors: Vec<ApiError> = response.json().unwrap_or_default();
    let has = |code: &str| errors.iter().any(|error| error.code == code);
    let detail = match errors.first() {
        Some(error) => format!("{}: {}", error.code, error.message),
        None => response.text(),
    };
    let why = format!("Salesforce returned {}: {detail}", response.status);
    if has("REQUEST_LIMIT_EXCEEDED") || response.status == StatusCode::TOO_MANY_REQUESTS {
        return Err(RequestError::Wait(QUOTA_BACKOFF, why));
    }
    if response.status == StatusCode::NOT_FOUND {
        return Err(RequestError::Expired(why));
    }
    let is_transient = response.is_transient()
        || response.status == StatusCode::UNAUTHORIZED
        || ["QUERY_TIMEOUT", "UNABLE_TO_LOCK_ROW"].into_iter().any(has);
    Err(if is_transient { RequestError::retry(why) } else { RequestError::fatal(why) })
}

impl Salesforce {
    async fn session(&self, not: Option<&str>) -> Result<Session, RequestError> {
        let mut session = self.session.lock().await;
        if let Some(open) = session.as_ref().filter(|s| not != Some(&s.token)) {
            return Ok(open.clone());
        }
        let new = log_in(&self.client, &self.config, &self.credentials).await?;
        *session = Some(new.clone());
        Ok(new)
    }

    /// Sends an API request. `path` is relative to the versioned base URL.
    pub(super) async fn call(
        &self,
        path: &str,
        request: impl Fn(&Client, String) -> RequestBuilder,
    ) -> Result<Response, RequestError> {
        let mut session = self.session(None).await?;
        let version = &self.config.api_version;
        let fetch = |session: &Session| {
            // Ignore the URL in the login response, which could point anywhere.
            let url = format!("{}/services/data/v{version}/{path}", self.config.url);
            send(request(&self.client, url).bearer_auth(&session.token))
        };
        let mut response = fetch(&session).await?;
        self.skew.note(&response);
        if response.status == StatusCode::UNAUTHORIZED {
            // Tokens expire after a few hours.
            session = self.session(Some(&session.token)).await?;
            response = fetch(&session).await?;
        }
        check_status(response)
    }

    pub(super) async fn object(&self, name: &str) -> Result<std::sync::Arc<Object>, RequestError> {
        let fetch = async {
            let path = format!("sobjects/{name}/describe");
            let response = self.call(&path, |client, url| client.get(url)).await?;
            Object::parse(&response.body).map_err(RequestError::fatal)
        };
        self.objects.get(name, fetch).await
    }

    async fn query(
        &self,
        object: &Object,
        query: &str,
    ) -> Result<(Vec<Record>, bool), RequestError> {
        if query.len() > MAX_QUERY_BYTES {
            let records = bulk::query(self, object, query).await?;
            let is_done = records.len() < PAGE;
            return Ok((records, is_done));
        }
        // `queryAll` includes deleted records that are still in the recycle bin.
        let path = if object.has_deleted() { "queryAll" } else { "query" };
        let response =
            self.call(path, |client, url| client.get(url).query(&[("q", query)])).await?;
        let page: QueryResult<'_> = serde_json::from_slice(&response.body).map_err(|e| {
            RequestError::retry(format!("cannot parse the Salesforce response: {e}"))
        })?;
        let records = page.records.iter().map(|record| object.parse_rest(record));
        let records: Vec<Record> =
            records.collect::<Result<_, _>>().map_err(RequestError::fatal)?;
        if records.is_empty() && !page.done {
            return Err(RequestError::retry("Salesforce returned an incomplete, empty page"));
        }
        // Salesforce returns smaller pages for wide records.
        let is_done = page.done && records.len() < PAGE;
        Ok((records, is_done))
    }

    /// Reads a page of a snapshot without the Bulk API. A record that changes meanwhile moves to a
    /// later page, so none is missed.
    async fn all_by_rest(&self, object: &str, after: &str) -> Result<Page<String>, RequestError> {
        let from = after
            .split_once(':')
            .and_then(|(at, id)| Some(Cursor { at: at.parse().ok()?, id: Some(id.to_owned()) }));
        let Page { records, next } =
            self.changed(object, &from.unwrap_or_default(), &|_, _| true).await?;
        let next = next.map(|next| format!("{REST}{}:{}", next.at, next.id.unwrap_or_default()));
        Ok(Page { records, next })
    }
}

#[async_trait]
impl Crm for Salesforce {
    async fn account(&self) -> Result<String, RequestError> {
        Ok(self.session(None).await?.organisation)
    }

    async fn changed(
        &self,
        object: &str,
        from: &Cursor,
        is_new: IsNew<'_>,
    ) -> Result<Page<Cursor>, RequestError> {
        let described = self.object(object).await?;
        let mut outcome = self.query(&described, &described.changed(from, PAGE)).await;
        if matches!(&outcome, Err(RequestError::Failed(SourceError::Fatal(_)))) {
            // A field may have been deleted after the schema was cached.
            self.objects.forget(object);
            let current = self.object(object).await?;
            let query = current.changed(from, PAGE);
            if query != described.changed(from, PAGE) {
                outcome = self.query(&current, &query).await;
            }
        }
        let (mut records, is_done) = outcome?;
        let last =
            records.last().map(|last| Cursor { at: last.changed, id: Some(last.id.clone()) });
        // Timestamps have one-second resolution, so add a hash to distinguish changes within a
        // second.
        for record in &mut records {
            record.changed += (xxh3_64(record.json.as_bytes()) % 1_000_000) as i64;
        }
        records.retain(|record| is_new(&record.id, record.changed));
        Ok(Page { records, next: last.filter(|_| !is_done) })
    }

    async fn all(&self, object: &str, token: Option<&str>) -> Result<Page<String>, RequestError> {
        if let Some(after) = token.and_then(|token| token.strip_prefix(REST)) {
            return self.all_by_rest(object, after).await;
        }
        let described = self.object(object).await?;
        let page = match token {
            Some(token) => bulk::results(self, &described, token).await,
            None => {
                let job = bulk::begin(self, &described, &described.all()).await;
                job.map(|job| Page { records: Vec::new(), next: Some(job) })
            }
        };
        match &page {
            // Only a refusal shows that an object or organisation has no Bulk API.
            Err(RequestError::Failed(SourceError::Fatal(why))) => {
                tracing::info!(object, %why, "the bulk job was refused; using the REST API");
                return self.all_by_rest(object, "").await;
            }
            Err(RequestError::Expired(_)) => self.objects.forget(object),
            _ => {}
        }
        page
    }

    async fn probe(&self, object: &str) -> Result<(), RequestError> {
        let described = self.object(object).await?;
        self.query(&described, &described.changed(&Cursor::default(), 1)).await.map(drop)
    }

    async fn columns(&self, object: &str) -> Result<Vec<DeclaredColumn>, RequestError> {
        Ok(self.object(object).await?.columns())
    }

    async fn formulas(&self, object: &str) -> Result<Vec<String>, RequestError> {
        Ok(self.object(object).await?.formulas.clone())
    }

    fn lag(&self) -> Duration {
        LAG
    }

    fn clock_ahead(&self) -> i64 {
        self.skew.ahead()
    }
}

impl Vendor for Salesforce {
    const NAME: &'static str = SourceKind::Salesforce.name();
    const SECRETS: &'static [&'static str] = SECRETS;
    const KEY: &'static str = "Id";
    const OBJECTS: &'static [&'static str] = &["Account", "Contact", "Lead", "Opportunity"];
    type Config = Config;

    fn parse(config: Value, others: &[&str]) -> Result<Config, Vec<String>> {
        Config::parse(config, others)
    }

    fn endpoint(config: &Config) -> (&'static str, &str) {
        ("url", &config.url)
    }

    fn new(
        config: Config,
        network: NetworkPolicy,
        credentials: Credentials,
    ) -> Result<Self, Error> {
        let session = Mutex::default();
        let objects = SchemaCache::default();
        Ok(Self {
            config,
            credentials,
            client: client(network)?,
            skew: Skew::default(),
            session,
            objects,
        })
    }
}
