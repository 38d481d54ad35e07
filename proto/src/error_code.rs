//! Error codes and their mapping to gRPC status codes.

mod cause;

use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use tonic::metadata::MetadataValue;

pub use cause::Cause;

use crate::remedy::{Advice, Message, Remedy};

/// An error category. Every crate maps its errors to these codes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum ErrorCode {
    /// The request is invalid, and retrying will not help.
    InvalidArgument,
    /// The resource does not exist or is not visible to the caller.
    NotFound,
    /// A resource with this name already exists.
    AlreadyExists,
    /// The state has changed. Read it again before retrying.
    Conflict,
    /// The writer's epoch is stale because another owner has taken over.
    Fenced,
    /// A condition required by the caller is not met.
    Unmet,
    /// The caller is authenticated but lacks permission.
    PermissionDenied,
    /// The caller is not authenticated.
    Unauthenticated,
    /// A byte, row, time or quota limit was reached. A later retry may succeed.
    ResourceExhausted,
    /// The operation was not applied. A retry may succeed.
    Unavailable,
    /// The operation may have been applied. Check the current state before retrying.
    UnknownOutcome,
    /// The operation was cancelled.
    Cancelled,
    /// Stored data does not match its checksum or its format.
    DataLoss,
    /// An internal error.
    Internal,
}

impl ErrorCode {
    /// Returns the name that clients see, such as `NOT_FOUND`.
    pub fn name(self) -> &'static str {
        match self {
            Self::InvalidArgument => "INVALID_ARGUMENT",
            Self::NotFound => "NOT_FOUND",
            Self::AlreadyExists => "ALREADY_EXISTS",
            Self::Conflict => "CONFLICT",
            Self::Fenced => "FENCED",
            Self::Unmet => "UNMET",
            Self::PermissionDenied => "PERMISSION_DENIED",
            Self::Unauthenticated => "UNAUTHENTICATED",
            Self::ResourceExhausted => "RESOURCE_EXHAUSTED",
            Self::Unavailable => "UNAVAILABLE",
            Self::UnknownOutcome => "UNKNOWN_OUTCOME",
            Self::Cancelled => "CANCELLED",
            Self::DataLoss => "DATA_LOSS",
            Self::Internal => "INTERNAL",
        }
    }

    /// Returns whether the same request may succeed later without intervention.
    pub fn is_retryable(self) -> bool {
        matches!(self, Self::ResourceExhausted | Self::Unavailable)
    }

    /// Returns whether the node or its store is at fault, and not the request.
    pub fn is_fault(self) -> bool {
        matches!(self, Self::DataLoss | Self::Internal | Self::Unavailable)
    }

    /// Converts another node's gRPC code, choosing the least severe match if several apply.
    pub fn from_grpc(code: tonic::Code) -> Self {
        match code {
            tonic::Code::InvalidArgument => Self::InvalidArgument,
            tonic::Code::NotFound => Self::NotFound,
            tonic::Code::AlreadyExists => Self::AlreadyExists,
            tonic::Code::Aborted => Self::Conflict,
            tonic::Code::FailedPrecondition => Self::Unmet,
            tonic::Code::PermissionDenied => Self::PermissionDenied,
            tonic::Code::Unauthenticated => Self::Unauthenticated,
            tonic::Code::ResourceExhausted => Self::ResourceExhausted,
            tonic::Code::DataLoss => Self::DataLoss,
            tonic::Code::Internal => Self::Internal,
            _ => Self::Unavailable,
        }
    }

    /// Returns the corresponding gRPC code.
    pub fn to_grpc(self) -> tonic::Code {
        match self {
            Self::InvalidArgument => tonic::Code::InvalidArgument,
            Self::NotFound => tonic::Code::NotFound,
            Self::AlreadyExists => tonic::Code::AlreadyExists,
            Self::Conflict => tonic::Code::Aborted,
            Self::Fenced => tonic::Code::FailedPrecondition,
            Self::Unmet => tonic::Code::FailedPrecondition,
            Self::PermissionDenied => tonic::Code::PermissionDenied,
            Self::Unauthenticated => tonic::Code::Unauthenticated,
            Self::ResourceExhausted => tonic::Code::ResourceExhausted,
            Self::Unavailable => tonic::Code::Unavailable,
            Self::UnknownOutcome => tonic::Code::Unknown,
            Self::Cancelled => tonic::Code::Cancelled,
            Self::DataLoss => tonic::Code::DataLoss,
            Self::Internal => tonic::Code::Internal,
        }
    }
}

/// A user-facing error, shared by all crates.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Error {
    /// The error category.
    pub code: ErrorCode,
    /// The problem, the affected resource and the remedy.
    pub message: String,
    /// The specific cause, for code that must distinguish errors of one category.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<Box<Reason>>,
    /// The clauses of the message that spell remedies.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub advice: Vec<Advice>,
    /// The underlying error, for this node's log. It is not sent, stored or compared.
    #[serde(skip)]
    pub cause: Option<Arc<Cause>>,
}

impl PartialEq for Error {
    fn eq(&self, other: &Self) -> bool {
        self.code == other.code && self.message == other.message && self.reason == other.reason
    }
}

impl Eq for Error {}

/// A cause that does not depend on the wording of a message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reason {
    /// A stable identifier.
    pub name: String,
    /// The values that the message refers to.
    pub arguments: Vec<String>,
}

