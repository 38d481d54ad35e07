//! Compares an inferred entity with the values of a batch.

use std::borrow::Cow;
use std::collections::{BTreeSet, HashSet};

use arrow_array::cast::AsArray as _;
use arrow_array::{Array as _, BinaryViewArray, RecordBatch};
use lakewright_connector::schema::SourceColumn;
use lakewright_connector::{DeclaredColumn, DeclaredType, PayloadFormat, RawBatch};
use lakewright_proto::RecordOperation;
use lakewright_storage::pack::{Entity, FieldDef, FieldSource, FieldType, Path};

use super::{Evidence, Presence, Subject, path_of, sample};
use crate::packs::infer::nested::{Nesting, Survey};
use crate::packs::infer::stored::Stored;
use crate::packs::infer::types::{field_of, widen_columns};
use crate::packs::infer::{Ambiguity, Field, FormatHints, Inference, Kind, Table, entities};
use crate::pipeline::{EntityBatch, PipelineOutput};

/// The values that an alert quotes for one column.
const SHOWN_VALUES: usize = 3;
/// Fields beyond this number stay in `_extra`, because each new column causes a rebuild.
const MAX_COLUMNS: usize = 1_600;

impl Evidence {
    /// Examines a validated batch. `columns` are those that the reader declares for its stream.
    /// Values are examined only if an entity `follows` the source.
    pub fn of(
        batch: &RawBatch,
        mut columns: Vec<SourceColumn>,
        output: &PipelineOutput,
        decoded: Option<RecordBatch>,
        entities: &[&Entity],
        follows: bool,
    ) -> Self {
        let operations = batch.operation.as_deref().unwrap_or_default();
        if operations.contains(&RecordOperation::Absent) {
            return Self::default();
        }
        let is_of_stream = !columns.is_empty();
        let is_untyped = matches!(batch.format, PayloadFormat::Csv(_) | PayloadFormat::SheetJson);
        if !is_of_stream && !is_untyped {
            columns = batch.columns.iter().cloned().map(SourceColumn::from).collect();
        }
        let is_inferred = entities.iter().any(|entity| entity.is_inferred());
        let failures = if follows || is_inferred || !columns.is_empty() {
            failures(output)
        } else {
            BTreeSet::new()
        };
        let has_extra = |entity: &EntityBatch| {
            entity
                .rows
                .column_by_name("_extra")
                .is_some_and(|extra| extra.null_count() < extra.len())
        };
        let is_suspect = !failures.is_empty() || output.entities.iter().any(has_extra);
        let observed = (follows && (is_suspect || is_untyped || !is_of_stream)).then(|| {
            let mut inference = Inference::default();
            let declared: Vec<DeclaredColumn> = columns.iter().map(|c| c.column.clone()).collect();
            inference.columns.declare(&declared);
            // An oversize record has a decoded row but no payload.
            let decoded = decoded.filter(|_| !is_suspect && batch.oversize.is_empty());
            let payload = match decoded.and_then(|all| sample::rows(entities, &all, is_untyped)) {
                Some(rows) => {
                    let records = rows.iter().map(|row| batch.payload.record(*row as usize));
                    BinaryViewArray::from_iter_values(records).into()
                }
                None => batch.payload.clone(),
            };
            inference.take_with(&RawBatch { payload, ..batch.clone() }, |_, _, _| {});
            inference.finish("", FormatHints::default())
        });
        let has_accepted =
            output.counts.accepted > 0 || failures.iter().any(|label| label.starts_with("type:"));
        let is_schemaless = batch.format == PayloadFormat::Json && columns.is_empty();
        let presence =
            if is_schemaless { Presence::of(entities, output) } else { Presence::default() };
        let survey = |entity: &&Entity| {
            let mut survey = Survey::new(entity.decisions().nested);
            (follows && entity.follows() && survey.is_needed()).then(|| {
                survey.take(batch);
                (entity.table().to_owned(), survey)
            })
        };
        Self {
            columns,
            is_of_stream,
            observed,
            nested: entities.iter().filter_map(survey).collect(),
            presence,
            failures,
            has_accepted,
            was_altered: false,
        }
    }

    /// Returns whether the batch shows nothing besides its declared columns and its fields.
    pub fn is_plain(&self) -> bool {
        self.observed.is_none() && self.failures.is_empty() && self.nested.is_empty()
    }

    /// Returns whether validation set some value of a column to null.
    fn has_nulled(&self, def: &FieldDef) -> bool {
        let mut ways = path_of(def).into_iter().flat_map(Path::alternatives);
        self.failures.contains(&format!("unreadable:{}", def.display_name()))
            || ways
                .any(|way| self.failures.contains(&format!("type_mismatch:{}", way.primary_text())))
    }

