//! `lakewright metric query`: builds a `MEASURE` query and runs it over Flight SQL.

use lakewright_api::admin::Metric;
use lakewright_metrics::{KNOWN_AT, MISSING, SCHEMA};
use lakewright_proto::{quote, Error, ErrorCode};
use serde_json::json;

use super::definitions;
use crate::commands::sql;
use crate::Context;

#[derive(Debug, clap::Args)]
pub(crate) struct Args {
    /// Metrics of one model, each as METRIC or MODEL.METRIC.
    #[arg(required = true, value_delimiter = ',', value_name = "METRIC")]
    metrics: Vec<String>,
    /// Dimensions to group by, separated by commas.
    #[arg(long, alias = "group-by", value_delimiter = ',', value_name = "DIMENSION")]
    by: Vec<String>,
    /// SQL condition on the dimensions. Can be repeated.
    #[arg(long = "where", value_name = "CONDITION")]
    conditions: Vec<String>,
    /// Use the data as it was known at this timestamp. Repeat to compare instants.
    #[arg(long, value_name = "TIMESTAMP")]
    known_at: Vec<String>,
    /// Also count the rows that each metric omits.
    #[arg(long)]
    missing: bool,
    /// Print the query instead of running it.
    #[arg(long)]
    sql: bool,
    /// Maximum number of rows in table output. JSON and CSV output is not limited.
    #[arg(long, default_value_t = 1000)]
    max_rows: usize,
}

pub(super) async fn run(ctx: &Context, args: Args) -> Result<(), Error> {
    let mut admin = ctx.admin().await?;
    let mut groups = Vec::new();
    if args.known_at.len() > 1 {
        groups.push(quote::identifier(KNOWN_AT));
    }
    args.by.iter().for_each(|dimension| add(&mut groups, quote::identifier(dimension.trim())));
    let mut columns = groups.clone();
    let mut first: Option<Metric> = None;
    for name in args.metrics.iter().map(|name| name.trim()) {
        let counted = name.strip_suffix(MISSING);
        let found = definitions::get(ctx, &mut admin, counted.unwrap_or(name)).await?;
        let metric = found.metric.unwrap_or_default();
        check(&metric, first.get_or_insert_with(|| metric.clone()), &args.by)?;
        if counted.is_none() {
            add(&mut columns, measure(&metric.name));
        }
        if counted.is_some() || args.missing {
            add(&mut columns, measure(&format!("{}{MISSING}", metric.name)));
        }
    }
    let query = statement(&args, &first.unwrap_or_default().model, &columns, &groups);
    if args.sql {
        return ctx.out.summary(&query, &json!({ "sql": query }));
    }
    let mut client = sql::connect_to_tenant(ctx).await?;
    let info = sql::begin(&mut client, query).await?;
    sql::show(&mut client, info, ctx.out, args.max_rows).await
}

fn add(list: &mut Vec<String>, item: String) {
    if !list.contains(&item) {
        list.push(item);
    }
}

fn measure(name: &str) -> String {
    format!("MEASURE({0}) AS {0}", quote::identifier(name))
}

fn check(metric: &Metric, first: &Metric, by: &[String]) -> Result<(), Error> {
    let applies = |name: &str| name == KNOWN_AT || metric.dimensions.iter().any(|d| d == name);
    let message = if metric.model != first.model {
        format!(
            "{} is in model {}, but {} is in model {}; query them separately",
            first.name, first.model, metric.name, metric.model
        )
    } else if let Some(name) = by.iter().find(|name| !applies(name.trim())) {
        let available = [metric.dimensions.as_slice(), &[KNOWN_AT.to_owned()]].concat().join(", ");
        format!("{name} is not a dimension of metric {}; available: {available}", metric.name)
    } else {
        return Ok(());
    };
    Err(Error::new(ErrorCode::InvalidArgument, message))
}

fn statement(args: &Args, model: &str, columns: &[String], groups: &[String]) -> String {
    let mut conditions: Vec<String> = args.conditions.iter().map(|c| format!("({c})")).collect();
    let instants: Vec<String> = args.known_at.iter().map(|at| quote::literal(at)).collect();
    match instants.as_slice() {
        [] => {}
        [only] => conditions.push(format!("{KNOWN_AT} = {only}")),
        _ => conditions.push(format!("{KNOWN_AT} IN ({})", instants.join(", "))),
    }
    let mut clauses = vec![
        format!("SELECT {}", columns.join(", ")),
        format!("FROM {SCHEMA}.{}", quote::identifier(model)),
    ];
    if !conditions.is_empty() {
        clauses.push(format!("WHERE {}", conditions.join(" AND ")));
    }
    if !groups.is_empty() {
        clauses.push(format!("GROUP BY {0}\nORDER BY {0}", groups.join(", ")));
    }
    clauses.join("\n")
}
