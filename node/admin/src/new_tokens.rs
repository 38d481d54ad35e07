//! An in-memory cache of new token secrets for retried requests. The catalog stores only hashes.

use std::collections::{HashMap, VecDeque};
use std::time::{Duration, Instant};

use lakewright_catalog::records::Token;
use lakewright_proto::TenantId;
use lakewright_server::auth::TokenSecret;
use parking_lot::Mutex;

/// Cache lifetime and capacity.
const KEPT_FOR: Duration = Duration::from_secs(600);
const CAPACITY: usize = 1_024;

/// Recently created tokens, oldest first.
#[derive(Default)]
pub struct NewTokens(Mutex<VecDeque<(Instant, Token, TokenSecret)>>);

impl NewTokens {
    pub fn keep(&self, token: Token, secret: TokenSecret, now: Instant) {
        let mut kept = self.0.lock();
        kept.push_back((now, token, secret));
        if kept.len() > CAPACITY {
            // Evict from the tenant with the most entries, so that it cannot displace others.
            let mut counts: HashMap<TenantId, usize> = HashMap::new();
            kept.iter().for_each(|(_, token, _)| *counts.entry(token.tenant_id).or_default() += 1);
            let maximum = counts.values().max();
            let oldest =
                kept.iter().position(|(_, token, _)| counts.get(&token.tenant_id) == maximum);
            oldest.and_then(|at| kept.remove(at));
        }
    }

    /// Removes expired secrets. Called periodically.
    pub fn forget_old(&self, now: Instant) {
        self.0.lock().retain(|(created, ..)| now < *created + KEPT_FOR);
    }

    pub fn find(&self, id: &str, now: Instant) -> Option<(Token, TokenSecret)> {
        let kept = self.0.lock();
        let (created, token, secret) =
            kept.iter().find(|(_, token, _)| token.id.to_string() == id)?;
        (now < *created + KEPT_FOR).then(|| (token.clone(), secret.clone()))
    }
}

#[cfg(test)]
mod tests {
    //! Tests for expiry and eviction.

    use lakewright_proto::{TokenId, UserId};

    use super::*;

    fn make(tokens: &NewTokens, tenant_id: TenantId, now: Instant) -> String {
        let id = TokenId::generate();
        let token = Token {
            id,
            tenant_id,
            user_id: UserId::generate(),
            name: String::new(),
            created_at: 0,
            expires_at: None,
            revoked_at: None,
            scram: None,
        };
        tokens.keep(token, TokenSecret::generate(), now);
        id.to_string()
    }

    #[test]
    fn expired_secrets_are_removed_from_memory() {
        let tokens = NewTokens::default();
        let now = Instant::now();
        let id = make(&tokens, TenantId::generate(), now);
        tokens.forget_old(now + KEPT_FOR / 2);
        assert!(tokens.find(&id, now + KEPT_FOR / 2).is_some());
        assert!(tokens.find(&id, now + KEPT_FOR).is_none());
        tokens.forget_old(now + KEPT_FOR);
        assert!(tokens.0.lock().is_empty());
    }

    #[test]
    fn busy_tenant_evicts_only_its_own_tokens() {
        let tokens = NewTokens::default();
        let now = Instant::now();
        let busy = TenantId::generate();
        let of_another = make(&tokens, TenantId::generate(), now);
        let busy_tokens: Vec<String> = (0..CAPACITY).map(|_| make(&tokens, busy, now)).collect();
        let is_kept = |id: &String| tokens.find(id, now).is_some();
        assert_eq!(
            [&of_another, &busy_tokens[0], &busy_tokens[1]].map(is_kept),
            [true, false, true]
        );
    }
}