    /// Returns whether some value of a column became null or caused a rejection.
    pub(super) fn has_failed(&self, def: &FieldDef) -> bool {
        self.has_nulled(def) || self.failures.contains(&format!("type:{}", def.display_name()))
    }
}

fn failures(output: &PipelineOutput) -> BTreeSet<String> {
    let lists = output.quality.column_by_name("failed_rules").and_then(|c| c.as_list_opt::<i32>());
    let Some(lists) = lists else { return BTreeSet::new() };
    let entities = output.quality["entity"].as_string::<i32>();
    let ends = lists.value_offsets();
    let labels = lists.values().as_string::<i32>();
    let mut distinct = BTreeSet::new();
    for row in (0..lists.len()).filter(|row| ends[*row] < ends[row + 1]) {
        // A child can have columns with the names of its parent's.
        if output.lists.iter().all(|list| list.entity != entities.value(row)) {
            distinct.extend((ends[row]..ends[row + 1]).map(|at| labels.value(at as usize)));
        }
    }
    let is_of_type = |label: &&str| {
        matches!(
            label.split_once(':'),
            Some(("unreadable" | "no_value" | "type" | "type_mismatch", _))
        )
    };
    distinct.into_iter().filter(is_of_type).map(str::to_owned).collect()
}

/// Names the values that turn a typed column into text.
fn text_cause(def: &FieldDef, field: &Field) -> Option<String> {
    let texts = field.misfits(def).into_iter().filter(|(_, kind)| *kind == Kind::Text);
    let values: Vec<String> =
        texts.take(SHOWN_VALUES).map(|(text, _)| format!("{text:?}")).collect();
    (!values.is_empty()).then(|| {
        format!(
            "{} is text because of {} (changing its type back drops such values)",
            def.name,
            values.join(", ")
        )
    })
}

