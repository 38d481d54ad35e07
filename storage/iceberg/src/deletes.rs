//! Writes one position delete file for each data file that has rows which SQL does not show.

use std::collections::HashMap;
use std::sync::Arc;

use arrow_array::cast::AsArray as _;
use arrow_array::{ArrayRef, Int64Array, RecordBatch, StringArray};
use arrow_schema::{DataType, Schema};
use futures::TryStreamExt as _;
use iceberg::spec::{DataContentType, DataFile as Entry, DataFileBuilder, DataFileFormat, Datum};
use lakewright_catalog::SilverFile;
use lakewright_storage::deletion_vector;
use lakewright_storage::error::Result;
use lakewright_storage::parquet::FileReader;
use lakewright_storage::table::DataFile;
use lakewright_storage::table::schemas::column;
use roaring::RoaringTreemap;

use crate::data::Writer;
use crate::error::invalid;
use crate::layout::deletes_tag;
use crate::output::{Output, properties};

/// The column IDs that the Iceberg specification reserves.
const FILE_PATH: i32 = 2_147_483_546;
const POSITION: i32 = 2_147_483_545;
const BATCH_ROWS: usize = 8_192;

impl Writer<'_> {
    /// Writes the deletes of a file that is published at `location`, if it has any.
    pub(crate) async fn deletes_entry(
        &self,
        file: &SilverFile,
        location: &str,
    ) -> Result<Option<Entry>> {
        let mut rows = match &file.vector {
            Some(vector) => deletion_vector::read(self.store, vector).await?,
            None => RoaringTreemap::new(),
        };
        if self.hides_versions {
            self.add_version_rows(&file.file, &mut rows).await?;
        }
        if rows.is_empty() {
            return Ok(None);
        }
        let key = self.names.data(&format!(".{}.deletes.parquet", deletes_tag(file)));
        let size = Box::pin(self.write_positions(&key, location, &rows)).await?;
        // Equal bounds indicate that the deletes apply to only one file.
        let bounds = HashMap::from([(FILE_PATH, Datum::string(location))]);
        DataFileBuilder::default()
            .content(DataContentType::PositionDeletes)
            .file_format(DataFileFormat::Parquet)
            .file_path(self.store.location(&key))
            .file_size_in_bytes(size)
            .partition(self.partition())
            .record_count(rows.len())
            .lower_bounds(bounds.clone())
            .upper_bounds(bounds)
            .build()
            .map(Some)
            .map_err(invalid)
    }

    async fn add_version_rows(&self, file: &DataFile, rows: &mut RoaringTreemap) -> Result<()> {
        let reader = FileReader::open(self.store, &file.path, file.size).await?;
        let mut batches = reader.stream(Some(&["_change"]))?;
        let mut position = 0;
        while let Some(batch) = batches.try_next().await? {
            let kinds = batch.columns().first().and_then(|kinds| kinds.as_string_opt::<i32>());
            for kind in kinds.ok_or_else(|| invalid(format!("{} lacks _change", file.path)))? {
                if kind == Some("version") {
                    rows.insert(position);
                }
                position += 1;
            }
        }
        Ok(())
    }

    async fn write_positions(
        &self,
        key: &str,
        location: &str,
        rows: &RoaringTreemap,
    ) -> Result<u64> {
        let schema = Arc::new(Schema::new(vec![
            column(FILE_PATH, "file_path", DataType::Utf8, false),
            column(POSITION, "pos", DataType::Int64, false),
        ]));
        let properties = properties()
            .set_column_dictionary_enabled("pos".into(), false)
            .set_statistics_truncate_length(None);
        let mut output = Output::start(self.store, key, &schema, properties)?;
        let longest = BATCH_ROWS.min(rows.len() as usize);
        let paths = StringArray::from_iter_values(std::iter::repeat_n(location, longest));
        let mut rows = rows.iter();
        loop {
            let next: Vec<i64> = rows.by_ref().take(BATCH_ROWS).map(|row| row as i64).collect();
            if next.is_empty() {
                return output.finish().await;
            }
            let columns: Vec<ArrayRef> =
                vec![Arc::new(paths.slice(0, next.len())), Arc::new(Int64Array::from(next))];
            let batch = RecordBatch::try_new(Arc::clone(&schema), columns)?;
            output.write(&batch).await?;
        }
    }
}
