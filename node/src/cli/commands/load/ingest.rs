//! Carries out a planned load with runs of the table's `files` connector.

use std::path::Path;
use std::sync::Arc;

use lakewright_actors::packs::infer::keys::Identity;
use lakewright_api::admin::{
    ConnectorKind, CreateConnectorRequest, GetConnectorRequest, ListDeadLettersRequest, RunMode,
    RunScope, StartRunRequest, UpdateConnectorRequest,
};
use lakewright_connector::names::is_stream_of;
use lakewright_proto::Error;
use serde_json::{json, Value};
use tonic::Code;

use super::input::{Input, Spooled};
use super::plan::Plan;
use super::progress::Loading;
use super::summary::{with_paths, Summary, REASONS};
use super::upload::{self, Named, Sent};
use super::{invalid, packs, preview};
use crate::cli::client::{explain, Admin};
use crate::cli::output::progress;
use crate::cli::Context;

/// A table on a node. Its pack and connector have the same name.
pub(super) struct Destination<'a> {
    pub ctx: &'a Context,
    pub admin: &'a Admin,
    pub tenant: &'a str,
    pub table: &'a str,
}

/// How a run treats its records.
#[derive(Clone, Copy)]
struct Method<'a> {
    stream: &'a str,
    identity: Identity,
    replaces: bool,
    /// The run's only file, if it is already uploaded.
    sent: Option<&'a Sent>,
}

/// Loads one file into a table whose pack is already pinned, and returns the summary.
pub(super) async fn ingest_file(
    ctx: &Context,
    admin: &Admin,
    tenant: &str,
    table: &str,
    file: &Path,
    config: Value,
) -> Result<Value, Error> {
    let destination = Destination { ctx, admin, tenant, table };
    let input =
        Input { shown: table.to_owned(), path: Some(file.to_owned()), config, ..Input::default() };
    destination.row_keys(Some(&input)).await?;
    let mut summary = Summary::new(table);
    let method =
        Method { stream: table, identity: Identity::Declared, replaces: false, sent: None };
    destination.run(&[input], method, None, &mut summary).await?;
    summary.print(ctx)?;
    Ok(json!(summary))
}

