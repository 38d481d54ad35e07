//! The exchange of messages with the client of a load.

use std::collections::{BTreeMap, HashMap};
use std::future::Future;
use std::sync::Arc;
use std::time::{Duration, Instant};

use lakewright_api::admin::load_files_response::Event;
use lakewright_api::admin::{
    LoadFilesRequest, LoadFilesResponse, LoadProgress, LoadQuestion, LoadResult,
};
use lakewright_proto::{Advice, Error, ErrorCode, Message};
use lakewright_storage::shares::TenantShare;
use tokio::sync::{Mutex, mpsc};
use tokio_util::sync::CancellationToken;
use tonic::{Status, Streaming};

use crate::invalid;

/// Events that await a slow client.
const QUEUE: usize = 64;
/// How long a client may keep its load, and those queued behind it, waiting.
const PATIENCE: Duration = Duration::from_secs(600);
/// A longer wait is explained to the user.
const SILENCE: Duration = Duration::from_secs(5);
/// The most clauses of advice that a load reports.
const MAX_ADVICE: usize = 100;
/// The most notices that a result lists as warnings.
const MAX_WARNINGS: usize = 1_000;
/// The interval between progress events.
pub(crate) const PROGRESS: Duration = Duration::from_millis(250);

/// The events of a load.
pub type Events = mpsc::Receiver<Result<LoadFilesResponse, Status>>;

/// The receiver of a load's events.
#[derive(Clone)]
pub struct Client {
    events: mpsc::Sender<Result<LoadFilesResponse, Status>>,
    requests: Option<Arc<Mutex<Streaming<LoadFilesRequest>>>>,
    share: Option<TenantShare>,
    stop: CancellationToken,
    /// The user's answers by question, because a table can be planned more than once.
    answered: Arc<Mutex<HashMap<String, usize>>>,
    /// The advice in the texts so far.
    advice: Arc<parking_lot::Mutex<Vec<Advice>>>,
    /// The warnings so far, each with its text without the label.
    warnings: Arc<parking_lot::Mutex<BTreeMap<String, String>>>,
}

fn cancelled() -> Error {
    Error::new(ErrorCode::Cancelled, "the load was interrupted; unfinished tables are rolled back")
}

/// Returns the start of a stage.
pub(crate) fn stage(stage: &str, table: &str, total: u64) -> LoadProgress {
    LoadProgress { stage: stage.to_owned(), table: table.to_owned(), total, ..Default::default() }
}

impl Client {
    /// Creates a client in this process.
    pub fn local() -> (Self, Events) {
        let (events, receiver) = mpsc::channel(QUEUE);
        let client = Self {
            events,
            requests: None,
            share: None,
            stop: CancellationToken::new(),
            answered: Arc::default(),
            advice: Arc::default(),
            warnings: Arc::default(),
        };
        (client, receiver)
    }

    pub(crate) fn remote(
        requests: Streaming<LoadFilesRequest>,
        share: TenantShare,
        stop: CancellationToken,
    ) -> (Self, Events) {
        let (client, receiver) = Self::local();
        let requests = Some(Arc::new(Mutex::new(requests)));
        (Self { requests, share: Some(share), stop, ..client }, receiver)
    }

    /// Returns the text of a message, and keeps its advice for the end of the load.
    pub(crate) fn text(&self, message: impl Into<Message>) -> String {
        let Message { text, advice } = message.into();
        let mut kept = self.advice.lock();
        for clause in advice {
            if kept.len() < MAX_ADVICE && !kept.contains(&clause) {
                kept.push(clause);
            }
        }
        text
    }

    /// Like [`Self::text`], for a notice about lost data.
    pub(crate) fn warning(&self, message: impl Into<Message>) -> String {
        let text = self.text(message);
        let labelled = format!("warning: {text}");
        let mut kept = self.warnings.lock();
        if kept.len() < MAX_WARNINGS {
            kept.insert(labelled.clone(), text);
        }
        labelled
    }

