//! The results of writes. A write runs in GetFlightInfo, so that fetching never repeats it.

use std::sync::Arc;
use std::time::Duration;

use arrow::ipc::reader::StreamReader;
use arrow::ipc::writer::StreamWriter;
use arrow_schema::ArrowError;
use bytes::Bytes;
use lakewright_proto::{Error, ErrorCode, TenantId};
use lakewright_query::tables::Returned;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use crate::exchange::row_bytes;

/// Maximum size of the rows that a ticket contains.
const TICKET_BYTES: usize = 256 << 10;
/// Maximum size of the other rows per tenant. The oldest are dropped.
const KEPT_BYTES: usize = 128 << 20;
/// How long those rows wait to be fetched.
const TTL: Duration = Duration::from_secs(60);

/// Where the rows of a ticket are.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) enum Location {
    /// An Arrow IPC stream.
    Ticket(Bytes),
    /// On the node that ran the statement.
    Node(Uuid),
}

struct Entry {
    id: Uuid,
    tenant: TenantId,
    bytes: usize,
    rows: Returned,
}

/// The results that are too large for a ticket, oldest first.
#[derive(Default)]
pub(crate) struct ReturnedRows(Arc<Mutex<Vec<Entry>>>);

fn failed(e: ArrowError) -> Error {
    let message = format!("the statement has run, but its result cannot be sent: {e}");
    Error::new(ErrorCode::Internal, message)
}

impl ReturnedRows {
    pub(crate) fn keep(&self, tenant: TenantId, rows: Returned) -> Result<Location, Error> {
        let bytes: usize = rows.batches.iter().map(row_bytes).sum();
        if bytes <= TICKET_BYTES {
            let mut writer = StreamWriter::try_new(Vec::new(), &rows.schema).map_err(failed)?;
            rows.batches.iter().try_for_each(|batch| writer.write(batch)).map_err(failed)?;
            let encoded = writer.into_inner().map_err(failed)?;
            // Each batch has a header, and views bring their whole buffers.
            if encoded.len() <= 2 * TICKET_BYTES {
                return Ok(Location::Ticket(encoded.into()));
            }
        }
        let id = Uuid::new_v4();
        let mut all = self.0.lock();
        let of_tenant = all.iter().filter(|entry| entry.tenant == tenant);
        let mut excess =
            of_tenant.fold(bytes, |sum, entry| sum + entry.bytes).saturating_sub(KEPT_BYTES);
        all.retain(|entry| {
            let stays = entry.tenant != tenant || excess == 0;
            excess = if stays { excess } else { excess.saturating_sub(entry.bytes) };
            stays
        });
        all.push(Entry { id, tenant, bytes, rows });
        let kept = Arc::downgrade(&self.0);
        tokio::spawn(async move {
            tokio::time::sleep(TTL).await;
            if let Some(all) = kept.upgrade() {
                all.lock().retain(|entry| entry.id != id);
            }
        });
        Ok(Location::Node(id))
    }

    pub(crate) fn get(&self, location: &Location) -> Result<Returned, Error> {
        match location {
            Location::Ticket(encoded) => {
                let reader = StreamReader::try_new(&encoded[..], None).map_err(failed)?;
                let schema = reader.schema();
                Ok(Returned { schema, batches: reader.collect::<Result<_, _>>().map_err(failed)? })
            }
            Location::Node(id) => {
                let all = self.0.lock();
                let Entry { rows, .. } = all.iter().find(|entry| entry.id == *id).ok_or_else(|| {
                    let message = "the statement has run, but its rows are no longer available; \
                        fetch a large result at once";
                    Error::new(ErrorCode::Unmet, message)
                })?;
                Ok(Returned { schema: Arc::clone(&rows.schema), batches: rows.batches.clone() })
            }
        }
    }
}