impl Destination<'_> {
    /// Returns the connector's `row_keys` setting. Fails if it reads another source than `input`.
    pub async fn row_keys(&self, input: Option<&Input>) -> Result<Option<bool>, Error> {
        let (tenant, connector) = (self.tenant.to_owned(), self.table.to_owned());
        let found =
            match self.admin.clone().get_connector(GetConnectorRequest { tenant, connector }).await
            {
                Ok(found) => found.into_inner(),
                Err(s) if s.code() == Code::NotFound => return Ok(None),
                Err(s) => return Err(explain(&s)),
            };
        let config: Value = serde_json::from_str(&found.config_json).unwrap_or_default();
        let url = config["url"].as_str().unwrap_or("another source");
        let is_same = |i: &Input| url.starts_with("upload:") && i.path.is_some() || url == i.shown;
        if found.kind() == ConnectorKind::Files && input.is_none_or(is_same) {
            return Ok(Some(config["row_keys"].as_bool().unwrap_or(false)));
        }
        Err(invalid(format!(
            "connector {} already reads {url}; choose another table name with --name",
            self.table
        )))
    }

    /// Waits for any rebuild of the table, and returns its row count.
    pub async fn rebuilt(&self) -> Result<u64, Error> {
        let status = format!("rebuilding {} from Bronze", self.table);
        self.ctx.with_status(&status, packs::rebuilt(self.admin, self.tenant, self.table)).await
    }

    /// Pins the planned pack, loads the files and returns the summary.
    pub async fn load(&self, plan: &Plan, replaces: bool) -> Result<Value, Error> {
        let Plan { group, found, target, .. } = plan;
        let columns = preview::show(self.ctx, target, &found.table)?;
        let mut summary = Summary::new(self.table);
        found.notices.iter().for_each(|notice| summary.notice(self.ctx, notice.clone()));
        if plan.is_pack_changed {
            packs::pin_files(self.admin, self.tenant, self.table, target.files.clone()).await?;
        }
        self.rebuilt().await?;
        // Earlier releases named the stream of a worksheet after the sheet.
        let streams = target.entity.streams();
        let is_own = |stream: &&String| {
            *stream == self.table || group.sheet().is_some_and(|sheet| is_stream_of(sheet, stream))
        };
        let stream = streams.iter().find(is_own).or(streams.first());
        let stream = stream.map_or(self.table, String::as_str);
        let method = Method { stream, identity: found.identity, replaces, sent: None };
        self.run_all(plan, Method { sent: plan.sent.as_ref(), ..method }, &mut summary).await?;
        // A merge keeps newer versions and the values of missing columns, but a replacement must
        // not. The table is emptied only now that the files are known to load.
        let lacks_columns = target.entity.fields().len() > found.table.fields.len();
        if replaces && (summary.stale > 0 || lacks_columns && summary.matched() > 0) {
            summary.restart();
            self.run(&[empty_file()?], method, None, &mut summary).await?;
            self.run_all(plan, Method { replaces: false, ..method }, &mut summary).await?;
        }
        summary.print(self.ctx)?;
        let replaced = summary.updated + summary.deleted;
        let cause = match found.identity {
            Identity::Position => Some("that came from the same file (--append keeps them)"),
            Identity::Guessed
                if found.evidence.is_row_number || target.entity.version().is_none() =>
            {
                Some("with the same guessed key")
            }
            _ => None,
        };
        if let Some(cause) = cause.filter(|_| replaced > 0 && !replaces) {
            let undo = format!("lakewright load --name {} --key none", self.table);
            summary.notice(
                self.ctx,
                format!("replaced {replaced} rows {cause}; to restore every record: {undo}"),
            );
        }
        let mut value = json!(summary);
        (value["key"], value["columns"]) = (json!(target.key_columns()), Value::from(columns));
        Ok(value)
    }

    /// Loads all inputs, with as few runs as their settings and order allow.
    async fn run_all(
        &self,
        plan: &Plan,
        mut method: Method<'_>,
        summary: &mut Summary,
    ) -> Result<(), Error> {
        // A run reads its files in any order, so files that share keys need successive runs.
        let is_ordered = method.identity.is_keyed() && plan.found.evidence.shared > 0;
        let share_run = |a: &Input, b: &Input| {
            let has_same_archive = a.path == b.path || a.member.is_none() && b.member.is_none();
            !is_ordered && a.config == b.config && has_same_archive
        };
        let mut loading = Loading::new(self.table, plan.found.records);
        for inputs in plan.group.inputs.chunk_by(share_run) {
            self.run(inputs, method, Some(&mut loading), summary).await?;
            method.replaces = false;
        }
        Ok(())
    }

    /// Uploads inputs that have the same settings, and reads them in one run.
    async fn run(
        &self,
        inputs: &[Input],
        method: Method<'_>,
        loading: Option<&mut Loading>,
        summary: &mut Summary,
    ) -> Result<(), Error> {
        let (upload, files) = match method.sent.zip(inputs[0].path.as_deref()) {
            Some((sent, path)) => {
                let file = Named { name: sent.file.clone(), path, input: &inputs[0] };
                (sent.upload.clone(), vec![file])
            }
            None => {
                let by_path = method.identity == Identity::Position;
                (upload::unique(self.table), upload::names(inputs, by_path)?)
            }
        };
        let loaded = Box::pin(async {
            if method.sent.is_none() {
                upload::send(self.ctx, self.admin, self.tenant, &upload, &files).await?;
            }
            self.connect(&connector_config(inputs, &upload, method)).await?;
            self.read(method.stream, &files, loading, summary).await
        })
        .await;
        // Either the records are now in Bronze or the load has failed.
        let cleared = upload::clear(self.admin, self.tenant, &upload).await;
        loaded.and(cleared)
    }

    async fn connect(&self, config: &Value) -> Result<(), Error> {
        let Self { admin, tenant, table, .. } = *self;
        let request = CreateConnectorRequest {
            tenant: tenant.to_owned(),
            name: table.to_owned(),
            kind: ConnectorKind::Files.into(),
            config_json: config.to_string(),
            ..Default::default()
        };
        // Creating an existing connector would be audited as a refused action.
        if self.row_keys(None).await?.is_none() {
            match admin.clone().create_connector(request).await {
                Ok(_) => return Ok(()),
                Err(s) if s.code() == Code::AlreadyExists => {}
                Err(s) => return Err(explain(&s)),
            }
        }
        let request = UpdateConnectorRequest {
            tenant: tenant.to_owned(),
            connector: table.to_owned(),
            config_json: config.to_string(),
            ..Default::default()
        };
        admin.clone().update_connector(request).await.map(|_| ()).map_err(|s| explain(&s))
    }

    /// Runs the connector and waits for it to finish.
    async fn read(
        &self,
        stream: &str,
        files: &[Named<'_>],
        loading: Option<&mut Loading>,
        summary: &mut Summary,
    ) -> Result<(), Error> {
        let Self { ctx, admin, tenant, table } = *self;
        let request = StartRunRequest {
            tenant: tenant.to_owned(),
            connector: table.to_owned(),
            mode: RunMode::Batch.into(),
            // Ignore checkpoints from earlier loads of this table.
            scope: RunScope::Full.into(),
            stream: stream.to_owned(),
            request_id: uuid::Uuid::now_v7().to_string(),
        };
        let started = admin.clone().start_run(request).await.map_err(|s| explain(&s))?.into_inner();
        let Some(run) = started.runs.into_iter().next() else {
            return Err(invalid(format!(
                "{table} is already being loaded: {}",
                started.still_read.join("; ")
            )));
        };
        let report = |alert: &str| summary.notice(ctx, with_paths(alert, files));
        let ended = match loading {
            Some(loading) => Box::pin(loading.wait(ctx, admin, tenant, &run.id, report)).await?,
            None => progress::wait_for_run(ctx, admin, tenant, &run.id, report).await?,
        };
        summary.add(&ended);
        if ended.counts.is_some_and(|counts| counts.rejected > 0) {
            let request = ListDeadLettersRequest {
                tenant: tenant.to_owned(),
                run_id: run.id.clone(),
                page_size: REASONS,
                ..Default::default()
            };
            let letters =
                admin.clone().list_dead_letters(request).await.map_err(|s| explain(&s))?;
            summary.add_reasons(letters.into_inner().dead_letters, files);
        }
        Ok(())
    }
}

