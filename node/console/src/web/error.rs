//! Errors and their HTTP status codes.

use arrow::error::ArrowError;
use arrow_flight::error::FlightError;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use lakewright_proto::error_code::{advice_of, reason_of};
use lakewright_proto::{Message, Remedy};
use tonic::{Code, Status};

pub(crate) type Result<T, E = Error> = std::result::Result<T, E>;

/// A failure that is shown to the user.
#[derive(Clone, Debug)]
pub(crate) struct Error {
    pub code: Code,
    /// The problem, without commands.
    pub message: String,
    pub remedies: Vec<Remedy>,
    /// The name of its specific cause, if it has one.
    pub reason: Option<String>,
}

impl Error {
    pub fn new(code: Code, message: impl Into<Message>) -> Self {
        let message = message.into();
        let remedies = message.remedies().cloned().collect();
        Self { code, message: message.problem(), remedies, reason: None }
    }

    pub fn invalid(message: impl Into<String>) -> Self {
        Self::new(Code::InvalidArgument, message)
    }

    pub fn not_found(message: impl Into<String>) -> Self {
        Self::new(Code::NotFound, message)
    }

    pub fn denied(message: impl Into<String>) -> Self {
        Self::new(Code::PermissionDenied, message)
    }

    pub fn internal(message: impl Into<String>) -> Self {
        Self::new(Code::Internal, message)
    }

    /// Reports a failure whose cause means nothing to the reader, and so goes to the log.
    pub fn of_library(what: &str, cause: &dyn std::fmt::Display) -> Self {
        let cause = lakewright_proto::quote::redact(&cause.to_string(), &[]);
        tracing::warn!(cause, "{what}");
        Self::internal(format!("{what}; a system administrator can find the cause in the log"))
    }

    pub fn http_status(&self) -> StatusCode {
        match self.code {
            Code::InvalidArgument | Code::OutOfRange => StatusCode::BAD_REQUEST,
            Code::Unauthenticated => StatusCode::UNAUTHORIZED,
            Code::PermissionDenied => StatusCode::FORBIDDEN,
            Code::NotFound => StatusCode::NOT_FOUND,
            Code::AlreadyExists | Code::Aborted | Code::FailedPrecondition => StatusCode::CONFLICT,
            Code::ResourceExhausted => StatusCode::TOO_MANY_REQUESTS,
            Code::Unavailable | Code::Cancelled => StatusCode::SERVICE_UNAVAILABLE,
            _ => StatusCode::INTERNAL_SERVER_ERROR,
        }
    }
}

/// Returns a call's response, or `None` if the resource is missing or hidden from the user.
pub(crate) fn optional<T>(result: Result<tonic::Response<T>, Status>) -> Result<Option<T>> {
    match result {
        Ok(response) => Ok(Some(response.into_inner())),
        Err(s) if matches!(s.code(), Code::PermissionDenied | Code::NotFound) => Ok(None),
        Err(s) => Err(s.into()),
    }
}

impl std::fmt::Display for Error {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for Error {}

impl IntoResponse for Error {
    /// Returns plain text. The session middleware finds the extension and renders a page instead.
    fn into_response(self) -> Response {
        let mut response = (self.http_status(), self.message.clone()).into_response();
        response.extensions_mut().insert(self);
        response
    }
}

impl From<Status> for Error {
    fn from(status: Status) -> Self {
        let reason = reason_of(&status).map(str::to_owned);
        let message = Message::of(status.message(), &advice_of(&status));
        Self { reason, ..Self::new(status.code(), message) }
    }
}

impl From<lakewright_proto::Error> for Error {
    fn from(e: lakewright_proto::Error) -> Self {
        let reason = e.reason.as_ref().map(|reason| reason.name.clone());
        Self { reason, ..Self::new(e.code.to_grpc(), e) }
    }
}

impl From<lakewright_storage::StorageError> for Error {
    fn from(e: lakewright_storage::StorageError) -> Self {
        lakewright_proto::Error::from(e).into()
    }
}

impl From<FlightError> for Error {
    fn from(e: FlightError) -> Self {
        match e {
            FlightError::Tonic(status) => (*status).into(),
            FlightError::Arrow(e) => e.into(),
            e => Self::of_library("the result of the query cannot be read", &e),
        }
    }
}

impl From<ArrowError> for Error {
    fn from(e: ArrowError) -> Self {
        Self::of_library("the result of the query cannot be read", &e)
    }
}

impl From<askama::Error> for Error {
    fn from(e: askama::Error) -> Self {
        Self::of_library("the page cannot be shown", &e)
    }
}
