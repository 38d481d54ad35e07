//! Builds batches from a tap's output for one stream.

use std::sync::{Arc, LazyLock};
use std::time::Duration;

use async_trait::async_trait;
use lakewright_connector::gap::Recovery;
use lakewright_connector::schema::SourceColumn;
use lakewright_connector::{Fetch, RawBatch, ShardReader, SourceError, SourceNotice, python};
use lakewright_proto::{RecordOperation, SourcePosition};
use memchr::memmem::{self, Finder};
use serde::Deserialize;
use serde_json::Value;
use serde_json::value::RawValue;
use tokio::time::Instant;

use super::catalog::TapStream;
use super::message::TapMessage;
use super::position::Position;
use super::process::{CONTROL, Process};
use super::tap::Tap;
use super::version::Versions;
use crate::common::batch::{BatchBuilder, Oversize, Span};
use crate::common::positions;
use crate::common::rotation::IN_USE;

/// The read size in bytes.
const BLOCK: usize = 256 << 10;
/// How long a batch waits for more lines.
const LINGER: Duration = Duration::from_millis(200);
/// The suffix of the deletion markers of Singer taps and Airbyte CDC sources.
static DELETED: LazyLock<Finder<'static>> = LazyLock::new(|| Finder::new("dc_deleted_at\""));
/// Maximum unknown message types reported per pass.
const UNKNOWN_TYPES: usize = 8;
/// The delay between attempts to take the credentials.
const BUSY_DELAY: Duration = Duration::from_millis(500);

/// One execution of the tap.
struct Pass {
    process: Process,
    /// Buffered output that is not parsed yet.
    printed: Vec<u8>,
    is_closed: bool,
    /// The number of the next line.
    line: u64,
    /// Whether the last message was malformed, in which case its remainder may follow.
    is_torn: bool,
    /// A line that is too long to keep, and its number.
    oversize: Option<(Oversize, u64)>,
    /// The last state message.
    state: Option<Box<RawValue>>,
    /// The error that the tap reported.
    failure: Option<String>,
    /// The first other stream for which the tap emitted records.
    another: Option<String>,
    versions: Versions,
    /// The unknown message types seen.
    unknown: Vec<String>,
    /// Whether an unknown message may have held rows, so that missing rows must be kept.
    is_incomplete: bool,
    /// Gaps to report with the next position.
    notices: Vec<SourceNotice>,
}

/// Reads one stream of a tap.
pub struct TapReader {
    tap: Arc<Tap>,
    stream: TapStream,
    position: Position,
    pass: Option<Pass>,
    /// Whether a pass has ended and `Idle` must still be returned.
    is_over: bool,
    /// When the next pass starts.
    due: Option<Instant>,
    /// The position after a complete snapshot.
    exported: Option<SourcePosition>,
    /// Whether the tap confirmed the snapshot with `ACTIVATE_VERSION`.
    is_activated: bool,
    /// Whether the shard ingested records before this reader was opened.
    has_rows: bool,
}

impl Pass {
    async fn read(&mut self) -> Result<(), SourceError> {
        self.printed.reserve(BLOCK);
        self.is_closed = self.process.read(&mut self.printed).await? == 0;
        Ok(())
    }

    /// Returns whether a complete line is buffered or the output has ended.
    fn is_ready(&self) -> bool {
        self.is_closed || memchr::memchr(b'\n', &self.printed).is_some()
    }

    fn report_unknown(&mut self, tap: &Tap, mut kind: String) {
        kind = kind.chars().take(64).collect();
        if self.unknown.len() < UNKNOWN_TYPES && !self.unknown.contains(&kind) {
            self.notices.push(SourceNotice::gap(
                format!(
                    "{} emitted unreadable {kind:?} messages, which were skipped",
                    tap.config.tap
                ),
                Recovery::FullRun("disable them in the tap"),
            ));
            self.unknown.push(kind);
        }
    }

