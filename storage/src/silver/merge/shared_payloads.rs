//! Reuses Bronze's compressed payload pages in Silver. A record with no Silver row gets a filler: a
//! copy of the preceding row that is marked as deleted.

use std::sync::Arc;

use arrow::compute::{concat, take};
use arrow_array::{ArrayRef, RecordBatch, StringArray, UInt32Array};
use arrow_schema::{DataType, Field};

use super::batch::{MergeBatch, PackedPayload};
use crate::error::Result;
use crate::parquet::{Pages, file_schema, view_schema};
use crate::table::schemas::PAYLOAD;

/// Average range length at which copying ranges becomes faster than copying rows.
const MIN_RANGE_ROWS: usize = 16;

fn holds_records(field: &Field) -> bool {
    field.metadata().contains_key(PAYLOAD)
}

impl PackedPayload {
    /// Restores the payload columns if they were stripped.
    pub(crate) fn fill(&self, rows: RecordBatch) -> Result<RecordBatch> {
        if !self.detached {
            return Ok(rows);
        }
        let schema = view_schema(&rows.schema(), holds_records);
        let texts: ArrayRef = Arc::new(self.pages.texts(&self.places)?);
        let columns = schema
            .fields()
            .iter()
            .zip(rows.columns())
            .map(|(f, column)| Arc::clone(if holds_records(f) { &texts } else { column }));
        Ok(RecordBatch::try_new(schema.clone(), columns.collect())?)
    }
}

impl MergeBatch {
    /// Strips the payload columns if a compressed copy exists, for transfer to another node.
    ///
    /// # Errors
    /// Fails if the columns do not match the schema.
    pub fn strip_payloads(mut self) -> Result<Self> {
        if !self.rows.schema_ref().fields().iter().any(|f| holds_records(f)) {
            // The table has no payload column.
            self.payload = None;
        }
        if let Some(payload) = self.payload.as_mut().filter(|p| !p.detached) {
            let schema = file_schema(self.rows.schema_ref());
            let empty: ArrayRef = Arc::new(StringArray::from(vec![""; self.rows.num_rows()]));
            let columns = schema
                .fields()
                .iter()
                .zip(self.rows.columns())
                .map(|(f, column)| Arc::clone(if holds_records(f) { &empty } else { column }));
            self.rows = RecordBatch::try_new(schema.clone(), columns.collect())?;
            payload.detached = true;
        }
        Ok(self)
    }

    /// Returns the memory size in bytes, including the full buffers behind payload views.
    pub fn memory(&self) -> usize {
        let overhead = self.rows.num_rows() * size_of::<(u128, u128, i64, i8, u32)>();
        self.rows.get_array_memory_size()
            + overhead
            + self.payload.as_ref().map_or(0, |p| p.pages.bytes())
    }

    /// Restores the batch's payload columns.
    ///
    /// # Errors
    /// Fails if the compressed payloads are corrupt.
    pub fn with_inline_payloads(mut self) -> Result<Self> {
        if let Some(payload) = self.payload.as_mut() {
            self.rows = payload.fill(self.rows)?;
            payload.detached = false;
        }
        Ok(self)
    }
}

/// A row layout aligned with the compressed payloads of a whole batch.
pub(crate) struct AlignedRows {
    /// The payloads.
    pub pages: Arc<Pages>,
    /// The input row at each output position.
    pub picks: UInt32Array,
    /// The output position of each live row.
    pub places: Vec<u32>,
    /// The positions of filler rows.
    pub dead: Vec<u32>,
}

impl AlignedRows {
    /// Aligns the ascending `written` rows with the payloads. Returns `None` if too many would be
    /// fillers, which scans must skip until the next compaction.
    pub fn of(payload: &PackedPayload, written: &[u32]) -> Option<Self> {
        let rows = payload.pages.rows();
        if (written.len() as u64) * 4 < u64::from(rows) * 3 {
            return None;
        }
        let places: Vec<u32> = written
            .iter()
            .map(|row| payload.places.get(*row as usize).copied())
            .collect::<Option<_>>()?;
        let mut live = written.iter().zip(&places).peekable();
        let mut at = *written.first()?;
        let mut picks = Vec::with_capacity(rows as usize);
        let mut dead = Vec::new();
        for place in 0..rows {
            match live.next_if(|(_, p)| **p == place) {
                Some((row, _)) => at = *row,
                None => dead.push(place),
            }
            picks.push(at);
        }
        // If the caller's positions are not ascending, fall back to re-encoding the payloads.
        live.next().is_none().then(|| Self {
            pages: Arc::clone(&payload.pages),
            picks: picks.into(),
            places,
            dead,
        })
    }

