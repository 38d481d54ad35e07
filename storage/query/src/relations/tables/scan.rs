//! Reads a table that a transaction has changed, or whose rows a statement needs to name.

use std::any::Any;
use std::collections::HashMap;
use std::fmt;
use std::ops::Range;
use std::sync::Arc;

use arrow::compute::take_record_batch;
use arrow_array::{ArrayRef, Int64Array, RecordBatch, StringArray, UInt64Array};
use arrow_schema::{DataType, Field, Schema, SchemaRef};
use datafusion::catalog::{Session, TableProvider};
use datafusion::error::Result as DfResult;
use datafusion::execution::{SendableRecordBatchStream, TaskContext};
use datafusion::logical_expr::{Expr, TableProviderFilterPushDown, TableType};
use datafusion::physical_plan::stream::RecordBatchStreamAdapter;
use datafusion::physical_plan::streaming::{PartitionStream, StreamingTableExec};
use datafusion::physical_plan::{ExecutionPlan, project_schema};
use futures::{StreamExt as _, TryStreamExt as _, stream};
use lakewright_proto::sql_type::SqlType;
use lakewright_proto::{Error, ErrorCode, Layer, TenantId, async_impl};
use lakewright_sql::declared;
use lakewright_storage::deletion_vector::DeletedRows;
use lakewright_storage::object::Store;
use lakewright_storage::silver::rows_at;
use lakewright_storage::table::evolve::has_dates;
use lakewright_storage::table::schemas::MIXED_MIDNIGHTS;
use lakewright_storage::table::stored_schema::query_schema;
use roaring::RoaringTreemap;

use super::cached::CachedFiles;
use super::ctid::{self, CTID};
use super::files::{conform, failed};
use super::numbering::{self, Counted};
use super::rows::{IN_MEMORY, MAX_LOOKUPS, POSITION_BITS, Rows};
use super::{Batches, SavedTable};
use crate::execution::failure::{external, query_error};
use crate::execution::opaque::Opaque;
use crate::execution::table::columns::lookup::listed_values;
use crate::execution::table::scan::SnapshotTable;
use crate::execution::table::scan::narrow::Files;
use crate::relations::marts::{Part, projection};
use crate::relations::relation::Named;
use crate::relations::scope::Scope;

/// The hidden column by which a statement names the rows that it deletes.
pub(crate) const ADDRESS: &str = "_lakewright_address";
/// The prefix of the hidden columns that repeat others without converting their dates.
pub(crate) const STORED: &str = "_lakewright_stored_";

/// Returns the columns that the running statement sees in a table besides the stored ones.
pub(crate) fn hidden_columns(scope: &Scope, view: &SavedTable) -> Vec<Field> {
    let mut all = Vec::from_iter(ctid::is_shown(scope, view).then(ctid_field));
    if let Some(rows) = view.rows().filter(|rows| rows.addressed.is_some()) {
        all.push(Field::new(ADDRESS, DataType::Int64, true));
        all.extend(rows.layout.schema.fields().iter().filter(|field| has_dates(field)).map(
            |field| {
                Field::new(format!("{STORED}{}", field.name()), field.data_type().clone(), true)
            },
        ));
    }
    all
}

fn ctid_field() -> Field {
    Field::new(CTID, DataType::Utf8, true)
        .with_metadata([(SqlType::KEY.to_owned(), SqlType::Tid.to_string())].into())
}