    /// Parses the complete lines into `batch`. Returns a deletion flag for each added record.
    fn take(
        &mut self,
        tap: &Tap,
        stream: &TapStream,
        batch: &mut BatchBuilder,
    ) -> Result<Vec<bool>, SourceError> {
        let label = format!("{}@", stream.name);
        if let Some((oversize, line)) = &mut self.oversize {
            let end = memchr::memchr(b'\n', &self.printed);
            oversize.feed(&self.printed[..end.unwrap_or(self.printed.len())]);
            self.printed.drain(..end.map_or(self.printed.len(), |end| end + 1));
            if end.is_none() && !self.is_closed {
                return Ok(Vec::new());
            }
            let line = *line;
            if let Some((oversize, _)) = self.oversize.take() {
                batch.push_oversize(oversize, batch.rows, &label, line);
            }
        }
        let end = match memchr::memrchr(b'\n', &self.printed) {
            Some(end) => end + 1,
            None if self.is_closed => self.printed.len(),
            None if self.printed.len() > tap.record_bytes => {
                self.oversize = Some((Oversize::new(&self.printed), self.line));
                self.printed.clear();
                self.line += 1;
                return Ok(Vec::new());
            }
            None => return Ok(Vec::new()),
        };
        let rest = self.printed.split_off(end);
        let block = std::mem::replace(&mut self.printed, rest);
        let mut spans = Vec::new();
        let mut deleted = Vec::new();
        for line in block.split_inclusive(|b| *b == b'\n') {
            let place = self.line;
            self.line += 1;
            let line = line.strip_prefix("\u{feff}".as_bytes()).unwrap_or(line).trim_ascii();
            if !may_be_message(line, self.is_torn) {
                continue;
            }
            let parsed = std::str::from_utf8(line).ok();
            let parsed = parsed.and_then(|text| tap.protocol.read(text, stream));
            self.is_torn = parsed.is_none();
            let record = match parsed {
                Some(TapMessage::Record(record, version)) => {
                    self.versions.record(version);
                    deleted.push(is_deleted(record));
                    let before = record.as_ptr() as usize - block.as_ptr() as usize;
                    Span { at: before, len: record.len(), place }
                }
                Some(TapMessage::State(state)) => {
                    self.state = Some(state.to_owned());
                    continue;
                }
                Some(TapMessage::Unknown { kind, may_hold_rows }) => {
                    self.is_incomplete |= may_hold_rows;
                    self.report_unknown(tap, kind);
                    continue;
                }
                Some(TapMessage::Schema(key, columns)) => {
                    tap.note_schema(stream, (key, columns));
                    continue;
                }
                Some(TapMessage::Activate(version)) => {
                    self.versions.activate(version);
                    continue;
                }
                Some(TapMessage::Failed(why)) => {
                    self.failure = Some(why);
                    continue;
                }
                Some(TapMessage::OtherStream(name)) => {
                    self.another.get_or_insert_with(|| name.into_owned());
                    continue;
                }
                Some(TapMessage::Other) => continue,
                // A damaged `CONTROL` message contains secrets and must not become a dead letter.
                None if memmem::find(line, CONTROL).is_some() => {
                    self.is_incomplete = true;
                    self.report_unknown(tap, "CONTROL".to_owned());
                    continue;
                }
                // Pass the line on, so that validation rejects it with its line number.
                None => {
                    deleted.push(false);
                    let before = line.as_ptr() as usize - block.as_ptr() as usize;
                    Span { at: before, len: line.len(), place }
                }
            };
            if record.len > tap.record_bytes {
                deleted.pop();
                let whole = Oversize::whole(&block[record.at..record.at + record.len]);
                batch.push_oversize(whole, batch.rows + spans.len(), &label, place);
            } else {
                spans.push(record);
            }
        }
        batch.push(block, &spans, &label, "")?;
        Ok(deleted)
    }
}

