//! Tokens that were made just now, for a request that comes again as its answer was lost. The
//! catalog has only their hashes, so their secrets are kept here, in memory alone.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use lakewright_storage::catalog::records::Token;
use parking_lot::Mutex;

use crate::auth::TokenSecret;

/// For how long a token is told again, and of how many at most.
const KEPT_FOR: Duration = Duration::from_secs(600);
const MOST: usize = 1_024;

/// The oldest first.
#[derive(Default)]
pub(crate) struct NewTokens(Mutex<VecDeque<(Instant, Token, TokenSecret)>>);

impl NewTokens {
    pub fn keep(&self, token: Token, secret: TokenSecret, now: Instant) {
        let mut kept = self.0.lock();
        kept.retain(|(made, ..)| now < *made + KEPT_FOR);
        if kept.len() == MOST {
            kept.pop_front();
        }
        kept.push_back((now, token, secret));
    }

    pub fn find(&self, id: &str, now: Instant) -> Option<(Token, TokenSecret)> {
        let kept = self.0.lock();
        let (made, token, secret) = kept.iter().find(|(_, token, _)| token.id.to_string() == id)?;
        (now < *made + KEPT_FOR).then(|| (token.clone(), secret.clone()))
    }
}