/// Adds `ctid` to the committed rows of a table.
pub(crate) async fn with_ctid(
    scope: &Scope,
    plain: Arc<dyn TableProvider>,
) -> Result<Arc<dyn TableProvider>, Error> {
    let Some(table) = (plain.as_ref() as &dyn Any).downcast_ref::<SnapshotTable>() else {
        return Ok(plain);
    };
    let store = Store::sharing(Arc::clone(&scope.store));
    let cache = CachedFiles::of(scope);
    let mut parts = Vec::new();
    for file in table.data_files() {
        parts.push(cache.part(file).await?);
    }
    let mut fields = plain.schema().fields().to_vec();
    let default = |name: &String| Some((name.clone(), plain.get_column_default(name)?.clone()));
    let mut defaults: HashMap<_, _> =
        fields.iter().filter_map(|field| default(field.name())).collect();
    defaults.insert(CTID.to_owned(), declared::default_of(&SqlType::Tid));
    fields.push(Arc::new(Field::new(CTID, DataType::Utf8, true)));
    let stored = Arc::clone(table.stored());
    let failure = table.loss.clone();
    let (layer, name) = table.name();
    let source = Source { store, cache, parts, failure, changed: None };
    let table = Table {
        source: Opaque::new(source),
        tenant: scope.tenant,
        deletes: Arc::clone(&scope.deletes),
        stored,
        schema: Arc::new(Schema::new(fields)),
        defaults,
        shows_ctid: true,
        plain: Some(plain),
    };
    Ok(Arc::new(Named::new(layer, &name, Arc::new(table))))
}

impl Rows {
    fn source(self: &Arc<Self>, parts: Vec<Part>) -> Opaque<Source> {
        let store = self.host.store().clone();
        let cache = self.cache.clone();
        Opaque::new(Source { store, cache, parts, failure: None, changed: Some(Arc::clone(self)) })
    }

    pub(crate) async fn provider(
        self: &Arc<Self>,
        scope: &Scope,
        key: &str,
        view: &SavedTable,
    ) -> Result<Arc<dyn TableProvider>, Error> {
        let mut fields = self.fields(view)?;
        fields.extend(hidden_columns(scope, view));
        let all = Schema::new(fields);
        let mut defaults = declared::defaults(&all);
        let shows_dates = !scope.views.is_writing
            || scope.views.converts_dates
            || scope.session_settings.zone.is_none();
        for field in all.fields().iter().filter(|f| has_dates(f) && shows_dates) {
            defaults.insert(
                field.name().clone(),
                declared::dates::marker(field.metadata().contains_key(MIXED_MIDNIGHTS)),
            );
        }
        let table: Arc<dyn TableProvider> = Arc::new(Table {
            source: self.source(self.parts(scope).await?),
            tenant: scope.tenant,
            deletes: Arc::clone(&scope.deletes),
            stored: Arc::clone(&self.layout.schema),
            schema: query_schema(&all),
            defaults,
            shows_ctid: ctid::is_shown(scope, view),
            plain: None,
        });
        // Lineage needs every name, but passports know only committed tables.
        let committed = self.base.as_ref().map(|base| base.key.as_str());
        Ok(match if scope.views.is_writing { Some(key) } else { committed } {
            Some(name) => Arc::new(Named::new(Layer::Gold, name, table)),
            None => table,
        })
    }

    /// Returns some columns of the committed rows that the transaction has deleted or replaced,
    /// unless they are too many to look up.
    pub(crate) async fn deleted(&self, columns: &[String]) -> Result<Option<Self>, Error> {
        let parts = self.base.as_ref().map_or(&[][..], |base| &base.deleted);
        if parts.iter().map(|part| part.deleted.len()).sum::<u64>() > MAX_LOOKUPS as u64 {
            return Ok(None);
        }
        let mut fields = self.layout.schema.fields().to_vec();
        fields.retain(|field| columns.contains(field.name()));
        let mut rows = self.emptied();
        let scan = Scan {
            source: Arc::new(rows.clone())
                .source(parts.iter().map(|part| Part::whole(&part.file)).collect()),
            wanted: parts.iter().map(|part| Some(part.deleted.clone())).collect(),
            schema: Arc::new(Schema::new(fields)),
            shows_ctid: false,
        };
        rows.hold(&scan.batches().try_collect::<Vec<_>>().await?);
        Ok(Some(rows))
    }

