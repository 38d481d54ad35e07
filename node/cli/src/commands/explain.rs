//! `lakewright explain`.

use clap::{Args, Subcommand};
use lakewright_api::admin::{ExplainRequest, ExplainResponse, SourceRow};
use lakewright_proto::Error;
use serde_json::{Value, json};

use crate::Context;
use crate::client::suggestions::{What, explain_with_suggestions};
use crate::output::explain_views as views;
use crate::output::explain_views::shown;
use crate::output::{Format, explanation};

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// Trace a Silver row to its source record, or a Gold row to its Silver rows.
    Row {
        /// Qualified table name, such as silver.partner_central_opportunity.
        table: String,
        /// The key of a Silver row; for a Gold row, COLUMN=VALUE for each column of its grain.
        key: Vec<String>,
        #[command(flatten)]
        which: RowOptions,
    },
    /// Trace a value to its source, and show its derivation and history.
    Cell {
        /// Qualified table name, such as silver.partner_central_opportunity, or metrics.MODEL.
        table: String,
        /// Column or metric name.
        column: String,
        /// The key of a Silver row; for a Gold row, COLUMN=VALUE for each column of its grain;
        /// for a metric, DIMENSION=VALUE for each dimension of the group.
        key: Vec<String>,
        #[command(flatten)]
        which: RowOptions,
    },
}

#[derive(Debug, Args)]
pub(crate) struct RowOptions {
    /// Key scope of the Silver row, if the key exists in several scopes.
    #[arg(long, default_value = "", hide_default_value = true)]
    scope: String,
    /// UTC date of the Gold row, such as 2026-11-23. Defaults to the latest.
    #[arg(long, default_value = "", hide_default_value = true)]
    date: String,
    /// Maximum number of changes or contributing rows to show.
    #[arg(long, default_value_t = 100)]
    limit: u32,
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    let mut admin = ctx.admin().await?;
    let tenant = ctx.tenant();
    let (table, column, key, which) = match cmd {
        Cmd::Row { table, key, which } => (table, String::new(), key, which),
        Cmd::Cell { table, column, key, which } => (table, column, key, which),
    };
    let RowOptions { scope, date, limit } = which;
    let request = ExplainRequest {
        tenant: tenant.clone(),
        table: table.clone(),
        key,
        column,
        scope,
        date,
        limit,
        question: String::new(),
    };
    let response = match admin.explain(request).await {
        Ok(response) => response.into_inner(),
        Err(status) => {
            return Err(
                explain_with_suggestions(&admin, What::Table, &tenant, &table, status).await
            );
        }
    };
    response.caveats.iter().for_each(|caveat| ctx.out.notice(caveat));
    if ctx.out.format() == Format::Json {
        ctx.out.json(&views::explanation(&response))?;
    } else {
        print_explanation(ctx, &response)?;
    }
    if response.truncated {
        ctx.out.notice("output truncated; increase --limit to see more");
    }
    Ok(())
}

/// Prints the facts about a value, followed by its history or the rows behind it.
fn print_explanation(ctx: &Context, e: &ExplainResponse) -> Result<(), Error> {
    let out = &ctx.out;
    let facts = explanation::facts(e);
    if !facts.is_empty() {
        out.line(&facts)?;
    }
    if e.origin.is_some() {
        let mut history: Vec<Value> = e.history.iter().map(views::row_change).collect();
        for (entry, change) in history.iter_mut().zip(&e.history) {
            entry["value"] = shown(&change.value_json);
        }
        out.list(
            &history,
            &[("CHANGE", "change"), ("AT", "at"), ("COMMIT", "commit"), ("VALUE", "value")],
            "no changes",
        )?;
        if !e.contributing_json.is_empty() {
            contributing(ctx, e, "")?;
        }
        return Ok(());
    }
    if e.mart.is_some() && e.column.is_empty() {
        out.one(&shown(&e.row_json))?;
    }
    if e.contributing_now {
        out.remark("the original contributing rows have expired; showing the current rows");
    }
    contributing(ctx, e, "no contributing rows")?;
    if e.other_rows > 0 {
        out.remark(format!("({} other) {}", e.other_rows, e.other_amount).trim_end());
    }
    sources(ctx, e)
}

/// Prints where the source record of each Silver row is.
fn sources(ctx: &Context, e: &ExplainResponse) -> Result<(), Error> {
    let row = |s: &SourceRow| {
        let o = s.origin.clone().unwrap_or_default();
        let location = if o.expired.is_empty() { explanation::place(&o) } else { &o.expired };
        json!({ "table": s.table, "key": s.key, "through": s.through.join(" <- "), "address": o.address, "location": location })
    };
    let columns = [
        ("SOURCE", "table"),
        ("KEY", "key"),
        ("THROUGH", "through"),
        ("RECORD", "address"),
        ("LOCATION", "location"),
    ];
    if !e.sources.is_empty() {
        ctx.out.list(&e.sources.iter().map(row).collect::<Vec<_>>(), &columns, "")?;
    }
    for notice in &e.notices {
        ctx.out.remark(notice);
    }
    Ok(())
}

/// Prints the contributing rows, which may come from tables with different columns.
fn contributing(ctx: &Context, e: &ExplainResponse, none: &str) -> Result<(), Error> {
    let rows: Vec<Value> = e.contributing_json.iter().map(|r| shown(r)).collect();
    let mut names: Vec<&String> = Vec::new();
    for name in rows.iter().rev().filter_map(Value::as_object).flat_map(|row| row.keys()) {
        if !names.contains(&name) {
            names.push(name);
        }
    }
    let columns: Vec<(&str, &str)> = names.iter().map(|n| (n.as_str(), n.as_str())).collect();
    ctx.out.list(&rows, &columns, none)
}
