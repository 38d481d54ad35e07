//! Reads all pages of a site as one snapshot, so that removed pages are deleted.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use arrow_array::{BinaryViewArray, StringArray};
use async_trait::async_trait;
use lakewright_connector::{
    Fetch, PayloadFormat, RawBatch, ShardReader, SourceError, SourceNotice,
};
use lakewright_proto::SourcePosition;
use reqwest::Url;
use serde::{Deserialize, Serialize};

use super::site::Site;
use crate::common::document::BAD_DOCUMENT;
use crate::common::positions;

/// Consecutive failed pages before the site is considered unavailable.
const FAILURES: usize = 20;

#[derive(Default, Serialize, Deserialize)]
struct Position {
    /// The number of completed snapshots.
    exports: u64,
}

pub struct PageReader {
    site: Site,
    position: Position,
    /// The pages still to read, or `None` between snapshots.
    pages: Option<BTreeSet<Url>>,
    failures: usize,
    due: Instant,
    /// Whether a snapshot has ended and `Idle` must still be returned.
    is_over: bool,
}

impl PageReader {
    pub fn new(site: Site, position: Option<&SourcePosition>) -> Result<Self, SourceError> {
        let position = positions::decode(position)?;
        Ok(Self { site, position, pages: None, failures: 0, due: Instant::now(), is_over: false })
    }

    async fn read(&mut self, url: &Url, position: SourcePosition) -> Result<Fetch, SourceError> {
        let response = self.site.get(url).await;
        self.failures = if response.is_err() { self.failures + 1 } else { 0 };
        let page = match response {
            Ok(response) => self.site.page(url, response).await,
            Err(e) if self.failures >= FAILURES => return Err(e),
            Err(e) => Err(e.to_string()),
        };
        let (record, notices) = match page {
            Ok(Some(record)) => (record, Vec::new()),
            Ok(None) => return Ok(Fetch::Again),
            // The pack rejects a record with an error, which keeps the page's row from being deleted.
            Err(message) => {
                let record = serde_json::json!({ "path": url.as_str(), "error": message });
                (record.to_string().into_bytes(), vec![SourceNotice::new(BAD_DOCUMENT, message)])
            }
        };
        Ok(Fetch::Batch(RawBatch {
            location: Some(StringArray::from(vec![url.as_str()])),
            notices,
            ..RawBatch::new(
                PayloadFormat::Json,
                BinaryViewArray::from_iter_values([record]),
                position,
            )
        }))
    }
}

#[async_trait]
impl ShardReader for PageReader {
    async fn ready(&mut self) -> Result<Option<Fetch>, SourceError> {
        let position = positions::encode(&self.position)?;
        let is_over = std::mem::take(&mut self.is_over);
        if self.pages.is_none() && !is_over && Instant::now() >= self.due {
            let listing = self.site.list().await?;
            self.pages = Some(listing.pages);
            if let Some((count, first)) = listing.foreign {
                let message = format!(
                    "skipped {count} sitemap entries that are not URLs on the sitemap's host, \
                     such as {first}"
                );
                let notice = SourceNotice::new("page_skipped", message);
                return Ok(Some(Fetch::Progress(position, vec![notice])));
            }
        }
        match self.pages.as_mut().and_then(BTreeSet::pop_first) {
            Some(url) => self.read(&url, position).await.map(Some),
            None => Ok(Some(Fetch::Idle(self.due.saturating_duration_since(Instant::now())))),
        }
    }

    async fn next(&mut self, _: usize) -> Result<Fetch, SourceError> {
        Ok(Fetch::Again)
    }

    fn follows_exports(&self) -> bool {
        true
    }

    fn end_export(&mut self) -> Option<SourcePosition> {
        self.pages.take()?;
        self.position.exports += 1;
        self.is_over = true;
        self.due = Instant::now() + Duration::from_secs(self.site.config.poll_seconds.into());
        positions::encode(&self.position).ok()
    }

    async fn acknowledge(&mut self, _: &SourcePosition) -> Result<(), SourceError> {
        Ok(())
    }
}
