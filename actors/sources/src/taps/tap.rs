//! Discovers a configured tap's streams and runs it.

use std::collections::HashMap;
use std::ffi::OsString;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use lakewright_connector::names::sanitize;
use lakewright_connector::{SourceError, python};
use lakewright_proto::SourceKind;
use serde_json::Value;
use serde_json::value::RawValue;
use tokio::sync::Mutex;
use tokio::time::Instant;

use super::catalog::{TapStream, distinguish};
use super::config::Config;
use super::message::{Schema, TapMessage};
use super::process::{Folder, Process, StoredSettings};
use super::{airbyte, singer};
use crate::common::rotation::{Credentials, Lease};

/// How long a discovered catalog is cached, since schemas can change.
const CATALOG_TTL: Duration = Duration::from_secs(600);
/// A new connector instance reuses a catalog this recent, which belongs to the same run.
pub const SAME_START: Duration = Duration::from_secs(10);
/// The timeout for discovery and connection checks.
const DISCOVERY_TIMEOUT: Duration = Duration::from_secs(300);

/// A tap's message protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Protocol {
    /// Singer's specification.
    Singer,
    /// Airbyte's protocol.
    Airbyte,
}

impl Protocol {
    /// The connector kind's name.
    pub fn name(self) -> &'static str {
        match self {
            Self::Singer => SourceKind::Singer.name(),
            Self::Airbyte => SourceKind::Airbyte.name(),
        }
    }

    /// Parses a line, or returns `None` if it is not a message.
    pub fn read<'a>(self, line: &'a str, stream: &TapStream) -> Option<TapMessage<'a>> {
        self.read_json(line, stream).or_else(|| self.read_python(line, stream))
    }

    /// Parses a record that contains Python's `NaN` or `Infinity`. Validation flags those values.
    fn read_python<'a>(self, line: &'a str, stream: &TapStream) -> Option<TapMessage<'a>> {
        let json = String::from_utf8(python::as_json(line.as_bytes())?).ok()?;
        let TapMessage::Record(record, version) = self.read_json(&json, stream)? else {
            return None;
        };
        let at = record.as_ptr() as usize - json.as_ptr() as usize;
        Some(TapMessage::Record(&line[at..at + record.len()], version))
    }

    fn read_json<'a>(self, line: &'a str, stream: &TapStream) -> Option<TapMessage<'a>> {
        match self {
            Self::Singer => singer::read(line, stream),
            Self::Airbyte => airbyte::read(line, stream),
        }
    }

    /// Parses a catalog from the entire output or from one of its lines.
    fn streams(self, printed: &str) -> Option<Vec<TapStream>> {
        let read = |text: &str| {
            let catalog: Value = serde_json::from_str(text).ok()?;
            match self {
                Self::Singer => singer::streams(&catalog),
                Self::Airbyte => airbyte::streams(&catalog),
            }
        };
        let mut streams = read(printed).or_else(|| printed.lines().find_map(read))?;
        distinguish(&mut streams);
        Some(streams)
    }
}

/// Cached discovery results. A connector's readers share them, because discovery can be slow and
/// calls the source.
#[derive(Default)]
pub struct DiscoveryCache {
    /// The streams and when they were discovered.
    streams: Mutex<Option<(Instant, Arc<[TapStream]>)>>,
    /// Whether the cache was invalidated, for example by a failure.
    is_stale: AtomicBool,
    /// Whether the tap accepts the legacy `--properties` flag.
    has_properties: AtomicBool,
}

/// A program with its configuration.
pub struct Tap {
    /// The message protocol.
    pub protocol: Protocol,
    /// The connector's settings.
    pub config: Config,
    /// Maximum record size in bytes. Only a prefix of a larger record is kept.
    pub record_bytes: usize,
    program: PathBuf,
    discovery: Arc<DiscoveryCache>,
    built: Instant,
    stored: Arc<StoredSettings>,
    /// `SCHEMA` messages, by stream.
    schemas: parking_lot::Mutex<HashMap<String, Schema>>,
}

