//! Makes the rows of child tables from the records that their parents accept.
//!
//! An **element** is one value of a list in the parent's record. Each record also gives a **head**,
//! which has the parent's version and the list's length, and never becomes a row.
//!
//! Each element is validated like a record of its own. It takes its address, version and scope from
//! the parent's row, and follows a head by which the merge orders it. Counts, quality results and
//! dead letters remain those of records: an invalid element has no row and rejects its record for
//! the child, whose other elements still replace the earlier ones.
//!
//! Rows can be thousands of times larger than their records. A batch whose child rows weigh more than
//! [`MAX_WEIGHT`] is validated piece by piece and keeps only their counts. Whoever needs the rows
//! validates its [portions](super::PipelineOutput::portions) again, one at a time.

mod documents;

use std::collections::{BTreeMap, HashSet};
use std::ops::Range;
use std::sync::Arc;

use arrow::compute::take;
use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use arrow_array::{
    Array as _, ArrayRef, BinaryViewArray, FixedSizeBinaryArray, Int64Array, RecordBatch,
    StringArray, TimestampMicrosecondArray, UInt32Array, new_null_array,
};
use arrow_schema::ArrowError;
use lakewright_catalog::records::EntityCounts;
use lakewright_proto::RecordOperation;
use lakewright_storage::keyindex::NameColumns;
use lakewright_storage::pack::{Entity, FieldSource};
use lakewright_storage::parquet::repeated;
use lakewright_storage::silver::{HEAD_ORIGIN, ListHead, element_key};

use self::documents::{Documents, Expansion, Parent, Place};
use super::batch::Pipeline;
use super::bronze::Input;
use super::entity::{Identity, ValidatedBatch, id_texts};
use super::scan::names::fold_name;
use super::scanned::Records;
use super::verdict::ids;
use super::verdict::missing_columns::names;
use super::verdict::reject::Reject;
use super::verdict::row_state::RowState;
use super::{Context, EntityBatch};

/// The system columns that an element has of its own.
const OWN_COLUMNS: [&str; 2] = ["_flags", "_extra"];

/// The most bytes of child rows that a batch keeps, unless they belong to one record.
const MAX_WEIGHT: usize = 16 << 20;

/// The size of the child rows of each record of a batch.
pub(super) struct Weights {
    each: Vec<usize>,
    pub total: usize,
}

impl Weights {
    pub fn new(records: usize) -> Self {
        Self { each: vec![0; records], total: 0 }
    }

    /// Returns whether the batch cannot keep its child rows.
    pub fn is_excessive(&self) -> bool {
        self.total > MAX_WEIGHT && self.each.len() > 1
    }

    /// Divides an excessive batch into parts that are not.
    pub fn portions(&self) -> Vec<Range<usize>> {
        let mut portions = Vec::<Range<usize>>::new();
        let mut sum = 0;
        for (row, weight) in self.each.iter().enumerate().filter(|_| self.is_excessive()) {
            sum += weight;
            match portions.last_mut().filter(|_| sum <= MAX_WEIGHT) {
                Some(last) => last.end += 1,
                None => {
                    portions.push(row..row + 1);
                    sum = *weight;
                }
            }
        }
        portions
    }
}

/// What the validation of a child has found so far.
struct Progress<'a> {
    root: &'a ValidatedBatch,
    /// The record of each of the parent's rows.
    records: Vec<usize>,
    state: RowState,
    skipped: &'a mut HashSet<Place>,
}

/// A child entity.
pub(super) struct Child {
    pub entity: Entity,
    expansion: Expansion,
    /// Validates the documents of the elements.
    reader: Pipeline,
}

/// The heads and elements of a batch, in the order of the merge.
#[derive(Default)]
struct Layout {
    /// The row of each one's parent.
    parents: Vec<u32>,
    /// Its row among the accepted elements. A head has none.
    elements: Vec<Option<u32>>,
    /// The name from which its ID is derived.
    names: Vec<String>,
    content_hash: Vec<u128>,
}

/// Validates the children of a root entity. Each comes after its parent.
pub(super) fn check<'a>(
    children: &'a [Child],
    root: &ValidatedBatch,
    records: &Records<'_>,
    weights: &mut Weights,
) -> Result<Vec<(&'a Entity, ValidatedBatch)>, ArrowError> {
    let mut checked = Vec::new();
    let none = HashSet::new();
    let mut rejected: BTreeMap<&str, HashSet<Place>> = BTreeMap::new();
    for child in children.iter().filter(|child| child.entity.root().name() == root.batch.entity) {
        let outer = child.entity.list().and_then(|list| rejected.get(list.parent.name()));
        let mut skipped = outer.unwrap_or(&none).clone();
        checked.push((&child.entity, child.check(root, records, &mut skipped, weights)?));
        rejected.insert(child.entity.name(), skipped);
    }
    Ok(checked)
}

