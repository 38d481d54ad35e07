//! Reads the outline of a model from the definitions that the admin API returns.

use lakewright_api::admin as pb;
use lakewright_metrics::question::{Measure, Outline};
use lakewright_metrics::{Calendar, Customer, Format, Order, Style};

fn unless_empty(text: String) -> Option<String> {
    Some(text).filter(|text| !text.is_empty())
}

/// Returns the outline of a model that has these metrics.
pub fn outline(model: pb::MetricModel, metrics: Vec<pb::Metric>) -> Outline {
    let measure = |metric: pb::Metric| Measure {
        is_balance: metric.timing == "at: last",
        name: metric.name,
        style: metric.style.map(style).unwrap_or_default(),
        is_hidden: metric.hidden,
        default_by: metric.default_by,
        missing_reason: unless_empty(metric.missing_reason),
        aggregate: metric.aggregate,
        dimensions: metric.dimensions,
        unconverted_dimensions: metric.unconverted_dimensions,
        needs_rates: metric.needs_rates,
        is_additive: metric.additive,
    };
    let key = unless_empty(model.customer_key);
    Outline {
        customer: unless_empty(model.customer_name).map(|name| Customer { name, key }),
        model: model.name,
        calendar: Calendar { zone: model.zone, fiscal_year_starts: model.fiscal_year_starts },
        time: unless_empty(model.time),
        styles: model
            .dimensions
            .into_iter()
            .filter_map(|d| Some((d.name, style(d.style?))))
            .collect(),
        metrics: metrics.into_iter().map(measure).collect(),
    }
}

fn style(style: pb::ColumnStyle) -> Style {
    let orders = [Order::Ascending, Order::Descending, Order::Listed(style.values)];
    Style {
        label: unless_empty(style.label),
        null_label: unless_empty(style.null_label),
        format: Format::parse(&style.format).ok(),
        order: orders.into_iter().find(|order| order.name() == style.order),
    }
}
