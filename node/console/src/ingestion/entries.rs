//! The records that finance enters itself, in a form or from a template: direct sales, manual
//! entries, account numbers, budgets and overrides.

use askama::Template;
use axum::body::{Body, to_bytes};
use axum::http::HeaderMap;
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::IntoResponse as _;
use lakewright_api::admin as pb;
use lakewright_metrics::report::budget::TABLE as BUDGET;
use lakewright_proto::Action;
use lakewright_proto::quote::identifier;
use serde_json::{Map, Value};
use tonic::Code;

use super::multipart::Multipart;
use super::{loader, view};
use crate::analysis::catalog;
use crate::web::{Context, Error, Form, Response, Result, fmt, optional, url};

const MAX_FILE_BYTES: usize = 16 << 20;
const SHOWN_ROWS: usize = 50;
/// The columns that a load fills itself.
const COMPUTED: [&str; 7] = [
    "author",
    "belongs_to",
    "amount_unit",
    "fee_unit",
    "monthly_fee_unit",
    "tax_unit",
    "value_unit",
];
/// The key of a manual entry. The form generates it, so that sending it twice posts once.
const ENTRY_ID: &str = "entry_id";

/// A table of a built-in pack.
struct Sheet {
    table: &'static str,
    title: &'static str,
    description: &'static str,
    required: &'static [&'static str],
}

static SHEETS: [Sheet; 9] = [
    Sheet {
        table: "manual_entry",
        title: "Manual entries",
        description: "An entry debits one account and credits another, in USD. One that is dated in a \
            closed month is posted in the first open month. You are recorded as its author.",
        required: &["entry_id", "day", "debit_account", "credit_account", "amount", "reason"],
    },
    Sheet {
        table: "account_mapping",
        title: "Account numbers",
        description: "The journal uses these numbers. A change that applies to a closed month is \
            posted as a correction, so give a new number its first day.",
        required: &["account", "account_number"],
    },
    Sheet {
        table: "direct_contract",
        title: "Contracts",
        description: "Contracts that are not sold through AWS Marketplace.",
        required: &["contract_id", "customer_id", "start_date"],
    },
    Sheet {
        table: "direct_invoice",
        title: "Invoices",
        description: "Invoices, credit memos and write-offs that you issue yourself.",
        required: &["invoice_id", "invoice_date", "amount"],
    },
    Sheet {
        table: "direct_payment",
        title: "Payments",
        description: "Payments of the invoices that you issue yourself.",
        required: &["payment_id", "invoice_id", "paid_on", "amount"],
    },
    Sheet {
        table: BUDGET,
        title: "Budget",
        description: "A row plans one metric in one month, in total or for one value of a dimension.",
        required: &["metric", "month"],
    },
    Sheet {
        table: "listing_fee_rate",
        title: "Fee rates",
        description: "Your own rates of AWS's listing fee, against which its fees are checked.",
        required: &["kind", "valid_from", "percent"],
    },
    Sheet {
        table: "fee_override",
        title: "Fee overrides",
        description: "What you know about the listing fee of one agreement.",
        required: &["agreement_id"],
    },
    Sheet {
        table: "deal_override",
        title: "Deal overrides",
        description: "Links a deal with its agreement, or accepts a difference between them.",
        required: &["record_id"],
    },
];

/// A column as a field of the form.
struct Input {
    name: String,
    hint: String,
    /// The `type` of its element.
    kind: &'static str,
    value: String,
    is_required: bool,
    /// The values to choose from, each with its label.
    choices: Vec<(String, String)>,
}

#[derive(Template)]
#[template(path = "ingestion/entries.html")]
struct Entries<'a> {
    sheet: &'a Sheet,
    /// Those whose tables the user can see.
    sheets: Vec<&'a Sheet>,
    inputs: Vec<Input>,
    headings: Vec<String>,
    rows: Vec<Vec<String>>,
}

fn sheet(cx: &Context) -> Result<&'static Sheet> {
    if !cx.can(Action::LoadRecords) {
        return Err(Error::denied(
            "entering records requires the role operator, or LOAD on their table",
        ));
    }
    let name = cx.param("table");
    let sheet = SHEETS.iter().find(|sheet| sheet.table == name || name.is_empty());
    sheet.ok_or_else(|| Error::not_found(format!("table {name:?} has no template")))
}

fn is_entered(column: &pb::Column) -> bool {
    !COMPUTED.contains(&column.name.as_str())
}

