//! Calls that arrive through a proxy without cookies.
//!
//! Such a call is the first of a client that returns cookies, or any call of one that does not. It is
//! offered the cookie of a new session, which has only that call's changes. Its node also applies
//! them to a session of the proxy's connection, as released clients expect. Until the cookie returns,
//! all nodes remember the offer, and report it to the same client's calls that lack those changes.

use std::collections::{HashMap, VecDeque};
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use lakewright_proto::{Error, TenantId};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::cache::IDLE;
use super::store::{needs_session, Session};

/// Maximum number of offers per tenant. The open ones are evicted last.
const MAX_OFFERS: usize = 1_000;
/// How long queries have a notice after the loss of a change was reported.
const NOTICE_LIFE: Duration = Duration::from_secs(3_600);

/// The notice of a query that may lack its client's options.
pub(crate) const NOTICE: &str = "an earlier call with this token and address set an option or \
    began a transaction block, which does not apply to this query; through a proxy, a client needs \
    cookies to keep its session";

/// A digest of what tells a proxy's clients apart: the token, forwarding headers and user agent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) struct ClientKey(pub(crate) [u8; 32]);

/// Whether a call lacks a change that its client may have made.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Loss {
    None,
    /// The change may be that of another client with the same key.
    Possible,
    /// The client has reached several nodes, or nothing has used the change and the call has no
    /// session of its own.
    Likely,
}

/// What the other nodes must know about an offer.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(crate) enum News {
    /// A client has changed the session with this ID.
    Offered(ClientKey, Uuid),
    /// The cookie of this session has returned.
    Claimed(Uuid),
    /// A client has been told that its changes are lost.
    Reported(ClientKey),
}

/// One call without cookies.
pub(crate) struct Cookieless {
    pub(crate) client: ClientKey,
    /// The session that the response's cookie names.
    pub(crate) offered: Arc<Session>,
    pub(crate) loss: Loss,
    /// What the call has to tell the other nodes.
    pub(crate) news: Mutex<Option<News>>,
}

fn lost() -> Error {
    needs_session("the option or transaction block of an earlier call is lost: it")
}

impl Cookieless {
    /// Records that the client is told about the loss.
    pub(crate) fn report(&self, offers: &Offers, tenant: TenantId) {
        let news = News::Reported(self.client);
        if offers.apply(tenant, news, Weak::new()) {
            *self.news.lock() = Some(news);
        }
    }

    /// Fails if a change is likely to be lost.
    pub(crate) fn check(&self, offers: &Offers, tenant: TenantId) -> Result<(), Error> {
        if self.loss != Loss::Likely {
            return Ok(());
        }
        self.report(offers, tenant);
        Err(lost())
    }