    /// Sends the result or the error, with the advice of all texts.
    pub(crate) async fn finish(&self, result: Result<LoadResult, Error>) {
        let mut advice = std::mem::take(&mut *self.advice.lock());
        let event = match result {
            Ok(result) => {
                let advice = lakewright_api::advice::encode(&advice);
                let warnings = std::mem::take(&mut *self.warnings.lock());
                Ok(Event::Result(LoadResult { advice, warnings, ..result }))
            }
            Err(mut error) => {
                advice.append(&mut error.advice);
                error.advice = Message::of(error.message.as_str(), &advice).advice;
                Err(error)
            }
        };
        self.respond(event).await;
    }

    /// Waits until the client has left or the node stops.
    pub(crate) async fn gone(&self) -> Error {
        self.stop.run_until_cancelled(self.events.closed()).await;
        cancelled()
    }

    pub(crate) async fn receive(&self) -> Result<LoadFilesRequest, Error> {
        let mut requests = self.requests.as_ref().ok_or_else(cancelled)?.lock().await;
        match tokio::time::timeout(PATIENCE, requests.message()).await {
            Ok(Ok(Some(request))) => Ok(request),
            Ok(Ok(None)) => Err(invalid("nothing was loaded, because the request is incomplete")),
            Ok(Err(e)) => Err(invalid(format!("the upload was interrupted: {}", e.message()))),
            Err(_) => Err(invalid("nothing was loaded, because the client was idle for too long")),
        }
    }

    pub(crate) async fn send(&self, event: Event) {
        self.respond(Ok(event)).await;
    }

    async fn respond(&self, event: Result<Event, Error>) {
        let message = event.map(|e| LoadFilesResponse { event: Some(e) }).map_err(Status::from);
        let patience = if self.stop.is_cancelled() { PROGRESS } else { PATIENCE };
        if self.events.send_timeout(message, patience).await.is_err() {
            self.stop.cancel();
        }
    }

    pub(crate) async fn notice(&self, message: impl Into<Message>) {
        self.send(Event::Notice(self.text(message))).await;
    }

    /// Waits in a queue, and says for `what` if that takes long.
    pub(crate) async fn queued<T>(&self, what: &str, turn: impl Future<Output = T>) -> T {
        let mut turn = Box::pin(turn);
        if let Ok(granted) = tokio::time::timeout(SILENCE, &mut turn).await {
            return granted;
        }
        self.notice(format!("waiting for {what}")).await;
        turn.await
    }

    /// Reports progress unless the client is behind. The next report supersedes this one.
    pub(crate) fn progress(&self, progress: LoadProgress) {
        if self.events.capacity() > QUEUE / 2 {
            let event = Some(Event::Progress(progress));
            let _ = self.events.try_send(Ok(LoadFilesResponse { event }));
        }
    }

    /// Asks a question, and returns whether the user gave the first answer.
    pub(crate) async fn ask(&self, text: String, answers: [&str; 2]) -> Result<bool, Error> {
        let answers = answers.map(str::to_owned).into();
        Ok(self.choose(LoadQuestion { text, answers, rule: None }).await? == 0)
    }

    /// Asks a question once, and returns the index of the answer.
    pub(crate) async fn choose(&self, question: LoadQuestion) -> Result<usize, Error> {
        let mut answered = self.answered.lock().await;
        if let Some(index) = answered.get(&question.text) {
            return Ok(*index);
        }
        self.send(Event::Question(question.clone())).await;
        let answer = self.receive().await?.answer;
        let LoadQuestion { text, answers, .. } = question;
        let Some(index) = answers.iter().position(|offered| *offered == answer) else {
            return Err(invalid(format!("the answer must be {}", answers.join(" or "))));
        };
        answered.insert(text, index);
        Ok(index)
    }

    /// Charges the tenant for blocking work that has `begun`, and yields to other tenants. Fails if
    /// the load is no longer wanted.
    pub(crate) fn charge(&self, begun: Instant) -> Result<(), Error> {
        if let Some(share) = &self.share {
            share.add(begun.elapsed());
            while let Some(pause) = share.pause() {
                std::thread::sleep(pause);
            }
        }
        if self.stop.is_cancelled() || self.events.is_closed() {
            return Err(cancelled());
        }
        Ok(())
    }
}
