//! Customers: their list, the figures and timeline of each, and their offers.

mod closed_deals;
mod directory;
mod events;
pub(super) mod invoice;
mod list;
pub(super) mod lookup;
pub(super) mod movers;
pub(super) mod offer;
mod open_invoices;
mod parts;
mod queries;

use std::cmp::Reverse;
use std::collections::BTreeSet;

use askama::Template;
use lakewright_metrics::question::Question;

use self::directory::{Directory, containing};
use self::events::{Event, INVOICE, SOURCES};
use self::parts::Parts;
use super::ask::{answer, bind};
use super::look::Look;
use super::{Link, explore, page};
use crate::web::{Context, Error, Response, Result};
use queries::{any_of, readable};

/// The dimensions that select a customer, which are also parameters of the page.
const DIMENSIONS: [&str; 2] = [directory::ID, "customer_name"];
/// The built-in models whose changes follow from those of contracts.
const REVENUE: [&str; 3] = ["revenue", "contracts", "booking_entries"];
const MRR: &str = "revenue.mrr";
const RECEIVABLES: &str = "receivables.outstanding";
/// The metrics at the top of the page, each with its date range.
const FIGURES: [(&str, &str); 4] = [
    (MRR, "this_month"),
    ("settlement.invoiced", ""),
    ("settlement.paid_out", ""),
    (RECEIVABLES, ""),
];

struct Figure {
    label: String,
    value: Link,
}

#[derive(Default, Template)]
#[template(path = "analysis/customer.html")]
struct Overview {
    name: String,
    id: String,
    figures: Vec<Figure>,
    chart: String,
    events: Vec<Event>,
    parts: Parts,
    /// The query string of a trace.
    trace: String,
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    cx.flight()?;
    let tables = readable(&cx).await?;
    let chosen = DIMENSIONS.into_iter().find(|name| !cx.param(name).is_empty());
    let condition = match chosen {
        Some(name) => any_of(name, [cx.param(name)]),
        None => containing(&DIMENSIONS, cx.param("q")),
    };
    let directory = Directory::read(&cx, &tables, &condition).await?;
    match (directory.customers.as_slice(), chosen) {
        ([], Some(_)) => {
            Err(Error::not_found("there is no such customer among those that you may see"))
        }
        ([only], Some(_)) => {
            let mut body = Overview {
                name: only.name.clone(),
                id: only.id.clone(),
                trace: cx.param("trace").to_owned(),
                ..Overview::default()
            };
            Box::pin(body.add_events(&cx, &tables)).await?;
            Box::pin(body.add_figures(&cx)).await?;
            cx.render(page("customers", &body.name).parent("Customers", "/customers"), &body)
        }
        _ => Box::pin(list::show(&cx, directory)).await,
    }
}

impl Overview {
    async fn add_events(&mut self, cx: &Context, tables: &BTreeSet<String>) -> Result<()> {
        let condition = any_of(DIMENSIONS[0], [self.id.as_str()]);
        for source in &SOURCES {
            if !source.is_among(tables) {
                continue;
            }
            let result = source.read(cx, &condition).await;
            let Some(result) = self.parts.admit(source.kind, result)? else { continue };
            if result.is_truncated {
                self.parts.notes.push(format!(
                    "{}: only the newest {} entries are listed.",
                    source.kind,
                    result.rows.len()
                ));
            }
            self.events.extend(result.rows.iter().map(|row| Event::new(source.kind, &result, row)));
        }
        let has_deals = self.events.iter().any(|event| event.kind == events::OPPORTUNITY);
        if has_deals && tables.contains(closed_deals::TABLE) {
            match closed_deals::read(cx, &self.events).await {
                Ok(closed) => closed_deals::date(&mut self.events, &closed),
                failed => drop(self.parts.admit("The day of a launch", failed)?),
            }
        }
        self.events.sort_by_key(|event| Reverse(event.day));
        if tables.contains(open_invoices::TABLE) {
            let open = open_invoices::read(cx, &condition).await;
            let open = self.parts.admit("The status of invoices", open)?;
            let statuses = open.as_ref().map(open_invoices::statuses).unwrap_or_default();
            for event in self.events.iter_mut().filter(|event| event.kind == INVOICE) {
                event.status = statuses.get(event.reference.as_str()).cloned().unwrap_or_default();
            }
        }
        Ok(())
    }

    async fn add_figures(&mut self, cx: &Context) -> Result<()> {
        let defined = super::catalog::metrics(cx).await?.metrics;
        for (metric, range) in FIGURES {
            if defined
                .iter()
                .all(|definition| format!("{}.{}", definition.model, definition.name) != metric)
            {
                continue;
            }
            let ask =
                bind(cx, Question::of([metric]).only(DIMENSIONS[0], Some(&self.id)).during(range))
                    .await?;
            let look = Look::of(&ask, &ask.metrics[0].name);
            let result = answer(cx, &ask).await;
            let Some(result) = self.parts.admit(&look.label, result)? else { continue };
            let value = result.rows.first().and_then(|row| row[0].as_deref());
            let parts =
                result.passport.omissions.iter().find_map(|omission| omission.total.clone());
            let text = value.map(|value| look.show(value)).or(parts);
            let text = text.unwrap_or_else(|| "–".to_owned());
            self.parts.passport.omissions.extend(result.passport.omissions);
            self.figures.push(Figure {
                label: look.label,
                value: Link { text, href: ask.question.address() },
            });
            if metric == MRR {
                let ask = ask.with(|question| question.during("").grouped_by("month"))?;
                let months = answer(cx, &ask).await?;
                if months.rows.iter().any(|row| row[1].is_some()) {
                    self.chart = Box::pin(explore::chart(cx, &ask, &months, 0)).await?.html;
                }
            }
        }
        Ok(())
    }
}
