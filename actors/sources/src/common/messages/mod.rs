//! Converts the messages of queues, streams and webhooks to records.

pub mod credentials;
mod envelopes;
mod split;

use std::io::Read as _;

use arrow_array::builder::{BinaryViewBuilder, StringBuilder, TimestampMicrosecondBuilder};
use base64::Engine as _;
use flate2::read::MultiGzDecoder;
use lakewright_connector::gap::Recovery;
use lakewright_connector::{
    Fetch, METADATA_MEMBER, OversizeRecord, PayloadFormat, RawBatch, SourceNotice,
};
use lakewright_proto::SourcePosition;
use memchr::memmem;

use self::envelopes::{Envelope, append, members};
use super::batch::Oversize;

/// A batch takes no further message once it has this many bytes.
const BATCH_BYTES: usize = 8 << 20;
/// The size to which decompression, envelopes and metadata may expand a batch.
const MAX_EXPANDED_BYTES: usize = 64 << 20;
/// The first bytes of gzip data in Base64.
const GZIP_BASE64: &[u8] = b"H4sI";

/// The properties that all records of a message share.
#[derive(Clone, Copy, Default)]
pub struct Origin<'a> {
    /// The message's location in the source.
    pub location: &'a str,
    /// Whether the location of the first record is numbered like those of the others.
    pub numbers_first: bool,
    /// When the message was sent, in Unix milliseconds.
    pub sent: Option<i64>,
    /// A JSON object with the message's attributes or headers.
    pub metadata: Option<&'a str>,
}

/// Builds a batch from whole messages.
#[derive(Default)]
pub struct MessageBatch {
    /// Warnings to deliver with the batch.
    pub notices: Vec<SourceNotice>,
    record_bytes: usize,
    payload: BinaryViewBuilder,
    location: StringBuilder,
    sent: TimestampMicrosecondBuilder,
    oversize: Vec<OversizeRecord>,
    rows: usize,
    bytes: usize,
    /// The number of records taken from the current message.
    place: usize,
}

impl MessageBatch {
    /// Creates a batch in which records larger than `record_bytes` become dead letters.
    pub fn new(record_bytes: usize) -> Self {
        Self { record_bytes, ..Self::default() }
    }

    /// Returns whether further messages belong in another batch.
    pub fn is_full(&self) -> bool {
        self.bytes >= BATCH_BYTES
    }

    /// Adds the records of a message.
    pub fn push(&mut self, body: &[u8], mut origin: Origin<'_>) {
        self.place = 0;
        let plain = match decompress(body, self.room()) {
            Ok(plain) => plain,
            Err(why) => {
                let message = format!("a gzip message is stored as a dead letter because {why}");
                self.note(SourceNotice::new("bad_compression", message));
                return self.record(body, origin);
            }
        };
        let records = split::records(plain.as_deref().unwrap_or(body));
        if records.len() * origin.metadata.map_or(0, str::len) > self.room() {
            origin.metadata = None;
            self.note_omitted("attributes or headers");
        }
        for record in records {
            let logs = || plain.as_ref().and_then(|_| Envelope::logs(record));
            match Envelope::sns(record).or_else(logs) {
                Some(envelope) => self.enclosed(record, envelope, origin),
                None => self.record(record, origin),
            }
        }
    }

    fn enclosed(&mut self, whole: &[u8], mut envelope: Envelope<'_>, origin: Origin<'_>) {
        let room = self.room() / envelope.records().len().max(1);
        let room = room.saturating_sub(origin.metadata.map_or(0, str::len));
        if envelope.overhead() > room {
            envelope.omit_message();
            self.note_omitted("complete envelope");
        }
        if envelope.overhead() > room {
            return self.record(whole, origin);
        }
        for record in envelope.records() {
            let (merged, hides) = envelope.merge(record);
            if hides {
                let mut metadata = origin.metadata.unwrap_or("{}").as_bytes().to_vec();
                append(&mut metadata, "message", record);
                let metadata = std::str::from_utf8(&metadata).ok();
                self.record(&merged, Origin { metadata, ..origin });
            } else {
                self.record(&merged, origin);
            }
        }
    }

    fn record(&mut self, record: &[u8], origin: Origin<'_>) {
        self.place += 1;
        let location = match self.place {
            1 if !origin.numbers_first => origin.location.to_owned(),
            place => format!("{}@{place}", origin.location),
        };
        self.bytes += record.len() + location.len();
        if record.len() > self.record_bytes {
            return self.oversize.push(Oversize::whole(record).into_record(self.rows, location));
        }
        match origin.metadata.filter(|_| takes_metadata(record)) {
            Some(metadata) => {
                let mut extended = record.to_vec();
                append(&mut extended, METADATA_MEMBER, metadata.as_bytes());
                self.payload.append_value(extended);
                self.bytes += metadata.len();
            }
            None => self.payload.append_value(record),
        }
        self.location.append_value(location);
        self.sent.append_option(origin.sent.and_then(|at| at.checked_mul(1_000)));
        self.rows += 1;
    }

    fn room(&self) -> usize {
        MAX_EXPANDED_BYTES.saturating_sub(self.bytes)
    }

    fn note_omitted(&mut self, part: &str) {
        let missing = format!(
            "a message's {part} could not be copied into each of its records within {} MiB",
            MAX_EXPANDED_BYTES >> 20
        );
        self.note(SourceNotice::gap(missing, Recovery::Manual("send fewer records per message")));
    }

    fn note(&mut self, notice: SourceNotice) {
        if !self.notices.contains(&notice) {
            self.notices.push(notice);
        }
    }

    /// Returns the records, or only the position if the messages contained none.
    pub fn finish(mut self, position: SourcePosition) -> Fetch {
        if self.rows == 0 && self.oversize.is_empty() {
            return Fetch::Progress(position, self.notices);
        }
        Fetch::Batch(RawBatch {
            location: Some(self.location.finish()),
            event_time: Some(self.sent.finish().with_timezone("UTC")),
            oversize: self.oversize,
            notices: self.notices,
            ..RawBatch::new(PayloadFormat::Json, self.payload.finish(), position)
        })
    }
}

/// Returns whether a record is an object without metadata. A forwarded record keeps its own.
fn takes_metadata(record: &[u8]) -> bool {
    let has_own = memmem::find(record, METADATA_MEMBER.as_bytes()).is_some()
        && members(record).is_some_and(|members| members.contains_key(METADATA_MEMBER));
    record.starts_with(b"{") && record.ends_with(b"}") && !has_own
}

/// Decompresses gzip, which text-only transports carry as Base64. Returns `None` for other data.
fn decompress(body: &[u8], limit: usize) -> Result<Option<Vec<u8>>, String> {
    let decode = || base64::engine::general_purpose::STANDARD.decode(body.trim_ascii()).ok();
    let decoded = body.starts_with(GZIP_BASE64).then(decode).flatten();
    let body = decoded.as_deref().unwrap_or(body);
    if !infer::archive::is_gz(body) {
        return Ok(None);
    }
    let mut plain = Vec::new();
    match MultiGzDecoder::new(body).take(limit as u64 + 1).read_to_end(&mut plain) {
        Ok(length) if length <= limit => Ok(Some(plain)),
        Ok(_) => Err(format!(
            "it expands its batch beyond {} MiB; send smaller messages",
            MAX_EXPANDED_BYTES >> 20
        )),
        Err(e) => Err(format!("it is corrupt ({e}); send it again")),
    }
}

#[cfg(test)]
mod tests;
