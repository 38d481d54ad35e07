//! `lakewright sync`.

use std::time::Duration;

use clap::Args;
use lakewright_api::admin::{SyncConnectorRequest, SyncProgress, SyncState};
use lakewright_proto::{Error, ErrorCode, invalid};
use lakewright_server::config::parse_duration;
use lakewright_server::platform::terminal::printable;
use serde_json::{Value, json};

use super::progress;
use crate::Context;
use crate::client::explain;
use crate::client::suggestions::{What, explain_with_suggestions};
use crate::output::{Format, derived, views};

#[derive(Debug, Args)]
pub(crate) struct SyncArgs {
    /// Connector name or ID.
    connector: String,
    /// Read only this stream. Can be repeated. Defaults to all streams.
    #[arg(long = "stream", value_name = "STREAM")]
    streams: Vec<String>,
    /// Fail if the data is not current after this long. The runs continue.
    #[arg(long, default_value = "1h", value_parser = parse_duration)]
    timeout: Duration,
    /// Fail if more than this number of records are rejected. Defaults to no limit.
    #[arg(long, value_name = "COUNT")]
    max_rejected: Option<u64>,
}

pub(crate) async fn run(ctx: &Context, args: SyncArgs) -> Result<(), Error> {
    let mut admin = ctx.admin().await?;
    let tenant = ctx.tenant();
    let request = SyncConnectorRequest {
        tenant: tenant.clone(),
        connector: args.connector.clone(),
        streams: args.streams,
        timeout: Some(args.timeout.try_into().map_err(|_| invalid("the timeout is too long"))?),
        max_rejected: args.max_rejected,
        request_id: String::new(),
    };
    let mut stream = match admin.sync_connector(request).await {
        Ok(stream) => stream.into_inner(),
        Err(status) => {
            let what = What::Connector;
            let name = &args.connector;
            return Err(explain_with_suggestions(&admin, what, &tenant, name, status).await);
        }
    };
    let bar = progress::bar(ctx, &args.connector);
    let mut last = SyncProgress::default();
    let outcome = loop {
        match stream.message().await {
            Ok(Some(progress)) => last = progress,
            Ok(None) if last.state() == SyncState::Succeeded => break Ok(()),
            Ok(None) => {
                let message = "the node stopped reporting before the sync finished; sync again";
                break Err(Error::new(ErrorCode::UnknownOutcome, message));
            }
            Err(status) => break Err(explain(&status)),
        }
        let all = rows(&last);
        let pending: Vec<&Value> = all.iter().filter(|row| row["state"] == "pending").collect();
        bar.set_length(all.len() as u64);
        bar.set_position((all.len() - pending.len()) as u64);
        let name = pending.first().and_then(|row| row["name"].as_str()).unwrap_or_default();
        bar.set_message(printable(name).into_owned());
    };
    bar.finish_and_clear();
    show(ctx, &last)?;
    outcome
}

fn show(ctx: &Context, result: &SyncProgress) -> Result<(), Error> {
    result.notices.iter().for_each(|notice| ctx.out.notice(notice));
    if ctx.out.format() != Format::Json {
        let columns = [
            ("KIND", "kind"),
            ("NAME", "name"),
            ("STATE", "state"),
            ("READ", "read"),
            ("REJECTED", "rejected"),
            ("ERROR", "error"),
        ];
        return ctx.out.list(&rows(result), &columns, "");
    }
    ctx.out.json(&derived::json(result))
}

/// Returns one row for each stream, table, mart and index.
fn rows(result: &SyncProgress) -> Vec<Value> {
    let mut rows = Vec::new();
    for stream in &result.streams {
        let counts = || stream.runs.iter().filter_map(|run| run.counts.as_ref());
        rows.push(json!({
            "kind": "stream", "name": stream.stream, "error": stream.error,
            "state": views::word(stream.state().as_str_name(), "SYNC_STATE_"),
            "read": counts().map(|c| c.read).sum::<u64>(),
            "rejected": counts().map(|c| c.rejected).sum::<u64>(),
        }));
    }
    for (kind, all) in
        [("table", &result.tables), ("mart", &result.marts), ("index", &result.indexes)]
    {
        for mut row in all.iter().map(derived::json) {
            row["kind"] = kind.into();
            rows.push(row);
        }
    }
    rows
}
