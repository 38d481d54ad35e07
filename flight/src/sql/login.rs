//! The logins of Flight SQL, and what the PostgreSQL listener needs before a session exists.

use std::sync::Arc;

use lakewright_proto::{Error, ErrorCode, TenantId, boxed};
use lakewright_query::activity::{self, Client};
use tonic::{Request, Status};
use uuid::Uuid;

use super::barrier::Stale;
use super::calls::{FlightSql, READ_ONLY_HEADER, connection};
use crate::session::auth::{
    Account, Authenticate, Credentials, PROTOCOL, Proven, SqlUser, credentials,
};
use crate::state::SqlService;

/// The header with which a client says that it saves the result as a file.
const EXPORT_HEADER: &str = "lakewright-export";

impl FlightSql {
    /// Authenticates a request, records the login, and returns the user and the token.
    pub(super) fn authenticate<T>(&self, r: &Request<T>) -> Result<(SqlUser, String), Status> {
        let (user, token) = match credentials(r.metadata())? {
            Credentials::Basic(user, token) => (Some(user), token),
            Credentials::Bearer(token) => (None, token),
        };
        let is_console = connection(r).is_some_and(|c| c.is_console);
        let client = Client {
            protocol: if is_console { "console" } else { PROTOCOL },
            address: connection(r).and_then(|c| c.address).or_else(|| r.remote_addr()),
            is_export: r.metadata().contains_key(EXPORT_HEADER),
            ..Client::default()
        };
        let auth = &self.parts.auth;
        let mut who = auth.login(PROTOCOL, user.as_deref(), &token).inspect_err(|e| {
            let claimed = user.as_deref().map(|user| {
                let (tenant, email) =
                    user.split_once('/').map_or((None, user), |(t, e)| (Some(t), e));
                Account { tenant: tenant.map(str::to_owned), email: Some(email.to_owned()) }
            });
            auth.record_refusal(client, claimed.as_ref(), &token, e);
        })?;
        who.client = Client { token: who.client.token, ..client };
        who.is_stale = r.extensions().get::<Stale>().is_some();
        // The console runs queries that other users wrote.
        who.may_write &= !is_console && !r.metadata().contains_key(READ_ONLY_HEADER);
        if !is_console {
            self.parts.engine.activity().login_once(&who.actor());
        }
        Ok((who, token))
    }
}

impl SqlService {
    /// Waits at the read barrier before a login.
    #[boxed]
    pub async fn pass_barrier(&self) -> Result<(), Error> {
        self.state.current.admit_read().await.map(drop)
    }

    /// Records a refused login under the token's owner or, without one, the claimed account.
    pub fn record_refusal(
        &self,
        client: Client,
        claimed: Option<&Account>,
        token: &str,
        why: &Error,
    ) {
        self.state.auth.record_refusal(client, claimed, token, why);
    }

    /// Cancels the statement of the PostgreSQL connection with this key, on whichever node has it.
    #[boxed]
    pub async fn cancel_backend(&self, pid: i32, secret: i32) {
        let activity = self.state.engine.activity();
        if !activity.cancel_by_key(pid, secret) {
            // The protocol has no response to a cancel request.
            let _ = activity
                .ask(TenantId(Uuid::nil()), activity::Request::CancelByKey { pid, secret })
                .await;
        }
    }

    /// Returns whether an account logs in with SCRAM.
    #[boxed]
    pub async fn offers_scram(&self, account: Account) -> Result<bool, Error> {
        self.authenticating(move |auth| auth.offers_scram(&account)).await
    }

    /// Checks a client's proof of the SCRAM exchange `message`.
    #[boxed]
    pub async fn verify_scram(
        &self,
        account: Account,
        message: String,
        proof: [u8; 32],
    ) -> Result<Option<Proven>, Error> {
        let verify = move |auth: &dyn Authenticate| auth.verify_scram(&account, &message, &proof);
        self.authenticating(verify).await
    }

    async fn authenticating<T: Send + 'static>(
        &self,
        work: impl FnOnce(&dyn Authenticate) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        let auth = Arc::clone(&self.state.auth);
        let done = tokio::task::spawn_blocking(move || work(auth.as_ref())).await;
        done.map_err(|e| Error::new(ErrorCode::Internal, format!("authentication failed: {e}")))?
    }
}
