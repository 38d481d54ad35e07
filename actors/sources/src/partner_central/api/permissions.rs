//! Finds the operations that a connector's streams need and its credentials lack.

use std::collections::BTreeMap;

use lakewright_catalog::records::QuotaClass;
use lakewright_connector::SourceError;
use lakewright_proto::boxed;

use super::Call;
use super::list_entries::{get_call, list_call};
use super::pages::{self, Page};
use super::retry::{ApiClient, RequestError, refuses_all};
use crate::partner_central::streams::Stream;

/// The records tried per stream, because AWS also refuses single ones.
const PROBES: usize = 5;

/// Fails with the names of all refused operations. Other failures are left to the runs.
#[boxed]
pub async fn check(
    api: &ApiClient,
    streams: &[Stream],
    opportunities: &Page,
) -> Result<(), SourceError> {
    let mut refused = BTreeMap::new();
    let mut refuse = |call: &Call, why: &str| {
        let label = call.label();
        refused.insert(
            format!("partnercentral:{}", label.split('/').next().unwrap_or_default()),
            why.to_owned(),
        );
    };
    for &stream in streams {
        let list = list_call(stream, 0, None);
        let page = match stream {
            Stream::Opportunity | Stream::AwsSummary => opportunities.clone(),
            _ => match api.call(&list, QuotaClass::Live, 1).await {
                Ok(response) => pages::parse(stream, &response.body).unwrap_or_default(),
                Err(RequestError::Failed(SourceError::Fatal(why))) => {
                    refuse(&list, &why);
                    continue;
                }
                Err(_) => continue,
            },
        };
        let calls: Vec<Call> = page
            .items
            .iter()
            .rev()
            .take(PROBES)
            .filter_map(|item| match stream {
                Stream::Opportunity => Some(Call::GetOpportunity(item.id.clone())),
                Stream::AwsSummary => Some(Call::GetSummary(item.id.clone())),
                _ => get_call(stream, &item.id),
            })
            .collect();
        let mut outcomes = Vec::new();
        for call in &calls {
            outcomes.push(api.call(call, QuotaClass::Live, 1).await);
            if !matches!(outcomes.last(), Some(Err(RequestError::Refused(_)))) {
                break;
            }
        }
        if let (Some(_), Some(Err(RequestError::Refused(why)))) =
            (refuses_all(outcomes.iter()), outcomes.first())
        {
            refuse(&calls[0], why);
        }
    }
    let Some(first) = refused.values().next() else { return Ok(()) };
    let names: Vec<&str> = refused.keys().map(String::as_str).collect();
    Err(SourceError::fatal(format!(
        "allow {} in the IAM policy, or limit `streams` ({first})",
        names.join(", ")
    )))
}
