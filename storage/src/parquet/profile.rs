//! Parquet compression, dictionary and statistics settings for each kind of file.

use std::sync::Arc;

use arrow::compute::take;
use arrow_array::cast::AsArray;
use arrow_array::types::{
    ArrowPrimitiveType, Decimal128Type, Float64Type, Int64Type, TimestampMicrosecondType,
};
use arrow_array::{Array as _, ArrayRef, RecordBatch, UInt32Array};
use arrow_buffer::ToByteSlice;
use arrow_schema::{DataType, Field, Schema, SchemaRef, TimeUnit};
use parquet::basic::{Compression, ZstdLevel};
use parquet::file::properties::{EnabledStatistics, WriterProperties, WriterPropertiesBuilder};
use parquet::schema::types::ColumnPath;
use xxhash_rust::xxh3::xxh3_64;

use crate::error::Result;

/// The maximum length of a text in statistics.
pub(super) const STATISTICS_BYTES: usize = 64;
/// Rows sampled to choose encodings.
const SAMPLE: usize = 1_024;
/// Average size in bytes above which strings count as long.
const LONG: usize = 64;
/// Total budget for speculative dictionaries in a compacted file. Point lookups decode them in
/// full, and the writer holds them in memory until it falls back to plain encoding.
const DICTIONARIES: usize = 4 << 20;
/// Minimum useful dictionary size. A smaller one fills before values repeat.
const MIN_DICTIONARY: usize = 1 << 20;

/// The kind of file being written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Profile {
    /// Raw records: a payload that is only compressed, offsets that can be searched by page.
    Bronze,
    /// Typed rows of Silver, or their changes.
    Silver {
        /// `_partition_at`, or `_changed_at` of changes.
        time_column: String,
        /// Columns of long unique strings, which get no dictionary or statistics.
        raw: Vec<String>,
        /// Whether compaction writes the file. Such files are long-lived, so favour read speed.
        compacted: bool,
    },
    /// Rows of a mart; their time is `_built_at`.
    Gold,
    /// A system table, whose rows have their time in this column.
    System {
        /// A `Timestamp(us)` column.
        time_column: String,
    },
}

impl Profile {
    /// Returns the row group buffer limit in bytes. A merge has several files open at once.
    pub(super) fn row_group_memory(&self) -> usize {
        match self {
            Self::Silver { .. } | Self::Bronze => 16 << 20,
            _ => 64 << 20,
        }
    }

    /// Returns whether the catalog keeps column statistics, as it does for current rows.
    pub(super) fn has_summaries(&self) -> bool {
        *self == Self::Gold || self.time_column() == "_partition_at"
    }

    pub(super) fn time_column(&self) -> &str {
        match self {
            Self::Bronze => "_ingested_at",
            Self::Gold => "_built_at",
            Self::System { time_column } | Self::Silver { time_column, .. } => time_column,
        }
    }

    /// Returns writer properties, using `sample` to choose the dictionary columns. Delta encodings
    /// are not used, because older versions of Iceberg's vectorized reader for Spark reject them.
    pub(super) fn properties(&self, sample: &RecordBatch) -> Result<WriterProperties> {
        let b = WriterProperties::builder()
            // Java readers ignore text statistics unless this has the form `NAME version X`.
            .set_created_by(concat!("lakewright version ", lakewright_proto::version!()).to_owned())
            .set_compression(Compression::ZSTD(ZstdLevel::try_new(1)?))
            .set_data_page_size_limit(1 << 20)
            .set_statistics_truncate_length(Some(STATISTICS_BYTES))
            .set_column_index_truncate_length(Some(STATISTICS_BYTES));
        let b = match self {
            Self::Bronze => {
                // Small pages of offsets: a record is found by decoding one page of each column.
                plain(b, "payload")
                    .set_statistics_enabled(EnabledStatistics::Chunk)
                    .set_data_page_row_count_limit(4096)
                    .set_column_statistics_enabled(
                        ColumnPath::from("_offset"),
                        EnabledStatistics::Page,
                    )
                    .set_column_dictionary_enabled(ColumnPath::from("_offset"), false)
                    .set_column_dictionary_enabled(ColumnPath::from("_location"), false)
                    .set_column_dictionary_enabled(ColumnPath::from("_source_key"), false)
            }
            Self::Gold => b.set_statistics_enabled(EnabledStatistics::Page),
            Self::Silver { raw, .. } => {
                let b = b
                    .set_statistics_enabled(EnabledStatistics::Page)
                    .set_data_page_row_count_limit(8_192);
                raw.iter().fold(b, |b, column| plain(b, column))
            }
            // An undo searches the pages of quality results that may have its keys.
            Self::System { .. } => plain(b, "payload")
                .set_statistics_enabled(EnabledStatistics::Page)
                .set_data_page_row_count_limit(4_096),
        };
        let b = match self {
            Self::Gold | Self::Silver { .. } => choose_codecs(b, sample.schema_ref()),
            Self::Bronze | Self::System { .. } => b,
        };
        Ok(tune_from_sample(b, sample, matches!(self, Self::Silver { compacted: true, .. }))
            .build())
    }
}