/// The gRPC trailer that has the name of an error's reason.
const REASON_TRAILER: &str = "lakewright-reason";

/// Returns the name of the reason that a server gave for a status.
pub fn reason_of(status: &tonic::Status) -> Option<&str> {
    status.metadata().get(REASON_TRAILER)?.to_str().ok()
}

/// The gRPC trailer that has an error's advice, as JSON.
const ADVICE_TRAILER: &str = "lakewright-advice-bin";
/// gRPC's C library may refuse more than 8 KiB of trailers.
pub const MAX_TRAILER_BYTES: usize = 7 << 10;

/// Returns the advice that a server gave with a status.
pub fn advice_of(status: &tonic::Status) -> Vec<Advice> {
    let json = status.metadata().get_bin(ADVICE_TRAILER).and_then(|value| value.to_bytes().ok());
    json.and_then(|json| serde_json::from_slice(&json).ok()).unwrap_or_default()
}

/// Returns an upper bound on the size of a status's message and advice in the trailers.
pub fn trailer_bytes(status: &tonic::Status) -> usize {
    let escaped = status.message().bytes().map(|b| if b.is_ascii_alphanumeric() { 1 } else { 3 });
    let advice = status.metadata().get_bin(ADVICE_TRAILER);
    escaped.sum::<usize>() + advice.map_or(0, |value| value.as_encoded_bytes().len())
}

/// Creates an error with the code `InvalidArgument`.
pub fn invalid(message: impl Into<Message>) -> Error {
    Error::new(ErrorCode::InvalidArgument, message)
}

impl Error {
    /// Creates an error.
    pub fn new(code: ErrorCode, message: impl Into<Message>) -> Self {
        let Message { text, advice } = message.into();
        Self { code, message: text, reason: None, advice, cause: None }
    }

    /// Appends a clause that spells remedies, as [`crate::Advise::advise`] does.
    #[must_use]
    pub fn advise<R: Into<Remedy>>(
        mut self,
        wording: &str,
        remedies: impl IntoIterator<Item = R>,
    ) -> Self {
        let advice = Advice::new(wording, remedies);
        self.message.push_str(&advice.clause);
        self.advice.push(advice);
        self
    }

    /// Puts the message into a longer one, and keeps everything else.
    #[must_use]
    pub fn within(self, longer: impl FnOnce(String) -> String) -> Self {
        Self { message: longer(self.message), ..self }
    }

    /// Returns the message with its advice.
    pub fn to_message(&self) -> Message {
        Message { text: self.message.clone(), advice: self.advice.clone() }
    }

    /// Describes the error of a query for the log. Only a fault of the node has its message, because
    /// any other can quote a masked value or a hidden row.
    pub fn redacted(&self) -> String {
        match self.code.is_fault() {
            true => crate::quote::redact(&self.message, &[]),
            false => {
                format!("{:?}; the details are omitted because they may quote data", self.code)
            }
        }
    }

    /// Sets the reason.
    #[must_use]
    pub fn because(self, name: &str, arguments: &[&dyn fmt::Display]) -> Self {
        let arguments = arguments.iter().map(ToString::to_string).collect();
        Self { reason: Some(Box::new(Reason { name: name.to_owned(), arguments })), ..self }
    }

    /// Returns whether the error has this reason.
    pub fn is(&self, name: &str) -> bool {
        self.arguments(name).is_some()
    }

    /// Returns the arguments if the error has this reason.
    pub fn arguments(&self, name: &str) -> Option<&[String]> {
        self.reason.as_ref().filter(|r| r.name == name).map(|r| r.arguments.as_slice())
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

/// Omits the middle of a message that would not fit the 8 KiB of trailers that gRPC's C library
/// accepts. It and proxies would report a broken stream instead.
fn fit_trailer(message: String) -> String {
    const KEPT_AT_EACH_END: usize = 3_600;
    let escaped = |c: char| if c.is_ascii_alphanumeric() { 1 } else { 3 * c.len_utf8() };
    let limit = |chars: &mut dyn Iterator<Item = (usize, char)>| {
        let mut bytes = 0;
        for (at, c) in chars {
            bytes += escaped(c);
            if bytes > KEPT_AT_EACH_END {
                return Some(at);
            }
        }
        None
    };
    match limit(&mut message.char_indices()).zip(limit(&mut message.char_indices().rev())) {
        Some((head, tail)) if head < tail => format!("{}…{}", &message[..head], &message[tail..]),
        _ => message,
    }
}

impl From<Error> for tonic::Status {
    fn from(e: Error) -> Self {
        let mut status = tonic::Status::new(e.code.to_grpc(), fit_trailer(e.message));
        if let Some(name) = e.reason.and_then(|reason| reason.name.parse().ok()) {
            status.metadata_mut().insert(REASON_TRAILER, name);
        }
        if let Some(json) = serde_json::to_vec(&e.advice).ok().filter(|_| !e.advice.is_empty()) {
            status.metadata_mut().insert_bin(ADVICE_TRAILER, MetadataValue::from_bytes(&json));
            if trailer_bytes(&status) > MAX_TRAILER_BYTES {
                status.metadata_mut().remove_bin(ADVICE_TRAILER);
            }
        }
        status
    }
}

impl From<Error> for Message {
    fn from(e: Error) -> Self {
        Self { text: e.message, advice: e.advice }
    }
}
