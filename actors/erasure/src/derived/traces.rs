//! Finds the values that occur only in a person's Silver rows, and the columns that hold them.
//!
//! Such a **trace** may be a name, but also a town or a job title, so an equal value elsewhere
//! proves nothing. [`super::values`] weighs it by the lineage of its column.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use arrow::array::{BooleanArray, RecordBatch};
use arrow::compute::filter_record_batch;
use futures::{StreamExt as _, TryStreamExt as _};
use lakewright_actors::pipeline::subject::{ErasureKey, Subject, cells, fields, holds_values};
use lakewright_actors::services::Services;
use lakewright_actors::services::erased::pinned_packs;
use lakewright_catalog::records::{SubjectTerm, Table, TermScope};
use lakewright_proto::{Layer, TenantId};
use lakewright_query::marts::stored_table;
use lakewright_query::tables::LOAD_COLUMN;
use lakewright_storage::Result;
use lakewright_storage::pack::FieldSource;
use lakewright_storage::parquet::FileReader;
use lakewright_storage::table::adapt::rename;
use lakewright_storage::table::stored_schema::decode_schema;

use super::days::days;
use super::tables::input_name;
use crate::journal::Findings;
use crate::rewrite::{Found, concurrently};

/// Maximum values per request.
const MAX_TRACES: usize = 100_000;

/// Returns whether a value is unlikely to occur by chance in an unrelated column.
pub fn is_distinctive(value: &str) -> bool {
    let value = value.trim();
    let is_keyword =
        ["true", "false", "null", "none"].iter().any(|w| w.eq_ignore_ascii_case(value));
    let is_date = value.get(..10).is_some_and(|day| day.parse::<chrono::NaiveDate>().is_ok());
    let is_long = match value.chars().any(char::is_alphabetic) {
        true => value.len() >= 4,
        false => value.bytes().filter(u8::is_ascii_digit).count() >= 7,
    };
    is_long && !is_keyword && !is_date
}

/// Returns the short form of a term in [`Findings::columns`].
pub(super) fn digest(term: &SubjectTerm) -> u64 {
    term.hmac[..8].iter().fold(0, |digest, byte| (digest << 8) | u64::from(*byte))
}

/// Returns whether a term is an ID, which matches only whole values, instead of a text.
pub(super) fn is_id(term: &SubjectTerm) -> bool {
    term.scope == TermScope::Field
}

/// The candidates that the scans have not ruled out.
#[derive(Default)]
struct Traces {
    unique: BTreeSet<SubjectTerm>,
    ambiguous: BTreeSet<SubjectTerm>,
    /// The values that the person's rows have, by column.
    subject_values: BTreeMap<String, BTreeSet<u64>>,
    /// The IDs that other rows have, by column.
    shared: BTreeMap<String, BTreeSet<u64>>,
}

impl Traces {
    fn add(&mut self, term: Option<SubjectTerm>, is_distinctive: bool) {
        if self.unique.len() + self.ambiguous.len() < MAX_TRACES {
            let terms = if is_distinctive { &mut self.unique } else { &mut self.ambiguous };
            terms.extend(term);
        }
    }

    fn doubt(&mut self, term: &SubjectTerm) {
        self.ambiguous.extend(self.unique.take(term));
    }

    /// Notes that another row has a value in a column.
    fn share(&mut self, term: &SubjectTerm, column: &str, is_unrelated_seed: bool) {
        if is_id(term) {
            self.shared.entry(column.to_owned()).or_default().insert(digest(term));
        }
        if is_id(term) || is_unrelated_seed {
            self.doubt(term);
        } else {
            self.unique.remove(term);
            self.ambiguous.remove(term);
        }
    }

    fn store(mut self, findings: &mut Findings) {
        let remaining: BTreeSet<u64> =
            self.unique.iter().chain(&self.ambiguous).map(digest).collect();
        self.subject_values.retain(|column, values| {
            let shared = self.shared.remove(column).unwrap_or_default();
            values.retain(|value| remaining.contains(value) && !shared.contains(value));
            !values.is_empty()
        });
        findings.traces = self.unique.into_iter().collect();
        findings.ambiguous = self.ambiguous.into_iter().collect();
        findings.columns = self.subject_values;
    }
}

