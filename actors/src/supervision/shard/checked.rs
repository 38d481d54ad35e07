//! Validates one batch, and collects what its comparison with the pack needs.

use std::sync::Arc;

use arrow_array::cast::AsArray as _;
use cpu_time::ThreadTime;
use lakewright_catalog::records::{Question, SourceInput, StreamSchema, StreamState};
use lakewright_connector::RawBatch;
use lakewright_connector::delivery::Arrival;
use lakewright_connector::schema::SourceColumn;
use lakewright_connector::suspects::{Suspects, Watched};
use lakewright_proto::Error;
use serde::{Deserialize, Serialize};

use super::foreign::without_foreign;
use super::midnights::Midnights;
use super::validator::Validator;
use crate::error::WorkError;
use crate::packs::infer::follow::{Evidence, Review, review};
use crate::pipeline::PipelineOutput;
use crate::pipeline::bronze::ERASED;

/// A batch and what is needed to validate it again.
#[derive(Clone)]
pub(super) struct Fetched {
    pub batch: RawBatch,
    /// The columns that the reader declares.
    pub columns: Vec<SourceColumn>,
    pub was_altered: bool,
    /// Whether its keys belong to the listing of an export.
    pub is_listed: bool,
    pub offset: u64,
    pub ingested_at: i64,
    /// The files that must be held.
    pub questions: Vec<Question>,
}

/// The deliveries that begin in a batch.
pub(super) struct Begun {
    /// The locations of all of them, including members of archives.
    pub locations: Vec<String>,
    /// The examined files of the batch, including those that continue.
    pub arrivals: Vec<Arrival>,
    pub questions: Vec<Question>,
}

/// A validated batch.
pub(super) struct Checked {
    pub output: PipelineOutput,
    pub fetched: Fetched,
    pub evidence: Evidence,
    pub midnights: Vec<Midnights>,
    /// What the pack must change before the keys of the batch can be compared.
    pub key_fault: Option<String>,
    /// Whether it has a value that its load has not foreseen.
    pub misses_forecast: bool,
    /// Whether the records of an erased person became stubs.
    has_stubs: bool,
    pub by: Arc<Validator>,
}

/// The conditions under which a batch needs no review in its turn.
#[derive(Serialize, Deserialize)]
pub(super) struct Fit {
    /// The pack version that validated it.
    pub pack: String,
    /// The stream's schema, which it leaves unchanged. A load has none.
    pub schema: Option<StreamSchema>,
    /// The messages of its notices, which must have been raised.
    pub notices: Vec<String>,
}

impl Fetched {
    pub fn begun(&self) -> Begun {
        let Self { batch, questions, .. } = self;
        let locations = batch.started_files.clone().unwrap_or_default();
        Begun { locations, arrivals: batch.arrivals.clone(), questions: questions.clone() }
    }
}

impl Checked {
    /// Compares the batch with its pack and the stream's last schema.
    pub fn review(&mut self, state: &StreamState) -> Result<Review, WorkError> {
        let Self { by, evidence, fetched, .. } = self;
        // The position may already have the new columns when a stopped stream tries again.
        evidence.was_altered = fetched.was_altered || state.mismatch.is_some();
        Ok(review(
            by.draft.as_ref(),
            by.pack.entities_for(&by.shard.stream),
            evidence,
            &state.schema,
        ))
    }

    /// Returns `None` if the batch needs a review in any case.
    pub fn fit(&mut self) -> Result<Option<Fit>, WorkError> {
        let midnights = self.midnights.iter().map(|midnight| &midnight.notice);
        let notices = midnights.map(|notice| notice.message.text.clone()).collect();
        let mut fit = Fit { pack: self.by.pack.hash().to_owned(), schema: None, notices };
        if !self.by.is_load {
            let state = self.by.state()?;
            let reviewed = self.review(&state)?;
            if reviewed.draft.is_some()
                || !reviewed.mismatches.is_empty()
                || reviewed.schema != state.schema
            {
                return Ok(None);
            }
            fit.notices.extend(reviewed.notices.into_iter().map(|notice| notice.message.text));
            fit.schema = Some(state.schema);
        }
        let is_whole = self.output.portions.is_empty();
        let is_expected = self.key_fault.is_none() && !self.misses_forecast;
        Ok((is_whole && !self.has_stubs && is_expected).then_some(fit))
    }
}

impl Validator {
    /// Looks up whether some records have crashed a node.
    pub fn watch(&self, from: u64, records: u64) -> Watched {
        let catalog = self.services.catalog.clone();
        let tenant = self.shard.tenant_id;
        let input = SourceInput::Records { shard: self.shard.id, from, until: from + records };
        Suspects { catalog, tenant }.watch(input)
    }

    /// Like [`Self::check`], but attributes a crash of the node to the records.
    pub fn check_watched(self: Arc<Self>, fetched: Fetched) -> Result<Box<Checked>, Error> {
        let _decoding = self.watch(fetched.offset, fetched.batch.records()).decode_blocking();
        let payloads = &fetched.batch.payload;
        let records = (0..payloads.len()).map(|row| payloads.value(row));
        lakewright_storage::crash::on_input("validate", records);
        self.check(fetched)
    }

    /// Validates a batch. Call this on the blocking pool.
    pub fn check(self: Arc<Self>, fetched: Fetched) -> Result<Box<Checked>, Error> {
        let begun = ThreadTime::now();
        let tenant = self.shard.tenant_id;
        let Fetched { batch, columns, offset, ingested_at, .. } = &fetched;
        let mut output = self.pipeline.normalise(batch, self.shard.id, *offset, *ingested_at)?;
        let misses_forecast =
            self.forecast.as_ref().is_some_and(|forecast| !forecast.holds(&output));
        let decoded = output.decoded.take();
        let midnights =
            self.dated.iter().filter_map(|of| of.midnights(decoded.as_ref()?)).collect();
        let key_fault = self.zoned.iter().find_map(|key| key.check(decoded.as_ref()?));
        let mut has_stubs = false;
        if let Some(people) = crate::services::erased::people(&self.services, tenant)? {
            output = self.pipeline.suppress(&people, output)?;
            output.decoded = None;
            let formats = output.bronze["_payload_format"].as_string::<i32>();
            has_stubs = formats.iter().any(|format| format == Some(ERASED));
        }
        // The pack must not follow a foreign file, or the next one would have the table's columns.
        let related = without_foreign(batch)?;
        let evidence =
            match self.is_load || related.as_ref().is_some_and(|batch| batch.records() == 0) {
                true => Evidence::default(),
                false => {
                    let entities: Vec<_> = self.pack.entities_for(&self.shard.stream).collect();
                    let follows = self.draft.is_some();
                    let columns = columns.clone();
                    match &related {
                        None => Evidence::of(batch, columns, &output, decoded, &entities, follows),
                        Some(related) => {
                            let rows =
                                self.pipeline.normalise(related, self.shard.id, 0, *ingested_at)?;
                            Evidence::of(related, columns, &rows, None, &entities, follows)
                        }
                    }
                }
            };
        self.services.work.charge_cpu(tenant, begun.elapsed());
        Ok(Box::new(Checked {
            output,
            fetched,
            evidence,
            midnights,
            key_fault,
            misses_forecast,
            has_stubs,
            by: self,
        }))
    }
}
