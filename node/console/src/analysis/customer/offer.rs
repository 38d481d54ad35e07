//! One private offer.

use askama::Template;
use chrono::NaiveDate;

use super::directory::{Directory, ID, href};
use super::queries::{any_of, readable};
use crate::analysis::look::{DASH, Look};
use crate::analysis::page;
use crate::analysis::result::passport::{HIDDEN, Passport};
use crate::analysis::result::select;
use crate::web::{Context, Error, Response, Result, fmt};

pub(crate) const TABLE: &str = "gold.private_offers";

struct Fact {
    label: &'static str,
    text: String,
}

#[derive(Template)]
#[template(path = "analysis/offer.html")]
struct Offer {
    name: String,
    customer: String,
    /// Empty if the customer has no page, as for most prospects.
    customer_href: String,
    figures: Vec<Fact>,
    facts: Vec<Fact>,
    passport: Passport,
}

pub(crate) async fn show(cx: Context) -> Result<Response> {
    cx.flight()?;
    let missing = || Error::not_found("there is no such offer among those that you may see");
    let tables = readable(&cx).await?;
    if !tables.contains(TABLE) {
        return Err(missing());
    }
    let sql = format!("SELECT * FROM {TABLE} WHERE {}", any_of("offer_id", [cx.param("id")]));
    let offers = select(&cx, &sql, 1).await?;
    let row = offers.rows.first().ok_or_else(missing)?;
    let shown = |column: &str, show: &dyn Fn(&str) -> String| match offers.get(row, column) {
        Some(value) => show(value),
        None if offers.passport.is_masked(column) => HIDDEN.to_owned(),
        None => DASH.to_owned(),
    };
    let text = |column: &str| shown(column, &|value| value.to_owned());
    let date = |column: &str| {
        shown(column, &|value| match value.parse::<NaiveDate>() {
            Ok(day) => day.format("%-d %b %Y").to_string(),
            Err(_) => value.to_owned(),
        })
    };
    let amount = |value: &str| {
        let currency = offers.get(row, "currency").unwrap_or_default();
        format!("{} {currency}", Look::new("", None).or("number").show(value))
    };
    let fact = |label: &'static str, text: String| Fact { label, text };
    let id = offers.get(row, ID).unwrap_or_default();
    let directory = Directory::read(&cx, &tables, &any_of(ID, [id])).await?;
    let body = Offer {
        name: offers.get(row, "offer").unwrap_or(cx.param("id")).to_owned(),
        customer: text("customer_name"),
        customer_href: directory
            .customers
            .first()
            .map(|customer| href(&customer.id))
            .unwrap_or_default(),
        figures: vec![
            fact("Status", shown("offer_status", &fmt::label)),
            fact("Value", shown("offered", &amount)),
            fact("Expires", date("expires_on")),
        ],
        facts: vec![
            fact("Product", text("product")),
            fact("Released", date("released_on")),
            fact("Accepted", date("accepted_on")),
            fact("Offer ID", text("offer_id")),
            fact("Agreement ID", text("agreement_id")),
        ],
        passport: offers.passport.clone(),
    };
    cx.render(page("customers", &body.name).parent("Customers", "/customers"), &body)
}
