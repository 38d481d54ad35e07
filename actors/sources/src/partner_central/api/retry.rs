//! Retries calls within the quota, with backoff, jitter and session renewal.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use aws_config::SdkConfig;
use aws_sdk_partnercentralselling::Client;
use lakewright_catalog::records::QuotaClass;
use lakewright_connector::{SourceError, SourceHost};
use lakewright_storage::network::NetworkPolicy;
use lakewright_storage::retry::Backoff;
use tokio::sync::Mutex;

use super::pace::{PaceError, RateLimiter};
use super::{Call, CallError, Response};
use crate::common::aws::Access;
use crate::common::{aws, clock};
use crate::partner_central::config::Config;

/// Attempts per call before the reader is restarted.
const ATTEMPTS: u32 = 8;
/// Attempts before a failure is attributed to the record, if other records succeed.
const RECORD_ATTEMPTS: u32 = 5;
const BACKOFF: Backoff = Backoff::new(Duration::from_millis(200), Duration::from_secs(20));
/// Maximum sessions tried per call.
const SESSIONS: u32 = 3;

/// The reason that a call returned no result after retries.
#[derive(Debug)]
pub enum RequestError {
    /// The record does not exist.
    NotFound,
    /// The request for this record was denied or invalid.
    Refused(String),
    /// Every attempt to fetch this record failed.
    FetchFailed(String),
    /// The pagination token expired, so the listing must restart.
    BadToken,
    /// The quota is unavailable for this long.
    Wait(Duration, String),
    /// The credentials are invalid and the user must replace them.
    Unknown(String),
    /// The call failed.
    Failed(SourceError),
}

/// This many denials without any other result indicate a permissions problem.
const REFUSALS: usize = 3;

/// Returns a retryable error if all of several records were denied, so that the position does not
/// skip them.
pub(crate) fn refuses_all<'a>(
    responses: impl Iterator<Item = &'a Result<Response, RequestError>>,
) -> Option<RequestError> {
    let mut refusals = 0;
    let mut first = None;
    for response in responses {
        let Err(RequestError::Refused(why)) = response else { return None };
        refusals += 1;
        first.get_or_insert(why);
    }
    let first = first.filter(|_| refusals >= REFUSALS)?;
    let message = format!(
        "access was denied to all {refusals} listed records; check the connector's IAM \
         permissions ({first})"
    );
    Some(RequestError::Failed(SourceError::Persistent(message)))
}

/// An authenticated client and its renewal count.
#[derive(Clone)]
struct Session {
    client: Client,
    number: u64,
}

/// A retrying API client for one account and catalog.
pub struct ApiClient {
    config: Arc<Config>,
    session: Mutex<Option<Session>>,
    account: String,
    host: Arc<dyn SourceHost>,
    pace: RateLimiter,
    /// The number of records fetched successfully.
    succeeded: AtomicU64,
}

impl ApiClient {
    /// Creates a client that authenticates on first use.
    pub fn new(config: Arc<Config>, account: &str, host: Arc<dyn SourceHost>) -> Self {
        let pace = RateLimiter::new(Arc::clone(&host), account, &config);
        Self {
            config,
            session: Mutex::new(None),
            account: account.to_owned(),
            host,
            pace,
            succeeded: AtomicU64::new(0),
        }
    }

