//! A batch on its way from the reader through validation.

use std::sync::Arc;

use lakewright_proto::Error;
use tokio::task::JoinHandle;
use tokio_util::task::task_tracker::TaskTrackerToken;

use super::checked::{Checked, Fetched};
use super::export::Export;
use super::validator::Validator;
use crate::handover::credit::Permit;

/// The maximum number of queued events other than splits.
pub(super) const READ_AHEAD: usize = 2;

/// A batch that is ready for validation.
pub(super) struct Part {
    pub fetched: Fetched,
    /// Whether its records may have crashed a node.
    pub is_suspect: bool,
    /// The export that lists its keys.
    pub export: Option<Export>,
    /// Delays the end of an export until the pack is known to fit the batch.
    pub unreviewed: TaskTrackerToken,
    pub permit: Permit,
}

/// A batch that is being validated.
pub(super) struct Checking {
    pub task: JoinHandle<Result<Box<Checked>, Error>>,
    pub unreviewed: TaskTrackerToken,
    pub permit: Permit,
}

impl Part {
    /// Starts validating the batch in the background.
    pub fn check(self, by: &Arc<Validator>) -> Checking {
        let Self { fetched, export, unreviewed, permit, .. } = self;
        let by = Arc::clone(by);
        let task = tokio::task::spawn_blocking(move || {
            let checked = by.check_watched(fetched)?;
            if let Some(export) = export {
                export.add(&checked.output.quality);
            }
            Ok(checked)
        });
        Checking { task, unreviewed, permit }
    }
}
