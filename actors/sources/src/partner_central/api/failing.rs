//! Handles listed records that fail to fetch while others succeed. Each is retried for several
//! rounds and then becomes a dead letter, so that it cannot block the stream. If every fetch fails,
//! the source is considered unavailable and the whole stream waits.

use std::collections::HashMap;
use std::time::Duration;

use lakewright_catalog::records::QuotaClass;
use lakewright_connector::SourceError;

use super::retry::RequestError;
use super::{Call, Response};
use crate::partner_central::source::Source;
use crate::partner_central::streams::Stream;

/// Retry rounds per record. A record that has exhausted them gets only one the next time.
const ROUNDS: u32 = 5;
/// The longest time between two rounds.
const MAX_DELAY: Duration = Duration::from_secs(60);
/// Maximum records tracked.
const MAX_TRACKED: usize = 1_000;

/// Counts failed rounds per record.
#[derive(Debug, Default)]
pub struct FailureTracker {
    rounds: HashMap<Box<str>, u32>,
}

impl FailureTracker {
    /// Decides whether to retry or reject each failed record. `call` builds a record's request.
    pub async fn end_round<T: AsRef<str>>(
        &mut self,
        source: &Source,
        (stream, class): (Stream, QuotaClass),
        responses: &mut [(T, Call, Result<Response, RequestError>)],
        call: impl Fn(&str) -> Option<Call>,
    ) {
        if !responses
            .iter()
            .any(|(.., response)| matches!(response, Err(RequestError::FetchFailed(_))))
        {
            return;
        }
        let mut others = responses.iter().any(|(.., response)| response.is_ok());
        if !others {
            let is_other =
                |id: &str| responses.iter().all(|(requested, ..)| requested.as_ref() != id);
            others =
                source.can_read_known(stream, |id| call(id).filter(|_| is_other(id)), class).await;
        }
        for (requested, _, response) in responses {
            self.classify(requested.as_ref(), response, others, source.config.poll.min(MAX_DELAY));
        }
    }

    /// Reclassifies one result. `others` is whether other records succeed, and `wait` is the delay
    /// before the next round.
    fn classify(
        &mut self,
        id: &str,
        response: &mut Result<Response, RequestError>,
        others: bool,
        wait: Duration,
    ) {
        match response {
            Ok(_) => _ = self.rounds.remove(id),
            Err(RequestError::FetchFailed(why)) => {
                let why = std::mem::take(why);
                *response = Err(if !others {
                    RequestError::Failed(SourceError::Retry { message: why, after: None })
                } else if self.exhausts_retries(id) {
                    RequestError::Refused(format!("{why}, in each of {ROUNDS} rounds"))
                } else {
                    RequestError::Wait(wait, why)
                });
            }
            Err(_) => {}
        }
    }

    fn exhausts_retries(&mut self, id: &str) -> bool {
        if self.rounds.len() >= MAX_TRACKED {
            self.rounds.clear();
        }
        let rounds = self.rounds.entry(id.into()).or_default();
        *rounds = (*rounds + 1).min(ROUNDS);
        *rounds == ROUNDS
    }
}

#[cfg(test)]
mod tests {
    //! Tests that a failing record is eventually rejected but an outage is retried indefinitely.

    use std::time::Duration;

    use super::{FailureTracker, ROUNDS, RequestError, Response, SourceError};

    fn failed(all: &mut FailureTracker, id: &str, others: bool) -> RequestError {
        let mut response = Err(RequestError::FetchFailed("500".into()));
        all.classify(id, &mut response, others, Duration::from_secs(7));
        response.err().unwrap_or(RequestError::NotFound)
    }

    #[test]
    fn record_is_rejected_after_its_retry_rounds() {
        let mut all = FailureTracker::default();
        for _ in 1..ROUNDS {
            assert!(
                matches!(failed(&mut all, "a", true), RequestError::Wait(wait, why) if wait.as_secs() == 7 && why == "500")
            );
        }
        for _ in 0..2 {
            assert!(
                matches!(failed(&mut all, "a", true), RequestError::Refused(why) if why.starts_with("500, in each of"))
            );
        }
        assert!(
            matches!(failed(&mut all, "b", true), RequestError::Wait(..)),
            "rounds are counted per record"
        );
        // A success resets the count.
        all.classify("a", &mut Ok(Response::default()), true, Duration::ZERO);
        assert!(matches!(failed(&mut all, "a", true), RequestError::Wait(..)));
    }

    #[test]
    fn outage_rejects_no_records() {
        let mut all = FailureTracker::default();
        for _ in 0..2 * ROUNDS {
            assert!(matches!(
                failed(&mut all, "a", false),
                RequestError::Failed(SourceError::Retry { .. })
            ));
        }
        assert!(matches!(failed(&mut all, "a", true), RequestError::Wait(..)));
    }
}