    /// Streams some columns of at least the live rows that [`Self::sharing_keys`] has selected.
    pub(crate) async fn read_selected(
        self: &Arc<Self>,
        scope: &Scope,
        state: &dyn Session,
        schema: SchemaRef,
    ) -> Result<Batches, Error> {
        let source = self.source(self.parts(scope).await?);
        let files = Files {
            tenant: scope.tenant,
            stored: &self.layout.schema,
            all: source.parts.iter().map(|part| &part.file).collect(),
            deletes: &scope.deletes,
        };
        let wanted = self.narrow(&files, state, &[]).await.map_err(|e| query_error(&e))?;
        drop(files);
        Ok(Scan { source, wanted: wanted.into(), schema, shows_ctid: false }.batches())
    }

    /// Finds the rows that can have one of the selected keys or, without any, pass the filters.
    async fn narrow(
        &self,
        files: &Files<'_>,
        state: &dyn Session,
        filters: &[Expr],
    ) -> DfResult<Wanted> {
        let Some(keys) = &self.only_keys else { return files.narrow(state, filters).await };
        let mut wanted = vec![Some(RoaringTreemap::new()); files.all.len()];
        for key in keys {
            for (all, matching) in wanted.iter_mut().zip(files.narrow(state, key).await?) {
                *all = all.take().zip(matching).map(|(all, matching)| all | matching);
            }
        }
        Ok(wanted)
    }

    /// Streams the live rows of some parts and of the buffer.
    pub(crate) fn read(self: &Arc<Self>, parts: Vec<Part>, schema: &SchemaRef) -> Batches {
        let wanted = vec![None; parts.len()].into();
        let source = self.source(parts);
        Scan { source, wanted, schema: Arc::clone(schema), shows_ctid: false }.batches()
    }
}

struct Source {
    store: Store,
    cache: CachedFiles,
    parts: Vec<Part>,
    failure: Option<Error>,
    /// The transaction's rows. Their files exist as long as they do.
    changed: Option<Arc<Rows>>,
}

impl fmt::Debug for Source {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "rows of {} files", self.parts.len())
    }
}

impl Source {
    fn counted(&self) -> Option<&Counted> {
        self.changed.as_ref().map(|rows| &rows.counted)
    }

    fn numbers(&self, part: &Part) -> Range<u64> {
        let mut staged =
            self.changed.iter().flat_map(|rows| &rows.files).map(|(staged_file, _)| staged_file);
        let staged_file = staged.find(|staged_file| staged_file.file.id == part.file.id);
        staged_file.map_or_else(
            || numbering::of_file(&part.file),
            |staged_file| staged_file.numbers.clone(),
        )
    }

    /// Returns the position in a part of the row that has a `ctid`.
    fn position(&self, part: &Part, number: u64) -> Option<u64> {
        if let Some(numbers) = self.counted().and_then(|all| all.of_flushed(part.file.id)) {
            return numbering::position(numbers, number);
        }
        let numbers = self.numbers(part);
        numbers.contains(&number).then(|| number - numbers.start)
    }

    /// Fails in the unlikely case that two rows have one `ctid`.
    fn require_distinct_ctids(&self) -> Result<(), Error> {
        let mut all: Vec<_> = self.parts.iter().map(|part| self.numbers(part)).collect();
        all.sort_by_key(|numbers| (numbers.start, numbers.end));
        if all.windows(2).all(|pair| pair[0].end <= pair[1].start) {
            return Ok(());
        }
        let message = "two files of the table have the same values of ctid; update all its rows";
        Err(Error::new(ErrorCode::Unmet, message))
    }
}

/// The positions to read in each part, or `None` for all.
type Wanted = Vec<Option<RoaringTreemap>>;

struct Table {
    source: Opaque<Source>,
    tenant: TenantId,
    deletes: Arc<dyn DeletedRows>,
    /// The columns of the files, with their IDs.
    stored: SchemaRef,
    schema: SchemaRef,
    defaults: HashMap<String, Expr>,
    shows_ctid: bool,
    /// The same rows without `ctid`, which it reads in parallel.
    plain: Option<Arc<dyn TableProvider>>,
}

