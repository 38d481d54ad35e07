//! Client sessions: options, and the passport of the last query. A session belongs to its
//! connection, and to its cookie once it has set something; it is never shared between users.

use std::collections::HashMap;
use std::ops::Deref;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Once};
use std::time::{Duration, Instant};

use lakewright_proto::{Error, ErrorCode, TenantId, UserId};
use lakewright_query::tables::Draft;
use lakewright_query::tables::SequenceValues;
use lakewright_query::Passport;
use parking_lot::Mutex;
use tonic::metadata::{Ascii, MetadataMap, MetadataValue};
use uuid::Uuid;

use super::auth::SqlUser;
use super::control::{State, Transaction, TransactionId};
use super::dropped::PendingDrops;
use super::options::Options;
use super::transaction::Block;

/// The cookie name used by Flight SQL drivers.
const COOKIE: &str = "arrow_flight_session_id";
/// Maximum number of cookie sessions per tenant. The least recently used is evicted.
const MAX_SESSIONS: usize = 1_000;
/// Maximum number of deferred notices. The oldest is dropped.
const MAX_NOTICES: usize = 100;
/// Session idle timeout.
pub(super) const IDLE: Duration = Duration::from_secs(24 * 3_600);

/// A client's options and last passport.
pub(crate) struct Session {
    pub(crate) id: Uuid,
    options: Mutex<Options>,
    last: Mutex<Option<Arc<Passport>>>,
    /// The notices for the next query's passport.
    notices: Mutex<Vec<String>>,
    /// Limits the log to one warning about the unit of parameters.
    pub(crate) unit_warning: Once,
    pub(crate) dropped: Mutex<PendingDrops>,
    pub(crate) sequences: SequenceValues,
    /// The transaction of the calls that name none. It also keeps the temporary tables.
    pub(crate) transaction: Arc<Transaction>,
    /// The transaction that the client's driver is in. A failed commit or rollback does not end that.
    pub(crate) begun: Mutex<Option<TransactionId>>,
    /// Whether ADBC has ingested outside any open transaction since it began one. After a reconnect,
    /// it may have meant one that the session did not know.
    pub(crate) has_loose_ingestion: AtomicBool,
    /// The series of the transaction that the driver has just ended, which the next continues.
    pub(crate) ended_series: Mutex<Option<Uuid>>,
}

impl Default for Session {
    fn default() -> Self {
        Self {
            id: Uuid::new_v4(),
            options: Mutex::default(),
            last: Mutex::default(),
            notices: Mutex::default(),
            unit_warning: Once::new(),
            dropped: Mutex::default(),
            sequences: SequenceValues::default(),
            transaction: Arc::default(),
            begun: Mutex::default(),
            has_loose_ingestion: AtomicBool::new(false),
            ended_series: Mutex::default(),
        }
    }
}

impl Session {
    pub(crate) fn options(&self) -> Options {
        self.options.lock().clone()
    }

    /// Updates the options atomically.
    pub(crate) fn change<E>(
        &self,
        change: impl FnOnce(&mut Options) -> Result<(), E>,
    ) -> Result<(), E> {
        let mut options = self.options.lock();
        let mut changed = options.clone();
        change(&mut changed)?;
        *options = changed;
        Ok(())
    }

    /// Begins or changes a transaction that reads `snapshot`, or ends it if there is no `block`.
    pub(crate) fn transact(&self, block: Option<Block>, snapshot: Option<u64>) {
        let mut options = self.options.lock();
        (options.transaction, options.snapshot) = (block.is_some(), snapshot);
        options.block = block.unwrap_or_default();
    }

    /// Replaces all options without ending the transaction.
    pub(crate) fn restore(&self, saved: Options) {
        let mut options = self.options.lock();
        *options = Options {
            transaction: options.transaction,
            snapshot: options.snapshot,
            block: options.block,
            ..saved
        };
    }

    pub(crate) fn last(&self) -> Option<Arc<Passport>> {
        self.last.lock().clone()
    }

    /// Remembers the passport of a query that read a table.
    pub(crate) fn record_passport(&self, passport: &Arc<Passport>) {
        if !passport.tables.is_empty() {
            *self.last.lock() = Some(Arc::clone(passport));
        }
    }

    /// Keeps the notice of a call whose response has no field for it.
    pub(crate) fn defer_notice(&self, notice: &str) {
        let mut notices = self.notices.lock();
        notices.retain(|earlier| earlier != notice);
        notices.push(notice.to_owned());
        if notices.len() > MAX_NOTICES {
            notices.remove(0);
        }
    }

    /// Returns a passport with the deferred notices. They remain, since the query may never run.
    pub(crate) fn with_notices(&self, mut passport: Arc<Passport>) -> Arc<Passport> {
        for notice in self.notices.lock().iter() {
            Arc::make_mut(&mut passport).notices.push(notice.clone());
        }
        passport
    }

    /// Moves the deferred notices to the passport of a query that has started.
    pub(crate) fn deliver_notices(&self, passport: &mut Arc<Passport>) {
        for notice in self.notices.lock().drain(..) {
            Arc::make_mut(passport).notices.push(notice);
        }
    }
}

/// An authenticated caller with its session.
#[derive(Clone)]
pub(crate) struct Caller {
    pub(crate) who: SqlUser,
    pub(crate) state: Arc<Session>,
    /// The transaction in which the call runs.
    pub(crate) transaction: Arc<Transaction>,
}

impl Caller {
    pub(crate) fn new(who: SqlUser, state: Arc<Session>) -> Self {
        Self { who, transaction: Arc::clone(&state.transaction), state }
    }