    /// Builds the aligned batch, copying whole ranges when there are few of them.
    pub fn pick(&self, rows: &RecordBatch) -> Result<RecordBatch> {
        let picks = self.picks.values();
        let ranges: Vec<&[u32]> = picks.chunk_by(|a, b| a + 1 == *b).collect();
        if ranges.len() == 1 && picks.len() == rows.num_rows() {
            return Ok(rows.clone());
        }
        let few = ranges.len() * MIN_RANGE_ROWS <= picks.len();
        let columns = rows.columns().iter().map(|column| match column.data_type() {
            // This copies only the views, not their data.
            DataType::Utf8View | DataType::BinaryView => take(column, &self.picks, None),
            _ if !few => take(column, &self.picks, None),
            _ => {
                let parts: Vec<ArrayRef> = ranges
                    .iter()
                    .map(|range| column.slice(range[0] as usize, range.len()))
                    .collect();
                concat(&parts.iter().map(AsRef::as_ref).collect::<Vec<_>>())
            }
        });
        Ok(RecordBatch::try_new(rows.schema(), columns.collect::<std::result::Result<_, _>>()?)?)
    }
}

#[cfg(test)]
mod tests {
    //! Tests of payload alignment.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use arrow_array::BinaryViewArray;

    use super::*;

    fn payload(rows: usize, places: &[u32]) -> PackedPayload {
        let pages = Pages::of(&BinaryViewArray::from_iter_values(vec![b"x"; rows])).unwrap();
        PackedPayload { pages: Arc::new(pages), places: places.to_vec(), detached: false }
    }

    #[test]
    fn records_without_a_row_get_deleted_fillers() {
        let whole = AlignedRows::of(&payload(6, &[1, 2, 3, 5]), &[0, 1, 2, 3]);
        assert!(whole.is_none(), "a third of the rows would be fillers");
        let Some(whole) = AlignedRows::of(&payload(8, &[0, 1, 2, 4, 5, 6, 7]), &[0, 1, 3, 4, 5, 6])
        else {
            unreachable!()
        };
        assert_eq!(whole.picks.values().to_vec(), [0, 1, 1, 1, 3, 4, 5, 6]);
        assert_eq!((whole.places, whole.dead), (vec![0, 1, 4, 5, 6, 7], vec![2, 3]));
    }

    #[test]
    fn copying_ranges_matches_copying_rows() {
        let numbers: ArrayRef =
            Arc::new(UInt32Array::from_iter((0..4_000).map(|n| (n % 7 != 0).then_some(n))));
        let texts: ArrayRef = Arc::new(StringArray::from_iter(
            (0..4_000).map(|n| (n % 5 != 0).then(|| "x".repeat(n % 40))),
        ));
        let views: ArrayRef =
            Arc::new(BinaryViewArray::from_iter_values((0..4_000).map(|n| vec![b'v'; n % 40])));
        let rows =
            RecordBatch::try_from_iter([("n", numbers), ("t", texts), ("v", views)]).unwrap();
        for every in [1, 3, 1_000, 4_000] {
            let written: Vec<u32> =
                (0..4_000).filter(|row| every == 1 || row % every != every - 1).collect();
            let places: Vec<u32> = (0..4_000).collect();
            let Some(whole) = AlignedRows::of(&payload(4_000, &places), &written) else {
                assert_eq!(every, 3, "only this case has too many fillers");
                continue;
            };
            let expected = arrow::compute::take_record_batch(&rows, &whole.picks).unwrap();
            assert_eq!(whole.pick(&rows).unwrap(), expected, "one filler per {every} rows");
        }
    }

    #[test]
    fn invalid_positions_fall_back_to_reencoding() {
        assert!(AlignedRows::of(&payload(2, &[1, 0]), &[0, 1]).is_none());
        assert!(AlignedRows::of(&payload(1, &[]), &[0]).is_none());
        assert!(AlignedRows::of(&payload(0, &[]), &[]).is_none());
    }
}