impl fmt::Debug for Table {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.source.fmt(f)
    }
}

impl Table {
    /// Finds the rows that can pass the filters.
    async fn narrow(&self, state: &dyn Session, filters: &[Expr]) -> DfResult<Wanted> {
        let source = &*self.source;
        let mut listed = filters.iter().filter_map(listed_values);
        if let Some((_, values)) = listed.find(|(name, _)| self.shows_ctid && *name == CTID) {
            let numbers = values.iter().filter_map(|value| ctid::number(value.try_as_str()??));
            let positions_in =
                |part| numbers.clone().filter_map(|at| source.position(part, at)).collect();
            return Ok(source.parts.iter().map(|part| Some(positions_in(part))).collect());
        }
        let all = source.parts.iter().map(|part| &part.file).collect();
        let files =
            Files { tenant: self.tenant, stored: &self.stored, all, deletes: &self.deletes };
        match &source.changed {
            Some(rows) => rows.narrow(&files, state, filters).await,
            None => files.narrow(state, filters).await,
        }
    }
}

#[async_impl]
impl TableProvider for Table {
    fn schema(&self) -> SchemaRef {
        Arc::clone(&self.schema)
    }

    fn table_type(&self) -> TableType {
        TableType::Base
    }

    fn get_column_default(&self, column: &str) -> Option<&Expr> {
        self.defaults.get(column)
    }

    fn supports_filters_pushdown(
        &self,
        filters: &[&Expr],
    ) -> DfResult<Vec<TableProviderFilterPushDown>> {
        Ok(vec![TableProviderFilterPushDown::Inexact; filters.len()])
    }

    async fn scan(
        &self,
        state: &dyn Session,
        projection: Option<&Vec<usize>>,
        filters: &[Expr],
        limit: Option<usize>,
    ) -> DfResult<Arc<dyn ExecutionPlan>> {
        let schema = project_schema(&self.schema, projection)?;
        let shows_ctid = self.shows_ctid && schema.column_with_name(CTID).is_some();
        match &self.plain {
            _ if shows_ctid => self.source.require_distinct_ctids().map_err(external)?,
            Some(plain) => return plain.scan(state, projection, filters, limit).await,
            None => {}
        }
        let source = self.source.clone();
        let wanted = self.narrow(state, filters).await?.into();
        let rows: Arc<dyn PartitionStream> =
            Arc::new(Scan { source, wanted, schema: Arc::clone(&schema), shows_ctid });
        let limit = limit.filter(|_| filters.is_empty());
        Ok(Arc::new(StreamingTableExec::try_new(schema, vec![rows], None, [], false, limit)?))
    }
}

/// Gives a number to the row at each position.
enum Numbering {
    From(u64),
    Listed(Vec<u64>),
}

impl Numbering {
    fn at(&self, position: u64) -> u64 {
        match self {
            Self::From(first) => first + position,
            Self::Listed(all) => all[position as usize],
        }
    }
}

#[derive(Clone, Debug)]
struct Scan {
    source: Opaque<Source>,
    wanted: Arc<[Option<RoaringTreemap>]>,
    schema: SchemaRef,
    shows_ctid: bool,
}

impl Scan {
    fn batches(self) -> Batches {
        if let Some(e) = &self.source.failure {
            return stream::iter([Err(e.clone())]).boxed();
        }
        let buffered = self.clone().buffered();
        let count = self.source.parts.len();
        let parts = stream::iter(0..count).then(move |number| self.clone().open(number));
        parts.try_flatten().chain(buffered).boxed()
    }

    fn buffered(self) -> Batches {
        let Some(rows) = self.source.changed.clone() else { return stream::empty().boxed() };
        let is_numbered = self.shows_ctid || rows.addressed.is_some();
        let numbers = rows.counted.buffered.iter().take_while(|_| is_numbered);
        let numbers: Vec<_> = numbers.collect();
        let addresses =
            Numbering::Listed(numbers.iter().map(|number| number | IN_MEMORY).collect());
        let batches = stream::iter(rows.buffer.clone()).map(Ok).boxed();
        self.complete(batches, 0..u64::MAX, addresses, Numbering::Listed(numbers))
    }

