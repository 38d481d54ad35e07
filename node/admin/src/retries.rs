//! Runs a call once for each request ID, whatever its handler does.
//!
//! An attempt first claims the ID with a note in the catalog, and ends with a second note that
//! holds its encrypted response. A retry that finds the claim waits for that note. A failed attempt
//! lets the next one run. If its node dies between the two notes, retries report that the outcome is
//! unknown, so nothing is applied twice.
//!
//! The calls that took an ID in release 1.0 instead give it to their commands: see
//! [`crate::idempotency`].

use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use futures::future::BoxFuture;
use futures::{FutureExt as _, StreamExt as _};
use lakewright_actors::services::in_progress::Work;
use lakewright_api::{ACTION_METADATA, CallRequest};
use lakewright_catalog::command::{Command, Requester};
use lakewright_proto::{CommandId, Error, ErrorCode, boxed, invalid, reasons};
use lakewright_server::auth::Principal;
use lakewright_server::secrets::Purpose;
use prost::Message;
use tokio::sync::{mpsc, oneshot};
use tokio::time::Instant;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Code, Request};

use crate::base::Base;
use crate::follow::Responses;

/// Larger responses are not kept.
const MAX_RESPONSE_BYTES: usize = 64 << 10;
/// Failed attempts after which an ID is refused.
const MAX_ATTEMPTS: usize = 100;
/// How long a retry waits for an attempt that is running.
const WAIT: Duration = Duration::from_secs(20);
const POLL: Duration = Duration::from_millis(50);

/// The notes that end an attempt. The response follows `DONE`, if it is kept.
const FAILED: &str = "failed";
const UNKNOWN: &str = "unknown";
const DONE: &str = "done:";

/// A request that has an ID.
pub(crate) struct Retryable {
    by: Requester,
    /// A response can hold a secret, so it opens only for the same token with the same roles.
    reader: Vec<u8>,
    keeps_response: bool,
}

impl Retryable {
    /// For a response that can quote records, which an erasure could not remove from a note.
    pub(crate) fn without_response(self) -> Self {
        Self { keeps_response: false, ..self }
    }
}

enum Claim {
    /// The call must run. This identifies the note that ends the attempt.
    Run(Requester),
    /// An earlier attempt gave this response.
    Replay(Vec<u8>),
}

enum Outcome {
    Done(Vec<u8>),
    Failed(Code),
}

fn unfinished() -> Error {
    let text = "an earlier attempt of this request is still running or was interrupted; retry \
                later, or check whether it was applied and use a new request_id";
    Error::new(ErrorCode::UnknownOutcome, text).because(reasons::REQUEST_UNFINISHED, &[])
}

fn completed() -> Error {
    let text = "this request has already completed, and its response is not available";
    Error::new(ErrorCode::AlreadyExists, text).because(reasons::REQUEST_COMPLETED, &[])
}

fn interrupted<E>(_: E) -> Error {
    Error::new(ErrorCode::UnknownOutcome, "the call ended without a result")
}

/// Runs each request once, and answers its retries.
#[derive(Clone)]
pub(crate) struct Retries {
    pub base: Arc<Base>,
}

impl Retries {
    /// Gives a request that has no ID one that follows from its action, caller and content. The same
    /// call for the same action is then a retry.
    ///
    /// A logged call gets one only if it confirms a change. The others return values of records,
    /// which a stored response would keep.
    pub(crate) fn derive_request_id(
        &self,
        call: &str,
        is_unlogged: bool,
        request: &mut Request<impl CallRequest>,
    ) {
        if !is_unlogged && !request.get_ref().confirms_change() {
            return;
        }
        let action = request.metadata().get(ACTION_METADATA);
        let Some((action, caller)) = action.zip(request.extensions().get::<Principal>()) else {
            return;
        };
        let content = request.get_ref().encode_to_vec();
        let parts: [&[u8]; 4] =
            [action.as_bytes(), call.as_bytes(), caller.user_id.as_bytes(), &content];
        let mark = self.base.keys().current.mark(&parts);
        if let Some(id) = request.get_mut().request_id_mut().filter(|id| id.is_empty()) {
            *id = uuid::Uuid::from_bytes(std::array::from_fn(|at| mark[at])).to_string();
        }
    }

    /// Takes the ID from a request, if it has one.
    pub(crate) fn retryable(
        &self,
        caller: Option<&Principal>,
        call: &str,
        request: &mut impl CallRequest,
    ) -> Result<Option<Retryable>, Error> {
        let id = request.take_request_id();
        match caller {
            Some(caller) if !id.is_empty() => {
                self.identify(caller, call, &id, &request.encode_to_vec()).map(Some)
            }
            _ => Ok(None),
        }
    }

    fn identify(
        &self,
        caller: &Principal,
        call: &str,
        id: &str,
        content: &[u8],
    ) -> Result<Retryable, Error> {
        let id: CommandId = id.parse()?;
        let mark =
            self.base.keys().current.mark(&[call.as_bytes(), caller.user_id.as_bytes(), content]);
        let roles = Vec::from_iter(caller.roles.iter().map(|role| *role as u8));
        Ok(Retryable {
            by: Requester { request: Some((id, mark)), ..caller.email.as_str().into() },
            reader: [&id.as_bytes()[..], &caller.token_id.as_bytes()[..], &roles].concat(),
            keeps_response: true,
        })
    }

