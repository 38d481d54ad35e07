//! Runs `load` inside the node for files from the console, with the user's token.

use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::ValueEnum;
use futures::future::BoxFuture;
use lakewright_actors::packs::infer::keys::Identity;
use lakewright_actors::runtime::turns::Turns;
use lakewright_console::{LoadOptions, LoadRequest, Loader};
use lakewright_proto::{Error, ErrorCode};
use serde_json::{json, Value};
use tokio::sync::oneshot;
use tonic::transport::Channel;

use super::plan::Plan;
use super::search::{self, SearchArgs};
use super::{find, invalid, load_all, plan_all, preview, tenant_slug, Hints, LoadArgs};
use crate::cli::client::args::Channels;
use crate::cli::Context;

/// The number of tenants whose files are processed at once.
const MAX_LOADS: usize = 4;
/// How often a load checks whether its tenant's previous one has ended.
const QUEUE_INTERVAL: Duration = Duration::from_millis(100);
/// Frees the turn of a load whose run waits indefinitely.
const TIMEOUT: Duration = Duration::from_secs(3_600);
/// The stack of a main thread, on which the command normally runs.
const STACK_BYTES: usize = 8 << 20;

/// The console's access to `load`.
pub(crate) struct ConsoleLoader {
    channels: Channels,
    staging: PathBuf,
    turns: Turns,
}

impl ConsoleLoader {
    /// Creates a loader, and deletes the files that an earlier process left in `staging`.
    pub(crate) fn new(admin: Channel, flight: Channel, staging: PathBuf) -> Self {
        // The directory exists only after the first upload.
        let _ = std::fs::remove_dir_all(&staging);
        let staging = std::path::absolute(&staging).unwrap_or(staging);
        Self { channels: Channels { admin, flight }, staging, turns: Turns::new(MAX_LOADS) }
    }

    async fn run(&self, request: LoadRequest) -> Result<Value, Error> {
        let LoadRequest { token, tenant, files, options, is_preview } = request;
        let args = arguments(&files, &options)?;
        let ctx = Context::embedded(self.channels.clone(), token, tenant.to_string());
        let _turn = loop {
            match self.turns.take(tenant).await {
                Some(turn) => break turn,
                None => tokio::time::sleep(QUEUE_INTERVAL).await,
            }
        };
        let (sender, receiver) = oneshot::channel();
        // Inference blocks, so it must stay off the threads that serve requests.
        let thread = std::thread::Builder::new().name("load".to_owned()).stack_size(STACK_BYTES);
        thread
            .spawn(move || drop(sender.send(run_blocking(&ctx, &args, is_preview))))
            .map_err(internal)?;
        receiver.await.map_err(internal)?
    }
}

impl Loader for ConsoleLoader {
    fn staging(&self) -> &Path {
        &self.staging
    }

    fn load(&self, request: LoadRequest) -> BoxFuture<'_, Result<Value, Error>> {
        Box::pin(self.run(request))
    }
}

fn internal(e: impl std::fmt::Display) -> Error {
    Error::new(ErrorCode::Internal, format!("cannot process the files: {e}; check the node's log"))
}

fn given(text: &str) -> Option<String> {
    Some(text.trim().to_owned()).filter(|text| !text.is_empty())
}

fn choice<T: ValueEnum>(text: &str) -> Result<Option<T>, Error> {
    given(text).map(|text| T::from_str(&text, false).map_err(invalid)).transpose()
}

fn arguments(files: &[PathBuf], options: &LoadOptions) -> Result<LoadArgs, Error> {
    let hints = Hints {
        name: given(&options.name),
        key: options.key.split(',').filter_map(given).collect(),
        header: given(&options.header),
        dates: choice(&options.dates)?,
        decimals: choice(&options.decimals)?,
        encoding: given(&options.encoding),
    };
    let (append, replace) = match options.mode.as_str() {
        "" => (false, false),
        "append" if hints.key.is_empty() => (true, false),
        "append" => return Err(invalid("appended rows have no key; clear the key, or merge")),
        "replace" => (false, true),
        other => return Err(invalid(format!("unknown mode {other:?}; use append or replace"))),
    };
    let mut files: Vec<String> = files.iter().map(|file| file.display().to_string()).collect();
    // A browser's order is arbitrary. Sorted files load in their natural order, as with `*`.
    files.sort();
    let search_columns = options.search.split(',').filter_map(given).collect();
    Ok(LoadArgs {
        files,
        hints,
        append,
        replace,
        search: SearchArgs { search_columns, model: None },
    })
}

fn run_blocking(ctx: &Context, args: &LoadArgs, is_preview: bool) -> Result<Value, Error> {
    let runtime =
        tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(internal)?;
    let work = Box::pin(summaries(ctx, args, is_preview));
    runtime.block_on(async { tokio::time::timeout(TIMEOUT, work).await }).map_err(|_| {
        let message = "the load did not finish within an hour; check the table's runs";
        Error::new(ErrorCode::UnknownOutcome, message)
    })?
}

async fn summaries(ctx: &Context, args: &LoadArgs, is_preview: bool) -> Result<Value, Error> {
    let admin = &Box::pin(ctx.admin()).await?;
    let tenant = &tenant_slug(ctx, admin).await?;
    let (documents, groups, skipped) = Box::pin(find(ctx, args)).await?;
    let plans = Box::pin(plan_all(ctx, admin, tenant, args, groups)).await?;
    let mut tables = Vec::new();
    if is_preview {
        for plan in &plans {
            tables.push(describe(ctx, plan)?);
        }
        let taken: Vec<String> = plans.into_iter().map(|plan| plan.group.name).collect();
        tables.extend(documents.iter().map(|collection| collection.preview(&taken)));
    } else {
        tables = Box::pin(load_all(ctx, admin, tenant, args, plans, &documents, &skipped)).await?;
        Box::pin(search::enable(ctx, admin, tenant, &args.search, &mut tables)).await?;
    }
    Ok(json!({ "tables": tables, "skipped": skipped }))
}

fn describe(ctx: &Context, plan: &Plan) -> Result<Value, Error> {
    let key = plan.target.key_columns().join(", ");
    let identity = match plan.target.identity {
        Identity::Declared | Identity::Guessed => {
            format!("Key: {key}. A later record with the same key updates its row.")
        }
        Identity::Position => "No key. A later file with the same name replaces these rows.".into(),
        Identity::Appended | Identity::Record => "Records are appended as new rows.".into(),
    };
    let mut notices = plan.found.notices.clone();
    for input in &plan.group.inputs {
        let encoding = input.config["encoding"].as_str();
        notices.extend(encoding.map(|name| format!("reading {} as {name}", input.shown)));
    }
    let columns = preview::show(ctx, &plan.target, &plan.found.table)?;
    Ok(json!({
        "table": plan.group.name,
        "is_new": plan.is_new,
        "read": plan.found.table.records,
        "identity": identity,
        "columns": columns,
        "notices": notices,
    }))
}
