//! Runs a program with resource limits, a minimal environment and a temporary directory.

mod group;
mod log;
mod network;
mod pipe;
mod rewrites;

use std::ffi::OsString;
use std::fs::{DirBuilder, OpenOptions};
use std::io::Write as _;
use std::os::unix::fs::{DirBuilderExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::{Arc, Once};
use std::time::{Duration, Instant};

use lakewright_connector::SourceError;
use serde_json::Value;
use tokio::io::{AsyncReadExt as _, DuplexStream};
use tokio::process::{Child, Command};
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;
use tokio_util::task::AbortOnDropHandle;

use self::group::Group;
use self::log::{Log, follow};
use self::pipe::read_ahead;
use self::rewrites::Rewrites;
pub use self::rewrites::{CONTROL, StoredSettings};
use super::config::Config;
use crate::common::rotation::Lease;

/// The environment variables passed to the program.
const INHERITED_ENV: [&str; 6] = ["PATH", "LANG", "LC_ALL", "TZ", "SSL_CERT_FILE", "SSL_CERT_DIR"];
/// The prefix of temporary directory names, followed by the node's process ID.
const FOLDER: &str = "lakewright-tap-";
/// Maximum size of the discovery output in bytes.
const CATALOG: u64 = 64 << 20;
/// The read-ahead buffer size, which lets the program run while a batch is validated.
const AHEAD: usize = 4 << 20;

/// A temporary directory that only the node's user can read. Deleted on drop.
pub struct Folder(PathBuf);

impl Drop for Folder {
    fn drop(&mut self) {
        let failure = std::fs::remove_dir_all(&self.0).err();
        if let Some(e) = failure.filter(|e| e.kind() != std::io::ErrorKind::NotFound) {
            tracing::warn!(folder = %self.0.display(), error = %e, "cannot delete the tap's temporary directory");
        }
    }
}

fn io_error(what: &str, e: &std::io::Error) -> SourceError {
    SourceError::Retry { message: format!("{what}: {e}"), after: None }
}

impl Folder {
    /// Creates an empty directory.
    pub fn new() -> Result<Self, SourceError> {
        sweep();
        let name = format!("{FOLDER}{}-{}", std::process::id(), uuid::Uuid::new_v4());
        let path = std::env::temp_dir().join(name);
        let created = DirBuilder::new().mode(0o700).create(&path);
        created.map_err(|e| io_error("cannot create the tap's temporary directory", &e))?;
        Ok(Self(path))
    }

    /// Returns the path of a file in the directory.
    pub fn path(&self, name: &str) -> OsString {
        self.0.join(name).into_os_string()
    }

    /// Writes a file.
    pub fn write(&self, name: &str, text: &str) -> Result<OsString, SourceError> {
        let path = self.0.join(name);
        let file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(&path);
        let written = file.and_then(|mut file| file.write_all(text.as_bytes()));
        written.map_err(|e| io_error("cannot write the tap's input file", &e))?;
        Ok(path.into_os_string())
    }
}

/// Deletes directories that a crash of the machine or container left, because they contain
/// secrets. Runs once, before this process has any.
pub fn sweep() {
    static SWEPT: Once = Once::new();
    SWEPT.call_once(delete_abandoned);
}

fn delete_abandoned() {
    // A restarted container has the same process ID.
    let process_id = std::process::id().to_string();
    let Ok(entries) = std::fs::read_dir(std::env::temp_dir()) else { return };
    for path in entries.flatten().map(|entry| entry.path()) {
        let name = path.file_name().and_then(|name| name.to_str()).unwrap_or_default();
        let node = name.strip_prefix(FOLDER).and_then(|rest| rest.split('-').next());
        if node.is_some_and(|node| node == process_id || !Path::new("/proc").join(node).exists()) {
            drop(Folder(path));
        }
    }
}

/// A running program, which is killed on drop.
pub struct Process {
    child: Child,
    output: DuplexStream,
    reading: AbortOnDropHandle<std::io::Result<()>>,
    log: Log,
    logging: AbortOnDropHandle<()>,
    silence: Duration,
    begun: Instant,
    longest: Option<Duration>,
    /// The number of output bytes read.
    printed: u64,
    output_mib: Option<u64>,
    rewrites: Arc<Rewrites>,
    /// Not aborted on drop, because it may hold the only valid token.
    persisting: JoinHandle<Result<(), SourceError>>,
    ended: CancellationToken,
    _group: Group,
    _folder: Folder,
}

impl Drop for Process {
    fn drop(&mut self) {
        self.rewrites.check_file();
        self.ended.cancel();
    }
}

impl Process {
    /// Runs a program with the current settings in the folder's `config.json`.
    pub fn start(
        program: &Path,
        arguments: Vec<OsString>,
        folder: Folder,
        config: &Config,
        stored: &Arc<StoredSettings>,
        lease: Option<Lease>,
    ) -> Result<Self, SourceError> {
        let settings = stored.current()?;
        let file = folder.write("config.json", &Value::Object(settings.clone()).to_string())?;
        let rewrites = Arc::new(Rewrites::new(file.into(), settings, config.secrets.clone()));
        let mut command = Command::new("/bin/sh");
        // The shell sets the memory limit and then execs the program.
        command.args(["-c", "ulimit -v \"$1\" && shift && exec \"$@\"", "sh"]);
        command.arg((config.memory_mib * 1_024).to_string()).arg(program).args(arguments);
        command
            .env_clear()
            .envs(INHERITED_ENV.iter().filter_map(|key| Some((key, std::env::var_os(key)?))));
        command.envs(network::variables(&folder)?);
        command.env("HOME", &folder.0).env("TMPDIR", &folder.0).current_dir(&folder.0);
        command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let (mut child, group) = Group::spawn(&mut command, &folder.0)
            .map_err(|e| io_error(&format!("{} cannot be run", config.tap), &e))?;
        let (Some(output), Some(errors)) = (child.stdout.take(), child.stderr.take()) else {
            return Err(SourceError::fatal("cannot capture the process output".to_owned()));
        };
        let log = Log::default();
        let logging = tokio::spawn(follow(errors, Arc::clone(&rewrites), Arc::clone(&log)));
        let (ahead, behind) = tokio::io::duplex(AHEAD);
        let reading = tokio::spawn(read_ahead(output, ahead, Arc::clone(&rewrites)));
        let ended = CancellationToken::new();
        let persisting =
            tokio::spawn(Arc::clone(&rewrites).persist(Arc::clone(stored), lease, ended.clone()));
        Ok(Self {
            child,
            output: behind,
            reading: AbortOnDropHandle::new(reading),
            log,
            logging: AbortOnDropHandle::new(logging),
            silence: config.silence,
            begun: Instant::now(),
            longest: config.longest,
            printed: 0,
            output_mib: config.output_mib,
            rewrites,
            persisting,
            ended,
            _group: group,
            _folder: folder,
        })
    }

    /// Appends output to `buffer` and returns its length, which is 0 at the end.
    pub async fn read(&mut self, buffer: &mut Vec<u8>) -> Result<usize, SourceError> {
        if let Some(longest) = self.longest.filter(|longest| self.begun.elapsed() > *longest) {
            let message = format!(
                "the process was killed after running longer than {} s (run_seconds)",
                longest.as_secs()
            );
            return Err(SourceError::Retry { message, after: None });
        }
        if let Some(mib) = self.output_mib.filter(|mib| self.printed > mib << 20) {
            let message =
                format!("the process was killed after printing more than {mib} MiB (output_mib)");
            return Err(SourceError::Retry { message, after: None });
        }
        let read = tokio::time::timeout(self.silence, self.output.read_buf(buffer)).await;
        let silent = format!(
            "the process was killed after printing nothing for {} s (silence_seconds)",
            self.silence.as_secs()
        );
        let read = read.map_err(|_| SourceError::Retry { message: silent, after: None })?;
        let read = read.map_err(|e| io_error("cannot read the process output", &e))?;
        self.printed += read as u64;
        Ok(read)
    }

    /// Waits for the exit after the output ends. A failure includes the tail of standard error.
    pub async fn end(mut self) -> Result<Result<(), String>, SourceError> {
        let read = tokio::time::timeout(self.silence, &mut self.reading).await;
        // To the consumer, a read error looks like the end of the output, so check for one.
        let read = read.map_or_else(|e| Err(e.into()), |read| read?);
        read.map_err(|e| io_error("cannot read the process output", &e))?;
        let ended = tokio::time::timeout(self.silence, self.child.wait()).await;
        let silent = "the process closed its output but did not exit".to_owned();
        let ended = ended.map_err(|_| SourceError::Retry { message: silent, after: None })?;
        let status = ended.map_err(|e| io_error("cannot get the exit status", &e))?;
        self.ended.cancel();
        let persisted = (&mut self.persisting).await;
        persisted.map_err(|e| io_error("cannot store the tap's configuration", &e.into()))??;
        if status.success() {
            return Ok(Ok(()));
        }
        // A child process may keep standard error open.
        let _ = tokio::time::timeout(Duration::from_secs(1), &mut self.logging).await;
        let log: Vec<String> = self.log.lock().iter().cloned().collect();
        Ok(Err(format!("the process failed ({status}): {}", log.join(" | "))))
    }

    /// Returns the entire output and the exit result.
    pub async fn output(mut self) -> Result<(String, Result<(), String>), SourceError> {
        let mut printed = Vec::new();
        let read = (&mut self.output).take(CATALOG).read_to_end(&mut printed).await;
        read.map_err(|e| io_error("cannot read the process output", &e))?;
        Ok((String::from_utf8_lossy(&printed).into_owned(), self.end().await?))
    }
}
