//! The chain of errors that led to an [`Error`].

use std::error::Error as StdError;
use std::fmt;
use std::sync::Arc;

use super::Error;

/// A copy of an underlying error's message and of its own cause.
///
/// It does not keep the error's type. Code that searches a chain for a type, as DataFusion does,
/// would otherwise look past an [`Error`] and classify it again.
#[derive(Debug)]
pub struct Cause {
    message: String,
    source: Option<Box<Cause>>,
}

impl Cause {
    fn of(error: &dyn StdError) -> Self {
        Self { message: error.to_string(), source: error.source().map(|e| Box::new(Self::of(e))) }
    }
}

impl fmt::Display for Cause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl StdError for Cause {
    fn source(&self) -> Option<&(dyn StdError + 'static)> {
        Some(self.source.as_deref()?)
    }
}

impl StdError for Error {
    fn source(&self) -> Option<&(dyn StdError + 'static)> {
        Some(self.cause.as_deref()?)
    }
}

impl Error {
    /// Sets the cause. It reaches the log, so it must not quote a secret.
    #[must_use]
    pub fn caused_by(self, cause: &dyn StdError) -> Self {
        Self { cause: Some(Arc::new(Cause::of(cause))), ..self }
    }

    /// Returns the causes that the message does not quote, for the `cause` field of a log event.
    pub fn causes(&self) -> Option<String> {
        let mut shown = vec![self.message.as_str()];
        for cause in std::iter::successors(self.cause.as_deref(), |c| c.source.as_deref()) {
            if !shown.iter().any(|text| text.contains(&cause.message)) {
                shown.push(&cause.message);
            }
        }
        (shown.len() > 1).then(|| shown[1..].join(": "))
    }
}

#[cfg(test)]
mod tests {
    //! Tests of what logs and clients see of a cause.

    use crate::invalid;

    #[test]
    fn the_log_shows_each_cause_once() {
        let write = invalid("write failed").caused_by(&std::io::Error::other("disk full"));
        let quoting = invalid("no commit: write failed").caused_by(&write);
        assert_eq!(quoting.causes().as_deref(), Some("disk full"));
        let outer = invalid("no load").caused_by(&quoting);
        assert_eq!(outer.causes().as_deref(), Some("no commit: write failed: disk full"));
        assert_eq!(invalid("no load").causes(), None);
    }

    #[test]
    fn a_client_does_not_see_the_cause() {
        let error = invalid("no load").caused_by(&std::io::Error::other("disk full"));
        assert_eq!(error, invalid("no load"));
        assert!(!format!("{:?}", tonic::Status::from(error)).contains("disk full"));
    }
}