impl Subject<'_> {
    /// Makes one kind of change to the draft, since each affects how the next is decided.
    pub(super) fn compare_observed(&mut self) -> Result<(), String> {
        let entity = self.entity;
        let evidence = self.evidence;
        let Some((draft, observed)) = self.draft.as_ref().zip(evidence.observed.as_ref()) else {
            return Ok(());
        };
        let mut edited = draft.entity(entity.table()).map_err(|e| e.message)?.clone();
        let mut table = Table { name: entity.table().to_owned(), ..observed.clone() };
        table.learn_from(entity, true);
        let observed = &table.clone();
        let mut added = table.new_fields(entity);
        let has_alias = |def: &FieldDef| !def.aliases.is_empty();
        let may_have_alias = !added.is_empty() && entity.fields().iter().any(has_alias);
        added.retain(|field| self.is_wanted(field, table.records));
        let has_ids = evidence.columns.iter().any(|column| column.id.is_some());
        // A batch that is rejected entirely is more likely misplaced than a new schema.
        if (may_have_alias || !added.is_empty()) && !has_ids && self.respell(&table)?
            || !evidence.has_accepted
        {
            return Ok(());
        }
        for def in entity.fields() {
            let Some(field) = field_of(def, observed, entity) else { continue };
            if !self.may_widen(def, field, observed)? {
                table.fields.retain(|other| other.from != field.from);
            } else if evidence.has_failed(def) && field.needs_float(def.kind) {
                self.widen(def, Kind::Float)?;
                self.review.changes.push(format!(
                    "{} is now approximate because a value has more places than its decimal type \
                     (a type with more places makes it exact again)",
                    def.name
                ));
                return Ok(());
            }
        }
        let mut changes = widen_columns(&mut edited, &table, entity).map_err(|(fault, _)| {
            format!("{fault}, so correct the files or change the column's `format`")
        })?;
        if !changes.is_empty() {
            let cause = |def: &FieldDef| text_cause(def, field_of(def, &table, entity)?);
            changes.extend(entity.fields().iter().filter_map(cause));
        }
        added.truncate(MAX_COLUMNS.saturating_sub(entity.fields().len()));
        added.iter_mut().for_each(Field::allow_for_unsampled);
        added.iter_mut().for_each(|field| field.use_native_type(None));
        if !added.is_empty() {
            let names: Vec<&str> = added.iter().map(|field| field.name.as_str()).collect();
            let change = format!("new columns: {}", names.join(", "));
            edited.fields.extend(added.iter().map(entities::column));
            changes.push(change);
        }
        if !changes.is_empty() {
            self.edit(|entity| *entity = edited)?;
            self.review.changes.append(&mut changes);
        }
        Ok(())
    }

    /// Adapts the columns and child tables that hold the entity's nested data.
    pub(super) fn compare_nested(&mut self) -> Result<(), String> {
        let table = self.entity.table();
        let evidence = self.evidence;
        let survey = evidence.nested.iter().find(|(of, _)| of == table && evidence.has_accepted);
        let Some((draft, (_, survey))) = self.draft.as_deref().zip(survey) else { return Ok(()) };
        let mut taken = HashSet::new();
        let mut nesting = Nesting::new(draft.clone(), &mut taken, true);
        nesting.apply(table, survey)?;
        self.draft = Some(Cow::Owned(nesting.draft));
        self.review.changes.append(&mut nesting.notices);
        Ok(())
    }

    /// Returns whether an unmapped field becomes a column.
    fn is_wanted(&self, field: &Field, records: u64) -> bool {
        let is_dropped = |name: &String| self.is_known(name) && !self.is_read(name);
        let columns = &self.review.schema.columns;
        let is_wanted = match columns.iter().find(|column| column.name == field.from) {
            Some(column) => !column.former.iter().any(is_dropped),
            // A database's log has columns that no longer exist, and a null has no type.
            None => columns.iter().all(|column| column.id.is_none()) && field.nulls < records,
        };
        is_wanted && !self.is_known(&field.from) && !self.is_read(&field.from)
    }

    /// Matches the fields with the columns by other names. Returns whether that changed the draft.
    fn respell(&mut self, table: &Table) -> Result<bool, String> {
        let Some(draft) = &self.draft else { return Ok(false) };
        let files = draft.write(&[]).map_err(|e| e.message)?;
        let mut stored = Stored::new(files, &table.name, None).map_err(|e| e.message)?;
        let names: Vec<String> = table.fields.iter().map(|field| field.from.clone()).collect();
        let mut changes = stored.respell(&names).map_err(|e| e.message)?;
        changes.extend(stored.separate_aliases(&names).map_err(|e| e.message)?);
        if changes.is_empty() {
            return Ok(false);
        }
        self.draft = Some(Cow::Owned(stored.draft().map_err(|e| e.message)?));
        self.review.changes.append(&mut changes);
        Ok(true)
    }

    /// Returns whether the values of `field` decide a column's type.
    fn may_widen(&self, def: &FieldDef, field: &Field, table: &Table) -> Result<bool, String> {
        let evidence = self.evidence;
        let has_failed = self.evidence.has_failed(def);
        if self.is_settled(def) {
            return Ok(false);
        }
        let declared = evidence.columns.iter().find(|source| source.column.name == field.from);
        if let Some(source) = declared.filter(|_| evidence.is_of_stream) {
            use DeclaredType::{Date, Decimal, Integer, Timestamp};
            // A declared type is not guessed again, but the column may not hold all of its values.
            // A tap's `number` is left alone, or one stray quotient would make its amounts inexact.
            let is_open = matches!(source.column.declared, Decimal(_) | Integer | Date | Timestamp);
            return Ok(has_failed && (is_open || field.has_non_finite()));
        }
        let ambiguous = table.ambiguities.iter().find_map(|ambiguity| match ambiguity {
            Ambiguity::DecimalSeparator(name, value) if *name == field.from => Some(value),
            _ => None,
        });
        match ambiguous {
            Some(value) if has_failed => Err(format!(
                "{value:?} has an ambiguous separator, so column {} needs `format: '1,234.56'` or \
                 `format: '1.234,56'`, and a type that holds the value",
                self.name(def)
            )),
            Some(_) => Ok(false),
            None => {
                // The pipeline drops trailing zeros and floating-point noise by itself.
                let fits = matches!(def.kind, FieldType::Decimal { .. })
                    && matches!(field.kind, Kind::Decimal(..) | Kind::Float)
                    && field.format.is_none()
                    && matches!(&def.source, FieldSource::Path(_, transform) if transform.format.is_none());
                Ok(has_failed || !fits)
            }
        }
    }

    /// Reports the values that become null although the pack needs no change.
    pub(super) fn report_nulls(&mut self) {
        let entity = self.entity;
        let evidence = self.evidence;
        if self.draft.is_none() && !entity.is_inferred() && !evidence.is_of_stream {
            return;
        }
        for def in entity.fields() {
            if evidence.has_nulled(def) {
                let message = format!(
                    "values that do not fit the type of {} are stored as null, and `_flags` marks \
                     their rows; change the type to restore them from Bronze",
                    self.name(def)
                );
                self.notice("values_unreadable", message);
            }
        }
    }
}
