//! Stops a shard at records that have crashed a node twice. They cannot be skipped without loss.

use lakewright_connector::SourceNotice;
use lakewright_connector::suspects::Watched;
use lakewright_proto::{Advise as _, Step};

use super::ReadLoop;
use crate::error::WorkError;

impl ReadLoop {
    /// Looks up the records that are about to be fetched or validated. Fails if they are set aside.
    pub(super) async fn watch(&mut self, from: u64, records: u64) -> Result<Watched, WorkError> {
        let watched = self.validator.watch(from, records);
        if !watched.is_set_aside() {
            return Ok(watched);
        }
        let message = format!(
            "the next records of stream {} are set aside, because a node crashed twice while \
             reading them; they remain at the source",
            self.shard.stream
        )
        .advise(
            ". To try again, run `{}`, or `resume` if the connector is not broken",
            [Step::ClearBroken],
        );
        let notice = SourceNotice::new("records_set_aside", message);
        self.validator.alert(&notice).await?;
        Err(WorkError::broken(notice.message))
    }
}
