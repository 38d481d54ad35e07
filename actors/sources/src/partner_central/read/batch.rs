//! Builds batches from raw responses, tombstones and placeholders for unreadable records.

use arrow_array::builder::{BinaryViewBuilder, StringBuilder};
use lakewright_connector::{Fetch, PayloadFormat, RawBatch, SourceError, SourceNotice};
use serde_json::json;

use crate::partner_central::api::pages::format_timestamp;
use crate::partner_central::api::{Call, Response};
use crate::partner_central::position::Position;
use crate::partner_central::streams::Stream;

/// A batch under construction.
#[derive(Default)]
pub struct Records {
    payload: BinaryViewBuilder,
    location: StringBuilder,
    request_id: StringBuilder,
    rows: usize,
    notices: Vec<SourceNotice>,
}

impl Records {
    /// Returns whether there are no records or notices.
    pub fn is_empty(&self) -> bool {
        self.rows == 0 && self.notices.is_empty()
    }

    /// Adds the body of a Get response.
    pub fn body(&mut self, call: &Call, response: &Response) {
        self.push(&response.body, &call.label(), response.request_id.as_deref());
    }

    /// Adds a list entry.
    pub fn entry(&mut self, call: &Call, id: &str, raw: &str, request_id: Option<&str>) {
        self.push(raw.as_bytes(), &format!("{}/{id}", call.label()), request_id);
    }

    /// Adds a tombstone. With a version, it does not delete newer rows.
    pub fn push_tombstone(
        &mut self,
        stream: Stream,
        catalog: &str,
        id: &str,
        version: Option<i64>,
        reason: &str,
    ) {
        let mut payload = json!({ "Catalog": catalog, "_operation": "absent", "_reason": reason });
        if let Some(object) = payload.as_object_mut() {
            match id.split_once('/') {
                Some((engagement, resource)) if stream == Stream::Association => {
                    object.insert("EngagementId".into(), json!(engagement));
                    object.insert("ResourceId".into(), json!(resource));
                    object.insert("ResourceType".into(), json!("Opportunity"));
                }
                _ => {
                    object.insert(stream.id_field().into(), json!(id));
                }
            }
            match (stream, version) {
                (Stream::Opportunity, Some(v)) => {
                    object.insert("LastModifiedDate".into(), json!(format_timestamp(v)))
                }
                (Stream::Engagement, Some(v)) => {
                    object.insert("ModifiedAt".into(), json!(format_timestamp(v)))
                }
                _ => None,
            };
        }
        self.push(payload.to_string().as_bytes(), &format!("absent/{id}"), None);
    }

    /// Adds a placeholder for a record that cannot be fetched. Validation rejects it with the
    /// reason.
    pub fn push_unreadable(
        &mut self,
        stream: Stream,
        catalog: &str,
        id: &str,
        version: Option<i64>,
        why: &str,
    ) {
        let payload = json!({ "Catalog": catalog, stream.id_field(): id, "LastModifiedDate": version.map(format_timestamp), "_refused": why });
        self.push(payload.to_string().as_bytes(), &format!("refused/{id}"), None);
        self.notice(
            "record_refused",
            format!(
                "{} {id} is listed but cannot be fetched: {why}; it will be retried when it \
                 changes and in the next full run",
                stream.name()
            ),
        );
    }

    /// Adds a warning for the user.
    pub fn notice(&mut self, kind: &'static str, message: String) {
        self.notices.push(SourceNotice::new(kind, message));
    }

    fn push(&mut self, payload: &[u8], location: &str, request_id: Option<&str>) {
        self.payload.append_value(payload);
        self.location.append_value(location);
        self.request_id.append_option(request_id);
        self.rows += 1;
    }

    /// Returns the batch, or only the position and notices if there are no records.
    pub fn finish(mut self, position: &Position) -> Result<Fetch, SourceError> {
        if self.rows == 0 {
            return Ok(Fetch::Progress(position.encode()?, self.notices));
        }
        Ok(Fetch::Batch(RawBatch {
            location: Some(self.location.finish()),
            request_id: Some(self.request_id.finish()),
            notices: self.notices,
            ..RawBatch::new(PayloadFormat::Json, self.payload.finish(), position.encode()?)
        }))
    }
}
