//! Stores the settings that a running tap changes, such as a rotated refresh token. A Singer tap
//! rewrites its configuration file, and an Airbyte source prints a `CONTROL` message.

use std::fs::File;
use std::io::Read as _;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use lakewright_connector::SourceError;
use memchr::memmem;
use parking_lot::Mutex;
use serde_json::{Map, Value};
use tokio::time::{Instant, timeout};
use tokio_util::sync::CancellationToken;

use crate::common::rotation::{Credentials, Lease};
use crate::taps::secrets::Secrets;

/// The connector's secret that holds the tap's settings.
const FIELD: &str = "config";
/// The member of a `CONTROL` message that holds new settings.
pub const CONTROL: &[u8] = b"\"connectorConfig\"";
/// Maximum size of changed settings in bytes.
const MAX_CONFIG_BYTES: usize = 1 << 20;
const CHECK_EVERY: Duration = Duration::from_millis(50);
/// A tap that changes nothing for this long after its start lets other streams start.
const LOGIN_TIME: Duration = Duration::from_secs(30);

type Settings = Map<String, Value>;

/// A connector's stored tap settings.
pub struct StoredSettings {
    pub credentials: Credentials,
    configured: Settings,
    may_rotate: AtomicBool,
}

impl StoredSettings {
    pub fn new(credentials: Credentials, configured: Settings) -> Self {
        let may_rotate = has_refresh_token(&configured).into();
        Self { credentials, configured, may_rotate }
    }

    /// Returns whether processes need the lease.
    pub fn may_rotate(&self) -> bool {
        self.may_rotate.load(Ordering::Relaxed)
    }

    pub fn current(&self) -> Result<Settings, SourceError> {
        Ok(self.parse(self.credentials.read(FIELD)?.as_deref()))
    }

    fn parse(&self, stored: Option<&str>) -> Settings {
        let stored = stored.and_then(|text| serde_json::from_str(text).ok());
        stored.unwrap_or_else(|| self.configured.clone())
    }

    async fn store(&self, changes: &Settings) -> Result<(), SourceError> {
        self.may_rotate.store(true, Ordering::Relaxed);
        let merge = |stored: Option<&str>| {
            let mut settings = self.parse(stored);
            settings.extend(changes.clone());
            Value::Object(settings).to_string()
        };
        self.credentials.update(FIELD, merge).await
    }
}

fn has_refresh_token(settings: &Settings) -> bool {
    settings.iter().any(|(name, value)| {
        name.to_lowercase().replace(['_', '-'], "").contains("refreshtoken")
            || value.as_object().is_some_and(has_refresh_token)
    })
}

/// The changes that one process makes to its settings.
pub struct Rewrites {
    file: PathBuf,
    secrets: Secrets,
    seen: Mutex<Seen>,
}

#[derive(Default)]
struct Seen {
    settings: Settings,
    unsaved: Settings,
    file: Vec<u8>,
    /// The incomplete last line of the output.
    line: Vec<u8>,
}

impl Seen {
    fn note(&mut self, mut settings: Settings, secrets: &Secrets) {
        settings.retain(|name, value| self.settings.get(name) != Some(&*value));
        secrets.add(&settings);
        self.settings.extend(settings.clone());
        self.unsaved.extend(settings);
    }
}

/// Returns the settings in a `CONTROL` message.
fn control(line: &[u8]) -> Option<Settings> {
    memmem::find(line, CONTROL)?;
    // Concurrent sources can print a message without the line break before it.
    let json = &line[memchr::memchr(b'{', line)?..];
    let messages = serde_json::Deserializer::from_slice(json).into_iter::<Value>();
    messages.map_while(Result::ok).find_map(|message| {
        message.pointer("/control/connectorConfig/config")?.as_object().cloned()
    })
}

impl Rewrites {
    /// Starts from the `settings` that were written to `file`.
    pub fn new(file: PathBuf, settings: Settings, secrets: Secrets) -> Self {
        secrets.renew(&settings);
        let rewrites =
            Self { file, secrets, seen: Mutex::new(Seen { settings, ..Seen::default() }) };
        rewrites.check_file();
        rewrites
    }

    /// Notes changes to the file. A partly written file is not valid JSON and is read again later.
    pub fn check_file(&self) {
        let mut seen = self.seen.lock();
        let mut text = Vec::new();
        let read = File::open(&self.file)
            .and_then(|file| file.take(MAX_CONFIG_BYTES as u64).read_to_end(&mut text));
        if read.is_ok() && text != seen.file {
            if let Ok(settings) = serde_json::from_slice(&text) {
                seen.note(settings, &self.secrets);
            }
            seen.file = text;
        }
    }

    /// Notes the `CONTROL` messages in the next part of the output, which the reader may never
    /// consume.
    pub fn check_output(&self, output: &[u8]) {
        let mut seen = self.seen.lock();
        let end = memchr::memrchr(b'\n', output).map_or(0, |end| end + 1);
        if let Some(first) = memchr::memchr(b'\n', output) {
            let mut line = std::mem::take(&mut seen.line);
            line.extend_from_slice(&output[..first]);
            let rest = Some(&output[first..end]).filter(|r| memmem::find(r, CONTROL).is_some());
            let rest = rest.unwrap_or_default().split(|b| *b == b'\n');
            for settings in [line.as_slice()].into_iter().chain(rest).filter_map(control) {
                seen.note(settings, &self.secrets);
            }
        }
        if seen.line.len() < MAX_CONFIG_BYTES {
            seen.line.extend_from_slice(&output[end..]);
        }
    }

    /// Redacts a log line, including a token that the tap has just written.
    pub fn redact(&self, line: &str) -> String {
        self.check_file();
        self.secrets.redact(line)
    }

    /// Stores changes as they appear, and once more after the process has `ended`.
    pub async fn persist(
        self: Arc<Self>,
        stored: Arc<StoredSettings>,
        mut lease: Option<Lease>,
        ended: CancellationToken,
    ) -> Result<(), SourceError> {
        let started = Instant::now();
        let mut has_rotated = false;
        loop {
            let has_ended = timeout(CHECK_EVERY, ended.cancelled()).await.is_ok();
            self.check_file();
            let changes = std::mem::take(&mut self.seen.lock().unsaved);
            if !changes.is_empty() {
                has_rotated = true;
                stored.store(&changes).await.inspect_err(|e| {
                    tracing::warn!(error = %e, "cannot store the tap's changed configuration");
                })?;
            }
            if has_ended {
                return Ok(());
            }
            if !has_rotated && started.elapsed() > LOGIN_TIME {
                drop(lease.take());
            }
        }
    }
}

#[cfg(test)]
mod tests {
    //! Tests of `CONTROL` detection.

    use super::*;

    #[test]
    fn control_message_is_found_wherever_the_output_is_split() {
        let output = br#"{"type": "LOG"}
{"type": "CONTROL", "control": {"connectorConfig": {"config": {"token": "second-token"}}}}
{"type": "RECORD", "record": {"data": {"connectorConfig": {"config": {"token": "data"}}}}}
"#;
        for size in 1..=output.len() {
            let rewrites = Rewrites::new(PathBuf::new(), Settings::new(), Secrets::default());
            output.chunks(size).for_each(|part| rewrites.check_output(part));
            assert_eq!(rewrites.seen.lock().unsaved["token"], "second-token", "{size}");
            assert_eq!(rewrites.redact("got second-token"), "got ***");
        }
    }
}
