//! Keeps a node from using a data directory that is only partly restored.

use std::path::Path;

use lakewright_proto::{Error, ErrorCode};

/// Marks a data directory whose restore is incomplete.
pub const UNFINISHED: &str = "RESTORING";

/// Fails if the data directory contains an incomplete restore.
pub(crate) fn refuse_half_restored(data: &Path) -> Result<(), Error> {
    if !data.join(UNFINISHED).exists() {
        return Ok(());
    }
    let why = format!(
        "the restore into {} did not finish; run `lakewright backup restore` again",
        data.display()
    );
    Err(Error::new(ErrorCode::DataLoss, why))
}
