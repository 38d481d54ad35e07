//! `lakewright table verify`: checks, repair, progress display and reports.

use std::time::Duration;

use indicatif::{HumanCount, ProgressBar};
use lakewright_api::admin::{
    RepairTableRequest, VerifyTableFromBronzeRequest, VerifyTableProgress, VerifyTableReport,
    VerifyTableRequest, VerifyTableResponse,
};
use lakewright_proto::{Error, ErrorCode};
use serde_json::json;
use tonic::Status;

use crate::Context;
use crate::client::{Admin, explain};

/// Checks a table, after repairing its key if asked to. The outer error means that the node
/// rejected a request.
pub(crate) async fn run(
    ctx: &Context,
    admin: &mut Admin,
    tenant: &str,
    table: &str,
    repairs: bool,
    merge_scope: Option<String>,
) -> Result<Result<(), Error>, Status> {
    let mut merged = 0;
    if repairs {
        let request = RepairTableRequest {
            tenant: tenant.to_owned(),
            table: table.to_owned(),
            merge_scope: merge_scope.unwrap_or_default(),
            ..Default::default()
        };
        let mut stream = admin.repair_table(request).await?.into_inner();
        let done = ctx.with_status(&format!("repairing {table}"), stream.message()).await?;
        let done = done.ok_or_else(|| Status::unavailable("the repair ended without a result"))?;
        merged = done.merged_rows;
        ctx.out.remark(&match done.repaired {
            true => format!("repaired the key (duplicate rows merged: {merged}); to revert: lakewright undo {table}"),
            false => "the key needs no repair".to_owned(),
        });
    }
    let request = VerifyTableRequest { tenant: tenant.to_owned(), table: table.to_owned() };
    let checked = admin.verify_table(request).await?.into_inner();
    Ok(print_check(ctx, table, &checked, merged))
}

fn print_check(
    ctx: &Context,
    table: &str,
    v: &VerifyTableResponse,
    merged: u64,
) -> Result<(), Error> {
    let files = v.files_checked;
    let rows = v.rows_checked;
    let keys = v.keys_checked;
    let shown = json!({
        "table": table, "files": files, "rows": rows, "keys": keys, "faults": v.faults,
        "duplicate_rows": v.duplicate_rows, "merged_rows": merged,
    });
    ctx.out
        .summary(&format!("{table}: {files} files, {rows} rows, {keys} keys checked"), &shown)?;
    if !v.faults.is_empty() {
        let count = v.faults.len();
        let faults = v.faults.join("\n  ");
        let message = format!("{table} has {count} inconsistencies:\n  {faults}");
        return Err(Error::new(ErrorCode::DataLoss, message));
    }
    if v.compares_spelling {
        ctx.out.remark(
            "this table compares its key as text, so 1 and 1.0 would be two rows; add --repair to \
             compare it by value",
        );
    }
    Ok(())
}

/// Runs the verification and fails on any difference. The outer error means that the node rejected
/// the request.
pub(crate) async fn from_bronze(
    ctx: &Context,
    admin: &mut Admin,
    tenant: &str,
    table: &str,
) -> Result<Result<(), Error>, Status> {
    let request =
        VerifyTableFromBronzeRequest { tenant: tenant.to_owned(), table: table.to_owned() };
    let mut stream = admin.verify_table_from_bronze(request).await?.into_inner();
    let bar = super::progress::bar(ctx, table);
    bar.enable_steady_tick(Duration::from_millis(120));
    let report = loop {
        match stream.message().await {
            Ok(Some(p)) => {
                show(&bar, &p);
                if let Some(report) = p.report {
                    break Some(report);
                }
            }
            Ok(None) => break None,
            Err(status) => {
                bar.abandon();
                return Ok(Err(explain(&status)));
            }
        }
    };
    bar.finish_and_clear();
    Ok(match report {
        Some(report) => print_report(ctx, table, &report),
        None => Err(Error::new(
            ErrorCode::Unavailable,
            "verification ended without a report; nothing was changed, so you can retry",
        )),
    })
}

fn show(bar: &ProgressBar, p: &VerifyTableProgress) {
    // The bar restarts between the rebuild and comparison phases.
    let (at, of) = if p.rows_to_compare > 0 {
        (p.rows_compared, p.rows_to_compare)
    } else {
        (p.commit, p.watermark)
    };
    bar.set_length(of);
    bar.set_position(at);
    bar.set_message(progress_message(p));
}

/// Returns the progress bar's message.
pub(crate) fn progress_message(p: &VerifyTableProgress) -> String {
    if p.rows_to_compare > 0 {
        return format!(
            "{} of {} rows compared",
            HumanCount(p.rows_compared),
            HumanCount(p.rows_to_compare)
        );
    }
    format!("{} records reprocessed, commit {} of {}", HumanCount(p.records), p.commit, p.watermark)
}

fn print_report(ctx: &Context, table: &str, r: &VerifyTableReport) -> Result<(), Error> {
    let shown = json!({
        "table": table, "watermark": r.watermark, "commits": r.commits_merged, "records": r.records_merged,
        "rows": r.rows_checked, "keys": r.keys_checked, "faults": r.faults, "fault_count": r.fault_count,
    });
    let summary = format!(
        "{table}: {} rows and {} keys compared with {} records from {} Bronze commits, up to \
         commit {}",
        r.rows_checked, r.keys_checked, r.records_merged, r.commits_merged, r.watermark
    );
    ctx.out.summary(&summary, &shown)?;
    if r.fault_count == 0 {
        return Ok(());
    }
    let first = if r.fault_count > r.faults.len() as u64 {
        format!("; showing the first {}", r.faults.len())
    } else {
        String::new()
    };
    let faults = r.faults.join("\n  ");
    Err(Error::new(
        ErrorCode::DataLoss,
        format!(
            "{table} does not match a rebuild from Bronze ({} differences{first}):\n  {faults}",
            r.fault_count
        ),
    ))
}
