//! Reads the user's files with the same reader as a connector.

use std::path::PathBuf;
use std::sync::Arc;

use async_trait::async_trait;
use lakewright_actors::runs::source::build_source;
use lakewright_catalog::command::Command;
use lakewright_catalog::records::{
    Alert, Evidence, Export, QuotaGrant, QuotaRequest, RecordSet, RunScope,
};
use lakewright_connector::access::SourceReach;
use lakewright_connector::delivery::{FileEvent, Policy, Target};
use lakewright_connector::records_path::{Paths, RecordsPath};
use lakewright_connector::suspects::{
    Decoding, FILE_SET_ASIDE, SET_ASIDE_REASON, Suspects, file_input,
};
use lakewright_connector::{
    Connector, ConnectorKind as _, Fetch, Known, OpenShard, RawBatch, Rows, SourceError,
    SourceHost, SourceNotice, SourceShard, is_damage,
};
use lakewright_proto::{ConnectorId, Error, ErrorCode, TenantId};
use lakewright_sources::files::FilesKind;
use lakewright_storage::object::Store;
use serde_json::{Value, json};
use tokio::sync::mpsc;
use tokio_util::task::AbortOnDropHandle;

use crate::find::{LocalFile, file_name};
use crate::host::Lake;
use crate::options::given;
use crate::{internal, invalid};

/// The reason of the error for a file that cannot be read in full.
pub(crate) const DAMAGED_FILE: &str = "damaged_file";
/// Bytes per batch during inference.
const BATCH: usize = 2 << 20;
/// Number of batches to prefetch.
const PREFETCH_BATCHES: usize = 2;

/// A file, worksheet, archive member or URL.
#[derive(Clone, Default)]
pub(crate) struct Input {
    pub file: Arc<LocalFile>,
    /// The lake whose source policy applies to a URL. `None` on the user's own machine.
    pub lake: Option<Lake>,
    /// The file's name in an upload, once the load is planned.
    pub name: String,
    /// The ID of its content in the ledger.
    pub content: Option<u64>,
    /// What later files are compared with.
    pub evidence: Option<Box<Evidence>>,
    /// The records of later files, which it never overwrites.
    pub yields_to: RecordSet,
    /// The export that it belongs to.
    pub export: Option<Export>,
    /// Whether manifests select the files below its URL.
    pub has_manifests: bool,
    /// The path within the archive.
    pub member: Option<String>,
    /// The reader's settings.
    pub config: Value,
    /// The field names of the first records.
    pub columns: Vec<String>,
    /// Whether its records are JSON, in which an omitted field is null.
    pub is_json: bool,
    /// Where its table's JSON documents have their records.
    pub records_path: Option<String>,
    /// See [`OpenShard::shows_currencies`].
    pub shows_currencies: bool,
}

impl Input {
    /// Returns the path or URL as the user wrote it.
    pub fn shown(&self) -> &str {
        &self.file.origin.name
    }

    /// Returns the name in an upload as the store lists it, with some characters percent-encoded.
    pub fn listed_name(&self) -> String {
        object_store::path::Path::from(self.name.as_str()).to_string()
    }

    /// Sets the encoding that the table remembers, which applies unless the user names one.
    pub fn use_table_encoding(&mut self, encoding: Option<&str>) {
        let Some(config) = self.config.as_object_mut() else { return };
        match encoding.filter(|_| !config.contains_key("encoding")) {
            Some(encoding) => config.insert("table_encoding".to_owned(), Value::from(encoding)),
            None => config.remove("table_encoding"),
        };
    }

    /// Creates a connector that reads only this input.
    pub fn connector(&self) -> Result<Arc<dyn Connector>, Error> {
        let mut config = self.config.clone();
        let partitions = &self.file.origin.partitions;
        if let Some(member) = &self.member {
            config["members"] = json!([member]);
        }
        if let Some(path) = &self.file.path {
            config["url"] = Value::from(path.display().to_string());
            if !partitions.is_empty() {
                config["folders"][file_name(path)] = Value::from(partitions.as_str());
            }
        } else {
            config["url"] = Value::from(self.shown());
            if let Some(lake) = &self.lake {
                config["manifests"] = Value::from(self.has_manifests);
                return build_source(&lake.services, &lake.unsaved_connector(&config));
            }
        }
        let host = Arc::new(LocalHost(Arc::new(SourceReach::everything())));
        FilesKind.build(&config, host).map(Arc::from)
    }

    /// Attributes a crash of the node to this file. Fails if the file is set aside.
    pub async fn decode(&self) -> Result<Option<Decoding>, Error> {
        // The node's own source watches a URL.
        let Some(lake) = self.lake.as_ref().filter(|_| self.file.path.is_some()) else {
            return Ok(None);
        };
        let suspects = Suspects { catalog: lake.services.catalog.clone(), tenant: lake.tenant };
        let watched = suspects.watch(file_input(self.shown(), self.file.digest));
        if !watched.is_set_aside() {
            return Ok(Some(watched.decode().await));
        }
        let message = format!("{}: {SET_ASIDE_REASON}", self.shown());
        let alert = Alert::new(lake.tenant, FILE_SET_ASIDE, "load", message.clone());
        suspects.catalog.propose("node", Command::RaiseAlert(alert)).await?;
        Err(invalid(message))
    }

