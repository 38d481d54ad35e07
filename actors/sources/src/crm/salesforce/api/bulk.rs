//! Bulk API 2.0 query jobs, which run asynchronously and return paginated results.

use std::time::Duration;

use lakewright_connector::http::RequestError;
use serde::Deserialize;
use serde_json::json;

use super::Salesforce;
use crate::crm::salesforce::records::Object;
use crate::crm::{Page, Record};

/// Records per page, chosen so that even the largest fit in a response.
const PAGE: usize = 1_000;
/// The polling interval for job status.
const POLL_INTERVAL: Duration = Duration::from_secs(2);
/// The value of the locator header on the last page.
const END: &str = "null";

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Job {
    id: String,
    state: String,
    #[serde(default)]
    error_message: Option<String>,
}

/// Starts a job and returns its ID, which is also the token of the first page.
pub async fn begin(
    salesforce: &Salesforce,
    object: &Object,
    query: &str,
) -> Result<String, RequestError> {
    // `queryAll` is needed for archived records. It also returns deleted ones, which are flagged.
    let operation = if object.has_deleted() { "queryAll" } else { "query" };
    let params = json!({
        "operation": operation, "query": query,
        "contentType": "CSV", "columnDelimiter": "COMMA", "lineEnding": "LF",
    });
    let request = |client: &reqwest::Client, url| {
        client.post(url).header("content-type", "application/json").body(params.to_string())
    };
    let job: Job = salesforce.call("jobs/query", request).await?.json()?;
    if job.id.is_empty() || !job.id.bytes().all(|b| b.is_ascii_alphanumeric()) {
        return Err(RequestError::retry("Salesforce returned no valid bulk job ID"));
    }
    Ok(job.id)
}

/// Fetches a page of results. `page` is `JOB` or `JOB/LOCATOR`.
pub async fn results(
    salesforce: &Salesforce,
    object: &Object,
    page: &str,
) -> Result<Page<String>, RequestError> {
    let (id, locator) = match page.split_once('/') {
        Some((id, locator)) => (id, Some(locator)),
        None => (page, None),
    };
    if locator.is_none() {
        let path = format!("jobs/query/{id}");
        let job: Job = salesforce.call(&path, |client, url| client.get(url)).await?.json()?;
        match job.state.as_str() {
            "JobComplete" => {}
            "Failed" | "Aborted" => {
                let is_aborted = job.state == "Aborted";
                let why = job.error_message.unwrap_or(job.state);
                let why = format!("the Salesforce bulk job failed: {why}");
                return Err(if is_aborted {
                    RequestError::Expired(why)
                } else {
                    RequestError::fatal(why)
                });
            }
            _ => {
                return Err(RequestError::Wait(
                    POLL_INTERVAL,
                    "the Salesforce bulk job is still running".to_owned(),
                ));
            }
        }
    }
    let path = format!("jobs/query/{id}/results");
    let limit = PAGE.to_string();
    let mut params = vec![("maxRecords", limit.as_str())];
    params.extend(locator.map(|locator| ("locator", locator)));
    let response = salesforce.call(&path, |client, url| client.get(url).query(&params)).await?;
    let records = object.parse_bulk(&response.body).map_err(RequestError::fatal)?;
    let next = response.header("sforce-locator").filter(|next| !next.is_empty() && *next != END);
    Ok(Page { records, next: next.map(|next| format!("{id}/{next}")) })
}

/// Runs a query that is too long for a URL and returns all records.
pub async fn query(
    salesforce: &Salesforce,
    object: &Object,
    query: &str,
) -> Result<Vec<Record>, RequestError> {
    let mut next = Some(begin(salesforce, object, query).await?);
    let mut records = Vec::new();
    while let Some(page) = next {
        match results(salesforce, object, &page).await {
            Ok(fetched) => {
                records.extend(fetched.records);
                next = fetched.next;
            }
            Err(RequestError::Wait(wait, _)) if wait == POLL_INTERVAL => {
                tokio::time::sleep(wait).await;
                next = Some(page);
            }
            Err(e) => return Err(e),
        }
    }
    Ok(records)
}
