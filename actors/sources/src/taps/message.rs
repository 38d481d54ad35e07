//! The messages of a tap, whichever protocol it speaks.

use std::borrow::Cow;

use lakewright_connector::{DeclaredColumn, KeyPath};
use serde_json::value::RawValue;

/// A parsed line of tap output.
#[derive(Debug)]
pub enum TapMessage<'a> {
    /// A record of the selected stream, with its table version.
    Record(&'a str, Option<i64>),
    /// Declares that the table consists only of this version's records.
    Activate(i64),
    /// The stream's primary key and columns.
    Schema(Vec<KeyPath>, Vec<DeclaredColumn>),
    /// A checkpoint, valid once all preceding records are durable.
    State(&'a RawValue),
    /// A record of this other stream.
    OtherStream(Cow<'a, str>),
    /// An error reported by the program.
    Failed(String),
    /// A message of a type that the protocol does not define.
    Unknown { kind: String, may_hold_rows: bool },
    /// A message that is ignored.
    Other,
}

/// A stream's primary key and columns.
pub(super) type Schema = (Vec<KeyPath>, Vec<DeclaredColumn>);

/// Normalizes a message's type, which is not case-sensitive.
pub fn message_type(kind: Cow<'_, str>) -> Cow<'_, str> {
    if kind.bytes().any(|b| b.is_ascii_lowercase()) {
        return kind.to_ascii_uppercase().into();
    }
    kind
}