/// Gives floats Snappy, the one faster codec that both Athena and Redshift read. Zstandard saves
/// little of a fraction, whereas Snappy would add half or more to integers, decimals and times.
fn choose_codecs(b: WriterPropertiesBuilder, schema: &Schema) -> WriterPropertiesBuilder {
    let floats = schema.fields().iter().filter(|field| field.data_type().is_floating());
    floats.fold(b, |b, field| {
        b.set_column_compression(ColumnPath::from(field.name().as_str()), Compression::SNAPPY)
    })
}

/// Disables dictionaries for mostly unique columns, and also statistics if their values are long.
/// These would cost more than the encoding and bring no benefit.
///
/// Compaction samples more widely and tries dictionaries on all user columns of a narrow table,
/// since values may repeat much later. The encoder abandons a dictionary that grows too large.
fn tune_from_sample(
    mut b: WriterPropertiesBuilder,
    sample: &RecordBatch,
    compacted: bool,
) -> WriterPropertiesBuilder {
    let mut tried = Vec::new();
    for (field, column) in sample.schema_ref().fields().iter().zip(sample.columns()) {
        let Some(first) = cardinality(&column.slice(0, column.len().min(SAMPLE))) else { continue };
        let repeats = || {
            compacted
                && spread(column)
                    .as_ref()
                    .and_then(cardinality)
                    .is_some_and(|v| !v.is_mostly_unique())
        };
        if !first.is_mostly_unique() || repeats() {
            continue;
        }
        let path = ColumnPath::from(field.name().as_str());
        b = b.set_column_dictionary_enabled(path.clone(), false);
        // `load` finds the rows of a file by the prefix of their keys.
        if first.bytes / first.values > LONG && field.name() != "_source_key" {
            b = b.set_column_statistics_enabled(path, EnabledStatistics::None);
        } else if compacted && !field.name().starts_with('_') {
            tried.push(path);
        }
    }
    let share = DICTIONARIES / tried.len().max(1);
    if share < MIN_DICTIONARY {
        return b;
    }
    tried.into_iter().fold(b, |b, path| {
        b.set_column_dictionary_enabled(path.clone(), true)
            .set_column_dictionary_page_size_limit(path, share)
    })
}

/// Samples a column evenly, because values that are unique at first may repeat later.
fn spread(column: &ArrayRef) -> Option<ArrayRef> {
    let step = column.len() / SAMPLE;
    let rows = UInt32Array::from_iter_values((0..SAMPLE).map(|i| (i * step) as u32));
    if step > 1 { take(column, &rows, None).ok() } else { None }
}

/// Cardinality statistics of a sample.
struct Cardinality {
    distinct: usize,
    values: usize,
    bytes: usize,
}

impl Cardinality {
    /// Returns whether the sample is large enough and at least half distinct.
    fn is_mostly_unique(&self) -> bool {
        self.values >= SAMPLE / 16 && self.distinct * 2 >= self.values
    }
}

/// Estimates the cardinality of a scalar column by hashing.
fn cardinality(column: &ArrayRef) -> Option<Cardinality> {
    fn texts<'a>(values: impl Iterator<Item = &'a [u8]>) -> Cardinality {
        let mut bytes = 0;
        let hashes = values.map(|v| {
            bytes += v.len();
            xxh3_64(v)
        });
        let (distinct, values) = distinct(hashes.collect());
        Cardinality { distinct, values, bytes }
    }
    fn numbers<T: ArrowPrimitiveType>(column: &ArrayRef) -> Cardinality {
        let values = column.as_primitive::<T>().iter().flatten();
        let (distinct, values) = distinct(values.map(|v| xxh3_64(v.to_byte_slice())).collect());
        Cardinality { distinct, values, bytes: values * size_of::<T::Native>() }
    }
    fn distinct(mut hashes: Vec<u64>) -> (usize, usize) {
        let values = hashes.len();
        hashes.sort_unstable();
        hashes.dedup();
        (hashes.len(), values)
    }
    Some(match column.data_type() {
        DataType::Utf8 => texts(column.as_string::<i32>().iter().flatten().map(str::as_bytes)),
        DataType::Binary => texts(column.as_binary::<i32>().iter().flatten()),
        DataType::Utf8View => texts(column.as_string_view().iter().flatten().map(str::as_bytes)),
        DataType::BinaryView => texts(column.as_binary_view().iter().flatten()),
        DataType::Int64 => numbers::<Int64Type>(column),
        DataType::Timestamp(TimeUnit::Microsecond, _) => {
            numbers::<TimestampMicrosecondType>(column)
        }
        DataType::Float64 => numbers::<Float64Type>(column),
        DataType::Decimal128(..) => numbers::<Decimal128Type>(column),
        _ => return None,
    })
}

