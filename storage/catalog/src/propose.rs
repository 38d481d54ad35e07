//! Proposes commands to the log and reports their outcomes.

use std::borrow::Cow;
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use async_trait::async_trait;
use lakewright_proto::{CommandId, Error, ErrorCode, Feature, boxed};
use lakewright_storage::retry::Backoff;
use parking_lot::Mutex;
use tokio::time::Instant;

use super::command::durability::Durability;
use super::command::{Command, Envelope, Expected, Reply, Requester};
use super::keyspace::Answers;
use super::levels::{PREVIOUS_LEVEL, check_command};
use super::planned::PlannedTenants;
use super::records::CreatedObject;
use super::state::journal::Journal;
use super::wording::display_rejection;
use super::{CatalogStore, Read as _, Rejection, View, decode_response, encode_command};

/// The outcome of a proposal.
#[derive(Debug)]
pub enum Outcome {
    /// The command was applied, with this encoded response.
    Done(Vec<u8>),
    /// The command was not applied and never will be.
    NotDone(Error),
    /// The response was lost. The command may have been applied or may be applied later.
    Unknown(Error),
}

/// Appends encoded commands to the log.
#[async_trait]
pub trait Proposer: Send + Sync + 'static {
    /// Proposes a command and waits until it is applied locally.
    async fn propose(&self, command: Vec<u8>) -> Outcome;
}

/// A failed proposal.
#[derive(Clone, Debug, thiserror::Error)]
pub enum ProposeError {
    /// The catalog refused it, or it never reached the log: nothing changed.
    #[error("{0}")]
    NotDone(Error),
    /// The command may have been applied. Check the catalog before retrying.
    #[error("{0}; the outcome is unknown")]
    Unknown(Error),
}

impl ProposeError {
    /// Converts to a client-facing error.
    pub fn into_error(self) -> Error {
        match self {
            Self::NotDone(e) => e,
            Self::Unknown(e) => Error::new(
                ErrorCode::UnknownOutcome,
                format!(
                    "{}; the outcome is unknown, so check whether the change was applied \
                     before retrying",
                    e.message
                ),
            ),
        }
    }
}

impl From<ProposeError> for Error {
    fn from(e: ProposeError) -> Self {
        e.into_error()
    }
}

/// Retries with the same command ID before an unknown outcome is reported.
const MAX_RETRIES: u32 = 3;
/// How long a response proves that this node's state is recent enough to stamp commands.
const CURRENT_FOR: Duration = Duration::from_secs(60);

/// The wait for the lake by a command that fails without it.
const REQUIRED_WITHIN: Duration = Duration::from_secs(30);
/// The wait for the lake by a command that succeeds without it. It is shorter in a known outage.
const PREFERRED_WITHIN: Duration = Duration::from_secs(5);

/// A handle that reads the local catalog state and writes through the log.
#[derive(Clone)]
pub struct Catalog {
    store: Arc<CatalogStore>,
    proposer: Arc<dyn Proposer>,
    journal: Arc<OnceLock<Weak<dyn Journal>>>,
    /// When the last answered command was sent. The state has everything that was committed by then.
    current_at: Arc<Mutex<Option<Instant>>>,
    planned: PlannedTenants,
}

impl Catalog {
    /// Creates a handle from the state and a proposer.
    pub fn new(store: Arc<CatalogStore>, proposer: Arc<dyn Proposer>) -> Self {
        Self {
            store,
            proposer,
            journal: Arc::default(),
            current_at: Arc::default(),
            planned: PlannedTenants::default(),
        }
    }

    /// Makes this handle and its clones wait for a journal.
    pub fn attach(&self, journal: Weak<dyn Journal>) {
        self.journal.get_or_init(|| journal);
    }

    /// Waits until a restore would include every change that this node has applied.
    #[boxed]
    pub async fn persist(&self) -> Result<(), Error> {
        match self.journal.get().and_then(Weak::upgrade) {
            Some(journal) => journal.persist(REQUIRED_WITHIN).await,
            None => Ok(()),
        }
    }

