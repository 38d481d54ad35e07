//! Processes a batch: scans the records once, validates them for each entity and counts outcomes.

use std::collections::BTreeMap;
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use arrow_array::{Array, RecordBatch};
use arrow_schema::{ArrowError, SchemaRef};
use lakewright_connector::RawBatch;
use lakewright_proto::{ConnectorId, Error, ErrorCode, RunId, ShardId, TenantId};
use lakewright_storage::pack::{Entity, FieldSource, KeyScope, Pack, Path};
use lakewright_storage::parquet::{Pages, view_schema};
use lakewright_storage::records::MIN_COLUMN_RECORDS;
use lakewright_storage::table::schemas::PAYLOAD;
use lakewright_storage::table::{StreamCounts, schemas};
use parking_lot::Mutex;

use super::bronze::Input;
use super::entity::ValidatedBatch;
use super::keys::KeyRule;
use super::lists::{self, Child, Weights};
use super::paths::{formatted_paths, json_paths, paths};
use super::scan::layout::Layout;
use super::scan::null_words::TypedFields;
use super::scan::{Decoded, Scanner};
use super::scanned::Records;
use super::values::unnamed_fields::Extra;
use super::verdict::outputs::{BatchOrigin, DeadLetters, Payload};
use super::verdict::reject::{Reason, Reject};
use super::{EntityBatch, bronze, entity, scan, verdict};

/// The [growth](Pipeline::growth) that is assumed of a pack with child tables at first, and at most.
const FIRST_GROWTH: usize = 8;
const MAX_GROWTH: usize = 64;

/// The origin of the records being validated.
#[derive(Clone, Debug)]
pub struct Context {
    /// The tenant.
    pub tenant: TenantId,
    /// The connector.
    pub connector: ConnectorId,
    /// The run.
    pub run: RunId,
    /// The default key scope.
    pub key_scope: String,
    /// Whether `key_scope` is configured explicitly, in which case it prefixes record scopes.
    pub key_scope_is_explicit: bool,
    /// The default record version.
    pub scan: i64,
}

/// The result of processing a batch.
#[derive(Debug)]
pub struct PipelineOutput {
    /// One row per record, with member columns if the records stay columns.
    pub bronze: RecordBatch,
    /// The compressed payloads, unless the rows have member columns or were read from Bronze.
    pub payload: Option<Arc<Pages>>,
    /// Accepted rows, entity by entity.
    pub entities: Vec<EntityBatch>,
    /// The heads and elements for the child tables of those entities. They have only counts if the
    /// batch has `portions`.
    pub lists: Vec<EntityBatch>,
    /// The approximate size of those rows.
    pub list_bytes: usize,
    /// If they are too large to keep, ranges of `bronze` that can be validated with their rows.
    pub portions: Vec<Range<usize>>,
    /// One row per record and entity.
    pub quality: RecordBatch,
    /// One row per rejected record and entity.
    pub dead_letters: RecordBatch,
    /// Counted before anything is written.
    pub counts: StreamCounts,
    /// The pack's fields as the source has them, until they are compared with their types. Rows from Bronze
    /// have them only if one is rejected.
    pub decoded: Option<RecordBatch>,
    /// Whether the records were decoded without parsing JSON.
    pub is_columnar: bool,
    /// The indexes of the entities whose keys must be checked for repeats.
    pub unchecked_keys: Vec<usize>,
}

impl PipelineOutput {
    /// Returns the batch of every table, including child tables.
    pub fn batches(&self) -> impl Iterator<Item = &EntityBatch> {
        self.entities.iter().chain(&self.lists)
    }

    /// Returns the Bronze rows of each portion.
    pub fn portion_rows(&self) -> impl DoubleEndedIterator<Item = RecordBatch> + '_ {
        self.portions.iter().map(|rows| self.bronze.slice(rows.start, rows.len()))
    }

    /// Like [`Self::batches`], but consumes the output.
    pub fn into_batches(self) -> impl Iterator<Item = EntityBatch> {
        self.entities.into_iter().chain(self.lists)
    }
}

struct Target {
    entity: Entity,
    key: KeyRule,
    schema: SchemaRef,
    extra: Mutex<Extra>,
}

