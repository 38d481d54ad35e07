//! `lakewright table rebuild`: starts a rebuild and shows its progress.

use std::time::Duration;

use indicatif::HumanCount;
use lakewright_api::admin::{DescribeTableRequest, RebuildTableRequest, TableRebuild};
use lakewright_proto::{Error, ErrorCode};
use serde_json::{Value, json};
use tonic::Status;

use crate::Context;
use crate::client::{Admin, explain};
use crate::output::derived;

/// Progress poll interval.
const POLL_INTERVAL: Duration = Duration::from_millis(300);

/// Starts a rebuild and follows it. The outer error means that the node rejected the request.
pub(crate) async fn run(
    ctx: &Context,
    admin: &mut Admin,
    tenant: &str,
    table: &str,
    no_wait: bool,
    accept_loss: bool,
) -> Result<Result<(), Error>, Status> {
    let request = RebuildTableRequest {
        tenant: tenant.to_owned(),
        table: table.to_owned(),
        accept_loss,
        ..Default::default()
    };
    let response = admin.rebuild_table(request).await?.into_inner();
    if no_wait {
        return Ok(ctx.out.summary(
            &format!(
                "{table} is being rebuilt from Bronze; `lakewright table describe` shows the progress"
            ),
            &shown(table, &response),
        ));
    }
    let bar = super::progress::bar(ctx, table);
    let done = loop {
        let response = admin
            .describe_table(DescribeTableRequest {
                tenant: tenant.to_owned(),
                table: table.to_owned(),
            })
            .await;
        let rebuild = match response {
            Ok(response) => response.into_inner().rebuild.unwrap_or_default(),
            Err(status) => {
                bar.abandon();
                return Ok(Err(explain(&status)));
            }
        };
        if !rebuild.failure.is_empty() {
            bar.abandon();
            return Ok(Err(Error::new(ErrorCode::DataLoss, rebuild.failure)));
        }
        if rebuild.reason.is_empty() {
            break rebuild;
        }
        bar.set_length(rebuild.watermark);
        bar.set_position(rebuild.commit);
        let records = HumanCount(rebuild.records);
        bar.set_message(format!(
            "{records} records reprocessed, commit {} of {}",
            rebuild.commit, rebuild.watermark
        ));
        tokio::time::sleep(POLL_INTERVAL).await;
    };
    bar.finish_and_clear();
    Ok(ctx.out.summary(
        &format!("rebuilt {table} from Bronze up to commit {}", done.upto),
        &shown(table, &done),
    ))
}

/// Converts a rebuild's status to JSON.
pub(crate) fn shown(table: &str, r: &TableRebuild) -> Value {
    derived::json_with(r, json!({ "table": table }))
}
