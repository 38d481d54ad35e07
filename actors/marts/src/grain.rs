//! Checks that a mart's grain is unique. Nulls compare equal, as in GROUP BY.

use std::collections::HashSet;

use arrow::row::{RowConverter, SortField};
use arrow::util::display::array_value_to_string;
use arrow_array::{Array as _, ArrayRef, RecordBatch};
use arrow_schema::ArrowError;
use lakewright_proto::{Error, ErrorCode};
use lakewright_storage::pack::Mart;
use xxhash_rust::xxh3::{Xxh3Builder, xxh3_128};

/// Maximum characters of a key value in an error message.
const SHOWN: usize = 100;

/// One of several equal shares of all hashes. Checking one share at a time bounds the memory.
#[derive(Clone, Copy, Default)]
pub struct Share {
    /// The share's number.
    pub index: u64,
    /// The number of the last share.
    pub last: u64,
}

impl Share {
    /// Returns whether a hash belongs to this share.
    pub fn has(self, hash: u128) -> bool {
        (hash >> 64) as u64 % (self.last + 1) == self.index
    }
}

/// Selects columns by name.
pub fn select(batch: &RecordBatch, names: &[String]) -> Result<RecordBatch, ArrowError> {
    let places = names.iter().map(|name| batch.schema_ref().index_of(name));
    batch.project(&places.collect::<Result<Vec<_>, _>>()?)
}

/// Hashes each row of some columns.
pub fn hashes(columns: &[ArrayRef]) -> Result<Vec<u128>, ArrowError> {
    let fields = columns.iter().map(|c| SortField::new(c.data_type().clone())).collect();
    let rows = RowConverter::new(fields)?.convert_columns(columns)?;
    Ok(rows.iter().map(|row| xxh3_128(row.data())).collect())
}

/// Tracks keys as 16-byte hashes. The mart row limit or the share bounds the memory.
#[derive(Default)]
pub struct Grain {
    share: Share,
    seen: HashSet<u128, Xxh3Builder>,
    /// The hash, display form and row count of the first duplicate key.
    first_duplicate: Option<(u128, String, u64)>,
    /// The number of rows that repeat an earlier key.
    duplicates: u64,
}

impl Grain {
    /// Creates a check for one share of the keys.
    pub fn of(share: Share) -> Self {
        Self { share, ..Self::default() }
    }

    /// Adds the keys of a batch.
    pub fn take(&mut self, mart: &Mart, batch: &RecordBatch) -> Result<(), Error> {
        self.take_rows(mart, batch).map_err(|e| {
            Error::new(
                ErrorCode::Internal,
                format!("cannot check the grain of mart {}: {e}", mart.name),
            )
        })
    }

    fn take_rows(&mut self, mart: &Mart, batch: &RecordBatch) -> Result<(), ArrowError> {
        if mart.grain.is_empty() {
            return Ok(());
        }
        let keys = select(batch, &mart.grain)?;
        for (row, hash) in hashes(keys.columns())?.into_iter().enumerate() {
            if !self.share.has(hash) || self.seen.insert(hash) {
                continue;
            }
            self.duplicates += 1;
            match &mut self.first_duplicate {
                // The count includes the first occurrence.
                None => self.first_duplicate = Some((hash, format_key(&keys, row)?, 2)),
                Some((first, _, rows)) if *first == hash => *rows += 1,
                Some(_) => {}
            }
        }
        Ok(())
    }

    /// Fails with an example key if any key is duplicated.
    pub fn check(self, mart: &Mart) -> Result<(), Error> {
        let Some((_, key, rows)) = self.first_duplicate else { return Ok(()) };
        let others = match self.duplicates + 1 - rows {
            0 => String::new(),
            n => format!(" (and {n} other duplicate rows)"),
        };
        let message = format!(
            "mart {} has {rows} rows with {key}{others}, but its grain must be unique; group \
             the query by the grain or add columns to `grain` (the previous build is kept)",
            mart.name
        );
        Err(Error::new(ErrorCode::InvalidArgument, message))
    }
}

/// Formats a key for an error message.
pub fn format_key(keys: &RecordBatch, row: usize) -> Result<String, ArrowError> {
    let mut parts = Vec::with_capacity(keys.num_columns());
    for (field, column) in keys.schema_ref().fields().iter().zip(keys.columns()) {
        let value = if column.is_null(row) {
            "null".to_owned()
        } else {
            array_value_to_string(column, row)?
        };
        parts.push(format!("{} = {}", field.name(), value.chars().take(SHOWN).collect::<String>()));
    }
    Ok(parts.join(", "))
}

#[cfg(test)]
mod tests {
    //! Tests duplicate detection across batches and with nulls.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::sync::Arc;

    use arrow_array::{ArrayRef, Int64Array, RecordBatch, StringArray};
    use lakewright_storage::pack::Mart;

    use super::{Grain, Share};

    fn mart(grain: &[&str]) -> Mart {
        Mart {
            grain: grain.iter().map(|g| (*g).to_owned()).collect(),
            ..Mart::new(lakewright_proto::Layer::Gold, "sums", "")
        }
    }

    fn rows(of: &[(Option<&str>, Option<i64>)]) -> RecordBatch {
        let stages: ArrayRef = Arc::new(of.iter().map(|r| r.0).collect::<StringArray>());
        let years: ArrayRef = Arc::new(of.iter().map(|r| r.1).collect::<Int64Array>());
        RecordBatch::try_from_iter_with_nullable([("stage", stages, true), ("year", years, true)])
            .unwrap()
    }

    fn checked(grain: &[&str], batches: &[RecordBatch]) -> Result<(), String> {
        let mart = mart(grain);
        let mut keys = Grain::default();
        batches.iter().for_each(|b| keys.take(&mart, b).unwrap());
        keys.check(&mart).map_err(|e| e.message)
    }

    #[test]
    fn exactly_one_share_finds_a_duplicate() {
        let mart = mart(&["year"]);
        let years: Vec<_> = (0..100).chain([7]).map(|year| (None, Some(year))).collect();
        let fails = |index: &u64| {
            let mut grain = Grain::of(Share { index: *index, last: 3 });
            grain.take(&mart, &rows(&years)).unwrap();
            assert!(grain.seen.len() < 50);
            grain.check(&mart).is_err()
        };
        assert_eq!((0..4).filter(fails).count(), 1);
    }

    #[test]
    fn duplicate_key_is_reported_with_its_row_count() {
        let batch = rows(&[
            (Some("won"), Some(2025)),
            (Some("won"), Some(2026)),
            (None, Some(2026)),
            (Some("won"), None),
        ]);
        assert_eq!(checked(&["stage", "year"], std::slice::from_ref(&batch)), Ok(()));
        let error = checked(&["stage"], std::slice::from_ref(&batch)).unwrap_err();
        assert!(
            error.starts_with("mart sums has 3 rows with stage = won, but its grain"),
            "{error}"
        );
        // Null keys are equal, even across batches.
        let error = checked(
            &["stage", "year"],
            &[batch.clone(), rows(&[(None, Some(2026)), (Some("won"), None), (Some("won"), None)])],
        )
        .unwrap_err();
        assert!(
            error
                .contains("has 2 rows with stage = null, year = 2026 (and 2 other duplicate rows)"),
            "{error}"
        );
        // A mart without a grain is not checked.
        assert_eq!(checked(&[], &[batch.clone(), batch]), Ok(()));
    }
}
