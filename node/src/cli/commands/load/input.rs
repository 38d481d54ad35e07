//! Reads the user's files before they are uploaded, with the same reader as a connector.

use std::io::Read as _;
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use async_trait::async_trait;
use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use lakewright_connector::access::SourceReach;
use lakewright_connector::{
    Connector, ConnectorKind as _, Fetch, Known, OpenShard, RawBatch, Rows, SourceError,
    SourceHost, SourceNotice, SourceShard,
};
use lakewright_proto::{ConnectorId, Error, ErrorCode, TenantId};
use lakewright_sources::files::FilesKind;
use lakewright_storage::catalog::records::{QuotaGrant, QuotaRequest, RunScope};
use lakewright_storage::object::Store;
use serde_json::{json, Value};
use tokio::sync::mpsc;

use super::invalid;

/// Bytes per batch during inference.
const BATCH: usize = 2 << 20;
/// Number of batches to prefetch.
const PREFETCH_BATCHES: usize = 2;
/// Bytes sampled to detect the encoding.
const SAMPLE_BYTES: u64 = 4 << 20;

/// A file, worksheet, archive member or URL.
#[derive(Clone, Default)]
pub(super) struct Input {
    /// The path as the user wrote it.
    pub shown: String,
    /// The absolute path, or `None` if the node reads the URL in `shown`.
    pub path: Option<PathBuf>,
    /// Whether `path` is a temporary copy of a file from a browser, which is known only by name.
    pub is_from_browser: bool,
    /// The path within the archive.
    pub member: Option<String>,
    /// The reader's settings.
    pub config: Value,
    /// The copy of standard input that `path` refers to.
    pub spooled: Option<Arc<Spooled>>,
    /// The field names of the first records.
    pub columns: Vec<String>,
}

impl Input {
    /// Returns the path that identifies a local file from one load to the next.
    pub fn origin(&self) -> Option<&Path> {
        self.path
            .as_deref()
            .map(|path| if self.is_from_browser { Path::new(&self.shown) } else { path })
    }

    /// Creates a connector that reads only this input.
    pub fn connector(&self) -> Result<Box<dyn Connector>, Error> {
        let mut config = self.config.clone();
        let path = self.path.as_ref().map(|path| path.display().to_string());
        config["url"] = Value::from(path.unwrap_or_else(|| self.shown.clone()));
        if let Some(member) = &self.member {
            config["members"] = json!([member]);
        }
        FilesKind.build(&config, Arc::new(LocalHost(Arc::new(SourceReach::everything()))))
    }

    /// Reads batches until `take` returns false, and returns the source's notices.
    pub async fn read(
        &self,
        mut take: impl FnMut(RawBatch) -> Result<bool, Error>,
    ) -> Result<Vec<SourceNotice>, Error> {
        let to_error = |e: SourceError| invalid(e.to_string());
        let open = OpenShard {
            stream: "records".to_owned(),
            shard: SourceShard { key: "0".to_owned(), parents: Vec::new() },
            position: None,
            scope: RunScope::Full,
            scan: 0,
            offset: 0,
        };
        let mut reader = self.connector()?.open(open).await.map_err(to_error)?;
        // Prefetch while the current batch is analysed.
        let (fetched, mut waiting) = mpsc::channel(PREFETCH_BATCHES);
        tokio::spawn(async move {
            loop {
                let fetch = match reader.ready().await {
                    Ok(None) => reader.next(BATCH).await,
                    Ok(Some(fetch)) => Ok(fetch),
                    Err(e) => Err(e),
                };
                let has_more =
                    matches!(fetch, Ok(Fetch::Batch(_) | Fetch::Progress(..) | Fetch::Again));
                if fetched.send(fetch).await.is_err() || !has_more {
                    return;
                }
            }
        });
        let mut notices = Vec::new();
        while let Some(fetch) = waiting.recv().await {
            match fetch.map_err(to_error)? {
                Fetch::Batch(mut batch) => {
                    notices.append(&mut batch.notices);
                    if !take(batch)? {
                        return Ok(notices);
                    }
                }
                Fetch::Progress(_, batch_notices) => notices.extend(batch_notices),
                Fetch::Again => {}
                Fetch::Idle(_) | Fetch::End => return Ok(notices),
                Fetch::Wait(_, why) => return Err(Error::new(ErrorCode::Unavailable, why)),
            }
        }
        Ok(notices)
    }
}

/// A source host for reading files in the CLI process.
struct LocalHost(Arc<SourceReach>);

#[async_trait]
impl SourceHost for LocalHost {
    fn tenant(&self) -> TenantId {
        TenantId::generate()
    }

    fn connector(&self) -> ConnectorId {
        ConnectorId(uuid::Uuid::nil())
    }

    fn reach(&self) -> &Arc<SourceReach> {
        &self.0
    }

    async fn take(&self, ask: QuotaRequest) -> Result<QuotaGrant, SourceError> {
        Err(SourceError::Fatal(format!("quota {} does not apply to files", ask.name)))
    }

    fn quota_used(&self, _: &str) -> Result<(u64, u64), SourceError> {
        Ok((0, 0))
    }

    fn uploads(&self, name: &str) -> Result<Store, SourceError> {
        Err(SourceError::Fatal(format!("upload {name} is not available locally")))
    }

    async fn known(&self, _: Rows<'_>) -> Result<Known, SourceError> {
        Ok(Known::new())
    }
}

pub(super) fn read_error(path: &Path, e: &std::io::Error) -> Error {
    invalid(format!("cannot read {}: {e}", path.display()))
}

/// Guesses the encoding of a file that is neither UTF-8 nor UTF-16.
pub(super) fn legacy_encoding(file: &Path) -> Option<&'static str> {
    let mut head = Vec::new();
    std::fs::File::open(file).ok()?.take(SAMPLE_BYTES).read_to_end(&mut head).ok()?;
    let is_cut = |e: std::str::Utf8Error| e.error_len().is_none();
    if head.contains(&0) || std::str::from_utf8(&head).map_or_else(is_cut, |_| true) {
        return None;
    }
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(&head, true);
    Some(detector.guess(None, Utf8Detection::Deny).name())
}

/// A temporary file, deleted on drop.
pub(crate) struct Spooled(pub PathBuf);

impl Drop for Spooled {
    fn drop(&mut self) {
        let _ = std::fs::remove_file(&self.0);
    }
}

impl Spooled {
    /// Creates an empty file that only the current user can read.
    pub fn create() -> Result<(Self, std::fs::File), Error> {
        let path = std::env::temp_dir().join(format!("lakewright-{}", uuid::Uuid::new_v4()));
        let file = std::fs::OpenOptions::new().write(true).create_new(true).mode(0o600).open(&path);
        let file = file.map_err(|e| invalid(format!("cannot create {}: {e}", path.display())))?;
        Ok((Self(path), file))
    }
}
