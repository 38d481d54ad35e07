//! Returns a server's cookies, which carry the Flight SQL session to any node.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll};

use cookie::Cookie;
use futures::future::BoxFuture;
use tonic::body::Body;
use tonic::codegen::Service;
use tonic::codegen::http::header::{COOKIE, SET_COOKIE};
use tonic::codegen::http::{Request, Response};
use tonic::transport::{Channel, Error};

/// Declares that this client keeps cookies, so that even its first call has a session.
const FIRST: (&str, &str) = ("lakewright_session", "new");

type Jar = BTreeMap<String, String>;

fn lock(jar: &Mutex<Jar>) -> MutexGuard<'_, Jar> {
    jar.lock().unwrap_or_else(PoisonError::into_inner)
}

/// A connection with its cookies.
#[derive(Clone)]
pub(crate) struct WithCookies {
    channel: Channel,
    jar: Arc<Mutex<Jar>>,
}

impl WithCookies {
    pub(crate) fn new(channel: Channel) -> Self {
        let jar = [(FIRST.0.to_owned(), FIRST.1.to_owned())].into();
        Self { channel, jar: Arc::new(Mutex::new(jar)) }
    }
}

impl Service<Request<Body>> for WithCookies {
    type Response = Response<Body>;
    type Error = Error;
    type Future = BoxFuture<'static, Result<Response<Body>, Error>>;

    fn poll_ready(&mut self, cx: &mut Context<'_>) -> Poll<Result<(), Error>> {
        self.channel.poll_ready(cx)
    }

    fn call(&mut self, mut request: Request<Body>) -> Self::Future {
        let jar = Arc::clone(&self.jar);
        let pairs: Vec<_> =
            lock(&jar).iter().map(|(name, value)| format!("{name}={value}")).collect();
        if let Ok(line) = pairs.join("; ").parse() {
            request.headers_mut().insert(COOKIE, line);
        }
        let pending = self.channel.call(request);
        Box::pin(async move {
            let response = pending.await?;
            let lines = response.headers().get_all(SET_COOKIE).iter();
            for cookie in lines.filter_map(|line| Cookie::parse(line.to_str().ok()?).ok()) {
                match cookie.name_value() {
                    (name, "") => lock(&jar).remove(name),
                    (name, value) => lock(&jar).insert(name.to_owned(), value.to_owned()),
                };
            }
            Ok(response)
        })
    }
}
