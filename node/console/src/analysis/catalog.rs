//! Lists a tenant's tables, marts and metrics, and writes their names in SQL and URLs.

use lakewright_api::admin as pb;
use lakewright_proto::quote;

use super::Link;
use crate::web::{Context, Result, all_pages, segment, url};

pub(crate) async fn tables(cx: &Context, layer: pb::Layer) -> Result<Vec<pb::Table>> {
    let request =
        pb::ListTablesRequest { tenant: cx.tenant(), layer: layer.into(), ..Default::default() };
    Ok(all_pages!(cx, list_tables, tables, request))
}

pub(super) async fn marts(cx: &Context) -> Result<Vec<pb::Mart>> {
    let request = pb::ListMartsRequest { tenant: cx.tenant(), ..Default::default() };
    Ok(lakewright_api::whole_list!(cx.admin(), list_marts, marts, request)?.into_inner().marts)
}

pub(super) async fn metrics(cx: &Context) -> Result<pb::ListMetricsResponse> {
    let request =
        pb::ListMetricsRequest { tenant: cx.tenant(), model: String::new(), ..Default::default() };
    Ok(lakewright_api::whole_list!(cx.admin(), list_metrics, metrics, request)?.into_inner())
}

pub(super) fn layer(table: &pb::Table) -> &'static str {
    match table.layer() {
        pb::Layer::Bronze => "bronze",
        pb::Layer::Silver => "silver",
        pb::Layer::Gold => "gold",
        pb::Layer::Platinum => "platinum",
        pb::Layer::System | pb::Layer::Unspecified => "system",
    }
}

pub(crate) fn qualified(table: &pb::Table) -> String {
    format!("{}.{}", layer(table), table.name)
}

/// Returns whether the table only supports another one.
pub(super) fn is_auxiliary(table: &pb::Table) -> bool {
    table.name.ends_with("__changes")
        || table.layer() == pb::Layer::Platinum && table.name.contains("__")
}

/// Returns the mart that builds a table.
pub(super) fn mart_of<'a>(table: &pb::Table, marts: &'a [pb::Mart]) -> Option<&'a pb::Mart> {
    let is_derived = matches!(table.layer(), pb::Layer::Gold | pb::Layer::Platinum);
    marts.iter().find(|mart| is_derived && mart.name == table.name)
}

/// Links to the page of a table or metric model.
pub(super) fn link(name: &str) -> Link {
    let href = match name.strip_prefix("metrics.") {
        Some(model) => match lakewright_metrics::TableModelName::parse(model) {
            Some(of) => link(&format!("{}.{}", of.schema, of.table)).href,
            None => url("/metrics", &[("model", model)]),
        },
        None => format!("/tables/{}", segment(name)),
    };
    Link { text: name.to_owned(), href }
}

/// Writes a qualified name in SQL. After a schema, even a keyword needs no quotes.
pub(crate) fn relation(name: &str) -> String {
    let part = |part: &str| {
        let is_plain = part.starts_with(|c: char| c.is_ascii_lowercase())
            && part.chars().all(|c| matches!(c, 'a'..='z' | '0'..='9' | '_'));
        if is_plain { part.to_owned() } else { quote::identifier(part) }
    };
    match name.split_once('.') {
        Some((schema, table)) => format!("{}.{}", part(schema), part(table)),
        None => quote::identifier(name),
    }
}

/// Converts the name of an Arrow type to the name that packs use.
pub(crate) fn type_name(arrow: &str) -> String {
    match arrow.split('(').next().unwrap_or_default() {
        "Utf8" | "LargeUtf8" | "Utf8View" => "string".to_owned(),
        "Time64" => "time".to_owned(),
        "Timestamp" if !arrow.contains('"') => "local_timestamp".to_owned(),
        "Date32" => "date".to_owned(),
        "Decimal128" => arrow.replacen("Decimal128", "decimal", 1),
        other => other.to_lowercase(),
    }
}

/// Returns the type of a table's column, as packs name it.
pub(crate) fn column_type(column: &pb::Column) -> String {
    if column.is_json { "jsonb".to_owned() } else { type_name(&column.r#type) }
}
