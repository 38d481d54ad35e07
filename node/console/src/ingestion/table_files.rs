//! Words a table's files and rules for the pages that decide about them.
//!
//! A *rule* says what each file does to its table. It is named `append`, `merge`, or by its slice.

use chrono::DateTime;
use lakewright_api::admin as pb;

use crate::web::{Context, Result, fmt, optional, url};

/// The operations that a page lists, and whose files it offers.
const RECENT_OPERATIONS: u32 = 100;
/// The files that a choice offers.
const MAX_FILES: usize = 200;

/// Lists the recent operations of a table.
pub(super) async fn operations(
    cx: &Context,
    table: &str,
) -> Result<tonic::Response<pb::ListOperationsResponse>, tonic::Status> {
    let request = pb::ListOperationsRequest {
        tenant: cx.tenant(),
        table: table.to_owned(),
        limit: RECENT_OPERATIONS,
        ..Default::default()
    };
    lakewright_api::whole_list!(cx.admin(), list_operations, operations, request)
}

/// Returns the files of some operations that are in effect, newest first.
pub(super) fn in_effect(operations: &[pb::TableOperation]) -> Vec<pb::TableFile> {
    let mut files: Vec<pb::TableFile> = Vec::new();
    for file in operations.iter().flat_map(|operation| &operation.files) {
        // A streaming run is listed beside its files.
        let is_new = files.iter().all(|other| other.id != file.id);
        if is_new && !file.withdrawn && files.len() < MAX_FILES {
            files.push(file.clone());
        }
    }
    files
}

/// Returns the files that an upload into a table can replace. The table need not exist.
pub(super) async fn replaceable(cx: &Context, table: &str) -> Result<Vec<pb::TableFile>> {
    let listed = optional(operations(cx, &format!("silver.{table}")).await)?;
    Ok(listed.map(|listed| in_effect(&listed.operations)).unwrap_or_default())
}

/// Returns the page that takes the replacement of a file.
pub(super) fn replace_page(table: &str, file: &pb::TableFile) -> String {
    let table = table.strip_prefix("silver.").unwrap_or(table);
    url("/load", &[("table", table), ("replace", file.id.as_str())])
}

/// Distinguishes files with the same name. The text is plain, because list options allow no markup.
pub(super) fn describe(file: &pb::TableFile) -> String {
    let arrived = file.arrived_at.and_then(|at| DateTime::from_timestamp(at.seconds, 0));
    let records = fmt::plural(file.records, "record");
    format!("{} ({records}, {})", file.name, arrived.unwrap_or_default())
}

/// Names an operation by its files, if it has any.
pub(super) fn title(operation: &pb::TableOperation) -> String {
    match operation.files.as_slice() {
        [] => operation.summary.clone(),
        [only] => only.name.clone(),
        // A load's own summary counts the files that are not listed.
        _ if !operation.principal.is_empty() => operation.summary.clone(),
        [last, ..] => format!("{} and earlier files", last.name),
    }
}

/// Returns the rule that an answer confirms.
pub(super) fn rule_of(answer: &pb::RuleAnswer) -> String {
    format!("{}{}", answer.mode, answer.slice)
}

/// Returns the rules that a table could have instead of its own, if it takes files.
pub(super) fn other_rules(
    history: &pb::ListOperationsResponse,
    columns: &[pb::Column],
) -> Vec<String> {
    if history.operations.iter().all(|operation| operation.files.is_empty()) {
        return Vec::new();
    }
    let mut rules = Vec::from(["append", "merge", "table", "file"].map(str::to_owned));
    let columns = columns.iter().filter(|column| !column.system && !column.is_json);
    rules.extend(columns.map(|column| format!("column:{}", column.name)));
    rules.retain(|rule| *rule != history.rule && (history.has_key || rule != "merge"));
    rules
}

/// Returns the short name of a rule.
pub(super) fn rule_name(rule: &str) -> String {
    match rule.strip_prefix("column:") {
        Some(column) => format!("Replace by {column}"),
        None => match rule {
            "append" => "Append",
            "merge" => "Merge by key",
            "table" => "Replace all rows",
            "file" => "Replace the file of the same name",
            "folder" => "Replace the rows of the same folder",
            _ => "Replace the period of the manifest",
        }
        .to_owned(),
    }
}

/// Says what a rule does to the table's rows, and which files it suits.
pub(super) fn rule_help(rule: &str) -> String {
    if let Some(column) = rule.strip_prefix("column:") {
        return format!(
            "Rows whose {column} occurs in the new file are deleted, and all others stay. \
             For reports that restate a period."
        );
    }
    match rule {
        "append" => {
            "Every record becomes a row, even one that repeats an earlier row. For files that \
             have only new records."
        }
        "merge" => {
            "A record updates the row with its key, and rows that the file lacks stay. For files \
             of changes."
        }
        "table" => "Only the rows of the latest export remain. For complete exports.",
        "file" => {
            "The rows of the earlier file with the same name are deleted, and those of other \
             files stay. For files that are corrected under their name."
        }
        "folder" => {
            "The earlier rows of the same folder are deleted, and those of other folders stay. \
             For folders that are written again as a whole."
        }
        _ => "The rows of the period that a manifest describes are deleted, and all others stay.",
    }
    .to_owned()
}

/// Says what applying one file does under a table's confirmed rule, which may be empty.
pub(super) fn apply_help(rule: &str, has_key: bool) -> String {
    match rule {
        "" if has_key => "Its records update the rows with the same key.".to_owned(),
        "" => "Its records are added to the existing rows.".to_owned(),
        rule => format!("It follows the rule “{}”.", rule_name(rule)),
    }
}
