//! Remembers the texts that the embedding service refused, so that builds skip them for a while.

use std::collections::{HashMap, HashSet};
use std::time::{Duration, Instant};

use lakewright_proto::{Error, ErrorCode, TenantId};
use parking_lot::Mutex;

/// How long refused texts are skipped.
const RETRY_AFTER: Duration = Duration::from_secs(3_600);
/// The entry of a deleted index is dropped after this time.
const FORGET_AFTER: Duration = Duration::from_secs(86_400);
/// Maximum refused texts per index.
const MAX_REFUSED: usize = 10_000;

/// A tenant, a vector table and a model version.
pub type RefusalKey = (TenantId, String, String);

/// The time of each text's last refusal, by index and text ID.
#[derive(Debug, Default)]
pub struct Refusals(Mutex<HashMap<RefusalKey, HashMap<i64, Instant>>>);

impl Refusals {
    /// Returns whether a refused text should be sent again.
    pub fn is_due(&self, key: &RefusalKey, now: Instant) -> bool {
        self.0
            .lock()
            .get(key)
            .is_some_and(|texts| texts.values().any(|at| now >= *at + RETRY_AFTER))
    }

    /// Returns the IDs of an index's refused texts.
    pub fn texts(&self, key: &RefusalKey) -> HashSet<i64> {
        self.0.lock().get(key).map(|texts| texts.keys().copied().collect()).unwrap_or_default()
    }

    /// Removes recently refused texts from `missing`, and forgets those that are not missing.
    pub fn skip<T>(&self, key: &RefusalKey, missing: &mut Vec<T>, id: fn(&T) -> i64, now: Instant) {
        let mut all = self.0.lock();
        all.retain(|_, texts| texts.values().any(|at| now < *at + FORGET_AFTER));
        let Some(texts) = all.get_mut(key) else { return };
        *texts = missing.iter().map(id).filter_map(|id| Some((id, *texts.get(&id)?))).collect();
        missing.retain(|text| texts.get(&id(text)).is_none_or(|at| now >= *at + RETRY_AFTER));
        // Retries must not delay new texts.
        missing.sort_by_key(|text| texts.contains_key(&id(text)));
    }

    /// Records a refusal and returns whether it is the text's first.
    ///
    /// # Errors
    /// Fails if the index has too many refused texts.
    pub fn add(&self, key: &RefusalKey, text: i64, now: Instant) -> Result<bool, Error> {
        let mut all = self.0.lock();
        let texts = all.entry(key.clone()).or_default();
        if texts.len() >= MAX_REFUSED && !texts.contains_key(&text) {
            let why = format!(
                "the embedding service refused more than {MAX_REFUSED} texts; see the \
                 embedding_refused alerts for the cause"
            );
            return Err(Error::new(ErrorCode::ResourceExhausted, why));
        }
        Ok(texts.insert(text, now).is_none())
    }
}

#[cfg(test)]
mod tests {
    //! Tests the retry schedule.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    #[test]
    fn a_refused_text_is_skipped_then_retried_last_and_reported_once() {
        let refusals = Refusals::default();
        let now = Instant::now();
        let key = (TenantId::generate(), "a".into(), "1".into());
        let later = now + RETRY_AFTER;
        let sent = |mut missing: Vec<i64>, at| {
            refusals.skip(&key, &mut missing, |id| *id, at);
            missing
        };
        assert!(refusals.add(&key, 1, now).unwrap());
        assert_eq!((sent(vec![1, 2], now), refusals.is_due(&key, now)), (vec![2], false));
        assert_eq!((sent(vec![1, 2], later), refusals.is_due(&key, later)), (vec![2, 1], true));
        assert!(!refusals.add(&key, 1, now).unwrap());
        assert_eq!((sent(vec![2], later), refusals.is_due(&key, later)), (vec![2], false));
    }
}