    /// A consistent read; hold it briefly, never across an await.
    pub fn view(&self) -> View<'_> {
        self.store.view()
    }

    /// Returns the tenants that exist only in the plans that this node is making.
    pub fn planned_tenants(&self) -> &PlannedTenants {
        &self.planned
    }

    /// The state.
    pub fn store(&self) -> &Arc<CatalogStore> {
        &self.store
    }

    /// Returns whether every node supports a feature.
    pub fn supports(&self, feature: Feature) -> Result<bool, Error> {
        Ok(self.view().supports(feature)?)
    }

    /// Checks that every node supports a feature.
    ///
    /// # Errors
    /// Returns `Unavailable` and lists the nodes to upgrade.
    pub fn require(&self, feature: Feature) -> Result<(), Error> {
        match feature {
            Feature::Base => Ok(()),
            _ => check_command(feature, &self.view().members()?),
        }
    }

    /// Proposes a command. If the response is lost, retries idempotently with the same ID. The
    /// outcome is unknown only if the retries also fail.
    #[boxed]
    pub async fn propose(&self, principal: &str, command: Command) -> Result<Reply, ProposeError> {
        self.propose_if(principal, command, None).await
    }

    /// Like [`Self::propose`], but returns `Conflict` if the condition does not hold.
    #[boxed]
    pub async fn propose_if(
        &self,
        principal: &str,
        mut command: Command,
        expected: Option<Expected>,
    ) -> Result<Reply, ProposeError> {
        let expected = self.condition(None, expected.as_ref()).map_err(ProposeError::NotDone)?;
        command.limit_statistics();
        let stamp = self.stamp().map_err(ProposeError::NotDone)?;
        let envelope = Envelope { stamp, expected, ..Envelope::new(principal, command) };
        self.propose_envelope(&envelope).await
    }

    /// Returns the stamp for a command that only this node retries. A node that may be far behind,
    /// as after a restart, gives none, because it could have expired already.
    fn stamp(&self) -> Result<Option<u64>, Error> {
        if self.current_at.lock().is_none_or(|at| at.elapsed() > CURRENT_FOR) {
            return Ok(None);
        }
        let view = self.view();
        // The commands with which the nodes of an older cluster register must be readable by all.
        let is_supported = view.lowest_level()?.is_some_and(|level| level >= PREVIOUS_LEVEL);
        Ok(is_supported.then_some(view.version()?))
    }

    /// Removes the advice of a command's message while a node could not decode it.
    fn readable_by_all<'a>(&self, envelope: &'a Envelope) -> Cow<'a, Envelope> {
        let mut envelope = Cow::Borrowed(envelope);
        if self.require(Feature::Version2).is_err() {
            envelope.to_mut().command.advice_mut().into_iter().for_each(Vec::clear);
        }
        envelope
    }

    /// Proposes a command that already has an ID. Unless it has a stamp, it can be repeated for a day.
    #[boxed]
    pub async fn propose_envelope(&self, envelope: &Envelope) -> Result<Reply, ProposeError> {
        let envelope = &*self.readable_by_all(envelope);
        let durability = envelope.durability();
        let journal = self.journal.get().and_then(Weak::upgrade);
        let Some(journal) = journal.filter(|_| durability != Durability::Deferred) else {
            return self.propose_at(envelope.command.feature(), envelope).await;
        };
        if durability == Durability::Required {
            journal.check(REQUIRED_WITHIN).await.map_err(|e| {
                let why = format!(
                    "the change was not made because the lake cannot store it: {}",
                    e.message
                );
                ProposeError::NotDone(Error::new(ErrorCode::Unavailable, why))
            })?;
        }
        let reply = self.propose_at(envelope.command.feature(), envelope).await?;
        if durability == Durability::Preferred {
            let within = PREFERRED_WITHIN / if journal.is_failing() { 5 } else { 1 };
            // The journal reports an outage and retries, but no retry helps after a restore.
            let failure = journal.persist(within).await.err();
            if let Some(e) = failure.filter(|e| e.code == ErrorCode::Fenced) {
                return Err(ProposeError::Unknown(e));
            }
        } else if let Err(e) = journal.persist(REQUIRED_WITHIN).await {
            let why = format!(
                "the change is in effect, but a restore would lose it until the lake is available ({})",
                e.message
            );
            return Err(ProposeError::Unknown(Error::new(e.code, why)));
        }
        Ok(reply)
    }

    /// Proposes a command for a request and returns the created object, or the original on retry.
    #[boxed]
    pub async fn make(
        &self,
        by: &Requester,
        command: Command,
    ) -> Result<CreatedObject, ProposeError> {
        let proposed = CreatedObject { id: command.created_id(), at: 0 };
        let mut envelope = Envelope::new(by.principal.as_str(), command);
        envelope.expected =
            self.condition(by.id(), by.expected.as_ref()).map_err(ProposeError::NotDone)?;
        if let Some((id, mark)) = by.request {
            envelope.id = id;
            envelope.request = Some(mark);
        } else {
            envelope.stamp = self.stamp().map_err(ProposeError::NotDone)?;
        }
        self.propose_envelope(&envelope).await?;
        let first = self
            .view()
            .get::<Answers>(&envelope.id)
            .map_err(|e| ProposeError::Unknown(e.into()))?;
        Ok(first.and_then(|first| first.made).unwrap_or(proposed))
    }

    /// Checks a request's etag on this node, unless the request is a retry. Returns the condition
    /// for its command, which repeats the check in the log.
    pub fn condition(
        &self,
        request: Option<CommandId>,
        expected: Option<&Expected>,
    ) -> Result<Option<Expected>, Error> {
        let Some(expected) = expected else { return Ok(None) };
        let view = self.view();
        let is_retry = match &request {
            Some(id) => view.get::<Answers>(id)?.is_some(),
            None => false,
        };
        if !is_retry && !expected.holds(&view)? {
            return Err(Expected::conflict());
        }
        Ok(Some(expected.clone()))
    }

    /// Returns the result of an earlier attempt of the request, if any.
    ///
    /// # Errors
    /// Returns the original rejection, or `Conflict` if a different request used the ID.
    pub fn previous_result(&self, by: &Requester) -> Result<Option<CreatedObject>, Error> {
        let Some((id, mark)) = by.request else { return Ok(None) };
        let Some(first) = self.view().get::<Answers>(&id).map_err(Error::from)? else {
            return Ok(None);
        };
        if first.content_hash != mark {
            return Err(display_rejection(reused_id_error(id)));
        }
        decode_response(&first.reply).map_err(Error::from)?.map_err(display_rejection)?;
        if self.journal.get().and_then(Weak::upgrade).is_some_and(|journal| journal.is_failing()) {
            let why = "the change is in effect, but the lake may not have it yet; retry";
            return Err(Error::new(ErrorCode::UnknownOutcome, why));
        }
        Ok(first.made)
    }

    /// Proposes a command only if every node supports a feature.
    pub(super) async fn propose_at(
        &self,
        feature: Feature,
        envelope: &Envelope,
    ) -> Result<Reply, ProposeError> {
        let fault = |e: lakewright_storage::StorageError| ProposeError::NotDone(e.into());
        self.require(feature).map_err(ProposeError::NotDone)?;
        let bytes = self.store.recall(envelope).and_then(|e| encode_command(&e)).map_err(fault)?;
        // In the log, a command that cannot be decoded would stop every node.
        super::decode_command(&bytes).map_err(fault)?;
        let mut lost = None;
        for attempt in 0..=MAX_RETRIES {
            if attempt > 0 {
                let backoff = Backoff::new(Duration::from_millis(100), Duration::from_secs(30));
                tokio::time::sleep(backoff.delay(attempt)).await;
            }
            let sent_at = Instant::now();
            match self.proposer.propose(bytes.clone()).await {
                Outcome::Done(answer) => {
                    *self.current_at.lock() = Some(sent_at);
                    let result =
                        decode_response(&answer).map_err(|e| ProposeError::Unknown(e.into()))?;
                    return result.map_err(|e| match Rejection::CommandExpired.caused(&e) {
                        // An earlier attempt may have been applied, and its response forgotten.
                        true => ProposeError::Unknown(display_rejection(e)),
                        false => ProposeError::NotDone(display_rejection(e)),
                    });
                }
                Outcome::NotDone(e) => {
                    return Err(match lost {
                        None => ProposeError::NotDone(e),
                        Some(first) => ProposeError::Unknown(first),
                    });
                }
                Outcome::Unknown(e) => lost = Some(e),
            }
        }
        Err(ProposeError::Unknown(
            lost.unwrap_or_else(|| Error::new(ErrorCode::Internal, "no attempt was made")),
        ))
    }
}

