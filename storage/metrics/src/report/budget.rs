//! The budget of a metric, and the definition of a block that shows it.
//!
//! A budget is ordinary data: a *cell* of [`TABLE`] plans one metric in one month, either in total
//! or for one *member*, which is a value of a dimension. Users name metrics and dimensions by their
//! names or labels, in any case, so several rows can state one cell. The latest counts.

use lakewright_proto::quote::literal;

use super::Block;
use crate::question::{Field, Measure, OVER_TIME, Outline};
use crate::{Format, Grain};

/// The Silver table of the budgets.
pub const TABLE: &str = "metric_budget";
/// After a metric's name, the columns of its budget, of the excess over that, and of their ratio.
pub const SUFFIXES: [&str; 3] = ["__budget", "__variance", "__variance_ratio"];
/// The key of the row that adds up the others.
pub const TOTAL: &str = "Total";

pub(super) const SHAPE: &str =
    "one metric, no `order` or `omit_zeros`, and in `by` at most month and one other dimension";

/// Returns whether a block has the [`SHAPE`] of a comparison with a budget.
pub(super) fn fits(block: &Block) -> bool {
    let is_month = |name: &String| name == OVER_TIME || name == Grain::Month.name();
    let groups = &block.by[usize::from(block.by.first().is_some_and(is_month))..];
    block.metrics.len() == 1
        && block.order.is_empty()
        && !block.omits_zeros
        && groups.len() <= 1
        && groups.iter().all(|name| name != OVER_TIME && Grain::by_name(name).is_none())
}

/// Returns the heading and the format of a column of such a block.
pub(super) fn field(name: &str, outline: &Outline) -> Field {
    let labelled = |label: &str, field: Field| Field { label: label.to_owned(), ..field };
    match SUFFIXES.map(|suffix| name.strip_suffix(suffix)) {
        [Some(metric), ..] => labelled("Budget", outline.field(metric)),
        [_, Some(metric), _] => labelled("Variance", outline.field(metric)),
        [.., Some(_)] => {
            labelled("Variance %", Field { format: Format::parse("0.0%").ok(), ..Field::default() })
        }
        _ if outline.metric(name).is_some() => labelled("Actual", outline.field(name)),
        _ if name == Grain::Month.name() => {
            Field { null_label: Some(TOTAL.to_owned()), ..outline.field(name) }
        }
        _ => outline.field(name),
    }
}

/// Returns the names, in lower case, by which a row can mean a metric.
pub fn names_of(outline: &Outline, metric: &Measure) -> [String; 3] {
    let name = &metric.name;
    [format!("{}.{name}", outline.model), name.clone(), outline.field(name).label]
        .map(|name| name.to_lowercase())
}

/// Returns the dimension of a metric that a row means.
pub fn dimension_named<'a>(outline: &Outline, metric: &'a Measure, text: &str) -> Option<&'a str> {
    let text = text.trim().to_lowercase();
    let groups = || metric.dimensions.iter().filter(|name| outline.is_group(name));
    let by_label = || groups().find(|name| outline.field(name).label.to_lowercase() == text);
    groups().find(|name| name.to_lowercase() == text).or_else(by_label).map(String::as_str)
}

/// Selects the cells of a metric that meet a condition on `month`. The columns are the month, the
/// dimension and the member, which are empty for a total, and the amount, which is null if it was
/// removed. The row's own `metric`, `dimension` and `dimension_value` follow.
pub fn cells_sql(outline: &Outline, metric: &Measure, condition: &str) -> String {
    let names = names_of(outline, metric).map(|name| literal(&name)).join(", ");
    let mut cases = "WHEN '' THEN ''".to_owned();
    for text in metric.dimensions.iter().map(|name| outline.field(name).label.to_lowercase()) {
        if let Some(name) = dimension_named(outline, metric, &text) {
            cases += &format!(" WHEN {} THEN {}", literal(&text), literal(name));
        }
    }
    format!(
        "SELECT month, name, member, amount, metric, dimension, dimension_value FROM (\
           SELECT month, amount, metric, dimension, dimension_value, _commit_seq AS arrival, \
             CASE lower(trim(coalesce(dimension, ''))) {cases} ELSE lower(trim(dimension)) END AS name, \
             trim(coalesce(dimension_value, '')) AS member \
           FROM silver.{TABLE} WHERE lower(trim(metric)) IN ({names}) AND {condition}) AS cells \
         QUALIFY row_number() OVER (PARTITION BY month, name, lower(member) \
           ORDER BY arrival DESC, amount) = 1 \
         ORDER BY month, name, member"
    )
}