    /// Starts reading.
    pub async fn open(&self, path: &RecordsPath) -> Result<(Batches, Option<Decoding>), Error> {
        let decoding = self.decode().await?;
        lakewright_storage::crash::on_input("load.examine", [self.shown().as_bytes()]);
        let source = self.connector()?;
        Ok((Batches::open(&*source, "records", path, self.shows_currencies).await?, decoding))
    }

    /// Returns the address of the record that the file corrects.
    pub fn corrected(&self) -> Option<&str> {
        self.file.origin.real_path.strip_prefix("deadletter:")
    }

    /// Reads batches until `take` returns false, and returns the source's notices.
    pub async fn read(
        &self,
        take: impl FnMut(RawBatch) -> Result<bool, Error>,
    ) -> Result<Vec<SourceNotice>, Error> {
        Ok(self.read_with_paths(take).await?.0)
    }

    /// Like [`Self::read`], but also returns where a JSON document has its records.
    pub async fn read_with_paths(
        &self,
        mut take: impl FnMut(RawBatch) -> Result<bool, Error>,
    ) -> Result<(Vec<SourceNotice>, Paths), Error> {
        let path = RecordsPath::new(self.records_path.clone());
        let (mut batches, _decoding) = self.open(&path).await?;
        while let Some(batch) = batches.next().await? {
            if !take(batch)? {
                break;
            }
        }
        Ok((batches.notices, path.get()))
    }
}

fn to_error(e: SourceError) -> Error {
    invalid(e.to_string())
}

/// The records of a source.
pub(crate) struct Batches {
    waiting: mpsc::Receiver<Result<Fetch, SourceError>>,
    /// The source's notices so far.
    pub notices: Vec<SourceNotice>,
    _reader: AbortOnDropHandle<()>,
}

impl Batches {
    pub async fn open(
        source: &dyn Connector,
        stream: &str,
        path: &RecordsPath,
        shows_currencies: bool,
    ) -> Result<Self, Error> {
        let open = OpenShard {
            stream: stream.to_owned(),
            shard: SourceShard { key: "0".to_owned(), parents: Vec::new() },
            position: None,
            scope: RunScope::Full,
            scan: 0,
            offset: 0,
            shows_currencies,
        };
        let mut reader = source.open(open).await.map_err(to_error)?;
        let path = path.clone();
        // Prefetch while the current batch is analysed.
        let (fetched, waiting) = mpsc::channel(PREFETCH_BATCHES);
        let task = tokio::spawn(async move {
            loop {
                let fetch = match reader.ready().await {
                    Ok(None) => reader.next(BATCH).await,
                    Ok(Some(fetch)) => Ok(fetch),
                    Err(e) => Err(e),
                };
                let fetch = match fetch {
                    Ok(Fetch::Files(FileEvent::Found(reply))) => {
                        // The load decides what the files mean, so the reader returns all of them.
                        let policy =
                            Policy { is_confirmed: true, is_forced: true, ..Policy::default() };
                        let records_path = Some(path.clone());
                        // Only a reader that has stopped drops the receiver.
                        let _ = reply.send(Target { policy, records_path, ..Target::default() });
                        Ok(Fetch::Again)
                    }
                    Ok(Fetch::Files(FileEvent::Exported(_))) => Ok(Fetch::Again),
                    other => other,
                };
                let has_more =
                    matches!(fetch, Ok(Fetch::Batch(_) | Fetch::Progress(..) | Fetch::Again));
                if fetched.send(fetch).await.is_err() || !has_more {
                    return;
                }
            }
        });
        Ok(Self { waiting, notices: Vec::new(), _reader: AbortOnDropHandle::new(task) })
    }

    /// Returns the next batch. Fails at the first sign of a damaged file.
    pub async fn next(&mut self) -> Result<Option<RawBatch>, Error> {
        while let Some(fetch) = self.waiting.recv().await {
            match fetch.map_err(to_error)? {
                Fetch::Batch(mut batch) => {
                    self.note(std::mem::take(&mut batch.notices))?;
                    return Ok(Some(batch));
                }
                Fetch::Progress(_, notices) => self.note(notices)?,
                Fetch::Again | Fetch::Files(_) => {}
                Fetch::Idle(_) | Fetch::End => return Ok(None),
                Fetch::Wait(_, why) => return Err(Error::new(ErrorCode::Unavailable, why)),
            }
        }
        Err(internal("the reader stopped"))
    }

    fn note(&mut self, notices: Vec<SourceNotice>) -> Result<(), Error> {
        if let Some(damage) = notices.iter().find(|notice| is_damage(notice.kind)) {
            return Err(invalid(damage.message.clone()).because(DAMAGED_FILE, &[]));
        }
        self.notices.extend(notices);
        Ok(())
    }
}

/// A source host without an access policy, for a node's own copies and for a client's files.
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
        Err(SourceError::fatal(format!("quota {} does not apply to files", ask.name)))
    }

    fn quota_used(&self, _: &str) -> Result<(u64, u64), SourceError> {
        Ok((0, 0))
    }

    fn uploads(&self, name: &str) -> Result<Store, SourceError> {
        Err(SourceError::fatal(format!("upload {name} is not available locally")))
    }

    async fn known(&self, _: Rows<'_>) -> Result<Known, SourceError> {
        Ok(Known::new())
    }
}

/// Returns an input's path on the client, followed by its path in the archive.
pub(crate) fn full_path(input: &Input) -> PathBuf {
    let mut path = PathBuf::from(given(&input.file.origin.path).unwrap_or(input.shown()));
    path.extend(&input.member);
    path
}
