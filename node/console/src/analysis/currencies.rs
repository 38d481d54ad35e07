//! Finds the currencies that a tenant's records use and for which it has no exchange rate.

use std::collections::BTreeSet;

use lakewright_api::admin as pb;
use lakewright_proto::boxed;
use lakewright_proto::quote::identifier;

use super::result::{Query, Row};
use crate::web::{Admin, Flight};

/// The most columns that are read, and the most currencies that are returned.
const LIMIT: usize = 100;
const COLUMNS: &str = "SELECT table_name, column_name FROM information_schema.columns \
    WHERE table_schema = 'silver' AND strpos(table_name, '__') = 0 \
    AND (column_name LIKE '%currency' OR column_name = 'currency_code') ORDER BY 1, 2";

/// Returns the codes in order. This only prompts an offer, so a failure yields none.
#[boxed]
pub async fn currencies_without_rates(admin: Admin, flight: Flight, tenant: String) -> Vec<String> {
    find(admin, flight, tenant).await.unwrap_or_default()
}

async fn find(mut admin: Admin, flight: Flight, tenant: String) -> Option<Vec<String>> {
    let request = pb::ConfigureRatesRequest { tenant, ..Default::default() };
    let sheet = admin.configure_rates(request).await.ok()?.into_inner();
    if sheet.pack.is_empty() {
        return None;
    }
    let select = |row: &Row| {
        let table = identifier(row[0].as_deref()?);
        let column = identifier(row[1].as_deref()?);
        Some(format!("SELECT DISTINCT upper(CAST({column} AS TEXT)) FROM silver.{table}"))
    };
    let columns = rows(flight.clone(), COLUMNS).await?;
    let selects = Vec::from_iter(columns.iter().filter_map(select));
    if selects.is_empty() {
        return None;
    }
    let code_rows = rows(flight, &selects.join(" UNION ")).await?;
    let mut codes = BTreeSet::from_iter(code_rows.into_iter().flatten().flatten());
    codes.retain(|code| {
        let is_code = code.len() == 3 && code.bytes().all(|c| c.is_ascii_uppercase());
        is_code && *code != sheet.base && sheet.rates.iter().all(|rate| rate.currency != *code)
    });
    Some(Vec::from_iter(codes))
}

async fn rows(flight: Flight, sql: &str) -> Option<Vec<Row>> {
    Some(Query::plan(flight, sql).await.ok()?.fetch(LIMIT).await.ok()?.rows)
}
