//! What happened to the customers in a comparison.

use std::collections::HashMap;

use chrono::NaiveDate;
use lakewright_api::admin as pb;
use lakewright_metrics::question::{Bound, Period};
use lakewright_proto::Action;
use serde_json::Value;

use super::events::{CONTRACTS, Event};
use super::queries::{any_of, readable};
use super::{DIMENSIONS, REVENUE};
use crate::analysis::result::in_place;
use crate::web::{Context, Result, fmt, url};

/// The events that one sentence names.
const NAMED: usize = 3;

/// The changes to the contracts of the customers that moved a metric.
pub(crate) struct Stories {
    dimension: &'static str,
    /// By the value of that dimension, oldest first.
    events: HashMap<String, Vec<Event>>,
    is_complete: bool,
}

impl Stories {
    /// Returns `None` unless the movers are customers whose contracts the user may read.
    pub async fn of(
        cx: &Context,
        ask: &Bound,
        comparison: &pb::MetricComparison,
        periods: [Period; 2],
    ) -> Result<Option<Self>> {
        let dimension = DIMENSIONS.into_iter().find(|name| comparison.by == [*name]);
        let is_revenue =
            REVENUE.contains(&ask.outline.model.as_str()) && ask.question.known_at.is_empty();
        let Some(dimension) = dimension.filter(|_| is_revenue) else { return Ok(None) };
        let keys: Vec<Value> = comparison
            .contributors
            .iter()
            .filter_map(|group| serde_json::from_str(&group.key_json).ok())
            .collect();
        let customers = Vec::from_iter(keys.iter().filter_map(|key| key[dimension].as_str()));
        if customers.is_empty() || !CONTRACTS.is_among(&readable(cx).await?) {
            return Ok(None);
        }
        let request = pb::GetMetricRequest {
            tenant: cx.tenant(),
            metric: ask.question.metrics[0].clone(),
            ..Default::default()
        };
        let timing =
            cx.admin().get_metric(request).await?.into_inner().metric.unwrap_or_default().timing;
        let during = |from: NaiveDate, to: NaiveDate| format!("day >= '{from}' AND day < '{to}'");
        let [a, b] = periods.map(Period::end);
        // A balance changes between the ends of the periods, and a flow within either of them.
        let days = match timing == "at: last" {
            true => during(a.min(b), a.max(b)),
            false => periods.map(|period| during(period.start(), period.end())).join(" OR "),
        };
        let agreements =
            [vec![any_of(dimension, customers)], ask.conditions()?].concat().join(" AND ");
        let condition = format!(
            "({days}) AND day <= current_date \
             AND reference IN (SELECT agreement_id FROM gold.contract_details WHERE {agreements})"
        );
        // With a filter that contracts cannot apply, the movers have no sentences.
        let Some(result) = in_place(CONTRACTS.read(cx, &condition).await)?.0 else {
            return Ok(Some(Self { dimension, events: HashMap::new(), is_complete: false }));
        };
        let mut events = HashMap::<String, Vec<Event>>::new();
        for row in result.rows.iter().rev() {
            let customer = result.get(row, dimension).unwrap_or_default().to_owned();
            events.entry(customer).or_default().push(Event::new(CONTRACTS.kind, &result, row));
        }
        Ok(Some(Self {
            dimension,
            events,
            is_complete: !result.is_truncated && cx.can(Action::QueryData),
        }))
    }

    /// Returns the address of a customer's page, which ends with the records of a trace.
    pub fn href(&self, customer: &str, trace: &str) -> String {
        let trace = trace.split_once('?').map_or("", |(_, query)| query);
        url("/customers", &[(self.dimension, customer), ("trace", trace)])
    }

    /// Returns a sentence such as "Gateway was cancelled on 3 May 2026."
    pub fn sentence(&self, customer: &str) -> String {
        let Some(events) = self.events.get(customer) else {
            return if self.is_complete { "No contract started, changed or ended." } else { "" }
                .to_owned();
        };
        let earlier = events.len().saturating_sub(NAMED);
        let mut parts = Vec::from_iter(
            events[earlier..].iter().map(|event| format!("{} on {}", event.text, event.date())),
        );
        parts.extend(
            (earlier > 0)
                .then(|| format!("after {}", fmt::plural(earlier as u64, "earlier change"))),
        );
        format!("{}.", parts.join(", "))
    }
}
