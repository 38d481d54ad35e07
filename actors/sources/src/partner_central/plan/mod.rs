//! Estimates the cost of runs by listing within a call budget and applying the readers' filters.

pub(crate) mod cost;

use std::collections::{BTreeMap, HashMap, HashSet};
use std::time::Duration;

use lakewright_catalog::records::{QuotaClass, RunScope};
use lakewright_connector::{RunPlan, SourceError};
use lakewright_proto::boxed;
use tokio::time::Instant;

use super::api::Call;
use super::api::list_entries::{drop_expired, get_call, list_call, parts, was_read};
use super::api::pages::{self, Page};
use super::api::quota_share::Share;
use super::api::retry::RequestError;
use super::position::{Position, now_seconds};
use super::read::{changes, refresh};
use super::source::{Source, to_source_error};
use super::streams::Stream;
use cost::{Limits, Work};

/// The minimum page budget, even for a small daily quota.
const MIN_PAGES: u64 = 20;
/// The time limit for planning, which is interactive.
const TIMEOUT: Duration = Duration::from_secs(120);
/// A placeholder scan number for a run that has not started.
const NO_SCAN: u64 = u64::MAX;

/// Estimates the combined cost of reading each stream from its position.
#[boxed]
pub async fn plan(
    source: &Source,
    requested: &[(Stream, Position)],
    scope: RunScope,
) -> Result<RunPlan, SourceError> {
    let budget = Share::PLANS.of(source.config.reads_per_day).max(MIN_PAGES);
    let mut estimator =
        Estimator { source, left: budget, until: Instant::now() + TIMEOUT, is_cut_off: false };
    let (whole, by_change): (Vec<_>, Vec<_>) =
        requested.iter().partition(|(stream, _)| stream.needs_full_listing());
    let mut lists = whole.len() as u64 + u64::from(!by_change.is_empty());
    let mut works = BTreeMap::new();
    for (stream, position) in whole {
        let limit = estimator.left / lists;
        lists -= 1;
        match estimator.whole(*stream, position, limit).await {
            // An outage or authentication failure affects every stream, so fail early.
            Err(e) if estimator.is_cut_off && works.values().all(Result::is_err) => return Err(e),
            work => works.insert(*stream, work),
        };
    }
    if !by_change.is_empty() {
        match estimator.changes(&by_change, scope).await {
            Ok(estimates) => {
                works.extend(estimates.into_iter().map(|(stream, work)| (stream, Ok(work))))
            }
            Err(e) if estimator.is_cut_off && works.is_empty() => return Err(e),
            Err(e) => {
                let why = e.to_string();
                works.extend(
                    by_change
                        .iter()
                        .map(|(stream, _)| (*stream, Err(SourceError::fatal(why.clone())))),
                );
            }
        }
    }
    let works =
        requested.iter().filter_map(|(stream, _)| Some((*stream, works.remove(stream)?))).collect();
    Ok(Limits::of(source, scope)?.plan(works, budget))
}

/// A possibly partial listing of opportunities.
struct Listed {
    changed: HashMap<Box<str>, Option<i64>>,
    closed: HashSet<Box<str>>,
    lists: u64,
    is_part: bool,
}

struct Estimator<'a> {
    source: &'a Source,
    /// The remaining page budget.
    left: u64,
    until: Instant,
    /// Whether the source is unavailable or rejected the credentials.
    is_cut_off: bool,
}

