//! What precedes the authentication of a Flight call: the read barrier, and the client's address.

use std::sync::Arc;
use std::task::{Context, Poll};

use futures::future::BoxFuture;
use lakewright_proto::{Error, ErrorCode};
use tonic::body::Body;
use tonic::codegen::Service;
use tonic::codegen::http::{Request, Response};
use tonic::server::NamedService;
use tonic::{Extensions, Status};

use crate::session::connection::Connection;
use crate::session::store::Caller;
use crate::state::FlightState;

/// Marks a call that the node serves without a leader.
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
    S: Service<Request<B>, Response = Response<Body>> + Clone + Send + 'static,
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
        let mut inner = std::mem::replace(&mut self.inner, clone);
        let state = Arc::clone(&self.state);
        let (mut head, body) = request.into_parts();
        // Each call has its own copy of the connection's address.
        if let Some(Connection { address: Some(address), .. }) = head.extensions.get_mut() {
            *address = state.proxies.client(*address, &head.headers);
        }
        Box::pin(async move {
            if let Err(e) = state.pass_barrier(&mut head.extensions).await {
                return Ok(Status::from(e).into_http());
            }
            inner.call(Request::from_parts(head, body)).await
        })
    }
}

impl FlightState {
    /// Waits at the barrier, and records the outcome in the call.
    pub(super) async fn pass_barrier(&self, call: &mut Extensions) -> Result<(), Error> {
        match self.current.admit_read().await? {
            true => call.remove::<Stale>(),
            false => call.insert(Stale),
        };
        Ok(())
    }

    /// Precedes work that must not be stale. If the call was admitted without a leader, it fails
    /// unless the node can catch up now and the caller then still has the same privileges.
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