/// Disables the dictionary and statistics for a column of unique payloads.
fn plain(b: WriterPropertiesBuilder, column: &str) -> WriterPropertiesBuilder {
    let path = || ColumnPath::from(column);
    b.set_column_dictionary_enabled(path(), false)
        .set_column_statistics_enabled(path(), EnabledStatistics::None)
        .set_column_data_page_size_limit(path(), 1 << 20)
}

/// Converts long string and binary columns to view types, so that rows can be selected without
/// copying.
pub fn view_schema(schema: &Schema, is_long: impl Fn(&Field) -> bool) -> SchemaRef {
    let field = |f: &Arc<Field>| match f.data_type() {
        DataType::Binary if is_long(f) => {
            Arc::new(f.as_ref().clone().with_data_type(DataType::BinaryView))
        }
        DataType::Utf8 if is_long(f) => {
            Arc::new(f.as_ref().clone().with_data_type(DataType::Utf8View))
        }
        _ => f.clone(),
    };
    Arc::new(Schema::new_with_metadata(
        schema.fields().iter().map(field).collect::<Vec<_>>(),
        schema.metadata().clone(),
    ))
}

/// Converts view types to the plain types that files store.
pub fn file_schema(schema: &Schema) -> SchemaRef {
    let field = |f: &Arc<Field>| match f.data_type() {
        DataType::BinaryView => Arc::new(f.as_ref().clone().with_data_type(DataType::Binary)),
        DataType::Utf8View => Arc::new(f.as_ref().clone().with_data_type(DataType::Utf8)),
        _ => f.clone(),
    };
    Arc::new(Schema::new_with_metadata(
        schema.fields().iter().map(field).collect::<Vec<_>>(),
        schema.metadata().clone(),
    ))
}

#[cfg(test)]
mod tests {
    //! Which columns get a dictionary, and which codec.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use arrow_array::{Float64Array, Int64Array, StringArray};

    use super::*;

    /// Returns a batch with `titles` columns of unique values.
    fn rows(titles: usize) -> RecordBatch {
        let texts = |f: fn(i64) -> String| -> ArrayRef {
            Arc::new(StringArray::from_iter_values((0..8_192).map(f)))
        };
        let mut columns: Vec<(String, ArrayRef)> = vec![
            ("stage".into(), texts(|i| format!("stage {}", i % 7))),
            (
                "region".into(),
                Arc::new(Int64Array::from_iter_values((0..8_192).map(|i| i % 1_500))),
            ),
            ("note".into(), texts(|i| format!("{i:0200}"))),
            ("_source_key".into(), texts(|i| format!("O{i}"))),
        ];
        columns.extend((0..titles).map(|n| (format!("title{n}"), texts(|i| format!("title {i}")))));
        RecordBatch::try_from_iter(columns).unwrap()
    }

    fn dictionaries(compacted: bool, rows: &RecordBatch) -> Vec<(String, usize)> {
        let profile =
            Profile::Silver { time_column: "_partition_at".into(), raw: Vec::new(), compacted };
        let properties = profile.properties(rows).unwrap();
        let mut profiles = Vec::new();
        for field in rows.schema().fields() {
            let path = ColumnPath::from(field.name().as_str());
            if properties.dictionary_enabled(&path) {
                profiles.push((
                    field.name().clone(),
                    properties.column_dictionary_page_size_limit(&path),
                ));
            }
        }
        profiles
    }

    #[test]
    fn only_the_floats_of_scanned_files_get_snappy() {
        let rates: ArrayRef = Arc::new(Float64Array::from(vec![0.5]));
        let ids: ArrayRef = Arc::new(Int64Array::from(vec![1]));
        let rows = RecordBatch::try_from_iter([("rate", rates), ("id", ids)]).unwrap();
        let has_snappy = |profile: Profile| {
            let properties = profile.properties(&rows).unwrap();
            ["rate", "id"].map(|name| properties.compression(&name.into()) == Compression::SNAPPY)
        };
        assert_eq!(has_snappy(Profile::Gold), [true, false]);
        assert_eq!(has_snappy(Profile::Bronze), [false, false]);
    }

    #[test]
    fn compaction_enables_dictionaries_for_values_that_repeat_late() {
        let named = |columns: &[(&str, usize)]| {
            columns.iter().map(|(name, limit)| ((*name).to_owned(), *limit)).collect::<Vec<_>>()
        };
        let usual = 1 << 20;
        let tried = DICTIONARIES / 2;
        let narrow = rows(2);
        assert_eq!(dictionaries(false, &narrow), named(&[("stage", usual)]));
        // Titles may repeat in a larger file, unlike long strings and system IDs.
        let all = [("stage", usual), ("region", usual), ("title0", tried), ("title1", tried)];
        assert_eq!(dictionaries(true, &narrow), named(&all));
        // A wide table would exhaust the budget before any value repeated.
        assert_eq!(dictionaries(true, &rows(5)), named(&[("stage", usual), ("region", usual)]));
    }
}
