//! `lakewright metric query`: builds a `MEASURE` query and runs it over Flight SQL.

use lakewright_api::admin::{ColumnStyle, Metric, MetricModel};
use lakewright_metrics::{Format, Grain, Style, KNOWN_AT, MISSING, ORDER, SCHEMA};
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
    /// Do not apply labels and formats to table output. JSON and CSV output never has them.
    #[arg(long)]
    raw: bool,
    /// Print the query instead of running it.
    #[arg(long)]
    sql: bool,
    /// Maximum number of rows in table output. JSON and CSV output is not limited.
    #[arg(long, default_value_t = 1000)]
    max_rows: usize,
}

pub(super) async fn run(ctx: &Context, args: Args) -> Result<(), Error> {
    let mut admin = ctx.admin().await?;
    let mut measures: Vec<Column> = Vec::new();
    let mut first: Option<(Metric, MetricModel)> = None;
    for name in args.metrics.iter().map(|name| name.trim()) {
        let counted = name.strip_suffix(MISSING);
        let found = definitions::get(ctx, &mut admin, counted.unwrap_or(name)).await?;
        let metric = found.metric.unwrap_or_default();
        let (leader, _) =
            first.get_or_insert_with(|| (metric.clone(), found.model.unwrap_or_default()));
        check(&metric, leader, &args.by)?;
        if counted.is_none() {
            add(&mut measures, &metric.name, metric.style.as_ref());
        }
        if counted.is_some() || args.missing {
            add(&mut measures, &format!("{}{MISSING}", metric.name), None);
        }
    }
    let (_, model) = first.unwrap_or_default();
    let mut groups = Vec::new();
    if args.known_at.len() > 1 {
        add(&mut groups, KNOWN_AT, None);
    }
    for name in args.by.iter().map(|name| name.trim()) {
        let dimension = model.dimensions.iter().find(|dimension| dimension.name == name);
        add(&mut groups, name, dimension.and_then(|dimension| dimension.style.as_ref()));
    }
    let query = statement(&args, &model.name, &groups, &measures);
    if args.sql {
        return ctx.out.summary(&query, &json!({ "sql": query }));
    }
    let mut client = sql::connect_to_tenant(ctx).await?;
    let info = sql::begin(&mut client, query).await?;
    let styled = groups.into_iter().chain(measures).filter(|_| !args.raw);
    let styles: Vec<Style> = styled
        .map(|(_, style)| Style {
            label: Some(style.label).filter(|label| !label.is_empty()),
            format: Format::parse(&style.format).ok(),
            order: None,
        })
        .collect();
    sql::show_styled(&mut client, info, ctx.out, args.max_rows, styles).await
}

/// The name and the presentation of a result column.
type Column = (String, ColumnStyle);

fn add(list: &mut Vec<Column>, name: &str, style: Option<&ColumnStyle>) {
    if list.iter().all(|(known, _)| known != name) {
        list.push((name.to_owned(), style.cloned().unwrap_or_default()));
    }
}

fn measure(name: &str) -> String {
    format!("MEASURE({0}) AS {0}", quote::identifier(name))
}

/// Returns the keys of `GROUP BY` and `ORDER BY`. The first metric's order ranks the values of the
/// last dimension, unless that is a time or has its own order.
fn keys(groups: &[Column], measures: &[Column]) -> [Vec<String>; 2] {
    let (mut grouped, mut sorted) = (Vec::new(), Vec::new());
    let ranking = measures.first().filter(|(_, style)| !style.order.is_empty());
    for (at, (name, style)) in groups.iter().enumerate() {
        let is_time = name == KNOWN_AT || Grain::by_name(name).is_some();
        if style.order == "listed" {
            let position = quote::identifier(&format!("{name}{ORDER}"));
            grouped.push(position.clone());
            sorted.push(position);
        } else if style.order.is_empty() && !is_time && at + 1 == groups.len() {
            sorted
                .extend(ranking.map(|(_, style)| directed(&(groups.len() + 1).to_string(), style)));
        }
        grouped.push(quote::identifier(name));
        sorted.push(directed(&quote::identifier(name), style));
    }
    [grouped, sorted]
}

fn directed(key: &str, style: &ColumnStyle) -> String {
    format!("{key}{}", if style.order == "desc" { " DESC NULLS LAST" } else { "" })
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

fn statement(args: &Args, model: &str, groups: &[Column], measures: &[Column]) -> String {
    let mut columns: Vec<String> = groups.iter().map(|(name, _)| quote::identifier(name)).collect();
    columns.extend(measures.iter().map(|(name, _)| measure(name)));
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
        let [grouped, sorted] = keys(groups, measures).map(|keys| keys.join(", "));
        clauses.push(format!("GROUP BY {grouped}\nORDER BY {sorted}"));
    }
    clauses.join("\n")
}