fn connector_config(inputs: &[Input], upload: &str, method: Method<'_>) -> Value {
    let mut config = inputs[0].config.clone();
    config["stream"] = Value::from(method.stream);
    config["url"] = Value::from(inputs[0].shown.as_str());
    if inputs[0].path.is_some() {
        config["url"] = Value::from(format!("upload:{upload}"));
        // The files are already selected, so accept any name.
        config["pattern"] = Value::from("**");
        // The upload is complete, so the files cannot change.
        config["settle_ms"] = Value::from(0);
    }
    if inputs[0].member.is_some() {
        config["members"] = inputs.iter().filter_map(|input| input.member.as_deref()).collect();
    }
    config["row_keys"] =
        Value::from(matches!(method.identity, Identity::Position | Identity::Appended));
    if method.replaces {
        config["mode"] = Value::from("replacement");
    } else if method.identity == Identity::Position {
        // Reloading a file replaces its earlier rows.
        config["mode"] = Value::from("snapshot");
    }
    config
}

/// Returns an input without records.
fn empty_file() -> Result<Input, Error> {
    let (spooled, _) = Spooled::create()?;
    Ok(Input {
        shown: "empty.ndjson".to_owned(),
        path: Some(spooled.0.clone()),
        config: json!({}),
        spooled: Some(Arc::new(spooled)),
        ..Input::default()
    })
}