    /// Sends a request. `coming` is the expected number of similar calls, including this one.
    pub async fn call(
        &self,
        call: &Call,
        class: QuotaClass,
        coming: usize,
    ) -> Result<Response, RequestError> {
        let mut failures = 0;
        let mut errors = 0;
        let mut sessions = 0;
        let succeeded = self.succeeded.load(Ordering::Relaxed);
        loop {
            // Verify the account before charging its quota.
            self.session().await?;
            match self.pace.take(class, coming).await {
                Ok(()) => {}
                Err(PaceError::Wait(wait, why)) => return Err(RequestError::Wait(wait, why)),
                Err(PaceError::Failed(e)) => return Err(RequestError::Failed(e)),
            }
            let session = self.session().await?;
            let why = match super::call(&session.client, &self.config.catalog, call).await {
                Ok(response) => {
                    self.succeeded.fetch_add(u64::from(call.is_get()), Ordering::Relaxed);
                    return Ok(response);
                }
                Err(CallError::NotFound) => return Err(RequestError::NotFound),
                Err(CallError::Refused(why)) => return Err(RequestError::Refused(why)),
                Err(CallError::BadToken) => return Err(RequestError::BadToken),
                Err(CallError::Persistent(why)) => {
                    return Err(RequestError::Failed(SourceError::Persistent(why)));
                }
                Err(CallError::Fatal(why)) => {
                    return Err(RequestError::Failed(SourceError::fatal(why)));
                }
                Err(CallError::Session { why, expired }) => {
                    self.renew(session.number).await?;
                    sessions += 1;
                    if sessions >= SESSIONS {
                        return Err(auth_error(&why, expired));
                    }
                    why
                }
                Err(CallError::Clock(why)) => {
                    return Err(RequestError::Wait(clock::RETRY_DELAY, clock::explain(&why)));
                }
                Err(CallError::Throttled(why)) => why,
                Err(CallError::Again(why)) => {
                    errors += 1;
                    why
                }
            };
            failures += 1;
            let is_alone =
                errors >= RECORD_ATTEMPTS && self.succeeded.load(Ordering::Relaxed) > succeeded;
            if call.is_get() && errors == failures && (is_alone || failures >= ATTEMPTS) {
                return Err(RequestError::FetchFailed(format!(
                    "{why} (after {failures} attempts)"
                )));
            }
            if failures >= ATTEMPTS {
                return Err(RequestError::Failed(SourceError::Retry {
                    message: format!("{why} (after {failures} attempts)"),
                    after: None,
                }));
            }
            let wait = BACKOFF.jittered(failures);
            tracing::debug!(why, ?wait, "retrying API call");
            tokio::time::sleep(wait).await;
        }
    }

    async fn session(&self) -> Result<Session, RequestError> {
        let mut slot = self.session.lock().await;
        Ok(match &*slot {
            Some(session) => session.clone(),
            None => slot.insert(self.open(0).await?).clone(),
        })
    }

    /// Renews the session unless a concurrent call already did.
    async fn renew(&self, number: u64) -> Result<(), RequestError> {
        let mut slot = self.session.lock().await;
        if slot.as_ref().is_none_or(|s| s.number == number) {
            *slot = Some(self.open(number + 1).await?);
        }
        Ok(())
    }

    /// Opens a session and verifies the account, because credentials can change and older
    /// connectors were never verified. If STS fails, the API call reports the problem.
    async fn open(&self, number: u64) -> Result<Session, RequestError> {
        let network = self.host.reach().network();
        let sdk = self.config.access.sdk_config(network).await;
        match self.config.access.account_id(&sdk, network).await {
            Ok(account) if account != self.account => {
                Err(RequestError::Unknown(aws::account_mismatch(&self.account, &account)))
            }
            Ok(_) | Err(_) => {
                Ok(Session { client: client(&self.config.access, &sdk, network), number })
            }
        }
    }
}

/// Builds a Selling API client.
fn client(access: &Access, sdk: &SdkConfig, network: NetworkPolicy) -> Client {
    let mut builder = aws_sdk_partnercentralselling::config::Builder::from(sdk);
    if let Some(url) = &access.endpoint_url {
        builder = builder.endpoint_url(url).http_client(network.aws_client());
    }
    Client::from_conf(builder.build())
}

/// Creates the error for repeated authentication failures. Only expired credentials are retryable.
fn auth_error(why: &str, expired: bool) -> RequestError {
    let message = format!(
        "{why}; authentication still failed after refreshing the credentials {SESSIONS} times"
    );
    if expired {
        RequestError::Failed(SourceError::Retry { message, after: None })
    } else {
        RequestError::Unknown(message)
    }
}

#[cfg(test)]
mod tests {
    //! Tests the detection of permission problems.

    use lakewright_connector::SourceError;

    use super::{RequestError, refuses_all};

    #[test]
    fn denial_of_all_records_is_a_permissions_error() {
        let refused = || Err(RequestError::Refused("AccessDenied".into()));
        assert!(matches!(
            refuses_all([refused(), refused(), refused()].iter()),
            Some(RequestError::Failed(SourceError::Persistent(_)))
        ));
        assert!(
            refuses_all([refused(), refused()].iter()).is_none(),
            "two denials are attributed to the records"
        );
        assert!(
            refuses_all([refused(), refused(), Err(RequestError::NotFound), refused()].iter())
                .is_none()
        );
        assert!(refuses_all(std::iter::empty()).is_none());
    }
}
