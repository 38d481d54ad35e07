//! JSON encoding of source positions.

use std::fmt::Display;

use lakewright_connector::SourceError;
use lakewright_proto::{Advise as _, SourcePosition, Step};
use serde::Serialize;
use serde::de::DeserializeOwned;

/// Creates the error for a position that this build cannot decode.
pub fn unreadable(why: impl Display) -> SourceError {
    SourceError::fatal(
        format!("cannot decode the stream's position ({why})")
            .advise("; run `{}` to start from the beginning", [Step::ResetConnector]),
    )
}

/// Decodes a stored position, or returns the initial one.
pub fn decode<T: DeserializeOwned + Default>(
    position: Option<&SourcePosition>,
) -> Result<T, SourceError> {
    let Some(position) = position else { return Ok(T::default()) };
    serde_json::from_str(&position.0).map_err(unreadable)
}

/// Encodes a position for storage.
pub fn encode<T: Serialize>(position: &T) -> Result<SourcePosition, SourceError> {
    let text = serde_json::to_string(position);
    text.map(SourcePosition)
        .map_err(|e| SourceError::fatal(format!("cannot encode the position: {e}")))
}
