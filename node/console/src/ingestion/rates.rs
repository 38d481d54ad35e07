//! Exchange rates: entered, uploaded, or followed from the European Central Bank.

use askama::Template;
use axum::body::{Body, to_bytes};
use axum::http::HeaderMap;
use lakewright_api::admin as pb;
use lakewright_proto::Action;

use super::multipart::Multipart;
use super::view;
use crate::web::{Context, Error, Form, Response, Result, url};

const MAX_FILE_BYTES: usize = 256 << 10;

struct Currency {
    code: String,
    is_followed: bool,
    /// Newest first.
    rates: Vec<pb::ExchangeRate>,
}

#[derive(Template)]
#[template(path = "ingestion/packs/rates.html")]
struct Rates<'a> {
    cx: &'a Context,
    sheet: pb::ConfigureRatesResponse,
    currencies: Vec<Currency>,
    /// The first currency that the link to this page names.
    wanted: &'a str,
    /// The query string that selects the pack.
    query: String,
}

fn request(cx: &Context) -> pb::ConfigureRatesRequest {
    let pack = cx.param("pack").to_owned();
    pb::ConfigureRatesRequest { tenant: cx.tenant(), pack, ..Default::default() }
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    let sheet = cx.admin().configure_rates(request(&cx)).await?.into_inner();
    let currency = |rates: &[pb::ExchangeRate]| Currency {
        code: rates[0].currency.clone(),
        is_followed: sheet.followed.contains(&rates[0].currency),
        rates: rates.iter().rev().cloned().collect(),
    };
    let currencies = sheet.rates.chunk_by(|a, b| a.currency == b.currency).map(currency).collect();
    let wanted = cx.param("currency").split(',').next().unwrap_or_default();
    let query = url("", &[("pack", sheet.pack.as_str())]);
    let page = match cx.can(Action::ReadPacks) {
        true => view::page("packs", "Exchange rates").parent("Packs", "/packs"),
        false => view::page("close", "Exchange rates").parent("Month end", "/close"),
    };
    cx.render(page, &Rates { cx: &cx, sheet, currencies, wanted, query })
}

pub(super) async fn act(cx: Context, form: Form) -> Result<Response> {
    let [currency, valid_from, rate] =
        ["currency", "from", "rate"].map(|name| form.get(name).to_owned());
    let rate = pb::ExchangeRate { currency: currency.clone(), valid_from, rate };
    let mut change = request(&cx);
    match form.get("action") {
        "follow" => {
            let codes = currency.split([',', ' ']).filter(|code| !code.is_empty());
            change.follow = codes.map(str::to_owned).collect();
        }
        "unfollow" => change.unfollow.push(currency),
        "remove" => {
            change.unfollow.extend(rate.valid_from.is_empty().then_some(currency));
            change.remove.push(rate);
        }
        _ => change.set.push(rate),
    }
    save(&cx, change).await
}

pub(super) async fn upload(cx: Context, headers: HeaderMap, body: Body) -> Result<Response> {
    if !cx.can(Action::ChangeRates) {
        return Err(Error::denied("your role cannot change exchange rates"));
    }
    let body = to_bytes(body, MAX_FILE_BYTES).await.map_err(|_| {
        Error::invalid(format!("a file of rates can have at most {} KiB", MAX_FILE_BYTES >> 10))
    })?;
    let kind = headers.get("content-type").and_then(|v| v.to_str().ok()).unwrap_or_default();
    let mut form = Multipart::new(kind, Body::from(body))?;
    let mut change = request(&cx);
    if form.next_file().await?.is_none() || form.copy(&mut change.csv).await? == 0 {
        return Err(Error::invalid("the file has no rates"));
    }
    save(&cx, change).await
}

async fn save(cx: &Context, change: pb::ConfigureRatesRequest) -> Result<Response> {
    let pack = cx.admin().configure_rates(change).await?.into_inner().pack;
    let notice = "Saved. Figures use these rates after their next refresh.";
    Ok(cx.redirect(&url("/rates", &[("pack", pack.as_str())]), notice))
}