impl Estimator<'_> {
    /// Fetches a page, or returns `None` if the budget is exhausted.
    async fn page(&mut self, stream: Stream, call: &Call) -> Result<Option<Page>, SourceError> {
        if self.left == 0 || Instant::now() >= self.until {
            return Ok(None);
        }
        self.left -= 1;
        let response = self.source.caller.call(call, QuotaClass::Live, 1).await.map_err(|e| {
            self.is_cut_off |= matches!(
                e,
                RequestError::Failed(SourceError::Retry { .. } | SourceError::Persistent(_))
                    | RequestError::Unknown(_)
            );
            to_source_error(e)
        })?;
        pages::parse(stream, &response.body).map(Some).map_err(SourceError::fatal)
    }

    /// Estimates a stream that needs a full listing.
    async fn whole(
        &mut self,
        stream: Stream,
        position: &Position,
        limit: u64,
    ) -> Result<Work, SourceError> {
        let mut work = Work::default();
        let mut part = 0;
        let mut token = None;
        while part < parts(stream) {
            let page = if work.lists < limit {
                self.page(stream, &list_call(stream, part, token.take())).await?
            } else {
                None
            };
            let Some(page) = page else {
                work.is_part = true;
                break;
            };
            let page = drop_expired(stream, position, page);
            work.lists += 1;
            work.records +=
                page.items.iter().filter(|item| !was_read(stream, position, item)).count() as u64;
            part += usize::from(page.token.is_none());
            token = page.token;
        }
        work.gets = if get_call(stream, "").is_some() { work.records } else { 0 };
        Ok(work)
    }

    /// Lists the opportunities modified after a timestamp.
    async fn opportunities(&mut self, after: Option<i64>) -> Result<Listed, SourceError> {
        let mut listed =
            Listed { changed: HashMap::new(), closed: HashSet::new(), lists: 0, is_part: false };
        let mut token = None;
        loop {
            let Some(page) =
                self.page(Stream::Opportunity, &Call::ListOpportunities { after, token }).await?
            else {
                listed.is_part = true;
                return Ok(listed);
            };
            listed.lists += 1;
            for item in page.items {
                if pages::is_closed(&item.raw) {
                    listed.closed.insert(item.id.as_str().into());
                }
                listed.changed.insert(item.id.into(), item.changed);
            }
            token = page.token;
            if token.is_none() {
                return Ok(listed);
            }
        }
    }

    /// Estimates opportunities and AWS summaries, which share one listing.
    async fn changes(
        &mut self,
        requested: &[&(Stream, Position)],
        scope: RunScope,
    ) -> Result<Vec<(Stream, Work)>, SourceError> {
        let config = &self.source.config;
        let overlap = changes::overlap(self.source);
        let is_due = |p: &Position| p.sweep_is_due(scope, NO_SCAN, config.reconcile, now_seconds());
        let from = requested
            .iter()
            .map(|(_, position)| position.newest.list_from(overlap))
            .min()
            .flatten();
        let since = self.opportunities(from).await?;
        // Reconciliation needs a full listing.
        let whole = match from {
            Some(_) if requested.iter().any(|(_, position)| is_due(position)) => {
                Some(self.opportunities(None).await?)
            }
            _ => None,
        };
        let whole = whole.as_ref().unwrap_or(&since);
        let mut works = Vec::new();
        for (stream, position) in requested {
            let from = position.newest.list_from(overlap);
            let listed = || since.changed.iter().filter(|(_, changed)| **changed >= from);
            let mut work = Work {
                is_part: since.is_part,
                lists: pages_of(listed().count()),
                ..Work::default()
            };
            work.gets = listed()
                .filter(|(id, changed)| !position.newest.has_seen(id, **changed))
                .count() as u64;
            if since.is_part && scope != RunScope::Incremental {
                // For a partial listing, the number of ingested keys may be a better estimate.
                let stored_count = self.source.known(*stream).await?.len();
                work.gets = work.gets.max(stored_count as u64);
                work.lists = work.lists.max(pages_of(stored_count));
            }
            if is_due(position) {
                work.lists += if from.is_none() { work.lists } else { whole.lists };
                work.is_part |= whole.is_part;
                if let (Stream::AwsSummary, RunScope::Incremental, true, Some(every)) =
                    (*stream, scope, position.was_swept(), config.reconcile)
                {
                    let limit = Share::REFRESHES.each(every, config.reads_per_day);
                    work.gets += refresh::may_change(&whole.changed, &whole.closed)
                        .take(limit)
                        .count() as u64;
                }
            }
            work.records = work.gets;
            works.push((*stream, work));
        }
        Ok(works)
    }
}

fn pages_of(entries: usize) -> u64 {
    (entries as u64).div_ceil(Call::PAGE as u64).max(1)
}