    /// Runs a call, unless an earlier attempt has. With an ID, it outlasts its caller's connection.
    pub(crate) async fn once<T: Message + Default + 'static>(
        &self,
        request: Option<Retryable>,
        call: BoxFuture<'static, Result<T, Error>>,
    ) -> Result<T, Error> {
        let Some(request) = request else { return call.await };
        let encoded = call.map(|result| result.map(|response| response.encode_to_vec()));
        let response = self.once_encoded(request, encoded.boxed()).await?;
        T::decode(response.as_slice()).map_err(|_| completed())
    }

    #[boxed]
    async fn once_encoded(
        &self,
        request: Retryable,
        call: BoxFuture<'static, Result<Vec<u8>, Error>>,
    ) -> Result<Vec<u8>, Error> {
        let handler = self.clone();
        let (sender, receiver) = oneshot::channel();
        self.detach(async move {
            let result = match handler.claim(&request).await {
                Err(e) => Err(e),
                Ok(Claim::Replay(response)) => Ok(response),
                Ok(Claim::Run(end)) => {
                    let result = call.await;
                    let outcome = match &result {
                        Ok(response) => Outcome::Done(response.clone()),
                        Err(e) => Outcome::Failed(e.code.to_grpc()),
                    };
                    handler.finish(&request, &end, outcome).await;
                    result
                }
            };
            // The caller may have disconnected.
            let _ = sender.send(result);
        });
        receiver.await.map_err(interrupted)?
    }

    /// Like [`Self::once`], for a call that streams its response.
    pub(crate) async fn once_streaming<T: Message + Default + 'static>(
        &self,
        request: Option<Retryable>,
        call: BoxFuture<'static, Result<Responses<T>, Error>>,
    ) -> Result<Responses<T>, Error> {
        let Some(request) = request else { return call.await };
        let handler = self.clone();
        let (started, start) = oneshot::channel();
        let (sender, receiver) = mpsc::channel(1);
        self.detach(async move {
            // A send fails if the caller has disconnected, which does not end the call.
            let end = match handler.claim(&request).await {
                Ok(Claim::Run(end)) => end,
                Ok(Claim::Replay(all)) => {
                    let _ = started.send(Ok(()));
                    let mut rest = all.as_slice();
                    while !rest.is_empty() {
                        let part = T::decode_length_delimited(&mut rest);
                        if sender.send(part.map_err(|_| completed().into())).await.is_err() {
                            break;
                        }
                    }
                    return;
                }
                Err(e) => return drop(started.send(Err(e))),
            };
            let mut parts = match call.await {
                Ok(parts) => parts,
                Err(e) => {
                    handler.finish(&request, &end, Outcome::Failed(e.code.to_grpc())).await;
                    return drop(started.send(Err(e)));
                }
            };
            let _ = started.send(Ok(()));
            let mut all = Vec::new();
            while let Some(part) = parts.next().await {
                let part = match part {
                    Ok(part) => part,
                    Err(status) => {
                        handler.finish(&request, &end, Outcome::Failed(status.code())).await;
                        return drop(sender.send(Err(status)).await);
                    }
                };
                if all.len() <= MAX_RESPONSE_BYTES {
                    all.extend(part.encode_length_delimited_to_vec());
                }
                let _ = sender.send(Ok(part)).await;
            }
            handler.finish(&request, &end, Outcome::Done(all)).await;
        });
        start.await.map_err(interrupted)??;
        Ok(ReceiverStream::new(receiver))
    }

    /// Runs a task that a stopping node waits for.
    fn detach(&self, task: impl Future<Output = ()> + Send + 'static) {
        let busy = self.base.services().in_progress.begin(Work::Request);
        let task = task.boxed();
        tokio::spawn(async move {
            task.await;
            drop(busy);
        });
    }

    #[boxed]
    async fn claim(&self, request: &Retryable) -> Result<Claim, Error> {
        let catalog = &self.base.services().catalog;
        let attempt_id = CommandId::generate().to_string();
        let deadline = Instant::now() + WAIT;
        let mut begin = request.by.clone();
        for _ in 0..MAX_ATTEMPTS {
            let end = begin.step("end");
            if catalog.previous_result(&begin)?.is_none()
                && self.base.make(&begin, Command::NoteRequest(attempt_id.clone())).await?.id
                    == attempt_id
            {
                return Ok(Claim::Run(end));
            }
            let note = loop {
                match catalog.previous_result(&end)? {
                    Some(note) => break note.id,
                    None if Instant::now() < deadline => tokio::time::sleep(POLL).await,
                    None => return Err(unfinished()),
                }
            };
            if let Some(sealed) = note.strip_prefix(DONE) {
                let sealed = STANDARD.decode(sealed).map_err(|_| completed())?;
                let purpose = Purpose::Response { reader: &request.reader };
                let response = self.base.keys().open(purpose, &sealed).map_err(|_| completed())?;
                return Ok(Claim::Replay(response.expose().to_vec()));
            } else if note != FAILED {
                return Err(unfinished());
            }
            begin = begin.step("again");
        }
        Err(invalid(format!("this request has failed {MAX_ATTEMPTS} times; use a new request_id")))
    }

    #[boxed]
    async fn finish(&self, request: &Retryable, end: &Requester, outcome: Outcome) {
        let note = match outcome {
            Outcome::Failed(Code::Unknown) => UNKNOWN.to_owned(),
            Outcome::Failed(_) => FAILED.to_owned(),
            Outcome::Done(response) => {
                let purpose = Purpose::Response { reader: &request.reader };
                let is_kept = request.keeps_response && response.len() <= MAX_RESPONSE_BYTES;
                let sealed =
                    is_kept.then(|| self.base.keys().seal(purpose, &response).ok()).flatten();
                format!("{DONE}{}", STANDARD.encode(sealed.unwrap_or_default()))
            }
        };
        // The caller still gets its result. Only a retry would not.
        if let Err(error) = self.base.make(end, Command::NoteRequest(note)).await {
            tracing::warn!(%error, "cannot record the outcome of a request");
        }
    }
}
