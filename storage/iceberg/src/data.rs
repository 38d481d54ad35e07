//! Describes data files, and copies those whose column types or day Iceberg readers would misread.
//!
//! A copy keeps every row in its position, so the original's deletion vector applies to it.

use std::collections::HashMap;
use std::sync::Arc;

use arrow::compute::{CastOptions, cast_with_options};
use arrow_array::{ArrayRef, Date32Array, RecordBatch, new_null_array};
use arrow_schema::{DataType, Field, FieldRef, Schema as ArrowSchema, SchemaRef};
use futures::TryStreamExt as _;
use iceberg::arrow::schema_to_arrow_schema;
use iceberg::spec::{DataContentType, DataFile as Entry, DataFileFormat, Literal, Schema, Struct};
use lakewright_catalog::SilverFile;
use lakewright_catalog::reads::lake::days::COLUMN;
use lakewright_storage::error::Result;
use lakewright_storage::object::{Store, bundle};
use lakewright_storage::parquet::FileReader;
use lakewright_storage::table::adapt::{ALTERED, adapt};
use lakewright_storage::table::schemas::FORMER_NAMES;
use tokio::sync::{Mutex, OnceCell};

use crate::days::{PARTITION_DAY, moved_day};
use crate::error::invalid;
use crate::layout::{Names, digest, file_name, rows_tag, version_of};
use crate::members::Members;
use crate::output::{Output, properties};
use crate::{schema, statistics};

/// Serializes the conversions of a process, since each holds a row group in memory.
static CONVERTING: Mutex<()> = Mutex::const_new(());

/// The state of one attempt to write a snapshot.
pub(crate) struct Writer<'a> {
    pub(crate) store: &'a Store,
    pub(crate) names: Names,
    /// The snapshot's ID and sequence number.
    pub(crate) snapshot: i64,
    pub(crate) stored_schema: SchemaRef,
    pub(crate) schema: Arc<Schema>,
    /// The day by which `schema` is partitioned, if it is.
    pub(crate) day: Option<u32>,
    /// The member columns of `schema` and of the files that have been read since.
    pub(crate) members: Mutex<Members>,
    /// Whether the table is a change table, whose version rows SQL hides.
    pub(crate) hides_versions: bool,
    /// The publication's revision. Objects of this or a later version are not being deleted.
    pub(crate) revision: u64,
    /// The keys and sizes of objects from interrupted attempts, by the end of their names.
    pub(crate) leftovers: OnceCell<HashMap<String, (String, u64)>>,
}

impl Writer<'_> {
    /// Returns the partition of all files of the snapshot.
    pub(crate) fn partition(&self) -> Struct {
        self.day.iter().map(|day| Some(Literal::date(day.cast_signed()))).collect()
    }

    /// Returns the manifest entry of a file or of its converted copy.
    pub(crate) async fn data_entry(&self, listed: &SilverFile) -> Result<Entry> {
        let file = &listed.file;
        let mut key = file.path.clone();
        let mut size = file.size;
        let mut reader = FileReader::open(self.store, &key, size).await?;
        if moved_day(listed).is_some()
            || !schema::is_readable(reader.schema(), &self.schema)
            || !self.members.lock().await.admit(reader.schema())
        {
            (key, size) = Box::pin(self.copy(listed, &reader)).await?;
            reader = FileReader::open(self.store, &key, size).await?;
        } else {
            bundle::extract(self.store, &key).await?;
        }
        statistics::entry(reader.row_groups(), &self.schema)
            .content(DataContentType::Data)
            .file_format(DataFileFormat::Parquet)
            .file_path(self.store.location(&key))
            .file_size_in_bytes(size)
            .partition(self.partition())
            .build()
            .map_err(invalid)
    }

    async fn copy(&self, listed: &SilverFile, reader: &FileReader) -> Result<(String, u64)> {
        let columns = digest(serde_json::to_vec(self.schema.as_struct()).map_err(invalid)?);
        let suffix = format!("{}.{columns}.parquet", rows_tag(listed));
        let leftovers = self.leftovers.get_or_try_init(|| self.list_leftovers()).await?;
        if let Some(finished) = leftovers.get(&suffix) {
            return Ok(finished.clone());
        }
        let _turn = CONVERTING.lock().await;
        let key = self.names.data(&format!(".{suffix}"));
        let published = schema_to_arrow_schema(&self.schema).map_err(invalid)?;
        let mut fields = published.fields().to_vec();
        fields.retain(|field| schema::id_of(field) != Some(PARTITION_DAY));
        let schema = Arc::new(ArrowSchema::new(fields));
        let day = moved_day(listed);
        let mut output = Output::start(self.store, &key, &schema, properties())?;
        let mut batches = reader.stream(None)?;
        while let Some(mut batch) = batches.try_next().await? {
            let metadata = self.stored_schema.metadata();
            if metadata.contains_key(ALTERED) || metadata.contains_key(FORMER_NAMES) {
                batch = adapt(&batch, &self.stored_schema)?;
            }
            let columns: Vec<ArrayRef> = schema
                .fields()
                .iter()
                .map(|f| self.convert(&batch, f, day))
                .collect::<Result<_>>()?;
            let converted = RecordBatch::try_new(Arc::clone(&schema), columns)?;
            output.write(&converted).await?;
        }
        Ok((key, output.finish().await?))
    }

    /// Casts a column to the table's type, as a query does, and then to the published type.
    /// `day` replaces the stored day.
    fn convert(&self, batch: &RecordBatch, field: &Field, day: Option<u32>) -> Result<ArrayRef> {
        if let Some(day) = day.filter(|_| field.name() == COLUMN) {
            return Ok(Arc::new(Date32Array::from_value(day.cast_signed(), batch.num_rows())));
        }
        let Some(values) = batch.column_by_name(field.name()) else {
            return Ok(new_null_array(field.data_type(), batch.num_rows()));
        };
        let strict = CastOptions { safe: false, ..CastOptions::default() };
        let stored = self.stored_schema.field_with_name(field.name())?;
        let variable = with_variable_lists(stored.data_type());
        cast_with_options(values, stored.data_type(), &strict)
            .and_then(|values| cast_with_options(&values, &variable, &strict))
            .and_then(|values| cast_with_options(&values, field.data_type(), &strict))
            .map_err(|e| invalid(format!("cannot convert column {}: {e}", field.name())))
    }

    async fn list_leftovers(&self) -> Result<HashMap<String, (String, u64)>> {
        let mut by_suffix = HashMap::new();
        let mut objects = self.store.list(&format!("{}/data", self.names.directory));
        while let Some(object) = objects.try_next().await? {
            let key: &str = object.location.as_ref();
            let is_recent = version_of(key).is_some_and(|version| version >= self.revision);
            if let Some((_, suffix)) = file_name(key).split_once('.').filter(|_| is_recent) {
                by_suffix.insert(suffix.to_owned(), (key.to_owned(), object.size));
            }
        }
        Ok(by_suffix)
    }
}

/// Replaces fixed-size lists. Arrow's cast from one ignores the name and ID of the target's element.
fn with_variable_lists(kind: &DataType) -> DataType {
    let nested = |field: &FieldRef| {
        Arc::new(field.as_ref().clone().with_data_type(with_variable_lists(field.data_type())))
    };
    match kind {
        DataType::FixedSizeList(item, _) | DataType::List(item) | DataType::LargeList(item) => {
            DataType::List(nested(item))
        }
        DataType::Struct(fields) => DataType::Struct(fields.iter().map(nested).collect()),
        DataType::Map(entries, is_sorted) => DataType::Map(nested(entries), *is_sorted),
        other => other.clone(),
    }
}
