//! `lakewright metric`.

mod calendar;
mod close;
mod compare;
mod definitions;
mod query;
mod why;

use clap::Subcommand;
use lakewright_metrics::question::{Bound, Question};
use lakewright_proto::Error;

use crate::Context;
use crate::client::explain;

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// List the tenant's metrics.
    List {
        /// List only this model's metrics.
        #[arg(long)]
        model: Option<String>,
    },
    /// Show a metric's definition, dimensions and an example query.
    Show {
        /// METRIC or MODEL.METRIC.
        metric: String,
    },
    /// Compute metrics, optionally by dimensions.
    Query(query::Args),
    /// Explain the change of a metric between two periods by its largest contributors.
    Compare(compare::Args),
    /// List the rows that changed a metric since an instant.
    Why(why::Args),
    /// Store a month's figures, and raise an alert if they change.
    Close(close::Args),
    /// List the closed months, or show the figures of one.
    Closed(close::ListArgs),
    /// Delete a month's stored figures and stop checking them.
    Reopen(close::ReopenArgs),
    /// Show or change the time zone and fiscal year of all metrics and reports.
    Calendar(calendar::Args),
}

/// Binds a question whose names may have spaces around them.
async fn bind(ctx: &Context, mut question: Question) -> Result<Bound, Error> {
    for name in question.metrics.iter_mut().chain(&mut question.by) {
        *name = name.trim().to_owned();
    }
    let admin = ctx.admin_transport().await?.admin();
    lakewright_console::bind_question(admin, ctx.tenant(), question).await.map_err(|s| explain(&s))
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    match cmd {
        Cmd::List { model } => definitions::list(ctx, model.unwrap_or_default()).await,
        Cmd::Show { metric } => definitions::show(ctx, &metric).await,
        Cmd::Query(args) => query::run(ctx, args).await,
        Cmd::Compare(args) => compare::run(ctx, args).await,
        Cmd::Why(args) => why::run(ctx, args).await,
        Cmd::Close(args) => close::run(ctx, args).await,
        Cmd::Closed(args) => close::list(ctx, args).await,
        Cmd::Reopen(args) => close::reopen(ctx, args).await,
        Cmd::Calendar(args) => calendar::run(ctx, args).await,
    }
}
