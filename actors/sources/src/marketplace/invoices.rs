//! Reads invoices. AWS lists them only by agreement, so each pass visits every agreement.

use std::collections::BTreeSet;
use std::sync::Arc;

use arrow_array::Array as _;
use arrow_array::builder::{BinaryViewBuilder, StringBuilder};
use async_trait::async_trait;
use lakewright_connector::gap::Recovery;
use lakewright_connector::{
    Fetch, PayloadFormat, RawBatch, ShardReader, SourceError, SourceNotice,
};
use lakewright_proto::SourcePosition;
use serde::{Deserialize, Serialize};
use tokio::time::Instant;

use super::api::{Api, RequestError};
use super::config::Config;
use super::reader::{BATCH, now_seconds, ready};
use super::records::{PURCHASE, parse_timestamp};
use crate::common::positions;

/// Seconds by which passes overlap, because an invoice may be listed later than it was issued.
const OVERLAP: i64 = 7 * 86_400;
/// A pass is expensive, so a streaming run waits this many polling intervals.
const POLLS: u32 = 12;

/// The progress of the invoice stream. Times are in Unix seconds.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct InvoicePosition {
    /// The pass reads invoices that were issued after this time.
    after: Option<i64>,
    /// The latest issue time read.
    newest: Option<i64>,
    /// The last agreement read by an unfinished pass.
    agreement: Option<String>,
    /// The start of the pass.
    started_at: i64,
    /// The start of the last full read.
    whole_at: i64,
    /// Whether the whole of the last pass included the principal agreements.
    has_principal: bool,
}

/// Reads the invoice stream.
pub struct InvoiceReader {
    api: Api,
    config: Arc<Config>,
    position: InvoicePosition,
    /// The agreements that remain in this pass.
    queue: BTreeSet<String>,
    /// Whether the pass has ended and `Idle` must still be returned.
    is_over: bool,
    /// When the next pass starts.
    due: Instant,
}

impl InvoiceReader {
    /// Creates a reader that resumes from `position`.
    pub fn new(api: Api, config: Arc<Config>, position: InvoicePosition) -> Self {
        Self { api, config, position, queue: BTreeSet::new(), is_over: false, due: Instant::now() }
    }

    async fn start_pass(&mut self) -> Result<(), RequestError> {
        let now = now_seconds();
        let mut listed = self.api.all_agreements(PURCHASE).await?;
        let principal = self.api.principal_agreements().await?.ok();
        listed.extend(principal.iter().flatten().cloned());
        let mut agreements: BTreeSet<String> = listed.into_iter().map(|entry| entry.id).collect();
        let position = &mut self.position;
        if let Some(done) = &position.agreement {
            agreements.retain(|id| id > done);
            position.has_principal &= principal.is_some();
        } else {
            position.after = position.newest.map(|at| at.min(position.started_at) - OVERLAP);
            position.started_at = now;
            let age = now.abs_diff(position.whole_at);
            let were_missed =
                !position.has_principal && principal.as_ref().is_some_and(|all| !all.is_empty());
            position.has_principal = principal.is_some();
            if were_missed || self.config.reconcile.is_some_and(|every| age >= every.as_secs()) {
                position.after = None;
                position.whole_at = now;
            }
        }
        self.queue = agreements;
        Ok(())
    }

    async fn read(&mut self) -> Result<Fetch, RequestError> {
        let mut payload = BinaryViewBuilder::new();
        let mut location = StringBuilder::new();
        let mut notices = Vec::new();
        for done in 0..BATCH {
            let Some(agreement) = self.queue.first() else { break };
            match self.api.invoices(agreement, self.position.after).await {
                Ok(invoices) => {
                    for invoice in invoices {
                        let issued =
                            parse_timestamp(&invoice["issuedTime"]).map(|at| at / 1_000_000);
                        self.position.newest = self.position.newest.max(issued);
                        payload.append_value(invoice.to_string());
                        location.append_value(agreement);
                    }
                }
                Err(RequestError::Gone) => {}
                Err(RequestError::Unsupported(why)) => notices.push(SourceNotice::gap(
                    format!("the invoices of {agreement} were skipped: {why}"),
                    Recovery::FullRun("check it in AWS Marketplace"),
                )),
                Err(e) if done == 0 => return Err(e),
                // The next call retries this agreement.
                Err(_) => break,
            }
            self.position.agreement = self.queue.pop_first();
        }
        if self.queue.is_empty() {
            self.position.agreement = None;
            self.is_over = true;
        }
        let payload = payload.finish();
        let position = positions::encode(&self.position).map_err(RequestError::Failed)?;
        if payload.is_empty() {
            return Ok(Fetch::Progress(position, notices));
        }
        Ok(Fetch::Batch(RawBatch {
            location: Some(location.finish()),
            notices,
            ..RawBatch::new(PayloadFormat::Json, payload, position)
        }))
    }

    async fn step(&mut self) -> Result<Fetch, RequestError> {
        let now = Instant::now();
        if std::mem::take(&mut self.is_over) {
            self.due = now + self.config.poll * POLLS;
        }
        if self.due > now {
            return Ok(Fetch::Idle(self.due - now));
        }
        if self.queue.is_empty() {
            self.start_pass().await?;
        }
        self.read().await
    }
}

#[async_trait]
impl ShardReader for InvoiceReader {
    async fn ready(&mut self) -> Result<Option<Fetch>, SourceError> {
        ready(self.step().await)
    }

    async fn next(&mut self, _: usize) -> Result<Fetch, SourceError> {
        Ok(Fetch::Again)
    }

    async fn acknowledge(&mut self, _: &SourcePosition) -> Result<(), SourceError> {
        Ok(())
    }
}
