//! Renames a Silver table or a column, or changes a column's type. The preview is a page of its own
//! address, so Back and reload repeat only the preview.

use askama::Template;
use lakewright_api::admin as pb;
use lakewright_api::admin::alter_table_request::Change;
use tonic::Code;

use super::view;
use crate::analysis::catalog::type_name;
use crate::web::{Context, Error, Form, Params, Response, Result, fmt, segment};

/// The field that confirms a preview.
const TABLE_ID: &str = "table_id";
const TYPES: [(&str, &str); 7] = [
    ("string", "Text"),
    ("int64", "Whole number"),
    ("decimal", "Decimal number"),
    ("float64", "Floating-point number"),
    ("bool", "True or false"),
    ("date", "Date"),
    ("timestamp", "Date and time"),
];

/// The forms that lead to a preview, filled in from the page's address.
#[derive(Template)]
#[template(path = "ingestion/table/alter_forms.html")]
struct Forms<'a> {
    href: String,
    /// The name and the type of each column.
    columns: Vec<(String, String)>,
    /// The name and the label of each type.
    types: Vec<(String, &'static str)>,
    typed: &'a Params,
}

#[derive(Template)]
#[template(path = "ingestion/table/alter.html")]
struct Alter<'a> {
    cx: &'a Context,
    forms: String,
    error: Option<Error>,
}

#[derive(Template)]
#[template(path = "ingestion/table/alter_preview.html")]
struct Preview<'a> {
    href: String,
    /// The fields of the form that asked for it.
    fields: Vec<(&'a str, &'a str)>,
    rows: String,
    nulls: String,
    effect: pb::AlterTableResponse,
    is_retype: bool,
}

fn href(table: &str) -> String {
    format!("/tables/{}", segment(table))
}

/// Returns the HTML of the forms for the table of a page.
pub(super) async fn forms(cx: &Context) -> Result<String> {
    let table = cx.path("name");
    let request = pb::DescribeTableRequest { tenant: cx.tenant(), table: table.to_owned() };
    let mut columns = cx.admin().describe_table(request).await?.into_inner().columns;
    columns.retain(|column| !column.system && !column.name.starts_with('_'));
    let columns = columns.iter().map(|c| (c.name.clone(), type_name(&c.r#type))).collect();
    let types = TYPES.map(|(name, label)| (name.to_owned(), label)).into();
    let forms = Forms { href: href(table), columns, types, typed: cx.params() };
    forms.render().map_err(|e| Error::internal(e.to_string()))
}

fn change_of(fields: &Params) -> Option<Change> {
    let text = |name: &str| fields.get(name).trim().to_owned();
    Some(match fields.get("do") {
        "rename" => Change::Rename(text("table_name")),
        "rename_column" => Change::RenameColumn(pb::ColumnRename {
            column: text("renamed"),
            name: text("column_name"),
        }),
        "retype" => Change::RetypeColumn(pb::ColumnRetype {
            column: text("column"),
            new_type: text("type"),
            source_format: text("format"),
            null_invalid: !text("null_invalid").is_empty(),
            round: !text("round").is_empty(),
        }),
        _ => return None,
    })
}

async fn alter(
    cx: Context,
    table: String,
    change: Change,
    plan: bool,
) -> Result<pb::AlterTableResponse> {
    let change = Some(change);
    let request =
        pb::AlterTableRequest { tenant: cx.tenant(), table, change, plan, ..Default::default() };
    let effect = cx.admin().alter_table(request).await?.into_inner().message().await?;
    effect.ok_or_else(|| Error::internal("the change ended without a result"))
}

/// Shows the effect of the change in the address, or else the forms with the reason for its refusal.
pub(super) async fn preview(cx: Context) -> Result<Response> {
    let table = cx.path("name");
    let mut page = view::page("tables", "Rename or retype").parent(table, href(table));
    let mut error = None;
    if let Some(change) = change_of(cx.params()) {
        let is_retype = matches!(change, Change::RetypeColumn(_));
        match alter(cx.clone(), table.to_owned(), change, true).await {
            Ok(effect) => {
                let preview = Preview {
                    href: href(table),
                    fields: cx.params().iter().filter(|(name, _)| *name != TABLE_ID).collect(),
                    rows: fmt::count(effect.rows),
                    nulls: fmt::count(effect.invalid_values),
                    effect,
                    is_retype,
                };
                return cx.render(page, &preview);
            }
            Err(e) if e.code == Code::PermissionDenied => return Err(e),
            Err(e) => {
                page = page.status(e.http_status());
                error = Some(e);
            }
        }
    }
    let forms = forms(&cx).await?;
    cx.render(page, &Alter { cx: &cx, forms, error })
}

/// Makes the change in the table whose ID was previewed, in case another has taken its name.
pub(super) async fn confirm(cx: Context, form: Form) -> Result<Response> {
    let change = change_of(&form).ok_or_else(|| Error::invalid("choose a change"))?;
    let table = match &change {
        Change::Rename(new) => format!("silver.{}", new.strip_prefix("silver.").unwrap_or(new)),
        _ => cx.path("name").to_owned(),
    };
    // A change can rebuild the table, and closing the tab must not cancel it.
    let call = tokio::spawn(alter(cx.clone(), form.get(TABLE_ID).to_owned(), change, false));
    let done = call.await.map_err(|e| Error::of_library("the change failed", &e))??;
    Ok(cx.redirect(&href(&table), &format!("Done: {}.", done.change)))
}
