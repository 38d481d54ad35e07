//! Rate-limits a reader. Blocks of calls are reserved in the catalog and sent at the granted rate.

use std::sync::Arc;
use std::time::Duration;

use lakewright_catalog::records::{QuotaClass, QuotaGrant, QuotaLimit, QuotaRequest};
use lakewright_connector::{SourceError, SourceHost};
use tokio::sync::Mutex;
use tokio::time::Instant;

use crate::partner_central::config::Config;

/// Longer waits are returned to the caller, so that it can commit its buffered records.
const SHORT: Duration = Duration::from_secs(3);
/// A granted call expires this long after its scheduled time, which quota accounting relies on.
const SLACK: Duration = Duration::from_secs(8);
/// Maximum calls per block.
const BLOCK: u32 = 100;

/// The reason that a call cannot be sent now.
#[derive(Debug)]
pub enum PaceError {
    /// The quota is unavailable for this long.
    Wait(Duration, String),
    /// The catalog request failed.
    Failed(SourceError),
}

/// Granted calls that are still unused.
#[derive(Debug)]
struct Block {
    left: u32,
    /// The earliest time for the next call.
    next: Instant,
    /// The scheduled time of the last call.
    last: Instant,
    spacing: Duration,
}

impl Block {
    fn new(left: u32, next: Instant, spacing: Duration) -> Self {
        Self { left, next, last: next + spacing * left.saturating_sub(1), spacing }
    }

    /// Schedules the next call without bursting after delays. Returns `None` if the block is used
    /// up or expired.
    fn next(&mut self, now: Instant) -> Option<Instant> {
        let at = self.next.max(now);
        if self.left == 0 || at > self.last + SLACK {
            return None;
        }
        self.left -= 1;
        self.next = at + self.spacing;
        Some(at)
    }
}

/// A rate limiter backed by the account's quota.
pub struct RateLimiter {
    host: Arc<dyn SourceHost>,
    name: String,
    per_second: u32,
    per_day: u32,
    block: Mutex<Block>,
}

/// Returns the name of an account's read quota for the Selling API.
pub fn quota_name(account: &str) -> String {
    format!("{account}/partnercentral-selling/reads")
}

impl RateLimiter {
    /// Creates a rate limiter for one reader.
    pub fn new(host: Arc<dyn SourceHost>, account: &str, config: &Config) -> Self {
        let block = Mutex::new(Block::new(0, Instant::now(), Duration::ZERO));
        Self {
            host,
            name: quota_name(account),
            per_second: config.reads_per_second,
            per_day: config.reads_per_day,
            block,
        }
    }

    /// Waits until a call is allowed. `coming` is the expected number of calls, including this one.
    pub async fn take(&self, class: QuotaClass, coming: usize) -> Result<(), PaceError> {
        let mut block = self.block.lock().await;
        let at = loop {
            if let Some(at) = block.next(Instant::now()) {
                break at;
            }
            *block = self.charge(class, coming).await?;
        };
        drop(block);
        tokio::time::sleep_until(at).await;
        Ok(())
    }

    async fn charge(&self, class: QuotaClass, coming: usize) -> Result<Block, PaceError> {
        loop {
            let ask = QuotaRequest {
                name: self.name.clone(),
                tenant: self.host.tenant(),
                class,
                calls: u32::try_from(coming).unwrap_or(BLOCK).clamp(1, BLOCK),
                per_second: self.per_second,
                per_day: self.per_day,
            };
            let micros = |us: i64| Duration::from_micros(us.max(0).unsigned_abs());
            match self.host.take(ask).await.map_err(PaceError::Failed)? {
                QuotaGrant::Granted { calls, wait_us, spacing_us } => {
                    return Ok(Block::new(
                        calls,
                        Instant::now() + micros(wait_us),
                        micros(spacing_us),
                    ));
                }
                QuotaGrant::Denied { wait_us, limit } => {
                    let wait = micros(wait_us);
                    if limit != QuotaLimit::Second || wait > SHORT {
                        return Err(PaceError::Wait(wait, self.describe_limit(limit)));
                    }
                    tokio::time::sleep(wait).await;
                }
            }
        }
    }

    fn describe_limit(&self, limit: QuotaLimit) -> String {
        match limit {
            QuotaLimit::Second => format!(
                "the limit of {} calls per second is reached for quota {}",
                self.per_second, self.name
            ),
            QuotaLimit::Day => {
                format!(
                    "quota {} ({} calls per 24 hours) is exhausted or reserved for \
                     higher-priority runs",
                    self.name, self.per_day
                )
            }
            QuotaLimit::Share => format!(
                "this tenant has used its share of the {} calls per 24 hours of quota {}",
                self.per_day, self.name
            ),
        }
    }
}

#[cfg(test)]
mod tests {
    //! Tests the spacing and expiry of granted calls.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    const STEP: Duration = Duration::from_millis(500);

    #[test]
    fn slow_responses_cause_no_burst() {
        let start = Instant::now();
        let mut block = Block::new(4, start, STEP);
        assert_eq!(block.next(start), Some(start));
        let late = start + STEP * 5;
        let second = block.next(late).unwrap();
        let third = block.next(late).unwrap();
        assert_eq!((second, third), (late, late + STEP), "calls stay evenly spaced");
    }

    #[test]
    fn unused_grants_expire() {
        let start = Instant::now();
        let mut block = Block::new(4, start, STEP);
        assert!(block.next(start).is_some());
        assert_eq!(block.next(start + STEP * 3 + SLACK + STEP), None);
        assert!(block.next(start + STEP * 3 + SLACK).is_some());
    }
}
