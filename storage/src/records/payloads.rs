//! The payloads of a batch, which are bytes or are rendered from columns on first use.

use std::borrow::Cow;
use std::ops::Deref;
use std::sync::{Arc, OnceLock};

use arrow::compute::filter;
use arrow_array::builder::BinaryViewBuilder;
use arrow_array::cast::AsArray as _;
use arrow_array::{Array as _, BinaryViewArray, BooleanArray};
use arrow_schema::ArrowError;

use super::RecordColumns;

/// One payload per record. Dereferencing renders all of them, which the methods of this type avoid.
#[derive(Clone, Debug)]
pub struct Payloads(Form);

#[derive(Clone, Debug)]
enum Form {
    Bytes(BinaryViewArray),
    /// Clones share the rendering.
    Columns(RecordColumns, Arc<OnceLock<BinaryViewArray>>),
}

impl From<BinaryViewArray> for Payloads {
    fn from(bytes: BinaryViewArray) -> Self {
        Self(Form::Bytes(bytes))
    }
}

impl From<RecordColumns> for Payloads {
    fn from(columns: RecordColumns) -> Self {
        Self(Form::Columns(columns, Arc::default()))
    }
}

impl Deref for Payloads {
    type Target = BinaryViewArray;

    fn deref(&self) -> &BinaryViewArray {
        match &self.0 {
            Form::Bytes(bytes) => bytes,
            Form::Columns(columns, rendered) => rendered.get_or_init(|| {
                let mut bytes = BinaryViewBuilder::with_capacity(columns.rows().num_rows());
                columns.render(&mut |payload| bytes.append_value(payload));
                bytes.finish()
            }),
        }
    }
}

impl Payloads {
    /// Returns the records as columns, if their source has delivered them so.
    pub fn columns(&self) -> Option<&RecordColumns> {
        match &self.0 {
            Form::Bytes(_) => None,
            Form::Columns(columns, _) => Some(columns),
        }
    }

    /// Returns the bytes of all records.
    pub fn rendered(&self) -> BinaryViewArray {
        BinaryViewArray::clone(self)
    }

    /// Returns whether columns have been rendered.
    pub fn is_rendered(&self) -> bool {
        matches!(&self.0, Form::Columns(_, rendered) if rendered.get().is_some())
    }

    /// Returns the number of records.
    pub fn len(&self) -> usize {
        match &self.0 {
            Form::Bytes(bytes) => bytes.len(),
            Form::Columns(columns, _) => columns.rows().num_rows(),
        }
    }

    /// Returns whether there are no records.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the bytes of one record.
    pub fn record(&self, row: usize) -> Cow<'_, [u8]> {
        match self.columns().filter(|_| !self.is_rendered()) {
            Some(columns) => {
                let mut record = Vec::new();
                columns.slice(row, 1).render(&mut |payload| record.extend_from_slice(payload));
                Cow::Owned(record)
            }
            None => Cow::Borrowed(self.value(row)),
        }
    }

    /// Returns the wanted records, in buffers of their own.
    pub fn filter(&self, wanted: &BooleanArray) -> Result<Self, ArrowError> {
        Ok(match &self.0 {
            Form::Bytes(bytes) => filter(bytes, wanted)?.as_binary_view().gc().into(),
            Form::Columns(columns, _) => columns.filter(wanted)?.into(),
        })
    }

    /// Returns the size of the records as they were received, in bytes.
    pub fn size(&self) -> usize {
        match &self.0 {
            Form::Bytes(bytes) => bytes.lengths().map(|length| length as usize).sum(),
            Form::Columns(columns, _) => columns.size(),
        }
    }

    /// Returns the memory that they need. Columns count with their rendering, which some packs use.
    pub fn memory(&self) -> usize {
        match &self.0 {
            Form::Bytes(bytes) => bytes.get_buffer_memory_size(),
            Form::Columns(columns, _) => {
                columns.rows().get_array_memory_size() + columns.rendered_size()
            }
        }
    }
}
