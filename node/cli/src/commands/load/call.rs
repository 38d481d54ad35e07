//! Sends files to the node and follows their load.

use std::error::Error as _;
use std::fs::File;
use std::io::Read as _;

use futures::{StreamExt as _, stream};
use indicatif::ProgressBar;
use lakewright_api::admin::load_files_response::Event;
use lakewright_api::admin::{LoadFilesRequest, LoadOptions, LoadResult};
use lakewright_load::LocalFile;
use lakewright_proto::{Error, ErrorCode};
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Code, Status};

use super::progress::Progress;
use super::{invalid, report};
use crate::client::{Admin, connection_lost, explain};
use crate::output::{Format, Output};
use crate::{Context, local};

/// Bytes per message.
const CHUNK_BYTES: usize = 1 << 20;

/// Sends the files, blocking the thread. Stops early if the call has ended.
fn send(
    files: Vec<LocalFile>,
    requests: &mpsc::Sender<LoadFilesRequest>,
    bar: &ProgressBar,
) -> Result<(), Error> {
    let is_sent = |request| requests.blocking_send(request).is_ok();
    for LocalFile { origin, path, .. } in files {
        let name = origin.name.clone();
        let read_error = |e: std::io::Error| invalid(format!("cannot read {name}: {e}"));
        if !is_sent(LoadFilesRequest { file: Some(origin), ..Default::default() }) {
            return Ok(());
        }
        let Some(path) = path else { continue };
        let file = File::open(path).map_err(read_error)?;
        let version = || file.metadata().and_then(|m| Ok((m.len(), m.modified()?)));
        let before = version().map_err(read_error)?;
        loop {
            let mut data = Vec::with_capacity(CHUNK_BYTES);
            if (&file).take(CHUNK_BYTES as u64).read_to_end(&mut data).map_err(read_error)? == 0 {
                break;
            }
            bar.inc(data.len() as u64);
            if !is_sent(LoadFilesRequest { data, ..Default::default() }) {
                return Ok(());
            }
        }
        if version().map_err(read_error)? != before {
            return Err(invalid(format!("{name} changed during the upload; load it again")));
        }
    }
    is_sent(LoadFilesRequest { end: true, ..Default::default() });
    Ok(())
}

fn internal(e: impl std::fmt::Display) -> Error {
    Error::new(ErrorCode::Internal, e.to_string())
}

fn interrupted() -> Error {
    connection_lost(
        "each table is either loaded completely or rolled back, and the load can be repeated",
    )
}

fn failure(status: &Status) -> Error {
    match status.code() {
        _ if status.source().is_some() => interrupted(),
        // Earlier tables may have been loaded, so this must not add that nothing was changed.
        Code::Unavailable => Error::new(ErrorCode::Unavailable, status.message()),
        _ => explain(status),
    }
}

/// Confirms a table's rule with a load that has no files.
pub(crate) async fn confirm_rule(ctx: &Context, options: LoadOptions) -> Result<(), Error> {
    let admin = ctx.admin().await?;
    let result = Box::pin(load(ctx.out, admin.clone(), options, &[], &mut false)).await?;
    Box::pin(local::publish(ctx, admin)).await;
    match result.tables.first().filter(|_| ctx.out.format() == Format::Json) {
        Some(table) => ctx.out.json(&report::to_json(table, &[], false)),
        None => Ok(()),
    }
}

/// Loads the files. Sets `is_planned` once the node has accepted them.
pub(super) async fn load(
    out: Output,
    mut admin: Admin,
    options: LoadOptions,
    files: &[LocalFile],
    is_planned: &mut bool,
) -> Result<LoadResult, Error> {
    let is_dry_run = options.dry_run;
    let mut is_sent = files.is_empty();
    let first = LoadFilesRequest { options: Some(options), end: is_sent, ..Default::default() };
    let (requests, rest) = mpsc::channel(4);
    let call = admin.load_files(stream::iter([first]).chain(ReceiverStream::new(rest)));
    let mut events = call.await.map_err(|s| explain(&s))?.into_inner();
    let sizes = files.iter().filter_map(|file| Some(file.path.as_ref()?.metadata().ok()?.len()));
    let mut progress = Progress::new(out);
    let owned_files = files.to_vec();
    let sender = requests.clone();
    let bar = progress.sending(sizes.sum());
    let mut sending = Box::pin(async move {
        tokio::task::spawn_blocking(move || send(owned_files, &sender, &bar))
            .await
            .map_err(internal)?
    });
    let mut printed = 0;
    loop {
        let message = tokio::select! {
            sent = &mut sending, if !is_sent => {
                is_sent = true;
                sent?;
                continue;
            }
            message = events.message() => message.map_err(|s| failure(&s))?,
        };
        let Some(event) = message.ok_or_else(interrupted)?.event else { continue };
        progress.follow(&event);
        match event {
            // The error that follows has the question in words.
            Event::Progress(_) | Event::Held(_) => {}
            Event::Notice(notice) => out.remark(&notice),
            Event::Question(question) => {
                let asking = tokio::task::spawn_blocking(move || report::ask(&question));
                let answer = asking.await.map_err(internal)??;
                out.hint("");
                // If the call has ended, its next event says why.
                let _ = requests.send(LoadFilesRequest { answer, ..Default::default() }).await;
            }
            Event::Plan(table) => {
                *is_planned = true;
                printed = table.notices.len();
                report::plan(out, &table)?;
            }
            Event::Outcome(table) => {
                report::outcome(out, &table, is_dry_run)?;
                table.notices.iter().skip(printed).for_each(|notice| out.remark(notice));
            }
            Event::Result(result) => return Ok(result),
        }
    }
}
