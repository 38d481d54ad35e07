//! Lets concurrent callers share one round of a request whose answer must be newer than their call.

use std::future::Future;
use std::sync::atomic::{AtomicU64, Ordering};

use tokio::sync::Mutex;

/// Runs one round at a time, however many callers there are.
pub struct Rounds<T> {
    /// The number of rounds that have begun.
    begun: AtomicU64,
    /// The number and answer of the last completed round. It is locked during a round.
    last: Mutex<Option<(u64, T)>>,
}

impl<T> Default for Rounds<T> {
    fn default() -> Self {
        Self { begun: AtomicU64::new(0), last: Mutex::new(None) }
    }
}

impl<T: Clone> Rounds<T> {
    /// Returns the answer of a round that began after this future was first polled, and runs
    /// `round` if there is none. If that is cancelled, the next caller runs its own.
    pub async fn join<F: Future<Output = T>>(&self, round: impl FnOnce() -> F) -> T {
        let arrived = self.begun.load(Ordering::SeqCst);
        // The lock is fair, so a caller waits for at most the current round and the next.
        let mut last = self.last.lock().await;
        if let Some((_, answer)) = last.as_ref().filter(|(number, _)| *number > arrived) {
            return answer.clone();
        }
        let number = self.begun.fetch_add(1, Ordering::SeqCst) + 1;
        let answer = round().await;
        *last = Some((number, answer.clone()));
        answer
    }
}

#[cfg(test)]
mod tests {
    //! Tests of which round answers a caller.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use futures::FutureExt as _;
    use futures::channel::oneshot;
    use futures::future::{pending, ready};

    use super::*;

    #[test]
    fn callers_that_arrive_during_a_round_share_the_next() {
        let rounds = Rounds::default();
        let (finish, finished) = oneshot::channel();
        let mut first = Box::pin(rounds.join(|| finished.map(Result::unwrap)));
        let mut second = Box::pin(rounds.join(|| ready(2)));
        let mut third = Box::pin(rounds.join(|| ready(3)));
        assert_eq!((&mut first).now_or_never(), None);
        assert_eq!((&mut second).now_or_never(), None);
        assert_eq!((&mut third).now_or_never(), None);
        finish.send(1).unwrap();
        assert_eq!(first.now_or_never(), Some(1));
        assert_eq!(second.now_or_never(), Some(2));
        assert_eq!(third.now_or_never(), Some(2));
        assert_eq!(rounds.join(|| ready(4)).now_or_never(), Some(4));
    }

    #[test]
    fn a_cancelled_round_does_not_revive_an_earlier_answer() {
        let rounds = Rounds::default();
        assert_eq!(rounds.join(|| ready(1)).now_or_never(), Some(1));
        let mut cancelled = Box::pin(rounds.join(pending));
        let mut next = Box::pin(rounds.join(|| ready(3)));
        assert_eq!((&mut cancelled).now_or_never(), None);
        assert_eq!((&mut next).now_or_never(), None);
        drop(cancelled);
        assert_eq!(next.now_or_never(), Some(3));
    }
}
