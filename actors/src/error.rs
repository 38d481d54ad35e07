//! Errors of background work, classified by how the supervisor handles them.

use lakewright_catalog::ProposeError;
use lakewright_connector::SourceError;
use lakewright_proto::{Error, ErrorCode};
use lakewright_storage::StorageError;

/// An error from an actor's background task.
#[derive(Debug, thiserror::Error)]
pub enum WorkError {
    /// Restarting from the catalog state may succeed.
    #[error("{0}")]
    Restart(String),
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
    Broken(String),
}

impl From<StorageError> for WorkError {
    fn from(e: StorageError) -> Self {
        if e.is_store_unavailable() {
            return Self::Lake(e.to_string());
        }
        Self::Restart(e.to_string())
    }
}

impl From<Error> for WorkError {
    fn from(e: Error) -> Self {
        match e.code {
            ErrorCode::Fenced => Self::Superseded(e.message),
            ErrorCode::InvalidArgument | ErrorCode::PermissionDenied => Self::Broken(e.message),
            _ => Self::Restart(e.message),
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
        Self::new(code, e.to_string())
    }
}

impl From<ProposeError> for WorkError {
    fn from(e: ProposeError) -> Self {
        match e {
            ProposeError::NotDone(e) if e.code == ErrorCode::Unavailable => {
                Self::CatalogUnavailable(e.message)
            }
            ProposeError::NotDone(e) => e.into(),
            // The command may have been applied, so restart from the catalog state.
            ProposeError::Unknown(e) => Self::CatalogUnavailable(e.message),
        }
    }
}

impl From<SourceError> for WorkError {
    fn from(e: SourceError) -> Self {
        match e {
            SourceError::Retry { message, .. } => Self::Source(message),
            SourceError::Persistent(message) => Self::Restart(message),
            SourceError::Fatal(message) => Self::Broken(message),
        }
    }
}
