//! Fetches engagements and invitations between passes in response to events. The next pass still
//! finds them independently.

use std::collections::BTreeSet;

use lakewright_catalog::records::RunScope;

use super::batch::Records;
use crate::partner_central::api::list_entries::get_call;
use crate::partner_central::api::retry::RequestError;
use crate::partner_central::source::{Source, class};
use crate::partner_central::streams::Stream;

/// The IDs from events that one stream has yet to fetch.
#[derive(Default)]
pub(super) struct Named {
    /// The event batch count at the last check, or `None` without a listener.
    event_batches: Option<u64>,
    ids: BTreeSet<String>,
}

impl Named {
    /// Returns whether an event listener is active.
    pub fn listens(&self) -> bool {
        self.event_batches.is_some()
    }

    /// Fetches the next record named in an event, if any.
    pub async fn get(
        &mut self,
        source: &Source,
        stream: Stream,
    ) -> Result<Option<Records>, RequestError> {
        let events = get_call(stream, "").and_then(|_| source.events());
        let Some(events) = events else { return Ok(None) };
        if self.ids.is_empty() {
            let before = self.event_batches.replace(events.event_batches());
            self.ids.extend(before.into_iter().flat_map(|at| events.named_after(stream, at)));
        }
        while let Some(id) = self.ids.pop_first() {
            let Some(call) = get_call(stream, &id) else { break };
            match source.caller.call(&call, class(RunScope::Incremental), 1).await {
                Ok(response) => {
                    let mut records = Records::default();
                    records.body(&call, &response);
                    return Ok(Some(records));
                }
                Err(wait @ RequestError::Wait(..)) => {
                    self.ids.insert(id);
                    return Err(wait);
                }
                // Events are only hints. The next pass handles missing records and reports errors.
                Err(_) => {}
            }
        }
        Ok(None)
    }
}
