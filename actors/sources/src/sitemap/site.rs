//! Rate-limited requests for sitemaps and pages.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use lakewright_connector::SourceError;
use lakewright_connector::access::SourceReach;
use lakewright_connector::http::{self, RequestError, Response};
use lakewright_proto::Error;
use lakewright_storage::retry::Backoff;
use reqwest::{Client, Url};

use super::Config;
use super::map::{self, Listed};
use crate::common::{document, text};

/// Limits on sitemaps and pages per site, and the protocol's limit on URL length.
const MAX_SITEMAPS: usize = 500;
const MAX_PAGES: usize = 50_000;
const MAX_URL_BYTES: usize = 2_048;
/// Attempts for one request, and the longest pause between them.
const ATTEMPTS: u32 = 4;
const LONGEST_PAUSE: Duration = Duration::from_secs(300);
const BACKOFF: Backoff = Backoff::new(Duration::from_secs(1), LONGEST_PAUSE);

/// The combined entries of a site's sitemaps.
#[derive(Default)]
pub struct Listing {
    pub pages: BTreeSet<Url>,
    /// The number of entries that are not URLs on the sitemap's host, and the first of them.
    pub foreign: Option<(usize, String)>,
}

#[derive(Clone)]
pub struct Site {
    pub config: Arc<Config>,
    client: Client,
    max_bytes: usize,
}

async fn run_blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, String> + Send + 'static,
) -> Result<T, String> {
    tokio::task::spawn_blocking(work).await.map_err(|e| e.to_string())?
}

impl Site {
    pub fn new(config: Config, reach: &SourceReach) -> Result<Self, Error> {
        let client = http::client(reach.network())?;
        Ok(Self { config: Arc::new(config), client, max_bytes: reach.record_bytes })
    }

    /// Fetches a URL, retrying transient failures.
    pub async fn get(&self, url: &Url) -> Result<Response, SourceError> {
        let mut pause = self.config.pace();
        let mut why = String::new();
        for attempt in 0..ATTEMPTS {
            tokio::time::sleep(pause).await;
            let agent = concat!("lakewright/", lakewright_proto::version!());
            let sent = http::send(self.client.get(url.clone()).header("user-agent", agent)).await;
            pause = BACKOFF.delay(attempt);
            match sent.map_err(RequestError::source_error) {
                Ok(response) if !response.is_transient() => return Ok(response),
                Ok(response) => {
                    why = format!("the server returned {}", response.status);
                    pause = response.retry_after().unwrap_or(pause);
                }
                Err(why @ (SourceError::Persistent(_) | SourceError::Fatal(_))) => {
                    return Err(SourceError::Persistent(format!("{url}: {why}")));
                }
                Err(e) => why = e.to_string(),
            }
            pause = pause.min(LONGEST_PAUSE).max(self.config.pace());
        }
        Err(SourceError::Retry { message: format!("{url}: {why}"), after: Some(pause) })
    }

    /// Lists the pages of the sitemap and its nested sitemaps.
    pub async fn list(&self) -> Result<Listing, SourceError> {
        let root = Url::parse(&self.config.url).map_err(|e| SourceError::fatal(e.to_string()))?;
        let mut maps = vec![root.clone()];
        let mut read = 0;
        let mut listing = Listing::default();
        // Compare paths in percent-encoded form.
        let mut prefix = root.clone();
        prefix.set_path(&self.config.path_prefix);
        while let Some(url) = maps.get(read).cloned() {
            read += 1;
            let Response { status, body, .. } = self.get(&url).await?;
            let listed = match status.is_success() {
                true => run_blocking(move || map::parse(&body)).await,
                false => Err(format!("the server returned {status}")),
            };
            let listed = listed
                .map_err(|why| SourceError::fatal(format!("cannot read sitemap {url}: {why}")))?;
            let (Listed::Pages(entries) | Listed::Maps(entries)) = &listed;
            for entry in entries {
                match (same_origin_url(&root, entry), &listed) {
                    (None, _) => {
                        listing
                            .foreign
                            .get_or_insert_with(|| (0, entry.chars().take(200).collect()))
                            .0 += 1
                    }
                    (Some(map), Listed::Maps(_)) if !maps.contains(&map) => maps.push(map),
                    (Some(page), Listed::Pages(_)) if page.path().starts_with(prefix.path()) => {
                        listing.pages.insert(page);
                    }
                    _ => {}
                }
                if maps.len() > MAX_SITEMAPS || listing.pages.len() > MAX_PAGES {
                    return Err(SourceError::fatal(format!(
                        "{root} lists more than {MAX_SITEMAPS} sitemaps or {MAX_PAGES} pages; use \
                         one of its nested sitemaps or set path_prefix"
                    )));
                }
            }
        }
        Ok(listing)
    }

    /// Converts a response to a record. Returns `None` if the page no longer exists.
    pub async fn page(&self, url: &Url, response: Response) -> Result<Option<Vec<u8>>, String> {
        let name = url.to_string();
        let size_limit = self.max_bytes;
        let record = match response.status.as_u16() {
            404 | 410 => return Ok(None),
            200..300 => run_blocking(move || record(&name, &response, size_limit)).await,
            _ => Err(format!("the server returned {}", response.status)),
        };
        record.map(Some).map_err(|why| format!("{url}: {why}"))
    }
}

/// Resolves an entry if it is on the sitemap's host, the only one checked against the access
/// policy. The scheme is normalized because many sitemaps still use `http`.
fn same_origin_url(root: &Url, entry: &str) -> Option<Url> {
    let mut url = root.join(entry).ok().filter(|_| entry.len() <= MAX_URL_BYTES)?;
    url.set_scheme(root.scheme()).ok()?;
    url.set_fragment(None);
    (url.origin() == root.origin()).then_some(url)
}

fn record(url: &str, response: &Response, size_limit: usize) -> Result<Vec<u8>, String> {
    let body = &response.body;
    let kind = response.header("content-type").unwrap_or("text/html");
    let fields = if body.len() as u64 > document::MAX_BYTES {
        Err(format!("the page exceeds {} MiB", document::MAX_BYTES >> 20))
    } else {
        document::fields(url, body, text::charset(kind)).map_err(|e| e.to_string())
    };
    let record = serde_json::to_vec(&BTreeMap::from(fields?)).map_err(|e| e.to_string())?;
    match record.len() > size_limit {
        true => Err("the extracted text exceeds ingest.max_record_bytes".to_owned()),
        false => Ok(record),
    }
}