/// Updates the traces in the `findings`. Those from before a restore are checked again, because
/// other people may have them by now.
pub async fn find(
    services: &Services,
    tenant: TenantId,
    key: &ErasureKey,
    subject: &Arc<Subject>,
    row_matches: &Found,
    findings: &mut Findings,
) -> Result<()> {
    let mut tables = services.catalog.view().tables(tenant)?;
    tables.retain(|table| table.layer == Layer::Silver);
    let has_person = |table: &Table| {
        let name = stored_table(table.layer, &table.name);
        row_matches
            .tables
            .keys()
            .any(|(layer, table_name)| stored_table(*layer, table_name) == name)
    };
    let keys: BTreeSet<&str> = row_matches.keys.keys().map(|of| of.key.as_str()).collect();
    let mut traces = Traces { subject_values: findings.columns.clone(), ..Traces::default() };
    // Earlier releases stored IDs with the name of their column.
    let earlier_traces =
        findings.traces.iter().filter(|t| !matches!(t.scope, TermScope::Column { .. }));
    traces.unique.extend(earlier_traces.cloned());
    traces.ambiguous.extend(findings.ambiguous.iter().cloned());

    for table in tables.iter().filter(|table| has_person(table)) {
        let base = stored_table(table.layer, &table.name);
        let mut collect = |batch: &Batch<'_>| -> Result<()> {
            let rows = filter_record_batch(&batch.rows, &BooleanArray::from(batch.is_own.clone()))?;
            for (field, column) in rows.schema_ref().fields().iter().zip(rows.columns()) {
                let name = field.name();
                if batch.looked_up.contains(name) {
                    continue;
                }
                cells(column, &mut |_, cell| {
                    let is_key = name.ends_with("_id") || keys.contains(cell);
                    let is_text = is_distinctive(cell) && !is_amount(cell);
                    if !is_text && (is_key || subject.cell(base, name, cell)) {
                        traces.add(key.term(TermScope::Field, cell), is_distinctive(cell));
                    }
                    fields(cell, &mut |value| {
                        if is_distinctive(value) && !is_amount(value) {
                            traces.add(key.term(TermScope::Mention, value), true);
                        }
                    });
                })?;
            }
            Ok(())
        };
        scan(services, table, subject, &mut collect).await?;
    }

    let candidates: Vec<_> = traces.unique.union(&traces.ambiguous).cloned().collect();
    let all = Subject::of(key, &candidates, []);
    for table in tables.iter().filter(|_| !candidates.is_empty()) {
        // A seed is the copy of a SQL table, whose matches must be reported.
        let schema = decode_schema(&table.name, &table.schema_ipc)?;
        let is_unrelated_seed = schema.index_of(LOAD_COLUMN).is_ok() && !has_person(table);
        let mut compare = |Batch { rows, is_own, looked_up }: &Batch<'_>| -> Result<()> {
            for (field, values) in rows.schema_ref().fields().iter().zip(rows.columns()) {
                let column = format!("{}.{}", input_name(table.layer, &table.name), field.name());
                let is_copy = looked_up.contains(field.name());
                cells(values, &mut |row, cell| {
                    all.visit_cell("", "", cell, &mut |term| {
                        if !is_own[row] && !is_copy {
                            traces.share(term, &column, is_unrelated_seed);
                        } else if !(is_copy && is_id(term)) {
                            traces
                                .subject_values
                                .entry(column.clone())
                                .or_default()
                                .insert(digest(term));
                        }
                    });
                })?;
            }
            Ok(())
        };
        scan(services, table, subject, &mut compare).await?;
    }
    // A mart's query can produce a value that no row has.
    for mart in pinned_packs(services, tenant)?.iter().flat_map(|pack| pack.marts()) {
        all.visit_cell("", "", &mart.sql.replace('\'', " "), &mut |term| traces.doubt(term));
    }
    traces.store(findings);
    Ok(())
}