impl Tap {
    /// Creates a tap for a program that the access policy allows.
    pub fn new(
        protocol: Protocol,
        config: Config,
        program: PathBuf,
        record_bytes: usize,
        discovery: Arc<DiscoveryCache>,
        credentials: Credentials,
    ) -> Self {
        let stored = Arc::new(StoredSettings::new(credentials, config.settings.clone()));
        let built = Instant::now();
        let schemas = parking_lot::Mutex::default();
        Self { protocol, config, record_bytes, program, discovery, built, stored, schemas }
    }

    /// Discovers the streams, bypassing the cache.
    pub async fn refresh_streams(&self) -> Result<Arc<[TapStream]>, SourceError> {
        self.discovery.is_stale.store(true, Ordering::Relaxed);
        self.streams().await
    }

    /// Returns the streams, rediscovering them after cache expiry or a failure.
    pub async fn streams(&self) -> Result<Arc<[TapStream]>, SourceError> {
        let mut cached = self.discovery.streams.lock().await;
        if self.discovery.is_stale.swap(false, Ordering::Relaxed) {
            *cached = None;
        }
        match &*cached {
            Some((at, streams)) if at.elapsed() < CATALOG_TTL && *at + SAME_START >= self.built => {
                Ok(Arc::clone(streams))
            }
            _ => {
                let (streams, ()) = tokio::try_join!(self.discover(), self.read_help())?;
                let streams: Arc<[TapStream]> = streams.into();
                *cached = Some((Instant::now(), Arc::clone(&streams)));
                Ok(streams)
            }
        }
    }

    /// Looks up a stream by name.
    pub async fn stream(&self, name: &str) -> Result<TapStream, SourceError> {
        let streams = self.streams().await?;
        let exact_match = streams.iter().find(|stream| stream.name == name);
        // Older packs have `_` in place of non-Latin letters.
        let mut older = streams.iter().filter(|stream| sanitize(&stream.name) == name);
        let stream = exact_match.or_else(|| older.next().filter(|_| older.next().is_none()));
        stream.cloned().ok_or_else(|| {
            let available: Vec<&str> = streams.iter().map(|s| s.name.as_str()).collect();
            let tap = &self.config.tap;
            let available = available.join(", ");
            SourceError::fatal(format!(
                "{tap} has no stream {name:?}; available streams: {available}"
            ))
        })
    }

    /// Returns a stream with its key and columns. Older taps report them only while reading, so
    /// they need a sample first.
    pub async fn described(&self, name: &str) -> Result<TapStream, SourceError> {
        Ok(self.with_schema(self.stream(name).await?))
    }

    /// Completes a stream with its last `SCHEMA` message.
    pub fn with_schema(&self, mut stream: TapStream) -> TapStream {
        if let Some((key, columns)) = self.schemas.lock().get(&stream.name).cloned() {
            if stream.key.is_empty() {
                stream.key = key;
            }
            if !columns.is_empty() {
                stream.columns = columns;
            }
        }
        stream
    }

    /// Records a `SCHEMA` message.
    pub fn note_schema(&self, stream: &TapStream, schema: Schema) {
        self.schemas.lock().insert(stream.name.clone(), schema);
    }

    /// Returns whether a new process would have to wait for the credentials.
    pub fn is_busy(&self) -> Result<bool, SourceError> {
        Ok(self.stored.may_rotate() && self.stored.credentials.is_leased()?)
    }

    async fn lease(&self) -> Result<Option<Lease>, SourceError> {
        if !self.stored.may_rotate() {
            return Ok(None);
        }
        self.stored.credentials.lease().await.map(Some)
    }

    async fn read_help(&self) -> Result<(), SourceError> {
        if self.protocol == Protocol::Singer {
            let folder = Folder::new()?;
            let (help, _) = self.run_to_end(vec!["--help".into()], folder, None).await?;
            self.discovery.has_properties.store(help.contains("--properties"), Ordering::Relaxed);
        }
        Ok(())
    }