    /// Returns the uncommitted changes and the temporary tables.
    pub(crate) fn draft(&self) -> Arc<Draft> {
        self.transaction.state.lock().draft()
    }
}

impl Deref for Caller {
    type Target = SqlUser;
    fn deref(&self) -> &SqlUser {
        &self.who
    }
}

struct StoredSession {
    tenant: TenantId,
    user: UserId,
    state: Arc<Session>,
    used: Instant,
}

/// The sessions that have a cookie.
#[derive(Default)]
pub(crate) struct Sessions(Mutex<HashMap<Uuid, StoredSession>>);

/// Returns the session ID from a request's cookies.
pub(crate) fn session_cookie(metadata: &MetadataMap) -> Option<Uuid> {
    let headers = metadata
        .get_all("cookie")
        .iter()
        .filter_map(|v| v.to_str().ok())
        .flat_map(|v| v.split(';'));
    let mut pairs = headers.filter_map(|p| p.trim().split_once('='));
    pairs.find(|(name, _)| *name == COOKIE).and_then(|(_, id)| id.trim_matches('"').parse().ok())
}

impl Sessions {
    /// Looks up a session. A missing session is an error so that its options are never lost
    /// silently.
    pub(crate) fn find(&self, id: Uuid, who: &SqlUser) -> Result<Arc<Session>, Error> {
        let mut all = self.0.lock();
        let own = all.get_mut(&id).filter(|k| {
            k.tenant == who.tenant_id && k.user == who.user_id && k.used.elapsed() < IDLE
        });
        let kept = own.ok_or_else(|| {
            let message =
                "the session has expired and its options are lost (it was closed, was idle for a \
                 day, or the node restarted); open a new connection";
            Error::new(ErrorCode::Unmet, message)
        })?;
        kept.used = Instant::now();
        Ok(Arc::clone(&kept.state))
    }

    /// Keeps a session beyond its connection and returns the `set-cookie` value.
    pub(crate) fn keep(&self, caller: &Caller) -> Option<MetadataValue<Ascii>> {
        let mut all = self.0.lock();
        all.retain(|_, k| k.used.elapsed() < IDLE);
        let tenant = caller.tenant_id;
        if !all.contains_key(&caller.state.id)
            && all.values().filter(|k| k.tenant == tenant).count() >= MAX_SESSIONS
        {
            let oldest = all
                .iter()
                .filter(|(_, k)| k.tenant == tenant)
                .min_by_key(|(_, k)| k.used)
                .map(|(id, _)| *id);
            oldest.map(|id| all.remove(&id));
        }
        let kept = StoredSession {
            tenant,
            user: caller.user_id,
            state: Arc::clone(&caller.state),
            used: Instant::now(),
        };
        all.insert(caller.state.id, kept);
        format!("{COOKIE}={}; Path=/; HttpOnly", caller.state.id).parse().ok()
    }

    /// Closes a session and returns a `set-cookie` value that clears its cookie.
    pub(crate) fn close(&self, state: &Session) -> Option<MetadataValue<Ascii>> {
        self.0.lock().remove(&state.id);
        *state.options.lock() = Options::default();
        *state.transaction.state.lock() = State::default();
        state.transaction.reads.finish();
        state.sequences.clear();
        *state.last.lock() = None;
        state.notices.lock().clear();
        format!("{COOKIE}=; Path=/; Max-Age=0").parse().ok()
    }
}

#[cfg(test)]
mod tests {
    //! Tests of cookie session isolation, limits and expiry.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    fn caller(user: u128) -> Caller {
        let who = SqlUser {
            tenant_id: TenantId(Uuid::from_u128(1)),
            slug: "acme".into(),
            principal: "ann@acme.com".into(),
            user_id: UserId(Uuid::from_u128(user)),
            hidden: Vec::new(),
            client: Default::default(),
            plan: Default::default(),
            rights: None,
            may_send: false,
            is_stale: false,
            may_write: false,
            previewer: None,
        };
        Caller::new(who, Arc::default())
    }

    fn cookie(header: &MetadataValue<Ascii>) -> Uuid {
        let mut request = MetadataMap::new();
        let pair = header.to_str().unwrap().split(';').next().unwrap().to_owned();
        request.insert("cookie", format!("other=1; {pair}").parse().unwrap());
        session_cookie(&request).unwrap()
    }

    #[test]
    fn cookie_restores_the_session_only_for_its_user() {
        let (all, ann) = (Sessions::default(), caller(1));
        ann.state.change(|o| o.set("acme", "schema", Some("gold"))).unwrap();
        let id = cookie(&all.keep(&ann).unwrap());
        assert_eq!(
            all.find(id, &ann.who).unwrap().options().get("acme", "schema").unwrap(),
            "gold"
        );
        assert_eq!(all.find(id, &caller(2).who).err().unwrap().code, ErrorCode::Unmet);
        all.close(&ann.state);
        assert!(all.find(id, &ann.who).err().unwrap().message.contains("the session has expired"));
    }

    #[test]
    fn sessions_per_tenant_are_limited() {
        let all = Sessions::default();
        let first = caller(1);
        let id = cookie(&all.keep(&first).unwrap());
        for _ in 0..MAX_SESSIONS {
            all.keep(&caller(1)).unwrap();
        }
        assert_eq!(all.0.lock().len(), MAX_SESSIONS);
        assert!(all.find(id, &first.who).is_err(), "the oldest session must be evicted");
    }
}
