//! Storage errors and their error codes.

use lakewright_proto::{Error, ErrorCode};

/// A storage error.
#[derive(Debug, thiserror::Error)]
pub enum StorageError {
    /// The object store refused or failed.
    #[error("object store: {0}")]
    ObjectStore(#[from] object_store::Error),
    /// A Parquet file cannot be written or read.
    #[error("parquet: {0}")]
    Parquet(#[from] ::parquet::errors::ParquetError),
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

    /// Creates a corruption error.
    pub fn corrupt(what: impl Into<String>, why: impl Into<String>) -> Self {
        Self::Corrupt { what: what.into(), why: why.into() }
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
        match e {
            StorageError::Coded(e) => e,
            e => Error::new(e.code(), e.to_string()).caused_by(&e),
        }
    }
}

/// The result of this crate's functions.
pub type Result<T, E = StorageError> = std::result::Result<T, E>;
