//! Limits the scrub's requests and bytes, by pausing after each step for as long as it has cost.

use std::time::{Duration, Instant};

use futures::future::BoxFuture;
use lakewright_storage::object::metered::{Traffic, measure};

use crate::config::ScrubSection;

/// A rate of 0 has no limit.
#[derive(Default)]
pub(super) struct Budget {
    per_second: Traffic,
    /// The traffic that the pass has not yet added to its totals.
    pub spent: Traffic,
}

impl Budget {
    pub fn of(settings: &ScrubSection) -> Self {
        let requests = settings.requests_per_second;
        let bytes = settings.bytes_per_second.0;
        Self { per_second: Traffic { requests, bytes }, ..Self::default() }
    }

    /// Runs a step and pays for its requests.
    pub async fn spend<T>(&mut self, step: BoxFuture<'_, T>) -> T {
        let start = Instant::now();
        let (result, traffic) = measure(step).await;
        self.pay(traffic, start.elapsed()).await;
        result
    }

    /// Pays for one page of a listing, which is not measured.
    pub async fn pay_page(&mut self) {
        self.pay(Traffic { requests: 1, bytes: 0 }, Duration::ZERO).await;
    }

    async fn pay(&mut self, traffic: Traffic, taken: Duration) {
        self.spent.requests += traffic.requests;
        self.spent.bytes += traffic.bytes;
        let micros = |used: u64, rate: u64| used.saturating_mul(1_000_000).checked_div(rate);
        let cost = micros(traffic.requests, self.per_second.requests)
            .max(micros(traffic.bytes, self.per_second.bytes));
        if let Some(pause) = cost.and_then(|cost| Duration::from_micros(cost).checked_sub(taken)) {
            tokio::time::sleep(pause).await;
        }
    }
}