    /// Ends the connection's `session`, because another node has planned a query without it.
    pub(crate) fn abandon(&self, offers: &Offers, tenant: TenantId, session: &Session) -> Error {
        session.close();
        for offer in offers.all.lock().get_mut(&tenant).into_iter().flatten() {
            if offer.client == self.client && offer.stage == Stage::Used {
                offer.stage = Stage::Open;
            }
        }
        self.report(offers, tenant);
        lost()
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Stage {
    Open,
    /// A later call has found the change in the connection's session.
    Used,
    Reported,
}

struct Offer {
    client: ClientKey,
    session: Uuid,
    /// The connection's session that has the same change.
    shared: Weak<Session>,
    /// Whether the change, or a later call of its client, went to another node.
    is_spread: bool,
    stage: Stage,
    since: Instant,
}

impl Offer {
    /// Returns whether the change was used until the proxy closed its connection.
    fn has_ended(&self) -> bool {
        self.stage == Stage::Used && self.shared.strong_count() == 0
    }

    fn is_live(&self) -> bool {
        match self.stage {
            Stage::Open => self.since.elapsed() < IDLE,
            Stage::Used => !self.has_ended() || self.since.elapsed() < IDLE,
            Stage::Reported => self.since.elapsed() < NOTICE_LIFE,
        }
    }
}

/// The changed sessions whose cookies have not returned.
#[derive(Default)]
pub(crate) struct Offers {
    all: Mutex<HashMap<TenantId, VecDeque<Offer>>>,
    /// When each mark in the catalog became an offer here. The marks last no longer than `IDLE`.
    recalled: Mutex<HashMap<Uuid, Instant>>,
}

impl Offers {
    /// Returns the client to which a session was offered, until it returns the cookie.
    pub(crate) fn client_of(&self, tenant: TenantId, session: Uuid) -> Option<ClientKey> {
        let all = self.all.lock();
        all.get(&tenant)?.iter().find(|offer| offer.session == session).map(|offer| offer.client)
    }

    /// Treats a change that only a mark shows as one whose loss was reported, once for each mark.
    pub(crate) fn recall(&self, tenant: TenantId, client: ClientKey, mark: Uuid) {
        let mut recalled = self.recalled.lock();
        if recalled.contains_key(&mark) {
            return;
        }
        recalled.retain(|_, since| since.elapsed() < IDLE);
        recalled.insert(mark, Instant::now());
        self.apply(tenant, News::Offered(client, mark), Weak::new());
        let mut all = self.all.lock();
        for offer in all.get_mut(&tenant).into_iter().flatten().filter(|own| own.session == mark) {
            offer.stage = Stage::Reported;
        }
    }

    /// Returns whether the news changed anything. `shared` belongs to a new offer.
    pub(crate) fn apply(&self, tenant: TenantId, news: News, shared: Weak<Session>) -> bool {
        let (mut all, since) = (self.all.lock(), Instant::now());
        match news {
            News::Offered(client, session) => {
                let own = all.entry(tenant).or_default();
                // A client that changes a new session has not counted on its last one.
                own.retain(|old| old.is_live() && !(old.client == client && old.has_ended()));
                if own.len() >= MAX_OFFERS {
                    let settled = own.iter().position(|offer| offer.stage != Stage::Open);
                    own.remove(settled.unwrap_or_default());
                }
                let (is_spread, stage) = (false, Stage::Open);
                own.push_back(Offer { client, session, shared, is_spread, stage, since });
                true
            }
            News::Claimed(session) => {
                let Some(offer) = all.get_mut(&tenant).and_then(|own| {
                    own.remove(own.iter().position(|offer| offer.session == session)?)
                }) else {
                    return false;
                };
                // Otherwise the change would reach the connection's next client.
                offer.shared.upgrade().inspect(|shared| shared.close());
                true
            }
            News::Reported(client) => {
                let mut is_new = false;
                for offer in all.get_mut(&tenant).into_iter().flatten() {
                    if offer.client == client && (offer.stage == Stage::Open || offer.has_ended()) {
                        (offer.stage, offer.since, is_new) = (Stage::Reported, since, true);
                    }
                }
                is_new
            }
        }
    }

    /// Applies the news of another node.
    pub(crate) fn receive(&self, tenant: TenantId, news: News) {
        self.apply(tenant, news, Weak::new());
        let mut all = self.all.lock();
        for offer in all.get_mut(&tenant).into_iter().flatten() {
            match news {
                News::Offered(_, session) if offer.session == session => offer.is_spread = true,
                // A change that stayed here would apply to only some of the client's calls, and to
                // those of other clients.
                News::Reported(client) if offer.client == client => {
                    std::mem::take(&mut offer.shared).upgrade().inspect(|shared| shared.close());
                    if offer.stage == Stage::Used {
                        (offer.stage, offer.is_spread) = (Stage::Open, true);
                        offer.since = Instant::now();
                    }
                }
                _ => {}
            }
        }
    }

    /// Returns what a call in `session` lacks. `is_new` says that it is that session's first.
    pub(crate) fn loss(
        &self,
        tenant: TenantId,
        client: ClientKey,
        session: &Arc<Session>,
        is_new: bool,
    ) -> Loss {
        let (mut all, mut loss) = (self.all.lock(), Loss::None);
        let own = all.get_mut(&tenant).into_iter().flatten();
        for offer in own.filter(|offer| offer.client == client && offer.is_live()) {
            match offer.shared.upgrade() {
                Some(shared) if Arc::ptr_eq(&shared, session) => {
                    (offer.stage, offer.since) = (Stage::Used, Instant::now());
                }
                Some(shared) if shared.options() == session.options() => {}
                _ if offer.stage == Stage::Open && (is_new || offer.is_spread) => {
                    loss = Loss::Likely
                }
                _ => loss = loss.max(Loss::Possible),
            }
        }
        loss
    }
}
