//! Infers a new table from the beginning of a large CSV file, which is then parsed only once.

use std::time::Instant;

use lakewright_actors::packs::infer::forecast::Forecast;
use lakewright_actors::packs::infer::keys::Load;
use lakewright_api::admin::LoadOptions;
use lakewright_connector::RawBatch;
use lakewright_connector::delivery::names::file_name;
use lakewright_proto::{Error, Feature, ShardId};

use super::deliveries::provisional;
use super::inference::conclude;
use super::{Examination, Examined, Job};
use crate::decode::examine::{beginning, scan_beginning};
use crate::decode::groups::Group;
use crate::destination::{Destination, stream};
use crate::options;
use crate::upload::size;

/// The size of the beginning, in multiples of `ingest.batch_bytes`.
const BEGINNING_BATCHES: usize = 2;
/// A file that is not this many times as large as its beginning has little to gain.
const MIN_BEGINNINGS: usize = 4;

impl Job<'_> {
    /// Returns whether a missed forecast would leave only a table that is inferred again.
    fn can_start_again(self, group: &Group, to: &Destination) -> Result<bool, Error> {
        let is_plain = !self.options.dry_run && !self.options.append && !self.options.replace;
        Ok(self.examination == Examination::Beginning
            && is_plain
            // A later record could make the key unfit for that rule.
            && !to.records_rule
            && to.table.is_none()
            && to.slice().is_none()
            // The choice of such a name depends on the existing tables.
            && group.short_name().is_none()
            && self.lake.host.may_edit_packs()
            && self.lake.services.catalog.supports(Feature::Version2)?)
    }

    /// Returns what the beginning shows, if the rest of the file is likely to show nothing new.
    pub(super) async fn examine_beginning(
        self,
        group: &Group,
        to: &Destination,
        load: Load<'_>,
    ) -> Result<Option<Examined>, Error> {
        let [input] = group.inputs.as_slice() else { return Ok(None) };
        let bytes = self.lake.services.options.commit_bytes * BEGINNING_BATCHES;
        let file_bytes = input.file.path.as_deref().map_or(0, size);
        // The size of a compressed file does not tell how many records it has.
        let is_compressed = !input.shown().ends_with(file_name(input.shown()));
        if file_bytes < (bytes * MIN_BEGINNINGS) as u64
            || is_compressed
            || input.member.is_some()
            || !self.can_start_again(group, to)?
        {
            return Ok(None);
        }
        let batches = beginning(input, bytes).await?;
        if batches.is_empty() {
            return Ok(None);
        }
        let hints = options::formats(self.options)?;
        let scan = scan_beginning(group, &batches, hints, load, self.client)?;
        let silent = LoadOptions { interactive: false, ..self.options.clone() };
        let mut examined = conclude(self.client, group, &silent, load, scan).await?;
        // A notice can quote counts and values from the whole file.
        if examined.table.records == 0 || !examined.notices.is_empty() {
            return Ok(None);
        }
        let Some(forecast) = self.forecast(to, &examined, &batches)? else { return Ok(None) };
        let read: usize = batches.iter().map(|batch| batch.payload.size()).sum();
        // Each record is followed by a line break.
        let record_bytes = read as f64 / examined.table.records as f64 + 1.0;
        examined.records = vec![(file_bytes as f64 / record_bytes) as u64];
        Ok(Some(Examined { forecast: Some(forecast), ..examined }))
    }

    /// Validates the beginning as the run will.
    fn forecast(
        self,
        to: &Destination,
        examined: &Examined,
        batches: &[RawBatch],
    ) -> Result<Option<Forecast>, Error> {
        let begun = Instant::now();
        let table = provisional(to, examined)?;
        let pipeline = to.pipeline(self.lake, &table, stream(&table.entity, None), 1)?;
        let validate = |batch: &RawBatch| pipeline.normalise(batch, ShardId(0), 0, 0);
        let outputs = batches.iter().map(validate).collect::<Result<Vec<_>, _>>()?;
        self.client.charge(begun)?;
        Ok(Forecast::of(&examined.table, &outputs))
    }
}