    async fn open(self, number: usize) -> Result<Batches, Error> {
        let part = &self.source.parts[number];
        let store = &self.source.store;
        let columns = self.schema.fields().iter().map(|field| field.name().as_str());
        let repeated = columns.clone().filter_map(|name| name.strip_prefix(STORED));
        let mut names: Vec<_> = columns.chain(repeated).map(str::to_owned).collect();
        // A file may have none of the other columns.
        names.push("_snapshot".to_owned());
        let addresses = Numbering::From((number as u64) << POSITION_BITS);
        let flushed = self.source.counted().and_then(|all| all.of_flushed(part.file.id));
        let ctids = match flushed.filter(|_| self.shows_ctid) {
            Some(numbers) => Numbering::Listed(numbers.iter().collect()),
            None => Numbering::From(self.source.numbers(part).start),
        };
        if self.wanted[number].as_ref().is_some_and(|wanted| wanted.is_subset(&part.deleted)) {
            return Ok(stream::empty().boxed());
        } else if let Some(rows) = self.source.cache.small_rows(store, &part.file).await? {
            let wanted = self.wanted[number].as_ref();
            let is_read = |position: &u64| {
                !part.deleted.contains(*position)
                    && wanted.is_none_or(|all| all.contains(*position))
            };
            let live: Vec<u64> = (0..part.file.rows).filter(is_read).collect();
            let rows = take_record_batch(&rows, &UInt64Array::from(live.clone())).map_err(failed);
            let batches = stream::iter([rows]).boxed();
            return Ok(self.complete(batches, live.into_iter(), addresses, ctids));
        }
        let Some(wanted) = &self.wanted[number] else {
            let batches = part.read(store, Some(&names)).await?.err_into().boxed();
            let deleted = part.deleted.clone();
            let live = (0..part.file.rows).filter(move |position| !deleted.contains(*position));
            return Ok(self.complete(batches, live, addresses, ctids));
        };
        let live = wanted - &part.deleted;
        let batches = rows_at(store, &part.file, &live, projection(&names).as_deref()).await?;
        Ok(self.complete(batches.err_into().boxed(), live.into_iter(), addresses, ctids))
    }

    /// Converts the rows at these positions, and adds their hidden columns.
    fn complete(
        self,
        batches: Batches,
        mut positions: impl Iterator<Item = u64> + Send + 'static,
        addresses: Numbering,
        ctids: Numbering,
    ) -> Batches {
        let is_addressed =
            self.source.changed.as_ref().is_some_and(|rows| rows.addressed.is_some());
        let convert = move |rows: Result<RecordBatch, Error>| {
            let rows = rows?;
            let count = if is_addressed || self.shows_ctid { rows.num_rows() } else { 0 };
            let batch_positions: Vec<u64> = positions.by_ref().take(count).collect();
            conform(&rows, &self.schema, |name| match name {
                ADDRESS if is_addressed => {
                    let all = batch_positions.iter().map(|at| addresses.at(*at) as i64);
                    Some(Arc::new(Int64Array::from_iter_values(all)) as ArrayRef)
                }
                CTID if self.shows_ctid => {
                    let all = batch_positions.iter().map(|at| ctid::text(ctids.at(*at)));
                    Some(Arc::new(StringArray::from_iter_values(all)) as ArrayRef)
                }
                _ => rows.column_by_name(name.strip_prefix(STORED)?).cloned(),
            })
        };
        batches.map(convert).boxed()
    }
}

impl PartitionStream for Scan {
    fn schema(&self) -> &SchemaRef {
        &self.schema
    }

    fn execute(&self, _: Arc<TaskContext>) -> SendableRecordBatchStream {
        let batches = self.clone().batches().map_err(external);
        Box::pin(RecordBatchStreamAdapter::new(Arc::clone(&self.schema), batches))
    }
}