/// Returns the error for a reused command ID.
pub(super) fn reused_id_error(id: CommandId) -> Error {
    Error::new(
        ErrorCode::Conflict,
        format!("command {id} was used for something else; propose with a new id"),
    )
}

/// Applies commands directly, without a log or durability. For tests.
pub struct LocalProposer {
    store: Arc<CatalogStore>,
    applied: Mutex<u64>,
}

impl LocalProposer {
    /// Creates a proposer that is the only writer of `store`.
    pub fn new(store: Arc<CatalogStore>) -> Self {
        Self { store, applied: Mutex::new(0) }
    }
}

#[async_trait]
impl Proposer for LocalProposer {
    async fn propose(&self, command: Vec<u8>) -> Outcome {
        let mut applied = self.applied.lock();
        *applied += 1;
        let now = std::time::SystemTime::now()
            .duration_since(std::time::UNIX_EPOCH)
            .map_or(0, |d| d.as_micros() as i64);
        match self.store.apply_entry(&applied.to_be_bytes(), None, now, &[command]) {
            Ok(mut answers) => match answers.pop() {
                Some(answer) => Outcome::Done(answer),
                None => Outcome::Unknown(Error::new(ErrorCode::Internal, "no response")),
            },
            Err(e) => Outcome::Unknown(e.into()),
        }
    }
}