/// Returns the texts that only the rows with an identifier have in a SQL table. Silver may not know
/// them, and they are only reported.
pub async fn in_sql_table(
    services: &Services,
    key: &ErasureKey,
    identifiers: &Subject,
    table: &Table,
) -> Result<BTreeSet<SubjectTerm>> {
    let mut texts = BTreeSet::new();
    let mut all = days(services, table)?;
    all.retain(|day| day.build.is_frozen());
    for is_own in [true, false] {
        let key_subject = Subject::of(key, &Vec::from_iter(texts.iter().cloned()), []);
        for day in &all {
            let mut batches = day.live_rows(&services.store);
            while let Some(batch) = batches.try_next().await? {
                let wanted =
                    identifiers.rows("", &batch)?.into_iter().map(|hit| Some(hit == is_own));
                let rows = filter_record_batch(&batch, &wanted.collect::<BooleanArray>())?;
                key_subject.visit_rows("", &rows, &mut |_, term| {
                    texts.remove(term);
                })?;
                for column in rows.columns().iter().filter(|_| is_own) {
                    cells(column, &mut |_, cell| {
                        if is_distinctive(cell) && !is_amount(cell) && texts.len() < MAX_TRACES {
                            texts.extend(key.term(TermScope::Mention, cell));
                        }
                    })?;
                }
                tokio::task::yield_now().await;
            }
        }
    }
    Ok(texts)
}

fn is_amount(value: &str) -> bool {
    value.parse::<f64>().is_ok() && !value.starts_with('+')
}

/// Some rows of a Silver table, without its bookkeeping columns.
struct Batch<'a> {
    rows: RecordBatch,
    /// Whether each row is the subject's.
    is_own: Vec<bool>,
    /// The columns that lookups have copied from other rows.
    looked_up: &'a [String],
}

async fn scan(
    services: &Services,
    table: &Table,
    subject: &Arc<Subject>,
    visit: &mut (dyn FnMut(&Batch<'_>) -> Result<()> + Send),
) -> Result<()> {
    let base = stored_table(table.layer, &table.name);
    let mut looked_up = Vec::new();
    let schema = decode_schema(&table.name, &table.schema_ipc)?;
    for pack in pinned_packs(services, table.tenant_id)? {
        let all = pack.entities().iter().filter(|e| e.table() == base).flat_map(|e| e.fields());
        looked_up.extend(
            all.filter(|f| matches!(f.source, FieldSource::Lookup(..))).map(|f| f.name.clone()),
        );
    }
    let snapshot = services.catalog.view().table_snapshot(table, None)?;
    for stored in
        snapshot.with_folded(services.store.inner().as_ref(), &services.manifests).await?.files
    {
        let reader = FileReader::open(&services.store, &stored.file.path, stored.file.size).await?;
        let mut matched = concurrently(reader.stream(None)?.map(|batch| {
            let batch = project(&rename(&batch?, &schema)?, |name| name != "tenant_id")?;
            let subject_columns = project(&batch, |name| !looked_up.contains(name))?;
            let rows = project(&batch, |name| holds_values(name))?;
            let subject = Arc::clone(subject);
            let base = base.to_owned();
            Ok(move || Ok((rows, subject.rows(&base, &subject_columns)?)))
        }));
        while let Some((rows, is_own)) = matched.try_next().await? {
            visit(&Batch { rows, is_own, looked_up: &looked_up })?;
            tokio::task::yield_now().await;
        }
    }
    Ok(())
}

fn project(rows: &RecordBatch, keep: impl Fn(&String) -> bool) -> Result<RecordBatch> {
    let kept = (0..rows.num_columns()).filter(|i| keep(rows.schema_ref().field(*i).name()));
    Ok(rows.project(&kept.collect::<Vec<_>>())?)
}
