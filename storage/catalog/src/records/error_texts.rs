//! The errors that records keep. Any of them can quote a source record, and so a person.

use lakewright_proto::{ConnectorId, Layer, Message, RunId, UserId};
use serde::{Deserialize, Serialize};

use super::{
    Connector, ConnectorStatus, LineageEvent, LineageFact, OpenOperation, Publication, Run,
    Schedule, Sink, StreamState, Watch, Webhook,
};

/// Replaces a text that quoted an erased person.
pub const ERASED: &str = "(erased)";

/// A record of a tenant that keeps an error.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ErrorRecord {
    /// Why a connector is broken.
    Connector(ConnectorId),
    /// Why a connector's scheduled start failed.
    Schedule(ConnectorId),
    /// Why a stream does not fit its table.
    Stream(ConnectorId, String),
    /// What an open run waits for.
    Wait(RunId),
    /// Why the open operation of a table is being rolled back.
    Operation(String),
    /// Why the delivery to a webhook failed.
    Webhook(String),
    /// Why the delivery of a watch failed.
    Watch(UserId, String),
    /// Why the sync of a sink failed.
    Sink(String),
    /// Why a publication is out of date.
    Publication(Layer, String),
    /// The errors of the run or build in a queued lineage event.
    LineageEvent(u64),
}

/// A stored error.
pub enum ErrorText<'a> {
    /// One without advice.
    Plain(&'a mut String),
    /// One whose advice repeats parts of it.
    Advised(&'a mut Message),
}

impl ErrorText<'_> {
    /// Returns the text.
    pub fn as_str(&self) -> &str {
        match self {
            Self::Plain(text) => text,
            Self::Advised(message) => &message.text,
        }
    }

    /// Replaces the text. The failure itself remains.
    pub fn erase(self) {
        match self {
            Self::Plain(text) => ERASED.clone_into(text),
            Self::Advised(message) => *message = ERASED.into(),
        }
    }
}

/// The value of an [`ErrorRecord`].
pub trait KeepsErrors {
    /// Returns its errors.
    fn errors(&mut self) -> Vec<ErrorText<'_>>;
}

fn plain(text: Option<&mut String>) -> Vec<ErrorText<'_>> {
    Vec::from_iter(text.map(ErrorText::Plain))
}

fn advised(message: Option<&mut Message>) -> Vec<ErrorText<'_>> {
    Vec::from_iter(message.map(ErrorText::Advised))
}

impl KeepsErrors for Connector {
    fn errors(&mut self) -> Vec<ErrorText<'_>> {
        let ConnectorStatus::Broken { reason, .. } = &mut self.status else { return Vec::new() };
        advised(Some(reason))
    }
}

impl KeepsErrors for Schedule {
    fn errors(&mut self) -> Vec<ErrorText<'_>> {
        advised(self.last_error.as_mut())
    }
}

impl KeepsErrors for StreamState {
    fn errors(&mut self) -> Vec<ErrorText<'_>> {
        plain(self.mismatch.as_mut())
    }
}

/// The error and the gaps of a run have a command of their own, which also reaches the archive.
impl KeepsErrors for Run {
    fn errors(&mut self) -> Vec<ErrorText<'_>> {
        advised(self.waits.as_mut().map(|wait| &mut wait.why))
    }
}

impl KeepsErrors for OpenOperation {
    fn errors(&mut self) -> Vec<ErrorText<'_>> {
        plain(self.failure.as_mut())
    }
}

impl KeepsErrors for Webhook {
    fn errors(&mut self) -> Vec<ErrorText<'_>> {
        plain(self.last_error.as_mut())
    }
}

impl KeepsErrors for Watch {
    fn errors(&mut self) -> Vec<ErrorText<'_>> {
        plain(self.state.delivery_error.as_mut())
    }
}

impl KeepsErrors for Sink {
    fn errors(&mut self) -> Vec<ErrorText<'_>> {
        plain(self.last_error.as_mut())
    }
}

impl KeepsErrors for Publication {
    fn errors(&mut self) -> Vec<ErrorText<'_>> {
        plain(self.failure.as_mut().map(|failure| &mut failure.message))
    }
}

impl KeepsErrors for LineageEvent {
    fn errors(&mut self) -> Vec<ErrorText<'_>> {
        match &mut self.fact {
            LineageFact::Run(fact) => {
                let Run { error, gaps, waits, .. } = &mut fact.run;
                let wait = waits.as_mut().map(|wait| &mut wait.why);
                error.iter_mut().chain(gaps).chain(wait).map(ErrorText::Advised).collect()
            }
            LineageFact::Build(fact) => plain(fact.outcome.as_mut().err()),
            LineageFact::Test | LineageFact::TestOf(_) => Vec::new(),
        }
    }
}
