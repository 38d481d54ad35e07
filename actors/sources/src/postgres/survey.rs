//! The state of the server at one poll, and the streams for which it retains WAL.

use std::collections::HashMap;
use std::sync::Arc;

use lakewright_connector::SourceNotice;
use lakewright_connector::host::Streams;
use lakewright_proto::{Advise as _, Message, Step};

use super::position::Position;
use super::publication::Publication;
use super::server::Now;
use super::table::Table;
use super::wal::slot::Slot;

/// A stream without a run is reported at this lag, and again whenever the lag quadruples.
const REPORTED_LAG_BYTES: u64 = 256 << 20;
/// The number of streams that such a report names.
const REPORTED_STREAMS: usize = 10;

#[derive(Default)]
pub struct Survey {
    /// Read after the publication, so the WAL up to it has all changes with older definitions.
    pub now: Now,
    pub slot: Slot,
    pub publication: Arc<Publication>,
    /// The publication reflects all transactions below this ID.
    pub horizon: u32,
    retention: Option<Retention>,
}

/// A pending report of WAL that is retained for streams without a run.
struct Retention {
    /// The oldest LSN that they need, and the magnitude of its lag.
    id: (u64, u32),
    /// The stream that reports it. All nodes choose the same one.
    reporter: String,
    message: Message,
}

impl Survey {
    pub fn new(
        now: Now,
        slot: Slot,
        publication: Arc<Publication>,
        horizon: u32,
        streams: &Streams,
    ) -> Self {
        let mut survey = Self { now, slot, publication, horizon, retention: None };
        if survey.now.lsn.saturating_sub(survey.slot.start) >= REPORTED_LAG_BYTES {
            survey.retention = survey.find_retention(streams);
        }
        survey
    }

    /// Lists the streams that need the WAL, each with its first LSN, oldest first.
    pub fn needs<'a>(&self, streams: &'a Streams) -> Vec<(u64, &'a str)> {
        let tables: HashMap<&str, &Table> =
            self.publication.offered().map(|table| (table.stream.as_str(), table)).collect();
        let mut needs = Vec::new();
        for stream in streams.positions.keys().map(String::as_str) {
            let position = Position::of(streams, stream);
            let is_running = streams.running.contains(stream);
            // A table that was replaced or unpublished must be copied again in any case.
            let is_same = |table: &&Table| table.is_locked || table.identity() == position.identity;
            if is_running || tables.get(stream).is_some_and(is_same) {
                let lsn = position.needs(&self.slot, self.now.started, is_running);
                // Tables that are newer than the survey have later positions.
                needs.extend(lsn.map(|lsn| (lsn.min(self.now.lsn), stream)));
            }
        }
        needs.sort_unstable();
        needs
    }

    /// Measures lag from the leading stream, because all streams trail the server between runs.
    fn find_retention(&self, streams: &Streams) -> Option<Retention> {
        let mut idle = self.needs(streams);
        let newest = idle.last()?.0;
        idle.retain(|&(lsn, stream)| {
            newest - lsn >= REPORTED_LAG_BYTES && !streams.running.contains(stream)
        });
        let oldest = idle.first()?.0;
        let id = (oldest, ((newest - oldest) / REPORTED_LAG_BYTES).ilog(4));
        if streams.positions.keys().any(|name| Position::of(streams, name).retention == Some(id)) {
            return None;
        }
        let names: Vec<&str> = idle.iter().take(REPORTED_STREAMS).map(|need| need.1).collect();
        let message = format!(
            "PostgreSQL retains {} MiB of WAL for streams that are not running ({}{}); run them",
            (self.now.lsn - oldest) >> 20,
            names.join(", "),
            if idle.len() > names.len() { " and others" } else { "" },
        )
        .advise(", or release each with `{} CONNECTOR --stream NAME`", [Step::ResetConnector]);
        Some(Retention { id, reporter: streams.running.iter().min()?.clone(), message })
    }

    /// Returns the notice of retained WAL if `stream` must report it. The position records the
    /// report, so that later runs do not repeat it.
    pub fn report_retention(&self, stream: &str, position: &mut Position) -> Option<SourceNotice> {
        let retention = self.retention.as_ref().filter(|r| r.reporter == stream)?;
        let is_new = position.retention.replace(retention.id) != Some(retention.id);
        is_new.then(|| SourceNotice::new("wal_retained", retention.message.clone()))
    }
}
