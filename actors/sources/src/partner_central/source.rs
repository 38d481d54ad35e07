//! The state that a connector's readers share, and their view of quotas and errors.

use std::sync::{Arc, OnceLock};

use lakewright_catalog::records::{QuotaClass, RunScope};
use lakewright_connector::{Known, Rows, SourceError, SourceHost};

use super::api::Call;
use super::api::retry::{ApiClient, RequestError};
use super::config::{Config, DEFAULT_CATALOG};
use super::events::{EventFilter, Events};
use super::streams::Stream;

/// The number of known records probed when all new ones fail. Some may be deleted or denied by now.
const MAX_PROBES: usize = 3;

/// State shared by all readers of a connector.
pub struct Source {
    /// The configuration.
    pub config: Arc<Config>,
    /// The API client.
    pub caller: Arc<ApiClient>,
    /// The node.
    pub host: Arc<dyn SourceHost>,
    /// The account.
    pub account: String,
    /// The key scope including the catalog. `outer_scope` omits it.
    pub(super) scope: String,
    pub(super) outer_scope: String,
    pub(super) events: OnceLock<Events>,
}

impl Source {
    /// Returns the event listener, starting it on first use, or `None` if no queue is configured.
    pub fn events(&self) -> Option<&Events> {
        let (access, queue) = self.config.events.clone()?;
        Some(self.events.get_or_init(|| {
            let filter =
                EventFilter { account: self.account.clone(), catalog: self.config.catalog.clone() };
            Events::listen(access, queue, filter, self.host.reach().network())
        }))
    }

    /// Returns a stream's key scope. Engagement and invitation keys do not include the catalog.
    pub fn scope_of(&self, stream: Stream) -> &str {
        match stream {
            Stream::Engagement | Stream::Invitation | Stream::Association => &self.outer_scope,
            Stream::Opportunity | Stream::AwsSummary | Stream::Solution => &self.scope,
        }
    }

    /// Returns a stream's ingested keys. Engagements and associations share a key scope across
    /// catalogs, so they are filtered to this connector's catalog.
    pub async fn known(&self, stream: Stream) -> Result<Known, SourceError> {
        let scope = self.scope_of(stream);
        let alike = (scope == self.outer_scope).then_some(("catalog", DEFAULT_CATALOG));
        self.host
            .known(Rows {
                stream: stream.name(),
                scope,
                alike,
                only: None,
                max_keys: self.config.max_keys,
            })
            .await
    }

    /// Returns whether previously ingested records are still readable, which rules out an outage or
    /// a permissions problem. `call` builds a record's request, or returns `None` to skip it.
    pub async fn can_read_known(
        &self,
        stream: Stream,
        call: impl Fn(&str) -> Option<Call>,
        class: QuotaClass,
    ) -> bool {
        let Ok(stored) = self.known(stream).await else { return false };
        for call in stored.keys().filter_map(|id| call(id)).take(MAX_PROBES) {
            match self.caller.call(&call, class, 1).await {
                Ok(_) => return true,
                Err(RequestError::NotFound | RequestError::Refused(_)) => {}
                Err(_) => return false,
            }
        }
        false
    }
}

/// Returns the quota priority for a run scope.
pub fn class(scope: RunScope) -> QuotaClass {
    match scope {
        RunScope::Incremental => QuotaClass::Live,
        RunScope::Full => QuotaClass::Sweep,
        RunScope::Backfill => QuotaClass::Backfill,
    }
}

/// Converts a call failure that needs no special handling to a source error.
pub fn to_source_error(e: RequestError) -> SourceError {
    match e {
        RequestError::Failed(e) => e,
        RequestError::Wait(wait, why) => SourceError::Retry {
            message: format!("{why}; try again in {} s", wait.as_secs().max(1)),
            after: Some(wait),
        },
        RequestError::Refused(why) | RequestError::Unknown(why) => SourceError::fatal(why),
        RequestError::FetchFailed(why) => SourceError::Retry { message: why, after: None },
        RequestError::NotFound => {
            SourceError::Fatal("the record does not exist in the source".into())
        }
        RequestError::BadToken => SourceError::Retry {
            message: "the pagination token is no longer valid".into(),
            after: None,
        },
    }
}