/// Validates one stream's records with one pack version.
pub struct Pipeline {
    pub(super) context: Context,
    pack: String,
    targets: Vec<Target>,
    children: Vec<Child>,
    growth: AtomicUsize,
    projection: SchemaRef,
    layout: Layout,
    typed: TypedFields,
    /// Whether new records are [lossy](bronze), because a node of release 1.1 may read them.
    pub(crate) is_lossy: bool,
    /// Whether the source's keys are row positions in files.
    pub(crate) has_positional_keys: bool,
}

fn stores_payload(entity: &Entity) -> bool {
    entity.fields().iter().any(|field| matches!(field.source, FieldSource::Payload))
}

pub(super) fn internal_error(e: ArrowError) -> Error {
    Error::new(ErrorCode::Internal, format!("record validation failed: {e}")).caused_by(&e)
}

impl Pipeline {
    /// Creates a pipeline for the entities that consume `stream`.
    pub fn new(pack: &Pack, stream: &str, context: Context) -> Result<Self, Error> {
        let child = |entity: &Entity| Child::new(entity, pack.hash(), &context);
        let children = pack.readers_of(stream).filter_map(child).collect();
        Ok(Self { children, ..Self::of(pack.entities_for(stream), pack.hash(), context) })
    }

    pub(super) fn of<'a>(
        entities: impl Iterator<Item = &'a Entity>,
        pack: &str,
        context: Context,
    ) -> Self {
        let targets: Vec<Target> = entities
            .map(|e| Target {
                schema: view_schema(&e.silver_schema(), |f| f.metadata().contains_key(PAYLOAD)),
                extra: Mutex::new(Extra::new(e)),
                key: KeyRule::typed(e, &[]),
                entity: e.clone(),
            })
            .collect();
        let projection =
            scan::projection::projection(targets.iter().flat_map(|t| paths(&t.entity)));
        let mut layout =
            Layout::new(&projection, targets.iter().flat_map(|t| json_paths(&t.entity)));
        let referenced: Vec<String> = targets
            .iter()
            .flat_map(|t| paths(&t.entity))
            .flat_map(Path::alternatives)
            .map(Path::primary_text)
            .collect();
        for path in targets
            .iter()
            .flat_map(|t| formatted_paths(&t.entity))
            .flat_map(Path::alternatives)
            .map(Path::primary_text)
        {
            // Other users of the path would read the marker as part of the value.
            if referenced.iter().filter(|other| **other == path).count() == 1 {
                layout.mark_numbers(&path);
            }
        }
        Self {
            context,
            pack: pack.to_owned(),
            typed: TypedFields::of(targets.iter().map(|target| &target.entity)),
            is_lossy: false,
            targets,
            children: Vec::new(),
            growth: AtomicUsize::new(FIRST_GROWTH),
            projection,
            layout,
            has_positional_keys: false,
        }
    }

    /// Replaces the key rules, which are initially those of new tables.
    pub fn set_key_rules<E>(
        &mut self,
        of: impl Fn(&Entity) -> Result<KeyRule, E>,
    ) -> Result<(), E> {
        self.targets.iter_mut().try_for_each(|t| of(&t.entity).map(|rule| t.key = rule))
    }

    /// Returns the pack version.
    pub fn pack_hash(&self) -> &str {
        &self.pack
    }

    /// Returns whether the pack makes child tables of the stream's lists.
    pub fn has_lists(&self) -> bool {
        !self.children.is_empty()
    }

    /// Returns how many times larger recent batches became with their child rows.
    pub fn growth(&self) -> usize {
        if self.has_lists() { self.growth.load(Ordering::Relaxed) } else { 1 }
    }

    /// Visits the rows of an output's child tables, even if it could not keep them.
    pub(super) fn visit_lists(
        &self,
        output: &PipelineOutput,
        mut visit: impl FnMut(&EntityBatch) -> Result<(), ArrowError>,
    ) -> Result<(), ArrowError> {
        for rows in output.portion_rows() {
            let portion = self.normalise_bronze(&rows);
            let portion = portion.map_err(|e| ArrowError::ExternalError(Box::new(e)))?;
            portion.lists.iter().try_for_each(&mut visit)?;
        }
        output.lists.iter().try_for_each(visit)
    }

    /// Returns whether any entity identifies records by their location.
    pub fn has_location_keys(&self) -> bool {
        self.entities().any(Entity::is_per_record)
    }

    /// Returns whether the shard must check any key for repeats.
    pub fn has_unchecked_keys(&self) -> bool {
        self.targets.iter().any(|target| target.key.is_unchecked)
    }

    /// Returns whether any entity reads its key scope from records.
    pub fn has_scopes(&self) -> bool {
        self.targets.iter().any(|t| matches!(t.entity.scope(), KeyScope::Path(_)))
    }

    /// Validates a source batch, numbering its records from `first_offset`.
    pub fn normalise(
        &self,
        batch: &RawBatch,
        shard: ShardId,
        first_offset: u64,
        ingested_at: i64,
    ) -> Result<PipelineOutput, Error> {
        let mut input =
            bronze::from_source(batch, shard.0, first_offset, ingested_at, self.is_lossy);
        let mut pages = None;
        if !self.stores_columns(&input) {
            input.payload = input.payload.rendered().into();
            // Compress once, for Bronze and for every entity that stores the payload.
            pages = Some(Arc::new(Pages::of(&input.payload).map_err(Error::from)?));
        }
        let rows = bronze::to_rows(&input, &self.context).map_err(internal_error)?;
        let columnar = catch_unwind(AssertUnwindSafe(|| {
            self.decode_columns(batch, self.is_lossy).map(|decoded| {
                self.output(&input, rows.clone(), pages.as_ref(), ingested_at, decoded, true)
            })
        }));
        match columnar.unwrap_or(Err("validation panicked")) {
            Ok(output) => {
                tracing::debug!(%shard, records = batch.records(), "decoded a batch as columns");
                output.map_err(internal_error)
            }
            Err(reason) => {
                tracing::debug!(%shard, reason, "parsing a batch as JSON");
                self.check(&input, rows, pages.as_ref(), ingested_at)
            }
        }
    }

    /// Returns whether Bronze stores the records as columns, which a node of 1.1 cannot read.
    fn stores_columns(&self, input: &Input) -> bool {
        input.payload.columns().is_some()
            && input.payload.len() >= MIN_COLUMN_RECORDS
            && !self.is_lossy
            && !self.entities().any(stores_payload)
    }

    /// Returns the Bronze rows of a source batch without validating it.
    pub(crate) fn bronze_rows(
        &self,
        batch: &RawBatch,
        shard: ShardId,
        first_offset: u64,
    ) -> Result<RecordBatch, Error> {
        let input = bronze::from_source(batch, shard.0, first_offset, 0, self.is_lossy);
        bronze::to_rows(&input, &self.context).map_err(internal_error)
    }

    pub(super) fn decode_columns(
        &self,
        batch: &RawBatch,
        is_lossy: bool,
    ) -> Result<Decoded, &'static str> {
        if !self.children.is_empty() {
            return Err("the pack reads lists");
        }
        let typed = (!is_lossy).then_some(&self.typed);
        scan::columnar::decode(batch, &self.layout, &self.projection, typed, |shape, example| {
            self.targets.iter().any(|Target { entity, extra, .. }| {
                entity.is_per_record()
                    || stores_payload(entity)
                    || extra.lock().of(shape, example).is_some()
            })
        })
    }

    /// Revalidates Bronze rows, which must be from one shard and in offset order.
    pub fn normalise_bronze(&self, rows: &RecordBatch) -> Result<PipelineOutput, Error> {
        let input = bronze::from_rows(rows).map_err(internal_error)?;
        let checked_at = if input.ingested_at.is_empty() { 0 } else { input.ingested_at.value(0) };
        self.check(&input, rows.clone(), None, checked_at)
    }

    /// Validates Bronze rows that have yet to be written.
    pub(super) fn normalise_unwritten(&self, rows: RecordBatch) -> Result<PipelineOutput, Error> {
        let input = bronze::from_rows(&rows).map_err(internal_error)?;
        let payload = Arc::new(Pages::of(&input.payload).map_err(Error::from)?);
        let checked_at = input.ingested_at.values().first().copied().unwrap_or_default();
        self.check(&input, rows, Some(&payload), checked_at)
    }

    pub(crate) fn entities(&self) -> impl Iterator<Item = &Entity> {
        self.targets.iter().map(|target| &target.entity)
    }

    /// Returns the entities and their children.
    pub(super) fn readers(&self) -> impl Iterator<Item = &Entity> {
        self.entities().chain(self.children.iter().map(|child| &child.entity))
    }

    /// Validates records with a pipeline of one entity.
    pub(super) fn check_only_entity(&self, input: &Input) -> Result<ValidatedBatch, ArrowError> {
        let decoded = self.decode_json(input, BTreeMap::new())?;
        self.check_entity(&self.targets[0], &Records::of(input, &decoded, &self.layout))
    }

    fn check_entity(&self, of: &Target, r: &Records<'_>) -> Result<ValidatedBatch, ArrowError> {
        entity::check(&of.entity, &of.key, &of.schema, &self.context, &self.pack, &of.extra, r)
    }

    pub(super) fn key_scope(&self) -> &str {
        &self.context.key_scope
    }

    fn check(
        &self,
        input: &Input,
        bronze: RecordBatch,
        payload: Option<&Arc<Pages>>,
        checked_at: i64,
    ) -> Result<PipelineOutput, Error> {
        match self.check_all(input, bronze.clone(), payload, checked_at, BTreeMap::new()) {
            Ok(Ok(output)) => Ok(output),
            Ok(Err(e)) => Err(internal_error(e)),
            // Reject the records that cause the panic and validate the rest.
            Err(_) => {
                let poison = self.find_poison_records(&bronze, checked_at);
                match self.check_all(input, bronze, payload, checked_at, poison) {
                    Ok(output) => output.map_err(internal_error),
                    Err(why) => Err(Error::new(
                        ErrorCode::Internal,
                        format!("record validation panicked: {why}"),
                    )),
                }
            }
        }
    }

    fn check_all(
        &self,
        input: &Input,
        bronze: RecordBatch,
        payload: Option<&Arc<Pages>>,
        checked_at: i64,
        poison: BTreeMap<usize, Reject>,
    ) -> Result<Result<PipelineOutput, ArrowError>, String> {
        catch_unwind(AssertUnwindSafe(|| {
            self.output(input, bronze, payload, checked_at, self.decode_json(input, poison)?, false)
        }))
        .map_err(|p| crate::runtime::background::panic_text(&p))
    }

    /// Bisects the batch to find the records that cause a panic.
    fn find_poison_records(
        &self,
        bronze: &RecordBatch,
        checked_at: i64,
    ) -> BTreeMap<usize, Reject> {
        let mut out = BTreeMap::new();
        let mut spans = vec![(0, bronze.num_rows())];
        while let Some((from, n)) = spans.pop() {
            let rows = bronze.slice(from, n);
            let Ok(input) = bronze::from_rows(&rows) else { continue };
            match self.check_all(&input, rows, None, checked_at, BTreeMap::new()) {
                Err(why) if n == 1 => {
                    tracing::error!(row = from, why, "validation panicked on a record");
                    out.insert(
                        from,
                        Reject::new(
                            Reason::Internal,
                            format!("internal error during validation: {why}"),
                        ),
                    );
                }
                Err(_) => spans.extend([(from, n / 2), (from + n / 2, n - n / 2)]),
                Ok(_) => {}
            }
        }
        out
    }

    fn decode_json(
        &self,
        input: &Input,
        mut rejects: BTreeMap<usize, Reject>,
    ) -> Result<Decoded, ArrowError> {
        let mut texts = scan::json_text::records_for(input, &self.typed, &mut rejects);
        #[cfg(test)]
        super::tests::panic_on_poison(&texts.json);
        let mut scanner = Scanner::new(&self.layout);
        let mut scans = scanner.scan_all(&texts.json, &mut rejects);
        if !scanner.non_finite.is_empty() {
            texts.replace_non_finite(&scanner.non_finite, &input.is_lossy);
            scanner = Scanner::new(&self.layout);
            scans = scanner.scan_all(&texts.json, &mut rejects);
        }
        let Scanner { gather, captures, mismatches, .. } = scanner;
        let columns = gather.finish(&self.projection, scans.len())?;
        Ok(Decoded { columns, texts, scans, rejects, captures, mismatches })
    }

    pub(super) fn output(
        &self,
        input: &Input,
        bronze: RecordBatch,
        pages: Option<&Arc<Pages>>,
        checked_at: i64,
        mut decoded: Decoded,
        is_columnar: bool,
    ) -> Result<PipelineOutput, ArrowError> {
        let n = input.payload.len();
        // The scan rejects the empty payload of a stub, but a stub is not a dead letter.
        let is_erased = |row: &usize| input.format.value(*row) == bronze::ERASED;
        let erased: Vec<usize> = decoded.rejects.keys().copied().filter(is_erased).collect();
        decoded.rejects.retain(|row, _| !is_erased(row));
        let rejects = &decoded.rejects;
        let place = BatchOrigin {
            context: &self.context,
            pack: &self.pack,
            shard: input.shard,
            offsets: &input.offsets,
            checked_at,
        };
        let records = Records {
            is_uniform: is_columnar,
            pages: pages.filter(|_| decoded.texts.as_received),
            erased: &erased,
            ..Records::of(input, &decoded, &self.layout)
        };
        let bytes = input.payload.size() as u64;
        let is_new = pages.is_some() || input.payload.columns().is_some();
        let mut counts = StreamCounts { read: n as u64, bytes, ..StreamCounts::default() };
        let mut quality = Vec::new();
        let mut entities = Vec::new();
        let mut children = Vec::new();
        let mut dead = DeadLetters::default();
        let mut taken = vec![false; n];
        let mut weights = Weights::new(n);
        for target in &self.targets {
            let checked = self.check_entity(target, &records)?;
            quality.push(verdict::outputs::quality(&place, target.entity.name(), &checked)?);
            add_dead_letters(&mut dead, &place, target.entity.name(), &checked, input);
            let c = &checked.batch.counts;
            counts.accepted += c.accepted;
            counts.rejected += c.rejected;
            counts.flagged += c.flagged;
            counts.warned += c.warned;
            counts.plain += checked.plain;
            for (row, taken) in taken.iter_mut().enumerate() {
                *taken |= !checked.state.is_absent(row);
            }
            // The parent has counted the record as accepted.
            for (child, list) in lists::check(&self.children, &checked, &records, &mut weights)? {
                quality.push(verdict::outputs::quality(&place, child.name(), &list)?);
                add_dead_letters(&mut dead, &place, child.name(), &list, input);
                counts.rejected += list.batch.counts.rejected;
                counts.flagged += list.batch.counts.flagged;
                counts.warned += list.batch.counts.warned;
                children.push(list.batch);
            }
            entities.push(checked.batch);
        }
        if weights.is_excessive() {
            children = children.into_iter().map(|list| list.without_rows(None)).collect();
        }
        // It rises at once and falls slowly.
        let growth = 1 + weights.total.div_ceil(bytes.max(1) as usize);
        self.growth.store(growth.max(self.growth() / 2).min(MAX_GROWTH), Ordering::Relaxed);
        counts.unmapped = erased.len() as u64;
        if !self.targets.is_empty() && self.targets.iter().all(|t| t.entity.only().is_some()) {
            counts.unmapped = taken.iter().filter(|taken| !**taken).count() as u64;
        }
        if self.targets.is_empty() {
            // Malformed records become dead letters even if no entity consumes the stream.
            for (row, reject) in rejects {
                dead.add(&place, None, *row, None, reject, &payload(input, *row));
            }
            counts.rejected = rejects.len() as u64;
            counts.unmapped = (n - rejects.len()) as u64;
        }
        let quality = arrow::compute::concat_batches(&schemas::quality_results(), &quality)?;
        Ok(PipelineOutput {
            bronze,
            payload: pages.cloned(),
            entities,
            lists: children,
            list_bytes: weights.total,
            portions: weights.portions(),
            quality,
            dead_letters: dead.finish(&place)?,
            counts,
            decoded: (is_new || counts.rejected > 0).then_some(decoded.columns),
            is_columnar,
            unchecked_keys: (0..self.targets.len())
                .filter(|at| self.targets[*at].key.is_unchecked)
                .collect(),
        })
    }
}

fn payload(input: &Input, row: usize) -> Payload<'_> {
    let bytes = input.payload.record(row);
    let oversize =
        input.format.value(row).strip_prefix(bronze::OVERSIZE).and_then(|o| o.split_once(':'));
    Payload {
        length: oversize.and_then(|(n, _)| n.parse().ok()).unwrap_or(bytes.len() as u64),
        bytes,
        sha256: oversize.map(|(_, sha)| sha.to_owned()),
        location: input.location.as_ref().filter(|l| l.is_valid(row)).map(|l| l.value(row)),
    }
}

fn add_dead_letters(
    dead: &mut DeadLetters,
    place: &BatchOrigin<'_>,
    entity: &str,
    checked: &ValidatedBatch,
    input: &Input,
) {
    for (row, reject) in checked.state.rejects() {
        let key = checked.keys.is_valid(*row).then(|| checked.keys.value(*row));
        dead.add(place, Some(entity), *row, key, reject, &payload(input, *row));
    }
}
