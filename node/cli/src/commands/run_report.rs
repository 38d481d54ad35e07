//! Prints ingestion runs, with warnings about what they left out.

use lakewright_api::admin as api;
use lakewright_proto::Error;
use serde_json::Value;

use crate::Context;
use crate::output::{Format, derived};

/// Prints a list of runs.
pub(crate) fn list(ctx: &Context, runs: &[api::IngestionRun], nothing: &str) -> Result<(), Error> {
    let rows = derived::rows(runs);
    let mut columns = vec![
        ("ID", "id"),
        ("CONNECTOR", "connector"),
        ("STREAM", "entity"),
        ("MODE", "mode"),
        ("STATUS", "status"),
        ("READ", "read"),
        ("REJECTED", "rejected"),
        ("STARTED", "started_at"),
        ("ENDED", "ended_at"),
    ];
    if ctx.out.format() == Format::Table {
        // Omit these columns to fit most terminals. `run show` includes them.
        columns.retain(|(_, field)| !matches!(*field, "mode" | "ended_at"));
    }
    ctx.out.list(&rows, &columns, nothing)?;
    for run in runs.iter().filter(|r| !r.waits_for.is_empty()) {
        ctx.out.remark(&format!("{}/{} is waiting: {}", run.connector, run.entity, run.waits_for));
    }
    for run in runs {
        warn_of_gaps(ctx, run);
    }
    Ok(())
}

fn warn_of_gaps(ctx: &Context, run: &api::IngestionRun) {
    for gap in &run.gaps {
        ctx.out.remark(&format!("warning: gap in {}/{}: {gap}", run.connector, run.entity));
    }
}

/// Warns of the gaps and rejected records of a run that is not printed as a table.
pub(super) fn warn_of_losses(ctx: &Context, run: &api::IngestionRun) {
    warn_of_gaps(ctx, run);
    if run.counts.is_some_and(|counts| counts.rejected > 0) {
        warn_of_rejections(ctx, run);
    }
}

fn warn_of_rejections(ctx: &Context, run: &api::IngestionRun) {
    let t = ctx.tenant_flag();
    ctx.out.remark(&format!("rejected records: lakewright deadletter list{t} --run {}", run.id));
}

/// Prints a run and its ledger.
pub(crate) fn show(ctx: &Context, run: &api::IngestionRun) -> Result<(), Error> {
    let mut shown = derived::json(run);
    if ctx.out.format() != Format::Table {
        warn_of_losses(ctx, run);
        return ctx.out.one(&shown);
    }
    let ledger = shown["ledger"].take();
    shown["stats_json"] = Value::Null;
    shown["gaps"] = Value::Null;
    let events = run.events.iter().map(|(kind, count)| format!("{kind}: {count}"));
    shown["events"] = events.reduce(|a, b| format!("{a}, {b}")).into();
    ctx.out.one(&shown)?;
    warn_of_gaps(ctx, run);
    let columns = [
        ("ENTITY", "entity"),
        ("ACCEPTED", "accepted"),
        ("INSERTED", "inserted"),
        ("UPDATED", "updated"),
        ("DELETED", "deleted"),
        ("UNCHANGED", "unchanged"),
        ("STALE", "stale"),
        ("REJECTED", "rejected"),
        ("FLAGGED", "flagged"),
        ("WARNED", "warned"),
        ("RESIDUE", "residue"),
    ];
    if let Some(rows) = ledger.as_array().filter(|rows| !rows.is_empty()) {
        ctx.out.list(rows, &columns, "")?;
        let some = |what: &str| rows.iter().any(|r| r[what].as_u64().is_some_and(|n| n > 0));
        let t = ctx.tenant_flag();
        if some("rejected") {
            warn_of_rejections(ctx, run);
        }
        if some("flagged") || some("warned") {
            ctx.out.remark(&format!(
                "flags and warnings: lakewright quality results{t} --failed --run {}",
                run.id
            ));
        }
    }
    Ok(())
}
