//! The list of customers with their figures, which is sorted before it is cut into pages.

use std::cmp::Ordering;
use std::collections::HashMap;

use askama::Template;
use chrono::{Datelike as _, NaiveDate};
use lakewright_metrics::question::{Bound, Question};
use lakewright_reports::notes::Notes;

use super::directory::{Customer, Directory, ID, href};
use super::parts::Parts;
use crate::analysis::ask::{Answered, bind, request};
use crate::analysis::look::{DASH, Look};
use crate::analysis::result::ResultSet;
use crate::analysis::result::passport::HIDDEN;
use crate::analysis::{catalog, page};
use crate::web::{Context, PAGE_SIZE, Response, Result, fmt};

/// The value of the parameter `sort` for the customers' names.
const NAME: &str = "name";

enum Reading {
    /// The metric's value in a date range.
    Amount(&'static str),
    /// The first day on which it has a value.
    FirstDay,
}

struct Figure {
    /// Its value of the parameter `sort`.
    key: &'static str,
    label: &'static str,
    metric: &'static str,
    reading: Reading,
}

static FIGURES: [Figure; 3] = [
    Figure { key: "mrr", label: "MRR", metric: super::MRR, reading: Reading::Amount("this_month") },
    Figure {
        key: "receivables",
        label: "Receivables",
        metric: super::RECEIVABLES,
        reading: Reading::Amount(""),
    },
    Figure {
        key: "renewal",
        label: "Next renewal",
        metric: "renewals.upcoming_renewals",
        reading: Reading::FirstDay,
    },
];

struct Cell {
    text: String,
    /// The sort key. Cells without one come last in either order.
    rank: Option<f64>,
}

struct Column {
    figure: &'static Figure,
    /// By customer ID.
    cells: HashMap<String, Cell>,
}

struct Heading {
    label: &'static str,
    href: String,
    /// The value of `aria-sort`.
    order: &'static str,
}

struct Line {
    name: String,
    /// Empty unless another customer has the same name.
    id: String,
    href: String,
    cells: Vec<String>,
}

#[derive(Template)]
#[template(path = "analysis/customers.html")]
struct List<'a> {
    cx: &'a Context,
    count: String,
    headings: Vec<Heading>,
    lines: Vec<Line>,
    next_page: String,
    parts: Parts,
}

pub(super) async fn show(cx: &Context, directory: Directory) -> Result<Response> {
    let mut customers = directory.customers;
    let mut parts = Parts::default();
    if directory.is_truncated {
        let note = "Only the first customers by name are sorted. Enter a name to find another.";
        parts.notes.push(note.to_owned());
    }
    let columns = match customers.is_empty() {
        true => Vec::new(),
        false => Box::pin(columns(cx, &mut parts)).await?,
    };
    let sorted = match cx.param("sort") {
        "" => columns.first(),
        key => columns.iter().find(|column| column.figure.key == key),
    };
    let is_amount = |figure: &Figure| matches!(figure.reading, Reading::Amount(_));
    let descends = match cx.param("order") {
        "" => sorted.is_some_and(|column| is_amount(column.figure)),
        order => order == "desc",
    };
    sort(&mut customers, sorted, descends);
    let heading = |key: &str, label: &'static str, first_descends: bool| {
        let is_sorted = sorted.map_or(NAME, |column| column.figure.key) == key;
        let next_descends = if is_sorted { !descends } else { first_descends };
        Heading {
            label,
            href: cx.link(&[("sort", key), ("order", if next_descends { "desc" } else { "asc" })]),
            order: match (is_sorted, descends) {
                (false, _) => "none",
                (true, true) => "descending",
                (true, false) => "ascending",
            },
        }
    };
    let mut headings = vec![heading(NAME, "Customer", false)];
    let figures = columns.iter().map(|column| column.figure);
    headings.extend(figures.map(|figure| heading(figure.key, figure.label, is_amount(figure))));
    let start = cx.param("page").parse::<usize>().unwrap_or_default().min(customers.len());
    let end = customers.len().min(start + PAGE_SIZE as usize);
    let line = |customer: &Customer| {
        let is_ambiguous = customers.iter().filter(|other| other.name == customer.name).count() > 1;
        let text = |column: &Column| {
            column.cells.get(&customer.id).map_or(DASH, |cell| &cell.text).to_owned()
        };
        Line {
            name: customer.name.clone(),
            id: if is_ambiguous { customer.id.clone() } else { String::new() },
            href: href(&customer.id),
            cells: columns.iter().map(text).collect(),
        }
    };
    let body = List {
        cx,
        count: fmt::plural(customers.len() as u64, "customer"),
        headings,
        lines: customers[start..end].iter().map(line).collect(),
        next_page: if end < customers.len() { end.to_string() } else { String::new() },
        parts,
    };
    cx.render(page("customers", "Customers"), &body)
}

