//! Errors of background work, classified by how the supervisor handles them.

use lakewright_catalog::ProposeError;
use lakewright_connector::SourceError;
use lakewright_proto::{Error, ErrorCode, Message};
use lakewright_storage::StorageError;

/// An error from an actor's background task.
#[derive(Debug, thiserror::Error)]
pub enum WorkError {
    /// Restarting from the catalog state may succeed.
    #[error("{0}")]
    Restart(Message),
    /// The source failed in a way that can end without user action.
    #[error("{0}")]
    Source(String),
    /// The catalog is unavailable. The work is retried indefinitely.
    #[error("{0}")]
    CatalogUnavailable(String),
    /// The lake is not writable. The work waits indefinitely, then fetches its records again.
    #[error("the lake cannot be written: {0}")]
    Lake(String),
    /// Ownership changed or the run ended. The work stops without an alert.
    #[error("{0}")]
    Superseded(String),
    /// A permanent error that requires user action.
    #[error("{0}")]
    Broken(Message),
}

impl WorkError {
    /// Creates an error after which the work starts again.
    pub fn restart(message: impl Into<Message>) -> Self {
        Self::Restart(message.into())
    }

    /// Creates an error that requires user action.
    pub fn broken(message: impl Into<Message>) -> Self {
        Self::Broken(message.into())
    }

    /// Returns the error's text with its remedies.
    pub fn to_message(&self) -> Message {
        match self {
            Self::Broken(message) | Self::Restart(message) => message.clone(),
            other => other.to_string().into(),
        }
    }
}

/// Returns the message, which tenants see in runs and alerts. Only the log gets the causes.
fn log_causes(error: Error) -> Message {
    if let Some(cause) = error.causes() {
        tracing::warn!(%error, cause, "background work failed");
    }
    error.into()
}

impl From<StorageError> for WorkError {
    fn from(e: StorageError) -> Self {
        let message = log_causes(Error::new(ErrorCode::Internal, e.to_string()).caused_by(&e));
        if e.is_store_unavailable() { Self::Lake(message.text) } else { Self::Restart(message) }
    }
}

impl From<Error> for WorkError {
    fn from(e: Error) -> Self {
        match e.code {
            ErrorCode::Fenced => Self::Superseded(log_causes(e).text),
            ErrorCode::InvalidArgument | ErrorCode::PermissionDenied => Self::Broken(log_causes(e)),
            _ => Self::Restart(log_causes(e)),
        }
    }
}

impl From<WorkError> for Error {
    fn from(e: WorkError) -> Self {
        let code = match e {
            WorkError::Broken(_) => ErrorCode::InvalidArgument,
            WorkError::Superseded(_) => ErrorCode::Conflict,
            _ => ErrorCode::Unavailable,
        };
        Self::new(code, e.to_message())
    }
}

impl From<ProposeError> for WorkError {
    fn from(e: ProposeError) -> Self {
        match e {
            ProposeError::NotDone(e) if e.code == ErrorCode::Unavailable => {
                Self::CatalogUnavailable(log_causes(e).text)
            }
            ProposeError::NotDone(e) => e.into(),
            // The command may have been applied, so restart from the catalog state.
            ProposeError::Unknown(e) => Self::CatalogUnavailable(log_causes(e).text),
        }
    }
}

impl From<SourceError> for WorkError {
    fn from(e: SourceError) -> Self {
        match e {
            SourceError::Retry { message, .. } => Self::Source(message),
            SourceError::Persistent(message) => Self::restart(message),
            SourceError::Fatal(message) => Self::Broken(message),
        }
    }
}

#[cfg(test)]
mod tests {
    use lakewright_catalog::Rejection;

    use super::*;

    #[test]
    fn an_error_that_restarts_work_keeps_its_remedy() {
        let paused = Rejection::PausedInCopy.error(&[&"connector", &"shop"]);
        let shown = Error::from(WorkError::from(paused)).to_message().problem();
        assert_eq!(shown, "connector shop is paused because this lake is a copy");
    }
}
