//! Refuses changes to data that is under a legal hold.

use lakewright_proto::ErrorCode;

use crate::records::Hold;
use crate::state::transaction::{ApplyError, refuse};

type Done = Result<(), ApplyError>;

/// Rejects a deletion that a hold covers.
pub(super) fn check_hold(hold: Option<Hold>) -> Done {
    let Some(Hold { name, .. }) = hold else { return Ok(()) };
    let message = format!(
        "the data is under legal hold {name:?}; release it with `lakewright hold release {name}`"
    );
    refuse(ErrorCode::Conflict, message)
}
