//! The messages of `google.rpc` that describe an error in the trailer `grpc-status-details-bin`.

use std::collections::BTreeMap;

use lakewright_proto::error_code::advice_of;
use prost::Message;
use prost_types::{Any, Duration};

/// `google.rpc.Status`.
#[derive(Clone, PartialEq, Message)]
pub struct Status {
    /// The gRPC status code.
    #[prost(int32, tag = "1")]
    pub code: i32,
    /// The status message.
    #[prost(string, tag = "2")]
    pub message: String,
    /// The details.
    #[prost(message, repeated, tag = "3")]
    pub details: Vec<Any>,
}

/// `google.rpc.ErrorInfo`.
#[derive(Clone, PartialEq, Message)]
pub struct ErrorInfo {
    /// The error code, such as `NOT_FOUND`.
    #[prost(string, tag = "1")]
    pub reason: String,
    /// The product that defines the code.
    #[prost(string, tag = "2")]
    pub domain: String,
    /// Further facts.
    #[prost(btree_map = "string, string", tag = "3")]
    pub metadata: BTreeMap<String, String>,
}

/// `google.rpc.RetryInfo`.
#[derive(Clone, Copy, PartialEq, Message)]
pub struct RetryInfo {
    /// The shortest wait before a retry.
    #[prost(message, optional, tag = "1")]
    pub retry_delay: Option<Duration>,
}

const ERROR_INFO: &str = "type.googleapis.com/google.rpc.ErrorInfo";
const ADVICE: &str = "type.googleapis.com/lakewright.admin.v1.Advice";
const RETRY_INFO: &str = "type.googleapis.com/google.rpc.RetryInfo";

/// Encodes the details of a status, which include its advice.
pub fn encode(status: &tonic::Status, info: &ErrorInfo, retry: Option<RetryInfo>) -> Vec<u8> {
    let any = |url: &str, value| Any { type_url: url.to_owned(), value };
    let mut details = vec![any(ERROR_INFO, info.encode_to_vec())];
    details.extend(retry.map(|retry| any(RETRY_INFO, retry.encode_to_vec())));
    let advice = crate::advice::encode(&advice_of(status));
    details.extend(advice.iter().map(|advice| any(ADVICE, advice.encode_to_vec())));
    Status { code: status.code() as i32, message: status.message().to_owned(), details }
        .encode_to_vec()
}

/// Returns the `ErrorInfo` of a status, if it has one.
pub fn error_info(status: &tonic::Status) -> Option<ErrorInfo> {
    let details = Status::decode(status.details()).ok()?.details;
    ErrorInfo::decode(details.iter().find(|any| any.type_url == ERROR_INFO)?.value.as_slice()).ok()
}
