//! The errors of sources.

use std::time::Duration;

use lakewright_proto::{Advise as _, Error, ErrorCode, Message, Step};

/// Why a source could not be read.
#[derive(Clone, Debug, thiserror::Error)]
pub enum SourceError {
    /// A transient error, such as throttling, a lost connection or a missing directory.
    #[error("{message}")]
    Retry {
        /// Describes the error and the affected object.
        message: String,
        /// The delay that the source requested, if any.
        after: Option<Duration>,
    },
    /// A denied request, an untrusted certificate or damaged state. It is retried only up to the
    /// restart limit, which gives a change of permissions time to take effect.
    #[error("{0}")]
    Persistent(String),
    /// An error that requires user action, such as fixing credentials or settings.
    #[error("{0}")]
    Fatal(Message),
}

impl SourceError {
    /// Creates an error that requires user action.
    pub fn fatal(message: impl Into<Message>) -> Self {
        Self::Fatal(message.into())
    }

    /// Creates a retryable error.
    pub fn retry(message: String, is_persistent: bool) -> Self {
        match is_persistent {
            true => Self::Persistent(message),
            false => Self::Retry { message, after: None },
        }
    }

    /// Classifies a failure to use the lake or the catalog. Tenants see the message, so only the
    /// log gets its causes.
    pub fn of_state(context: &str, error: &Error) -> Self {
        use ErrorCode::{DataLoss, Internal, InvalidArgument, NotFound};
        if let Some(cause) = error.causes() {
            tracing::warn!(%error, cause, "{context}");
        }
        let is_persistent = matches!(error.code, DataLoss | Internal | InvalidArgument | NotFound);
        Self::retry(format!("{context}: {error}"), is_persistent)
    }

    /// Creates the error for an unknown stream.
    pub fn no_stream(name: &str, available: &[&str]) -> Self {
        let available = available.join(", ");
        Self::fatal(format!("stream {name:?} does not exist; available streams: {available}"))
    }

    /// Creates the error for a backfill of a source that has no quota to conserve.
    pub fn no_backfill(source: &str) -> Self {
        Self::Fatal(
            format!("{source} has no API quota and does not support backfills")
                .advise("; use `{}`", [Step::StartFullRun]),
        )
    }
}

impl From<SourceError> for Error {
    fn from(e: SourceError) -> Self {
        match e {
            SourceError::Retry { message, .. } => Self::new(ErrorCode::Unavailable, message),
            SourceError::Persistent(message) => Self::new(ErrorCode::InvalidArgument, message),
            SourceError::Fatal(message) => Self::new(ErrorCode::InvalidArgument, message),
        }
    }
}

/// Combines configuration errors into one error.
pub fn config_error(kind: &str, errors: &[String]) -> Error {
    Error::new(ErrorCode::InvalidArgument, format!("{kind}: {}", errors.join("; ")))
}
