//! Reconciles the full opportunity listing with the ingested keys. Missed records are fetched, and
//! unlisted ones are confirmed with a Get before deletion. Some AWS summaries are then refreshed.

use std::collections::{HashMap, HashSet};

use lakewright_catalog::records::QuotaClass;
use lakewright_connector::SourceError;

use super::absence::{compare, unreadable};
use super::refresh;
use crate::partner_central::api::quota_share::Share;
use crate::partner_central::api::retry::RequestError;
use crate::partner_central::api::{Call, pages};
use crate::partner_central::source::Source;
use crate::partner_central::streams::Stream;

/// A record to fetch.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PendingFetch {
    /// The record's key.
    pub id: String,
    /// The modification time from the listing or the table.
    pub changed: Option<i64>,
    /// The reason for the fetch.
    pub reason: Reason,
}

impl AsRef<str> for PendingFetch {
    fn as_ref(&self) -> &str {
        &self.id
    }
}

/// The reason that a record is fetched.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reason {
    /// The change listing returned it. Only these records advance the high-water mark.
    Changed,
    /// Reconciliation found a difference.
    Differs,
    /// The round-robin refresh selected it.
    Refresh,
    /// An event named it, but the change listing did not.
    Named,
}

#[derive(Default)]
enum Stage {
    #[default]
    Begin,
    Listing(String),
    Listed,
    Done(Vec<PendingFetch>),
}

/// A reconciliation in progress. It starts over after a restart, because only a complete listing
/// can detect deletions.
#[derive(Default)]
pub struct Sweep {
    stage: Stage,
    listed: HashMap<Box<str>, Option<i64>>,
    /// Closed opportunities, tracked only for the AWS summary stream.
    closed: HashSet<Box<str>>,
    /// Entries that have no key.
    unreadable: usize,
}

/// The result of a reconciliation.
pub struct Found {
    /// Records to fetch.
    pub wanted: Vec<PendingFetch>,
    /// The reason that deletions were skipped, if they were.
    pub refused: Option<String>,
}

/// The reader state that reconciliation needs.
pub struct Basis<'a> {
    /// Modification times of the records already read in this run.
    pub fresh: &'a HashMap<Box<str>, i64>,
    /// The last refreshed key, or `None` to skip the refresh.
    pub last_turn: Option<&'a str>,
}

/// The result of a reconciliation step.
pub enum Step {
    /// More steps are needed.
    On,
    /// These differences must be fetched before the next step.
    Found(Found),
    /// Reconciliation is complete. Holds the records to refresh.
    Over(Vec<PendingFetch>),
}

impl Sweep {
    /// Runs the next step.
    pub async fn step(
        &mut self,
        source: &Source,
        stream: Stream,
        basis: Basis<'_>,
    ) -> Result<Step, RequestError> {
        match std::mem::take(&mut self.stage) {
            Stage::Begin => self.list(source, stream, None).await.map(|()| Step::On),
            Stage::Listing(token) => {
                self.list(source, stream, Some(token)).await.map(|()| Step::On)
            }
            Stage::Listed => self.compare(source, stream, basis).await.map(Step::Found),
            Stage::Done(turns) => Ok(Step::Over(turns)),
        }
    }

    async fn compare(
        &mut self,
        source: &Source,
        stream: Stream,
        basis: Basis<'_>,
    ) -> Result<Found, RequestError> {
        let stored = source.known(stream).await.map_err(RequestError::Failed)?;
        let listed = std::mem::take(&mut self.listed);
        let closed = std::mem::take(&mut self.closed);
        // AWS summaries have no modification time, so a listing cannot detect missed ones.
        let mut differences = compare(
            &listed,
            &stored,
            stream == Stream::Opportunity,
            source.config.max_delete_percent,
        );
        if stream == Stream::AwsSummary {
            differences.missed.clear();
        }
        if self.unreadable > 0 {
            differences.absent.clear();
            differences.refused = Some(unreadable(self.unreadable));
        }
        let changed = |id: &str| listed.get(id).copied().flatten();
        differences.missed.retain(|id| !matches!((basis.fresh.get(id.as_str()), changed(id)), (Some(read), Some(c)) if *read >= c));
        let differs = |id: String, changed| PendingFetch { id, changed, reason: Reason::Differs };
        let missed = differences.missed.into_iter().map(|id| differs(id.clone(), changed(&id)));
        let absent = differences.absent.into_iter().map(|(id, version)| differs(id, Some(version)));
        let wanted = missed.chain(absent).collect();

        let mut turns = Vec::new();
        if let (Stream::AwsSummary, Some(last), Some(every)) =
            (stream, basis.last_turn, source.config.reconcile)
        {
            let limit = Share::REFRESHES.each(every, source.config.reads_per_day);
            let ids = refresh::next(refresh::may_change(&listed, &closed), last, limit);
            let turn = |id: &str| PendingFetch {
                id: id.to_owned(),
                changed: None,
                reason: Reason::Refresh,
            };
            turns = ids.into_iter().map(turn).collect();
        }
        self.stage = Stage::Done(turns);
        Ok(Found { wanted, refused: differences.refused })
    }

    async fn list(
        &mut self,
        source: &Source,
        stream: Stream,
        token: Option<String>,
    ) -> Result<(), RequestError> {
        let call = Call::ListOpportunities { after: None, token: token.clone() };
        let response = match source.caller.call(&call, QuotaClass::Sweep, 1).await {
            Ok(response) => response,
            Err(RequestError::BadToken) => {
                *self = Self::default();
                return Ok(());
            }
            Err(e) => {
                self.stage = token.map_or(Stage::Begin, Stage::Listing);
                return Err(e);
            }
        };
        let again =
            |message: String| RequestError::Failed(SourceError::Retry { message, after: None });
        let page = pages::parse(stream, &response.body).map_err(again)?;
        self.unreadable += page.unreadable;
        for item in page.items {
            let id: Box<str> = item.id.into();
            if stream == Stream::AwsSummary {
                if pages::is_closed(&item.raw) {
                    self.closed.insert(id.clone());
                } else {
                    self.closed.remove(&id);
                }
            }
            self.listed.insert(id, item.changed);
        }
        if self.listed.len() > source.config.max_keys {
            let message = format!(
                "the source lists more than {} keys, too many to reconcile; raise max_keys",
                source.config.max_keys
            );
            return Err(RequestError::Failed(SourceError::fatal(message)));
        }
        self.stage = page.token.map_or(Stage::Listed, Stage::Listing);
        Ok(())
    }
}
