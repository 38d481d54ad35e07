//! What a parcel may hold here: as much as its label said, and more only if there is credit for it.

use std::sync::Arc;

use arrow_array::{Array as _, ArrayRef, RecordBatch};
use lakewright_actors::handover::credit::{Credit, Permit};
use lakewright_proto::TenantId;
use tonic::Status;

use super::Label;

/// Bytes of a batch's own rows. Its columns may be parts of one message or of a larger batch: each
/// alone would count all of that.
pub(crate) fn row_bytes(rows: &RecordBatch) -> usize {
    let size = |column: &ArrayRef| {
        column.to_data().get_slice_memory_size().unwrap_or(column.get_array_memory_size())
    };
    rows.columns().iter().map(size).sum()
}

/// The credit of a parcel that is arriving.
pub(super) struct Budget<'a> {
    credit: &'a Credit,
    tenant: TenantId,
    /// Bytes that are paid for and have not come.
    left: usize,
    permits: Vec<Arc<Permit>>,
}

impl<'a> Budget<'a> {
    /// With what the label asked for.
    pub fn new(credit: &'a Credit, label: &Label, permit: Permit) -> Self {
        let left = usize::try_from(label.bytes).unwrap_or(usize::MAX);
        Self { credit, tenant: label.tenant, left, permits: vec![Arc::new(permit)] }
    }

    /// Charges bytes that have come. It does not wait for credit: whoever holds some and waits for
    /// more may wait for ever.
    pub fn charge(&mut self, bytes: usize) -> Result<(), Status> {
        let more = bytes.saturating_sub(self.left);
        self.left = self.left.saturating_sub(bytes);
        if more > 0 {
            let permit = self.credit.try_acquire(self.tenant, more).ok_or_else(|| {
                Status::resource_exhausted(format!(
                    "{more} bytes more came than the label said, and there is no credit for them"
                ))
            })?;
            self.permits.push(Arc::new(permit));
        }
        Ok(())
    }

    /// What the rows hold until their merge has taken them.
    pub fn permits(self) -> Vec<Arc<Permit>> {
        self.permits
    }
}