fn input(payload: BinaryViewArray, is_lossy: Vec<bool>) -> Input {
    let count = payload.len();
    Input {
        shard: 0,
        offsets: Int64Array::from_iter_values(0..count as i64),
        ingested_at: TimestampMicrosecondArray::from_value(0, count).with_timezone("UTC"),
        payload: payload.into(),
        format: repeated("json", count),
        is_lossy,
        location: None,
        keys: None,
        versions: None,
        event_time: None,
        operations: None,
        request_id: None,
    }
}

impl Child {
    /// Returns `None` unless the entity has a parent.
    pub fn new(entity: &Entity, pack: &str, context: &Context) -> Option<Self> {
        let mut elements = entity.of_elements()?;
        let expansion = Expansion::new(&entity.list()?.each, &mut elements);
        let reader = Pipeline::of(std::iter::once(&elements), pack, context.clone());
        Some(Self { entity: entity.clone(), expansion, reader })
    }

    /// Returns whether a record comes from a table without the list's column.
    fn keeps_list(&self, r: &Records<'_>, row: usize) -> bool {
        let format = r.format.value(row);
        format != "json"
            && !self.entity.missing_is_null()
            && !names(format, r.json.value(row)).contains(&fold_name(self.expansion.field()))
    }

    /// Leaves out the elements within the `skipped` ones, and adds those that it rejects.
    fn check(
        &self,
        root: &ValidatedBatch,
        r: &Records<'_>,
        skipped: &mut HashSet<Place>,
        weights: &mut Weights,
    ) -> Result<ValidatedBatch, ArrowError> {
        let is_other = |row: usize| root.state.is_rejected(row) || root.state.is_absent(row);
        let records: Vec<usize> = (0..r.json.len()).filter(|row| !is_other(*row)).collect();
        let count = records.len();
        let mut progress = Progress { root, records, state: RowState::default(), skipped };
        progress.state.exclude((0..r.json.len()).map(is_other).collect());
        let mut documents = Documents::default();
        let mut earlier: Option<EntityBatch> = None;
        let mut first = 0;
        for at in 0..count {
            if documents.weight > MAX_WEIGHT {
                let full = std::mem::take(&mut documents);
                let piece = self.check_piece(&mut progress, r, first..at, full)?;
                earlier = Some(piece.without_rows(earlier));
                first = at;
            }
            if root.batch.operations[at] != RecordOperation::Upsert {
                continue;
            }
            let row = progress.records[at];
            let before = documents.weight;
            let parent = Parent {
                row: at as u32,
                key: root.keys.value(row),
                json: r.json.value(row),
                is_lossy: r.is_lossy[row],
            };
            if let Some(fault) = self.expansion.expand(&parent, progress.skipped, &mut documents) {
                progress.state.reject(row, fault);
            }
            weights.each[row] += documents.weight - before;
            weights.total += documents.weight - before;
        }
        let mut batch = self.check_piece(&mut progress, r, first..count, documents)?;
        if weights.is_excessive() {
            batch = batch.without_rows(earlier);
        }
        Ok(ValidatedBatch { batch, state: progress.state, keys: root.keys.clone(), plain: 0 })
    }

    /// Validates the documents of some of the parent's rows.
    fn check_piece(
        &self,
        progress: &mut Progress<'_>,
        r: &Records<'_>,
        parents: Range<usize>,
        mut documents: Documents,
    ) -> Result<EntityBatch, ArrowError> {
        let Progress { root, records, state, skipped } = progress;
        let is_lossy = documents.places.iter().map(|place| r.is_lossy[records[place[0] as usize]]);
        let elements = input(documents.texts.finish(), is_lossy.collect());
        let elements = self.reader.check_only_entity(&elements)?;
        let mut lengths = vec![0; parents.len()];
        for (number, place) in documents.places.into_iter().enumerate() {
            let row = records[place[0] as usize];
            elements.state.failed.of(number).for_each(|name| state.failed.add(row, name));
            elements.state.warnings.of(number).for_each(|name| state.warnings.add(row, name));
            match elements.state.rejects().get(&number) {
                None => lengths[place[0] as usize - parents.start] += 1,
                Some(reject) => {
                    let detail = format!("{}: {}", self.expansion.describe(&place), reject.detail);
                    state.reject(row, Reject { detail, ..reject.clone() });
                    skipped.insert(place);
                }
            }
        }
        state.failed.sort_and_dedup();
        state.warnings.sort_and_dedup();

        let mut layout = Layout::default();
        let mut counts = EntityCounts::default();
        let mut next = 0;
        let mut rejected_heads = Vec::new();
        for (at, length) in parents.zip(lengths) {
            let row = records[at];
            let key = root.keys.value(row);
            let is_accepted = !state.is_rejected(row);
            if is_accepted {
                counts.accepted += 1;
                counts.flagged += u64::from(state.failed.has(row));
                counts.warned += u64::from(state.warnings.has(row));
            } else {
                counts.rejected += 1;
                rejected_heads.push(layout.parents.len());
            }
            let known_length = (length > 0 || !self.keeps_list(r, row)).then_some(length);
            let head = ListHead { length: known_length, is_accepted };
            layout.push(at as u32, None, element_key(key, None), head.into());
            for number in 0..length {
                let hash = elements.batch.content_hash[next as usize];
                layout.push(at as u32, Some(next), element_key(key, Some(number)), hash);
                next += 1;
            }
        }
        let mut batch =
            EntityBatch { counts, ..self.assemble(layout, &root.batch, elements.batch)? };
        let offsets = batch.rows["_address_offset"].as_primitive::<Int64Type>();
        let names = NameColumns::of(&batch.rows);
        let identity =
            |row| Identity::at(row, offsets, &batch.keys, &batch.versions, names.name(row));
        batch.rejected = rejected_heads.into_iter().filter_map(identity).collect();
        Ok(batch)
    }

