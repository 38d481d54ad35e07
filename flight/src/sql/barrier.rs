//! What precedes the authentication of a Flight call: the read barrier, and the client's address.

use std::sync::Arc;
use std::task::{Context, Poll};

use futures::future::BoxFuture;
use lakewright_proto::{Error, ErrorCode};
use tonic::codegen::http::Request;
use tonic::codegen::Service;
use tonic::server::NamedService;
use tonic::Extensions;

use crate::session::connection::Connection;
use crate::session::store::Caller;
use crate::state::FlightState;

/// The notice of a query whose node could not catch up.
pub(super) const STALE_NOTICE: &str = "this node cannot reach the cluster's leader or is far \
    behind it, so the result may lack recent changes; use another node, or set fresh = true to get \
    an error instead";

/// Marks a call whose node could not catch up.
#[derive(Clone)]
pub(super) struct Stale;

/// A service with the read barrier before each call.
#[derive(Clone)]
pub struct Current<S> {
    inner: S,
    state: Arc<FlightState>,
}

impl<S> Current<S> {
    pub(crate) fn new(inner: S, state: Arc<FlightState>) -> Self {
        Self { inner, state }
    }
}

impl<S: NamedService> NamedService for Current<S> {
    const NAME: &'static str = S::NAME;
}

impl<S, B> Service<Request<B>> for Current<S>
where
    S: Service<Request<B>> + Clone + Send + 'static,
    S::Future: Send,
    B: Send + 'static,
{
    type Response = S::Response;
    type Error = S::Error;
    type Future = BoxFuture<'static, Result<S::Response, S::Error>>;

    fn poll_ready(&mut self, cx: &mut Context<'_>) -> Poll<Result<(), S::Error>> {
        self.inner.poll_ready(cx)
    }

    fn call(&mut self, request: Request<B>) -> Self::Future {
        // Call the instance that was polled ready, and keep the clone for the next call.
        let clone = self.inner.clone();
        let (mut inner, state) =
            (std::mem::replace(&mut self.inner, clone), Arc::clone(&self.state));
        let (mut head, body) = request.into_parts();
        // Each call has its own copy of the connection's address.
        if let Some(Connection { address: Some(address), .. }) = head.extensions.get_mut() {
            *address = state.proxies.client(*address, &head.headers);
        }
        Box::pin(async move {
            state.pass_barrier(&mut head.extensions).await;
            inner.call(Request::from_parts(head, body)).await
        })
    }
}

impl FlightState {
    /// Waits at the barrier, and records the outcome in the call.
    pub(super) async fn pass_barrier(&self, call: &mut Extensions) {
        match self.current.try_catch_up().await {
            true => call.remove::<Stale>(),
            false => call.insert(Stale),
        };
    }

    /// Precedes work that must not be stale. If the barrier gave up, it fails unless the node can
    /// catch up now and the caller then still has the privileges with which it was admitted.
    pub(crate) async fn require_current(&self, who: &Caller) -> Result<(), Error> {
        if !who.is_stale {
            return Ok(());
        }
        self.current.catch_up().await?;
        let Some(token) = &who.stale_token else { return Ok(()) };
        let now = self.auth.login(who.client.protocol, None, token)?;
        let has_lost_role = who.may_write && !now.may_write || who.may_send && !now.may_send;
        if has_lost_role || now.rights != who.rights || now.hidden != who.hidden {
            let message = "the user's privileges changed while this node could not reach the \
                leader; repeat the statement";
            return Err(Error::new(ErrorCode::Unavailable, message));
        }
        Ok(())
    }

    /// Applies [`Self::require_current`] to the query of a session that is `fresh`.
    pub(super) async fn require_fresh(&self, who: &Caller, is_fresh: bool) -> Result<(), Error> {
        match is_fresh {
            true => self.require_current(who).await,
            false => Ok(()),
        }
    }
}