/// Sorts customers that are in the order of their names, which then breaks ties.
fn sort(customers: &mut [Customer], by: Option<&Column>, descends: bool) {
    let Some(column) = by else {
        if descends {
            customers.reverse();
        }
        return;
    };
    let rank = |customer: &Customer| column.cells.get(&customer.id).and_then(|cell| cell.rank);
    let is_empty = |customer: &Customer| !column.cells.contains_key(&customer.id);
    customers.sort_by(|a, b| match (rank(a), rank(b)) {
        (Some(a), Some(b)) if descends => b.total_cmp(&a),
        (Some(a), Some(b)) => a.total_cmp(&b),
        (Some(_), None) => Ordering::Less,
        (None, Some(_)) => Ordering::Greater,
        (None, None) => is_empty(a).cmp(&is_empty(b)),
    });
}

/// Reads the figures whose metrics the user may group by customer.
async fn columns(cx: &Context, parts: &mut Parts) -> Result<Vec<Column>> {
    let defined = catalog::metrics(cx).await?.metrics;
    let mut columns = Vec::new();
    for figure in &FIGURES {
        if defined.iter().all(|metric| format!("{}.{}", metric.model, metric.name) != figure.metric)
        {
            continue;
        }
        let question = Question::of([figure.metric]).grouped_by(ID);
        let question = match figure.reading {
            Reading::Amount(range) => question.during(range),
            Reading::FirstDay => question.grouped_by("day"),
        };
        let ask = bind(cx, question).await?;
        if ask.statement().is_err() {
            continue;
        }
        let mut notes = Notes::default();
        let answered = Box::pin(request(cx, &ask)).await.map(|answered: Answered| {
            notes = answered.notes;
            answered.result
        });
        let Some(result) = parts.admit(figure.label, answered)? else { continue };
        if result.is_truncated {
            parts.notes.push(format!("{} is not shown: it has too many rows.", figure.label));
            continue;
        }
        let cells = match figure.reading {
            Reading::Amount(_) => amounts(&ask, &result, &notes),
            Reading::FirstDay => first_days(&result),
        };
        columns.push(Column { figure, cells });
    }
    Ok(columns)
}

/// Returns each customer's amount, or its parts by currency if a rate is lacking.
fn amounts(ask: &Bound, result: &ResultSet, notes: &Notes) -> HashMap<String, Cell> {
    let metric = &ask.metrics[0];
    let look = Look::of(ask, &metric.name);
    let mut cells = HashMap::new();
    for row in &result.rows {
        let [Some(id), value, omitted] = row.as_slice() else { continue };
        let rank = value.as_deref().and_then(|text| text.parse::<f64>().ok());
        let rank = rank.filter(|amount| *amount != 0.0);
        let mut terms =
            Vec::from_iter(notes.omissions.iter().filter_map(|all| all.show(&metric.name, row)));
        if result.passport.is_masked(&metric.name) {
            terms = vec![HIDDEN.to_owned()];
        } else if terms.is_empty() && omitted.as_deref().is_some_and(|rows| rows != "0") {
            terms.push("unknown".to_owned());
        }
        if let Some(value) = value.as_deref().filter(|_| rank.is_some()) {
            terms.insert(0, look.show(value));
        }
        if !terms.is_empty() {
            cells.insert(id.clone(), Cell { text: terms.join(" + "), rank });
        }
    }
    cells
}

/// Reads rows that are in the order of their customers and days.
fn first_days(result: &ResultSet) -> HashMap<String, Cell> {
    let mut cells = HashMap::new();
    for row in &result.rows {
        let day = row[1].as_deref().and_then(|text| text.parse::<NaiveDate>().ok());
        let (Some(id), Some(day)) = (&row[0], day) else { continue };
        cells.entry(id.clone()).or_insert_with(|| Cell {
            text: day.format("%-d %b %Y").to_string(),
            rank: Some(f64::from(day.num_days_from_ce())),
        });
    }
    cells
}
