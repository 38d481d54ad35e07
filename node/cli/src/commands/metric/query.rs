//! `lakewright metric query`: prints the answer to a question.

use lakewright_api::admin as pb;
use lakewright_metrics::MISSING;
use lakewright_metrics::question::{Bound, Question, Sort};
use lakewright_proto::Error;
use lakewright_reports::rows::Passport;
use lakewright_reports::wire::{decode_notes, decode_rows, encode_question};
use serde_json::json;

use crate::Context;
use crate::client::explain;
use crate::commands::sql;
use crate::output::Format;
use crate::output::sql::Printer;

#[derive(Debug, clap::Args)]
pub(crate) struct Args {
    /// Metrics of one model, each as METRIC or MODEL.METRIC.
    #[arg(required = true, value_delimiter = ',', value_name = "METRIC")]
    metrics: Vec<String>,
    /// Dimensions to group by, separated by commas.
    #[arg(long, alias = "group-by", value_delimiter = ',', value_name = "DIMENSION")]
    by: Vec<String>,
    /// Keep the rows with a value, or with null if it is omitted. Repeat to allow several values.
    #[arg(long = "filter", value_name = "DIMENSION=VALUE")]
    filters: Vec<String>,
    /// A period such as 2026-03, 2026-Q1, 2026-01..2026-06, last_month or next_90_days.
    #[arg(long)]
    period: Option<String>,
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
    let metrics = args.metrics.iter().map(|name| name.trim().trim_end_matches(MISSING));
    let question = Question {
        by: args.by,
        conditions: args.conditions,
        known_at: args.known_at,
        ..Question::of(metrics)
    };
    let ask =
        super::bind(ctx, question.filtered(args.filters).during(&args.period.unwrap_or_default()))
            .await?;
    let measures = printed(&ask, &args.metrics, args.missing);
    if args.sql {
        let query = ask.select(&measures, Sort::Defined)?;
        return ctx.out.summary(&query, &json!({ "sql": query }));
    }
    let styled = ask.question.by.iter().chain(&measures).filter(|_| !args.raw);
    let styles = styled.map(|name| ask.outline.style(name)).collect();
    if !ctx.tenant().is_empty() {
        Box::pin(sql::connect_to_tenant(ctx)).await?;
    }
    let max_rows = if ctx.out.format() == Format::Table { args.max_rows } else { usize::MAX };
    let request = pb::AnswerQuestionRequest {
        tenant: ctx.tenant(),
        order: pb::AnswerOrder::Defined.into(),
        // The printer reports the limit when it gets a further row.
        max_rows: u32::try_from(max_rows.saturating_add(1)).unwrap_or_default(),
        ..encode_question(&ask.question)
    };
    let response = ctx.admin_transport().await?.admin().answer_question(request).await;
    let mut response = response.map_err(|s| explain(&s))?.into_inner();
    let first = response.message().await.map_err(|s| explain(&s))?.unwrap_or_default();
    let passport = Passport::parse(first.passport_json)?;
    ctx.out.hint(&ask.words());
    passport.notices.iter().for_each(|notice| ctx.out.notice(notice));
    let shown = |ipc: &[u8]| -> Result<_, Error> {
        let batch = decode_rows(ipc)?;
        let names = ask.question.by.iter().chain(&measures);
        let positions = names.map(|name| batch.schema_ref().index_of(name));
        let projected = positions.collect::<Result<Vec<_>, _>>().and_then(|at| batch.project(&at));
        projected.map_err(|e| sql::explain_flight(&e.into()))
    };
    let mut printer =
        Printer::new(ctx.out, max_rows).with_styles(styles).with_masked(passport.masked);
    printer.schema(&shown(&first.rows)?)?;
    let mut last = pb::Answer::default();
    while let Some(message) = response.message().await.map_err(|s| explain(&s))? {
        if message.rows.is_empty() {
            last = message;
        } else {
            printer.write(&shown(&message.rows)?)?;
        }
    }
    printer.finish()?;
    decode_notes(Some(&ask), last).sentences().iter().for_each(|note| ctx.out.notice(note));
    Ok(())
}

/// Returns the metrics and the counts of omitted rows that the arguments ask for.
fn printed(ask: &Bound, names: &[String], with_missing: bool) -> Vec<String> {
    let mut measures = Vec::new();
    for name in names.iter().map(|name| name.trim()) {
        let Some(metric) = ask.outline.metric(name.trim_end_matches(MISSING)) else { continue };
        if !name.ends_with(MISSING) {
            add(&mut measures, metric.name.clone());
        }
        if name.ends_with(MISSING) || with_missing {
            add(&mut measures, metric.missing());
        }
    }
    measures
}

fn add(list: &mut Vec<String>, name: String) {
    if !list.contains(&name) {
        list.push(name);
    }
}