    /// Combines the columns of the elements with the system columns of their parents.
    fn assemble(
        &self,
        layout: Layout,
        parent: &EntityBatch,
        elements: EntityBatch,
    ) -> Result<EntityBatch, ArrowError> {
        let Layout { parents, elements: element_rows, names, content_hash } = layout;
        let parents = UInt32Array::from(parents);
        let element_rows = UInt32Array::from(element_rows);
        let of_parent = |name: &str| take(&parent.rows[name], &parents, None);
        let scopes = of_parent("_key_scope")?;
        let names = StringArray::from(names);
        let tenant = self.reader.context.tenant;
        let entity = self.entity.name();
        let keys = ids::of(tenant, entity, "", Some(scopes.as_string::<i32>()), &names)?;
        let is_id = |name: &str| {
            let mut fields = self.entity.fields().iter();
            fields.any(|def| def.name == name && matches!(def.source, FieldSource::Id))
        };
        let system = parent.rows.schema_ref().index_of("_extra")?;
        let mut columns: Vec<ArrayRef> = Vec::new();
        for (at, field) in elements.rows.schema_ref().fields().iter().enumerate() {
            let name = field.name().as_str();
            let values = elements.rows.column(at);
            columns.push(match name {
                "_source_key" => {
                    let heads = parent.rows[name].as_string::<i32>();
                    let key = |row: usize| match element_rows.is_valid(row) {
                        true => names.value(row),
                        false => heads.value(parents.value(row) as usize),
                    };
                    Arc::new(StringArray::from_iter_values((0..element_rows.len()).map(key)))
                }
                "_origin" => {
                    let origins =
                        element_rows.iter().map(|row| row.map_or(HEAD_ORIGIN, |_| "source"));
                    Arc::new(StringArray::from_iter_values(origins))
                }
                _ if at <= system && !OWN_COLUMNS.contains(&name) => of_parent(name)?,
                _ if values.is_empty() => new_null_array(field.data_type(), element_rows.len()),
                "_extra" => {
                    let extras = take(values, &element_rows, None)?;
                    let extras = extras.as_string::<i32>().iter();
                    let extras = extras.map(|all| all.map(|all| self.expansion.own_fields(all)));
                    Arc::new(extras.collect::<StringArray>())
                }
                _ if is_id(name) => id_texts(&keys),
                _ => take(values, &element_rows, None)?,
            });
        }
        let rows = RecordBatch::try_new(elements.rows.schema(), columns)?;
        Ok(EntityBatch {
            versions: rows["_version"].as_primitive::<Int64Type>().clone(),
            operations: parents.values().iter().map(|at| parent.operations[*at as usize]).collect(),
            rows,
            keys,
            content_hash,
            ..elements
        })
    }
}

impl EntityBatch {
    /// Keeps only the counts and the profile of a child's batch, and adds those of an `earlier` one.
    pub(super) fn without_rows(mut self, earlier: Option<Self>) -> Self {
        if let Some(earlier) = earlier {
            self.counts.add(&earlier.counts);
            self.profile.add(&earlier.profile);
        }
        Self {
            rows: RecordBatch::new_empty(self.rows.schema()),
            keys: FixedSizeBinaryArray::new_null(self.keys.value_length(), 0),
            versions: Int64Array::new_null(0),
            operations: Vec::new(),
            content_hash: Vec::new(),
            ..self
        }
    }
}

impl Layout {
    fn push(&mut self, parent: u32, element: Option<u32>, name: String, hash: u128) {
        self.parents.push(parent);
        self.elements.push(element);
        self.names.push(name);
        self.content_hash.push(hash);
    }
}