    async fn discover(&self) -> Result<Vec<TapStream>, SourceError> {
        let folder = Folder::new()?;
        let config = folder.path("config.json");
        let arguments = match self.protocol {
            Protocol::Singer => vec!["--config".into(), config, "--discover".into()],
            Protocol::Airbyte => vec!["discover".into(), "--config".into(), config],
        };
        let (printed, end) = self.run_to_end(arguments, folder, self.lease().await?).await?;
        let mut streams = self.protocol.streams(&printed);
        for stream in streams.iter_mut().flatten() {
            let full = &self.config.full_streams;
            if full.contains(&stream.name) || full.contains(&sanitize(&stream.name)) {
                stream.is_whole = true;
                match self.protocol {
                    Protocol::Singer => singer::select_full_refresh(&mut stream.selected),
                    Protocol::Airbyte => airbyte::select_full_refresh(&mut stream.selected),
                }
            }
        }
        // Some taps print a valid catalog and still exit with an error.
        let none = || {
            self.report_failure(
                &end.err().unwrap_or_else(|| "discovery returned no catalog".to_owned()),
            )
        };
        streams.ok_or_else(none)
    }

    /// Runs the connection check. Singer has none.
    pub async fn check(&self) -> Result<(), SourceError> {
        if self.protocol == Protocol::Singer {
            return Ok(());
        }
        let folder = Folder::new()?;
        let arguments = vec!["check".into(), "--config".into(), folder.path("config.json")];
        let (printed, end) = self.run_to_end(arguments, folder, self.lease().await?).await?;
        match airbyte::refusal(&printed).or(end.err()) {
            None => Ok(()),
            Some(why) => Err(self.report_failure(&why)),
        }
    }

    /// Runs the program to completion and returns its output and exit result.
    async fn run_to_end(
        &self,
        arguments: Vec<OsString>,
        folder: Folder,
        lease: Option<Lease>,
    ) -> Result<(String, Result<(), String>), SourceError> {
        let process =
            Process::start(&self.program, arguments, folder, &self.config, &self.stored, lease)?;
        tokio::time::timeout(DISCOVERY_TIMEOUT, process.output())
            .await
            .map_err(|_| self.report_failure("the process timed out"))?
    }

    /// Creates a redacted error and invalidates the discovery cache.
    pub fn report_failure(&self, why: &str) -> SourceError {
        self.discovery.is_stale.store(true, Ordering::Relaxed);
        // A tap can print its records, and only quoted text is withheld from webhooks and the log.
        let message = format!("{}: {:?}", self.config.tap, self.config.secrets.redact(why));
        SourceError::Retry { message, after: None }
    }

    /// Starts reading a stream from `state`. Returns `None` while the credentials are in use.
    pub async fn start(
        &self,
        stream: &TapStream,
        state: Option<&RawValue>,
    ) -> Result<Option<Process>, SourceError> {
        let mut lease = None;
        if self.stored.may_rotate() {
            lease = self.stored.credentials.try_lease().await?;
            if lease.is_none() {
                return Ok(None);
            }
        }
        let folder = Folder::new()?;
        let config = folder.path("config.json");
        let catalog = folder.write("catalog.json", &stream.selected.to_string())?;
        let mut arguments = match self.protocol {
            Protocol::Singer => vec![],
            Protocol::Airbyte => vec!["read".into()],
        };
        // Without the legacy flag, some taps read nothing and still exit successfully.
        if self.discovery.has_properties.load(Ordering::Relaxed) {
            arguments.extend(["--properties".into(), catalog.clone()]);
        }
        arguments.extend(["--config".into(), config, "--catalog".into(), catalog]);
        if let Some(state) = state {
            let text = match self.protocol {
                Protocol::Singer => state.get().to_owned(),
                Protocol::Airbyte => format!("[{}]", state.get()),
            };
            arguments.extend(["--state".into(), folder.write("state.json", &text)?]);
        }
        Process::start(&self.program, arguments, folder, &self.config, &self.stored, lease)
            .map(Some)
    }
}
