//! Prints the plan and the outcome of a load, and asks the node's questions.

use std::io::{BufRead as _, Write as _};

use lakewright_api::admin::{
    LoadQuestion, LoadRejection, LoadTypeChange, LoadedColumn, LoadedTable,
};
use lakewright_proto::Error;
use lakewright_server::platform::terminal::printable;
use serde_json::{Value, json};

use super::invalid;
use crate::output::{Format, Output};

fn columns(table: &LoadedTable, with_formats: bool) -> Vec<Value> {
    let row = |c: &LoadedColumn| {
        let kind = match with_formats && !c.format.is_empty() {
            true => format!("{} ({})", c.data_type, c.format),
            false => c.data_type.clone(),
        };
        json!({ "column": c.name, "type": kind, "from": c.source, "example": c.example, "role": c.role })
    };
    table.columns.iter().map(row).collect()
}

/// Prints the columns of a table, and how they change.
pub(super) fn plan(out: Output, table: &LoadedTable) -> Result<(), Error> {
    if table.documents > 0 {
        return Ok(());
    }
    let heads = [
        ("COLUMN", "column"),
        ("TYPE", "type"),
        ("FROM", "from"),
        ("EXAMPLE", "example"),
        ("", "role"),
    ];
    if out.format() == Format::Table {
        out.line(&format!("{} ({} records)", table.table, table.read))?;
        out.list(&columns(table, true), &heads, "")?;
    }
    match table.identity.as_str() {
        "position" => out.remark(
            "no key: rows are identified by their position in the file; declare a key with --key",
        ),
        "record" => out.hint("records are appended as new rows"),
        _ => {}
    }
    if !matches!(table.slice.as_str(), "" | "table") {
        out.hint(&format!("slice: {}; change it with --slice or --mode", table.slice));
    } else if !table.mode.is_empty() {
        out.hint(&format!("mode: {}; change it with --mode", table.mode));
    }
    if !table.records_path.is_empty() {
        out.hint(&format!("records path: {}; change it with --records-path", table.records_path));
    }
    if !table.child_tables.is_empty() {
        out.hint(&format!("child tables: {}", table.child_tables.join(", ")));
    }
    table.notices.iter().for_each(|notice| out.remark(notice));
    for LoadTypeChange { message, is_avoidable, .. } in &table.type_changes {
        out.remark(&format!("{}{message}", if *is_avoidable { "warning: " } else { "" }));
    }
    if let Some(other) = Some(&table.similar_table).filter(|other| !other.is_empty()) {
        let name = if table.similar_name.is_empty() { other } else { &table.similar_name };
        out.remark(&format!("table {other} has similar columns; to load into it: --name {name}"));
    }
    Ok(())
}

/// Prints the counts and the reasons for rejections.
pub(super) fn outcome(out: Output, loaded: &LoadedTable, is_dry_run: bool) -> Result<(), Error> {
    if out.format() == Format::Json {
        return Ok(());
    }
    let LoadedTable { table, read, inserted, updated, unchanged, rejected, key, rows, .. } = loaded;
    if let Some(before) = loaded.previous_rows {
        let shown = if key.is_empty() { "none".to_owned() } else { key.join(",") };
        if loaded.is_mode_set {
            out.line(&format!("{table}: mode {}", loaded.mode))?;
        }
        if !loaded.slice.is_empty() {
            out.line(&format!("{table}: slice {}", loaded.slice))?;
        }
        if !loaded.records_path.is_empty() {
            out.line(&format!("{table}: records path {}", loaded.records_path))?;
        }
        return out.line(&format!("{table}: key {shown}, {rows} rows (previously {before})"));
    }
    let mode = match (is_dry_run, loaded.is_new) {
        (false, _) => "",
        (true, false) => " (dry run)",
        (true, true) => " (dry run, new table)",
    };
    let mut parts = vec![format!(
        "{table}{mode}: {read} records read, {inserted} inserted, {updated} updated, {unchanged} \
         unchanged, {rejected} rejected"
    )];
    let rare = [
        (loaded.stale, "outdated"),
        (loaded.deleted, "deleted"),
        (loaded.flagged, "flagged (see the `_flags` column)"),
    ];
    parts.extend(rare.iter().filter(|(n, _)| *n > 0).map(|(n, what)| format!("{n} {what}")));
    out.line(&parts.join(", "))?;
    for LoadRejection { location, detail } in &loaded.reasons {
        out.line(&format!("  {location}: {detail}"))?;
    }
    if loaded.error.is_empty() && loaded.type_changes.iter().any(|change| change.is_avoidable) {
        let first =
            if is_dry_run { String::new() } else { format!("run `lakewright undo {table}` and ") };
        out.remark(&format!("to reject those records instead, {first}load with --reject-invalid"));
    }
    if *rejected > loaded.reasons.len() as u64 && !is_dry_run {
        out.remark("to list all rejected records: lakewright deadletter list");
    }
    Ok(())
}

/// Returns a table's JSON output.
pub(super) fn to_json(t: &LoadedTable, skipped: &[String], is_dry_run: bool) -> Value {
    let list = |all: &[LoadRejection]| -> Value {
        all.iter().map(|r| json!({ "location": r.location, "detail": r.detail })).collect()
    };
    let change = |c: &LoadTypeChange| json!({ "column": c.column, "from": c.old_type, "to": c.new_type, "values": c.values });
    let mut value = json!({
        "table": t.table, "run": t.run, "read": t.read, "inserted": t.inserted,
        "updated": t.updated, "unchanged": t.unchanged, "deleted": t.deleted, "stale": t.stale,
        "rejected": t.rejected, "flagged": t.flagged, "reasons": list(&t.reasons),
        "notices": t.notices, "is_new": t.is_new, "dry_run": is_dry_run,
    });
    if let Some(before) = t.previous_rows {
        value = json!({ "table": t.table, "key": t.key, "rows": t.rows, "previous_rows": before });
    } else if t.documents > 0 {
        value["documents"] = json!(t.documents);
        value["skipped_documents"] = list(&t.skipped_documents);
    } else {
        value["key"] = json!(t.key);
        value["columns"] = Value::from(columns(t, false));
        value["skipped"] = json!(skipped);
        value["type_changes"] = t.type_changes.iter().map(change).collect();
    }
    for (name, text) in [
        ("mode", &t.mode),
        ("slice", &t.slice),
        ("records_path", &t.records_path),
        ("index", &t.index),
        ("similar_table", &t.similar_table),
    ] {
        if !text.is_empty() {
            value[name] = json!(text);
        }
    }
    if !t.child_tables.is_empty() {
        value["child_tables"] = json!(t.child_tables);
    }
    value
}

/// Prompts until the user gives one of the answers. This blocks the thread.
pub(super) fn ask(question: &LoadQuestion) -> Result<String, Error> {
    loop {
        let _ = write!(std::io::stderr(), "{} ", printable(&question.text));
        let mut answer = String::new();
        if !matches!(std::io::stdin().lock().read_line(&mut answer), Ok(1..)) {
            return Err(invalid("no input received; in a script, give the answer as an option"));
        }
        if let Some(choice) = question.answers.iter().find(|choice| *choice == answer.trim()) {
            return Ok(choice.clone());
        }
    }
}
