//! Storage errors and their error codes.

use ::parquet::errors::ParquetError;
use lakewright_proto::{Error, ErrorCode};

use crate::integrity::kind::ObjectKind;
use crate::integrity::suspects::suspect;

/// The reason of an error about a damaged object. Its argument is the key.
pub const DAMAGED: &str = "object_damaged";
/// The reason of an error about a missing object. Its argument is the key.
pub const MISSING: &str = "object_missing";

/// A storage error.
#[derive(Debug, thiserror::Error)]
pub enum StorageError {
    /// The object store refused or failed.
    #[error("object store: {0}")]
    ObjectStore(#[source] object_store::Error),
    /// A Parquet file cannot be written or read.
    #[error("parquet: {0}")]
    Parquet(#[source] ParquetError),
    /// An Arrow operation failed.
    #[error("arrow: {0}")]
    Arrow(#[from] arrow::error::ArrowError),
    /// A query failed.
    #[error("query: {0}")]
    Query(#[source] Box<dyn std::error::Error + Send + Sync>),
    /// Local I/O failed.
    #[error("{what}: {source}")]
    Io {
        /// The operation and path.
        what: String,
        /// The underlying error.
        source: std::io::Error,
    },
    /// Stored bytes do not match their checksum or format.
    #[error("{what} is damaged: {why}")]
    Corrupt {
        /// The affected file or key.
        what: String,
        /// The failed check.
        why: String,
    },
    /// An error that already has a code and a message.
    #[error(transparent)]
    Coded(#[from] Error),
}

impl StorageError {
    /// Wraps an error of the query engine, which this crate does not depend on.
    pub fn query(source: impl std::error::Error + Send + Sync + 'static) -> Self {
        Self::Query(Box::new(source))
    }

    /// Creates a corruption error. If `what` is a key, that object is checked in the background.
    pub fn corrupt(what: impl Into<String>, why: impl Into<String>) -> Self {
        let what: String = what.into();
        suspect(&what);
        Self::Corrupt { what, why: why.into() }
    }

    /// Returns whether an object is missing or damaged, so that a retry cannot succeed.
    pub fn is_lost(&self) -> bool {
        matches!(
            self,
            Self::Corrupt { .. } | Self::ObjectStore(object_store::Error::NotFound { .. })
        )
    }

    /// Returns the first storage error in a chain of causes.
    pub fn find<'a>(error: &'a (dyn std::error::Error + 'static)) -> Option<&'a Self> {
        error.downcast_ref::<Self>().or_else(|| Self::find(error.source()?))
    }

    /// Returns the error that callers see.
    pub fn to_error(&self) -> Error {
        let lost = match self {
            Self::Coded(e) => return e.clone(),
            Self::Corrupt { what, .. } => Some((DAMAGED, what)),
            Self::ObjectStore(object_store::Error::NotFound { path, .. }) => Some((MISSING, path)),
            _ => None,
        };
        let error = Error::new(self.code(), self.to_string()).caused_by(self);
        match lost {
            Some((reason, key)) if ObjectKind::of(key).is_some() => error.because(reason, &[key]),
            _ => error,
        }
    }

    /// Creates a local I/O error.
    pub fn io(what: impl Into<String>, source: std::io::Error) -> Self {
        Self::Io { what: what.into(), source }
    }

    /// Returns whether the object store is full, unreachable or denying access. The data is not at
    /// fault, so the write can be retried.
    pub fn is_store_unavailable(&self) -> bool {
        let mut cause: Option<&(dyn std::error::Error + 'static)> = Some(self);
        while let Some(e) = cause {
            if let Some(e) = e.downcast_ref::<object_store::Error>() {
                use object_store::Error as E;
                return matches!(
                    e,
                    E::Generic { .. }
                        | E::JoinError { .. }
                        | E::PermissionDenied { .. }
                        | E::Unauthenticated { .. }
                );
            }
            cause = e.source();
        }
        false
    }

    /// The code that callers see.
    pub fn code(&self) -> ErrorCode {
        match self {
            Self::ObjectStore(object_store::Error::NotFound { .. }) => ErrorCode::NotFound,
            Self::ObjectStore(object_store::Error::AlreadyExists { .. }) => {
                ErrorCode::AlreadyExists
            }
            Self::ObjectStore(object_store::Error::PermissionDenied { .. }) => {
                ErrorCode::PermissionDenied
            }
            Self::ObjectStore(object_store::Error::Unauthenticated { .. }) => {
                ErrorCode::Unauthenticated
            }
            Self::ObjectStore(_) | Self::Io { .. } => ErrorCode::Unavailable,
            Self::Corrupt { .. } | Self::Parquet(_) => ErrorCode::DataLoss,
            Self::Coded(e) => e.code,
            Self::Arrow(_) | Self::Query(_) => ErrorCode::Internal,
        }
    }
}

impl From<StorageError> for Error {
    fn from(e: StorageError) -> Self {
        e.to_error()
    }
}

// A storage error keeps its type when it passes through either library.

impl From<object_store::Error> for StorageError {
    fn from(e: object_store::Error) -> Self {
        match e {
            object_store::Error::Generic { store, source } => match source.downcast::<Self>() {
                Ok(inner) => *inner,
                Err(source) => Self::ObjectStore(object_store::Error::Generic { store, source }),
            },
            e => Self::ObjectStore(e),
        }
    }
}

impl From<ParquetError> for StorageError {
    fn from(e: ParquetError) -> Self {
        match e {
            ParquetError::External(cause) => match cause.downcast::<Self>() {
                Ok(inner) => *inner,
                Err(cause) => Self::Parquet(ParquetError::External(cause)),
            },
            e => Self::Parquet(e),
        }
    }
}

impl From<StorageError> for ParquetError {
    fn from(e: StorageError) -> Self {
        Self::External(Box::new(e))
    }
}

/// The result of this crate's functions.
pub type Result<T, E = StorageError> = std::result::Result<T, E>;
