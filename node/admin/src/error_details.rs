//! Adds `google.rpc` details to the errors of the admin API.

use lakewright_api::rpc::{self, ErrorInfo, RetryInfo};
use lakewright_proto::error_code::{MAX_TRAILER_BYTES, reason_of, trailer_bytes};
use lakewright_proto::{Error, ErrorCode, reasons};
use tonic::codegen::http::Response;
use tonic::{Code, Status};

const DOMAIN: &str = "lakewright";

/// Converts an error to a status with details.
pub(crate) fn status(error: Error) -> Status {
    let code = error.code;
    with_code(Status::from(error), code)
}

/// Adds details to a status, unless it has them.
pub(crate) fn complete(status: Status) -> Status {
    let code = match status.code() {
        Code::Ok => return status,
        _ if !status.details().is_empty() => return status,
        Code::Unknown | Code::DeadlineExceeded => ErrorCode::UnknownOutcome,
        Code::Cancelled => ErrorCode::Cancelled,
        Code::Unimplemented | Code::OutOfRange => ErrorCode::InvalidArgument,
        other => ErrorCode::from_grpc(other),
    };
    with_code(status, code)
}

/// Adds details to the error of a call that no handler received, such as one without a valid token.
pub fn add_error_details<B>(mut response: Response<B>) -> Response<B> {
    if let Some(status) = Status::from_header_map(response.headers()) {
        // On failure, the response keeps its status without details.
        let _ = complete(status).add_header(response.headers_mut());
    }
    response
}

fn with_code(status: Status, code: ErrorCode) -> Status {
    let cause = reason_of(&status);
    let info = ErrorInfo {
        reason: code.name().to_owned(),
        domain: DOMAIN.to_owned(),
        metadata: cause.map(|name| ("cause".to_owned(), name.to_owned())).into_iter().collect(),
    };
    // Waiting does not lift most limits, so `ResourceExhausted` promises no retry.
    let can_retry = code == ErrorCode::Unavailable || cause == Some(reasons::REQUEST_UNFINISHED);
    let retry_delay = Some(prost_types::Duration { seconds: 1, nanos: 0 });
    let details = rpc::encode(&status, &info, can_retry.then_some(RetryInfo { retry_delay }));
    // The details repeat the message, in Base64.
    if trailer_bytes(&status) + details.len() * 4 / 3 > MAX_TRAILER_BYTES {
        return status;
    }
    let metadata = status.metadata().clone();
    Status::with_details_and_metadata(status.code(), status.message(), details.into(), metadata)
}