/// Filters out log lines, but keeps records that follow other text and the tails of split messages.
fn may_be_message(line: &[u8], is_torn: bool) -> bool {
    line.starts_with(b"{")
        || is_torn && line.ends_with(b"}")
        || memmem::find(line, b"\"RECORD\"").is_some()
}

/// A record's own deletion markers.
#[derive(Deserialize)]
struct Markers {
    #[serde(default, rename = "_sdc_deleted_at")]
    singer: Value,
    #[serde(default, rename = "_ab_cdc_deleted_at")]
    airbyte: Value,
}

fn is_deleted(record: &str) -> bool {
    let record = record.as_bytes();
    if DELETED.find(record).is_none() {
        return false;
    }
    let markers = serde_json::from_slice::<Markers>(record).ok();
    let markers = markers.or_else(|| serde_json::from_slice(&python::as_json(record)?).ok());
    let is_set = |marker: &Value| match marker {
        Value::Null | Value::Bool(false) => false,
        Value::String(text) => !text.trim().is_empty(),
        _ => true,
    };
    markers.is_some_and(|markers| is_set(&markers.singer) || is_set(&markers.airbyte))
}

impl TapReader {
    /// Creates a reader that resumes from `position`.
    pub fn new(tap: Arc<Tap>, stream: TapStream, position: Position, has_rows: bool) -> Self {
        Self {
            tap,
            stream,
            position,
            pass: None,
            is_over: false,
            due: None,
            exported: None,
            is_activated: false,
            has_rows,
        }
    }

    /// Runs the tap until it has emitted a batch of records or has ended.
    pub async fn probe(&mut self) -> Result<(), SourceError> {
        let mut bytes = 0;
        while bytes < BLOCK {
            match self.ready().await? {
                Some(Fetch::Wait(delay, _)) => tokio::time::sleep(delay).await,
                Some(_) => break,
                None => {
                    if let Fetch::Batch(batch) = self.next(BLOCK).await? {
                        bytes += batch.payload.lengths().sum::<u32>() as usize;
                    }
                }
            }
        }
        Ok(())
    }

    /// Finishes a pass after all of its output is consumed.
    async fn end(&mut self) -> Result<Option<Fetch>, SourceError> {
        let Some(pass) = self.pass.take() else { return Ok(None) };
        let ended = pass.process.end().await?;
        if let Some(why) = pass.failure.or(ended.err()) {
            return Err(self.tap.report_failure(&why));
        }
        let mut notices = self.notices(pass.another).await?;
        let before = positions::encode(&self.position)?;
        self.position.passes += 1;
        if pass.state.is_some() {
            self.position.state = pass.state;
        }
        self.position.version = pass.versions.current.or(self.position.version);
        self.is_over = true;
        self.is_activated = pass.versions.is_complete();
        let position = positions::encode(&self.position)?;
        let is_snapshot = self.stream.is_whole || pass.versions.is_new && self.is_activated;
        if is_snapshot && pass.is_incomplete {
            let message =
                format!("{}: no rows were deleted because messages were skipped", self.stream.name);
            notices.push(SourceNotice::new("absence_refused", message));
        } else if is_snapshot {
            self.exported = Some(position);
            return Ok((!notices.is_empty()).then_some(Fetch::Progress(before, notices)));
        }
        Ok(Some(Fetch::Progress(position, notices)))
    }

    /// Reports records for a stream that is not in the catalog and would never be ingested.
    async fn notices(&self, another: Option<String>) -> Result<Vec<SourceNotice>, SourceError> {
        let Some(name) = another else { return Ok(Vec::new()) };
        if self.tap.streams().await?.iter().any(|stream| stream.is_called(&name)) {
            return Ok(Vec::new());
        }
        let message = format!(
            "{} emitted records for stream {name:?}, which is not in its catalog; they were \
             skipped",
            self.tap.config.tap
        );
        Ok(vec![SourceNotice::new("stream_unknown", message)])
    }
}

