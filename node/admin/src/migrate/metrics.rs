//! Rewrites the SQL in the metric files of a pack, and reports the metrics that can fail.

use std::sync::Arc;

use lakewright_catalog::records::Tenant;
use lakewright_metrics::Definitions;
use lakewright_proto::{Error, invalid};
use lakewright_query::LoadedPack;
use lakewright_query::stored_text::Kind;
use lakewright_server::packs::BUILTIN;
use serde_yaml_ng::Value;

use super::operands::Rules;
use super::text::{self, REVIEW_CALL, Upgraded, upgrade_expression};
use super::{MigrationHandler, Stored, alert, fragments};
use crate::data::packs::settings::Files;

/// Each spelling of the keyword in `SUM(n) WHERE won`, with SQL that stands for it during a rewrite.
const CONDITIONS: [(&str, &str); 2] =
    [(" WHERE ", " OR upper_case_where OR "), (" where ", " OR lower_case_where OR ")];

/// An expression in a metric file.
struct Part<'a> {
    /// The model or metric, for messages.
    subject: String,
    /// The table of the model, unless the expression is the formula of a metric.
    table: Option<String>,
    /// The name of the model, if the file states it.
    model: Option<String>,
    is_condition: bool,
    text: &'a mut String,
}

/// Reports the tenant's aggregates of joined rows, which counted a row once for each match.
pub(super) async fn run(handler: &MigrationHandler, tenant: &Tenant) -> Result<(), Error> {
    let definitions =
        lakewright_metrics::for_tenant(&handler.base.services().catalog.view(), tenant.id)?;
    for (metric, message) in definitions.aggregates_of_joined_rows() {
        if BUILTIN.iter().all(|(name, _)| *name != metric.origin.pack) {
            alert(handler, tenant.id, &format!("metric {}", metric.name), &message).await?;
        }
    }
    Ok(())
}

pub(super) async fn rewrite(
    handler: &MigrationHandler,
    tenant: &Tenant,
    pack: &Arc<LoadedPack>,
    files: &mut Files,
) -> Result<(), Error> {
    let session = handler.base.view_session(tenant.id)?.for_pack(pack)?;
    let packs = session.packs()?;
    let plan = session.verbatim();
    let catalog = &handler.base.services().catalog;
    let definitions = lakewright_metrics::for_tenant(&catalog.view(), tenant.id)?;
    let kind = Kind::Metric(pack);
    for (path, content) in files.iter_mut() {
        if !lakewright_metrics::is_metrics_file(path) {
            continue;
        }
        let Ok(old) = serde_yaml_ng::from_slice::<Value>(content) else { continue };
        let mut new = old.clone();
        for part in parts(&mut new) {
            let rows = rows_of(&definitions, &part);
            let stored = Stored {
                catalog,
                tenant,
                packs: &packs,
                kind,
                plan: plan.as_ref(),
                rows: Some(&rows),
            };
            match upgrade_part(&stored, &part).await? {
                Upgraded::Same => {}
                Upgraded::Rewritten(sql) => *part.text = sql,
                Upgraded::Refused(advice) => {
                    let message = format!(
                        "{} fails until you replace the call of {REVIEW_CALL} in {path} of pack {}: \
                         {advice}",
                        part.subject,
                        pack.pack.name()
                    );
                    alert(handler, tenant.id, &part.subject, &message).await?;
                    *part.text = match part.table {
                        Some(_) => format!("{REVIEW_CALL}({})", part.text),
                        // A formula allows other functions only within an aggregate.
                        None => format!("{} + MAX({REVIEW_CALL}(0))", part.text),
                    };
                }
            }
        }
        if new != old {
            let text = serde_yaml_ng::to_string(&new).map_err(|e| invalid(e.to_string()))?;
            *content = text.into_bytes();
        }
    }
    Ok(())
}

/// Returns the relation whose columns an expression reads.
fn rows_of(definitions: &Definitions, part: &Part<'_>) -> String {
    let model = match &part.model {
        Some(name) => definitions.model(name),
        None => {
            let mut metrics = definitions.metrics();
            let defined = metrics.find(|(_, metric)| {
                part.subject == format!("metric {}", metric.name) && metric.expression == *part.text
            });
            defined.map(|(model, _)| model)
        }
    };
    let rows = model.map(|model| fragments::rows_of(model)).or_else(|| part.table.clone());
    rows.unwrap_or_else(|| fragments::NO_ROWS.to_owned())
}

/// Returns the expressions of a file.
fn parts(file: &mut Value) -> Vec<Part<'_>> {
    let mut parts = Vec::new();
    for (section, entries) in file.as_mapping_mut().into_iter().flatten() {
        let noun = match section.as_str() {
            Some("models") => "model",
            Some("metrics") => "metric",
            _ => continue,
        };
        for entry in entries.as_sequence_mut().into_iter().flatten() {
            let subject = format!("{noun} {}", entry["name"].as_str().unwrap_or_default());
            let table = entry["table"].as_str().map(str::to_owned);
            let model_key = if noun == "model" { "name" } else { "model" };
            let model = entry[model_key].as_str().map(str::to_owned);
            for (key, value) in entry.as_mapping_mut().into_iter().flatten() {
                let is_condition = matches!(key.as_str(), Some("where" | "words"));
                for value in expressions(key.as_str().unwrap_or_default(), value) {
                    let Value::String(text) = value else { continue };
                    let subject = subject.clone();
                    let model = model.clone();
                    parts.push(Part { subject, table: table.clone(), model, is_condition, text });
                }
            }
        }
    }
    parts
}

/// Returns the expressions under one key of a model or metric.
fn expressions<'a>(key: &str, value: &'a mut Value) -> Vec<&'a mut Value> {
    fn values(of: &mut Value) -> impl Iterator<Item = &mut Value> {
        of.as_mapping_mut().into_iter().flatten().map(|(_, value)| value)
    }
    match key {
        "where" | "expression" => vec![value],
        "words" => values(value).flat_map(values).collect(),
        "dimensions" => {
            let dimensions = value.as_sequence_mut().into_iter().flatten();
            dimensions.filter_map(|dimension| dimension.get_mut("expression")).collect()
        }
        _ => Vec::new(),
    }
}

async fn upgrade_part(stored: &Stored<'_>, part: &Part<'_>) -> Result<Upgraded<String>, Error> {
    let written = part.text.as_str();
    let sql = match &part.table {
        Some(table) if part.is_condition => format!("SELECT 1 FROM {table} WHERE {written}"),
        Some(table) => format!("SELECT {written} FROM {table}"),
        None => CONDITIONS.iter().fold(format!("SELECT {written}"), |sql, (keyword, stand_in)| {
            sql.replace(keyword, stand_in)
        }),
    };
    if written.contains(REVIEW_CALL) {
        return Ok(Upgraded::Same);
    }
    // The divisions of a formula are between metrics.
    let rules = Rules { tolerates_zero: part.table.is_some(), ..text::rules(stored) };
    Ok(match upgrade_expression(stored, &sql, rules).await? {
        Upgraded::Rewritten(new) => Upgraded::Rewritten(
            CONDITIONS.iter().fold(new, |new, (keyword, stand_in)| new.replace(stand_in, keyword)),
        ),
        other => other,
    })
}
