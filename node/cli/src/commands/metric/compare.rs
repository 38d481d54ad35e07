//! `lakewright metric compare`.

use lakewright_console::compare_question;
use lakewright_metrics::question::{Comparison, Question};
use lakewright_proto::Error;
use serde_json::json;

use crate::Context;
use crate::client::explain;
use crate::output::{Format, derived};

#[derive(Debug, clap::Args)]
pub(crate) struct Args {
    /// Metric name, optionally qualified by its model.
    metric: String,
    /// The base period. Defaults to the period before --to.
    #[arg(long, value_name = "PERIOD")]
    from: Option<String>,
    /// The period to explain, such as 2026-03, 2026-Q1, 2026 or 2026-01..2026-06.
    #[arg(long, value_name = "PERIOD")]
    to: String,
    /// Dimensions that identify a contributor, separated by commas. Defaults to the metric's first.
    #[arg(long, value_delimiter = ',', value_name = "DIMENSION")]
    by: Vec<String>,
    /// SQL condition on the metric's dimensions. Can be repeated.
    #[arg(long = "where", value_name = "CONDITION")]
    conditions: Vec<String>,
    /// Keep the rows with a value, or with null if it is omitted. Repeat to allow several values.
    #[arg(long = "filter", value_name = "DIMENSION=VALUE")]
    filters: Vec<String>,
    /// Maximum contributors. The others are added up in one line.
    #[arg(long, default_value_t = 10, value_parser = clap::value_parser!(u32).range(1..))]
    limit: u32,
}

pub(super) async fn run(ctx: &Context, args: Args) -> Result<(), Error> {
    let Args { metric, from, to, by, conditions, filters, limit } = args;
    let comparison = Some(Comparison { from: from.unwrap_or_default(), to });
    let question = Question { by, conditions, comparison, ..Question::of([metric]) };
    let mut ask = super::bind(ctx, question.filtered(filters)).await?;
    let admin = ctx.admin_transport().await?.admin();
    let comparison =
        compare_question(admin, ctx.tenant(), &mut ask, limit).await.map_err(|s| explain(&s))?;
    ctx.out.hint(&ask.words());
    comparison.notices.iter().for_each(|notice| ctx.out.notice(notice));
    if ctx.out.format() == Format::Json {
        return ctx.out.json(&derived::json(&comparison));
    }
    let mut rows = derived::rows(&comparison.contributors);
    for row in &mut rows {
        let null =
            |name: &String| if comparison.masked.contains(name) { "(hidden)" } else { "(null)" };
        let values =
            comparison.by.iter().map(|name| row["key"][name].as_str().unwrap_or(null(name)));
        let key = values.collect::<Vec<_>>().join(", ");
        row["key"] = key.into();
    }
    if comparison.other_groups > 0 {
        rows.push(json!({ "key": format!("({} other)", comparison.other_groups), "contribution": comparison.other }));
    }
    if comparison.unattributed.parse() != Ok(0.0_f64) {
        rows.push(json!({ "key": "(unattributed)", "contribution": comparison.unattributed }));
    }
    if ctx.out.format() == Format::Table {
        ctx.out.line(&format!(
            "{} from {} to {}",
            comparison.metric, comparison.from_condition, comparison.to_condition
        ))?;
        rows.push(json!({
            "key": "(total)", "before": comparison.before, "after": comparison.after,
            "contribution": comparison.change,
        }));
    }
    let group = comparison.by.join(", ").to_uppercase();
    let columns = [
        (group.as_str(), "key"),
        ("BEFORE", "before"),
        ("AFTER", "after"),
        ("CONTRIBUTION", "contribution"),
    ];
    ctx.out.list(&rows, &columns, "")
}
