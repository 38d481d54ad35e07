//! `lakewright run`.

use std::time::Duration;

use clap::{Subcommand, ValueEnum};
use lakewright_api::admin::delete_request::What as DeleteTarget;
use lakewright_api::admin::{
    self as api, CancelRunRequest, GetRunRequest, ListRunsRequest, RunsToDelete, StartRunRequest,
};
use lakewright_proto::{Error, ErrorCode};
use lakewright_server::config::parse_duration;

use super::progress;
use super::run_report::{list, show};
use crate::Context;
use crate::client::args::LogLimitArgs;
use crate::client::suggestions::{What, explain_with_suggestions};
use crate::client::{Admin, explain, pages};

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// Start an ingestion run for each of a connector's streams.
    Start {
        /// Connector name or ID.
        connector: String,
        /// Read only this stream. Defaults to all streams.
        #[arg(long, default_value = "", hide_default_value = true)]
        stream: String,
        /// Whether to stop at the end of the available data.
        #[arg(long, value_enum, default_value_t = Mode::Batch)]
        mode: Mode,
        /// Read from the beginning instead of from the last checkpoint, and delete rows missing
        /// from the source.
        #[arg(long)]
        full: bool,
        /// Read from the beginning in parallel with other runs, at lower quota priority.
        #[arg(long, conflicts_with = "full")]
        backfill: bool,
        /// Show progress until the runs finish. Exit with an error unless all succeed. A stream that
        /// another batch run is reading is read after it.
        #[arg(long, short)]
        follow: bool,
    },
    /// List runs, newest first.
    List {
        /// Filter by connector name or ID.
        #[arg(long, default_value = "", hide_default_value = true)]
        connector: String,
        /// Filter by status.
        #[arg(long, value_enum)]
        status: Option<Status>,
        #[command(flatten)]
        limit: LogLimitArgs,
    },
    /// Show one run with its ledger.
    Show {
        /// Run ID.
        id: String,
    },
    /// Show a run's progress until it finishes.
    Follow {
        /// Run ID.
        id: String,
    },
    /// Cancel a run. Committed data is kept.
    Cancel {
        /// Run ID.
        id: String,
    },
    /// Delete finished runs and their ledgers. Ingested data is kept.
    Delete {
        /// Run IDs.
        #[arg(required_unless_present = "before")]
        ids: Vec<String>,
        /// Delete runs that ended more than this long ago, such as 365d.
        #[arg(long, value_parser = parse_duration)]
        before: Option<Duration>,
        /// Skip the confirmation prompt.
        #[arg(long)]
        yes: bool,
    },
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum Mode {
    /// Stop after reading all available records.
    Batch,
    /// Keep reading until cancelled.
    Streaming,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum Status {
    Running,
    Settling,
    Succeeded,
    Failed,
    Cancelled,
}

impl From<Status> for api::RunStatus {
    fn from(s: Status) -> Self {
        match s {
            Status::Running => Self::Running,
            Status::Settling => Self::Settling,
            Status::Succeeded => Self::Succeeded,
            Status::Failed => Self::Failed,
            Status::Cancelled => Self::Cancelled,
        }
    }
}

/// Returns the run scope selected by the flags.
pub(crate) fn scope(full: bool, backfill: bool) -> api::RunScope {
    match (full, backfill) {
        (true, _) => api::RunScope::Full,
        (_, true) => api::RunScope::Backfill,
        _ => api::RunScope::Incremental,
    }
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    let mut admin = ctx.admin().await?;
    let tenant = ctx.tenant();
    match cmd {
        Cmd::Start { connector, stream, mode, full, backfill, follow } => {
            let mode = match mode {
                Mode::Batch => api::RunMode::Batch,
                Mode::Streaming => api::RunMode::Streaming,
            };
            let scope = scope(full, backfill);
            // The request ID prevents a transport retry from starting a second run.
            let request_id = uuid::Uuid::now_v7().to_string();
            let request = StartRunRequest {
                tenant: tenant.clone(),
                connector: connector.clone(),
                stream,
                mode: mode.into(),
                scope: scope.into(),
                allow_active: follow,
                request_id,
            };
            let response = admin.start_run(request.clone());
            let started = match ctx.with_status("discovering streams", response).await {
                Ok(started) => started.into_inner(),
                Err(status) => {
                    let what = What::Connector;
                    return Err(explain_with_suggestions(
                        &admin, what, &tenant, &connector, status,
                    )
                    .await);
                }
            };
            if !follow {
                started
                    .still_read
                    .iter()
                    .for_each(|why| ctx.out.remark(&format!("not started: {why}")));
                return list(ctx, &started.runs, "nothing to run: the connector has no streams");
            }
            let ids = runs_to_follow(ctx, &admin, &request, started).await?;
            progress::follow(ctx, &admin, &tenant, ids).await
        }
        Cmd::List { connector, status, limit } => {
            let status = status.map_or(0, |s| api::RunStatus::from(s).into());
            match pages!(
                admin,
                limit.limit,
                list_runs,
                ListRunsRequest { tenant: tenant, connector: connector, status: status },
                runs
            ) {
                Ok(runs) => list(
                    ctx,
                    &runs,
                    "no runs; start one with `lakewright run start CONNECTOR --follow`",
                ),
                Err(status) => Err(explain_with_suggestions(
                    &admin,
                    What::Connector,
                    &tenant,
                    &connector,
                    status,
                )
                .await),
            }
        }
        Cmd::Show { id } => show(
            ctx,
            &admin
                .get_run(GetRunRequest { tenant, id })
                .await
                .map_err(|s| explain(&s))?
                .into_inner(),
        ),
        Cmd::Cancel { id } => show(
            ctx,
            &admin
                .cancel_run(CancelRunRequest { tenant, id, ..Default::default() })
                .await
                .map_err(|s| explain(&s))?
                .into_inner(),
        ),
        Cmd::Delete { ids, before, yes } => {
            let ended_before = before.map(|ago| (std::time::SystemTime::now() - ago).into());
            super::delete::run(ctx, DeleteTarget::Runs(RunsToDelete { ids, ended_before }), yes)
                .await
        }
        Cmd::Follow { id } => progress::follow(ctx, &admin, &tenant, vec![id]).await,
    }
}

/// Returns the started runs, and a new one for each stream that an earlier batch run was reading.
async fn runs_to_follow(
    ctx: &Context,
    admin: &Admin,
    request: &StartRunRequest,
    started: api::StartRunResponse,
) -> Result<Vec<String>, Error> {
    let mut ids: Vec<String> = started.runs.into_iter().map(|run| run.id).collect();
    for active in started.active_runs {
        let id = &active.id;
        let stream = &active.entity;
        if active.mode() == api::RunMode::Streaming {
            ctx.out
                .remark(&format!("not started: run {id} is streaming {stream}, and does not end"));
            continue;
        }
        // It may have passed the records that have arrived since it began.
        ctx.out.remark(&format!("waiting for run {id}, which is still reading {stream}"));
        progress::watch_run(admin, &request.tenant, id, |_| {}).await?;
        let request_id = uuid::Uuid::now_v7().to_string();
        let again = StartRunRequest { stream: stream.clone(), request_id, ..request.clone() };
        let next = admin.clone().start_run(again).await.map_err(|s| explain(&s))?.into_inner();
        // A run that has taken the stream since then began after this command.
        let taken = next.active_runs.into_iter().filter(|run| run.mode() == api::RunMode::Batch);
        let Some(run) = next.runs.into_iter().chain(taken).next() else {
            return Err(Error::new(ErrorCode::AlreadyExists, next.still_read.join("; ")));
        };
        ids.push(run.id);
    }
    if ids.is_empty() {
        return Err(Error::new(ErrorCode::AlreadyExists, started.still_read.join("; ")));
    }
    Ok(ids)
}
