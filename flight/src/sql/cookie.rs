//! The signed copy of a session that its client keeps.
//!
//! It travels in a cookie. ADBC ignores cookies by default but returns the `authorization` header of
//! a response, so it can also follow the bearer token.

use std::sync::atomic::{AtomicBool, Ordering};

use base64::prelude::{BASE64_URL_SAFE_NO_PAD as BASE64, Engine as _};
use cookie::time::Duration;
use cookie::{Cookie, CookieBuilder};
use lakewright_proto::{CommandId, Error, TenantId, UserId};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tonic::codegen::http::header::{AUTHORIZATION, COOKIE, SET_COOKIE};
use tonic::codegen::http::{HeaderMap, HeaderValue};
use tonic::metadata::MetadataMap;
use uuid::Uuid;

use crate::execution::ticket::{KeyRing, Sealed, now, seal, unseal};
use crate::session::auth::SUFFIX;
use crate::session::control::TransactionId;
use crate::session::options::Options;
use crate::session::store::{Caller, Session};
use crate::state::FlightState;

/// Flight SQL's standard cookie, which has the session's ID.
const ID_COOKIE: &str = "arrow_flight_session_id";
/// The cookie with the copy. A client can send the value `new` to say that it keeps cookies.
const COPY_COOKIE: &str = "lakewright_session";
const MAGIC: [u8; 4] = *b"LWS\x01";
/// Maximum size of the options in a copy. Proxies allow 4 KiB for all headers of a response.
const MAX_OPTION_BYTES: usize = 768;

/// What restores a session.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Saved {
    pub(super) id: Uuid,
    pub(super) tenant: TenantId,
    pub(super) user: UserId,
    /// `None` if only its node has the session.
    pub(super) options: Option<Options>,
    pub(super) begun: Option<TransactionId>,
    /// Whether that transaction is open and has done nothing, so that another node can continue it.
    pub(super) is_begun_empty: bool,
    /// That transaction's value of `now()`.
    #[serde(default)]
    pub(super) now_us: Option<i64>,
    ended_series: Option<Uuid>,
    has_loose_ingestion: bool,
    /// In microseconds since 1970.
    pub(super) issued_at: i64,
}

impl Saved {
    pub(super) fn of(state: &FlightState, caller: &Caller) -> Self {
        let session = &caller.state;
        let is_small =
            |o: &Options| rmp_serde::to_vec_named(o).is_ok_and(|b| b.len() <= MAX_OPTION_BYTES);
        let options = Some(session.options()).filter(|o| !session.is_bound() && is_small(o));
        let begun = *session.begun.lock();
        let open = begun
            .and_then(|id| state.transactions.get(caller.tenant_id, caller.user_id, id.series));
        let open = open.filter(|transaction| transaction.id() == begun);
        let ended_series = *session.ended_series.lock();
        Self {
            id: session.id,
            tenant: caller.tenant_id,
            user: caller.user_id,
            options,
            begun,
            is_begun_empty: open.as_ref().is_some_and(|transaction| transaction.is_empty()),
            now_us: open.and_then(|transaction| transaction.state.lock().now_us),
            ended_series,
            has_loose_ingestion: session.has_loose_ingestion.load(Ordering::Relaxed),
            issued_at: now(),
        }
    }

    /// Returns the session under a given ID, if the copy is complete.
    pub(super) fn restore(&self, id: Uuid) -> Option<Session> {
        let mut session = Session::new(id, self.options.clone()?);
        session.begun = Mutex::new(self.begun);
        session.ended_series = Mutex::new(self.ended_series);
        session.has_loose_ingestion = AtomicBool::new(self.has_loose_ingestion);
        Some(session)
    }

    /// Returns the ID of the catalog command that marks this copy as outdated.
    pub(super) fn mark(&self) -> CommandId {
        CommandId(Uuid::from_u64_pair(self.issued_at.unsigned_abs(), self.id.as_u64_pair().1))
    }

    /// The ID comes first, so that a call can be routed without decoding the rest.
    pub(super) fn encode(&self, keys: &dyn KeyRing) -> Result<String, Error> {
        Ok(format!("{}.{}", self.id, BASE64.encode(seal(keys, MAGIC, self)?)))
    }

    pub(super) fn decode(keys: &dyn KeyRing, text: &str) -> Option<Sealed<Self>> {
        unseal(keys, MAGIC, &BASE64.decode(text.split_once('.')?.1).ok()?)
    }
}

/// What a call says about its session.
pub(super) struct Presented {
    pub(super) id: Option<Uuid>,
    /// The encoded [`Saved`].
    pub(super) copy: Option<String>,
    /// Whether the client is known to return the copy.
    pub(super) keeps_copy: bool,
    /// The bearer token without its suffix.
    token: Option<String>,
    pub(super) has_suffix: bool,
}

impl Presented {
    pub(super) fn read(headers: &HeaderMap) -> Self {
        let lines = headers.get_all(COOKIE).iter().filter_map(|line| line.to_str().ok());
        let cookies = Vec::from_iter(lines.flat_map(Cookie::split_parse).flatten());
        let cookie = |wanted: &str| {
            cookies.iter().find(|cookie| cookie.name() == wanted).map(Cookie::value_trimmed)
        };
        let bearer = headers.get(AUTHORIZATION).and_then(|line| {
            let (scheme, value) = line.to_str().ok()?.split_once(' ')?;
            scheme.eq_ignore_ascii_case("bearer").then_some(value.trim())
        });
        let suffix = bearer.and_then(|value| Some(value.split_once(SUFFIX)?.1));
        let id_of = |copy: &str| copy.split_once('.')?.0.parse::<Uuid>().ok();
        let copies = [cookie(COPY_COOKIE), suffix];
        let named = cookie(ID_COOKIE).and_then(|id| id.parse().ok());
        let id = named.or_else(|| copies.into_iter().flatten().find_map(id_of));
        let copy = copies.into_iter().flatten().find(|copy| id.is_some() && id_of(copy) == id);
        Self {
            id,
            copy: copy.map(str::to_owned),
            keeps_copy: copies.iter().any(Option::is_some),
            token: bearer.and_then(|value| value.split(SUFFIX).next()).map(str::to_owned),
            has_suffix: suffix.is_some(),
        }
    }

    /// Asks the client to send the copy after its token. A handshake's token is left as it is.
    pub(super) fn set_suffix(&self, headers: &mut HeaderMap, copy: &str) {
        let line = self.token.as_ref().map(|token| format!("Bearer {token}{SUFFIX}{copy}"));
        if let Some(Ok(line)) = line.map(|line| line.parse::<HeaderValue>()) {
            headers.entry(AUTHORIZATION).or_insert(line).set_sensitive(true);
        }
    }
}

/// Sets the cookies of a session.
pub(super) fn set(headers: &mut HeaderMap, id: Uuid, copy: Option<&str>) {
    append(headers, Cookie::build((ID_COOKIE, id.to_string())).http_only(true));
    if let Some(copy) = copy {
        append(headers, Cookie::build((COPY_COOKIE, copy)).http_only(true));
    }
}

/// Returns the headers that remove the cookies of a session.
pub(super) fn cleared() -> MetadataMap {
    let mut headers = HeaderMap::new();
    for name in [ID_COOKIE, COPY_COOKIE] {
        append(&mut headers, Cookie::build(name).max_age(Duration::ZERO));
    }
    MetadataMap::from_headers(headers)
}

fn append(headers: &mut HeaderMap, cookie: CookieBuilder<'_>) {
    if let Ok(cookie) = cookie.path("/").to_string().parse() {
        headers.append(SET_COOKIE, cookie);
    }
}