#[async_trait]
impl ShardReader for TapReader {
    async fn ready(&mut self) -> Result<Option<Fetch>, SourceError> {
        loop {
            let now = Instant::now();
            if std::mem::take(&mut self.is_over) {
                self.due = Some(now + self.tap.config.poll);
            }
            if let Some(due) = self.due.filter(|due| *due > now) {
                return Ok(Some(Fetch::Idle(due - now)));
            }
            let pass = match &mut self.pass {
                Some(pass) => pass,
                None => {
                    let busy = Ok(Some(Fetch::Wait(BUSY_DELAY, IN_USE.to_owned())));
                    if self.tap.is_busy()? {
                        return busy;
                    }
                    self.stream = self.tap.stream(&self.stream.name).await?;
                    // A full snapshot never resumes from a state.
                    let state = self.position.state.as_deref().filter(|_| !self.stream.is_whole);
                    let Some(process) = self.tap.start(&self.stream, state).await? else {
                        return busy;
                    };
                    let has_strays = self.has_rows && self.position.state.is_none();
                    let versions = Versions::new(self.position.version, has_strays);
                    self.pass.insert(Pass {
                        process,
                        printed: Vec::new(),
                        is_closed: false,
                        line: 1,
                        is_torn: false,
                        oversize: None,
                        state: None,
                        failure: None,
                        another: None,
                        versions,
                        unknown: Vec::new(),
                        is_incomplete: false,
                        notices: Vec::new(),
                    })
                }
            };
            if pass.is_closed && pass.printed.is_empty() && pass.oversize.is_none() {
                if let Some(ended) = self.end().await? {
                    return Ok(Some(ended));
                }
            } else if pass.is_ready() || pass.printed.len() > self.tap.record_bytes {
                return Ok(None);
            } else {
                pass.read().await?;
            }
        }
    }

    async fn next(&mut self, max_bytes: usize) -> Result<Fetch, SourceError> {
        let Some(pass) = &mut self.pass else { return Ok(Fetch::Again) };
        let mut batch = BatchBuilder::new();
        let mut deleted = Vec::new();
        let until = Instant::now() + LINGER;
        loop {
            deleted.extend(pass.take(&self.tap, &self.stream, &mut batch)?);
            if batch.bytes >= max_bytes || pass.is_closed {
                break;
            }
            match tokio::time::timeout_at(until, pass.read()).await {
                Ok(read) => read?,
                Err(_) => break,
            }
        }
        // A snapshot restarts after a crash, so its state is stored only at the end.
        if !self.stream.is_whole && !pass.versions.is_new {
            self.position.version = pass.versions.current.or(self.position.version);
            if let Some(state) = pass.state.take() {
                self.position.state = Some(state);
            }
        }
        let notices = std::mem::take(&mut pass.notices);
        if batch.is_empty() && notices.is_empty() {
            return Ok(Fetch::Again);
        }
        if batch.is_empty() {
            return Ok(Fetch::Progress(positions::encode(&self.position)?, notices));
        }
        let operation = deleted.contains(&true).then(|| {
            let operation =
                |d: bool| if d { RecordOperation::Delete } else { RecordOperation::Upsert };
            deleted.into_iter().map(operation).collect()
        });
        let batch = batch.finish(positions::encode(&self.position)?, notices);
        Ok(Fetch::Batch(RawBatch { operation, ..batch }))
    }

    fn columns(&self) -> Vec<SourceColumn> {
        self.tap.with_schema(self.stream.clone()).columns.into_iter().map(Into::into).collect()
    }

    fn follows_exports(&self) -> bool {
        self.stream.is_whole || self.pass.as_ref().is_some_and(|pass| pass.versions.is_new)
    }

    fn confirms_snapshot(&self) -> bool {
        self.is_activated
    }

    fn end_export(&mut self) -> Option<SourcePosition> {
        let exported = self.exported.take();
        // Report `Idle` after the snapshot too.
        self.is_over |= exported.is_some();
        exported
    }

    async fn acknowledge(&mut self, _: &SourcePosition) -> Result<(), SourceError> {
        Ok(())
    }
}