/// Returns whether the tenant has the tables for direct sales, and the user can see them.
pub(super) async fn takes_direct_sales(cx: &Context) -> Result<bool> {
    let table = "silver.direct_contract".to_owned();
    let request = pb::DescribeTableRequest { tenant: cx.tenant(), table };
    Ok(optional(cx.admin().describe_table(request).await)?.is_some())
}

/// Returns the table's own columns.
async fn columns(cx: &Context, sheet: &Sheet) -> Result<Vec<pb::Column>> {
    let table = format!("silver.{}", sheet.table);
    let missing = format!("table {table} is not shared with you, or its pack is not pinned");
    let request = pb::DescribeTableRequest { tenant: cx.tenant(), table };
    let described = optional(cx.admin().describe_table(request).await)?;
    let mut columns = described.ok_or_else(|| Error::not_found(missing))?.columns;
    columns.retain(|column| !column.system);
    Ok(columns)
}

/// Returns the rows of a query, or none if the user cannot run it.
async fn rows_if_readable(cx: &Context, sql: String, limit: usize) -> Result<Vec<Vec<String>>> {
    match cx.sql_text(sql, limit).await {
        Ok(rows) => {
            let filled =
                |row: Vec<Option<String>>| row.into_iter().map(Option::unwrap_or_default).collect();
            Ok(rows.into_iter().map(filled).collect())
        }
        Err(e)
            if matches!(
                e.code,
                Code::PermissionDenied | Code::InvalidArgument | Code::NotFound
            ) =>
        {
            Ok(Vec::new())
        }
        Err(e) => Err(e),
    }
}

fn input(sheet: &Sheet, column: &pb::Column, accounts: &[Vec<String>]) -> Input {
    let name = column.name.as_str();
    let is_generated = name == ENTRY_ID;
    let value = match is_generated {
        true => format!("M-{:012X}", rand::random::<u64>() >> 16),
        false => String::new(),
    };
    let choice = |value: &str, label: &str| (value.to_owned(), label.to_owned());
    let choices = match (name, column.r#type.as_str()) {
        ("debit_account" | "credit_account", _) => {
            accounts.iter().map(|account| choice(&account[0], &account[1])).collect()
        }
        (_, "Boolean") => vec![choice("true", "Yes"), choice("false", "No")],
        _ => Vec::new(),
    };
    let kind = match column.r#type.as_str() {
        _ if is_generated => "hidden",
        "Date32" => "date",
        other if other.starts_with("Decimal") || other.starts_with("Int") => "number",
        _ => "text",
    };
    Input {
        name: name.to_owned(),
        hint: column.description.clone(),
        kind,
        value,
        is_required: sheet.required.contains(&name),
        choices,
    }
}

async fn render(cx: &Context, sheet: &Sheet) -> Result<Response> {
    let columns = columns(cx, sheet).await?;
    let sql = "SELECT account, concat_ws(' ', max(nullif(account_number, account)), \
               min(account_name)) FROM gold.journal_accounts GROUP BY 1 ORDER BY min(position), 1";
    let accounts = rows_if_readable(cx, sql.to_owned(), 1_000).await?;
    let entered = columns.iter().filter(|column| is_entered(column));
    let mut inputs = Vec::from_iter(entered.map(|column| input(sheet, column, &accounts)));
    for input in inputs.iter_mut().filter(|input| input.name == "account") {
        let account_names =
            Vec::from_iter(accounts.iter().map(|account| account[0].as_str())).join(", ");
        input.hint = format!("A new name, or one of {account_names}");
    }
    let names = Vec::from_iter(columns.iter().map(|column| identifier(&column.name))).join(", ");
    let sql = format!(
        "SELECT {names} FROM silver.{} ORDER BY _ingested_at DESC, 1 LIMIT {SHOWN_ROWS}",
        sheet.table
    );
    let rows = rows_if_readable(cx, sql, SHOWN_ROWS).await?;
    let headings = columns.iter().map(|column| fmt::label(&column.name)).collect();
    let mut page = view::page("close", sheet.title);
    if cx.can(Action::CloseMonths) {
        page = page.parent("Month end", "/close");
    }
    let tables = catalog::tables(cx, pb::Layer::Silver).await?;
    let is_listed = |other: &&Sheet| tables.iter().any(|table| table.name == other.table);
    let sheets = SHEETS.iter().filter(is_listed).collect();
    cx.render(page, &Entries { sheet, sheets, inputs, headings, rows })
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    Box::pin(render(&cx, sheet(&cx)?)).await
}

