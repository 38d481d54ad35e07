//! Ingests the sample records. Completed steps are skipped, so an interrupted demo can be repeated.

use chrono::{DateTime, Utc};
use futures::stream;
use lakewright_api::admin::{
    Connector, ConnectorKind, CreateConnectorRequest, DescribeTableRequest, GetConnectorRequest,
    GetPackRequest, IngestionRun, ListPacksRequest, ListRunsRequest, LoadPackRequest, PackFile,
    RunStatus, StartRunRequest, UploadFileRequest,
};
use lakewright_proto::{Error, ErrorCode};
use lakewright_server::packs::BUILTIN;
use lakewright_storage::pack::Pack;
use serde_json::json;
use tonic::{Code, Response, Status};

use super::records;
use super::streams::{Stream, CONNECTORS, STREAMS};
use crate::client::{self, explain, pages, Admin};
use crate::commands::progress;
use crate::Context;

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
        Ok(found) => Ok(Some(found.into_inner())),
        Err(s) if s.code() == Code::NotFound => Ok(None),
        Err(s) => Err(explain(&s)),
    }
}

fn parse(files: &PackFiles) -> Result<Pack, Error> {
    Pack::parse(files).map_err(|e| Error::new(ErrorCode::Internal, format!("invalid pack: {e}")))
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

    /// Returns the packs to pin. Fails if sample records would end up in the user's own tables.
    async fn missing_packs(&self) -> Result<Vec<PackFiles>, Error> {
        let is_repeated = self.connector(CONNECTORS[0]).await?.is_some();
        let mut missing = Vec::new();
        let has_run = is_repeated && self.earlier_run(STREAMS[0]).await?.is_some();
        for (_, files) in
            PACKS.iter().filter_map(|pack| BUILTIN.iter().find(|(name, _)| name == pack))
        {
            let files: PackFiles =
                files.iter().map(|(path, text)| ((*path).to_owned(), Vec::from(*text))).collect();
            match self.existing_table(&files).await? {
                // A pack without tables builds on the others, which may be older or edited by now.
                None if has_run && parse(&files)?.entities().is_empty() => {}
                None => missing.push(files),
                Some(_) if is_repeated => {}
                Some(table) => return Err(self.conflict(&table)),
            }
        }
        if !is_repeated {
            Box::pin(self.check_pinned_packs()).await?;
        }
        Ok(missing)
    }

    /// Fails if a pinned pack would be replaced, or reads a stream of the sample records.
    async fn check_pinned_packs(&self) -> Result<(), Error> {
        let tenant = self.tenant.to_owned();
        let packs =
            pages!(self.admin, None, list_packs, ListPacksRequest { tenant: tenant }, packs);
        let mut pinned = packs.map_err(|s| explain(&s))?.to_vec();
        pinned.retain(|pack| pack.pinned_by.contains(&tenant));
        for pack in pinned {
            if PACKS.contains(&pack.name.as_str()) {
                return Err(self.conflict(&format!("a pack named {}", pack.name)));
            }
            let request =
                GetPackRequest { tenant: tenant.clone(), pack: pack.hash, prefer_pinned: false };
            let found = self.admin.clone().get_pack(request).await.map_err(|s| explain(&s))?;
            let files: PackFiles =
                found.into_inner().files.into_iter().map(|f| (f.path, f.content)).collect();
            let pack = parse(&files)?;
            for (_, stream) in STREAMS {
                if let Some(entity) = pack.entities_for(stream).next() {
                    return Err(self.conflict(&format!("silver.{}", entity.table())));
                }
            }
        }
        Ok(())
    }

    fn conflict(&self, object: &str) -> Error {
        let message = format!(
            "tenant {} already has {object}, and the demo does not mix sample records with your \
             data; run it in an empty directory or with a new tenant",
            self.tenant
        );
        Error::new(ErrorCode::AlreadyExists, message)
    }

    async fn existing_table(&self, files: &PackFiles) -> Result<Option<String>, Error> {
        let pack = parse(files)?;
        for entity in pack.entities() {
            let table = format!("silver.{}", entity.table());
            let request = DescribeTableRequest { tenant: self.tenant.into(), table: table.clone() };
            if optional(self.admin.clone().describe_table(request).await)?.is_some() {
                return Ok(Some(table));
            }
        }
        Ok(None)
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
            json!({ "url": format!("upload:{name}"), "stream_by": "directory", "settle_ms": 0 });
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
