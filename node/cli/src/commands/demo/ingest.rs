//! Ingests the sample records. Completed steps are skipped, so an interrupted demo can be repeated.

use chrono::{DateTime, Utc};
use futures::stream;
use lakewright_api::admin::{
    Connector, ConnectorKind, CreateConnectorRequest, GetConnectorRequest, IngestionRun,
    ListPacksRequest, ListRunsRequest, LoadPackRequest, PackFile, RunStatus, StartRunRequest,
    UploadFileRequest,
};
use lakewright_proto::{Error, ErrorCode, upload};
use lakewright_server::packs::BUILTIN;
use serde_json::json;
use tonic::{Code, Response, Status};

use super::records;
use super::streams::{CONNECTORS, Stream};
use crate::Context;
use crate::client::{self, Admin, explain, pages};
use crate::commands::progress;

/// The packs that `connect aws` and `connect salesforce` pin. The last needs those before it.
const PACKS: [&str; 5] = ["aws-feeds", "aws-partner", "aws-usage", "crm", "aws-outlook"];
/// Bytes per upload message.
const CHUNK_BYTES: usize = 1 << 20;

type PackFiles = Vec<(String, Vec<u8>)>;

/// The tenant that receives the records.
pub(super) struct Destination<'a> {
    pub admin: &'a Admin,
    pub tenant: &'a str,
}

fn optional<T>(response: Result<Response<T>, Status>) -> Result<Option<T>, Error> {
    match response {
        Ok(response) => Ok(Some(response.into_inner())),
        Err(s) if s.code() == Code::NotFound => Ok(None),
        Err(s) => Err(explain(&s)),
    }
}

impl Destination<'_> {
    /// Returns the finished run of each stream.
    pub async fn ingest(&self, ctx: &Context) -> Result<Vec<IngestionRun>, Error> {
        let packs = self.missing_packs().await?;
        // Dating the records by a connector keeps them consistent if the demo resumes later.
        let mut now = Utc::now();
        for name in CONNECTORS {
            let created = self.ensure_connector(name).await?.created_at;
            now = created.and_then(|at| DateTime::from_timestamp(at.seconds, 0)).unwrap_or(now);
        }
        for files in packs {
            self.pin(files).await?;
        }
        let mut started = Vec::new();
        for (stream, file) in records::generate(now).0 {
            match self.earlier_run(stream).await? {
                Some(run) => started.push(run),
                None => started.extend(self.start(stream, &file).await?),
            }
        }
        let mut finished = Vec::new();
        for run in started {
            let report = |alert: &str| ctx.out.remark(alert);
            finished
                .push(progress::wait_for_run(ctx, self.admin, self.tenant, &run.id, report).await?);
        }
        Ok(finished)
    }

    /// Returns the built-in packs that are not pinned yet.
    async fn missing_packs(&self) -> Result<Vec<PackFiles>, Error> {
        let tenant = self.tenant.to_owned();
        let stored =
            pages!(self.admin, None, list_packs, ListPacksRequest { tenant: tenant }, packs);
        let stored = stored.map_err(|s| explain(&s))?;
        let is_pinned = |name: &str| {
            stored.iter().any(|pack| pack.name == name && pack.pinned_by.contains(&tenant))
        };
        let missing = PACKS.iter().filter(|pack| !is_pinned(pack));
        let builtin_packs =
            missing.filter_map(|pack| BUILTIN.iter().find(|(name, _)| name == pack));
        Ok(Vec::from_iter(builtin_packs.map(|(_, files)| {
            files.iter().map(|(path, text)| ((*path).to_owned(), Vec::from(*text))).collect()
        })))
    }

    async fn pin(&self, files: PackFiles) -> Result<(), Error> {
        let files = files.into_iter().map(|(path, content)| PackFile { path, content }).collect();
        let request =
            LoadPackRequest { files, pin_tenant: self.tenant.into(), ..Default::default() };
        let loaded = self.admin.clone().load_pack(request).await.map_err(|s| explain(&s))?;
        let Some(fault) = loaded.get_ref().faults.first() else { return Ok(()) };
        let message = format!("cannot pin the built-in packs: {}", fault.message);
        Err(Error::new(ErrorCode::InvalidArgument, message))
    }

    async fn connector(&self, name: &str) -> Result<Option<Connector>, Error> {
        let request = GetConnectorRequest { tenant: self.tenant.into(), connector: name.into() };
        optional(self.admin.clone().get_connector(request).await)
    }

    async fn ensure_connector(&self, name: &str) -> Result<Connector, Error> {
        if let Some(connector) = self.connector(name).await? {
            return Ok(connector);
        }
        let config =
            json!({ "url": upload::url_of(name), "stream_by": "directory", "settle_ms": 0 });
        let request = CreateConnectorRequest {
            tenant: self.tenant.into(),
            name: name.into(),
            kind: ConnectorKind::Files.into(),
            config_json: config.to_string(),
            ..Default::default()
        };
        let created = self.admin.clone().create_connector(request).await;
        created.map(Response::into_inner).map_err(|s| explain(&s))
    }

    /// Returns the first run of the stream that has succeeded or is still running.
    async fn earlier_run(
        &self,
        (connector, stream): Stream,
    ) -> Result<Option<IngestionRun>, Error> {
        let pages = client::lists::fetch(None, |page_size, page_token| async move {
            let request = ListRunsRequest {
                tenant: self.tenant.into(),
                connector: connector.into(),
                page_size,
                page_token,
                ..Default::default()
            };
            let page = self.admin.clone().list_runs(request).await?.into_inner();
            Ok((page.runs, page.next_page_token))
        });
        Ok(pages.await.map_err(|s| explain(&s))?.iter().cloned().rfind(|run| {
            run.entity == stream
                && !matches!(run.status(), RunStatus::Failed | RunStatus::Cancelled)
        }))
    }

    /// Uploads the stream's file and starts to read it.
    async fn start(
        &self,
        (connector, name): Stream,
        file: &str,
    ) -> Result<Vec<IngestionRun>, Error> {
        let message = |chunk: &[u8]| UploadFileRequest {
            tenant: self.tenant.into(),
            upload: connector.into(),
            file: format!("{name}/sample.ndjson"),
            data: chunk.to_vec(),
            ..Default::default()
        };
        let messages: Vec<_> = file.as_bytes().chunks(CHUNK_BYTES).map(message).collect();
        let mut admin = self.admin.clone();
        admin.upload_file(stream::iter(messages)).await.map_err(|s| explain(&s))?;
        let request = StartRunRequest {
            tenant: self.tenant.into(),
            connector: connector.into(),
            stream: name.into(),
            ..Default::default()
        };
        Ok(admin.start_run(request).await.map_err(|s| explain(&s))?.into_inner().runs)
    }
}
