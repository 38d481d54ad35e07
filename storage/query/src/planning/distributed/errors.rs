//! Carries errors between nodes. The transport keeps only the text of our own error types.

use datafusion::error::DataFusionError;
use lakewright_proto::{Error, ErrorCode, NodeId};
use serde::{Deserialize, Serialize};

use crate::execution::failure::query_error;

const PREFIX: &str = "lakewright failure ";
/// Errors travel in HTTP trailers, whose size is limited.
const MAX_MESSAGE_BYTES: usize = 1_500;

/// Why a distributed query failed.
#[derive(Serialize, Deserialize)]
pub(super) struct Failure {
    pub error: Error,
    /// The node that could not run its task, if that is the cause.
    pub node: Option<NodeId>,
    /// Whether another plan or other nodes might succeed.
    pub is_retryable: bool,
}

impl Failure {
    /// Classifies the error of an operator.
    pub fn of(e: &DataFusionError) -> Self {
        Self::decode(e).unwrap_or_else(|| {
            let error = query_error(e);
            let is_retryable = lacks_memory(e)
                || matches!(error.code, ErrorCode::Unavailable | ErrorCode::Internal);
            Self { error, node: None, is_retryable }
        })
    }

    /// Classifies the error of a call to a node. Its tasks classify their own errors, so any other
    /// error is a failure of the node.
    pub fn of_call(node: NodeId, e: &DataFusionError) -> Self {
        if lacks_memory(e) {
            return Self::of(e);
        }
        Self::decode(e).unwrap_or_else(|| {
            let cause = e.find_root().strip_backtrace();
            let message = format!("node {node} failed during the query; run it again ({cause})");
            let error = Error::new(ErrorCode::Unavailable, message);
            Self { error, node: Some(node), is_retryable: true }
        })
    }

    /// Returns an error from which any node can restore this failure.
    pub fn encode(mut self) -> DataFusionError {
        let message = &mut self.error.message;
        if let Some(end) =
            (MAX_MESSAGE_BYTES..message.len()).find(|at| message.is_char_boundary(*at))
        {
            message.truncate(end);
        }
        // Unlike an execution error, a function cannot raise this kind with a user's text.
        DataFusionError::Configuration(format!(
            "{PREFIX}{}",
            serde_json::to_string(&self).unwrap_or_default()
        ))
    }

    fn decode(e: &DataFusionError) -> Option<Self> {
        let DataFusionError::Configuration(text) = e.find_root() else { return None };
        serde_json::from_str(text.strip_prefix(PREFIX)?).ok()
    }
}

fn lacks_memory(e: &DataFusionError) -> bool {
    matches!(e.find_root(), DataFusionError::ResourcesExhausted(_))
}
