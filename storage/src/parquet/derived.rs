//! Chooses how to write a column without encoding each of its values.

use arrow_array::ArrayRef;
use arrow_schema::Field;
use parquet::arrow::arrow_writer::ArrowColumnWriter;
use parquet::schema::types::ColumnDescPtr;

use super::chunk::Chunk;
use super::constants::Constants;
use super::counters::Counters;
use crate::error::Result;

/// A column of one row group whose values follow from a short description.
pub(super) enum Derived {
    Constants(Constants),
    Counters(Counters),
}

impl Derived {
    /// Starts a column with its first rows, unless they need the ordinary encoder.
    pub fn start(column: ColumnDescPtr, field: &Field, values: &ArrayRef) -> Result<Option<Self>> {
        let Some(mut constants) = Constants::new(column.clone()) else { return Ok(None) };
        if constants.push(field, values)? {
            return Ok(Some(Self::Constants(constants)));
        }
        let mut counters = Counters::new(column);
        Ok(counters.push(field, values).then_some(Self::Counters(counters)))
    }

    /// Adds rows. Returns false, without adding any, if they need the ordinary encoder.
    pub fn push(&mut self, field: &Field, values: &ArrayRef) -> Result<bool> {
        match self {
            Self::Constants(constants) => constants.push(field, values),
            Self::Counters(counters) => Ok(counters.push(field, values)),
        }
    }

    /// Passes the rows to the ordinary encoder.
    pub fn replay(&self, field: &Field, writer: &mut ArrowColumnWriter) -> Result<()> {
        match self {
            Self::Constants(constants) => constants.replay(field, writer),
            Self::Counters(counters) => counters.replay(field, writer),
        }
    }

    /// Encodes the column.
    pub fn chunk(&self) -> Result<Chunk> {
        match self {
            Self::Constants(constants) => constants.chunk(),
            Self::Counters(counters) => counters.chunk(),
        }
    }
}