pub(super) async fn template(cx: Context) -> Result<Response> {
    let sheet = sheet(&cx)?;
    let entered = columns(&cx, sheet).await?.into_iter().filter(is_entered);
    let header = Vec::from_iter(entered.map(|column| column.name)).join(",");
    let disposition = format!("attachment; filename=\"{}.csv\"", sheet.table);
    let headers =
        [(CONTENT_TYPE, "text/csv; charset=utf-8".to_owned()), (CONTENT_DISPOSITION, disposition)];
    Ok((headers, format!("{header}\r\n")).into_response())
}

pub(super) async fn add(cx: Context, form: Form) -> Result<Response> {
    let sheet = sheet(&cx)?;
    let mut record = Map::new();
    for column in columns(&cx, sheet).await?.into_iter().filter(is_entered) {
        let value = form.get(&column.name).trim();
        record.insert(column.name, Value::from(Some(value).filter(|value| !value.is_empty())));
    }
    let loaded = Box::pin(store_records(&cx, sheet.table, &[Value::Object(record)])).await?;
    Ok(confirm(&cx, sheet, &loaded))
}

/// Loads the records of a form.
pub(super) async fn store_records(
    cx: &Context,
    table: &str,
    records: &[Value],
) -> Result<pb::LoadedTable> {
    // A file with the name of an earlier one could be taken for its correction.
    let name = format!("form-{:016x}.ndjson", rand::random::<u64>());
    let lines = Vec::from_iter(records.iter().map(Value::to_string));
    Box::pin(store(cx, table, &name, (lines.join("\n") + "\n").as_bytes())).await
}

fn confirm(cx: &Context, sheet: &Sheet, loaded: &pb::LoadedTable) -> Response {
    let added = fmt::plural(loaded.inserted, "row");
    let notice = format!(
        "Added {added} and changed {}. The figures follow after their next refresh.",
        loaded.updated
    );
    cx.redirect(&url("/entries", &[("table", sheet.table)]), &notice)
}

pub(super) async fn upload(cx: Context, headers: HeaderMap, body: Body) -> Result<Response> {
    let sheet = sheet(&cx)?;
    let body = to_bytes(body, MAX_FILE_BYTES).await.map_err(|_| {
        Error::invalid(format!("the file can have at most {} MiB", MAX_FILE_BYTES >> 20))
    })?;
    let kind = headers.get("content-type").and_then(|v| v.to_str().ok()).unwrap_or_default();
    let mut form = Multipart::new(kind, Body::from(body))?;
    let name = form.next_file().await?.ok_or_else(|| Error::invalid("choose a file"))?;
    let mut content = Vec::new();
    form.copy(&mut content).await?;
    let loaded = Box::pin(store(&cx, sheet.table, &name, &content)).await?;
    Ok(confirm(&cx, sheet, &loaded))
}

/// Loads a file as a whole, or not at all.
async fn store(cx: &Context, table: &str, name: &str, content: &[u8]) -> Result<pb::LoadedTable> {
    // The user may be unable to see dead letters, so a file is loaded only if it has none.
    let trial = load(cx, table, name, content, true).await?;
    if trial.rejected > 0 {
        let reasons = trial.reasons.iter().map(|why| format!("{}: {}", why.location, why.detail));
        let reasons = Vec::from_iter(reasons).join("; ");
        let rows = fmt::plural(trial.rejected, "invalid row");
        return Err(Error::invalid(format!("nothing was saved because of {rows}. {reasons}")));
    }
    let loaded = load(cx, table, name, content, false).await?;
    if !loaded.error.is_empty() {
        return Err(Error::invalid(loaded.error));
    }
    Ok(loaded)
}

async fn load(
    cx: &Context,
    table: &str,
    name: &str,
    content: &[u8],
    dry_run: bool,
) -> Result<pb::LoadedTable> {
    let options = pb::LoadOptions {
        tenant: cx.tenant(),
        name: table.to_owned(),
        dry_run,
        // An earlier file can be sent again to undo a later one.
        reload: true,
        // In a form, the point of `1.250` is never a separator of thousands.
        decimals: if name.ends_with(".ndjson") { "point" } else { "" }.to_owned(),
        ..Default::default()
    };
    let mut report = loader::load_content(cx.admin(), options, name, content).await?;
    report.tables.pop().ok_or_else(|| {
        Error::invalid(match report.question {
            Some(_) => "an engineer must first confirm how files change this table",
            None => "the file has no records",
        })
    })
}
